//! Keyboard shortcuts, modelled on video players.

use super::command::{Command, LayoutCommand, MenuTarget};
use super::panel_layout::MainArea;
use super::screen::ScreenCommand;
use super::{Page, PageMode};
use crate::features::actions::lane_actions::next_request;
use crate::features::branches::{self, BranchCommand};
use crate::features::imported::{self, ImportedFile};
use crate::features::presentation;
use crate::features::script::ScriptCommand;
use crate::session::{LiveCommand, PlayerCommand, ViewCommand};

/// A key press that no element has handled.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KeyPress {
    /// As in the DOM's `KeyboardEvent.key`.
    pub key: String,
    pub shift: bool,
    /// Ctrl or Command.
    pub control: bool,
    pub alt: bool,
    /// The key is being held down.
    pub is_repeat: bool,
    pub target: KeyTarget,
}

/// The properties of the focused element that decide which keys it needs for itself.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct KeyTarget {
    pub is_text_input: bool,
    pub is_form_field: bool,
    pub is_check_box: bool,
    /// A check box that got the focus from the pointer.
    pub is_clicked_check_box: bool,
    /// It overflows, so the arrow keys scroll it.
    pub is_scrollable: bool,
    /// A button that got the focus from a click leaves Space to the page.
    pub is_keyboard_focused_button: bool,
}

impl Page {
    /// The command for a key press. As a side effect, Escape cancels a drag that is in progress.
    pub fn command_for_key(&self, press: &KeyPress) -> Option<Command> {
        let key = press.key.as_str();

        // Dialogs and screens that cover the run accept only Escape.
        if let Some(close) = self.close_dialog_command() {
            return (key == "Escape").then_some(close);
        }
        if self.on_start_screen || self.experiment.is_open || self.dialogs.run_dialog.is_some() {
            return match key {
                "Escape" => self.dialogs.close_popup_command(),
                _ => None,
            };
        }

        // An imported file has its own keys. A presentation replaces some, and lacks others.
        if let Some(file) = self.imported_file() {
            return self.command_for_key_in_file(&file, press);
        }
        if self.is_presenting() {
            if let Some(command) = presentation::command_for_key(self, press) {
                return Some(command);
            }
            if presentation::is_key_disabled(press) {
                return None;
            }
        }

        if key == "Escape" {
            return Some(self.escape());
        }
        if let Some(command) = branches::command_for_key(self, press) {
            return Some(Command::Branch(command));
        }
        if matches!(key, "Delete" | "Backspace") {
            return self.delete_command(press);
        }
        if self.is_key_taken(press) {
            return None;
        }
        self.global_shortcut(press)
    }

    /// Removes the action of the open menu or of the selected event.
    fn delete_command(&self, press: &KeyPress) -> Option<Command> {
        // A key that is held down must not empty the run.
        if press.target.is_text_input
            || press.is_repeat
            || self.dialogs.help_open
            || self.mode != PageMode::Normal
        {
            return None;
        }
        let s = self.store.read();
        let selected = s.view.selection.selected()[0].map(MenuTarget::Event);
        let target = self
            .dialogs
            .context_menu
            .map(|menu| menu.target)
            .or(selected);
        let in_drawing = s
            .view
            .delete_selected_command(&s.document)
            .map(Command::Draw);
        in_drawing.or(target.map(|target| ScriptCommand::RemoveAt(target).into()))
    }

    /// Handles Escape, which ends one thing at a time. Cancels a drag at once, and returns the
    /// command for the rest.
    fn escape(&self) -> Command {
        let was_dragging = self.canvases.scene.cancel_drag();
        if was_dragging {
            return Command::View(ViewCommand::Hover(None));
        }
        if let Some(close) = self.dialogs.close_popup_command() {
            return close;
        }
        if self.diagram_only {
            return Command::DiagramOnly;
        }

        let s = self.store.read();
        if s.document.comparison().is_some() && s.view.selection.selected()[0].is_none() {
            Command::Branch(BranchCommand::Compare(None))
        } else {
            Command::View(ViewCommand::Select(None))
        }
    }

    fn command_for_key_in_file(&self, file: &ImportedFile, press: &KeyPress) -> Option<Command> {
        let key = press.key.as_str();
        let screen_command = match key {
            "Escape" => self
                .dialogs
                .close_popup_command()
                .or(self.diagram_only.then_some(Command::DiagramOnly)),
            _ if self.is_key_taken(press) => return None,
            _ => self.screen_shortcut(key),
        };
        screen_command.or_else(|| imported::command_for_key(file, key))
    }

    /// Whether the browser, the focused element or a popup needs a key.
    fn is_key_taken(&self, press: &KeyPress) -> bool {
        let key = press.key.as_str();
        let target = press.target;
        let is_space = key == " ";
        let is_navigation = is_navigation_key(key);

        // A check box needs only Space. Other fields, such as sliders, also need navigation keys.
        let field_needs_key = is_space || (is_navigation && !target.is_check_box);
        let is_for_field = target.is_text_input || (target.is_form_field && field_needs_key);
        let scrolls = target.is_scrollable && is_navigation;
        let has_popup = self.dialogs.help_open || self.dialogs.context_menu.is_some();
        press.control || press.alt || is_for_field || scrolls || has_popup
    }

    pub fn has_dialog(&self) -> bool {
        self.close_dialog_command().is_some()
            || self.dialogs.help_open
            || self.dialogs.run_dialog.is_some()
    }

    /// The command that closes the open dialog of a feature.
    pub(super) fn close_dialog_command(&self) -> Option<Command> {
        self.export
            .close_command()
            .or(self.program.close_command())
            .or(self.documents.close_command())
    }

    /// The shortcuts that apply when no dialog or field takes the key.
    fn global_shortcut(&self, press: &KeyPress) -> Option<Command> {
        let key = press.key.as_str();
        Some(match key {
            "1" | "2" | "3" | "4" | "5" | "6" | "7" | "8" | "9" => {
                let index = usize::from(key.as_bytes()[0] - b'1');
                if index >= self.store.read().run().situations().len() {
                    return Some(Command::Refuse(format!(
                        "This lab has no situation for the key {key}."
                    )));
                }
                Command::Situation(index)
            }
            "a" if !press.is_repeat => next_request(&self.store.read()).unwrap_or_else(|| {
                Command::Refuse(
                    "No process can take a request now: each is busy, paused or down.".into(),
                )
            }),
            "b" => Command::Branch(BranchCommand::ToggleCompareWithOriginal),
            "c" => Command::ToggleCut,
            " " | "k"
                if !press.target.is_keyboard_focused_button
                    && self.store.read().can_keep_running() =>
            {
                LiveCommand::KeepRunning.into()
            }
            "r" => Command::View(ViewCommand::ToggleRoutine),
            "o" => Command::View(ViewCommand::ToggleGap(None)),
            "/" => Command::Screen(ScreenCommand::Search { open: true }),
            "`" | ":" => Command::Script(ScriptCommand::Show { open: true }),
            _ => {
                return session_shortcut(press).or_else(|| self.screen_shortcut(key));
            }
        })
    }

    /// The shortcuts that need no run.
    fn screen_shortcut(&self, key: &str) -> Option<Command> {
        let toggle = |area| LayoutCommand::SetMainArea(self.layout.toggled(area)).into();
        Some(match key {
            "v" => toggle(MainArea::Views),
            "w" => toggle(MainArea::Whole),
            "d" => Command::DiagramOnly,
            "t" => Command::ToggleTheme,
            "?" => Command::Help { open: true },
            _ => return None,
        })
    }
}

/// The shortcuts for playback, zoom and selection.
fn session_shortcut(press: &KeyPress) -> Option<Command> {
    let key = press.key.as_str();
    Some(match key {
        " " | "k" if !press.target.is_keyboard_focused_button => PlayerCommand::TogglePlay.into(),
        "," | "." => PlayerCommand::Step {
            forward: key == ".",
        }
        .into(),
        "ArrowLeft" if press.shift => ViewCommand::Pan(-0.1).into(),
        "ArrowRight" if press.shift => ViewCommand::Pan(0.1).into(),
        "ArrowLeft" => PlayerCommand::Skip(-0.02).into(),
        "ArrowRight" => PlayerCommand::Skip(0.02).into(),
        "PageUp" | "PageDown" => PlayerCommand::SeekStep {
            forward: key == "PageDown",
        }
        .into(),
        "Home" | "End" => PlayerCommand::SeekEdge { end: key == "End" }.into(),
        "+" | "=" => ViewCommand::ZoomAtCursor(0.8).into(),
        "-" => ViewCommand::ZoomAtCursor(1.25).into(),
        "0" => ViewCommand::Fit.into(),
        "f" => ViewCommand::FollowCursor.into(),
        "<" | ">" => PlayerCommand::Speed { faster: key == ">" }.into(),
        "n" | "N" | "p" | "P" => ViewCommand::SelectNext {
            forward: key.eq_ignore_ascii_case("n"),
            extend: press.shift,
        }
        .into(),
        _ => return None,
    })
}

/// Whether a key moves a slider or scrolls an element.
fn is_navigation_key(key: &str) -> bool {
    key.starts_with("Arrow") || matches!(key, "Home" | "End" | "PageUp" | "PageDown")
}
