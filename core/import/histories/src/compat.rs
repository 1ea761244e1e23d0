//! The names that methods had in released versions, for code outside this repository.

use crate::{CheckResult, Consistency, History, IncrementalCheck};

#[doc(hidden)]
impl Consistency {
    pub const fn means(self) -> &'static str {
        self.definition()
    }
    pub const fn verdict(self) -> &'static str {
        self.adjective()
    }
}

#[doc(hidden)]
impl IncrementalCheck {
    pub fn judgements(self, history: &History) -> Vec<CheckResult> {
        self.into_results(history)
    }
}
