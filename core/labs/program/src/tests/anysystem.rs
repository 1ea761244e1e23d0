//! Programs that were written for anysystem.

use super::*;
use serde_json::json;

const DOUBLER: &str = "from anysystem import Context, Message, Process
class MathClient(Process):
    def __init__(self, proc_id, server_id):
        self._server = server_id
    def on_local_message(self, msg: Message, ctx: Context):
        if msg.type == 'DOUBLE':
            self._waiting = Message('ASK', {'items': (msg['n'],)})
            ctx.set_timer('wait', 0.1)
            ctx.set_timer_once('wait', 0.5)
            ctx.set_timer(str(msg['n']), 0.9)
    def on_timer(self, timer_name, ctx):
        print(timer_name, ctx.time())
        ctx.send(self._waiting, self._server)
    def on_message(self, msg, sender, ctx):
        ctx.cancel_timer(str(msg['items'][0]))
        ctx.send_local(msg)
class MathServer(Process):
    def __init__(self, proc_id, factor=2): self._factor = factor
    def on_message(self, msg, sender, ctx):
        ctx.send(Message('ANSWER', {'items': [] + msg['items'] * self._factor}), sender)";

#[test]
fn the_processes_are_guessed_from_the_constructors() {
    let program = load(DOUBLER)
        .expect("the program is valid")
        .spec()
        .program
        .expect("it is a program");
    let expected = r#"[{"name":"client","class":"MathClient","args":["client","server"]},{"name":"server","class":"MathServer","args":["server"]}]"#;
    assert_eq!(program.processes, Some(expected));
}

#[test]
fn a_local_message_is_a_request_and_its_answer_a_reply() {
    load(DOUBLER).expect("the program is valid");
    let processes = json!([
        {"name": "c", "class": "MathClient", "args": ["c", "s"]},
        {"name": "s", "class": "MathServer", "args": ["s", 3]},
    ]);
    let general = json!({"type": "DOUBLE", "data": {"n": 4}});
    for (module, op, args) in [
        ("anysystem", "DOUBLE", json!({"n": 4})),
        ("dslabmp", "local", general),
    ] {
        let file = json!({
            "format": "lightcone/1", "lab": "program",
            "setup": {"program": DOUBLER.replace("anysystem", module), "processes": processes},
            "acts": [{"at_ms": 0, "act": {"request": {"node": "c", "op": op, "args": args}}}],
        });
        let run = lightcone_engine::run(
            Scenario::parse(&file.to_string(), &[&crate::LAB])
                .expect("the program and its scenario are valid"),
        );
        assert_eq!(violation_reports(&run), [""; 0]);
        assert_eq!(labels(&run, RecordKind::Local), ["wait 0.1"]);
        assert_eq!(labels(&run, RecordKind::Reply), ["ANSWER([4, 4, 4])"]);
    }
}

/// A program with one class. `rest` follows its first line.
fn node(rest: &str) -> String {
    format!("from anysystem import *\nclass Node(Process):\n{rest}")
}

fn run_json(source: &str, acts: serde_json::Value) -> Run {
    load(source).expect("the program is valid");
    let file = json!({"format": "lightcone/1", "lab": "program", "setup": {"program": source}, "acts": acts});
    lightcone_engine::run(
        Scenario::parse(&file.to_string(), &[&crate::LAB]).expect("the scenario is valid"),
    )
}

#[test]
fn arguments_follow_names_and_annotations() {
    let cases = [
        (
            "Node(id: int, count: int, fanout: int)",
            json!({"0": [0, 3, 1], "1": [1, 3, 1], "2": [2, 3, 1]}),
        ),
        (
            "Node(me: 'int', others: List[int], leader_id, retries, timeout_s: float)",
            json!({"0": [0, [1, 2], "0", 1, 1.0], "1": [1, [0, 2], "0", 1, 1.0], "2": [2, [0, 1], "0", 1, 1.0]}),
        ),
        (
            "Boss(name, worker_ids);Worker(name, boss_id: Undefined)",
            json!({"boss": ["boss", ["worker1", "worker2", "worker3"]], "worker1": ["worker1", "boss"],
                "worker2": ["worker2", "boss"], "worker3": ["worker3", "boss"]}),
        ),
        (
            "Client(server_id: str);Server()",
            json!({"client": ["server"], "server": []}),
        ),
        (
            "Client(id: int, server_id: int);Server(id: int)",
            json!({"0": [0, 1], "1": [1]}),
        ),
    ];
    for (classes, expected) in cases {
        let class = |text: &str| {
            format!(
                "class {}: pass\n",
                text.replacen('(', "(Process):\n  def __init__(self, ", 1)
            )
        };
        let source = format!(
            "from anysystem import *\nfrom typing import List\n{}",
            String::from_iter(classes.split(';').map(class))
        );
        let program = load(&source)
            .expect("the program is valid")
            .spec()
            .program
            .expect("it is a program");
        let processes: Vec<serde_json::Value> =
            serde_json::from_str(program.processes.unwrap()).unwrap();
        let args = processes
            .iter()
            .map(|p| (p["name"].as_str().unwrap().to_string(), p["args"].clone()));
        assert_eq!(serde_json::Value::Object(args.collect()), expected);
    }
}

#[test]
fn data_is_any_json_value_and_names_may_be_empty() {
    let run = run(&node(
        "    def on_local_message(self, msg, ctx):
        for data in (msg._data, 'a', None, 0, {'to': 1}): ctx.send(Message('', data), '1')
        ctx.set_timer('', 7)
    def on_message(self, msg, sender, ctx): print(repr(msg.type), repr(msg._data))
    def on_timer(self, name, ctx): ctx.send_local(Message(name, [ctx.time()]))
NETWORK = {'fifo': True}
def scenario_one(): at(10, '0', 'local', type='', data=[])",
    ));
    assert_eq!(
        labels(&run, RecordKind::Local),
        ["'' []", "'' 'a'", "'' None", "'' 0", "'' {'to': 1}"]
    );
    assert_eq!(labels(&run, RecordKind::Reply), ["\"\"([7.01])"]);
}

#[test]
fn a_request_may_have_any_type_and_any_fields() {
    let source = node(
        "    def on_local_message(self, msg, ctx):
        print(msg.type, msg._data)
        if msg.type == 'PUT' and 'key' in msg: msg['key']
class Idle(Process): pass",
    );
    let request = |node, op, args| json!({"at_ms": 1, "act": {"request": {"node": node, "op": op, "args": args}}});
    let workload =
        json!({"op": "LOAD", "nodes": ["node"], "count": 1, "every_ms": 1, "args": {"n": 2}});
    let acts = json!([
        request("node", "PUT", json!({"key": 1, "other": [2]})), request("node", "PUT", json!({})),
        request("node", "new type", json!({"type": 3})), request("idle", "PUT", json!({"key": 1})),
        {"at_ms": 5, "act": {"workload": workload}},
    ]);
    let run = run_json(&source, acts);
    let expected = [
        "PUT {'key': 1, 'other': [2]}",
        "PUT {}",
        "new type {'type': 3}",
        "LOAD {'n': 2}",
    ];
    assert_eq!(labels(&run, RecordKind::Local), expected);
    let saved =
        Scenario::parse(&run.scenario().to_json(), &[&crate::LAB]).expect("a saved scenario opens");
    assert_eq!(lightcone_engine::run(saved).hash(), run.hash());
    let typed = run
        .scenario()
        .read_line("node NEW a=1 b=x")
        .expect("the console takes it too");
    assert!(
        matches!(typed, lightcone_trace::Action::Request(request) if request.args.names().eq(["a", "b"]))
    );
}

#[test]
fn tests_may_send_what_the_program_does_not_mention() {
    let source =
        node("    def on_local_message(self, msg, ctx): ctx.send_local(Message('GOT', msg._data))");
    load(&source).expect("the program is valid");
    let tests = "def scenario_one(): at(1, 'P2', 'ASK', n=1)
def always_named(processes): return all((r.operation, r.args) == ('ASK', {'n': 1}) for r in requests())";
    let lab = (PYTHON.load_with_tests)(&source, None, Some(tests)).expect("the tests are valid");
    let run = lightcone_engine::run(parse(
        crate::test_cases(lab)[0]
            .scenario
            .as_ref()
            .expect("the test can run"),
    ));
    assert_eq!(
        (labels(&run, RecordKind::Reply), violation_reports(&run)),
        (vec!["GOT(1)".into()], vec![])
    );
}

const ROUTER: &str = "    def __init__(self, name):
        self.total = 0
        self.handlers = {Kind.CALL: self._call}
    def on_local_message(self, m, ctx):
        kind = m.type
        if kind in UPDATES:
            self.total += m[AMOUNT]
        elif kind == 'STORE':
            ctx.send(m, '1')
        else:
            self.handlers[kind](m, ctx)
    def _call(self, request, ctx):
        self.friend = request['friend']
        ctx.set_timer('call', request.get('pause', 1))
    def on_timer(self, name, ctx): ctx.send(Message('HELLO', {}), self.friend)
    def on_message(self, msg, sender, ctx):
        match msg.type:
            case 'STORE': msg['title'].upper()
AMOUNT = 'step'
UPDATES = ('UP', 'DOWN')
class Kind: CALL = 'CALL'
from typing import *";

#[test]
fn a_search_makes_up_messages_that_the_program_can_handle() {
    let lab = load(&node(ROUTER)).expect("the program is valid");
    let fields = |o: &lightcone_spec::Operation| {
        Vec::from_iter(o.args.iter().map(|param| param.name)).join(" ")
    };
    let operations = Vec::from_iter(
        lab.spec()
            .operations
            .iter()
            .map(|o| format!("{} {}", o.name, fields(o))),
    );
    assert_eq!(
        operations,
        [
            "UP step",
            "DOWN step",
            "STORE title",
            "CALL friend pause",
            "local type data"
        ]
    );
    assert!(
        lab.spec().scenarios[0]
            .watch
            .ends_with(r#"def scenario_first(): at(10, "0", "UP", step=1)"#)
    );
    let mut sent = 0;
    for seed in 0..5 {
        let scenario = lightcone_engine::explore::random_scenario(lab, &Default::default(), seed);
        let run = lightcone_engine::explore::run_and_settle(scenario);
        assert_eq!(violation_reports(&run), [""; 0]);
        sent += labels(&run, RecordKind::Send)
            .iter()
            .filter(|label| label.starts_with("HELLO"))
            .count();
    }
    assert!(sent > 0);
    let call = lab.spec().operation("CALL").expect("it is listed");
    assert_eq!(
        parse(&lab.spec().scenarios[0]).suggestions(call, &call.args[0]),
        ["\"0\"", "\"1\"", "\"2\""]
    );
}

#[test]
fn a_run_lasts_as_long_as_its_timers_need() {
    let cases = [
        ("pass", 1),
        ("ctx.set_timer('t', 0.01)", 5),
        ("ctx.set_timer('t', len('ab'))", 30),
        ("ctx.set_timer('t', 2 * SLOW)", 301),
    ];
    for (statement, seconds) in cases {
        let source = node(&format!(
            "    def on_start(self, ctx): {statement}\nSLOW = 50"
        ));
        assert_eq!(
            first_scenario(&source).until_us,
            seconds * 1_000_000,
            "{statement}"
        );
    }
}

#[test]
fn the_time_is_read_from_the_clock_of_the_process() {
    let source = node(
        "    def on_start(self, ctx): ctx.set_timer('t', 2)
    def on_timer(self, name, ctx): print(ctx.time(), datetime.now().time())
from datetime import datetime
CLOCKS = {'1': {'offset_ms': 500}}",
    );
    assert_eq!(
        printed_lines(&source),
        ["2.0 00:00:02", "2.5 00:00:02.500000", "2.0 00:00:02"]
    );
}

#[test]
fn errors_name_the_functions_of_anysystem() {
    let cases = [
        (
            "ctx.send(Message('A', {}), 1)",
            "3: TypeError: ctx.send() needs a string as the receiver, not 1",
        ),
        (
            "ctx.send_local({})",
            "3: TypeError: the first argument of ctx.send_local() must be a Message, not dict",
        ),
        (
            "ctx.send(Message('A', {1}), '1')",
            "3: TypeError: ctx.send() sends JSON: Object of type set",
        ),
        (
            "ctx.set_timer_once('t', -1)",
            "3: ValueError: ctx.set_timer_once() needs a delay of at least 0",
        ),
        (
            "ctx.cancel_timer(5)",
            "3: TypeError: ctx.cancel_timer() needs a string as the timer name",
        ),
        (
            "import time; time.sleep(1)",
            "3: RuntimeError: a handler cannot sleep; use ctx.set_timer()",
        ),
        (
            "ctx.set_timer('t', 1)\n    def on_timer(self): pass",
            "4: TypeError: on_timer() must have the parameters",
        ),
    ];
    for (statement, expected) in cases {
        let reports = violation_reports(&run(&node(&format!(
            "    def on_start(self, ctx): {statement}"
        ))));
        assert!(reports[0].contains(expected), "{reports:?}");
    }
}

#[test]
fn the_names_of_options_may_mean_something_else() {
    let source = node(
        "    def on_start(self, ctx): print(1)\nHISTORY, NETWORK, FAULTS = 'history', 'net', ['x']",
    );
    assert_eq!(printed_lines(&source), ["1"; 3]);
}

#[test]
fn a_received_message_gets_a_replaced_constructor() {
    let source = "from anysystem import Message, Process
def init(self, kind, data): self._type, self._data, self.note = kind, data, 'replaced'
Message.__init__ = init
class Node(Process):
    def on_start(self, ctx): ctx.send(Message('HELLO', {}), '0')
    def on_message(self, msg, sender, ctx): print(msg.note)";
    assert_eq!(printed_lines(source), ["replaced"; 3]);
}

#[test]
fn inherited_handlers_keep_the_lines_that_released_hashes_cover() {
    let run = run("from anysystem import Message, Process
class Node(Process):
    def on_start(self, ctx): ctx.send(Message('HELLO', {}), '0'); ctx.set_timer('wait', 0.1)
def scenario_one(): at(10, '0', 'local', type='GO')");
    for (kind, line) in [
        (RecordKind::Request, 81),
        (RecordKind::Receive, 83),
        (RecordKind::Timeout, 85),
    ] {
        let record = run.json_line(record_ids(&run, kind)[0]);
        assert!(record.contains(&format!("\"line\":{line}")), "{record}");
    }
}

#[test]
fn scenarios_may_name_the_processes_that_an_earlier_release_guessed() {
    for parameters in ["me, replicas", "proc_id: int"] {
        let source = node(&format!(
            "    def __init__(self, {parameters}): pass\nclass Replica(Process): pass\n"
        ));
        let from_json = run_json(
            &source,
            json!([{"at_ms": 1, "act": {"crash": {"node": "replica"}}}]),
        );
        let from_python = run(&format!("{source}def scenario_it(): crash(1, 'replica')"));
        for run in [from_json, from_python] {
            assert_eq!(run.names(), ["node", "replica"]);
            assert_eq!(record_ids(&run, RecordKind::Crash).len(), 1);
            assert_eq!(
                Scenario::parse(&run.scenario().to_json(), &[&crate::LAB]).as_ref(),
                Ok(run.scenario())
            );
        }
        assert_ne!(run(&source).names(), ["node", "replica"]);
    }
}
