//! The notice in the header, where it covers nothing that it refers to. A new one replaces the
//! previous one.

use super::Message;
use super::command::Command;
use super::platform::{Guard, Platform};
use crate::features::export::QuickExport;
use std::rc::Rc;

/// Offered when a run is too long for a link or for the page.
pub(crate) const SAVE_FILE_BUTTON: (&str, Command) =
    ("Save file", Command::QuickExport(QuickExport::Scenario));

/// Milliseconds that a notice stays.
const NOTICE_DURATION_MS: u32 = 6_000;

pub struct Notices {
    platform: Rc<dyn Platform>,
    text: Option<String>,
    is_error: bool,
    /// Label and command of the notice's button.
    button: Option<(&'static str, Command)>,
    /// A text for the user to copy by hand.
    field: Option<String>,
    timer: Option<Guard>,
}

impl Notices {
    pub(crate) fn new(platform: Rc<dyn Platform>) -> Notices {
        Notices {
            platform,
            text: None,
            is_error: false,
            button: None,
            field: None,
            timer: None,
        }
    }

    pub fn text(&self) -> Option<&str> {
        self.text.as_deref()
    }

    pub fn is_error(&self) -> bool {
        self.is_error
    }

    pub fn button(&self) -> Option<(&'static str, Command)> {
        self.button.clone()
    }

    pub fn field(&self) -> Option<&str> {
        self.field.as_deref()
    }

    pub(crate) fn offer_to_copy(&mut self, text: String) {
        self.info("The clipboard is blocked. Copy this:".into());
        self.field = Some(text);
        self.keep_until_dismissed();
    }

    pub(crate) fn show(&mut self, text: String, is_error: bool) {
        self.dismiss();
        self.text = Some(text);
        self.is_error = is_error;
        self.expire_in(if is_error {
            2 * NOTICE_DURATION_MS
        } else {
            NOTICE_DURATION_MS
        });
    }

    pub(crate) fn info(&mut self, text: String) {
        self.show(text, false);
    }

    pub(crate) fn error(&mut self, text: String) {
        self.show(text, true);
    }

    /// Adds a button to the current notice.
    pub(crate) fn add_button(&mut self, button: (&'static str, Command)) {
        self.button = Some(button);
    }

    pub(crate) fn dismiss(&mut self) {
        self.text = None;
        self.is_error = false;
        self.button = None;
        self.field = None;
    }

    pub(crate) fn keep_until_dismissed(&mut self) {
        self.timer = None;
    }

    pub(crate) fn expire_in(&mut self, ms: u32) {
        self.timer = Some(self.platform.set_timeout(ms, Message::NoticeExpired));
    }

    /// Appends what follows from the notice's own subject, unless it is an error.
    pub(crate) fn add_consequences(&mut self, mut sentences: Vec<String>) {
        if !self.is_error {
            sentences.splice(..0, self.text.take());
            self.add_warnings(sentences);
            // On a phone, it covers the menus.
            self.expire_in(2 * NOTICE_DURATION_MS);
        }
    }

    /// Prepends warnings to the notice, unless it is an error. It then stays until it is dismissed
    /// or replaced.
    pub(crate) fn add_warnings(&mut self, mut warnings: Vec<String>) {
        if !warnings.is_empty() && !self.is_error {
            warnings.extend(self.text.take());
            self.text = Some(warnings.join(" "));
            self.timer = None;
        }
    }
}
