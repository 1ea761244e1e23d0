//! The commands that components send to the page.

mod policy;

pub(crate) use policy::{Effect, InterpreterNeed, Policy, ProgramBudget, Subject, SupersededBy};

use super::panel_layout::{MainArea, PanelSlot, SplitterEdge};
use super::screen::ScreenCommand;
pub use super::typing::TypingStage;
use crate::features::experiment::ExperimentCommand;
use crate::features::export::{self, QuickExport};
use crate::features::memory_trace::{self, FileId};
use crate::features::script::ScriptCommand;
use crate::features::start::WorkCommand;
use crate::features::{
    branches, challenge, documents, explore, guide, history_check, imported, log_viewer, program,
};
use crate::session::{
    self, DrawnArrow, LiveCommand, NameTarget, PlayerCommand, RunAction, Session, ViewCommand,
};
use lightcone_engine::Run;
use lightcone_protocol::LaneRequest;
use lightcone_spec::{LabSpec, LabSummary, LinkChange};
use lightcone_trace::frame::Status;
use lightcone_trace::{Action, MessageChange, MessageId, NodeId, RecordId};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunDialog {
    New,
    Compare,
}

/// A request from the user.
#[derive(Clone, Debug, PartialEq)]
pub enum Command {
    // The open run.
    Player(PlayerCommand),
    Live(LiveCommand),
    View(ViewCommand),
    /// Places a cut at the pointer, or removes the cut.
    ToggleCut,
    Action(Action),
    /// Several actions at one instant. The text names them for Undo.
    Actions(Vec<Action>, String),
    /// An action as unparsed scenario JSON.
    ActionJson(String),
    /// A request from the end of a process's lane.
    LaneRequest(NodeId, LaneRequest),
    /// Makes the request that an arrow stands for, optionally at an earlier time in µs. If several
    /// fit, opens a menu at the given position.
    RequestFromArrow {
        arrow: DrawnArrow,
        at_us: Option<f64>,
        menu_position: (i32, i32),
    },
    /// A request whose message arrives where the arrow ends.
    SendAlongArrow(Action, DrawnArrow),
    /// Goes back to a message's send event and changes its delivery.
    ChangeSentMessage(MessageId, MessageChange),
    /// Triggers the lab's situation with this index.
    Situation(usize),
    /// Starts the lab's workload preset with this index.
    GenerateLoad(usize),
    Draw(session::DrawCommand),
    /// Changes all links from now on. The text names the new value.
    SetNetwork(LinkChange, String),
    /// Plays the run again, with such a change from the start.
    ReplayWithNetwork(LinkChange, String),
    /// Toggles a switch of `setup.broken`.
    ToggleSwitch(&'static str),
    /// A set-up field and its value as JSON.
    SetSetupField(&'static str, String),
    EditSteps(session::StepEdit),
    EditVisibility(session::VisibilityEdit),
    /// The command for the text that a field has after a keystroke.
    Typed(TypingStage, Box<Command>),
    /// Restarts the scenario without the user's actions.
    Reset,
    /// Cancels a long seek or export.
    CancelJob,

    // Opening something else.
    OpenBuiltin(&'static LabSpec, &'static str),
    /// Opens a built-in lab's introduction.
    OpenLab(LabSummary),
    /// Opens one file of any kind, or several as one log or memory trace.
    OpenFiles(Vec<FileId>),
    /// The text of a file or a paste.
    OpenText(String),
    OpenScript(String),
    /// Opens something, then shows warnings about how its file was read.
    WithWarnings(Box<Command>, Vec<String>),
    /// Opens or closes a dialog that makes a run.
    RunDialog(Option<RunDialog>),
    StartScreen,
    /// Does what the browser's Back button does.
    Back,
    Work(WorkCommand),

    // The features.
    Branch(branches::BranchCommand),
    Challenge(challenge::ChallengeCommand),
    Exercise(documents::ExerciseCommand),
    Experiment(ExperimentCommand),
    Explore(explore::ExploreCommand),
    /// A command of the export dialog.
    ExportDialog(export::ExportCommand),
    QuickExport(QuickExport),
    Guide(guide::GuideCommand),
    History(history_check::HistoryCommand),
    Imported(imported::ImportedCommand),
    Log(log_viewer::LogCommand),
    MemoryTrace(memory_trace::MemoryTraceCommand),
    Program(program::ProgramCommand),
    /// Puts the open run into the report, and opens its dialog.
    AddRunToReport,
    /// Draws a figure of the report again, from its run as that is now.
    UpdateFigure(documents::report::BlockId),
    AddPictureToReport(std::rc::Rc<documents::report::SavedPicture>),
    Report {
        open: bool,
    },
    Script(ScriptCommand),

    // The page around the run.
    Layout(LayoutCommand),
    Screen(ScreenCommand),
    Menu(Option<MenuRequest>),
    Help {
        open: bool,
    },
    /// Toggles showing only the diagram.
    DiagramOnly,
    ToggleTheme,
    CopyLink,
    /// For presenting the run on another computer.
    CopyLinkWithNotes,
    /// Copies text. The first string says what it is.
    CopyText(&'static str, String),
    /// Says why a key does nothing.
    Refuse(String),
    /// Dismisses the notice.
    DismissNotice,
    /// Downloads the missing parts of the page, and repeats what had to wait for them.
    RetryDownload,
}

/// Lets a feature's command stand for the page's.
macro_rules! impl_from {
    ($($variant:ident($feature:ty)),* $(,)?) => {$(
        impl From<$feature> for Command {
            fn from(command: $feature) -> Command {
                Command::$variant(command)
            }
        }
    )*};
}

impl_from!(
    Experiment(ExperimentCommand),
    Branch(branches::BranchCommand),
    Draw(session::DrawCommand),
    Exercise(documents::ExerciseCommand),
    ExportDialog(export::ExportCommand),
    Guide(guide::GuideCommand),
    History(history_check::HistoryCommand),
    Imported(imported::ImportedCommand),
    Layout(LayoutCommand),
    Log(log_viewer::LogCommand),
    Program(program::ProgramCommand),
    Work(WorkCommand),
    Screen(ScreenCommand),
    Script(ScriptCommand),
    Player(PlayerCommand),
    Live(LiveCommand),
    View(ViewCommand)
);

impl Command {
    pub fn open_menu(target: MenuTarget, position_px: (i32, i32)) -> Command {
        Command::Menu(Some(MenuRequest {
            target,
            position_px,
        }))
    }
}

/// A change to the arrangement of the lab screen.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum LayoutCommand {
    /// Resizes the area next to a splitter, in pixels.
    MoveSplitter(SplitterEdge, f64),
    /// Resets a splitter.
    ResetSplitter(SplitterEdge),
    SetMainArea(MainArea),
    /// Opens or closes a panel.
    TogglePanel(PanelSlot),
    ResetLayout,
}

/// The subject of a context menu.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum MenuTarget {
    Node(u16),
    /// A message, and which of its copies.
    Message(u32, u16),
    /// The requests that fit a drawn arrow.
    RequestOptions(DrawnArrow),
    /// The settings of a link, from one process to another.
    Link(u16, u16),
    /// The common faults of the link between two processes.
    LinkFaults(u16, u16),
    /// The field for a new name.
    Name(NameTarget),
    /// The actions behind an event.
    Event(RecordId),
    /// The actions that a step tells.
    Step(usize),
    /// The form for the action with this first record.
    ChangeAction(RecordId),
    /// The form for requests of several processes.
    AtOnce,
}

impl MenuTarget {
    /// The run may be replaced under an open menu, or during the gesture that leads to it.
    pub fn exists_in(self, run: &Run) -> bool {
        let has_node = |node: NodeId| usize::from(node) < run.names().len();
        match self {
            MenuTarget::Node(node) | MenuTarget::Name(NameTarget::Process(node)) => has_node(node),
            MenuTarget::Name(NameTarget::Event(id))
            | MenuTarget::Event(id)
            | MenuTarget::ChangeAction(id) => id < run.trace().len(),
            MenuTarget::Step(_) | MenuTarget::AtOnce => true,
            MenuTarget::Message(id, _) => id < run.trace().message_count(),
            MenuTarget::RequestOptions(DrawnArrow { from, to, .. })
            | MenuTarget::Link(from, to)
            | MenuTarget::LinkFaults(from, to) => has_node(from.max(to)),
        }
    }

    pub fn is_form(self) -> bool {
        matches!(
            self,
            MenuTarget::Link(..) | MenuTarget::ChangeAction(_) | MenuTarget::AtOnce
        )
    }

    /// The actions that the menu offers to edit. `None` for a menu that is about something else.
    pub fn actions(self, s: &Session) -> Option<Vec<RunAction>> {
        match self {
            _ if !self.exists_in(s.run()) => None,
            MenuTarget::Event(id) => Some(session::actions_at(s, id)),
            MenuTarget::Message(id, _) => Some(session::actions_of_message(s, id)),
            MenuTarget::Step(index) => Some(session::actions_of_step(s, index)),
            _ => None,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MenuRequest {
    pub target: MenuTarget,
    /// Position in pixels.
    pub position_px: (i32, i32),
}

/// Why a process with this status cannot take an action; `None` if it can.
pub fn disabled_reason(status: Status, command: &str) -> Option<&'static str> {
    match (command, status) {
        ("crash", Status::Crashed) => Some("This process is already down."),
        ("restart", Status::Up | Status::Paused) => Some("This process is not down."),
        ("pause", Status::Paused) => Some("This process is already paused."),
        ("pause" | "resume", Status::Crashed) => Some("This process is down."),
        ("resume", Status::Up) => Some("This process is not paused."),
        ("request", Status::Crashed) => Some("This process is down. Restart it first."),
        _ => None,
    }
}

/// The command that moves a lane by one position, and the reason if it cannot move.
pub fn move_lane_command(
    lanes: &[NodeId],
    node: NodeId,
    forward: bool,
) -> (ViewCommand, Option<&'static str>) {
    let index = lanes.iter().position(|lane| *lane == node).unwrap_or(0);
    let reason = match forward {
        true if index + 1 >= lanes.len() => Some("This is already the last lane."),
        false if index == 0 => Some("This is already the first lane."),
        _ => None,
    };
    (
        ViewCommand::MoveLane(
            node,
            if forward {
                index + 1
            } else {
                index.saturating_sub(1)
            },
        ),
        reason,
    )
}
