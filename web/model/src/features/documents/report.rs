//! The user's report: pictures, runs and experiments, which any tab can add to.
//!
//! The *draft* is the report as it is edited and stored, with one *section* for each of these.
//! The *current* section is the run or experiment from which the dialog was opened. It need not be
//! in the draft, and is not always the *selected* section, which edits apply to.

mod picture;
mod section;

pub use picture::SavedPicture;
pub(crate) use section::{Content, SavedRun};
pub use section::{Section, SystemMoment};

use crate::page::platform::Platform;
use crate::persistence::migrations;
use crate::persistence::work::{Item, Kind, NOT_SAVED_WARNING, Version, WorkStore};
use lightcone_engine::Run;
use lightcone_exercises::report::{CombinedReport, ReportFigures, ReportInput};
use serde::{Deserialize, Serialize};
use std::rc::Rc;

const OTHER_TAB_WARNING: &str = "Another tab has changed this report too. Its text is under \
                                 Earlier versions on the start screen.";

#[derive(Default, Serialize, Deserialize)]
pub struct Draft {
    pub title: String,
    pub name: String,
    pub sections: Vec<Section>,
    #[serde(default)]
    pub omits_links: bool,
}

/// A change to the report, or to its selected section.
#[derive(Clone)]
pub enum ReportEdit {
    Title(String),
    Name(String),
    OmitLinks(bool),
    Select(usize),
    /// Swaps a section with the next one.
    MoveDown(usize),
    Remove(usize),
    /// Brings back the section that was removed last.
    UndoRemove,
    AddCurrent,
    /// Keeps the section's heading, caption and questions.
    ReplaceWithCurrent,
    /// Starts another report, with the user's name and the current run or experiment.
    StartNew,
    Heading(String),
    Caption(String),

    AddQuestion([String; 2]),
    RemoveQuestion([String; 2]),
}

pub struct ReportEditor {
    platform: Rc<dyn Platform>,
    pub draft: Draft,
    pub selected: usize,
    pub warning: Option<&'static str>,
    /// The run or experiment from which the dialog was opened.
    current: Option<Section>,
    /// The removed sections with their places, latest last.
    removed: Vec<(usize, Section)>,
    work: Rc<WorkStore>,
    /// The revision that the draft continues.
    seen: Option<Version>,
}

impl ReportEditor {
    pub(crate) fn new(
        platform: Rc<dyn Platform>,
        work: Rc<WorkStore>,
        saved: Option<&Item>,
    ) -> ReportEditor {
        let (seen, draft) = saved.and_then(read_draft).unzip();
        let draft = draft.unwrap_or_else(|| Draft {
            name: migrations::report_author(&work).unwrap_or_default(),
            ..Draft::default()
        });
        ReportEditor {
            platform,
            draft,
            selected: 0,
            warning: None,
            current: None,
            removed: Vec::new(),
            work,
            seen,
        }
    }

    /// Adds a section, or updates the one with the same content. An edited run may be a correction
    /// or a second case, so that choice is left to the user.
    pub(crate) fn include(&mut self, current: Section) {
        if !self.follow_item() && self.seen.is_some_and(|seen| self.work.get(seen).is_none()) {
            // The stored report is gone and has no successor, so the user has deleted it.
            self.current = None;
            self.change(ReportEdit::StartNew);
        }
        self.current = Some(current.clone());
        let has_same_origin = |section: &Section| {
            let runs = section.run().zip(current.run());
            runs.is_some_and(|(a, b)| a.origin == b.origin)
        };
        if let Some(index) = self.current_index() {
            self.selected = index;
            self.apply(ReportEdit::ReplaceWithCurrent);
        } else if let Some(index) = self.draft.sections.iter().rposition(has_same_origin) {
            self.selected = index;
        } else {
            self.adopt_released_draft();
            self.apply(ReportEdit::AddCurrent);
        }
    }

    /// Fills the current section with the draft that a released version stored for its run, if any.
    fn adopt_released_draft(&mut self) {
        if let Some(current) = &mut self.current
            && let Some(run) = current.run()
            && let Some(json) = migrations::report_input(&self.work, &run.origin)
        {
            current.input = serde_json::from_str(&json).unwrap_or_default();
            if self.draft.sections.is_empty() && self.draft.title.is_empty() {
                self.draft.title = std::mem::take(&mut current.input.title);
            }
        }
    }

    /// What another tab has made of the revision that this one shows.
    fn successor(&self) -> Option<(Version, Draft)> {
        read_draft(&self.work.successor(self.seen?)?)
    }

    /// Continues with the report as another tab has left it. Returns whether one has changed it.
    pub fn follow_item(&mut self) -> bool {
        let Some((version, draft)) = self.successor() else {
            return false;
        };
        self.selected = self.selected.min(draft.sections.len().saturating_sub(1));
        self.seen = Some(version);
        self.draft = draft;
        true
    }

    /// The revision that the draft is saved as.
    pub fn version(&self) -> Option<Version> {
        self.seen
    }

    /// Whether an edit of this draft can be made in another one without overwriting anything.
    fn also_applies_to(&self, theirs: &Draft, edit: &ReportEdit) -> bool {
        let ours = &self.draft;
        let mut pairs = ours.sections.iter().zip(&theirs.sections);
        let has_same_order = ours.sections.len() <= theirs.sections.len()
            && pairs.all(|(a, b)| a.has_same_content(b));
        let is_unchanged = |index: usize| {
            let [a, b] =
                [ours, theirs].map(|draft| draft.sections.get(index).map(|section| &section.input));
            a == b
        };
        has_same_order
            && match edit {
                ReportEdit::Title(_) => ours.title == theirs.title,
                ReportEdit::Name(_) => ours.name == theirs.name,
                ReportEdit::Heading(_) | ReportEdit::Caption(_) => is_unchanged(self.selected),
                ReportEdit::Remove(index) => is_unchanged(*index),
                _ => true,
            }
    }

    /// Makes a change and saves the report.
    pub fn apply(&mut self, edit: ReportEdit) {
        // If another tab has saved the report since, continue with its draft where that is safe.
        // Otherwise both revisions stay.
        if let Some((version, theirs)) = self.successor()
            && self.also_applies_to(&theirs, &edit)
        {
            self.seen = Some(version);
            self.draft = theirs;
        }
        self.change(edit);

        let json = serde_json::to_string(&self.draft).expect("a report is plain data");
        let mut item = Item::document(Kind::Report, &json);
        if self.draft.title.trim().is_empty()
            && let Some(first) = self.draft.sections.first()
        {
            item.title = first.heading().into();
        }
        item.has_program = self
            .draft
            .sections
            .iter()
            .filter_map(Section::run)
            .any(|run| run.is_program);
        let version = self.work.save(item, self.seen);
        self.seen = Some(version);
        self.warning = if !self.work.is_saved(version) {
            Some(NOT_SAVED_WARNING)
        } else if self.work.revisions(Kind::Report, version.id).len() > 1 {
            Some(OTHER_TAB_WARNING)
        } else {
            None
        };
    }

    fn change(&mut self, edit: ReportEdit) {
        let sections = &mut self.draft.sections;
        let count = sections.len();
        match (edit, sections.get_mut(self.selected)) {
            (ReportEdit::Title(title), _) => self.draft.title = title,
            (ReportEdit::Name(name), _) => self.draft.name = name,
            (ReportEdit::OmitLinks(omits), _) => self.draft.omits_links = omits,
            (ReportEdit::Select(index), _) => self.selected = index,
            (ReportEdit::MoveDown(index), _) if index + 1 < count => {
                sections.swap(index, index + 1);
                if self.selected == index {
                    self.selected += 1;
                } else if self.selected == index + 1 {
                    self.selected -= 1;
                }
            }
            (ReportEdit::Remove(index), _) if index < count => {
                self.removed.push((index, sections.remove(index)));
                if self.selected >= index {
                    self.selected = self.selected.saturating_sub(1);
                }
            }
            (ReportEdit::UndoRemove, _) => {
                if let Some((index, section)) = self.removed.pop() {
                    self.selected = index.min(count);
                    sections.insert(self.selected, section);
                }
            }
            (ReportEdit::AddCurrent, _) => {
                sections.extend(self.current.clone());
                self.selected = count;
            }
            (ReportEdit::StartNew, _) => {
                if let Some(current) = &mut self.current {
                    current.input = ReportInput::default();
                }
                *sections = Vec::from_iter(self.current.clone());
                self.seen = None;
                self.removed.clear();
                self.draft.title = String::new();
                self.selected = 0;
            }
            (ReportEdit::ReplaceWithCurrent, Some(section)) => {
                if let Some(current) = self.current.clone() {
                    section.move_questions_to(&current, &*self.platform);
                    section.content = current.content;
                    section.link_fragment = current.link_fragment;
                }
            }
            (ReportEdit::Heading(text), Some(section)) => section.input.title = text,
            (ReportEdit::Caption(text), Some(section)) => section.input.caption = text,

            (ReportEdit::AddQuestion(pair), Some(Section { input, .. }))
                if !input.questions.contains(&pair) =>
            {
                input.questions.push(pair);
            }
            (ReportEdit::RemoveQuestion(pair), Some(section)) => {
                section.input.questions.retain(|other| *other != pair);
            }
            // The edit no longer applies, as after a second click on the same button.
            _ => {}
        }
    }

    /// The section with the run or experiment from which the dialog was opened.
    pub fn current_index(&self) -> Option<usize> {
        let current = self.current.as_ref()?;
        let is_current = |section| current.has_same_content(section);
        self.draft.sections.iter().position(is_current)
    }

    pub fn has_removed_section(&self) -> bool {
        !self.removed.is_empty()
    }

    /// Whether the dialog was opened from something that is not in the report.
    pub fn lacks_current(&self) -> bool {
        self.current.is_some() && self.current_index().is_none()
    }

    /// `None` unless the selected section is a run that can be drawn.
    pub fn selected_run(&self) -> Option<(&Run, Rc<ReportFigures>)> {
        let section = self.draft.sections.get(self.selected)?;
        let drawn = section.run()?.draw(&*self.platform, section);
        drawn.ok()
    }

    /// # Errors
    /// If a stored run can no longer be opened.
    pub fn document(&mut self) -> Result<CombinedReport, String> {
        self.follow_item();
        let draft = &self.draft;
        let sections = (1..).zip(&draft.sections).map(|(number, section)| {
            let result = section.lay_out(&*self.platform);
            result.map_err(|error| format!("Section {number} cannot be shown. {error}"))
        });
        let sections = sections.collect::<Result<_, _>>()?;
        let mut report = CombinedReport::new(&draft.title, &draft.name, sections);
        report.has_links = !draft.omits_links;
        Ok(report)
    }
}

fn read_draft(item: &Item) -> Option<(Version, Draft)> {
    Some((item.version, serde_json::from_str(&item.body()).ok()?))
}
