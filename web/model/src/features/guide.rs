//! The available guides and their player.

mod handlers;
mod player;
mod programs;
mod results;
mod source;

pub use handlers::{GuideState, highlighted_parts};
pub(crate) use handlers::{
    check_progress, enter_step, guide_from_hash, handle, initial_lab, leave, on_program_command,
    on_tests_finished, open_linked_guide, open_saved, save_results, show_solution,
    user_allows_animation, with_player, with_player_and_session_mut,
};
pub use player::{AnswerStatus, GuidePlayer, PlaybackTarget, SharedGuidePlayer, StepProgress};
pub use programs::TaskProgram;
pub use results::{GuideProgress, GuideResults, StepOutcome};
pub(crate) use source::absolute_path;
pub use source::{GuideSource, require_same_origin};

use lightcone_scenario::Labs;
use lightcone_spec::LabSummary;

#[derive(Clone, Debug, PartialEq)]
pub enum GuideCommand {
    /// Opens the current lab's guide.
    Open,
    /// Opens the tour of all labs.
    Tour,
    /// Opens the guide of the lab with this id.
    Start(&'static str),
    /// The text of a guide or an answer has arrived; without `source`, from the user's own file.
    /// With `restored`, the open run comes from a link or reload and is kept.
    Loaded {
        source: Option<GuideSource>,
        text: String,
        step: usize,
        restored: bool,
    },
    /// Gets the text of the guide that the address names.
    LoadLinked,
    /// Why a guide's text did not arrive.
    LoadFailed(String),
    /// Goes to a step.
    GoToStep(usize),
    /// Resets the current step after the user has deviated from it.
    RestoreStep,
    /// Goes to a step and forgets its answer or solution.
    Retry(usize),
    /// Shows the results, or the form for handing in.
    Finish,
    /// Copies a link to a custom guide.
    CopyLink,
    /// Sets the name on the answer to an assignment.
    SetStudentName(String),
    CopyAnswer,
    SaveAnswer,
    Leave,
    Answer(Vec<String>),
    /// Reveals the answer or performs the task.
    ShowSolution,
    /// Selects an event that the text mentions.
    SelectEvent(String),
    /// Shows a lab view that the text mentions.
    ShowLabPanel(String),
    /// Highlights a panel that the text mentions.
    HighlightPanel(String),
    /// Shows or hides the panes and sections that the steps do not need.
    ToggleAllControls,
    Present {
        enabled: bool,
    },
    /// Moves through a presentation.
    Slide(SlideTarget),
    /// Opens the speaker view in a second window.
    SpeakerView,
    /// Takes back what the speaker has done to a presented run.
    ReturnToTalk,
    /// Opens or closes the column beside the stage.
    ToggleStageControls,
}

/// Where a key leads in a presentation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SlideTarget {
    First,
    Previous,
    Next,
    Last,
}

/// The guide that leads through all labs.
pub const TOUR: &str = "tour";

/// Looks up a guide's name: a lab id or [`TOUR`].
pub fn find_name(name: &str) -> Option<&'static str> {
    builtin_names().find(|candidate| *candidate == name)
}

pub fn builtin_names() -> impl Iterator<Item = &'static str> {
    env!("LIGHTCONE_GUIDES").split(',')
}

/// The lab to study after a guide; `None` after the last lab.
pub fn next_lab(labs: Labs, player: &GuidePlayer) -> Option<LabSummary> {
    let current_lab = if player.source != GuideSource::Builtin(TOUR) {
        player.lab_at_step(player.current_step)
    } else {
        None
    };
    let next = labs
        .native
        .iter()
        .position(|lab| Some(*lab) == current_lab)
        .map_or(0, |index| index + 1);
    labs.native[next..]
        .iter()
        .map(|lab| lab.summary())
        .find(|lab| find_name(lab.id).is_some())
}

#[cfg(test)]
mod tests {
    mod random_walk;
}
