//! Settling: ends all faults, waits until only periodic traffic remains, then checks liveness.

use super::{RunShared, World};
use lightcone_trace::frame::Status;
use lightcone_trace::{Action, NodeId, RecordKind};
use std::sync::Arc;

/// Time without progress after which a run counts as quiet. Until then, periodic traffic may still
/// cause some.
const QUIET_US: u64 = 3_000_000;
/// Time for the consequences of a late message or timer, which may pass through several processes
/// before any of them changes.
const GRACE_US: u64 = 1_000_000;
/// On slow links, quiet must last this many times the longest delay.
const QUIET_DELAY_FACTOR: u64 = 4;
/// Time after the last fault at which liveness is checked even if the system is still active.
const DEADLINE_US: u64 = 120_000_000;
/// On slow links, the deadline is this many times the longest delay.
const DEADLINE_DELAY_FACTOR: u64 = 24;
/// The deadline is extended by this factor while there is progress.
const BUSY_DEADLINE_FACTOR: u64 = 10;

#[derive(Clone, Copy, Debug, Default)]
pub(crate) enum SettleState {
    #[default]
    Off,
    /// Faults ended at `since_us`; the last progress was at `last_progress_us`. It is not quiet
    /// before `grace_end_us`. `recovery_us` is the lab's, kept here because every event needs it.
    On {
        since_us: u64,
        last_progress_us: u64,
        grace_end_us: u64,
        recovery_us: u64,
    },
    /// Liveness was checked. `still_active` is true if the deadline was reached first. A run that
    /// ends before `checked_us` does not get that far, although the findings have the earlier time
    /// `recorded_us`.
    Done {
        still_active: bool,
        checked_us: u64,
        recorded_us: u64,
    },
}

impl SettleState {
    pub(crate) fn is_in_progress(self) -> bool {
        matches!(self, SettleState::On { .. })
    }

    /// Counts an input as progress.
    pub(super) fn mark_progress(&mut self, at_us: u64) {
        if let SettleState::On {
            last_progress_us, ..
        } = self
        {
            *last_progress_us = at_us;
        }
    }

    /// Counts a process's record as progress, unless it could be periodic traffic.
    pub(super) fn observe_record(&mut self, kind: RecordKind, at_us: u64) {
        let is_progress = !matches!(
            kind,
            RecordKind::Send | RecordKind::Receive | RecordKind::Timeout
        );
        if is_progress {
            self.mark_progress(at_us);
        }
    }
}

/// How long after the last fault an active system is checked anyway. The lab's limit,
/// `settle_us_max`, never cuts short the time that slow links need.
fn deadline_us(max_delay_us: u64, is_working: bool, settle_us_max: u64) -> u64 {
    let for_slow_links_us = DEADLINE_DELAY_FACTOR * max_delay_us;
    let mut deadline_us = DEADLINE_US.max(for_slow_links_us);
    if is_working {
        deadline_us *= BUSY_DEADLINE_FACTOR;
    }
    deadline_us.min(settle_us_max.max(for_slow_links_us))
}

impl World {
    /// Notes the end of a message or timer that began at `start_us`.
    pub(super) fn end_activity(&mut self, shared: &RunShared<'_>, start_us: u64, is_timer: bool) {
        let SettleState::On {
            last_progress_us,
            grace_end_us,
            ..
        } = &mut self.settling
        else {
            return;
        };
        // Shorter timers are usually periodic, and have had the rest of the quiet time.
        let is_program = shared.store.machine.spec().program.is_some();
        let is_late = !is_timer || (is_program && self.now_us >= *last_progress_us + QUIET_US);
        if start_us <= *last_progress_us && is_late {
            *grace_end_us = self.now_us + GRACE_US;
        }
    }

    /// Ends all faults.
    pub(super) fn begin_settling(&mut self, shared: &mut RunShared<'_>, action: &Arc<Action>) {
        self.stop_holding();
        self.network.clear_faults();
        for active in &mut self.workloads {
            active.issued_count = active.workload.count;
        }
        self.record_action(shared, RecordKind::Act, action);
        self.settling = SettleState::On {
            since_us: self.now_us,
            last_progress_us: self.now_us,
            grace_end_us: 0,
            recovery_us: shared.store.machine.recovery_us(),
        };
        for node in 0..self.processes.len() as NodeId {
            let result = match self.processes[usize::from(node)].status {
                Status::Up => Ok(()),
                Status::Paused => self.resume(shared, node),
                Status::Crashed if shared.store.machine.spec().is_crash_stop() => Ok(()),
                Status::Crashed => self.restart(shared, node),
            };
            // This only fails for a process that has not booted yet, which it will do anyway.
            drop(result);
        }
    }

    /// Checks liveness if the run is quiet or past its deadline. Returns whether it did.
    pub(super) fn check_liveness_if_settled(
        &mut self,
        shared: &mut RunShared<'_>,
        event_us: Option<u64>,
        limit_us: u64,
    ) -> bool {
        let SettleState::On {
            since_us,
            last_progress_us,
            grace_end_us,
            recovery_us,
        } = self.settling
        else {
            return false;
        };

        // A run without a next event is quiet for ever. The queue also holds cancelled events,
        // which must not make it wait.
        let event_us = event_us.filter(|_| {
            self.has_pending_events(shared.plan)
                || self.in_flight().next().is_some()
                || self.has_unacknowledged_frames()
        });
        let mut still_active = false;
        if let Some(at_us) = event_us {
            if at_us > limit_us {
                return false;
            }
            let max_delay_us = self.network.slowest_delay_us();
            let quiet_us = QUIET_US.max(QUIET_DELAY_FACTOR * max_delay_us);
            let is_working =
                at_us <= last_progress_us + quiet_us || self.has_non_periodic_timer(shared);
            let has_grace = at_us <= grace_end_us;
            let may_recover = has_grace
                || at_us - last_progress_us
                    <= recovery_us.saturating_add(QUIET_DELAY_FACTOR * max_delay_us);
            // A run that already passes need not wait for a recovery.
            still_active = is_working
                || (has_grace && shared.store.machine.spec().program.is_some())
                || self.has_unfinished_activity(last_progress_us)
                || (may_recover && self.would_violate_liveness(shared));

            let settle_us_max = shared.store.machine.settle_us_max();
            let deadline_us = since_us + deadline_us(max_delay_us, is_working, settle_us_max);
            if still_active && at_us <= deadline_us {
                return false;
            }
        }

        self.settling = SettleState::Done {
            still_active,
            checked_us: event_us.unwrap_or(self.now_us),
            recorded_us: self.now_us,
        };
        self.check_liveness(
            shared,
            still_active.then(|| self.now_us.saturating_sub(since_us)),
        );
        true
    }

    fn would_violate_liveness(&self, shared: &RunShared<'_>) -> bool {
        let store = &*shared.store;
        let mut state = self.protocol_state.clone();
        let findings = store.machine.settled(&mut *state, store.records());
        !findings.is_empty()
    }

    /// Whether any non-periodic timer is running, which means that work is in progress.
    fn has_non_periodic_timer(&self, shared: &RunShared<'_>) -> bool {
        let mut timers = self.processes.iter().flat_map(|p| p.armed_timers());
        timers.any(|t| !shared.store.machine.is_periodic(t.timer))
    }

    /// Whether frames are unacknowledged, or a timer or message from before the last progress is
    /// still pending.
    fn has_unfinished_activity(&self, last_progress_us: u64) -> bool {
        let mut timers = self.processes.iter().flat_map(|p| p.armed_timers());
        self.has_unacknowledged_frames()
            || timers.any(|t| t.armed_us <= last_progress_us)
            || self.in_flight().any(|f| f.sent_us <= last_progress_us)
    }

    /// Runs the liveness checks. `active_for_us` is the time since the faults ended, if the system
    /// is still active.
    fn check_liveness(&mut self, shared: &mut RunShared<'_>, active_for_us: Option<u64>) {
        let store = &*shared.store;
        let mut findings = store
            .machine
            .settled(&mut *self.protocol_state, store.records());
        if let Some(active_for_us) = active_for_us {
            let seconds = active_for_us / 1_000_000;
            for (_, _, violation) in &mut findings {
                let original_message = &violation.explain;
                violation.explain = format!(
                    "The system is still active {seconds} s after the last fault, so this may yet \
                     change. {original_message}"
                );
            }
        }
        self.record_violations(shared, findings);
    }
}
