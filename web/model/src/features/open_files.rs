//! Files that are picked or dropped, and pasted text: decodes them and opens each as what it is.

mod maelstrom;

pub use maelstrom::open_test;

use crate::features::guide::GuideCommand;
use crate::features::history_check::HistoryCommand;
use crate::features::log_viewer::{self, is_log, may_be_log, to_sentence};
use crate::features::memory_trace::{self, FileId, SNIFF_BYTES, looks_like_trace};
use crate::features::program::ProgramCommand;
use crate::features::start::WorkCommand;
use crate::page::command::Command;
use crate::page::platform::{DecodedFiles, Platform, callback};
use crate::page::{Message, Page};
use crate::persistence::work::is_backup;
use lightcone_consistency::is_history;
use lightcone_diagram::write::svg::extract_scenario;
use lightcone_file_kind::{FileKind, is_scenario, is_script_file};
use lightcone_guides::looks_like_guide;
use lightcone_guides::submission::Submission;
use lightcone_program::PYTHON;
use lightcone_scenario::{FORMAT, Labs};
use lightcone_script::experiment::detach_program;
use lightcone_script::is_script;
use lightcone_split::split_point;
use std::rc::Rc;

/// Opens a pasted guide, log, history, script or scenario. Other text was probably meant for
/// another page, so it causes no error.
#[split_point("tools")]
pub(crate) fn message_for_paste(labs: Labs, text: String) -> Option<Message> {
    let is_known = text.trim_start().starts_with(['{', '<'])
        || [looks_like_guide, is_scenario, is_history, is_log]
            .iter()
            .any(|detect| detect(&text))
        || is_script(labs, &text);
    if !is_known {
        return None;
    }
    let command = open_command_for_text(labs, "pasted.log".into(), text);
    Some(command.map_or_else(refusal, Message::Command))
}

/// The command that opens a text as a program, a guide, an answer, a history, a log, a script or a
/// scenario.
///
/// # Errors
/// If it is none of these, says what it seems to be.
fn open_command_for_text(labs: Labs, name: String, text: String) -> Result<Command, String> {
    if is_backup(&text) {
        return Ok(WorkCommand::RestoreBackup(text).into());
    }

    // An exported SVG stands for the scenario inside it.
    let is_markup = text.trim_start().starts_with('<');
    let text = if is_markup {
        extract_scenario(&text).unwrap_or(text)
    } else {
        text
    };

    if detach_program(&text).1.is_some() {
        return Ok(Command::OpenScript(text));
    }
    if has_extension(&name, PYTHON.extension) {
        return Ok(Command::Program(ProgramCommand::OpenFiles(vec![text])));
    }

    // Text that is clearly a guide or an answer is never tried as a script.
    let is_guide_or_answer = looks_like_guide(&text) || Submission::is_answer_file(&text);
    if !is_guide_or_answer && is_script_file(labs, &name, &text) {
        return Ok(Command::OpenScript(text));
    }

    // Any other Markdown file is a guide too, unless it has no front matter and contains a
    // scenario, for example in a fenced block.
    let has_front_matter = text.trim_start().starts_with("---");
    let is_markdown_guide =
        has_extension(&name, "md") && (has_front_matter || !text.contains(FORMAT));
    if is_guide_or_answer || is_markdown_guide {
        return Ok(Command::Guide(GuideCommand::Loaded {
            source: None,
            text,
            step: 0,
            restored: false,
        }));
    }

    Ok(match FileKind::detect(&text) {
        Some(FileKind::History) => Command::History(HistoryCommand::Open(name, text)),
        Some(FileKind::Scenario) => Command::OpenText(text),
        Some(FileKind::Svg) => {
            return Err(
                "This SVG contains no scenario; only those of a run without tests do.".into(),
            );
        }
        Some(kind) if kind != FileKind::Spans => return Err(to_sentence(&kind.explain())),
        _ if may_be_log(&text) || is_log(&text) => {
            Command::Log(log_viewer::LogCommand::Open(vec![(name, text)]))
        }
        _ => Command::OpenText(text),
    })
}

fn has_extension(name: &str, wanted: &str) -> bool {
    name.rsplit_once('.')
        .is_some_and(|(_, extension)| extension.eq_ignore_ascii_case(wanted))
}

fn refusal(sentence: String) -> Message {
    Message::error(format!("The file cannot be opened. {sentence}"))
}

/// Opens one file as whatever it contains, or several as a program with its tests or as one log.
fn open_text_files(platform: &Rc<dyn Platform>, files: Vec<FileId>) {
    let labs = platform.labs();
    read_and_open(platform, files, move |texts, _| {
        match <[_; 1]>::try_from(texts) {
            Ok([(name, text)]) => open_command_for_text(labs, name, text),
            Err(texts)
                if texts
                    .iter()
                    .all(|(name, _)| has_extension(name, PYTHON.extension)) =>
            {
                Ok(Command::Program(ProgramCommand::OpenFiles(
                    texts.into_iter().map(|(_, text)| text).collect(),
                )))
            }
            Err(texts) => Ok(Command::Log(log_viewer::LogCommand::Open(texts))),
        }
    });
}

/// Reads files and sends the command for their names and texts. `to_command` may add warnings.
fn read_and_open(
    platform: &Rc<dyn Platform>,
    files: Vec<FileId>,
    to_command: impl FnOnce(Vec<(String, String)>, &mut Vec<String>) -> Result<Command, String>
    + 'static,
) {
    let to_message = move |files| message_for_files(files, to_command);
    platform.read_texts(files, callback(platform, to_message));
}

/// The message that opens decoded files, with the decoder's notes as warnings, or that says why
/// they cannot be opened.
fn message_for_files(
    files: DecodedFiles,
    to_command: impl FnOnce(Vec<(String, String)>, &mut Vec<String>) -> Result<Command, String>,
) -> Message {
    let files = match files {
        Ok(files) => files,
        Err(error) => return refusal(format!("{error}.")),
    };

    let mut texts = Vec::new();
    let mut warnings = Vec::new();
    for (name, decoded) in files {
        warnings.extend(decoded.notes.iter().map(|note| format!("{name}: {note}.")));
        texts.push((name, decoded.text));
    }

    match to_command(texts, &mut warnings) {
        Ok(command) => Message::Command(Command::WithWarnings(Box::new(command), warnings)),
        Err(sentence) => refusal(sentence),
    }
}

/// Opens files. If the first one starts like a memory trace, they are the traces of one machine.
#[split_point("tools")]
pub fn open(page: &mut Page, files: Vec<FileId>) {
    let Some(&first) = files.first() else { return };
    let platform = Rc::clone(&page.platform);
    if maelstrom::open_if_test(&platform, &files) {
        return;
    }
    let on_done = move |head: Option<Vec<u8>>| {
        let is_trace = head.is_some_and(|head| {
            looks_like_trace(&head) && !is_script(platform.labs(), &String::from_utf8_lossy(&head))
        });
        if is_trace {
            platform.send(Message::Command(Command::MemoryTrace(
                memory_trace::MemoryTraceCommand::Open(files),
            )));
        } else {
            open_text_files(&platform, files);
        }
    };
    page.platform
        .read_chunk(first, 0.0, SNIFF_BYTES, Box::new(on_done));
}

#[cfg(test)]
mod tests {
    use super::*;
    use lightcone_labs::BUILT_IN;

    #[test]
    fn traces_open_as_logs_and_other_formats_are_named() {
        let open = |text: &str| open_command_for_text(BUILT_IN, "file.json".into(), text.into());
        for text in [
            r#"[{"traceId":"1","id":"2","localEndpoint":{"serviceName":"shop"}}]"#,
            r#"{"data":[{"spans":[{"traceID":"1","spanID":"2","operationName":"a"}]}]}"#,
            r#"{"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":"1","spanId":"2"}]}]}]}"#,
        ] {
            assert!(
                matches!(open(text), Ok(Command::Log(_))) && !looks_like_trace(text.as_bytes()),
                "{text}"
            );
        }
        assert!(matches!(
            open("0 :invoke :read nil\n0 :ok :read 1\n"),
            Ok(Command::History(_))
        ));
        assert!(
            open(r#"{"traceEvents":[]}"#).is_err_and(|sentence| sentence.contains("Chrome trace"))
        );
    }
}
