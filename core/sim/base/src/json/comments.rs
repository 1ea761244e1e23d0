//! Repairs JSON that was pasted from a word processor, a chat or source code. Line numbers stay the
//! same.

use crate::decode::DecodedText;
use serde::de::IgnoredAny;

const DOUBLE_QUOTES: [char; 6] = ['"', '“', '”', '„', '«', '»'];
const CURLY_QUOTES_REPAIR: &str = "curly quotes";

/// Removes a Markdown fence, comments and trailing commas, and straightens curly quotes. Valid JSON
/// is returned unchanged. Other syntax errors are left for the strict reader to report.
///
/// # Errors
/// If the text is empty or the repair would be a guess.
pub fn repair(text: &str) -> Result<DecodedText, String> {
    if text.trim().is_empty() {
        return Err("this file is empty".into());
    }
    let mut repairer = Repairer::default();
    let unfenced = repairer.strip_markdown_fence(text)?;
    let mut rest = unfenced.as_str();
    while let Some(first) = rest.chars().next() {
        rest = &rest[repairer.copy_token(first, rest)?..];
    }
    if let Some((_, line)) = repairer
        .repairs
        .iter()
        .find(|(kind, _)| *kind == CURLY_QUOTES_REPAIR)
        && let Err(e) = serde_json::from_str::<IgnoredAny>(&repairer.out)
    {
        return Err(format!(
            "line {line} has curly quotes, and the JSON is invalid even with straight quotes: {e}"
        ));
    }
    let descriptions: Vec<String> = repairer
        .repairs
        .iter()
        .map(|(kind, line)| format!("{kind} (line {line})"))
        .collect();
    let note = (!descriptions.is_empty())
        .then(|| format!("this was read as JSON despite {}", descriptions.join(", ")));
    Ok(DecodedText {
        text: repairer.out,
        notes: note.into_iter().collect(),
    })
}

#[derive(Default)]
struct Repairer {
    out: String,
    /// Each kind of repair, with the first line that needed it.
    repairs: Vec<(&'static str, usize)>,
    /// The position in `out` of the last character that is not white space.
    last_token_offset: usize,
}

impl Repairer {
    fn line_number(&self, offset: usize) -> usize {
        1 + self.out[..offset].matches('\n').count()
    }

    fn record_repair(&mut self, kind: &'static str, offset: usize) {
        if self.repairs.iter().all(|(recorded, _)| *recorded != kind) {
            self.repairs.push((kind, self.line_number(offset)));
        }
    }

    /// The contents of the fenced block that holds an object, or the whole text if there is no
    /// fence.
    fn strip_markdown_fence(&mut self, text: &str) -> Result<String, String> {
        let is_fence = |line: &&str| {
            line.trim_start().starts_with("```") || line.trim_start().starts_with("~~~")
        };
        let lines: Vec<&str> = text.split('\n').collect();
        let Some(first) = lines.iter().position(is_fence) else {
            return Ok(text.into());
        };
        self.repairs.push(("a Markdown fence", first + 1));
        let mut blocks = Vec::new();
        let mut lines_before = 0;
        for (n, block) in lines.split(is_fence).enumerate() {
            // The pieces between fence lines are alternately outside and inside a fence.
            let is_fenced = n % 2 == 1;
            if is_fenced && block.iter().any(|line| line.contains('{')) {
                blocks.push((lines_before, block));
            }
            lines_before += block.len() + 1;
        }
        match blocks[..] {
            [(lines_before, block)] => Ok("\n".repeat(lines_before) + &block.join("\n")),
            _ => Err(format!(
                "line {}: expected one JSON object in a Markdown fence, found {}",
                first + 1,
                blocks.len()
            )),
        }
    }

    /// Copies or repairs the token at the start of `rest`, and returns its length.
    fn copy_token(&mut self, first: char, rest: &str) -> Result<usize, String> {
        let offset = self.out.len();
        if first == '#' || rest.starts_with("//") {
            self.record_repair("a comment", offset);
            return Ok(rest.find('\n').unwrap_or(rest.len()));
        }
        if let Some(inside) = rest.strip_prefix("/*") {
            self.record_repair("a comment", offset);
            let end = inside.find("*/").ok_or_else(|| {
                format!(
                    "line {}: this comment is not closed",
                    self.line_number(offset)
                )
            })?;
            // Replace the comment with spaces, but keep its line breaks.
            let comment_len = "/*".len() + end + "*/".len();
            self.out.extend(
                rest[..comment_len]
                    .chars()
                    .map(|c| if c == '\n' { c } else { ' ' }),
            );
            return Ok(comment_len);
        }
        if DOUBLE_QUOTES.contains(&first) {
            return Ok(self.copy_string(first, rest));
        }
        match first {
            '\'' | '‘' | '’'
                if self.out[self.last_token_offset..].starts_with(['{', '[', ',', ':']) =>
            {
                return Err(format!(
                    "line {}: JSON needs double quotes, not single quotes",
                    self.line_number(offset)
                ));
            }
            _ if first.is_ascii_whitespace() => self.out.push(first),
            _ if first.is_whitespace() || matches!(first, '\u{200b}' | '\u{feff}') => {
                self.out.push(' ')
            }
            _ => {
                if matches!(first, '}' | ']') && self.out[self.last_token_offset..].starts_with(',')
                {
                    self.record_repair("a trailing comma", self.last_token_offset);
                    self.out
                        .replace_range(self.last_token_offset..=self.last_token_offset, " ");
                }
                self.last_token_offset = offset;
                self.out.push(first);
            }
        }
        Ok(first.len_utf8())
    }

    /// Copies the string at the start of `rest`, and returns its length in bytes. Between straight
    /// quotes, curly quotes are ordinary text.
    fn copy_string(&mut self, quote: char, rest: &str) -> usize {
        self.last_token_offset = self.out.len();
        self.out.push('"');
        let mut escaped = false;
        let mut curly_inside = false;
        let mut length = rest.len();
        for (offset, c) in rest.char_indices().skip(1) {
            let is_quote = DOUBLE_QUOTES.contains(&c);
            let c_out = if is_quote && quote != '"' { '"' } else { c };
            self.out.push(c_out);
            if c_out == '"' && !escaped {
                length = offset + c.len_utf8();
                break;
            }
            curly_inside |= is_quote && c != '"';
            escaped = !escaped && c == '\\';
        }
        // A string wrongly closed with a curly quote runs on, and ends where JSON does not allow it
        // to.
        let overran = curly_inside
            && !rest[length..]
                .trim_start()
                .starts_with([',', ':', '}', ']', '/', '#']);
        if quote != '"' || overran {
            self.record_repair(CURLY_QUOTES_REPAIR, self.last_token_offset);
        }
        length
    }
}
