//! The variables of all processes at the cursor, and the history of one.

use crate::ui::controls::{ControlProps, bounds_of, send, table_head, use_size, use_whole_rows};
use lightcone_base::format::{format_amount, with_thousands};
use lightcone_base::json::quote;
use lightcone_engine::Run;
use lightcone_labs::program::{is_variable_named, main_variables, variable_rank};
use lightcone_model::Model;
use lightcone_model::page::command::Command;
use lightcone_model::session::descriptions::event_description;
use lightcone_model::session::{ProcessVariables, Session, ViewCommand};
use lightcone_spec::Value;
use lightcone_trace::NodeId;
use lightcone_trace::debugger::{HandlerFailure, StackFrame, Variable, VariableChange};
use lightcone_trace::frame::Status;
use web_sys::Element;
use yew::prelude::*;

/// About the width of all columns together on a laptop. A list that does not fit its share gets a
/// line per process.
const ROW_CHARS: usize = 48;
/// What a box adds to its text.
const BOX_CHARS: usize = 2;

/// The variable whose history is shown.
#[derive(Clone, PartialEq)]
struct HistoryTarget {
    name: String,
    /// `None` for all processes.
    node: Option<NodeId>,
}

#[component]
pub(crate) fn VariablesView(ControlProps { model, on_command }: &ControlProps) -> Html {
    let s = model.get();
    let target = use_state(|| None::<HistoryTarget>);
    let shows_all = use_state(|| false);
    let area = use_node_ref();
    let focus = s.debugged_handler().map(|handler| handler.node);
    let moment = (
        s.document.record_ids_cache_key(),
        s.run().position(),
        focus,
        (*target).clone(),
    );
    let onscroll = use_whole_rows(&area, Some(s.run().position() as usize));
    let size = use_size(&area);
    use_effect_with((area.clone(), moment, size), |(area, ..)| {
        if let Some(area) = area.cast() {
            scroll_to_focus(&area);
        }
    });
    let set_target = Callback::from(target.setter());
    let is_known = |target: &&HistoryTarget| {
        target
            .node
            .is_none_or(|node| usize::from(node) < s.run().names().len())
    };
    html! {
        <div
            class="pane-body scroll variables"
            tabindex="0"
            role="group"
            aria-label="Content of Variables"
            ref={area}
            {onscroll}
        >
            if let Some(target) = target.as_ref().filter(is_known) {
                <VariableHistory
                    model={model.clone()}
                    target={target.clone()}
                    on_close={set_target.reform(|()| None)}
                    {on_command}
                />
            } else {
                { render_table(&s, focus, &shows_all, &set_target.reform(Some)) }
            }
        </div>
    }
}

/// Scrolls to the debugged process's column and to its traceback, clear of the headings that
/// stay in place.
fn scroll_to_focus(area: &Element) {
    let bounds = |selector| bounds_of(area, selector);
    let Some(corner) = bounds("thead tr > *") else {
        return;
    };
    let outer = area.get_bounding_client_rect();
    // If the column is too wide to fit, scroll to its start.
    let factor = crate::platform::magnification_of(area);
    let distance = |to_start: f64, to_end: f64| {
        let to_end = (to_end / factor).max(0.0).ceil();
        to_end.min((to_start / factor).floor()) as i32
    };
    if let Some(column) = bounds("th.focus").or_else(|| bounds("th.at-fault")) {
        let left = outer.left() + corner.width();
        let right = outer.left() + f64::from(area.client_width()) * factor;
        area.set_scroll_left(
            area.scroll_left() + distance(column.left() - left, column.right() - right),
        );
    }
    if bounds(".traceback").is_some() && bounds("th.focus.down").is_some() {
        area.set_scroll_top(0);
    }
}

/// What the latest handler did to a variable.
enum Change<'a> {
    Unchanged,
    Created,
    /// Holds the earlier value.
    Replaced(&'a Variable),
}

/// One process's value of a variable.
struct Cell<'a> {
    node: NodeId,
    value: Option<&'a Variable>,
    change: Change<'a>,
    has_run: bool,
}

impl Cell<'_> {
    fn new<'a>(node: NodeId, process: &'a ProcessVariables, name: &str) -> Cell<'a> {
        let mut changes = process.handler.iter().flat_map(|handler| handler.changes());
        let change = match changes.find(|(_, new)| new.name == name) {
            None => Change::Unchanged,
            Some((None, _)) => Change::Created,
            Some((Some(old), _)) => Change::Replaced(old),
        };
        Cell {
            node,
            value: process
                .variables
                .iter()
                .find(|variable| variable.name == name),
            change,
            has_run: process.handler.is_some(),
        }
    }

    fn items(&self) -> Option<&[String]> {
        self.value?.items.as_deref()
    }

    fn is_changed(&self) -> bool {
        !matches!(self.change, Change::Unchanged)
    }

    /// The items before the latest handler ran, or `None` if it did not change the variable.
    fn old_items(&self) -> Option<&[String]> {
        match self.change {
            Change::Unchanged => None,
            Change::Created => Some(&[]),
            Change::Replaced(old) => Some(old.items.as_deref().unwrap_or_default()),
        }
    }

    /// The boxes of a list. Items that the handler has removed from its end are struck through.
    fn boxes(&self, render: impl Fn(Option<&'static str>, &str) -> Html) -> Html {
        let items = self.items().unwrap_or_default();
        let old = self.old_items();
        let is_removal = old.is_some_and(|old| old.len() > items.len() && !old.starts_with(items));
        let item = |(index, item): (usize, &String)| {
            // After a removal from the front or the middle, the other items have only moved.
            let is_new = old.is_some_and(|old| {
                if is_removal {
                    !old.contains(item)
                } else {
                    old.get(index) != Some(item)
                }
            });
            render(is_new.then_some("new"), item)
        };
        let removed = old.unwrap_or_default().iter().enumerate();
        let removed = removed.filter(|(index, item)| {
            if is_removal {
                !items.contains(item)
            } else {
                *index >= items.len()
            }
        });
        html! {
            <>
                { for items.iter().enumerate().map(item) }
                { for removed.map(|(_, item)| render(Some("removed"), item)) }
            </>
        }
    }

    fn content(&self) -> Html {
        let Some(value) = self.value else {
            return html! {};
        };
        let has_boxes = self.items().is_some_and(|items| {
            !items.is_empty() || self.old_items().is_some_and(|old| !old.is_empty())
        });
        if has_boxes {
            return html! {
                <span class="boxes">
                    { self.boxes(
                        |class, text| html! { <span {class}>{ text.to_string() }</span> },
                    ) }
                </span>
            };
        }

        match self.change {
            Change::Replaced(old) => html! {
                <>
                    <span class="old">{ &old.text }{ " → " }</span>
                    <b>{ &value.text }</b>
                </>
            },
            Change::Created => html! {
                <b>{ &value.text }</b>
            },
            Change::Unchanged => html! { { &value.text } },
        }
    }

    fn title(&self) -> Option<String> {
        self.value.map(|value| value.detail.clone())
    }

    /// The width of a list's boxes, in characters. It is 0 for other values.
    fn list_chars(&self) -> usize {
        self.items()
            .unwrap_or_default()
            .iter()
            .map(|item| item.chars().count() + BOX_CHARS)
            .sum::<usize>()
    }

    fn render_in_column(&self, onclick: Option<Callback<MouseEvent>>) -> Html {
        let class = classes!(
            self.has_run.then_some("ran"),
            self.value.map(|_| "selectable")
        );
        html! {
            <td {class} title={self.title()} {onclick}>{ self.content() }</td>
        }
    }

    fn render_on_own_line(&self, process: &str, onclick: Callback<MouseEvent>) -> Html {
        html! {
            <tr class={self.has_run.then_some("ran")} title={self.title()} {onclick}>
                <th scope="row">{ process }</th>
                if self.items().is_some() {
                    { self.boxes(render_box) }
                } else {
                    <td>{ self.content() }</td>
                }
            </tr>
        }
    }
}

/// Leaves out the bookkeeping of a program from the gallery, unless the debugged handler has
/// changed it.
fn keep_main_rows(rows: &mut Vec<&str>, source: &str, debugged: Option<&ProcessVariables>) {
    let Some(main) = main_variables(source) else {
        return;
    };
    let is_changed =
        |name| debugged.is_some_and(|process| Cell::new(0, process, name).is_changed());
    rows.retain(|&row| main.iter().any(|name| is_variable_named(row, name)) || is_changed(row));
}

fn render_table(
    s: &Session,
    focus: Option<NodeId>,
    shows_all: &UseStateHandle<bool>,
    on_select: &Callback<HistoryTarget>,
) -> Html {
    let processes = s.debugger().process_variables();
    let names = s.run().display_names();

    let mut rows: Vec<&str> = processes
        .iter()
        .flat_map(|p| &p.variables)
        .map(|variable| &*variable.name)
        .collect();
    rows.sort_unstable();
    rows.dedup();
    let source = s.document.program().map_or("", |program| program.source);
    rows.sort_by_cached_key(|name| variable_rank(source, name));

    let count = rows.len();
    if !**shows_all {
        let debugged = focus.and_then(|node| processes.get(usize::from(node)));
        keep_main_rows(&mut rows, source, debugged);
    }
    let show_all = Callback::from(shows_all.setter()).reform(|_: MouseEvent| true);

    let name_chars = rows
        .iter()
        .map(|name| name.chars().count())
        .max()
        .unwrap_or(0);

    // Only the first row with a change is marked as current.
    let mut has_current_row = false;
    let mut row = |name: &str| {
        let cells: Vec<Cell> = (0..)
            .zip(&processes)
            .map(|(node, process)| Cell::new(node, process, name))
            .collect();
        let is_current = !has_current_row && cells.iter().any(Cell::is_changed);
        has_current_row |= is_current;
        render_row(name, &cells, names, is_current, on_select)
    };

    html! {
        <>
            for (name, process) in names.iter().zip(&processes) {
                if let Some(failure) = failure(process) {
                    { render_traceback(name, failure) }
                }
            }
            if count == 0 {
                <p class="empty">{ "The attributes of self appear here." }</p>
            } else {
                <table
                    class="plain-table dense tight"
                    style={format!("--name-chars: {name_chars}")}
                >
                    <thead>
                        <tr>
                            <td />
                            { for processes.iter().enumerate().map(|(node, process)| render_heading(s, node, process, focus)) }
                        </tr>
                    </thead>
                    <tbody>{ for rows.iter().map(|name| row(name)) }</tbody>
                </table>
                <p class="note">
                    { "Click a name or a value for its history. " }
                    if rows.len() < count {
                        <button class="link" onclick={show_all}>{ "Show all variables" }</button>
                    }
                </p>
            }
        </>
    }
}

fn failure(process: &ProcessVariables) -> Option<&HandlerFailure> {
    process.handler.as_ref()?.trace.failure.as_ref()
}

/// The heading of a process's column: its name and its status.
fn render_heading(
    s: &Session,
    node: usize,
    process: &ProcessVariables,
    focus: Option<NodeId>,
) -> Html {
    let (class, status) = match s.document.process_status(node) {
        Status::Crashed if failure(process).is_some() => ("down", "failed"),
        Status::Crashed if process.is_at_fault => ("down", "at fault, crashed later"),
        Status::Crashed => ("down", "crashed"),
        _ if process.is_at_fault => ("down", "at fault"),
        _ if process.handler.is_some() => ("ran", "ran"),
        Status::Paused => ("", "paused"),
        Status::Up => ("", ""),
    };
    let is_focus = focus.map(usize::from) == Some(node);
    let class = classes!(
        class,
        is_focus.then_some("focus"),
        process.is_at_fault.then_some("at-fault")
    );
    html! {
        <th scope="col" {class}>
            <b>{ &s.run().display_names()[node] }</b>
            { " " }
            { status }
        </th>
    }
}

fn render_row(
    name: &str,
    cells: &[Cell],
    names: &[String],
    is_current: bool,
    on_select: &Callback<HistoryTarget>,
) -> Html {
    let select = |node: Option<NodeId>| {
        let target = HistoryTarget {
            name: name.into(),
            node,
        };
        on_select.reform(move |_: MouseEvent| target.clone())
    };
    let column = |cell: &Cell| {
        let onclick = cell.value.map(|_| select(Some(cell.node)));
        cell.render_in_column(onclick)
    };
    let own_line = |cell: &Cell| {
        cell.render_on_own_line(&names[usize::from(cell.node)], select(Some(cell.node)))
    };

    let has_long_list = cells.len() > 1
        && cells
            .iter()
            .any(|cell| cell.list_chars() > ROW_CHARS / cells.len());
    html! {
        <tr key={name} class={is_current.then_some("current")}>
            <th scope="row">
                <button title="Show its history" onclick={select(None)}>{ name }</button>
            </th>
            if has_long_list {
                <td class="long-lists" colspan={cells.len().to_string()}>
                    <table class="selectable" aria-label={name.to_string()}>
                        <tbody>
                            { for cells.iter().filter(|cell| cell.value.is_some()).map(own_line) }
                        </tbody>
                    </table>
                </td>
            } else {
                { for cells.iter().map(column) }
            }
        </tr>
    }
}

fn render_traceback(process: &str, failure: &HandlerFailure) -> Html {
    html! {
        if !failure.traceback.is_empty() {
            <div class="traceback">
                <b>{ format!("{process} failed in") }</b>
                <ol aria-label="Traceback">
                    { for failure.traceback.iter().map(render_stack_frame) }
                </ol>
            </div>
        }
    }
}

fn render_stack_frame(frame: &StackFrame) -> Html {
    let StackFrame {
        function,
        line,
        locals,
    } = frame;
    let locals: Vec<String> = locals
        .iter()
        .map(|local| format!("{} = {}", local.name, local.text))
        .collect();
    html! {
        <li>
            <code>{ function }</code>
            { format!(", line {line}") }
            if !locals.is_empty() {
                <span>{ ": " }{ locals.join(", ") }</span>
            }
        </li>
    }
}

#[derive(Properties, PartialEq)]
struct HistoryProps {
    model: Model,
    target: HistoryTarget,
    on_close: Callback<()>,
    on_command: Callback<Command>,
}

#[component]
fn VariableHistory(
    HistoryProps {
        model,
        target,
        on_close,
        on_command,
    }: &HistoryProps,
) -> Html {
    let s = model.get();
    let run = s.run();
    let name = &target.name;

    // Replaying for every frame would slow playback down, so the list is completed at the next
    // pause.
    let known_records = if s.player.playback.is_playing() {
        0
    } else {
        run.trace().len()
    };
    let end = run
        .trace()
        .len()
        .min(run.position().max(Run::DEBUGGER_RECORDS_MAX));
    let history = use_memo(
        (
            target.clone(),
            s.document.record_ids_cache_key(),
            known_records.min(end),
        ),
        |_| {
            let nodes = (0..run.names().len() as NodeId)
                .filter(|node| target.node.is_none_or(|wanted| wanted == *node));
            let mut all: Vec<VariableChange> = nodes
                .flat_map(|node| run.variable_history(node, name, end))
                .collect();
            all.sort_by_key(|change| change.event);
            all
        },
    );

    let latest = history
        .iter()
        .rfind(|change| change.event < run.position())
        .map(|change| change.event);
    let select = |event| send(on_command, ViewCommand::Select(Some(event)));
    let row = |change: &VariableChange| {
        render_change(
            &s,
            change,
            latest == Some(change.event),
            select(change.event),
        )
    };
    let band_button = band_button(run, name, on_command);
    html! {
        <>
            <div class="history-bar">
                <h3>
                    <code>{ name }</code>
                    if let Some(node) = target.node {
                        { format!(" of {}", run.display_names()[usize::from(node)]) }
                    }
                </h3>
                if let Some(latest) = latest {
                    <button class="quiet more" onclick={select(latest)}>
                        { "Go to last change" }
                    </button>
                }
                { band_button }
                <button
                    class="quiet more"
                    onclick={on_close.reform(|_| ())}
                >
                    { "Back" }
                </button>
            </div>
            if end > Run::DEBUGGER_RECORDS_MAX {
                <p class="note">
                    { format!(
                        "Changes in the last {} events.",
                        with_thousands(Run::DEBUGGER_RECORDS_MAX.into())
                    ) }
                </p>
            }
            <table
                class="plain-table dense tight changes"
                aria-label={format!("History of {name}")}
            >
                { table_head(["ms", "Value", "Event"]) }
                <tbody>{ for history.iter().map(row) }</tbody>
            </table>
        </>
    }
}

fn render_change(
    s: &Session,
    change: &VariableChange,
    is_latest: bool,
    onclick: Callback<MouseEvent>,
) -> Html {
    let VariableChange { event, value } = change;
    html! {
        <tr class={classes!("selectable", is_latest.then_some("current"))} {onclick}>
            <td>{ format_amount(s.run().trace().record(*event).at_us, "") }</td>
            <td title={value.as_ref().map(|value| value.detail.clone())}>
                { value.as_ref().map_or("erased", |value| &value.text) }
            </td>
            <th scope="row">
                <button class="link">{ event_description(s, *event) }</button>
            </th>
        </tr>
    }
}

/// Draws a variable on the lanes.
fn band_button(run: &Run, name: &str, on_command: &Callback<Command>) -> Option<Html> {
    let spec = run.scenario().lab.spec();
    spec.shows.map(|field| {
        let is_drawn =
            run.scenario().setup.fields.value(spec.setup, field) == Value::Text(name.into());
        let next = quote(if is_drawn { "state" } else { name });
        let onclick = send(on_command, Command::SetSetupField(field, next));
        html! {
            <button class="quiet more" aria-pressed={is_drawn.to_string()} {onclick}>
                { "Draw as band" }
            </button>
        }
    })
}

fn render_box(class: Option<&'static str>, text: &str) -> Html {
    html! {
        <td class={classes!("box", class)}>{ text }</td>
    }
}
