//! The sentences about requests, conflicts and the final state.

use super::requests::Stage;
use super::{Cx, DELAYED_REQUEST, Episodes, applied_version, blocker};
use crate::presentation::labels::format_write;
use crate::protocol::{ClientRequest, Message, Note, Outcome, Reply, Version, Versions};
use lightcone_base::clock::format_vector;
use lightcone_lab_common::episodes::{
    Blocker, ItemWriter, Vocabulary, agree, group_nodes, sentences, short_list,
};
use lightcone_lab_common::labels::{Quoting, short_name, shorten};
use lightcone_protocol::episodes::{EpisodeId, EpisodeLog, Wording, count_in_words, loss_reason};
use lightcone_trace::{NodeId, RecordId, RecordKind};
use std::collections::BTreeMap;

/// If the nodes have more different stores than this, the outcome only says so.
const STORES_TOLD_MAX: usize = 3;

fn reply_of<'a>(cx: &Cx<'a>, stage: &Stage) -> Option<&'a Reply> {
    match cx.history.note(cx.history.trace.record(stage.reply?))? {
        Note::Replied { said, .. } => Some(said),
        _ => None,
    }
}

/// A request's verb and its object.
fn verb_and_object(request: &ClientRequest) -> (&'static str, String) {
    match request {
        ClientRequest::Put { key, value } => (
            "Write",
            format!(
                "{} = {}",
                short_name(key),
                Quoting::On.value(value, shorten)
            ),
        ),
        ClientRequest::Delete { key } => ("Delete", short_name(key)),
        ClientRequest::Get { key } => ("Read", short_name(key)),
        ClientRequest::GetAll { keys } => (
            "Read",
            short_list(&mut keys.iter().map(|key| short_name(key))),
        ),
        ClientRequest::Keys => ("Read", "the keys".into()),
        ClientRequest::Status => ("Read", "the status".into()),
    }
}

fn describe_value(versions: &Versions) -> String {
    let value = versions
        .as_ref()
        .and_then(|versions| versions.first()?.value.as_ref());
    value.map_or_else(
        || "no value".into(),
        |value| Quoting::On.value(value, shorten),
    )
}

/// What a successful read returns.
fn describe_result(reply: &Reply) -> Option<String> {
    Some(match reply.outcome.as_ref()? {
        Outcome::Found(versions) => describe_value(versions),
        Outcome::FoundAll(all) if matches!(reply.operation, ClientRequest::Keys) => {
            let live = all
                .iter()
                .filter_map(|(_, versions)| versions.as_ref()?.first()?.value.as_ref());
            count_in_words(live.count(), "key", "keys")
        }
        Outcome::FoundAll(all) => {
            short_list(&mut all.iter().map(|(_, versions)| describe_value(versions)))
        }
        Outcome::Status { clock, .. } => format!("the clock {}", format_vector(clock)),
        Outcome::Written(_) | Outcome::Missing(_) => return None,
    })
}

impl Episodes {
    pub(super) fn writer<'a>(&'a self, cx: &'a Cx<'_>) -> ItemWriter<'a> {
        ItemWriter::new(
            &self.tracker,
            cx.history.trace,
            &cx.ctx.names,
            Vocabulary::WRITES,
            |record| {
                let version = applied_version(cx, record)?;
                Some(match version.value {
                    Some(_) => format_write(version, Quoting::On),
                    None => format!("the deletion of {}", short_name(&version.key)),
                })
            },
        )
    }

    pub(super) fn describe_stage(
        &self,
        cx: &Cx<'_>,
        log: &EpisodeLog,
        episode: EpisodeId,
    ) -> Option<Wording> {
        let (stage, kind, trace) = (
            self.stages.get(episode)?,
            log.episode(episode).kind,
            cx.history.trace,
        );
        let client = cx.ctx.name(trace.record(stage.request_record).node);
        let Some(ask) = stage.ask else {
            return Some(Wording::new(
                "Request waits",
                format!(
                    "{client} queues a {}, since it sends one request at a time.",
                    kind.singular
                ),
            ));
        };
        let Message::Ask { question, .. } = cx.history.messages.at(ask as usize) else {
            return None;
        };
        let (reply, facts, writer) = (
            reply_of(cx, stage),
            self.tracker.facts(episode),
            self.writer(cx),
        );
        let operation = reply.map_or(question, |reply| &reply.operation);
        let ((title, object), node) = (
            verb_and_object(operation),
            cx.ctx.name(trace.message(ask).to),
        );
        let (verb, result) = (title.to_lowercase(), reply.and_then(describe_result));
        let is_split = cx.ctx.setup.one_by_one && matches!(operation, ClientRequest::GetAll { .. });
        let target = if is_split {
            format!("{object} one by one")
        } else {
            format!("{object} at {node}")
        };
        let is_delayed = *kind == DELAYED_REQUEST;
        let is_served = !facts.is_empty() || result.is_some();
        let (request_delay, answer_delay) = self.describe_delays(cx, stage, node, is_served);
        let adverb = if stage.is_retry {
            "retries and "
        } else if is_delayed {
            "now "
        } else {
            ""
        };
        let success = match &result {
            Some(result) => format!("{client} {adverb}reads {target}, and gets {result}."),
            None => format!("{client} {adverb}{verb}s {target}."),
        };
        let mut heading = ItemWriter::heading(log.episode(episode), title, &object);
        let is_only_ending =
            is_delayed && reply.is_some() && request_delay.is_empty() && answer_delay.is_empty();
        let mut texts = Vec::new();
        if is_served && request_delay.is_empty() && (answer_delay.is_empty() || result.is_none()) {
            texts.extend([success, writer.describe_progress(&facts), answer_delay]);
        } else if !is_only_ending {
            let again = if is_delayed && stage.is_retry {
                " again"
            } else {
                ""
            };
            texts.extend([
                format!("{client} asks {node}{again} to {verb} {object}."),
                request_delay,
            ]);
            texts.extend((!facts.is_empty()).then(|| format!("{node} then accepts the write.")));
            texts.extend([writer.describe_progress(&facts), answer_delay]);
            texts.extend(result.map(|result| format!("{client} then gets {result}.")));
        }
        if let Some(reply) = reply
            && let Some(ending) = add_ending(reply, client, node, &mut texts)
        {
            heading = ending.into();
        }
        texts.extend(stage.missed_write.map(|item| {
            format!(
                "This is stale: {node} has not applied {}.",
                writer.item(item)
            )
        }));
        Some(Wording::new(heading, sentences(&texts)))
    }

    /// What delays a request, and what delays its answer.
    fn describe_delays(
        &self,
        cx: &Cx<'_>,
        stage: &Stage,
        node: &str,
        is_served: bool,
    ) -> (String, String) {
        let (trace, mut before, mut after) = (cx.history.trace, Vec::new(), String::new());
        let wait = stage.wait.map(|(blocker, at)| {
            let awaited = self.writer(cx).awaited(blocker, at);
            format!("{node} holds the request back, waiting for {awaited}.")
        });
        before.extend(wait);
        if let Some(id) = stage.first_loss {
            let loss = trace.record(id);
            let reason = loss_reason(trace, &cx.ctx.names, loss);
            if matches!(cx.history.message(loss), Some(Message::Answer { .. })) {
                let is_confirmed = reply_of(cx, stage)
                    .is_some_and(|reply| matches!(reply.outcome, Some(Outcome::Written(_))));
                after = format!(
                    "The answer is lost {reason}{}.",
                    if is_confirmed {
                        ", but another one arrives"
                    } else {
                        ""
                    }
                );
            } else if Some(loss.message) == stage.ask {
                let sequel = if stage.is_retry {
                    ", but a retry gets through"
                } else {
                    ""
                };
                before.insert(0, format!("The request is lost {reason}{sequel}."));
            } else if !is_served {
                before.push(format!("A retry is lost {reason}."));
            }
        }
        if !stage.has_arrived
            && !is_served
            && stage.reply.is_none()
            && stage
                .ask
                .is_some_and(|ask| self.tracker.meets_pause(trace, ask))
        {
            before.push(format!("{node} is paused, and does not answer."));
        }
        (sentences(&before), after)
    }

    pub(super) fn describe_conflict(
        &self,
        cx: &Cx<'_>,
        log: &EpisodeLog,
        episode: EpisodeId,
    ) -> Option<Wording> {
        let ([winner, loser], writer) = (*self.conflicts.get(&episode)?, self.writer(cx));
        let node = cx
            .ctx
            .name(cx.history.trace.record(log.episode(episode).first).node);
        let reason = if cx.ctx.setup.origin_tiebreak {
            "there"
        } else if self.version(cx, winner)?.rank().0 > self.version(cx, loser)?.rank().0 {
            "by its larger vector sum"
        } else {
            "the tie by its higher node number"
        };
        let pair = writer.items(&[winner.min(loser), winner.max(loser)]);
        Some(Wording::new(
            "Conflict",
            format!(
                "{node} finds that {pair} are concurrent; {} wins {reason}.",
                writer.item(winner)
            ),
        ))
    }

    pub(super) fn count_troubles(
        &self,
        cx: &Cx<'_>,
        episodes: &[EpisodeId],
    ) -> [(usize, &'static str, &'static str); 6] {
        let stages = || {
            episodes
                .iter()
                .filter_map(|&episode| self.stages.get(episode))
        };
        let count = |test: &dyn Fn(&Stage) -> bool| stages().filter(|stage| test(stage)).count();
        let outcome = |stage: &Stage| reply_of(cx, stage).map(|reply| &reply.outcome);
        [
            (
                stages().map(|stage| stage.losses).sum(),
                "lost request or answer",
                "lost requests or answers",
            ),
            (
                count(&|stage| stage.ask.is_none()),
                "wait at a client",
                "waits at a client",
            ),
            (
                count(&|stage| stage.wait.is_some()),
                "wait at a node",
                "waits at a node",
            ),
            (
                count(&|stage| stage.missed_write.is_some()),
                "stale answer",
                "stale answers",
            ),
            (
                count(&|stage| matches!(outcome(stage), Some(Some(Outcome::Missing(_))))),
                "refusal",
                "refusals",
            ),
            (
                count(&|stage| matches!(outcome(stage), Some(None))),
                "timeout",
                "timeouts",
            ),
        ]
    }

    /// The effects that are particular to the store.
    pub(super) fn describe_fault(&self, cx: &Cx<'_>, id: RecordId) -> Option<String> {
        let record = cx.history.trace.record(id);
        let is_client = !cx.ctx.setup.nodes.has(record.node);
        let effect = match (record.kind, cx.history.message(record)) {
            (RecordKind::Crash, _) if is_client => {
                "It forgets what it has seen, and any open request."
            }
            (RecordKind::Restart, _) if is_client => "It begins a new session.",
            (RecordKind::Crash, _) => {
                let items = self.discarded.get(&id).filter(|items| !items.is_empty())?;
                return Some(format!(
                    "It loses {}, which it was holding back.",
                    self.writer(cx).items(items)
                ));
            }
            (RecordKind::Drop, Some(Message::Ask { .. } | Message::Answer { .. })) => {
                "A client retries if it gets no answer."
            }
            (RecordKind::Drop, Some(Message::Digest { .. } | Message::Repair { .. })) => {
                "Any repair is left to another round."
            }
            _ => return None,
        };
        Some(effect.into())
    }

    /// What a reader of each key gets at a node.
    fn store(&self, cx: &Cx<'_>, node: NodeId) -> Vec<String> {
        let mut winners = BTreeMap::new();
        for &(_, id) in self.tracker.deliveries(node).iter().rev() {
            if winners.len() == self.newest.len() {
                break;
            }
            if let Some(Note::Applied {
                version, stored, ..
            }) = cx.history.note(cx.history.trace.record(id))
            {
                winners.entry(&version.key).or_insert(*stored);
            }
        }
        let describe = |version: &Version| match version.value {
            Some(_) => format_write(version, Quoting::On),
            None => format!("a tombstone for {}", short_name(&version.key)),
        };
        winners
            .into_values()
            .filter_map(|winner| self.version(cx, self.tracker.find(winner)?))
            .map(describe)
            .collect()
    }

    /// What the oldest write in a node's buffer waits for.
    fn current_blocker(&self, cx: &Cx<'_>, node: NodeId) -> Option<Blocker> {
        let needed = &self.version(cx, *self.tracker.held(node).first()?)?.deps;
        match self
            .tracker
            .deliveries(node)
            .last()
            .and_then(|(_, id)| cx.history.note(cx.history.trace.record(*id)))
        {
            Some(Note::Applied { clock, .. }) => blocker(clock, needed),
            _ => blocker(&vec![0; needed.len()], needed),
        }
    }

    pub(super) fn describe_outcome(&self, cx: &Cx<'_>) -> String {
        let writer = self.writer(cx);
        let stores = group_nodes(self.tracker.group(), &|node| {
            Some(self.store(cx, node)).filter(|store| !store.is_empty())
        });
        let clauses = stores.iter().map(|(nodes, store)| {
            format!(
                "{} {}",
                writer.subject(*nodes, "has", "have"),
                short_list(&mut store.iter().cloned())
            )
        });
        let stores = match stores.len() {
            0 => "Nothing has been written.".into(),
            1..=STORES_TOLD_MAX => clauses.collect::<Vec<_>>().join("; ") + ".",
            _ => "The nodes have different values.".into(),
        };
        let mut backlog = writer.describe_backlog(&|node| self.current_blocker(cx, node));
        let waiting = cx
            .ctx
            .names
            .iter()
            .zip(&self.sessions)
            .filter(|(_, session)| !session.open.is_empty());
        let waiting: Vec<String> = waiting.map(|(name, _)| name.clone()).collect();
        if !waiting.is_empty() {
            let (separator, verb) = (
                if backlog.pop().is_some() { "; " } else { "" },
                agree(waiting.len(), "waits", "wait"),
            );
            backlog += &format!(
                "{separator}{} still {verb} for an answer.",
                short_list(&mut waiting.into_iter())
            );
        }
        sentences(&[stores, backlog])
    }
}

/// Tells how a request ends, unless `texts` implies it. Returns the heading for that ending.
fn add_ending(
    reply: &Reply,
    client: &str,
    node: &str,
    texts: &mut Vec<String>,
) -> Option<&'static str> {
    let (title, object) = verb_and_object(&reply.operation);
    let verb = title.to_lowercase();
    let request = if texts.is_empty() {
        format!("the request to {verb} {object}")
    } else {
        "the request".into()
    };
    match reply.outcome {
        None => {
            texts.push(format!(
                "{client} gets no answer from {node}, and gives up on {request}."
            ));
            if reply.operation.as_write().is_some() {
                texts.push("It cannot tell whether the write took effect.".into());
            }
            Some("No answer")
        }
        Some(Outcome::Missing(_)) => {
            texts.push(format!(
                "{node} has not caught up with {client} in time, and refuses {request}."
            ));
            Some("Refusal")
        }
        _ if texts.is_empty() => {
            texts.push(format!("{client} now gets {node}'s OK for {request}."));
            Some("Answer")
        }
        _ => None,
    }
}
