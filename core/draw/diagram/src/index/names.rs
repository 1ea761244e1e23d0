//! The names of events and of their clocks.

use super::DiagramIndex;
use lightcone_engine::Run;
use lightcone_spec::ClockLabels;
use lightcone_trace::RecordId;

/// An event's process and its number there: `P2.3`. `None` if the record does not advance a clock.
pub fn event_name(run: &Run, id: RecordId) -> Option<String> {
    let record = run.trace().record(id);
    let node = usize::from(record.node);
    let process = run.names().get(node)?;
    if !record.kind.ticks() {
        return None;
    }
    Some(format!("{process}.{}", run.trace().component(record, node)))
}

/// What people read for an event: the user's name for it, or else [`event_name`] with its process's
/// display name.
pub fn display_event_name(run: &Run, id: RecordId) -> Option<String> {
    let record = run.trace().record(id);
    let process = run.display_names().get(usize::from(record.node))?;
    if !record.kind.ticks() {
        return None;
    }
    Some(
        run.event_name(id)
            .map_or_else(|| format!("{process}.{}", record.tick), String::from),
    )
}

/// The name that a figure writes beside an event: the lab's or the user's, or else
/// [`display_event_name`].
pub fn drawn_event_name(run: &Run, index: &DiagramIndex, id: RecordId) -> Option<String> {
    let own = index.drawn_name(id).map(String::from);
    own.or_else(|| display_event_name(run, id))
}

impl DiagramIndex {
    /// Says whose clocks these are. Where clocks are the lab's subject, its own and the simulator's
    /// are the same.
    pub fn clock_title(&self, labels: ClockLabels) -> Option<&'static str> {
        Some(match (labels, self.hints.run.features_clocks) {
            (ClockLabels::None, _) => return None,
            (ClockLabels::Own, _) => self.hints.run.own_clocks_title,
            (ClockLabels::Lamport, true) => "Lamport clocks",
            (ClockLabels::Vector, true) => "Vector clocks",
            (ClockLabels::Both, true) => "Lamport and vector clocks",
            (ClockLabels::Lamport, false) => "The simulator's Lamport clocks",
            (ClockLabels::Vector, false) => "The simulator's vector clocks",
            (ClockLabels::Both, false) => "The simulator's Lamport and vector clocks",
        })
    }
}
