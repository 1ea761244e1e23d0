//! Golden tests for each cell of the transition table, for races and for message loss.
//!
//! The expected output is in `golden/`. `UPDATE_EXPECT=1 cargo test` regenerates it; review any
//! changes against the table in [`lightcone_coherence`] and the protocol described in `lib.rs`.

use super::{play, trace_lines};
use lightcone_engine::Run;
use lightcone_test_support::{TraceLine, json_string, timed_actions_json};
use serde_json::Value;

fn transcript(run: &Run) -> String {
    lightcone_test_support::transcript(run, |line| {
        let TraceLine {
            node, label, data, ..
        } = line;
        Some(match line.kind.as_str() {
            "act" => return None,
            // Timeouts show the retries; a first attempt appears only as its receive.
            "timeout" => format!("{node} {label}"),
            "receive" => {
                let format_transaction = |(key, verb)| {
                    data.get(key).map(|format_transaction: &Value| {
                        format!("; {verb} {}", format_transaction["txn"])
                    })
                };
                let more: String = [("ends", "ends"), ("begins", "begins")]
                    .into_iter()
                    .filter_map(format_transaction)
                    .collect();
                line.default_text()? + &more
            }
            "state" if data.get("bus").is_some() => {
                format!("bus ◆ {label}; memory has {}", data["memory"])
            }
            "state" if data["doubt"] == true => format!("{node}: {label}"),
            "state" => format!("{node} is {label} ({})", json_string(&data["why"])),
            "request" => format!("{node} ? {label}"),
            "local" => format!("bus: {label}"),
            _ => return line.default_text(),
        })
    })
}

/// Runs `actions` and compares the dialogue with `golden/NAME.txt`. Links take 1 ms; everything
/// else is instantaneous.
fn run_golden(name: &str, setup: &str, actions: &[(u64, String)], until_ms: u64) -> Run {
    let text = format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"mesi\",\"network\":{{\"delay_ms\":1}},\"setup\":{{\"bus_ms\":0,\
         \"memory_ms\":0,\"transfer_ms\":0,\"retry_ms\":20,\"memory\":{{\"x\":\"old\"}}{setup}}},\"acts\":[{}],\
         \"until_ms\":{until_ms}}}",
        timed_actions_json(actions)
    );
    let run = play(&text);
    let actual = transcript(&run);
    lightcone_test_support::assert_golden(env!("CARGO_MANIFEST_DIR"), name, &actual);
    run
}

fn read(cache: &str, key: &str) -> String {
    format!(
        "{{\"request\":{{\"node\":\"{cache}\",\"op\":\"read\",\"args\":{{\"key\":\"{key}\"}}}}}}"
    )
}

fn write(cache: &str, key: &str, value: &str) -> String {
    format!(
        "{{\"request\":{{\"node\":\"{cache}\",\"op\":\"write\",\"args\":{{\"key\":\"{key}\",\"value\":\"{value}\"}}}}}}"
    )
}

fn node_action(action: &str, node: &str) -> String {
    format!("{{\"{action}\":{{\"node\":\"{node}\"}}}}")
}

fn drop_message(from: &str, to: &str, n: u32) -> String {
    format!("{{\"message\":{{\"from\":\"{from}\",\"to\":\"{to}\",\"n\":{n},\"drop\":true}}}}")
}

/// A line's transitions at a cache, two letters each, such as `IE`.
fn transitions(run: &Run, cache: &str, line: &str) -> String {
    let all = trace_lines(run);
    let matching = all
        .iter()
        .filter(|l| l["node"] == cache && l["data"]["line"] == line && l["data"]["to"].is_string());
    matching
        .map(|l| json_string(&l["data"]["from"]) + &json_string(&l["data"]["to"]))
        .collect::<Vec<_>>()
        .join(" ")
}

const TWO_CACHES: &str = ",\"caches\":2";

#[test]
fn transitions_from_invalid() {
    // PrRd without and with another holder, PrWr, and snoops that miss.
    let run = run_golden("i-read-alone", TWO_CACHES, &[(1, read("C1", "x"))], 20);
    assert_eq!(transitions(&run, "C1", "x"), "IE");
    let run = run_golden(
        "i-read-shared",
        TWO_CACHES,
        &[(1, read("C2", "x")), (10, read("C1", "x"))],
        25,
    );
    assert_eq!(transitions(&run, "C1", "x"), "IS");
    let run = run_golden("i-write", TWO_CACHES, &[(1, write("C1", "x", "new"))], 20);
    assert_eq!(transitions(&run, "C1", "x"), "IM");
    let run = run_golden(
        "i-read-alone-msi",
        ",\"caches\":2,\"protocol\":\"msi\"",
        &[(1, read("C1", "x"))],
        20,
    );
    assert_eq!(transitions(&run, "C1", "x"), "IS");
    // C3 does not have x, so BusRd, BusUpgr and BusRdX do not affect it.
    let run = run_golden(
        "i-snoops",
        "",
        &[
            (1, read("C1", "x")),
            (10, read("C2", "x")),
            (20, write("C1", "x", "a")),
            (30, write("C2", "x", "b")),
        ],
        45,
    );
    assert_eq!(
        (transitions(&run, "C3", "x"), transitions(&run, "C1", "x")),
        (String::new(), "IE ES SM MI".into())
    );
}

#[test]
fn transitions_from_shared() {
    let shared = |cache: &str, op: String| {
        vec![
            (1, read("C1", "x")),
            (10, read("C2", "x")),
            (20, op),
            (30, read(cache, "x")),
        ]
    };
    run_golden("s-read", TWO_CACHES, &shared("C1", read("C1", "x")), 40);
    let run = run_golden(
        "s-write",
        TWO_CACHES,
        &shared("C1", write("C1", "x", "new")),
        40,
    );
    assert_eq!(
        (transitions(&run, "C1", "x"), transitions(&run, "C2", "x")),
        ("IE ES SM".into(), "IS SI".into())
    );
    let run = run_golden("s-busrd", "", &shared("C1", read("C3", "x")), 40);
    assert_eq!(transitions(&run, "C1", "x"), "IE ES", "it stays shared");
    let run = run_golden("s-busrdx", "", &shared("C3", write("C3", "x", "new")), 40);
    assert_eq!(
        (transitions(&run, "C1", "x"), transitions(&run, "C2", "x")),
        ("IE ES SI".into(), "IS SI".into())
    );
    let run = run_golden(
        "s-evict",
        ",\"caches\":2,\"lines\":1",
        &[
            (1, read("C1", "x")),
            (10, read("C2", "x")),
            (20, read("C1", "y")),
        ],
        35,
    );
    assert_eq!(transitions(&run, "C1", "x"), "IE ES SI");
}

#[test]
fn transitions_from_exclusive() {
    let run = run_golden(
        "e-hits",
        TWO_CACHES,
        &[
            (1, read("C1", "x")),
            (10, read("C1", "x")),
            (12, write("C1", "x", "new")),
        ],
        20,
    );
    assert_eq!(transitions(&run, "C1", "x"), "IE EM");
    let run = run_golden(
        "e-busrd",
        TWO_CACHES,
        &[(1, read("C1", "x")), (10, read("C2", "x"))],
        25,
    );
    assert_eq!(transitions(&run, "C1", "x"), "IE ES");
    let run = run_golden(
        "e-busrdx",
        TWO_CACHES,
        &[(1, read("C1", "x")), (10, write("C2", "x", "new"))],
        25,
    );
    assert_eq!(transitions(&run, "C1", "x"), "IE EI");
    let run = run_golden(
        "e-evict",
        ",\"caches\":2,\"lines\":1",
        &[(1, read("C1", "x")), (10, read("C1", "y"))],
        25,
    );
    assert_eq!(transitions(&run, "C1", "x"), "IE EI");
}

#[test]
fn transitions_from_modified() {
    let first_write = (1, write("C1", "x", "new"));
    run_golden(
        "m-hits",
        TWO_CACHES,
        &[
            first_write.clone(),
            (10, read("C1", "x")),
            (12, write("C1", "x", "newer")),
        ],
        20,
    );
    let run = run_golden(
        "m-busrd",
        TWO_CACHES,
        &[first_write.clone(), (10, read("C2", "x"))],
        25,
    );
    assert_eq!(transitions(&run, "C1", "x"), "IM MS");
    let run = run_golden(
        "m-busrdx",
        TWO_CACHES,
        &[first_write.clone(), (10, write("C2", "x", "newer"))],
        25,
    );
    assert_eq!(transitions(&run, "C1", "x"), "IM MI");
    let run = run_golden(
        "m-evict",
        ",\"caches\":2,\"lines\":1",
        &[first_write, (10, read("C1", "y"))],
        30,
    );
    assert_eq!(transitions(&run, "C1", "x"), "IM MI");
}

#[test]
fn a_cache_in_m_or_e_never_snoops_an_upgrade() {
    // A cache in M or E never snoops a BusUpgr. C2's upgrade loses the race against C1's write and
    // has become a BusRdX by the time the bus serves it.
    let race = |third: &str| {
        let mut actions = vec![
            (1, read("C1", "x")),
            (10, read("C2", "x")),
            (20, write("C1", "x", "a")),
        ];
        actions.push((20, write("C2", "x", "b")));
        if !third.is_empty() {
            actions.push((20, read(third, "x")));
        }
        actions
    };
    let run = run_golden("m-busupgr", TWO_CACHES, &race(""), 40);
    let transactions: Vec<String> = trace_lines(&run)
        .iter()
        .filter(|l| l["node"] == "bus" && l["kind"] == "state")
        .map(|l| json_string(&l["data"]["bus"]))
        .collect();
    assert_eq!(
        transactions,
        ["BusRd", "BusRd", "BusUpgr", "BusRdX"],
        "the second BusUpgr has become a BusRdX"
    );
    // A cache gets E only when no other cache has the line, so no upgrade can be pending.
    let actions = [
        (1, write("C1", "x", "a")),
        (10, read("C1", "y")),
        (20, read("C2", "x")),
        (20, write("C1", "x", "b")),
    ];
    run_golden("e-busupgr", ",\"caches\":2,\"lines\":1", &actions, 45);
    // With `stale-upgrade`, a cache in M snoops a BusUpgr, has no transition for it, and two
    // writers result.
    let run = run_golden(
        "m-busupgr-broken",
        ",\"caches\":2,\"broken\":[\"stale-upgrade\"]",
        &race(""),
        40,
    );
    assert_eq!(
        run.violations().first().map(|v| v.rule),
        Some("single-writer")
    );
}

#[test]
fn a_write_back_that_is_snooped_first_is_cancelled() {
    let actions = [
        (1, write("C1", "x", "new")),
        (10, read("C2", "x")),
        (10, read("C1", "y")),
    ];
    let run = run_golden(
        "write-back-cancelled",
        ",\"caches\":2,\"lines\":1",
        &actions,
        30,
    );
    assert_eq!(transitions(&run, "C1", "x"), "IM MS SI");
}

#[test]
fn every_message_of_a_transaction_may_be_lost() {
    // The request, snoop, flushing response, grant and `Done` are each retransmitted.
    for (name, from, to, n) in [
        ("request", "C2", "bus", 1),
        ("snoop", "bus", "C1", 2),
        ("answer", "C1", "bus", 3),
        ("grant", "bus", "C2", 2),
        ("done", "C2", "bus", 2),
    ] {
        let at = match name {
            "request" => 10,
            "snoop" => 11,
            "answer" => 12,
            "grant" => 13,
            _ => 14,
        };
        // C2's first message is its snoop response to C1's write, which shifts the numbers by one.
        let n = if from == "C2" { n + 1 } else { n };
        let actions = [
            (1, write("C1", "x", "new")),
            (10, read("C2", "x")),
            (at, drop_message(from, to, n)),
        ];
        let run = run_golden(&format!("lost-{name}"), TWO_CACHES, &actions, 60);
        assert_eq!(
            (transitions(&run, "C1", "x"), transitions(&run, "C2", "x")),
            ("IM MS".into(), "IS".into()),
            "{name}"
        );
        let drops = trace_lines(&run)
            .iter()
            .filter(|l| l["kind"] == "drop")
            .count();
        assert_eq!(drops, 1, "{name}");
        assert_eq!(run.violations(), [], "{name}");
    }
}

#[test]
fn a_crash_frees_the_bus_and_a_pause_stalls_it() {
    let start = [(1, write("C1", "x", "new")), (10, read("C2", "x"))];
    let followed_by =
        |more: &[(u64, String)]| start.iter().chain(more).cloned().collect::<Vec<_>>();
    let run = run_golden(
        "pause",
        TWO_CACHES,
        &followed_by(&[
            (9, node_action("pause", "C1")),
            (50, node_action("resume", "C1")),
        ]),
        70,
    );
    assert_eq!(transitions(&run, "C2", "x"), "IS");
    let run = run_golden(
        "crash-owner",
        TWO_CACHES,
        &followed_by(&[(9, node_action("crash", "C1"))]),
        40,
    );
    assert_eq!(
        (transitions(&run, "C1", "x"), transitions(&run, "C2", "x")),
        ("IM MI".into(), "IE".into())
    );
    // The cache crashes while its flush is in transit, so the bus ignores the flush.
    let crash = "{\"crash\":{\"node\":\"C1\"}}".to_string();
    run_golden("crash-flush", TWO_CACHES, &followed_by(&[(12, crash)]), 40);
    // The requester crashes with its grant under way: the transaction ends without it.
    let run = run_golden(
        "crash-requester",
        TWO_CACHES,
        &followed_by(&[(13, node_action("crash", "C2")), (20, read("C1", "x"))]),
        40,
    );
    assert_eq!(transitions(&run, "C1", "x"), "IM MS");
    // A crash of the bus acts as a pause that loses incoming messages.
    let run = run_golden(
        "crash-bus",
        TWO_CACHES,
        &followed_by(&[
            (12, node_action("crash", "bus")),
            (30, node_action("restart", "bus")),
        ]),
        80,
    );
    assert_eq!(
        (transitions(&run, "C1", "x"), transitions(&run, "C2", "x")),
        ("IM MS".into(), "IS".into())
    );
}

#[test]
fn transitions_from_owned() {
    let moesi = ",\"protocol\":\"moesi\"";
    let owned = [(1, write("C1", "x", "new")), (10, read("C2", "x"))];
    let followed_by =
        |more: &[(u64, String)]| owned.iter().chain(more).cloned().collect::<Vec<_>>();
    // BusRd and PrWr; a sharer's BusUpgr, then BusRdX; eviction; and a write-back cancelled by a
    // snoop.
    let run = run_golden(
        "o-busrd",
        moesi,
        &followed_by(&[(20, read("C3", "x")), (30, write("C1", "x", "newer"))]),
        45,
    );
    assert_eq!(
        (transitions(&run, "C1", "x"), transitions(&run, "C2", "x")),
        ("IM MO OM".into(), "IS SI".into())
    );
    let run = run_golden(
        "o-busupgr",
        moesi,
        &followed_by(&[(20, write("C2", "x", "a")), (30, write("C3", "x", "b"))]),
        45,
    );
    assert_eq!(
        (transitions(&run, "C1", "x"), transitions(&run, "C2", "x")),
        ("IM MO OI".into(), "IS SM MI".into())
    );
    let one_line_setup = format!("{moesi},\"caches\":2,\"lines\":1");
    let run = run_golden(
        "o-evict",
        &one_line_setup,
        &followed_by(&[(20, read("C1", "y"))]),
        40,
    );
    assert_eq!(
        (transitions(&run, "C1", "x"), transitions(&run, "C2", "x")),
        ("IM MO OI".into(), "IS".into())
    );
    let run = run_golden(
        "o-write-back-stays",
        &one_line_setup,
        &[
            (1, write("C1", "x", "new")),
            (10, read("C2", "x")),
            (10, read("C1", "y")),
        ],
        40,
    );
    assert_eq!(
        transitions(&run, "C1", "x"),
        "IM MO OI",
        "it owns the line still, and writes it back"
    );
    let run = run_golden(
        "o-write-back-cancelled",
        &one_line_setup,
        &followed_by(&[(20, write("C2", "x", "a")), (20, read("C1", "y"))]),
        45,
    );
    assert_eq!(transitions(&run, "C1", "x"), "IM MO OI");
}

#[test]
fn a_crashed_owners_line_is_rescued_from_a_sharer() {
    let moesi = ",\"protocol\":\"moesi\"";
    let owned = [(1, write("C1", "x", "new")), (10, read("C2", "x"))];
    let followed_by =
        |more: &[(u64, String)]| owned.iter().chain(more).cloned().collect::<Vec<_>>();
    let crash = (20, "{\"crash\":{\"node\":\"C1\"}}".to_string());
    let run = run_golden(
        "owner-crash",
        moesi,
        &followed_by(&[crash.clone(), (30, read("C3", "x"))]),
        45,
    );
    let reply = trace_lines(&run)
        .into_iter()
        .rfind(|l| l["kind"] == "reply")
        .expect("C3 reads");
    assert_eq!(reply["data"]["value"], "new");
    // The last sharer crashes too, and the trace reports the value as lost.
    let both = [
        crash,
        (20, "{\"crash\":{\"node\":\"C2\"}}".to_string()),
        (40, read("C3", "x")),
    ];
    let run = run_golden("owner-and-sharer-crash", moesi, &followed_by(&both), 55);
    let lost = trace_lines(&run)
        .into_iter()
        .find(|l| l["data"]["saved"] == false)
        .expect("the bus says so");
    assert_eq!(lost["data"]["bus"], "Rescue");
}

#[test]
fn transitions_from_forward_and_valid() {
    let mesif = ",\"protocol\":\"mesif\"";
    let actions = [
        (1, read("C1", "x")),
        (10, read("C2", "x")),
        (20, read("C3", "x")),
        (30, write("C3", "x", "new")),
    ];
    let run = run_golden("f-busrd", mesif, &actions, 45);
    assert_eq!(
        (transitions(&run, "C2", "x"), transitions(&run, "C3", "x")),
        ("IF FS SI".into(), "IF FM".into())
    );
    let run = run_golden(
        "f-busrdx",
        mesif,
        &[
            (1, read("C1", "x")),
            (10, read("C2", "x")),
            (20, write("C3", "x", "new")),
        ],
        35,
    );
    assert_eq!(
        (transitions(&run, "C1", "x"), transitions(&run, "C2", "x")),
        ("IE ES SI".into(), "IF FI".into())
    );
    let actions = [
        (1, read("C1", "x")),
        (10, read("C2", "x")),
        (20, write("C1", "x", "new")),
        (30, write("C3", "x", "newer")),
    ];
    let run = run_golden("v-buswr", ",\"write\":\"through\"", &actions, 45);
    assert_eq!(
        (transitions(&run, "C1", "x"), transitions(&run, "C3", "x")),
        ("IV VI".into(), String::new())
    );
    let run = run_golden(
        "v-allocate",
        ",\"write\":\"through-allocate\"",
        &actions,
        60,
    );
    assert_eq!(
        (transitions(&run, "C1", "x"), transitions(&run, "C3", "x")),
        ("IV VI".into(), "IV".into())
    );
    // A pending BusWr still reaches memory after its line is invalidated.
    let race = [
        (1, read("C1", "x")),
        (10, read("C2", "x")),
        (20, write("C1", "x", "a")),
        (20, write("C2", "x", "b")),
    ];
    let run = run_golden(
        "two-buswr",
        ",\"caches\":2,\"write\":\"through\"",
        &race,
        40,
    );
    assert_eq!(
        (transitions(&run, "C1", "x"), transitions(&run, "C2", "x")),
        ("IV VI".into(), "IV VI".into())
    );
}
