//! The console's input line, a combobox with completions.
//!
//! A large component: any key may change the text, caret, completions and history position together.

use super::output;
use lightcone_core::scenario::console::Completion;
use lightcone_model::Model;
use lightcone_model::command::Command;
use lightcone_model::console::SharedConsoleLog;
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

/// Commands that the page handles itself.
const PAGE_COMMANDS: [(&str, &str); 2] = [("help", "Lists the commands."), ("clear", "Clears the console.")];

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub log: SharedConsoleLog,
    /// On a small screen the console is in a tab and always shown.
    pub open: bool,
    pub on_command: Callback<Command>,
}

#[derive(Default)]
pub(crate) struct Console {
    input: NodeRef,
    completion_list: NodeRef,
    output: NodeRef,
    completions: Vec<Completion>,
    selected: Option<usize>,
    /// Index in the history, while browsing it.
    history_index: Option<usize>,
    /// The input from before browsing.
    draft: String,
    needs_focus: bool,
}

pub(crate) enum Msg {
    Input,
    Key(KeyboardEvent),
    /// A completion was clicked.
    Accept(usize),
    /// The field lost the focus.
    Blur,
}

impl Component for Console {
    type Message = Msg;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        Console { needs_focus: ctx.props().open, ..Console::default() }
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &Props) -> bool {
        self.needs_focus |= ctx.props().open && !old.open;
        true
    }

    fn rendered(&mut self, _ctx: &Context<Self>, _first: bool) {
        if std::mem::take(&mut self.needs_focus)
            && let Some(input) = self.input.cast::<HtmlInputElement>()
        {
            let _ = input.focus();
        }
        let list = self.completion_list.cast::<Element>();
        if let Some(option) = list.and_then(|l| l.query_selector("[aria-selected=true]").ok().flatten()) {
            option.scroll_into_view_with_bool(false);
        }
        if let Some(lines) = self.output.cast::<Element>() {
            lines.set_scroll_top(lines.scroll_height());
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let Some(input) = self.input.cast::<HtmlInputElement>() else { return false };
        match msg {
            Msg::Input => {
                self.history_index = None;
                self.update_completions(ctx, &input);
                if input.value().trim().is_empty() {
                    self.completions.clear();
                }
            }
            Msg::Key(e) => return self.on_key(ctx, &input, &e),
            Msg::Accept(i) => self.accept_completion(ctx, &input, i),
            Msg::Blur => self.close_completions(),
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let s = props.model.get();
        let log = props.log.0.borrow();
        let link = ctx.link();
        let expanded = !self.completions.is_empty();
        let active = self.selected.map(|i| format!("console-{i}"));
        html! {
            <section class={classes!("console", props.open.then_some("open"))} aria-label="Console">
                if !log.entries.is_empty() {
                    <div class="lines" role="log" aria-label="Console output" tabindex="0" ref={self.output.clone()}>
                        <ol>{ for log.entries.iter().map(|e| output::render_entry(&s, e)) }</ol>
                    </div>
                }
                <div class="prompt">
                    <span aria-hidden="true">{ "›" }</span>
                    <input type="text" ref={self.input.clone()} role="combobox" aria-label="Command line"
                        aria-autocomplete="list" aria-expanded={expanded.to_string()} aria-controls="console-list"
                        aria-activedescendant={active} autocomplete="off" autocapitalize="off" spellcheck="false"
                        placeholder={format!("{} … help (Tab to complete, ↑ for history)", example_command(&s))}
                        oninput={link.callback(|_| Msg::Input)} onkeydown={link.callback(move |e| intercept_key(e, expanded))}
                        onblur={link.callback(|_| Msg::Blur)} />
                    <button class="plain shut-console" aria-label="Close the console" title="Close the console (Esc)"
                        onclick={props.on_command.reform(|_| Command::Console { open: false })}>{ "×" }</button>
                    { self.render_completions(ctx) }
                </div>
            </section>
        }
    }
}

fn example_command(s: &lightcone_model::session::Session) -> String {
    let Some(operation) = s.lab().spec().operations.first() else { return format!("crash {}", s.run().names()[0]) };
    let processes = s.run().scenario().processes();
    let process = processes.iter().find(|p| operation.is_taken_by(p.role));
    format!("{} {}", process.map_or("", |p| p.name.as_str()), operation.name)
}

/// Prevents a key's default immediately, because Yew may handle the message too late.
fn intercept_key(e: KeyboardEvent, expanded: bool) -> Msg {
    let is_handled = match e.key().as_str() {
        "Tab" => expanded && !e.shift_key(),
        key => ["Enter", "ArrowUp", "ArrowDown", "Escape"].contains(&key),
    };
    if is_handled {
        e.prevent_default();
        e.stop_propagation();
    }
    Msg::Key(e)
}

/// The caret as a byte offset. The browser counts UTF-16 units.
fn caret_byte_offset(input: &HtmlInputElement, text: &str) -> usize {
    let units = input.selection_start().ok().flatten().unwrap_or(u32::MAX) as usize;
    let mut units_seen = 0;
    for (i, c) in text.char_indices() {
        if units_seen >= units {
            return i;
        }
        units_seen += c.len_utf16();
    }
    text.len()
}

fn set_text_and_caret(input: &HtmlInputElement, text: &str, caret: usize) {
    input.set_value(text);
    let units = text[..caret].encode_utf16().count() as u32;
    let _ = input.set_selection_range(units, units);
}

impl Console {
    fn close_completions(&mut self) {
        self.completions.clear();
        self.selected = None;
    }

    fn update_completions(&mut self, ctx: &Context<Self>, input: &HtmlInputElement) {
        let text = input.value();
        let caret = caret_byte_offset(input, &text);
        let mut found = ctx.props().model.get().run().scenario().complete_line(&text, caret);
        let head = text[..caret].trim_start();
        if !head.contains(char::is_whitespace) {
            let page_commands = PAGE_COMMANDS.iter().filter(|(word, _)| word.starts_with(head));
            found.extend(page_commands.map(|(word, description)| Completion {
                text: (*word).to_string(),
                from: caret - head.len(),
                says: description,
            }));
        }
        // Omit words that are already typed in full.
        found.retain(|c| text[c.from..caret] != c.text);
        (self.completions, self.selected) = (found, None);
    }

    fn accept_completion(&mut self, ctx: &Context<Self>, input: &HtmlInputElement, i: usize) {
        let Some(Completion { text, from, .. }) = self.completions.get(i).cloned() else { return };
        let line = input.value();
        let end = caret_byte_offset(input, &line);
        let gap = if text.ends_with(['=', '/', '?', '}']) || line[end..].starts_with(' ') { "" } else { " " };
        let head = format!("{}{text}{gap}", &line[..from.min(end)]);
        set_text_and_caret(input, &format!("{head}{}", &line[end..]), head.len());
        self.update_completions(ctx, input);
    }

    /// Returns whether to render.
    fn on_key(&mut self, ctx: &Context<Self>, input: &HtmlInputElement, e: &KeyboardEvent) -> bool {
        let count = self.completions.len();
        match e.key().as_str() {
            "Enter" => match self.selected {
                Some(i) => self.accept_completion(ctx, input, i),
                None => self.submit_line(ctx, input),
            },
            // Without completions, Tab moves the focus as usual.
            "Tab" if count > 0 && !e.shift_key() => self.accept_completion(ctx, input, self.selected.unwrap_or(0)),
            "ArrowDown" if self.history_index.is_some() => self.browse_history(ctx, input, false),
            "ArrowUp" if self.history_index.is_some() || self.selected.is_none() => {
                self.browse_history(ctx, input, true)
            }
            "ArrowDown" if count == 0 => {
                self.update_completions(ctx, input);
                self.selected = (!self.completions.is_empty()).then_some(0);
            }
            "ArrowDown" => self.selected = Some(self.selected.map_or(0, |i| (i + 1) % count)),
            "ArrowUp" => self.selected = self.selected.and_then(|i| i.checked_sub(1)),
            "Escape" if count > 0 => self.close_completions(),
            "Escape" => {
                let _ = input.blur();
                ctx.props().on_command.emit(Command::Console { open: false });
            }
            _ => return false,
        }
        e.prevent_default();
        e.stop_propagation();
        true
    }

    fn submit_line(&mut self, ctx: &Context<Self>, input: &HtmlInputElement) {
        ctx.props().on_command.emit(Command::ConsoleLine(input.value()));
        set_text_and_caret(input, "", 0);
        self.history_index = None;
        self.close_completions();
    }

    /// Steps through the history.
    fn browse_history(&mut self, ctx: &Context<Self>, input: &HtmlInputElement, back: bool) {
        let log = ctx.props().log.0.borrow();
        let len = log.history.len();
        if self.history_index.is_none() {
            self.draft = input.value();
        }
        let at = self.history_index.unwrap_or(len).min(len);
        let next = if back { at.saturating_sub(1) } else { at + 1 };
        let (line, history_index) = match log.history.get(next) {
            Some(line) => (line.clone(), Some(next)),
            None => (self.draft.clone(), None),
        };
        self.history_index = history_index;
        set_text_and_caret(input, &line, line.len());
        drop(log);
        self.close_completions();
    }

    fn render_completions(&self, ctx: &Context<Self>) -> Html {
        let option = |(i, c): (usize, &Completion)| {
            // Pressing must not take the focus from the line.
            let press = ctx.link().callback(move |e: PointerEvent| {
                e.prevent_default();
                Msg::Accept(i)
            });
            html! {
                <li id={format!("console-{i}")} role="option" aria-selected={(self.selected == Some(i)).to_string()}
                    onpointerdown={press} onmousedown={|e: MouseEvent| e.prevent_default()}>
                    <code>{ &c.text }</code><span>{ c.says }</span>
                </li>
            }
        };
        html! {
            <ul id="console-list" role="listbox" aria-label="Completions" ref={self.completion_list.clone()} hidden={self.completions.is_empty()}>
                { for self.completions.iter().enumerate().map(option) }
            </ul>
        }
    }
}
