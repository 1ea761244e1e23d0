use super::*;
use crate::{LogFormat, LogParser, Regex, read_log, read_with_format};
use lightcone_base::random::{Purpose, in_range, random_u64};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

fn parse_execution(text: &str) -> Execution {
    let parser = LogParser::detect(text).expect("a known form");
    let log = read_log(text, 1, &parser, None);
    assert_eq!(log.executions.len(), 1, "{text}");
    log.executions[0].clone()
}

/// A log of hosts that send each other messages, in GoVector's form; some events are left out.
fn random_log(seed: u64, events: usize, loss_percent: u64) -> String {
    let mut draws = 0;
    let mut random_up_to = |max: u64| {
        draws += 1;
        in_range(random_u64(seed, Purpose::Explore, 0, 0, draws), 0, max)
    };
    let hosts = random_up_to(4) as usize + 2;
    let mut clocks = vec![vec![0u64; hosts]; hosts];
    let mut in_flight: Vec<Vec<u64>> = Vec::new();
    let mut text = String::new();
    for n in 0..events {
        let host = random_up_to(hosts as u64 - 1) as usize;
        if !in_flight.is_empty() && random_up_to(9) < 4 {
            let message = in_flight.remove(random_up_to(in_flight.len() as u64 - 1) as usize);
            clocks[host]
                .iter_mut()
                .zip(message)
                .for_each(|(own, seen)| *own = seen.max(*own));
        }
        clocks[host][host] += 1;
        if random_up_to(9) < 5 {
            in_flight.push(clocks[host].clone());
        }
        if random_up_to(99) < loss_percent {
            continue;
        }
        let entries = clocks[host]
            .iter()
            .enumerate()
            .filter(|(_, entry)| **entry > 0);
        let entries: Vec<String> = entries
            .map(|(host, entry)| format!("\"h{host}\":{entry}"))
            .collect();
        text += &format!("h{host} {{{}}}\nevent {n}\n", entries.join(", "));
    }
    text
}

#[test]
fn pair_counts_match_a_comparison_of_all_clocks() {
    for seed in 0..60 {
        let text = random_log(seed, 80, if seed % 2 == 0 { 0 } else { 5 });
        let execution = parse_execution(&text);
        let less = |a: &LogEvent, b: &LogEvent| {
            a.clock != b.clock && a.clock.iter().all(|(h, v)| v <= b.entry(h))
        };
        let mut expected = 0;
        for (n, a) in execution.events.iter().enumerate() {
            expected += execution.events[n + 1..]
                .iter()
                .filter(|b| less(a, b) || less(b, a))
                .count() as u64;
        }
        let pairs = execution.pairs();
        let n = execution.events.len() as u64;
        assert_eq!(pairs.happens_before, expected, "seed {seed}");
        assert_eq!(pairs.happens_before + pairs.concurrent, n * (n - 1) / 2);
        // If a host's last events are dropped, clocks that refer to them look impossible.
        assert!(
            seed % 2 == 1 || execution.impossible.is_empty() && execution.gaps.is_empty(),
            "seed {seed}"
        );
    }
}

#[test]
fn messages_and_host_order_imply_all_ordered_pairs() {
    for seed in 0..60 {
        let execution = parse_execution(&random_log(seed, 80, 0));
        let placed = execution.placements();
        let n = placed.len();
        let mut before = vec![vec![false; n]; n];
        let mut steps: Vec<(u32, usize)> = placed
            .iter()
            .enumerate()
            .map(|(n, p)| (p.step, n))
            .collect();
        steps.sort_unstable();
        let mut last = vec![None; execution.hosts.len()];
        for (_, event) in steps {
            let host = execution.events[event].host as usize;
            let sources = placed[event].heard.iter().map(|(source, exact)| {
                assert!(
                    *exact && placed[*source as usize].step < placed[event].step,
                    "seed {seed}"
                );
                *source as usize
            });
            for source in sources.chain(last[host]) {
                let known = before[source].clone();
                before[event]
                    .iter_mut()
                    .zip(known)
                    .for_each(|(own, theirs)| *own |= theirs);
                before[event][source] = true;
            }
            last[host] = Some(event);
        }
        let pairs = before.iter().flatten().filter(|known| **known).count() as u64;
        assert_eq!(pairs, execution.pairs().happens_before, "seed {seed}");
    }
}

#[test]
fn contradictory_clocks_still_get_positions() {
    let text =
        "a {\"a\":1,\"b\":1}\nx\nb {\"a\":1,\"b\":1}\ny\nb {\"a\":5,\"b\":3}\nz\na {\"a\":3}\nw\n";
    let execution = parse_execution(text);
    assert!(!execution.impossible.is_empty());
    assert!(execution.placements().iter().all(|placed| placed.step > 0));
}

#[test]
fn gaps_are_not_errors_and_errors_have_line_numbers() {
    let gap = parse_execution("a {\"a\":1}\nx\na {\"a\":4}\ny\nb {\"b\":1,\"a\":2}\nz\n");
    assert!(gap.impossible.is_empty(), "{:?}", gap.impossible);
    assert_eq!(
        gap.gaps,
        [Warning::new(3, "events 2 to 3 of a are missing")]
    );
    for (text, line, expected) in [
        ("a {\"a\":1}\nx\na {\"a\":1}\ny\n", 3, "must increase"),
        (
            "a {\"a\":1}\nx\nb {\"b\":1,\"a\":2}\ny\n",
            3,
            "never exceeds 1",
        ),
        (
            "a {\"b\":1}\nx\nb {\"b\":1}\ny\n",
            1,
            "no entry for its own host, a",
        ),
        (
            "a {\"a\":1,\"c\":1}\nx\n",
            1,
            "mentions c, which has no events",
        ),
        (
            "a {\"a\":1}\nx\nb {\"a\":1,\"b\":1}\ny\nb {\"b\":2}\nz\n",
            5,
            "falls below its previous value",
        ),
        (
            "a {\"a\":1}\nx\nb {\"a\":1,\"b\":1}\ny\nc {\"c\":1,\"b\":1}\nz\n",
            5,
            "must be at least",
        ),
        (
            "a {\"a\":1}\nx\na {\"a\":-2}\ny\n",
            3,
            "not a map or list of whole numbers",
        ),
    ] {
        let found = parse_execution(text).impossible;
        assert!(
            found
                .iter()
                .any(|r| r.line == line && r.what.contains(expected)),
            "{text}: {found:?}"
        );
    }
}

#[test]
fn built_in_formats_are_detected() {
    let govector = "a {\"a\":1}\nx\nb {\"a\":1,\"b\":1}\ny\n";
    let one = "a {\"a\":1} x\nb {\"a\":1,\"b\":1} y\n";
    let json = "{\"host\":\"a\",\"clock\":{\"a\":1},\"event\":\"x\"}\n{\"host\":\"b\",\"clock\":{\"a\":1,\"b\":1},\"event\":\"y\",\"n\":3}\n";
    for text in [
        govector,
        "x\na {\"a\":1} \ny\nb {\"a\":1,\"b\":1} \n",
        one,
        json,
    ] {
        let execution = parse_execution(text);
        assert_eq!(execution.hosts, ["a", "b"], "{text}");
        let descriptions: Vec<&str> = execution.events.iter().map(|event| &*event.text).collect();
        assert_eq!(
            (descriptions, execution.pairs().happens_before),
            (vec!["x", "y"], 1),
            "{text}"
        );
    }
    assert_eq!(
        *parse_execution(json).events[1].fields,
        [("n".to_string(), "3".to_string())]
    );
}

#[test]
fn a_delimiter_separates_and_names_executions() {
    let text = "a {\"a\":1}\nx\n=== one ===\na {\"a\":1}\ny\na {\"a\":2}\nz\n=== two ===\n=== three ===\na {\"a\":2}\nw\n";
    let delimiter = Regex::new("^=== (?<trace>.*) ===$").expect("an expression");
    let log = read_log(
        text,
        1,
        &LogParser::detect(text).expect("a form"),
        Some(&delimiter),
    );
    let actual: Vec<(&str, usize)> = log
        .executions
        .iter()
        .map(|e| (e.label.as_str(), e.events.len()))
        .collect();
    assert_eq!(actual, [("", 1), ("one", 2), ("three", 1)]);
    assert_eq!(log.executions[2].gaps[0].line, 10);
    assert_eq!(log.left_over, None);
}

proptest! {
    #![proptest_config(ProptestConfig {
        failure_persistence: None,
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_broken_log_is_read_as_far_as_it_goes(
        seed in any::<u64>(),
        edits in prop::collection::vec((any::<prop::sample::Index>(), 0u8..4, any::<u8>()), 1..6),
    ) {
        let mut bytes = random_log(seed, 12, 0).into_bytes();
        for (at, what, byte) in edits {
            let at = at.index(bytes.len());
            match what {
                0 => bytes[at] = byte,
                // Keep one byte, so that the next edit has a valid index.
                1 if bytes.len() > 1 => drop(bytes.remove(at)),
                1 => {}
                2 => bytes.insert(at, b"{}\":,\n 9-"[usize::from(byte) % 9]),
                _ => bytes.truncate(at.max(1)),
            }
        }
        let text = String::from_utf8_lossy(&bytes).into_owned();
        let Ok(parser) = LogParser::detect(&text) else { return Ok(()) };
        let log = read_log(&text, 1, &parser, None);
        let lines = text.matches('\n').count() + 1;
        for execution in &log.executions {
            prop_assert!(execution.placements().iter().all(|placed| placed.step > 0));
            let (pairs, n) = (execution.pairs(), execution.events.len() as u64);
            prop_assert_eq!(
                pairs.happens_before + pairs.concurrent + pairs.open,
                n * n.saturating_sub(1) / 2
            );
            for warning in execution.gaps.iter().chain(&execution.impossible) {
                prop_assert!((1..=lines).contains(&warning.line) && !warning.what.contains('\n'), "{warning:?}");
            }
        }
    }

    #[test]
    fn any_expression_compiles_or_gives_a_one_line_error(source in "[a-z(){}\\[\\]\\\\.*+?<>=!|^$:0-9]{0,40}") {
        let whole = format!("(?<host>a)(?<clock>b)(?<event>c){source}");
        if let Err(what) = LogParser::new(&whole) {
            prop_assert!(!what.is_empty() && !what.contains('\n'), "{what}");
        }
    }
}

#[test]
fn requests_broadcasts_and_gatherings_are_found() {
    let text = "a send 1\nb receive 1\nb send 2\na receive 2\na send 3\nb receive 3\nc receive 3\nb send 4\nc send 5\na receive 4\na receive 5\n";
    let log = read_with_format(text, 1, LogFormat::Plain);
    let found = |arrows: &[(usize, usize)]| log.executions[0].find_pattern(arrows);
    assert_eq!(
        found(&[(0, 1), (1, 0)])[0],
        [0, 1, 2, 3],
        "a request and its answer"
    );
    assert_eq!(
        found(&[(0, 1), (0, 2)]).first().map(Vec::as_slice),
        Some(&[0, 1, 4, 6][..])
    );
    assert!(
        found(&[(0, 1), (0, 2)]).contains(&vec![4, 5, 4, 6]),
        "a broadcast"
    );
    assert!(
        found(&[(1, 0), (2, 0)]).contains(&vec![7, 9, 8, 10]),
        "a gathering"
    );
    assert!(
        found(&[(0, 1), (2, 3)]).is_empty() && found(&[(0, 0)]).is_empty() && found(&[]).is_empty()
    );
    assert!(
        found(&[(0, 1), (1, 2), (2, 3)]).is_empty(),
        "there are only three hosts"
    );
}

#[test]
fn events_are_found_by_words_and_fields() {
    let text = "{\"host\":\"a\",\"clock\":{\"a\":1},\"event\":\"Sends a Vote\",\"term\":3}\n\
                {\"host\":\"b\",\"clock\":{\"a\":1,\"b\":1},\"event\":\"takes the vote\",\"term\":3}\n\
                {\"host\":\"b\",\"clock\":{\"a\":1,\"b\":2},\"event\":\"leads\",\"term\":4}\n";
    let log = read_log(text, 1, &LogParser::detect(text).expect("a form"), None);
    let found = |query: &str| log.executions[0].find(query);
    assert_eq!(found("vote"), [0, 1]);
    assert_eq!(found("term=3 takes"), [1]);
    assert_eq!(found("host=b"), [1, 2]);
    assert_eq!(found("\"a vote\""), [0]);
    assert_eq!(found("\"a vo"), [0]);
    assert!(found("term=33").is_empty() && found("  ").is_empty());
}

#[test]
fn the_first_difference_has_the_lowest_logical_step() {
    let runs = [
        "a send 1\nb receive 1\nb send 2\na receive 2\na ends\n",
        // A different order of hosts is not a difference.
        "b receive 1\na send 1\nb send 2\na receive 2\na ends\n",
        "a send 1\nb receive 1\nb forgets\na waits\n",
        "a send 1\nb receive 1\nb send 2\na receive 2\n",
    ];
    let log = read_with_format(&runs.join("=== next ===\n"), 1, LogFormat::Plain);
    let difference = |n: usize| log.executions[0].first_difference(&log.executions[n]);
    assert_eq!((difference(0), difference(1)), (None, None));
    assert_eq!(
        difference(2),
        Some([Some(3), Some(3)]),
        "a waits, and has heard of nothing yet"
    );
    assert_eq!(difference(3), Some([Some(4), None]));
}
