//! A plain caption under any picture.

use lightcone_diagram::layout::Font;
use lightcone_diagram::legend::wrap_text;
use lightcone_diagram::scene::Scene;
use lightcone_engine::Run;
use lightcone_engine::story::Story;

/// Font size, line height and vertical padding, in pixels.
const FONT_SIZE: f32 = 12.0;
const LINE_HEIGHT: f32 = 16.0;
const PADDING_TOP: f32 = 3.0;
const PADDING_BOTTOM: f32 = 8.0;
/// Room on both sides.
const MARGIN: f32 = 6.0;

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

/// The height that a caption adds, in pixels.
fn caption_height(width: f32, text: &str) -> f32 {
    PADDING_TOP + LINE_HEIGHT * caption_lines(width, text).len() as f32 + PADDING_BOTTOM
}

/// Adds a caption below a picture, increasing its height.
pub fn add_caption(scene: &mut Scene, text: &str) {
    let font = Font::PLAIN.sized(FONT_SIZE);
    let mut baseline = scene.height + PADDING_TOP + FONT_SIZE;
    for line in caption_lines(scene.width, text) {
        scene.items.push(font.item((MARGIN, baseline), line));
        baseline += LINE_HEIGHT;
    }
    scene.height += caption_height(scene.width, text);
}

fn caption_lines(width: f32, text: &str) -> Vec<String> {
    wrap_text(text, FONT_SIZE, width - 2.0 * MARGIN)
}

#[cfg(test)]
mod tests {
    use super::*;
    use lightcone_diagram::font;

    #[test]
    fn a_caption_breaks_into_lines_that_fit_and_loses_nothing() {
        let text = "A lab whose title is long: and a scenario, too, with \
                    averyveryverylongwordinit, seed 42";
        for width in [90.0, 200.0, 4_000.0] {
            let lines = caption_lines(width, text);
            assert!(
                lines
                    .iter()
                    .all(|line| font::text_width(line, FONT_SIZE, false) <= width - 2.0 * MARGIN),
                "{lines:?}"
            );
            assert_eq!(lines.concat().replace(' ', ""), text.replace(' ', ""));
        }
        let mut scene = Scene {
            width: 200.0,
            height: 100.0,
            ..Scene::default()
        };
        add_caption(&mut scene, text);
        assert_eq!(scene.height, 100.0 + caption_height(200.0, text));
    }
}
