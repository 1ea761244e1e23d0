//! Finds the stored run that an address stands for, and keeps a tab's run for a reload.

use super::Page;
use super::parts::Part;
use super::platform::{HistoryEntryId, Platform};
use crate::features::{presentation, program};
use crate::persistence::migrations;
use crate::persistence::share_link::Link;
use crate::persistence::storage::StorageArea;
use crate::persistence::work::{Item, Kind, Version, WorkStore, hash, stored_items};
use crate::session::{PlayerCommand, SavedSession, Session};

/// Starts the address of a run that is only in this browser.
pub(super) const STORED_RUN_FRAGMENT: &str = "s=stored";
/// The session that a reload restores, whether or not it is the user's work.
const TAB_RUN_KEY: &str = "lightcone.run";
/// The session of the history entry that was left last, so that Back restores its view too.
const PREVIOUS_TAB_RUN_KEY: &str = "lightcone.left";
/// The history entry that [`TAB_RUN_KEY`] belongs to.
const TAB_RUN_ENTRY_KEY: &str = "lightcone.run-entry";
/// A history entry's tag follows. The value is the item that the entry has shown, since its address
/// holds only the run as it was then.
const ENTRY_ITEM_PREFIX: &str = "lightcone.entry-item.";
/// The addresses that the page has replaced last, newest first. Each line has an address's hash and
/// its entry's tag.
const FORMER_ADDRESSES_KEY: &str = "lightcone.former-addresses";
/// More than the page writes while a slow reload is under way.
const FORMER_ADDRESSES_MAX: usize = 8;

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
fn is_reload_of(platform: &dyn Platform, tag: &str) -> bool {
    let entry = platform.history_entry_id();
    platform.is_reload_or_history_navigation() && entry.is_some_and(|id| id.tag() == tag)
}

/// Chromium forgets an entry's id if the page writes the address once a reload has begun, and then
/// loads the former address. This gives the entry its id back. Call it before anything reads that.
pub(super) fn recover_entry_id(platform: &dyn Platform) {
    if platform.is_reload_or_history_navigation()
        && platform.history_entry_id().is_none()
        && let Some(id) = entry_of_former_address(platform)
    {
        platform.set_history_entry_id(id);
    }
}

fn entry_of_former_address(platform: &dyn Platform) -> Option<HistoryEntryId> {
    let prefix = format!("{} ", hash(&platform.url_fragment()));
    let lines = platform
        .storage()
        .read(StorageArea::Session, FORMER_ADDRESSES_KEY)?;
    HistoryEntryId::from_tag(lines.lines().find_map(|line| line.strip_prefix(&prefix))?)
}

/// The session that this tab last had at an address.
fn tab_session(platform: &dyn Platform, fragment: &str) -> Option<String> {
    let read = |key| platform.storage().read(StorageArea::Session, key);
    if read(TAB_RUN_ENTRY_KEY).is_some_and(|tag| is_reload_of(platform, &tag)) {
        return read(TAB_RUN_KEY);
    }
    let is_unnamed = fragment.split("&guide=").next() == Some(STORED_RUN_FRAGMENT);
    let texts = [
        read(TAB_RUN_KEY),
        read(PREVIOUS_TAB_RUN_KEY),
        migrations::shared_session(platform.storage()),
    ];
    texts.into_iter().flatten().find(|text| {
        SavedSession::belongs_to_hash(text, fragment)
            || (is_unnamed && migrations::link_of_session(text).is_some())
    })
}

/// The revision that the address names, or else the one that its history entry has shown.
pub(crate) fn linked_version(platform: &dyn Platform) -> Option<Version> {
    let of_entry = || {
        let key = format!("{ENTRY_ITEM_PREFIX}{}", platform.history_entry_id()?.tag());
        platform.storage().read(StorageArea::Session, &key)
    };
    let link = Link::parse(platform.labs(), &platform.url_fragment());
    Version::parse(&link.value("work").or_else(of_entry)?)
}

/// The item that the address or its history entry refers to: by its id, or by the hash of the link
/// that it was saved under. `items` are newest first.
fn linked_item<'a>(platform: &dyn Platform, items: &'a [Item]) -> Option<&'a Item> {
    let fragment = platform.url_fragment();
    if let Some((_, id)) = migrations::split_recent_address(&fragment) {
        return items.iter().find(|item| item.version.id == id);
    }
    let Some(linked) = linked_version(platform).map(Version::item) else {
        let alias = hash(&fragment);
        return items.iter().find(|item| item.alias == alias);
    };
    items.iter().find(|item| item.version.item() == linked)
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

/// What the address stands for. This tab's session comes first, then a saved run or program, and
/// then the link itself.
pub(super) fn resolve_address(platform: &dyn Platform, work: &WorkStore) -> Address {
    let labs = platform.labs();
    let fragment = platform.url_fragment();
    let recent = migrations::split_recent_address(&fragment);
    let items = [Kind::Run, Kind::Program]
        .map(|kind| work.items(Some(kind)))
        .concat();
    let item = linked_item(platform, &items);
    let in_tab = tab_session(platform, &fragment);

    let from_tab = in_tab
        .as_ref()
        .and_then(|text| SavedSession::parse(labs, text).ok());
    let stored = from_tab
        .map(|saved| Session::from_saved(labs, saved))
        .or_else(|| session_of(platform, item?));
    if let Some(mut session) = stored {
        if fragment.ends_with("&end=1") || recent.is_some() {
            session
                .viewer()
                .handle_player_command(PlayerCommand::SeekEdge { end: true });
        }
        return Address::Stored(Box::new(session));
    }

    let text = in_tab.or(item.map(Item::body)).unwrap_or_default();
    // A recent run may have been deleted. The rest of its address still holds one branch.
    let link = migrations::link_of_session(&text).or(recent.map(|(link, _)| link));
    Address::Link(link.unwrap_or(&fragment).into())
}

/// Opens a saved run, or the first scenario of a saved program.
fn session_of(platform: &dyn Platform, item: &Item) -> Option<Session> {
    let labs = platform.labs();
    if item.version.kind == Kind::Program {
        let session = program::opening_session(labs, &item.body(), &item.attachments).ok()?;
        session.document.tree().work.program.set(Some(item.version));
        return Some(session);
    }
    let saved = SavedSession::parse(labs, &item.body()).ok()?;
    saved.tree.work.version.set(Some(item.version));
    // A saved run has its own copy of the program, which later edits of that program leave alone.
    saved.tree.work.program.set(None);
    Some(Session::from_saved(labs, saved))
}

/// The session's item as it is now, if it has been changed elsewhere.
pub(super) fn current_session(
    platform: &dyn Platform,
    work: &WorkStore,
    session: &Session,
) -> Option<Session> {
    let item = work.successor(session.document.tree().work.version.get()?)?;
    let can_open =
        platform.has_part(Part::All) && (!item.has_program || platform.has_part(Part::Interpreter));
    can_open.then(|| session_of(platform, &item))?
}

impl Page {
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
        let tag = self.entry_tag();
        let shown = if self.experiment.is_open {
            self.experiment.version
        } else {
            version
        };
        let item = shown.map(|version| version.to_string());
        for (key, value) in [
            (TAB_RUN_KEY, Some(&json)),
            (TAB_RUN_ENTRY_KEY, Some(&tag)),
            (&format!("{ENTRY_ITEM_PREFIX}{tag}"), item.as_ref()),
        ] {
            let value = value.map(String::as_str);
            self.platform
                .storage()
                .replace(StorageArea::Session, key, value);
        }
        presentation::keep_for_reload(self);
    }

    pub(super) fn keep_for_back(&self) {
        let storage = self.platform.storage();
        let run = storage.read(StorageArea::Session, TAB_RUN_KEY);
        storage.replace(StorageArea::Session, PREVIOUS_TAB_RUN_KEY, run.as_deref());
    }

    /// Call this before the address is replaced by `next`.
    pub(super) fn keep_former_address(&self, next: &str) {
        if self.mode.is_embedded() || self.platform.url_fragment() == next {
            return;
        }
        let storage = self.platform.storage();
        let latest = format!(
            "{} {}",
            hash(&self.platform.url_fragment()),
            self.entry_tag()
        );
        let earlier = storage
            .read(StorageArea::Session, FORMER_ADDRESSES_KEY)
            .unwrap_or_default();
        let lines = Vec::from_iter(
            [&*latest]
                .into_iter()
                .chain(earlier.lines())
                .take(FORMER_ADDRESSES_MAX),
        );
        storage.write(
            StorageArea::Session,
            FORMER_ADDRESSES_KEY,
            &lines.join("\n"),
        );
    }
}
