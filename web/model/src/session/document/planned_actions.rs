//! The actions of a scenario: their labels, and their form for a variant of a run without a script.

use lightcone_base::json::{InputError, JsonValue, millis_text};
use lightcone_engine::Run;
use lightcone_figures::system::format_delay;
use lightcone_protocol::episodes::join_with_and;
use lightcone_scenario::Scenario;
use lightcone_spec::{LinkChange, TIME_US_MAX};
use lightcone_trace::{Action, ActionTime, MessageSelector, PlannedAction};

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

/// The actions for a variant of the run, in which records and messages have other ids. Those are
/// replaced by times and link positions.
pub(super) fn with_stable_references(run: &Run) -> Vec<PlannedAction> {
    with_stable_references_where(run, |_| true)
}

pub(super) fn with_stable_references_where(
    run: &Run,
    is_affected: impl Fn(ActionTime) -> bool,
) -> Vec<PlannedAction> {
    let trace = run.trace();
    let mut actions = run.scenario().acts.clone();
    for planned in &mut actions {
        let Some(at_us) = action_time_us(run, planned.when) else {
            continue;
        };
        if !is_affected(planned.when) {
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
