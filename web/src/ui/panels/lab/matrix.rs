//! A matrix as an HTML table, so screen readers can read it.

use super::text_alternatives::describe_cell;
use super::{text_with_why_link, why_callback};
use lightcone_core::trace::frame::{CellStyle, MatrixCell, MatrixRow, Pin, PinStyle};
use lightcone_model::command::Command;
use yew::prelude::*;

pub(super) fn render_matrix(columns: &[String], rows: &[MatrixRow], on_command: &Callback<Command>) -> Html {
    let head = |c: &String| html! { <th scope="col">{ c }</th> };
    html! {
        <div class="scroll logs" tabindex="0" role="group" aria-label="Entries">
            <table class="log">
                <thead><tr><td></td>{ for columns.iter().map(head) }<td></td></tr></thead>
                <tbody>{ for rows.iter().map(|r| render_row(r, columns.len(), on_command)) }</tbody>
            </table>
        </div>
    }
}

fn render_row(row: &MatrixRow, columns: usize, on_command: &Callback<Command>) -> Html {
    let tone = row.tone.map(|tone| format!("tone{tone}"));
    let pins: Vec<&str> = row.pins.iter().map(|p| p.says.as_str()).collect();
    let mut column = 0;
    let mut cells = Vec::new();
    for c in &row.cells {
        let span = c.span.max(1);
        cells.push(render_cell(c, span, render_pins_in_cell(row, column, span), on_command));
        column += span;
    }
    let rest = (columns as u16).saturating_sub(column);
    cells.extend(
        (0..rest).map(|i| render_cell(&MatrixCell::default(), 1, render_pins_in_cell(row, column + i, 1), on_command)),
    );
    html! {
        <tr>
            <th scope="row">
                { &row.head }<small class={classes!(tone)}>{ text_with_why_link(&row.says, row.why, on_command) }</small>
                <span class="sr">{ pins.join(", ") }</span>
            </th>
            { for cells }
            <td class="end" aria-hidden="true">{ for render_pins_in_cell(row, columns as u16, 1) }</td>
        </tr>
    }
}

/// The pins inside a cell, positioned by percentage of its width.
fn render_pins_in_cell(row: &MatrixRow, column: u16, span: u16) -> Vec<Html> {
    let here = row.pins.iter().filter(|p| (column..column + span).contains(&p.before));
    here.map(|p| render_pin(p, u32::from(p.before - column) * 100 / u32::from(span))).collect()
}

fn render_cell(c: &MatrixCell, span: u16, pins: Vec<Html>, on_command: &Callback<Command>) -> Html {
    let style_class = match c.look {
        CellStyle::Empty => "none",
        CellStyle::Solid => "solid",
        CellStyle::Open => "open",
        CellStyle::Struck => "struck",
        CellStyle::Hatched => "hatched",
    };
    let tone = c.tone.map(|tone| format!("tone{tone}"));
    let description = describe_cell(c);
    html! {
        <td colspan={span.to_string()} title={(!description.is_empty()).then(|| description.clone())}>
            <span class={classes!("entry", style_class, tone, c.why.map(|_| "linked"))} aria-hidden="true">{ &c.text }</span>
            if let Some(previous) = &c.was { <s class="was" aria-hidden="true">{ previous }</s> }
            if let Some(question) = c.why {
                <button class="why-cell" title={format!("{description}. Why?")} onclick={why_callback(question, on_command)}><span class="sr">{ &description }</span></button>
            } else {
                <span class="sr">{ &description }</span>
            }
            { for pins }
        </td>
    }
}

fn render_pin(pin: &Pin, percent: u32) -> Html {
    let (class, d) = match pin.look {
        PinStyle::Line => {
            return html! { <i class="pin" style={format!("left:{percent}%")} title={pin.says.clone()}></i> };
        }
        PinStyle::Filled => ("wedge filled", "M5 1 9 8H1z"),
        PinStyle::Open => ("wedge", "M5 1.5 8.6 7.6H1.4z"),
    };
    html! {
        <svg {class} viewBox="0 0 10 9" style={format!("left:{percent}%")} aria-hidden="true">
            <title>{ &pin.says }</title><path {d} />
        </svg>
    }
}
