//! Reads, simulates and exports memory traces.

use super::{
    CHUNK_BYTES, FileChunk, FileId, MemoryTraceCommand, MemoryTraceModel, MemoryTraceState,
    MemoryTraceStore, NextRead,
};
use crate::features::imported;
use crate::page::command::Command;
use crate::page::platform::Guard;
use crate::page::screen::Tool;
use crate::page::{Message, Page};
use lightcone_protocol::Lab;
use lightcone_split::split_point;

pub(crate) const MEMORY_TRACE_STORAGE_KEY: &str = "lightcone.trace";

/// Working time between renders.
const SLICE_MS: f64 = 8.0;

/// The open memory trace.
#[derive(Default)]
pub struct MemoryTraceViewer {
    state: MemoryTraceStore,
    slice_timer: Option<Guard>,
}

impl MemoryTraceViewer {
    pub fn model(&self) -> MemoryTraceModel {
        self.state.model()
    }
}

#[split_point("tools")]
pub(crate) fn handle(page: &mut Page, command: MemoryTraceCommand) {
    match command {
        MemoryTraceCommand::Open(files) => {
            let Some(&first) = files.first() else { return };
            let read_id = open_files(page, first, files);
            read_chunk(page, first, read_id, 0.0);
        }
        MemoryTraceCommand::Chunk(chunk) => on_chunk(page, chunk),
        // This command only continues the analysis, below.
        MemoryTraceCommand::RunSlice => {}
        MemoryTraceCommand::Simulate => return open_as_scenario(page),
        MemoryTraceCommand::CopyCounters => {
            return page.copy_text("counters", &page.memory_trace.state.read().counters_json());
        }
        MemoryTraceCommand::Save => {
            let text = page.memory_trace.state.read().accesses.text();
            return page
                .platform
                .download_text(&text, "memory-trace.txt", "text/plain");
        }
        MemoryTraceCommand::SaveTable => {
            let text = page.memory_trace.state.read().table_csv();
            return page
                .platform
                .download_text(&text, "memory-trace.csv", "text/csv");
        }
        other => change(page, |viewer| viewer.handle(&other)),
    }
    continue_analysis(page);
}

/// Shows the viewer for one trace, or for one file per processor. Returns the id of the new read.
fn open_files(page: &mut Page, first: FileId, files: Vec<FileId>) -> u32 {
    show_panel(page);
    let read_id = if files.len() == 1 {
        let (name, size) = page.platform.file_name_and_size(first);
        change(page, |viewer| viewer.open(name, size))
    } else {
        let describe = |file: FileId| {
            let (name, size) = page.platform.file_name_and_size(file);
            (file, name, size)
        };
        let files = files.into_iter().map(describe).collect();
        change(page, |viewer| viewer.open_per_processor(files))
    };
    page.save_opened_file(MEMORY_TRACE_STORAGE_KEY, None);
    read_id
}

/// Passes a chunk to the viewer, and requests the next one, from the same file or the next.
fn on_chunk(page: &mut Page, chunk: FileChunk) {
    let FileChunk {
        file,
        read_id,
        offset,
        bytes,
    } = chunk;
    let next_read = change(page, |viewer| {
        viewer.consume_chunk(read_id, bytes.as_deref())
    });
    if next_read == NextRead::SameFile {
        let bytes_read = bytes.map_or(0, |bytes| bytes.len());
        return read_chunk(page, file, read_id, offset + bytes_read as f64);
    }

    page.platform.release_file(file);
    if let NextRead::NextFile(next) = next_read {
        read_chunk(page, next, read_id, 0.0);
    }
}

/// Reopens the trace that was stored before a reload.
#[split_point("tools")]
pub(crate) fn restore(page: &mut Page, saved: Option<String>) {
    if let Some(file) = page.parse_saved_file(saved) {
        change(page, |viewer| {
            viewer.restore(file.name, &file.settings, &file.text)
        });
        continue_analysis(page);
    }
}

/// Stores the trace for a reload, works for one slice and schedules the next.
fn continue_analysis(page: &mut Page) {
    let saved = page.memory_trace.state.read().take_unsaved();
    if saved.is_some() {
        page.save_opened_file(MEMORY_TRACE_STORAGE_KEY, saved);
    }
    let deadline_ms = page.platform.now_ms() + SLICE_MS;
    if change(page, |viewer| {
        viewer.simulate_slice(|| page.platform.now_ms() >= deadline_ms)
    }) {
        let next_slice = Command::MemoryTrace(MemoryTraceCommand::RunSlice);
        page.memory_trace.slice_timer =
            Some(page.platform.set_timeout(0, Message::Command(next_slice)));
    }
}

/// Opens the beginning of the trace as a scenario.
fn open_as_scenario(page: &mut Page) {
    let Some(to_scenario) = page.store.read().lab().capabilities().memory_trace else {
        return;
    };
    let scenario = {
        let viewer = page.memory_trace.state.read();
        to_scenario(&viewer.accesses, viewer.cache_config)
    };
    match scenario {
        Ok(text) => {
            page.open_scenario_json(&text);
            page.open_tool(None);
        }
        Err(error) => page
            .notices
            .error(format!("This trace cannot be simulated: {error}.")),
    }
}

/// Shows the panel, switching to a lab that has it if necessary.
fn show_panel(page: &mut Page) {
    imported::close(page);
    let supports_traces = |lab: &&'static dyn Lab| lab.capabilities().memory_trace.is_some();
    if !supports_traces(&page.store.read().lab())
        && let Some(lab) = page.labs().native.iter().copied().find(supports_traces)
    {
        let spec = lab.spec();
        page.open_builtin(spec, spec.scenarios[0].id);
    }
    page.open_tool(Some(Tool::MemoryTrace));
}

/// Reads the next chunk of a file.
fn read_chunk(page: &Page, file: FileId, read_id: u32, offset: f64) {
    let on_done = page.callback(move |bytes| {
        let chunk = FileChunk {
            file,
            read_id,
            offset,
            bytes,
        };
        Message::Command(Command::MemoryTrace(MemoryTraceCommand::Chunk(chunk)))
    });
    page.platform
        .read_chunk(file, offset, offset + CHUNK_BYTES, on_done);
}

fn change<T>(page: &Page, change: impl FnOnce(&mut MemoryTraceState) -> T) -> T {
    page.memory_trace.state.change(change)
}
