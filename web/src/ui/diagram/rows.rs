//! A run as rows: the lanes' names, the scrolling picture, and the sentences as real text.

use super::lane_buttons::first_lane_button;
use crate::ui::controls::{menu_position, send, use_size};
use crate::ui::steps::{open_menu, remove_on_delete};
use lightcone_diagram::scene::Point;
use lightcone_diagram::scene::text::in_reading_order;
use lightcone_diagram::scene::text::text_width;
use lightcone_diagram::{LaneHeading, Rows, StepRow};
use lightcone_model::Model;
use lightcone_model::page::command::{Command, MenuTarget};
use lightcone_model::page::screen::{ScreenCommand, Section};
use lightcone_model::session::{PlayerCommand, Session, ViewCommand};
use std::ops::Range;
use web_sys::HtmlElement;
use yew::prelude::*;

/// The canvas reaches at least this far beyond what is in view, and moves by this much at once.
/// One canvas for a long run would exceed what browsers allow.
const STRIDE_PX: i32 = 300;
/// The widest heading of a lane, and the narrowest that has a button.
const HEADING_WIDTH_MAX_PX: f32 = 130.0;
const BUTTON_WIDTH_MIN_PX: f32 = 53.0;
/// The following must match static/styles/rows.css. The first two are the widest label of a lane's
/// button, and the button's border and margins.
const LABEL_WIDTH_MAX_PX: f32 = 66.0;
const BUTTON_FRAME_PX: f32 = 4.0;
const BUTTON_FONT_PX: f32 = 12.0;
const TRACK_LINE_PX: usize = 15;
const TRACK_LINES_MAX: usize = 3;
const NAME_FONT_PX: f32 = 12.5;
/// A step's number with the room around it.
const NUMBER_COLUMN_PX: f32 = 24.0;
/// Lines that are further apart stand beside different events.
const LEADING_MAX_PX: f32 = 16.0;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub model: Model,
    pub has_lane_actions: bool,
    pub can_edit_steps: bool,
    pub on_command: Callback<Command>,
    /// The canvas with its overlays.
    pub children: Html,
}

#[component]
pub(super) fn RowsView(props: &Props) -> Html {
    let s = props.model.get();
    let scroller = use_node_ref();
    let rows = s.rows();
    let all = rows.map_or(0.0..0.0, |rows| rows.range());
    let focus = s.rows_focus();
    use_kept_in_view(
        &scroller,
        focus.map(|ys| ys.start - all.start..ys.end - all.start),
    );
    let onscroll = use_painted_window(&scroller, &props.on_command);

    // Until the first layout, the canvas only has to tell its width.
    let painted = s.painted_rows_range().unwrap_or(0.0..STRIDE_PX as f32);
    let window_style = format!(
        "top:{}px;height:{}px",
        painted.start - all.start.round(),
        painted.end - painted.start
    );
    let edit = send(
        &props.on_command,
        ScreenCommand::Expand(Section::Steps, true),
    );
    html! {
        <>
            <div class="lane-headings">
                if let Some(rows) = rows {
                    { lane_headings(&s, rows, props) }
                }
                if props.can_edit_steps {
                    <button class="quiet more" onclick={edit}>{ "Edit steps" }</button>
                }
            </div>
            <div class="scroller" ref={scroller} {onscroll}>
                <div class="sheet" style={format!("height:{:.0}px", all.end - all.start)}>
                    <div class="window" style={window_style}>{ props.children.clone() }</div>
                    if let Some(rows) = rows.filter(|_| !s.player.has_guide()) {
                        { step_list(&s, rows, &props.on_command) }
                    }
                </div>
            </div>
        </>
    }
}

/// Scrolls as little as it takes to show a range, whenever that or the height changes.
#[hook]
fn use_kept_in_view(scroller: &NodeRef, range: Option<Range<f32>>) {
    let size = use_size(scroller);
    let scroller = scroller.clone();
    use_effect_with((range, size), move |(range, _)| {
        if let (Some(range), Some(element)) = (range, scroller.cast::<HtmlElement>()) {
            let least = range.end.ceil() as i32 - element.client_height();
            let top = element.scroll_top().max(least).min(range.start as i32);
            element.set_scroll_top(top);
        }
    });
}

/// Tells the page which part to paint. Returns the listener for scrolling.
#[hook]
fn use_painted_window(scroller: &NodeRef, on_command: &Callback<Command>) -> Callback<Event> {
    let (_, height) = use_size(scroller);
    let stride = use_state_eq(|| 0);
    use_effect_with(
        (*stride, height, on_command.clone()),
        |(stride, height, on_command)| {
            let top = ((stride - 1) * STRIDE_PX).max(0);
            let window = top as f32..(top + height + 3 * STRIDE_PX) as f32;
            on_command.emit(ViewCommand::PaintRows(window).into());
        },
    );
    Callback::from(move |e: Event| {
        stride.set(e.target_unchecked_into::<HtmlElement>().scroll_top() / STRIDE_PX);
    })
}

fn lane_headings(s: &Session, rows: &Rows, props: &Props) -> Html {
    // After a change of the processes, the rows are those of the previous run for one frame.
    let is_known = |lane: &&LaneHeading| usize::from(lane.node) < s.run().names().len();
    let lanes = Vec::from_iter(rows.lanes().iter().filter(is_known));
    let gaps = lanes.windows(2).map(|pair| pair[1].x - pair[0].x);
    let width = gaps.fold(HEADING_WIDTH_MAX_PX, f32::min);
    let has_buttons = props.has_lane_actions && width >= BUTTON_WIDTH_MIN_PX;

    // Names that would collide alternate between two lines.
    let is_staggered = lanes
        .iter()
        .any(|lane| text_width(&lane.name, NAME_FONT_PX, true) + LaneHeading::GAP_PX > width);

    let heading = |(position, lane): (usize, &&LaneHeading)| {
        let room = if is_staggered { 2.0 * width } else { width };
        let width = room.min(2.0 * lane.x);
        let left = lane.x - width / 2.0;
        let line_count = track_line_count(lane);
        let label_room = LABEL_WIDTH_MAX_PX.min(width - BUTTON_FRAME_PX);
        let fits = |label: &str| text_width(label, BUTTON_FONT_PX, true) <= label_room;
        let track = |(position, (x, label)): (usize, &(f32, String))| {
            let top = TRACK_LINE_PX * (position % line_count);
            html! {
                <small style={format!("left:{:.0}px;top:{top}px", x - left)}>{ label }</small>
            }
        };
        html! {
            <div
                key={lane.node}
                class={(is_staggered && position % 2 == 1).then_some("lower")}
                style={format!("margin-left:{left:.1}px;width:{width:.1}px")}
            >
                { name_button(lane, &props.on_command) }
                if has_buttons && !is_staggered && !lane.is_group {
                    { first_lane_button(s, lane.node, &fits, &props.on_command) }
                }
                if !lane.tracks.is_empty() {
                    <p style={format!("height:{}px", TRACK_LINE_PX * line_count)}>
                        { for lane.tracks.iter().enumerate().map(track) }
                    </p>
                }
            </div>
        }
    };
    lanes.iter().enumerate().map(heading).collect()
}

/// The labels of a lane's tracks alternate between this many lines, so that they do not collide.
fn track_line_count(lane: &LaneHeading) -> usize {
    let needed = lane.tracks.windows(2).map(|pair| {
        let widths = pair
            .iter()
            .map(|(_, label)| text_width(label, NAME_FONT_PX, false));
        (widths.fold(0.0, f32::max) / (pair[1].0 - pair[0].0)).ceil() as usize
    });
    needed.max().unwrap_or(1).clamp(1, TRACK_LINES_MAX)
}

fn name_button(lane: &LaneHeading, on_command: &Callback<Command>) -> Html {
    let LaneHeading { node, is_group, .. } = *lane;
    let (onclick, effect) = if is_group {
        (
            send(on_command, ViewCommand::ToggleGroup(node)),
            "to expand its group",
        )
    } else {
        let menu =
            move |e: MouseEvent| Command::open_menu(MenuTarget::Node(node), menu_position(&e));
        (on_command.reform(menu), "for options")
    };
    html! {
        <button class="name" title={format!("{}: click {effect}", lane.name)} {onclick}>
            { &lane.name }
        </button>
    }
}

fn step_list(s: &Session, rows: &Rows, on_command: &Callback<Command>) -> Html {
    let current = s.current_row();
    let revealed = s.revealed_row_count();
    let item = |(position, row): (usize, &StepRow)| {
        let left = row.number_at.0 - NUMBER_COLUMN_PX / 2.0;
        let style = format!(
            "left:{left:.1}px;top:{:.1}px;height:{:.1}px",
            row.top - rows.range().start.round(),
            row.bottom - row.top
        );
        let class = classes!(
            (current < Some(position)).then_some("later"),
            row.is_violation.then_some("violation")
        );
        html! {
            <li key={row.event} {class} {style}>
                { step_button(s, row, left, current == Some(position), on_command) }
            </li>
        }
    };
    html! {
        <ol class="row-steps" aria-label="What happens">
            { for rows.steps().iter().enumerate().take(revealed).map(item) }
        </ol>
    }
}

/// Each line stands where the layout has put it, so that a sentence is beside its event.
fn step_button(
    s: &Session,
    row: &StepRow,
    left: f32,
    is_current: bool,
    on_command: &Callback<Command>,
) -> Html {
    let top = row.number_at.1 - NUMBER_COLUMN_PX / 2.0;
    let last_y = row.lines.last().map_or(row.number_at.1, |((_, y), _)| *y);
    let style = format!(
        "margin-top:{:.1}px;height:{:.1}px",
        top - row.top,
        last_y - top + NUMBER_COLUMN_PX / 2.0
    );
    let is_one_paragraph =
        last_y - row.number_at.1 <= LEADING_MAX_PX * row.lines.len().saturating_sub(1) as f32;
    let place = |(x, y): Point| format!("left:{:.1}px;top:{:.1}px", x - left, y - top);
    let index = s.view.step_of_row(row);
    let step = index.map(PlayerCommand::GoToStep);
    let target = index.map(MenuTarget::Step);
    let (time_at, time) = &row.time;
    html! {
        <button
            class={is_one_paragraph.then_some("sticky")}
            {style}
            aria-current={is_current.then_some("step")}
            onclick={step.map(|command| send(on_command, command))}
            onkeydown={target.map(|target| remove_on_delete(on_command, target))}
            oncontextmenu={target.map(|target| open_menu(on_command, target))}
        >
            <i class="number" style={place(row.number_at)}>{ row.number }</i>
            { " " }
            <time style={place(*time_at)}>{ time }</time>
            for (at, line) in &row.lines {
                <span style={place(*at)}>{ " " }{ in_reading_order(line).into_owned() }</span>
            }
        </button>
    }
}
