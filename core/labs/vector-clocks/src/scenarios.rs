//! The built-in scenarios, and the topics under which the menu lists the lessons. Each scenario is
//! declared in `scenarios/ID.json`.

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
    "unrelated",
    "overtaken",
    "detour",
    "restart",
    "no-merge",
    "no-tick",
];

pub(crate) const SCREEN: ScreenHints = ScreenHints {
    tagline: "Which event happened before which?",
    panes: ["relation", "clock-table"],
    table: "",
    request_heading: "Add an event",
    topics: &[
        Topic {
            title: "Basics",
            scenarios: &["intro", "unrelated", "overtaken"],
        },
        Topic {
            title: "Failures",
            scenarios: &["detour", "restart"],
        },
        Topic {
            title: "Broken on purpose",
            scenarios: &["no-merge", "no-tick"],
        },
    ],
    ..ScreenHints::NONE
};
