//! The sentences about accesses, faults and the end of a run.

use super::{CrashLosses, Cx, Episodes, Progress};
use crate::presentation::labels;
use crate::protocol::note::{ChangeCause, CommitNote, LineChange, ServedAccess};
use crate::protocol::{Access, Message, Note, setup};
use lightcone_base::format::capitalised;
use lightcone_base::json::Payload;
use lightcone_coherence::{CacheEvent, LineState, Transaction};
use lightcone_lab_common::labels::{Quoting, short_name, shorten};
use lightcone_protocol::episodes::{
    EpisodeKind, Wording, count_in_words, join_with_and, loss_reason,
};
use lightcone_trace::{MessageId, NodeId, Record, RecordId, RecordKind};

/// More lines than this are only counted.
const LINES_NAMED_MAX: usize = 4;

fn process<'a>(cx: &Cx<'a>, node: NodeId) -> &'a str {
    if is_unnamed_bus(cx, node) {
        "the bus"
    } else {
        cx.ctx.name(node)
    }
}

/// A process at the start of a sentence.
fn subject<'a>(cx: &Cx<'a>, node: NodeId) -> &'a str {
    if is_unnamed_bus(cx, node) {
        "The bus"
    } else {
        cx.ctx.name(node)
    }
}

fn is_unnamed_bus(cx: &Cx<'_>, node: NodeId) -> bool {
    node == cx.ctx.setup.bus() && cx.ctx.name(node) == "bus"
}

fn process_at<'a>(cx: &Cx<'a>, id: RecordId) -> &'a str {
    process(cx, cx.history.trace.record(id).node)
}

fn note_at<'a>(cx: &Cx<'a>, id: RecordId) -> Option<&'a Note> {
    cx.history.note(cx.history.trace.record(id))
}

fn change_at<'a>(cx: &Cx<'a>, id: RecordId) -> Option<&'a LineChange> {
    if let Note::Changed(change) = note_at(cx, id)? {
        Some(change)
    } else {
        None
    }
}

fn served<'a>(cx: &Cx<'a>, progress: &Progress) -> Option<&'a ServedAccess> {
    if let Note::Served(served) = note_at(cx, progress.reply?)? {
        Some(served)
    } else {
        None
    }
}

fn is_eviction(change: &LineChange) -> bool {
    change.cause == ChangeCause::Event(CacheEvent::Evict)
}

fn transition(change: &LineChange) -> String {
    format!("{}→{}", change.from.letter(), change.to.letter())
}

/// "x = 1", or "x" without a value.
fn with_value(key: &str, value: Option<&Payload>) -> String {
    short_name(key)
        + &value
            .map(|value| format!(" = {}", Quoting::On.value(value, shorten)))
            .unwrap_or_default()
}

fn hits_and_misses(hits: usize, misses: usize) -> String {
    format!(
        "{} and {}",
        count_in_words(hits, "hit", "hits"),
        count_in_words(misses, "miss", "misses")
    )
}

fn verb(access: &Access) -> &'static str {
    if access.value.is_some() {
        "write"
    } else {
        "read"
    }
}

pub(super) fn name_message(cx: &Cx<'_>, id: MessageId) -> String {
    match cx.history.messages.at(id as usize) {
        Message::Request { transaction, .. } => {
            return format!("the {} request", transaction.name());
        }
        Message::Snoop { .. } | Message::Update { .. } => "the snoop",
        Message::Answer { .. } => "the snoop response",
        Message::Grant { .. } => "the grant",
        Message::Done { .. } => "the confirmation",
    }
    .into()
}

pub(super) fn describe_access(
    cx: &Cx<'_>,
    first: RecordId,
    progress: &Progress,
    is_sequel: bool,
) -> Wording {
    let request = cx.history.request(cx.history.trace.record(first));
    let access = request.and_then(|request| setup::requested_access(cx.ctx, request));
    let (cache, served) = (process_at(cx, first), served(cx, progress));
    let mut sentences = describe_delays(cx, progress, is_sequel);
    let (heading, opening) = match &access {
        Some(access) => {
            let (verb, key) = (verb(access), short_name(&access.key));
            let word = with_value(
                &access.key,
                served
                    .map_or(&access.value, |served| &served.value)
                    .as_ref(),
            );
            let opening = match (
                served.map(|served| if served.hit { "hit" } else { "miss" }),
                is_sequel,
            ) {
                (Some(result), false) if served.is_some_and(|served| served.value.is_none()) => {
                    format!("{cache} reads {key} (empty): a {result}.")
                }
                (Some(result), false) => format!("{cache} {verb}s {word}: a {result}."),
                (Some(result), true) => {
                    format!("{cache}'s {verb} of {word} completes: a {result}.")
                }
                _ if progress.is_queued => {
                    format!("{cache}'s {verb} of {word} waits behind its previous access.")
                }
                (None, false) => format!("{cache} starts to {verb} {word}, and waits for the bus."),
                _ if progress.was_pending => format!("{cache}'s {verb} of {key} still waits."),
                _ => format!("The bus is still busy with {cache}'s {verb} of {key}."),
            };
            (format!("{cache} {verb}s {key}"), opening)
        }
        None => (
            "Rescue".into(),
            "The bus looks for a copy of the line that has lost its owner.".into(),
        ),
    };
    sentences.insert(
        if is_sequel && served.is_some() {
            sentences.len()
        } else {
            0
        },
        opening,
    );
    sentences.extend(describe_changes(cx, &progress.changes));
    if let Some(miss) = served
        .and_then(|served| served.coherence_miss.as_ref())
        .filter(|miss| miss.is_false_sharing())
    {
        let writes = labels::format_writes(cx.ctx, &miss.written_words);
        sentences.push(format!(
            "This is false sharing: {writes}, in the same line."
        ));
    }
    Wording::new(heading, sentences.join(" "))
}

fn describe_delays(cx: &Cx<'_>, progress: &Progress, is_sequel: bool) -> Vec<String> {
    let (trace, mut sentences) = (cx.history.trace, Vec::new());
    if let Some(loss) = progress.first_loss.map(|id| trace.record(id)) {
        let (message, reason) = (
            trace.message(loss.message),
            loss_reason(trace, &cx.ctx.names, loss),
        );
        let (direction, cache) = if message.to == cx.ctx.setup.bus() {
            ("from", message.from)
        } else {
            ("to", message.to)
        };
        let others = match progress.loss_count - 1 {
            0 => String::new(),
            count => format!(
                "; {} lost too",
                count_in_words(count, "more message is", "more messages are")
            ),
        };
        let noun = capitalised(&name_message(cx, loss.message));
        sentences.push(format!(
            "{noun} {direction} {} is lost {reason}{others}.",
            process(cx, cache)
        ));
    }
    if let Some(paused) = progress.paused {
        sentences.push(format!(
            "{} cannot answer while it is paused.",
            subject(cx, paused)
        ));
    } else if let Some(retry) = progress
        .first_retry
        .filter(|_| progress.loss_count == usize::from(!is_sequel))
    {
        sentences.push(format!(
            "{} resends {}.",
            subject(cx, trace.record(retry).node),
            name_message(cx, trace.record(retry).message)
        ));
    }
    sentences.extend(progress.behind.map(|other| match other {
        _ if other == cx.ctx.setup.bus() => "A rescue has the bus first.".into(),
        _ => format!("{} has the bus first.", process(cx, other)),
    }));
    sentences
}

/// The eviction, the transactions, and then the new states.
fn describe_changes(cx: &Cx<'_>, changes: &[RecordId]) -> Vec<String> {
    let (mut sentences, mut races) = (Vec::new(), Vec::new());
    let mut transitions: Vec<(String, Vec<&str>)> = Vec::new();
    let has_eviction = changes
        .iter()
        .any(|&id| change_at(cx, id).is_some_and(is_eviction));
    for &id in changes {
        let cache = process_at(cx, id);
        match note_at(cx, id) {
            Some(Note::Committed(commit))
                if commit.transaction != Transaction::WriteBack || !has_eviction =>
            {
                sentences.push(describe_commit(cx, commit));
            }
            Some(Note::Changed(change)) if is_eviction(change) => {
                let fate = if change.transaction.is_some() {
                    "dirty and is written back"
                } else {
                    "clean"
                };
                let line = short_name(&change.line.name);
                sentences.push(format!(
                    "{cache} evicts {line} ({}), which is {fate}.",
                    transition(change)
                ));
            }
            Some(Note::Changed(change)) if change.from == change.to => {
                races.push(format!("{cache} updates its copy."))
            }
            Some(Note::Changed(change)) => {
                let transition = transition(change);
                match transitions
                    .last_mut()
                    .filter(|(previous, _)| *previous == transition)
                {
                    Some((_, caches)) => caches.push(cache),
                    None => transitions.push((transition, vec![cache])),
                }
                races.extend(
                    change
                        .write_back_cancelled
                        .then(|| format!("{cache}'s write-back is cancelled.")),
                );
                races.extend(
                    change
                        .upgrade_replaced
                        .then(|| format!("{cache}'s BusUpgr becomes a BusRdX.")),
                );
            }
            _ => {}
        }
    }
    let clauses = transitions.iter().map(|(transition, caches)| {
        format!(
            "{} {} {transition}",
            join_with_and(caches),
            if caches.len() == 1 { "goes" } else { "go" }
        )
    });
    sentences
        .extend((!transitions.is_empty()).then(|| clauses.collect::<Vec<_>>().join("; ") + "."));
    sentences.extend(races);
    sentences
}

fn describe_commit(cx: &Cx<'_>, commit: &CommitNote) -> String {
    let (name, line) = (commit.transaction.name(), short_name(&commit.line.name));
    let line = if cx.ctx.setup.by_address() {
        format!("line {line}")
    } else {
        line
    };
    let source = commit.supplier.map_or("memory", |cache| cx.ctx.name(cache));
    let flush = if commit.flushed_by.is_some() {
        " and updates memory"
    } else {
        ""
    };
    match commit.transaction {
        Transaction::BusRd | Transaction::BusRdX => {
            format!("{name} fetches {line} from {source}{flush}.")
        }
        Transaction::BusUpgr => format!("{name} claims {line} for writing{flush}."),
        Transaction::BusWr | Transaction::BusUpd => format!("{name} writes the value to memory."),
        Transaction::WriteBack => format!("The write-back of {line} reaches memory."),
        Transaction::Rescue if commit.supplier.is_some() => {
            format!("Memory takes {line} from {source}.")
        }
        Transaction::Rescue => format!("No cache supplies {line}, so memory keeps its old value."),
    }
}

pub(super) fn describe_accesses(cx: &Cx<'_>, kind: &EpisodeKind, parts: &[&Progress]) -> Wording {
    let (mut hits, mut misses, mut evictions, mut write_backs, mut false_sharing) = (0, 0, 0, 0, 0);
    for progress in parts {
        if let Some(served) = served(cx, progress) {
            *(if served.hit { &mut hits } else { &mut misses }) += 1;
            false_sharing += usize::from(
                served
                    .coherence_miss
                    .as_ref()
                    .is_some_and(|miss| miss.is_false_sharing()),
            );
        }
        for change in progress
            .changes
            .iter()
            .filter_map(|&id| change_at(cx, id))
            .filter(|change| is_eviction(change))
        {
            evictions += 1;
            write_backs += usize::from(change.transaction.is_some());
        }
    }
    let waiting = parts
        .iter()
        .filter(|progress| progress.was_pending && progress.reply.is_none())
        .count();
    let details = [
        (
            false_sharing,
            "miss is due to false sharing",
            "misses are due to false sharing",
        ),
        (evictions, "line is evicted", "lines are evicted"),
        (write_backs, "is written back", "are written back"),
        (
            parts.iter().map(|progress| progress.loss_count).sum(),
            "message is lost",
            "messages are lost",
        ),
        (
            if waiting == parts.len() { 0 } else { waiting },
            "access has to wait",
            "accesses have to wait",
        ),
    ];
    let details = details.iter().filter(|(count, ..)| *count > 0);
    let details = join_with_and(
        details.map(|(count, singular, plural)| count_in_words(*count, singular, plural)),
    );
    let heading = capitalised(&count_in_words(
        parts.len(),
        "",
        &format!("more {}", kind.plural),
    ));
    let result = if hits + misses > 0 {
        format!(": {}", hits_and_misses(hits, misses))
    } else if waiting == parts.len() {
        ", and all have to wait".into()
    } else {
        String::new()
    };
    let details = if details.is_empty() {
        details
    } else {
        format!(" {}.", capitalised(&details))
    };
    Wording::new(&heading, format!("{heading} follow{result}.{details}"))
}

pub(super) fn describe_crash(cx: &Cx<'_>, losses: &CrashLosses) -> String {
    let changes: Vec<&LineChange> = losses
        .changes
        .iter()
        .filter_map(|&id| change_at(cx, id))
        .collect();
    let list = |items: Vec<String>| match items.len() {
        1..=LINES_NAMED_MAX => join_with_and(items),
        count => count_in_words(count, "line", "lines"),
    };
    let lines = changes
        .iter()
        .map(|change| format!("{} ({})", short_name(&change.line.name), transition(change)));
    let mut text = format!("It loses {}", list(lines.collect()));
    if losses.access_count > 0 {
        text += &format!(
            ", and abandons {}",
            count_in_words(losses.access_count, "access", "accesses")
        );
    }
    for (in_doubt, fate) in [
        (false, "is lost"),
        (true, "survives only if its write-back completes"),
    ] {
        let modified = changes
            .iter()
            .filter(|change| change.from == LineState::M && change.in_doubt == in_doubt);
        let value = |change: &LineChange| {
            change
                .before
                .get(&change.line.name)
                .filter(|_| !cx.ctx.setup.by_address())
                .cloned()
        };
        let words: Vec<String> = modified
            .map(|change| with_value(&change.line.name, value(change).as_ref()))
            .collect();
        if !words.is_empty() {
            text += &format!(". The modified data ({}) {fate}", list(words));
        }
    }
    text + "."
}

pub(super) fn describe_effect(
    cx: &Cx<'_>,
    action: &Record,
    has_sequel: bool,
) -> Option<&'static str> {
    Some(match (action.kind, action.node == cx.ctx.setup.bus()) {
        (RecordKind::Crash, true) => "Memory keeps its data, but no transaction can run.",
        (RecordKind::Restart, false) => "Its cache is empty.",
        (RecordKind::Drop, _) if cx.ctx.setup.broken.no_retry => "Nobody resends it.",
        _ if has_sequel => return None,
        (RecordKind::Restart, true) => "It continues where it stopped.",
        (RecordKind::Pause, true) => "No transaction can run.",
        (RecordKind::Pause, false) => "Any transaction that it must snoop now stalls the bus.",
        (RecordKind::Drop, _) => "Whatever stays unanswered is resent after a timeout.",
        _ => return None,
    })
}

impl Episodes {
    pub(super) fn describe_copies(&self, cx: &Cx<'_>) -> String {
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
                short_name(line[0].0),
                states.collect::<Vec<_>>().join(", ")
            )
        });
        format!("Line {}.", clauses.collect::<Vec<_>>().join("; "))
    }

    pub(super) fn describe_totals(&self, cx: &Cx<'_>) -> String {
        let waiting = (0..)
            .zip(&self.caches)
            .filter(|(_, cache)| !cache.pending.is_empty());
        let waiting: Vec<&str> = waiting.map(|(cache, _)| cx.ctx.name(cache)).collect();
        let verb = if waiting.len() == 1 { "waits" } else { "wait" };
        let clauses = [
            (self.hit_count + self.miss_count > 0).then(|| {
                format!(
                    "The run has {}",
                    hits_and_misses(self.hit_count, self.miss_count)
                )
            }),
            (!waiting.is_empty())
                .then(|| format!("{} still {verb} for the bus", join_with_and(&waiting))),
        ];
        let text = clauses.into_iter().flatten().collect::<Vec<_>>().join("; ");
        if text.is_empty() { text } else { text + "." }
    }
}
