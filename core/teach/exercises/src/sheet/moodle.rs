//! Moodle XML: a category per task, with an embedded-answers (cloze) question per variant.

use super::xhtml::{AnswerGap, GAP_CHARS_MIN, XML_DECLARATION, escape_html};
use super::{ClassSheets, TaskVariant};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use lightcone_diagram::write::svg::escape;

impl ClassSheets {
    /// The file to import into Moodle's question bank.
    pub fn moodle(&self) -> String {
        let mut xml = format!("{XML_DECLARATION}<quiz>\n");
        for task in 0..self.spec.tasks.len() {
            // A single slash would start a subcategory.
            let path = escape(&format!(
                "{}/{}",
                self.title().trim_matches('/').replace('/', "//"),
                self.task_heading(task)
            ));
            xml += &format!(
                "<question type=\"category\"><category><text>$course$/top/{path}</text></\
                 category></question>\n"
            );
            let padding = self.padding_answer(task);
            xml.extend(
                self.distinct_variants(task)
                    .map(|(number, variant)| self.cloze_question(task, number, variant, &padding)),
            );
        }
        xml + "</quiz>\n"
    }

    /// A wrong answer that is at least as long as any right one. Moodle makes a gap as wide as its
    /// longest answer, so without it the width would tell "consistent" from "m3".
    fn padding_answer(&self, task: usize) -> String {
        let questions = self
            .variants
            .iter()
            .flat_map(|variants| &variants[task].exercise.questions);
        let lengths = questions
            .flat_map(|question| &question.accept)
            .map(|text| text.chars().count());
        "-".repeat(lengths.fold(GAP_CHARS_MIN, usize::max))
    }

    fn cloze_question(
        &self,
        task: usize,
        number: u64,
        variant: &TaskVariant,
        padding: &str,
    ) -> String {
        let exercise = &variant.exercise;
        // Weights are whole numbers. A quiz scales their sum to the mark that it gives the
        // question.
        let weight = (self.spec.tasks[task].points / exercise.questions.len() as u64).max(1);
        let body = self.task_xhtml(task, exercise, "@@PLUGINFILE@@/figure.svg", &|question| {
            let (kind, answers): (&str, Vec<String>) =
                match AnswerGap::for_question(exercise, question) {
                    AnswerGap::Choice(all, correct) => (
                        "MULTICHOICE",
                        all.iter()
                            .map(|one| cloze_answer(one, *one == all[correct]))
                            .collect(),
                    ),
                    AnswerGap::Text(all) => {
                        // An unescaped asterisk would match any text.
                        let correct_answers = all
                            .iter()
                            .map(|one| cloze_answer(&one.replace('*', "\\*"), true));
                        (
                            "SHORTANSWER",
                            correct_answers
                                .chain([cloze_answer(padding, false)])
                                .collect(),
                        )
                    }
                };
            format!("{{{weight}:{kind}:{}}}", answers.join("~"))
        });
        let reasons: Vec<String> = exercise
            .questions
            .iter()
            .map(|question| escape_html(&exercise.explain(question, "")))
            .collect();
        format!(
            "<question type=\"cloze\">\n<name><text>Task {}, variant {number}</text></name>\n\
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
fn cloze_answer(text: &str, is_correct: bool) -> String {
    // Moodle does not remove a backslash before a tilde, but it decodes entities.
    let text = escape(text)
        .replace('}', "\\}")
        .replace('#', "\\#")
        .replace('~', "&#126;");
    if is_correct { format!("={text}") } else { text }
}
