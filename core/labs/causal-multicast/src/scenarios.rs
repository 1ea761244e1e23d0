//! The built-in scenarios, and the topics under which the menu lists the lessons. Each scenario is
//! declared in `scenarios/ID.json`.

use lightcone_spec::{BuiltinScenario, ScreenHints, Topic, builtin_scenarios};

pub(crate) static SCENARIOS: &[BuiltinScenario] = builtin_scenarios![
    "question",
    "chain",
    "concurrent",
    "crash",
    "lost",
    "partition",
    "five",
    "middle",
    "to-one",
    "broken-no-buffer",
    "broken-tick-on-receive",
    "broken-tick-on-local",
    "broken-raw-links",
    "broken-single-pass",
    "broken-deliver-before-disk",
    "intro",
    "either-order",
    "two-wait",
    "resent",
    "no-buffer",
    "counts-receives",
    "counts-local",
    "never-resent",
    "one-pass",
    "delivered-twice",
];

pub(crate) const SCREEN: ScreenHints = ScreenHints {
    tagline: "A reply never comes before its question.",
    panes: ["deliveries", "held-back"],
    table: "deliveries",
    request_heading: "Send a request",
    topics: &[
        Topic {
            title: "Basics",
            scenarios: &["intro", "either-order", "two-wait"],
        },
        Topic {
            title: "Failures",
            scenarios: &["resent"],
        },
        Topic {
            title: "Broken on purpose",
            scenarios: &[
                "no-buffer",
                "counts-receives",
                "counts-local",
                "never-resent",
                "one-pass",
                "delivered-twice",
            ],
        },
    ],
    ..ScreenHints::NONE
};
