//! Recognises commands that were meant for a run that has since been replaced.
//!
//! Yew lets the browser handle input between rendering the root and its children. A click in that
//! moment carries the previous run's ids.

use crate::command::{Command, DrawnArrow, MenuTarget, SessionCommand, ViewCommand};
use crate::script::{NameTarget, ScriptCommand};
use crate::session::{DrawCommand, Session};
use lightcone_trace::{Action, MessageId, NodeId, RecordId};

/// False if the command's handler would use an id or a name that the run lacks. Handlers that
/// search for their target need no case here. An id that both runs have is accepted.
pub(super) fn fits_run(session: &Session, command: &Command) -> bool {
    match command {
        Command::Action(action) => accepts_action(session, action),
        Command::SendAlongArrow(action, arrow) => {
            has_ends(session, *arrow) && accepts_action(session, action)
        }
        Command::RequestFromArrow { arrow, .. } => has_ends(session, *arrow),
        Command::ChangeSentMessage(id, _) => has_message(session, *id),
        Command::ToggleSwitch(name) => session
            .lab()
            .spec()
            .switches
            .iter()
            .any(|switch| switch.name == *name),
        Command::Menu(Some(menu)) => has_menu_target(session, menu.target),
        Command::Script(ScriptCommand::Rename(target, _)) => {
            has_menu_target(session, MenuTarget::Name(*target))
        }
        Command::Session(SessionCommand::Hover(Some(id)) | SessionCommand::CompareWith(id)) => {
            has_record(session, *id)
        }
        Command::View(
            ViewCommand::ToggleLane(node)
            | ViewCommand::ToggleGroup(node)
            | ViewCommand::MoveLane(node, _)
            | ViewCommand::MoveCutHandle(node, ..)
            | ViewCommand::SelectCutHandle(node),
        ) => has_node(session, *node),
        Command::View(ViewCommand::HoverCompared(Some(id))) => session
            .comparison()
            .is_some_and(|comparison| *id < comparison.run.trace().len()),
        Command::View(ViewCommand::PlaceCut(handles)) => {
            handles.len() == session.run().names().len()
        }
        Command::Draw(DrawCommand::AddLocalEvent(point)) => has_node(session, point.node),
        Command::Draw(DrawCommand::AddMessage { from, to, .. }) => {
            has_node(session, from.node.max(to.node))
        }
        _ => true,
    }
}

pub(super) fn has_menu_target(session: &Session, target: MenuTarget) -> bool {
    match target {
        MenuTarget::Node(node) | MenuTarget::Name(NameTarget::Process(node)) => {
            has_node(session, node)
        }
        MenuTarget::Name(NameTarget::Event(id)) => has_record(session, id),
        MenuTarget::Message(id, _) => has_message(session, id),
        MenuTarget::RequestOptions(arrow) => has_ends(session, arrow),
        MenuTarget::Link(from, to) => has_node(session, from.max(to)),
    }
}

fn accepts_action(session: &Session, action: &Action) -> bool {
    let without_missing_nodes = action.renumbered(&|node| has_node(session, node).then_some(node));
    if without_missing_nodes != action.renumbered(&Some) {
        return false;
    }
    // The same number may now be a process of another role or lab.
    let run = session.run();
    let depends_on_lab = matches!(
        action,
        Action::Request(_) | Action::Timeout { .. } | Action::Timer { .. }
    );
    !depends_on_lab
        || run
            .scenario()
            .read_action(&action.json(run.names()))
            .is_ok()
}

fn has_ends(session: &Session, arrow: DrawnArrow) -> bool {
    has_node(session, arrow.from.max(arrow.to))
}

fn has_node(session: &Session, node: NodeId) -> bool {
    usize::from(node) < session.run().names().len()
}

fn has_record(session: &Session, id: RecordId) -> bool {
    id < session.run().trace().len()
}

fn has_message(session: &Session, id: MessageId) -> bool {
    id < session.run().trace().message_count()
}
