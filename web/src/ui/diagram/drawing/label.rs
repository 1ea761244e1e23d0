//! The field on an arrow in which the user types the message's text.

use crate::platform;
use crate::ui::controls::{FieldEdit, TextField};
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

/// Closes when it loses the focus.
#[component]
pub(super) fn MessageLabelField(
    Props {
        label,
        on_command,
        on_close,
    }: &Props,
) -> Html {
    let send_point = label.send_point;
    let delete = Command::Draw(DrawCommand::Delete(send_point));
    let on_edit = on_command
        .reform(move |edit: FieldEdit| edit.command(|text| DrawCommand::Rename(send_point, text)));
    let onkeydown = {
        let text = label.text.clone();
        let on_command = on_command.clone();
        let delete = delete.clone();
        move |e: KeyboardEvent| {
            // Until the user types or moves the caret, keys apply to the arrow.
            let is_untouched = e
                .target_dyn_into::<HtmlInputElement>()
                .is_some_and(|field| {
                    field.value() == text && field.selection_start() != field.selection_end()
                });
            match e.key().as_str() {
                "Delete" if is_untouched => on_command.emit(delete.clone()),
                "z" if is_untouched && (e.ctrl_key() || e.meta_key()) => {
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
        <div
            class="arrow-label"
            style={format!("--x:{}px;top:{}px", label.at.0, label.at.1)}
            onfocusout={on_close.reform(drop)}
            {onkeydown}
        >
            <TextField
                name="Message text"
                value={label.text.clone()}
                {on_edit}
                on_done={Callback::from(|()| platform::focus_selector("#diagram"))}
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
