//! A figure whose time runs down the page, with each step as a row beside its sentences.
//!
//! It is made in three passes. [`graph`] lists what is drawn, without heights. [`labels`] adds the words.
//! [`placement`] puts each event as high as its arrows and those words allow.

mod columns;
mod draw;
mod graph;
mod labels;
mod placement;
mod steps;

use crate::layout::painter::{ArrowLine, chip_width};
use crate::layout::screen_rows::{LaneHeading, StepRow};
use crate::layout::view::DiagramView;
use crate::scene::Scene;
use crate::select::drawing::{Drawing, Mark, Violation};
use columns::Columns;
use graph::Graph;
use lightcone_trace::RecordId;
use lightcone_trace::hints::Hue;
use steps::Row;

/// With more lanes, sentences beside them would leave no room for a word on each.
const LANES_BESIDE_TEXT_MAX: usize = 9;
/// A narrower figure, such as a column's or a phone's, has only numbers beside its lanes.
const TEXT_COLUMN_WIDTH_MIN: f32 = 540.0;
/// A figure is tangled if its arrows pass more nodes than this on average.
const PASSED_NODES_MAX: usize = 40;

/// How generously a vertical figure is spaced.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Style {
    /// The factor on the least distances between events.
    pub(crate) spacing: f32,
    /// The share of the width that the lanes give up to the sentences, which then need less height.
    pub(crate) narrowing: f32,
    /// Whether the sentences are set tightly and without their times, and the chips of
    /// an event are joined.
    pub(crate) is_dense: bool,
}

impl Style {
    pub(crate) const PLAIN: Style = Style::new(1.0, 0.0);

    pub(crate) const fn new(spacing: f32, narrowing: f32) -> Style {
        Style {
            spacing,
            narrowing,
            is_dense: false,
        }
    }

    /// The price of a pixel of height, against that of a label which gives way.
    fn push_price(self) -> f32 {
        1.0 / (self.spacing * self.spacing).clamp(0.2, 1.5)
    }

    pub(crate) const fn dense(self) -> Style {
        Style {
            is_dense: true,
            ..self
        }
    }
}

/// How a figure is fitted to a page.
#[derive(Clone, Debug, PartialEq)]
pub struct Paper {
    pub(crate) height_max_mm: f32,
    /// Whether the steps have only their numbers, although there is a caption.
    pub(crate) omits_sentences: bool,
    /// Whether each step is a row, as laid out here. Otherwise the figure has a time axis.
    pub(crate) has_rows_of_steps: bool,
    pub(crate) style: Style,
}

/// The drawn rows, without a legend.
pub(crate) struct Body {
    pub(crate) scene: Scene,
    /// The upper edge of each row, and then the lower edge of the last. The lanes' names are above.
    pub(crate) row_edges: Vec<f32>,
    pub(crate) steps: Vec<StepRow>,
    pub(crate) lanes: Vec<LaneHeading>,
}

/// Whether a scene has the steps' numbers and sentences. The page writes them as real text.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum StepLettering {
    Drawn,
    Omitted,
}

/// What a view draws, before anything has a height.
pub(crate) struct VerticalLayout<'a> {
    drawing: Drawing<'a>,
    view: &'a DiagramView,
    paper: &'a Paper,
    columns: Columns,
    rows: Vec<Row>,
    graph: Graph,
    /// Each row that tells a violation, with the node of the event that completes that.
    leaders: Vec<(usize, usize)>,
}

impl<'a> VerticalLayout<'a> {
    pub(crate) fn new(
        mut drawing: Drawing<'a>,
        view: &'a DiagramView,
        paper: &'a Paper,
        has_caption: bool,
    ) -> VerticalLayout<'a> {
        for clock in drawing.marks.iter_mut().flat_map(|mark| &mut mark.clock) {
            clock.size = clock.size.min(labels::CLOCK_FONT);
        }

        let has_sentences = has_caption
            && !paper.omits_sentences
            && !view.omitted.sentences
            && view.width >= TEXT_COLUMN_WIDTH_MIN
            && drawing.lanes.count() <= LANES_BESIDE_TEXT_MAX;
        let columns = Columns::new(&drawing, view, has_sentences, paper.style);
        if paper.style.is_dense {
            join_chips(&mut drawing.marks, columns.pitch);
        }

        let rows = steps::divide(&drawing, &columns);
        let graph = Graph::new(&drawing, &columns, &rows, view);
        let mut layout = VerticalLayout {
            drawing,
            view,
            paper,
            columns,
            rows,
            graph,
            leaders: Vec::new(),
        };
        layout.leaders = layout.find_leaders();
        layout
    }

    fn find_leaders(&self) -> Vec<(usize, usize)> {
        let leader = |violation: Violation| {
            let id = violation.id?;
            let row = self.rows.partition_point(|row| row.first <= id) - 1;
            let culprit = violation
                .culprit
                .filter(|&id| self.drawing.mark_of(id).is_some())?;
            let node = self.graph.node_near(&self.drawing, culprit)?;
            self.tells_violation(row, id).then_some((row, node))
        };
        let mut leaders = Vec::from_iter(self.drawing.violations().into_iter().filter_map(leader));
        leaders.dedup();
        leaders
    }

    fn tells_violation(&self, row: usize, violation: RecordId) -> bool {
        let event = self.drawing.selection.excerpt.events.get(row);
        event.is_some_and(|event| self.drawing.tells_violation(event, violation))
    }

    fn lines(&self) -> Vec<&ArrowLine> {
        self.graph.links.iter().map(|link| &link.line).collect()
    }

    /// Whether the steps' sentences stand beside their rows.
    pub(crate) fn has_sentences(&self) -> bool {
        self.columns.text_width.is_some()
    }

    /// Whether so many arrows are under way at once that no move could clear them. Trying would take
    /// time that grows with the square of their number.
    fn is_tangled(&self) -> bool {
        let links = &self.graph.links;
        let passed: usize = links.iter().map(|link| link.head - link.tail).sum();
        passed > PASSED_NODES_MAX * links.len()
    }

    pub(crate) fn draw(&self, lettering: StepLettering) -> Body {
        draw::draw(self, &self.place(), lettering)
    }
}

/// Joins the consecutive chips of one step into one, such as "a, b", as long as that fits between
/// the neighbouring lanes.
fn join_chips(marks: &mut Vec<Mark>, width_max: f32) {
    marks.dedup_by(|next, mark| {
        let Some(joined) = joined_chip(mark, next, width_max) else {
            return false;
        };
        mark.chip = Some(joined);
        mark.hue = Hue::Black;
        mark.shared.push(next.id);
        mark.shared.append(&mut next.shared);
        true
    });
}

/// The text of one chip for two marks. `None` if they must stay apart.
fn joined_chip(mark: &Mark, next: &Mark, width_max: f32) -> Option<String> {
    let joined = format!("{}, {}", mark.chip.as_ref()?, next.chip.as_ref()?);
    let is_plain = |mark: &Mark| mark.bar.is_none() && mark.clock.is_none() && mark.note.is_none();
    let may_join = next.step == mark.step
        && next.lane == mark.lane
        && is_plain(mark)
        && is_plain(next)
        && chip_width(&joined) <= width_max;
    may_join.then_some(joined)
}
