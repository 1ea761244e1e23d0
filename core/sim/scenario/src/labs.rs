//! The labs that a text may name.

use crate::Scenario;
use lightcone_base::json::InputError;
use lightcone_protocol::Lab;

/// Finds a lab by an id of the form `LAB/EXAMPLE@EDITION`.
type FindEdition = fn(&str) -> Option<&'static dyn Lab>;

/// A list of labs. Code that takes it as a parameter is not rebuilt when a lab changes.
#[derive(Clone, Copy)]
#[non_exhaustive]
pub struct Labs {
    /// The labs that are written in Rust, in the order in which they are shown. The first is the
    /// default.
    pub native: &'static [&'static dyn Lab],
    /// The labs that are built from a program. Each has a [`Lab::language`].
    pub programmable: &'static [&'static dyn Lab],
    find_edition: FindEdition,
}

impl Labs {
    pub const fn new(
        native: &'static [&'static dyn Lab],
        programmable: &'static [&'static dyn Lab],
        find_edition: FindEdition,
    ) -> Labs {
        Labs {
            native,
            programmable,
            find_edition,
        }
    }

    /// All labs, in the order in which they are shown.
    pub fn all(self) -> impl Iterator<Item = &'static dyn Lab> {
        self.native.iter().chain(self.programmable).copied()
    }

    /// A lab by its id. A programmable lab comes with its first example, or with the one named as
    /// in `LAB/EXAMPLE` or `LAB/EXAMPLE@EDITION`.
    pub fn find(self, id: &str) -> Option<&'static dyn Lab> {
        if id.contains('@') {
            return (self.find_edition)(id);
        }
        let (id, example) = id
            .split_once('/')
            .map_or((id, None), |(id, example)| (id, Some(example)));
        let lab = self.all().find(|lab| lab.summary().id == id)?;
        let Some(language) = lab.language() else {
            return example.is_none().then_some(lab);
        };
        let example = language
            .examples
            .iter()
            .find(|known| example.is_none_or(|id| known.id == id))?;
        (language.load)(example.source, None).ok()
    }

    pub fn native_ids(self) -> Vec<&'static str> {
        self.native.iter().map(|lab| lab.summary().id).collect()
    }

    /// Reads a scenario of any lab. An error gives the JSON path of what is wrong.
    pub fn parse(self, text: &str) -> Result<Scenario, InputError> {
        Scenario::parse(text, &self.all().collect::<Vec<_>>())
    }
}

impl std::fmt::Debug for Labs {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_list()
            .entries(self.all().map(|lab| lab.summary().id))
            .finish()
    }
}
