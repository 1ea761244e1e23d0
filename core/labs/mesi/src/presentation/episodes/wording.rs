//! The sentences about accesses, faults and the end of a run.

use super::{CrashLosses, Cx, Episodes, Fact, Progress, is_snooped};
use crate::presentation::labels;
use crate::protocol::note::{ChangeCause, CommitNote, LineChange, ServedAccess, SharingKind};
use crate::protocol::{Access, Line, Message, Note, setup};
use lightcone_base::format::capitalised;
use lightcone_base::json::Payload;
use lightcone_coherence::{CacheEvent, LineState, Transaction};
use lightcone_lab_common::labels::Quoting;
use lightcone_lab_common::user_text::{cell_name, diagram_name, diagram_text, whole, whole_name};
use lightcone_protocol::episodes::{
    Clause, NamedValue, Wording, agree, count_in_words, join_with_and, loss_reason, sentences,
    short_list, with_terse_form,
};
use lightcone_trace::{MessageId, NodeId, RecordId, RecordKind};

/// More lines than this are only counted.
const LINES_NAMED_MAX: usize = 4;
const BROKEN: &str = "(broken on purpose)";

/// A process at the start of a sentence.
fn subject<'a>(cx: &Cx<'a>, node: NodeId) -> &'a str {
    match cx.ctx.name(node) {
        "bus" if node == cx.ctx.setup.bus() => "The bus",
        name => name,
    }
}

/// What the process of a record does.
fn clause(cx: &Cx<'_>, id: RecordId, verb: &'static str, rest: impl Into<String>) -> Clause {
    Clause::new(
        id,
        subject(cx, cx.history.trace.record(id).node),
        verb,
        rest,
    )
}

fn line_name(cx: &Cx<'_>, line: &Line) -> String {
    let noun = if cx.ctx.setup.by_address() {
        "line "
    } else {
        ""
    };
    format!("{noun}{}", whole_name(&line.name))
}

fn note_at<'a>(cx: &Cx<'a>, id: RecordId) -> Option<&'a Note> {
    cx.history.note(cx.history.trace.record(id))
}

fn is_eviction(change: &LineChange) -> bool {
    change.cause == ChangeCause::Event(CacheEvent::Evict)
}

fn transition(change: &LineChange) -> String {
    format!("{}→{}", change.from.letter(), change.to.letter())
}

/// "x = 1", or "x" without a value.
fn with_value(key: &str, value: Option<&Payload>) -> String {
    whole_name(key)
        + &value
            .map(|value| format!(" = {}", Quoting::On.value(value, whole)))
            .unwrap_or_default()
}

fn hits_and_misses(hits: usize, misses: usize) -> String {
    format!(
        "{} and {}",
        count_in_words(hits, "hit", "hits"),
        count_in_words(misses, "miss", "misses")
    )
}

pub(super) fn name_message(cx: &Cx<'_>, id: MessageId) -> String {
    let (noun, line) = match cx.history.messages.at(id as usize) {
        Message::Request {
            transaction, line, ..
        } => (transaction.name(), line),
        Message::Snoop { line, .. } | Message::Update { line, .. } => ("snoop", line),
        Message::Grant { line, .. } => ("grant", line),
        Message::Answer { .. } => return "the snoop response".into(),
        Message::Done { .. } => return "the confirmation".into(),
    };
    format!("the {noun} for {}", line_name(cx, line))
}

/// What follows "wants" or "the request".
pub(super) fn purpose(access: &Access) -> String {
    let verb = access.value.as_ref().map_or("read", |_| "write");
    format!(
        "to {verb} {}",
        with_value(&access.key, access.value.as_ref())
    )
}

pub(super) fn describe_access(cx: &Cx<'_>, first: RecordId, progress: &Progress) -> Wording {
    let history = &cx.history;
    let trace = cx.history.trace;
    let cache = subject(cx, trace.record(first).node);
    let request = history.request(trace.record(first));
    let access = request.and_then(|request| setup::requested_access(cx.ctx, request));
    let (heading, task, terse_task) = match access {
        Some(access) => {
            let verb = access.value.as_ref().map_or("read", |_| "write");
            let heading = format!("{cache} {verb}s {}", cell_name(&access.key));
            // The result repeats the value.
            let terse_task = format!("to {verb} {}", whole_name(&access.key));
            (heading, purpose(&access), terse_task)
        }
        None => ("Rescue".into(), String::new(), String::new()),
    };
    let uses_bus = progress.facts.iter().any(|(_, fact)| *fact == Fact::Issued);
    let mut clauses = Vec::new();
    for &(id, fact) in &progress.facts {
        let record = trace.record(id);
        let message = || name_message(cx, record.message);
        let does = |verb, rest: String| clause(cx, id, verb, rest);
        let on_snoop = |text: &str| {
            [NamedValue::OnArrow(
                trace.record(record.cause).message,
                text.into(),
            )]
        };
        clauses.push(match fact {
            Fact::Started => with_terse_form(does("want", task.clone()), &terse_task),
            Fact::Queued => does("want", format!("{task}, but must finish an earlier access")),
            Fact::Issued => describe_request(cx, id, id == first + 1),
            Fact::Behind(other) if other == cx.ctx.setup.bus() => {
                Clause::new(id, cache, "wait", "while a rescue has the bus").shared()
            }
            Fact::Behind(other) => {
                let rest = format!("while {} has the bus", cx.ctx.name(other));
                let label = cx.history.message(record).map(waiting_request);
                let request = label.map(|label| NamedValue::OnArrow(record.message, label));
                Clause::new(id, cache, "wait", rest)
                    .shared()
                    .naming(request)
            }
            Fact::Lost(peer) => {
                let is_sender = trace.message(record.message).from == peer;
                let direction = if is_sender { "from" } else { "to" };
                let lost = format!("{} {direction} {}", message(), cx.ctx.name(peer));
                let reason = loss_reason(trace, &cx.ctx.names, record);
                Clause::sentence(id, format!("{} is lost {reason}.", capitalised(&lost)))
                    .headed("Loss")
            }
            Fact::Resent(_) => does("resend", message()),
            Fact::SentToPaused(node) => {
                let rest = format!("handle {} while it is paused", message());
                Clause::new(id, subject(cx, node), "cannot", rest)
            }
            Fact::KeptCopy(_) => does(
                "keep",
                format!("its old copy despite {cache}'s write {BROKEN}"),
            )
            .naming(on_snoop("snoop ignored")),
            Fact::WithheldData(_) => {
                does("withhold", format!("its modified data {BROKEN}")).naming(on_snoop("no flush"))
            }
            Fact::InvalidatedUser(other) => {
                let other = cx.ctx.name(other);
                sharing_remark(id, "true", &format!("{other} used that word"))
            }
            Fact::InvalidatedNeighbour(other) => {
                let other = cx.ctx.name(other);
                let reason = format!("{other} used only other words of the line");
                sharing_remark(id, "false", &reason)
            }
            Fact::Noted => {
                clauses.extend(describe_note(cx, id, uses_bus));
                continue;
            }
        });
    }
    Wording::of(heading, clauses)
}

/// A request has no box on the bus while it waits, so its arrow says what it is.
fn waiting_request(message: &Message) -> String {
    let Message::Request {
        transaction, line, ..
    } = message
    else {
        unreachable!("only requests wait for the bus")
    };
    format!("{} {} waits", transaction.name(), diagram_name(&line.name))
}

/// `kind` is "true" or "false".
fn sharing_remark(id: RecordId, kind: &str, reason: &str) -> Clause {
    let remark = Clause::sentence(id, format!("This is {kind} sharing: {reason}."));
    with_terse_form(remark, format!("This is {kind} sharing."))
}

fn describe_request(cx: &Cx<'_>, id: RecordId, follows_access: bool) -> Clause {
    let message = cx.history.message(cx.history.trace.record(id));
    let Some(Message::Request {
        transaction, line, ..
    }) = message
    else {
        unreachable!("only requests are issued")
    };
    let name = transaction.name();
    let line = line_name(cx, line);
    match transaction {
        Transaction::WriteBack => clause(cx, id, "must", format!("write {line} back to make room")),
        _ if follows_access => clause(cx, id, "issue", format!("a {name}")),
        _ => {
            let issue = clause(cx, id, "issue", format!("a {name} for {line}"));
            with_terse_form(issue, format!("a {name}"))
        }
    }
}

fn describe_note(cx: &Cx<'_>, id: RecordId, uses_bus: bool) -> Vec<Clause> {
    let (main, remark) = match note_at(cx, id) {
        Some(Note::Changed(change)) => describe_change(cx, id, change),
        Some(Note::Served(served)) => describe_result(cx, id, served, uses_bus),
        Some(Note::Committed(commit)) => (describe_commit(cx, id, commit), None),
        Some(Note::Bus(bus)) if let Some(rescue) = &bus.started => {
            let line = line_name(cx, &rescue.line);
            let rest = format!("for a copy of {line}, which has lost its owner");
            (clause(cx, id, "look", rest), None)
        }
        _ => unreachable!("no other note is told"),
    };
    [main].into_iter().chain(remark).collect()
}

/// A change of state, and a sentence about any race.
fn describe_change(cx: &Cx<'_>, id: RecordId, change: &LineChange) -> (Clause, Option<Clause>) {
    let line = line_name(cx, &change.line);
    let transition = transition(change);
    let main = if is_eviction(change) {
        let state = change.transaction.map_or("clean", |_| "dirty");
        let rest = format!("its {state} copy of {line} ({transition})");
        with_terse_form(
            clause(cx, id, "evict", rest),
            format!("{line} ({transition})"),
        )
    } else if change.from == change.to {
        // Several caches may share this clause, so it has no "its".
        clause(cx, id, "take", format!("the new value of {line}")).shared()
    } else {
        let mut rest = format!("{transition} for {line}");
        if is_snooped(change) {
            rest += &format!(" on snooping a {}", change.cause.name());
        }
        let goes = clause(cx, id, "go", rest);
        goes.briefly(transition).shared()
    };
    let cache = cx.ctx.name(cx.history.trace.record(id).node);
    let remark = if change.write_back_cancelled {
        Some(format!("{cache}'s write-back is cancelled."))
    } else if change.upgrade_replaced {
        Some(format!("{cache}'s BusUpgr becomes a BusRdX."))
    } else {
        let is_stale = change.transaction == Some(Transaction::BusUpgr) && !change.from.is_valid();
        is_stale.then(|| format!("{cache} upgrades an invalid copy {BROKEN}."))
    };
    (main, remark.map(|text| Clause::sentence(id, text)))
}

/// The answer to the processor, and a sentence about anything unusual.
fn describe_result(
    cx: &Cx<'_>,
    id: RecordId,
    served: &ServedAccess,
    uses_bus: bool,
) -> (Clause, Option<Clause>) {
    let verb = if served.is_write { "write" } else { "read" };
    let result = if served.hit { "hit" } else { "miss" };
    let word = with_value(&served.key, served.value.as_ref());
    let empty = served
        .value
        .as_ref()
        .map_or(", which is still empty", |_| "");
    let ignores_sharers = cx.ctx.setup.broken.exclusive_without_snoop
        && !served.is_write
        && served.source.is_some_and(|source| source.shared);
    let remark = match &served.coherence_miss {
        Some(miss) if miss.is_false_sharing() => {
            let writes = labels::format_writes(cx.ctx, &miss.written_words);
            Some(sharing_remark(
                id,
                "false",
                &format!("{writes}, in the same line"),
            ))
        }
        // Without addresses, each line has one word.
        Some(miss) if miss.sharing == Some(SharingKind::True) && cx.ctx.setup.by_address() => {
            let mut written = miss.written_words.clone();
            written.retain(|(word, _)| *word == served.key);
            let writes = labels::format_writes(cx.ctx, &written);
            Some(sharing_remark(id, "true", &writes))
        }
        _ => ignores_sharers
            .then(|| Clause::sentence(id, format!("It ignores the other copies {BROKEN}."))),
    };
    // The remark on false sharing needs that place.
    let is_false_sharing = served
        .coherence_miss
        .as_ref()
        .is_some_and(|miss| miss.is_false_sharing());
    let value = served
        .value
        .as_ref()
        .filter(|_| !is_false_sharing)
        .map(|value| {
            // An upgrade counts as a hit, but the word would deny its arrows.
            let hit = if served.hit && !uses_bus { "hit: " } else { "" };
            let value = Quoting::Off.value(value, diagram_text);
            NamedValue::Result(id, format!("{hit}{} = {value}", diagram_name(&served.key)))
        });
    let main = clause(cx, id, verb, format!("{word} (a {result}){empty}"));
    (main.naming(value), remark)
}

fn describe_commit(cx: &Cx<'_>, id: RecordId, commit: &CommitNote) -> Clause {
    let name = commit.transaction.name();
    let line = line_name(cx, &commit.line);
    let source = commit.supplier.map_or("memory", |cache| cx.ctx.name(cache));
    let flush = commit.flushed_by.map_or("", |_| " and updates memory");
    let text = match commit.transaction {
        Transaction::BusRd | Transaction::BusRdX => {
            format!("{name} fetches {line} from {source}{flush}.")
        }
        Transaction::BusUpgr => format!("{name} claims {line} for writing{flush}."),
        Transaction::BusWr | Transaction::BusUpd => format!("{name} updates {line} in memory."),
        Transaction::WriteBack => format!("write-back of {line} reaches memory."),
        Transaction::Rescue if commit.supplier.is_some() => {
            return Clause::sentence(id, format!("Memory takes {line} from {source}."));
        }
        Transaction::Rescue => {
            let text = format!("No cache supplies {line}, so memory keeps its old value.");
            return Clause::sentence(id, text);
        }
    };
    let clause = Clause::sentence(id, format!("{}'s {text}", cx.ctx.name(commit.requester)));
    match commit.transaction {
        // The previous clause announces the write-back, and the eviction shows that it is done.
        Transaction::WriteBack => with_terse_form(clause, ""),
        Transaction::BusRd | Transaction::BusRdX
            if commit.flushed_by.is_none() || commit.flushed_by == commit.supplier =>
        {
            let supplier = commit.supplier.map_or("Memory", |cache| cx.ctx.name(cache));
            Clause::sentence(id, format!("{supplier} supplies {line}{flush}."))
        }
        _ => clause,
    }
}

/// What comes of a message that changes no line.
pub(super) fn describe_arrival(cx: &Cx<'_>, id: RecordId) -> Option<Clause> {
    let trace = cx.history.trace;
    let record = cx.history.trace.record(id);
    let mut earlier = (record.cause..id).map(|id| trace.record(id));
    let is_duplicate =
        earlier.any(|other| other.kind == RecordKind::Receive && other.message == record.message);
    let (verb, rest) = match (cx.history.message(record)?, cx.history.note(record)) {
        (_, Some(Note::Bus(bus))) if let Some(start) = &bus.started => {
            let cache = cx.ctx.name(start.requester);
            ("start", format!("{cache}'s {}", start.transaction.name()))
        }
        (_, Some(Note::Bus(bus))) if bus.ended.is_some() => ("end", "the transaction".into()),
        (Message::Snoop { .. } | Message::Update { .. }, _) => ("change", "no line".into()),
        (Message::Grant { .. }, _) => ("only confirm", "the outdated grant".into()),
        _ if is_duplicate => ("ignore", "the duplicate".into()),
        _ => return None,
    };
    Some(Clause::new(id, cx.ctx.name(record.node), verb, rest))
}

pub(super) fn describe_accesses(cx: &Cx<'_>, parts: &[&Progress]) -> Wording {
    let mut hits = 0;
    let mut misses = 0;
    let mut evictions = 0;
    let mut write_backs = 0;
    let mut false_sharing = 0;
    let facts = parts.iter().flat_map(|progress| &progress.facts);
    for &(id, _) in facts.filter(|(_, fact)| matches!(fact, Fact::Noted)) {
        match note_at(cx, id) {
            Some(Note::Served(served)) => {
                *(if served.hit { &mut hits } else { &mut misses }) += 1;
                let miss = served.coherence_miss.as_ref();
                false_sharing += usize::from(miss.is_some_and(|miss| miss.is_false_sharing()));
            }
            Some(Note::Changed(change)) if is_eviction(change) => {
                evictions += 1;
                write_backs += usize::from(change.transaction.is_some());
            }
            _ => {}
        }
    }
    let unfinished = parts.len() - hits - misses;
    let details = [
        (
            false_sharing,
            "miss is",
            "misses are",
            "due to false sharing",
        ),
        (evictions, "line is", "lines are", "evicted"),
        (write_backs, "is", "are", "written back"),
        (unfinished, "access is", "accesses are", "unfinished"),
    ];
    let heading = capitalised(&count_in_words(parts.len(), "", "more accesses"));
    let mut text = format!("{heading} follow: {}.", hits_and_misses(hits, misses));
    for (count, singular, plural, rest) in details.into_iter().filter(|(count, ..)| *count > 0) {
        let subject = capitalised(&count_in_words(count, singular, plural));
        text += &format!(" {subject} {rest}.");
    }
    Wording::new(heading, text)
}

pub(super) fn describe_crash(cx: &Cx<'_>, crash: RecordId, losses: &CrashLosses) -> Vec<Clause> {
    let mut clauses = Vec::new();
    if losses.access_count > 0 {
        let accesses = count_in_words(losses.access_count, "access", "accesses");
        clauses.push(clause(cx, crash, "abandon", accesses));
    }
    let mut lines = Vec::new();
    let mut modified = [Vec::new(), Vec::new()];
    for &id in &losses.changes {
        let Some(Note::Changed(change)) = note_at(cx, id) else {
            continue;
        };
        let name = &change.line.name;
        lines.push(format!("{} ({})", whole_name(name), transition(change)));
        if change.from == LineState::M {
            let value = if cx.ctx.setup.by_address() {
                None
            } else {
                change.before.get(name)
            };
            modified[usize::from(change.in_doubt)].push(with_value(name, value));
        }
    }
    let last = *losses.changes.last().unwrap_or(&crash);
    clauses.push(clause(cx, last, "lose", list_lines(lines)));
    let fates = ["is lost", "survives only if its write-back completes"];
    for (words, fate) in modified.into_iter().zip(fates) {
        if !words.is_empty() {
            let text = format!("The modified data ({}) {fate}.", list_lines(words));
            clauses.push(Clause::sentence(last, text));
        }
    }
    clauses
}

fn list_lines(lines: Vec<String>) -> String {
    if lines.is_empty() {
        return "no lines".into();
    }
    short_list(&mut lines.into_iter())
}

pub(super) fn describe_effect(cx: &Cx<'_>, id: RecordId) -> Option<&'static str> {
    let action = cx.history.trace.record(id);
    Some(match (action.kind, action.node == cx.ctx.setup.bus()) {
        (RecordKind::Crash, true) => "Memory keeps its data, but no transaction can run.",
        (RecordKind::Restart, false) => "Its cache is empty.",
        (RecordKind::Drop, _) if cx.ctx.setup.broken.no_retry => "Retries are switched off.",
        (RecordKind::Restart, true) => "It continues where it stopped.",
        (RecordKind::Pause, true) => "No transaction can run.",
        (RecordKind::Pause, false) => "Any transaction that it must snoop now stalls the bus.",
        _ => return None,
    })
}

impl Episodes {
    /// The answer to a request that is no access.
    pub(super) fn describe_report(&self, cx: &Cx<'_>, id: RecordId) -> Option<Wording> {
        let request = cx.history.request(cx.history.trace.record(id))?;
        let cache = &self.caches[usize::from(request.node)];
        let rest = match request.operation.name {
            "metrics" => hits_and_misses(cache.hit_count, cache.miss_count),
            "status" => {
                let own = self
                    .copies
                    .iter()
                    .filter(|((_, node), _)| *node == request.node);
                let lines = own.map(|((line, _), state)| {
                    format!("{} in {}", whole_name(line), state.letter())
                });
                format!("that it holds {}", list_lines(lines.collect()))
            }
            _ => return None,
        };
        let heading = capitalised(request.operation.name);
        Some(Wording::of(heading, vec![clause(cx, id, "report", rest)]))
    }

    fn describe_copies(&self, cx: &Cx<'_>) -> String {
        let mut copies: Vec<_> = self
            .copies
            .iter()
            .map(|((line, cache), state)| (line, *state, *cache))
            .collect();
        copies.sort_unstable();
        let lines = copies.chunk_by(|a, b| a.0 == b.0);
        let line_count = lines.clone().count();
        if !(1..=LINES_NAMED_MAX).contains(&line_count) {
            return format!(
                "The caches hold {}.",
                count_in_words(line_count, "line", "lines")
            );
        }
        let clauses = lines.map(|line| {
            let states = line.chunk_by(|a, b| a.1 == b.1).map(|same| {
                format!(
                    "{} in {}",
                    same[0].1.letter(),
                    join_with_and(same.iter().map(|copy| cx.ctx.name(copy.2)))
                )
            });
            format!(
                "{} is {}",
                whole_name(line[0].0),
                states.collect::<Vec<_>>().join(", ")
            )
        });
        format!("Line {}.", clauses.collect::<Vec<_>>().join("; "))
    }

    pub(super) fn describe_outcome(&self, cx: &Cx<'_>) -> String {
        let mut texts = vec![self.describe_copies(cx)];
        let hits = self.caches.iter().map(|cache| cache.hit_count).sum();
        let misses = self.caches.iter().map(|cache| cache.miss_count).sum();
        if (hits, misses) != (0, 0) {
            texts.push(format!("The run has {}.", hits_and_misses(hits, misses)));
        }
        let waiting = (0..)
            .zip(&self.caches)
            .filter(|(_, cache)| !cache.pending.is_empty());
        let waiting: Vec<&str> = waiting.map(|(cache, _)| cx.ctx.name(cache)).collect();
        if !waiting.is_empty() {
            let verb = agree(waiting.len(), "waits", "wait");
            let caches = join_with_and(waiting);
            texts.push(format!("{caches} still {verb} for the bus."));
        }
        sentences(&texts)
    }
}
