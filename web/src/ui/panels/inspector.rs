//! "Why?": why an event happened and what it changed, or the relation between two events.

mod data;

use crate::platform;
use crate::ui::controls::{ControlProps, definition, matrix_head, select_command};
use crate::ui::glossary::with_glossary_terms;
use crate::ui::screen::SectionProps;
use crate::ui::steps::add_step_button;
use lightcone_base::clock::Relation;
use lightcone_base::format::format_ms;
use lightcone_base::json::millis_text;
use lightcone_diagram::index::tooltips::{comparison_names, describe_message, explain_comparison};
use lightcone_model::features::inspector::event_facts::{event_facts, general_reason};
use lightcone_model::page::command::Command;
use lightcone_model::page::parts::Part;
use lightcone_model::session::Session;
use lightcone_model::session::descriptions::{describe_protocol_clock, event_description};
use lightcone_spec::ClockLabels;
use lightcone_split::split_point;
use lightcone_trace::causality::{path, previous_event, receive_or_drop_record};
use lightcone_trace::explanation::{Explanation, first_sentence};
use lightcone_trace::{MessageId, RecordId, RecordKind};
use std::cmp::Ordering;
use yew::prelude::*;

/// On a laptop, a longer reason would be cut in the middle of its second sentence.
const TWO_SENTENCES_BYTES_MAX: usize = 110;

#[component]
pub(crate) fn WhySection(props: &SectionProps) -> Html {
    let s = props.model.get();
    let on_command = &props.frame.on_command;
    let content = html! {
        <>
            if props.frame.is_hidden {} else if s.view.question.hides_explanations() {
                <p class="note">{ "Hidden until you answer." }</p>
            } else if let Some((a, b, relation)) = compared_events(&s) {
                { render_relation(&s, a, b, relation) }
                if props.frame.is_expanded && platform::has_part(Part::DETAILS) {
                    { render_comparison_details(&s, a, b, relation, on_command) }
                }
            } else if let Some(id) = s.explained_event().filter(|id| !is_idle_start(&s, *id)) {
                if leads_with_facts(&s, id) {
                    { render_facts(&s, id) }
                }
                { render_event(&s, id, props.frame.is_expanded, on_command) }
            } else {
                <p class="note">{ "Nothing has happened yet." }</p>
            }
            if s.view.question.hides_explanations() {} else if s.view.selection.selected() == [None, None] {
                <p class="note hint">{ "Click any event to have it explained." }</p>
            } else if s.view.selection.selected()[1].is_none() {
                <p class="note hint">
                    { if platform::matches_media("(pointer: coarse)") {
                        "Press and hold another event to compare."
                    } else {
                        "Shift-click another event to compare."
                    } }
                </p>
                if s.view.event_for_new_step().is_some() {
                    { add_step_button(on_command) }
                }
            }
        </>
    };
    props
        .frame
        .render("Why?", "Why?".into(), ["Details", "Less"], content)
}

/// Announces the current or selected events to screen readers, except during playback.
#[component]
pub(crate) fn ScreenReaderStatus(props: &ControlProps) -> Html {
    let s = props.model.get();
    let text = screen_reader_text(&s);
    html! {
        <p class="sr" role="status">{ text }</p>
    }
}

fn screen_reader_text(s: &Session) -> String {
    if s.player.playback.is_playing() {
        return String::new();
    }
    if let Some(explanation) = s.view.pinned_explanation(&s.document) {
        return explanation.sentence.clone();
    }

    if let [Some(a), Some(b)] = s.view.selection.selected() {
        let relation_text = match s.view.selection.relation(s.run()) {
            Some(_) if s.view.question.hides_explanations() => "and",
            Some((_, _, Relation::Before)) => "happened before",
            Some((_, _, Relation::After)) => "happened after",
            Some((_, _, Relation::Concurrent)) => "is concurrent with",
            _ => "and",
        };
        return format!(
            "{} {relation_text} {}",
            event_description(s, a),
            event_description(s, b)
        );
    }

    let Some(id) = s.view.inspected_event(&s.document) else {
        return String::new();
    };
    format!(
        "{}, at {}",
        event_description(s, id),
        format_ms(s.run().trace().record(id).at_us)
    )
}

/// Whether an event is only the last of the processes' starts, whose lane may even be hidden. A
/// program's start runs code.
fn is_idle_start(s: &Session, id: RecordId) -> bool {
    let is_chosen =
        s.view.selection.hover() == Some(id) || s.view.selection.selected().contains(&Some(id));
    s.run().trace().record(id).kind == RecordKind::Boot
        && s.document.program().is_none()
        && !is_chosen
}

/// The two selected events, unless the pointer is on a third.
fn compared_events(s: &Session) -> Option<(RecordId, RecordId, Relation)> {
    let hover = s.view.selection.hover();
    let hovers_other = hover.is_some() && !s.view.selection.selected().contains(&hover);
    if hovers_other {
        None
    } else {
        s.view.selection.relation(s.run())
    }
}

/// Where clocks are not the subject, an event's clocks and relations are among its details.
fn leads_with_facts(s: &Session, id: RecordId) -> bool {
    let has_clocks =
        s.lab().spec().clocks != ClockLabels::None || s.lab().spec().own_clock.is_some();
    s.view.selection.selected()[0] == Some(id) && has_clocks && s.explanation(id).is_none()
}

/// Shows nothing during playback, because finding the facts takes a pass over the whole run.
fn render_facts(s: &Session, id: RecordId) -> Html {
    if s.player.playback.is_playing() {
        return html! {};
    }
    let Some(facts) = event_facts(s, id) else {
        return html! {};
    };
    html! {
        <div class="state" role="group" aria-label="Clocks and related events">
            <p>
                <b>{ facts.heading }</b>
            </p>
            <dl>
                { for facts.rows.iter().map(
                    |(label, value)| definition(label, value),
                ) }
            </dl>
            if let Some(note) = facts.note {
                <p class="note">{ note }</p>
            }
        </div>
    }
}

fn render_event(
    s: &Session,
    id: RecordId,
    is_expanded: bool,
    on_command: &Callback<Command>,
) -> Html {
    let what = html! {
        <h3 class="what">{ event_description(s, id) }</h3>
    };
    if s.view.question.are_clocks_hidden(id) {
        return html! {
            <>
                { what }
                <p class="note">{ "Hidden until you answer." }</p>
            </>
        };
    }
    if is_expanded && platform::has_part(Part::DETAILS) {
        render_long_answer(s, id, what, on_command)
    } else {
        render_short_answer(s, id, what)
    }
}

#[split_point("details")]
fn render_long_answer(
    s: &Session,
    id: RecordId,
    what: Html,
    on_command: &Callback<Command>,
) -> Html {
    let trace = s.run().trace();
    let record = trace.record(id);
    let cause = record.cause_id();
    let explanation = s.explanation(id);
    let mut reasons = s.run().reasons(id);
    if reasons.is_empty() && explanation.is_none() {
        reasons.extend(general_reason(s.run(), id).map(|text| (id, text, "")));
    }
    if let Some(explanation) = &explanation {
        // The answer may be the first sentence of a reason.
        for (_, text, _) in reasons
            .iter_mut()
            .filter(|(_, text, _)| explanation.sentence.ends_with(first_sentence(text)))
        {
            text.drain(..first_sentence(text).len());
        }
    }
    let mut reasons = reasons.into_iter().map(|(explained_id, text, source)| {
        render_reason(s, id, explained_id, text, source, on_command)
    });
    let first = explanation
        .map(|explanation| render_explanation(s, &explanation, on_command))
        .or_else(|| reasons.next());
    let own_clock = s.lab().spec().own_clock;
    let shows_clocks = !matches!(
        s.view.detail.clock_labels(),
        ClockLabels::None | ClockLabels::Own
    );
    html! {
        <>
            { what }
            <div class="first">{ first }</div>
            if let Some(handler) = explain_handler(s, id) {
                <p class="why">{ handler }</p>
            }
            <p
                class="facts"
            >
                { format!(
                    "{} ms · event {id} · {}",
                    millis_text(record.at_us),
                    record.kind.name()
                ) }
                if let Some(cause) = cause {
                    { " · after " }
                    { event_link(cause, format!("event {cause}"), on_command) }
                }
            </p>
            if let Some(change) = own_clock.and_then(|_| describe_protocol_clock(s, s.run(), id)) {
                <p class="own-clock">
                    <b>{ change }</b>
                </p>
            }
            { for reasons }
            if !leads_with_facts(s, id) {
                { render_facts(s, id) }
            }
            if record.kind.ticks() && shows_clocks {
                { render_clocks(s, id) }
            }
            { render_process_state(s, id) }
            { data::render_details(s.lab().spec(), &s.run().data(id)) }
        </>
    }
}

fn render_short_answer(s: &Session, id: RecordId, what: Html) -> Html {
    let answer = s
        .explanation(id)
        .map(|e| e.sentence)
        .or_else(|| explain_handler(s, id))
        .or_else(|| s.view.story.reason_for_step(s.run(), id));
    let answer = answer.or_else(|| {
        s.run()
            .reasons(id)
            .into_iter()
            .next()
            .map(|(_, text, _)| text)
            .or_else(|| general_reason(s.run(), id))
    });
    let answer = answer.map(|text| s.view.story.with_names(s.run(), &text));

    // The list of steps already says what has happened. Beside the editor there is no list.
    let is_pointed_at =
        s.view.selection.selected()[0].is_some() || s.view.selection.hover().is_some();
    let step = if answer.is_some() && !is_pointed_at {
        s.view
            .story
            .steps()
            .iter()
            .position(|step| step.explained == id)
    } else {
        None
    };

    let class = classes!(
        "answer",
        (s.run().trace().record(id).kind == RecordKind::Violation).then_some("bad")
    );
    html! {
        <>
            if let Some(step) = step {
                <h3 class="what step-text">
                    { s.step_text(step).trim_end_matches(answer.as_deref().unwrap_or_default()) }
                </h3>
            } else if answer.is_some() {
                { what }
            } else {
                <h3 class="what unanswered">{ event_description(s, id) }</h3>
            }
            if let Some(answer) = answer {
                <p {class}>{ brief_reason(&answer) }</p>
            }
        </>
    }
}

/// What a program's handler says, or else what it decided and changed. Playback does not wait for
/// the latter.
fn explain_handler(s: &Session, id: RecordId) -> Option<String> {
    if let Some(text) = s.run().narrated_text(id) {
        return Some(text);
    }
    let is_due = s.document.program().is_some()
        && !s.player.playback.is_playing()
        && s.run().trace().record(id).kind != RecordKind::Violation;
    if is_due { trace_handler(s, id) } else { None }
}

#[split_point("program")]
fn trace_handler(s: &Session, id: RecordId) -> Option<String> {
    s.run().explain_handler(&*s.debugger().handler(id)?)
}

fn brief_reason(text: &str) -> &str {
    let rest = text[first_sentence(text).len()..].trim_start();
    let two_sentences = &text[..text.len() - rest.len() + first_sentence(rest).len()];
    if two_sentences.len() <= TWO_SENTENCES_BYTES_MAX {
        two_sentences
    } else {
        first_sentence(text)
    }
}

/// The sentence, and links to the messages behind it.
fn render_explanation(
    s: &Session,
    explanation: &Explanation,
    on_command: &Callback<Command>,
) -> Html {
    let trace = s.run().trace();
    let is_violation = trace.record(explanation.event).kind == RecordKind::Violation;
    let arrow = |&id: &MessageId| {
        let event =
            receive_or_drop_record(trace, id, s.run().position()).unwrap_or(trace.message(id).send);
        html! {
            <li>{ event_link(event, describe_message(s.run(), id), on_command) }</li>
        }
    };
    html! {
        <>
            <p class={classes!("why", is_violation.then_some("bad"))}>
                { with_glossary_terms(s.view.story.with_names(s.run(), &explanation.sentence)) }
            </p>
            if !explanation.arrows.is_empty() {
                <ul class="evidence" aria-label="Messages behind it">
                    { for explanation.arrows.iter().map(arrow) }
                </ul>
            }
        </>
    }
}

/// The explanation of the event, or of the other end of its message.
fn render_reason(
    s: &Session,
    id: RecordId,
    explained_id: RecordId,
    text: String,
    source: &'static str,
    on_command: &Callback<Command>,
) -> Html {
    let trace = s.run().trace();
    let explained_node = trace.record(explained_id).node;
    html! {
        <p class="why">
            if explained_node != trace.record(id).node {
                { event_link(
                    explained_id,
                    format!("{}:", s.document.process_name(explained_node)),
                    on_command,
                ) }
                { " " }
            }
            { with_glossary_terms(s.view.story.with_names(s.run(), &text)) }
            <em>
                { format!(" {source}") }
            </em>
        </p>
    }
}

/// The state of the event's process at the cursor.
fn render_process_state(s: &Session, id: RecordId) -> Html {
    let node = s.run().trace().record(id).node;
    let Some(process) = s
        .frame()
        .processes
        .get(usize::from(node))
        .filter(|p| !p.fields.is_empty())
    else {
        return html! {};
    };
    html! {
        <details class="data state" open=true>
            <summary>{ format!("{} now", s.document.process_name(node)) }</summary>
            <dl>
                for field in &process.fields {
                    { definition(with_glossary_terms(field.name.clone()), &field.value) }
                }
            </dl>
        </details>
    }
}

fn event_link(id: RecordId, text: String, on_command: &Callback<Command>) -> Html {
    let onclick = on_command.reform(move |e: MouseEvent| select_command(id, &e));
    html! {
        <button class="link" {onclick}>{ text }</button>
    }
}

/// Each component before and after: of the protocol's clock if it has one, else of the simulator's.
fn render_clocks(s: &Session, id: RecordId) -> Html {
    let trace = s.run().trace();
    let record = trace.record(id);
    let stamp = s.run().observer_clock(id).unwrap_or_default();
    let earlier = previous_event(trace, id);
    let stamped_before = || {
        earlier
            .and_then(|p| s.run().observer_clock(p))
            .unwrap_or_else(|| vec![0; stamp.len()])
    };

    // Use the protocol's vector only if it is meant to equal the simulator's.
    let has_distinct_clock = s.lab().spec().own_clock.is_some();
    let protocol_clock = |id: RecordId| {
        if has_distinct_clock {
            None
        } else {
            s.run().own_clock(id)
        }
    };
    let (before, after) = protocol_clock(id).unwrap_or_else(|| (stamped_before(), stamp.clone()));

    let initial_lamport = s.run().initial_lamport(record.node);
    let lamport_before = earlier.map_or(initial_lamport, |p| trace.record(p).lamport);
    let message = (record.kind == RecordKind::Receive).then(|| {
        protocol_clock(record.cause)
            .map(|(_, after)| after)
            .or_else(|| s.run().observer_clock(record.cause))
            .unwrap_or_default()
    });
    let clocks = EventClocks {
        own_index: usize::from(record.node),
        before,
        message,
        correct: (after != stamp).then_some(stamp),
        after,
    };
    let has_message = clocks.message.is_some();
    let is_incorrect = clocks.correct.is_some();

    // Hide the vectors while the diagram shows only Lamport clocks.
    let shows_vectors = s.view.detail.clock_labels() != ClockLabels::Lamport;
    let names: &[String] = if shows_vectors {
        s.run().display_names()
    } else {
        &[]
    };
    let columns = [
        Some("Before"),
        has_message.then_some("Message"),
        Some("After"),
        is_incorrect.then_some("Correct"),
    ];
    html! {
        <div class="scroll clocks" tabindex="0" role="region" aria-label="Clocks of this event">
            <table>
                if has_distinct_clock {
                    <caption>
                        { "Clocks computed by the simulator, which counts every event" }
                    </caption>
                }
                { matrix_head(columns.into_iter().flatten()) }
                <tbody>
                    { for names.iter().enumerate().map(|(i, name)| clocks.render_row(i, name)) }
                    <tr class="lamport">
                        <th scope="row">{ "Lamport" }</th>
                        <td>{ lamport_before }</td>
                        if has_message {
                            <td>{ trace.record(record.cause).lamport }</td>
                        }
                        <td
                            class="after"
                        >
                            { record.lamport }
                        </td>
                        if is_incorrect {
                            <td />
                        }
                    </tr>
                </tbody>
            </table>
        </div>
    }
}

/// The vector clocks around one event.
struct EventClocks {
    /// The entry of the event's own process.
    own_index: usize,
    before: Vec<u32>,
    /// The clock of the message, if the event receives one.
    message: Option<Vec<u32>>,
    after: Vec<u32>,
    /// The simulator's clock, if `after` differs from it.
    correct: Option<Vec<u32>>,
}

impl EventClocks {
    /// Entry `i` of each clock.
    fn render_row(&self, i: usize, name: &str) -> Html {
        let EventClocks {
            own_index,
            before,
            message,
            after,
            correct,
        } = self;
        let class = if i == *own_index {
            "own"
        } else if after[i] != before[i] {
            "learned"
        } else {
            ""
        };
        html! {
            <tr {class}>
                <th scope="row">{ name }</th>
                <td>{ before[i] }</td>
                if let Some(message) = message {
                    <td>{ message[i] }</td>
                }
                <td
                    class="after"
                >
                    { after[i] }
                </td>
                if let Some(correct) = correct {
                    <td class={(after[i] != correct[i]).then_some("wrong")}>{ correct[i] }</td>
                }
            </tr>
        }
    }
}

fn render_relation(s: &Session, a: RecordId, b: RecordId, relation: Relation) -> Html {
    let [name_a, name_b] = comparison_names(s.run(), a, b);
    let (symbol, name) = match relation {
        Relation::Before => (format!("{name_a} → {name_b}"), "happened before"),
        Relation::After => (format!("{name_b} → {name_a}"), "happened before"),
        Relation::Concurrent => (format!("{name_a} ∥ {name_b}"), "concurrent"),
        Relation::Equal => (format!("{name_a} = {name_b}"), "equal"),
    };
    html! {
        <>
            <h3 class="relation">
                <span>{ symbol }</span>
                { " " }
                <small>{ name }</small>
            </h3>
            <p class="facts">
                { format!("{name_a}: {}", event_description(s, a)) }
                <br />
                { format!("{name_b}: {}", event_description(s, b)) }
            </p>
            <p class="answer">{ explain_comparison(s.run(), a, b) }</p>
        </>
    }
}

#[split_point("details")]
fn render_comparison_details(
    s: &Session,
    a: RecordId,
    b: RecordId,
    relation: Relation,
    on_command: &Callback<Command>,
) -> Html {
    let trace = s.run().trace();
    let clocks = [a, b].map(|id| trace.vector(trace.record(id)).unwrap_or_default());
    let names = s.run().display_names().iter().enumerate();
    let entries = names.map(|(i, name)| (name, [clocks[0][i].into(), clocks[1][i].into()]));
    let [name_a, name_b] = &comparison_names(s.run(), a, b);
    let (earlier, later) = if a < b {
        (name_a, name_b)
    } else {
        (name_b, name_a)
    };
    let causal_path = path(trace, a.min(b), a.max(b));
    let step = |&id: &RecordId| {
        html! {
            <li>{ event_link(id, event_description(s, id), on_command) }</li>
        }
    };
    html! {
        <>
            { compare_clocks([name_a, name_b], entries) }
            if causal_path.len() > 1 && matches!(relation, Relation::Before | Relation::After) {
                <h3>{ format!("A causal path from {earlier} to {later}") }</h3>
                <ol class="path">{ for causal_path.iter().map(step) }</ol>
            }
        </>
    }
}

/// Two vector clocks side by side. `entries` has each process with its entry in both.
pub(crate) fn compare_clocks<'a>(
    [name_a, name_b]: [&str; 2],
    entries: impl Iterator<Item = (&'a String, [u64; 2])>,
) -> Html {
    html! {
        <div
            class="scroll clocks"
            tabindex="0"
            role="region"
            aria-label="Comparison of the two clocks"
        >
            <table>
                <thead>
                    <tr>
                        <td />
                        <th scope="col">{ name_a }</th>
                        <td />
                        <th scope="col">{ name_b }</th>
                    </tr>
                </thead>
                <tbody>{ for entries.map(comparison_row) }</tbody>
            </table>
        </div>
    }
}

fn comparison_row((name, [a, b]): (&String, [u64; 2])) -> Html {
    let (class, symbol) = match a.cmp(&b) {
        Ordering::Less => ("learned", "<"),
        Ordering::Equal => ("", "="),
        Ordering::Greater => ("learned", ">"),
    };
    html! {
        <tr {class}>
            <th scope="row">{ name }</th>
            <td>{ a }</td>
            <td>{ symbol }</td>
            <td>{ b }</td>
        </tr>
    }
}
