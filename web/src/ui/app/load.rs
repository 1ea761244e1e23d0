//! Runs loads in a slice of each frame and repaints at intervals.

use super::App;
use crate::model::Model;
use crate::model::command::Command;
use crate::model::load::LoadCommand;
use crate::model::session::Session;
use crate::platform;
use crate::ui::forms::LoadCard;
use yew::prelude::*;

/// Simulation time per frame.
pub(super) const SLICE_MS: f64 = 8.0;
/// Interval between repaints.
pub(super) const PICTURE_EVERY_MS: f64 = 120.0;

impl App {
    pub(super) fn load(&mut self, command: LoadCommand) {
        match command {
            // Only a render is needed.
            LoadCommand::Form => {}
            LoadCommand::Start { acts, to_end } => {
                let before = self.store.read().tree().current().id;
                let started = self.store.change(|s| s.start_load(&acts, to_end));
                match started {
                    Ok(()) => self.say_branch(before),
                    Err(e) => self.notices.error(e.to_string()),
                }
            }
            LoadCommand::Stop => self.store.change(Session::pause_load),
            LoadCommand::GoOn => self.store.change(Session::resume_load),
            LoadCommand::Close => self.store.change(Session::close_load),
        }
    }

    /// A frame during a load. Returns whether to render the panels.
    pub(super) fn load_frame(&mut self, ctx: &Context<Self>, ms: f64) -> bool {
        let until = platform::now_ms() + SLICE_MS;
        self.store.change(|s| s.load_on(|| platform::now_ms() >= until));
        self.frames.ask();
        let over = !self.store.read().is_loading();
        if !over && !self.pacing.is_due(ms, PICTURE_EVERY_MS) {
            return false;
        }
        self.pacing.mark_rendered(ms);
        self.store.change(Session::show_load);
        if over {
            self.after_stop(ctx);
        }
        self.paint();
        true
    }

    /// Continues rebuilding the run after a display-only field has changed.
    pub(super) fn remake_on(&mut self) -> bool {
        let until = platform::now_ms() + SLICE_MS;
        self.store.read().is_remaking() && self.store.change(|s| s.remake_on(|| platform::now_ms() >= until))
    }

    pub(super) fn load_view(&self, model: &Model, on: &Callback<Command>) -> Html {
        if self.store.read().load().is_none() {
            return html! {};
        }
        html! { <LoadCard model={model.clone()} on={on.clone()} /> }
    }
}
