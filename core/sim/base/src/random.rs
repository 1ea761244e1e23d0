//! Randomness as a pure function of seed, purpose and counter.
//!
//! There is no hidden generator state: the delay of the fifth message from A to B depends only on
//! the seed, on "delay of link A→B" and on "fifth". Two runs that differ in one action therefore
//! draw the same numbers wherever they still do the same thing, and can be compared.
//!
//! The mixing step is the finaliser of SplitMix64 (Steele, Lea, Flood, "Fast splittable
//! pseudorandom number generators", OOPSLA 2014), applied once for each word of the key.

/// What a number is drawn for. The discriminant is part of every recorded run: never renumber.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u64)]
pub enum Purpose {
    /// Delay of a message; key: from, to.
    Delay = 1,
    /// Whether a message is lost; key: from, to.
    Loss = 2,
    /// Whether a message arrives twice; key: from, to.
    Duplicate = 3,
    /// Delay of a duplicate; key: from, to.
    CopyDelay = 4,
    /// Length of a timer; key: process, timer.
    Timer = 5,
    /// What a workload asks for next; key: workload, argument.
    Workload = 6,
    /// The random scenarios of tests and of `lightcone explore`.
    Explore = 7,
    /// Where a loss happens on the way; key: from, to.
    LossPoint = 8,
    /// A choice that a process makes; key: process, and a number of its own.
    Choice = 9,
}

const fn splitmix64(mut z: u64) -> u64 {
    z = z.wrapping_add(0x9e37_79b9_7f4a_7c15);
    z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}

/// Mixes one more word into a hash.
#[inline]
pub const fn mix_in(hash: u64, word: u64) -> u64 {
    splitmix64(hash.rotate_left(23) ^ word)
}

/// 64 uniform bits for the `count`-th draw with this purpose and key.
#[inline]
pub const fn random_u64(seed: u64, purpose: Purpose, key_a: u32, key_b: u32, count: u64) -> u64 {
    let key = ((key_a as u64) << 32) | key_b as u64;
    splitmix64(splitmix64(splitmix64(seed ^ (purpose as u64).rotate_left(56)) ^ key) ^ count)
}

/// Maps 64 uniform bits onto `min..=max` (Lemire's multiply-shift; the bias is below 2⁻⁶⁴ of the
/// range).
///
/// # Panics
/// When `min > max`.
#[inline]
pub fn in_range(bits: u64, min: u64, max: u64) -> u64 {
    assert!(
        min <= max,
        "cannot draw a number from the empty range {min}..={max}"
    );
    let width = u128::from(max - min) + 1;
    min + ((u128::from(bits) * width) >> 64) as u64
}

/// True with the given probability, if `bits` are uniform.
pub fn chance(bits: u64, parts_per_million: u32) -> bool {
    parts_per_million > 0 && in_range(bits, 0, 999_999) < u64::from(parts_per_million)
}

/// An exponentially distributed integer, from 64 uniform bits. At most about 44 times the mean.
///
/// −ln(u) is computed in integer arithmetic (the binary logarithm bit by bit, by repeated
/// squaring), so the result is the same on every platform.
pub fn exponential(bits: u64, mean: u64) -> u64 {
    // u = (bits | 1) / 2^64 in (0, 1]; log2(u) = e − 64 + log2(m), with m in [1, 2).
    let u = bits | 1;
    let e = 63 - u.leading_zeros();
    let mut m = u128::from(u) << (63 - e); // m · 2^63
    let mut fraction: u64 = 0; // log2(m) · 2^32
    for bit in (0..32).rev() {
        m = (m * m) >> 63;
        if m >> 64 != 0 {
            m >>= 1;
            fraction |= 1 << bit;
        }
    }
    let minus_log2 = (u64::from(64 - e) << 32) - fraction; // −log2(u) · 2^32
    const LN2: u128 = 2_977_044_472; // ln 2 · 2^32
    let minus_ln = (u128::from(minus_log2) * LN2) >> 32; // −ln(u) · 2^32
    ((minus_ln * u128::from(mean)) >> 32) as u64
}

/// A seeded random number generator.
#[derive(Clone, Debug)]
pub struct Rng {
    seed: u64,
    draws: u64,
}

impl Rng {
    pub fn new(seed: u64) -> Rng {
        Rng { seed, draws: 0 }
    }

    /// A uniform number in `min..=max`.
    pub fn range(&mut self, min: u64, max: u64) -> u64 {
        self.draws += 1;
        in_range(
            random_u64(self.seed, Purpose::Explore, 1, 0, self.draws),
            min,
            max,
        )
    }

    /// True with a probability of `percent` %.
    pub fn percent(&mut self, percent: u64) -> bool {
        self.range(1, 100) <= percent
    }
}
