//! Moodle XML: a category per task, with an embedded-answers (cloze) question per variant.

use super::quiz::{Gap, XML, html};
use super::{Handout, Variant};
use crate::diagram::svg::escape;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;

impl Handout {
    /// The file to import into Moodle's question bank.
    pub fn moodle(&self) -> String {
        let mut xml = format!("{XML}<quiz>\n");
        for task in 0..self.plan.tasks.len() {
            // A single slash would start a subcategory.
            let path = escape(&format!("{}/{}", self.title().trim_matches('/').replace('/', "//"), self.heading(task)));
            xml += &format!(
                "<question type=\"category\"><category><text>$course$/top/{path}</text></category></question>\n"
            );
            xml.extend(self.variants_of(task).map(|(seed, variant)| self.cloze(task, seed, variant)));
        }
        xml + "</quiz>\n"
    }

    fn cloze(&self, task: usize, seed: u64, variant: &Variant) -> String {
        let exercise = &variant.exercise;
        // Weights are whole numbers. A quiz scales their sum to the mark that it gives the question.
        let weight = (self.plan.tasks[task].points / exercise.questions.len() as u64).max(1);
        let body = self.body(task, exercise, "@@PLUGINFILE@@/figure.svg", &|question| {
            let (kind, answers): (&str, Vec<String>) = match Gap::of(exercise, question) {
                Gap::Choice(all, correct) => {
                    ("MULTICHOICE", all.iter().map(|one| answer(one, *one == all[correct])).collect())
                }
                Gap::Text(all) => ("SHORTANSWER", all.iter().map(|one| answer(one, true)).collect()),
            };
            format!("{{{weight}:{kind}:{}}}", answers.join("~"))
        });
        let reasons: Vec<String> =
            exercise.questions.iter().map(|question| html(&exercise.explain(question, ""))).collect();
        format!(
            "<question type=\"cloze\">\n<name><text>Task {}, seed {seed}</text></name>\n\
             <questiontext format=\"html\"><text>{}</text>\n\
             <file name=\"figure.svg\" path=\"/\" encoding=\"base64\">{}</file></questiontext>\n\
             <generalfeedback format=\"html\"><text>{}</text></generalfeedback>\n</question>\n",
            task + 1,
            escape(&body),
            STANDARD.encode(variant.svg()),
            escape(&format!("<ol><li>{}</li></ol>", reasons.join("</li><li>")))
        )
    }
}

/// One of the answers in a gap.
fn answer(text: &str, is_correct: bool) -> String {
    let text = escape(text).replace('}', "\\}").replace('#', "\\#").replace('~', "\\~");
    if is_correct { format!("={text}") } else { text }
}
