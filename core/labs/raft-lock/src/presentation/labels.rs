//! Labels and `data` of events.

use crate::protocol::client::HeldLock;
use crate::protocol::locks::LockEffect;
use crate::protocol::log::config::{config_json, servers_json};
use crate::protocol::note::{HeldLocksNote, LockChange, SavedSnapshot};
use crate::protocol::server::noop;
use crate::protocol::{
    AppendResult, AppliedEntry, ClientReply, ClientReplyNote, ClientRequest, Command, CommandId,
    Conflict, Ctx, Entry, Index, Job, LockTable, Message, Note, Outcome, PersistNote,
    ServerReplyNote, SessionStatus, StatusNote, Term, VoteReason,
};
use lightcone_base::json::{JsonObject, list, quote};
use lightcone_lab_common::display::{node_json, or_null};
use lightcone_lab_common::labels::short_name;
use lightcone_trace::NodeId;

/// The outcome's name in the trace format.
pub(crate) const fn outcome_name(outcome: Outcome) -> &'static str {
    match outcome {
        Outcome::Granted(_) => "granted",
        Outcome::Queued => "queued",
        Outcome::Released | Outcome::Kept(_) => "released",
        Outcome::NotHeld => "not-held",
        Outcome::Aborted => "aborted",
        Outcome::Expired => "expired",
        Outcome::Registered => "registered",
    }
}

fn index_term_pairs_json(pairs: impl IntoIterator<Item = (Index, Term)>) -> String {
    list(
        pairs
            .into_iter()
            .map(|(index, term)| format!("[{index},{term}]")),
    )
}

/// A short description of a command.
pub(crate) fn command_text(ctx: &Ctx, command: &Command) -> String {
    let name = |call: &CommandId| ctx.name(call.client).to_string();
    match command {
        Command::Noop => "no-op".into(),
        Command::Register { client, session } => {
            format!("{} opens session {session}", ctx.name(*client))
        }
        Command::Acquire {
            call,
            resource,
            mode,
        } => {
            format!(
                "{} acquires {} {}",
                name(call),
                short_name(resource),
                mode.name()
            )
        }
        Command::Release { call, resource } => {
            format!("{} releases {}", name(call), short_name(resource))
        }
        Command::Expire { client, .. } => format!("{}'s lease expires", ctx.name(*client)),
        Command::Withdraw { call } => format!("{} has waited too long", name(call)),
        Command::Configure(config) => config.describe(ctx),
    }
}

fn command_json(ctx: &Ctx, command: &Command) -> String {
    let mut object = JsonObject::new();
    let mut write_command_id = |op: &str, call: &CommandId| {
        object
            .text("op", op)
            .text("client_id", ctx.name(call.client))
            .int("session", call.session)
            .int("serial", call.serial);
    };
    match command {
        Command::Noop => _ = object.text("op", "noop"),
        Command::Register { client, session } => {
            object
                .text("op", "register")
                .text("client_id", ctx.name(*client))
                .int("session", *session);
        }
        Command::Acquire {
            call,
            resource,
            mode,
        } => {
            write_command_id("acquire", call);
            object
                .text("resource_id", resource)
                .text("lock_type", mode.name());
        }
        Command::Release { call, resource } => {
            write_command_id("release", call);
            object.text("resource_id", resource);
        }
        Command::Expire { client, session } => {
            object
                .text("op", "expire")
                .text("client_id", ctx.name(*client))
                .int("session", *session);
        }
        Command::Withdraw { call } => write_command_id("withdraw", call),
        Command::Configure(config) => {
            object
                .text("op", "configure")
                .raw("configuration", &config_json(ctx, *config));
        }
    }
    object.end()
}

fn effect_json(ctx: &Ctx, effect: &LockEffect) -> String {
    JsonObject::new()
        .text("client_id", ctx.name(effect.client))
        .int("serial", effect.serial)
        .text("resource_id", &effect.resource)
        .text("result", effect.kind.name())
        .text("lock_type", effect.mode.name())
        .raw("token", &token_json(effect.token))
        .end()
}

fn token_json(token: u32) -> String {
    if token == 0 {
        "null".into()
    } else {
        token.to_string()
    }
}

/// The lock table: holders and queue of each lock.
fn lock_table_json(ctx: &Ctx, locks: &LockTable) -> String {
    list(locks.resources.iter().map(|(name, lock)| {
        let mut object = JsonObject::new();
        object.text("resource_id", name);
        object.list(
            "holders",
            lock.holders.iter().map(|h| {
                JsonObject::new()
                    .text("client_id", ctx.name(h.client))
                    .text("lock_type", h.mode.name())
                    .int("token", h.token)
                    .int("count", h.count)
                    .end()
            }),
        );
        object.list(
            "queue",
            lock.queue.iter().map(|w| {
                JsonObject::new()
                    .text("client_id", ctx.name(w.client))
                    .text("lock_type", w.mode.name())
                    .int("serial", w.serial)
                    .end()
            }),
        );
        object.end()
    }))
}

/// The message's kind. Messages of one kind are styled and hidden together.
pub(crate) fn message_kind(message: &Message) -> &'static str {
    match message {
        Message::RequestVote { .. } | Message::TimeoutNow { .. } => "vote request",
        Message::Vote { .. } | Message::Removed(_) => "vote",
        Message::AppendEntries { entries, .. } if entries.is_empty() => "heartbeat",
        Message::AppendEntries { .. } | Message::InstallSnapshot { .. } => "append",
        Message::AppendReply { .. } => "append reply",
        Message::KeepAlive { .. }
        | Message::Answer {
            answer: ClientReply::Alive,
            ..
        } => "keep alive",
        Message::Ask { .. } | Message::Answer { .. } => "client",
    }
}

/// Label and `data` of a message.
pub(crate) fn describe_message(ctx: &Ctx, message: &Message, data: &mut JsonObject) -> String {
    match message {
        Message::RequestVote {
            term,
            last_index,
            last_term,
            pre,
            transfer,
        } => {
            data.int("term", *term)
                .int("last_log_index", *last_index)
                .int("last_log_term", *last_term);
            data.bool("prevote", *pre).bool("transfer", *transfer);
            format!(
                "{} term {term}",
                if *pre { "PreVote" } else { "RequestVote" }
            )
        }
        Message::Vote {
            term, granted, pre, ..
        } => {
            data.int("term", *term)
                .bool("vote_granted", *granted)
                .bool("prevote", *pre);
            let vote_kind = if *pre { "prevote" } else { "vote" };
            let answer = if *granted { "yes" } else { "no" };
            format!("{vote_kind} {answer} term {term}")
        }
        Message::AppendEntries {
            term,
            prev_index,
            prev_term,
            entries,
            commit,
            round,
            suspects,
        } => {
            data.int("term", *term)
                .int("prev_log_index", *prev_index)
                .int("prev_log_term", *prev_term);
            data.raw(
                "entries",
                &index_term_pairs_json((prev_index + 1..).zip(entries.iter().map(|e| e.term))),
            );
            data.list(
                "commands",
                entries.iter().map(|e| command_json(ctx, &e.command)),
            );
            data.int("leader_commit", *commit).int("round", *round);
            if *suspects > 0 {
                data.raw("suspects", &servers_json(ctx, *suspects));
            }
            append_label(*term, *prev_index, entries)
        }
        Message::AppendReply {
            term,
            result,
            round,
            ..
        } => {
            data.int("term", *term)
                .bool("success", result.is_ok())
                .int("round", *round);
            describe_append_reply(*term, result, data)
        }
        Message::InstallSnapshot {
            term,
            snapshot,
            round,
        } => {
            data.int("term", *term)
                .int("last_included_index", snapshot.index);
            data.int("last_included_term", snapshot.term)
                .int("round", *round);
            if let Some((_, config)) = snapshot.config {
                data.raw("configuration", &config_json(ctx, config));
            }
            format!("InstallSnapshot to {}", snapshot.index)
        }
        Message::Removed(notice) => {
            data.int("commit", notice.index)
                .raw("voters", &servers_json(ctx, notice.voters));
            "removed".into()
        }
        Message::TimeoutNow { term } => {
            data.int("term", *term);
            "TimeoutNow".into()
        }
        Message::Ask { .. } | Message::Answer { .. } | Message::KeepAlive { .. } => {
            describe_client_message(ctx, message, data)
        }
    }
}

fn append_label(term: Term, prev_index: Index, entries: &[Entry]) -> String {
    match entries.len() as Index {
        0 => format!("heartbeat term {term}"),
        1 => format!("append {} term {term}", prev_index + 1),
        n => format!("append {}–{} term {term}", prev_index + 1, prev_index + n),
    }
}

/// Writes the session status from a leader's reply to `data`.
fn describe_append_reply(
    term: Term,
    result: &Result<Index, Conflict>,
    data: &mut JsonObject,
) -> String {
    match result {
        Ok(matched) => {
            data.int("match_index", *matched);
            format!("ok {matched}")
        }
        Err(conflict) if conflict.index == 0 => format!("no: term is {term}"),
        Err(conflict) => {
            let conflict_term = or_null(conflict.term);
            data.int("conflict_index", conflict.index)
                .raw("conflict_term", &conflict_term);
            match conflict.term {
                None => format!("no: log ends at {}", conflict.index - 1),
                Some(t) => format!("no: term {t} from {}", conflict.index),
            }
        }
    }
}

fn write_session_status(status: &SessionStatus, data: &mut JsonObject) {
    data.int("applied", status.index);
    if let Some(holds) = &status.held_locks {
        data.list("holds", holds.values().map(|(token, _)| token.to_string()));
    }
    if let Some(us) = status.renewed_us {
        data.int("renewed_us", us);
    }
}

fn describe_client_message(ctx: &Ctx, message: &Message, data: &mut JsonObject) -> String {
    match message {
        Message::Ask {
            session,
            serial,
            ask,
            ..
        } => {
            data.int("session", *session).int("serial", *serial);
            match ask {
                ClientRequest::Register => {
                    data.text("ask", "register");
                    format!("open session {session}")
                }
                ClientRequest::Acquire(resource, mode) => {
                    data.text("ask", "acquire")
                        .text("resource_id", resource)
                        .text("lock_type", mode.name());
                    format!("acquire {} {}", short_name(resource), mode.name())
                }
                ClientRequest::Release(resource) => {
                    data.text("ask", "release").text("resource_id", resource);
                    format!("release {}", short_name(resource))
                }
                ClientRequest::Locks => {
                    data.text("ask", "locks");
                    "locks?".into()
                }
            }
        }
        Message::Answer {
            session,
            serial,
            told: session_status,
            answer,
        } => {
            data.int("session", *session).int("serial", *serial);
            session_status
                .iter()
                .for_each(|session_status| write_session_status(session_status, data));
            match answer {
                ClientReply::Outcome(outcome) => {
                    data.text("result", outcome_name(*outcome));
                    if let Outcome::Granted(token) = outcome {
                        data.int("token", *token);
                        return format!("granted, token {token}");
                    }
                    if let Outcome::Kept(left) = outcome {
                        data.int("left", *left);
                        return format!("released, {left} left");
                    }
                    outcome_name(*outcome).into()
                }
                ClientReply::Table(table) => {
                    data.text("result", "ok")
                        .int("index", table.index)
                        .raw("locks", &lock_table_json(ctx, &table.machine));
                    format!("locks at {}", table.index)
                }
                ClientReply::NotLeader(leader) => {
                    data.text("result", "not-leader")
                        .raw("leader", &node_json(ctx, *leader));
                    leader.map_or_else(
                        || "not the leader".into(),
                        |leader| format!("ask {}", ctx.name(leader)),
                    )
                }
                ClientReply::NotVoter(next) => {
                    data.text("result", "not-voter")
                        .text("next", ctx.name(*next));
                    format!("try {}", ctx.name(*next))
                }
                ClientReply::Alive => {
                    data.text("result", "alive");
                    "lease renewed".into()
                }
                ClientReply::Gone(tokens) => {
                    data.text("result", "aborted")
                        .list("tokens", tokens.iter().map(u32::to_string));
                    "aborted".into()
                }
            }
        }
        Message::KeepAlive { session, .. } => {
            data.int("session", *session);
            "keep alive".into()
        }
        _ => unreachable!("describe_message handles the messages between servers"),
    }
}

/// Writes a note's fields to `data`. Returns a label if the default one should be replaced.
pub(crate) fn describe_note(ctx: &Ctx, note: &Note, data: &mut JsonObject) -> Option<String> {
    match note {
        Note::Nothing | Note::Led { .. } => None,
        Note::ChangeDelayed | Note::HandsOver | Note::Retired | Note::NoElection => None,
        Note::Believes(held_locks) => describe_held_locks(held_locks, data),
        Note::Booted(booted) => {
            data.int("term", booted.term)
                .raw("voted_for", &node_json(ctx, booted.voted_for));
            if let Some((index, term)) = booted.snapshot {
                data.raw("snapshot", &snapshot_json(index, term));
            }
            data.raw(
                "entries",
                &index_term_pairs_json(booted.entries.iter().copied()),
            );
            None
        }
        Note::Voted(voted) => {
            data.bool("grants", voted.reason == VoteReason::Granted);
            None
        }
        Note::Appended(appended) => {
            write_append_result(&appended.result, data);
            None
        }
        Note::SteppedBack { next } => {
            data.int("next_index", *next);
            None
        }
        Note::Saved(saved) => Some(describe_persist(ctx, saved, data)),
        Note::Stands(status) => Some(describe_status(ctx, status, data)),
        Note::Applied(applied) => Some(describe_applied_entry(ctx, applied, data)),
        Note::Replied(replied) => Some(describe_client_reply(ctx, replied, data)),
        Note::Served(served) => Some(describe_server_reply(ctx, served, data)),
    }
}

fn describe_held_locks(held_locks: &HeldLocksNote, data: &mut JsonObject) -> Option<String> {
    data.list(
        "believes",
        held_locks
            .held
            .iter()
            .map(|(resource, HeldLock { mode, token, .. })| {
                JsonObject::new()
                    .text("resource_id", resource)
                    .text("lock_type", mode.name())
                    .int("token", *token)
                    .end()
            }),
    );
    matches!(held_locks.change, LockChange::LeaseExpired { .. }).then(|| "lease expired".into())
}

fn write_append_result(result: &AppendResult, data: &mut JsonObject) {
    match result {
        AppendResult::StaleTerm { .. } | AppendResult::Rejected { .. } => {
            data.bool("accepted", false)
        }
        AppendResult::Accepted {
            new,
            dropped,
            commit,
        } => data
            .bool("accepted", true)
            .int("new", *new)
            .int("dropped", *dropped)
            .int("commit", *commit),
        AppendResult::Snapshot { needed, .. } => data.bool("accepted", *needed),
    };
}

fn snapshot_json(index: Index, term: Term) -> String {
    JsonObject::new()
        .int("index", index)
        .int("term", term)
        .end()
}

fn describe_persist(ctx: &Ctx, saved: &PersistNote, data: &mut JsonObject) -> String {
    let term = or_null(saved.term);
    data.raw("term", &term)
        .raw("voted_for", &node_json(ctx, saved.voted_for))
        .int("from", saved.from);
    data.raw(
        "entries",
        &index_term_pairs_json((saved.from..).zip(saved.entries.iter().map(|e| e.term))),
    );
    data.list(
        "commands",
        saved.entries.iter().map(|e| command_json(ctx, &e.command)),
    );
    if let Some(SavedSnapshot {
        index,
        term,
        installed,
    }) = saved.snapshot
    {
        data.raw("snapshot", &snapshot_json(index, term))
            .bool("installed", installed);
        return format!(
            "snapshot to {index}{}",
            if installed { " installed" } else { "" }
        );
    }
    match (saved.entries.len() as Index, saved.voted_for) {
        (0, Some(candidate)) => format!("term {term}, vote for {}", ctx.name(candidate)),
        (0, None) => format!("term {term}"),
        (1, _) => format!("entry {}", saved.from),
        (n, _) => format!("entries {}–{}", saved.from, saved.from + n - 1),
    }
}

fn describe_status(ctx: &Ctx, status: &StatusNote, data: &mut JsonObject) -> String {
    data.text("role", status.role.name())
        .int("term", status.term)
        .int("commit", status.commit);
    data.raw("leader", &node_json(ctx, status.leader));
    data.list(
        "suspects",
        status.suspects.iter().map(|(node, since_us)| {
            JsonObject::new()
                .text("node", ctx.name(*node))
                .int("since_us", *since_us)
                .end()
        }),
    );
    let suspects: Vec<&str> = status
        .suspects
        .iter()
        .map(|(node, _)| ctx.name(*node))
        .collect();
    let tail = if suspects.is_empty() {
        String::new()
    } else {
        format!(", suspects {}", suspects.join(", "))
    };
    format!("{} in term {}{tail}", status.role.name(), status.term)
}

fn describe_applied_entry(ctx: &Ctx, applied: &AppliedEntry, data: &mut JsonObject) -> String {
    data.int("index", applied.index)
        .int("term", applied.entry.term);
    data.raw("command", &command_json(ctx, &applied.entry.command));
    data.list(
        "effects",
        applied.effects.iter().map(|e| effect_json(ctx, e)),
    );
    data.int("commit", applied.commit);
    if !applied.cycles.is_empty() {
        let names = |cycle: &Vec<NodeId>| list(cycle.iter().map(|c| quote(ctx.name(*c))));
        data.list("cycles", applied.cycles.iter().map(names));
    }
    format!(
        "{}: {}",
        applied.index,
        command_text(ctx, &applied.entry.command)
    )
}

fn describe_client_reply(ctx: &Ctx, replied: &ClientReplyNote, data: &mut JsonObject) -> String {
    let resource = match &replied.job {
        Job::Acquire(resource, _) | Job::Release(resource) => quote(resource),
        Job::Work { resources, .. } => {
            data.list("resource_ids", resources.iter().map(|r| quote(r)));
            quote(&resources[0])
        }
        Job::Locks => "null".into(),
    };
    let client = replied.client;
    data.raw("resource_id", &resource)
        .text("client_id", ctx.name(client))
        .int("serial", replied.serial);
    data.int("session", replied.session);
    if let Some(table) = &replied.table {
        data.text("result", "ok")
            .raw("token", "null")
            .int("index", table.index);
        data.raw("locks", &lock_table_json(ctx, &table.machine));
        return format!("locks at {}", table.index);
    }
    let result = replied.outcome.map_or("unknown", outcome_name);
    data.text("result", result)
        .raw("token", &token_json(replied.token));
    if let Some(Outcome::Kept(left)) = replied.outcome {
        data.int("left", left);
    }
    let subject = match &replied.job {
        Job::Acquire(resource, _) | Job::Release(resource) => short_name(resource),
        Job::Work { .. } => "work".into(),
        Job::Locks => "locks".into(),
    };
    format!("{subject} {result}")
}

fn describe_server_reply(ctx: &Ctx, served: &ServerReplyNote, data: &mut JsonObject) -> String {
    match served {
        ServerReplyNote::Transfer { to, result } => {
            data.text("to", ctx.name(*to)).text("result", result);
            format!("transfer to {}: {result}", ctx.name(*to))
        }
        ServerReplyNote::Members {
            result,
            config,
            leader,
        } => {
            data.text("result", result.name())
                .raw("configuration", &config_json(ctx, *config))
                .raw("leader", &node_json(ctx, *leader));
            format!("change: {}", result.name())
        }
        ServerReplyNote::Metrics(values) => {
            for (name, value) in values {
                data.raw(name, value);
            }
            match noop::Reply::of(served) {
                Some(noop::Reply::Appended(index)) => format!("noop: appended as entry {index}"),
                Some(noop::Reply::Refused) => "noop: refused".into(),
                None => "metrics".into(),
            }
        }
    }
}
