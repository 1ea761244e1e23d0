//! The periods in which messages and timers wait for the user.

use crate::{Setup, TIME_US_MAX};
use lightcone_base::json::{InputError, JsonObject, JsonValue, millis_text};

/// A period in which no message arrives and no timer fires, unless an action says so.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct HoldPeriod {
    /// Events at this time still happen.
    pub from_us: u64,
    /// `None` if it never ends.
    pub until_us: Option<u64>,
}

impl HoldPeriod {
    pub const fn new(from_us: u64, until_us: Option<u64>) -> HoldPeriod {
        HoldPeriod { from_us, until_us }
    }

    /// Reads a list such as `[{"from_ms":0,"until_ms":40},{"from_ms":90}]`.
    pub fn read_all(doc: &JsonValue<'_>) -> Result<Vec<HoldPeriod>, InputError> {
        let mut periods: Vec<HoldPeriod> = Vec::new();
        for item in doc.list()? {
            let Some(earliest_us) = periods.last().map_or(Some(0), |previous| previous.until_us)
            else {
                return item.error("the period before this one has no until_ms");
            };
            let mut object = item.object()?;
            let from_us = object.need("from_ms")?.millis(earliest_us, TIME_US_MAX)?;
            let until_us = object
                .take("until_ms")
                .map(|doc| doc.millis(from_us, TIME_US_MAX))
                .transpose()?;
            object.finish()?;
            periods.push(HoldPeriod { from_us, until_us });
        }
        Ok(periods)
    }

    pub fn json(&self) -> String {
        let mut object = JsonObject::new();
        object.raw("from_ms", &millis_text(self.from_us));
        if let Some(until_us) = self.until_us {
            object.raw("until_ms", &millis_text(until_us));
        }
        object.end()
    }
}

impl Setup {
    /// In order, and without overlap.
    pub fn hold_periods(&self) -> &[HoldPeriod] {
        &self.fields.1
    }

    pub fn hold_periods_mut(&mut self) -> &mut Vec<HoldPeriod> {
        &mut self.fields.1
    }

    /// Whether the user chooses every event, so that times mean nothing.
    pub fn is_always_holding(&self) -> bool {
        self.hold_periods() == [HoldPeriod::new(0, None)]
    }

    pub fn ends_holding(&self) -> bool {
        self.is_holding_at(u64::MAX)
    }

    /// Whether an action at this time finds the messages held.
    pub fn is_holding_at(&self, at_us: u64) -> bool {
        let begun = self
            .hold_periods()
            .partition_point(|period| period.from_us <= at_us);
        self.hold_periods()[..begun]
            .last()
            .is_some_and(|period| period.until_us.is_none_or(|until_us| at_us < until_us))
    }
}
