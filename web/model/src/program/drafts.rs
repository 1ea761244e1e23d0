//! The programs that the user has edited, kept in the browser even if they do not compile.

use serde::{Deserialize, Serialize};

const DRAFTS_MAX: usize = 20;

/// The latest text of each program, newest first.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct ProgramDrafts(pub Vec<String>);

impl ProgramDrafts {
    pub fn parse(json: &str) -> ProgramDrafts {
        serde_json::from_str(json).unwrap_or_default()
    }

    pub fn to_json(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }

    /// Records an edit. The earlier text is only replaced if most of it is still there.
    pub(crate) fn record_edit(&mut self, before: &str, after: &str) {
        let removed = before.lines().filter(|line| !after.contains(line)).count();
        let is_small_change = removed <= 2.max(before.lines().count() / 4);
        self.0
            .retain(|text| text != after && !(is_small_change && text == before));
        self.0.insert(0, after.into());
        self.0.truncate(DRAFTS_MAX);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_edit_replaces_its_draft_but_pasting_another_program_does_not() {
        let mut drafts = ProgramDrafts::default();
        drafts.record_edit("example", "a\nb\nc\nd");
        drafts.record_edit("a\nb\nc\nd", "a\nb\nc\ne");
        drafts.record_edit("a\nb\nc\ne", "x");
        assert_eq!(
            ProgramDrafts::parse(&drafts.to_json()).0,
            ["x", "a\nb\nc\ne"]
        );
    }
}
