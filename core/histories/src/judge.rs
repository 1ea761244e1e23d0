//! Checks a history by splitting it into independent parts and searching each.

use super::causal;
use super::model::Model;
use super::operation::{Call, History, Operation};
use super::queue;
use super::read::LineError;
use super::search::{Found, Order, Search, Stuck};
use super::verdict::{Consistency, Judgement, Limits, Verdict};
use std::collections::BTreeMap;
use std::rc::Rc;

/// Search steps per time slice: a few milliseconds.
const STEPS: usize = 20_000;
/// Time slices per part in the first round. Each later round has `NEXT_ROUND` times as many.
const FIRST_ROUND: usize = 1;
const NEXT_ROUND: usize = 16;

/// Checks a history against a model and a consistency level.
///
/// # Errors
/// If [`Consistency::Causal`] is requested for operations other than reads and writes.
pub fn judge(
    history: &History,
    model: Model,
    consistency: Consistency,
    limits: Limits,
) -> Result<Judgement, LineError> {
    let mut judging = Judging::new(history, model, consistency, limits)?;
    while judging.step(history) {}
    Ok(judging.judgements(history).swap_remove(0))
}

/// A key and the indices of its operations, which can be checked independently.
type Part = (Option<Rc<str>>, Vec<usize>);

/// An incremental check of a history.
///
/// One failing part decides the verdict, while another might take forever. So parts take turns, in rounds of growing
/// length. A search that uses much memory is restarted in the next round instead of resumed. After a round in which a
/// part fails, the unfinished parts are reported as unknown.
pub struct Judging {
    model: Model,
    consistency: Consistency,
    limits: Limits,
    /// Total number of parts. `left` has those still due in this round, next one last.
    parts: usize,
    left: Vec<(Part, Option<Search>)>,
    /// Parts postponed to the next round.
    later: Vec<(Part, Option<Search>)>,
    /// Time slices per part in this round. The current part has used `had` of them.
    round: usize,
    had: usize,
    search: Option<(Part, Search)>,
    done: Vec<Judgement>,
}

impl Judging {
    /// Starts a check. Fails like [`judge()`].
    pub fn new(
        history: &History,
        model: Model,
        consistency: Consistency,
        limits: Limits,
    ) -> Result<Judging, LineError> {
        if consistency == Consistency::Causal {
            causal::fits(history)?;
        }
        let consistency = if model == Model::TotalQueue { Consistency::TotalQueue } else { consistency };
        let mut left: Vec<Part> = match consistency {
            Consistency::Linearizable | Consistency::TotalQueue => split(history).into_iter().rev().collect(),
            _ => vec![(None, (0..history.operations.len()).collect())],
        };
        if left.is_empty() {
            left.push((None, Vec::new()));
        }
        let left: Vec<_> = left.into_iter().map(|part| (part, None)).collect();
        let (parts, later, done) = (left.len(), Vec::new(), Vec::new());
        Ok(Judging { model, consistency, limits, parts, left, later, round: FIRST_ROUND, had: 0, search: None, done })
    }

    /// Runs one time slice and returns false when done. Pass the same history as to `new`.
    pub fn step(&mut self, history: &History) -> bool {
        let (part, mut search) = match self.search.take() {
            Some(search) => search,
            None => {
                if self.left.is_empty() && !self.begin_round(history) {
                    return false;
                }
                let Some((part, begun)) = self.left.pop() else { return false };
                self.had = 0;
                if self.consistency == Consistency::Causal {
                    self.done.push(causal::judge(history, self.limits));
                    return false;
                }
                if let Some(found) = self.without_search(history, &part) {
                    self.done.push(judgement(history, self.consistency, part, found));
                    return true;
                }
                let search = begun.unwrap_or_else(|| self.begin(history, &part));
                (part, search)
            }
        };
        match search.go_on(self.limits, STEPS) {
            Some(found) => self.done.push(judgement(history, self.consistency, part, found)),
            None => {
                self.had += 1;
                let others = !self.left.is_empty() || !self.later.is_empty() || self.is_broken();
                if others && self.had >= self.round {
                    let small = search.bytes() <= self.limits.bytes / (4 * self.parts);
                    self.later.push((part, small.then_some(search)));
                } else {
                    self.search = Some((part, search));
                }
            }
        }
        self.search.is_some() || !self.left.is_empty() || !self.later.is_empty()
    }

    fn without_search(&self, history: &History, part: &Part) -> Option<Found> {
        let operations = || part.1.iter().map(|n| &history.operations[*n]).collect::<Vec<_>>();
        match (self.model, self.consistency) {
            (Model::TotalQueue, _) => Some(queue::total::check(&operations(), history.undrained)),
            (Model::Queue, Consistency::Linearizable) => queue::fifo::check(&operations()),
            _ => None,
        }
    }

    fn begin(&self, history: &History, part: &Part) -> Search {
        let chosen: Vec<Operation> = part.1.iter().map(|n| history.operations[*n].clone()).collect();
        let order = if self.consistency == Consistency::Sequential { Order::Process } else { Order::RealTime };
        Search::new(self.model, chosen, order)
    }

    fn is_broken(&self) -> bool {
        self.done.iter().any(|judgement| judgement.verdict == Verdict::No)
    }

    /// Starts a round for the postponed parts. Returns false if there are none or a part has failed.
    fn begin_round(&mut self, history: &History) -> bool {
        let mut later = std::mem::take(&mut self.later);
        if self.is_broken() {
            let unknown = |(part, _)| judgement(history, self.consistency, part, Found::TooMany);
            self.done.extend(later.into_iter().map(unknown));
            return false;
        }
        later.reverse();
        self.left = later;
        self.round *= NEXT_ROUND;
        !self.left.is_empty()
    }

    /// Progress towards a verdict or the state limit, per mille.
    pub fn progress(&self) -> u64 {
        let kept = self.search.as_ref().map_or(0, |(_, search)| search.kept());
        let part = kept as u64 * 1_000 / self.limits.states.max(1) as u64;
        (self.done.len() as u64 * 1_000 + part) / self.parts as u64
    }

    /// One judgement per part (at least one), worst first.
    pub fn judgements(mut self, history: &History) -> Vec<Judgement> {
        self.done.sort_by_key(|judgement| rank(history, judgement));
        self.done
    }
}

/// Sort key: failures (earliest first), then unknown results, then passes.
fn rank(history: &History, judgement: &Judgement) -> (u8, usize) {
    match judgement.verdict {
        Verdict::No => {
            let broken = judgement.breaks.first().and_then(|n| history.operations[*n].returned);
            (0, broken.map_or(usize::MAX, |mark| mark.place))
        }
        Verdict::Unknown => (1, 0),
        Verdict::Yes => (2, 0),
    }
}

/// Splits by key: a history is linearizable if each object's history is (Herlihy and Wing 1990, theorem 1). A read of
/// the whole lock table, or a transaction, ties all keys into one part.
fn split(history: &History) -> BTreeMap<Option<Rc<str>>, Vec<usize>> {
    let whole = history.operations.iter().any(|o| o.key.is_none() && matches!(o.call, Call::Table(..) | Call::Txn(_)));
    let mut parts: BTreeMap<Option<Rc<str>>, Vec<usize>> = BTreeMap::new();
    for (n, operation) in history.operations.iter().enumerate() {
        let key = if whole { None } else { operation.key.clone() };
        parts.entry(key).or_default().push(n);
    }
    parts
}

fn judgement(history: &History, consistency: Consistency, (part, operations): Part, found: Found) -> Judgement {
    let named = |places: Vec<usize>| -> Vec<usize> { places.into_iter().map(|n| operations[n]).collect() };
    let (verdict, stuck) = match found {
        Found::Order(order) => (Verdict::Yes, Stuck { order, ..Stuck::default() }),
        Found::None(stuck) => (Verdict::No, stuck),
        Found::TooMany => (Verdict::Unknown, Stuck::default()),
    };
    let (order, breaks) = (named(stuck.order), named(stuck.breaks));
    // Where several answers were possible, no single operation is to blame.
    let broken = breaks.first().filter(|_| stuck.states.len() == 1).map(|n| &history.operations[*n]);
    // The last change explains what a register holds, but not the head of a queue or what a transaction reads.
    let broken = broken.filter(|broken| !matches!(broken.call, Call::Dequeue(_) | Call::Txn(_)));
    let changes = |n: &&usize| {
        let other = &history.operations[**n];
        broken.is_some_and(|broken| broken.key == other.key) && !other.call.only_reads()
    };
    let against = order.iter().rev().find(changes).copied().into_iter().collect();
    Judgement { verdict, consistency, part, process: None, order, breaks, instead: stuck.states, against, operations }
}
