//! Jobs and results of the browser's regular expression matcher.

use lightcone_log_import::{ExecutionMatches, LogMatches, UNMATCHED};

/// Time limits for the whole log and for the preview.
const WHOLE_LOG_TIMEOUT_MS: u32 = 20_000;
const PREVIEW_TIMEOUT_MS: u32 = 2_000;

/// A job for the matcher.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MatchJob {
    pub text: String,
    /// The expression that matches events; empty for a known format.
    pub event_regex: String,
    /// The expression that separates executions; may be empty.
    pub delimiter_regex: String,
    /// The named groups of `event_regex`.
    pub groups: Vec<String>,
    /// False for the preview.
    pub is_whole_log: bool,
}

impl MatchJob {
    pub fn timeout_ms(&self) -> u32 {
        if self.is_whole_log {
            WHOLE_LOG_TIMEOUT_MS
        } else {
            PREVIEW_TIMEOUT_MS
        }
    }
}

/// Match offsets in UTF-16 code units.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Utf16Matches {
    /// Per execution: start, end, range of its name and number of matches.
    pub parts: Vec<u32>,
    /// Per match: start and end, then start and end of each group.
    pub rows: Vec<u32>,
}

impl Utf16Matches {
    /// Converts the offsets to bytes.
    pub(crate) fn into_byte_matches(self, job: &MatchJob) -> LogMatches {
        let offsets = Utf16Index::new(&job.text);
        let mut rows = self.rows;
        for at in &mut rows {
            *at = offsets.byte_offset(*at);
        }

        // The rows of all executions follow each other, so each execution takes the next ones.
        let byte = |unit: u32| offsets.byte_offset(unit) as usize;
        let row_width = 2 * (job.groups.len() + 1);
        let mut remaining_rows = rows.as_slice();
        let mut parts = Vec::new();
        let (executions, _) = self.parts.as_chunks::<5>();
        for &[start, end, label_start, label_end, match_count] in executions {
            let label = job.text.get(byte(label_start)..byte(label_end));
            let length = (match_count as usize * row_width).min(remaining_rows.len());
            let (own_rows, later_rows) = remaining_rows.split_at(length);
            remaining_rows = later_rows;
            parts.push(ExecutionMatches {
                label: label.unwrap_or_default().to_string(),
                range: byte(start)..byte(end),
                rows: own_rows.to_vec(),
            });
        }
        LogMatches {
            groups: job.groups.clone(),
            parts,
        }
    }
}

/// UTF-16 code units between index entries.
const STRIDE: u32 = 64;

/// Maps UTF-16 offsets to byte offsets.
struct Utf16Index<'a> {
    text: &'a str,
    /// Byte and UTF-16 offset of the first character at or after each multiple of [`STRIDE`]. Empty
    /// for ASCII.
    checkpoints: Vec<(u32, u32)>,
}

impl Utf16Index<'_> {
    fn new(text: &str) -> Utf16Index<'_> {
        let mut checkpoints = Vec::new();
        if !text.is_ascii() {
            let mut unit = 0;
            for (byte, c) in text.char_indices() {
                if unit >= checkpoints.len() as u32 * STRIDE {
                    checkpoints.push((byte as u32, unit));
                }
                unit += c.len_utf16() as u32;
            }
        }
        Utf16Index { text, checkpoints }
    }

    fn byte_offset(&self, unit: u32) -> u32 {
        if self.checkpoints.is_empty() || unit == UNMATCHED {
            return unit;
        }
        let mut checkpoint = ((unit / STRIDE) as usize).min(self.checkpoints.len() - 1);
        if self.checkpoints[checkpoint].1 > unit {
            checkpoint -= 1;
        }
        let (byte, mut current_unit) = self.checkpoints[checkpoint];
        for (at, c) in self.text[byte as usize..].char_indices() {
            if current_unit >= unit {
                return byte + at as u32;
            }
            current_unit += c.len_utf16() as u32;
        }
        self.text.len() as u32
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn utf16_offsets_map_to_the_same_characters() {
        let text = "añ𝄞b€".repeat(60);
        let offsets = Utf16Index::new(&text);
        let mut unit = 0;
        for (byte, c) in text.char_indices() {
            assert_eq!(offsets.byte_offset(unit), byte as u32, "unit {unit}");
            unit += c.len_utf16() as u32;
        }
        assert_eq!(
            (offsets.byte_offset(unit), offsets.byte_offset(UNMATCHED)),
            (text.len() as u32, UNMATCHED)
        );
    }

    #[test]
    fn parts_have_their_own_matches() {
        let job = MatchJob {
            text: "ä 1\n== zwei ==\nb 2\n".into(),
            event_regex: String::new(),
            delimiter_regex: String::new(),
            groups: vec!["host".into()],
            is_whole_log: true,
        };
        let matches = Utf16Matches {
            parts: vec![0, 4, UNMATCHED, UNMATCHED, 1, 14, 19, 7, 11, 1],
            rows: vec![0, 3, 0, 1, 15, 18, 15, 16],
        };
        let found = matches.into_byte_matches(&job);
        assert_eq!(
            (found.parts[0].label.as_str(), found.parts[1].label.as_str()),
            ("", "zwei")
        );
        assert_eq!(found.parts[0].rows, [0, 4, 0, 2]);
        assert_eq!(
            &job.text[found.parts[1].rows[2] as usize..found.parts[1].rows[3] as usize],
            "b"
        );
    }
}
