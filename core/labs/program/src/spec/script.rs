//! A program's part in the script language.

use crate::protocol::setup::ProgramLab;
use lightcone_base::json::JsonValue;
use lightcone_protocol::{Answers, MeasureSpec, OrderedRecords, ScriptProfile};
use lightcone_spec::{Delay, LinkChange, LinkSettings};

/// Other ways to write a request in a script, as (pattern, request). The first match wins.
///
/// In a pattern, `a|b` is either word and `a?` is optional. `$a` captures a word, `#a` a number,
/// `@a` a process, and `$a=$b` both sides of an assignment. For example, `transfer 5 to P2` becomes
/// `pay P2 5`.
///
/// [`ScriptProfile::phrases`] defines the notation.
const PHRASES: &[(&str, &str)] = &[
    (
        "start|call|begin|hold|initiate? a|an|the? election",
        "elect",
    ),
    (
        "start|take|begin|initiate|record a|the? snapshot",
        "snapshot",
    ),
    ("enter|request|want the? critical section", "enter"),
    (
        "enter|request|want|acquire the? cs|lock|entry|access?",
        "enter",
    ),
    ("acquire|request|want|take|lock the? lock?", "acquire"),
    ("release|unlock the? lock?", "release"),
    ("propose the? value? $value", "propose $value"),
    (
        "start|begin|initiate a|the? commit|transaction|2pc|3pc",
        "commit",
    ),
    ("commit a|the? transaction", "commit"),
    ("vote no|abort", "abort"),
    ("broadcast|multicast a? message", "broadcast"),
    ("multicast", "broadcast"),
    ("pay|send|transfer #amount to @p", "pay @p #amount"),
    ("pay|send|transfer @p #amount", "pay @p #amount"),
    ("tell|send a? message? to? @p", "tell @p"),
    ("throw|pass the? ball? to @p", "throw @p"),
    ("do|has? a|an? local|internal event|step?", "work"),
    ("put|write|set $key=$value", "put $key $value"),
    ("put|write|set #value to|into $key", "put $key #value"),
    ("write|set $key $value", "put $key $value"),
    ("get|read key? $key", "get $key"),
    ("write the? value $value", "write $value"),
    ("look|lookup|find up? key? #key", "lookup #key"),
    ("join the? ring", "join"),
    ("increment the? counter", "increment"),
    ("order $order", "command $order"),
];

pub(crate) fn profile(lab: &ProgramLab) -> ScriptProfile {
    let mut profile = ScriptProfile::DEFAULT;
    profile.measures = const {
        &[MeasureSpec::new(
            "convergence-time",
            "Time until the last result or change of state",
            "ms",
        )]
    };
    profile.phrases = PHRASES;
    profile.process_nouns = &[
        ("process|node", "P"),
        ("participant", "site"),
        ("c", "client"),
    ];
    let description = lab.description;
    if description.counts_all_requests {
        profile.answers = Answers::Replies;
    }
    let fixed = LinkSettings {
        delay: Delay::Constant(profile.delay_us),
        ..LinkSettings::default()
    };
    let network = declared_network(lab).map_or(fixed, |declared| declared.apply(fixed));
    profile.delay_us = network.delay.mean_us();
    // `FAULTS` states what the algorithm needs. Without it, the network is the only hint.
    profile.needs_fifo = if description.faults.is_some() {
        !description.tolerates("reordering")
    } else {
        network.fifo
    };
    profile.message_names = lab.spec.sorts;
    let has_history = description.history.is_some();
    profile.ordered_records = OrderedRecords {
        requests: has_history || description.observes("requests"),
        replies: has_history || description.observes("replies"),
        deliveries: description.observes("deliveries"),
    };
    profile
}

/// The network of the first scenario, which includes `NETWORK`.
fn declared_network(lab: &ProgramLab) -> Option<LinkChange> {
    let (_, json) = lab
        .description
        .scenarios
        .first()?
        .file
        .iter()
        .find(|(key, _)| key == "network")?;
    let mut object = JsonValue::parse(json).ok()?.object().ok()?;
    LinkChange::take(&mut object, false).ok()
}
