//! Chooses the direction, the detail and the spacing of a figure for a report, and of the rows on
//! screen.
//!
//! A run that is clean in one row stays horizontal. Any other goes down the page, and closes rounds
//! into bars only until it fits. Rows without a page close none.

use super::{FigureRequest, FigureSize, Planner};
use crate::layout::figure::RunFigure;
use crate::layout::framing::idle_lanes;
use crate::layout::preset::FigurePreset;
use crate::layout::rows::{Paper, Style, VerticalLayout};
use crate::layout::view::{DiagramView, Mode};
use crate::scene::geometry::Orientation;
use crate::select::detail::DetailLevel;
use crate::select::drawing::Content;
use crate::select::highlights::RangeFinder;
use crate::select::overview::StepDetail;
use lightcone_engine::story::StoryStep;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

/// More marks fill over ten pages, and are drawn along an axis instead.
const MARKS_MAX: usize = 1_500;
/// The same before repetitions are folded. What remains of such a load is slow to repair.
const UNFOLDED_MARKS_MAX: usize = 10_000;
/// With more steps, one row is hard to read although it has no defect.
const PLAIN_STEPS_MAX: usize = 8;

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
/// A figure with at most this many steps takes a second page rather than lose the arrows of a step.
const FEW_STEPS_MAX: usize = 12;
/// How many pages a figure may fill before its repair, if it needs a second one anyway.
const SECOND_PAGE_FILL: f32 = 1.5;
/// A figure with more defects is too crowded, although it fits.
const PASSABLE_DEFECTS_MAX: usize = 2;
/// A figure with fewer arrows for each curve looks bent.
const ARROWS_PER_CURVE: usize = 20;
/// If defects remain, a figure is tried in at most this many of them.
const STYLES_TRIED_MAX: usize = 4;
/// The share of the page that is left for repairs when the detail is chosen.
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

/// The position of a step that is reduced to its outline.
type Closing = usize;

/// A view with the figure that it gives.
struct Candidate {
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

    fn is_clean(&self) -> bool {
        self.fits && self.defects == 0
    }

    fn is_readable(&self) -> bool {
        self.fits && !self.misleads && !self.lacks_clocks()
    }

    /// Whether it has few steps and straight arrows, like a textbook's figure.
    fn is_plain(&self) -> bool {
        self.view.excerpt.events.len() <= PLAIN_STEPS_MAX && self.curves == 0
    }

    fn is_tidy(&self) -> bool {
        self.is_clean() && self.curves * ARROWS_PER_CURVE <= self.arrows
    }

    /// Whether it has so few defects that fewer arrows would not make it better.
    fn is_passable(&self) -> bool {
        self.fits && !self.lacks_clocks() && self.defects <= PASSABLE_DEFECTS_MAX
    }
}

impl Planner<'_> {
    /// `None` if the run is too long for rows of steps, or its clocks have no room in them.
    pub(crate) fn fit_page(&self) -> Option<DiagramView> {
        let Planner { request, view, .. } = self;
        if self.has_too_many_marks() {
            return None;
        }
        let mut omissions = vec![false];
        let has_sentences = request.has_caption && !view.omitted.sentences;
        if has_sentences && request.height_max_mm < FigureRequest::PAGE_HEIGHT_MM {
            omissions.push(true);
        }
        // If nothing fits, the pages may as well have the sentences.
        let mut too_tall = None;
        for omits_sentences in omissions {
            let row = self.one_row(omits_sentences);
            if let Some(row) = row.as_ref().filter(|row| row.is_clean() && row.is_plain()) {
                return Some(row.view.clone());
            }
            let vertical = self.vertical(omits_sentences)?;
            // A row that is not plain is hard to follow, which is worse than a missing word.
            let is_better = |row: &Candidate| {
                row.fits
                    && rank(row) < rank(&vertical)
                    && (row.is_plain() || !vertical.is_readable())
            };
            if let Some(row) = row.filter(is_better) {
                return Some(row.view);
            }
            // Rows along an axis can always make room for a clock.
            if vertical.lacks_clocks() && request.orientation.is_none() && self.fits_along_axis() {
                return None;
            }
            if vertical.fits {
                return Some(vertical.view);
            }
            too_tall.get_or_insert(vertical.view);
        }
        too_tall
    }

    /// The steps as rows. `None` if the run is too long for them.
    pub(crate) fn fit_rows(&self) -> Option<DiagramView> {
        if self.has_too_many_marks() {
            return None;
        }
        Some(self.vertical(false)?.view)
    }

    fn has_too_many_marks(&self) -> bool {
        let Planner { run, index, .. } = self;
        let records = self.records.clone();
        Content::select(run, index, &self.view, records, UNFOLDED_MARKS_MAX).is_dense
    }

    fn preset(&self) -> FigurePreset {
        match self.request.size {
            FigureSize::Preset(preset) => preset,
            FigureSize::FixedWidth | FigureSize::Growing => FigurePreset::Page,
        }
    }

    /// The height of the page. A figure without a printed size has none.
    pub(crate) fn height_max_mm(&self) -> f32 {
        match self.request.size {
            FigureSize::Preset(FigurePreset::Slide) => SLIDE_HEIGHT_MM,
            FigureSize::Preset(_) => self.request.height_max_mm,
            FigureSize::FixedWidth | FigureSize::Growing => f32::INFINITY,
        }
    }

    fn figure(&self, view: &DiagramView) -> RunFigure {
        let Planner { run, index, .. } = self;
        RunFigure::new(run, index, view, &run.frame(), self.caption.as_ref())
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

    /// `None` if a row is too short, or another direction was asked for.
    fn one_row(&self, omits_sentences: bool) -> Option<Candidate> {
        if self.request.orientation.is_some() {
            return None;
        }
        let with_type = |type_pt: f32| {
            let mut planner = self.clone();
            planner.view.width = self.width_for(type_pt);
            planner.view.mode = Mode::Paper(Paper {
                omits_sentences,
                ..self.paper()
            });
            Some(self.judge(planner.fit_one_row()?))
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

    fn vertical(&self, omits_sentences: bool) -> Option<Candidate> {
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
        let level = self.chooser.level(&base);
        let is_authored = base.excerpt.is_authored(self.run);
        let prefers_summary =
            level == DetailLevel::Automatic && is_authored && self.chooser.untold(&base).is_empty();
        if level == DetailLevel::Summary || prefers_summary {
            let summary = self.finish(self.with_range(base.clone()));
            // An author's steps speak of the arrows, so these matter more than a word.
            if level == DetailLevel::Summary || summary.as_ref().is_some_and(Candidate::is_passable)
            {
                return summary;
            }
            let closed = self.with_least_compression(&base);
            return [closed, summary].into_iter().flatten().min_by_key(rank);
        }
        self.with_least_compression(&base)
    }

    fn is_whole_page(&self) -> bool {
        self.height_max_mm() >= FigureRequest::PAGE_HEIGHT_MM
    }

    /// The least of these numbers of closings with which the rows take at most `room`.
    fn fitting_count(
        &self,
        base: &DiagramView,
        closings: &[Closing],
        counts: RangeInclusive<usize>,
        room: f32,
    ) -> Option<usize> {
        let counts = Vec::from_iter(counts);
        let is_too_tall = |&count: &usize| {
            let view = self.with_closings(base, &closings[..count]);
            self.height(&view).is_none_or(|height| height > room)
        };
        match is_too_tall(&counts[0]) {
            true => counts.get(counts.partition_point(is_too_tall)).copied(),
            false => Some(counts[0]),
        }
    }

    /// The only closings that a figure of few steps accepts: outlines, of the steps that contain no
    /// event of an author's. `None` if it has many steps, or these do not fit it on two pages.
    fn gentle_closings(
        &self,
        base: &DiagramView,
        outlines: &[Closing],
        room: f32,
    ) -> Option<Vec<Closing>> {
        let events = &base.excerpt.events;
        if !self.is_whole_page() || events.len() > FEW_STEPS_MAX || self.wants_overview() {
            return None;
        }
        let authored = events.iter().filter(|event| !event.is_automatic());
        // A fault starts a step, but its sentence is also about what it interrupts.
        let records = authored.flat_map(|event| [event.id.saturating_sub(1), event.id]);
        let told = Vec::from_iter(records.filter_map(|id| self.chooser.story.step_at(id)));
        let mut closings = outlines.to_vec();
        closings.retain(|step| !told.contains(step));
        let height = self.height(&self.with_closings(base, &closings))?;
        (height <= 2.0 * room).then_some(closings)
    }

    /// Gives up as little detail as it takes to fit: first rounds close into bars, and then the
    /// servers share a lane. If neither is enough, the figure takes further pages.
    fn with_least_compression(&self, base: &DiagramView) -> Option<Candidate> {
        let mut closings = self.closings();
        if self.height_max_mm().is_infinite() {
            closings.retain(|_| self.wants_overview());
            return self.finish(self.with_closings(base, &closings));
        }
        let outlined = self.with_closings(base, &closings);
        let room = (1.0 - REPAIR_SHARE) * self.room(&outlined, self.height(&outlined)?);
        // An author's steps speak of the single servers, and one lane cannot show their sides.
        let mut may_group =
            !base.excerpt.is_authored(self.run) && !self.chooser.has_divided_group();
        if let Some(gentle) = self.gentle_closings(base, &closings, room) {
            may_group = false;
            closings = gentle;
        }
        let outlines = closings.len();
        let view = |base: &DiagramView, count: usize| self.with_closings(base, &closings[..count]);
        let least = if self.wants_overview() { outlines } else { 0 };

        let mut bases = vec![base.clone()];
        if !base.expanded.is_empty() && may_group {
            bases.push(DiagramView {
                expanded: Vec::new(),
                ..base.clone()
            });
        }
        let mut best: Option<Candidate> = None;
        for base in &bases {
            let count = self.fitting_count(base, &closings, least..=outlines, room);
            let count = count.unwrap_or(outlines);
            let first = self.finish(view(base, count));
            best = best.into_iter().chain(first).min_by_key(rank);

            // Fewer arrows leave more room for the words.
            if count < outlines && !best.as_ref().is_some_and(Candidate::is_tidy) {
                // A figure that has nothing but bars shows less than one that lacks a word.
                let is_readable = best
                    .as_ref()
                    .is_some_and(|best| best.is_readable() && best.is_passable());
                let next = self
                    .finish(view(base, outlines))
                    .filter(|next| next.arrows > 0 || !is_readable);
                best = best.into_iter().chain(next).min_by_key(rank);
            }
            if best.as_ref().is_some_and(Candidate::is_passable) {
                break;
            }
        }
        // If it needs several pages anyway, it can keep the featured arrows.
        let base = bases.last()?;
        let Some(best) = best.filter(|best| best.fits) else {
            let count =
                self.fitting_count(base, &closings, least..=outlines, SECOND_PAGE_FILL * room);
            return self.finish(view(base, count.unwrap_or(outlines)));
        };

        // Another page is better than a full one that misleads, or lacks several words.
        if self.is_whole_page() && !best.is_passable() {
            let outlined = view(base, outlines);
            let roomy = ROOMY_STYLES
                .into_iter()
                .filter_map(|style| self.repaired(with_style(&outlined, style), f32::MAX))
                .min_by_key(rank);
            let is_clearer = |roomy: &Candidate| match best.misleads {
                true => {
                    !roomy.misleads || (roomy.defects, roomy.curves) < (best.defects, best.curves)
                }
                false => roomy.defects == 0,
            };
            return roomy.filter(is_clearer).or(Some(best));
        }
        Some(best)
    }

    /// The steps in the order in which they give up detail: repeats first, and first occurrences
    /// last.
    fn closings(&self) -> Vec<Closing> {
        let story = self.chooser.story;
        let open = self.chooser.open_steps();
        let mut seen = BTreeSet::new();
        let mut ranked = Vec::new();
        for (position, step) in story.steps.iter().enumerate() {
            let is_new = self.has_new_kind(step, &mut seen);
            let is_election = step
                .episodes
                .iter()
                .any(|&id| story.log.episode(id).kind.expands_group);
            if !step.is_folded && !open.contains(&position) && self.records.contains(&step.first) {
                ranked.push((is_new, is_election, std::cmp::Reverse(position)));
            }
        }
        ranked.sort();
        ranked.iter().map(|(.., position)| position.0).collect()
    }

    /// Whether a step decides a kind of episode that no earlier one has.
    fn has_new_kind(&self, step: &StoryStep, seen: &mut BTreeSet<&'static str>) -> bool {
        let mut is_new = false;
        for &id in &step.episodes {
            let episode = self.chooser.story.log.episode(id);
            if (step.first..=step.end).contains(&episode.deciding) {
                is_new |= seen.insert(episode.kind.singular);
            }
        }
        is_new
    }

    fn with_closings(&self, base: &DiagramView, closings: &[Closing]) -> DiagramView {
        let closed = BTreeSet::from_iter(closings);
        let detail = |step: usize| match closed.contains(&step) {
            true => StepDetail::Outline,
            false => StepDetail::Arrows,
        };
        self.with_range(self.chooser.with_plan(base, &detail))
    }

    /// Limits a view to an author's story, and hides its idle lanes.
    fn with_range(&self, mut view: DiagramView) -> DiagramView {
        let Planner { run, index, .. } = self;
        let mut records = self.records.clone();
        // What a plan does not tell has a row of its own.
        if self.may_trim() && (!view.is_overview() || self.chooser.untold(&view).is_empty()) {
            let content = Content::select(run, index, &view, records, usize::MAX);
            records = RangeFinder::new(&content).story(&view.excerpt.events);
        }
        if view.folded {
            view.left_out = idle_lanes(&Content::select(
                run,
                index,
                &view,
                records.clone(),
                MARKS_MAX,
            ));
        }
        if let Some(last) = records.clone().next_back() {
            view.from = index.units(view.axis, run.trace(), records.start);
            view.to = index
                .units(view.axis, run.trace(), last)
                .max(view.from + 1.0);
        }
        if let Mode::Paper(paper) = &mut view.mode {
            paper.records = records;
        }
        view
    }

    /// `None` if the view has too many marks.
    fn with_layout<T>(
        &self,
        view: &DiagramView,
        work: impl FnOnce(&VerticalLayout) -> T,
    ) -> Option<T> {
        let Planner { run, index, .. } = self;
        let paper = view.paper()?;
        let content = Content::select(run, index, view, paper.records.clone(), MARKS_MAX);
        let has_caption = self.caption.is_some();
        (!content.is_dense).then(|| work(&VerticalLayout::new(content, paper, has_caption)))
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

    /// Takes the most generous style that has room, and repairs the figure. If defects or curves remain, a
    /// tighter one may leave more room for the repair. A figure rather grows than drops a clock.
    fn finish(&self, view: DiagramView) -> Option<Candidate> {
        let plain_height = self.height(&view)?;
        if self.height_max_mm().is_infinite() {
            return self.finish_without_page(view, plain_height);
        }
        let room = self.room(&view, plain_height);
        let share_of_page = self.height_max_mm() / FigureRequest::PAGE_HEIGHT_MM;
        let mut best: Option<Candidate> = None;
        let styles = STYLES.into_iter().filter(|&(style, fill_max)| {
            // Half a page gets the spacing of a whole one, as far as it has room.
            let share = (fill_max / share_of_page).min(fill_max.max(1.0 - REPAIR_SHARE));
            let fits = |height: f32| height <= share * room;
            // More spacing cannot make a figure shorter, so that needs no layout.
            let may_fit = style.spacing < Style::PLAIN.spacing || fits(plain_height);
            may_fit && self.height(&with_style(&view, style)).is_some_and(fits)
        });
        for (style, _) in styles.take(STYLES_TRIED_MAX) {
            let next = self.repaired(with_style(&view, style), room);
            best = best.into_iter().chain(next).min_by_key(rank);
            if best.as_ref().is_some_and(Candidate::is_tidy) {
                break;
            }
        }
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
fn rank(candidate: &Candidate) -> (bool, bool, usize, usize) {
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
