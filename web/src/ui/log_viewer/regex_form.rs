//! The regular expression form, with a live preview of the first lines.

use crate::ui::controls::{TextField, send, table_head};
use crate::ui::imported::render_file_lines;
use crate::ui::screen::tool_frame;
use lightcone_base::format::pluralize;
use lightcone_log_import::{ClockKind, Execution, ParsedLog};
use lightcone_model::features::imported::ImportedFile;
use lightcone_model::features::log_viewer::LogCommand;
use lightcone_model::features::log_viewer::regex_form::{COMMON_FORMATS, RegexFormState};
use lightcone_model::page::command::Command;
use yew::prelude::*;

/// Events in the preview.
const PREVIEW_EVENTS: usize = 5;
/// Lines of the file shown.
const PREVIEW_LINES: usize = 12;

pub(crate) fn render_regex_form(file: &ImportedFile, on_command: &Callback<Command>) -> Html {
    let viewer = file.log.get();
    let on_command = on_command.reform(Command::Log);
    let form = &viewer.regex_form;
    let preset_button =
        |(name, expression, example): (&'static str, &'static str, &'static str)| {
            let pressed = (form.event_regex == expression).to_string();
            let onclick = send(&on_command, LogCommand::SetEventRegex(expression.into()));
            html! {
                <button aria-pressed={pressed} {onclick}>
                    <b>{ name }</b>
                    <code>{ example }</code>
                </button>
            }
        };
    let field = |name: &str, value: &str, placeholder, set: fn(String) -> LogCommand| {
        regex_field(name, value, placeholder, on_command.reform(set))
    };

    let content = html! {
        <div class="log-ask">
            <div>
                <p class="says">
                    { "Select a format, or write your own regular expression with the groups " }
                    <code>{ "(?<host>…)" }</code>
                    { ", " }
                    <code>{ "(?<event>…)" }</code>
                    { " and, if there is one, " }
                    <code>{ "(?<clock>…)" }</code>
                    { ". Other groups become searchable fields." }
                </p>
                <div class="log-usual">{ for COMMON_FORMATS.map(preset_button) }</div>
                { field("Expression", &form.event_regex, None, LogCommand::SetEventRegex) }
                { field(
                    "Execution delimiter",
                    &form.delimiter_regex,
                    Some("^=== (?<trace>.*) ===$, if there are several"),
                    LogCommand::SetDelimiterRegex,
                ) }
                <div class="log-go">
                    if form.is_matching {
                        <progress aria-label="Parsing the log" />
                        <button onclick={send(&on_command, LogCommand::Stop)}>{ "Stop" }</button>
                    } else {
                        <button class="primary" onclick={send(&on_command, LogCommand::Parse)}>
                            { "Parse log" }
                        </button>
                    }
                </div>
                if let Some(error) = &form.error {
                    <p class="why bad" role="alert">{ error }</p>
                }
            </div>
            <section aria-label="Preview">
                <h3>{ "Preview of the first lines" }</h3>
                <div aria-live="polite">{ render_preview(form) }</div>
                { render_file_lines(file, 0..PREVIEW_LINES, None) }
            </section>
        </div>
    };
    tool_frame(
        "log-format",
        "Log format",
        Html::default(),
        send(&on_command, LogCommand::RegexForm { open: false }),
        content,
    )
}

fn regex_field(
    name: &str,
    value: &str,
    placeholder: Option<&'static str>,
    on_input: Callback<String>,
) -> Html {
    html! {
        <label class="log-field">
            <span>{ name }</span>
            <TextField
                name={name.to_string()}
                value={value.to_string()}
                {placeholder}
                is_transient=true
                {on_input}
            />
        </label>
    }
}

fn render_preview(form: &RegexFormState) -> Html {
    match &form.preview {
        None if form.event_regex.trim().is_empty() => {
            html! {
                <p class="says">{ "Enter an expression to see a preview." }</p>
            }
        }
        None => html! {
            <p class="says">{ "…" }</p>
        },
        Some(Err(error)) => html! {
            <p class="why bad">{ error }</p>
        },
        Some(Ok(log)) => render_parsed_events(log),
    }
}

fn render_parsed_events(log: &ParsedLog) -> Html {
    let Some(execution) = log
        .executions
        .iter()
        .find(|execution| !execution.events.is_empty())
    else {
        let reason = log
            .executions
            .iter()
            .find_map(|execution| execution.impossible.first());
        let reason = reason.map_or_else(
            || "the expression matches nothing".into(),
            |warning| format!("line {}: {}", warning.line, warning.what),
        );
        return html! {
            <p class="why bad">{ format!("No events found: {reason}") }</p>
        };
    };

    let row = |(n, event): (usize, &lightcone_log_import::LogEvent)| {
        html! {
            <tr>
                <th scope="row">{ &execution.hosts[event.host as usize] }</th>
                <td>{ clock_text(execution, n) }</td>
                <td>{ &*event.text }</td>
            </tr>
        }
    };
    let events: usize = log
        .executions
        .iter()
        .map(|execution| execution.events.len())
        .sum();
    html! {
        <div class="scroll">
            <table class="plain-table dense">
                <caption>{ pluralize(events as u64, "event", "events") }</caption>
                { table_head(["Process", "Clock", "Event"]) }
                <tbody>
                    { for execution.events.iter().take(PREVIEW_EVENTS).enumerate().map(row) }
                </tbody>
            </table>
        </div>
    }
}

/// The clock of event `n`: its Lamport value if it has one, or else its vector.
fn clock_text(execution: &Execution, n: usize) -> String {
    match execution.lamport.get(n) {
        Some(value) => value.to_string(),
        None if execution.clocks == ClockKind::Inferred => "none".into(),
        None => {
            let entry =
                |(host, entry): (u32, u64)| format!("{} {entry}", execution.hosts[host as usize]);
            execution.events[n]
                .clock
                .iter()
                .map(entry)
                .collect::<Vec<_>>()
                .join(", ")
        }
    }
}
