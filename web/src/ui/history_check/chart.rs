//! The history chart. Only the visible part is painted, so its length does not matter.

use crate::platform::{self, ResizeWatcher, Surface, paint};
use lightcone_core::base::format::pluralize;
use lightcone_core::consistency::describe_operation;
use lightcone_core::diagram::HistoryViewport;
use lightcone_core::diagram::theme::Theme;
use lightcone_model::history_check::{HistoryCheckModel, HistoryCheckState, HistoryCommand};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlCanvasElement};
use yew::prelude::*;

/// The canvas size assumed when measuring the chart.
const DEFAULT_WIDTH_PX: f32 = 1_000.0;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub checker: HistoryCheckModel,
    pub dark: bool,
    pub on_command: Callback<HistoryCommand>,
}

/// The chart's view settings; `size` is the canvas's.
fn chart_viewport(checker: &HistoryCheckState, scroller: &Element, size: (f32, f32)) -> HistoryViewport {
    let scroll = (scroller.scroll_left() as f32, scroller.scroll_top() as f32);
    HistoryViewport { scroll, size, chosen: checker.selected }
}

fn paint_history(canvas: &HtmlCanvasElement, checker: &HistoryCheckState, theme: Theme) {
    let Some(scroller) = canvas.closest(".history-chart").ok().flatten() else { return };
    let Some(Surface { context, width: w, height: h, scale }) = platform::fit_canvas(canvas) else { return };
    if w > 2.0 && h > 2.0 {
        paint(
            &context,
            &checker.geometry.lay_out(&chart_viewport(checker, &scroller, (w as f32, h as f32))),
            theme,
            scale,
        );
    }
}

/// Scrolls an operation to just past the middle, unless it is visible.
fn scroll_to_operation(canvas: &HtmlCanvasElement, checker: &HistoryCheckState, operation: Option<usize>) {
    let Some(scroller) = canvas.closest(".history-chart").ok().flatten() else { return };
    let size = (canvas.client_width() as f32, canvas.client_height() as f32);
    let current_rect =
        operation.and_then(|operation| checker.geometry.place(&chart_viewport(checker, &scroller, size), operation));
    if current_rect
        .is_some_and(|r| r.x > size.0 * 0.2 && r.x + r.w < size.0 && r.y > size.1 * 0.1 && r.y + r.h < size.1)
    {
        return;
    }
    let unscrolled = HistoryViewport { scroll: (0.0, 0.0), size, chosen: None };
    let rect = operation.and_then(|operation| checker.geometry.place(&unscrolled, operation));
    let (x, y) = rect.map_or((0.0, 0.0), |r| (r.x + r.w / 2.0 - size.0 * 0.6, r.y + r.h / 2.0 - size.1 * 0.6));
    scroller.set_scroll_left(x.max(0.0) as i32);
    scroller.set_scroll_top(y.max(0.0) as i32);
}

fn key_handler(on_command: &Callback<HistoryCommand>) -> Callback<KeyboardEvent> {
    let on_command = on_command.clone();
    Callback::from(move |e: KeyboardEvent| {
        let command = match e.key().as_str() {
            "ArrowRight" => HistoryCommand::SelectNext { forward: true },
            "ArrowLeft" => HistoryCommand::SelectNext { forward: false },
            "Escape" => HistoryCommand::Select(None),
            _ => return,
        };
        e.prevent_default();
        e.stop_propagation();
        on_command.emit(command);
    })
}

#[component]
pub(super) fn HistoryChart(props: &Props) -> Html {
    let checker = props.checker.get();
    let theme = if props.dark { Theme::Dark } else { Theme::Light };
    let (canvas, model) = (use_node_ref(), props.checker.clone());
    let repaint = {
        let (canvas, model) = (canvas.clone(), model.clone());
        move || {
            if let Some(canvas) = canvas.cast::<HtmlCanvasElement>() {
                paint_history(&canvas, &model.get(), theme);
            }
        }
    };
    {
        // Scroll to the violation once per chart.
        let (canvas, model) = (canvas.clone(), model.clone());
        use_effect_with(checker.scroll_generation, move |_| {
            if let Some(canvas) = canvas.cast::<HtmlCanvasElement>() {
                let checker = model.get();
                scroll_to_operation(&canvas, &checker, checker.first_violating_operation());
            }
        });
    }
    {
        let (canvas, model) = (canvas.clone(), model.clone());
        use_effect_with(checker.selected, move |selected| {
            if let Some(canvas) = canvas.cast::<HtmlCanvasElement>().filter(|_| selected.is_some()) {
                scroll_to_operation(&canvas, &model.get(), *selected);
            }
        });
    }
    use_effect(repaint.clone());
    {
        let (canvas, repaint) = (canvas.clone(), repaint.clone());
        use_effect_with(props.dark, move |_| {
            platform::when_fonts_are_ready(repaint.clone());
            let watcher = ResizeWatcher::new(repaint);
            watcher.observe(canvas.cast());
            move || watcher.observe(None)
        });
    }
    let on_click = {
        let (on_command, canvas, model) = (props.on_command.clone(), canvas.clone(), model.clone());
        Callback::from(move |e: MouseEvent| {
            let Some(canvas) = canvas.cast::<HtmlCanvasElement>() else { return };
            let Some(scroller) = canvas.closest(".history-chart").ok().flatten() else { return };
            let rect = canvas.unchecked_ref::<Element>().get_bounding_client_rect();
            let at = (f64::from(e.client_x()) - rect.left(), f64::from(e.client_y()) - rect.top());
            let size = (rect.width() as f32, rect.height() as f32);
            let found = {
                let checker = model.get();
                checker.geometry.operation_at(&chart_viewport(&checker, &scroller, size), (at.0 as f32, at.1 as f32))
            };
            on_command.emit(HistoryCommand::Select(found));
        })
    };
    let on_key = key_handler(&props.on_command);
    let (width, height) = checker.geometry.extent(DEFAULT_WIDTH_PX);
    let description = format!(
        "{}. {} Use the arrow keys to step through the operations.",
        pluralize(checker.history.operations.len() as u64, "operation", "operations"),
        checker.describe_verdict()
    );
    let selected = checker.selected.and_then(|n| checker.history.operations.get(n)).map(describe_operation);
    html! {
        <>
            <div class="history-chart" tabindex="0" role="group" aria-label={description} style={format!("--high:{height}px")}
                onscroll={move |_: Event| repaint()} onclick={on_click} onkeydown={on_key}>
                <div style={format!("width:{width}px;height:{height}px")}><canvas ref={canvas} aria-hidden="true"></canvas></div>
            </div>
            <p class="told" aria-live="polite">
                { selected.unwrap_or_else(|| "Each bar runs from an operation's call to its return. Click a bar for details.".into()) }
            </p>
        </>
    }
}
