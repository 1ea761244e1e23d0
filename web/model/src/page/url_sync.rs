//! Keeps the URL, the browser's history and the stored run in step with the session.
//!
//! Each entry in the browser's history has its own run and undo steps, which Back and Forward
//! restore.

use super::notices::SAVE_FILE_BUTTON;
use super::{Message, Page, recent_runs};
use crate::branches::SavedSession;
use crate::controllers::{documents, experiment, export, guide, program};
use crate::log_viewer::to_sentence;
use crate::parts::Part;
use crate::platform::{Guard, HistoryEntryId, Platform};
use crate::session::{ScenarioCacheKey, Session, UndoHistory, default_scenario, landing_session};
use crate::share_link::{self, Link, LinkTarget, join_sentences};
use crate::storage::StorageArea;
use lightcone_scenario::{Labs, Scenario};
use lightcone_script as script;
use lightcone_spec::BuiltinScenario;
use std::cell::{Cell, RefCell};

/// Debounce time for writing the URL.
const URL_DEBOUNCE_MS: u32 = 350;
/// The fragment for a run that is too long for a link.
pub(super) const STORED_RUN_FRAGMENT: &str = "s=stored";
pub(super) const RUN_STORAGE_KEY: &str = "lightcone.run";
/// Storage key of the previous run, so that Back restores all its branches.
const PREVIOUS_RUN_STORAGE_KEY: &str = "lightcone.left";
/// Number of history entries whose runs stay in memory. Browsers keep about as many entries.
const ENTRIES_MAX: usize = 50;

const TOO_LONG_WARNING: &str =
    "This run is too long for browser storage and will be lost on reload. Save it as a file.";
const STORAGE_FULL_WARNING: &str = "Browser storage is full or blocked, so this run is not saved. \
                                    Save it as a file, or delete runs on the start screen.";

/// Where a run is kept for a reload.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum RunStorage {
    InLink,
    /// Too long for a link; only in this browser's storage.
    InBrowser,
    /// Too long for a link, and storage is full or blocked.
    Nowhere,
}

/// The URL and history entries as the page last saw them.
pub(crate) struct UrlState {
    hash: RefCell<String>,
    /// The entry of the browser's history that the open run belongs to.
    entry: HistoryEntryId,
    /// The runs of the entries left most recently, oldest first, each with its own undo history.
    previous_entries: Vec<PreviousEntry>,
    /// The pending write.
    write_timer: Option<Guard>,
    /// The warning that the user has had about the run not being stored.
    storage_warning: Option<&'static str>,
    /// The address asks for a program that has not loaded yet. It and the stored run are kept for
    /// another attempt.
    pub awaits_program: bool,
    /// The run that is shown because the link has failed. The address stays as it is, since the
    /// link may work later, or in a newer version.
    stand_in: Option<ScenarioCacheKey>,
    /// The checksum of the recent run that the next change replaces.
    pub(super) recent_run: Cell<Option<u64>>,
    /// Whether storage refused the last update of the recent runs.
    is_storage_full: Cell<bool>,
}

struct PreviousEntry {
    id: HistoryEntryId,
    session: SavedSession,
    undo_history: UndoHistory,
}

impl UrlState {
    pub(crate) fn new(platform: &dyn Platform) -> UrlState {
        let (hash, entry) = (
            RefCell::new(platform.url_fragment()),
            platform.ensure_history_entry_id(),
        );
        UrlState {
            hash,
            entry,
            previous_entries: Vec::new(),
            write_timer: None,
            storage_warning: None,
            awaits_program: false,
            stand_in: None,
            recent_run: Cell::default(),
            is_storage_full: Cell::default(),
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
    pub(crate) fn open_in_new_history_entry(&mut self, session: Session, undo_label: String) {
        self.add_history_entry();
        self.leave_recent_run();
        self.replace_session(session, undo_label);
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
        self.url.storage_warning = None;
        self.url.is_storage_full.set(false);
        self.platform.storage().replace(
            StorageArea::Session,
            PREVIOUS_RUN_STORAGE_KEY,
            self.platform
                .storage()
                .read(StorageArea::Session, RUN_STORAGE_KEY)
                .as_deref(),
        );
        let entry = std::mem::replace(&mut self.url.entry, self.platform.ensure_history_entry_id());
        // If the open run is only a stand-in, Back must try the link again.
        if self.url.stand_in.take().is_none() && !self.url.awaits_program {
            self.url
                .previous_entries
                .push(self.store.change(|s| PreviousEntry {
                    id: entry,
                    session: s.snapshot_for_storage(String::new()),
                    undo_history: s.undo_history.clone(),
                }));
        }
        if self.url.previous_entries.len() > ENTRIES_MAX {
            self.url.previous_entries.remove(0);
        }
        self.url.reread_hash(&*self.platform);
    }

    pub(super) fn report_link_problem(&mut self, problem: LinkProblem) {
        match problem {
            LinkProblem::Warning(message) => self.notices.error(message),
            LinkProblem::Failure(message) => self.report_failed_link(message),
        }
    }

    /// Keeps the link in the address.
    pub(crate) fn report_failed_link(&mut self, message: String) {
        self.url.stand_in = Some(self.store.read().scenario_cache_key());
        self.notices.error(message);
    }

    /// Once the user changes the stand-in, it needs an address of its own.
    pub(super) fn leave_failed_link_if_changed(&mut self) {
        let current = self.store.read().scenario_cache_key();
        if self.url.stand_in.is_some_and(|key| key != current) {
            self.add_history_entry();
        }
    }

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
        if is_start_url(&*self.platform) {
            self.leave_history_entry();
            guide::leave(self);
            self.notices.dismiss();
            self.replace_session(
                landing_session(self.labs()),
                "go to the start screen".into(),
            );
            self.leave_recent_run();
            self.on_start_screen = true;
            return;
        }
        self.platform.take_stopped_load();
        let revisited = self
            .platform
            .history_entry_id()
            .filter(|id| *id != self.url.entry);
        let previous = self
            .url
            .previous_entries
            .extract_if(.., |entry| Some(entry.id) == revisited)
            .last();
        // Following a link can be undone. Back and Forward cannot: undo continues where it was in
        // that entry.
        let (target, history) = match previous {
            Some(entry) => (
                Some(Ok((Session::from_saved(self.labs(), entry.session), None))),
                Some(entry.undo_history),
            ),
            None => (
                session_from_url(&*self.platform),
                revisited.map(|_| UndoHistory::default()),
            ),
        };
        self.leave_history_entry();
        let (session, problem) = match target {
            Some(Ok(opened)) => opened,
            Some(Err(message)) => return self.report_failed_link(message),
            None => return,
        };
        let orientation = session.lane_settings.orientation();
        self.replace_session(session, "open a link".into());
        self.find_among_recent_runs();
        self.store
            .change(|s| s.lane_settings.set_orientation(orientation));
        if let Some(history) = history {
            self.store.change(|s| s.undo_history = history);
        }
        // A notice may offer to undo something in the run that was left.
        self.notices.dismiss();
        let is_explained = program::show_interrupted_link_program(self);
        if let Some(problem) = problem.filter(|_| !is_explained) {
            self.report_link_problem(problem);
        }
        guide::leave(self);
        guide::open_linked_guide(self);
        documents::open_linked_exercise(self);
        experiment::open_linked(self);
    }

    pub(crate) fn schedule_url_write(&mut self) {
        let title = match self.imported_file() {
            Some(file) => file.title(),
            _ if self.experiment.is_open => "Experiment".into(),
            None if self.on_start_screen => "Start".into(),
            None => self.store.read().title(),
        };
        self.platform.set_title(&format!("{title} · Lightcone"));
        self.url.write_timer = Some(
            self.platform
                .set_timeout(URL_DEBOUNCE_MS, Message::WriteUrl),
        );
    }

    /// Saves the run and warns once if that fails. Returns whether it warned.
    pub(crate) fn save_run_or_warn(&mut self) -> bool {
        // An embedded page stores nothing.
        let is_nowhere =
            self.write_url_and_save() == RunStorage::Nowhere && !self.mode.is_embedded();
        let warning = if is_nowhere {
            Some(TOO_LONG_WARNING)
        } else {
            self.url
                .is_storage_full
                .get()
                .then_some(STORAGE_FULL_WARNING)
        };
        let previous = std::mem::replace(&mut self.url.storage_warning, warning);
        let Some(text) = warning.filter(|_| warning != previous) else {
            return false;
        };
        self.notices.error(text.into());
        self.notices.add_button(SAVE_FILE_BUTTON);
        self.notices.keep_until_dismissed();
        true
    }

    /// Writes the URL and stores the session for a reload.
    pub(crate) fn write_url_and_save(&self) -> RunStorage {
        if self.url.is_outdated(&*self.platform)
            || self.url.awaits_program
            || self.url.stand_in.is_some()
            || self.guide.is_loading
            || self.on_start_screen
        {
            // Do not overwrite a URL that the user has just entered, or the last run with the start
            // screen's.
            return RunStorage::InLink;
        }
        if self.experiment.is_open {
            self.platform
                .replace_fragment(&experiment::link_fragment(self));
            self.url.reread_hash(&*self.platform);
            return RunStorage::InLink;
        }
        let session = self.store.read();
        let mut params = vec![("t", (session.playback.now_us()).to_string())];
        let pairs = session.link_fields();
        params.extend(
            pairs
                .iter()
                .map(|(key, value)| (key.as_str(), value.clone())),
        );
        params.extend(self.guide.url_value().map(|guide| ("guide", guide)));
        params.extend(
            self.documents
                .exercise_id
                .map(|choice| ("x", choice.to_link_value())),
        );
        let scenario = session.scenario();
        let link =
            share_link::write_fragment(scenario.lab.spec().id, &scenario.to_json_line(), &params);
        drop(session);
        // A run too long for a link is restored from storage. Its guide is not stored with it.
        let guide = self
            .guide
            .url_value()
            .map(|guide| format!("&guide={}", share_link::percent_encode(&guide)));
        let stored_hash = format!("{STORED_RUN_FRAGMENT}{}", guide.unwrap_or_default());
        let fits = link.len() <= share_link::WRITTEN_CHARS_MAX;
        let hash = if fits {
            link.as_str()
        } else {
            stored_hash.as_str()
        };
        let is_saved = !self.mode.is_embedded() && self.store_run(hash, &link);
        self.platform.replace_fragment(hash);
        self.url.reread_hash(&*self.platform);
        match (fits, is_saved) {
            (true, _) => RunStorage::InLink,
            (_, true) => RunStorage::InBrowser,
            _ => RunStorage::Nowhere,
        }
    }

    /// If the whole tree does not fit, stores only the current branch. Returns whether either did.
    fn store_run(&self, hash: &str, link: &str) -> bool {
        recent_runs::keep_last_run(&*self.platform);
        let snapshot = self
            .store
            .change(|s| s.snapshot_for_storage(hash.into()))
            .to_json();
        let is_saved = [snapshot.as_str(), link]
            .iter()
            .any(|text| self.platform.storage().save(RUN_STORAGE_KEY, text));
        let fits = self.update_recent_runs(hash, snapshot);
        self.url.is_storage_full.set(!fits);
        is_saved
    }

    pub(crate) fn copy_text(&self, subject: &'static str, text: &str) {
        self.copy_with_notice(text, export::clipboard_notice(subject, true));
    }

    pub(crate) fn copy_with_notice(&self, text: &str, notice: Message) {
        let refusal = Message::CopyRefused(text.into());
        let on_done = self.callback(move |succeeded| if succeeded { notice } else { refusal });
        self.platform.copy_to_clipboard(text, on_done);
    }

    pub(crate) fn copy_link(&mut self) {
        if self.url.stand_in.is_some() {
            self.add_history_entry();
        }
        if self.write_url_and_save() != RunStorage::InLink {
            self.notices.info(
                "This run is too long for a link. Save it and share the file instead.".into(),
            );
            self.notices.add_button(SAVE_FILE_BUTTON);
            return;
        }
        self.copy_text("link", &self.platform.current_url());
    }
}

/// Whether the URL asks for nothing in particular.
pub(super) fn is_start_url(platform: &dyn Platform) -> bool {
    platform.url_fragment().is_empty()
        && ["present", "embed"]
            .iter()
            .all(|mode| platform.query_param(mode).is_none())
}

/// The initial session, and any problem with the link.
pub(super) fn initial_session(platform: &dyn Platform) -> (Session, Option<LinkProblem>) {
    match session_from_url(platform) {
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

type LinkResult = Result<(Session, Option<LinkProblem>), String>;

fn stored_runs(platform: &dyn Platform) -> Vec<String> {
    let previous = platform
        .storage()
        .read(StorageArea::Session, PREVIOUS_RUN_STORAGE_KEY);
    platform
        .storage()
        .load_saved(RUN_STORAGE_KEY)
        .into_iter()
        .chain(previous)
        .collect()
}

/// Whether [`session_from_url`] will prefer a stored session to the link.
pub(crate) fn has_stored_session(platform: &dyn Platform) -> bool {
    let hash = platform.url_fragment();
    stored_runs(platform)
        .iter()
        .any(|text| SavedSession::belongs_to_hash(text, &hash))
        || recent_runs::linked_run(platform).is_some()
}

/// The session that the URL describes; `None` without a fragment.
fn session_from_url(platform: &dyn Platform) -> Option<LinkResult> {
    let mut hash = platform.url_fragment();
    if hash.is_empty() {
        return None;
    }
    let saved_texts = stored_runs(platform);
    let recent = recent_runs::linked_run(platform).map(|run| run.stored);
    // Prefer the state stored for this URL, which includes the other branches.
    let saved = saved_texts
        .iter()
        .filter(|text| SavedSession::belongs_to_hash(text, &hash))
        .chain(&recent)
        .find_map(|text| SavedSession::parse(platform.labs(), text).ok());
    if let Some(saved) = saved {
        return Some(Ok((Session::from_saved(platform.labs(), saved), None)));
    }
    if hash.split('&').next() == Some(STORED_RUN_FRAGMENT) {
        let candidates = if hash.contains(recent_runs::CHECKSUM_FIELD) {
            Vec::from_iter(recent)
        } else {
            saved_texts
        };
        hash = candidates
            .into_iter()
            .find(|text| share_link::holds_run(text))
            .unwrap_or(hash);
    }
    // The run may have been deleted. The rest of its link still holds one branch.
    hash.truncate(hash.find(recent_runs::CHECKSUM_FIELD).unwrap_or(hash.len()));
    let link = Link::parse(platform.labs(), &hash);
    let compile = |text: &str| match link.value("edition").as_deref() {
        None | Some("1") => script::compile_first_edition(platform.labs(), text),
        Some(_) => script::compile(platform.labs(), text, None),
    };
    Some(match &link.target {
        // The lab's first scenario waits behind the experiment's screen.
        LinkTarget::Script(text) if script::experiment::is_experiment(text) => {
            let lab = script::lab_id(text).and_then(|id| platform.labs().find(id));
            let spec = lab.unwrap_or(platform.labs().native[0]).spec();
            session_from_builtin(platform.labs(), &spec.scenarios[0]).map(|session| (session, None))
        }
        LinkTarget::Script(text) => match compile(text) {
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
        },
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
        LinkTarget::Guide(guide_name) => match guide::guide_from_hash(platform.labs(), &hash) {
            Some((name, _)) => session_from_builtin(
                platform.labs(),
                &guide::initial_lab(platform.labs(), name).spec().scenarios[0],
            )
            .map(|session| (session, None)),
            None => {
                let available = crate::guide::builtin_names().collect::<Vec<_>>().join(", ");
                Err(format!(
                    "The link cannot be opened: there is no guide “{}”. Available guides: \
                     {available}.",
                    share_link::truncate_for_error(guide_name)
                ))
            }
        },
    })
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
        let available = spec
            .scenarios
            .iter()
            .map(|builtin| builtin.id)
            .collect::<Vec<_>>()
            .join(", ");
        let id = share_link::truncate_for_error(id.unwrap_or_default());
        let message = format!(
            "The link cannot be opened: there is no scenario “{id}” in {lab}. Available \
             scenarios: {available}."
        );
        return fall_back_to_lab(platform.labs(), Some(lab), &message);
    };
    let mut session = session_from_builtin(platform.labs(), builtin)?;
    let warning = session.apply_link_view(link);
    Ok((session, warning.map(LinkProblem::Warning)))
}
