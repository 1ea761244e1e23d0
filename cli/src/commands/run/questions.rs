//! `--concurrent` and `--cut`.

use crate::terminal::{Context, Failure, escape_controls};
use lightcone_base::json::{JsonObject, list, quote};
use lightcone_engine::Run;
use lightcone_exercises::report::{CausalAnswer, CausalQuestion, EventNames};
use lightcone_trace::MessageId;

#[derive(clap::Args)]
pub(super) struct QuestionOptions {
    /// List the events that are concurrent with EVENT, such as b or P2.3; `all` lists all pairs
    #[arg(long, value_name = "EVENT", help_heading = "Questions")]
    pub(super) concurrent: Option<String>,
    /// Check whether a cut is consistent, given each process's last event inside it: b,P2.3
    #[arg(long, value_name = "EVENTS", help_heading = "Questions")]
    pub(super) cut: Option<String>,
}

#[derive(Default)]
pub(super) struct Answers {
    pub(super) text: String,
    /// Keys for the result, each with its JSON value.
    pub(super) json: Vec<(&'static str, String)>,
}

impl QuestionOptions {
    pub(super) fn answer(&self, run: &Run) -> Result<Answers, Failure> {
        let mut answers = Answers::default();
        if self.concurrent.is_none() && self.cut.is_none() {
            return Ok(answers);
        }
        let names = EventNames::as_drawn(run);
        let mut questions = Vec::new();
        if let Some(name) = &self.concurrent {
            let event = (name != "all").then(|| names.find(name)).transpose();
            questions.push((
                "concurrent",
                CausalQuestion::Concurrent(event.context("--concurrent")?),
            ));
        }
        if let Some(cut) = &self.cut {
            let events: Result<Vec<_>, _> =
                cut.split(',').map(|name| names.find(name.trim())).collect();
            questions.push(("cut", CausalQuestion::Cut(events.context("--cut")?)));
        }
        for (key, question) in questions {
            let answer = question.answer(&names).context(format!("--{key}"))?;
            answers.text += &format!(
                "\n{}\n{}\n",
                question.text(&names),
                escape_controls(&answer.text)
            );
            answers.json.push((key, answer_json(run, &names, &answer)));
        }
        Ok(answers)
    }
}

fn answer_json(run: &Run, names: &EventNames<'_>, answer: &CausalAnswer) -> String {
    let Some(cut) = &answer.cut else {
        let pairs = answer.pairs.iter();
        return list(pairs.map(|pair| list(pair.iter().map(|&id| quote(&names.name(id))))));
    };
    let message_json = |id: MessageId| {
        let message = run.trace().message(id);
        JsonObject::new()
            .int("message", id)
            .text("sent_at", &names.name(message.send))
            .text("to", &run.names()[usize::from(message.to)])
            .end()
    };
    JsonObject::new()
        .raw("consistent", &cut.is_consistent().to_string())
        .text("explain", &answer.text)
        .list(
            "orphans",
            cut.backwards.iter().map(|&(id, _)| message_json(id)),
        )
        .list("in_flight", cut.in_flight.iter().copied().map(message_json))
        .end()
}
