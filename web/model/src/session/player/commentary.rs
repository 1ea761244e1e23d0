//! The caption of a presented run, and the time that it takes to read.
//!
//! What the speaker has prepared is told by its steps, and all else by a [`Commentator`]. Playback
//! goes on while a caption is read, but waits just before the event that would replace it.

use crate::session::{Document, Player, ScenarioCacheKey, Session, Viewer};
use lightcone_engine::Run;
use lightcone_engine::story::Commentator;
use lightcone_figures::slides::seconds_to_read;
use lightcone_protocol::episodes::Sentence;
use lightcone_trace::RecordId;

/// After a jump, the latest sentence is looked for among this many records.
const RECALLED_RECORDS_MAX: u32 = 2_000;
/// The next caption is looked for this many instants at a time, which bounds the cost of a frame.
const LOOKAHEAD_INSTANTS_MAX: usize = 20;
/// No lab has more records in one instant, unless a program loops.
const INSTANT_RECORDS_MAX: u32 = 5_000;

#[derive(Default)]
pub(in crate::session) struct Commentary {
    /// With the generation of the run that it has read.
    commentator: Option<(u32, Commentator)>,
    latest: Option<Sentence>,
    /// The record of the caption on the stage, and the seconds that it still needs.
    reading: (Option<RecordId>, f64),
    lookahead: Option<Lookahead>,
}

/// How far playback can go from a position without passing a caption.
#[derive(Clone, Copy)]
struct Lookahead {
    scenario: ScenarioCacheKey,
    from: RecordId,
    until_us: u64,
    /// Whether a caption comes at that time. Otherwise the search has ended there.
    has_caption: bool,
}

impl Session {
    /// Whether the audience is still reading.
    pub(super) fn is_caption_unread(&self) -> bool {
        let (record, unread_s) = self.player.commentary.reading;
        let is_new = caption(self).map(|(record, _)| record) != record;
        self.player.paces_by_captions() && (is_new || unread_s > 0.0)
    }

    /// Counts `seconds` as reading time, and returns the time that playback must not pass.
    pub(super) fn wait_for_caption(&mut self, seconds: f64) -> f64 {
        if !self.player.paces_by_captions() {
            return f64::MAX;
        }
        let caption = caption(self);
        let (record, needed_s) = (
            caption.map(|(id, _)| id),
            caption.map_or(0.0, |(_, text)| seconds_to_read(text)),
        );
        let pace = self.player.playback.pace().max(1.0);
        let reading = &mut self.player.commentary.reading;
        if reading.0 != record {
            *reading = (record, needed_s.into());
        }
        reading.1 -= seconds * pace;

        let ahead = current_lookahead(self);
        self.player.commentary.lookahead = Some(ahead);
        let waits = ahead.has_caption && self.is_caption_unread();
        let limit_us = ahead.until_us.saturating_sub(waits.into());
        (limit_us as f64).max(self.player.playback.view_us())
    }
}

impl Player {
    pub(in crate::session) fn take_commentary(&mut self) -> Commentary {
        std::mem::take(&mut self.commentary)
    }

    /// The time from which the commentary tells a presented run.
    pub(crate) fn commentary_from_us(&self, document: &Document) -> Option<u64> {
        if self.has_guide() {
            return None;
        }
        let improvised_us = self.improvised_from_us(document)?;
        let scenario = document.run().scenario();
        if self.has_been_live() && !scenario.effective_steps().is_empty() {
            return scenario.automatic_steps_from_us();
        }
        Some(improvised_us)
    }

    fn is_commented(&self, document: &Document, run: &Run, id: RecordId) -> bool {
        self.commentary_from_us(document)
            .is_some_and(|us| run.trace().record(id).at_us >= us)
    }

    /// The commentary's sentence at the cursor, unless a step tells that part of the run.
    pub(crate) fn comment(&self, document: &Document) -> Option<&Sentence> {
        let latest = self.commentary.latest.as_ref()?;
        let is_past = latest.record < document.run().position();
        (is_past && self.is_commented(document, document.run(), latest.record)).then_some(latest)
    }

    fn paces_by_captions(&self) -> bool {
        let playback = &self.playback;
        self.is_presented()
            && !self.has_guide()
            && playback.tells_story()
            && playback.pace().is_finite()
    }
}

/// The record and the words of the caption.
fn caption(s: &Session) -> Option<(RecordId, &str)> {
    if let Some(comment) = s.player.comment(&s.document) {
        return Some((comment.record, &comment.text));
    }
    let step = &s.view.story.steps()[s.view.story.current_step(s.run())?];
    Some((step.event.id, &step.event.step.says))
}

fn current_lookahead(s: &Session) -> Lookahead {
    let scenario = s.document.scenario_cache_key();
    let is_current = |ahead: &Lookahead| {
        ahead.scenario == scenario
            && ahead.from <= s.run().position()
            && ahead.until_us > s.player.playback.now_us()
    };
    let known = s.player.commentary.lookahead.filter(is_current);
    known.unwrap_or_else(|| {
        let (until_us, has_caption) = look_for_caption(s);
        Lookahead {
            scenario,
            from: s.run().position(),
            until_us,
            has_caption,
        }
    })
}

/// The time of the next caption and `true`, or else the time up to which there is none.
fn look_for_caption(s: &Session) -> (u64, bool) {
    let mut run = s.run().fork();
    let mut commentator = s.player.commentary.commentator.clone();
    for _ in 0..LOOKAHEAD_INSTANTS_MAX {
        let first = run.position();
        if !run.step() {
            return (u64::MAX, false);
        }
        run.seek_time(run.now_us(), INSTANT_RECORDS_MAX);
        let end = run.position();
        let has_comment = commentator
            .as_mut()
            .is_some_and(|(_, commentator)| !commentator.read(&run, end).is_empty());
        let has_caption = if s.player.is_commented(&s.document, &run, first) {
            has_comment
        } else {
            let mut steps = s.view.story.steps().iter();
            steps.any(|step| (first..end).contains(&step.event.id))
        };
        if has_caption {
            return (run.now_us(), true);
        }
    }
    (run.now_us(), false)
}

impl Viewer<'_> {
    /// Goes on with the commentary of a run that is the same as far as that has read.
    pub(in crate::session) fn continue_commentary(&mut self, mut commentary: Commentary) {
        if let Some((generation, _)) = &mut commentary.commentator {
            *generation = self.document.scenario_cache_key().run_generation;
        }
        self.player_mut().commentary = commentary;
        self.update_commentary();
    }

    /// Call this when the cursor has moved.
    pub(super) fn update_commentary(&mut self) {
        let known = self.player_mut().commentary.commentator.take();
        if self.player.commentary_from_us(&self.document).is_none() {
            self.player_mut().commentary.latest = None;
            return;
        }
        let generation = self.document.scenario_cache_key().run_generation;
        let position = self.run().position();
        let mut commentator = match known {
            Some((of, known)) if of == generation && known.is_behind_cursor(self.run()) => known,
            _ => {
                let commentary = &mut self.player_mut().commentary;
                (commentary.latest, commentary.lookahead) = (None, None);
                let first = position.saturating_sub(RECALLED_RECORDS_MAX);
                Commentator::new(self.run(), first, self.view.detail.clock_labels())
            }
        };
        let sentence = commentator.read(self.run(), position).pop();
        let commentary = &mut self.player_mut().commentary;
        commentary.commentator = Some((generation, commentator));
        commentary.latest = sentence.or(commentary.latest.take());
    }
}
