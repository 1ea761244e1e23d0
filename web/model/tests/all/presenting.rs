//! A presentation continues the run, moves only when the speaker says so, and accepts actions.

use crate::guides::player;
use crate::helpers::{action_count, assert_contains, fields, records, shown_ms};
use crate::tab::Tab;
use lightcone_core::labs::LABS;
use lightcone_core::spec::BuiltinScenario;
use lightcone_core::trace::RecordId;
use lightcone_core::trace::frame::BadgeStatus;
use lightcone_guides::language::Answer;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::features::guide::{AnswerStatus, GuideCommand};
use lightcone_model::features::presentation::{Caption, SpeakerCue};
use lightcone_model::page::command::Command;
use lightcone_model::page::platform::Platform;
use lightcone_model::page::screen::{ScreenCommand, ViewId};
use lightcone_model::page::{Message, PageMode};
use lightcone_model::session::{LiveCommand, ViewCommand};
use lightcone_trace::frame::InFlightFrame;
use serde_json::json;

fn present(tab: &mut Tab) {
    tab.run(GuideCommand::Present { enabled: true }.into());
}

fn caption(tab: &Tab) -> String {
    Caption::current(&tab.page).text
}

/// Returns the number of presses.
fn go_on_until(tab: &mut Tab, words: &str) -> usize {
    let is_told = |_: &usize| {
        tab.press("PageDown");

        caption(tab).contains(words)
    };
    (1..12).find(is_told).expect(words)
}

fn event_after(tab: &mut Tab, key: &str) -> Option<RecordId> {
    tab.press(key);
    tab.session().frame().event
}

#[test]
fn a_presentation_starts_paused_and_the_left_arrow_undoes_one_space() {
    for link in [
        "raft-lock&scenario=split-vote",
        "zk-lock",
        "mesi",
        "total-order&scenario=concurrent",
    ] {
        let mut tab = Tab::open(&format!("?present#lab={link}"));
        // A real page first writes its address when it has been laid out.
        tab.send(Message::Resized);
        tab.wait_ms(500.0);
        assert!(
            tab.browser
                .url_fragment()
                .split('&')
                .any(|field| field == "t=0"),
            "{link}"
        );
        let start = tab.session().frame().event;
        let opening = tab.scene().items.clone();
        let [first, second] = [" ", " "].map(|key| event_after(&mut tab, key));
        assert!(start < first && first < second, "{link}");
        assert_eq!(event_after(&mut tab, "ArrowLeft"), first);
        assert_eq!(event_after(&mut tab, "ArrowLeft"), start);
        assert!(event_after(&mut tab, "End") > second);
        assert_eq!(event_after(&mut tab, "Home"), start);
        assert!(
            tab.scene().items == opening,
            "{link} gives something away after a rehearsal"
        );
    }
}

#[test]
fn escape_ends_a_presentation_and_removes_it_from_the_address() {
    let mut tab = Tab::open("?present#lab=total-order&scenario=concurrent");
    assert_eq!(tab.page.mode, PageMode::Presentation);
    tab.press("Escape");
    assert_eq!(tab.page.mode, PageMode::Normal);
    assert_eq!(tab.browser.query_param("present"), None);
}

#[test]
fn the_left_arrow_hides_an_answer_again_and_home_goes_to_the_first_step() {
    let mut tab = Tab::open("?present#guide=raft-lock.2");
    assert_eq!(
        player(&tab).correct_answer,
        Some(Answer::Choice(vec!["S2".into(), "S3".into()], 0))
    );
    for (key, status) in [
        (" ", AnswerStatus::Revealed),
        ("ArrowLeft", AnswerStatus::Unanswered),
    ] {
        tab.press(key);
        assert_eq!(
            (player(&tab).current_step, player(&tab).progress[1].status),
            (1, status)
        );
    }
    tab.press("Home");
    assert_eq!(player(&tab).current_step, 0);
}

#[test]
fn the_raft_guide_explains_half_filled_votes_only_if_it_shows_them() {
    let tab = Tab::open("?present#guide=raft-lock.2");
    let session = tab.session();
    let mut badges = session
        .frame()
        .processes
        .iter()
        .flat_map(|process| &process.badges);
    assert_eq!(
        player(&tab).guide.steps[1].html.contains("half"),
        badges.any(|badge| badge.sign == BadgeStatus::Coming)
    );
}

#[test]
fn the_current_event_stays_visible_when_the_diagram_narrows() {
    let mut tab = Tab::open("#guide=raft-lock.2");
    tab.browser.device.borrow_mut().canvas_size.0 = 800.0;
    tab.run(Command::Guide(GuideCommand::Present { enabled: true }));
    tab.wait_ms(500.0);
    let event = tab
        .session()
        .frame()
        .event
        .expect("the cursor is after an event");
    assert!(tab.scene().position_of(event).is_some());
}

#[test]
fn a_talk_tells_each_step_and_then_the_outcome() {
    for link in [
        "raft-lock&scenario=broken-joint",
        "vector-clocks&scenario=broken-no-merge",
        "mesi",
    ] {
        let mut tab = Tab::open(&format!("?present#lab={link}"));
        let steps = tab.session().view.story.steps().to_vec();
        let sentences = Vec::from_iter(steps.into_iter().map(|step| step.event.step.says));
        assert!(sentences.len() >= 2, "{link}");
        for sentence in &sentences {
            assert_eq!(SpeakerCue::current(&tab.page).next.as_ref(), Some(sentence));
            tab.press(" ");
            assert_eq!(caption(&tab), *sentence, "{link}");
        }
        let closing = SpeakerCue::current(&tab.page).next.expect(link);
        tab.press(" ");
        assert_eq!(caption(&tab), closing, "{link}");
        assert!(closing.starts_with("At the end: "), "{link}");
        assert_eq!(SpeakerCue::current(&tab.page).next, None, "{link}");
        for sentence in sentences.iter().rev() {
            tab.press("ArrowLeft");
            assert_eq!(caption(&tab), *sentence, "{link}");
        }
    }
}

#[test]
fn a_broken_example_can_be_presented_to_its_end_and_back() {
    let examples = LABS.iter().flat_map(|lab| {
        let spec = lab.spec();
        let link = |example: &BuiltinScenario| format!("{}&scenario={}", spec.id, example.id);
        Vec::from_iter(spec.scenarios.iter().map(link))
    });
    // Violations are where two steps share an instant.
    for link in examples.filter(|link| link.contains("broken")).step_by(4) {
        let mut tab = Tab::open(&format!("?present#lab={link}"));
        let start = tab.session().frame().event;
        let count = tab.session().view.story.steps().len() + 1;
        for _ in 0..count {
            tab.press(" ");
        }
        assert!(tab.session().is_at_end(), "{link}");
        for _ in 0..count {
            tab.press("ArrowLeft");
        }
        assert_eq!(tab.session().frame().event, start, "{link}");
    }
}

#[test]
fn presenting_keeps_the_time_the_main_picture_and_a_live_run() {
    let mut tab = Tab::at_end("raft-lock", "intro-clients");
    let end_ms = shown_ms(&tab);
    present(&mut tab);
    assert_eq!(shown_ms(&tab), end_ms);
    tab.press("Escape");

    tab.run(ScreenCommand::Enlarge(ViewId::System).into());
    tab.run(LiveCommand::KeepRunning.into());
    present(&mut tab);
    tab.wait_until(|tab| shown_ms(tab) > end_ms + 100.0);
    assert!(tab.session().player.playback.is_live());
    assert_eq!(tab.page.shown_views(), [(0, ViewId::System)]);
    assert!(tab.page.offers_card_actions());
    assert!(!tab.session().player.is_on_detour(&tab.session().document));

    tab.press(" ");
    let paused_ms = shown_ms(&tab);
    tab.perform("crash S1");
    tab.wait_ms(1_000.0);
    assert_eq!(shown_ms(&tab), paused_ms);
    assert_contains(&caption(&tab), "S1 crashes.");
    assert!(!caption(&tab).contains("term 2"), "{}", caption(&tab));

    go_on_until(&mut tab, "wins");
    tab.press("k");
    assert!(tab.session().player.playback.is_live());
}

#[test]
fn a_link_starts_a_live_presentation() {
    let mut tab = Tab::open("?present#lab=raft-lock&scenario=intro-clients&live=1&pace=10");
    tab.wait_until(|tab| tab.session().player.is_growing(&tab.session().document));
}

#[test]
fn a_speaker_acts_at_a_step_and_returns_to_the_talk() {
    let detours: [fn(&mut Tab); 3] = [
        |tab| {
            let before_ms = shown_ms(tab);
            tab.perform("crash S1");
            tab.perform("crash S2");
            tab.wait_ms(1_000.0);
            assert_eq!(shown_ms(tab), before_ms);
            assert_eq!(fields(tab, "crash", "node"), ["S1", "S2"]);
            tab.press("End");
            assert_contains(&tab.session().subtitle(), "leads in term 2");
        },
        |tab| {
            tab.run(LiveCommand::KeepRunning.into());
            tab.wait_until(|tab| tab.session().player.is_growing(&tab.session().document));
        },
        |tab| {
            let switch = tab.session().lab().spec().switches[0].name;
            tab.run(Command::ToggleSwitch(switch));
        },
    ];
    for detour in detours {
        let mut tab = Tab::open("?present#lab=raft-lock&scenario=intro-clients");
        let [_, _, third, fourth] = [(); 4].map(|()| {
            tab.press(" ");
            (caption(&tab), tab.hash())
        });
        tab.press("ArrowLeft");
        assert!(!tab.session().player.is_on_detour(&tab.session().document));

        detour(&mut tab);
        assert!(tab.session().player.is_on_detour(&tab.session().document));
        tab.press("r");
        assert!(!tab.session().player.is_on_detour(&tab.session().document));
        assert_eq!((caption(&tab), tab.hash()), third);
        tab.press(" ");
        assert_eq!((caption(&tab), tab.hash()), fourth);
    }
}

#[test]
fn time_stands_still_in_a_presented_script_too() {
    let mut tab = Tab::open("");
    tab.paste("lab vector-clocks\nP1 send P2\n");
    present(&mut tab);
    let before = (shown_ms(&tab), records(&tab, "receive").len());
    tab.perform("P2 send P3");
    tab.wait_ms(1_000.0);
    assert_eq!((shown_ms(&tab), records(&tab, "receive").len()), before);
    assert_eq!(tab.session().frame().in_flight.len(), 1);
    tab.press("End");
    assert_eq!(records(&tab, "receive").len(), 2);
    assert_contains(&tab.session().script_text(), "P2 send P3");
}

#[test]
fn a_dropped_vote_shows_at_once_and_never_arrives() {
    let mut tab = Tab::open("?present#lab=raft-lock&scenario=intro-clients");
    tab.press(" ");
    let before = (shown_ms(&tab), action_count(&tab));
    let message = tab.session().frame().in_flight[0].message.unwrap();
    tab.act(&json!({"message": {"id": message, "drop": true}}));
    assert_eq!(tab.notice(), "");
    assert_eq!(
        (shown_ms(&tab), action_count(&tab)),
        (before.0, before.1 + 1)
    );
    assert_eq!(fields(&tab, "drop", "message"), [message]);
}

#[test]
fn a_violation_that_has_been_passed_does_not_pull_a_live_run_back() {
    for query in ["?present", ""] {
        let mut tab = Tab::open(&format!(
            "{query}#lab=vector-clocks&scenario=broken-no-merge"
        ));
        tab.press("End");
        let end_ms = shown_ms(&tab);
        assert!(tab.session().run().is_violated());
        tab.run(LiveCommand::KeepRunning.into());
        tab.perform("P1 send P2");
        tab.wait_ms(500.0);
        assert!(shown_ms(&tab) >= end_ms, "{query}");
    }
}

fn at_end_of_talk(link: &str) -> Tab {
    let mut tab = Tab::open(&format!("?present#lab={link}"));
    tab.press("End");
    tab
}

#[test]
fn a_detour_stops_while_the_winning_vote_can_be_dropped() {
    let mut tab = at_end_of_talk("raft-lock&scenario=intro-clients");
    let title = tab.session().stage_title();
    tab.perform("crash S1");
    assert_eq!(go_on_until(&mut tab, "an election for term 2"), 1);
    assert_eq!(go_on_until(&mut tab, "wins"), 3);
    assert_eq!(tab.session().stage_title(), title);

    tab.press("ArrowLeft");
    assert!(!caption(&tab).contains("wins"));
    let vote = {
        let s = tab.session();
        let is_vote = |flight: &&InFlightFrame| flight.to == 1 && flight.from != 3;
        let votes = s.frame().in_flight.iter().filter(is_vote);
        votes.max_by_key(|flight| flight.arrive_us).unwrap().message
    };
    tab.act(&json!({"message": {"id": vote, "drop": true}}));
    go_on_until(&mut tab, "cannot win term 2");
    assert!(!caption(&tab).contains("split"), "{}", caption(&tab));
}

/// Presses Space for as long as the speaker's view announces a caption, and returns those.
fn announced_captions(tab: &mut Tab) -> Vec<String> {
    let mut captions = Vec::new();
    while let Some(next) = SpeakerCue::current(&tab.page).next {
        if next == "The run continues." {
            break;
        }
        assert_ne!(caption(tab), next, "after {captions:#?}");
        tab.press(" ");
        assert_eq!(caption(tab), next, "after {captions:#?}");
        captions.push(next);
        assert!(captions.len() < 40, "{captions:#?}");
    }
    captions
}

#[test]
fn each_space_on_a_detour_shows_the_new_caption_that_the_speaker_was_promised() {
    let mut tab = at_end_of_talk("raft-lock&scenario=intro-election");
    tab.press("4");
    assert_contains(&caption(&tab), "S1");
    assert!(
        !caption(&tab).starts_with("At the end"),
        "{}",
        caption(&tab)
    );
    let captions = announced_captions(&mut tab);
    let (closing, told) = captions.split_last().unwrap();
    assert_eq!(
        told,
        [
            "S2 starts an election for term 2.",
            "S4 starts an election for term 2.",
            "In transit: the vote from S3 to S2.",
            "S2 wins term 2 with 3 of 5 votes.",
            "S4 returns to the follower state on hearing from the leader S2.",
            "S2 commits entry 2, the first of its term.",
        ]
    );
    assert!(closing.starts_with("At the end: "), "{closing}");
    assert_contains(closing, "S2 leads in term 2");

    assert_eq!(tab.notice(), "");
    tab.press(" ");
    assert_eq!(
        tab.notice(),
        "The run has ended. Press K to keep it running. Press R to return to the talk."
    );
    tab.perform("heal");
    assert_contains(&announced_captions(&mut tab)[0], "S1 steps down");
    tab.press("k");
    assert!(tab.session().player.playback.is_live());
}

#[test]
fn the_speaker_is_told_the_next_caption_of_a_detour_in_each_lab() {
    for spec in LABS.iter().map(|lab| lab.spec()) {
        let introduction = spec.introduction().unwrap();
        let mut tab = at_end_of_talk(&format!("{}&scenario={}", spec.id, introduction.id));
        tab.press("a");
        assert!(!announced_captions(&mut tab).is_empty(), "{}", spec.id);
        assert!(tab.session().is_at_end(), "{}", spec.id);
    }
}

#[test]
fn the_speaker_is_told_what_space_does_in_a_live_run() {
    let mut tab = at_end_of_talk("raft-lock&scenario=intro-clients");
    let next = |tab: &Tab| SpeakerCue::current(&tab.page).next.unwrap();
    tab.run(LiveCommand::KeepRunning.into());
    tab.wait_until(|tab| tab.session().player.is_growing(&tab.session().document));
    assert_eq!(next(&tab), "The run pauses.");
    tab.press(" ");
    assert_eq!(next(&tab), "The run continues.");

    tab.perform("crash S1");
    assert_contains(&announced_captions(&mut tab).concat(), "wins term 2");
    tab.press(" ");
    assert!(tab.session().player.playback.is_live());
}

#[test]
fn a_detour_stops_at_two_leaders() {
    let mut tab = at_end_of_talk("raft-lock&scenario=intro-clients");
    tab.perform("partition S1 | S2 S3 S4 S5 client_A client_B");
    go_on_until(&mut tab, "wins");
    let cards = tab.session().run().cards().unwrap().cards;
    let leaders = cards.iter().filter(|card| card.is_leader);
    let terms =
        leaders.map(|card| Vec::from_iter(card.rows[0].items.iter().map(|item| &item.text)));
    assert_eq!(
        Vec::from_iter(terms),
        [vec!["1", "stale leader"], vec!["2"]]
    );
}

#[test]
fn a_request_replaces_the_later_ones_but_a_fault_keeps_them() {
    let mut tab = Tab::open("?present#lab=vector-clocks");
    let prepared_count = action_count(&tab);
    tab.perform("pause P3");
    assert_eq!(action_count(&tab), prepared_count + 1);
    tab.perform("P1 send P2");
    assert_eq!(action_count(&tab), 2);
}

#[test]
fn undo_ends_a_detour_and_its_extra_stops() {
    let mut tab = Tab::open("?present#lab=raft-lock&scenario=intro-crash");
    let prepared_count = go_on_until(&mut tab, "term 2");
    tab.press("Home");
    tab.perform("crash S5");
    tab.run(Command::Branch(BranchCommand::Undo));
    assert!(!tab.session().player.is_on_detour(&tab.session().document));
    assert_eq!(go_on_until(&mut tab, "term 2"), prepared_count);
}

#[test]
fn one_key_sends_a_request_from_each_client_in_turn() {
    let mut tab = at_end_of_talk("raft-lock&scenario=intro-clients");
    let before = records(&tab, "request").len();
    tab.press("a");
    tab.press("a");
    let mut senders = fields(&tab, "request", "node").split_off(before);
    senders.sort_by_key(ToString::to_string);
    assert_eq!(senders, ["client_A", "client_B"]);
}

#[test]
fn an_abandoned_attempt_does_not_come_back() {
    let mut tab = at_end_of_talk("raft-lock&scenario=intro-clients");
    tab.perform("crash S1");
    go_on_until(&mut tab, "wins");
    tab.perform("crash S3");
    tab.press("ArrowLeft");
    tab.perform("crash S5");
    tab.press("End");
    assert_eq!(fields(&tab, "crash", "node"), ["S1", "S5"]);
}

#[test]
fn the_stage_says_how_selected_events_are_related() {
    let mut tab = at_end_of_talk("vector-clocks");
    let end_ms = shown_ms(&tab);
    let named = |name: &str| {
        let s = tab.session();
        let is_named = |&id: &RecordId| s.index().drawn_name(id).is_some_and(|own| own == name);
        s.run().trace().ids().find(is_named).unwrap()
    };
    let [a3, c2] = ["a3", "c2"].map(named);
    tab.run(ViewCommand::Select(Some(a3)).into());
    assert_eq!(shown_ms(&tab), end_ms);
    assert_contains(&caption(&tab), "Concurrent with a3: ");
    assert_contains(&caption(&tab), "c2");
    tab.run(ViewCommand::CompareWith(c2).into());
    assert_eq!(
        caption(&tab),
        "a3 and c2 are concurrent: no causal path joins them."
    );
}
