//! The exercises that a lab offers.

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
    /// Which multicasts a process is holding back right after an event.
    HoldBack,
    /// The state of a process: its role and term, or the state of a cache line.
    States,
}

impl ExerciseKind {
    pub const ALL: [ExerciseKind; ExerciseKind::VARIANTS.len()] =
        *ExerciseKind::VARIANTS.first_chunk().unwrap();

    /// The name, as on the command line.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// A lab-specific exercise, and how to generate its random runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LabExercise {
    pub kind: ExerciseKind,
    /// The rules that a student needs to answer, in a few sentences.
    pub rules: &'static str,
    /// Set-up fields and the JSON values that `rules` assume. Every run used for the exercise must
    /// have them.
    pub needs: &'static [(&'static str, &'static str)],
    /// Further set-up fields of a random run, with a JSON value per level.
    pub setup: &'static [(&'static str, [&'static str; 3])],
    /// Requests (operation, arguments) for a random run, issued one at a time. The exercise asks
    /// for every process's state after each request. Empty if it asks about single events instead.
    pub turns: &'static [(&'static str, &'static str)],
}

/// A lab's exercise settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExerciseSettings {
    /// The general kinds, which work on any run.
    pub kinds: &'static [ExerciseKind],
    /// The lab-specific kinds.
    pub own: &'static [LabExercise],
    /// Set-up fields that count processes, with a value per level.
    pub size: &'static [(&'static str, [u64; 3])],
    /// Operations requested in a random run. Empty means all.
    pub operations: &'static [&'static str],
}

impl ExerciseSettings {
    /// The exercises on clocks and causality, which work in any lab.
    pub const DEFAULT: ExerciseSettings = ExerciseSettings {
        kinds: &[
            ExerciseKind::Clocks,
            ExerciseKind::Order,
            ExerciseKind::Relation,
            ExerciseKind::Cut,
        ],
        own: &[],
        size: &[],
        operations: &[],
    };

    /// The general kinds, followed by the lab-specific ones.
    pub fn all(&self) -> impl Iterator<Item = ExerciseKind> + use<> {
        self.kinds
            .iter()
            .copied()
            .chain(self.own.iter().map(|own| own.kind))
    }

    /// The kinds that a menu offers. A lab that is taught one request at a time, such as MESI,
    /// offers only its own, because its messages and clocks are not its subject. Links and commands
    /// can still name any of [`Self::all`].
    pub fn offered(&self) -> impl Iterator<Item = ExerciseKind> + use<> {
        let is_turn_based = self.own.iter().any(|own| !own.turns.is_empty());
        self.all()
            .skip(if is_turn_based { self.kinds.len() } else { 0 })
    }

    /// Looks up a lab-specific exercise.
    pub fn own(&self, kind: ExerciseKind) -> Option<&'static LabExercise> {
        self.own.iter().find(|own| own.kind == kind)
    }
}
