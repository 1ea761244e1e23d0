//! The styles are those of public logs from Raft course projects. The lines were written for these
//! tests.

use crate::{
    ClockKind, ClocklessOptions, EventOrder, Execution, LogFormat, LogParser, ParsedLog,
    ProcessRule, Relation, read_log, read_without_clocks,
};
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;

fn import(text: &str) -> ParsedLog {
    read_log(
        text,
        1,
        &LogParser::detect(text).unwrap_or_else(|e| panic!("{e}\n{text}")),
        None,
    )
}

fn execution(text: &str) -> Execution {
    let execution = import(text).executions.remove(0);
    assert_eq!(
        (execution.clocks, &execution.impossible),
        (ClockKind::Inferred, &Vec::new()),
        "{text}"
    );
    execution
}

/// Each arrow as `kind line>line`, and then each unjoined line as `line?`.
fn messages(execution: &Execution) -> String {
    let line = |n: Option<u32>| execution.events[n.expect("both ends") as usize].line;
    let arrows = execution.inferred.iter();
    let mut parts =
        Vec::from_iter(arrows.map(|m| format!("{} {}>{}", m.kind, line(m.send), line(m.receive))));
    for event in &execution.events {
        if event.fields.iter().any(|(name, _)| name == "unjoined") {
            parts.push(format!("{}?", event.line));
        }
    }
    parts.join(", ")
}

fn bands(execution: &Execution) -> Vec<String> {
    let host = |n: u32| &execution.hosts[execution.events[n as usize].host as usize];
    execution
        .bands
        .iter()
        .map(|band| format!("{}: {}", host(band.event), band.wordings[0]))
        .collect()
}

/// `%t` is a number that grows, `%p` the process and `%e` the event. The second text is how `%e`
/// names a peer.
const STYLES: &[(&str, &str)] = &[
    ("Server %p %e", "Server %p"),
    ("0001%t VOTE S%p %e", "S%p"),
    ("0001%t T0003 LOG2 S%p %e", "S%p"),
    ("2025/03/01 10:00:%t.25 raft.go:425: [info] %p %e", "%p"),
    ("2025-03-01 10:00:%t,960 [INFO] Node-%p: %e", "Node-%p"),
    ("2025/03/01 10:00:%t (%p,Follower ,0)   %e", "%p"),
    ("[%p]: %e", "{%p}"),
    ("%p %e", "peer %p"),
    ("10:00:%t.5        [TICKER] S%p %e", "S%p"),
    (
        "10:00:%t.313 [akka://guardian/user/process-%p] INFO - %e",
        "raft.ProcessID@%p",
    ),
    ("Server: %p (term: 1) %e", "Leader: %p"),
    (
        "2025-03-01 10:00:%t.172 [(Raft [role=FOLLOWER, id=%p])] INFO com.example.Algo - %e",
        "node %p",
    ),
    ("[ Follower   %p  at  4 ]   %e", "%p"),
    ("{Node %p} %e", "{Node %p}"),
    ("Mar  1 10:00:%t pc raft[77]: rf[%p] %e", "[%p]"),
    ("node%p_1  | 2025-03-01T10:00:%tZ %e", "node%p"),
    ("[t=1%t.5] 127.0.0.1:500%p %e", "127.0.0.1:500%p"),
    ("[800%p] %e", "800%p"),
    (
        "[2025-03-01 10:00:%t.001] [replica%p] [info] %e",
        "replica%p",
    ),
    ("[S%p] [Follower] %e", "S%p"),
    (
        "I0301 10:00:%t.000100 1234%p raft.cc:88] Server %p %e",
        "server %p",
    ),
    (
        "2025-03-01T10:00:%tZ  INFO node{id=%p}: kv::server: %e",
        "%p",
    ),
    (
        "raft2025/03/01 10:00:%t INFO: 8e9e05c5216469%pd [term: 1] %e",
        "8e9e05c5216469%pd",
    ),
    ("INFO:root:replica_%p: %e", "replica_%p"),
    (
        "time=2025-03-01T10:00:%t+01:00 level=INFO msg=\"%e\" node=%p",
        "node %p",
    ),
    ("{\"ts\":1%t,\"node\":%p,\"msg\":\"%e\"}", "node %p"),
    ("{\"level\":\"info\",\"id\":%p,\"msg\":\"%e\"}", "%p"),
];
const STORY: [(usize, &str, usize); 8] = [
    (1, "sends RequestVote to %", 2),
    (1, "sends RequestVote to %", 0),
    (2, "received RequestVote from %", 1),
    (0, "saves {Term:1 Vote:1}", 0),
    (2, "saves {Term:1 Vote:1}", 0),
    (2, "sends vote to %", 1),
    (1, "got vote from %", 2),
    (0, "got heartbeat from %", 1),
];

fn write_story((line, peer_name): (&str, &str)) -> String {
    let write = |(time, (process, event, peer)): (usize, (usize, &str, usize))| {
        let event = event.replace('%', &peer_name.replace("%p", &peer.to_string()));
        line.replace("%t", &time.to_string())
            .replace("%p", &process.to_string())
            .replace("%e", &event)
            + "\n"
    };
    (10..).zip(STORY).map(write).collect()
}

#[test]
fn every_style_tells_the_same_story() {
    for style in STYLES {
        let text = write_story(*style);
        let execution = execution(&text);
        let lanes: Vec<usize> = execution
            .events
            .iter()
            .map(|event| event.host as usize)
            .collect();
        assert_eq!(lanes, STORY.map(|(process, ..)| process), "{text}");
        assert_eq!(&*execution.events[3].text, STORY[3].1, "{text}");
        assert_eq!(
            execution.order == EventOrder::Times,
            style.0.contains("%t"),
            "{text}"
        );
        let expected = "RequestVote 1>3, vote 6>7, 2?, 8?";
        assert_eq!(messages(&execution), expected, "{text}");
    }
}

#[test]
fn process_numbers_terms_and_times_are_not_lamport_clocks() {
    for (text, hosts) in [
        (
            "Server 1 starts\nServer 2 starts\nServer 3 starts\n",
            "Server 1, Server 2, Server 3",
        ),
        (
            "Leader 1 beats\nFollower 2 hears\nLeader 1 beats\nLeader 2 beats\n",
            "Server 1, Server 2",
        ),
        (
            &"Philosopher 1 eats\nPhilosopher 2 eats\n".repeat(2),
            "Philosopher 1, Philosopher 2",
        ),
        (
            "Server 1 sends m1\nServer 2 receives m1\n",
            "Server 1, Server 2",
        ),
        (&"S1 3 beats\nS2 3 hears\n".repeat(3), "S1, S2"),
        ("S1 1735000000 beats\nS2 1735000001 hears\n", "S1, S2"),
        (
            "000120 1 beats\n000121 2 hears\n000125 1 beats\n000127 2 hears\n",
            "1, 2",
        ),
    ] {
        assert_eq!(execution(text).hosts.join(", "), hosts, "{text}");
    }
    for text in [
        "client 1 asks\nserver 2 answers\nclient 3 rests\n",
        "P1 2 starts\nP2 1 starts\nP1 1 forgets to count\n",
    ] {
        assert_eq!(
            import(text).executions[0].clocks,
            ClockKind::Lamport,
            "{text}"
        );
    }
}

#[test]
fn structs_and_indices_are_not_vector_clocks() {
    for text in [
        "S1 {Term:1 Vote:1} saved\nS2 {Term:1 Vote:1} saved\nS1 {Term:2 Vote:2} saved\n",
        "N1 saves {Term:1 Vote:1}\nN2 saves {Term:2 Vote:1}\nN1 saves {Term:3 Vote:2}\n",
        "S0 matchIndex [1 0 0]\nS1 appends\nS2 appends\nS0 matchIndex [2 1 1]\nS1 appends\nS2 appends\n",
        "S1 starts\nS1 votes {S1:1}\nS2 agrees\nS3 agrees\n",
        "S0 log [1 1]\nS1 log [1 1]\nS0 log [1 1]\nS1 log [1 1]\nS0 log [1 1]\nS1 log [1 1]\n",
    ] {
        assert_eq!(execution(text).events.len(), text.lines().count(), "{text}");
    }
    let warning =
        import("N1 saves {Term:1 Vote:1}\nN2 saves {Term:2 Vote:1}\n").ignored_clocks_warning();
    assert!(warning.is_some_and(|warning| warning.contains("{Term:1 Vote:1}")));
}

#[test]
fn names_need_evidence() {
    for (text, hosts) in [
        ("Alice sends hi to Bob\nBob receives a greeting from Alice\n", "Alice, Bob"),
        ("anna: wakes\nbert: wakes\nanna: sleeps\nbert: sleeps\n", "anna, bert"),
        ("Process A starts\nProcess B starts\n", "Process A, Process B"),
        (
            "Coordinator asks participant 1\nParticipant 1 agrees\nClient 1 waits\n",
            "Client 1, Coordinator, Participant 1",
        ),
        ("Node 0(follower) waits\nNode 0(follower) waits\nNode 0(leader) beats\nNode 0(leader) beats\n", "Node 0"),
        ("[Server] listens\n[Client 1] asks\n[Client 2] asks\n", "Client 1, Client 2, Server"),
        ("INFO:server:listening\nINFO:client:sent GET to server\n", "client, server"),
        ("leader-1 | sending SET to follower\nfollower-1 | got SET from leader\n", "follower-1, leader-1"),
        (
            &"[x-dispatcher-3] [akka://x/user/ann] asks\n[x-dispatcher-4] [akka://x/user/bo] answers\n".repeat(2),
            "ann, bo",
        ),
        ("Starting election on node 10\nTimer fired on node 2\n", "node 2, node 10"),
    ] {
        assert_eq!(execution(text).hosts.join(", "), hosts, "{text}");
    }
    for text in [
        "hello world\nthis is a text\n",
        "Dear Sir,\nthe 3 parcels are late.\nYours,\nAnn\n",
        "1\n2\n3\n4\n5\n",
    ] {
        assert_eq!(LogFormat::detect(text), None, "{text}");
    }
}

#[test]
fn the_user_can_choose_another_process() {
    let text = "S1 shard=7 reads\nS2 shard=7 reads\nS1 shard=8 reads\nS2 shard=8 reads\n";
    let log = import(text);
    let choices: Vec<&str> = log
        .process_choices
        .iter()
        .map(|choice| choice.examples.as_str())
        .collect();
    assert_eq!(choices[..2], ["S1, S2", "shard 7, shard 8"]);
    for choice in &log.process_choices {
        let process = Some(ProcessRule::parse(&choice.rule.to_string()));
        let log = read_without_clocks(
            text,
            &ClocklessOptions {
                process,
                files: &[],
            },
        );
        assert_eq!(log.executions[0].hosts.join(", "), choice.examples);
    }
}

/// Each case is a log with semicolons between its lines, then `=>` and the expected result.
fn assert_cases(describe: fn(&Execution) -> String, cases: &[&str]) {
    for case in cases {
        let (log, expected) = case.split_once(" =>").expect("a result");
        let found = describe(&execution(&log.replace("; ", "\n")));
        assert_eq!(found.trim(), expected.trim(), "{log}");
    }
}

#[test]
fn wordings_of_messages() {
    let cases = [
        "S1 -> S2 AE: term 1; S2 <- S1 AE: term 1 => AE 1>2",
        "S1 -> All RV; S2 <- S1 RV; S3 <- S1 RV => RV 1>2, RV 1>3",
        "S1 Sending Heartbeat; S2 AppendEntries from S1 => Heartbeat 1>2",
        "S1 sendRequestVote to 2; S2 RequestVote received from 1 => RequestVote 1>2",
        "Node 1 sends m7; Node 1 sends m8; Node 2 got m8; Node 2 got m7 => 1>4,  2>3",
        "Client 1 sends Put to server 1; Server 1 got Put from client 1 => Put 1>2",
        "Worker 1 sends NO to Master; Master got NO from worker 1 => NO 1>2",
        "S1 sends ping to S2; S2 got ping from S1; S2 Queueing ping from S1 => ping 1>2",
        "S1 sends ping to S2; S2 got ping from S1; S2 handles ping from S1 => ping 1>2",
        "S1 failed to send vote to S2; S2 moves its index from 1 to 2; S2 index 0->1 =>",
    ];
    assert_cases(messages, &cases);
}

#[test]
fn an_arrow_is_the_only_reading() {
    let cases = [
        "S1 -> S2 hi; S2 <- S1 hi; S1 -> S2 hi; S2 <- S1 hi => hi 1>2, hi 3>4",
        "S1 -> S2 hi; S1 -> S2 hi; S2 <- S1 hi; S2 <- S1 hi => 1?, 2?, 3?, 4?",
        "S1 -> S2 hi; S1 -> S2 hi; S2 <- S1 hi => 1?, 2?, 3?",
        "S1 -> S2 hi; S2 got a message from S1 => 1?, 2?",
        "S1 -> all hi; S2 -> all hi; S3 got hi => 1?, 2?, 3?",
        // An address could be any process.
        "S2 sends vote to S3; S3 got vote from localhost:7001 => 1?, 2?",
        "S2 sends vote to localhost:7001; S3 got vote from S2 => 1?, 2?",
        // A send may be logged a little after its receive, but not in a cycle.
        "1ms S2 <- S1 hi; 2ms S2 -> S1 ok; 3ms S1 -> S2 hi; 4ms S1 <- S2 ok => hi 3>1, ok 2>4",
        "1ms S2 <- S1 hi; 2ms S2 -> S1 ok; 3ms S1 <- S2 ok; 4ms S1 -> S2 hi => 1?, 2?, 3?, 4?",
        "1s S2 <- S1 hi; 9s S1 -> S2 hi => 1?, 2?",
        "S2 <- S1 hi; S1 -> S2 hi; S2 <- S1 hi; S1 -> S2 hi => 1?, 2?, 3?, 4?",
    ];
    assert_cases(messages, &cases);
}

#[test]
fn an_address_names_the_process_that_listens_there() {
    for (announcement, address, expected) in [
        ("listening on 10.0.0.2:9002", "10.0.0.2:9002", "ping 2>3"),
        ("server started on port 9002", "localhost:9002", "ping 2>3"),
        ("bound to 0.0.0.0:9002", "('127.0.0.1', 9002)", "ping 2>3"),
        ("running at [::]:9002", "http://kv-b:9002/rpc", "ping 2>3"),
        ("listens on :9002", "peer 127.0.0.1:9002", "ping 2>3"),
        ("listening on 10.0.0.2:9002", "10.0.0.3:9002", "2?, 3?"),
        ("ledger service on port 9002", "port 9002", "ping 2>3"),
        ("probing the ledger on port 9002", "port 9002", "2?, 3?"),
        (
            "idles\nS2 sees a ledger on port 9002",
            "port 9002",
            "3?, 4?",
        ),
        ("cannot listen on port 9002", "localhost:9002", "2?, 3?"),
        (
            "starts a call to localhost:9002",
            "localhost:9002",
            "2?, 3?",
        ),
        (
            "sees the leader running on port 9002",
            "port 9002",
            "2?, 3?",
        ),
        (
            "listens on :9002\nS3 listens on :9002",
            "port 9002",
            "3?, 4?",
        ),
    ] {
        let text = format!("S2 {announcement}\nS1 sent ping to {address}\nS2 got ping from S1");
        assert_eq!(messages(&execution(&text)), expected, "{text}");
    }
}

#[test]
fn any_verb_counts_if_the_other_end_confirms_it() {
    let cases = [
        "S1 wired 8 euros to S2; S2 got 8 euros from S1 => euros 1>2",
        "S1 sent invoice to S2; S2 files invoice from S1 => invoice 1>2",
        "S1 vote granted to S2; S2 got vote from S1 => vote 1>2",
        "S1 wired 8 euros to S2; S2 got 9 euros from S1 => 2?",
        "S1 sent part 4 to S2; S2 has copied part 4 from S1. It has 9 => 1>2",
        "Node 4001 sent map to 4002; Node 4002 copies map from 4001 => map 1>2",
        "S1 closes link to S2; S2 closes link from S1 =>",
        "S2 orders data from S1; S1 sent data to S2 => 2?",
        "S1 sent ping to S2; S2 timed out on ping from S1 => 1?",
        "S1 sent ping to S2; S2 dropped ping from S1 => 1?",
        "S1 defers reply to S2; S2 got reply from S1 => 2?",
        "S1 -> S2 job; S2 opens job from S1; S1 -> S2 job; S2 ends job from S1 => 1?, 3?",
    ];
    assert_cases(messages, &cases);
}

#[test]
fn a_payload_that_is_sent_once_identifies_its_message() {
    let cases = [
        "S1 sent multicast: tea; S2 delivered: tea; S3 consumed: tea => multicast 1>2, multicast 1>3",
        "S1 sending {bid,7}; S1 sending {bid,8}; S2 got {bid,8} => bid 2>3, 1?",
        "S1 -> S2 RV term 4; S1 -> S2 RV term 5; S2 <- S1 RV term 5 => RV 2>3, 1?",
        "S1 sending 'tea'; S2 got 'tea' from 10.0.0.1:53211 => tea 1>2",
        "S1 sending: tea; S2 got: tea; S2 delivered: tea => tea 1>2",
        "S1 sending: tea; S2 sending: tea; S3 got: tea => 1?, 2?, 3?",
        "S1 sending token; S2 got token; S3 got token => 1?, 2?, 3?",
        "S1 sending prepare 7; S2 got accept 7 => 1?, 2?",
        "S1 sending put 7; S2 got put 7 ack => 1?, 2?",
        "S1 sending election; S2 starts election => 1?",
        "S1 sending job: tea; S2 queue is now [tea] => 1?",
        "S1 -> S2 hi, clock 4; S1 -> S2 hi, clock 5; S2 <- S1 hi, sender clock 4 => hi 1>3, 2?",
        "S1 sending SYNC with 3 keys; S2 got SYNC: 96 bytes => SYNC 1>2",
        "S1 abort request sent to S2; S2 lock request received from S1 => 1?, 2?",
        "S2 stored: tea; S1 sending: tea => 2?",
        "S1 sendPrepare slot 7; S2 recvCommit slot 7 => 1?, 2?",
        "S1 -> S2 hi, clock 4; S1 -> S2 hi, clock 5; S2 <- S1 hi, clock 5 => 1?, 2?, 3?",
    ];
    assert_cases(messages, &cases);
}

#[test]
fn one_end_may_describe_a_message_more_fully() {
    let cases = [
        "S1 sent signed order to S2; S2 got order from S1 => signed 1>2",
        "S1 sent CLOSE ROUND 4 to S2; S2 got CLOSED ROUND from S1 => CLOSE 1>2",
        "S1 sent accept to S2; S2 got accepted from S1 => 1?, 2?",
        "S1 sent buy order to S2; S2 got sell order from S1 => 1?, 2?",
        "S1 sent buy order to S2; S1 sent sell order to S2; S2 got order from S1 => 1?, 2?, 3?",
        "S1 sent NOT HUNGRY to S2; S2 got 'not hungry' from S1 => NOT HUNGRY 1>2",
        "S1 sent NOT HUNGRY to S2; S2 got hungry from S1 => 1?, 2?",
    ];
    assert_cases(messages, &cases);
}

#[test]
fn a_long_quotation_identifies_its_message() {
    for case in [
        "S1 broadcasting: %; S2 got share 4: % from guest 77 => tea 1>2",
        "S1 broadcasting: %; S3 forwards copy: %; S2 got share 4: % => 1?, 2?, 3?",
        "S1 broadcasting: %; S2 got ack: % => 1?, 2?",
        "S1 sending query: %; S2 got answer: % => 1?, 2?",
    ] {
        assert_cases(
            messages,
            &[&case.replace('%', "'tea, scones, jam and clotted cream'")],
        );
    }
}

#[test]
fn a_file_may_sign_its_lines_with_another_name() {
    let text = "Till 7: opens\nTill 7: sent total to HQ\nHQ: opens\nHQ: books total from Till 7\n";
    let files = [("shop.log".to_string(), 1), ("office.log".to_string(), 3)];
    let options = ClocklessOptions {
        process: Some(ProcessRule::parse("file")),
        files: &files,
    };
    let log = read_without_clocks(text, &options);
    assert_eq!(messages(&log.executions[0]), "total 2>4");
}

#[test]
fn a_zone_and_year_belong_to_the_time() {
    let log =
        execution("Mon Mar 04 10:00:02 CET 2024 S1 rests\nMon Mar 04 10:00:01 CET 2024 S2 wakes\n");
    assert_eq!(log.events[0].time(), Some("Mar 04 10:00:01 CET 2024"));
}

#[test]
fn a_restart_ends_a_role() {
    let cases = [
        "S1 became leader; S1 node starting on port 9001 => S1: Leader, S1: unknown",
        "S1 became candidate; S1 rebooting => S1: Candidate, S1: unknown",
        "S1 kv launched, job 71; S1 became leader; S1 kv launched, job 98 => S1: Leader, S1: unknown",
        "S1 became leader; S1 starting heartbeats; S1 timer started => S1: Leader",
        "S1 became leader; S1 restarting node 2 => S1: Leader",
    ];
    assert_cases(|log| bands(log).join(", "), &cases);
}

#[test]
fn a_role_may_follow_another_action_of_its_process() {
    let cases = [
        "S2 rests; S1 tallied 2 ballots in term 6 and is LEADER now => S1: Leader, term 6",
        "S2 rests; S1 got a vote from S2 and becomes leader => S1: Leader",
        "S2 rests; S1 learns S2 won and is leader =>",
        "S2 rests; S1 wants to win and become leader =>",
        "S2 rests; S1 voted and S2 is leader =>",
    ];
    assert_cases(|log| bands(log).join(", "), &cases);
}

#[test]
fn missing_arrows_are_explained() {
    for (hosts, expected) in [(200, "200 lines about"), (201, "the limit of 200")] {
        let lines = (0..hosts).map(|n| format!("[P{n}] sends Ping to P{}\n", (n + 1) % hosts));
        let warning = execution(&String::from_iter(lines)).missing_arrows_warning();
        assert!(warning.expect("a warning").contains(expected));
    }
}

#[test]
fn events_follow_their_times_unless_a_clock_starts_again() {
    let cases = [
        "10:00:01 S1 a; 10:00:03 S1 b; 10:00:02 S2 c => acb",
        "2025-12-31 23:59:59 S1 a; 2026-01-01 00:00:01 S1 b; 2026-01-01 00:00:00 S2 c => acb",
        "2025-03-01T10:00:00Z S1 a; 2025-03-01T10:59:00+01:00 S2 b => ba",
        "00:59.5 S1 a; 01:01.0 S1 b; 01:00.2 S2 c => acb",
        "[950ms] S1 a; [1.2s] S1 b; [990ms] S2 c => acb",
        "000100 S1 a; 000900 S2 b; 000005 S2 c; 000010 S1 d => abcd",
        "S1 a; 10:00:01 S1 b; 10:00:09 S1 c; S2 d; 10:00:02 S2 e => abdec",
    ];
    assert_cases(|log| log.events.iter().map(|e| &*e.text).collect(), &cases);
}

#[test]
fn files_without_names_or_times_are_interleaved_along_their_messages() {
    let text = "sent ping to b\ngot pong from b\ngot ping from a\nsent pong to a\n";
    let files = [
        ("logs/a/out.log".to_string(), 1),
        ("logs/b/out.log".to_string(), 3),
    ];
    assert_eq!(
        LogFormat::detect_in_files(text, 2),
        Some(LogFormat::WithoutClocks)
    );
    let log = read_without_clocks(
        text,
        &ClocklessOptions {
            process: None,
            files: &files,
        },
    );
    assert_eq!(messages(&log.executions[0]), "ping 1>3, pong 4>2");
}

#[test]
fn nothing_is_called_concurrent() {
    let execution = execution(
        "S1 sends vote to S2\nS3 rests\nS2 got vote from S1\nS2 rests\nS1 sends vote to S3\n",
    );
    assert_eq!(
        [execution.relation(0, 3), execution.relation(1, 2)],
        [Relation::Before, Relation::Unknown]
    );
    let pairs = execution.pairs();
    assert_eq!(
        (pairs.happens_before, pairs.concurrent, pairs.open),
        (4, 0, 6)
    );
}

#[test]
fn bands_show_only_what_a_process_says_about_itself() {
    let mut execution = execution(
        "S1 starts an election for term 2\nS2 got RequestVote from candidate 1, term 2\nS2 is not the leader\n\
         S1 Candidate->Leader\nS2 converts from candidate to follower\nS2 sends a reply to leader 1\n\
         S2 resets its election timer\nS1 rejects a request with term 1\nS1 sees term 3, state=busy\n",
    );
    let expected = [
        "S1: Candidate, term 2",
        "S2: term 2",
        "S1: Leader, term 2",
        "S2: Follower, term 2",
        "S1: term 3",
    ];
    assert_eq!(bands(&execution), expected);
    execution.set_bands("Term");
    assert_eq!(
        bands(&execution),
        ["S1: term 2", "S2: term 2", "S1: term 3"]
    );
    execution.set_bands("state");
    assert_eq!(bands(&execution), ["S1: busy"]);
    execution.set_bands("");
    assert_eq!(execution.bands, []);
}

#[test]
fn a_band_ends_when_it_becomes_uncertain() {
    let cases = [
        "S1 up since 2026-02-03T17:05:00Z; S2 sends its term to 3 =>",
        "S1 entering candidate state; S1 election won: tally=2 => S1: Candidate, S1: Leader",
        "S1 becomes candidate; S1 election won by S2 => S1: Candidate, S1: unknown",
        "S1 becomes candidate, term 1; S1 sees term 2 => S1: Candidate, term 1, S1: term 2",
        "S1 sees term 4; S1 starts an election => S1: term 4, S1: Candidate",
        "S1 sees term 4; S1 starts an election; S1 asks for votes in term 5 => S1: term 4, S1: Candidate, S1: Candidate, term 5",
        "S1 sees term 4; S1 starts an election; S1 sees term 6 => S1: term 4, S1: Candidate, S1: term 6",
        "S1 becomes follower; S1 node started on localhost:9002 => S1: Follower",
        "S1 starts an election; S1 votes for S2 in term 5 => S1: Candidate, S1: term 5",
        "S1 becomes leader; S1 recovered => S1: Leader, S1: unknown",
        "S1 becomes leader; S1 steps down => S1: Leader, S1: unknown",
        "S1 becomes leader; S1 becomes a witness => S1: Leader, S1: unknown",
        "S1 starts an election; S1 becomes pre-candidate => S1: Candidate, S1: unknown",
        "S1 sees term 4; S1 asks for a PreVote, term 5 => S1: term 4",
    ];
    assert_cases(|log| bands(log).join(", "), &cases);
}

#[test]
fn a_role_in_a_prefix_must_be_a_column() {
    let cases = [
        "[FOLLOWER] S1 waits; [LEADER] S2 ticks => S1: Follower, S2: Leader",
        "[VOTE] S1 becomes follower; [LEADER] S1 ticks; [DISK] S2 saves => S1: Follower",
    ];
    assert_cases(|log| bands(log).join(", "), &cases);
}

#[test]
fn each_go_test_is_an_execution() {
    let test = |name| {
        format!(
            "=== RUN Test\nS0 starts\nTest (2A): {name} ...\nS1 starts\n=== S1 wins ===\n  ... Passed -- 3.0\n"
        )
    };
    let log = import(&(test("one") + &test("two") + "S0 stops\nok raft 6s\n"));
    let found: Vec<_> = log
        .executions
        .iter()
        .map(|e| (e.label.as_str(), e.events.len()))
        .collect();
    assert_eq!(
        (found, log.left_over),
        (
            vec![("Test (2A): one", 3), ("Test (2A): two", 4)],
            Some((14, 1))
        )
    );
}

#[test]
fn a_json_array_needs_no_clocks() {
    let text = "[\n{\n\"host\": \"a\", \"event\": \"sent hi to b\", \"role\": \"leader\"},\n{\"host\": \"b\", \"event\": \"got hi\"}]";
    let execution = execution(text);
    assert_eq!(
        (messages(&execution), bands(&execution)),
        ("hi 2>4".into(), vec!["a: Leader".into()])
    );
}

#[test]
fn named_fields_and_columns_describe_messages() {
    for text in [
        "\n{\"t\":1,\"node\":\"A\",\"event\":\"send\",\"dst\":\"B\",\"type\":\"PING\"}\n\
         {\"t\":2,\"node\":\"B\",\"event\":\"recv\",\"src\":\"A\",\"type\":\"PING\"}\n",
        "timestamp,node,event,peer,message\n0.1,A,send,B,PING\n0.2,B,receive,A,PING\n",
        "Time;Event;From;To;Type\n0.1;send;A;B;PING\n0.2;recv;A;B;PING\n",
        "time\tnode_id\tmessage\n1\tA\t\"sent PING to B, again\"\n2\tB\tgot PING\n",
    ] {
        let execution = execution(text);
        assert_eq!(
            (messages(&execution), execution.order),
            ("PING 2>3".into(), EventOrder::Times),
            "{text}"
        );
    }
}

#[test]
fn an_expression_needs_no_clock() {
    let parser = LogParser::new(r"^(?<event>.*) @(?<host>\w+) (?<time>\d+)$").expect("valid");
    let log = read_log(
        "got hi from ann @bob 9\nsent hi to bob @ann 5\n",
        1,
        &parser,
        None,
    );
    assert_eq!(messages(&log.executions[0]), "hi 2>1");
}

proptest! {
    #![proptest_config(ProptestConfig {
        failure_persistence: None,
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    #[test]
    #[ignore = "long: cargo xtask test runs it"]
    fn a_damaged_log_loses_no_line_and_has_no_backward_arrow(
        style in select(STYLES),
        edits in prop::collection::vec((any::<prop::sample::Index>(), 0usize..9, "[\\[\\](){}\"':,.+=<> \n0-9节éµT-]{0,4}"), 1..12),
        rule in select(&["numbered", "1", "2", "node", "term"][..]),
    ) {
        let mut text = write_story(style);
        for (at, length, new) in edits {
            let at = text.floor_char_boundary(at.index(text.len() + 1));
            text.replace_range(at..text.floor_char_boundary(at + length), &new);
        }
        let log = read_without_clocks(
            &text,
            &ClocklessOptions { process: Some(ProcessRule::parse(rule)), files: &[] },
        );
        let events: usize = log.executions.iter().map(|execution| execution.events.len()).sum();
        let lines = text.lines().filter(|line| line.contains(char::is_alphanumeric)).count();
        prop_assert_eq!(events + log.left_over.map_or(0, |(_, count)| count), lines, "{}", text);
        for execution in &log.executions {
            let steps = execution.placements();
            prop_assert!(
                execution.events.iter()
                    .all(|event| event.short_time().is_some() == event.time().is_some())
            );
            prop_assert!(
                execution.messages.iter()
                    .all(|(from, to)| steps[*from as usize].step < steps[*to as usize].step)
            );
        }
    }
}

#[test]
fn a_time_may_follow_a_long_prefix() {
    for prefix in [
        "DEBUG    suite:process_supervisor.py:207 cluster7/%p/stdout: ",
        "the test runner has captured this output of the process %p for us: ",
    ] {
        let lines = [
            ("n1", "2025-03-01 10:00:02.100 became candidate in term 1"),
            ("n1", "2025-03-01 10:00:02.300 became leader in term 1"),
            ("n2", "2025-03-01 10:00:02.050 became follower in term 0"),
            ("n2", "2025-03-01 10:00:02.200 became follower in term 1"),
        ];
        let line = |(name, own)| format!("{}{own}\n", prefix.replace("%p", name));
        let execution = execution(&lines.map(line).concat());
        let order = Vec::from_iter(execution.events.iter().map(|event| event.line));
        assert_eq!(order, [3, 1, 4, 2], "{prefix}");
        assert_eq!(&*execution.events[0].text, "became follower in term 0");
        let roles = [
            "n2: Follower, term 0",
            "n1: Candidate, term 1",
            "n2: Follower, term 1",
            "n1: Leader, term 1",
        ];
        assert_eq!(bands(&execution), roles);
    }
}

#[test]
fn a_late_time_in_a_sentence_is_part_of_the_message() {
    let text = "n1 has renewed the lease on the directory of all users, and it now ends at 10:00:09\n\
                n2 has renewed the lease on the directory of all groups, and it now ends at 10:00:05\n";
    let execution = execution(text);
    assert!(execution.events.iter().all(|event| event.time().is_none()));
}
