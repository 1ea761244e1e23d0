//! Chooses the direction and the spacing of a figure for a report, and of the rows on screen.
//!
//! A run that the screen shows in one row stays horizontal if the page can hold it. Any other goes
//! down the page, and takes further pages if it has to.

use super::{FigureRequest, FigureSize, Fitter};
use crate::layout::figure::RunFigure;
use crate::layout::preset::FigurePreset;
use crate::layout::rows::{Paper, Style};
use crate::layout::view::{DiagramView, Mode};
use crate::scene::geometry::Orientation;

/// More marks fill over ten pages, and are drawn along an axis instead.
pub(crate) const ROWS_MARKS_MAX: usize = 1_500;

/// The styles for a figure that has room to spare, each with the share of a whole page that it may fill in the
/// plain style.
const GENEROUS_STYLES: [(Style, f32); 2] =
    [(Style::new(2.2, 0.0), 0.3), (Style::new(1.4, 0.0), 0.68)];
/// Those for a figure that is too tall in the plain style, ending with the tightest.
const TIGHT_STYLES: [Style; 6] = [
    Style::new(0.7, 0.0),
    Style::new(0.7, 0.06),
    Style::new(0.7, 0.0).dense(),
    Style::new(0.5, 0.0).dense(),
    Style::new(0.5, 0.06).dense(),
    Style::new(0.3, 0.1).dense(),
];
/// None of them brings a figure of more pages than this onto one.
const SQUEEZABLE_PAGES_MAX: f32 = 1.7;
/// The styles for a figure that takes another page to keep its arrows off its marks.
const ROOMY_STYLES: [Style; 3] = [
    Style::new(0.7, 0.0).dense(),
    Style::PLAIN,
    Style::new(1.4, 0.0),
];
/// For a figure that lacks words although it takes a second page. Joined bands need fewer of them.
const SECOND_PAGE_STYLE: Style = Style::new(1.4, 0.0).dense();
/// The styles for a figure that grows until all its clocks have room.
const CLOCK_STYLES: [Style; 3] = [
    Style::new(2.2, 0.0),
    Style::new(4.0, 0.0),
    Style::new(7.0, 0.0),
];
/// A figure with more defects is too crowded, although it fits.
const PASSABLE_DEFECTS_MAX: usize = 2;
/// A figure with fewer arrows for each curve looks bent.
const ARROWS_PER_CURVE: usize = 20;
/// If defects remain, a figure is tried in at most this many of them.
const STYLES_TRIED_MAX: usize = 3;
/// The size of the smallest text in a vertical figure, and the least in any figure.
const TYPE_PT: f32 = 8.0;
/// The same on a slide.
const SLIDE_TYPE_PT: f32 = 12.0;
const SLIDE_HEIGHT_MM: f32 = 190.5;
/// The spacings of rows without a page, if they then take at most [`SHORT_ROWS_PX`].
const SHORT_ROWS_SPACINGS: [f32; 4] = [4.5, 3.2, 2.2, 1.4];
/// Rows of this height need no scrolling on a laptop.
const SHORT_ROWS_PX: f32 = 385.0;

/// A view with the figure that it gives.
pub(crate) struct Candidate {
    view: DiagramView,
    /// With the caption, and that of its rows alone.
    height: f32,
    rows_height: f32,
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
        if has_sentences && request.height_max_mm <= FigureRequest::HALF_PAGE_HEIGHT_MM {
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
        let plain = self.judge_plain_rows(false)?;
        let second_page = with_style(&plain.view, SECOND_PAGE_STYLE);
        // Only whether it is clean matters, so it needs no generous style.
        if plain.is_clean() {
            return Some(plain);
        }
        let best = self.best_on_page(plain, Candidate::is_clean);
        Some(if best.fits {
            best
        } else {
            self.judge(second_page)
        })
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

    pub(super) fn figure(&self, view: &DiagramView) -> RunFigure {
        RunFigure::of(self.source, view, self.caption.as_ref())
    }

    fn judge(&self, view: DiagramView) -> Candidate {
        let figure = self.figure(&view);
        let defects = figure.defects();
        Candidate {
            height: figure.scene.height,
            rows_height: figure.scene.plot.map_or(0.0, |plot| plot.bottom())
                - figure.scene.names.first().map_or(0.0, |name| name.rect.y),
            fits: figure.fits_page(),
            defects: defects.total(),
            misleads: defects.misleading() > 0,
            missing_clocks: figure.scene.counts.clockless,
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
        let usual = with_type(self.preset().type_pt());
        if usual.as_ref().is_some_and(Candidate::is_clean) || self.preset().type_pt() == TYPE_PT {
            return usual;
        }
        // Smaller type leaves more room between the words.
        let smaller = with_type(TYPE_PT);
        usual.into_iter().chain(smaller).min_by_key(rank)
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
        let plain = self.judge_plain_rows(omits_sentences)?;
        let base = plain.view.clone();
        let best = self.finish(plain);
        let is_whole_page = self.height_max_mm() >= FigureRequest::PAGE_HEIGHT_MM;
        if !is_whole_page || self.height_max_mm().is_infinite() || best.is_clean() {
            return Some(best);
        }

        // More pages are better than a full one that misleads, or lacks a word.
        let roomy = ROOMY_STYLES
            .into_iter()
            .map(|style| self.judge(with_style(&base, style)))
            .min_by_key(rank);
        let is_clearer = |roomy: &Candidate| match best.misleads {
            true => !roomy.misleads || (roomy.defects, roomy.curves) < (best.defects, best.curves),
            false => roomy.defects == 0,
        };
        roomy.filter(is_clearer).or(Some(best))
    }

    /// `None` if the view has too many marks.
    fn judge_plain_rows(&self, omits_sentences: bool) -> Option<Candidate> {
        let view = self.view_in_rows(omits_sentences);
        let is_dense = view.drawing(self.source, ROWS_MARKS_MAX).is_dense;
        (!is_dense).then(|| self.judge(view))
    }

    /// The figure in the most generous style that has room. Unless that `suffices`, a tighter one may be
    /// better. If none has room, it is the plain one.
    fn best_on_page(&self, plain: Candidate, suffices: fn(&Candidate) -> bool) -> Candidate {
        let view = plain.view.clone();
        let page = self.height_max_mm() * view.width / self.preset().width_mm();
        let pages = plain.height / page;
        let mut styles = Vec::new();
        if plain.fits {
            // Half a page gets the spacing of a whole one, as far as it has room.
            let fill = pages * self.height_max_mm() / FigureRequest::PAGE_HEIGHT_MM;
            let generous = GENEROUS_STYLES
                .into_iter()
                .filter(|&(_, fill_max)| fill <= fill_max);
            styles.extend(generous.map(|(style, _)| style));
            styles.extend([Style::PLAIN, TIGHT_STYLES[0], TIGHT_STYLES[2]]);
        } else if pages <= SQUEEZABLE_PAGES_MAX {
            // Each style saves about the same share.
            let skipped = (pages - 1.0) / (SQUEEZABLE_PAGES_MAX - 1.0) * TIGHT_STYLES.len() as f32;
            styles.extend(&TIGHT_STYLES[(skipped as usize).min(TIGHT_STYLES.len() - 1)..]);
        }

        let mut plain = Some(plain);
        let mut best: Option<Candidate> = None;
        let mut fitting_count = 0;
        for style in styles {
            let next = plain.take_if(|_| style == Style::PLAIN);
            let next = next.unwrap_or_else(|| self.judge(with_style(&view, style)));
            fitting_count += usize::from(next.fits);
            best = best
                .into_iter()
                .chain(next.fits.then_some(next))
                .min_by_key(rank);
            if best.as_ref().is_some_and(suffices) || fitting_count == STYLES_TRIED_MAX {
                break;
            }
        }
        best.or(plain)
            .expect("a plain figure that fits is among the styles")
    }

    /// A figure rather grows than drops a clock.
    fn finish(&self, plain: Candidate) -> Candidate {
        let view = plain.view.clone();
        if self.height_max_mm().is_infinite() {
            return self.with_all_clocks(self.spread_short_rows(plain));
        }
        let best = self.with_all_clocks(self.best_on_page(plain, Candidate::is_tidy));
        if best.fits || best.defects == 0 {
            return best;
        }
        std::cmp::min_by_key(best, self.judge(with_style(&view, SECOND_PAGE_STYLE)), rank)
    }

    /// The best so far if it has all its clocks, and otherwise a figure of any height.
    fn with_all_clocks(&self, mut best: Candidate) -> Candidate {
        for style in CLOCK_STYLES {
            if !best.lacks_clocks() {
                break;
            }
            let next = self.judge(with_style(&best.view, style));
            // Until one has all its clocks, fewer missing ones count for more than the page.
            best = std::cmp::min_by_key(best, next, |it| (it.missing_clocks, rank(it)));
        }
        best
    }

    /// Rows on screen spread over the height that needs no scrolling.
    fn spread_short_rows(&self, plain: Candidate) -> Candidate {
        // Labels take much of the height, and do not spread.
        let may_fit = |spacing: &f32| plain.rows_height * spacing.sqrt() <= 1.1 * SHORT_ROWS_PX;
        let spacings = SHORT_ROWS_SPACINGS.into_iter().filter(may_fit);
        let mut spread =
            spacings.map(|spacing| self.judge(with_style(&plain.view, Style::new(spacing, 0.0))));
        let spread =
            spread.find(|it| it.rows_height <= SHORT_ROWS_PX && it.defects <= plain.defects);
        spread.unwrap_or(plain)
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
