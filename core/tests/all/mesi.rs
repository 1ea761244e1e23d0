//! Random runs of the caches with every kind of fault, checked independently.
//!
//! The second checker reads only the trace: state changes, bus records and replies. Without a
//! switch, neither checker may report a violation; with one, both must report the same.
#![allow(
    clippy::disallowed_types,
    reason = "a test may say how many runs a second it makes"
)]

mod cards;
mod reference_model;
mod requests;
mod sharing;
mod state_machine;
mod stories;

use crate::common::{
    TestRng, assert_same_trace, format_ms, parse_scenario, run_in_parallel, scaled_cases,
    visible_state,
};
use crate::switches::{assert_every_switch_is_caught, replay_failing_runs};
use lightcone_core::engine::explore::run_and_settle;
use lightcone_core::engine::{Run, run};
use lightcone_core::trace::RecordKind;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Instant;

/// Random runs with nothing broken, in the full suite.
const RUNS: u64 = 500;
/// Enough runs to include each difficult case that the test asks for.
const RUNS_MIN: u64 = 300;
/// Random runs with each switch, at most.
const RUNS_PER_SWITCH_MAX: u64 = 400;

fn random_setup_json(rng: &mut TestRng, caches: u64, broken: &str) -> String {
    let broken = if broken.is_empty() {
        String::new()
    } else {
        format!("\"{broken}\"")
    };
    let geometry = match rng.range(0, 2) {
        0 => format!("\"lines\":{}", rng.range(1, 5)),
        _ => {
            let ways = rng.range(1, 3);
            let line = rng.choose(&[16, 64]);
            format!(
                "\"size\":{},\"ways\":{ways},\"line\":{line}",
                ways * line * rng.choose(&[1, 2, 4])
            )
        }
    };
    let latency = |rng: &mut TestRng, max| {
        if rng.percent(30) {
            "0".into()
        } else {
            format_ms(rng.range(1, max))
        }
    };
    let keyed = geometry.starts_with("\"lines");
    let memory = if keyed {
        "{\"k1\":\"old\",\"k2\":7}"
    } else {
        "{\"0x1000\":\"old\",\"1008\":7}"
    };
    // Use switches only with MESI, since they may have no effect in the other protocols.
    let protocol = if broken.is_empty() {
        rng.choose(&[
            "mesi",
            "mesi",
            "msi",
            "moesi",
            "moesi",
            "moesi+memory",
            "mesif",
            "mesi+memory",
            "through",
            "allocate",
        ])
    } else {
        rng.choose(&["mesi", "mesi", "mesi", "msi", "moesi", "mesif"])
    };
    let protocol = match protocol {
        "moesi+memory" => "\"protocol\":\"moesi\",\"supplier\":\"memory\"".into(),
        "mesi+memory" => "\"supplier\":\"memory\"".into(),
        "through" => "\"write\":\"through\",\"supplier\":\"memory\"".into(),
        "allocate" => "\"write\":\"through-allocate\"".into(),
        "msi" | "mesif" if caches % 2 == 1 => {
            format!("\"protocol\":\"{protocol}\",\"write_miss_flush\":false")
        }
        other => format!("\"protocol\":\"{other}\""),
    };
    format!(
        "\"caches\":{caches},{protocol},{geometry},\"bus_ms\":{},\"memory_ms\":{},\"transfer_ms\":{},\
         \"retry_ms\":{},\"arbitration\":\"{}\",\"memory\":{memory}{},\"broken\":[{broken}]",
        latency(rng, 5_000),
        latency(rng, 20_000),
        latency(rng, 5_000),
        format_ms(rng.range(30_000, 120_000)),
        rng.choose(&["fifo", "round-robin", "fixed"]),
        random_cache_contents_json(rng, &protocol, keyed),
    )
}

/// Random initial cache contents, often none.
fn random_cache_contents_json(rng: &mut TestRng, protocol: &str, keyed: bool) -> String {
    if rng.percent(60) {
        return String::new();
    }
    let key = if keyed { "k1" } else { "0x1000" };
    let line = |cache: &str, state: &str| format!("\"{cache}\":{{\"{key}\":\"{state}\"}}");
    let newer =
        |state: &str| format!("\"C1\":{{\"{key}\":{{\"state\":\"{state}\",\"value\":\"newer\"}}}}");
    let all = if protocol.contains("moesi") {
        [newer("O"), line("C2", "S")].join(",")
    } else if protocol.contains("mesif") {
        [line("C1", "S"), line("C2", "F")].join(",")
    } else if protocol.contains("through") {
        [line("C1", "V"), line("C2", "V")].join(",")
    } else {
        newer("M")
    };
    format!(",\"contents\":{{{all}}}")
}

/// A workload of one operation. If `hot` is set, all requests use that key.
fn random_workload_json(
    rng: &mut TestRng,
    op: &str,
    caches: u64,
    until_us: u64,
    hot: Option<&str>,
) -> String {
    let mut nodes: Vec<String> = (1..=caches)
        .filter(|_| rng.percent(80))
        .map(|i| format!("\"C{i}\""))
        .collect();
    if nodes.is_empty() {
        nodes.push("\"C1\"".into());
    }
    let args = match (op, hot) {
        ("read" | "write", Some(key)) => format!(",\"args\":{{\"key\":\"{key}\"}}"),
        ("access", _) => format!(
            ",\"args\":{{\"write_percent\":{},\"shared_percent\":{},\"keys\":{},\"stride\":{}}}",
            rng.range(0, 100),
            rng.range(0, 100),
            rng.range(1, 4),
            rng.choose(&[8, 64])
        ),
        _ => String::new(),
    };
    format!(
        "{{\"at_ms\":{},\"act\":{{\"workload\":{{\"op\":\"{op}\",\"nodes\":[{}],\"count\":{},\"every_ms\":{}{args}}}}}}}",
        format_ms(rng.range(0, until_us / 2)),
        nodes.join(","),
        rng.range(1, if hot.is_some() { 30 } else { 14 }),
        format_ms(rng.range(300, 30_000))
    )
}

fn push_random_faults(rng: &mut TestRng, caches: u64, until_us: u64, actions: &mut Vec<String>) {
    for _ in 0..rng.range(0, 8) {
        let node = if rng.percent(20) {
            "bus".into()
        } else {
            format!("C{}", rng.range(1, caches))
        };
        let at_us = rng.range(0, until_us);
        let end = format_ms(at_us + rng.range(1, 150_000));
        // Half of the faults directly follow a record, which is often in the middle of a step.
        let start = if rng.percent(50) {
            format!("\"after_event\":{}", rng.range(caches + 1, 260))
        } else {
            format!("\"at_ms\":{}", format_ms(at_us))
        };
        let mut plan =
            |when: &str, action: String| actions.push(format!("{{{when},\"act\":{action}}}"));
        let end = format!("\"at_ms\":{end}");
        let on = |what: &str| format!("{{\"{what}\":{{\"node\":\"{node}\"}}}}");
        match rng.range(0, 13) {
            0..=4 => {
                plan(&start, on("crash"));
                plan(&end, on("restart"));
            }
            5 | 6 => {
                plan(&start, on("pause"));
                plan(&end, on("resume"));
            }
            7 | 8 => {
                let side: Vec<String> = (1..=caches)
                    .filter(|_| rng.percent(45))
                    .map(|i| format!("\"C{i}\""))
                    .collect();
                plan(
                    &start,
                    format!("{{\"partition\":{{\"groups\":[[{}]]}}}}", side.join(",")),
                );
                plan(&end, "{\"heal\":{}}".into());
            }
            9 | 10 => {
                let cache = format!("C{}", rng.range(1, caches));
                let (from, to) = if rng.percent(50) {
                    (cache, "bus".into())
                } else {
                    ("bus".into(), cache)
                };
                let link = |delay: &str| {
                    format!(
                        "{{\"link\":{{\"from\":\"{from}\",\"to\":\"{to}\",\"delay_ms\":{delay}}}}}"
                    )
                };
                plan(&start, link(&format_ms(rng.range(1, 60_000))));
                plan(&end, link("5"));
            }
            _ => {
                let what = match rng.range(0, 2) {
                    0 => "\"drop\":true".into(),
                    1 => "\"duplicate\":true".into(),
                    _ => format!("\"deliver_in_ms\":{}", format_ms(rng.range(1, 90_000))),
                };
                plan(
                    &start,
                    format!("{{\"message\":{{\"id\":{},{what}}}}}", rng.range(0, 150)),
                );
            }
        }
    }
}

/// A random scenario: accesses of a few lines, and faults.
fn random_scenario_json(seed: u64, broken: &str) -> String {
    let mut rng = TestRng::new(seed ^ 0x4d45_5349);
    let caches = rng.range(2, 4);
    let setup = random_setup_json(&mut rng, caches, broken);
    let until_us = rng.range(100_000, 700_000);
    let min_us = rng.range(1, 6_000);
    let spread_us = rng.range(0, 20_000);
    let mut percent = |chance, max| {
        if rng.percent(chance) {
            rng.range(1, max)
        } else {
            0
        }
    };
    let loss = percent(60, 20);
    let duplicate = percent(60, 30);
    let mut actions = Vec::new();
    for (op, chance) in [
        ("read", 90),
        ("write", 90),
        ("access", 40),
        ("status", 10),
        ("metrics", 10),
    ] {
        if rng.percent(chance) {
            actions.push(random_workload_json(&mut rng, op, caches, until_us, None));
        }
    }
    // Half of the runs focus on one line, to provoke the races that expose a stale upgrade.
    if rng.percent(50) || broken == "stale-upgrade" {
        for op in ["read", "read", "write"] {
            let key = if setup.contains("\"lines\"") {
                "k1"
            } else {
                rng.choose(&["0x1000", "0x1008"])
            };
            actions.push(random_workload_json(
                &mut rng,
                op,
                caches,
                until_us,
                Some(key),
            ));
        }
    }
    push_random_faults(&mut rng, caches, until_us, &mut actions);
    format!(
        "{{\"format\":\"lightcone/1\",\"lab\":\"mesi\",\"seed\":{seed},\"setup\":{{{setup}}},\
         \"network\":{{\"delay_ms\":{{\"uniform\":[{},{}]}},\"loss\":0.{loss:02},\"duplicate\":0.{duplicate:02}}},\
         \"acts\":[\n{}],\"until_ms\":{}}}",
        format_ms(min_us),
        format_ms(min_us + spread_us),
        actions.join(",\n"),
        until_us / 1000
    )
}

/// What is in a line, by key.
type LineContent = BTreeMap<String, Value>;

fn expect_string(value: &Value) -> String {
    value
        .as_str()
        .unwrap_or_else(|| panic!("a text, not {value}"))
        .to_string()
}

/// The three safety rules, from the lines of a trace alone.
struct TraceChecker {
    by_address: bool,
    violated_rules: BTreeSet<&'static str>,
    copies: BTreeMap<(String, String), (String, LineContent)>,
    memory: BTreeMap<String, LineContent>,
    latest_writes: BTreeMap<String, LineContent>,
    /// The cache that flushed each line for an uncommitted transaction, and whether it has since
    /// crashed.
    flushing: BTreeMap<String, (String, bool)>,
    /// The cache that crashed during its write-back of each line.
    crashed_write_backs: BTreeMap<String, String>,
    line_on_bus: Option<String>,
    /// MOESI: lines with a crashed holder, for which memory may be stale although they have no
    /// owner.
    orphans: BTreeSet<String>,
    is_moesi: bool,
    is_write_through: bool,
    /// Caches whose write was already recorded by a state change, before the reply.
    recorded_writers: BTreeSet<String>,
    replies: u64,
    lost_lines: u64,
}

impl TraceChecker {
    fn new(setup: &Value) -> TraceChecker {
        let by_address = setup["size"].as_u64().unwrap_or(0) > 0;
        let mut checker = TraceChecker {
            by_address,
            violated_rules: BTreeSet::new(),
            copies: BTreeMap::new(),
            memory: BTreeMap::new(),
            latest_writes: BTreeMap::new(),
            flushing: BTreeMap::new(),
            crashed_write_backs: BTreeMap::new(),
            line_on_bus: None,
            orphans: BTreeSet::new(),
            is_moesi: setup["protocol"] == "moesi",
            is_write_through: setup["write"].is_string(),
            recorded_writers: BTreeSet::new(),
            replies: 0,
            lost_lines: 0,
        };
        let line_bytes = setup["line"].as_u64().unwrap_or(64);
        for (key, value) in setup["memory"].as_object().into_iter().flatten() {
            let (line, key) = if by_address {
                let address =
                    u64::from_str_radix(key.trim_start_matches("0x"), 16).expect("an address");
                (
                    format!("{:#x}", address / line_bytes * line_bytes),
                    format!("{address:#x}"),
                )
            } else {
                (key.clone(), key.clone())
            };
            checker
                .memory
                .entry(line)
                .or_default()
                .insert(key, value.clone());
        }
        checker.latest_writes = checker.memory.clone();
        // Initial cache contents. The random scenarios preload only one line.
        let contents: Vec<(String, String, Value)> = setup["contents"]
            .as_object()
            .into_iter()
            .flatten()
            .flat_map(|(cache, lines)| {
                let lines = lines.as_object().expect("lines by key").clone();
                lines
                    .into_iter()
                    .map(move |(key, given)| (cache.clone(), key, given))
            })
            .collect();
        for (cache, key, given) in contents {
            let state = given["state"]
                .as_str()
                .or(given.as_str())
                .expect("a state")
                .to_string();
            if let Some(value) = given.get("value") {
                checker
                    .latest_writes
                    .entry(key.clone())
                    .or_default()
                    .insert(key.clone(), value.clone());
            }
            let content = checker.latest_writes.get(&key).cloned().unwrap_or_default();
            checker.copies.insert((cache, key), (state, content));
        }
        checker
    }

    fn parse_content(&self, line: &str, value: &Value) -> LineContent {
        match value {
            Value::Null => LineContent::new(),
            Value::Object(all) if self.by_address => all.clone().into_iter().collect(),
            value => LineContent::from([(line.to_string(), value.clone())]),
        }
    }

    fn apply_line(&mut self, line: &Value) {
        let data = &line["data"];
        if let Some(ended) = data.get("ends") {
            let name = expect_string(&ended["line"]);
            self.line_on_bus = None;
            self.check_clean(&name);
        }
        if let Some(begun) = data.get("begins") {
            self.line_on_bus = Some(expect_string(&begun["line"]));
        }
        match line["kind"].as_str().expect("a record has a kind") {
            "state" if data.get("bus").is_some() => self.apply_bus_transaction(data),
            "state" if data.get("to").is_some() => {
                self.apply_state_change(&expect_string(&line["node"]), data)
            }
            "crash" => {
                let node = expect_string(&line["node"]);
                self.recorded_writers.remove(&node);
                self.flushing
                    .values_mut()
                    .filter(|(who, _)| *who == node)
                    .for_each(|(_, down)| *down = true);
            }
            "reply" if data.get("key").is_some() => {
                self.apply_reply(&expect_string(&line["node"]), data)
            }
            _ => {}
        }
    }

    fn apply_state_change(&mut self, node: &str, data: &Value) {
        let line = expect_string(&data["line"]);
        let from = expect_string(&data["from"]);
        let to = expect_string(&data["to"]);
        let copy_key = (node.to_string(), line.clone());
        let known = self.copies.get(&copy_key).map_or("I", |(state, _)| state);
        assert!(known == from || data["why"] == "start", "{node} {data}");
        let content = self.parse_content(&line, &data["value"]);
        let why = expect_string(&data["why"]);
        if why == "start" {
            let held = self.copies.get(&copy_key);
            assert_eq!(
                held,
                Some(&(to, self.parse_content(&line, &data["value"]))),
                "{node} {data}"
            );
            return;
        }
        self.crashed_write_backs.remove(&line);
        if data["doubt"] == true {
            self.crashed_write_backs
                .insert(line.clone(), node.to_string());
        }
        if why == "crash" && from == "M" {
            self.lost_lines += 1;
            self.lose_writes(node, &line);
        } else if why == "crash" && self.is_moesi {
            self.orphans.insert(line.clone());
        }
        if why.starts_with("Bus") && (data["flush"] == true || data["supply"] == true) {
            self.flushing
                .insert(line.clone(), (node.to_string(), false));
        }
        if why == "PrWr" {
            self.recorded_writers.insert(node.to_string());
        }
        if to == "I" {
            self.copies.remove(&copy_key);
        } else {
            self.copies.insert(copy_key, (to, content));
        }
        let all: Vec<&str> = self
            .copies
            .iter()
            .filter(|((_, l), _)| *l == line)
            .map(|(_, (state, _))| state.as_str())
            .collect();
        let many = |state: &str| all.iter().filter(|other| **other == state).count() > 1;
        if all.len() > 1 && all.iter().any(|state| matches!(*state, "M" | "E"))
            || many("O")
            || many("F")
        {
            self.violated_rules.insert("single-writer");
        }
        self.check_clean(&line);
    }

    /// Memory has the latest values now, unless a switch has let a second cache modify the line.
    fn lose_writes(&mut self, crashed: &str, line: &str) {
        let mut left = self.memory.get(line).cloned().unwrap_or_default();
        let latest = self.latest_writes.remove(line).unwrap_or_default();
        left.extend(latest.into_iter().filter(|(key, value)| {
            self.copies.iter().any(|((cache, held), (state, content))| {
                cache != crashed && held == line && state == "M" && content.get(key) == Some(value)
            })
        }));
        self.latest_writes.insert(line.into(), left);
    }

    fn apply_bus_transaction(&mut self, data: &Value) {
        let line = expect_string(&data["line"]);
        let memory = self.parse_content(&line, &data["memory"]);
        self.memory.insert(line.clone(), memory.clone());
        if data["bus"] == "BusWr" {
            let word = self.parse_content(&line, &data["wrote"]);
            self.latest_writes
                .entry(line.clone())
                .or_default()
                .extend(word);
        }
        let back = data["bus"] == "WriteBack"
            && self.crashed_write_backs.get(&line) == Some(&expect_string(&data["by"]));
        let from_nobody = data["from"].is_null();
        let unsure = from_nobody || !data["flushed"].is_null();
        let doubt = matches!(self.flushing.remove(&line), Some((_, true))) && unsure;
        // An owner has crashed: as long as a cache has the line, the newest value is not lost.
        let rescue = data["bus"] == "Rescue";
        let orphan = self.orphans.remove(&line) || rescue;
        let alive = self.copies.keys().any(|(_, held)| *held == line);
        if back || doubt || orphan && !alive && (from_nobody || rescue) {
            self.latest_writes.insert(line.clone(), memory);
        }
        self.check_clean(&line);
    }

    fn check_clean(&mut self, line: &str) {
        if self.line_on_bus.as_deref() == Some(line) {
            return;
        }
        let empty = LineContent::new();
        let memory = self.memory.get(line).unwrap_or(&empty);
        let held: Vec<&(String, LineContent)> = self
            .copies
            .iter()
            .filter(|((_, l), _)| l == line)
            .map(|(_, copy)| copy)
            .collect();
        let owner = held.iter().find(|(state, _)| state == "O");
        let clean = held
            .iter()
            .filter(|(state, _)| state != "M" && state != "O");
        let differs = |(state, content): &&&(String, LineContent)| match owner {
            Some((_, owned)) if state == "S" => content != owned,
            _ => content != memory && !self.orphans.contains(line),
        };
        if clean.clone().any(|copy| differs(&copy)) {
            self.violated_rules.insert("clean-equals-memory");
        }
    }

    fn apply_reply(&mut self, node: &str, data: &Value) {
        self.replies += 1;
        let key = expect_string(&data["key"]);
        let line = data.get("line").map_or_else(|| key.clone(), expect_string);
        let copy_key = (node.to_string(), line.clone());
        let already_recorded = self.recorded_writers.remove(node);
        if data["access"] == "write" {
            // The reply may repeat a write that a state change has already recorded.
            let value = data["value"].clone();
            if let Some((_, content)) = self.copies.get_mut(&copy_key) {
                content.insert(key.clone(), value.clone());
            }
            self.latest_writes
                .entry(line)
                .or_default()
                .insert(key, value);
            assert!(
                already_recorded || data["hit"] == true || self.is_write_through,
                "{data}"
            );
            return;
        }
        let expected = self
            .latest_writes
            .get(&line)
            .and_then(|content| content.get(&key))
            .unwrap_or(&Value::Null);
        if *expected != data["value"] {
            self.violated_rules.insert("read-last-write");
        }
    }
}

fn check_trace(run: &Run, setup: &Value) -> TraceChecker {
    let mut checker = TraceChecker::new(setup);
    for (id, record) in run.trace().iter() {
        let kind = record.kind;
        if !matches!(
            kind,
            RecordKind::Send | RecordKind::Drop | RecordKind::Violation
        ) {
            checker.apply_line(&serde_json::from_str(&run.json_line(id)).expect("a line is JSON"));
        }
    }
    checker
}

/// Classifies a run's coherence misses from its trace.
fn classify_misses(run: &Run, setup: &Value) -> sharing::MissCounts {
    let mut classifier = sharing::MissClassifier::new(setup);
    for (id, record) in run.trace().iter() {
        if matches!(
            record.kind,
            RecordKind::State | RecordKind::Reply | RecordKind::Crash
        ) {
            classifier
                .apply_line(&serde_json::from_str(&run.json_line(id)).expect("a line is JSON"));
        }
    }
    let of_one_word = setup["size"].as_u64().unwrap_or(0) == 0;
    assert!(
        !of_one_word || classifier.misses.by_false_sharing == 0,
        "a line of one word is not shared falsely"
    );
    classifier.misses
}

/// Statistics summed over runs.
#[derive(Default)]
struct RunStats {
    runs: u64,
    records: u64,
    crashes: u64,
    drops: u64,
    replies: u64,
    lost_lines: u64,
    violation_counts: BTreeMap<&'static str, u64>,
    counts: BTreeMap<&'static str, u64>,
}

fn check_scenario(scenario_text: &str, broken: &str, stats: &mut RunStats) {
    let scenario = parse_scenario(scenario_text);
    // A safety rule needs no settling.
    let settles = matches!(broken, "" | "no-retry");
    let run = if settles {
        run_and_settle(scenario)
    } else {
        run(scenario)
    };
    let given: Value = serde_json::from_str(scenario_text).expect("the text is valid JSON");
    let checker = check_trace(&run, &given["setup"]);
    let lab_violations: BTreeSet<&'static str> = run.violations().iter().map(|v| v.rule).collect();
    let comparable: BTreeSet<&str> = lab_violations
        .iter()
        .copied()
        .filter(|rule| *rule != "stuck")
        .collect();
    assert_eq!(
        comparable,
        checker.violated_rules,
        "the two checkers [{broken}] {:?}\n{scenario_text}",
        run.violations()
    );
    // The sharing checker supports only protocols that update memory when a modified line is
    // supplied.
    let known = given["setup"]["write"].is_null() && given["setup"]["protocol"] != "moesi";
    if broken.is_empty() && known && given["setup"]["contents"].is_null() {
        let misses = classify_misses(&run, &given["setup"]);
        *stats.counts.entry("judged").or_default() += 1;
        let numbers = [
            misses.coherence,
            misses.by_true_sharing,
            misses.by_false_sharing,
        ];
        for (name, value) in ["coherence", "by_true_sharing", "by_false_sharing"]
            .into_iter()
            .zip(numbers)
        {
            *stats.counts.entry(name).or_default() += value;
        }
    }
    assert!(
        !broken.is_empty() || lab_violations.is_empty(),
        "{:?}\n{scenario_text}",
        run.violations()
    );
    stats.runs += 1;
    stats.replies += checker.replies;
    stats.lost_lines += checker.lost_lines;
    for rule in lab_violations {
        *stats.violation_counts.entry(rule).or_default() += 1;
    }
    for (name, value) in run.metrics() {
        *stats.counts.entry(name).or_default() += value;
    }
    let trace = run.trace();
    stats.records += u64::from(trace.len());
    for record in trace.records() {
        stats.crashes += u64::from(record.kind == RecordKind::Crash);
        stats.drops += u64::from(record.kind == RecordKind::Drop);
    }
}

fn run_seeds(seeds: Range<u64>, broken: &str) -> RunStats {
    let add = |total: &mut RunStats, stats: RunStats| {
        total.runs += stats.runs;
        total.records += stats.records;
        total.crashes += stats.crashes;
        total.drops += stats.drops;
        total.replies += stats.replies;
        total.lost_lines += stats.lost_lines;
        stats
            .violation_counts
            .into_iter()
            .for_each(|(rule, n)| *total.violation_counts.entry(rule).or_default() += n);
        stats
            .counts
            .into_iter()
            .for_each(|(name, n)| *total.counts.entry(name).or_default() += n);
    };
    run_in_parallel(
        seeds,
        |seed, stats| check_scenario(&random_scenario_json(seed, broken), broken, stats),
        add,
    )
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn no_fault_breaks_a_rule_and_every_access_ends() {
    let start = Instant::now();
    let t = run_seeds(0..scaled_cases(RUNS).max(RUNS_MIN), "");
    println!(
        "{} runs, {} a second: {} records, {} accesses served, {} messages lost, {} crashes, {} modified lines died; {:?}",
        t.runs,
        t.runs * 1000 / (start.elapsed().as_millis() as u64).max(1),
        t.records,
        t.replies,
        t.drops,
        t.crashes,
        t.lost_lines,
        t.counts
    );
    // Make sure that the runs covered all the difficult cases.
    let names = [
        "i_to_e", "i_to_s", "i_to_m", "e_to_m", "s_to_m", "m_to_s", "e_to_s", "m_to_i", "e_to_i",
        "s_to_i",
    ];
    let relatives = [
        "m_to_o", "o_to_m", "o_to_i", "i_to_f", "f_to_m", "f_to_s", "f_to_i", "i_to_v", "v_to_i",
    ];
    let names = names
        .into_iter()
        .chain(relatives)
        .chain(["bus_wr", "bus_rescue"]);
    for name in names.chain([
        "bus_rd",
        "bus_rdx",
        "bus_upgr",
        "bus_write_back",
        "cache_to_cache",
    ]) {
        assert!(t.counts[name] > 0, "{name}");
    }
    assert!(t.lost_lines > 0 && t.crashes > t.runs / 2);
    let [coherence, true_sharing, false_sharing] =
        ["coherence", "by_true_sharing", "by_false_sharing"].map(|name| t.counts[name]);
    let classified = t.counts["judged"];
    assert!(classified > t.runs / 4, "{classified}");
    assert!(
        true_sharing > classified / 10 && false_sharing > classified / 20,
        "{true_sharing} and {false_sharing}"
    );
    assert!(
        coherence > true_sharing + false_sharing,
        "writes died with their caches, too"
    );
}

#[test]
fn stored_runs_expose_every_switch_and_violate_every_rule() {
    let random_scenario = |switch, seed| parse_scenario(&random_scenario_json(seed, switch));
    replay_failing_runs("mesi", &[], random_scenario, |switch, scenario| {
        let mut stats = RunStats::default();
        check_scenario(&scenario.to_json(), switch, &mut stats);
        stats.violation_counts.into_keys().collect()
    });
}

#[test]
#[ignore = "slow"]
fn every_switch_is_caught_by_its_rule_and_every_rule_fires() {
    assert_every_switch_is_caught("mesi", RUNS_PER_SWITCH_MAX, &[], |switch, seeds| {
        run_seeds(seeds, switch).violation_counts
    });
}

#[test]
fn seeking_shows_the_same_state_as_stepping() {
    for seed in 0..scaled_cases(40) {
        let scenario = parse_scenario(&random_scenario_json(seed, ""));
        let whole = run(scenario.clone());
        let again = run(scenario.clone());
        assert_same_trace(&whole, &again, &format!("seed {seed}"));
        let mut stepped = Run::new(scenario.clone());
        let mut frames = vec![visible_state(&stepped)];
        while frames.len() < 400 && stepped.step() {
            frames.push(visible_state(&stepped));
        }
        let mut run = run(scenario);
        let mut rng = TestRng::new(seed);
        for _ in 0..30 {
            let goal = rng.range(0, u64::from(frames[frames.len() - 1].0.position)) as u32;
            run.seek(goal);
            // A crash and the records of what it loses form one step.
            let expected = frames
                .iter()
                .find(|f| f.0.position >= goal)
                .expect("stepping went that far");
            assert_eq!(
                visible_state(&run),
                *expected,
                "seed {seed}, position {goal}"
            );
        }
    }
}
