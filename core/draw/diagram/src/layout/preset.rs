//! The standard sizes of figures.

use crate::layout::painter::SMALL_FONT;
use strum::VariantArray;

/// The widths of a slide relative to the preset's, which shrink its smallest text from 18 to 12 pt.
pub(crate) const SLIDE_ZOOMS: [f32; 4] = [1.0, 1.125, 1.286, 1.5];

/// A standard figure size.
#[derive(Clone, Copy, Debug, PartialEq, Eq, VariantArray, strum::IntoStaticStr)]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum FigurePreset {
    /// One column of a paper: 85 mm, 8 pt text.
    Column,
    /// The width of a page: 170 mm, 9 pt text.
    Page,
    /// A 16:9 slide: 13⅓ × 7½ inches, 18 pt text, or down to 12 pt if the story needs the room.
    Slide,
}

impl FigurePreset {
    pub const ALL: [FigurePreset; FigurePreset::VARIANTS.len()] =
        *FigurePreset::VARIANTS.first_chunk().unwrap();

    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    pub const fn width_mm(self) -> f32 {
        match self {
            FigurePreset::Column => 85.0,
            FigurePreset::Page => 170.0,
            FigurePreset::Slide => 338.667,
        }
    }

    /// The smallest font size, unless a slide has to shrink.
    pub const fn type_pt(self) -> f32 {
        match self {
            FigurePreset::Column => 8.0,
            FigurePreset::Page => 9.0,
            FigurePreset::Slide => 18.0,
        }
    }

    /// Width in picture units, scaled so that the smallest text prints at [`Self::type_pt`].
    pub fn width(self) -> f32 {
        self.width_mm() / 25.4 * 72.0 / self.type_pt() * SMALL_FONT
    }
}
