//! Cache coherence without time, and memory traces.

pub use lightcone_coherence::{
    ACCESSES_MAX, Access, AccessList, AccessRow, BusOutcome, Cache, CacheAction, CacheConfig,
    CacheEvent, CacheGeometry, CacheSlot, CachedLine, CoherenceConfig, CoherenceProtocol, Counters,
    DataSource, DineroEscape, LINES_MAX, LineState, PROCESSORS_MAX, PROTOCOLS, SIZE_BYTES_MAX,
    SUPPLIERS, SnoopingBus, Supplier, Transaction, Transition, WRITE_POLICIES, access_table,
    config_from_names, describe_eviction, lookup_transition, parse_hex_address, supplies_line,
};

pub use lightcone_memory_trace::{
    AccessDetails, AccessFilter, AccessKind, AccessOutcome, LINE_BYTES_MAX, LineStats, MissCause,
    SharingPattern, TraceAnalysis, TraceError, TraceFile, TraceGenerator, TraceLineError,
    TraceReader, WordAccessCounts,
};

// Former names.
pub use lightcone_coherence::{
    AccessList as Accesses, AccessRow as Row, BusOutcome as Outcome, CacheAction as Does,
    CacheConfig as Shape, CacheEvent as Event, CacheGeometry as Geometry, CacheSlot as Way,
    CachedLine as Held, CoherenceConfig as Rules, CoherenceProtocol as Family,
    DataSource as Fetched, DineroEscape as Escape, LineState as State, SnoopingBus as System,
    Transition as Cell, WRITE_POLICIES as WRITES, access_table as sheet,
    config_from_names as rules_of, describe_eviction as gone, lookup_transition as table,
    parse_hex_address as read_address, supplies_line as supplies,
};

pub use lightcone_memory_trace::{
    AccessDetails as Step, AccessFilter as Wanted, AccessKind as Sort, AccessOutcome as Course,
    LineStats as LineTally, MissCause as Cause, SharingPattern as Pattern, TraceAnalysis as Study,
    TraceGenerator as Mix, TraceLineError as BadLine, WordAccessCounts as WordUse,
};
