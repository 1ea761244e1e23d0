//! The event table, a text alternative to the diagram.

use crate::ui::controls::{ControlProps, TableArea, select_command, set_state, table_head};
use lightcone_base::format::format_amount;
use lightcone_model::page::command::Command;
use lightcone_model::session::Session;
use lightcone_model::session::descriptions::{EVENT_COLUMNS, event_cells};
use lightcone_trace::RecordId;
use yew::prelude::*;

/// Rows per page.
const ROWS_PER_PAGE: u32 = 100;

#[component]
pub(crate) fn EventTable(props: &ControlProps) -> Html {
    let s = props.model.get();
    let total = s.run().trace().len();

    // Show the page of the event in focus, unless the user has turned to another.
    let selected_page = use_state(|| None::<u32>);
    let focus = s.view.selection.selected()[0].unwrap_or(s.frame().position.saturating_sub(1));
    let last = total.saturating_sub(1) / ROWS_PER_PAGE;
    let page = selected_page.unwrap_or(focus / ROWS_PER_PAGE).min(last);
    let go_to_page = |to: Option<u32>| set_state(&selected_page, move |_| to);

    let row = |id| render_row(&s, id, id == focus, &props.on_command);
    html! {
        <div class="events">
            if last > 0 {
                <div class="group" role="group" aria-label="Event table pages">
                    <button
                        onclick={go_to_page(Some(page.saturating_sub(1)))}
                        disabled={page == 0}
                    >
                        { "Earlier" }
                    </button>
                    <button onclick={go_to_page(Some(page + 1))} disabled={page >= last}>
                        { "Later" }
                    </button>
                    <button onclick={go_to_page(None)} disabled={selected_page.is_none()}>
                        { "Current time" }
                    </button>
                </div>
            }
            <TableArea
                class="scroll"
                label="List of events"
                current={focus as usize}
            >
                <table class="plain-table dense tight">
                    { table_head(EVENT_COLUMNS) }
                    <tbody>
                        { for (page * ROWS_PER_PAGE..((page + 1) * ROWS_PER_PAGE).min(total))
                            .map(row) }
                    </tbody>
                </table>
            </TableArea>
        </div>
    }
}

fn render_row(s: &Session, id: RecordId, is_current: bool, on_command: &Callback<Command>) -> Html {
    let [_, _, process, kind, description, lamport, vector] = event_cells(s, id);
    let ms = format_amount(s.run().trace().record(id).at_us, "");
    let is_selected = s.view.selection.selected().contains(&Some(id));
    let class = classes!(
        (id >= s.frame().position).then_some("ahead"),
        is_current.then_some("current"),
        is_selected.then_some("chosen")
    );
    let onclick = on_command.reform(move |e: MouseEvent| select_command(id, &e));
    html! {
        <tr key={id} {class}>
            <td>
                <button class="link" {onclick} aria-label={format!("Select event {id}")}>
                    { id }
                </button>
            </td>
            <td>{ ms }</td>
            <td>{ process }</td>
            <td>{ kind }</td>
            <td class="label">{ description }</td>
            <td>{ lamport }</td>
            <td>{ vector }</td>
        </tr>
    }
}
