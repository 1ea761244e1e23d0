//! Markdown to HTML: paragraphs, lists, emphasis, code and links that stay on the page. Nothing else.

use crate::guide::{Target, one_of};
use crate::parse::BLOCKS;
use crate::{Wrong, at, wrong};
use lightcone_core::views::guide::{EventRef, PANELS};
use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag, TagEnd, html};

/// Renders a text that starts at line `first`, and adds its links to `links`.
pub(crate) fn block(markdown: &str, first: usize, links: &mut Vec<(usize, Target)>) -> Result<String, Wrong> {
    let line_ends: Vec<usize> = markdown.match_indices('\n').map(|(i, _)| i).collect();
    let mut events = Vec::new();
    for (event, range) in Parser::new(markdown).into_offset_iter() {
        let line = first + line_ends.partition_point(|end| *end < range.start);
        events.push(allowed(event, |target| links.push((line, target))).map_err(at(line))?);
    }
    let mut html = String::new();
    html::push_html(&mut html, events.into_iter());
    Ok(html.trim().to_string())
}

/// Renders one paragraph without its `<p>` tags.
pub(crate) fn inline(markdown: &str, line: usize, links: &mut Vec<(usize, Target)>) -> Result<String, Wrong> {
    let html = block(markdown, line, links)?;
    let inner = html.strip_prefix("<p>").and_then(|h| h.strip_suffix("</p>"));
    match inner.filter(|inner| !inner.contains("<p>")) {
        Some(inner) => Ok(inner.to_string()),
        None => wrong(line, "expected one paragraph of text"),
    }
}

/// Rejects unsupported Markdown, and turns links into buttons that highlight their targets.
fn allowed(event: Event<'_>, found: impl FnOnce(Target)) -> Result<Event<'_>, String> {
    Ok(match event {
        Event::Start(Tag::Link { dest_url, .. }) => Event::InlineHtml(link(&dest_url, found)?.into()),
        Event::End(TagEnd::Link) => Event::InlineHtml("</button>".into()),
        // Shown as code, a mistyped block would give its solution away.
        Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(tag))) if BLOCKS.contains(&&*tag.to_lowercase()) => {
            return Err(format!("start this block with exactly ```{} at the start of the line", tag.to_lowercase()));
        }
        // The language would become a class name.
        Event::Start(Tag::CodeBlock(_)) => Event::Start(Tag::CodeBlock(CodeBlockKind::Indented)),
        Event::Text(text) if ["(event:", "(view:"].iter().any(|start| text.contains(start)) => {
            return Err("put a link target with spaces in angle brackets: [text](<event:send P1>)".into());
        }
        Event::Start(Tag::Paragraph | Tag::List(_) | Tag::Item | Tag::Emphasis | Tag::Strong | Tag::BlockQuote(_))
        | Event::End(_)
        | Event::Text(_)
        | Event::Code(_)
        | Event::SoftBreak
        | Event::HardBreak => event,
        Event::Start(Tag::HtmlBlock) | Event::InlineHtml(_) => return Err("a guide must not contain HTML".into()),
        _ => return Err("a guide may contain paragraphs, lists, emphasis, code and links, but nothing else".into()),
    })
}

fn link(to: &str, found: impl FnOnce(Target)) -> Result<String, String> {
    let (kind, value) = to.split_once(':').unwrap_or_default();
    match kind {
        "event" => found(Target::Event(EventRef::parse(value)?)),
        "view" => found(Target::View(value.into())),
        "panel" => one_of("panel", value, PANELS)?,
        _ => return Err(format!("a link is <event:receive P2 #1>, view:TITLE or panel:NAME, not {to}")),
    }
    let value = value.replace('&', "&amp;").replace('"', "&quot;").replace('<', "&lt;");
    Ok(format!("<button type=\"button\" class=\"link\" data-{kind}=\"{value}\">"))
}
