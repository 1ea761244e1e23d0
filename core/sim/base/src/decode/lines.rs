//! Removes what editors and terminals add to lines. Line numbers stay the same.

use std::borrow::Cow;

/// The text with `\n` line ends and without byte order marks, which concatenated files also have in
/// the middle.
pub fn normalize_lines(text: &str) -> Cow<'_, str> {
    if !text.contains('\r') && !text.contains('\u{feff}') {
        return Cow::Borrowed(text);
    }
    let line_end = if text.contains('\n') { '\n' } else { '\r' };
    let lines: Vec<&str> = text
        .split(line_end)
        .map(|line| line.trim_start_matches('\u{feff}').trim_matches('\r'))
        .collect();
    Cow::Owned(lines.join("\n"))
}

/// The text without terminal escape sequences (ECMA-48), or `None` if it has none.
pub fn strip_ansi_escapes(text: &str) -> Option<String> {
    // rsyslog writes the escape character in octal.
    if text.contains("#033[") {
        return strip_ansi_escapes(&text.replace("#033[", "\x1b["));
    }
    let (first, rest) = text.split_once('\x1b')?;
    Some(
        std::iter::once(first)
            .chain(rest.split('\x1b').map(skip_escape_sequence))
            .collect(),
    )
}

/// Skips the rest of a sequence whose escape character has been removed.
fn skip_escape_sequence(text: &str) -> &str {
    if text.starts_with(']') {
        // A window title or a link ends with a bell or with the next escape character.
        return text
            .find(['\x07', '\n'])
            .map_or("", |end| text[end..].trim_start_matches('\x07'));
    }
    let rest = match text.strip_prefix('[') {
        Some(parameters) => parameters.trim_start_matches(|c| ('0'..='?').contains(&c)),
        None => text.trim_start_matches(['(', ')']),
    };
    rest.strip_prefix(|c| ('0'..='~').contains(&c))
        .unwrap_or(rest)
}
