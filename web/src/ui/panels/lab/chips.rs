//! Tables of chips in the diagram's colours.

use super::{hue_class, text_with_why_link};
use crate::ui::controls::select_command;
use lightcone_model::command::Command;
use lightcone_trace::frame::{Chip, ChipRow};
use yew::prelude::*;

/// More rows than these are set closer together, and closer still.
const FULL_HEIGHT_ROWS_MAX: usize = 4;
pub(super) const DENSE_ROWS_MAX: usize = 6;

pub(super) fn render_chip_table(
    columns: &[String],
    rows: &[ChipRow],
    on_command: &Callback<Command>,
) -> Html {
    let chip = |chip: &Chip| {
        let class = classes!("chip", chip.style.into_str(), hue_class(chip.hue));
        html! {
            <>
                <span {class}>{ text_with_why_link(&chip.text, chip.why, on_command) }</span>
                { " " }
            </>
        }
    };
    let row = |row: &ChipRow| {
        let cell = |(column, chips): (usize, &Vec<Chip>)| match column {
            // The keys n and p select events too.
            0 => {
                let onclick = row
                    .event
                    .map(|id| on_command.reform(move |e| select_command(id, &e)));
                html! {
                    <th scope="row" class={onclick.as_ref().map(|_| "selectable")} {onclick}>
                        { for chips.iter().map(chip) }
                    </th>
                }
            }
            _ => {
                html! {
                    <td class={(chips.len() > 1).then_some("wrapping")}>
                        { for chips.iter().map(chip) }
                    </td>
                }
            }
        };
        html! {
            <tr class={row.is_current.then_some("current")}>
                { for row.cells.iter().enumerate().map(cell) }
            </tr>
        }
    };
    let heading = |text: &String| {
        if text.is_empty() {
            html! {
                <td />
            }
        } else {
            html! {
                <th scope="col">{ text }</th>
            }
        }
    };
    html! {
        if !rows.is_empty() {
            <table
                class={classes!(
                    "plain-table",
                    (rows.len() > FULL_HEIGHT_ROWS_MAX).then_some("dense"),
                    (rows.len() > DENSE_ROWS_MAX).then_some("tight")
                )}
            >
                <thead>
                    <tr>{ for columns.iter().map(heading) }</tr>
                </thead>
                <tbody>{ for rows.iter().map(row) }</tbody>
            </table>
        }
    }
}
