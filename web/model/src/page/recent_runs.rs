//! The runs that the user has written or changed, for the start screen.

use super::Page;
use super::url_sync::{RUN_STORAGE_KEY, STORED_RUN_FRAGMENT};
use crate::branches::SavedSession;
use crate::guide::builtin_names;
use crate::platform::Platform;
use crate::session::Session;
use crate::share_link::{Link, holds_run};
use crate::storage::StorageArea;
use lightcone_program::Edition;
use lightcone_scenario::{Labs, Scenario};
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh64::xxh64;

const STORAGE_KEY: &str = "lightcone.recent";
const RUNS_MAX: usize = 8;
/// Browsers allow about 5 MB, which the open run, programs and answers also need.
const LIST_BYTES_MAX: usize = 1_000_000;
const RUN_BYTES_MAX: usize = LIST_BYTES_MAX / 3;
/// Tells apart the runs that are too long for a link.
pub(super) const CHECKSUM_FIELD: &str = "&recent=";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RecentRun {
    pub title: String,
    /// The lab's title.
    pub lab: String,
    /// The URL fragment that opens it.
    pub fragment: String,
    checksum: u64,
    /// The session with all its branches or, if that is too large, a link to the current one.
    pub(super) stored: String,
}

/// Newest first. This never loads a program.
pub fn recent_runs(platform: &dyn Platform) -> Vec<RecentRun> {
    match platform.storage().read(StorageArea::Local, STORAGE_KEY) {
        Some(json) => serde_json::from_str(&json).unwrap_or_default(),
        None => Vec::from_iter(
            platform
                .storage()
                .load_saved(RUN_STORAGE_KEY)
                .into_iter()
                .find_map(|stored| read_last_run(platform.labs(), stored)),
        ),
    }
}

/// Earlier versions stored only the last run.
fn read_last_run(labs: Labs, stored: String) -> Option<RecentRun> {
    let (fragment, title) = SavedSession::hash_and_title(&stored)
        .ok()
        .or_else(|| holds_run(&stored).then(|| (stored.clone(), None)))?;
    let lab_id = Link::parse(labs, &fragment)
        .value("lab")
        .unwrap_or_default();
    let lab = labs
        .all()
        .find(|lab| lab.spec().id == lab_id)
        .map_or("", |lab| lab.spec().title)
        .into();
    let title = title.unwrap_or_else(|| "Your last run".into());
    Some(RecentRun {
        title,
        lab,
        fragment: unique_fragment(&fragment, 0),
        checksum: 0,
        stored,
    })
}

fn unique_fragment(fragment: &str, checksum: u64) -> String {
    if fragment.starts_with(STORED_RUN_FRAGMENT) {
        format!("{fragment}{CHECKSUM_FIELD}{checksum}")
    } else {
        fragment.into()
    }
}

/// Identifies a run, however far it has been played.
pub(super) fn checksum(session: &Session) -> u64 {
    let json = Scenario {
        until_us: 0,
        ..session.scenario()
    }
    .to_json_line();
    xxh64(json.as_bytes(), session.tree().branches().len() as u64)
}

pub(super) fn is_listed(platform: &dyn Platform, checksum: u64) -> bool {
    recent_runs(platform)
        .iter()
        .any(|run| run.checksum == checksum)
}

/// Drops the oldest runs until the list fits. If not even the newest does, the stored list stays.
fn store(platform: &dyn Platform, runs: &[RecentRun]) {
    for count in (runs.len().min(1)..=runs.len().min(RUNS_MAX)).rev() {
        let json =
            serde_json::to_string(&runs[..count]).expect("strings and numbers can be serialised");
        if json.len() <= LIST_BYTES_MAX
            && platform
                .storage()
                .write(StorageArea::Local, STORAGE_KEY, &json)
        {
            return;
        }
    }
}

impl Page {
    /// Lets the run that the address has just opened keep its entry when it changes.
    pub(super) fn find_among_recent_runs(&self) {
        let fragment = self.platform.url_fragment();
        let linked = recent_runs(&*self.platform)
            .into_iter()
            .find(|run| run.fragment == fragment);
        self.url.recent_run.set(Some(
            linked.map_or_else(|| checksum(&self.store.read()), |run| run.checksum),
        ));
    }

    /// Puts the open run first, in the place of its earlier version.
    pub(super) fn update_recent_runs(
        &self,
        mut runs: Vec<RecentRun>,
        fragment: &str,
        snapshot: &str,
        link: &str,
    ) {
        let earlier = self.url.recent_run.take();
        let stored = [snapshot, link]
            .into_iter()
            .find(|text| text.len() <= RUN_BYTES_MAX);
        if let Some(stored) = stored.filter(|_| !self.shows_builtin_content()) {
            let session = self.store.read();
            let checksum = checksum(&session);
            // Undo may have returned to another run of the list. The one that was left then stays.
            let replaced = if runs.iter().any(|run| run.checksum == checksum) {
                Some(checksum)
            } else {
                earlier
            };
            runs.retain(|run| Some(run.checksum) != replaced);
            let (title, lab) = (session.title(), session.lab().spec().title.into());
            let fragment = unique_fragment(fragment, checksum);
            runs.insert(
                0,
                RecentRun {
                    title,
                    lab,
                    fragment,
                    checksum,
                    stored: stored.into(),
                },
            );
            self.url.recent_run.set(Some(checksum));
        }
        store(&*self.platform, &runs);
    }

    /// Whether the start screen's cards lead to what is open.
    fn shows_builtin_content(&self) -> bool {
        if let Some(guide) = self.guide.url_value() {
            let name = guide
                .rsplit_once('.')
                .map_or(guide.as_str(), |(name, _step)| name);
            return builtin_names().any(|builtin| builtin == name);
        }
        let session = self.store.read();
        // Playing on moves the end, which is no change.
        let scenario = Scenario {
            until_us: session.tree().original_scenario.until_us,
            ..session.scenario()
        };
        let has_own_program = session.program().is_some() && Edition::of(&scenario).is_none();
        scenario.builtin().is_some() && session.tree().branches().len() == 1 && !has_own_program
    }
}
