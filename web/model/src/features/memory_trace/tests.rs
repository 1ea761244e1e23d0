//! Tests of memory traces: chunks, errors, cancellation and cache shapes.

use super::*;
use lightcone_coherence::SnoopingBus;
use lightcone_memory_trace::SharingPattern;

fn never_yield() -> bool {
    false
}

/// Reads a text in chunks of `chunk` bytes and runs it.
fn load_and_simulate(viewer: &mut MemoryTraceState, text: &[u8], chunk: usize) {
    let read_id = viewer.open("t.txt".into(), text.len() as f64);
    for chunk in text.chunks(chunk) {
        if viewer.consume_chunk(read_id, Some(chunk)) != NextRead::SameFile {
            break;
        }
    }
    while viewer.simulate_slice(never_yield) {}
}

fn mixed_generator(count: usize) -> TraceGenerator {
    TraceGenerator {
        pattern: SharingPattern::Mixed,
        count,
        processors: 4,
        write_percent: 30,
        shared_percent: 50,
        words: 64,
        seed: 3,
    }
}

#[test]
fn a_file_read_in_chunks_has_the_same_counters_as_the_command_line() {
    let accesses = mixed_generator(10_000).accesses();
    let text = accesses.text();
    let mut system = SnoopingBus::new(
        4,
        DEFAULT_CACHE_CONFIG
            .geometry()
            .expect("the cache configuration is valid"),
        DEFAULT_CACHE_CONFIG.family,
    );
    for a in accesses.iter() {
        system.access(a.processor, a.write, a.address);
    }
    for chunk in [1, 7, 4_096, 1 << 20] {
        let mut viewer = MemoryTraceState::default();
        load_and_simulate(&mut viewer, text.as_bytes(), chunk);
        assert_eq!(*viewer.accesses, accesses);
        assert_eq!(
            viewer.analysis.as_ref().map(|s| s.counters().to_vec()),
            Some(system.counters().to_vec())
        );
        assert_eq!((viewer.error.clone(), viewer.is_busy()), (None, false));
        assert_eq!(
            viewer.counters_json(),
            list(
                system
                    .counters()
                    .iter()
                    .map(|c| c.json(DEFAULT_CACHE_CONFIG.family))
            )
        );
    }
}

#[test]
fn accesses_before_an_error_are_kept_and_the_error_names_its_line() {
    for (text, loaded, words) in [
        (
            "0 r 10\n1 w 20\n0 x 30\n1 r 40\n",
            2,
            "t.txt, line 3: expected r or w",
        ),
        ("hello\n", 0, "t.txt, line 1"),
        (
            "0 r 10\n99 r 10",
            1,
            "line 2: expected a processor from 0 to 63",
        ),
        ("", 0, "no accesses"),
        ("\n \n", 0, "no accesses"),
    ] {
        for chunk in [1, 100] {
            let mut viewer = MemoryTraceState::default();
            load_and_simulate(&mut viewer, text.as_bytes(), chunk);
            if text.is_empty() {
                let read_id = viewer.open("t.txt".into(), 0.0);
                assert_eq!(viewer.consume_chunk(read_id, Some(b"")), NextRead::Done);
            }
            assert_eq!(viewer.accesses.len(), loaded, "{text:?}");
            assert_eq!(
                viewer.analysis.as_ref().map_or(0, TraceAnalysis::len),
                loaded,
                "{text:?}"
            );
            let error = viewer.error.clone().unwrap_or_default();
            assert!(error.contains(words), "{text:?}: {error}");
            assert!(!viewer.is_busy());
        }
    }
}

#[test]
fn an_oversized_trace_is_truncated_with_a_warning() {
    let text = "0 r c0\n".repeat(ACCESSES_MAX + 1);
    let mut viewer = MemoryTraceState::default();
    load_and_simulate(&mut viewer, text.as_bytes(), 1 << 18);
    assert_eq!(
        viewer.analysis.as_ref().map(TraceAnalysis::len),
        Some(ACCESSES_MAX)
    );
    assert!(
        viewer
            .error
            .clone()
            .is_some_and(|t| t.contains("first 1,000,000 accesses")),
        "{:?}",
        viewer.error
    );
    load_and_simulate(&mut viewer, &text.as_bytes()[7..], 1 << 18);
    assert_eq!(
        (viewer.accesses.len(), viewer.error.clone()),
        (ACCESSES_MAX, None),
        "a million fit"
    );
}

#[test]
fn stopping_keeps_the_partial_result() {
    let mut viewer = MemoryTraceState::default();
    viewer.handle(&MemoryTraceCommand::Generate(mixed_generator(100_000)));
    assert!(viewer.simulate_slice(|| true) && viewer.is_busy());
    viewer.handle(&MemoryTraceCommand::Stop);
    let run = viewer.analysis.as_ref().map(TraceAnalysis::len);
    assert!(
        run.is_some_and(|n| n > 0 && n < 100_000) && !viewer.is_busy(),
        "{run:?}"
    );
    assert!(
        viewer
            .error
            .clone()
            .is_some_and(|t| t.contains("of 100,000 accesses."))
    );
    assert!(viewer.current_access.is_some(), "one can look at it");
    let text = mixed_generator(1_000).accesses().text();
    let read_id = viewer.open("u.txt".into(), text.len() as f64);
    assert_eq!(
        viewer.consume_chunk(read_id, Some(&text.as_bytes()[..2_000])),
        NextRead::SameFile
    );
    viewer.handle(&MemoryTraceCommand::Stop);
    assert_eq!(
        viewer.consume_chunk(read_id, Some(&text.as_bytes()[2_000..])),
        NextRead::Done,
        "what comes late is not taken"
    );
    while viewer.simulate_slice(never_yield) {}
    let read = viewer.accesses.len();
    let run = viewer.analysis.as_ref().map_or(0, TraceAnalysis::len);
    assert!(read == run && run > 0 && run < 1_000);
}

#[test]
fn per_processor_files_are_interleaved() {
    let mut viewer = MemoryTraceState::default();
    let files = ["0 0\n1 4\n1 0\n", "# a comment\n2 8\n1 8\n0 40\n0 80\n"];
    let file_entry = |i: usize| {
        (
            FileId(i as u32),
            format!("cpu{i}.din"),
            files[i].len() as f64,
        )
    };
    let read_id = viewer.open_per_processor(vec![file_entry(0), file_entry(1)]);
    assert_eq!(
        viewer.consume_chunk(read_id, Some(&files[0].as_bytes()[..5])),
        NextRead::SameFile
    );
    assert_eq!(
        viewer.consume_chunk(read_id, Some(&files[0].as_bytes()[5..])),
        NextRead::NextFile(FileId(1))
    );
    assert_eq!(
        viewer.consume_chunk(read_id, Some(files[1].as_bytes())),
        NextRead::Done
    );
    while viewer.simulate_slice(never_yield) {}
    assert_eq!(
        viewer.accesses.text(),
        "0 r 0\n1 r 8\n0 w 4\n1 w 8\n0 w 0\n1 r 40\n1 r 80\n"
    );
    assert_eq!(viewer.name, "2 files, one per processor");
    assert!(
        viewer
            .error
            .as_ref()
            .is_some_and(|note| note.starts_with("cpu1.din: label 2 is taken for"))
    );
    // An error names its file; earlier accesses are kept.
    let read_id = viewer.open_per_processor(vec![file_entry(0), (FileId(7), "bad".into(), 8.0)]);
    assert_eq!(
        viewer.consume_chunk(read_id, Some(files[0].as_bytes())),
        NextRead::NextFile(FileId(7))
    );
    assert_eq!(
        viewer.consume_chunk(read_id, Some(b"r 8\nq 8\n")),
        NextRead::Done
    );
    while viewer.simulate_slice(never_yield) {}
    assert!(
        viewer
            .error
            .clone()
            .is_some_and(|t| t.contains("bad, line 2") && t.contains("4 accesses")),
        "{:?}",
        viewer.error
    );
    // A single file in this format belongs to the first processor.
    load_and_simulate(&mut viewer, b"# dinero\n0 10\n1 20\n", 4_096);
    assert_eq!(viewer.accesses.text(), "0 r 10\n0 w 20\n");
}

#[test]
fn decimal_addresses_are_parsed_and_the_table_lists_each_access() {
    let mut viewer = MemoryTraceState::default();
    viewer.handle(&MemoryTraceCommand::Decimal { enabled: true });
    load_and_simulate(&mut viewer, b"0 r 64\nP1 w 0x40\n", 4_096);
    assert_eq!(viewer.accesses.text(), "0 r 40\n1 w 40\n");
    assert_eq!(
        viewer.table_csv(),
        "access number,access,P0,P1,bus,data from,also\n1,P0 reads 0x40,E,I,BusRd,memory,\n\
         2,P1 writes 0x40,I,M,BusRdX,P0,\n"
    );
}

#[test]
fn chunks_of_an_earlier_file_are_ignored() {
    let mut viewer = MemoryTraceState::default();
    let first = viewer.open("a".into(), 100.0);
    let second = viewer.open("b".into(), 7.0);
    assert_eq!(
        viewer.consume_chunk(first, Some(b"0 r 10\n")),
        NextRead::Done
    );
    assert!(viewer.accesses.is_empty());
    assert_eq!(
        viewer.consume_chunk(second, Some(b"1 w 20\n")),
        NextRead::Done
    );
    assert_eq!(viewer.accesses.len(), 1);
    let third = viewer.open("c".into(), 7.0);
    assert_eq!(viewer.consume_chunk(third, None), NextRead::Done);
    assert!(
        viewer
            .error
            .clone()
            .is_some_and(|t| t.contains("cannot be read"))
    );
}

#[test]
fn a_new_cache_config_reruns_the_trace_unless_it_is_invalid() {
    let mut viewer = MemoryTraceState::default();
    viewer.handle(&MemoryTraceCommand::Generate(mixed_generator(5_000)));
    while viewer.simulate_slice(never_yield) {}
    let before = viewer.counters_json();
    viewer.handle(&MemoryTraceCommand::SetCacheConfig(CacheConfig {
        line: 48,
        ..DEFAULT_CACHE_CONFIG
    }));
    assert!(
        viewer.error.is_some()
            && viewer.counters_json() == before
            && viewer.cache_config == DEFAULT_CACHE_CONFIG
    );
    viewer.handle(&MemoryTraceCommand::SetCacheConfig(CacheConfig {
        size: 256,
        ways: 2,
        line: 32,
        family: CoherenceProtocol::Moesi,
        supplier: Supplier::Memory,
    }));
    while viewer.simulate_slice(never_yield) {}
    assert!(viewer.error.is_none() && viewer.counters_json() != before);
    assert_eq!(
        viewer.analysis.as_ref().map(TraceAnalysis::len),
        Some(5_000)
    );
}

#[test]
fn a_new_cache_config_applies_while_reading_or_simulating() {
    let trace = mixed_generator(20_000).accesses();
    let text = trace.text();
    let small = CacheConfig {
        size: 1_024,
        ways: 2,
        line: 32,
        ..DEFAULT_CACHE_CONFIG
    };
    let mut system = SnoopingBus::new(
        4,
        small.geometry().expect("the cache configuration is valid"),
        small.family,
    );
    for a in trace.iter() {
        system.access(a.processor, a.write, a.address);
    }
    for while_reading in [true, false] {
        let mut viewer = MemoryTraceState::default();
        let read_id = viewer.open("t.txt".into(), text.len() as f64);
        let (head, tail) = text.as_bytes().split_at(100);
        assert_eq!(
            viewer.consume_chunk(read_id, Some(head)),
            NextRead::SameFile
        );
        if while_reading {
            viewer.handle(&MemoryTraceCommand::SetCacheConfig(small));
        }
        assert_eq!(viewer.consume_chunk(read_id, Some(tail)), NextRead::Done);
        assert!(
            viewer.simulate_slice(|| true),
            "there is more to do than one look at the clock"
        );
        if !while_reading {
            viewer.handle(&MemoryTraceCommand::SetCacheConfig(small));
        }
        while viewer.simulate_slice(never_yield) {}
        assert_eq!(viewer.cache_config, small);
        assert_eq!(
            viewer.analysis.as_ref().map(|s| s.counters().to_vec()),
            Some(system.counters().to_vec())
        );
    }
}

#[test]
fn search_goes_from_miss_to_miss_and_a_line_shows_its_word_usage() {
    let mut viewer = MemoryTraceState::default();
    viewer.handle(&MemoryTraceCommand::Generate(TraceGenerator {
        pattern: SharingPattern::Counters,
        ..mixed_generator(400)
    }));
    while viewer.simulate_slice(never_yield) {}
    let position =
        |viewer: &MemoryTraceState| viewer.analysis.as_ref().map_or(0, TraceAnalysis::position);
    assert_eq!(position(&viewer), 1);
    viewer.handle(&MemoryTraceCommand::SetSearchKind(AccessKind::FalseSharing));
    viewer.handle(&MemoryTraceCommand::Find { forward: true });
    let first = position(&viewer);
    assert!(
        first > 1
            && viewer
                .current_access
                .as_ref()
                .is_some_and(|s| s.course.is(AccessKind::FalseSharing))
    );
    viewer.handle(&MemoryTraceCommand::Find { forward: true });
    viewer.handle(&MemoryTraceCommand::Find { forward: false });
    assert_eq!(position(&viewer), first);
    viewer.handle(&MemoryTraceCommand::Find { forward: false });
    assert_eq!(position(&viewer), first, "there is none before it");
    let line = viewer
        .analysis
        .as_ref()
        .map(|s| s.costliest_lines(1)[0].0)
        .expect("a line");
    viewer.handle(&MemoryTraceCommand::ToggleLineUsage(line));
    assert_eq!(
        viewer.selected_line.as_ref().map(|(_, words)| words.len()),
        Some(4),
        "a word for each processor"
    );
    viewer.handle(&MemoryTraceCommand::SetSearchKind(AccessKind::Any));
    viewer.handle(&MemoryTraceCommand::GoToAccess(0));
    viewer.handle(&MemoryTraceCommand::Find { forward: true });
    assert_eq!(position(&viewer), 1);
    viewer.selected_line = Some((0x40, Vec::new()));
    assert_eq!(viewer.find_access(true), None, "nobody uses that line");
    viewer.handle(&MemoryTraceCommand::SearchSelectedLineOnly { enabled: false });
    assert_eq!(viewer.find_access(true), Some(2));
    viewer.handle(&MemoryTraceCommand::ToggleLineUsage(line));
    viewer.handle(&MemoryTraceCommand::ToggleLineUsage(line));
    assert_eq!(viewer.selected_line, None);
    viewer.handle(&MemoryTraceCommand::GoToAccess(usize::MAX));
    assert_eq!(position(&viewer), 400);
}

#[test]
fn a_trace_is_recognised_by_its_first_bytes() {
    for text in [
        "0 r 7fff",
        "\n\n 1 w 0x10\r\n0 r 2\n",
        "3 R ff\n",
        "# one\nP0 r 0x10 # two\n",
        "0 1000\n2 1004\n",
    ] {
        assert!(looks_like_trace(text.as_bytes()), "{text:?}");
    }
    for text in [
        "",
        "{\"format\":1}",
        "<svg>",
        "host {\"a\":1}",
        "0 r",
        "0 r zz",
        "99 r 1",
        "# A heading\n\nand text",
    ] {
        assert!(!looks_like_trace(text.as_bytes()), "{text:?}");
    }
}
