//! Finds links in what students hand in: plain text, mail and HTML, where a link may be broken
//! across lines or sit inside a mail filter's redirect.

use super::{PACKED_PREFIX, unpack};
use std::ops::Range;

const GUIDE_KEY: &str = "guide=";
/// Characters that break a line or are invisible, as a URL or HTML spells them. `&gt;` quotes a
/// line of a mail.
const ENCODED_BREAKS: [&str; 8] = ["%0A", "%0D", "%20", "%0a", "%0d", "&shy;", "&nbsp;", "&gt;"];
/// The longest numeric entity, such as `&#x10FFFF;`.
const ENTITY_BYTES_MAX: usize = 10;

/// The compressed contents of the links in a text, in order. Equal links are all listed, since they
/// may come from different students, except where markup gives one link twice: as the target and as
/// the text.
pub(crate) fn find_packed_links(text: &str) -> Vec<String> {
    let CompactText { text, anchors } = CompactText::new(text);
    let key = format!("{GUIDE_KEY}{PACKED_PREFIX}");
    let starts: Vec<usize> = text.match_indices(&key).map(|(start, _)| start).collect();
    let mut links = Vec::<String>::new();
    let mut previous = None::<Range<usize>>;
    for (i, &start) in starts.iter().enumerate() {
        let rest = &text[start + key.len()..starts.get(i + 1).copied().unwrap_or(text.len())];
        let packed = rest
            .split(|c: char| !c.is_ascii_alphanumeric() && !"-_".contains(c))
            .next()
            .unwrap_or(rest);
        let repeats = previous
            .replace(start..start + key.len() + packed.len())
            .is_some_and(|previous| {
                let anchor = anchors.get(anchors.partition_point(|anchor| anchor.end <= start));
                anchor.is_some_and(|anchor| anchor.contains(&previous.start))
                    || joins_text_and_target(&text[previous.end..start])
            });

        // An editor may shorten the text, or make only the first line of a broken link the target.
        // So of a text and its target, keep whichever unpacks, and both only if they differ.
        if repeats && let Some(last) = links.last_mut() {
            match (unpack(last), unpack(packed)) {
                (None, _) => *last = packed.into(),
                (Some(first), Some(second)) if first != second => links.push(packed.into()),
                (Some(_), _) => {}
            }
        } else {
            links.push(packed.into());
        }
    }
    links
}

/// Whether the text between two links makes the second the target of the first: `LINK <LINK>` or
/// `[LINK](LINK)`.
fn joins_text_and_target(between: &str) -> bool {
    let after_step = between.trim_start_matches(|c: char| c == '.' || c.is_ascii_digit());
    after_step.starts_with('<') || after_step.starts_with("](")
}

/// A text without anything that may interrupt a link: white space, tags and the marks of quoted
/// mail.
struct CompactText {
    text: String,
    /// Where the `<a>` elements were, in order.
    anchors: Vec<Range<usize>>,
}

impl CompactText {
    fn new(source: &str) -> CompactText {
        let is_quoted_printable =
            source.contains("guide=3D") || source.contains("quoted-printable");
        let decoded = is_quoted_printable.then(|| {
            source
                .replace("=\r\n", "")
                .replace("=\n", "")
                .replace("=3D", "=")
        });
        let mut rest = decoded.as_deref().unwrap_or(source);
        let mut text = String::new();
        let mut anchors = Vec::new();
        let mut anchor_start = None;
        let mut is_line_start = true;
        while let Some(first) = rest.chars().next() {
            if let Some((name, tag)) = leading_tag(rest) {
                if name.eq_ignore_ascii_case("a") {
                    anchor_start = Some(text.len());
                } else if name.eq_ignore_ascii_case("/a") {
                    anchors.extend(anchor_start.take().map(|start| start..text.len()));
                }
                // Attributes such as `href` may hold a link.
                if tag.contains("guide") {
                    text += &CompactText::new(&tag[1..]).text;
                }
                rest = &rest[tag.len()..];
            } else if let Some(after) = ENCODED_BREAKS
                .iter()
                .find_map(|encoded| rest.strip_prefix(encoded))
            {
                rest = after;
            } else {
                let (c, bytes) = leading_encoded_char(rest).unwrap_or((first, first.len_utf8()));
                let is_invisible = c.is_whitespace()
                    || matches!(c, '\u{ad}' | '\u{200b}' | '\u{2060}' | '\u{feff}');
                let is_quote_mark = is_line_start && c == '>';
                if !is_invisible && !is_quote_mark {
                    text.push(c);
                    is_line_start = false;
                }
                is_line_start |= c == '\n';
                rest = &rest[bytes..];
            }
        }
        CompactText { text, anchors }
    }
}

/// The name and the whole text of the HTML tag at the start. `<https://…>` is not one.
fn leading_tag(text: &str) -> Option<(&str, &str)> {
    let inner = text.strip_prefix('<')?;
    let inner = &inner[..inner
        .find(['<', '>'])
        .filter(|&end| inner[end..].starts_with('>'))?];
    let name = inner
        .split(char::is_whitespace)
        .next()?
        .trim_end_matches('/');
    let letters = name.trim_start_matches('/');
    let is_name = !letters.is_empty()
        && letters
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || c == ':');
    is_name.then(|| (name, &text[..inner.len() + 2]))
}

/// The character that a numeric entity or an encoded equals sign at the start stands for, and the
/// length of its code.
fn leading_encoded_char(text: &str) -> Option<(char, usize)> {
    if text.starts_with("%3D") || text.starts_with("%3d") {
        return Some(('=', 3));
    }
    let code = text.strip_prefix("&#")?;
    let code = &code[..code
        .bytes()
        .take(ENTITY_BYTES_MAX)
        .position(|byte| byte == b';')?];
    let number = code
        .strip_prefix(['x', 'X'])
        .map_or_else(|| code.parse(), |hex| u32::from_str_radix(hex, 16));
    Some((char::from_u32(number.ok()?)?, code.len() + 3))
}
