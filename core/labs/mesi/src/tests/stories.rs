//! Stories say what the trace says.

use super::{parse, play, trace_lines};
use crate::LAB;
use crate::spec::SPEC;
use lightcone_engine::explore::random_scenario;
use lightcone_engine::{Run, run};
use lightcone_test_support::stories::{checked_story, story_text};
use lightcone_test_support::{assert_golden, json_string, scaled_cases};

#[test]
fn small_runs_are_told_exactly() {
    let stories = [
        "eviction",
        "two-upgrades",
        "dirty-crash",
        "owner-crash",
        "lost-message",
    ]
    .map(|id| {
        story_text(&play(
            &SPEC.scenario(id).expect("the scenario is built in").json(),
        ))
    });
    assert_golden(env!("CARGO_MANIFEST_DIR"), "stories", &stories.join("\n"));
}

#[test]
fn an_overtaken_read_is_told_after_the_write_that_it_sees() {
    let story = checked_story(&play(
        r#"{"format":"lightcone/1","lab":"mesi","network":{"delay_ms":2},"acts":[
        {"at_ms":0,"act":{"link":{"from":"C1","to":"bus","delay_ms":50}}},
        {"at_ms":1,"act":{"request":{"node":"C1","op":"read","args":{"key":"x"}}}},
        {"at_ms":2,"act":{"request":{"node":"C2","op":"write","args":{"key":"x","value":7}}}}]}"#,
    ));
    let openings: Vec<_> = story.steps[1..]
        .iter()
        .filter_map(|step| step.text.split([',', ':']).next())
        .collect();
    assert_eq!(
        openings,
        [
            "C1 starts to read x",
            "C2 writes x = 7",
            "C1's read of x = 7 completes"
        ]
    );
}

fn check_against_trace(run: &Run) {
    let story = checked_story(run);
    for (id, line) in (0..).zip(trace_lines(run)) {
        let (data, text) = (&line["data"], |key: &str| json_string(&line["data"][key]));
        let expected = match line["kind"].as_str() {
            Some("reply") if data["hit"].is_boolean() => {
                vec![
                    text("key"),
                    if data["hit"] == true {
                        ": a hit."
                    } else {
                        ": a miss."
                    }
                    .into(),
                ]
            }
            Some("state") if data["why"] == "crash" => vec!["loses".into()],
            Some("state") if data["why"] == "evict" => {
                vec![format!("evicts {} ({}→I)", text("line"), text("from"))]
            }
            Some("state")
                if data["why"].is_string()
                    && data["why"] != "start"
                    && data["from"] != data["to"] =>
            {
                vec![
                    json_string(&line["node"]),
                    text("line"),
                    format!("{}→{}", text("from"), text("to")),
                ]
            }
            Some("state") if data["bus"] == "BusRd" || data["bus"] == "BusRdX" => {
                let source = data["from"].as_str().unwrap_or("memory");
                vec![
                    text("by"),
                    text("bus"),
                    format!("{} from {source}", text("line")),
                ]
            }
            _ => continue,
        };
        let step = &story.steps[story
            .step_of(id)
            .unwrap_or_else(|| panic!("{line} has no step"))];
        let is_told = |part: &String| step.text.contains(part) || part.starts_with("0x");
        assert!(
            step.is_folded || expected.iter().all(is_told),
            "{line} is not in {:?}",
            step.text
        );
    }
}

#[test]
fn every_result_and_change_of_state_is_told_in_its_step() {
    // The built-in scenarios cover the variants and the switches.
    for (seed, builtin) in (0..scaled_cases(120)).zip(SPEC.scenarios.iter().cycle().step_by(7)) {
        let setup = parse(&builtin.json()).expect("the scenario is valid").setup;
        check_against_trace(&run(random_scenario(&LAB, &setup, seed)));
    }
}
