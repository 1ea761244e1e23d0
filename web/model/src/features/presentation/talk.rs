//! Moves from step to step of a presented run, and back to the talk after a detour.

use super::is_paused_live_run;
use crate::features::guide::{GuideCommand, PlaybackTarget, SlideTarget, user_allows_animation};
use crate::page::Page;
use crate::page::command::{Command, Effect};
use crate::session::{LiveCommand, PlayerCommand, ScenarioCacheKey, Session, completed_run};
use lightcone_engine::Run;
use lightcone_engine::story::{Commentator, Story, builder_for_clocks};
use lightcone_figures::ViewSource;
use lightcone_figures::slides::{Stop, closing_sentence, step_stops, stops_of};
use lightcone_spec::ClockLabels;
use lightcone_trace::{RecordId, RecordKind, Trace};
use std::cell::RefMut;

/// Earlier sentences get no stops, so that a long live run stays quick to pause.
const COMMENTED_RECORDS_MAX: u32 = 10_000;

/// A time, and the number of records that have happened. Several stops may have the same time.
type Moment = (u64, RecordId);

/// All that the stops depend on.
#[derive(PartialEq)]
struct StopsKey {
    scenario: ScenarioCacheKey,
    until_us: u64,
    commentary_from_us: Option<u64>,
    labels: ClockLabels,
    /// Whether a live run is paused at its end, so that the next stops lie beyond that.
    looks_ahead: bool,
}

/// The moments at which a presentation rests.
pub(super) struct Stops {
    key: StopsKey,
    /// Those of the exported slides: the start, each step and, unless the run has been live, its
    /// end.
    pub(super) slides: Vec<Stop>,
    /// Those of the commentary, which replace the steps of what nobody has prepared.
    comments: Vec<Comment>,
    /// The caption at the end of the commentary.
    pub(super) closing: String,
}

struct Comment {
    moment: Moment,
    text: String,
    /// Whether it is about a message on its way. Playback passes those without a caption.
    is_announcement: bool,
}

/// The stops of the open run.
pub(super) fn stops(page: &Page) -> RefMut<'_, Stops> {
    let s = page.store.read();
    let key = StopsKey {
        scenario: s.document.scenario_cache_key(),
        until_us: s.run().scenario().until_us,
        commentary_from_us: s.player.commentary_from_us(&s.document),
        labels: s.view.detail.clock_labels(),
        looks_ahead: s.player.has_been_live() && s.is_at_end(),
    };
    let mut stored = page.presentation.stops.borrow_mut();
    stored.take_if(|stops| stops.key != key);
    RefMut::map(stored, |stored| {
        stored.get_or_insert_with(|| find_stops(&s, key))
    })
}

fn find_stops(s: &Session, key: StopsKey) -> Stops {
    let mut run = completed_run(s.run());
    if key.looks_ahead
        && let Some(end_us) = s
            .document
            .end_of_consequences_us(s.player.playback.now_us())
    {
        run.extend(end_us);
        run = completed_run(&run);
    }
    let mut index = s.index().clone();
    index.update(&run);
    let whole = ViewSource::new(&run, &index, key.labels, [None; 2]);
    let story = builder_for_clocks(&run, key.labels).build(&run);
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
    let comments = key
        .commentary_from_us
        .map(|from_us| comment_stops(&run, &story, from_us, key.labels));
    Stops {
        key,
        slides,
        comments: comments.unwrap_or_default(),
        closing: closing_sentence(whole, &story),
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
fn comment_stops(run: &Run, story: &Story, from_us: u64, labels: ClockLabels) -> Vec<Comment> {
    let trace = run.trace();
    let first = from_us.checked_sub(1).map_or(0, |us| trace.count_until(us));
    let first = first.max(trace.len().saturating_sub(COMMENTED_RECORDS_MAX));
    let comment = |us: u64, text: &str, is_announcement| Comment {
        moment: (us, trace.count_until(us)),
        text: run.scenario().replacements().apply(text),
        is_announcement,
    };
    let mut comments: Vec<Comment> = Vec::new();
    let mut commentator = Commentator::new(run, first, labels);
    for sentence in commentator.read(run, trace.len()) {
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
            if Some(halfway_us) > comments.last().map(|last| last.moment.0) {
                let text = commentator.announce(run, input.message);
                comments.push(comment(halfway_us, &text, true));
            }
        }
        comments.push(comment(record.at_us, &sentence.text, false));
    }
    comments
}

fn cursor(s: &Session) -> Moment {
    (s.player.playback.now_us(), s.run().position())
}

/// Whether a run that is not live rests at its end.
pub(super) fn has_ended(s: &Session) -> bool {
    let playback = &s.player.playback;
    playback.view_us() >= s.end_us() && !playback.is_playing() && !s.player.has_been_live()
}

/// The caption of the stop at the cursor, if that announces a message.
pub(super) fn announcement(page: &Page) -> Option<String> {
    let s = page.store.read();
    // The key that has led here has found the stops. Every pause of a live run would be too often.
    let stored = page.presentation.stops.borrow();
    let stops = stored.as_ref()?;
    let is_current = stops.key.scenario == s.document.scenario_cache_key();
    let mut announcements = stops.comments.iter().filter(|stop| stop.is_announcement);
    let here = announcements.find(|stop| is_current && stop.moment == cursor(&s))?;
    Some(here.text.clone())
}

/// The caption at the next stop. `None` if the run has no more.
pub(super) fn next_caption(page: &Page) -> Option<String> {
    let next = find_stop(page, SlideTarget::Next);
    let stops = stops(page);
    let Some(moment) = next else {
        let s = page.store.read();
        let reaches_end = !s.player.has_been_live() && !has_ended(&s);
        return reaches_end.then(|| stops.closing.clone());
    };
    if let Some(comment) = stops.comments.iter().find(|stop| stop.moment == moment) {
        return Some(comment.text.clone());
    }
    let mut slides = stops.slides.iter();
    let slide = slides.find(|stop| (stop.end_us, stop.end) == moment)?;
    Some(slide.says.clone())
}

pub(super) fn go_to_stop(page: &mut Page, target: SlideTarget) {
    let stop = find_stop(page, target);
    if target == SlideTarget::Next {
        if stop.is_none() && is_paused_live_run(page) {
            return page.handle_command(LiveCommand::KeepRunning.into());
        }
        if stop.is_none() && has_ended(&page.store.read()) {
            page.notices.info(end_notice(&page.store.read()));
        }
        // A paused live run needs the time for its next step.
        page.store.change(|s| {
            if s.player.has_been_live() && s.is_at_end() {
                s.document
                    .extend_past_consequences(s.player.playback.now_us());
            }
        });
    }
    let animates = target == SlideTarget::Next && user_allows_animation(page);
    page.guide.animation_goal = page.store.change(|s| {
        let goal = PlaybackTarget {
            at_us: stop.map_or(s.end_us() as u64, |(us, _)| us),
            position: stop.map(|(_, end)| end),
            select: [None; 2],
        };
        s.view.selection.select(None);
        s.view.viewport.follow_cursor();
        s.player.playback.ignore_stops();
        goal.play_or_jump(s, animates)
    });
}

/// Names the keys that still lead somewhere.
fn end_notice(s: &Session) -> String {
    let mut text = String::from("The run has ended.");
    if s.can_keep_running() {
        text += " Press K to keep it running.";
    }
    if s.player.is_on_detour(&s.document) {
        text += " Press R to return to the talk.";
    }
    text
}

/// `None` stands for the end of the run.
fn find_stop(page: &Page, target: SlideTarget) -> Option<Moment> {
    let stops = stops(page);
    let s = page.store.read();
    let slides = stops.slides.iter();
    let mut moments = Vec::from_iter(slides.map(|stop| (stop.end_us, stop.end)));
    if let Some(from_us) = stops.key.commentary_from_us {
        // The start stays in any case.
        let prepared_count = moments.partition_point(|&(us, _)| us < from_us);
        moments.truncate(prepared_count.max(1));
        moments.extend(stops.comments.iter().map(|comment| comment.moment));
    }

    let place = |&(us, end): &Moment| (us, end.max(s.document.first_position()));
    let all = moments.iter().copied();
    match target {
        SlideTarget::Next => all.filter(|stop| place(stop) > cursor(&s)).min(),
        SlideTarget::Previous => {
            let earlier = all.filter(|stop| place(stop) < cursor(&s)).max();
            earlier.or(moments.first().copied())
        }
        SlideTarget::First => moments.first().copied(),
        SlideTarget::Last => None,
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
