//! Chooses one wording for each kind of message and each state in a figure.
//!
//! A lab gives each label a few wordings, longest first. Their *level* is counted from the last,
//! because labels of one kind may have a different number of them.

use lightcone_base::sort::sort_by_key;
use lightcone_trace::hints::{BandHint, Hue};

/// The wording of a level, or else the longest.
pub(crate) fn wording_at(wordings: &[String], level: usize) -> &str {
    let position = wordings.len().saturating_sub(level + 1);
    wordings.get(position).map_or("", String::as_str)
}

/// What the bands of one state have in common: a name such as "Leader" with its colour, or the words
/// before a value, as in "Counter = 3".
pub(crate) fn state_of(band: &BandHint) -> (Option<Hue>, &str) {
    let shortest = wording_at(&band.wordings, 0);
    let prefix = band
        .wordings
        .first()
        .and_then(|longest| longest.strip_suffix(shortest));
    match prefix {
        Some(prefix) if !prefix.is_empty() => (None, prefix),
        _ => (Some(band.hue), shortest),
    }
}

/// A band's wording where the room has no say: the shortest, unless the longest has a number that
/// matters, such as a leader's term.
pub(crate) fn fixed_wording(band: &BandHint) -> &str {
    let is_active = band.hue != Hue::Grey;
    let has_number = |word: &&String| word.contains(char::is_numeric);
    let is_value = state_of(band).0.is_none();
    match band.wordings.first().filter(has_number) {
        Some(longest) if is_active || is_value => longest,
        _ => wording_at(&band.wordings, 0),
    }
}

/// The wording of each label, given its kind and its wordings.
///
/// A kind gets its highest level at which the labels fit, apart from `spared_percent` of them. Those
/// that do not even fit at the lowest level have no say, but at least one has to fit. `fits`
/// takes a label's position.
pub(crate) fn choose_wordings<'a, Kind: Ord>(
    labels: &[(Kind, &'a [String])],
    spared_percent: &dyn Fn(&Kind) -> usize,
    fits: &dyn Fn(usize, &str) -> bool,
) -> Vec<&'a str> {
    let mut positions = Vec::from_iter(0..labels.len());
    sort_by_key(&mut positions, |&position| &labels[position].0);

    let mut chosen = vec![""; labels.len()];
    for members in positions.chunk_by(|&a, &b| labels[a].0 == labels[b].0) {
        let kind = &labels[members[0]].0;
        let text = |position: usize, level: usize| wording_at(labels[position].1, level);
        let suits = |&level: &usize| {
            let misfits = members.iter().filter(|&&position| {
                !fits(position, text(position, level)) && fits(position, text(position, 0))
            });
            100 * misfits.count() <= spared_percent(kind) * members.len()
                && members
                    .iter()
                    .any(|&position| fits(position, text(position, level)))
        };
        let levels = members.iter().map(|&position| labels[position].1.len());
        let level = (1..levels.max().unwrap_or(0)).rev().find(suits);
        for &position in members {
            chosen[position] = text(position, level.unwrap_or(0));
        }
    }
    chosen
}
