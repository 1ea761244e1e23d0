//! Exercises about a run, as data: what is given, what is asked, and what is accepted as an answer.
//!
//! Given is the beginning of a run: the events of each process in order, and which message each sent or received. No
//! clock is given, so each answer has to be worked out. Answers are read from the stamps of the run.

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

/// Questions of one exercise, at most.
pub const QUESTIONS: usize = 6;
/// Events that a question for an order is about.
const ORDERED: usize = 4;
/// Random runs that are tried until one fits its level; more of them where something has to come of a protocol's own rules.
const ATTEMPTS: u64 = 30;
const ATTEMPTS_OWN: u64 = 200;

/// How many events are given, and what a random run has: processes, messages that overtake one another, losses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, VariantArray)]
#[serde(into = "u8")]
pub enum Level {
    /// The first 8 events of the run; few processes, and messages arrive in the order in which they were sent.
    One,
    /// The first 14; more processes, and messages overtake one another.
    Two,
    /// The first 22; more processes still, and some messages are lost.
    Three,
}

impl Level {
    /// All levels, the easiest first.
    pub const ALL: [Level; Level::VARIANTS.len()] = *Level::VARIANTS.first_chunk().unwrap();

    /// Events given, at most.
    pub const fn events(self) -> usize {
        match self {
            Level::One => 8,
            Level::Two => 14,
            Level::Three => 22,
        }
    }

    /// Requests given, at most, where each is a whole turn.
    const fn turns(self) -> usize {
        match self {
            Level::One => 5,
            Level::Two => 7,
            Level::Three => 9,
        }
    }

    /// What is given at most where a protocol's own rules are applied: it takes more until something comes of them.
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

/// One event as it is given.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Event {
    /// Its process and its place there, counted from 1: `A.2`.
    pub id: String,
    /// `local`, `send`, `receive` or `timeout`.
    pub does: &'static str,
    /// Messages that it sent, or the one that it received.
    pub messages: Vec<String>,
    /// Its place among all events that are given, counted from 1: where it is drawn.
    pub place: usize,
    /// What else must be known of it: which timer ran out, what was asked for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub says: Option<String>,
}

/// The events of one process, in order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Lane {
    /// The process; clocks have their components in the order of the lanes.
    pub process: String,
    /// What happened there.
    pub events: Vec<Event>,
}

/// A message that is sent in what is given.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Message {
    /// `m1`, `m2` and so on.
    pub id: String,
    /// Who sent it.
    pub from: String,
    /// To whom.
    pub to: String,
    /// The event of its sending.
    pub sent: String,
    /// The events of its arrival, as far as they are given: none where it is lost or comes later.
    pub received: Vec<String>,
    /// Whether it never arrives.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub lost: bool,
    /// What else must be known of it: the letter of its multicast, or what it says.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub says: Option<String>,
}

/// One question with all its right answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Question {
    /// `q1`, `q2` and so on.
    pub id: String,
    /// Which events it is about, by their ids: one for clocks, two for a relation, several for an order, and for a cut the last
    /// event inside of each lane, with the number 0 where none is.
    pub about: Vec<String>,
    /// The question as a sentence.
    pub text: String,
    /// Each right answer: `(1, 0, 2)` for a clock, `→`, `←` or `∥` for a relation, events with commas for an order,
    /// `consistent` or a message that breaks it for a cut, the letters of multicasts that wait or `none`, and for states
    /// `candidate 2` or the states of all processes with commas.
    pub accept: Vec<String>,
}

impl Question {
    /// Whether an answer is right, however it is written: with any brackets, commas or arrows or none, with words such as *and* and *term*, and
    /// what waits in any order.
    pub fn accepts(&self, given: &str, kind: ExerciseKind) -> bool {
        // Between two events the signs are the answer.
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
            // Letters that stand for themselves, such as those of MESI, need nothing between them.
            let letters = right.iter().all(|part| part.len() == 1 && part.chars().all(char::is_alphabetic));
            right == given || letters && kind == ExerciseKind::States && right.concat() == given.concat()
        })
    }
}

/// An exercise with its answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Exercise {
    /// What is asked for.
    pub kind: ExerciseKind,
    /// How hard it is.
    pub level: Level,
    /// Chooses the run, where that is a random one, and the questions.
    pub seed: u64,
    /// The run that it is about.
    #[serde(serialize_with = "as_file")]
    pub scenario: Scenario,
    /// What is given, lane by lane.
    pub lanes: Vec<Lane>,
    /// The messages that are sent there.
    pub messages: Vec<Message>,
    /// What is asked.
    pub questions: Vec<Question>,
}

/// A scenario as the object of its file.
fn as_file<S: Serializer>(scenario: &Scenario, serializer: S) -> Result<S::Ok, S::Error> {
    RawValue::from_string(scenario.to_json_line()).map_err(S::Error::custom)?.serialize(serializer)
}

impl Exercise {
    /// An exercise about the beginning of a run, as far as the run has been played.
    ///
    /// The same run, kind, level and seed make the same exercise.
    ///
    /// # Errors
    ///
    /// A sentence, where the lab has no exercises of the kind or the beginning of the run has nothing to ask for.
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
            return Err(format!("the beginning of this run has nothing to ask for in an exercise about {kind}"));
        }
        // Turns are a table, which is filled in from its first row on.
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

    /// An exercise about a random run of a lab: the first one that fits its level among some, else the best of them.
    ///
    /// The same lab, kind, level and seed make the same exercise.
    ///
    /// # Errors
    ///
    /// A sentence, where the lab has no exercises of the kind or none of the runs has anything to ask for.
    pub fn random(lab: &'static dyn Lab, kind: ExerciseKind, level: Level, seed: u64) -> Result<Exercise, String> {
        has(lab.spec(), kind)?;
        let mut best: Result<Exercise, String> = Err(String::new());
        let attempts = if lab.spec().exercises.own(kind).is_some() { ATTEMPTS_OWN } else { ATTEMPTS };
        for attempt in 0..attempts {
            // Half of the bits: a seed that a person can type and that every program reads exactly.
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

    /// The exercise as one JSON object on one line.
    ///
    /// # Errors
    ///
    /// Never for an exercise that was made here; the sentence of the writer otherwise.
    pub fn json(&self) -> Result<String, String> {
        serde_json::to_string(self).map_err(|e| e.to_string())
    }

    /// Whether it has all that its level promises: the questions, different answers, overtaking messages or lost ones.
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

    /// How good it is, to choose among some that do not fit.
    fn worth(&self) -> usize {
        let received = self.messages.iter().filter(|message| !message.received.is_empty()).count();
        1 + (self.questions.len() - self.idle()) * 8 + self.answers() * 6 + received
    }

    /// For how many questions nothing waits: there is little to find out about them.
    fn idle(&self) -> usize {
        self.questions.iter().filter(|question| question.accept[0] == "none").count()
    }

    /// How many different answers there are.
    fn answers(&self) -> usize {
        let mut all: Vec<&String> = self.questions.iter().filter_map(|question| question.accept.first()).collect();
        all.sort_unstable();
        all.dedup();
        all.len()
    }
}

/// Whether a run keeps the rules on which a lab's own exercises rest.
fn rules_hold(run: &Run, own: &OwnExercise) -> Result<(), String> {
    if !run.scenario().setup.broken.is_empty() {
        return Err(
            "in this run a rule of the protocol is switched off, so its rules do not lead to the answers".into()
        );
    }
    if let Some(field) = given::unfit(run.scenario(), own) {
        return Err(format!("the set-up field {field} of this run is not as the rules of the exercise need it"));
    }
    if given::begins_elsewhere(run) {
        return Err("in this run the clocks do not begin with zeros, as the rules of the exercise say".into());
    }
    Ok(())
}

/// All that can be asked about what is given.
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

/// Whether a lab has exercises of a kind.
fn has(spec: &LabSpec, kind: ExerciseKind) -> Result<(), String> {
    let kinds: Vec<&str> = spec.exercises.all().map(ExerciseKind::name).collect();
    if kinds.contains(&kind.name()) {
        return Ok(());
    }
    Err(format!("the lab {} has no exercises of the kind {}; it has {}", spec.id, kind.name(), kinds.join(", ")))
}

/// Some of the questions in a random order, of each sort of answer as many as there are of the others, as far as that goes.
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
