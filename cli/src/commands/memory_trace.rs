//! `lightcone memory-trace`: a trace of memory accesses through coherent caches.

use crate::input::{self, CHUNK_BYTES, warn_about};
use crate::option_parsers::{count, one_of};
use crate::output::{Sink, check_outputs};
use crate::terminal::{Context, Failure, bail, input_error};
use lightcone_base::decode::Decoder;
use lightcone_base::json::list;
use lightcone_base::table::csv_line;
use lightcone_coherence::{
    Access, AccessRow, CacheGeometry, PROTOCOLS, SUPPLIERS, SnoopingBus, WRITE_POLICIES,
    access_table, config_from_names,
};
use lightcone_file_kind::FileKind;
use lightcone_memory_trace::{TraceError, TraceFile, TraceReader};
use std::collections::VecDeque;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

const CPUS_MAX: u64 = 64;

/// The values of `--protocol`.
fn protocol_names() -> [&'static str; PROTOCOLS.len()] {
    static NAMES: LazyLock<[String; PROTOCOLS.len()]> =
        LazyLock::new(|| PROTOCOLS.map(|protocol| protocol.name().to_lowercase()));
    NAMES.each_ref().map(String::as_str)
}

#[derive(clap::Args)]
#[command(after_help = "\
Each line has the form `cpu r|w hexaddress`. Dinero files, Valgrind's lackey output, CSV, gzip and a list of decimal addresses such as `3, 18, 34` are also read. # starts a comment.

The counters of each cache are reads, writes, rm and wm (misses), wb (write-backs), c2c (cache-to-cache transfers), mem (memory transactions), interv (interventions), inv (invalidations), flush, rdx (BusRdX) and upgr (BusUpgr). Write-through and Firefly add wt (words written through).

Example:
  lightcone memory-trace trace.txt --cpus 4 --size 8192 --ways 8 --line 64")]
pub(crate) struct Options {
    /// One trace (- for standard input), or one per processor without the cpu column; the
    /// processors then take turns
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
    /// Number of processors, each with its own cache
    #[arg(long, value_name = "N", value_parser = count(CPUS_MAX))]
    cpus: u64,
    /// Size of each cache
    #[arg(long = "size", value_name = "BYTES", value_parser = count(u64::MAX))]
    cache_bytes: u64,
    /// Associativity
    #[arg(long, value_name = "N", value_parser = count(u64::MAX))]
    ways: u64,
    /// Size of a cache line
    #[arg(long = "line", value_name = "BYTES", value_parser = count(u64::MAX))]
    line_bytes: u64,
    /// Coherence protocol
    #[arg(long, default_value = protocol_names()[0], value_parser = one_of(protocol_names(), protocol_names()))]
    protocol: &'static str,
    /// Short for --protocol msi
    #[arg(long, overrides_with = "protocol")]
    msi: bool,
    /// Write policy
    #[arg(long, value_name = "POLICY", default_value = WRITE_POLICIES[0], value_parser = one_of(WRITE_POLICIES, WRITE_POLICIES))]
    write: &'static str,
    /// Where a clean line comes from if another cache holds it; auto is memory in MSI and
    /// write-through, and otherwise cache
    #[arg(long, default_value = SUPPLIERS[0], value_parser = one_of(SUPPLIERS, SUPPLIERS))]
    supplier: &'static str,
    /// Read addresses as decimal numbers
    #[arg(long)]
    decimal: bool,
    /// Write one CSV row per access (- for standard output)
    #[arg(long, value_name = "FILE")]
    table: Option<PathBuf>,
}

pub(crate) fn command(options: &Options) -> Result<(), Failure> {
    let files = &options.files;
    let cpus = options.cpus as usize;
    let geometry = CacheGeometry::new(options.cache_bytes, options.ways, options.line_bytes)
        .context("--size, --ways, --line")?;
    let config = config_from_names(
        if options.msi { "msi" } else { options.protocol },
        options.write,
        options.supplier,
    )
    .map_err(|(option_index, problem)| {
        input_error(format!(
            "{}: {problem}",
            ["--protocol", "--write", "--supplier"][option_index]
        ))
    })?;
    if files.len() > cpus {
        let message = format!(
            "{} files were given, one per processor, but --cpus is {cpus}",
            files.len()
        );
        return Err(input_error(message));
    }
    if files.iter().filter(|file| file.as_os_str() == "-").count() > 1 {
        bail!("only one file can be - (standard input)");
    }
    let stream = check_outputs(files, &[options.table.as_ref()])?;
    let mut caches = CacheSimulation {
        system: SnoopingBus::new(cpus, geometry, config),
        table: None,
        access_count: 0,
    };
    if let Some(path) = &options.table {
        caches.open_table(path)?;
    }
    let reader = TraceReader::new(cpus).decimal(options.decimal);
    match &files[..] {
        [file] => {
            let mut source = TraceSource::open(file, reader)?;
            while source.read_next_chunk(|access| caches.serve(access))? {}
            if cpus > 1 && source.trace.is_single_processor() {
                warn_about(
                    &source.name,
                    ["the trace has no cpu column, so all accesses belong to processor 0"],
                );
            }
        }
        files => interleave_traces(files, reader, &mut caches)?,
    }
    if caches.access_count == 0 {
        let problem = "this trace is empty: it has no accesses";
        // Empty input is normal in a pipeline with a filter.
        if files[0].as_os_str() != "-" {
            bail!("{}: {problem}", files[0].display());
        }
        warn_about("standard input", [problem]);
    }
    if let Some(table) = caches.table {
        table.write_result?;
        table.sink.finish()?;
    }
    stream.print(&format!(
        "{}\n",
        list(
            caches
                .system
                .counters()
                .iter()
                .map(|c| c.json(config.family))
        )
    ))
}

/// The caches, and the file that gets a row for each access.
struct CacheSimulation {
    system: SnoopingBus,
    table: Option<TableWriter>,
    access_count: u64,
}

struct TableWriter {
    sink: Sink,
    /// The first write error, kept because the trace reader's callback cannot return it.
    write_result: Result<(), Failure>,
}

impl CacheSimulation {
    fn open_table(&mut self, path: &Path) -> Result<(), Failure> {
        let names: Vec<String> = (0..self.system.processors())
            .map(|p| format!("P{p}"))
            .collect();
        let mut table = TableWriter {
            sink: Sink::create(path)?,
            write_result: Ok(()),
        };
        table.write_row(&access_table("access number", &names, false, &[]).columns);
        self.table = Some(table);
        Ok(())
    }

    fn serve(&mut self, access: Access) {
        let outcome = self.system.serve(access);
        self.access_count += 1;
        if let Some(table) = &mut self.table {
            table.write_row(
                &AccessRow::from_access(&self.system, self.access_count, access, outcome).cells(),
            );
        }
    }
}

impl TableWriter {
    fn write_row(&mut self, cells: &[String]) {
        if self.write_result.is_ok() {
            self.write_result = self.sink.write(csv_line(cells).as_bytes());
        }
    }
}

/// A trace that is read piece by piece: memory does not grow with its length.
struct TraceSource {
    name: String,
    file: Box<dyn Read>,
    trace: TraceFile,
    started: bool,
    ended: bool,
}

impl TraceSource {
    fn open(file: &Path, reader: TraceReader) -> Result<TraceSource, Failure> {
        let (name, file) = input::open(file)?;
        Ok(TraceSource {
            name,
            file,
            trace: TraceFile::new(reader),
            started: false,
            ended: false,
        })
    }

    /// Calls `on_access` for every access in the next piece. Returns false at the end.
    fn read_next_chunk(&mut self, on_access: impl FnMut(Access)) -> Result<bool, Failure> {
        let TraceSource {
            name,
            file,
            trace,
            started,
            ended,
        } = self;
        if *ended {
            return Ok(false);
        }
        let chunk = input::read_chunk(file).context(&name)?;
        *ended = chunk.len() < CHUNK_BYTES;
        trace.push(&chunk, *ended, on_access).map_err(|e| match e {
            TraceError::File(message) => input_error(format!("{name}: {message}")),
            TraceError::Line(error) => {
                // Only the first piece of a file shows its kind.
                let mut head = String::new();
                let is_head =
                    !*started && Decoder::default().push(&chunk, *ended, &mut head).is_ok();
                let message = format!("line {}: {}", error.number, error.what);
                input::parse_failure(
                    name,
                    if is_head { &head } else { "" },
                    FileKind::MemoryTrace,
                    message,
                )
            }
        })?;
        *started = true;
        if *ended {
            warn_about(name, trace.notes());
        }
        Ok(!*ended)
    }
}

/// Interleaves one file per processor round-robin, skipping those that have ended.
fn interleave_traces(
    files: &[PathBuf],
    reader: TraceReader,
    caches: &mut CacheSimulation,
) -> Result<(), Failure> {
    let mut sources = Vec::new();
    for (processor, file) in files.iter().enumerate() {
        let source = TraceSource::open(file, reader.clone().for_processor(processor))?;
        sources.push((source, VecDeque::new()));
    }
    while !sources.is_empty() {
        let mut remaining = Vec::new();
        for (mut source, mut waiting) in sources {
            while waiting.is_empty()
                && source.read_next_chunk(|access| waiting.push_back(access))?
            {}
            if let Some(access) = waiting.pop_front() {
                caches.serve(access);
                remaining.push((source, waiting));
            }
        }
        sources = remaining;
    }
    Ok(())
}
