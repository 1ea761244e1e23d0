//! Checks that apply to the story of every lab.

use lightcone_engine::Run;
use lightcone_engine::story::{Story, StoryBuilder};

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
    let (story, trace, scenario) = (Story::of(run), run.trace(), run.scenario());
    assert!(
        story.steps.is_sorted_by(|a, b| a.first < b.first),
        "{scenario:?}"
    );
    for text in story
        .steps
        .iter()
        .map(|step| &step.text)
        .chain([&story.outcome])
    {
        let is_sentence = text.ends_with('.') && !text.contains("  ") && !text.contains(" .");
        assert!(
            is_sentence || text.contains("is violated"),
            "{text:?} in {scenario:?}"
        );
    }
    for id in 0..story.log.record_count() {
        let kind = trace.record(id).kind.name();
        if run.action_of(id).is_some()
            || ["crash", "restart", "pause", "resume", "violation"].contains(&kind)
        {
            assert!(
                story.step_of(id).is_some(),
                "{kind} {id} has no step in {scenario:?}"
            );
        }
    }
    let mut growing = Run::new(scenario.clone());
    let mut builder = StoryBuilder::new(&growing);
    for quarters in 1..4 {
        growing.seek(trace.len() * quarters / 4);
        builder.build(&growing);
    }
    growing.seek(trace.len());
    let in_parts = builder.build(&growing);
    assert_eq!(
        (&in_parts.steps, &in_parts.outcome),
        (&story.steps, &story.outcome),
        "{scenario:?}"
    );
    story
}

/// Defines `assert_story(name, setup, actions)`, which compares the story of a short run with
/// `golden/story-NAME.txt`.
#[macro_export]
macro_rules! define_assert_story {
    ($lab:literal, $parse:path) => {
        fn assert_story(name: &str, setup: &str, actions: &[(u32, &str)]) {
            let (lab, actions) = ($lab, $crate::timed_actions_json(actions));
            let text = format!(
                r#"{{"format":"lightcone/1","lab":"{lab}","setup":{setup},
                    "network":{{"delay_ms":{{"uniform":[10,12]}}}},"acts":[{actions}],"until_ms":2000}}"#
            );
            let story = $crate::stories::story_text(&lightcone_engine::run($crate::valid_scenario($parse, &text)));
            $crate::assert_golden(&$crate::lab_folder($lab), &format!("story-{name}"), &story);
        }
    };
}
