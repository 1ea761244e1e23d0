//! The label with an event's name and clock, and the room that it takes.

use crate::layout::placement::Form;
use crate::scene::text::text_width;
pub(crate) use crate::select::drawing::Clock;
use crate::select::drawing::Drawing;
use std::borrow::Cow;

/// The usual font size of clocks.
pub(crate) const CLOCK_FONT: f32 = 12.0;
/// The distance between an event's name and its clock.
const NAME_GAP: f32 = 4.0;
/// The price of writing a name without its clock, which is more than that of lying on an arrow.
const NAME_ALONE: f32 = 4_000.0;

/// Font sizes of clocks that are the lab's subject, in a small and in a large diagram.
const LARGE_SIZES: [f32; 2] = [14.0, 18.0];
/// Longer vectors are never large, or never get the largest size.
const LARGE_ENTRIES_MAX: usize = 5;
const LARGEST_ENTRIES_MAX: usize = 3;

/// Gives a drawing's clocks their font size, in a diagram that `is_large` or not.
pub(crate) fn size_clocks(drawing: &mut Drawing, is_large: bool) {
    let entries = drawing.lanes.process_count();
    let is_largest = is_large && entries <= LARGEST_ENTRIES_MAX;
    let size = if drawing.features_clocks() && entries <= LARGE_ENTRIES_MAX {
        LARGE_SIZES[usize::from(is_largest)]
    } else {
        CLOCK_FONT
    };
    for clock in drawing.marks.iter_mut().flat_map(|mark| &mut mark.clock) {
        clock.size = size;
        // Such a clock has room for spaces between the entries that it marks.
        if size == LARGE_SIZES[1] && clock.runs.len() > 1 {
            for (text, _) in &mut clock.runs {
                *text = text.replace(',', ", ");
            }
        }
    }
}

impl Clock {
    /// The whole clock, and then only its name if the user has given that.
    pub(crate) fn forms(&self) -> Vec<Form> {
        let has_short_form = self.is_named_by_user && !self.runs.is_empty();
        let form = |position: usize| Form {
            price: NAME_ALONE * position as f32,
            size: (self.in_form(position).width(), self.size),
            ..Form::default()
        };
        (0..=usize::from(has_short_form)).map(form).collect()
    }

    pub(crate) fn in_form(&self, position: usize) -> Cow<'_, Clock> {
        match position {
            0 => Cow::Borrowed(self),
            _ => Cow::Owned(Clock {
                runs: Vec::new(),
                ..self.clone()
            }),
        }
    }

    pub(crate) fn name_size(&self) -> f32 {
        if self.is_named_by_user {
            self.size
        } else {
            (self.size - 4.0).max(CLOCK_FONT)
        }
    }

    /// Where the timestamp starts, measured from the start of the name.
    pub(crate) fn indent(&self) -> f32 {
        let gap = if self.name.is_empty() || self.runs.is_empty() {
            0.0
        } else {
            NAME_GAP
        };
        text_width(&self.name, self.name_size(), self.runs.is_empty()) + gap
    }

    pub(crate) fn width(&self) -> f32 {
        self.indent()
            + self
                .runs
                .iter()
                .map(|(text, bold)| text_width(text, self.size, *bold))
                .sum::<f32>()
    }
}
