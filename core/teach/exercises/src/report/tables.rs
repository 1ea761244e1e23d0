//! The tables of a run: its steps, the lab's own table, and the events with their clocks.

use super::questions::events_in_questions;
use super::{DrawnRun, EventNames};
use lightcone_base::format::{format_amount, format_ms};
use lightcone_base::json::millis_text;
use lightcone_base::table::TextTable;
use lightcone_diagram::ResolvedSteps;
use lightcone_diagram::index::tooltips;
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_export::table;
use lightcone_trace::frame::Panel;
use lightcone_trace::{RecordId, RecordKind, causality};
use std::collections::BTreeSet;

const EVENTS_HEADING: &str = "Events and clocks";

pub(crate) fn format_vector(clock: &[u32]) -> String {
    format!(
        "({})",
        clock
            .iter()
            .map(u32::to_string)
            .collect::<Vec<_>>()
            .join(", ")
    )
}

pub(super) fn step_table(run: &Run) -> TextTable {
    let story = Story::of(run);
    let time = |id: RecordId| format_amount(run.trace().record(id).at_us, "");

    let mut rows = Vec::new();
    for event in ResolvedSteps::with_story(run, &story).events {
        let number = event.number.map(|n| n.to_string()).unwrap_or_default();
        rows.push(vec![number, time(event.id), event.step.says]);
    }

    TextTable {
        title: "What happens".into(),
        says: run
            .scenario()
            .replacements()
            .apply(&format!("At the end: {}", story.outcome)),
        columns: ["Step", "Time (ms)", "Description"]
            .map(String::from)
            .into(),
        rows,
    }
}

/// The table that the lab's assignments ask for, at the end of the run.
pub(super) fn lab_table(run: &Run) -> Option<TextTable> {
    let lab = run.scenario().lab;
    let title = lab.script_profile().view_title(lab.spec().screen.table);
    if title.is_empty() {
        return None;
    }
    let mut run = run.fork();
    run.seek(run.trace().len());
    let panel = run
        .views()
        .into_iter()
        .find(|panel| panel.title() == title)?;
    let mut table = panel_table(&panel)?;
    // The table still holds at the scenario's end, which is the time that the page shows.
    let (last_us, until_us) = (run.trace().last_us(), run.scenario().until_us);
    let is_complete = run.next_us().is_none_or(|next_us| next_us > until_us);
    let end = format_ms(if is_complete {
        last_us.max(until_us)
    } else {
        last_us
    });
    let caption = format!("The run up to {end}. {}", table.says);
    table.says = caption.trim_end().into();
    Some(table)
}

/// The events in the questions. Those in the figures are listed too, if these show clocks.
pub(super) fn drawn_event_table(
    run: &Run,
    drawn: &DrawnRun,
    questions: &[[String; 2]],
) -> TextTable {
    let mut events = BTreeSet::from_iter(events_in_questions(run, questions));
    if drawn.shows_clocks {
        events.extend(&drawn.events);
    }
    let names = EventNames::as_drawn(run);
    let rounded = |us| format_amount(us, "");
    event_table(run, &Vec::from_iter(events), rounded, &|id| {
        Some(names.name(id))
    })
}

fn panel_table(panel: &Panel) -> Option<TextTable> {
    let table = table::TextTable::from_panel(panel)?;
    Some(TextTable {
        title: panel.title().into(),
        says: table.conclusion,
        columns: table.columns,
        rows: table.rows,
    })
}

/// The lab's table up to the cursor, with all its rows. A lab without one gets its events and their
/// clocks.
pub fn complete_table(run: &Run) -> TextTable {
    let from_view = || panel_table(&run.unabridged_table()?);
    run.summary_table().or_else(from_view).unwrap_or_else(|| {
        let names = EventNames::as_drawn(run);
        let events = Vec::from_iter(
            (0..run.position()).filter(|&id| causality::is_event(run.trace().record(id))),
        );
        event_table(run, &events, millis_text, &|id| Some(names.name(id)))
    })
}

fn event_table(
    run: &Run,
    events: &[RecordId],
    format_time: fn(u64) -> String,
    name: &dyn Fn(RecordId) -> Option<String>,
) -> TextTable {
    let trace = run.trace();
    // The protocol's clock gets a column unless it repeats one of the others.
    let protocol_clock = |id: RecordId| run.own_clock(id).map(|(_, after)| after);
    let differs = |&id: &RecordId| {
        protocol_clock(id).is_some_and(|clock| {
            clock != [trace.record(id).lamport] && Some(clock) != run.observer_clock(id)
        })
    };
    let column_count = if events.iter().any(differs) { 6 } else { 5 };

    let mut rows = Vec::new();
    for &id in events {
        let record = trace.record(id);
        let mut description = tooltips::describe_event(run, id);
        if record.kind == RecordKind::Receive
            && let Some(send) = name(trace.message(record.message).send)
        {
            description += &format!(" (sent at {send})");
        }
        let vector =
            |clock: Option<Vec<u32>>| clock.as_deref().map(format_vector).unwrap_or_default();
        let cells = [
            name(id).unwrap_or_default(),
            format_time(record.at_us),
            description,
            record.lamport.to_string(),
            vector(run.observer_clock(id)),
            vector(protocol_clock(id)),
        ];
        rows.push(cells[..column_count].to_vec());
    }

    let columns = [
        "Event",
        "Time (ms)",
        "Description",
        "Lamport clock",
        "Vector clock",
        "Protocol's clock",
    ];
    TextTable {
        title: EVENTS_HEADING.into(),
        says: format!(
            "Clocks are shown after each event. Vectors are in the order {}.",
            run.display_names().join(", ")
        ),
        columns: columns.map(String::from)[..column_count].to_vec(),
        rows,
    }
}
