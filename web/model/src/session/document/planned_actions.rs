//! What becomes of later actions when the user acts in the past. Record and message ids shift, so
//! those actions are anchored to times instead of records, and name messages by their position on a
//! link.

use super::effects::EFFECT_RECORDS_MAX;
use lightcone_base::json::{InputError, JsonValue, millis_text};
use lightcone_engine::Run;
use lightcone_figures::system::format_delay;
use lightcone_protocol::episodes::join_with_and;
use lightcone_scenario::Scenario;
use lightcone_spec::{LinkChange, TIME_US_MAX};
use lightcone_trace::{Action, ActionTime, MessageSelector, PlannedAction, RecordKind};

#[derive(Clone, Debug, PartialEq)]
pub struct ActionRow {
    /// `None` if the action waits for a record that does not exist yet.
    pub at_us: Option<u64>,
    pub label: String,
    /// Whether the user added it.
    pub is_user_added: bool,
}

/// Parses milliseconds and returns microseconds.
pub fn parse_millis_as_us(text: &str) -> Result<u64, InputError> {
    let parsed = JsonValue::parse(text.trim()).and_then(|doc| doc.millis(0, TIME_US_MAX));
    parsed.map_err(|_| {
        let max = millis_text(TIME_US_MAX);
        InputError::new(
            "time",
            format!("expected milliseconds from 0 to {max} with at most three decimals"),
        )
    })
}

/// An action's label, for the list and for branch names.
pub(crate) fn action_label(run: &Run, action: &Action) -> String {
    let trace = run.trace();
    let label = |id| {
        if id < trace.message_count() {
            run.quoted_message_label(id)
        } else {
            id.to_string()
        }
    };
    let mut action = action.clone();
    if let Action::Timeout { timer, .. } | Action::Timer { timer, .. } = &mut action {
        *timer = run.timer_name(timer);
    }
    action.plain_label(run.display_names(), &label)
}

pub(super) fn action_time_us(run: &Run, when: ActionTime) -> Option<u64> {
    match when {
        ActionTime::At(us) => Some(us),
        ActionTime::After(id) => (id < run.trace().len()).then(|| run.trace().record(id).at_us),
    }
}

/// Prepares the actions for an edit at `from_us`. Later records and messages will be
/// renumbered, so their ids are replaced by times and link positions.
pub(super) fn with_stable_references(run: &Run, from_us: u64) -> Vec<PlannedAction> {
    with_stable_references_where(run, |_, at_us| at_us >= from_us)
}

pub(super) fn with_stable_references_where(
    run: &Run,
    is_affected: impl Fn(ActionTime, u64) -> bool,
) -> Vec<PlannedAction> {
    let trace = run.trace();
    let mut actions = run.scenario().acts.clone();
    for planned in &mut actions {
        let Some(at_us) = action_time_us(run, planned.when) else {
            continue;
        };
        if !is_affected(planned.when, at_us) {
            continue;
        }

        planned.when = ActionTime::At(at_us);
        if let Action::Message { which, .. } = &mut planned.act
            && let MessageSelector::Id(id) = *which
            && (id as usize) < trace.messages.len()
        {
            let message = trace.message(id);
            *which = MessageSelector::OnLink {
                from: message.from,
                to: message.to,
                n: message.n,
            };
        }
    }
    actions
}

pub(super) fn refused_actions(mut run: Run, until_us: u64) -> Vec<PlannedAction> {
    let first = run.position();
    run.seek_time(until_us, EFFECT_RECORDS_MAX);
    let refusals =
        (first..run.position()).filter(|id| run.trace().record(*id).kind == RecordKind::Refused);
    refusals
        .filter_map(|id| {
            Some(PlannedAction {
                when: ActionTime::At(run.trace().record(id).at_us),
                act: run.action_of(id)?.clone(),
            })
        })
        .collect()
}

/// Applies the user's changes to `base` to a new version of it.
pub(in crate::session) fn rebase(edited: Scenario, base: &Scenario, new: &Scenario) -> Scenario {
    fn pick<T: PartialEq + Clone>(edited: T, base: &T, new: &T) -> T {
        if new == base { edited } else { new.clone() }
    }
    let added = edited
        .acts
        .iter()
        .filter(|action| !base.acts.contains(action));
    let merged = new.acts.iter().chain(added).cloned().collect();
    Scenario {
        lab: new.lab,
        title: pick(edited.title, &base.title, &new.title),
        seed: pick(edited.seed, &base.seed, &new.seed),
        setup: pick(edited.setup, &base.setup, &new.setup),
        network: pick(edited.network, &base.network, &new.network),
        until_us: pick(edited.until_us, &base.until_us, &new.until_us),
        steps: edited.steps,
        acts: if new.acts == base.acts {
            edited.acts
        } else {
            merged
        },
    }
}

/// Makes a change of the network hold from the start.
pub(super) fn set_network_from_start(scenario: &mut Scenario, change: LinkChange) {
    let network = &mut scenario.network;
    network.delay = change.delay.unwrap_or(network.delay);
    network.loss_ppm = change.loss_ppm.unwrap_or(network.loss_ppm);
    network.duplicate_ppm = change.duplicate_ppm.unwrap_or(network.duplicate_ppm);
    network.fifo = change.fifo.unwrap_or(network.fifo);

    // Later changes of the same settings would undo the new values.
    scenario.acts.retain_mut(|planned| {
        let kept = without_settings(&planned.act, change);
        kept.map(|action| planned.act = action).is_some()
    });
}

/// An action without the settings of the network that `change` has. `None` if nothing remains.
pub(super) fn without_settings(action: &Action, change: LinkChange) -> Option<Action> {
    let Action::Network(own) = *action else {
        return Some(action.clone());
    };
    let rest = LinkChange {
        delay: unless_changed(own.delay, change.delay),
        loss_ppm: unless_changed(own.loss_ppm, change.loss_ppm),
        duplicate_ppm: unless_changed(own.duplicate_ppm, change.duplicate_ppm),
        fifo: unless_changed(own.fifo, change.fifo),
        ..own
    };
    (rest != LinkChange::default()).then_some(Action::Network(rest))
}

fn unless_changed<T>(value: Option<T>, change: Option<T>) -> Option<T> {
    if change.is_some() { None } else { value }
}

/// Such as "10% loss", for notices and the names of branches.
pub fn network_change_name(change: LinkChange) -> String {
    let percent = |ppm: u32| millis_text(u64::from(ppm).div_ceil(10));
    let order = |fifo| {
        if fifo {
            "FIFO links"
        } else {
            "unordered links"
        }
    };
    let parts = [
        change
            .delay
            .map(|delay| format!("delay {}", format_delay(delay))),
        change.loss_ppm.map(|ppm| format!("{}% loss", percent(ppm))),
        change
            .duplicate_ppm
            .map(|ppm| format!("{}% duplication", percent(ppm))),
        change.fifo.map(|fifo| order(fifo).into()),
    ];
    join_with_and(parts.into_iter().flatten())
}
