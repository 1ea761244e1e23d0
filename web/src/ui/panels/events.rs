//! The event table, a text alternative to the diagram.

use crate::ui::controls::{ControlProps, TableArea, select_command, set_state, table_head};
use lightcone_base::format::format_amount;
use lightcone_model::descriptions::{EVENT_COLUMNS, event_cells};
use yew::prelude::*;

/// Rows per page.
const ROWS_PER_PAGE: u32 = 100;

#[component]
pub(crate) fn EventTable(props: &ControlProps) -> Html {
    let s = props.model.get();
    let total = s.run().trace().len();
    let selected_page = use_state(|| None::<u32>);
    let focus = s.selection.selected()[0].unwrap_or(s.frame().position.saturating_sub(1));
    let page = selected_page
        .unwrap_or(focus / ROWS_PER_PAGE)
        .min(total.saturating_sub(1) / ROWS_PER_PAGE);
    let go_to_page = |to: Option<u32>| set_state(&selected_page, move |_| to);
    let row = |id: u32| {
        let [_, _, process, kind, description, lamport, vector] = event_cells(&s, id);
        let ms = format_amount(s.run().trace().record(id).at_us, "");
        let is_selected = s.selection.selected().contains(&Some(id));
        let class = classes!(
            (id >= s.frame().position).then_some("ahead"),
            (id == focus).then_some("current"),
            is_selected.then_some("chosen")
        );
        let onclick = props
            .on_command
            .reform(move |e: MouseEvent| select_command(id, &e));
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
    };
    let last = total.saturating_sub(1) / ROWS_PER_PAGE;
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
            <TableArea class="scroll" label="List of events" current={focus as usize}>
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
