//! The areas around the diagram: which panels they show, and how large they are.

mod below;
mod side;

use super::App;
use super::mode::Mode;
use crate::model::command::{Command, Tab};
use crate::model::layout::{Edge, Layout, Slot, Stage};
use crate::platform;
use crate::ui::controls::Splitter;
use crate::ui::controls::sight;
use yew::prelude::*;

/// Storage key prefix; the lab id follows.
const STORED_LAYOUT: &str = "lightcone.layout.";

/// A lab's stored layout.
pub(super) fn kept(lab: &str) -> Layout {
    platform::stored(&format!("{STORED_LAYOUT}{lab}")).map(|text| Layout::from_text(&text)).unwrap_or_default()
}

impl App {
    /// Brings a panel to the front, on small screens and on wide ones.
    pub(super) fn show_tab(&mut self, tab: Tab) {
        self.tabs.show(tab);
        if tab.is_beside() {
            sight::rewind_side();
        }
        self.keep_panels();
    }

    /// Shows a tab that the user has asked for, even if its panels were closed.
    pub(super) fn open_tab(&mut self, tab: Tab) {
        self.show_tab(tab);
        if self.is_closed(tab) && !self.mode.is_embedded() {
            tab.slots().iter().for_each(|slot| self.layout.toggle(*slot));
        }
        sight::raise_tabs();
    }

    fn is_closed(&self, tab: Tab) -> bool {
        !tab.slots().is_empty() && !tab.slots().iter().any(|slot| self.shows_slot(*slot))
    }

    /// A small screen has no menu for reopening a panel, so it closes none.
    fn shows_slot(&self, slot: Slot) -> bool {
        self.layout.is_open(slot) || (platform::is_small() && !self.mode.is_embedded())
    }

    /// Whether a tab is in front.
    pub(super) fn is_selected(&self, tab: Tab) -> bool {
        if platform::is_small() && self.mode == Mode::Usual {
            tab == self.tabs.small
        } else {
            tab == self.tabs.middle || Some(tab) == self.side_tab()
        }
    }

    /// Closes whatever is shown instead of the diagram.
    pub(super) fn uncover_diagram(&mut self) {
        self.close_log();
        let covers =
            self.tabs.middle == Tab::Memory || (self.tabs.middle == Tab::History && self.checker.read().file.is_some());
        if covers || !self.offers(self.tabs.middle) {
            self.show_tab(Tab::Lab);
        } else if !self.offers(self.tabs.small) {
            self.show_tab(self.tabs.middle);
        }
    }

    /// Applies a layout command and stores the result.
    pub(super) fn divide(&mut self, command: &Command) {
        match *command {
            Command::Split(edge, size) => self.layout.set(edge, size),
            Command::Unsplit(edge) => self.layout.reset(edge),
            Command::Slot(slot) => self.layout.toggle(slot),
            Command::Stage(stage) => {
                self.layout.stage = if self.layout.stage == stage { Stage::Diagram } else { stage };
            }
            _ => self.layout = Layout::default(),
        }
        if stage_needs_views(&self.layout) {
            self.layout.toggle(Slot::Below);
        }
        if !self.mode.is_embedded() {
            let lab = self.store.read().lab().spec().id;
            platform::store(&format!("{STORED_LAYOUT}{lab}"), &self.layout.text());
        }
    }

    /// Whether the open lab has a panel.
    pub(super) fn offers(&self, tab: Tab) -> bool {
        let can = *self.store.read().lab().capabilities();
        match tab {
            Tab::Code => self.shows_editor(),
            Tab::Memory => can.memory_trace.is_some(),
            Tab::History => can.history || self.checker.read().file.is_some(),
            _ => true,
        }
    }

    pub(super) fn splitter(&self, edge: Edge, on: &Callback<Command>) -> Html {
        html! { <Splitter {edge} size={self.layout.size(edge)} on={on.clone()} /> }
    }
}

/// A tab's button.
fn tab_button(tab: Tab, name: Html, selected: bool, onclick: Callback<MouseEvent>) -> Html {
    html! { <button class="tab" data-tab={tab.id()} role="tab" aria-selected={selected.to_string()} {onclick}>{ name }</button> }
}

/// Whether the views are enlarged but closed.
fn stage_needs_views(layout: &Layout) -> bool {
    layout.stage != Stage::Diagram && !layout.is_open(Slot::Below)
}
