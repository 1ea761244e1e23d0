//! What a presented run does differently: it keeps its future to itself, and returns to the talk
//! after a detour.

use crate::session::document::undo::UndoStep;
use crate::session::{Document, Player, SavedSession, Session, WorkLink};
use lightcone_scenario::Scenario;
use lightcone_trace::{Action, ActionTime, PlannedAction};
use std::rc::Rc;

/// A presented run as the speaker has prepared it, and the last place at which it was unchanged.
pub(super) struct Talk {
    bookmark: UndoStep,
    prepared: Scenario,
    title: String,
    /// A run that was live from the start has no steps to return to.
    was_live: bool,
}

impl Talk {
    fn is_improvised(&self, action: &PlannedAction) -> bool {
        !self.prepared.acts.contains(action)
    }
}

/// How playback behaves. Apart from its captions, the stage differs from the page only in these rules.
#[derive(Clone, Copy)]
pub(in crate::session) struct PlaybackRules {
    /// The user directs the run as it happens. An action in a pause then leaves time where it is,
    /// and a finished example goes on with the next action.
    pub is_directed_live: bool,
    /// A presentation's step plays through a violation, so Play stops at it again.
    pub repeats_stops: bool,
    /// The diagram must not give away later steps, even after a rehearsal. The forecast then keeps
    /// the axis and the steps as they are.
    pub hides_future: bool,
    /// The class has to follow each message of what the speaker improvises.
    pub follows_each_message: bool,
}

impl Player {
    pub fn is_presented(&self) -> bool {
        self.talk.is_some()
    }

    /// Whether a later action would surprise the speaker after `actions`. Those of an abandoned
    /// attempt would, and so would all once the speaker makes the requests. After a fault the prepared
    /// ones stay, since they show what the fault changes.
    pub(in crate::session) fn is_unwanted_after(&self, actions: &[Action], later: &Action) -> bool {
        let takes_over = actions
            .iter()
            .any(|action| matches!(action, Action::Request(_)));
        let is_prepared = |talk: &Talk| {
            talk.prepared
                .acts
                .iter()
                .any(|planned| planned.act == *later)
        };
        !self.has_guide()
            && self
                .talk
                .as_ref()
                .is_some_and(|talk| takes_over || !is_prepared(talk))
    }
}

impl Session {
    pub(in crate::session) fn playback_rules(&self) -> PlaybackRules {
        let is_presented = self.player.is_presented();
        let is_live = self.player.has_been_live();
        let is_talk = is_presented && !is_live && !self.player.has_guide();
        PlaybackRules {
            is_directed_live: is_presented || is_live,
            repeats_stops: is_presented,
            hides_future: is_talk
                && self.document.comparison().is_none()
                && self.view.has_forecast(),
            follows_each_message: self.player.improvised_from_us(&self.document).is_some(),
        }
    }

    pub(crate) fn set_presented(&mut self, is_presented: bool) {
        self.store_detour_apart();
        self.player.talk = is_presented.then(|| talk_at_cursor(self));
        self.player
            .playback
            .forget_stops_from(self.run().position());
        self.viewer().on_cursor_moved();
    }

    /// Takes the open run as the prepared one, if a run is presented.
    pub fn restart_talk(&mut self) {
        if self.player.is_presented() {
            self.player.talk = Some(talk_at_cursor(self));
        }
    }

    /// Call this before each command that may begin a detour.
    pub(crate) fn move_bookmark(&mut self) {
        if !self.player.live.has_started && !self.player.is_on_detour(&self.document) {
            self.restart_talk();
        }
    }

    /// Makes a detour a piece of work of its own, so that it is never saved over the prepared run.
    pub(in crate::session) fn store_detour_apart(&mut self) {
        let work = &self.document.tree().work;
        if self
            .player
            .detour(&self.document)
            .is_some_and(|talk| Rc::ptr_eq(&talk.bookmark.tree.work, work))
        {
            let link = WorkLink {
                viewed_revision: work.viewed_revision.clone(),
                ..WorkLink::default()
            };
            self.document.set_work_link(Rc::new(link));
        }
    }

    /// Takes the open run as a detour from this talk.
    pub(crate) fn resume_detour(&mut self, talk: SavedSession) {
        self.player.talk = Some(talk_at_cursor(&mut Session::from_saved(self.labs(), talk)));
    }

    /// It stands still while the speaker improvises. A new one would give away how that ends.
    pub fn stage_title(&self) -> String {
        match &self.player.talk {
            Some(talk)
                if self.player.improvised_from_us(&self.document).is_some()
                    && !self.player.has_guide() =>
            {
                talk.title.clone()
            }
            _ => self.shown_title(),
        }
    }

    /// Undo leads back to the detour.
    pub(crate) fn return_to_talk(&mut self) {
        if let Some(talk) = self.player.detour(&self.document) {
            self.return_to(talk.bookmark.clone(), false, "return to the talk");
        }
    }
}

fn talk_at_cursor(s: &mut Session) -> Talk {
    Talk {
        bookmark: s.capture_undo_step(String::new()),
        prepared: s.run().scenario().clone(),
        title: lasting_title(s),
        was_live: s.player.live.has_started,
    }
}

/// An automatic title lists what has happened, which a live run would soon outgrow.
fn lasting_title(s: &Session) -> String {
    let scenario = s.run().scenario();
    if s.player.has_been_live() && s.title() != scenario.name() {
        return scenario.replacements().apply(s.lab().spec().title);
    }
    s.shown_title()
}

impl Player {
    /// The talk, if the speaker is on a detour from it: its run has been changed, or has gone live.
    /// A guide has its own way back.
    fn detour(&self, document: &Document) -> Option<&Talk> {
        let talk = self.talk.as_ref()?;
        let is_changed = self.live.has_started || *document.run().scenario() != talk.prepared;
        (is_changed && !talk.was_live && !self.has_guide()).then_some(talk)
    }

    /// Where the speaker has left the talk, during a detour.
    pub(crate) fn saved_talk(&self, document: &Document) -> Option<SavedSession> {
        let bookmark = &self.detour(document)?.bookmark;
        Some(SavedSession {
            hash: String::new(),
            tree: bookmark.tree.clone(),
            at_us: bookmark.at_us as u64,
            position: bookmark.position,
            view_settings: bookmark.view_settings.clone(),
            compared: None,
        })
    }

    pub fn is_on_detour(&self, document: &Document) -> bool {
        self.detour(document).is_some()
    }

    /// The time from which a presented run is not what the speaker has prepared.
    pub(crate) fn improvised_from_us(&self, document: &Document) -> Option<u64> {
        if self.is_presented() && self.live.has_started {
            return Some(0);
        }
        let talk = self.detour(document)?;
        let trace = document.run().trace();
        let actions = document.run().scenario().acts.iter();
        let times_us = actions
            .filter(|action| talk.is_improvised(action))
            .filter_map(|action| match action.when {
                ActionTime::At(us) => Some(us),
                ActionTime::After(id) => (id < trace.len()).then(|| trace.record(id).at_us),
            });
        Some(times_us.fold(talk.bookmark.at_us as u64, u64::min))
    }
}
