//! The lab's views. There is one renderer per kind of panel, and none refers to a specific lab.

mod caches;
mod chips;
mod graph;
mod matrix;
mod ring;
mod selectable;
mod text_alternatives;

pub(crate) use caches::render_cache_cards;

use crate::ui::controls::use_scroll_to_current_row;
use caches::render_caches_panel;
use graph::render_graph;
use lightcone_core::trace::explanation::Question;
use lightcone_core::trace::frame::{Cell, Highlight, Panel};
use lightcone_core::trace::hints::Hue;
use lightcone_model::Model;
use lightcone_model::command::Command;
use lightcone_model::session::view_state::ViewCommand;
use matrix::render_matrix;
use ring::render_ring;
use selectable::SelectionContext;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub title: String,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn LabPanel(props: &Props) -> Html {
    let s = props.model.get();
    let (hovered, area) = (use_state(String::new), use_node_ref());
    let selection =
        SelectionContext { setup_field: s.lab().spec().shows, hovered, on_command: props.on_command.clone() };
    let panel = s.panels().iter().find(|panel| panel.title() == props.title);
    let (current_row, conclusion) = match panel {
        Some(Panel::Chips { rows, conclusion, .. }) => {
            (rows.iter().position(|row| row.is_current), conclusion.as_str())
        }
        // A graph's description is about the current moment. A state diagram, whose nodes are fixed, marks that itself.
        Some(Panel::Graph { says, nodes, .. }) if nodes.iter().any(|node| node.at.is_none()) => (None, says.as_str()),
        _ => (None, ""),
    };
    use_scroll_to_current_row(area.clone(), current_row);
    let content_class = match panel {
        Some(Panel::Table { .. } | Panel::Chips { .. }) => Some("with-rows"),
        Some(Panel::Graph { .. } | Panel::Ring { .. }) => Some("with-drawing"),
        _ => None,
    };
    html! { <>
        <div class={classes!("pane-body", "scroll", content_class)} tabindex="0" role="group" aria-label={format!("Content of {}", props.title)} ref={area}>
            { panel.map(|panel| render_panel(panel, &selection)) }
        </div>
        if !conclusion.is_empty() { <p class="conclusion">{ conclusion }</p> }
    </> }
}

pub(crate) fn panel_description(panel: &Panel) -> &str {
    match panel {
        Panel::Table { says, .. }
        | Panel::Things { says, .. }
        | Panel::Lists { says, .. }
        | Panel::Graph { says, .. }
        | Panel::Matrix { says, .. }
        | Panel::Ring { says, .. }
        | Panel::Caches { says, .. }
        | Panel::Chips { says, .. } => says,
    }
}

fn render_panel(panel: &Panel, selection: &SelectionContext) -> Html {
    let on_command = &selection.on_command;
    let is_long = matches!(panel, Panel::Table { rows, .. } if rows.len() > chips::DENSE_ROWS_MAX);
    let table = |columns: &[String], rows: Html| {
        html! {
            <table class={classes!("plain-table", "dense", "matrix", is_long.then_some("tight"))}>
                <thead><tr><td></td>{ for columns.iter().map(|c| html! { <th scope="col">{ c }</th> }) }</tr></thead>
                <tbody>{ rows }</tbody>
            </table>
        }
    };
    match panel {
        Panel::Table { rows, says, .. } if rows.is_empty() => {
            html! { <p class="empty">{ "Nothing yet. " }{ says }</p> }
        }
        Panel::Table { columns, rows, .. } => {
            table(columns, rows.iter().map(|(head, cells)| render_table_row(head, cells, on_command)).collect())
        }
        Panel::Things { columns, rows, .. } => {
            selection.render_panel(table(columns, rows.iter().map(|row| selection.render_row(row)).collect()))
        }
        Panel::Chips { rows, says, conclusion, .. } if rows.is_empty() && conclusion.is_empty() => {
            html! { <p class="empty">{ says }</p> }
        }
        Panel::Chips { columns, rows, .. } => chips::render_chip_table(columns, rows, on_command),
        Panel::Caches { caches, bus, memory, .. } => {
            selection.render_panel(render_caches_panel(caches, bus, memory, selection))
        }
        Panel::Graph { says, nodes, .. } if nodes.is_empty() => html! { <p class="empty">{ says }</p> },
        Panel::Graph { title, nodes, edges, .. } => render_graph(title, nodes, edges, on_command),
        Panel::Matrix { columns, rows, .. } => render_matrix(columns, rows, on_command),
        Panel::Ring { title, members, keys, moves, .. } => render_ring(title, members, keys, moves),
        Panel::Lists { lists, .. } => {
            html! { <div class="lists">{ for lists.iter().map(|(head, items)| render_list(head, items, on_command)) }</div> }
        }
    }
}

/// The class that gives an element the diagram's colours for a hue.
pub(crate) fn hue_class(hue: Hue) -> &'static str {
    match hue {
        Hue::Black => "hue-black",
        Hue::Grey => "hue-grey",
        Hue::Blue => "hue-blue",
        Hue::Magenta => "hue-magenta",
        Hue::Green => "hue-green",
        Hue::Amber => "hue-amber",
        Hue::Purple => "hue-purple",
        Hue::Teal => "hue-teal",
        Hue::Red => "hue-red",
    }
}

fn render_list(head: &str, items: &[Cell], on_command: &Callback<Command>) -> Html {
    html! {
        <div class="list">
            <h3>{ head }</h3>
            if items.is_empty() { <p class="empty">{ "Empty" }</p> }
            <ol>{ for items.iter().map(|c| html! { <li class={highlight_class(c.mark)}>{ text_with_why_link(&c.text, c.why, on_command) }</li> }) }</ol>
        </div>
    }
}

pub(super) fn highlight_class(highlight: Highlight) -> &'static str {
    match highlight {
        Highlight::Plain => "",
        Highlight::Own => "own",
        Highlight::Behind => "behind",
        Highlight::Ahead => "ahead",
        Highlight::Held => "held",
        Highlight::Missing => "missing",
        Highlight::Bad => "wrong",
    }
}

fn render_table_row(head: &str, cells: &[Cell], on_command: &Callback<Command>) -> Html {
    let cell = |c: &Cell| html! { <td class={highlight_class(c.mark)}>{ text_with_why_link(&c.text, c.why, on_command) }</td> };
    html! { <tr><th scope="row">{ head }</th>{ for cells.iter().map(cell) }</tr> }
}

fn why_callback(question: Question, on_command: &Callback<Command>) -> Callback<MouseEvent> {
    on_command.reform(move |_| Command::View(ViewCommand::Explain(question)))
}

/// A text, as a link if there is a question about it.
fn text_with_why_link(text: &str, why: Option<Question>, on_command: &Callback<Command>) -> Html {
    match why {
        Some(question) => {
            html! { <button class="why-link" title="Why?" onclick={why_callback(question, on_command)}>{ text }</button> }
        }
        None => html! { { text } },
    }
}
