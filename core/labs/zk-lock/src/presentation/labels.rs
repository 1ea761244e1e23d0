//! Labels and `data` of messages.

pub(crate) mod notes;

use crate::protocol::file::{AccessResult, FileOp, FileRequest, Lines};
use crate::protocol::tree::{self, Op, TreeChange, Watch, WatchKind};
use crate::protocol::{
    Ctx, Entry, Message, OpResult, Origin, Push, ServerState, SessionVerdict, SyncMode, ToClient,
    ToServer, Vote, Zab, Zxid,
};
use lightcone_base::json::{JsonObject, list, quote};
use lightcone_lab_common::display::or_null;
use lightcone_lab_common::labels::{self, Quoting, short_name, shorten};

pub(crate) const fn server_state_name(state: ServerState) -> &'static str {
    match state {
        ServerState::Looking => "looking",
        ServerState::Following => "following",
        ServerState::Leading => "leading",
    }
}

/// A zxid in ZooKeeper's 64-bit encoding, for `data`.
fn zxid_json(zxid: Zxid) -> String {
    zxid.to_u64().to_string()
}

/// The message's kind. Messages of one kind are styled and hidden together.
pub(crate) fn message_kind(message: &Message) -> &'static str {
    match message {
        Message::Notification { .. } => "vote",
        Message::Zab(zab) => match zab {
            Zab::Ping { .. } | Zab::Pong { .. } => "server ping",
            Zab::Proposal { .. } | Zab::Ack { .. } | Zab::Commit { .. } => "broadcast",
            Zab::Forward { .. } | Zab::Validate { .. } | Zab::Answered { .. } => "to the leader",
            _ => "synchronisation",
        },
        Message::ToServer {
            says: ToServer::Ping { .. },
            ..
        }
        | Message::ToClient {
            says: ToClient::Pong { .. },
            ..
        } => "client ping",
        Message::ToServer { .. } | Message::ToClient { .. } => "client",
        Message::Access(_) | Message::Accessed { .. } => "file",
    }
}

/// Label and `data` of a message.
pub(crate) fn describe_message(ctx: &Ctx, message: &Message, data: &mut JsonObject) -> String {
    match message {
        Message::Notification {
            round,
            vote,
            stands: sender_state,
        } => {
            data.int("round", *round)
                .raw("vote", &vote_json(ctx, *vote));
            data.text("standing", server_state_name(*sender_state));
            match sender_state {
                ServerState::Looking => format!("vote {}", vote_text(ctx, *vote)),
                ServerState::Following => format!("follows {}", ctx.name(vote.leader)),
                ServerState::Leading => "leads".into(),
            }
        }
        Message::Zab(zab) => describe_zab(ctx, zab, data),
        Message::ToServer { conn, says: body } => {
            data.int("connection", conn.number);
            describe_to_server(body, data)
        }
        Message::ToClient { conn, says: body } => {
            data.int("connection", conn.number);
            describe_to_client(body, data)
        }
        Message::Access(FileRequest {
            token,
            seq: n,
            op: file_op,
        }) => {
            data.raw("token", &zxid_json(*token))
                .int("n", *n)
                .text("deed", file_op.name());
            format!("{} #{token}", describe_file_op(file_op, data, Quoting::Off))
        }
        Message::Accessed { token, n, verdict } => {
            data.raw("token", &zxid_json(*token)).int("n", *n);
            match verdict {
                AccessResult::Accepted { counter, lines } => {
                    data.text("result", "accepted").int("value", *counter);
                    write_lines(lines, LISTED_LINES_MAX, data);
                    format!("ok, counter {counter}")
                }
                AccessResult::Rejected { highest } => {
                    data.text("result", "rejected")
                        .raw("highest", &zxid_json(*highest));
                    format!("rejected: has seen {highest}")
                }
            }
        }
    }
}

/// The label of a message that carries a user's text, with that text in quotes.
pub(crate) fn quoted_label(message: &Message) -> Option<String> {
    match message {
        Message::Access(FileRequest {
            token, op: file_op, ..
        }) => Some(format!(
            "{} #{token}",
            describe_file_op(file_op, &mut JsonObject::new(), Quoting::On)
        )),
        Message::ToClient {
            says:
                ToClient::Push {
                    what: Push::Answer { result, .. },
                    ..
                },
            ..
        } => Some(describe_op_result(
            result,
            &mut JsonObject::new(),
            Quoting::On,
        )),
        _ => None,
    }
}

fn vote_json(ctx: &Ctx, vote: Vote) -> String {
    JsonObject::new()
        .text("leader", ctx.name(vote.leader))
        .int("epoch", vote.epoch)
        .raw("zxid", &zxid_json(vote.zxid))
        .end()
}

pub(crate) fn vote_text(ctx: &Ctx, vote: Vote) -> String {
    format!("{} ({})", ctx.name(vote.leader), vote.zxid)
}

/// Only the answer to a read lists more of the file. Otherwise the output of a run would grow with
/// the square of its appends.
const LISTED_LINES_MAX: usize = 64;

/// Lists the latest lines, and counts the others.
fn write_lines(lines: &Lines, count_max: usize, data: &mut JsonObject) {
    let earlier = lines.len().saturating_sub(count_max);
    if earlier > 0 {
        data.int("earlier_lines", earlier as u64);
    }
    let latest = (earlier..lines.len()).filter_map(|index| lines.get(&(index as u32)));
    data.list("lines", latest.map(|line| quote(line)));
}

pub(crate) fn describe_file_op(
    file_op: &FileOp,
    data: &mut JsonObject,
    quoting: Quoting,
) -> String {
    match file_op {
        FileOp::Read => "read".into(),
        FileOp::SetCounter(value) => {
            data.int("write", *value);
            format!("write {value}")
        }
        FileOp::Append(text) => {
            data.text("text", text);
            format!("append {}", quoting.text(shorten(text)))
        }
        FileOp::Replace(text) => {
            data.text("text", text);
            format!("replace {}", quoting.text(shorten(text)))
        }
    }
}

fn describe_zab(ctx: &Ctx, zab: &Zab, data: &mut JsonObject) -> String {
    match zab {
        Zab::FollowerInfo { accepted } => {
            data.int("accepted_epoch", *accepted);
            format!("FOLLOWERINFO {accepted}")
        }
        Zab::LeaderInfo { epoch } => {
            data.int("epoch", *epoch);
            format!("LEADERINFO {epoch}")
        }
        Zab::AckEpoch {
            epoch,
            fresh,
            current,
            last,
        } => {
            data.int("epoch", *epoch)
                .bool("counts", *fresh)
                .int("current_epoch", *current);
            data.raw("last", &zxid_json(*last));
            format!("ACKEPOCH {epoch}, has {last}")
        }
        Zab::Sync(sync) => {
            data.int("epoch", sync.epoch)
                .raw("basis", &zxid_json(sync.follower_last));
            data.list("entries", sync.entries.iter().map(|e| zxid_json(e.zxid)));
            let tail = format!("NEWLEADER {}", sync.epoch);
            match &sync.mode {
                SyncMode::Diff => {
                    data.text("how", "diff");
                    format!("DIFF +{}, {tail}", sync.entries.len())
                }
                SyncMode::Trunc(to) => {
                    data.text("how", "trunc").raw("to", &zxid_json(*to));
                    format!("TRUNC to {to} +{}, {tail}", sync.entries.len())
                }
                SyncMode::Snap(snapshot) => {
                    data.text("how", "snap")
                        .raw("to", &zxid_json(snapshot.zxid));
                    format!("SNAP {} +{}, {tail}", snapshot.zxid, sync.entries.len())
                }
            }
        }
        Zab::AckLeader { epoch, last } => {
            data.int("epoch", *epoch).raw("last", &zxid_json(*last));
            format!("ACK NEWLEADER {epoch}")
        }
        Zab::UpToDate { epoch, committed } => {
            data.int("epoch", *epoch)
                .raw("committed", &zxid_json(*committed));
            "UPTODATE".into()
        }
        Zab::Proposal {
            epoch,
            prev,
            entries,
            committed,
        } => {
            data.int("epoch", *epoch)
                .raw("prev", &zxid_json(*prev))
                .raw("committed", &zxid_json(*committed));
            data.list(
                "entries",
                entries.iter().map(|entry| entry_json(ctx, entry)),
            );
            match entries.len() {
                1 => format!("PROPOSAL {}", entries[0].zxid),
                _ => format!(
                    "PROPOSAL {}–{}",
                    entries[0].zxid,
                    entries[entries.len() - 1].zxid
                ),
            }
        }
        Zab::Ack { epoch, last } => {
            data.int("epoch", *epoch).raw("last", &zxid_json(*last));
            format!("ACK {last}")
        }
        Zab::Commit { epoch, committed } => {
            data.int("epoch", *epoch)
                .raw("committed", &zxid_json(*committed));
            format!("COMMIT {committed}")
        }
        Zab::Ping { .. }
        | Zab::Pong { .. }
        | Zab::Forward { .. }
        | Zab::Validate { .. }
        | Zab::Answered { .. } => describe_session_traffic(ctx, zab, data),
    }
}

fn describe_session_traffic(ctx: &Ctx, zab: &Zab, data: &mut JsonObject) -> String {
    match zab {
        Zab::Ping {
            epoch, committed, ..
        } => {
            data.int("epoch", *epoch)
                .raw("committed", &zxid_json(*committed));
            "ping".into()
        }
        Zab::Pong {
            epoch,
            last,
            sessions,
        } => {
            data.int("epoch", *epoch).raw("last", &zxid_json(*last));
            data.list(
                "sessions",
                sessions.iter().map(|(session, ago_us)| {
                    JsonObject::new()
                        .int("session", *session)
                        .int("heard_us_ago", *ago_us)
                        .end()
                }),
            );
            "pong".into()
        }
        Zab::Forward { epoch, origin, op } => {
            data.int("epoch", *epoch);
            write_origin(ctx, origin, data);
            format!(
                "REQUEST {}: {}",
                ctx.name(origin.client),
                describe_op(op, data)
            )
        }
        Zab::Validate { epoch, origin } => {
            data.int("epoch", *epoch);
            write_origin(ctx, origin, data);
            match origin.session {
                0 => format!("{} requests a session", ctx.name(origin.client)),
                session => format!("session {session} for {}?", ctx.name(origin.client)),
            }
        }
        Zab::Answered {
            epoch,
            origin,
            word,
        } => {
            data.int("epoch", *epoch).text("word", verdict_name(*word));
            write_origin(ctx, origin, data);
            format!("session {} {}", origin.session, verdict_name(*word))
        }
        _ => unreachable!("describe_zab handles the messages that are not about sessions"),
    }
}

pub(crate) const fn verdict_name(verdict: SessionVerdict) -> &'static str {
    match verdict {
        SessionVerdict::Valid => "valid",
        SessionVerdict::Expired => "expired",
        SessionVerdict::Moved => "moved",
    }
}

fn write_origin(ctx: &Ctx, origin: &Origin, data: &mut JsonObject) {
    data.text("client", ctx.name(origin.client))
        .int("session", origin.session);
    data.int("connection", origin.conn).int("cxid", origin.cxid);
}

/// Label and `data` of a tree operation.
pub(crate) fn describe_op(op: &Op, data: &mut JsonObject) -> String {
    let watch_suffix = |watch: bool| if watch { " watch" } else { "" };
    match op {
        Op::Create {
            path,
            data: content,
            kind,
        } => {
            data.text("op", "create")
                .text("path", path)
                .text("content", content);
            data.bool("ephemeral", kind.ephemeral)
                .bool("sequential", kind.sequential);
            format!("create {}", node_label(path))
        }
        Op::Delete { path, version } => {
            data.text("op", "delete").text("path", path);
            data.raw("version", &or_null(*version));
            format!("delete {}", node_label(path))
        }
        Op::Set {
            path,
            data: content,
            version,
        } => {
            data.text("op", "set")
                .text("path", path)
                .text("content", content);
            data.raw("version", &or_null(*version));
            format!("set {}", node_label(path))
        }
        Op::List { path, watch } => {
            data.text("op", "getChildren")
                .text("path", path)
                .bool("watch", *watch);
            format!("children?{}", watch_suffix(*watch))
        }
        Op::Exists { path, watch } => {
            data.text("op", "exists")
                .text("path", path)
                .bool("watch", *watch);
            format!("{}?{}", node_label(path), watch_suffix(*watch))
        }
        Op::Get { path } => {
            data.text("op", "getData").text("path", path);
            format!("get {}", node_label(path))
        }
        Op::GetAndWatch { path } => {
            data.text("op", "getData")
                .text("path", path)
                .bool("watch", true);
            format!("get {} watch", node_label(path))
        }
        Op::Sync => {
            data.text("op", "sync");
            "sync".into()
        }
        Op::Close => {
            data.text("op", "closeSession");
            "close".into()
        }
    }
}

fn watch_json(watch: &Watch) -> String {
    let mut object = JsonObject::new();
    object
        .text("path", &watch.path)
        .bool("children", watch.kind == WatchKind::Children);
    if watch.kind == WatchKind::Creation {
        object.bool("coming", true);
    }
    object.end()
}

fn describe_to_server(body: &ToServer, data: &mut JsonObject) -> String {
    match body {
        ToServer::Connect {
            session,
            zxid,
            watches,
            ..
        } => {
            data.int("session", *session).raw("seen", &zxid_json(*zxid));
            data.list("watches", watches.iter().map(watch_json));
            match session {
                0 => "connect".into(),
                session => format!("connect, session {session}"),
            }
        }
        ToServer::Request { cxid, seen, op } => {
            data.int("cxid", *cxid).int("seen", *seen);
            describe_op(op, data)
        }
        ToServer::Ping { seen, .. } => {
            data.int("seen", *seen);
            "ping".into()
        }
    }
}

fn describe_to_client(body: &ToClient, data: &mut JsonObject) -> String {
    match body {
        ToClient::Connected { session, zxid } => {
            data.int("session", *session).raw("zxid", &zxid_json(*zxid));
            format!("session {session}")
        }
        ToClient::Refused { behind } => {
            data.raw("behind", &or_null(behind.map(zxid_json)));
            behind.map_or_else(|| "no leader here".into(), |zxid| format!("only at {zxid}"))
        }
        ToClient::Expired => "session expired".into(),
        ToClient::SessionClosed => "session closed".into(),
        ToClient::Closed => "connection closed".into(),
        ToClient::Pong { .. } => "pong".into(),
        ToClient::Push {
            seq,
            zxid,
            what: push,
        } => {
            data.int("seq", *seq).raw("zxid", &zxid_json(*zxid));
            match push {
                Push::Event {
                    watch, happened, ..
                } => {
                    data.text("event", happened.name())
                        .text("path", &watch.path);
                    format!("{} {}", happened.name(), node_label(&watch.path))
                }
                Push::Answer { cxid, result } => {
                    data.int("cxid", *cxid);
                    describe_op_result(result, data, Quoting::Off)
                }
            }
        }
    }
}

/// The sequence number in a name from the lock recipe, such as `c1.4-lock-0000000003`. Labels omit
/// the guid.
fn lock_sequence_number(name: &str) -> Option<i64> {
    let (guid, _) = name.strip_prefix('c')?.split_once('-')?;
    let (client, serial) = guid.split_once('.')?;
    let is_guid = [client, serial]
        .iter()
        .all(|part| part.parse::<u32>().is_ok());
    if !is_guid {
        return None;
    }
    tree::parse_queue_position(name).map(|position| position.seq)
}

/// Label and `data` of a tree operation's result.
pub(crate) fn describe_op_result(
    result: &OpResult,
    data: &mut JsonObject,
    quoting: Quoting,
) -> String {
    match result {
        OpResult::Created(path, zxid) => {
            data.text("created", path).raw("czxid", &zxid_json(*zxid));
            let name = tree::node_name(path);
            format!(
                "created {}",
                lock_sequence_number(name).map_or_else(
                    || labels::quote_name(&labels::shorten_message(name)),
                    |n| n.to_string()
                )
            )
        }
        OpResult::Done => "ok".into(),
        OpResult::Children(names) => {
            data.list("children", names.iter().map(|name| quote(name)));
            if names.len() == 1 {
                "1 child".into()
            } else {
                format!("{} children", names.len())
            }
        }
        OpResult::Stat(zxid) => {
            data.raw("czxid", &or_null(zxid.map(zxid_json)));
            zxid.map_or_else(|| "not there".into(), |zxid| format!("there since {zxid}"))
        }
        OpResult::Data(content, version) => {
            data.text("content", content).int("version", *version);
            format!("{} (version {version})", quoting.text(shorten(content)))
        }
        OpResult::Failed(error) => {
            data.text("fault", error.name());
            error.name().into()
        }
    }
}

/// A short description of a change.
pub(crate) fn change_text(ctx: &Ctx, change: &TreeChange) -> String {
    match change {
        TreeChange::Open {
            session, client, ..
        } => format!("{} opens session {session}", ctx.name(*client)),
        TreeChange::Close {
            session,
            expired: true,
            ..
        } => format!("session {session} expires"),
        TreeChange::Close { session, .. } => format!("session {session} is closed"),
        TreeChange::Create { path, .. } => {
            format!("create {}", labels::quote_name(tree::node_name(path)))
        }
        TreeChange::Delete { path } => {
            format!("delete {}", labels::quote_name(tree::node_name(path)))
        }
        TreeChange::Set { path, .. } => {
            format!("set {}", labels::quote_name(tree::node_name(path)))
        }
        TreeChange::Sync => "sync".into(),
        TreeChange::Failed(error) => error.name().into(),
    }
}

/// A transaction, for `data`.
pub(crate) fn txn_json(ctx: &Ctx, entry: &Entry) -> String {
    let mut object = JsonObject::new();
    match &entry.txn.change {
        TreeChange::Open {
            session, client, ..
        } => {
            object
                .text("type", "createSession")
                .int("session", *session)
                .text("client", ctx.name(*client));
        }
        TreeChange::Close {
            session,
            expired,
            deleted,
            ..
        } => {
            object
                .text("type", "closeSession")
                .int("session", *session)
                .bool("expired", *expired);
            object.list("deleted", deleted.iter().map(|path| quote(path)));
        }
        TreeChange::Create { path, data, owner } => {
            object
                .text("type", "create")
                .text("path", path)
                .text("content", data)
                .int("ephemeral_owner", *owner);
        }
        TreeChange::Delete { path } => {
            object.text("type", "delete").text("path", path);
        }
        TreeChange::Set { path, data } => {
            object
                .text("type", "setData")
                .text("path", path)
                .text("content", data);
        }
        TreeChange::Sync => {
            object.text("type", "sync");
        }
        TreeChange::Failed(error) => {
            object.text("type", "error").text("fault", error.name());
        }
    }
    if let Some(origin) = &entry.txn.origin {
        let mut origin_object = JsonObject::new();
        write_origin(ctx, origin, &mut origin_object);
        object.raw("by", &origin_object.end());
    }
    object.end()
}

fn entry_json(ctx: &Ctx, entry: &Entry) -> String {
    JsonObject::new()
        .raw("zxid", &zxid_json(entry.zxid))
        .raw("txn", &txn_json(ctx, entry))
        .end()
}

fn zxids_json<'a>(entries: impl IntoIterator<Item = &'a Entry>) -> String {
    list(entries.into_iter().map(|entry| zxid_json(entry.zxid)))
}

fn node_label(path: &str) -> String {
    short_name(tree::node_name(path))
}
