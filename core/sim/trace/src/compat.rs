//! Former names of methods, and released functions that nothing here calls, for code outside this
//! repository.

use crate::explanation::Question;
use crate::frame::{Band, Cell};
use crate::{Action, Detail, NO_NODE, Record, RequestAction, Trace};
use lightcone_base::ids::MessageId;
use lightcone_base::shared_vec::LargeSharedVec;

#[doc(hidden)]
impl Action {
    pub fn plain_words(
        &self,
        names: &[String],
        message_name: &dyn Fn(MessageId) -> String,
    ) -> String {
        self.plain_label(names, message_name)
    }
    pub fn words(&self, names: &[String]) -> String {
        self.label(names)
    }
    pub fn words_with(
        &self,
        names: &[String],
        message_name: &dyn Fn(MessageId) -> String,
    ) -> String {
        self.label_with(names, message_name)
    }
}

#[doc(hidden)]
impl Band {
    pub fn text_in(&self, phase: &str) -> String {
        self.text_with_counter_name(phase)
    }
}

#[doc(hidden)]
impl Cell {
    pub fn asking(self, question: impl Into<Option<Question>>) -> Cell {
        self.with_question(question)
    }
}

#[doc(hidden)]
impl Detail {
    pub fn of<'a>(details: &'a LargeSharedVec<Detail>, record: &Record) -> Option<&'a Detail> {
        Self::for_record(details, record)
    }
}

#[doc(hidden)]
impl RequestAction {
    pub fn plain_words(&self, names: &[String]) -> String {
        self.plain_label(names)
    }
    pub fn words(&self, names: &[String]) -> String {
        self.label(names)
    }
}

#[doc(hidden)]
impl Trace {
    pub const fn bytes_a_record(processes: usize) -> usize {
        Self::bytes_per_record(processes)
    }
}

/// Whether everything known at `a` was known at `b`; true for `a = b`.
#[doc(hidden)]
pub fn reaches(trace: &Trace, a: &Record, b: &Record) -> bool {
    if a.node == NO_NODE || b.node == NO_NODE {
        return false;
    }
    let process = usize::from(a.node);
    trace.component(b, process) >= trace.component(a, process)
}
