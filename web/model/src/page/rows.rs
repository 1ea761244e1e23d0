//! Gives the rows their room on the page, and paints them.

use super::panel_layout::MainArea;
use super::parts::Part;
use super::screen::Section;
use super::{Page, PageMode};
use crate::features::{presentation, program, script};
use crate::session::RowsRoom;
use lightcone_diagram::DetailLevel;

/// In less height, a presentation or an embedded page shows the scrolling row.
const HEIGHT_MIN_PX: f64 = 400.0;
/// About what their title, sentence and buttons take.
const BARS_HEIGHT_PX: f64 = 130.0;
/// A narrower window has no room for panes between the rows and the column.
const PANES_BESIDE_WIDTH_MIN_PX: f64 = 1_200.0;

/// Where the panes or a tool stand.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PanePlace {
    Below,
    Beside,
    /// The rows need their room, or a script has taken it.
    Nowhere,
}

impl Page {
    pub fn shows_rows(&self) -> bool {
        self.imported_kind().is_none() && self.store.read().shows_rows()
    }

    /// Whether the rows have the steps' sentences, and so replace their list.
    pub fn has_sentences_in_rows(&self) -> bool {
        let s = self.store.read();
        let expected = || self.rows_room() == Some(RowsRoom::WithSentences);
        s.shows_rows() && s.rows().map_or_else(expected, |rows| rows.has_sentences())
    }

    pub fn pane_place(&self) -> PanePlace {
        // A tool needs the whole width.
        if !self.shows_rows() || self.screen.tool.is_some() || self.mode.is_embedded() {
            PanePlace::Below
        } else if self.is_phone() || self.is_presenting() || script::is_shown(self) {
            PanePlace::Nowhere
        } else if self.platform.window_width() >= PANES_BESIDE_WIDTH_MIN_PX {
            PanePlace::Beside
        } else {
            PanePlace::Below
        }
    }

    fn has_room_for_rows(&self) -> bool {
        let height = self.platform.window_height();
        let has_height = match &self.mode {
            PageMode::Normal => true,
            PageMode::Embed(parts) => {
                // In a narrow frame, the sections stand below the diagram too.
                let is_below = |part: &&str| {
                    *part == "lab" || (self.is_phone() && Section::of_part(part).is_some())
                };
                let share = if parts.iter().any(is_below) { 0.5 } else { 1.0 };
                share * (height - BARS_HEIGHT_PX) >= HEIGHT_MIN_PX
            }
            PageMode::Presentation => {
                height / presentation::magnification(self) - BARS_HEIGHT_PX >= HEIGHT_MIN_PX
            }
        };
        has_height && (self.layout.main_area == MainArea::Diagram || self.diagram_only)
    }

    /// `None` if the page has to show the summary along a time axis.
    fn rows_room(&self) -> Option<RowsRoom> {
        let has_code = self.platform.has_part(Part::ROWS);
        if (self.downloads.have_rows_failed() && !has_code) || program::shows_editor(self) {
            return None;
        }
        if !self.has_room_for_rows() {
            // A guide may speak of any event.
            return (has_code && self.guide.player.is_none()).then_some(RowsRoom::AxisOnly);
        }
        match &self.guide.player {
            // The rows show what comes next, which a question asks for.
            Some(player) if player.0.borrow().asks_questions() => None,
            None if !self.is_presenting() && !self.is_phone() => Some(RowsRoom::WithSentences),
            _ => Some(RowsRoom::LanesOnly),
        }
    }

    pub(super) fn update_direction(&mut self) {
        if self.on_start_screen || self.imported_kind().is_some() {
            return;
        }
        let room = self.rows_room();
        if self.store.read().needs_direction(room) {
            self.store.view(|s| s.update_direction(room));
        }
        if self.awaits_rows() {
            self.download_rows();
        }
    }

    /// Whether the run needs rows or their drawing, and the code for that has not arrived.
    pub(super) fn awaits_rows(&self) -> bool {
        if self.platform.has_part(Part::ROWS) {
            return false;
        }
        let awaits_plan = || {
            !self.has_room_for_rows()
                && !self.downloads.have_rows_failed()
                && self.imported_kind().is_none()
                && self.store.read().opens_as_rows()
        };
        self.shows_rows() || awaits_plan()
    }

    /// Returns whether the panels must follow.
    pub(super) fn paint_rows(&mut self, width: f32) -> bool {
        let is_outdated = self.store.read().needs_rows(width);
        if is_outdated {
            self.store.view(|s| s.update_rows(width));
        }
        let scene = self.store.read().paint_rows();
        let Some(mut scene) = scene else {
            self.report_too_many_rows();
            return true;
        };
        let session = self.store.read();
        session
            .view
            .selection
            .light_up_message(session.frame(), &mut scene);
        self.canvases.paint_diagram(scene, self.theme) || is_outdated
    }

    /// A run that opens with too many events simply scrolls. A user who asks for its rows is told.
    fn report_too_many_rows(&mut self) {
        let level = self.store.read().view.detail.chosen_level();
        if level.has_rows() {
            self.store
                .view(|s| s.view_mut().detail.choose_level(DetailLevel::Automatic));
            self.notices
                .error("This run has too many events to be shown as rows.".into());
        }
    }
}
