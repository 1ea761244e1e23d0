//! The names that methods had in released versions, for code outside this repository.

use crate::{
    AccessOutcome, LineStats, MissCause, TraceAnalysis, TraceFile, TraceReader, WordAccessCounts,
};
use lightcone_coherence::{AccessList, Counters};

#[doc(hidden)]
impl LineStats {
    pub fn all(&self) -> u32 {
        self.total_misses()
    }
    pub fn of(&self, cause: MissCause) -> u32 {
        self.miss_count(cause)
    }
}

#[doc(hidden)]
impl MissCause {
    pub const fn says(self) -> &'static str {
        self.description()
    }
}

#[doc(hidden)]
impl TraceAnalysis {
    pub fn costly(&self, limit: usize) -> Vec<(u64, LineStats)> {
        self.costliest_lines(limit)
    }
    pub fn counters_here(&self) -> &[Counters] {
        self.counters_at_cursor()
    }
    pub fn course(&self, index: usize) -> AccessOutcome {
        self.outcome(index)
    }
    pub fn stretches(&self, count: usize) -> Vec<[u32; 4]> {
        self.miss_histogram(count)
    }
    pub fn words(&self, accesses: &AccessList, base: u64) -> Vec<WordAccessCounts> {
        self.word_counts(accesses, base)
    }
}

#[doc(hidden)]
impl TraceFile {
    pub fn is_of_one(&self) -> bool {
        self.is_single_processor()
    }
}

#[doc(hidden)]
impl TraceReader {
    pub fn of(self, processor: usize) -> TraceReader {
        self.for_processor(processor)
    }
}
