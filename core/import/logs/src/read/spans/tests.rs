use crate::{ClockKind, Execution, LogFormat, ParsedLog, has_spans, read_with_format};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

fn read(text: &str) -> ParsedLog {
    assert_eq!(LogFormat::detect(text), Some(LogFormat::Spans), "{text}");
    read_with_format(text, 1, LogFormat::Spans)
}

fn only(text: &str) -> Execution {
    let mut log = read(text);
    assert_eq!(log.executions.len(), 1);
    let execution = log.executions.remove(0);
    assert_eq!(
        (execution.clocks, &execution.impossible[..]),
        (ClockKind::Messages, &[][..])
    );
    execution
}

fn arrows(execution: &Execution) -> Vec<String> {
    let host = |n: u32| &execution.hosts[execution.events[n as usize].host as usize];
    execution
        .messages
        .iter()
        .map(|(from, to)| format!("{}>{}", host(*from), host(*to)))
        .collect()
}

fn lane<'a>(execution: &'a Execution, host: &str) -> Vec<&'a str> {
    let events = execution
        .events
        .iter()
        .filter(|event| execution.hosts[event.host as usize] == host);
    events.map(|event| &*event.text).collect()
}

fn warnings(execution: &Execution) -> Vec<String> {
    execution
        .gaps
        .iter()
        .map(|warning| format!("{}: {}", warning.line, warning.what))
        .collect()
}

/// Zipkin spans, one on each line, from rows of `id parent service kind name start duration [more
/// JSON]`. A dash leaves a value out, and an id may begin with `trace/`.
fn zipkin(rows: &[impl AsRef<str>]) -> String {
    let span = |row: &str| {
        let words: Vec<&str> = row.splitn(8, ' ').collect();
        let (trace, id) = words[0].split_once('/').unwrap_or(("a1", words[0]));
        let mut json = format!(
            r#"{{"traceId":"{trace}","id":"{id}","localEndpoint":{{"serviceName":"{}"}}"#,
            words[2]
        );
        for (key, column) in [
            ("parentId", 1),
            ("kind", 3),
            ("name", 4),
            ("timestamp", 5),
            ("duration", 6),
        ] {
            if words[column] != "-" {
                json += &format!(r#","{key}":"{}""#, words[column]);
            }
        }
        json + &words
            .get(7)
            .map(|more| format!(",{more}"))
            .unwrap_or_default()
            + "}"
    };
    format!(
        "[{}]",
        rows.iter()
            .map(|row| span(row.as_ref()))
            .collect::<Vec<_>>()
            .join(",\n")
    )
}

/// An OTLP request with one span.
fn otlp(service: &str, span: &str) -> String {
    let resource = format!(
        r#"{{"attributes":[{{"key":"service.name","value":{{"stringValue":"{service}"}}}}]}}"#
    );
    format!(
        r#"{{"resourceSpans":[{{"resource":{resource},"scopeSpans":[{{"spans":[{{{span}}}]}}]}}]}}"#
    ) + "\n"
}

fn otlp_call() -> String {
    let status = r#""attributes":[{"key":"http.response.status_code","value":{"intValue":"200"}},{"key":"url.path","value":{"stringValue":"/price"}}]"#;
    let client = r#""traceId":"A1","spanId":"0B","parentSpanId":"","name":"GET","kind":3,"startTimeUnixNano":"1000000","endTimeUnixNano":1.9e+6"#;
    let server = r#""traceId":"a1","spanId":"c","parentSpanId":"b","name":"GET","kind":2,"startTimeUnixNano":1200000,"endTimeUnixNano":"1600000""#;
    otlp("prices", &format!("{server},{status}")) + &otlp("shop", &format!("{client},{status}"))
}

const JAEGER: &str = r#"{"traceID":"a1","processes":{"p1":{"serviceName":"shop"},"p2":{"serviceName":"prices","tags":null}},"spans":[
{"traceID":"a1","spanID":"b","operationName":"GET /price","references":[],"startTime":1000,"duration":900,"processID":"p1",
 "tags":[{"key":"span.kind","value":"client"},{"key":"http.status_code","type":"int64","value":200}],
 "logs":[{"timestamp":1100,"fields":[{"key":"event","value":"connected"},{"key":"tries","value":2}]}]},
{"traceID":"a1","spanID":"c","operationName":"GET /price","references":[{"refType":"CHILD_OF","traceID":"a1","spanID":"b"}],
 "startTime":1200,"duration":400,"processID":"p2","tags":[{"key":"span.kind","value":"server"},{"key":"http.status_code","value":200}]}]}"#;

const ZIPKIN_1: &str = r#"[{"traceId":"a1","id":"b","name":"GET /price","annotations":[
{"timestamp":1000,"value":"cs","endpoint":{"serviceName":"shop"}},{"timestamp":1200,"value":"sr","endpoint":{"serviceName":"prices"}},
{"timestamp":1600,"value":"ss","endpoint":{"serviceName":"prices"}},{"timestamp":1900,"value":"cr","endpoint":{"serviceName":"shop"}}],
"binaryAnnotations":[{"key":"http.status_code","value":"200","endpoint":{"serviceName":"shop"}},
{"key":"http.status_code","value":"200","endpoint":{"serviceName":"prices"}},{"key":"sa","value":true,"endpoint":{"serviceName":"x"}}]}]"#;

#[test]
fn every_format_gives_the_same_call() {
    let tags = r#""tags":{"http.status_code":"200","http.path":"/price"}"#;
    let client = format!("b - shop CLIENT get 1000 900 {tags}");
    let version_2 = zipkin(&[&client, &format!("c b prices SERVER get 1200 400 {tags}")]);
    let shared = zipkin(&[
        &format!(r#"b - prices SERVER get 1200 400 "shared":true,{tags}"#),
        &client,
    ]);
    let named_enums = otlp_call()
        .replace(":3,", r#":"SPAN_KIND_CLIENT","#)
        .replace(":2,", r#":"SPAN_KIND_SERVER","#);
    for text in [
        otlp_call(),
        otlp_call().repeat(2),
        r#"{"resourceLogs":[]}"#.to_string() + &otlp_call(),
        named_enums
            .replace("resourceSpans", "batches")
            .replace("scopeSpans", "instrumentationLibrarySpans"),
        otlp_call()
            .lines()
            .map(|line| format!(r#"{{"result":{line}}}"#))
            .collect(),
        JAEGER.into(),
        format!(r#"{{"data":[{JAEGER}],"errors":null}}"#),
        format!("[{version_2}]"),
        version_2,
        shared,
        ZIPKIN_1.into(),
    ] {
        let execution = only(&text);
        assert_eq!(arrows(&execution), ["shop>prices", "prices>shop"], "{text}");
        assert_eq!(
            lane(&execution, "shop"),
            ["call GET /price", "result 200"],
            "{text}"
        );
        assert_eq!(
            lane(&execution, "prices"),
            ["receive GET /price", "return 200"],
            "{text}"
        );
        assert_eq!(
            execution.label,
            "shop: GET /price, 2 spans, 0.9 ms, trace a1"
        );
        assert_eq!(execution.gaps, [], "{text}");
    }
}

#[test]
fn events_have_the_line_and_the_details_of_their_span() {
    let execution = only(JAEGER);
    assert_eq!(
        execution
            .events
            .iter()
            .map(|event| event.line)
            .collect::<Vec<_>>(),
        [2, 5, 5, 2]
    );
    let fields: Vec<String> = execution.events[0]
        .fields
        .iter()
        .map(|(key, value)| format!("{key}: {value}"))
        .collect();
    for field in [
        "time: 00:00:00.001000 UTC",
        "duration: 0.9 ms",
        "span.kind: client",
        "after 0.1 ms: connected, tries=2",
    ] {
        assert!(fields.iter().any(|own| own == field), "{field}: {fields:?}");
    }
}

#[test]
fn skew_changes_nothing_but_a_warning() {
    let trace = |skew: i64| {
        let remote = |row: &str, start: i64, duration| {
            format!("{row} {} {duration}", 9_000_000 + start + skew)
        };
        only(&zipkin(&[
            "1 - a SERVER root 9000000 1000".into(),
            "2 1 a CLIENT one 9000100 300".into(),
            remote("3 2 b SERVER one", 150, 200),
            remote("4 3 b - think", 200, 50),
            remote("5 1 b SERVER two", 600, 200),
        ]))
    };
    assert_eq!(trace(0).gaps, []);
    for skew in [0, -5_000_000, 5_000_000] {
        let execution = trace(skew);
        assert_eq!(
            lane(&execution, "a"),
            [
                "receive root",
                "call one",
                "result one",
                "call two",
                "result two",
                "return root"
            ]
        );
        assert_eq!(
            lane(&execution, "b"),
            [
                "receive one",
                "think",
                "return one",
                "receive two",
                "return two"
            ]
        );
        assert_eq!(arrows(&execution), ["a>b", "b>a", "a>b", "b>a"]);
        assert_eq!(
            warnings(&execution)
                .iter()
                .filter(|text| text.contains("up to 4.999 s"))
                .count(),
            usize::from(skew != 0)
        );
    }
}

#[test]
fn replicas_with_different_clocks_keep_their_work_inside_their_calls() {
    let execution = only(&zipkin(&[
        "1 - a CLIENT one 1000 100",
        "2 1 b SERVER one 9010 80",
        "3 2 b - think 9020 10",
        "4 - a CLIENT two 1200 100",
        "5 4 b SERVER two 1210 80",
    ]));
    assert_eq!(
        lane(&execution, "a"),
        ["call one", "result one", "call two", "result two"]
    );
    assert_eq!(
        lane(&execution, "b"),
        [
            "receive one",
            "think",
            "return one",
            "receive two",
            "return two"
        ]
    );
}

#[test]
fn a_server_that_outlasts_its_client_replies_unless_the_client_failed() {
    let trace = |tags: &str| {
        let client = format!(r#"1 - a CLIENT one 1000 100 "tags":{{{tags}}}"#);
        only(&zipkin(&[
            &client,
            "2 1 b SERVER one 1010 500",
            "3 - a CLIENT two 1200 100",
            "4 3 b SERVER two 1210 80",
        ]))
    };
    assert_eq!(arrows(&trace("")), ["a>b", "b>a", "a>b", "b>a"]);
    assert_eq!(
        lane(&trace(""), "a"),
        ["call one", "result one", "call two", "result two"]
    );
    let timeout = trace(r#""error":"timeout""#);
    assert_eq!(arrows(&timeout), ["a>b", "a>b", "b>a"]);
    assert_eq!(
        lane(&timeout, "a"),
        ["call one", "error timeout", "call two", "result two"]
    );
    assert_eq!(timeout.gaps, []);
}

#[test]
fn a_message_is_one_arrow_to_each_consumer() {
    let fan_out = zipkin(&[
        "1 - a PRODUCER order 10 1",
        "2 1 b CONSUMER order 20 5",
        "3 1 c CONSUMER order 30 5",
    ]);
    assert_eq!(arrows(&only(&fan_out)), ["a>b", "a>c"]);
    assert_eq!(
        arrows(&only(&JAEGER.replace("CHILD_OF", "FOLLOWS_FROM"))),
        ["shop>prices"]
    );
    assert_eq!(
        arrows(&only(&zipkin(&[
            "1 - a CLIENT tell 10 -",
            "1 - b SERVER tell 20 -"
        ]))),
        ["a>b"]
    );
    let span = |id: u32, kind: u32, start: u32, end: u32| {
        format!(
            r#""traceId":"{id}","spanId":"{id}","name":"x","kind":{kind},"startTimeUnixNano":{start},"endTimeUnixNano":{end}"#
        )
    };
    let links = r#","links":[{"traceId":"1","spanId":"1"},{"traceId":"2","spanId":"2"},{"traceId":"9","spanId":"9"}]"#;
    let batch = otlp("a", &span(1, 4, 10, 11))
        + &otlp("b", &span(2, 4, 30, 31))
        + &otlp("c", &(span(3, 5, 20, 40) + links));
    assert_eq!(
        (arrows(&only(&batch)), only(&batch).gaps),
        (vec!["a>c".into(), "b>c".into()], vec![])
    );
}

#[test]
fn an_untraced_service_gets_a_lane() {
    for (more, expected) in [
        (r#""remoteEndpoint":{"serviceName":"mysql"}"#, "mysql"),
        (
            r#""tags":{"db.system":"redis","net.peer.name":"localhost"}"#,
            "redis",
        ),
        (
            r#""tags":{"db.system":"redis","server.address":"cache"}"#,
            "cache",
        ),
        (
            r#""tags":{"http.url":"http://me:secret@127.0.0.1:81/x"}"#,
            "127.0.0.1:81",
        ),
    ] {
        let execution = only(&zipkin(&[
            format!("1 - a CLIENT outer 5 20 {more}"),
            format!("2 1 a CLIENT query 10 5 {more}"),
        ]));
        assert_eq!(
            arrows(&execution),
            [format!("a>{expected}"), format!("{expected}>a")]
        );
        assert_eq!(execution.events[2].fields[0].0, "inferred");
    }
}

#[test]
fn a_child_that_its_parent_does_not_wait_for_sends_no_reply() {
    for child in [
        "2 1 b - job 5000 4000",
        "2 1 b - job 5000 1",
        "2 1 b - job 12 4000",
        "2 1 b SERVER job 5000 4000",
    ] {
        let execution = only(&zipkin(&["1 - a - enqueue 10 5", child]));
        assert_eq!(
            (arrows(&execution), execution.gaps),
            (vec!["a>b".into()], vec![]),
            "{child}"
        );
    }
    assert_eq!(
        arrows(&only(&zipkin(&["1 - a - wait 10 5", "2 1 b - job 11 2"]))),
        ["a>b", "b>a"]
    );
}

#[test]
fn an_error_is_a_reply_only_if_it_came_from_the_peer() {
    for (tags, expected) in [
        (r#""error":"x","rpc.grpc.status_code":"5""#, 2),
        (r#""error":"x","rpc.response.status_code":"NOT_FOUND""#, 2),
        (r#""error":"x","rpc.grpc.status_code":"14""#, 1),
        (
            r#""error":"x","rpc.response.status_code":"DEADLINE_EXCEEDED""#,
            1,
        ),
        (r#""error":"x","http.status_code":"503""#, 2),
        (r#""error":"duplicate key","db.system":"mysql""#, 2),
        (
            r#""error":"true","db.system":"mysql","db.response.status_code":"1052""#,
            2,
        ),
        (r#""error":"true","db.system":"mysql""#, 1),
        (
            r#""error":"x","db.system":"redis","error.type":"ECONNREFUSED""#,
            1,
        ),
        (r#""error":"Read timed out","db.system":"redis""#, 1),
    ] {
        let client = format!(r#"1 - a CLIENT get 10 5 "tags":{{"peer.service":"b",{tags}}}"#);
        assert_eq!(only(&zipkin(&[client])).messages.len(), expected, "{tags}");
    }
}

#[test]
fn children_of_a_shared_span_belong_to_its_server() {
    let execution = only(&zipkin(&[
        "1 - a CLIENT x 10 90",
        "1 - b SERVER x 20 70",
        "2 1 b CLIENT y 30 50",
        "2 1 c SERVER y 40 30",
        r#"2 1 c - - - - "tags":{"error":"late"}"#,
    ]));
    assert_eq!(arrows(&execution), ["a>b", "b>c", "c>b", "b>a"]);
    assert_eq!(lane(&execution, "c"), ["receive y", "error late"]);
}

#[test]
fn traces_with_calls_come_first_and_warnings_are_given_once() {
    let log = read(&zipkin(&[
        "1/1 - a SERVER health 10 1",
        "2/1 9 a CLIENT x 20 9",
        "2/2 1 b SERVER x 2 5",
        "3/1 9 a CLIENT y 40 9",
        "3/2 1 b SERVER y 2 5",
    ]));
    let labels: Vec<&str> = log
        .executions
        .iter()
        .filter_map(|execution| execution.label.split(',').next())
        .collect();
    assert_eq!(labels, ["a: x", "a: y", "a: health"]);
    assert_eq!(
        log.executions.iter().flat_map(warnings).collect::<Vec<_>>(),
        [
            "2: the parents of 2 spans, such as this one, are not in the file, so no arrows lead to them",
            "3: adjusted for clock skew: by their timestamps, messages arrive up to 0.038 ms before they are sent"
        ]
    );
}

#[test]
fn damaged_parts_are_reported_and_the_rest_is_read() {
    let execution = only(&format!(
        "{{\"resourceSpans\":[{{\"reso\n{}{{\"resourceSpans\":[",
        otlp_call()
    ));
    assert_eq!((execution.messages.len(), execution.gaps.len()), (2, 2));
    let execution = only(&zipkin(&["1 - a - x 10 1", "2 1 a - y noon 1"]));
    assert_eq!(
        warnings(&execution),
        ["2: this span is skipped, because its \"timestamp\" is not a number: noon"]
    );
    for (text, reason) in [
        (r#"{"resourceSpans":[]}"#, "no spans"),
        (&JAEGER[..300], "ends too early"),
    ] {
        let log = read(text);
        assert!(
            !log.has_events() && log.executions[0].impossible[0].what.contains(reason),
            "{log:?}"
        );
    }
}

#[test]
fn logs_that_mention_spans_are_not_traces() {
    for text in [
        r#"{"host":"a","event":"x","clock":{"a":1},"traceId":"1","id":"2","localEndpoint":{}}"#,
        r#"[INFO] exported {"resourceSpans":[]}"#,
        r#"{"node":"a","msg":"x","traceId":"1","id":"2"}"#,
    ] {
        assert!(!has_spans(text), "{text}");
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn a_very_deep_trace_needs_no_recursion() {
    let rows: Vec<String> = (1..=20_000)
        .map(|n| format!("{n} {} s{} SERVER x 5 0", n - 1, n % 3))
        .collect();
    assert_eq!(only(&zipkin(&rows)).messages.len(), 2 * 19_999);
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(59),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn no_timestamps_lose_or_reverse_an_arrow(
        spans in prop::collection::vec(
            (0..100_usize, 0..4_usize, 0..5_usize, 1..50_u32, 0..50_u32),
            1..30,
        ),
    ) {
        let kinds = ["-", "CLIENT", "SERVER", "PRODUCER", "CONSUMER"];
        let (mut rows, mut expected) = (Vec::new(), 0);
        for (n, (parent, service, kind, start, duration)) in spans.iter().enumerate() {
            let parent = parent.checked_rem(n);
            let parent_id = parent.map_or("-".into(), |parent| (parent + 1).to_string());
            rows.push(format!("{} {parent_id} s{service} {} x {start} {duration}", n + 1, kinds[*kind]));
            if let Some(parent) =
                parent.map(|parent| spans[parent]).filter(|parent| parent.1 != *service)
            {
                let signs =
                    usize::from(*duration > parent.4) + usize::from(*start > parent.3 + parent.4);
                let is_asynchronous = kinds[parent.2] != "CLIENT" && signs > usize::from(kinds[*kind] == "SERVER");
                let is_message = kinds[parent.2] == "PRODUCER" || kinds[*kind] == "CONSUMER";
                expected += if is_message || is_asynchronous { 1 } else { 2 };
            }
        }
        let execution = only(&zipkin(&rows));
        prop_assert_eq!(execution.messages.len(), expected);
        prop_assert!(execution.messages.iter().all(|(from, to)| from < to));
    }

    #[test]
    fn circular_and_repeated_ids_are_survived(
        spans in prop::collection::vec(
            (1..6_u32, 1..7_u32, 1..6_u32, 0..3_u32, 0..6_u32, 1..9_u32),
            1..12,
        ),
    ) {
        let request = |(id, parent, link, service, kind, start): &(u32, u32, u32, u32, u32, u32)| {
            let ids = format!(r#""traceId":"1","spanId":"{id}","parentSpanId":"{parent}","links":[{{"traceId":"1","spanId":"{link}"}}]"#);
            otlp(&format!("s{service}"), &format!(r#"{ids},"kind":{kind},"startTimeUnixNano":{start},"endTimeUnixNano":5"#))
        };
        prop_assert!(read(&spans.iter().map(request).collect::<String>()).has_events());
    }
}
