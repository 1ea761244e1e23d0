//! Tables of chips in the diagram's colours.

use super::{hue_class, text_with_why_link};
use crate::ui::controls::select_command;
use lightcone_model::page::command::Command;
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
                <tbody>{ for rows.iter().map(|row| render_row(row, on_command)) }</tbody>
            </table>
        }
    }
}

fn render_row(row: &ChipRow, on_command: &Callback<Command>) -> Html {
    let cell = |(column, chips): (usize, &Vec<Chip>)| match column {
        0 => render_row_heading(row, chips, on_command),
        _ => html! {
            <td class={(chips.len() > 1).then_some("wrapping")}>
                { for chips.iter().map(|chip| render_chip(chip, on_command)) }
            </td>
        },
    };
    html! {
        <tr class={row.is_current.then_some("current")}>
            { for row.cells.iter().enumerate().map(cell) }
        </tr>
    }
}

/// A click on the heading selects the row's event. The keys n and p select events too.
fn render_row_heading(row: &ChipRow, chips: &[Chip], on_command: &Callback<Command>) -> Html {
    let onclick = row
        .event
        .map(|id| on_command.reform(move |e| select_command(id, &e)));
    html! {
        <th scope="row" class={onclick.as_ref().map(|_| "selectable")} {onclick}>
            { for chips.iter().map(|chip| render_chip(chip, on_command)) }
        </th>
    }
}

fn render_chip(chip: &Chip, on_command: &Callback<Command>) -> Html {
    let class = classes!("chip", chip.style.into_str(), hue_class(chip.hue));
    html! {
        <>
            <span {class}>{ text_with_why_link(&chip.text, chip.why, on_command) }</span>
            { " " }
        </>
    }
}
