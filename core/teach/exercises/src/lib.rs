//! Exercises about a run: the given events, the questions and the accepted answers.
//!
//! Students see the first events of each process and their messages, but no clocks. The answers
//! come from the run's timestamps.
//!
//! The events that students see are *given*. A *protocol exercise* asks about a lab's protocol
//! rather than about causality. It is *turn-based* if it consists of requests that do not overlap,
//! its *turns*, and asks for the states of all processes after each.
//!
//! [`sheet`] combines exercises into sheets and quizzes for a class. [`report`] lays out a
//! student's report on a run.

mod document;
mod explain;
mod given_events;
mod print;
mod questions;
mod random_run;
pub mod report;
mod select;
pub mod sheet;
pub mod spreadsheet;

pub use document::zip::zip;

use given_events::GivenEvents;
use lightcone_base::random::{Purpose, Rng, random_u64};
use lightcone_engine::{Run, run};
use lightcone_protocol::Lab;
use lightcone_scenario::{Audience, Scenario, Shared};
use lightcone_spec::{ExerciseKind, LabExercise, LabSpec};
use lightcone_trace::RecordKind;
use serde::ser::Error;
use serde::{Serialize, Serializer};
use serde_json::value::RawValue;
use strum::VariantArray;

/// Maximum number of questions per exercise.
pub const QUESTIONS_MAX: usize = 6;
/// The answers to a question about a relation: before, after and concurrent.
pub const RELATIONS: [&str; 3] = ["→", "←", "∥"];
/// Number of events in an ordering question.
const ORDER_QUESTION_EVENTS: usize = 4;
/// Random runs to try until one fits the level.
const ATTEMPTS: u64 = 30;
/// Random runs to try for a protocol exercise, which needs more.
const ATTEMPTS_PROTOCOL: u64 = 200;
/// Random runs to try in edition 2, which is more demanding.
const ATTEMPTS_EDITION_2: u64 = 1_500;
/// The score of a random exercise that is good enough to end the search.
const PERFECT_SCORE: usize = usize::MAX;
/// An exercise uses only the start of a run, so simulating more records than this is pointless.
const RECORDS_MAX: u32 = 4_000;

/// The version of the generator. Within an edition, a seed always gives the same questions and
/// answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(into = "u8")]
pub enum Edition {
    /// For links and commands that name no edition.
    First = 1,
    /// Spreads the answers evenly, avoids obvious questions and has no processes without events.
    Second = 2,
}

impl From<Edition> for u8 {
    fn from(edition: Edition) -> u8 {
        edition as u8
    }
}

/// Determines an exercise, together with a lab or a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExerciseParams {
    pub kind: ExerciseKind,
    pub level: Level,
    /// Selects the questions, and the run if it is random.
    pub seed: u64,
    pub edition: Edition,
}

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
    const fn max_turns(self) -> usize {
        match self {
            Level::One => 5,
            Level::Two => 7,
            Level::Three => 9,
        }
    }

    /// Maximum number of given events or turns. Protocol-specific exercises need more events to get
    /// interesting.
    const fn max_given(self, protocol_exercise: Option<&LabExercise>) -> usize {
        match (self, protocol_exercise) {
            (_, None) => self.events(),
            (_, Some(LabExercise { turns: [_, ..], .. })) => self.max_turns(),
            (Level::One, _) => 12,
            (Level::Two, _) => 16,
            (Level::Three, _) => 22,
        }
    }
}

impl From<Level> for u8 {
    fn from(level: Level) -> u8 {
        level as u8 + 1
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
#[derive(Clone, Debug, PartialEq, Eq, Default, Serialize)]
pub struct Question {
    /// `q1`, `q2` and so on.
    pub id: String,
    /// Event ids: one for a clock, two for a relation, several for an order. For a cut, each lane's
    /// last event inside it, or number 0 if there is none.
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
    /// The reason for the answer, if it takes the protocol to find it. See [`Exercise::explain`].
    #[serde(skip)]
    pub reason: String,
}

impl Question {
    /// For a relation: the options to tick, and the index of the correct one.
    fn relation_choices(&self) -> ([String; 3], usize) {
        let a = &self.about[0];
        let b = &self.about[1];
        let correct = RELATIONS
            .iter()
            .take_while(|sign| **sign != self.accept[0])
            .count();
        (
            [
                format!("{a} → {b}"),
                format!("{b} → {a}"),
                "concurrent".into(),
            ],
            correct,
        )
    }

    /// Whether an answer is correct. Ignores case, punctuation, filler words and the order of
    /// held-back messages.
    pub fn accepts(&self, answer: &str, kind: ExerciseKind) -> bool {
        let mut answer = normalise_answer(answer, kind);
        // A relation may be written out, in either direction: `P2.1 <- P1.3`.
        if let (ExerciseKind::Relation, [a, b], [first, sign, second]) =
            (kind, &self.about[..], &answer[..])
        {
            let names = [a.to_lowercase(), b.to_lowercase()];
            if names == [first.as_str(), second] {
                answer = vec![sign.clone()];
            } else if names == [second.as_str(), first] {
                answer = vec![if sign == "→" {
                    "←".into()
                } else {
                    sign.replace('←', "→")
                }];
            }
        }
        self.accept
            .iter()
            .map(|correct| normalise_answer(correct, kind))
            .any(|correct| {
                // One-letter states, as in MESI, need no separators.
                let is_one_letter_each = correct
                    .iter()
                    .all(|part| part.len() == 1 && part.chars().all(char::is_alphabetic));
                let may_omit_separators = is_one_letter_each && kind == ExerciseKind::States;
                correct == answer || (may_omit_separators && correct.concat() == answer.concat())
            })
    }
}

/// Splits an answer into words in a normal form.
fn normalise_answer(answer: &str, kind: ExerciseKind) -> Vec<String> {
    // Phones turn two hyphens into a dash.
    let text = answer
        .to_lowercase()
        .replace(['–', '—'], "-")
        .replace("--", "-")
        .replace("->", "→");
    let text = text.replace("<-", "←").replace("||", "∥");
    let text = RELATIONS
        .iter()
        .fold(text, |text, sign| text.replace(sign, &format!(" {sign} ")));
    // In a relation, the arrow is the answer, not a separator.
    let separators = if kind == ExerciseKind::Relation {
        ",;()"
    } else {
        ",;()[]{}<>|∥/→≺"
    };
    let parts = text
        .split(|c: char| c.is_whitespace() || separators.contains(c))
        .map(|part| part.trim_end_matches('.'));
    let parts = parts
        .filter(|part| !["", "and", "then", "term"].contains(part))
        .map(|part| match part {
            "‖" | "concurrent" => "∥",
            "yes" => "consistent",
            part => part,
        });
    let mut parts: Vec<String> = parts.map(str::to_string).collect();
    if kind == ExerciseKind::HoldBack {
        parts.sort_unstable();
    }
    parts
}

/// The process and the number in an event's id.
fn split_event_id(event: &str) -> (&str, usize) {
    event
        .rsplit_once('.')
        .map_or((event, 0), |(process, number)| {
            (process, number.parse().unwrap_or(0))
        })
}

/// Whether an event is inside the cut that ends at the events in `cut`.
fn is_inside_cut(event: &str, cut: &[String]) -> bool {
    let (process, number) = split_event_id(event);
    cut.iter()
        .map(|last| split_event_id(last))
        .any(|(last_process, last_number)| last_process == process && number <= last_number)
}

/// Simulates as much of a scenario as an exercise needs.
pub fn simulate_prefix(scenario: Scenario) -> Run {
    let until_us = scenario.until_us;
    let mut run = Run::new(scenario);
    run.seek_time(until_us, RECORDS_MAX);
    run
}

/// An exercise with its answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Exercise {
    pub kind: ExerciseKind,
    pub level: Level,
    /// Selects the questions, and the run if it is random.
    pub seed: u64,
    pub edition: Edition,
    #[serde(serialize_with = "serialize_scenario")]
    pub scenario: Scenario,
    pub lanes: Vec<Lane>,
    pub messages: Vec<Message>,
    pub questions: Vec<Question>,
}

/// Serialises a scenario in its file format, for those who get the exercise.
fn serialize_scenario<S: Serializer>(
    scenario: &Scenario,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let shared = Shared::new(scenario, Audience::Reader)
        .ok_or_else(|| S::Error::custom("the run cannot be shared without its tests"))?;
    RawValue::from_string(shared.json_line())
        .map_err(S::Error::custom)?
        .serialize(serializer)
}

impl Exercise {
    /// An exercise about the start of a run, as far as it has been simulated. Deterministic.
    ///
    /// # Errors
    /// If the lab has no exercises of this kind, or the run is unsuitable.
    pub fn of(
        run: &Run,
        ExerciseParams {
            kind,
            level,
            seed,
            edition,
        }: ExerciseParams,
    ) -> Result<Exercise, String> {
        // Answers are typed and compared word by word, but a name that the user gave a process may
        // have several words. So use the ids of the processes instead.
        let run = &*run.with_ids();
        let spec = run.scenario().lab.spec();
        check_kind_supported(spec, kind)?;
        let protocol_exercise = spec.exercises.own(kind);
        let is_turn_based = protocol_exercise.is_some_and(has_turns);
        if let Some(exercise) = protocol_exercise {
            check_assumptions(run, exercise)?;
        }

        let scenario = run.scenario().clone();
        let rerun = if is_turn_based {
            given_events::rerun_showing_subject(run)
        } else {
            None
        };
        let run = rerun.as_ref().unwrap_or(run);
        let mut given =
            GivenEvents::from_run(run, level.max_given(protocol_exercise), protocol_exercise);
        let mut rng = Rng::new(seed);
        let candidates = candidate_questions(kind, run, &mut given, &mut rng);
        if candidates.is_empty() {
            let kind = kind.name();
            return Err(format!(
                "the start of this run is not suitable for questions of kind {kind}"
            ));
        }

        let mut exercise = Exercise {
            kind,
            level,
            seed,
            edition,
            scenario,
            lanes: given.lanes,
            messages: given.messages,
            questions: Vec::new(),
        };
        exercise.questions = if is_turn_based {
            // Turns form a table, so keep all of them in order.
            candidates
        } else {
            match edition {
                Edition::First => select::pick_balanced(candidates, kind, &mut rng),
                Edition::Second => exercise.pick_evenly(candidates, &mut rng),
            }
        };

        // Questions about a single event are listed in the order in which their events happened.
        let record = |question: &Question| {
            given
                .event_names
                .iter()
                .find(|(_, id)| **id == question.about[0])
                .map(|(id, _)| *id)
        };
        if matches!(
            kind,
            ExerciseKind::Clocks | ExerciseKind::HoldBack | ExerciseKind::States
        ) {
            exercise.questions.sort_by_key(record);
        }
        for (i, question) in exercise.questions.iter_mut().enumerate() {
            question.id = format!("q{}", i + 1);
            question.reason = match (kind, record(question)) {
                (ExerciseKind::HoldBack, Some(event)) => {
                    explain::explain_held_back(run, event, &question.accept[0])
                }
                (ExerciseKind::States, Some(event)) if !is_turn_based => {
                    explain::explain_role(run, event).unwrap_or_default()
                }
                _ => String::new(),
            };
        }

        // Edition 2 hides the processes without events. A protocol exercise keeps them, since its
        // rules count them too, for example towards a majority.
        if edition == Edition::Second && protocol_exercise.is_none() {
            exercise.remove_idle_lanes();
        }
        Ok(exercise)
    }

    /// An exercise about the first random run that fits the level, or else the best one tried.
    /// Deterministic.
    ///
    /// # Errors
    /// If the lab has no exercises of this kind, or no run yields a question.
    pub fn random(lab: &'static dyn Lab, params: ExerciseParams) -> Result<Exercise, String> {
        let ExerciseParams {
            kind,
            level,
            seed,
            edition,
        } = params;
        check_kind_supported(lab.spec(), kind)?;
        let attempts = match (edition, lab.spec().exercises.own(kind)) {
            // A program is too slow for so many attempts, so it gets no more than in edition 1.
            (Edition::Second, _) if lab.spec().program.is_none() => ATTEMPTS_EDITION_2,
            (_, Some(_)) => ATTEMPTS_PROTOCOL,
            (_, None) => ATTEMPTS,
        };

        let mut best = Err(String::new());
        let mut best_score = 0;
        for attempt in 0..attempts {
            // 32 bits are short enough to type, and exact in every JSON parser.
            let run_seed = random_u64(
                seed,
                Purpose::Explore,
                kind as u32,
                u8::from(level).into(),
                attempt,
            ) >> 32;
            let mut scenario = random_run::random_scenario(lab, kind, level, run_seed);
            if edition == Edition::Second {
                random_run::vary_delays(&mut scenario, kind, attempt);
            }
            let exercise = Exercise::of(&run(scenario), params);
            let score = exercise.as_ref().map_or(0, |exercise| match edition {
                Edition::First if exercise.fits_level() => PERFECT_SCORE,
                Edition::First => exercise.fallback_score(),
                Edition::Second => PERFECT_SCORE - exercise.shortfall(attempt),
            });
            if score == PERFECT_SCORE {
                return exercise;
            }
            if score >= best_score {
                best_score = score;
                best = exercise;
            }
        }
        best
    }

    /// The exercise as one line of JSON.
    pub fn json(&self) -> Result<String, String> {
        serde_json::to_string(self).map_err(|e| e.to_string())
    }

    /// All events, lane by lane.
    fn events(&self) -> impl Iterator<Item = &Event> {
        self.lanes.iter().flat_map(|lane| &lane.events)
    }

    /// The lab's settings, if the exercise is about its protocol.
    fn protocol_exercise(&self) -> Option<&'static LabExercise> {
        self.scenario.lab.spec().exercises.own(self.kind)
    }

    /// Whether the states of all processes are asked for after each request.
    fn is_turn_based(&self) -> bool {
        self.protocol_exercise().is_some_and(has_turns)
    }
}

fn has_turns(exercise: &LabExercise) -> bool {
    !exercise.turns.is_empty()
}

/// Checks that a run meets the assumptions of a protocol-specific exercise.
fn check_assumptions(run: &Run, protocol_exercise: &LabExercise) -> Result<(), String> {
    if !run.scenario().setup.broken.is_empty() {
        return Err(
            "the exercise assumes the correct protocol, but this run has a switch turned on".into(),
        );
    }
    if let Some(field) = given_events::first_mismatched_setting(run.scenario(), protocol_exercise) {
        return Err(format!(
            "the exercise needs a different value for the setting {field}"
        ));
    }
    if given_events::has_nonzero_initial_clock(run) {
        return Err(
            "the exercise assumes that all clocks start at zero, but in this run they do not"
                .into(),
        );
    }
    Ok(())
}

/// All candidate questions about the given events.
fn candidate_questions(
    kind: ExerciseKind,
    run: &Run,
    given: &mut GivenEvents,
    rng: &mut Rng,
) -> Vec<Question> {
    let trace = run.trace();
    match kind {
        ExerciseKind::Clocks => questions::clock_questions(trace, given),
        ExerciseKind::Order => questions::order_questions(trace, given, rng),
        ExerciseKind::Relation => questions::relation_questions(trace, given),
        ExerciseKind::Cut => questions::cut_questions(trace, given, rng),
        ExerciseKind::HoldBack => questions::hold_back_questions(run, given),
        ExerciseKind::States => {
            let is_turn_based = given
                .records
                .first()
                .is_some_and(|first| trace.record(*first).kind == RecordKind::Request);
            let (candidates, nodes) = if is_turn_based {
                let nodes = given_events::nodes_accepting_requests(run, &given.records);
                (questions::turn_state_questions(run, given, &nodes), nodes)
            } else {
                (
                    questions::state_questions(run, given),
                    questions::nodes_with_roles(run, given),
                )
            };
            given.retain_lanes(&nodes);
            candidates
        }
    }
}

/// Checks that a lab has exercises of this kind.
fn check_kind_supported(spec: &LabSpec, kind: ExerciseKind) -> Result<(), String> {
    let kinds: Vec<&str> = spec.exercises.all().map(ExerciseKind::name).collect();
    if kinds.contains(&kind.name()) {
        return Ok(());
    }
    Err(format!(
        "the {} lab has no exercises of kind {}; expected one of {}",
        spec.id,
        kind.name(),
        kinds.join(", ")
    ))
}
