//! Fits a run into a figure. It is summarised first, then wrapped onto further rows, and only then cut.

use super::framing::{groups_to_expand, idle_lanes};
use super::highlights::Cutter;
use super::{Highlights, RecordFilter};
use crate::content::Content;
use crate::lanes::Lanes;
use crate::layout::{EXPORT_MARKS_MAX, axis_length, height_for, lay_out};
use crate::painter::SMALL_FONT;
use crate::scale::{LabelRoom, Spacing};
use crate::{Axis, DiagramIndex, DiagramView, Orientation};
use lightcone_engine::Run;
use lightcone_spec::ClockLabels;
use lightcone_trace::RecordId;
use std::ops::Range;
use strum::VariantArray;

/// A figure fits on an A4 page with its caption.
const HEIGHT_MAX_MM: f32 = 215.0;
/// The widths of a slide relative to the preset's, which shrink its smallest text from 18 to 12 pt.
const SLIDE_ZOOMS: [f32; 4] = [1.0, 1.125, 1.286, 1.5];
/// The share of the axis that words take at most, and on a slide that could still shrink.
const FILL_MAX: f32 = 0.97;
const FILL_PREFERRED: f32 = 0.78;
/// Estimates of the height of the footer, and of a caption's title and each of its lines of steps.
const FOOTER_PX: f32 = 26.0;
const CAPTION_PX: [f32; 2] = [26.0, 21.0];
/// A figure with steps is cut rather than wrapped onto more rows than this.
const STORY_ROWS_MAX: u8 = 3;
/// A figure whose range the user has chosen wraps onto at most this many rows.
const ROWS_MAX: u8 = 40;
/// The widest figure that widening makes, so that it still fits in a PNG.
const WIDTH_MAX: f32 = 8_000.0;
/// The factors along and across a linear axis by which a figure grows until its clocks fit.
const GROWTH: [(f32, f32); 8] =
    [(1.0, 1.0), (1.5, 1.2), (2.2, 1.4), (3.3, 1.6), (5.0, 1.8), (6.6, 2.0), (6.6, 3.0), (6.6, 4.5)];
/// A skip keeps its bands only if that leaves this many marks before each anchor.
const CONTEXT_MIN: usize = 8;

/// A standard figure size.
#[derive(Clone, Copy, Debug, PartialEq, Eq, VariantArray, strum::IntoStaticStr)]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum FigurePreset {
    /// One column of a paper: 85 mm, 8 pt text.
    Column,
    /// The width of a page: 170 mm, 9 pt text.
    Page,
    /// A 16:9 slide: 13⅓ × 7½ inches, 18 pt text, or down to 12 pt if the story needs the room.
    Slide,
}

impl FigurePreset {
    pub const ALL: [FigurePreset; FigurePreset::VARIANTS.len()] = *FigurePreset::VARIANTS.first_chunk().unwrap();

    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    pub const fn width_mm(self) -> f32 {
        match self {
            FigurePreset::Column => 85.0,
            FigurePreset::Page => 170.0,
            FigurePreset::Slide => 338.667,
        }
    }

    /// The smallest font size, unless a slide has to shrink.
    pub const fn type_pt(self) -> f32 {
        match self {
            FigurePreset::Column => 8.0,
            FigurePreset::Page => 9.0,
            FigurePreset::Slide => 18.0,
        }
    }

    /// Width in picture units, scaled so that the smallest text prints at [`Self::type_pt`].
    pub fn width(self) -> f32 {
        self.width_mm() / 25.4 * 72.0 / self.type_pt() * SMALL_FONT
    }
}

/// What limits the size of a figure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FigureSize {
    Preset(FigurePreset),
    /// The view's width. If clocks need more, the figure wraps and gets taller.
    FixedWidth,
    /// The view's size, or wider if clocks need that.
    Growing,
}

/// What a figure is asked to show.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FigureRequest {
    pub size: FigureSize,
    /// In axis units. Without one, the figure shows the scenario's story, or else the whole run.
    pub range: Option<(f64, f64)>,
    /// Whether the figure may leave out stretches that have no room.
    pub may_skip: bool,
    pub shows_steps: bool,
    /// Whether a slide has to leave room for a caption.
    pub has_caption: bool,
}

impl DiagramView {
    /// A summary of a run with the clocks that its lab starts with, as the base for [`fit_figure`].
    pub fn summary(run: &Run, index: &DiagramIndex, axis: Axis) -> DiagramView {
        let whole = DiagramView::whole(1_200.0, run.names().len(), 0.0, 1.0);
        DiagramView { axis, folded: true, labels: index.summary_clocks(run), ..whole }
    }
}

impl DiagramIndex {
    /// Says whose clocks these are. Where clocks are the lab's subject, its own and the simulator's are the same.
    pub fn clock_title(&self, labels: ClockLabels) -> Option<&'static str> {
        Some(match (labels, self.hints.run.features_clocks) {
            (ClockLabels::None, _) => return None,
            (ClockLabels::Own, _) => "The protocol's clocks",
            (ClockLabels::Lamport, true) => "Lamport clocks",
            (ClockLabels::Vector, true) => "Vector clocks",
            (ClockLabels::Both, true) => "Lamport and vector clocks",
            (ClockLabels::Lamport, false) => "The simulator's Lamport clocks",
            (ClockLabels::Vector, false) => "The simulator's vector clocks",
            (ClockLabels::Both, false) => "The simulator's Lamport and vector clocks",
        })
    }

    /// The clocks that a summary starts with. A lab with hints says more with its labels, unless clocks are its subject.
    pub fn summary_clocks(&self, run: &Run) -> ClockLabels {
        let is_plain = self.hints.is_from_lab() && !self.hints.run.features_clocks;
        if is_plain { ClockLabels::None } else { run.scenario().lab.spec().clocks }
    }
}

/// A summary in a preset size: everything in `fixed_range`, or else the run's key events.
pub fn figure_view(
    run: &Run,
    index: &DiagramIndex,
    axis: Axis,
    preset: FigurePreset,
    fixed_range: Option<(f64, f64)>,
) -> DiagramView {
    let request = FigureRequest {
        may_skip: fixed_range.is_none(),
        ..FigureRequest::story(FigureSize::Preset(preset), fixed_range)
    };
    fit_figure(run, index, DiagramView::summary(run, index, axis), request)
}

impl FigureRequest {
    /// The steps, with as much around them as fits.
    pub const fn story(size: FigureSize, range: Option<(f64, f64)>) -> FigureRequest {
        FigureRequest { size, range, may_skip: true, shows_steps: true, has_caption: false }
    }
}

/// Chooses the range, the lanes, the size and the spacing of a figure. `base` gives its axis, detail and clocks.
pub fn fit_figure(run: &Run, index: &DiagramIndex, base: DiagramView, request: FigureRequest) -> DiagramView {
    let trace = run.trace();
    let bound = |units: f64| index.first_record_after(base.axis, trace, units);
    let filtered = index.filter().and_then(RecordFilter::ends).map(|(first, last)| first..last + 1);
    let requested = request.range.map(|(from, to)| bound(from - 0.5)..bound(to).max(bound(from - 0.5))).or(filtered);
    let records = requested.clone().unwrap_or(0..trace.len());
    let view = DiagramView {
        excerpt: if request.shows_steps { Highlights::among(run, index, &records) } else { Highlights::default() },
        left_out: index.filter().map(RecordFilter::excluded_lanes).unwrap_or_default(),
        lit: run.cited_records(),
        footer: true,
        scale: None,
        ..base
    };
    let mut planner = Planner { run, index, request, view, records };
    if let FigureSize::Preset(preset) = request.size {
        let view = &mut planner.view;
        (view.width, view.millimetres, view.orientation) =
            (preset.width(), Some(preset.width_mm()), Orientation::Right);
    }
    planner.view.expanded =
        planner.view.expanded_after_toggling(&groups_to_expand(run, index, &planner.view, &planner.records));
    if requested.is_none() && request.may_skip && planner.view.excerpt.has_story(run) {
        planner.records = Cutter::new(run, index, &planner.content()).story(&planner.view.excerpt.events);
    }
    planner.hide_idle_lanes();
    if planner.view.axis == Axis::Story && (request.may_skip || planner.content().marks.len() <= EXPORT_MARKS_MAX) {
        planner.fit_story_axis()
    } else {
        planner.fit_linear_axis()
    }
}

/// A width with a number of rows, and the least label room for which it is good enough.
#[derive(Clone, Copy, Debug)]
struct Canvas {
    width: f32,
    rows: u8,
    label_room: LabelRoom,
    /// The share of the length that words may take. The rest shows how long things take.
    fill: f32,
}

struct Planner<'a> {
    run: &'a Run,
    index: &'a DiagramIndex,
    request: FigureRequest,
    view: DiagramView,
    records: Range<RecordId>,
}

impl Planner<'_> {
    fn content(&self) -> Content {
        Content::select(self.run, self.index, &self.view, self.records.clone(), usize::MAX)
    }

    fn lanes(&self) -> Lanes {
        Lanes::of(self.run, self.index, &self.view)
    }

    fn hide_idle_lanes(&mut self) {
        if self.view.folded {
            self.view.left_out = idle_lanes(self.run, self.index, &self.view, &self.content());
        }
    }

    fn has_clocks(&self) -> bool {
        self.view.labels != ClockLabels::None || self.view.numbers_events
    }

    /// The distance between lanes that a figure wants, and the least that it accepts.
    fn lane_spacings(&self) -> [f32; 2] {
        // A wider figure is taller too, or its arrows would be flat.
        let total = (self.view.width * 0.27).clamp(210.0, 290.0);
        let preferred = (total / self.lanes().all.len().saturating_sub(1).max(1) as f32).min(total * 0.45);
        if self.has_clocks() { [preferred.max(76.0), 62.0] } else { [preferred.max(58.0), 44.0] }
    }

    /// The height of a slide that is left for the lanes.
    fn slide_room(&self, width: f32) -> f32 {
        let caption = CAPTION_PX[0] + CAPTION_PX[1] * self.view.excerpt.events.len().div_ceil(2) as f32;
        width * 9.0 / 16.0 - FOOTER_PX - if self.request.has_caption { caption } else { 0.0 }
    }

    /// The canvases to try, best first. The last one is the largest.
    fn canvases(&self) -> Vec<Canvas> {
        let (width, [_, spacing_min]) = (self.view.width, self.lane_spacings());
        let row_min = height_for(self.lanes().all.len(), spacing_min);
        let canvas = |width: f32, rows: u8, label_room: LabelRoom| Canvas { width, rows, label_room, fill: FILL_MAX };
        let own_rows = if self.view.orientation == Orientation::Down || !self.has_clocks() || self.request.may_skip {
            1
        } else {
            ROWS_MAX
        };
        match self.request.size {
            FigureSize::Preset(FigurePreset::Slide) => {
                let widths = SLIDE_ZOOMS.map(|zoom| width * zoom);
                let preferred = widths
                    .into_iter()
                    .filter(|&width| self.slide_room(width) >= height_for(self.lanes().all.len(), spacing_min + 8.0));
                let mut all: Vec<Canvas> = preferred
                    .map(|width| Canvas { fill: FILL_PREFERRED, ..canvas(width, 1, LabelRoom::Readable) })
                    .collect();
                for (rows, label_room) in [
                    (1, LabelRoom::Readable),
                    (1, LabelRoom::Tight),
                    (2, LabelRoom::Readable),
                    (2, LabelRoom::Tight),
                    (3, LabelRoom::Tight),
                ] {
                    let tall = widths.into_iter().filter(|&width| self.slide_room(width) >= f32::from(rows) * row_min);
                    all.extend(tall.map(|width| canvas(width, rows, label_room)));
                }
                if all.is_empty() { vec![canvas(widths[widths.len() - 1], 1, LabelRoom::Tight)] } else { all }
            }
            FigureSize::Preset(preset) => {
                let on_page = ((HEIGHT_MAX_MM * width / preset.width_mm() - FOOTER_PX) / row_min).max(1.0) as u8;
                let rows_max = match self.request.may_skip {
                    true if self.view.excerpt.has_story(self.run) && !self.has_clocks() => on_page.min(STORY_ROWS_MAX),
                    false if self.has_clocks() => ROWS_MAX,
                    _ => on_page,
                };
                (1..=rows_max)
                    .map(|rows| canvas(width, rows, LabelRoom::Readable))
                    .chain([canvas(width, rows_max, LabelRoom::Tight)])
                    .collect()
            }
            FigureSize::FixedWidth => (1..=own_rows)
                .map(|rows| canvas(width, rows, if self.request.may_skip { LabelRoom::Tight } else { LabelRoom::Bare }))
                .collect(),
            FigureSize::Growing => vec![canvas(width, 1, LabelRoom::Bare)],
        }
    }

    /// The length of one row of a canvas.
    fn row_length(&self, lanes: &Lanes, canvas: Canvas) -> f32 {
        axis_length(lanes, &DiagramView { width: canvas.width, ..self.view.clone() })
    }

    /// The first of some canvases on which everything fits.
    fn first_fitting(&self, canvases: &[Canvas]) -> Option<Canvas> {
        let content = self.content();
        let mut spacing = Spacing::new(self.run, self.index, &self.view, &content, None);
        canvases.iter().copied().find(|&canvas| {
            let row = self.row_length(&content.lanes, canvas);
            spacing.set_rows(row, canvas.rows > 1);
            spacing.length_min(canvas.label_room) <= canvas.fill * row * f32::from(canvas.rows)
        })
    }

    fn fit_story_axis(mut self) -> DiagramView {
        let mut canvases = self.canvases();
        let mut canvas = self.first_fitting(&canvases);
        if canvas.is_none() && self.request.may_skip {
            self.view.hides_faint = true;
            canvas = self.first_fitting(&canvases);
            if canvas.is_none() {
                self.cut_to_fit(Canvas { label_room: LabelRoom::Readable, ..canvases[canvases.len() - 1] });
                self.hide_idle_lanes();
                canvas = self.first_fitting(&canvases);
            }
        }
        let canvas = canvas.or_else(|| canvases.pop()).expect("there is always at least one canvas");
        (self.view.width, self.view.rows) = (canvas.width, canvas.rows);
        let content = self.content();
        let mut spacing = Spacing::new(self.run, self.index, &self.view, &content, None);
        if self.request.size == FigureSize::Growing && self.has_clocks() {
            let missing = spacing.length_min(LabelRoom::Tight) * 1.05 - axis_length(&content.lanes, &self.view);
            self.grow_axis(missing.max(0.0));
        }
        self.set_height();
        let row = axis_length(&content.lanes, &self.view);
        spacing.set_rows(row, canvas.rows > 1);
        self.view.set_scale(spacing.fit(row * f32::from(canvas.rows)));
        self.view
    }

    /// Keeps as much around the anchors as fits on a canvas. A run without steps keeps all its bands if it can.
    fn cut_to_fit(&mut self, canvas: Canvas) {
        let content = self.content();
        if content.marks.is_empty() {
            return;
        }
        let cutter = Cutter::new(self.run, self.index, &content);
        let anchors = cutter.anchors(&self.view.excerpt);
        // A mark needs at least a few pixels, so more context than this never fits.
        let context_max = (canvas.width as usize * usize::from(canvas.rows) / 3).min(2 * content.marks.len());
        let contexts: Vec<usize> = (0..=context_max).collect();
        let has_story = self.view.excerpt.has_story(self.run);
        for keeps_bands in [true, false].into_iter().filter(|keeps_bands| !(*keeps_bands && has_story)) {
            self.view.excerpt.keeps_bands = keeps_bands;
            let mut fits = |context: usize| {
                (self.records, self.view.excerpt.skips) = cutter.cut(&anchors, context);
                self.first_fitting(&[canvas]).is_some()
            };
            let context = contexts.partition_point(|&context| fits(context)).saturating_sub(1);
            if fits(context) && context >= CONTEXT_MIN {
                break;
            }
        }
        // A step that is no mark, such as a partition, may lie beyond the marks that are kept.
        let steps = &self.view.excerpt.events;
        let units = |event: &super::KeyEvent| self.index.units(Axis::Story, self.run.trace(), event.id);
        let splits: Vec<f64> = steps.iter().map(units).collect();
        for event in steps {
            self.records = self.records.start.min(event.id)..self.records.end.max(event.id + 1);
        }
        for at in splits {
            if let Some(i) = self.view.excerpt.skips.iter().position(|&(from, to)| from < at && at < to) {
                let (from, to) = self.view.excerpt.skips[i];
                self.view.excerpt.skips.splice(i..=i, [(from, at), (at, to)]);
            }
        }
    }

    fn grow_axis(&mut self, px: f32) {
        let length =
            if self.view.orientation == Orientation::Down { &mut self.view.height } else { &mut self.view.width };
        *length = (*length + px).min(WIDTH_MAX.max(*length));
    }

    fn set_height(&mut self) {
        let ([spacing, spacing_min], lanes, rows) =
            (self.lane_spacings(), self.lanes().all.len(), f32::from(self.view.rows));
        let view = &mut self.view;
        let height = |spacing: f32| rows * height_for(lanes, spacing) + FOOTER_PX;
        view.height = match self.request.size {
            FigureSize::Preset(FigurePreset::Slide) => view.width * 9.0 / 16.0,
            FigureSize::Preset(preset) => {
                let page = HEIGHT_MAX_MM * view.width / preset.width_mm();
                height(spacing).min(if view.rows > 1 { page.max(height(spacing_min)) } else { page })
            }
            _ if view.orientation == Orientation::Down => view.height,
            FigureSize::FixedWidth if view.rows == 1 && !view.folded => view.height,
            _ => height(spacing.max(70.0)),
        };
    }

    /// On the time axis and the logical axis, nothing moves. Clocks get room only if the figure is no preset.
    fn fit_linear_axis(mut self) -> DiagramView {
        let (content, trace) = (self.content(), self.run.trace());
        let units = |id: RecordId| self.index.units(self.view.axis, trace, id);
        let marked =
            content.marks.first().zip(content.marks.last()).map(|(first, last)| (units(first.id), units(last.id)));
        let (from, to) = self
            .request
            .range
            .or(marked)
            .unwrap_or((0.0, self.index.end(self.view.axis, self.run.scenario().until_us as f64)));
        let steps = self.view.excerpt.events.iter().map(|event| units(event.id));
        let (from, to) = steps.fold((from, to), |(from, to), at| (from.min(at), to.max(at)));
        let margin =
            if to > from { (to - from) * if self.request.range.is_some() { 0.02 } else { 0.06 } } else { 500.0 };
        (self.view.from, self.view.to) = (from - margin, to + margin);
        self.set_height();
        let is_preset = matches!(self.request.size, FigureSize::Preset(_));
        if !is_preset && self.has_clocks() && content.marks.len() <= EXPORT_MARKS_MAX / 10 {
            self.grow_until_clocks_fit();
        }
        self.view
    }

    /// Tries ever larger pictures, and keeps the first with room for all clocks, or else the best.
    fn grow_until_clocks_fit(&mut self) {
        let (frame, original) = (self.run.frame(), self.view.clone());
        let is_down = original.orientation == Orientation::Down;
        let mut best = (u32::MAX, original.clone());
        for (longer, broader) in GROWTH {
            let longer = if self.request.size == FigureSize::Growing { longer } else { 1.0 };
            self.view = original.clone();
            self.grow_axis((longer - 1.0) * if is_down { original.height } else { original.width });
            *(if is_down { &mut self.view.width } else { &mut self.view.height }) *= broader;
            let missing =
                lay_out(self.run, self.index, &DiagramView { footer: false, ..self.view.clone() }, &frame).clockless;
            if missing < best.0 {
                best = (missing, self.view.clone());
            }
            if missing == 0 {
                break;
            }
        }
        self.view = best.1;
    }
}
