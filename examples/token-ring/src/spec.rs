//! What the lab says about itself: everything that a scenario, a form or a list of labs can ask
//! for.

use crate::scenarios::SCENARIOS;
use lightcone_core::spec::{LabSpec, Operation, Param, Rule, Switch, TimerSpec};

pub(crate) static SETUP: [Param; 2] = [
    Param::int("processes", 2..=26, "4", "Number of processes on the ring."),
    Param::millis(
        "rest_ms",
        1_000..=100_000,
        "100",
        "How long a process without requests keeps the token.",
    ),
];

pub(crate) static ENTER: [Param; 1] = [Param::millis(
    "for_ms",
    1..=1_000_000,
    "20",
    "How long to stay in the critical section.",
)];

static OPERATIONS: [Operation; 1] = [Operation {
    name: "enter",
    at: &[],
    args: &ENTER,
    says: "Asks for a turn in the critical section.",
}];

pub(crate) static RULES: [Rule; 2] = [
    Rule::safety(
        "mutual-exclusion",
        "At most one process is in its critical section at any time.",
        "Dijkstra 1965; Le Lann 1977",
    ),
    Rule::liveness(
        "stuck",
        "Once all faults are over, every request is granted.",
        "Le Lann 1977",
    ),
];

static SWITCHES: [Switch; 2] = [
    Switch::safety(
        "two-tokens",
        "mutual-exclusion",
        "There is a second token, half-way round the ring.",
        "two-tokens",
    ),
    Switch::liveness(
        "token-in-memory",
        "stuck",
        "The token is not written to disk, so a crash loses it.",
        "token-in-memory",
    ),
];

static TIMERS: [TimerSpec; 3] = [
    TimerSpec::new(
        "leave",
        "The process leaves the critical section and passes the token on.",
        "Le Lann 1977",
    ),
    TimerSpec::new(
        "rest",
        "No request has arrived, so the process passes the token on.",
        "the rest_ms setting",
    ),
    TimerSpec::new(
        "alarm",
        "The process has waited too long: the token may be lost.",
        "Le Lann 1977",
    ),
];

pub(crate) static SPEC: LabSpec = LabSpec {
    id: "token-ring",
    title: "Token ring",
    says: "Processes on a ring pass a token around. Only its holder may enter the critical \
           section.",
    setup: &SETUP,
    operations: &OPERATIONS,
    rules: &RULES,
    switches: &SWITCHES,
    scenarios: SCENARIOS,
    timers: &TIMERS,
    ..LabSpec::EMPTY
};
