//! Prepares JSON that a person has written or pasted for the strict reader.

use serde::de::IgnoredAny;

/// Replaces comments and trailing commas by spaces, so that lines and columns stay the same.
///
/// # Errors
/// If the text is empty, or has the marks of a chat or a word processor. Other syntax errors are left
/// for the strict reader to report.
pub fn strip_comments(text: &str) -> Result<String, String> {
    if text.trim().is_empty() {
        return Err("this file is empty".into());
    }
    let mut bytes = text.as_bytes().to_vec();
    if json_strip_comments::strip_slice(&mut bytes).is_err() {
        // Its error has no line. The same place is a syntax error in the text as it is.
        bytes = text.into();
    }
    // The library also blanks the line ends within a comment.
    for (offset, _) in text.match_indices('\n') {
        bytes[offset] = b'\n';
    }
    let json = String::from_utf8_lossy(&bytes).into_owned();
    let Err(error) = serde_json::from_str::<IgnoredAny>(&json) else {
        return Ok(json);
    };

    let is_fence = |line: &str| line.trim_start().starts_with("```");
    if let Some(index) = json.lines().position(is_fence) {
        let line = index + 1;
        return Err(format!(
            "line {line} is a Markdown fence; keep only the JSON inside it"
        ));
    }
    let line = error.line();
    let rest = json.lines().nth(line.saturating_sub(1));
    let rest = rest.and_then(|text| text.get(error.column().checked_sub(1)?..));
    let cause = match rest.and_then(|rest| rest.chars().next()) {
        Some('“' | '”' | '„' | '«' | '»') => "curly quotes, but JSON needs straight ones",
        Some('\'' | '‘' | '’') => "single quotes, but JSON needs double ones",
        Some('\u{a0}') => "a no-break space, but JSON needs an ordinary one",
        _ => return Ok(json),
    };
    Err(format!("line {line} has {cause}"))
}
