//! Configurations (§6, thesis chapter 4): which servers vote, and what counts as a quorum.

use crate::protocol::{Ctx, SERVERS_MAX};
use borsh::BorshSerialize;
use lightcone_base::json::{JsonObject, list, quote};
use lightcone_trace::NodeId;

/// The members of the cluster, as bit masks of servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Config {
    /// Never empty.
    pub(crate) voters: u16,
    /// The previous voters during joint consensus; otherwise empty.
    pub(crate) old_voters: u16,
    /// Servers that receive the log but count towards no majority.
    pub(crate) learners: u16,
}

/// The servers in a bit mask, in order.
pub(crate) fn servers_in(mask: u16) -> impl Iterator<Item = NodeId> {
    (0..SERVERS_MAX as NodeId).filter(move |server| mask & (1 << server) != 0)
}

/// The servers in a bit mask as `S1, S2`.
pub(crate) fn format_servers(ctx: &Ctx, mask: u16) -> String {
    servers_in(mask)
        .map(|server| ctx.name(server))
        .collect::<Vec<_>>()
        .join(", ")
}

impl Config {
    /// The configuration in which the first `count` servers vote.
    pub(crate) fn with_first_voters(count: usize) -> Config {
        Config {
            voters: (1 << count) - 1,
            old_voters: 0,
            learners: 0,
        }
    }

    pub(crate) fn is_joint(self) -> bool {
        self.old_voters != 0
    }

    pub(crate) fn all_voters(self) -> u16 {
        self.voters | self.old_voters
    }

    pub(crate) fn members(self) -> u16 {
        self.all_voters() | self.learners
    }

    pub(crate) fn is_voter(self, server: NodeId) -> bool {
        self.all_voters() & (1 << server) != 0
    }

    pub(crate) fn is_member(self, server: NodeId) -> bool {
        self.members() & (1 << server) != 0
    }

    /// All members except `me`.
    pub(crate) fn peers(self, me: NodeId) -> impl Iterator<Item = NodeId> {
        servers_in(self.members() & !(1 << me))
    }

    /// The sets of voters that must each provide a majority.
    fn voter_sets(self) -> impl Iterator<Item = u16> {
        [self.voters, self.old_voters]
            .into_iter()
            .filter(|group| *group != 0)
    }

    /// For each set of voters, whether `mask` contains a majority of it.
    pub(crate) fn majorities(self, mask: u16) -> impl Iterator<Item = bool> {
        self.voter_sets()
            .map(move |group| 2 * (group & mask).count_ones() > group.count_ones())
    }

    pub(crate) fn is_quorum(self, mask: u16) -> bool {
        self.majorities(mask).all(|majority| majority)
    }

    /// The highest value that a quorum has reached, given one value per server.
    pub(crate) fn quorum_value<T: Copy + Ord + Default>(self, values: &[T]) -> T {
        let reached = |min: T| {
            values
                .iter()
                .rev()
                .fold(0, |mask, value| mask << 1 | u16::from(*value >= min))
        };
        let higher = |best: T, &value: &T| {
            if value > best && self.is_quorum(reached(value)) {
                value
            } else {
                best
            }
        };
        values.iter().fold(T::default(), higher)
    }

    pub(crate) fn describe(self, ctx: &Ctx) -> String {
        let voters = format_servers(ctx, self.voters);
        let text = match self.old_voters {
            0 => format!("voters {voters}"),
            old => format!(
                "old voters {}; new voters {voters}",
                format_servers(ctx, old)
            ),
        };
        match self.learners & !self.old_voters {
            0 => text,
            learners => {
                format!(
                    "{text}; learner{} {}",
                    if learners.is_power_of_two() { "" } else { "s" },
                    format_servers(ctx, learners)
                )
            }
        }
    }
}

/// The servers in a bit mask as a JSON list.
pub(crate) fn servers_json(ctx: &Ctx, mask: u16) -> String {
    list(servers_in(mask).map(|server| quote(ctx.name(server))))
}

pub(crate) fn config_json(ctx: &Ctx, config: Config) -> String {
    JsonObject::new()
        .raw("voters", &servers_json(ctx, config.voters))
        .raw("old_voters", &servers_json(ctx, config.old_voters))
        .raw(
            "learners",
            &servers_json(ctx, config.learners & !config.old_voters),
        )
        .end()
}
