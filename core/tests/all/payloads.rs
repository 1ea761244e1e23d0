//! User payloads, from files and from the console, in every lab that carries them: they arrive
//! unchanged, labels stay short, the trace stays valid JSON, and invalid payloads are rejected.

use lightcone_core::engine::{Run, run};
use lightcone_core::labs::{self, find};
use lightcone_core::scenario::Scenario;
use serde_json::Value;

/// How to send a payload in one lab.
struct PayloadSender {
    lab: &'static str,
    node: &'static str,
    operation: &'static str,
    /// The names of the payload's argument and of its field in a delivery's `data`.
    payload_keys: (&'static str, &'static str),
    /// Deliveries per payload with three processes or nodes.
    deliveries: usize,
}

const SENDERS: [PayloadSender; 3] = [
    PayloadSender {
        lab: "total-order",
        node: "P2",
        operation: "multicast",
        payload_keys: ("payload", "payload"),
        deliveries: 3,
    },
    PayloadSender {
        lab: "causal-multicast",
        node: "P2",
        operation: "multicast",
        payload_keys: ("payload", "payload"),
        deliveries: 3,
    },
    PayloadSender {
        lab: "causal-kv",
        node: "client2",
        operation: "put",
        payload_keys: ("value", "value"),
        deliveries: 3,
    },
];

/// A label, including its value, must fit in a table row or beside an arrow.
const LABEL_CHARS_MAX: usize = 120;

impl PayloadSender {
    fn request_json(&self, json: &str) -> String {
        let PayloadSender {
            node,
            operation,
            payload_keys: (arg, _),
            ..
        } = self;
        format!(
            "{{\"request\":{{\"node\":\"{node}\",\"op\":\"{operation}\",\"args\":{{\"{arg}\":{json}}}}}}}"
        )
    }

    fn scenario(&self, actions: &str) -> Result<Scenario, String> {
        let text = format!(
            "{{\"format\":\"lightcone/1\",\"lab\":\"{}\",\"acts\":[{actions}]}}",
            self.lab
        );
        labs::parse(&text).map_err(|e| e.to_string())
    }

    fn run_action(&self, action: &str) -> Run {
        run(self
            .scenario(&format!("{{\"at_ms\":1,\"act\":{action}}}"))
            .unwrap_or_else(|e| panic!("{e}")))
    }
}

/// Every record's line, read back as JSON.
fn parsed_trace_lines(run: &Run) -> Vec<Value> {
    run.trace()
        .ids()
        .map(|id| serde_json::from_str(&run.json_line(id)).expect("a line is JSON"))
        .collect()
}

fn long_payload() -> String {
    format!("\"{}\"", "ab cd \u{5d0}".repeat(1_300))
}

fn sample_payloads() -> Vec<String> {
    let fixed = [
        "\"\"",
        "null",
        "{}",
        "[]",
        "-0.50",
        "1e30",
        "\" \"",
        r#""say \"hi\", \\ and \n\u0000""#,
        r#"{"a \"b\"": ["'", "</script>", {"deep": [[]]}]}"#,
        "\"שלום עולם\"",
        "\"مرحبا\"",
        "\"\u{202e}turned\u{202c} \u{2067}round\u{2069}\"",
        "\"\u{1f468}\u{200d}\u{1f469}\u{200d}\u{1f467}\"",
        "\"a=b | c\"",
    ];
    let mut all: Vec<String> = fixed.iter().map(|p| p.to_string()).collect();
    all.push(long_payload());
    all.push(format!("{{\"text\":{}}}", long_payload()));
    all.push(format!("[{}1]", "1,".repeat(5_000)));
    assert!(long_payload().len() > 10_000);
    all
}

/// JSON without whitespace between tokens, as the trace stores it.
fn compact(json: &str) -> String {
    lightcone_base::json::Payload::from_json(json)
        .expect("a payload")
        .json()
        .to_string()
}

#[test]
fn payloads_arrive_as_they_were_and_labels_stay_short() {
    for sender in &SENDERS {
        for payload in sample_payloads() {
            let preview: String = payload.chars().take(50).collect();
            let run = sender.run_action(&sender.request_json(&payload));
            let mut delivered = 0;
            let mut labels = 0;
            let carried = format!("\"{}\":{}", sender.payload_keys.1, compact(&payload));
            for (id, line) in parsed_trace_lines(&run).iter().enumerate() {
                let messages = line["messages"].as_array().into_iter().flatten();
                for label in messages.map(|m| &m["label"]).chain([&line["label"]]) {
                    let label = label.as_str().expect("a label");
                    labels += 1;
                    assert!(
                        label.chars().count() <= LABEL_CHARS_MAX,
                        "{}: {preview}: {label}",
                        sender.lab
                    );
                }
                if ["request", "deliver"]
                    .contains(&line["kind"].as_str().expect("a record has a kind"))
                {
                    assert!(
                        run.data(id as u32).contains(&carried),
                        "{}: {preview}: {line}",
                        sender.lab
                    );
                    delivered += usize::from(line["kind"] == "deliver");
                }
            }
            assert_eq!(delivered, sender.deliveries, "{}: {preview}", sender.lab);
            assert!(labels > 5);
        }
    }
}

#[test]
fn the_console_parses_payloads_to_the_same_actions() {
    for sender in &SENDERS {
        let scenario = Scenario::empty(find(sender.lab).expect("the lab is registered"));
        for payload in sample_payloads() {
            let action = scenario
                .read_action(&sender.request_json(&payload))
                .expect("an act");
            let PayloadSender {
                node,
                operation,
                payload_keys: (arg, _),
                ..
            } = sender;
            let line = format!("{node} {operation} {arg}={payload}");
            let preview: String = line.chars().take(60).collect();
            assert_eq!(scenario.read_line(&line).as_ref(), Ok(&action), "{preview}");
            if sender.operation == "multicast" {
                assert_eq!(
                    scenario
                        .read_line(&format!("{node} {operation} {payload}"))
                        .as_ref(),
                    Ok(&action),
                    "{preview}"
                );
            }
            // An act's description has the same length limit as a label.
            assert!(
                action.label(&scenario.names()).chars().count() <= LABEL_CHARS_MAX,
                "{preview}"
            );
        }
        // A single word needs no quotes, even in a right-to-left script.
        let node = sender.node;
        let operation = sender.operation;
        let arg = sender.payload_keys.0;
        for word in ["hello", "שלום", "it's", "a,b", "<b>"] {
            let action = scenario
                .read_action(&sender.request_json(&format!("\"{word}\"")))
                .expect("an act");
            assert_eq!(
                scenario.read_line(&format!("{node} {operation} {arg}={word}")),
                Ok(action),
                "{word}"
            );
        }
    }
}

#[test]
fn files_and_the_console_reject_the_same_invalid_requests() {
    let huge = format!("\"{}\"", "x".repeat(100_001));
    let deep = format!("{}1{}", "[".repeat(65), "]".repeat(65));
    for sender in &SENDERS {
        let empty = Scenario::empty(find(sender.lab).expect("the lab is registered"));
        let PayloadSender {
            node,
            operation,
            payload_keys: (arg, _),
            ..
        } = sender;
        let known: Vec<&str> = empty.lab.spec().operations.iter().map(|o| o.name).collect();
        let at = format!("column {}", node.len() + operation.len() + arg.len() + 4);
        let args = format!("$.acts[0].act.request.args.{arg}");
        let unknown = format!(
            "this lab has no operation \"shout\"; it has {}",
            known.join(", ")
        );
        let op_at = node.len() + 2;
        for (action, path, line, location, message) in [
            (
                format!("{{\"request\":{{\"node\":\"{node}\",\"op\":\"shout\"}}}}"),
                "$.acts[0].act.request.op".to_string(),
                format!("{node} shout"),
                format!("column {op_at}"),
                unknown,
            ),
            (
                format!("{{\"request\":{{\"node\":\"P77\",\"op\":\"{operation}\"}}}}"),
                "$.acts[0].act.request.node".into(),
                format!("P77 {operation}"),
                "column 1".into(),
                String::new(),
            ),
            (
                sender.request_json(&huge),
                args.clone(),
                format!("{node} {operation} {arg}={huge}"),
                at.clone(),
                "this value is 100003 bytes long; the limit is 100000".into(),
            ),
            (
                sender.request_json(&deep),
                args,
                format!("{node} {operation} {arg}={deep}"),
                at,
                "this value is nested 65 levels deep; the limit is 64".into(),
            ),
        ] {
            let file = sender
                .scenario(&format!("{{\"at_ms\":1,\"act\":{action}}}"))
                .expect_err("refused");
            assert!(file.starts_with(&format!("{path}: {message}")), "{file}");
            let typed = empty.read_line(&line).expect_err("refused").to_string();
            assert!(
                typed.starts_with(&format!("{location}: {message}")),
                "{typed}"
            );
        }
    }
    // Payloads that the operation interprets are validated.
    let account = Scenario::empty(find("total-order").expect("the lab is registered"));
    for invalid in ["{\"add\":1e30}", "{\"add\":1.5}", "{\"mul_percent\":-101}"] {
        let typed = account
            .read_line(&format!("P1 multicast {invalid}"))
            .expect_err(invalid);
        assert_eq!(typed.path, "column 14", "{invalid}: {typed}");
    }
    let store = Scenario::empty(find("causal-kv").expect("the lab is registered"));
    for (line, column) in [
        // The target of a request must be a node, not a client.
        ("client1 put client1 x 1", 13),
        ("client1 put node=client1", 18),
        ("client1 put key=\"\u{d7ff}\" vector=7", 28),
        ("node1 put x 1", 1),
    ] {
        let typed = store.read_line(line).expect_err(line);
        assert_eq!(typed.path, format!("column {column}"), "{line}: {typed}");
    }
}

/// A process's messages to itself are never lost, so an act on that link is recorded as refused and
/// has no effect.
#[test]
fn a_link_to_oneself_is_refused_in_the_trace() {
    for sender in &SENDERS {
        let run = sender.run_action(&format!(
            "{{\"link\":{{\"from\":\"{0}\",\"to\":\"{0}\",\"loss\":1}}}}",
            sender.node
        ));
        let refused: Vec<Value> = parsed_trace_lines(&run)
            .into_iter()
            .filter(|l| l["kind"] == "refused")
            .collect();
        assert_eq!(refused.len(), 1, "{}", sender.lab);
        assert_eq!(
            refused[0]["data"]["reason"],
            "a process's way to itself is no link that can change"
        );
    }
}
