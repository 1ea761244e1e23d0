//! The screen layout: sizes, closed panels and the largest area. Stored per lab, since labs need different layouts.

/// A panel that can be closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Slot {
    Act,
    Network,
    Faults,
    Setup,
    Inspect,
    Rules,
    /// Everything below the diagram.
    Below,
}

impl Slot {
    /// All slots with storage id and title.
    pub(crate) const ALL: [(Slot, &'static str, &'static str); 7] = [
        (Slot::Act, "act", "Actions"),
        (Slot::Network, "network", "Network"),
        (Slot::Faults, "faults", "Faults"),
        (Slot::Setup, "setup", "Settings"),
        (Slot::Inspect, "inspect", "Why?"),
        (Slot::Rules, "rules", "Rules"),
        (Slot::Below, "below", "Panels below the diagram"),
    ];

    pub(crate) fn id(self) -> &'static str {
        Slot::ALL.iter().find(|(slot, _, _)| *slot == self).map_or("", |(_, id, _)| id)
    }
}

/// A splitter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Edge {
    /// Between the diagram and the right column.
    Right,
    /// Between the diagram and what is below it.
    Below,
}

/// Size limits and default of an area, in pixels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Range {
    pub min: u32,
    pub usual: u32,
    pub max: u32,
}

impl Edge {
    pub(crate) const fn range(self) -> Range {
        match self {
            Edge::Right => Range { min: 220, usual: 350, max: 640 },
            Edge::Below => Range { min: 90, usual: 280, max: 900 },
        }
    }
}

/// The area that gets the most space.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, strum::Display, strum::EnumString)]
#[strum(serialize_all = "lowercase")]
pub(crate) enum Stage {
    #[default]
    Diagram,
    /// The lab's views, in the diagram's place.
    Views,
    /// The lab's views, over the whole window.
    Whole,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Layout {
    right: u32,
    /// Height set by the user. With `None`, the views are as tall as they need.
    below: Option<u32>,
    closed: Vec<Slot>,
    pub stage: Stage,
}

impl Default for Layout {
    fn default() -> Self {
        Layout { right: Edge::Right.range().usual, below: None, closed: Vec::new(), stage: Stage::Diagram }
    }
}

impl Layout {
    /// Size of the area next to a splitter, in pixels.
    pub(crate) fn size(&self, edge: Edge) -> u32 {
        match edge {
            Edge::Right => self.right,
            Edge::Below => self.below.unwrap_or(edge.range().usual),
        }
    }

    /// Moves a splitter, clamped to its range.
    pub(crate) fn set(&mut self, edge: Edge, size: f64) {
        let Range { min, max, .. } = edge.range();
        let size = (size.max(0.0) as u32).clamp(min, max);
        match edge {
            Edge::Right => self.right = size,
            Edge::Below => self.below = Some(size),
        }
    }

    pub(crate) fn reset(&mut self, edge: Edge) {
        self.set(edge, f64::from(edge.range().usual));
        if edge == Edge::Below {
            self.below = None;
        }
    }

    /// Whether the user has set the height of the views.
    pub(crate) fn is_sized(&self) -> bool {
        self.below.is_some()
    }

    /// Whether all panels of the right column are closed.
    pub(crate) fn is_bare(&self) -> bool {
        Slot::ALL.iter().all(|(slot, ..)| *slot == Slot::Below || !self.is_open(*slot))
    }

    pub(crate) fn is_open(&self, slot: Slot) -> bool {
        !self.closed.contains(&slot)
    }

    pub(crate) fn toggle(&mut self, slot: Slot) {
        match self.closed.iter().position(|s| *s == slot) {
            Some(i) => drop(self.closed.remove(i)),
            None => self.closed.push(slot),
        }
    }

    /// The stored form. Older versions have the width of a left column in the first place.
    pub(crate) fn text(&self) -> String {
        let closed: Vec<&str> = self.closed.iter().map(|slot| slot.id()).collect();
        let below = self.below.map_or("-".into(), |px| px.to_string());
        format!("- {} {below} {} {}", self.right, closed.join(","), self.stage)
    }

    /// Invalid parts keep their defaults.
    pub(crate) fn from_text(text: &str) -> Layout {
        let mut layout = Layout::default();
        let mut words = text.split(' ').skip(1);
        for edge in [Edge::Right, Edge::Below] {
            if let Some(size) = words.next().and_then(|w| w.parse::<u32>().ok()) {
                layout.set(edge, f64::from(size));
            }
        }
        let closed = words.next().unwrap_or_default();
        let is_closed = |id: &str| closed.split(',').any(|c| c == id);
        layout.closed = Slot::ALL.iter().filter(|(_, id, _)| is_closed(id)).map(|(slot, _, _)| *slot).collect();
        let stage = words.next().unwrap_or_default();
        layout.stage = stage.parse().unwrap_or_default();
        layout
    }

    /// The page's `style` attribute.
    pub(crate) fn style(&self, lanes: usize) -> String {
        let below = self.below.map_or(String::new(), |px| format!(";--under:{px}px"));
        format!("--right:{}px;--lanes:{lanes}{below}", self.right)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_kept_comes_back_and_nonsense_stays_as_usual() {
        let mut layout = Layout::default();
        layout.set(Edge::Right, 300.0);
        layout.set(Edge::Below, 1e9);
        layout.toggle(Slot::Rules);
        layout.stage = Stage::Whole;
        assert_eq!(Layout::from_text(&layout.text()), layout);
        assert_eq!(layout.size(Edge::Below), Edge::Below.range().max);
        layout.toggle(Slot::Rules);
        assert!(layout.is_open(Slot::Rules));
        for nonsense in ["", "x", "-1 y  ,,nothing", "999999999999 0 0 "] {
            let read = Layout::from_text(nonsense);
            assert!(Slot::ALL.iter().all(|(slot, _, _)| read.is_open(*slot)), "{nonsense}");
            assert!(read.size(Edge::Right) <= Edge::Right.range().max);
        }
    }

    #[test]
    fn a_layout_with_a_left_column_still_opens() {
        let layout = Layout::from_text("272 410 150 faults whole");
        let (right, below) = (410, Some(150));
        assert_eq!(layout, Layout { right, below, closed: vec![Slot::Faults], stage: Stage::Whole });
    }
}
