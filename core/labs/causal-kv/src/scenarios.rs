//! The built-in scenarios, and the topics under which the menu lists the lessons. Each scenario is
//! declared in `scenarios/ID.json`.

use lightcone_spec::{BuiltinScenario, ScreenHints, Topic, builtin_scenarios};

pub(crate) static SCENARIOS: &[BuiltinScenario] = builtin_scenarios![
    "session",
    "by-hand",
    "waits",
    "concurrent",
    "crash",
    "lost",
    "unanswered",
    "busy",
    "deleted",
    "together",
    "broken-one-by-one",
    "broken-no-buffer",
    "broken-no-context",
    "broken-tiebreak",
    "broken-no-anti-entropy",
    "intro",
    "clock-ahead",
    "own-write",
    "conflict",
    "repair",
    "no-buffer",
    "no-context",
    "higher-origin",
    "two-reads",
    "no-repair",
];

pub(crate) const SCREEN: ScreenHints = ScreenHints {
    tagline: "A write waits for the writes it depends on.",
    panes: ["system", "stores"],
    table: "stores",
    request_heading: "Send a request",
    topics: &[
        Topic {
            title: "Basics",
            scenarios: &["intro", "clock-ahead", "own-write", "conflict"],
        },
        Topic {
            title: "Failures",
            scenarios: &["repair"],
        },
        Topic {
            title: "Broken on purpose",
            scenarios: &[
                "no-buffer",
                "no-context",
                "higher-origin",
                "two-reads",
                "no-repair",
            ],
        },
    ],
    ..ScreenHints::NONE
};
