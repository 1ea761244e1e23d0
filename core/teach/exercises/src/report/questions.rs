//! "Which events are concurrent?" and "is this cut consistent?"

use super::happened_before::{answer_happened_before, find_event, format_question};
use lightcone_base::clock::Relation;
use lightcone_diagram::index::tooltips;
use lightcone_diagram::{DiagramIndex, display_event_name, drawn_event_name, event_name};
use lightcone_engine::{Attribution, Run};
use lightcone_scenario::Remark;
use lightcone_trace::causality::{self, Cut};
use lightcone_trace::{MessageId, RecordId};

/// The number of pairs grows with the square of this.
const PAIRED_EVENTS_MAX: usize = 200;
/// A sentence names this many events, pairs or messages, and counts the rest.
const LISTED_MAX: usize = 500;
/// Tags that take the place of a pair's first event, to mark another kind of question. They have no
/// dot, so they cannot be mistaken for the name of an event.
const CONCURRENT_TAG: &str = "concurrent";
const CUT_TAG: &str = "cut";
const MISSING_EVENT_TEXT: &str = "the run no longer has one of these events";

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum CausalQuestion {
    /// Which events are concurrent with this one, or else with each other?
    Concurrent(Option<RecordId>),
    /// Is the cut that ends with these events consistent? Other processes have no event inside it.
    Cut(Vec<RecordId>),
}

#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct CausalAnswer {
    pub text: String,
    /// The concurrent events, if they were asked for.
    pub pairs: Vec<[RecordId; 2]>,
    /// The messages that cross the cut, if one was given.
    pub cut: Option<Cut>,
}

/// What the events of a run are called in questions and answers.
pub struct EventNames<'a> {
    run: &'a Run,
    /// `None` if the lab has no names of its own.
    index: Option<DiagramIndex>,
}

impl<'a> EventNames<'a> {
    /// The names in the run's diagram and table.
    pub fn as_drawn(run: &'a Run) -> Self {
        let has_names = run
            .start_hints()
            .is_some_and(|(hints, _)| hints.features_clocks);
        let index = has_names.then(|| DiagramIndex::of(run));
        EventNames { run, index }
    }

    /// Empty if the record is not an event.
    pub fn name(&self, id: RecordId) -> String {
        let name = match &self.index {
            Some(index) => drawn_event_name(self.run, index, id),
            None => display_event_name(self.run, id),
        };
        name.unwrap_or_default()
    }

    /// Finds an event by its name, or by its process and its number there.
    pub fn find(&self, name: &str) -> Result<RecordId, String> {
        let numbered = |id: RecordId| {
            let record = self.run.trace().record(id);
            let process = &self.run.display_names()[usize::from(record.node)];
            format!("{process}.{}", record.tick)
        };
        let mut found =
            events(self.run).filter(|&id| self.name(id) == name || numbered(id) == name);
        match (found.next(), found.next()) {
            (Some(id), None) => Ok(id),
            (Some(a), Some(b)) => Err(format!(
                "several events are called {name:?}; write {} or {}",
                numbered(a),
                numbered(b)
            )),
            (None, _) => Err(match events(self.run).last() {
                Some(last) => format!(
                    "there is no event {name:?}; give its name, or its process and number, as in {}",
                    numbered(last)
                ),
                None => "this run has no events".into(),
            }),
        }
    }
}

fn events(run: &Run) -> impl Iterator<Item = RecordId> {
    run.trace()
        .ids()
        .filter(|&id| causality::is_event(run.trace().record(id)))
}

fn format_list<T: Copy>(items: &[T], describe: impl Fn(T) -> String) -> String {
    let listed = Vec::from_iter(items.iter().copied().take(LISTED_MAX).map(describe)).join(", ");
    match items.len() {
        0 => "none".into(),
        1..=LISTED_MAX => listed,
        count => format!("{listed} and {} more", count - LISTED_MAX),
    }
}

impl CausalQuestion {
    /// The question about a cut that is given by each process's first record outside it.
    pub fn about_cut(run: &Run, bounds: &[RecordId]) -> Self {
        let last_inside = |(node, &bound): (usize, &RecordId)| {
            let inside = events(run).take_while(|&id| id < bound);
            inside
                .filter(|&id| usize::from(run.trace().record(id).node) == node)
                .last()
        };
        Self::Cut(bounds.iter().enumerate().filter_map(last_inside).collect())
    }

    /// The question as a report stores it. "Is a → b?" is the pair of the [events' names](super::event_name).
    pub fn to_entry(&self, run: &Run) -> [String; 2] {
        let (tag, events) = match self {
            Self::Concurrent(event) => (CONCURRENT_TAG, event.as_slice()),
            Self::Cut(events) => (CUT_TAG, events.as_slice()),
        };
        let names = Vec::from_iter(events.iter().filter_map(|&id| event_name(run, id)));
        [tag.into(), names.join("\n")]
    }

    pub fn text(&self, names: &EventNames<'_>) -> String {
        match self {
            Self::Concurrent(None) => "Which events are concurrent?".into(),
            Self::Concurrent(Some(id)) => {
                format!("Which events are concurrent with {}?", names.name(*id))
            }
            Self::Cut(events) if events.is_empty() => "Is the empty cut consistent?".into(),
            Self::Cut(events) => format!(
                "Is the cut after {} consistent?",
                format_list(events, |id| names.name(id))
            ),
        }
    }

    /// # Errors
    /// If the run is too long to list all pairs, or a cut crosses a process twice.
    pub fn answer(&self, names: &EventNames<'_>) -> Result<CausalAnswer, String> {
        match self {
            Self::Concurrent(event) => answer_concurrent(names, *event),
            Self::Cut(events) => answer_cut(names, events),
        }
    }
}

fn answer_concurrent(
    names: &EventNames<'_>,
    event: Option<RecordId>,
) -> Result<CausalAnswer, String> {
    let mut all = Vec::from_iter(events(names.run));
    let trace = names.run.trace();
    all.sort_by_key(|&id| trace.record(id).node);
    let mut pairs = Vec::new();
    if let Some(a) = event {
        pairs.extend(all.iter().map(|&b| [a, b]));
    } else if all.len() > PAIRED_EVENTS_MAX {
        return Err(format!(
            "all pairs are listed for up to {PAIRED_EVENTS_MAX} events, but this run has {}; ask \
             about one event, such as {}",
            all.len(),
            names.name(all[0])
        ));
    } else {
        for (index, &a) in all.iter().enumerate() {
            pairs.extend(all[index + 1..].iter().map(|&b| [a, b]));
        }
    }
    pairs.retain(|&[a, b]| causality::relation(trace, a, b) == Some(Relation::Concurrent));
    let list = format_list(&pairs, |[a, b]| match event {
        Some(_) => names.name(b),
        None => format!("({}, {})", names.name(a), names.name(b)),
    });
    let noun = if event.is_some() { "event" } else { "pair" };
    let text = match pairs.len() {
        0 => "None.".into(),
        1 => format!("1 {noun}: {list}."),
        count => format!("{count} {noun}s: {list}."),
    };
    Ok(CausalAnswer {
        text,
        pairs,
        cut: None,
    })
}

fn answer_cut(names: &EventNames<'_>, last_events: &[RecordId]) -> Result<CausalAnswer, String> {
    let run = names.run;
    let trace = names.run.trace();
    let mut bounds = vec![0; trace.width()];
    for &id in last_events {
        let bound = &mut bounds[usize::from(trace.record(id).node)];
        if *bound > 0 {
            return Err(format!(
                "{} and {} happen at the same process; name only its last event inside the cut",
                names.name(*bound - 1),
                names.name(id)
            ));
        }
        *bound = id + 1;
    }
    let cut = causality::cut(trace, &bounds);
    let describe = |message: MessageId| tooltips::describe_message(run, message);
    let text = match cut.backwards.first() {
        Some(&(message, receive)) => format!(
            "No. {} is received at {}, inside the cut, but sent at {}, outside it.",
            describe(message),
            names.name(receive),
            names.name(trace.message(message).send)
        ),
        None => format!(
            "Yes. Every message received inside the cut was also sent inside it. In transit: {}.",
            format_list(&cut.in_flight, describe)
        ),
    };
    Ok(CausalAnswer {
        text,
        pairs: Vec::new(),
        cut: Some(cut),
    })
}

/// The events that some [entries](CausalQuestion::to_entry) name.
/// Sorted.
pub(super) fn events_in_questions(run: &Run, questions: &[[String; 2]]) -> Vec<RecordId> {
    let names = questions.iter().flatten().flat_map(|names| names.lines());
    let mut events = Vec::from_iter(names.filter_map(|name| find_event(run, name)));
    events.sort_unstable();
    events.dedup();
    events
}

/// Makes the questions about a run name the same events in an edited version of it. An event that is
/// gone gets a name that no other can have, so its question stays without an answer.
pub fn move_questions(questions: &mut [[String; 2]], old: &Run, new: &Run) {
    let [old_events, new_events] = [old, new].map(Attribution::of);
    let moved = |name: &str| {
        let Some(id) = find_event(old, name) else {
            return name.to_string();
        };
        let mut place = Remark::default();
        old_events.attach(&mut place, id);
        let new_name = new_events
            .event_of(&place)
            .and_then(|id| event_name(new, id));
        new_name.unwrap_or_else(|| format!("{} (removed)", EventNames::as_drawn(old).name(id)))
    };
    for names in questions.iter_mut().flatten() {
        *names = Vec::from_iter(names.lines().map(moved)).join("\n");
    }
}

/// An [entry](CausalQuestion::to_entry) as a sentence, with its
/// answer or the reason why it has none.
pub fn question_and_answer(run: &Run, entry: &[String; 2]) -> (String, Result<String, String>) {
    let [tag, subjects] = entry;
    let events: Option<Vec<RecordId>> =
        subjects.lines().map(|name| find_event(run, name)).collect();
    let question = match (tag.as_str(), events) {
        (CONCURRENT_TAG, Some(events)) => CausalQuestion::Concurrent(events.first().copied()),
        (CUT_TAG, Some(events)) => CausalQuestion::Cut(events),
        (CONCURRENT_TAG | CUT_TAG, None) => {
            let question = format!("A question about {}.", subjects.replace('\n', ", "));
            return (question, Err(MISSING_EVENT_TEXT.into()));
        }
        _ => {
            let answer = answer_happened_before(run, entry).ok_or(MISSING_EVENT_TEXT.into());
            return (format!("Is {}?", format_question(run, entry)), answer);
        }
    };
    let names = EventNames::as_drawn(run);
    (
        question.text(&names),
        question.answer(&names).map(|answer| answer.text),
    )
}
