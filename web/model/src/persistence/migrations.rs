//! The one door for what earlier releases have stored. The rest of the page knows only the current
//! formats.
//!
//! | Number | Written up to | What | Fixtures |
//! |---|---|---|---|
//! | 1 | 0a3abb14 | One run, programs, a sheet, answers and the console's commands, each under its own key | `0a3abb14` |
//! | 2 | ecc4414b | A list of recent runs, their addresses, and a draft of the script | `ecc4414b` |
//! | 3 | e02deab2 | One experiment, and a report for each run | `e02deab2` |
//! | 4 | 0113c974 | Links with a script of editions 1 to 4 | All |
//! | 5 | 0113c974 | A script with an error, beside its run | `0113c974` |
//! | 6 | 0113c974 | Earlier versions and deleted items in local storage | `5c618027`, `0113c974` |
//! | 7 | 0113c974 | Reports whose pictures have more of their run than a figure may | `0113c974` |
//! | 8 | 0113c974 | Experiments whose addresses are hexadecimal without `0x` | `0113c974` |
//! | 9 | 0113c974 | Reports of sections, each with a heading, a figure and a text | `e02deab2`, `0113c974` |
//!
//! Each only reads. An old entry is removed once its successor has been written, so nothing is lost
//! if the tab closes in between, or if an old page goes on writing.

pub(super) mod items;
pub(crate) mod reports;

use super::share_link::holds_run;
use super::storage::Storage;
use super::storage::StorageArea::{Local, Session};
use super::work::SCRIPT_EDITION;
use super::work::{EarlierVersion, Item, Kind, Version, WorkStore, hash};
use lightcone_base::json::ObjectReader;
use lightcone_scenario::Labs;
use lightcone_script::{self as script, CompiledScript, ScriptError};

/// Migration 1: the last run of any tab, as a session.
pub(crate) fn shared_session(storage: &dyn Storage) -> Option<String> {
    storage.read(Local, items::LAST_RUN_KEY)
}

/// Migration 1: the link that was stored in the place of a session that did not fit.
pub(crate) fn link_of_session(stored: &str) -> Option<&str> {
    holds_run(stored).then_some(stored)
}

/// Migration 1: the commands of the console that the Script panel has replaced, newest last.
pub(crate) fn typed_commands(storage: &dyn Storage) -> Vec<String> {
    let commands = storage.read(Local, "lightcone.console").unwrap_or_default();
    commands.lines().map(String::from).collect()
}

/// Migration 1: the program with an error that this tab had before a reload.
pub(crate) fn take_program_draft(storage: &dyn Storage) -> Option<String> {
    storage.take(Session, "lightcone.editor")
}

/// Migration 1: the answers to an assignment.
pub(crate) fn assignment_answers(work: &WorkStore, assignment_id: &str) -> Option<Item> {
    note(work, &format!("lightcone.assignment.{assignment_id}"))
}

/// Migration 2: splits the address of a recent run into a link to one branch, and the item's id.
pub(crate) fn split_recent_address(fragment: &str) -> Option<(&str, u64)> {
    let (link, id) = fragment.rsplit_once("&recent=")?;
    Some((link, id.parse().ok()?))
}

/// Migration 2: the text with an error that this tab had before a reload.
pub(crate) fn take_script_draft(storage: &dyn Storage) -> Option<String> {
    storage.take(Session, "lightcone.script-draft")
}

/// Migration 3: the user's name for reports.
pub(crate) fn report_author(work: &WorkStore) -> Option<String> {
    note(work, "lightcone.report-name").map(|note| note.body())
}

/// Migration 3: the title, caption and questions for a run, as JSON.
pub(crate) fn report_input(work: &WorkStore, origin: &str) -> Option<String> {
    note(work, &format!("lightcone.report.{origin}")).map(|note| note.body())
}

fn note(work: &WorkStore, key: &str) -> Option<Item> {
    work.current(Kind::Note, hash(key))
}

/// Migration 4: compiles a link's script by the rules of its `edition`.
pub(crate) fn compile_linked_script(
    labs: Labs,
    text: &str,
    edition: Option<&str>,
) -> Result<CompiledScript, ScriptError> {
    let number = edition.map_or(1, |text| text.parse().unwrap_or(SCRIPT_EDITION));
    script::compile_edition(labs, text, number)
}

/// Migration 8: a link's experiment in the current edition.
pub(crate) fn linked_experiment(labs: Labs, text: String, edition: Option<&str>) -> String {
    match edition {
        None | Some("1" | "2" | "3" | "4") => script::upgrade_experiment(labs, &text),
        Some(_) => text,
    }
}

/// Migration 8: a saved experiment in the current edition.
pub(crate) fn saved_experiment(labs: Labs, item: &Item) -> String {
    let edition = item.edition.map(|edition| edition.to_string());
    linked_experiment(labs, item.body(), edition.as_deref())
}

/// Migration 5: the text with an error that belongs to a session's current branch.
pub(crate) fn take_faulty_script(session: &mut ObjectReader<'_>) -> Option<String> {
    session.take("faulty_script")?.string().ok()
}

/// Migration 6: the earlier version under a key of local storage, with its stored item.
pub(super) fn earlier_version(
    storage: &dyn Storage,
    key: &str,
) -> Option<(EarlierVersion, String)> {
    let fields = Vec::from_iter(key.strip_prefix("lightcone.earlier.")?.splitn(4, '.'));
    let [replaced_at_ms, _bytes, replacement, version] = fields[..] else {
        return None;
    };
    let value = storage.read(Local, key)?;
    let mut item = Item::parse(&value)?;
    item.version = Version::parse(version)?;
    let earlier = EarlierVersion::new(
        &item,
        replacement.parse().ok()?,
        replaced_at_ms.parse().ok()?,
    );
    Some((earlier, value))
}
