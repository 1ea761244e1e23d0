//! The panel: the history, the three verdicts, the chart.

use super::chart::HistoryChart;
use crate::ui::controls::{Dropdown, close_dropdown, event_value, picked_files, select_option};
use lightcone_core::base::format::pluralize;
use lightcone_core::consistency::{self, Consistency, KNOSSOS_DIFFERENCES, Verdict, format_verdict};
use lightcone_model::Model;
use lightcone_model::command::Command;
use lightcone_model::history_check::{ConsistencyResult, HistoryCheckModel, HistoryCheckState, HistoryCommand};
use wasm_bindgen::JsCast;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub model: Model,
    pub checker: HistoryCheckModel,
    pub dark: bool,
    pub on_command: Callback<Command>,
}

#[component]
pub(crate) fn HistoryPanel(props: &Props) -> Html {
    let checker = props.checker.get();
    let on_command: Callback<HistoryCommand> = props.on_command.reform(Command::History);
    let (cache_key, lab_has_history) = {
        let s = props.model.get();
        ((s.scenario_cache_key(), s.run().trace().len()), s.lab().capabilities().history)
    };
    // The run's own history updates with the run.
    let follow = (checker.file_name.is_none() && lab_has_history).then_some(cache_key);
    {
        let on_command = on_command.clone();
        use_effect_with(follow, move |follow| {
            if follow.is_some() {
                on_command.emit(HistoryCommand::CheckOpenRun);
            }
        });
    }
    html! {
        <div class="history">
            { render_header(&checker, lab_has_history, &props.on_command) }
            if let Some(error) = &checker.error { <p class="why bad" role="alert">{ error }</p> }
            { render_progress(&checker, &on_command) }
            if checker.history.operations.is_empty() && checker.model.is_workload() {
                { render_verdicts(&checker, &on_command) }
            } else if checker.history.operations.is_empty() {
                if checker.error.is_none() { <p class="empty">{ empty_text(lab_has_history && checker.file_name.is_none()) }</p> }
            } else {
                { render_verdicts(&checker, &on_command) }
                <HistoryChart checker={props.checker.clone()} dark={props.dark} {on_command} />
                if checker.file_name.is_some() {
                    { for checker.history.notes.iter().map(|note| html! { <p class="says">{ format!("Note: {note}.") }</p> }) }
                    if !checker.model.is_workload() && !matches!(checker.model, consistency::Model::Queue | consistency::Model::TotalQueue) { <p class="says">{ KNOSSOS_DIFFERENCES }</p> }
                }
            }
        </div>
    }
}

/// The text of the empty panel.
fn empty_text(lab_has_history: bool) -> &'static str {
    if lab_has_history {
        "No client has made a request yet. Send some requests to check whether the replies are consistent."
    } else {
        "Open a history of calls and returns from your own system to check whether it is consistent."
    }
}

/// Controls for the history's source and model.
fn render_header(checker: &HistoryCheckState, lab_has_history: bool, on_command: &Callback<Command>) -> Html {
    let on_file = {
        let on_command = on_command.clone();
        Callback::from(move |e: Event| {
            on_command.emit(Command::OpenFiles(picked_files(&e)));
        })
    };
    let on_history_command = on_command.reform(Command::History);
    let on_model = on_history_command.reform(|e: Event| {
        let name = event_value(&e);
        HistoryCommand::SetModel(
            consistency::Model::ALL
                .into_iter()
                .find(|model| model.name() == name)
                .unwrap_or(consistency::Model::Register),
        )
    });
    let empty = checker.history.operations.is_empty();
    let save = |as_png: bool, name: &'static str| {
        html! { <button onclick={on_history_command.reform(move |_: MouseEvent| HistoryCommand::Save { as_png })} title="Save this chart as an image">{ name }</button> }
    };
    html! {
        <div class="head">
            <p class="what"><b>{ checker.file_name.clone().unwrap_or_else(|| "Client requests and replies in this run".into()) }</b>
                if !empty { { format!(" · {}", pluralize(checker.history.operations.len() as u64, "operation", "operations")) } }
            </p>
            if checker.file_name.is_some() {
                <label class="row"><span>{ "Check as" }</span>
                    <select aria-label="Check as" onchange={on_model}>
                        { for consistency::Model::ALL.map(|model| select_option(model.name(), model == checker.model, model_display_name(model))) }
                    </select>
                </label>
                if checker.has_diagram { <button onclick={on_history_command.reform(|_| HistoryCommand::ShowDiagram { shown: true })}>{ "Back to diagram" }</button> }
                else if lab_has_history { <button onclick={on_history_command.reform(|_| HistoryCommand::CheckOpenRun)}>{ "Back to this run" }</button> }
            }
            <label class="button">{ "Open a history…" }<input type="file" class="sr" onchange={on_file} /></label>
            { render_paste_menu(&on_history_command) }
            if !empty { { save(false, "SVG") } { save(true, "PNG") } }
        </div>
    }
}

/// A model's display name.
fn model_display_name(model: consistency::Model) -> &'static str {
    match model {
        consistency::Model::Register => "a register",
        consistency::Model::CasRegister => "a register with compare-and-set",
        consistency::Model::Kv => "a key-value store",
        consistency::Model::Lock => "locks",
        consistency::Model::Queue => "a FIFO queue",
        consistency::Model::TotalQueue => "an unordered queue (total queue)",
        consistency::Model::Broadcast => "a broadcast (Maelstrom)",
        consistency::Model::Counter => "a counter (Maelstrom)",
        consistency::Model::GSet => "a grow-only set (Maelstrom)",
        consistency::Model::UniqueIds => "unique ids (Maelstrom)",
    }
}

/// A field for pasting a history.
fn render_paste_menu(on_command: &Callback<HistoryCommand>) -> Html {
    let onclick = {
        let on_command = on_command.clone();
        Callback::from(move |e: MouseEvent| {
            let button = e.current_target().and_then(|t| t.dyn_into::<web_sys::Element>().ok());
            let field = button.and_then(|b| b.parent_element()?.query_selector("textarea").ok()?);
            if let Some(field) = field.and_then(|f| f.dyn_into::<web_sys::HtmlTextAreaElement>().ok()) {
                close_dropdown(&e);
                on_command.emit(HistoryCommand::Open("pasted".into(), field.value()));
            }
        })
    };
    html! {
        <Dropdown text="Paste">
            <p class="says">{ "Paste a Jepsen or Maelstrom history (EDN, history.txt or log), JSON, or the output of " }<code>{ "lightcone run --history" }</code>{ ", with one line per call or return:" }</p>
            <textarea aria-label="History text" rows="8" spellcheck="false" defaultvalue={EXAMPLE_HISTORY} />
            <button class="make" {onclick}>{ "Check history" }</button>
        </Dropdown>
    }
}

/// The field's initial text: a history with a stale read.
const EXAMPLE_HISTORY: &str = "{:process 1, :type :invoke, :f :write, :value 1}
{:process 1, :type :ok, :f :write, :value 1}
{:process 1, :type :invoke, :f :write, :value 2}
{:process 2, :type :invoke, :f :read}
{:process 2, :type :ok, :f :read, :value 2}
{:process 3, :type :invoke, :f :read}
{:process 3, :type :ok, :f :read, :value 1}
{:process 1, :type :ok, :f :write, :value 2}
";

/// The worker's progress bar and stop button.
fn render_progress(checker: &HistoryCheckState, on_command: &Callback<HistoryCommand>) -> Html {
    let Some((done, total)) = checker.worker_progress else { return html! {} };
    html! {
        <div class="progress" role="status">
            <span>{ "Searching for a valid order" }</span>
            <progress max={total.to_string()} value={done.to_string()} aria-label="Progress"></progress>
            <button onclick={on_command.reform(|_| HistoryCommand::Stop)}>{ "Stop" }</button>
        </div>
    }
}

/// The verdict per consistency level, and an explanation of the selected one.
fn render_verdicts(checker: &HistoryCheckState, on_command: &Callback<HistoryCommand>) -> Html {
    let verdict_button = |consistency: Consistency| {
        let (class, label) = match checker.result_for(consistency) {
            None => ("open", "…"),
            Some(ConsistencyResult::Inapplicable(_)) => ("open", "–"),
            Some(ConsistencyResult::Parts(parts)) => match parts.first().map(|worst| worst.verdict) {
                Some(Verdict::Yes) => ("yes", "yes"),
                Some(Verdict::No) => ("no", "no"),
                _ => ("open", "unknown"),
            },
        };
        let pressed = (consistency == checker.shown_consistency).to_string();
        html! {
            <button {class} aria-pressed={pressed} title={consistency.definition()} onclick={on_command.reform(move |_| HistoryCommand::ShowConsistency(consistency))}>
                if let Some(worst) = checker.worst_result().filter(|_| consistency.is_workload()) {
                    <b>{ format_verdict(worst) }</b>
                } else {
                    { consistency.adjective() }{ " " }<b>{ label }</b>
                }
            </button>
        }
    };
    html! {
        <>
            <div class="verdicts" role="group" aria-label="Consistency models">{ for checker.model.consistencies().iter().copied().map(verdict_button) }</div>
            <p class="because"><span class="says">{ checker.shown_consistency.definition() }</span>{ " " }<b>{ checker.describe_verdict() }</b></p>
            { render_part_select(checker, on_command) }
        </>
    }
}

/// Selects a key or lock if one chart cannot show all.
fn render_part_select(checker: &HistoryCheckState, on_command: &Callback<HistoryCommand>) -> Html {
    let Some(ConsistencyResult::Parts(all)) = checker.result_for(checker.shown_consistency) else { return html! {} };
    if all.len() < 2 || checker.judgements().len() == all.len() {
        return html! {};
    }
    let on_part = on_command.reform(|e: Event| HistoryCommand::ShowPart(event_value(&e).parse().unwrap_or(0)));
    let part = |(n, result): (usize, &lightcone_core::consistency::CheckResult)| {
        let verdict = match result.verdict {
            Verdict::Yes => "yes",
            Verdict::No => "no",
            Verdict::Unknown => "unknown",
        };
        let name = result.part.as_deref().unwrap_or("no key");
        select_option(n.to_string(), n == checker.shown_part.unwrap_or(0), format!("{name}: {verdict}"))
    };
    html! {
        <label class="row key"><span>{ "Keys are checked separately; showing" }</span>
            <select aria-label="Key" onchange={on_part}>{ for all.iter().enumerate().map(part) }</select>
        </label>
    }
}
