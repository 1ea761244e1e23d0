//! Follows a client's requests through losses, retries and waits.

use super::{Cx, DELAYED_REQUEST, Episodes, READ, WRITE, blocker};
use crate::protocol::{ClientRequest, Message, Note, Outcome};
use lightcone_lab_common::episodes::{Blocker, CATCH_UP, ItemIndex};
use lightcone_protocol::episodes::EpisodeLog;
use lightcone_trace::{MessageId, NodeId, Record, RecordId, RecordKind};
use std::collections::VecDeque;

/// A request's position among those of the run.
type RequestIndex = usize;

/// The requests of a client.
#[derive(Clone, Default)]
pub(super) struct Session {
    /// Those without a reply. Only the first one is sent.
    pub(super) open: VecDeque<RequestIndex>,
    /// The request and the first message for each of the client's serial numbers.
    sent: Vec<(RequestIndex, MessageId)>,
}

/// What one episode tells of a request. A request that gets stuck continues in another episode.
#[derive(Clone, Default)]
pub(super) struct Stage {
    pub(super) request_record: RecordId,
    /// The latest message that was not a retry.
    pub(super) ask: Option<MessageId>,
    pub(super) has_arrived: bool,
    /// Whether it begins with a retry that gets through.
    pub(super) is_retry: bool,
    pub(super) first_loss: Option<RecordId>,
    pub(super) losses: usize,
    pub(super) wait: Option<(Blocker, RecordId)>,
    /// A write that the answer does not reflect.
    pub(super) missed_write: Option<ItemIndex>,
    pub(super) reply: Option<RecordId>,
    is_stuck: bool,
}

/// Moves the timer that causes a record into its episode.
fn adopt_timer(cx: &Cx<'_>, timer: RecordId, id: RecordId, log: &mut EpisodeLog) {
    if cx.history.trace.record(timer).kind == RecordKind::Timeout && log.owner(timer).is_none() {
        log.assign(timer, log.owner(id));
    }
}

impl Episodes {
    fn find_sent(&self, client: NodeId, serial: u32) -> Option<(RequestIndex, MessageId)> {
        self.sessions[usize::from(client)]
            .sent
            .get(serial.checked_sub(1)? as usize)
            .copied()
    }

    pub(super) fn find_request(&self, client: NodeId, serial: u32) -> Option<RequestIndex> {
        Some(self.find_sent(client, serial)?.0)
    }

    pub(super) fn observe_request(
        &mut self,
        cx: &Cx<'_>,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) -> Option<()> {
        let is_write = matches!(cx.history.request(record)?.operation.name, "put" | "delete");
        let episode =
            self.tracker
                .begin_request(if is_write { &WRITE } else { &READ }, id, record, log);
        self.sessions[usize::from(record.node)]
            .open
            .push_back(self.requests.len());
        self.requests.push(episode);
        self.stages.insert(
            episode,
            Stage {
                request_record: id,
                ..Stage::default()
            },
        );
        Some(())
    }

    /// Moves a record that takes a request further into the episode that tells it.
    pub(super) fn advance(
        &mut self,
        request: RequestIndex,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) -> Option<&mut Stage> {
        let episode = &mut self.requests[request];
        let stage = self.stages.get_mut(*episode)?;
        let was_stuck = std::mem::take(&mut stage.is_stuck)
            || self.tracker.recovery_at(record) > Some(*episode);
        if was_stuck && *episode as usize + 1 < log.episodes().len() {
            let Stage {
                request_record,
                ask,
                has_arrived,
                ..
            } = *stage;
            let repair = log
                .owner(id)
                .filter(|&cause| *log.episode(cause).kind == CATCH_UP);
            *episode = self.tracker.begin_sequel(&DELAYED_REQUEST, id, log);
            if let Some(repair) = repair {
                log.join(*episode, repair);
            }
            self.stages.insert(
                *episode,
                Stage {
                    request_record,
                    ask,
                    has_arrived,
                    ..Stage::default()
                },
            );
        }
        log.assign(id, Some(*episode));
        self.stages.get_mut(*episode)
    }

    /// A record of a message between a client and a node.
    pub(super) fn observe_exchange(
        &mut self,
        cx: &Cx<'_>,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) -> Option<()> {
        let link = cx.history.trace.message(record.message);
        let (client, serial, answer) = match cx.history.message(record)? {
            Message::Ask { n, .. } => (link.from, *n, None),
            Message::Answer { n, outcome } => (link.to, *n, Some(outcome)),
            _ => return None,
        };
        let current = self.sessions[usize::from(client)].open.front().copied();
        let Some((request, ask)) = self.find_sent(client, serial) else {
            self.sessions[usize::from(client)]
                .sent
                .resize(serial as usize, (current?, record.message));
            self.advance(current?, id, record, log)?.ask = Some(record.message);
            log.feature(id);
            return Some(());
        };
        if record.kind == RecordKind::Send {
            log.assign(id, Some(self.requests[request]));
            adopt_timer(cx, record.cause, id, log);
        }
        if current != Some(request) {
            return None;
        }
        match (record.kind, answer) {
            (RecordKind::Drop, _) => {
                let stage = self.stages.get_mut(self.requests[request])?;
                (stage.losses, stage.is_stuck) = (stage.losses + 1, true);
                log.feature(*stage.first_loss.get_or_insert(id));
            }
            (RecordKind::Send, None) => {}
            (RecordKind::Send, Some(outcome)) => {
                let key = match cx.history.messages.at(ask as usize) {
                    Message::Ask {
                        question: ClientRequest::Get { key },
                        ..
                    } => Some(key),
                    _ => None,
                };
                self.stale_answers.extend(
                    self.missed_write(record.node, key, outcome)
                        .map(|item| (id, item)),
                );
            }
            (_, None) => self.observe_arrival(cx, request, id, record, log)?,
            (_, Some(outcome)) => {
                let trigger = cx.history.trace.record(link.send).cause;
                let missed_write = self.stale_answers.get(&link.send).copied();
                log.assign(id, log.owner(trigger));
                self.advance(request, id, record, log)?.missed_write = missed_write;
                log.assign(link.send, log.owner(id));
                if !matches!(outcome, Outcome::Written(_)) {
                    log.feature(id);
                }
            }
        }
        Some(())
    }

    /// A request reaches its node.
    fn observe_arrival(
        &mut self,
        cx: &Cx<'_>,
        request: RequestIndex,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) -> Option<()> {
        let Note::Asked { missing, clock, .. } = cx.history.note(record)? else {
            return None;
        };
        if !self.stages.get(self.requests[request])?.has_arrived {
            let stage = self.advance(request, id, record, log)?;
            (stage.has_arrived, stage.is_retry) = (true, stage.ask != Some(record.message));
            log.feature(id);
        }
        let wait = (blocker(clock, missing)?, id);
        let stage = self.stages.get_mut(self.requests[request])?;
        stage.wait.get_or_insert(wait);
        stage.is_stuck = true;
        Some(())
    }

    pub(super) fn observe_reply(
        &mut self,
        cx: &Cx<'_>,
        id: RecordId,
        record: &Record,
        log: &mut EpisodeLog,
    ) -> Option<()> {
        let open = &mut self.sessions[usize::from(record.node)].open;
        let (request, next) = (open.pop_front()?, open.front().copied());
        let gives_up = matches!(cx.history.note(record)?, Note::Replied { said, .. } if said.outcome.is_none());
        self.stages.get_mut(self.requests[request])?.is_stuck = gives_up;
        let stage = self.advance(request, id, record, log)?;
        // A write that is applied after its client has given up is news.
        (stage.reply, stage.is_stuck) = (Some(id), gives_up);
        let episode = self.requests[request];
        log.decide(episode, id);
        if gives_up {
            log.feature(id);
            log.episode_mut(episode).joined_to = None;
            adopt_timer(cx, id - 1, id, log);
        }
        let next = self.requests[next?];
        self.stages.get_mut(next)?.is_stuck = episode > next;
        Some(())
    }
}
