//! The labs' cards on the start screen, in the form that `static/start.js` reads.

use lightcone_core::labs::{BUILT_IN, LABS};
use lightcone_core::spec::LabSpec;
use lightcone_diagram::scene::{Rect, Scene};
use lightcone_diagram::svg::write_inline;
use lightcone_model::features::start::thumbnail::{card_link, lay_out_first_scenario};
use serde_json::{Value, json};

/// For four cards in a row or a phone, and for two cards in a row. See `static/start.css`.
const WIDTHS_PX: [i32; 2] = [288, 450];
const HEIGHT_PX: i32 = 162;

pub(super) fn to_json() -> Result<String, String> {
    let cards: Result<Value, String> = LABS.iter().map(|lab| card(lab.spec())).collect();
    Ok(cards?.to_string())
}

fn card(spec: &LabSpec) -> Result<Value, String> {
    let introduction = BUILT_IN
        .parse(&spec.introduction().unwrap().json())
        .unwrap();
    let mut pictures = Vec::new();
    for width in WIDTHS_PX {
        let (scene, _) = lay_out_first_scenario(BUILT_IN, spec.id, width, HEIGHT_PX)
            .ok_or(format!("{} has no scenario to draw", spec.id))?;
        pictures.push(json!({ "width": width, "svg": write_svg(&scene, width) }));
    }
    Ok(
        json!({ "lab": spec.id, "title": spec.title, "introduction": introduction.title, "text": spec.summary().tagline, "link": card_link(spec.summary()), "pictures": pictures }),
    )
}

fn write_svg(scene: &Scene, width: i32) -> String {
    let mut shapes = String::new();
    for items in scene.items.chunk_by(|a, b| a.clipped == b.clipped) {
        let group = write_inline(items);
        shapes += &match scene.clip {
            Some(Rect { x, w, .. }) if items[0].clipped => clipped(x, w, &group),
            _ => group,
        };
    }
    let shapes = clipped(0.0, width as f32, &shapes);
    format!(
        r#"<svg width="100%" height="100%" viewBox="0 0 {width} {HEIGHT_PX}" text-rendering="geometricPrecision">{shapes}</svg>"#
    )
}

/// A nested `<svg>` clips its content, and needs no id as a `<clipPath>` would.
fn clipped(x: f32, width: f32, content: &str) -> String {
    format!(
        r#"<svg x="{x}" width="{width}" height="{HEIGHT_PX}" viewBox="{x} 0 {width} {HEIGHT_PX}">{content}</svg>"#
    )
}
