//! What the exports for learning platforms share: a task as XHTML with gaps. They contain no names,
//! and no seeds, which are often student numbers.

use super::{ClassSheets, TaskVariant};
use crate::{Exercise, Question};
use lightcone_diagram::scene::theme::Theme;
use lightcone_diagram::write::svg;
use lightcone_spec::ExerciseKind;

pub(super) const XML_DECLARATION: &str = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";
/// The least width of a gap for text, in characters.
pub(super) const GAP_CHARS_MIN: usize = 24;

/// How a question is answered.
pub(super) enum AnswerGap {
    /// The options, and the index of the correct one.
    Choice([String; 3], usize),
    /// Every accepted spelling, since platforms compare text literally, apart from case.
    Text(Vec<String>),
}

impl AnswerGap {
    pub(super) fn for_question(exercise: &Exercise, question: &Question) -> AnswerGap {
        if exercise.kind == ExerciseKind::Relation {
            let (choices, correct) = question.relation_choices();
            return AnswerGap::Choice(choices, correct);
        }
        let mut spellings = Vec::new();
        for answer in &question.accept {
            let bare = answer.trim_matches(['(', ')']).to_string();
            for form in [
                answer.clone(),
                bare,
                answer.replace('(', "[").replace(')', "]"),
            ] {
                for spelling in [", ", ",", " "].map(|separator| form.replace(", ", separator)) {
                    if !spellings.contains(&spelling) {
                        spellings.push(spelling);
                    }
                }
            }
        }
        AnswerGap::Text(spellings)
    }
}

/// Escapes text for XHTML. Moodle would take a brace for the start of a gap.
pub(super) fn escape_html(text: &str) -> String {
    svg::escape(text).replace('{', "&#123;")
}

impl TaskVariant {
    pub(super) fn svg(&self) -> String {
        svg::write_plain(&self.picture, Theme::Light, self.exercise.title())
    }
}

impl ClassSheets {
    /// A task's distinct variants, each with its number, counted from 1.
    pub(super) fn distinct_variants(
        &self,
        task: usize,
    ) -> impl Iterator<Item = (u64, &TaskVariant)> {
        let all = self.students.iter().zip(&self.variants).enumerate();
        let distinct = all.filter(|(i, (student, _))| {
            self.students[..*i]
                .iter()
                .all(|other| other.seed != student.seed)
        });
        (1..).zip(distinct.map(move |(_, (_, variants))| &variants[task]))
    }

    /// A task's text, the picture at `image_url`, and the questions, each followed by the markup
    /// from `gap`.
    pub(super) fn task_xhtml(
        &self,
        task: usize,
        exercise: &Exercise,
        image_url: &str,
        gap: &dyn Fn(&Question) -> String,
    ) -> String {
        let format = match exercise.kind {
            ExerciseKind::Relation => String::new(),
            ExerciseKind::HoldBack => {
                format!("Answer format: in alphabetical order, {}", exercise.hint())
            }
            _ => format!("Answer format: {}", exercise.hint()),
        };
        let mut body = String::new();
        for text in [
            &self.spec.text,
            &self.spec.tasks[task].text,
            &exercise.task(),
            &format,
        ] {
            text.lines()
                .for_each(|line| body += &format!("<p>{}</p>", escape_html(line)));
        }
        // Canvas drops everything at the top level except `p` and `div`.
        body += &format!(
            "<p><img src=\"{image_url}\" alt=\"{}\"/></p><div><ol>",
            escape_html(&exercise.description())
        );
        for question in &exercise.questions {
            body += &format!(
                "<li>{} {}</li>",
                escape_html(&exercise.prompt(question)),
                gap(question)
            );
        }
        body + "</ol></div>"
    }
}
