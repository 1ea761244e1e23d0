//! The lab's part in the script language.

use crate::protocol::Message;
use lightcone_protocol::{Answers, MeasureSpec, OperationHints, ScriptExample, ScriptProfile};

const PHRASES: &[(&str, &str)] = &[
    ("r", "read x"),
    ("w", "write x"),
    (
        "r|rd|read|load|get|prrd from? address|variable|block|line? $key",
        "read $key",
    ),
    (
        "w|wr|write|store|set|put|prwr to? $key=$value",
        "write $key $value",
    ),
    (
        "w|wr|write|store|set|put|prwr value? #value to|into|in address|variable|block|line? $key",
        "write $key #value",
    ),
    (
        "w|wr|write|store|set|put|prwr to? $key to|with|<-|←? value? #value",
        "write $key #value",
    ),
    (
        "w|wr|write|store|set|put|prwr to? address|variable|block|line? $key",
        "write $key",
    ),
    (
        "write|store value? #value to the same address|variable|block|line",
        "write it #value",
    ),
    ("read|load the same address|variable|block|line", "read it"),
    ("$key=$value", "write $key $value"),
];

pub(crate) const PROFILE: ScriptProfile = {
    let mut profile = ScriptProfile::DEFAULT;
    profile.view_ids = &[
        ("caches", "Caches"),
        ("transitions", "Transitions"),
        ("states", "States"),
        ("counters", "Counters"),
        ("accesses", "Accesses"),
    ];
    profile.phrases = PHRASES;
    profile.process_nouns = &[("p|cpu|core|processor|process", "C")];
    profile.delay_us = 2_000;
    profile.message_names = &[
        "BusRd",
        "BusRdX",
        "BusUpgr",
        "BusUpd",
        "BusWr",
        "WriteBack",
        "Snoop",
        "SnoopReply",
        "Grant",
        "Done",
    ];
    profile.examples = &[
        ScriptExample {
            text: include_str!("../../scripts/four-states.lightcone"),
            twin: Some("intro"),
        },
        ScriptExample {
            text: include_str!("../../scripts/eviction.lightcone"),
            twin: Some("lru"),
        },
        ScriptExample {
            text: include_str!("../../scripts/two-upgrades.lightcone"),
            twin: Some("upgrade-race"),
        },
    ];
    profile.operations = const {
        &[
            OperationHints::new("read")
                .http_example()
                .in_menus("read $key"),
            OperationHints::new("write")
                .http_example()
                .in_menus("write $value to $key"),
            OperationHints::new("status").http_example(),
            OperationHints::new("metrics").http_example(),
        ]
    };
    profile.http_example_values = &[("key", "\"x\""), ("value", "1")];
    profile.key_fields = &["key", "keys", "line", "waits_for", "memory"];
    profile.subject = Some(("key", "Address"));
    profile.has_sequential_requests = true;
    profile.experiments = &[
        include_str!("../../experiments/cache-size.lightcone"),
        include_str!("../../experiments/protocols.lightcone"),
    ];
    profile.answers = Answers::Replies;
    profile.main_measures = &[
        "hit_percent",
        "bus_transactions",
        "write_backs",
        "bus_busy_percent",
        "latency",
    ];
    profile.measures = const {
        &[
            MeasureSpec::new("hit_percent", "Hit ratio", "%"),
            MeasureSpec::new("bus_transactions", "Bus transactions", ""),
            MeasureSpec::new("bus_busy_percent", "Bus utilisation", "%"),
            MeasureSpec::new("bus_busy_us", "Bus busy time", "ms"),
            MeasureSpec::new("bus_rd", "BusRd transactions", ""),
            MeasureSpec::new("bus_rdx", "BusRdX transactions", ""),
            MeasureSpec::new("bus_upgr", "BusUpgr transactions", ""),
            MeasureSpec::new("bus_wr", "BusWr transactions", ""),
            MeasureSpec::new("bus_upd", "BusUpd transactions", ""),
            MeasureSpec::new("bus_rescue", "Rescue transactions", ""),
            MeasureSpec::new("bus_write_back", "WriteBack transactions", ""),
            MeasureSpec::new("flushes", "Flushes", ""),
            MeasureSpec::new("write_backs", "WriteBacks and flushes", ""),
            MeasureSpec::new("cache_to_cache", "Cache-to-cache transfers", ""),
            MeasureSpec::new("cache_lines", "Cache lines in use", ""),
            MeasureSpec::new("cache_places", "Cache lines in total", ""),
        ]
    };
    profile
};

pub(crate) fn message_name(message: &Message) -> &'static str {
    match message {
        Message::Request { transaction, .. } => transaction.name(),
        Message::Snoop { .. } | Message::Update { .. } => "Snoop",
        Message::Answer { .. } => "SnoopReply",
        Message::Grant { .. } => "Grant",
        Message::Done { .. } => "Done",
    }
}
