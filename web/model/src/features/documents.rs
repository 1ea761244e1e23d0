//! Exercises: their ids, their commands, and how they are built from a session. The report is in [`report`].

mod answers;
mod handlers;
pub mod report;

pub(crate) use answers::open_saved_exercise;
pub use handlers::DocumentDialogs;
pub(crate) use handlers::{follow_items, handle, open_linked_exercise};

use crate::session::Session;
use lightcone_exercises::{Edition, Exercise, ExerciseParams, Level, simulate_prefix};
use lightcone_spec::ExerciseKind;

/// Identifies an exercise.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ExerciseId {
    pub kind: ExerciseKind,
    pub level: Level,
    /// Determines the questions, and the run if it is random.
    pub seed: u64,
    pub edition: Edition,
    /// Uses the open run instead of a random one.
    pub uses_open_run: bool,
}

impl ExerciseId {
    /// The form used in links: `cut.2.7`, followed by `.own` for the linked run and `.e2` for
    /// edition 2.
    pub fn to_link_value(self) -> String {
        let open_run_suffix = if self.uses_open_run { ".own" } else { "" };
        let edition = if self.edition == Edition::Second {
            ".e2"
        } else {
            ""
        };
        format!(
            "{}.{}.{}{open_run_suffix}{edition}",
            self.kind.name(),
            u8::from(self.level),
            self.seed
        )
    }

    /// Reads what [`ExerciseId::to_link_value`] writes.
    pub fn parse(text: &str) -> Option<ExerciseId> {
        let mut parts = text.split('.');
        let name = parts.next()?;
        let kind = ExerciseKind::ALL
            .into_iter()
            .find(|kind| kind.name() == name)?;
        let number = parts.next()?;
        let level = Level::ALL
            .into_iter()
            .find(|level| u8::from(*level).to_string() == number)?;
        let seed = parts.next()?.parse().ok()?;
        let uses_open_run = parts.clone().next() == Some("own");
        let edition = if parts.any(|part| part == "e2") {
            Edition::Second
        } else {
            Edition::First
        };
        Some(ExerciseId {
            kind,
            level,
            seed,
            edition,
            uses_open_run,
        })
    }
}

#[derive(Clone, Debug, PartialEq)]
pub enum ExerciseCommand {
    Open,
    /// Switches to another exercise.
    Select(ExerciseId),
    /// The text for the open exercise's question with this index.
    Answer(usize, String),
    Close,
    /// Shows or closes the dialog for the sheets of a class.
    ClassSheets {
        open: bool,
    },
    /// Saves the sheet as a PDF.
    Save {
        exercise: ExerciseId,
        with_answers: bool,
    },
    Print(ExerciseId),
    CopyLink(ExerciseId),
}

/// The default exercise.
pub(crate) fn default_id(s: &Session) -> ExerciseId {
    let kind = s
        .lab()
        .spec()
        .exercises
        .offered()
        .next()
        .unwrap_or(ExerciseKind::Clocks);
    ExerciseId {
        kind,
        level: Level::One,
        seed: 1,
        edition: Edition::Second,
        uses_open_run: false,
    }
}

pub fn build(id: ExerciseId, s: &Session) -> Result<Exercise, String> {
    let ExerciseId {
        kind,
        level,
        seed,
        edition,
        uses_open_run,
    } = id;
    let params = ExerciseParams {
        kind,
        level,
        seed,
        edition,
    };
    if uses_open_run {
        Exercise::of(&simulate_prefix(s.document.scenario()), params)
    } else {
        Exercise::random(s.lab(), params)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lightcone_labs::BUILT_IN;
    use lightcone_labs::{LABS, parse};

    #[test]
    fn an_exercise_id_round_trips_through_a_link() {
        for lab in LABS {
            let s = Session::new(
                BUILT_IN,
                parse(&lab.spec().scenarios[0].json()).expect("built-in scenarios parse"),
            );
            for kind in lab.spec().exercises.all() {
                for (uses_open_run, edition) in
                    [false, true].into_iter().flat_map(|uses_open_run| {
                        [
                            (uses_open_run, Edition::First),
                            (uses_open_run, Edition::Second),
                        ]
                    })
                {
                    let id = ExerciseId {
                        kind,
                        level: Level::Two,
                        seed: u64::MAX,
                        edition,
                        uses_open_run,
                    };
                    assert_eq!(ExerciseId::parse(&id.to_link_value()), Some(id));
                    assert!(uses_open_run || build(id, &s).is_ok(), "{id:?}");
                }
            }
        }
        assert_eq!(
            ExerciseId::parse("cut.2.7").map(|id| id.edition),
            Some(Edition::First)
        );
        for text in [
            "",
            "cut",
            "cut.4.1",
            "cut.0.1",
            "cut.1",
            "cut.1.x",
            "cut.1.-1",
            "poems.1.1",
            "....",
        ] {
            assert_eq!(ExerciseId::parse(text), None, "{text}");
        }
    }
}
