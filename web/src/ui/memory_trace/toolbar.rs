//! Controls for a memory trace's source, cache shape and exports.

use crate::ui::controls::{
    Dropdown, FieldEdit, TextField, close_dropdown, event_value, is_checked, picked_files,
    select_option,
};
use lightcone_base::format::{pluralize, with_thousands};
use lightcone_coherence::{
    ACCESSES_MAX, CacheConfig, CoherenceProtocol, LINES_MAX, SIZE_BYTES_MAX, Supplier,
};
use lightcone_memory_trace::{SharingPattern, TraceGenerator};
use lightcone_model::features::memory_trace::{MemoryTraceCommand, MemoryTraceModel};
use std::ops::RangeInclusive;
use yew::prelude::*;

/// A generated trace has at most as many processors as the simulated bus has caches.
const PROCESSORS_MAX: usize = 8;
/// Maximum words of shared data.
const WORDS_MAX: u64 = 1_000_000;
/// The generator's defaults.
pub(super) const DEFAULT_GENERATOR: TraceGenerator = TraceGenerator {
    pattern: SharingPattern::Counters,
    count: 10_000,
    processors: 4,
    write_percent: 30,
    shared_percent: 20,
    words: 512,
    seed: 1,
};

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub viewer: MemoryTraceModel,
    pub on_command: Callback<MemoryTraceCommand>,
}

#[component]
pub(super) fn MemoryTraceToolbar(props: &Props) -> Html {
    let viewer = props.viewer.get();
    let on_command = &props.on_command;
    let is_empty = viewer.accesses.is_empty();
    let on_file = Callback::from({
        let on_command = on_command.clone();
        move |e: Event| {
            let files = picked_files(&e);
            if !files.is_empty() {
                on_command.emit(MemoryTraceCommand::Open(files));
            }
        }
    });

    html! {
        <div class="head">
            <div class="sources">
                <label class="button primary">
                    { "Open a trace…" }
                    <input type="file" class="sr" multiple=true onchange={on_file} />
                </label>
                <label
                    class="switch"
                    title="Read addresses without 0x as decimal in the next file you open"
                >
                    <input
                        type="checkbox"
                        checked={viewer.decimal}
                        onchange={on_command.reform(|e: Event| MemoryTraceCommand::Decimal {
                            enabled: is_checked(&e),
                        })}
                    />
                    { "Decimal addresses" }
                </label>
                <TraceGeneratorForm on_command={on_command.clone()} />
                if !is_empty {
                    <p class="what">
                        <b>{ &viewer.name }</b>
                        { format!(
                            ": {}, {}",
                            pluralize(viewer.accesses.len() as u64, "access", "accesses"),
                            format_processor_count(viewer.accesses.processors())
                        ) }
                    </p>
                }
            </div>
            if is_empty && !viewer.is_busy() {
                { format_help() }
            }
            <div
                class="shape"
            >
                { render_cache_config(viewer.cache_config, on_command) }
            </div>
            if !is_empty && !viewer.is_busy() {
                { trace_buttons(on_command) }
            }
        </div>
    }
}

fn format_help() -> Html {
    html! {
        <p class="says">
            { "A trace has one line per access: the processor, r or w, and a hexadecimal \
             address, such as " }
            <code>{ "0 w 7fff3a40" }</code>
            { " or " }
            <code>{ "P0 r 0x7fff3a40 # a comment" }</code>
            { ". Dinero's labels 0, 1 and 2 work too. You can also open one file per \
             processor, without the processor column; their accesses are interleaved." }
            { format!(
                " The limit is {} accesses, and nothing is uploaded. Or start with a \
                 pattern:",
                with_thousands(ACCESSES_MAX as u64)
            ) }
        </p>
    }
}

/// What can be done with a trace that is open.
fn trace_buttons(on_command: &Callback<MemoryTraceCommand>) -> Html {
    let command =
        |command: MemoryTraceCommand| on_command.reform(move |_: MouseEvent| command.clone());
    html! {
        <div class="out">
            <button
                onclick={command(MemoryTraceCommand::Simulate)}
                title="Open the first accesses as a scenario, with bus messages and a diagram"
            >
                { "Simulate the start of the trace" }
            </button>
            <button
                onclick={command(MemoryTraceCommand::CopyCounters)}
                title="Copy as JSON, in the command line's format"
            >
                { "Copy counters" }
            </button>
            <button
                onclick={command(MemoryTraceCommand::Save)}
                title="Save with one line per access: cpu r|w address"
            >
                { "Save trace" }
            </button>
            <button
                onclick={command(MemoryTraceCommand::SaveTable)}
                title="Save each access as CSV, with its bus transaction, resulting states and supplier"
            >
                { "Save table" }
            </button>
        </div>
    }
}

fn format_processor_count(n: usize) -> String {
    pluralize(n as u64, "processor", "processors")
}

fn number_field(
    name: &'static str,
    value: u64,
    range: RangeInclusive<u64>,
    unit: &'static str,
    set: Callback<u64>,
) -> Html {
    let (min, max) = range.into_inner();
    let on_edit = Callback::from(move |edit: FieldEdit| {
        // Each value simulates the trace anew, so one that is out of range waits for its last digit.
        if let Ok(number) = edit.text.trim().parse::<u64>()
            && (min..=max).contains(&number) == edit.stage.is_unfinished()
        {
            set.emit(number.clamp(min, max));
        }
    });
    html! {
        <label class={classes!("row", (!unit.is_empty()).then_some("with-unit"))}>
            <span>{ name }</span>
            <TextField
                {name}
                input_type="number"
                value={value.to_string()}
                min={min.to_string()}
                max={max.to_string()}
                is_transient=true
                {on_edit}
            />
            if !unit.is_empty() {
                <span>{ unit }</span>
            }
        </label>
    }
}

fn render_cache_config(config: CacheConfig, on_command: &Callback<MemoryTraceCommand>) -> Html {
    let number = |set: fn(&mut CacheConfig, u64)| {
        on_command.reform(move |value| {
            let mut next = config;
            set(&mut next, value);
            MemoryTraceCommand::SetCacheConfig(next)
        })
    };
    let on_protocol = on_command.reform(move |e: Event| {
        let protocol_name = event_value(&e);
        let protocol = CoherenceProtocol::ALL
            .into_iter()
            .find(|protocol| protocol.name() == protocol_name)
            .unwrap_or_default();
        MemoryTraceCommand::SetCacheConfig(CacheConfig {
            family: protocol,
            supplier: protocol.usual_supplier(),
            ..config
        })
    });
    let on_supplier = on_command.reform(move |e: Event| {
        let supplier = if event_value(&e) == Supplier::Memory.name() {
            Supplier::Memory
        } else {
            Supplier::Cache
        };
        MemoryTraceCommand::SetCacheConfig(CacheConfig { supplier, ..config })
    });
    html! {
        <>
            { number_field(
                "Cache",
                config.size,
                1..=SIZE_BYTES_MAX,
                "bytes",
                number(|config, value| config.size = value),
            ) }
            { number_field("Ways", config.ways, 1..=LINES_MAX, "", number(|config, value| config.ways = value)) }
            { number_field(
                "Line",
                config.line,
                1..=SIZE_BYTES_MAX,
                "bytes",
                number(|config, value| config.line = value),
            ) }
            <label class="row">
                <span>{ "Protocol" }</span>
                <select aria-label="Protocol" onchange={on_protocol}>
                    { for CoherenceProtocol::ALL.map(|protocol| {
                        select_option(
                            protocol.name(),
                            protocol == config.family,
                            protocol.name(),
                        )
                    }) }
                </select>
            </label>
            <label class="row">
                <span>{ "Clean lines from" }</span>
                <select
                    aria-label="Clean lines from"
                    onchange={on_supplier}
                    disabled={config.family == CoherenceProtocol::Mesif}
                >
                    { for [Supplier::Cache, Supplier::Memory].map(|supplier| {
                        select_option(
                            supplier.name(),
                            supplier == config.supplier,
                            supplier.name(),
                        )
                    }) }
                </select>
            </label>
        </>
    }
}

#[derive(Properties, PartialEq)]
struct TraceGeneratorFormProps {
    on_command: Callback<MemoryTraceCommand>,
}

/// The form that generates a trace.
#[component]
fn TraceGeneratorForm(props: &TraceGeneratorFormProps) -> Html {
    let generator = use_state(|| DEFAULT_GENERATOR);

    let change = |set: fn(&mut TraceGenerator, u64)| {
        let generator = generator.clone();
        Callback::from(move |value| {
            let mut next = *generator;
            set(&mut next, value);
            generator.set(next);
        })
    };
    let on_pattern = {
        let generator = generator.clone();
        Callback::from(move |e: Event| {
            let found = SharingPattern::ALL
                .iter()
                .find(|(_, name, _)| *name == event_value(&e));
            generator.set(TraceGenerator {
                pattern: found.map_or(generator.pattern, |(pattern, ..)| *pattern),
                ..*generator
            });
        })
    };
    let generate = {
        let generator = *generator;
        props.on_command.reform(move |e: MouseEvent| {
            close_dropdown(&e);
            MemoryTraceCommand::Generate(generator)
        })
    };

    let description = SharingPattern::ALL
        .iter()
        .find(|(p, ..)| *p == generator.pattern)
        .map_or("", |(.., description)| description);

    html! {
        <Dropdown text="Generate a trace">
            <label class="row">
                <span>{ "Pattern" }</span>
                <select aria-label="Pattern" onchange={on_pattern}>
                    { for SharingPattern::ALL.map(|(pattern, name, _)| {
                        select_option(name, pattern == generator.pattern, name)
                    }) }
                </select>
            </label>
            <p class="says">{ description }</p>
            { number_field(
                "Accesses",
                generator.count as u64,
                1..=ACCESSES_MAX as u64,
                "",
                change(|next, value| next.count = value as usize),
            ) }
            { number_field(
                "Processors",
                generator.processors as u64,
                1..=PROCESSORS_MAX as u64,
                "",
                change(|next, value| next.processors = value as usize),
            ) }
            if generator.pattern == SharingPattern::Mixed {
                { number_field(
                    "Writes",
                    generator.write_percent,
                    0..=100,
                    "%",
                    change(|next, value| next.write_percent = value),
                ) }
                { number_field(
                    "Shared",
                    generator.shared_percent,
                    0..=100,
                    "%",
                    change(|next, value| next.shared_percent = value),
                ) }
                { number_field(
                    "Words",
                    generator.words,
                    1..=WORDS_MAX,
                    "",
                    change(|next, value| next.words = value),
                ) }
                { number_field("Seed", generator.seed, 0..=1 << 53, "", change(|next, value| next.seed = value)) }
            }
            <button
                class="make"
                onclick={generate}
            >
                { "Generate" }
            </button>
        </Dropdown>
    }
}
