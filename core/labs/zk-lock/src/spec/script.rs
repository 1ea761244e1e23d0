//! The lab's part in the script language.

use crate::protocol::file::FileOp;
use crate::protocol::tree::{self, Op, TreeChange};
use crate::protocol::{
    Message, OpResult, Push, ServerState, ToClient, ToServer, Zab, ZkLock, as_client, as_server,
};
use lightcone_protocol::{
    Answers, DynamicRole, LaneRequest, MeasureSpec, OperationHints, ProcessView, ScriptExample,
    ScriptProfile,
};

const PHRASES: &[(&str, &str)] = &[
    (
        "acquire|lock|take|get|request|want|grab|ask for? a|the? shared|read lock",
        "lock it shared",
    ),
    (
        "acquire|lock|take|get|request|want|grab|ask for? a|the? shared|read lock? on|for? $name",
        "lock $name shared",
    ),
    (
        "acquire|lock|take|get|request|want|grab|ask for? a|an|the? exclusive|write|same? lock",
        "lock it",
    ),
    (
        "acquire|lock|take|get|request|want|grab|ask for? a|an|the? exclusive|write? lock|resource on|for? $name",
        "lock $name",
    ),
    (
        "acquire|lock|take|request|want|grab|ask for? exclusive? $name",
        "lock $name",
    ),
    (
        "acquire|lock|take|get|request|want|grab|ask lock? $name in? shared mode?",
        "lock $name shared",
    ),
    (
        "acquire|lock|take|get|request|want|grab|ask lock? $name in? exclusive|exclusively mode?",
        "lock $name",
    ),
    ("release|unlock|free the|its? lock", "unlock it"),
    (
        "release|unlock|free the|its? lock|resource? on? $name",
        "unlock $name",
    ),
    ("hold|wait for? the lock", "lock it"),
    ("acquire", "lock it"),
    ("release", "unlock it"),
    ("increment the? counter", "increment"),
    ("increment the? counter? #count times", "increment #count"),
    ("read the? file|counter", "read"),
    (
        "create an? ephemeral node|znode? $path",
        "create $path ephemeral=true",
    ),
    ("create a? node|znode $path", "create $path"),
    ("watch $path", "stat $path watch=true"),
    ("close the|its? session", "close"),
];

pub(crate) const PROFILE: ScriptProfile = {
    let mut profile = ScriptProfile::DEFAULT;
    profile.view_ids = &[
        ("queue", "Queue"),
        ("tree", "Tree"),
        ("file-access-log", "File access log"),
        ("file", "File"),
        ("sessions", "Sessions"),
        ("transaction-logs", "Transaction logs"),
        ("epochs", "Epochs"),
    ];
    profile.phrases = PHRASES;
    profile.process_nouns = &[("s", "zk")];
    profile.delay_us = 5_000;
    profile.message_names = &[
        "Vote",
        "Connect",
        "Ping",
        "Pong",
        "Connected",
        "Refused",
        "Expired",
        "Disconnected",
        "SessionClosed",
        "Reply",
        "WatchEvent",
        "Read",
        "Write",
        "Append",
        "FOLLOWERINFO",
        "LEADERINFO",
        "ACKEPOCH",
        "NEWLEADER",
        "UPTODATE",
        "REQUEST",
        "PROPOSAL",
        "ACK",
        "COMMIT",
        "Validate",
        "ValidateReply",
        "Create",
        "Delete",
        "Exists",
        "GetData",
        "SetData",
        "GetChildren",
        "Sync",
        "Close",
    ];
    profile.examples = &[
        ScriptExample {
            text: include_str!("../../scripts/queue.lightcone"),
            twin: None,
        },
        ScriptExample {
            text: include_str!("../../scripts/holder-crash.lightcone"),
            twin: Some("intro"),
        },
        ScriptExample {
            text: include_str!("../../scripts/counter.lightcone"),
            twin: None,
        },
    ];
    profile.operations = const {
        &[
            OperationHints::new("lock").in_menus("acquire the lock"),
            OperationHints::new("unlock").in_menus("release the lock"),
            OperationHints::new("increment").in_menus("increment the counter"),
        ]
    };
    profile.key_fields = &["path", "created", "changed"];
    profile.subject = Some(("path", "Lock"));
    profile.experiments = &[
        include_str!("../../experiments/herd.lightcone"),
        include_str!("../../experiments/session.lightcone"),
    ];
    profile.answers = Answers::Replies;
    profile.main_measures = &[
        "waiting_us_mean",
        "handover_us_mean",
        "watch_notifications",
        "double_belief_us",
        "messages",
    ];
    profile.measures = const {
        &[
            MeasureSpec::new("waiting_us_mean", "Mean wait for a lock", "ms"),
            MeasureSpec::new("holding_us_mean", "Mean time holding a lock", "ms"),
            MeasureSpec::new("handover_us_mean", "Mean handover time", "ms"),
            MeasureSpec::new("watch_notifications", "Watches fired", ""),
            MeasureSpec::new("grants", "Locks granted", ""),
            MeasureSpec::new("double_beliefs", "Conflicts between lock holders", ""),
            MeasureSpec::new("double_belief_us", "Time with conflicting holders", "ms"),
        ]
    };
    profile
};

pub(crate) fn message_name(message: &Message) -> &'static str {
    match message {
        Message::Notification { .. } => "Vote",
        Message::Zab(zab) => zab_name(zab),
        Message::ToServer { says, .. } => match says {
            ToServer::Connect { .. } => "Connect",
            ToServer::Request { op, .. } => operation_name(op),
            ToServer::Ping { .. } => "Ping",
        },
        Message::ToClient { says, .. } => match says {
            ToClient::Pong { .. } => "Pong",
            ToClient::Connected { .. } => "Connected",
            ToClient::Refused { .. } => "Refused",
            ToClient::Expired => "Expired",
            ToClient::Closed => "Disconnected",
            ToClient::SessionClosed => "SessionClosed",
            ToClient::Push {
                what: Push::Answer { .. },
                ..
            } => "Reply",
            ToClient::Push {
                what: Push::Event { .. },
                ..
            } => "WatchEvent",
        },
        Message::Access(request) => match request.op {
            FileOp::Read => "Read",
            FileOp::SetCounter(_) | FileOp::Replace(_) => "Write",
            FileOp::Append(_) => "Append",
        },
        Message::Accessed { .. } => "Reply",
    }
}

/// The diagram writes the messages of Zab itself in capitals too.
fn zab_name(message: &Zab) -> &'static str {
    match message {
        Zab::FollowerInfo { .. } => "FOLLOWERINFO",
        Zab::LeaderInfo { .. } => "LEADERINFO",
        Zab::AckEpoch { .. } => "ACKEPOCH",
        Zab::Sync(_) => "NEWLEADER",
        Zab::UpToDate { .. } => "UPTODATE",
        Zab::Forward { .. } => "REQUEST",
        Zab::Proposal { .. } => "PROPOSAL",
        Zab::Ack { .. } | Zab::AckLeader { .. } => "ACK",
        Zab::Commit { .. } => "COMMIT",
        Zab::Ping { .. } => "Ping",
        Zab::Pong { .. } => "Pong",
        Zab::Validate { .. } => "Validate",
        Zab::Answered { .. } => "ValidateReply",
    }
}

fn operation_name(op: &Op) -> &'static str {
    match op {
        Op::Create { .. } => "Create",
        Op::Delete { .. } => "Delete",
        Op::Exists { .. } => "Exists",
        Op::Get { .. } | Op::GetAndWatch { .. } => "GetData",
        Op::Set { .. } => "SetData",
        Op::List { .. } => "GetChildren",
        Op::Sync => "Sync",
        Op::Close => "Close",
    }
}

pub(crate) fn message_payloads(message: &Message) -> Vec<String> {
    match message {
        Message::ToServer {
            says: ToServer::Request { op, .. },
            ..
        }
        | Message::Zab(Zab::Forward { op, .. }) => operation_payloads(op),
        Message::Zab(Zab::Proposal { entries, .. }) => entries
            .iter()
            .flat_map(|entry| change_payloads(&entry.txn.change))
            .collect(),
        Message::ToClient {
            says: ToClient::Push { what, .. },
            ..
        } => match what {
            Push::Event { watch, .. } => znode_payloads(&watch.path, ""),
            Push::Answer {
                result: OpResult::Created(path, _),
                ..
            } => znode_payloads(path, ""),
            Push::Answer {
                result: OpResult::Data(data, _),
                ..
            } if !data.is_empty() => vec![data.to_string()],
            Push::Answer { .. } => Vec::new(),
        },
        Message::Access(request) => match &request.op {
            FileOp::Append(text) | FileOp::Replace(text) => vec![text.to_string()],
            FileOp::SetCounter(value) => vec![value.to_string()],
            FileOp::Read => Vec::new(),
        },
        _ => Vec::new(),
    }
}

fn operation_payloads(op: &Op) -> Vec<String> {
    match op {
        Op::Create { path, data, .. } | Op::Set { path, data, .. } => znode_payloads(path, data),
        Op::Delete { path, .. }
        | Op::List { path, .. }
        | Op::Exists { path, .. }
        | Op::Get { path }
        | Op::GetAndWatch { path } => znode_payloads(path, ""),
        Op::Sync | Op::Close => Vec::new(),
    }
}

fn change_payloads(change: &TreeChange) -> Vec<String> {
    match change {
        TreeChange::Create { path, data, .. } | TreeChange::Set { path, data } => {
            znode_payloads(path, data)
        }
        TreeChange::Delete { path } => znode_payloads(path, ""),
        _ => Vec::new(),
    }
}

/// Includes the parent, because a user names a lock but not the nodes in its queue.
fn znode_payloads(path: &str, data: &str) -> Vec<String> {
    let parent = tree::parent(path)
        .filter(|parent| *parent != tree::ROOT)
        .unwrap_or_default();
    [path, parent, data]
        .into_iter()
        .filter(|text| !text.is_empty())
        .map(String::from)
        .collect()
}

pub(crate) fn has_role(process: &ProcessView<'_, ZkLock>, role: DynamicRole) -> bool {
    match role {
        DynamicRole::Leader => {
            as_server(process).is_some_and(|server| server.state() == ServerState::Leading)
        }
        DynamicRole::Holder => as_client(process)
            .is_some_and(|client| client.locks.values().any(|lock| lock.is_held())),
        _ => false,
    }
}

/// A client has none while it waits for a lock, or has a job that releases the lock itself.
pub(crate) fn next_request(process: &ProcessView<'_, ZkLock>) -> Option<LaneRequest> {
    let client = as_client(process).filter(|client| client.active_job.is_none())?;
    if client.locks.is_empty() {
        return Some(LaneRequest::new("Acquire", "lock"));
    }
    let held = client.locks.values().find(|lock| lock.is_held())?;
    Some(LaneRequest::new("Release", "unlock").about(&held.path))
}
