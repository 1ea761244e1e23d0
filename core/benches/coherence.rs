//! Throughput of the cache model on memory traces:
//! `cargo bench -p lightcone-core --bench coherence`.
//!
//! Ten million accesses by four processors with 8 kB, 8-way caches and 64-byte lines, at a 95% hit
//! rate. Without `--bench`, as in `cargo test --benches`, this is only a smoke test.
#![allow(
    clippy::disallowed_types,
    reason = "a benchmark is about wall-clock time"
)]

mod xorshift;

use lightcone_coherence::{Access, CacheGeometry, CoherenceProtocol, SnoopingBus};
use lightcone_memory_trace::TraceReader;
use std::hint::black_box;
use std::time::Instant;
use xorshift::Xorshift;

const CPUS: usize = 4;
/// Rounds per measurement. The fastest counts, since noise only adds time.
const ROUNDS: usize = 3;

/// Accesses with a hit rate of about 95%: mostly to a few private lines, some to shared lines, some
/// to new ones.
fn random_accesses(count: usize) -> Vec<Access> {
    let mut rng = Xorshift(88_172_645_463_325_252);
    let mut fresh_address = 0x10_0000_0000;
    let mut next_access = || {
        let processor = (rng.next_u64() % CPUS as u64) as usize;
        let bits = rng.next_u64();
        let write = bits % 10 < 3;
        let word = (bits >> 20) % 8 * 8;
        let address = match (bits >> 8) % 1_000 {
            0..32 => {
                fresh_address += 64;
                fresh_address
            }
            // Shared lines are mostly read, or they would constantly bounce between caches.
            32..112 => {
                return Access {
                    processor,
                    write: (bits >> 40).is_multiple_of(20),
                    address: (bits >> 24) % 16 * 64 + word,
                    escape: None,
                };
            }
            _ => 0x100_0000 * (processor as u64 + 1) + (bits >> 24) % 64 * 64 + word,
        };
        Access {
            processor,
            write,
            address,
            escape: None,
        }
    };
    (0..count).map(|_| next_access()).collect()
}

fn new_system() -> SnoopingBus {
    let geometry = CacheGeometry::new(8_192, 8, 64).expect("a cache of 8 kB");
    SnoopingBus::new(CPUS, geometry, CoherenceProtocol::Mesi)
}

fn apply_access(system: &mut SnoopingBus, access: Access) {
    black_box(system.access(access.processor, access.write, access.address));
}

/// Accesses per second in the fastest round, and the hit rate in percent.
fn measure(count: usize, mut round: impl FnMut() -> SnoopingBus) -> (f64, f64) {
    let mut best = f64::INFINITY;
    let mut hit_percent = 0.0;
    for _ in 0..ROUNDS {
        let start = Instant::now();
        let system = round();
        best = best.min(start.elapsed().as_secs_f64());
        let sum = |value: fn(&lightcone_coherence::Counters) -> u64| {
            system.counters().iter().map(value).sum::<u64>()
        };
        assert_eq!(sum(|c| c.reads + c.writes), count as u64);
        hit_percent = 100.0 - 100.0 * sum(|c| c.read_misses + c.write_misses) as f64 / count as f64;
    }
    (count as f64 / best, hit_percent)
}

fn main() {
    let count = if std::env::args().any(|a| a == "--bench") {
        10_000_000
    } else {
        10_000
    };
    let accesses = random_accesses(count);
    let mut text = String::new();
    for Access {
        processor,
        write,
        address,
        ..
    } in &accesses
    {
        text += &format!(
            "{processor} {} {address:x}\n",
            if *write { 'w' } else { 'r' }
        );
    }
    let (direct_rate, hit_percent) = measure(count, || {
        let mut system = new_system();
        accesses
            .iter()
            .for_each(|access| apply_access(&mut system, *access));
        system
    });
    let (parsed_rate, _) = measure(count, || {
        let mut system = new_system();
        let mut reader = TraceReader::new(CPUS);
        let read = reader
            .read(text.as_bytes(), |access| apply_access(&mut system, access))
            .expect("a trace");
        assert_eq!(read, text.len());
        system
    });
    println!("hits of a hundred accesses     {hit_percent:>12.1}");
    println!("memory accesses                {direct_rate:>12.0} a second (at least 20000000)");
    println!("the same, read from text       {parsed_rate:>12.0} a second (at least 10000000)");
}
