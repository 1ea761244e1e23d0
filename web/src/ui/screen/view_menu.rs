//! The View and Clocks menus.

use crate::platform;
use crate::ui::controls::{Dropdown, checkbox, choice_row, menu_choice, menu_item, send};
use lightcone_base::format::capitalised;
use lightcone_diagram::{Axis, DetailLevel, LINK_LAYER};
use lightcone_model::page::command::{Command, LayoutCommand};
use lightcone_model::page::panel_layout::{MainArea, PanelLayout, PanelSlot};
use lightcone_model::page::screen::ScreenCommand;
use lightcone_model::session::{Session, ViewCommand, VisibilityEdit};
use lightcone_scenario::Element;
use lightcone_spec::ClockLabels;
use lightcone_trace::NodeId;
use yew::prelude::*;

fn clock_choices(s: &Session, on_command: &Callback<Command>) -> Html {
    let own = s
        .lab()
        .spec()
        .own_clock
        .map(|_| (ClockLabels::Own, "The protocol's"));
    let stamps = [
        (ClockLabels::Lamport, "Lamport"),
        (ClockLabels::Vector, "Vector"),
        (ClockLabels::Both, "Both"),
    ];
    let choice = |(labels, name): (ClockLabels, &str)| {
        menu_choice(
            name,
            labels == s.view.detail.clock_labels(),
            ViewCommand::SetClockLabels(labels),
            on_command,
        )
    };
    html! {
        <>
            { for [(ClockLabels::None, "None")].into_iter().chain(own).map(choice) }
            if own.is_some() {
                <h3>{ "Computed by the simulator" }</h3>
            }
            { for stamps.map(choice) }
        </>
    }
}

pub(super) fn clock_menu(s: &Session, on_command: &Callback<Command>) -> Html {
    html! {
        <Dropdown class="quiet" text="Clocks">{ clock_choices(s, on_command) }</Dropdown>
    }
}

/// Without a `layout`, the page cannot be rearranged.
pub(super) fn view_menu(
    s: &Session,
    has_clocks: bool,
    layout: Option<&PanelLayout>,
    on_command: &Callback<Command>,
) -> Html {
    let axes = [
        (Axis::Story, "Story"),
        (Axis::Time, "To scale"),
        (Axis::Logical, "Order"),
    ];
    let on_detail = send(on_command, ViewCommand::ToggleRoutine);
    let on_rows = send(on_command, ViewCommand::ToggleRows);
    // The link layer is hidden by default, so it does not count.
    let linked = s.view.detail.hidden_kinds().iter();
    let visibility = s.run().scenario().visibility();
    let hidden_count = linked.filter(|kind| **kind != LINK_LAYER).count()
        + visibility.hidden.len()
        + s.view.lane_settings.collapsed().len();
    let has_bars = s.has_bars();
    let level = if has_bars {
        DetailLevel::Steps
    } else {
        DetailLevel::Overview
    };
    let on_bars = send(on_command, ViewCommand::SetDetail(level));
    let reset = Command::EditVisibility(VisibilityEdit::Reset);
    let zoom = [
        ViewCommand::ZoomAtCursor(1.25),
        ViewCommand::ZoomAtCursor(0.8),
        ViewCommand::Fit,
    ];
    let items = html! {
        <>
            { menu_item("Search…", "/", ScreenCommand::Search { open: true }, on_command) }
            if s.view.offers_rows(&s.document) {
                { checkbox("Steps as rows", s.shows_rows(), on_rows) }
            }
            if s.shows_rows() {
                { checkbox("Rounds as bars", has_bars, on_bars) }
            }
            { checkbox("Every event", !s.view.detail.is_summary(), on_detail) }
            if has_clocks {
                <div class="row">
                    <span>{ "Clocks" }</span>
                    <div class="segmented" role="group" aria-label="Clocks">
                        { clock_choices(s, on_command) }
                    </div>
                </div>
            }
            { choice_row(
                       "Axis",
                       &axes,
                       s.view.viewport.axis(),
                       on_command.reform(|axis| Command::View(ViewCommand::SetAxis(axis))),
                   ) }
            { zoom_row(zoom.map(Command::View), "Whole run", on_command) }
            if s.view.viewport.is_zoomed() {
                { menu_item(
                       "Follow the current time",
                       "f",
                       ViewCommand::FollowCursor,
                       on_command,
                   ) }
            }
            <hr />
            { filters(s, on_command) }
            if !visibility.is_empty() {
                { menu_item("Reset what is hidden", "", reset, on_command) }
            }
            if let Some(layout) = layout {
                { layout_items(
                       layout,
                       &PanelSlot::ALL.map(|(slot, _, title)| (slot, title)),
                       on_command,
                   ) }
            }
        </>
    };
    view_menu_frame(hidden_count, items)
}

pub(crate) fn view_menu_frame(hidden_count: usize, items: Html) -> Html {
    let text = match hidden_count {
        0 => "View".into(),
        count => format!("View ({count} hidden)"),
    };
    html! {
        <Dropdown class="quiet view-menu" {text}>{ items }</Dropdown>
    }
}

/// The commands zoom out, zoom in and show everything.
pub(crate) fn zoom_row(
    commands: [Command; 3],
    fit_text: &'static str,
    on_command: &Callback<Command>,
) -> Html {
    let [zoom_out, zoom_in, fit] = commands.map(|command| send(on_command, command));
    html! {
        <div class="row">
            <span>{ "Zoom" }</span>
            <div class="segmented" role="group" aria-label="Zoom">
                <button onclick={zoom_out} aria-label="Zoom out" title="Zoom out (-)">
                    { "−" }
                </button>
                <button onclick={zoom_in} aria-label="Zoom in" title="Zoom in (+)">{ "+" }</button>
                <button onclick={fit} title="Show everything (0)">{ fit_text }</button>
            </div>
        </div>
    }
}

/// The check boxes for kinds of messages and for lanes.
fn filters(s: &Session, on_command: &Callback<Command>) -> Html {
    let hidden = s.hidden_kinds();
    let kind = |&kind: &&'static str| {
        let command = if kind == LINK_LAYER || s.view.detail.hidden_kinds().contains(&kind) {
            Command::View(ViewCommand::ToggleMessageKind(kind))
        } else if hidden.contains(&kind) {
            Command::EditVisibility(VisibilityEdit::Show(vec![Element::Kind(kind.into())]))
        } else {
            Command::EditVisibility(VisibilityEdit::HideKind(kind))
        };
        checkbox(
            &capitalised(kind),
            !hidden.contains(&kind),
            send(on_command, command),
        )
    };
    let lane = |(node, name): (NodeId, &String)| {
        let onchange = send(on_command, ViewCommand::ToggleLane(node));
        checkbox(
            name,
            !s.view.lane_settings.collapsed().contains(&node),
            onchange,
        )
    };
    html! {
        <>
            if s.index().kinds().len() > 1 {
                { fold("Messages", s.index().kinds().iter().map(kind).collect()) }
            }
            { fold("Lanes", (0..).zip(s.run().display_names()).map(lane).collect()) }
        </>
    }
}

pub(crate) fn layout_items(
    layout: &PanelLayout,
    slots: &[(PanelSlot, &str)],
    on_command: &Callback<Command>,
) -> Html {
    let slot = |&(slot, title): &(PanelSlot, &str)| {
        checkbox(
            title,
            layout.is_open(slot),
            send(on_command, LayoutCommand::TogglePanel(slot)),
        )
    };
    let areas = [
        (MainArea::Diagram, "Diagram"),
        (MainArea::Views, "Enlarged pane"),
        (MainArea::Whole, "Pane only"),
    ];
    let on_area = on_command.reform(|area| LayoutCommand::SetMainArea(area).into());
    let content = html! {
        <>
            { for slots.iter().map(slot) }
            { menu_item("Reset layout", "", LayoutCommand::ResetLayout, on_command) }
        </>
    };
    html! {
        <>
            if !platform::is_narrow_screen() {
                { choice_row("Layout", &areas, layout.main_area, on_area) }
                { fold("Panels", content) }
            }
            { menu_item("Diagram only", "d", Command::DiagramOnly, on_command) }
        </>
    }
}

pub(crate) fn fold(name: &'static str, content: Html) -> Html {
    fold_with_state(name, false, content)
}

pub(super) fn fold_with_state(name: &'static str, open: bool, content: Html) -> Html {
    html! {
        <details class="fold" {open}>
            <summary>{ name }</summary>
            <div role="group" aria-label={name}>{ content }</div>
        </details>
    }
}
