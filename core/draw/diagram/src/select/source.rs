//! A run as the layout sees it. It gives drawings and their times, but not the run itself.

use super::drawing::Drawing;
use super::lanes::Lanes;
use super::pointer::Pointer;
use super::selection::Selection;
use super::steps::ResolvedSteps;
use super::times::Times;
use super::words::Words;
use crate::index::{DiagramIndex, changes_status};
use lightcone_engine::Run;
use lightcone_trace::frame::Frame;
use lightcone_trace::{RecordId, RecordKind};
use std::ops::Range;

/// Where drawings come from. A layout asks for one of only the records that it has in view.
#[derive(Clone, Copy)]
pub(crate) struct Source<'a> {
    pub(super) run: &'a Run,
    pub(super) index: &'a DiagramIndex,
    /// `None` stands for the run's own.
    pub(super) frame: Option<&'a Frame>,
}

impl<'a> Source<'a> {
    pub(crate) fn new(run: &'a Run, index: &'a DiagramIndex) -> Source<'a> {
        Source {
            run,
            index,
            frame: None,
        }
    }

    /// The same with the cursor elsewhere.
    pub(crate) fn at(self, frame: &'a Frame) -> Source<'a> {
        Source {
            frame: Some(frame),
            ..self
        }
    }

    pub(crate) fn times(self) -> Times<'a> {
        Times::of(self.run, self.index)
    }

    pub(crate) fn words(self, selection: &Selection) -> Words {
        Words::of(self.run, selection)
    }

    pub(crate) fn lanes(self, selection: &Selection, pointer: &Pointer) -> Lanes {
        Lanes::of(self.run, self.index, selection, pointer)
    }

    pub(crate) fn process_count(self) -> usize {
        self.run.names().len()
    }

    /// The records of a selection that have happened.
    pub(crate) fn records(self, selection: &Selection) -> Range<RecordId> {
        selection.records_in(self.run.trace())
    }

    /// The records of a selection's steps, given the numbers of the first and the last.
    pub(crate) fn records_of_steps(
        self,
        selection: &Selection,
        numbers: (u32, u32),
    ) -> Option<Range<RecordId>> {
        let story = selection.story();
        let steps = ResolvedSteps::with_story(self.run, &story);
        steps.records_of(self.run, &story, numbers).ok()
    }

    /// See [`Selection::within`].
    pub(crate) fn narrow(self, selection: Selection, records: Range<RecordId>) -> Selection {
        selection.within(self.run, self.index, records)
    }

    /// Whether a selection may draw something from a record on.
    pub(crate) fn has_news(self, selection: &Selection, from: RecordId) -> bool {
        let record_count = self.run.trace().len();
        let newest = match selection.skips_background() {
            true => self.index.last_in_foreground(record_count),
            false => record_count.checked_sub(1),
        };
        newest >= Some(from)
    }

    /// The told messages, losses and faults among some records that need a mark or an arrow. A bar
    /// stands for those of its round, and a group's lane for those within the group.
    pub(crate) fn drawable_records(
        self,
        selection: &Selection,
        pointer: &Pointer,
        records: &Range<RecordId>,
    ) -> Vec<RecordId> {
        let trace = self.run.trace();
        let lanes = self.lanes(selection, pointer);
        let is_drawable = |&id: &RecordId| {
            let record = trace.record(id);
            let has_shape = match (record.kind, record.message_id()) {
                (RecordKind::Send | RecordKind::Receive | RecordKind::Drop, Some(message)) => {
                    let message = trace.message(message);
                    lanes.of_node(message.from) != lanes.of_node(message.to)
                }
                (kind, _) => changes_status(kind),
            };
            let plan = selection.plan.as_ref();
            let is_in_bar = plan.is_some_and(|plan| plan.bar_of(id).is_some());
            has_shape && !is_in_bar && !self.index.excludes(id)
        };
        let told = selection.told.iter().copied();
        told.filter(|id| records.contains(id))
            .filter(is_drawable)
            .collect()
    }

    /// What a selection draws of some records. It is dense if that takes more than `marks_max` marks.
    pub(crate) fn drawing(
        self,
        selection: &'a Selection,
        pointer: &'a Pointer,
        records: Range<RecordId>,
        marks_max: usize,
    ) -> Drawing<'a> {
        Drawing::select(self.run, self.index, selection, pointer, records, marks_max)
    }
}
