//! "Hold messages": the switch, and the messages that wait for the user.

use crate::session::Session;
use lightcone_engine::MessageInTransit;
use lightcone_script::edit::Insertion;
use lightcone_script::{MessageFate, describe_message, describe_obstacle, message_command};
use lightcone_spec::DELAY_US_MIN;
use lightcone_trace::{Action, ActionTime, MessageChange, MessageId, MessageSelector, NodeId};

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

impl Session {
    pub fn is_holding(&self) -> bool {
        self.run
            .scenario()
            .setup
            .is_holding_at(self.playback.view_us as u64)
    }

    pub(crate) fn set_holding(&mut self, holds: bool) {
        let now_us = self.playback.view_us as u64;
        match (self.is_holding(), holds) {
            // Later actions would move by themselves.
            (false, true) => {
                self.insert_command("hold", "hold messages", Insertion::InsteadOfRest(now_us))
            }
            (true, false) => self.insert_command(
                "continue",
                "stop holding",
                Insertion::Between(ActionTime::At(now_us)),
            ),
            _ => {}
        }
    }

    /// Such as "from S1 to S2".
    pub fn message_route(&self, id: MessageId) -> String {
        let (message, names) = (self.run.trace().message(id), self.run.display_names());
        format!(
            "from {} to {}",
            names[usize::from(message.from)],
            names[usize::from(message.to)]
        )
    }

    pub fn held_messages_to(&self, node: NodeId) -> Vec<HeldMessage> {
        let held = |message: MessageInTransit| HeldMessage {
            message,
            label: describe_message(&self.run, message.id),
            obstacle: describe_obstacle(&self.run, message),
        };
        self.run
            .in_transit_to(node)
            .into_iter()
            .take(LISTED_PER_PROCESS_MAX)
            .map(held)
            .collect()
    }

    /// The list takes room from the diagram, which must not move during playback or under the
    /// pointer.
    pub fn lists_held_messages(&self) -> bool {
        if self.comparison.is_some() || self.drawing {
            return false;
        }
        let has_messages = || {
            self.frame
                .in_flight
                .iter()
                .any(|flight| flight.message.is_some())
        };
        match (
            self.run.scenario().setup.ends_holding(),
            self.lab().script_profile().rows,
        ) {
            (true, None) => true,
            (true, Some(_)) => self.whole_run().map_or_else(has_messages, |(run, _)| {
                self.lanes()
                    .iter()
                    .any(|node| !run.in_transit_to(*node).is_empty())
            }),
            (false, _) => {
                self.is_holding()
                    && !self.is_playing()
                    && self.selection.selected[0].is_none()
                    && has_messages()
            }
        }
    }

    /// The `receive` or `lose` line for a change to a held message.
    pub(super) fn held_message_command(
        &self,
        which: MessageSelector,
        change: MessageChange,
    ) -> Option<String> {
        let fate = match change {
            MessageChange::Drop => MessageFate::Lose,
            MessageChange::DeliverIn(_) => MessageFate::Receive,
            MessageChange::Duplicate => return None,
        };
        let is_meant = |message: &MessageInTransit| {
            [
                MessageSelector::Id(message.id),
                MessageSelector::Copy(message.id, message.copy),
            ]
            .contains(&which)
        };
        let mut waiting = self
            .lanes()
            .into_iter()
            .filter(|_| self.is_holding())
            .flat_map(|node| self.run.in_transit_to(node));
        waiting
            .find(is_meant)
            .map(|message| message_command(&self.run, message, fate))
    }
}
