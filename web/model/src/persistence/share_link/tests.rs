use super::{Link, LinkTarget, lab_id_in_json, percent_encode};
use crate::session::Session;
use lightcone_diagram::lay_out;
use lightcone_labs::{self as labs, BUILT_IN};
use proptest::prelude::*;

const JSON: &str = r#"{"format":"lightcone/1","lab":"mesi","title":"Größe & “mehr”","acts":[]}"#;

fn sample_link() -> String {
    write_fragment(
        "mesi",
        JSON,
        &[("t", "175000".into()), ("q", "kind:send \"m1\"".into())],
    )
}

#[test]
fn a_link_round_trips() {
    let parsed = Link::parse(BUILT_IN, &sample_link());
    assert_eq!(
        (parsed.target, parsed.warning),
        (LinkTarget::Run(JSON.into()), None)
    );
    let parsed = Link::parse(BUILT_IN, &sample_link());
    assert_eq!(parsed.value("t").as_deref(), Some("175000"));
    assert_eq!(parsed.value("q").as_deref(), Some("kind:send \"m1\""));
    assert_eq!(parsed.value("nope"), None);
}

#[test]
fn a_damaged_link_gives_a_warning_and_the_rest_is_parsed() {
    let intact = sample_link();
    let parse_with_warning = |text: &str| {
        let link = Link::parse(BUILT_IN, text);
        (
            matches!(link.target, LinkTarget::Run(_)),
            link.warning.unwrap_or_default(),
        )
    };
    assert_eq!(
        parse_with_warning(&intact[..intact.len() - 1]),
        (true, "Its last characters are missing.".into())
    );
    assert_eq!(
        parse_with_warning(&intact[..intact.len() - 12]),
        (true, "It is incomplete: the end is missing.".into())
    );
    assert_eq!(
        parse_with_warning(&format!("{intact}http://x/#{intact}")).1,
        "Extra text at the end was ignored."
    );
    let changed = intact.replace("t=175000", "t=17500");
    assert_eq!(
        parse_with_warning(&changed),
        (true, "Part of it has been changed or is missing.".into())
    );
    let newer = parse_with_warning(&intact.replace("v=2", "v=3"));
    assert_eq!(
        newer,
        (
            true,
            "It was made by a newer Lightcone (link version 3; this page reads version 2).".into()
        )
    );
    // Truncated inside the scenario: the lab is still readable.
    let cut = Link::parse(BUILT_IN, &intact[..60]);
    assert_eq!(
        cut.target,
        LinkTarget::Invalid(
            Some("mesi".into()),
            "It is incomplete: the end is missing.".into()
        )
    );
}

#[test]
fn names_and_links_of_the_first_version_are_read() {
    let target = |text: &str| Link::parse(BUILT_IN, text).target;
    assert_eq!(target("lab=mesi"), LinkTarget::Builtin("mesi".into(), None));
    assert_eq!(
        target("lab=nope&scenario=x&p=1"),
        LinkTarget::Builtin("nope".into(), Some("x".into()))
    );
    assert_eq!(target("guide=mesi.2"), LinkTarget::Guide("mesi.2".into()));
    assert_eq!(
        target(&format!("s={}&t=5", percent_encode(JSON))),
        LinkTarget::Run(JSON.into())
    );
    for invalid in [
        "",
        "section-3",
        "s=stored",
        "s=%C3",
        "v=",
        "v=2",
        "v=x&z=",
        "&&=",
        "=",
        "z=%%",
    ] {
        let LinkTarget::Invalid(None, what) = target(invalid) else {
            panic!("{invalid}")
        };
        assert!(what.ends_with('.') && !what.contains('\n'), "{what}");
    }
    let LinkTarget::Invalid(None, what) = target(&"x".repeat(2_000_000)) else {
        panic!("it was read")
    };
    assert_eq!(what, "It has 2000000 characters, but the limit is 64000.");
}

#[test]
fn the_lab_of_a_truncated_scenario_is_found() {
    assert_eq!(
        lab_id_in_json(r#"{"format":"lightcone/1", "lab" : "mesi","ti"#),
        Some("mesi")
    );
    assert_eq!(lab_id_in_json(r#"{"lab":"me"#), None);
}

#[test]
fn every_built_in_scenario_round_trips_through_a_link() {
    for lab in labs::LABS {
        for builtin in lab.spec().scenarios {
            let scenario = labs::parse(&builtin.json())
                .expect("a scenario")
                .to_json_line();
            let link = write_fragment(lab.spec().id, &scenario, &[("t", "1".into())]);
            assert_eq!(
                Link::parse(BUILT_IN, &link).target,
                LinkTarget::Run(scenario.clone()),
                "{}",
                builtin.id
            );
            assert!(
                link.len() < super::WRITTEN_CHARS_MAX,
                "{}: {} characters",
                builtin.id,
                link.len()
            );
        }
    }
}

/// The link that the page would write.
fn link_to(s: &Session) -> String {
    let mut extra_fields = vec![("t", (s.player.playback.now_us()).to_string())];
    let pairs = s.link_fields();
    extra_fields.extend(
        pairs
            .iter()
            .map(|(key, value)| (key.as_str(), value.clone())),
    );
    write_fragment(
        s.lab().spec().id,
        &s.document.scenario().to_json_line(),
        &extra_fields,
    )
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_link_to_every_built_in_scenario_opens_the_same_run_and_the_same_picture() {
    for lab in labs::LABS {
        for builtin in lab.spec().scenarios {
            let mut s = Session::new(BUILT_IN, labs::parse(&builtin.json()).expect("a scenario"));
            s.player.playback.pause();
            let at_us = s.document.scenario().until_us as f64 * 0.7;
            s.viewer().seek_time(at_us);
            // The whole run at phone width.
            s.viewer().set_diagram_length(380.0);
            s.viewer().fit();
            let link = Link::parse(BUILT_IN, &link_to(&s));
            let LinkTarget::Run(json) = &link.target else {
                panic!("{}: {link:?}", builtin.id)
            };
            let (mut opened, warning) = Session::from_link(
                BUILT_IN,
                labs::parse(json).expect("the same scenario"),
                &link,
            );
            opened.viewer().set_diagram_length(380.0);
            assert_eq!(
                (warning, opened.run().hash()),
                (None, s.run().hash()),
                "{}",
                builtin.id
            );
            let picture = |s: &Session| {
                lay_out(
                    s.run(),
                    s.index(),
                    &s.diagram_view(1_200.0, 500.0),
                    s.frame(),
                )
            };
            assert!(
                picture(&opened) == picture(&s),
                "{}: another picture",
                builtin.id
            );
        }
    }
}

#[test]
fn a_link_leads_to_a_moment_hours_after_the_beginning() {
    let late = r#"{"format":"lightcone/1","lab":"vector-clocks","until_ms":5000100,
        "acts":[{"at_ms":5000000,"act":{"crash":{"node":"P1"}}}]}"#;
    let link = Link::parse(
        BUILT_IN,
        &write_fragment("vector-clocks", late, &[("t", "5000000000".into())]),
    );
    let (s, warning) = Session::from_link(BUILT_IN, labs::parse(late).expect("a scenario"), &link);
    assert_eq!(
        (
            s.player.playback.view_us(),
            s.player.playback.is_playing(),
            warning
        ),
        (5e9, false, None)
    );
}

#[test]
fn links_of_every_version_are_still_read() {
    for (name, text, lab) in [
        (
            "version 1",
            include_str!("../../../tests/fixtures/links/v1.txt"),
            "raft-lock",
        ),
        (
            "version 2",
            include_str!("../../../tests/fixtures/links/v2.txt"),
            "raft-lock",
        ),
    ] {
        let link = Link::parse(BUILT_IN, text.trim());
        let LinkTarget::Run(json) = &link.target else {
            panic!("{name}: {:?}", link.target)
        };
        let scenario = labs::parse(json).expect(name);
        assert_eq!(scenario.lab.spec().id, lab);
        assert_eq!(
            (link.warning.as_deref(), link.value("t").as_deref()),
            (None, Some("638000")),
            "{name}"
        );
    }
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_damaged_link_never_panics_and_is_always_detected(
        at in any::<prop::sample::Index>(), what in 0u8..4, letter in "[ -~é]", upto in any::<prop::sample::Index>(),
    ) {
        let intact = sample_link();
        let mut letters: Vec<char> = intact.chars().collect();
        let at = at.index(letters.len());
        match what {
            0 => letters[at] = letter.chars().next().unwrap_or('x'),
            1 => {
                letters.remove(at);
            }
            2 => letters.insert(at, letter.chars().next().unwrap_or('x')),
            _ => letters.truncate(upto.index(letters.len())),
        }
        let text: String = letters.into_iter().collect();
        let parsed = Link::parse(BUILT_IN, &text);
        // The replacement may equal the original character.
        if text != intact && text.starts_with("v=2&") {
            let opens_run = matches!(parsed.target, LinkTarget::Run(_) | LinkTarget::Builtin(..));
            let silent = opens_run && parsed.warning.is_none();
            prop_assert!(!silent, "{text}");
        }
    }

    #[test]
    fn any_text_is_read(text in "\\PC{0,200}") {
        let _ = Link::parse(BUILT_IN, &text);
    }

    #[test]
    fn arbitrary_view_settings_in_a_link_never_panic(
        fields in prop::collection::vec(("[a-z]|moment", "\\PC{0,12}|-?[0-9]{1,20}(,-?[0-9]{1,20})?"), 0..6),
    ) {
        let extra_fields: Vec<(&str, String)> =
            fields.iter().map(|(key, value)| (key.as_str(), value.clone())).collect();
        let link = Link::parse(BUILT_IN, &write_fragment("vector-clocks", "{}", &extra_fields));
        let scenario = labs::parse(&labs::LABS[0].spec().scenarios[0].json()).expect("a scenario");
        let (s, _) = Session::from_link(BUILT_IN, scenario, &link);
        let _ = lay_out(s.run(), s.index(), &s.diagram_view(800.0, 300.0), s.frame());
    }
}

/// Also writes scenarios that no page would.
fn write_fragment(lab: &str, json: &str, fields: &[(&str, String)]) -> String {
    super::write_fragment(lab, &lightcone_scenario::Shared::script(json), fields)
}
