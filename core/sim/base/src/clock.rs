//! Lamport's scalar clock and the vector clock of Fidge and Mattern.

use serde::Serialize;

/// The causal relation between two vector clocks, and so between two events.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Relation {
    /// Every component is the same: the same event, or the same knowledge.
    Equal,
    /// The left one happened before the right one.
    Before,
    /// The right one happened before the left one.
    After,
    /// Neither happened before the other.
    Concurrent,
}

impl Relation {
    /// The sign used in text: `=`, `<`, `>` or `∥`.
    pub const fn sign(self) -> &'static str {
        match self {
            Relation::Equal => "=",
            Relation::Before => "<",
            Relation::After => ">",
            Relation::Concurrent => "∥",
        }
    }
}

/// Compares two clocks of the same processes, component by component. Missing components count as
/// zero.
pub fn compare(a: &[u32], b: &[u32]) -> Relation {
    let mut less = false;
    let mut greater = false;
    for i in 0..a.len().max(b.len()) {
        let x = a.get(i).copied().unwrap_or(0);
        let y = b.get(i).copied().unwrap_or(0);
        less |= x < y;
        greater |= x > y;
    }
    match (less, greater) {
        (false, false) => Relation::Equal,
        (true, false) => Relation::Before,
        (false, true) => Relation::After,
        (true, true) => Relation::Concurrent,
    }
}

/// Component-wise maximum, written into `into`.
#[inline]
pub fn merge(into: &mut [u32], other: &[u32]) {
    for (entry, other_entry) in into.iter_mut().zip(other) {
        *entry = (*entry).max(*other_entry);
    }
}

/// A clock as text: `(2,1,0)`.
pub fn format_vector(clock: &[u32]) -> String {
    let mut text = String::from("(");
    for (i, entry) in clock.iter().enumerate() {
        if i > 0 {
            text.push(',');
        }
        text += itoa::Buffer::new().format(*entry);
    }
    text + ")"
}

/// Like [`format_vector`], but formats a scalar clock (one component) as a plain number.
pub fn format_compact(clock: &[u32]) -> String {
    if let [number] = clock {
        number.to_string()
    } else {
        format_vector(clock)
    }
}
