//! Lays out text, figures and tables on A4 pages, for exercise sheets and reports. Each page is a
//! scene.

mod figure;
mod markdown;
mod rich_text;
mod table;
pub(crate) mod zip;

pub(crate) use figure::FIGURE_SCALE_MIN;
pub(crate) use markdown::PROSE_SIZE;
pub(crate) use rich_text::{RichText, Style};

use lightcone_base::format::shorten;
use lightcone_diagram::layout::painter::Font;
use lightcone_diagram::scene::theme::ColourRole;
use lightcone_diagram::scene::{Point, Rect, Scene, SceneItem, Shape};
use lightcone_export::picture::{Page, wrap_text};

/// A4 in pixels at 96 dpi.
const A4: (f32, f32) = (793.7, 1122.5);
pub(crate) const MARGIN: f32 = 62.0;
/// Width of the text on a portrait page.
pub(crate) const TEXT_WIDTH: f32 = A4.0 - 2.0 * MARGIN;
/// Font sizes.
const TITLE_SIZE: f32 = 21.0;
const HEADING_SIZE: f32 = 15.0;
pub(crate) const TEXT_SIZE: f32 = 12.5;
pub(crate) const SMALL_SIZE: f32 = 10.5;
pub(crate) const TEXT: Font = Font::PLAIN.sized(TEXT_SIZE);
pub(crate) const SMALL: Font = Font::PLAIN.sized(SMALL_SIZE);
/// Line height, as a multiple of the font size.
pub(crate) const LINE_HEIGHT: f32 = 1.42;
/// Space below a paragraph.
const PARAGRAPH_GAP: f32 = 6.0;
/// Semibold text is up to this much wider than regular text.
const BOLD_WIDTH_FACTOR: f32 = 1.08;
/// Nobody would type in a longer address, so it is only clickable.
const ADDRESS_CHARS_MAX: usize = 90;
const FOOTER_CHARS_MAX: usize = 56;

/// Collects shapes.
#[derive(Default)]
pub(crate) struct ShapeList {
    pub(crate) items: Vec<SceneItem>,
}

impl ShapeList {
    pub(crate) fn add(&mut self, shape: Shape, ink: ColourRole) {
        self.items.push(SceneItem::new(shape, ink));
    }

    pub(crate) fn line(&mut self, from: Point, to: Point, width: f32, ink: ColourRole) {
        self.add(
            Shape::Line {
                from,
                to,
                width,
                dash: None,
            },
            ink,
        );
    }

    pub(crate) fn text(&mut self, at: Point, font: Font, text: impl Into<String>) {
        self.items.push(font.item(at, text.into()));
    }

    /// Draws a circled number.
    pub(crate) fn circled_number(&mut self, centre: Point, number: usize) {
        let (x, y) = centre;
        self.add(
            Shape::Ring {
                at: (x, y),
                r: 8.5,
                width: 1.1,
                filled: true,
            },
            ColourRole::Text,
        );
        self.text((x, y + 3.8), SMALL.bold().centred(), number.to_string());
    }
}

/// The page format.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum PageFormat {
    #[default]
    Portrait,
    Landscape,
    /// One portrait page that grows if necessary, for image formats.
    Continuous,
}

/// How tightly pages are filled.
#[derive(Clone, Copy)]
pub(crate) struct Packing {
    /// The share of its printed size that a figure gets, as far as its type allows.
    figure_scale: f32,
    /// The share of a page's height that is used.
    page_share: f32,
}

impl Packing {
    pub(crate) const USUAL: Packing = Packing::new(1.0, 1.0);

    pub(crate) const fn new(figure_scale: f32, page_share: f32) -> Packing {
        Packing {
            figure_scale,
            page_share,
        }
    }
}

impl Default for Packing {
    fn default() -> Packing {
        Packing::USUAL
    }
}

/// A document that is written from top to bottom.
#[derive(Default)]
pub(crate) struct Document {
    format: PageFormat,
    packing: Packing,
    finished_pages: Vec<Page>,
    /// For each of those, the share of its height that is in use.
    filled_shares: Vec<f32>,
    /// The shapes, links and clip of the current page, and the height used below its top margin.
    shapes: ShapeList,
    links: Vec<(Rect, String)>,
    clip: Option<Rect>,
    used_height: f32,
}

impl Document {
    pub(crate) fn new(page_format: PageFormat) -> Document {
        Document {
            format: page_format,
            ..Document::default()
        }
    }

    pub(crate) fn packed(packing: Packing) -> Document {
        Document {
            packing,
            ..Document::default()
        }
    }

    fn size(&self) -> (f32, f32) {
        if self.format == PageFormat::Landscape {
            (A4.1, A4.0)
        } else {
            A4
        }
    }

    fn width(&self) -> f32 {
        self.size().0 - 2.0 * MARGIN
    }

    fn page_room(&self) -> f32 {
        (self.size().1 - 2.0 * MARGIN) * self.packing.page_share
    }

    /// The height that is left on this page.
    fn room(&self) -> f32 {
        self.page_room() - self.used_height
    }

    fn filled_share(&self) -> f32 {
        self.used_height / (self.size().1 - 2.0 * MARGIN)
    }

    /// How full the emptiest page is. A single page counts as full.
    pub(crate) fn least_filled_share(&self) -> f32 {
        let least = self.filled_shares.iter().copied().reduce(f32::min);
        least.map_or(1.0, |least| least.min(self.filled_share()))
    }

    fn break_page(&mut self) {
        self.filled_shares.push(self.filled_share());
        let page = self.take_page();
        self.finished_pages.push(page);
    }

    /// Starts a new page unless `height` fits on this one. Returns whether it did.
    pub(crate) fn keep_together(&mut self, height: f32) -> bool {
        let breaks =
            height > self.room() && self.used_height > 0.0 && self.format != PageFormat::Continuous;
        if breaks {
            self.break_page();
        }
        breaks
    }

    /// Leaves some room, unless the page is empty.
    pub(crate) fn skip(&mut self, height: f32) {
        if self.used_height > 0.0 {
            self.used_height += height.min(self.room().max(0.0));
        }
    }

    /// Draws a line across the page.
    fn rule(&mut self) {
        let right = MARGIN + self.width();
        let (shapes, top) = self.reserve_block(3.0 * PARAGRAPH_GAP);
        let y = top + PARAGRAPH_GAP;
        shapes.line((MARGIN, y), (right, y), 0.7, ColourRole::Muted);
    }

    /// Leaves room above a heading. It starts a new page unless this one has room for `height`.
    fn start_section(&mut self, height: f32) {
        if !self.keep_together(height + 3.0 * PARAGRAPH_GAP) {
            self.used_height += 2.0 * PARAGRAPH_GAP;
        }
    }

    /// How far below the top of the first page the next block goes, with all pages end to end.
    pub(crate) fn position(&self) -> f32 {
        let earlier = self.finished_pages.iter().map(|page| page.scene.height);
        earlier.sum::<f32>() + self.used_height
    }

    /// Reserves a block. Returns the shapes of its page and the block's top edge.
    pub(crate) fn reserve_block(&mut self, height: f32) -> (&mut ShapeList, f32) {
        self.keep_together(height);
        let top = MARGIN + self.used_height;
        self.used_height += height;
        (&mut self.shapes, top)
    }

    pub(crate) fn title(&mut self, text: &str) {
        self.paragraph(text, TITLE_SIZE, true);
    }

    /// Writes a heading, on the same page as the `following` pixels.
    pub(crate) fn heading(&mut self, text: &str, following: f32) {
        self.start_section(HEADING_SIZE * LINE_HEIGHT + following);
        self.paragraph(text, HEADING_SIZE, true);
    }

    /// Writes wrapped text, keeping its line breaks. An empty text takes no room.
    pub(crate) fn paragraph(&mut self, text: &str, size: f32, bold: bool) {
        let lines = wrap_lines(
            text,
            size,
            self.width() / if bold { BOLD_WIDTH_FACTOR } else { 1.0 },
        );
        for line in &lines {
            let (shapes, top) = self.reserve_block(size * LINE_HEIGHT);
            shapes.text((MARGIN, top + size), TEXT.sized(size).bold_if(bold), line);
        }
        if !lines.is_empty() {
            self.used_height += PARAGRAPH_GAP;
        }
    }

    /// The room that [`Document::paragraph`] needs for regular text.
    pub(crate) fn paragraph_height(&self, text: &str, size: f32) -> f32 {
        wrap_lines(text, size, self.width()).len() as f32 * size * LINE_HEIGHT + PARAGRAPH_GAP
    }

    /// Writes a line of small text that opens `address` when clicked.
    pub(crate) fn link(&mut self, text: &str, address: &str) {
        let text = if address.chars().count() <= ADDRESS_CHARS_MAX {
            format!("{text}: {address}")
        } else {
            format!("{text} (click here)")
        };
        let h = self.paragraph_height(&text, SMALL_SIZE);
        self.keep_together(h);
        let area = Rect {
            x: MARGIN,
            y: MARGIN + self.used_height,
            w: self.width(),
            h,
        };
        self.links.push((area, address.into()));
        self.paragraph(&text, SMALL_SIZE, false);
    }

    /// Adds a centred figure. The figures on a page must have the same horizontal clip, if any.
    pub(crate) fn figure(&mut self, figure: &Scene) {
        let left = (self.size().0 - figure.width) / 2.0;
        let (shapes, top) = self.reserve_block(figure.height + PARAGRAPH_GAP);
        for item in &figure.items {
            let mut item = SceneItem {
                part: None,
                ..item.clone()
            };
            item.shape.shift(left, top);
            shapes.items.push(item);
        }
        let clip = figure.clip.map(|clip| Rect {
            x: clip.x + left,
            y: 0.0,
            w: clip.w,
            h: self.size().1,
        });
        self.clip = clip.or(self.clip);
    }

    /// Ends the current page and returns it. A block that is higher than the paper makes its page
    /// longer.
    pub(crate) fn take_page(&mut self) -> Page {
        let (width, height) = self.size();
        let scene = Scene {
            width,
            height: height.max(std::mem::take(&mut self.used_height) + 1.5 * MARGIN),
            items: std::mem::take(&mut self.shapes.items),
            clip: self.clip.take(),
            millimetres: Some((width / 96.0 * 25.4).round()),
            ..Scene::default()
        };
        Page {
            scene,
            links: std::mem::take(&mut self.links),
        }
    }

    /// All pages, each with `footer` and its number.
    pub(crate) fn finish(mut self, footer: &str) -> Vec<Page> {
        let last = self.take_page();
        self.finished_pages.push(last);
        let count = self.finished_pages.len();
        for (number, Page { scene, .. }) in (1..).zip(&mut self.finished_pages) {
            let mut shapes = ShapeList::default();
            let y = scene.height - MARGIN / 2.0;
            shapes.text((MARGIN, y), SMALL, shorten(footer, FOOTER_CHARS_MAX));
            shapes.text(
                (scene.width - MARGIN, y),
                SMALL.right_aligned(),
                format!("Page {number} of {count}"),
            );
            scene.items.append(&mut shapes.items);
        }
        self.finished_pages
    }
}

/// Wraps each line of a text to `available_px` pixels.
pub(crate) fn wrap_lines(text: &str, size: f32, available_px: f32) -> Vec<String> {
    text.trim()
        .lines()
        .flat_map(|line| wrap_text(line, size, available_px))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use lightcone_base::table::TextTable;

    #[test]
    fn a_long_table_repeats_its_header_and_loses_no_row() {
        let rows = (0..150)
            .map(|i| vec![format!("row{i}"), "long text ".repeat(i % 40)])
            .collect();
        let mut document = Document::default();
        document.table(&TextTable {
            columns: vec!["Header".into(), "Text".into()],
            rows,
            ..TextTable::default()
        });
        let pages = document.finish("");
        let mut found = 0;
        for Page { scene, .. } in &pages {
            let count = |start: &str| {
                let has_prefix = |item: &&SceneItem| match &item.shape {
                    Shape::Text { text, .. } => text.starts_with(start),
                    _ => false,
                };
                scene.items.iter().filter(has_prefix).count()
            };
            assert_eq!((count("Header"), scene.height), (1, A4.1));
            found += count("row");
        }
        assert!(pages.len() > 3 && found == 150);
    }
}
