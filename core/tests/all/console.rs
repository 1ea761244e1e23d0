//! Fuzzes the console parser: no line causes a panic, and every accepted line is an act that a
//! scenario can store.

use crate::common::scaled_cases;
use lightcone_core::labs::LABS;
use lightcone_core::scenario::Scenario;
use lightcone_scenario::console::COMMANDS;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

fn check_line(lab: usize, line: &str, cursor: usize) -> bool {
    let scenario = Scenario::empty(LABS[lab % LABS.len()]);
    for completion in scenario.complete_line(line, cursor) {
        assert!(
            !completion.text.is_empty()
                && line.is_char_boundary(completion.from)
                && completion.from <= cursor.min(line.len())
        );
    }
    match scenario.read_line(line) {
        Ok(action) => {
            let json = action.json(&scenario.names());
            assert_eq!(
                scenario.read_action(&json).as_ref(),
                Ok(&action),
                "{line}: {json}"
            );
            true
        }
        Err(e) => {
            assert!(
                e.path.starts_with("column ") && !e.what.is_empty() && !e.what.contains('\n'),
                "{line}: {e}"
            );
            false
        }
    }
}

/// Words from valid commands, mixed with awkward ones.
fn word_strategy() -> impl Strategy<Value = String> {
    let mut known: Vec<String> = COMMANDS
        .iter()
        .flat_map(|v| v.usage.split(' ').map(String::from))
        .collect();
    for lab in LABS {
        let spec = lab.spec();
        known.extend(Scenario::empty(*lab).names());
        known.extend(spec.timers.iter().map(|t| t.name.to_string()));
        known.extend(
            spec.http
                .iter()
                .flat_map(|f| [f.method.to_string(), f.path.to_string()]),
        );
        for operation in spec.operations {
            known.push(operation.name.into());
            known.extend(
                operation
                    .args
                    .iter()
                    .map(|p| format!("{}={}", p.name, p.default.unwrap_or("P2"))),
            );
            known.extend(
                operation
                    .args
                    .iter()
                    .filter_map(|p| p.default.map(String::from)),
            );
        }
    }
    let odd = "[\"{}\\[\\]=|%?&/.,:a-z0-9üש ]{0,6}";
    prop_oneof![8 => prop::sample::select(known), 1 => odd, 1 => any::<u32>().prop_map(|n| n.to_string())]
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::with_cases(scaled_cases(20_000) as u32) })]

    #[test]
    fn arbitrary_text_does_not_panic(lab in 0usize..8, line in ".{0,60}", cursor in 0usize..70) {
        check_line(lab, &line, cursor);
    }

    #[test]
    fn lines_of_known_words_do_not_panic(lab in 0usize..8, words in prop::collection::vec(word_strategy(), 0..7), cursor in 0usize..90) {
        check_line(lab, &words.join(" "), cursor);
    }
}

/// Uses words that form valid lines more often, and checks that enough lines are accepted.
#[test]
fn enough_generated_lines_are_accepted() {
    use proptest::strategy::ValueTree;
    use proptest::test_runner::TestRunner;
    let mut runner = TestRunner::deterministic();
    let words = prop::collection::vec(word_strategy(), 0..3);
    let mut accepted = 0;
    for case in 0..2_000 {
        let tail = words
            .new_tree(&mut runner)
            .expect("words")
            .current()
            .join(" ");
        let scenario = Scenario::empty(LABS[case % LABS.len()]);
        let names = scenario.names();
        let operations = LABS[case % LABS.len()].spec().operations;
        let node = &names[case % names.len()];
        let operation = operations[case / 7 % operations.len()].name;
        accepted += usize::from(check_line(
            case % LABS.len(),
            &format!("{node} {operation} {tail}"),
            3,
        ));
    }
    assert!(accepted > 200, "{accepted} of 2000 lines were understood");
}
