//! Turns each fact into a clause that is true at its record.

use super::{Blocker, Fact, FactKind, ItemWriter, LOCAL_EVENT, MESSAGE, NodeSet, Route};
use lightcone_base::format::capitalised;
use lightcone_protocol::episodes::{Clause, EpisodeId, EpisodeLog, Wording, loss_reason};
use lightcone_trace::{DropReason, Record, drop_reason};

impl ItemWriter<'_> {
    /// An episode in a group of peers. `remark` ends the first sentence, given the record of the
    /// send or local event.
    pub fn describe(
        &self,
        log: &EpisodeLog,
        id: EpisodeId,
        remark: &dyn Fn(&Record) -> String,
    ) -> Wording {
        self.describe_with(log, id, remark, &|_| Vec::new())
    }

    /// Like [`Self::describe`], with the lab's `comments` after each fact.
    pub fn describe_with(
        &self,
        log: &EpisodeLog,
        id: EpisodeId,
        remark: &dyn Fn(&Record) -> String,
        comments: &dyn Fn(&Fact) -> Vec<Clause>,
    ) -> Wording {
        let episode = log.episode(id);
        let facts = self.tracker.facts(id);
        let at = facts.first().map_or(episode.end, |created| created.record);
        let record = self.trace.record(at);
        let opening = |verb, rest: &str| {
            Clause::new(
                at,
                self.name(record.node),
                verb,
                rest.to_owned() + &remark(record),
            )
        };
        let Some(created) = facts.first() else {
            let noun = episode.kind.singular;
            let clause = if at == episode.first {
                Clause::new(
                    at,
                    self.name(record.node),
                    "be",
                    format!("asked for a {noun}"),
                )
            } else if *episode.kind == LOCAL_EVENT {
                opening("have", "a local event")
            } else {
                opening("multicast", "to nobody")
            };
            return Wording::of(capitalised(noun), vec![clause]);
        };
        let item = self.item(created.item);
        let recipients = self.tracker.item(created.item).recipients;
        let (verb, rest) = if *episode.kind != MESSAGE && recipients == self.tracker.group {
            ("multicast", item.clone())
        } else if recipients == NodeSet::of(created.node) {
            ("send", format!("{item} to itself"))
        } else {
            ("send", format!("{item} to {}", self.names(recipients)))
        };
        let mut clauses = vec![opening(verb, &rest)];
        clauses.extend(self.progress(&facts, comments));
        Wording::of(Self::heading(episode, &capitalised(verb), &item), clauses)
    }

    /// How far the item that an episode creates gets in it.
    pub fn describe_progress(&self, facts: &[Fact]) -> String {
        self.describe_catch_up(facts).text
    }

    /// What arrives, and what that releases.
    pub fn describe_catch_up(&self, facts: &[Fact]) -> Wording {
        Wording::of("Arrival", self.progress(facts, &|_| Vec::new()))
    }

    /// The clauses for the facts that are worth telling, with the lab's `comments` after each.
    pub fn progress(&self, facts: &[Fact], comments: &dyn Fn(&Fact) -> Vec<Clause>) -> Vec<Clause> {
        let mut clauses = Vec::new();
        // The fact of the latest clause, to which a pronoun would refer.
        let mut previous = facts.first();
        for (i, fact) in facts.iter().enumerate() {
            if self.is_news(fact, &facts[..i]) {
                clauses.extend(self.clause(fact, previous));
                previous = Some(fact);
            }
            for comment in comments(fact) {
                clauses.push(comment);
                previous = None;
            }
        }
        clauses.extend(facts.first().and_then(|fact| self.pause_clause(fact)));
        clauses
    }

    /// Whether a fact deserves a clause, given the `earlier` facts of its episode.
    fn is_news(&self, fact: &Fact, earlier: &[Fact]) -> bool {
        let mut earlier_here = earlier
            .iter()
            .filter(|other| other.node == fact.node)
            .map(|other| other.kind);
        match fact.kind {
            // A delivery or a hold-back implies the arrival.
            FactKind::Received(Route::Direct) => self.is_done_on_receipt(fact),
            FactKind::Held(Blocker::Processes(_) | Blocker::Behind(_)) => {
                !earlier_here.any(|kind| matches!(kind, FactKind::Held(_)))
            }
            FactKind::Lost | FactKind::ControlLost => {
                match drop_reason(self.trace.record(fact.record)) {
                    // The user dropped the message, and the engine describes that action itself.
                    DropReason::Act => false,
                    DropReason::Loss => true,
                    _ if fact.kind == FactKind::Lost => true,
                    // One loss is enough to show that a process is unreachable, so omit further
                    // losses of control messages.
                    _ => !earlier_here
                        .any(|kind| matches!(kind, FactKind::Lost | FactKind::ControlLost)),
                }
            }
            // Mention a control message only if its arrival causes the process's next delivery.
            FactKind::ControlReceived(_) => {
                let deliveries = self.tracker.deliveries(fact.node);
                let next = deliveries.partition_point(|&(_, id)| id < fact.record);
                deliveries
                    .get(next)
                    .is_some_and(|&(_, id)| self.trace.record(id).cause == fact.record)
            }
            _ => true,
        }
    }

    /// Whether a fact's item is a plain message, which has no delivery of its own.
    pub(super) fn is_done_on_receipt(&self, fact: &Fact) -> bool {
        let is_direct = self.tracker.item(fact.item).recipients != self.tracker.group;
        self.words.deliver == "receive" || self.words.is_total_order() && is_direct
    }

    fn clause(&self, fact: &Fact, previous: Option<&Fact>) -> Option<Clause> {
        let node = self.name(fact.node);
        let item = self.item(fact.item);
        let is_pronoun_clear = previous.is_some_and(|previous| match previous.kind {
            FactKind::Created => self.words.is_total_order() || self.is_done_on_receipt(fact),
            FactKind::Received(Route::Waited | Route::Late) => previous.node == fact.node,
            _ => false,
        });
        let brief = if is_pronoun_clear { "it" } else { &item };
        let act = |verb, ending: &str| {
            Clause::new(fact.record, node, verb, format!("{item}{ending}"))
                .briefly(format!("{brief}{ending}"))
        };
        let bring = |what: &str| {
            Clause::new(
                fact.record,
                "Retransmission",
                "bring",
                format!("{what} to {node}"),
            )
            .shared()
        };
        let deliver = self.words.deliver;
        let (heading, clause) = match fact.kind {
            FactKind::Created => return None,
            FactKind::Lost | FactKind::ControlLost => ("Loss", self.loss_clause(fact, previous)),
            FactKind::OutOfOrder => {
                let layer = format!("{node}'s link layer");
                let rest = format!("{item} (out of order)");
                (
                    "Out of order",
                    Clause::new(fact.record, layer, "buffer", rest).shared(),
                )
            }
            FactKind::Received(Route::Direct) => ("Arrival", act("receive", "").shared()),
            FactKind::Received(Route::Resent) => ("Resend", bring(&item)),
            FactKind::Received(Route::AntiEntropy) => {
                let means = format!("Anti-entropy at {node}");
                (
                    "Repair",
                    Clause::new(fact.record, means, "fetch", &item).shared(),
                )
            }
            FactKind::Received(_) => ("Arrival", act("now receive", "")),
            FactKind::Duplicate => ("Duplicate", act("receive", " again")),
            FactKind::ControlReceived(Route::Resent) => ("Resend", bring(&self.control(fact))),
            FactKind::ControlReceived(_) => (
                "Arrival",
                Clause::new(fact.record, node, "now receive", self.control(fact)),
            ),
            FactKind::Held(blocker) => {
                let reason = self.reason(blocker, fact.record);
                let clause = match blocker {
                    Blocker::Dependencies { .. } | Blocker::Number(_) => {
                        act("hold", &format!(" back, {reason}"))
                    }
                    // Each process awaits a different list of others. Omit the list, so that the
                    // processes can share a sentence.
                    Blocker::Processes(awaited) if awaited.len() > 1 => act("queue", "").shared(),
                    _ => act("queue", &format!(" ({reason})")).shared(),
                };
                ("Hold-back", clause)
            }
            FactKind::Delivered(position) if self.words.is_total_order() => (
                "Delivery",
                act(deliver, &format!(" as no. {position}")).shared(),
            ),
            FactKind::Delivered(_) if deliver == "apply" => {
                // The node that accepts the write gets its own clause. A shared list of nodes would
                // hide which one it is.
                let is_first = self.tracker.item(fact.item).record == fact.record;
                let clause = act(deliver, "");
                (
                    "Write applied",
                    if is_first { clause } else { clause.shared() },
                )
            }
            FactKind::Delivered(_) => ("Delivery", act(deliver, "").shared()),
            FactKind::Redelivered => ("Redelivery", act(deliver, " again")),
        };
        Some(clause.headed(heading))
    }

    /// Names a control message, such as "P2's acknowledgement for A".
    fn control(&self, fact: &Fact) -> String {
        let message = self.trace.message(self.trace.record(fact.record).message);
        let noun = self.words.control.unwrap_or("message");
        format!(
            "{}'s {noun} for {}",
            self.name(message.from),
            self.item(fact.item)
        )
    }

    fn loss_clause(&self, fact: &Fact, previous: Option<&Fact>) -> Clause {
        let reason_for =
            |loss: &Fact| loss_reason(self.trace, self.names, self.trace.record(loss.record));
        let node = self.name(fact.node);
        let reason = reason_for(fact);
        let item = self.item(fact.item);
        let subject = if fact.kind == FactKind::ControlLost {
            format!("On the way to {node}, {}", self.control(fact))
        } else if self.tracker.item(fact.item).recipients.len() == 1 {
            format!("On the way to {node}, {item}")
        } else {
            format!("The copy of {item} for {node}")
        };
        let clause = Clause::sentence(fact.record, format!("{subject} is lost {reason}."));
        match previous {
            Some(other)
                if [other.kind, fact.kind] == [FactKind::Lost; 2]
                    && reason_for(other) == reason =>
            {
                clause.briefly(format!("So is the copy for {node}."))
            }
            _ => clause,
        }
    }

    /// Names the recipients that are paused. A message that waits at a paused process leaves no
    /// record there, so the clause is attached to the send.
    fn pause_clause(&self, fact: &Fact) -> Option<Clause> {
        let item = self.tracker.item(fact.item);
        let send = item.send?;
        if fact.kind != FactKind::Created || item.paused.is_empty() {
            return None;
        }
        let paused = item
            .paused
            .iter()
            .map(|node| self.name(node).into())
            .collect();
        Some(Clause::of_all(send, paused, "be", "still paused".into()))
    }
}
