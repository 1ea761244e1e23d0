//! Checks causal consistency (causal memory) by searching for a contradiction.
//!
//! Causal order is program order plus the reads-from relation. A history is causal if, for each process, all writes and
//! its own reads have an order that respects causality and explains those reads. Such an order exists exactly when
//! saturation finds no contradiction (Bouajjani, Enea, Guerraoui and Hamza 2017, section 5). The saturation rule is: if
//! a read sees write w, every other write to that key that precedes the read must also precede w.
//!
//! If several writes have the value that a read returned, all choices are tried.

mod relation;

use super::operation::{Call, History, Operation, Value};
use super::read::LineError;
use super::verdict::{Consistency, Judgement, Limits, Verdict};
use relation::Relation;
use std::collections::BTreeMap;
use std::rc::Rc;

/// A violation of causality, as seen by one process.
struct Contradiction {
    process: Rc<str>,
    words: String,
    /// The operations involved, by the positions of their calls.
    about: Vec<usize>,
}

enum Outcome {
    Fine,
    Against(Contradiction),
    TooMuch,
}

/// Fails unless the history has only reads and writes, since causal memory defines no other operations.
pub(super) fn fits(history: &History) -> Result<(), LineError> {
    let other = history.operations.iter().find(|o| !matches!(o.call, Call::Read(_) | Call::Write(_)));
    if let Some(other) = other {
        let what = format!("causal consistency applies only to reads and writes, found {other}");
        return Err(LineError::new(other.invoked.line, what));
    }
    Ok(())
}

/// Judges a history of reads and writes.
pub(super) fn judge(history: &History, limits: Limits) -> Judgement {
    // Completed operations in order of return. The others may take effect at any time after their call.
    let mut returns: Vec<usize> =
        (0..history.operations.len()).filter(|n| history.operations[*n].returned.is_some()).collect();
    returns.sort_by_key(|n| history.operations[*n].returned.map(|mark| mark.place));
    let mut judgement = Judgement {
        verdict: Verdict::Yes,
        consistency: Consistency::Causal,
        part: None,
        process: None,
        operations: (0..history.operations.len()).collect(),
        order: returns.clone(),
        breaks: Vec::new(),
        instead: Vec::new(),
        against: Vec::new(),
    };
    match check(history, &returns, usize::MAX, limits) {
        Outcome::Fine => {}
        Outcome::TooMuch => judgement.verdict = Verdict::Unknown,
        Outcome::Against(contradiction) => {
            judgement.verdict = Verdict::No;
            let (length, contradiction) = shortest_bad(history, &returns, limits, contradiction);
            judgement.order.truncate(length - 1);
            judgement.breaks = returns[length - 1..length].to_vec();
            judgement.process = Some(contradiction.process);
            judgement.instead = vec![contradiction.words];
            let about = |n: &usize| contradiction.about.contains(&history.operations[*n].invoked.place);
            let others = judgement.operations.iter().filter(|n| !judgement.breaks.contains(n));
            judgement.against = others.copied().filter(about).collect();
        }
    }
    judgement
}

/// Length of the shortest prefix that is not causal, and what contradicts it.
fn shortest_bad(history: &History, returns: &[usize], limits: Limits, whole: Contradiction) -> (usize, Contradiction) {
    let (mut good, mut bad, mut why) = (0, returns.len(), whole);
    while good + 1 < bad {
        let middle = good.midpoint(bad);
        let cut = history.operations[returns[middle - 1]].returned.map_or(0, |mark| mark.place);
        match check(history, &returns[..middle], cut, limits) {
            Outcome::Against(contradiction) => (bad, why) = (middle, contradiction),
            Outcome::Fine | Outcome::TooMuch => good = middle,
        }
    }
    (bad, why)
}

/// The operations of a prefix, and which write each read may have seen.
struct Prefix<'a> {
    operations: Vec<&'a Operation>,
    /// Each process's operations in program order, as indices into `operations`.
    processes: BTreeMap<&'a str, Vec<usize>>,
    /// Each read with the writes it may have seen. `None` is the initial value.
    choices: Vec<(usize, Vec<Option<usize>>)>,
}

/// Checks the operations called before position `cut`. `returns` lists those that have completed.
fn check(history: &History, returns: &[usize], cut: usize, limits: Limits) -> Outcome {
    // The relation needs one bit per pair, and saturation clones it.
    if (history.operations.len() / 8).saturating_mul(history.operations.len()) > limits.bytes / 4 {
        return Outcome::TooMuch;
    }
    let prefix = match Prefix::of(history, returns, cut) {
        Ok(prefix) => prefix,
        Err(contradiction) => return Outcome::Against(contradiction),
    };
    let mut chosen = vec![0; prefix.choices.len()];
    let (mut first, mut tried) = (None, 0);
    loop {
        match prefix.contradiction(&chosen) {
            None => return Outcome::Fine,
            Some(contradiction) => first = first.or(Some(contradiction)),
        }
        // Each attempt costs one state per operation.
        tried += prefix.operations.len().max(1);
        if tried >= limits.states {
            return Outcome::TooMuch;
        }
        // Advance to the next combination, like an odometer.
        let wheel = chosen.iter().zip(&prefix.choices).position(|(at, (_, writes))| at + 1 < writes.len());
        let Some(wheel) = wheel else { break };
        chosen[wheel] += 1;
        chosen[..wheel].fill(0);
    }
    first.map_or(Outcome::Fine, Outcome::Against)
}

impl<'a> Prefix<'a> {
    fn of(history: &'a History, returns: &[usize], cut: usize) -> Result<Prefix<'a>, Contradiction> {
        let last = returns.last().and_then(|n| history.operations[*n].returned).map_or(0, |mark| mark.place);
        let called = history.operations.iter().filter(|o| o.invoked.place < cut);
        // Pending reads constrain nothing, but pending writes may have been seen.
        let operations: Vec<&Operation> = called
            .filter(|o| matches!(o.call, Call::Write(_)) || o.returned.is_some_and(|mark| mark.place <= last))
            .collect();
        let mut processes: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
        let mut choices = Vec::new();
        for (n, operation) in operations.iter().enumerate() {
            processes.entry(&operation.process).or_default().push(n);
            if let Call::Read(value) = &operation.call {
                let writes = candidates(&operations, operation, value);
                if writes.is_empty() {
                    let words = format!("“{operation}” returned a value that was never written");
                    return Err(Contradiction { process: Rc::clone(&operation.process), words, about: Vec::new() });
                }
                choices.push((n, writes));
            }
        }
        Ok(Prefix { operations, processes, choices })
    }

    /// Finds a contradiction, assuming that each read saw its chosen write.
    fn contradiction(&self, chosen: &[usize]) -> Option<Contradiction> {
        let seen: BTreeMap<usize, Option<usize>> =
            self.choices.iter().zip(chosen).map(|((read, writes), at)| (*read, writes[*at])).collect();
        let mut causality = Relation::new(self.operations.len());
        for own in self.processes.values() {
            for (place, &n) in own.iter().enumerate() {
                // An operation that never returned may take effect after later ones of its process. Add the latest
                // predecessor first, since it implies the earlier ones.
                let returned = |before: &&usize| self.operations[**before].returned.is_some();
                for &before in own[..place].iter().rev().filter(returned) {
                    causality.add(before, n);
                }
            }
        }
        for (read, write) in &seen {
            write.iter().for_each(|write| causality.add(*write, *read));
        }
        if let Some(n) = (0..self.operations.len()).find(|n| causality.has(*n, *n)) {
            let operation = self.operations[n];
            let words = format!("“{operation}” is part of a causal cycle");
            return Some(Contradiction { process: Rc::clone(&operation.process), words, about: Vec::new() });
        }
        self.processes.iter().find_map(|(process, own)| {
            let (read, newer) = self.saturate(&causality, own, &seen)?;
            let about = vec![self.operations[read].invoked.place, self.operations[newer].invoked.place];
            Some(Contradiction { process: (*process).into(), words: self.words(read, newer), about })
        })
    }

    /// Saturates the order for one process. Returns a stale read, if any, and the newer write that it missed.
    fn saturate(
        &self,
        causality: &Relation,
        own: &[usize],
        seen: &BTreeMap<usize, Option<usize>>,
    ) -> Option<(usize, usize)> {
        let mut before = causality.clone();
        let reads: Vec<(usize, Option<usize>)> = own.iter().filter_map(|n| Some((*n, *seen.get(n)?))).collect();
        loop {
            let mut changed = false;
            for (read, write) in &reads {
                let other = |n: &usize| {
                    let operation = self.operations[*n];
                    Some(*n) != *write
                        && matches!(operation.call, Call::Write(_))
                        && operation.key == self.operations[*read].key
                };
                for n in before.all_before(*read).into_iter().filter(other) {
                    let hidden = write.is_none_or(|write| before.has(write, n));
                    if hidden {
                        return Some((*read, n));
                    }
                    if let Some(write) = write.filter(|write| !before.has(n, *write)) {
                        before.add(n, write);
                        changed = true;
                    }
                }
            }
            if !changed {
                return None;
            }
        }
    }

    fn words(&self, read: usize, newer: usize) -> String {
        let (read, newer) = (self.operations[read], self.operations[newer]);
        format!(
            "“{read}” by {} on line {} must have come after “{newer}” by {} on line {}",
            read.process, read.invoked.line, newer.process, newer.invoked.line
        )
    }
}

/// The writes that a read may have seen.
fn candidates(operations: &[&Operation], read: &Operation, value: &Value) -> Vec<Option<usize>> {
    let fits = |write: &Operation| {
        let Call::Write(written) = &write.call else { return false };
        // The history may identify the write.
        let named = match (&read.write, &write.write) {
            (Some(seen), Some(own)) => seen == own,
            _ => true,
        };
        write.key == read.key && written == value && named
    };
    let mut found: Vec<Option<usize>> =
        operations.iter().enumerate().filter(|(_, write)| fits(write)).map(|(n, _)| Some(n)).collect();
    let nothing = *value == Value::Nil || matches!(value, Value::Text(text) if text.is_empty());
    if nothing && read.write.is_none() {
        found.insert(0, None);
    }
    found
}
