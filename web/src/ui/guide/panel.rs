//! A guide's step beside the diagram.

use super::ask::Question;
use crate::model::Model;
use crate::model::command::Command;
use crate::model::guide::GuideCommand;
use crate::model::guide::{Player, PlayerRef, TOUR};
use crate::model::session::Session;
use lightcone_core::views::guide::Check;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub player: PlayerRef,
    pub present: bool,
    pub on: Callback<Command>,
}

#[component]
pub(crate) fn GuidePanel(props: &Props) -> Html {
    let s = props.model.get();
    let player = props.player.0.borrow();
    let command = props.on.reform(Command::Guide);
    let (at, count) = (player.at, player.guide.steps.len());
    let step = &player.guide.steps[at];
    let heading = use_node_ref();
    {
        // Focus the new step's heading for keyboard and screen reader users.
        let heading = heading.clone();
        use_effect_with((at, player.guide.title.clone()), move |_| {
            if let Some(heading) = heading.cast::<web_sys::HtmlElement>() {
                if let Some(card) = heading.parent_element() {
                    card.set_scroll_top(0);
                }
                let _ = heading.focus();
            }
        });
    }
    if player.is_elsewhere(&s) {
        return elsewhere(&player, s.lab().spec().title, &command);
    }
    let to = |step: usize| command.reform(move |_: MouseEvent| GuideCommand::To(step));
    let text = Html::from_html_unchecked(AttrValue::from(format!("<div>{}</div>", step.html)));
    html! {
        <section class="card guide" aria-label="Guide" tabindex={props.present.then_some("0")} onclick={links(&command)}>
            <div class="guide-head">
                <span>{ format!("{} · step {} of {count}", player.guide.title, at + 1) }</span>
                if !props.present && player.name != TOUR {
                    <button class="link" onclick={command.reform(|_| GuideCommand::Tour)} title="Take a twelve-step tour of all the labs">{ "Tour" }</button>
                }
                if !props.present {
                    <button class="link" onclick={command.reform(|_| GuideCommand::Present { enabled: true })} title="Present on a projector, with large text and one-key navigation">{ "Present" }</button>
                    <button class="plain" onclick={command.reform(|_| GuideCommand::Leave)} aria-label="Close the guide" title="Close the guide">{ "×" }</button>
                }
            </div>
            <div class="bar" role="progressbar" aria-label="Progress" aria-valuemin="0" aria-valuemax={count.to_string()} aria-valuenow={(at + 1).to_string()}>
                <i style={format!("width:{}%", (at + 1) * 100 / count)}></i>
            </div>
            <h2 class="step" tabindex="-1" ref={heading}>{ &step.title }</h2>
            { text }
            if player.answer.is_some() {
                <Question key={at} model={props.model.clone()} player={props.player.clone()} on={command.clone()} />
            }
            if let Some(check) = &step.check { { task(&s, &player, check, &command) } }
            if player.is_left_alone(&s) {
                <div class="alone" role="status">
                    <span>{ "You are exploring on your own." }</span>
                    <button onclick={command.reform(|_| GuideCommand::Restore)}>{ "Back to the guide" }</button>
                </div>
            }
            <div class="guide-foot">
                <button onclick={to(at.saturating_sub(1))} disabled={at == 0}>{ "Back" }</button>
                if at + 1 < count {
                    <button class={(!player.waits()).then_some("primary")} onclick={to(at + 1)}>{ "Next" }</button>
                } else {
                    <button class="primary" onclick={command.reform(|_| GuideCommand::Leave)}>{ "Finish" }</button>
                }
            </div>
        </section>
    }
}

/// Replaces the step with navigation while another lab or scenario is open.
fn elsewhere(player: &Player, lab: &str, command: &Callback<GuideCommand>) -> Html {
    let own = player.lab_of(player.at).is_some_and(|of| of.spec().title == lab);
    html! {
        <section class="card guide elsewhere" aria-label="Guide">
            <div class="guide-head">
                <span>{ &player.guide.title }</span>
                <button class="plain" onclick={command.reform(|_| GuideCommand::Leave)} aria-label="Close the guide" title="Close the guide">{ "×" }</button>
            </div>
            <div class="alone" role="status">
                <span>{ "You are exploring on your own." }</span>
                <button onclick={command.reform(|_| GuideCommand::Restore)}>{ "Back to the guide" }</button>
                if !own { <button onclick={command.reform(|_| GuideCommand::Open)}>{ format!("Guide to {lab}") }</button> }
            </div>
        </section>
    }
}

/// Handles clicks on references to events and panels.
fn links(command: &Callback<GuideCommand>) -> Callback<MouseEvent> {
    let command = command.clone();
    Callback::from(move |e: MouseEvent| {
        let element = e.target().and_then(|t| t.dyn_into::<Element>().ok());
        let Some(link) = element.and_then(|e| e.closest("[data-event],[data-panel]").ok().flatten()) else { return };
        if let Some(words) = link.get_attribute("data-event") {
            command.emit(GuideCommand::Event(words));
        } else if let Some(panel) = link.get_attribute("data-panel").filter(|_| link.tag_name() == "BUTTON") {
            command.emit(GuideCommand::Panel(panel));
        }
    })
}

/// The step's task and whether it is done.
fn task(s: &Session, player: &Player, check: &Check, command: &Callback<GuideCommand>) -> Html {
    let done = player.progress[player.at].done;
    let html = |text: &str| Html::from_html_unchecked(AttrValue::from(format!("<p>{text}</p>")));
    html! {
        <div class={classes!("task", done.then_some("done"))} role="status">
            if done {
                <b class="tick">{ "Done" }</b>
                { html(&check.done) }
            } else {
                <b>{ "Your turn" }</b>
                if let Some(why) = check.until.objection(s.run(), s.chosen()) {
                    <p><b class="cross">{ "Not this pair." }</b>{ format!(" {why} Select two other events.") }</p>
                }
                { html(&check.hint) }
                <div class="group wrap">
                    <button onclick={command.reform(|_| GuideCommand::ShowMe)}>{ "Show me" }</button>
                    <button onclick={command.reform(|_| GuideCommand::Restore)}>{ "Restart this step" }</button>
                </div>
            }
        </div>
    }
}
