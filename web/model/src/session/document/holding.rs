//! The messages that wait for the user while "Hold messages" is on.

use lightcone_engine::{MessageInTransit, Run};
use lightcone_script::{MessageFate, describe_message, describe_obstacle};
use lightcone_spec::DELAY_US_MIN;
use lightcone_trace::{Action, MessageChange, MessageId, MessageSelector, NodeId};

/// Later messages to a process are listed once earlier ones are gone.
const LISTED_PER_PROCESS_MAX: usize = 30;

#[derive(Clone, Debug, PartialEq)]
pub struct HeldMessage {
    pub message: MessageInTransit,
    pub label: String,
    /// Why it cannot arrive next.
    pub obstacle: Option<String>,
}

impl HeldMessage {
    pub fn action(&self, fate: MessageFate) -> Action {
        let surgery = if fate == MessageFate::Lose {
            MessageChange::Drop
        } else {
            MessageChange::DeliverIn(DELAY_US_MIN)
        };
        Action::Message {
            which: MessageSelector::Copy(self.message.id, self.message.copy),
            surgery,
        }
    }
}

/// Such as "from S1 to S2".
pub fn message_route(run: &Run, id: MessageId) -> String {
    let message = run.trace().message(id);
    let names = run.display_names();
    format!(
        "from {} to {}",
        names[usize::from(message.from)],
        names[usize::from(message.to)]
    )
}

pub fn held_messages_to(run: &Run, node: NodeId) -> Vec<HeldMessage> {
    let held = |message: MessageInTransit| HeldMessage {
        message,
        label: describe_message(run, message.id),
        obstacle: describe_obstacle(run, message),
    };
    run.in_transit_to(node)
        .into_iter()
        .take(LISTED_PER_PROCESS_MAX)
        .map(held)
        .collect()
}
