//! How the user did in a guide. Unlike the answers on screen, this is kept between visits.

use lightcone_guides::Guide;
use lightcone_guides::submission::Submission;

/// How a step went. The value is its stored form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub(crate) enum Outcome {
    Unseen = b'.',
    /// The user moved on without trying its question or task, if it has one.
    Read = b'r',
    /// The first answer was wrong, or the user asked for the solution.
    Missed = b'-',
    Right = b'+',
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Results {
    /// One per step.
    pub outcomes: Vec<Outcome>,
    /// The answer so far, if the guide is an assignment.
    pub submission: Option<Submission>,
}

impl Results {
    /// Parses the stored form, ignoring what does not fit the guide.
    pub(crate) fn parse(guide: &Guide, stored: &str) -> Results {
        let (codes, answer) = stored.split_once('\n').unwrap_or_default();
        let outcome = |code| [Outcome::Read, Outcome::Missed, Outcome::Right].into_iter().find(|o| *o as u8 == code);
        let outcomes =
            (0..guide.steps.len()).map(|i| codes.bytes().nth(i).and_then(outcome).unwrap_or(Outcome::Unseen));
        let mut results = Results { outcomes: outcomes.collect(), submission: None };
        results.adopt(guide, Submission::parse(answer).unwrap_or_default());
        results
    }

    /// Continues with an answer, keeping only the solutions that pass a replay.
    pub(crate) fn adopt(&mut self, guide: &Guide, answer: Submission) {
        self.submission = guide.is_assignment.then(|| {
            let grades = answer.grade(guide).into_iter().enumerate();
            let solutions =
                grades.map(|(task, grade)| grade.ok().and_then(|_| answer.solutions[task].clone())).collect();
            Submission { name: answer.name, handout: guide.handout.clone(), solutions }
        });
    }

    /// Puts the student's name on the answer.
    pub(crate) fn sign(&mut self, name: String) {
        if let Some(answer) = &mut self.submission {
            answer.name = name;
        }
    }

    /// The stored form.
    pub(crate) fn text(&self) -> String {
        let codes: String = self.outcomes.iter().map(|outcome| char::from(*outcome as u8)).collect();
        format!("{codes}\n{}", self.submission.as_ref().map(Submission::json).unwrap_or_default())
    }

    /// The number of steps that the user has completed.
    pub(crate) fn completed(&self) -> usize {
        self.outcomes.iter().filter(|outcome| **outcome != Outcome::Unseen).count()
    }
}
