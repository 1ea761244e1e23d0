//! The work of each animation frame: playback, time-sliced tasks and painting.

use super::command::Command;
use super::platform::CanvasId;
use super::saving::mark_as_viewed;
use super::screen::Section;
use super::{Message, Page, PageMode, SAVE_FILE_BUTTON};
use crate::features::branches::{self, BranchCommand};
use crate::features::{challenge, guide, history_check, imported, script};
use crate::session::{CompareTarget, LIVE_RECORDS_MAX, RECORDS_MAX, SeekProgress, Session};
use lightcone_base::format::{format_amount, with_thousands};
use lightcone_guides::glossary::Glossary;
use lightcone_spec::TIME_US_MAX;
use std::rc::Rc;

/// Time per frame for searching.
const SEARCH_BUDGET_MS: f64 = 4.0;

/// Simulation time per frame.
const SLICE_MS: f64 = 8.0;
/// Interval between repaints during a long seek.
const REPAINT_INTERVAL_MS: f64 = 120.0;

impl Page {
    /// Advances playback and paints. Returns whether to render the panels.
    pub(super) fn on_animation_frame(&mut self, ms: f64) -> bool {
        if let Some(kind) = self.imported_kind() {
            return imported::paint(self, kind);
        }
        history_check::paint_tool(self);
        // Playback waits until the screen has the right arrangement, and the code for it.
        self.update_direction();
        if self.shows_rows() != self.canvases.is_arranged_for_rows() {
            self.store.mark_changed();
            return true;
        }
        if self.awaits_rows() {
            self.throttle.restart_clock();
            return false;
        }
        if self
            .store
            .read()
            .player
            .playback
            .long_seek_target_us()
            .is_some()
        {
            return self.on_long_seek_frame(ms);
        }

        // Move the cursor.
        let was_playing = self.store.read().player.playback.is_playing();
        let was_live = self.store.read().player.playback.is_live();
        let is_moving = was_playing && !self.is_live_run_suspended();
        let seconds = self.throttle.take_elapsed_seconds(ms, is_moving);
        if is_moving {
            self.advance_playback(seconds);
        }

        // The new position may complete a guide's step or solve a challenge.
        guide::check_progress(self);
        if challenge::check_solved(self) {
            self.paint_canvases();
            self.schedule_url_write();
            self.platform.request_frame();
            return true;
        }

        // Give each background task its slice of the frame.
        let has_searched = self.continue_search();
        let has_rebuilt = self.continue_rebuild();
        let has_worked = has_searched || has_rebuilt;

        // A live run that nobody can see needs no frames, as if it waited for the user.
        let is_unseen = was_live && self.platform.is_scrolled_away();
        let awaits_action = is_unseen || self.store.read().awaits_action();
        let has_diagram_moved = self.paint_frame(ms, awaits_action);

        // Request another frame only if it has something to do. The time that a live run spends
        // waiting for the user must not count as playback time.
        let still_playing = self.store.read().player.playback.is_playing();
        if awaits_action {
            self.throttle.restart_clock();
        }
        let keeps_moving = still_playing && !awaits_action;
        if keeps_moving || has_worked || self.throttle.is_laying_out() {
            self.platform.request_frame();
        }

        // Decide whether the panels render. At startup, they wait until the page is laid out.
        if self.throttle.is_laying_out() {
            let is_laid_out = self.throttle.count_layout_frame();
            if is_laid_out {
                fetch_glossary(self);
            }
            return is_laid_out;
        }

        // While paused, the panels follow the diagram and the background tasks.
        if !was_playing {
            let overlays_need_render = has_diagram_moved && self.throttle.try_render_panels();
            return overlays_need_render || has_worked;
        }

        // During playback, the panels render for news and at intervals, and always when the cursor
        // stops.
        let is_render_due = self.throttle.take_playback_render(ms, &self.store.read());
        if keeps_moving && !is_render_due {
            return false;
        }
        self.throttle.mark_rendered(ms);
        if !still_playing {
            self.on_playback_stopped(was_live);
        }
        true
    }

    /// Like [`Page::paint_canvases`], and moves the System view. A live run skips some frames.
    fn paint_frame(&mut self, ms: f64, awaits_action: bool) -> bool {
        let has_next_frame = self
            .store
            .read()
            .player
            .is_growing(&self.store.read().document)
            && !awaits_action;
        // The panels are about to show news, and the pictures must not be behind them.
        let has_news = self.throttle.has_news_to_watch(&self.store.read());
        if has_next_frame && !self.throttle.take_live_paint(ms) && !has_news {
            return false;
        }
        let is_sidelined = has_next_frame && !has_news && self.enlarged_view().is_some();
        let is_due = !is_sidelined || self.throttle.is_sidelined_paint_due();
        let has_moved = is_due && self.paint_canvases();
        self.platform.animate_system(&self.store.read());
        has_moved
    }

    fn advance_playback(&mut self, seconds: f64) {
        let before = self.store.read().document.scenario_cache_key();
        self.store.change_by_playback(|s| s.tick(seconds));
        // A generated request has to be saved like one of the user's.
        if self.store.read().document.scenario_cache_key() != before {
            // But those of a live link do not make it the user's work.
            if self.is_only_viewed() {
                self.store.change(mark_as_viewed);
            }
            self.schedule_url_write();
        }
    }

    /// Whether a live run waits, because the user is choosing something or cannot see it.
    pub(super) fn is_live_run_suspended(&self) -> bool {
        if !self.store.read().player.playback.is_live() {
            return false;
        }
        let is_choosing = self.dialogs.context_menu.is_some()
            || self.platform.has_open_menu()
            || self.canvases.scene.is_dragging();
        let is_covered = self.has_dialog() || self.on_start_screen || self.experiment.is_open;
        let is_unseen = self.platform.is_tab_hidden() || self.platform.is_scrolled_away();
        is_choosing || is_covered || is_unseen
    }

    /// Continues the search for a few milliseconds. Returns whether it did any work.
    fn continue_search(&self) -> bool {
        let deadline_ms = self.platform.now_ms() + SEARCH_BUDGET_MS;
        let is_searching = self
            .store
            .read()
            .view
            .search
            .as_ref()
            .is_some_and(|f| f.is_searching());
        if is_searching {
            self.store
                .view(|s| s.continue_search(|| self.platform.now_ms() >= deadline_ms));
        }
        is_searching
    }

    /// Explains why playback stopped by itself.
    fn on_playback_stopped(&mut self, was_live: bool) {
        script::after_change(self);
        self.throttle.restart_clock();
        self.schedule_url_write();

        let violation = {
            let session = self.store.read();
            let current_event = session.frame().event;
            session
                .run()
                .violations()
                .into_iter()
                .find(|violation| Some(violation.id) == current_event)
        };
        let first_effect = self
            .store
            .view(|s| s.player_mut().playback.take_effect_description());

        if let Some(violation) = violation {
            self.announce_violation(violation.rule, &violation.explain);
        } else if was_live
            && self
                .store
                .read()
                .player
                .is_at_live_limit(&self.store.read().document)
        {
            let records = with_thousands(LIVE_RECORDS_MAX.into());
            let time = format_amount(TIME_US_MAX / 1_000, "s");
            self.notices.error(format!(
                "Paused: a live run is limited to {records} events and {time}."
            ));
            self.notices.add_button(SAVE_FILE_BUTTON);
        } else if let Some(first_effect) = first_effect {
            self.notices.info(first_effect);
            branches::offer_comparison_with_original(self);
        }
    }

    /// Says that playback has stopped at a violation of `rule`.
    fn announce_violation(&mut self, rule: &'static str, explanation: &str) {
        let rule = self.store.read().lab().spec().plain_name(rule);
        // In the normal mode, the Rules section has the details. An embedded page may lack it.
        let details = if self.mode == PageMode::Normal {
            String::new()
        } else {
            format!(" {explanation}")
        };
        self.notices
            .error(format!("Stopped: the rule “{rule}” is violated.{details}"));
        self.expand_section(Section::Rules);

        let is_broken_variant = !self.store.read().run().scenario().setup.broken.is_empty();
        if is_broken_variant && self.mode == PageMode::Normal {
            let compare = BranchCommand::CompareWithNew(CompareTarget::CorrectProtocol);
            self.notices
                .add_button(("Show correct run", Command::Branch(compare)));
        }
    }

    /// Paints the diagrams. Returns whether the lanes moved or the steps changed, so that the
    /// panels must follow.
    fn paint_canvases(&mut self) -> bool {
        // In a low window an enlarged view hides the diagram, but the steps must still follow.
        let size = self.canvases.visible_size(CanvasId::Diagram);
        if size.is_none() && self.enlarged_view().is_none() {
            return false;
        }

        // Bring the session up to date. Test before each change, because every change gives the
        // store a new version, and the panels then render again.
        if self.store.read().document.comparison().is_some() {
            self.store.change(Session::sync_compared_cursor);
        }
        let length = self.diagram_length();
        if self.store.read().view.viewport.has_length_changed(length) {
            self.store.view(|s| s.set_diagram_length(length));
        }
        let has_guide = self.guide.player.is_some();
        if self.store.read().player.has_guide() != has_guide {
            self.store.view(|s| s.player_mut().set_has_guide(has_guide));
        }
        let is_reframed = self.store.read().needs_framing();
        if is_reframed {
            self.store.view(|s| s.update_framing());
        }
        let Some((width, height)) = size else {
            return is_reframed;
        };

        if !self.store.read().player.playback.is_playing() {
            self.canvases.invalidate_diagram();
        }
        let has_moved = if self.shows_rows() {
            self.paint_rows(width as f32)
        } else {
            self.paint_time_axis(width as f32, height as f32)
        };
        if let Some(embedder) = &self.parent_page {
            embedder.notify(&*self.platform, &self.store.read());
        }
        has_moved || is_reframed
    }

    /// Returns whether the lanes moved or the legend changed.
    fn paint_time_axis(&self, width: f32, height: f32) -> bool {
        let session = &*self.store.read();
        let mut view = session.diagram_view(width, height);
        // A guide has its own steps.
        if self.guide.player.is_some() {
            view.selection.excerpt.events.clear();
        }
        // A paused diagram is laid out afresh, so that no label lies on an arrow in a screenshot.
        view.cursor.is_playing = view.is_timeline() && session.player.playback.is_playing();
        let question = &session.view.question;
        let mut scene = question.lay_out(session.run(), session.index(), &view, session.frame());
        session
            .view
            .selection
            .light_up_message(session.frame(), &mut scene);
        branches::paint_compared_run(self, session, &mut scene, &view);

        self.canvases.paint_diagram(scene, self.theme)
    }

    /// Continues rebuilding the run after a display-only field has changed.
    fn continue_rebuild(&mut self) -> bool {
        let deadline_ms = self.platform.now_ms() + SLICE_MS;
        if !self.store.read().document.is_rebuilding() {
            return false;
        }
        self.store
            .change(|s| s.continue_rebuild(|| self.platform.now_ms() >= deadline_ms))
    }

    /// A frame during a long seek. Returns whether to render the panels.
    fn on_long_seek_frame(&mut self, ms: f64) -> bool {
        let deadline_ms = self.platform.now_ms() + SLICE_MS;
        let seek = self
            .store
            .view(|s| s.continue_long_seek(|| self.platform.now_ms() >= deadline_ms));
        self.platform.request_frame();

        match seek {
            SeekProgress::InProgress if !self.throttle.is_render_due(ms, REPAINT_INTERVAL_MS) => {
                return false;
            }
            SeekProgress::InProgress => self.store.view(|s| s.show_long_seek_progress()),
            SeekProgress::Arrived => self.schedule_url_write(),
            SeekProgress::RecordLimitReached => {
                let records = with_thousands(u64::from(RECORDS_MAX));
                let message = format!(
                    "The run stopped at the page's limit of {records} records. Save it as a file \
                     to continue on the command line."
                );
                self.notices.error(message);
                self.notices.add_button(SAVE_FILE_BUTTON);
            }
        }

        self.throttle.mark_rendered(ms);
        self.paint_canvases();
        true
    }
}

/// Downloads the glossary. If that fails, terms are shown without explanations.
fn fetch_glossary(page: &Page) {
    let platform = Rc::clone(&page.platform);
    let on_done = move |bytes: Option<Vec<u8>>| {
        if let Some(bytes) = bytes
            && let Ok(glossary) = Glossary::parse(&String::from_utf8_lossy(&bytes))
        {
            platform.send(Message::GlossaryLoaded(glossary));
        }
    };
    page.platform
        .fetch("guides/glossary.json", Box::new(on_done));
}
