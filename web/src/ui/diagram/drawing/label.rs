//! The field on an arrow in which the user types the message's text.

use crate::platform;
use lightcone_diagram::scene::Point;
use lightcone_model::features::branches::BranchCommand;
use lightcone_model::page::command::Command;
use lightcone_model::session::{DrawCommand, LanePoint};
use web_sys::HtmlInputElement;
use yew::prelude::*;

#[derive(Clone, PartialEq)]
pub(super) struct MessageLabel {
    pub send_point: LanePoint,
    pub at: Point,
    pub text: String,
    /// A new arrow's label opens unasked, so it has no button that the next click could hit.
    pub can_delete: bool,
}

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub label: MessageLabel,
    pub on_command: Callback<Command>,
    pub on_close: Callback<()>,
}

/// Saves the text when it loses the focus.
#[component]
pub(super) fn MessageLabelField(
    Props {
        label,
        on_command,
        on_close,
    }: &Props,
) -> Html {
    let field = use_node_ref();
    use_effect_with((label.clone(), field.clone()), |(label, field)| {
        if let Some(field) = field.cast::<HtmlInputElement>() {
            field.set_value(&label.text);
            let _ = field.focus();
            field.select();
        }
    });
    let delete = Command::Draw(DrawCommand::Delete(label.send_point));
    let onblur = {
        let label = label.clone();
        let on_command = on_command.clone();
        let on_close = on_close.clone();
        move |e: FocusEvent| {
            let text = e.target_unchecked_into::<HtmlInputElement>().value();
            if text != label.text {
                on_command.emit(DrawCommand::Rename(label.send_point, text).into());
            }
            on_close.emit(());
        }
    };
    let onkeydown = {
        let text = label.text.clone();
        let on_command = on_command.clone();
        let delete = delete.clone();
        move |e: KeyboardEvent| {
            let field: HtmlInputElement = e.target_unchecked_into();
            // Until the user types or moves the caret, keys apply to the arrow.
            let untouched =
                field.value() == text && field.selection_start() != field.selection_end();
            match e.key().as_str() {
                "Enter" if !e.is_composing() => {}
                "Escape" => field.set_value(&text),
                "Delete" if untouched => on_command.emit(delete.clone()),
                "z" if untouched && (e.ctrl_key() || e.meta_key()) => {
                    on_command.emit(BranchCommand::Undo.into())
                }
                _ => return,
            }
            e.prevent_default();
            platform::focus_selector("#diagram");
        }
    };
    let onclick = on_command.reform(move |_| {
        platform::focus_selector("#diagram");
        delete.clone()
    });
    html! {
        <div class="arrow-label" style={format!("--x:{}px;top:{}px", label.at.0, label.at.1)}>
            <input
                type="text"
                ref={field}
                aria-label="Message text"
                autocomplete="off"
                autocapitalize="off"
                {onblur}
                {onkeydown}
            />
            // Taking the focus would close the field before the click arrives.
            if label.can_delete {
                <button
                    aria-label="Delete message"
                    onmousedown={|e: MouseEvent| e.prevent_default()}
                    {onclick}
                >
                    { "Delete" }
                </button>
            }
        </div>
    }
}
