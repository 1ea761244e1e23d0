//! The lab's part in the script language.

use crate::protocol::server::noop;
use crate::protocol::{
    ClientReply, ClientRequest, Command, Message, RaftLock, Role, as_client, as_server,
};
use lightcone_protocol::{
    Answers, DynamicRole, LaneRequest, MeasureSpec, OperationHints, ProcessView, ScriptExample,
    ScriptProfile,
};

const PHRASES: &[(&str, &str)] = &[
    (
        "acquire|lock|take|get|request|want|grab|ask for? a|the? shared|read lock",
        "acquire it shared",
    ),
    (
        "acquire|lock|take|get|request|want|grab|ask for? a|the? shared|read lock? on|for? $name",
        "acquire $name shared",
    ),
    (
        "acquire|lock|take|get|request|want|grab|ask for? a|an|the? exclusive|write|same? lock",
        "acquire it",
    ),
    (
        "acquire|lock|take|get|request|want|grab|ask for? a|an|the? exclusive|write? lock|resource on|for? $name",
        "acquire $name",
    ),
    (
        "acquire|lock|take|get|request|want|grab|ask for? exclusive? $name",
        "acquire $name",
    ),
    (
        "acquire|lock|take|get|request|want|grab|ask lock? $name in? shared mode?",
        "acquire $name shared",
    ),
    (
        "acquire|lock|take|get|request|want|grab|ask lock? $name in? exclusive|exclusively mode?",
        "acquire $name",
    ),
    ("release|unlock|free the|its? lock", "release it"),
    (
        "release|unlock|free the|its? lock|resource? on? $name",
        "release $name",
    ),
    ("hold|wait for? the lock", "acquire it"),
    ("wait for lock? $name", "acquire $name"),
    ("lock", "acquire it"),
    ("unlock", "release it"),
    ("start|call|begin a|an? new? election", "timeout election"),
    ("become a? candidate", "timeout election"),
    ("election timeout|timer fire|expire?", "timeout election"),
    ("transfer leadership to @server", "transfer @server"),
];

pub(crate) const PROFILE: ScriptProfile = {
    let mut profile = ScriptProfile::DEFAULT;
    profile.view_ids = &[
        ("logs", "Logs"),
        ("who-waits-for-whom", "Who waits for whom"),
        ("locks", "Locks"),
        ("votes", "Votes"),
        ("failure-detector", "Failure detector"),
        ("votes-and-logs", "Votes and logs"),
        ("configurations", "Configurations"),
    ];
    profile.phrases = PHRASES;
    profile.process_nouns = &[("n|node", "S"), ("c|", "client_")];
    profile.combined_view = Some(("votes-and-logs", &["votes", "logs"]));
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
        ScriptExample {
            text: include_str!("../../scripts/leader-crash.lightcone"),
            twin: None,
        },
        ScriptExample {
            text: include_str!("../../scripts/split-vote.lightcone"),
            twin: Some("tie"),
        },
        ScriptExample {
            text: include_str!("../../scripts/log-repair.lightcone"),
            twin: None,
        },
    ];
    profile.operations = const {
        &[
            OperationHints::new("acquire")
                .http_example()
                .in_menus("acquire lock $resource_id"),
            OperationHints::new("release")
                .http_example()
                .in_menus("release lock $resource_id"),
            OperationHints::new(noop::OPERATION).unsearched(),
            OperationHints::new("locks").http_example(),
            OperationHints::new("metrics").http_example(),
        ]
    };
    profile.http_example_values = &[
        ("resource_id", "\"printer\""),
        ("lock_type", "\"exclusive\""),
        ("client_id", "\"alice\""),
    ];
    profile.key_fields = &["resource_id", "resource_ids"];
    profile.subject = Some(("resource_id", "Lock"));
    profile.experiments = &[
        include_str!("../../experiments/election.lightcone"),
        include_str!("../../experiments/split-votes.lightcone"),
        include_str!("../../experiments/load.lightcone"),
    ];
    profile.answers = Answers::Replies;
    profile.main_measures = &[
        "acquisition_us_mean",
        "time-without-leader",
        "election_us_mean",
        "consensus_us_mean",
        "throughput",
        "messages",
    ];
    profile.measures = const {
        &[
            MeasureSpec::new("time-without-leader", "Time without a leader", "ms").idle(),
            MeasureSpec::new("availability_percent", "Availability", "%")
                .idle()
                .whole_run(),
            MeasureSpec::new("election_us_mean", "Mean election time", "ms").idle(),
            MeasureSpec::new("consensus_us_mean", "Mean time to commit", "ms").idle(),
            MeasureSpec::new("acquisition_us_mean", "Mean time to grant a lock", "ms"),
            MeasureSpec::new("elections", "Leaders elected", "").idle(),
            MeasureSpec::new("acquisitions", "Locks granted", ""),
            MeasureSpec::new("messages_a_command", "RPCs per command", "").whole_run(),
            MeasureSpec::new("messages_a_command_percent", "RPCs per 100 commands", "").whole_run(),
            MeasureSpec::new("requests_between_servers", "RPCs between servers", "")
                .idle()
                .whole_run(),
        ]
    };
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

/// A busy client has none, because a further request would only wait behind its job.
pub(crate) fn next_request(process: &ProcessView<'_, RaftLock>) -> Option<LaneRequest> {
    if has_role(process, DynamicRole::Leader) {
        return Some(LaneRequest::new("Append", noop::OPERATION));
    }
    let client = as_client(process).filter(|client| client.active_job.is_none())?;
    Some(match client.held.keys().next() {
        Some(lock) => LaneRequest::new("Release", "release").about(lock),
        None => LaneRequest::new("Acquire", "acquire"),
    })
}
