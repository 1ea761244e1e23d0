//! Words for what is the same in every lab: faults, repairs, changes of the network, refusals and
//! violations.

use super::conditions::{delay_text, percent_text};
use super::summary::with_article;
use super::{StepWriter, StoryStep};
use crate::Run;
use lightcone_base::format::{capitalised, format_ms, identifier_to_words, shorten};
use lightcone_base::json::{JsonObject, humanize};
use lightcone_protocol::episodes::{
    Clause, EpisodeId, FaultState, NarratorQuery, Wording, agree, count_in_words, join_with_and,
};
use lightcone_spec::{Delay, LinkChange};
use lightcone_trace::{
    Action, Detail, DropReason, MessageChange, MessageId, MessageSelector, NONE, NodeId,
    PlannedAction, RecordId, RecordKind, drop_reason,
};

/// Quoted labels are cut to this length.
const LABEL_CHARS_MAX: usize = 60;
/// More simultaneous changes of links or timers than this are only counted.
const SETTINGS_TOLD_MAX: usize = 3;

impl StepWriter<'_> {
    pub(super) fn name(&self, node: NodeId) -> &str {
        &self.run.display_names()[usize::from(node)]
    }

    pub(super) fn names(&self, nodes: &[NodeId]) -> String {
        join_with_and(nodes.iter().map(|&node| self.name(node)))
    }

    /// Describes the actions of one instant and their effects.
    pub(super) fn describe_actions(&self, actions: &[EpisodeId], has_sequel: bool) -> Wording {
        let records: Vec<RecordId> = actions
            .iter()
            .map(|&action| self.log.episode(action).first)
            .collect();

        // An action on a process has its own effect. Changes of the network share one, which is
        // told at the main action: the last fault or repair, or else the last accepted action.
        let rank = |&i: &usize| match self.run.trace().record(records[i]).kind {
            RecordKind::Refused | RecordKind::Violation => None,
            kind => Some(!matches!(kind, RecordKind::Act | RecordKind::Network)),
        };
        let main = (0..records.len())
            .filter(|i| rank(i).is_some())
            .max_by_key(rank);

        let mut clauses = Vec::new();
        let mut told_count = 0;
        for alike in records.chunk_by(|a, b| self.are_alike(*a, *b)) {
            clauses.extend(self.describe_alike(alike));
            told_count += alike.len();

            let last = told_count - 1;
            let id = records[last];
            let record = self.run.trace().record(id);
            let is_main = main == Some(last);
            if is_main || record.node_id().is_some() {
                let mut effect = self.ask(NarratorQuery::Effect {
                    action: actions[last],
                    has_sequel,
                });
                if effect.is_none() && is_main && !has_sequel {
                    effect = self.default_effect(id).map(|text| Wording::new("", text));
                }
                clauses.extend(effect.unwrap_or_default().into_clauses(id));
            }
            if record.kind == RecordKind::Heal {
                clauses.extend(self.describe_survivors(id));
            }
        }

        // A timer is fired only to cause what follows, so leave the heading to that episode.
        let is_timeout = self.run.trace().record(records[0]).kind == RecordKind::Timeout;
        if has_sequel && is_timeout {
            return Wording::of("", clauses);
        }
        let (heading, _) = self.describe_record(records[0]);
        Wording::of(heading, clauses)
    }

    pub(super) fn accepted_action(&self, id: RecordId) -> Option<&Action> {
        if self.run.trace().record(id).kind != RecordKind::Refused {
            self.run.action_of(id)
        } else {
            None
        }
    }

    fn are_alike(&self, a: RecordId, b: RecordId) -> bool {
        match (self.accepted_action(a), self.accepted_action(b)) {
            (Some(Action::Link { change: a, .. }), Some(Action::Link { change: b, .. })) => a == b,
            (Some(Action::Timer { .. }), Some(Action::Timer { .. })) => true,
            _ => false,
        }
    }

    fn describe_alike(&self, records: &[RecordId]) -> Vec<Clause> {
        let count = |plural: &str| capitalised(&count_in_words(records.len(), "", plural));
        let actions: Vec<&Action> = records
            .iter()
            .filter_map(|&id| self.accepted_action(id))
            .collect();
        let are_many = actions.len() > SETTINGS_TOLD_MAX;
        let text = match actions[..] {
            [
                Action::Link { from, to, change },
                Action::Link {
                    from: back,
                    to: home,
                    ..
                },
            ] if (from, to) == (home, back) => {
                let ends = self.names(&[*from, *to]);
                format!(
                    "The links between {ends} change: {}.",
                    describe_settings(change)
                )
            }
            [Action::Link { change, .. }, ..] if are_many => {
                format!("{} change: {}.", count("links"), describe_settings(change))
            }
            _ if are_many => format!("{} are rescheduled.", count("timers")),
            _ => {
                let describe = |&id: &RecordId| Clause::sentence(id, self.describe_record(id).1);
                return records.iter().map(describe).collect();
            }
        };
        vec![Clause::sentence(records[records.len() - 1], text)]
    }

    /// See [`describe_action_record`](super::describe_action_record).
    pub(super) fn describe_alone(&self, id: RecordId, action: &Action) -> Option<String> {
        match (self.run.trace().record(id).kind, action) {
            (RecordKind::Request, Action::Request(request)) => {
                let purpose = self.ask(NarratorQuery::RequestPurpose(request))?.text;
                let name = self.name(request.node);
                Some(format!("{name} gets a request {purpose}."))
            }
            (RecordKind::Refused, _) => Some(self.describe_record(id).1),
            // Only a narrator that has read the run can name a message.
            (RecordKind::Act, Action::Message { which, surgery }) => {
                let lateness = self.lateness(id);
                let id = Some(self.find_message(*which)).filter(|&id| id != NONE)?;
                let message = self.run.trace().message(id);
                let [from, to] = [message.from, message.to].map(|node| self.name(node));
                let subject = format!("A message from {from} to {to}");
                Some(match surgery {
                    _ if let Some((_, late)) = lateness => {
                        format!("{subject} is delayed by {late}.")
                    }
                    MessageChange::DeliverIn(us) => {
                        format!("{subject} now takes another {}.", format_ms(*us))
                    }
                    MessageChange::Duplicate => format!("{subject} is duplicated."),
                    MessageChange::Drop => format!("{subject} is dropped."),
                })
            }
            (_, action) => Some(self.describe_action(action).1),
        }
    }

    /// The heading and the sentence for the record of an action or a violation.
    fn describe_record(&self, id: RecordId) -> (&'static str, String) {
        let run = self.run;
        let record = self.run.trace().record(id);
        let name = || self.name(record.node);
        match (record.kind, run.store.detail(record)) {
            (RecordKind::Crash, _) if run.source_line(id).is_some() => (
                "Exception",
                format!(
                    "{} fails with “{}”.",
                    name(),
                    shorten(&run.display_label(id), LABEL_CHARS_MAX)
                ),
            ),
            (RecordKind::Crash, _) => ("Crash", format!("{} crashes.", name())),
            (RecordKind::Restart, _) => ("Restart", format!("{} restarts.", name())),
            (RecordKind::Pause, _) => ("Pause", format!("{} is paused.", name())),
            (RecordKind::Resume, _) => ("Resume", format!("{} resumes.", name())),
            (RecordKind::Timeout, _) => {
                let timer =
                    identifier_to_words(run.timer_name(run.timer_of(record).unwrap_or_default()));
                let verb = if run.scenario().setup.is_holding_at(record.at_us) {
                    "expires"
                } else {
                    "fires early"
                };
                ("Timer", format!("{}'s {timer} timer {verb}.", name()))
            }
            (_, Some(Detail::Violation(violation))) => {
                let rule = run.scenario().lab.spec().plain_name(violation.rule);
                let verdict = format!("The rule “{rule}” is violated.");
                let explanation = run.explain_violation(violation);
                let reworded = self.ask(NarratorQuery::Violation(&explanation));
                let explanation = reworded.map_or(explanation, |wording| wording.text);
                let explained = format!("{verdict} {explanation}");
                // Leave out an explanation that is too long. The list of rules still shows it.
                let fits = explained.split_whitespace().count() <= StoryStep::WORDS_MAX;
                ("Violation", if fits { explained } else { verdict })
            }
            (_, Some(Detail::Refused(refusal))) => (
                "Refused",
                format!(
                    "{} is refused: {}.",
                    self.name_action(&refusal.act),
                    self.run.store.display_reason(refusal)
                ),
            ),
            (RecordKind::Partition, Some(Detail::Act(action))) if self.was_partitioned(id) => {
                let (heading, text) = self.describe_action(action);
                (
                    heading,
                    format!("A new partition replaces the old one. {text}"),
                )
            }
            (RecordKind::Act, _) if let Some((message, late)) = self.lateness(id) => (
                "Delay",
                format!(
                    "The network delays {} by {late}.",
                    self.name_message(message)
                ),
            ),
            (_, Some(Detail::Act(action))) => self.describe_action(action),
            _ => (
                "Loss",
                format!("The network drops {}.", self.name_message(record.message)),
            ),
        }
    }

    /// Names the messages that outlast a partition.
    fn describe_survivors(&self, heal: RecordId) -> Option<Clause> {
        let survivors = self.survivors.get(&heal)?;
        let text = match survivors[..] {
            [] => return None,
            [only] => format!(
                "The partition has not stopped {}, which is still in transit.",
                self.name_message(only)
            ),
            _ => format!(
                "The partition has not stopped {} that are still in transit.",
                count_in_words(survivors.len(), "", "messages")
            ),
        };
        Some(Clause::sentence(heal, text))
    }

    fn was_partitioned(&self, before: RecordId) -> bool {
        let latest = (0..before)
            .rev()
            .find_map(|id| match self.accepted_action(id)? {
                Action::Partition(_) => Some(true),
                Action::Heal | Action::Settle => Some(false),
                _ => None,
            });
        latest.unwrap_or(false)
    }

    pub(super) fn name_action(&self, action: &Action) -> String {
        let names = self.run.display_names();
        let Action::Request(request) = action else {
            return format!(
                "The action “{}”",
                shorten(&action.label(names), LABEL_CHARS_MAX)
            );
        };
        // A lab can read only a complete request. One that is refused may lack arguments.
        let mut params = request.operation.args.iter();
        let is_complete = params.all(|param| {
            param.default.is_some() || request.args.explicit_value(param.name).is_some()
        });
        if is_complete && let Some(purpose) = self.ask(NarratorQuery::RequestPurpose(request)) {
            return format!("{}'s request {}", self.name(request.node), purpose.text);
        }

        let mut arguments = JsonObject::new();
        let operation = request.operation;
        let displayed = self.run.store.display_request(request);
        displayed
            .args
            .write_plain(operation.args, names, &mut arguments);
        let noun = format!(
            "{}'s {} request",
            self.name(request.node),
            identifier_to_words(operation.name)
        );
        if arguments.is_empty() {
            return noun;
        }
        format!(
            "{noun} ({})",
            shorten(&humanize(&arguments.end()), LABEL_CHARS_MAX)
        )
    }

    fn describe_action(&self, action: &Action) -> (&'static str, String) {
        match action {
            Action::Partition(groups) => (
                "Partition",
                self.describe_partition(&FaultState::sides_of(groups, self.run.names().len()), ""),
            ),
            Action::Heal => ("Heal", "The partition heals.".into()),
            Action::Settle => ("Settle", "From now on, the run has no faults.".into()),
            Action::Network(change) => (
                "Network",
                format!("The network changes: {}.", describe_settings(change)),
            ),
            Action::Link { from, to, change } => {
                let from = self.name(*from);
                let to = self.name(*to);
                (
                    "Link",
                    format!(
                        "The link from {from} to {to} changes: {}.",
                        describe_settings(change)
                    ),
                )
            }
            Action::Message {
                which,
                surgery: MessageChange::DeliverIn(us),
            } => {
                let message = self.name_message(self.find_message(*which));
                (
                    "Delay",
                    format!(
                        "The network now takes another {} to deliver {message}.",
                        format_ms(*us)
                    ),
                )
            }
            Action::Message { which, .. } => (
                "Duplicate",
                format!(
                    "The network duplicates {}.",
                    self.name_message(self.find_message(*which))
                ),
            ),
            Action::Timer {
                node,
                timer,
                due_in_us,
            } => {
                let name = self.name(*node);
                let timer = identifier_to_words(self.run.timer_name(timer));
                (
                    "Timer",
                    format!(
                        "{name}'s {timer} timer is set to expire in {}.",
                        format_ms(*due_in_us)
                    ),
                )
            }
            Action::Workload(load) => {
                let requests = count_in_words(load.count as usize, "request", "requests");
                let name = load.operation.name;
                (
                    "Load",
                    format!("A load of {requests} starts: “{name}” {}.", load.pace()),
                )
            }
            // Of the other actions, only a request to a paused process has an `act` record.
            _ => (
                "Request waits",
                format!("{} has to wait until it resumes.", self.name_action(action)),
            ),
        }
    }

    /// `adverb` is empty or ends with a space.
    pub(super) fn describe_partition(&self, sides: &[Vec<NodeId>], adverb: &str) -> String {
        match sides {
            [] | [_] => "A partition leaves all processes on one side.".into(),
            _ if let Some(drawn) = self.without_idle_processes(sides) => match &drawn[..] {
                // "The others" would include an idle process of the same side.
                [one, other] => format!(
                    "{} {} {adverb}cut off from {}.",
                    self.names(one),
                    agree(one.len(), "is", "are"),
                    self.names(other)
                ),
                _ => self.describe_partition(&drawn, adverb),
            },
            [smaller, _] => {
                let verb = if smaller.len() == 1 { "is" } else { "are" };
                format!(
                    "{} {verb} {adverb}cut off from the others.",
                    self.names(smaller)
                )
            }
            _ => {
                let names: Vec<String> = sides.iter().map(|side| self.names(side)).collect();
                format!(
                    "The network is {adverb}split into {}: {}.",
                    count_in_words(sides.len(), "", "parts"),
                    names.join("; ")
                )
            }
        }
    }

    /// Whether a process acts only on requests, and the scenario has no action for it. The trace
    /// cannot tell, since a sentence may not use what follows its record.
    fn is_idle_client(&self, node: NodeId) -> bool {
        let scenario = self.run.scenario();
        let role = self.run.role(node);
        let mut operations = scenario.lab.spec().operations.iter();
        let is_client = !self.run.is_program()
            && role != self.run.role(0)
            && operations.any(|operation| operation.is_taken_by(role));
        let may_involve = |planned: &PlannedAction| match &planned.act {
            Action::Request(request) => request.node == node,
            Action::Crash(other) | Action::Pause(other) => *other == node,
            Action::Workload(_) => true,
            _ => false,
        };
        is_client && !scenario.acts.iter().any(may_involve)
    }

    /// The sides without the clients that do nothing, which a figure has no lanes for. `None` if
    /// the sentence would name no such process anyway, or if only one side would be left.
    fn without_idle_processes(&self, sides: &[Vec<NodeId>]) -> Option<Vec<Vec<NodeId>>> {
        let is_idle = |node: &NodeId| self.is_idle_client(*node);
        let named = if sides.len() == 2 { &sides[..1] } else { sides };
        if !named.iter().flatten().any(is_idle) {
            return None;
        }

        let mut sides = sides.to_vec();
        for side in &mut sides {
            side.retain(|node| !is_idle(node));
        }
        sides.retain(|side| !side.is_empty());
        (sides.len() > 1).then_some(sides)
    }

    pub(super) fn find_message(&self, selector: MessageSelector) -> MessageId {
        self.run.selected_message(selector).unwrap_or(NONE)
    }

    /// How late a message arrives, if the action at a record has delayed it.
    fn lateness(&self, id: RecordId) -> Option<(MessageId, String)> {
        let Action::Message {
            which,
            surgery: MessageChange::DeliverIn(us),
        } = self.run.action_of(id)?
        else {
            return None;
        };
        let trace = self.run.trace();
        let message = self.run.selected_message(*which)?;
        let late_us = (trace.record(id).at_us + us).saturating_sub(trace.message(message).due_us);
        (late_us > 0).then(|| (message, format_ms(late_us)))
    }

    pub(super) fn message_noun(&self, id: MessageId) -> String {
        let label = || {
            format!(
                "“{}”",
                shorten(&self.run.display_message_label(id), LABEL_CHARS_MAX)
            )
        };
        self.ask(NarratorQuery::MessageName(id))
            .map_or_else(label, |wording| wording.text)
    }

    pub(super) fn name_message(&self, id: MessageId) -> String {
        if id == NONE {
            return "an acknowledgement".into();
        }
        let message = self.run.trace().message(id);
        let from = self.name(message.from);
        let to = self.name(message.to);
        format!("{} from {from} to {to}", self.message_noun(id))
    }

    fn default_effect(&self, id: RecordId) -> Option<String> {
        let effect = match self.run.trace().record(id).kind {
            RecordKind::Crash => "Any message that reaches it now is lost.",
            RecordKind::Restart => "It remembers only what is on its disk.",
            RecordKind::Pause => "Its messages and timers have to wait.",
            RecordKind::Resume => "It handles messages again.",
            RecordKind::Partition => "Until this heals, no message gets across.",
            RecordKind::Heal => "Messages get across again.",
            _ => return None,
        };
        Some(effect.into())
    }

    pub(super) fn describe_other_request(&self, episode: EpisodeId) -> Wording {
        let episode = self.log.episode(episode);
        let Some(Action::Request(request)) = self.run.action_of(episode.first) else {
            return Wording::default();
        };
        let name = self.name(request.node);
        let operation = identifier_to_words(request.operation.name);
        let made = format!("{} request", with_article(1, &operation, ""));
        let mut clauses = vec![Clause::new(episode.first, name, "make", made)];
        if episode.deciding > episode.first {
            let answer = format!("the answer to its {operation} request");
            clauses.push(Clause::new(episode.deciding, name, "get", answer).briefly("the answer"));
        }
        Wording::of(capitalised(&operation), clauses)
    }
}

fn describe_settings(change: &LinkChange) -> String {
    let share = |ppm: u32, participle: &str| match ppm {
        0 => format!("no message is {participle} at random"),
        _ => format!("{} of messages are {participle}", percent_text(ppm)),
    };
    let delay = |delay: Delay| format!("messages take {}", delay_text(delay));
    let clauses = [
        change
            .reset
            .then(|| "the network's settings apply again".into()),
        change.blocked.map(|is_blocked| {
            if is_blocked {
                "all messages are blocked"
            } else {
                "messages pass again"
            }
            .into()
        }),
        change.delay.map(delay),
        change.loss_ppm.map(|ppm| share(ppm, "lost")),
        change.duplicate_ppm.map(|ppm| share(ppm, "duplicated")),
        change.fifo.map(|is_fifo| {
            if is_fifo {
                "messages stay in order"
            } else {
                "messages may overtake each other"
            }
            .into()
        }),
    ];
    let text = join_with_and(clauses.into_iter().flatten());
    if text.is_empty() {
        "all settings keep their values".into()
    } else {
        text
    }
}

/// What a fault, a repair or a loss means for the processes. `None` for other records.
pub(crate) fn explain_action(run: &Run, id: RecordId) -> Option<String> {
    let record = run.trace().record(id);
    let text = match (record.kind, run.action_of(id)) {
        (RecordKind::Crash, _) => {
            "A process that crashes loses its memory and its timers, but keeps its disk. Messages \
             that reach it while it is down are lost."
        }
        (RecordKind::Restart, _) => {
            "A process restarts from what it wrote to its disk. It can learn what it has missed \
             only from messages."
        }
        (RecordKind::Pause, _) => {
            "A paused process keeps its memory, but its messages and timers wait. The others \
             cannot tell this from a crash."
        }
        (RecordKind::Resume, _) => {
            "The process continues where it stopped, and handles what has arrived meanwhile. What \
             it believes may be out of date."
        }
        (RecordKind::Partition, _) => {
            "A partition loses every message between its sides. To each side, the others seem to \
             have crashed."
        }
        (RecordKind::Heal, _) => {
            "Messages pass between all processes again. Those that the partition lost arrive only \
             if they are sent again."
        }
        (RecordKind::Refused, _) => {
            "The action was not possible at this moment, so it changes nothing."
        }
        (RecordKind::Drop, _) => match drop_reason(record) {
            DropReason::Loss => {
                "The link loses a share of its messages at random. The sender is not told."
            }
            DropReason::Partition => {
                "A partition or a blocked link stops this message. The sender is not told."
            }
            DropReason::Crashed => {
                "The receiver is down, so the message is lost. The sender is not told."
            }
            DropReason::Act => "An action drops this message. The sender is not told.",
        },
        (_, Some(Action::Network(change) | Action::Link { change, .. })) => {
            return Some(format!(
                "From now on, {}. No process is told.",
                describe_settings(change)
            ));
        }
        (_, Some(Action::Message { .. })) => {
            "A network may delay, reorder or duplicate any message. The sender is not told."
        }
        (_, Some(Action::Settle)) => "Liveness can be checked only once all faults have ended.",
        _ => return None,
    };
    Some(text.into())
}
