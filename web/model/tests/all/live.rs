//! A run that keeps running, its timeline, and the buttons at its lanes.

use crate::clicks::replay_from_the_start;
use crate::helpers::{action_count, assert_contains, branch_names, fields, records, shown_ms};
use crate::tab::Tab;
use lightcone_base::random::{Purpose, random_u64};
use lightcone_core::labs::LABS;
use lightcone_diagram::Axis;
use lightcone_diagram::layout::painter::Font;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{SceneItem, Shape, TextAnchor};
use lightcone_labs::BUILT_IN;
use lightcone_model::features::actions::faults::partition_options;
use lightcone_model::features::actions::lane_actions::lane_actions;
use lightcone_model::features::inspector::clock_table::latest_event;
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::page::Message;
use lightcone_model::page::command::{Command, MenuTarget};
use lightcone_model::page::platform::Platform;
use lightcone_model::persistence::share_link::{Link, LinkTarget};
use lightcone_model::session::requests::Subjects;
use lightcone_model::session::{LIVE_RECORDS_MAX, LiveCommand, PlayerCommand, ViewCommand};
use lightcone_spec::LinkChange;
use lightcone_trace::NodeId;
use serde_json::json;
use std::collections::BTreeMap;
use std::ops::Range;

/// The scenario of a lab's card, kept running from its end.
fn live(lab: &str) -> Tab {
    let introduction = BUILT_IN.find(lab).unwrap().spec().introduction().unwrap();
    let mut tab = Tab::at_end(lab, introduction.id);
    tab.press(" ");
    assert!(is_live(&tab), "{lab}");
    tab
}

fn is_live(tab: &Tab) -> bool {
    tab.session().player.playback.is_live()
}

fn set_pace(tab: &mut Tab, pace: f64) {
    tab.run(PlayerCommand::SetPace(pace).into());
}

fn buttons(tab: &Tab) -> Vec<(String, Command)> {
    let s = tab.session();
    let all = (0..s.run().names().len()).flat_map(|node| lane_actions(&s, node as NodeId));
    all.map(|action| (action.description, action.command))
        .collect()
}

/// Waits for a lane's button, and clicks it.
#[track_caller]
fn click(tab: &mut Tab, name: &str) {
    let find = |tab: &Tab| buttons(tab).into_iter().find(|(other, _)| other == name);
    tab.wait_until(|tab| find(tab).is_some());
    tab.run(find(tab).unwrap().1);
}

/// Runs the link's scenario to its end, as the command line does.
fn hash_of_link(link: &str) -> u64 {
    let (_, fragment) = link.split_once('#').unwrap();
    let LinkTarget::Run(json) = Link::parse(BUILT_IN, fragment).target else {
        panic!("{link} has no scenario");
    };
    lightcone_engine::run(BUILT_IN.parse(&json).unwrap()).hash()
}

fn mark_positions(tab: &Tab) -> BTreeMap<u32, f32> {
    let scene = tab.scene();
    let s = tab.session();
    let ends = scene.arrows.iter().filter_map(|arrow| arrow.end);
    ends.filter(|&id| !s.index().is_bookkeeping(s.run().trace(), id))
        .filter_map(|id| Some((id, scene.position_of(id)?.0)))
        .collect()
}

/// All that the page says about the run at the cursor.
fn words(tab: &Tab) -> String {
    let s = tab.session();
    let steps = s.listed_steps().map(|step| s.step_text(step));
    let headings = s
        .diagram_view(1_000.0, 400.0)
        .mode
        .headings()
        .to_vec()
        .into_iter();
    Vec::from_iter(
        steps
            .chain(headings.map(|heading| heading.text))
            .chain([s.subtitle()]),
    )
    .join(" | ")
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn twenty_actions_keep_every_lab_live_and_its_link_gives_the_same_hash() {
    for lab in LABS.iter().map(|lab| lab.spec().id) {
        let mut tab = live(lab);
        set_pace(&mut tab, 4.0);
        let before = action_count(&tab);
        for turn in 0..20 {
            let mut offered = buttons(&tab);
            let restart = offered
                .iter()
                .position(|(name, _)| name.starts_with("Restart"));
            let (name, command) = offered.swap_remove(restart.unwrap_or(turn * 5 % offered.len()));
            tab.run(command);
            tab.wait_ms(750.0);
            assert!(is_live(&tab), "{lab}: {name}: {}", tab.notice());
            assert!(
                tab.session().view.has_timeline(&tab.session().document),
                "{lab}"
            );
            assert!(
                (0.0..=1.1).contains(&tab.session().cursor_fraction()),
                "{lab}"
            );
        }
        assert_eq!(action_count(&tab), before + 20, "{lab}");
        assert_eq!(branch_names(&tab).len(), 1, "{lab}");
        // A pause writes all steps again.
        let starts = |tab: &Tab| {
            Vec::from_iter(
                tab.session()
                    .view
                    .story
                    .steps()
                    .iter()
                    .map(|step| step.event.id),
            )
        };
        let live_starts = starts(&tab);
        let live_subtitle = tab.session().subtitle();
        tab.press(" ");
        assert_eq!(starts(&tab), live_starts, "{lab}");
        assert_eq!(tab.session().subtitle(), live_subtitle);
        let link = tab.share();
        assert_eq!(hash_of_link(&link), tab.hash(), "{lab}");
        assert_eq!(Tab::open(&link).hash(), tab.hash(), "{lab}");
    }
}

#[test]
fn what_is_drawn_only_scrolls() {
    let mut tab = live("raft-lock");
    let mut compared = 0;
    for name in [
        "Acquire at client_A",
        "Crash S1",
        "Acquire at client_B",
        "Restart S1",
    ] {
        let mut before = mark_positions(&tab);
        click(&mut tab, name);
        for _ in 0..16 {
            tab.wait_ms(250.0);
            let after = mark_positions(&tab);
            let shifts =
                Vec::from_iter(after.iter().filter_map(|(id, x)| Some(x - before.get(id)?)));
            assert!(
                shifts
                    .iter()
                    .all(|shift| *shift < 0.5 && (shift - shifts[0]).abs() < 0.5),
                "{name}: {shifts:?}"
            );
            compared += shifts.len();
            before = after;
        }
    }
    assert!(compared > 100, "{compared}");
}

#[test]
fn idle_time_shows_the_latest_heartbeats_and_keeps_the_election_in_view() {
    let mut tab = live("raft-lock");
    set_pace(&mut tab, 100.0);
    tab.wait_until(|tab| shown_ms(tab) > 20_000.0);
    let s = tab.session();
    let sent_ms = Vec::from_iter(
        tab.scene()
            .arrows
            .iter()
            .map(|arrow| s.run().trace().record(arrow.origin).at_us as f64 / 1e3),
    );
    let election = sent_ms.iter().filter(|ms| **ms < 214.0).count();
    let latest = sent_ms
        .iter()
        .filter(|ms| **ms > shown_ms(&tab) - 100.0)
        .count();
    assert!(election >= 8 && latest >= 4, "{sent_ms:?}");
    assert_eq!(election + latest, sent_ms.len());
}

#[test]
fn time_waits_for_menus_and_while_nobody_can_see_it() {
    let mut tab = live("raft-lock");
    let switches: [fn(&mut Tab, bool); 4] = [
        |tab, is_on| {
            tab.browser.device.borrow_mut().is_scrolled_away = is_on;
            tab.send(Message::Resized);
        },
        |tab, is_on| tab.browser.device.borrow_mut().has_open_menu = is_on,
        |tab, is_on| tab.browser.device.borrow_mut().is_tab_hidden = is_on,
        |tab, is_on| {
            tab.run(if is_on {
                Command::open_menu(MenuTarget::Node(0), (0, 0))
            } else {
                Command::Menu(None)
            })
        },
    ];
    for switch in switches {
        switch(&mut tab, true);
        let before = shown_ms(&tab);
        tab.wait_ms(2_000.0);
        assert_eq!(shown_ms(&tab), before);
        switch(&mut tab, false);
        tab.wait_until(|tab| shown_ms(tab) > before);
    }
}

#[test]
fn time_waits_while_nothing_is_pending() {
    let mut tab = live("vector-clocks");
    for _ in 0..2 {
        let received = records(&tab, "receive").len();
        click(&mut tab, "Send at P1");
        tab.wait_until(|tab| tab.session().awaits_action());
        assert_eq!(records(&tab, "receive").len(), received + 1);
        let before = shown_ms(&tab);
        tab.wait_ms(2_000.0);
        assert_eq!(shown_ms(&tab), before);
    }
}

#[test]
fn time_waits_if_nobody_can_resend_a_lost_message() {
    let mut tab = live("total-order");
    for name in ["Crash P2", "Crash P3", "Multicast at P1", "Crash P1"] {
        click(&mut tab, name);
    }
    tab.wait_until(|tab| tab.session().awaits_action());
    assert!(shown_ms(&tab) < 300.0);
}

#[test]
fn nothing_names_the_winner_before_the_votes_arrive() {
    for mut tab in [live("raft-lock"), Tab::at_end("raft-lock", "intro-clients")] {
        click(&mut tab, "Crash S1");
        let has_winner = |tab: &Tab| {
            fields(tab, "state", "label")
                .iter()
                .any(|label| label.to_string().contains("leader in term 2"))
        };
        tab.wait_until(|tab| {
            let said = words(tab);
            let names_winner = said.contains("wins term 2") || said.contains("leads in term 2");
            assert_eq!(names_winner, has_winner(tab), "{said}");
            names_winner
        });
    }
}

#[test]
fn a_slider_applies_from_now_and_offers_a_replay() {
    let mut tab = live("raft-lock");
    tab.wait_ms(1_000.0);
    tab.press(" ");
    let before = shown_ms(&tab);
    let change = LinkChange {
        loss_ppm: Some(100_000),
        ..LinkChange::default()
    };
    tab.run(Command::SetNetwork(change, "loss 10%".into()));
    assert!(shown_ms(&tab) >= before);
    assert_eq!(records(&tab, "network").len(), 1);
    replay_from_the_start(&mut tab);
    assert!(shown_ms(&tab) < before);
    assert_eq!(tab.session().document.scenario().network.loss_ppm, 100_000);
    assert_eq!(action_count(&tab), 0);
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_link_starts_every_lab_and_a_program_live_with_requests() {
    let labs = LABS
        .iter()
        .map(|lab| format!("{}&scenario=intro", lab.spec().id));
    for lab in labs.chain(["program/abd".into()]) {
        let mut tab = Tab::open(&format!("?embed=diagram#lab={lab}&live=requests&pace=10"));
        let before = action_count(&tab);
        tab.wait_until(|tab| action_count(tab) >= before + 5);
        assert!(is_live(&tab), "{lab}");
        assert_eq!(records(&tab, "refused").len(), 0, "{lab}");
    }
    assert_contains(
        Tab::open("#lab=mesi&live=yes").notice(),
        "must be 0, 1 or requests",
    );
}

#[test]
fn a_script_gets_the_actions_of_a_live_run() {
    let mut tab = Tab::open("");
    tab.paste("lab raft-lock\n# Mine\nclient_A acquire a\n");
    tab.run(LiveCommand::KeepRunning.into());
    tab.wait_ms(1_000.0);
    click(&mut tab, "Release at client_A");
    tab.wait_ms(1_000.0);
    assert!(is_live(&tab));
    tab.press(" ");
    let text = tab.session().script_text();
    assert_contains(&text, "# Mine\nclient_A acquire a\nat ");
    let compiled = lightcone_script::compile(BUILT_IN, &text, None).unwrap();
    assert_eq!(lightcone_engine::run(compiled.scenario).hash(), tab.hash());
}

#[test]
fn a_run_is_live_again_after_holding_messages() {
    let mut tab = live("raft-lock");
    click(&mut tab, "Crash S2");
    tab.wait_ms(1_000.0);
    for holds in [true, false] {
        tab.run(ScriptCommand::Hold(holds).into());
        assert_eq!(tab.session().title(), "A crash");
        assert_eq!(is_live(&tab), !holds);
    }
    tab.wait_until(|tab| tab.session().player.is_growing(&tab.session().document));
}

#[test]
fn a_forced_timeout_blames_neither_time_nor_another_leader() {
    let mut tab = Tab::with_scenario(&json!({
        "format": "lightcone/1", "lab": "raft-lock", "until_ms": 700,
        "setup": {"servers": 2, "prevote": true},
        "acts": [
            {"at_ms": 1, "act": {"timeout": {"node": "S1", "timer": "election"}}},
            {"at_ms": 500, "act": {"timeout": {"node": "S2", "timer": "election"}}},
        ],
    }));
    tab.go_to_end();
    assert_contains(&words(&tab), "S1 was still the leader");
    let timeout = fields(&tab, "timeout", "id")[0].as_u64().unwrap() as u32;
    let (reason, _) = tab.session().run().rule_for_event(timeout).unwrap();
    assert_contains(&reason, "An action makes this timer expire now.");
}

#[test]
fn the_editor_has_the_closing_subtitle_wherever_the_cursor_is() {
    let mut tab = Tab::at_end("raft-lock", "intro-clients");
    click(&mut tab, "Crash S1");
    tab.wait_until_paused();
    tab.press("Home");
    assert_contains(&tab.session().closing_subtitle(), "leads in term 2");
}

#[test]
fn back_to_now_returns_to_a_live_cursor() {
    let mut tab = live("mesi");
    for name in ["Write at C1", "Write at C2"].repeat(6) {
        click(&mut tab, name);
    }
    tab.wait_until(|tab| tab.session().awaits_action());
    tab.run(ViewCommand::Pan(-1.0).into());
    assert!(tab.session().view.viewport.is_zoomed());
    tab.run(ViewCommand::FollowCursor.into());
    assert!(is_live(&tab));
    assert!((0.6..=1.0).contains(&tab.session().cursor_fraction()));
}

#[test]
fn an_action_in_the_past_makes_a_branch_that_stays_live() {
    let mut tab = live("raft-lock");
    tab.wait_until(|tab| shown_ms(tab) > 240.0);
    click(&mut tab, "Acquire at client_A");
    tab.wait_until(|tab| shown_ms(tab) > 320.0);
    tab.run(PlayerCommand::Seek(218_000.0).into());
    click(&mut tab, "Crash S1");
    tab.wait_until(|tab| tab.session().subtitle().contains("leads in term"));
    assert!(is_live(&tab));
    assert_eq!(branch_names(&tab).len(), 2);
    assert_eq!(action_count(&tab), 1, "the request stays in the old branch");
    tab.press(" ");
    assert_eq!(hash_of_link(&tab.share()), tab.hash());
}

#[test]
fn actions_during_a_pause_show_but_share_their_instant() {
    let mut tab = live("raft-lock");
    tab.wait_ms(500.0);
    tab.press(" ");
    let paused_ms = shown_ms(&tab);
    let timeout = |server| json!({"timeout": {"node": server, "timer": "election"}});
    let acquire = json!({"request": {"node": "client_A", "op": "acquire"}});
    for (action, kind) in [
        (json!({"crash": {"node": "S1"}}), "crash"),
        (timeout("S2"), "timeout"),
        (timeout("S3"), "timeout"),
        (acquire, "request"),
    ] {
        let count = records(&tab, kind).len();
        tab.act(&action);
        tab.wait_ms(500.0);
        assert_eq!(records(&tab, kind).len(), count + 1, "{action}");
        assert_eq!(shown_ms(&tab), paused_ms, "{action}");
    }
    assert_eq!(branch_names(&tab).len(), 1);
    tab.press(" ");
    assert!(is_live(&tab));
}

#[test]
fn the_panes_render_in_the_frame_that_draws_an_event() {
    let mut tab = live("vector-clocks");
    for name in ["Send at P1", "Send at P2", "Send at P3"] {
        click(&mut tab, name);
        tab.wait_ms(100.0);
    }
    let mut frame_ms = tab.browser.now_ms();
    let mut news_count = 0;
    while !tab.session().awaits_action() {
        let before = tab.session().run().position();
        frame_ms += 16.0;
        let has_rendered = tab.page.update(Message::Frame(frame_ms));
        let last = tab.session().frame().event.unwrap();
        if tab.session().run().position() != before {
            assert!(has_rendered, "event {last}");
            assert_eq!(latest_event(&tab.session()), Some(last));
            assert!(tab.scene().position_of(last).is_some(), "event {last}");
            news_count += 1;
        }
    }
    assert!(news_count >= 2, "{news_count}");
}

#[test]
fn an_action_is_painted_first_and_the_panes_follow_in_the_next_frame() {
    let mut tab = live("vector-clocks");
    let (_, command) = buttons(&tab).remove(0);
    assert!(!tab.page.update(Message::Command(command)));
    let event = tab.session().frame().event.unwrap();
    let now_ms = tab.browser.now_ms();
    assert!(!tab.page.update(Message::Frame(now_ms + 16.0)));
    assert!(tab.scene().position_of(event).is_some());
    assert!(tab.page.update(Message::Frame(now_ms + 32.0)));
}

#[test]
fn the_line_of_now_crosses_no_text_and_bands_end_near_it() {
    for lab in ["raft-lock", "zk-lock", "total-order"] {
        let mut tab = live(lab);
        let mut gap_count = 0;
        for turn in 0..40 {
            if turn % 8 == 0 {
                let mut offered = buttons(&tab);
                tab.run(offered.swap_remove(turn * 3 % offered.len()).1);
            }
            tab.wait_ms(250.0);
            let scene = tab.scene();
            let pieces = Vec::from_iter(scene.items.iter().filter_map(piece_of_now));
            gap_count += pieces.len().saturating_sub(1);
            for (x, ys) in &pieces {
                for item in &scene.items {
                    assert!(!is_struck(&item.shape, *x, ys), "{lab}: {item:?}");
                }
            }
        }
        assert!(gap_count > 0, "{lab}: no text came near the line");
    }

    // With time to scale, much of the window lies in the future.
    let mut tab = Tab::at_start("raft-lock", "intro-clients");
    tab.run(ViewCommand::SetAxis(Axis::Time).into());
    tab.run(PlayerCommand::Seek(100_000.0).into());
    let scene = tab.scene();
    let (now_x, _) = scene.items.iter().find_map(piece_of_now).unwrap();
    let band_ends = scene.items.iter().filter_map(|item| match &item.shape {
        Shape::Polygon(points) if item.clipped => points.iter().map(|p| p.0).reduce(f32::max),
        _ => None,
    });
    let band_ends = Vec::from_iter(band_ends);
    assert!(band_ends.len() >= 5, "{band_ends:?}");
    assert!(
        band_ends.iter().all(|x| (x - now_x).abs() < 2.0),
        "{now_x}: {band_ends:?}"
    );
}

/// The position and the extent of a piece of the line of Now.
fn piece_of_now(item: &SceneItem) -> Option<(f32, Range<f32>)> {
    match item.shape {
        Shape::Line {
            from,
            to,
            dash: Some(_),
            ..
        } if item.ink == ColourRole::Accent && from.0 == to.0 => Some((from.0, from.1..to.1)),
        _ => None,
    }
}

fn is_struck(shape: &Shape, x: f32, ys: &Range<f32>) -> bool {
    let Shape::Text {
        at,
        size,
        bold,
        anchor,
        text,
        ..
    } = shape
    else {
        return false;
    };
    let width = Font::PLAIN.sized(*size).bold_if(*bold).width(text);
    let left = match anchor {
        TextAnchor::Start => at.0,
        TextAnchor::Middle => at.0 - width / 2.0,
        TextAnchor::End => at.0 - width,
    };
    (left..left + width).contains(&x) && ys.contains(&(at.1 - size / 3.0))
}

#[test]
fn a_live_embed_has_buttons_at_its_lanes_even_without_the_playback_bar() {
    let link = "?embed=diagram#lab=raft-lock&scenario=intro-clients";
    assert!(!Tab::open(link).page.offers_lane_actions());
    assert!(
        Tab::open(&format!("{link}&live=1"))
            .page
            .offers_lane_actions()
    );
}

#[test]
fn a_screen_reader_gets_each_sentence_of_a_live_run() {
    let mut tab = live("raft-lock");
    click(&mut tab, "Crash S1");
    let has = |tab: &Tab, text: &str| {
        let sentences = tab.session().latest_sentences();
        sentences
            .iter()
            .any(|(_, sentence)| sentence.contains(text))
    };
    assert!(has(&tab, "S1 crashes.") && !has(&tab, "term 2"));
    tab.wait_until(|tab| has(tab, "term 2"));
}

#[test]
fn a_violation_stops_a_live_run() {
    let spec = BUILT_IN.find("mesi").unwrap().spec();
    let setup = json!({"broken": [spec.switches[0].name]});
    let mut tab = Tab::with_scenario(
        &json!({"format": "lightcone/1", "lab": "mesi", "setup": setup, "until_ms": 10}),
    );
    set_pace(&mut tab, 10.0);
    tab.run(LiveCommand::SendRequests(true).into());
    tab.wait_until_paused();
    assert_contains(tab.notice(), "is violated");
    let stopped_ms = shown_ms(&tab);
    tab.press(" ");
    tab.wait_until(|tab| shown_ms(tab) > stopped_ms);
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_live_run_pauses_at_its_limit_and_says_so() {
    let mut tab = live("raft-lock");
    set_pace(&mut tab, f64::INFINITY);
    tab.wait_until_paused();
    assert!(tab.session().run().position() >= LIVE_RECORDS_MAX);
    assert_contains(tab.notice(), "limited to 200,000 events");
}

#[test]
fn whole_run_gives_the_rows_and_keep_running_returns() {
    let mut tab = live("raft-lock");
    click(&mut tab, "Acquire at client_A");
    click(&mut tab, "Acquire at client_B");
    tab.wait_until(|tab| tab.session().subtitle().contains("waits for"));
    tab.run(ViewCommand::ToggleRows.into());
    assert!(tab.session().shows_rows());
    tab.press(" ");
    assert!(is_live(&tab) && tab.session().view.has_timeline(&tab.session().document));
}

#[test]
fn quick_clicks_in_mesi_happen_in_their_order() {
    for mut tab in [live("mesi"), Tab::at_end("mesi", "intro")] {
        let before = records(&tab, "reply").len();
        for name in [
            "Write at C2",
            "Read at C1",
            "Read at C2",
            "Write at C3",
            "Read at C1",
        ] {
            click(&mut tab, name);
            assert!(records(&tab, "request").len() <= records(&tab, "reply").len() + 1);
        }
        tab.wait_until(|tab| records(tab, "reply").len() == before + 5);
        assert_eq!(
            fields(&tab, "reply", "node")[before..],
            ["C2", "C1", "C2", "C3", "C1"]
        );
    }
}

#[test]
fn requests_offer_the_runs_own_subjects_and_a_new_one() {
    for (lab, known, unused) in [
        ("causal-kv", &["x", "y"][..], "z"),
        ("queue", &["drinks"], "drinks2"),
        ("raft-lock", &["a"], "b"),
        ("zk-lock", &["/lock"], "/lock2"),
        ("mesi", &["x"], "y"),
    ] {
        let subjects =
            Subjects::of(&Tab::at_start(lab, "intro").session().document.scenario()).unwrap();
        assert_eq!(subjects.known, known);
        assert_eq!(subjects.unused, unused);
    }
}

#[test]
fn split_in_half_divides_the_servers_and_the_clients() {
    let tab = Tab::with_scenario(&json!({"format": "lightcone/1", "lab": "raft-lock"}));
    let options = partition_options(&tab.session());
    let half = options
        .iter()
        .find(|option| option.label == "Split in half");
    assert_eq!(half.unwrap().note, "S1, S2, S3, client_A, client_B");
}

/// Whatever a user might do next, chosen by some random bits.
fn do_anything(tab: &mut Tab, bits: u64) {
    let pick = (bits >> 8) as usize;
    let earlier_us = tab.session().end_us() * (pick % 100) as f64 / 100.0;
    let keys = [
        " ",
        ",",
        ".",
        "r",
        "0",
        "f",
        "+",
        "n",
        "End",
        "PageUp",
        "PageDown",
        "Control+z",
        "b",
        "Escape",
    ];
    let command = match bits % 16 {
        0..5 => {
            let mut offered = buttons(tab);
            offered.swap_remove(pick % offered.len()).1
        }
        5..8 => LiveCommand::KeepRunning.into(),
        8 => PlayerCommand::Seek(earlier_us).into(),
        9 => LiveCommand::SendRequests(pick.is_multiple_of(2)).into(),
        10 => ViewCommand::SetAxis([Axis::Story, Axis::Story, Axis::Time][pick % 3]).into(),
        11 => ViewCommand::ToggleRows.into(),
        _ => return tab.press(keys[pick % keys.len()]),
    };
    tab.run(command);
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn any_mix_of_commands_leaves_a_run_that_replays() {
    for (seed, lab) in (0..24).zip(LABS.iter().cycle()) {
        let mut tab = live(lab.spec().id);
        set_pace(&mut tab, 4.0);
        for turn in 0..50 {
            do_anything(&mut tab, random_u64(seed, Purpose::Workload, 0, 0, turn));
            tab.wait_ms(250.0);
            assert!(!words(&tab).is_empty(), "seed {seed}, turn {turn}");
            let (from, to) = tab.session().view.viewport.window();
            assert!(shown_ms(&tab) < 600_000.0, "seed {seed}, turn {turn}");
            assert!(from < to, "seed {seed}, turn {turn}");
        }
        tab.go_to_end();
        assert_eq!(
            lightcone_engine::run(tab.session().document.scenario()).hash(),
            tab.hash(),
            "seed {seed}"
        );
    }
}
