//! Parts of the situations that several labs offer.

use lightcone_protocol::{ProcessView, Protocol, SituationSetup};
use lightcone_trace::Action;

/// The actions or, if there are none, the reason why the situation is unavailable.
pub fn actions_or(actions: impl IntoIterator<Item = Action>, reason: &str) -> SituationSetup {
    let actions = Vec::from_iter(actions);
    if actions.is_empty() {
        SituationSetup::Cannot(reason.into())
    } else {
        SituationSetup::Acts(actions)
    }
}

/// A restart for each process that is down.
pub fn restarts<P: Protocol>(processes: &[ProcessView<'_, P>]) -> impl Iterator<Item = Action> {
    let down = (0..)
        .zip(processes)
        .filter(|(_, process)| process.state.is_none());
    down.map(|(node, _)| Action::Restart(node))
}
