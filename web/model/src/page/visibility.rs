//! Decides which parts of the lab screen are shown.
//!
//! [`crate::page::screen`] defines sections, panes, views, tools and sheets.

use super::panel_layout::{MainArea, PanelSlot};
use super::screen::{
    Section, Sheet, Tool, ViewId, all_views, combined_view, has_view, is_variables, lab_panes,
};
use super::{Page, PageMode, PanePlace};
use crate::features::guide::GuidePlayer;
use crate::features::{presentation, program};
use lightcone_base::format::with_thousands;
use lightcone_trace::frame::Panel;
use std::cell::Ref;

/// A graph with more nodes needs the height of a picture.
const SMALL_GRAPH_NODES_MAX: usize = 4;
/// A narrower diagram has one pane below it.
const TWO_PANES_WIDTH_MIN_PX: f64 = 700.0;

/// The sections of the column, from top to bottom.
pub const SECTIONS: [Section; 6] = [
    Section::Settings,
    Section::Steps,
    Section::Network,
    Section::Request,
    Section::Why,
    Section::Rules,
];

/// What the area below the diagram needs room for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::Display)]
#[strum(serialize_all = "lowercase")]
pub enum PaneHeight {
    Empty,
    Table,
    /// A ring, the caches, or a graph other than a small state diagram.
    Picture,
    Tool,
}

/// What the progress bar shows.
#[derive(Debug, PartialEq, Eq)]
pub struct Progress {
    pub description: &'static str,
    pub done: u64,
    pub total: u64,
    pub text: String,
}

impl Page {
    /// Whether the first frames are still measuring the page.
    pub fn is_laying_out(&self) -> bool {
        self.throttle.is_laying_out()
    }

    /// Whether the sections lie above and below the diagram. They do so beside the editor, until
    /// one of them is expanded.
    pub fn is_compact(&self) -> bool {
        let is_wide = self.mode == PageMode::Normal && !self.is_phone();
        is_wide
            && program::shows_editor(self)
            && !self.screen.has_expanded_section()
            && self.guide.player.is_none()
    }

    /// Whether the facts about the selected event come before the steps. They matter more in a
    /// user's own run about clocks.
    pub fn puts_event_first(&self) -> bool {
        let s = self.store.read();
        s.document.has_script()
            && s.view.selection.selected()[0].is_some()
            && s.lab().script_profile().rows.is_some()
            && !self.screen.has_expanded_section()
    }

    pub fn is_presenting(&self) -> bool {
        self.mode == PageMode::Presentation
    }

    pub fn shows_panes(&self) -> bool {
        if self.pane_place() == PanePlace::Nowhere {
            return false;
        }
        if self.is_presenting() {
            return self.layout.main_area != MainArea::Diagram
                || !presentation::views_below_diagram(self).is_empty();
        }
        if self.is_phone() {
            return self.screen.sheet == Sheet::Pane || self.is_code_missing();
        }
        self.layout.is_open(PanelSlot::Below)
            || (self.imported_kind().is_some() && self.is_diagram_covered())
    }

    /// Whether the chosen sheet is the editor, but there is no editor to show.
    fn is_code_missing(&self) -> bool {
        self.screen.sheet == Sheet::Code && !program::shows_editor(self)
    }

    /// The guide, if its step does not need the whole screen. A phone shows one part at a time
    /// anyway.
    pub fn guide_with_optional_controls(&self) -> Option<Ref<'_, GuidePlayer>> {
        let player = self.guide.player.as_ref()?.0.borrow();
        let needs_all = player.needs_all_controls(&self.store.read());
        (self.mode == PageMode::Normal && !self.is_phone() && !needs_all).then_some(player)
    }

    /// The guide, if it hides the controls that its step does not need.
    fn limiting_guide(&self) -> Option<Ref<'_, GuidePlayer>> {
        self.guide_with_optional_controls()
            .filter(|player| !player.shows_all_controls)
    }

    fn is_hidden_by_guide(&self, section: Section) -> bool {
        let Some(player) = self.limiting_guide() else {
            return false;
        };
        let s = self.store.read();
        let has_news = match section {
            Section::Why => {
                s.view.selection.selected()[0].is_some() && !s.view.question.hides_explanations()
            }
            Section::Rules => s.run().is_violated(),
            _ => false,
        };
        let mut parts = player.highlighted_parts.iter();
        let is_pointed_at = parts.any(|part| Section::of_part(part) == Some(section));
        !(has_news || is_pointed_at || self.screen.is_expanded(section))
    }

    /// Whether to hide the view of the variables.
    ///
    /// A gallery algorithm shows its variables only together with its code, unless a guide names
    /// them or the algorithm has no other view.
    fn hides_variables(&self) -> bool {
        let s = self.store.read();
        s.document.is_gallery_algorithm()
            && !program::shows_editor(self)
            && !is_variables(&lab_panes(&s)[0])
            && !self.screen.guide_views.iter().any(is_variables)
    }

    /// The entries of a pane's menu.
    pub fn offered_views(&self) -> Vec<ViewId> {
        let s = self.store.read();
        all_views(&s)
            .filter(|view| combined_view(&s, view).is_none())
            // A phone never shows a pane together with the code.
            .filter(|view| !is_variables(view) || self.is_phone() || !self.hides_variables())
            .collect()
    }

    pub fn shows_section(&self, section: Section) -> bool {
        if let Some(file) = self.imported_file() {
            let is_open = if self.is_phone() {
                self.screen.sheet == Sheet::Section(section)
            } else {
                self.layout.is_open(PanelSlot::Section(section))
            };
            return is_open && file.sections().iter().any(|(other, _)| *other == section);
        }

        match (&self.mode, section) {
            (PageMode::Presentation, Section::Settings | Section::Steps) => false,
            (PageMode::Presentation, _) => self.presentation.shows_controls,
            (PageMode::Embed(parts), _) => parts
                .iter()
                .any(|part| Section::of_part(part) == Some(section)),
            _ if self.is_phone() => self.screen.sheet == Sheet::Section(section),
            (_, Section::Settings) => self.screen.is_expanded(section),
            (_, Section::Steps) if self.guide.player.is_some() => false,
            (_, Section::Steps) if self.has_sentences_in_rows() => self.screen.is_expanded(section),
            (_, Section::Steps | Section::Rules) if self.is_compact() => false,
            _ if self.is_hidden_by_guide(section) => false,
            _ => self.layout.is_open(PanelSlot::Section(section)),
        }
    }

    pub fn has_column(&self) -> bool {
        (self.guide.player.is_some() && self.imported_kind().is_none())
            || SECTIONS
                .into_iter()
                .any(|section| self.shows_section(section))
    }

    pub fn shown_tool(&self) -> Option<Tool> {
        if self.is_presenting() {
            None
        } else {
            self.screen.tool
        }
    }

    pub(super) fn panes(&self) -> [ViewId; 2] {
        let s = self.store.read();
        if program::shows_editor(self) {
            self.screen.debugger_panes(&s)
        } else {
            self.screen.panes(&s)
        }
    }

    pub fn pane_height(&self) -> PaneHeight {
        let s = self.store.read();
        let views = self.shown_views();
        let is_tall = |panel: &Panel| match panel {
            Panel::Graph { nodes, .. } => {
                nodes.len() > SMALL_GRAPH_NODES_MAX || nodes.iter().all(|node| node.at.is_none())
            }
            _ => matches!(panel, Panel::Ring { .. } | Panel::Caches { .. }),
        };
        let mut shown = views
            .iter()
            .filter_map(|(_, view)| view.panel(s.document.panels()));

        match (self.shown_tool(), &views[..]) {
            (Some(Tool::Branches), _) => PaneHeight::Table,
            (Some(_), _) => PaneHeight::Tool,
            (_, [(pane, view)]) if self.screen.is_pane_unused(&s, *pane, view) => PaneHeight::Empty,
            _ if shown.any(is_tall) => PaneHeight::Picture,
            _ => PaneHeight::Table,
        }
    }

    /// The view that is the main picture.
    pub fn enlarged_view(&self) -> Option<ViewId> {
        let is_enlarged = self.layout.main_area != MainArea::Diagram && !self.diagram_only;
        let has_view_area =
            self.shows_panes() && self.shown_tool().is_none() && self.imported_kind().is_none();
        if !is_enlarged || !has_view_area {
            return None;
        }
        let s = self.store.read();
        let key = self.layout.main_view.as_ref();
        match key.map(|key| ViewId::from_key(s.lab(), key)) {
            Some(view) if has_view(&s, &view) => Some(view),
            _ => Some(self.panes()[self.screen.single_pane(&s)].clone()),
        }
    }

    /// The layout in effect. Only a wide page has a column and a title that could give way.
    pub fn main_area(&self) -> MainArea {
        if self.diagram_only || self.is_diagram_covered() {
            MainArea::Diagram
        } else if self.mode == PageMode::Normal && !self.is_phone() {
            self.layout.main_area
        } else if self.enlarged_view().is_some() {
            MainArea::Views
        } else {
            MainArea::Diagram
        }
    }

    /// Whether the page is one on which the user breaks things.
    fn offers_faults(&self) -> bool {
        match &self.mode {
            PageMode::Presentation => self.guide.player.is_none(),
            // Without the playback bar, an embed is only a picture.
            PageMode::Embed(parts)
                if parts.contains(&"transport") && self.guide.player.is_none() =>
            {
                true
            }
            PageMode::Embed(_) if self.store.read().player.has_been_live() => true,
            _ => self.shows_section(Section::Network),
        }
    }

    /// Whether large cards have their lanes' buttons.
    pub fn offers_card_actions(&self) -> bool {
        (self.is_phone() || self.offers_faults()) && self.enlarged_view() == Some(ViewId::System)
    }

    /// Whether the lanes end in buttons, if the diagram has room for them.
    pub fn offers_lane_actions(&self) -> bool {
        let s = self.store.read();
        let has_other_tool = s.lists_held_messages() || s.view.is_drawing(&s.document);
        self.offers_faults() && !self.diagram_only && !has_other_tool
    }

    /// The height in pixels that the diagram gets before the panes get theirs.
    pub fn diagram_height_min_px(&self) -> f32 {
        let s = self.store.read();
        lightcone_diagram::readable_height(s.run(), s.index(), &s.diagram_view(1.0, 1.0))
    }

    /// The index of each visible pane, and its view.
    pub fn shown_views(&self) -> Vec<(usize, ViewId)> {
        let s = self.store.read();
        if self.shown_tool().is_some() || !self.shows_panes() {
            return Vec::new();
        }

        if let Some(view) = self.enlarged_view() {
            return vec![(0, view)];
        }
        if self.is_presenting() {
            let views = presentation::views_below_diagram(self);
            return views.into_iter().enumerate().collect();
        }

        let mut views: Vec<(usize, ViewId)> = self.panes().into_iter().enumerate().collect();

        // Hide at most one unused pane. One always stays, because its menu leads to the other
        // views.
        if let Some(unused) = views
            .iter()
            .rposition(|(pane, view)| self.screen.is_pane_unused(&s, *pane, view))
        {
            views.remove(unused);
            return views;
        }

        // Below the diagram, the panes are as wide as it. A guide's text may need both of them.
        let is_narrow = self.pane_place() == PanePlace::Below
            && self.canvases.diagram_length() < TWO_PANES_WIDTH_MIN_PX
            && self.screen.guide_views.len() < 2;
        // Two runs side by side need the whole width for one view.
        if is_narrow || self.platform.is_narrow_screen() || s.document.comparison().is_some() {
            let shown = self.screen.single_pane(&s);
            views.retain(|(pane, _)| *pane == shown);
        } else if let Some(player) = self.limiting_guide() {
            let needed = self.screen.panes_for_step(&s, player.step());
            let has_code = program::shows_editor(self);
            views.retain(|(pane, view)| needed[*pane] || (has_code && is_variables(view)));
        } else if self.hides_variables() {
            views.retain(|(_, view)| !is_variables(view));
        }
        views
    }

    /// The progress of a long seek or export.
    pub fn progress(&self) -> Option<Progress> {
        let Some(goal_us) = self.store.read().player.playback.long_seek_target_us() else {
            return self.export.progress();
        };
        let now_us = self.store.read().run().now_us();
        let text = format!("{} ms", with_thousands(now_us / 1000));
        Some(Progress {
            description: "Simulating",
            done: now_us,
            total: goal_us as u64,
            text,
        })
    }
}
