//! A QTI 2.1 content package: an item per variant, and a test that draws one variant of each task.

use super::ClassSheets;
use super::xhtml::{AnswerGap, GAP_CHARS_MIN, XML_DECLARATION};
use crate::document::zip::zip;
use crate::{Exercise, Question};
use lightcone_diagram::write::svg::{escape, format_number};

const QTI_NAMESPACE: &str = r#"xmlns="http://www.imsglobal.org/xsd/imsqti_v2p1""#;

impl ClassSheets {
    /// The package as a ZIP archive.
    pub fn qti(&self) -> Vec<u8> {
        let mut files = Vec::new();
        let mut sections = String::new();
        let mut resources = String::new();
        let mut dependencies = String::new();
        for task in 0..self.spec.tasks.len() {
            let number = task + 1;
            let title = escape(&self.task_heading(task));
            sections += &format!(
                r#"<assessmentSection identifier="task{number}" title="{title}" visible="true">"#
            );
            sections += r#"<selection select="1"/>"#;
            // Canvas takes a question's points from here. Scoring does not use the weight, so it is
            // not applied twice.
            let weight = format!(
                r#"<weight identifier="points" value="{}"/>"#,
                self.spec.tasks[task].points
            );
            for (variant_number, variant) in self.distinct_variants(task) {
                let id = format!("task{number}-variant{variant_number}");
                sections += &format!(
                    r#"<assessmentItemRef identifier="{id}" href="{id}.xml">{weight}</assessmentItemRef>"#
                );
                dependencies += &format!(r#"<dependency identifierref="{id}"/>"#);
                resources += &resource_element(&id, "item", &format!(r#"<file href="{id}.svg"/>"#));
                files.push((
                    format!("{id}.xml"),
                    self.assessment_item(task, &id, &variant.exercise),
                ));
                files.push((format!("{id}.svg"), variant.svg()));
            }
            sections += "</assessmentSection>\n";
        }
        let title = escape(self.title());
        let outcomes = outcome_declarations(self.spec.tasks.iter().map(|task| task.points).sum());
        let test = format!(
            r#"{XML_DECLARATION}<assessmentTest {QTI_NAMESPACE} identifier="test" title="{title}">{outcomes}
<testPart identifier="sheet" navigationMode="nonlinear" submissionMode="individual">{sections}</testPart>
<outcomeProcessing><setOutcomeValue identifier="SCORE"><sum><testVariables variableIdentifier="SCORE"/></sum>
</setOutcomeValue></outcomeProcessing></assessmentTest>"#
        );
        resources += &resource_element("test", "test", &dependencies);
        let manifest = format!(
            r#"{XML_DECLARATION}<manifest xmlns="http://www.imsglobal.org/xsd/imscp_v1p1" identifier="lightcone-sheet">
<metadata><schema>QTIv2.1 Package</schema><schemaversion>1.0.0</schemaversion></metadata>
<organizations/><resources>{resources}</resources></manifest>"#
        );
        files.extend([
            ("test.xml".into(), test),
            ("imsmanifest.xml".into(), manifest),
        ]);
        zip(&files)
    }

    fn assessment_item(&self, task: usize, id: &str, exercise: &Exercise) -> String {
        let points = self.spec.tasks[task].points;
        let count = exercise.questions.len() as u64;
        let mut responses = String::new();
        let mut scores = String::new();
        for (question, i) in exercise.questions.iter().zip(0..) {
            // Shares in hundredths that add up to the task's points exactly.
            let share = format_number(((100 * points + i) / count) as f32 / 100.0);
            responses += &response_declaration(exercise, question, &share);
            scores += &format!(r#"<mapResponse identifier="{}"/>"#, question.id);
        }
        let body = self.task_xhtml(task, exercise, &format!("{id}.svg"), &|question| {
            interaction_element(exercise, question)
        });
        let title = escape(&self.task_heading(task));
        let outcomes = outcome_declarations(points);
        format!(
            r#"{XML_DECLARATION}<assessmentItem {QTI_NAMESPACE} identifier="{id}" title="{title}" adaptive="false" timeDependent="false">
{responses}{outcomes}
<itemBody>{body}</itemBody>
<responseProcessing><setOutcomeValue identifier="SCORE"><sum>{scores}</sum></setOutcomeValue></responseProcessing>
</assessmentItem>"#
        )
    }
}

fn resource_element(id: &str, kind: &str, children: &str) -> String {
    format!(
        r#"<resource identifier="{id}" type="imsqti_{kind}_xmlv2p1" href="{id}.xml">
<file href="{id}.xml"/>{children}</resource>"#
    )
}

fn outcome_declarations(points: u64) -> String {
    let declare = |(name, value): (&str, u64)| {
        format!(
            r#"<outcomeDeclaration identifier="{name}" cardinality="single" baseType="float">
<defaultValue><value>{value}</value></defaultValue></outcomeDeclaration>"#
        )
    };
    [("SCORE", 0), ("MAXSCORE", points)].map(declare).concat()
}

fn response_declaration(exercise: &Exercise, question: &Question, points: &str) -> String {
    let (kind, accepted) = match AnswerGap::for_question(exercise, question) {
        AnswerGap::Choice(_, correct) => ("identifier", vec![format!("{}-{correct}", question.id)]),
        AnswerGap::Text(spellings) => (
            "string",
            spellings.iter().map(|text| escape(text)).collect(),
        ),
    };
    let entry = |key: &String| {
        format!(r#"<mapEntry mapKey="{key}" mappedValue="{points}" caseSensitive="false"/>"#)
    };
    let id = &question.id;
    let entries = accepted.iter().map(entry).collect::<String>();
    // Canvas ignores the mapping, and accepts exactly these values.
    let correct: String = accepted
        .iter()
        .map(|value| format!("<value>{value}</value>"))
        .collect();
    format!(
        r#"<responseDeclaration identifier="{id}" cardinality="single" baseType="{kind}">
<correctResponse>{correct}</correctResponse>
<mapping defaultValue="0">{entries}</mapping></responseDeclaration>"#
    )
}

fn interaction_element(exercise: &Exercise, question: &Question) -> String {
    let id = &question.id;
    let AnswerGap::Choice(options, _) = AnswerGap::for_question(exercise, question) else {
        return format!(
            r#"<textEntryInteraction responseIdentifier="{id}" expectedLength="{GAP_CHARS_MIN}"/>"#
        );
    };
    let choice = |i: usize| {
        format!(
            r#"<inlineChoice identifier="{id}-{i}">{}</inlineChoice>"#,
            escape(&options[i])
        )
    };
    let choices: String = (0..options.len()).map(choice).collect();
    format!(
        r#"<inlineChoiceInteraction responseIdentifier="{id}" shuffle="false">{choices}</inlineChoiceInteraction>"#
    )
}
