//! What is folded in a drawing, and the counts that stand for folded retries.

use super::Drawing;
use crate::index::DiagramIndex;
use crate::index::folding::Unfolded;
use crate::select::overview::StepDetail;
use crate::select::pointer::Pointer;
use crate::select::selection::Selection;
use lightcone_base::format::pluralize;
use lightcone_base::sort::map_of;
use lightcone_trace::{MessageId, RecordId, RecordKind, Trace};
use std::collections::BTreeMap;
use std::ops::Range;

/// The round trips and the retries that a selection's steps tell, or that the user points at.
pub(super) fn unfolded_in(
    trace: &Trace,
    index: &DiagramIndex,
    selection: &Selection,
    pointer: &Pointer,
    pinned: &[RecordId],
) -> Unfolded {
    let mut unfolded = Unfolded::default();
    // An automatic step may begin at the end of a round trip without telling it.
    let is_only_start = |id: RecordId| {
        trace.record(id).kind != RecordKind::Request
            && !pointer.chosen.contains(&Some(id))
            && selection.excerpt.has_automatic_step_at(id)
    };
    let pointed = pinned.iter().filter(|&&id| !is_only_start(id));
    for &id in pointed
        .chain(&selection.told)
        .filter(|&&id| id < trace.len())
    {
        unfolded.add_told(trace, index, id);
    }

    let delayed = index.delayed().iter().map(|&(message, _)| message);
    for message in delayed.chain(selection.pinned_messages(trace, pointer, pinned)) {
        unfolded.add_message(index, message);
    }
    unfolded
}

impl Drawing<'_> {
    /// If a message is folded, what the legend calls it.
    pub(crate) fn fold_of(&self, message: MessageId) -> Option<&'static str> {
        if !self.selection.folded {
            return None;
        }
        let is_grouped = |node| self.lanes.is_grouped(node);
        let known = self.unfolded.fold_of(self.index, message, &is_grouped);

        // A run that is playing may not have shown yet that a message is plumbing.
        let planned = || {
            let name = self.selection.hindsight.as_ref()?.folds.get(&message)?;
            (!self.unfolded.contains(self.index, message)).then_some(*name)
        };
        known.or_else(planned)
    }

    /// The stretches among the drawing's records that have a name instead of arrows.
    pub(crate) fn folds(&self) -> Vec<(Range<RecordId>, String)> {
        let sections = self.plan.iter().flat_map(|plan| &plan.sections);
        let folds = sections.filter(|section| section.detail == StepDetail::Folded);
        let mut found = Vec::new();
        for section in folds {
            let first = section.first.max(self.records.start);
            let records = first..(section.last + 1).min(self.records.end);
            if !records.is_empty() {
                found.push((records, self.words.label(&section.heading)));
            }
        }
        found
    }

    /// The first record of the fold that a record lies in.
    pub(crate) fn start_of_fold(&self, id: RecordId) -> Option<RecordId> {
        Some(self.plan?.fold_at(id)?.first)
    }

    /// The folded messages among the drawing's records.
    pub(crate) fn folded_messages(&self) -> BTreeMap<MessageId, &'static str> {
        let records = self.records.clone().map(|id| self.trace.record(id));
        let sent = records.flat_map(|record| record.sent_messages());
        map_of(sent.filter_map(|id| Some((id, self.fold_of(id)?))))
    }

    /// The chips that count folded retries, each by the send of the first of them.
    pub(super) fn count_retries(&self) -> BTreeMap<RecordId, String> {
        let mut counts = BTreeMap::new();
        let send_of = |message: MessageId| self.trace.message(message).send;
        for (&attempt, retries) in self.index.hints.summary.retries.by_attempt.iter() {
            let last = retries[retries.len() - 1];
            if send_of(last) < self.records.start || !self.shows_message(attempt) {
                continue;
            }
            let (folded, kept): (Vec<MessageId>, Vec<MessageId>) =
                retries.iter().partition(|&&id| self.fold_of(id).is_some());
            let Some(&first) = folded.first() else {
                continue;
            };

            // Retries that are bookkeeping only have to explain a gap between two arrows.
            let has_gap = kept.iter().any(|&id| id > first && self.shows_message(id));
            let is_in_column = self
                .plan
                .is_some_and(|plan| plan.fold_at(send_of(first)).is_some());
            if (has_gap || !self.index.hints.is_hidden(first)) && !is_in_column {
                let follows_retry = kept.first().is_some_and(|&id| id < first);
                let count = folded.len() as u64;
                let chip = match follows_retry {
                    true => pluralize(count, "more retry", "more retries"),
                    false => pluralize(count, "retry", "retries"),
                };
                // The copies of a multicast share one chip.
                counts.entry(send_of(first)).or_insert(chip);
            }
        }
        counts
    }
}
