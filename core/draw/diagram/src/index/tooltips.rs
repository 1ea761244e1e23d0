//! Descriptions of events and messages, for tooltips on the page and in exports.

use crate::index::DiagramIndex;
use lightcone_base::clock::{self, Relation};
use lightcone_base::format::format_ms;
use lightcone_base::json::JsonValue;
use lightcone_engine::Run;
use lightcone_engine::story::describe_action_record;
use lightcone_trace::causality::relation;
use lightcone_trace::frame::Band;
use lightcone_trace::{MessageId, RecordId, RecordKind};

/// Whether the data of a receive say what its message waits for.
fn is_held_back(run: &Run, id: RecordId) -> bool {
    // The data of a program's messages are the user's own fields.
    if run.scenario().lab.spec().program.is_some() {
        return false;
    }
    let data = run.data(id);
    let fields = JsonValue::parse(&data).and_then(|data| data.object());
    fields.is_ok_and(|mut fields| {
        fields
            .take("held")
            .is_some_and(|held| held.object().is_ok())
    })
}

/// An event in a few words.
pub fn describe_event(run: &Run, id: RecordId) -> String {
    let record = run.trace().record(id);
    let label = run.quoted_label(id);
    if record.node_id().is_none() {
        return label;
    }
    let name = &run.display_names()[usize::from(record.node)];
    match record.kind {
        RecordKind::Send => format!("{name} sends {label}"),
        RecordKind::Receive => {
            let from = &run.display_names()[usize::from(run.trace().message(record.message).from)];
            if is_held_back(run, id) {
                let message = run.quoted_message_label(record.message);
                format!("{name} receives {message} from {from} and holds it back")
            } else {
                format!("{name} receives {label} from {from}")
            }
        }
        // This label is part of the trace format, so it cannot be reworded.
        RecordKind::Deliver if let Some(description) = label.strip_prefix("deliver ") => {
            format!("{name} delivers {description}")
        }
        RecordKind::Request => format!("{name} gets a request: {label}"),
        RecordKind::Timeout if run.is_plain_timer(record) => {
            format!(
                "{name}'s {} timer fires",
                run.timer_name(run.timer_of(record).unwrap_or_default())
            )
        }
        RecordKind::Boot => format!("{name} starts"),
        RecordKind::Crash if run.source_line(id).is_some() => {
            format!("{name} fails with an exception")
        }
        RecordKind::Crash => format!("{name} crashes"),
        RecordKind::Restart => format!("{name} restarts from disk"),
        RecordKind::Pause => format!("{name} is paused"),
        RecordKind::Resume => format!("{name} resumes"),
        _ => format!("{name}: {label}"),
    }
}

/// Like [`describe_event`], but an action gets the words of its step instead of a list of arguments.
pub fn describe_event_plainly(run: &Run, id: RecordId) -> String {
    match describe_action_record(run, id) {
        Some(sentence) => sentence.trim_end_matches('.').into(),
        None => describe_event(run, id),
    }
}

/// An event's time and id.
pub fn format_event_time(run: &Run, id: RecordId) -> String {
    format!("{} · event {id}", format_ms(run.trace().record(id).at_us))
}

/// The protocol's own clock as "before → after", if it keeps one.
pub fn format_own_clock(run: &Run, id: RecordId) -> Option<String> {
    let (before, after) = run.protocol_clock(id)?;
    let name = run
        .scenario()
        .lab
        .spec()
        .own_clock
        .map_or_else(String::new, |name| format!("{name} "));
    Some(format!(
        "{name}{} → {}",
        clock::format_compact(&before),
        clock::format_compact(&after)
    ))
}

/// What two compared records are called: a and b, unless the user has named events.
pub fn comparison_names(run: &Run, a: RecordId, b: RecordId) -> [String; 2] {
    if !run.has_event_names() {
        return ["a".into(), "b".into()];
    }
    [a, b].map(|id| {
        crate::index::names::display_event_name(run, id).unwrap_or_else(|| format!("event {id}"))
    })
}

/// Why two records are ordered or concurrent. `None` if one of them has no clock.
pub fn explain_comparison(run: &Run, a: RecordId, b: RecordId) -> Option<String> {
    let trace = run.trace();
    let ra = trace.record(a);
    let rb = trace.record(b);
    let by_clocks = clock::compare(&trace.vector(ra)?, &trace.vector(rb)?);
    let [name_a, name_b] = &comparison_names(run, a, b);
    let (first, second) = if a < b {
        (name_a, name_b)
    } else {
        (name_b, name_a)
    };
    let misleading = |which: &str| {
        format!(
            "No causal path connects the two events. The clocks cannot show this, because {which} \
             the clock."
        )
    };
    Some(match (relation(trace, a, b)?, by_clocks) {
        (Relation::Equal, _) => format!("{name_a} and {name_b} are the same event."),
        (Relation::Concurrent, Relation::Concurrent) => "Neither event happened before the other: \
                                                         each clock is larger in at least one \
                                                         component."
            .into(),
        (Relation::Concurrent, Relation::Equal) => misleading("neither event increments"),
        (Relation::Concurrent, Relation::Before) => {
            misleading(&format!("{name_a} does not increment"))
        }
        (Relation::Concurrent, Relation::After) => {
            misleading(&format!("{name_b} does not increment"))
        }
        (_, Relation::Equal) => format!(
            "The clocks are equal, because {second} does not increment the clock. Both happen at \
             {}, where {first} comes first.",
            run.display_names()[usize::from(ra.node)]
        ),
        _ => format!(
            "{first} happened before {second}: no component of {first} is larger than {second}'s, \
             and at least one is smaller."
        ),
    })
}

/// A message's label, sender and receiver.
pub fn describe_message(run: &Run, id: MessageId) -> String {
    let names = run.display_names();
    let m = run.trace().message(id);
    format!(
        "{} ({} → {})",
        run.display_message_label(id),
        names[usize::from(m.from)],
        names[usize::from(m.to)]
    )
}

/// A band's text, naming the phase if its number is one: "follower (term 0)".
pub fn band_label(run: &Run, band: Band) -> String {
    let phases = run
        .scenario()
        .lab
        .spec()
        .phases
        .filter(|phases| phases.is_phase_band(band.word));
    phases.map_or_else(
        || band.text(),
        |phases| band.text_with_counter_name(phases.word),
    )
}

/// The lines of an event's tooltip.
pub fn event_lines(run: &Run, index: &DiagramIndex, id: RecordId) -> Vec<String> {
    let mut lines = vec![describe_event_plainly(run, id), format_event_time(run, id)];
    lines.extend(
        index
            .band(run.trace().record(id).node, id)
            .map(|band| band_label(run, band)),
    );
    lines.extend(format_own_clock(run, id));
    lines
}
