//! Checks that apply to the story of every lab.

use crate::scaled_cases;
use lightcone_base::random::Rng;
use lightcone_engine::Run;
use lightcone_engine::story::{Story, StoryBuilder, StoryStep};
use lightcone_scenario::Scenario;
use lightcone_trace::{Action, ActionTime, PlannedAction};

/// Checking a step for hindsight tells the whole story again, so only this many are checked.
const REPLAYED_STEPS_MAX: usize = 8;
/// A random run ends early after this many records. If a network duplicates messages that are
/// passed on for ever, such as a token, their number grows exponentially.
const RECORDS_MAX: u32 = 10_000;

/// Runs of a user who does not wait: 20 in CI, and 400 in the full suite. `random_scenario`
/// makes a scenario from a seed, and most pauses between its actions are then cut short.
pub fn overlapping_runs(random_scenario: impl Fn(u64) -> Scenario) -> impl Iterator<Item = Run> {
    (0..scaled_cases(400)).map(move |seed| {
        let mut scenario = random_scenario(seed);
        let mut planned_us = 0;
        let mut now_us = 0;
        for (i, planned) in (0..).zip(&mut scenario.acts) {
            if let ActionTime::At(at_us) = &mut planned.when {
                let longest_us = [0, 3_000, 20_000, u64::MAX][((seed + i * i / 3) % 4) as usize];
                now_us += at_us.saturating_sub(planned_us).min(longest_us);
                planned_us = std::mem::replace(at_us, now_us);
            }
        }
        run_within_limit(scenario)
    })
}

fn run_within_limit(mut scenario: Scenario) -> Run {
    let mut run = Run::new(scenario.clone());
    if run.seek_time(scenario.until_us, RECORDS_MAX) {
        return run;
    }
    scenario.until_us = run.trace().last_us();
    lightcone_engine::run(scenario)
}

/// Replaces a scenario's loads, which a story only counts, by requests drawn from console lines.
/// A `#` in a line becomes the request's number.
pub fn with_single_requests(mut scenario: Scenario, lines: &[&str]) -> Scenario {
    let mut rng = Rng::new(scenario.seed);
    scenario
        .acts
        .retain(|planned| !matches!(planned.act, Action::Workload(_)));
    for number in 0..12 {
        let line = lines[rng.range(0, lines.len() as u64 - 1) as usize];
        let act = scenario.read_line(&line.replace('#', &number.to_string()));
        scenario.acts.push(PlannedAction {
            when: ActionTime::At(rng.range(0, scenario.until_us)),
            act: act.expect("the line is valid"),
        });
    }
    scenario.acts.sort_by_key(|planned| match planned.when {
        ActionTime::At(at_us) => at_us,
        ActionTime::After(_) => 0,
    });
    scenario
}

/// Checks that the steps divide the trace, and that their clauses are in order and inside them.
fn check_order(story: &Story, scenario: &str) {
    for pair in story.steps.windows(2) {
        assert_eq!(pair[0].end + 1, pair[1].first, "{scenario}");
    }
    for step in &story.steps {
        let cited = step.clauses.iter().map(|clause| clause.record);
        let records = [step.first]
            .into_iter()
            .chain(cited)
            .chain([step.told_until, step.end]);
        assert!(records.is_sorted(), "{step:?} in {scenario}");
        let word_count = step.text.split_whitespace().count();
        assert!(
            (1..=StoryStep::WORDS_MAX).contains(&word_count),
            "{step:?} in {scenario}"
        );
        assert!(!step.heading.is_empty(), "{step:?} in {scenario}");
    }
}

/// Checks that a step says nothing that could not be said if the run ended with it.
fn check_no_hindsight(step: &StoryStep, so_far: &Story, scenario: &str) {
    let same_part = so_far.steps.iter().filter(|other| other.end >= step.first);
    // Whether an episode is only counted may depend on how it ends.
    if step.is_folded || same_part.clone().any(|other| other.is_folded) {
        return;
    }
    let clauses = same_part.flat_map(|other| &other.clauses);
    let known: Vec<_> = clauses
        .map(|clause| (clause.record, clause.text()))
        .collect();
    for clause in &step.clauses {
        let said = (clause.record, clause.text());
        assert!(
            known.contains(&said),
            "{said:?} needs hindsight; by then only {known:?} in {scenario}"
        );
    }
}

/// The title, the numbered steps with their headings, and the closing sentence, each on a line.
pub fn story_text(run: &Run) -> String {
    let story = Story::of(run);
    let steps = (1..)
        .zip(&story.steps)
        .map(|(number, step)| format!("{number}. [{}] {}\n", step.heading, step.text));
    format!(
        "{}\n{}{}\n",
        story.title,
        steps.collect::<String>(),
        story.outcome
    )
}

/// The story of a finished run, after checking that it is well formed, has every action, and can be
/// built in parts.
pub fn checked_story(run: &Run) -> Story {
    let story = Story::of(run);
    let trace = run.trace();
    let scenario = run.scenario().to_json();
    check_order(&story, &scenario);
    for text in story
        .steps
        .iter()
        .map(|step| &step.text)
        .chain([&story.outcome])
    {
        let is_sentence = text.ends_with('.') && !text.contains("  ") && !text.contains(" .");
        assert!(
            is_sentence || text.contains("is violated"),
            "{text:?} in {scenario}"
        );
    }
    for id in 0..story.log.record_count() {
        let kind = trace.record(id).kind.name();
        if run.action_of(id).is_some()
            || ["crash", "restart", "pause", "resume", "violation"].contains(&kind)
        {
            assert!(
                story.step_of(id).is_some(),
                "{kind} {id} has no step in {scenario}"
            );
        }
    }
    let mut growing = Run::new(run.scenario().clone());
    let mut builder = StoryBuilder::new(&growing);
    for step in story
        .steps
        .iter()
        .step_by(story.steps.len() / REPLAYED_STEPS_MAX + 1)
    {
        growing.seek(trace.count_until(trace.record(step.end).at_us));
        check_no_hindsight(step, &builder.build(&growing), &scenario);
    }
    growing.seek(trace.len());
    let in_parts = builder.build(&growing);
    assert_eq!(
        (&in_parts.steps, &in_parts.outcome),
        (&story.steps, &story.outcome),
        "{scenario}"
    );
    story
}

/// Defines `assert_story(name, setup, actions)`, which compares the story of a short run with
/// `golden/story-NAME.txt`.
#[macro_export]
macro_rules! define_assert_story {
    ($lab:literal, $parse:path) => {
        fn assert_story(name: &str, setup: &str, actions: &[(u32, &str)]) {
            let lab = $lab;
            let actions = $crate::timed_actions_json(actions);
            let text = format!(
                r#"{{"format":"lightcone/1","lab":"{lab}","setup":{setup},
                    "network":{{"delay_ms":{{"uniform":[10,12]}}}},"acts":[{actions}],"until_ms":2000}}"#
            );
            let story = $crate::stories::story_text(&lightcone_engine::run($crate::valid_scenario($parse, &text)));
            $crate::assert_golden(&$crate::lab_folder($lab), &format!("story-{name}"), &story);
        }
    };
}
