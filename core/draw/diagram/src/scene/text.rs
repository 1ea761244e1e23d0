//! The width and the direction of a line of text.
//!
//! The widths of Lightcone Sans are in a table. Other alphabets are drawn with the fonts of the user's
//! computer, so the program that paints them has to measure them too.

use super::font::{UNITS_PER_EM, advance, own_advance};
use std::borrow::Cow;
use std::sync::OnceLock;

/// Gives the width in ems of a word that Lightcone Sans lacks, in bold or not. `None` if no font has it.
pub type Shaper = fn(word: &str, bold: bool) -> Option<f32>;

static SHAPER: OnceLock<Shaper> = OnceLock::new();

const LEFT_TO_RIGHT_MARK: char = '\u{200e}';
const RIGHT_TO_LEFT_EMBEDDING: char = '\u{202b}';
const END_OF_EMBEDDING: char = '\u{202c}';

/// Without a shaper, a foreign character counts as one em, which few exceed. The first one stays.
pub fn install_shaper(shaper: Shaper) {
    let _ = SHAPER.set(shaper);
}

/// The width of a line of text in pixels at a font size of `size_px` pixels.
pub fn text_width(text: &str, size_px: f32, bold: bool) -> f32 {
    width_with(SHAPER.get().copied(), text, size_px, bold)
}

/// Like [`text_width`], with another shaper than the installed one.
pub fn width_with(shaper: Option<Shaper>, text: &str, size_px: f32, bold: bool) -> f32 {
    let table_units = |part: &str| part.chars().map(|c| advance(c, bold)).sum::<u32>() as f32;
    let is_own = |c: char| own_advance(c, bold).is_some();
    let units = match shaper {
        Some(shape) if !text.is_ascii() => {
            let shaped = |word| Some(shape(word, bold)? * UNITS_PER_EM as f32);
            let foreign = text.split(is_own).filter(|word| !word.is_empty());
            let foreign = foreign.map(|word| shaped(word).unwrap_or_else(|| table_units(word)));
            foreign.chain(text.matches(is_own).map(table_units)).sum()
        }
        _ => table_units(text),
    };
    units * size_px / UNITS_PER_EM as f32
}

/// The blocks that Unicode reserves for scripts such as Hebrew and Arabic.
fn is_right_to_left(c: char) -> bool {
    matches!(
        c,
        '\u{590}'..='\u{8ff}'
            | '\u{fb1d}'..='\u{fdff}'
            | '\u{fe70}'..='\u{fefc}'
            | '\u{10800}'..='\u{10fff}'
            | '\u{1e800}'..='\u{1efff}'
    )
}

/// Adds the invisible marks that make a painter order a line correctly.
///
/// A line that is mostly Arabic or Hebrew runs from right to left. In any other, each such name stays at
/// its place, and does not swap with the next name or clock.
pub fn in_reading_order(text: &str) -> Cow<'_, str> {
    if text.is_ascii() || !text.contains(is_right_to_left) {
        return Cow::Borrowed(text);
    }
    if reads_right_to_left(text) {
        return format!("{RIGHT_TO_LEFT_EMBEDDING}{text}{END_OF_EMBEDDING}").into();
    }

    let mut marked = String::new();
    for (at, c) in text.char_indices() {
        marked.push(c);
        let rest = &text[at + c.len_utf8()..];
        if is_right_to_left(c) && !rest.trim_start().starts_with(is_right_to_left) {
            marked.push(LEFT_TO_RIGHT_MARK);
        }
    }
    marked.into()
}

/// The first letter cannot decide, as it does in Unicode's default, because an English sentence often
/// starts with a user's name. So the words are counted, without ids such as P1.
fn reads_right_to_left(text: &str) -> bool {
    let is_english = |word: &&str| word.bytes().filter(u8::is_ascii_lowercase).count() >= 2;
    // A list of names counts once.
    let is_foreign = |word: &&str| word.contains(is_right_to_left) && !word.ends_with(',');
    let words = text.split_whitespace();
    // A name may have two words.
    words.clone().filter(is_foreign).count() > 2 * words.filter(is_english).count()
}
