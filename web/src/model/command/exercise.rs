//! Commands for exercises.

use lightcone_core::tables::ExerciseKind;
use lightcone_core::views::exercise::Level;

/// Identifies an exercise.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Choice {
    pub kind: ExerciseKind,
    pub level: Level,
    /// Determines the questions, and the run if it is random.
    pub seed: u64,
    /// Uses the open run instead of a random one.
    pub own: bool,
}

impl Choice {
    /// The form used in links: `cut.2.7`, followed by `.own` for the linked run.
    pub(crate) fn text(self) -> String {
        let own = if self.own { ".own" } else { "" };
        format!("{}.{}.{}{own}", self.kind.name(), u8::from(self.level), self.seed)
    }

    /// Reads what [`Choice::text`] writes.
    pub(crate) fn read(text: &str) -> Option<Choice> {
        let mut parts = text.split('.');
        let name = parts.next()?;
        let kind = ExerciseKind::ALL.into_iter().find(|kind| kind.name() == name)?;
        let number = parts.next()?;
        let level = Level::ALL.into_iter().find(|level| u8::from(*level).to_string() == number)?;
        let seed = parts.next()?.parse().ok()?;
        Some(Choice { kind, level, seed, own: parts.next() == Some("own") })
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum ExerciseCommand {
    Open,
    /// Switches to another exercise.
    Take(Choice),
    Close,
    /// Saves the sheet as a PDF.
    Save {
        choice: Choice,
        with_answers: bool,
    },
    Print(Choice),
    CopyLink(Choice),
}
