//! Keeps the editor's text and marks in step with the run.

use crate::platform::Editor;
use lightcone_model::features::program::ProgramCommand;
use lightcone_model::page::jobs::to_json;
use lightcone_spec::ProgramError;
use lightcone_trace::debugger::{Handler, LineNote};
use serde::Serialize;
use std::rc::Rc;
use yew::prelude::*;

/// What `markHandler` of `static/python/editor.js` reads.
#[derive(Default, Serialize)]
struct HandlerMarks<'a> {
    /// The line to scroll to.
    line: u32,
    ran: &'a [u32],
    skipped: &'a [u32],
    notes: Vec<(u32, &'a str)>,
}

impl HandlerMarks<'_> {
    fn new(Handler { trace, .. }: &Handler) -> HandlerMarks<'_> {
        let notes = trace.arguments.iter().chain(&trace.conditions);
        let mut notes: Vec<(u32, &str)> = notes
            .map(|LineNote { line, text }| (*line, text.as_str()))
            .collect();
        if !trace.is_complete && trace.line > 0 {
            notes.push((trace.line, "long: only its start is marked"));
        }
        let raised = trace
            .failure
            .as_ref()
            .and_then(|failure| failure.traceback.last());
        HandlerMarks {
            line: raised.map_or(trace.line, |frame| frame.line),
            ran: &trace.ran,
            skipped: &trace.skipped,
            notes,
        }
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    /// Set once the editor has been downloaded.
    pub editor: UseStateHandle<Option<Editor>>,
    pub text: AttrValue,
    pub error: Option<ProgramError>,
    /// The handler of the current event.
    pub handler: Option<Rc<Handler>>,
    /// Whether the user has selected that event.
    pub is_selected: bool,
    /// The text whose differences are shown.
    pub original: Option<&'static str>,
    pub on_command: Callback<ProgramCommand>,
}

#[component]
pub(super) fn CodeEditor(props: &Props) -> Html {
    let parent = use_node_ref();
    let failed = use_state(|| false);

    // Download and open the editor once its parent is mounted.
    use_effect_with(parent.clone(), {
        let editor = props.editor.clone();
        let text = props.text.clone();
        let on_command = props.on_command.clone();
        let failed = failed.clone();
        move |parent| {
            let Some(parent) = parent.cast() else { return };
            let [select, go_to] =
                [ProgramCommand::SelectLine, ProgramCommand::GoToLine].map(|command| {
                    let callback = on_command.reform(command);
                    move |line| callback.emit(line)
                });
            let [save, edit] = [ProgramCommand::Type, ProgramCommand::Edit].map(|command| {
                let callback = on_command.reform(command);
                move |text| callback.emit(text)
            });
            yew::platform::spawn_local(async move {
                let opened = Editor::open(&parent, &text, save, edit, select, go_to).await;
                failed.set(opened.is_none());
                editor.set(opened);
            });
        }
    });
    let editor = &*props.editor;
    let text = &props.text;

    use_effect_with(editor.clone(), |editor| {
        let editor = editor.clone();
        move || {
            if let Some(editor) = editor {
                editor.destroy();
            }
        }
    });

    // Yew does not render the editor, so effects pass on the text, the marks and the original.
    use_effect_with(
        (editor.clone(), text.clone(), props.error.clone()),
        |(editor, text, error)| {
            let Some(editor) = editor else { return };
            editor.show(text);
            let (line, message) = error
                .as_ref()
                .map_or((1, ""), |error| (error.line, &error.message));
            editor.mark_error(line, message);
        },
    );
    use_effect_with(
        (
            editor.clone(),
            text.clone(),
            props.handler.clone(),
            props.is_selected,
        ),
        |(editor, _, handler, is_selected)| {
            let Some(editor) = editor else { return };
            let marks = handler
                .as_deref()
                .map(HandlerMarks::new)
                .unwrap_or_default();
            editor.mark_handler(&to_json(&marks), *is_selected);
        },
    );
    use_effect_with((editor.clone(), props.original), |(editor, original)| {
        if let Some(editor) = editor {
            editor.compare_with(*original);
        }
    });

    html! {
        <>
            if *failed {
                <p class="code-error" role="alert">
                    { "The editor could not be downloaded. Reload the page to try again." }
                </p>
            }
            <div
                class="editor"
                ref={parent}
            />
        </>
    }
}
