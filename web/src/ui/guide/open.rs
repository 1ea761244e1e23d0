//! Loads guides, assignments and answers, and hands them on as links and files.

use super::controller::{ensure_lab_open, enter_step, show_step_panels, with_player};
use super::programming::open_task_program;
use crate::model::command::Command;
use crate::model::guide::{
    GuideCommand, GuidePlayer, GuideResults, GuideSource, SharedGuidePlayer, require_same_origin,
};
use crate::model::share_link::{WRITTEN_CHARS_MAX, percent_encode, truncate_for_error};
use crate::platform;
use crate::ui::app::Msg;
use crate::ui::context::AppContext;
use lightcone_core::base::decode::decode;
use lightcone_core::base::format::{pluralize, shorten};
use lightcone_guides::submission::{AnswerFile, Solution, Submission};
use lightcone_guides::{Guide, GuideError, check_guide, link_packing};
use std::cell::RefCell;
use std::rc::Rc;

/// The storage key of the latest [`GuideSource::Stored`].
const CUSTOM_GUIDE_STORAGE_KEY: &str = "lightcone.custom-guide";
/// More errors than this would not fit a notice.
const ERRORS_MAX: usize = 4;
/// Errors stay while the author fixes them in another window.
const ERROR_NOTICE_MS: u32 = 600_000;

pub(super) fn store_results(player: &GuidePlayer) {
    let text = player.results.to_text();
    platform::write_local_storage(&GuideResults::storage_key(&player.source), &text);
    // Someone else's answer is not the user's work.
    if let Some(key) = GuideResults::storage_key_by_title(&player.guide)
        && (matches!(player.source, GuideSource::File(_))
            || player.source == GuideSource::from_text(&player.guide.handout))
    {
        platform::write_local_storage(&key, &text);
    }
}

/// Whose answer this is, and which tasks it does not solve.
fn grade_summary(guide: &Guide, answer: &AnswerFile, grades: &[Result<Solution, String>]) -> String {
    let solved = grades.iter().flatten().count();
    let failures = (1..).zip(grades).filter_map(|(n, grade)| Some(format!(" Task {n}: {}", grade.as_ref().err()?)));
    let (name, tasks) = (shorten(&answer.name, 100), pluralize(grades.len() as u64, "task", "tasks"));
    let programs = match answer.programs(guide).iter().flatten().count() {
        0 => String::new(),
        count => format!(", not counting {}", pluralize(count as u64, "untested program", "untested programs")),
    };
    let failures: String = failures.take(ERRORS_MAX).collect();
    format!("The answer from {name} solves {solved} of {tasks}{programs}.{failures}")
}

/// Gets a guide's text and opens it.
pub(super) fn load_guide(cx: &AppContext, source: GuideSource, step: usize, restored: bool) {
    let (link, from) = (cx.link.clone(), Some(source.clone()));
    let on_loaded = move |text: Result<String, String>| {
        link.send_message(match text {
            Ok(text) => Msg::Command(Command::Guide(GuideCommand::Loaded { source: from, text, step, restored })),
            Err(error) => Msg::Command(Command::Guide(GuideCommand::LoadFailed(error))),
        });
    };
    match &source {
        GuideSource::Builtin(name) => download_text(&format!("guides/{name}.txt"), on_loaded),
        GuideSource::File(path) => match require_same_origin(path) {
            Ok(path) => download_text(path, on_loaded),
            Err(error) => on_loaded(Err(error)),
        },
        GuideSource::Packed(packed) => {
            on_loaded(link_packing::unpack(packed).ok_or_else(|| "the link is damaged or incomplete".into()))
        }
        GuideSource::Stored(_) => {
            let text = platform::load_saved(CUSTOM_GUIDE_STORAGE_KEY)
                .into_iter()
                .find(|text| GuideSource::from_text(text) == source);
            on_loaded(
                text.ok_or_else(|| "it was too long for this link; use Copy link in the guide, or its file".into()),
            );
        }
    }
}

fn download_text(path: &str, on_loaded: impl FnOnce(Result<String, String>) + 'static) {
    let missing = format!("the file “{}” is missing, or you are offline", truncate_for_error(path));
    platform::fetch_files([path], |files| on_loaded(files.ok_or(missing).and_then(|[bytes]| Ok(decode(&bytes)?.text))));
}

/// Reads a guide, or an answer and the assignment in it.
fn parse_guide_or_answer(source: Option<&GuideSource>, text: &str) -> Result<(Guide, Option<AnswerFile>), String> {
    let answer = Submission::is_answer_file(text).then(|| AnswerFile::parse(text)).transpose();
    let answer = answer.map_err(|e| format!("The answer cannot be opened. {e}"))?;
    let markdown = answer.as_ref().map_or(text, |answer| &answer.handout);
    // The build has rehearsed the built-in guides.
    let guide =
        if matches!(source, Some(GuideSource::Builtin(_))) { Guide::parse(markdown) } else { check_guide(markdown) };
    // An author sees what students will, so that no link can give the solutions away.
    let guide = guide.and_then(|guide| if guide.is_assignment { Guide::parse(&guide.handout) } else { Ok(guide) });
    Ok((guide.map_err(|errors| format_errors(&errors))?, answer))
}

fn format_errors(errors: &[GuideError]) -> String {
    let mut lines = vec!["The guide cannot be opened.".to_string()];
    let line = |e: &GuideError| format!("Line {}: {}.", e.line, shorten(e.message.trim_end_matches('.'), 300));
    lines.extend(errors.iter().take(ERRORS_MAX).map(line));
    if errors.len() > ERRORS_MAX {
        lines.push(format!("There are {} errors in all.", errors.len()));
    }
    lines.join("\n")
}

fn load_python_then_retry(cx: &mut AppContext, command: GuideCommand) {
    let link = cx.link.clone();
    platform::load_python(move |succeeded| {
        let failure = || GuideCommand::LoadFailed("the Python interpreter could not be downloaded".into());
        link.send_message(Msg::Command(Command::Guide(if succeeded { command } else { failure() })));
    });
}

/// Opens a text. One with errors leaves the page as it is.
pub(super) fn open_guide_text(
    cx: &mut AppContext,
    source: Option<GuideSource>,
    text: &str,
    step: usize,
    restored: bool,
) -> Result<(), String> {
    // Parsing would block the page until the interpreter has arrived.
    if text.contains("```program") && !platform::is_python_loaded() {
        load_python_then_retry(cx, GuideCommand::Loaded { source, text: text.into(), step, restored });
        return Ok(());
    }
    cx.guide.is_loading = false;
    let (guide, answer) = match parse_guide_or_answer(source.as_ref(), text) {
        Ok(parsed) => parsed,
        Err(errors) => {
            cx.notices.error(errors);
            cx.notices.expire_in(ERROR_NOTICE_MS);
            return Ok(());
        }
    };
    let public_text = if answer.is_some() { text } else { &guide.handout };
    let source =
        source.filter(|s| !matches!(s, GuideSource::Packed(_))).unwrap_or_else(|| GuideSource::from_text(public_text));
    let may_store = !cx.mode.is_embedded();
    if may_store && matches!(source, GuideSource::Stored(_)) {
        platform::save(CUSTOM_GUIDE_STORAGE_KEY, public_text);
    }
    let stored = platform::read_local_storage(&GuideResults::storage_key(&source));
    let earlier =
        || platform::read_local_storage(&GuideResults::storage_key_by_title(&guide)?).filter(|_| answer.is_none());
    let mut results = GuideResults::parse(&guide, &stored.clone().or_else(earlier).unwrap_or_default());
    // An answer opens as it was handed in. Only a reload keeps the changes made since.
    let answer =
        answer.filter(|_| !restored || stored.is_none()).map(|answer| (answer.verify_without_programs(&guide), answer));
    let summary =
        answer.as_ref().filter(|_| !restored).map(|(verdicts, answer)| grade_summary(&guide, answer, verdicts));
    if let Some((verdicts, answer)) = answer {
        results.adopt_submission(&guide, &answer, &verdicts);
    }
    let mut player = GuidePlayer::new(source, guide, results);
    ensure_lab_open(cx, player.lab_at_step(step))?;
    if restored {
        cx.store.change(|s| player.resume_at_step(s, step))?;
    }
    cx.guide.saved_results = may_store.then(|| player.results.clone());
    cx.guide.player = Some(SharedGuidePlayer(Rc::new(RefCell::new(player))));
    show_step_panels(cx);
    if restored {
        open_task_program(cx);
    } else {
        enter_step(cx, step)?;
    }
    if let Some(summary) = summary {
        cx.notices.info(summary);
    }
    Ok(())
}

pub(super) fn copy_guide_link(cx: &mut AppContext) {
    let link = with_player(cx, |player, _| match &player.source {
        GuideSource::File(path) => Ok(format!("{}#guide={}", platform::base_url(), percent_encode(path))),
        _ if let Some(leak) = &player.guide.leak => Err(format!("line {}: {}", leak.line, leak.message)),
        _ => link_packing::link_with_content(&platform::base_url(), &player.guide.handout),
    });
    copy_or_save_link(cx, link);
}

pub(super) fn copy_answer_link(cx: &mut AppContext) {
    copy_or_save_link(
        cx,
        name_and_answer(cx).map(|(_, json)| link_packing::link_with_content(&platform::base_url(), &json)),
    );
}

pub(super) fn save_answer(cx: &AppContext) {
    if let Some((name, json)) = name_and_answer(cx) {
        let name = name.trim().replace(|c: char| !c.is_alphanumeric(), "-");
        platform::download_text(&json, &format!("{name}.answer.json"), "application/json");
    }
}

/// The student's name and the text of the answer file.
fn name_and_answer(cx: &AppContext) -> Option<(String, String)> {
    with_player(cx, |player, _| {
        Some((player.results.submission.as_ref()?.name.clone(), player.results.answer_json()?))
    })?
}

/// Copies a link, or saves it as a file if the browser denies access to the clipboard.
fn copy_or_save_link(cx: &mut AppContext, link: Option<Result<String, String>>) {
    let (scope, link) = match link {
        Some(Ok(link)) => (cx.link.clone(), link),
        Some(Err(error)) => return cx.notices.error(format!("Nothing was copied: {error}.")),
        None => return,
    };
    platform::copy_to_clipboard(&link.clone(), move |succeeded| {
        let text = if !succeeded {
            platform::download_text(&link, "link.txt", "text/plain");
            "The clipboard is not available, so the link was saved as link.txt."
        } else if link.len() > WRITTEN_CHARS_MAX {
            "Copied the link. It is so long that some programs may cut it off, so a file is safer."
        } else {
            "Copied the link to the clipboard."
        };
        scope.send_message(Msg::Notice { text: text.into(), is_error: false });
    });
}
