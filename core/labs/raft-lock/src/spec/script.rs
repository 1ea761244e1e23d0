//! The lab's part in the script language.

use crate::protocol::{
    ClientReply, ClientRequest, Command, Message, RaftLock, Role, as_client, as_server,
};
use lightcone_protocol::{DynamicRole, ProcessView, ScriptProfile};

pub(crate) const PROFILE: ScriptProfile = {
    let mut profile = ScriptProfile::DEFAULT;
    profile.textbook_settings = &[("prevote", "false"), ("check_quorum", "false")];
    profile.size_settings = &["servers", "clients"];
    profile.message_names = &[
        "RequestVote",
        "Vote",
        "PreVote",
        "PreVoteReply",
        "AppendEntries",
        "AppendReply",
        "InstallSnapshot",
        "TimeoutNow",
        "Removed",
        "Register",
        "Acquire",
        "Release",
        "Locks",
        "KeepAlive",
        "KeepAliveReply",
        "Reply",
    ];
    profile.examples = &[
        include_str!("../../scripts/leader-crash.lightcone"),
        include_str!("../../scripts/split-vote.lightcone"),
        include_str!("../../scripts/log-repair.lightcone"),
    ];
    profile
};

pub(crate) fn message_name(message: &Message) -> &'static str {
    match message {
        Message::RequestVote { pre: false, .. } => "RequestVote",
        Message::Vote { pre: false, .. } => "Vote",
        Message::RequestVote { pre: true, .. } => "PreVote",
        Message::Vote { pre: true, .. } => "PreVoteReply",
        Message::AppendEntries { .. } => "AppendEntries",
        Message::AppendReply { .. } => "AppendReply",
        Message::InstallSnapshot { .. } => "InstallSnapshot",
        Message::TimeoutNow { .. } => "TimeoutNow",
        Message::Removed(_) => "Removed",
        Message::Ask { ask, .. } => match ask {
            ClientRequest::Register => "Register",
            ClientRequest::Acquire(..) => "Acquire",
            ClientRequest::Release(_) => "Release",
            ClientRequest::Locks => "Locks",
        },
        Message::KeepAlive { .. } => "KeepAlive",
        Message::Answer {
            answer: ClientReply::Alive,
            ..
        } => "KeepAliveReply",
        Message::Answer { .. } => "Reply",
    }
}

pub(crate) fn message_payloads(message: &Message) -> Vec<String> {
    match message {
        Message::Ask {
            ask: ClientRequest::Acquire(lock, _) | ClientRequest::Release(lock),
            ..
        } => {
            vec![lock.to_string()]
        }
        Message::AppendEntries { entries, .. } => entries
            .iter()
            .filter_map(|entry| lock_name(&entry.command))
            .collect(),
        _ => Vec::new(),
    }
}

fn lock_name(command: &Command) -> Option<String> {
    match command {
        Command::Acquire { resource, .. } | Command::Release { resource, .. } => {
            Some(resource.to_string())
        }
        _ => None,
    }
}

pub(crate) fn has_role(process: &ProcessView<'_, RaftLock>, role: DynamicRole) -> bool {
    match role {
        DynamicRole::Leader => as_server(process).is_some_and(|server| server.role == Role::Leader),
        DynamicRole::Holder => as_client(process).is_some_and(|client| !client.held.is_empty()),
        _ => false,
    }
}
