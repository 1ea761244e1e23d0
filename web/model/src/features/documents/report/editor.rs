//! Changes and saves a report, which another tab may be changing too.

use super::migrations::from_sections;
use super::prose::Prose;
use super::{Block, BlockId, Draft, Figure};
use crate::page::platform::Platform;
use crate::persistence::migrations;
use crate::persistence::work::{Item, Kind, NOT_SAVED_WARNING, Version, WorkStore};
use lightcone_engine::Run;
use lightcone_exercises::report::{Appendix, DrawnRun, Part, Report};
use std::rc::Rc;

const OTHER_TAB_WARNING: &str = "Another tab has changed this report too. Its text is under \
                                 Earlier versions on the start screen.";

#[derive(Clone)]
pub enum ReportEdit {
    Title(String),
    Name(String),
    Appendix(Appendix),
    /// Adds an empty one before a block, or else at the end.
    AddParagraph(Option<BlockId>),
    /// The text of a paragraph or a caption.
    Text(BlockId, String),
    MoveUp(BlockId),
    MoveDown(BlockId),
    Remove(BlockId),
    /// Brings back the block that was removed last.
    UndoRemove,
    /// Starts another report, with the user's name.
    StartNew,
    AddQuestion(BlockId, [String; 2]),
    RemoveQuestion(BlockId, [String; 2]),
}

pub struct ReportEditor {
    platform: Rc<dyn Platform>,
    pub draft: Draft,
    /// The block that was added or changed last.
    pub latest: Option<BlockId>,
    /// The figures whose runs have changed.
    pub outdated: Vec<BlockId>,
    pub warning: Option<String>,
    /// The removed blocks with their places, latest last.
    removed: Vec<(usize, Block)>,
    work: Rc<WorkStore>,
    /// The revision that the draft continues.
    seen: Option<Version>,
}

impl ReportEditor {
    pub(super) fn new(
        platform: Rc<dyn Platform>,
        work: Rc<WorkStore>,
        saved: Option<&Item>,
    ) -> ReportEditor {
        let (seen, draft) = saved.and_then(read_draft).unzip();
        let author = || migrations::report_author(&work).unwrap_or_default();
        ReportEditor {
            platform,
            draft: draft.unwrap_or_else(|| Draft::new(author())),
            latest: None,
            outdated: Vec::new(),
            warning: None,
            removed: Vec::new(),
            work,
            seen,
        }
    }

    /// Catches up with what has become of the report while its dialog was closed.
    pub(super) fn resume(&mut self) {
        if !self.follow_item() && self.seen.is_some_and(|seen| self.work.get(seen).is_none()) {
            // The stored report is gone and has no successor, so the user has deleted it.
            self.change(ReportEdit::StartNew);
        }
    }

    /// Adds a figure with `push`, unless the report has the same already.
    pub(super) fn add(&mut self, figure: Figure, push: impl FnOnce(&mut Draft, Figure)) {
        self.resume();
        let same = self
            .draft
            .figures()
            .find(|(_, other)| other.has_same_content(&figure));
        if let Some(id) = same.map(|(id, _)| id) {
            return self.replace(id, figure);
        }
        push(&mut self.draft, figure);
        self.latest = self.draft.figure_ids().pop();
        self.save();
    }

    /// Puts another figure above a caption.
    pub(super) fn replace(&mut self, id: BlockId, mut figure: Figure) {
        if let Some(earlier) = self
            .draft
            .block_mut(id)
            .and_then(|block| block.figure.as_mut())
        {
            figure.succeed(earlier, &*self.platform);
            *earlier = figure;
            self.latest = Some(id);
            self.outdated.retain(|other| *other != id);
            self.save();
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
        (self.seen, self.draft) = (Some(version), draft);
        true
    }

    /// The revision that the draft is saved as.
    pub fn version(&self) -> Option<Version> {
        self.seen
    }

    /// Whether an edit of this draft can be made in another one without overwriting anything.
    fn also_applies_to(&self, theirs: &Draft, edit: &ReportEdit) -> bool {
        let ours = &self.draft;
        let is_unchanged = |id: BlockId| {
            let [a, b] = [ours, theirs].map(|draft| draft.block(id).map(|block| &block.prose));
            a == b
        };
        match *edit {
            ReportEdit::Title(_) => ours.title == theirs.title,
            ReportEdit::Name(_) => ours.name == theirs.name,
            // The numbers in a text mean the figures that its writer has seen.
            ReportEdit::Text(id, _) => {
                is_unchanged(id) && theirs.figure_ids().starts_with(&ours.figure_ids())
            }
            ReportEdit::Remove(id) => is_unchanged(id),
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
            (self.seen, self.draft) = (Some(version), theirs);
        }
        self.change(edit);
        self.save();
    }

    fn save(&mut self) {
        let json = serde_json::to_string(&self.draft).expect("a report is plain data");
        let mut item = Item::new(Kind::Report, self.title(), &json);
        let mut runs = self.draft.figures().filter_map(|(_, figure)| figure.run());
        item.has_program = runs.any(|run| run.is_program);
        let version = self.work.save(item, self.seen);
        self.seen = Some(version);
        self.warning = if !self.work.is_saved(version) {
            Some(NOT_SAVED_WARNING.into())
        } else if self.work.revisions(Kind::Report, version.id).len() > 1 {
            Some(OTHER_TAB_WARNING.into())
        } else {
            None
        };
    }

    /// An edit of a block that is gone does nothing, as after a second click on the same button.
    fn change(&mut self, edit: ReportEdit) {
        let draft = &mut self.draft;
        match edit {
            ReportEdit::Title(title) => draft.title = title,
            ReportEdit::Name(name) => draft.name = name,
            ReportEdit::Appendix(appendix) => draft.appendix = appendix,
            ReportEdit::AddParagraph(before) => {
                let position = before.and_then(|id| draft.position_of(id));
                let position = position.unwrap_or(draft.blocks.len());
                self.latest = Some(draft.insert(position, Some(Prose::default()), None));
            }
            ReportEdit::Text(id, text) => {
                let figures = draft.figure_ids();
                if let Some(Block { prose, .. }) = draft.block_mut(id) {
                    *prose = Some(prose.take().unwrap_or_default().rewritten(&text, &figures));
                    self.latest = Some(id);
                }
            }
            ReportEdit::MoveUp(id) => self.shift(id, -1),
            ReportEdit::MoveDown(id) => self.shift(id, 1),
            ReportEdit::Remove(id) => {
                if let Some(position) = draft.position_of(id) {
                    draft.bind_numbers();
                    self.removed.push((position, draft.blocks.remove(position)));
                }
            }
            ReportEdit::UndoRemove => {
                // Another tab's revision may still have it.
                let removed = self.removed.pop();
                if let Some((position, block)) =
                    removed.filter(|(_, block)| draft.block(block.id).is_none())
                {
                    draft.bind_numbers();
                    self.latest = Some(block.id);
                    draft.blocks.insert(position.min(draft.blocks.len()), block);
                }
            }
            ReportEdit::StartNew => {
                *draft = Draft::new(std::mem::take(&mut draft.name));
                (self.seen, self.latest) = (None, None);
                self.removed.clear();
                self.outdated.clear();
            }
            ReportEdit::AddQuestion(id, pair) => self.change_questions(id, |questions| {
                if !questions.contains(&pair) {
                    questions.push(pair);
                }
            }),
            ReportEdit::RemoveQuestion(id, pair) => {
                self.change_questions(id, |questions| questions.retain(|other| *other != pair));
            }
        }
    }

    fn shift(&mut self, id: BlockId, places: isize) {
        if let Some(from) = self.draft.position_of(id)
            && let Some(to) = from
                .checked_add_signed(places)
                .filter(|to| *to < self.draft.blocks.len())
        {
            self.draft.bind_numbers();
            self.draft.blocks.swap(from, to);
            self.latest = Some(id);
        }
    }

    fn change_questions(&mut self, id: BlockId, change: impl FnOnce(&mut Vec<[String; 2]>)) {
        if let Some(figure) = self
            .draft
            .block_mut(id)
            .and_then(|block| block.figure.as_mut())
        {
            change(&mut figure.questions);
        }
    }

    pub fn has_removed_block(&self) -> bool {
        !self.removed.is_empty()
    }

    /// The user's title, or else that of the first figure.
    pub fn title(&self) -> &str {
        let of_figure = self.draft.figures().map(|(_, figure)| figure.title());
        let mut titles = [self.draft.title.trim()].into_iter().chain(of_figure);
        titles.find(|title| !title.is_empty()).unwrap_or("Report")
    }

    /// A paragraph or a caption, with the numbers that the figures have now.
    pub fn text_of(&self, block: &Block) -> String {
        match (&block.prose, &block.figure) {
            (Some(prose), _) => prose.text(&self.draft.figure_ids()),
            (None, Some(figure)) => figure.caption(&*self.platform),
            (None, None) => String::new(),
        }
    }

    /// `None` unless the figure is a whole run that can be drawn.
    pub fn drawn_run<'a>(&self, figure: &'a Figure) -> Option<(&'a Run, Rc<DrawnRun>)> {
        figure.drawn_run(&*self.platform)
    }

    /// It has a part for each block.
    ///
    /// # Errors
    /// If a stored run can no longer be opened.
    pub fn document(&mut self) -> Result<Report, String> {
        self.follow_item();
        let mut number = 0;
        let part = |block: &Block| {
            let Some(figure) = &block.figure else {
                return Ok(Part::Text(self.text_of(block)));
            };
            number += 1;
            match figure.lay_out(&*self.platform, self.text_of(block)) {
                Ok(figure) => Ok(Part::Figure(Box::new(figure))),
                Err(error) => Err(format!("Figure {number} cannot be shown. {error}")),
            }
        };
        Ok(Report {
            title: self.title().into(),
            author: self.draft.name.clone(),
            parts: self
                .draft
                .blocks
                .iter()
                .map(part)
                .collect::<Result<_, _>>()?,
            appendix: self.draft.appendix,
        })
    }
}

fn read_draft(item: &Item) -> Option<(Version, Draft)> {
    let json = item.body();
    let draft = serde_json::from_str(&json).ok();
    Some((item.version, draft.or_else(|| from_sections(&json))?))
}
