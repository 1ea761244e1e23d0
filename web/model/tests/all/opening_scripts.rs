//! Scripts in files, on the clipboard and in links.

use crate::tab::Tab;
use lightcone_labs::BUILT_IN;
use lightcone_model::persistence::share_link::{Link, percent_encode};

const SCRIPT: &str = "# a -- b ]]> <c> &amp; “d”\nÅsa: a send m\nBo: b recv m\n";

#[test]
fn the_text_is_the_same_however_it_is_opened() {
    let mut pasted = Tab::open("");
    let mut picked = Tab::open("");
    pasted.paste(SCRIPT);
    picked.open_file("homework.md", SCRIPT);
    picked.go_to_end();
    picked.reload();
    let shared = Tab::open(&picked.share());
    let [long, short] =
        ["script", "s"].map(|key| Tab::open(&format!("#{key}={}", percent_encode(SCRIPT))));
    for tab in [pasted, picked, shared, long, short] {
        assert_eq!(tab.scenario()["script"], SCRIPT);
    }
}

#[test]
fn errors_and_notes_are_shown() {
    let mut tab = Tab::open("");
    tab.open_file("a.lightcone", "P1 local\nP1 sned P2\n");
    assert!(
        tab.notice().contains("line 2, column 4"),
        "{}",
        tab.notice()
    );
    tab.paste("sequenceDiagram\nA->>B: hi\nNote over A: waits");
    assert!(tab.notice().contains("note"), "{}", tab.notice());
    assert!(
        Tab::open("#script=P1%20sned")
            .notice()
            .contains("line 1, column 4")
    );
    assert!(
        Tab::open("#script=P1%20local%20&%20P2%20local")
            .notice()
            .contains("%26")
    );
}

#[test]
fn a_link_to_a_gallery_script_waits_for_the_interpreter() {
    assert!(Link::parse(BUILT_IN, "script=lab%20program/paxos").has_program(BUILT_IN));
    assert!(!Link::parse(BUILT_IN, "script=lab%20mesi").has_program(BUILT_IN));
    assert_eq!(
        Tab::open("#script=lab%20program/paxos").scenario()["lab"],
        "program"
    );
}

#[test]
fn a_link_gets_the_corrected_settings_only_with_an_edition() {
    let script = percent_encode("lab total-order\nP1 multicast \"deposit 100\"");
    for (edition, counts) in [("", false), ("&edition=2", true)] {
        let tab = Tab::open(&format!("#script={script}{edition}"));
        assert_eq!(tab.scenario()["setup"]["text_amounts"], counts);
    }
}
