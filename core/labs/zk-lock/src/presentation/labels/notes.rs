//! Labels and `data` of events.

use super::{
    LISTED_LINES_MAX, change_text, describe_file_op, describe_op_result, server_state_name,
    txn_json, verdict_name, vote_json, write_lines, zxid_json, zxids_json,
};
use crate::protocol::file::AccessResult;
use crate::protocol::note::{
    AccessNote, ClientReplyNote, LockNote, PersistNote, RejectReason, StatusNote,
};
use crate::protocol::tree::Op;
use crate::protocol::{Ctx, Job, Note, ServerState};
use lightcone_base::json::JsonObject;
use lightcone_lab_common::display::node_json;
use lightcone_lab_common::labels::{Quoting, short_name, shorten};

/// Writes a note's fields to `data`. Returns a label if the default one should be replaced.
pub(crate) fn describe_note(
    ctx: &Ctx,
    note: &Note,
    data: &mut JsonObject,
    quoting: Quoting,
) -> Option<String> {
    match note {
        Note::Outdone { .. } => None,
        Note::Notified { path, count } => {
            data.text("changed", path).int("notifies", *count);
            Some(if *count == 1 {
                "a watch fires".into()
            } else {
                format!("{count} watches fire")
            })
        }
        Note::Stands(status) => Some(describe_status(ctx, status, data)),
        Note::Heard(vote_note) => {
            data.raw("vote_before", &vote_json(ctx, vote_note.before))
                .raw("vote_after", &vote_json(ctx, vote_note.after));
            None
        }
        Note::Saved(saved) => Some(describe_persist(saved, data)),
        Note::Applied(entry) => {
            data.raw("zxid", &zxid_json(entry.zxid))
                .int("index", entry.index)
                .raw("txn", &txn_json(ctx, entry));
            Some(format!(
                "{} {}",
                entry.zxid,
                shorten(&change_text(ctx, &entry.txn.change))
            ))
        }
        Note::Session {
            session,
            client,
            event,
        } => {
            data.int("session", *session)
                .text("client", ctx.name(*client))
                .text("event", event.name());
            Some(format!(
                "session {session} of {} {}",
                ctx.name(*client),
                event.name()
            ))
        }
        Note::Ruled(_, verdict) => {
            data.text("word", verdict_name(*verdict));
            None
        }
        Note::TurnedAway(reason) => {
            data.text(
                "turned_away",
                match reason {
                    RejectReason::NoLeader => "no leader",
                    RejectReason::Behind { .. } => "behind",
                    RejectReason::NoConnection => "no connection",
                },
            );
            None
        }
        Note::Connection(connection) => {
            data.text("connection", connection.status.name())
                .text("server", ctx.name(connection.server));
            data.int("session", connection.session)
                .text("because", connection.reason);
            Some(format!(
                "{}: session {}",
                connection.status.name(),
                connection.session
            ))
        }
        Note::Nested(nested) => {
            data.bool("ok", true)
                .text("result", nested.result)
                .text("path", &nested.path);
            data.text("mode", nested.mode.name())
                .raw("token", &zxid_json(nested.token));
            let (op, count) = if nested.acquired {
                ("lock", "holds")
            } else {
                ("unlock", "left")
            };
            data.int(count, nested.hold_count);
            Some(format!("{op}: hold count {}", nested.hold_count))
        }
        Note::Lock(state) => Some(describe_lock(state, data)),
        Note::Accessed(access) => Some(describe_access(ctx, access, data, quoting)),
        Note::Replied(replied) => Some(describe_client_reply(replied, data, quoting)),
    }
}

fn describe_status(ctx: &Ctx, status: &StatusNote, data: &mut JsonObject) -> String {
    let role = server_state_name(status.state);
    data.text("role", role)
        .int("epoch", status.epoch)
        .raw("last", &zxid_json(status.last_zxid));
    data.raw("leader", &node_json(ctx, status.leader));
    data.bool("serves", status.serving);
    match (status.state, status.leader) {
        (ServerState::Following, Some(leader)) if status.serving => {
            format!("follows {}", ctx.name(leader))
        }
        (ServerState::Following, Some(leader)) => format!("joins {}", ctx.name(leader)),
        (ServerState::Leading, _) if status.serving => format!("leads epoch {}", status.epoch),
        (ServerState::Leading, _) => "elected".into(),
        _ => role.into(),
    }
}

fn describe_persist(saved: &PersistNote, data: &mut JsonObject) -> String {
    match saved {
        PersistNote::Accepted(epoch) => {
            data.int("accepted_epoch", *epoch);
            format!("accepts epoch {epoch}")
        }
        PersistNote::Current(epoch) => {
            data.int("current_epoch", *epoch);
            format!("current epoch {epoch}")
        }
        PersistNote::Entries(entries) => {
            data.raw("entries", &zxids_json(entries.iter()));
            match entries.len() {
                1 => format!("logs {}", entries[0].zxid),
                _ => format!(
                    "logs {}–{}",
                    entries[0].zxid,
                    entries[entries.len() - 1].zxid
                ),
            }
        }
        PersistNote::Truncated(zxid) => {
            data.raw("truncated_to", &zxid_json(*zxid));
            format!("truncates to {zxid}")
        }
        PersistNote::Snapshot(zxid, installed) => {
            data.raw("snapshot", &zxid_json(*zxid))
                .bool("installed", *installed);
            format!(
                "snapshot at {zxid}{}",
                if *installed { " installed" } else { "" }
            )
        }
    }
}

fn describe_lock(state: &LockNote, data: &mut JsonObject) -> String {
    data.text("lock", state.status.name())
        .text("path", &state.path)
        .text("mode", state.mode.name());
    data.raw("token", &zxid_json(state.token))
        .int("seq", state.seq)
        .int("session", state.session);
    data.text("node", &state.node).text("because", state.reason);
    for (name, us) in [
        ("waited_us", state.waited_us),
        ("held_us", state.held_us),
        ("handover_us", state.handover_us),
    ] {
        if let Some(us) = us {
            data.raw(name, &us.to_string());
        }
    }
    format!(
        "{} {} #{}",
        state.status.name(),
        short_name(&state.path),
        state.seq
    )
}

fn describe_access(
    ctx: &Ctx,
    access: &AccessNote,
    data: &mut JsonObject,
    quoting: Quoting,
) -> String {
    let kind = if access.request.op.is_read() {
        "read"
    } else {
        "write"
    };
    let result = if access.accepted {
        "accepted"
    } else {
        "rejected"
    };
    data.text("access", kind)
        .text("result", result)
        .text("by", ctx.name(access.client));
    data.raw("token", &zxid_json(access.request.token))
        .int("n", access.request.seq);
    data.int("value", access.counter)
        .int("lines", access.line_count);
    data.raw("highest", &zxid_json(access.fence))
        .text("deed", access.request.op.name());
    let file_op = describe_file_op(&access.request.op, data, quoting);
    format!("{result}: {file_op} by {}", ctx.name(access.client))
}

fn describe_client_reply(
    replied: &ClientReplyNote,
    data: &mut JsonObject,
    quoting: Quoting,
) -> String {
    data.bool("ok", replied.ok).text("result", replied.result);
    match &replied.job {
        Job::Lock { path, mode, .. } => {
            data.text("path", path).text("mode", mode.name());
        }
        Job::Cancel(path) | Job::Unlock(path, _) => {
            data.text("path", path);
        }
        Job::Increment { times, .. } => {
            data.int("times", *times);
        }
        Job::Append { text, .. } | Job::Write { text, .. } => {
            data.text("text", text);
        }
        Job::Tree(
            Op::Create { path, .. }
            | Op::Delete { path, .. }
            | Op::Set { path, .. }
            | Op::List { path, .. }
            | Op::Exists { path, .. }
            | Op::Get { path }
            | Op::GetAndWatch { path },
        ) => {
            data.text("path", path);
        }
        Job::Read { .. } | Job::Tree(_) => {}
    }
    if let Some((token, seq)) = replied.lock {
        data.raw("token", &zxid_json(token)).int("seq", seq);
    }
    let mut label = format!("{} {}", replied.job.name(), replied.result);
    match &replied.file_result {
        Some(AccessResult::Accepted { counter, lines }) => {
            let count_max = match replied.job {
                Job::Read { .. } => usize::MAX,
                _ => LISTED_LINES_MAX,
            };
            write_lines(lines, count_max, data.int("value", *counter));
            label = format!("{label}, counter {counter}");
        }
        Some(AccessResult::Rejected { highest }) => {
            data.raw("highest", &zxid_json(*highest));
        }
        None => {}
    }
    if let Some(answer) = &replied.tree_result {
        label = format!(
            "{}: {}",
            replied.job.name(),
            describe_op_result(answer, data, quoting)
        );
    }
    label
}
