//! The experiment screen: edits the script, collects a worker's results, and opens single runs.
//!
//! An experiment's *text* is its script. If the script measures a user's program, the open run is
//! *attached* to it, because the run holds that program. The *source* is the text together with the
//! attached run.

use crate::features::log_viewer::to_sentence;
use crate::features::{documents, export, script};
use crate::page::jobs::{ExperimentJob, Job, WorkerMessage};
use crate::page::platform::{Guard, Worker};
use crate::page::{Message, NO_WORKERS_MESSAGE, Page, WorkerRole, linked_version};
use crate::persistence::migrations;
use crate::persistence::share_link::{self, Link, LinkTarget};
use crate::persistence::work::{Item, Kind, SCRIPT_EDITION, Version};
use crate::session::{Session, completed_run, fingerprint};
use lightcone_base::format::file_stem_of;
use lightcone_export::ExportFormat;
use lightcone_scenario::Scenario;
use lightcone_scenario::{Audience, Shared};
use lightcone_script::experiment::{
    Edit, Experiment, Results, attach_program, detach_program, examples, from_run, futility,
    is_experiment,
};
use lightcone_script::{ScriptError, compile, is_program_file, lab_id};
use lightcone_split::split_point;
use std::rc::Rc;

const LINK_FIELD: &str = "experiment";
/// Typing must pause this long before a worker starts.
const DEBOUNCE_MS: u32 = 400;

#[derive(Clone, Debug, PartialEq)]
pub enum ExperimentCommand {
    /// Shows a script. Without one, it returns to the last experiment, or starts from the open run if that has
    /// changed since.
    Open(Option<String>),
    OpenSaved(Box<Item>),
    Close,
    /// The whole text after a keystroke.
    Type(String),
    Edit(Edit),
    /// Computes the missing runs.
    Start,
    Stop,
    OpenRun(usize),
    SaveChart(ExportFormat),
    SaveRuns,
    AddToReport,
}

#[derive(Default)]
pub struct ExperimentScreen {
    pub is_open: bool,
    pub text: String,
    /// False if `text` comes from a menu. The menus edit the last text without an error, so they
    /// are disabled while a typed text has one. Otherwise they would replace what the user typed.
    pub is_typed: bool,
    pub error: Option<ScriptError>,
    /// The experiment of the last text without an error, and its results so far.
    pub current: Option<(Experiment, Rc<Results>)>,
    /// Why the current experiment would measure nothing. It then starts only on request.
    pub futility: Option<String>,
    pub examples: Vec<String>,
    /// The user's own experiments, newest first.
    pub saved: Vec<Item>,
    /// The revision that the text is saved as.
    pub(crate) version: Option<Version>,
    /// The fingerprint of the run from which the user would come back to this experiment.
    left_for: Option<u64>,
    worker: Option<Box<dyn Worker>>,
    start_timer: Option<Guard>,
}

impl ExperimentScreen {
    pub fn is_running(&self) -> bool {
        self.worker.is_some() || self.start_timer.is_some()
    }

    fn stop(&mut self) {
        self.worker = None;
        self.start_timer = None;
    }

    /// Closes the screen. The results stay, for a user who comes back from one of the runs.
    pub(crate) fn close(&mut self) {
        self.is_open = false;
        self.stop();
    }
}

#[split_point("tools")]
pub(crate) fn handle(page: &mut Page, command: ExperimentCommand) {
    match (command, page.experiment.current.clone()) {
        (ExperimentCommand::Open(text), current) => {
            let is_resumed = text.is_none()
                && current.is_some()
                && page.experiment.left_for == Some(open_fingerprint(page));
            let version = page.experiment.version;
            let text = match text {
                Some(text) => text,
                None if is_resumed => page.experiment.text.clone(),
                None if script::refuse_if_faulty(page) => return,
                None => {
                    let s = page.store.read();
                    from_run(page.labs(), &completed_run(s.run()), &s.script_text())
                }
            };
            page.add_history_entry();
            show(page, text);
            // `show` finds an item by its text, but a resumed experiment stays the item it was.
            if is_resumed && version.is_some() {
                page.experiment.version = version;
            }
            page.write_url_and_save();
        }
        (ExperimentCommand::OpenSaved(item), _) => {
            page.add_history_entry();
            show_item(page, &item);
            page.write_url_and_save();
        }
        (ExperimentCommand::Close, _) => {
            page.add_history_entry();
            page.experiment.close();
            page.write_url_and_save();
        }
        (ExperimentCommand::Type(text), _) => edit(page, text),
        (ExperimentCommand::Start, _) => start(page),
        (ExperimentCommand::Stop, _) => page.experiment.stop(),
        // The remaining commands need an experiment.
        (_, None) => {}
        (ExperimentCommand::Edit(change), Some((experiment, _))) => {
            edit(page, experiment.edited(&change));
            page.experiment.is_typed = false;
        }
        (ExperimentCommand::OpenRun(number), Some((experiment, _))) => {
            open_run(page, &experiment, number)
        }
        (ExperimentCommand::SaveChart(format), Some((_, results))) => {
            let source = match attached_run(page, &results.text) {
                Some(run) if !run.has_own_program() => attach_program(&results.text, &run),
                _ => results.text.clone(),
            };
            export::save_chart(page, &results, format, Shared::script(&source))
        }
        (ExperimentCommand::SaveRuns, Some((experiment, results))) => page.platform.download_text(
            &experiment.run_table(&results).csv(),
            &format!("{}.csv", file_stem_of(&results.title)),
            "text/csv",
        ),
        (ExperimentCommand::AddToReport, Some((_, results))) => {
            let fragment = link_fragment(page, Audience::Onlooker);
            documents::report::add_experiment(page, Rc::unwrap_or_clone(results), fragment)
        }
    }
}

fn open_fingerprint(page: &Page) -> u64 {
    fingerprint(&page.store.read().document.scenario())
}

#[split_point("tools")]
fn show_item(page: &mut Page, item: &Item) {
    show(page, migrations::saved_experiment(page.labs(), item));
    page.experiment.version = Some(item.version);
}

#[split_point("tools")]
fn show(page: &mut Page, source: String) {
    page.notices.dismiss();
    let (text, program) = detach_program(&source);
    match program.map(|json| page.labs().parse(json)) {
        Some(Ok(scenario)) if scenario.lab != page.store.read().lab() => {
            page.switch_to(Session::new(page.labs(), scenario));
        }
        Some(Err(error)) => {
            return page.notices.error(format!(
                "The experiment's program cannot be opened. {error}"
            ));
        }
        _ => {}
    }
    let text = text.to_string();
    // Opening the same text twice makes one item.
    let same = page.work.find_text(Kind::Experiment, &source);
    page.experiment.version = same.map(|item| item.version);
    page.store.view(|s| s.player_mut().playback.pause());
    page.experiment.is_open = true;
    page.experiment.left_for = Some(open_fingerprint(page));
    page.on_start_screen = false;
    page.experiment.saved = page.work.items(Some(Kind::Experiment));
    // Discard the results of any other text.
    page.experiment
        .current
        .take_if(|(_, results)| results.text != text);
    set_text(page, text);
    if page.experiment.futility.is_none() {
        start(page);
    }
    if page.store.read().document.program().is_none() {
        warn_about_missing_program(page);
    }
}

#[split_point("tools")]
pub(crate) fn open_file(page: &mut Page, source: &str) {
    handle(page, ExperimentCommand::Open(Some(source.into())));
    if detach_program(source).1.is_none() {
        warn_about_missing_program(page);
    }
}

/// Warns if the text asks for a program that it does not contain. It then measures whichever
/// program is open, or else the first example.
#[split_point("tools")]
fn warn_about_missing_program(page: &mut Page) {
    let open = page.store.read().lab();
    let current = page.experiment.current.as_ref();
    let spec = current
        .map_or(open, |(experiment, _)| experiment.base().lab)
        .spec();
    if spec.program.is_some()
        && lab_id(&page.experiment.text).is_some_and(|id| id == spec.id || is_program_file(id))
    {
        let title = spec.title;
        page.notices.error(format!(
            "This experiment does not contain its program, so it measures “{title}”. To measure \
             another, open that first."
        ));
        page.notices.keep_until_dismissed();
    }
}

/// The open run, if the text is about its program.
fn attached_run(page: &Page, text: &str) -> Option<Scenario> {
    let session = page.store.read();
    let is_attached = session.document.program().is_some()
        && lab_id(text).is_some_and(|id| id == session.lab().spec().id || is_program_file(id));
    is_attached.then(|| session.document.scenario())
}

/// All that is needed to open the experiment again.
fn source(page: &Page) -> String {
    let text = &page.experiment.text;
    match attached_run(page, text) {
        Some(run) => attach_program(text, &run),
        None => text.clone(),
    }
}

fn edit(page: &mut Page, text: String) {
    set_text(page, text);
    let screen = &page.experiment;
    let title = screen
        .current
        .as_ref()
        .map_or("Untitled", |(_, results)| &results.title);
    let item = Item::new(Kind::Experiment, title, &source(page));
    page.experiment.version = Some(page.work.save(item, screen.version));
    if page.experiment.futility.is_none() {
        let start = Message::Command(ExperimentCommand::Start.into());
        page.experiment.start_timer = Some(page.platform.set_timeout(DEBOUNCE_MS, start));
    }
}

fn set_text(page: &mut Page, text: String) {
    let labs = page.labs();
    let open = page.store.read().document.scenario();
    let screen = &mut page.experiment;
    let parsed = Experiment::parse(labs, &text, Some(&open));
    screen.stop();
    screen.error = parsed.as_ref().err().cloned();
    if let Ok(experiment) = parsed {
        // Discard the results if the text or the lab has changed. With `lab program`, the same text
        // may be about another program.
        screen.current.take_if(|(old, results)| {
            results.text != text || old.base().lab != experiment.base().lab
        });
        screen.futility = futility(&experiment).map(|clause| to_sentence(&clause));
        let results = Rc::new(experiment.empty_results());
        screen.current.get_or_insert((experiment, results));
    }
    let base = screen
        .current
        .as_ref()
        .map(|(experiment, _)| experiment.base());
    screen.examples = examples(labs, base.unwrap_or(&open));
    screen.text = text;
    screen.is_typed = true;
}

fn start(page: &mut Page) {
    page.experiment.stop();
    let Some((experiment, results)) = &page.experiment.current else {
        return;
    };
    if page.experiment.error.is_some() || results.outcomes.len() == results.run_count {
        return;
    }
    let job = Job::Experiment(ExperimentJob {
        text: results.text.clone(),
        base: experiment.base().to_json_line(),
        first_run: results.outcomes.len(),
    });
    page.experiment.worker = WorkerRole::Experiment.spawn(page, &job);
    if page.experiment.worker.is_none() {
        page.notices.error(NO_WORKERS_MESSAGE.into());
    }
}

/// Returns whether the screen must render now.
pub(crate) fn on_worker_message(page: &mut Page, message: WorkerMessage) -> bool {
    let screen = &mut page.experiment;
    match (message, &mut screen.current) {
        (WorkerMessage::Measured(number, outcome), Some((_, results))) => {
            if screen.worker.is_some() && number == results.outcomes.len() {
                Rc::make_mut(results).outcomes.push(outcome);
            }
            return page.throttle.try_render_panels();
        }
        (WorkerMessage::Error(error), _) => page.notices.error(to_sentence(&error)),
        _ => {}
    }
    screen.worker = None;
    true
}

fn open_run(page: &mut Page, experiment: &Experiment, number: usize) {
    let text = experiment.complete_script_of(number);
    match compile(page.labs(), &text, Some(experiment.base())) {
        Ok(compiled) => page.open_new_run(compiled.scenario),
        Err(_) => {
            let mut scenario = experiment.base().clone();
            scenario.set_faulty_script(Some(text));
            page.open_new_run(scenario);
        }
    }
    page.experiment.left_for = Some(open_fingerprint(page));
    page.notices
        .info("This is one run of the experiment.".into());
    page.notices.add_button((
        "Back to the experiment",
        ExperimentCommand::Open(None).into(),
    ));
}

/// A text without `vary` or `measure` would open as a run, so it gets the field for experiments.
fn script_fragment(page: &Page) -> String {
    let text = &page.experiment.text;
    let encoded = share_link::percent_encode(text);
    if is_experiment(text) {
        return format!("script={encoded}&edition={SCRIPT_EDITION}");
    }
    let lab = page.labs().native[0].summary().id;
    format!("lab={lab}&{LINK_FIELD}={encoded}")
}

/// A script's link. A user's own program has to travel with it, in the link of its run.
fn link_fragment(page: &Page, audience: Audience) -> Option<String> {
    let text = &page.experiment.text;
    let Some(run) = attached_run(page, text) else {
        return Some(script_fragment(page));
    };
    Some(share_link::write_fragment(
        run.lab.spec().id,
        &Shared::new(&run, audience)?,
        &[(LINK_FIELD, text.clone())],
    ))
}

/// The fragment for the address bar.
#[split_point("tools")]
pub(crate) fn address(page: &Page) -> String {
    let fragment = link_fragment(page, page.address_audience());
    let fragment = fragment.unwrap_or_else(|| script_fragment(page));
    match page.experiment.version {
        Some(version) => format!("{fragment}&work={version}"),
        None => fragment,
    }
}

#[split_point("tools")]
pub(crate) fn copy_link(page: &Page) {
    let fragment = link_fragment(page, Audience::Reader).unwrap_or_default();
    let link = format!("{}#{fragment}", page.platform.base_url());
    if attached_run(page, &page.experiment.text).is_some() {
        page.copy_run("link", &link);
    } else {
        page.copy_text("link", &link);
    }
}

pub(crate) fn linked_text(link: &Link) -> Option<String> {
    match &link.target {
        LinkTarget::Script(text) => is_experiment(text).then(|| text.clone()),
        _ => link.value(LINK_FIELD),
    }
}

/// Shows what another tab has made of the open experiment.
pub(crate) fn follow_item(page: &mut Page) {
    if page.experiment.is_open
        && let Some(item) = page
            .experiment
            .version
            .and_then(|seen| page.work.successor(seen))
    {
        show_item(page, &item);
    }
}

/// Opens the experiment in the address, if it has one. A saved item replaces the address's text.
pub(crate) fn open_linked(page: &mut Page) {
    let link = Link::parse(page.labs(), &page.platform.url_fragment());
    let Some(text) = linked_text(&link) else {
        return;
    };
    let version = linked_version(&*page.platform);
    if let Some(item) = version.and_then(|version| page.work.current(Kind::Experiment, version.id))
    {
        return show_item(page, &item);
    }
    let LinkTarget::Script(_) = link.target else {
        return show(page, text);
    };
    let edition = link.value("edition");
    show(
        page,
        migrations::linked_experiment(page.labs(), text, edition.as_deref()),
    );
    warn_about_missing_program(page);
}
