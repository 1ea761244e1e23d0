//! Opens the results of a Maelstrom test, from a dropped folder or from files that were picked
//! together.

use super::read_and_open;
use crate::features::history_check::HistoryCommand;
use crate::features::log_viewer::to_sentence;
use crate::features::memory_trace::FileId;
use crate::page::command::Command;
use crate::page::platform::Platform;
use lightcone_base::decode::strip_ansi_escapes;
use lightcone_log_import::{LogFormat, MaelstromTest};
use lightcone_split::split_point;
use std::rc::Rc;

/// Opens several files as a test if they are a history and no logs but Maelstrom's. Returns whether
/// it does.
pub(super) fn open_if_test(platform: &Rc<dyn Platform>, files: &[FileId]) -> bool {
    let names: Vec<String> = files
        .iter()
        .map(|file| platform.file_name_and_size(*file).0)
        .collect();
    let log_count = names
        .iter()
        .filter(|name| name.ends_with(".log") && *name != "jepsen.log")
        .count();
    let is_test = |test: &MaelstromTest| {
        files.len() > 1 && test.history.is_some() && test.node_logs.len() == log_count
    };
    let Some(test) = MaelstromTest::find(&names).filter(is_test) else {
        return false;
    };
    let chosen: Vec<FileId> = test.files().map(|n| files[n]).collect();
    files
        .iter()
        .copied()
        .filter(|file| !chosen.contains(file))
        .for_each(|file| platform.release_file(file));
    open_test(platform, &test, chosen);
    true
}

/// `files` are those of [`MaelstromTest::files`].
#[split_point("tools")]
pub fn open_test(platform: &Rc<dyn Platform>, test: &MaelstromTest, files: Vec<FileId>) {
    let has_history = test.history.is_some();
    let choice = test.choice_note();
    read_and_open(platform, files, move |mut node_logs, warnings| {
        let history = node_logs.pop_if(|_| has_history);
        warnings.extend(choice.as_deref().map(to_sentence));
        let has_messages = |text: &str| {
            LogFormat::detect(strip_ansi_escapes(text).as_deref().unwrap_or(text))
                == Some(LogFormat::Maelstrom)
        };
        if !node_logs.is_empty() && !node_logs.iter().any(|(_, text)| has_messages(text)) {
            node_logs.clear();
            warnings.push(to_sentence(MaelstromTest::NO_MESSAGES));
        }
        Ok(Command::History(HistoryCommand::OpenTest {
            node_logs,
            history,
        }))
    });
}
