//! The policy agrees with the functions that it replaces.

use super::*;
use crate::branches::{BranchCommand as Branch, CompareTarget};
use crate::documents::{ExerciseCommand as Exercise, default_id};
use crate::guide::{GuideCommand as Guide, SlideTarget};
use crate::history_check::HistoryCommand as History;
use crate::log_viewer::LogCommand as Log;
use crate::page::{Message, commands, downloads, messages, run_identity};
use crate::parts;
use crate::program::ProgramCommand as Program;
use crate::screen::{Section, Sheet, Tool, ViewId};
use crate::session::{DrawCommand, StepEdit, default_session};

fn session_commands() -> Vec<Command> {
    use SessionCommand::*;
    let forward = true;
    [
        TogglePlay,
        Step { forward },
        SeekEdge { end: true },
        Seek(0.0),
        Skip(0.1),
        SeekEvent(1),
        SeekStep { forward },
        GoToStep(0),
        Hover(None),
        Hover(Some(1)),
        HoverMessage(None),
        HoverMessage(Some((0, 0))),
        Select(None),
        Select(Some(1)),
        CompareWith(1),
        SelectNext {
            forward,
            extend: false,
        },
        ZoomAtCursor(2.0),
        Zoom {
            factor: 2.0,
            centre: 0.5,
        },
        Pan(0.1),
        Fit,
        FollowCursor,
        SetClockLabels(ClockLabels::None),
        SetAxis(Axis::Time),
        ToggleMessageKind(""),
        Settle,
        KeepRunning,
        SendRequests(true),
        SendRequests(false),
        RestartTraffic,
        Speed { faster: true },
        SetPace(1.0),
    ]
    .map(Command::from)
    .into()
}

fn view_commands() -> Vec<Command> {
    use ViewCommand::*;
    let forward = true;
    let step = Explanation {
        event: 0,
        sentence: String::new(),
        arrows: Vec::new(),
        rejection: false,
    };
    [
        SetOrientation(Orientation::Down),
        ToggleLane(0),
        ToggleGroup(0),
        MoveLane(0, 1),
        HoverCompared(None),
        Search(String::new()),
        StopSearch,
        NextHit { forward },
        PlaceCut(Vec::new()),
        MoveCutHandle(0, 0.0, 0),
        StepCutHandle { forward },
        SelectCutHandle(0),
        RemoveCut,
        ToggleGap(None),
        ToggleRoutine,
        ToggleOverview,
        Highlight(step),
    ]
    .map(Command::from)
    .into()
}

fn feature_commands() -> Vec<Command> {
    let id = default_id(&default_session());
    let text = String::new;
    let mut all = Vec::new();
    all.extend(
        [
            Branch::Enter(0),
            Branch::EnterAdjacent { below: true },
            Branch::ForkAtCursor,
            Branch::Rename(0, text()),
            Branch::Delete(0),
            Branch::Compare(None),
            Branch::Compare(Some(0)),
            Branch::ToggleCompareWithOriginal,
            Branch::CompareWithNew(CompareTarget::CorrectProtocol),
            Branch::GoToFirstDifference,
            Branch::Undo,
            Branch::Redo,
            Branch::SetSeed(text()),
        ]
        .map(Command::from),
    );
    all.extend(
        [
            Exercise::Open,
            Exercise::Select(id),
            Exercise::Close,
            Exercise::ClassSheets { open: true },
            Exercise::Save {
                exercise: id,
                with_answers: true,
            },
            Exercise::Print(id),
            Exercise::CopyLink(id),
        ]
        .map(Command::from),
    );
    all.extend(
        [
            Guide::Open,
            Guide::LoadLinked,
            Guide::Slide(SlideTarget::Next),
            Guide::Leave,
        ]
        .map(Command::from),
    );
    all.extend([History::Pan(0.0, 0.0), History::Stop].map(Command::from));
    for log in [
        Log::Hover(None),
        Log::Zoom(1.0, None),
        Log::Pan(0.0, 0.0),
        Log::MoveCut(0, 0.0),
        Log::Fit,
    ] {
        all.extend([Log::OnCompared(Box::new(log.clone())), log].map(Command::from));
    }
    all.extend(
        [
            Program::Gallery { open: true },
            Program::Resume,
            Program::GoToLine(1),
            Program::OpenFailure(0),
            Program::Type(text()),
            Program::Test,
        ]
        .map(Command::from),
    );
    all.extend(
        [
            ScriptCommand::Show { open: true },
            ScriptCommand::Show { open: false },
            ScriptCommand::Edit(text()),
            ScriptCommand::Start(text()),
            ScriptCommand::DiscardDraft,
            ScriptCommand::Select(0),
            ScriptCommand::Hold(true),
            ScriptCommand::Rename(NameTarget::Event(0), text()),
            ScriptCommand::Rename(NameTarget::Process(0), text()),
        ]
        .map(Command::from),
    );
    all.extend(
        [
            ScreenCommand::OpenTool(None),
            ScreenCommand::OpenTool(Some(Tool::Events)),
            ScreenCommand::SetPane(0, ViewId::System),
            ScreenCommand::Enlarge(ViewId::System),
            ScreenCommand::Expand(Section::Why, true),
            ScreenCommand::ShowSheet(Sheet::Pane),
            ScreenCommand::ShowSheet(Sheet::Section(Section::Why)),
            ScreenCommand::ShowSheet(Sheet::Code),
            ScreenCommand::ShowSheet(Sheet::Script),
            ScreenCommand::SkipToFaults,
            ScreenCommand::Search { open: true },
            ScreenCommand::Search { open: false },
        ]
        .map(Command::from),
    );
    all.extend(
        [
            LayoutCommand::MoveSplitter(SplitterEdge::Below, 0.0),
            LayoutCommand::ResetSplitter(SplitterEdge::Below),
            LayoutCommand::SetMainArea(MainArea::Views),
            LayoutCommand::TogglePanel(PanelSlot::Below),
            LayoutCommand::ResetLayout,
        ]
        .map(Command::from),
    );
    for text in [
        "lab raft-lock",
        "lab program/paxos",
        "lab program\n```program\npass\n```",
        "lab program\nprogram\npass",
    ] {
        all.push(Command::OpenScript(text.into()));
        all.push(ExperimentCommand::Open(Some(text.into())).into());
        all.push(ExperimentCommand::Type(text.into()).into());
        all.push(
            Guide::Loaded {
                source: None,
                text: text.into(),
                step: 0,
                restored: false,
            }
            .into(),
        );
    }
    all.extend([ExperimentCommand::Open(None), ExperimentCommand::Start].map(Command::from));
    all
}

fn page_commands() -> Vec<Command> {
    use Command::*;
    let lab = default_session().lab();
    let text = String::new;
    let arrow = DrawnArrow {
        from: 0,
        to: 1,
        arrives_us: None,
    };
    let crash = || lightcone_trace::Action::Crash(0);
    let mut all = vec![
        ToggleCut,
        Action(crash()),
        Actions(Vec::new(), text()),
        SetNetwork(LinkChange::default(), text()),
        ReplayWithNetwork(LinkChange::default(), text()),
        ChangeSentMessage(0, MessageChange::Drop),
        RequestFromArrow {
            arrow,
            at_us: None,
            menu_position: (0, 0),
        },
        SendAlongArrow(crash(), arrow),
        ActionJson(text()),
        Situation(0),
        EditSteps(StepEdit::Add),
        ToggleSwitch(""),
        GenerateLoad(0),
        SetSetupField("", text()),
        OpenBuiltin(lab.spec(), ""),
        OpenLab(lab.summary()),
        Reset,
        OpenFiles(Vec::new()),
        OpenText(text()),
        MemoryTrace(memory_trace::MemoryTraceCommand::Stop),
        Imported(imported::ImportedCommand::Close),
        Explore(explore::ExploreCommand::Stop),
        Challenge(challenge::ChallengeCommand::Hint),
        CancelJob,
        RetryDownload,
        QuickExport(export::QuickExport::Table),
        ExportDialog(export::ExportCommand::Open),
        AddRunToReport,
        Report { open: true },
        Report { open: false },
        CopyLink,
        DiagramOnly,
        ToggleTheme,
        CopyText("", text()),
        StartScreen,
        Work(WorkCommand::SaveBackup),
        RunDialog(None),
        Draw(DrawCommand::Toggle),
        Help { open: true },
        Help { open: false },
        Menu(None),
        DismissNotice,
    ];
    let targets = [
        MenuTarget::Node(0),
        MenuTarget::Message(0, 0),
        MenuTarget::RequestOptions(arrow),
        MenuTarget::Link(0, 1),
        MenuTarget::LinkFaults(0, 1),
        MenuTarget::Name(NameTarget::Event(0)),
        MenuTarget::Name(NameTarget::Process(0)),
    ];
    all.extend(targets.map(|target| Command::open_menu(target, (0, 0))));
    all
}

#[test]
fn the_policy_agrees_with_the_functions_that_it_replaces() {
    let plain = [
        session_commands(),
        view_commands(),
        feature_commands(),
        page_commands(),
    ]
    .concat();
    let wrap = |command: &Command| Command::WithWarnings(Box::new(command.clone()), Vec::new());
    let wrapped = Vec::from_iter(plain.iter().map(wrap));
    for command in plain.iter().chain(&wrapped) {
        let policy = command.policy();
        let budget_ms = match policy.budget {
            ProgramBudget::Frame => Some(100.0),
            ProgramBudget::Command => Some(1_000.0),
            ProgramBudget::Unlimited => None,
        };
        let moves_cursor =
            matches!(command, Command::Session(command) if commands::moves_cursor(*command));
        let flags = [
            (policy.effect == Effect::Views, parts::is_viewing(command)),
            (
                policy.effect == Effect::EditsScript,
                commands::edits_script(command),
            ),
            (
                policy.keeps_start_screen,
                commands::keeps_start_screen(command),
            ),
            (policy.needs_panels, commands::needs_panels(command)),
            (
                policy.superseded_by == SupersededBy::None,
                downloads::opens_content(command),
            ),
            (policy.is_frequent, command.is_frequent_view_change()),
            (policy.moves_cursor, moves_cursor),
        ];
        assert_eq!(
            flags.map(|(new, _)| new),
            flags.map(|(_, old)| old),
            "{command:?}"
        );
        assert_eq!(
            policy.subject,
            run_identity::subject_of(command),
            "{command:?}"
        );
        assert_eq!(policy.part, parts::of_handler(command), "{command:?}");
        let message = Message::Command(command.clone());
        assert_eq!(
            budget_ms,
            messages::program_budget_ms(&message),
            "{command:?}"
        );

        for (is_open, is_reported) in [(false, false), (false, true), (true, false), (true, true)] {
            let waits = match policy.interpreter {
                InterpreterNeed::Never => false,
                InterpreterNeed::ForOpenProgram => is_open,
                InterpreterNeed::ForReport => is_reported,
                InterpreterNeed::Always => true,
            };
            assert_eq!(
                waits,
                parts::runs_python(command, is_open, is_reported),
                "{command:?}"
            );
        }
    }
}
