//! Which steps of an overview are open.

use lightcone_engine::Run;
use lightcone_engine::story::Story;
use lightcone_trace::RecordId;

/// Playback passes over a repetition of more episodes than this. A click opens it.
const PLAYED_EPISODES_MAX: usize = 6;

#[derive(Default)]
pub(crate) struct OverviewState {
    /// The steps that the user has opened, each by a record. This holds while the cursor stays at
    /// that position.
    chosen: Option<(u32, Vec<RecordId>)>,
    /// The first record of the user's latest action.
    latest_action: Option<RecordId>,
}

impl OverviewState {
    pub(in crate::session) fn set_latest_action(&mut self, latest_action: Option<RecordId>) {
        self.latest_action = latest_action;
    }

    /// Keeps exactly these steps open until the cursor moves.
    pub(super) fn set_open_steps(&mut self, run: &Run, records: Vec<RecordId>) {
        self.chosen = Some((run.position(), records));
    }

    /// A record of each step that is open in an overview.
    pub(super) fn open_steps(
        &self,
        story: &Story,
        position: u32,
        is_playing: bool,
        is_at_end: bool,
    ) -> Vec<RecordId> {
        if let Some((_, chosen)) = self
            .chosen
            .as_ref()
            .filter(|(at, _)| *at == position && !is_playing)
        {
            return chosen.clone();
        }
        let Some(current) = story.step_at(position.saturating_sub(1)) else {
            return Vec::new();
        };
        let reached = story.steps[..=current].iter().rev();
        if is_at_end {
            let mut results = reached
                .take_while(|step| self.latest_action.is_some_and(|action| action <= step.end));
            return results
                .find(|step| !step.is_folded)
                .map(|step| step.first)
                .into_iter()
                .collect();
        }
        reached
            .take(1)
            .filter(|step| !step.is_folded || step.episodes.len() <= PLAYED_EPISODES_MAX)
            .map(|step| step.first)
            .collect()
    }
}
