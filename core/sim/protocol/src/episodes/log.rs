//! Which episode each record belongs to, and how episodes are drawn.

use super::FaultState;
use crate::erased::RecordsView;
use lightcone_spec::ClockLabels;
use lightcone_trace::hints::Hue;
use lightcone_trace::{Detail, DropReason, NONE, RecordId, RecordKind, drop_reason};

/// An episode's position in its [`EpisodeLog`].
pub type EpisodeId = u32;

/// What similar episodes have in common.
#[derive(Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct EpisodeKind {
    /// A noun, such as "election".
    pub singular: &'static str,
    pub plural: &'static str,
    /// How many are told one by one after each action of the user. Further ones in a row are folded
    /// into one step.
    pub told_singly: usize,
    /// Whether the run's title mentions it beside the faults, as it does a deadlock.
    pub is_headline: bool,
    /// Whether it needs a lane for each member of the lab's group, as a change of leader does.
    pub expands_group: bool,
    /// Whether even a user's requests are folded while they overlap, because they do not affect
    /// each other.
    pub folds_bursts: bool,
    /// Whether it is an attempt that has failed. A later episode of its step then gives the
    /// heading.
    pub is_failure: bool,
    /// What happens to several of them, such as "produced", if the noun alone does not say so.
    pub participle: Option<&'static str>,
}

impl EpisodeKind {
    /// A violation, or an action other than a request. The engine words it.
    pub const ACTION: EpisodeKind = EpisodeKind::new("action", "actions");
    /// A request that the narrator has put in no episode. The engine words it from its labels.
    pub const OTHER_REQUEST: EpisodeKind = EpisodeKind::new("other request", "other requests");

    pub const fn new(singular: &'static str, plural: &'static str) -> EpisodeKind {
        EpisodeKind {
            singular,
            plural,
            told_singly: 3,
            is_headline: false,
            expands_group: false,
            folds_bursts: false,
            is_failure: false,
            participle: None,
        }
    }

    pub const fn folded_after(self, told_singly: usize) -> EpisodeKind {
        EpisodeKind {
            told_singly,
            ..self
        }
    }

    pub const fn folding_bursts(self) -> EpisodeKind {
        EpisodeKind {
            folds_bursts: true,
            ..self
        }
    }

    pub const fn failing(self) -> EpisodeKind {
        EpisodeKind {
            is_failure: true,
            ..self
        }
    }

    pub const fn with_participle(self, participle: &'static str) -> EpisodeKind {
        EpisodeKind {
            participle: Some(participle),
            ..self
        }
    }

    pub const fn headline(self) -> EpisodeKind {
        EpisodeKind {
            is_headline: true,
            ..self
        }
    }

    pub const fn expanding_group(self) -> EpisodeKind {
        EpisodeKind {
            expands_group: true,
            ..self
        }
    }
}

/// A set of records with one cause and one outcome.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Episode {
    /// It may change once the outcome is known.
    pub kind: &'static EpisodeKind,
    /// The cause.
    pub first: RecordId,
    /// The record that decides the outcome, or else `first`. A bar stands there, unless its
    /// round has an earlier effect.
    pub deciding: RecordId,
    /// The record at which the outcome is complete: the deciding one, or a later featured one.
    pub end: RecordId,
    /// The colour of its bar, if it has a round of messages that are not featured.
    pub round: Option<Hue>,
    /// The episode whose step it continues.
    pub joined_to: Option<EpisodeId>,
    /// Its first `request` record.
    pub request: Option<RecordId>,
    /// Whether it has turned out to be not worth telling. An episode with a request is told anyway.
    pub is_trivial: bool,
}

/// When the overview draws a record. A `receive` or a `drop` stands for its arrow, and a `send` for
/// all of its arrows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Prominence {
    /// While its step is open, unless it is bookkeeping.
    Ordinary,
    /// Whenever its step is open. In a closed step, a bar may stand for it.
    Cited,
    /// Even while its step is closed, if there is room.
    Featured,
}

/// The episodes of the records so far.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct EpisodeLog {
    episodes: Vec<Episode>,
    /// The episode of each record, or [`NONE`].
    owners: Vec<EpisodeId>,
    prominence: Vec<Prominence>,
    faults: FaultState,
    /// See [`EpisodeLog::current_action`]. It comes with its time.
    current_action: Option<(EpisodeId, u64)>,
    /// See [`tells_lamport_clocks`].
    has_lamport_clocks: bool,
    /// See [`has_own_lanes`].
    has_own_lanes: bool,
}

/// An empty log for sentences that stand beside a diagram with these clocks.
pub fn log_for_clocks(processes: usize, labels: ClockLabels) -> EpisodeLog {
    EpisodeLog {
        has_lamport_clocks: labels == ClockLabels::Lamport,
        ..EpisodeLog::new(processes)
    }
}

/// Whether every figure gives the lab's main processes their own lanes.
pub fn has_own_lanes(log: &EpisodeLog) -> bool {
    log.has_own_lanes
}

pub fn set_own_lanes(log: &mut EpisodeLog, has_own_lanes: bool) {
    log.has_own_lanes = has_own_lanes;
}

/// Whether a sentence about a clock gives the Lamport clock, because the diagram shows only that.
pub fn tells_lamport_clocks(log: &EpisodeLog) -> bool {
    log.has_lamport_clocks
}

impl EpisodeLog {
    pub fn new(processes: usize) -> EpisodeLog {
        EpisodeLog {
            faults: FaultState::new(processes),
            ..EpisodeLog::default()
        }
    }

    /// Adds the next record, and lets `observe` see it. Only the engine calls this.
    ///
    /// A record starts in the episode of its cause: a receive or a loss in that of the send, a
    /// reply in that of the request, and any other effect in that of the input. A request or a
    /// timeout starts in none. A violation or any other action begins an [`EpisodeKind::ACTION`].
    #[inline]
    pub fn add_record(
        &mut self,
        records: RecordsView<'_>,
        observe: impl FnOnce(RecordId, &mut EpisodeLog),
    ) {
        use RecordKind::{
            Boot, Deliver, Drop, Link, Local, Persist, Receive, Reply, Request, Send, State,
            Timeout,
        };
        let id = self.record_count();
        let record = records.trace.record(id);
        let inherited = if matches!(record.kind, Request | Timeout) {
            None
        } else {
            self.owner(record.cause)
        };
        self.owners.push(inherited.unwrap_or(NONE));
        self.prominence.push(Prominence::Ordinary);
        match record.kind {
            Boot | Local | Send | Receive | Deliver | Reply | State | Persist | Link => {}
            Timeout if record.code == 0 => {}
            Drop if drop_reason(record) != DropReason::Act => {}
            // A process that resumes handles its waiting requests in the same instant.
            Request => {
                self.current_action = self
                    .current_action
                    .filter(|(_, at_us)| *at_us == record.at_us)
            }
            _ => self.begin_action(records, id),
        }
        observe(id, self);
        if record.kind == Request {
            let episode = self
                .owner(id)
                .unwrap_or_else(|| self.begin(&EpisodeKind::OTHER_REQUEST, id));
            self.episode_mut(episode).request.get_or_insert(id);
        } else if record.kind == Reply
            && let Some(episode) = self.owner(id)
            && *self.episode(episode).kind == EpisodeKind::OTHER_REQUEST
        {
            self.decide(episode, id);
        }
    }

    fn begin_action(&mut self, records: RecordsView<'_>, id: RecordId) {
        let record = records.trace.record(id);
        let episode = self.begin(&EpisodeKind::ACTION, id);
        let action = match Detail::for_record(records.details, record) {
            Some(Detail::Act(action)) => Some(&**action),
            _ => None,
        };
        self.faults.apply(record, action);
        self.feature(id);
        if record.kind != RecordKind::Violation {
            self.current_action =
                (record.kind != RecordKind::Refused).then_some((episode, record.at_us));
        }
    }

    /// Begins an episode at the current record or an earlier one, and moves that record into it.
    #[inline]
    pub fn begin(&mut self, kind: &'static EpisodeKind, first: RecordId) -> EpisodeId {
        let episode = self.episodes.len() as EpisodeId;
        self.episodes.push(Episode {
            kind,
            first,
            deciding: first,
            end: first,
            round: None,
            joined_to: None,
            request: None,
            is_trivial: false,
        });
        self.assign(first, Some(episode));
        episode
    }

    /// Moves a record into an episode, or out of all. Only those of its effects that are added
    /// later follow it.
    #[inline]
    pub fn assign(&mut self, record: RecordId, episode: Option<EpisodeId>) {
        self.owners[record as usize] = episode.unwrap_or(NONE);
    }

    /// Sets an episode's deciding record. One record may decide several episodes.
    #[inline]
    pub fn decide(&mut self, episode: EpisodeId, record: RecordId) {
        let episode = self.episode_mut(episode);
        (episode.deciding, episode.end) = (record, episode.end.max(record));
    }

    /// Makes a record [`Prominence::Featured`] in the episode that it has now.
    #[inline]
    pub fn feature(&mut self, record: RecordId) {
        self.prominence[record as usize] = Prominence::Featured;
        if let Some(episode) = self.owner(record) {
            let episode = self.episode_mut(episode);
            episode.end = episode.end.max(record);
        }
    }

    /// Makes a record at least [`Prominence::Cited`], as for the replies that made a majority.
    pub fn cite(&mut self, record: RecordId) {
        self.prominence[record as usize] = self.prominence(record).max(Prominence::Cited);
    }

    /// Tells an episode in the step of its `cause`, unless another step begins between them. So its
    /// sentences must also make sense alone.
    pub fn join(&mut self, episode: EpisodeId, cause: EpisodeId) {
        self.episode_mut(episode).joined_to = Some(cause);
    }

    #[inline]
    pub fn owner(&self, record: RecordId) -> Option<EpisodeId> {
        self.owners
            .get(record as usize)
            .copied()
            .filter(|episode| *episode != NONE)
    }

    #[inline]
    pub fn prominence(&self, record: RecordId) -> Prominence {
        self.prominence
            .get(record as usize)
            .copied()
            .unwrap_or(Prominence::Ordinary)
    }

    #[inline]
    pub fn episode(&self, episode: EpisodeId) -> &Episode {
        &self.episodes[episode as usize]
    }

    #[inline]
    pub fn episode_mut(&mut self, episode: EpisodeId) -> &mut Episode {
        &mut self.episodes[episode as usize]
    }

    pub fn episodes(&self) -> &[Episode] {
        &self.episodes
    }

    #[inline]
    pub fn record_count(&self) -> RecordId {
        self.owners.len() as RecordId
    }

    pub fn faults(&self) -> &FaultState {
        &self.faults
    }

    /// The latest fault, repair or similar action, unless a request has followed. What happens now
    /// may be told as its effect.
    pub fn current_action(&self) -> Option<EpisodeId> {
        self.current_action.map(|(episode, _)| episode)
    }
}

/// A narrator's facts about episodes.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct EpisodeMap<T>(Vec<Option<T>>);

impl<T> Default for EpisodeMap<T> {
    fn default() -> Self {
        EpisodeMap(Vec::new())
    }
}

impl<T> EpisodeMap<T> {
    pub fn insert(&mut self, episode: EpisodeId, facts: T) -> &mut T {
        self.0
            .resize_with(self.0.len().max(episode as usize + 1), || None);
        self.0[episode as usize].insert(facts)
    }

    pub fn get(&self, episode: EpisodeId) -> Option<&T> {
        self.0.get(episode as usize)?.as_ref()
    }

    pub fn get_mut(&mut self, episode: EpisodeId) -> Option<&mut T> {
        self.0.get_mut(episode as usize)?.as_mut()
    }

    pub fn values(&self) -> impl DoubleEndedIterator<Item = &T> {
        self.0.iter().flatten()
    }
}
