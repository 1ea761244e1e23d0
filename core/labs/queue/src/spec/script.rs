//! The lab's part in the script language.

use crate::protocol::{BrokerReply, ClientRequest, ControlKind, Message, StoredMessage};
use lightcone_protocol::{Answers, ScriptProfile};

const DELIVERY_MESSAGE: &str = "Deliver";

/// Other ways to write a request in a script, as (pattern, request). The first match wins.
///
/// In a pattern, `a|b` is either word, `a?` is optional, `$a` captures one word and `$a+` several.
/// In a request, `it` is the only queue that earlier lines name, or the default queue if they name
/// none. For example, `read from queue jobs` becomes `consume jobs`.
///
/// [`ScriptProfile::phrases`] defines the notation.
const PHRASES: &[(&str, &str)] = &[
    (
        "produce|send|publish|put|push|enqueue a? message to|into|on|in the? queue? $queue queue?",
        "produce $queue",
    ),
    (
        "produce|send|publish|put|push|enqueue message? $m+? to|into|on|in the? queue",
        "produce it $m",
    ),
    (
        "produce|send|publish|put|push|enqueue message? $m+? to|into|on|in the? queue? $queue queue?",
        "produce $queue $m",
    ),
    (
        "produce|send|publish|put|push|enqueue a message",
        "produce it",
    ),
    ("send|publish|put|push|enqueue message? $m", "produce it $m"),
    ("consume|read|take the rest", "drain it"),
    (
        "consume|read|take|get|poll|pull|fetch|pop|dequeue a|one|the? next? message",
        "consume it",
    ),
    (
        "consume|read|take|get|poll|pull|fetch|pop|dequeue|receive a|one|the? message? from the? queue",
        "consume it",
    ),
    (
        "consume|read|take|get|poll|pull|fetch|pop|dequeue|receive a|one|the? message? from the? queue? $queue queue?",
        "consume $queue",
    ),
    (
        "consume|read|take|get|poll|pull|fetch|pop|dequeue the? queue? $queue",
        "consume $queue",
    ),
    ("read|take|get|poll|pull|fetch|pop|dequeue", "consume it"),
    ("ack|acknowledge the? message|it?", "ack"),
    ("nack|reject the? message|it?", "nack"),
    ("add", "join"),
    ("join the? ring|cluster", "join"),
    ("leave the? ring|cluster", "leave"),
];

pub(crate) const PROFILE: ScriptProfile = {
    let mut profile = ScriptProfile::DEFAULT;
    profile.view_ids = &[
        ("ring", "Ring"),
        ("queues-and-lag", "Queues and lag"),
        ("brokers", "Brokers"),
        ("deliveries", "Deliveries"),
        ("positions", "Positions"),
    ];
    profile.delivery_message = Some(DELIVERY_MESSAGE);
    profile.timely_operations = &["ack", "nack", "extend"];
    profile.phrases = PHRASES;
    profile.process_nouns = &[("c|worker", "w")];
    profile.size_settings = &["brokers", "producers", "consumers"];
    profile.stated_settings = &["replicas", "min_replicas", "visibility_ms", "max_receives"];
    profile.message_names = &[
        "Produce",
        "Consume",
        "Ack",
        "Nack",
        "Extend",
        "DeadLetters",
        "Redrive",
        "Confirm",
        DELIVERY_MESSAGE,
        "Empty",
        "Reply",
        "Heartbeat",
        "Copy",
        "Offer",
        "Stored",
        "Commit",
        "Mark",
        "Marked",
        "Rejected",
        "Fetch",
    ];
    profile.examples = &[
        include_str!("../../scripts/produce-and-consume.lightcone"),
        include_str!("../../scripts/redelivery.lightcone"),
        include_str!("../../scripts/join.lightcone"),
    ];
    profile.example_twins = &[Some("round-trip"), Some("intro"), Some("ring-join")];
    profile.common_requests = &[
        ("produce", "produce $message to $queue"),
        ("consume", "consume from $queue"),
        ("ack", "acknowledge its last message"),
        ("leave", "leave the ring"),
    ];
    profile.automatic_request = Some(("auto_ack", "Acknowledge automatically", "ack"));
    profile.http_example_operations = &["produce", "consume", "ack", "status"];
    profile.http_example_values = &[
        ("queue", "\"jobs\""),
        ("message", "\"hello\""),
        ("consumer_id", "\"worker\""),
    ];
    profile.disk_time_setting = Some("disk_ms");
    profile.key_fields = &["queue"];
    profile.subject = Some(("queue", "Queue"));
    profile.timer_names = &[
        ("disk", "disk write"),
        ("work", "processing"),
        ("delay", "delivery delay"),
    ];
    profile.experiments = &[
        include_str!("../../experiments/balance.lightcone"),
        include_str!("../../experiments/lag.lightcone"),
    ];
    profile.answers = Answers::Replies;
    profile.measures = &[
        ("delivery_us_mean", "Mean time to delivery", "ms"),
        ("processed_a_second", "Processing rate", "messages/s"),
        ("peak-lag", "Peak consumer lag", ""),
        ("peak-depth", "Peak queue depth", ""),
        ("lag", "Consumer lag now", ""),
        ("depth", "Queue depth", ""),
        (
            "balance_percent",
            "Largest share of one fixed ring, relative to the mean",
            "%",
        ),
        ("duplicates", "Processed again", ""),
        ("acked", "Acknowledged", ""),
        ("acks_refused", "Acknowledgements refused", ""),
        ("dead", "Dead letters", ""),
        ("members", "Brokers on the ring", ""),
    ];
    profile.searched_settings = &[
        ("brokers", &["2", "4"]),
        ("producers", &["1"]),
        ("consumers", &["1", "3"]),
        ("members", &["2"]),
        ("replicas", &["1", "3"]),
        ("visibility_ms", &["20", "100", "1000"]),
        ("max_receives", &["0", "1", "2"]),
        ("process_ms", &["0", "200"]),
        ("disk_ms", &["1", "40", "200"]),
        ("heartbeat_ms", &["30"]),
        ("suspect_ms", &["150"]),
        ("min_replicas", &["1", "2"]),
    ];
    profile
};

pub(crate) fn message_name(message: &Message) -> &'static str {
    match message {
        Message::Ask { ask, .. } | Message::Route { ask, .. } => match ask {
            ClientRequest::Produce { .. } => "Produce",
            ClientRequest::Consume { .. } => "Consume",
            ClientRequest::Ack { .. } => "Ack",
            ClientRequest::Call { call, .. } => match call.verb {
                ControlKind::Nack => "Nack",
                ControlKind::Extend => "Extend",
                ControlKind::DeadLetters => "DeadLetters",
                ControlKind::Redrive => "Redrive",
            },
        },
        Message::Answer { answer, .. } => match answer {
            BrokerReply::Produced => "Confirm",
            BrokerReply::Delivered { .. } => DELIVERY_MESSAGE,
            BrokerReply::Empty => "Empty",
            BrokerReply::Acked(_) | BrokerReply::Called(..) => "Reply",
        },
        Message::Heartbeat { .. } => "Heartbeat",
        Message::Copy { .. } => "Copy",
        Message::Offer { .. } => "Offer",
        Message::Stored { .. } => "Stored",
        Message::Commit { .. } => "Commit",
        Message::Mark { .. } => "Mark",
        Message::Marked { .. } => "Marked",
        Message::Rejected { .. } => "Rejected",
        Message::Fetch { .. } => "Fetch",
    }
}

pub(crate) fn message_payloads(message: &Message) -> Vec<String> {
    match message {
        Message::Ask { ask, .. } | Message::Route { ask, .. } => match ask {
            ClientRequest::Produce { queue, body, .. } => {
                vec![body.display_text(), queue.to_string()]
            }
            _ => vec![ask.queue().to_string()],
        },
        Message::Answer {
            answer: BrokerReply::Delivered { item, .. },
            ..
        } => bodies_and_queue(std::slice::from_ref(item), &item.queue),
        Message::Copy { queue, items, .. } => bodies_and_queue(items, queue),
        _ => Vec::from_iter(message.queue().map(ToString::to_string)),
    }
}

fn bodies_and_queue(items: &[StoredMessage], queue: &str) -> Vec<String> {
    let bodies = items
        .iter()
        .filter_map(|item| Some(item.body.as_ref()?.display_text()));
    bodies.chain([queue.into()]).collect()
}
