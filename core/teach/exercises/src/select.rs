//! Selects an exercise's questions and judges its run.
//!
//! Lecturers hold printed answer keys, so an edition's choices must never change. Improvements need
//! a new edition.

use super::questions::random_index;
use super::{Exercise, QUESTIONS_MAX, Question};
use lightcone_base::random::Rng;
use lightcone_spec::ExerciseKind;
use std::collections::{BTreeMap, BTreeSet};

/// Edition 2 insists on an event at every process for this many runs. It then gives up, since in
/// some labs a few processes always start late.
const ATTEMPTS_FOR_ALL_LANES: u64 = 12;
/// For this many runs, edition 2 insists that at most one hold-back question has the answer `none`,
/// since that is the easiest guess.
const ATTEMPTS_FOR_ONE_NONE: u64 = 150;

impl Exercise {
    /// Edition 1: whether the exercise has enough questions, distinct answers, events and receipts
    /// for its level.
    pub(super) fn fits_level(&self) -> bool {
        let given = self.level.max_given(self.protocol_exercise());
        if self.is_turn_based() {
            return self.questions.len() == given && self.distinct_answer_count() > given / 2;
        }
        let has_enough_questions =
            self.questions.len() == QUESTIONS_MAX && self.distinct_answer_count() >= 2;
        let events = self.events().count();
        has_enough_questions
            && events == given
            && self.received_count() * 4 >= events
            && self.trivial_question_count() <= QUESTIONS_MAX / 2
    }

    /// Edition 1: a score for choosing among exercises that do not fit. Higher is better. It is at
    /// least 1, so that any exercise beats a run that yields none.
    pub(super) fn fallback_score(&self) -> usize {
        1 + (self.questions.len() - self.trivial_question_count()) * 8
            + self.distinct_answer_count() * 6
            + self.received_count()
    }

    /// Number of messages that are received among the given events.
    fn received_count(&self) -> usize {
        self.messages
            .iter()
            .filter(|message| !message.received.is_empty())
            .count()
    }

    /// Number of trivial hold-back questions, whose answer is `none`.
    fn trivial_question_count(&self) -> usize {
        self.questions
            .iter()
            .filter(|question| question.accept[0] == "none")
            .count()
    }

    /// Number of distinct answers.
    fn distinct_answer_count(&self) -> usize {
        let answers = self
            .questions
            .iter()
            .filter_map(|question| question.accept.first());
        BTreeSet::from_iter(answers).len()
    }

    /// Edition 2: how far the exercise from run number `attempt` is from a good one; 0 if it is
    /// good.
    pub(super) fn shortfall(&self, attempt: u64) -> usize {
        let given_max = self.level.max_given(self.protocol_exercise());
        let questions_wanted = if self.is_turn_based() {
            given_max
        } else {
            QUESTIONS_MAX
        };

        // At most half of the questions on cuts should share an answer, and a third of the others.
        let answers_min = if self.kind == ExerciseKind::Cut { 2 } else { 3 };
        let repeats_max = questions_wanted.div_ceil(answers_min);
        let is_excess_repeat = |i: &usize| {
            self.count_same_answer(&self.questions[..*i], &self.questions[*i]) >= repeats_max
        };
        let excess_repeats = (0..self.questions.len()).filter(is_excess_repeat).count();

        let active_lanes = self
            .lanes
            .iter()
            .filter(|lane| !lane.events.is_empty())
            .count();
        let omits_lanes = self.protocol_exercise().is_none()
            && attempt < ATTEMPTS_FOR_ALL_LANES
            && active_lanes < self.scenario.processes().len();
        let missing = questions_wanted - self.questions.len() + self.lanes.len() - active_lanes;

        let has_few_messages = !self.is_turn_based() && self.received_count() * 4 < given_max;
        let is_sparse = self.events().count() < given_max || has_few_messages;
        let is_too_easy = || attempt < ATTEMPTS_FOR_ONE_NONE && self.trivial_question_count() > 1;

        // Missing questions and empty lanes weigh most.
        16 * missing
            + 4 * excess_repeats
            + 2 * usize::from(is_sparse)
            + usize::from(omits_lanes || is_too_easy())
    }

    /// Edition 2: picks questions with answers as different as possible, avoiding those that need
    /// no thought.
    pub(super) fn pick_evenly(&self, candidates: Vec<Question>, rng: &mut Rng) -> Vec<Question> {
        let mut remaining: Vec<(bool, Question)> = shuffle(candidates, rng)
            .into_iter()
            .map(|question| (self.is_obvious(&question), question))
            .collect();
        let mut picked = Vec::new();
        while picked.len() < QUESTIONS_MAX {
            // Take the question whose answer has been picked least often. Among those, avoid
            // another `none`, and then an obvious question.
            let rank = |i: &usize| {
                let (is_obvious, question) = &remaining[*i];
                let same_answers = self.count_same_answer(&picked, question);
                let repeats_none = same_answers > 0 && question.accept[0] == "none";
                (same_answers, repeats_none, *is_obvious)
            };
            let Some(next) = (0..remaining.len()).min_by_key(rank) else {
                break;
            };
            picked.push(remaining.remove(next).1);
        }
        shuffle(picked, rng)
    }

    /// How many of `others` have the same answer. All inconsistent cuts count as one answer.
    fn count_same_answer(&self, others: &[Question], question: &Question) -> usize {
        let has_same_answer = |other: &&Question| match self.kind {
            ExerciseKind::Cut => {
                (other.accept[0] == "consistent") == (question.accept[0] == "consistent")
            }
            _ => other.accept[0] == question.accept[0],
        };
        others.iter().filter(has_same_answer).count()
    }

    /// Whether nobody would consider any answer but the correct one.
    fn is_obvious(
        &self,
        Question {
            about: subjects,
            accept,
            ..
        }: &Question,
    ) -> bool {
        let mut arrows = self
            .messages
            .iter()
            .flat_map(|m| m.received.iter().map(move |receipt| (&m.sent, receipt)));
        match self.kind {
            // A message connects the two events directly.
            ExerciseKind::Relation => {
                arrows.any(|(send, receipt)| subjects.contains(send) && subjects.contains(receipt))
            }
            // No arrow crosses the cut.
            ExerciseKind::Cut => arrows.all(|(send, receipt)| {
                super::is_inside_cut(send, subjects) == super::is_inside_cut(receipt, subjects)
            }),
            // The question already lists the events in a correct order.
            ExerciseKind::Order => accept.contains(&subjects.join(", ")),
            // The event receives no message.
            ExerciseKind::HoldBack => arrows.all(|(_, receipt)| *receipt != subjects[0]),
            ExerciseKind::Clocks | ExerciseKind::States => false,
        }
    }

    /// Edition 2: removes the processes without events, also from clocks and cuts.
    pub(super) fn remove_idle_lanes(&mut self) {
        let active: Vec<bool> = self
            .lanes
            .iter()
            .map(|lane| !lane.events.is_empty())
            .collect();
        let keep_active = |parts: Vec<&str>| -> Vec<String> {
            parts
                .into_iter()
                .zip(&active)
                .filter(|(_, active)| **active)
                .map(|(part, _)| part.into())
                .collect()
        };
        for question in &mut self.questions {
            if self.kind == ExerciseKind::Clocks {
                let clock = question.accept[0].trim_matches(['(', ')']);
                let components = keep_active(clock.split(", ").collect());
                question.accept[0] = format!("({})", components.join(", "));
            } else if self.kind == ExerciseKind::Cut {
                question.about = keep_active(question.about.iter().map(String::as_str).collect());
                question.text = super::questions::cut_question_text(&question.about);
            }
        }
        self.lanes.retain(|lane| !lane.events.is_empty());
    }
}

/// Edition 1: picks and shuffles questions, balancing the different kinds of answer.
pub(super) fn pick_balanced(
    candidates: Vec<Question>,
    kind: ExerciseKind,
    rng: &mut Rng,
) -> Vec<Question> {
    let group_key = |question: &Question| match (kind, question.accept[0].as_str()) {
        (ExerciseKind::Relation | ExerciseKind::States, answer) => answer.to_string(),
        (ExerciseKind::Cut, answer) => (answer == "consistent").to_string(),
        (ExerciseKind::HoldBack, answer) => (answer == "none").to_string(),
        (ExerciseKind::Clocks | ExerciseKind::Order, _) => String::new(),
    };
    let mut groups: BTreeMap<String, Vec<Question>> = BTreeMap::new();
    for question in candidates {
        groups
            .entry(group_key(&question))
            .or_default()
            .push(question);
    }

    // Each round takes one random question from every group, so the last may take too many.
    let mut picked = Vec::new();
    while picked.len() < QUESTIONS_MAX && groups.values().any(|remaining| !remaining.is_empty()) {
        for remaining in groups
            .values_mut()
            .filter(|remaining| !remaining.is_empty())
        {
            picked.push(remaining.swap_remove(random_index(rng, remaining.len())));
        }
    }
    picked.truncate(QUESTIONS_MAX);
    shuffle(picked, rng)
}

fn shuffle(mut picked: Vec<Question>, rng: &mut Rng) -> Vec<Question> {
    let mut shuffled = Vec::new();
    while !picked.is_empty() {
        shuffled.push(picked.swap_remove(random_index(rng, picked.len())));
    }
    shuffled
}
