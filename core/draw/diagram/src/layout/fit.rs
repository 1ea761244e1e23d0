//! Fits a selection to the size of a figure, along an axis. One that has no room there goes down the
//! page; see [`page`]. A size changes the direction and the spacing, but never what is drawn.

pub(crate) mod page;

use crate::layout::axis::{
    Draft, EXPORT_MARKS_MAX, FOOTER_PX, axis_length, lay_out, row_height, violations_height,
};
use crate::layout::caption::OmittedTexts;
use crate::layout::preset::{FigurePreset, SLIDE_ZOOMS};
use crate::layout::rows::{Paper, Style};
use crate::layout::scale::{LabelRoom, Spacing};
use crate::layout::view::{DiagramView, Mode};
use crate::scene::geometry::Orientation;
use crate::select::caption::Caption;
use crate::select::drawing::Drawing;
use crate::select::lanes::Lanes;
use crate::select::pointer::Pointer;
use crate::select::selection::Selection;
use crate::select::source::Source;
use crate::select::times::Axis;
use lightcone_spec::ClockLabels;
use lightcone_trace::RecordId;
use std::ops::Range;

/// A figure fits on an A4 page with its caption.
const HEIGHT_MAX_MM: f32 = 215.0;
/// The share of the page for a vertical axis. The rest is for the caption.
const AXIS_SHARE_OF_PAGE: f32 = 0.7;
/// The share of the axis that words take at most, and on a slide that could still shrink.
const FILL_MAX: f32 = 0.97;
const FILL_PREFERRED: f32 = 0.78;
/// How much wider than its widest canvas a slide gets, if its clocks have no room.
const CROWDED_SLIDE_ZOOMS: [f32; 5] = [1.15, 1.3, 1.5, 1.75, 2.0];
/// Estimates of the height of a caption's title, and of each of its lines of steps.
const CAPTION_PX: [f32; 2] = [26.0, 21.0];
/// A figure whose range the user has chosen wraps onto at most this many rows.
const ROWS_MAX: u8 = 40;
/// A figure for paper rather takes many pages than drops its words.
const PAPER_ROWS_MAX: u8 = 250;
/// With more rows, a figure takes several pages anyway, and a search for its best spacing many seconds.
const SEARCHED_ROWS_MAX: u8 = 20;
/// The most canvases that are tried, from the first that seems to fit.
const CANVASES_TRIED_MAX: usize = 16;
/// The most rows that a figure adds to the first of those.
const FURTHER_ROWS_MAX: u8 = 4;
const WIDTH_DEFAULT: f32 = 1_200.0;
/// The widest figure that widening makes, so that it still fits in a PNG.
const WIDTH_MAX: f32 = 8_000.0;
/// The factors along and across a linear axis by which a figure grows until its clocks fit.
const GROWTH: [(f32, f32); 8] = [
    (1.0, 1.0),
    (1.5, 1.2),
    (2.2, 1.4),
    (3.3, 1.6),
    (5.0, 1.8),
    (6.6, 2.0),
    (6.6, 3.0),
    (6.6, 4.5),
];

/// What limits the size of a figure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FigureSize {
    Preset(FigurePreset),
    /// The canvas's width. If clocks need more, the figure wraps and gets taller.
    FixedWidth,
    /// The canvas's size, or wider if clocks need that.
    Growing,
}

/// The space for a figure, and the part of its run that it shows.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FigureRequest {
    pub size: FigureSize,
    /// The width and height that a size other than a preset starts from. By default, 1,200 pixels and
    /// what the lanes need.
    pub canvas: Option<(f32, f32)>,
    pub axis: Axis,
    /// In axis units. Without one, the figure shows all that is selected.
    pub range: Option<(f64, f64)>,
    /// The numbers of the first and the last step to show, in the place of a range.
    pub steps: Option<(u32, u32)>,
    /// Whether the figure has to leave room for a caption.
    pub has_caption: bool,
    pub omitted: OmittedTexts,
    /// The direction of time. By default it is that of the screen, if the size can hold it.
    pub orientation: Option<Orientation>,
    /// For a page or a column, with the caption. It may be infinite.
    pub height_max_mm: f32,
}

impl FigureRequest {
    /// What an A4 or a letter page has left for a figure under a heading, and half of that.
    pub const PAGE_HEIGHT_MM: f32 = 240.0;
    pub const HALF_PAGE_HEIGHT_MM: f32 = 120.0;

    /// A figure on the story axis, without a caption.
    pub const fn story(size: FigureSize, range: Option<(f64, f64)>) -> FigureRequest {
        FigureRequest {
            size,
            range,
            steps: None,
            canvas: None,
            axis: Axis::Story,
            omitted: OmittedTexts::NONE,
            has_caption: false,
            orientation: None,
            height_max_mm: FigureRequest::PAGE_HEIGHT_MM,
        }
    }

    /// The records that the steps or the range ask for.
    fn records(&self, source: Source, selection: &Selection) -> Option<Range<RecordId>> {
        if let Some(numbers) = self.steps {
            return source.records_of_steps(selection, numbers);
        }
        let bound = |units: f64| source.times().first_beyond(self.axis, units);
        let (from, to) = self.range?;
        Some(bound(from - 0.5)..bound(to).max(bound(from - 0.5)))
    }

    /// `None` unless the figure is for a page or a column.
    fn paper_preset(&self) -> Option<FigurePreset> {
        match self.size {
            FigureSize::Preset(preset @ (FigurePreset::Page | FigurePreset::Column)) => {
                Some(preset)
            }
            _ => None,
        }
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

/// A canvas that may be filled up to [`FILL_MAX`].
fn full_canvas(width: f32, rows: u8, label_room: LabelRoom) -> Canvas {
    Canvas {
        width,
        rows,
        label_room,
        fill: FILL_MAX,
    }
}

#[derive(Clone)]
pub(crate) struct Fitter<'a> {
    source: Source<'a>,
    /// `None` if the figure has no caption.
    caption: Option<Caption>,
    request: FigureRequest,
    view: DiagramView,
}

impl<'a> Fitter<'a> {
    pub(crate) fn new(
        source: Source<'a>,
        mut selection: Selection,
        pointer: Pointer,
        request: FigureRequest,
    ) -> Fitter<'a> {
        let caption = request.has_caption.then(|| source.caption(&selection));
        selection.excerpt.numbered |= request.has_caption;
        let mut part = None;
        if let Some(records) = request.records(source, &selection) {
            if request.has_caption {
                part = source.part_text(&selection, &records);
            }
            selection = source.narrow(selection, records);
        }

        let lanes = source.process_count() - selection.lanes.left_out.len();
        let mut view = DiagramView {
            selection,
            pointer,
            axis: request.axis,
            footer: true,
            omitted: request.omitted,
            part,
            ..DiagramView::whole(WIDTH_DEFAULT, lanes, 0.0, 1.0)
        };
        (view.width, view.height) = request.canvas.unwrap_or((view.width, view.height));
        if let FigureSize::Preset(preset) = request.size {
            view.width = preset.width();
            view.millimetres = Some(preset.width_mm());
        } else if request.orientation == Some(Orientation::Down) {
            view.orientation = Orientation::Down;
        }

        Fitter {
            source,
            caption,
            request,
            view,
        }
    }

    /// The paper of a figure along an axis.
    fn paper(&self) -> Paper {
        Paper {
            height_max_mm: self.height_max_mm(),
            omits_sentences: false,
            has_rows_of_steps: false,
            style: Style::PLAIN,
        }
    }

    /// Chooses between a time axis and rows of steps.
    pub(crate) fn fit(mut self) -> DiagramView {
        let is_paper = self.request.paper_preset().is_some();
        let has_story_axis = self.view.axis == Axis::Story;
        let is_sideways = self.request.orientation == Some(Orientation::Right);
        // A story that has no room sideways, however many rows it gets, would be a tangle.
        if is_paper && has_story_axis && is_sideways && self.is_story() && !self.fits() {
            self.request.orientation = Some(Orientation::Down);
        }

        if has_story_axis && self.request.orientation != Some(Orientation::Right) {
            let chosen = if is_paper {
                self.fit_page()
            } else if self.keeps_axis() {
                None
            } else {
                self.fit_rows()
            };
            if let Some(view) = chosen {
                return view;
            }
        }
        if is_paper {
            self.view.orientation = self.request.orientation.unwrap_or_default();
            self.view.mode = Mode::Paper(self.paper());
        }
        self.fit_axis()
    }

    /// Whether the figure shows steps, and not a stretch of time.
    fn is_story(&self) -> bool {
        self.request.range.is_none()
    }

    /// Whether time runs to the right in a figure that is not for paper. A slide is too low for rows.
    fn keeps_axis(&self) -> bool {
        let selection = &self.view.selection;
        let is_slide = self.request.size == FigureSize::Preset(FigurePreset::Slide);
        match self.request.orientation {
            Some(_) => false,
            None if is_slide && selection.folded && self.is_story() => {
                !(selection.wants_rows && selection.is_tangled) && self.fits()
            }
            None => !selection.wants_rows,
        }
    }

    /// The drawing in one row of the story axis, if all its words have room there.
    fn fit_one_row(self) -> Option<DiagramView> {
        let row = full_canvas(self.view.width, 1, LabelRoom::Readable);
        self.first_fitting(&[row])?;
        Some(self.fit_story_axis(row))
    }

    fn fit_axis(self) -> DiagramView {
        if self.view.axis == Axis::Story
            && (self.is_story() || self.drawing().marks.len() <= EXPORT_MARKS_MAX)
        {
            self.fit_best_canvas()
        } else {
            self.fit_linear_axis()
        }
    }

    /// Uses the best canvas that fits, or else the largest of the usual ones. What fits is an estimate, since
    /// it depends on a canvas's height. So later ones are tried if the axis overflows, a clock is
    /// missing, or a slide is so low that it misleads.
    fn fit_best_canvas(&self) -> DiagramView {
        let usual = self.canvases();
        let all = self.all_canvases();
        let Some(first) = self.first_fitting(&all) else {
            return self.clone().fit_story_axis(usual[usual.len() - 1]);
        };
        if all[first].rows > SEARCHED_ROWS_MAX {
            return self.clone().fit_many_rows(all[first]);
        }
        let is_slide = self.request.size == FigureSize::Preset(FigurePreset::Slide);
        let mut views = Vec::new();
        let is_near = |canvas: &&Canvas| canvas.rows <= all[first].rows + FURTHER_ROWS_MAX;
        for &canvas in all[first..].iter().take(CANVASES_TRIED_MAX).filter(is_near) {
            let view = self.clone().fit_story_axis(canvas);
            let room = axis_length(&self.lanes(), &view) * f32::from(view.rows);
            let overflows = view
                .scale
                .as_ref()
                .is_some_and(|scale| scale.length() as f32 > room + 1.0);
            let (missing, misleading) = if is_slide {
                let figure = self.figure(&view);
                (figure.scene.counts.clockless, figure.defects().misleading())
            } else if self.has_clocks() {
                (lay_out(self.source, &view).counts.clockless, 0)
            } else {
                (0, 0)
            };
            let flaws = (overflows, missing > 0, misleading);
            if flaws == (false, false, 0) {
                return view;
            }
            views.push((flaws, view));
        }
        let best = views.into_iter().min_by_key(|(flaws, _)| *flaws);
        best.expect("the first canvas is among them").1
    }

    fn drawing(&self) -> Drawing<'_> {
        self.view.drawing(self.source, usize::MAX)
    }

    fn lanes(&self) -> Lanes {
        self.view.lanes(self.source)
    }

    fn has_clocks(&self) -> bool {
        self.view.selection.labels != ClockLabels::None || self.view.selection.numbers_events
    }

    /// The distance between lanes that a figure wants, and the least that it accepts.
    fn lane_spacings(&self) -> [f32; 2] {
        // A wider figure is taller too, or its arrows would be flat.
        let total = (self.view.width * 0.27).clamp(210.0, 290.0);
        let preferred =
            (total / self.lanes().count().saturating_sub(1).max(1) as f32).min(total * 0.45);
        if self.has_clocks() {
            [preferred.max(76.0), 62.0]
        } else {
            [preferred.max(58.0), 44.0]
        }
    }

    /// The height of a slide that is left for the lanes.
    fn slide_room(&self, width: f32) -> f32 {
        let mut caption = CAPTION_PX[0];
        if !self.view.omitted.sentences {
            caption += CAPTION_PX[1] * self.view.selection.excerpt.events.len().div_ceil(2) as f32;
        }
        width * 9.0 / 16.0
            - FOOTER_PX
            - if self.request.has_caption {
                caption
            } else {
                0.0
            }
    }

    /// The canvases to try, best first. The last one is the largest.
    fn canvases(&self) -> Vec<Canvas> {
        match self.request.size {
            FigureSize::Preset(FigurePreset::Slide) => self.slide_canvases(),
            FigureSize::Preset(preset) => self.page_canvases(preset),
            FigureSize::FixedWidth => self.fixed_width_canvases(),
            FigureSize::Growing => vec![full_canvas(self.view.width, 1, LabelRoom::Tight)],
        }
    }

    /// A slide has a fixed shape, so it can only gain room from smaller type: a wider canvas.
    fn slide_canvases(&self) -> Vec<Canvas> {
        let widths = SLIDE_ZOOMS.map(|zoom| self.view.width * zoom);
        let lanes = self.lanes();
        let [_, spacing_min] = self.lane_spacings();

        // The best slide has a single row with room to spare.
        let roomy_row = row_height(&lanes, spacing_min + 8.0);
        let mut canvases = Vec::new();
        for width in widths {
            if self.slide_room(width) >= roomy_row {
                canvases.push(Canvas {
                    fill: FILL_PREFERRED,
                    ..full_canvas(width, 1, LabelRoom::Readable)
                });
            }
        }

        // Then try every size of type before giving labels less room, or adding a row.
        let row_min = row_height(&lanes, spacing_min);
        for (rows, label_room) in [
            (1, LabelRoom::Readable),
            (1, LabelRoom::Tight),
            (2, LabelRoom::Readable),
            (2, LabelRoom::Tight),
            (3, LabelRoom::Tight),
        ] {
            for width in widths {
                if self.slide_room(width) >= f32::from(rows) * row_min {
                    canvases.push(full_canvas(width, rows, label_room));
                }
            }
        }

        if canvases.is_empty() {
            canvases.push(full_canvas(widths[widths.len() - 1], 1, LabelRoom::Tight));
        }
        canvases
    }

    /// On a page, a figure gets more rows first, and less room for labels only as a last resort.
    fn page_canvases(&self, preset: FigurePreset) -> Vec<Canvas> {
        let width = self.view.width;
        let [_, spacing_min] = self.lane_spacings();
        let row_min = row_height(&self.lanes(), spacing_min);
        let page_px = HEIGHT_MAX_MM * width / preset.width_mm() - FOOTER_PX;
        let rows_on_page = (page_px / row_min).max(1.0) as u8;

        let rows_max = if self.has_clocks() {
            ROWS_MAX
        } else {
            rows_on_page
        };
        (1..=rows_max)
            .map(|rows| full_canvas(width, rows, LabelRoom::Readable))
            .chain([full_canvas(width, rows_max, LabelRoom::Tight)])
            .collect()
    }

    fn fixed_width_canvases(&self) -> Vec<Canvas> {
        let may_wrap =
            self.view.orientation == Orientation::Right && (self.has_clocks() || self.is_story());
        let rows_max = if may_wrap { ROWS_MAX } else { 1 };
        (1..=rows_max)
            .map(|rows| full_canvas(self.view.width, rows, LabelRoom::Tight))
            .collect()
    }

    /// What needs room along the axis, once the view has its height.
    fn spacing(&self) -> Spacing {
        let view = &self.view;
        let height = match self.request.size {
            _ if view.orientation == Orientation::Down => view.height,
            FigureSize::Preset(FigurePreset::Slide) => {
                self.slide_room(view.width) / f32::from(view.rows)
            }
            _ => (view.height - FOOTER_PX) / f32::from(view.rows),
        };
        Spacing::new(
            Draft::new(self.source, view, self.drawing(), height),
            view,
            None,
        )
    }

    /// The position of the first of some canvases on which everything fits.
    fn first_fitting(&self, canvases: &[Canvas]) -> Option<usize> {
        let mut one_row = self.clone();
        one_row.view.rows = 1;
        one_row.set_height();
        let mut spacing = one_row.spacing();
        let lanes = self.lanes();
        // A run that needs more than the most rows is not placed to its end.
        let rows_max = canvases.iter().map(|canvas| canvas.rows).max()?;
        // The last canvas with the length that it has needed. More rows of its width need the same.
        let mut known: Option<(Canvas, f32)> = None;
        canvases.iter().position(|&canvas| {
            one_row.view.width = canvas.width;
            let row = axis_length(&lanes, &one_row.view);
            let room = canvas.fill * row * f32::from(canvas.rows);
            spacing.set_rows(row, canvas.rows > 1);
            if canvas.rows == 1 {
                return spacing.fits(canvas.label_room, room);
            }
            let is_alike = |(other, _): &(Canvas, f32)| {
                (other.width, other.label_room) == (canvas.width, canvas.label_room)
            };
            let length = known.filter(is_alike).map_or_else(
                || spacing.length_min(canvas.label_room, row * f32::from(rows_max)),
                |(_, length)| length,
            );
            known = Some((canvas, length));
            length <= room
        })
    }

    fn fits(&self) -> bool {
        self.first_fitting(&self.all_canvases()).is_some()
    }

    /// With the last resorts. A story that is too long for a page goes on below it.
    fn all_canvases(&self) -> Vec<Canvas> {
        let mut canvases = self.canvases();
        let largest = canvases[canvases.len() - 1];
        if self.request.paper_preset().is_some() {
            let rows = largest.rows + 1..=PAPER_ROWS_MAX;
            canvases.extend(rows.map(|rows| Canvas { rows, ..largest }));
        }
        // A slide cannot grow, so its type shrinks before a clock is dropped. A user who has fixed the
        // direction keeps the type's size, and is told about the clocks.
        let is_slide = self.request.size == FigureSize::Preset(FigurePreset::Slide);
        if is_slide && self.has_clocks() && self.request.orientation.is_none() {
            let row_min = row_height(&self.lanes(), self.lane_spacings()[1]);
            canvases.extend(CROWDED_SLIDE_ZOOMS.map(|zoom| {
                let width = largest.width * zoom;
                let rows = (self.slide_room(width) / row_min).max(1.0) as u8;
                full_canvas(width, rows, LabelRoom::Tight)
            }));
        }
        canvases
    }

    fn fit_story_axis(mut self, canvas: Canvas) -> DiagramView {
        self.view.width = canvas.width;
        self.view.rows = canvas.rows;
        self.set_height();
        let mut spacing = self.spacing();

        let lanes = self.lanes();
        if self.request.size == FigureSize::Growing && self.has_clocks() {
            let missing = spacing.length_min(LabelRoom::Tight, f32::MAX) * 1.05
                - axis_length(&lanes, &self.view);
            self.grow_axis(missing.max(0.0));
        }
        let row = axis_length(&lanes, &self.view);
        spacing.set_rows(row, canvas.rows > 1);
        let length = row * f32::from(canvas.rows);
        let scale = spacing
            .fit(length)
            .unwrap_or_else(|| spacing.overflow(length, LabelRoom::Tight, 1.0));
        self.view.with_scale(&scale)
    }

    /// Spaces the axis in one pass, and takes as many rows as that needs.
    fn fit_many_rows(mut self, canvas: Canvas) -> DiagramView {
        self.view.rows = canvas.rows;
        self.set_height();
        let row = axis_length(&self.lanes(), &self.view);
        let mut spacing = self.spacing();
        spacing.set_rows(row, true);
        let scale = spacing.in_whole_rows(canvas.label_room);
        self.view.rows = (scale.length() as f32 / row).round() as u8;
        self.set_height();
        self.view.with_scale(&scale)
    }

    fn grow_axis(&mut self, px: f32) {
        let length = if self.view.orientation == Orientation::Down {
            &mut self.view.height
        } else {
            &mut self.view.width
        };
        *length = (*length + px).min(WIDTH_MAX.max(*length));
    }

    fn set_height(&mut self) {
        let [spacing, spacing_min] = self.lane_spacings();
        let lanes = self.lanes();
        let rows = f32::from(self.view.rows);
        let view = &self.view;
        let violations_px = violations_height(self.source, view);
        let height =
            |spacing: f32| rows * (row_height(&lanes, spacing) + violations_px) + FOOTER_PX;
        self.view.height = match self.request.size {
            FigureSize::Preset(FigurePreset::Slide) => view.width * 9.0 / 16.0,
            FigureSize::Preset(preset) if view.orientation == Orientation::Down => {
                AXIS_SHARE_OF_PAGE * self.request.height_max_mm * view.width / preset.width_mm()
            }
            FigureSize::Preset(preset) => {
                let page = HEIGHT_MAX_MM * view.width / preset.width_mm();
                let height_max = match height(spacing_min) {
                    // Clocks get their room if the figure takes further pages anyway.
                    least if view.rows > 1 && least > page && self.has_clocks() => f32::MAX,
                    least if view.rows > 1 => page.max(least),
                    _ => page,
                };
                height(spacing).min(height_max)
            }
            _ if view.orientation == Orientation::Down => view.height,
            FigureSize::FixedWidth if view.rows == 1 && !view.selection.folded => view.height,
            _ => height(spacing.max(70.0)),
        };
    }

    /// On the time axis and the logical axis, nothing moves. Clocks get room only if the figure is
    /// no preset.
    fn fit_linear_axis(mut self) -> DiagramView {
        let marks = self.drawing().marks;
        let times = self.source.times();
        let units = |id: RecordId| times.units(self.view.axis, id);
        let marked = marks
            .first()
            .zip(marks.last())
            .map(|(first, last)| (units(first.id), units(last.id)));
        let (from, to) = self
            .request
            .range
            .or(marked)
            .unwrap_or((0.0, times.end_units(self.view.axis)));
        let steps = self
            .view
            .selection
            .excerpt
            .events
            .iter()
            .map(|event| units(event.id));
        let (from, to) = steps.fold((from, to), |(from, to), at| (from.min(at), to.max(at)));
        let margin = if to > from {
            (to - from)
                * if self.request.range.is_some() {
                    0.02
                } else {
                    0.06
                }
        } else {
            500.0
        };
        self.view.from = from - margin;
        self.view.to = to + margin;
        self.set_height();
        let is_preset = matches!(self.request.size, FigureSize::Preset(_));
        if !is_preset && self.has_clocks() && marks.len() <= EXPORT_MARKS_MAX / 10 {
            self.grow_until_clocks_fit();
        }
        self.view
    }

    /// Tries ever larger pictures, and keeps the first with room for all clocks, or else the best.
    fn grow_until_clocks_fit(&mut self) {
        let original = self.view.clone();
        let mut best = (u32::MAX, original.clone());
        for (longer, broader) in GROWTH {
            let longer = if self.request.size == FigureSize::Growing {
                longer
            } else {
                1.0
            };
            self.view = original.clone();
            if original.orientation == Orientation::Down {
                self.grow_axis((longer - 1.0) * original.height);
                self.view.width *= broader;
            } else {
                self.grow_axis((longer - 1.0) * original.width);
                self.view.height *= broader;
            }
            let lanes_only = DiagramView {
                footer: false,
                ..self.view.clone()
            };
            let missing = lay_out(self.source, &lanes_only).counts.clockless;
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
