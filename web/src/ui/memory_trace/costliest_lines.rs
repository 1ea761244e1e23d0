//! The costliest cache lines, and the processors that use each of their words.

use lightcone_memory_trace::{LineStats, MissCause, WordAccessCounts};
use lightcone_model::features::memory_trace::{MemoryTraceCommand, MemoryTraceState};
use std::collections::BTreeMap;
use yew::prelude::*;

/// Words listed per line.
const WORDS_MAX: usize = 64;

pub(super) fn render_costliest_lines(
    viewer: &MemoryTraceState,
    on_command: &Callback<MemoryTraceCommand>,
) -> Html {
    let lines = &viewer.overview.costliest_lines;
    html! {
        <section aria-label="Costly lines">
            <h2>{ "Costliest lines" }</h2>
            <p class="says">
                { "Lines with the most sharing misses come first. Open one to see which \
                 processor uses each word." }
            </p>
            <div class="scroll" tabindex="0" role="region" aria-label="Costliest lines">
                <table class="matrix costly">
                    <thead>
                        <tr>
                            <th scope="col">{ "Line" }</th>
                            for cause in MissCause::ALL {
                                <th scope="col" title={cause.description()}>{ cause.name() }</th>
                            }
                            <th
                                scope="col"
                                title="how often another cache's write invalidated this line"
                            >
                                { "Invalidated" }
                            </th>
                        </tr>
                    </thead>
                    <tbody>
                        { for lines.iter().map(|(base, counts)| {
                            render_line_row(viewer, *base, counts, on_command)
                        }) }
                    </tbody>
                </table>
            </div>
        </section>
    }
}

fn render_line_row(
    viewer: &MemoryTraceState,
    base: u64,
    counts: &LineStats,
    on_command: &Callback<MemoryTraceCommand>,
) -> Html {
    let open = viewer
        .selected_line
        .as_ref()
        .filter(|(line, _)| *line == base);
    let onclick = on_command.reform(move |_: MouseEvent| MemoryTraceCommand::ToggleLineUsage(base));
    html! {
        <>
            <tr>
                <th scope="row">
                    <button class="link" aria-expanded={open.is_some().to_string()} {onclick}>
                        { format!("{base:#x}") }
                    </button>
                </th>
                { for MissCause::ALL.map(|cause| {
                    let is_false_sharing = cause == MissCause::FalseSharing && counts.miss_count(cause) > 0;
                    html! { <td class={is_false_sharing.then_some("wrong")}>{ counts.miss_count(cause) }</td> }
                }) }
                <td>{ counts.invalidations }</td>
            </tr>
            if let Some((_, words)) = open {
                <tr class="words">
                    <td colspan="6">
                        { render_word_uses(words) }
                        <p>{ sharing_advice(words, counts, viewer.cache_config.line) }</p>
                    </td>
                </tr>
            }
        </>
    }
}

fn render_word_uses(words: &[WordAccessCounts]) -> Html {
    let mut by_word: BTreeMap<u64, Vec<String>> = BTreeMap::new();
    for WordAccessCounts {
        address,
        processor,
        reads,
        writes,
    } in words
    {
        by_word
            .entry(*address)
            .or_default()
            .push(format!("C{} {reads} r {writes} w", processor + 1));
    }
    let omitted = by_word.len().saturating_sub(WORDS_MAX);
    html! {
        <ul class="scroll" tabindex="0" aria-label="Words in the line">
            for (address, uses) in by_word.iter().take(WORDS_MAX) {
                <li>
                    <b>{ format!("{address:#x}") }</b>
                    { format!(": {}", uses.join(", ")) }
                </li>
            }
            if omitted > 0 {
                <li>{ format!("and {omitted} more") }</li>
            }
        </ul>
    }
}

/// Advice on reducing a line's misses.
fn sharing_advice(words: &[WordAccessCounts], counts: &LineStats, line_bytes: u64) -> String {
    let true_sharing = counts.miss_count(MissCause::TrueSharing);
    let false_sharing = counts.miss_count(MissCause::FalseSharing);
    let has_one_user = |address: u64| words.iter().filter(|w| w.address == address).count() == 1;
    let all_private = words.iter().all(|w| has_one_user(w.address));
    match (true_sharing, false_sharing) {
        (0, 0) => "This line had no coherence misses.".into(),
        (0, _) if all_private => format!(
            "False sharing: no word is used by two processors, yet the line bounces between \
             caches. Place the words {line_bytes} bytes apart to put them in different lines."
        ),
        (0, _) => "False sharing: the caches that lost the line did not need the words that were \
                   written."
            .into(),
        (_, 0) => "True sharing: the caches that lost the line needed the words that were \
                   written. Moving the data will not help, but writing less often will."
            .into(),
        _ => format!(
            "Misses: {false_sharing} from false sharing, {true_sharing} from true sharing. Some \
             words are shared; others just sit in the same line."
        ),
    }
}
