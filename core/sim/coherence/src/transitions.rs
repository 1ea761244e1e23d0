//! The state transition tables of the coherence protocols.
//!
//! - MSI and MESI: Papamarcos & Patel 1984; Culler & Singh 1999, §5.3.1 and §5.3.2.
//! - MOESI: Sweazey & Smith 1986 ("A Class of Compatible Cache Consistency Protocols and their
//!   Support by the IEEE Futurebus"), with the invalidating choice in each cell, as in AMD's "AMD64
//!   Architecture Programmer's Manual", volume 2, §7.3. When another cache reads a modified line,
//!   its holder becomes the owner and memory is not written.
//! - MESIF: Goodman & Hum 2009 ("MESIF: A Two-Hop Cache Coherency Protocol for Point-to-Point
//!   Interconnects"), on a bus. The most recent requester of a shared line holds it in F and is its
//!   only supplier.
//! - Write-through with invalidation, states V and I: Culler & Singh 1999, §5.3.1; with and without
//!   write-allocate.
//! - MOSI is MOESI without E. MSI-RdX is MSI without BusUpgr.
//! - Firefly, the write-update protocol of the DEC Firefly workstation. Its states valid-exclusive,
//!   shared and dirty are called E, S and M here. I only means that the line is absent, since
//!   nothing is ever invalidated.

use super::{CacheEvent, LineState, Transaction};

/// A coherence protocol with its write policy.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum CoherenceProtocol {
    /// Modified, exclusive, shared, invalid.
    #[default]
    Mesi,
    /// No E: a read miss loads the line as shared, even if no other cache has it.
    Msi,
    /// With O: a modified line is shared without writing memory.
    Moesi,
    /// With F: one designated sharer supplies the line.
    Mesif,
    /// Write-through without write-allocate, with states V and I.
    Through,
    /// Write-through with write-allocate: a write miss first fetches the line.
    ThroughAllocate,
    /// With O, but without E.
    Mosi,
    /// MSI without BusUpgr: a write to a shared line fetches it again with BusRdX.
    MsiRdx,
    /// Write-update: a write to a shared line goes to memory and to all other copies.
    Firefly,
}

/// The source of clean lines on a miss.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, strum::IntoStaticStr)]
#[strum(const_into_str, serialize_all = "kebab-case")]
pub enum Supplier {
    /// Any cache that holds the line, as in the Illinois protocol. In MESIF, only the one in E or
    /// F.
    #[default]
    Cache,
    Memory,
}

/// The coherence settings of a system.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct CoherenceConfig {
    /// The coherence protocol, such as MESI.
    pub family: CoherenceProtocol,
    pub supplier: Supplier,
}

impl From<CoherenceProtocol> for CoherenceConfig {
    fn from(protocol: CoherenceProtocol) -> CoherenceConfig {
        CoherenceConfig {
            family: protocol,
            supplier: protocol.usual_supplier(),
        }
    }
}

/// The write-back protocols, default first. Settings use their names in lower case.
pub const PROTOCOLS: [CoherenceProtocol; 7] = [
    CoherenceProtocol::Mesi,
    CoherenceProtocol::Msi,
    CoherenceProtocol::Moesi,
    CoherenceProtocol::Mesif,
    CoherenceProtocol::Mosi,
    CoherenceProtocol::MsiRdx,
    CoherenceProtocol::Firefly,
];
/// Names of the write policies, default first.
pub const WRITE_POLICIES: [&str; 3] = ["back", "through", "through-allocate"];
/// Names of the suppliers, after the default, which is the protocol's usual one.
pub const SUPPLIERS: [&str; 3] = ["auto", "cache", "memory"];

/// Builds rules from names in [`PROTOCOLS`], [`WRITE_POLICIES`] and [`SUPPLIERS`].
///
/// # Errors
/// The index of the conflicting argument (from 0), and a message.
pub fn config_from_names(
    protocol: &str,
    write_policy: &str,
    supplier: &str,
) -> Result<CoherenceConfig, (usize, String)> {
    let has_name = |family: &CoherenceProtocol| family.name().eq_ignore_ascii_case(protocol);
    let family = PROTOCOLS.into_iter().find(has_name).unwrap_or_default();
    let family = match (family, write_policy) {
        (family, "back") => family,
        _ if !matches!(family, CoherenceProtocol::Mesi | CoherenceProtocol::Msi) => {
            let reason = "write-through uses only the states V and I, so protocol";
            return Err((
                1,
                format!("{reason} {protocol} does not apply; leave it out"),
            ));
        }
        (_, "through-allocate") => CoherenceProtocol::ThroughAllocate,
        _ => CoherenceProtocol::Through,
    };
    let supplier = match supplier {
        "cache" => Supplier::Cache,
        "memory" => Supplier::Memory,
        _ => family.usual_supplier(),
    };
    if family == CoherenceProtocol::Mesif && supplier == Supplier::Memory {
        return Err((
            2,
            "the supplier must be \"cache\" in MESIF, where the cache in F supplies clean lines"
                .into(),
        ));
    }
    Ok(CoherenceConfig { family, supplier })
}

impl CoherenceProtocol {
    pub const ALL: [CoherenceProtocol; 9] = [
        CoherenceProtocol::Msi,
        CoherenceProtocol::Mesi,
        CoherenceProtocol::Moesi,
        CoherenceProtocol::Mesif,
        CoherenceProtocol::Through,
        CoherenceProtocol::ThroughAllocate,
        CoherenceProtocol::Mosi,
        CoherenceProtocol::MsiRdx,
        CoherenceProtocol::Firefly,
    ];

    pub const fn name(self) -> &'static str {
        match self {
            CoherenceProtocol::Msi => "MSI",
            CoherenceProtocol::Mesi => "MESI",
            CoherenceProtocol::Moesi => "MOESI",
            CoherenceProtocol::Mesif => "MESIF",
            CoherenceProtocol::Mosi => "MOSI",
            CoherenceProtocol::MsiRdx => "MSI-RdX",
            CoherenceProtocol::Firefly => "Firefly",
            CoherenceProtocol::Through => "write-through",
            CoherenceProtocol::ThroughAllocate => "write-through with allocation",
        }
    }

    /// The names of the protocol and the write policy, as used in settings.
    pub fn settings(self) -> (String, &'static str) {
        let protocol = if self.writes_through() {
            CoherenceProtocol::default()
        } else {
            self
        };
        let write_policy = match self {
            CoherenceProtocol::Through => "through",
            CoherenceProtocol::ThroughAllocate => "through-allocate",
            _ => "back",
        };
        (protocol.name().to_lowercase(), write_policy)
    }

    /// Its states, in the order of the table.
    pub const fn states(self) -> &'static [LineState] {
        use LineState::{E, F, I, M, O, S, V};
        match self {
            CoherenceProtocol::Mosi => &[M, O, S, I],
            CoherenceProtocol::Msi | CoherenceProtocol::MsiRdx => &[M, S, I],
            CoherenceProtocol::Mesi | CoherenceProtocol::Firefly => &[M, E, S, I],
            CoherenceProtocol::Moesi => &[M, O, E, S, I],
            CoherenceProtocol::Mesif => &[M, E, F, S, I],
            CoherenceProtocol::Through | CoherenceProtocol::ThroughAllocate => &[V, I],
        }
    }

    /// The state after a read miss.
    pub const fn after_read(self, is_shared: bool) -> LineState {
        match (self, is_shared) {
            (
                CoherenceProtocol::Mesi
                | CoherenceProtocol::Moesi
                | CoherenceProtocol::Mesif
                | CoherenceProtocol::Firefly,
                false,
            ) => LineState::E,
            (CoherenceProtocol::Mesif, true) => LineState::F,
            (CoherenceProtocol::Through | CoherenceProtocol::ThroughAllocate, _) => LineState::V,
            _ => LineState::S,
        }
    }

    /// The state after a write that used the bus, given the state `state_if_unshared` from the
    /// [`lookup_transition`].
    pub const fn after_write(self, state_if_unshared: LineState, is_shared: bool) -> LineState {
        if self.is_write_update() && is_shared {
            LineState::S
        } else {
            state_if_unshared
        }
    }

    /// Whether a write updates the other copies instead of invalidating them.
    pub const fn is_write_update(self) -> bool {
        matches!(self, CoherenceProtocol::Firefly)
    }

    /// Where the textbook takes clean lines from. Only a dirty line comes from another cache in
    /// MSI, and write-through has none.
    pub const fn usual_supplier(self) -> Supplier {
        match self {
            CoherenceProtocol::Msi
            | CoherenceProtocol::MsiRdx
            | CoherenceProtocol::Through
            | CoherenceProtocol::ThroughAllocate => Supplier::Memory,
            _ => Supplier::Cache,
        }
    }

    /// Whether it has the state O.
    pub const fn has_owner(self) -> bool {
        matches!(self, CoherenceProtocol::Moesi | CoherenceProtocol::Mosi)
    }

    /// The state of a plain shared copy: S, or V with write-through.
    pub const fn shared_state(self) -> LineState {
        if self.writes_through() {
            LineState::V
        } else {
            LineState::S
        }
    }

    /// Whether each write goes to memory at once.
    pub const fn writes_through(self) -> bool {
        matches!(
            self,
            CoherenceProtocol::Through | CoherenceProtocol::ThroughAllocate
        )
    }
}

impl Supplier {
    /// The name used in settings.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// What a cache does besides changing the state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum CacheAction {
    /// Serves the processor at once.
    Hit,
    /// No action, except that it may supply a clean line: see [`supplies_line`].
    Nothing,
    /// Puts the line on the bus and updates memory.
    Flush,
    /// Puts the line on the bus without updating memory.
    Supply,
    /// Requests a bus transaction. The state changes when it completes.
    Ask(Transaction),
}

/// An entry of the transition table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Transition {
    /// The next state. Assumes that no other cache has the line: see
    /// [`CoherenceProtocol::after_read`] and [`CoherenceProtocol::after_write`].
    pub to: LineState,
    /// What the cache does besides changing state.
    pub does: CacheAction,
}

const fn transition_to(to: LineState, action: CacheAction) -> Option<Transition> {
    Some(Transition { to, does: action })
}

/// The transition table; `None` for impossible cases. Each family uses only the rows of its own
/// states.
///
/// | state | PrRd | PrWr | BusRd | BusRdX | BusUpgr | BusWr | evict |
/// | --- | --- | --- | --- | --- | --- | --- | --- |
/// | M | hit | hit | → S, flush; MOESI: → O, supply | → I, flush; MOESI: supply | cannot happen | – | write back |
/// | O | hit | BusUpgr → M | stays O, supply | → I, supply | → I | – | write back |
/// | E | hit | → M, no bus | → S; MESIF: supply | → I; MESIF: supply | cannot happen | – | silent |
/// | F | hit | BusUpgr → M | → S, supply | → I, supply | → I | – | silent |
/// | S | hit | BusUpgr → M | stays S | → I | → I | – | silent |
/// | V | hit | BusWr, stays V | stays V | – | – | → I | silent |
/// | I | BusRd → E or S | BusRdX → M | – | – | – | – | – |
///
/// A read miss ends in E if no other cache has the line, otherwise in S (MESIF: F). MSI always uses
/// S, and write-through V. With write-through, a write miss issues BusWr; write-allocate issues
/// BusRd → V first.
///
/// MOSI treats M as MOESI does. MSI-RdX issues BusRdX in place of BusUpgr. In Firefly, a write in S
/// issues BusUpd and ends in E if no other copy is left; a write miss issues BusRd, followed by
/// BusUpd if the line is shared.
#[inline]
pub const fn lookup_transition(
    protocol: CoherenceProtocol,
    state: LineState,
    event: CacheEvent,
) -> Option<Transition> {
    use CacheAction::{Ask, Flush, Hit, Nothing, Supply};
    use CacheEvent::{BusRd, BusRdX, BusUpd, BusUpgr, BusWr, Evict, PrRd, PrWr};
    use LineState::{E, F, I, M, O, S, V};
    match (state, event) {
        (S, BusUpd) if protocol.is_write_update() => transition_to(S, Nothing),
        (M | E | S, BusRdX | BusUpgr) if protocol.is_write_update() => None,
        (S, BusUpgr) if matches!(protocol, CoherenceProtocol::MsiRdx) => None,
        (M | O | E | F | S | V, BusUpd) => None,

        (M, PrRd | PrWr) => transition_to(M, Hit),
        (M, BusRd) => match protocol {
            CoherenceProtocol::Moesi | CoherenceProtocol::Mosi => transition_to(O, Supply),
            _ => transition_to(S, Flush),
        },
        (M, BusRdX) => match protocol {
            CoherenceProtocol::Moesi | CoherenceProtocol::Mosi => transition_to(I, Supply),
            _ => transition_to(I, Flush),
        },
        (M | O, Evict) => transition_to(I, Ask(Transaction::WriteBack)),

        (O, PrRd) => transition_to(O, Hit),
        (O, PrWr) => transition_to(M, Ask(Transaction::BusUpgr)),
        (O, BusRd) => transition_to(O, Supply),
        (O, BusRdX) => transition_to(I, Supply),
        (O, BusUpgr) => transition_to(I, Nothing),

        (E, PrRd) => transition_to(E, Hit),
        (E, PrWr) => transition_to(M, Hit),
        (E, BusRd) => match protocol {
            CoherenceProtocol::Mesif => transition_to(S, Supply),
            _ => transition_to(S, Nothing),
        },
        (E, BusRdX) => match protocol {
            CoherenceProtocol::Mesif => transition_to(I, Supply),
            _ => transition_to(I, Nothing),
        },
        (E, Evict) => transition_to(I, Nothing),

        // The upgrading cache has a copy, so no other cache can be in M or E.
        (M | E, BusUpgr) => None,

        (F, PrRd) => transition_to(F, Hit),
        (F, PrWr) => transition_to(M, Ask(Transaction::BusUpgr)),
        (F, BusRd) => transition_to(S, Supply),
        (F, BusRdX) => transition_to(I, Supply),
        (F, BusUpgr | Evict) => transition_to(I, Nothing),

        (S, PrRd) => transition_to(S, Hit),
        (S, PrWr) => match protocol {
            CoherenceProtocol::Firefly => transition_to(E, Ask(Transaction::BusUpd)),
            CoherenceProtocol::MsiRdx => transition_to(M, Ask(Transaction::BusRdX)),
            _ => transition_to(M, Ask(Transaction::BusUpgr)),
        },
        (S, BusRd) => transition_to(S, Nothing),
        (S, BusRdX | BusUpgr | Evict) => transition_to(I, Nothing),

        (V, PrRd) => transition_to(V, Hit),
        (V, PrWr) => transition_to(V, Ask(Transaction::BusWr)),
        (V, BusRd) => transition_to(V, Nothing),
        (V, BusWr | Evict) => transition_to(I, Nothing),

        (I, PrRd) => transition_to(protocol.after_read(false), Ask(Transaction::BusRd)),
        (I, PrWr) => match protocol {
            CoherenceProtocol::Through => transition_to(I, Ask(Transaction::BusWr)),
            // The word is written through once the line has arrived.
            CoherenceProtocol::ThroughAllocate => transition_to(V, Ask(Transaction::BusRd)),
            CoherenceProtocol::Firefly => transition_to(M, Ask(Transaction::BusRd)),
            _ => transition_to(M, Ask(Transaction::BusRdX)),
        },
        (I, BusRd | BusRdX | BusUpgr | BusWr | BusUpd | Evict) => transition_to(I, Nothing),

        // Write-through and write-back caches never share a bus.
        (M | O | E | F | S, BusWr) | (V, BusRdX | BusUpgr) => None,
    }
}

/// Whether a cache in `state` supplies the line when it snoops `event`.
#[inline]
pub const fn supplies_line(config: CoherenceConfig, state: LineState, event: CacheEvent) -> bool {
    if !matches!(event, CacheEvent::BusRd | CacheEvent::BusRdX) || !state.is_valid() {
        return false;
    }
    match lookup_transition(config.family, state, event) {
        Some(Transition {
            does: CacheAction::Flush | CacheAction::Supply,
            ..
        }) => true,
        Some(_) => {
            matches!(config.supplier, Supplier::Cache)
                && !matches!(config.family, CoherenceProtocol::Mesif)
        }
        None => false,
    }
}
