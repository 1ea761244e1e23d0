//! Loads guides, assignments and answers, and hands them on as links and files.

use super::programming::open_task_program;
use super::saving::{AnswersKey, SavedResults, has_title_of};
use super::{ensure_lab_open, enter_step, show_step_panels, with_player};
use crate::features::guide::{
    GuideCommand, GuidePlayer, GuideResults, GuideSource, SharedGuidePlayer, require_same_origin,
};
use crate::page::command::Command;
use crate::page::{Message, Page};
use crate::persistence::share_link::{WRITTEN_CHARS_MAX, percent_encode, truncate_for_error};
use crate::persistence::work::{Item, Kind};
use lightcone_base::decode::decode;
use lightcone_base::format::{pluralize, shorten};
use lightcone_guides::submission::{AnswerFile, Solution, Submission};
use lightcone_guides::{Guide, GuideError, check_guide, link_packing};
use lightcone_scenario::Labs;
use std::cell::RefCell;
use std::rc::Rc;

/// More errors than this would not fit a notice.
const ERRORS_MAX: usize = 4;
/// Errors stay while the author fixes them in another window.
const ERROR_NOTICE_MS: u32 = 600_000;

/// Opens the guide of saved answers, at its first step that is not done.
pub(crate) fn open_saved(page: &mut Page, answers: &Item) {
    // Some releases stored only a hash of the link.
    let source = GuideSource::parse(&answers.guide);
    let source = source.map_or_else(|| own_assignment(page, answers), |(source, _)| source);
    open_answers(page, answers, &source);
}

/// The copy of the assignment that answers contain.
fn own_assignment(page: &Page, answers: &Item) -> GuideSource {
    source_for_text(page, &answers.assignment().unwrap_or_default(), false)
}

/// Stores the text if it is too long for the address, or must not be seen there.
fn source_for_text(page: &Page, text: &str, is_private: bool) -> GuideSource {
    let source = if is_private {
        GuideSource::stored(text)
    } else {
        GuideSource::from_text(text)
    };
    if matches!(source, GuideSource::Stored(_)) {
        page.work.put(Item::new(Kind::Guide, "", text), Vec::new());
    }
    source
}

fn open_answers(page: &mut Page, answers: &Item, source: &GuideSource) {
    let (_, step) = GuideResults::parse_progress(&answers.body());
    page.guide.chosen_answers = Some(answers.version);
    let value = percent_encode(&format!("{source}.{}", step + 1));
    page.platform
        .navigate_to_fragment(&format!("guide={value}"));
}

/// Whose answer this is, and which tasks it does not solve.
fn grade_summary(
    guide: &Guide,
    answer: &AnswerFile,
    grades: &[Result<Solution, String>],
) -> String {
    let solved = grades.iter().flatten().count();
    let failures = (1..)
        .zip(grades)
        .filter_map(|(n, grade)| Some(format!(" Task {n}: {}", grade.as_ref().err()?)));
    let name = shorten(&answer.name, 100);
    let tasks = pluralize(grades.len() as u64, "task", "tasks");
    let programs = match answer.programs(guide).iter().flatten().count() {
        0 => String::new(),
        count => format!(
            ", not counting {}",
            pluralize(count as u64, "untested program", "untested programs")
        ),
    };
    let failures: String = failures.take(ERRORS_MAX).collect();
    format!("The answer from {name} solves {solved} of {tasks}{programs}.{failures}")
}

/// Gets a guide's text and opens it.
pub(super) fn load_guide(page: &Page, source: GuideSource, step: usize, restored: bool) {
    let platform = Rc::clone(&page.platform);
    let from = Some(source.clone());
    let on_loaded = move |text: Result<String, String>| {
        platform.send(match text {
            Ok(text) => Message::Command(Command::Guide(GuideCommand::Loaded {
                source: from,
                text,
                step,
                restored,
            })),
            Err(error) => Message::Command(Command::Guide(GuideCommand::LoadFailed(error))),
        });
    };
    match &source {
        GuideSource::Builtin(name) => fetch_text(page, &format!("guides/{name}.txt"), on_loaded),
        GuideSource::File(path) => match require_same_origin(path) {
            Ok(path) => fetch_text(page, path, on_loaded),
            Err(error) => on_loaded(Err(error)),
        },
        GuideSource::Packed(packed) => on_loaded(
            link_packing::unpack(packed).ok_or_else(|| "the link is damaged or incomplete".into()),
        ),
        GuideSource::Stored(_) => {
            let text = page
                .work
                .items(Some(Kind::Guide))
                .iter()
                .map(Item::body)
                .find(|text| GuideSource::stored(text) == source);
            on_loaded(text.ok_or_else(|| {
                "it is not stored in this browser; use Copy link in the guide, or its file".into()
            }));
        }
    }
}

/// Jekyll removes front matter, and also renames such a .md file to .html.
const JEKYLL_HINT: &str =
    "If the site uses Jekyll, as GitHub Pages does, add a blank line at the top of the file";

fn fetch_text(page: &Page, path: &str, on_loaded: impl FnOnce(Result<String, String>) + 'static) {
    let mut missing = format!(
        "the file “{}” is missing, or you are offline",
        truncate_for_error(path)
    );
    if path.ends_with(".md") {
        missing += &format!(". {JEKYLL_HINT}");
    }
    let on_done = move |bytes: Option<Vec<u8>>| {
        on_loaded(
            bytes
                .ok_or(missing)
                .and_then(|bytes| Ok(decode(&bytes)?.text)),
        )
    };
    page.platform.fetch(path, Box::new(on_done));
}

/// Reads a guide, or an answer and the assignment in it.
fn parse_guide_or_answer(
    labs: Labs,
    source: Option<&GuideSource>,
    text: &str,
) -> Result<(Guide, Option<AnswerFile>), String> {
    let answer = Submission::is_answer_file(text)
        .then(|| AnswerFile::parse(text))
        .transpose();
    let answer = answer.map_err(|e| format!("The answer cannot be opened. {e}"))?;
    let markdown = answer.as_ref().map_or(text, |answer| &answer.handout);
    // The build has rehearsed the built-in guides.
    let guide = if matches!(source, Some(GuideSource::Builtin(_))) {
        Guide::parse(labs, markdown)
    } else {
        check_guide(labs, markdown)
    };
    // An author sees what students will, so that no link can give the solutions away.
    let guide = guide.and_then(|guide| {
        if guide.is_assignment {
            students_copy(labs, &guide)
        } else {
            Ok(guide)
        }
    });
    let may_be_converted =
        matches!(source, Some(GuideSource::File(_))) && !markdown.trim_start().starts_with("---");
    match guide.map_err(|errors| format_errors(&errors)) {
        Err(errors) if may_be_converted => Err(format!("{errors}\n{JEKYLL_HINT}.")),
        guide => Ok((guide?, answer)),
    }
}

fn students_copy(labs: Labs, checked: &Guide) -> Result<Guide, Vec<GuideError>> {
    let copy = Guide::parse(labs, &checked.handout)?;
    // The check may have chosen an earlier edition of a gallery program.
    let has_same_starts = copy
        .steps
        .iter()
        .zip(&checked.steps)
        .all(|(a, b)| a.start == b.start);
    if has_same_starts {
        Ok(copy)
    } else {
        check_guide(labs, &checked.handout)
    }
}

fn format_errors(errors: &[GuideError]) -> String {
    let mut lines = vec!["The guide cannot be opened.".to_string()];
    let line = |e: &GuideError| {
        format!(
            "Line {}: {}.",
            e.line,
            shorten(e.message.trim_end_matches('.'), 300)
        )
    };
    lines.extend(errors.iter().take(ERRORS_MAX).map(line));
    if errors.len() > ERRORS_MAX {
        lines.push(format!("There are {} errors in all.", errors.len()));
    }
    lines.join("\n")
}

/// Opens a text. One with errors leaves the page as it is.
pub(super) fn open_guide_text(
    page: &mut Page,
    source: Option<GuideSource>,
    text: &str,
    step: usize,
    restored: bool,
) -> Result<(), String> {
    let (guide, answer) = match parse_guide_or_answer(page.labs(), source.as_ref(), text) {
        Ok(parsed) => parsed,
        Err(errors) => {
            super::report_load_failure(page, errors);
            page.notices.expire_in(ERROR_NOTICE_MS);
            return Ok(());
        }
    };
    page.guide.is_loading = false;
    let text = if answer.is_some() { text } else { &guide.text };
    let is_private = match &answer {
        Some(answer) => source.is_none() && answer.programs(&guide).iter().any(Option::is_some),
        None => guide.text != guide.handout || guide.leak.is_some(),
    };
    let source = source
        .filter(|s| !matches!(s, GuideSource::Packed(_)))
        .unwrap_or_else(|| source_for_text(page, text, is_private));

    let chosen = page.guide.chosen_answers.take();
    let chosen_item = chosen.and_then(|version| page.work.get(version));
    if let Some(item) = &chosen_item
        && matches!(source, GuideSource::File(_))
        && item.assignment().is_some()
        && !has_title_of(item, &guide)
    {
        // The file now has another assignment.
        open_answers(page, item, &own_assignment(page, item));
        return Ok(());
    }

    // An answer opens as it was handed in. Only a reload or the start screen continues with the
    // changes made since.
    let key = AnswersKey::new(&source, &guide, text, &page.platform.base_url());
    let mut changes = chosen_item.clone();
    if changes.is_none() && restored {
        changes = page
            .work
            .revisions(Kind::Answers, key.id)
            .into_iter()
            .next();
    }
    let mut summary = None;
    let saved = match (answer, changes) {
        (None, _) => SavedResults::load(&page.work, key, &source, &guide, chosen_item),
        (Some(_), Some(item)) => SavedResults::of_answer_file(
            key,
            GuideResults::parse(&guide, &item.body()),
            Some(item.version),
        ),
        (Some(answer), None) => {
            let verdicts = answer.verify_without_programs(&guide);
            if !restored {
                summary = Some(grade_summary(&guide, &answer, &verdicts));
            }
            let mut results = GuideResults::parse(&guide, "");
            results.adopt_submission(&guide, &answer, &verdicts);
            SavedResults::of_answer_file(key, results, None)
        }
    };

    let mut player = GuidePlayer::new(source, guide, saved.results.clone());
    ensure_lab_open(page, player.lab_at_step(step))?;
    if restored {
        page.store.change(|s| player.resume_at_step(s, step))?;
    }
    page.guide.saved = Some(saved);
    page.guide.player = Some(SharedGuidePlayer(Rc::new(RefCell::new(player))));
    super::save_results(page);
    show_step_panels(page);
    if restored {
        open_task_program(page);
    } else {
        enter_step(page, step)?;
    }
    if let Some(summary) = summary {
        page.notices.info(summary);
    }
    Ok(())
}

pub(super) fn copy_guide_link(page: &mut Page) {
    let link = with_player(page, |player, _| match &player.source {
        GuideSource::File(path) => Ok(format!(
            "{}#guide={}",
            page.platform.base_url(),
            percent_encode(path)
        )),
        _ => match &player.guide.leak {
            Some(leak) => Err(format!("line {}: {}", leak.line, leak.message)),
            None => {
                link_packing::link_with_content(&page.platform.base_url(), &player.guide.handout)
            }
        },
    });
    copy_link(page, link);
}

pub(super) fn copy_answer_link(page: &mut Page) {
    copy_link(
        page,
        name_and_answer(page)
            .map(|(_, json)| link_packing::link_with_content(&page.platform.base_url(), &json)),
    );
}

pub(super) fn save_answer(page: &Page) {
    if let Some((name, json)) = name_and_answer(page) {
        let name = name.trim().replace(|c: char| !c.is_alphanumeric(), "-");
        page.platform
            .download_text(&json, &format!("{name}.answer.json"), "application/json");
    }
}

/// The student's name and the text of the answer file.
fn name_and_answer(page: &Page) -> Option<(String, String)> {
    with_player(page, |player, _| {
        Some((
            player.results.submission.as_ref()?.name.clone(),
            player.results.answer_json()?,
        ))
    })?
}

fn copy_link(page: &mut Page, link: Option<Result<String, String>>) {
    let warning =
        "Copied the link. It is so long that some programs may cut it off, so a file is safer.";
    match link {
        Some(Ok(link)) if link.len() > WRITTEN_CHARS_MAX => {
            page.copy_with_notice(&link, Message::info(warning))
        }
        Some(Ok(link)) => page.copy_text("link", &link),
        Some(Err(error)) => page.notices.error(format!("Nothing was copied: {error}.")),
        None => {}
    }
}
