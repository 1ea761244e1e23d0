//! The list of a report's paragraphs and figures.

use super::questions::Questions;
use crate::ui::controls::{TextField, send, send_once};
use lightcone_model::Model;
use lightcone_model::features::documents::report::{Block, BlockId, ReportEdit, ReportEditor};
use lightcone_model::page::command::Command;
use lightcone_trace::RecordId;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, ScrollIntoViewOptions, ScrollLogicalPosition};
use yew::prelude::*;

const PARAGRAPH_HINT: &str = "Your text, in Markdown. “Figure 1” stays with its figure.";

/// Asks for the focus in the latest block. A new number repeats a request.
#[derive(Clone, Copy, Default, PartialEq)]
pub(super) struct FocusRequest {
    number: u32,
    selector: &'static str,
}

impl FocusRequest {
    pub(super) fn after(self, edit: &ReportEdit) -> FocusRequest {
        // An element loses the focus when it is moved.
        let selector = match edit {
            ReportEdit::AddParagraph(_) => "textarea",
            ReportEdit::MoveUp(_) => ".up",
            ReportEdit::MoveDown(_) => ".down",
            _ => return self,
        };
        FocusRequest {
            number: self.number + 1,
            selector,
        }
    }
}

#[derive(Properties)]
pub(super) struct Props {
    pub editor: Rc<RefCell<ReportEditor>>,
    pub model: Model,
    pub focus: FocusRequest,
    pub on_edit: Callback<ReportEdit>,
    pub on_command: Callback<Command>,
}

/// The editor changes behind its pointer.
impl PartialEq for Props {
    fn eq(&self, _: &Self) -> bool {
        false
    }
}

#[derive(Default)]
pub(super) struct BlockList {
    list: NodeRef,
    /// The events that the user has chosen for each figure's next question.
    picked: BTreeMap<BlockId, [Option<RecordId>; 2]>,
    focused: FocusRequest,
    /// The block that the list has scrolled to.
    shown: Option<BlockId>,
}

impl BlockList {
    fn find(&self, block: BlockId, selector: &str) -> Option<HtmlElement> {
        let selector = format!("[data-block='{block}'] {selector}");
        let found = self.list.cast::<Element>()?.query_selector(&selector);
        found.ok()??.dyn_into().ok()
    }

    fn render_block(
        &self,
        ctx: &Context<Self>,
        editor: &ReportEditor,
        block: &Block,
        name: &str,
    ) -> Html {
        let (id, on_edit) = (block.id, &ctx.props().on_edit);
        let (field, placeholder) = match block.figure {
            Some(_) => (format!("Caption of {name}"), "What the figure shows"),
            None => (name.into(), PARAGRAPH_HINT),
        };
        html! {
            <li key={id} data-block={id.to_string()}>
                <button
                    class="link"
                    aria-label={format!("Add a paragraph before {name}")}
                    onclick={send_once(on_edit, ReportEdit::AddParagraph(Some(id)))}
                >
                    { "+ Paragraph" }
                </button>
                <div class="report-block">
                    { render_heading(ctx.props(), editor, id, name) }
                    <TextField
                        name={field}
                        rows=4
                        value={editor.text_of(block)}
                        {placeholder}
                        is_prose=true
                        on_input={on_edit.reform(move |text| ReportEdit::Text(id, text))}
                    />
                    { self.render_questions(ctx, editor, block) }
                </div>
            </li>
        }
    }

    fn render_questions(
        &self,
        ctx: &Context<Self>,
        editor: &ReportEditor,
        block: &Block,
    ) -> Option<Html> {
        let (id, figure) = (block.id, block.figure.as_ref()?);
        let (run, drawn) = editor.drawn_run(figure)?;
        let session = ctx.props().model.get();
        let questions = Questions {
            block: id,
            run,
            drawn: &drawn,
            asked: &figure.questions,
            session: figure.shows_run_of(&session).then_some(&session),
            picked: self.picked.get(&id).copied().unwrap_or_default(),
            on_pick: ctx.link().callback(move |pick| (id, pick)),
            on_edit: &ctx.props().on_edit,
        };
        Some(questions.render())
    }
}

/// A block's name, with the buttons that update, move and remove it.
fn render_heading(props: &Props, editor: &ReportEditor, id: BlockId, name: &str) -> Html {
    let blocks = &editor.draft.blocks;
    let [is_first, is_last] =
        [blocks.first(), blocks.last()].map(|end| end.is_some_and(|end| end.id == id));
    let icon =
        |sign: &str, class: &'static str, label: String, edit: ReportEdit, disabled: bool| {
            let onclick = send_once(&props.on_edit, edit);
            html! {
                <button class={classes!("plain", class)} aria-label={label} {disabled} {onclick}>
                    { sign }
                </button>
            }
        };
    let up = icon(
        "↑",
        "up",
        format!("Move {name} up"),
        ReportEdit::MoveUp(id),
        is_first,
    );
    let down = icon(
        "↓",
        "down",
        format!("Move {name} down"),
        ReportEdit::MoveDown(id),
        is_last,
    );
    let remove = icon(
        "×",
        "",
        format!("Remove {name}"),
        ReportEdit::Remove(id),
        false,
    );
    html! {
        <header>
            <b>{ name }</b>
            if editor.outdated.contains(&id) {
                <button
                    title="Its run has changed. This draws the figure again."
                    aria-label={format!("Update {name}")}
                    onclick={send(&props.on_command, Command::UpdateFigure(id))}
                >
                    { "Update" }
                </button>
            }
            { up }
            { down }
            { remove }
        </header>
    }
}

impl Component for BlockList {
    /// Selects the first (0) or the second (1) event of a figure's next question.
    type Message = (BlockId, (usize, RecordId));
    type Properties = Props;

    fn create(_ctx: &Context<Self>) -> Self {
        BlockList::default()
    }

    fn update(&mut self, _ctx: &Context<Self>, (block, (side, event)): Self::Message) -> bool {
        self.picked.entry(block).or_default()[side] = Some(event);
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, _is_first: bool) {
        let Some(latest) = ctx.props().editor.borrow().latest else {
            return;
        };
        // Nothing scrolls before the dialog is shown.
        let block = self.find(latest, ".report-block");
        if let Some(block) =
            block.filter(|block| self.shown != Some(latest) && block.offset_height() > 0)
        {
            self.shown = Some(latest);
            let options = ScrollIntoViewOptions::new();
            options.set_block(ScrollLogicalPosition::Nearest);
            block.scroll_into_view_with_scroll_into_view_options(&options);
        }
        let focus = ctx.props().focus;
        if std::mem::replace(&mut self.focused, focus) != focus
            && let Some(element) = self.find(latest, focus.selector)
        {
            let _ = element.focus();
        }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let editor = ctx.props().editor.borrow();
        let (mut paragraphs, mut figures) = (0, 0);
        let items = editor.draft.blocks.iter().map(|block| {
            let (noun, count) = match block.figure {
                Some(_) => ("Figure", &mut figures),
                None => ("Paragraph", &mut paragraphs),
            };
            *count += 1;
            self.render_block(ctx, &editor, block, &format!("{noun} {count}"))
        });
        html! {
            <ol class="report-blocks" aria-label="Paragraphs and figures" ref={&self.list}>
                { for items }
            </ol>
        }
    }
}
