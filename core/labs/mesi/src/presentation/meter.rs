//! The metrics of all caches together.
//!
//! A cache's own counters advance with its input, so they include whatever a crash in mid-step
//! cancels. The meter therefore counts from the trace's records instead.

use super::panels::charts;
use super::panels::charts::BUS_BUSY;
use crate::protocol::note::{ChangeCause, LineChange, ServedAccess};
use crate::protocol::stats::{CacheStats, named_transition_counts};
use crate::protocol::{Mesi, Message, Note};
use lightcone_coherence::{CacheEvent, CoherenceProtocol, DataSource, Transaction};
use lightcone_protocol::{CheckContext, Meter, Reading};
use lightcone_spec::Sample;
use lightcone_trace::{NodeId, Record, RecordId, RecordKind};
use std::collections::BTreeMap;

#[derive(Clone)]
pub(crate) struct CacheMeter {
    protocol: CoherenceProtocol,
    total: CacheStats,
    /// The BusWr or BusUpd that each cache's current access has asked for.
    word_writes: BTreeMap<NodeId, Transaction>,
    /// Whether any transaction has begun.
    was_bus_used: bool,
    /// When the open transaction began; `None` while the bus is idle.
    busy_since_us: Option<u64>,
}

impl CacheMeter {
    pub(crate) fn new(protocol: CoherenceProtocol) -> CacheMeter {
        CacheMeter {
            protocol,
            total: CacheStats::default(),
            word_writes: BTreeMap::new(),
            was_bus_used: false,
            busy_since_us: None,
        }
    }

    fn count_access(&mut self, cache: NodeId, access: &ServedAccess) {
        let counters = &mut self.total.counters;
        // A miss is counted here without a source. If it fetched the line, the source is counted
        // separately.
        let miss = (!access.hit).then_some(DataSource::No);
        counters.record_access(access.is_write, miss);
        if let Some(source) = access.source {
            counters.record_fetch(match source.supplier {
                Some(_) => DataSource::Cache,
                None => DataSource::Memory,
            });
        }
        if let Some(transaction) = self.word_writes.remove(&cache) {
            counters.record_request(transaction);
        }
        if let Some(miss) = &access.coherence_miss {
            self.total.count_coherence_miss(miss);
        }
    }

    fn count_change(&mut self, change: &LineChange) {
        let ChangeCause::Event(event) = change.cause else {
            return;
        };
        self.total.transition_counts[change.from as usize][change.to as usize] += 1;
        let is_snoop = !matches!(
            event,
            CacheEvent::PrRd | CacheEvent::PrWr | CacheEvent::Evict
        );
        if change.transaction == Some(Transaction::WriteBack) {
            self.total.counters.record_request(Transaction::WriteBack);
        } else if is_snoop {
            self.total
                .counters
                .record_snoop(change.from, change.to, change.flushed);
        }
    }

    /// Remembers a cache's request for a BusWr or BusUpd, which counts only when the access is
    /// served. If the cache crashes first, the request is forgotten.
    fn track_word_writes(&mut self, cx: &CheckContext<'_, Mesi>, record: &Record) {
        match record.kind {
            RecordKind::Crash => {
                self.word_writes.remove(&record.node);
            }
            RecordKind::Send => {
                for id in record.sent_messages() {
                    if let Message::Request { transaction, .. } =
                        cx.history.messages.at(id as usize)
                        && transaction.writes_word()
                    {
                        self.word_writes.insert(record.node, *transaction);
                    }
                }
            }
            _ => {}
        }
    }
}

impl Meter<Mesi> for CacheMeter {
    fn samples(&self, note: &Note) -> Vec<Sample> {
        charts::samples(note)
    }

    fn observe(
        &mut self,
        cx: &CheckContext<'_, Mesi>,
        _id: RecordId,
        record: &Record,
        _samples: &mut Vec<Sample>,
    ) {
        match cx.history.note(record) {
            Some(Note::Served(access)) => self.count_access(record.node, access),
            Some(Note::Changed(change)) => self.count_change(change),
            Some(Note::Bus(bus)) if bus.started.is_some() => {
                self.was_bus_used = true;
                self.busy_since_us = Some(record.at_us);
            }
            Some(Note::Bus(bus)) if bus.ended.is_some() => self.busy_since_us = None,
            _ => self.track_word_writes(cx, record),
        }
    }

    /// The time that the open transaction has taken so far. A fault can keep a transaction on the
    /// bus for the rest of the run, so the chart cannot wait for its end.
    fn open_interval(&self, now_us: u64) -> Option<Sample> {
        self.was_bus_used.then_some(Sample {
            series: BUS_BUSY,
            value: now_us,
            of: self.busy_since_us.unwrap_or(now_us),
        })
    }

    fn readings(&self, _now_us: u64) -> Vec<Reading> {
        let counters = self.total.counters;
        let accesses = counters.reads + counters.writes;
        let hits = accesses - counters.read_misses - counters.write_misses;
        vec![Reading::percent("hit_percent", hits, accesses)]
    }

    fn metrics(&self, _now_us: u64) -> Vec<(&'static str, u64)> {
        let total = &self.total;
        let counters = total.counters;
        let accesses = counters.reads + counters.writes;
        let hits = accesses - counters.read_misses - counters.write_misses;
        let mut metrics = vec![
            ("reads", counters.reads),
            ("read_hits", counters.reads - counters.read_misses),
            ("read_misses", counters.read_misses),
            ("writes", counters.writes),
            ("write_hits", counters.writes - counters.write_misses),
            ("write_misses", counters.write_misses),
            ("hit_percent", percent(hits, accesses)),
            ("write_backs", counters.write_backs),
            ("cache_to_cache", counters.cache_to_cache),
            ("memory_transactions", counters.memory),
            ("interventions", counters.interventions),
            ("invalidations", counters.invalidations),
            ("flushes", counters.flushes),
            ("coherence_misses", total.coherence_misses.total),
            ("true_sharing_misses", total.coherence_misses.true_sharing),
            ("false_sharing_misses", total.coherence_misses.false_sharing),
        ];
        metrics.extend(named_transition_counts(self.protocol, total));
        metrics
    }
}

/// `part` as a percentage of `whole`, rounded down; 0 if `whole` is 0.
pub(crate) fn percent(part: u64, whole: u64) -> u64 {
    (100 * part).checked_div(whole).unwrap_or(0)
}
