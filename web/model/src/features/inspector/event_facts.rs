//! What can be said about an event in any lab: its cause, its clocks, and the events before it,
//! after it and concurrent with it.

use crate::session::Session;
use lightcone_base::clock::Relation;
use lightcone_base::format::{format_ms, identifier_to_words, with_thousands};
use lightcone_base::sort::sort_by_key;
use lightcone_diagram::{DiagramIndex, display_event_name};
use lightcone_engine::Run;
use lightcone_engine::story::name_action_record;
use lightcone_figures::clocks::format_clock;
use lightcone_trace::causality::{chain_of_causes, is_event, relation};
use lightcone_trace::{Action, RecordId, RecordKind};

/// A longer list names only the events nearest to the selected one.
const LISTED_MAX: usize = 20;

pub struct EventFacts {
    pub heading: String,
    /// Labels with their values.
    pub rows: Vec<(String, String)>,
    /// Says where the lists stop, if the run may go on after that.
    pub note: Option<String>,
}

/// The answer to "Why?" for a record that the lab has no reason for.
pub fn general_reason(run: &Run, id: RecordId) -> Option<String> {
    let record = run.trace().record(id);
    let text = match (record.kind, run.action_of(id)) {
        (_, Some(Action::Request(request))) => {
            let operation = request.operation;
            let name = identifier_to_words(operation.name);
            return Some(format!("The operation is “{name}”. {}", operation.says));
        }
        (_, Some(Action::Workload(_))) => "A load generates its requests from the run's seed.",
        (_, Some(Action::Timer { .. })) => {
            "An action changes when this timer expires. The process is not told."
        }
        (RecordKind::Boot, _) => "Every process starts at the beginning of the run.",
        (RecordKind::Link, _) => {
            "The link layer numbers and acknowledges messages, so that it can resend lost ones \
             and discard duplicates."
        }
        (RecordKind::Reply, _) => {
            let request = name_action_record(run, record.cause_id()?)?;
            return Some(format!("This is the result of {request}."));
        }
        _ => return Some(format!("This is caused by {}.", name_origin(run, id)?)),
    };
    Some(text.into())
}

/// The event that has started the chain of messages which leads to a record, as a noun phrase.
fn name_origin(run: &Run, id: RecordId) -> Option<String> {
    let trace = run.trace();
    let is_origin = |id: &RecordId| {
        use RecordKind::{Boot, Crash, Request, Restart, Timeout};
        matches!(
            trace.record(*id).kind,
            Request | Timeout | Boot | Restart | Crash
        )
    };
    let origin = chain_of_causes(trace, id).skip(1).find(is_origin)?;
    let record = trace.record(origin);
    let name = &run.display_names()[usize::from(record.node)];
    Some(match record.kind {
        RecordKind::Request => name_action_record(run, origin)?,
        RecordKind::Timeout => {
            let timer = identifier_to_words(run.timer_name(run.timer_of(record)?));
            format!(
                "{name}'s {timer} timer, which expired at {}",
                format_ms(record.at_us)
            )
        }
        RecordKind::Restart => format!("{name}'s restart"),
        RecordKind::Crash => format!("{name}'s crash"),
        _ => format!("{name}'s start"),
    })
}

/// `None` if the record has no clock, or a guide hides it.
pub fn event_facts(s: &Session, id: RecordId) -> Option<EventFacts> {
    if s.view.question.are_clocks_hidden(id) || s.view.question.hides_explanations() {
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
