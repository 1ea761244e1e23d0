//! The lab's specification: settings, operations, rules and switches.

use crate::scenarios;
use lightcone_lab_common::peers;
use lightcone_protocol::{
    Answers, MeasureSpec, OperationHints, OrderedRecords, ScriptExample, ScriptProfile,
};
use lightcone_spec::{
    DiagramStyle, ExerciseKind, ExerciseSettings, LabExercise, LabSpec, Operation, Param,
    ParamType, Rule, Switch,
};

pub(super) static MULTICAST: [Param; 1] = [Param::new(
    "payload",
    ParamType::Json,
    "\"hello\"",
    "Any JSON value. {\"add\":100} deposits 100 cents; {\"mul_percent\":1} adds 1% interest.",
)];

static SEND: [Param; 2] = [
    Param::required("to", ParamType::Node(&[]), peers::RECEIVER_HELP),
    Param::new("payload", ParamType::Json, "\"hello\"", peers::PAYLOAD_HELP),
];

const GROUP: [Param; 2] = peers::setup_params(
    "Initial Lamport clocks, such as {\"P1\": 4}, for an exercise that starts mid-run.",
);

static SETUP: [Param; 4] = [
    GROUP[0],
    GROUP[1],
    Param::new(
        "algorithm",
        ParamType::Choice(&["lamport", "sequencer"]),
        "\"lamport\"",
        "Order messages by timestamps and acknowledgements, or use P1 as a sequencer to number \
         them.",
    ),
    Param::new(
        "text_amounts",
        ParamType::Bool,
        "false",
        "Messages such as \"deposit 100\", \"withdraw 2.50\" and \"add 1%\" change the account.",
    )
    .textbook("true"),
];

static OPERATIONS: [Operation; 3] = [
    Operation {
        name: "multicast",
        at: &[],
        args: &MULTICAST,
        says: "Sends a message to all processes, including the sender. They all deliver it in the \
               same order.",
    },
    Operation {
        name: "send",
        at: &[],
        args: &SEND,
        says: "Sends a plain message to one process. It advances the clocks but is not part of \
               the total order.",
    },
    peers::local_operation("Performs a local event, which increments the clock."),
];

pub(super) static RULES: [Rule; 5] = [
    Rule::safety(
        "total-order",
        "All processes deliver the same messages in the same order.",
        "Lamport 1978, \"Ordering the Events Totally\"; Tanenbaum & van Steen, \"Totally ordered \
         multicasting\"",
    ),
    Rule::safety(
        "sender-order",
        "Each sender's messages are delivered in the order they were sent, with no gaps.",
        "Lamport 1978, clock condition C1; Hadzilacos & Toueg 1993, FIFO order",
    ),
    Rule::safety(
        "same-balance",
        "After the same number of deliveries, all replicas of the account have the same balance.",
        "Schneider 1990, state machines; Tanenbaum & van Steen, the replicated account example",
    ),
    Rule::safety(
        "no-duplication",
        "No process delivers a message twice.",
        "Hadzilacos & Toueg 1993, integrity",
    ),
    Rule::liveness(
        "stuck",
        "Once all faults are over and the system is idle, every process has delivered every \
         message.",
        "Hadzilacos & Toueg 1993, validity and agreement",
    ),
];

static SWITCHES: [Switch; 6] = [
    Switch::safety(
        "raw-links",
        "total-order",
        "Messages travel over raw links. An acknowledgement can overtake an earlier message, so a \
         process delivers too soon. Lost messages also leave processes stuck, and duplicates are \
         delivered twice.",
        "broken-raw-links",
    ),
    Switch::safety(
        "no-acks",
        "total-order",
        "In Lamport's algorithm, processes send no acknowledgements and deliver immediately.",
        "broken-no-acks",
    ),
    Switch::safety(
        "no-tiebreak",
        "total-order",
        "In Lamport's algorithm, equal timestamps are ordered by arrival instead of by process \
         number.",
        "broken-no-tiebreak",
    ),
    Switch::safety(
        "deliver-on-receive",
        "total-order",
        "A process delivers each message on arrival, and its own messages as soon as it sends \
         them.",
        "broken-deliver-on-receive",
    ),
    Switch::safety(
        "skip-gaps",
        "total-order",
        "Uses a sequencer, but processes deliver a numbered message even if a lower number is \
         missing.",
        "broken-skip-gaps",
    ),
    Switch::liveness(
        "counter-in-memory",
        "stuck",
        "Uses a sequencer that loses its counter in a crash and then reuses numbers.",
        "broken-counter",
    ),
];

pub(super) static SPEC: LabSpec = LabSpec {
    id: "total-order",
    title: "Totally ordered multicast",
    says: "All processes deliver multicasts in the same order without a leader, using Lamport \
           clocks, a hold-back queue and acknowledgements. A sequencer is available for \
           comparison.",
    setup: &SETUP,
    operations: &OPERATIONS,
    rules: &RULES,
    switches: &SWITCHES,
    scenarios: scenarios::SCENARIOS,
    clocks: lightcone_spec::ClockLabels::Own,
    own_clock: Some("clock"),
    exercises: ExerciseSettings {
        own: &[LabExercise {
            kind: ExerciseKind::HoldBack,
            rules: "Lamport clocks start at 0 and count every event. Each process queues every \
                    multicast, including its own, by timestamp and then by sender number. It \
                    acknowledges each multicast it receives to all other processes (dashed \
                    arrows). It delivers the first message in its queue once it has received an \
                    equal or later timestamp from every other process.",
            needs: &[("algorithm", "\"lamport\"")],
            setup: &[("processes", ["3", "3", "3"])],
            turns: &[],
        }],
        size: &[("processes", [3, 4, 5])],
        operations: &["multicast"],
        ..ExerciseSettings::DEFAULT
    },
    sorts: &[
        "multicast",
        "acknowledgement",
        "plain message",
        "order message",
    ],
    diagram: DiagramStyle {
        compress_time: true,
        ..DiagramStyle::PLAIN
    },
    former: lightcone_lab_common::migrations::FORMER_NAMES,
    screen: scenarios::SCREEN,
    ..LabSpec::EMPTY
};

pub(crate) const PROFILE: ScriptProfile = {
    let mut profile = ScriptProfile::DEFAULT;
    profile.view_ids = &[
        ("hold-back-queues", "Hold-back queues"),
        ("deliveries", "Deliveries"),
        ("accounts", "Accounts"),
        ("message-counts", "Message counts"),
    ];
    profile.phrases = lightcone_lab_common::peers::PHRASES;
    profile.process_nouns = &[("process|node", "P")];
    profile.near_miss = Some(|setup, text| {
        let meant = crate::protocol::account::without_other_words(text)?;
        reads_amounts(setup).then_some(("leaves the balance alone", meant))
    });
    profile.ambiguity = Some(|setup, text| {
        let number = crate::protocol::account::interest_without_unit(text)?;
        reads_amounts(setup).then(|| {
            format!(
                "the interest may be {number}% or an amount; write \"interest {number}%\" or \"deposit \
                 {number}\""
            )
        })
    });
    profile.message_names = &["Multicast", "Ack", "Order", "Message"];
    profile.examples = &[
        ScriptExample {
            text: include_str!("../scripts/concurrent.lightcone"),
            twin: Some("intro"),
        },
        ScriptExample {
            text: include_str!("../scripts/arrival-order.lightcone"),
            twin: None,
        },
        ScriptExample {
            text: include_str!("../scripts/crash.lightcone"),
            twin: Some("one-down"),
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
        include_str!("../experiments/messages.lightcone"),
        include_str!("../experiments/latency.lightcone"),
    ];
    profile.answers = Answers::Deliveries;
    profile.main_measures = &["latency", "messages", "hold-back-time", "throughput"];
    profile.measures = const {
        &[
            MeasureSpec::new("hold-back-time", "Mean hold-back time", "ms"),
            MeasureSpec::new("held", "Messages held back now", ""),
            MeasureSpec::new("messages_with_sequencer", "Messages with a sequencer", ""),
            MeasureSpec::new(
                "messages_with_lamport",
                "Messages with Lamport's algorithm",
                "",
            ),
        ]
    };
    profile.ordered_records = OrderedRecords::NONE;
    profile
};

fn reads_amounts(setup: &lightcone_spec::Setup) -> bool {
    setup.fields.explicit_value("text_amounts") == Some(&lightcone_spec::Value::Bool(true))
}
