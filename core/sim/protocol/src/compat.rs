//! The names that methods and types had in released versions, for code outside this repository.

use crate::{
    Check, InvalidValue, MessageFilter, Out, PastSearch, Presentation, Protocol, RuleCheck,
};
use lightcone_base::ids::{MessageId, NodeId, RecordId};
use lightcone_base::json::InputError;
use lightcone_trace::explanation::Explanation;

pub use crate::LabFor as Of;

#[doc(hidden)]
impl InvalidValue {
    pub fn at(self, parent_path: &str) -> InputError {
        self.into_input_error(parent_path)
    }
    pub fn inside(name: &'static str, error: InputError) -> InvalidValue {
        Self::from_input_error(name, error)
    }
}

#[doc(hidden)]
impl<'a, P: Presentation> PastSearch<'a, P> {
    pub fn fate(&self, message: Option<MessageId>) -> String {
        self.delivery_status(message)
    }
    pub fn noted(&self, node: NodeId, filter: &dyn Fn(&P::Note) -> bool) -> Option<RecordId> {
        self.last_note(node, filter)
    }
    pub fn reason(&self, arrows: &[Option<MessageId>]) -> Option<Explanation> {
        self.rule_explanation(arrows)
    }
    pub fn received(&self, filter: MessageFilter<'_, P::Message>) -> Option<MessageId> {
        self.last_received(filter)
    }
    pub fn says(&self, sentence: String, arrows: &[Option<MessageId>]) -> Explanation {
        self.explanation(sentence, arrows)
    }
    pub fn sent(&self, filter: MessageFilter<'_, P::Message>) -> Option<MessageId> {
        self.last_sent(filter)
    }
}

#[doc(hidden)]
impl<P: Protocol> Out<P> {
    pub fn send_noting(
        &mut self,
        to: NodeId,
        message: P::Message,
        note: P::Note,
        write: Option<P::Write>,
    ) {
        self.send_with_note(to, message, note, write)
    }
    pub fn send_writing(&mut self, to: NodeId, message: P::Message, write: P::Write) {
        self.send_with_write(to, message, write)
    }
    pub fn state_writing(&mut self, note: P::Note, write: P::Write) {
        self.state_with_write(note, write)
    }
    pub fn with_input(&mut self, note: Option<P::Note>, write: Option<P::Write>) {
        self.annotate_input(note, write)
    }
}

#[doc(hidden)]
impl<P: Protocol> RuleCheck<P> {
    pub fn of(rule: &'static str, check: impl Check<P> + 'static) -> RuleCheck<P> {
        Self::new(rule, check)
    }
}

/// Implements the former names of the listed [`Presentation`] hooks, so that outside code can still
/// call them on a built-in lab. List only hooks that the lab implements, since the others default
/// to their former names.
#[doc(hidden)]
#[macro_export]
macro_rules! former_hooks {
    (checks) => {
        fn guards(ctx: &$crate::Context<Self>) -> Vec<$crate::RuleCheck<Self>> {
            Self::checks(ctx)
        }
    };
    (rule_for_event) => {
        fn why(
            ctx: &$crate::Context<Self>,
            kind: lightcone_trace::RecordKind,
            node: lightcone_trace::NodeId,
            note: &Self::Note,
        ) -> Option<(String, &'static str)> {
            Self::rule_for_event(ctx, kind, node, note)
        }
    };
    (explain_event) => {
        fn explain(
            past: &$crate::PastSearch<'_, Self>,
        ) -> Option<lightcone_trace::explanation::Explanation> {
            Self::explain_event(past)
        }
    };
    (explain_panel_item) => {
        fn answer(
            past: &$crate::PastSearch<'_, Self>,
            processes: &[$crate::ProcessView<'_, Self>],
            question: lightcone_trace::explanation::Question,
        ) -> Option<lightcone_trace::explanation::Explanation> {
            Self::explain_panel_item(past, processes, question)
        }
    };
    (timing_advice) => {
        fn outlook(
            ctx: &$crate::Context<Self>,
            link: lightcone_spec::LinkSettings,
        ) -> Option<$crate::TimingAdvice> {
            Self::timing_advice(ctx, link)
        }
    };
    ($first:tt, $($rest:tt),+) => {
        $crate::former_hooks!($first);
        $($crate::former_hooks!($rest);)+
    };
}
