//! Saves the open run as work, and follows what other tabs save.

use super::addresses::current_session;
use super::command::Command;
use super::parts::Part;
use super::{Page, PageMode};
use crate::features::guide::{self, GuideSource};
use crate::features::start::{self, WorkCommand};
use crate::features::{documents, experiment, program};
use crate::persistence::work::{Item, Kind, NOT_SAVED_WARNING, Version, hash};
use crate::session::Session;
use lightcone_scenario::Scenario;
use std::rc::Rc;

const SAVE_WORK_BUTTON: (&str, Command) = ("Save all work", Command::Work(WorkCommand::SaveBackup));

/// Notes that the run is a link's or an example, and not the user's work, as long as it stays as it
/// is now.
pub(crate) fn mark_as_viewed(session: &mut Session) {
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

    /// Saves the open run in the place of its earlier revision.
    pub(super) fn save_run(&self, address: &str) -> Version {
        let saved = self.store.change(|s| s.snapshot_for_storage(String::new()));
        let link = &saved.tree.work;
        link.viewed_revision.set(None);
        let revision = saved.revision();
        let seen = link.version.get();
        // Opening the same file twice makes one item. This tab gets its own with its first edit,
        // and not earlier, even if that item changes.
        let twin = link.twin.get().filter(|twin| twin.revision == revision);
        if seen.is_none()
            && let Some(same) = twin.or_else(|| self.work.find_revision(Kind::Run, revision))
        {
            link.twin.set(Some(same));
            return same;
        }

        let session = self.store.read();
        let mut item = Item::new(Kind::Run, &session.title(), &saved.to_json(None));
        item.version.revision = revision;
        item.lab = session.lab().spec().title.into();
        item.has_program = session.document.program().is_some();
        item.alias = hash(address);
        let version = self.work.save(item, seen);
        link.version.set(Some(version));
        version
    }

    /// Brings all that is open up to date with what other tabs have saved.
    pub(super) fn follow_other_tabs(&mut self) {
        start::list_work(self);
        if self.mode != PageMode::Normal || !self.platform.has_part(Part::All) {
            return;
        }
        self.follow_run();
        program::follow_item(self);
        experiment::follow_item(self);
        documents::follow_items(self);
    }

    fn follow_run(&mut self) {
        let Some(mut current) = current_session(&*self.platform, &self.work, &self.store.read())
        else {
            return;
        };
        let shown = self.store.change(|s| s.snapshot_for_storage(String::new()));
        // An edit that is about to be saved is newer still.
        if shown.tree.work.version.get().map(|seen| seen.revision) == Some(shown.revision()) {
            shown.tree.work.assign(&current.document.tree().work);
            current.document.set_work_link(Rc::clone(&shown.tree.work));
            current.viewer().set_diagram_length(self.diagram_length());
            self.store
                .change(|s| s.replace(current, "the change in another tab".into()));
            self.after_change();
        }
    }

    pub(super) fn dismiss_notice(&mut self) {
        self.url.is_warning_dismissed |= self.notices.button() == Some(SAVE_WORK_BUTTON);
        self.notices.dismiss();
    }

    /// Warns after a save has failed. Returns whether the page must render.
    pub(super) fn report_unsaved_work(&mut self) -> bool {
        let is_unsaved = self.work.has_unsaved_work();
        let was_unsaved = std::mem::replace(&mut self.url.has_storage_warning, is_unsaved);
        // An edit dismisses any notice, but only the user may dismiss this one for good.
        let is_covered =
            is_unsaved && self.notices.text().is_none() && !self.url.is_warning_dismissed;
        if was_unsaved == is_unsaved && !is_covered {
            return false;
        }
        self.url.is_warning_dismissed = false;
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
            if player.has_unkept_text(s) {
                false
            } else if is_practice || player.guide.is_assignment {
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
        session.document.tree().branches().len() == 1
            && !session.run().scenario().has_own_program()
            && is_unchanged(&session)
    }

    /// The saved program, if the open run is just one of its scenarios. The program is then all the
    /// work that there is, and the run gets no card of its own.
    pub(crate) fn program_shown_alone(&self) -> Option<Version> {
        let session = self.store.read();
        let tree = session.document.tree();
        let version = tree.work.program.get()?;
        let is_alone =
            tree.work.version.get().is_none() && !tree.has_own_branches() && is_unchanged(&session);
        is_alone.then_some(version)
    }
}

/// Whether the run is one of its lab's scenarios, with no action or word of the user's.
fn is_unchanged(session: &Session) -> bool {
    let original = &session.document.tree().original_scenario;
    // Playing on moves the end, which is no change.
    let scenario = Scenario {
        until_us: original.until_us,
        ..session.document.scenario()
    };
    scenario.builtin().is_some() && !has_own_words(&scenario, original)
}

/// Whether the user has typed a title, a name, a sentence or a script that gives no run.
fn has_own_words(scenario: &Scenario, original: &Scenario) -> bool {
    scenario.subtitle() != original.subtitle()
        || scenario.title != original.title
        || scenario.has_user_names()
        || !scenario.own_steps().is_empty()
        || !scenario.remarks().is_empty()
        || scenario.replacements() != original.replacements()
        || scenario.faulty_script().is_some()
}
