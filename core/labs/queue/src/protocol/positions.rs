//! A small ring with given positions, as in exercises on consistent hashing.

use super::ring::hash_position;
use super::setup::broker_name;
use crate::spec::NAME_BYTES_MAX;
use lightcone_base::json::{InputError, JsonValue};
use lightcone_lab_common::labels::{quoted, shorten};
use lightcone_protocol::InvalidValue;
use lightcone_protocol::episodes::join_with_and;
use lightcone_spec::Values;
use lightcone_trace::NodeId;
use std::collections::BTreeMap;

/// Maximum number of queues with a given position: as many names as fit around the drawn ring.
pub(crate) const QUEUES_MAX: usize = 24;
/// Maximum number of positions per broker. It is small because views and steps list them all.
const POINTS_PER_BROKER_MAX: usize = 32;

/// Positions run from 0 to `size - 1`.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Positions {
    pub(crate) size: u64,
    brokers: BTreeMap<u64, NodeId>,
    queues: BTreeMap<String, u64>,
    /// One warning for each broker without a position, if any other position was given.
    pub(crate) warnings: Vec<String>,
}

impl Positions {
    /// `None` without a ring size.
    pub(crate) fn parse(
        values: Values<'_>,
        brokers: NodeId,
    ) -> Result<Option<Positions>, InvalidValue> {
        let invalid = |error: InputError| InvalidValue::new("positions", error.what);
        let json = values.json("positions");
        let mut given = JsonValue::parse(json.json())
            .and_then(|doc| doc.object())
            .map_err(invalid)?;
        let size = values.int("ring_size");
        let names = given.keys();
        if size == 0 && names.is_empty() {
            return Ok(None);
        }
        if size == 0 {
            return Err(InvalidValue::new(
                "positions",
                "positions need a ring_size, such as 360",
            ));
        }

        let mut positions = Positions {
            size,
            ..Positions::default()
        };
        for name in &names {
            let doc = given.need(name).map_err(invalid)?;
            positions
                .add(name, &doc, brokers)
                .map_err(|problem| InvalidValue::new("positions", problem))?;
        }

        // Place the remaining brokers last, so that they avoid all given positions.
        for broker in (0..brokers).filter(|broker| !names.contains(&broker_name(*broker))) {
            let name = broker_name(broker);
            let position = positions.add_hashed_broker(broker)?;
            if !names.is_empty() {
                positions.warnings.push(format!(
                    "{name} has no given position, so its hash places it at {position}"
                ));
            }
        }
        Ok(Some(positions))
    }

    fn add(&mut self, name: &str, doc: &JsonValue<'_>, brokers: NodeId) -> Result<(), String> {
        if let Some(broker) = (0..brokers).find(|broker| broker_name(*broker) == name) {
            return self.add_broker(broker, doc);
        }
        let shown = quoted(&shorten(name));
        // Refuse a name such as `b9` or `B1`. Treating a mistyped broker as a queue would silently
        // give a wrong answer.
        if name.strip_prefix(['b', 'B']).is_some_and(is_number) {
            let known: Vec<String> = (0..brokers).map(broker_name).collect();
            return Err(format!(
                "there is no broker {shown}; brokers={brokers} gives {}",
                known.join(", ")
            ));
        }
        if name.len() > NAME_BYTES_MAX {
            return Err(format!(
                "the queue name {shown} is longer than {NAME_BYTES_MAX} bytes"
            ));
        }
        if self.queues.len() == QUEUES_MAX {
            return Err(format!(
                "at most {QUEUES_MAX} queues can have a given position"
            ));
        }

        let position = self.read_position(doc, &format!("the queue {shown}"))?;
        self.queues.insert(name.into(), position);
        Ok(())
    }

    fn add_broker(&mut self, broker: NodeId, doc: &JsonValue<'_>) -> Result<(), String> {
        let name = broker_name(broker);
        let items = doc.list().unwrap_or_else(|_| vec![doc.clone()]);
        if !(1..=POINTS_PER_BROKER_MAX).contains(&items.len()) {
            return Err(format!(
                "{name} needs between 1 and {POINTS_PER_BROKER_MAX} positions"
            ));
        }
        for item in items {
            let position = self.read_position(&item, &name)?;
            if let Some(other) = self.brokers.insert(position, broker) {
                return Err(format!(
                    "{name} cannot be at {position}, because {} is already there",
                    broker_name(other)
                ));
            }
        }
        Ok(())
    }

    fn read_position(&self, doc: &JsonValue<'_>, subject: &str) -> Result<u64, String> {
        let last = self.size - 1;
        doc.int(0, last).map_err(|_| {
            format!("the position of {subject} must be a whole number from 0 to {last}")
        })
    }

    /// Hashes collide on a small ring, so the broker takes the next free position.
    fn add_hashed_broker(&mut self, broker: NodeId) -> Result<u64, InvalidValue> {
        let name = broker_name(broker);
        let start = hash_position(0, &name) % self.size;
        let free = (start..self.size)
            .chain(0..start)
            .find(|position| !self.brokers.contains_key(position));
        let free = free.ok_or_else(|| {
            InvalidValue::new(
                "ring_size",
                format!("the ring has no free position for {name}"),
            )
        })?;
        self.brokers.insert(free, broker);
        Ok(free)
    }

    /// A broker's positions in ascending order.
    pub(crate) fn of_broker(&self, broker: NodeId) -> impl Iterator<Item = u64> {
        self.brokers
            .iter()
            .filter(move |(_, owner)| **owner == broker)
            .map(|(position, _)| *position)
    }

    /// A broker's positions, such as `10 and 200`.
    pub(crate) fn describe_broker(&self, broker: NodeId) -> String {
        join_with_and(self.of_broker(broker).map(|position| position.to_string()))
    }

    pub(crate) fn of_queue(&self, name: &str) -> u64 {
        match self.queues.get(name) {
            Some(position) => *position,
            // A numeric name is its own position, modulo the size. Reducing after each digit avoids
            // overflow.
            None if is_number(name) => name.bytes().fold(0, |rest, digit| {
                (rest * 10 + u64::from(digit - b'0')) % self.size
            }),
            None => hash_position(0, name) % self.size,
        }
    }

    pub(crate) fn given_queues(&self) -> impl Iterator<Item = &str> {
        self.queues.keys().map(String::as_str)
    }

    /// The same place on the circle of 2⁶⁴ positions, on which shares and drawings are computed.
    pub(crate) fn scaled(&self, position: u64) -> u64 {
        ((u128::from(position) << 64) / u128::from(self.size)) as u64
    }

    /// The ranges that `broker` owns on a ring with `others`, such as `(120, 200]`, each with its
    /// owner without `broker`.
    pub(crate) fn ranges(&self, broker: NodeId, others: &[NodeId]) -> Vec<(String, NodeId)> {
        let points = || {
            self.brokers
                .iter()
                .filter(|(_, owner)| **owner == broker || others.contains(owner))
        };

        // A range starts at another broker's point and ends at the last of the consecutive points
        // of `broker` that follow it.
        let range_after = |(index, (start, _))| {
            let following = points().cycle().skip(index + 1);
            let (end, _) = following
                .clone()
                .take_while(|(_, owner)| **owner == broker)
                .last()?;
            let (_, successor) = following.clone().find(|(_, owner)| **owner != broker)?;
            Some((format!("({start}, {end}]"), *successor))
        };
        points()
            .enumerate()
            .filter(|(_, (_, owner))| **owner != broker)
            .filter_map(range_after)
            .collect()
    }
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}
