//! The toolbar above the diagram: the scenario's summary, search and view settings.

use super::search::SearchField;
use crate::model::Model;
use crate::model::command::draw::DrawCommand;
use crate::model::command::{Command, RunDialog};
use crate::model::look::ViewCommand;
use crate::model::session::Session;
use crate::ui::controls::{Drop, segmented};
use crate::ui::panels::About;
use lightcone_core::tables::ClockLabels;
use lightcone_core::trace::NodeId;
use lightcone_core::views::diagram::{Axis, LINK_LAYER, Orientation};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    /// Whether to include the scenario's description.
    pub about: bool,
    pub on: Callback<Command>,
}

#[component]
pub(crate) fn Toolbar(props: &Props) -> Html {
    let s = props.model.get();
    let on = &props.on;
    let cutting = s.look().cut.is_some();
    html! {
        <div class="toolbar">
            <h2 class="sr">{ "Space-time diagram" }</h2>
            if props.about { <About model={props.model.clone()} {on} /> }
            if s.lab().capabilities().drawing {
                <button class="toggle" aria-pressed={s.is_drawing().to_string()} disabled={!s.can_draw()} onclick={on.reform(|_| Command::Draw(DrawCommand::Toggle))}
                    title={if s.can_draw() { "Add, move and delete events and messages" } else { "Runs with faults or generated load cannot be edited here. Use the action list or start a new run." }}>{ "edit" }</button>
            }
            <button class="toggle" aria-pressed={cutting.to_string()} onclick={on.reform(|_| Command::Cut)}
                title="Draw a cut across the lanes to see whether it is consistent and which messages cross it (c)">{ "draw a cut" }</button>
            <button class="to-compare" onclick={on.reform(|_| Command::RunDialog(Some(RunDialog::Compare)))}
                title="Show the same run with another setting beside this one">{ "compare runs" }</button>
            <SearchField model={props.model.clone()} on={on.clone()} />
            { view_menu(&s, on) }
            { routine(&s, on) }
            { clocks(&s, on) }
            <div class="group" role="group" aria-label="Zoom">
                <button onclick={on.reform(|_| Command::ZoomHere(1.25))} aria-label="Zoom out" title="Zoom out (-)">{ "−" }</button>
                <button onclick={on.reform(|_| Command::ZoomHere(0.8))} aria-label="Zoom in" title="Zoom in (+)">{ "+" }</button>
                <button onclick={on.reform(|_| Command::Fit)} title="Show everything (0)">{ "fit" }</button>
            </div>
            if !s.follows() {
                <button class="follow" onclick={on.reform(|_| Command::Follow)} title="Follow the current time (f)">{ "→ now" }</button>
            }
        </div>
    }
}

/// Selects the clock labels. On a small screen it is in the view menu.
fn clocks(s: &Session, on: &Callback<Command>) -> Html {
    let own = s.lab().spec().own_clock.map(|name| (ClockLabels::Own, name));
    let stamps = [(ClockLabels::Lamport, "Lamport"), (ClockLabels::Vector, "vector"), (ClockLabels::Both, "both")];
    let labels: Vec<_> = [(ClockLabels::None, "none")].into_iter().chain(own).chain(stamps).collect();
    segmented("Clock labels", &labels, s.labels(), on.reform(Command::Labels))
}

/// The toggle for routine messages.
fn routine(s: &Session, on: &Callback<Command>) -> Html {
    if !s.can_fold() || s.lab().spec().diagram.routine.is_empty() {
        return html! {};
    }
    html! {
        <button class="toggle routine" aria-pressed={(!s.folds()).to_string()} onclick={on.reform(|_| Command::Look(ViewCommand::Routine))}
            title="Show or hide routine messages such as heartbeats (r)">{ "routine" }</button>
    }
}

/// The less common view settings.
fn view_menu(s: &Session, on: &Callback<Command>) -> Html {
    let axes = [(Axis::Time, "time"), (Axis::Logical, "order"), (Axis::Story, "story")];
    let ways = [(Orientation::Right, "right"), (Orientation::Down, "down")];
    // The link layer is hidden by default, so it does not count.
    let hidden = |kind: &&&str| **kind != LINK_LAYER && s.hidden().contains(kind);
    let left_out = s.index().kinds().iter().filter(hidden).count() + s.look().collapsed.len();
    let text = match left_out {
        0 => "view".into(),
        // A longer label would wrap the toolbar and move the diagram under the finger.
        _ if crate::platform::is_small() => "view*".into(),
        _ => format!("view ({left_out} hidden)"),
    };
    let kinds = s.index().kinds();
    let kind =
        |&kind: &&'static str| switch(kind, !s.hidden().contains(&kind), on.reform(move |_| Command::Hide(kind)));
    let lane = |(node, name): (usize, &String)| {
        let node = node as NodeId;
        switch(name, !s.look().collapsed.contains(&node), on.reform(move |_| Command::Look(ViewCommand::Fold(node))))
    };
    html! {
        <Drop name="Clocks, axis, direction, messages and lanes" {text}>
            <div class="small-only">
                <b>{ "Clock labels" }</b>
                { clocks(s, on) }
                { routine(s, on) }
            </div>
            <b>{ "Axis" }</b>
            { segmented("Axis", &axes, s.axis(), on.reform(Command::Axis)) }
            <b>{ "Time direction" }</b>
            { segmented("Time direction", &ways, s.look().orientation, on.reform(|way| Command::Look(ViewCommand::Turn(way)))) }
            if kinds.len() > 1 {
                <b>{ "Visible messages" }</b>
                <div class="switches" role="group" aria-label="Visible messages">{ for kinds.iter().map(kind) }</div>
            }
            <b>{ "Expanded lanes" }</b>
            <div class="switches" role="group" aria-label="Expanded lanes">{ for s.run().names().iter().enumerate().map(lane) }</div>
        </Drop>
    }
}

fn switch(name: &str, checked: bool, onchange: Callback<Event>) -> Html {
    html! { <label class="switch" title={name.to_string()}><input type="checkbox" {checked} {onchange} /><span>{ name }</span></label> }
}
