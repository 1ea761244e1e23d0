//! How text looks, and how much of it fits.

use super::{LABEL_FONT, NAME_FONT, SMALL_FONT};
use crate::scene::text::text_width;
use crate::scene::theme::ColourRole;
use crate::scene::{Point, SceneItem, Shape, TextAnchor};
use lightcone_trace::hints::Hue;

#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Font {
    pub size: f32,
    pub bold: bool,
    pub ink: ColourRole,
    pub anchor: TextAnchor,
    pub(crate) alpha: f32,
    /// Outline the text in the background colour, to keep it readable over lines.
    pub(crate) halo: bool,
}

/// A name that is cut keeps this many of its last characters.
const KEPT_CHARS: usize = 3;

impl Font {
    /// Cuts the middle out of a name that is too wide, since similar names differ at their ends.
    pub(crate) fn abbreviate(self, name: &str, width: f32) -> String {
        let split = name.char_indices().nth_back(KEPT_CHARS - 1);
        match split.map(|(at, _)| name.split_at(at)) {
            Some((_, end)) if self.width(name) > width && 3.0 * self.width(end) <= width => {
                self.truncate(name, width - self.width(end)) + end
            }
            _ => self.truncate(name, width),
        }
    }

    pub const PLAIN: Self = Self {
        size: LABEL_FONT,
        bold: false,
        ink: ColourRole::Text,
        anchor: TextAnchor::Start,
        alpha: 1.0,
        halo: false,
    };
    pub const NAME: Self = Self::PLAIN.sized(NAME_FONT).bold();
    pub const SMALL: Self = Self::PLAIN.sized(SMALL_FONT);
    pub const MUTED: Self = Self::SMALL.in_ink(ColourRole::Muted);
    pub(crate) const ERROR: Self = Self::SMALL.bold().in_ink(ColourRole::Bad);

    pub const fn sized(self, size: f32) -> Self {
        Self { size, ..self }
    }

    pub const fn bold(self) -> Self {
        self.bold_if(true)
    }

    pub const fn bold_if(self, bold: bool) -> Self {
        Self { bold, ..self }
    }

    pub const fn in_ink(self, ink: ColourRole) -> Self {
        Self { ink, ..self }
    }

    pub const fn in_hue(self, hue: Hue) -> Self {
        self.in_ink(ColourRole::ink(hue))
    }

    pub const fn centred(self) -> Self {
        Self {
            anchor: TextAnchor::Middle,
            ..self
        }
    }

    pub const fn right_aligned(self) -> Self {
        Self {
            anchor: TextAnchor::End,
            ..self
        }
    }

    pub const fn with_halo(self) -> Self {
        Self { halo: true, ..self }
    }

    pub fn width(self, text: &str) -> f32 {
        text_width(text, self.size, self.bold)
    }

    pub fn wrap(self, text: &str, width: f32) -> Vec<String> {
        // `wrap_text` measures the regular weight.
        let boldness = self.width(text) / text_width(text, self.size, false).max(1.0);
        let mut lines = wrap_text(text, self.size * boldness, width + 0.1);
        lines.retain(|line| !line.is_empty());
        lines
    }

    /// A text with its anchor on the baseline at `at`.
    pub fn shape(self, at: Point, text: String) -> Shape {
        self.shape_along(at, None, text)
    }

    /// The same as an item that does not scroll.
    pub fn item(self, at: Point, text: String) -> SceneItem {
        SceneItem::new(self.shape(at, text), self.ink)
    }

    /// `along` is the direction of writing, as a unit vector.
    pub fn shape_along(self, at: Point, along: Option<Point>, text: String) -> Shape {
        Shape::Text {
            at,
            size: self.size,
            bold: self.bold,
            anchor: self.anchor,
            text,
            halo: self.halo,
            along,
        }
    }

    /// Puts a text on one line and truncates it to `available_px` pixels with an ellipsis.
    pub(crate) fn truncate(self, text: &str, available_px: f32) -> String {
        let line = text.replace(char::is_control, " ");
        if self.fitting_prefix(&line, available_px).len() == line.len() {
            return line;
        }
        format!("{}…", self.fitting_prefix(&line, available_px - self.size))
    }

    /// The longest start of a text that fits into `available_px` pixels.
    pub(crate) fn fitting_prefix(self, text: &str, available_px: f32) -> &str {
        if self.width(text) <= available_px {
            return text;
        }
        let starts = Vec::from_iter(text.char_indices().map(|(at, _)| at));
        let fitting = starts.partition_point(|&end| self.width(&text[..end]) <= available_px);
        &text[..starts.get(fitting.saturating_sub(1)).copied().unwrap_or(0)]
    }
}

/// Whether the space between two texts is no place for a line break, as in "x = 2", "10 %" and
/// "term 2".
pub(crate) fn is_unbreakable(before: &str, after: &str) -> bool {
    let is_number = after.trim_end_matches(['.', ',']).parse::<u32>().is_ok();
    before.ends_with('=') || after.starts_with(['=', '%']) || is_number
}

/// The words of a text. Those that belong on one line are joined, if that `fits`.
pub(crate) fn phrases(text: &str, fits: &dyn Fn(&str) -> bool) -> Vec<String> {
    let mut phrases: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match phrases.last_mut() {
            Some(last) if is_unbreakable(last, word) && fits(&format!("{last} {word}")) => {
                last.extend([" ", word]);
            }
            _ => phrases.push(word.into()),
        }
    }
    phrases
}

/// Wraps a text to `available_px` pixels, splitting words that are too long.
pub fn wrap_text(text: &str, size: f32, available_px: f32) -> Vec<String> {
    let fits = |line: &str| text_width(line, size, false) <= available_px;
    let mut lines = Vec::new();
    let mut line = String::new();
    for word in phrases(text, &fits) {
        let longer = if line.is_empty() {
            word.clone()
        } else {
            format!("{line} {word}")
        };
        if fits(&longer) {
            line = longer;
            continue;
        }
        for (i, c) in word.char_indices() {
            if !line.is_empty() && (i == 0 || !fits(&format!("{line}{c}"))) {
                lines.push(std::mem::take(&mut line));
            }
            line.push(c);
        }
    }
    lines.push(line);
    lines
}
