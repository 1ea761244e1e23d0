//! The toolbar above the diagram: the scenario's summary, search and view settings.

use super::search::SearchField;
use crate::model::branches;
use crate::model::command::Command;
use crate::model::look::ViewCommand;
use crate::model::session::Session;
use crate::ui::controls::{Drop, Props, segmented};
use lightcone_core::tables::ClockLabels;
use lightcone_core::trace::NodeId;
use lightcone_core::views::diagram::{Axis, LINK_LAYER, Orientation};
use yew::prelude::*;

#[component]
pub(crate) fn Toolbar(props: &Props) -> Html {
    let s = props.model.get();
    let on = &props.on;
    let cutting = s.look().cut.is_some();
    html! {
        <div class="toolbar">
            <h2 class="sr">{ "Space-time diagram" }</h2>
            { watch(&s, on) }
            <SearchField model={props.model.clone()} on={on.clone()} />
            { view_menu(&s, on) }
            { routine(&s, on) }
            <button class="toggle" aria-pressed={cutting.to_string()} onclick={on.reform(|_| Command::Cut)}
                title="Draw a cut across the lanes to see whether it is consistent and which messages cross it (c)">{ "draw a cut" }</button>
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

/// The toggle for routine messages on the story axis.
fn routine(s: &Session, on: &Callback<Command>) -> Html {
    if s.axis() != Axis::Story || s.lab().spec().diagram.routine.is_empty() {
        return html! {};
    }
    html! {
        <button class="toggle routine" aria-pressed={(!s.folds()).to_string()} onclick={on.reform(|_| Command::Look(ViewCommand::Routine))}
            title="Show or hide routine messages such as heartbeats (r)">{ "routine" }</button>
    }
}

/// What to watch for in this scenario.
fn watch(s: &Session, on: &Callback<Command>) -> Html {
    let broken = &s.run().scenario().setup.broken;
    html! {
        <p class="watch" tabindex="0">
            if !broken.is_empty() {
                <strong class="broken">{ format!("Broken on purpose: {}", broken.join(", ")) }</strong>
                <button class="link beside" onclick={on.reform(|_| Command::Tree(branches::BranchCommand::Beside(branches::Beside::Sound)))}
                    title="Compare with a version of this run that has all switches off">{ "compare with correct run" }</button>
            }
            <span>{ s.builtin().map_or("Custom scenario.", |b| b.watch) }</span>
        </p>
    }
}

/// The less common view settings.
fn view_menu(s: &Session, on: &Callback<Command>) -> Html {
    let axes = [(Axis::Time, "time"), (Axis::Logical, "order"), (Axis::Story, "story")];
    let ways = [(Orientation::Right, "right"), (Orientation::Down, "down")];
    // The link layer is hidden by default, so it does not count.
    let hidden = |kind: &&&str| **kind != LINK_LAYER && s.hidden().contains(kind);
    let left_out = s.index().kinds().iter().filter(hidden).count() + s.look().collapsed.len();
    let text = if left_out == 0 { "view".into() } else { format!("view ({left_out} hidden)") };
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
