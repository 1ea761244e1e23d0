//! What scripts, searches and captions need to know about a setting or an argument.

use super::Param;

/// A part that a parameter plays beyond its own lab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Meaning {
    /// A setting that counts processes, and grows to include every process that a script names. The
    /// first one counts the lab's main processes. A setting named `processes` has this by default.
    Size,
    /// A setting that gives an initial state, which the start-up would change.
    InitialState,
    /// The duration of a disk write, by which a diagram finds the write's cause.
    DiskTime,
    /// The range of an election timeout, which must outlast a round trip.
    ElectionTimeout,
    /// A flag that is on by default in a script that changes the named setting.
    ImpliedBy(&'static str),
    /// A flag under which processes send a request by themselves. Menus offer the operation only
    /// while it is off.
    Automates {
        operation: &'static str,
        label: &'static str,
    },
    /// An argument that names the request's server, if a client never tries another one. Menus then
    /// avoid servers that are down.
    Server,
    /// An argument that is a JSON list of processes. Labels show it with the user's names.
    ProcessList,
}

impl Param {
    pub const fn meaning(self, meaning: Meaning) -> Param {
        Param {
            meaning: Some(meaning),
            ..self
        }
    }

    /// Sets the value, as JSON, with which the textbook's protocol differs from the default.
    pub const fn textbook(self, json: &'static str) -> Param {
        Param {
            textbook: Some(json),
            ..self
        }
    }

    /// Sets the values, as JSON, that a search tries besides the default. Without any, a flag or a
    /// choice takes all its values.
    pub const fn searched(self, values: &'static [&'static str]) -> Param {
        Param {
            searched: values,
            ..self
        }
    }

    /// Sets the unit of a setting whose name does not give one.
    pub const fn unit(self, unit: &'static str) -> Param {
        Param {
            unit: Some(unit),
            ..self
        }
    }

    /// Makes a caption state the number unless it is the default, because a figure cannot be
    /// understood without it.
    pub const fn stated(self) -> Param {
        Param {
            is_stated: true,
            ..self
        }
    }
}
