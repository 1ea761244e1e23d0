//! Input from controls that still show the previous run.

use crate::tab::Tab;
use lightcone_core::trace::{Action, MessageChange};
use lightcone_model::command::{Command, DrawnArrow, MenuRequest, MenuTarget, SessionCommand, ViewCommand};
use lightcone_model::requests::options_for_node;
use lightcone_model::session::{DrawCommand, LanePoint};

fn menu(target: MenuTarget) -> Command {
    Command::Menu(Some(MenuRequest {
        target,
        position_px: (0, 0),
    }))
}

#[test]
fn commands_for_another_run_change_nothing() {
    let request = options_for_node(&Tab::open("#lab=mesi").session(), 0)
        .remove(0)
        .action;
    let mut tab = Tab::open("#lab=vector-clocks");
    tab.go_to_end();
    let link = tab.share();
    let missing = tab.session().run().names().len() as u16;
    let arrow = DrawnArrow {
        from: missing,
        to: 0,
        arrives_us: None,
    };
    for command in [
        Command::Action(request),
        Command::Action(Action::Crash(missing)),
        Command::Action(Action::Timeout {
            node: 0,
            timer: "election",
        }),
        Command::Draw(DrawCommand::Delete(LanePoint {
            node: missing,
            at_us: 0,
        })),
        Command::Action(Action::Partition(vec![vec![0, missing]])),
        Command::RequestFromArrow {
            arrow,
            at_us: None,
            menu_position: (0, 0),
        },
        Command::ChangeSentMessage(999, MessageChange::Drop),
        Command::ToggleSwitch("stale-reads"),
        Command::Session(SessionCommand::Hover(Some(999))),
        Command::Session(SessionCommand::CompareWith(999)),
        Command::View(ViewCommand::ToggleLane(missing)),
        Command::View(ViewCommand::PlaceCut(vec![(0.0, 0)])),
        menu(MenuTarget::Message(999, 0)),
    ] {
        tab.run(command.clone());
        assert_eq!(
            (tab.page.dialogs.context_menu, tab.session().selection.selected()),
            (None, [None; 2]),
            "{command:?}"
        );
        assert_eq!(tab.share(), link, "{command:?}");
    }
}

#[test]
fn a_menu_closes_when_its_process_is_gone() {
    let mut tab = Tab::open("#lab=raft-lock");
    let last = tab.session().run().names().len() as u16 - 1;
    tab.run(menu(MenuTarget::Node(last)));
    assert!(tab.page.dialogs.context_menu.is_some());
    tab.follow_link("#lab=vector-clocks");
    assert_eq!(tab.page.dialogs.context_menu, None);
}
