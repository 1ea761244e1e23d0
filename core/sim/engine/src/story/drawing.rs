//! A drawing fixes the arrival of each message with an action. Those actions are no part of its story.

use crate::Run;
use lightcone_protocol::episodes::{EpisodeId, EpisodeLog};
use lightcone_scenario::Scenario;
use lightcone_trace::{Action, MessageChange, RecordKind};
use std::cell::LazyCell;

/// Whether actions decide what happens to every message, in a lab whose runs can be drawn. A drawing
/// of several messages may be followed by ordinary ones.
pub fn is_drawing(scenario: &Scenario) -> bool {
    if !scenario.lab.capabilities().drawing {
        return false;
    }
    let mut sends: usize = 0;
    let mut fixed = 0;
    for planned in &scenario.acts {
        match &planned.act {
            Action::Request(request) if request.operation.name != "local" => sends += 1,
            Action::Message { .. } if fixed + 1 < sends => return false,
            Action::Message { .. } => fixed += 1,
            Action::Workload(_) => return false,
            _ => {}
        }
    }
    fixed >= sends.clamp(1, 2)
}

/// Keeps the arrival times of a drawing out of the steps, from the episode `first` on.
pub(super) fn hide_arrival_times(run: &Run, log: &mut EpisodeLog, first: EpisodeId) {
    let is_drawn = LazyCell::new(|| is_drawing(run.scenario()));
    for episode in first..log.episodes().len() as EpisodeId {
        let id = log.episode(episode).first;
        let sets_arrival = run.trace().record(id).kind == RecordKind::Act
            && matches!(
                run.action_of(id),
                Some(Action::Message {
                    surgery: MessageChange::DeliverIn(_),
                    ..
                })
            );
        if sets_arrival && *is_drawn {
            log.episode_mut(episode).is_trivial = true;
        }
    }
}
