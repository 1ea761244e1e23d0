//! PDF pages the size of their pictures, with embedded fonts and searchable text.
//!
//! The caller supplies the font files. A *face* is one of these: regular or semibold. A line with a
//! character that the typeface lacks becomes a *raster text*, which is drawn as a bitmap.

mod raster_text;

pub use raster_text::Rasterise;

use super::Page;
use super::{HALO_WIDTH, HATCH_WIDTH, anchor_fraction, hatch_lines, points_per_unit};
use flate2::{Compression, write::ZlibEncoder};
use lightcone_diagram::scene::font;
use lightcone_diagram::scene::text::text_width;
use lightcone_diagram::scene::theme::{ColourRole, Theme};
use lightcone_diagram::scene::{Point, Rect, Scene, SceneItem, Shape, TextAnchor};
use pdf_writer::types::{
    ActionType, AnnotationType, CidFontType, FontFlags, LineCapStyle, LineJoinStyle, SystemInfo,
    TextRenderingMode, UnicodeCmap,
};
use pdf_writer::{Content, Filter, Finish, Name, Pdf, Ref, Str, TextStr};
use raster_text::{RasterText, resource_name};
use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;

/// The files of the typeface.
#[derive(Clone, Copy, Debug)]
pub struct FontFiles<'a> {
    /// Weight 400, as TrueType.
    pub regular: &'a [u8],
    /// Weight 600, as TrueType.
    pub semibold: &'a [u8],
    /// Draws the lines with characters that the typeface lacks.
    pub rasterise: Rasterise,
}

/// Handle length for approximating a circle with four Bézier curves, as a fraction of the radius.
const CIRCLE_HANDLE_FRACTION: f32 = 0.552_285;
/// PDF objects per face: font, CID font, descriptor, font file, Unicode map and glyph map.
const OBJECTS_PER_FONT: i32 = 6;
/// The objects with fixed numbers. The fonts' objects follow them, and then those of the pages.
const CATALOG: Ref = Ref::new(1);
const PAGE_TREE: Ref = Ref::new(2);
const DOCUMENT_INFO: Ref = Ref::new(3);
const FIRST_FONT_OBJECT: i32 = 4;
/// Opacities are in hundredths. No item has the unknown one.
const ALPHA_OPAQUE: u8 = 100;
const ALPHA_UNKNOWN: u8 = u8::MAX;

/// A font face with its used characters, numbered from 1.
struct EmbeddedFont<'a> {
    bold: bool,
    file: &'a [u8],
    codes: BTreeMap<char, u16>,
}

impl EmbeddedFont<'_> {
    fn name(&self) -> Name<'static> {
        if self.bold { Name(b"F2") } else { Name(b"F1") }
    }

    fn base_name(&self) -> Name<'static> {
        if self.bold {
            Name(b"LightconeSans-SemiBold")
        } else {
            Name(b"LightconeSans")
        }
    }

    /// Encodes a text as two-byte codes.
    fn encode(&self, text: &str) -> Vec<u8> {
        text.chars()
            .filter_map(|c| self.codes.get(&c))
            .flat_map(|code| code.to_be_bytes())
            .collect()
    }
}

/// Writes a one-page document.
pub fn write(scene: &Scene, theme: Theme, title: &str, faces: FontFiles) -> Vec<u8> {
    write_pages(&[scene.clone().into()], theme, title, faces)
}

/// Writes a document.
pub fn write_pages(pages: &[Page], theme: Theme, title: &str, files: FontFiles) -> Vec<u8> {
    let faces: Vec<(EmbeddedFont, i32)> = used_fonts(pages, files)
        .into_iter()
        .zip((FIRST_FONT_OBJECT..).step_by(OBJECTS_PER_FONT as usize))
        .collect();
    let mut next = Ref::new(FIRST_FONT_OBJECT + OBJECTS_PER_FONT * faces.len() as i32);
    let mut pdf = Pdf::new();
    pdf.catalog(CATALOG).pages(PAGE_TREE);
    pdf.document_info(DOCUMENT_INFO)
        .title(TextStr(title))
        .creator(TextStr("Lightcone"));

    let regular = ttf_parser::Face::parse(files.regular, 0).ok();
    let mut raster_texts = Vec::new();
    let mut page_ids = Vec::new();
    for page in pages {
        // Write a bitmap for each text with a missing glyph, unless an identical text has one.
        for SceneItem { shape, .. } in &page.scene.items {
            let has_missing_glyph = regular
                .as_ref()
                .is_some_and(|face| missing_char_in_shape(shape, face).is_some());
            if has_missing_glyph
                && find_raster_text(&raster_texts, shape).is_none()
                && let Some(key) = text_key(shape)
            {
                let written = RasterText::write(&mut pdf, &mut next, key, files, theme);
                if let Some(raster) = written {
                    raster_texts.push((key, raster));
                }
            }
        }

        let painter = PdfPainter {
            content: Content::new(),
            theme,
            fonts: &faces,
            raster_texts: &raster_texts,
            alpha: ALPHA_OPAQUE,
        };
        page_ids.push(write_page(&mut pdf, &mut next, page, painter));
    }
    pdf.pages(PAGE_TREE)
        .kids(page_ids)
        .count(pages.len() as i32);
    for (face, first) in &faces {
        embed_font(&mut pdf, face, *first);
    }
    pdf.finish()
}

/// What determines how a text looks. Texts with the same key share a bitmap.
#[derive(Clone, Copy, PartialEq)]
struct TextKey<'a> {
    text: &'a str,
    size: f32,
    bold: bool,
    anchor: TextAnchor,
}

fn text_key(shape: &Shape) -> Option<TextKey<'_>> {
    let Shape::Text {
        text,
        size,
        bold,
        anchor,
        ..
    } = shape
    else {
        return None;
    };
    Some(TextKey {
        text,
        size: *size,
        bold: *bold,
        anchor: *anchor,
    })
}

fn find_raster_text<'a>(
    raster_texts: &'a [(TextKey, RasterText)],
    shape: &Shape,
) -> Option<&'a RasterText> {
    let wanted = text_key(shape).filter(|key| !key.text.is_ascii())?;
    raster_texts
        .iter()
        .find(|(known, _)| *known == wanted)
        .map(|(_, raster_text)| raster_text)
}

fn deflate(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = ZlibEncoder::new(Vec::new(), Compression::fast());
    encoder
        .write_all(bytes)
        .and_then(|()| encoder.finish())
        .expect("writing to memory cannot fail")
}

fn write_link(pdf: &mut Pdf, id: Ref, scene: &Scene, area: &Rect, address: &str) -> Ref {
    let unit_pt = points_per_unit(scene);
    // A scene measures y from the top, but an annotation measures it from the bottom.
    let top = scene.height - area.y;
    let mut link = pdf.annotation(id);
    link.subtype(AnnotationType::Link)
        .border(0.0, 0.0, 0.0, None);
    link.rect(pdf_writer::Rect::new(
        area.x * unit_pt,
        (top - area.h) * unit_pt,
        (area.x + area.w) * unit_pt,
        top * unit_pt,
    ));
    link.action()
        .action_type(ActionType::Uri)
        .uri(Str(address.as_bytes()));
    id
}

/// Writes a page, and returns its object. `next` is the first unused object number.
fn write_page(
    pdf: &mut Pdf,
    next: &mut Ref,
    Page { scene, links }: &Page,
    painter: PdfPainter,
) -> Ref {
    let unit_pt = points_per_unit(scene);
    let id = next.bump();
    let content_id = next.bump();
    let links: Vec<Ref> = links
        .iter()
        .map(|(area, address)| write_link(pdf, next.bump(), scene, area, address))
        .collect();
    let mut page = pdf.page(id);
    // Round to hundredths of a point, as the other formats do, so that a slide is exactly 960 ×
    // 540.
    let points = |units: f32| (units * unit_pt * 100.0).round() / 100.0;
    page.media_box(pdf_writer::Rect::new(
        0.0,
        0.0,
        points(scene.width),
        points(scene.height),
    ));
    page.parent(PAGE_TREE)
        .contents(content_id)
        .annotations(links);

    // The page must list the fonts, images and opacities that its content refers to by name.
    let mut resources = page.resources();
    let mut fonts = resources.fonts();
    for (face, first) in painter.fonts {
        fonts.pair(face.name(), Ref::new(*first));
    }
    fonts.finish();
    let mut images = resources.x_objects();
    let mut listed = Vec::new();
    let raster_texts = scene
        .items
        .iter()
        .filter_map(|item| find_raster_text(painter.raster_texts, &item.shape));
    for &image in raster_texts.flat_map(|raster_text| &raster_text.images) {
        if !listed.contains(&image) {
            listed.push(image);
            images.pair(Name(resource_name(image).as_bytes()), image);
        }
    }
    images.finish();
    let mut states = resources.ext_g_states();
    let alphas: BTreeSet<u8> = scene
        .items
        .iter()
        .map(|item| hundredths(item.alpha))
        .collect();
    for alpha in alphas {
        let mut state = states
            .insert(Name(graphics_state_name(alpha).as_bytes()))
            .start::<pdf_writer::writers::ExtGraphicsState>();
        state
            .non_stroking_alpha(f32::from(alpha) / 100.0)
            .stroking_alpha(f32::from(alpha) / 100.0);
    }
    states.finish();
    resources.finish();
    page.finish();
    pdf.stream(content_id, &deflate(&page_content(scene, unit_pt, painter)))
        .filter(Filter::FlateDecode);
    id
}

/// The faces that pictures use, with their characters.
fn used_fonts<'a>(pages: &[Page], faces: FontFiles<'a>) -> Vec<EmbeddedFont<'a>> {
    let mut found = Vec::new();
    for (bold, file) in [(false, faces.regular), (true, faces.semibold)] {
        let texts = pages
            .iter()
            .flat_map(|page| &page.scene.items)
            .filter_map(|item| text_key(&item.shape))
            .filter(|key| key.bold == bold);
        let chars: BTreeSet<char> = texts
            .flat_map(|key| key.text.chars())
            .filter(|c| !c.is_control())
            .collect();
        if !chars.is_empty() {
            found.push(EmbeddedFont {
                bold,
                file,
                codes: chars.into_iter().zip(1..).collect(),
            });
        }
    }
    found
}

/// The first character in a scene that the face lacks.
pub fn first_missing_char(scene: &Scene, face: &[u8]) -> Option<char> {
    let face = ttf_parser::Face::parse(face, 0).ok()?;
    scene
        .items
        .iter()
        .find_map(|item| missing_char_in_shape(&item.shape, &face))
}

fn missing_char_in_shape(shape: &Shape, face: &ttf_parser::Face) -> Option<char> {
    text_key(shape)?
        .text
        .chars()
        .find(|&c| !c.is_ascii() && !c.is_control() && face.glyph_index(c).is_none())
}

/// Embeds a face as [`OBJECTS_PER_FONT`] objects, numbered from `first`. The characters that it
/// lacks have codes too, so they remain searchable.
fn embed_font(pdf: &mut Pdf, face: &EmbeddedFont, first: i32) {
    let [font_id, cid_id, descriptor_id, file_id, cmap_id, map_id] =
        [0, 1, 2, 3, 4, 5].map(|i| Ref::new(first + i));
    let system = SystemInfo {
        registry: Str(b"Adobe"),
        ordering: Str(b"Identity"),
        supplement: 0,
    };
    pdf.type0_font(font_id)
        .base_font(face.base_name())
        .encoding_predefined(Name(b"Identity-H"))
        .descendant_font(cid_id)
        .to_unicode(cmap_id);
    let mut cid = pdf.cid_font(cid_id);
    cid.subtype(CidFontType::Type2)
        .base_font(face.base_name())
        .system_info(system);
    cid.font_descriptor(descriptor_id)
        .default_width(1000.0)
        .cid_to_gid_map_stream(map_id);
    cid.widths().consecutive(
        1,
        face.codes
            .keys()
            .map(|&c| font::advance(c, face.bold) as f32),
    );
    cid.finish();

    let parsed = ttf_parser::Face::parse(face.file, 0).ok();
    let bounds = parsed.as_ref().map(ttf_parser::Face::global_bounding_box);
    let mut descriptor = pdf.font_descriptor(descriptor_id);
    descriptor
        .name(face.base_name())
        .flags(FontFlags::NON_SYMBOLIC)
        .italic_angle(0.0);
    descriptor
        .ascent(font::ASCENT as f32)
        .descent(-(font::DESCENT as f32))
        .cap_height(font::CAP_HEIGHT as f32);
    descriptor
        .stem_v(if face.bold { 120.0 } else { 80.0 })
        .font_file2(file_id);
    if let Some(b) = bounds {
        descriptor.bbox(pdf_writer::Rect::new(
            b.x_min.into(),
            b.y_min.into(),
            b.x_max.into(),
            b.y_max.into(),
        ));
    }
    descriptor.finish();
    pdf.stream(file_id, face.file)
        .pair(Name(b"Length1"), face.file.len() as i32);

    // Map each code to its character, so that the text can be searched and copied.
    let mut cmap = UnicodeCmap::<u16>::new(Name(b"Lightcone"), system);
    for (c, code) in &face.codes {
        cmap.pair(*code, *c);
    }
    pdf.cmap(cmap_id, &cmap.finish());

    // Map each code to its glyph. The map is indexed by code, and codes start at 1, so it begins
    // with an unused entry.
    let glyph = |c: char| {
        parsed
            .as_ref()
            .and_then(|parsed| parsed.glyph_index(c))
            .map_or(0, |glyph| glyph.0)
    };
    let map: Vec<u8> = std::iter::once(0)
        .chain(face.codes.keys().map(|&c| glyph(c)))
        .flat_map(u16::to_be_bytes)
        .collect();
    pdf.stream(map_id, &map);
}

fn hundredths(alpha: f32) -> u8 {
    (alpha.clamp(0.0, 1.0) * 100.0).round() as u8
}

fn graphics_state_name(alpha: u8) -> String {
    format!("A{alpha}")
}

/// The page's content: in units of the scene, from its top left.
fn page_content(scene: &Scene, unit_pt: f32, mut painter: PdfPainter) -> Vec<u8> {
    painter
        .content
        .transform([unit_pt, 0.0, 0.0, -unit_pt, 0.0, scene.height * unit_pt]);
    painter.content.set_line_join(LineJoinStyle::RoundJoin);
    painter.set_fill(ColourRole::Paper);
    painter
        .content
        .rect(0.0, 0.0, scene.width, scene.height)
        .fill_nonzero();

    for items in scene.items.chunk_by(|a, b| a.clipped == b.clipped) {
        let clip = if items[0].clipped { scene.clip } else { None };
        if let Some(clip) = clip {
            painter.begin_clip(&clip);
        }
        for item in items {
            painter.draw_item(item);
        }
        if clip.is_some() {
            painter.end_clip();
        }
    }
    painter.content.finish().into_vec()
}

struct PdfPainter<'a> {
    content: Content,
    theme: Theme,
    /// Each font with the number of its first object.
    fonts: &'a [(EmbeddedFont<'a>, i32)],
    raster_texts: &'a [(TextKey<'a>, RasterText)],
    /// The current opacity, in hundredths.
    alpha: u8,
}

impl PdfPainter<'_> {
    /// The components of a colour, from 0 to 1. The theme gives it as `#rrggbb`.
    fn rgb(&self, ink: ColourRole) -> [f32; 3] {
        let hex = self.theme.hex(ink);
        [1, 3, 5].map(|i| {
            hex.get(i..i + 2)
                .and_then(|two| u8::from_str_radix(two, 16).ok())
                .map_or(0.0, f32::from)
                / 255.0
        })
    }

    fn set_fill(&mut self, ink: ColourRole) {
        let [r, g, b] = self.rgb(ink);
        self.content.set_fill_rgb(r, g, b);
    }

    fn set_stroke(&mut self, ink: ColourRole, width: f32) {
        let [r, g, b] = self.rgb(ink);
        self.content.set_stroke_rgb(r, g, b).set_line_width(width);
    }

    fn begin_clip(&mut self, r: &Rect) {
        self.content.save_state();
        self.content
            .rect(r.x, r.y, r.w, r.h)
            .clip_nonzero()
            .end_path();
    }

    fn end_clip(&mut self) {
        self.content.restore_state();
        // The restored opacity is unknown, so force the next item to set it.
        self.alpha = ALPHA_UNKNOWN;
    }

    fn add_path(&mut self, points: &[Point]) {
        for (i, &(x, y)) in points.iter().enumerate() {
            if i == 0 {
                self.content.move_to(x, y)
            } else {
                self.content.line_to(x, y)
            };
        }
    }

    fn add_circle(&mut self, centre: Point, r: f32) {
        let (x, y) = centre;
        let h = r * CIRCLE_HANDLE_FRACTION;
        self.content.move_to(x + r, y);
        self.content.cubic_to(x + r, y + h, x + h, y + r, x, y + r);
        self.content.cubic_to(x - h, y + r, x - r, y + h, x - r, y);
        self.content.cubic_to(x - r, y - h, x - h, y - r, x, y - r);
        self.content.cubic_to(x + h, y - r, x + r, y - h, x + r, y);
        self.content.close_path();
    }

    fn draw_item(&mut self, item: &SceneItem) {
        // Opacity is part of the graphics state, so it is set only when it changes.
        let alpha = hundredths(item.alpha);
        if alpha != self.alpha {
            self.content
                .set_parameters(Name(graphics_state_name(alpha).as_bytes()));
            self.alpha = alpha;
        }

        match &item.shape {
            Shape::Line {
                from,
                to,
                width,
                dash,
            } => {
                self.set_stroke(item.ink, *width);
                if let Some((on, off)) = dash {
                    self.content.set_dash_pattern([*on, *off], 0.0);
                }
                self.add_path(&[*from, *to]);
                self.content.stroke();
                if dash.is_some() {
                    self.content.set_dash_pattern([], 0.0);
                }
            }
            Shape::Fill(r) => {
                self.set_fill(item.ink);
                self.content.rect(r.x, r.y, r.w, r.h).fill_nonzero();
            }
            Shape::Hatched(r) => {
                self.begin_clip(r);
                self.set_stroke(ColourRole::Hatch, HATCH_WIDTH);
                for (from, to) in hatch_lines(r) {
                    self.add_path(&[from, to]);
                }
                self.content.stroke().restore_state();
            }
            Shape::Polygon(p) => {
                self.set_fill(item.ink);
                self.add_path(p);
                self.content.close_path().fill_nonzero();
            }
            Shape::Outline { points, width } => {
                self.set_fill(ColourRole::Paper);
                self.set_stroke(item.ink, *width);
                self.add_path(points);
                self.content.close_fill_nonzero_and_stroke();
            }
            Shape::Disc { at, r } => {
                self.set_fill(item.ink);
                self.add_circle(*at, *r);
                self.content.fill_nonzero();
            }
            Shape::Ring {
                at,
                r,
                width,
                filled,
            } => {
                self.set_fill(ColourRole::Paper);
                self.set_stroke(item.ink, *width);
                self.add_circle(*at, *r);
                if *filled {
                    self.content.fill_nonzero_and_stroke()
                } else {
                    self.content.stroke()
                };
            }
            Shape::Path { points, width } => {
                self.set_stroke(item.ink, *width);
                self.add_path(points);
                self.content.stroke();
            }
            Shape::Text { .. } => self.draw_text(item),
        }
    }

    fn draw_text(&mut self, item: &SceneItem) {
        let Shape::Text {
            at,
            size,
            bold,
            anchor,
            text,
            halo,
            along,
        } = &item.shape
        else {
            unreachable!("the caller passes only text shapes")
        };
        let faces = self.fonts;
        let Some((face, _)) = faces.iter().find(|(face, _)| face.bold == *bold) else {
            return;
        };
        let codes = face.encode(text);
        let (dx, dy) = along.unwrap_or((1.0, 0.0));
        let anchor_offset = text_width(text, *size, *bold) * anchor_fraction(*anchor);
        // The page's y axis points down here, but the glyphs' points up, so the matrix flips them.
        let matrix = [
            dx,
            dy,
            dy,
            -dx,
            at.0 - anchor_offset * dx,
            at.1 - anchor_offset * dy,
        ];

        // Draw a raster text as its bitmap, over invisible text that can be searched and copied.
        if let Some(raster_text) = find_raster_text(self.raster_texts, &item.shape) {
            let Rect { x, y, w, h } = raster_text.area;
            self.set_fill(item.ink);
            self.content
                .save_state()
                .begin_text()
                .set_font(face.name(), *size)
                .set_text_matrix(matrix);
            self.content
                .set_text_rendering_mode(TextRenderingMode::Invisible)
                .show(Str(&codes))
                .end_text();
            self.content
                .transform([dx, dy, -dy, dx, at.0, at.1])
                .transform([w, 0.0, 0.0, -h, x, y + h]);
            for &image in &raster_text.images {
                self.content.x_object(Name(resource_name(image).as_bytes()));
            }
            self.content.restore_state();
            return;
        }

        if *halo {
            // The halo is a second copy of the text. Mark it as empty, so that searching and
            // copying find the text only once.
            let mut mark = self
                .content
                .begin_marked_content_with_properties(Name(b"Span"));
            mark.properties().actual_text(TextStr(""));
            drop(mark);
            self.set_stroke(ColourRole::Paper, HALO_WIDTH);
            self.content.set_line_cap(LineCapStyle::RoundCap);
            self.content.begin_text().set_font(face.name(), *size);
            self.content
                .set_text_rendering_mode(TextRenderingMode::Stroke);
            self.content.set_text_matrix(matrix).show(Str(&codes));
            self.content
                .set_text_rendering_mode(TextRenderingMode::Fill)
                .end_text();
            self.content
                .set_line_cap(LineCapStyle::ButtCap)
                .end_marked_content();
        }
        self.set_fill(item.ink);
        self.content
            .begin_text()
            .set_font(face.name(), *size)
            .set_text_matrix(matrix)
            .show(Str(&codes))
            .end_text();
    }
}
