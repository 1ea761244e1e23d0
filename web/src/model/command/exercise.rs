//! An exercise that the page asks and marks, and that leaves it as a sheet or as a link.

use lightcone_core::tables::ExerciseKind;
use lightcone_core::views::exercise::Level;

/// Which exercise.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Choice {
    /// What is asked for.
    pub kind: ExerciseKind,
    /// How hard it is.
    pub level: Level,
    /// Chooses the questions, and the run where it is a random one.
    pub seed: u64,
    /// Whether it is about the run that is open, and not about a random one of its lab.
    pub own: bool,
}

impl Choice {
    /// As a link has it: `cut.2.7`, and `own` behind it where it is about the run of the link.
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

/// A wish about exercises.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum ExerciseCommand {
    /// One is asked.
    Open,
    /// Another one.
    Take(Choice),
    /// No more.
    Close,
    /// Its sheet as a PDF, or the one with the answers.
    Save { choice: Choice, with_answers: bool },
    /// The sheet on paper.
    Print(Choice),
    /// A link that asks it, on the clipboard.
    CopyLink(Choice),
}
