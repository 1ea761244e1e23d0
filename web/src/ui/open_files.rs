//! Files that are picked or dropped, and pasted text: decodes them and opens each as what it is.

mod maelstrom;

use crate::model::command::Command;
use crate::model::guide::GuideCommand;
use crate::model::history_check::HistoryCommand;
use crate::model::log_viewer::{self, is_log, may_be_log, to_sentence};
use crate::model::memory_trace::{self, FileId, SNIFF_BYTES, looks_like_trace};
use crate::model::program::ProgramCommand;
use crate::platform;
use crate::ui::app::{App, Msg};
use crate::ui::context::AppContext;
use lightcone_core::consistency::is_history;
use lightcone_core::file_kind::{FileKind, is_scenario};
use lightcone_core::labs::program::PYTHON;
use lightcone_core::scenario::FORMAT;
use lightcone_guides::looks_like_guide;
use lightcone_guides::submission::Submission;
use web_sys::{ClipboardEvent, DragEvent};
use yew::prelude::*;

/// Opens a guide, a log, a history or a scenario that is pasted outside a text field.
pub(crate) fn install_paste_listener(link: html::Scope<App>) {
    platform::add_window_listener("paste", move |e: ClipboardEvent| {
        if e.default_prevented() || platform::is_text_input(e.target()) {
            return;
        }
        let text = e.clipboard_data().and_then(|data| data.get_data("text/plain").ok()).unwrap_or_default();
        // Other text was probably meant for another page, so it causes no error.
        if text.trim_start().starts_with(['{', '<'])
            || [looks_like_guide, is_scenario, is_history, is_log].iter().any(|is| is(&text))
        {
            e.prevent_default();
            link.send_message(open_command_for_text("pasted.log".into(), text).map_or_else(refusal, Msg::Command));
        }
    });
}

/// The command that opens a text as a program, a guide, an answer, a history, a log or a scenario.
///
/// # Errors
/// If it is none of these, says what it seems to be.
fn open_command_for_text(name: String, text: String) -> Result<Command, String> {
    let has_extension =
        |wanted| name.rsplit_once('.').is_some_and(|(_, extension)| extension.eq_ignore_ascii_case(wanted));
    // A Markdown file may also be a scenario in a fenced block.
    let is_guide =
        looks_like_guide(&text) || (has_extension("md") && (text.starts_with("---") || !text.contains(FORMAT)));
    if has_extension(PYTHON.extension) {
        return Ok(Command::Program(ProgramCommand::Open(text)));
    }
    if is_guide || Submission::is_answer_file(&text) {
        return Ok(Command::Guide(GuideCommand::Loaded { source: None, text, step: 0, restored: false }));
    }
    Ok(match FileKind::detect(&text) {
        Some(FileKind::History) => Command::History(HistoryCommand::Open(name, text)),
        Some(FileKind::Scenario | FileKind::Svg) => Command::OpenText(text),
        Some(kind) if kind != FileKind::Spans => return Err(to_sentence(&kind.explain())),
        _ if may_be_log(&text) || is_log(&text) => Command::Log(log_viewer::LogCommand::Open(vec![(name, text)])),
        _ => Command::OpenText(text),
    })
}

fn refusal(sentence: String) -> Msg {
    Msg::Notice { text: format!("The file cannot be opened. {sentence}"), is_error: true }
}

/// Opens one file as whatever it contains, or several as one log.
fn open_text_files(link: html::Scope<App>, files: Vec<FileId>) {
    read_and_open(link, files, |texts, _| match <[_; 1]>::try_from(texts) {
        Ok([(name, text)]) => open_command_for_text(name, text),
        Err(texts) => Ok(Command::Log(log_viewer::LogCommand::Open(texts))),
    });
}

/// Reads files and sends the command for their names and texts. `to_command` may add warnings.
fn read_and_open(
    link: html::Scope<App>,
    files: Vec<FileId>,
    to_command: impl FnOnce(Vec<(String, String)>, &mut Vec<String>) -> Result<Command, String> + 'static,
) {
    platform::read_texts(files, move |files| {
        let files = match files {
            Ok(files) => files,
            Err(error) => return link.send_message(refusal(format!("{error}."))),
        };
        let (mut texts, mut warnings) = (Vec::new(), Vec::new());
        for (name, decoded) in files {
            warnings.extend(decoded.notes.iter().map(|note| format!("{name}: {note}.")));
            texts.push((name, decoded.text));
        }
        let command = to_command(texts, &mut warnings);
        let with_warnings = |command| Msg::Command(Command::WithWarnings(Box::new(command), warnings));
        link.send_message(command.map_or_else(refusal, with_warnings));
    });
}

/// Opens files. If the first one starts like a memory trace, they are the traces of one machine.
pub(crate) fn open(cx: &mut AppContext, files: Vec<FileId>) {
    let Some(&first) = files.first() else { return };
    let link = cx.link.clone();
    if maelstrom::open_if_test(&link, &files) {
        return;
    }
    platform::read_chunk(first, 0.0, SNIFF_BYTES, move |head| {
        if head.is_some_and(|head| looks_like_trace(&head)) {
            link.send_message(Msg::Command(Command::MemoryTrace(memory_trace::MemoryTraceCommand::Open(files))));
        } else {
            open_text_files(link, files);
        }
    });
}

pub(crate) fn drop_handler(cx: &AppContext) -> Callback<DragEvent> {
    let link = cx.link.clone();
    Callback::from(move |e: DragEvent| {
        e.prevent_default();
        if let Some(entries) = e.data_transfer().and_then(|data| platform::dropped_with_folders(&data)) {
            return maelstrom::open_folders(link.clone(), entries);
        }
        let files = e.data_transfer().and_then(|data| data.files());
        let files: Vec<FileId> = files
            .iter()
            .flat_map(|files| (0..files.length()).filter_map(|n| files.get(n)))
            .map(platform::register_file)
            .collect();
        if !files.is_empty() {
            link.send_message(Msg::Command(Command::OpenFiles(files)));
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn traces_open_as_logs_and_other_formats_are_named() {
        let open = |text: &str| open_command_for_text("file.json".into(), text.into());
        for text in [
            r#"[{"traceId":"1","id":"2","localEndpoint":{"serviceName":"shop"}}]"#,
            r#"{"data":[{"spans":[{"traceID":"1","spanID":"2","operationName":"a"}]}]}"#,
            r#"{"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":"1","spanId":"2"}]}]}]}"#,
        ] {
            assert!(matches!(open(text), Ok(Command::Log(_))) && !looks_like_trace(text.as_bytes()), "{text}");
        }
        assert!(matches!(open("0 :invoke :read nil\n0 :ok :read 1\n"), Ok(Command::History(_))));
        assert!(open(r#"{"traceEvents":[]}"#).is_err_and(|sentence| sentence.contains("Chrome trace")));
    }
}
