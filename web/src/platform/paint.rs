//! Paints a scene on a canvas. Styles are set only when they change: that is most of the cost.

use lightcone_diagram::scene::text::{self, in_reading_order};
use lightcone_diagram::scene::theme::{ColourRole, Theme};
use lightcone_diagram::scene::{Point, Rect, Scene, SceneItem, Shape, TextAnchor};
use lightcone_diagram::write::svg::format_number;
use lightcone_diagram::{Repaint, Scroll};
use web_sys::CanvasRenderingContext2d;

/// Must be the font whose glyph widths core uses.
const FONT_FAMILY: &str = "\"Lightcone Sans\", \"IBM Plex Sans\", system-ui, sans-serif";
/// Distance between hatch lines.
const HATCH_PX: f64 = 6.0;
const HATCH_LINE_WIDTH_PX: f32 = 1.3;
/// Width of the stroke in the paper's colour that separates a text from what lies behind it.
const HALO_WIDTH_PX: f32 = 3.5;

/// A canvas with the styles that were last set on it. A style that is not known has a value that no
/// item asks for, such as no colour or a size of 0, so that the next item sets it.
struct CanvasPainter<'a> {
    ctx: &'a CanvasRenderingContext2d,
    theme: Theme,
    fill: Option<ColourRole>,
    stroke: Option<ColourRole>,
    alpha: f32,
    line_width: f32,
    /// The lengths of a dash and of a gap. `None` is a solid line.
    dash: Option<(f32, f32)>,
    font_size: f32,
    is_bold: bool,
    anchor: Option<TextAnchor>,
}

fn css_font(size: f32, bold: bool) -> String {
    let weight = if bold { 600 } else { 400 };
    format!("{weight} {}px {FONT_FAMILY}", format_number(size))
}

/// Lets the browser measure the words that it will paint with its own fonts.
pub(crate) fn install_shaper() {
    /// Large enough for the rounding of widths not to matter.
    const SIZE_PX: f32 = 100.0;
    thread_local! {
        static CONTEXT: Option<CanvasRenderingContext2d> = super::offscreen_canvas(1, 1).map(|(_, context)| context);
    }
    text::install_shaper(|word, bold| {
        CONTEXT.with(|context| {
            let context = context.as_ref()?;
            context.set_font(&css_font(SIZE_PX, bold));
            Some(context.measure_text(word).ok()?.width() as f32 / SIZE_PX)
        })
    });
}

/// `scale` is the device pixel ratio.
pub(crate) fn paint(ctx: &CanvasRenderingContext2d, scene: &Scene, theme: Theme, scale: f64) {
    paint_items(ctx, scene, scene.items.iter(), theme, scale);
}

/// Turns a canvas that shows `earlier` into `scene`, and leaves what they share as it is.
pub(crate) fn repaint(
    ctx: &CanvasRenderingContext2d,
    earlier: &Scene,
    scene: &Scene,
    theme: Theme,
    scale: f64,
) {
    let Repaint { scroll, areas, .. } = Repaint::between(earlier, scene, scale as f32);
    if areas.is_empty() {
        return;
    }
    ctx.save();
    let _ = ctx.reset_transform();
    if let Some(scroll) = scroll {
        move_pixels(ctx, scroll, scale);
    }

    // Round outwards to whole device pixels, or the edges would blend with the old picture.
    ctx.begin_path();
    for area in &areas {
        let [left, top] = [area.x, area.y].map(|px| (f64::from(px) * scale).floor());
        let [right, bottom] =
            [area.x + area.w, area.y + area.h].map(|px| (f64::from(px) * scale).ceil());
        ctx.rect(left, top, right - left, bottom - top);
    }
    ctx.clip();

    let is_in_areas = |item: &&SceneItem| {
        let bounds = item.shape.painted_bounds();
        areas.iter().any(|area| area.overlaps(&bounds))
    };
    paint_items(
        ctx,
        scene,
        scene.items.iter().filter(is_in_areas),
        theme,
        scale,
    );
    ctx.restore();
}

fn move_pixels(ctx: &CanvasRenderingContext2d, scroll: Scroll, scale: f64) {
    let Some(canvas) = ctx.canvas() else { return };
    let [left, right, distance] =
        [scroll.left, scroll.right, scroll.distance_px].map(|px| (f64::from(px) * scale).round());
    let from = left.max(left - distance);
    let width = right - left - distance.abs();
    let height = f64::from(canvas.height());
    ctx.set_global_alpha(1.0);
    let _ = ctx.draw_image_with_html_canvas_element_and_sw_and_sh_and_dx_and_dy_and_dw_and_dh(
        &canvas,
        from,
        0.0,
        width,
        height,
        from + distance,
        0.0,
        width,
        height,
    );
}

fn paint_items<'a>(
    ctx: &CanvasRenderingContext2d,
    scene: &Scene,
    items: impl Iterator<Item = &'a SceneItem>,
    theme: Theme,
    scale: f64,
) {
    let mut painter = CanvasPainter {
        ctx,
        theme,
        fill: None,
        stroke: None,
        alpha: 1.0,
        line_width: 0.0,
        dash: None,
        font_size: 0.0,
        is_bold: false,
        anchor: None,
    };
    let _ = ctx.set_transform(scale, 0.0, 0.0, scale, 0.0, 0.0);
    ctx.set_global_alpha(1.0);
    ctx.set_line_join("round");
    // Turn hinting off. Hinted text can be wider than the layout expects, and keeps its spacing
    // when enlarged.
    let _ = js_sys::Reflect::set(ctx, &"textRendering".into(), &"geometricPrecision".into());
    let _ = ctx.set_line_dash(&js_sys::Array::new());

    painter.set_fill(ColourRole::Paper);
    // Fill one extra pixel, or a fractional size would leave a translucent edge.
    ctx.fill_rect(
        0.0,
        0.0,
        f64::from(scene.width) + 1.0,
        f64::from(scene.height) + 1.0,
    );

    // Consecutive clipped items share one clipping region.
    let mut is_clipping = false;
    for item in items {
        if item.clipped && !is_clipping {
            painter.start_clipping(scene);
        } else if !item.clipped && is_clipping {
            painter.stop_clipping();
        }
        is_clipping = item.clipped;
        painter.draw_item(item);
    }
    if is_clipping {
        painter.stop_clipping();
    }
}

impl CanvasPainter<'_> {
    fn start_clipping(&mut self, scene: &Scene) {
        // `stop_clipping` restores this state, and takes its lines to be solid.
        self.set_dash(None);
        self.ctx.save();
        if let Some(clip) = scene.clip {
            self.ctx.begin_path();
            self.ctx
                .rect(clip.x.into(), clip.y.into(), clip.w.into(), clip.h.into());
            self.ctx.clip();
        }
    }

    fn stop_clipping(&mut self) {
        self.ctx.restore();

        // `restore` also resets the styles, so forget the cached ones.
        self.fill = None;
        self.stroke = None;
        self.alpha = -1.0;
        self.line_width = 0.0;
        self.dash = None;
        self.font_size = 0.0;
        self.is_bold = false;
        self.anchor = None;
    }

    fn set_alpha(&mut self, alpha: f32) {
        if self.alpha.to_bits() != alpha.to_bits() {
            self.ctx.set_global_alpha(f64::from(alpha));
            self.alpha = alpha;
        }
    }

    fn set_fill(&mut self, colour: ColourRole) {
        if self.fill != Some(colour) {
            self.ctx.set_fill_style_str(self.theme.hex(colour));
            self.fill = Some(colour);
        }
    }

    fn set_stroke(&mut self, colour: ColourRole, width: f32) {
        if self.stroke != Some(colour) {
            self.ctx.set_stroke_style_str(self.theme.hex(colour));
            self.stroke = Some(colour);
        }
        if self.line_width.to_bits() != width.to_bits() {
            self.ctx.set_line_width(f64::from(width));
            self.line_width = width;
        }
    }

    fn set_dash(&mut self, dash: Option<(f32, f32)>) {
        if self.dash != dash {
            let list = js_sys::Array::new();
            if let Some((on, off)) = dash {
                list.push(&on.into());
                list.push(&off.into());
            }
            let _ = self.ctx.set_line_dash(&list);
            self.dash = dash;
        }
    }

    fn polyline_path(&self, points: &[Point], closed: bool) {
        self.ctx.begin_path();
        for (i, &(x, y)) in points.iter().enumerate() {
            if i == 0 {
                self.ctx.move_to(x.into(), y.into())
            } else {
                self.ctx.line_to(x.into(), y.into())
            }
        }
        if closed {
            self.ctx.close_path();
        }
    }

    fn circle_path(&self, at: Point, r: f32) {
        self.ctx.begin_path();
        let _ = self.ctx.arc(
            at.0.into(),
            at.1.into(),
            r.into(),
            0.0,
            std::f64::consts::TAU,
        );
    }

    fn draw_item(&mut self, item: &SceneItem) {
        self.set_alpha(item.alpha);

        let ctx = self.ctx;
        match &item.shape {
            Shape::Line {
                from,
                to,
                width,
                dash,
            } => {
                self.set_stroke(item.ink, *width);
                self.set_dash(*dash);
                ctx.begin_path();
                ctx.move_to(from.0.into(), from.1.into());
                ctx.line_to(to.0.into(), to.1.into());
                ctx.stroke();
            }
            Shape::Fill(r) => {
                self.set_fill(item.ink);
                ctx.fill_rect(r.x.into(), r.y.into(), r.w.into(), r.h.into());
            }
            Shape::Hatched(r) => self.draw_hatching(r, item.ink),
            Shape::Polygon(points) => {
                self.set_fill(item.ink);
                self.polyline_path(points, true);
                ctx.fill();
            }
            Shape::Outline { points, width } => {
                self.set_fill(ColourRole::Paper);
                self.draw_outline(
                    item.ink,
                    *width,
                    |painter| painter.polyline_path(points, true),
                    true,
                );
            }
            Shape::Disc { at, r } => {
                self.set_fill(item.ink);
                self.circle_path(*at, *r);
                ctx.fill();
            }
            Shape::Ring {
                at,
                r,
                width,
                filled,
            } => {
                self.set_fill(ColourRole::Paper);
                self.draw_outline(
                    item.ink,
                    *width,
                    |painter| painter.circle_path(*at, *r),
                    *filled,
                );
            }
            Shape::Path { points, width } => self.draw_outline(
                item.ink,
                *width,
                |painter| painter.polyline_path(points, false),
                false,
            ),
            Shape::Text {
                at,
                size,
                bold,
                anchor,
                text,
                halo,
                along,
            } => {
                self.set_text_style(*size, *bold, *anchor);
                let angle = along.map_or(0.0, |(dx, dy)| f64::from(dy.atan2(dx)));
                self.rotate(*at, angle);
                self.draw_text(&in_reading_order(text), *at, item.ink, *halo);
                self.rotate(*at, -angle);
            }
        }
    }

    fn draw_text(&mut self, text: &str, (x, y): Point, colour: ColourRole, has_halo: bool) {
        if has_halo {
            self.set_stroke(ColourRole::Paper, HALO_WIDTH_PX);
            self.set_dash(None);
            let _ = self.ctx.stroke_text(text, x.into(), y.into());
        }
        self.set_fill(colour);
        let _ = self.ctx.fill_text(text, x.into(), y.into());
    }

    /// Rotates around a point. Undo it with the opposite angle: `restore` would invalidate the
    /// cached styles.
    fn rotate(&self, (x, y): (f32, f32), angle: f64) {
        if angle != 0.0 {
            let _ = self.ctx.translate(x.into(), y.into());
            let _ = self.ctx.rotate(angle);
            let _ = self.ctx.translate((-x).into(), (-y).into());
        }
    }

    /// Strokes the path that `path` builds. If `filled`, the current fill colour goes under it.
    fn draw_outline(
        &mut self,
        colour: ColourRole,
        width: f32,
        path: impl Fn(&CanvasPainter<'_>),
        filled: bool,
    ) {
        self.set_stroke(colour, width);
        self.set_dash(None);
        path(self);
        if filled {
            self.ctx.fill();
        }
        self.ctx.stroke();
    }

    fn set_text_style(&mut self, size: f32, bold: bool, anchor: TextAnchor) {
        if self.font_size != size || self.is_bold != bold {
            self.ctx.set_font(&css_font(size, bold));
            self.font_size = size;
            self.is_bold = bold;
        }
        if self.anchor != Some(anchor) {
            self.ctx.set_text_align(match anchor {
                TextAnchor::Start => "left",
                TextAnchor::Middle => "center",
                TextAnchor::End => "right",
            });
            self.anchor = Some(anchor);
        }
    }

    /// Fills a rectangle with lines that rise to the right at 45°.
    fn draw_hatching(&mut self, r: &Rect, colour: ColourRole) {
        let ctx = self.ctx;
        let x = f64::from(r.x);
        let y = f64::from(r.y);
        let w = f64::from(r.w);
        let h = f64::from(r.h);

        self.set_stroke(colour, HATCH_LINE_WIDTH_PX);
        self.set_dash(None);
        ctx.begin_path();

        // `start` is the x at which a line meets the level of the bottom edge. It is aligned to the
        // canvas, so that the hatching does not crawl while scrolling.
        let mut start = ((x - h) / HATCH_PX).floor() * HATCH_PX;
        while start < x + w {
            // Cut the line to the rectangle. `from` and `to` are heights above the bottom edge.
            let from = (x - start).max(0.0);
            let to = (x + w - start).min(h);
            if from < to {
                ctx.move_to(start + from, y + h - from);
                ctx.line_to(start + to, y + h - to);
            }
            start += HATCH_PX;
        }
        ctx.stroke();
    }
}
