//! Keeps the seeds of sheets in the *first format*, `lightcone-sheet/1`, whose keys lecturers have
//! printed. There, a seed came from a number at either end of a row, or else from all of its text.

use super::table::RosterTable;
use super::{
    Entry, Roster, RosterColumns, StudentLine, normalise_lines, parse_seed, seed_from_text,
};
use std::collections::{BTreeMap, VecDeque};

/// The seeds that a sheet has from the first format.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EarlierSeeds {
    /// The identity and seed of each student who would get another seed today. Namesakes are in the
    /// order of the list.
    Kept(Vec<(String, u64)>),
    /// The file had no class list, so the first one that it gets is read in the old way.
    Pending,
}

impl Default for EarlierSeeds {
    fn default() -> Self {
        EarlierSeeds::Kept(Vec::new())
    }
}

impl EarlierSeeds {
    /// For the list inside a file of the first format, from which its sheets were made.
    pub(in crate::sheet) fn of_original(list: &str, selected: &RosterColumns) -> EarlierSeeds {
        EarlierSeeds::from_list(list, selected, first_format_seeds)
    }

    /// Fixes the seeds as they are with this list, so that later edits of the list keep them.
    pub(in crate::sheet) fn resolved(&self, list: &str, selected: &RosterColumns) -> EarlierSeeds {
        match self {
            EarlierSeeds::Kept(_) => self.clone(),
            EarlierSeeds::Pending => EarlierSeeds::from_list(list, selected, |list, _, entries| {
                self.seeds(list, selected, entries, &mut Roster::default())
            }),
        }
    }

    /// A list without students, or with an error, has given nobody a sheet.
    fn from_list(
        list: &str,
        selected: &RosterColumns,
        read_seeds: impl Fn(&str, &RosterColumns, &[Entry]) -> Result<Vec<u64>, String>,
    ) -> EarlierSeeds {
        let list = normalise_lines(list);
        let entries = Roster::default().read_entries(&list, selected);
        let entries = entries.unwrap_or_default();
        let seeds = match read_seeds(&list, selected, &entries) {
            Ok(seeds) if !seeds.is_empty() => seeds,
            _ => return EarlierSeeds::Pending,
        };
        let mut counts = BTreeMap::<&str, usize>::new();
        for entry in &entries {
            *counts.entry(&entry.identity).or_default() += 1;
        }
        let kept = entries
            .iter()
            .zip(seeds)
            .filter(|(entry, seed)| entry.seed() != Ok(*seed) || counts[&*entry.identity] > 1);
        EarlierSeeds::Kept(Vec::from_iter(
            kept.map(|(entry, seed)| (entry.identity.clone(), seed)),
        ))
    }

    /// The seed of each entry. Notes in `roster` if they do not all come from the identities.
    pub(super) fn seeds(
        &self,
        list: &str,
        selected: &RosterColumns,
        entries: &[Entry],
        roster: &mut Roster,
    ) -> Result<Vec<u64>, String> {
        let seeds = match self {
            EarlierSeeds::Kept(kept) => kept_seeds(kept, entries)?,
            EarlierSeeds::Pending => seeds_before_marking(list, selected, entries, roster)?,
        };
        let mut pairs = entries.iter().zip(&seeds);
        if let Some(summary) = &mut roster.summary
            && pairs.any(|(entry, seed)| entry.seed() != Ok(*seed))
        {
            *summary += "; students keep the seeds that this older sheet gave them";
        }
        Ok(seeds)
    }
}

fn kept_seeds(kept: &[(String, u64)], entries: &[Entry]) -> Result<Vec<u64>, String> {
    let mut unused = BTreeMap::<&str, VecDeque<u64>>::new();
    for (identity, seed) in kept {
        unused.entry(identity).or_default().push_back(*seed);
    }
    let seed = |entry: &Entry| {
        let kept = unused.get_mut(&*entry.identity);
        kept.and_then(VecDeque::pop_front)
            .map_or_else(|| entry.seed(), Ok)
    };
    entries.iter().map(seed).collect()
}

fn find_table<'a>(
    list: &'a str,
    selected: &RosterColumns,
) -> Result<Option<RosterTable<'a>>, String> {
    Ok(RosterTable::find(list, selected)?.filter(|table| !table.is_plain(selected)))
}

fn first_format_seeds(
    list: &str,
    selected: &RosterColumns,
    entries: &[Entry],
) -> Result<Vec<u64>, String> {
    if let Some(table) = find_table(list, selected)? {
        return table.first_format_seeds(selected);
    }
    let lines = Vec::from_iter(list.lines());
    let seed = |entry: &Entry| {
        let mut line = StudentLine::parse(lines[entry.line - 1])?;
        line.skip_date();
        line.first_format_seed()
            .map_err(|error| format!("line {}: {error}", entry.line))
    };
    entries.iter().map(seed).collect()
}

/// The seeds of a list that may have been marked since the sheets were made from it. In the first
/// format, filling in marks could change them.
fn seeds_before_marking(
    list: &str,
    selected: &RosterColumns,
    entries: &[Entry],
    roster: &mut Roster,
) -> Result<Vec<u64>, String> {
    let seeds = first_format_seeds(list, selected, entries)?;
    let Some(table) = find_table(list, selected)? else {
        return Ok(seeds);
    };
    let Some(unmarked) = table.without_marks() else {
        return Ok(seeds);
    };
    let Some(unmarked) = find_table(&unmarked, selected)? else {
        return Ok(seeds);
    };
    let unmarked_seeds = unmarked.first_format_seeds(selected)?;
    if unmarked_seeds == seeds || unmarked_seeds.len() != seeds.len() {
        return Ok(seeds);
    }

    // A list with student numbers is often a platform's gradebook, which has marks from the start.
    // One without them is the lecturer's own, where the marks come later.
    match table.first_id_header(selected) {
        Some(header) => Err(format!(
            "the marks in this list change the seeds of an older sheet; if its sheets were made \
             before marking, use the list without marks, and otherwise choose “{header}” as the \
             seed column"
        )),
        None => {
            roster.warnings.push(
                "the marks are ignored; if this older sheet was first made from a list with marks, \
                 add an empty column “Seed” and choose it as the seed column"
                    .into(),
            );
            Ok(unmarked_seeds)
        }
    }
}

impl StudentLine {
    pub(super) fn first_format_seed(&self) -> Result<u64, String> {
        self.seed_index.map_or_else(
            || Ok(seed_from_text(&self.cells.join(", "))),
            |i| parse_seed(&self.cells[i]),
        )
    }
}
