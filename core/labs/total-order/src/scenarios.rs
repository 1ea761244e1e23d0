//! The built-in scenarios, and the topics under which the menu lists the lessons. Each scenario is
//! declared in `scenarios/ID.json`.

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
    "bank",
    "timestamps",
    "slowest",
    "one-down",
    "numbering",
    "gap",
    "no-acks",
    "no-tiebreak",
    "on-arrival",
    "raw-links",
    "skip-gaps",
    "lost-counter",
];

pub(crate) const SCREEN: ScreenHints = ScreenHints {
    tagline: "Everyone delivers in the same order.",
    panes: ["deliveries", "hold-back-queues"],
    table: "deliveries",
    request_heading: "Send a request",
    topics: &[
        Topic {
            title: "Basics",
            scenarios: &["intro", "bank", "timestamps"],
        },
        Topic {
            title: "Delays and failures",
            scenarios: &["slowest", "one-down"],
        },
        Topic {
            title: "With a sequencer",
            scenarios: &["numbering", "gap"],
        },
        Topic {
            title: "Broken on purpose",
            scenarios: &[
                "no-acks",
                "no-tiebreak",
                "on-arrival",
                "raw-links",
                "skip-gaps",
                "lost-counter",
            ],
        },
    ],
    ..ScreenHints::NONE
};
