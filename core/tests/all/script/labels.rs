//! The user's words for those of a figure.

use super::*;
use lightcone_scenario::Replacements;

#[test]
fn a_changed_label_changes_wherever_its_words_occur() {
    let mut table = Replacements::default();
    table
        .reword_label("Leader, term 1", "Pemimpin, periode 1")
        .unwrap();
    table.reword_label("Waits for a", "Menunggu a").unwrap();
    assert_eq!(table.pairs().len(), 3);
    for (text, expected) in [
        ("Leader", "Pemimpin"),
        ("Candidate, term 12", "Candidate, periode 12"),
        ("Waits for b", "Menunggu b"),
        ("Leaders determine", "Leaders determine"),
    ] {
        assert_eq!(table.apply(text), expected);
    }

    table.reword_label("Leader, term 2", "").unwrap();
    assert_eq!(
        table.apply("Leader, term 1. Waits for a"),
        "Leader, term 1. Menunggu a"
    );
}

#[test]
fn a_whole_text_wins_over_its_words_and_nothing_is_replaced_twice() {
    let mut table = Replacements::default();
    table.reword_label("Vote", "Send").unwrap();
    table.reword_label("Send", "Kirim").unwrap();
    table
        .reword_sentences("Send a Vote.", " Send\tsuara. ")
        .unwrap();
    assert_eq!(table.apply("Vote"), "Send");
    assert_eq!(table.apply("Send a Vote. Send"), "Send suara. Kirim");
}

#[test]
fn a_refused_change_leaves_the_table_as_it_was() {
    let mut table = Replacements::default();
    table.reword_sentences("a", "b").unwrap();
    let before = table.clone();
    assert!(
        table
            .reword_sentences("(1,0)", "x")
            .unwrap_err()
            .contains("clocks")
    );
    assert!(
        table
            .reword_sentences("a", &"x".repeat(501))
            .unwrap_err()
            .contains("500")
    );
    assert_eq!(table, before);
}

#[test]
fn labels_are_stored_with_the_run_but_outside_its_hash() {
    let plain = "lab raft-lock\ntimeout S1";
    let labelled = format!("{plain}\nlabel \"Leader\" \"Pemimpin \\\"#1\\\"\"");
    let scenario = run(&labelled).scenario().clone();
    assert_eq!(scenario.replacements().apply("Leader"), "Pemimpin \"#1\"");
    assert_eq!(run(&labelled).hash(), run(plain).hash());

    let reopened = crate::common::parse_scenario(&scenario.to_json());
    assert_eq!(reopened.replacements(), scenario.replacements());
    let printed = lightcone_script::print(BUILT_IN, &scenario);
    assert_eq!(
        run(&printed).scenario().replacements(),
        scenario.replacements()
    );
}

#[test]
fn a_label_needs_words_and_their_replacement() {
    for (line, problem) in [
        ("label \"Leader\"", "expected a text and its replacement"),
        ("label \"12\" \"13\"", "only words can be replaced"),
        ("label \"Leader\" \"\"", "cannot be empty"),
    ] {
        let script = format!("lab raft-lock\n{line}");
        let error = lightcone_core::script::compile(&script, None).unwrap_err();
        assert!(error.to_string().contains(problem), "{error}");
    }
}
