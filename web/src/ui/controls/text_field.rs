//! The one text field. It reports every keystroke, so what the user types is never only here.

use super::event_value;
use lightcone_model::page::command::{Command, TypingStage};
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, HtmlInputElement};
use yew::prelude::*;

/// The text of a field at some stage of an edit.
#[derive(Clone)]
pub(crate) struct FieldEdit {
    pub text: String,
    pub stage: TypingStage,
}

impl FieldEdit {
    /// A choice that is made at once.
    pub(crate) fn whole(text: String) -> FieldEdit {
        FieldEdit {
            text,
            stage: TypingStage::Only,
        }
    }

    pub(crate) fn map(self, change: impl FnOnce(&str) -> String) -> FieldEdit {
        FieldEdit {
            text: change(&self.text),
            stage: self.stage,
        }
    }

    pub(crate) fn command<C: Into<Command>>(self, for_text: impl FnOnce(String) -> C) -> Command {
        Command::Typed(self.stage, Box::new(for_text(self.text).into()))
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    /// The accessible name.
    pub name: AttrValue,
    /// Shown unless the user is typing.
    pub value: AttrValue,
    /// Gets the text after each keystroke.
    #[prop_or_default]
    pub on_input: Callback<String>,
    /// Takes the place of `on_input` for a text that has to be valid, or that rebuilds the run. It
    /// also learns when the edit begins and ends.
    #[prop_or_default]
    pub on_edit: Option<Callback<FieldEdit>>,
    /// Given if the field was opened for one edit. It then takes the focus, and calls this after
    /// Enter or Escape.
    #[prop_or_default]
    pub on_done: Option<Callback<()>>,
    /// Whether it edits no work, as with a search or a request's argument. `fields.spec.ts` expects
    /// the text of every other field to outlast a reload.
    #[prop_or_default]
    pub is_transient: bool,
    /// Whether the text has been refused. It then stays in the field.
    #[prop_or_default]
    pub is_invalid: bool,
    /// Makes it a text area.
    #[prop_or_default]
    pub rows: Option<usize>,

    // The rest are the element's attributes.
    #[prop_or("text")]
    pub input_type: &'static str,
    #[prop_or("off")]
    pub autocomplete: &'static str,
    #[prop_or_default]
    pub class: Option<AttrValue>,
    #[prop_or_default]
    pub disabled: bool,
    #[prop_or_default]
    pub id: Option<AttrValue>,
    #[prop_or_default]
    pub inputmode: Option<AttrValue>,
    #[prop_or_default]
    pub list: Option<AttrValue>,
    #[prop_or_default]
    pub max: Option<AttrValue>,
    #[prop_or_default]
    pub maxlength: Option<AttrValue>,
    #[prop_or_default]
    pub min: Option<AttrValue>,
    #[prop_or_default]
    pub placeholder: Option<AttrValue>,
    #[prop_or_default]
    pub title: Option<AttrValue>,
    /// Whether it holds prose, which the browser may check and capitalise.
    #[prop_or_default]
    pub is_prose: bool,
}

/// What the field shows during an edit. The page may tidy the text, or be a keystroke behind.
struct Typing {
    text: String,
    /// A name that quotes the value must not change under a screen reader.
    name: AttrValue,
}

pub(crate) struct TextField {
    element: NodeRef,
    typing: Option<Typing>,
}

pub(crate) enum Msg {
    Input(String),
    Leave,
    /// Enter or Escape.
    Finish(TypingStage),
}

impl TextField {
    fn finish(&mut self, props: &Props, stage: TypingStage) {
        if let (Some(typing), Some(on_edit)) = (self.typing.take(), &props.on_edit) {
            let text = typing.text;
            on_edit.emit(FieldEdit { text, stage });
        }
    }

    fn key_callback(ctx: &Context<Self>) -> Callback<KeyboardEvent> {
        let props = ctx.props();
        let is_for_one_edit = props.on_done.is_some();
        let is_area = props.rows.is_some();
        let takes_line_breaks = is_area && props.on_edit.is_none();
        ctx.link().batch_callback(move |e: KeyboardEvent| {
            let stage = match e.key().as_str() {
                // Enter also confirms a character of an input method.
                "Enter" if !e.is_composing() && !takes_line_breaks => TypingStage::Last,
                "Escape" if is_for_one_edit => TypingStage::Cancel,
                _ => return None,
            };
            // Otherwise Enter goes on to submit the form.
            if is_for_one_edit || is_area {
                e.prevent_default();
                e.stop_propagation();
            }
            Some(Msg::Finish(stage))
        })
    }
}

impl Component for TextField {
    type Message = Msg;
    type Properties = Props;

    fn create(_ctx: &Context<Self>) -> Self {
        TextField {
            element: NodeRef::default(),
            typing: None,
        }
    }

    fn update(&mut self, ctx: &Context<Self>, message: Msg) -> bool {
        let props = ctx.props();
        match message {
            Msg::Input(text) => {
                let (stage, name) = match self.typing.take() {
                    Some(typing) => (TypingStage::Next, typing.name),
                    None => (TypingStage::First, props.name.clone()),
                };
                props.on_input.emit(text.clone());
                if let Some(on_edit) = &props.on_edit {
                    let text = text.clone();
                    on_edit.emit(FieldEdit { text, stage });
                }
                self.typing = Some(Typing { text, name });
            }
            Msg::Leave | Msg::Finish(TypingStage::Last) if props.is_invalid => {}
            Msg::Leave => self.finish(props, TypingStage::Last),
            Msg::Finish(stage) => {
                self.finish(props, stage);
                if let Some(on_done) = &props.on_done {
                    on_done.emit(());
                }
            }
        }
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, is_first: bool) {
        if is_first
            && ctx.props().on_done.is_some()
            && let Some(element) = self.element.cast::<HtmlElement>()
        {
            let _ = element.focus();
            // A text area has the same method.
            element.unchecked_into::<HtmlInputElement>().select();
        }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let (value, name) = match &self.typing {
            Some(typing) => (typing.text.clone().into(), typing.name.clone()),
            None => (props.value.clone(), props.name.clone()),
        };
        let is_area = props.rows.is_some();
        html! {
            <@{if is_area { "textarea" } else { "input" }}
                ref={self.element.clone()}
                type={(!is_area).then_some(props.input_type)}
                step={(props.input_type == "number").then_some("any")}
                rows={props.rows.map(|rows| rows.to_string())}
                aria-label={name}
                aria-invalid={props.is_invalid.then_some("true")}
                data-transient={props.is_transient.then_some("")}
                dir={props.is_prose.then_some("auto")}
                spellcheck={props.is_prose.to_string()}
                autocapitalize={(!props.is_prose).then_some("off")}
                autocomplete={props.autocomplete}
                class={props.class.clone()}
                disabled={props.disabled}
                id={props.id.clone()}
                inputmode={props.inputmode.clone()}
                list={props.list.clone()}
                max={props.max.clone()}
                maxlength={props.maxlength.clone()}
                min={props.min.clone()}
                placeholder={props.placeholder.clone()}
                title={props.title.clone()}
                {value}
                oninput={ctx.link().callback(|e: InputEvent| Msg::Input(event_value(&e)))}
                onchange={ctx.link().callback(|_: Event| Msg::Leave)}
                onblur={ctx.link().callback(|_: FocusEvent| Msg::Leave)}
                onkeydown={TextField::key_callback(ctx)}
            />
        }
    }
}
