//! Moves from step to step of a presented run, and back to the talk after a detour.

use crate::features::guide::{GuideCommand, PlaybackTarget, SlideTarget, user_allows_animation};
use crate::page::Page;
use crate::page::command::{Command, Effect};
use crate::session::{PlayerCommand, ScenarioCacheKey, Session, completed_run};
use lightcone_engine::Run;
use lightcone_engine::story::{Commentator, Story, builder_for_clocks};
use lightcone_figures::ViewSource;
use lightcone_figures::slides::{Stop, step_stops, stops_of};
use lightcone_spec::ClockLabels;
use lightcone_trace::{RecordId, RecordKind, Trace};
use std::cell::RefMut;

/// Earlier sentences get no stops, so that a long live run stays quick to pause.
const COMMENTED_RECORDS_MAX: u32 = 10_000;

/// A time, and the number of records that have happened. Several stops may have the same time.
type Moment = (u64, RecordId);

/// The scenario, its end, and the start of the commentary.
type StopsKey = (ScenarioCacheKey, u64, Option<u64>);

/// The moments at which a presentation rests.
pub(super) struct Stops {
    key: StopsKey,
    /// Those of the exported slides: the start, each step and, unless the run has been live, its
    /// end.
    pub(super) slides: Vec<Stop>,
    /// Those of the commentary, which replace the steps of what nobody has prepared.
    sentences: Vec<Moment>,
}

/// The stops of the open run.
pub(super) fn stops(page: &Page) -> RefMut<'_, Stops> {
    let s = page.store.read();
    let key = (
        s.document.scenario_cache_key(),
        s.run().scenario().until_us,
        s.player.commentary_from_us(&s.document),
    );
    let mut stored = page.presentation.stops.borrow_mut();
    stored.take_if(|stops| stops.key != key);
    RefMut::map(stored, |stored| {
        stored.get_or_insert_with(|| find_stops(&s, key))
    })
}

fn find_stops(s: &Session, key: StopsKey) -> Stops {
    let run = completed_run(s.run());
    let mut index = s.index().clone();
    index.update(&run);
    let whole = ViewSource::new(&run, &index, s.view.detail.clock_labels(), [None; 2]);
    let story = builder_for_clocks(&run, s.view.detail.clock_labels()).build(&run);
    let mut slides = if s.player.has_been_live() {
        step_stops(whole, &story)
    } else {
        stops_of(whole, &story)
    };
    // The run may end in a silence, after which it can keep running.
    if !s.player.has_been_live()
        && let Some(last) = slides.last_mut()
    {
        last.end_us = last.end_us.max(s.end_us() as u64);
    }
    for stop in &mut slides {
        keep_apart_from_violation(run.trace(), stop);
    }
    slides.dedup_by_key(|stop| (stop.end_us, stop.end));
    Stops {
        key,
        slides,
        sentences: s
            .player
            .commentary_from_us(&s.document)
            .map_or_else(Vec::new, |from_us| sentence_stops(&run, &story, from_us)),
    }
}

/// The cursor cannot rest between an event and the violation that it causes. A step that ends there
/// stops just before that instant, if it has begun earlier, and otherwise includes the violation.
fn keep_apart_from_violation(trace: &Trace, stop: &mut Stop) {
    let is_violation = |id| id < trace.len() && trace.record(id).kind == RecordKind::Violation;
    let has_begun = |event| trace.record(event).at_us < stop.end_us;
    if is_violation(stop.end) && stop.event.is_some_and(has_begun) {
        stop.end_us -= 1;
        stop.end = trace.count_until(stop.end_us);
    }
    while is_violation(stop.end) {
        stop.end += 1;
    }
}

/// The moment at which each sentence comes true. If a message decides a round, there is also a stop
/// while it is on its way, so that the speaker can ask about it or drop it.
fn sentence_stops(run: &Run, story: &Story, from_us: u64) -> Vec<Moment> {
    let trace = run.trace();
    let first = from_us.checked_sub(1).map_or(0, |us| trace.count_until(us));
    let first = first.max(trace.len().saturating_sub(COMMENTED_RECORDS_MAX));
    let mut times_us: Vec<u64> = Vec::new();
    // The kind of clock changes the words of a sentence, but not its time.
    for sentence in Commentator::new(run, first, ClockLabels::Vector).read(run, trace.len()) {
        let record = trace.record(sentence.record);
        let input = match record.cause_id() {
            Some(cause) if record.kind != RecordKind::Receive => trace.record(cause),
            _ => record,
        };
        let mut episodes = story.log.episodes().iter();
        let decides_round = episodes.any(|episode| {
            episode.round.is_some() && trace.record(episode.deciding).at_us == record.at_us
        });
        if input.kind == RecordKind::Receive
            && decides_round
            && let Some(send) = input.cause_id()
        {
            let halfway_us = trace.record(send).at_us.midpoint(input.at_us);
            times_us.extend(Some(halfway_us).filter(|us| Some(us) > times_us.last()));
        }
        times_us.push(record.at_us);
    }
    Vec::from_iter(times_us.into_iter().map(|us| (us, trace.count_until(us))))
}

pub(super) fn go_to_stop(page: &mut Page, target: SlideTarget) {
    // A paused live run has no next step until it gets the time for one.
    if target == SlideTarget::Next {
        page.store.change(|s| {
            if s.player.has_been_live() && s.is_at_end() {
                s.document
                    .extend_past_consequences(s.player.playback.now_us());
            }
        });
    }
    let goal = find_goal(page, target);
    if target == SlideTarget::Next && goal.position.is_none() {
        page.presentation.has_untold_action = false;
    }
    let animates = target == SlideTarget::Next && user_allows_animation(page);
    page.guide.animation_goal = page.store.change(|s| {
        s.view.selection.select(None);
        s.view.viewport.follow_cursor();
        s.player.playback.ignore_stops();
        goal.play_or_jump(s, animates)
    });
}

fn find_goal(page: &Page, target: SlideTarget) -> PlaybackTarget {
    let stops = stops(page);
    let s = page.store.read();
    let slides = stops.slides.iter();
    let mut moments = Vec::from_iter(slides.map(|stop| (stop.end_us, stop.end)));
    if let Some(from_us) = s.player.commentary_from_us(&s.document) {
        // The start stays in any case.
        let prepared_count = moments.partition_point(|&(us, _)| us < from_us);
        moments.truncate(prepared_count.max(1));
        moments.extend(&stops.sentences);
    }

    let cursor = (s.player.playback.now_us(), s.run().position());
    let place = |&(us, end): &Moment| (us, end.max(s.document.first_position()));
    let all = moments.iter().copied();
    let stop = match target {
        SlideTarget::Next => all.filter(|stop| place(stop) > cursor).min(),
        SlideTarget::Previous => {
            let earlier = all.filter(|stop| place(stop) < cursor).max();
            earlier.or(moments.first().copied())
        }
        SlideTarget::First => moments.first().copied(),
        SlideTarget::Last => None,
    };
    PlaybackTarget {
        at_us: stop.map_or(s.end_us() as u64, |(us, _)| us),
        position: stop.map(|(_, end)| end),
        select: [None; 2],
    }
}

/// Call this before each command on the stage, because it may begin a detour. Returns what the
/// command means there: the playback bar's buttons for steps do what the presentation's keys do.
pub(crate) fn before_command(page: &mut Page, command: Command) -> Command {
    match command {
        Command::Player(PlayerCommand::SeekStep { forward }) => {
            let target = if forward {
                SlideTarget::Next
            } else {
                SlideTarget::Previous
            };
            return GuideCommand::Slide(target).into();
        }
        Command::Guide(GuideCommand::Slide(_)) => {}
        Command::Live(_) => {
            page.presentation.has_untold_action = false;
            page.store.change(Session::move_bookmark);
        }
        _ if command.policy().effect == Effect::Views => {}
        _ => page.store.change(Session::move_bookmark),
    }
    command
}

pub(crate) fn return_to_talk(page: &mut Page) {
    page.notices.dismiss();
    page.guide.clear_animation_goal();
    page.store.change(Session::return_to_talk);
}
