//! The System view: cards, messages and links that the user can act on.

mod animation;
mod elements;
mod gestures;

pub(crate) use animation::SystemAnimation;

use crate::platform::{self, ResizeWatcher};
use crate::ui::controls::{send, svg_line};
use elements::{Shapes, render_buttons, render_card, render_link, render_message, render_plain};
use gestures::{Gestures, Input};
use lightcone_diagram::scene::Point;
use lightcone_diagram::write::svg::format_number;
use lightcone_figures::ViewSource;
use lightcone_figures::system::{
    DrawnCard, DrawnMessage, FlightKey, PaintOptions, Painter, Picture, RecentCards, System,
    describe_network,
};
use lightcone_model::Model;
use lightcone_model::page::command::Command;
use lightcone_model::session::{RecordIdsCacheKey, Session, ViewCommand};
use lightcone_trace::frame::Frame;
use std::rc::Rc;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// A partition line extends past both ends by this multiple of its length.
const LINE_EXTENSION_FACTOR: f32 = 60.0;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub animation: SystemAnimation,
    /// A hidden view stays mounted, to keep its layout.
    pub is_shown: bool,
    /// Whether large cards get their lanes' buttons.
    pub has_buttons: bool,
    pub font_min_px: f32,
    /// Whether it shows the second run of a comparison, on which one cannot act.
    #[prop_or_default]
    pub is_compared: bool,
    pub on_command: Callback<Command>,
}

#[derive(Default)]
pub(crate) struct SystemView {
    pane: NodeRef,
    svg: NodeRef,
    resize_watcher: Option<ResizeWatcher>,
    options: PaintOptions,
    painter: Painter,
    picture: Rc<Picture>,
    recent_cards: RecentCards,
    /// The run that `recent_cards` belongs to.
    run_key: Option<RecordIdsCacheKey>,
    /// The lab and the number of processes that the gestures belong to.
    processes_key: (&'static str, usize),
    gestures: Gestures,
    /// The message in the tab order. Arrow keys reach the others.
    tab_stop: Option<FlightKey>,
    note: Option<&'static str>,
}

pub(crate) enum Msg {
    /// The cursor has moved.
    Repaint,
    Measure,
    Input(Input),
}

impl Component for SystemView {
    type Message = Msg;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let repaint = ctx.link().callback(|()| Msg::Repaint);
        ctx.props().animation.set_on_outdated(repaint);
        SystemView::default()
    }

    fn destroy(&mut self, ctx: &Context<Self>) {
        ctx.props().animation.stop();
    }

    fn changed(&mut self, ctx: &Context<Self>, _old: &Props) -> bool {
        self.repaint(ctx.props());
        true
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let has_changed = match msg {
            Msg::Repaint => true,
            Msg::Measure => self.measure(),
            Msg::Input(input) => self.handle_input(ctx, input),
        };
        if has_changed {
            self.repaint(ctx.props());
        }
        has_changed
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let s = ctx.props().model.get();
        let link = ctx.link();
        let pointer =
            |input: fn(PointerEvent) -> Input| link.callback(move |e| Msg::Input(input(e)));
        // Another run may have opened since the picture was painted.
        let (source, frame) = shown_run(&s, ctx.props().is_compared);
        let is_current = self.picture.cards.len() == frame.processes.len();
        html! {
            <div class="pane-body system" ref={self.pane.clone()}>
                <svg
                    ref={self.svg.clone()}
                    id={if ctx.props().is_compared { "other-system" } else { "system" }}
                    class="system-picture"
                    width={format_number(self.picture.size.0)}
                    height={format_number(self.picture.size.1)}
                    role={if ctx.props().is_compared { "img" } else { "group" }}
                    aria-label="Processes and messages in transit"
                    tabindex="-1"
                    onpointerdown={pointer(Input::PointerDown)}
                    onpointermove={pointer(Input::PointerMove)}
                    onpointerup={pointer(Input::PointerUp)}
                    onpointercancel={pointer(Input::PointerUp)}
                    onpointerleave={pointer(|_| Input::Leave)}
                    onfocusin={link.callback(|e| Msg::Input(Input::Focus(e)))}
                    onfocusout={link.callback(|_| Msg::Input(Input::Blur))}
                    onkeydown={link.callback(|e| Msg::Input(Input::Key(e)))}
                    onclick={link.callback(|e| Msg::Input(Input::Click(e)))}
                    oncontextmenu={link.callback(|e: MouseEvent| {
                        e.prevent_default();
                        Msg::Input(Input::ContextMenu(e))
                    })}
                >
                    if is_current {
                        { self.render_picture(ctx.props(), &s) }
                    }
                </svg>
                if is_current && !ctx.props().is_compared {
                    { render_buttons(&s, &self.picture, &ctx.props().on_command) }
                }
                if !self.options.user_positions.is_empty() {
                    { render_tidy_button(send(&ctx.props().on_command, ViewCommand::PlaceCards(Vec::new()))) }
                }
                <p class="system-note" role="status">{ self.note }</p>
                <p class="sr">{ describe_network(&frame.network, source.run.display_names()) }</p>
            </div>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, is_first: bool) {
        if is_first {
            let link = ctx.link().clone();
            let watcher = ResizeWatcher::new(move || link.send_message(Msg::Measure));
            watcher.observe(self.pane.cast::<Element>());
            self.resize_watcher = Some(watcher);
            if let Some(svg) = self.svg.cast::<Element>() {
                platform::keep_touches(&svg, ".node");
            }
        }

        // If the message that had the focus has arrived, the picture takes the focus.
        let messages = &self.picture.messages;
        let has_arrived = |key: &mut FlightKey| messages.iter().all(|m| m.flight.key != *key);
        if self.tab_stop.take_if(has_arrived).is_some()
            && platform::nothing_has_focus()
            && !platform::is_tab_hidden()
        {
            platform::focus_element(self.svg.cast::<Element>().as_ref());
        }

        let s = ctx.props().model.get();
        ctx.props()
            .animation
            .set_rendered(&self.picture, &s, ctx.props().is_compared);
    }
}

impl SystemView {
    /// Returns whether the room has changed.
    fn measure(&mut self) -> bool {
        // A horizontal scroll bar must not change the layout that has caused it.
        let size = |pane: HtmlElement| (pane.client_width(), pane.offset_height());
        let (width, height) = self.pane.cast::<HtmlElement>().map_or((0, 0), size);
        let room = ((width - 1) as f32, (height - 1) as f32);
        std::mem::replace(&mut self.options.room, room) != room
    }

    fn repaint(&mut self, props: &Props) {
        let s = props.model.get();
        let processes_key = (s.lab().spec().id, s.frame().processes.len());
        if std::mem::replace(&mut self.processes_key, processes_key) != processes_key {
            self.options.pointed = None;
            self.gestures = Gestures::default();
        }
        if !self.gestures.is_dragging() {
            self.options.user_positions = s.view.card_positions().to_vec();
        }
        let is_visible = props.is_shown && self.options.room.0 > 0.0;
        let run_key = is_visible.then(|| s.document.record_ids_cache_key());
        if self.run_key != run_key {
            self.run_key = run_key;
            self.recent_cards = RecentCards::default();
        }
        if !is_visible {
            self.picture = Rc::default();
            return;
        }

        let is_playing = s.player.playback.is_playing();
        let (source, frame) = shown_run(&s, props.is_compared);
        let mut system = System::new(source, frame, &s.hidden_kinds());
        self.recent_cards
            .mark_changes(source, &mut system, is_playing);
        self.options.now_us = s.player.playback.view_us();
        self.options.is_moving = is_playing;
        self.options.font_min_px = props.font_min_px;
        self.options.has_buttons = props.has_buttons;
        self.picture = Rc::new(self.painter.paint(&system, &self.options));
    }

    fn render_picture(&self, props: &Props, s: &Session) -> Html {
        let picture = &self.picture;
        let first_message = picture.messages.iter().find(|m| m.flight.is_in_reach());
        let tab_stop = self.tab_stop.or(first_message.map(|m| m.flight.key));
        let message = |message: &DrawnMessage| {
            if props.is_compared {
                return render_plain(&message.drawing);
            }
            let key = message.flight.key;
            let is_pointed = s.view.selection.pointed_message() == Some((key.message, key.copy));
            render_message(message, picture, tab_stop == Some(key), is_pointed)
        };
        let card = |(index, card): (usize, &DrawnCard)| {
            if props.is_compared {
                render_plain(&card.drawing)
            } else {
                render_card(index, card, &s.frame().processes[index])
            }
        };

        html! {
            <>
                <g class="links" aria-hidden="true">
                    <Shapes drawing={picture.ground.clone()} />
                    <Shapes drawing={picture.lines.clone()} />
                    <g>{ for picture.links.iter().map(render_link) }</g>
                </g>
                <g>{ for picture.cards.iter().enumerate().map(card) }</g>
                // Each dial is drawn whole, and the animation shortens it.
                <g ref={props.animation.dials_element()} class="timers" aria-hidden="true">
                    for dial in &picture.dials {
                        <Shapes drawing={Rc::new(dial.draw(0.0))} />
                    }
                </g>
                <g class="labels" aria-hidden="true">
                    <Shapes drawing={picture.labels.clone()} />
                </g>
                <g ref={props.animation.messages_element()}>
                    { for picture.messages.iter().map(message) }
                </g>
                if let Some((a, b)) = self.gestures.partition_line {
                    { render_partition_line(a, b) }
                }
            </>
        }
    }
}

/// The open run or, with `is_compared`, the one that it is compared with.
fn shown_run(s: &Session, is_compared: bool) -> (ViewSource<'_>, &Frame) {
    match s.document.comparison() {
        Some(other) if is_compared => {
            let clocks = s.view.detail.clock_labels();
            let source = ViewSource::new(&other.run, &other.index, clocks, [None; 2]);
            (source, &other.frame)
        }
        _ => (s.view_source(), s.frame()),
    }
}

/// Lights up a copy of a message, here and in the diagram, if it is in flight.
pub(crate) fn point_at_message(
    model: &Model,
    on_command: &Callback<Command>,
    message: Option<(u32, u16)>,
) {
    let s = model.get();
    let message =
        message.filter(|&(id, _)| s.frame().in_flight.iter().any(|flight| flight.carries(id)));
    if s.view.selection.pointed_message() != message {
        drop(s);
        on_command.emit(ViewCommand::HoverMessage(message).into());
    }
}

fn render_tidy_button(onclick: Callback<MouseEvent>) -> Html {
    html! {
        <button
            class="more tidy"
            {onclick}
            title="Move every process back to its default position"
        >
            { "Tidy up" }
        </button>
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
