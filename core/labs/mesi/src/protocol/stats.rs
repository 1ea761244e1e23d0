//! What the caches and the bus count.

use super::{Line, note};
use lightcone_base::json::JsonObject;
use lightcone_coherence::{CoherenceProtocol, Counters, LineState, Transaction};

/// A cache's statistics.
#[derive(Clone, Debug, Default)]
pub(crate) struct CacheStats {
    pub(crate) counters: Counters,
    /// The last transition of the displayed line.
    pub(crate) last_transition: Option<LineTransition>,
    /// Transition counts, indexed by `[from][to]`.
    pub(crate) transition_counts: [[u64; LineState::COUNT]; LineState::COUNT],
    pub(crate) coherence_misses: CoherenceMisses,
}

/// Coherence misses: misses on lines that another cache's write had invalidated.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct CoherenceMisses {
    /// All coherence misses, including those for which no write survived to classify them.
    pub(crate) total: u64,
    /// Misses for which another cache had written the accessed word.
    pub(crate) true_sharing: u64,
    /// Misses for which only other words of the line had been written.
    pub(crate) false_sharing: u64,
}

impl CacheStats {
    /// Counts a coherence miss.
    pub(crate) fn count_coherence_miss(&mut self, miss: &note::CoherenceMiss) {
        self.coherence_misses.total += 1;
        self.coherence_misses.true_sharing +=
            u64::from(miss.sharing == Some(note::SharingKind::True));
        self.coherence_misses.false_sharing += u64::from(miss.is_false_sharing());
    }
}

/// A transition of a line; `from` may equal `to`.
#[derive(Clone, Debug)]
pub(crate) struct LineTransition {
    pub(crate) line: Line,
    pub(crate) from: LineState,
    pub(crate) to: LineState,
    pub(crate) cause: note::ChangeCause,
    pub(crate) transaction: Option<Transaction>,
    pub(crate) flushed: bool,
    pub(crate) at_us: u64,
}

/// The bus's statistics.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct BusStats {
    /// The number of transactions of each kind, indexed by `Transaction`.
    pub(crate) transactions: [u64; Transaction::ALL.len()],
    /// The total duration of the transactions that have ended.
    pub(crate) busy_us: u64,
}

/// A cache's counters, as JSON.
pub(crate) fn metrics_json(protocol: CoherenceProtocol, stats: &CacheStats) -> String {
    let mut o = JsonObject::new();
    for (name, value) in stats.counters.named_values_for(protocol) {
        o.int(name, value);
    }
    let mut transitions = JsonObject::new();
    for (name, value) in named_transition_counts(protocol, stats) {
        transitions.int(name, value);
    }
    o.int("coherence_misses", stats.coherence_misses.total)
        .int("false_sharing_misses", stats.coherence_misses.false_sharing);
    o.raw("transitions", &transitions.end()).end()
}

/// The named transition counts of a protocol family.
pub(crate) fn named_transition_counts(
    protocol: CoherenceProtocol,
    stats: &CacheStats,
) -> Vec<(&'static str, u64)> {
    use LineState::{E, F, I, M, O, S, V};
    let mut kinds = vec![
        ("i_to_e", I, E),
        ("i_to_s", I, S),
        ("i_to_m", I, M),
        ("e_to_m", E, M),
        ("s_to_m", S, M),
        ("m_to_s", M, S),
        ("e_to_s", E, S),
        ("m_to_i", M, I),
        ("e_to_i", E, I),
        ("s_to_i", S, I),
    ];
    match protocol {
        CoherenceProtocol::Msi | CoherenceProtocol::MsiRdx | CoherenceProtocol::Mesi => {}
        CoherenceProtocol::Firefly => kinds.extend([("s_to_e", S, E), ("s_to_s", S, S)]),
        CoherenceProtocol::Moesi | CoherenceProtocol::Mosi => {
            kinds.extend([("m_to_o", M, O), ("o_to_m", O, M), ("o_to_i", O, I)])
        }
        CoherenceProtocol::Mesif => kinds.extend([
            ("i_to_f", I, F),
            ("f_to_m", F, M),
            ("f_to_s", F, S),
            ("f_to_i", F, I),
        ]),
        CoherenceProtocol::Through | CoherenceProtocol::ThroughAllocate => {
            kinds = vec![("i_to_v", I, V), ("v_to_i", V, I)]
        }
    }
    kinds
        .into_iter()
        .map(|(name, from, to)| (name, stats.transition_counts[from as usize][to as usize]))
        .collect()
}
