//! The band of a client that holds or waits for locks.

use lightcone_base::format::capitalised;
use lightcone_trace::hints::{BandHint, Hue};

/// With more locks, a band only counts them.
const NAMED_LOCKS_MAX: usize = 3;
/// A list of this many names is always longer than their count, so it is never shown.
const LISTED_LOCKS_MAX: usize = 16;

/// A name with its mode. Exclusive is the default, so it goes without saying.
fn with_mode(name: &str, is_shared: bool) -> String {
    if is_shared {
        format!("{name} (shared)")
    } else {
        name.into()
    }
}

/// The band for the locks that a client holds and what it waits for, each as a name and whether the
/// mode is shared. `show` prepares a name for the diagram.
pub fn lock_band<'a>(
    held: impl Iterator<Item = (&'a str, bool)> + Clone,
    awaited: Option<(&str, bool)>,
    show: fn(&str) -> String,
) -> Option<BandHint> {
    let count = held.clone().count();
    let shared_count = held.clone().filter(|(_, is_shared)| *is_shared).count();
    let listed = held.take(LISTED_LOCKS_MAX);
    let held = Vec::from_iter(listed.map(|(name, is_shared)| (show(name), is_shared)));
    // The mode follows the verb, because the name may be that of a client with another mode.
    let awaited = awaited
        .map(|(name, is_shared)| format!("{} for {}", with_mode("waits", is_shared), show(name)));
    let list = held
        .iter()
        .map(|(name, _)| name.as_str())
        .collect::<Vec<_>>()
        .join(", ");
    // Shared locks come first, since "x and y (shared)" could mean both.
    let in_order = held
        .iter()
        .filter(|(_, is_shared)| *is_shared)
        .chain(held.iter().filter(|(_, is_shared)| !is_shared));
    let names: Vec<String> = in_order
        .map(|(name, is_shared)| with_mode(name, *is_shared))
        .collect();
    let holds = names
        .split_last()
        .map(|(last, others)| match (count, shared_count) {
            (1, _) => format!("Holds {last}"),
            (..=NAMED_LOCKS_MAX, _) => format!("Holds {} and {last}", others.join(", ")),
            (count, 0) => format!("Holds {count} locks"),
            (count, _) => format!("Holds {count} locks ({shared_count} shared)"),
        });
    let (hue, long, medium, short) = match (holds, awaited) {
        (None, None) => return None,
        (Some(holds), None) if shared_count == count => {
            (Hue::Blue, holds, format!("Shares {list}"), "Shares")
        }
        (Some(holds), None) => (
            Hue::Green,
            holds,
            format!("Holds {}", names.join(", ")),
            "Holds",
        ),
        (None, Some(waits)) => {
            return Some(BandHint::new(Hue::Amber, &[&capitalised(&waits), "Waits"]));
        }
        (Some(holds), Some(waits)) => (
            Hue::Amber,
            format!("{holds}, {waits}"),
            capitalised(&waits),
            "Waits",
        ),
    };
    Some(if medium.len() < long.len() {
        BandHint::new(hue, &[&long, &medium, short])
    } else {
        BandHint::new(hue, &[&long, short])
    })
}
