//! The start screen: its cards, and the commands for the user's work.

use crate::features::documents::{self, ExerciseCommand};
use crate::features::experiment::ExperimentCommand;
use crate::features::guide;
use crate::features::program::ProgramCommand;
use crate::page::command::Command;
use crate::page::{Message, Page, run_link};
use crate::persistence::work::{EarlierVersion, Item, Kind, Restored, Version};
use lightcone_base::format::pluralize;
use lightcone_spec::LabSummary;
use lightcone_split::split_point;
use std::rc::Rc;

/// The link of a lab's card on the start screen.
pub fn card_link(lab: LabSummary) -> String {
    match lab.first_listed {
        Some(scenario) => format!("#lab={}&scenario={scenario}", lab.id),
        None => format!("#lab={}", lab.id),
    }
}

#[derive(Clone, Debug, PartialEq)]
pub enum WorkCommand {
    Open(Version),
    /// An empty name restores the title.
    Rename(Version, String),
    Delete(Version),
    UndoDelete(Box<Item>),
    /// Reads an earlier version, and then restores it.
    OpenEarlier(EarlierVersion),
    /// Makes a version the current one of its item, and opens it.
    Restore(Box<Item>),
    /// Removes the earlier versions of the item that has this version.
    EraseEarlier(Version),
    SaveBackup,
    RestoreBackup(String),
}

#[split_point("tools")]
pub(crate) fn handle(page: &mut Page, command: WorkCommand) {
    page.notices.dismiss();
    if let Err(problem) = execute(page, command) {
        page.notices.error(problem);
    }
    list_work(page);
}

/// Brings the start screen's list up to date, if it is shown.
pub(crate) fn list_work(page: &Page) {
    if page.on_start_screen {
        page.work.resolve_conflicts();
        page.work.retry();
        let on_listed = page.callback(Message::EarlierVersionsListed);
        page.work.earlier.list(on_listed);
    }
}

fn execute(page: &mut Page, command: WorkCommand) -> Result<(), String> {
    match command {
        WorkCommand::Open(version) => {
            // Another tab may have edited it since the list was drawn.
            let newest = page.work.current(version.kind, version.id);
            let item = find(page, version).or_else(|problem| newest.ok_or(problem))?;
            open(page, &item)?;
        }
        WorkCommand::OpenEarlier(earlier) => {
            let on_read = page.callback(|item: Option<Item>| match item {
                Some(item) => Message::Command(WorkCommand::Restore(Box::new(item)).into()),
                None => Message::error("This version is no longer stored."),
            });
            page.work.earlier.read(&earlier, on_read);
        }
        WorkCommand::Restore(item) => {
            let item = page.work.restore(*item);
            open(page, &item.ok_or("This version cannot be restored.")?)?;
        }
        WorkCommand::EraseEarlier(version) => {
            let on_erased = page.callback(|is_erased: bool| {
                if is_erased {
                    Message::WorkChanged
                } else {
                    Message::error("The browser has refused to erase these versions.")
                }
            });
            page.work.earlier.erase(version, on_erased);
        }
        WorkCommand::Rename(version, name) => {
            let mut item = find(page, version)?;
            item.name = name.trim().into();
            if item.name == item.title {
                item.name.clear();
            }
            page.work.put(item, Vec::new());
        }
        WorkCommand::Delete(version) => {
            let item = find(page, version)?;
            page.work.delete(version);
            page.notices.info(format!("Deleted “{}”.", item.name()));
            let undo = WorkCommand::UndoDelete(Box::new(item));
            page.notices.add_button(("Undo", undo.into()));
            page.notices.keep_until_dismissed();
        }
        WorkCommand::UndoDelete(item) => page.work.put(*item, Vec::new()),
        WorkCommand::SaveBackup => save_backup(page),
        WorkCommand::RestoreBackup(text) => {
            let platform = Rc::clone(&page.platform);
            let on_restored = move |restored: Restored| {
                platform.send(Message::WorkChanged);
                platform.send(describe_restored(&restored));
            };
            page.work
                .restore_backup(&text, Box::new(on_restored))
                .map_err(|error| format!("The file cannot be opened. {error}"))?;
        }
    }
    Ok(())
}

fn find(page: &Page, version: Version) -> Result<Item, String> {
    let item = page.work.get(version);
    item.ok_or_else(|| {
        "Another tab has just changed or deleted this. The list is now up to date.".into()
    })
}

fn open(page: &mut Page, item: &Item) -> Result<(), String> {
    if item.is_damaged() {
        let name = item.name();
        return Err(format!("“{name}” is damaged in the browser's storage."));
    }
    open_intact(page, item);
    Ok(())
}

fn open_intact(page: &mut Page, item: &Item) {
    let command = match item.version.kind {
        Kind::Run => return page.platform.navigate_to_fragment(&run_link(item)),
        Kind::Exercise => return documents::open_saved_exercise(page, item),
        Kind::Answers => return guide::open_saved(page, item),
        Kind::Program => ProgramCommand::OpenSaved(item.clone().into()).into(),
        Kind::Experiment => ExperimentCommand::OpenSaved(item.clone().into()).into(),
        Kind::Report => {
            documents::report::load(page, item);
            Command::Report { open: true }
        }
        Kind::Sheet => {
            page.documents.sheet.set(Some(item.version));
            Command::Exercise(ExerciseCommand::ClassSheets { open: true })
        }
        Kind::Guide | Kind::Challenges | Kind::Note => return,
    };
    // As a message, it waits for the interpreter if it needs that.
    page.platform.send(Message::Command(command));
}

fn save_backup(page: &mut Page) {
    page.save_before_leaving();
    let platform = Rc::clone(&page.platform);
    page.work.write_backup(move |text, is_complete| {
        platform.download_text(&text, "lightcone-work.json", "application/json");
        platform.send(if is_complete {
            Message::info("The file has all your work, with earlier versions and deleted items. Open it to restore them.")
        } else {
            Message::error("The file has your current work, but the browser has refused to read the earlier versions.")
        });
    });
}

fn describe_restored(restored: &Restored) -> Message {
    let listed = restored
        .added
        .iter()
        .filter(|item| item.is_listed())
        .count();
    if let Some(first) = restored.damaged.first() {
        let count = pluralize(
            restored.damaged.len() as u64,
            "damaged item",
            "damaged items",
        );
        Message::error(format!(
            "The file has {count}, starting at number {first}. The others are restored."
        ))
    } else if !restored.is_saved {
        Message::error(
            "Browser storage is full or blocked, so some of this work is not saved. Keep the file.",
        )
    } else if restored.added.is_empty() {
        Message::info(
            "This browser already has every item of the file, and now its earlier versions too.",
        )
    } else if listed == 0 {
        Message::info("Restored your progress.")
    } else {
        let count = pluralize(listed as u64, "item", "items");
        Message::info(format!(
            "Restored {count} to Your work on the start screen."
        ))
    }
}
