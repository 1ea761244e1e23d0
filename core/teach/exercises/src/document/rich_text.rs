//! Paragraphs whose words differ in style.

use super::{Document, LINE_HEIGHT, MARGIN, TEXT};
use lightcone_diagram::layout::painter::Font;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Rect, Shape};

/// The room between a list's marker and its text.
const MARKER_GAP: f32 = 7.0;

#[derive(Clone, Default, PartialEq)]
pub(crate) struct Style {
    pub(crate) is_bold: bool,
    /// The typeface has no monospaced cut, so code gets a tint.
    pub(crate) is_code: bool,
    pub(crate) link: Option<String>,
}

#[derive(Default)]
pub(crate) struct RichText {
    /// A line break in one of the texts is kept.
    pub(crate) spans: Vec<(Style, String)>,
    pub(crate) size: f32,
    pub(crate) indent: f32,
    /// Stands to the left of the first line.
    pub(crate) marker: String,
}

/// Texts, each with the position of its span.
type Pieces<'a> = Vec<(usize, &'a str)>;

impl RichText {
    fn font(&self, span: usize) -> Font {
        let (style, _) = &self.spans[span];
        let font = TEXT.sized(self.size).bold_if(style.is_bold);
        match style.link {
            Some(_) => font.in_ink(ColourRole::Accent),
            None => font,
        }
    }

    fn width_of(&self, pieces: &[(usize, &str)]) -> f32 {
        pieces
            .iter()
            .map(|&(span, text)| self.font(span).width(text))
            .sum()
    }

    /// What stays on one line, with the space after it. A word that is wider than `room` falls into its letters.
    fn words(&self, room: f32) -> Vec<Pieces<'_>> {
        let spans = self.spans.iter().enumerate();
        let pieces = spans.flat_map(|(span, (_, text))| {
            text.split_inclusive([' ', '\n'])
                .map(move |piece| (span, piece))
        });
        let pieces = Vec::from_iter(pieces);
        let mut words = Vec::new();
        // A figure's number stays with its noun.
        let ends_word =
            |(_, text): &(usize, &str)| text.ends_with([' ', '\n']) && !text.ends_with("Figure ");
        for word in pieces.split_inclusive(ends_word) {
            if self.width_of(word) <= room {
                words.push(word.to_vec());
                continue;
            }
            for &(span, text) in word {
                words.extend(
                    text.split_inclusive(|_| true)
                        .map(|letter| vec![(span, letter)]),
                );
            }
        }
        words
    }

    fn lines(&self, room: f32) -> Vec<Pieces<'_>> {
        let mut lines = vec![Pieces::new()];
        let mut used = 0.0;
        let mut is_broken = false;
        for word in self.words(room) {
            let width = self.width_of(&word);
            if is_broken || (used > 0.0 && used + width > room) {
                lines.push(Pieces::new());
                used = 0.0;
            }
            used += width;
            is_broken = word.last().is_some_and(|(_, text)| text.ends_with('\n'));
            lines
                .last_mut()
                .expect("there is a first line")
                .extend(word);
        }
        lines
    }
}

impl Document {
    pub(crate) fn rich_text_height(&self, text: &RichText) -> f32 {
        text.lines(self.width() - text.indent).len() as f32 * text.size * LINE_HEIGHT
    }

    /// Writes a text, with no room after it. Its first line is never alone on a page.
    pub(crate) fn rich_text(&mut self, text: &RichText) {
        let height = text.size * LINE_HEIGHT;
        let lines = text.lines(self.width() - text.indent);
        self.keep_together(height * lines.len().min(2) as f32);
        for (position, line) in lines.iter().enumerate() {
            let (shapes, top) = self.reserve_block(height);
            let mut x = MARGIN + text.indent;
            if position == 0 && !text.marker.is_empty() {
                let font = TEXT.sized(text.size).right_aligned();
                shapes.text((x - MARKER_GAP, top + text.size), font, &text.marker);
            }
            // One text for each style lets the painter order the words of Arabic or Hebrew.
            for pieces in line.chunk_by(|a, b| a.0 == b.0) {
                let span = pieces[0].0;
                let words = String::from_iter(pieces.iter().map(|(_, piece)| *piece));
                self.write_span(&text.spans[span].0, text.font(span), &words, (x, top));
                x += text.font(span).width(&words);
            }
        }
    }

    fn write_span(&mut self, style: &Style, font: Font, words: &str, (x, top): (f32, f32)) {
        let visible = words.trim();
        if visible.is_empty() {
            return;
        }
        // SVG drops leading spaces.
        let x = x + font.width(words) - font.width(words.trim_start());
        let area = Rect {
            x,
            y: top,
            w: font.width(visible),
            h: font.size * 1.3,
        };
        if style.is_code {
            self.shapes
                .add(Shape::Fill(area.padded(1.5, 0.0)), ColourRole::Grid);
        }
        self.links
            .extend(style.link.clone().map(|link| (area, link)));
        self.shapes.text((x, top + font.size), font, visible);
    }
}
