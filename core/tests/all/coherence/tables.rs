//! Tests the transition table, the caches against a reference model, and trace parsing.

use lightcone_coherence::*;
use lightcone_memory_trace::{MissCause, TraceAnalysis, TraceFile, TraceLineError, TraceReader};

const IMPOSSIBLE: &str = "cannot happen";

/// The rows of each family, in the order of its states and of the events.
const TABLES: [(CoherenceProtocol, &[[&str; 7]]); 6] = [
    (
        CoherenceProtocol::Msi,
        &[
            [
                "hit M",
                "hit M",
                "flush S",
                "flush I",
                IMPOSSIBLE,
                IMPOSSIBLE,
                "WriteBack I",
            ],
            ["hit S", "BusUpgr M", "S S", "S I", "S I", IMPOSSIBLE, "S I"],
            ["BusRd S", "BusRdX M", "I I", "I I", "I I", "I I", "I I"],
        ],
    ),
    (
        CoherenceProtocol::Mesi,
        &[
            [
                "hit M",
                "hit M",
                "flush S",
                "flush I",
                IMPOSSIBLE,
                IMPOSSIBLE,
                "WriteBack I",
            ],
            [
                "hit E", "hit M", "E S", "E I", IMPOSSIBLE, IMPOSSIBLE, "E I",
            ],
            ["hit S", "BusUpgr M", "S S", "S I", "S I", IMPOSSIBLE, "S I"],
            ["BusRd E", "BusRdX M", "I I", "I I", "I I", "I I", "I I"],
        ],
    ),
    (
        CoherenceProtocol::Moesi,
        &[
            [
                "hit M",
                "hit M",
                "supply O",
                "supply I",
                IMPOSSIBLE,
                IMPOSSIBLE,
                "WriteBack I",
            ],
            [
                "hit O",
                "BusUpgr M",
                "supply O",
                "supply I",
                "O I",
                IMPOSSIBLE,
                "WriteBack I",
            ],
            [
                "hit E", "hit M", "E S", "E I", IMPOSSIBLE, IMPOSSIBLE, "E I",
            ],
            ["hit S", "BusUpgr M", "S S", "S I", "S I", IMPOSSIBLE, "S I"],
            ["BusRd E", "BusRdX M", "I I", "I I", "I I", "I I", "I I"],
        ],
    ),
    (
        CoherenceProtocol::Mesif,
        &[
            [
                "hit M",
                "hit M",
                "flush S",
                "flush I",
                IMPOSSIBLE,
                IMPOSSIBLE,
                "WriteBack I",
            ],
            [
                "hit E", "hit M", "supply S", "supply I", IMPOSSIBLE, IMPOSSIBLE, "E I",
            ],
            [
                "hit F",
                "BusUpgr M",
                "supply S",
                "supply I",
                "F I",
                IMPOSSIBLE,
                "F I",
            ],
            ["hit S", "BusUpgr M", "S S", "S I", "S I", IMPOSSIBLE, "S I"],
            ["BusRd E", "BusRdX M", "I I", "I I", "I I", "I I", "I I"],
        ],
    ),
    (
        CoherenceProtocol::Through,
        &[
            [
                "hit V", "BusWr V", "V V", IMPOSSIBLE, IMPOSSIBLE, "V I", "V I",
            ],
            ["BusRd V", "BusWr I", "I I", "I I", "I I", "I I", "I I"],
        ],
    ),
    (
        CoherenceProtocol::ThroughAllocate,
        &[
            [
                "hit V", "BusWr V", "V V", IMPOSSIBLE, IMPOSSIBLE, "V I", "V I",
            ],
            ["BusRd V", "BusRd V", "I I", "I I", "I I", "I I", "I I"],
        ],
    ),
];

#[test]
fn transitions_match_the_published_tables() {
    let describe = |coherence_protocol: CoherenceProtocol, state: LineState, event: CacheEvent| {
        match lookup_transition(coherence_protocol, state, event) {
            None => "cannot happen".to_string(),
            Some(Transition {
                to,
                does: CacheAction::Hit,
            }) => format!("hit {}", to.letter()),
            Some(Transition {
                to,
                does: CacheAction::Nothing,
            }) => format!("{} {}", state.letter(), to.letter()),
            Some(Transition {
                to,
                does: CacheAction::Flush,
            }) => format!("flush {}", to.letter()),
            Some(Transition {
                to,
                does: CacheAction::Supply,
            }) => format!("supply {}", to.letter()),
            Some(Transition {
                to,
                does: CacheAction::Ask(transaction),
            }) => {
                format!("{} {}", transaction.name(), to.letter())
            }
        }
    };
    for (coherence_protocol, rows) in TABLES {
        assert_eq!(
            coherence_protocol.states().len(),
            rows.len(),
            "{}",
            coherence_protocol.name()
        );
        for (state, row) in coherence_protocol.states().iter().zip(rows) {
            for (event, expected) in CacheEvent::ALL.into_iter().zip(row) {
                assert_eq!(
                    describe(coherence_protocol, *state, event),
                    *expected,
                    "{}: {} {}",
                    coherence_protocol.name(),
                    state.name(),
                    event.name()
                );
            }
        }
    }
    assert_eq!(CoherenceProtocol::Mesif.after_read(true), LineState::F);
    assert_eq!(CoherenceProtocol::Mesi.after_read(true), LineState::S);
    assert_eq!(CoherenceProtocol::Mesi.after_read(false), LineState::E);
    assert_eq!(CoherenceProtocol::Msi.after_read(false), LineState::S);
}

/// A xorshift random number generator.
fn next_random(bits: &mut u64) -> u64 {
    *bits ^= *bits << 13;
    *bits ^= *bits >> 7;
    *bits ^= *bits << 17;
    *bits
}

/// A reference model in which each set is a list of valid lines, least recently used first.
struct ReferenceModel {
    ways: usize,
    sets: u64,
    caches: Vec<Vec<Vec<(u64, LineState)>>>,
}

impl ReferenceModel {
    fn state(&self, cpu: usize, line: u64) -> LineState {
        let set = &self.caches[cpu][(line % self.sets) as usize];
        set.iter()
            .find(|(key, _)| *key == line)
            .map_or(LineState::I, |(_, state)| *state)
    }

    fn access(&mut self, cpu: usize, write: bool, line: u64) {
        let others = (0..self.caches.len())
            .filter(|&other| other != cpu && self.state(other, line) != LineState::I);
        let others: Vec<usize> = others.collect();
        let index = (line % self.sets) as usize;
        let old_state = self.state(cpu, line);
        let to = match (write, old_state) {
            (true, _) => LineState::M,
            (false, LineState::I) if others.is_empty() => LineState::E,
            (false, LineState::I) => LineState::S,
            (false, old_state) => old_state,
        };
        if write || old_state == LineState::I {
            for other in others {
                let set = &mut self.caches[other][index];
                if write {
                    set.retain(|(key, _)| *key != line);
                } else {
                    set.iter_mut()
                        .filter(|(key, _)| *key == line)
                        .for_each(|(_, state)| *state = LineState::S);
                }
            }
        }
        let set = &mut self.caches[cpu][index];
        set.retain(|(key, _)| *key != line);
        if set.len() == self.ways {
            set.remove(0);
        }
        set.push((line, to));
    }
}

#[test]
fn random_accesses_match_the_reference_model() {
    for (seed, ways) in [(3, 1), (5, 2), (7, 4), (11, 8)] {
        let mut bits = seed;
        let line = 16;
        let geometry = CacheGeometry::new(4 * ways * line, ways, line)
            .expect("the test's cache geometry is valid");
        let mut bus = SnoopingBus::new(3, geometry, CoherenceProtocol::Mesi);
        let mut reference = ReferenceModel {
            ways: ways as usize,
            sets: geometry.sets() as u64,
            caches: vec![vec![Vec::new(); 4]; 3],
        };
        let lines = 10 * ways;
        for step in 0..20_000 {
            let cpu = (next_random(&mut bits) % 3) as usize;
            let number = next_random(&mut bits) % lines;
            let write = next_random(&mut bits).is_multiple_of(3);
            bus.access(cpu, write, number * line + next_random(&mut bits) % line);
            reference.access(cpu, write, number);
            if step % 50 == 0 {
                for cpu in 0..3 {
                    for number in 0..lines {
                        assert_eq!(
                            bus.state(cpu, number * line),
                            reference.state(cpu, number),
                            "{ways} ways, {step}"
                        );
                    }
                }
            }
        }
        for counters in bus.counters() {
            let Counters {
                read_misses,
                write_misses,
                cache_to_cache,
                memory,
                write_backs,
                flushes,
                ..
            } = *counters;
            assert_eq!(
                read_misses + write_misses,
                cache_to_cache + memory - write_backs
            );
            assert!(
                flushes > 0
                    && write_backs >= flushes
                    && counters.rdx == write_misses
                    && counters.upgr > 0
            );
        }
    }
}

#[test]
fn msi_needs_an_upgrade_for_the_first_write() {
    let geometry = CacheGeometry::new(1_024, 2, 64).expect("the test's cache geometry is valid");
    for (coherence_protocol, upgrades) in
        [(CoherenceProtocol::Mesi, 0), (CoherenceProtocol::Msi, 10)]
    {
        let mut bus = SnoopingBus::new(2, geometry, coherence_protocol);
        for line in 0..10 {
            bus.access(0, false, line * 64);
            bus.access(0, true, line * 64);
        }
        assert_eq!(bus.counters()[0].upgr, upgrades);
    }
}

#[test]
fn incompatible_settings_are_rejected() {
    for (coherence_protocol, (protocol, write)) in CoherenceProtocol::ALL
        .map(|coherence_protocol| (coherence_protocol, coherence_protocol.settings()))
    {
        assert_eq!(
            config_from_names(&protocol, write, "auto"),
            Ok(coherence_protocol.into())
        );
    }
    for (protocol, write, supplier, expected_index, expected) in [
        ("moesi", "through", "cache", 1, "leave it out"),
        ("mesif", "through-allocate", "memory", 1, "leave it out"),
        ("mesif", "back", "memory", 2, "the cache in F"),
    ] {
        let (index, message) =
            config_from_names(protocol, write, supplier).expect_err("it does not go together");
        assert!(
            index == expected_index && message.contains(expected),
            "{message}"
        );
    }
}

#[test]
fn invalid_cache_sizes_are_rejected() {
    assert_eq!(
        CacheGeometry::new(8_192, 8, 64).map(|g| (g.sets(), g.ways())),
        Ok((16, 8))
    );
    assert_eq!(
        CacheGeometry::new(192, 3, 64).map(|g| (g.sets(), g.ways())),
        Ok((1, 3))
    );
    for (size, ways, line, expected) in [
        (8_192, 8, 48, "power of two"),
        (8_000, 8, 64, "sets"),
        (0, 1, 64, "at least"),
        (64, 0, 64, "at least"),
        (64, 2, 64, "sets"),
        (1 << 40, 1, 64, "bytes"),
        (u64::MAX, u64::MAX, 1 << 63, "bytes"),
        (1 << 30, u64::MAX, 1 << 63, "sets"),
        (1 << 30, 1, 1, "lines"),
        (192, 1, 64, "sets"),
    ] {
        let message = CacheGeometry::new(size, ways, line).expect_err("it does not fit");
        assert!(message.contains(expected), "{message}");
    }
}

/// Parses a trace in chunks of `chunk_bytes` bytes.
fn parse_in_chunks(
    text: &[u8],
    chunk_bytes: usize,
) -> Result<Vec<(usize, bool, u64)>, TraceLineError> {
    let mut reader = TraceReader::new(4);
    let mut found = Vec::new();
    let mut buffer = Vec::new();
    let mut on_access = |a: Access| found.push((a.processor, a.write, a.address));
    for part in text.chunks(chunk_bytes) {
        buffer.extend_from_slice(part);
        let read = reader.read(&buffer, &mut on_access)?;
        buffer.drain(..read);
    }
    reader.end(&buffer, &mut on_access)?;
    Ok(found)
}

#[test]
fn chunk_size_does_not_change_the_parsed_trace() {
    let text =
        b"0 r 7fff3a\n1 w 0xFF\r\n\n  3\tR  0X10 \n2 w 0\n0 r ffffffffffffffff\n0 w 0000000000000000001a\n1 r 40";
    let all = vec![
        (0, false, 0x7f_ff3a),
        (1, true, 0xff),
        (3, false, 0x10),
        (2, true, 0),
        (0, false, u64::MAX),
        (0, true, 0x1a),
        (1, false, 0x40),
    ];
    for chunk_bytes in 1..=text.len() {
        assert_eq!(
            parse_in_chunks(text, chunk_bytes),
            Ok(all.clone()),
            "in pieces of {chunk_bytes}"
        );
    }
    assert_eq!(parse_in_chunks(b"", 1), Ok(Vec::new()));
}

#[test]
fn an_invalid_line_is_reported_with_its_number() {
    for (line, expected) in [
        ("0 x 10", "expected r or w"),
        ("4 r 10", "from 0 to 3"),
        ("-1 r 10", "from 0 to 3"),
        ("+1 r 10", "from 0 to 3"),
        ("99999999999999999999 r 10", "from 0 to 3"),
        ("#N/A,r,10", "from 0 to 3"),
        ("0 r", "2 words"),
        ("0 r 10 7", "4 words"),
        ("0 r xyz", "hexadecimal"),
        ("0 r 0x", "hexadecimal"),
        ("0 r +10", "hexadecimal"),
        ("0 r 10000000000000000", "hexadecimal"),
        ("0 r \u{fffd}", "hexadecimal"),
    ] {
        for end in ["", "\n", "\n0 r 10\n"] {
            for chunk_bytes in [1, 7, 100] {
                let error =
                    parse_in_chunks(format!("1 w 10\n\n{line}{end}").as_bytes(), chunk_bytes)
                        .expect_err("it is no access");
                assert_eq!(error.number, 3, "{line}");
                assert!(error.what.contains(expected), "{line}: {}", error.what);
            }
        }
    }
    let long = "0".repeat(5_000);
    for chunk_bytes in [1, 700, 10_000] {
        let error = parse_in_chunks(long.as_bytes(), chunk_bytes).expect_err("it is too long");
        assert!(
            error.number == 1 && error.what.contains("at most"),
            "{error:?}"
        );
    }
    assert!(
        parse_in_chunks(b"0 r 1\xff\n", 9)
            .expect_err("bytes")
            .what
            .contains("UTF-8")
    );
}

#[test]
fn teaching_simulator_formats_give_the_same_accesses() {
    let read_as = |reader: TraceReader, text: &str| {
        let mut reader = reader;
        let mut found = Vec::new();
        let mut on_access = |a: Access| found.push((a.processor, a.write, a.address));
        let consumed = reader
            .read(text.as_bytes(), &mut on_access)
            .unwrap_or_else(|error| panic!("{error:?}"));
        reader
            .end(&text.as_bytes()[consumed..], &mut on_access)
            .unwrap_or_else(|error| panic!("{error:?}"));
        found
    };
    let same = vec![(0, false, 0x1000), (1, true, 0x1008), (0, false, 0x40)];
    for text in [
        "0 r 1000\n1 w 1008\n0 r 40\n",
        "P0 r 0x1000 # P0 reads\n\n# nothing\nP1 W 0x1008 // it writes\n; nothing\n//\np0 R 40;",
        "0 0 1000\ncpu1 1 1008\nCORE0 2 40",
    ] {
        assert_eq!(read_as(TraceReader::new(2), text), same, "{text}");
    }
    assert_eq!(
        read_as(
            TraceReader::new(2).decimal(true),
            "0 r 4096\nP1 w 4104\n0 r 0x40\n"
        ),
        same
    );
    let one = vec![(1, false, 0x1000), (1, true, 0x1008), (1, false, 0x40)];
    for text in [
        "r 1000\nw 1008\n2 40\n",
        "0 1000 4\n1 0x1008 4 # a size\n2 40",
    ] {
        assert_eq!(
            read_as(TraceReader::new(2).for_processor(1), text),
            one,
            "{text}"
        );
    }
    // With a single processor, lines may omit its number.
    assert_eq!(
        read_as(TraceReader::new(1), "0 1000\n0 w 8\n"),
        [(0, false, 0x1000), (0, true, 8)]
    );

    let error = |mut reader: TraceReader, text: &str| {
        reader.end(text.as_bytes(), |_| ()).expect_err(text).what
    };
    assert!(error(TraceReader::new(2), "P2 r 10").contains("from 0 to 1, found \"P2\""));
    assert!(error(TraceReader::new(2), "Px r 10").contains("from 0 to 1"));
    assert!(error(TraceReader::new(2), "0 7 10").contains("expected r or w"));
    assert!(error(TraceReader::new(2), "0 r # 10").contains("2 words"));
    assert!(error(TraceReader::new(2).for_processor(0), "0 r 10 4").contains("address"));
    assert!(error(TraceReader::new(2).for_processor(0), "r").contains("1 word"));
    assert!(error(TraceReader::new(2).decimal(true), "0 r 1f").contains("decimal address"));
    assert!(
        error(
            TraceReader::new(2).decimal(true),
            "0 r 18446744073709551616"
        )
        .contains("decimal address")
    );
    for trace in [
        "0 1000",
        "# none\n\nr 1000 4\nr 2000",
        "; one\nP3 r 1000\n",
        "2 0 a fetch\n0 1000 a read",
    ] {
        assert!(TraceReader::new(4).recognises(trace), "{trace}");
    }
    for other in [
        "",
        "# 0 1000",
        "x",
        "0 r",
        "{}",
        "1 A {\"A\":1} x",
        "1 1 starts\n2 2 stops",
        "1 A send m1",
    ] {
        assert!(!TraceReader::new(4).recognises(other), "{other}");
    }
}

#[test]
fn dinero_lackey_and_csv_files_give_the_same_accesses() {
    for text in [
        "2 0 4\n0 1000 4 a remark\n1 1000\n",
        "==7== Lackey\nI  00000000,3\n M 00001000,8\n==7== \n",
        " L 0,1\n L 1000,8\n S 1000,8",
        "cpu,op,address\r\n0,r,0x0\r\n\"0\", \"Read\", \"1000\"\r\n,,\r\n0;w;1000\r\n",
    ] {
        for chunk_bytes in [1, 100] {
            assert_eq!(
                parse_in_chunks(text.as_bytes(), chunk_bytes),
                Ok(vec![(0, false, 0), (0, false, 0x1000), (0, true, 0x1000)]),
                "{text}"
            );
        }
    }
}

#[test]
fn label_3_loads_a_line_without_counting_and_label_4_flushes_the_cache() {
    let accesses = |text: &str| {
        let mut all = AccessList::default();
        TraceReader::new(1)
            .read(text.as_bytes(), |access| assert!(all.push(access)))
            .expect("a trace");
        all
    };
    let all = accesses("3 40\n0 40\n1 80\n4 0\n0 80\n");
    assert_eq!(accesses(&all.text()), all);
    let mut analysis = TraceAnalysis::new(
        1,
        CacheGeometry::new(256, 2, 64).expect("a cache"),
        CoherenceProtocol::Mesi,
    )
    .expect("small");
    analysis.run(&all, 5);
    let counters = &analysis.counters()[0];
    assert_eq!(
        (counters.reads, counters.read_misses, counters.write_backs),
        (2, 1, 1)
    );
    assert_eq!(
        [1, 4].map(|n| analysis.outcome(n).cause()),
        [None, Some(MissCause::Replaced)]
    );
    analysis.seek(&all, 5);
    assert_eq!(analysis.counters_at_cursor(), analysis.counters());
}

#[test]
fn label_2_gets_a_note_and_processor_2_does_not() {
    for (trace, expected) in [("0 0x7a00\n2 0x1c\n2 0x5\n", 1), ("2 0 0x7a00\n2 w 2\n", 0)] {
        let mut file = TraceFile::new(TraceReader::new(4));
        assert!(file.push(trace.as_bytes(), true, |_| ()).is_ok());
        assert_eq!(
            file.notes()
                .iter()
                .filter(|note| note.contains("fetch"))
                .count(),
            expected,
            "{trace}"
        );
    }
}
