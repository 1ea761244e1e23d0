//! The names that methods had in released versions, for code outside this repository.

use crate::{LogFormat, LogParser, ParsedLog, ShivizFile};

#[doc(hidden)]
impl LogFormat {
    pub fn guess(text: &str) -> Option<LogFormat> {
        Self::detect(text)
    }
}

#[doc(hidden)]
impl LogParser {
    pub fn guess(text: &str) -> Result<LogParser, String> {
        Self::detect(text)
    }
}

#[doc(hidden)]
impl ParsedLog {
    pub fn skipped(&self) -> Option<String> {
        self.prefix_warning()
    }
}

#[doc(hidden)]
impl<'a> ShivizFile<'a> {
    pub fn of(text: &'a str) -> Option<ShivizFile<'a>> {
        Self::parse(text)
    }
}
