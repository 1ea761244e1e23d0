//! What the diagram shows: its orientation, lanes, search, cut and explanation, and how it follows
//! the cursor.

use super::{RecordIdsCacheKey, Session, WINDOW_SPAN_MIN};
use lightcone_diagram::search::{Query, Search};
use lightcone_diagram::violation_summary;
use lightcone_diagram::{Axis, CutLine, DiagramView, IdleGap, Orientation, is_dense};
use lightcone_spec::ClockLabels;
use lightcone_trace::causality::{self, Cut, receive_or_drop_record};
use lightcone_trace::explanation::{Explanation, Question};
use lightcone_trace::{MessageId, NodeId, RecordId, RecordKind};
use std::cell::RefCell;

/// Records searched between deadline checks.
const RECORDS_PER_DEADLINE_CHECK: u32 = 256;

/// The state of the search field.
pub struct SearchState {
    pub text: String,
    /// The query's syntax error.
    pub error: Option<String>,
    pub search: Search,
    pub current_hit: Option<RecordId>,
    stopped: bool,
    pub done: bool,
    /// Length and revision of the trace that `done` refers to.
    trace_version: (u32, u32),
}

impl SearchState {
    /// The current hit's 1-based position.
    pub fn hit_number(&self) -> Option<usize> {
        self.search
            .hits()
            .binary_search(&self.current_hit?)
            .ok()
            .map(|i| i + 1)
    }

    pub fn is_searching(&self) -> bool {
        !self.done && !self.stopped && self.error.is_none()
    }
}

/// A cut across the lanes.
pub struct CutTool {
    handles: Vec<(f64, RecordId)>,
    /// The lane whose handle the keyboard moves.
    pub selected_lane: NodeId,
    pub report: Cut,
    /// Length and revision of the trace that `report` refers to.
    trace_version: (u32, u32),
}

#[derive(Default)]
pub struct ViewState {
    pub orientation: Orientation,
    /// Lanes that are drawn as a thin line only.
    pub collapsed: Vec<NodeId>,
    /// Empty for the default order.
    pub lane_order: Vec<NodeId>,
    /// The groups that the user has expanded or joined, each by its first member.
    pub toggled_groups: Vec<NodeId>,
    pub search_state: Option<SearchState>,
    pub cut: Option<CutTool>,
    explanation: ExplanationState,
}

impl ViewState {
    /// The settings that survive a restart.
    pub(crate) fn for_restart(&self, same_lanes: bool) -> ViewState {
        let lanes = |lanes: &Vec<NodeId>| {
            if same_lanes {
                lanes.clone()
            } else {
                Vec::new()
            }
        };
        let (collapsed, order) = (lanes(&self.collapsed), lanes(&self.lane_order));
        ViewState {
            orientation: self.orientation,
            collapsed,
            lane_order: order,
            toggled_groups: lanes(&self.toggled_groups),
            ..ViewState::default()
        }
    }

    pub(crate) fn cut_line(&self) -> Option<CutLine> {
        self.cut.as_ref().map(|cut| CutLine {
            handles: cut.handles.clone(),
            chosen: Some(cut.selected_lane),
            backwards: cut
                .report
                .backwards
                .iter()
                .map(|(message, _)| *message)
                .collect(),
        })
    }
}

pub fn handle(s: &mut Session, command: ViewCommand) {
    match command {
        ViewCommand::SetOrientation(orientation) => s.view_state.orientation = orientation,
        ViewCommand::ToggleLane(node) => toggle(&mut s.view_state.collapsed, node),
        ViewCommand::ToggleGroup(node) => {
            toggle(&mut s.view_state.toggled_groups, s.index.group_leader(node))
        }
        ViewCommand::MoveLane(node, index) => move_lane(s, node, index),
        ViewCommand::HoverCompared(event) => {
            if let Some(comparison) = &mut s.comparison {
                comparison.hover = event;
            }
        }
        ViewCommand::Search(text) => start_search(s, text),
        ViewCommand::StopSearch => {
            if let Some(search_state) = &mut s.view_state.search_state {
                search_state.stopped = true;
            }
        }
        ViewCommand::NextHit { forward } => go_to_next_hit(s, forward),
        ViewCommand::PlaceCut(handles) => {
            let selected_lane = s.view_state.cut.as_ref().map_or(0, |cut| cut.selected_lane);
            s.view_state.cut = Some(CutTool {
                handles,
                selected_lane,
                report: Cut::default(),
                trace_version: (0, u32::MAX),
            });
        }
        ViewCommand::MoveCutHandle(node, units, bound) => {
            if let Some(cut) = &mut s.view_state.cut
                && let Some(handle) = cut.handles.get_mut(usize::from(node))
            {
                *handle = (units, bound);
                (cut.selected_lane, cut.trace_version) = (node, (0, u32::MAX));
            }
        }
        ViewCommand::StepCutHandle { forward } => step_cut_handle(s, forward),
        ViewCommand::SelectCutHandle(node) => {
            if let Some(cut) = &mut s.view_state.cut {
                cut.selected_lane = node;
            }
        }
        ViewCommand::RemoveCut => s.view_state.cut = None,
        ViewCommand::ToggleGap(step) if s.is_overview() => {
            s.toggle_step(step.map(|step| step as usize))
        }
        ViewCommand::ToggleOverview => s.toggle_overview(),
        ViewCommand::ToggleGap(at) => toggle_gap(s, at),
        ViewCommand::Explain(question) => s.explain_panel_item(question),
        ViewCommand::Highlight(step) => s.highlight_violation_step(step),
        ViewCommand::ToggleRoutine => s.toggle_routine(),
    }
    refresh(s);
}

/// Expands or collapses a gap in the logical axis.
fn toggle_gap(s: &mut Session, at: Option<u64>) {
    let now = s.cursor_units();
    let nearest = || {
        let gaps = s
            .index
            .gaps(
                s.viewport.window.0,
                s.viewport.window.1,
                s.run.trace().last_us().max(s.playback.view_us as u64),
            )
            .into_iter();
        let distance = |gap: &IdleGap| (f64::midpoint(gap.from, gap.to) - now).abs();
        gaps.min_by(|a, b| distance(a).total_cmp(&distance(b)))
            .map(|gap| gap.from_us)
    };
    if let Some(from_us) = at
        .or_else(nearest)
        .filter(|_| s.viewport.axis == Axis::Story)
    {
        s.index.toggle_gap(&s.run, from_us);
    }
}

fn toggle(lanes: &mut Vec<NodeId>, node: NodeId) {
    match lanes.iter().position(|n| *n == node) {
        Some(i) => drop(lanes.remove(i)),
        None => lanes.push(node),
    }
}

fn move_lane(s: &mut Session, node: NodeId, index: usize) {
    let count = s.run.names().len();
    if usize::from(node) >= count {
        return;
    }
    let mut order = s.lanes();
    order.retain(|n| *n != node);
    order.insert(index.min(order.len()), node);
    s.set_lane_order(order);
}

fn start_search(s: &mut Session, text: String) {
    s.index.update(&s.run);
    if text.trim().is_empty() {
        s.view_state.search_state = None;
        return;
    }
    let (query, error) = match Query::parse(&text, &s.run, &s.index) {
        Ok(query) => (query, None),
        Err(error) => (Query::default(), Some(error)),
    };
    let search = Search::new(query);
    s.view_state.search_state = Some(SearchState {
        text,
        error,
        search,
        current_hit: None,
        stopped: false,
        done: false,
        trace_version: (0, 0),
    });
}

/// After the run was replaced: restarts the search, and drops the cut if the number of lanes
/// changed.
pub(super) fn on_run_replaced(s: &mut Session) {
    if let Some(search_state) = s.view_state.search_state.take() {
        start_search(s, search_state.text);
    }
    let lanes = s.run.names().len();
    s.view_state.cut.take_if(|cut| cut.handles.len() != lanes);
}

/// Searches until `should_yield` returns true. Returns whether records remain.
pub(crate) fn continue_search(s: &mut Session, mut should_yield: impl FnMut() -> bool) -> bool {
    let Session {
        run,
        index,
        view_state,
        ..
    } = s;
    let Some(search_state) = view_state
        .search_state
        .as_mut()
        .filter(|f| f.error.is_none() && !f.stopped)
    else {
        return false;
    };
    search_state.done = loop {
        if search_state
            .search
            .advance(&*run, index, RECORDS_PER_DEADLINE_CHECK)
        {
            break true;
        }
        if should_yield() {
            break false;
        }
    };
    !search_state.done
}

/// Selects the next or previous hit and goes there.
fn go_to_next_hit(s: &mut Session, forward: bool) {
    let from = s.frame.event;
    let Some(search_state) = &mut s.view_state.search_state else {
        return;
    };
    let Some(id) = search_state
        .search
        .next(search_state.current_hit.or(from), forward)
    else {
        return;
    };
    search_state.current_hit = Some(id);
    let node = s.run.trace().record(id).node;
    s.view_state.collapsed.retain(|lane| *lane != node);
    s.seek_event(id);
    s.selection.selected = [Some(id), None];
    let (at, (from, to)) = (axis_position(s, id), s.viewport.window);
    if !s.viewport.contains(at) {
        let half = (to - from) / 2.0;
        s.viewport.window = (at - half, at + half);
    }
}

/// A record's position on the axis.
fn axis_position(s: &Session, id: RecordId) -> f64 {
    s.viewport
        .clamped(s.index.units(s.viewport.axis, s.run.trace(), id))
}

/// The first record after a position on the axis.
pub(crate) fn record_bound_at(s: &Session, units: f64) -> RecordId {
    s.index
        .first_record_after(s.viewport.axis, s.run.trace(), units)
}

fn step_cut_handle(s: &mut Session, forward: bool) {
    let Some(cut) = &s.view_state.cut else { return };
    let (node, trace) = (cut.selected_lane, s.run.trace());
    let Some(&(_, bound)) = cut.handles.get(usize::from(node)) else {
        return;
    };
    let is_lane_event = |id: &RecordId| {
        trace.record(*id).node == node
            && trace.record(*id).kind != RecordKind::Link
            && !s.is_hidden(*id)
    };
    let found = if forward {
        (bound..trace.len()).find(is_lane_event)
    } else {
        (0..bound.min(trace.len())).rev().find(is_lane_event)
    };
    let Some(id) = found else { return };
    let handle = (axis_position(s, id), if forward { id + 1 } else { id });
    if let Some(cut) = &mut s.view_state.cut {
        cut.handles[usize::from(node)] = handle;
        cut.trace_version = (0, u32::MAX);
    }
}

/// Updates the cut's report and resumes the search after the cut or the trace has changed.
pub(crate) fn refresh(s: &mut Session) {
    let trace = s.run.trace();
    let trace_version = (trace.len(), trace.revision());
    if let Some(search_state) = s
        .view_state
        .search_state
        .as_mut()
        .filter(|search_state| search_state.trace_version != trace_version)
    {
        (search_state.trace_version, search_state.done) = (trace_version, false);
    }
    let Some(cut) = &mut s.view_state.cut else {
        return;
    };
    if cut.trace_version != trace_version {
        let (len, revision) = cut.trace_version;
        if revision != u32::MAX && (revision != trace_version.1 || len > trace_version.0) {
            // The events changed, but the cut keeps its position.
            for (position, bound) in &mut cut.handles {
                *bound = s
                    .index
                    .first_record_after(s.viewport.axis, trace, *position);
            }
        }
        let bounds: Vec<RecordId> = cut.handles.iter().map(|(_, bound)| *bound).collect();
        cut.report = causality::cut(trace, &bounds);
        cut.trace_version = trace_version;
    }
}

/// Keeps the cut at the same times after a change of axis.
pub(super) fn move_cut_to_new_axis(s: &mut Session, old_axis: Axis) {
    let Some(cut) = &mut s.view_state.cut else {
        return;
    };
    let trace = s.run.trace();
    for (position, _) in &mut cut.handles {
        *position = s.index.units_at(
            s.viewport.axis,
            trace,
            s.index.us_at(old_axis, trace, *position).max(0.0),
        );
    }
}

pub fn message_label(s: &Session, id: MessageId) -> String {
    lightcone_diagram::tooltips::describe_message(&s.run, id)
}

/// Says whether the cut is consistent.
pub fn describe_cut(s: &Session, cut: &CutTool) -> String {
    let Some(&(first, _)) = cut.report.backwards.first() else {
        return "Consistent: every message received inside the cut was also sent inside it.".into();
    };
    let more = match cut.report.backwards.len() - 1 {
        0 => String::new(),
        1 => " So is 1 other message.".into(),
        n => format!(" So are {n} other messages."),
    };
    format!(
        "Not consistent: {} is received inside the cut but sent outside it.{more}",
        message_label(s, first)
    )
}

/// Describes the selected lane's last event inside the cut.
pub fn describe_selected_handle(s: &Session, cut: &CutTool) -> Option<String> {
    let (_, bound) = *cut.handles.get(usize::from(cut.selected_lane))?;
    let name = s.run.display_names().get(usize::from(cut.selected_lane))?;
    let trace = s.run.trace();
    let last = (0..bound.min(trace.len()))
        .rev()
        .find(|&id| trace.record(id).node == cut.selected_lane && !s.is_hidden(id));
    Some(match last {
        Some(id) => format!("{name} up to event {id}: {}", s.run.quoted_label(id)),
        None => format!("{name}: no events inside the cut"),
    })
}

#[derive(Clone, Debug, PartialEq)]
pub enum ViewCommand {
    SetOrientation(Orientation),
    /// Collapses or expands a lane.
    ToggleLane(NodeId),
    /// Gives each member of a process's group its own lane, or joins them again.
    ToggleGroup(NodeId),
    /// Moves a lane to an index.
    MoveLane(NodeId, usize),
    /// The hovered event in the compared branch.
    HoverCompared(Option<RecordId>),
    Search(String),
    StopSearch,
    NextHit {
        forward: bool,
    },
    /// Places a cut. Per lane: its axis position and the first record outside the cut.
    PlaceCut(Vec<(f64, RecordId)>),
    /// Moves the cut on one lane.
    MoveCutHandle(NodeId, f64, RecordId),
    /// Moves the selected handle by one event.
    StepCutHandle {
        forward: bool,
    },
    /// Selects a lane's handle.
    SelectCutHandle(NodeId),
    RemoveCut,
    /// Toggles the gap in the axis that starts at this time in µs; with `None`, the gap nearest the
    /// cursor. In an overview, it opens or closes a step instead.
    ToggleGap(Option<u64>),
    /// Switches between the summary and every event.
    ToggleRoutine,
    ToggleOverview,
    /// Answers a question from a lab's view, and selects the event that the answer is about.
    Explain(Question),
    /// Highlights a step of a violation, without selecting an event.
    Highlight(Explanation),
}

/// Room on either side of revealed arrows, as a fraction of the window.
const MARGIN_FRACTION: f64 = 0.08;
/// Message delays to show after a violation when comparing.
const DELAYS_AFTER_VIOLATION: f64 = 2.5;
/// Diagram height for judging whether a window is too crowded to draw arrows.
const HEIGHT_PX: f32 = 300.0;

/// Identifies a record across replacements of the run.
#[derive(Clone, Copy, PartialEq)]
struct RecordKey {
    ids: RecordIdsCacheKey,
    id: RecordId,
}

struct PinnedExplanation {
    cursor: RecordKey,
    selected: [Option<RecordId>; 2],
    explanation: Explanation,
}

#[derive(Default)]
pub(super) struct ExplanationState {
    /// What the user asked for. It lapses when the cursor or the selection changes.
    pinned: Option<PinnedExplanation>,
    /// The latest explanation, which every frame needs.
    cached: RefCell<Option<(RecordKey, Option<Explanation>)>>,
}

impl Session {
    /// The answer or the step that the user has clicked on.
    pub fn pinned_explanation(&self) -> Option<&Explanation> {
        let pinned = self.view_state.explanation.pinned.as_ref()?;
        (pinned.cursor == self.record_key(self.run.position())
            && pinned.selected == self.selected())
        .then_some(&pinned.explanation)
    }

    fn record_key(&self, id: RecordId) -> RecordKey {
        RecordKey {
            ids: self.record_ids_cache_key(),
            id,
        }
    }

    /// Explains an event, unless that would give away the answer to a guide's question.
    pub fn explanation(&self, id: RecordId) -> Option<Explanation> {
        if id >= self.run.trace().len() || self.are_clocks_hidden(id) || self.hides_explanations() {
            return None;
        }
        // Searching the past for every passing event would slow down playback.
        if self.is_playing()
            && self.steps().iter().all(|step| step.explained != id)
            && self.selected()[0] != Some(id)
        {
            return None;
        }
        self.pinned_explanation()
            .filter(|_| self.selected() == [Some(id), None])
            .cloned()
            .or_else(|| {
                let (key, mut cached) = (
                    self.record_key(id),
                    self.view_state.explanation.cached.borrow_mut(),
                );
                cached.take_if(|(cached_key, _)| *cached_key != key);
                cached
                    .get_or_insert_with(|| (key, self.run.explain(id)))
                    .1
                    .clone()
            })
    }

    fn highlighted_explanation(&self) -> Option<Explanation> {
        match self.selected() {
            [Some(id), None] => self.explanation(id),
            _ => self.pinned_explanation().cloned(),
        }
    }

    pub(super) fn add_explanation_to_view(&self, view: &mut DiagramView) {
        view.evidence = self
            .highlighted_explanation()
            .map(|explanation| explanation.arrows)
            .unwrap_or_default();
        if let Some(explanation) = self.pinned_explanation() {
            // Light cones would fade what the event is waiting for.
            view.focus = self.hover();
            view.ringed.push(explanation.event);
        }
    }

    /// Selects an event, moves time to it and reveals the arrows behind it.
    pub(super) fn select_event(&mut self, event: Option<RecordId>) {
        self.view_state.explanation.pinned = None;
        let event = event.filter(|id| *id < self.run.trace().len());
        // A drawing is edited as a whole, and a question must not lose its moment.
        if let Some(id) = event.filter(|_| !self.is_drawing() && self.question.is_none()) {
            let (window, is_visible) = (
                self.viewport.window,
                self.viewport.contains(axis_position(self, id)),
            );
            let open = self.open_steps_showing(id);
            self.seek_event(id);
            self.set_open_steps(open);
            if is_visible {
                // The picture must not move under the pointer.
                self.viewport.window = window;
            }
        }
        self.selection.selected = [event, None];
        self.reveal_explanation();
    }

    /// Compares an event with the selected one, or else with the explained one, without moving
    /// time.
    pub(super) fn select_second_event(&mut self, id: RecordId) {
        self.selection.hover = None;
        let first = self.selection.selected[0].or_else(|| {
            self.explained_event()
                .filter(|first| self.has_clock(*first))
        });
        self.view_state.explanation.pinned = None;
        self.selection.selected = match first.filter(|first| *first != id) {
            Some(first) => [Some(first), Some(id)],
            None => [Some(id), None],
        };
        self.pause();
    }

    pub(crate) fn has_clock(&self, id: RecordId) -> bool {
        causality::is_event(self.run.trace().record(id))
    }

    pub(super) fn explain_panel_item(&mut self, question: Question) {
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
        self.pause();
        (self.selection.selected, self.selection.hover) = ([selected, None], None);
        self.view_state.explanation.pinned = Some(PinnedExplanation {
            cursor: self.record_key(self.run.position()),
            selected: [selected, None],
            explanation,
        });
        self.reveal_explanation();
    }

    /// Scrolls and zooms out until the highlighted arrows are visible, or as many of the newest as
    /// can be drawn.
    pub(super) fn reveal_explanation(&mut self) {
        let Some(explanation) = self
            .highlighted_explanation()
            .filter(|_| !self.is_playing())
        else {
            return;
        };
        let trace = self.run.trace();
        let touches = |lane| {
            explanation
                .arrows
                .iter()
                .any(|&m| trace.message(m).from == lane || trace.message(m).to == lane)
        };
        self.view_state.collapsed.retain(|&lane| !touches(lane));
        let (now, before) = (self.cursor_units(), self.viewport.window);
        let units = |id| axis_position(self, id);
        let record_limit = self.run.position().max(explanation.event + 1);
        let ends = |&m| {
            [
                units(trace.message(m).send),
                receive_or_drop_record(trace, m, record_limit)
                    .map_or(now.max(units(explanation.event)), units),
            ]
        };
        let (event, ends): (f64, Vec<[f64; 2]>) = (
            units(explanation.event),
            explanation.arrows.iter().map(ends).collect(),
        );
        for skipped in 0..=ends.len() {
            let range = ends[skipped..]
                .iter()
                .flatten()
                .fold((event, event), |(from, to), &at| (from.min(at), to.max(at)));
            self.viewport.window = window_covering(before, range);
            if !is_dense(
                &self.run,
                &self.index,
                &self.diagram_view(self.viewport.width_px as f32, HEIGHT_PX),
            ) {
                break;
            }
        }
    }

    /// Plays a few message delays past a violation, since a correct protocol takes longer to reach
    /// its result.
    pub(crate) fn play_past_violation(&mut self, violation_us: u64) {
        self.run
            .extend(violation_us + (DELAYS_AFTER_VIOLATION * self.index.story_unit()) as u64);
        self.seek_time(self.run.scenario().until_us as f64);
        self.select_event(None);
        self.fit();
    }

    /// Shows a minimised run to its end, where its arrows are complete, with the lanes of a
    /// violation's events adjacent.
    pub(crate) fn present_violation(&mut self, record: RecordId) {
        self.pause();
        self.seek_time(self.run.scenario().until_us as f64);
        self.select_event(None);
        if let Some(violation) = self
            .run
            .violations()
            .iter()
            .find(|violation| violation.id == record)
        {
            self.set_lane_order(violation_summary::violation_lane_order(
                &self.run, violation,
            ));
        }
    }
}

/// The window that shows a range and differs least from `window`.
fn window_covering(window: (f64, f64), (from, to): (f64, f64)) -> (f64, f64) {
    if window.0 <= from && to <= window.1 {
        return window;
    }
    let span = (window.1 - window.0)
        .max((to - from) / (1.0 - 2.0 * MARGIN_FRACTION))
        .max(WINDOW_SPAN_MIN);
    let start = window
        .0
        .max(to + span * MARGIN_FRACTION - span)
        .min(from - span * MARGIN_FRACTION);
    (start, start + span)
}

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
    pub(super) fn default_window(&self) -> (f64, f64) {
        let until_us = self.run.scenario().until_us as f64;
        self.viewport
            .default_window(until_us, self.lab().spec().diagram.span_us as f64)
    }

    pub(crate) fn has_length_changed(&self, width_px: f64) -> bool {
        (width_px - self.viewport.width_px).abs() >= 1.0
    }

    /// Adapts to the diagram's width. The logical axis keeps its scale, so a narrower diagram shows
    /// less.
    pub fn set_diagram_length(&mut self, width_px: f64) {
        let (is_default_window, ratio) = (
            self.viewport.window == self.default_window(),
            width_px / self.viewport.width_px.max(1.0),
        );
        self.viewport.width_px = width_px;
        // A restored window has no previous width to scale from.
        if self.viewport.is_window_restored || self.viewport.scale().is_some() {
            self.update_framing();
            self.viewport.is_window_restored = false;
            return;
        }
        let is_cursor_visible = self.viewport.contains(self.cursor_units());
        if is_default_window {
            self.viewport.window = self.default_window();
        } else if self.viewport.axis == Axis::Story && self.viewport.follows_cursor {
            let now = self.cursor_units();
            self.viewport.window = (
                now - (now - self.viewport.window.0) * ratio,
                now + (self.viewport.window.1 - now) * ratio,
            );
        }
        if is_cursor_visible {
            self.reveal_cursor();
        }
    }

    /// Scrolls to the cursor after a seek, even if the user had scrolled away.
    pub(super) fn scroll_to_cursor(&mut self) {
        self.viewport.follows_cursor |= self.reveal_cursor();
        self.keep_cursor_in_view();
    }

    fn reveal_cursor(&mut self) -> bool {
        self.viewport
            .reveal(self.cursor_units(), self.playback.view_us < self.end_us())
    }

    pub(super) fn keep_cursor_in_view(&mut self) {
        if self.viewport.follows_cursor {
            self.viewport
                .scroll_with_cursor(self.cursor_units(), self.run.scenario().until_us as f64);
        }
    }

    /// The cursor's position on the axis.
    pub(crate) fn cursor_units(&self) -> f64 {
        self.index.cursor_units(
            self.viewport.axis,
            self.run.trace(),
            self.frame.event,
            self.playback.view_us,
        )
    }

    /// Whether the diagram is a summary, which hides bookkeeping.
    pub fn is_summary(&self) -> bool {
        !self.detail_level.shows_routine
    }

    pub(crate) fn toggle_routine(&mut self) {
        self.detail_level.shows_routine = !self.detail_level.shows_routine;
    }

    pub(crate) fn end_units(&self) -> f64 {
        self.index.end(self.viewport.axis, self.end_us())
    }

    /// Changes the axis and fits the run, or as much of the logical axis as stays readable.
    pub(crate) fn set_axis(&mut self, axis: Axis) {
        let old_axis = std::mem::replace(&mut self.viewport.axis, axis);
        self.viewport.returns_to_story = false;
        move_cut_to_new_axis(self, old_axis);
        self.update_framing();
        self.fit();
        if axis == Axis::Story {
            let (_, end) = self.viewport.window;
            self.viewport.window = self.default_window();
            if self.viewport.window.1 > end {
                self.fit();
            }
            self.keep_cursor_in_view();
        }
    }

    /// Switches to the logical axis if the marks at this instant would overlap.
    pub(super) fn switch_axis_if_marks_overlap(&mut self) {
        let trace = self.run.trace();
        let (end, now_us) = (self.run.position(), self.run.now_us());
        let simultaneous = (trace.first_at(now_us)..end).map(|id| trace.record(id));
        let mut marks = vec![0; trace.width()];
        for record in simultaneous.filter(|record| MARKED_KINDS.contains(&record.kind)) {
            marks
                .get_mut(usize::from(record.node))
                .into_iter()
                .for_each(|count| *count += 1);
        }
        if self.viewport.axis == Axis::Time
            && marks
                .into_iter()
                .any(|count| count > SIMULTANEOUS_MARKS_MAX)
        {
            self.set_axis(Axis::Story);
        }
    }

    /// Whether the user has zoomed or panned.
    pub fn is_zoomed(&self) -> bool {
        !self.viewport.follows_cursor
    }

    /// Shows the whole run.
    pub fn fit(&mut self) {
        self.index.update(&self.run);
        self.update_framing();
        let end = self.end_units();
        self.viewport.follows_cursor = true;
        match self.viewport.scale() {
            // Clocks are never squeezed out, so a run with many of them scrolls.
            Some(_) if self.detail_level.clock_labels != ClockLabels::None => {
                self.viewport.window = self.default_window();
                self.keep_cursor_in_view();
            }
            Some(scale) => self.viewport.window = scale.range(),
            None if self.viewport.axis == Axis::Logical && self.viewport.logical_end.is_some() => {
                self.viewport.window = self.default_window();
            }
            None => self.viewport.window = (-0.02 * end, (1.03 * end).max(WINDOW_SPAN_MIN)),
        }
    }

    /// `centre` is the centre: 0 for the left edge, 1 for the right.
    pub fn zoom(&mut self, factor: f64, centre: f64) {
        self.viewport
            .zoom(factor, centre, self.end_us().max(1e6) * 4.0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::default_session;
    use lightcone_labs as labs;
    use lightcone_labs::BUILT_IN;
    use lightcone_labs::LABS;

    fn finished_session() -> Session {
        let mut session = default_session();
        let end_us = session.end_us();
        session.seek_time(end_us);
        session
    }

    #[test]
    fn a_search_runs_in_slices_and_visits_each_hit() {
        let mut s = finished_session();
        handle(&mut s, ViewCommand::Search("kind:send".into()));
        let mut slices = 0;
        while continue_search(&mut s, || true) {
            slices += 1;
        }
        let sends = s
            .run
            .trace()
            .records
            .iter_from(0)
            .filter(|r| r.kind == RecordKind::Send)
            .count();
        let search_state = s.view_state.search_state.as_ref().expect("a search");
        assert_eq!(
            (search_state.search.hits().len(), slices),
            (sends, s.run.trace().len() / RECORDS_PER_DEADLINE_CHECK)
        );
        let all = search_state.search.hits().to_vec();
        for (i, id) in all.iter().enumerate() {
            // The search wraps around.
            handle(&mut s, ViewCommand::NextHit { forward: true });
            assert_eq!(
                (s.selection.selected[0], s.run.position()),
                (Some(*id), id + 1)
            );
            assert_eq!(
                s.view_state
                    .search_state
                    .as_ref()
                    .and_then(SearchState::hit_number),
                Some(i + 1)
            );
        }
        handle(&mut s, ViewCommand::NextHit { forward: false });
        assert_eq!(s.selection.selected[0], all.iter().rev().nth(1).copied());
    }

    #[test]
    fn cut_handles_step_between_events_and_the_report_follows() {
        let mut s = finished_session();
        let receive = (0..s.run.trace().len())
            .find(|&id| s.run.trace().record(id).kind == RecordKind::Receive);
        let receive = receive.expect("the run has a receive event");
        let node = s.run.trace().record(receive).node;
        let lanes = s.run.names().len();
        handle(&mut s, ViewCommand::PlaceCut(vec![(0.0, 0); lanes]));
        handle(&mut s, ViewCommand::SelectCutHandle(node));
        let cut = |s: &Session| s.view_state.cut.as_ref().expect("a cut").report.clone();
        assert!(cut(&s).is_consistent());
        let events = (0..=receive)
            .filter(|&id| s.run.trace().record(id).node == node)
            .count();
        for _ in 0..events {
            handle(&mut s, ViewCommand::StepCutHandle { forward: true });
        }
        assert_eq!(
            cut(&s).backwards,
            [(s.run.trace().record(receive).message, receive)]
        );
        assert!(
            describe_cut(&s, s.view_state.cut.as_ref().expect("a cut"))
                .starts_with("Not consistent: ")
        );
        handle(&mut s, ViewCommand::StepCutHandle { forward: false });
        assert!(cut(&s).is_consistent());
    }

    #[test]
    fn selecting_an_explained_event_brings_its_arrows_into_view() {
        let mut explained = 0;
        for lab in LABS {
            let mut s = Session::new(
                BUILT_IN,
                labs::parse(&lab.spec().scenarios[0].json()).expect("a scenario"),
            );
            s.seek_event(80);
            let Some(explanation) = (0..s.run.position()).find_map(|id| s.run.explain(id)) else {
                continue;
            };
            s.viewport.window = (-2_000.0, -1_000.0);
            s.select_event(Some(explanation.event));
            assert_eq!(s.diagram_view(800.0, 300.0).evidence, explanation.arrows);
            for id in explanation
                .arrows
                .iter()
                .map(|&arrow| s.run.trace().message(arrow).send)
                .chain([explanation.event])
            {
                assert!(
                    s.viewport
                        .contains(s.index.units(s.axis(), s.run.trace(), id)),
                    "{explanation:?}"
                );
            }
            s.highlight_violation_step(explanation);
            assert!(s.pinned_explanation().is_some());
            s.step(false);
            assert!(
                s.diagram_view(800.0, 300.0).evidence.is_empty(),
                "it lapses when the cursor moves"
            );
            explained += 1;
        }
        assert!(explained >= 5);
    }
}
