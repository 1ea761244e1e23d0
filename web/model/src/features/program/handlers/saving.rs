//! Keeps the editor's text, with its tests and processes, as one item of the user's work.

use super::{BLANK_PROGRAM, apply_with, current_rejected_edit, is_example};
use crate::page::Page;
use crate::page::parts::Part;
use crate::persistence::work::{Attachments, Item, Kind, Version};
use lightcone_split::split_point;
use std::rc::Rc;

/// `None` unless the open run has a program.
fn editor_text(page: &Page) -> Option<String> {
    let running = page.store.read().document.program()?.source;
    let shown = current_rejected_edit(page).map_or(running, |rejected| &rejected.text);
    Some(page.program.typed.as_deref().unwrap_or(shown).into())
}

/// The revision of the program's item that the next save replaces.
pub(super) fn seen_version(page: &Page) -> Option<Version> {
    page.store.read().document.tree().work.program.get()
}

/// Those of the running program. If the editor's text has never loaded, only its item has them.
pub(super) fn attachments(page: &Page) -> Attachments {
    let running = page.store.read().document.program();
    match running.filter(|program| program.source != BLANK_PROGRAM) {
        Some(program) => Attachments {
            processes: program.processes.map(String::from),
            tests: program.tests.map(String::from),
        },
        None => {
            let item = seen_version(page).and_then(|seen| page.work.get(seen));
            item.map(|item| item.attachments).unwrap_or_default()
        }
    }
}

pub(super) fn keep_typed_text(page: &mut Page, text: String) {
    let Some(before) = editor_text(page) else {
        return;
    };
    page.program.typed = Some(text.clone());
    // A saved run has a copy of its program. Editing that continues the item with the same text.
    let same = || Some(page.work.find_text(Kind::Program, &before)?.version);
    let seen = seen_version(page).or_else(same);
    if seen.is_some() || !is_example(&text) {
        save(page, seen);
    }
}

/// Saves a change that is not a keystroke, such as Undo, if the program is an item.
pub(crate) fn save_change(page: &Page) {
    if let Some(seen) = seen_version(page) {
        save(page, Some(seen));
    }
}

#[split_point("tools")]
fn save(page: &Page, seen: Option<Version>) {
    if let Some(text) = editor_text(page).filter(|text| text != BLANK_PROGRAM) {
        let item = Item::program(&text, attachments(page));
        let version = page.work.save(item, seen);
        page.store
            .read()
            .document
            .tree()
            .work
            .program
            .set(Some(version));
    }
}

/// Shows the saved program as it is now. It may have an error, or have been edited in another tab or
/// in a later entry of the browser's history.
pub(crate) fn follow_item(page: &mut Page) {
    let link = Rc::clone(&page.store.read().document.tree().work);
    if let Some(seen) = link.program.get()
        && page.platform.has_part(Part::Interpreter)
        && let Some(item) = page.work.current(Kind::Program, seen.id)
        // A saved run has its own copy of the program, which edits elsewhere leave alone.
        && (link.version.get().is_none() || item.version == seen)
    {
        link.program.set(Some(item.version));
        let has_other_text = editor_text(page).is_some_and(|shown| shown != item.body());
        if has_other_text || item.version != seen {
            apply_with(page, item.body(), item.attachments);
            page.after_change();
        }
    }
}
