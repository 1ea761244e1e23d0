//! The text around a figure: its title and settings above, and its steps and outcome below.

use crate::layout::painter::{Font, SMALL_FONT};
use crate::scene::theme::ColourRole;
use crate::scene::{Point, Scene, SceneItem, Shape};
use lightcone_engine::Run;
use lightcone_engine::story::{Story, part_for_clocks};
use lightcone_spec::ClockLabels;
use lightcone_trace::{Action, DropReason, PlannedAction, RecordId, RecordKind, drop_reason};
use std::ops::Range;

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

/// The caption of a finished figure in the user's words, with what the picture leaves out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct FigureText {
    pub title: String,
    pub settings: String,
    /// With their numbers.
    pub steps: Vec<(usize, String)>,
    /// The closing sentence, and those about what the user has marked.
    pub closing: Vec<String>,
}

/// What a figure says of a part of its run, in the place of the run's title and closing sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PartText {
    pub(crate) caption: Caption,
    pub(crate) outcome: String,
}

impl PartText {
    /// `None` if the records have the whole story.
    pub(crate) fn of(
        run: &Run,
        story: &Story,
        records: &Range<RecordId>,
        labels: ClockLabels,
    ) -> Option<PartText> {
        let mut steps = story.steps.iter();
        if steps.all(|step| records.contains(&step.first) && records.contains(&step.told_until)) {
            return None;
        }
        let part = part_for_clocks(run, records.clone(), labels);
        Some(PartText {
            caption: Caption::of_story(run, &part, None),
            outcome: part.outcome,
        })
    }
}

/// What stands above a figure.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Caption {
    pub title: String,
    /// The lab, what was run if it is unusual, and the seed.
    pub settings: String,
    pub link: Option<String>,
}

/// A sentence for a run whose links may lose messages, but have not. A reader would look for them.
fn missing_loss(run: &Run) -> Option<&'static str> {
    let scenario = run.scenario();
    let starts_loss = |planned: &PlannedAction| match planned.act {
        Action::Network(change) | Action::Link { change, .. } => change.loss_ppm > Some(0),
        _ => false,
    };
    if scenario.network.loss_ppm == 0 && !scenario.acts.iter().any(starts_loss) {
        return None;
    }
    let trace = run.trace();
    let mut reasons = trace
        .ids_of(RecordKind::Drop)
        .map(|id| drop_reason(trace.record(id)))
        .peekable();
    if reasons.peek().is_none() {
        return Some("No message was lost");
    }
    let is_never_random = reasons.all(|reason| reason != DropReason::Loss);
    is_never_random.then_some("No message was lost at random")
}

impl Caption {
    pub fn of(run: &Run, link: Option<&str>) -> Caption {
        Caption::of_story(run, &Story::of(run), link)
    }

    /// A caption without a title.
    pub fn plain(text: &str) -> Caption {
        Caption {
            settings: text.into(),
            ..Caption::default()
        }
    }

    pub(crate) fn of_story(run: &Run, story: &Story, link: Option<&str>) -> Caption {
        let scenario = run.scenario();
        let mut title = story.title.clone();
        let mut sentences = Vec::new();
        if title == scenario.lab.spec().title {
            title.clone_from(&story.variant);
        } else {
            sentences.push(story.variant.clone());
        }
        sentences.extend(story.conditions.iter().cloned());
        sentences.extend(missing_loss(run).map(String::from));
        sentences.push(format!("Seed {}", scenario.seed));
        for sentence in &mut sentences {
            if !sentence.ends_with(['.', '?', '!']) {
                sentence.push('.');
            }
        }
        Caption {
            title,
            settings: sentences.join(" "),
            link: link.map(String::from),
        }
    }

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
