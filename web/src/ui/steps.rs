//! "What happens": the list of steps, its editor, and the card with the current step.

use crate::platform;
use crate::ui::controls::{ControlProps, TextField, menu_position, send, use_size};
use crate::ui::screen::SectionProps;
use lightcone_base::format::format_ms;
use lightcone_diagram::scene::text::in_reading_order;
use lightcone_model::Model;
use lightcone_model::features::script::ScriptCommand;
use lightcone_model::page::command::{Command, MenuTarget};
use lightcone_model::page::parts::Part;
use lightcone_model::page::screen::{ScreenCommand, Section, Sheet};
use lightcone_model::session::{PlayerCommand, Session, StepEdit, StoryStep, lost_texts};
use lightcone_scenario::{Remark, Step, TITLE_BYTES_MAX};
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

#[component]
pub(crate) fn StepsSection(props: &SectionProps) -> Html {
    let s = props.model.get();
    let on_command = &props.frame.on_command;
    let current = s.view.highlighted_step(s.run());
    let list = use_node_ref();
    use_current_step_in_view(
        &list,
        current.map(|index| (index, s.step_text(index))),
        s.listed_steps().start,
    );

    let listed = if props.frame.is_expanded {
        0..s.view.story.steps().len()
    } else {
        s.listed_steps()
    };
    let item = |index: usize| {
        if props.frame.is_expanded {
            render_editor(&s, index, &s.view.story.steps()[index], on_command)
        } else {
            render_step(&s, index, current, on_command)
        }
    };

    let content = html! {
        <>
            if props.frame.is_expanded {
                { render_title_editor(&s, on_command) }
            }
            if props.frame.is_expanded && s.view.event_for_new_step().is_some() {
                { add_step_button(on_command) }
            } else if props.frame.is_expanded {
                <p class="note add-step">
                    { "Click an event in the diagram to add a step there." }
                </p>
            } else if s.view.story.steps().is_empty() {
                <p class="note">{ "Nothing has happened yet. Send a request to start." }</p>
            }
            if props.frame.is_expanded {
                { for lost_texts(&s).into_iter().map(|lost| render_lost_text(&s, lost, on_command)) }
            }
            <ol ref={list}>{ for listed.map(item) }</ol>
            if props.frame.is_expanded {
                for problem in s.view.story.problems() {
                    <p class="note">{ problem }</p>
                }
            }
        </>
    };
    props.frame.render(
        "What happens",
        "What happens".into(),
        ["Edit", "Done"],
        content,
    )
}

/// A button that goes to the step at `index`.
fn render_step(
    s: &Session,
    index: usize,
    current: Option<usize>,
    on_command: &Callback<Command>,
) -> Html {
    let class = (current < Some(index)).then_some("later");
    let target = MenuTarget::Step(index);
    html! {
        <li {class} key={index}>
            <button
                onkeydown={remove_on_delete(on_command, target)}
                oncontextmenu={open_menu(on_command, target)}
                aria-current={(current == Some(index)).then_some("step")}
                onclick={send(on_command, PlayerCommand::GoToStep(index))}
            >
                <i class="number">{ s.step_number(index) }</i>
                { " " }
                <span>{ in_reading_order(&s.step_text(index)).into_owned() }</span>
            </button>
        </li>
    }
}

/// Scrolls to the current step when it or the list changes.
#[hook]
fn use_current_step_in_view(list: &NodeRef, current: Option<(usize, String)>, first_listed: usize) {
    let size = use_size(list);
    let list = list.clone();
    use_effect_with((current, first_listed, size), move |_| {
        if let Some(list) = list.cast::<HtmlElement>() {
            scroll_to_current_step(&list);
        }
    });
}

fn current_step_in(list: &HtmlElement) -> Option<HtmlElement> {
    Some(
        list.query_selector("[aria-current=step]")
            .ok()??
            .unchecked_into(),
    )
}

fn scroll_to_current_step(list: &HtmlElement) {
    let Some(step) = current_step_in(list) else {
        return;
    };
    // The list and its section grow for a step that is taller than they are.
    if let Some(section) = list.parent_element() {
        let height = format!("{}px", step.offset_height());
        let style = section.unchecked_ref::<HtmlElement>().style();
        let _ = style.set_property("--current-row", &height);
    }
    let least = step.offset_top() + step.offset_height() - list.client_height();
    list.set_scroll_top(list.scroll_top().max(least).min(step.offset_top()));
}

pub(crate) fn add_step_button(on_command: &Callback<Command>) -> Html {
    html! {
        <button class="add-step" onclick={send(on_command, Command::EditSteps(StepEdit::Add))}>
            { "Add step here" }
        </button>
    }
}

fn render_title_editor(s: &Session, on_command: &Callback<Command>) -> Html {
    let on_input = |edit: fn(String) -> StepEdit| {
        on_command.reform(move |text: String| Command::EditSteps(edit(text.replace('\n', " "))))
    };
    html! {
        <div class="title-editor">
            <TextField
                name="Title"
                value={s.title()}
                rows=2
                maxlength={(TITLE_BYTES_MAX / 4).to_string()}
                is_prose=true
                placeholder="Title"
                on_input={on_input(StepEdit::SetTitle)}
            />
            <TextField
                name="Subtitle"
                value={s.closing_subtitle()}
                rows=2
                maxlength={Step::TEXT_CHARS_MAX.to_string()}
                is_prose=true
                placeholder="Subtitle"
                on_input={on_input(StepEdit::SetSubtitle)}
            />
        </div>
    }
}

fn render_editor(
    s: &Session,
    index: usize,
    step: &StoryStep,
    on_command: &Callback<Command>,
) -> Html {
    // The controls of a step without a number still need a name.
    let number = match s.step_number(index) {
        Some(number) => number.to_string(),
        None => format!("at {}", format_ms(step.at_us)),
    };
    let on_edit = on_command.reform(Command::EditSteps);
    let button = |text: &'static str, name: String, edit: Option<StepEdit>| {
        let onclick = edit.map(|edit| send(&on_edit, edit));
        html! {
            <button class="quiet more" aria-label={name} disabled={onclick.is_none()} {onclick}>
                { text }
            </button>
        }
    };
    let is_current = s.view.story.current_step(s.run()) == Some(index);
    // Automatic sentences belong to their events, so only written ones can change places.
    let swap = |first: usize| {
        let pair = s.view.story.steps().get(first..first + 2)?;
        let has_text =
            |step: &StoryStep| step.written_text().is_some() || !step.event.step.notes.is_empty();
        pair.iter()
            .any(has_text)
            .then_some(StepEdit::SwapWithNext(first))
    };
    let later = swap(index);
    html! {
        <li class={classes!("step-editor", is_current.then_some("current"))} key={step.event.id}>
            <button
                class="number"
                aria-label={format!("Go to step {number}")}
                onclick={send(on_command, PlayerCommand::GoToStep(index))}
            >
                { s.step_number(index) }
            </button>
            <TextField
                name={format!("Text of step {number}")}
                value={step.event.step.says.clone()}
                rows=2
                maxlength={Step::TEXT_CHARS_MAX.to_string()}
                is_prose=true
                placeholder="What happens here"
                on_input={on_edit.reform(move |text: String| {
                    StepEdit::SetText(index, text.replace('\n', " "))
                })}
            />
            <TextField
                name={format!("Speaker notes of step {number}")}
                value={step.event.step.notes.clone()}
                rows=2
                maxlength={Step::NOTES_CHARS_MAX.to_string()}
                is_prose=true
                placeholder="Speaker notes"
                on_input={on_edit.reform(move |notes| StepEdit::SetNotes(index, notes))}
            />
            <div>
                { button(
                    "Up",
                    format!("Move step {number} up"),
                    index.checked_sub(1).and_then(swap),
                ) }
                { button("Down", format!("Move step {number} down"), later) }
                { button("Remove sentence", format!("Remove sentence {number}"), Some(StepEdit::Delete(index))) }
                if s.view.event_for_new_step().is_some() {
                    { button(
                        "Move here",
                        format!("Move here: step {number}"),
                        Some(StepEdit::MoveToSelection(index)),
                    ) }
                }
                { edit_action_button(s, MenuTarget::Step(index), on_command) }
            </div>
        </li>
    }
}

/// A text of the user's whose event the run lacks.
fn render_lost_text(s: &Session, lost: Remark, on_command: &Callback<Command>) -> Html {
    let edit =
        |edit: fn(Remark) -> StepEdit| send(on_command, Command::EditSteps(edit(lost.clone())));
    html! {
        <div class="lost-text" role="group" aria-label="Text without an event">
            <p class="note">
                { "This text’s event is gone. Click another event to move it there." }
            </p>
            for text in [&lost.says, &lost.notes].into_iter().filter(|text| !text.is_empty()) {
                <p>{ text }</p>
            }
            if s.view.selection.selected()[0].is_some() {
                <button class="quiet more" onclick={edit(StepEdit::PlaceLost)}>
                    { "Move here" }
                </button>
            }
            <button
                class="quiet more"
                onclick={edit(StepEdit::DeleteLost)}
            >
                { "Delete text" }
            </button>
        </div>
    }
}

/// Whether a menu would have an action to edit.
pub(crate) fn has_actions(s: &Session, target: MenuTarget) -> bool {
    // The script of a live run would be written again in every frame.
    let is_known = platform::has_part(Part::SCRIPT) && !s.player.playback.is_live();
    is_known && target.actions(s).is_some_and(|actions| !actions.is_empty())
}

pub(crate) fn remove_on_delete(
    on_command: &Callback<Command>,
    target: MenuTarget,
) -> Callback<KeyboardEvent> {
    let on_command = on_command.clone();
    Callback::from(move |e: KeyboardEvent| {
        if matches!(&*e.key(), "Delete" | "Backspace") && !e.repeat() {
            // The page's own shortcut would go on to remove the selected event's action.
            e.prevent_default();
            e.stop_propagation();
            on_command.emit(ScriptCommand::RemoveAt(target).into());
        }
    })
}

pub(crate) fn open_menu(
    on_command: &Callback<Command>,
    target: MenuTarget,
) -> Callback<MouseEvent> {
    on_command.reform(move |e: MouseEvent| {
        e.prevent_default();
        Command::open_menu(target, menu_position(&e))
    })
}

/// The selected event, or else the current step. An example offers no edit until the user has pointed
/// at an event, and playback would take the button away at once.
pub(crate) fn edit_target(s: &Session) -> Option<MenuTarget> {
    let is_resting = s.document.has_script() && !s.player.playback.is_playing();
    let step = s.view.story.current_step(s.run()).filter(|_| is_resting);
    let event = s.view.selection.selected()[0].map(MenuTarget::Event);
    event.or(step.map(MenuTarget::Step))
}

pub(crate) fn edit_action_button(
    s: &Session,
    target: MenuTarget,
    on_command: &Callback<Command>,
) -> Html {
    html! {
        if has_actions(s, target) {
            <button
                class="quiet more edit-action"
                aria-haspopup="menu"
                onclick={open_menu(on_command, target)}
            >
                { "Edit action…" }
            </button>
        }
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct CurrentStepProps {
    pub model: Model,
    pub has_why_link: bool,
    pub can_edit: bool,
    pub on_command: Callback<Command>,
}

/// Stands in for the list on a phone and in an embedded page. Before the first step, it says what
/// the run is about.
#[component]
pub(crate) fn CurrentStep(
    CurrentStepProps {
        model,
        has_why_link,
        can_edit,
        on_command,
    }: &CurrentStepProps,
) -> Html {
    let s = model.get();
    let why = send(
        on_command,
        ScreenCommand::ShowSheet(Sheet::Section(Section::Why)),
    );
    let card = use_node_ref();
    let (_, height) = use_size(&card);
    // `<lightcone-run>` grows with the card.
    use_effect_with(height, |height| {
        if let Some(origin) = platform::query_param("tell") {
            let message = format!(r#"{{"lightcone":"caption","height":{height}}}"#);
            platform::post_to_parent(&message, &origin);
        }
    });
    let texts = s
        .view
        .story
        .steps()
        .iter()
        .map(|step| &step.event.step.says);
    let longest = texts.max_by_key(|text| text.len()).cloned();
    html! {
        <section class="current-step" aria-label="Current step" data-longest={longest} ref={card}>
            if let Some(index) = s.view.story.current_step(s.run()) {
                if let Some(number) = s.step_number(index) {
                    <i class="number">{ number }</i>
                }
                <p>
                    { in_reading_order(&s.step_text(index)).into_owned() }
                    { " " }
                    if *has_why_link {
                        <button class="link inline" onclick={why}>{ "Why?" }</button>
                    }
                    if let Some(target) = edit_target(&s).filter(|target| *can_edit && has_actions(&s, *target)) {
                        { " " }
                        <button
                            class="link inline"
                            aria-haspopup="menu"
                            onclick={open_menu(on_command, target)}
                        >
                            { "Edit action…" }
                        </button>
                    }
                </p>
            } else {
                <p>{ in_reading_order(&s.subtitle()).into_owned() }</p>
            }
        </section>
    }
}

/// Reads out each new sentence of a live run. A step grows by sentences, and a log announces only
/// what is added to it.
#[component]
pub(crate) fn LiveLog(ControlProps { model, .. }: &ControlProps) -> Html {
    let s = model.get();
    let is_heard = s.player.playback.is_live() && s.player.playback.is_watchable();
    // Heartbeats do not change the sentences.
    let news = is_heard.then(|| (s.document.scenario_cache_key(), s.document.latest_news()));
    let sentences = use_memo(news, |news| match news {
        Some(_) => s.latest_sentences(),
        None => Vec::new(),
    });
    html! {
        <div class="sr" role="log" aria-label="Live steps" aria-relevant="additions">
            for (step, sentence) in sentences.iter() {
                <p key={format!("{step} {sentence}")}>{ sentence }</p>
            }
        </div>
    }
}
