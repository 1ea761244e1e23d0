//! Sets the user's Markdown. HTML stays text, and an image is its description.

use super::rich_text::{RichText, Style};
use super::{Document, LINE_HEIGHT, PARAGRAPH_GAP, TEXT_SIZE};
use lightcone_base::table::TextTable;
use pulldown_cmark::{Event, HeadingLevel, Options, Parser, Tag, TagEnd};

/// 10.5 pt.
pub(crate) const PROSE_SIZE: f32 = 14.0;
/// The sizes of headings from the first level on. Deeper ones are as large as the text.
const HEADING_SIZES: [f32; 2] = [18.0, 16.0];
const INDENT: f32 = 24.0;
/// Deeper lists would leave no room for their words.
const INDENT_MAX: f32 = 10.0 * INDENT;

struct Typesetter<'a> {
    document: &'a mut Document,
    /// The room that a heading at the very end needs after it.
    following: f32,
    /// What has not been written yet.
    text: RichText,
    /// The open tags: how many are bold, and how many indent.
    emphases: usize,
    depth: u16,
    link: Option<String>,
    /// For each open list, the number of its next item if it has numbers.
    lists: Vec<Option<u64>>,
    table: TextTable,
}

impl Document {
    /// If it ends with a heading, that stays on one page with the `following` pixels.
    pub(crate) fn markdown(&mut self, markdown: &str, following: f32) {
        let mut typesetter = Typesetter {
            document: self,
            following,
            text: RichText::default(),
            emphases: 0,
            depth: 0,
            link: None,
            lists: Vec::new(),
            table: TextTable::default(),
        };
        let mut events = Parser::new_ext(markdown, Options::ENABLE_TABLES).peekable();
        while let Some(event) = events.next() {
            match event {
                Event::Start(tag) => typesetter.start(tag),
                Event::End(TagEnd::Heading(level)) => {
                    typesetter.heading(level, events.peek().is_none())
                }
                Event::End(tag) => typesetter.end(tag),
                Event::Code(code) => typesetter.add(&code, true),
                Event::Text(text) | Event::Html(text) | Event::InlineHtml(text) => {
                    typesetter.add(&text, false)
                }
                Event::SoftBreak => typesetter.add(" ", false),
                Event::HardBreak => typesetter.add("\n", false),
                Event::Rule => typesetter.document.rule(),
                // The others need options that are off.
                _ => {}
            }
        }
    }

    /// Writes a script or a program with its line breaks and its indentation.
    pub(crate) fn code(&mut self, code: &str, indent: f32) {
        self.rich_text(&RichText {
            spans: vec![(Style::default(), code.trim_end().replace('\t', "    "))],
            size: TEXT_SIZE,
            indent: indent + INDENT,
            marker: String::new(),
        });
        self.skip(PARAGRAPH_GAP);
    }
}

impl Typesetter<'_> {
    fn add(&mut self, text: &str, is_code: bool) {
        let style = Style {
            is_bold: self.emphases > 0,
            is_code,
            link: self.link.clone(),
        };
        match self.text.spans.last_mut() {
            Some((last, words)) if *last == style => *words += text,
            _ => self.text.spans.push((style, text.into())),
        }
    }

    fn indent(&self) -> f32 {
        (INDENT * f32::from(self.depth)).min(INDENT_MAX)
    }

    fn write(&mut self, size: f32) {
        if !self.text.spans.is_empty() {
            let text = RichText {
                size,
                indent: self.indent(),
                ..std::mem::take(&mut self.text)
            };
            self.document.rich_text(&text);
        }
    }

    fn take_plain(&mut self) -> String {
        self.text.spans.drain(..).map(|(_, text)| text).collect()
    }

    fn start(&mut self, tag: Tag<'_>) {
        // The item of a tight list has no paragraph that would end before the next block.
        if !matches!(
            tag,
            Tag::Emphasis | Tag::Strong | Tag::Link { .. } | Tag::Image { .. }
        ) {
            self.write(PROSE_SIZE);
        }
        match tag {
            // The typeface has no italics.
            Tag::Emphasis | Tag::Strong | Tag::Heading { .. } => self.emphases += 1,
            Tag::Link { dest_url, .. } => {
                let is_web = ["https://", "http://"]
                    .iter()
                    .any(|start| dest_url.starts_with(start));
                self.link = is_web.then(|| dest_url.into_string());
            }
            Tag::List(first) => {
                self.lists.push(first);
                self.depth += 1;
            }
            Tag::Item => {
                self.text.marker = match self.lists.last_mut() {
                    Some(Some(next)) => format!("{}.", std::mem::replace(next, *next + 1)),
                    _ => "•".into(),
                }
            }
            Tag::BlockQuote(_) => self.depth += 1,
            Tag::TableRow => self.table.rows.push(Vec::new()),
            _ => {}
        }
    }

    fn end(&mut self, tag: TagEnd) {
        match tag {
            TagEnd::Emphasis | TagEnd::Strong => self.emphases -= 1,
            TagEnd::Link => self.link = None,
            TagEnd::Paragraph | TagEnd::HtmlBlock => {
                self.write(PROSE_SIZE);
                self.document.skip(1.5 * PARAGRAPH_GAP);
            }
            TagEnd::Item => self.write(PROSE_SIZE),
            TagEnd::List(_) => {
                self.lists.pop();
                self.depth -= 1;
                if self.lists.is_empty() {
                    self.document.skip(1.5 * PARAGRAPH_GAP);
                }
            }
            TagEnd::BlockQuote(_) => self.depth -= 1,
            TagEnd::CodeBlock => {
                let code = self.take_plain();
                let indent = self.indent();
                self.document.code(&code, indent);
            }
            TagEnd::TableCell => {
                let cell = self.take_plain();
                let TextTable { rows, columns, .. } = &mut self.table;
                rows.last_mut().unwrap_or(columns).push(cell);
            }
            TagEnd::Table => self.document.table(&std::mem::take(&mut self.table)),
            _ => {}
        }
    }

    fn heading(&mut self, level: HeadingLevel, is_last: bool) {
        self.emphases -= 1;
        let size = *HEADING_SIZES.get(level as usize - 1).unwrap_or(&PROSE_SIZE);
        let following = if is_last {
            self.following
        } else {
            2.0 * PROSE_SIZE * LINE_HEIGHT
        };
        self.document.start_section(size * LINE_HEIGHT + following);
        self.write(size);
        self.document.skip(PARAGRAPH_GAP);
    }
}
