//! Malformed logs never cause a panic. Each problem is reported in one sentence with its line, and
//! the rest is drawn.

use crate::common::{TestRng, run_in_parallel, scaled_cases};
use lightcone_base::decode::normalize_lines;
use lightcone_diagram::lay_out_log;
use lightcone_log_import::{LogFormat, ShivizFile, read_with_format};

/// A log of three hosts that send each other messages.
fn valid_log(log_format: LogFormat, rng: &mut TestRng) -> String {
    let mut clocks = [[0u64; 3]; 3];
    let mut text = String::new();
    for n in 0..9u64 {
        let host = rng.range(0, 2) as usize;
        let from = rng.range(0, 2) as usize;
        let sender_clock = clocks[from];
        clocks[host]
            .iter_mut()
            .zip(sender_clock)
            .for_each(|(own, other)| *own = other.max(*own));
        clocks[host][host] += 1;
        let entries: Vec<String> = clocks[host]
            .iter()
            .enumerate()
            .map(|(h, v)| format!("\"h{h}\":{v}"))
            .collect();
        let clock = format!("{{{}}}", entries.join(", "));
        text += &match log_format {
            LogFormat::HostFirst => format!("h{host} {clock}\nevent {n}\n"),
            LogFormat::EventFirst => format!("event {n}\nh{host} {clock}\n"),
            LogFormat::OneLine => format!("h{host} {clock} event {n}\n"),
            LogFormat::Plain if n % 2 == 0 => format!("h{host} {n} send m{n}\n"),
            LogFormat::Plain => format!("h{host} {n} receive m{}\n", n - 1),
            _ => format!("{{\"host\":\"h{host}\",\"clock\":{clock},\"event\":\"event {n}\"}}\n"),
        };
        if n == 5 && rng.percent(20) {
            text += "=== second ===\n";
        }
    }
    text
}

/// Corrupts a log by changing bytes and misplacing whole pieces.
fn corrupt_log(text: &str, rng: &mut TestRng) -> String {
    let mut bytes = text.as_bytes().to_vec();
    for _ in 0..rng.range(1, 4) {
        let at = rng.range(0, bytes.len() as u64 - 1) as usize;
        let to = at + rng.range(0, (bytes.len() - at) as u64) as usize;
        match rng.range(0, 6) {
            0 => bytes[at] = rng.next_u64() as u8,
            1 => bytes.insert(at, rng.choose(b"{}\":,\n 90-\\=\xff\r\t")),
            2 => drop(bytes.drain(at..to.min(at + 9))),
            3 => bytes.truncate(at),
            4 => bytes.extend_from_within(at..to),
            5 => bytes[at..to].reverse(),
            _ => drop(bytes.splice(at..at, *b"99999999999999999999")),
        }
        if bytes.is_empty() {
            break;
        }
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn corrupted_logs_are_read_as_far_as_possible() {
    let drawn = run_in_parallel(
        0..scaled_cases(100_000),
        |seed, drawn: &mut u64| {
            let mut rng = TestRng::new(seed);
            let log_format = rng.choose(&[
                LogFormat::HostFirst,
                LogFormat::EventFirst,
                LogFormat::OneLine,
                LogFormat::Plain,
                LogFormat::JsonLines,
            ]);
            let text = corrupt_log(&valid_log(log_format, &mut rng), &mut rng);
            let text = normalize_lines(&text);
            assert!(ShivizFile::parse(&text).is_none(), "seed {seed}");
            // Parse it both in its original format and in the detected one.
            for log_format in [Some(log_format), LogFormat::detect(&text)]
                .into_iter()
                .flatten()
            {
                let log = read_with_format(&text, 1, log_format);
                let lines = text.matches('\n').count() + 1;
                for execution in &log.executions {
                    for warning in execution.gaps.iter().chain(&execution.impossible) {
                        assert!(
                            (1..=lines).contains(&warning.line),
                            "seed {seed}: {warning:?}"
                        );
                        assert!(
                            !warning.what.is_empty() && !warning.what.contains('\n'),
                            "seed {seed}: {warning:?}"
                        );
                    }
                    let scene = lay_out_log(execution, false);
                    assert_eq!(scene.events.len(), execution.events.len(), "seed {seed}");
                    *drawn += scene.events.len() as u64;
                }
            }
        },
        |all, count| *all += count,
    );
    assert!(
        drawn > scaled_cases(100_000),
        "most of each log is still there: {drawn}"
    );
}
