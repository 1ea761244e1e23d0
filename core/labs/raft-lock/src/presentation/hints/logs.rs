//! Callouts for the moments that a server's log or disk decides.

use super::Cx;
use crate::protocol::log::config::servers_in;
use crate::protocol::{AppliedEntry, Command, Index, Message, Note, Role, Term};
use lightcone_trace::causality::step_input;
use lightcone_trace::{NodeId, RecordKind};
use std::collections::BTreeMap;

/// A longer log is not written into the diagram.
const ENTRIES_MAX: usize = 8;

#[derive(Clone, Default)]
pub(super) struct Logs {
    /// The term of each entry, for the servers whose logs are short and have no snapshot.
    terms: BTreeMap<NodeId, Vec<Term>>,
    current_terms: BTreeMap<NodeId, Term>,
    /// The last index that each follower has confirmed, by leader and follower.
    confirmed: BTreeMap<(NodeId, NodeId), Index>,
}

fn format_terms(terms: &[Term]) -> String {
    let terms = Vec::from_iter(terms.iter().map(Term::to_string));
    format!("[{}]", terms.join(" "))
}

/// The sender of the message that a record's step handles.
fn sender(cx: &Cx<'_>) -> Option<NodeId> {
    let trace = cx.history.trace;
    let input = trace.record(step_input(trace, cx.id)?);
    (input.kind == RecordKind::Receive).then(|| trace.message(input.message).from)
}

impl Logs {
    /// Returns a callout if the record overwrites entries, leaves a log at odds with the leader's,
    /// judges a candidate whose log is behind, or restarts in an earlier term.
    pub(super) fn observe(&mut self, cx: &Cx<'_>) -> Option<String> {
        let node = cx.record.node;
        if let Some(&Message::AppendReply {
            result: Ok(index), ..
        }) = cx.received()
        {
            let confirmed = self.confirmed.entry((node, sender(cx)?)).or_default();
            *confirmed = index.max(*confirmed);
        }

        let is_vote = |(_, message)| matches!(message, &Message::Vote { .. });
        if cx.sent().any(is_vote) {
            return self.describe_vote(cx);
        }

        match cx.note()? {
            Note::Booted(boot) => {
                if boot.snapshot.is_none() && boot.entries.len() <= ENTRIES_MAX {
                    let terms = boot.entries.iter().map(|&(_, term)| term);
                    self.terms.insert(node, terms.collect());
                }
                let before = *self.current_terms.get(&node)?;
                (boot.term < before).then(|| format!("Term {before} → {}", boot.term))
            }
            Note::Stands(status) => {
                self.current_terms.insert(node, status.term);
                if status.role == Role::Candidate {
                    self.confirmed.retain(|&(leader, _), _| leader != node);
                }
                None
            }
            Note::Saved(saved) if saved.snapshot.is_some() => {
                self.terms.remove(&node);
                None
            }
            Note::Saved(saved) if !saved.entries.is_empty() => {
                let before = self.terms.remove(&node)?;
                let kept = before.iter().copied().take(saved.from as usize - 1);
                let after =
                    Vec::from_iter(kept.chain(saved.entries.iter().map(|entry| entry.term)));
                if after.len() > ENTRIES_MAX {
                    return None;
                }
                let callout = self.describe_write(cx, &before, &after);
                self.terms.insert(node, after);
                callout
            }
            _ => None,
        }
    }

    fn describe_vote(&self, cx: &Cx<'_>) -> Option<String> {
        let own = self.terms.get(&cx.record.node)?;
        let candidates = self.terms.get(&sender(cx)?)?;
        let is_behind = (candidates.last(), candidates.len()) < (own.last(), own.len());
        let [own, candidates] = [own, candidates].map(|terms| format_terms(terms));
        is_behind.then(|| format!("{own} is newer than {candidates}"))
    }

    fn describe_write(&self, cx: &Cx<'_>, before: &[Term], after: &[Term]) -> Option<String> {
        let new = format_terms(after);
        if !after.starts_with(before) {
            return Some(format!("Log {} → {new}", format_terms(before)));
        }
        let (_, Message::AppendEntries { .. }) = cx.trigger()? else {
            return None;
        };
        let leaders = self.terms.get(&sender(cx)?)?;
        let differs = after.iter().zip(leaders).any(|(own, other)| own != other);
        differs.then(|| format!("Log {new} ≠ {}", format_terms(leaders)))
    }

    /// The two majorities with which a leader has committed a joint configuration.
    pub(super) fn joint_majorities(&self, cx: &Cx<'_>, applied: &AppliedEntry) -> Option<String> {
        let Command::Configure(config) = *applied.entry.command else {
            return None;
        };
        let leader = cx.record.node;
        let has_entry = |&server: &NodeId| {
            let confirmed = self.confirmed.get(&(leader, server));
            server == leader || confirmed.is_some_and(|&index| index >= applied.index)
        };
        let [old, new] = [config.old_voters, config.voters].map(|voters| {
            let count = servers_in(voters).filter(has_entry).count();
            format!("{count} of {}", voters.count_ones())
        });
        (config.old_voters != 0).then(|| format!("{old} old and {new} new voters"))
    }
}
