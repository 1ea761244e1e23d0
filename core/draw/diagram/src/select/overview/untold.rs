//! Finds the stretches of a story that an author's steps do not tell: before the first step, after
//! the last, or between two. Each becomes one named column or row.

use crate::index::DiagramIndex;
use crate::index::folding::Unfolded;
use lightcone_base::format::capitalised;
use lightcone_base::sort::set_of;
use lightcone_engine::Run;
use lightcone_engine::story::{Story, StoryStep};
use lightcone_protocol::episodes::{EpisodeId, EpisodeKind, count_in_words, join_with_and};
use lightcone_trace::{NodeId, RecordId, RecordKind};
use std::ops::Range;

/// Fewer arrows take no more room than a column with a name.
const ARROWS_MIN: usize = 8;
/// A heading names only this many kinds of episode.
const KINDS_NAMED_MAX: usize = 2;

pub(crate) struct Stretch {
    /// Positions among the story's steps.
    pub(crate) steps: Range<usize>,
    /// Such as "10 messages are produced".
    pub(crate) heading: String,
    /// The number of arrows that a summary would draw for it.
    pub(crate) arrows: usize,
}

/// `told` has the events of the author's steps, and other records that must be seen.
pub(crate) fn untold_stretches(
    run: &Run,
    index: &DiagramIndex,
    story: &Story,
    told: &[RecordId],
    is_grouped: &dyn Fn(NodeId) -> bool,
) -> Vec<Stretch> {
    let told_steps = Vec::from_iter(told.iter().filter_map(|&id| story.step_at(id)));
    let told_episodes = Vec::from_iter(told.iter().filter_map(|&id| story.log.owner(id)));
    let is_untold = |position: usize| {
        // A fault explains what follows it, and so does a change of leader or a deadlock. The
        // first election of a run explains nothing.
        let is_start_up = position == 0;
        let matters = |id: &EpisodeId| {
            let episode = story.log.episode(*id);
            let is_fault = *episode.kind == EpisodeKind::ACTION
                && !matches!(
                    run.trace().record(episode.first).kind,
                    RecordKind::Act | RecordKind::Network | RecordKind::Refused
                );
            is_fault || (episode.kind.is_headline && !is_start_up) || told_episodes.contains(id)
        };
        !told_steps.contains(&position) && !story.steps[position].episodes.iter().any(matters)
    };

    let positions = Vec::from_iter(0..story.steps.len());
    let mut stretches = Vec::new();
    for alike in positions.chunk_by(|&a, &b| is_untold(a) == is_untold(b)) {
        let range = alike[0]..alike[alike.len() - 1] + 1;
        let steps = &story.steps[range.clone()];
        let records = steps[0].first..steps[steps.len() - 1].told_until + 1;
        if is_untold(alike[0]) {
            stretches.push(Stretch {
                steps: range,
                heading: heading(story, steps),
                arrows: count_arrows(run, index, records, is_grouped),
            });
        }
    }
    stretches.retain(|stretch| stretch.arrows >= ARROWS_MIN && !stretch.heading.is_empty());
    stretches
}

fn count_arrows(
    run: &Run,
    index: &DiagramIndex,
    records: Range<RecordId>,
    is_grouped: &dyn Fn(NodeId) -> bool,
) -> usize {
    let trace = run.trace();
    let unfolded = Unfolded::default();
    let sent = records.flat_map(|id| trace.record(id).sent_messages());
    let drawn = sent.filter(|&id| {
        let message = trace.message(id);
        let is_within_group = is_grouped(message.from) && is_grouped(message.to);
        !index.hints.is_hidden(id)
            && !is_within_group
            && unfolded.fold_of(index, id, is_grouped).is_none()
    });
    drawn.count()
}

/// Counts the most frequent kinds of episode, in the order in which they begin.
fn heading(story: &Story, steps: &[StoryStep]) -> String {
    let episodes = set_of(steps.iter().flat_map(|step| step.episodes.iter().copied()));
    let mut counts: Vec<(&EpisodeKind, usize)> = Vec::new();
    for kind in episodes.into_iter().map(|id| story.log.episode(id).kind) {
        match counts.iter_mut().find(|(known, _)| *known == kind) {
            Some((_, count)) => *count += 1,
            None if *kind != EpisodeKind::ACTION => counts.push((kind, 1)),
            None => {}
        }
    }
    while counts.len() > KINDS_NAMED_MAX
        && let Some(rarest) = (0..counts.len()).rev().min_by_key(|&i| counts[i].1)
    {
        counts.remove(rarest);
    }

    let counted = counts.iter();
    let text = join_with_and(
        counted.map(|(kind, count)| count_in_words(*count, kind.singular, kind.plural)),
    );
    capitalised(&match counts[..] {
        [(kind, 2..)] if let Some(participle) = kind.participle => {
            format!("{text} are {participle}")
        }
        _ => text,
    })
}
