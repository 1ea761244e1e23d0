//! Pieces of markup that many components share.

use lightcone_diagram::scene::Point;
use lightcone_diagram::write::svg::format_number;
use yew::prelude::*;

pub(crate) fn labelled_row(name: &str, content: Html) -> Html {
    html! {
        <div class="row">
            <span>{ name }</span>
            { content }
        </div>
    }
}

pub(crate) fn select_row(
    name: &'static str,
    options: impl IntoIterator<Item = Html>,
    onchange: Callback<Event>,
) -> Html {
    html! {
        <label class="row">
            <span>{ name }</span>
            <select aria-label={name} {onchange}>{ for options }</select>
        </label>
    }
}

pub(crate) fn checkbox(name: &str, checked: bool, onchange: Callback<Event>) -> Html {
    html! {
        <label class="switch">
            <input type="checkbox" {checked} {onchange} />
            { name }
        </label>
    }
}

/// An entry of a `<dl>`.
pub(crate) fn definition(term: impl Into<Html>, text: impl Into<Html>) -> Html {
    let term: Html = term.into();
    let text: Html = text.into();
    html! {
        <>
            <dt>{ term }</dt>
            <dd>{ text }</dd>
        </>
    }
}

fn column_heading(text: impl ToString) -> Html {
    html! {
        <th scope="col">{ text.to_string() }</th>
    }
}

pub(crate) fn table_head(columns: impl IntoIterator<Item: ToString>) -> Html {
    html! {
        <thead>
            <tr>{ for columns.into_iter().map(column_heading) }</tr>
        </thead>
    }
}

/// The head of a table whose rows have headings too.
pub(crate) fn matrix_head(columns: impl IntoIterator<Item: ToString>) -> Html {
    html! {
        <thead>
            <tr>
                <td />
                { for columns.into_iter().map(column_heading) }
            </tr>
        </thead>
    }
}

pub(crate) fn svg_line(class: &'static str, from: Point, to: Point) -> Html {
    let [x1, y1, x2, y2] = [from.0, from.1, to.0, to.1].map(format_number);
    html! {
        <line {class} {x1} {y1} {x2} {y2} />
    }
}

pub(crate) fn svg_circle(class: &'static str, centre: Point, radius: f32) -> Html {
    let [cx, cy, r] = [centre.0, centre.1, radius].map(format_number);
    html! {
        <circle {class} {cx} {cy} {r} />
    }
}

pub(crate) fn svg_text(text: &str, at: Point, anchor: Option<&'static str>) -> Html {
    let [x, y] = [at.0, at.1].map(format_number);
    html! {
        <@{"text"} {x} {y} text-anchor={anchor}>{ text }</@>
    }
}
