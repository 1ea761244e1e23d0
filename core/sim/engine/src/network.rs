//! The state of the one-way links: settings, partitions, and the fate of each message.

use lightcone_base::random::{Purpose, chance, in_range, random_u64};
use lightcone_spec::{DELAY_US_MIN, Delay, LinkChange, LinkSettings};

/// Counter offset that keeps the draws for link-layer frames separate from those for messages.
const FRAME_COUNTER_OFFSET: u64 = 1 << 40;

#[derive(Clone, Copy, Debug, Default)]
struct Link {
    overrides: LinkChange,
    /// The network's settings with `overrides` applied, cached because every message needs it.
    settings: LinkSettings,
    message_count: u32,
    copy_count: u32,
    /// Number of link-layer retransmissions and acknowledgements.
    frame_count: u32,
    last_arrival_us: u64,
}

/// What the network has decided about a message that was just sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SendResult {
    pub arrive_us: u64,
    /// If set, the message is lost at this time and never arrives.
    pub(super) lost_us: Option<u64>,
    /// When a second copy arrives, if there is one.
    pub copy_us: Option<u64>,
    /// Sequence number on its link, counted from 1.
    pub(super) sequence_number: u32,
}

/// All links and the current partition.
#[derive(Clone, Debug)]
pub struct Network {
    process_count: usize,
    default_settings: LinkSettings,
    links: Vec<Link>,
    /// Group of each process while there is a partition.
    groups: Option<Vec<u16>>,
}

impl Network {
    /// A network in which every link follows one rule.
    pub fn new(processes: usize, settings: LinkSettings) -> Network {
        let mut network = Network {
            process_count: processes,
            default_settings: settings,
            links: vec![Link::default(); processes * processes],
            groups: None,
        };
        network.update_link_settings();
        network
    }

    /// The default rule for all links.
    pub(super) fn default_settings(&self) -> LinkSettings {
        self.default_settings
    }

    /// The overrides of one link.
    pub fn link_overrides(&self, from: usize, to: usize) -> LinkChange {
        self.links[from * self.process_count + to].overrides
    }

    /// The group of each process, while there is a partition.
    pub(super) fn groups(&self) -> Option<&[u16]> {
        self.groups.as_deref()
    }

    /// Changes the default rule. Overrides stay in place.
    pub(super) fn change_defaults(&mut self, change: &LinkChange) {
        self.default_settings = change.apply(self.default_settings);
        self.update_link_settings();
    }

    /// Recomputes each link's effective rule.
    fn update_link_settings(&mut self) {
        for (i, link) in self.links.iter_mut().enumerate() {
            link.settings = link.overrides.apply(self.default_settings);
            if i / self.process_count == i % self.process_count {
                // A message to oneself is delayed, but never lost or duplicated.
                link.settings.loss_ppm = 0;
                link.settings.duplicate_ppm = 0;
            }
        }
    }

    pub fn change_link(&mut self, from: usize, to: usize, change: &LinkChange) {
        let link = &mut self.links[from * self.process_count + to];
        link.overrides = link.overrides.then(change);
        self.update_link_settings();
    }

    /// Partitions the network, given each process's group.
    pub fn partition(&mut self, groups: Vec<u16>) {
        assert_eq!(
            groups.len(),
            self.process_count,
            "every process is in a group"
        );
        self.groups = Some(groups);
    }

    /// Ends the partition and unblocks all links. Returns false if there was nothing to heal.
    pub fn heal(&mut self) -> bool {
        let mut was_partitioned = self.groups.take().is_some();
        for link in &mut self.links {
            was_partitioned |= link.overrides.blocked == Some(true);
            link.overrides.blocked = None;
        }
        was_partitioned
    }

    /// Ends all partitions, blocks, loss and duplication.
    pub(super) fn clear_faults(&mut self) {
        self.groups = None;
        self.default_settings.loss_ppm = 0;
        self.default_settings.duplicate_ppm = 0;
        for link in &mut self.links {
            link.overrides.blocked = None;
            link.overrides.loss_ppm = None;
            link.overrides.duplicate_ppm = None;
        }
        self.update_link_settings();
    }

    /// 95th percentile of the delay on the slowest link.
    pub(super) fn slowest_delay_us(&self) -> u64 {
        let overridden_delays = self.links.iter().filter_map(|link| link.overrides.delay);
        overridden_delays
            .chain([self.default_settings.delay])
            .map(Delay::p95_us)
            .max()
            .unwrap_or(0)
    }

    /// Whether `from` can currently reach `to`.
    #[inline]
    pub fn is_reachable(&self, from: usize, to: usize) -> bool {
        let same_side = self.groups.as_ref().is_none_or(|g| g[from] == g[to]);
        same_side && self.links[from * self.process_count + to].overrides.blocked != Some(true)
    }

    /// Decides the fate of a message sent now.
    #[inline]
    pub fn send(&mut self, seed: u64, from: usize, to: usize, now_us: u64) -> SendResult {
        let link = &mut self.links[from * self.process_count + to];
        link.message_count += 1;
        let n = link.message_count;
        self.draw_send_result(seed, from, to, now_us, u64::from(n))
    }

    /// Decides the fate of an extra link-layer frame, without affecting the numbers or draws of
    /// messages.
    pub(super) fn send_frame(
        &mut self,
        seed: u64,
        from: usize,
        to: usize,
        now_us: u64,
    ) -> SendResult {
        let link = &mut self.links[from * self.process_count + to];
        link.frame_count += 1;
        let count = FRAME_COUNTER_OFFSET | u64::from(link.frame_count);
        self.draw_send_result(seed, from, to, now_us, count)
    }

    #[inline(always)]
    fn draw_send_result(
        &mut self,
        seed: u64,
        from: usize,
        to: usize,
        now_us: u64,
        count: u64,
    ) -> SendResult {
        let link = &mut self.links[from * self.process_count + to];
        let settings = link.settings;
        let n = count as u32;
        let random_bits = |purpose| random_u64(seed, purpose, from as u32, to as u32, count);
        let delay_us = settings.delay.sample(random_bits(Purpose::Delay));
        let mut arrive_us = now_us + delay_us.max(DELAY_US_MIN);
        let lost = settings.loss_ppm > 0 && chance(random_bits(Purpose::Loss), settings.loss_ppm);
        if lost {
            // Lose it in the middle third of its flight, where the diagram marks the loss.
            let flight_us = arrive_us - now_us;
            let point = in_range(
                random_bits(Purpose::LossPoint),
                flight_us / 3,
                flight_us - flight_us / 3,
            );
            return SendResult {
                arrive_us,
                lost_us: Some(now_us + point.max(1)),
                copy_us: None,
                sequence_number: n,
            };
        }
        let is_duplicated = settings.duplicate_ppm > 0
            && chance(random_bits(Purpose::Duplicate), settings.duplicate_ppm);
        let mut copy_us = None;
        if is_duplicated {
            let delay_us = settings.delay.sample(random_bits(Purpose::CopyDelay));
            copy_us = Some(now_us + delay_us.max(DELAY_US_MIN));
        }
        if settings.fifo {
            arrive_us = arrive_us.max(link.last_arrival_us);
            copy_us = copy_us.map(|at| at.max(arrive_us));
        }
        if let Some(copy_us) = &mut copy_us
            && *copy_us < arrive_us
        {
            // The two are identical, so the later arrival counts as the copy.
            std::mem::swap(copy_us, &mut arrive_us);
        }
        // Track this on non-FIFO links too, since they may become FIFO later.
        link.last_arrival_us = link
            .last_arrival_us
            .max(arrive_us)
            .max(copy_us.unwrap_or(0));
        SendResult {
            arrive_us,
            lost_us: None,
            copy_us,
            sequence_number: n,
        }
    }

    /// Draws the arrival time of a duplicate that the user requested.
    pub(super) fn send_copy(&mut self, seed: u64, from: usize, to: usize, now_us: u64) -> u64 {
        let link = &mut self.links[from * self.process_count + to];
        let settings = link.settings;
        link.copy_count += 1;
        let count = (1 << 32) | u64::from(link.copy_count);
        let bits = random_u64(seed, Purpose::CopyDelay, from as u32, to as u32, count);
        let arrive_us = now_us + settings.delay.sample(bits).max(DELAY_US_MIN);
        self.keep_order(from, to, arrive_us)
    }

    /// The earliest arrival from `arrive_us` on that the link allows for its latest message.
    pub(super) fn keep_order(&mut self, from: usize, to: usize, arrive_us: u64) -> u64 {
        let link = &mut self.links[from * self.process_count + to];
        link.last_arrival_us = link.last_arrival_us.max(arrive_us);
        if link.settings.fifo {
            link.last_arrival_us
        } else {
            arrive_us
        }
    }

    pub(super) fn is_fifo(&self, from: usize, to: usize) -> bool {
        self.links[from * self.process_count + to].settings.fifo
    }
}
