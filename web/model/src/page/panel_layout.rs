//! The screen layout: sizes, closed panels and the largest area. Stored per lab, since labs need
//! different layouts.

use super::screen::Section;
use crate::lists::toggle;

/// A part of the screen that can be closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PanelSlot {
    Section(Section),
    /// The panes below the diagram.
    Below,
}

impl PanelSlot {
    /// All slots with storage id and title.
    pub const ALL: [(PanelSlot, &'static str, &'static str); 6] = [
        (PanelSlot::Section(Section::Steps), "steps", "What happens"),
        (
            PanelSlot::Section(Section::Network),
            "network",
            "Delays and failures",
        ),
        (PanelSlot::Section(Section::Request), "act", "Requests"),
        (PanelSlot::Section(Section::Why), "inspect", "Why?"),
        (PanelSlot::Section(Section::Rules), "rules", "Rules"),
        (PanelSlot::Below, "below", "Panes below the diagram"),
    ];

    pub fn id(self) -> &'static str {
        PanelSlot::ALL
            .iter()
            .find(|(slot, _, _)| *slot == self)
            .map_or("", |(_, id, _)| id)
    }
}

/// A splitter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SplitterEdge {
    /// Between the diagram and the right column.
    Right,
    /// Between the diagram and what is below it.
    Below,
}

/// Size limits and default of an area, in pixels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SizeLimits {
    pub min: u32,
    pub default: u32,
    pub max: u32,
}

impl SplitterEdge {
    pub const fn size_limits(self) -> SizeLimits {
        match self {
            SplitterEdge::Right => SizeLimits {
                min: 220,
                default: 332,
                max: 640,
            },
            SplitterEdge::Below => SizeLimits {
                min: 90,
                default: 280,
                max: 900,
            },
        }
    }
}

/// The area that gets the most space.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, strum::Display, strum::EnumString)]
#[strum(serialize_all = "lowercase")]
pub enum MainArea {
    #[default]
    Diagram,
    /// One view or a tool, in the diagram's place.
    Views,
    /// The same, over the whole window.
    Whole,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PanelLayout {
    right_px: u32,
    /// Height set by the user. With `None`, it follows the window's.
    below_px: Option<u32>,
    closed: Vec<PanelSlot>,
    pub main_area: MainArea,
    /// The key of the view that the user has enlarged last.
    pub(crate) main_view: Option<String>,
}

impl Default for PanelLayout {
    fn default() -> Self {
        PanelLayout {
            right_px: SplitterEdge::Right.size_limits().default,
            below_px: None,
            closed: Vec::new(),
            main_area: MainArea::Diagram,
            main_view: None,
        }
    }
}

impl PanelLayout {
    /// Size of the area next to a splitter, in pixels.
    pub fn size_px(&self, edge: SplitterEdge) -> u32 {
        match edge {
            SplitterEdge::Right => self.right_px,
            SplitterEdge::Below => self.below_px.unwrap_or(edge.size_limits().default),
        }
    }

    /// Moves a splitter, clamped to its range.
    pub(crate) fn set_size(&mut self, edge: SplitterEdge, size: f64) {
        let SizeLimits { min, max, .. } = edge.size_limits();
        let size = (size.max(0.0) as u32).clamp(min, max);
        match edge {
            SplitterEdge::Right => self.right_px = size,
            SplitterEdge::Below => self.below_px = Some(size),
        }
    }

    pub(crate) fn reset_size(&mut self, edge: SplitterEdge) {
        self.set_size(edge, f64::from(edge.size_limits().default));
        if edge == SplitterEdge::Below {
            self.below_px = None;
        }
    }

    pub fn is_open(&self, slot: PanelSlot) -> bool {
        !self.closed.contains(&slot)
    }

    pub fn toggle(&mut self, slot: PanelSlot) {
        toggle(&mut self.closed, slot);
    }

    /// The area that its key or button leads to. A second press leads back to the diagram.
    pub fn toggled(&self, area: MainArea) -> MainArea {
        if self.main_area == area {
            MainArea::Diagram
        } else {
            area
        }
    }

    /// The stored form. Older versions have the width of a left column in the first place.
    pub(crate) fn to_text(&self) -> String {
        let closed: Vec<&str> = self.closed.iter().map(|slot| slot.id()).collect();
        let below = self.below_px.map_or("-".into(), |px| px.to_string());
        format!(
            "- {} {below} {} {} {}",
            self.right_px,
            closed.join(","),
            self.main_area,
            self.main_view.as_deref().unwrap_or_default()
        )
    }

    /// Invalid parts keep their defaults.
    pub(crate) fn from_text(text: &str) -> PanelLayout {
        let mut layout = PanelLayout::default();
        // The last field may contain spaces.
        let mut words = text.splitn(6, ' ').skip(1);
        for edge in [SplitterEdge::Right, SplitterEdge::Below] {
            if let Some(size) = words.next().and_then(|w| w.parse::<u32>().ok()) {
                layout.set_size(edge, f64::from(size));
            }
        }
        let closed = words.next().unwrap_or_default();
        let is_closed = |id: &str| closed.split(',').any(|c| c == id);
        layout.closed = PanelSlot::ALL
            .iter()
            .filter(|(_, id, _)| is_closed(id))
            .map(|(slot, _, _)| *slot)
            .collect();
        let main_area = words.next().unwrap_or_default();
        layout.main_area = main_area.parse().unwrap_or_default();
        let view = words.next().filter(|view| !view.is_empty());
        layout.main_view = view.map(String::from);
        layout
    }

    /// The page's `style` attribute.
    pub fn css_style(&self, lanes: usize) -> String {
        let below = self
            .below_px
            .map_or(String::new(), |px| format!(";--under:{px}px"));
        format!("--right:{}px;--lanes:{lanes}{below}", self.right_px)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_layout_round_trips_and_invalid_parts_keep_their_defaults() {
        let mut layout = PanelLayout::default();
        layout.set_size(SplitterEdge::Right, 300.0);
        layout.set_size(SplitterEdge::Below, 1e9);
        layout.toggle(PanelSlot::Section(Section::Rules));
        layout.main_area = MainArea::Whole;
        layout.main_view = Some("own:A program’s view".into());
        assert_eq!(PanelLayout::from_text(&layout.to_text()), layout);
        assert_eq!(
            layout.size_px(SplitterEdge::Below),
            SplitterEdge::Below.size_limits().max
        );
        layout.toggle(PanelSlot::Section(Section::Rules));
        assert!(layout.is_open(PanelSlot::Section(Section::Rules)));
        for nonsense in ["", "x", "-1 y  ,,nothing", "999999999999 0 0 "] {
            let parsed = PanelLayout::from_text(nonsense);
            assert!(
                PanelSlot::ALL
                    .iter()
                    .all(|(slot, _, _)| parsed.is_open(*slot)),
                "{nonsense}"
            );
            assert!(parsed.size_px(SplitterEdge::Right) <= SplitterEdge::Right.size_limits().max);
        }
    }

    #[test]
    fn a_layout_with_a_left_column_still_opens() {
        let layout = PanelLayout::from_text("272 410 150 faults,network whole");
        let right = 410;
        let below = Some(150);
        assert_eq!(
            layout,
            PanelLayout {
                right_px: right,
                below_px: below,
                closed: vec![PanelSlot::Section(Section::Network)],
                main_area: MainArea::Whole,
                main_view: None,
            }
        );
    }
}
