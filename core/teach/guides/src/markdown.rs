//! Markdown to HTML: paragraphs, lists, emphasis, code and links that stay on the page. Nothing
//! else.

use crate::guide::{GuideLink, LinkTarget, check_known_name};
use crate::language::{EventRef, PANELS};
use crate::parse::BLOCK_TAGS;
use crate::{GuideError, error_at, fail_at};
use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag, TagEnd, html};

/// Renders a text that starts at line `first_line`, and adds its links to `links`.
pub(crate) fn render_block(
    markdown: &str,
    first_line: usize,
    links: &mut Vec<GuideLink>,
) -> Result<String, GuideError> {
    let line_ends: Vec<usize> = markdown.match_indices('\n').map(|(i, _)| i).collect();
    let mut events = Vec::new();
    for (event, range) in Parser::new(markdown).into_offset_iter() {
        let line = first_line + line_ends.partition_point(|end| *end < range.start);
        events.push(
            sanitise_event(event, |target| links.push(GuideLink { line, target }))
                .map_err(error_at(line))?,
        );
    }
    let mut html = String::new();
    html::push_html(&mut html, events.into_iter());
    Ok(html.trim().to_string())
}

/// Renders one paragraph without its `<p>` tags.
pub(crate) fn render_inline(
    markdown: &str,
    line: usize,
    links: &mut Vec<GuideLink>,
) -> Result<String, GuideError> {
    let html = render_block(markdown, line, links)?;
    let inner = html
        .strip_prefix("<p>")
        .and_then(|h| h.strip_suffix("</p>"));
    match inner.filter(|inner| !inner.contains("<p>")) {
        Some(inner) => Ok(inner.to_string()),
        None => fail_at(line, "expected one paragraph of text"),
    }
}

/// Rejects unsupported Markdown, and turns links into buttons that highlight their targets.
fn sanitise_event(
    event: Event<'_>,
    on_target: impl FnOnce(LinkTarget),
) -> Result<Event<'_>, String> {
    Ok(match event {
        Event::Start(Tag::Link { dest_url, .. }) => {
            Event::InlineHtml(link_button(&dest_url, on_target)?.into())
        }
        Event::End(TagEnd::Link) => Event::InlineHtml("</button>".into()),
        // The parser has removed all well-formed instruction blocks, so this one is mistyped.
        // Reject it, since it would give its solution away if it were shown as code.
        Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(tag)))
            if BLOCK_TAGS.contains(&&*tag.to_lowercase()) =>
        {
            return Err(format!(
                "start this block with exactly ```{} at the start of the line",
                tag.to_lowercase()
            ));
        }
        // The language of a fenced block would become a class name in the HTML, so drop it.
        Event::Start(Tag::CodeBlock(_)) => Event::Start(Tag::CodeBlock(CodeBlockKind::Indented)),
        Event::Text(text)
            if ["(event:", "(view:"]
                .iter()
                .any(|start| text.contains(start)) =>
        {
            return Err(
                "put a link target with spaces in angle brackets: [text](<event:send P1>)".into(),
            );
        }
        Event::Start(
            Tag::Paragraph
            | Tag::List(_)
            | Tag::Item
            | Tag::Emphasis
            | Tag::Strong
            | Tag::BlockQuote(_),
        )
        | Event::End(_)
        | Event::Text(_)
        | Event::Code(_)
        | Event::SoftBreak
        | Event::HardBreak => event,
        Event::Start(Tag::HtmlBlock) | Event::InlineHtml(_) => {
            return Err("a guide must not contain HTML".into());
        }
        _ => {
            return Err(
                "a guide may contain paragraphs, lists, emphasis, code and links, but nothing else"
                    .into(),
            );
        }
    })
}

fn link_button(destination: &str, on_target: impl FnOnce(LinkTarget)) -> Result<String, String> {
    let (kind, value) = destination.split_once(':').unwrap_or_default();
    match kind {
        "event" => on_target(LinkTarget::Event(EventRef::parse(value)?)),
        "view" => on_target(LinkTarget::View(value.into())),
        "panel" => check_known_name("panel", value, PANELS)?,
        _ => {
            return Err(format!(
                "a link is <event:receive P2 #1>, view:TITLE or panel:NAME, not {destination}"
            ));
        }
    }
    let value = value
        .replace('&', "&amp;")
        .replace('"', "&quot;")
        .replace('<', "&lt;");
    Ok(format!(
        "<button type=\"button\" class=\"link\" data-{kind}=\"{value}\">"
    ))
}
