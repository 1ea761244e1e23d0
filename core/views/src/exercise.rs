//! Exercises about a run: the given events, the questions and the accepted answers.
//!
//! Students see the first events of each process and their messages, but no clocks. The answers come from the run's
//! timestamps.

mod ask;
mod given;
mod paper;
mod plan;

use given::Given;
use lightcone_base::random::{Dice, Purpose, draw};
use lightcone_engine::{Run, run};
use lightcone_protocol::Lab;
use lightcone_scenario::Scenario;
use lightcone_tables::{ExerciseKind, LabSpec, OwnExercise};
use lightcone_trace::Kind;
use serde::ser::Error;
use serde::{Serialize, Serializer};
use serde_json::value::RawValue;
use std::collections::BTreeMap;
use strum::VariantArray;

/// Maximum number of questions per exercise.
pub const QUESTIONS: usize = 6;
/// Number of events in an ordering question.
const ORDERED: usize = 4;
/// Random runs to try until one fits the level. Protocol-specific exercises need more.
const ATTEMPTS: u64 = 30;
const ATTEMPTS_OWN: u64 = 200;

/// Difficulty: the number of events and processes, and how the network behaves.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, VariantArray)]
#[serde(into = "u8")]
pub enum Level {
    /// 8 events, few processes, FIFO links.
    One,
    /// 14 events, more processes, reordering.
    Two,
    /// 22 events, even more processes, losses.
    Three,
}

impl Level {
    /// All levels, the easiest first.
    pub const ALL: [Level; Level::VARIANTS.len()] = *Level::VARIANTS.first_chunk().unwrap();

    /// Maximum number of given events.
    pub const fn events(self) -> usize {
        match self {
            Level::One => 8,
            Level::Two => 14,
            Level::Three => 22,
        }
    }

    /// Maximum number of requests in a turn-based exercise.
    const fn turns(self) -> usize {
        match self {
            Level::One => 5,
            Level::Two => 7,
            Level::Three => 9,
        }
    }

    /// Maximum number of given events or turns. Protocol-specific exercises need more events to get interesting.
    const fn given(self, own: Option<&OwnExercise>) -> usize {
        match (self, own) {
            (_, None) => self.events(),
            (_, Some(OwnExercise { turns: [_, ..], .. })) => self.turns(),
            (Level::One, _) => 12,
            (Level::Two, _) => 16,
            (Level::Three, _) => 22,
        }
    }
}

impl From<Level> for u8 {
    fn from(level: Level) -> u8 {
        match level {
            Level::One => 1,
            Level::Two => 2,
            Level::Three => 3,
        }
    }
}

/// An event as students see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Event {
    /// Its process and its number there, counted from 1: `A.2`.
    pub id: String,
    /// `local`, `send`, `receive` or `timeout`.
    pub does: &'static str,
    /// Messages that it sent, or the one that it received.
    pub messages: Vec<String>,
    /// Its position among all given events, counted from 1.
    pub place: usize,
    /// Extra detail: the timer that expired or the operation requested.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub says: Option<String>,
}

/// The events of one process, in order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Lane {
    /// The process; clocks have their components in the order of the lanes.
    pub process: String,
    pub events: Vec<Event>,
}

/// A message sent by one of the given events.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Message {
    /// `m1`, `m2` and so on.
    pub id: String,
    pub from: String,
    pub to: String,
    /// Id of the send event.
    pub sent: String,
    /// Ids of the given receive events; empty if the message is lost or arrives later.
    pub received: Vec<String>,
    /// Whether it never arrives.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub lost: bool,
    /// Extra detail: the letter of its multicast, or its label.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub says: Option<String>,
}

/// A question with all its correct answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Question {
    /// `q1`, `q2` and so on.
    pub id: String,
    /// Event ids: one for a clock, two for a relation, several for an order. For a cut, each lane's last event inside
    /// it, or number 0 if there is none.
    pub about: Vec<String>,
    /// The question as a sentence.
    pub text: String,
    /// All correct answers. The format depends on the kind:
    /// - clock: `(1, 0, 2)`
    /// - relation: `→`, `←` or `∥`
    /// - order: comma-separated events
    /// - cut: `consistent`, or a message that makes it inconsistent
    /// - hold-back: the letters of the waiting multicasts, or `none`
    /// - states: `candidate 2`, or the comma-separated states of all processes
    pub accept: Vec<String>,
}

impl Question {
    /// Whether an answer is correct. Ignores case, punctuation, filler words and the order of held-back messages.
    pub fn accepts(&self, given: &str, kind: ExerciseKind) -> bool {
        // In a relation, the arrow is the answer, not a separator.
        let between = if kind == ExerciseKind::Relation { ",;()" } else { ",;()[]{}<>|/→≺" };
        let plain = |text: &str| {
            let text = text.to_lowercase().replace("->", " ");
            let parts = text.split(|c: char| c.is_whitespace() || between.contains(c));
            let parts =
                parts.map(|part| part.trim_end_matches('.')).filter(|part| !["", "and", "then", "term"].contains(part));
            let mut parts: Vec<String> = parts.map(str::to_string).collect();
            if kind == ExerciseKind::HoldBack {
                parts.sort_unstable();
            }
            parts
        };
        let given = plain(given);
        self.accept.iter().map(|right| plain(right)).any(|right| {
            // One-letter states, as in MESI, need no separators.
            let letters = right.iter().all(|part| part.len() == 1 && part.chars().all(char::is_alphabetic));
            right == given || letters && kind == ExerciseKind::States && right.concat() == given.concat()
        })
    }
}

/// An exercise with its answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Exercise {
    pub kind: ExerciseKind,
    pub level: Level,
    /// Selects the questions, and the run if it is random.
    pub seed: u64,
    #[serde(serialize_with = "as_file")]
    pub scenario: Scenario,
    pub lanes: Vec<Lane>,
    pub messages: Vec<Message>,
    pub questions: Vec<Question>,
}

/// Serialises a scenario in its file format.
fn as_file<S: Serializer>(scenario: &Scenario, serializer: S) -> Result<S::Ok, S::Error> {
    RawValue::from_string(scenario.to_json_line()).map_err(S::Error::custom)?.serialize(serializer)
}

impl Exercise {
    /// An exercise about the start of a run, as far as it has been simulated. Deterministic.
    ///
    /// # Errors
    /// If the lab has no exercises of this kind, or the run is unsuitable.
    pub fn of(run: &Run, kind: ExerciseKind, level: Level, seed: u64) -> Result<Exercise, String> {
        let spec = run.scenario().lab.spec();
        has(spec, kind)?;
        let own = spec.exercises.own(kind);
        let by_turns = own.is_some_and(|own| !own.turns.is_empty());
        own.map_or(Ok(()), |own| rules_hold(run, own))?;
        let scenario = run.scenario().clone();
        let looked_at = if by_turns { given::looked_at(run) } else { None };
        let run = looked_at.as_ref().unwrap_or(run);
        let mut given = Given::of(run, level.given(own), own);
        let mut dice = Dice::new(seed);
        let asked = ask_for(kind, run, &mut given, &mut dice);
        if asked.is_empty() {
            let kind = kind.name();
            return Err(format!("the start of this run is not suitable for questions of kind {kind}"));
        }
        // Turns form a table, so keep all of them in order.
        let mut questions = if by_turns { asked } else { pick(asked, kind, &mut dice) };
        if matches!(kind, ExerciseKind::Clocks | ExerciseKind::HoldBack | ExerciseKind::States) {
            questions.sort_by_key(|question| given.place(&question.about[0]));
        }
        for (i, question) in questions.iter_mut().enumerate() {
            question.id = format!("q{}", i + 1);
        }
        let Given { lanes, messages, .. } = given;
        Ok(Exercise { kind, level, seed, scenario, lanes, messages, questions })
    }

    /// An exercise about the first random run that fits the level, or else the best one tried. Deterministic.
    ///
    /// # Errors
    /// If the lab has no exercises of this kind, or no run yields a question.
    pub fn random(lab: &'static dyn Lab, kind: ExerciseKind, level: Level, seed: u64) -> Result<Exercise, String> {
        has(lab.spec(), kind)?;
        let mut best: Result<Exercise, String> = Err(String::new());
        let attempts = if lab.spec().exercises.own(kind).is_some() { ATTEMPTS_OWN } else { ATTEMPTS };
        for attempt in 0..attempts {
            // 32 bits are short enough to type, and exact in every JSON parser.
            let run_seed = draw(seed, Purpose::Explore, kind as u32, u8::from(level).into(), attempt) >> 32;
            let exercise = Exercise::of(&run(plan::scenario(lab, kind, level, run_seed)), kind, level, seed);
            if exercise.as_ref().is_ok_and(Exercise::fits) {
                return exercise;
            }
            if best.as_ref().map_or(0, Exercise::worth) <= exercise.as_ref().map_or(0, Exercise::worth) {
                best = exercise;
            }
        }
        best
    }

    /// The exercise as one line of JSON.
    pub fn json(&self) -> Result<String, String> {
        serde_json::to_string(self).map_err(|e| e.to_string())
    }

    /// Whether it has enough questions, distinct answers, events and receipts for its level.
    fn fits(&self) -> bool {
        let own = self.scenario.lab.spec().exercises.own(self.kind);
        let given = self.level.given(own);
        if own.is_some_and(|own| !own.turns.is_empty()) {
            return self.questions.len() == given && self.answers() > given / 2;
        }
        let full = self.questions.len() == QUESTIONS && self.answers() >= 2;
        let events: usize = self.lanes.iter().map(|lane| lane.events.len()).sum();
        let received = self.messages.iter().filter(|message| !message.received.is_empty()).count();
        full && events == given && received * 4 >= events && self.idle() <= QUESTIONS / 2
    }

    /// A score for choosing among exercises that do not fit.
    fn worth(&self) -> usize {
        let received = self.messages.iter().filter(|message| !message.received.is_empty()).count();
        1 + (self.questions.len() - self.idle()) * 8 + self.answers() * 6 + received
    }

    /// Number of trivial hold-back questions, whose answer is `none`.
    fn idle(&self) -> usize {
        self.questions.iter().filter(|question| question.accept[0] == "none").count()
    }

    /// Number of distinct answers.
    fn answers(&self) -> usize {
        let mut all: Vec<&String> = self.questions.iter().filter_map(|question| question.accept.first()).collect();
        all.sort_unstable();
        all.dedup();
        all.len()
    }
}

/// Checks that a run meets the assumptions of a protocol-specific exercise.
fn rules_hold(run: &Run, own: &OwnExercise) -> Result<(), String> {
    if !run.scenario().setup.broken.is_empty() {
        return Err("the exercise assumes the correct protocol, but this run has a switch turned on".into());
    }
    if let Some(field) = given::unfit(run.scenario(), own) {
        return Err(format!("the exercise needs a different value for the setting {field}"));
    }
    if given::begins_elsewhere(run) {
        return Err("the exercise assumes that all clocks start at zero, but in this run they do not".into());
    }
    Ok(())
}

/// All candidate questions about the given events.
fn ask_for(kind: ExerciseKind, run: &Run, given: &mut Given, dice: &mut Dice) -> Vec<Question> {
    let trace = run.trace();
    match kind {
        ExerciseKind::Clocks => ask::clocks(trace, given),
        ExerciseKind::Order => ask::orders(trace, given, dice),
        ExerciseKind::Relation => ask::relations(trace, given),
        ExerciseKind::Cut => ask::cuts(trace, given, dice),
        ExerciseKind::HoldBack => ask::waiting(run, given),
        ExerciseKind::States => {
            let by_turns = given.chosen.first().is_some_and(|first| trace.record(*first).kind == Kind::Request);
            let (asked, nodes) = if by_turns {
                let nodes = given::asked_roles(run, &given.chosen);
                (ask::states_by_turns(run, given, &nodes), nodes)
            } else {
                (ask::states(run, given), ask::with_roles(run, given))
            };
            given.keep(&nodes);
            asked
        }
    }
}

/// Checks that a lab has exercises of this kind.
fn has(spec: &LabSpec, kind: ExerciseKind) -> Result<(), String> {
    let kinds: Vec<&str> = spec.exercises.all().map(ExerciseKind::name).collect();
    if kinds.contains(&kind.name()) {
        return Ok(());
    }
    Err(format!("the {} lab has no exercises of kind {}; expected one of {}", spec.id, kind.name(), kinds.join(", ")))
}

/// Picks and shuffles questions, balancing the different kinds of answer.
fn pick(asked: Vec<Question>, kind: ExerciseKind, dice: &mut Dice) -> Vec<Question> {
    let sort = |question: &Question| match (kind, question.accept[0].as_str()) {
        (ExerciseKind::Relation, answer) => answer.to_string(),
        (ExerciseKind::Cut, answer) => (answer == "consistent").to_string(),
        (ExerciseKind::HoldBack, answer) => (answer == "none").to_string(),
        (ExerciseKind::States, answer) => answer.to_string(),
        (ExerciseKind::Clocks | ExerciseKind::Order, _) => String::new(),
    };
    let mut sorts: BTreeMap<String, Vec<Question>> = BTreeMap::new();
    for question in asked {
        sorts.entry(sort(&question)).or_default().push(question);
    }
    let mut picked = Vec::new();
    while picked.len() < QUESTIONS && sorts.values().any(|left| !left.is_empty()) {
        for left in sorts.values_mut().filter(|left| !left.is_empty()) {
            picked.push(left.swap_remove(ask::below(dice, left.len())));
        }
    }
    picked.truncate(QUESTIONS);
    let mut shuffled = Vec::new();
    while !picked.is_empty() {
        shuffled.push(picked.swap_remove(ask::below(dice, picked.len())));
    }
    shuffled
}
