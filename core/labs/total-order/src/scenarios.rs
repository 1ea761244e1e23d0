//! The built-in scenarios, in the order in which they are shown. Each is declared in
//! `scenarios/ID.json`.

use lightcone_spec::{BuiltinScenario, ScreenHints, Topic, builtin_scenarios};

pub(crate) static SCENARIOS: &[BuiltinScenario] = builtin_scenarios![
    "concurrent",
    "account",
    "clock-ahead",
    "overtaking",
    "same-stamp",
    "crash",
    "crash-in-step",
    "slow",
    "many",
    "partition",
    "lossy",
    "broken-raw-links",
    "broken-sender-order",
    "broken-raw-links-loss",
    "broken-raw-links-twice",
    "broken-no-acks",
    "broken-no-tiebreak",
    "broken-deliver-on-receive",
    "sequencer",
    "sequencer-gap",
    "sequencer-crash",
    "broken-skip-gaps",
    "broken-counter",
    "intro",
];

pub(crate) const SCREEN: ScreenHints = ScreenHints {
    tagline: "Everyone delivers in the same order.",
    panes: ["Deliveries", "Hold-back queues"],
    table: "Deliveries",
    request_heading: "Send a request",
    topics: &[
        Topic {
            title: "Basics",
            scenarios: &[
                "intro",
                "concurrent",
                "account",
                "same-stamp",
                "clock-ahead",
                "overtaking",
                "many",
            ],
        },
        Topic {
            title: "Delays and failures",
            scenarios: &["slow", "lossy", "crash", "crash-in-step", "partition"],
        },
        Topic {
            title: "With a sequencer",
            scenarios: &["sequencer", "sequencer-gap", "sequencer-crash"],
        },
        Topic {
            title: "Broken on purpose",
            scenarios: &[
                "broken-no-acks",
                "broken-no-tiebreak",
                "broken-deliver-on-receive",
                "broken-raw-links",
                "broken-sender-order",
                "broken-raw-links-loss",
                "broken-raw-links-twice",
                "broken-skip-gaps",
                "broken-counter",
            ],
        },
    ],
    ..ScreenHints::NONE
};
