//! What an overview draws of each step of a story: its arrows, only the featured ones, a bar, or a
//! folded column.

pub(crate) mod bands;
pub(crate) mod losses;
mod paper;

use crate::{DiagramIndex, DiagramView, Orientation};
use lightcone_engine::Run;
use lightcone_engine::story::{Story, StoryStep};
use lightcone_protocol::episodes::{Episode, EpisodeKind, Prominence};
use lightcone_trace::causality::happened_before;
use lightcone_trace::hints::{Hue, Stroke};
use lightcone_trace::{MessageId, NodeId, RecordId, RecordKind};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A repetition of more episodes than this opens only as far as their featured records.
const OPEN_EPISODES_MAX: usize = 6;
/// The room between a heading and the next step.
pub(crate) const HEADING_GAP: f32 = 8.0;

/// The room before a heading.
pub(crate) fn heading_indent(has_number: bool) -> f32 {
    if has_number { 24.0 } else { 5.0 }
}

/// How much room the steps that are not open give up, from least to most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Compression {
    /// Only repetition is folded.
    Folds,
    /// Rounds are bars, beside the featured arrows.
    Outlines,
    /// The same, but only the first part of each heading gets room.
    ShortHeadings,
    /// The same, but headings alternate between two rows, and have no times.
    StaggeredHeadings,
    /// The same, but whole episodes are bars if one step tells them.
    Bars,
}

/// How one step is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StepDetail {
    Arrows,
    Outline,
    Bars,
    Folded,
}

/// The part of the axis that belongs to a step.
#[derive(Clone, Debug)]
pub(crate) struct Section {
    pub(crate) first: RecordId,
    /// The end of what it tells.
    pub(crate) last: RecordId,
    pub(crate) heading: String,
    pub(crate) short_heading: String,
    /// "214 ms", or "3.4 to 8.4 s".
    pub(crate) time: String,
    pub(crate) detail: StepDetail,
    /// Whether it was asked to be open, which gives it a frame.
    pub(crate) is_open: bool,
    /// On paper: the processes that take part, if it is folded.
    pub(crate) members: Vec<NodeId>,
    /// On paper: the send of the first lost message that explains it.
    pub(crate) first_cause: Option<RecordId>,
}

/// A closed round of messages.
#[derive(Clone, Debug)]
pub(crate) struct Bar {
    pub(crate) members: Vec<NodeId>,
    pub(crate) hue: Hue,
    /// What the round is, such as "election" or "entry 2".
    pub(crate) name: String,
    /// What a grey bar is, since it leaves no band that would say so.
    pub(crate) caption: Option<&'static str>,
}

/// The records and bars that an overview draws.
#[derive(Debug)]
pub struct OverviewPlan {
    pub(crate) story: Arc<Story>,
    pub(crate) compression: Compression,
    /// Whether it draws exactly what the sentences need: all that they cite even in closed steps,
    /// and no other traffic in the others.
    follows_text: bool,
    /// One for each of the story's steps.
    pub(crate) sections: Vec<Section>,
    /// What may be drawn, sorted. A frame then costs nothing for the rest.
    pub(crate) records: Vec<RecordId>,
    messages: Vec<MessageId>,
    /// The ends of the arrows that have no part in the outcome of their round. Sorted.
    minor_arrows: Vec<RecordId>,
    /// By deciding record.
    pub(crate) bars: BTreeMap<RecordId, Bar>,
}

impl PartialEq for OverviewPlan {
    fn eq(&self, other: &OverviewPlan) -> bool {
        (&self.story.steps, self.compression, &self.records)
            == (&other.story.steps, other.compression, &other.records)
    }
}

/// What the records of an episode add up to.
#[derive(Clone, Default)]
struct Traffic {
    /// The sender and the receiver of each message that has arrived, and whether it is featured.
    links: Vec<([NodeId; 2], bool)>,
    featured_arrows: usize,
    /// The shortest label of the first strong arrow with which the deciding process starts the
    /// round.
    plain_label: Option<String>,
    /// The colour of the first featured arrow.
    hue: Option<Hue>,
}

impl Traffic {
    /// A process and all that messages link it to. Those beyond a partition may be in the same
    /// episode, but took no part.
    fn connected_to(&self, node: NodeId, includes_featured: bool) -> Vec<NodeId> {
        let mut members = vec![node];
        let links = self
            .links
            .iter()
            .filter(|(_, is_featured)| includes_featured || !is_featured)
            .map(|(link, _)| link);
        while let Some(link) = links
            .clone()
            .find(|[from, to]| members.contains(from) != members.contains(to))
        {
            members.push(link[usize::from(members.contains(&link[0]))]);
        }
        members
    }
}

impl OverviewPlan {
    /// `open` has positions among the story's steps.
    pub(crate) fn new(
        run: &Run,
        index: &DiagramIndex,
        story: &Arc<Story>,
        compression: Compression,
        open: &[usize],
    ) -> OverviewPlan {
        let closed = match compression {
            Compression::Folds => StepDetail::Arrows,
            Compression::Bars => StepDetail::Bars,
            _ => StepDetail::Outline,
        };
        OverviewPlan::without_records(run, story, compression, open, &|_| closed)
            .with_records(run, index)
    }

    /// A plan with all arrows that the steps tell, except in the `closed` steps.
    pub(crate) fn for_paper(
        run: &Run,
        index: &DiagramIndex,
        story: &Arc<Story>,
        open: &[usize],
        closed: &BTreeMap<usize, StepDetail>,
    ) -> OverviewPlan {
        let detail = |step: usize| closed.get(&step).copied().unwrap_or(StepDetail::Arrows);
        let mut plan =
            OverviewPlan::without_records(run, story, Compression::Outlines, open, &detail);
        plan.follows_text = true;
        plan.with_records(run, index)
    }

    /// `closed_detail` says how a step is drawn that is neither open nor a repetition.
    fn without_records(
        run: &Run,
        story: &Arc<Story>,
        compression: Compression,
        open: &[usize],
        closed_detail: &dyn Fn(usize) -> StepDetail,
    ) -> OverviewPlan {
        let section = |(i, step): (usize, &StoryStep)| {
            let is_open = open.contains(&i);
            let detail = match is_open {
                true => open_detail(story, step),
                false if step.is_folded => StepDetail::Folded,
                false => closed_detail(i),
            };
            new_section(run, step, detail, is_open)
        };
        OverviewPlan {
            story: Arc::clone(story),
            compression,
            follows_text: false,
            sections: story.steps.iter().enumerate().map(section).collect(),
            records: Vec::new(),
            messages: Vec::new(),
            minor_arrows: Vec::new(),
            bars: BTreeMap::new(),
        }
    }

    fn with_records(mut self, run: &Run, index: &DiagramIndex) -> OverviewPlan {
        self.add_bars(run, index);
        for id in run.trace().ids() {
            self.add_record(run, index, id);
        }
        if self.follows_text {
            self.add_what_sentences_need(run, index);
        }
        for list in [&mut self.records, &mut self.messages] {
            list.sort_unstable();
            list.dedup();
        }
        self
    }

    /// An arrow is as prominent as either of its ends.
    fn prominence(&self, run: &Run, id: RecordId) -> Prominence {
        let log = &self.story.log;
        let record = run.trace().record(id);
        let ends_arrow = matches!(record.kind, RecordKind::Receive | RecordKind::Drop);
        let own = log.prominence(id).max(self.prominence_in_text(id));
        if ends_arrow {
            own.max(log.prominence(record.cause))
        } else {
            own
        }
    }

    /// An open step draws all that it cites. A closed one does if it has no episode to show.
    fn prominence_in_text(&self, id: RecordId) -> Prominence {
        let step = self.story.step_at(id).map(|step| &self.story.steps[step]);
        match step.filter(|step| step.cites(id)) {
            Some(step) if step.episodes.is_empty() => Prominence::Featured,
            Some(_) => Prominence::Cited,
            None => Prominence::Ordinary,
        }
    }

    fn traffic(&self, run: &Run, index: &DiagramIndex) -> Vec<Traffic> {
        let log = &self.story.log;
        let mut all = vec![Traffic::default(); log.episodes().len()];
        let mut changes = index.changes().iter().copied().peekable();
        let mut last_change = 0;
        for id in 0..log.record_count() {
            last_change = changes.next_if_eq(&id).unwrap_or(last_change);
            let (Some(episode), record) = (log.owner(id), run.trace().record(id)) else {
                continue;
            };
            let traffic = &mut all[episode as usize];
            // A process that hears of a round only after a later repair was not there at the time
            // of its bar.
            let is_in_time = last_change <= log.episode(episode).deciding;
            let is_featured = record.kind == RecordKind::Receive
                && self.prominence(run, id) == Prominence::Featured;
            if is_in_time && record.kind == RecordKind::Receive {
                traffic.links.push((
                    [run.trace().message(record.message).from, record.node],
                    is_featured,
                ));
            }
            if record.kind == RecordKind::Receive && !is_featured && traffic.plain_label.is_none() {
                let hint = index.hints.message(record.message);
                let decider = run.trace().record(log.episode(episode).deciding).node;
                let is_outgoing = run.trace().message(record.message).from == decider;
                let hint = hint.filter(|hint| is_outgoing && hint.stroke == Stroke::Strong);
                traffic.plain_label = hint.and_then(|hint| hint.wordings.as_ref()?.last().cloned());
            }
            if is_featured {
                traffic.featured_arrows += 1;
                traffic
                    .hue
                    .get_or_insert_with(|| index.message_hue(record.message));
            }
        }
        all
    }

    fn add_bars(&mut self, run: &Run, index: &DiagramIndex) {
        let traffic = self.traffic(run, index);
        let steps = self.story.steps.iter();
        let told: BTreeSet<_> = steps
            .flat_map(|step| step.episodes.iter().copied())
            .collect();
        for id in told {
            let episode = self.story.log.episode(id);
            let detail = self.detail_at(episode.deciding, Some(episode));
            let Some(bar) =
                detail.and_then(|detail| bar_for(run, episode, &traffic[id as usize], detail))
            else {
                continue;
            };
            self.records.push(episode.deciding);
            self.bars
                .entry(episode.deciding)
                .and_modify(|shared| shared.members.extend(&bar.members))
                .or_insert(bar);
        }
    }

    fn add_record(&mut self, run: &Run, index: &DiagramIndex, id: RecordId) {
        let record = run.trace().record(id);
        let is_message = matches!(
            record.kind,
            RecordKind::Send | RecordKind::Receive | RecordKind::Drop
        );
        let log = &self.story.log;
        let episode = log.owner(id).map(|owner| log.episode(owner));
        let detail = match self.story.step_of(id).and(self.detail_at(id, episode)) {
            Some(detail) => detail,
            None if self.compression == Compression::Folds && self.fold_at(id).is_none() => {
                StepDetail::Arrows
            }
            None => return,
        };
        let prominence = self.prominence(run, id);
        let is_drawn = match detail {
            StepDetail::Arrows => {
                let is_aside = self.follows_text && is_message && self.is_aside(run, id);
                prominence > Prominence::Ordinary
                    || !(index.is_bookkeeping(run.trace(), id) || is_aside)
            }
            StepDetail::Bars
                if (is_message
                    || matches!(record.kind, RecordKind::Request | RecordKind::Reply))
                    && self.bar_of(id).is_some() =>
            {
                false
            }
            StepDetail::Outline | StepDetail::Bars => {
                let is_cited = self.prominence_in_text(id) >= Prominence::Cited;
                // A bar stands for the messages of its round, but not for a loss.
                let is_in_bar = self.bar_of(id).is_some() && record.kind != RecordKind::Drop;
                let is_needed_by_text = self.follows_text && is_cited && !is_in_bar;
                prominence == Prominence::Featured || is_needed_by_text
            }
            StepDetail::Folded => false,
        };
        if !is_drawn {
            return;
        }

        let is_stray = |message: MessageId| self.follows_text && self.is_stray(run, index, message);
        let ends_arrow = is_message && record.kind != RecordKind::Send;
        if ends_arrow && record.message_id().is_some_and(is_stray) {
            return;
        }
        let mut sent = Vec::from_iter(record.sent_messages());
        sent.retain(|&message| {
            let hint = index.hints.message(message);
            let is_wanted = prominence > Prominence::Ordinary
                || hint.is_some_and(|hint| hint.bookkeeping.is_none());
            is_wanted && !is_stray(message)
        });
        self.records.push(id);
        if record.kind == RecordKind::Send {
            self.messages.extend(sent);
        } else if is_message && let Some(message) = record.message_id() {
            self.records.push(record.cause);
            self.messages.push(message);
            let round = episode
                .filter(|episode| episode.round.is_some() && episode.deciding > episode.first);
            let is_aside = |round: &Episode| {
                id != round.deciding && !happened_before(run.trace(), id, round.deciding)
            };
            if prominence == Prominence::Ordinary
                && record.kind == RecordKind::Receive
                && round.is_some_and(is_aside)
            {
                self.minor_arrows.push(id);
            }
        }
    }

    /// The deciding record of the bar that stands for a record's episode.
    pub(crate) fn bar_of(&self, id: RecordId) -> Option<RecordId> {
        let log = &self.story.log;
        Some(log.episode(log.owner(id)?).deciding)
            .filter(|deciding| self.bars.contains_key(deciding))
    }

    /// How many rows the headings alternate between. If time runs down, there are only numbers.
    pub(crate) fn heading_rows(&self, view: &DiagramView) -> usize {
        let is_crowded = self.compression >= Compression::StaggeredHeadings;
        1 + usize::from(is_crowded && view.orientation != Orientation::Down)
    }

    /// Whether other steps come between an episode's cause and its outcome.
    fn is_interrupted(&self, episode: &Episode) -> bool {
        self.story.step_at(episode.first) != self.story.step_at(episode.end)
    }

    /// How the step that covers a record draws an episode. One bar cannot stand for several steps.
    fn detail_at(&self, id: RecordId, episode: Option<&Episode>) -> Option<StepDetail> {
        Some(match self.sections[self.story.step_at(id)?].detail {
            StepDetail::Bars if episode.is_some_and(|episode| self.is_interrupted(episode)) => {
                StepDetail::Outline
            }
            detail => detail,
        })
    }

    pub(crate) fn starts_section(&self, id: RecordId) -> bool {
        self.sections
            .binary_search_by_key(&id, |section| section.first)
            .is_ok()
    }

    pub(crate) fn shows(&self, id: RecordId) -> bool {
        self.records.binary_search(&id).is_ok()
    }

    pub(crate) fn shows_message(&self, id: MessageId) -> bool {
        self.messages.binary_search(&id).is_ok()
    }

    pub(crate) fn ends_minor_arrow(&self, id: RecordId) -> bool {
        self.minor_arrows.binary_search(&id).is_ok()
    }

    pub(crate) fn is_featured(&self, id: RecordId) -> bool {
        self.story.log.prominence(id) == Prominence::Featured
    }

    /// The section that tells a record.
    pub(crate) fn section_of(&self, id: RecordId) -> Option<&Section> {
        self.story.step_of(id).map(|step| &self.sections[step])
    }

    /// If a record is closed, the record that stands for it: that of its bar, or the first of its
    /// step.
    pub fn representative(&self, id: RecordId) -> Option<RecordId> {
        if self.shows(id) && !self.bars.contains_key(&id) {
            return None;
        }
        let section = self
            .section_of(id)
            .filter(|section| section.detail != StepDetail::Arrows)?;
        Some(self.bar_of(id).unwrap_or(section.first))
    }

    /// The folded column that a record lies in.
    pub(crate) fn fold_at(&self, id: RecordId) -> Option<&Section> {
        Some(&self.sections[self.story.step_at(id)?])
            .filter(|section| section.detail == StepDetail::Folded && id <= section.last)
    }
}

fn has_outline(story: &Story, step: &StoryStep) -> bool {
    let is_featured = |id| {
        story.log.prominence(id) == Prominence::Featured
            && story.step_of(id) == story.step_of(step.first)
    };
    step.episodes
        .iter()
        .any(|&episode| story.log.episode(episode).round.is_some())
        || (step.first..=step.end).any(is_featured)
}

/// How an open step is drawn. See [`OPEN_EPISODES_MAX`].
fn open_detail(story: &Story, step: &StoryStep) -> StepDetail {
    let is_long = step.is_folded && step.episodes.len() > OPEN_EPISODES_MAX;
    if is_long && has_outline(story, step) {
        StepDetail::Outline
    } else {
        StepDetail::Arrows
    }
}

fn new_section(run: &Run, step: &StoryStep, detail: StepDetail, is_open: bool) -> Section {
    let last = step.told_until;
    let [from_us, to_us] = [step.first, last].map(|id| run.trace().record(id).at_us);
    let shows_range = is_open || step.is_folded;
    Section {
        first: step.first,
        last,
        heading: step.heading.clone(),
        short_heading: step.short_heading.clone(),
        time: format_times(from_us, if shows_range { to_us } else { from_us }),
        detail,
        is_open,
        members: Vec::new(),
        first_cause: None,
    }
}

fn bar_for(run: &Run, episode: &Episode, traffic: &Traffic, detail: StepDetail) -> Option<Bar> {
    let node = run.trace().record(episode.deciding).node_id()?;
    let is_fault = *episode.kind == EpisodeKind::ACTION && episode.deciding == episode.first;
    let hue = match detail {
        _ if is_fault => None,
        StepDetail::Bars if traffic.featured_arrows > 1 => episode.round.or(traffic.hue),
        StepDetail::Outline | StepDetail::Bars => episode.round,
        StepDetail::Arrows | StepDetail::Folded => None,
    }?;

    // A process that only forwards a request has its own arrows in an outline.
    let mut members = traffic.connected_to(
        node,
        detail != StepDetail::Outline || episode.request.is_none(),
    );
    let is_within_group = episode.kind.expands_group && episode.request.is_none();
    let has_arrows = detail == StepDetail::Outline && traffic.featured_arrows > 0;
    if is_within_group || has_arrows {
        // Leave the client out: it has no part in the round, or the arrows already show its part.
        members.retain(|&member| run.role(member) == run.role(node));
    }

    // Beside the arrows of a request and its reply, the bar is only the round between them.
    let is_part = detail == StepDetail::Outline && episode.request.is_some();
    let name = match &traffic.plain_label {
        Some(label) if is_part => label.clone(),
        _ => episode.kind.singular.into(),
    };
    Some(Bar {
        hue,
        members,
        name,
        caption: (episode.round == Some(Hue::Grey)).then_some(episode.kind.singular),
    })
}

/// A time or a range, to two or three digits.
fn format_times(from_us: u64, to_us: u64) -> String {
    let (unit, unit_us, step_us) = match to_us {
        ..10_000 => ("ms", 1_000, 100),
        10_000..1_000_000 => ("ms", 1_000, 1_000),
        1_000_000..10_000_000 => ("s", 1_000_000, 10_000),
        _ => ("s", 1_000_000, 100_000),
    };
    let rounded = |us: u64| {
        lightcone_base::json::millis_text((us + step_us / 2) / step_us * step_us * 1_000 / unit_us)
    };
    let from = rounded(from_us);
    let to = rounded(to_us);
    if from == to {
        format!("{from} {unit}")
    } else {
        format!("{from} to {to} {unit}")
    }
}

impl DiagramView {
    /// Whether a lab may head its requests with columns. Otherwise the steps take that room.
    pub(crate) fn has_columns(&self) -> bool {
        self.folded && !self.is_overview() && !self.is_timeline
    }

    pub fn is_overview(&self) -> bool {
        self.overview.is_some()
    }
}
