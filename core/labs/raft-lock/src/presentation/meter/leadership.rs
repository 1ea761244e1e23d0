//! When the cluster is available: it has a running leader that a majority answers.
//!
//! An isolated leader keeps its role, so the role alone does not show availability. The meter
//! therefore follows the answers to the leader's appends:
//!
//! - The leader is *confirmed* up to the latest time at or after which a majority has answered.
//! - Each new confirmation *closes* the interval since the previous one. It counts as available
//!   unless it is too long.
//! - The interval from the last confirmation until now is *open*. It counts as available only
//!   while that confirmation is *fresh*, that is, recent.
//!
//! All times are in microseconds of simulated time.

use super::AVAILABILITY;
use crate::protocol::{
    Command, Config, Message, Note, RaftLock, Role, SERVERS_MAX, Setup, StatusNote, Term,
};
use lightcone_protocol::{CheckContext, Reading};
use lightcone_spec::Sample;
use lightcone_trace::{NodeId, Record, RecordKind};

/// A confirmation stays fresh for this many heartbeat intervals, which allows for jitter.
const FRESH_HEARTBEATS: u64 = 2;

/// An elected server and the answers that it has received.
#[derive(Clone)]
struct Leader {
    node: NodeId,
    term: Term,
    /// The leader's latest configuration, which defines what a majority is.
    config: Config,
    /// For each server, when its last answer arrived; 0 if none has.
    answered_us: [u64; SERVERS_MAX],
    /// The time up to which the leader is confirmed. An election, a pause and the end of a pause
    /// also set it.
    confirmed_us: u64,
    /// Whether the leader was paused and no majority has answered since.
    is_interrupted: bool,
}

/// Measures how long the cluster is available.
#[derive(Clone, Default)]
pub(super) struct Leadership {
    /// How long a confirmation stays fresh.
    fresh_us: u64,
    /// If two confirmations are further apart than this, the time between them is an outage.
    gap_us_max: u64,
    /// The leader of the highest term, until it crashes or steps down.
    leader: Option<Leader>,
    /// The end of the last available interval, or the last leader's election if that is later. An
    /// outage is measured from this time.
    available_until_us: u64,
    /// The total length of the closed intervals that count as available.
    closed_total_us: u64,
    /// When the first leader was elected; `None` until then.
    first_elected_us: Option<u64>,
}

impl Leadership {
    pub(super) fn new(setup: &Setup) -> Leadership {
        let fresh_us = FRESH_HEARTBEATS * setup.heartbeat_us;
        Leadership {
            fresh_us,
            gap_us_max: setup.election_max_us.max(fresh_us),
            ..Leadership::default()
        }
    }

    /// Records an election. Returns how long the cluster has been unavailable before this election.
    pub(super) fn elect(&mut self, record: &Record, status: &StatusNote) -> u64 {
        let outage_us = record.at_us - self.available_until_us;
        self.first_elected_us.get_or_insert(record.at_us);
        // Late votes can elect a server after another has won a later term. If so, keep following
        // the leader of the later term.
        let is_latest_term = self
            .leader
            .as_ref()
            .is_none_or(|leader| leader.term <= status.term);
        if is_latest_term {
            self.available_until_us = record.at_us;
            self.leader = Some(Leader {
                node: record.node,
                term: status.term,
                config: status.config,
                answered_us: [0; SERVERS_MAX],
                confirmed_us: record.at_us,
                is_interrupted: false,
            });
        }
        outage_us
    }

    /// Follows the leader's records. Returns the available interval that `record` closes, if any.
    pub(super) fn observe(
        &mut self,
        cx: &CheckContext<'_, RaftLock>,
        record: &Record,
    ) -> Option<Sample> {
        let now_us = record.at_us;
        let leader = self.leader.as_mut()?;
        if leader.node != record.node {
            return None;
        }
        match (record.kind, cx.history.note(record)) {
            (RecordKind::Crash, _) => self.end_leadership(now_us),
            (_, Some(Note::Stands(status))) if status.role != Role::Leader => {
                self.end_leadership(now_us)
            }
            (RecordKind::Pause | RecordKind::Resume, _) => self.interrupt(now_us),
            (_, Some(Note::Saved(saved))) => {
                // A configuration takes effect when it is appended, not when it is committed.
                for entry in saved.entries.iter() {
                    if let Command::Configure(config) = *entry.command {
                        leader.config = config;
                    }
                }
                None
            }
            (RecordKind::Receive, _) => match cx.history.messages.at(record.message as usize) {
                // A server in a later term answers too, but does not follow this leader.
                Message::AppendReply {
                    term, request_term, ..
                } if *term == leader.term && *request_term == leader.term => {
                    let follower = cx.history.trace.message(record.message).from;
                    self.count_answer(follower, now_us)
                }
                _ => None,
            },
            // A leader that is the only voter is a majority without any answers. So each of its
            // timeouts counts as an answer from itself.
            (RecordKind::Timeout, _) => self.count_answer(record.node, now_us),
            _ => None,
        }
    }

    /// Forgets a leader that has crashed or stepped down, and closes the open interval.
    fn end_leadership(&mut self, now_us: u64) -> Option<Sample> {
        let from_us = self.open_since_us(now_us);
        self.leader = None;
        self.close_interval(from_us, now_us)
    }

    /// Closes the open interval when the leader is paused or resumed. No interval is open until a
    /// majority answers again.
    fn interrupt(&mut self, now_us: u64) -> Option<Sample> {
        let from_us = self.open_since_us(now_us);
        let leader = self.leader.as_mut()?;
        leader.confirmed_us = now_us;
        leader.is_interrupted = true;
        self.close_interval(from_us, now_us)
    }

    /// Counts an answer from `server`. Returns the available interval that it closes, if any.
    fn count_answer(&mut self, server: NodeId, now_us: u64) -> Option<Sample> {
        let leader = self.leader.as_mut()?;
        leader.answered_us[usize::from(server)] = now_us;
        // The leader is running, so it counts towards its own majority.
        leader.answered_us[usize::from(leader.node)] = now_us;

        let from_us = leader.confirmed_us;
        let to_us = leader.config.quorum_value(&leader.answered_us);
        if to_us <= from_us {
            return None;
        }
        leader.confirmed_us = to_us;
        leader.is_interrupted = false;

        let was_outage = to_us - from_us > self.gap_us_max;
        if was_outage {
            return None;
        }
        self.close_interval(from_us, to_us)
    }

    /// Counts an interval as available and returns its sample; `None` if the interval is empty.
    fn close_interval(&mut self, from_us: u64, to_us: u64) -> Option<Sample> {
        if to_us <= from_us {
            return None;
        }
        self.closed_total_us += to_us - from_us;
        self.available_until_us = to_us;
        Some(Sample {
            series: AVAILABILITY,
            value: to_us,
            of: from_us,
        })
    }

    /// The start of the open interval; `now_us` if the leader has no fresh confirmation or there is
    /// no leader.
    pub(super) fn open_since_us(&self, now_us: u64) -> u64 {
        self.fresh_leader(now_us)
            .map_or(now_us, |leader| leader.confirmed_us)
    }

    /// The leader, if its last confirmation is fresh and it has not been paused since.
    fn fresh_leader(&self, now_us: u64) -> Option<&Leader> {
        self.leader.as_ref().filter(|leader| {
            !leader.is_interrupted && now_us <= leader.confirmed_us + self.fresh_us
        })
    }

    /// The total of all outages since the first election.
    pub(super) fn time_without_leader(&self, now_us: u64) -> Reading {
        let outage_us = self
            .first_elected_us
            .map(|first_us| now_us - first_us - self.available_us(now_us));
        let mut reading = Reading::new("time-without-leader", outage_us);
        reading.is_unfinished = self.fresh_leader(now_us).is_none();
        reading
    }

    /// The total time for which the cluster has been available, including the open interval.
    pub(super) fn available_us(&self, now_us: u64) -> u64 {
        self.closed_total_us + now_us - self.open_since_us(now_us)
    }
}
