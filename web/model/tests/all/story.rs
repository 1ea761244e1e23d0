//! The story of a user's run: its steps and its title.

use crate::tab::Tab;
use lightcone_core::labs::LABS;
use lightcone_diagram::scene::Shape;
use lightcone_model::features::export::{ExportOptions, lay_out_picture};
use lightcone_model::page::command::Command;
use lightcone_model::session::requests::options_by_node;
use lightcone_model::session::{StepEdit, ViewCommand};

pub(crate) fn after_five_actions() -> Tab {
    let mut tab = Tab::at_end("raft-lock", "intro");
    for line in [
        "crash S1",
        "client_A acquire a",
        "restart S1",
        "partition S2",
        "heal",
    ] {
        tab.perform(line);
        tab.go_to_end();
    }
    assert!(tab.session().view.has_timeline(&tab.session().document));
    tab.run(ViewCommand::ToggleRows.into());
    tab
}

/// The title, the steps and the subtitle.
fn story(tab: &Tab) -> Vec<String> {
    let session = tab.session();
    let steps = session
        .view
        .story
        .steps()
        .iter()
        .map(|step| step.event.step.says.clone());
    [session.title()]
        .into_iter()
        .chain(steps)
        .chain([session.subtitle()])
        .collect()
}

fn assert_same_everywhere(tab: &mut Tab) {
    let told = story(tab);
    let link = tab.share();
    assert_eq!(story(&Tab::open(&link)), told);
    tab.reload();
    assert_eq!(story(tab), told);
    let figure = lay_out_picture(
        &tab.session(),
        &ExportOptions::figure(),
        (800.0, 400.0),
        None,
    )
    .figure
    .scene;
    let lines = figure.items.iter().filter_map(|item| {
        if let Shape::Text { text, .. } = &item.shape {
            Some(text.as_str())
        } else {
            None
        }
    });
    let caption = lines.collect::<Vec<_>>().join(" ");
    assert!(
        told.iter().all(|text| caption.contains(text)),
        "{told:?} in {caption}"
    );
}

#[test]
fn the_story_is_the_same_after_a_reload_through_a_link_and_in_the_figure() {
    let mut tab = after_five_actions();
    let told = story(&tab);
    assert_eq!(told[0], "A crash and a partition");
    assert!(
        told[told.len() - 1].ends_with("client_A holds lock a."),
        "{told:?}"
    );
    assert_same_everywhere(&mut tab);

    tab.run(Command::EditSteps(StepEdit::SetTitle("Task <3>".into())));
    tab.run(Command::EditSteps(StepEdit::SetSubtitle(
        "The lock survives.".into(),
    )));
    assert_eq!(
        story(&tab),
        [
            &["Task <3>".into()],
            &told[1..told.len() - 1],
            &["The lock survives.".into()]
        ]
        .concat()
    );
    assert_same_everywhere(&mut tab);

    tab.run(Command::EditSteps(StepEdit::SetTitle(String::new())));
    tab.run(Command::EditSteps(StepEdit::SetSubtitle(String::new())));
    assert_eq!(story(&tab), told);
}

#[test]
fn faults_in_a_quiet_run_each_get_their_own_step() {
    let mut tab = Tab::at_end("mesi", "intro");
    for line in ["crash C1", "restart C1", "partition C2", "heal"] {
        tab.perform(line);
        tab.go_to_end();
    }
    let told = story(&tab);
    let openings: Vec<&str> = told[told.len() - 5..told.len() - 1]
        .iter()
        .filter_map(|text| text.split('.').next())
        .collect();
    assert_eq!(
        openings,
        [
            "C1 crashes",
            "C1 restarts",
            "C2 is cut off from the others",
            "The partition heals"
        ]
    );
}

/// Sends the picker's first request, and returns its label.
fn send_first_request(tab: &mut Tab) -> String {
    let option = options_by_node(&tab.session(), None)
        .swap_remove(0)
        .1
        .swap_remove(0);
    tab.run(Command::Action(option.action));
    tab.go_to_end();
    option.label
}

#[test]
fn why_has_an_answer_for_the_step_of_a_request_in_every_lab() {
    for lab in LABS
        .iter()
        .map(|lab| lab.spec())
        .filter(|spec| spec.program.is_none())
    {
        let mut tab = Tab::at_end(lab.id, "intro");
        send_first_request(&mut tab);
        let session = tab.session();
        let id = session.explained_event().expect("the run has steps");
        let has_reason = session
            .view
            .story
            .reason_for_step(session.run(), id)
            .is_some()
            || !session.run().reasons(id).is_empty();
        assert!(
            has_reason || session.explanation(id).is_some(),
            "{}",
            lab.id
        );
    }
}

#[test]
fn messages_can_be_told_apart_even_if_the_user_repeats_a_payload() {
    let mut tab = Tab::at_end("total-order", "intro");
    assert_eq!(
        [(); 2].map(|()| send_first_request(&mut tab)),
        ["multicast hello", "multicast hello2"]
    );
    tab.perform("P2 multicast hello");
    assert!(
        story(&tab)
            .iter()
            .any(|text| text.starts_with("P2 multicasts “hello” (#2)")),
        "{:?}",
        story(&tab)
    );
}
