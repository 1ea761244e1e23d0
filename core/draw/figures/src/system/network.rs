//! The network's faults, in words.

use lightcone_base::json::{JsonValue, millis_text};
use lightcone_diagram::Words;
use lightcone_diagram::write::svg::format_number;
use lightcone_spec::Delay;
use lightcone_trace::frame::{LinkFrame, NetworkFrame};

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Network {
    pub partition: Option<Partition>,
    /// Cut links come first.
    pub faults: Vec<LinkFault>,
    pub description: String,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Partition {
    /// Each process's side, numbered in the order of their first members.
    pub sides: Vec<usize>,
    /// "Partition: P1 | P2 P3", and "Partition".
    pub wordings: [String; 2],
    /// The word before a side's number.
    pub side_word: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FaultKind {
    Cut,
    Lossy,
    Slow,
    /// It is fast, or has its own order or duplication.
    Other,
}

/// A link with its own settings.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct LinkFault {
    pub from: usize,
    pub to: usize,
    /// Whether the opposite direction has the same settings.
    pub is_two_way: bool,
    pub kind: FaultKind,
    /// Such as "80 ms".
    pub value: String,
}

impl LinkFault {
    pub(super) fn is_on(&self, from: usize, to: usize) -> bool {
        (self.from, self.to) == (from, to) || self.is_two_way && (self.to, self.from) == (from, to)
    }
}

impl Network {
    pub(super) fn new(frame: &NetworkFrame, names: &[String], words: &Words) -> Network {
        let partition = sides_of(frame).map(|sides| {
            let word = words.label("Partition");
            Partition {
                wordings: [format!("{word}: {}", list_sides(&sides, names)), word],
                side_word: words.label("Side"),
                sides,
            }
        });
        let mut network = Network {
            partition,
            faults: Vec::new(),
            description: describe_network(frame, names),
        };

        for &link in &frame.blocked {
            network.add_fault(link, FaultKind::Cut, words.label("cut"));
        }
        let mean_us = |delay: &str| parse_delay(delay).map(Delay::mean_us);
        for link in &frame.links {
            let kind = match link.loss_ppm {
                Some(1..) => FaultKind::Lossy,
                _ if link.delay.as_deref().and_then(mean_us) > mean_us(&frame.delay) => {
                    FaultKind::Slow
                }
                _ => FaultKind::Other,
            };
            let ends = (link.from, link.to);
            let value = describe_link(link);
            if !value.is_empty() && !frame.blocked.contains(&ends) {
                network.add_fault(ends, kind, words.label(&value));
            }
        }
        network
    }

    fn add_fault(&mut self, (from, to): (u16, u16), kind: FaultKind, value: String) {
        let [from, to] = [from, to].map(usize::from);
        let is_opposite = |other: &LinkFault| (other.from, other.to) == (to, from);
        match self.faults.iter_mut().find(|other| is_opposite(other)) {
            Some(opposite) if opposite.value == value => opposite.is_two_way = true,
            _ => self.faults.push(LinkFault {
                from,
                to,
                is_two_way: false,
                kind,
                value,
            }),
        }
    }

    /// The fault that affects messages in one direction.
    pub(super) fn fault(&self, from: usize, to: usize) -> Option<&LinkFault> {
        self.faults.iter().find(|fault| {
            let ends = (fault.from, fault.to);
            ends == (from, to) || (fault.is_two_way && ends == (to, from))
        })
    }

    pub(super) fn separates(&self, a: usize, b: usize) -> bool {
        let partition = self.partition.as_ref();
        partition.is_some_and(|partition| partition.sides[a] != partition.sides[b])
    }
}

/// Each process's side, if there are several.
fn sides_of(network: &NetworkFrame) -> Option<Vec<usize>> {
    let mut known_groups = Vec::new();
    let mut sides = Vec::new();
    for group in network.groups.as_ref()? {
        if !known_groups.contains(group) {
            known_groups.push(*group);
        }
        sides.push(known_groups.iter().position(|known| known == group)?);
    }
    (known_groups.len() > 1).then_some(sides)
}

fn list_sides(sides: &[usize], names: &[String]) -> String {
    let mut lists: Vec<String> = Vec::new();
    for (&side, name) in sides.iter().zip(names) {
        match lists.get_mut(side) {
            Some(list) => *list += &format!(" {name}"),
            None => lists.push(name.clone()),
        }
    }
    lists.join(" | ")
}

pub fn parse_delay(json: &str) -> Option<Delay> {
    Delay::read(&JsonValue::parse(json).ok()?).ok()
}

pub fn format_delay(delay: Delay) -> String {
    match delay {
        Delay::Constant(us) => format!("{} ms", millis_text(us)),
        Delay::Uniform { min_us, max_us } => {
            format!("{}–{} ms", millis_text(min_us), millis_text(max_us))
        }
        Delay::Exponential { mean_us, .. } => format!("~{} ms", millis_text(mean_us)),
    }
}

/// Each link that has its own settings, as "P1 → P3", and those settings. Two directions that are
/// alike count as one link.
pub fn list_own_links(network: &NetworkFrame, names: &[String]) -> Vec<(String, String)> {
    let settings_of = |from: u16, to: u16| {
        let mut links = network.links.iter();
        links
            .find(|link| (link.from, link.to) == (from, to))
            .map(describe_link)
    };
    let mut list = Vec::new();
    for link in &network.links {
        let settings = describe_link(link);
        let is_two_way = settings_of(link.to, link.from).as_ref() == Some(&settings);
        if settings.is_empty() || (is_two_way && link.to < link.from) {
            continue;
        }
        let [from, to] = [link.from, link.to].map(|node| &names[usize::from(node)]);
        let arrow = if is_two_way { "↔" } else { "→" };
        list.push((format!("{from} {arrow} {to}"), settings));
    }
    list
}

/// Describes partitions and links for screen readers.
pub fn describe_network(network: &NetworkFrame, names: &[String]) -> String {
    let name = |i: u16| names[usize::from(i)].as_str();
    let mut sentences = Vec::new();
    if let Some(sides) = sides_of(network) {
        let sides = list_sides(&sides, names);
        sentences.push(format!("The network is partitioned: {sides}."));
    }
    for &(from, to) in &network.blocked {
        sentences.push(format!(
            "The link from {} to {} is blocked.",
            name(from),
            name(to)
        ));
    }
    for link in &network.links {
        let settings = describe_link(link);
        sentences.push(format!(
            "From {} to {}: {settings}.",
            name(link.from),
            name(link.to)
        ));
    }
    sentences.join(" ")
}

/// Describes a link's own settings.
fn describe_link(link: &LinkFrame) -> String {
    let percent = |ppm: u32| format!("{} %", format_number(ppm as f32 / 10_000.0));
    let mut parts = Vec::new();
    if let Some(delay) = link.delay.as_deref().and_then(parse_delay) {
        parts.push(format_delay(delay));
    }
    if let Some(ppm) = link.loss_ppm {
        parts.push(format!("{} loss", percent(ppm)));
    }
    if let Some(ppm) = link.duplicate_ppm {
        parts.push(format!("{} duplicated", percent(ppm)));
    }
    if let Some(is_fifo) = link.fifo {
        let order = if is_fifo { "FIFO" } else { "unordered" };
        parts.push(order.to_string());
    }
    parts.join(", ")
}
