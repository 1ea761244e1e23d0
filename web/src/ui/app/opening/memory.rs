//! Reads, simulates and exports memory traces.

use super::kept::TRACE;
use crate::model::command::{Command, Tab};
use crate::model::memory::FileId;
use crate::model::memory::{MemoryCommand, PIECE_BYTES, Piece, ViewerModel, Wants};
use crate::platform;
use crate::ui::app::{App, Msg};
use gloo_timers::callback::Timeout;
use lightcone_core::labs::LABS;
use lightcone_core::protocol::Lab;
use yew::prelude::*;

/// Working time between renders.
const SLICE_MS: f64 = 8.0;

impl App {
    pub(in crate::ui::app) fn memory_trace(&self) -> ViewerModel {
        self.memory_trace.model()
    }

    pub(in crate::ui::app) fn memory(&mut self, ctx: &Context<Self>, command: MemoryCommand) {
        match command {
            MemoryCommand::Open(files) => {
                let Some(&first) = files.first() else { return };
                self.show_memory(ctx);
                let ticket = if files.len() == 1 {
                    let (name, size) = platform::name_and_size(first);
                    self.memory_trace.change(|d| d.open(name, size))
                } else {
                    let told = |file: FileId| {
                        let (name, size) = platform::name_and_size(file);
                        (file, name, size)
                    };
                    let files = files.into_iter().map(told).collect();
                    self.memory_trace.change(|d| d.open_all(files))
                };
                self.keep_opened(TRACE, None);
                fetch(ctx, first, ticket, 0.0);
            }
            MemoryCommand::Piece(Piece { file, ticket, from, bytes }) => {
                let wants = self.memory_trace.change(|d| d.take(ticket, bytes.as_deref()));
                if wants == Wants::More {
                    let read = bytes.map_or(0, |bytes| bytes.len());
                    fetch(ctx, file, ticket, from + read as f64);
                } else {
                    platform::release(file);
                }
                if let Wants::Next(next) = wants {
                    fetch(ctx, next, ticket, 0.0);
                }
            }
            MemoryCommand::Work => {}
            MemoryCommand::Simulate => return self.simulate(),
            MemoryCommand::CopyCounters => return self.copy_counters(ctx),
            MemoryCommand::Save => {
                return platform::save_text(
                    &self.memory_trace.read().accesses.text(),
                    "memory-trace.txt",
                    "text/plain",
                );
            }
            MemoryCommand::SaveTable => {
                return platform::save_text(&self.memory_trace.read().table_csv(), "memory-trace.csv", "text/csv");
            }
            other => self.memory_trace.change(|d| d.carry_out(&other)),
        }
        self.work_on_memory(ctx);
    }

    /// Stores the trace for a reload, works for one slice and schedules the next.
    pub(in crate::ui::app) fn work_on_memory(&self, ctx: &Context<Self>) {
        let kept = self.memory_trace.read().to_keep();
        if kept.is_some() {
            self.keep_opened(TRACE, kept);
        }
        let until = platform::now_ms() + SLICE_MS;
        if self.memory_trace.change(|d| d.work(|| platform::now_ms() >= until)) {
            let link = ctx.link().clone();
            Timeout::new(0, move || link.send_message(Msg::Do(Command::Memory(MemoryCommand::Work)))).forget();
        }
    }

    /// Shows the panel, switching to a lab that has it if necessary.
    fn show_memory(&mut self, ctx: &Context<Self>) {
        self.close_log();
        let takes = |lab: &&'static dyn Lab| lab.capabilities().memory_trace.is_some();
        if !takes(&self.store.read().lab())
            && let Some(lab) = LABS.iter().copied().find(takes)
        {
            let spec = lab.spec();
            self.carry_out_opening(ctx, Command::Builtin(spec, spec.scenarios[0].id));
        }
        self.carry_out_opening(ctx, Command::Tab(Tab::Memory));
    }

    /// Opens the beginning of the trace as a scenario.
    fn simulate(&mut self) {
        let Some(make) = self.store.read().lab().capabilities().memory_trace else { return };
        let scenario = {
            let viewer = self.memory_trace.read();
            make(&viewer.accesses, viewer.shape)
        };
        match scenario {
            Ok(text) => {
                self.open_text(&text);
                self.show_tab(Tab::Lab);
            }
            Err(what) => self.notices.error(format!("This trace cannot be simulated: {what}.")),
        }
    }

    fn copy_counters(&self, ctx: &Context<Self>) {
        let link = ctx.link().clone();
        platform::copy(&self.memory_trace.read().counters_json(), move |worked| {
            let text = if worked {
                "Copied the counters to the clipboard."
            } else {
                "The browser blocked access to the clipboard."
            };
            link.send_message(Msg::Notice { text: text.into(), is_error: !worked });
        });
    }
}

/// Reads the next chunk of a file.
fn fetch(ctx: &Context<App>, file: FileId, ticket: u32, from: f64) {
    let link = ctx.link().clone();
    platform::read_piece(file, from, from + PIECE_BYTES, move |bytes| {
        let piece = Piece { file, ticket, from, bytes };
        link.send_message(Msg::Do(Command::Memory(MemoryCommand::Piece(piece))));
    });
}
