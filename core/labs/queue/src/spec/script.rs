//! The lab's part in the script language.

use crate::protocol::{BrokerReply, ClientRequest, ControlKind, Message, StoredMessage};
use lightcone_protocol::{Answers, MeasureSpec, OperationHints, ScriptExample, ScriptProfile};

pub(crate) const DELIVERY_MESSAGE: &str = "Deliver";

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
    profile.phrases = PHRASES;
    profile.process_nouns = &[("c|worker", "w")];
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
        ScriptExample {
            text: include_str!("../../scripts/produce-and-consume.lightcone"),
            twin: Some("round-trip"),
        },
        ScriptExample {
            text: include_str!("../../scripts/redelivery.lightcone"),
            twin: Some("intro"),
        },
        ScriptExample {
            text: include_str!("../../scripts/join.lightcone"),
            twin: Some("ring-join"),
        },
    ];
    profile.operations = const {
        &[
            OperationHints::new("produce")
                .http_example()
                .in_menus("produce $message to $queue"),
            OperationHints::new("consume")
                .http_example()
                .in_menus("consume from $queue"),
            OperationHints::new("ack")
                .http_example()
                .in_menus("acknowledge its last message")
                .timely(),
            OperationHints::new("leave").in_menus("leave the ring"),
            OperationHints::new("nack").timely(),
            OperationHints::new("extend").timely(),
            OperationHints::new("status").http_example(),
        ]
    };
    profile.http_example_values = &[
        ("queue", "\"jobs\""),
        ("message", "\"hello\""),
        ("consumer_id", "\"worker\""),
    ];
    profile.key_fields = &["queue"];
    profile.subject = Some(("queue", "Queue"));
    profile.experiments = &[
        include_str!("../../experiments/balance.lightcone"),
        include_str!("../../experiments/lag.lightcone"),
    ];
    profile.answers = Answers::Replies;
    profile.main_measures = &[
        "delivery_us_mean",
        "peak-lag",
        "processed_a_second",
        "duplicates",
        "latency",
    ];
    profile.measures = const {
        &[
            MeasureSpec::new("delivery_us_mean", "Mean time to delivery", "ms"),
            MeasureSpec::new("processed_a_second", "Processing rate", "messages/s"),
            MeasureSpec::new("peak-lag", "Peak consumer lag", ""),
            MeasureSpec::new("peak-depth", "Peak queue depth", ""),
            MeasureSpec::new("lag", "Consumer lag now", ""),
            MeasureSpec::new("depth", "Queue depth", ""),
            MeasureSpec::new(
                "balance_percent",
                "Largest share of one fixed ring, relative to the mean",
                "%",
            ),
            MeasureSpec::new("duplicates", "Processed again", ""),
            MeasureSpec::new("acked", "Acknowledged", ""),
            MeasureSpec::new("acks_refused", "Acknowledgements refused", ""),
            MeasureSpec::new("dead", "Dead letters", ""),
            MeasureSpec::new("members", "Brokers on the ring", ""),
        ]
    };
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
