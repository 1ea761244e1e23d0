//! The lab's specification: settings, operations, rules and switches.

use crate::scenarios;
use lightcone_lab_common::peers;
use lightcone_protocol::{
    Answers, MeasureSpec, OperationHints, OrderedRecords, RowSend, ScriptExample, ScriptProfile,
};
use lightcone_spec::{
    ExerciseKind, ExerciseSettings, LabExercise, LabSpec, Operation, Param, ParamType, Rule, Switch,
};

const PAYLOAD: Param = Param::new("payload", ParamType::Json, "\"hello\"", peers::PAYLOAD_HELP);

static SEND: [Param; 2] = [
    Param::required("to", ParamType::Node(&[]), peers::RECEIVER_HELP),
    PAYLOAD,
];

const GROUP: [Param; 2] = peers::setup_params(
    "Initial vectors, such as {\"P1\": [2, 0, 0], \"P2\": [2, 0, 0], \"P3\": [2, 0, 0]}, for an \
     exercise that starts mid-run. A process that starts behind the others never receives the \
     multicasts it is missing.",
);

static SETUP: [Param; 3] = [
    GROUP[0],
    GROUP[1],
    Param::new(
        "links",
        ParamType::Choice(&["fifo", "unordered"]),
        "\"fifo\"",
        "Whether the reliable links keep each sender's messages in order, or let one overtake \
         another.",
    )
    .textbook("\"unordered\""),
];

static OPERATIONS: [Operation; 3] = [
    Operation {
        name: "multicast",
        at: &[],
        args: &[PAYLOAD],
        says: "Sends a message to all processes. The sender delivers it too.",
    },
    Operation {
        name: "send",
        at: &[],
        args: &SEND,
        says: "Sends a direct message, which V does not count. The receiver holds it back until \
               it has delivered every multicast that the sender had delivered.",
    },
    peers::local_operation("Performs a local event, which V does not count."),
];

const SOURCE: &str = "Birman, Schiper and Stephenson 1991, §5.1";

static RULES: [Rule; 3] = [
    Rule::safety(
        "causal-order",
        "A process delivers a message only after every multicast that the sender had previously \
         sent or delivered.",
        SOURCE,
    ),
    Rule::safety(
        "no-duplication",
        "No process delivers a multicast twice, or delivers one that was never sent.",
        SOURCE,
    ),
    Rule::liveness(
        "stuck",
        "Once all faults are over and the system is idle, every process has delivered every \
         multicast and all buffers are empty.",
        SOURCE,
    ),
];

static SWITCHES: [Switch; 6] = [
    Switch::safety(
        "no-buffer",
        "causal-order",
        "A receiver delivers each message on arrival without checking its timestamp.",
        "broken-no-buffer",
    ),
    Switch::liveness(
        "tick-on-receive",
        "stuck",
        "A process increments its own component on each receive, as an ordinary vector clock \
         does. The others then wait for multicasts that were never sent.",
        "broken-tick-on-receive",
    ),
    Switch::liveness(
        "tick-on-local",
        "stuck",
        "A process also counts local events, as an ordinary vector clock does. The others then \
         wait for multicasts that were never sent.",
        "broken-tick-on-local",
    ),
    Switch::liveness(
        "raw-links",
        "stuck",
        "Messages travel over raw links. A lost message is never resent, so everything that \
         depends on it waits forever.",
        "broken-raw-links",
    ),
    Switch::liveness(
        "single-pass",
        "stuck",
        "A receiver scans its buffer only once per arrival, instead of repeating until nothing \
         more can be delivered.",
        "broken-single-pass",
    ),
    Switch::safety(
        "deliver-before-disk",
        "no-duplication",
        "A process records each delivery on disk too late, so after a crash it delivers the last \
         message again.",
        "broken-deliver-before-disk",
    ),
];

pub(super) static SPEC: LabSpec = LabSpec {
    id: "causal-multicast",
    title: "Causal multicast",
    says: "Processes use vector timestamps to hold back each multicast until its causes have been \
           delivered, so a reply never comes before its question.",
    setup: &SETUP,
    operations: &OPERATIONS,
    rules: &RULES,
    switches: &SWITCHES,
    scenarios: scenarios::SCENARIOS,
    clocks: lightcone_spec::ClockLabels::Own,
    own_clock: Some("V"),
    exercises: ExerciseSettings {
        own: &[LabExercise {
            kind: ExerciseKind::HoldBack,
            rules: "Each process multicasts to all the others. A receiver holds a multicast back \
                    until it has delivered every multicast that the sender had previously sent or \
                    delivered. Delivery follows immediately.",
            needs: &[],
            setup: &[],
            turns: &[],
        }],
        size: &[("processes", [3, 4, 5])],
        operations: &["multicast"],
        ..ExerciseSettings::DEFAULT
    },
    former: lightcone_lab_common::migrations::FORMER_NAMES,
    screen: scenarios::SCREEN,
    ..LabSpec::EMPTY
};

pub(crate) const PROFILE: ScriptProfile = {
    let mut profile = ScriptProfile::DEFAULT;
    profile.view_ids = &[
        ("held-back", "Held back"),
        ("deliveries", "Deliveries"),
        ("vectors", "Vectors"),
    ];
    profile.phrases = lightcone_lab_common::peers::PHRASES;
    profile.process_nouns = &[("process|node", "P")];
    profile.rows = Some(RowSend::ToAll);
    profile.message_names = &["Multicast", "Message"];
    profile.examples = &[
        ScriptExample {
            text: include_str!("../scripts/question.lightcone"),
            twin: Some("intro"),
        },
        ScriptExample {
            text: include_str!("../scripts/overtaking.lightcone"),
            twin: None,
        },
        ScriptExample {
            text: include_str!("../scripts/concurrent.lightcone"),
            twin: Some("either-order"),
        },
    ];
    profile.operations = const {
        &[
            OperationHints::new("multicast").in_menus("multicast $payload"),
            OperationHints::new("send").in_menus("send $payload $to"),
            OperationHints::new("local").in_menus("local event"),
        ]
    };
    profile.experiments = &[
        include_str!("../experiments/jitter.lightcone"),
        include_str!("../experiments/messages.lightcone"),
    ];
    profile.answers = Answers::Deliveries;
    profile.main_measures = &["hold-back-time", "messages_held", "latency", "messages"];
    profile.measures = const {
        &[
            MeasureSpec::new("hold-back-time", "Mean hold-back time", "ms"),
            MeasureSpec::new("messages_held", "Messages held back", ""),
            MeasureSpec::new("held_now", "Messages held back now", ""),
        ]
    };
    profile.ordered_records = OrderedRecords::NONE;
    profile
};
