//! The areas around the diagram: both columns, the views and the splitters.

use super::App;
use super::mode::Mode;
use crate::model::Model;
use crate::model::command::{Command, Tab};
use crate::model::layout::{Edge, Layout, Slot, Stage};
use crate::platform;
use crate::ui::cluster::Cluster;
use crate::ui::controls::Splitter;
use crate::ui::forms::{ActPanel, Breaks, Faults, NetworkPanel, SetupPanel};
use crate::ui::history::HistoryPanel;
use crate::ui::memory::MemoryPanel;
use crate::ui::panels::{Acts, Branches, Chips, EventTable, Explore, Inspector, LabPanels, Metrics, Rules};
use lightcone_core::trace::frame::Panel;
use lightcone_core::views::diagram::theme::Theme;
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
        self.keep_panels();
    }

    /// Reopens a left tab's panels if all are closed.
    pub(super) fn open_beside(&mut self, tab: Tab) {
        let slots: &[Slot] = match tab {
            Tab::Act => &[Slot::Act],
            Tab::Network => &[Slot::Network, Slot::Faults, Slot::Setup],
            _ => &[],
        };
        if slots.iter().all(|slot| !self.layout.is_open(*slot)) {
            slots.iter().for_each(|slot| self.layout.toggle(*slot));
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

    pub(super) fn left_view(&self, model: &Model, on: &Callback<Command>) -> Html {
        let slot = |slot: Slot, panel: Html| self.slot(slot, panel, on);
        let tab = |(tab, name): (Tab, &'static str)| {
            let onclick = on.reform(move |_| Command::Tab(tab));
            html! {
                <button class="side-tab" data-side={tab.id()} role="tab" aria-selected={(tab == self.tabs.left).to_string()} {onclick}>{ name }</button>
            }
        };
        let tabs = [(Tab::Act, "Actions"), (Tab::Network, "Network, faults"), (Tab::Rules, "Rules")];
        html! {
            <aside class="left" key={model.get().lab().spec().id} aria-label="Actions, network and faults">
                <div class="side-tabs" role="tablist" aria-label="Controls">{ for tabs.into_iter().map(tab) }</div>
                <div class="tabbed" data-for="act">
                    { slot(Slot::Act, html! { <ActPanel model={model.clone()} on={on.clone()} /> }) }
                </div>
                <div class="tabbed" data-for="network">
                    { slot(Slot::Network, html! { <NetworkPanel model={model.clone()} on={on.clone()} /> }) }
                    { slot(Slot::Faults, html! { <Faults model={model.clone()} on={on.clone()} /> }) }
                    { slot(Slot::Setup, html! { <SetupPanel model={model.clone()} on={on.clone()} /> }) }
                </div>
                <div class="tabbed" data-for="rules"><Breaks model={model.clone()} on={on.clone()} /></div>
            </aside>
        }
    }

    pub(super) fn middle_view(&self, model: &Model, on: &Callback<Command>) -> Html {
        html! {
            <div class="views">
                { self.tabs(model, on) }
                // The key resets the scroll position when the lab changes.
                <section class="card below" key={model.get().lab().spec().id}>
                    <div class={lab_class(self.store.read().panels())} data-for="lab">
                        <Cluster model={model.clone()} tokens={self.canvases.tokens.clone()} on={on.clone()} />
                        <LabPanels model={model.clone()} lesson={(self.mode == Mode::Present).then(|| self.guided_views())} on={on.clone()} />
                    </div>
                    <div class="tabbed" data-for="events">
                        if self.tabs.middle == Tab::Events { <EventTable model={model.clone()} on={on.clone()} /> }
                    </div>
                    <div class="tabbed" data-for="metrics">
                        if self.tabs.middle == Tab::Metrics { <Metrics model={model.clone()} on={on.clone()} /> }
                    </div>
                    <div class="tabbed" data-for="branches">
                        if self.tabs.middle == Tab::Branches { <Branches model={model.clone()} on={on.clone()} /> }
                    </div>
                    <div class="tabbed" data-for="acts">
                        if self.tabs.middle == Tab::Acts { <Acts model={model.clone()} on={on.clone()} /> }
                    </div>
                    <div class="tabbed" data-for="explore">
                        if self.tabs.middle == Tab::Explore { <Explore model={model.clone()} explorer={self.explorer.model()} challenge={self.cards.model()} on={on.clone()} /> }
                    </div>
                    <div class="tabbed" data-for="history">
                        if self.tabs.middle == Tab::History {
                            <HistoryPanel model={model.clone()} checker={self.checker()} canvas={self.canvases.history.clone()} dark={self.theme == Theme::Dark} on={on.clone()} />
                        }
                    </div>
                    <div class="tabbed" data-for="memory">
                        if self.tabs.middle == Tab::Memory { <MemoryPanel viewer={self.memory_trace()} on={on.clone()} /> }
                    </div>
                </section>
            </div>
        }
    }

    pub(super) fn right_view(&self, model: &Model, on: &Callback<Command>) -> Html {
        html! {
            <aside class="right" aria-label="Inspector and rules">
                { self.guide_view(model, on) }
                <div class="tabbed" data-for="inspect">
                    <button class="plain let-go" aria-label="Clear selection" onclick={on.reform(|_| Command::Choose(None))}>{ "×" }</button>
                    { self.slot(Slot::Inspect, html! { <Inspector model={model.clone()} on={on.clone()} /> }, on) }
                    { self.slot(Slot::Rules, html! { <Rules model={model.clone()} on={on.clone()} /> }, on) }
                </div>
            </aside>
        }
    }

    fn tabs(&self, model: &Model, on: &Callback<Command>) -> Html {
        let shown = if platform::is_small() { self.tabs.small } else { self.tabs.middle };
        let tab = |&(tab, id, name): &(Tab, &'static str, &'static str)| {
            let onclick = on.reform(move |_| Command::Tab(tab));
            let name = if tab == Tab::Lab { self.lab_tab() } else { name.to_string() };
            html! {
                <button class="tab" data-tab={id} role="tab" aria-selected={(tab == shown).to_string()} {onclick}>
                    { name }
                </button>
            }
        };
        let tabs = Tab::ALL.iter().filter(|(tab, ..)| self.offers(*tab));
        html! {
            <div class="views-head">
                <div class="tabs" role="tablist" aria-label="Panels">{ for tabs.map(tab) }</div>
                <Chips model={model.clone()} />
                { self.stage_buttons(on) }
            </div>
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

    fn stage_buttons(&self, on: &Callback<Command>) -> Html {
        let button = |stage: Stage, name: &'static str, title: &'static str, d: &'static str| {
            let pressed = (self.layout.stage == stage).to_string();
            html! {
                <button aria-pressed={pressed} aria-label={name} {title} onclick={on.reform(move |_| Command::Stage(stage))}>
                    <svg viewBox="0 0 16 16" aria-hidden="true"><path {d} /></svg>
                </button>
            }
        };
        html! {
            <div class="group stages" role="group" aria-label="Panel layout">
                { button(Stage::Views, "Swap with the diagram", "Swap diagram and panels (v)", "M5 13V3M2 6l3-3 3 3M11 3v10M8 10l3 3 3-3") }
                { button(Stage::Whole, "Maximise panels", "Fill the window with these panels (w)", "M2 6V2h4M10 2h4v4M14 10v4h-4M6 14H2v-4") }
            </div>
        }
    }

    /// A panel with the button that closes it. On a small screen panels are tabs, and none is closed.
    fn slot(&self, slot: Slot, panel: Html, on: &Callback<Command>) -> Html {
        let class = classes!("slot", (!self.layout.is_open(slot)).then_some("closed"));
        let name = format!("Close {}", slot.title());
        html! {
            <div {class} data-slot={slot.id()}>
                { panel }
                <button class="plain shut" aria-label={name.clone()} title={name} onclick={on.reform(move |_| Command::Slot(slot))}>{ "×" }</button>
            </div>
        }
    }

    pub(super) fn splitter(&self, edge: Edge, on: &Callback<Command>) -> Html {
        html! { <Splitter {edge} size={self.layout.size(edge)} on={on.clone()} /> }
    }

    fn lab_tab(&self) -> String {
        let session = self.store.read();
        session.panels().first().map_or("Lab", Panel::title).into()
    }
}

/// The class that gives wide lab views more room. Using `:has` in CSS instead would take half the time of a step.
fn lab_class(panels: &[Panel]) -> &'static str {
    let any = |is: fn(&Panel) -> bool| panels.iter().any(is);
    if any(|panel| matches!(panel, Panel::Caches { .. })) {
        "tabbed machined"
    } else if any(|panel| matches!(panel, Panel::Matrix { .. })) {
        "tabbed logged"
    } else {
        "tabbed"
    }
}

/// Whether the views are enlarged but closed.
fn stage_needs_views(layout: &Layout) -> bool {
    layout.stage != Stage::Diagram && !layout.is_open(Slot::Below)
}
