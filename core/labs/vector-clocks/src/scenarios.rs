//! The built-in scenarios, in the order in which they are shown. Each is declared in
//! `scenarios/ID.json`.

use lightcone_spec::{BuiltinScenario, ScreenHints, Topic, builtin_scenarios};

pub(crate) static SCENARIOS: &[BuiltinScenario] = builtin_scenarios![
    "textbook",
    "concurrent",
    "lost",
    "overtaking",
    "crash",
    "partition",
    "alphabet",
    "middle",
    "broken-no-merge",
    "broken-no-tick",
    "intro",
];

pub(crate) const SCREEN: ScreenHints = ScreenHints {
    tagline: "Which event happened before which?",
    panes: ["Relation", "Clock table"],
    table: "",
    request_heading: "Add an event",
    topics: &[
        Topic {
            title: "Basics",
            scenarios: &[
                "intro",
                "textbook",
                "concurrent",
                "overtaking",
                "alphabet",
                "middle",
            ],
        },
        Topic {
            title: "Failures",
            scenarios: &["lost", "crash", "partition"],
        },
        Topic {
            title: "Broken on purpose",
            scenarios: &["broken-no-merge", "broken-no-tick"],
        },
    ],
    ..ScreenHints::NONE
};
