//! Fits the diagram to a short run before it plays, so that its lanes and its axis stay still.

use super::{ScenarioCacheKey, Session};
use lightcone_diagram::{
    Axis, AxisScale, DefaultView, DetailLevel, DetailRequest, DiagramIndex, DiagramView, Framing,
    KeyEvent, Orientation,
};
use lightcone_engine::Run;
use lightcone_spec::ClockLabels;
use lightcone_trace::frame::Panel;
use lightcone_trace::{NodeId, RecordId};
use std::cell::OnceCell;

/// A longer run is fitted only as an overview. Otherwise its axis is linear, and scrolls.
const RECORDS_MAX: u32 = 4_000;
/// A longer run is not simulated in advance. For a program, the lower limit applies.
const OVERVIEW_RECORDS_MAX: u32 = 40_000;
/// Playback continues past the end while messages are under way. The framing follows this many of
/// them in a row.
const OVERRUN_MESSAGES_MAX: usize = 8;

/// Everything that a framing depends on.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct FramingKey {
    scenario: ScenarioCacheKey,
    until_us: u64,
    trace_revision: u32,
    length_px: f64,
    axis: Axis,
    orientation: Orientation,
    clocks: ClockLabels,
    is_summary: bool,
    level: DetailLevel,
    is_comparing: bool,
    hidden_kinds: Vec<&'static str>,
    lanes: [Vec<NodeId>; 3],
    expanded_gaps: Vec<u64>,
}

/// A framing, and what it was made for.
pub(super) struct FramingState {
    key: FramingKey,
    /// `None` if the run is long, or is being compared.
    framing: Option<Framing>,
    /// If it is an overview: the framing with all steps closed, and the steps that are open.
    overview: Option<(Framing, Vec<RecordId>)>,
}

/// The run simulated to its end, kept because an overview is framed again at every step.
pub(super) struct Forecast {
    /// The scenario and its end.
    key: (ScenarioCacheKey, u64),
    run: Run,
    index: DiagramIndex,
    /// The titles of the views that have something to show at the end.
    filled_views: OnceCell<Vec<String>>,
}

fn has_content(panel: &Panel) -> bool {
    match panel {
        Panel::Table { rows, .. } => !rows.is_empty(),
        Panel::Chips {
            rows, conclusion, ..
        } => !rows.is_empty() || !conclusion.is_empty(),
        _ => true,
    }
}

/// The story axis is fitted to a short run. A long one with evenly spread events is drawn to scale.
pub(super) fn initial_axis(default: &DefaultView) -> Axis {
    if default.length.is_some() {
        Axis::Story
    } else {
        default.axis
    }
}

fn is_overview(framing: &Framing) -> bool {
    framing.scale.as_deref().is_some_and(AxisScale::is_overview)
}

impl Session {
    fn framing_key(&self) -> FramingKey {
        let state = &self.view_state;
        FramingKey {
            scenario: self.scenario_cache_key(),
            until_us: self.run.scenario().until_us,
            trace_revision: self.run.trace().revision(),
            length_px: self.viewport.width_px,
            axis: self.viewport.axis,
            orientation: state.orientation,
            clocks: self.detail_level.clock_labels,
            is_summary: self.is_summary(),
            level: self.effective_detail(),
            is_comparing: self.comparison.is_some(),
            hidden_kinds: self.detail_level.hidden_kinds.clone(),
            lanes: [
                state.lane_order.clone(),
                state.collapsed.clone(),
                state.toggled_groups.clone(),
            ],
            expanded_gaps: self.index.expanded_gaps().collect(),
        }
    }

    pub(crate) fn needs_framing(&self) -> bool {
        let has_other_steps_open = |state: &FramingState| {
            state
                .overview
                .as_ref()
                .is_some_and(|(_, open)| *open != self.open_steps())
        };
        self.is_framing_outdated() || self.framing.as_ref().is_some_and(has_other_steps_open)
    }

    fn is_framing_outdated(&self) -> bool {
        self.needs_story()
            || self
                .framing
                .as_ref()
                .is_none_or(|state| state.key != self.framing_key())
            || self
                .forecast
                .as_ref()
                .is_some_and(|forecast| self.run.trace().len() > forecast.run.trace().len())
    }

    /// The spacing of the time slider. Opening a step must not move it.
    pub(super) fn slider_scale(&self) -> Option<&AxisScale> {
        let (scale, closed) = (
            self.viewport.scale()?,
            self.framing.as_ref()?.overview.as_ref(),
        );
        closed.map_or(Some(scale), |(framing, _)| framing.scale.as_deref())
    }

    /// The framing, unless the run has changed since it was made.
    pub(super) fn framing(&self) -> Option<&Framing> {
        let is_current = |key: &FramingKey| {
            key.scenario == self.scenario_cache_key() && key.axis == self.viewport.axis
        };
        self.framing
            .as_ref()
            .filter(|state| is_current(&state.key) && self.comparison.is_none())?
            .framing
            .as_ref()
    }

    /// Makes a new framing if the old one is out of date. A window that the user has not zoomed
    /// adapts to it.
    pub(crate) fn update_framing(&mut self) {
        if !self.needs_framing() {
            return;
        }
        if self.comparison.is_none() && self.viewport.returns_to_story {
            return self.set_axis(Axis::Story);
        }
        let is_outdated = self.is_framing_outdated();
        self.update_forecast();
        if self.needs_story() {
            self.index.update(&self.run);
            self.update_story(self.forecast.as_ref().map(|forecast| forecast.run.fork()));
        }
        let kept = self
            .framing
            .take()
            .filter(|_| !is_outdated)
            .and_then(|state| state.overview);
        let closed = kept
            .map(|(closed, _)| closed)
            .or_else(|| self.frame_forecast(Vec::new()));
        let overview = closed
            .clone()
            .filter(is_overview)
            .map(|closed| (closed, self.open_steps()));
        let framing = match &overview {
            Some((_, open)) if !open.is_empty() => self.frame_forecast(open.clone()),
            _ => closed,
        };
        let short = self
            .forecast
            .as_ref()
            .filter(|forecast| forecast.run.trace().len() <= RECORDS_MAX);
        let logical_end = short.map(|forecast| forecast.index.end(Axis::Logical, self.end_us()));
        self.playback.axis_position = None;
        let is_unzoomed =
            self.viewport.window == self.default_window() || self.viewport.has_natural_span();
        self.viewport.set_framing(framing.as_ref());
        self.viewport.logical_end = logical_end;
        self.framing = Some(FramingState {
            key: self.framing_key(),
            framing,
            overview,
        });
        if is_unzoomed
            && !self.viewport.is_window_restored
            && self.comparison.is_none()
            && !self.drawing
        {
            self.viewport.restore_natural_span(self.default_window());
            self.keep_cursor_in_view();
        }
    }

    /// The run to its end, unless it is too long to simulate in advance or a question hides its
    /// future.
    pub(crate) fn whole_run(&self) -> Option<(&Run, &DiagramIndex)> {
        let Forecast {
            key, run, index, ..
        } = self
            .forecast
            .as_ref()
            .filter(|_| self.question().is_none())?;
        let is_current = *key == (self.scenario_cache_key(), self.run.scenario().until_us);
        (is_current && self.run.trace().len() <= run.trace().len()).then_some((run, index))
    }

    /// Whether a program's view is empty both now and at the end. Looking ahead keeps the panes
    /// still during playback.
    pub(crate) fn is_view_unused(&self, title: &str) -> bool {
        let is_filled_later = |Forecast {
                                   run, filled_views, ..
                               }: &Forecast| {
            let titles = || {
                run.views()
                    .iter()
                    .filter(|view| has_content(view))
                    .map(|view| view.title().into())
                    .collect()
            };
            filled_views
                .get_or_init(titles)
                .iter()
                .any(|filled| filled == title)
        };
        self.program().is_some()
            && self
                .panels()
                .iter()
                .any(|panel| panel.title() == title && !has_content(panel))
            && !self.forecast.as_ref().is_some_and(is_filled_later)
    }

    fn update_forecast(&mut self) {
        let key = (self.scenario_cache_key(), self.run.scenario().until_us);
        let is_current = |forecast: &Forecast| {
            forecast.key == key
                && self.run.trace().len() <= forecast.run.trace().len()
                && forecast
                    .index
                    .expanded_gaps()
                    .eq(self.index.expanded_gaps())
        };
        let kept = self.forecast.take().filter(is_current);
        self.index.update(&self.run);
        let forecast = |(run, index)| Forecast {
            key,
            run,
            index,
            filled_views: OnceCell::new(),
        };
        self.forecast = kept.or_else(|| self.simulated_to_end().map(forecast));
    }

    fn frame_forecast(&self, open: Vec<RecordId>) -> Option<Framing> {
        let Forecast { run, index, .. } = self
            .forecast
            .as_ref()
            .filter(|_| self.comparison.is_none())?;
        let is_long = run.trace().len() > RECORDS_MAX;
        let level = match self.effective_detail() {
            level if !is_long => level,
            DetailLevel::Summary => return None,
            _ if self.is_summary() && self.viewport.axis == Axis::Story => DetailLevel::Overview,
            _ => return None,
        };
        let length = self.viewport.width_px as f32;
        let mut view = DiagramView {
            chosen: [None; 2],
            ringed: Vec::new(),
            veil: None,
            ..self.unframed_view(length, length)
        };
        view.excerpt.events = self.drawn_steps().collect();
        let framing = Framing::with_detail(
            run,
            index,
            view,
            &self.story.episodes,
            &DetailRequest::new(level, open),
        );
        Some(framing).filter(|framing| !is_long || is_overview(framing))
    }

    /// Two runs cannot share an axis that is fitted to one of them, so a comparison uses the run's
    /// linear axis.
    pub(super) fn unfit_axis_for_comparison(&mut self) {
        if self.comparison.is_some() && self.viewport.scale().is_some() {
            let axis = self.viewport.default_view.axis;
            self.set_axis(axis);
            self.viewport.returns_to_story = axis != Axis::Story;
        }
    }

    /// A copy of the run that has been simulated as far as playback would go, if that is quick.
    fn simulated_to_end(&self) -> Option<(Run, DiagramIndex)> {
        let is_slow = self.program().is_some() || self.is_load_test_running();
        let budget = if is_slow {
            RECORDS_MAX
        } else {
            OVERVIEW_RECORDS_MAX
        }
        .checked_sub(self.run.trace().len())?;
        let mut run = self.run_at_latest_record();
        let mut until_us = run.scenario().until_us.max(run.now_us());
        let mut index = self.index.clone();
        for _ in 0..=OVERRUN_MESSAGES_MAX {
            if !run.seek_time(until_us, budget) || run.interruption().is_some() {
                return None;
            }
            index.update(&run);
            let Some(arrival_us) = super::last_significant_arrival_us(&run, &run.frame(), &index)
            else {
                break;
            };
            until_us = arrival_us.min(2 * run.scenario().until_us).max(until_us);
        }
        Some((run, index))
    }

    /// Adds the framing to a view.
    pub(super) fn apply_framing(&self, view: &mut DiagramView) {
        if self.is_story_current() && self.comparison.is_none() {
            let known = self
                .drawn_steps()
                .filter(|step| step.id < self.run.trace().len());
            (view.excerpt.events, view.excerpt.numbered) = (known.collect(), true);
        }
        let Some(framing) = self.framing() else {
            return;
        };
        view.scale.clone_from(&framing.scale);
        view.left_out.clone_from(&framing.idle_lanes);
        view.expanded = view.expanded_after_toggling(&framing.expanded);
        view.order = self.lanes();
    }

    /// Numbers would be in the way while the user draws.
    fn drawn_steps(&self) -> impl Iterator<Item = KeyEvent> {
        self.steps()
            .iter()
            .filter(|_| !self.drawing)
            .map(|step| step.event.clone())
    }

    /// The processes that the diagram leaves out because they do nothing.
    pub fn idle_lanes(&self) -> &[NodeId] {
        self.framing().map_or(&[], |framing| &framing.idle_lanes)
    }

    /// All lanes in display order.
    pub fn lanes(&self) -> Vec<NodeId> {
        match self.framing() {
            Some(framing) if self.view_state.lane_order.is_empty() => framing.order.clone(),
            _ => self
                .index
                .lane_order(self.run.names().len(), &self.view_state.lane_order),
        }
    }

    /// Sets the order of all lanes. The lab's own order is stored as none, so that links need not
    /// mention it.
    pub(crate) fn set_lane_order(&mut self, order: Vec<NodeId>) {
        self.view_state.lane_order.clear();
        if order != self.lanes() {
            self.view_state.lane_order = order;
        }
    }

    /// The visible length of a fitted axis, in pixels.
    pub fn axis_px(&self) -> Option<f64> {
        self.framing().map(|framing| framing.axis_px)
    }

    pub fn has_fitted_axis(&self) -> bool {
        self.viewport.scale().is_some()
    }

    /// Where a time lies in the window, from 0 at its start to 1 at its end.
    pub fn fraction_of_time(&self, us: f64) -> f64 {
        match self.viewport.scale() {
            Some(scale) => self.viewport.fraction_of_px(scale.px_at_time(us)),
            None => self.fraction_of_units(self.index.units_at(
                self.viewport.axis,
                self.run.trace(),
                us,
            )),
        }
    }

    pub fn time_at_fraction(&self, fraction: f64) -> f64 {
        match self.viewport.scale() {
            Some(scale) => scale.time_at(self.viewport.px_at_fraction(fraction)),
            None => self.index.us_at(
                self.viewport.axis,
                self.run.trace(),
                self.units_at_fraction(fraction),
            ),
        }
    }

    fn fraction_of_units(&self, units: f64) -> f64 {
        self.viewport.fraction_of_px(self.viewport.px(units))
    }

    pub(crate) fn units_at_fraction(&self, fraction: f64) -> f64 {
        self.viewport.units(self.viewport.px_at_fraction(fraction))
    }

    /// Where the cursor lies in the window.
    pub fn cursor_fraction(&self) -> f64 {
        match self.viewport.scale() {
            Some(scale) => self.viewport.fraction_of_px(scale.px_of_cursor(
                self.run.trace(),
                self.frame.event,
                self.playback.view_us as u64,
            )),
            None => self.fraction_of_units(self.cursor_units()),
        }
    }
}
