//! Memory traces: read or generated, run through caches, and browsed access by access.

mod handlers;
#[cfg(test)]
mod tests;

pub use handlers::MemoryTraceViewer;
pub(crate) use handlers::{MEMORY_TRACE_STORAGE_KEY, handle, restore};

use crate::persistence::saved_file::{SAVED_TEXT_BYTES_MAX, SavedFile};
use crate::{Model, Store};
use lightcone_base::decode::Decoder;
use lightcone_base::format::{pluralize, with_thousands};
use lightcone_base::json::list;
use lightcone_coherence::{
    ACCESSES_MAX, Access, AccessList, AccessRow, CacheConfig, CoherenceProtocol, PROCESSORS_MAX,
    SnoopingBus, Supplier, access_table,
};
use lightcone_memory_trace::{
    AccessDetails, AccessFilter, AccessKind, LineStats, TraceAnalysis, TraceError, TraceFile,
    TraceGenerator, TraceLineError, TraceReader, WordAccessCounts,
};
use std::cell::Cell;
use std::collections::VecDeque;
use std::rc::Rc;

/// Handle of a file that the platform layer holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FileId(pub u32);

/// One chunk takes a few milliseconds to parse.
pub(crate) const CHUNK_BYTES: f64 = 262_144.0;
/// Accesses between deadline checks.
const ACCESSES_PER_DEADLINE_CHECK: usize = 4_096;
/// Number of buckets in the overview.
const OVERVIEW_BUCKETS: usize = 150;
/// Number of costliest cache lines listed.
const COSTLIEST_LINES_MAX: usize = 12;
/// Length of the shortest valid trace line.
const LINE_BYTES_MIN: usize = 6;
/// Bytes read to detect a file's kind.
pub(crate) const SNIFF_BYTES: f64 = 8_192.0;

/// The default: a small L1 cache, as documented for `memory-trace`.
const DEFAULT_CACHE_CONFIG: CacheConfig = CacheConfig {
    size: 8_192,
    ways: 8,
    line: 64,
    family: CoherenceProtocol::Mesi,
    supplier: Supplier::Cache,
};

#[derive(Clone, Debug, PartialEq)]
pub enum MemoryTraceCommand {
    /// Opens one file, or one per processor.
    Open(Vec<FileId>),
    /// Reads the next file's addresses as decimal.
    Decimal {
        enabled: bool,
    },
    Chunk(FileChunk),
    /// Generates a trace.
    Generate(TraceGenerator),
    SetCacheConfig(CacheConfig),
    /// Runs the next time slice.
    RunSlice,
    Stop,
    /// Moves the cursor past this many accesses.
    GoToAccess(usize),
    /// Sets the kind of access that `Find` looks for.
    SetSearchKind(AccessKind),
    Find {
        forward: bool,
    },
    /// Shows counters for the whole trace instead of up to the cursor.
    CountWholeTrace {
        enabled: bool,
    },
    /// Toggles the word usage of a cache line.
    ToggleLineUsage(u64),
    /// Restricts `Find` to that cache line.
    SearchSelectedLineOnly {
        enabled: bool,
    },
    /// Opens the start of the trace in the simulator.
    Simulate,
    CopyCounters,
    Save,
    SaveTable,
}

/// A chunk of a file.
#[derive(Clone, Debug, PartialEq)]
pub struct FileChunk {
    pub file: FileId,
    /// Identifies the read that requested it.
    pub read_id: u32,
    /// Byte offset.
    pub offset: f64,
    /// `None` if reading failed.
    pub bytes: Option<Vec<u8>>,
}

/// What to read next.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum NextRead {
    /// The next chunk of the same file.
    SameFile,
    NextFile(FileId),
    Done,
}

#[derive(Clone, Debug, PartialEq)]
pub enum TraceStatus {
    Idle,
    /// Progress in bytes.
    Reading {
        done: f64,
        total: f64,
    },
    /// Simulating the caches.
    Simulating,
}

/// The open trace and its view.
pub struct MemoryTraceState {
    /// Name of the file or pattern.
    pub name: String,
    pub accesses: Rc<AccessList>,
    pub cache_config: CacheConfig,
    pub analysis: Option<TraceAnalysis>,
    pub overview: TraceOverview,
    /// The access at the cursor.
    pub current_access: Option<AccessDetails>,
    pub status: TraceStatus,
    /// The kind of access that next and previous look for.
    pub search_kind: AccessKind,
    /// Whether counters cover the whole trace.
    pub counts_whole_trace: bool,
    /// Address and word usage of the selected cache line.
    pub selected_line: Option<(u64, Vec<WordAccessCounts>)>,
    /// Whether next and previous stay on that cache line.
    pub searches_selected_line: bool,
    /// An error or warning.
    pub error: Option<String>,
    /// Whether the next file's addresses are decimal.
    pub decimal: bool,
    /// Accesses of each per-processor file; empty for a single file.
    per_processor: Vec<AccessList>,
    /// Name of the file being read.
    current_file: String,
    /// The total size of the files up to and including the current one.
    current_file_end: f64,
    /// Remaining files, with name and size.
    queued_files: VecDeque<(FileId, String, f64)>,
    /// Identifies the current read, so that chunks of earlier ones are ignored.
    read_id: u32,
    reader: TraceFile,
    /// The cache shape last stored for a reload.
    saved_config: Cell<Option<CacheConfig>>,
}

/// Summary of a whole trace, computed once.
#[derive(Default)]
pub struct TraceOverview {
    /// Misses by cause, in buckets of equal length.
    pub miss_buckets: Vec<[u32; 4]>,
    pub costliest_lines: Vec<(u64, LineStats)>,
}

pub type MemoryTraceStore = Rc<Store<MemoryTraceState>>;

pub type MemoryTraceModel = Model<MemoryTraceState>;

impl Default for MemoryTraceState {
    fn default() -> MemoryTraceState {
        MemoryTraceState {
            name: String::new(),
            accesses: Rc::default(),
            cache_config: DEFAULT_CACHE_CONFIG,
            analysis: None,
            overview: TraceOverview::default(),
            current_access: None,
            status: TraceStatus::Idle,
            search_kind: AccessKind::Miss,
            counts_whole_trace: true,
            selected_line: None,
            searches_selected_line: true,
            error: None,
            decimal: false,
            per_processor: Vec::new(),
            current_file: String::new(),
            current_file_end: 0.0,
            queued_files: VecDeque::new(),
            read_id: 0,
            reader: TraceFile::new(TraceReader::new(PROCESSORS_MAX)),
            saved_config: Cell::default(),
        }
    }
}

/// Whether a file begins as a memory trace does.
pub(crate) fn looks_like_trace(head: &[u8]) -> bool {
    let mut text = String::new();
    let decoded = Decoder::default().push(head, head.len() < SNIFF_BYTES as usize, &mut text);
    decoded.is_ok() && TraceReader::new(PROCESSORS_MAX).recognises(&text.replace('\r', "\n"))
}

impl MemoryTraceState {
    /// Applies the commands that need no browser.
    pub fn handle(&mut self, command: &MemoryTraceCommand) {
        match command {
            MemoryTraceCommand::Generate(generator) => {
                self.reset_for_new_trace(pattern_name(generator));
                self.accesses = Rc::new(generator.accesses());
                self.restart_simulation();
            }
            MemoryTraceCommand::SetCacheConfig(config) => self.set_cache_config(*config),
            MemoryTraceCommand::Stop => self.stop(),
            MemoryTraceCommand::GoToAccess(position) => self.go_to_access(*position),
            MemoryTraceCommand::SetSearchKind(kind) => self.search_kind = *kind,
            MemoryTraceCommand::Find { forward } => {
                if let Some(number) = self.find_access(*forward) {
                    self.go_to_access(number);
                }
            }
            MemoryTraceCommand::CountWholeTrace { enabled: whole } => {
                self.counts_whole_trace = *whole
            }
            MemoryTraceCommand::SearchSelectedLineOnly { enabled: only } => {
                self.searches_selected_line = *only
            }
            MemoryTraceCommand::ToggleLineUsage(base) => {
                let is_selected = self
                    .selected_line
                    .as_ref()
                    .is_some_and(|(line, _)| line == base);
                self.selected_line = match &self.analysis {
                    Some(analysis) if !is_selected => {
                        Some((*base, analysis.word_counts(&self.accesses, *base)))
                    }
                    _ => None,
                };
            }
            MemoryTraceCommand::Decimal { enabled: decimal } => self.decimal = *decimal,
            MemoryTraceCommand::Open(_)
            | MemoryTraceCommand::Chunk(_)
            | MemoryTraceCommand::RunSlice
            | MemoryTraceCommand::Simulate
            | MemoryTraceCommand::CopyCounters => {}
            MemoryTraceCommand::Save | MemoryTraceCommand::SaveTable => {}
        }
    }

    /// Resets for a new trace, keeping the settings.
    fn reset_for_new_trace(&mut self, name: String) {
        let config = self.cache_config;
        let read_id = self.read_id + 1;
        let decimal = self.decimal;
        let reader = TraceFile::new(TraceReader::new(PROCESSORS_MAX).decimal(decimal));
        *self = MemoryTraceState {
            name,
            cache_config: config,
            read_id,
            decimal,
            reader,
            search_kind: self.search_kind,
            ..MemoryTraceState::default()
        };
    }

    /// Starts reading a file. Returns the ticket for its chunks.
    pub fn open(&mut self, name: String, bytes: f64) -> u32 {
        self.reset_for_new_trace(name.clone());
        self.current_file = name;
        self.current_file_end = bytes;
        self.status = TraceStatus::Reading {
            done: 0.0,
            total: bytes,
        };
        self.read_id
    }

    /// The trace and cache shape to store for a reload; `None` if unchanged.
    pub(crate) fn take_unsaved(&self) -> Option<SavedFile> {
        let is_unchanged = self.saved_config.get() == Some(self.cache_config);
        if is_unchanged
            || self.accesses.is_empty()
            || matches!(self.status, TraceStatus::Reading { .. })
        {
            return None;
        }
        self.saved_config.set(Some(self.cache_config));
        let CacheConfig {
            size,
            ways,
            line,
            family: protocol,
            supplier,
        } = self.cache_config;
        let settings = format!(
            "{size} {ways} {line} {} {}",
            supplier.name(),
            protocol.name()
        );
        let text = (self.accesses.len() <= SAVED_TEXT_BYTES_MAX / LINE_BYTES_MIN)
            .then(|| self.accesses.text());
        Some(SavedFile {
            name: self.name.clone(),
            settings,
            text,
        })
    }

    pub fn restore(&mut self, name: String, settings: &str, text: &str) {
        self.cache_config = parse_cache_config(settings).unwrap_or(self.cache_config);
        let read_id = self.open(name, text.len() as f64);
        self.consume_chunk(read_id, Some(text.as_bytes()));
    }

    /// Starts reading one file per processor, given with name and size. Returns the ticket.
    pub(crate) fn open_per_processor(&mut self, files: Vec<(FileId, String, f64)>) -> u32 {
        let count = files.len().min(PROCESSORS_MAX);
        let skipped_count = files.len() - count;
        let total = files.iter().take(count).map(|(.., bytes)| bytes).sum();
        let mut files = files.into_iter().take(count);
        let Some((_, name, bytes)) = files.next() else {
            return self.read_id;
        };
        self.reset_for_new_trace(format!("{count} files, one per processor"));
        self.current_file = name;
        self.current_file_end = bytes;
        self.status = TraceStatus::Reading { done: 0.0, total };
        self.queued_files = files.collect();
        self.per_processor = vec![AccessList::default()];
        self.reader = self.reader_for_processor(0);
        if skipped_count > 0 {
            let skipped = pluralize(skipped_count as u64, "file was", "files were");
            self.error = Some(format!(
                "The limit is {PROCESSORS_MAX} processors, so {skipped} skipped."
            ));
        }
        self.read_id
    }

    /// A reader for a file of one processor.
    fn reader_for_processor(&self, processor: usize) -> TraceFile {
        TraceFile::new(
            TraceReader::new(PROCESSORS_MAX)
                .decimal(self.decimal)
                .for_processor(processor),
        )
    }

    /// Consumes a chunk and returns what to read next.
    pub(crate) fn consume_chunk(&mut self, read_id: u32, chunk: Option<&[u8]>) -> NextRead {
        let TraceStatus::Reading { done, total } = self.status else {
            return NextRead::Done;
        };
        if read_id != self.read_id {
            return NextRead::Done;
        }
        let Some(chunk) = chunk else {
            self.error = Some(format!("{}: this file cannot be read.", self.current_file));
            self.end_reading();
            return NextRead::Done;
        };
        let done = done + chunk.len() as f64;
        // An empty chunk means that the file was truncated meanwhile.
        let is_last = done >= self.current_file_end || chunk.is_empty();
        self.status = TraceStatus::Reading {
            done: if is_last { self.current_file_end } else { done },
            total,
        };
        match self.parse_chunk(chunk, is_last) {
            Ok(true) if !is_last => return NextRead::SameFile,
            Ok(true) => {
                if let Some(note) = self.reader.notes().first() {
                    self.error
                        .get_or_insert(format!("{}: {note}.", self.current_file));
                }
                if let Some((file, name, bytes)) = self.queued_files.pop_front() {
                    (self.current_file, self.current_file_end) =
                        (name, self.current_file_end + bytes);
                    self.reader = self.reader_for_processor(self.per_processor.len());
                    self.per_processor.push(AccessList::default());
                    return NextRead::NextFile(file);
                }
            }
            Ok(false) => {
                self.error = Some(format!(
                    "{} is too long, so only its first {} accesses were loaded.",
                    self.current_file,
                    with_thousands(ACCESSES_MAX as u64)
                ));
            }
            Err(TraceError::File(message)) => {
                self.error = Some(format!("{}: {message}.", self.current_file))
            }
            Err(TraceError::Line(TraceLineError {
                number,
                what: message,
            })) => {
                self.interleave_processors();
                self.error = Some(format!(
                    "{}, line {number}: {message}. {}",
                    self.current_file,
                    self.describe_loaded_accesses()
                ));
            }
        }
        self.end_reading();
        NextRead::Done
    }

    /// Interleaves the per-processor files round-robin.
    fn interleave_processors(&mut self) {
        let parts = std::mem::take(&mut self.per_processor);
        let longest = parts.iter().map(AccessList::len).max().unwrap_or(0);
        let accesses = Rc::make_mut(&mut self.accesses);
        let round = |i: usize| {
            parts
                .iter()
                .filter(move |part| i < part.len())
                .map(move |part| part.get(i))
        };
        let mut has_capacity = true;
        (0..longest)
            .flat_map(round)
            .for_each(|access| has_capacity &= accesses.push(access));
        if !has_capacity {
            let limit = with_thousands(ACCESSES_MAX as u64);
            self.error = Some(format!(
                "The files are too long, so only the first {limit} accesses were loaded."
            ));
        }
    }

    fn end_reading(&mut self) {
        self.interleave_processors();
        self.queued_files.clear();
        self.restart_simulation();
    }

    /// Describes what remains of a partly read trace.
    fn describe_loaded_accesses(&self) -> String {
        match self.accesses.len() {
            0 => "No accesses were loaded.".into(),
            1 => "The access before that line was loaded.".into(),
            n => format!(
                "The {} accesses before that line were loaded.",
                with_thousands(n as u64)
            ),
        }
    }

    /// Parses a chunk. Returns false if the trace is full.
    fn parse_chunk(&mut self, chunk: &[u8], is_last: bool) -> Result<bool, TraceError> {
        let accesses = match self.per_processor.last_mut() {
            Some(part) => part,
            None => Rc::make_mut(&mut self.accesses),
        };
        let mut has_capacity = true;
        // A compressed piece can hold far more accesses than there is room for.
        for slice in chunk
            .chunks(SNIFF_BYTES as usize)
            .chain(is_last.then_some(&[][..]))
        {
            self.reader.push(slice, slice.is_empty(), |access| {
                has_capacity &= accesses.push(access)
            })?;
            if !has_capacity {
                break;
            }
        }
        Ok(has_capacity)
    }

    /// Restarts the cache simulation.
    fn restart_simulation(&mut self) {
        self.analysis = None;
        self.current_access = None;
        self.selected_line = None;
        self.status = TraceStatus::Idle;
        self.overview = TraceOverview::default();
        if self.accesses.is_empty() {
            self.error
                .get_or_insert_with(|| format!("{} is empty: it has no accesses.", self.name));
            return;
        }
        let analysis = self.cache_config.geometry().and_then(|geometry| {
            TraceAnalysis::new(
                self.accesses.processors(),
                geometry,
                self.cache_config.rules(),
            )
        });
        match analysis {
            Ok(analysis) => {
                (self.analysis, self.status) = (Some(analysis), TraceStatus::Simulating)
            }
            Err(message) => self.error = Some(format!("{message}.")),
        }
    }

    /// Changes the caches, unless the new shape is invalid.
    fn set_cache_config(&mut self, config: CacheConfig) {
        let processors = self.accesses.processors();
        let validated = config
            .geometry()
            .and_then(|geometry| TraceAnalysis::new(processors, geometry, config.rules()));
        match validated {
            // The caches are built when reading ends.
            Ok(_) if matches!(self.status, TraceStatus::Reading { .. }) => {
                self.cache_config = config
            }
            Ok(_) if self.accesses.is_empty() => (self.cache_config, self.error) = (config, None),
            Ok(_) => {
                self.cache_config = config;
                self.error = None;
                self.restart_simulation();
            }
            Err(message) => self.error = Some(format!("{message}.")),
        }
    }

    pub fn is_busy(&self) -> bool {
        self.status != TraceStatus::Idle
    }

    /// Works at least one batch, until `should_yield` returns true. Returns whether work remains.
    pub(crate) fn simulate_slice(&mut self, should_yield: impl Fn() -> bool) -> bool {
        let (TraceStatus::Simulating, Some(analysis)) = (&self.status, &mut self.analysis) else {
            return false;
        };
        loop {
            if analysis.run(&self.accesses, ACCESSES_PER_DEADLINE_CHECK) {
                self.finish_simulation();
                return false;
            }
            if should_yield() {
                return true;
            }
        }
    }

    /// Ends the simulation and computes the overview.
    fn finish_simulation(&mut self) {
        self.status = TraceStatus::Idle;
        if let Some(analysis) = &self.analysis {
            let miss_buckets = analysis.miss_histogram(OVERVIEW_BUCKETS.min(analysis.len()));
            self.overview = TraceOverview {
                miss_buckets,
                costliest_lines: analysis.costliest_lines(COSTLIEST_LINES_MAX),
            };
        }
        self.go_to_access(1);
    }

    /// Stops and keeps the partial result.
    fn stop(&mut self) {
        match self.status {
            TraceStatus::Idle => {}
            TraceStatus::Reading { .. } => {
                self.end_reading();
                let total = self.accesses.len();
                let noun = if total == 1 { "access" } else { "accesses" };
                self.error = Some(format!(
                    "Stopped loading after {} {noun}.",
                    with_thousands(total as u64)
                ));
            }
            TraceStatus::Simulating => {
                let simulated = self.analysis.as_ref().map_or(0, TraceAnalysis::len);
                let total = self.accesses.len();
                self.finish_simulation();
                self.error = Some(format!(
                    "Stopped after {} of {} accesses.",
                    with_thousands(simulated as u64),
                    with_thousands(total as u64)
                ));
            }
        }
    }

    /// The position of the next or previous matching access.
    pub fn find_access(&self, forward: bool) -> Option<usize> {
        let analysis = self.analysis.as_ref()?;
        analysis.find(
            &self.accesses,
            analysis.position(),
            forward,
            AccessFilter {
                sort: self.search_kind,
                line: self.line_filter(),
            },
        )
    }

    /// The cache line that the search is restricted to.
    pub(crate) fn line_filter(&self) -> Option<u64> {
        if !self.searches_selected_line {
            return None;
        }
        self.selected_line.as_ref().map(|(line, _)| *line)
    }

    fn go_to_access(&mut self, position: usize) {
        if let Some(analysis) = &mut self.analysis {
            self.current_access = analysis.step_to(&self.accesses, position);
        }
    }

    /// The counters of all caches as the command line prints them.
    pub fn counters_json(&self) -> String {
        list(self.analysis.iter().flat_map(|s| {
            s.counters()
                .iter()
                .map(|c| c.json(self.cache_config.family))
        }))
    }

    /// The table of all accesses as the command line writes it, as CSV.
    pub(crate) fn table_csv(&self) -> String {
        let Ok(geometry) = self.cache_config.geometry() else {
            return String::new();
        };
        let mut system = SnoopingBus::new(
            self.accesses.processors(),
            geometry,
            self.cache_config.rules(),
        );
        let names: Vec<String> = (0..system.processors()).map(|p| format!("P{p}")).collect();
        let row = |(i, access): (usize, Access)| {
            let outcome = system.serve(access);
            AccessRow::from_access(&system, i as u64 + 1, access, outcome)
        };
        let rows: Vec<AccessRow> = self.accesses.iter().enumerate().map(row).collect();
        access_table("access number", &names, false, &rows).csv()
    }
}

/// Parses the shape that [`MemoryTraceState::take_unsaved`] wrote.
fn parse_cache_config(settings: &str) -> Option<CacheConfig> {
    let mut words = settings.splitn(5, ' ');
    let mut number = || words.next()?.parse().ok();
    let size = number()?;
    let ways = number()?;
    let line = number()?;
    let supplier = words.next()?;
    let protocol = words.next()?;
    let supplier = [Supplier::Cache, Supplier::Memory]
        .into_iter()
        .find(|s| s.name() == supplier)?;
    let protocol = CoherenceProtocol::ALL
        .into_iter()
        .find(|f| f.name() == protocol)?;
    Some(CacheConfig {
        size,
        ways,
        line,
        family: protocol,
        supplier,
    })
}

fn pattern_name(generator: &TraceGenerator) -> String {
    let name = lightcone_memory_trace::SharingPattern::ALL
        .iter()
        .find(|(p, ..)| *p == generator.pattern)
        .map_or("", |(_, n, _)| n);
    format!("Generated: {name}")
}
