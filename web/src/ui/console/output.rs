//! Renders the results of console lines.

use lightcone_core::protocol::ProcessInfo;
use lightcone_core::scenario::console::COMMANDS;
use lightcone_core::spec::HttpRoute;
use lightcone_model::console::{ConsoleEntry, ConsoleResult, record_still_matches, reply_to};
use lightcone_model::descriptions::event_description;
use lightcone_model::session::Session;
use yew::prelude::*;

pub(super) fn render_entry(s: &Session, entry: &ConsoleEntry) -> Html {
    let (class, message) = match &entry.result {
        ConsoleResult::SyntaxError(column, message) => return render_error(&entry.line, *column, message),
        ConsoleResult::Refused(message) => ("refused", html! { { message } }),
        ConsoleResult::NoRecord => ("done", html! { { "done" } }),
        ConsoleResult::Help => ("done", render_help(s)),
        ConsoleResult::Recorded(id, known) if !record_still_matches(s, *id, *known) => {
            ("gone", html! { { "no longer in this run" } })
        }
        ConsoleResult::Recorded(id, _) => match reply_to(s, *id) {
            Some(reply) => {
                ("reply", html! { { format!("{} — {}", event_description(s, *id), event_description(s, reply)) } })
            }
            None => ("done", html! { { event_description(s, *id) } }),
        },
    };
    html! { <li {class}><code>{ &entry.line }</code><div>{ message }</div></li> }
}

/// A line with its error marked and explained.
fn render_error(line: &str, column: usize, message: &str) -> Html {
    let at = line.char_indices().nth(column.saturating_sub(1)).map_or(line.len(), |(i, _)| i);
    let (head, tail) = line.split_at(at);
    let first = tail.chars().next().map_or(0, char::len_utf8);
    let end = tail.find(char::is_whitespace).unwrap_or(tail.len()).max(first);
    let (marked, rest) = if tail.is_empty() { ("\u{a0}", "") } else { tail.split_at(end) };
    html! {
        <li class="wrong">
            <code>{ head }<mark>{ marked }</mark>{ rest }</code>
            <div>{ format!("column {column}: {message}") }</div>
        </li>
    }
}

fn first_process_with_role<'a>(processes: &'a [ProcessInfo], roles: &[&str]) -> &'a str {
    let fits = |p: &&ProcessInfo| roles.is_empty() || roles.contains(&p.role);
    processes.iter().find(fits).map_or("", |p| p.name.as_str())
}

fn http_usage(route: &HttpRoute, processes: &[ProcessInfo]) -> String {
    let keys = |keys: &[lightcone_core::spec::HttpKey], separator: &str| {
        keys.iter().map(|k| k.name).collect::<Vec<_>>().join(separator)
    };
    let mut text = format!("{} {} {}", route.method, first_process_with_role(processes, route.at), route.path);
    if !route.query.is_empty() {
        text += &format!("?{}=…", keys(route.query, "=…&"));
    }
    if !route.body.is_empty() {
        text += &format!(" {{\"{}\":…}}", keys(route.body, "\":…,\""));
    }
    text
}

fn render_help(s: &Session) -> Html {
    let spec = s.lab().spec();
    let processes = s.run().scenario().processes();
    let row = |usage: String, description: &str| html! { <><dt><code>{ usage }</code></dt><dd>{ description.to_string() }</dd></> };
    let operation = |o: &lightcone_core::spec::Operation| {
        let mut usage = format!("{} {}", first_process_with_role(&processes, o.at), o.name);
        o.args.iter().for_each(|p| usage += &format!(" {}", p.name));
        row(usage, o.says)
    };
    let route = |f: &HttpRoute| row(http_usage(f, &processes), spec.operation(f.operation).map_or("", |o| o.says));
    html! {
        <dl>
            { for spec.operations.iter().map(operation) }
            { for spec.http.iter().map(route) }
            { for COMMANDS.iter().map(|v| row(v.usage.into(), v.says)) }
            { row("clear".into(), "Clears the console.") }
        </dl>
    }
}
