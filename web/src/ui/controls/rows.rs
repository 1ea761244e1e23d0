//! Scrolls tables by whole rows.

use super::{SCALES, use_size};
use crate::platform::magnification_of;
use wasm_bindgen::JsCast;
use web_sys::{DomRect, Element, HtmlElement};
use yew::prelude::*;

const ROWS: &str = "tbody > tr:not(:has(tr)),  :scope > .note";
/// A row of variables may hold a table with a row for each process.
const CURRENT_ROWS: [&str; 2] = ["tr.current tr.ran", "tr.current"];
/// The name beside such a table is part of none of its rows.
const INNER_TABLE_NAMES: &str = "tr:has(tr) > th > button";
/// An area that holds one table with all its rows, and not only those near the cursor.
const WHOLE_TABLE: &str = ".with-rows, .counted";
/// The attribute of a pane's header that static/styles/panes.css shows, and the width that it needs.
const ROWS_NOTE: &str = "data-rows";
const ROWS_NOTE_PX: f64 = 140.0;
/// A table of up to this many rows, such as one for each server, shrinks to show them all.
const SHORT_TABLE_ROWS: usize = 5;
/// Scroll positions are rounded, and rows share their borders.
const TOLERANCE_PX: f64 = 2.0;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub class: Classes,
    pub label: AttrValue,
    #[prop_or_default]
    pub current: Option<usize>,
    pub children: Html,
}

/// The scrolling area around a table.
#[component]
pub(crate) fn TableArea(props: &Props) -> Html {
    let area = use_node_ref();
    let class = props.class.clone();
    let onscroll = use_whole_rows(&area, props.current);
    html! {
        <div {class} tabindex="0" role="group" aria-label={&props.label} ref={area} {onscroll}>
            { props.children.clone() }
        </div>
    }
}

/// Shows only whole rows in a scrolling area. Scrolls to the current row when `current` or a size
/// changes, and otherwise leaves scrolling to the user. Returns the area's `onscroll`.
#[hook]
pub(crate) fn use_whole_rows(area: &NodeRef, current: Option<usize>) -> Callback<Event> {
    let size = use_size(area);
    let followed = use_mut_ref(|| None);
    let previous_len = use_mut_ref(|| None);
    let area = area.clone();
    use_effect(move || {
        let header = area.cast().and_then(|area| header_of(&area));
        if let Some(area) = area.cast::<HtmlElement>() {
            // Fit again when the text gets shorter too. A shrunken table would keep its size,
            // although it could grow again.
            let text_len = area.text_content().map(|text| text.len());
            let last_len = previous_len.replace(text_len);
            let has_less_text = text_len < last_len;
            let state = || Some((current, size, area.scroll_width(), area.scroll_height()));
            if *followed.borrow() != state() || has_less_text {
                shrink_to_fit(&area);
                scroll_to_current_row(&area);
                followed.replace(state());
            }
            hide_cut_rows(&area);
        }
        // The header outlives the table when the pane changes its view.
        move || header.iter().for_each(remove_rows_note)
    });
    Callback::from(|e: Event| hide_cut_rows(&e.target_unchecked_into()))
}

pub(crate) fn bounds_of(area: &Element, selector: &str) -> Option<DomRect> {
    let element = area.query_selector(selector).ok()??;
    Some(element.get_bounding_client_rect())
}

fn rows(area: &Element) -> Vec<(DomRect, Element)> {
    elements_with_bounds(area, ROWS)
}

fn elements_with_bounds(area: &Element, selector: &str) -> Vec<(DomRect, Element)> {
    let list = area.query_selector_all(selector);
    list.iter()
        .flat_map(|list| (0..list.length()).filter_map(|index| list.get(index)))
        .map(JsCast::unchecked_into::<Element>)
        .map(|element| (element.get_bounding_client_rect(), element))
        .collect()
}

/// The top and bottom of the room for rows, which scroll under a table's heading.
fn visible_range(area: &Element) -> (f64, f64) {
    let top = area.get_bounding_client_rect().top();
    let heading_px = bounds_of(area, "thead").map_or(0.0, |heading| heading.height());
    (
        top + heading_px,
        top + f64::from(area.client_height()) * magnification_of(area),
    )
}

fn set_style(area: &HtmlElement, name: &str, value: &str) {
    let _ = area.style().set_property(name, value);
}

fn shrink_to_fit(area: &HtmlElement) {
    set_style(area, "--spare", "0");
    let is_short = rows(area).len() <= SHORT_TABLE_ROWS;
    let mut scale_for_width = None;
    for scale in SCALES {
        set_style(area, "--scale", &scale.to_string());
        if area.scroll_width() > area.client_width() {
            continue;
        }
        if !is_short || area.scroll_height() <= area.client_height() {
            return;
        }
        scale_for_width.get_or_insert(scale);
    }
    // The table has to scroll anyway, so shrink it only if that shows all its columns.
    set_style(area, "--scale", &scale_for_width.unwrap_or(1.0).to_string());
}

fn scroll_to_current_row(area: &HtmlElement) {
    let Some(current) = CURRENT_ROWS.iter().find_map(|row| bounds_of(area, row)) else {
        return;
    };

    let (top, bottom) = visible_range(area);
    let needed = (current.bottom() - bottom).max(0.0);
    // Stop at the top of a row. A current row that does not fit shows its start.
    let distance = rows(area)
        .iter()
        .map(|(row, _)| row.top() - top)
        .filter(|distance| *distance >= needed - TOLERANCE_PX)
        .fold(current.top() - top, f64::min);

    if needed > TOLERANCE_PX || distance < 0.0 || area.scroll_top() > 0 {
        let target = area.scroll_top() + (distance / magnification_of(area)).round() as i32;
        // Add room below the table if the area could not otherwise scroll that far.
        let spare = target + area.client_height() - area.scroll_height();
        set_style(area, "--spare", &format!("{}px", f64::from(spare.max(0))));
        area.set_scroll_top(target);
    }
}

fn hide_cut_rows(area: &Element) {
    let rows = rows(area);
    let names = elements_with_bounds(area, INNER_TABLE_NAMES);
    let (top, bottom) = visible_range(area);
    let is_below = |row: &DomRect| row.bottom() > bottom + TOLERANCE_PX;
    let is_whole = |row: &DomRect| row.top() >= top - TOLERANCE_PX && !is_below(row);

    // Hide cut rows only if a whole row remains, because part of a row is better than nothing.
    let has_whole_row = rows.iter().any(|(row, _)| is_whole(row));
    for (row, element) in rows.iter().chain(&names) {
        let is_cut = !is_whole(row) && row.bottom() > top && row.top() < bottom;
        let _ = element.toggle_attribute_with_force("data-cut", is_cut && has_whole_row);
    }

    let has_more = rows.iter().any(|(row, _)| is_below(row));
    let _ = area.toggle_attribute_with_force("data-more", has_more);

    let shown = Vec::from_iter(rows.iter().map(|(row, _)| is_whole(row)));
    state_shown_rows(area, &shown);
}

fn header_of(area: &Element) -> Option<Element> {
    let previous = area.previous_element_sibling();
    previous.filter(|element| element.tag_name() == "HEADER")
}

fn remove_rows_note(header: &Element) {
    let _ = header.remove_attribute(ROWS_NOTE);
}

/// Says in a pane's header which rows are in view, since a screenshot has no scroll bar.
fn state_shown_rows(area: &Element, shown: &[bool]) {
    let Some(header) = header_of(area) else {
        return;
    };
    remove_rows_note(&header);
    let is_cut = shown.contains(&false) && area.matches(WHOLE_TABLE).unwrap_or(false);
    let first = shown.iter().position(|is_shown| *is_shown);
    let last = shown.iter().rposition(|is_shown| *is_shown);
    if let Some((first, last)) = first.zip(last)
        && is_cut
        && spare_width(&header) >= ROWS_NOTE_PX
    {
        let note = format!("Rows {} to {} of {}", first + 1, last + 1, shown.len());
        let _ = header.set_attribute(ROWS_NOTE, &note);
    }
}

/// The width that a header's title, hint and buttons leave free.
fn spare_width(header: &Element) -> f64 {
    let children = elements_with_bounds(header, ":scope > *");
    let taken: f64 = children.iter().map(|(bounds, _)| bounds.width()).sum();
    (header.get_bounding_client_rect().width() - taken) / magnification_of(header)
}
