//! The time beside a line of the script, which opens the choice of when that line starts.

use super::text_area::type_difference;
use lightcone_model::Model;
use lightcone_model::features::script::{LineStart, ScriptCommand};
use lightcone_script::StartChoice;
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, HtmlTextAreaElement, Node};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub model: Model,
    pub start: LineStart,
    /// Only the current line's time is a tab stop.
    pub is_current: bool,
    pub is_disabled: bool,
    pub on_command: Callback<ScriptCommand>,
}

#[derive(Default)]
pub(super) struct StartMenu {
    root: NodeRef,
    menu: NodeRef,
    /// `None` while the menu is closed. Finding them compiles the script several times.
    choices: Option<Vec<StartChoice>>,
}

pub(super) enum Msg {
    Toggle,
    FocusMoved(Option<Node>),
    Choose(String),
    Cancel,
}

fn short_time(at_us: u64) -> String {
    match at_us / 1_000 {
        ms @ ..10_000 => format!("{ms} ms"),
        ms => format!("{}.{} s", ms / 1_000, ms % 1_000 / 100),
    }
}

impl StartMenu {
    fn focus_text(&self) -> Option<HtmlTextAreaElement> {
        let editor = self
            .root
            .cast::<HtmlElement>()?
            .closest(".script-text")
            .ok()??;
        let area: HtmlTextAreaElement = editor.query_selector("textarea").ok()??.unchecked_into();
        area.focus().ok()?;
        Some(area)
    }

    fn render_choices(&self, ctx: &Context<Self>, choices: &[StartChoice]) -> Html {
        let start = &ctx.props().start;
        let current_text = ctx.props().model.get().script_text();
        let buttons = choices.iter().map(|choice| {
            let text = choice.text.clone();
            html! {
                <button
                    aria-pressed={(text == current_text).to_string()}
                    onclick={ctx.link().callback(move |_| Msg::Choose(text.clone()))}
                >
                    { choice.start.label() }
                </button>
            }
        });
        let onkeydown = ctx.link().batch_callback(|e: KeyboardEvent| {
            if e.key() != "Escape" {
                return None;
            }
            e.prevent_default();
            Some(Msg::Cancel)
        });
        html! {
            <div
                ref={self.menu.clone()}
                role="group"
                aria-label="Start this line"
                tabindex="-1"
                {onkeydown}
            >
                <p>
                    if let Some(reason) = &start.waited_for {
                        { format!("This line waited for {reason}. ") }
                    }
                    if choices.is_empty() {
                        { "Only a command that follows another can start earlier." }
                    } else {
                        { "Start this line:" }
                    }
                </p>
                { for buttons }
            </div>
        }
    }
}

impl Component for StartMenu {
    type Message = Msg;
    type Properties = Props;

    fn create(_ctx: &Context<Self>) -> Self {
        StartMenu::default()
    }

    fn update(&mut self, ctx: &Context<Self>, message: Msg) -> bool {
        let props = ctx.props();
        match message {
            Msg::Toggle if self.choices.is_none() => {
                let script = props.model.get().script().ok();
                self.choices = script.map(|script| script.start_choices(props.start.line));
                return true;
            }
            Msg::FocusMoved(target) => {
                if self
                    .root
                    .get()
                    .is_some_and(|root| root.contains(target.as_ref()))
                {
                    return false;
                }
            }
            Msg::Choose(text) => {
                let area = self.focus_text();
                if !area.is_some_and(|area| type_difference(&area, &text)) {
                    props.on_command.emit(ScriptCommand::Edit(text));
                }
            }
            Msg::Toggle | Msg::Cancel => {
                self.focus_text();
            }
        }
        self.choices.take().is_some()
    }

    fn rendered(&mut self, _ctx: &Context<Self>, _first: bool) {
        if let Some(menu) = self.menu.cast::<HtmlElement>()
            && menu.matches(":focus-within") == Ok(false)
        {
            let _ = menu.focus();
        }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let time = short_time(props.start.at_us);
        let onfocusout = ctx.link().callback(|e: FocusEvent| {
            Msg::FocusMoved(e.related_target().map(JsCast::unchecked_into))
        });
        html! {
            <div class="line-start" ref={self.root.clone()} {onfocusout}>
                <button
                    class={classes!(props.start.waited_for.is_some().then_some("waited"))}
                    aria-label={format!("Line {} starts at {time}", props.start.line)}
                    aria-expanded={self.choices.is_some().to_string()}
                    title="Choose when this line starts"
                    tabindex={if props.is_current { "0" } else { "-1" }}
                    disabled={props.is_disabled}
                    onclick={ctx.link().callback(|_| Msg::Toggle)}
                >
                    { time }
                </button>
                if let Some(choices) = &self.choices {
                    { self.render_choices(ctx, choices) }
                }
            </div>
        }
    }
}
