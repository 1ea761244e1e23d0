//! A run as a deck: one page for each step, with its sentence, the diagram so far and one view.
//! A presentation in the page rests at the same [stops](stops_of).

mod diagram;
mod gif;
mod system;

pub use gif::GifWriter;

use crate::drawing::{Drawing, Font, largest};
use crate::steps::{check_step_count, draw_sentence, start_of, steps_of, views_at};
use crate::view::{View, ViewSource};
use crate::view_id::ViewId;
use diagram::DiagramSeries;
use lightcone_diagram::Choices;
use lightcone_diagram::FigurePreset;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, Scene};
use lightcone_engine::story::{Story, builder_for_clocks};
use lightcone_trace::RecordId;
use std::sync::Arc;
use system::SystemSeries;

/// One unit is one point, so the smallest text has 12 pt.
pub const SIZE: Point = (960.0, 540.0);
/// Gives slides 1920 × 1080 pixels.
pub const PNG_SCALE: f32 = 2.0;
const MARGIN: f32 = 20.0;
const TITLE_HEIGHT: f32 = 50.0;
/// The greatest share of the height for the sentence and the view, below the diagram.
const LOWER_SHARE: f32 = 0.38;
/// The greatest share of the width for a view beside the sentence.
const VIEW_SHARE: f32 = 0.58;
/// A small view grows until it takes this share of its room, or by this factor.
const ENLARGED_SHARE: f32 = 0.75;
const ENLARGEMENT_MAX: f32 = 1.35;
/// Room for the view's title.
const VIEW_HEADING_PX: f32 = 17.0;
/// A view has no room for more rows, or for more chips in a cell. Listing all of them would make the
/// cost of a deck quadratic.
const LISTED_MAX: usize = 16;
/// Font sizes for the sentences. The largest at which all of them fit is used.
const SENTENCE_SIZES: [f32; 6] = [22.0, 20.0, 18.0, 16.0, 14.0, 12.0];
/// How long a sentence is shown: a fixed time, and more for each word.
const SECONDS_PER_SENTENCE: f32 = 2.0;
const SECONDS_PER_WORD: f32 = 0.25;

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

/// The moment and the words of one page.
#[derive(Default)]
#[non_exhaustive]
pub struct Stop {
    /// What a step is about.
    pub event: Option<RecordId>,
    /// The step's number, if it has one.
    pub number: Option<usize>,
    /// The number of records that have happened.
    pub end: RecordId,
    pub end_us: u64,
    pub says: String,
    /// In smaller type, below the sentence.
    pub remark: String,
    is_automatic: bool,
}

/// One layout for all pages of a run, so that nothing moves between them.
struct Deck {
    stops: Vec<Stop>,
    title: String,
    setup: String,
    main: MainPicture,
    views: Vec<Drawing>,
    lower: LowerArea,
}

enum MainPicture {
    Diagram(Box<DiagramSeries>),
    /// A slide has no room to make both it and the diagram readable.
    System(Box<SystemSeries>),
}

/// The part of a page below the diagram: the sentence for each page, and the position of the view.
struct LowerArea {
    sentences: Vec<Drawing>,
    view_at: Point,
    height: f32,
}

impl Deck {
    /// `whole` is the run at its end.
    fn new(whole: ViewSource<'_>, story: Story, view: &ViewId, choices: &Choices) -> Deck {
        let story = Arc::new(story);
        let words = whole.words();
        let stops = stops_of(whole, &story);

        let (width, height) = SIZE;
        let view_room = (VIEW_SHARE * width, LOWER_SHARE * height);
        let views = if *view == ViewId::System {
            vec![Drawing::default(); stops.len()]
        } else {
            let steps = stops
                .iter()
                .map(|stop| stop.event.unwrap_or(stop.end)..stop.end);
            let abridged = ViewSource {
                listed_max: LISTED_MAX,
                ..whole
            };
            let (states, _) = views_at(abridged, &story, view, steps);
            draw_views(&states, &words.label(&view.title()), view_room)
        };

        // The diagram gets the height that the sentences and views leave.
        let lower = LowerArea::fit(&stops, &views);
        let diagram_size = (
            width - 2.0 * MARGIN,
            height - TITLE_HEIGHT - lower.height - MARGIN,
        );
        Deck {
            stops,
            main: if *view == ViewId::System {
                MainPicture::System(Box::new(SystemSeries::new(
                    whole,
                    Arc::clone(&story),
                    diagram_size,
                )))
            } else {
                let diagrams = DiagramSeries::new(whole, &story, choices, diagram_size);
                MainPicture::Diagram(Box::new(diagrams))
            },
            title: words.sentences(&story.title),
            setup: words.sentences(&story.describe_setup()),
            views,
            lower,
        }
    }

    /// Pages have to be drawn in their order.
    fn draw(&mut self, whole: ViewSource<'_>, number: usize) -> Scene {
        let (width, height) = SIZE;
        let diagram = match &mut self.main {
            MainPicture::Diagram(series) => series.draw(&self.stops[number]),
            MainPicture::System(series) => series.draw(whole, &self.stops, number),
        };

        let mut page = self.draw_title(number);
        let diagram_drawing = Drawing {
            items: diagram.items,
            ..Drawing::default()
        };
        page.place(diagram_drawing, (MARGIN, TITLE_HEIGHT));

        let top = height - MARGIN / 2.0 - self.lower.height;
        let (view_x, view_y) = self.lower.view_at;
        page.line(
            (MARGIN, top - 6.0),
            (width - MARGIN, top - 6.0),
            1.0,
            ColourRole::Grid,
        );
        page.place(self.lower.sentences[number].clone(), (MARGIN, top));
        page.place(self.views[number].clone(), (view_x, top + view_y));

        for item in &mut page.items {
            item.part = None;
        }
        let clip = diagram.clip.map(|clip| Rect {
            x: clip.x + MARGIN,
            y: clip.y + TITLE_HEIGHT,
            ..clip
        });
        Scene {
            clip,
            width,
            height,
            ..page.into_scene(Some(FigurePreset::Slide.width_mm()))
        }
    }

    fn draw_title(&self, number: usize) -> Drawing {
        let mut page = Drawing::default();
        let lines = [
            (&self.title, Font::NAME.sized(20.0), 0.37),
            (&self.setup, Font::MUTED, 0.8),
        ];
        for (text, font, height_share) in lines {
            let shrink = ((SIZE.0 - 5.0 * MARGIN) / font.width(text).max(1.0)).min(1.0);
            page.text(
                (MARGIN + 4.0, TITLE_HEIGHT * height_share),
                text,
                font.sized(font.size * shrink),
            );
        }

        if let Some(number) = self.stops[number].number {
            let last = self.stops.iter().rev().find_map(|stop| stop.number);
            let text = format!("{number} / {}", last.unwrap_or(number));
            page.text(
                (SIZE.0 - MARGIN, TITLE_HEIGHT * 0.8),
                &text,
                Font::MUTED.right_aligned(),
            );
        }
        page
    }
}

/// The start, each step, and then the end of the run unless the last step shows it. `whole` is the
/// run at its end.
pub fn stops_of(whole: ViewSource<'_>, story: &Story) -> Vec<Stop> {
    with_end(whole, step_stops(whole, story), story)
}

/// The start and each step, for a run that has no end.
pub fn step_stops(whole: ViewSource<'_>, story: &Story) -> Vec<Stop> {
    let steps = steps_of(whole, story);
    let mut stops = vec![Stop {
        end: start_of(whole.run, &steps),
        ..Stop::default()
    }];
    stops.extend(steps.iter().map(|step| Stop {
        event: Some(step.event.id),
        number: step.event.number,
        end: step.end,
        end_us: step.end_us,
        says: step.event.step.says.clone(),
        remark: String::new(),
        is_automatic: step.event.is_automatic(),
    }));
    stops
}

/// How things stand after the last step.
pub fn closing_sentence(whole: ViewSource<'_>, story: &Story) -> String {
    let sentence = format!("At the end: {}", story.outcome);
    whole.words().sentences(&sentence)
}

fn with_end(whole: ViewSource<'_>, mut stops: Vec<Stop>, story: &Story) -> Vec<Stop> {
    // An automatic last step is extended to the end of the run. An author's sentence may no longer
    // be true by then, so the end gets its own page.
    let closing = if let Some(last) = stops.pop_if(|last| last.is_automatic) {
        Stop {
            remark: whole.words().sentences(&story.outcome),
            ..last
        }
    } else {
        Stop {
            says: closing_sentence(whole, story),
            ..Stop::default()
        }
    };
    stops.push(Stop {
        end: whole.run.position(),
        end_us: whole.run.now_us(),
        ..closing
    });
    stops
}

impl LowerArea {
    /// Uses the largest font at which the area fits its share of the page, or else the smallest.
    fn fit(stops: &[Stop], views: &[Drawing]) -> LowerArea {
        let height_max = LOWER_SHARE * SIZE.1 + 1.0;
        let [larger @ .., smallest] = SENTENCE_SIZES;
        for font_size in larger {
            let area = LowerArea::arrange(stops, views, font_size);
            if area.height <= height_max {
                return area;
            }
        }
        LowerArea::arrange(stops, views, smallest)
    }

    /// Puts the sentences beside the view or above it, whichever leaves more room for the diagram.
    fn arrange(stops: &[Stop], views: &[Drawing], font_size: f32) -> LowerArea {
        let (width, _) = SIZE;
        let view_height = largest(views.iter().map(|view| view.height));
        let (sentences, text_height) = draw_sentences(stops, font_size, width - 2.0 * MARGIN);
        let above = LowerArea {
            sentences,
            view_at: (MARGIN, text_height),
            height: text_height + view_height,
        };
        if view_height == 0.0 {
            return above;
        }

        let view_width = largest(views.iter().map(|view| view.width)).max(width / 4.0);
        let view_x = width - MARGIN - view_width;
        let (sentences, text_height) = draw_sentences(stops, font_size, view_x - 2.0 * MARGIN);
        let beside = LowerArea {
            sentences,
            view_at: (view_x, 0.0),
            height: text_height.max(view_height),
        };

        if above.height < beside.height {
            above
        } else {
            beside
        }
    }
}

/// Draws each page's sentence and remark, and returns the greatest height too.
fn draw_sentences(stops: &[Stop], size: f32, width: f32) -> (Vec<Drawing>, f32) {
    let font = Font::PLAIN.sized(size);
    let mut sentences = Vec::new();
    for stop in stops {
        let mut sentence = Drawing::new(width, 4.0);
        if let Some(number) = stop.number {
            sentence.append(draw_sentence(number, &stop.says, font, width), 0.0);
        } else {
            sentence.append_paragraph(&stop.says, font);
        }
        sentence.height += 6.0;
        sentence.append_paragraph(&stop.remark, Font::MUTED.sized(size.min(14.0)));
        sentences.push(sentence);
    }

    let height = largest(sentences.iter().map(|sentence| sentence.height));
    (sentences, height)
}

/// How long an audience needs for a sentence.
pub fn seconds_to_read(sentence: &str) -> f32 {
    SECONDS_PER_SENTENCE + SECONDS_PER_WORD * sentence.split_whitespace().count() as f32
}

/// A page for each step. Fails with a clause for the user if the run has none, or too many.
pub fn lay_out_slides(
    source: ViewSource<'_>,
    view: &ViewId,
    choices: &Choices,
) -> Result<Vec<Slide>, String> {
    let story = builder_for_clocks(source.run, choices.labels).build(source.run);
    let steps = steps_of(source, &story);
    check_step_count(&steps)?;
    let mut deck = Deck::new(source, story, view, choices);
    let slides = (1..=steps.len()).map(|number| Slide {
        scene: deck.draw(source, number),
        seconds: seconds_to_read(&deck.stops[number].says),
    });
    Ok(slides.collect())
}

/// A name for one page's file, such as `talk-07.png`. Such names sort in the order of the pages.
pub fn png_name(stem: &str, index: usize, count: usize) -> String {
    format!(
        "{stem}-{:0digits$}.png",
        index + 1,
        digits = count.to_string().len().max(2)
    )
}

/// The same view on each page, before scaling.
struct UnscaledViews {
    drawings: Vec<Drawing>,
    /// The greatest share of its room that a drawing takes, in width or height. Above 1, it does
    /// not fit.
    fullness: f32,
}

impl UnscaledViews {
    /// Lays the views out as if the room were `widening` times as wide.
    fn new(views: &[View], (width, height): Point, widening: f32) -> UnscaledViews {
        let drawings = Vec::from_iter(
            views
                .iter()
                .map(|view| view.draw((widening * width, height))),
        );
        let shares = drawings
            .iter()
            .map(|drawing| (drawing.width / width).max(drawing.height / height));
        UnscaledViews {
            fullness: largest(shares),
            drawings,
        }
    }
}

/// Draws views under a heading, all at the same scale. They shrink if one is too large, and grow if
/// all are small.
fn draw_views(views: &[View], title: &str, (width, height): Point) -> Vec<Drawing> {
    let room = (width, height - VIEW_HEADING_PX);
    let mut best = UnscaledViews::new(views, room, 1.0);
    // A view that has to shrink gains width, in which it may need fewer rows.
    if best.fullness > 1.0 {
        let wider = UnscaledViews::new(views, room, best.fullness.sqrt());
        if wider.fullness < best.fullness {
            best = wider;
        }
    }

    let factor = if best.fullness > 1.0 {
        1.0 / best.fullness
    } else {
        (ENLARGED_SHARE / best.fullness).clamp(1.0, ENLARGEMENT_MAX)
    };
    let with_heading = |drawing: Drawing| {
        let mut headed = Drawing::default();
        headed.text((0.0, VIEW_HEADING_PX / 2.0), title, Font::MUTED.bold());
        headed.place(drawing.scaled(factor), (0.0, VIEW_HEADING_PX));
        headed
    };
    best.drawings.into_iter().map(with_heading).collect()
}
