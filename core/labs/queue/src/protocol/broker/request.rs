//! The identity of a client's request.

use crate::protocol::{BrokerReply, Effects, Message};
use lightcone_trace::NodeId;

/// Identifies a client's request. A retry has the same id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RequestId {
    pub(super) client: NodeId,
    /// The client's request counter.
    pub(super) number: u32,
}

impl RequestId {
    /// Answers the client directly, even if another broker forwarded the request.
    pub(super) fn reply(self, answer: BrokerReply, out: &mut Effects) {
        out.send(
            self.client,
            Message::Answer {
                n: self.number,
                answer,
            },
        );
    }
}
