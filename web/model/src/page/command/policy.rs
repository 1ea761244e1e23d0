//! What each command touches and needs. The page asks nothing else about a command before it
//! passes it to its handler.
#![deny(
    clippy::wildcard_enum_match_arm,
    reason = "a new command has to say what it touches"
)]

use super::{Command, LayoutCommand, MenuTarget, TypingStage, ViewCommand};
use crate::features::branches::BranchCommand;
use crate::features::documents::ExerciseCommand;
use crate::features::experiment::ExperimentCommand;
use crate::features::export::QuickExport;
use crate::features::guide::GuideCommand;
use crate::features::history_check::HistoryCommand;
use crate::features::log_viewer::LogCommand;
use crate::features::program::ProgramCommand;
use crate::features::script::ScriptCommand;
use crate::page::parts::Part;
use crate::page::screen::{ScreenCommand, Sheet};
use crate::session::{LiveCommand, NameTarget, PlayerCommand};

/// How much a command may change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    /// It only looks at the open run. So it never waits for a download, and begins no detour.
    Views,
    /// It may change the run, or the state of a feature.
    Changes,
    /// It changes the run's script other than by an action, or makes a figure of the run. That is
    /// refused while the script has an error.
    NeedsValidScript,
}

/// What a command names. It is dropped if that has been replaced since its control was rendered.
/// Each lasts at most as long as the one before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Subject {
    Page,
    Run,
    Process,
    Record,
}

/// When a command has to wait for the Python interpreter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum InterpreterNeed {
    Never,
    /// An open program may only have played its recording so far, and the command may make it run.
    ForOpenProgram,
    /// If a stored report has a program.
    ForReport,
    Always,
}

/// For how long a Python program may keep the page busy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ProgramBudget {
    Frame,
    Command,
    /// The result would be wrong without the whole run.
    Unlimited,
}

/// Which later command replaces one that waits for a download. A user who gets no reaction tries
/// again, or tries something else.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SupersededBy {
    /// The earlier click may name processes that are gone, or replace the run that the later one is
    /// about.
    Any,
    /// It has a text that the user has typed.
    NewerText,
    /// It opens the user's file or link, which must not be lost.
    None,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Policy<'a> {
    pub effect: Effect,
    pub subject: Subject,
    /// The part that has its handler and the components that it opens; `None` for the shell.
    pub part: Option<Part>,
    /// Whether it reads or changes the run's script, and so needs that part too.
    pub uses_script: bool,
    /// The text of a guide that it opens, which may need the parts of several labs.
    pub guide: Option<&'a str>,
    pub interpreter: InterpreterNeed,
    pub budget: ProgramBudget,
    pub superseded_by: SupersededBy,
    /// Its handler may still close the start screen by opening a run.
    pub keeps_start_screen: bool,
    /// Whether it opens something that is hidden while only the diagram is shown.
    pub needs_panels: bool,
    /// Whether it may arrive many times per second, so that the panels should not follow each.
    pub is_frequent: bool,
    /// Whether it moves the cursor, which cancels a guide's animation.
    pub moves_cursor: bool,
}

/// Looks at the open run.
const VIEWS: Policy = Policy {
    effect: Effect::Views,
    subject: Subject::Page,
    part: None,
    uses_script: false,
    guide: None,
    interpreter: InterpreterNeed::ForOpenProgram,
    budget: ProgramBudget::Command,
    superseded_by: SupersededBy::Any,
    keeps_start_screen: false,
    needs_panels: false,
    is_frequent: false,
    moves_cursor: false,
};
const CHANGES: Policy = Policy {
    effect: Effect::Changes,
    ..VIEWS
};
/// Adds an action, or offers to edit one.
const ACTS: Policy = Policy {
    uses_script: true,
    ..CHANGES
};
/// A later click must not undo an action just because its code was still on its way.
const ADDS_ACTION: Policy = Policy {
    superseded_by: SupersededBy::None,
    ..ACTS
};
const EDITS_SCRIPT: Policy = Policy {
    effect: Effect::NeedsValidScript,
    ..ACTS
};
/// Belongs to a tool, whose code arrives last.
const TOOL: Policy = CHANGES.in_part(Part::All);
/// Makes a figure or a table of the open run.
const EXPORTS: Policy = EDITS_SCRIPT.in_part(Part::All).needing_whole_run();

impl Policy<'_> {
    const fn about(self, subject: Subject) -> Self {
        Policy { subject, ..self }
    }

    const fn in_part(self, part: Part) -> Self {
        Policy {
            part: Some(part),
            ..self
        }
    }

    const fn with_interpreter(self, interpreter: InterpreterNeed) -> Self {
        Policy {
            interpreter,
            ..self
        }
    }

    /// For a command with a text that may contain a program.
    const fn with_program_if(self, has_program: bool) -> Self {
        if has_program {
            self.with_interpreter(InterpreterNeed::Always)
        } else {
            self
        }
    }

    const fn needing_whole_run(self) -> Self {
        Policy {
            budget: ProgramBudget::Unlimited,
            ..self
        }
    }

    const fn opening_content(self) -> Self {
        Policy {
            superseded_by: SupersededBy::None,
            ..self
        }
    }

    const fn keeping_start_screen(self) -> Self {
        Policy {
            keeps_start_screen: true,
            ..self
        }
    }

    const fn needing_panels(self) -> Self {
        Policy {
            needs_panels: true,
            ..self
        }
    }

    const fn frequent(self) -> Self {
        Policy {
            is_frequent: true,
            ..self
        }
    }

    const fn moving_cursor(self) -> Self {
        Policy {
            moves_cursor: true,
            ..self
        }
    }
}

impl Command {
    pub(crate) fn policy(&self) -> Policy<'_> {
        use Subject::{Process, Record, Run};
        match self {
            // The open run.
            Command::Player(command) => player_policy(*command),
            Command::Live(command) => live_policy(*command),
            Command::View(command) => view_policy(command),
            Command::Typed(stage, command) => {
                let policy = command.policy();
                match (stage, policy.subject) {
                    (TypingStage::Only | TypingStage::First, _) | (_, Subject::Page) => policy,
                    // The earlier keystrokes have renamed processes and rebuilt the run.
                    (TypingStage::Next | TypingStage::Last | TypingStage::Cancel, _) => {
                        policy.about(Run)
                    }
                }
            }
            Command::ToggleCut | Command::Reset | Command::CancelJob => CHANGES,
            Command::Action(_)
            | Command::Actions(..)
            | Command::LaneRequest(..)
            | Command::RequestFromArrow { .. } => ADDS_ACTION.about(Process),
            Command::ChangeSentMessage(..) | Command::SendAlongArrow(..) => {
                ADDS_ACTION.about(Record)
            }
            Command::ActionJson(_) => ADDS_ACTION.about(Run),
            Command::Situation(_) => ADDS_ACTION.about(Run).in_part(Part::DETAILS),
            Command::SetNetwork(..) | Command::ReplayWithNetwork(..) | Command::ToggleSwitch(_) => {
                EDITS_SCRIPT.about(Run)
            }
            Command::EditSteps(_) | Command::SetSetupField(..) => {
                EDITS_SCRIPT.about(Run).in_part(Part::DETAILS)
            }
            Command::EditVisibility(_) => ACTS.about(Record),
            Command::GenerateLoad(_) => EDITS_SCRIPT.about(Run).in_part(Part::All),
            Command::Draw(_) => EDITS_SCRIPT.about(Process).in_part(Part::All),

            // Opening something else.
            Command::OpenBuiltin(spec, _) if spec.program.is_some() => CHANGES,
            Command::OpenBuiltin(spec, _) => CHANGES.in_part(Part::Named(spec.id)),
            Command::OpenLab(lab) => CHANGES.in_part(Part::Named(lab.id)),
            Command::OpenFiles(_) => TOOL.opening_content().keeping_start_screen(),
            Command::OpenText(_) | Command::RunDialog(_) | Command::Work(_) => {
                TOOL.keeping_start_screen()
            }
            Command::OpenScript(text) => TOOL.with_program_if(contains_program(text)),
            Command::WithWarnings(opening, _) => Policy {
                keeps_start_screen: matches!(**opening, Command::Work(_)),
                interpreter: opening.policy().interpreter,
                ..TOOL.opening_content()
            },
            Command::StartScreen | Command::Back => CHANGES
                .with_interpreter(InterpreterNeed::Never)
                .keeping_start_screen(),

            // The features.
            Command::Branch(command) => branch_policy(command),
            Command::Exercise(command) => exercise_policy(command),
            Command::Experiment(command) => experiment_policy(command),
            Command::Guide(command) => guide_policy(command),
            Command::History(command) => history_policy(command),
            Command::Log(command) => log_policy(command),
            Command::Program(command) => program_policy(command),
            Command::Script(command) => script_policy(command),
            Command::Imported(_) | Command::MemoryTrace(_) => TOOL,
            Command::AddRunToReport
            | Command::QuickExport(QuickExport::Metrics | QuickExport::Table) => EXPORTS,
            Command::AddPictureToReport(_)
            | Command::Challenge(_)
            | Command::Explore(_)
            | Command::ExportDialog(_)
            | Command::QuickExport(QuickExport::Scenario) => TOOL.needing_whole_run(),
            Command::UpdateFigure(_) => TOOL.needing_whole_run().keeping_start_screen(),
            Command::Report { open: true } => TOOL
                .with_interpreter(InterpreterNeed::ForReport)
                .keeping_start_screen(),
            Command::Report { open: false } => TOOL
                .with_interpreter(InterpreterNeed::Never)
                .keeping_start_screen(),

            // The page around the run.
            Command::Layout(command) => layout_policy(*command),
            Command::Screen(command) => screen_policy(command),
            Command::Menu(Some(menu)) => match menu_subject(menu.target) {
                Record => ACTS.about(Record).needing_panels(),
                subject @ (Subject::Page | Run | Process) => {
                    CHANGES.about(subject).needing_panels()
                }
            },
            Command::Menu(None)
            | Command::CopyLink
            | Command::CopyLinkWithNotes
            | Command::CopyText(..)
            | Command::Refuse(_)
            | Command::DiagramOnly => VIEWS,
            Command::DismissNotice | Command::RetryDownload | Command::ToggleTheme => {
                VIEWS.keeping_start_screen()
            }
            Command::Help { open: true } => TOOL.keeping_start_screen().needing_panels(),
            Command::Help { open: false } => TOOL.keeping_start_screen(),
        }
    }
}

fn player_policy(command: PlayerCommand) -> Policy<'static> {
    use PlayerCommand as C;
    match command {
        C::TogglePlay | C::Speed { .. } | C::SetPace(_) => VIEWS,
        C::Step { .. } | C::SeekEdge { .. } | C::Skip(_) | C::SeekStep { .. } | C::GoToStep(_) => {
            VIEWS.moving_cursor()
        }
        C::Seek(_) => VIEWS.moving_cursor().frequent(),
        C::SeekEvent(_) => VIEWS.about(Subject::Run).moving_cursor(),
    }
}

fn live_policy(command: LiveCommand) -> Policy<'static> {
    use LiveCommand as C;
    match command {
        C::Settle | C::KeepRunning => EDITS_SCRIPT,
        C::SendRequests(true) | C::RestartTraffic => EDITS_SCRIPT.in_part(Part::DETAILS),
        C::SendRequests(false) => CHANGES,
    }
}

fn view_policy(command: &ViewCommand) -> Policy<'static> {
    use ViewCommand as C;
    match command {
        C::Select(None)
        | C::SelectNext { .. }
        | C::Fit
        | C::FollowCursor
        | C::PaintRows(_)
        | C::PlaceCards(_)
        | C::SetClockLabels(_)
        | C::SetAxis(_)
        | C::ToggleMessageKind(_)
        | C::Search(_) => VIEWS,
        C::Select(Some(_)) => VIEWS.about(Subject::Run).moving_cursor(),
        C::Hover(Some(_)) | C::HoverMessage(Some(_)) => VIEWS.about(Subject::Record).frequent(),
        C::Hover(None)
        | C::HoverMessage(None)
        | C::Zoom { .. }
        | C::ZoomAtCursor(_)
        | C::Pan(_) => VIEWS.frequent(),
        C::ToggleLane(_)
        | C::ToggleGroup(_)
        | C::MoveLane(..)
        | C::HoverCompared(_)
        | C::StopSearch
        | C::NextHit { .. }
        | C::PlaceCut(_)
        | C::MoveCutHandle(..)
        | C::StepCutHandle { .. }
        | C::SelectCutHandle(_)
        | C::RemoveCut
        | C::ToggleGap(_)
        | C::ToggleRoutine
        | C::SetDetail(_)
        | C::ToggleRows => VIEWS.about(Subject::Process),
        C::CompareWith(_) | C::Explain(_) | C::Highlight(_) => VIEWS.about(Subject::Record),
    }
}

fn layout_policy(command: LayoutCommand) -> Policy<'static> {
    use LayoutCommand as C;
    match command {
        C::SetMainArea(_) => VIEWS.needing_panels(),
        C::MoveSplitter(..) | C::ResetSplitter(_) | C::TogglePanel(_) | C::ResetLayout => VIEWS,
    }
}

fn screen_policy(command: &ScreenCommand) -> Policy<'static> {
    use ScreenCommand as C;
    match command {
        C::OpenTool(Some(_)) | C::ShowSheet(Sheet::Code | Sheet::Script) => TOOL,
        C::Search { open: true } => VIEWS.needing_panels(),
        C::OpenTool(None)
        | C::ShowSheet(Sheet::Pane | Sheet::Section(_))
        | C::Search { open: false }
        | C::SetPane(..)
        | C::Enlarge(_)
        | C::Expand(..)
        | C::SkipToFaults => VIEWS,
    }
}

fn menu_subject(target: MenuTarget) -> Subject {
    match target {
        MenuTarget::Message(..)
        | MenuTarget::Name(NameTarget::Event(_))
        | MenuTarget::Event(_)
        | MenuTarget::Step(_)
        | MenuTarget::ChangeAction(_) => Subject::Record,
        MenuTarget::AtOnce
        | MenuTarget::Node(_)
        | MenuTarget::Name(NameTarget::Process(_))
        | MenuTarget::RequestOptions(_)
        | MenuTarget::Link(..)
        | MenuTarget::LinkFaults(..) => Subject::Process,
    }
}

fn branch_policy(command: &BranchCommand) -> Policy<'static> {
    use BranchCommand as C;
    match command {
        C::Compare(Some(_)) | C::CompareWithNew(_) | C::ToggleCompareWithOriginal => {
            TOOL.needing_whole_run()
        }
        C::Compare(None) => CHANGES.in_part(Part::DETAILS).needing_whole_run(),
        C::SetSeed(_) => EDITS_SCRIPT.about(Subject::Run).in_part(Part::DETAILS),
        C::Enter(_)
        | C::EnterAdjacent { .. }
        | C::ForkAtCursor
        | C::Rename(..)
        | C::Delete(_)
        | C::GoToFirstDifference
        | C::Undo
        | C::Redo => CHANGES.in_part(Part::DETAILS),
    }
}

fn exercise_policy(command: &ExerciseCommand) -> Policy<'static> {
    use ExerciseCommand as C;
    let policy = match command {
        C::Select(_) | C::Answer(..) | C::Close => CHANGES.in_part(Part::TEACHING),
        C::ClassSheets { .. } => TOOL.keeping_start_screen(),
        C::Open | C::Save { .. } | C::Print(_) | C::CopyLink(_) => TOOL,
    };
    policy.needing_whole_run()
}

fn experiment_policy(command: &ExperimentCommand) -> Policy<'static> {
    use ExperimentCommand as C;
    match command {
        C::Open(Some(text)) => {
            TOOL.with_program_if(contains_program(text) || names_gallery_program(text))
        }
        C::OpenSaved(item) => experiment_policy(&C::Open(Some(item.body()))),
        C::Type(text) => TOOL.with_program_if(names_gallery_program(text)),
        C::Open(None)
        | C::Close
        | C::Edit(_)
        | C::Start
        | C::Stop
        | C::OpenRun(_)
        | C::SaveChart(_)
        | C::SaveRuns
        | C::AddToReport => TOOL,
    }
}

fn guide_policy(command: &GuideCommand) -> Policy<'_> {
    use GuideCommand as C;
    let teaching = CHANGES.in_part(Part::TEACHING).needing_whole_run();
    match command {
        C::Loaded { text, .. } => Policy {
            guide: Some(text),
            ..teaching
                .with_program_if(text.contains("```program"))
                .opening_content()
        },
        C::LoadLinked => teaching.opening_content(),
        C::Open
        | C::Tour
        | C::Start(_)
        | C::LoadFailed(_)
        | C::GoToStep(_)
        | C::RestoreStep
        | C::Retry(_)
        | C::Finish
        | C::CopyLink
        | C::SetStudentName(_)
        | C::CopyAnswer
        | C::SaveAnswer
        | C::Leave
        | C::Answer(_)
        | C::ShowSolution
        | C::SelectEvent(_)
        | C::ShowLabPanel(_)
        | C::HighlightPanel(_)
        | C::ToggleAllControls
        | C::Present { .. }
        | C::Slide(_)
        | C::SpeakerView
        | C::ReturnToTalk
        | C::ToggleStageControls => teaching,
    }
}

fn history_policy(command: &HistoryCommand) -> Policy<'static> {
    use HistoryCommand as C;
    let policy = match command {
        C::Pan(..) => TOOL.frequent(),
        C::CheckOpenRun
        | C::Open(..)
        | C::OpenTest { .. }
        | C::ShowDiagram { .. }
        | C::SetModel(_)
        | C::ShowConsistency(_)
        | C::ShowPart(_)
        | C::Select(_)
        | C::GoToOperation(_)
        | C::Stop => TOOL,
    };
    policy.needing_whole_run()
}

fn log_policy(command: &LogCommand) -> Policy<'static> {
    use LogCommand as C;
    match command {
        C::OnCompared(command) => log_policy(command),
        C::Hover(_) | C::Zoom(..) | C::Pan(..) | C::MoveCut(..) => TOOL.frequent(),
        C::Open(_)
        | C::Restore(_)
        | C::Close
        | C::ShowExecution(_)
        | C::Select(_)
        | C::GoToEvent(_)
        | C::Step { .. }
        | C::Fit
        | C::Collapse(_)
        | C::FoldGaps { .. }
        | C::SetClockLabels(_)
        | C::ToggleGap(_)
        | C::ToggleCut
        | C::MoveCutToSelection
        | C::Search(_)
        | C::SearchPattern(_)
        | C::NextHit { .. }
        | C::CompareWith(_)
        | C::GoToFirstDifference
        | C::Replay
        | C::Correct(..)
        | C::ResetReading
        | C::SetBandWord(_)
        | C::RegexForm { .. }
        | C::SetEventRegex(_)
        | C::SetDelimiterRegex(_)
        | C::Parse
        | C::MatchResult(..)
        | C::Stop => TOOL,
    }
}

fn program_policy(command: &ProgramCommand) -> Policy<'static> {
    use ProgramCommand as C;
    let runs_python = TOOL
        .with_interpreter(InterpreterNeed::Always)
        .keeping_start_screen();
    match command {
        C::Gallery { .. } | C::Type(_) => runs_python.with_interpreter(InterpreterNeed::Never),
        C::Resume => Policy {
            budget: ProgramBudget::Frame,
            ..runs_python
        },
        C::GoToLine(_) | C::OpenFailure(_) => runs_python.needing_whole_run(),
        C::Open(_)
        | C::OpenSaved(_)
        | C::OpenFiles(_)
        | C::OpenLatest
        | C::OpenGuide
        | C::ToggleCode
        | C::Edit(_)
        | C::SetProcesses(_)
        | C::RunUnfinished
        | C::SelectLine(_)
        | C::Test
        | C::CloseTests => runs_python,
    }
}

fn script_policy(command: &ScriptCommand) -> Policy<'static> {
    use ScriptCommand as C;
    match command {
        C::Show { open: true } => TOOL.needing_panels(),
        C::Edit(_) => Policy {
            superseded_by: SupersededBy::NewerText,
            ..TOOL
        },
        C::Rename(target, _) => EDITS_SCRIPT
            .about(menu_subject(MenuTarget::Name(*target)))
            .in_part(Part::All),
        C::EditCommand(..) | C::RemoveAt(_) => {
            EDITS_SCRIPT.about(Subject::Record).in_part(Part::All)
        }
        C::Show { open: false } | C::Start(_) | C::Discard | C::Select(_) | C::Hold(_) => TOOL,
    }
}

/// Whether a program is attached to a script.
fn contains_program(script: &str) -> bool {
    lightcone_script::experiment::detach_program(script)
        .1
        .is_some()
}

fn names_gallery_program(script: &str) -> bool {
    lightcone_script::lab_id(script).is_some_and(|id| id.contains('/'))
}
