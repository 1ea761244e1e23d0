//! The views of clocks: each event's clock before and after, and the comparison of two clocks.

use crate::ui::controls::{ControlProps, TableArea, select_command, use_whole_rows};
use lightcone_figures::clocks::ClockComparison;
use lightcone_model::features::inspector::clock_table::{
    SEARCHED_RECORDS_MAX, clock_row, has_lamport_column, lamport_cell, latest_event,
    related_events, short_description,
};
use lightcone_model::page::command::Command;
use lightcone_model::session::Session;
use lightcone_model::session::descriptions::event_description;
use lightcone_spec::ClockLabels;
use lightcone_trace::RecordId;
use std::cmp::Ordering;
use yew::prelude::*;

/// Rows before and after the cursor. A copy of the table has all rows.
const ROWS_AROUND_CURSOR: usize = 60;
/// A short table of short clocks is split into halves side by side, so that it needs no scrolling.
const HALVES_ROWS: std::ops::RangeInclusive<usize> = 8..=14;
const HALVES_WIDTH_PX: i32 = 610;
/// A pane beside the rows has room for only one clock with more entries than this.
const SHORT_CLOCK_ENTRIES_MAX: usize = 4;

#[component]
pub(crate) fn ClockTable(ControlProps { model, on_command }: &ControlProps) -> Html {
    let s = model.get();
    let area = use_node_ref();

    let position = s.run().position();
    let earlier = (0..position)
        .rev()
        .take(SEARCHED_RECORDS_MAX)
        .filter(|id| s.view_source().has_clock_row(*id));
    let later = (position..s.run().trace().len())
        .take(SEARCHED_RECORDS_MAX)
        .filter(|id| s.view_source().has_clock_row(*id));
    let mut ids: Vec<RecordId> = earlier
        .take(ROWS_AROUND_CURSOR)
        .chain(later.take(ROWS_AROUND_CURSOR))
        .collect();
    ids.sort_unstable();

    let current = s.view.selection.selected()[0].or_else(|| {
        let latest = latest_event(&s)?;
        let last_before = |end: RecordId| ids.iter().copied().rfind(|id| *id < end);
        // The event of a very long step lies before all rows.
        let is_cut_off = ids.len() >= ROWS_AROUND_CURSOR;
        last_before(latest + 1).or(last_before(position).filter(|_| is_cut_off))
    });
    let onscroll = use_whole_rows(&area, current.map(|id| id as usize));

    let is_wide = area
        .cast::<web_sys::Element>()
        .is_some_and(|area| area.client_width() >= HALVES_WIDTH_PX);
    let has_halves = is_wide
        && !has_lamport_column(&s)
        && s.run().names().len() <= 3
        && HALVES_ROWS.contains(&ids.len());
    // Only then can the pane's header say which rows are in view.
    let has_all_rows = ids.len() < ROWS_AROUND_CURSOR && !has_halves;

    let has_long_clocks = s.run().names().len() > SHORT_CLOCK_ENTRIES_MAX;

    let row = |&id: &RecordId| {
        let is_current = current == Some(id) || s.view.selection.selected()[1] == Some(id);
        render_clock_row(&s, id, is_current, on_command)
    };

    // Where vector clocks are the lab's subject, there are no others to mistake them for.
    let title = if s.lab().spec().clocks != ClockLabels::Vector {
        s.index().clock_title(s.view_source().listed_clocks())
    } else {
        None
    };
    html! {
        <>
            <div
                class={classes!("pane-body", "scroll", has_all_rows.then_some("counted"))}
                tabindex="0"
                role="group"
                aria-label="Clocks before and after"
                ref={area}
                {onscroll}
            >
                if ids.is_empty() {
                    <p class="empty">{ "No clock has ticked yet." }</p>
                } else {
                    <div class={classes!("halves", has_long_clocks.then_some("long-clocks"))}>
                        for part in ids.chunks(ids.len().div_ceil(if has_halves { 2 } else { 1 })) {
                            <table class="plain-table dense">
                                <thead>
                                    <tr>
                                        <th scope="col" colspan="2">{ "Event" }</th>
                                        <th scope="col">{ "Before" }</th>
                                        <th scope="col">{ "After" }</th>
                                        if has_lamport_column(&s) {
                                            <th scope="col">{ "Lamport" }</th>
                                        }
                                    </tr>
                                </thead>
                                <tbody>{ for part.iter().map(row) }</tbody>
                            </table>
                        }
                    </div>
                }
            </div>
            if let Some(title) = title {
                <p class="conclusion">{ title }{ "." }</p>
            }
        </>
    }
}

/// An event with its process's clock before and after it.
fn render_clock_row(
    s: &Session,
    id: RecordId,
    is_current: bool,
    on_command: &Callback<Command>,
) -> Html {
    let row = clock_row(s, id);
    let cells = row
        .clocks
        .map_or(["?".into(), "?".into()], |[before, after]| {
            [
                render_clock(&before, &before),
                render_clock(&after, &before),
            ]
        });
    html! {
        <tr
            key={row.id}
            class={classes!("selectable", is_current.then_some("current"))}
            onclick={on_command.reform(move |e| select_command(id, &e))}
        >
            <th scope="row">{ row.name }</th>
            <td class="fill" title={row.description}>{ short_description(s, id) }</td>
            for cell in cells {
                <td>{ cell }</td>
            }
            if let Some(lamport) = lamport_cell(s, id) {
                <td>{ lamport }</td>
            }
        </tr>
    }
}

/// A clock, with the entries that differ from `before` in bold.
fn render_clock(clock: &[u32], before: &[u32]) -> Html {
    // A table has hundreds of clocks, and one text is much faster to compare than a tree.
    let entry = |(i, value): (usize, &u32)| {
        if before.get(i) == Some(value) {
            value.to_string()
        } else {
            format!("<b>{value}</b>")
        }
    };
    let mut html = Vec::from_iter(clock.iter().enumerate().map(entry)).join(", ");
    if clock.len() > 1 {
        html = format!("<span class=\"clock\">({html})</span>");
    }
    Html::from_html_unchecked(html.into())
}

#[component]
pub(crate) fn RelationView(ControlProps { model, .. }: &ControlProps) -> Html {
    let s = model.get();
    let placeholder = |text: &'static str| {
        html! {
            <div class="pane-body">
                <p class="empty">{ text }</p>
            </div>
        }
    };
    let Some((a, b, relation)) = related_events(&s) else {
        return placeholder("Once two events have happened, their clocks are compared here.");
    };
    if s.view.question.are_clocks_hidden(a.max(b)) || s.view.question.hides_explanations() {
        return placeholder("Hidden until you answer.");
    }

    let ClockComparison {
        names: [name_a, name_b],
        clocks: [first, second],
        verdict,
        reason,
        ..
    } = s.view_source().compare_clocks(a, b, relation);
    let row = |(process, (&left, &right)): (&String, (&u32, &u32))| {
        render_entry_row(process, left, right)
    };
    let heading = |id: RecordId, name: &str| {
        html! {
            <th scope="col">
                <b>{ name }</b>
                <small title={event_description(&s, id)}>{ short_description(&s, id) }</small>
            </th>
        }
    };
    html! {
        <>
            <TableArea class="pane-body scroll with-rows" label="Entries of the two clocks">
                <table class="relation-table">
                    <thead>
                        <tr>
                            <td />
                            { heading(a, &name_a) }
                            <td />
                            { heading(b, &name_b) }
                        </tr>
                    </thead>
                    <tbody>
                        { for s.run()
                            .display_names()
                            .iter()
                            .zip(first.iter().zip(&second))
                            .map(row) }
                    </tbody>
                </table>
            </TableArea>
            <p class="conclusion">
                <b>{ verdict }</b>
                { " " }
                { reason }
            </p>
        </>
    }
}

/// One process's entry in both clocks, with the larger one marked.
fn render_entry_row(process: &str, left: u32, right: u32) -> Html {
    let order = left.cmp(&right);
    let entry = |value: u32, is_larger: bool| {
        html! {
            <td>
                <span class={classes!("entry", is_larger.then_some("larger"))}>{ value }</span>
            </td>
        }
    };
    let symbol = match order {
        Ordering::Less => "<",
        Ordering::Equal => "=",
        Ordering::Greater => ">",
    };
    html! {
        <tr>
            <th scope="row">{ format!("{process} entry") }</th>
            { entry(left, order == Ordering::Greater) }
            <td>{ symbol }</td>
            { entry(right, order == Ordering::Less) }
        </tr>
    }
}
