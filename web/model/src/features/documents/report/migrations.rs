//! Turns the reports of released pages into drafts. The numbers are those of
//! [all migrations](crate::persistence::migrations).

use super::figure::Content;
use super::origin::Origin;
use super::run::SystemMoment;
use super::{Draft, Figure};
use crate::persistence::migrations::report_input;
use crate::persistence::work::WorkStore;
use crate::session::Session;
use lightcone_exercises::report::Appendix;
use lightcone_export::table::escape_markdown;
use serde::Deserialize;
use std::rc::Rc;

#[derive(Deserialize)]
struct SectionReport {
    title: String,
    name: String,
    sections: Vec<Section>,
    #[serde(default)]
    omits_links: bool,
}

#[derive(Deserialize)]
struct Section {
    input: Input,
    visible_only: bool,
    system: Option<SystemMoment>,
    content: Content,
    link_fragment: Option<String>,
}

/// What the user has entered for a section.
#[derive(Deserialize)]
struct Input {
    title: String,
    /// The only place for the user's prose, so it becomes a paragraph.
    caption: String,
    questions: Vec<[String; 2]>,
}

impl Input {
    /// Adds figures between the heading and the text. The last one gets the questions.
    fn add_to(self, draft: &mut Draft, mut figures: Vec<Figure>) {
        if !self.title.trim().is_empty() && self.title.trim() != draft.title {
            draft.push_paragraph(format!("## {}", escape_markdown(&self.title)));
        }
        if let Some(last) = figures.last_mut() {
            last.questions = self.questions;
        }
        for figure in figures {
            draft.push_figure(figure);
        }
        let lines = self
            .caption
            .lines()
            .map(escape_markdown)
            .filter(|line| !line.is_empty());
        let paragraphs = Vec::from_iter(lines).join("\n\n");
        if !paragraphs.is_empty() {
            draft.push_paragraph(paragraphs);
        }
    }
}

/// Migration 9.
pub(super) fn from_sections(json: &str) -> Option<Draft> {
    let old: SectionReport = serde_json::from_str(json).ok()?;
    let has_script = |section: &Section| matches!(section.content, Content::Experiment(_));
    let mut draft = Draft::new(old.name);
    draft.title = match (old.title.trim(), &old.sections[..]) {
        ("", [only]) => only.input.title.trim().into(),
        _ => old.title,
    };
    draft.appendix = match old.omits_links {
        false => Appendix::ScriptsAndLinks,
        true if old.sections.iter().any(has_script) => Appendix::Scripts,
        true => Appendix::None,
    };

    for section in old.sections {
        let mut figure = Figure::new(section.content, section.link_fragment);
        figure.visible_only = section.visible_only;
        let mut figures = Vec::new();
        if let Content::Run(run) = &figure.content {
            let system = section
                .system
                .map(|moment| Content::System(Rc::clone(run), moment));
            figures
                .extend(system.map(|content| Figure::new(content, figure.link_fragment.clone())));
            figure.origin = Some(Origin::of_unsaved(run.fingerprint));
        }
        figures.push(figure);
        section.input.add_to(&mut draft, figures);
    }
    Some(draft)
}

/// Migration 3: adds the figure of a whole run, with what was stored for a report on that run alone.
pub(super) fn add_run(draft: &mut Draft, figure: Figure, work: &WorkStore, s: &Session) {
    // An example loses its title with the first edit.
    let named = match &*s.run().scenario().title {
        "" => &s.document.tree().original_scenario,
        _ => s.run().scenario(),
    };
    let json = report_input(work, &format!("{}.{}", s.lab().spec().id, named.name()));
    let Some(input) = json.and_then(|json| serde_json::from_str::<Input>(&json).ok()) else {
        return draft.push_figure(figure);
    };
    if draft.blocks.is_empty() && draft.title.is_empty() {
        draft.title = input.title.trim().into();
    }
    input.add_to(draft, vec![figure]);
}
