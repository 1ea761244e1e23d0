//! The script's text area. Copies of the text lie behind it, and put colours, marks and
//! completions at their lines.
//!
//! A large component: any key may change the text, the caret and the completions together.

use super::completions::Completions;
use super::lines::ScriptLines;
use super::text_area::{caret, set_caret, set_text, type_difference};
use lightcone_model::Model;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::features::script::{ScriptCommand, ScriptView};
use std::cell::Cell;
use std::rc::Rc;
use web_sys::{Element, HtmlTextAreaElement};
use yew::prelude::*;

/// Lines that show or hide the list of commands, and do not stay in the text.
const PANEL_COMMANDS: [(&str, bool); 2] = [("help\n", true), ("clear\n", false)];

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub view: Rc<ScriptView>,
    pub on_command: Callback<ScriptCommand>,
    pub on_help: Callback<bool>,
    /// Gets Undo and Redo while the browser has no typing of its own to undo.
    #[prop_or_default]
    pub on_undo: Callback<BranchCommand>,
    pub children: Html,
}

#[derive(Default)]
pub(crate) struct ScriptEditor {
    area: NodeRef,
    scroller: NodeRef,
    completions: Completions,
    /// Edits that the page has not shown yet. Writing one back would undo the keys typed since.
    pending: Vec<String>,
    shown: Option<Rc<ScriptView>>,
    /// Whether the user has typed since the page last replaced the text.
    has_typed: Rc<Cell<bool>>,
}

pub(crate) enum Msg {
    Input { is_typing: bool },
    Complete,
    NewLine,
    Click,
    SelectNext { is_forward: bool },
    Accept(usize),
    CaretMoved,
    Dismiss,
    Close,
    FocusEnd,
}

/// Removes a line of [`PANEL_COMMANDS`] that has just been finished, and returns whether it shows
/// the help.
fn take_panel_command(area: &HtmlTextAreaElement) -> Option<bool> {
    let mut text = area.value();
    let caret = caret(area);
    let finished = text.get(..caret)?.split_inclusive('\n').next_back()?;
    let (line, shows_help) = PANEL_COMMANDS
        .into_iter()
        .find(|(line, _)| *line == finished)?;
    text.replace_range(caret - line.len()..caret, "");
    set_text(area, &text, caret - line.len());
    Some(shows_help)
}

fn focus_end(area: &HtmlTextAreaElement) {
    let _ = area.focus();
    let _ = area.set_selection_range(u32::MAX, u32::MAX);
}

/// A copy of the text up to a line, which is marked. With a column, so is the word there.
fn line_mark(text: &str, number: usize, column: Option<usize>) -> Html {
    let start: usize = text
        .split_inclusive('\n')
        .take(number - 1)
        .map(str::len)
        .sum();
    let line = text[start..].lines().next().unwrap_or_default();
    let word_start = column
        .and_then(|column| line.char_indices().nth(column - 1))
        .map_or(line.len(), |(i, _)| i);
    let (head, tail) = line.split_at(word_start);
    let (word, rest) = tail.split_at(tail.find([' ', ',']).unwrap_or(tail.len()));
    html! {
        <div class="copy" aria-hidden="true">
            { &text[..start] }
            <div class={classes!("marked", column.map(|_| "faulty"))}>
                <span>{ head }</span>
                <u>{ word }</u>
                <span>{ rest }</span>
            </div>
        </div>
    }
}

impl ScriptEditor {
    fn report_edit(&mut self, props: &Props, area: &HtmlTextAreaElement) {
        let text = area.value();
        self.pending.push(text.clone());
        props.on_command.emit(ScriptCommand::Edit(text));
    }

    fn complete(&mut self, props: &Props, area: &HtmlTextAreaElement, is_requested: bool) {
        let text = area.value();
        let (head, rest) = text.split_at(text.floor_char_boundary(caret(area)));
        let is_line_start = head.is_empty() || head.ends_with('\n');
        let is_before_word = rest.starts_with(char::is_alphanumeric);
        let is_offered = !is_line_start && !is_before_word;

        self.completions = if is_requested || is_offered {
            Completions::at(
                &text,
                head.len(),
                props.model.get().run().scenario(),
                &props.view.history,
            )
        } else {
            Completions::default()
        };
    }

    fn offer_common_commands(&mut self, props: &Props, area: &HtmlTextAreaElement) {
        let text = area.value();
        let (head, rest) = text.split_at(text.floor_char_boundary(caret(area)));
        let is_line_start = head.is_empty() || head.ends_with('\n');
        let is_line_end = rest.is_empty() || rest.starts_with('\n');

        // Offer commands only if the text is the open run's script. With an error, or in an
        // experiment, the open run may be of another lab.
        let session = props.model.get();
        let is_line_empty = is_line_start && is_line_end;
        if is_line_empty && session.script_text().trim_end() == props.view.text.trim_end() {
            self.completions = Completions::for_empty_line(head.len(), session.run().scenario());
        }
    }

    /// Decides at once, because Yew may handle a message too late to prevent a key's default.
    fn key_callback(&self, ctx: &Context<Self>) -> Callback<KeyboardEvent> {
        let is_open = !self.completions.items.is_empty();
        let is_active = self.completions.is_active();
        let selected = self.completions.selected;
        let has_typed = Rc::clone(&self.has_typed);
        let on_undo = ctx.props().on_undo.clone();
        ctx.link().batch_callback(move |e: KeyboardEvent| {
            // The browser's own history would lead to another item's text, or nowhere.
            if (e.ctrl_key() || e.meta_key())
                && e.key().eq_ignore_ascii_case("z")
                && !has_typed.get()
            {
                e.prevent_default();
                on_undo.emit(if e.shift_key() {
                    BranchCommand::Redo
                } else {
                    BranchCommand::Undo
                });
            }
            if e.is_composing() || e.shift_key() {
                return None;
            }
            let message = match e.key().as_str() {
                " " if e.ctrl_key() => Msg::Complete,
                "Tab" if is_active => Msg::Accept(selected.unwrap_or(0)),
                "Enter" => Msg::Accept(selected?),
                "ArrowDown" if is_open => Msg::SelectNext { is_forward: true },
                "ArrowUp" if selected.is_some() => Msg::SelectNext { is_forward: false },
                "Escape" if is_active => Msg::Dismiss,
                "Escape" => Msg::Close,
                _ => return None,
            };
            e.prevent_default();
            e.stop_propagation();
            Some(message)
        })
    }

    /// Scrolls an element into view without moving the page.
    fn reveal(&self, selector: &str, container: Option<Element>) -> Option<()> {
        let element = self
            .scroller
            .cast::<Element>()?
            .query_selector(selector)
            .ok()??;

        let container = container.or_else(|| element.parent_element())?;
        let outer = container.get_bounding_client_rect();
        let inner = element.get_bounding_client_rect();
        // Leave out the height of the status lines. They stick to the bottom of the text, and would
        // cover the element.
        let status = container.query_selector("#script-status").ok()?;
        let bottom = outer.bottom() - f64::from(status.map_or(0, |status| status.client_height()));
        let distance = (inner.top() - outer.top()).min(0.0) + (inner.bottom() - bottom).max(0.0);
        container.set_scroll_top(container.scroll_top() + distance.ceil() as i32);
        Some(())
    }
}

impl Component for ScriptEditor {
    type Message = Msg;
    type Properties = Props;

    fn create(_ctx: &Context<Self>) -> Self {
        ScriptEditor::default()
    }

    fn update(&mut self, ctx: &Context<Self>, message: Msg) -> bool {
        let props = ctx.props();
        let Some(area) = self.area.cast::<HtmlTextAreaElement>() else {
            return false;
        };
        match message {
            Msg::Input { is_typing } => {
                self.report_edit(props, &area);
                self.completions = Completions::default();
                if is_typing {
                    self.complete(props, &area, false);
                }
            }
            Msg::NewLine => {
                self.report_edit(props, &area);
                self.completions = Completions::default();
                self.offer_common_commands(props, &area);
            }
            Msg::Click => {
                self.completions = Completions::default();
                self.offer_common_commands(props, &area);
                props.on_command.emit(ScriptCommand::Select(caret(&area)));
            }
            Msg::Complete => self.complete(props, &area, true),
            Msg::SelectNext { is_forward } => self.completions.select_next(is_forward),
            Msg::Accept(index) => {
                if let Some((text, caret)) = self.completions.apply(index, &area.value()) {
                    if type_difference(&area, &text) {
                        set_caret(&area, &text, caret);
                    } else {
                        set_text(&area, &text, caret);
                        ctx.link().send_message(Msg::Input { is_typing: true });
                    }
                }
            }
            Msg::CaretMoved => {
                // Open completions stay if the caret is still where they were offered.
                let keeps_completions =
                    !self.completions.items.is_empty() && self.completions.caret == caret(&area);
                if !keeps_completions {
                    self.completions = Completions::default();
                    props.on_command.emit(ScriptCommand::Select(caret(&area)));
                }
            }
            Msg::Dismiss => self.completions = Completions::default(),
            Msg::Close => props.on_command.emit(ScriptCommand::Show { open: false }),
            Msg::FocusEnd => {
                focus_end(&area);
                self.offer_common_commands(props, &area);
            }
        }
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, _first: bool) {
        let view = &ctx.props().view;
        let Some(area) = self.area.cast::<HtmlTextAreaElement>() else {
            return;
        };
        let before = self.shown.replace(Rc::clone(view));
        let has_text_changed = before
            .as_ref()
            .is_none_or(|before| before.text != view.text);
        let has_line_changed = before
            .as_ref()
            .is_some_and(|before| before.current_line != view.current_line);

        if let Some(last) = self.pending.iter().position(|text| *text == view.text) {
            // The page has caught up with an edit. The area has that text already, or a later one.
            self.pending.drain(..=last);
        } else if has_text_changed {
            // The text was changed elsewhere, and replaces what was typed.
            self.pending.clear();
            area.set_value(&view.text);
            self.has_typed.set(false);
            self.reveal(".marked", self.scroller.cast());
        } else if has_line_changed && area.matches(":focus") == Ok(false) {
            self.reveal(".marked", self.scroller.cast());
        }

        if view.focus_requests > before.map_or(0, |before| before.focus_requests) {
            focus_end(&area);
        }

        // Undo the area's own scrolling: the browser scrolls to the caret before the copy has made
        // the area grow.
        area.set_scroll_top(0);
        self.reveal("#completions:not([hidden])", self.scroller.cast());
        self.reveal("[aria-selected=true]", None);
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let view = &ctx.props().view;
        let link = ctx.link();
        let text = self.pending.last().unwrap_or(&view.text);
        let marked = view
            .error
            .as_ref()
            .map(|error| (error.line, Some(error.column)))
            .or(view.current_line.map(|line| (line, None)));

        let onkeyup = link.batch_callback(|e: KeyboardEvent| {
            ["Arrow", "Page", "Home", "End"]
                .iter()
                .any(|key| e.key().starts_with(key))
                .then_some(Msg::CaretMoved)
        });

        let on_help = ctx.props().on_help.clone();
        let has_typed = Rc::clone(&self.has_typed);
        let oninput = link.callback(move |e: InputEvent| {
            has_typed.set(true);
            // By the time that Yew handles the message, more keys may have moved the caret.
            if let Some(shows_help) = take_panel_command(&e.target_unchecked_into()) {
                on_help.emit(shows_help);
            }
            if e.input_type() == "insertLineBreak" {
                return Msg::NewLine;
            }
            Msg::Input {
                is_typing: e.data().is_some_and(|data| !data.contains('\n')),
            }
        });

        html! {
            <div
                class={classes!(
                    "script-body",
                    self.completions.is_active().then_some("completing")
                )}
                ref={self.scroller.clone()}
            >
                <div class="script-text">
                    <div>{ marked.map(|(line, column)| line_mark(&view.text, line, column)) }</div>
                    <ScriptLines
                        model={ctx.props().model.clone()}
                        text={text.clone()}
                        starts={Rc::clone(&view.starts)}
                        current_line={view.current_line}
                        has_error={view.error.is_some()}
                        on_command={ctx.props().on_command.clone()}
                    />
                    <textarea
                        ref={self.area.clone()}
                        rows="1"
                        aria-label="Script text"
                        aria-describedby="script-status"
                        aria-invalid={view.error.is_some().to_string()}
                        aria-autocomplete="list"
                        aria-controls="completions"
                        aria-activedescendant={self.completions
                            .selected
                            .map(|i| format!("completion-{i}"))}
                        autocomplete="off"
                        autocapitalize="off"
                        autocorrect="off"
                        spellcheck="false"
                        placeholder="A: a, b send m1"
                        {oninput}
                        {onkeyup}
                        onkeydown={self.key_callback(ctx)}
                        onclick={link.callback(|_| Msg::Click)}
                        onblur={link.callback(|_| Msg::Dismiss)}
                    />
                    <div class="above">
                        <div class="copy" aria-hidden="true">
                            { text.get(..self.completions.caret) }
                            { " " }
                        </div>
                        { self.completions.render(&link.callback(Msg::Accept)) }
                    </div>
                </div>
                { ctx.props().children.clone() }
                <div class="below" aria-hidden="true" onclick={link.callback(|_| Msg::FocusEnd)} />
            </div>
        }
    }
}
