//! Events in words: labels and `data`.

use crate::protocol::line::value_json;
use crate::protocol::note::{
    BusNote, ChangeCause, CoherenceMiss, CommitNote, LineChange, ServedAccess,
};
use crate::protocol::{Access, Ctx, Message, Note, SnoopResponse};
use lightcone_base::json::JsonObject;
use lightcone_coherence::{CacheEvent, LineState, Transaction};
use lightcone_lab_common::display::node_json;
use lightcone_lab_common::labels::{Quoting, short_name, shorten};
use lightcone_trace::NodeId;
use std::rc::Rc;

/// Maximum number of written words to list; a line may have hundreds.
const LISTED_WRITES_MAX: usize = 3;

/// Label of a message; its fields go into `data`.
pub(crate) fn describe_message(ctx: &Ctx, message: &Message, data: &mut JsonObject) -> String {
    let by_address = ctx.setup.by_address();
    match message {
        Message::Request {
            life: incarnation,
            serial,
            transaction,
            line,
            content,
        } => {
            data.text("asks", transaction.name())
                .text("line", &line.name)
                .int("life", *incarnation)
                .int("serial", *serial);
            if let Some(content) = content {
                data.raw("value", &content.to_json(by_address));
            }
            format!("{} {}", transaction.name(), short_name(&line.name))
        }
        Message::Snoop {
            txn,
            transaction,
            line,
        } => {
            data.int("txn", *txn)
                .text("snoop", transaction.name())
                .text("line", &line.name);
            format!("snoop {} {}", transaction.name(), short_name(&line.name))
        }
        Message::Update { txn, line, word } => {
            data.int("txn", *txn)
                .text("snoop", "BusUpd")
                .text("line", &line.name)
                .raw("value", &word.to_json(by_address));
            format!("snoop BusUpd {}", short_name(&line.name))
        }
        Message::Answer {
            txn,
            life: incarnation,
            answer,
        } => {
            data.int("txn", *txn)
                .int("life", *incarnation)
                .text("had", answer.previous_state.letter())
                .bool("flush", answer.flush);
            if let Some(content) = &answer.content {
                data.raw("value", &content.to_json(by_address));
            }
            let mut label = snoop_response_label(answer);
            if let Some(serial) = answer.cancelled_serial {
                data.int("withdrawn", serial);
                label += ", no write-back";
            }
            if let Some(serial) = answer.replacement_serial {
                data.int("instead", serial);
                label += ", needs BusRdX";
            }
            label
        }
        Message::Grant {
            txn,
            life: incarnation,
            serial,
            transaction,
            line,
            content,
            shared,
            from,
        } => {
            data.int("txn", *txn)
                .text("grants", transaction.name())
                .text("line", &line.name);
            data.int("life", *incarnation)
                .int("serial", *serial)
                .bool("shared", *shared);
            let name = short_name(&line.name);
            if let Some(content) = content {
                data.raw("from", &node_json(ctx, *from))
                    .raw("value", &content.to_json(by_address));
            }
            match transaction {
                Transaction::BusRd | Transaction::BusRdX | Transaction::Rescue => {
                    format!(
                        "{name} from {}",
                        from.map_or("memory", |cache| ctx.name(cache))
                    )
                }
                Transaction::BusUpgr => format!("{name} upgraded"),
                Transaction::BusUpd => format!("{name} updated"),
                Transaction::WriteBack | Transaction::BusWr => format!("{name} is in memory"),
            }
        }
        Message::Done {
            txn,
            life: incarnation,
        } => {
            data.int("txn", *txn).int("life", *incarnation);
            "done".into()
        }
    }
}

/// The label of a snoop response.
pub(crate) fn snoop_response_label(answer: &SnoopResponse) -> String {
    match (answer.previous_state, answer.flush) {
        (LineState::I, _) => "no copy".into(),
        (previous, true) => format!("had {}, flushed", previous.letter()),
        (previous, false) if answer.must_supply => format!("had {}, supplied", previous.letter()),
        (previous, false) => format!("had {}", previous.letter()),
    }
}

/// Writes a note's fields to `data` and returns its label.
pub(crate) fn describe_note(
    ctx: &Ctx,
    note: &Note,
    data: &mut JsonObject,
    quoting: Quoting,
) -> Option<String> {
    match note {
        Note::Changed(change) => Some(describe_change(ctx, change, data)),
        Note::Doubt { line, txn, content } => {
            data.text("line", &line.name)
                .int("txn", *txn)
                .bool("doubt", true);
            data.raw("value", &content.to_json(ctx.setup.by_address()));
            Some(format!("flush of {} may be lost", short_name(&line.name)))
        }
        Note::Served(served) => Some(describe_access(ctx, served, data, quoting)),
        Note::Told(label, json) => {
            data.raw("told", json);
            Some((*label).into())
        }
        Note::Waits { transaction, line } => {
            data.text("asks", transaction.name())
                .text("waits_for", &line.name);
            None
        }
        Note::Bus(bus) => describe_bus_note(ctx, bus, data),
        Note::Committed(commit) => Some(describe_commit(ctx, commit, data)),
    }
}

fn describe_change(ctx: &Ctx, change: &LineChange, data: &mut JsonObject) -> String {
    let LineChange {
        line,
        from,
        to,
        cause,
        after,
        transaction,
        flushed,
        supplied_dirty,
        write_back_cancelled,
        upgrade_replaced,
        ..
    } = change;
    data.text("line", &line.name)
        .text("from", from.letter())
        .text("to", to.letter())
        .text("why", cause.name());
    data.raw("value", &after.to_json(ctx.setup.by_address()));
    if let Some(transaction) = transaction {
        data.text("asked", transaction.name());
    }
    let mut label = format!(
        "{} {}→{}",
        short_name(&line.name),
        from.letter(),
        to.letter()
    );
    let mut add_flag = |name: &str, is_set: bool, suffix: &str| {
        if is_set {
            data.bool(name, true);
            label += suffix;
        }
    };
    add_flag(
        "updated",
        *cause == ChangeCause::Event(CacheEvent::BusUpd),
        ", updated",
    );
    add_flag("flush", *flushed, ", flushed");
    add_flag("supply", *supplied_dirty, ", supplied");
    add_flag(
        "write_back_cancelled",
        *write_back_cancelled,
        ", no write-back",
    );
    add_flag("busrdx_instead", *upgrade_replaced, ", needs BusRdX");
    let crash = *cause == ChangeCause::Crash;
    add_flag(
        "lost",
        crash && *from == LineState::M && !change.in_doubt,
        ", latest value lost",
    );
    add_flag("doubt", change.in_doubt, ", latest value may be lost");
    add_flag(
        "orphan",
        crash && *from == LineState::O && !change.in_doubt,
        ", no owner left",
    );
    label
}

fn describe_access(
    ctx: &Ctx,
    served: &ServedAccess,
    data: &mut JsonObject,
    quoting: Quoting,
) -> String {
    let ServedAccess {
        line,
        key,
        is_write: write,
        value,
        hit,
        source,
        ..
    } = served;
    data.text("key", key)
        .raw("value", value_json(value.as_ref()))
        .bool("hit", *hit);
    if line.name != *key {
        data.text("line", &line.name);
    }
    data.text("access", if *write { "write" } else { "read" });
    if let Some(source) = source {
        data.bool("shared", source.shared).text(
            "from",
            source.supplier.map_or("memory", |cache| ctx.name(cache)),
        );
    }
    let is_false_sharing = served
        .coherence_miss
        .as_ref()
        .is_some_and(CoherenceMiss::is_false_sharing);
    if is_false_sharing {
        data.bool("false_sharing", true);
    }
    let value_text = value
        .as_ref()
        .map_or_else(|| "nothing".into(), |value| quoting.value(value, shorten));
    let operator = if *write { ":=" } else { "=" };
    let outcome = match (hit, is_false_sharing) {
        (true, _) => "hit",
        (false, false) => "miss",
        (false, true) => "false-sharing miss",
    };
    format!("{} {operator} {value_text}, {outcome}", short_name(key))
}

fn describe_bus_note(ctx: &Ctx, note: &BusNote, data: &mut JsonObject) -> Option<String> {
    if let Some(closed) = &note.ended {
        data.raw(
            "ends",
            &JsonObject::new()
                .int("txn", closed.txn)
                .text("line", &closed.line.name)
                .end(),
        );
    }
    if let Some(started) = &note.started {
        let mut o = JsonObject::new();
        o.int("txn", started.txn)
            .text("transaction", started.transaction.name())
            .text("line", &started.line.name);
        data.raw("begins", &o.text("by", ctx.name(started.requester)).end());
    }
    note.crashed_cache.map(|cache| {
        data.text("down", ctx.name(cache));
        format!("{} is down", ctx.name(cache))
    })
}

fn describe_commit(ctx: &Ctx, commit: &CommitNote, data: &mut JsonObject) -> String {
    let CommitNote {
        txn,
        transaction,
        line,
        requester,
        memory,
        flushed_by: flushed,
        supplier: from,
        shared,
        written_word,
        orphan_rescued,
        ..
    } = commit;
    data.int("txn", *txn)
        .text("bus", transaction.name())
        .text("line", &line.name)
        .text("by", ctx.name(*requester));
    data.raw("memory", &memory.to_json(ctx.setup.by_address()));
    data.raw("flushed", &node_json(ctx, *flushed))
        .raw("from", &node_json(ctx, *from))
        .bool("shared", *shared);
    if let Some(word) = written_word {
        data.raw("wrote", &word.to_json(ctx.setup.by_address()));
    }
    if let Some(orphan_rescued) = orphan_rescued {
        data.bool("saved", *orphan_rescued);
    }
    let suffix = match orphan_rescued {
        Some(true) => ", saved",
        Some(false) => ", latest value lost",
        None => "",
    };
    format!(
        "{} {} {} by {}{suffix}",
        txn,
        transaction.name(),
        short_name(&line.name),
        ctx.name(*requester)
    )
}

/// Lists writes: `C2 wrote 0x1008, C3 wrote 0x1010`.
pub(crate) fn format_writes(ctx: &Ctx, written: &[(Rc<str>, NodeId)]) -> String {
    let format_write = |(key, requester): &(Rc<str>, NodeId)| {
        format!("{} wrote {}", ctx.name(*requester), short_name(key))
    };
    let mut all: Vec<String> = written
        .iter()
        .take(LISTED_WRITES_MAX)
        .map(format_write)
        .collect();
    if written.len() > LISTED_WRITES_MAX {
        all.push(format!("and {} more", written.len() - LISTED_WRITES_MAX));
    }
    all.join(", ")
}

/// A miss by false sharing, in a few words: `false sharing: C1 writes 0x1000, C2 wrote 0x1008`.
pub(crate) fn format_false_sharing(
    ctx: &Ctx,
    cache: NodeId,
    access: &Access,
    miss: &CoherenceMiss,
) -> String {
    let verb = if access.value.is_some() {
        "writes"
    } else {
        "reads"
    };
    let writes_text = format_writes(ctx, &miss.written_words);
    format!(
        "false sharing: {} {verb} {}, {writes_text}",
        ctx.name(cache),
        short_name(&access.key)
    )
}
