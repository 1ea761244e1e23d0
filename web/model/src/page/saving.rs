//! Saves the open run as work, and finds the saved run that an address refers to.

use super::Page;
use super::command::Command;
use super::platform::Platform;
use crate::features::guide::{self, GuideSource};
use crate::features::start::WorkCommand;
use crate::persistence::share_link::{Link, holds_run};
use crate::persistence::storage::StorageArea;
use crate::persistence::work::{Item, Kind, NOT_SAVED_WARNING, Version, hash, stored_items};
use crate::session::{PlayerCommand, SavedSession, Session};
use lightcone_scenario::Scenario;

/// Starts the address of a run that is only in this browser.
pub(super) const STORED_RUN_FRAGMENT: &str = "s=stored";
/// The session that a reload restores, whether or not it is the user's work.
const TAB_RUN_KEY: &str = "lightcone.run";
/// The session of the history entry that was left last, so that Back restores its view too.
const PREVIOUS_TAB_RUN_KEY: &str = "lightcone.left";
/// The history entry that [`TAB_RUN_KEY`] belongs to.
const TAB_RUN_ENTRY_KEY: &str = "lightcone.run-entry";
/// Precedes a saved run's id in the links that the start screens of released versions wrote.
const RELEASED_ID_FIELD: &str = "&recent=";

const SAVE_WORK_BUTTON: (&str, Command) = ("Save all work", Command::Work(WorkCommand::SaveBackup));

/// The address of a run that is only in this browser: in the user's work with this version, or else
/// in this tab. It names a program's lab, so that the interpreter is downloaded.
pub(super) fn stored_run_fragment(version: Option<Version>, has_program: bool) -> String {
    let lab = if has_program { "&lab=program" } else { "" };
    let work = version.map_or(String::new(), |version| format!("&work={version}"));
    format!("{STORED_RUN_FRAGMENT}{lab}{work}")
}

/// The URL fragment that opens a saved run at its end.
pub fn run_link(item: &Item) -> String {
    stored_run_fragment(Some(item.version), item.has_program) + "&end=1"
}

/// Whether the page has been loaded again in the entry with this [tag](Page::entry_tag). The
/// address cannot tell, because the old page may write it after the browser has begun to reload.
pub(crate) fn is_reload_of(platform: &dyn Platform, tag: &str) -> bool {
    let entry = platform.history_entry_id();
    platform.is_reload_or_history_navigation()
        && entry.is_some_and(|id| id.0.to_bits().to_string() == tag)
}

/// The session that this tab last had at an address.
fn tab_session(platform: &dyn Platform, fragment: &str) -> Option<String> {
    let read = |key| platform.storage().read(StorageArea::Session, key);
    if read(TAB_RUN_ENTRY_KEY).is_some_and(|tag| is_reload_of(platform, &tag)) {
        return read(TAB_RUN_KEY);
    }
    // Releases kept a copy for new tabs, and stored only a link if the session did not fit.
    let places = [
        (StorageArea::Session, TAB_RUN_KEY),
        (StorageArea::Session, PREVIOUS_TAB_RUN_KEY),
        (StorageArea::Local, TAB_RUN_KEY),
    ];
    let is_unnamed = fragment.split("&guide=").next() == Some(STORED_RUN_FRAGMENT);
    let mut texts = places
        .into_iter()
        .filter_map(|(area, key)| platform.storage().read(area, key));
    texts.find(|text| {
        SavedSession::belongs_to_hash(text, fragment) || (is_unnamed && holds_run(text))
    })
}

/// The saved run that the address refers to: by its id, by its version, or by the hash of the link
/// that it was saved under. If the version has been replaced, this is the newest one.
fn linked_item<'a>(platform: &dyn Platform, runs: &'a [Item]) -> Option<&'a Item> {
    let fragment = platform.url_fragment();
    let newest = |id: u64| runs.iter().find(|run| run.version.id == id);
    if let Some((_, id)) = fragment.rsplit_once(RELEASED_ID_FIELD) {
        return newest(id.parse().ok()?);
    }
    let Some(version) = Link::parse(platform.labs(), &fragment).value("work") else {
        let alias = hash(&fragment);
        return runs.iter().find(|run| run.alias == alias);
    };
    let version = Version::parse(&version)?;
    let exact = runs.iter().find(|run| run.version == version);
    exact.or_else(|| newest(version.id))
}

/// Whether [`resolve_address`] will prefer a stored session to the link.
pub(crate) fn has_stored_session(platform: &dyn Platform) -> bool {
    tab_session(platform, &platform.url_fragment()).is_some()
        || linked_item(platform, &stored_items(platform, Some(Kind::Run))).is_some()
}

pub(super) enum Address {
    /// A session with all its branches.
    Stored(Box<Session>),
    Link(String),
}

/// What the address stands for. This tab's session comes first, then a saved run from `runs`, and
/// then the link itself.
pub(super) fn resolve_address(platform: &dyn Platform, runs: &[Item]) -> Address {
    let fragment = platform.url_fragment();
    let item = linked_item(platform, runs);
    let body = item.map(Item::body);
    let texts = [tab_session(platform, &fragment), body.clone()];
    for text in texts.into_iter().flatten() {
        if holds_run(&text) {
            return Address::Link(text);
        }
        let Ok(saved) = SavedSession::parse(platform.labs(), &text) else {
            continue;
        };
        if body == Some(text) {
            saved.tree.work.version.set(item.map(|item| item.version));
        }
        let mut session = Session::from_saved(platform.labs(), saved);
        if fragment.ends_with("&end=1") || fragment.contains(RELEASED_ID_FIELD) {
            session
                .viewer()
                .handle_player_command(PlayerCommand::SeekEdge { end: true });
        }
        return Address::Stored(Box::new(session));
    }
    // The run may have been deleted. The rest of a released link still holds one branch.
    let end = fragment.find(RELEASED_ID_FIELD).unwrap_or(fragment.len());
    Address::Link(fragment[..end].into())
}

/// Notes that the run is a link's, and not the user's work, as long as it stays as it is now.
pub(super) fn mark_as_viewed(session: &mut Session) {
    let revision = session.snapshot_for_storage(String::new()).revision();
    session
        .document
        .tree()
        .work
        .viewed_revision
        .set(Some(revision));
}

impl Page {
    /// Whether the open run comes from a link, and the user has not changed it.
    pub(super) fn is_only_viewed(&self) -> bool {
        let session = self.store.read();
        session.document.tree().work.viewed_revision.get().is_some()
    }

    pub(super) fn end_viewing_if_changed(&self) {
        if self.is_only_viewed() {
            let saved = self.store.change(|s| s.snapshot_for_storage(String::new()));
            let viewed = &saved.tree.work.viewed_revision;
            viewed.set(viewed.get().filter(|old| *old == saved.revision()));
        }
    }

    /// Saves the open run in the place of its earlier revision. `link` is its address.
    pub(super) fn save_run(&self, link: &str) -> Version {
        let saved = self.store.change(|s| s.snapshot_for_storage(String::new()));
        saved.tree.work.viewed_revision.set(None);
        let revision = saved.revision();
        let seen = saved.tree.work.version.get();
        // Opening the same link twice makes one item. This tab gets its own with its first edit.
        if seen.is_none()
            && let Some(same) = self.work.find_revision(Kind::Run, revision)
        {
            return same;
        }

        let session = self.store.read();
        let mut item = Item::new(Kind::Run, &session.title(), &saved.to_json(None));
        item.version.revision = revision;
        item.lab = session.lab().spec().title.into();
        item.has_program = session.document.program().is_some();
        item.alias = hash(link);
        let version = self.work.save(item, seen);
        saved.tree.work.version.set(Some(version));
        version
    }

    /// Lets a reload of this address restore the session.
    pub(super) fn keep_for_reload(&self, fragment: &str) {
        if self.mode.is_embedded() {
            return;
        }
        let saved = self
            .store
            .change(|s| s.snapshot_for_storage(fragment.into()));
        // After a reload, a run whose save has failed must count as new.
        let version = saved.tree.work.version.get();
        let json = saved.to_json(version.filter(|version| self.work.is_saved(*version)));
        self.platform
            .storage()
            .replace(StorageArea::Session, TAB_RUN_KEY, Some(&json));
        self.platform.storage().replace(
            StorageArea::Session,
            TAB_RUN_ENTRY_KEY,
            Some(&self.entry_tag()),
        );
    }

    pub(super) fn keep_for_back(&self) {
        let storage = self.platform.storage();
        let run = storage.read(StorageArea::Session, TAB_RUN_KEY);
        storage.replace(StorageArea::Session, PREVIOUS_TAB_RUN_KEY, run.as_deref());
    }

    /// Warns once after a save has failed. Returns whether the page must render.
    pub(super) fn report_unsaved_work(&mut self) -> bool {
        let is_unsaved = self.work.has_unsaved_work();
        let was_unsaved = std::mem::replace(&mut self.url.has_storage_warning, is_unsaved);
        if was_unsaved == is_unsaved {
            return false;
        }
        if is_unsaved {
            self.notices.error(NOT_SAVED_WARNING.into());
            self.notices.add_button(SAVE_WORK_BUTTON);
            self.notices.keep_until_dismissed();
        } else if self.notices.button() == Some(SAVE_WORK_BUTTON) {
            self.notices.dismiss();
        }
        // A task says whether its solution is saved. An empty change makes it render again.
        self.store.mark_changed();
        true
    }

    /// Whether the open guide can bring the run back: it is a step's, or part of the answers.
    pub(super) fn shows_guide_run(&self) -> bool {
        let is_guide_run = guide::with_player(self, |player, s| {
            let is_practice = matches!(player.source, GuideSource::Builtin(_));
            if is_practice || player.guide.is_assignment {
                let has_other_title =
                    player.has_other_title(s) && player.step().programming_task().is_none();
                !player.is_other_scenario_open(s) && !has_other_title
            } else {
                !player.has_deviated(s)
            }
        });
        is_guide_run == Some(true)
    }

    /// Whether a card of the start screen or the gallery leads to the open run.
    pub(crate) fn shows_example(&self) -> bool {
        let session = self.store.read();
        let tree = session.document.tree();
        // Playing on moves the end, which is no change.
        let scenario = Scenario {
            until_us: tree.original_scenario.until_us,
            ..session.document.scenario()
        };
        let has_own_words = scenario.subtitle() != tree.original_scenario.subtitle()
            || scenario.title != tree.original_scenario.title
            || scenario.has_user_names()
            || !scenario.own_steps().is_empty()
            || scenario.replacements() != tree.original_scenario.replacements();
        scenario.builtin().is_some()
            && tree.branches().len() == 1
            && tree.work.faulty_script.borrow().is_none()
            && !has_own_words
            && !scenario.has_own_program()
    }
}
