//! Stores the open log, history, memory trace and selected tabs across a reload.

use crate::model::branches::opened::Opened;
use crate::model::command::Tab;
use crate::platform;
use crate::ui::app::App;
use yew::prelude::*;

pub(in crate::ui::app) const HISTORY: &str = "lightcone.history";
pub(in crate::ui::app) const TRACE: &str = "lightcone.trace";
const PANELS: &str = "lightcone.panels";

impl App {
    /// Stores an opened file; `None` removes it.
    pub(in crate::ui::app) fn keep_opened(&self, key: &str, opened: Option<Opened>) {
        self.keep_text(key, |room| opened.as_ref().map(|opened| opened.to_json(room)));
    }

    /// Stores `made(true)`, or `made(false)` (without the text) if that does not fit.
    pub(super) fn keep_text(&self, key: &str, made: impl Fn(bool) -> Option<String>) {
        let kept = |room: bool| platform::keep_here(key, made(room).as_deref());
        if !self.mode.is_embedded() && !kept(true) {
            kept(false);
        }
    }

    pub(in crate::ui::app) fn keep_panels(&self) {
        if !self.mode.is_embedded() {
            platform::keep_here(PANELS, Some(&self.tabs.text()));
        }
    }

    /// Restores the history, the memory trace and the tabs.
    pub(in crate::ui::app) fn reopen_beside(&mut self, ctx: &Context<Self>) {
        let [history, trace, panels] = [HISTORY, TRACE, PANELS].map(platform::taken_here);
        if !platform::is_back() || self.mode.is_embedded() {
            return;
        }
        if let Some((name, how, text)) = self.kept_text(history) {
            self.checker.change(|checker| checker.open_again(name, &how, text));
            self.keep_opened(HISTORY, self.checker.read().to_keep());
            self.judge_here(ctx);
        }
        if let Some((name, how, text)) = self.kept_text(trace) {
            self.memory_trace.change(|viewer| viewer.open_again(name, &how, &text));
            self.work_on_memory(ctx);
        }
        for id in panels.iter().flat_map(|ids| ids.split(' ')) {
            let tab = Tab::ALL.iter().find(|(_, known, _)| *known == id).map(|(tab, ..)| *tab);
            if let Some(tab) = tab.filter(|tab| self.offers(*tab)) {
                self.show_tab(tab);
            }
        }
    }

    /// A stored file's name, settings and text. Shows an error if the text was too long to store.
    fn kept_text(&mut self, kept: Option<String>) -> Option<(String, String, String)> {
        let Opened { name, how, text } = Opened::parse(&kept?).ok()?;
        if text.is_none() {
            self.say_too_long(&name);
        }
        Some((name, how, text?))
    }

    pub(super) fn say_too_long(&mut self, name: &str) {
        let what = format!("“{name}” was too large to keep across a reload. Open it again.");
        self.notices.error(what);
    }
}
