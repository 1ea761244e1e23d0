//! Stories say what the trace says.

use super::{parse, play, trace_lines};
use crate::LAB;
use crate::spec::SPEC;
use lightcone_engine::explore::random_scenario;
use lightcone_engine::{Run, run};
use lightcone_protocol::erased::HintedRecord;
use lightcone_test_support::stories::{checked_story, story_text};
use lightcone_test_support::{
    assert_golden, json_string, sampled_cases, scaled_cases, timed_actions_json,
};
use lightcone_trace::frame::Band;
use lightcone_trace::hints::Hint;
use std::collections::BTreeSet;

#[test]
fn small_runs_are_told_exactly() {
    let stories = [
        "counter",
        "holder-crash",
        "leader-crash",
        "sleeper",
        "broken-fencing",
        "herd",
        "data-watch",
    ]
    .map(|id| {
        story_text(&play(
            &SPEC.scenario(id).expect("the scenario is built in").json(),
        ))
    });
    assert_golden(env!("CARGO_MANIFEST_DIR"), "stories", &stories.join("\n"));
}

fn request(client: &str, operation: &str) -> String {
    format!(r#"{{"request":{{"node":"{client}","op":"{operation}"}}}}"#)
}

fn play_actions(actions: &[(u64, String)], until_ms: u64) -> Run {
    let actions = timed_actions_json(actions);
    play(&format!(
        r#"{{"format":"lightcone/1","lab":"zk-lock","acts":[{actions}],"until_ms":{until_ms}}}"#
    ))
}

#[test]
fn overtaken_and_stranded_clients_are_told_exactly() {
    let race = |loss: f64| {
        [
            (500, format!(r#"{{"network":{{"loss":{loss}}}}}"#)),
            (600, request("c1", "increment")),
            (700, request("c2", "increment")),
        ]
    };
    let queue = |fault: &str| {
        vec![
            (600, request("c1", "lock")),
            (900, request("c2", "lock")),
            (1200, fault.into()),
        ]
    };
    let mut isolated = queue(r#"{"partition":{"groups":[["c1","file"]]}}"#);
    isolated.push((4000, request("c1", "increment")));
    let runs = [
        play_actions(&race(0.0), 1500),
        play_actions(&race(0.2), 4000),
        play_actions(&queue(r#"{"crash":{"node":"c1"}}"#), 1500),
        play_actions(&queue(r#"{"pause":{"node":"c2"}}"#), 4000),
        play_actions(&isolated, 4500),
    ];
    assert_golden(
        env!("CARGO_MANIFEST_DIR"),
        "stories-of-waiters",
        &runs.map(|run| story_text(&run)).join("\n"),
    );
}

#[test]
fn a_band_names_a_leader_only_once_its_epoch_is_established() {
    let run = play_actions(&[], 500);
    let (_, mut source) = run.start_hints().expect("the lab has hints");
    let (mut hints, mut bands) = (Vec::new(), vec![None::<Band>; run.names().len()]);
    for id in 0..run.trace().len() {
        let band = &mut bands[usize::from(run.trace().record(id).node)];
        let change = run
            .trace()
            .bands
            .iter_from(0)
            .find(|change| change.record == id);
        *band = change.map_or(*band, |change| change.band);
        run.collect_hints(
            &mut source,
            HintedRecord {
                id,
                band: *band,
                changes_band: change.is_some(),
            },
            &mut hints,
        );
    }
    let texts = hints.iter().filter_map(|hint| match hint {
        Hint::Band(2, Some(band)) => Some(&band.wordings[0]),
        _ => None,
    });
    let mut texts: Vec<_> = texts.collect();
    texts.dedup();
    assert_eq!(texts, ["Looking", "Syncing", "Leading, epoch 1"]);
}

fn check_against_trace(run: &Run) {
    let (story, mut expired, mut has_leader) = (checked_story(run), BTreeSet::new(), false);
    for (id, line) in (0..)
        .zip(trace_lines(run))
        .filter(|(_, line)| line["kind"] == "state")
    {
        let (node, label) = (json_string(&line["node"]), json_string(&line["label"]));
        let expected = match label.split(' ').collect::<Vec<_>>()[..] {
            ["leads", "epoch", epoch] if std::mem::replace(&mut has_leader, true) => {
                [node, format!("is elected leader for epoch {epoch}")]
            }
            ["granted", ..] => [node, "lock".into()],
            ["session", session, "of", client, "expired"]
                if expired.insert(session.to_string()) =>
            {
                [client.into(), "expires".into()]
            }
            ["accepted:", "write", _, "by", client, ..] => {
                [client.trim_end_matches(',').into(), "writes".into()]
            }
            ["rejected:", ..] => [
                json_string(&line["data"]["client"]),
                "the file refuses".into(),
            ],
            _ => continue,
        };
        let step = &story.steps[story
            .step_of(id)
            .unwrap_or_else(|| panic!("{line} has no step"))];
        let told = if step.is_folded {
            &expected[..1]
        } else {
            &expected
        };
        assert!(
            told.iter().all(|part| step.text.contains(part)),
            "{line} is not in {:?}",
            step.text
        );
    }
}

#[test]
fn every_leader_grant_expiry_and_write_is_told_in_its_step() {
    for builtin in sampled_cases(SPEC.scenarios) {
        check_against_trace(&play(&builtin.json()));
    }
    // The built-in scenarios cover the settings and the switches.
    for (seed, builtin) in (0..scaled_cases(80)).zip(SPEC.scenarios.iter().cycle().step_by(11)) {
        let setup = parse(&builtin.json()).expect("the scenario is valid").setup;
        check_against_trace(&run(random_scenario(&LAB, &setup, seed)));
    }
}
