//! The user has the last word on what is drawn. It is saved with the run, and applies everywhere.

use crate::changing_runs::{message, sentences, written};
use crate::one_drawing::{Seen, assert_one_drawing, rendered, screen};
use crate::reports::pages;
use crate::tab::Tab;
use lightcone_diagram::listed_kind;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::page::command::Command;
use lightcone_model::session::VisibilityEdit;

const TEA: &str = "P1 send P2 tea\nP2 send P3 milk\nP3 send P1 sugar";
const LOCK: &str = "lab raft-lock\nset servers=3\nclient_A acquire a\nclient_B acquire a";

fn edit(tab: &mut Tab, edit: VisibilityEdit) {
    tab.run(Command::EditVisibility(edit));
    tab.go_to_end();
}

fn hide_message(tab: &mut Tab, payload: &str, to: u16) {
    let id = message(tab, payload, to);
    edit(tab, VisibilityEdit::HideMessage(id));
}

/// Clicks an entry of the list under the diagram.
#[track_caller]
fn show(tab: &mut Tab, words: &str) {
    let mut entries = screen(tab).footer.note.hidden.into_iter();
    let entry = entries.find(|entry| entry.text.starts_with(words));
    edit(tab, VisibilityEdit::Show(entry.expect(words).elements));
}

fn seen(tab: &Tab) -> Seen {
    Seen::of(tab, &screen(tab))
}

fn payloads(tab: &Tab) -> Vec<String> {
    let (arrows, session) = (seen(tab).arrows, tab.session());
    let payloads = |id| session.run().message_payloads(id);
    arrows.iter().flat_map(|&(id, ..)| payloads(id)).collect()
}

/// The number of arrows of a kind.
fn count(tab: &Tab, kind: &str) -> usize {
    let (arrows, session) = (seen(tab).arrows, tab.session());
    let kinds = arrows
        .iter()
        .map(|&(id, ..)| listed_kind(session.run(), session.index(), id));
    kinds.filter(|other| *other == kind).count()
}

#[track_caller]
fn assert_applies_everywhere(tab: &mut Tab) {
    let expected = seen(tab);
    assert_one_drawing(tab, "after hiding");
    assert_eq!(Seen::of(tab, &rendered(tab).scene), expected);

    let mut linked = Tab::open(&tab.share());
    linked.go_to_end();
    assert_eq!(seen(&linked), expected);
    tab.reload();
    tab.go_to_end();
    assert_eq!(seen(tab), expected);
}

#[test]
fn a_hidden_message_is_listed_and_a_click_brings_it_back() {
    let mut tab = written(TEA);
    let (before, hash) = (seen(&tab), tab.hash());
    hide_message(&mut tab, "milk", 2);
    assert_eq!(payloads(&tab), ["tea", "sugar"]);
    assert_eq!(seen(&tab).hidden, ["message (1 of 3)"]);
    assert_eq!(tab.hash(), hash);
    let marks = screen(&tab).events.into_iter();
    assert_eq!(marks.filter(|event| !event.folded).count(), 4);
    assert_applies_everywhere(&mut tab);

    show(&mut tab, "message");
    assert_eq!(seen(&tab), before);
    assert!(tab.scenario().get("hidden").is_none());
}

#[test]
fn a_message_stays_hidden_when_its_id_changes() {
    let mut tab = written(TEA);
    hide_message(&mut tab, "milk", 2);
    tab.run(ScriptCommand::Edit(format!("P3 send P2 coffee\n{TEA}")).into());
    tab.go_to_end();
    assert_eq!(payloads(&tab), ["coffee", "tea", "sugar"]);

    // No other message takes the place of one that is gone.
    tab.run(ScriptCommand::Edit(TEA.replace("P2 send P3 milk\n", "")).into());
    tab.go_to_end();
    assert_eq!(payloads(&tab), ["tea", "sugar"]);
}

#[test]
fn hiding_is_one_undo_step() {
    let mut tab = written(TEA);
    hide_message(&mut tab, "tea", 1);
    hide_message(&mut tab, "milk", 2);
    tab.run(BranchCommand::Undo.into());
    tab.go_to_end();
    assert_eq!(payloads(&tab), ["milk", "sugar"]);
}

#[test]
fn all_messages_of_a_kind_can_be_hidden_or_shown() {
    let mut tab = written(LOCK);
    assert_eq!([count(&tab, "vote"), count(&tab, "heartbeats")], [2, 0]);
    let mut arrows = seen(&tab).arrows.into_iter().map(|(id, ..)| id);
    let vote = arrows.find(|&id| tab.session().run().message_kind(id) == "vote");
    edit(&mut tab, VisibilityEdit::HideMessagesLike(vote.unwrap()));
    show(&mut tab, "heartbeats");

    assert_eq!(count(&tab, "vote"), 0);
    assert!(count(&tab, "heartbeats") > 0);
    let hidden = seen(&tab).hidden;
    assert!(hidden.contains(&"vote (2)".into()), "{hidden:?}");
    assert!(!hidden.concat().contains("heartbeats"), "{hidden:?}");
    assert_applies_everywhere(&mut tab);
}

#[test]
fn a_hidden_lane_takes_its_messages_with_it() {
    let mut tab = written(TEA);
    edit(&mut tab, VisibilityEdit::HideLane(2));
    assert_eq!(seen(&tab).lanes, [0, 1].into());
    assert_eq!(payloads(&tab), ["tea"]);
    assert_eq!(seen(&tab).hidden, ["P3"]);
    assert_applies_everywhere(&mut tab);
    assert!(VisibilityEdit::HideLanesLike(0).hides_all_lanes(&tab.session()));

    let mut tab = written(LOCK);
    edit(&mut tab, VisibilityEdit::HideLanesLike(3));
    assert_eq!(seen(&tab).lanes, [0, 1, 2].into());
    assert_applies_everywhere(&mut tab);
}

#[test]
fn a_report_has_what_the_screen_has() {
    let has_milk = |tab: &mut Tab| {
        tab.run(Command::AddRunToReport);
        pages(tab).concat().contains(">milk</text>")
    };
    assert!(has_milk(&mut written(TEA)));
    let mut tab = written(TEA);
    hide_message(&mut tab, "milk", 2);
    assert!(!has_milk(&mut tab));
}

#[test]
fn an_example_changes_in_nothing_else() {
    let mut tab = Tab::at_end("raft-lock", "leader-crash");
    let (mut expected, steps) = (seen(&tab), sentences(&tab));
    let (first, ..) = expected.arrows.pop_first().unwrap();
    edit(&mut tab, VisibilityEdit::HideMessage(first));

    let after = seen(&tab);
    assert_eq!(
        (after.lanes, after.arrows),
        (expected.lanes, expected.arrows)
    );
    assert_eq!(sentences(&tab), steps);
    assert_applies_everywhere(&mut tab);
}
