//! Built-in guides, custom guides and assignments.

use crate::browser::{Browser, SITE};
use crate::helpers::saved;
use crate::tab::Tab;
use lightcone_core::labs;
use lightcone_diagram::scene::Shape;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_figures::ViewId;
use lightcone_model::features::guide::{
    AnswerStatus, GuideCommand, GuidePlayer, GuideProgress, GuideResults, StepOutcome,
    builtin_names,
};
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::page::SECTIONS;
use lightcone_model::page::command::Command;
use lightcone_model::page::platform::Platform;
use lightcone_model::page::screen::{ScreenCommand, Section};
use lightcone_model::persistence::work::Kind;
use serde_json::json;
use std::cell::Ref;

pub(crate) fn player(tab: &Tab) -> Ref<'_, GuidePlayer> {
    tab.page
        .guide
        .player
        .as_ref()
        .expect("a guide is open")
        .0
        .borrow()
}

fn heading(tab: &Tab) -> String {
    let player = player(tab);
    player.guide.steps[player.current_step].title.clone()
}

fn has_deviated(tab: &Tab) -> bool {
    player(tab).has_deviated(&tab.session())
}

fn go_to_step(tab: &mut Tab, step: usize) {
    tab.run(Command::Guide(GuideCommand::GoToStep(step)));
}

/// The example in the manual.
fn lesson() -> &'static str {
    let block = include_str!("../../../../docs/guides.md")
        .split("````")
        .nth(1);
    block
        .and_then(|block| block.split_once('\n'))
        .expect("the manual has an example")
        .1
}

fn site_with(path: &str, text: &str) -> Browser {
    let browser = Browser::default();
    browser
        .site_files
        .borrow_mut()
        .insert(path.into(), text.into());
    browser
}

/// Solves every step, and returns the answers to the questions.
fn complete_guide(name: &str) -> Vec<String> {
    let mut tab = Tab::open(&format!("#guide={name}"));
    let step_count = player(&tab).guide.steps.len();
    let mut answers = Vec::new();
    for step in 0..step_count {
        go_to_step(&mut tab, step);
        let context = format!("{name}: {}", heading(&tab));
        assert!(!has_deviated(&tab), "{context}");
        let shown = tab.page.shown_views();
        assert!(
            player(&tab)
                .named_views(&tab.session())
                .iter()
                .all(|view| shown.iter().any(|(_, other)| other == view)),
            "{context}"
        );
        let answer = player(&tab).correct_answer.clone();
        if let Some(answer) = answer {
            assert_eq!(
                tab.session().run().trace().len(),
                tab.session().run().position(),
                "{context}: shows the future"
            );
            assert!(
                tab.session().view.question.hides_explanations(),
                "{context}"
            );
            tab.run(Command::Guide(GuideCommand::Answer(answer.correct_input())));
            assert_eq!(
                player(&tab).progress[step].status,
                AnswerStatus::Right,
                "{context}"
            );
            answers.push(answer.text());
        }
        if player(&tab).guide.steps[step].check.is_some() {
            assert!(!player(&tab).progress[step].is_task_done, "{context}");
            tab.run(Command::Guide(GuideCommand::ShowSolution));
            tab.wait_until(|tab| player(tab).progress[step].is_task_done);
        }
    }
    tab.run(Command::Guide(GuideCommand::Finish));
    assert!(player(&tab).is_finished);
    tab.reload();
    assert!(
        !player(&tab).results.outcomes.contains(&StepOutcome::Unseen),
        "{name}"
    );
    answers
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn every_guide_can_be_completed() {
    let concurrent = "a ∥ b: a and b are concurrent";
    let store_order = "node1/1 applied: x = question, then node2/1 released: y = answer";
    let causal_order =
        "deliver first, then deliver second, then deliver third, then deliver all heard";
    let total_order = "deliver P1#1, then deliver P3#1, then deliver P1#2, then deliver P2#1";
    for name in builtin_names() {
        let answers: &[&str] = match name {
            "causal-kv" => &["question", "1", "null", store_order, concurrent, "right"],
            "causal-multicast" => &[
                "(1,1,0)",
                "deliver Is anybody there?",
                "P1",
                causal_order,
                concurrent,
            ],
            "mesi" => &["E", "S", "I", "BusRdX", "O"],
            "queue" => &["b2", "2", "ack refused"],
            "raft-lock" => &["S2", "1", "no", "3", "no", "client_B", "no"],
            "total-order" => &[
                "6",
                "deliver P1#1",
                "P1",
                total_order,
                "yes",
                "deliver P3#1, then deliver P2#1",
            ],
            "tour" => &["2", concurrent],
            "vector-clocks" => &["(2,1,0)", "(4,3,3)", concurrent, concurrent],
            "zk-lock" => &[
                "c1",
                "c1",
                "c2",
                "session 2 of c1 expired",
                "rejected",
                "accepted",
                "yes",
                "0",
            ],
            _ => panic!("add the answers of the guide {name} to this test"),
        };
        assert_eq!(complete_guide(name), answers, "{name}");
    }
}

#[test]
fn a_reload_restores_the_step_and_the_results() {
    let mut tab = Tab::open("#lab=vector-clocks");
    tab.run(Command::Guide(GuideCommand::Open));
    assert_eq!(player(&tab).current_step, 0);
    for (step, clock) in [(2, ["2", "1", "0"]), (3, ["3", "3", "3"])] {
        go_to_step(&mut tab, step);
        tab.run(Command::Guide(GuideCommand::Answer(
            clock.map(String::from).into(),
        )));
    }
    tab.reload();
    assert!(tab.browser.url_fragment().contains("guide=vector-clocks.4"));
    assert_eq!(heading(&tab), "Merging two clocks");
    assert_eq!(
        player(&tab).results.outcomes[2..4],
        [StepOutcome::Right, StepOutcome::Missed]
    );
}

#[test]
fn a_guide_circles_events_until_it_is_closed() {
    let is_circled = |tab: &Tab| {
        let scene = tab.scene();
        let mut accents = scene
            .items
            .iter()
            .filter(|item| item.ink == ColourRole::Accent);
        accents.any(
            |item| matches!(item.shape, Shape::Ring { at, .. } if Some(at) == scene.position_of(7)),
        )
    };
    let mut tab = Tab::open("#guide=vector-clocks.3");
    tab.go_to_end();
    assert!(is_circled(&tab));
    tab.run(Command::Guide(GuideCommand::Leave));
    assert!(!is_circled(&tab));
}

#[test]
fn the_user_can_return_to_the_guide_after_exploring() {
    let mut tab = Tab::open("#guide=vector-clocks.4");
    let state = |tab: &Tab| (tab.hash(), tab.session().player.playback.view_us());
    let before = state(&tab);
    let other_lab = labs::find("total-order").expect("the lab exists").spec();
    for detour in [
        Command::ActionJson(r#"{"crash":{"node":"P2"}}"#.into()),
        Command::OpenBuiltin(other_lab, "intro"),
    ] {
        tab.run(detour);
        assert!(has_deviated(&tab));
        tab.run(Command::Guide(GuideCommand::RestoreStep));
        assert!(!has_deviated(&tab));
        assert_eq!(state(&tab), before);
    }
}

#[test]
fn a_task_can_be_completed_with_the_normal_controls() {
    let mut tab = Tab::open("#guide=vector-clocks.8");
    assert!(!player(&tab).progress[7].is_task_done);
    tab.press(" ");
    tab.wait_until(|tab| player(tab).progress[7].is_task_done);
    assert!(!has_deviated(&tab));
}

#[test]
fn a_step_has_the_same_state_however_it_is_reached() {
    let mut tab = Tab::open("#guide=causal-multicast.4");
    tab.browser.device.borrow_mut().prefers_reduced_motion = false;
    let state = |tab: &Tab| (tab.hash(), tab.session().frame().position);
    let direct = state(&tab);
    for step in [4, 5, 4, 3] {
        go_to_step(&mut tab, step);
    }
    assert_eq!(state(&tab), direct);
}

#[test]
fn an_invalid_guide_file_shows_an_error() {
    let mut tab = Tab::open_in(
        site_with("guides/vector-clocks.txt", "nothing like a guide"),
        "#lab=vector-clocks",
    );
    tab.run(Command::Guide(GuideCommand::Open));
    assert_eq!(
        tab.notice().lines().next(),
        Some("The guide cannot be opened.")
    );
    assert!(tab.page.notices.is_error());
}

#[test]
fn a_guide_file_opens_reports_errors_by_line_and_travels_in_a_link() {
    let mut tab = Tab::open("#lab=vector-clocks");
    tab.open_file(
        "lesson.md",
        lesson()
            .replace("Receiving a message", "<b>One</b>")
            .replace('\n', "\r\n"),
    );
    assert_eq!(heading(&tab), "<b>One</b>");
    tab.open_file(
        "faulty.md",
        lesson().replace("before receive P2", "before receive P7"),
    );
    assert!(
        tab.notice()
            .contains("Line 13: there is no event “receive P7”"),
        "{}",
        tab.notice()
    );
    tab.run(Command::Guide(GuideCommand::CopyLink));

    let mut recipient = Tab::open(&tab.clipboard());
    assert_eq!(heading(&recipient), "<b>One</b>");
    go_to_step(&mut recipient, 1);
    recipient.reload();
    assert!(recipient.browser.url_fragment().contains("guide=z-"));
    assert_eq!(heading(&recipient), "Your turn");
}

#[test]
fn a_guide_opens_by_its_path_but_not_by_a_full_address() {
    let mut tab = Tab::open_in(
        site_with("../lessons/one.md", lesson()),
        &format!("#guide={SITE}lessons/one.md"),
    );
    assert!(
        tab.notice().contains("is not a path on this site"),
        "{}",
        tab.notice()
    );
    tab.follow_link("#guide=../lessons/one.md.2");
    assert_eq!(heading(&tab), "Your turn");
}

#[test]
fn a_guide_that_jekyll_has_converted_gets_a_remedy_that_works() {
    let open =
        |path, text: &str| Tab::open_in(site_with("../one.txt", text), &format!("#guide={path}"));
    let whole = format!("\n{}", lesson());
    let (_, body) = whole.rsplit_once("---\n").expect("front matter");
    for path in ["../one.md", "../one.txt"] {
        assert!(open(path, body).notice().contains("Jekyll"), "{path}");
    }
    assert_eq!(heading(&open("../one.txt.2", &whole)), "Your turn");
    let faulty = open("../one.txt", &whole.replace("receive P2", "receive P7"));
    assert!(faulty.notice().contains("Line 14") && !faulty.notice().contains("Jekyll"));
}

#[test]
fn actions_count_and_are_kept_when_the_student_moves_on_without_playing() {
    let scenario = json!({"format": "lightcone/1", "lab": "vector-clocks"});
    let task = |node| {
        format!(
            "## {node}\n```scenario\n{scenario}\n```\n```check\nuntil: crash {node}\nactions: 2\n```\n"
        )
    };
    let actions_used = |tab: &Tab| player(tab).actions_used(&tab.session());
    let mut tab = Tab::open("#lab=vector-clocks");
    tab.open_file(
        "two.md",
        format!(
            "---\ntitle: Two\nkind: assignment\n---\n{}{}",
            task("P1"),
            task("P2")
        ),
    );
    for next_step in [1, 0] {
        assert_eq!(actions_used(&tab), 0);
        let text = tab.session().script_text() + "at 900: crash P1";
        tab.run(Command::Script(ScriptCommand::Edit(text)));
        tab.press("Home");
        assert_eq!(actions_used(&tab), 1);
        go_to_step(&mut tab, next_step);
    }
    assert!(player(&tab).progress[0].is_task_done);
    go_to_step(&mut tab, 1);
    assert_eq!(actions_used(&tab), 1);
    tab.run(Command::Guide(GuideCommand::Retry(1)));
    assert_eq!(actions_used(&tab), 0);
}

fn assert_screen(tab: &Tab, views: &[&str], sections: &[Section]) {
    let titles = tab
        .page
        .shown_views()
        .into_iter()
        .map(|(_, view)| view.title());
    assert_eq!(Vec::from_iter(titles), views);
    let shown = SECTIONS.into_iter().filter(|s| tab.page.shows_section(*s));
    assert_eq!(Vec::from_iter(shown), sections);
}

#[test]
fn a_step_shows_what_it_needs_until_the_user_asks_for_all_controls() {
    let mut tab = Tab::open("#guide=raft-lock.4");
    assert_screen(&tab, &["Logs"], &[]);
    tab.run(Command::Screen(ScreenCommand::SetPane(1, ViewId::System)));
    assert_screen(&tab, &["System"], &[]);
    go_to_step(&mut tab, 6);
    assert_screen(&tab, &["Who waits for whom", "Locks"], &[]);
    go_to_step(&mut tab, 7);
    assert_screen(&tab, &["Logs"], &[Section::Rules]);
    tab.run(Command::Guide(GuideCommand::ToggleAllControls));
    go_to_step(&mut tab, 3);
    assert_screen(&tab, &["System", "Logs"], &SECTIONS[2..]);
}

#[test]
fn a_guide_that_names_no_parts_gets_its_linked_views_and_the_controls_for_its_task() {
    let text = "---\ntitle: Raft\nlab: raft-lock\n---\n\n## One\n\nLook.\n\n\
                ```do\nload intro\n```\n\n## Two\n\nSee the [votes](view:Votes).\n\n\
                ## Three\n\nCrash S1.\n\n```check\nuntil: crash S1\n```\n";
    let mut tab = Tab::open("");
    tab.open_file("raft.md", text);
    assert_screen(&tab, &["Votes and logs"], &[]);
    go_to_step(&mut tab, 1);
    assert_screen(&tab, &["Votes"], &[]);
    go_to_step(&mut tab, 2);
    assert_screen(&tab, &["System", "Votes and logs"], &SECTIONS[2..]);
}

#[test]
fn a_question_shows_the_message_that_it_is_about_and_hides_the_title() {
    for (step, receiver) in [("mesi.5", "C1"), ("raft-lock.5", "S1")] {
        let tab = Tab::open(&format!("#guide={step}"));
        let s = tab.session();
        let scene = tab.scene();
        let mut in_flight = scene.arrows.iter().filter(|arrow| arrow.in_flight);
        let target = |message| s.document.process_name(s.run().trace().message(message).to);
        assert!(
            in_flight.any(|arrow| target(arrow.message) == receiver),
            "{step}"
        );
        assert_eq!(s.shown_title(), s.lab().spec().title);
    }
}

#[test]
fn a_guide_is_completed_only_once_its_questions_have_been_tried() {
    let index = include_str!("../../../../static/generated/guides/index.json");
    let index: serde_json::Value = serde_json::from_str(index).unwrap();
    let asks: Vec<bool> = serde_json::from_value(index["raft-lock"].clone()).unwrap();
    let mut tab = Tab::open("#guide=raft-lock");
    let mut go_through = |shows_solutions: bool| {
        for (step, &asks) in asks.iter().enumerate() {
            go_to_step(&mut tab, step);
            if asks && shows_solutions {
                tab.run(GuideCommand::ShowSolution.into());
            }
        }
        tab.run(GuideCommand::Finish.into());
        tab.wait_ms(500.0);
        GuideResults::progress(&saved(&tab.browser, Kind::Answers)[0].body(), &asks)
    };
    // The first step has no question.
    assert_eq!(go_through(false), GuideProgress::ContinuesAt(1));
    assert_eq!(go_through(true), GuideProgress::Completed);
}
