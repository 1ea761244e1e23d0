//! What pointers and keys do in the System view.

use super::elements::target_of;
use super::{Msg, SystemView};
use crate::platform;
use crate::ui::controls::{DRAG_THRESHOLD_PX, LONG_PRESS_MS, client_position, local_point};
use gloo_timers::callback::Timeout;
use lightcone_diagram::scene::Point;
use lightcone_diagram::scene::geometry::centre;
use lightcone_figures::geometry::{distance, is_left_of_line};
use lightcone_figures::system::FlightKey;
use lightcone_model::features::actions::faults::partition_action;
use lightcone_model::page::command::{Command, MenuTarget};
use lightcone_model::session::ViewCommand;
use web_sys::Element;
use yew::prelude::*;

/// Distance that an arrow key moves a card.
const ARROW_KEY_STEP_PX: f32 = 12.0;

pub(crate) enum Input {
    PointerDown(PointerEvent),
    PointerMove(PointerEvent),
    PointerUp(PointerEvent),
    Leave,
    Click(MouseEvent),
    ContextMenu(MouseEvent),
    LongPress((i32, i32)),
    Focus(FocusEvent),
    Blur,
    Key(KeyboardEvent),
}

/// A card being dragged.
struct CardDrag {
    node: usize,
    pointer_id: i32,
    start: Point,
    /// Offset from the pointer to the card's centre.
    grab_offset: Point,
    has_moved: bool,
}

#[derive(Default)]
pub(super) struct Gestures {
    /// What the pointer went down on, since a message moves on before the click is complete. A drag
    /// or a long press clears it.
    pressed: Option<MenuTarget>,
    drag: Option<CardDrag>,
    pub partition_line: Option<(Point, Point)>,
    long_press_timer: Option<Timeout>,
}

impl Gestures {
    pub(super) fn is_dragging(&self) -> bool {
        self.drag.is_some()
    }
}

fn open_menu(ctx: &Context<SystemView>, target: Option<MenuTarget>, at: (i32, i32)) {
    if let Some(target) = target {
        ctx.props().on_command.emit(Command::open_menu(target, at));
    }
}

fn point_at(ctx: &Context<SystemView>, target: Option<MenuTarget>) {
    let message = match target {
        Some(MenuTarget::Message(id, copy)) => Some((id, copy)),
        _ => None,
    };
    super::point_at_message(&ctx.props().model, &ctx.props().on_command, message);
}

impl SystemView {
    /// Returns whether the picture has changed.
    pub(super) fn handle_input(&mut self, ctx: &Context<Self>, input: Input) -> bool {
        match input {
            Input::PointerDown(e) => self.on_pointer_down(ctx, &e),
            Input::PointerMove(e) => return self.on_pointer_move(ctx, &e),
            Input::PointerUp(e) => return self.on_pointer_up(ctx, &e),
            Input::Leave => {
                point_at(ctx, None);
                return self.options.pointed.take().is_some();
            }
            // A screen reader clicks without pressing a pointer.
            Input::Click(e) if e.detail() == 0 => {
                open_menu(ctx, target_of(&e), client_position(&e))
            }
            Input::Click(e) => open_menu(ctx, self.gestures.pressed.take(), client_position(&e)),
            Input::ContextMenu(e) => open_menu(ctx, target_of(&e), client_position(&e)),
            Input::LongPress(at) => open_menu(ctx, std::mem::take(&mut self.gestures).pressed, at),
            Input::Focus(e) => {
                let target = target_of(&e);
                point_at(ctx, target);
                let is_target =
                    |key: &FlightKey| target == Some(MenuTarget::Message(key.message, key.copy));
                self.tab_stop = self.message_keys().into_iter().find(is_target);
            }
            Input::Blur => point_at(ctx, None),
            Input::Key(e) => return self.on_key(ctx, &e),
        }
        false
    }

    fn pointer_position(&self, e: &MouseEvent) -> Point {
        let client = (e.client_x().into(), e.client_y().into());
        let svg = self.svg.cast::<Element>();
        svg.map_or((0.0, 0.0), |svg| local_point(&svg, client))
    }

    fn card_centre(&self, node: usize) -> Point {
        let card = self.picture.cards.get(node);
        card.map_or((0.0, 0.0), |card| centre(card.rect))
    }

    fn move_card(&mut self, node: usize, (x, y): Point) {
        let (width, height) = self.picture.size;
        let positions = &mut self.options.user_positions;
        positions.resize(positions.len().max(node + 1), None);
        positions[node] = Some((x / width.max(1.0), y / height.max(1.0)));
    }

    /// The session keeps them, so that an export has them too.
    fn store_positions(&self, ctx: &Context<Self>) {
        let command = ViewCommand::PlaceCards(self.options.user_positions.clone());
        ctx.props().on_command.emit(command.into());
    }

    fn on_pointer_down(&mut self, ctx: &Context<Self>, e: &PointerEvent) {
        if e.button() != 0 {
            return;
        }
        self.note = None;
        self.gestures = Gestures::default();

        let at = self.pointer_position(e);
        if e.shift_key() {
            self.gestures.partition_line = Some((at, at));
        } else {
            self.gestures.pressed = target_of(e);
        }
        if let Some(MenuTarget::Node(node)) = self.gestures.pressed {
            let middle = self.card_centre(node.into());
            self.gestures.drag = Some(CardDrag {
                node: node.into(),
                pointer_id: e.pointer_id(),
                start: at,
                grab_offset: (middle.0 - at.0, middle.1 - at.1),
                has_moved: false,
            });
        }
        if let Some(svg) = self.svg.cast::<Element>() {
            let _ = svg.set_pointer_capture(e.pointer_id());
        }

        if e.pointer_type() == "touch" && self.gestures.pressed.is_some() {
            let link = ctx.link().clone();
            let message = Msg::Input(Input::LongPress(client_position(e)));
            let timer = Timeout::new(LONG_PRESS_MS, move || link.send_message(message));
            self.gestures.long_press_timer = Some(timer);
        }
    }

    fn on_pointer_move(&mut self, ctx: &Context<Self>, e: &PointerEvent) -> bool {
        let at = self.pointer_position(e);
        if let Some((_, end)) = &mut self.gestures.partition_line {
            *end = at;
            return true;
        }
        let drag = self.gestures.drag.as_mut();
        let Some(drag) = drag.filter(|drag| drag.pointer_id == e.pointer_id()) else {
            return self.on_hover(ctx, target_of(e));
        };
        if !drag.has_moved && distance(at, drag.start) < DRAG_THRESHOLD_PX {
            return false;
        }

        drag.has_moved = true;
        let node = drag.node;
        let to = (at.0 + drag.grab_offset.0, at.1 + drag.grab_offset.1);
        self.gestures.long_press_timer = None;
        self.gestures.pressed = None;
        self.move_card(node, to);
        true
    }

    /// A card's links stay when the pointer leaves it, so that they can be clicked.
    fn on_hover(&mut self, ctx: &Context<Self>, target: Option<MenuTarget>) -> bool {
        point_at(ctx, target);
        let Some(MenuTarget::Node(node)) = target else {
            return false;
        };
        self.options.pointed.replace(node.into()) != Some(node.into())
    }

    fn on_pointer_up(&mut self, ctx: &Context<Self>, e: &PointerEvent) -> bool {
        self.gestures.long_press_timer = None;
        if self.gestures.drag.take().is_some_and(|drag| drag.has_moved) {
            self.store_positions(ctx);
        }
        let Some((a, _)) = self.gestures.partition_line.take() else {
            return false;
        };
        let b = self.pointer_position(e);
        if e.type_() == "pointerup" && distance(a, b) >= 2.0 * DRAG_THRESHOLD_PX {
            self.partition_along_line(ctx, a, b);
        }
        true
    }

    /// Partitions along a line, subdividing any existing groups.
    fn partition_along_line(&mut self, ctx: &Context<Self>, a: Point, b: Point) {
        let old_groups = ctx.props().model.get().frame().network.groups.clone();

        // The old group g becomes the groups 2g and 2g + 1, one on each side of the line.
        let mut groups = Vec::new();
        for (node, card) in self.picture.cards.iter().enumerate() {
            let old_group = old_groups
                .as_ref()
                .and_then(|groups| groups.get(node).copied());
            let is_left = is_left_of_line(centre(card.bar.unwrap_or(card.rect)), a, b);
            groups.push(2 * usize::from(old_group.unwrap_or(0)) + usize::from(is_left));
        }
        let is_split = |group: &usize| group.is_multiple_of(2) && groups.contains(&(group + 1));
        if groups.iter().any(is_split) {
            let command = Command::Action(partition_action(&groups));
            ctx.props().on_command.emit(command);
        } else {
            self.note =
                Some("No partition was created: all processes are on the same side of the line.");
        }
    }

    fn on_key(&mut self, ctx: &Context<Self>, e: &KeyboardEvent) -> bool {
        let target = target_of(e);
        // After a click, Space and the arrow keys still control time.
        let is_for_page = platform::is_focused_by_pointer() && e.key() != "ContextMenu";
        if target.is_none() || is_for_page || e.ctrl_key() || e.meta_key() || e.alt_key() {
            return false;
        }
        let step = match e.key().as_str() {
            "ArrowLeft" => Some((-ARROW_KEY_STEP_PX, 0.0)),
            "ArrowRight" => Some((ARROW_KEY_STEP_PX, 0.0)),
            "ArrowUp" => Some((0.0, -ARROW_KEY_STEP_PX)),
            "ArrowDown" => Some((0.0, ARROW_KEY_STEP_PX)),
            "Enter" | " " | "ContextMenu" => None,
            "F10" if e.shift_key() => None,
            _ => return false,
        };
        e.prevent_default();
        e.stop_propagation();

        match (step, target) {
            (Some((dx, dy)), Some(MenuTarget::Node(node))) => {
                let (x, y) = self.card_centre(node.into());
                self.move_card(node.into(), (x + dx, y + dy));
                self.store_positions(ctx);
                return false;
            }
            (Some((dx, dy)), _) => self.focus_next_message(dx + dy > 0.0),
            (None, _) => {
                let element = e.target_dyn_into::<Element>();
                let rect = element.map(|element| element.get_bounding_client_rect());
                let at = rect.map_or((0, 0), |r| (r.left() as i32 + 12, r.bottom() as i32));
                open_menu(ctx, target, at);
            }
        }
        true
    }

    /// The messages that can have the focus.
    fn message_keys(&self) -> Vec<FlightKey> {
        let flights = self.picture.messages.iter().map(|message| &message.flight);
        flights.filter(|f| f.is_in_reach()).map(|f| f.key).collect()
    }

    fn focus_next_message(&self, is_forward: bool) {
        let keys = self.message_keys();
        let Some(index) = keys.iter().position(|key| Some(*key) == self.tab_stop) else {
            return;
        };
        let offset = if is_forward { 1 } else { keys.len() - 1 };
        let FlightKey { message, copy, .. } = keys[(index + offset) % keys.len()];

        let selector = format!("[data-message='{message}'][data-copy='{copy}']");
        let svg = self.svg.cast::<Element>();
        let element = svg.and_then(|svg| svg.query_selector(&selector).ok().flatten());
        platform::focus_element(element.as_ref());
    }
}
