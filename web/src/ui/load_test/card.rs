//! The card with a load test's progress and results.

use crate::ui::controls::{ControlProps, definition, matrix_head, send};
use lightcone_core::base::format::{pluralize, with_thousands};
use lightcone_core::base::json::millis_text;
use lightcone_core::trace::frame::{Cell, Panel};
use lightcone_model::descriptions::listed_metrics;
use lightcone_model::load_test::{LoadTest, LoadTestCommand, LoadTestStatus};
use lightcone_model::screen::{ScreenCommand, Tool};
use lightcone_model::session::Session;
use yew::prelude::*;

#[component]
pub(crate) fn LoadTestCard(props: &ControlProps) -> Html {
    let s = props.model.get();
    let Some(load) = s.load_test().filter(|load| load.belongs_to_run(s.run())) else {
        return html! {};
    };
    let command = |command: LoadTestCommand| send(&props.on_command, command);
    let running = load.status == LoadTestStatus::Running;
    let (done, total) = (load.completed_requests(), load.total_requests());
    html! {
        <section
            class={classes!("card", "load-card", (!running).then_some("still"))}
            aria-label="Load test"
        >
            <h2>{ "Load test" }</h2>
            <button
                class="plain shut-card"
                aria-label="Close the load test"
                onclick={command(LoadTestCommand::Close)}
            >
                { "×" }
            </button>
            <div class="far">
                <progress max={total.to_string()} value={done.to_string()} aria-label="Load test" />
                if running {
                    <button onclick={command(LoadTestCommand::Stop)}>{ "Stop" }</button>
                } else if load.status == LoadTestStatus::Paused && load.remaining_requests() > 0 {
                    <button onclick={command(LoadTestCommand::Resume)}>{ "Continue" }</button>
                }
            </div>
            <p class="count">{ progress_text(load) }</p>
            <p role="status" class="ended">
                { if running { String::new() } else { stop_reason_text(load, &s) } }
            </p>
            if !running {
                { render_statistics(load, &s) }
                <button
                    class="link"
                    onclick={send(&props.on_command, ScreenCommand::OpenTool(Some(Tool::Metrics)))}
                >
                    { "Show charts" }
                </button>
            }
        </section>
    }
}

/// The progress as text.
fn progress_text(load: &LoadTest) -> String {
    let (c, total) = (&load.counts, with_thousands(load.total_requests()));
    if !load.has_replies() {
        return format!("{} of {total} sent", with_thousands(c.accepted));
    }
    let mut text = format!("{} of {total} answered", with_thousands(c.answered));
    for (n, label) in [(c.refused, "refused"), (c.lost, "lost in a crash")] {
        if n > 0 {
            text += &format!(", {} {label}", with_thousands(n));
        }
    }
    text
}

/// Explains why the load test has stopped.
fn stop_reason_text(load: &LoadTest, s: &Session) -> String {
    let unanswered = load.remaining_requests();
    match load.status {
        _ if unanswered > 0 && s.frame().position < s.run().trace().len() => {
            format!(
                "You are viewing an earlier time, with {} still unanswered.",
                pluralize(unanswered, "request", "requests")
            )
        }
        LoadTestStatus::Paused if unanswered > 0 => "Stopped. The results so far are kept.".into(),
        _ if unanswered == 0 && load.counts.refused + load.counts.lost == 0 => {
            "All requests were answered.".into()
        }
        _ if unanswered == 0 => "Finished. A crashed process refuses new requests and loses those \
                                 it had not yet answered."
            .into(),
        _ if !load.has_replies() => {
            "All requests were sent. This kind of request has no reply.".into()
        }
        _ => format!(
            "The load ended with {} still unanswered.",
            pluralize(unanswered, "request", "requests")
        ),
    }
}

/// A duration in milliseconds, or in seconds from 1 s on.
fn format_duration(us: u64) -> String {
    if us < 1_000_000 {
        format!("{} ms", millis_text(us))
    } else {
        format!("{} s", millis_text(us / 1_000))
    }
}

fn render_statistics(load: &LoadTest, s: &Session) -> Html {
    let row = |(name, value): (String, String)| definition(name, value);
    let duration_us = load.duration_us();
    let per_second = (load.counts.answered * 1_000_000).checked_div(duration_us);
    let mut summary_rows = vec![("simulated time".to_string(), format_duration(duration_us))];
    summary_rows.extend(per_second.map(|n| {
        (
            "replies per simulated second".to_string(),
            with_thousands(n),
        )
    }));
    if let Some((median, p95)) = load.latency_percentiles_us() {
        summary_rows.push(("median latency".into(), format_duration(median)));
        summary_rows.push(("95th percentile latency".into(), format_duration(p95)));
    }
    let metrics = listed_metrics(s.run());
    let loads = s.lab().spec().loads;
    let is_featured = |name: &str| loads.metrics.contains(&name);
    let text = |(name, value): &(&str, u64)| (name.replace('_', " "), with_thousands(*value));
    let featured = loads
        .metrics
        .iter()
        .filter_map(|name| metrics.iter().find(|(n, _)| n == name));
    let rest: Vec<_> = metrics
        .iter()
        .filter(|(name, _)| !is_featured(name))
        .collect();
    html! {
        <>
            <dl>{ for summary_rows.into_iter().map(row) }</dl>
            if !loads.metrics.is_empty() {
                <h3>{ "Whole run" }</h3>
                <dl>{ for featured.map(text).map(row) }</dl>
            }
            { render_counters(s) }
            if !rest.is_empty() {
                <details class="fold">
                    <summary>
                        { if loads.metrics.is_empty() {
                            "Metrics for the whole run"
                        } else {
                            "Other metrics"
                        } }
                    </summary>
                    <dl>{ for rest.into_iter().map(text).map(row) }</dl>
                </details>
            }
        </>
    }
}

/// The lab's counters, one row per process.
fn render_counters(s: &Session) -> Html {
    let panel_title = s.lab().spec().loads.panel;
    let found = s.panels().iter().find_map(|panel| match panel {
        Panel::Table {
            title,
            columns,
            rows,
            ..
        } if Some(title.as_str()) == panel_title => Some((title, columns, rows)),
        _ => None,
    });
    let Some((title, columns, rows)) = found else {
        return html! {};
    };
    let row = |(head, cells): &(String, Vec<Cell>)| {
        html! {
            <tr>
                <th scope="row">{ head }</th>
                { for cells.iter().map(|c| html! { <td>{ &c.text }</td> }) }
            </tr>
        }
    };
    html! {
        <div class="scroll" tabindex="0" role="region" aria-label={format!("Load test: {title}")}>
            <table class="matrix">
                { matrix_head(columns) }
                <tbody>{ for rows.iter().map(row) }</tbody>
            </table>
        </div>
    }
}
