//! Shows what an export will give: a picture on the outline of a page, or the start of a text.

use super::diagram::TEXT_RECORDS_MAX;
use crate::platform::{self, paint};
use crate::ui::controls::use_size;
use lightcone_base::format::{pluralize, with_thousands};
use lightcone_diagram::Phrase;
use lightcone_diagram::scene::Scene;
use lightcone_diagram::scene::theme::Theme;
use lightcone_model::features::export::{
    ExportOptions, is_summarised, records_text, select_records,
};
use lightcone_model::session::Session;
use std::rc::Rc;
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

/// An A4 page and its margin, in millimetres.
const PAGE_MM: (f32, f32) = (210.0, 297.0);
const MARGIN_MM: f32 = 20.0;
/// Text of a few pixels is clearer if the browser scales it down.
const OVERSAMPLING: f64 = 2.0;
/// Browsers refuse a much larger canvas.
const CANVAS_HEIGHT_MAX_PX: f64 = 4_000.0;
/// The widest picture of an exercise.
const PREVIEW_WIDTH_MAX_PX: f64 = 700.0;
/// Lines in a text preview.
const PREVIEW_LINES: usize = 40;

/// A run's figure, as the dialog shows it.
#[derive(PartialEq)]
pub(super) struct Preview {
    pub scene: Rc<Scene>,
    pub phrases: Vec<Phrase>,
    /// Says that the figure does not fit.
    pub warning: Option<String>,
}

pub(crate) fn paint_preview(canvas: &HtmlCanvasElement, scene: &Scene, theme: Theme) {
    let width = f64::from(scene.width).clamp(1.0, PREVIEW_WIDTH_MAX_PX);
    paint_at_width(canvas, scene, theme, width);
}

fn paint_at_width(canvas: &HtmlCanvasElement, scene: &Scene, theme: Theme, width: f64) {
    let zoom = width / f64::from(scene.width.max(1.0));
    if let Some((context, scale)) =
        platform::size_canvas(canvas, width, zoom * f64::from(scene.height))
    {
        paint(&context, scene, theme, scale * zoom);
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct SheetProps {
    pub scene: Rc<Scene>,
    pub theme: Theme,
    /// Whether the sheet takes the whole width, and scrolls.
    #[prop_or_default]
    pub is_enlarged: bool,
    /// They lie over the picture.
    #[prop_or_default]
    pub children: Html,
}

/// A whole picture. One that is as narrow as a text stands on a page, to scale.
#[component]
pub(super) fn Sheet(props: &SheetProps) -> Html {
    let scene = &props.scene;
    let canvas = use_node_ref();
    let picture = use_node_ref();
    let (width_px, _) = use_size(&picture);
    use_effect_with(
        (canvas.clone(), scene.clone(), props.theme, width_px),
        |(canvas, scene, theme, width_px)| {
            let width_max = CANVAS_HEIGHT_MAX_PX * f64::from(scene.width / scene.height);
            let width = (OVERSAMPLING * f64::from(*width_px)).min(width_max);
            if let Some(canvas) = canvas.cast() {
                paint_at_width(&canvas, scene, *theme, width.max(1.0));
            }
        },
    );

    let aspect = scene.width / scene.height.max(1.0);
    let mut style = format!("--aspect:{aspect};--width:100%;--margin:0%");
    let width_mm = scene.millimetres.filter(|mm| *mm < PAGE_MM.0);
    if let Some(width_mm) = width_mm {
        // A picture that is too tall runs over the end of the page.
        let height_mm = PAGE_MM.1.max(width_mm / aspect + 2.0 * MARGIN_MM);
        let [width, margin] = [width_mm, MARGIN_MM].map(|mm| 100.0 * mm / PAGE_MM.0);
        let aspect = PAGE_MM.0 / height_mm;
        style = format!("--aspect:{aspect};--width:{width}%;--margin:{margin}%");
    }
    let class = classes!("figure-frame", props.is_enlarged.then_some("enlarged"));
    html! {
        <div {class} tabindex={props.is_enlarged.then_some("0")}>
            <div class={classes!("sheet", width_mm.map(|_| "on-page"))} {style}>
                <div class="picture" ref={picture}>
                    <canvas ref={canvas} role="img" aria-label="Export preview" />
                    { props.children.clone() }
                </div>
            </div>
        </div>
    }
}

/// The start of a format that lists records.
pub(super) fn render_records(s: &Session, options: &ExportOptions) -> Html {
    let count = select_records(s, options).max_len();
    if count > TEXT_RECORDS_MAX && !is_summarised(s, options) {
        let count = with_thousands(u64::from(count));
        let text =
            format!("The range has {count} events, so the file will be written in the background.");
        return html! {
            <p class="preview says">{ text }</p>
        };
    }
    let text = records_text(s, options);
    let lines: Vec<&str> = text.lines().take(PREVIEW_LINES).collect();
    let more = text.lines().count() - lines.len();
    html! {
        <figure class="preview">
            <pre class="scroll" tabindex="0">{ lines.join("\n") }</pre>
            if more > 0 {
                <figcaption>
                    { format!("and {}", pluralize(more as u64, "more line", "more lines")) }
                </figcaption>
            }
        </figure>
    }
}
