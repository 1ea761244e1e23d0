//! The views of a file: its events or operations as a table, and its text.

use crate::ui::controls::{menu_choice, send, table_head, use_whole_rows};
use crate::ui::log_viewer::ReadingView;
use crate::ui::screen::{PaneFrame, copy_formats, pane_menu};
use lightcone_model::features::imported::{FileView, ImportedCommand, ImportedFile};
use lightcone_model::features::log_viewer::LogViewerState;
use lightcone_model::page::Page;
use lightcone_model::page::command::Command;
use std::ops::Range;
use std::rc::Rc;
use yew::prelude::*;

/// A file may have a million rows, so only one page of them is rendered.
const ROWS_PER_PAGE: usize = 100;

pub(crate) fn render_panes(
    page: &Page,
    file: &ImportedFile,
    on_command: &Callback<Command>,
) -> Html {
    let views = page.shown_file_views(file);
    let is_paired = views.len() > 1;
    views
        .iter()
        .map(|&(pane, view)| {
            let frame = PaneFrame {
                pane: Some(pane),
                is_paired,
                is_table: false,
            };
            let header = render_header(file, pane, view, on_command);
            frame.render(
                view.into(),
                header,
                render_content(page, file, view, on_command),
            )
        })
        .collect()
}

/// The menu of a pane's views, and what the current view shows beside it.
fn render_header(
    file: &ImportedFile,
    pane: usize,
    view: FileView,
    on_command: &Callback<Command>,
) -> Html {
    let title: &str = view.into();
    let (description, copy) = match view {
        FileView::Reading => (
            "The first lines, with the words that were taken for the process, time and clock.",
            None,
        ),
        FileView::File => ("The text, with the selected line.", None),
        FileView::Events | FileView::Operations => {
            let copied = file.clone();
            let table = Rc::new(move || copied.table(0..copied.item_count()));
            (
                "Everything in the diagram, from left to right.",
                Some(copy_formats(table, on_command)),
            )
        }
    };

    let choice = |other: &FileView| {
        menu_choice(
            other.into(),
            *other == view,
            ImportedCommand::SetPane(pane, *other),
            on_command,
        )
    };
    let choices = file.views().iter().map(choice).collect();
    html! {
        <>
            { pane_menu(title, choices, copy, description.into()) }
            if view == FileView::Reading {
                <small>{ file.log.get().describe_lines_used() }</small>
            }
        </>
    }
}

fn render_content(
    page: &Page,
    file: &ImportedFile,
    view: FileView,
    on_command: &Callback<Command>,
) -> Html {
    let title: &str = view.into();
    // The key keeps a view from inheriting the state of another view or file.
    let key = format!("{title} {}", file.title());
    let current = match view {
        FileView::Reading => {
            return html! {
                <ReadingView {key} file={file.clone()} {on_command} />
            };
        }
        FileView::File => page
            .imported
            .marked_line(file)
            .map(|line| line.saturating_sub(1)),
        FileView::Events | FileView::Operations => file.selected_position(),
    };
    html! {
        <Rows {key} file={file.clone()} {view} {current} {on_command} />
    }
}

/// The page of rows that the user has turned to. It is shown until another row is marked.
#[derive(Clone, Copy)]
struct TurnedPage {
    page: usize,
    /// The row that was marked at that time.
    marked_row: Option<usize>,
}

#[derive(Properties, PartialEq)]
struct RowsProps {
    file: ImportedFile,
    view: FileView,
    /// The index of the marked row.
    current: Option<usize>,
    on_command: Callback<Command>,
}

#[component]
fn Rows(
    RowsProps {
        file,
        view,
        current,
        on_command,
    }: &RowsProps,
) -> Html {
    let area = use_node_ref();
    let current = *current;
    let onscroll = use_whole_rows(&area, current);
    let turned = use_state(|| TurnedPage {
        page: 0,
        marked_row: None,
    });

    let count = if *view == FileView::File {
        file.line_count()
    } else {
        file.item_count()
    };
    let last_page = count.saturating_sub(1) / ROWS_PER_PAGE;
    let wanted_page = match current {
        Some(row) if turned.marked_row != current => row / ROWS_PER_PAGE,
        _ => turned.page,
    };
    let page = wanted_page.min(last_page);
    let rows = page * ROWS_PER_PAGE..count.min((page + 1) * ROWS_PER_PAGE);

    let turn = |text, page| {
        let target = TurnedPage {
            page,
            marked_row: current,
        };
        turn_button(text, target, &turned, &area)
    };
    html! {
        <div
            class="pane-body"
            ref={area.clone()}
            {onscroll}
            tabindex="0"
            role="group"
            aria-label={format!("Content of {}", <&str>::from(view))}
        >
            if page > 0 {
                { turn("Show earlier rows", page - 1) }
            }
            if *view == FileView::File {
                { render_file_lines(file, rows, current) }
            } else {
                { render_items(file, rows, current, on_command) }
            }
            if page < last_page {
                { turn("Show later rows", page + 1) }
            }
        </div>
    }
}

/// A button that shows the page `target`, and scrolls `area` to its top.
fn turn_button(
    text: &'static str,
    target: TurnedPage,
    turned: &UseStateHandle<TurnedPage>,
    area: &NodeRef,
) -> Html {
    let turned = turned.clone();
    let area = area.clone();
    let onclick = move |_| {
        turned.set(target);
        if let Some(area) = area.cast::<web_sys::Element>() {
            area.set_scroll_top(0);
        }
    };
    html! {
        <button class="quiet more" {onclick}>{ text }</button>
    }
}

fn render_items(
    file: &ImportedFile,
    rows: Range<usize>,
    current: Option<usize>,
    on_command: &Callback<Command>,
) -> Html {
    let table = file.table(rows.clone());
    let row = |(position, cells)| {
        let onclick = file
            .select_command(position)
            .map(|command| send(on_command, command));
        render_item(cells, current == Some(position), onclick)
    };
    html! {
        <table class="plain-table dense">
            { table_head(table.columns) }
            <tbody>{ for rows.zip(table.rows).map(row) }</tbody>
        </table>
    }
}

fn render_item(
    cells: Vec<String>,
    is_current: bool,
    onclick: Option<Callback<MouseEvent>>,
) -> Html {
    html! {
        <tr class={classes!("selectable", is_current.then_some("current"))} {onclick}>
            for (column, cell) in cells.into_iter().enumerate() {
                <td class={(column == 1).then_some("fill")} title={cell.clone()}>{ cell }</td>
            }
        </tr>
    }
}

pub(crate) struct SourceLine {
    /// Counted from 1 through all files.
    pub number: usize,
    pub class: Option<&'static str>,
    pub content: Html,
}

/// `rows` and `current` count from 0.
pub(crate) fn render_file_lines(
    file: &ImportedFile,
    rows: Range<usize>,
    current: Option<usize>,
) -> Html {
    let line = |(number, text): (usize, String)| SourceLine {
        number,
        class: (current == Some(number - 1)).then_some("current"),
        content: text.into(),
    };
    render_lines(
        file,
        file.lines(rows.start + 1..rows.end + 1)
            .into_iter()
            .map(line)
            .collect(),
    )
}

/// Lines with their numbers, and with the name of each file if there are several.
pub(crate) fn render_lines(file: &ImportedFile, lines: Vec<SourceLine>) -> Html {
    let viewer = file.log.get();
    html! {
        <table class="source-lines">
            <tbody>{ for lines.into_iter().map(|line| render_line(file, &viewer, line)) }</tbody>
        </table>
    }
}

fn render_line(file: &ImportedFile, viewer: &LogViewerState, line: SourceLine) -> Html {
    let SourceLine {
        number,
        class,
        content,
    } = line;
    let (name, number) = if file.is_log() {
        viewer.locate_line(number)
    } else {
        (None, number)
    };
    html! {
        <tr {class}>
            <th scope="row">
                if let Some(name) = name {
                    <span title={name.to_string()}>{ name }</span>
                }
                { number }
            </th>
            <td>{ content }</td>
        </tr>
    }
}
