use lightcone_base::json::{JsonValue, quote};
use lightcone_labs::LABS;
use lightcone_scenario::http::*;
use lightcone_scenario::{ParseContext, read_action};
use lightcone_spec::{HttpKey, HttpRoute, HttpTarget, LabSpec, Operation, Param, ParamType};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

const fn param(name: &'static str, takes: ParamType, default: Option<&'static str>) -> Param {
    Param {
        default,
        ..Param::required(name, takes, "")
    }
}

const TEXT: ParamType = ParamType::Text { max_bytes: 20 };
static ACQUIRE: [Param; 2] = [
    param("resource_id", TEXT, None),
    param(
        "lock_type",
        ParamType::Choice(&["exclusive", "shared"]),
        Some("\"exclusive\""),
    ),
];
static CONSUME: [Param; 2] = [
    param("broker", ParamType::Node(&["server"]), None),
    param("queue", TEXT, None),
];
static WRITE: [Param; 2] = [
    param("key", TEXT, None),
    param("value", ParamType::Json, None),
];
static READ: [Param; 2] = [
    param("key", TEXT, None),
    param("times", ParamType::Int { min: 1, max: 9 }, Some("1")),
];

static OPERATIONS: [Operation; 5] = [
    Operation {
        name: "acquire",
        at: &["client"],
        args: &ACQUIRE,
        says: "",
    },
    Operation {
        name: "consume",
        at: &["client"],
        args: &CONSUME,
        says: "",
    },
    Operation {
        name: "read",
        at: &["server"],
        args: &READ,
        says: "",
    },
    Operation {
        name: "write",
        at: &["server"],
        args: &WRITE,
        says: "",
    },
    Operation {
        name: "metrics",
        at: &["server"],
        args: &[],
        says: "",
    },
];

const fn http_route(
    method: &'static str,
    path: &'static str,
    operation: &'static str,
) -> HttpRoute {
    let performer = HttpTarget::Asked;
    HttpRoute {
        method,
        path,
        at: &["server"],
        operation,
        asked: None,
        performer,
        query: &[],
        body: &[],
    }
}

/// One form of each shape: a client named in the body, the server as an argument, the server as the
/// performer, and an argument in the path.
static ROUTES: [HttpRoute; 5] = [
    HttpRoute {
        performer: HttpTarget::Client {
            role: "client",
            key: "client_id",
        },
        body: &[
            HttpKey::required("resource_id"),
            HttpKey::optional("lock_type"),
        ],
        ..http_route("POST", "/acquire", "acquire")
    },
    HttpRoute {
        performer: HttpTarget::Client {
            role: "client",
            key: "consumer_id",
        },
        asked: Some("broker"),
        query: &[HttpKey::required("queue")],
        ..http_route("GET", "/consume", "consume")
    },
    HttpRoute {
        query: &[HttpKey::optional("times")],
        ..http_route("GET", "/read/{key}", "read")
    },
    HttpRoute {
        body: &[HttpKey::required("value")],
        ..http_route("POST", "/write/{key}", "write")
    },
    http_route("GET", "/metrics", "metrics"),
];

static SPEC: LabSpec = LabSpec {
    operations: &OPERATIONS,
    http: &ROUTES,
    ..LabSpec::EMPTY
};
static SPEC_WITHOUT_ROUTES: LabSpec = LabSpec {
    operations: &OPERATIONS,
    ..LabSpec::EMPTY
};

fn with_parse_context<T>(spec: &'static LabSpec, body: impl FnOnce(&ParseContext<'_>) -> T) -> T {
    let names = ["S1", "S2", "ann", "bob"].map(String::from);
    body(&ParseContext {
        spec,
        names: &names,
        roles: &["server", "server", "client", "client"],
        machine: None,
    })
}

/// The action as JSON, or the error.
fn parse_to_json_or_error(line: &str) -> String {
    with_parse_context(&SPEC, |cx| match parse(line, cx) {
        Ok(action) => action.json(cx.names),
        Err(e) => e.to_string(),
    })
}

#[test]
fn every_kind_of_route_becomes_a_request_for_its_operation() {
    for (line, action) in [
        (
            r#"POST S2 /acquire {"resource_id":"r","client_id":"bob","lock_type":"shared"}"#,
            r#"{"node":"bob","op":"acquire","args":{"resource_id":"r","lock_type":"shared"}}"#,
        ),
        (
            r#"  POST  S1   /acquire   { "resource_id" : "r" }  "#,
            r#"{"node":"ann","op":"acquire","args":{"resource_id":"r"}}"#,
        ),
        (
            "GET S2 /consume?queue=jobs&consumer_id=bob",
            r#"{"node":"bob","op":"consume","args":{"broker":"S2","queue":"jobs"}}"#,
        ),
        (
            "GET S1 /consume?queue=",
            r#"{"node":"ann","op":"consume","args":{"broker":"S1","queue":""}}"#,
        ),
        (
            "GET S2 /read/user_123",
            r#"{"node":"S2","op":"read","args":{"key":"user_123"}}"#,
        ),
        (
            "GET S2 /read/5?times=5",
            r#"{"node":"S2","op":"read","args":{"key":"5","times":5}}"#,
        ),
        (
            "GET S2 /read/a%2Fb%20c+d",
            r#"{"node":"S2","op":"read","args":{"key":"a/b c+d"}}"#,
        ),
        (
            "GET S1 /consume?queue=a+b%26%C3%A4",
            r#"{"node":"ann","op":"consume","args":{"broker":"S1","queue":"a b&ä"}}"#,
        ),
        (
            r#"POST S1 /write/k {"value":{"b":[1, 2]}}"#,
            r#"{"node":"S1","op":"write","args":{"key":"k","value":{"b":[1,2]}}}"#,
        ),
        (
            "GET S2 /metrics",
            r#"{"node":"S2","op":"metrics","args":{}}"#,
        ),
    ] {
        let expected = format!("{{\"request\":{action}}}");
        assert_eq!(parse_to_json_or_error(line), expected, "{line}");
        // The operation's JSON form gives the same action.
        with_parse_context(&SPEC, |cx| {
            let doc = JsonValue::parse(&expected).expect("JSON");
            assert_eq!(parse(line, cx), read_action(&doc, cx), "{line}");
        });
    }
}

#[test]
fn errors_in_a_line_give_their_column() {
    let acquire = "POST <server> /acquire {\"resource_id\":…, \"lock_type\":…?, \"client_id\":…?}";
    let forms = format!(
        "{acquire}; GET <server> /consume?queue=…&consumer_id=…?; GET <server> /read/{{key}}?times=…?; POST <server> \
         /write/{{key}} {{\"value\":…}}; GET <server> /metrics"
    );
    for (line, expected) in [
        ("", format!("column 1: expected a method, a process and a path: {forms}")),
        ("GET S1", format!("column 7: expected a method, a process and a path: {forms}")),
        ("GET S1 /locks", format!("column 8: this lab has no GET /locks; it has {forms}")),
        ("get S1 /metrics", format!("column 8: this lab has no get /metrics; it has {forms}")),
        ("GET S1 /read/", format!("column 8: this lab has no GET /read/; it has {forms}")),
        ("GET S1 metrics", format!("column 8: this lab has no GET metrics; it has {forms}")),
        ("GET S3 /metrics", "column 5: there is no process \"S3\" (available: S1, S2)".into()),
        ("GET ann /metrics", "column 5: ann is a client; expected one of S1, S2".into()),
        ("GET S1 /metrics {}", "column 17.body: GET <server> /metrics takes no body".into()),
        ("GET S1 /metrics?x=1", "column 8: unknown key \"x\" in the query (no keys are allowed here)".into()),
        (
            "GET S1 /consume?queue=a&Queue=b",
            "column 8: unknown key \"Queue\" in the query (valid keys: queue, consumer_id)".into(),
        ),
        ("GET S1 /consume?queue=a&queue=b", "column 8: the key \"queue\" appears twice in the query".into()),
        (
            "GET S1 /consume",
            "column 8: the key \"queue\" is missing from the query: GET <server> /consume?queue=…&consumer_id=…?"
                .into(),
        ),
        (
            "GET S1 /consume?queue=a&consumer_id=eve",
            "column 8: there is no process \"eve\" (available: ann, bob)".into(),
        ),
        ("GET S1 /read/%4", "column 8: expected two hex digits after each % in %4".into()),
        ("GET S1 /read/%ff", "column 8: %ff does not decode to valid UTF-8".into()),
        ("GET S1 /read/k?times=ten", "column 8.times: expected a whole number from 1 to 9, found \"ten\"".into()),
        ("GET S1 /read/123456789012345678901", "column 8.key: this text is 21 bytes long; the limit is 20".into()),
        ("POST S1 /acquire", "column 17.body: the key \"resource_id\" is missing".into()),
        ("POST S1 /acquire []", "column 18.body: expected an object, found []".into()),
        (
            "POST S1 /acquire {",
            "column 18.body: this is not valid JSON: EOF while parsing an object at line 1 column 1".into(),
        ),
        (
            r#"POST S1 /acquire {"resource_id":"r","client_id":"S1"}"#,
            "column 18.body.client_id: S1 is a server; expected one of ann, bob".into(),
        ),
        (
            r#"POST S1 /acquire {"resource_id":"r","client_id":"client_Z"}"#,
            "column 18.body.client_id: there is no process \"client_Z\" (available: ann, bob)".into(),
        ),
        (
            r#"POST S1 /acquire {"resource_id":"r","lock":"x"}"#,
            "column 18.body.lock: unknown key (valid keys: resource_id, lock_type, client_id)".into(),
        ),
    ] {
        assert_eq!(parse_to_json_or_error(line), expected, "{line}");
    }
    let error = with_parse_context(&SPEC_WITHOUT_ROUTES, |cx| parse("GET S1 /metrics", cx))
        .expect_err("no forms");
    assert_eq!(
        error.what,
        "this lab has no HTTP forms; use \"request\" instead"
    );
}

#[test]
fn a_scenario_takes_a_line_or_an_object_and_names_the_path() {
    let read = |json: &str| {
        with_parse_context(&SPEC, |cx| {
            match read_action(&JsonValue::parse(json).expect("JSON"), cx) {
                Ok(action) => action.json(cx.names),
                Err(e) => e.to_string(),
            }
        })
    };
    let written = r#"{"request":{"node":"S1","op":"write","args":{"key":"k","value":1}}}"#;
    assert_eq!(
        read(r#"{"http":"POST S1 /write/k {\"value\":1}"}"#),
        written
    );
    assert_eq!(
        read(r#"{"http":{"method":"POST","node":"S1","path":"/write/k","body":{"value":1}}}"#),
        written
    );
    for (json, expected) in [
        (r#"{"http":7}"#, "$.http: expected a line such as"),
        (
            r#"{"http":"GET S9 /metrics"}"#,
            "$.http: there is no process \"S9\"",
        ),
        (
            r#"{"http":"POST S1 /write/k {\"valu\":1}"}"#,
            "$.http.body: the key \"value\" is missing",
        ),
        (
            r#"{"http":{"method":"GET","node":"S1"}}"#,
            "$.http: the key \"path\" is missing",
        ),
        (
            r#"{"http":{"method":"GET","node":"S9","path":"/metrics"}}"#,
            "$.http.node: there is no process \"S9\"",
        ),
        (
            r#"{"http":{"method":"GET","node":"S1","path":"/x"}}"#,
            "$.http.path: this lab has no GET /x",
        ),
        (
            r#"{"http":{"method":"GET","node":"S1","path":"/metrics","port":1}}"#,
            "$.http.port: unknown key",
        ),
        (
            r#"{"http":{"method":"GET","node":"S1","path":"/metrics","body":{}}}"#,
            "$.http.body: GET <server> /metrics",
        ),
        (
            r#"{"http":{"method":"POST","node":"S1","path":"/write/k","body":{"value":1,"x":2}}}"#,
            "$.http.body.x: unknown key",
        ),
    ] {
        let found = read(json);
        assert!(found.starts_with(expected), "{json}: {found}");
    }
}

/// Every form names only existing arguments, and supplies all required ones.
#[test]
fn the_routes_of_all_labs_match_their_operations() {
    for spec in LABS.iter().map(|lab| lab.spec()).chain([&SPEC]) {
        for route in spec.http {
            let usage = route.usage();
            let operation = spec
                .operation(route.operation)
                .unwrap_or_else(|| panic!("{usage} asks for an operation"));
            let pieces = route
                .path
                .split('/')
                .filter_map(|p| p.strip_prefix('{').and_then(|p| p.strip_suffix('}')));
            let keys = route.query.iter().chain(route.body).map(|key| key.name);
            let given: Vec<&str> = pieces.chain(keys).chain(route.asked).collect();
            for name in &given {
                assert!(
                    operation.args.iter().any(|p| p.name == *name),
                    "{usage}: there is no argument {name}"
                );
            }
            let mut sorted = given.clone();
            sorted.sort_unstable();
            sorted.dedup();
            assert_eq!(sorted.len(), given.len(), "{usage} gives an argument twice");
            for param in operation.args.iter().filter(|p| p.default.is_none()) {
                assert!(
                    given.contains(&param.name),
                    "{usage} leaves {} out",
                    param.name
                );
            }
            let target_roles: &[&str] = match route.performer {
                HttpTarget::Asked => route.at,
                HttpTarget::Client { role, .. } => &[role],
            };
            let fits = |role: &&str| operation.is_taken_by(role);
            assert!(
                target_roles.iter().all(fits),
                "{usage}: {target_roles:?} do not perform {}",
                operation.name
            );
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::with_cases(4_000) })]

    #[test]
    fn arbitrary_lines_do_not_panic(line in ".{0,80}") {
        parse_to_json_or_error(&line);
    }

    #[test]
    #[ignore = "long: cargo xtask test runs it"]
    fn lines_with_a_valid_prefix_do_not_panic(
        method in "GET|POST|P", node in "S1|S2|ann|S", path in "/(read|write|consume|acquire|metrics)?",
        rest in "[/?&=%+a-z0-9{}\":ä \\[\\],]{0,40}",
    ) {
        let found = parse_to_json_or_error(&format!("{method} {node} {path}{rest}"));
        prop_assert!(found.starts_with('{') || found.starts_with("column "), "{found}");
    }

    #[test]
    fn percent_encoding_round_trips(text in ".{1,5}") {
        let encoded: String = text.bytes().map(|b| format!("%{b:02x}")).collect();
        let json = parse_to_json_or_error(&format!("GET S1 /consume?queue={encoded}"));
        prop_assert!(json.contains(&format!("\"queue\":{}}}", quote(&text))), "{json}");
    }
}
