//! Writes a scene as SVG with selectable text. The scenario is embedded, so the file can be
//! reopened.

mod animation;

pub use animation::{END_PAUSE_SECONDS, animation_frame};

use crate::index::DiagramIndex;
use crate::index::tooltips;
use crate::scene::ArrowHitbox;
use crate::scene::text::{in_reading_order, text_width};
use crate::scene::theme::{ColourRole, Theme};
use crate::scene::{Point, Rect, Scene, SceneItem, Shape, ShapeOwner, TextAnchor};
use animation::Animation;
use lightcone_base::format::format_ms;
use lightcone_consistency::{History, describe_operation};
use lightcone_engine::Run;
use lightcone_execution::{ClockKind, Execution};
use lightcone_trace::RecordKind;
use lightcone_trace::{NONE, RecordId};
use std::collections::BTreeMap;
use std::fmt::{self, Write};

/// Id of the element that holds the scenario.
pub const SCENARIO_ID: &str = "lightcone-scenario";
/// The font and its fallbacks.
pub const FONT_FAMILY: &str = "Lightcone Sans, IBM Plex Sans, Inter, Helvetica, Arial, sans-serif";

/// With whole clocks, the file of a log would grow with its events times its hosts.
const TOOLTIP_ENTRIES_MAX: usize = 16;
const ROUND_JOINS: &str = r#"stroke-linejoin="round""#;

/// Writes the diagram of a run. Each event and arrow is a group whose title is its tooltip on the
/// page. The file reopens as `scenario`, unless that is empty.
pub fn write(
    scene: &Scene,
    run: &Run,
    index: &DiagramIndex,
    theme: Theme,
    title: &str,
    scenario: &str,
) -> String {
    let metadata = scenario_element(scenario);
    write_scene(scene, theme, title, &metadata, None, &|part| {
        describe_part(run, index, part, scene)
    })
}

/// Writes the diagram as a looping animation. Viewers without animation show the complete picture.
pub fn write_animated(
    scene: &Scene,
    run: &Run,
    index: &DiagramIndex,
    theme: Theme,
    title: &str,
    seconds: f32,
) -> String {
    let animation = Animation { scene, seconds };
    write_scene(scene, theme, title, "", Some(&animation), &|part| {
        describe_part(run, index, part, scene)
    })
}

fn scenario_element(scenario: &str) -> String {
    if scenario.is_empty() {
        return String::new();
    }
    format!(
        "<metadata id=\"{SCENARIO_ID}\">{}</metadata>\n",
        escape(scenario)
    )
}

/// Writes a scene without tooltips or an embedded scenario.
pub fn write_plain(scene: &Scene, theme: Theme, title: &str) -> String {
    write_scene(scene, theme, title, "", None, &|_| Default::default())
}

/// `describe` returns the attributes and title lines of a part's group.
fn write_scene(
    scene: &Scene,
    theme: Theme,
    title: &str,
    metadata: &str,
    animation: Option<&Animation>,
    describe: &dyn Fn(ShapeOwner) -> (String, Vec<String>),
) -> String {
    let mut out = svg_header(scene, theme, title, metadata);
    let positions: BTreeMap<RecordId, Point> = scene
        .events
        .iter()
        .map(|event| (event.id, event.at))
        .collect();
    let writer = ItemWriter {
        theme,
        animation,
        positions,
        describe,
    };
    let mut written = scene
        .rows
        .first()
        .map_or(scene.items.len(), |row| row.items.start);
    writer.write_row(&mut out, &scene.items[..written], 0.0);
    for row in &scene.rows {
        writer.write_row(&mut out, &scene.items[row.items.clone()], row.offset);
        written = row.items.end;
    }
    writer.write_row(&mut out, &scene.items[written..], 0.0);
    out.extend(animation.map(|animation| animation.overlay(theme)));
    out.push_str("</svg>\n");
    out
}

struct ItemWriter<'a> {
    theme: Theme,
    animation: Option<&'a Animation<'a>>,
    positions: BTreeMap<RecordId, Point>,
    describe: &'a dyn Fn(ShapeOwner) -> (String, Vec<String>),
}

impl ItemWriter<'_> {
    /// Writes the items of one row of the axis. In the file, a further row continues `offset`
    /// pixels to the right and is moved back as a whole, so that the X of an event never decreases
    /// as time goes on.
    fn write_row(&self, out: &mut String, items: &[SceneItem], offset: f32) {
        for stretch in items.chunk_by(|a, b| a.clipped == b.clipped) {
            let clip = stretch[0]
                .clipped
                .then(|| "clip-path=\"url(#plot)\"".to_string());
            let undo_offset = (offset > 0.0)
                .then(|| format!("transform=\"translate({} 0)\"", format_number(-offset)));
            let groups: Vec<String> = clip.into_iter().chain(undo_offset).collect();
            groups
                .iter()
                .for_each(|attribute| _ = writeln!(out, "<g {attribute}>"));
            for part in stretch.chunk_by(|a, b| a.part == b.part) {
                self.write_part(out, part, offset);
            }
            out.push_str(&"</g>\n".repeat(groups.len()));
        }
    }

    /// Writes the items of one event or arrow as a group, or items that belong to none.
    fn write_part(&self, out: &mut String, items: &[SceneItem], offset: f32) {
        let position = match items[0].part {
            Some(ShapeOwner::Event(id)) => self.positions.get(&id).copied(),
            _ => None,
        };
        if let Some((attributes, lines)) = items[0].part.map(self.describe) {
            let moved = position.map(|(x, y)| {
                format!(" transform=\"translate({})\"", format_pair((x + offset, y)))
            });
            let _ = writeln!(
                out,
                "<g {attributes}{}><title>{}</title>",
                moved.unwrap_or_default(),
                escape(&lines.join("\n"))
            );
        }
        let (dx, dy) = position.map_or((offset, 0.0), |(x, y)| (-x, -y));
        for line in items.chunk_by(continues_text) {
            let begin = out.len();
            let mut first = line[0].clone();
            first.shape.shift(dx, dy);
            let [ink, paper] = [first.ink, ColourRole::Paper].map(|role| self.theme.hex(role));
            write_shape(out, &first, ink, paper);
            append_spans(out, &line[1..], self.theme);
            if let Some(animation) = self.animation {
                animation.add_reveal(out, begin, &line[0], (dx, dy));
            }
        }
        if items[0].part.is_some() {
            out.push_str("</g>\n");
        }
    }
}

/// Whether a text starts exactly where another ends, as the bold entry of a clock does.
fn continues_text(before: &SceneItem, after: &SceneItem) -> bool {
    match (&before.shape, &after.shape) {
        (
            Shape::Text {
                at,
                size,
                bold,
                anchor: TextAnchor::Start,
                text,
                along: None,
                ..
            },
            Shape::Text {
                at: next,
                size: next_size,
                anchor: TextAnchor::Start,
                along: None,
                ..
            },
        ) => {
            size == next_size
                && at.1 == next.1
                && (at.0 + text_width(text, *size, *bold) - next.0).abs() < 0.02
        }
        _ => false,
    }
}

/// Adds texts to the text element at the end of `out`, so that readers can select and search it as
/// a whole.
fn append_spans(out: &mut String, spans: &[SceneItem], theme: Theme) {
    const END: &str = "</text>\n";
    for span in spans {
        if let Shape::Text { bold, text, .. } = &span.shape {
            out.truncate(out.len() - END.len());
            let ink = theme.hex(span.ink);
            let weight = if *bold { 600 } else { 400 };
            let _ = write!(
                out,
                "<tspan fill=\"{ink}\" font-weight=\"{weight}\">{}</tspan>{END}",
                escape(text)
            );
        }
    }
}

/// The start of the file: size, title, definitions and background.
fn svg_header(scene: &Scene, theme: Theme, title: &str, metadata: &str) -> String {
    let w = format_number(scene.width);
    let h = format_number(scene.height);
    let mut out = String::new();
    // Use the printed size if one was requested.
    let (width, height) = match scene.millimetres {
        Some(mm) => (
            format!("{}mm", format_number(mm)),
            format!("{}mm", format_number(mm * scene.height / scene.width)),
        ),
        None => (w.clone(), h.clone()),
    };
    let _ = writeln!(
        out,
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
         viewBox=\"0 0 {w} {h}\" role=\"img\" font-family=\"{FONT_FAMILY}\" \
         text-rendering=\"geometricPrecision\">"
    );
    let _ = writeln!(out, "<title>{}</title>", escape(title));
    out.push_str(metadata);
    let _ = writeln!(out, "<defs>");
    if let Some(clip) = &scene.clip {
        let _ = writeln!(
            out,
            "<clipPath id=\"plot\"><rect {}/></clipPath>",
            rect_attributes(clip)
        );
    }
    let _ = writeln!(
        out,
        "<pattern id=\"hatch\" width=\"5\" height=\"5\" patternUnits=\"userSpaceOnUse\" \
         patternTransform=\"rotate(45)\"><rect width=\"1.5\" height=\"5\" fill=\"{}\"/></pattern>",
        theme.hex(ColourRole::Hatch)
    );
    let _ = writeln!(out, "</defs>");
    let _ = writeln!(
        out,
        "<rect width=\"{w}\" height=\"{h}\" fill=\"{}\"/>",
        theme.hex(ColourRole::Paper)
    );
    out
}

/// The attributes and tooltip lines of an event or arrow.
fn describe_part(
    run: &Run,
    index: &DiagramIndex,
    part: ShapeOwner,
    scene: &Scene,
) -> (String, Vec<String>) {
    match part {
        ShapeOwner::Event(id) => {
            let at_us = run.trace().record(id).at_us;
            (
                format!("data-event=\"{id}\" data-at-us=\"{at_us}\""),
                tooltips::event_lines(run, index, id),
            )
        }
        ShapeOwner::Arrow(place) => {
            let arrow = &scene.arrows[place];
            // Link-layer frames have no message id of their own.
            let attributes = match arrow.message {
                NONE => "data-link=\"acknowledgement\"".into(),
                id if arrow.link => format!("data-message=\"{id}\" data-link=\"frame\""),
                id => format!("data-message=\"{id}\""),
            };
            (attributes, arrow_lines(run, arrow))
        }
    }
}

/// Writes a scene from `lay_out_log`. `data-line` is each event's line in the
/// log.
pub fn write_log(scene: &Scene, execution: &Execution, theme: Theme, title: &str) -> String {
    // Version vectors are among the fields.
    let has_clocks = execution.clocks != ClockKind::Inferred && !execution.has_version_vectors();
    let host = |n: RecordId| &execution.hosts[execution.events[n as usize].host as usize];
    write_scene(scene, theme, title, "", None, &|part| match part {
        ShapeOwner::Event(n) => {
            let event = &execution.events[n as usize];
            let entries = event.clock.iter().take(TOOLTIP_ENTRIES_MAX);
            let mut clock = Vec::from_iter(
                entries.map(|(host, entry)| format!("{}: {entry}", execution.hosts[host as usize])),
            );
            if event.clock.len() > TOOLTIP_ENTRIES_MAX {
                clock.push("…".into());
            }
            let fields = event
                .fields
                .iter()
                .map(|(name, value)| format!("{name}: {value}"));
            let mut lines = vec![
                event.text.to_string(),
                format!("{}, line {}", host(n), event.line),
            ];
            if has_clocks {
                lines.push(clock.join(", "));
            }
            lines.extend(fields);
            (
                format!("data-event=\"{n}\" data-line=\"{}\"", event.line),
                lines,
            )
        }
        ShapeOwner::Arrow(place) => {
            let arrow = &scene.arrows[place];
            let mut title = match arrow.end {
                Some(end) if end == arrow.origin => format!("to {}", host(end)),
                Some(end) => format!("{} to {}", host(arrow.origin), host(end)),
                None => format!("from {}", host(arrow.origin)),
            };
            title += if execution.clocks == ClockKind::Inferred {
                " (inferred)"
            } else {
                ""
            };
            (format!("data-message=\"{}\"", arrow.message), vec![title])
        }
    })
}

/// Writes a scene from `lay_out_history`. `data-line` is the line of each
/// call.
pub fn write_history(scene: &Scene, history: &History, theme: Theme, title: &str) -> String {
    write_scene(scene, theme, title, "", None, &|part| {
        let n = match part {
            ShapeOwner::Event(n) => n as usize,
            ShapeOwner::Arrow(n) => n,
        };
        let operation = &history.operations[n];
        (
            format!(
                "data-operation=\"{n}\" data-line=\"{}\"",
                operation.invoked.line
            ),
            vec![describe_operation(operation)],
        )
    })
}

/// The scenario inside an SVG file that [`write`] made.
pub fn extract_scenario(svg: &str) -> Option<String> {
    let start = svg.find(&format!("<metadata id=\"{SCENARIO_ID}\">"))?;
    let text = &svg[start..];
    let text = &text[text.find('>')? + 1..];
    Some(unescape(&text[..text.find("</metadata>")?]))
}

/// Formats a number with at most two decimals and no trailing zeros.
pub fn format_number(value: f32) -> String {
    number(value).to_string()
}

/// The same without an allocation, since a picture consists mostly of numbers.
fn number(value: f32) -> impl fmt::Display {
    let hundredths = (value * 100.0).round() as i64;
    let sign = if hundredths < 0 { "-" } else { "" };
    let whole = hundredths.unsigned_abs() / 100;
    let fraction = hundredths.unsigned_abs() % 100;
    fmt::from_fn(move |f| match fraction {
        0 => write!(f, "{sign}{whole}"),
        _ if fraction.is_multiple_of(10) => write!(f, "{sign}{whole}.{}", fraction / 10),
        _ => write!(f, "{sign}{whole}.{fraction:02}"),
    })
}

fn format_pair((x, y): Point) -> String {
    format!("{} {}", number(x), number(y))
}

fn line_attributes(from: Point, to: Point) -> String {
    let [x1, y1, x2, y2] = [from.0, from.1, to.0, to.1].map(number);
    format!(r#"x1="{x1}" y1="{y1}" x2="{x2}" y2="{y2}""#)
}

fn format_points(points: &[Point]) -> String {
    points
        .iter()
        .map(|(x, y)| format!("{},{}", number(*x), number(*y)))
        .collect::<Vec<_>>()
        .join(" ")
}

fn rect_attributes(r: &Rect) -> String {
    let [x, y, w, h] = [r.x, r.y, r.w, r.h].map(number);
    format!(r#"x="{x}" y="{y}" width="{w}" height="{h}""#)
}

/// Writes shapes for an `<svg>` element of a page. They follow its colour scheme, and its
/// background is `var(--paper)`.
pub fn write_inline(items: &[SceneItem]) -> String {
    let mut out = String::new();
    for group in items.chunk_by(|a, b| a.ink == b.ink) {
        let [light, dark] = [Theme::Light, Theme::Dark].map(|theme| theme.hex(group[0].ink));
        let _ = write!(out, "<g style=\"color:light-dark({light},{dark})\">");
        group
            .iter()
            .for_each(|item| write_shape(&mut out, item, "currentColor", "var(--paper)"));
        out.push_str("</g>");
    }
    out
}

fn write_shape(out: &mut String, item: &SceneItem, ink: &str, paper: &str) {
    let stroke = |width: f32| format!(r#"stroke="{ink}" stroke-width="{}""#, number(width));
    let circle = |at: Point, r: f32, fill: &str| {
        let [x, y, r] = [at.0, at.1, r].map(number);
        format!(r#"circle cx="{x}" cy="{y}" r="{r}" fill="{fill}""#)
    };
    let with_points = |tag: &str, points: &[Point], fill: &str| {
        format!(r#"{tag} points="{}" fill="{fill}""#, format_points(points))
    };
    let alpha = if item.alpha < 0.995 {
        format!(" opacity=\"{}\"", format_number(item.alpha))
    } else {
        String::new()
    };

    let element = match &item.shape {
        Shape::Line {
            from,
            to,
            width,
            dash,
        } => {
            let dash = dash.map_or(String::new(), |dash| {
                format!(r#" stroke-dasharray="{}""#, format_pair(dash))
            });
            format!(
                "line {} {}{dash}",
                line_attributes(*from, *to),
                stroke(*width)
            )
        }
        Shape::Fill(r) => format!(r#"rect {} fill="{ink}""#, rect_attributes(r)),
        Shape::Hatched(r) => format!(r#"rect {} fill="url(#hatch)""#, rect_attributes(r)),
        Shape::Polygon(points) => with_points("polygon", points, ink),
        Shape::Outline { points, width } => format!(
            "{} {} {ROUND_JOINS}",
            with_points("polygon", points, paper),
            stroke(*width)
        ),
        Shape::Path { points, width } => format!(
            "{} {} {ROUND_JOINS}",
            with_points("polyline", points, "none"),
            stroke(*width)
        ),
        Shape::Disc { at, r } => circle(*at, *r, ink),
        Shape::Ring {
            at,
            r,
            width,
            filled,
        } => {
            let fill = if *filled { paper } else { "none" };
            format!("{} {}", circle(*at, *r, fill), stroke(*width))
        }
        // Only a text has drawing and a closing tag, so it is written here.
        Shape::Text {
            at,
            size,
            bold,
            anchor,
            text,
            halo,
            along,
        } => {
            let [x, y, size] = [at.0, at.1, *size].map(number);
            let _ = write!(
                out,
                r#"<text x="{x}" y="{y}" font-size="{size}" fill="{ink}""#
            );
            out.push_str(match anchor {
                TextAnchor::Start => "",
                TextAnchor::Middle => " text-anchor=\"middle\"",
                TextAnchor::End => " text-anchor=\"end\"",
            });
            if *bold {
                out.push_str(" font-weight=\"600\"");
            }
            if *halo {
                let _ = write!(
                    out,
                    r#" stroke="{paper}" stroke-width="3" {ROUND_JOINS} paint-order="stroke""#
                );
            }
            out.push_str(&alpha);
            if let Some((dx, dy)) = *along {
                let degrees = format_number(dy.atan2(dx).to_degrees());
                let _ = write!(out, r#" transform="rotate({degrees} {x} {y})""#);
            }
            let _ = writeln!(out, ">{}</text>", escape(&in_reading_order(text)));
            return;
        }
    };
    let _ = writeln!(out, "<{element}{alpha}/>");
}

/// The figures of one document share their ids, so each would be clipped to the first one's plot.
/// Users' text is not affected, because its quotes are escaped.
pub fn with_unique_ids(svg: &str, number: usize) -> String {
    svg.replace(" id=\"", &format!(" id=\"f{number}-"))
        .replace("=\"url(#", &format!("=\"url(#f{number}-"))
}

/// Text for XML; characters that XML cannot hold become a replacement character.
pub fn escape(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '&' => out.push_str("&amp;"),
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            '"' => out.push_str("&quot;"),
            '\t' | '\n' => out.push(c),
            c if c < ' ' || c == '\u{fffe}' || c == '\u{ffff}' || c == '\r' => out.push('\u{fffd}'),
            c => out.push(c),
        }
    }
    out
}

fn unescape(text: &str) -> String {
    text.replace("&quot;", "\"")
        .replace("&gt;", ">")
        .replace("&lt;", "<")
        .replace("&amp;", "&")
}

/// The lines of an arrow's tooltip.
fn arrow_lines(run: &Run, arrow: &ArrowHitbox) -> Vec<String> {
    let at = |id: RecordId| format_ms(run.trace().record(id).at_us);
    let description = match arrow.message {
        NONE => "link-layer acknowledgement".into(),
        id if arrow.link => format!("link-layer frame: {}", tooltips::describe_message(run, id)),
        id => tooltips::describe_message(run, id),
    };
    let copy = if arrow.copy > 1 {
        format!(", copy {}", arrow.copy)
    } else {
        String::new()
    };
    let sent = format!("sent at {}", at(arrow.origin));
    let end = match arrow.end {
        None => "in transit".into(),
        Some(id) if run.trace().record(id).kind == RecordKind::Drop => {
            format!("lost at {}", at(id))
        }
        Some(id) => format!("received at {}", at(id)),
    };
    vec![format!("{description}{copy}"), format!("{sent}, {end}")]
}
