//! The lab's views. Tables are HTML, and core lays out the rest.

mod chips;
mod selectable;

use crate::platform;
use crate::ui::controls::{FittedDrawing, TableArea, matrix_head, send};
use lightcone_figures::{Hotspot, HotspotAction, View, ViewId};
use lightcone_model::Model;
use lightcone_model::page::command::Command;
use lightcone_model::page::parts::Part;
use lightcone_model::session::{Session, ViewCommand};
use lightcone_split::split_point;
use lightcone_trace::explanation::Question;
use lightcone_trace::frame::{Cell, Highlight, Panel};
use lightcone_trace::hints::Hue;
use selectable::SelectionContext;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub view: ViewId,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn LabPanel(props: &Props) -> Html {
    let s = props.model.get();
    let hovered = use_state(String::new);
    let selection = SelectionContext {
        setup_field: s.lab().spec().shows,
        hovered,
        on_command: props.on_command.clone(),
    };
    let panel = s.shown_panel(&props.view).map(|(panel, _)| panel);
    let (current_row, conclusion) = match panel {
        Some(Panel::Chips {
            rows, conclusion, ..
        }) => (
            rows.iter().position(|row| row.is_current),
            conclusion.as_str(),
        ),
        _ => (None, ""),
    };
    if let Some(panel) = panel.filter(|panel| View::is_drawing(panel)) {
        return html! {
            if platform::has_part(Part::DETAILS) {
                { render_drawing(&s, panel, selection) }
            }
        };
    }
    let content_class =
        matches!(panel, Some(Panel::Table { .. } | Panel::Chips { .. })).then_some("with-rows");
    html! {
        <>
            <TableArea
                class={classes!("pane-body", "scroll", content_class)}
                label={format!("Content of {}", props.view.title())}
                current={current_row}
            >
                { panel.map(|panel| render_table(panel, &selection)) }
            </TableArea>
            if !conclusion.is_empty() {
                <p class="conclusion">{ conclusion }</p>
            }
        </>
    }
}

/// Few runs open with a drawing, so its layout does not delay the first picture.
#[split_point("details")]
fn render_drawing(s: &Session, panel: &Panel, selection: SelectionContext) -> Html {
    let mut view = View::of_panel(s.run(), s.frame(), panel);
    if s.player.is_presented() {
        view.show_latest_input();
    }
    // A state diagram, whose nodes are fixed, marks the latest transition itself.
    let is_state_diagram =
        matches!(panel, Panel::Graph { nodes, .. } if nodes.iter().all(|node| node.at.is_some()));
    let conclusion = Some(view.conclusion.clone())
        .filter(|conclusion| !conclusion.is_empty() && !is_state_diagram);
    let class = classes!(
        "pane-body",
        "with-drawing",
        matches!(panel, Panel::Matrix { .. }).then_some("from-end"),
        matches!(panel, Panel::Graph { .. } | Panel::Ring { .. }).then_some("centred")
    );
    let context = selection.clone();
    let button = Callback::from(move |Hotspot { label, action, .. }| match action {
        Some(HotspotAction::Explain(question)) => {
            html! {
                <button
                    class="why-spot"
                    aria-label={format!("{label}. Why?")}
                    title={format!("{label}. Why?")}
                    onclick={why_callback(question, &context.on_command)}
                />
            }
        }
        Some(HotspotAction::Select { key, is_selected }) => {
            context.render_hotspot(&label, &key, is_selected)
        }
        _ => html! {},
    });
    let drawing = html! {
        <FittedDrawing
            title={panel.title().to_string()}
            draw={Callback::from(move |room| view.draw(room))}
            shrinks=true
            {button}
        />
    };
    html! {
        <>
            <div {class}>{ selection.render_panel(drawing) }</div>
            if let Some(conclusion) = conclusion {
                <p class="conclusion">{ conclusion }</p>
            }
        </>
    }
}

fn render_table(panel: &Panel, selection: &SelectionContext) -> Html {
    let on_command = &selection.on_command;
    let is_long = matches!(panel, Panel::Table { rows, .. } if rows.len() > chips::DENSE_ROWS_MAX);
    let table = |columns: &[String], rows: Html| {
        html! {
            <table class={classes!("plain-table", "dense", "matrix", is_long.then_some("tight"))}>
                { matrix_head(columns) }
                <tbody>{ rows }</tbody>
            </table>
        }
    };
    match panel {
        Panel::Table { rows, says, .. } if rows.is_empty() => {
            html! {
                <p class="empty">{ "Nothing yet. " }{ says }</p>
            }
        }
        Panel::Table { columns, rows, .. } => table(
            columns,
            rows.iter()
                .map(|(head, cells)| render_table_row(head, cells, on_command))
                .collect(),
        ),
        Panel::Things { columns, rows, .. } => selection.render_panel(table(
            columns,
            rows.iter().map(|row| selection.render_row(row)).collect(),
        )),
        Panel::Chips {
            rows,
            says,
            conclusion,
            ..
        } if rows.is_empty() && conclusion.is_empty() => {
            html! {
                <p class="empty">{ says }</p>
            }
        }
        Panel::Chips { columns, rows, .. } => chips::render_chip_table(columns, rows, on_command),
        Panel::Caches { .. } | Panel::Graph { .. } | Panel::Matrix { .. } | Panel::Ring { .. } => {
            html! {}
        }
        Panel::Lists { lists, .. } => {
            html! {
                <div class="lists">
                    { for lists.iter().map(|(head, items)| render_list(head, items, on_command)) }
                </div>
            }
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
            if items.is_empty() {
                <p class="empty">{ "Empty" }</p>
            }
            <ol>
                for item in items {
                    <li class={highlight_class(item.mark)}>
                        { text_with_why_link(&item.text, item.why, on_command) }
                    </li>
                }
            </ol>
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

fn render_cell(c: &Cell, on_command: &Callback<Command>) -> Html {
    html! {
        <td class={highlight_class(c.mark)}>{ text_with_why_link(&c.text, c.why, on_command) }</td>
    }
}

fn render_table_row(head: &str, cells: &[Cell], on_command: &Callback<Command>) -> Html {
    html! {
        <tr>
            <th scope="row" class={classes!(head.starts_with(' ').then_some("indented"))}>
                { head }
            </th>
            { for cells.iter().map(|cell| render_cell(cell, on_command)) }
        </tr>
    }
}

fn why_callback(question: Question, on_command: &Callback<Command>) -> Callback<MouseEvent> {
    send(on_command, ViewCommand::Explain(question))
}

/// A text, as a link if there is a question about it.
fn text_with_why_link(text: &str, why: Option<Question>, on_command: &Callback<Command>) -> Html {
    match why {
        Some(question) => {
            html! {
                <button class="why-link" title="Why?" onclick={why_callback(question, on_command)}>
                    { text }
                </button>
            }
        }
        None => html! { { text } },
    }
}
