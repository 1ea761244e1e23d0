//! The view of one execution: zoom, scroll position, selection and search results.

use super::LogCommand;
use crate::features::imported::MORE_LANES;
use crate::lists::toggle;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::{LogCut, LogCutReport, LogGeometry, LogViewport};
use lightcone_log_import::{ClockKind, Execution};
use lightcone_spec::ClockLabels;

/// The minimum distance between steps leaves room for a mark.
const STEP_PX_MIN: f32 = 3.0;
/// The maximum distance between steps is about a screen.
const STEP_PX_MAX: f32 = 1_000.0;
/// Where an event is scrolled to, as a fraction of the plot's width.
const SCROLL_TARGET_FRACTION: f32 = 0.35;

#[derive(Default)]
pub struct ExecutionView {
    geometry: Option<LogGeometry>,
    lane_px: f32,
    /// `None` for the clocks as they were logged, unless they are long.
    pub clock_labels: Option<ClockLabels>,
    /// The events from left to right.
    pub(crate) order: Vec<u32>,
    /// Whether `step_px` is fixed. Otherwise the zoom follows the canvas's size.
    is_zoomed: bool,
    /// Distance between steps.
    pub step_px: f32,
    /// In pixels.
    pub scroll: (f32, f32),
    /// In pixels.
    pub size: (f32, f32),
    pub collapsed: Vec<u32>,
    /// Folds stretches without messages, except those whose first step is in `expanded_gaps`.
    pub folds_gaps: bool,
    expanded_gaps: Vec<u32>,
    pub cut: Option<LogCut>,
    /// The selected event, and a second one to compare it with.
    pub selected: [Option<u32>; 2],
    pub hover: Option<u32>,
    pub query: String,
    /// The message pattern to search for.
    pub pattern: Vec<(usize, usize)>,
    /// All events that match the search.
    pub matching_events: Vec<u32>,
    /// The matching events that Next and Previous visit: for a pattern, the first of each match.
    pub hits: Vec<u32>,
    /// The words that the bands of a log without clocks can show.
    pub band_words: Vec<String>,
}

impl ExecutionView {
    /// Shows the whole execution if it fits.
    pub(super) fn new(
        execution: &Execution,
        files: &[(String, usize)],
        size: (f32, f32),
    ) -> ExecutionView {
        let mut geometry = LogGeometry::new(execution);
        geometry.set_files(files);
        let mut order: Vec<u32> = (0..execution.events.len() as u32).collect();
        order.sort_by_key(|n| geometry.step(*n));
        let mut view = ExecutionView {
            geometry: Some(geometry),
            order,
            size,
            band_words: if execution.clocks == ClockKind::Inferred {
                execution.band_words()
            } else {
                Vec::new()
            },
            ..ExecutionView::default()
        };
        view.fit_to_size(execution);
        view
    }

    /// Spreads the lanes over the canvas, and the steps too unless the user has zoomed.
    fn fit_to_size(&mut self, execution: &Execution) {
        let Some(geometry) = &self.geometry else {
            return;
        };
        let fitted = geometry.fit(execution, self.size);
        self.lane_px = fitted.lane_px;
        if !self.is_zoomed {
            self.step_px = fitted.step_px;
        }
    }

    /// The distance between steps at which all fit.
    fn fitting_step_px(&self, execution: &Execution) -> f32 {
        self.plot_width(execution) / self.folded_length().max(1.0)
    }

    /// Gives two compared executions the same axis, and keeps it when their canvases change.
    pub(super) fn align_with(&mut self, other: &mut ExecutionView) {
        other.step_px = other.step_px.min(self.step_px);
        self.step_px = other.step_px;
        self.scroll = other.scroll;
        self.is_zoomed = true;
        other.is_zoomed = true;
    }

    /// The selected event's index in `order`.
    pub(crate) fn selected_position(&self) -> Option<usize> {
        let geometry = self.geometry.as_ref()?;
        let selected = self.selected[0]?;
        self.order
            .binary_search_by_key(&(geometry.step(selected), selected), |n| {
                (geometry.step(*n), *n)
            })
            .ok()
    }

    /// Length of the longest chain of events.
    pub fn step_count(&self) -> u32 {
        self.geometry.as_ref().map_or(0, LogGeometry::steps)
    }

    /// Length of the diagram in steps, after folding.
    pub fn folded_length(&self) -> f32 {
        self.geometry.as_ref().map_or(0.0, LogGeometry::length)
    }

    pub fn cut_report(&self, execution: &Execution) -> Option<LogCutReport> {
        Some(
            self.cut
                .as_ref()?
                .report(self.geometry.as_ref()?, execution),
        )
    }

    fn viewport(&self) -> LogViewport<'_> {
        LogViewport {
            step_px: self.step_px,
            lane_px: self.lane_px,
            scroll: self.scroll,
            size: self.size,
            collapsed: &self.collapsed,
            chosen: self.selected,
            found: &self.matching_events,
            cut: self.cut.as_ref(),
        }
    }

    pub fn resize(&mut self, execution: &Execution, size: (f32, f32)) {
        if self.size != size {
            self.size = size;
            self.fit_to_size(execution);
            self.clamp_scroll(execution);
        }
    }

    pub fn scene(&self, execution: &Execution) -> Scene {
        let Some(geometry) = &self.geometry else {
            return Scene::default();
        };
        let mut scene = geometry.lay_out(execution, &self.viewport());
        let has_hidden_lanes = scene.lanes.iter().any(|y| !(0.0..self.size.1).contains(y));
        if has_hidden_lanes {
            scene.footer.note.remarks.push(MORE_LANES.into());
        }
        scene
    }

    /// Left and right end of the lanes, in pixels.
    fn plot_bounds(&self, execution: &Execution) -> (f32, f32) {
        (
            self.geometry
                .as_ref()
                .map_or(0.0, |geometry| geometry.left(execution, &self.viewport())),
            self.size.0,
        )
    }

    fn plot_width(&self, execution: &Execution) -> f32 {
        let (left, right) = self.plot_bounds(execution);
        (right - left - 24.0).max(1.0)
    }

    /// Clamps the scroll position.
    fn clamp_scroll(&mut self, execution: &Execution) {
        let Some(geometry) = &self.geometry else {
            return;
        };
        let (width, height) = geometry.extent(execution, &self.viewport());
        let overflow = |total: f32, visible: f32| (total - visible).max(0.0);
        self.scroll.0 = self.scroll.0.clamp(0.0, overflow(width, self.size.0));
        self.scroll.1 = self.scroll.1.clamp(0.0, overflow(height, self.size.1));
    }

    /// The first and the last step on screen.
    pub(crate) fn visible_steps(&self, execution: &Execution) -> (u32, u32) {
        let step_at = |px: f32| {
            self.geometry.as_ref().map_or(1, |geometry| {
                geometry.first_step_after(px / self.step_px.max(1.0))
            })
        };
        (
            step_at(self.scroll.0),
            step_at(self.scroll.0 + self.plot_width(execution)),
        )
    }

    pub(super) fn handle(&mut self, execution: &Execution, command: LogCommand) {
        match command {
            LogCommand::Select(event) => {
                self.selected = match (event, self.selected) {
                    (None, _) => [None, None],
                    (Some(n), [Some(a), None]) if n != a => [Some(a), Some(n)],
                    (Some(n), [Some(a), None]) if n == a => [None, None],
                    (Some(n), _) => [Some(n), None],
                };
            }
            LogCommand::GoToEvent(event) => self.go_to_event(execution, event),
            LogCommand::Step { forward } => self.select_next_on_host(execution, forward),
            LogCommand::Hover(event) => self.hover = event,
            LogCommand::Zoom(factor, at) => self.zoom(execution, factor, at),
            LogCommand::Pan(right, down) => {
                self.scroll = (self.scroll.0 + right, self.scroll.1 + down)
            }
            LogCommand::Fit => {
                self.step_px = self
                    .fitting_step_px(execution)
                    .clamp(STEP_PX_MIN, STEP_PX_MAX);
                self.scroll = (0.0, 0.0);
                self.is_zoomed = true;
            }
            LogCommand::Collapse(host) => toggle(&mut self.collapsed, host),
            LogCommand::FoldGaps { folded: folds_gaps } => {
                self.set_folding(execution, folds_gaps, Vec::new())
            }
            LogCommand::SetClockLabels(labels) => {
                self.clock_labels = labels;
                if let Some(geometry) = &mut self.geometry {
                    geometry.set_labels(execution, labels);
                }
                self.fit_to_size(execution);
            }
            LogCommand::ToggleGap(step) => {
                let mut expanded_gaps = std::mem::take(&mut self.expanded_gaps);
                toggle(&mut expanded_gaps, step);
                self.set_folding(execution, self.folds_gaps, expanded_gaps);
            }
            LogCommand::ToggleCut | LogCommand::MoveCut(..) | LogCommand::MoveCutToSelection => {
                self.handle_cut_command(execution, &command)
            }
            LogCommand::Search(query) => {
                self.matching_events = execution.find(&query);
                self.hits = self.matching_events.clone();
                self.query = query;
                self.pattern = Vec::new();
                self.scroll_to_first_hit(execution);
            }
            LogCommand::SearchPattern(arrows) => {
                let occurrences = execution.find_pattern(&arrows);
                self.hits = occurrences.iter().map(|events| events[0]).collect();
                self.matching_events = occurrences.concat();
                self.query = String::new();
                self.pattern = arrows;
                for list in [&mut self.hits, &mut self.matching_events] {
                    list.sort_unstable();
                    list.dedup();
                }
                self.scroll_to_first_hit(execution);
            }
            LogCommand::NextHit { forward } => self.go_to_next_hit(execution, forward),
            // These concern the whole log.
            LogCommand::Open(_)
            | LogCommand::Restore(_)
            | LogCommand::Close
            | LogCommand::ShowExecution(_)
            | LogCommand::CompareWith(_)
            | LogCommand::GoToFirstDifference
            | LogCommand::OnCompared(_)
            | LogCommand::Replay
            | LogCommand::Correct(..)
            | LogCommand::ResetReading
            | LogCommand::SetBandWord(_)
            | LogCommand::RegexForm { .. }
            | LogCommand::SetEventRegex(_)
            | LogCommand::SetDelimiterRegex(_)
            | LogCommand::Parse
            | LogCommand::MatchResult(..)
            | LogCommand::Stop => {}
        }
        self.clamp_scroll(execution);
    }

    /// Zooms around a horizontal position in pixels, or else around the middle of the plot.
    fn zoom(&mut self, execution: &Execution, factor: f32, at: Option<f32>) {
        let (left, right) = self.plot_bounds(execution);
        let offset_px = at.unwrap_or((left + right) / 2.0).max(left) - left;
        let step_px = (self.step_px * factor).clamp(STEP_PX_MIN, STEP_PX_MAX);

        // Scroll so that the step at that position stays in place.
        self.scroll.0 = (self.scroll.0 + offset_px) * step_px / self.step_px - offset_px;
        self.step_px = step_px;
        self.is_zoomed = true;
    }

    /// Changes the folding and keeps the leftmost step in place.
    fn set_folding(&mut self, execution: &Execution, folds_gaps: bool, expanded_gaps: Vec<u32>) {
        let first = self.visible_steps(execution).0;
        let Some(geometry) = &mut self.geometry else {
            return;
        };
        geometry.set_compression(folds_gaps.then_some(&expanded_gaps));
        let before = geometry.place_of(first) - 1.0;
        self.folds_gaps = folds_gaps;
        self.expanded_gaps = expanded_gaps;
        self.fit_to_size(execution);
        self.scroll.0 = if first <= 1 {
            0.0
        } else {
            before * self.step_px
        };
    }

    fn handle_cut_command(&mut self, execution: &Execution, command: &LogCommand) {
        let (left, right) = self.plot_bounds(execution);
        let Some(geometry) = &self.geometry else {
            return;
        };
        let position_at = |x: f32| (x - left + self.scroll.0) / self.step_px + 0.5;
        match (command, &mut self.cut) {
            (LogCommand::ToggleCut, Some(_)) => self.cut = None,
            (LogCommand::ToggleCut, None) => {
                let selected =
                    self.selected[0].map(|event| geometry.place_of(geometry.step(event)) + 0.5);
                self.cut = Some(LogCut::straight(
                    geometry,
                    execution,
                    selected.unwrap_or(position_at((left + right) / 2.0)),
                ));
            }
            (LogCommand::MoveCut(host, x), Some(cut)) => {
                cut.move_to(geometry, *host, position_at(*x))
            }
            (LogCommand::MoveCutToSelection, Some(cut)) => {
                if let Some(event) = self.selected[0] {
                    cut.move_after_event(geometry, execution, event);
                }
            }
            _ => {}
        }
    }

    fn go_to_event(&mut self, execution: &Execution, event: u32) {
        if (event as usize) < execution.events.len() {
            self.selected = [Some(event), None];
            self.scroll_to_event(execution, event);
        }
    }

    fn scroll_to_first_hit(&mut self, execution: &Execution) {
        if let Some(first) = self.hits.first().copied() {
            self.scroll_to_event(execution, first);
        }
    }

    pub fn has_search(&self) -> bool {
        !self.pattern.is_empty() || !self.query.trim().is_empty()
    }

    /// The selected event's 1-based position among the hits.
    pub fn hit_number(&self) -> Option<usize> {
        self.selected[0]
            .and_then(|selected| self.hits.binary_search(&selected).ok())
            .map(|index| index + 1)
    }

    /// Goes to the next or previous hit, wrapping around.
    fn go_to_next_hit(&mut self, execution: &Execution, forward: bool) {
        let selected = self.selected[0];
        let mut hits = self.hits.iter();
        let next = if forward {
            hits.find(|hit| Some(**hit) > selected)
                .or(self.hits.first())
        } else {
            hits.rfind(|hit| Some(**hit) < selected)
                .or(self.hits.last())
        };
        if let Some(event) = next.copied() {
            self.go_to_event(execution, event);
        }
    }

    /// Selects the next or previous event of the same host.
    fn select_next_on_host(&mut self, execution: &Execution, forward: bool) {
        let events = &execution.events;
        let next = match self.selected[0] {
            None => events.first().map(|_| 0),
            Some(n) => {
                let is_same_host = |other: &usize| events[*other].host == events[n as usize].host;
                let n = n as usize;
                if forward {
                    (n + 1..events.len()).find(is_same_host)
                } else {
                    (0..n).rev().find(is_same_host)
                }
            }
        };
        if let Some(event) = next {
            self.go_to_event(execution, event as u32);
        }
    }

    /// Scrolls an event into view.
    fn scroll_to_event(&mut self, execution: &Execution, event: u32) {
        if let Some(step) = self
            .geometry
            .as_ref()
            .and_then(|geometry| geometry.gap_hiding(event))
        {
            self.handle(execution, LogCommand::ToggleGap(step));
        }
        let Some(geometry) = &self.geometry else {
            return;
        };

        // Scroll only in a direction in which the event is off screen or close to an edge.
        let (x, y) = geometry.place(execution, &self.viewport(), event);
        let (left, right) = self.plot_bounds(execution);
        let offset_px = x - self.scroll.0;
        if offset_px < left + 10.0 || offset_px > right - 30.0 {
            self.scroll.0 = x - left - (right - left) * SCROLL_TARGET_FRACTION;
        }
        let offset_px = y - self.scroll.1;
        if offset_px < 50.0 || offset_px > self.size.1 - 20.0 {
            self.scroll.1 = y - self.size.1 * 0.5;
        }
        self.clamp_scroll(execution);
    }

    /// Remote events that the host first learns of at this event.
    pub fn newly_known_events(&self, event: u32) -> &[(u32, bool)] {
        self.geometry
            .as_ref()
            .map_or(&[], |geometry| geometry.message_sources(event))
    }
}
