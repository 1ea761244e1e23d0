//! Settling: faults end, and when nothing moves any more but periodic traffic, liveness is judged.

use super::{Stage, World};
use lightcone_trace::frame::Status;
use lightcone_trace::{Act, Kind, NodeId};
use std::sync::Arc;

/// Periodic traffic may still bring news: so long nothing may have happened, in microseconds.
const QUIET_US: u64 = 3_000_000;
/// Where messages take long, so many of their ways must have been possible without news.
const QUIET_WAYS: u64 = 4;
/// Whoever still moves so long after the faults have ended is judged as he is, in microseconds.
const SETTLE_US_MAX: u64 = 120_000_000;
/// Where messages take long, that is after so many of their ways.
const SETTLE_WAYS: u64 = 24;
/// As long as there is news, it is so many times as long: whoever has much to do is not stuck.
const SETTLE_BUSY: u64 = 10;

/// How far settling has come.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) enum Settling {
    /// Nobody has asked for it.
    #[default]
    Off,
    /// Faults have ended; the last news came then.
    On { since_us: u64, news_us: u64 },
    /// Liveness was judged, and whether something still moved.
    Done { still_moves: bool },
}

impl Settling {
    pub(crate) fn is_on(self) -> bool {
        matches!(self, Settling::On { .. })
    }

    /// A timer has run out that was armed for once: what comes of it is news.
    pub(super) fn ran_out(&mut self, at_us: u64) {
        if let Settling::On { news_us, .. } = self {
            *news_us = at_us;
        }
    }

    /// Takes in that something happened at a process.
    pub(super) fn saw(&mut self, kind: Kind, at_us: u64) {
        let news = !matches!(kind, Kind::Send | Kind::Receive | Kind::Timeout);
        if let (Settling::On { news_us, .. }, true) = (self, news) {
            *news_us = at_us;
        }
    }
}

impl World {
    /// Ends all faults.
    pub(super) fn settle(&mut self, stage: &mut Stage<'_>, act: &Arc<Act>) {
        self.network.settle();
        for load in &mut self.loads {
            load.done = load.workload.count;
        }
        self.accept(stage, Kind::Act, act);
        self.settling = Settling::On { since_us: self.now_us, news_us: self.now_us };
        for node in 0..self.processes.len() as NodeId {
            let done = match self.processes[usize::from(node)].status {
                Status::Up => Ok(()),
                Status::Paused => self.resume(stage, node),
                Status::Crashed => self.restart(stage, node),
            };
            // A process that has not started yet will.
            drop(done);
        }
    }

    /// Judges liveness, once, when the next event would only be periodic traffic. True when it did.
    pub(super) fn judge_if_settled(&mut self, stage: &mut Stage<'_>, event_us: Option<u64>, limit_us: u64) -> bool {
        let Settling::On { since_us, news_us } = self.settling else { return false };
        let still_moves = match event_us {
            None => false,
            Some(at_us) if at_us > limit_us => return false,
            Some(at_us) => {
                let way_us = self.network.slowest_us();
                let is_new = at_us <= news_us + QUIET_US.max(QUIET_WAYS * way_us);
                let works = is_new || self.is_at_work(stage);
                let is_quiet = !works && !self.is_busy(news_us);
                let most_us = SETTLE_US_MAX.max(SETTLE_WAYS * way_us) * if works { SETTLE_BUSY } else { 1 };
                if !is_quiet && at_us <= since_us + most_us {
                    return false;
                }
                !is_quiet
            }
        };
        self.settling = Settling::Done { still_moves };
        self.judge(stage, still_moves.then(|| self.now_us.saturating_sub(since_us)));
        true
    }

    /// Whether somebody has a timer for once: a piece of work takes its time.
    fn is_at_work(&self, stage: &Stage<'_>) -> bool {
        let mut timers = self.processes.iter().flat_map(|p| p.armed());
        timers.any(|t| !stage.history.machine.is_periodic(t.timer))
    }

    /// Whether something may still come of what was begun before the last news: on a link, or by a timer that was armed then.
    fn is_busy(&self, news_us: u64) -> bool {
        let mut timers = self.processes.iter().flat_map(|p| p.armed());
        self.links_busy() || timers.any(|t| t.armed_us <= news_us)
    }

    /// `moves_us`: for how long something has moved since the last fault, where it still does.
    fn judge(&mut self, stage: &mut Stage<'_>, moves_us: Option<u64>) {
        let history = &*stage.history;
        let mut findings = history.machine.settled(&mut *self.interior, history.records());
        if let Some(moves_us) = moves_us {
            let seconds = moves_us / 1_000_000;
            for (_, _, broken) in &mut findings {
                let known = &broken.explain;
                broken.explain = format!(
                    "{seconds} s after the last fault something still moves, so this may not be the end. {known}"
                );
            }
        }
        self.accuse(stage, findings);
    }
}
