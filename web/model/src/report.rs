//! The user's report: runs and experiments, which all tabs share through the browser's storage.

mod section;

pub use section::Section;
pub(crate) use section::{Content, SavedRun};

use crate::platform::Platform;
use crate::storage::{Storage, StorageArea::Local};
use lightcone_engine::Run;
use lightcone_exercises::report::{CombinedReport, ReportFigures, ReportInput};
use serde::{Deserialize, Serialize};
use std::rc::Rc;

const STORAGE_KEY: &str = "lightcone.report";
/// Releases stored the user's name here, and a draft for each run.
const RELEASED_NAME_KEY: &str = "lightcone.report-name";
const NOT_STORED_WARNING: &str = "The browser's storage is full or blocked. Save the report before you close or reload this tab.";
const OTHER_TAB_WARNING: &str = "The report was changed in another tab. Repeat your last change.";

/// Whether the stored report needs the interpreter. Parsing it would make the shell larger.
pub(crate) fn has_program(storage: &dyn Storage) -> bool {
    let json = storage.read(Local, STORAGE_KEY);
    json.is_some_and(|json| json.contains("\"is_program\":true"))
}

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
    AddCurrent,
    /// Keeps the section's heading, caption and questions.
    ReplaceWithCurrent,
    /// Keeps only the user's name and the current run or experiment.
    StartNew,
    Heading(String),
    Caption(String),
    VisibleOnly(bool),
    AddQuestion([String; 2]),
    RemoveQuestion([String; 2]),
}

pub struct ReportEditor {
    platform: Rc<dyn Platform>,
    pub draft: Draft,
    pub selected: usize,
    pub warning: Option<&'static str>,
    /// The run or experiment from which the dialog was opened.
    current: Section,
    /// What this tab last read from the storage or wrote to it.
    stored_json: Option<String>,
}

impl ReportEditor {
    pub(crate) fn new(platform: Rc<dyn Platform>, current: Section) -> ReportEditor {
        let name = platform.storage().read(Local, RELEASED_NAME_KEY);
        ReportEditor {
            platform,
            draft: Draft {
                name: name.unwrap_or_default(),
                ..Draft::default()
            },
            selected: 0,
            warning: None,
            current,
            stored_json: None,
        }
    }

    /// Adds a section, or updates the one with the same content. An edited run may be a correction
    /// or a second case, so that choice is left to the user.
    pub(crate) fn include(&mut self, current: Section) {
        self.load_if_changed();
        self.current = current;
        let is_version = |section: &Section| {
            let runs = section.run().zip(self.current.run());
            runs.is_some_and(|(a, b)| a.origin == b.origin)
        };
        if let Some(index) = self.current_index() {
            self.selected = index;
            self.apply(ReportEdit::ReplaceWithCurrent);
        } else if let Some(index) = self.draft.sections.iter().rposition(is_version) {
            self.selected = index;
        } else {
            self.adopt_released_draft();
            self.apply(ReportEdit::AddCurrent);
        }
    }

    fn adopt_released_draft(&mut self) {
        let Some(run) = self.current.run() else {
            return;
        };
        let key = format!("{STORAGE_KEY}.{}", run.origin);
        let texts = self.platform.storage().load_saved(&key);
        let input = texts.iter().find_map(|t| serde_json::from_str(t).ok());
        self.current.input = input.unwrap_or_default();
        if self.draft.sections.is_empty() && self.draft.title.is_empty() {
            self.draft.title = std::mem::take(&mut self.current.input.title);
        }
    }

    /// Returns whether the storage held a report that this tab had not seen.
    fn load_if_changed(&mut self) -> bool {
        let json = self.platform.storage().read(Local, STORAGE_KEY);
        if json != self.stored_json
            && let Some(Ok(draft)) = json.as_deref().map(serde_json::from_str)
        {
            (self.draft, self.stored_json, self.selected) = (draft, json, 0);
            return true;
        }
        false
    }

    /// Makes a change and stores the report.
    pub fn apply(&mut self, edit: ReportEdit) {
        if self.load_if_changed() {
            self.warning = Some(OTHER_TAB_WARNING);
            return;
        }
        self.change(edit);
        let json = serde_json::to_string(&self.draft).expect("a report is plain data");
        let is_stored = self.platform.storage().write(Local, STORAGE_KEY, &json);
        self.warning = (!is_stored).then_some(NOT_STORED_WARNING);
        if is_stored {
            self.stored_json = Some(json);
        }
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
                sections.remove(index);
                if self.selected >= index {
                    self.selected = self.selected.saturating_sub(1);
                }
            }
            (ReportEdit::AddCurrent, _) => {
                sections.push(self.current.clone());
                self.selected = count;
            }
            (ReportEdit::StartNew, _) => {
                self.current.input = ReportInput::default();
                *sections = vec![self.current.clone()];
                (self.draft.title, self.selected) = (String::new(), 0);
            }
            (ReportEdit::ReplaceWithCurrent, Some(section)) => {
                let current = self.current.clone();
                (section.content, section.link_fragment) = (current.content, current.link_fragment);
            }
            (ReportEdit::Heading(text), Some(section)) => section.input.title = text,
            (ReportEdit::Caption(text), Some(section)) => section.input.caption = text,
            (ReportEdit::VisibleOnly(only), Some(section)) => section.visible_only = only,
            (ReportEdit::AddQuestion(pair), Some(Section { input, .. }))
                if !input.questions.contains(&pair) =>
            {
                input.questions.push(pair);
            }
            (ReportEdit::RemoveQuestion(pair), Some(section)) => {
                section.input.questions.retain(|other| *other != pair);
            }
            // A second click on the same button.
            _ => {}
        }
    }

    /// The section with the run or experiment from which the dialog was opened.
    pub fn current_index(&self) -> Option<usize> {
        let is_current = |section| self.current.has_same_content(section);
        self.draft.sections.iter().position(is_current)
    }

    /// `None` unless the selected section is a run that can be drawn.
    pub fn selected_run(&self) -> Option<(&Run, Rc<ReportFigures>)> {
        let section = self.draft.sections.get(self.selected)?;
        let drawn = section.run()?.draw(&*self.platform, section);
        drawn.ok()
    }

    /// # Errors
    /// If a stored run can no longer be opened.
    pub fn document(&self) -> Result<CombinedReport, String> {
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
