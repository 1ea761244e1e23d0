//! Generates traces with textbook sharing patterns from a seed.

use lightcone_base::random::Rng;
use lightcone_coherence::{Access, AccessList};

/// Bytes per word.
const WORD_BYTES: u64 = 8;
/// Bytes between padded words: a typical line size.
const PADDED_BYTES: u64 = 64;
/// Where shared and private data begin.
const SHARED_BASE: u64 = 0x1_0000;
const PRIVATE_BASE: u64 = 0x100_0000;
/// Number of migrating lines. Each processor accesses `WORDS_PER_TURN` words per turn.
const MIGRATING_LINES: u64 = 16;
const WORDS_PER_TURN: u64 = 4;
/// Size of the producer's ring buffer.
const RING_WORDS: u64 = 64;

/// A pattern of data sharing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SharingPattern {
    /// Random reads and writes to private and shared data.
    Mixed,
    /// Each processor increments its own counter. The counters are adjacent, which causes false
    /// sharing.
    Counters,
    /// Like `Counters`, with each counter in its own line.
    Padded,
    /// Processors take turns to read and write the same data, as under a lock.
    Migratory,
    /// The first processor writes a ring of words, the others read it.
    Producer,
}

impl SharingPattern {
    /// All patterns, with names and descriptions.
    pub const ALL: [(SharingPattern, &'static str, &'static str); 5] = [
        (
            SharingPattern::Mixed,
            "mixed",
            "Random reads and writes to private and shared data.",
        ),
        (
            SharingPattern::Counters,
            "counters side by side",
            "Each processor increments its own counter, but the counters share a line.",
        ),
        (
            SharingPattern::Padded,
            "counters padded",
            "Each processor increments its own counter, and each counter is in a separate line.",
        ),
        (
            SharingPattern::Migratory,
            "migratory",
            "Processors take turns reading and then writing the same data, as if under a lock.",
        ),
        (
            SharingPattern::Producer,
            "producer and consumers",
            "The first processor writes to a ring buffer, and the others read from it.",
        ),
    ];
}

/// Parameters of a generated trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TraceGenerator {
    pub pattern: SharingPattern,
    /// Number of accesses.
    pub count: usize,
    /// At least 1.
    pub processors: usize,
    /// For [`SharingPattern::Mixed`] only.
    pub write_percent: u64,
    /// Percentage of accesses to shared data; [`SharingPattern::Mixed`] only.
    pub shared_percent: u64,
    /// Size of the shared region and of each private one; [`SharingPattern::Mixed`] only.
    pub words: u64,
    pub seed: u64,
}

impl TraceGenerator {
    /// Generates the trace.
    pub fn accesses(&self) -> AccessList {
        let mut rng = Rng::new(self.seed);
        let mut accesses = AccessList::default();
        let processors = self.processors.max(1) as u64;
        for n in 0..self.count as u64 {
            let access = match self.pattern {
                SharingPattern::Mixed => self.random_access(&mut rng, processors),
                // An increment is a read followed by a write.
                SharingPattern::Counters => access(
                    n / 2 % processors,
                    n % 2 == 1,
                    SHARED_BASE + n / 2 % processors * WORD_BYTES,
                ),
                SharingPattern::Padded => access(
                    n / 2 % processors,
                    n % 2 == 1,
                    SHARED_BASE + n / 2 % processors * PADDED_BYTES,
                ),
                SharingPattern::Migratory => {
                    // In each turn, one processor reads and writes `WORDS_PER_TURN` words.
                    let turn = n / (2 * WORDS_PER_TURN);
                    let word = n % (2 * WORDS_PER_TURN) / 2;
                    let line = turn / processors % MIGRATING_LINES;
                    access(
                        turn % processors,
                        n % 2 == 1,
                        SHARED_BASE + line * PADDED_BYTES + word * WORD_BYTES,
                    )
                }
                SharingPattern::Producer => {
                    let round = n / processors;
                    access(
                        n % processors,
                        n % processors == 0,
                        SHARED_BASE + round % RING_WORDS * WORD_BYTES,
                    )
                }
            };
            if !accesses.push(access) {
                break;
            }
        }
        accesses
    }

    fn random_access(&self, rng: &mut Rng, processors: u64) -> Access {
        let processor = rng.range(0, processors - 1);
        let write = rng.percent(self.write_percent);
        let word = rng.range(0, self.words.max(1) - 1) * WORD_BYTES;
        let shared = rng.percent(self.shared_percent);
        access(
            processor,
            write,
            if shared {
                SHARED_BASE
            } else {
                PRIVATE_BASE * (processor + 1)
            } + word,
        )
    }
}

fn access(processor: u64, write: bool, address: u64) -> Access {
    Access {
        processor: processor as usize,
        write,
        address,
        escape: None,
    }
}
