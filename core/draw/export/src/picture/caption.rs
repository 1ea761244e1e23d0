//! The words of a caption.

use lightcone_engine::Run;
use lightcone_engine::story::Story;

/// The caption of a run: lab, title, what was run if it is unusual, seed and an optional link.
pub fn caption_words(run: &Run, link: Option<&str>) -> String {
    let scenario = run.scenario();
    let story = Story::of(run);
    let mut sentences = vec![story.variant];
    if story.title != scenario.lab.spec().title {
        sentences.push(story.title);
    }
    sentences.extend(story.conditions);
    sentences.push(format!("Seed {}", scenario.seed));
    for sentence in &mut sentences {
        if !sentence.ends_with(['.', '?', '!']) {
            sentence.push('.');
        }
    }
    sentences.extend(link.map(String::from));
    sentences.join(" ")
}
