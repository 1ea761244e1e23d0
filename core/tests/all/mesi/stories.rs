//! Stories say what the trace says.

use crate::common::assert_told_in_order;
use lightcone_core::labs::parse;
use lightcone_core::protocol::Lab;
use lightcone_engine::explore::random_scenario;
use lightcone_engine::{Run, run};
use lightcone_labs::mesi::LAB;
use lightcone_test_support::stories::{
    checked_story, overlapping_runs, story_text, with_single_requests,
};
use lightcone_test_support::{assert_golden, json_string, lab_folder, valid_scenario};
use serde_json::Value;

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
        let builtin = LAB.spec().scenario(id).expect("the scenario is built in");
        story_text(&run(valid_scenario(parse, &builtin.json())))
    });
    assert_golden(&lab_folder("mesi"), "stories", &stories.join("\n"));
}

#[test]
fn an_upgrade_is_requested_before_it_loses_the_race() {
    assert_told_in_order(
        "lab mesi\nC1 read x\nC2 read x\nC1 write x 1 & C2 write x 2",
        &[
            "C2 wants to write x = 2. C2 issues a BusUpgr.",
            "C2's BusUpgr becomes a BusRdX.",
            "C1 writes x = 1 (a hit).",
            "C2 writes x = 2 (a miss).",
        ],
    );
}

#[test]
fn reports_and_switches_have_words() {
    assert_told_in_order(
        "lab mesi\nbreak no-flush\nC1 write x 1\nC1 status\nC1 metrics\nC2 read x",
        &[
            "C1 reports that it holds x in M.",
            "C1 reports no hits and one miss.",
            "C1 withholds its modified data (broken on purpose).",
        ],
    );
}

/// What the clauses of a record must contain. `None` if it needs no clause.
fn expected_words(line: &Value) -> Option<Vec<String>> {
    let data = &line["data"];
    let node = json_string(&line["node"]);
    let text = |key: &str| json_string(&data[key]);
    Some(match line["kind"].as_str()? {
        "reply" => {
            let result = if data["hit"].as_bool()? {
                "hit"
            } else {
                "miss"
            };
            let value = data["value"].as_u64().map(|value| format!(" = {value}"));
            vec![
                format!("{node} {}s", text("access")),
                text("key"),
                format!("{} (a {result})", value.unwrap_or_default()),
            ]
        }
        "state" if data["bus"] == "BusRd" || data["bus"] == "BusRdX" => {
            let source = data["from"].as_str().unwrap_or("Memory");
            vec![format!("{source} supplies "), text("line")]
        }
        "state" => match data["why"].as_str()? {
            "start" | "crash" => return None,
            _ if data["from"] == data["to"] => vec![node + " takes the new value of", text("line")],
            _ => vec![node, text("line"), text("from") + "→" + &text("to")],
        },
        _ => return None,
    })
}

/// Returns the number of records that it has compared with their clauses.
fn check_against_trace(run: &Run) -> usize {
    let story = checked_story(run);
    let is_complete = story.steps.iter().all(|step| !step.is_folded);
    let mut count = 0;
    for step in story.steps.iter().filter(|step| !step.is_folded) {
        for id in step.first..=step.end {
            let line: Value = serde_json::from_str(&run.json_line(id)).expect("a line is JSON");
            let cited = step.clauses.iter().filter(|clause| clause.record == id);
            let told: String = cited.map(|clause| clause.text()).collect();
            if let Some(words) = expected_words(&line)
                && (is_complete || !told.is_empty())
            {
                assert!(
                    words.iter().all(|part| told.contains(part)),
                    "{line}: {told:?}"
                );
                count += 1;
            }
        }
    }
    count
}

#[test]
fn every_result_and_change_of_state_is_told_at_its_record() {
    let lines = [
        "C1 read x",
        "C2 read x",
        "C1 write x #",
        "C2 write x #",
        "C1 write y #",
        "C2 read y",
        "C1 read z",
    ];
    // The built-in scenarios cover the variants. Those with addresses need other keys.
    let texts = LAB.spec().scenarios.iter().map(|builtin| builtin.json());
    let texts: Vec<_> = texts.filter(|text| !text.contains("0x")).collect();
    let runs = overlapping_runs(|seed| {
        let setup = valid_scenario(parse, &texts[seed as usize % texts.len()]).setup;
        with_single_requests(random_scenario(&LAB, &setup, seed), &lines)
    });
    let counts = Vec::from_iter(runs.map(|run| check_against_trace(&run)));
    assert!(
        counts.iter().sum::<usize>() > 5 * counts.len(),
        "{counts:?}"
    );
}
