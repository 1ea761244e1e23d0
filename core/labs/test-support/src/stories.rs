//! Checks that apply to the story of every lab.

use lightcone_engine::Run;
use lightcone_engine::story::{Story, StoryBuilder};

/// The title, the numbered steps with their headings, and the closing sentence, each on a line.
pub fn story_text(run: &Run) -> String {
    let story = Story::of(run);
    let steps = (1..).zip(&story.steps).map(|(number, step)| format!("{number}. [{}] {}\n", step.heading, step.text));
    format!("{}\n{}{}\n", story.title, steps.collect::<String>(), story.outcome)
}

/// The story of a finished run, after checking that it is well formed, has every action, and can be built in parts.
pub fn checked_story(run: &Run) -> Story {
    let (story, trace, scenario) = (Story::of(run), run.trace(), run.scenario());
    assert!(story.steps.is_sorted_by(|a, b| a.first < b.first), "{scenario:?}");
    for text in story.steps.iter().map(|step| &step.text).chain([&story.outcome]) {
        let is_sentence = text.ends_with('.') && !text.contains("  ") && !text.contains(" .");
        assert!(is_sentence || text.contains("is violated"), "{text:?} in {scenario:?}");
    }
    for id in 0..story.log.record_count() {
        let kind = trace.record(id).kind.name();
        if run.action_of(id).is_some() || ["crash", "restart", "pause", "resume", "violation"].contains(&kind) {
            assert!(story.step_of(id).is_some(), "{kind} {id} has no step in {scenario:?}");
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
    assert_eq!((&in_parts.steps, &in_parts.outcome), (&story.steps, &story.outcome), "{scenario:?}");
    story
}
