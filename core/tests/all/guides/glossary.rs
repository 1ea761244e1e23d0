use lightcone_guides::glossary::*;

fn glossary_of(terms: &[(&str, &[&str], &[&str])]) -> Glossary {
    let texts = |texts: &[&str]| texts.iter().map(ToString::to_string).collect::<Vec<_>>();
    let entry = |(term, aliases, labs): &(&str, &[&str], &[&str])| GlossaryEntry {
        term: (*term).into(),
        also: texts(aliases),
        labs: texts(labs),
        text: "It is so.".into(),
        group: "G".into(),
    };
    Glossary {
        entries: terms.iter().map(entry).collect(),
    }
}

/// Each match as (matched text, term).
fn matched_terms<'a>(glossary: &'a Glossary, text: &'a str, lab: &str) -> Vec<(&'a str, &'a str)> {
    let found = glossary.find(text, lab);
    found
        .into_iter()
        .map(|(range, i)| (&text[range], glossary.entries[i].term.as_str()))
        .collect()
}

#[test]
fn a_term_is_found_in_a_label() {
    let glossary = glossary_of(&[
        ("AppendEntries", &["append"], &[]),
        ("term", &[], &[]),
        ("log index", &["prev"], &[]),
    ]);
    assert_eq!(
        matched_terms(&glossary, "AppendEntries term 2 prev 3", "raft-lock"),
        [
            ("AppendEntries", "AppendEntries"),
            ("term", "term"),
            ("prev", "log index")
        ]
    );
    assert_eq!(
        matched_terms(&glossary, "append 3 term 2", "raft-lock")[0],
        ("append", "AppendEntries")
    );
    assert_eq!(matched_terms(&glossary, "", "raft-lock"), []);
}

#[test]
fn a_term_matches_only_whole_words() {
    let glossary = glossary_of(&[("term", &[], &[]), ("log", &[], &[])]);
    for text in [
        "determined",
        "termite",
        "term_2",
        "_log",
        "blog",
        "log2",
        "llog",
    ] {
        assert_eq!(matched_terms(&glossary, text, ""), [], "{text}");
    }
    for text in [
        "term.",
        "(term)",
        "a term",
        "term-monotonic",
        "“term”",
        "term→",
        "P1's term",
        "äh term, oh",
    ] {
        assert_eq!(
            matched_terms(&glossary, text, ""),
            [("term", "term")],
            "{text}"
        );
    }
}

#[test]
fn the_longest_spelling_wins_and_matches_do_not_overlap() {
    let glossary = glossary_of(&[
        ("lock", &[], &[]),
        ("lock table", &[], &[]),
        ("table of nodes", &[], &[]),
    ]);
    assert_eq!(
        matched_terms(&glossary, "lock table of nodes", ""),
        [("lock table", "lock table")]
    );
    assert_eq!(matched_terms(&glossary, "lock tab", ""), [("lock", "lock")]);
}

#[test]
fn single_letters_and_acronyms_count_only_as_they_are_written() {
    let glossary = glossary_of(&[
        ("S", &[], &[]),
        ("M", &[], &[]),
        ("DIFF", &[], &[]),
        ("matchIndex", &[], &[]),
    ]);
    assert_eq!(
        matched_terms(&glossary, "x M→S", "mesi"),
        [("M", "M"), ("S", "S")]
    );
    for text in [
        "s",
        "m",
        "C1's",
        "diff",
        "Diff",
        "DIFFs",
        "MatchIndex",
        "matchindex",
        "Ms",
    ] {
        assert_eq!(matched_terms(&glossary, text, ""), [], "{text}");
    }
    assert_eq!(matched_terms(&glossary, "had M, flushed", ""), [("M", "M")]);
    assert!(
        needs_exact_match("zNode")
            && needs_exact_match("S")
            && !needs_exact_match("Lease")
            && !needs_exact_match("zxid")
            && !needs_exact_match("→ x")
    );
}

#[test]
fn other_terms_may_begin_a_sentence_and_have_an_s() {
    let glossary = glossary_of(&[
        ("lease", &[], &[]),
        ("Lamport clock", &[], &[]),
        ("zxid", &[], &[]),
    ]);
    assert_eq!(
        matched_terms(&glossary, "Leases end", ""),
        [("Leases", "lease")]
    );
    assert_eq!(
        matched_terms(&glossary, "lamport clocks", ""),
        [("lamport clocks", "Lamport clock")]
    );
    assert_eq!(matched_terms(&glossary, "Zxid", ""), [("Zxid", "zxid")]);
    for text in ["LEASE", "leASE", "leasess", "leased", "Lamport Clock"] {
        assert_eq!(matched_terms(&glossary, text, ""), [], "{text}");
    }
}

#[test]
fn signs_need_no_space_around_them() {
    let glossary = glossary_of(&[("→", &[], &[]), ("concurrent", &["∥"], &[])]);
    assert_eq!(
        matched_terms(&glossary, "a→b, a ∥ b", ""),
        [("→", "→"), ("∥", "concurrent")]
    );
    assert_eq!(matched_terms(&glossary, "→s", ""), [("→", "→")]);
}

#[test]
fn definitions_depend_on_the_lab() {
    let glossary = glossary_of(&[
        ("epoch", &[], &["zk-lock"]),
        ("vote", &[], &["raft-lock"]),
        ("vote", &[], &["zk-lock"]),
    ]);
    assert_eq!(glossary.find("vote, epoch", "raft-lock"), [(0..4, 1)]);
    assert_eq!(
        glossary.find("vote, epoch", "zk-lock"),
        [(0..4, 2), (6..11, 0)]
    );
    assert_eq!(glossary.find("vote, epoch", "mesi"), []);
    assert_eq!(
        glossary.lookup("Votes", "zk-lock"),
        Some(&glossary.entries[2])
    );
    assert_eq!(glossary.lookup("vote, epoch", "zk-lock"), None);
}

#[test]
fn invalid_json_is_refused_with_its_path() {
    let json = r#"[{"term":"ack","also":["acks"],"labs":[],"text":"It is so.","group":"G"}]"#;
    let glossary = Glossary::parse(json).expect("a glossary");
    assert_eq!(
        glossary.entries[0].spellings().collect::<Vec<_>>(),
        ["ack", "acks"]
    );
    assert!(glossary.entries[0].applies_to("mesi"));
    for (json, path) in [
        ("{}", "$"),
        ("[7]", "$[0]"),
        (r#"[{"term":"ack"}]"#, "$[0]"),
        (
            r#"[{"term":"ack","also":[7],"labs":[],"text":"","group":""}]"#,
            "$[0].also[0]",
        ),
        (
            r#"[{"term":"ack","also":[],"labs":[],"text":"","group":"","more":1}]"#,
            "$[0]",
        ),
    ] {
        assert!(
            Glossary::parse(json)
                .expect_err(json)
                .path
                .starts_with(path),
            "{json}"
        );
    }
}
