//! The sequence diagram of a summary or an overview.

use super::{SequenceDiagram, SequenceRow};
use lightcone_diagram::{DiagramIndex, DiagramView, Transcript};
use lightcone_engine::Run;
use lightcone_trace::RecordId;
use std::collections::BTreeSet;

/// A position among the steps, arrows or notes. Items of the same record are written in this order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Item {
    Step(usize),
    End(usize),
    Note(usize),
    Send(usize),
}

impl SequenceDiagram {
    pub(crate) fn from_view(
        run: &Run,
        index: &DiagramIndex,
        view: &DiagramView,
    ) -> SequenceDiagram {
        let (first, end) = lightcone_diagram::visible_records(run, index, view);
        let Transcript {
            lanes,
            arrows,
            notes,
            ..
        } = Transcript::of(run, index, &view.selection, first..end);
        let mut sequence = SequenceDiagram {
            lanes,
            is_summary: true,
            ..SequenceDiagram::default()
        };
        let steps = &view.selection.excerpt.events;
        let visible_steps = steps
            .iter()
            .enumerate()
            .filter(|(_, step)| (first..end).contains(&step.id));
        let mut items: BTreeSet<(RecordId, Item)> = visible_steps
            .map(|(i, step)| (step.id, Item::Step(i)))
            .collect();
        items.extend(
            notes
                .iter()
                .enumerate()
                .map(|(i, note)| (note.id, Item::Note(i))),
        );
        for arrow in arrows {
            let flight =
                sequence.add_flight(run, arrow.message, arrow.copy, arrow.lanes, arrow.label);
            items.extend(arrow.send.map(|id| (id, Item::Send(flight))));
            items.extend(arrow.end.map(|id| (id, Item::End(flight))));
        }
        for (id, item) in items {
            match item {
                Item::Step(i) => sequence.add_step(&steps[i]),
                Item::End(flight) => sequence.end_flight(flight, run.trace().record(id)),
                Item::Send(flight) => sequence.send_flight(flight),
                Item::Note(i) => match &notes[i].lanes[..] {
                    &[left, .., right] => sequence
                        .rows
                        .push(SequenceRow::Bar([left, right], notes[i].text.clone())),
                    lane => sequence.add_line(lane.first().copied(), notes[i].text.clone()),
                },
            }
        }
        sequence
    }
}
