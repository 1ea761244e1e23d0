//! Decides which episodes are told together, and which are only counted. None is left out, and no
//! decision depends on a later action.
//!
//! - A *folded* group, or *repetition*, is only counted. Other episodes are *told singly*.
//! - A *burst* is a series of episodes of one kind, each starting before the previous one ends.
//! - The *load* is the requests that workloads generate, as opposed to the user's requests.
//! - An *intervention* is an episode of the kind `ACTION` that is not a request, such as a crash.

use crate::Run;
use lightcone_base::sort::{sort, sort_by_key};
use lightcone_protocol::episodes::{Episode, EpisodeId, EpisodeKind, EpisodeLog};
use lightcone_trace::{Action, ActionTime, RecordId, RecordKind};

/// How many episodes at the start of a burst are told singly.
const BURST_TOLD_SINGLY: usize = 2;
/// How many generated requests are told before the load is folded.
const LOAD_TOLD_SINGLY: usize = 3;
/// A repetition of at least this many episodes has its last one told singly, to show how it ends.
const REPETITION_WITH_ENDING_MIN: usize = 5;

pub(super) struct EpisodeGroup {
    pub(super) episodes: Vec<EpisodeId>,
    pub(super) is_folded: bool,
}

/// The value for a kind in a short list. Adds a default value if the kind is new.
fn entry<'a, T: Default>(
    list: &'a mut Vec<(&'static EpisodeKind, T)>,
    kind: &'static EpisodeKind,
) -> &'a mut T {
    let position = list
        .iter()
        .position(|(known, _)| std::ptr::eq(*known, kind) || *known == kind);
    let position = position.unwrap_or_else(|| {
        list.push((kind, T::default()));
        list.len() - 1
    });
    &mut list[position].1
}

/// The episodes of each kind, with the kinds in order of first appearance.
pub(super) fn by_kind(log: &EpisodeLog, episodes: &[EpisodeId]) -> Vec<Vec<EpisodeId>> {
    let mut kinds: Vec<(_, Vec<EpisodeId>)> = Vec::new();
    for &episode in episodes {
        entry(&mut kinds, log.episode(episode).kind).push(episode);
    }
    kinds.into_iter().map(|(_, similar)| similar).collect()
}

pub(super) fn is_told(episode: &Episode) -> bool {
    !episode.is_trivial || episode.request.is_some()
}

pub(super) fn group_episodes(run: &Run, log: &EpisodeLog) -> Vec<EpisodeGroup> {
    let told = (0..)
        .zip(log.episodes())
        .filter(|(_, episode)| is_told(episode));
    let mut order: Vec<(RecordId, EpisodeId)> =
        told.map(|(id, episode)| (episode.first, id)).collect();
    sort(&mut order);
    let mut grouper = Grouper {
        run,
        log,
        request_times_us: request_times_us(run),
        groups: Vec::new(),
        counts: Vec::new(),
        load_count: 0,
        burst_count: 0,
    };
    for (_, episode) in order {
        grouper.add(episode);
    }
    grouper.end_repetition();

    // A group of one episode has nothing to count, so tell it singly.
    for group in &mut grouper.groups {
        group.is_folded &= group.episodes.len() > 1;
    }
    grouper.groups
}

/// The sorted times of the user's requests. `None` if the run has no workload, so that all requests
/// are the user's.
fn request_times_us(run: &Run) -> Option<Vec<u64>> {
    let actions = &run.scenario().acts;
    let trace = run.trace();
    let has_workload = actions
        .iter()
        .any(|planned| matches!(planned.act, Action::Workload(_)));
    if !has_workload {
        return None;
    }

    let requests = actions
        .iter()
        .filter(|planned| matches!(planned.act, Action::Request(_)));
    let time = |when| match when {
        ActionTime::At(us) => Some(us),
        ActionTime::After(id) => (id < trace.len()).then(|| trace.record(id).at_us),
    };
    let mut times: Vec<u64> = requests.filter_map(|planned| time(planned.when)).collect();
    sort_by_key(&mut times, |&time| time);
    Some(times)
}

struct Grouper<'a> {
    run: &'a Run,
    log: &'a EpisodeLog,
    /// The result of [`request_times_us`].
    request_times_us: Option<Vec<u64>>,
    groups: Vec<EpisodeGroup>,
    /// The episodes of each kind since the user's last action.
    counts: Vec<(&'static EpisodeKind, usize)>,
    /// The requests that a load has generated.
    load_count: usize,
    /// The episodes in a row that have begun before the previous one ended.
    burst_count: usize,
}

impl Grouper<'_> {
    fn add(&mut self, id: EpisodeId) {
        let episode = self.log.episode(id);
        let is_users_request = self.is_users_request(episode);
        let is_intervention = self.is_intervention(episode);
        self.burst_count = if self.continues_burst(episode) {
            self.burst_count + 1
        } else {
            0
        };
        let is_in_burst = self.burst_count >= BURST_TOLD_SINGLY;

        // An action by the user ends a repetition, so that its consequences are told in full.
        let is_single_request = is_users_request && !is_in_burst;
        let is_action = is_intervention || is_single_request;
        if is_action {
            self.end_repetition();
            self.counts.clear();
        }

        let count = entry(&mut self.counts, episode.kind);
        *count += 1;
        let is_frequent = *count > episode.kind.told_singly;
        let is_generated = !is_users_request && self.request_of(episode).is_some();
        self.load_count += usize::from(is_generated);
        let is_repeated = !is_action
            && (is_frequent || is_in_burst || self.is_part_of_load(episode, is_generated));

        let continues = self
            .groups
            .last()
            .is_some_and(|group| self.continues(group, episode, is_repeated, is_action));
        match self.groups.last_mut() {
            Some(group) if continues => group.episodes.push(id),
            _ => self.groups.push(EpisodeGroup {
                episodes: vec![id],
                is_folded: is_repeated,
            }),
        }
    }

    fn continues_burst(&self, episode: &Episode) -> bool {
        let previous = self
            .groups
            .last()
            .and_then(|group| group.episodes.last())
            .map(|&id| self.log.episode(id));
        episode.kind.folds_bursts
            && previous.is_some_and(|previous| {
                previous.kind == episode.kind && previous.end > episode.first
            })
    }

    /// Once a load has shown what its requests do, only exceptional episodes interrupt it.
    fn is_part_of_load(&self, episode: &Episode, is_generated: bool) -> bool {
        let is_exceptional = episode.kind.is_headline || episode.kind.expands_group;
        let is_in_fold = self.groups.last().is_some_and(|group| group.is_folded);
        self.load_count > LOAD_TOLD_SINGLY && !is_exceptional && (is_generated || is_in_fold)
    }

    /// Whether an episode belongs to `group`, the latest one, instead of starting a new group.
    fn continues(
        &self,
        group: &EpisodeGroup,
        episode: &Episode,
        is_repeated: bool,
        is_action: bool,
    ) -> bool {
        let previous = self.log.episode(group.episodes[group.episodes.len() - 1]);
        if previous.first == episode.first {
            return true;
        }
        if group.is_folded || is_repeated {
            return group.is_folded && is_repeated;
        }

        let before = self.run.trace().record(previous.first);
        let now = self.run.trace().record(episode.first);
        let is_simultaneous = is_action
            && before.at_us == now.at_us
            && self.is_intervention(previous)
            && self.is_intervention(episode)
            && (before.kind == RecordKind::Violation) == (now.kind == RecordKind::Violation);
        // While messages are held, whatever happens later is due to another action. So only an
        // episode of the same instant can then be a consequence of the previous one.
        let is_consequence =
            before.at_us == now.at_us || !self.run.scenario().setup.is_holding_at(before.at_us);
        let is_joined = || {
            episode
                .joined_to
                .is_some_and(|cause| group.episodes.contains(&cause))
        };
        is_simultaneous || (is_consequence && is_joined())
    }

    /// The record of an episode's request, which may have been refused or be waiting at a paused
    /// process.
    fn request_of(&self, episode: &Episode) -> Option<RecordId> {
        let is_request =
            |id: &RecordId| matches!(self.run.action_of(*id), Some(Action::Request(_)));
        episode
            .request
            .or_else(|| Some(episode.first).filter(is_request))
    }

    fn is_intervention(&self, episode: &Episode) -> bool {
        *episode.kind == EpisodeKind::ACTION && self.request_of(episode).is_none()
    }

    fn is_users_request(&self, episode: &Episode) -> bool {
        self.request_of(episode).is_some_and(|request| {
            let at_us = self.run.trace().record(request).at_us;
            self.request_times_us
                .as_ref()
                .is_none_or(|times| times.binary_search(&at_us).is_ok())
        })
    }

    /// Whether a group is a repetition whose last episode is told singly, to show how it ends.
    fn has_ending(&self, group: &EpisodeGroup) -> bool {
        if !group.is_folded || group.episodes.len() < REPETITION_WITH_ENDING_MIN {
            return false;
        }
        let [.., previous, last] = group.episodes[..] else {
            return false;
        };
        let last = self.log.episode(last);
        last.kind.told_singly > 1
            && self.load_count <= LOAD_TOLD_SINGLY
            && !self.is_users_request(last)
            && last.first > self.log.episode(previous).first
    }

    /// Moves the ending of the last group, if it has one, into a separate group.
    fn end_repetition(&mut self) {
        let has_ending = self
            .groups
            .last()
            .is_some_and(|group| self.has_ending(group));
        if has_ending
            && let Some(group) = self.groups.last_mut()
            && let Some(ending) = group.episodes.pop()
        {
            self.groups.push(EpisodeGroup {
                episodes: vec![ending],
                is_folded: false,
            });
        }
    }
}
