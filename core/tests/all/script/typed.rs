//! Scripts as people type them.

use super::*;
use lightcone_labs::LABS;
use lightcone_script::edit::rename_process;
use lightcone_test_support::scaled_cases;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_typed_script_means_its_plain_form_or_is_refused() {
    let mut header = String::new();
    for case in include_str!("typed.txt").lines().skip(1) {
        let Some((typed, plain)) = case.split_once(" => ") else {
            header = match case.trim_matches(['[', ']']) {
                "" => String::new(),
                lab => format!("lab {lab}\n"),
            };
            continue;
        };
        let script = |text: &str| header.clone() + &text.replace('¶', "\n");
        if let Some(expected) = plain.strip_prefix("error: ") {
            let error = compile(&script(typed), None).expect_err(case).to_string();
            assert!(error.contains(expected), "{case}: {error}");
        } else {
            assert_eq!(
                run(&script(typed)).hash(),
                run(&script(plain)).hash(),
                "{case}"
            );
        }
    }
}

#[test]
fn the_title_of_a_lab_is_a_lab_line() {
    for lab in LABS.iter().filter(|lab| lab.language().is_none()) {
        let title = lab.spec().title;
        assert!(lightcone_script::is_script(BUILT_IN, title), "{title}");
        assert_eq!(compiled(title).scenario.lab.spec().id, lab.spec().id);
    }
}

#[test]
fn titles_sentences_and_quoted_text_stay_as_typed() {
    let text = "P₁ – x = 1 # 2 // 3.";
    let scenario = compiled(&format!(
        "Title: {text}\n1. P1 broadcasts “{text}”.\n> {text}"
    ))
    .scenario;
    assert_eq!(scenario.title, text);
    assert_eq!(
        lightcone_script::print(BUILT_IN, &scenario)
            .matches(text)
            .count(),
        3
    );
}

#[test]
fn a_title_keeps_a_sign_that_belongs_to_it() {
    for (line, title) in [
        ("title =1+1", "=1+1"),
        ("title :-)", ":-)"),
        ("title = Sums", "Sums"),
        ("title=Sums", "Sums"),
        ("title: = 2", "= 2"),
    ] {
        let scenario = compiled(line).scenario;
        assert_eq!(scenario.title, title);
        let printed = lightcone_script::print(BUILT_IN, &scenario);
        assert_eq!(compiled(&printed).scenario.title, title);
    }
}

#[test]
fn typographic_arrows_and_dashes_are_plain_ones() {
    for text in [
        "A -> B: ask\nB->A: tell",
        "delay P1->P2 40",
        "A: a -> send m\nB: recv m",
        "P1 send P2 a\ndrop P1->P2#1",
    ] {
        for arrow in ["⟶", "⇒", "➔", "➜", "\u{f0e0}", "‒>", "―>", "−>", "－>"] {
            assert_eq!(
                run(&text.replace("->", arrow)).hash(),
                run(text).hash(),
                "{arrow} in {text}"
            );
        }
    }
    assert_eq!(run("A ⟵ B: x").hash(), run("A <- B: x").hash());
    assert_error("A ⟷ B: x", "line 1, column 1: an arrow with two heads");
}

#[test]
fn names_that_are_probably_slips_get_a_note() {
    for (text, note) in [
        ("lab mesi\nC1 W x\nC2 R X", "\"x\" and \"X\""),
        ("Bob: send m\nbob: recv m", "\"Bob\" and \"bob\""),
        ("lab queue\np1 produce tea", "\"tea\" is a queue"),
        ("lab zk-lock\nc1 lock zk1", "not the process"),
        ("P1 multicast a\nP2 lose a", "stay in transit"),
        (
            "Raft\npartition S1 S2 | S3 S4 S5\nclient_A acquire",
            "reaches neither side",
        ),
        (
            "lab zk-lock\nc2 wants the lock\nc2 gets the lock",
            "once more",
        ),
        (
            "lab queue\np1 produce\nw1 consume\nw1 crashes",
            "also acknowledges",
        ),
        ("P1 local\nwait 2", "the wait is 2 ms"),
        (
            "lab queue\np1 produces tea\nw1 consumes",
            "the queue \"orders\"",
        ),
    ] {
        assert!(compiled(text).notes.concat().contains(note), "{text}");
    }
}

#[test]
fn an_edit_finds_its_words_in_the_text_as_typed() {
    let script = compiled("• P₁\u{200b} sends x = 1 to process 2. // P2\u{b}2) P₂ fails");
    assert_eq!(
        rename_process(&script, 1, "Bo")
            .unwrap()
            .text()
            .split_once('\n')
            .unwrap()
            .1,
        "• P₁\u{200b} sends x = 1 to Bo. // P2\u{b}2) Bo fails"
    );
}

/// What goes before a line, between its words, after it, and before the next.
fn decoration() -> impl Strategy<Value = [&'static str; 4]> {
    [
        select(vec![
            "", "- ", "* ", "•\t", "12. ", "2) ", "(b) ", "\u{feff}",
        ]),
        select(vec![" ", "  ", "\t", "\u{a0}", " \u{200b}"]),
        select(vec!["", ".", ";", " # it is", ". // P1 local", "\u{200b}"]),
        select(vec!["\n", "\r\n", "\u{b}", "\u{2028}"]),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: scaled_cases(100) as u32,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn decoration_does_not_change_a_run(
        text in select(Vec::from_iter(LABS.iter().flat_map(|lab| lab.script_profile().examples).map(|example| example.text))),
        decorations in prop::collection::vec(decoration(), 7),
    ) {
        let mut typed = String::new();
        let lines = text.lines().filter(|line| !line.is_empty());
        for (line, [marker, space, ending, line_break]) in lines.zip(decorations.iter().cycle()) {
            let mut line = line.replace("lab ", "Lab: ");
            if !line.contains('"') {
                line = line.replace('=', " = ").replace("S2", "S₂").replace(' ', space);
            }
            typed.extend([*marker, &line, ending, line_break]);
        }
        prop_assert_eq!(run(&typed).hash(), run(text).hash(), "{}", typed);
    }
}
