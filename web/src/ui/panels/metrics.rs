//! Renders core's time series and the lab's metrics.

use crate::ui::controls::ControlProps;
use lightcone_core::base::format::with_thousands;
use lightcone_core::base::json::millis_text;
use lightcone_core::diagram::time_series::{BUCKETS, Chart, ChartLine, charts};
use lightcone_model::command::Command;
use lightcone_model::descriptions::listed_metrics;
use lightcone_model::export::QuickExport;
use yew::prelude::*;

/// In SVG units.
const HEIGHT: u64 = 100;
/// Dash patterns distinguish the lines without relying on colour.
const DASHES: [&str; 4] = ["none", "6 4", "2 3", "10 3 2 3"];
/// Colours that stay distinct where lines overlap.
const TONES: [&str; 4] = ["tone0", "tone1", "tone2", "tone3"];

/// Labels for charts, lines and metrics whose names cannot be reworded, because they are CSV headers or JSON keys.
const LABELS: &[(&str, &str)] = &[
    ("From sending to delivery", "Time from send to delivery"),
    ("Held back", "Time held back"),
    ("Waiting at one process", "Hold-back queue length"),
    ("Without a leader until elected", "Time without a leader"),
    ("From append to commit", "Time from append to commit"),
    ("From asking for a lock to the grant", "Time to acquire a lock"),
    ("Requests of the leader for each command so far", "Leader requests per command so far"),
    ("Followed by a majority", "Time with a majority following the leader"),
    ("Waiting for a lock", "Lock wait time"),
    ("Holding a lock", "Lock hold time"),
    ("From making way to the next grant", "Lock handover time"),
    ("From a message's birth to its delivery", "Time from production to delivery"),
    ("Depth: ready messages when one was delivered", "Depth: ready messages at each delivery"),
    ("Lag: messages not acknowledged when one was delivered", "Lag: ready and in-flight messages at each delivery"),
    ("Once more", "Duplicates"),
    ("Balance of the ring: largest share of the mean share", "Ring balance: largest share relative to the mean"),
    ("Misses so far by their cause", "Misses so far, by cause"),
    ("Given up or written back so far", "Lines given up or written back so far"),
    ("Changes of state so far", "State transitions so far"),
    ("Changes of O, F and V so far", "Transitions involving O, F and V so far"),
    ("answered", "confirmed"),
    ("each", "count"),
    ("in all", "total"),
    ("most", "maximum"),
    ("of reads", "reads"),
    ("of writes", "writes"),
    ("messages_a_command", "messages per command"),
    ("processed_a_second", "processed per second"),
    ("acquisition_mean", "mean time to acquire"),
    ("consensus_mean", "mean time to commit"),
    ("delivery_mean", "mean delivery time"),
    ("election_mean", "mean election time"),
];

fn display_label(name: &str) -> &str {
    LABELS.iter().find(|(legend_entry, _)| *legend_entry == name).map_or(name, |(_, label)| label)
}

#[component]
pub(crate) fn MetricsPanel(props: &ControlProps) -> Html {
    let s = props.model.get();
    let charts = charts(s.run(), s.end_us() as u64);
    let numbers = listed_metrics(s.run());
    html! {
        <>
            <h2 class="sr">{ "Metrics" }</h2>
            <div class="charts">{ for charts.iter().map(|c| if c.bars { render_bar_chart(c) } else { render_line_chart(c) }) }</div>
            <dl class="figures">{ for numbers.iter().map(|(name, value)| render_metric(name, *value)) }</dl>
            <p><button class="link" onclick={props.on_command.reform(|_| Command::QuickExport(QuickExport::Metrics))}>{ "Export charts as CSV" }</button></p>
        </>
    }
}

/// A metric, formatted by the unit in its name.
fn render_metric(name: &str, value: u64) -> Html {
    let (name, value) = match (name.strip_suffix("_percent"), name.find("_us")) {
        (Some(name), _) => (name.to_string(), format!("{value} %")),
        (None, Some(at)) => (format!("{}{}", &name[..at], &name[at + 3..]), format_value(value, "µs")),
        _ => (name.to_string(), with_thousands(value)),
    };
    html! { <div><dt>{ display_label(&name).replace('_', " ") }</dt><dd>{ value }</dd></div> }
}

fn format_value(value: u64, unit: &str) -> String {
    if unit == "µs" { format!("{} ms", millis_text(value)) } else { format!("{value} {unit}") }
}

/// A line's current value, if it has one.
fn format_current_value(line: &ChartLine, unit: &str) -> String {
    line.now.map_or(String::new(), |now| format_value(now, unit).trim_end().into())
}

/// The `i`th line. Styles repeat after four, which no lab exceeds.
fn render_line(i: usize, d: String) -> Html {
    let i = i % DASHES.len();
    html! { <path class={classes!("line", TONES[i], (i == 0).then_some("first"))} stroke-dasharray={DASHES[i]} {d} /> }
}

fn render_line_chart(chart: &Chart) -> Html {
    let max = chart.lines.iter().flat_map(|l| l.values.iter().flatten()).copied().max().unwrap_or(0);
    // A percentage axis reaches at least 100.
    let top = if chart.unit == "%" { max.max(100) } else { max };
    let legend_entry = |(i, l): (usize, &ChartLine)| {
        html! {
            <span>
                <svg viewBox="0 0 26 4" aria-hidden="true">{ render_line(i, "M0 2H26".into()) }</svg>
                { display_label(l.name) }<b>{ format_current_value(l, chart.unit) }</b>
            </span>
        }
    };
    let describe_line = |l: &ChartLine| format!("; {} {}", display_label(l.name), format_current_value(l, chart.unit));
    let now: String = chart.lines.iter().filter(|l| l.now.is_some()).map(describe_line).collect();
    let description =
        format!("{}, maximum {}{now}", display_label(chart.title), format_value(max, chart.unit).trim_end());
    html! {
        <figure class="chart">
            <h3>{ display_label(chart.title) }{ for chart.lines.iter().enumerate().map(legend_entry) }</h3>
            <svg viewBox={format!("0 0 {BUCKETS} {HEIGHT}")} preserveAspectRatio="none" role="img" aria-label={description}>
                <path class="axis" d={format!("M0 0V{HEIGHT}H{BUCKETS}")} />
                { for chart.lines.iter().enumerate().map(|(i, l)| render_line(i, line_path(l, top))) }
            </svg>
            <figcaption class="empty">{ format!("up to {}", format_value(top, chart.unit)) }</figcaption>
        </figure>
    }
}

/// The current values as a bar chart.
fn render_bar_chart(chart: &Chart) -> Html {
    let max = chart.lines.iter().filter_map(|l| l.now).max().unwrap_or(0).max(1);
    let row = |l: &ChartLine| {
        let now = l.now.unwrap_or(0);
        html! {
            <tr>
                <th scope="row">{ display_label(l.name) }</th>
                <td><i style={format!("width:{}%", 100 * now / max)}></i></td>
                <td>{ now }</td>
            </tr>
        }
    };
    html! {
        <figure class="chart bars">
            <h3>{ display_label(chart.title) }</h3>
            <table aria-label={display_label(chart.title)}><tbody>{ for chart.lines.iter().map(row) }</tbody></table>
        </figure>
    }
}

/// A path through the buckets that have a value. A single value becomes a short dash.
fn line_path(line: &ChartLine, max: u64) -> String {
    let mut d = String::new();
    for (i, value) in line.values.iter().enumerate() {
        let Some(value) = value else { continue };
        let y = HEIGHT - value * HEIGHT / max.max(1);
        d.push_str(&if d.is_empty() { format!("M{i} {y}h.9") } else { format!("L{i} {y}") });
    }
    d
}
