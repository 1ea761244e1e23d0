//! Input from controls that still show the previous run.

use crate::tab::Tab;
use lightcone_core::trace::Action;
use lightcone_core::trace::frame::Status;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::page::Message;
use lightcone_model::page::command::{Command, MenuRequest, MenuTarget};
use lightcone_model::session::requests::options_for_node;
use lightcone_model::session::{DrawCommand, DrawnArrow, LanePoint, StepEdit, ViewCommand};
use lightcone_trace::MessageChange;

fn menu(target: MenuTarget) -> Command {
    Command::Menu(Some(MenuRequest {
        target,
        position_px: (0, 0),
    }))
}

/// Sends commands faster than the controls are rendered.
fn run_without_rendering(tab: &mut Tab, commands: impl IntoIterator<Item = Command>) {
    let shown = tab.page.run_identity();
    for command in commands {
        tab.send(Message::FromControl(command, shown.clone()));
    }
}

fn crash(node: u16) -> Command {
    Command::Action(Action::Crash(node))
}

fn set_processes(count: u16) -> Command {
    Command::SetSetupField("processes", count.to_string())
}

#[test]
fn a_late_click_spares_the_next_runs_process_of_the_same_number() {
    let spec = Tab::open("#lab=vector-clocks").session().lab().spec();
    for replace in [
        Command::OpenBuiltin(spec, spec.scenarios[1].id),
        Command::Reset,
        set_processes(2),
    ] {
        let mut tab = Tab::open("#lab=vector-clocks");
        run_without_rendering(&mut tab, [replace, crash(0)]);
        assert_eq!(tab.session().document.process_status(0), Status::Up);
        tab.run(crash(0));
        assert_eq!(tab.session().document.process_status(0), Status::Crashed);
    }
}

#[test]
fn a_click_counts_after_the_field_that_it_leaves_has_changed_the_run() {
    for change in [
        Command::EditSteps(StepEdit::SetTitle("Mine".into())),
        Command::Branch(BranchCommand::SetSeed("7".into())),
    ] {
        let mut tab = Tab::open("#lab=vector-clocks");
        run_without_rendering(&mut tab, [change, crash(0)]);
        assert_eq!(tab.session().document.process_status(0), Status::Crashed);
    }
}

#[test]
fn a_menu_for_a_process_that_is_gone_does_not_pause() {
    let mut tab = Tab::at_start("vector-clocks", "textbook");
    tab.press(" ");
    tab.run(menu(MenuTarget::Node(9)));
    assert!(tab.session().player.playback.is_playing());
    tab.run(menu(MenuTarget::Node(0)));
    assert!(!tab.session().player.playback.is_playing());
}

#[test]
fn quick_changes_of_a_setting_and_quick_undos_all_count() {
    let mut tab = Tab::open("#lab=vector-clocks");
    run_without_rendering(&mut tab, [4, 5, 6].map(set_processes));
    assert_eq!(tab.session().run().names().len(), 6);
    run_without_rendering(&mut tab, vec![Command::Branch(BranchCommand::Undo); 2]);
    assert_eq!(tab.session().run().names().len(), 4);
}

#[test]
fn quick_typing_and_quick_clicks_all_reach_the_script() {
    let mut tab = Tab::open("#lab=vector-clocks");
    let texts = ["lab mesi\n", "lab raft-lock\n"];
    run_without_rendering(
        &mut tab,
        texts.map(|text| Command::Script(ScriptCommand::Edit(text.into()))),
    );
    assert_eq!(tab.session().script_text(), texts[1]);
    run_without_rendering(&mut tab, [crash(0), crash(1)]);
    assert_eq!(tab.session().script_text().matches("crash").count(), 2);
}

#[test]
fn commands_for_another_run_change_nothing() {
    let mut tab = Tab::open("#lab=mesi");
    let request = options_for_node(&tab.session(), 0).remove(0).action;
    let shown = tab.page.run_identity();
    tab.follow_link("#lab=vector-clocks");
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
        Command::View(ViewCommand::Hover(Some(999))),
        Command::View(ViewCommand::CompareWith(999)),
        Command::View(ViewCommand::ToggleLane(missing)),
        Command::View(ViewCommand::PlaceCut(vec![(0.0, 0)])),
        menu(MenuTarget::Message(999, 0)),
    ] {
        tab.send(Message::FromControl(command.clone(), shown.clone()));
        assert_eq!(
            (
                tab.page.dialogs.context_menu,
                tab.session().view.selection.selected()
            ),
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
