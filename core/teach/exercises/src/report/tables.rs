//! A student's report on a run: the figure, the lab's table, the events with their clocks, and
//! answers to questions about causality. A [`CombinedReport`] holds several runs and experiments.

mod combined;
mod figure;
mod markdown;
mod questions;

pub use combined::{CombinedReport, ReportSection, begin_with_system};
pub use figure::ReportFigures;
pub use questions::{
    CausalAnswer, CausalQuestion, EventNames, move_questions, question_and_answer,
};

use combined::Source;
use lightcone_base::format::{format_amount, format_ms};
use lightcone_base::json::millis_text;
use lightcone_base::table::TextTable;
use lightcone_diagram::ResolvedSteps;
use lightcone_diagram::index::tooltips;
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_export::picture::Page;
use lightcone_export::table;
use lightcone_scenario::Shared;
use lightcone_trace::frame::Panel;
use lightcone_trace::{RecordId, RecordKind, causality};
use questions::events_in_questions;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

const EVENTS_HEADING: &str = "Events and clocks";
/// A causal path with more events than this is abridged.
const PATH_EVENTS_MAX: usize = 12;

/// What the user has entered.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReportInput {
    pub title: String,
    pub name: String,
    pub caption: String,
    /// Pairs of [event names](event_name). [`move_questions`] finds them in an edited run.
    /// [`CausalQuestion::to_entry`] gives the entries for questions other than "is a → b?".
    pub questions: Vec<[String; 2]>,
}

pub use lightcone_diagram::event_name;

/// The event with a name such as `P1.3`, which is the third event of P1.
fn find_event(run: &Run, name: &str) -> Option<RecordId> {
    let (process, number) = name.rsplit_once('.')?;
    let node = run.names().iter().position(|known| known == process)?;
    let trace = run.trace();
    let is_own = |id: &RecordId| {
        usize::from(trace.record(*id).node) == node && causality::is_event(trace.record(*id))
    };
    trace
        .ids()
        .filter(is_own)
        .nth(number.parse::<usize>().ok()?.checked_sub(1)?)
}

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

/// A pair of [`ReportInput::questions`] with display names: `a → b`.
pub fn format_question(run: &Run, pair: &[String; 2]) -> String {
    let names = EventNames::as_drawn(run);
    let name = |key: &String| find_event(run, key).map_or_else(|| key.clone(), |id| names.name(id));
    pair.each_ref().map(name).join(" → ")
}

/// Whether the first event happened before the second, and why. `None` if the run lacks one of
/// them.
pub fn answer_happened_before(run: &Run, [a, b]: &[String; 2]) -> Option<String> {
    let first = find_event(run, a)?;
    let second = find_event(run, b)?;
    let names = EventNames::as_drawn(run);
    let a = &names.name(first);
    let b = &names.name(second);
    let clock_a = run.observer_clock(first)?;
    let clock_b = run.observer_clock(second)?;
    let va = format_vector(&clock_a);
    let vb = format_vector(&clock_b);
    let trace = run.trace();
    Some(if first == second {
        "No. An event does not happen before itself.".into()
    } else if trace.record(first).node == trace.record(second).node {
        let (verdict, earlier) = if first < second {
            ("Yes", a)
        } else {
            ("No", b)
        };
        format!("{verdict}. Both events happen at the same process, where {earlier} comes first.")
    } else if causality::happened_before(trace, first, second) {
        format!(
            "Yes. There is a causal path: {}. The clocks agree: {va} < {vb}.",
            format_causal_path(run, &names, first, second)
        )
    } else if causality::happened_before(trace, second, first) {
        format!(
            "No, {b} happened before {a}: {}. The clocks agree: {vb} < {va}.",
            format_causal_path(run, &names, second, first)
        )
    } else {
        let [i, j] = [first, second].map(|id| usize::from(trace.record(id).node));
        let p = &run.display_names()[i];
        let q = &run.display_names()[j];
        format!(
            "No, they are concurrent: no causal path leads from either to the other. Compared \
             with {vb}, the clock {va} is larger for {p} and smaller for {q}."
        )
    })
}

/// A causal path, without the events that it only passes on a lane.
fn format_causal_path(
    run: &Run,
    event_names: &EventNames<'_>,
    from: RecordId,
    to: RecordId,
) -> String {
    let all = causality::path(run.trace(), from, to);
    let node = |i: usize| all.get(i).map(|id| run.trace().record(*id).node);
    // Keep only the first and the last event of each stretch on one lane.
    let turns =
        (0..all.len()).filter(|&i| i == 0 || node(i - 1) != node(i) || node(i + 1) != node(i));
    let mut names: Vec<String> = turns.map(|i| event_names.name(all[i])).collect();
    if names.len() > PATH_EVENTS_MAX {
        names.drain(PATH_EVENTS_MAX / 2..names.len() - PATH_EVENTS_MAX / 2);
        names.insert(PATH_EVENTS_MAX / 2, "…".into());
    }
    names.join(" → ")
}

/// A report, ready to be written as pages or as Markdown.
pub struct Report<'a> {
    pub run: &'a Run,
    pub drawing: &'a ReportFigures,
    pub draft: &'a ReportInput,
    /// `None` if the run is too long for a link.
    pub link: Option<&'a str>,
}

impl Report<'_> {
    /// The user's title, or else the scenario's.
    pub fn title(&self) -> &str {
        Some(self.draft.title.trim())
            .filter(|title| !title.is_empty())
            .unwrap_or(self.run.scenario().name())
    }

    /// Like [`Report::title`], but a changed run has the title of its story.
    fn heading(&self) -> String {
        if self.draft.title.trim().is_empty() {
            let replacements = self.run.scenario().replacements();
            replacements.apply(&Story::of(self.run).title)
        } else {
            self.title().into()
        }
    }

    /// The report on A4 pages.
    pub fn pages(&self) -> Vec<Page> {
        self.alone().pages()
    }

    /// A ZIP archive with `report.md`, its figures and the scenario.
    pub fn markdown_archive(&self) -> Vec<u8> {
        self.alone().markdown_archive()
    }

    fn alone(&self) -> CombinedReport {
        CombinedReport::new("", &self.draft.name, vec![self.section()])
    }

    /// This report as a part of a longer one. Its title becomes the heading.
    pub fn section(&self) -> ReportSection {
        ReportSection {
            heading: self.heading(),
            caption: self.draft.caption.clone(),
            note: self
                .run
                .scenario()
                .replacements()
                .apply(&self.drawing.extent),
            link: self.link.map(String::from),
            system: None,
            figures: self.drawing.figures.clone(),
            steps: Some(self.step_table()).filter(|table| !table.rows.is_empty()),
            tables: self.tables().collect(),
            answers: self.answers(),
            source: Source::Scenario(Shared::for_figure(self.run.scenario())),
        }
    }

    /// The questions about events that still exist, with their answers.
    fn answers(&self) -> Vec<(String, String)> {
        let answered = |entry: &[String; 2]| {
            let (question, answer) = question_and_answer(self.run, entry);
            Some((question, answer.ok()?))
        };
        self.draft.questions.iter().filter_map(answered).collect()
    }

    /// The tables that have rows.
    fn tables(&self) -> impl Iterator<Item = TextTable> {
        let tables = [self.lab_table(), Some(self.event_table())];
        tables
            .into_iter()
            .flatten()
            .filter(|table| !table.rows.is_empty())
    }

    fn step_table(&self) -> TextTable {
        let story = Story::of(self.run);
        let time = |id: RecordId| format_amount(self.run.trace().record(id).at_us, "");

        let mut rows = Vec::new();
        for event in ResolvedSteps::with_story(self.run, &story).events {
            let number = event.number.map(|n| n.to_string()).unwrap_or_default();
            rows.push(vec![number, time(event.id), event.step.says]);
        }

        TextTable {
            title: "What happens".into(),
            says: self
                .run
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
    fn lab_table(&self) -> Option<TextTable> {
        let lab = self.run.scenario().lab;
        let title = lab.script_profile().view_title(lab.spec().screen.table);
        if title.is_empty() {
            return None;
        }
        let mut run = self.run.fork();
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
    fn event_table(&self) -> TextTable {
        let run = self.run;
        let mut events = BTreeSet::from_iter(events_in_questions(run, &self.draft.questions));
        if self.drawing.shows_clocks {
            events.extend(&self.drawing.events);
        }
        let names = EventNames::as_drawn(run);
        let rounded = |us| format_amount(us, "");
        event_table(run, &Vec::from_iter(events), rounded, &|id| {
            Some(names.name(id))
        })
    }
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

#[cfg(test)]
mod tests;
