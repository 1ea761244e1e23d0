//! Commands for exercises.

use lightcone_core::tables::ExerciseKind;
use lightcone_core::views::exercise::{Edition, Level};

/// Identifies an exercise.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Choice {
    pub kind: ExerciseKind,
    pub level: Level,
    /// Determines the questions, and the run if it is random.
    pub seed: u64,
    pub edition: Edition,
    /// Uses the open run instead of a random one.
    pub own: bool,
}

impl Choice {
    /// The form used in links: `cut.2.7`, followed by `.own` for the linked run and `.e2` for edition 2.
    pub(crate) fn text(self) -> String {
        let own = if self.own { ".own" } else { "" };
        let edition = if self.edition == Edition::Second { ".e2" } else { "" };
        format!("{}.{}.{}{own}{edition}", self.kind.name(), u8::from(self.level), self.seed)
    }

    /// Reads what [`Choice::text`] writes.
    pub(crate) fn read(text: &str) -> Option<Choice> {
        let mut parts = text.split('.');
        let name = parts.next()?;
        let kind = ExerciseKind::ALL.into_iter().find(|kind| kind.name() == name)?;
        let number = parts.next()?;
        let level = Level::ALL.into_iter().find(|level| u8::from(*level).to_string() == number)?;
        let seed = parts.next()?.parse().ok()?;
        let own = parts.clone().next() == Some("own");
        let edition = if parts.any(|part| part == "e2") { Edition::Second } else { Edition::First };
        Some(Choice { kind, level, seed, edition, own })
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum ExerciseCommand {
    Open,
    /// Switches to another exercise.
    Take(Choice),
    Close,
    /// Shows or closes the dialog for the sheets of a class.
    Sheets {
        open: bool,
    },
    /// Saves the sheet as a PDF.
    Save {
        choice: Choice,
        with_answers: bool,
    },
    Print(Choice),
    CopyLink(Choice),
}
