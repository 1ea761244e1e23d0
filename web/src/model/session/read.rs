//! What can be seen of a session.

use super::look::Look;
use super::{History, Session};
use crate::model::branches::{Compare, Tree};
use crate::model::load::Load;
use lightcone_core::engine::Run;
use lightcone_core::tables::{Builtin, ClockLabels};
use lightcone_core::trace::RecordId;
use lightcone_core::trace::frame::{Frame, Panel};
use lightcone_core::views::diagram::{Axis, Index};

impl Session {
    /// The run.
    pub(crate) fn run(&self) -> &Run {
        &self.run
    }

    /// What the diagram finds things with.
    pub(crate) fn index(&self) -> &Index {
        &self.index
    }

    /// The moment at the cursor.
    pub(crate) fn frame(&self) -> &Frame {
        &self.frame
    }

    /// Whether the view clock runs.
    pub(crate) fn is_playing(&self) -> bool {
        self.playback.playing
    }

    /// Place in [`SPEEDS`].
    pub(crate) fn speed(&self) -> usize {
        self.playback.speed
    }

    /// The view clock, in microseconds.
    pub(crate) fn view_us(&self) -> f64 {
        self.playback.view_us
    }

    /// What the diagram shows: left and right edge, in units of the axis.
    pub(crate) fn window(&self) -> (f64, f64) {
        self.viewport.window
    }

    /// Whether the window follows the view clock.
    pub(crate) fn follows(&self) -> bool {
        self.viewport.follow
    }

    /// What the axis shows.
    pub(crate) fn axis(&self) -> Axis {
        self.viewport.axis
    }

    /// What stands beside events.
    pub(crate) fn labels(&self) -> ClockLabels {
        self.detail.labels
    }

    /// Sorts of messages that are not shown.
    pub(crate) fn hidden(&self) -> &[&'static str] {
        &self.detail.hidden
    }

    /// How else it is looked at.
    pub(crate) fn look(&self) -> &Look {
        &self.look
    }

    /// The event under the pointer.
    pub(crate) fn hover(&self) -> Option<RecordId> {
        self.selection.hover
    }

    /// The events that were chosen.
    pub(crate) fn chosen(&self) -> [Option<RecordId>; 2] {
        self.selection.chosen
    }

    /// Events that a guide points at.
    pub(crate) fn ringed(&self) -> &[RecordId] {
        &self.selection.ringed
    }

    /// From this event on clocks are covered.
    pub(crate) fn veil(&self) -> Option<RecordId> {
        self.selection.veil
    }

    /// The branches.
    pub(crate) fn tree(&self) -> &Tree {
        &self.tree
    }

    /// What can be taken back.
    pub(crate) fn history(&self) -> &History {
        &self.history
    }

    /// The branch beside the one that is shown.
    pub(crate) fn compare(&self) -> Option<&Compare> {
        self.compare.as_ref()
    }

    /// The load that was started last.
    pub(crate) fn load(&self) -> Option<&Load> {
        self.load.as_ref()
    }

    /// Tells one scenario of this session from another: changes with every act, and with every other run.
    pub(crate) fn scenario_mark(&self) -> (u32, u32) {
        (self.runs, self.run.acts_made())
    }

    /// Tells whether a number of a record or a message still means the same: changes with every other run, and where records went.
    pub(crate) fn records_mark(&self) -> (u32, u32) {
        (self.runs, self.run.trace().revision())
    }

    /// Tells what is known of the run from what was known before: changes with every record that comes or goes.
    pub(crate) fn known_mark(&self) -> ((u32, u32), (u32, u32), (u32, u32)) {
        let trace = self.run.trace();
        // The index may be brought up to date a moment later than the trace.
        (self.scenario_mark(), self.index.known(), (trace.revision(), trace.len()))
    }

    /// The lab's own views at the cursor: worked out when they are shown, once for each moment.
    pub(crate) fn panels(&self) -> &[Panel] {
        self.panels.get_or_init(|| self.run.panels())
    }

    /// Id of the built-in scenario that this began with.
    pub(crate) fn builtin_id(&self) -> Option<&'static str> {
        self.builtin
    }

    /// The built-in scenario that is open.
    pub(crate) fn builtin(&self) -> Option<&'static Builtin> {
        self.lab().spec().scenarios.iter().find(|b| Some(b.id) == self.builtin)
    }

    /// What the title bar and a file are called.
    pub(crate) fn title(&self) -> String {
        self.run.scenario().name().to_string()
    }
}
