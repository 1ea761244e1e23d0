//! Keeps the URL, the browser's history and the stored run in step with the session.
//!
//! The *fragment*, or hash, is the part of the address after `#`. A *stand-in* is the run that is
//! shown when a link fails. A *placeholder* is any run that the user has not asked for: a stand-in,
//! or the run behind the start screen or behind a guide or program that is still loading.

use super::addresses::{Address, current_session, resolve_address, stored_run_fragment};
use super::history::LeftEntries;
use super::notices::SAVE_FILE_BUTTON;
use super::parts::Part;
use super::platform::{Callback, Guard, HistoryEntryId, Platform};
use super::saving::mark_as_viewed;
use super::{Message, Page, PageMode};
use crate::features::embed::embedded_parts;
use crate::features::log_viewer::to_sentence;
use crate::features::{documents, experiment, export, guide, program, start};
use crate::persistence::migrations;
use crate::persistence::share_link::{self, Link, LinkTarget, join_sentences};
use crate::persistence::work::{RUN_SAVE_DELAY_MS_MAX, WorkStore};
use crate::session::{ScenarioCacheKey, Session, default_scenario, landing_session};
use lightcone_program::Edition;
use lightcone_scenario::{Audience, Labs, Scenario, Shared};
use lightcone_script as script;
use lightcone_spec::BuiltinScenario;
use std::cell::RefCell;

/// Debounce time for writing the URL.
const URL_DEBOUNCE_MS: u32 = 350;

/// The URL and history entries as the page last saw them.
pub(crate) struct UrlState {
    /// The fragment that the page last opened or wrote. Clearing it makes the address count as new.
    hash: RefCell<String>,
    /// The entry of the browser's history that the open run belongs to.
    entry: HistoryEntryId,
    left_entries: LeftEntries,
    /// The timer for the next write of the URL.
    write_timer: Option<Guard>,
    /// Like `write_timer`, but later changes do not postpone it.
    deadline_timer: Option<Guard>,
    /// Whether the user has been told that a save has failed.
    pub(super) has_storage_warning: bool,
    /// Whether the user has closed that warning.
    pub(super) is_warning_dismissed: bool,
    /// Whether the tab may be about to close. Changes are then saved at once, because a timer may
    /// never fire, and the code editor sends its last edit only at that point.
    pub(super) is_leaving: bool,
    /// The address asks for a program that has not loaded yet. It and the stored run are kept for
    /// another attempt.
    pub awaits_program: bool,
    /// The run that is shown because the link has failed. The address stays as it is, since the
    /// link may work later, or in a newer version.
    stand_in: Option<ScenarioCacheKey>,
}

impl UrlState {
    pub(crate) fn new(platform: &dyn Platform) -> UrlState {
        let hash = RefCell::new(platform.url_fragment());
        let entry = platform.ensure_history_entry_id();
        UrlState {
            hash,
            entry,
            left_entries: LeftEntries::default(),
            write_timer: None,
            deadline_timer: None,
            has_storage_warning: false,
            is_warning_dismissed: false,
            is_leaving: false,
            awaits_program: false,
            stand_in: None,
        }
    }

    /// Rereads the fragment, because the browser may escape it differently.
    fn reread_hash(&self, platform: &dyn Platform) {
        *self.hash.borrow_mut() = platform.url_fragment();
    }

    /// Whether the browser has moved to another address or entry that the page has not opened yet.
    fn is_outdated(&self, platform: &dyn Platform) -> bool {
        platform.url_fragment() != *self.hash.borrow()
            || platform
                .history_entry_id()
                .is_some_and(|id| id != self.entry)
    }
}

impl Page {
    /// Opens a run in a new entry of the browser's history. The entry is added at once: Back may be
    /// the very next thing.
    pub(crate) fn open_in_new_history_entry(&mut self, session: Session) {
        self.add_history_entry();
        self.switch_to(session);
        self.store.change(Session::restart_talk);
        self.write_url_and_save();
    }

    /// Lets Back return to what is shown now.
    pub(crate) fn add_history_entry(&mut self) {
        self.write_url_and_save();
        self.platform.push_history_entry();
        self.leave_history_entry();
    }

    /// Goes to the start screen. Back returns from it.
    pub(crate) fn show_start_screen(&mut self) {
        self.write_url_and_save();
        self.platform.navigate_to_fragment("");
    }

    /// Keeps the open run for Back and Forward, after the browser has moved to another entry.
    fn leave_history_entry(&mut self) {
        // Each run that cannot be stored gets its own warning.
        self.url.has_storage_warning = false;
        self.keep_for_back();
        let entry = std::mem::replace(&mut self.url.entry, self.platform.ensure_history_entry_id());
        // If the open run is only a stand-in, Back must try the link again.
        if self.url.stand_in.take().is_none() && !self.url.awaits_program {
            self.store.change(|s| self.url.left_entries.add(entry, s));
        }
        self.url.reread_hash(&*self.platform);
    }

    pub(super) fn report_link_problem(&mut self, problem: LinkProblem) {
        match problem {
            LinkProblem::Warning(message) => self.notices.error(message),
            LinkProblem::Failure(message) => self.report_failed_link(message),
        }
    }

    /// Shows the error, and makes the open run a stand-in so that the link stays in the address.
    pub(crate) fn report_failed_link(&mut self, message: String) {
        self.url.stand_in = Some(self.store.read().document.scenario_cache_key());
        self.notices.error(message);
    }

    /// Once the user changes the stand-in, it needs an address of its own.
    pub(super) fn leave_failed_link_if_changed(&mut self) {
        let s = self.store.read();
        let is_changed = |key: ScenarioCacheKey| {
            key != s.document.scenario_cache_key() || s.run().scenario().faulty_script().is_some()
        };
        if self.url.stand_in.is_some_and(is_changed) {
            drop(s);
            self.add_history_entry();
        }
    }

    /// If a stand-in is shown, opens the address again with the next message.
    pub(super) fn retry_failed_link(&self) {
        if self.url.stand_in.is_some() {
            self.url.hash.borrow_mut().clear();
            self.platform.send(Message::Navigated);
        }
    }

    /// Opens the current address again.
    pub(crate) fn reopen_url(&mut self) {
        self.url.hash.borrow_mut().clear();
        self.on_navigation();
    }

    /// Opens what the address asks for after Back, Forward or a link.
    pub fn on_navigation(&mut self) {
        if !self.url.is_outdated(&*self.platform) {
            return;
        }
        self.save_before_leaving();
        if is_start_url(&*self.platform) {
            self.leave_history_entry();
            guide::leave(self);
            self.notices.dismiss();
            self.switch_to(landing_session(self.labs()));
            self.on_start_screen = true;
            return start::list_work(self);
        }
        self.platform.take_stopped_load();

        // After Back or Forward, restore the entry's run from memory if it is still there.
        let revisited = self
            .platform
            .history_entry_id()
            .filter(|id| *id != self.url.entry);
        let labs = self.labs();
        let target = match revisited.filter(|id| self.url.left_entries.contains(*id)) {
            Some(id) => {
                self.leave_history_entry();
                self.url.left_entries.take(labs, id).map(|left| {
                    let current = current_session(&*self.platform, &self.work, &left);
                    Ok((current.unwrap_or(left), None))
                })
            }
            None => {
                // Leaving would replace the session that the tab has stored for this address.
                let linked = session_from_url(&*self.platform, &self.work);
                self.leave_history_entry();
                linked
            }
        };
        let (mut session, problem) = match target {
            Some(Ok(opened)) => opened,
            Some(Err(message)) => return self.report_failed_link(message),
            None => return,
        };
        self.url.left_entries.continue_undo_history(&mut session);
        self.switch_to(session);

        // A notice may offer to undo something in the run that was left.
        self.notices.dismiss();
        let is_explained = program::show_interrupted_link_program(self);
        if let Some(problem) = problem
            && !is_explained
        {
            self.report_link_problem(problem);
        }
        guide::leave(self);
        guide::open_linked_guide(self);
        documents::open_linked_exercise(self);
        experiment::open_linked(self);
        program::follow_item(self);
    }

    pub(crate) fn schedule_url_write(&mut self) {
        let title = match self.imported_file() {
            Some(file) => file.title(),
            None if self.experiment.is_open => "Experiment".into(),
            None if self.on_start_screen => "Start".into(),
            None => self.store.read().title(),
        };
        self.platform.set_title(&format!("{title} · Lightcone"));
        if self.url.is_leaving {
            self.save_before_leaving();
        }
        let timer = |delay_ms| self.platform.set_timeout(delay_ms, Message::WriteUrl);
        self.url.write_timer = Some(timer(URL_DEBOUNCE_MS));
        let deadline = &mut self.url.deadline_timer;
        deadline.get_or_insert_with(|| timer(RUN_SAVE_DELAY_MS_MAX));
    }

    /// Does what [`Page::schedule_url_write`] has postponed. Returns whether the page must render.
    pub(super) fn on_url_write_due(&mut self) -> bool {
        self.url.write_timer = None;
        self.url.deadline_timer = None;
        self.url.is_leaving = false;
        self.work.retry();
        self.write_url_and_save();
        guide::save_results(self);
        // Firefox asks the user, and its question must not cover a slide.
        if self.mode == PageMode::Normal {
            self.work.request_persistence();
        }
        self.report_unsaved_work()
    }

    /// Whether the open run is not what the user asked for, and so gets no address.
    fn shows_placeholder(&self) -> bool {
        self.url.awaits_program
            || self.url.stand_in.is_some()
            || self.guide.is_loading
            || self.on_start_screen
    }

    /// Saves what is still waiting for its timer. The address stays, because the browser has
    /// already chosen the one that it reloads or returns to.
    pub(crate) fn save_before_leaving(&mut self) {
        self.work.retry();
        guide::save_results(self);
        self.save_open_run();
    }

    /// Names the entry of the browser's history that the page shows.
    pub(crate) fn entry_tag(&self) -> String {
        self.url.entry.tag()
    }

    /// Saves the open run, unless it is a placeholder.
    pub(crate) fn save_open_run(&self) {
        if !self.shows_placeholder() {
            self.save_and_choose_address();
            self.keep_for_reload(&self.url.hash.borrow());
        }
    }

    pub(crate) fn write_url_and_save(&self) {
        // Do not overwrite a URL that the user has just entered.
        if self.url.is_outdated(&*self.platform) || self.shows_placeholder() {
            return;
        }
        let fragment = self.save_and_choose_address();
        self.keep_for_reload(&fragment);
        self.keep_former_address(&fragment);
        self.platform.replace_fragment(&fragment);
        self.url.reread_hash(&*self.platform);
    }

    /// The cursor, the view and what is open beside the run.
    fn link_fields(&self, guide: Option<String>) -> Vec<(String, String)> {
        let session = self.store.read();
        let mut fields = vec![("t".into(), session.player.playback.now_us().to_string())];
        fields.extend(session.link_fields());
        if let Some(guide) = guide {
            fields.push(("guide".into(), guide));
        }
        if let Some(exercise) = self.documents.exercise_id {
            fields.push(("x".into(), exercise.to_link_value()));
        }
        fields
    }

    /// The fragment that holds the open run. `None` if it is too long, or not for this audience.
    fn run_fragment(&self, audience: Audience, guide: Option<String>) -> Option<String> {
        let scenario = self.store.read().document.scenario();
        let shared = Shared::new(&scenario, audience)?;
        let fields = self.link_fields(guide);
        let fields = Vec::from_iter(
            fields
                .iter()
                .map(|(key, value)| (key.as_str(), value.clone())),
        );
        let link = share_link::write_fragment(scenario.lab.spec().id, &shared, &fields);
        if link.len() <= share_link::WRITTEN_CHARS_MAX {
            return Some(link);
        }

        // The run is too long for a link. If it is an unchanged example from the gallery, the link
        // can name its program and scenario instead.
        let lab = format!(
            "{}/{}",
            scenario.lab.spec().id,
            Edition::of(&scenario)?.example().id
        );
        if !self.shows_example() || self.labs().find(&lab) != Some(scenario.lab) {
            return None;
        }
        let mut link = format!(
            "lab={lab}&scenario={}",
            self.store.read().document.tree().builtin_id?
        );
        for (key, value) in fields {
            link += &format!("&{key}={}", share_link::percent_encode(&value));
        }
        Some(link)
    }

    /// What came in a link has been shared already, and nobody sees the address of an embed.
    pub(crate) fn address_audience(&self) -> Audience {
        if self.mode.is_embedded() {
            Audience::Author
        } else if self.is_only_viewed() {
            Audience::Reader
        } else {
            Audience::Onlooker
        }
    }

    /// Saves the run if it is the user's work, or if its address cannot hold it. Returns the
    /// fragment for the address.
    fn save_and_choose_address(&self) -> String {
        if self.experiment.is_open {
            return experiment::address(self);
        }
        self.end_viewing_if_changed();
        let is_guide_run = self.shows_guide_run();
        if let Some(link) = self.run_fragment(self.address_audience(), self.guide.url_value()) {
            if is_guide_run || self.shows_example() {
                // A guide's run or an example is not the user's work. Detach it from any item that
                // was saved earlier, so that this item stays as it is.
                self.store.read().document.tree().work.version.set(None);
            } else if !self.is_only_viewed() && self.program_shown_alone().is_none() {
                self.save_run(&link);
            }
            return link;
        }
        // An assignment keeps the program of a task with its answers.
        let has_program = self.store.read().document.program().is_some();
        let version = if is_guide_run && has_program {
            self.store.read().document.tree().work.version.set(None);
            None
        } else if let Some(program) = self.program_shown_alone() {
            Some(program)
        } else {
            Some(self.save_run(""))
        };
        let mut fragment = stored_run_fragment(version, has_program);
        if let Some(guide) = self.guide.url_value() {
            fragment += &format!("&guide={}", share_link::percent_encode(&guide));
        }
        fragment
    }

    /// Copies a text that holds the open run, and says what it gives away.
    pub(crate) fn copy_run(&self, subject: &'static str, text: &str) {
        let scenario = self.store.read().document.scenario();
        let content = if scenario.has_hidden_tests() {
            "It contains your program, but not the rules of its tests file."
        } else if scenario.has_own_program() {
            "It contains your program."
        } else {
            return self.copy_text(subject, text);
        };
        let notice = format!("Copied the {subject} to the clipboard. {content}");
        self.copy_with_notice(text, Message::info(notice));
    }

    pub(crate) fn copy_text(&self, subject: &'static str, text: &str) {
        self.copy_with_notice(text, export::clipboard_notice(subject, true));
    }

    pub(crate) fn copy_with_notice(&self, text: &str, notice: Message) {
        self.platform
            .copy_to_clipboard(text, self.on_copied(text, notice));
    }

    /// Shows the notice if copying has worked, and otherwise the text to copy by hand.
    pub(crate) fn on_copied(&self, text: &str, notice: Message) -> Callback<bool> {
        let refusal = Message::CopyRefused(text.into());
        self.callback(move |succeeded| if succeeded { notice } else { refusal })
    }

    pub(crate) fn copy_link(&mut self, audience: Audience) {
        if self.url.stand_in.is_some() {
            self.add_history_entry();
        }
        self.write_url_and_save();
        let address = self.platform.current_url();
        if self.experiment.is_open {
            return experiment::copy_link(self);
        } else if self.shows_placeholder() {
            return self.copy_text("link", &address);
        }
        let Some(fragment) = self.run_fragment(audience, self.guide.shared_url_value()) else {
            self.notices.info(
                "This run is too long for a link. Save it and share the file instead.".into(),
            );
            self.notices.add_button(SAVE_FILE_BUTTON);
            return;
        };
        let page = address.split('#').next().unwrap_or_default();
        self.copy_run("link", &format!("{page}#{fragment}"));
    }
}

/// Whether the URL asks for nothing in particular.
pub(super) fn is_start_url(platform: &dyn Platform) -> bool {
    platform.url_fragment().is_empty()
        && platform.query_param("present").is_none()
        && embedded_parts(|name| platform.query_param(name)).is_none()
}

/// The initial session, and any problem with the link.
pub(super) fn initial_session(
    platform: &dyn Platform,
    work: &WorkStore,
) -> (Session, Option<LinkProblem>) {
    match session_from_url(platform, work) {
        Some(Ok(opened)) => opened,
        Some(Err(message)) => (
            Session::new(platform.labs(), default_scenario(platform.labs())),
            Some(LinkProblem::Failure(message)),
        ),
        None => (landing_session(platform.labs()), None),
    }
}

pub(super) enum LinkProblem {
    Warning(String),
    /// Another run is shown instead of the link's.
    Failure(String),
}

/// The session to show with any problem of its link, or an error if there is no run to show.
type LinkResult = Result<(Session, Option<LinkProblem>), String>;

/// The session that the URL describes; `None` without a fragment.
fn session_from_url(platform: &dyn Platform, work: &WorkStore) -> Option<LinkResult> {
    if platform.url_fragment().is_empty() {
        return None;
    }
    let hash = match resolve_address(platform, work) {
        Address::Stored(session) => {
            let current = current_session(platform, work, &session);
            return Some(Ok((current.unwrap_or(*session), None)));
        }
        Address::Link(hash) => hash,
    };
    let mut opened = session_from_link(platform, &hash);
    if let Ok((session, _)) = &mut opened {
        mark_as_viewed(session);
    }
    Some(opened)
}

fn session_from_link(platform: &dyn Platform, hash: &str) -> LinkResult {
    let link = Link::parse(platform.labs(), hash);
    let edition = link.value("edition");
    match &link.target {
        // The lab's first scenario waits behind the experiment's screen.
        LinkTarget::Script(text) if script::experiment::is_experiment(text) => {
            let lab = script::lab_id(text).and_then(|id| platform.labs().find(id));
            let spec = lab.unwrap_or(platform.labs().native[0]).spec();
            session_from_builtin(platform.labs(), &spec.scenarios[0]).map(|session| (session, None))
        }
        LinkTarget::Script(text) => {
            match migrations::compile_linked_script(platform.labs(), text, edition.as_deref()) {
                Ok(compiled) => Ok(open_linked_run(
                    platform.labs(),
                    compiled.scenario,
                    &compiled.notes,
                    &link,
                )),
                Err(e) => fall_back_to_lab(
                    platform.labs(),
                    script::lab_id(text),
                    &to_sentence(&format!(
                        "The link cannot be opened. Its script has an error at {e}"
                    )),
                ),
            }
        }
        LinkTarget::Run(text) => match platform.labs().parse(text) {
            Ok(scenario) => Ok(open_linked_run(platform.labs(), scenario, &[], &link)),
            Err(e) => fall_back_to_lab(
                platform.labs(),
                share_link::lab_id_in_json(text),
                &format!("The link cannot be opened. {e}"),
            ),
        },
        LinkTarget::Invalid(lab, message) => fall_back_to_lab(
            platform.labs(),
            lab.as_deref(),
            &format!("The link cannot be opened. {message}"),
        ),
        LinkTarget::Builtin(lab, id) => open_linked_builtin(platform, lab, id.as_deref(), &link),
        LinkTarget::Guide(guide_name) => match guide::guide_from_hash(platform.labs(), hash) {
            Some((name, _)) => session_from_builtin(
                platform.labs(),
                &guide::initial_lab(platform.labs(), name).spec().scenarios[0],
            )
            .map(|session| (session, None)),
            None => {
                let available = crate::features::guide::builtin_names()
                    .collect::<Vec<_>>()
                    .join(", ");
                Err(format!(
                    "The link cannot be opened: there is no guide “{}”. Available guides: \
                     {available}.",
                    share_link::truncate_for_error(guide_name)
                ))
            }
        },
    }
}

fn open_linked_run(
    labs: Labs,
    scenario: Scenario,
    notes: &[String],
    link: &Link,
) -> (Session, Option<LinkProblem>) {
    let damage_warning = link
        .warning
        .as_ref()
        .map(|message| format!("The link is damaged. {message}"));
    let notes = join_sentences(
        notes
            .iter()
            .chain(scenario.warnings().first())
            .map(|note| Some(to_sentence(note))),
    );
    let (session, view_warning) = Session::from_link(labs, scenario, link);
    (
        session,
        join_sentences([damage_warning, notes, view_warning]).map(LinkProblem::Warning),
    )
}

fn session_from_builtin(labs: Labs, builtin: &BuiltinScenario) -> Result<Session, String> {
    labs.parse(&builtin.json())
        .map(|scenario| Session::new(labs, scenario))
        .map_err(|e| e.to_string())
}

/// Falls back to the first scenario of a broken link's lab.
fn fall_back_to_lab(labs: Labs, lab: Option<&str>, message: &str) -> LinkResult {
    match lab.and_then(|lab| labs.find(lab)) {
        Some(lab) => {
            let warning = format!("{message} Opened the {} lab instead.", lab.spec().title);
            session_from_builtin(labs, &lab.spec().scenarios[0])
                .map(|session| (session, Some(LinkProblem::Failure(warning))))
        }
        None => Err(message.to_string()),
    }
}

/// Opens a built-in scenario with the link's view settings.
fn open_linked_builtin(
    platform: &dyn Platform,
    lab: &str,
    id: Option<&str>,
    link: &Link,
) -> LinkResult {
    let Some(spec) = platform.labs().find(lab).map(|lab| lab.spec()) else {
        if link.has_program(platform.labs()) && !platform.has_part(Part::Interpreter) {
            return Err(
                "The link cannot be opened: the Python interpreter could not be downloaded.".into(),
            );
        }
        let available = platform
            .labs()
            .all()
            .map(|lab| lab.summary().id)
            .collect::<Vec<_>>()
            .join(", ");
        return Err(format!(
            "The link cannot be opened: there is no lab “{}”. Available labs: {available}.",
            share_link::truncate_for_error(lab)
        ));
    };
    let Some(builtin) = id.map_or(spec.scenarios.first(), |id| spec.scenario(id)) else {
        let id = id.unwrap_or_default();
        let ids = spec.scenarios.iter().map(|builtin| builtin.id);
        let suggestion = similar_id(id, ids).map(|similar| format!(" Did you mean “{similar}”?"));
        let message = format!(
            "The link cannot be opened: there is no scenario “{}” in {lab}.{}",
            share_link::truncate_for_error(id),
            suggestion.unwrap_or_default()
        );
        return fall_back_to_lab(platform.labs(), Some(lab), &message);
    };
    let mut session = session_from_builtin(platform.labs(), builtin)?;
    let warning = session.apply_link_view(link);
    Ok((session, warning.map(LinkProblem::Warning)))
}

/// The id that most of `typed` agrees with. A slip leaves a word's start and end intact, so this
/// needs no edit distance, whose code the first download does not have.
fn similar_id<'a>(typed: &str, ids: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let is_same = |(a, b): &(u8, u8)| a.eq_ignore_ascii_case(b);
    let percent_shared = |id: &str| {
        let start = typed.bytes().zip(id.bytes()).take_while(is_same).count();
        let ends = typed.bytes().rev().zip(id.bytes().rev());
        let shared = start + ends.take_while(is_same).count();
        100 * shared.min(id.len()).min(typed.len()) / id.len().max(typed.len())
    };
    let best = ids.max_by_key(|id| percent_shared(id))?;
    (percent_shared(best) >= 50).then_some(best)
}
