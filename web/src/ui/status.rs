//! The notice and the progress bar.

use crate::ui::controls::send;
use lightcone_model::page::command::Command;
use lightcone_model::page::parts::Part;
use lightcone_model::page::{Page, Progress};
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

/// The notice, and the sign that a command is waiting for its code.
pub(crate) fn notice_view(page: &Page, on_command: &Callback<Command>) -> Html {
    // The interpreter has its own progress bar.
    let is_waiting = page
        .downloads
        .awaited()
        .any(|part| part != Part::Interpreter);
    html! {
        <>
            { render_notice(page, on_command) }
            if is_waiting {
                <label id="part-progress">
                    { "Loading…" }
                    <progress />
                </label>
            }
        </>
    }
}

fn render_notice(page: &Page, on_command: &Callback<Command>) -> Html {
    let Some(text) = page.notices.text() else {
        return html! {
            <div role="status" class="sr" />
        };
    };
    let is_error = page.notices.is_error();
    let select_all = |e: FocusEvent| e.target_unchecked_into::<HtmlTextAreaElement>().select();
    html! {
        <div
            class={classes!("notice", is_error.then_some("bad"))}
            role={if is_error { "alert" } else { "status" }}
        >
            <span>{ text }</span>
            if let Some(text) = page.notices.field() {
                <textarea
                    readonly=true
                    rows="1"
                    aria-label="Text to copy"
                    value={text.to_owned()}
                    onfocus={select_all}
                />
            }
            if let Some((label, command)) = page.notices.button() {
                <button onclick={send(on_command, command)}>{ label }</button>
            }
            <button
                class="plain"
                onclick={send(on_command, Command::DismissNotice)}
                aria-label="Dismiss"
            >
                { "×" }
            </button>
        </div>
    }
}

pub(crate) fn progress_view(page: &Page, on_command: &Callback<Command>) -> Html {
    let Some(Progress {
        description,
        done,
        total,
        text,
    }) = page.progress()
    else {
        return html! {};
    };
    html! {
        <div class="working" role="status">
            <span>{ description }</span>
            <progress
                max={total.max(1).to_string()}
                value={done.to_string()}
                aria-label={description}
            />
            <output>{ text }</output>
            <button onclick={send(on_command, Command::CancelJob)}>{ "Stop" }</button>
        </div>
    }
}
