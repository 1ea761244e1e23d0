//! Prepares EDN for a parser that is recursive and has no numbers of arbitrary precision.

use crate::parse::LineError;
use crate::parse::value::DEPTH_MAX;
use std::borrow::Cow;

/// The tag of a number that is passed through the parser as a string, so that none of its digits
/// are lost.
pub(super) const NUMBER_TAG: &str = "lightcone/number";

/// Refuses nesting that would overflow the stack, and tags numbers such as `1N` and `1.5M`.
pub(super) fn preprocess(text: &str) -> Result<Cow<'_, str>, LineError> {
    let mut out = String::new();
    let mut copied = 0;
    let mut offset = 0;
    // The first bytes of the brackets and tags that are open. A tag ends with the value that
    // follows it.
    let mut open: Vec<u8> = Vec::new();
    while offset < text.len() {
        let token = &text
            [offset..text.ceil_char_boundary(offset + token_length(&text.as_bytes()[offset..]))];
        match token.as_bytes() {
            // A comment or white space.
            [b';' | b',' | ..=b' ', ..] => {}
            // `#_` discards the next value.
            [b'#', b'_'] => open.push(b'_'),
            // A bracket or a tag. `##Inf` is a value.
            [first @ (b'[' | b'{' | b'(' | b'#'), ..] if !token.starts_with("##") => {
                open.push(*first)
            }
            value => {
                if matches!(value, b"]" | b"}" | b")") {
                    open.pop();
                }

                // A value is complete. That ends its tags, and one `#_` before them.
                while open.pop_if(|kind| *kind == b'#').is_some() {}
                open.pop_if(|kind| *kind == b'_');

                if let Some(digits) = exact_number(token) {
                    out.extend([&text[copied..offset], "#", NUMBER_TAG, " \"", digits, "\""]);
                    copied = offset + token.len();
                }
            }
        }
        if open.len() > 4 * DEPTH_MAX {
            let line = 1 + text[..offset].matches('\n').count();
            return Err(LineError::new(
                line,
                format!("this value is nested more than {DEPTH_MAX} levels deep"),
            ));
        }
        offset += token.len();
    }
    Ok(if copied == 0 {
        text.into()
    } else {
        (out + &text[copied..]).into()
    })
}

fn token_length(rest: &[u8]) -> usize {
    let is_boundary = |byte: &u8| {
        matches!(
            byte,
            0..=b' ' | b',' | b';' | b'"' | b'[' | b']' | b'{' | b'}' | b'(' | b')'
        )
    };
    let length = match rest {
        [b'\\', ..] | [b'#', b'_', ..] => Some(2),
        [b';', ..] => rest.iter().position(|byte| *byte == b'\n'),
        [b'"', inside @ ..] => {
            let mut escaped = false;
            let closes = |byte: &u8| {
                let closes = *byte == b'"' && !escaped;
                escaped = !escaped && *byte == b'\\';
                closes
            };
            inside.iter().position(closes).map(|end| end + 2)
        }
        _ => rest.iter().position(is_boundary).map(|end| end.max(1)),
    };
    length.unwrap_or(rest.len())
}

/// The digits of a number with the suffix `N` or `M`, or of an integer that does not fit into 64
/// bits.
fn exact_number(token: &str) -> Option<&str> {
    let unsigned = token.strip_prefix(['-', '+']).unwrap_or(token);
    if !unsigned.starts_with(|c: char| c.is_ascii_digit()) {
        return None;
    }
    let is_huge = unsigned.len() > 18 && unsigned.bytes().all(|b| b.is_ascii_digit());
    let digits = token
        .strip_suffix(['N', 'M'])
        .or(is_huge.then_some(token))?
        .trim_start_matches('+');
    let has_fraction = digits.contains('.') && !digits.contains(['e', 'E']);
    let digits = if has_fraction {
        digits.trim_end_matches('0').trim_end_matches('.')
    } else {
        digits
    };
    digits
        .bytes()
        .all(|b| b.is_ascii_digit() || b".eE+-".contains(&b))
        .then_some(digits)
}
