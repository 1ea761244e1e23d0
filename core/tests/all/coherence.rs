//! A MESI walkthrough with known answers from the shared data, run on the cache model without
//! messages.

mod tables;

use crate::common::{read_shared_data, scaled_cases};
use lightcone_coherence::{
    Access, CacheGeometry, CoherenceProtocol, LineState, PROCESSORS_MAX, SnoopingBus, Transaction,
};
use lightcone_memory_trace::{TraceLineError, TraceReader};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::Value;

/// Processor, `R` or `W`, line, expected bus transaction, the line's states at P0 to P3, and the
/// evicted line.
type ExpectedAccess = (
    usize,
    char,
    char,
    Option<Transaction>,
    &'static str,
    Option<(char, LineState)>,
);

const RD: Option<Transaction> = Some(Transaction::BusRd);
const RDX: Option<Transaction> = Some(Transaction::BusRdX);
const UPGR: Option<Transaction> = Some(Transaction::BusUpgr);

/// The expected results by step number. Steps 22 and 23 have several accesses in one cycle, which
/// the bus serialises: a cache whose line is invalidated meanwhile must fetch it again.
const WALKTHROUGH: [(u64, &[ExpectedAccess]); 24] = [
    (1, &[(0, 'R', 'A', RD, "EIII", None)]),
    (2, &[(0, 'R', 'A', None, "EIII", None)]),
    (3, &[(1, 'R', 'A', RD, "SSII", None)]),
    (4, &[(1, 'R', 'A', None, "SSII", None)]),
    (5, &[(2, 'R', 'A', RD, "SSSI", None)]),
    (6, &[(1, 'W', 'A', UPGR, "IMII", None)]),
    (7, &[(1, 'W', 'A', None, "IMII", None)]),
    (8, &[(1, 'R', 'A', None, "IMII", None)]),
    (9, &[(3, 'R', 'A', RD, "ISIS", None)]),
    (10, &[(2, 'W', 'A', RDX, "IIMI", None)]),
    (11, &[(0, 'R', 'B', RD, "EIII", None)]),
    (12, &[(0, 'W', 'B', None, "MIII", None)]),
    (13, &[(3, 'W', 'B', RDX, "IIIM", None)]),
    (14, &[(1, 'R', 'D', RD, "IEII", None)]),
    (15, &[(2, 'W', 'D', RDX, "IIMI", None)]),
    (16, &[(0, 'R', 'A', RD, "SISI", None)]),
    (17, &[(0, 'R', 'B', RD, "SIIS", None)]),
    (18, &[(0, 'R', 'C', RD, "EIII", Some(('A', LineState::S)))]),
    (19, &[(0, 'W', 'B', UPGR, "MIII", None)]),
    (20, &[(0, 'R', 'A', RD, "SISI", Some(('C', LineState::E)))]),
    (21, &[(0, 'R', 'C', RD, "EIII", Some(('B', LineState::M)))]),
    (
        22,
        &[
            (0, 'R', 'D', RD, "SISI", None),
            (1, 'R', 'D', RD, "SSSI", None),
            (2, 'R', 'D', None, "SSSI", None),
            (3, 'R', 'D', RD, "SSSS", None),
        ],
    ),
    (
        23,
        &[
            (0, 'W', 'A', UPGR, "MIII", None),
            (1, 'W', 'A', RDX, "IMII", None),
            (2, 'W', 'A', RDX, "IIMI", None),
        ],
    ),
    (24, &[(3, 'R', 'A', RD, "IISS", None)]),
];

/// A, B and C map to one of the two sets, D to the other.
fn address(line: char) -> u64 {
    match line {
        'A' => 0x000,
        'B' => 0x080,
        'C' => 0x100,
        _ => 0x040,
    }
}

fn line_name(address: u64) -> char {
    "ABCD"
        .chars()
        .find(|line| self::address(*line) == address)
        .expect("one of the four")
}

#[test]
fn the_mesi_walkthrough_gives_the_known_answers() {
    let geometry = CacheGeometry::new(256, 2, 64).expect("two sets of two");
    let mut system = SnoopingBus::new(4, geometry, CoherenceProtocol::Mesi);
    for (n, steps) in WALKTHROUGH {
        for &(cpu, kind, line, transaction, states, evicted) in steps {
            let outcome = system.access(cpu, kind == 'W', address(line));
            assert_eq!(outcome.asked, transaction, "step {n}");
            let actual_evicted = outcome
                .evicted
                .map(|(number, state)| (line_name(geometry.base_address(number)), state));
            assert_eq!(actual_evicted, evicted, "step {n}");
            let actual_states: String = (0..4)
                .map(|cpu| system.state(cpu, address(line)).letter())
                .collect();
            assert_eq!(actual_states, states, "step {n}");
        }
    }
    // P2 flushes A in step 16 and D in step 22, and A again in step 24.
    let counters = system.counters();
    assert_eq!(
        counters.iter().map(|c| c.flushes).collect::<Vec<_>>(),
        [2, 2, 3, 1]
    );
    assert_eq!(
        counters.iter().map(|c| c.write_backs).collect::<Vec<_>>(),
        [3, 2, 3, 1],
        "P0 evicted B in step 21"
    );
}

/// Checks a step against the unambiguous keywords in the shared table's description of it.
fn assert_matches_description(n: u64, expect: &str, steps: &[ExpectedAccess]) {
    let has = |t: Option<Transaction>| steps.iter().any(|s| s.3 == t);
    assert!(!expect.contains("BusRdX") || has(RDX), "step {n}: {expect}");
    assert!(
        !expect.contains("BusUpgr") || has(UPGR),
        "step {n}: {expect}"
    );
    let plain = expect.replace("BusRdX", "");
    assert!(!plain.contains("BusRd") || has(RD), "step {n}: {expect}");
    assert!(
        !(expect == "hit" || expect.contains("no bus")) || has(None),
        "step {n}: {expect}"
    );
    assert_eq!(
        expect.contains("evict"),
        steps.iter().any(|s| s.5.is_some()),
        "step {n}: {expect}"
    );
}

#[test]
#[ignore = "reads the data beside the project; cargo xtask test runs it where they are"]
fn the_walkthrough_matches_the_shared_data() {
    let text = read_shared_data("mesi/walk24.json");
    let walk: Value = serde_json::from_str(&text).expect("the walk is JSON");
    let shared = walk["steps"].as_array().expect("steps");
    assert_eq!(shared.len(), WALKTHROUGH.len());
    for ((n, steps), row) in WALKTHROUGH.iter().zip(shared) {
        assert_eq!(row["n"], *n);
        let op = row["op"].as_str().expect("an operation");
        let words: Vec<&str> = op.split_whitespace().collect();
        let who: Vec<String> = steps.iter().map(|s| format!("P{}", s.0)).collect();
        match words[0].split_once("..") {
            Some((first, last)) => assert!(who[0] == first && who[who.len() - 1] == last, "{op}"),
            None => assert_eq!(words[0], who.join(","), "{op}"),
        }
        assert!(
            steps
                .iter()
                .all(|s| words[1].starts_with(s.1) && words[2].starts_with(s.2)),
            "{op}"
        );
        assert_matches_description(*n, row["expect"].as_str().expect("what to expect"), steps);
    }
}

/// Parses a trace in chunks of `piece` bytes.
fn read_in_chunks(text: &[u8], piece: usize) -> Result<Vec<Access>, TraceLineError> {
    let mut reader = TraceReader::new(PROCESSORS_MAX);
    let mut found = Vec::new();
    let mut buffer = Vec::new();
    for part in text.chunks(piece) {
        buffer.extend_from_slice(part);
        let used = reader.read(&buffer, |access| found.push(access))?;
        buffer.drain(..used);
    }
    reader.end(&buffer, |access| found.push(access))?;
    Ok(found)
}

/// Valid and invalid fragments of a memory trace.
fn trace_text_strategy() -> impl Strategy<Value = String> {
    let piece = prop_oneof![
        5 => Just("0 r 7fff3a\n".to_string()),
        3 => "[0-9]{1,3} [rwRWx] (0x)?[0-9a-fA-F]{0,18}\r?\n",
        1 => "[ \t\r\n]{0,3}",
        1 => any::<String>(),
    ];
    prop::collection::vec(piece, 0..12).prop_map(|pieces| pieces.concat())
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::with_cases(scaled_cases(2_000) as u32) })]

    #[test]
    fn chunk_size_does_not_affect_parsing(text in trace_text_strategy(), piece in 1..40usize) {
        prop_assert_eq!(read_in_chunks(text.as_bytes(), piece), read_in_chunks(text.as_bytes(), usize::MAX));
    }

    #[test]
    fn arbitrary_bytes_do_not_panic(bytes in prop::collection::vec(any::<u8>(), 0..300), piece in 1..40usize) {
        let (parts, whole) = (read_in_chunks(&bytes, piece), read_in_chunks(&bytes, usize::MAX));
        prop_assert_eq!(parts, whole);
    }
}
