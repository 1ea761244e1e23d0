//! A script's text during an edit, which keeps track of each command as the text changes around it.

use super::line_around;
use crate::source::{body, lines};
use crate::words::Fragment;
use std::ops::Range;

/// The identity of a command during an edit. The old script's commands have their positions in it, and
/// new ones follow.
pub(super) type CommandId = usize;

#[derive(Clone)]
pub(super) struct Draft {
    text: String,
    /// The bytes of each command. `None` once it is gone.
    spans: Vec<Option<Range<usize>>>,
}

/// A part of a draft that is being moved, with the commands in it.
pub(super) struct Clip {
    text: String,
    spans: Vec<(CommandId, Range<usize>)>,
}

impl Draft {
    pub(super) fn new(text: &str, spans: impl Iterator<Item = Range<usize>>) -> Draft {
        Draft {
            text: text.into(),
            spans: spans.map(Some).collect(),
        }
    }

    pub(super) fn text(&self) -> &str {
        &self.text
    }

    pub(super) fn span(&self, id: CommandId) -> Option<Range<usize>> {
        self.spans[id].clone()
    }

    pub(super) fn command_at(&self, offset: usize) -> Option<CommandId> {
        let starts_there = |span: &Range<usize>| span.start == offset;
        let mut spans = self.spans.iter();
        spans.position(|span| span.as_ref().is_some_and(starts_there))
    }

    /// Declares some bytes to be a command: a new one, or else the one with this id.
    pub(super) fn mark(&mut self, id: Option<CommandId>, span: Range<usize>) -> CommandId {
        let id = id.unwrap_or_else(|| {
            self.spans.push(None);
            self.spans.len() - 1
        });
        self.spans[id] = Some(span);
        id
    }

    /// The commands that begin in `replaced` are gone afterwards.
    pub(super) fn replace(&mut self, replaced: Range<usize>, new: &str) {
        let shift = |offset: usize| offset + new.len() - replaced.len();
        for slot in &mut self.spans {
            match slot {
                Some(span) if span.start >= replaced.end => {
                    *span = shift(span.start)..shift(span.end);
                }
                Some(span) if span.start >= replaced.start => *slot = None,
                _ => {}
            }
        }
        self.text.replace_range(replaced, new);
    }

    /// Gives a command other words.
    pub(super) fn rewrite(&mut self, id: CommandId, command: &str) {
        if let Some(span) = self.span(id) {
            self.replace(span.clone(), command);
            self.mark(Some(id), span.start..span.start + command.len());
        }
    }

    /// Takes a text that differs only in its header lines.
    pub(super) fn set_header(&mut self, text: String) {
        let starts = |text| Vec::from_iter(body(&lines(text)).map(|line| line.whole.offset));
        let [old_starts, new_starts] = [&self.text, &text].map(|text| starts(text));
        for span in self.spans.iter_mut().flatten() {
            let line = old_starts
                .partition_point(|start| *start <= span.start)
                .max(1)
                - 1;
            let shift = |offset: usize| offset + new_starts[line] - old_starts[line];
            *span = shift(span.start)..shift(span.end);
        }
        self.text = text;
    }

    /// Where a line goes that is to precede a command, or else to end the script. A command in the
    /// middle of a line gets one of its own for that.
    pub(super) fn line_start_before(&mut self, next: Option<CommandId>) -> usize {
        let Some(span) = next.and_then(|id| self.span(id)) else {
            return self.end();
        };
        if let Some(separator) = self.separator_before(&span) {
            self.replace(separator.clone(), "\n");
            return separator.start + 1;
        }

        // A comment is about the lines below it.
        let mut start = line_around(&self.text, span.start).start;
        while start > 0 {
            let above = line_around(&self.text, start - 1);
            if !self.text[above.clone()].trim_start().starts_with('#') {
                break;
            }
            start = above.start;
        }
        start
    }

    /// The end of the last line, inside a Markdown fence.
    fn end(&mut self) -> usize {
        let last = crate::source::fragments(&self.text).last();
        let end = last.map_or(self.text.len(), |last| {
            line_around(&self.text, last.offset).end
        });
        if end == 0 || self.text[..end].ends_with('\n') {
            return end;
        }
        self.replace(end..end, "\n");
        end + 1
    }

    /// The comma, semicolon or ampersand before a command, with its spaces.
    fn separator_before(&self, span: &Range<usize>) -> Option<Range<usize>> {
        let start = line_around(&self.text, span.start).start;
        let before = self.text[start..span.start].trim_end();
        let kept = before.strip_suffix([',', ';', '&'])?.trim_end();
        Some(start + kept.len()..span.start)
    }

    /// Adds a line with a command, whose `timing` is empty or such as `at 40: `. Returns the command's
    /// bytes.
    pub(super) fn add_line(
        &mut self,
        next: Option<CommandId>,
        timing: &str,
        command: &str,
    ) -> Range<usize> {
        let start = self.line_start_before(next);
        self.replace(start..start, &format!("{timing}{command}\n"));
        start + timing.len()..start + timing.len() + command.len()
    }

    /// Puts sentences below the line of a command.
    pub(super) fn add_sentences(&mut self, id: CommandId, sentences: &[String]) {
        let Some(span) = self.span(id) else { return };
        let end = line_around(&self.text, span.end).end;
        let line_break = if self.text[..end].ends_with('\n') {
            ""
        } else {
            "\n"
        };
        let added = String::from_iter(sentences.iter().map(|text| format!("> {text}\n")));
        self.replace(end..end, &[line_break, &added].concat());
    }

    /// The comment that follows a command on its line, if nothing else does.
    pub(super) fn comment_after(&self, span: &Range<usize>) -> &str {
        let rest = self.text[span.end..line_around(&self.text, span.end).end].trim();
        if rest.starts_with('#') || rest.starts_with("//") {
            rest
        } else {
            ""
        }
    }

    /// Puts a comment at the end of a command's line, unless that has it.
    pub(super) fn add_comment(&mut self, id: CommandId, comment: &str) {
        let Some(span) = self.span(id) else { return };
        let line = line_around(&self.text, span.end);
        let text = self.text[line.clone()].trim_end();
        if !text.ends_with(comment) {
            let end = line.start + text.len();
            self.replace(end..end, &format!(" {comment}"));
        }
    }

    /// The words that give a command its time. They are empty if it follows the previous one.
    pub(super) fn timing(&self, id: CommandId) -> &str {
        let own_line = self
            .span(id)
            .filter(|span| self.separator_before(span).is_none());
        own_line.map_or("", |span| {
            &self.text[self.body_line(&span).start..span.start]
        })
    }

    /// A command's line, without a list marker and a comment.
    fn body_line(&self, span: &Range<usize>) -> Range<usize> {
        let all = lines(&self.text);
        let line = body(&all)
            .filter(|line| line.whole.offset <= span.start)
            .last();
        line.map_or(span.clone(), |line| line.whole.span())
    }

    /// Makes a command begin a line, after `timing`.
    pub(super) fn set_timing(&mut self, id: CommandId, timing: &str) {
        let Some(span) = self.span(id) else { return };
        if let Some(separator) = self.separator_before(&span) {
            return self.replace(separator, &format!("\n{timing}"));
        }
        let line = self.body_line(&span);
        // What follows the last command is a time too, as in `crash S1 at 2s`.
        let ends = self.spans.iter().flatten().map(|other| other.end);
        let end = ends.filter(|end| (span.end..=line.end).contains(end)).max();
        if let Some(end) = end.filter(|end| self.text[*end..line.end].starts_with(" at ")) {
            self.replace(end..line.end, "");
        }
        self.replace(line.start..span.start, timing);
    }

    /// Removes a command with its separator. A line without commands goes too. Returns the sentences
    /// that went with it.
    pub(super) fn remove(&mut self, id: CommandId) -> Vec<String> {
        self.span(id)
            .map_or_else(Vec::new, |span| self.remove_span(span))
    }

    pub(super) fn remove_span(&mut self, span: Range<usize>) -> Vec<String> {
        let text = &self.text;
        // A call of curl may take several lines.
        let mut line = line_around(text, span.start);
        if span.end > line.end {
            line.end = line_around(text, span.end).end;
        }
        let before = text[line.start..span.start].trim_end();
        let after = text[span.end..line.end].trim_start();
        let next = after
            .strip_prefix([',', ';', '&'])
            .map(str::trim_start)
            .filter(|next| !next.is_empty());

        let mut sentences = Vec::new();
        let removed = match (self.separator_before(&span), next) {
            (Some(separator), _) if !after.starts_with('&') => separator.start..span.end,
            (_, Some(next)) => span.start..line.end - next.len(),
            // A row stays, since it names a process.
            _ if Fragment::of(before.trim_start()).split_label().is_some() => span,
            _ => {
                while text[line.end..].trim_start_matches(' ').starts_with('>') {
                    let below = line_around(text, line.end);
                    sentences.push(text[below.clone()].trim()[1..].trim().to_string());
                    line.end = below.end;
                }
                line
            }
        };
        self.replace(removed, "");
        sentences
    }

    pub(super) fn copy(&self, range: Range<usize>) -> Clip {
        let mut spans = Vec::new();
        for (id, span) in self.spans.iter().enumerate() {
            if let Some(span) = span.as_ref().filter(|span| range.contains(&span.start)) {
                spans.push((id, span.start - range.start..span.end - range.start));
            }
        }
        Clip {
            text: self.text[range].into(),
            spans,
        }
    }

    pub(super) fn paste(&mut self, offset: usize, clip: Clip) {
        self.replace(offset..offset, &clip.text);
        for (id, span) in clip.spans {
            self.mark(Some(id), offset + span.start..offset + span.end);
        }
    }
}
