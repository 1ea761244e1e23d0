//! Pointer and keyboard handling of the diagram: hover, select, pan, zoom, drag and menus.
//!
//! A large component: the meaning of a press depends on all other pointers and keys. The
//! neighbouring files implement the gestures.

mod keyboard;

use super::drawing::{DrawingSurface, rename_at};
use super::retime::{self, InFlightArrow};
use super::rows::RowsView;
use super::wheel::{capture_wheel, wheel_command};
use super::{SceneRef, drag_request, lane_buttons, lane_reorder};
use crate::platform;
use crate::ui::controls::{DRAG_THRESHOLD_PX, LONG_PRESS_MS, client_position, select_command};
use crate::ui::script::HeldMessages;
use crate::ui::steps::has_actions;
use crate::ui::system::point_at_message;
use gloo_timers::callback::Timeout;
use keyboard::cut_command_for_key;
use lightcone_base::format::pluralize;
use lightcone_diagram::scene::{NameHitbox, Point, Scene};
use lightcone_model::Model;
use lightcone_model::features::diagram::cut_placement::{
    move_cut_on_crossed_lanes, move_cut_on_lane, straight_cut_through,
};
use lightcone_model::features::diagram::gestures::flick::PointerVelocity;
use lightcone_model::page::command::{Command, MenuTarget};
use lightcone_model::page::parts::Part;
use lightcone_model::session::{PlayerCommand, Session, ViewCommand};
use lightcone_split::split_point;
use lightcone_trace::{NodeId, RecordId};
use std::cell::Ref;
use wasm_bindgen::JsCast;
use web_sys::{
    HtmlCanvasElement, HtmlElement, KeyboardEvent, MouseEvent, PointerEvent, WheelEvent,
};
use yew::html::Scope;
use yew::prelude::*;

/// Two fingers count as at least this far apart, so that the zoom factor stays bounded.
pub(crate) const PINCH_DISTANCE_MIN_PX: f32 = 20.0;

#[derive(Clone, Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub canvas: NodeRef,
    pub scene: SceneRef,
    #[prop_or_default]
    pub shows_rows: bool,
    #[prop_or_default]
    pub has_lane_actions: bool,
    #[prop_or_default]
    pub can_edit_steps: bool,
    /// The lanes' positions when they were last painted. The buttons follow them.
    #[prop_or_default]
    pub lane_positions: Vec<f32>,
    pub on_command: Callback<Command>,
}

/// How a pointer moves the cut.
#[derive(Clone, Copy)]
enum CutDrag {
    /// It holds the cut's handle on this lane.
    Handle(NodeId),
    /// It went down elsewhere on the plot, and places the whole cut.
    WholeCut,
}

/// The head of a message in flight, held by a pointer.
#[derive(Clone, Copy)]
struct ArrowheadDrag {
    arrow: InFlightArrow,
    /// The new position along the time axis, once the pointer has moved.
    moved_to: Option<f32>,
}

/// A pressed finger or mouse button.
#[derive(Clone, Copy)]
struct ActivePointer {
    id: i32,
    start: Point,
    last: Point,
    has_moved: bool,
    cut_drag: Option<CutDrag>,
    /// Whether it has drawn the cut across a lane.
    has_crossed_lane: bool,
    /// The lane whose name it drags.
    name_lane: Option<NodeId>,
    /// The lane on which it went down, until the drag turns out to be a pan.
    start_lane: Option<NodeId>,
    velocity: PointerVelocity,
}

/// The state of the current gestures.
#[derive(Default)]
pub(crate) struct Diagram {
    pointers: Vec<ActivePointer>,
    long_press_timer: Option<Timeout>,
    /// The message under the pointer, whose handle is shown.
    hovered_message: Option<(u32, u16)>,
    /// The lane under the pointer, whose ring is shown.
    hovered_lane: Option<NodeId>,
    arrowhead_drag: Option<ArrowheadDrag>,
    /// The dragged lane and the pointer's position.
    lane_drag: Option<(NodeId, Point)>,
    /// The arrow being drawn between lanes.
    arrow_drag: Option<drag_request::ArrowDrag>,
    /// The lane or message with the keyboard focus.
    keyboard_focus: Option<MenuTarget>,
}

pub(crate) enum Msg {
    PointerDown(PointerEvent),
    PointerMove(PointerEvent),
    PointerUp(PointerEvent),
    PointerLeave,
    Wheel(WheelEvent),
    ContextMenu(MouseEvent),
    DoubleClick(MouseEvent),
    LongPress(Point, (i32, i32)),
    Key(KeyboardEvent),
    Blur,
    CancelDrag,
}

impl Component for Diagram {
    type Message = Msg;
    type Properties = Props;

    fn create(_ctx: &Context<Self>) -> Self {
        Diagram::default()
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::PointerDown(e) => self.on_pointer_down(ctx, &e),
            Msg::PointerMove(e) if self.arrowhead_drag.is_some() => {
                return self.drag_arrowhead(ctx, &e);
            }
            Msg::PointerMove(e) => {
                self.on_pointer_move(ctx, &e);

                let at = position_on_canvas(&e);
                let lane = drag_request::start_lane_at(&painted(ctx), at);
                let has_lane_changed = lane != self.hovered_lane;
                self.hovered_lane = lane;
                let arrow = painted(ctx)
                    .arrow_at(at)
                    .map(|arrow| (arrow.message, arrow.copy));
                point_at_message(&ctx.props().model, &ctx.props().on_command, arrow);
                let has_message_changed = self.update_hovered_message(ctx, at);
                let has_preview = self.lane_drag.is_some() || self.arrow_drag.is_some();
                return has_message_changed || has_lane_changed || has_preview;
            }
            Msg::PointerUp(e) => return self.on_pointer_up(ctx, &e),
            Msg::PointerLeave => {
                ctx.props().scene.set_pointer_position(None);
                emit(ctx, ViewCommand::Hover(None));
                point_at_message(&ctx.props().model, &ctx.props().on_command, None);
                self.hovered_message = None;
                self.hovered_lane = None;
                return true;
            }
            Msg::Wheel(e) => emit(
                ctx,
                wheel_command(&ctx.props().scene, &e, position_on_canvas(&e)),
            ),
            Msg::ContextMenu(e) => {
                let at = position_on_canvas(&e);
                // Some browsers report a long press in this way too.
                let is_touch = e
                    .dyn_ref::<PointerEvent>()
                    .is_some_and(|e| e.pointer_type() == "touch");
                if !is_touch || painted(ctx).event_at(at).is_none() {
                    self.open_menu_at(ctx, at, client_position(&e));
                }
            }
            Msg::DoubleClick(e) => rename_at(ctx.props(), position_on_canvas(&e), &e),
            Msg::LongPress(at, client) => {
                self.cancel_gestures();
                let event = painted(ctx).event_at(at);
                match event {
                    Some(id) => emit(ctx, ViewCommand::CompareWith(id)),
                    None => self.open_menu_at(ctx, at, client),
                }
            }
            Msg::Key(e) => return self.on_key(ctx, &e),
            Msg::Blur => return self.keyboard_focus.take().is_some(),
            // Ignore the pointer until it is pressed again.
            Msg::CancelDrag => {
                self.cancel_gestures();
                return true;
            }
        }
        false
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let session = ctx.props().model.get();
        let label = accessible_label(&session);
        let link = ctx.link();

        let shows_rows = ctx.props().shows_rows;
        let cutting = session.view.cut.is_some().then_some("cutting");
        let graspable = (self.hovered_message.is_some() || self.arrowhead_drag.is_some())
            .then_some("graspable");

        let model = ctx.props().model.clone();
        let onkeydown = link.callback(move |e: KeyboardEvent| {
            if cut_command_for_key(&model.get(), &e).is_some() {
                e.prevent_default();
            }
            Msg::Key(e)
        });

        let mut buttons = None;
        if ctx.props().has_lane_actions && !shows_rows {
            buttons = lane_buttons::render(
                &session,
                &ctx.props().lane_positions,
                &ctx.props().on_command,
            );
        }
        let class = classes!(
            "stage",
            shows_rows.then_some("rows"),
            session.lists_held_messages().then_some("holding"),
            buttons.is_some().then_some("with-buttons")
        );

        let surface = html! {
            <>
                <canvas
                    ref={ctx.props().canvas.clone()}
                    id="diagram"
                    tabindex="0"
                    role="img"
                    aria-label={label}
                    class={classes!(cutting, graspable)}
                    onpointerdown={link.callback(Msg::PointerDown)}
                    onpointermove={link.callback(Msg::PointerMove)}
                    onpointerup={link.callback(Msg::PointerUp)}
                    onpointercancel={link.callback(Msg::PointerUp)}
                    onpointerleave={link.callback(|_| Msg::PointerLeave)}
                    onwheel={(!shows_rows).then(|| wheel_callback(link))}
                    oncontextmenu={context_menu_callback(link)}
                    ondblclick={link.callback(Msg::DoubleClick)}
                    {onkeydown}
                    onblur={link.callback(|_| Msg::Blur)}
                />
                { self.render_overlay(ctx, &session) }
            </>
        };
        html! {
            <div {class}>
                if !shows_rows {
                    { surface }
                } else if platform::has_part(Part::ROWS) {
                    { rows_view(ctx.props(), surface) }
                }
                { buttons }
                if session.lists_held_messages() {
                    { deferred!(<HeldMessages
                        model={ctx.props().model.clone()}
                        scene={ctx.props().scene.clone()}
                        on_command={&ctx.props().on_command}
                    />) }
                }
                if session.view.is_drawing(&session.document) {
                    { deferred!(<DrawingSurface ..ctx.props().clone() />) }
                }
            </div>
        }
    }
}

#[split_point("rows")]
fn rows_view(props: &Props, surface: Html) -> Html {
    html! {
        <RowsView
            model={props.model.clone()}
            has_lane_actions={props.has_lane_actions}
            can_edit_steps={props.can_edit_steps}
            on_command={&props.on_command}
        >
            { surface }
        </RowsView>
    }
}

fn accessible_label(session: &Session) -> String {
    format!(
        "Space-time diagram: {}, {} so far, at {} milliseconds. The event table has the same \
         information as text.",
        pluralize(
            session.frame().processes.len() as u64,
            "process",
            "processes"
        ),
        pluralize(session.frame().position, "event", "events"),
        lightcone_base::json::millis_text(session.player.playback.now_us()),
    )
}

fn painted(ctx: &Context<Diagram>) -> Ref<'_, Scene> {
    ctx.props().scene.painted.borrow()
}

fn emit(ctx: &Context<Diagram>, command: impl Into<Command>) {
    ctx.props().on_command.emit(command.into());
}

/// An element over the canvas that passes pointer events on, and keeps a finger from scrolling.
fn pointer_surface(
    link: &Scope<Diagram>,
    class: &'static str,
    style: String,
    title: Option<&'static str>,
) -> Html {
    html! {
        <div
            {class}
            {style}
            aria-hidden="true"
            {title}
            onpointerdown={link.callback(Msg::PointerDown)}
            onpointermove={link.callback(Msg::PointerMove)}
            onpointerup={link.callback(Msg::PointerUp)}
            onpointercancel={link.callback(Msg::PointerUp)}
            onpointerleave={link.callback(|_| Msg::PointerLeave)}
            onwheel={wheel_callback(link)}
            oncontextmenu={context_menu_callback(link)}
        />
    }
}

/// Prevents scrolling immediately, because Yew may handle the message too late.
fn wheel_callback(link: &Scope<Diagram>) -> Callback<WheelEvent> {
    link.batch_callback(|e: WheelEvent| capture_wheel(&e).then_some(Msg::Wheel(e)))
}

/// Prevents the browser's context menu immediately.
fn context_menu_callback(link: &Scope<Diagram>) -> Callback<MouseEvent> {
    link.callback(|e: MouseEvent| {
        e.prevent_default();
        Msg::ContextMenu(e)
    })
}

/// The event at a point, or the one whose name would be there.
pub(super) fn event_near(scene: &Scene, at: Point) -> Option<RecordId> {
    const NAME_DISTANCE_MAX_PX: f32 = 60.0;
    let distances = scene
        .events
        .iter()
        .filter(|event| !event.folded)
        .map(|event| ((event.at.0 - at.0).hypot(event.at.1 - at.1), event.id));
    distances
        .filter(|(distance, _)| *distance <= NAME_DISTANCE_MAX_PX)
        .min_by(|a, b| a.0.total_cmp(&b.0))
        .map(|(_, id)| id)
}

/// Sets the tooltip of a lane's name.
fn update_lane_name_tooltip(props: &Props, e: &PointerEvent, at: Point) {
    let Some(element) = e.target_dyn_into::<HtmlElement>() else {
        return;
    };
    let name = props.scene.painted.borrow().name_at(at);
    let tip = name.map_or(String::new(), |name| {
        let s = props.model.get();
        let effect = name_command(&s, &name).map_or("for options", |(_, effect)| effect);
        format!(
            "{}: click {effect}, drag to move it",
            s.document.process_name(name.node)
        )
    });
    if element.title() != tip {
        element.set_title(&tip);
    }
}

/// What a click on a lane's name does instead of opening its menu, with the words for its tooltip.
fn name_command(s: &Session, name: &NameHitbox) -> Option<(ViewCommand, &'static str)> {
    if s.view.lane_settings.collapsed().contains(&name.node) {
        Some((ViewCommand::ToggleLane(name.node), "to expand this lane"))
    } else {
        name.toggles_group.then_some((
            ViewCommand::ToggleGroup(name.node),
            "to expand or join its group",
        ))
    }
}

/// The pointer's position on the canvas, also for events on overlays.
fn position_on_canvas(e: &MouseEvent) -> Point {
    let element = e.target_dyn_into::<HtmlElement>();
    let (left, top) = element.map_or((0, 0), |over| (over.offset_left(), over.offset_top()));
    ((left + e.offset_x()) as f32, (top + e.offset_y()) as f32)
}

/// How a press at `at` moves the cut. `None` if there is no cut, or the press is outside the plot.
fn cut_drag_at(s: &Session, scene: &Scene, at: Point) -> Option<CutDrag> {
    let is_on_plot = scene.plot.is_some_and(|plot| plot.contains(at));
    if s.view.cut.is_none() || !is_on_plot {
        return None;
    }
    Some(
        scene
            .handle_at(at)
            .map_or(CutDrag::WholeCut, CutDrag::Handle),
    )
}

/// The zoom for a finger that has moved from `before` to `at`, while another rests at `other`.
fn pinch_command(scene: &Scene, before: Point, at: Point, other: Point) -> ViewCommand {
    // Only distances along the time axis count.
    let (before, _) = scene.along(before);
    let (at, _) = scene.along(at);
    let (other, _) = scene.along(other);

    let old_distance = (before - other).abs().max(PINCH_DISTANCE_MIN_PX);
    let new_distance = (at - other).abs().max(PINCH_DISTANCE_MIN_PX);
    let middle = (at + other) / 2.0;
    let (left, width) = scene.plot_span();
    ViewCommand::Zoom {
        factor: f64::from(old_distance / new_distance),
        centre: f64::from((middle - left) / width),
    }
}

impl Diagram {
    /// Starts a drag and clears the hover.
    fn begin_drag(ctx: &Context<Self>) {
        let link = ctx.link().clone();
        if ctx
            .props()
            .scene
            .begin_drag(move || link.send_message(Msg::CancelDrag))
        {
            emit(ctx, ViewCommand::Hover(None));
        }
    }

    /// Cancels all gestures.
    fn cancel_gestures(&mut self) {
        self.pointers.clear();
        self.long_press_timer = None;
        self.arrowhead_drag = None;
        self.lane_drag = None;
        self.arrow_drag = None;
    }

    /// Moves the cut as a pointer goes from `before` to `at`.
    fn drag_cut(&mut self, ctx: &Context<Self>, pointer_id: i32, before: Point, at: Point) {
        let Some(pointer) = self.pointers.iter_mut().find(|d| d.id == pointer_id) else {
            return;
        };
        let commands = {
            let s = ctx.props().model.get();
            let scene = painted(ctx);
            match pointer.cut_drag {
                Some(CutDrag::Handle(node)) => vec![move_cut_on_lane(&s, &scene, node, at)],
                // The cut is straight until the pointer crosses a lane. From then on it is drawn
                // freehand.
                Some(CutDrag::WholeCut) | None => {
                    let freehand = if pointer.has_moved {
                        move_cut_on_crossed_lanes(&s, &scene, before, at)
                    } else {
                        Vec::new()
                    };
                    pointer.has_crossed_lane |= !freehand.is_empty();
                    if pointer.has_crossed_lane {
                        freehand
                    } else {
                        vec![straight_cut_through(&s, &scene, at)]
                    }
                }
            }
        };
        for command in commands {
            emit(ctx, command);
        }
    }

    fn on_pointer_down(&mut self, ctx: &Context<Self>, e: &PointerEvent) {
        if e.button() != 0 {
            return;
        }
        let at = position_on_canvas(e);
        if let Some(canvas) = ctx.props().canvas.cast::<HtmlCanvasElement>() {
            let _ = canvas.set_pointer_capture(e.pointer_id());
        }
        let is_first_pointer = self.pointers.is_empty();
        let is_touch = e.pointer_type() == "touch";

        // Note what is under the pointer. Its movement decides later which gesture this is.
        let cut_drag = if is_first_pointer {
            cut_drag_at(&ctx.props().model.get(), &painted(ctx), at)
        } else {
            None
        };
        let name_lane = painted(ctx).name_at(at).map(|name| name.node);
        let can_drag_arrow = is_first_pointer && name_lane.is_none();
        let start_lane = if can_drag_arrow {
            drag_request::start_lane_at(&painted(ctx), at)
        } else {
            None
        };
        self.pointers.push(ActivePointer {
            id: e.pointer_id(),
            start: at,
            last: at,
            has_moved: false,
            cut_drag,
            has_crossed_lane: false,
            name_lane,
            start_lane,
            velocity: PointerVelocity::default(),
        });

        // The cut follows a press at once, and no other gesture starts.
        if cut_drag.is_some() {
            self.drag_cut(ctx, e.pointer_id(), at, at);
            return;
        }

        self.arrowhead_drag = None;
        if can_drag_arrow {
            let arrows = Self::in_flight_arrows(ctx);
            if let Some(arrow) = retime::arrowhead_at(&arrows, self.hovered_message, at, is_touch) {
                self.arrowhead_drag = Some(ArrowheadDrag {
                    arrow,
                    moved_to: None,
                });
            }
        }

        if is_touch {
            let link = ctx.link().clone();
            let client = client_position(e);
            self.long_press_timer = Some(Timeout::new(LONG_PRESS_MS, move || {
                link.send_message(Msg::LongPress(at, client))
            }));
        }
    }

    fn on_pointer_move(&mut self, ctx: &Context<Self>, e: &PointerEvent) {
        let at = position_on_canvas(e);
        ctx.props().scene.set_pointer_position(Some(at));
        let Some(pointer) = self.pointers.iter_mut().find(|d| d.id == e.pointer_id()) else {
            Self::hover_at(ctx, e, at);
            return;
        };

        // A press becomes a drag once the pointer has moved far enough from its start.
        let before = std::mem::replace(&mut pointer.last, at);
        pointer.velocity.record_move(before, at, e.time_stamp());
        let distance = (at.0 - pointer.start.0)
            .abs()
            .max((at.1 - pointer.start.1).abs());
        if !pointer.has_moved && distance < DRAG_THRESHOLD_PX {
            return;
        }
        pointer.has_moved = true;
        self.long_press_timer = None;

        // A single pointer drags what it went down on.
        let pointer = *pointer;
        let other = self.pointers.iter().find(|d| d.id != pointer.id).copied();
        if other.is_none() {
            if pointer.cut_drag.is_some() {
                self.drag_cut(ctx, pointer.id, before, at);
                return;
            }
            if self.try_drag_arrow(ctx, e, at) {
                return;
            }
            if let Some(node) = pointer.name_lane {
                self.lane_drag = Some((node, at));
                Self::begin_drag(ctx);
                return;
            }
        }

        // Otherwise one pointer pans and two zoom, which ends the drag of a lane or a new arrow.
        self.lane_drag = None;
        self.arrow_drag = None;
        for pointer in &mut self.pointers {
            pointer.start_lane = None;
        }
        // The browser scrolls and zooms the rows.
        if ctx.props().shows_rows {
            return;
        }
        let command = match other {
            None => ctx.props().scene.pan_command(before, at),
            Some(other) => pinch_command(&painted(ctx), before, at, other.last).into(),
        };
        emit(ctx, command);
    }

    /// Handles the movement of a pointer that is not pressed.
    fn hover_at(ctx: &Context<Self>, e: &PointerEvent, at: Point) {
        let event = painted(ctx).event_at(at);
        update_lane_name_tooltip(ctx.props(), e, at);
        let before = ctx.props().model.get().view.selection.hover();
        if event != before {
            emit(ctx, ViewCommand::Hover(event));
        }
    }

    /// Ends a gesture. Returns whether the overlay must be rendered again.
    fn on_pointer_up(&mut self, ctx: &Context<Self>, e: &PointerEvent) -> bool {
        self.long_press_timer = None;
        ctx.props().scene.end_drag();
        let Some(i) = self.pointers.iter().position(|d| d.id == e.pointer_id()) else {
            return false;
        };
        let pointer = self.pointers.remove(i);
        // This also handles `pointercancel`, which drops nothing and is not a click.
        let is_released = e.type_() == "pointerup";

        if let Some(ArrowheadDrag {
            arrow,
            moved_to: Some(along),
        }) = self.arrowhead_drag.take()
        {
            if is_released {
                let command = {
                    let s = ctx.props().model.get();
                    let arrival = retime::arrival_time_at(&s, painted(ctx).plot_span(), along);
                    retime::retime_command(&s, &arrow, arrival)
                };
                emit(ctx, command);
            }
            return true;
        }

        let ends_on = painted(ctx).lane_at(pointer.last);
        if pointer.has_moved
            && pointer.cut_drag.is_none()
            && pointer.start_lane.is_some()
            && pointer.start_lane == ends_on
        {
            // It never left its lane, so it was a pan after all.
            self.arrow_drag = None;
            emit(
                ctx,
                ctx.props().scene.pan_command(pointer.start, pointer.last),
            );
            return true;
        }

        if let Some(line) = self.arrow_drag.take() {
            let client = client_position(e);
            let is_flick = e.pointer_type() == "touch" && pointer.velocity.is_flick(e.time_stamp());
            let is_drop = is_released && !is_flick;
            let command =
                drag_request::drop_command(&ctx.props().model.get(), &painted(ctx), &line, client);
            if let Some(command) = command
                && is_drop
            {
                emit(ctx, command);
            }
            return true;
        }

        if let Some((node, at)) = self.lane_drag.take() {
            if is_released {
                let command =
                    lane_reorder::drop_command(&ctx.props().model.get(), &painted(ctx), node, at);
                emit(ctx, command);
            }
            return true;
        }

        let is_click = !pointer.has_moved && pointer.cut_drag.is_none() && self.pointers.is_empty();
        if is_click && is_released {
            Self::on_click(ctx, e, &pointer);
        }
        false
    }

    /// A press and release without movement: opens a menu, toggles a lane or gap, or selects an
    /// event.
    fn on_click(ctx: &Context<Self>, e: &PointerEvent, pointer: &ActivePointer) {
        let name = painted(ctx).name_at(pointer.start);
        let client = client_position(e);
        if let Some(name) = name {
            let command = name_command(&ctx.props().model.get(), &name)
                .map(|(command, _)| Command::View(command));
            let menu = Command::open_menu(MenuTarget::Node(name.node), client);
            emit(ctx, command.unwrap_or(menu));
            return;
        }

        // An event takes precedence over whatever else is at the same place.
        let event = painted(ctx).event_at(pointer.start);
        if let Some(id) = event {
            emit(ctx, select_command(id, e));
            return;
        }

        let later = ctx.props().model.get().later_record_at(pointer.start);
        if let Some(id) = later {
            emit(ctx, PlayerCommand::SeekEvent(id));
            return;
        }

        let gap = painted(ctx).gap_at(pointer.start);
        if gap.is_some() {
            emit(ctx, ViewCommand::ToggleGap(gap));
            return;
        }

        let message = Self::message_at(ctx, pointer.start);
        let ring = drag_request::ring_at(&ctx.props().model.get(), &painted(ctx), pointer.start);
        match message.or(ring.map(MenuTarget::Node)) {
            Some(target) => emit(ctx, Command::open_menu(target, client)),
            None => emit(ctx, ViewCommand::Select(None)),
        }
    }

    /// Handles a drag that started on a lane and may become a message. False for any other drag.
    fn try_drag_arrow(&mut self, ctx: &Context<Self>, e: &PointerEvent, at: Point) -> bool {
        let Some(pointer) = self.pointers.iter_mut().find(|d| d.id == e.pointer_id()) else {
            return false;
        };
        let Some(from) = pointer.start_lane else {
            return false;
        };
        if let Some(line) = &mut self.arrow_drag {
            line.pointer = at;
            return true;
        }

        let s = ctx.props().model.get();
        let scene = painted(ctx);
        let Some(gesture) =
            drag_request::classify_drag(&s, &scene, (pointer.start, at), &e.pointer_type())
        else {
            return true;
        };
        if gesture == drag_request::DragKind::Pan {
            pointer.start_lane = None;
            emit(ctx, ctx.props().scene.pan_command(pointer.start, at));
            return true;
        }

        self.arrow_drag = Some(drag_request::begin_arrow(
            &s,
            &scene,
            from,
            pointer.start,
            at,
        ));
        drop((s, scene));
        Self::begin_drag(ctx);
        Self::stop_time(ctx);
        true
    }

    /// Pauses for a drag. A live run waits by itself, and goes on afterwards.
    fn stop_time(ctx: &Context<Self>) {
        let s = ctx.props().model.get();
        let must_pause = s.player.playback.is_playing() && !s.player.playback.is_live();
        drop(s);
        if must_pause {
            emit(ctx, PlayerCommand::TogglePlay);
        }
    }

    /// The message whose line is at a point.
    fn message_at(ctx: &Context<Self>, at: Point) -> Option<MenuTarget> {
        let arrow = painted(ctx).arrow_at(at).filter(|a| !a.link)?;
        Some(MenuTarget::Message(arrow.message, arrow.copy))
    }

    fn open_menu_at(&self, ctx: &Context<Self>, at: Point, client: (i32, i32)) {
        let target = match painted(ctx).event_at(at).map(MenuTarget::Event) {
            Some(event) => has_actions(&ctx.props().model.get(), event).then_some(event),
            None => Self::message_at(ctx, at),
        };
        let target = target.or_else(|| painted(ctx).lane_at(at).map(MenuTarget::Node));
        if let Some(target) = target {
            emit(ctx, Command::open_menu(target, client));
        }
    }
}

/// Arrowheads and the overlay.
impl Diagram {
    fn in_flight_arrows(ctx: &Context<Self>) -> Vec<InFlightArrow> {
        retime::in_flight_arrows(&ctx.props().model.get(), &painted(ctx))
    }

    /// Updates the hovered message, including its remaining path. Returns whether it changed.
    fn update_hovered_message(&mut self, ctx: &Context<Self>, at: Point) -> bool {
        let arrow = painted(ctx).arrow_at(at).filter(|a| a.in_flight && !a.link);
        let still_hovered = || {
            Self::in_flight_arrows(ctx)
                .into_iter()
                .find(|h| self.hovered_message == Some((h.message, h.copy)) && h.is_near(at))
        };
        let hovered = arrow
            .map(|a| (a.message, a.copy))
            .or_else(|| still_hovered().map(|h| (h.message, h.copy)));
        std::mem::replace(&mut self.hovered_message, hovered) != hovered
    }

    /// Moves the dragged arrowhead.
    fn drag_arrowhead(&mut self, ctx: &Context<Self>, e: &PointerEvent) -> bool {
        let Some(pointer) = self.pointers.iter_mut().find(|d| d.id == e.pointer_id()) else {
            return false;
        };
        let along = |p: Point| painted(ctx).along(p).0;
        let to = along(position_on_canvas(e));
        if !pointer.has_moved && (to - along(pointer.start)).abs() < DRAG_THRESHOLD_PX {
            return false;
        }
        pointer.has_moved = true;
        self.long_press_timer = None;
        if let Some(drag) = &mut self.arrowhead_drag {
            drag.moved_to = Some(to);
        }
        Self::begin_drag(ctx);
        Self::stop_time(ctx);
        true
    }

    /// The overlay: handles, drag previews and the keyboard focus.
    fn render_overlay(&self, ctx: &Context<Self>, s: &Session) -> Html {
        let scene = painted(ctx);
        let arrows = if self.hovered_message.is_some() || self.keyboard_focus.is_some() {
            retime::in_flight_arrows(s, &scene)
        } else {
            Vec::new()
        };

        let lane = self
            .lane_drag
            .map(|(node, at)| lane_reorder::render_drop_preview(s, &scene, node, at));
        let (moved, focus_ring) = match self.arrowhead_drag {
            Some(ArrowheadDrag {
                arrow,
                moved_to: Some(along),
            }) => (
                retime::render_remaining_path(s, &scene, &arrow, Some(along)),
                None,
            ),
            _ => {
                let hovered = arrows
                    .iter()
                    .find(|h| Some((h.message, h.copy)) == self.hovered_message);
                let handle = hovered
                    .map(|h| retime::render_remaining_path(s, &scene, h, None))
                    .unwrap_or_default();
                (
                    handle,
                    self.keyboard_focus
                        .map(|t| retime::focus_ring_and_label(s, &scene, &arrows, t)),
                )
            }
        };
        let (mark, announcement) = focus_ring.unwrap_or_default();

        let line = self
            .arrow_drag
            .map(|line| drag_request::render_arrow_preview(s, &scene, &line));

        html! {
            <>
                { Self::render_lane_name_overlay(ctx, &scene) }
                { self.drag_handles(ctx, s, &scene) }
                <svg class="overlay" aria-hidden="true">
                    { moved }
                    { mark }
                    { lane.unwrap_or_default() }
                    { line.unwrap_or_default() }
                </svg>
                <p class="sr" role="status">{ announcement }</p>
            </>
        }
    }

    /// An overlay on the names, so that a finger drags a lane instead of scrolling the page.
    fn render_lane_name_overlay(ctx: &Context<Self>, scene: &Scene) -> Html {
        let Some(plot) = scene.plot.filter(|_| !ctx.props().shows_rows) else {
            return html! {};
        };
        let style = format!("width:{:.0}px;height:{:.0}px", plot.x - 4.0, scene.height);
        pointer_surface(ctx.link(), "grip", style, None)
    }

    /// The rings at the cursor from which the user can draw an arrow. Hidden ones still take a
    /// finger's drag.
    fn drag_handles(&self, ctx: &Context<Self>, s: &Session, scene: &Scene) -> Html {
        let title = "Drag to another lane to send a message, or click for options";
        let handle = |((x, y), size): (Point, f32)| {
            let (left, top) = ((x - size / 2.0).round(), (y - size / 2.0).round());
            let style = format!("left:{left}px;top:{top}px;width:{size}px;height:{size}px");
            let lane = scene.nearest_lane((x, y));
            let is_shown =
                lane == self.hovered_lane || lane.map(MenuTarget::Node) == self.keyboard_focus;
            let class = if is_shown { "hand shown" } else { "hand" };
            pointer_surface(ctx.link(), class, style, Some(title))
        };
        html! {
            <>{ for drag_request::cursor_rings(s, scene).into_iter().map(handle) }</>
        }
    }
}
