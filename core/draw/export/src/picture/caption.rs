//! The text under a figure.

use lightcone_diagram::legend::{add_footer, wrap_text};
use lightcone_diagram::scene::{Point, Scene, SceneItem, Shape, TextAnchor};
use lightcone_diagram::theme::ColourRole;
use lightcone_diagram::{DiagramIndex, DiagramView, FigurePreset, lay_out, visible_records};
use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_trace::frame::Frame;

/// Font size, line height and vertical padding, in pixels.
const FONT_SIZE: f32 = 12.0;
const LINE_HEIGHT: f32 = 16.0;
const PADDING_TOP: f32 = 3.0;
const PADDING_BOTTOM: f32 = 8.0;
/// Room on both sides.
const MARGIN: f32 = 6.0;
/// Room for a step's number.
const INDENT: f32 = 22.0;
/// The distance between two steps.
const STEP_GAP: f32 = 3.0;
/// The share of a slide that the diagram keeps, however long the caption is.
const SLIDE_DIAGRAM_FRACTION: f32 = 0.5;

/// Lays out a view above its legend, its `caption`, the numbered sentences of its steps, and the
/// run's outcome.
pub fn lay_out_with_caption(
    run: &Run,
    index: &DiagramIndex,
    mut view: DiagramView,
    frame: &Frame,
    caption: &str,
) -> Scene {
    view.excerpt.numbered = true;
    // A slide has a fixed height, so its steps stand in two columns.
    let is_slide = view.millimetres == Some(FigurePreset::Slide.width_mm());
    let steps: Vec<String> = view
        .excerpt
        .events
        .iter()
        .map(|event| event.step.says.clone())
        .collect();
    let outcome = closing_sentence(run, index, &view);
    let add_text = |scene: &mut Scene| {
        add_caption(scene, caption);
        add_steps(
            scene,
            &steps,
            if is_slide && steps.len() > 2 { 2 } else { 1 },
        );
        if let Some(outcome) = &outcome {
            scene.height -= PADDING_BOTTOM - STEP_GAP;
            add_caption(scene, outcome);
        }
    };
    if is_slide {
        let mut text = Scene {
            width: view.width,
            ..Scene::default()
        };
        add_text(&mut text);
        view.height -= text
            .height
            .min(view.height * (1.0 - SLIDE_DIAGRAM_FRACTION));
    }
    let mut scene = lay_out(run, index, &view, frame);
    add_footer(&mut scene);
    add_text(&mut scene);
    scene
}

/// `None` if the view ends before the story does, or a built-in scenario's steps already close it.
fn closing_sentence(run: &Run, index: &DiagramIndex, view: &DiagramView) -> Option<String> {
    let (scenario, story) = (run.scenario(), Story::of(run));
    let is_prepared = scenario.own_steps().is_empty()
        && scenario.subtitle().is_none()
        && scenario.automatic_steps_from_us().is_none()
        && !scenario.effective_steps().is_empty();
    let (_, end) = visible_records(run.trace(), index, view);
    let reaches_end =
        story.steps.last().is_none_or(|last| last.first < end) || scenario.subtitle().is_some();
    (reaches_end && !is_prepared && index.filter().is_none()).then_some(story.outcome)
}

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
    add_lines(
        scene,
        (MARGIN, scene.height + PADDING_TOP),
        caption_lines(scene.width, text),
    );
    scene.height += caption_height(scene.width, text);
}

/// Continues a caption with numbered sentences, which run down each of its `columns`.
fn add_steps(scene: &mut Scene, steps: &[String], columns: usize) {
    let (top, width) = (
        scene.height - PADDING_BOTTOM + STEP_GAP,
        scene.width / columns as f32,
    );
    let per_column = steps.len().div_ceil(columns).max(1);
    for (column, texts) in steps.chunks(per_column).enumerate() {
        let (left, mut y) = (MARGIN + width * column as f32, top);
        for (i, text) in texts.iter().enumerate() {
            let lines = caption_lines(width - INDENT, text);
            let height = LINE_HEIGHT * lines.len() as f32 + STEP_GAP;
            scene.items.extend(number_badge(
                (left + LINE_HEIGHT / 2.0, y + LINE_HEIGHT / 2.0),
                column * per_column + i + 1,
            ));
            add_lines(scene, (left + INDENT, y), lines);
            y += height;
        }
        scene.height = scene.height.max(y + PADDING_BOTTOM - STEP_GAP);
    }
}

/// A numbered disc.
fn number_badge(at: Point, number: usize) -> [SceneItem; 2] {
    let (text, baseline) = (number.to_string(), (at.0, at.1 + FONT_SIZE / 3.0));
    let digits = Shape::Text {
        at: baseline,
        size: FONT_SIZE,
        bold: true,
        anchor: TextAnchor::Middle,
        text,
        halo: false,
        along: None,
    };
    [
        unclipped_item(
            Shape::Disc {
                at,
                r: LINE_HEIGHT / 2.0 + 0.5,
            },
            ColourRole::Text,
        ),
        unclipped_item(digits, ColourRole::Paper),
    ]
}

fn add_lines(scene: &mut Scene, top_left: Point, lines: Vec<String>) {
    let (left, top) = top_left;
    for (i, text) in lines.into_iter().enumerate() {
        let at = (left, top + LINE_HEIGHT * i as f32 + FONT_SIZE);
        let shape = Shape::Text {
            at,
            size: FONT_SIZE,
            bold: false,
            anchor: TextAnchor::Start,
            text,
            halo: false,
            along: None,
        };
        scene.items.push(unclipped_item(shape, ColourRole::Text));
    }
}

pub(super) fn unclipped_item(shape: Shape, ink: ColourRole) -> SceneItem {
    SceneItem {
        shape,
        ink,
        alpha: 1.0,
        clipped: false,
        part: None,
    }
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
