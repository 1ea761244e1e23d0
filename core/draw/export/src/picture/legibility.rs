//! The warning about characters that a file cannot show.

use super::tex_escape;
use crate::ExportFormat;
use lightcone_diagram::scene::font;
use lightcone_diagram::scene::{Scene, Shape};
use std::collections::BTreeSet;

/// A warning lists this many characters, so that it stays one line.
const LISTED_MAX: usize = 8;

/// Warns about the characters that `format` cannot show. `has_glyph` says whether an installed font
/// has one.
pub fn text_warning(
    scenes: &[&Scene],
    format: ExportFormat,
    has_glyph: &dyn Fn(char) -> bool,
) -> Option<String> {
    let mut characters = BTreeSet::new();
    for item in scenes.iter().flat_map(|scene| &scene.items) {
        if let Shape::Text { text, .. } = &item.shape {
            characters.extend(text.chars().filter(|c| !c.is_ascii() && !c.is_control()));
        }
    }
    let is_missing = |c: &char| match format {
        ExportFormat::Tex => tex_escape(&c.to_string()).contains(r"\lcunknown"),
        ExportFormat::Png | ExportFormat::Pdf | ExportFormat::Typst => {
            font::advance(*c, false) > 0 && !has_glyph(*c)
        }
        _ => false,
    };
    missing_characters_warning(
        &Vec::from_iter(characters.into_iter().filter(is_missing)),
        format,
    )
}

/// The warning that `format` cannot show these characters, as a sentence without its capital letter
/// and full stop; `None` if nothing is missing.
pub fn missing_characters_warning(missing: &[char], format: ExportFormat) -> Option<String> {
    let code = format!("U+{:04X}", u32::from(*missing.first()?));
    let mut listed: String = missing.iter().take(LISTED_MAX).collect();
    if missing.len() > LISTED_MAX {
        listed.push('…');
    }
    Some(match format {
        ExportFormat::Tex => format!(
            "the standard LaTeX fonts lack \"{listed}\", so the figure shows codes such as \
             {code}; use PDF or Typst instead"
        ),
        _ => format!(
            "the installed fonts cannot draw \"{listed}\", so the file shows boxes; install a \
             font that has {code}"
        ),
    })
}
