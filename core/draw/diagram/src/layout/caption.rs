//! The text around a figure: its title and settings above, and its steps and outcome below.

use crate::layout::painter::{Font, SMALL_FONT};
use crate::scene::theme::ColourRole;
use crate::scene::{Point, Scene, SceneItem, Shape};
use crate::select::caption::Caption;

const TITLE_FONT: Font = Font::PLAIN.sized(13.5).bold();
const LINE_HEIGHT: f32 = 16.0;
/// Room on both sides.
const MARGIN: f32 = 6.0;
/// Room for a step's number.
const INDENT: f32 = 22.0;
/// The distance between two steps, or two paragraphs.
const PARAGRAPH_GAP: f32 = 3.0;
const TITLE_GAP: f32 = 10.0;

/// The texts that a figure leaves out, because the user's document has them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OmittedTexts {
    pub title: bool,
    pub settings: bool,
    /// Those of the steps, and the closing one.
    pub sentences: bool,
    /// With the note under it.
    pub legend: bool,
}

impl OmittedTexts {
    pub const NONE: OmittedTexts = OmittedTexts {
        title: false,
        settings: false,
        sentences: false,
        legend: false,
    };
    /// Everything but the legend.
    pub const CAPTION: OmittedTexts = OmittedTexts {
        title: true,
        settings: true,
        sentences: true,
        legend: false,
    };

    pub fn omits_caption(self) -> bool {
        self.title && self.settings && self.sentences
    }
}

impl Caption {
    /// Adds the title and the settings below a scene. They share a line if they fit.
    pub(crate) fn add_to(&self, scene: &mut Scene, omitted: OmittedTexts) {
        let title = if omitted.title { "" } else { &self.title };
        let settings = if omitted.settings { "" } else { &self.settings };
        let width = scene.width - 2.0 * MARGIN;
        let indent = TITLE_FONT.width(title) + TITLE_GAP;
        let top = scene.height;
        add_lines(scene, MARGIN, TITLE_FONT.wrap(title, width), TITLE_FONT);
        if !title.is_empty()
            && !settings.is_empty()
            && indent + Font::MUTED.width(settings) <= width
        {
            scene.height = top;
            add_lines(scene, MARGIN + indent, vec![settings.into()], Font::MUTED);
        } else {
            add_lines(
                scene,
                MARGIN,
                Font::MUTED.wrap(settings, width),
                Font::MUTED,
            );
        }
        if let Some(link) = &self.link {
            add_lines(scene, MARGIN, Font::MUTED.wrap(link, width), Font::MUTED);
        }
        scene.height += 2.0 * PARAGRAPH_GAP;
    }
}

/// Adds a paragraph below a scene.
pub(crate) fn add_paragraph(scene: &mut Scene, text: &str) {
    let lines = Font::SMALL.wrap(text, scene.width - 2.0 * MARGIN);
    add_lines(scene, MARGIN, lines, Font::SMALL);
    scene.height += PARAGRAPH_GAP;
}

/// Adds numbered sentences below a scene, which run down each of its `columns`. Returns the upper
/// edge of each.
pub(crate) fn add_steps(scene: &mut Scene, steps: &[(usize, String)], columns: usize) -> Vec<f32> {
    let top = scene.height;
    let width = scene.width / columns as f32;
    let wrap = |(_, text): &(usize, String)| Font::SMALL.wrap(text, width - INDENT - 2.0 * MARGIN);
    let paragraphs = Vec::from_iter(steps.iter().map(wrap));
    let height_of = |lines: &Vec<String>| LINE_HEIGHT * lines.len() as f32 + PARAGRAPH_GAP;
    let column_height = paragraphs.iter().map(height_of).sum::<f32>() / columns as f32;

    let mut edges = Vec::new();
    let mut bottom = top;
    let mut column = 0;
    for (&(number, _), lines) in steps.iter().zip(paragraphs) {
        let middle = scene.height - top + height_of(&lines) / 2.0;
        if middle > column_height && column + 1 < columns {
            column += 1;
            scene.height = top;
        }
        let left = MARGIN + width * column as f32;
        edges.push(scene.height - PARAGRAPH_GAP / 2.0);
        let centre = (left + LINE_HEIGHT / 2.0, scene.height + LINE_HEIGHT / 2.0);
        scene.items.extend(number_badge(centre, number));
        add_lines(scene, left + INDENT, lines, Font::SMALL);
        scene.height += PARAGRAPH_GAP;
        bottom = bottom.max(scene.height);
    }
    scene.height = bottom;
    edges
}

/// A numbered disc.
fn number_badge(at: Point, number: usize) -> [SceneItem; 2] {
    let r = LINE_HEIGHT / 2.0 + 0.5;
    let font = Font::SMALL.bold().centred().in_ink(ColourRole::Paper);
    [
        SceneItem::new(Shape::Disc { at, r }, ColourRole::Text),
        font.item((at.0, at.1 + SMALL_FONT / 3.0), number.to_string()),
    ]
}

fn add_lines(scene: &mut Scene, left: f32, lines: Vec<String>, font: Font) {
    for line in lines {
        scene
            .items
            .push(font.item((left, scene.height + SMALL_FONT), line));
        scene.height += LINE_HEIGHT;
    }
}
