//! A histogram whose slots widen as the axis grows.

/// More slots than a screen has columns for.
const SLOTS_MAX: usize = 1024;

#[derive(Clone, Debug)]
pub(crate) struct Histogram {
    counts: Vec<u32>,
    /// Width of a slot.
    slot_width: u64,
}

impl Default for Histogram {
    fn default() -> Self {
        Histogram {
            counts: Vec::new(),
            slot_width: 1,
        }
    }
}

impl Histogram {
    /// Counts one item, merging neighbouring slots until `at` is in range.
    pub(crate) fn add(&mut self, at: u64) {
        while at / self.slot_width >= SLOTS_MAX as u64 {
            self.counts = self
                .counts
                .chunks(2)
                .map(|pair| pair.iter().sum())
                .collect();
            self.slot_width *= 2;
        }
        let slot = (at / self.slot_width) as usize;
        if self.counts.len() <= slot {
            self.counts.resize(slot + 1, 0);
        }
        self.counts[slot] += 1;
    }

    /// Resamples the counts into `count` columns that cover `0..end`.
    pub(crate) fn resample(&self, count: usize, end: f64) -> Vec<f32> {
        let mut columns = vec![0.0; count];
        let per_column = (end / count.max(1) as f64).max(1e-9);
        for (slot, &n) in self.counts.iter().enumerate().filter(|(_, n)| **n > 0) {
            let from = slot as f64 * self.slot_width as f64 / per_column;
            let to = (slot as f64 + 1.0) * self.slot_width as f64 / per_column;
            // Split the count evenly among the columns that the slot touches.
            let first = from as usize;
            let last = ((to - 1e-6).max(from) as usize).min(count.saturating_sub(1));
            let share = n as f32 / (last.max(first) - first + 1) as f32;
            columns
                .iter_mut()
                .take(last + 1)
                .skip(first)
                .for_each(|column| *column += share);
        }
        columns
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn merging_and_resampling_keep_the_total() {
        let mut histogram = Histogram::default();
        let places: Vec<u64> = (0..5_000).map(|i| i * i % 1_000_003).collect();
        places.iter().for_each(|&at| histogram.add(at));
        assert!(histogram.counts.len() <= SLOTS_MAX);
        assert_eq!(histogram.counts.iter().sum::<u32>(), 5_000);
        for count in [1, 7, 300, 2_000] {
            let sum: f32 = histogram.resample(count, 1_000_003.0).iter().sum();
            assert!((sum - 5_000.0).abs() < 1.0, "{count} columns have {sum}");
        }
    }

    #[test]
    fn counts_land_in_the_right_column() {
        let mut histogram = Histogram::default();
        [10, 11, 995_000]
            .into_iter()
            .for_each(|at| histogram.add(at));
        let columns = histogram.resample(100, 1_000_000.0);
        assert_eq!((columns[0], columns[99]), (2.0, 1.0));
        assert_eq!(columns.iter().filter(|c| **c > 0.0).count(), 2);
    }
}
