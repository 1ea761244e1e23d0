//! Repairs JSON that was pasted from a word processor, a chat or source code. Line numbers stay the same.

use crate::text::Decoded;
use serde::de::IgnoredAny;

const DOUBLE_QUOTES: [char; 6] = ['"', '“', '”', '„', '«', '»'];
const CURLY: &str = "curly quotes";

/// Removes a Markdown fence, comments and trailing commas, and straightens curly quotes. Valid JSON is returned
/// unchanged. Other syntax errors are left for the strict reader to report.
///
/// # Errors
/// If the text is empty or the repair would be a guess.
pub fn repair(text: &str) -> Result<Decoded, String> {
    if text.trim().is_empty() {
        return Err("this file is empty".into());
    }
    let mut repair = Repair::default();
    let unfenced = repair.unfence(text)?;
    let mut rest = unfenced.as_str();
    while let Some(first) = rest.chars().next() {
        rest = &rest[repair.token(first, rest)?..];
    }
    if let Some((_, line)) = repair.found.iter().find(|(what, _)| *what == CURLY)
        && let Err(e) = serde_json::from_str::<IgnoredAny>(&repair.out)
    {
        return Err(format!("line {line} has curly quotes, and the JSON is invalid even with straight quotes: {e}"));
    }
    let found: Vec<String> = repair.found.iter().map(|(what, line)| format!("{what} (line {line})")).collect();
    let note = (!found.is_empty()).then(|| format!("this was read as JSON despite {}", found.join(", ")));
    Ok(Decoded { text: repair.out, notes: note.into_iter().collect() })
}

#[derive(Default)]
struct Repair {
    out: String,
    /// Each kind of repair, with the first line that needed it.
    found: Vec<(&'static str, usize)>,
    /// The position in `out` of the last character that is not white space.
    last: usize,
}

impl Repair {
    fn line(&self, at: usize) -> usize {
        1 + self.out[..at].matches('\n').count()
    }

    fn note(&mut self, what: &'static str, at: usize) {
        if self.found.iter().all(|(known, _)| *known != what) {
            self.found.push((what, self.line(at)));
        }
    }

    /// The contents of the fenced block that holds an object, or the whole text if there is no fence.
    fn unfence(&mut self, text: &str) -> Result<String, String> {
        let is_fence = |line: &&str| line.trim_start().starts_with("```") || line.trim_start().starts_with("~~~");
        let lines: Vec<&str> = text.split('\n').collect();
        let Some(first) = lines.iter().position(is_fence) else { return Ok(text.into()) };
        self.found.push(("a Markdown fence", first + 1));
        let mut blocks = Vec::new();
        let mut before = 0;
        for (n, block) in lines.split(is_fence).enumerate() {
            if n % 2 == 1 && block.iter().any(|line| line.contains('{')) {
                blocks.push((before, block));
            }
            before += block.len() + 1;
        }
        match blocks[..] {
            [(before, block)] => Ok("\n".repeat(before) + &block.join("\n")),
            _ => {
                Err(format!("line {}: expected one JSON object in a Markdown fence, found {}", first + 1, blocks.len()))
            }
        }
    }

    /// Copies or repairs the token at the start of `rest`, and returns its length.
    fn token(&mut self, first: char, rest: &str) -> Result<usize, String> {
        let at = self.out.len();
        if first == '#' || rest.starts_with("//") {
            self.note("a comment", at);
            return Ok(rest.find('\n').unwrap_or(rest.len()));
        }
        if let Some(inside) = rest.strip_prefix("/*") {
            self.note("a comment", at);
            let end = inside.find("*/").ok_or_else(|| format!("line {}: this comment is not closed", self.line(at)))?;
            self.out.extend(rest[..end + 4].chars().map(|c| if c == '\n' { c } else { ' ' }));
            return Ok(end + 4);
        }
        match first {
            _ if DOUBLE_QUOTES.contains(&first) => return Ok(self.string(first, rest)),
            '\'' | '‘' | '’' if self.out[self.last..].starts_with(['{', '[', ',', ':']) => {
                return Err(format!("line {}: JSON needs double quotes, not single quotes", self.line(at)));
            }
            _ if first.is_ascii_whitespace() => self.out.push(first),
            _ if first.is_whitespace() || matches!(first, '\u{200b}' | '\u{feff}') => self.out.push(' '),
            _ => {
                if matches!(first, '}' | ']') && self.out[self.last..].starts_with(',') {
                    self.note("a trailing comma", self.last);
                    self.out.replace_range(self.last..=self.last, " ");
                }
                self.last = at;
                self.out.push(first);
            }
        }
        Ok(first.len_utf8())
    }

    /// Copies a string. Between straight quotes, curly quotes are ordinary text.
    fn string(&mut self, quote: char, rest: &str) -> usize {
        self.last = self.out.len();
        self.out.push('"');
        let (mut escaped, mut curly_inside) = (false, false);
        let mut length = rest.len();
        for (at, c) in rest.char_indices().skip(1) {
            let is_quote = DOUBLE_QUOTES.contains(&c);
            let c_out = if is_quote && quote != '"' { '"' } else { c };
            self.out.push(c_out);
            if c_out == '"' && !escaped {
                length = at + c.len_utf8();
                break;
            }
            curly_inside |= is_quote && c != '"';
            escaped = !escaped && c == '\\';
        }
        // A string wrongly closed with a curly quote runs on, and ends where JSON does not allow it to.
        let ran_on = curly_inside && !rest[length..].trim_start().starts_with([',', ':', '}', ']', '/', '#']);
        if quote != '"' || ran_on {
            self.note(CURLY, self.last);
        }
        length
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    #[test]
    fn valid_json_is_unchanged() {
        let text = r#"{"a": "“x” // y /* ``` ,] # ' \" \\", "b": [1, 2]}"#;
        assert_eq!(repair(text), Ok(Decoded { text: text.into(), notes: Vec::new() }));
    }

    #[test]
    fn repairs_keep_the_value_and_name_the_line() {
        for (text, note) in [
            ("{\u{a0}„a“: [“x//y”] }", "curly quotes (line 1)"),
            ("{\n\"a\": [\"x//y\",], // it's mine\n}", "a trailing comma (line 2), a comment (line 2)"),
            ("/* one\ntwo */ {\"a\": [\"x//y\"],}", "a comment (line 1), a trailing comma (line 2)"),
            ("Here's one:\n```json\n{\"a\": [\"x//y\"]}\n```\nThen:\n```sh\nls\n```", "fence (line 2)"),
        ] {
            let repaired = repair(text).expect(text);
            assert_eq!(serde_json::from_str::<Value>(&repaired.text).expect(text), json!({"a": ["x//y"]}));
            assert!(repaired.notes[0].ends_with(note), "{:?}", repaired.notes);
        }
    }

    #[test]
    fn ambiguous_text_is_refused_with_its_cause() {
        for (text, words) in [
            ("{“a”: “the “best” one”}", "curly quotes"),
            ("{\"a\": \"x”, \"b\": 1}", "curly quotes"),
            ("```\n{}\n```\n```\n{}\n```", "fence, found 2"),
            ("{\n/* open", "line 2: this comment"),
            ("{'a': 1}", "single quotes"),
            (" \n", "empty"),
        ] {
            assert!(repair(text).expect_err(text).contains(words), "{text}");
        }
    }
}
