//! Each reason that the steps, the panes and Why? give holds in the state of the run.

use super::facts::{Place, all_reasons};
use super::state::State;
use super::{NO_BIAS, ScenarioBias, random_scenario_json};
use crate::common::{
    assert_told_in_order, parse_scenario, parsed_trace_lines, sampled_cases, scaled_cases,
};
use lightcone_core::engine::{Run, run};
use lightcone_core::labs::find;
use lightcone_core::trace::frame::Panel;
use lightcone_core::trace::{RecordId, RecordKind};
use lightcone_engine::story::{Story, handler_of};
use lightcone_trace::causality::step_input;
use std::collections::{BTreeMap, BTreeSet};

/// Later records of a random run only repeat its sentences.
const RECORDS_MAX: RecordId = 2_500;
/// The panes are read at this many positions of each run.
const PANE_READINGS: RecordId = 25;

/// A sentence with one of these needs a check.
const REASON_WORDS: [&str; 3] = ["because", ", so ", "cannot win"];
/// The engine words these from the record itself, alike for all labs.
const NETWORK_REASONS: [&str; 2] = [" is lost because ", "The message had to wait because "];

/// The words in the gaps of a pattern, if a sentence has it. A gap at the start is one word.
fn fill_gaps<'a>(pattern: &str, sentence: &'a str) -> Option<Vec<&'a str>> {
    let mut parts = pattern.split("{}");
    let mut gaps = Vec::new();
    let mut rest = match parts.next()? {
        "" => {
            let (before, rest) = sentence.split_once(parts.next()?)?;
            gaps.push(before.rsplit(' ').next()?);
            rest
        }
        start => sentence.split_once(start)?.1,
    };
    for part in parts {
        let (gap, later) = rest.split_once(part)?;
        gaps.push(gap);
        rest = later;
    }
    Some(gaps)
}

fn is_reply(run: &Run, id: RecordId) -> bool {
    let message = run.trace().record(id).message_id();
    message.is_some_and(|message| ["vote", "append reply"].contains(&run.message_kind(message)))
}

/// What the lab says about a run, each text with its record.
fn texts_of(run: &mut Run, end: RecordId) -> Vec<(RecordId, String)> {
    let mut texts = Vec::new();
    for step in Story::of_part(run, 0..end)
        .steps
        .iter()
        .filter(|step| !step.is_folded)
    {
        texts.extend(
            step.clauses
                .iter()
                .map(|clause| (clause.record, clause.text())),
        );
    }
    for id in 0..end {
        let kind = run.trace().record(id).kind;
        // What is said about these is the same in every run.
        if matches!(
            kind,
            RecordKind::Timeout | RecordKind::Drop | RecordKind::Violation
        ) {
            continue;
        }
        texts.extend(run.rule_for_event(id).map(|(text, _)| (id, text)));
        // A refusal repeats the reason of the record that has caused it.
        let explanation = run
            .explain(id)
            .filter(|found| !found.rejection || !is_reply(run, id));
        texts.extend(explanation.map(|found| (id, found.sentence)));
    }
    for reading in 1..=PANE_READINGS {
        let last = *handler_of(run.trace(), (end - 1) * reading / PANE_READINGS).end();
        run.seek(last + 1);
        if run.frame().mid_step {
            continue;
        }
        for panel in run.views() {
            let Panel::Chips {
                rows, conclusion, ..
            } = panel
            else {
                continue;
            };
            let chips = rows.iter().flat_map(|row| row.cells.iter().flatten());
            let answers = chips.filter_map(|chip| run.explain_panel_item(chip.why?));
            texts.extend(answers.map(|answer| (last, answer.sentence)));
            texts.push((last, conclusion));
        }
    }
    texts
}

/// Adds a line to `faults` for each reason that is false or has no check, and the patterns that
/// occur to `seen`.
fn check_run(mut run: Run, seen: &mut BTreeSet<&str>, faults: &mut BTreeMap<String, String>) {
    let lines = parsed_trace_lines(&run);
    let end = run.trace().len().min(RECORDS_MAX);
    let texts = texts_of(&mut run, end);
    let last = *handler_of(run.trace(), end - 1).end() as usize;
    let mut states = vec![State::default()];
    for line in &lines[..=last] {
        let mut state = states[states.len() - 1].clone();
        state.apply(line);
        states.push(state);
    }

    let scenario = run.scenario();
    for (id, sentence) in &texts {
        // An action may come in the middle of a handler.
        let first = step_input(run.trace(), *id).unwrap_or(*id) as usize;
        let last = *handler_of(run.trace(), *id).end() as usize;
        let mut is_checked = false;
        for (pattern, holds) in all_reasons() {
            let Some(gaps) = fill_gaps(pattern, sentence) else {
                continue;
            };
            let place = Place {
                sentence,
                gaps,
                lines: &lines[..=last],
                states: &states,
                line: &lines[*id as usize],
                input: &lines[first],
                before: &states[first],
                after: &states[last + 1],
                scenario,
            };
            is_checked = true;
            seen.insert(pattern);
            if !holds(&place) {
                let report = format!(
                    "{} seed {} {:?} record {id}: {sentence}",
                    scenario.title, scenario.seed, scenario.setup.broken
                );
                faults.entry(format!("false: {pattern}")).or_insert(report);
            }
        }
        let is_reason = REASON_WORDS.iter().any(|word| sentence.contains(word));
        let is_shared = NETWORK_REASONS.iter().any(|word| sentence.contains(word));
        if is_reason && !is_shared && !is_checked {
            faults.insert(format!("unchecked: {sentence}"), scenario.title.clone());
        }
    }
}

#[test]
fn every_reason_holds_with_faults_and_switches() {
    let spec = find("raft-lock").unwrap().spec();
    let mut seen = BTreeSet::new();
    let mut faults = BTreeMap::new();
    for builtin in sampled_cases(spec.scenarios) {
        check_run(run(parse_scenario(&builtin.json())), &mut seen, &mut faults);
    }
    // Random runs have no losses that a step tells alone.
    for start in [
        "hold\ntimeout S1\nS2 lose from S1",
        "timeout S1\nhold\nclient_A acquire a\nS1 lose from client_A",
    ] {
        let script = format!("lab raft-lock\nset servers=3\n{start}");
        check_run(scripted(&script), &mut seen, &mut faults);
    }
    for seed in 0..scaled_cases(200).max(4) {
        // Every other run has a switch.
        let switch = if seed % 2 == 1 {
            spec.switches[seed as usize / 2 % spec.switches.len()].name
        } else {
            ""
        };
        let bias = ScenarioBias { switch, ..NO_BIAS };
        let scenario = parse_scenario(&random_scenario_json(seed, bias));
        check_run(run(scenario), &mut seen, &mut faults);
    }
    assert!(faults.is_empty(), "{faults:#?}");
    if scaled_cases(100) >= 100 {
        let unseen = all_reasons().filter(|(pattern, _)| !seen.contains(pattern));
        assert_eq!(Vec::from_iter(unseen.map(|(pattern, _)| *pattern)), [""; 0]);
    }
}

fn pane_conclusion(run: &Run) -> String {
    let conclusion = |panel| match panel {
        Panel::Chips {
            title, conclusion, ..
        } if title == "Votes and logs" => Some(conclusion),
        _ => None,
    };
    run.views().into_iter().find_map(conclusion).unwrap()
}

fn scripted(script: &str) -> Run {
    run(lightcone_core::script::compile(script, None)
        .unwrap()
        .scenario)
}

#[test]
fn an_entry_of_an_earlier_term_waits_for_one_of_the_leaders_term() {
    let run = scripted(
        r#"lab raft-lock
        set servers=3 noop=false
        set logs={"S1":[1,1],"S2":[1,1],"S3":[1,1]} commits={"S1":1,"S2":1,"S3":1}
        timeout S2
        wait 600"#,
    );
    assert_eq!(
        pane_conclusion(&run),
        "Entry 2 of term 1 is on S1, S2 and S3. It is from an earlier term, so it commits only \
         with an entry of term 2."
    );
}

#[test]
fn only_a_running_leader_tries_again() {
    let start =
        "lab raft-lock\nset servers=3\ntimeout S1\nhold\nclient_A acquire a\nS1 receive Acquire";
    assert_told_in_order(
        &format!("{start}\nS2 lose from S1"),
        &["A leader tries again"],
    );
    let run = scripted(&format!("{start}\ncrash S1\nS2 lose from S1"));
    let last = Story::of(&run).steps.pop().unwrap().text;
    assert!(
        last.contains("from S1 to S2") && !last.contains("again"),
        "{last}"
    );
}

#[test]
fn a_leader_backs_up_once_for_two_equal_logs() {
    let run = scripted(
        r#"lab raft-lock
        set logs={"S1":[1,3],"S2":[1,2,2],"S3":[1,2,2],"S4":[1],"S5":[1]}
        timeout S1"#,
    );
    let story = String::from_iter(Story::of(&run).steps.into_iter().map(|step| step.text));
    assert_eq!(story.matches("backs up to entry 1").count(), 1, "{story}");
}
