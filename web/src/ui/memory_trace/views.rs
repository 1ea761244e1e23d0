//! What an access did, the caches at that moment, and the counters.

use super::overview::cause_class;
use crate::ui::controls::{FittedDrawing, segmented_buttons};
use lightcone_base::format::{capitalised, with_thousands};
use lightcone_coherence::{CachedLine, Counters, DineroEscape, LineState};
use lightcone_figures::draw_cache_cards;
use lightcone_memory_trace::{AccessDetails, TraceAnalysis};
use lightcone_model::features::memory_trace::{MemoryTraceCommand, MemoryTraceState};
use lightcone_trace::frame::{CachePanelData, CacheSet, CacheWay, state_tone};
use yew::prelude::*;

/// The current access and the affected set of each cache.
pub(super) fn render_current_access(viewer: &MemoryTraceState, analysis: &TraceAnalysis) -> Html {
    let caches = cache_pictures(analysis, viewer.current_access.as_ref());
    html! {
        <section aria-label="Current access">
            <h2>{ "Current access" }</h2>
            if let Some(access) = &viewer.current_access {
                { render_access(access, analysis.position()) }
            } else {
                <p class="says">{ "Before the first access: all caches are empty." }</p>
            }
            <FittedDrawing
                title="Caches"
                draw={Callback::from(move |(width, _)| draw_cache_cards(&caches, width))}
            />
        </section>
    }
}

fn processor_name(p: usize) -> String {
    format!("C{}", p + 1)
}

fn render_access(step: &AccessDetails, number: usize) -> Html {
    let access = step.access;
    let name = processor_name(access.processor);
    let has_line = access.escape != Some(DineroEscape::Flush);
    let cause = step.course.cause();
    html! {
        <div class="access" aria-live="polite">
            <p>
                <span class="ordinal">{ format!("{}.", with_thousands(number as u64)) }</span>
                <b>{ format!("{name} {}", access.action()) }</b>
                if has_line {
                    { format!(", line {:#x}, set {}", step.line, step.set) }
                }
            </p>
            <p>
                if let Some(cause) = cause {
                    <span class={classes!("outcome", cause_class(cause))}>
                        <i />
                        { format!("miss: {}", cause.name()) }
                    </span>
                } else if has_line {
                    <span class="outcome">{ "hit" }</span>
                }
                { describe_effects(step) }
            </p>
            if let Some(cause) = cause {
                <p class="says">{ cause.description() }</p>
            }
        </div>
    }
}

/// What an access did, such as "no bus transaction · C1 E → M".
fn describe_effects(step: &AccessDetails) -> String {
    let transactions: Vec<&str> = [step.asked, step.then]
        .into_iter()
        .flatten()
        .map(|t| t.name())
        .collect();
    let bus = if transactions.is_empty() {
        "no bus transaction".into()
    } else {
        transactions.join(", ")
    };
    let mut parts = vec![bus];

    for (processor, from, to) in &step.changes {
        let name = processor_name(*processor);
        parts.push(format!("{name} {} → {}", from.letter(), to.letter()));
    }
    if let Some(cache) = step.from {
        parts.push(format!("line supplied by {}", processor_name(cache)));
    }
    if let Some((line, state)) = step.evicted {
        let write_back = if state.is_dirty() {
            "written back"
        } else {
            "clean, so no write-back"
        };
        parts.push(format!(
            "{line:#x} evicted: {}, {write_back}",
            state.letter()
        ));
    }
    parts.join(" · ")
}

/// The affected set of each cache; set 0 before the first access.
fn cache_pictures(analysis: &TraceAnalysis, step: Option<&AccessDetails>) -> Vec<CachePanelData> {
    (0..analysis.counters().len())
        .map(|processor| cache_picture(analysis, processor, step))
        .collect()
}

fn cache_picture(
    analysis: &TraceAnalysis,
    processor: usize,
    step: Option<&AccessDetails>,
) -> CachePanelData {
    let set = step.map_or(0, |s| s.set);
    let places = analysis
        .set(processor, set)
        .into_iter()
        .map(|held| cache_way(held, step))
        .collect();
    CachePanelData {
        name: processor_name(processor),
        up: true,
        sets: vec![CacheSet {
            number: set as u32,
            places,
        }],
        sets_in_all: analysis.geometry().sets() as u32,
        ..CachePanelData::default()
    }
}

fn cache_way(held: Option<CachedLine>, step: Option<&AccessDetails>) -> CacheWay {
    let Some(held) = held else {
        return CacheWay {
            state: LineState::I.letter().into(),
            ..CacheWay::default()
        };
    };
    CacheWay {
        line: format!("{:#x}", held.line),
        state: held.state.letter().into(),
        tone: state_tone(held.state),
        dirty: held.state.is_dirty(),
        chosen: step.is_some_and(|step| step.line == held.line),
        rank: held.rank as u16,
        ..CacheWay::default()
    }
}

/// The counters' labels.
const COUNTER_LABELS: [&str; 13] = [
    "reads",
    "read misses",
    "writes",
    "write misses",
    "write-backs",
    "cache-to-cache transfers",
    "memory transactions",
    "interventions",
    "invalidations",
    "flushes",
    "BusRdX requests",
    "BusUpgr requests",
    "words written through",
];

/// The counters of each cache, and their sums.
pub(super) fn render_counters(
    viewer: &MemoryTraceState,
    analysis: &TraceAnalysis,
    on_command: &Callback<MemoryTraceCommand>,
) -> Html {
    let all = if viewer.counts_whole_trace {
        analysis.counters()
    } else {
        analysis.counters_at_cursor()
    };
    let mut sum = Counters::default();
    for counters in all.iter() {
        sum.add(counters);
    }

    let protocol = viewer.cache_config.family;
    let named = sum.named_values_for(protocol);
    let row = |(i, label): (usize, &&str)| {
        let value = |c: &Counters| with_thousands(c.named_values_for(protocol)[i].1);
        html! {
            <tr>
                <th scope="row" title={named[i].0}>{ capitalised(label) }</th>
                { for all.iter().map(|c| html! { <td>{ value(c) }</td> }) }
                <td class="sum">{ value(&sum) }</td>
            </tr>
        }
    };
    let range_buttons = segmented_buttons(
        "Range",
        &[(false, "So far"), (true, "Whole trace")],
        viewer.counts_whole_trace,
        on_command.reform(|enabled| MemoryTraceCommand::CountWholeTrace { enabled }),
    );
    html! {
        <section aria-label="Counters">
            <div class="head">
                <h2>{ "Counters" }</h2>
                { range_buttons }
            </div>
            <div class="scroll" tabindex="0" role="region" aria-label="Counters per cache">
                <table class="matrix counted">
                    <thead>
                        <tr>
                            <td />
                            { for (0..all.len())
                            .map(|p| html! { <th scope="col">{ processor_name(p) }</th> }) }
                            <th scope="col">{ "Total" }</th>
                        </tr>
                    </thead>
                    <tbody>
                        <tr>
                            <th scope="row">{ "Hits" }</th>
                            { for all.iter()
                                .chain([&sum])
                                .map(|c| html! { <td>{ format_hit_rate(c) }</td> }) }
                        </tr>
                        { for COUNTER_LABELS.iter().take(named.len()).enumerate().map(row) }
                    </tbody>
                </table>
            </div>
        </section>
    }
}

/// The hit rate, with one decimal.
fn format_hit_rate(c: &Counters) -> String {
    let all = c.reads + c.writes;
    let Some(per_mille) = (1_000 * (all - c.read_misses - c.write_misses)).checked_div(all) else {
        return "–".into();
    };
    format!("{}.{} %", per_mille / 10, per_mille % 10)
}
