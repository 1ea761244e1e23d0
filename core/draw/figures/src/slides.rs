//! A run as a deck: one page for each step, with its sentence, the diagram so far and one view.

mod diagram;
mod gif;

pub use gif::GifWriter;

use crate::drawing::{Drawing, Font, largest};
use crate::steps::{Step, draw_sentence, steps_of, views_at};
use crate::view::{View, ViewSource};
use diagram::DiagramSeries;
use lightcone_diagram::scene::{Point, Rect, Scene};
use lightcone_diagram::theme::ColourRole;
use lightcone_diagram::{DetailLevel, FigurePreset};
use lightcone_engine::story::Story;
use std::sync::Arc;

/// One unit is one point, so the smallest text has 12 pt.
const WIDTH: f32 = 960.0;
const HEIGHT: f32 = 540.0;
/// Gives slides 1920 × 1080 pixels.
pub const PNG_SCALE: f32 = 2.0;
const MARGIN: f32 = 20.0;
const TITLE_HEIGHT: f32 = 50.0;
/// The least and the greatest height of the sentence and the view, below the diagram.
const LOWER_HEIGHT: std::ops::RangeInclusive<f32> = 140.0..=200.0;
const VIEW_WIDTH_MAX: f32 = 540.0;
/// A small view grows until it takes this share of its room, or by this factor.
const ENLARGED_SHARE: f32 = 0.75;
const ENLARGEMENT_MAX: f32 = 1.35;
/// Room for the view's title.
const VIEW_HEADING_PX: f32 = 17.0;
/// The largest in which all sentences fit is used.
const SENTENCE_SIZES: [f32; 7] = [22.0, 20.0, 18.0, 16.0, 14.0, 12.0, 10.0];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum SlideFormat {
    Pdf,
    /// One file for each slide.
    Png,
    Gif,
}

#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Slide {
    pub scene: Scene,
    /// How long it takes to read, for an animation.
    pub seconds: f32,
}

/// Fails with a clause for the user if the run has no steps, or too many. Without a `detail`, every
/// event is drawn.
pub fn lay_out_slides(
    source: ViewSource<'_>,
    view_title: &str,
    detail: Option<DetailLevel>,
) -> Result<Vec<Slide>, String> {
    let story = Arc::new(Story::of(source.run));
    let mut steps = steps_of(source.run, &story);
    // The outcome under the last automatic step is about the end of the run.
    if let Some(last) = steps.last_mut().filter(|last| last.event.is_automatic()) {
        (last.end, last.end_us) = (source.run.position(), source.run.now_us());
    }
    let views = views_at(source, view_title, &steps)?.views;
    let drawings = draw_views(&views, view_title);
    let view_x =
        WIDTH - MARGIN - largest(drawings.iter().map(|drawing| drawing.width)).max(WIDTH / 3.0);
    let lower_height =
        largest(drawings.iter().map(|drawing| drawing.height)).max(*LOWER_HEIGHT.start());
    let lower_y = HEIGHT - MARGIN / 2.0 - lower_height;
    let sentences = draw_sentences(&steps, &story, (view_x - 2.5 * MARGIN, lower_height - 8.0));
    let mut diagrams = DiagramSeries::new(
        source,
        &story,
        &steps,
        detail,
        (WIDTH - 2.0 * MARGIN, lower_y - TITLE_HEIGHT - 8.0),
    );
    let slide = |(index, (drawing, sentence))| {
        let mut page = Drawing::new(WIDTH, HEIGHT);
        draw_title(
            &mut page,
            &story,
            &format!("{} / {}", index + 1, steps.len()),
        );
        let diagram = diagrams.advance_to(index);
        page.place(
            Drawing {
                items: diagram.items,
                ..Drawing::default()
            },
            (MARGIN, TITLE_HEIGHT),
        );
        page.line(
            (MARGIN, lower_y - 6.0),
            (WIDTH - MARGIN, lower_y - 6.0),
            1.0,
            ColourRole::Grid,
        );
        page.place(sentence, (MARGIN, lower_y + 8.0));
        page.place(drawing, (view_x, lower_y));
        page.items.iter_mut().for_each(|item| item.part = None);
        let clip = diagram.clip.map(|clip| Rect {
            x: clip.x + MARGIN,
            y: clip.y + TITLE_HEIGHT,
            ..clip
        });
        let scene = Scene {
            clip,
            height: HEIGHT,
            ..page.into_scene(Some(FigurePreset::Slide.width_mm()))
        };
        Slide {
            scene,
            seconds: 2.0 + 0.25 * steps[index].event.step.says.split_whitespace().count() as f32,
        }
    };
    Ok(drawings
        .into_iter()
        .zip(sentences)
        .enumerate()
        .map(slide)
        .collect())
}

/// A name for one page's file, such as `talk-07.png`. Such names sort in the order of the pages.
pub fn png_name(stem: &str, index: usize, count: usize) -> String {
    format!(
        "{stem}-{:0digits$}.png",
        index + 1,
        digits = count.to_string().len().max(2)
    )
}

fn draw_title(page: &mut Drawing, story: &Story, number: &str) {
    let lines = [
        (&story.title, Font::NAME.sized(20.0), 0.37),
        (&story.describe_setup(), Font::MUTED, 0.8),
    ];
    for (text, font, height_share) in lines {
        let shrink = ((WIDTH - 6.0 * MARGIN) / font.width(text).max(1.0)).min(1.0);
        page.text(
            (MARGIN + 4.0, TITLE_HEIGHT * height_share),
            text,
            font.sized(font.size * shrink),
        );
    }
    page.text(
        (WIDTH - MARGIN, TITLE_HEIGHT * 0.55),
        number,
        Font::MUTED.right_aligned(),
    );
}

/// All are scaled alike: they shrink if one is too large, and grow if all are small.
fn draw_views(views: &[View], title: &str) -> Vec<Drawing> {
    let room = (VIEW_WIDTH_MAX, LOWER_HEIGHT.end() - VIEW_HEADING_PX);
    let drawings = Vec::from_iter(views.iter().map(|view| view.draw(room)));
    let excess = largest(
        drawings
            .iter()
            .map(|drawing| (drawing.width / room.0).max(drawing.height / room.1)),
    );
    let factor = if excess > 1.0 {
        1.0 / excess
    } else {
        (ENLARGED_SHARE / excess).clamp(1.0, ENLARGEMENT_MAX)
    };
    let with_heading = |drawing: Drawing| {
        let mut headed = Drawing::default();
        headed.text((0.0, VIEW_HEADING_PX / 2.0), title, Font::MUTED.bold());
        headed.place(drawing.scaled(factor), (0.0, VIEW_HEADING_PX));
        headed
    };
    drawings.into_iter().map(with_heading).collect()
}

/// Automatic steps end with the run's outcome.
fn draw_sentences(steps: &[Step], story: &Story, (width, height): Point) -> Vec<Drawing> {
    let mut sentences = Vec::new();
    for size in SENTENCE_SIZES {
        let font = Font::PLAIN.sized(size);
        let draw = |(number, step): (usize, &Step)| {
            let mut sentence = draw_sentence(number, &step.event.step.says, font, width);
            if number == steps.len() && step.event.is_automatic() {
                sentence.height += 8.0;
                sentence.append_paragraph(&story.outcome, Font::MUTED.sized(size.min(14.0)));
            }
            sentence
        };
        sentences = (1..).zip(steps).map(draw).collect();
        if sentences.iter().all(|sentence| sentence.height <= height) {
            break;
        }
    }
    sentences
}
