//! Shows a run that does not fit one row as its figure, with time running down.
//!
//! The direction is decided once, when a run opens or its script is typed. It does not depend on the
//! window, so a link looks the same everywhere. An edited run [keeps it](super::arrangement).

use crate::session::{Document, RunKey, Session, View, Viewer};
use lightcone_diagram::scene::{Point, Scene};
use lightcone_diagram::{Axis, DetailLevel, Rows, RowsWindow, StepRow};
use lightcone_diagram::{Choices, Pointer, automatic_detail};
use lightcone_trace::RecordId;
use std::ops::Range;
use std::rc::Rc;

/// The height that is painted until the page has said which part is in view.
const FIRST_WINDOW_PX: f32 = 1_500.0;
/// Of a row that is taller than a laptop's diagram, this much around the cursor is kept in view.
const BEFORE_CURSOR_PX: f32 = 240.0;
const AFTER_CURSOR_PX: f32 = 120.0;
/// The name of a new state may reach this far into the next row.
const OVERHANG_PX: f32 = 24.0;
/// The room around a selected event that is kept in view.
const EVENT_MARGIN_PX: f32 = 10.0;

/// What the page offers for a run that does not fit one row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RowsRoom {
    WithSentences,
    /// The current sentence stands elsewhere.
    LanesOnly,
    /// Rows have no room, so their drawing scrolls along a time axis.
    AxisOnly,
}

/// Everything that the layout of the rows depends on.
#[derive(PartialEq)]
struct RowsKey {
    run: RunKey,
    record_count: Option<RecordId>,
    width: f32,
    room: Option<RowsRoom>,
    choices: Choices,
}

#[derive(Default)]
pub(super) struct RowsState {
    room: Option<RowsRoom>,
    /// Whether the run did not fit one row when it opened. `None` until that is known.
    pub(super) is_long: Option<bool>,
    /// The rows are `None` if the run has too many events.
    fitted: Option<(RowsKey, Option<Rc<Rows>>)>,
    marked: Option<(Pointer, Rc<Rows>)>,
    /// The part to paint, from the upper edge of the first row.
    window: Option<Range<f32>>,
}

impl RowsState {
    /// Lets the direction be decided again.
    pub(super) fn forget_direction(&mut self) {
        self.is_long = None;
    }

    pub(super) fn set_window(&mut self, window: Range<f32>) {
        self.window = Some(window);
    }
}

impl Session {
    pub fn shows_rows(&self) -> bool {
        self.drawn_detail().has_rows()
            && self.view.offers_rows(&self.document)
            && !is_too_long_for_rows(self)
    }

    /// Whether the run has rows unless the user chooses otherwise.
    pub(crate) fn opens_as_rows(&self) -> bool {
        self.view.rows.is_long == Some(true) && !self.player.has_been_live()
    }

    /// Whether the automatic level of detail has been resolved for this run.
    pub(crate) fn has_direction(&self) -> bool {
        self.view.rows.is_long.is_some()
    }

    /// Whether the button "Whole run" has a purpose: the diagram scrolls, or is not what it would
    /// be without that button.
    pub fn has_other_direction(&self) -> bool {
        let is_long =
            self.view.rows.is_long == Some(true) || self.view.has_timeline(&self.document);
        self.shows_rows() || (is_long && self.view.offers_rows(&self.document))
    }

    /// The rows that were laid out last. After an action they are outdated until the next frame.
    pub fn rows(&self) -> Option<&Rc<Rows>> {
        let state = &self.view.rows;
        let (_, fitted) = state.fitted.as_ref().filter(|_| self.shows_rows())?;
        let marked = state.marked.as_ref().map(|(_, rows)| rows);
        marked.or(fitted.as_ref())
    }

    /// The number of the step with this index, if it has one.
    pub fn step_number(&self, index: usize) -> Option<usize> {
        self.view.story.steps().get(index)?.event.number
    }

    /// The position of the row that the cursor is in.
    pub fn current_row(&self) -> Option<usize> {
        let rows = self.rows()?;
        // The next row may begin in the instant in which a step ends.
        let is_resting =
            |&index: &usize| self.view.story.steps()[index].at_us == self.player.playback.now_us();
        let step = self.view.story.current_step(self.run()).filter(is_resting);
        let resting = step.and_then(|index| self.view.row_of_step(rows, index));
        resting.or_else(|| rows.row_of(self.frame().event?))
    }

    /// The number of rows whose words may be shown.
    pub fn revealed_row_count(&self) -> usize {
        if self.playback_rules().hides_future {
            self.current_row().map_or(0, |row| row + 1)
        } else {
            usize::MAX
        }
    }

    /// What the page keeps in view, in the coordinates of the rows.
    pub fn rows_focus(&self) -> Option<Range<f32>> {
        let rows = self.rows()?;
        let [first, second] = self.view.selection.selected();
        let pointed = second
            .or(first)
            .or(self.view.selection.highlighted().first().copied());
        if self.view.selection.command_events().is_empty()
            && let Some((_, y)) = pointed.and_then(|id| rows.scene().position_of(id))
        {
            return Some(y - EVENT_MARGIN_PX..y + EVENT_MARGIN_PX);
        }

        let row = &rows.steps()[*tinted_rows(self, rows).first()?];
        let cursor_y = rows
            .cursor_y(self.run().position(), 0.0)
            .clamp(row.top, row.bottom);
        Some(
            row.top.max(cursor_y - BEFORE_CURSOR_PX)
                ..(row.bottom + OVERHANG_PX).min(cursor_y + AFTER_CURSOR_PX),
        )
    }

    /// The part of the rows that the canvas covers, in their coordinates.
    pub fn painted_rows_range(&self) -> Option<Range<f32>> {
        let all = self.rows()?.range();
        let window = self
            .view
            .rows
            .window
            .clone()
            .unwrap_or(0.0..FIRST_WINDOW_PX);
        let height = (window.end - window.start).min(all.end - all.start).ceil();
        let start = (all.start + window.start)
            .min(all.end - height)
            .max(all.start);
        Some(start.round()..start.round() + height)
    }

    /// The event or the send of the arrow at a point of the canvas, if the run has not got that far.
    pub fn later_record_at(&self, (x, y): Point) -> Option<RecordId> {
        let scene = self.rows()?.scene();
        let at = (x, y + self.painted_rows_range()?.start);
        let id = scene
            .event_at(at)
            .or_else(|| Some(scene.arrow_at(at)?.origin))?;
        (id >= self.run().trace().len() && !self.playback_rules().hides_future).then_some(id)
    }

    pub(crate) fn paint_rows(&self) -> Option<Scene> {
        let rows = self.rows()?;
        let mut window = RowsWindow::default();
        window.range = self.painted_rows_range()?;
        window.position = self.run().position();
        window.now_us = self.player.playback.view_us();
        window.known = self.run().trace().len();
        window.hides_future = self.playback_rules().hides_future;
        // A finished run is left as its figure, for a screenshot.
        if !self.is_at_end() || !self.view.selection.command_events().is_empty() {
            window.tinted = tinted_rows(self, rows);
        }
        Some(rows.paint(&window))
    }

    pub(crate) fn needs_direction(&self, room: Option<RowsRoom>) -> bool {
        let may_be_known = self.needs_framing() || self.whole_run().is_some();
        self.view.rows.room != room || (self.view.rows.is_long.is_none() && may_be_known)
    }

    pub(crate) fn needs_rows(&self, width: f32) -> bool {
        let state = &self.view.rows;
        let pointer = state.marked.as_ref().map(|(pointer, _)| pointer);
        state
            .fitted
            .as_ref()
            .is_none_or(|(key, _)| *key != rows_key(self, width))
            || *pointer.unwrap_or(&Pointer::default()) != current_pointer(self)
    }
}

impl View {
    /// Whether the page has room for rows, and no tool needs a time axis.
    pub fn offers_rows(&self, document: &Document) -> bool {
        self.may_leave_summary(document) && self.rows.room != Some(RowsRoom::AxisOnly)
    }

    /// Whether less than the summary may be drawn. Some tools and guides need each of its events.
    pub fn may_leave_summary(&self, document: &Document) -> bool {
        let has_other_tool = self.drawing || self.question.is_open() || self.has_tool();
        self.rows.room.is_some() && !has_other_tool && document.comparison().is_none()
    }

    fn row_of_step(&self, rows: &Rows, index: usize) -> Option<usize> {
        let event = self.story.steps().get(index)?.event.id;
        let steps = rows.steps();
        steps.binary_search_by_key(&event, |step| step.event).ok()
    }

    /// The index of a row's step.
    pub fn step_of_row(&self, row: &StepRow) -> Option<usize> {
        let steps = self.story.steps();
        steps
            .binary_search_by_key(&row.event, |step| step.event.id)
            .ok()
    }
}

fn is_too_long_for_rows(s: &Session) -> bool {
    matches!(&s.view.rows.fitted, Some((key, None))
        if key.run == s.run_key() && key.choices == s.choices())
}

/// The rows of the script's line at the caret, or else the current one.
fn tinted_rows(s: &Session, rows: &Rows) -> Vec<usize> {
    let events = s.view.selection.command_events().iter();
    let drawn = events.filter(|&&id| rows.scene().position_of(id).is_some());
    let mut marked = Vec::from_iter(drawn.filter_map(|&id| rows.row_of(id)));
    marked.dedup();
    if marked.is_empty() {
        marked.extend(s.current_row());
    }
    marked
}

fn rows_key(s: &Session, width: f32) -> RowsKey {
    RowsKey {
        run: s.run_key(),
        record_count: s.whole_run().map(|(run, _)| run.trace().len()),
        width,
        room: s.view.rows.room,
        choices: s.choices(),
    }
}

fn current_pointer(s: &Session) -> Pointer {
    let mut ringed = s.view.selection.highlighted().to_vec();
    ringed.extend(
        s.view
            .pinned_explanation(&s.document)
            .map(|explanation| explanation.event),
    );
    let chosen = s.view.selection.selected();
    let is_violating = |id| {
        s.rows()
            .is_some_and(|rows| rows.view().selection.lit.contains(&id))
    };
    Pointer {
        // Light cones would fade what an explained event waits for, or contradicts.
        focus: match chosen {
            [Some(id), None] if ringed.is_empty() && !is_violating(id) => Some(id),
            _ => None,
        },
        chosen,
        ringed,
        evidence: s.highlighted_arrows(),
        ..Pointer::default()
    }
}

impl Viewer<'_> {
    /// Notes the page's room, and decides the direction of a run that has just opened.
    pub(crate) fn update_direction(&mut self, room: Option<RowsRoom>) {
        self.view_mut().rows.room = room;
        if self.view.rows.is_long.is_some() {
            return;
        }
        self.update_forecast_and_story();
        let Some((run, index)) = self.whole_run() else {
            return;
        };
        let choices = Choices {
            detail: DetailLevel::Automatic,
            ..self.choices()
        };
        let detail = automatic_detail(run, index, self.view.story.episodes(), &choices);
        self.view_mut().rows.is_long = Some(detail.has_rows());
    }

    /// Lays out the rows again, as far as they are out of date.
    pub(crate) fn update_rows(&mut self, width: f32) {
        let key = rows_key(self, width);
        if self
            .view
            .rows
            .fitted
            .as_ref()
            .is_none_or(|(known, _)| *known != key)
        {
            let wants_sentences = key.room == Some(RowsRoom::WithSentences);
            self.update_plan();
            let rows = self.whole_run().and_then(|(run, index)| {
                let selection = self
                    .view
                    .planned(&self.document)
                    .filter(|planned| planned.wants_rows)?;
                Rows::fit(run, index, selection.clone(), width, wants_sentences)
            });
            self.view_mut().rows.fitted = Some((key, rows.map(Rc::new)));
        }

        self.player_mut().playback.forget_axis_position();
        self.view_mut().rows.marked = None;
        let pointer = current_pointer(self);
        if pointer != Pointer::default() {
            let marked = self.rows().zip(self.whole_run());
            let marked = marked
                .and_then(|(rows, (run, index))| rows.with_pointer(run, index, pointer.clone()));
            self.view_mut().rows.marked = marked.map(|rows| (pointer, Rc::new(rows)));
        }
    }

    /// Switches between the rows and the time axis.
    pub(super) fn toggle_rows(&mut self) {
        // The rows need a run that has an end.
        if self.player.playback.is_live() {
            self.player_mut().playback.pause();
        }
        // A second press takes back the first, so that the export is as before too.
        let had_rows = self.shows_rows();
        if let Some((level, axis)) = self.view.detail.before_toggle {
            self.view_mut().detail.choose_level(level);
            self.set_axis(axis);
        }
        if self.shows_rows() == had_rows {
            let before = (self.view.detail.chosen_level(), self.view.viewport.axis());
            let level = if had_rows {
                DetailLevel::Summary
            } else {
                DetailLevel::Rows
            };
            self.view_mut().detail.choose_level(level);
            self.view_mut().detail.before_toggle = Some(before);
            self.set_axis(Axis::Story);
        }
    }
}
