//! The lab's part in the script language.

use crate::protocol::Message;
use lightcone_protocol::{Answers, ScriptProfile};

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
    profile.size_settings = &["caches"];
    profile.stated_settings = &["lines", "size", "ways", "line"];
    profile.implied_flag = Some(("size", "decimal_addresses"));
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
        include_str!("../../scripts/four-states.lightcone"),
        include_str!("../../scripts/eviction.lightcone"),
        include_str!("../../scripts/two-upgrades.lightcone"),
    ];
    profile.example_twins = &[Some("intro"), Some("lru"), Some("upgrade-race")];
    profile.common_requests = &[("read", "read $key"), ("write", "write $value to $key")];
    profile.http_example_operations = &["read", "write", "status", "metrics"];
    profile.http_example_values = &[("key", "\"x\""), ("value", "1")];
    profile.key_fields = &["key", "keys", "line", "waits_for", "memory"];
    profile.subject = Some(("key", "Address"));
    profile.has_sequential_requests = true;
    profile.timer_names = &[("turn", "bus phase")];
    profile.experiments = &[
        include_str!("../../experiments/cache-size.lightcone"),
        include_str!("../../experiments/protocols.lightcone"),
    ];
    profile.setting_units = &[("size", "bytes"), ("line", "bytes")];
    profile.answers = Answers::Replies;
    profile.measures = &[
        ("hit_percent", "Hit ratio", "%"),
        ("bus_transactions", "Bus transactions", ""),
        ("bus_busy_percent", "Bus utilisation", "%"),
        ("bus_busy_us", "Bus busy time", "ms"),
        ("bus_rd", "BusRd transactions", ""),
        ("bus_rdx", "BusRdX transactions", ""),
        ("bus_upgr", "BusUpgr transactions", ""),
        ("bus_wr", "BusWr transactions", ""),
        ("bus_upd", "BusUpd transactions", ""),
        ("bus_rescue", "Rescue transactions", ""),
        ("bus_write_back", "WriteBack transactions", ""),
        ("flushes", "Flushes", ""),
        ("write_backs", "WriteBacks and flushes", ""),
        ("cache_to_cache", "Cache-to-cache transfers", ""),
        ("cache_lines", "Cache lines in use", ""),
        ("cache_places", "Cache lines in total", ""),
    ];
    profile.searched_settings = &[
        ("caches", &["2", "4"]),
        ("lines", &["1", "2"]),
        ("size", &["128", "256"]),
        ("bus_ms", &["0", "10"]),
        ("memory_ms", &["0", "50"]),
        ("transfer_ms", &["0", "20"]),
        ("retry_ms", &["30"]),
    ];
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
