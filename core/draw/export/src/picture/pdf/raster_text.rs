//! Lines of text in scripts that the bundled font lacks.
//!
//! The platform draws such a line with its own fonts, which also takes care of ligatures and
//! writing direction. The PDF shows the result as a bitmap, over invisible text for searching and
//! copying.

use super::{FontFiles, TextKey, anchor_fraction, deflate};
use lightcone_diagram::scene::text::text_width;
use lightcone_diagram::scene::theme::{ColourRole, Theme};
use lightcone_diagram::scene::{Rect, Scene, SceneItem, Shape};
use pdf_writer::{Filter, Pdf, Ref};

/// Bitmap pixels per scene unit: 576 dpi.
const PIXELS_PER_UNIT: f32 = 6.0;

/// A pixel whose channels differ by more than this belongs to an emoji, since text is painted in
/// grey.
const GREY_SPREAD_MAX: u8 = 12;

/// Paints a scene black on white at a scale, with the platform's fonts. Returns the rows of RGBA
/// pixels.
pub type Rasterise = fn(&Scene, f32) -> Option<Vec<u8>>;

/// The images of a text, and their area relative to the text's anchor.
pub(super) struct RasterText {
    /// A mask for the ink, then the colours of emoji if there are any.
    pub(super) images: Vec<Ref>,
    pub(super) area: Rect,
}

impl RasterText {
    /// Writes a text as an image mask; `None` if the platform cannot draw it.
    pub(super) fn write(
        pdf: &mut Pdf,
        next: &mut Ref,
        key: TextKey,
        fonts: FontFiles,
        theme: Theme,
    ) -> Option<RasterText> {
        let TextKey {
            size,
            bold,
            anchor,
            text,
        } = key;
        // Letters may reach beyond their advances, so leave room.
        let w = (text_width(text, size, bold) * 1.3 + 2.0 * size).ceil();
        let h = (2.0 * size).ceil();
        let at = (
            size / 2.0 + (w - size) * anchor_fraction(anchor),
            1.4 * size,
        );
        let shape = Shape::Text {
            at,
            size,
            bold,
            anchor,
            text: text.into(),
            halo: false,
            along: None,
        };
        let items = vec![SceneItem::new(shape, ColourRole::Text)];
        let pixels = (fonts.rasterise)(
            &Scene {
                width: w,
                height: h,
                items,
                ..Scene::default()
            },
            PIXELS_PER_UNIT,
        )?;
        // Subpixel antialiasing can colour the edges of letters too.
        let has_emoji = text.chars().any(|c| !c.is_ascii() && !c.is_alphanumeric())
            && pixels.chunks(4).any(is_coloured);
        // A set bit leaves the paper unpainted.
        let byte = |eight: &[u8]| {
            eight
                .chunks(4)
                .zip(0..)
                .map(|(rgba, i)| {
                    let is_light = rgba[2] > 140;
                    let is_emoji = has_emoji && is_coloured(rgba);
                    u8::from(is_light || is_emoji) << (7 - i)
                })
                .sum()
        };
        let bits: Vec<u8> = pixels
            .chunks(4 * (w * PIXELS_PER_UNIT) as usize)
            .flat_map(|row| row.chunks(32).map(byte))
            .collect();
        let id = next.bump();
        let data = deflate(&bits);
        let [width, height] = [w, h].map(|side| (side * PIXELS_PER_UNIT) as i32);
        pdf.image_xobject(id, &data)
            .width(width)
            .height(height)
            .image_mask(true)
            .bits_per_component(1)
            .filter(Filter::FlateDecode);
        let mut images = vec![id];
        if has_emoji {
            images.push(write_colours(pdf, next, &pixels, [width, height], theme));
        }
        Some(RasterText {
            images,
            area: Rect {
                x: -at.0,
                y: -at.1,
                w,
                h,
            },
        })
    }
}

/// An image's name in the page's resources.
pub(super) fn resource_name(image: Ref) -> String {
    format!("T{}", image.get())
}

fn is_coloured(rgba: &[u8]) -> bool {
    rgba[0].abs_diff(rgba[1]).max(rgba[1].abs_diff(rgba[2])) > GREY_SPREAD_MAX
}

/// Writes an image that is transparent except for the coloured pixels.
fn write_colours(
    pdf: &mut Pdf,
    next: &mut Ref,
    pixels: &[u8],
    [width, height]: [i32; 2],
    theme: Theme,
) -> Ref {
    let mut colours = Vec::new();
    let mut opacities = Vec::new();
    for rgba in pixels.chunks(4) {
        let grey = rgba[0] / 4 + rgba[1] / 2 + rgba[2] / 4;
        colours.extend(if theme == Theme::Print {
            [grey; 3]
        } else {
            [rgba[0], rgba[1], rgba[2]]
        });
        opacities.push(if is_coloured(rgba) { u8::MAX } else { 0 });
    }
    let id = next.bump();
    let mask = next.bump();
    for (object, data) in [(id, deflate(&colours)), (mask, deflate(&opacities))] {
        let mut image = pdf.image_xobject(object, &data);
        image
            .width(width)
            .height(height)
            .bits_per_component(8)
            .filter(Filter::FlateDecode);
        if object == mask {
            image.color_space().device_gray();
        } else {
            image.s_mask(mask).color_space().device_rgb();
        }
    }
    id
}
