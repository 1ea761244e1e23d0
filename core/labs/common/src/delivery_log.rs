//! What each process has delivered and how long it held each item back, for panels.

use crate::chips::{ROWS_MAX, dash, process_header};
use crate::held_back::{ItemHues, ItemId};
use crate::labels::{join_names, quoted};
use lightcone_base::format::format_ms;
use lightcone_protocol::{Context, ProcessView, Protocol, TracePrefix};
use lightcone_trace::frame::{Chip, ChipRow, ChipStyle, Panel};
use lightcone_trace::{NodeId, Record, RecordId};
use std::collections::{BTreeMap, BTreeSet};

/// A conclusion counts more deliveries than this instead of naming them.
const NAMED_MAX: usize = 3;

/// An item that a [`DeliveryLog`] can show.
pub trait LoggedItem {
    fn id(&self) -> ItemId;
    /// Its name in the diagram.
    fn name(&self, names: &[String]) -> String;
    /// Whether it goes to all processes, so that their orders can be compared.
    fn is_multicast(&self) -> bool {
        true
    }
}

/// A name within a sentence. A single letter needs no quotes.
fn in_sentence(name: String) -> String {
    if name.chars().count() == 1 {
        name
    } else {
        quoted(&name)
    }
}

#[derive(Debug)]
struct Delivery<'a, T> {
    item: &'a T,
    record: RecordId,
    at_us: u64,
    waited_us: u64,
}

/// The deliveries of a run, collected from its records.
#[derive(Debug)]
pub struct DeliveryLog<'a, T> {
    names: &'a [String],
    by_process: Vec<Vec<Delivery<'a, T>>>,
    held_since_us: BTreeMap<(NodeId, ItemId), u64>,
}

impl<'a, T: LoggedItem> DeliveryLog<'a, T> {
    pub fn new(names: &'a [String]) -> Self {
        DeliveryLog {
            names,
            by_process: names.iter().map(|_| Vec::new()).collect(),
            held_since_us: BTreeMap::new(),
        }
    }

    /// Notes that an item starts to wait at the record's process.
    pub fn hold(&mut self, record: &Record, id: ItemId) {
        self.held_since_us
            .entry((record.node, id))
            .or_insert(record.at_us);
    }

    /// Forgets what waits at a process, which has lost its memory.
    pub fn clear(&mut self, node: NodeId) {
        self.held_since_us.retain(|(holder, _), _| *holder != node);
    }

    pub fn deliver(&mut self, id: RecordId, record: &Record, item: &'a T) {
        let since_us = self
            .held_since_us
            .remove(&(record.node, item.id()))
            .unwrap_or(record.at_us);
        let delivery = Delivery {
            item,
            record: id,
            at_us: record.at_us,
            waited_us: record.at_us - since_us,
        };
        self.by_process[usize::from(record.node)].push(delivery);
    }

    /// The process that has made the latest delivery.
    pub fn latest_process(&self) -> Option<NodeId> {
        let latest = (0..)
            .zip(&self.by_process)
            .filter_map(|(node, all)| Some((all.last()?.record, node)));
        latest.max().map(|(_, node)| node)
    }

    fn latest_wait(&self, node: usize) -> Option<&Delivery<'a, T>> {
        self.by_process[node]
            .iter()
            .rfind(|delivery| delivery.waited_us > 0)
    }

    /// The cell of an empty queue. It recalls the last item that waited there.
    pub fn empty_queue_cell(&self, node: NodeId) -> Vec<Chip> {
        let describe = |d: &Delivery<'_, T>| {
            format!(
                "({} waited {})",
                d.item.name(self.names),
                format_ms(d.waited_us)
            )
        };
        let remark = self
            .latest_wait(node.into())
            .map(|delivery| Chip::muted(describe(delivery)));
        [Chip::muted("Empty")].into_iter().chain(remark).collect()
    }

    /// The conclusion under queues that are all empty.
    pub fn describe_empty_queues(&self) -> String {
        let waits = (0..self.names.len()).filter_map(|node| Some((node, self.latest_wait(node)?)));
        let Some((node, latest)) = waits.max_by_key(|(_, delivery)| delivery.record) else {
            return "Nothing is held back.".into();
        };
        let process = &self.names[node];
        let item = in_sentence(latest.item.name(self.names));
        let duration = format_ms(latest.waited_us);
        let end = format_ms(latest.at_us);
        format!("Nothing is held back now. {process} held back {item} for {duration}, until {end}.")
    }

    fn shown(&self, node: usize, limit: usize) -> &[Delivery<'a, T>] {
        let all = &self.by_process[node];
        &all[all.len().saturating_sub(limit)..]
    }

    /// Names the items that are shown. Those with the same text also get their sender and number.
    fn distinct_names(&self, limit: usize) -> BTreeMap<ItemId, String> {
        let mut names = BTreeMap::new();
        let mut uses = BTreeMap::<String, usize>::new();
        for Delivery { item, .. } in (0..self.names.len()).flat_map(|node| self.shown(node, limit))
        {
            names.entry(item.id()).or_insert_with(|| {
                let name = item.name(self.names);
                if !item.is_multicast() {
                    return (format!("{name} (direct)"), false);
                }
                *uses.entry(name.clone()).or_default() += 1;
                (name, true)
            });
        }
        let mut distinct = BTreeMap::new();
        for ((origin, number), (mut name, is_multicast)) in names {
            if is_multicast && uses[&name] > 1 {
                name += &format!(" ({}#{number})", self.names[usize::from(origin)]);
            }
            distinct.insert((origin, number), name);
        }
        distinct
    }

    /// The panel with the order of delivery at each process. `if_different` follows the finding
    /// that the orders differ. With `is_total`, they differ unless each is a prefix of the longest.
    pub fn panel<P: Protocol>(
        &self,
        prefix: &TracePrefix<'_, P>,
        processes: &[ProcessView<'_, P>],
        hues: &ItemHues,
        caption: &str,
        if_different: &str,
        is_total: bool,
    ) -> Panel {
        let limit = prefix.row_limit(ROWS_MAX);
        let names = self.distinct_names(limit);
        let row = |node: usize| {
            let all = &self.by_process[node];
            let chips = self.order_chips(node, limit, prefix.is_truncated(), &names, hues);
            let time = all.last().map_or_else(dash, |last| {
                vec![Chip::muted(prefix.format_time(last.at_us))]
            });
            ChipRow {
                cells: vec![
                    process_header(prefix.ctx, processes, node as NodeId),
                    chips,
                    time,
                ],
                is_current: self.latest_process() == Some(node as NodeId),
                event: all.last().map(|last| last.record),
            }
        };

        let mut conclusion = String::new();
        if !prefix.is_truncated() {
            conclusion = self.compare_orders(prefix.ctx, &names, if_different, is_total);
        }
        if prefix.is_truncated() || self.by_process.iter().any(|all| all.len() > limit) {
            conclusion += " Earlier deliveries are left out.";
        }

        let rows = (0..processes.len()).map(row).collect();
        Panel::chips(
            "Deliveries",
            caption,
            &["Process", "Order of delivery", "Latest"],
            rows,
            conclusion.trim_start(),
        )
    }

    /// A process's latest deliveries, in order.
    fn order_chips(
        &self,
        node: usize,
        limit: usize,
        is_truncated: bool,
        names: &BTreeMap<ItemId, String>,
        hues: &ItemHues,
    ) -> Vec<Chip> {
        let all = &self.by_process[node];
        let shown = self.shown(node, limit);
        let mut chips = Vec::new();
        if is_truncated || shown.len() < all.len() {
            chips.push(Chip::muted("…"));
        } else if all.is_empty() {
            chips.push(Chip::muted("Nothing yet"));
        }
        for delivery in shown {
            let id = delivery.item.id();
            chips.push(Chip::new(
                &names[&id],
                ChipStyle::Filled,
                hues.of_named(id, &names[&id]),
            ));
        }
        chips
    }

    /// Says in a sentence or two whether the processes have delivered in the same order.
    fn compare_orders<P: Protocol>(
        &self,
        ctx: &Context<P>,
        names: &BTreeMap<ItemId, String>,
        if_different: &str,
        is_total: bool,
    ) -> String {
        let name = |item: &T| {
            in_sentence(
                names
                    .get(&item.id())
                    .cloned()
                    .unwrap_or_else(|| item.name(self.names)),
            )
        };
        let multicasts = |all: &Vec<Delivery<'a, T>>| {
            all.iter()
                .map(|d| d.item)
                .filter(|i| i.is_multicast())
                .collect()
        };
        let orders: Vec<Vec<&T>> = self.by_process.iter().map(multicasts).collect();

        for (process, order) in self.names.iter().zip(&orders) {
            let mut seen = BTreeSet::new();
            for item in order {
                let is_first = seen.insert(item.id());
                if !is_first {
                    return format!("{process} has delivered {} more than once.", name(item));
                }
            }
        }

        // The orders agree if each is a prefix of the longest one.
        let longest = orders
            .iter()
            .max_by_key(|order| order.len())
            .filter(|order| !order.is_empty());
        let Some(longest) = longest else {
            return "No multicast has been delivered yet.".into();
        };
        if orders
            .iter()
            .any(|order| order.iter().zip(longest).any(|(a, b)| a.id() != b.id()))
        {
            return if is_total || has_swapped_pair(&orders) {
                format!("The orders differ. {if_different}")
            } else {
                "The processes have delivered different multicasts so far.".into()
            };
        }

        let behind = (0..)
            .zip(&orders)
            .filter(|(_, order)| order.len() < longest.len());
        let behind: Vec<NodeId> = behind.map(|(node, _)| node).collect();
        if !behind.is_empty() {
            let verb = if behind.len() == 1 { "is" } else { "are" };
            format!(
                "The orders agree so far. {} {verb} behind.",
                join_names(ctx, &behind, "and")
            )
        } else if longest.len() > NAMED_MAX {
            format!(
                "Every process has delivered the same {} multicasts in the same order.",
                longest.len()
            )
        } else {
            let order: Vec<String> = longest.iter().map(|item| name(item)).collect();
            format!("Every process has delivered {}.", order.join(", then "))
        }
    }
}

/// Whether two processes have delivered the same two items in opposite orders.
fn has_swapped_pair<T: LoggedItem>(orders: &[Vec<&T>]) -> bool {
    orders.iter().any(|order| {
        let places = BTreeMap::from_iter(order.iter().map(|item| item.id()).zip(0_usize..));
        let place = |item: &&T| places.get(&item.id()).copied();
        let mut others = orders.iter();
        others.any(|other| !other.iter().filter_map(place).is_sorted())
    })
}
