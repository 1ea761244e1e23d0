//! The names that methods had in released versions, for code outside this repository.

use crate::{ParseContext, Scenario};
use lightcone_base::json::InputError;
use lightcone_protocol::erased::DynProtocol;
use lightcone_trace::Action;

#[doc(hidden)]
impl Scenario {
    pub fn read_act(&self, text: &str) -> Result<Action, InputError> {
        self.read_action(text)
    }
}

#[doc(hidden)]
impl<'a> ParseContext<'a> {
    pub fn of(machine: &'a dyn DynProtocol) -> ParseContext<'a> {
        Self::from_protocol(machine)
    }
}
