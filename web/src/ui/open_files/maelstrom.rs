//! Opens the results of a Maelstrom test, from a dropped folder or from files that were picked together.

use super::read_and_open;
use crate::model::command::Command;
use crate::model::history_check::HistoryCommand;
use crate::model::log_viewer::to_sentence;
use crate::model::memory_trace::FileId;
use crate::platform;
use crate::ui::app::{App, Msg};
use lightcone_core::base::decode::strip_ansi_escapes;
use lightcone_core::log_import::{LogFormat, MaelstromTest};
use web_sys::FileSystemEntry;
use yew::prelude::*;

const NO_TEST: &str =
    "This folder has no Maelstrom test (node-logs or history.edn). To open other logs, drop their files.";

/// Opens the latest test in dropped folders.
pub(super) fn open_folders(link: html::Scope<App>, entries: Vec<FileSystemEntry>) {
    wasm_bindgen_futures::spawn_local(async move {
        match find_test(entries).await {
            Ok((test, files)) => open_test(link, &test, files),
            Err(text) => link.send_message(Msg::Notice { text: text.into(), is_error: true }),
        }
    });
}

async fn find_test(entries: Vec<FileSystemEntry>) -> Result<(MaelstromTest, Vec<FileId>), &'static str> {
    let unreadable = |_| "The browser cannot read this folder. If it is a link, drop the folder that contains it.";
    let listed = platform::list_files(entries, MaelstromTest::may_be_in).await.map_err(unreadable)?;
    let (paths, entries): (Vec<_>, Vec<_>) = listed.into_iter().unzip();
    let test = MaelstromTest::find(&paths).ok_or(NO_TEST)?;
    let mut files = Vec::new();
    for n in test.files() {
        files.push(platform::file_of(&entries[n]).await.map_err(unreadable)?);
    }
    Ok((test, files.into_iter().map(platform::register_file).collect()))
}

/// Opens several files as a test if they are a history and no logs but Maelstrom's. Returns whether it does.
pub(super) fn open_if_test(link: &html::Scope<App>, files: &[FileId]) -> bool {
    let names: Vec<String> = files.iter().map(|file| platform::file_name_and_size(*file).0).collect();
    let log_count = names.iter().filter(|name| name.ends_with(".log") && *name != "jepsen.log").count();
    let is_test = |test: &MaelstromTest| files.len() > 1 && test.history.is_some() && test.node_logs.len() == log_count;
    let Some(test) = MaelstromTest::find(&names).filter(is_test) else { return false };
    let chosen: Vec<FileId> = test.files().map(|n| files[n]).collect();
    files.iter().copied().filter(|file| !chosen.contains(file)).for_each(platform::release_file);
    open_test(link.clone(), &test, chosen);
    true
}

/// `files` are those of [`MaelstromTest::files`].
fn open_test(link: html::Scope<App>, test: &MaelstromTest, files: Vec<FileId>) {
    let (has_history, choice) = (test.history.is_some(), test.choice_note());
    read_and_open(link, files, move |mut node_logs, warnings| {
        let history = node_logs.pop_if(|_| has_history);
        warnings.extend(choice.as_deref().map(to_sentence));
        let has_messages = |text: &str| {
            LogFormat::detect(strip_ansi_escapes(text).as_deref().unwrap_or(text)) == Some(LogFormat::Maelstrom)
        };
        if !node_logs.is_empty() && !node_logs.iter().any(|(_, text)| has_messages(text)) {
            node_logs.clear();
            warnings.push(to_sentence(MaelstromTest::NO_MESSAGES));
        }
        Ok(Command::History(HistoryCommand::OpenTest { node_logs, history }))
    });
}
