//! What exercises ask about an event: its clocks, and the events before it, after it and concurrent
//! with it.

use crate::session::Session;
use lightcone_base::clock::Relation;
use lightcone_base::format::{format_ms, with_thousands};
use lightcone_base::sort::sort_by_key;
use lightcone_diagram::{DiagramIndex, display_event_name};
use lightcone_engine::Run;
use lightcone_figures::clocks::format_clock;
use lightcone_trace::RecordId;
use lightcone_trace::causality::{is_event, relation};

/// A longer list names only the events nearest to the selected one.
const LISTED_MAX: usize = 20;

pub struct EventFacts {
    pub heading: String,
    /// Labels with their values.
    pub rows: Vec<(String, String)>,
    /// Says where the lists stop, if the run may go on after that.
    pub note: Option<String>,
}

/// `None` if the record has no clock, or a guide hides it.
pub fn event_facts(s: &Session, id: RecordId) -> Option<EventFacts> {
    if s.question.are_clocks_hidden(id) || s.question.hides_explanations() {
        return None;
    }
    let (run, index) = s.whole_run().unwrap_or((s.run(), s.index()));
    let trace = run.trace();
    let name = s.view_source().short_name(id);
    let mut rows = clock_rows(run, id)?;
    let lists = [
        ("Before", Relation::Before),
        ("After", Relation::After),
        ("Concurrent with", Relation::Concurrent),
    ];
    for (label, wanted) in lists {
        let events = trace.ids().filter(|&other| is_event(trace.record(other)));
        let related =
            Vec::from_iter(events.filter(|&other| relation(trace, other, id) == Some(wanted)));
        rows.push((
            format!("{label} {}", name.as_deref().unwrap_or("it")),
            list_events(run, index, &related, id),
        ));
    }
    Some(EventFacts {
        heading: format!("Event {}", name.unwrap_or_else(|| id.to_string())),
        rows,
        note: s.whole_run().is_none().then(|| {
            format!(
                "The lists cover the run up to {}.",
                format_ms(trace.last_us())
            )
        }),
    })
}

/// The protocol's clock may count other events than the simulator's, or be broken on purpose.
fn clock_rows(run: &Run, id: RecordId) -> Option<Vec<(String, String)>> {
    let vector = run.observer_clock(id)?;
    let lamport = run.trace().record(id).lamport;
    let is_distinct = run.scenario().lab.spec().own_clock.is_some();
    let own = run
        .protocol_clock(id)
        .map(|(_, after)| after)
        .filter(|after| is_distinct || *after != vector);
    let remark = if is_distinct || own.is_some() {
        " (simulator's)"
    } else {
        ""
    };
    let mut rows =
        Vec::from_iter(own.map(|clock| ("Protocol's clock".into(), format_clock(&clock))));
    rows.push(("Vector clock".into(), format_clock(&vector) + remark));
    rows.push(("Lamport clock".into(), format!("{lamport}{remark}")));
    Some(rows)
}

/// Names events process by process. `events` are in the order of the trace.
pub(crate) fn list_events(
    run: &Run,
    index: &DiagramIndex,
    events: &[RecordId],
    selected: RecordId,
) -> String {
    let omitted = events.len().saturating_sub(LISTED_MAX);
    let first = events
        .partition_point(|&id| id < selected)
        .saturating_sub(LISTED_MAX / 2)
        .min(omitted);
    let mut listed = events[first..][..events.len() - omitted].to_vec();
    sort_by_key(&mut listed, |&id| run.trace().record(id).node);
    let name = |id| {
        index
            .drawn_name(id)
            .map(String::from)
            .or_else(|| display_event_name(run, id))
    };
    let names = Vec::from_iter(listed.into_iter().filter_map(name)).join(", ");
    if events.is_empty() {
        "None".into()
    } else if omitted == 0 {
        names
    } else {
        format!("{names} and {} more", with_thousands(omitted as u64))
    }
}
