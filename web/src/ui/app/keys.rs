//! Keyboard shortcuts, modelled on video players.

use super::{App, Msg};
use crate::model::branches::BranchCommand;
use crate::model::command::Command;
use crate::model::layout::Stage;
use crate::model::look;
use crate::platform;
use web_sys::KeyboardEvent;
use yew::html::Scope;

/// Listens for keys that no element has handled.
pub(super) fn listen(link: Scope<App>) {
    platform::on_window("keydown", move |e: KeyboardEvent| {
        if e.default_prevented() {
            return;
        }
        // Prevent the default now, because Yew may handle the message too late. Skip Escape: it has no default, and
        // looking it up would cancel a drag.
        let command = link.get_component().filter(|_| e.key() != "Escape").and_then(|app| app.key(&e));
        if command.is_some() {
            e.prevent_default();
        }
        match command {
            // Send the command itself: the key would mean something else once the focus has moved.
            Some(command) if e.key() == " " => {
                platform::leave_button();
                link.send_message(Msg::Do(command));
            }
            _ => link.send_message(Msg::Key(e)),
        }
    });
}

impl App {
    pub(super) fn key(&self, e: &KeyboardEvent) -> Option<Command> {
        let key = e.key();
        if self.log.read().open {
            return self.log_key(e);
        }
        if let Some(close) = self.dialogs.close_form() {
            return (key == "Escape").then_some(close);
        }
        if self.at_start || self.dialogs.run.is_some() {
            return None;
        }
        if let Some(command) = self.present_key(e) {
            return Some(Command::Guide(command));
        }
        if self.is_key_shut(e) {
            return None;
        }
        if key == "Escape" && self.canvases.scene.let_go() {
            return Some(Command::Hover(None));
        }
        if key == "Escape" {
            let compares = self.store.read().compare().is_some();
            return Some(match self.dialogs.close_popup() {
                Some(close) => close,
                None if self.alone => Command::Alone,
                None if compares && self.store.read().chosen()[0].is_none() => {
                    Command::Tree(BranchCommand::Compare(None))
                }
                None => Command::Choose(None),
            });
        }
        if let Some(command) = self.tree_key(e) {
            return Some(Command::Tree(command));
        }
        if e.ctrl_key()
            || e.meta_key()
            || e.alt_key()
            || platform::is_text(e.target())
            || (platform::is_typing(e.target())
                && moves_a_slider(&key)
                && (key == " " || !platform::is_check_box(e.target())))
            || (key != " " && moves_a_slider(&key) && platform::is_scrolled(e.target()))
            || self.dialogs.help
            || self.dialogs.menu.is_some()
        {
            return None;
        }
        self.free_key(e)
    }

    /// The shortcuts that apply when no dialog or field takes the key.
    fn free_key(&self, e: &KeyboardEvent) -> Option<Command> {
        let key = e.key();
        Some(match key.as_str() {
            " " | "k" if !platform::is_button(e.target()) => Command::Play,
            "," => Command::Step { forward: false },
            "." => Command::Step { forward: true },
            "ArrowLeft" => Command::Skip(-0.02),
            "ArrowRight" => Command::Skip(0.02),
            "PageUp" | "PageDown" => Command::Moment { forward: key == "PageDown" },
            "1" | "2" | "3" | "4" | "5" | "6" | "7" | "8" | "9" => {
                let place = usize::from(key.as_bytes()[0] - b'1');
                if place >= self.store.read().run().situations().len() {
                    return None;
                }
                Command::Situation(place)
            }
            "Home" => Command::Edge { end: false },
            "End" => Command::Edge { end: true },
            "+" | "=" => Command::ZoomHere(0.8),
            "-" => Command::ZoomHere(1.25),
            "0" => Command::Fit,
            "f" => Command::Follow,
            "<" => Command::Speed { faster: false },
            ">" => Command::Speed { faster: true },
            "n" | "N" => Command::SelectNext { forward: true, extend: e.shift_key() },
            "p" | "P" => Command::SelectNext { forward: false, extend: e.shift_key() },
            "b" => Command::Tree(BranchCommand::OldFuture),
            "c" => Command::Cut,
            "Delete" | "Backspace" => Command::Draw(self.store.read().delete_selected()?),
            "r" => Command::Look(look::ViewCommand::Routine),
            "o" => Command::Look(look::ViewCommand::Break(None)),
            "v" => Command::Stage(Stage::Views),
            "w" => Command::Stage(Stage::Whole),
            "/" => Command::Find,
            "d" => Command::Alone,
            "t" => Command::Theme,
            "`" | ":" => Command::Console { open: true },
            "?" => Command::Help { open: true },
            _ => return None,
        })
    }
}

/// Whether a slider or check box handles this key itself.
fn moves_a_slider(key: &str) -> bool {
    key == " " || key.starts_with("Arrow") || matches!(key, "Home" | "End" | "PageUp" | "PageDown")
}
