use super::*;
use lightcone_engine::explore::random_scenario;
use lightcone_labs::LABS;
use lightcone_scenario::Scenario;
use lightcone_script::{MessageFate, message_command, print};
use lightcone_spec::Setup;
use lightcone_test_support::stories::checked_story;
use lightcone_test_support::{sampled_cases, scaled_cases};
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::RngSeed;

/// Enough for the actions of nearly every scenario.
const RECORDS_MAX: u32 = 3_000;
const WORDS: &str = "P1 P2 P4 A A: B: P1: send recv lose local multicast to from as hold continue wait until at after 5 5: 0 & , ; | \" “ ” { ] = # > -> ->> <- -x \
    : s1 r1 é 名 names set event title crash restart partition delay timeout leader settle nodes= to= sequenceDiagram note end participant \n \n \n \r ```";

fn assert_round_trip(scenario: &Scenario) {
    let hash = |scenario: &Scenario| {
        let mut run = Run::new(scenario.clone());
        run.seek_time(scenario.until_us, RECORDS_MAX);
        (
            run.hash(),
            scenario.until_us,
            scenario.acts.len(),
            scenario.display_names(),
            scenario.event_names(),
            scenario.sentences(),
        )
    };
    let text = print(BUILT_IN, scenario);
    let again = compiled(&text).scenario;
    assert_eq!(hash(&again), hash(scenario), "{text}");
    assert_eq!(lightcone_labs::parse(&again.to_json()).as_ref(), Ok(&again));
}

fn examples() -> Vec<&'static str> {
    LABS.iter()
        .flat_map(|lab| lab.script_profile().examples)
        .map(|example| example.text)
        .collect()
}

fn config(full_count: u64) -> ProptestConfig {
    ProptestConfig {
        failure_persistence: None,
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::with_cases(scaled_cases(full_count) as u32)
    }
}

#[test]
fn any_run_prints_as_a_script_with_the_same_hash() {
    for lab in LABS {
        sampled_cases(lab.spec().scenarios)
            .iter()
            .for_each(|builtin| {
                assert_round_trip(&lightcone_labs::parse(&builtin.json()).unwrap())
            });
        (0..scaled_cases(40))
            .for_each(|seed| assert_round_trip(&random_scenario(*lab, &Setup::default(), seed)));
    }
    examples()
        .iter()
        .for_each(|text| assert_round_trip(&compiled(text).scenario));
}

proptest! {
    #![proptest_config(config(40_000))]

    #[test]
    #[ignore = "long: cargo xtask test runs it"]
    fn any_text_gives_a_run_that_prints_or_an_error_at_a_line(
        start in select(vec!["", "P1 send P2 a\nP2 recv a\n", "A: a send m\nB: recv m\n", "p0: s1\np1: r1\n", "A -> B: x\n", "at 5: P1 local\nwait 5\n"]),
        edits in prop::collection::vec((any::<Index>(), select(WORDS.split(' ').collect::<Vec<_>>()), select(vec![" ", " ", "\n", ""])), 1..5),
        caret in any::<Index>(),
    ) {
        let mut parts: Vec<String> = start.split_inclusive([' ', '\n']).map(String::from).collect();
        edits.iter().for_each(|(at, word, gap)| parts.insert(at.index(parts.len() + 1), format!("{word}{gap}")));
        let text = parts.concat();
        let caret = text.floor_char_boundary(caret.index(text.len() + 1));
        prop_assert!(lightcone_script::complete(BUILT_IN, &text, caret, None).iter().all(|item| text.get(item.from..caret).is_some()));
        lightcone_script::is_script(BUILT_IN, &text);
        match compile(&text, None) {
            Ok(script) => assert_round_trip(&script.scenario),
            Err(error) => prop_assert!((1..=text.split(['\n', '\r']).count()).contains(&error.line) && error.column > 0),
        }
    }
}

proptest! {
    #![proptest_config(config(300))]

    #[test]
    fn the_line_for_a_held_message_picks_that_message(example in select(examples()), choices in prop::collection::vec(any::<(Index, u8)>(), 12)) {
        let scenario = compiled(example).scenario;
        let mut text = format!("lab {}\nhold\n", scenario.lab.spec().id);
        let requests = scenario.acts.iter().filter(|planned| planned.act.kind() == "request");
        text.extend(requests.map(|planned| scenario.write_line(&planned.act) + "\n"));
        for (choice, kind) in choices {
            let before = run(&text);
            let node = choice.index(before.names().len());
            let mut waiting: Vec<_> = (0..before.names().len()).flat_map(|to| before.in_transit_to(to as u16)).collect();
            waiting.retain(|message| before.obstacle_for(*message).is_none());
            if kind < 50 && !before.running_timers(node as u16).is_empty() {
                text += &format!("timeout {}\n", before.names()[node]);
            } else if !waiting.is_empty() {
                let (fate, record_kind) = if kind > 220 { (MessageFate::Lose, RecordKind::Drop) } else { (MessageFate::Receive, RecordKind::Receive) };
                text += &(message_command(&before, *choice.get(&waiting), fate) + "\n");
                let record = *run(&text).trace().record(before.trace().len());
                prop_assert_eq!((record.kind, record.message), (record_kind, choice.get(&waiting).id), "{}", text);
            }
        }
        for run in [run(&text), run(&format!("{text}continue"))] {
            checked_story(&run);
            prop_assert!(!run.is_violated(), "{}", text);
            assert_round_trip(run.scenario());
        }
    }
}

#[test]
fn a_process_may_be_named_like_a_command() {
    let scenario = compiled("names until\nuntil local\nuntil 200").scenario;
    assert_eq!((scenario.acts.len(), scenario.until_us), (1, 200_000));
    assert_round_trip(&scenario);
}
