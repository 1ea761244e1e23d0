//! Splits the texts of an SVG into runs of one script.
//!
//! usvg shapes a whole text by the rules of its first script, and cannot mix fonts that have
//! different ligatures. A `tspan` with a coordinate is shaped on its own.

use lightcone_diagram::write::svg::escape;
use resvg::usvg::roxmltree::{Document, Node};
use unicode_bidi::{Level, ParagraphBidiInfo};
use unicode_script::{Script, UnicodeScript};
use unicode_segmentation::UnicodeSegmentation;

const RIGHT_TO_LEFT_MARK: char = '\u{200f}';

/// `measure` gives the width of the only text in an SVG.
pub fn split_texts(svg: &str, measure: &dyn Fn(&str) -> Option<f32>) -> Option<String> {
    let document = Document::parse(svg).ok()?;
    let mut out = String::new();
    let mut copied = 0;
    for element in document
        .descendants()
        .filter(|node| node.has_tag_name("text"))
    {
        if text_nodes(element).any(|(_, text)| !text.is_ascii() && runs(text) != [text]) {
            out += &svg[copied..element.range().start];
            out += &split_element(element, measure).unwrap_or_else(|| svg[element.range()].into());
            copied = element.range().end;
        }
    }
    Some(out + &svg[copied..])
}

fn text_nodes<'a>(element: Node<'a, 'a>) -> impl Iterator<Item = (Node<'a, 'a>, &'a str)> {
    element
        .descendants()
        .filter(Node::is_text)
        .filter_map(|node| Some((node, node.text()?)))
}

fn split_element(element: Node<'_, '_>, measure: &dyn Fn(&str) -> Option<f32>) -> Option<String> {
    let x = element.attribute("x")?.parse::<f32>().ok()?;
    let y = element.attribute("y")?;
    let mut spans = String::new();
    for (node, text) in text_nodes(element) {
        let style = node
            .parent()
            .filter(|span| *span != element)
            .map(|span| attributes(span, &[]))
            .unwrap_or_default();
        spans.extend(
            runs(text)
                .into_iter()
                .map(|run| format!("<tspan y=\"{y}\"{style}>{}</tspan>", escape(&run))),
        );
    }
    let text = |x: f32, omitted: &str| {
        let style = attributes(element, &["x", "text-anchor", omitted]);
        format!("<text xml:space=\"preserve\" x=\"{x}\"{style}>{spans}</text>")
    };
    // An anchor would apply to each run.
    let width = || {
        measure(&format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\">{}</svg>",
            text(0.0, "")
        ))
    };
    let left = match element.attribute("text-anchor") {
        Some("middle") => x - width()? / 2.0,
        Some("end") => x - width()?,
        _ => x,
    };
    // All halos come first, or each would cover the end of the previous run.
    let halo = element
        .has_attribute("stroke")
        .then(|| format!("<g fill=\"none\">{}</g>", text(left, "fill")));
    Some(halo.unwrap_or_default() + &text(left, "stroke"))
}

fn attributes(element: Node<'_, '_>, omitted: &[&str]) -> String {
    let kept = element
        .attributes()
        .filter(|attribute| !omitted.contains(&attribute.name()));
    kept.map(|attribute| format!(" {}=\"{}\"", attribute.name(), escape(attribute.value())))
        .collect()
}

/// The runs of a text from left to right, as Unicode's bidirectional algorithm orders them.
pub fn runs(text: &str) -> Vec<String> {
    let bidi = ParagraphBidiInfo::new(text, Some(Level::ltr()));
    let (levels, ranges) = bidi.visual_runs(0..text.len());
    let is_mark = |c: char| matches!(c, '\u{200e}' | '\u{202a}'..='\u{202e}');
    let mut runs = Vec::new();
    for range in ranges {
        let run = text[range.clone()].replace(is_mark, "");
        if levels[range.start].is_ltr() {
            runs.extend(runs_of_one_script(&run).into_iter().map(String::from));
        } else {
            // usvg orders each run again. The marks keep punctuation at its ends in place.
            runs.push(format!("{RIGHT_TO_LEFT_MARK}{run}{RIGHT_TO_LEFT_MARK}"));
        }
    }
    runs.retain(|run| !run.is_empty());
    runs
}

/// Each symbol is a run too.
fn runs_of_one_script(text: &str) -> Vec<&str> {
    let mut runs = Vec::new();
    let mut start = 0;
    let mut current = Script::Latin;
    for (at, grapheme) in text.grapheme_indices(true) {
        let first = grapheme.chars().next().expect("a grapheme is not empty");
        let script = if grapheme.is_ascii() {
            Script::Latin
        } else {
            first.script()
        };
        if at > 0 && (script != current || script == Script::Common) {
            runs.push(&text[start..at]);
            start = at;
        }
        current = script;
    }
    runs.push(&text[start..]);
    runs
}
