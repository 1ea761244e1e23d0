//! Exercises that a lab has.

use serde::Serialize;
use strum::VariantArray;

/// What an exercise asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, VariantArray, strum::IntoStaticStr)]
#[serde(rename_all = "kebab-case")]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum ExerciseKind {
    /// The vector clock right after an event.
    Clocks,
    /// An order of some events that respects happened-before.
    Order,
    /// Which of two events of different processes happened before the other, if either did.
    Relation,
    /// Whether a cut is consistent, and if not, which message breaks it.
    Cut,
    /// Which multicasts wait at a process right after an event.
    HoldBack,
    /// In which state a process is: a role and a term, or a line of a cache.
    States,
}

impl ExerciseKind {
    /// All kinds.
    pub const ALL: [ExerciseKind; ExerciseKind::VARIANTS.len()] = *ExerciseKind::VARIANTS.first_chunk().unwrap();

    /// The name, as on the command line.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// What only one lab can ask for, and how its random runs come about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OwnExercise {
    /// What is asked for.
    pub kind: ExerciseKind,
    /// What somebody must know to answer, in a few sentences.
    pub rules: &'static str,
    /// Set-up fields on which the rules rest, as JSON: they have these values in every run that is asked about.
    pub needs: &'static [(&'static str, &'static str)],
    /// Set-up fields of a random run at each level, as JSON, besides those and the size.
    pub setup: &'static [(&'static str, [&'static str; 3])],
    /// Where the state of every process is asked for after each request: the requests of a random run, as operation and arguments,
    /// of which each begins when the one before it has been answered. Empty where states are asked for after single events.
    pub turns: &'static [(&'static str, &'static str)],
}

/// What a lab says about exercises.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Exercises {
    /// The kinds that every run has.
    pub kinds: &'static [ExerciseKind],
    /// The kinds that only this lab can ask for.
    pub own: &'static [OwnExercise],
    /// Set-up fields that count processes, and what they are at each level.
    pub size: &'static [(&'static str, [u64; 3])],
    /// What processes are asked for in a random run; all of the lab's operations where the list is empty.
    pub operations: &'static [&'static str],
}

impl Exercises {
    /// What can be asked of every run: events, messages and what happened before what.
    pub const USUAL: Exercises = Exercises {
        kinds: &[ExerciseKind::Clocks, ExerciseKind::Order, ExerciseKind::Relation, ExerciseKind::Cut],
        own: &[],
        size: &[],
        operations: &[],
    };

    /// All kinds of the lab.
    pub fn all(&self) -> impl Iterator<Item = ExerciseKind> + use<> {
        self.kinds.iter().copied().chain(self.own.iter().map(|own| own.kind))
    }

    /// What the lab says about a kind of its own.
    pub fn own(&self, kind: ExerciseKind) -> Option<&'static OwnExercise> {
        self.own.iter().find(|own| own.kind == kind)
    }
}
