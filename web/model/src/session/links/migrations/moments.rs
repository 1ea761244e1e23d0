//! The moments that a link can name: a scenario's chapters, or else events such as a crash or a new
//! leader. Finding them takes a pass over the trace, so only such a link asks for them.

use super::key_moments::KeyMoment;
use lightcone_diagram::DiagramIndex;
use lightcone_engine::Run;
use lightcone_lab_common::migrations::moments::{self, Chapter};

/// Characters of a link's value quoted in an error.
const QUOTED_CHARS_MAX: usize = 40;

fn chapter_moment(chapter: &Chapter) -> KeyMoment {
    KeyMoment {
        at_us: chapter.at_us,
        record: None,
        words: format!("{} {}", chapter.name, chapter.says),
    }
}

pub(in crate::session) struct Moments<'a> {
    pub run: &'a Run,
    pub index: &'a DiagramIndex,
    pub builtin_id: Option<&'static str>,
}

impl Moments<'_> {
    /// The built-in scenario's scripted chapters, if any.
    pub(crate) fn scripted_chapters(&self) -> Vec<&'static Chapter> {
        let lab = self.run.scenario().lab.spec().id;
        moments::chapters(lab, self.builtin_id).collect()
    }

    /// The key moments known so far, in time order.
    pub(crate) fn key_moments(&self) -> Vec<KeyMoment> {
        let scripted = self.scripted_chapters();
        if !scripted.is_empty() {
            return scripted.into_iter().map(chapter_moment).collect();
        }
        self.notable_moments()
    }

    /// Finds a moment by its 1-based number or by part of its label.
    pub(in crate::session) fn find(&self, query: &str) -> Result<KeyMoment, String> {
        let all = self.key_moments();
        let number = query.trim().parse::<usize>().ok();
        // A link may name a message with or without its quotes.
        let normalise = |text: &str| text.trim().to_lowercase().replace(['"', '“', '”'], "");
        let needle = normalise(query);
        let matches = |text: &str| !needle.is_empty() && normalise(text).contains(&needle);
        // The former wording comes first, so that an existing link still opens the same moment.
        let matches_former_text = |m: &&KeyMoment| {
            matches(&moments::former_text(
                self.run.scenario().lab.spec().id,
                self.builtin_id,
                &m.words,
            ))
        };
        let by_label = || {
            let listed = all
                .iter()
                .find(matches_former_text)
                .or_else(|| all.iter().find(|m| matches(&m.words)));
            listed.cloned().or_else(|| {
                // Rewording can lengthen a label so much that its last event is left out.
                let unabridged = self.unabridged_moments();
                unabridged.iter().find(matches_former_text).cloned()
            })
        };
        let Some(found) = number.map_or_else(by_label, |n| all.get(n.checked_sub(1)?).cloned())
        else {
            let first = all
                .first()
                .map(|m| format!(", starting with “{}”", m.words))
                .unwrap_or_default();
            let query: String = query.chars().take(QUOTED_CHARS_MAX).collect();
            return Err(format!(
                "There is no moment “{query}”: this run has {}{first}.",
                all.len()
            ));
        };
        Ok(found)
    }
}
