//! Renders core's time series and the lab's metrics.

use crate::ui::controls::{ControlProps, FittedDrawing, send};
use lightcone_core::base::format::with_thousands;
use lightcone_figures::chart::{Charts, display_label, format_value};
use lightcone_model::command::Command;
use lightcone_model::descriptions::listed_metrics;
use lightcone_model::export::QuickExport;
use yew::prelude::*;

const SINGLE_CHART_HEIGHT_PX: f32 = 240.0;

#[component]
pub(crate) fn MetricsPanel(props: &ControlProps) -> Html {
    let s = props.model.get();
    let charts = Charts::of(s.run(), s.end_us() as u64);
    let numbers = listed_metrics(s.run());
    let on_export = send(
        &props.on_command,
        Command::QuickExport(QuickExport::Metrics),
    );
    html! {
        <>
            <h2 class="sr">{ "Metrics" }</h2>
            <FittedDrawing
                title="Charts"
                draw={Callback::from(move |(width, _)| {
                    charts.draw((width, SINGLE_CHART_HEIGHT_PX))
                })}
            />
            <dl class="figures">
                { for numbers.iter().map(|(name, value)| render_metric(name, *value)) }
            </dl>
            <p>
                <button class="link" onclick={on_export}>{ "Export charts as CSV" }</button>
            </p>
        </>
    }
}

/// A metric, formatted by the unit in its name.
fn render_metric(name: &str, value: u64) -> Html {
    let (name, value) = match (name.strip_suffix("_percent"), name.find("_us")) {
        (Some(name), _) => (name.to_string(), format!("{value} %")),
        (None, Some(at)) => (
            format!("{}{}", &name[..at], &name[at + 3..]),
            format_value(value, "µs"),
        ),
        _ => (name.to_string(), with_thousands(value)),
    };
    html! {
        <div>
            <dt>{ display_label(&name).replace('_', " ") }</dt>
            <dd>{ value }</dd>
        </div>
    }
}
