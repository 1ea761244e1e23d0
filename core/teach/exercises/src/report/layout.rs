//! A report on A4 pages.

use super::{Appendix, Figure, Part, QUESTIONS_HEADING, Report};
use crate::document::{
    Document, FIGURE_SCALE_MIN, PROSE_SIZE, Packing, RichText, SMALL_SIZE, Style, TEXT_SIZE,
};
use lightcone_base::table::TextTable;
use lightcone_export::picture::Page;

/// Room for the first lines below a heading.
const FIRST_LINES_HEIGHT: f32 = 70.0;
/// The most of a figure that stays with a heading above it.
const FIGURE_START_HEIGHT: f32 = 400.0;
/// The room above and below a figure, and below the title.
const FIGURE_GAP: f32 = 14.0;
/// A table of at most this many rows stays on one page.
const SHORT_TABLE_ROWS: usize = 10;
/// A page with less than this share in use is nearly empty.
const PAGE_FILL_MIN: f32 = 0.25;
/// What is tried in turn to avoid such a page: smaller figures save it, and shorter pages fill it.
const PACKINGS: [Packing; 5] = [
    Packing::USUAL,
    Packing::new(0.9, 1.0),
    Packing::new(FIGURE_SCALE_MIN, 1.0),
    Packing::new(1.0, 0.88),
    Packing::new(1.0, 0.74),
];

impl Report {
    pub fn pages(&self) -> Vec<Page> {
        self.lay_out().0
    }

    /// The pages, and where each part starts if they lie end to end, in pixels.
    pub fn lay_out(&self) -> (Vec<Page>, Vec<f32>) {
        let mut best = self.write(PACKINGS[0]);
        for &packing in &PACKINGS[1..] {
            if best.0.least_filled_share() >= PAGE_FILL_MIN {
                break;
            }
            let next = self.write(packing);
            if next.0.least_filled_share() > best.0.least_filled_share() {
                best = next;
            }
        }
        (best.0.finish(&self.author), best.1)
    }

    fn write(&self, packing: Packing) -> (Document, Vec<f32>) {
        let mut document = Document::packed(packing);
        document.title(&self.title);
        document.paragraph(&self.author, PROSE_SIZE, false);
        document.skip(FIGURE_GAP);

        let mut starts = Vec::new();
        let mut number = 0;
        for (position, part) in self.parts.iter().enumerate() {
            starts.push(document.position());
            match part {
                Part::Text(markdown) => {
                    let following = match self.parts.get(position + 1) {
                        Some(Part::Figure(figure)) => figure.opening_height(),
                        _ => FIRST_LINES_HEIGHT,
                    };
                    document.markdown(markdown, following);
                }
                Part::Figure(figure) => {
                    number += 1;
                    figure.write(&mut document, number);
                }
            }
        }
        self.write_appendix(&mut document);
        (document, starts)
    }

    fn write_appendix(&self, document: &mut Document) {
        for (position, (name, source)) in self.appendix_entries().into_iter().enumerate() {
            if position == 0 {
                document.heading("Appendix", FIRST_LINES_HEIGHT);
            }
            document.keep_together(FIRST_LINES_HEIGHT);
            document.paragraph(&name, TEXT_SIZE, true);
            if !source.script.is_empty() {
                document.code(&source.script, 0.0);
            }
            match &source.link {
                _ if self.appendix != Appendix::ScriptsAndLinks => {}
                Ok(link) => document.link(super::LINK_TEXT, link),
                Err(reason) => document.paragraph(reason, SMALL_SIZE, false),
            }
        }
    }
}

impl Figure {
    /// The room that must follow a heading on the same page.
    fn opening_height(&self) -> f32 {
        let first = self.pictures.first();
        let height = first.map_or(0.0, |picture| picture.at_printed_size().height);
        (height + FIRST_LINES_HEIGHT).min(FIGURE_START_HEIGHT)
    }

    fn write(&self, document: &mut Document, number: usize) {
        let name = format!("Figure {number}");
        let bold = Style {
            is_bold: true,
            ..Style::default()
        };
        let caption = RichText {
            spans: vec![
                (bold, format!("{name}. ")),
                (Style::default(), self.caption.trim().into()),
            ],
            size: TEXT_SIZE,
            ..RichText::default()
        };

        document.skip(FIGURE_GAP / 2.0);
        let caption_height = document.rich_text_height(&caption);
        for (count, picture) in (1..).zip(&self.pictures) {
            let is_last = count == self.pictures.len();
            document.flowing_figure(picture, &name, if is_last { caption_height } else { 0.0 });
        }
        document.rich_text(&caption);
        document.skip(FIGURE_GAP);

        for table in &self.tables {
            write_table(document, table, &name);
        }
        for (position, (question, answer)) in self.answers.iter().enumerate() {
            if position == 0 {
                document.heading(QUESTIONS_HEADING, FIRST_LINES_HEIGHT);
            }
            let heights = [question, answer].map(|text| document.paragraph_height(text, TEXT_SIZE));
            document.keep_together(heights.iter().sum());
            document.paragraph(question, TEXT_SIZE, true);
            document.paragraph(answer, TEXT_SIZE, false);
        }
    }
}

fn write_table(document: &mut Document, table: &TextTable, figure: &str) {
    let rows = Some(table.rows.len()).filter(|rows| *rows <= SHORT_TABLE_ROWS);
    document.keep_together(FIRST_LINES_HEIGHT + 2.0 * SMALL_SIZE * rows.unwrap_or(1) as f32);
    document.paragraph(
        &format!("Table for {figure}: {}", table.title),
        TEXT_SIZE,
        true,
    );
    document.paragraph(&table.says, SMALL_SIZE, false);
    document.table(table);
    document.skip(FIGURE_GAP);
}
