//! The questions about the events of a whole run in the report.

use super::super::{button, select_field};
use lightcone_base::format::shorten;
use lightcone_diagram::index::tooltips;
use lightcone_engine::Run;
use lightcone_exercises::report::{
    CausalQuestion, DrawnRun, EventNames, event_name, format_question, question_and_answer,
};
use lightcone_model::features::documents::report::{BlockId, ReportEdit};
use lightcone_model::session::Session;
use lightcone_trace::RecordId;
use yew::prelude::*;

pub(super) struct Questions<'a> {
    pub block: BlockId,
    pub run: &'a Run,
    pub drawn: &'a DrawnRun,
    pub asked: &'a [[String; 2]],
    /// If the run is the open one. The diagram's selection and cut mean nothing in others.
    pub session: Option<&'a Session>,
    /// The first and the second event of the next question, as far as the user has chosen them.
    pub picked: [Option<RecordId>; 2],
    pub on_pick: Callback<(usize, RecordId)>,
    pub on_edit: &'a Callback<ReportEdit>,
}

impl Questions<'_> {
    /// The controls for adding a question, and the questions so far with their answers.
    pub(super) fn render(&self) -> Html {
        let cut = self.session.and_then(|s| s.view.cut.as_ref());
        let cut_question = cut.map(|cut| CausalQuestion::about_cut(self.run, &cut.bounds()));
        html! {
            <details>
                <summary>{ "Questions about its events" }</summary>
                <div>
                    { self.render_event_choice() }
                    if let Some(question) = cut_question {
                        { self.add_button("Check the diagram's cut", question.to_entry(self.run)) }
                    }
                    <ul
                        aria-live="polite"
                    >
                        { for self.asked.iter().map(|pair| self.render_question(pair)) }
                    </ul>
                </div>
            </details>
        }
    }

    fn add_button(&self, text: &str, entry: [String; 2]) -> Html {
        let edit = ReportEdit::AddQuestion(self.block, entry);
        button(text, false, self.on_edit.reform(move |_| edit.clone()))
    }

    /// The lists of events, and the buttons that ask about those chosen in them.
    fn render_event_choice(&self) -> Html {
        let run = self.run;
        let selected = self
            .session
            .map_or([None; 2], |s| s.view.selection.selected());
        let is_event = |&id: &RecordId| id < run.trace().len() && event_name(run, id).is_some();
        let preferred = [0, 1].map(|side| self.picked[side].or(selected[side]).filter(is_event));
        let mut events = self.drawn.events.clone();
        events.extend(preferred.into_iter().flatten());
        let events = Vec::from_iter(events);
        let first = preferred[0].or(events.first().copied());
        let second = preferred[1].or(events.iter().copied().find(|&id| Some(id) != first));
        let (Some(first), Some(second)) = (first, second) else {
            return html! {
                <p>{ "A question needs two events in the figure." }</p>
            };
        };

        let names = EventNames::as_drawn(run);
        let options = Vec::from_iter(events.iter().map(|&id| {
            let description = shorten(&tooltips::describe_event(run, id), 48);
            format!("{} · {description}", names.name(id))
        }));
        let list = |label: &'static str, side: usize, chosen: RecordId| {
            let position = events.partition_point(|id| *id < chosen);
            let events = events.clone();
            let on_pick = self.on_pick.reform(move |i: usize| (side, events[i]));
            select_field(label, &options, position, &on_pick)
        };
        let pair = [first, second].map(|id| event_name(run, id).unwrap_or_default());
        let concurrent = |event| CausalQuestion::Concurrent(event).to_entry(run);
        html! {
            <>
                <div class="document-row">
                    { list("First event", 0, first) }
                    { list("Second event", 1, second) }
                </div>
                { self.add_button(&format!("Add question: is {}?", format_question(run, &pair)), pair.clone()) }
                { self.add_button(
                    &format!("List events concurrent with {}", names.name(first)),
                    concurrent(Some(first)),
                ) }
                { self.add_button("List all concurrent pairs", concurrent(None)) }
            </>
        }
    }

    fn render_question(&self, pair: &[String; 2]) -> Html {
        let (question, answer) = question_and_answer(self.run, pair);
        let answer = answer.unwrap_or_else(|reason| format!("Left out: {reason}."));
        let remove = ReportEdit::RemoveQuestion(self.block, pair.clone());
        let onclick = self.on_edit.reform(move |_: MouseEvent| remove.clone());
        html! {
            <li>
                <p>
                    <b>{ &question }</b>
                    { " " }
                    { answer }
                </p>
                <button class="plain" aria-label={format!("Remove: {question}")} {onclick}>
                    { "×" }
                </button>
            </li>
        }
    }
}
