//! The writer that makes sentences of clauses.

use lightcone_core::protocol::episodes::{Clause, Wording};
use lightcone_protocol::episodes::write_sentences;

/// Each sentence after its record. All clauses but the first may be brief.
fn written(clauses: &[Clause]) -> Vec<String> {
    let clauses: Vec<_> = clauses.iter().zip((0..).map(|i| i > 0)).collect();
    let sentences = write_sentences(&clauses).into_iter();
    sentences
        .map(|sentence| format!("{}: {}", sentence.record, sentence.text))
        .collect()
}

#[test]
fn neighbours_merge_and_cite_their_last_record() {
    let deliver = |record, process, item| Clause::new(record, process, "deliver", item).shared();
    assert_eq!(
        written(&[
            deliver(1, "P1", "a"),
            deliver(2, "P2", "a"),
            deliver(3, "P3", "a"),
            deliver(4, "P3", "b")
        ]),
        ["3: P1, P2 and P3 deliver a.", "4: P3 delivers b."]
    );
    let hold = Clause::new(2, "P1", "hold", "a back").briefly("it back");
    assert_eq!(hold.text(), "P1 holds a back.");
    assert_eq!(
        written(&[Clause::new(1, "P1", "receive", "a"), hold]),
        ["2: P1 receives a and holds it back."]
    );
}

#[test]
fn an_object_is_counted_instead_of_repeated() {
    let receive = |record, item| Clause::new(record, "P1", "receive", item).shared();
    assert_eq!(
        written(&[receive(1, "a"), receive(2, "a"), receive(3, "b")]),
        ["3: P1 receives a twice and b."]
    );
}

#[test]
fn verbs_agree_with_their_subject() {
    let texts = ["retry", "stay", "fetch", "now be", "cannot"]
        .map(|verb| Clause::new(0, "P", verb, "").text());
    assert_eq!(
        texts.join(" "),
        "P retries. P stays. P fetches. P now is. P cannot."
    );
}

#[test]
fn a_text_that_a_narrator_has_extended_is_told_whole() {
    let mut wording = Wording::of("", vec![Clause::new(1, "P1", "send", "a")]);
    wording.text += " It arrives.";
    assert_eq!(
        wording.into_clauses(5),
        [Clause::sentence(5, "P1 sends a. It arrives.")]
    );
}
