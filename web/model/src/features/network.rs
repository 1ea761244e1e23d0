//! The values of the network's sliders, and the texts of the fields beside them.

use super::actions::faults::percent_to_json;
use lightcone_base::json::{JsonValue, millis_text};
use lightcone_spec::{DELAY_US_MIN, Delay};

pub const PPM_PER_PERCENT: u32 = 10_000;
/// A minute is far beyond the labs' timeouts, so a longer delay is a slip of the finger.
const TYPED_DELAY_US_MAX: u64 = 60_000_000;

#[derive(Clone, Copy, PartialEq)]
pub enum DelayModel {
    Constant,
    Uniform,
    Exponential,
}

/// A delay as the controls show it.
pub struct DelayParts {
    pub model: DelayModel,
    /// The minimum.
    pub low_us: u64,
    /// The maximum of a uniform delay, or the mean of an exponential one.
    pub high_us: u64,
}

pub fn split_delay(delay: Delay) -> DelayParts {
    let (model, low_us, high_us) = match delay {
        Delay::Constant(us) => (DelayModel::Constant, us, us),
        Delay::Uniform { min_us, max_us } => (DelayModel::Uniform, min_us, max_us),
        Delay::Exponential { min_us, mean_us } => (DelayModel::Exponential, min_us, mean_us),
    };
    DelayParts {
        model,
        low_us,
        high_us,
    }
}

/// The inverse of [`split_delay`]. The two times may be given in either order.
pub fn build_delay(model: DelayModel, one_us: u64, other_us: u64) -> Delay {
    let low = one_us.min(other_us);
    let high = one_us.max(other_us);
    match model {
        DelayModel::Constant => Delay::Constant(high),
        DelayModel::Uniform => Delay::Uniform {
            min_us: low,
            max_us: high,
        },
        DelayModel::Exponential => Delay::Exponential {
            min_us: low,
            mean_us: high,
        },
    }
}

/// The delay with a new upper end or mean, and the same proportions.
pub fn scaled_delay(delay: Delay, high_us: u64) -> Delay {
    let old = split_delay(delay);
    let low_us = old.low_us * high_us / old.high_us.max(1);

    // Round to whole milliseconds, which are easier to read.
    let rounded_us = if low_us >= 1_000 {
        (low_us + 500) / 1_000 * 1_000
    } else {
        low_us.max(DELAY_US_MIN)
    };
    build_delay(old.model, rounded_us, high_us)
}

/// A number with a decimal point or comma, and optionally its unit.
fn read_delay_us(text: &str) -> Option<u64> {
    let number = text.trim().trim_end_matches("ms").trim().replace(',', ".");
    let doc = JsonValue::parse(&number).ok()?;
    doc.millis(DELAY_US_MIN, TYPED_DELAY_US_MAX).ok()
}

fn delay_range_text() -> String {
    let [min, max] = [DELAY_US_MIN, TYPED_DELAY_US_MAX].map(millis_text);
    format!("from {min} to {max} ms")
}

/// Reads a delay as its field shows it: `20`, `10–30`, or `~20` for an exponential one, whose
/// minimum keeps the proportion that it has in `current`.
pub fn read_delay(text: &str, current: Delay) -> Result<Delay, String> {
    let read = || {
        if let Some(mean) = text.trim().strip_prefix('~') {
            let mean_us = read_delay_us(mean)?;
            return Some(match current {
                Delay::Exponential { .. } => scaled_delay(current, mean_us),
                _ => build_delay(DelayModel::Exponential, mean_us.div_ceil(2), mean_us),
            });
        }
        // Scripts write a range with two dots.
        match text.replace("..", "-").split_once(['-', '–']) {
            Some((low, high)) => Some(build_delay(
                DelayModel::Uniform,
                read_delay_us(low)?,
                read_delay_us(high)?,
            )),
            None => read_delay_us(text).map(Delay::Constant),
        }
    };
    read().ok_or_else(|| {
        let range = delay_range_text();
        format!("Delay must be a number {range}, or a range such as 10-30.")
    })
}

/// Reads the least delay of a range, in microseconds.
pub fn read_minimum(text: &str) -> Result<u64, String> {
    read_delay_us(text).ok_or_else(|| format!("Minimum must be a number {}.", delay_range_text()))
}

/// Reads the percentage in the field `name`, in parts per million.
pub fn read_percent(name: &str, text: &str) -> Result<u32, String> {
    let json = percent_to_json(text.trim().trim_end_matches('%'));
    let ppm = JsonValue::parse(&json).and_then(|doc| doc.probability());
    ppm.map_err(|_| format!("{name} must be a number from 0 to 100."))
}
