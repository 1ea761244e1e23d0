//! What links do to messages: delay, loss, duplication, order.

use lightcone_base::json::{
    InputError, JsonObject, JsonValue, ObjectReader, millis_text, probability_text,
};
use lightcone_base::random::{exponential, in_range};

/// Longest delay and latest time: 1,000 hours. Keeps every sum of times far from overflow.
pub const TIME_US_MAX: u64 = 3_600_000_000_000;
/// Shortest delay: a message never arrives at the instant at which it was sent.
pub const DELAY_US_MIN: u64 = 1;
/// Largest mean of an exponential delay; its draws reach 44 times the mean.
pub const MEAN_US_MAX: u64 = TIME_US_MAX / 64;

/// The distribution of message delays, in µs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delay {
    Constant(u64),
    /// Every value from min to max is equally likely.
    Uniform {
        min_us: u64,
        max_us: u64,
    },
    /// A minimum plus an exponentially distributed time.
    Exponential {
        min_us: u64,
        /// Mean of the total delay; at least `min_us`.
        mean_us: u64,
    },
}

impl Delay {
    /// Mean delay.
    pub fn mean_us(self) -> u64 {
        match self {
            Delay::Constant(us) => us,
            Delay::Uniform { min_us, max_us } => u64::midpoint(min_us, max_us),
            Delay::Exponential { mean_us, .. } => mean_us,
        }
    }

    /// Minimum delay.
    pub fn min_us(self) -> u64 {
        match self {
            Delay::Constant(us) => us,
            Delay::Uniform { min_us, .. } | Delay::Exponential { min_us, .. } => min_us,
        }
    }

    /// 95th percentile of the delay.
    pub fn p95_us(self) -> u64 {
        match self {
            Delay::Constant(us) => us,
            Delay::Uniform { min_us, max_us } => max_us - (max_us - min_us) / 20,
            // An exponential variable exceeds three times its mean with a probability of 5%.
            Delay::Exponential { min_us, mean_us } => min_us + 3 * (mean_us - min_us),
        }
    }

    /// Reads `10`, `{"uniform":[5,20]}` or `{"exponential":{"min":5,"mean":20}}` (milliseconds).
    pub fn read(doc: &JsonValue<'_>) -> Result<Delay, InputError> {
        if !doc.is_object() {
            return doc.millis(DELAY_US_MIN, TIME_US_MAX).map(Delay::Constant);
        }
        let mut object = doc.object()?;
        let delay = if let Some(range) = object.take("uniform") {
            let (min_us, max_us) = read_range(&range, DELAY_US_MIN, TIME_US_MAX)?;
            Delay::Uniform { min_us, max_us }
        } else if let Some(inner) = object.take("exponential") {
            let mut fields = inner.object()?;
            let min_us = fields.need("min")?.millis(DELAY_US_MIN, MEAN_US_MAX)?;
            let mean_us = fields.need("mean")?.millis(min_us, MEAN_US_MAX)?;
            fields.finish()?;
            Delay::Exponential { min_us, mean_us }
        } else {
            return doc.error(
                "expected a number, {\"uniform\":[min,max]} or \
                 {\"exponential\":{\"min\",\"mean\"}}",
            );
        };
        object.finish()?;
        Ok(delay)
    }

    /// The JSON form that [`Delay::read`] reads.
    pub fn json(self) -> String {
        match self {
            Delay::Constant(us) => millis_text(us),
            Delay::Uniform { min_us, max_us } => {
                format!(
                    "{{\"uniform\":[{},{}]}}",
                    millis_text(min_us),
                    millis_text(max_us)
                )
            }
            Delay::Exponential { min_us, mean_us } => {
                format!(
                    "{{\"exponential\":{{\"min\":{},\"mean\":{}}}}}",
                    millis_text(min_us),
                    millis_text(mean_us)
                )
            }
        }
    }

    /// Samples a delay from 64 uniform bits.
    #[inline]
    pub fn sample(self, bits: u64) -> u64 {
        match self {
            Delay::Constant(us) => us,
            Delay::Uniform { min_us, max_us } => in_range(bits, min_us, max_us),
            Delay::Exponential { min_us, mean_us } => min_us + exponential(bits, mean_us - min_us),
        }
    }
}

/// Reads `[min, max]` in milliseconds and returns µs.
pub fn read_range(doc: &JsonValue<'_>, min_us: u64, max_us: u64) -> Result<(u64, u64), InputError> {
    let items = doc.list()?;
    let [low, high] = items.as_slice() else {
        return doc.error("expected two numbers, [min, max]");
    };
    let low_us = low.millis(min_us, max_us)?;
    Ok((low_us, high.millis(low_us, max_us)?))
}

/// The settings of a link. Probabilities are in parts per million.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkSettings {
    pub delay: Delay,
    pub loss_ppm: u32,
    pub duplicate_ppm: u32,
    pub fifo: bool,
}

impl Default for LinkSettings {
    fn default() -> Self {
        LinkSettings {
            delay: Delay::Uniform {
                min_us: 5_000,
                max_us: 20_000,
            },
            loss_ppm: 0,
            duplicate_ppm: 0,
            fifo: false,
        }
    }
}

/// A partial update of a [`LinkSettings`]. `None` leaves a setting unchanged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LinkChange {
    pub delay: Option<Delay>,
    pub loss_ppm: Option<u32>,
    pub duplicate_ppm: Option<u32>,
    pub fifo: Option<bool>,
    /// Only valid for a single link, not for the whole network.
    pub blocked: Option<bool>,
    /// Clear the link's overrides before applying this change.
    pub reset: bool,
}

impl LinkChange {
    /// Takes the link settings from `object`, leaving its other keys.
    pub fn take(
        object: &mut ObjectReader<'_>,
        is_single_link: bool,
    ) -> Result<LinkChange, InputError> {
        let mut change = LinkChange {
            delay: object
                .take("delay_ms")
                .map(|d| Delay::read(&d))
                .transpose()?,
            loss_ppm: object.take("loss").map(|d| d.probability()).transpose()?,
            duplicate_ppm: object
                .take("duplicate")
                .map(|d| d.probability())
                .transpose()?,
            fifo: object.take("fifo").map(|d| d.bool()).transpose()?,
            ..LinkChange::default()
        };
        if is_single_link {
            change.blocked = object.take("blocked").map(|d| d.bool()).transpose()?;
            change.reset = match object.take("reset") {
                Some(doc) if !doc.bool()? => return doc.error("the only valid value is true"),
                reset => reset.is_some(),
            };
        }
        Ok(change)
    }

    /// Writes the changed settings to `object`.
    pub fn write(&self, object: &mut JsonObject) {
        if self.reset {
            object.bool("reset", true);
        }
        if let Some(delay) = self.delay {
            object.raw("delay_ms", &delay.json());
        }
        if let Some(ppm) = self.loss_ppm {
            object.raw("loss", &probability_text(ppm));
        }
        if let Some(ppm) = self.duplicate_ppm {
            object.raw("duplicate", &probability_text(ppm));
        }
        if let Some(fifo) = self.fifo {
            object.bool("fifo", fifo);
        }
        if let Some(blocked) = self.blocked {
            object.bool("blocked", blocked);
        }
    }

    /// Returns `settings` with this change applied.
    pub fn apply(&self, settings: LinkSettings) -> LinkSettings {
        LinkSettings {
            delay: self.delay.unwrap_or(settings.delay),
            loss_ppm: self.loss_ppm.unwrap_or(settings.loss_ppm),
            duplicate_ppm: self.duplicate_ppm.unwrap_or(settings.duplicate_ppm),
            fifo: self.fifo.unwrap_or(settings.fifo),
        }
    }

    /// Combines two changes; `later` takes precedence.
    pub fn then(&self, later: &LinkChange) -> LinkChange {
        let before = if later.reset {
            LinkChange::default()
        } else {
            *self
        };
        LinkChange {
            delay: later.delay.or(before.delay),
            loss_ppm: later.loss_ppm.or(before.loss_ppm),
            duplicate_ppm: later.duplicate_ppm.or(before.duplicate_ppm),
            fifo: later.fifo.or(before.fifo),
            blocked: later.blocked.or(before.blocked),
            reset: false,
        }
    }
}
