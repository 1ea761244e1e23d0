//! Renders core's time series and the lab's metrics.

use crate::ui::controls::{ControlProps, FittedDrawing, send};
use lightcone_engine::measure::{Measure, Measurements};
use lightcone_figures::chart::Charts;
use lightcone_model::features::export::QuickExport;
use lightcone_model::page::command::Command;
use yew::prelude::*;

const SINGLE_CHART_HEIGHT_PX: f32 = 240.0;
/// These stand above the charts, so that the result of a load is in view without scrolling.
const LEADING_MEASURES: usize = 6;

#[component]
pub(crate) fn MetricsPanel(props: &ControlProps) -> Html {
    let s = props.model.get();
    let charts = Charts::of(s.run(), s.end_us() as u64);
    let measurements = Measurements::of(s.run());
    let mut figures = measurements.texts().map(render_measure);
    let leading: Html = figures.by_ref().take(LEADING_MEASURES).collect();
    let on_export = send(
        &props.on_command,
        Command::QuickExport(QuickExport::Metrics),
    );
    html! {
        <>
            <h2 class="sr">{ "Metrics" }</h2>
            <dl class="figures">{ leading }</dl>
            <FittedDrawing
                title="Charts"
                draw={Callback::from(move |(width, _)| {
                    charts.draw((width, SINGLE_CHART_HEIGHT_PX))
                })}
            />
            <dl class="figures">{ for figures }</dl>
            <p>
                <button class="link" onclick={on_export}>{ "Export charts as CSV" }</button>
            </p>
        </>
    }
}

fn render_measure((measure, value): (Measure, String)) -> Html {
    html! {
        <div>
            <dt>{ measure.name }</dt>
            <dd>{ value }</dd>
        </div>
    }
}
