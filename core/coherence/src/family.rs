//! The state transition tables of the coherence protocols.
//!
//! - MSI and MESI: Papamarcos & Patel 1984; Culler & Singh 1999, §5.3.1 and §5.3.2.
//! - MOESI: Sweazey & Smith 1986 ("A Class of Compatible Cache Consistency Protocols and their Support by the IEEE
//!   Futurebus"), with the invalidating choice in each cell, as in AMD's "AMD64 Architecture Programmer's Manual",
//!   volume 2, §7.3. When another cache reads a modified line, its holder becomes the owner and memory is not written.
//! - MESIF: Goodman & Hum 2009 ("MESIF: A Two-Hop Cache Coherency Protocol for Point-to-Point Interconnects"), on a
//!   bus. The most recent requester of a shared line holds it in F and is its only supplier.
//! - Write-through with invalidation, states V and I: Culler & Singh 1999, §5.3.1; with and without write-allocate.
//! - MOSI is MOESI without E. MSI-RdX is MSI without BusUpgr.
//! - Firefly, the write-update protocol of the DEC Firefly workstation. Its states valid-exclusive, shared and dirty
//!   are called E, S and M here. I only means that the line is absent, since nothing is ever invalidated.

use super::{Event, State, Transaction};

/// A coherence protocol with its write policy.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Family {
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
    /// Any cache that holds the line, as in the Illinois protocol. In MESIF, only the one in E or F.
    #[default]
    Cache,
    Memory,
}

/// The coherence settings of a system.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Rules {
    pub family: Family,
    pub supplier: Supplier,
}

impl From<Family> for Rules {
    fn from(family: Family) -> Rules {
        Rules { family, supplier: Supplier::default() }
    }
}

/// The write-back protocols, default first. Settings use their names in lower case.
pub const PROTOCOLS: [Family; 7] =
    [Family::Mesi, Family::Msi, Family::Moesi, Family::Mesif, Family::Mosi, Family::MsiRdx, Family::Firefly];
/// Names of the write policies, default first.
pub const WRITES: [&str; 3] = ["back", "through", "through-allocate"];
/// Names of the suppliers, default first.
pub const SUPPLIERS: [&str; 2] = ["cache", "memory"];

/// Builds rules from names in [`PROTOCOLS`], [`WRITES`] and [`SUPPLIERS`].
///
/// # Errors
/// The index of the conflicting argument (from 0), and a message.
pub fn rules_of(protocol: &str, write: &str, supplier: &str) -> Result<Rules, (usize, String)> {
    let named = |family: &Family| family.name().eq_ignore_ascii_case(protocol);
    let family = PROTOCOLS.into_iter().find(named).unwrap_or_default();
    let supplier = if supplier == "memory" { Supplier::Memory } else { Supplier::Cache };
    let family = match (family, write) {
        (family, "back") => family,
        _ if !matches!(family, Family::Mesi | Family::Msi) => {
            let what = "write-through uses only the states V and I, so protocol";
            return Err((1, format!("{what} {protocol} does not apply; leave it out")));
        }
        (_, "through-allocate") => Family::ThroughAllocate,
        _ => Family::Through,
    };
    if family == Family::Mesif && supplier == Supplier::Memory {
        return Err((2, "the supplier must be \"cache\" in MESIF, where the cache in F supplies clean lines".into()));
    }
    Ok(Rules { family, supplier })
}

impl Family {
    pub const ALL: [Family; 9] = [
        Family::Msi,
        Family::Mesi,
        Family::Moesi,
        Family::Mesif,
        Family::Through,
        Family::ThroughAllocate,
        Family::Mosi,
        Family::MsiRdx,
        Family::Firefly,
    ];

    pub const fn name(self) -> &'static str {
        match self {
            Family::Msi => "MSI",
            Family::Mesi => "MESI",
            Family::Moesi => "MOESI",
            Family::Mesif => "MESIF",
            Family::Mosi => "MOSI",
            Family::MsiRdx => "MSI-RdX",
            Family::Firefly => "Firefly",
            Family::Through => "write-through",
            Family::ThroughAllocate => "write-through with allocation",
        }
    }

    /// The names of the protocol and the write policy, as used in settings.
    pub fn settings(self) -> (String, &'static str) {
        let family = if self.writes_through() { Family::default() } else { self };
        let write = match self {
            Family::Through => "through",
            Family::ThroughAllocate => "through-allocate",
            _ => "back",
        };
        (family.name().to_lowercase(), write)
    }

    /// Its states, in the order of the table.
    pub const fn states(self) -> &'static [State] {
        use State::{E, F, I, M, O, S, V};
        match self {
            Family::Mosi => &[M, O, S, I],
            Family::Msi | Family::MsiRdx => &[M, S, I],
            Family::Mesi | Family::Firefly => &[M, E, S, I],
            Family::Moesi => &[M, O, E, S, I],
            Family::Mesif => &[M, E, F, S, I],
            Family::Through | Family::ThroughAllocate => &[V, I],
        }
    }

    /// The state after a read miss.
    pub const fn after_read(self, others_have_it: bool) -> State {
        match (self, others_have_it) {
            (Family::Mesi | Family::Moesi | Family::Mesif | Family::Firefly, false) => State::E,
            (Family::Mesif, true) => State::F,
            (Family::Through | Family::ThroughAllocate, _) => State::V,
            _ => State::S,
        }
    }

    /// The state after a write that used the bus, given the state `alone` from the [`table`].
    pub const fn after_write(self, alone: State, others_have_it: bool) -> State {
        if self.updates() && others_have_it { State::S } else { alone }
    }

    /// Whether a write updates the other copies instead of invalidating them.
    pub const fn updates(self) -> bool {
        matches!(self, Family::Firefly)
    }

    /// Whether it has the state O.
    pub const fn has_owner(self) -> bool {
        matches!(self, Family::Moesi | Family::Mosi)
    }

    /// The state of a plain shared copy: S, or V with write-through.
    pub const fn shared(self) -> State {
        if self.writes_through() { State::V } else { State::S }
    }

    /// Whether each write goes to memory at once.
    pub const fn writes_through(self) -> bool {
        matches!(self, Family::Through | Family::ThroughAllocate)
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
pub enum Does {
    /// Serves the processor at once.
    Hit,
    /// No action, except that it may supply a clean line: see [`supplies`].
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
pub struct Cell {
    /// The next state. Assumes that no other cache has the line: see [`Family::after_read`] and
    /// [`Family::after_write`].
    pub to: State,
    pub does: Does,
}

const fn cell(to: State, does: Does) -> Option<Cell> {
    Some(Cell { to, does })
}

/// The transition table; `None` for impossible cases. Each family uses only the rows of its own states.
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
/// A read miss ends in E if no other cache has the line, otherwise in S (MESIF: F). MSI always uses S, and
/// write-through V. With write-through, a write miss issues BusWr; write-allocate issues BusRd → V first.
///
/// MOSI treats M as MOESI does. MSI-RdX issues BusRdX in place of BusUpgr. In Firefly, a write in S issues BusUpd and
/// ends in E if no other copy is left; a write miss issues BusRd, followed by BusUpd if the line is shared.
#[inline]
pub const fn table(family: Family, state: State, event: Event) -> Option<Cell> {
    use Does::{Ask, Flush, Hit, Nothing, Supply};
    use Event::{BusRd, BusRdX, BusUpd, BusUpgr, BusWr, Evict, PrRd, PrWr};
    use State::{E, F, I, M, O, S, V};
    match (state, event) {
        (S, BusUpd) if family.updates() => cell(S, Nothing),
        (M | E | S, BusRdX | BusUpgr) if family.updates() => None,
        (S, BusUpgr) if matches!(family, Family::MsiRdx) => None,
        (M | O | E | F | S | V, BusUpd) => None,

        (M, PrRd | PrWr) => cell(M, Hit),
        (M, BusRd) => match family {
            Family::Moesi | Family::Mosi => cell(O, Supply),
            _ => cell(S, Flush),
        },
        (M, BusRdX) => match family {
            Family::Moesi | Family::Mosi => cell(I, Supply),
            _ => cell(I, Flush),
        },
        (M | O, Evict) => cell(I, Ask(Transaction::WriteBack)),

        (O, PrRd) => cell(O, Hit),
        (O, PrWr) => cell(M, Ask(Transaction::BusUpgr)),
        (O, BusRd) => cell(O, Supply),
        (O, BusRdX) => cell(I, Supply),
        (O, BusUpgr) => cell(I, Nothing),

        (E, PrRd) => cell(E, Hit),
        (E, PrWr) => cell(M, Hit),
        (E, BusRd) => match family {
            Family::Mesif => cell(S, Supply),
            _ => cell(S, Nothing),
        },
        (E, BusRdX) => match family {
            Family::Mesif => cell(I, Supply),
            _ => cell(I, Nothing),
        },
        (E, Evict) => cell(I, Nothing),

        // The upgrading cache has a copy, so no other cache can be in M or E.
        (M | E, BusUpgr) => None,

        (F, PrRd) => cell(F, Hit),
        (F, PrWr) => cell(M, Ask(Transaction::BusUpgr)),
        (F, BusRd) => cell(S, Supply),
        (F, BusRdX) => cell(I, Supply),
        (F, BusUpgr | Evict) => cell(I, Nothing),

        (S, PrRd) => cell(S, Hit),
        (S, PrWr) => match family {
            Family::Firefly => cell(E, Ask(Transaction::BusUpd)),
            Family::MsiRdx => cell(M, Ask(Transaction::BusRdX)),
            _ => cell(M, Ask(Transaction::BusUpgr)),
        },
        (S, BusRd) => cell(S, Nothing),
        (S, BusRdX | BusUpgr | Evict) => cell(I, Nothing),

        (V, PrRd) => cell(V, Hit),
        (V, PrWr) => cell(V, Ask(Transaction::BusWr)),
        (V, BusRd) => cell(V, Nothing),
        (V, BusWr | Evict) => cell(I, Nothing),

        (I, PrRd) => cell(family.after_read(false), Ask(Transaction::BusRd)),
        (I, PrWr) => match family {
            Family::Through => cell(I, Ask(Transaction::BusWr)),
            // The word is written through once the line has arrived.
            Family::ThroughAllocate => cell(V, Ask(Transaction::BusRd)),
            Family::Firefly => cell(M, Ask(Transaction::BusRd)),
            _ => cell(M, Ask(Transaction::BusRdX)),
        },
        (I, BusRd | BusRdX | BusUpgr | BusWr | BusUpd | Evict) => cell(I, Nothing),

        // Write-through and write-back caches never share a bus.
        (M | O | E | F | S, BusWr) | (V, BusRdX | BusUpgr) => None,
    }
}

/// Whether a cache in `state` supplies the line when it snoops `event`.
#[inline]
pub const fn supplies(rules: Rules, state: State, event: Event) -> bool {
    if !matches!(event, Event::BusRd | Event::BusRdX) || !state.is_valid() {
        return false;
    }
    match table(rules.family, state, event) {
        Some(Cell { does: Does::Flush | Does::Supply, .. }) => true,
        Some(_) => matches!(rules.supplier, Supplier::Cache) && !matches!(rules.family, Family::Mesif),
        None => false,
    }
}
