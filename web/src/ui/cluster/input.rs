//! Pointer and keyboard handling of the cluster.
//!
//! A large component: the meaning of a press depends on all other pointers and keys.

use super::elements::{render_message, render_process};
use super::message_animation::{
    FlightKey, MessageAnimation, flight_key, message_markers, visible_flights,
};
use crate::platform;
use crate::ui::controls::{
    DRAG_THRESHOLD_PX, LONG_PRESS_MS, client_position, render_shapes, svg_line,
};
use gloo_timers::callback::Timeout;
use lightcone_diagram::scene::Point;
use lightcone_diagram::svg::format_number;
use lightcone_figures::cluster::{
    self, MESSAGES_SHOWN_MAX, MessageMarker, TimerArc, describe_network, nearest_free_position,
};
use lightcone_figures::geometry::{NodeBox, distance, distance_to_segment, is_left_of_line};
use lightcone_model::Model;
use lightcone_model::command::{Command, MenuTarget};
use lightcone_model::faults::partition_action;
use lightcone_model::session::Session;
use web_sys::{Element, KeyboardEvent, MouseEvent, PointerEvent};
use yew::prelude::*;

/// Hit radius of a message in pixels: half a fingertip.
const MESSAGE_HIT_RADIUS_PX: f32 = 14.0;
/// Hit distance of a link in pixels.
const LINK_HIT_DISTANCE_PX: f32 = 7.0;
/// Distance that an arrow key moves a process.
const ARROW_KEY_STEP_PX: f32 = 12.0;
/// A partition line extends past both ends by this multiple of its length.
const LINE_EXTENSION_FACTOR: f32 = 60.0;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub animation: MessageAnimation,
    /// The pane that shows it, which determines its size.
    pub pane: Option<usize>,
    pub on_command: Callback<Command>,
}

/// A process being dragged.
struct NodeDrag {
    node: usize,
    pointer_id: i32,
    start: Point,
    /// Offset from the pointer to the process's centre.
    grab_offset: Point,
    has_moved: bool,
}

#[derive(Default)]
pub(crate) struct Cluster {
    svg: NodeRef,
    /// Nothing is drawn while this is zero.
    size: Point,
    /// Positions set by the user, as fractions of `size`.
    user_positions: Vec<Option<Point>>,
    /// The lab and number of processes that `user_positions` belongs to.
    positions_key: PositionsKey,
    drag: Option<NodeDrag>,
    partition_line: Option<(Point, Point)>,
    /// Set if the last press was a drag or a long press, so that the click after it is ignored.
    suppress_click: bool,
    long_press_timer: Option<Timeout>,
    /// The message in the tab order. Arrow keys reach the others.
    tab_stop: Option<FlightKey>,
    note: Option<&'static str>,
}

pub(crate) enum Msg {
    /// The messages in flight or the size changed.
    Redraw,
    PointerDown(PointerEvent),
    PointerMove(PointerEvent),
    PointerUp(PointerEvent),
    Click(MouseEvent),
    ContextMenu(MouseEvent),
    LongPress(Point, (i32, i32)),
    NodeKey(usize, KeyboardEvent),
    MessageKey(FlightKey, KeyboardEvent),
    ResetPositions,
}

/// The user's positions hold as long as the lab and its number of processes stay the same.
#[derive(Default, PartialEq)]
struct PositionsKey {
    lab_id: &'static str,
    process_count: usize,
}

fn positions_key(s: &Session) -> PositionsKey {
    PositionsKey {
        lab_id: s.lab().spec().id,
        process_count: s.frame().processes.len(),
    }
}

impl Component for Cluster {
    type Message = Msg;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        ctx.props().animation.set_cluster_scope(ctx.link().clone());
        let scope = ctx.link().clone();
        platform::add_window_listener("resize", move |_: web_sys::Event| {
            scope.send_message(Msg::Redraw)
        });
        Cluster {
            positions_key: positions_key(&ctx.props().model.get()),
            ..Cluster::default()
        }
    }

    fn changed(&mut self, ctx: &Context<Self>, _old: &Props) -> bool {
        let key = positions_key(&ctx.props().model.get());
        if key != self.positions_key {
            self.positions_key = key;
            self.user_positions = Vec::new();
            self.drag = None;
            self.partition_line = None;
        }
        true
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Redraw => {}
            Msg::PointerDown(e) => return self.on_pointer_down(ctx, &e),
            Msg::PointerMove(e) => return self.on_pointer_move(&e),
            Msg::PointerUp(e) => return self.on_pointer_up(ctx, &e),
            Msg::Click(e) => {
                let is_suppressed = std::mem::take(&mut self.suppress_click);
                if !is_suppressed {
                    self.open_menu_at(ctx, self.pointer_position(&e), client_position(&e), true);
                }
                return false;
            }
            Msg::ContextMenu(e) => {
                self.open_menu_at(ctx, self.pointer_position(&e), client_position(&e), false);
                return false;
            }
            Msg::LongPress(at, client) => {
                self.drag = None;
                self.long_press_timer = None;
                self.suppress_click = true;
                self.open_menu_at(ctx, at, client, false);
                return false;
            }
            Msg::NodeKey(node, e) => return self.on_node_key(ctx, node, &e),
            Msg::MessageKey(key, e) => return self.on_message_key(ctx, key, &e),
            Msg::ResetPositions => self.user_positions.clear(),
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let s = ctx.props().model.get();
        let link = ctx.link();
        html! {
            <div class="pane-body cluster">
                if !self.user_positions.is_empty() {
                    <button
                        class="quiet more tidy"
                        onclick={link.callback(|_| Msg::ResetPositions)}
                        title="Move every process back to its default position"
                    >
                        { "Tidy up" }
                    </button>
                }
                <svg
                    ref={self.svg.clone()}
                    id="cluster"
                    height={format_number(self.size.1)}
                    role="group"
                    aria-label="Processes and messages in transit"
                    tabindex="-1"
                    onpointerdown={link.callback(Msg::PointerDown)}
                    onpointermove={link.callback(Msg::PointerMove)}
                    onpointerup={link.callback(Msg::PointerUp)}
                    onpointercancel={link.callback(Msg::PointerUp)}
                    onclick={link.callback(Msg::Click)}
                    oncontextmenu={link.callback(|e: MouseEvent| {
                        e.prevent_default();
                        Msg::ContextMenu(e)
                    })}
                >
                    if self.size.0 > 0.0 {
                        { self.render_picture(ctx, &s) }
                    }
                </svg>
                { self.render_footer(&s) }
            </div>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _first: bool) {
        let s = ctx.props().model.get();

        // The size is known only after a render, so a new size needs another one.
        let width = self.svg.cast::<Element>().map_or(0, |e| e.client_width()) as f32;
        let size = picture(&s).size_in((width, self.pane_height()));
        if size != self.size {
            self.size = size;
            ctx.link().send_message(Msg::Redraw);
        }

        let boxes = self.node_boxes(&s);
        let markers = if width > 0.0 {
            message_markers(&s)
        } else {
            Vec::new()
        };

        // If the message that had the focus has arrived, the picture takes the focus.
        if let Some(tab_stop) = self.tab_stop
            && markers
                .iter()
                .all(|marker| flight_key(&marker.flight) != tab_stop)
        {
            self.tab_stop = None;
            if platform::nothing_has_focus() && !platform::is_tab_hidden() {
                platform::focus_element(self.svg.cast::<Element>().as_ref());
            }
        }

        let is_static = width <= 0.0 || platform::matches_media("(prefers-reduced-motion: reduce)");
        let arcs = if width > 0.0 {
            TimerArc::all(&s.frame().processes)
        } else {
            Vec::new()
        };
        ctx.props()
            .animation
            .set_rendered(boxes, markers, arcs, is_static, s.playback.view_us());
    }
}

fn picture(s: &Session) -> cluster::Cluster {
    cluster::Cluster::new(s.run(), s.index(), s.frame(), s.idle_lanes())
}

fn process_at(s: &Session, boxes: &[NodeBox], at: Point) -> Option<usize> {
    (0..boxes.len()).rfind(|&i| boxes[i].contains(at) && picture(s).is_drawn(i))
}

impl Cluster {
    fn node_boxes(&self, s: &Session) -> Vec<NodeBox> {
        picture(s).node_boxes(self.size, &self.user_positions)
    }

    /// The height available without scrolling.
    fn pane_height(&self) -> f32 {
        let pane = self
            .svg
            .cast::<Element>()
            .and_then(|svg| svg.parent_element());
        pane.map_or(0.0, |pane| pane.client_height() as f32 - 1.0)
    }

    fn pointer_position(&self, e: &MouseEvent) -> Point {
        let Some(rect) = self
            .svg
            .cast::<Element>()
            .map(|e| e.get_bounding_client_rect())
        else {
            return (0.0, 0.0);
        };
        (
            e.client_x() as f32 - rect.left() as f32,
            e.client_y() as f32 - rect.top() as f32,
        )
    }

    fn render_footer(&self, s: &Session) -> Html {
        let more = visible_flights(s)
            .count()
            .saturating_sub(MESSAGES_SHOWN_MAX);
        html! {
            <>
                <p class="cluster-note" role="status">
                    { self.note }
                    if more > 0 {
                        { format!(" {more} more in transit") }
                    }
                </p>
                <p class="sr">{ describe_network(&s.frame().network, s.run().display_names()) }</p>
            </>
        }
    }

    fn render_picture(&self, ctx: &Context<Self>, s: &Session) -> Html {
        let boxes = self.node_boxes(s);
        let link = ctx.link();
        let processes = &s.frame().processes;
        let (network, nodes) = picture(s).draw_parts(&boxes, self.size);
        let node = |(i, drawing): (usize, _)| {
            render_process(
                &processes[i],
                &boxes[i],
                &drawing,
                link.callback(move |e| Msg::NodeKey(i, e)),
            )
        };

        let markers = message_markers(s);
        let first_message = markers.iter().find(|marker| !marker.flight.link);
        let tab_stop = self
            .tab_stop
            .or(first_message.map(|marker| flight_key(&marker.flight)));
        let message = |marker: &MessageMarker| {
            let key = flight_key(&marker.flight);
            render_message(
                s,
                marker,
                marker.path(&boxes),
                self.size,
                tab_stop == Some(key),
                link.callback(move |e| Msg::MessageKey(key, e)),
            )
        };

        // Each timer's outline is drawn whole, and the animation shortens it.
        let timers = TimerArc::all(processes)
            .into_iter()
            .map(|arc| render_shapes(&arc.draw(&boxes[arc.process], 0.0)));
        html! {
            <>
                <g class="links" aria-hidden="true">{ render_shapes(&network) }</g>
                <g ref={ctx.props().animation.timers_element()} class="timers" aria-hidden="true">
                    { for timers }
                </g>
                <g>{ for nodes.into_iter().map(node) }</g>
                <g ref={ctx.props().animation.messages_element()}>
                    { for markers.iter().map(message) }
                </g>
                if let Some((a, b)) = self.partition_line {
                    { render_partition_line(a, b) }
                }
            </>
        }
    }

    fn on_pointer_down(&mut self, ctx: &Context<Self>, e: &PointerEvent) -> bool {
        if e.button() != 0 {
            return false;
        }
        self.suppress_click = false;
        self.note = None;

        let at = self.pointer_position(e);
        let svg = self.svg.cast::<Element>();
        let s = ctx.props().model.get();
        let node = process_at(&s, &self.node_boxes(&s), at);
        let message =
            ctx.props()
                .animation
                .marker_at(at, s.playback.view_us(), MESSAGE_HIT_RADIUS_PX);

        if e.shift_key() {
            self.partition_line = Some((at, at));
        } else if let Some(node) = node
            && message.is_none()
        {
            let middle = self.node_boxes(&s)[node].centre;
            let grab_offset = (middle.0 - at.0, middle.1 - at.1);
            self.drag = Some(NodeDrag {
                node,
                pointer_id: e.pointer_id(),
                start: at,
                grab_offset,
                has_moved: false,
            });
        }

        let is_dragging = self.partition_line.is_some() || self.drag.is_some();
        if is_dragging && let Some(svg) = svg {
            let _ = svg.set_pointer_capture(e.pointer_id());
        }

        let has_menu = node.is_some() || message.is_some();
        if e.pointer_type() == "touch" && self.partition_line.is_none() && has_menu {
            let link = ctx.link().clone();
            let client = client_position(e);
            self.long_press_timer = Some(Timeout::new(LONG_PRESS_MS, move || {
                link.send_message(Msg::LongPress(at, client))
            }));
        }
        false
    }

    fn on_pointer_move(&mut self, e: &PointerEvent) -> bool {
        let at = self.pointer_position(e);
        if let Some((_, end)) = &mut self.partition_line {
            *end = at;
            return true;
        }

        let Some(drag) = self
            .drag
            .as_mut()
            .filter(|d| d.pointer_id == e.pointer_id())
        else {
            return false;
        };
        if !drag.has_moved && distance(at, drag.start) < DRAG_THRESHOLD_PX {
            return false;
        }
        drag.has_moved = true;

        self.long_press_timer = None;
        let node = drag.node;
        let to = (at.0 + drag.grab_offset.0, at.1 + drag.grab_offset.1);
        self.set_node_position(node, to);
        true
    }

    fn set_node_position(&mut self, node: usize, to: Point) {
        self.user_positions
            .resize(self.positions_key.process_count.max(node + 1), None);
        let fraction = |v: f32, total: f32| (v / total.max(1.0)).clamp(0.0, 1.0);
        self.user_positions[node] =
            Some((fraction(to.0, self.size.0), fraction(to.1, self.size.1)));
    }

    fn on_pointer_up(&mut self, ctx: &Context<Self>, e: &PointerEvent) -> bool {
        self.long_press_timer = None;
        if let Some((a, _)) = self.partition_line.take() {
            let b = self.pointer_position(e);
            self.suppress_click = true;
            if e.type_() == "pointerup" && distance(a, b) >= 2.0 * DRAG_THRESHOLD_PX {
                self.partition_along_line(ctx, a, b);
            }
            return true;
        }

        let Some(drag) = self.drag.take() else {
            return false;
        };
        self.suppress_click = drag.has_moved;
        if drag.has_moved {
            let boxes = self.node_boxes(&ctx.props().model.get());
            let free_position = nearest_free_position(&boxes, drag.node, self.size);
            self.set_node_position(drag.node, free_position);
        }
        drag.has_moved
    }

    /// Partitions along a line, subdividing any existing groups.
    fn partition_along_line(&mut self, ctx: &Context<Self>, a: Point, b: Point) {
        let s = ctx.props().model.get();
        let old_group = |i: usize| {
            s.frame()
                .network
                .groups
                .as_ref()
                .map_or(0, |g| usize::from(g[i]))
        };

        // The old group g becomes the groups 2g and 2g + 1, one on each side of the line.
        let groups: Vec<usize> = (self.node_boxes(&s).iter().enumerate())
            .map(|(i, node_box)| {
                2 * old_group(i) + usize::from(is_left_of_line(node_box.centre, a, b))
            })
            .collect();
        let is_split = |group: usize| {
            groups
                .iter()
                .any(|&other| other / 2 == group / 2 && other != group)
        };
        if !groups.iter().any(|&group| is_split(group)) {
            self.note =
                Some("No partition was created: all processes are on the same side of the line.");
            return;
        }

        drop(s);
        ctx.props()
            .on_command
            .emit(Command::Action(partition_action(&groups)));
    }

    /// Opens the menu for the item at a point. Links respond only to a plain click.
    fn open_menu_at(
        &self,
        ctx: &Context<Self>,
        at: Point,
        client: (i32, i32),
        is_plain_click: bool,
    ) {
        let s = ctx.props().model.get();
        let message =
            ctx.props()
                .animation
                .marker_at(at, s.playback.view_us(), MESSAGE_HIT_RADIUS_PX);
        let boxes = self.node_boxes(&s);

        // A message lies above a process, and a process above a link.
        let node = process_at(&s, &boxes, at).map(|i| MenuTarget::Node(i as u16));
        let mut target = message
            .and_then(|marker| {
                Some(MenuTarget::Message(
                    marker.flight.message?,
                    marker.flight.copy,
                ))
            })
            .or(node);
        if target.is_none() && is_plain_click {
            target = self.link_at(&s, &boxes, at);
        }

        drop(s);
        if let Some(target) = target {
            ctx.props()
                .on_command
                .emit(Command::open_menu(target, client));
        }
    }

    /// The link at a point. The side of the line determines the direction.
    fn link_at(&self, s: &Session, boxes: &[NodeBox], at: Point) -> Option<MenuTarget> {
        let network = &s.frame().network;
        let custom = network
            .links
            .iter()
            .map(|l| (l.from, l.to))
            .chain(network.blocked.iter().copied());
        let drawn = picture(s)
            .connected_pairs()
            .into_iter()
            .chain(custom.map(|(a, b)| (usize::from(a), usize::from(b))));
        let distance_to =
            |&(a, b): &(usize, usize)| distance_to_segment(at, boxes[a].centre, boxes[b].centre);
        let (a, b) = drawn
            .min_by(|x, y| distance_to(x).total_cmp(&distance_to(y)))
            .filter(|pair| distance_to(pair) <= LINK_HIT_DISTANCE_PX)?;

        let (from, to) = if is_left_of_line(at, boxes[a].centre, boxes[b].centre) {
            (b, a)
        } else {
            (a, b)
        };
        Some(MenuTarget::Link(from as u16, to as u16))
    }

    fn on_node_key(&mut self, ctx: &Context<Self>, node: usize, e: &KeyboardEvent) -> bool {
        let delta = match e.key().as_str() {
            "ArrowLeft" => (-ARROW_KEY_STEP_PX, 0.0),
            "ArrowRight" => (ARROW_KEY_STEP_PX, 0.0),
            "ArrowUp" => (0.0, -ARROW_KEY_STEP_PX),
            "ArrowDown" => (0.0, ARROW_KEY_STEP_PX),
            _ => {
                self.open_menu_on_key(ctx, MenuTarget::Node(node as u16), e);
                return false;
            }
        };
        e.prevent_default();
        e.stop_propagation();

        let at = self.node_boxes(&ctx.props().model.get())[node].centre;
        self.set_node_position(node, (at.0 + delta.0, at.1 + delta.1));
        true
    }

    fn on_message_key(&mut self, ctx: &Context<Self>, key: FlightKey, e: &KeyboardEvent) -> bool {
        let forward = match e.key().as_str() {
            "ArrowRight" | "ArrowDown" => true,
            "ArrowLeft" | "ArrowUp" => false,
            _ => {
                self.tab_stop = Some(key);
                if let Some(message) = key.message {
                    self.open_menu_on_key(ctx, MenuTarget::Message(message, key.copy), e);
                }
                return true;
            }
        };
        e.prevent_default();
        e.stop_propagation();

        let all: Vec<FlightKey> = message_markers(&ctx.props().model.get())
            .iter()
            .filter(|marker| !marker.flight.link)
            .map(|marker| flight_key(&marker.flight))
            .collect();
        let Some(i) = all.iter().position(|k| *k == key) else {
            return false;
        };
        let offset = if forward { 1 } else { all.len() - 1 };
        let next = all[(i + offset) % all.len()];
        self.tab_stop = Some(next);

        let message = next
            .message
            .map_or(String::new(), |message| message.to_string());
        let selector = format!("[data-message='{message}'][data-copy='{}']", next.copy);
        let svg = self.svg.cast::<Element>();
        let element = svg.and_then(|svg| svg.query_selector(&selector).ok().flatten());
        platform::focus_element(element.as_ref());
        true
    }

    /// Opens the focused item's menu on Enter, Space or the menu key.
    fn open_menu_on_key(&self, ctx: &Context<Self>, target: MenuTarget, e: &KeyboardEvent) {
        let is_menu_key = matches!(e.key().as_str(), "Enter" | " " | "ContextMenu")
            || (e.key() == "F10" && e.shift_key());
        let has_modifier = e.ctrl_key() || e.meta_key() || e.alt_key();
        if !is_menu_key || has_modifier {
            return;
        }
        e.prevent_default();
        e.stop_propagation();

        let rect = e
            .target_dyn_into::<Element>()
            .map(|e| e.get_bounding_client_rect());
        let at = rect.map_or((0, 0), |r| (r.left() as i32 + 12, r.bottom() as i32));
        ctx.props().on_command.emit(Command::open_menu(target, at));
    }
}

/// The partition line being drawn, with its extension.
fn render_partition_line(a: Point, b: Point) -> Html {
    let dx = (b.0 - a.0) * LINE_EXTENSION_FACTOR;
    let dy = (b.1 - a.1) * LINE_EXTENSION_FACTOR;
    html! {
        <>
            { svg_line("scissors-far", (a.0 - dx, a.1 - dy), (b.0 + dx, b.1 + dy)) }
            { svg_line("scissors", a, b) }
        </>
    }
}
