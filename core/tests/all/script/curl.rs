//! Requests as assignments write them.

use super::*;
use lightcone_script::edit::rename_process;
use lightcone_script::{compile_edition, is_script, print};

fn post(url: &str, body: &str) -> String {
    format!("curl -X POST http://localhost:{url} \\\n  -H 'Accept: */*' \\\n  -d '{body}'\n")
}

#[track_caller]
fn assert_same_run(text: &str, plain: &str) {
    assert_eq!(run(text).hash(), run(plain).hash(), "{text}");
}

#[test]
fn every_shell_spelling_is_the_same_request() {
    for text in [
        &post("7002/write/k", r#"{"value": "a # b"}"#),
        &post("7002/write/k", "{\n\n \"value\": \"a # b\"\n}").replace('\n', "\r\n"),
        r#"$ curl -sSXPOST --json '{"value":"a # b"}' 127.0.0.1:7002/write/k | jq . # it's M"#,
        r#"curl "http://cache-2:5000/write/k" -d "{\"value\":\"a # b\"}" > /dev/null 2>&1; echo"#,
        "curl.exe 'localhost:7012/write/k' `\n -d '{\\\"value\\\":\\\"a # b\\\"}'",
        "```sh\necho \"A -> B\"\ncurl --url c2/write/k –d ‘{“value”: “a # b”}’\n```",
    ] {
        assert!(is_script(BUILT_IN, text), "{text}");
        assert_same_run(text, "lab mesi\nC2 write k \"a # b\"");
    }
}

#[test]
fn calls_keep_the_timing_of_the_shell() {
    let text = "lab mesi\nat 5: curl c0/read/x &\ncurl c1/read/x\nsleep 2\ncurl c4/read/x && curl c0/status";
    assert_same_run(
        text,
        "lab mesi\nat 5: C1 read x & C2 read x\nwait 2000\nC5 read x, C1 status",
    );
}

#[test]
fn clients_take_the_names_in_the_bodies() {
    let calls = ["till", "client_A", "web shop", "app"].map(|name| {
        post(
            "8002/acquire",
            &format!(r#"{{"resource_id":"a","client_id":"{name}"}}"#),
        )
    });
    let text = calls.concat() + "curl 's1/locks?client_id=till'\ncurl s1/status\ncrash app";
    let script = compiled(&text);
    assert_eq!(
        script.scenario.display_names()[5..],
        ["client_A", "till", "web shop", "app"]
    );
    assert!(script.notes[0].contains("localhost:8002 is S2"));
    assert!(script.notes[0].contains("\"till\" is client_B"));
    assert_eq!(script.placements[1].line, 4);
    assert_eq!(&text[script.placements[1].span.clone()], calls[1].trim());
    let renamed = rename_process(&script, 6, "desk").unwrap();
    assert!(renamed.text().ends_with(&text.replace("till", "desk")));
    assert!(
        rename_process(&script, 1, "Oslo")
            .unwrap()
            .text()
            .ends_with(&text)
    );
}

#[test]
fn the_http_form_takes_the_users_names() {
    assert_same_run(
        "lab queue\nnames w2=clerk\nPOST b1 /consume {\"queue\":\"q\",\"consumer_id\":\"clerk\"}",
        "lab queue\nw2 consume q b1",
    );
    assert_same_run(
        "lab causal-kv\nnames EU US\nPUT US /put {\"key\":\"EU\",\"value\":\"US\",\"vector\":{\"EU\":1}}",
        "lab causal-kv\nclient1 put node2 EU US {\"node1\":1}",
    );
}

fn queue_demo(gap: &str, id: &str) -> String {
    let produce = post("9001/produce", r#"{"queue":"q","message":1}"#);
    let calls = [
        post("9002/consume", r#"{"queue":"q","consumer_id":"ann"}"#),
        post("9002/consume", r#"{"queue":"q","consumer_id":"bo"}"#),
        post("9001/ack", &format!(r#"{{"message_id":"{id}"}}"#)),
        post("9001/ack", "{}"),
    ];
    produce.repeat(2) + &calls.join(gap)
}

#[test]
fn an_ack_comes_from_the_consumer_of_its_message() {
    let script = compiled(&queue_demo("wait 100\n", "p1-1"));
    let printed = print(BUILT_IN, &script.scenario);
    assert!(
        printed.contains("ann ack") && printed.contains("bo ack"),
        "{printed}"
    );
    assert_error(
        &queue_demo("", "<id>"),
        r#"line 15, column 6: there is no message "<id>"; use "p1-1" or "p1-2""#,
    );
}

#[test]
fn an_ack_with_an_unknown_key_does_not_blame_its_message() {
    let demo = queue_demo("", r#"p1-1","colour":"red"#);
    let error = compile(&demo, None).unwrap_err().to_string();
    assert!(error.contains("colour"), "{error}");
}

#[test]
fn a_demo_does_not_wait_for_the_visibility_timeout() {
    assert_same_run(&queue_demo("", "p1-1"), &queue_demo("wait 100\n", "p1-1"));
}

#[test]
fn a_replicated_write_is_buffered_until_its_dependency_arrives() {
    let put = post("5001/put", r#"{"key":"x","value":1}"#);
    let replicate = |clock| {
        post(
            "5003/replicate",
            &format!(r#"{{"key":"y","value":2,{clock}}}"#),
        )
    };
    let first = replicate(r#""sender":"node1","vector":[1,0,0]"#);
    for clock in [
        r#""sender":"node2","vector_clock":{"node1":1,"node2":1}"#,
        r#""sender":"node1","clock":[2,0,0]"#,
    ] {
        let early = replicate(clock);
        assert_eq!(records(&run(&early), RecordKind::Deliver).count(), 0);
        for cause in [&put, &first] {
            let run = run(&format!("{early}{cause}{early}curl node3/get/y\nsettle"));
            assert_eq!(records(&run, RecordKind::Deliver).count(), 6);
            assert_eq!(records(&run, RecordKind::Violation).count(), 0);
        }
    }
    let load = run(
        "lab causal-kv\nworkload replicate count=9 every=5 & workload put count=9 every=5\nsettle",
    );
    assert_eq!(records(&load, RecordKind::Violation).count(), 0);
}

#[test]
fn a_faulty_call_is_located() {
    for (text, error) in [
        (
            "curl s1/acquire \\\n -d '{",
            "line 2, column 5: this quote is not closed",
        ),
        (
            "curl s1/acquire \\\n -d '{}'",
            "line 2, column 5: body: the key",
        ),
        (
            "curl s1/acquire -d @file",
            "line 1, column 20: expected a JSON object",
        ),
        ("curl -F a s1/acquire", "line 1, column 6: curl's option"),
        (
            "curl $URL/locks",
            "line 1, column 6: a script has no shell variables",
        ),
        ("curl s99/locks", "line 1, column 6: \"s99\" ends in 99"),
        ("curl s1/status", "line 1, column 8: the paths do not say"),
        (
            "lab zk-lock\ncurl s1/locks",
            "line 2, column 1: this lab takes no HTTP",
        ),
    ] {
        assert_error(text, error);
    }
}

#[test]
fn a_half_typed_call_does_not_panic() {
    let text = "at 1: curl -sX POST 'http://é2/write/ü?' \\\n -d \"{\\\"value\\\":1}\" | jq &;";
    for (at, c) in text.char_indices() {
        let _ = compile(&text[..at], None);
        let _ = compile(&[&text[..at], &text[at + c.len_utf8()..]].concat(), None);
    }
}

#[test]
fn a_process_may_still_be_called_curl() {
    assert_same_run("curl -> api: GET /x", "A -> B: GET /x");
    assert_same_run("names curl\ncurl send P2 a/b", "P1 send P2 a/b");
}

/// The names of the processes that have records of this kind, in their order.
fn actors(run: &Run, kind: RecordKind) -> Vec<&str> {
    let name = |id| &*run.display_names()[usize::from(run.trace().record(id).node)];
    records(run, kind).map(name).collect()
}

#[test]
fn different_addresses_are_different_nodes() {
    for (addresses, nodes) in [
        (["node2.local", "node1.local", "node10.local"], "2 1 3"),
        (
            ["localhost:8010", "localhost:8020", "127.0.0.1:8010"],
            "1 2 1",
        ),
        (
            ["localhost:8001", "localhost:9001", "localhost:7001"],
            "2 3 1",
        ),
        (["a1:80", "b1:80", "a1:81"], "1 3 2"),
        (["localhost:8003", "cache3", "127.0.0.1:8003"], "3 3 3"),
    ] {
        let calls = addresses.map(|address| format!("curl {address}/read/x\n"));
        let plain = nodes.split(' ').map(|node| format!("C{node} read x\n"));
        assert_same_run(
            &format!("lab mesi\n{}", calls.concat()),
            &format!("lab mesi\n{}", String::from_iter(plain)),
        );
    }
}

#[test]
fn anonymous_requests_do_not_queue_behind_each_other() {
    let put = |node: u8| format!(r#"curl node{node}/put -d '{{"key":"x","value":{node}}}'"#);
    assert_same_run(
        &format!("{} &\n{}&\n{}\n{}", put(1), put(2), put(3), put(2)),
        "lab causal-kv\nclient1 put node1 x 1 & client2 put node2 x 2 & client3 put node3 x 3\n\
         client1 put node2 x 2",
    );

    let acquire = |name: &str, lock: &str| {
        post(
            "8001/acquire",
            &format!(r#"{{"resource_id":"{lock}","client_id":"{name}"}}"#),
        )
    };
    let calls = [
        acquire("cook", "pan"),
        acquire("chef", "pot"),
        acquire("cook", "pot"),
    ];
    let text = calls.concat() + "curl localhost:8001/locks";
    assert_eq!(
        actors(&run(&text), RecordKind::Reply),
        ["cook", "chef", "client_C"]
    );

    // The service has answered "queued", so the last call does not sit through cook's retries.
    assert_eq!(compiled(&text).waits().next(), None);
    assert!(compiled(&text).scenario.until_us < 1_000_000);
    let released = lightcone_script::compile_edition(lightcone_labs::BUILT_IN, &text, 3);
    assert_eq!(
        Vec::from_iter(released.unwrap().waits()),
        ["line 10 waited for the retries of cook, whose request has no answer yet"]
    );
}

#[test]
fn an_ack_comes_from_the_consumer_that_got_the_message_last() {
    let consume = |name| {
        post(
            "9001/consume",
            &format!(r#"{{"queue":"q","consumer_id":"{name}"}}"#),
        )
    };
    let start = post("9001/produce", r#"{"queue":"q","message":1}"#) + &consume("ann");
    let second = consume("bo");
    for (rest, sender) in [
        (
            format!(
                "crash ann\nsleep 3\n{second}{}",
                post("9001/ack", r#"{"message_id":"p1-1"}"#)
            ),
            "bo",
        ),
        // The second consumer gets nothing.
        (format!("{second}{}", post("9001/ack", "{}")), "ann"),
    ] {
        let run = run(&format!("{start}{rest}"));
        assert_eq!(actors(&run, RecordKind::Reply).last(), Some(&sender));
        let reply = records(&run, RecordKind::Reply).last().unwrap();
        assert!(
            run.data(reply).contains(r#""ok":true"#),
            "{}",
            run.data(reply)
        );
    }
}

#[test]
fn no_part_of_a_line_is_skipped() {
    for (line, error) in [
        (
            "echo x && docker stop node1",
            "column 11: a script runs no shell",
        ),
        ("echo x; sleep 2", "column 9: put this sleep"),
        ("docker stop lock3", "column 1: a script runs no shell"),
        (
            "curl node1/get/x || docker stop node1",
            "column 21: a script runs no shell",
        ),
        (
            "curl node1/get/x || curl node2/get/x",
            "column 21: put this request",
        ),
        ("echo x && curl node1/get/x", "column 11: put this request"),
        ("curl node1/get/x && sleep 2", "column 21: put this sleep"),
        ("curl node1/get/{x,y}", "column 11: curl would make several"),
        (
            "curl node1/get/k[1-3]",
            "column 11: curl would make several",
        ),
        ("curl node1/get/x>out.json", "column 6: a shell would read"),
        (
            "curl node1/get/x > out -X DELETE",
            "column 24: this would be skipped",
        ),
    ] {
        assert_error(
            &format!("curl node1/get/y\n{line}"),
            &format!("line 2, {error}"),
        );
    }
    let error = compile("curl node1/get/y\ndocker stop node1", None).unwrap_err();
    assert!(error.message.contains("crash node1"), "{error}");
    assert_same_run(
        "echo it's a test\necho a && echo b | tr a b\ncurl 'node1/get/a>b' >> out 2>&1 || true",
        "lab causal-kv\nclient1 get node1 \"a>b\"",
    );
}

#[test]
fn a_body_may_follow_its_request() {
    let plain = "lab raft-lock\nclient_A acquire oven via=S1\ncrash S2";
    for request in [
        "POST /acquire\n{\n  \"resource_id\": \"oven\"\n}",
        "POST S1 /acquire {\n  \"resource_id\": \"oven\"\n}",
        "POST S1 /acquire\n\n{\"resource_id\": \"oven\"}",
    ] {
        assert_same_run(&format!("lab raft-lock\n{request}\ncrash S2"), plain);
    }
    assert_same_run(
        "lab queue\nPOST b3 /leave\n{\"crash\": {\"node\": \"b3\"}}",
        "lab queue\nPOST b3 /leave\ncrash b3",
    );
}

#[test]
fn the_first_error_shows_lines_that_run() {
    for (text, lab) in [
        (
            r#"curl localhost:8001/lock/acquire -d '{"resource": "a"}'"#,
            "raft-lock",
        ),
        (
            "BASE=http://localhost:9001\ncurl $BASE/queue/orders/enqueue",
            "queue",
        ),
        (
            r#"curl localhost:5001/kv/x -X PUT -d '{"val": 1}'"#,
            "causal-kv",
        ),
        (
            "curl localhost:8001/status\ncurl localhost:8001/cache/x",
            "mesi",
        ),
        (
            r#"curl localhost:8001/acquire -d '{"lock": "a"}'"#,
            "raft-lock",
        ),
        (
            r#"curl localhost:8001/cache -d '{"key":"x","value":1}'"#,
            "mesi",
        ),
    ] {
        let examples = compile(text, None).unwrap_err().examples;
        assert_eq!(examples[0], format!("lab {lab}"), "{text}");
        let run = run(&examples.join("\n"));
        assert_eq!(
            records(&run, RecordKind::Reply).count(),
            examples.len() - 1,
            "{lab}"
        );
    }
    let examples = compile("curl localhost:8001/foo", None)
        .unwrap_err()
        .examples;
    assert_eq!(
        examples
            .iter()
            .filter(|line| line.starts_with("lab "))
            .count(),
        4
    );

    assert_error(
        "curl s1/locks\ncurl b1/produce -d '{}'",
        "line 2, column 8: POST /produce belongs to the lab queue, but GET /locks in line 1 to \
         raft-lock; a script runs one service, so split the file",
    );
}

#[test]
fn each_assumption_comes_with_the_line_that_changes_it() {
    for (text, changed) in [
        ("curl s1/locks\ncrash S2\ncrash S3", "set servers=3\n"),
        (
            "curl s1/locks\ncurl s2/locks\ncurl s3/locks",
            "set servers=3\ncurl s1/locks\n",
        ),
        (
            "lab queue\n# First\np1 produce q 1\ncurl b1/consume -d '{\"queue\":\"q\"}'",
            "lab queue\nset auto_ack=false\n# First\n",
        ),
        (
            r#"curl node2/replicate -d '{"key":"x","value":1,"sender":"node1","vector":[2,0,0]}'"#,
            "break no-anti-entropy\n",
        ),
        (
            "lab total-order\nP1 multicast \"apply 5% interest\"\nP2 multicast \"room 5\"",
            "lab total-order\nP1 multicast \"5% interest\"\n",
        ),
    ] {
        let follow = |script: &CompiledScript| {
            Vec::from_iter(
                script
                    .notes
                    .iter()
                    .filter_map(|note| lightcone_script::follow_note(script, note)),
            )
        };
        let [change] = &follow(&compiled(text))[..] else {
            panic!("{text}");
        };
        assert!(change.text.starts_with(changed), "{}", change.text);
        assert_eq!(follow(&compiled(&change.text)), []);
        assert_ne!(run(&change.text).hash(), run(text).hash());
    }
}

#[test]
fn links_of_the_second_edition_keep_their_hashes() {
    for (text, hash) in [
        (
            r#"curl localhost:8010/locks
curl localhost:8020/locks
echo x && docker stop lock1"#,
            0x7de981e9b0556d9d,
        ),
        (
            r#"curl localhost:5001/put -d '{"key":"x","value":1}' &
curl localhost:5002/put -d '{"key":"x","value":2}'
curl localhost:5001/get/x>out.json"#,
            0x6c65aef6bf674608,
        ),
        (
            r#"curl b1/produce -d '{"queue":"q","message":1}'
curl b1/consume -d '{"queue":"q","consumer_id":"ann"}'
crash ann
sleep 3
curl b1/consume -d '{"queue":"q","consumer_id":"bo"}'
curl b1/ack -d '{"message_id":"p1-1"}'"#,
            0x64619041c670ed10,
        ),
        (
            r#"curl b1/produce -d '{"queue":"q","message":1}'
curl b1/consume -d '{"queue":"q","consumer_id":"ann"}'
curl b1/consume -d '{"queue":"q","consumer_id":"bo"}'
curl -X POST b1/ack"#,
            0x866f14d7aab8af93,
        ),
    ] {
        let script = compile_edition(lightcone_labs::BUILT_IN, text, 2).unwrap();
        assert_eq!(
            lightcone_engine::run(script.scenario).hash(),
            hash,
            "{text}"
        );
    }
}

#[test]
fn a_second_ack_without_an_id_gets_a_note() {
    let consume = "curl b1/consume -d '{\"queue\":\"q\"}'\n";
    let ack = "curl -X POST b1/ack\n";
    let notes = |lines: [&str; 4]| {
        let text = format!(
            "lab queue\np1 produce q m\np1 produce q n\n{}",
            lines.concat()
        );
        compiled(&text).notes.join("\n")
    };
    let repeated = notes([consume, consume, ack, ack]);
    assert!(
        repeated.contains(
            "line 7 has no message_id, so it is about the latest message again; use \"p1-1\""
        ),
        "{repeated}"
    );
    assert!(!notes([consume, ack, consume, ack]).contains("again"));
}

#[test]
fn the_first_error_names_what_a_script_lacks() {
    for (text, advice) in [
        ("KEY=x\ncurl n1/get/$KEY", "has no shell variables"),
        ("export URL=n1\ncurl ${URL}/get/x", "has no shell variables"),
        (
            "lab causal-kv\nX=$(curl n1/get/x)",
            "a line that starts with curl",
        ),
        (
            "lab causal-kv\nfor i in 1 2; do curl n$i/get/x; done",
            "a line that starts with curl",
        ),
        ("curl n1/lock/take\ncurl n1/queue/push", "split the file"),
        ("colour=red\ncurl n1/get/x", "there is no setting"),
    ] {
        let error = lightcone_script::compile(lightcone_labs::BUILT_IN, text, None).unwrap_err();
        assert!(error.message.contains(advice), "{text}: {error}");
    }
}

#[test]
fn the_paths_choose_the_lab_without_curl_too() {
    let body = r#"{"resource_id": "oven", "client_id": "client_B"}"#;
    let with_curl = format!("curl s1/acquire -d '{body}'\ncurl s1/locks");
    for text in [
        format!("POST /acquire\n{body}\nGET /locks"),
        format!("POST S1 /acquire {body}\nGET S1 /locks"),
    ] {
        assert_same_run(&text, &with_curl);
        assert_eq!(
            compiled(&text).notes[0],
            "the requests are simulated in raft-lock"
        );
    }
    assert_error("GET /status", "line 1, column 5: the paths do not say");
}

#[test]
fn a_request_in_a_message_chooses_no_lab() {
    for text in [
        "P1 send P2 \"a GET /locks\"",
        "names API DB\nAPI send DB /locks",
        "names as api\nas send api \"then: curl a/locks\"",
    ] {
        assert_eq!(compiled(text).scenario.lab.spec().id, "vector-clocks");
    }
}

#[test]
fn clients_take_the_names_in_the_bodies_without_curl_too() {
    let consume = |name| format!(r#"POST b1 /consume {{"queue": "q", "consumer_id": "{name}"}}"#);
    for (lines, names) in [
        (vec![consume("baker")], ["baker", "w2"]),
        (vec![consume("baker"), consume("w1")], ["w1", "baker"]),
        (
            vec![format!("at 5: {} & {}", consume("ann"), consume("bo"))],
            ["ann", "bo"],
        ),
        (
            vec![
                "p1 produce q m".into(),
                format!("when b1 receive: {}", consume("ann")),
            ],
            ["ann", "w2"],
        ),
    ] {
        let scenario = compiled(&format!("lab queue\n{}", lines.join("\n"))).scenario;
        assert!(
            scenario.display_names().ends_with(&names.map(String::from)),
            "{lines:?}"
        );
    }
    assert_same_run(
        &format!("lab queue\n{}", consume("baker")),
        r#"curl b1/consume -d '{"queue": "q", "consumer_id": "baker"}'"#,
    );
}

#[test]
fn a_body_on_several_lines_may_follow_any_path() {
    for (request, plain) in [
        (
            "POST /write/{key}\n{\n  \"value\": 5\n}",
            r#"C1 write "{key}" 5"#,
        ),
        (
            "POST /write/{key} {\n  \"value\": 5\n}",
            r#"C1 write "{key}" 5"#,
        ),
        ("at 7: POST /write/x\n{\"value\": 5}", "at 7: C1 write x 5"),
        (
            "POST /write/x\n{\"value\": {\"a\": 1}}",
            r#"C1 write x {"a":1}"#,
        ),
        (
            "POST /write/x {\"value\": {\"a\": 1}\n}",
            r#"C1 write x {"a":1}"#,
        ),
    ] {
        assert_same_run(
            &format!("lab mesi\n{request}"),
            &format!("lab mesi\n{plain}"),
        );
    }
}

#[test]
fn a_route_of_several_labs_has_no_owner() {
    for (text, error) in [
        (
            "curl s1/locks\ncurl s2/\ncurl s3/",
            "line 2, column 8: the simulated service has no GET /;",
        ),
        (
            "GET /locks\nGET /\nGET /",
            "line 2, column 5: the simulated service has no GET /;",
        ),
        (
            "lab queue\nGET /\nGET /locks",
            "line 3, column 5: the simulated service has no GET /locks;",
        ),
        (
            "GET /\nGET /keys\nGET /locks\nGET /keys",
            "line 3, column 5: GET /locks belongs to the lab raft-lock, but GET /keys in line 2 to causal-kv",
        ),
    ] {
        assert_error(text, error);
    }
}

#[test]
fn text_after_a_body_is_skipped_as_in_released_scripts_but_with_a_note() {
    let write = "lab mesi\nPOST C1 /write/x {\"value\": 5}";
    let text = format!("{write} & GET C2 /status");
    assert_same_run(&text, write);
    assert_eq!(
        compiled(&text).notes,
        ["the text after the body of line 2 is skipped; put it on a line of its own"]
    );
    assert_eq!(compiled(&format!("{write} # five")).notes, [""; 0]);
}
