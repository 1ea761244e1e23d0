//! Chooses the direction and the spacing of a figure for a report, and of the rows on screen.
//!
//! A run that the screen shows in one row stays horizontal if the page can hold it. Any other goes
//! down the page, and takes further pages if it has to.

use super::{FigureRequest, FigureSize, Fitter};
use crate::layout::figure::RunFigure;
use crate::layout::preset::FigurePreset;
use crate::layout::rows::{Paper, Style, VerticalLayout};
use crate::layout::view::{DiagramView, Mode};
use crate::scene::geometry::Orientation;

/// More marks fill over ten pages, and are drawn along an axis instead.
pub(crate) const ROWS_MARKS_MAX: usize = 1_500;

/// From the most generous to the tightest, each with the share of the page that the figure may fill
/// before its repair.
const STYLES: [(Style, f32); 9] = [
    (Style::new(2.2, 0.0), 0.4),
    (Style::new(1.4, 0.0), 0.8),
    (Style::PLAIN, 0.97),
    (Style::new(0.7, 0.0), 0.97),
    (Style::new(0.7, 0.06), 0.97),
    (Style::new(0.7, 0.0).dense(), 0.97),
    (Style::new(0.5, 0.0).dense(), 0.99),
    (Style::new(0.5, 0.06).dense(), 1.0),
    (Style::new(0.3, 0.1).dense(), 1.0),
];
/// The styles for a figure that takes another page to keep its arrows off its marks.
const ROOMY_STYLES: [Style; 3] = [
    Style::new(0.7, 0.0).dense(),
    Style::PLAIN,
    Style::new(1.4, 0.0),
];
/// For a figure that lacks words although it takes a second page. Joined bands need fewer of them.
const SECOND_PAGE_STYLE: Style = Style::new(1.4, 0.0).dense();
/// The styles for a figure that grows until all its clocks have room.
const CLOCK_STYLES: [Style; 4] = [
    Style::PLAIN,
    Style::new(2.2, 0.0),
    Style::new(4.0, 0.0),
    Style::new(7.0, 0.0),
];
/// A figure with more defects is too crowded, although it fits.
const PASSABLE_DEFECTS_MAX: usize = 2;
/// A figure with fewer arrows for each curve looks bent.
const ARROWS_PER_CURVE: usize = 20;
/// If defects remain, a figure is tried in at most this many of them.
const STYLES_TRIED_MAX: usize = 4;
/// The share of half a page that is left for repairs.
const REPAIR_SHARE: f32 = 0.06;
/// The size of the smallest text in a vertical figure, and the least in any figure.
const TYPE_PT: f32 = 8.0;
/// The same on a slide.
const SLIDE_TYPE_PT: f32 = 12.0;
const SLIDE_HEIGHT_MM: f32 = 190.5;
/// The styles of rows without a page, if they then take at most [`SHORT_ROWS_PX`].
const GENEROUS_STYLES: [Style; 4] = [
    Style::new(4.5, 0.0),
    Style::new(3.2, 0.0),
    Style::new(2.2, 0.0),
    Style::new(1.4, 0.0),
];
/// Rows of this height need no scrolling on a laptop.
const SHORT_ROWS_PX: f32 = 385.0;

/// A view with the figure that it gives.
pub(crate) struct Candidate {
    view: DiagramView,
    fits: bool,
    defects: usize,
    /// Whether a defect is worse than a word without room.
    misleads: bool,
    missing_clocks: u32,
    arrows: usize,
    curves: usize,
}

impl Candidate {
    fn lacks_clocks(&self) -> bool {
        self.missing_clocks > 0
    }

    pub(crate) fn is_clean(&self) -> bool {
        self.fits && self.defects == 0
    }

    fn is_tidy(&self) -> bool {
        self.is_clean() && self.curves * ARROWS_PER_CURVE <= self.arrows
    }

    /// Whether it has so few defects that a change would hardly make it better.
    pub(crate) fn is_passable(&self) -> bool {
        self.fits && !self.lacks_clocks() && self.defects <= PASSABLE_DEFECTS_MAX
    }
}

impl Fitter<'_> {
    /// `None` if the run is too long for rows of steps, or its clocks have no room in them.
    pub(super) fn fit_page(&self) -> Option<DiagramView> {
        let Fitter { request, view, .. } = self;
        let mut omissions = vec![false];
        let has_sentences = request.has_caption && !view.omitted.sentences;
        if has_sentences && request.height_max_mm < FigureRequest::PAGE_HEIGHT_MM {
            omissions.push(true);
        }
        // If nothing fits, the pages may as well have the sentences.
        let mut too_tall = None;
        for omits_sentences in omissions {
            let row = self.one_row(omits_sentences);
            if let Some(row) = row.as_ref().filter(|row| row.is_tidy()) {
                return Some(row.view.clone());
            }
            let vertical = self.vertical(omits_sentences)?;
            let is_better = |row: &Candidate| row.fits && rank(row) <= rank(&vertical);
            if let Some(row) = row.filter(is_better) {
                return Some(row.view);
            }
            if self.needs_axis(&vertical) {
                return None;
            }
            if vertical.fits {
                return Some(vertical.view);
            }
            too_tall.get_or_insert(vertical.view);
        }
        too_tall
    }

    /// How clear the rows are on a page. `None` if the run is too long for them. The screen waits for
    /// this after each edit, so it tries fewer styles than a figure.
    pub(crate) fn judge_rows(&self) -> Option<Candidate> {
        let view = self.view_in_rows(false);
        let plain_height = self.height(&view)?;
        let room = self.room(&view, plain_height);
        let on_page = self.best_on_page(&view, plain_height, room, Candidate::is_clean);
        on_page.or_else(|| self.repaired(with_style(&view, SECOND_PAGE_STYLE), f32::MAX))
    }

    /// The steps as rows. `None` if the run is too long for them, or its clocks have no room in them.
    pub(crate) fn fit_rows(&self) -> Option<DiagramView> {
        let rows = self.vertical(false)?;
        (!self.needs_axis(&rows)).then_some(rows.view)
    }

    /// An axis can make room for a clock where the lanes of rows are too close together.
    fn needs_axis(&self, rows: &Candidate) -> bool {
        rows.lacks_clocks() && self.request.orientation.is_none() && self.fits()
    }

    fn preset(&self) -> FigurePreset {
        match self.request.size {
            FigureSize::Preset(preset) => preset,
            FigureSize::FixedWidth | FigureSize::Growing => FigurePreset::Page,
        }
    }

    /// The height of the page. A figure without a printed size has none.
    pub(super) fn height_max_mm(&self) -> f32 {
        match self.request.size {
            FigureSize::Preset(FigurePreset::Slide) => SLIDE_HEIGHT_MM,
            FigureSize::Preset(_) => self.request.height_max_mm,
            FigureSize::FixedWidth | FigureSize::Growing => f32::INFINITY,
        }
    }

    fn figure(&self, view: &DiagramView) -> RunFigure {
        RunFigure::of(self.source, view, self.caption.as_ref())
    }

    fn judge(&self, view: DiagramView) -> Candidate {
        let figure = self.figure(&view);
        let defects = figure.defects();
        Candidate {
            fits: figure.fits_page(),
            defects: defects.total(),
            misleads: defects.misleading() > 0,
            missing_clocks: figure.scene.clockless,
            arrows: figure.scene.arrows.len(),
            curves: figure.scene.curved_arrows().count(),
            view,
        }
    }

    /// `None` if a row is too short, or another direction is wanted.
    fn one_row(&self, omits_sentences: bool) -> Option<Candidate> {
        if self.request.orientation.is_some() || self.view.selection.wants_rows {
            return None;
        }
        let with_type = |type_pt: f32| {
            let mut fitter = self.clone();
            fitter.view.width = self.width_for(type_pt);
            fitter.view.mode = Mode::Paper(Paper {
                omits_sentences,
                ..self.paper()
            });
            Some(self.judge(fitter.fit_one_row()?))
        };
        let usual = with_type(self.preset().type_pt())?;
        if usual.is_clean() || self.preset().type_pt() == TYPE_PT {
            return Some(usual);
        }
        // Smaller type leaves more room between the words.
        [Some(usual), with_type(TYPE_PT)]
            .into_iter()
            .flatten()
            .min_by_key(rank)
    }

    /// The width in picture units at which the smallest text has this size.
    fn width_for(&self, type_pt: f32) -> f32 {
        self.preset().width() * self.preset().type_pt() / type_pt
    }

    fn view_in_rows(&self, omits_sentences: bool) -> DiagramView {
        let mut base = self.view.clone();
        base.orientation = Orientation::Down;
        base.width = match self.request.size {
            FigureSize::FixedWidth => base.width,
            FigureSize::Preset(FigurePreset::Slide) => self.width_for(SLIDE_TYPE_PT),
            FigureSize::Preset(_) | FigureSize::Growing => self.width_for(TYPE_PT),
        };
        base.mode = Mode::Paper(Paper {
            omits_sentences,
            has_rows_of_steps: true,
            ..self.paper()
        });
        let times = self.source.times();
        let records = self.source.records(&base.selection);
        if let Some(last) = records.clone().next_back() {
            base.from = times.units(base.axis, records.start);
            base.to = times.units(base.axis, last).max(base.from + 1.0);
        }
        base
    }

    fn vertical(&self, omits_sentences: bool) -> Option<Candidate> {
        let base = self.view_in_rows(omits_sentences);
        let best = self.finish(base.clone())?;
        let is_whole_page = self.height_max_mm() >= FigureRequest::PAGE_HEIGHT_MM;
        if !is_whole_page || self.height_max_mm().is_infinite() || best.is_clean() {
            return Some(best);
        }

        // More pages are better than a full one that misleads, or lacks a word.
        let roomy = ROOMY_STYLES
            .into_iter()
            .filter_map(|style| self.repaired(with_style(&base, style), f32::MAX))
            .min_by_key(rank);
        let is_clearer = |roomy: &Candidate| match best.misleads {
            true => !roomy.misleads || (roomy.defects, roomy.curves) < (best.defects, best.curves),
            false => roomy.defects == 0,
        };
        roomy.filter(is_clearer).or(Some(best))
    }

    /// `None` if the view has too many marks.
    fn with_layout<T>(
        &self,
        view: &DiagramView,
        work: impl FnOnce(&VerticalLayout) -> T,
    ) -> Option<T> {
        let paper = view.paper()?;
        let drawing = view.drawing(self.source, ROWS_MARKS_MAX);
        let has_caption = self.caption.is_some();
        (!drawing.is_dense).then(|| work(&VerticalLayout::new(drawing, view, paper, has_caption)))
    }

    /// The height of the rows, without repairs.
    fn height(&self, view: &DiagramView) -> Option<f32> {
        self.with_layout(view, |layout| layout.height())
    }

    /// The height that the caption and the legend leave for the rows, which now take `height`.
    fn room(&self, view: &DiagramView, height: f32) -> f32 {
        let page = self.height_max_mm() * view.width / self.preset().width_mm();
        page - (self.figure(view).scene.height - height)
    }

    /// Takes the most generous style that has room, and repairs the figure. Unless that `suffices`, a
    /// tighter one may leave more room for the repair. `None` if no style has room.
    fn best_on_page(
        &self,
        view: &DiagramView,
        plain_height: f32,
        room: f32,
        suffices: fn(&Candidate) -> bool,
    ) -> Option<Candidate> {
        let share_of_page = self.height_max_mm() / FigureRequest::PAGE_HEIGHT_MM;
        let mut best: Option<Candidate> = None;
        let styles = STYLES.into_iter().filter(|&(style, fill_max)| {
            // Half a page gets the spacing of a whole one, as far as it has room.
            let share = (fill_max / share_of_page).min(fill_max.max(1.0 - REPAIR_SHARE));
            let fits = |height: f32| height <= share * room;
            // More spacing cannot make a figure shorter, so that needs no layout.
            let may_fit = style.spacing < Style::PLAIN.spacing || fits(plain_height);
            may_fit && self.height(&with_style(view, style)).is_some_and(fits)
        });
        for (style, _) in styles.take(STYLES_TRIED_MAX) {
            let next = self.repaired(with_style(view, style), room);
            best = best.into_iter().chain(next).min_by_key(rank);
            if best.as_ref().is_some_and(suffices) {
                break;
            }
        }
        best
    }

    /// A figure rather grows than drops a clock.
    fn finish(&self, view: DiagramView) -> Option<Candidate> {
        let plain_height = self.height(&view)?;
        if self.height_max_mm().is_infinite() {
            return self.finish_without_page(view, plain_height);
        }
        let room = self.room(&view, plain_height);
        let best = self.best_on_page(&view, plain_height, room, Candidate::is_tidy);
        let best = self.with_all_clocks(&view, best)?;
        if best.fits || best.defects == 0 {
            return Some(best);
        }

        let joined = self.repaired(with_style(&view, SECOND_PAGE_STYLE), 2.0 * room);
        std::iter::once(best).chain(joined).min_by_key(rank)
    }

    /// The best so far if it has all its clocks, and otherwise a figure of any height.
    fn with_all_clocks(
        &self,
        view: &DiagramView,
        mut best: Option<Candidate>,
    ) -> Option<Candidate> {
        for style in CLOCK_STYLES {
            if best.as_ref().is_some_and(|best| !best.lacks_clocks()) {
                break;
            }
            let next = self.repaired(with_style(view, style), f32::MAX);
            // Until one has all its clocks, fewer missing ones count for more than the page.
            let order = |candidate: &Candidate| (candidate.missing_clocks, rank(candidate));
            best = best.into_iter().chain(next).min_by_key(order);
        }
        best
    }

    /// The repair may take any room, so one style is enough.
    fn finish_without_page(&self, view: DiagramView, plain_height: f32) -> Option<Candidate> {
        let is_short = |&style: &Style| {
            let fits = |height: f32| height <= SHORT_ROWS_PX;
            fits(plain_height) && self.height(&with_style(&view, style)).is_some_and(fits)
        };
        let style = GENEROUS_STYLES.into_iter().find(is_short);
        let generous = style.and_then(|style| self.repaired(with_style(&view, style), f32::MAX));
        self.with_all_clocks(&view, generous)
    }

    fn repaired(&self, mut view: DiagramView, height_max: f32) -> Option<Candidate> {
        let pushes = self.with_layout(&view, |layout| layout.repair(height_max))?;
        if let Mode::Paper(paper) = &mut view.mode {
            paper.pushes = pushes;
        }
        Some(self.judge(view))
    }
}

/// The better of two candidates has the lower rank.
pub(crate) fn rank(candidate: &Candidate) -> (bool, bool, usize, usize) {
    let Candidate {
        fits,
        defects,
        curves,
        ..
    } = *candidate;
    (candidate.lacks_clocks(), !fits, defects, curves)
}

fn with_style(view: &DiagramView, style: Style) -> DiagramView {
    let mut view = view.clone();
    if let Mode::Paper(paper) = &mut view.mode {
        paper.style = style;
    }
    view
}
