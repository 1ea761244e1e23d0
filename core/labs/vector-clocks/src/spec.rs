//! The lab's specification: settings, operations, rules and switches.

pub(crate) mod from_log;

use crate::scenarios;
use lightcone_lab_common::peers;
use lightcone_protocol::{
    Answers, MeasureSpec, OperationHints, OrderedRecords, RowSend, ScriptExample, ScriptProfile,
};
use lightcone_spec::{
    ExerciseSettings, LabSpec, Meaning, Operation, Param, ParamType, Rule, Switch,
};

const MESSAGE: Param = Param::new("message", ParamType::Json, "\"hello\"", peers::PAYLOAD_HELP);

static SEND: [Param; 2] = [
    Param::required("to", ParamType::Node(&[]), peers::RECEIVER_HELP),
    MESSAGE,
];
static MULTICAST: [Param; 2] = [
    MESSAGE,
    Param::new(
        "to",
        ParamType::Json,
        "[]",
        "The names of the receivers; [] means all other processes.",
    )
    .meaning(Meaning::ProcessList),
];
static SETUP: [Param; 2] = peers::setup_params(
    "Initial clocks, such as {\"P1\": [2, 0, 0]} or {\"P1\": 2}, for an exercise that starts \
     mid-run.",
);

static OPERATIONS: [Operation; 3] = [
    Operation {
        name: "send",
        at: &[],
        args: &SEND,
        says: "Sends a timestamped message to one process.",
    },
    Operation {
        name: "multicast",
        at: &[],
        args: &MULTICAST,
        says: "Sends a message to some or all of the other processes, as a single event.",
    },
    peers::local_operation("Performs a local event."),
];

static RULES: [Rule; 1] = [Rule::safety(
    "clock-matches-causality",
    "At every send, receive and local event, the process's clock equals the correct clock value, \
     computed by the simulator.",
    "Mattern 1989, Theorem 10; Fidge 1988",
)];

static SWITCHES: [Switch; 2] = [
    Switch::safety(
        "no-merge",
        "clock-matches-causality",
        "A receiver increments its own component but does not merge in the message's timestamp.",
        "broken-no-merge",
    ),
    Switch::safety(
        "no-tick-on-receive",
        "clock-matches-causality",
        "A receiver merges in the message's timestamp but does not increment its own component.",
        "broken-no-tick",
    ),
];

pub(super) static SPEC: LabSpec = LabSpec {
    id: "vector-clocks",
    title: "Vector clocks",
    says: "Processes exchange messages and use vector clocks to track which events happened \
           before which.",
    setup: &SETUP,
    operations: &OPERATIONS,
    rules: &RULES,
    switches: &SWITCHES,
    scenarios: scenarios::SCENARIOS,
    clocks: lightcone_spec::ClockLabels::Vector,
    exercises: ExerciseSettings {
        size: &[("processes", [3, 4, 5])],
        ..ExerciseSettings::DEFAULT
    },
    former: lightcone_lab_common::migrations::FORMER_NAMES,
    screen: scenarios::SCREEN,
    ..LabSpec::EMPTY
};

pub(crate) const PROFILE: ScriptProfile = {
    let mut profile = ScriptProfile::DEFAULT;
    profile.view_ids = &[("clocks", "Clocks")];
    profile.phrases = lightcone_lab_common::peers::PHRASES;
    profile.process_nouns = &[("process|node", "P")];
    profile.rows = Some(RowSend::ToReceivers);
    profile.message_names = &["Message"];
    profile.examples = &[
        ScriptExample {
            text: include_str!("../scripts/rows.lightcone"),
            twin: None,
        },
        ScriptExample {
            text: include_str!("../scripts/relay.lightcone"),
            twin: None,
        },
        ScriptExample {
            text: include_str!("../scripts/overtaking.lightcone"),
            twin: Some("overtaken"),
        },
    ];
    profile.operations = const {
        &[
            OperationHints::new("send").in_menus("send $message $to"),
            OperationHints::new("multicast").in_menus("multicast $message"),
            OperationHints::new("local").in_menus("local event"),
        ]
    };
    profile.experiments = &[
        include_str!("../experiments/concurrency.lightcone"),
        include_str!("../experiments/loss.lightcone"),
    ];
    profile.answers = Answers::Never;
    profile.main_measures = &["concurrent-pairs", "messages", "events_counted", "receive"];
    profile.measures = const {
        &[
            MeasureSpec::new("concurrent-pairs", "Concurrent pairs of events", "%"),
            MeasureSpec::new("events_counted", "Events counted by the clocks", ""),
        ]
    };
    profile.ordered_records = OrderedRecords::NONE;
    profile
};
