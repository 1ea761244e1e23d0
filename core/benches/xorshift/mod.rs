//! The benchmarks' random numbers. Some are drawn inside timed loops, where the simulator's
//! generator would cost more.

/// Marsaglia's 64-bit xorshift generator. The seed must not be 0.
pub(crate) struct Xorshift(pub(crate) u64);

impl Xorshift {
    #[inline]
    pub(crate) fn next_u64(&mut self) -> u64 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        self.0
    }
}
