//! A state machine in full, with every label and what the run has done.

use super::Highlight;
use crate::hints::Hue;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct StateMachine {
    /// Whose states these are, such as "Line x". May be empty.
    pub subject: String,
    /// The machine with only the latest input marked, and named in its subject.
    pub latest: Option<Box<StateMachine>>,
    /// From left to right.
    pub states: Vec<MachineState>,
    pub transitions: Vec<MachineTransition>,
    /// What causes the machine's own transitions, and what causes the forced ones.
    pub causes: [&'static str; 2],
    /// What the run has done, such as "C1 reads x". The first has the number 1.
    pub inputs: Vec<String>,
    /// How to read the picture.
    pub note: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct MachineState {
    pub letter: &'static str,
    pub name: String,
    pub hue: Hue,
    /// Wordings of who is in this state, longest first.
    pub holders: Vec<String>,
}

impl MachineState {
    pub fn new(letter: &'static str, name: String, hue: Hue, holders: Vec<String>) -> MachineState {
        MachineState {
            letter,
            name,
            hue,
            holders,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct MachineTransition {
    /// An index into the states, like `to`.
    pub from: usize,
    pub to: usize,
    /// Such as "PrRd / BusRd".
    pub label: String,
    /// Such as "if shared".
    pub condition: Option<&'static str>,
    /// Forced transitions are dashed and below the states. The others are above them.
    pub is_forced: bool,
    /// `Own` if the run has taken it, and `Bad` if it did so against the protocol.
    pub mark: Highlight,
    /// The numbers of the inputs that took it, ascending.
    pub numbers: Vec<usize>,
}

impl MachineTransition {
    /// One of the machine's own transitions, without a condition or numbers.
    pub fn new(from: usize, to: usize, label: String, mark: Highlight) -> MachineTransition {
        MachineTransition {
            from,
            to,
            label,
            condition: None,
            is_forced: false,
            mark,
            numbers: Vec::new(),
        }
    }
}
