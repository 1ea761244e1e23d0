//! Runs console lines and stores their history.

use crate::console::{ConsoleLog, SharedConsoleLog};
use crate::page::Page;
use crate::storage::{Storage, StorageArea};
use std::cell::RefCell;
use std::rc::Rc;

const CONSOLE_STORAGE_KEY: &str = "lightcone.console";

/// The console's input and output.
pub struct ConsoleState {
    pub log: SharedConsoleLog,
    pub is_open: bool,
}

impl ConsoleState {
    /// Loads the history of earlier visits.
    pub(crate) fn new(storage: &dyn Storage) -> ConsoleState {
        let saved =
            storage.read(StorageArea::Local, CONSOLE_STORAGE_KEY).map(|text| ConsoleLog::from_history_text(&text));
        ConsoleState { log: SharedConsoleLog(Rc::new(RefCell::new(saved.unwrap_or_default()))), is_open: false }
    }
}

pub(crate) fn run_line(page: &mut Page, line: &str) {
    // The notice's undo button would now undo the wrong step.
    page.notices.dismiss();
    let mut log = page.console.log.0.borrow_mut();
    page.store.change(|s| log.run(s, line));
    page.platform.storage().write(StorageArea::Local, CONSOLE_STORAGE_KEY, &log.history_text());
}
