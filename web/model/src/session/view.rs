//! Combines the features into the view of the diagram, and keeps them in step with each other.

pub(super) mod cut;
pub(super) mod detail;
pub(super) mod explanations;
pub(super) mod forecast;
pub(super) mod framing;
pub(super) mod overview;
pub(super) mod present;
pub(super) mod question;
pub(super) mod search;
pub(super) mod selection;
pub(super) mod story;
pub(super) mod timeline;
pub(super) mod viewport;

use super::view::explanations::RecordKey;
use super::view::forecast::{Forecast, has_content};
use super::view::framing::{FramingKey, FramingState, is_overview};
use super::view::viewport::window_covering;
use super::{CutTool, SearchState, Session, ViewCommand};
use lightcone_diagram::{
    self as diagram, Axis, AxisScale, DetailLevel, DetailRequest, DiagramIndex, DiagramView,
    Framing, IdleGap, KeyEvent, LINK_LAYER, Mode, is_dense,
};
use lightcone_engine::Run;
use lightcone_figures::ViewId;
use lightcone_program as program;
use lightcone_spec::Program;
use lightcone_trace::causality::{is_event, receive_or_drop_record};
use lightcone_trace::debugger::Handler;
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::{NodeId, RecordId, RecordKind};
use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;

const HIGHLIGHTED_EVENTS_MAX: usize = 500;
/// Diagram height for judging whether a window is too crowded to draw arrows.
const HEIGHT_PX: f32 = 300.0;
/// Records with a mark on their lane. More than [`SIMULTANEOUS_MARKS_MAX`] at one instant are
/// unreadable.
const MARKED_KINDS: [RecordKind; 8] = [
    RecordKind::Local,
    RecordKind::Send,
    RecordKind::Receive,
    RecordKind::Deliver,
    RecordKind::Timeout,
    RecordKind::Crash,
    RecordKind::Restart,
    RecordKind::Drop,
];
const SIMULTANEOUS_MARKS_MAX: usize = 2;

impl Session {
    pub fn handle_view_command(&mut self, command: ViewCommand) {
        match command {
            ViewCommand::SetOrientation(orientation) => {
                self.lane_settings.set_orientation(orientation)
            }
            ViewCommand::ToggleLane(node) => self.lane_settings.toggle_lane(node),
            ViewCommand::ToggleGroup(node) => self
                .lane_settings
                .toggle_group(self.index.group_leader(node)),
            ViewCommand::MoveLane(node, index) => self.move_lane(node, index),
            ViewCommand::HoverCompared(event) => {
                if let Some(comparison) = &mut self.comparison {
                    comparison.hover = event.filter(|id| *id < comparison.run.trace().len());
                }
            }
            ViewCommand::Search(text) => self.start_search(text),
            ViewCommand::StopSearch => {
                if let Some(search) = &mut self.search {
                    search.stop();
                }
            }
            ViewCommand::NextHit { forward } => self.go_to_next_hit(forward),

            ViewCommand::PlaceCut(handles) => {
                let selected_lane = self.cut.as_ref().map_or(0, CutTool::selected_lane);
                self.cut = Some(CutTool::new(handles, selected_lane));
            }
            ViewCommand::MoveCutHandle(node, position, bound) => {
                if let Some(cut) = &mut self.cut {
                    cut.move_handle(node, position, bound);
                }
            }
            ViewCommand::StepCutHandle { forward } => self.step_cut_handle(forward),
            ViewCommand::SelectCutHandle(node) => {
                if let Some(cut) = &mut self.cut {
                    cut.set_selected_lane(node);
                }
            }
            ViewCommand::RemoveCut => self.cut = None,
            ViewCommand::ToggleGap(step) if self.viewport.is_overview() => {
                self.toggle_step(step.map(|step| step as usize))
            }
            ViewCommand::ToggleGap(from_us) => self.toggle_gap(from_us),
            ViewCommand::ToggleOverview => self.toggle_overview(),
            ViewCommand::Explain(question) => self.explain_panel_item(question),
            ViewCommand::Highlight(step) => self.highlight_violation_step(step),
            ViewCommand::ToggleRoutine => self.detail.toggle_routine(),
        }
        self.refresh_tools();
    }

    /// Expands or collapses a gap in the story axis: the given one, or the one nearest the cursor.
    fn toggle_gap(&mut self, from_us: Option<u64>) {
        if self.viewport.axis() == Axis::Story
            && let Some(from_us) = from_us.or_else(|| self.nearest_gap_us())
        {
            self.index.toggle_gap(&self.run, from_us);
        }
    }

    fn nearest_gap_us(&self) -> Option<u64> {
        let (from, to) = self.viewport.window();
        let now = self.cursor_units();
        let known_us = self.run.trace().last_us().max(self.playback.now_us());
        let distance = |gap: &IdleGap| (f64::midpoint(gap.from, gap.to) - now).abs();
        let gaps = self.index.gaps(from, to, known_us).into_iter();
        let nearest = gaps.min_by(|a, b| distance(a).total_cmp(&distance(b)))?;
        Some(nearest.from_us)
    }

    fn move_lane(&mut self, node: NodeId, index: usize) {
        if usize::from(node) >= self.run.names().len() {
            return;
        }
        let mut order = self.lanes();
        order.retain(|lane| *lane != node);
        order.insert(index.min(order.len()), node);
        self.set_lane_order(order);
    }

    pub(super) fn start_search(&mut self, text: String) {
        self.index.update(&self.run);
        self.search = SearchState::new(&self.run, &self.index, text);
    }

    /// Searches until `should_yield` returns true. Returns whether records remain.
    pub(crate) fn continue_search(&mut self, should_yield: impl FnMut() -> bool) -> bool {
        self.search
            .as_mut()
            .is_some_and(|search| search.advance(&self.run, &self.index, should_yield))
    }

    /// Selects the next or previous hit and goes there.
    fn go_to_next_hit(&mut self, forward: bool) {
        if let Some(search) = &mut self.search
            && let Some(id) = search.next_hit(self.frame.event, forward)
        {
            self.lane_settings.expand(self.run.trace().record(id).node);
            self.seek_event(id);
            self.selection.select(Some(id));
            let position = self.viewport.position_of(&self.run, &self.index, id);
            self.viewport.centre_if_hidden(position);
        }
    }

    fn step_cut_handle(&mut self, forward: bool) {
        if let Some(cut) = &mut self.cut
            && let Some(id) = cut.adjacent_event(&self.run, &self.detail, forward)
        {
            let position = self.viewport.position_of(&self.run, &self.index, id);
            let bound = if forward { id + 1 } else { id };
            cut.move_handle(cut.selected_lane(), position, bound);
        }
    }

    /// Brings the search and the cut up to date with the trace.
    pub(super) fn refresh_tools(&mut self) {
        if let Some(search) = &mut self.search {
            search.refresh(&self.run);
        }
        if let Some(cut) = &mut self.cut {
            cut.refresh(&self.run, &self.index, self.viewport.axis());
        }
    }

    /// The first record after a position on the axis.
    pub(crate) fn record_bound_at(&self, units: f64) -> RecordId {
        self.index
            .first_record_after(self.viewport.axis(), self.run.trace(), units)
    }

    /// Includes the records exactly on the left edge.
    pub fn visible_records(&self) -> Range<RecordId> {
        let (from, to) = self.viewport.window();
        self.record_bound_at(from - 1.0)..self.record_bound_at(to)
    }

    /// The last visible event before the cursor.
    fn last_event(&self) -> Option<RecordId> {
        let newest = self.frame.event?;
        (0..=newest)
            .rev()
            .find(|&id| !self.detail.hides(&self.run, id))
    }

    /// The event whose details are shown.
    pub fn inspected_event(&self) -> Option<RecordId> {
        let len = self.run.trace().len();
        self.selection
            .inspected()
            .or_else(|| self.last_event())
            .filter(|&id| id < len)
    }

    /// The diagram's settings for a canvas of this size.
    pub fn diagram_view(&self, width: f32, height: f32) -> DiagramView {
        let mut view = self.unframed_view(width, height);
        self.apply_framing(&mut view);
        if self.is_story_current() && self.comparison.is_none() {
            self.add_steps(&mut view);
        }
        self.add_explanation_to_view(&mut view);
        if let Some(search) = &self.search {
            let (first, end) = diagram::visible_records(self.run.trace(), &self.index, &view);
            view.hits = search.results().hits_between(first, end).to_vec();
        }
        view
    }

    /// The user's own settings and selection, without what is derived from the whole run.
    pub(crate) fn unframed_view(&self, width: f32, height: f32) -> DiagramView {
        let violating_events = self.run.cited_records();
        // The light cone of one violating event would fade the event that it contradicts.
        let focus = self
            .selection
            .focus()
            .filter(|id| self.selection.hover().is_some() || !violating_events.contains(id));
        let (from, to) = self.viewport.window();
        DiagramView {
            height,
            orientation: self.lane_settings.orientation(),
            collapsed: self.lane_settings.collapsed().to_vec(),
            order: self.lane_settings.order().to_vec(),
            expanded: self.lane_settings.toggled_groups().to_vec(),
            cut: self.cut.as_ref().map(CutTool::line),
            axis: self.viewport.axis(),
            labels: self.detail.clock_labels(),
            focus,
            chosen: self.selection.selected(),
            now_us: Some(self.playback.now_us()),
            hides_cursor: self.is_at_end() && !self.playback.is_playing(),
            seen_us: Some(self.playback.now_us()),
            folded: self.detail.is_summary(),
            hidden: self.detail.hidden_kinds().to_vec(),
            lit: violating_events,
            ringed: self
                .selection
                .highlighted()
                .iter()
                .chain(self.selection.command_events())
                .copied()
                .filter(|id| *id < self.run.trace().len())
                .collect(),
            veil: self.question.clocks_hidden_from(),
            ..DiagramView::whole(width, 0, from, to)
        }
    }

    /// The handler that the editor marks. At the end of a run without violations, it marks one
    /// only if the user inspects an event.
    pub fn debugged_handler(&self) -> Option<Rc<Handler>> {
        let is_asked =
            self.selection.inspected().is_some() || !self.is_at_end() || self.run.is_violated();
        if !is_asked || self.playback.is_playing() {
            return None;
        }
        let is_outcome = self.selection.inspected().is_none() && self.is_at_end();
        let faulty = if is_outcome {
            self.debugger().faulty_handler()
        } else {
            None
        };
        faulty.or_else(|| self.debugger().handler(self.explained_event()?))
    }

    fn framing_key(&self) -> FramingKey {
        FramingKey {
            scenario: self.scenario_cache_key(),
            until_us: self.run.scenario().until_us,
            trace_revision: self.run.trace().revision(),
            record_count: (self.live.has_started && self.forecast.is_none())
                .then(|| self.run.trace().len()),
            is_growing: self.is_growing(),
            may_use_timeline: self.may_use_timeline(),
            length_px: self.viewport.width_px(),
            axis: self.viewport.axis(),

            clocks: self.detail.clock_labels(),
            is_summary: self.detail.is_summary(),
            level: self.effective_detail(),
            is_comparing: self.comparison.is_some(),
            hidden_kinds: self.detail.hidden_kinds().to_vec(),
            lanes: self.lane_settings.clone(),
            expanded_gaps: self.index.expanded_gaps().collect(),
        }
    }

    pub(crate) fn needs_framing(&self) -> bool {
        let framed_steps = self.framing.open_steps();
        self.is_framing_outdated() || framed_steps.is_some_and(|open| open != self.open_steps())
    }

    fn is_framing_outdated(&self) -> bool {
        self.needs_story()
            || !self.framing.is_for(self.framing_key())
            || self
                .forecast
                .as_ref()
                .is_some_and(|forecast| forecast.is_behind(&self.run))
    }

    /// The spacing of the time slider. Opening a step must not move it.
    pub(super) fn slider_scale(&self) -> Option<&AxisScale> {
        let scale = self.viewport.scale()?;
        self.framing
            .closed_overview()
            .map_or(Some(scale), |closed| closed.scale.as_deref())
    }

    /// The framing, unless the run has changed since it was made.
    pub(super) fn framing(&self) -> Option<&Framing> {
        if self.comparison.is_none() {
            self.framing
                .get(self.scenario_cache_key(), self.viewport.axis())
        } else {
            None
        }
    }

    /// Makes a new framing if the old one is out of date. A window that the user has not zoomed
    /// adapts to it.
    pub(crate) fn update_framing(&mut self) {
        if !self.needs_framing() {
            return;
        }
        if self.comparison.is_none() && self.viewport.returns_to_story() {
            return self.set_axis(Axis::Story);
        }

        // The framing is made from the forecast and the story, so update those first.
        let is_outdated = self.is_framing_outdated();
        self.update_forecast();
        if self.needs_story() {
            self.update_story();
        }

        self.framing = if self.may_use_timeline() {
            let framing = self.frame_users_run();
            FramingState::without_overview(self.framing_key(), framing)
        } else {
            self.timeline = None;
            // If only the open steps have changed, the closed overview is still valid.
            let kept = if is_outdated {
                None
            } else {
                self.framing.closed_overview()
            };
            FramingState::new(
                self.framing_key(),
                kept.cloned(),
                self.open_steps(),
                |open| self.frame_forecast(open),
            )
        };
        self.playback.forget_axis_position();

        // Adapt the window to the new framing.
        let short_forecast = self
            .forecast
            .as_ref()
            .filter(|forecast| !forecast.is_long());
        let logical_end =
            short_forecast.map(|forecast| forecast.index().end(Axis::Logical, self.end_us()));
        let framing = self
            .framing
            .get(self.scenario_cache_key(), self.viewport.axis());
        let may_adapt = self.viewport.set_framing(&self.run, framing, logical_end);
        // A window from another screen would squeeze or stretch a timeline.
        let must_adapt = self.timeline.is_some() && self.viewport.follows_cursor();
        if (may_adapt || must_adapt) && self.comparison.is_none() && !self.drawing {
            self.viewport.restore_natural_span(&self.run);
            self.keep_cursor_in_view();
        }
    }

    fn update_story(&mut self) {
        let key = self.scenario_cache_key();
        if self.is_growing() {
            return self.story.extend(&self.run, key);
        }
        let whole_run = self.forecast.as_ref().map(|forecast| forecast.run().fork());
        self.story
            .update(&self.run, key, whole_run, self.tree.builtin_id.is_some());
    }

    /// The run to its end, unless it is too long to simulate in advance or a question hides its
    /// future.
    pub(crate) fn whole_run(&self) -> Option<(&Run, &DiagramIndex)> {
        let forecast = self.forecast.as_ref()?;
        let is_usable = !self.question.is_open() && forecast.is_for(&self.run, self.run_key());
        is_usable.then_some((forecast.run(), forecast.index()))
    }

    /// Whether a program's view is empty both now and at the end. Looking ahead keeps the panes
    /// still during playback.
    pub(crate) fn is_view_unused(&self, view: &ViewId) -> bool {
        let Some(panel) = self.program().and_then(|_| view.panel(self.panels())) else {
            return false;
        };
        let is_filled_later = |forecast: &Forecast| forecast.fills_view(panel.title());
        !has_content(panel) && !self.forecast.as_ref().is_some_and(is_filled_later)
    }

    fn update_forecast(&mut self) {
        if self.is_growing() {
            self.forecast = None;
            return self.index.update(&self.run);
        }
        let key = self.run_key();
        let kept = self.forecast.take().filter(|forecast| {
            forecast.is_for(&self.run, key)
                && forecast
                    .index()
                    .expanded_gaps()
                    .eq(self.index.expanded_gaps())
        });
        self.index.update(&self.run);
        let is_slow = self.program().is_some();
        self.forecast = kept.or_else(|| {
            Forecast::new(&self.run, &self.index, key, is_slow, !self.live.has_started)
        });
    }

    /// The view from which a framing is made. It has no selection, so that selecting an event moves
    /// nothing.
    pub(super) fn view_for_framing(&self) -> DiagramView {
        let length = self.viewport.width_px() as f32;
        DiagramView {
            chosen: [None; 2],
            ringed: Vec::new(),
            veil: None,
            ..self.unframed_view(length, length)
        }
    }

    fn frame_forecast(&self, open: Vec<RecordId>) -> Option<Framing> {
        let forecast = self.forecast.as_ref()?;
        if self.comparison.is_some() {
            return None;
        }
        let is_long = forecast.is_long();

        // A long run is framed only as an overview.
        let mut level = self.effective_detail();
        if is_long {
            let allows_overview = level != DetailLevel::Summary
                && self.detail.is_summary()
                && self.viewport.axis() == Axis::Story;
            if !allows_overview {
                return None;
            }
            level = DetailLevel::Overview;
        }

        let mut view = self.view_for_framing();
        view.excerpt.events = self.drawn_steps().collect();
        let framing = Framing::with_detail(
            forecast.run(),
            forecast.index(),
            view,
            self.story.episodes(),
            &DetailRequest::new(level, open),
        );
        if is_long && !is_overview(&framing) {
            return None;
        }
        Some(framing)
    }

    /// Two runs cannot share an axis that is fitted to one of them, so a comparison uses the run's
    /// linear axis.
    pub(super) fn unfit_axis_for_comparison(&mut self) {
        if self.comparison.is_some() && self.viewport.scale().is_some() {
            let axis = self.viewport.default_view().axis;
            self.set_axis(axis);
            self.viewport.set_returns_to_story(axis != Axis::Story);
        }
    }

    /// Adds the framing to a view.
    fn apply_framing(&self, view: &mut DiagramView) {
        view.left_out = self.idle_lanes().to_vec();
        let Some(framing) = self.framing() else {
            return;
        };
        view.scale.clone_from(&framing.scale);
        view.mode = match self.timeline {
            Some(_) => Mode::Timeline(Vec::new()),
            None => framing.overview.clone().into(),
        };
        view.expanded = view.expanded_after_toggling(&framing.expanded);
        view.order = self.lanes();
    }

    fn add_steps(&self, view: &mut DiagramView) {
        view.excerpt.numbered = true;
        if view.is_timeline() {
            return self.add_steps_to_timeline(view);
        }
        view.excerpt.events = self.known_steps();
        if let Mode::Overview(_, headings) = &mut view.mode
            && !self.is_prepared()
        {
            let unfinished = self
                .story
                .steps_among(self.run.position()..self.run.trace().len());
            let automatic = unfinished.filter(|&step| self.story.automatic_step(step).is_some());
            *headings = automatic.map(|step| self.heading_at_cursor(step)).collect();
        }
    }

    pub(crate) fn known_steps(&self) -> Vec<KeyEvent> {
        self.drawn_steps()
            .filter(|step| step.id < self.run.trace().len())
            .collect()
    }

    /// The steps that the diagram numbers. There are none while the user draws, because the numbers
    /// would be in the way.
    pub(super) fn drawn_steps(&self) -> impl Iterator<Item = KeyEvent> {
        let steps = if self.drawing {
            &[]
        } else {
            self.story.steps()
        };
        steps.iter().map(|step| step.event.clone())
    }

    /// The processes that the diagram leaves out because they do nothing.
    pub fn idle_lanes(&self) -> &[NodeId] {
        match &self.comparison {
            Some(comparison) if self.detail.is_summary() && !self.drawing => &comparison.idle_lanes,
            _ => self.framing().map_or(&[], |framing| &framing.idle_lanes),
        }
    }

    /// All lanes in display order.
    pub fn lanes(&self) -> Vec<NodeId> {
        match self.framing() {
            Some(framing) if self.lane_settings.order().is_empty() => framing.order.clone(),
            _ => self
                .index
                .lane_order(self.run.names().len(), self.lane_settings.order()),
        }
    }

    /// Sets the order of all lanes. The lab's own order is stored as none, so that links need not
    /// mention it.
    pub(crate) fn set_lane_order(&mut self, order: Vec<NodeId>) {
        self.lane_settings.set_order(Vec::new());
        if order != self.lanes() {
            self.lane_settings.set_order(order);
        }
    }

    /// The visible length of a fitted axis, in pixels.
    pub fn axis_px(&self) -> Option<f64> {
        self.framing().map(|framing| framing.axis_px)
    }

    fn toggle_overview(&mut self) {
        // An overview is fitted to a run that has an end.
        if self.playback.is_live() {
            self.playback.pause();
        }
        // A second press takes back the first, so that the export is as before too.
        let was_overview = self.viewport.is_overview();
        if let Some((level, axis)) = self.detail.before_toggle {
            self.detail.choose_level(level);
            self.set_axis(axis);
        }
        if self.viewport.is_overview() == was_overview {
            let level = self.detail.is_summary().then(|| self.detail.level());
            let before = (level, self.viewport.axis());
            self.detail.choose_level(Some(if was_overview {
                DetailLevel::Summary
            } else {
                DetailLevel::Overview
            }));
            self.detail.before_toggle = Some(before);
            self.set_axis(Axis::Story);
        }
        if self.viewport.is_overview() {
            self.fit();
        }
    }

    /// The level of detail to draw. Tools that work on single events get the summary.
    pub(crate) fn effective_detail(&self) -> DetailLevel {
        if self.drawing || self.question.is_open() {
            return DetailLevel::Summary;
        }

        let shows_link_layer = !self.detail.hidden_kinds().contains(&LINK_LAYER);
        let has_tool = shows_link_layer || self.cut.is_some() || self.search.is_some();
        let is_guided = self.overview.has_guide() || self.is_guide_acting;
        match self.detail.level() {
            DetailLevel::Automatic if has_tool || is_guided => DetailLevel::Summary,
            level => level,
        }
    }

    /// A record of each step that is open in an overview.
    pub fn open_steps(&self) -> Vec<RecordId> {
        self.overview.open_steps(
            self.story.episodes(),
            self.run.position(),
            self.playback.is_playing(),
            self.is_at_end(),
        )
    }

    /// What to open when an event is selected. If it is drawn already, the picture must not move
    /// under the pointer.
    pub(super) fn open_steps_showing(&self, id: RecordId) -> Vec<RecordId> {
        let is_closed = self
            .viewport
            .overview()
            .is_some_and(|overview| overview.representative(id).is_some());
        if is_closed {
            vec![id]
        } else {
            self.open_steps()
        }
    }

    /// Opens or closes one of the story's steps, or else the current one.
    fn toggle_step(&mut self, step: Option<usize>) {
        let story = Arc::clone(self.story.episodes());
        let open: Vec<usize> = self
            .open_steps()
            .iter()
            .filter_map(|&id| story.step_at(id))
            .collect();
        let step = step
            .or(open.first().copied())
            .or(story.step_at(self.run.position().saturating_sub(1)));
        let Some((step, found)) = step.and_then(|step| Some((step, story.steps.get(step)?))) else {
            return;
        };
        self.playback.pause();
        self.selection.select(None);
        if open.contains(&step) {
            return self.overview.set_open_steps(&self.run, Vec::new());
        }
        match self
            .story
            .steps()
            .iter()
            .position(|told| told.event.id == found.first)
        {
            Some(told) => self.go_to_step(told),
            None => self.seek_event(found.end),
        }
        self.overview.set_open_steps(&self.run, vec![found.first]);
    }

    /// Highlights the events of a line or, if it has none, those of its handler.
    pub(crate) fn select_source_line(&mut self, line: u32) {
        let Some(Program { source, .. }) = self.program() else {
            return;
        };
        let mut events = self.latest_events_on_lines(line, line);
        if events.is_empty() {
            let (first, last) = program::source_edit::function_around(source, line);
            events = self.latest_events_on_lines(first, last);
        }
        self.selection.set_highlighted(events);
    }

    /// The events before the cursor whose source line is in `first..=last`, newest first.
    fn latest_events_on_lines(&self, first: u32, last: u32) -> Vec<RecordId> {
        let is_inside = |id: &RecordId| {
            self.run
                .source_line(*id)
                .is_some_and(|line| (first..=last).contains(&line))
        };
        (0..self.run.position())
            .rev()
            .filter(is_inside)
            .take(HIGHLIGHTED_EVENTS_MAX)
            .collect()
    }

    pub(super) fn is_story_current(&self) -> bool {
        self.story.is_for(self.scenario_cache_key())
    }

    fn needs_story(&self) -> bool {
        if self.is_growing() {
            let news = self.latest_news();
            return !self.is_story_current() || news.is_some_and(|id| self.story.lacks(id));
        }
        let is_busy = self.playback.is_playing() || self.playback.long_seek_target_us().is_some();
        self.story
            .is_outdated(&self.run, self.scenario_cache_key(), is_busy)
    }

    /// The event that "Why?" explains. Unless the user has pointed at one or gone to one, it is the
    /// current step's.
    pub fn explained_event(&self) -> Option<RecordId> {
        let Some(index) = self.story.current_step(&self.run) else {
            return self.inspected_event();
        };
        let step = &self.story.steps()[index];
        let is_end_of_instant = self.run.trace().count_until(step.at_us) == self.run.position();
        let is_at_step = step.at_us == self.playback.now_us() && is_end_of_instant;
        let follows_steps = self.selection.inspected().is_none()
            && (is_at_step || self.playback.is_playing() || self.is_at_end());
        if !follows_steps {
            return self.inspected_event();
        }

        // Explain the step's first event until the cursor has passed the one that it names.
        if step.explained < self.run.position() {
            Some(step.explained)
        } else {
            Some(step.event.id)
        }
    }

    /// The answer or the step that the user has clicked on.
    pub fn pinned_explanation(&self) -> Option<&Explanation> {
        let cursor = self.record_key(self.run.position());
        self.explanations.pinned(cursor, &self.selection)
    }

    fn record_key(&self, id: RecordId) -> RecordKey {
        RecordKey {
            ids: self.record_ids_cache_key(),
            id,
        }
    }

    /// Explains an event, unless that would give away the answer to a guide's question.
    pub fn explanation(&self, id: RecordId) -> Option<Explanation> {
        if id >= self.run.trace().len()
            || self.question.are_clocks_hidden(id)
            || self.question.hides_explanations()
        {
            return None;
        }
        // Searching the past for every passing event would slow down playback.
        if self.playback.is_playing()
            && self.story.steps().iter().all(|step| step.explained != id)
            && self.selection.selected()[0] != Some(id)
        {
            return None;
        }
        match self.pinned_explanation() {
            Some(pinned) if self.selection.selected() == [Some(id), None] => Some(pinned.clone()),
            _ => self.explanations.explain(&self.run, self.record_key(id)),
        }
    }

    fn highlighted_explanation(&self) -> Option<Explanation> {
        match self.selection.selected() {
            [Some(id), None] => self.explanation(id),
            _ => self.pinned_explanation().cloned(),
        }
    }

    fn add_explanation_to_view(&self, view: &mut DiagramView) {
        view.evidence = self
            .highlighted_explanation()
            .map(|explanation| explanation.arrows)
            .unwrap_or_default();
        if let Some(explanation) = self.pinned_explanation() {
            // Light cones would fade what the event is waiting for.
            view.focus = self.selection.hover();
            view.ringed.push(explanation.event);
        }
    }

    /// Selects an event, moves time to it and reveals the arrows behind it.
    pub(super) fn select_event(&mut self, event: Option<RecordId>) {
        self.explanations.unpin();
        let event = event.filter(|id| *id < self.run.trace().len());

        // The cursor stays during drawing, which edits the run as a whole, during a question, which
        // is about the current moment, and in a talk, which would hide all later events.
        if let Some(id) = event
            && !self.is_drawing()
            && !self.hides_later_steps()
            && !self.question.is_open()
        {
            let window = self.viewport.window();
            let position = self.viewport.position_of(&self.run, &self.index, id);
            let is_visible = self.viewport.contains(position);
            let open = self.open_steps_showing(id);
            self.seek_event(id);
            self.overview.set_open_steps(&self.run, open);
            if is_visible {
                // The picture must not move under the pointer.
                self.viewport.set_window(window);
            }
        }
        self.selection.select(event);
        self.reveal_explanation();
    }

    /// Compares an event with the selected one, or else with the explained one, without moving
    /// time.
    pub(super) fn select_second_event(&mut self, id: RecordId) {
        self.selection.set_hover(None);
        let first = self.selection.selected()[0].or_else(|| {
            self.explained_event()
                .filter(|first| is_event(self.run.trace().record(*first)))
        });
        self.explanations.unpin();
        let selected = match first {
            Some(first) if first != id => [Some(first), Some(id)],
            _ => [Some(id), None],
        };
        self.selection.set_selected(selected);
        self.playback.pause();
    }

    fn explain_panel_item(&mut self, question: Question) {
        if let Some(explanation) = self.run.explain_panel_item(question) {
            self.pin_explanation(Some(explanation.event), explanation);
        }
    }

    /// Highlights a step of a violation.
    pub(crate) fn highlight_violation_step(&mut self, step: Explanation) {
        if step.event < self.run.trace().len() {
            self.pin_explanation(None, step);
        }
    }

    fn pin_explanation(&mut self, selected: Option<RecordId>, explanation: Explanation) {
        self.playback.pause();
        self.selection.select(selected);
        self.selection.set_hover(None);
        let cursor = self.record_key(self.run.position());
        self.explanations.pin(cursor, &self.selection, explanation);
        self.reveal_explanation();
    }

    /// Scrolls and zooms out until the highlighted arrows are visible, or as many of the newest as
    /// can be drawn.
    fn reveal_explanation(&mut self) {
        if self.playback.is_playing() {
            return;
        }
        let Some(explanation) = self.highlighted_explanation() else {
            return;
        };

        for &arrow in &explanation.arrows {
            let message = self.run.trace().message(arrow);
            self.lane_settings.expand(message.from);
            self.lane_settings.expand(message.to);
        }

        // Start with all arrows, and leave out the oldest until the diagram is not too dense.
        let before = self.viewport.window();
        for range in self.ranges_of_newest_arrows(&explanation).into_iter().rev() {
            self.viewport.set_window(window_covering(before, range));
            let view = self.diagram_view(self.viewport.width_px() as f32, HEIGHT_PX);
            if !is_dense(&self.run, &self.index, &view) {
                break;
            }
        }
    }

    /// The ranges of the axis that show the explained event with none, one, two… of its arrows.
    fn ranges_of_newest_arrows(&self, explanation: &Explanation) -> Vec<(f64, f64)> {
        let trace = self.run.trace();
        let position = |id| self.viewport.position_of(&self.run, &self.index, id);
        let event = position(explanation.event);
        let record_limit = self.run.position().max(explanation.event + 1);
        let tip_in_transit = self.cursor_units().max(event);
        let mut from = event;
        let mut to = event;
        let mut ranges = vec![(from, to)];
        for &arrow in explanation.arrows.iter().rev() {
            let tail = position(trace.message(arrow).send);
            let arrival = receive_or_drop_record(trace, arrow, record_limit);
            let tip = arrival.map_or(tip_in_transit, position);
            from = from.min(tail).min(tip);
            to = to.max(tail).max(tip);
            ranges.push((from, to));
        }
        ranges
    }

    /// Adapts to the diagram's width. The logical axis keeps its scale, so a narrower diagram shows
    /// less.
    pub fn set_diagram_length(&mut self, width_px: f64) {
        let now = self.cursor_units();
        let was_cursor_visible = self.viewport.contains(now);
        if !self.viewport.resize(&self.run, width_px, now) {
            self.update_framing();
            self.viewport.release_window();
        } else if was_cursor_visible {
            self.reveal_cursor();
        }
    }

    pub(crate) fn end_units(&self) -> f64 {
        self.index.end(self.viewport.axis(), self.end_us())
    }

    /// Changes the axis and fits the run, or as much of the logical axis as stays readable.
    pub(crate) fn set_axis(&mut self, axis: Axis) {
        if let Some(cut) = &mut self.cut {
            cut.change_axis(&self.run, &self.index, self.viewport.axis(), axis);
        }
        self.viewport.set_axis(axis);
        self.viewport.set_returns_to_story(false);

        self.update_framing();
        self.fit();
        if axis == Axis::Story {
            let (_, end) = self.viewport.window();
            self.viewport.reset_window(&self.run);
            if self.viewport.window().1 > end {
                self.fit();
            }
            self.keep_cursor_in_view();
        }
    }

    /// Switches to the story axis if the marks at this instant would overlap.
    pub(super) fn switch_axis_if_marks_overlap(&mut self) {
        if self.viewport.axis() == Axis::Time && has_overlapping_marks(&self.run) {
            self.set_axis(Axis::Story);
        }
    }

    /// Shows all of the run, as an overview if it has a timeline.
    pub(super) fn show_whole_run(&mut self) {
        if self.has_timeline() {
            self.toggle_overview();
        } else {
            self.fit();
        }
    }

    /// Shows as much of the run as stays readable.
    pub fn fit(&mut self) {
        self.index.update(&self.run);
        self.update_framing();
        let end = self.end_units();
        let now = self.cursor_units();
        // Neither clocks nor a timeline are ever squeezed.
        let scrolls = self.detail.has_clocks() || self.has_timeline();
        self.viewport.fit(&self.run, end, now, scrolls);
    }

    /// Zooms around `centre`, which is 0 for the left edge and 1 for the right.
    pub fn zoom(&mut self, factor: f64, centre: f64) {
        self.viewport
            .zoom(factor, centre, self.end_us().max(1e6) * 4.0);
    }
}

/// Whether a lane has too many marks at the cursor's instant for the time axis.
fn has_overlapping_marks(run: &Run) -> bool {
    let trace = run.trace();
    let mut marks_per_lane = vec![0; trace.width()];
    for id in trace.first_at(run.now_us())..run.position() {
        let record = trace.record(id);
        if MARKED_KINDS.contains(&record.kind)
            && let Some(count) = marks_per_lane.get_mut(usize::from(record.node))
        {
            *count += 1;
        }
    }
    marks_per_lane
        .into_iter()
        .any(|count| count > SIMULTANEOUS_MARKS_MAX)
}
