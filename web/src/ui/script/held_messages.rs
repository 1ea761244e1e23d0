//! The messages that wait for the user, each beside its receiver's lane.

use crate::platform;
use crate::ui::diagram::SceneRef;
use crate::ui::panels::hue_class;
use lightcone_diagram::Orientation;
use lightcone_diagram::scene::Scene;
use lightcone_engine::MessageInTransit;
use lightcone_model::Model;
use lightcone_model::page::command::Command;
use lightcone_model::session::{HeldMessage, Session, held_messages_to};
use lightcone_script::MessageFate;
use web_sys::Element;
use yew::prelude::*;

/// The height of a message with its gap, and that of the heading; must match static/styles/script.css.
const ROW_PX: f32 = 28.0;
const HEADING_PX: f32 = 24.0;

#[derive(Properties)]
pub(crate) struct Props {
    pub model: Model,
    pub scene: SceneRef,
    pub on_command: Callback<Command>,
}

impl PartialEq for Props {
    // The lanes of the painted scene can move without a new version of the session.
    fn eq(&self, _other: &Props) -> bool {
        false
    }
}

/// Each message with the space above it, which brings it near its lane.
fn place(s: &Session, scene: &Scene) -> Vec<(HeldMessage, f32)> {
    if !s.is_holding() {
        return Vec::new();
    }
    let groups: Vec<_> = s
        .lanes()
        .into_iter()
        .map(|node| (node, held_messages_to(s.run(), node)))
        .collect();
    let count: usize = groups.iter().map(|(_, group)| group.len()).sum();

    // Centre each group on its lane, as far as the height that the rows leave over allows.
    let mut spare = scene.height - HEADING_PX - ROW_PX * count as f32;
    let mut placed = Vec::new();
    let mut y = HEADING_PX;
    for (node, group) in groups.into_iter().filter(|(_, group)| !group.is_empty()) {
        let lane_y = match scene.lanes.get(usize::from(node)) {
            Some(&lane_y) if scene.orientation == Orientation::Right => lane_y,
            _ => 0.0,
        };
        let height = ROW_PX * group.len() as f32;
        let mut gap = (lane_y - height / 2.0 - y).min(spare).max(0.0).floor();
        y = y + gap + height;
        spare -= gap;
        for held in group {
            placed.push((held, gap));
            // Only the first message of a group has space above it.
            gap = 0.0;
        }
    }
    placed
}

fn empty_text(s: &Session) -> &'static str {
    match (s.is_holding(), s.lab().spec().timers) {
        (false, _) => "Messages are not held at this time.",
        (true, []) => "Nothing is in transit. Send a request.",
        (true, _) => "Nothing is in transit. Send a request, or fire a timer with Timeout.",
    }
}

/// A dashed line from a message's send event to its receiver's lane.
fn origin_line(s: &Session, scene: &Scene, message: MessageInTransit) -> Option<Html> {
    let from = scene.position_of(s.run().trace().message(message.id).send)?;
    let lane = *scene
        .lanes
        .get(usize::from(message.to))
        .filter(|at| **at > 0.0)?;
    let to = scene.along((scene.along((scene.width, scene.height)).0, lane));
    let class = classes!(
        "overlay",
        "origin",
        hue_class(s.index().message_hue(message.id))
    );
    Some(html! {
        <svg {class} aria-hidden="true">
            <path d={format!("M{} {}L{} {}", from.0, from.1, to.0, to.1)} />
        </svg>
    })
}

#[component]
pub(crate) fn HeldMessages(
    Props {
        model,
        scene,
        on_command,
    }: &Props,
) -> Html {
    let s = model.get();
    let scene = scene.painted.borrow();
    let pointed = use_state_eq(|| None::<MessageInTransit>);
    let list = use_node_ref();
    let placed = place(&s, &scene);
    let on_decide = {
        let list = list.clone();
        on_command.reform(move |command| {
            // The button is about to go, and Tab should lead to the remaining ones.
            platform::focus_element(list.cast::<Element>().as_ref());
            command
        })
    };
    let item =
        |(held, gap): &(HeldMessage, f32)| render_message(&s, held, *gap, &pointed, &on_decide);

    let shown = pointed.filter(|message| placed.iter().any(|(held, _)| held.message == *message));
    html! {
        <>
            <div
                class="in-transit"
                role="group"
                aria-label="In transit"
                tabindex="-1"
                ref={list.clone()}
            >
                <p>
                    { if placed.is_empty() {
                        empty_text(&s)
                    } else {
                        "In transit: click to deliver, × to lose"
                    } }
                </p>
                <ul>{ for placed.iter().map(item) }</ul>
            </div>
            // With a varying number of children, Yew would build the list again and lose the focus.
            { shown.and_then(|message| origin_line(&s, &scene, message)).unwrap_or_default() }
        </>
    }
}

/// A held message with the buttons that deliver and lose it. `gap` is the space above it in pixels.
fn render_message(
    s: &Session,
    held: &HeldMessage,
    gap: f32,
    pointed: &UseStateHandle<Option<MessageInTransit>>,
    on_decide: &Callback<Command>,
) -> Html {
    let message = held.message;
    let [from, to] = [message.from, message.to].map(|node| s.document.process_name(node));
    // A button's name has its visible words, so that speech input finds it.
    let route = format!("{from} → {to}");
    let title = held
        .obstacle
        .clone()
        .unwrap_or_else(|| format!("Deliver “{}”", s.run().display_message_label(message.id)));

    let point = |at: Option<MessageInTransit>| {
        let set = pointed.setter();
        Callback::from(move |()| set.set(at))
    };
    let decide = |fate: MessageFate| {
        let action = held.action(fate);
        on_decide.reform(move |_: MouseEvent| Command::Action(action.clone()))
    };

    html! {
        <li
            key={format!("{}.{}", message.id, message.copy)}
            style={format!("--gap:{gap}px")}
            class={classes!(
                hue_class(s.index().message_hue(message.id)),
                held.obstacle.is_some().then_some("blocked")
            )}
            onpointerenter={point(Some(message)).reform(drop)}
            onpointerleave={point(None).reform(drop)}
            onfocusin={point(Some(message)).reform(drop)}
            onfocusout={point(None).reform(drop)}
        >
            <button
                aria-label={format!("Deliver {} {route}", held.label)}
                {title}
                onclick={decide(MessageFate::Receive)}
            >
                <b>{ &held.label }</b>
                { " " }
                <span>{ &route }</span>
            </button>
            <button
                aria-label={format!("Lose {} {route}", held.label)}
                title="Lose this message"
                onclick={decide(MessageFate::Lose)}
            >
                { "×" }
            </button>
        </li>
    }
}
