//! The faults that the Crash, Pause and Partition menus offer, and their ends.

use crate::page::command::Command;
use crate::session::Session;
use lightcone_base::format::format_ms;
use lightcone_base::json::{probability_text, quote};
use lightcone_base::sort::sort_by_key;
use lightcone_protocol::SituationSetup;
use lightcone_spec::{Delay, LinkChange, TIME_US_MAX};
use lightcone_trace::frame::Status;
use lightcone_trace::hints::Hue;
use lightcone_trace::{Action, NodeId};

/// A slow link takes this many times the network's delay, so that a reply can overtake its messages.
const SLOW_LINK_FACTOR: u64 = 5;

/// An entry of a menu.
#[derive(Clone, Debug, PartialEq)]
pub struct FaultOption {
    pub label: String,
    /// Small text beside the label.
    pub note: String,
    pub command: Command,
}

fn nodes(s: &Session) -> impl Iterator<Item = NodeId> + use<> {
    0..s.run().names().len() as NodeId
}

fn option_for_process(s: &Session, verb: &str, node: NodeId, action: Action) -> FaultOption {
    let band = s
        .index()
        .drawn_band(node, s.run().position())
        .filter(|(_, hue)| *hue != Hue::Grey);
    let note = match band {
        Some((words, _)) if s.document.process_status(node.into()) == Status::Up => words,
        _ => "",
    };
    FaultOption {
        label: format!("{verb} {}", s.document.process_name(node)),
        note: note.into(),
        command: Command::Action(action),
    }
}

/// The lab's situations that can be triggered now and that start with a matching action.
fn situations(s: &Session, matches: fn(&Action) -> bool) -> impl Iterator<Item = FaultOption> {
    s.run()
        .situations()
        .into_iter()
        .enumerate()
        .filter_map(move |(index, situation)| {
            let SituationSetup::Acts(actions) = &situation.how else {
                return None;
            };
            let option = FaultOption {
                label: situation.name.into(),
                note: String::new(),
                command: Command::Situation(index),
            };
            (!actions.is_empty() && actions.iter().all(matches)).then_some(option)
        })
}

/// An option for each process that has one of the `statuses`.
fn options_for(
    s: &Session,
    statuses: &[Status],
    verb: &str,
    action: fn(NodeId) -> Action,
) -> Vec<FaultOption> {
    nodes(s)
        .filter(|&node| statuses.contains(&s.document.process_status(node.into())))
        .map(|node| option_for_process(s, verb, node, action(node)))
        .collect()
}

/// Restart for each crashed process, and Crash for the others.
pub fn crash_options(s: &Session) -> Vec<FaultOption> {
    let mut options = options_for(s, &[Status::Crashed], "Restart", Action::Restart);
    if options.len() > 1 {
        options.extend(situations(s, |action| matches!(action, Action::Restart(_))));
    }
    options.extend(situations(s, |action| matches!(action, Action::Crash(_))));
    options.extend(options_for(
        s,
        &[Status::Up, Status::Paused],
        "Crash",
        Action::Crash,
    ));
    options
}

/// Resume for each paused process, and Pause for each running one.
pub fn pause_options(s: &Session) -> Vec<FaultOption> {
    let mut options = options_for(s, &[Status::Paused], "Resume", Action::Resume);
    options.extend(options_for(s, &[Status::Up], "Pause", Action::Pause));
    options
}

/// Ways to mend, slow or cut the link between two processes.
pub fn link_options(s: &Session, a: NodeId, b: NodeId) -> Vec<FaultOption> {
    let both = [(a, b), (b, a)];
    let option = |label: String, verb: &str, links: &[(NodeId, NodeId)], change: LinkChange| {
        let actions = links
            .iter()
            .map(|&(from, to)| Action::Link { from, to, change });
        let name = format!(
            "{verb} the link between {} and {}",
            s.document.process_name(a),
            s.document.process_name(b)
        );
        FaultOption {
            label,
            note: String::new(),
            command: Command::Actions(actions.collect(), name),
        }
    };
    let network = &s.frame().network;
    let mut open_links = both.to_vec();
    open_links.retain(|link| !network.blocked.contains(link));
    let has_settings = network
        .links
        .iter()
        .any(|link| both.contains(&(link.from, link.to)));

    let mut options = Vec::new();
    if has_settings || open_links.len() < both.len() {
        let reset = LinkChange {
            reset: true,
            ..LinkChange::default()
        };
        options.push(option("Mend".into(), "mend", &both, reset));
    }
    if open_links.is_empty() {
        return options;
    }

    let usual_us = s.run().mean_delay_us().max(1).next_multiple_of(1_000);
    let delay_us = (SLOW_LINK_FACTOR * usual_us).min(TIME_US_MAX);
    let slow = LinkChange {
        delay: Some(Delay::Constant(delay_us)),
        ..LinkChange::default()
    };
    options.push(option(
        format!("Slow to {}", format_ms(delay_us)),
        "slow",
        &both,
        slow,
    ));

    let cut = LinkChange {
        blocked: Some(true),
        ..LinkChange::default()
    };
    options.push(option("Cut".into(), "cut", &open_links, cut));
    if open_links == both {
        for (from, to) in both {
            let label = format!(
                "Cut only from {} to {}",
                s.document.process_name(from),
                s.document.process_name(to)
            );
            options.push(option(label, "cut one direction of", &[(from, to)], cut));
        }
    }
    options
}

/// The partition with a group for each number in `groups`, which has one number for each process.
pub fn partition_action(groups: &[usize]) -> Action {
    let mut numbers = groups.to_vec();
    sort_by_key(&mut numbers, |&number| number);
    numbers.dedup();
    let members = |group: usize| {
        (0..groups.len())
            .filter(|&i| groups[i] == group)
            .map(|i| i as NodeId)
            .collect()
    };
    Action::Partition(numbers.into_iter().map(members).collect())
}

fn separate(s: &Session, side: &[NodeId]) -> Action {
    partition_action(
        &nodes(s)
            .map(|node| usize::from(!side.contains(&node)))
            .collect::<Vec<_>>(),
    )
}

/// A largest minority of the processes with the first role. It takes those that are not running
/// first, so that the others can still be a majority, and then the leader. One client joins them,
/// because nothing would happen on their side without requests.
fn minority(s: &Session) -> Option<Vec<NodeId>> {
    let role = |node: NodeId| s.run().role(node);
    let (mut peers, others): (Vec<NodeId>, Vec<NodeId>) =
        nodes(s).partition(|node| role(*node) == role(0));

    let leads = |node: &NodeId| {
        s.index()
            .drawn_band(*node, s.run().position())
            .is_some_and(|(_, hue)| hue == Hue::Green)
    };
    let runs = |node: &NodeId| s.document.process_status((*node).into()) == Status::Up;
    sort_by_key(&mut peers, |node| (runs(node), !leads(node)));
    let size = peers.len().saturating_sub(1) / 2;
    if size == 0 {
        return None;
    }
    peers.truncate(size);

    let takes_requests = |node: &NodeId| {
        s.lab()
            .spec()
            .operations
            .iter()
            .any(|op| op.is_taken_by(role(*node)))
    };
    peers.extend(others.into_iter().find(takes_requests));
    Some(peers)
}

/// The first half of the processes of each role, so that both sides have servers and clients.
fn half(s: &Session) -> Vec<NodeId> {
    let is_in_first_half = |&node: &NodeId| {
        let peers =
            Vec::from_iter(nodes(s).filter(|&peer| s.run().role(peer) == s.run().role(node)));
        peers[..peers.len().div_ceil(2)].contains(&node)
    };
    let mut side = Vec::from_iter(nodes(s).filter(is_in_first_half));
    // If every process has a different role, the side now contains them all, so halve it.
    if side.len() == s.run().names().len() {
        side.truncate(side.len() / 2);
    }
    side
}

pub fn partition_options(s: &Session) -> Vec<FaultOption> {
    let count = s.run().names().len();
    if count < 2 {
        return Vec::new();
    }
    let preset = |label: &str, side: Vec<NodeId>| FaultOption {
        label: label.into(),
        note: side
            .iter()
            .map(|&node| match s.document.process_status(node.into()) {
                Status::Up => s.document.process_name(node).to_string(),
                status => format!("{} ({})", s.document.process_name(node), status.name()),
            })
            .collect::<Vec<_>>()
            .join(", "),
        command: Command::Action(separate(s, &side)),
    };

    let mut options: Vec<FaultOption> =
        situations(s, |action| matches!(action, Action::Partition(_))).collect();
    // Leave out presets that would only isolate one process, since those are listed below.
    if let Some(side) = minority(s)
        && side.len() > 1
    {
        options.push(preset("Cut off a minority", side));
    }
    if count > 3 {
        options.push(preset("Split in half", half(s)));
    }
    for node in nodes(s) {
        options.push(option_for_process(s, "Isolate", node, separate(s, &[node])));
    }
    options
}

/// Each running timer, for a user who holds messages.
pub fn timeout_options(s: &Session) -> Vec<FaultOption> {
    let mut options = Vec::new();
    for node in nodes(s) {
        if s.document.process_status(node.into()) != Status::Up {
            continue;
        }
        for (_, timer) in s.run().running_timers(node) {
            let timer_name = s.run().timer_name(timer);
            options.push(FaultOption {
                label: format!("{}: {timer_name} timer", s.document.process_name(node)),
                ..option_for_process(s, "", node, Action::Timeout { node, timer })
            });
        }
    }
    options.dedup_by(|a, b| a.label == b.label);
    options
}

/// Converts a percentage to a JSON fraction. Invalid input is passed on for the scenario parser to
/// reject.
pub fn percent_to_json(text: &str) -> String {
    let text = &*text.trim().replace(',', ".");
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let is_short_number = |part: &str| part.len() <= 4 && part.bytes().all(|b| b.is_ascii_digit());

    // Padding to four decimals gives parts per million without rounding: 0.5 % becomes 05000.
    if text.bytes().any(|b| b.is_ascii_digit())
        && is_short_number(whole)
        && is_short_number(fraction)
        && let Ok(ppm) = format!("{whole}{fraction:0<4}").parse::<u32>()
    {
        return probability_text(ppm);
    }
    quote(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentages_become_fractions_without_rounding() {
        for (text, json) in [
            ("25", "0.25"),
            ("0.5", "0.005"),
            ("100", "1"),
            ("0.0001", "0.000001"),
        ] {
            assert_eq!(percent_to_json(text), json);
        }
        for text in ["", "x", "1.23456", "-1", "1e2"] {
            assert_eq!(percent_to_json(text), quote(text), "the reader refuses it");
        }
    }
}
