//! The coloured copy of a script that shows through its text area, with the time of each line.

use super::start_menu::StartMenu;
use lightcone_labs::BUILT_IN;
use lightcone_model::Model;
use lightcone_model::features::script::{LineStart, ScriptCommand};
use lightcone_script::{Token, TokenKind, highlight};
use std::ops::Range;
use std::rc::Rc;
use yew::prelude::*;

/// Later lines stay plain, so that typing stays fast in a generated script.
const DECORATED_LINES_MAX: usize = 500;

#[derive(Properties)]
pub(super) struct Props {
    pub model: Model,
    pub text: String,
    pub starts: Rc<[LineStart]>,
    pub current_line: Option<usize>,
    pub has_error: bool,
    pub on_command: Callback<ScriptCommand>,
}

/// The model and the callback change in every frame of playback, without an effect on the lines.
impl PartialEq for Props {
    fn eq(&self, other: &Props) -> bool {
        self.text == other.text
            && self.starts == other.starts
            && self.current_line == other.current_line
            && self.has_error == other.has_error
    }
}

fn class_of(kind: TokenKind) -> &'static str {
    match kind {
        TokenKind::Process => "process-word",
        TokenKind::Command => "command-word",
        TokenKind::Comment => "comment-word",
        _ => "value-word",
    }
}

fn render_words(text: &str, line: Range<usize>, tokens: &[Token]) -> Html {
    let first = tokens.partition_point(|token| token.span.end <= line.start);
    let mut parts = Vec::new();
    let mut position = line.start;
    for token in tokens[first..]
        .iter()
        .take_while(|token| token.span.start < line.end)
    {
        // A request's body may span several lines.
        let start = token.span.start.max(line.start);
        let end = token.span.end.min(line.end);
        parts.push(html! { { &text[position..start] } });
        parts.push(html! {
            <span class={class_of(token.kind)}>{ &text[start..end] }</span>
        });
        position = end;
    }
    html! {
        <span aria-hidden="true">{ for parts }{ &text[position..line.end] }</span>
    }
}

#[component]
pub(super) fn ScriptLines(props: &Props) -> Html {
    let text = &props.text;
    let decorated_len = text
        .split_inclusive('\n')
        .take(DECORATED_LINES_MAX)
        .map(str::len)
        .sum();
    let (decorated, plain) = text.split_at(decorated_len);
    let tokens = use_memo(decorated.to_string(), |text| {
        highlight(BUILT_IN, text, Some(props.model.get().run().scenario()))
    });

    let mut rows = Vec::new();
    let mut offset = 0;
    for (number, line) in (1..).zip(decorated.split_inclusive('\n')) {
        let start = props.starts.iter().find(|start| start.line == number);
        rows.push(html! {
            <div>
                if let Some(start) = start {
                    <StartMenu
                        model={props.model.clone()}
                        start={start.clone()}
                        is_current={props.current_line == Some(number)}
                        is_disabled={props.has_error}
                        on_command={props.on_command.clone()}
                    />
                }
                { render_words(text, offset..offset + line.trim_end_matches(['\r', '\n']).len(), &tokens) }
            </div>
        });
        offset += line.len();
    }
    let has_rest = !plain.is_empty() || text.is_empty() || text.ends_with('\n');
    html! {
        <div class="copy script-lines">
            { for rows }
            if has_rest {
                <div aria-hidden="true">{ plain }{ " " }</div>
            }
        </div>
    }
}
