//! A report as it is stored. These names are stored too.

use super::Figure;
use super::prose::Prose;
use lightcone_exercises::report::Appendix;
use serde::{Deserialize, Serialize};

pub type BlockId = u32;

#[derive(Serialize, Deserialize)]
pub struct Block {
    pub id: BlockId,
    /// The paragraph or the caption. `None` while a figure has the caption that it came with.
    pub(super) prose: Option<Prose>,
    pub figure: Option<Figure>,
}

#[derive(Serialize, Deserialize)]
pub struct Draft {
    pub title: String,
    pub name: String,
    pub blocks: Vec<Block>,
    pub appendix: Appendix,
    /// No id is used twice, because a text may still refer to a removed figure.
    next_id: BlockId,
}

impl Draft {
    pub(super) fn new(name: String) -> Draft {
        Draft {
            title: String::new(),
            name,
            blocks: Vec::new(),
            appendix: Appendix::None,
            next_id: 0,
        }
    }

    pub(super) fn position_of(&self, id: BlockId) -> Option<usize> {
        self.blocks.iter().position(|block| block.id == id)
    }

    pub(super) fn block(&self, id: BlockId) -> Option<&Block> {
        self.blocks.iter().find(|block| block.id == id)
    }

    pub(super) fn block_mut(&mut self, id: BlockId) -> Option<&mut Block> {
        self.blocks.iter_mut().find(|block| block.id == id)
    }

    pub fn figures(&self) -> impl Iterator<Item = (BlockId, &Figure)> {
        self.blocks
            .iter()
            .filter_map(|block| Some((block.id, block.figure.as_ref()?)))
    }

    /// In the order of their numbers.
    pub fn figure_ids(&self) -> Vec<BlockId> {
        self.figures().map(|(id, _)| id).collect()
    }

    pub(super) fn insert(
        &mut self,
        position: usize,
        prose: Option<Prose>,
        figure: Option<Figure>,
    ) -> BlockId {
        let id = self.next_id;
        self.next_id += 1;
        self.blocks.insert(position, Block { id, prose, figure });
        id
    }

    pub(super) fn push_paragraph(&mut self, markdown: String) {
        self.insert(self.blocks.len(), Some(Prose::unbound(markdown)), None);
    }

    pub(super) fn push_figure(&mut self, figure: Figure) {
        self.insert(self.blocks.len(), None, Some(figure));
    }

    /// Call this before the figures' numbers change. A text may have named a figure before that was added.
    pub(super) fn bind_numbers(&mut self) {
        let figures = self.figure_ids();
        for prose in self
            .blocks
            .iter_mut()
            .filter_map(|block| block.prose.as_mut())
        {
            *prose = prose.rewritten(&prose.text(&figures), &figures);
        }
    }
}
