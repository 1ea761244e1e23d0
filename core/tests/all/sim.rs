//! Tests the simulator's semantics rule by rule, using a toy protocol.

mod network;
mod toy;

use crate::common::{TestRng, parse_scenario, parsed_trace_lines, scaled_cases, trace_lines};
use lightcone_core::engine::{Run, run};
use lightcone_core::scenario::Scenario;
use lightcone_figures::{ViewId, ViewSource};
use serde_json::Value;
use toy::LAB;

/// Runs the toy protocol over 10 ms links. Each line of `actions` has the form `when act`.
fn run_toy(actions: &str) -> Run {
    let mut scenario = Scenario::empty(&LAB);
    scenario.network.delay = lightcone_core::spec::Delay::Constant(10_000);
    for line in actions.lines().map(str::trim).filter(|l| !l.is_empty()) {
        let (when, action) = line.split_once(' ').expect("a time and an act");
        let number = |text: &str| text.parse::<u64>().expect("the text is a number");
        let when = match when.strip_prefix('#') {
            Some(id) => lightcone_core::trace::ActionTime::After(number(id) as u32),
            None => lightcone_core::trace::ActionTime::At(number(when) * 1000),
        };
        let action = scenario
            .read_action(action)
            .unwrap_or_else(|e| panic!("{e}: {action}"));
        scenario
            .acts
            .push(lightcone_core::trace::PlannedAction { when, act: action });
    }
    assert_eq!(scenario.processes().len(), 3);
    run(scenario)
}

/// Each record from `from` on as `time process kind label`.
fn record_summaries_from(run: &Run, from: usize) -> Vec<String> {
    let text = |v: &Value| v.as_str().unwrap_or("-").to_string();
    let summarize = |l: &Value| {
        let at_us = l["at_us"].as_u64().expect("the field is a number");
        format!(
            "{} {} {} {}",
            at_us / 1000,
            text(&l["node"]),
            text(&l["kind"]),
            text(&l["label"])
        )
    };
    parsed_trace_lines(run)
        .iter()
        .skip(from)
        .map(summarize)
        .collect()
}

/// Each record after the three boots.
fn record_summaries(run: &Run) -> Vec<String> {
    record_summaries_from(run, 3)
}

fn disk_value(run: &Run, process: usize) -> String {
    run.frame().processes[process].fields[0].value.clone()
}

const BURST: &str = r#"5 {"request":{"node":"P1","op":"burst"}}"#;

#[test]
fn effects_take_place_in_order_and_sends_in_a_row_are_one_event() {
    let run = run_toy(BURST);
    let records = record_summaries(&run);
    let step = [
        "5 P1 request burst",
        "5 P1 state first",
        "5 P1 send one to P2",
        "5 P1 persist kept",
        "5 P1 send two to P2, P3",
        "5 P1 local last",
        "5 P1 reply done",
    ];
    assert_eq!(records[..7], step);
    assert_eq!(disk_value(&run, 0), "101");
}

#[test]
fn a_lab_without_cards_shows_its_fields_in_the_system_view() {
    let run = run_toy(BURST);
    let index = lightcone_diagram::DiagramIndex::of(&run);
    let view = ViewSource::of(&run, &index).view(&ViewId::System);
    let expected = format!("{}; disk: {}", run.names()[0], disk_value(&run, 0));
    assert_eq!(view.draw((640.0, 360.0)).alternative[0], expected);
}

#[test]
fn a_reply_names_its_request_and_the_operation() {
    let reply = parsed_trace_lines(&run_toy(BURST))
        .into_iter()
        .find(|l| l["kind"] == "reply")
        .expect("a reply");
    assert_eq!(
        (
            reply["data"]["request"].as_u64(),
            reply["data"]["op"].as_str()
        ),
        (Some(3), Some("burst"))
    );
}

#[test]
fn a_crash_in_the_middle_of_a_step_cancels_the_rest() {
    // Records 0 to 2 are the boots, 3 the request, 4 the state, 5 the first send.
    let actions = format!(
        "{BURST}\n#5 {{\"crash\":{{\"node\":\"P1\"}}}}\n50 {{\"restart\":{{\"node\":\"P1\"}}}}"
    );
    let run = run_toy(&actions);
    let records = record_summaries(&run);
    let expected = [
        "5 P1 request burst",
        "5 P1 state first",
        "5 P1 send one to P2",
        "5 P1 crash crash",
        "15 P2 receive one",
        "15 P2 state got one",
        "50 P1 restart disk 1",
    ];
    assert_eq!(
        records, expected,
        "nothing was persisted, sent to all, or answered"
    );
    assert_eq!(disk_value(&run, 0), "2");
}

#[test]
fn persisted_state_survives_a_crash() {
    let actions = format!(
        "{BURST}\n#6 {{\"crash\":{{\"node\":\"P1\"}}}}\n50 {{\"restart\":{{\"node\":\"P1\"}}}}"
    );
    assert_eq!(
        record_summaries(&run_toy(&actions))
            .last()
            .map(String::as_str),
        Some("50 P1 restart disk 101")
    );
}

#[test]
fn a_write_at_boot_affects_only_the_booting_process() {
    let run = run_toy(
        r#"5 {"crash":{"node":"P2"}}
           6 {"restart":{"node":"P2"}}
           7 {"request":{"node":"P3","op":"ping","args":{"to":"P1"}}}"#,
    );
    assert_eq!(
        (
            disk_value(&run, 0),
            disk_value(&run, 1),
            disk_value(&run, 2)
        ),
        ("1".into(), "2".into(), "1".into())
    );
}

#[test]
fn a_process_cannot_restart_before_it_has_booted() {
    let run = run_toy(r##"#0 {"restart":{"node":"P3"}}"##);
    let records = record_summaries_from(&run, 0);
    assert_eq!(records.len(), 4);
    assert_eq!(records.iter().filter(|s| s.contains("P3 boot")).count(), 1);
    assert!(records[1].contains("refused"), "{records:?}");
}

#[test]
fn a_pause_in_the_middle_of_a_step_lets_the_rest_follow_on_resume() {
    let actions = format!(
        "{BURST}\n#4 {{\"pause\":{{\"node\":\"P1\"}}}}\n9 {{\"resume\":{{\"node\":\"P1\"}}}}"
    );
    let records = record_summaries(&run_toy(&actions));
    assert_eq!(
        records[2..6],
        [
            "5 P1 pause pause",
            "9 P1 resume resume",
            "9 P1 send one to P2",
            "9 P1 persist kept"
        ]
    );
}

#[test]
fn a_resumed_process_handles_queued_inputs_in_order() {
    let run = run_toy(
        r#"1 {"pause":{"node":"P2"}}
           2 {"request":{"node":"P1","op":"ping","args":{"to":"P2","says":"a"}}}
           3 {"request":{"node":"P3","op":"ping","args":{"to":"P2","says":"b"}}}
           14 {"request":{"node":"P2","op":"ping","args":{"to":"P1","says":"c"}}}
           50 {"resume":{"node":"P2"}}"#,
    );
    let records = record_summaries(&run);
    let late: Vec<&str> = records
        .iter()
        .map(String::as_str)
        .filter(|s| s.starts_with("50 "))
        .collect();
    let expected = [
        "50 P2 resume resume",
        "50 P2 receive a",
        "50 P2 state got a",
        "50 P2 receive b",
        "50 P2 state got b",
        "50 P2 request ping {\"to\":\"P1\",\"says\":\"c\"}",
        "50 P2 send c to P1",
    ];
    assert_eq!(late, expected);
}

#[test]
fn an_overdue_timer_fires_on_resume() {
    let run = run_toy(
        r#"1 {"request":{"node":"P1","op":"arm","args":{"in_ms":10}}}
           2 {"pause":{"node":"P1"}}
           30 {"resume":{"node":"P1"}}"#,
    );
    assert_eq!(
        record_summaries(&run)[2..],
        [
            "30 P1 resume resume",
            "30 P1 timeout tick timeout",
            "30 P1 state tick"
        ]
    );
}

#[test]
fn an_overdue_timer_that_an_earlier_arrival_disarms_does_not_fire() {
    for (text, expected) in [("disarm", 0), ("arm", 1)] {
        let run = run_toy(&format!(
            r#"1 {{"request":{{"node":"P1","op":"arm","args":{{"in_ms":20}}}}}}
               2 {{"request":{{"node":"P2","op":"ping","args":{{"to":"P1","says":"{text}"}}}}}}
               3 {{"pause":{{"node":"P1"}}}}
               30 {{"resume":{{"node":"P1"}}}}"#
        ));
        let records = record_summaries(&run);
        let fired: Vec<&String> = records.iter().filter(|s| s.contains("timeout")).collect();
        assert_eq!(fired.len(), expected, "{records:?}");
        assert!(
            fired.iter().all(|s| s.starts_with("80 ")),
            "armed anew at 30 for 50 ms: {records:?}"
        );
    }
}

#[test]
fn a_crash_cancels_timers() {
    let run = run_toy(
        r#"1 {"request":{"node":"P1","op":"arm","args":{"in_ms":10}}}
           2 {"crash":{"node":"P1"}}
           3 {"restart":{"node":"P1"}}"#,
    );
    assert!(!record_summaries(&run).iter().any(|s| s.contains("timeout")));
}

#[test]
fn an_action_can_fire_a_running_timer() {
    let run = run_toy(
        r#"1 {"request":{"node":"P1","op":"arm","args":{"in_ms":10}}}
           4 {"timeout":{"node":"P1","timer":"tick"}}
           5 {"timeout":{"node":"P1","timer":"tick"}}"#,
    );
    let records = record_summaries(&run);
    let expected = [
        "4 P1 timeout tick timeout",
        "4 P1 state tick",
        "5 - refused refused: P1 has no tick timer running",
    ];
    assert_eq!(records[1..], expected);
}

#[test]
fn simultaneous_actions_follow_events_and_keep_file_order() {
    // The ping sent at 2 arrives at 12, before that instant's crash, which in turn precedes the
    // pause of P3.
    let run = run_toy(
        r#"12 {"crash":{"node":"P2"}}
           12 {"pause":{"node":"P3"}}
           2 {"request":{"node":"P1","op":"ping","args":{"to":"P2"}}}
           12 {"resume":{"node":"P3"}}"#,
    );
    let expected = [
        "2 P1 request ping {\"to\":\"P2\"}",
        "2 P1 send ping to P2",
        "12 P2 receive ping",
        "12 P2 state got ping",
        "12 P2 crash crash",
        "12 P3 pause pause",
        "12 P3 resume resume",
    ];
    assert_eq!(record_summaries(&run), expected);
}

#[test]
fn invalid_actions_are_refused_with_a_reason_and_change_nothing() {
    for (actions, reason) in [
        (r#"1 {"restart":{"node":"P1"}}"#, "P1 is not down"),
        (r#"1 {"resume":{"node":"P1"}}"#, "P1 is not paused"),
        (r#"1 {"heal":{}}"#, "nothing is cut"),
        (
            r#"1 {"message":{"id":0,"drop":true}}"#,
            "this message is not under way",
        ),
        (
            r#"1 {"message":{"from":"P1","to":"P1","n":1,"drop":true}}"#,
            "this message is not under way",
        ),
        (
            r#"1 {"link":{"from":"P1","to":"P1","loss":1}}"#,
            "a process's way to itself is no link that can change",
        ),
        (
            r#"1 {"timeout":{"node":"P1","timer":"tick"}}"#,
            "P1 has no tick timer running",
        ),
    ] {
        let lines = parsed_trace_lines(&run_toy(actions));
        assert_eq!(lines.len(), 4, "{actions}");
        assert_eq!(lines[3]["kind"], "refused");
        assert_eq!(lines[3]["data"]["reason"], reason);
        let action: Value = serde_json::from_str(actions.split_once(' ').expect("two parts").1)
            .expect("the text is valid JSON");
        assert_eq!(lines[3]["data"]["act"], action);
    }
    for (second, reason) in [
        (r#"{"crash":{"node":"P1"}}"#, "P1 is down already"),
        (r#"{"pause":{"node":"P1"}}"#, "P1 is crashed"),
        (r#"{"request":{"node":"P1","op":"burst"}}"#, "P1 is down"),
        (
            r#"{"timeout":{"node":"P1","timer":"tick"}}"#,
            "P1 is crashed",
        ),
    ] {
        let lines = parsed_trace_lines(&run_toy(&format!(
            "1 {{\"crash\":{{\"node\":\"P1\"}}}}\n2 {second}"
        )));
        assert_eq!(lines[4]["data"]["reason"], reason);
    }
}

#[test]
fn a_message_is_selected_by_id_or_by_link_sequence_number() {
    let ping = r#"1 {"request":{"node":"P1","op":"ping","args":{"to":"P2","says":"a"}}}
                  2 {"request":{"node":"P1","op":"ping","args":{"to":"P2","says":"b"}}}"#;
    for selector in ["\"id\":1", "\"from\":\"P1\",\"to\":\"P2\",\"n\":2"] {
        let change_message = |change: &str| {
            record_summaries(&run_toy(&format!(
                "{ping}\n5 {{\"message\":{{{selector},{change}}}}}"
            )))
        };
        let dropped = change_message("\"drop\":true");
        assert!(
            dropped.contains(&"5 - drop b lost: dropped on purpose".to_string()),
            "{dropped:?}"
        );
        assert!(!dropped.iter().any(|s| s.contains("receive b")));
        let earlier = change_message("\"deliver_in_ms\":1");
        assert!(
            earlier.contains(&"6 P2 receive b".to_string()),
            "{earlier:?}"
        );
        let twice = change_message("\"duplicate\":true");
        assert!(twice.contains(&"12 P2 receive b".to_string()), "{twice:?}");
        assert!(twice.contains(&"15 P2 receive b".to_string()), "{twice:?}");
    }
}

#[test]
fn a_message_about_to_be_lost_can_be_delivered_all_the_same() {
    let run = run_toy(
        r#"0 {"network":{"loss":1}}
           1 {"request":{"node":"P1","op":"ping","args":{"to":"P2"}}}
           2 {"message":{"id":0,"deliver_in_ms":20}}"#,
    );
    let records = record_summaries(&run);
    assert!(
        records.contains(&"22 P2 receive ping".into())
            && !records.iter().any(|s| s.contains("drop")),
        "{records:?}"
    );
}

#[test]
fn dropping_one_copy_leaves_the_other_in_transit() {
    let actions = |last: &str| {
        record_summaries(&run_toy(&format!(
            "1 {{\"request\":{{\"node\":\"P1\",\"op\":\"ping\",\"args\":{{\"to\":\"P2\"}}}}}}\n2 \
             {{\"message\":{{\"id\":0,\"duplicate\":true}}}}\n3 {{\"message\":{{\"id\":0,{last}}}}}"
        )))
    };
    let received = |records: &[String]| {
        records
            .iter()
            .filter(|s| s.contains("receive"))
            .cloned()
            .collect::<Vec<_>>()
    };
    assert_eq!(
        received(&actions(r#""copy":2,"drop":true"#)),
        ["11 P2 receive ping"]
    );
    assert_eq!(
        received(&actions(r#""copy":1,"drop":true"#)),
        ["12 P2 receive ping"]
    );
    let none = actions(r#""copy":3,"drop":true"#);
    assert!(
        none.iter()
            .any(|s| s.contains("this message is not in transit")),
        "{none:?}"
    );
}

#[test]
fn a_frame_lists_links_with_overrides() {
    let run = run_toy(
        r#"1 {"link":{"from":"P1","to":"P2","delay_ms":80,"loss":0.25}}
           2 {"link":{"from":"P2","to":"P1","blocked":true}}
           3 {"link":{"from":"P3","to":"P1","fifo":true}}
           4 {"link":{"from":"P3","to":"P1","reset":true}}"#,
    );
    let network = run.frame().network;
    let [link] = network.links.as_slice() else {
        panic!("one link differs: {:?}", network.links)
    };
    assert_eq!(
        (link.from, link.to, link.delay.as_deref(), link.loss_ppm),
        (0, 1, Some("80"), Some(250_000))
    );
    assert_eq!((link.duplicate_ppm, link.fifo), (None, None));
    assert_eq!(network.blocked, [(1, 0)]);
}

#[test]
fn only_messages_arriving_during_a_partition_are_lost() {
    let ping = |at: u32, from: &str, to: &str| {
        format!(
            "{at} {{\"request\":{{\"node\":\"{from}\",\"op\":\"ping\",\"args\":{{\"to\":\"{to}\"}}}}}}\n"
        )
    };
    // The partition lasts from 20 to 40. Arrival time decides: a message that arrives during it is
    // lost, and one sent during it that arrives later is delivered.
    let actions = ping(5, "P1", "P3")
        + &ping(15, "P1", "P3")
        + &ping(16, "P1", "P2")
        + &ping(35, "P3", "P1")
        + "20 {\"partition\":{\"groups\":[[\"P3\"]]}}\n40 {\"heal\":{}}";
    let records = record_summaries(&run_toy(&actions));
    let ends: Vec<&str> = records
        .iter()
        .map(String::as_str)
        .filter(|s| s.contains("receive") || s.contains("drop"))
        .collect();
    let expected = [
        "15 P3 receive ping",
        "25 - drop ping lost: blocked by a partition",
        "26 P2 receive ping",
        "45 P1 receive ping",
    ];
    assert_eq!(ends, expected);
}

#[test]
fn a_blocked_link_is_cut_one_way_until_it_is_opened() {
    let records = record_summaries(&run_toy(
        r#"1 {"link":{"from":"P1","to":"P2","blocked":true}}
           2 {"request":{"node":"P1","op":"ping","args":{"to":"P2"}}}
           3 {"request":{"node":"P2","op":"ping","args":{"to":"P1"}}}
           20 {"link":{"from":"P1","to":"P2","blocked":false}}
           21 {"request":{"node":"P1","op":"ping","args":{"to":"P2"}}}"#,
    ));
    let ends: Vec<&str> = records
        .iter()
        .map(String::as_str)
        .filter(|s| s.contains("receive") || s.contains("drop"))
        .collect();
    assert_eq!(
        ends,
        [
            "12 - drop ping lost: blocked by a partition",
            "13 P1 receive ping",
            "31 P2 receive ping"
        ]
    );
}

#[test]
fn messages_to_a_crashed_process_are_lost_on_arrival() {
    let records = record_summaries(&run_toy(
        r#"1 {"crash":{"node":"P2"}}
           2 {"request":{"node":"P1","op":"ping","args":{"to":"P2"}}}
           5 {"request":{"node":"P1","op":"ping","args":{"to":"P2"}}}
           13 {"restart":{"node":"P2"}}"#,
    ));
    assert!(
        records.contains(&"12 - drop ping lost: its receiver was down".into()),
        "{records:?}"
    );
    assert!(
        records.contains(&"15 P2 receive ping".into()),
        "{records:?}"
    );
}

#[test]
fn a_crash_drops_and_records_inputs_queued_during_a_pause() {
    // P2 resumes with four queued inputs, is paused again in the middle of the first, and then
    // crashes.
    let run = run_toy(
        r#"1 {"pause":{"node":"P2"}}
           2 {"request":{"node":"P1","op":"ping","args":{"to":"P2","says":"a"}}}
           3 {"request":{"node":"P3","op":"ping","args":{"to":"P2","says":"b"}}}
           4 {"request":{"node":"P2","op":"burst"}}
           14 {"request":{"node":"P2","op":"ping","args":{"to":"P1"}}}
           50 {"resume":{"node":"P2"}}
           #11 {"pause":{"node":"P2"}}
           60 {"crash":{"node":"P2"}}"#,
    );
    let records = record_summaries(&run);
    let expected = [
        "50 P2 resume resume",
        "50 P2 request burst",
        "50 P2 pause pause",
        "60 P2 crash crash",
        "60 - drop a lost: its receiver was down",
        "60 - drop b lost: its receiver was down",
        "60 - refused refused: P2 crashed before it handled this request",
    ];
    assert_eq!(records[7..], expected, "{records:?}");
    let waiting = |at_us| {
        let mut run = run.fork();
        run.seek_time(at_us, 0);
        run.frame().processes[1].waiting
    };
    assert_eq!(
        (waiting(11_000), waiting(20_000), waiting(55_000)),
        (1, 4, 3)
    );
}

#[test]
fn a_fifo_link_keeps_order_and_another_lets_messages_overtake() {
    let overtaken = |fifo: bool| {
        let text = format!(
            "{{\"format\":\"lightcone/1\",\"lab\":\"vector-clocks\",\"setup\":{{\"processes\":2}},\
             \"network\":{{\"delay_ms\":{{\"uniform\":[1,50]}},\"fifo\":{fifo}}},\"until_ms\":1000,\"acts\":[\
             {{\"at_ms\":0,\"act\":{{\"workload\":{{\"op\":\"send\",\"nodes\":[\"P1\"],\"count\":100,\
             \"every_ms\":2}}}}}}]}}"
        );
        let arrived: Vec<u64> = parsed_trace_lines(&run(parse_scenario(&text)))
            .iter()
            .filter(|l| l["kind"] == "receive")
            .map(|l| l["message"].as_u64().expect("the field is a number"))
            .collect();
        assert_eq!(arrived.len(), 100);
        arrived.windows(2).filter(|w| w[0] > w[1]).count()
    };
    assert_eq!(overtaken(true), 0);
    assert!(overtaken(false) > 10);
}

#[test]
fn one_message_more_elsewhere_changes_no_other_delay_or_loss() {
    let outcomes = |extra: &str| {
        let text = format!(
            "{{\"format\":\"lightcone/1\",\"lab\":\"vector-clocks\",\"seed\":4,\
             \"network\":{{\"loss\":0.3,\"duplicate\":0.3}},\"until_ms\":1000,\"acts\":[{extra}\
             {{\"at_ms\":10,\"act\":{{\"workload\":{{\"op\":\"send\",\"nodes\":[\"P1\"],\"count\":50,\
             \"every_ms\":5,\"args\":{{\"to\":\"P2\"}}}}}}}}]}}"
        );
        let run = run(parse_scenario(&text));
        let of_link = |l: &Value| {
            let id = l["message"].as_u64()? as u32;
            let message = run.trace().message(id);
            let ours = message.from == 0 && message.to == 1;
            ours.then(|| {
                (
                    message.n,
                    l["kind"].to_string(),
                    l["at_us"].clone(),
                    l["data"]["copy"].clone(),
                )
            })
        };
        parsed_trace_lines(&run)
            .iter()
            .filter_map(of_link)
            .collect::<Vec<_>>()
    };
    let quiet = outcomes("");
    let busy = outcomes(
        r#"{"at_ms":3,"act":{"request":{"node":"P3","op":"multicast"}}},
           {"at_ms":4,"act":{"request":{"node":"P2","op":"send","args":{"to":"P1"}}}},"#,
    );
    assert!(quiet.len() > 50);
    assert_eq!(quiet, busy);
}

#[test]
fn a_workload_that_has_nobody_to_send_to_is_refused_and_does_not_stop_the_run() {
    let text = r#"{"format":"lightcone/1","lab":"vector-clocks","setup":{"processes":1},"until_ms":10,"acts":[
        {"at_ms":0,"act":{"workload":{"op":"send","nodes":["P1"],"count":2,"every_ms":1}}}]}"#;
    let lines = parsed_trace_lines(&run(parse_scenario(text)));
    let refused: Vec<&Value> = lines.iter().filter(|l| l["kind"] == "refused").collect();
    assert_eq!(refused.len(), 2);
    assert_eq!(
        refused[0]["data"]["reason"],
        "nothing fits the argument to of send"
    );
}

/// A random act of any kind for the toy protocol.
fn random_toy_action_json(rng: &mut TestRng) -> String {
    let node = rng.range(1, 3);
    let to = node % 3 + 1;
    let on = |action: &str| format!("{{\"{action}\":{{\"node\":\"P{node}\"}}}}");
    match rng.range(0, 12) {
        0..=2 => format!("{{\"request\":{{\"node\":\"P{node}\",\"op\":\"burst\"}}}}"),
        3 | 4 => format!(
            "{{\"request\":{{\"node\":\"P{node}\",\"op\":\"arm\",\"args\":{{\"in_ms\":{}}}}}}}",
            rng.range(1, 40)
        ),
        5 | 6 => format!(
            "{{\"request\":{{\"node\":\"P{node}\",\"op\":\"ping\",\"args\":{{\"to\":\"P{to}\",\"says\":\"{}\"}}}}}}",
            rng.choose(&["arm", "disarm", "hello"])
        ),
        7 => format!("{{\"timeout\":{{\"node\":\"P{node}\",\"timer\":\"tick\"}}}}"),
        8 => on("crash"),
        9 => on("restart"),
        10 => on("pause"),
        11 => on("resume"),
        _ => format!(
            "{{\"message\":{{\"id\":{},\"deliver_in_ms\":{}}}}}",
            rng.range(0, 20),
            rng.range(1, 20)
        ),
    }
}

#[test]
fn actions_at_any_position_replay_exactly_with_timers_and_long_steps() {
    for seed in 0..scaled_cases(300) {
        let mut rng = TestRng::new(seed);
        let mut live = Run::new(Scenario::empty(&LAB));
        for _ in 0..rng.range(1, 25) {
            match rng.range(0, 3) {
                0 => live.seek(rng.range(0, u64::from(live.trace().len())) as u32),
                1 => drop(live.seek_time(live.now_us() + rng.range(0, 30_000), u32::MAX)),
                _ => {
                    for _ in 0..rng.range(0, 6) {
                        live.step();
                    }
                }
            }
            let action = live
                .scenario()
                .read_action(&random_toy_action_json(&mut rng))
                .expect("an act");
            let at_us = live.now_us() + rng.range(0, 1) * rng.range(0, 9_000);
            live.apply_action(action, at_us);
        }
        live.seek_time(1_000_000, u32::MAX);
        let again = run(live.scenario().clone());
        assert_eq!(
            trace_lines(&live),
            trace_lines(&again),
            "seed {seed}\n{}",
            live.scenario().to_json()
        );
        assert_eq!(live.frame(), again.frame(), "seed {seed}");
        let mut stepped = Run::new(live.scenario().clone());
        let mut frames = vec![stepped.frame()];
        while stepped.step() {
            frames.push(stepped.frame());
        }
        for _ in 0..20 {
            let goal = rng.range(0, u64::from(live.trace().len())) as u32;
            live.seek(goal);
            let expected = frames
                .iter()
                .find(|f| f.position >= goal)
                .expect("stepping went that far");
            assert_eq!(live.frame(), *expected, "seed {seed}, position {goal}");
        }
    }
}
