//! Commands that affect only the session, and its setters.

use super::Session;
use crate::command::SessionCommand;
use lightcone_diagram::Orientation;
use lightcone_spec::ClockLabels;
use lightcone_trace::RecordId;
use lightcone_trace::causality::is_event;

impl Session {
    pub fn handle(&mut self, command: SessionCommand) {
        match command {
            SessionCommand::TogglePlay => self.toggle_play(),
            SessionCommand::Step { forward } => self.step(forward),
            SessionCommand::SeekEdge { end } => self.seek_edge(end),
            SessionCommand::SeekStep { forward } => self.seek_step(forward),
            SessionCommand::GoToStep(index) => self.go_to_step(index),
            SessionCommand::Seek(us) => self.start_long_seek(us),
            SessionCommand::Skip(fraction) => {
                let to = (self.view_us() + fraction * self.end_us())
                    .min(self.end_us())
                    .max(0.0);
                self.start_long_seek(to);
            }
            SessionCommand::SeekEvent(id) => self.seek_event(id),
            SessionCommand::Hover(event) => self.selection.hover = event,
            SessionCommand::Select(event) => self.select_event(event),
            SessionCommand::CompareWith(event) => self.select_second_event(event),
            SessionCommand::SelectNext { forward, extend } => self.select_next(forward, extend),
            SessionCommand::ZoomAtCursor(factor) => {
                self.zoom(factor, self.viewport.fraction_of(self.cursor_units()))
            }
            SessionCommand::Zoom { factor, centre } => self.zoom(factor, centre),
            SessionCommand::Pan(fraction) => self.viewport.pan(fraction),
            SessionCommand::Fit => self.fit(),
            SessionCommand::FollowCursor => self.viewport.resume_following(self.cursor_units()),
            SessionCommand::SetClockLabels(labels) => self.detail_level.clock_labels = labels,
            SessionCommand::SetAxis(axis) => self.set_axis(axis),
            SessionCommand::ToggleMessageKind(kind) => self.toggle_hidden(kind),
            SessionCommand::Settle => self.settle(),
            SessionCommand::KeepRunning => self.keep_running(),
            SessionCommand::Speed { faster } => self.playback.change_pace(faster),
            SessionCommand::SetPace(pace) => self.playback.pace = pace,
        }
    }

    fn select_next(&mut self, forward: bool, extend: bool) {
        let trace = self.run.trace();
        let first = self.selection.selected[0].filter(|_| extend);
        let from = self.selection.selected[1]
            .filter(|_| extend)
            .or(self.selection.selected[0])
            .or(self.frame.event);
        let start = from.unwrap_or(0).min(trace.len());
        let is_selectable = |id: &u32| is_event(trace.record(*id)) && first != Some(*id);
        let next = if forward {
            (start + 1..trace.len()).find(is_selectable)
        } else {
            (0..start).rev().find(is_selectable)
        };
        match next {
            Some(id) if extend => self.select_second_event(id),
            Some(id) => self.select_event(Some(id)),
            None => {}
        }
    }

    pub fn pause(&mut self) {
        self.playback.playing = false;
    }

    /// Plays and follows the cursor, without resting at steps.
    pub(crate) fn play_and_follow(&mut self) {
        self.playback.tells_story = false;
        (self.playback.playing, self.viewport.follows_cursor) = (true, true);
    }

    pub(crate) fn follow_cursor(&mut self) {
        self.viewport.follows_cursor = true;
    }

    pub(crate) fn set_selection(&mut self, events: [Option<RecordId>; 2]) {
        self.selection.selected = events;
    }

    pub(crate) fn set_guide_highlights(&mut self, events: Vec<RecordId>) {
        self.selection.highlighted = events;
    }

    /// Removes a guide's circles, and shows what its question hides.
    pub(crate) fn leave_guide_step(&mut self) {
        self.selection.highlighted.clear();
        self.question = None;
    }

    pub(crate) fn set_clock_labels(&mut self, labels: ClockLabels) {
        self.detail_level.clock_labels = labels;
    }

    pub(crate) fn toggle_hidden(&mut self, kind: &'static str) {
        self.detail_level.toggle_hidden(kind);
    }

    pub(crate) fn set_orientation(&mut self, orientation: Orientation) {
        self.view_state.orientation = orientation;
    }

    /// Simulates up to a time without moving the cursor.
    pub(crate) fn simulate_until(&mut self, until_us: u64) {
        let position = self.run.position();
        self.run.seek_time(until_us, u32::MAX);
        self.run.seek(position);
        self.index.update(&self.run);
    }

    /// While set, all changes share one undo step.
    pub(crate) fn set_guide_acting(&mut self, guided: bool) {
        self.is_guide_acting = guided;
    }

    pub(crate) fn close_load_test(&mut self) {
        self.pause_load_test();
        self.load_test = None;
    }
}
