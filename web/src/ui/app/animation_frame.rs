//! The work of each animation frame: playback, time-sliced tasks and painting.

use super::{App, Msg};
use crate::model::branches::{BranchCommand, CompareTarget};
use crate::model::command::Command;
use crate::model::screen::Section;
use crate::model::session::Session;
use crate::model::session::time_sliced::{RECORDS_MAX, SeekProgress};
use crate::model::view_state;
use crate::platform::{self, Surface};
use crate::ui::context::{AppContext, PLAYBACK_RENDER_INTERVAL_MS, PageMode, SAVE_FILE_BUTTON, drawing_context};
use crate::ui::{branches, log_viewer, presentation};
use lightcone_core::base::format::with_thousands;
use lightcone_core::diagram::lay_out;
use lightcone_guides::glossary::Glossary;

/// Time per frame for searching.
const SEARCH_BUDGET_MS: f64 = 4.0;

/// Simulation time per frame.
const SLICE_MS: f64 = 8.0;
/// Interval between repaints.
const REPAINT_INTERVAL_MS: f64 = 120.0;

impl App {
    /// Advances playback and paints. Returns whether to render the panels.
    pub(super) fn on_animation_frame(&mut self, ms: f64) -> bool {
        if let Some(needs_render) = log_viewer::paint_log(&self.cx) {
            return needs_render;
        }
        if self.cx.store.read().is_load_test_running() {
            return self.on_load_test_frame(ms);
        }
        if self.cx.store.read().long_seek_progress().is_some() {
            return self.on_long_seek_frame(ms);
        }
        let playing = self.cx.store.read().is_playing();
        let seconds = self.cx.throttle.take_elapsed_seconds(ms, playing);
        if playing {
            self.cx.store.change(|s| s.tick(seconds));
        }
        self.cx.guide.check_progress(&self.cx.store);
        if self.challenge.check_solved(&mut self.cx) {
            self.paint_canvases();
            self.cx.schedule_url_write();
            self.cx.frames.request_frame();
            return true;
        }
        let searching = self.continue_search() | self.continue_rebuild();
        let moved = self.paint_canvases();
        let still_playing = self.cx.store.read().is_playing();
        if still_playing || searching || self.cx.throttle.is_laying_out() {
            self.cx.frames.request_frame();
        }
        if self.cx.throttle.is_laying_out() {
            let is_laid_out = self.cx.throttle.count_layout_frame();
            if is_laid_out {
                fetch_glossary(&self.cx);
            }
            return is_laid_out;
        }
        if playing && (self.cx.throttle.is_render_due(ms, PLAYBACK_RENDER_INTERVAL_MS) || !still_playing) {
            self.cx.throttle.mark_rendered(ms);
            if !still_playing {
                self.on_playback_stopped();
            }
            return true;
        }
        let overlays_need_render = moved && !playing && self.cx.throttle.try_render_panels();
        overlays_need_render || (searching && !playing)
    }

    /// Continues the search for a few milliseconds. Returns whether it did any work.
    fn continue_search(&self) -> bool {
        let deadline_ms = platform::now_ms() + SEARCH_BUDGET_MS;
        let is_searching = self.cx.store.read().view_state().search_state.as_ref().is_some_and(|f| f.is_searching());
        if is_searching {
            self.cx.store.change(|s| view_state::continue_search(s, || platform::now_ms() >= deadline_ms));
        }
        is_searching
    }

    /// Explains why playback stopped by itself.
    fn on_playback_stopped(&mut self) {
        self.cx.throttle.restart_clock();
        self.cx.schedule_url_write();
        let newest = {
            let session = self.cx.store.read();
            let last = session.frame().event;
            session.run().violations().into_iter().find(|v| Some(v.id) == last)
        };
        let first_effect = self.cx.store.change(Session::take_effect_description);
        if let Some(v) = newest {
            let rule = self.cx.store.read().lab().spec().plain_name(v.rule);
            // Only an embedded page may lack the section that has the details.
            let details = if self.cx.mode == PageMode::Normal { String::new() } else { format!(" {}", v.explain) };
            self.cx.notices.error(format!("Stopped: the rule “{}” is violated.{details}", rule));
            self.cx.expand_section(Section::Rules);
            if !self.cx.store.read().run().scenario().setup.broken.is_empty() && self.cx.mode == PageMode::Normal {
                self.cx.notices.add_button((
                    "Show correct run",
                    Command::Branch(BranchCommand::CompareWithNew(CompareTarget::CorrectProtocol)),
                ));
            }
        } else if let Some(first_effect) = first_effect {
            self.cx.notices.info(first_effect);
            branches::offer_comparison_with_original(&mut self.cx);
        }
    }

    /// Paints the diagrams. Returns whether the lanes moved or the steps changed, so that the panels must follow.
    fn paint_canvases(&self) -> bool {
        let Some(Surface { context, width: w, height: h, scale }) = drawing_context(&self.cx.canvases.diagram) else {
            return false;
        };
        if self.cx.store.read().comparison().is_some() {
            self.cx.store.change(Session::sync_compared_cursor);
        }
        let zoom = self.cx.mode.zoom();
        let length = self.cx.diagram_length();
        if self.cx.store.read().has_length_changed(length) {
            self.cx.store.change(|s| s.set_diagram_length(length));
        }
        let is_reframed = self.cx.store.read().needs_framing();
        if is_reframed {
            self.cx.store.change(Session::update_framing);
        }
        let session = &*self.cx.store.read();
        let view = presentation::adapt_view(&self.cx, session.diagram_view((w / zoom) as f32, (h / zoom) as f32));
        let mut scene = lay_out(session.run(), session.index(), &view, session.frame());
        branches::paint_compared_run(&self.cx, session, &mut scene, &view);
        if !session.is_playing() {
            self.cx.canvases.invalidate_diagram();
        }
        let moved = self.cx.canvases.paint_diagram(&context, scene, self.cx.theme, scale * zoom);
        self.cx.canvases.cluster_animation.on_animation_frame(session);
        if let Some(embedder) = &self.parent_page {
            embedder.notify(session);
        }
        moved || is_reframed
    }

    /// A frame during a load test. Returns whether to render the panels.
    fn on_load_test_frame(&mut self, ms: f64) -> bool {
        let deadline_ms = platform::now_ms() + SLICE_MS;
        self.cx.store.change(|s| s.continue_load_test(|| platform::now_ms() >= deadline_ms));
        self.cx.frames.request_frame();
        let is_finished = !self.cx.store.read().is_load_test_running();
        if !is_finished && !self.cx.throttle.is_render_due(ms, REPAINT_INTERVAL_MS) {
            return false;
        }
        self.cx.throttle.mark_rendered(ms);
        self.cx.store.change(Session::show_load_test_progress);
        if is_finished {
            self.on_playback_stopped();
        }
        self.paint_canvases();
        true
    }

    /// Continues rebuilding the run after a display-only field has changed.
    fn continue_rebuild(&mut self) -> bool {
        let deadline_ms = platform::now_ms() + SLICE_MS;
        self.cx.store.read().is_rebuilding()
            && self.cx.store.change(|s| s.continue_rebuild(|| platform::now_ms() >= deadline_ms))
    }

    /// A frame during a long seek. Returns whether to render the panels.
    fn on_long_seek_frame(&mut self, ms: f64) -> bool {
        let deadline_ms = platform::now_ms() + SLICE_MS;
        let seek = self.cx.store.change(|s| s.continue_long_seek(|| platform::now_ms() >= deadline_ms));
        self.cx.frames.request_frame();
        match seek {
            SeekProgress::InProgress if !self.cx.throttle.is_render_due(ms, REPAINT_INTERVAL_MS) => return false,
            SeekProgress::InProgress => self.cx.store.change(Session::show_long_seek_progress),
            SeekProgress::Arrived => self.cx.schedule_url_write(),
            SeekProgress::RecordLimitReached => {
                let records = with_thousands(u64::from(RECORDS_MAX));
                let message = format!(
                    "The run stopped at the page's limit of {records} records. Save it as a file to continue on the command line."
                );
                self.cx.notices.error(message);
                self.cx.notices.add_button(SAVE_FILE_BUTTON);
            }
        }
        self.cx.throttle.mark_rendered(ms);
        self.paint_canvases();
        true
    }
}

/// If this fails, terms are shown without explanations.
fn fetch_glossary(cx: &AppContext) {
    let link = cx.link.clone();
    platform::fetch_text("guides/glossary.json", move |text| {
        if let Some(Ok(glossary)) = text.map(|text| Glossary::parse(&text)) {
            link.send_message(Msg::GlossaryLoaded(glossary));
        }
    });
}
