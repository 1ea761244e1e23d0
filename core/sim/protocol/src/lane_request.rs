//! The requests that a process's lane offers with one click.

/// A request that makes sense in a process's current state.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LaneRequest {
    /// One verb, such as "Acquire".
    pub label: String,
    pub operation: &'static str,
    /// Its [subject](crate::ScriptProfile::subject). By default, it is that of the latest request.
    pub subject: Option<String>,
}

impl LaneRequest {
    pub fn new(label: &str, operation: &'static str) -> LaneRequest {
        LaneRequest {
            label: label.into(),
            operation,
            subject: None,
        }
    }

    #[must_use]
    pub fn about(self, subject: &str) -> LaneRequest {
        LaneRequest {
            subject: Some(subject.into()),
            ..self
        }
    }
}
