//! The lab's part in the script language.

use crate::protocol::{ClientRequest, Message, Outcome, Version};
use lightcone_base::json::Payload;
use lightcone_protocol::{Answers, MeasureSpec, OperationHints, ScriptExample, ScriptProfile};
use std::sync::Arc;

/// Other ways to write a request in a script, as (pattern, request). The first match wins.
///
/// In a pattern, `a|b` is either word and `a?` is optional. `$a` captures a word, `#a` a number,
/// `@a` a process, and `$a=$b` both sides of an assignment. In a request, `~` is the client's usual
/// node. For example, `write x=1 at node2` becomes `put node2 x 1`.
///
/// [`ScriptProfile::phrases`] defines the notation.
const PHRASES: &[(&str, &str)] = &[
    (
        "put|write|set|store|update|w $key=$value at|on|to|via|in? @node",
        "put @node $key $value",
    ),
    (
        "put|write|set|store|update|w at|on|to|via|in? @node $key=$value",
        "put @node $key $value",
    ),
    (
        "put|write|set|store|update|w at|on|to|via|in? @node $key $value",
        "put @node $key $value",
    ),
    ("put|write|set|store|update|w @node $key?", "put @node $key"),
    (
        "put|write|set|store|update|w $key at|on|to|via|in @node",
        "put @node $key",
    ),
    (
        "put|write|set|store|update|w #value to|into $key at|on|to|via|in @node",
        "put @node $key #value",
    ),
    (
        "put|write|set|store|update|w key? $key $value at|on|to|via|in? @node",
        "put @node $key $value",
    ),
    (
        "set|update $key to $value at|on|to|via|in @node",
        "put @node $key $value",
    ),
    (
        "put|write|set|store|update|w key? $key=$value",
        "put ~ $key $value",
    ),
    (
        "put|write|set|store|update|w #value to|into $key",
        "put ~ $key #value",
    ),
    ("set|update $key to $value", "put ~ $key $value"),
    (
        "put|write|set|store|update|w key? $key $value?",
        "put ~ $key $value",
    ),
    ("get|read|r from|at|on? @node $key?", "get @node $key"),
    (
        "get|read|r key? $key from|at|on|via? @node",
        "get @node $key",
    ),
    ("get|read|r key? $key", "get ~ $key"),
    ("delete|remove @node $key?", "delete @node $key"),
    (
        "delete|remove key? $key from|at|on|via? @node",
        "delete @node $key",
    ),
    ("delete|remove key? $key", "delete ~ $key"),
];

pub(crate) const PROFILE: ScriptProfile = {
    let mut profile = ScriptProfile::DEFAULT;
    profile.view_ids = &[
        ("buffers", "Buffers"),
        ("stores", "Stores"),
        ("clocks", "Clocks"),
    ];
    profile.phrases = PHRASES;
    profile.process_nouns = &[("n|s|r|replica|server", "node"), ("c", "client")];
    profile.message_names = &[
        "Put",
        "Get",
        "Delete",
        "GetAll",
        "Keys",
        "Status",
        "Reply",
        "Replicate",
        "Digest",
        "Repair",
    ];
    profile.examples = &[
        ScriptExample {
            text: include_str!("../../scripts/write-and-read.lightcone"),
            twin: None,
        },
        ScriptExample {
            text: include_str!("../../scripts/buffered-write.lightcone"),
            twin: None,
        },
        ScriptExample {
            text: include_str!("../../scripts/conflict.lightcone"),
            twin: Some("conflict"),
        },
    ];
    profile.operations = const {
        &[
            OperationHints::new("put")
                .http_example()
                .in_menus("put $key = $value"),
            OperationHints::new("get")
                .http_example()
                .in_menus("get $key"),
            OperationHints::new("delete").http_example(),
            OperationHints::new("status").http_example(),
        ]
    };
    profile.http_example_values = &[("key", "\"x\""), ("value", "1"), ("client_id", "\"alice\"")];
    profile.key_fields = &["key", "keys", "values", "writes"];
    profile.subject = Some(("key", "Key"));
    profile.experiments = &[
        include_str!("../../experiments/writes.lightcone"),
        include_str!("../../experiments/repair.lightcone"),
    ];
    profile.answers = Answers::Replies;
    profile.main_measures = &[
        "latency",
        "hold-back-time",
        "messages",
        "throughput",
        "success-share",
    ];
    profile.measures = const {
        &[
            MeasureSpec::new("hold-back-time", "Mean hold-back time", "ms"),
            MeasureSpec::new("writes_held", "Writes held back now", ""),
            MeasureSpec::new("questions", "Client requests", ""),
            MeasureSpec::new("questions_waiting", "Requests waiting at nodes", ""),
        ]
    };
    profile
};

pub(crate) fn message_name(message: &Message) -> &'static str {
    match message {
        Message::Ask { question, .. } => match question {
            ClientRequest::Put { .. } => "Put",
            ClientRequest::Get { .. } => "Get",
            ClientRequest::Delete { .. } => "Delete",
            ClientRequest::GetAll { .. } => "GetAll",
            ClientRequest::Keys => "Keys",
            ClientRequest::Status => "Status",
        },
        Message::Answer { .. } => "Reply",
        Message::Replicate(_) => "Replicate",
        Message::Digest { .. } => "Digest",
        Message::Repair { .. } => "Repair",
    }
}

pub(crate) fn message_payloads(message: &Message) -> Vec<String> {
    match message {
        Message::Ask { question, .. } => match question {
            ClientRequest::Put { key, value } => write_payloads(key, Some(value)),
            ClientRequest::Get { key } | ClientRequest::Delete { key } => vec![key.to_string()],
            ClientRequest::GetAll { keys } => keys.iter().map(ToString::to_string).collect(),
            ClientRequest::Keys | ClientRequest::Status => Vec::new(),
        },
        Message::Replicate(version)
        | Message::Answer {
            outcome: Outcome::Written(version),
            ..
        } => version_payloads([version]),
        Message::Repair { versions, .. }
        | Message::Answer {
            outcome: Outcome::Found(Some(versions)),
            ..
        } => version_payloads(versions.iter()),
        Message::Answer {
            outcome: Outcome::FoundAll(found),
            ..
        } => version_payloads(
            found
                .iter()
                .filter_map(|(_, versions)| versions.as_deref())
                .flatten(),
        ),
        Message::Answer { .. } | Message::Digest { .. } => Vec::new(),
    }
}

fn version_payloads<'a>(versions: impl IntoIterator<Item = &'a Arc<Version>>) -> Vec<String> {
    versions
        .into_iter()
        .flat_map(|version| write_payloads(&version.key, version.value.as_ref()))
        .collect()
}

fn write_payloads(key: &str, value: Option<&Payload>) -> Vec<String> {
    match value.map(Payload::display_text) {
        Some(value) => vec![format!("{key}={value}"), key.into(), value],
        None => vec![key.into()],
    }
}
