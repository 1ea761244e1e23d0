//! One-click situations, and predictions based on a lab's settings.

use lightcone_trace::Action;
use lightcone_trace::frame::{Field, Highlight};

/// A situation that the user can set up with one click.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Situation {
    /// The button's label.
    pub name: &'static str,
    /// One sentence on its purpose.
    pub says: &'static str,
    pub how: SituationSetup,
}

/// How to set up a situation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SituationSetup {
    /// Perform these actions now.
    Acts(Vec<Action>),
    /// Open the built-in scenario with this id.
    Opens(&'static str),
    /// Run a console command now. It may need a process that the run does not have yet.
    Command {
        /// Set-up fields with their JSON values. If there are any, change them in this order,
        /// replay the run up to now, and ask for the situation again.
        settings: Vec<(&'static str, String)>,
        line: String,
    },
    /// Currently unavailable, for this reason.
    Cannot(String),
}

/// A prediction of how a lab's settings behave on a given network.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimingAdvice {
    pub title: &'static str,
    /// The numbers behind the prediction.
    pub numbers: Vec<Field>,
    /// One sentence on what to expect.
    pub says: String,
    /// [`Highlight::Plain`] if no problem is expected.
    pub mark: Highlight,
}
