//! Summarises a violation in three steps: how it begins, what goes wrong, and the contradiction.
//!
//! The first two steps share up to three facts, in order of time: the event that the check cites,
//! the decisive fault, and the switch that breaks the protocol. Where these are missing, the
//! violation's direct causes fill in. The words for an event are those of the run's story.

mod program;

use lightcone_base::format::format_ms;
use lightcone_diagram::index::tooltips::describe_event_plainly;
use lightcone_engine::story::{Story, handler_of};
use lightcone_engine::{Run, ViolationReport};
use lightcone_spec::RuleKind;
use lightcone_trace::causality::{
    happened_before, receive_or_drop_record, related_message, step_input,
};
use lightcone_trace::explanation::{Explanation, first_sentence};
use lightcone_trace::{Action, MessageId, NodeId, RecordId, RecordKind};

/// Records to search for faults.
const LOOK_BACK_RECORDS: u32 = 20_000;
/// Messages to search for one that is late.
const RECENT_MESSAGES: usize = 64;

/// The three steps of a violation, one sentence each.
pub fn summary_steps(run: &Run, violation: &ViolationReport) -> [Explanation; 3] {
    let trace = run.trace();
    let is_liveness = run
        .scenario()
        .lab
        .spec()
        .rule(violation.rule)
        .is_some_and(|rule| rule.sort == RuleKind::Liveness);
    let last = match violation.events.iter().max() {
        Some(&id) if !is_liveness => id,
        _ => violation.id,
    };
    let search = CauseSearch {
        run,
        offending: last,
    };
    if run.scenario().lab.spec().program.is_some() {
        return program::summary_steps(search, violation);
    }

    let story = story_before(run, violation);
    let mut facts = collect_facts(search, &story, violation);
    // Three facts must share two steps. The last one, which says what goes wrong, keeps its own.
    if facts.len() == 3 {
        let second = facts.remove(1);
        facts[0] = join_explanations(run, &facts[0], &second);
    }

    let arrows: Vec<_> = violation
        .events
        .iter()
        .rev()
        .map(|&id| related_message(trace, id))
        .collect();
    let mut facts = facts.into_iter();
    let mut next = || {
        facts
            .next()
            .unwrap_or_else(|| explain_record(run, &story, last))
    };
    [
        next(),
        next(),
        Explanation::new(
            last,
            merge_into_one_sentence(run, &violation.explain),
            &arrows,
        ),
    ]
}

/// The story up to a violation. It is empty if the run has discarded records.
fn story_before(run: &Run, violation: &ViolationReport) -> Story {
    if run.trace().first() > 0 {
        return Story::default();
    }
    Story::of_part(run, 0..violation.id)
}

/// Up to three facts that lead to a violation, in order of time.
fn collect_facts(
    search: CauseSearch,
    story: &Story,
    violation: &ViolationReport,
) -> Vec<Explanation> {
    let run = search.run;
    let cited = violation
        .events
        .iter()
        .copied()
        .find(|&id| id < search.offending);
    let found = [
        search.find_switch(violation),
        search
            .find_fault()
            .or_else(|| search.find_late_message(cited)),
        cited.map(|id| explain_record(run, story, id)),
    ];

    let mut facts = Vec::new();
    for fact in found.into_iter().flatten() {
        insert_fact(run, &mut facts, fact);
    }
    // Direct causes only fill the steps that would stay empty.
    for id in search.direct_causes() {
        if facts.len() < 2 {
            insert_fact(run, &mut facts, explain_record(run, story, id));
        }
    }
    facts
}

/// Inserts a fact in order of time, unless it repeats another. Only a crash may have several facts.
fn insert_fact(run: &Run, facts: &mut Vec<Explanation>, fact: Explanation) {
    let is_crash = || run.trace().record(fact.event).kind == RecordKind::Crash;
    let repeats = |other: &Explanation| {
        other.sentence == fact.sentence || (other.event == fact.event && !is_crash())
    };
    if !facts.iter().any(repeats) {
        let position = facts.partition_point(|other| other.event < fact.event);
        facts.insert(position, fact);
    }
}

/// An order of lanes in which those of the contradicting events are adjacent. The others keep their
/// order.
pub fn violation_lane_order(run: &Run, violation: &ViolationReport) -> Vec<NodeId> {
    let cited = |node: &NodeId| {
        violation
            .events
            .iter()
            .any(|&id| run.trace().record(id).node == *node)
    };
    let (together, mut order): (Vec<NodeId>, Vec<NodeId>) =
        (0..run.names().len() as NodeId).partition(cited);
    let rest = order.split_off(together.first().map_or(0, |&first| usize::from(first)));
    [order, together, rest].concat()
}

/// A sentence as a later clause of another.
fn as_clause(run: &Run, sentence: &str) -> String {
    let mut clause = sentence.to_string();

    // A name keeps its capital letter. A word with another capital, such as RequestVote, is one.
    let word = sentence.split(' ').next().unwrap_or_default();
    let is_name = word.chars().skip(1).any(char::is_uppercase)
        || run.display_names().iter().any(|name| {
            sentence
                .strip_prefix(name)
                .is_some_and(|rest| !rest.starts_with(char::is_alphabetic))
        });
    if let Some(initial) = clause.get_mut(..1)
        && !is_name
    {
        initial.make_ascii_lowercase();
    }
    clause
}

fn merge_into_one_sentence(run: &Run, text: &str) -> String {
    match text.split_at(first_sentence(text).len()) {
        (first, "") => first.into(),
        (first, rest) => format!(
            "{}; {}",
            first.trim_end_matches('.'),
            as_clause(run, rest.trim_start())
        ),
    }
}

/// Whether `start` is a crash or a pause that still lasts at `event`. Its sentence may name the
/// later recovery.
fn is_during_outage(run: &Run, start: RecordId, event: RecordId) -> bool {
    let trace = run.trace();
    let outage = run.trace().record(start);
    let mut later = (start..event)
        .map(|id| trace.record(id))
        .filter(|record| record.node == outage.node);
    matches!(outage.kind, RecordKind::Crash | RecordKind::Pause)
        && !later.any(|record| matches!(record.kind, RecordKind::Restart | RecordKind::Resume))
}

fn join_explanations(run: &Run, first: &Explanation, second: &Explanation) -> Explanation {
    let at_us = |fact: &Explanation| run.trace().record(fact.event).at_us;
    let link = if at_us(first) == at_us(second) {
        ", and"
    } else if is_during_outage(run, first.event, second.event) {
        "; meanwhile,"
    } else {
        "; then"
    };
    let sentence = format!(
        "{}{link} {}",
        first.sentence.trim_end_matches('.'),
        as_clause(run, &second.sentence)
    );
    let arrows: Vec<_> = second
        .arrows
        .iter()
        .chain(&first.arrows)
        .copied()
        .map(Some)
        .collect();
    Explanation::new(second.event, sentence, &arrows)
}

/// What the story says about a record, or else about the nearest one of the same handler.
fn told_sentence(run: &Run, story: &Story, id: RecordId) -> Option<String> {
    let handler = handler_of(run.trace(), id);
    let steps = story.steps.iter().filter(|step| !step.is_folded);
    let clause = steps
        .flat_map(|step| &step.clauses)
        .filter(|clause| handler.contains(&clause.record))
        .min_by_key(|clause| clause.record.abs_diff(id))?;
    Some(first_sentence(&clause.text()).into())
}

/// A check may cite a record that is too small a detail for the story.
fn untold_sentence(run: &Run, id: RecordId) -> String {
    let record = run.trace().record(id);
    let verb = match record.kind {
        RecordKind::Deliver => "applies",
        RecordKind::State => "records",
        RecordKind::Persist => "saves",
        RecordKind::Reply => "reports",
        _ => return format!("{}.", describe_event_plainly(run, id)),
    };
    let name = &run.display_names()[usize::from(record.node)];
    format!("{name} {verb} “{}”.", run.quoted_label(id))
}

/// A record as a sentence.
fn explain_record(run: &Run, story: &Story, id: RecordId) -> Explanation {
    let sentence = told_sentence(run, story, id).unwrap_or_else(|| untold_sentence(run, id));
    Explanation::new(id, sentence, &[related_message(run.trace(), id)])
}

/// A message's time in the network, up to the offending record.
struct Transit {
    message: MessageId,
    duration_us: u64,
    /// Whether it has been received or lost.
    has_ended: bool,
}

/// A run up to the offending record.
#[derive(Clone, Copy)]
struct CauseSearch<'a> {
    run: &'a Run,
    offending: RecordId,
}

impl CauseSearch<'_> {
    /// Newest first.
    fn records(self) -> impl Iterator<Item = RecordId> {
        (self
            .offending
            .saturating_sub(LOOK_BACK_RECORDS)
            .max(self.run.trace().first())..=self.offending)
            .rev()
    }

    fn of_kind(self, kind: RecordKind) -> impl Iterator<Item = RecordId> {
        self.records()
            .filter(move |&id| self.run.trace().record(id).kind == kind)
    }

    fn name(&self, node: NodeId) -> &str {
        &self.run.display_names()[usize::from(node)]
    }

    /// Whether a record can have influenced the offending one. Anything can influence a liveness
    /// verdict.
    fn can_influence(self, id: RecordId) -> bool {
        let trace = self.run.trace();
        id == self.offending
            || trace.record(self.offending).node_id().is_none()
            || happened_before(trace, id, self.offending)
    }

    /// The switch behind a violation.
    fn find_switch(self, violation: &ViolationReport) -> Option<Explanation> {
        let scenario = self.run.scenario();
        let enabled = || {
            scenario
                .lab
                .spec()
                .switches
                .iter()
                .filter(|switch| scenario.setup.broken.contains(&switch.name))
        };
        let switch = match enabled().find(|switch| switch.rule == violation.rule) {
            Some(switch) => switch,
            None if enabled().count() == 1 => enabled().next()?,
            None => return None,
        };

        let description = as_clause(self.run, first_sentence(switch.says));
        let arrow = violation
            .events
            .last()
            .and_then(|&id| related_message(self.run.trace(), id));
        Some(Explanation::new(
            self.offending,
            format!("Broken on purpose: {description}"),
            &[arrow],
        ))
    }

    /// The last fault of the most drastic kind.
    fn find_fault(self) -> Option<Explanation> {
        use RecordKind::{Crash, Pause, Restart, Resume};
        self.find_outage(Crash, Restart, "crashes", "restarts")
            .or_else(|| self.find_outage(Pause, Resume, "is paused", "resumes"))
            .or_else(|| self.find_partition())
            .or_else(|| self.find_loss())
            .or_else(|| self.find_duplicate())
    }

    /// The last crash or pause, preferably one that can have influenced the offending record.
    fn find_outage(
        self,
        start_kind: RecordKind,
        end_kind: RecordKind,
        start_verb: &str,
        end_verb: &str,
    ) -> Option<Explanation> {
        let trace = self.run.trace();
        // A crash with a line is an exception in the program, not a fault.
        let injected = || {
            self.of_kind(start_kind)
                .filter(|&id| self.run.source_line(id).is_none())
        };
        let id = injected()
            .find(|&id| self.can_influence(id))
            .or_else(|| injected().next())?;
        let record = trace.record(id);

        // The records come newest first, so the last one is the first recovery.
        let end = self
            .of_kind(end_kind)
            .filter(|&end| end > id && trace.record(end).node == record.node)
            .last();
        let recovery = end.map_or_else(String::new, |end| {
            format!(" and {end_verb} at {}", format_ms(trace.record(end).at_us))
        });
        let sentence = format!(
            "{} {start_verb} at {}{recovery}.",
            self.name(record.node),
            format_ms(record.at_us)
        );
        Some(Explanation::new(id, sentence, &[]))
    }

    /// The last partition, with the first message that is lost after it.
    fn find_partition(self) -> Option<Explanation> {
        let id = self.of_kind(RecordKind::Partition).next()?;
        let Action::Partition(groups) = self.run.action_of(id)? else {
            return None;
        };
        let smallest = groups.iter().min_by_key(|group| group.len())?;
        let names: Vec<&str> = smallest.iter().map(|&node| self.name(node)).collect();
        let sentence = format!("A partition isolates {}.", names.join(" and "));

        let first_loss = self.losses().take_while(|&lost| lost > id).last();
        let message = first_loss.map(|lost| self.run.trace().record(lost).message);
        Some(Explanation::new(id, sentence, &[message]))
    }

    fn find_loss(self) -> Option<Explanation> {
        let id = self.losses().next()?;
        Some(self.explain_message(id, self.run.trace().record(id).message, "is lost"))
    }

    fn find_duplicate(self) -> Option<Explanation> {
        let trace = self.run.trace();
        let id = self
            .of_kind(RecordKind::Receive)
            .find(|&id| trace.record(id).count > 1)?;
        Some(self.explain_message(id, trace.record(id).message, "arrives twice"))
    }

    /// The records at which a message is lost, newest first.
    fn losses(self) -> impl Iterator<Item = RecordId> {
        self.of_kind(RecordKind::Drop)
            .filter(move |&id| self.run.trace().record(id).message_id().is_some())
    }

    fn explain_message(self, id: RecordId, message: MessageId, outcome: &str) -> Explanation {
        let m = self.run.trace().message(message);
        let label = self.run.quoted_message_label(message);
        Explanation::new(
            id,
            format!(
                "{}'s message to {} ({label}) {outcome}.",
                self.name(m.from),
                self.name(m.to)
            ),
            &[Some(message)],
        )
    }

    /// The slowest recent message, if it takes far longer than most or has yet to bring the cited
    /// event's news.
    fn find_late_message(self, cited: Option<RecordId>) -> Option<Explanation> {
        let trace = self.run.trace();
        let sent = trace.messages.first_position()
            ..trace.messages.partition_point(|m| m.send < self.offending);
        let recent: Vec<Transit> = sent
            .rev()
            .take(RECENT_MESSAGES)
            .map(|message| self.transit_of(message as MessageId))
            .collect();

        let ended = recent.iter().filter(|transit| transit.has_ended);
        let total_us: u64 = ended.clone().map(|transit| transit.duration_us).sum();
        let mean_us = total_us.checked_div(ended.count() as u64);
        let is_slow =
            |transit: &Transit| mean_us.is_some_and(|mean| transit.duration_us > 2 * mean);
        let late = recent
            .iter()
            .filter(|transit| is_slow(transit) || self.has_yet_to_bring(transit, cited))
            .max_by_key(|transit| transit.duration_us)?;

        let outcome = if late.has_ended {
            format!("is slow and takes {}", format_ms(late.duration_us))
        } else {
            "is still in transit".into()
        };
        Some(self.explain_message(trace.message(late.message).send, late.message, &outcome))
    }

    fn transit_of(self, message: MessageId) -> Transit {
        let trace = self.run.trace();
        let end = receive_or_drop_record(trace, message, self.offending + 1);
        let end_us = trace.record(end.unwrap_or(self.offending)).at_us;
        Transit {
            message,
            duration_us: end_us - trace.message(message).sent_us,
            has_ended: end.is_some(),
        }
    }

    /// Whether a message is still on its way to the offending process, and carries the same
    /// application message as the cited event.
    fn has_yet_to_bring(self, transit: &Transit, cited: Option<RecordId>) -> bool {
        let trace = self.run.trace();
        let message = trace.message(transit.message);
        if transit.has_ended || message.to != trace.record(self.offending).node {
            return false;
        }
        let news = cited.and_then(|id| self.run.application_message(id));
        news.is_some() && self.run.application_message(message.send) == news
    }

    /// Records that lead to the offending one, the most telling first.
    fn direct_causes(self) -> impl Iterator<Item = RecordId> {
        let trace = self.run.trace();
        let input = step_input(trace, self.offending);
        let send = input
            .and_then(|id| related_message(trace, id))
            .map(|message| trace.message(message).send);
        let requests = self
            .of_kind(RecordKind::Request)
            .filter(move |&id| self.can_influence(id))
            .take(2);
        let rest = [RecordKind::Reply, RecordKind::Receive, RecordKind::Boot]
            .into_iter()
            .filter_map(move |kind| self.of_kind(kind).next());
        requests.chain(send).chain(input).chain(rest)
    }
}
