//! Opens, steps through and closes guides.

mod open;
mod programming;
mod saving;

pub(crate) use open::open_saved;
pub(crate) use programming::{on_program_command, on_tests_finished};

use super::{GuideCommand, GuidePlayer, GuideSource, PlaybackTarget, SharedGuidePlayer, TOUR};
use crate::Store;
use crate::features::presentation;
use crate::page::command::Command;
use crate::page::panel_layout::MainArea;
use crate::page::platform::Region;
use crate::page::screen::{ScreenState, Section, Tool, ViewId, all_views, links_to_view};
use crate::page::{Message, Page, PageMode};
use crate::persistence::share_link::Link;
use crate::session::Session;
use lightcone_guides::language::{EventRef, PANELS, simulate_to_end};

use crate::persistence::work::Version;
use crate::session::SavedSession;
use lightcone_protocol::Lab;
use lightcone_scenario::Labs;
use lightcone_split::split_point;
use open::{copy_answer_link, copy_guide_link, load_guide, open_guide_text, save_answer};
use programming::{close_other_test_results, open_task_program};
use saving::SavedResults;
use std::rc::Rc;

/// Whether the user allows animations.
pub(crate) fn user_allows_animation(page: &Page) -> bool {
    !page.platform.prefers_reduced_motion()
}

/// The guide and 0-based step in a fragment such as `guide=LAB` or `guide=LAB.3`.
pub(crate) fn guide_from_hash(labs: Labs, hash: &str) -> Option<(GuideSource, usize)> {
    GuideSource::parse(&Link::parse(labs, hash).value("guide")?)
}

/// The lab to open while a guide is loading.
pub(crate) fn initial_lab(labs: Labs, source: GuideSource) -> &'static dyn Lab {
    let lab = if let GuideSource::Builtin(name) = source {
        labs.find(name)
    } else {
        None
    };
    lab.unwrap_or(labs.native[0])
}

/// Opens a built-in guide at its first step.
fn start_builtin_guide(page: &mut Page, name: &'static str) {
    if page.guide.player.is_none() && !page.on_start_screen && !page.shows_example() {
        page.write_url_and_save();
        page.guide.own_run = Some(page.store.change(|s| s.snapshot_for_storage(String::new())));
    }
    load_guide(page, GuideSource::Builtin(name), 0, false);
}

/// The open guide or presentation.
#[derive(Default)]
pub struct GuideState {
    pub player: Option<SharedGuidePlayer>,
    saved: Option<SavedResults>,
    /// The answers that the user has chosen on the start screen, while their guide loads.
    chosen_answers: Option<Version>,
    /// The user's run from which the guide was opened.
    own_run: Option<SavedSession>,
    /// The URL names a guide whose text has not arrived yet.
    pub is_loading: bool,
    /// Where the current animation stops.
    pub animation_goal: Option<PlaybackTarget>,
}

impl GuideState {
    /// The value of `guide` in the URL.
    pub fn url_value(&self) -> Option<String> {
        let player = self.player.as_ref()?.0.borrow();
        Some(format!("{}.{}", player.source, player.current_step + 1))
    }

    /// The same for a link that others get, to whom a text in this browser is of no use.
    pub(crate) fn shared_url_value(&self) -> Option<String> {
        let player = self.player.as_ref()?.0.borrow();
        if !matches!(player.source, GuideSource::Stored(_)) || player.guide.leak.is_some() {
            return self.url_value();
        }
        let source = GuideSource::from_text(&player.guide.handout);
        Some(format!("{source}.{}", player.current_step + 1))
    }

    pub(crate) fn clear_animation_goal(&mut self) {
        self.animation_goal = None;
    }

    /// Jumps to the goal. Returns whether there was one.
    pub(crate) fn skip_animation(&mut self, store: &Store) -> bool {
        let Some(goal) = self.animation_goal.take() else {
            return false;
        };
        store.change(|s| goal.jump(s));
        true
    }
}

/// Stops playback at the goal and checks the user's progress. Called after every frame.
pub(crate) fn check_progress(page: &mut Page) {
    let Page { guide, store, .. } = page;
    if guide
        .animation_goal
        .is_some_and(|goal| store.read().player.playback.view_us() >= goal.at_us as f64)
    {
        guide.skip_animation(store);
    } else if !store.read().player.playback.is_playing() {
        guide.animation_goal = None;
    }
    let is_due = with_player(page, |player, s| {
        player.check_progress(s);
        let saved = &page.guide.saved.as_ref()?.results;
        // The end of a live attempt moves in every frame, so that waits for the address's timer.
        Some(if s.player.playback.is_live() {
            saved.submission != player.results.submission
        } else {
            *saved != player.results
        })
    });
    if is_due.flatten() == Some(true) {
        save_results(page);
    }
}

pub(crate) fn save_results(page: &mut Page) {
    if let Some(player) = &page.guide.player
        && let Some(saved) = &mut page.guide.saved
    {
        let mut player = player.0.borrow_mut();
        saving::synchronise(&page.work, &mut player, saved);
        player.is_saved = !page.mode.is_embedded()
            && saved
                .seen
                .iter()
                .all(|version| page.work.is_saved(*version));
    }
}

#[split_point("teaching")]
pub(crate) fn handle(page: &mut Page, command: GuideCommand) {
    // Another tab may have solved the task that is about to be shown or handed in.
    save_results(page);
    let result = match command {
        GuideCommand::Open => {
            let lab = page.store.read().lab().spec().id;
            return start_builtin_guide(page, lab);
        }
        GuideCommand::Tour => return start_builtin_guide(page, TOUR),
        GuideCommand::Start(lab) => return start_builtin_guide(page, lab),
        GuideCommand::LoadLinked => return load_linked_guide(page),
        GuideCommand::CopyLink => return copy_guide_link(page),
        GuideCommand::CopyAnswer => return copy_answer_link(page),
        GuideCommand::SaveAnswer => return save_answer(page),
        GuideCommand::SetStudentName(name) => {
            return change_player(page, |player| player.results.set_student_name(name));
        }
        GuideCommand::ToggleAllControls => {
            return change_player(page, |player| player.shows_all_controls ^= true);
        }
        GuideCommand::Finish => return change_player(page, GuidePlayer::finish),
        GuideCommand::Loaded {
            source,
            text,
            step,
            restored,
        } => open_guide_text(page, source, &text, step, restored),
        GuideCommand::LoadFailed(error) => {
            return report_load_failure(page, format!("The guide could not be loaded: {error}."));
        }
        GuideCommand::Retry(step) => {
            change_player(page, |player| player.reset_step(step));
            enter_step(page, step)
        }
        GuideCommand::GoToStep(step) => enter_step(page, step),
        GuideCommand::RestoreStep => with_player(page, |player, _| player.current_step)
            .map_or(Ok(()), |at| enter_step(page, at)),
        GuideCommand::Leave => {
            let own_run = page.guide.own_run.take();
            leave(page);
            if let Some(saved) = own_run {
                page.replace_session(
                    Session::from_saved(page.labs(), saved),
                    "close the guide".into(),
                );
            }
            Ok(())
        }
        GuideCommand::Answer(answer) => {
            let goal = with_player_and_session_mut(page, |player, s| {
                player.submit_answer(s, answer, user_allows_animation(page))
            });
            page.guide.animation_goal = goal.flatten();
            // Keep the navigation visible after a long answer.
            page.platform.scroll_into_view(Region::GuideNavigation);
            Ok(())
        }
        GuideCommand::ShowSolution => show_solution(page),
        GuideCommand::SelectEvent(event_ref) => select_mentioned_event(page, &event_ref),
        GuideCommand::ShowLabPanel(title) => {
            change_player(page, |player| player.lab_panels = Rc::new([title]));
            return handle(page, GuideCommand::HighlightPanel("lab".into()));
        }
        GuideCommand::HighlightPanel(panel) => {
            highlight_page_part(page, &panel);
            Ok(())
        }
        GuideCommand::Present { enabled: true } => {
            presentation::start(page);
            Ok(())
        }
        GuideCommand::Present { enabled: false } => {
            presentation::end(page);
            Ok(())
        }
        GuideCommand::Slide(slide) => presentation::go_to_slide(page, slide),
        GuideCommand::ReturnToTalk => {
            presentation::return_to_talk(page);
            Ok(())
        }
        GuideCommand::ToggleStageControls => {
            page.presentation.shows_controls ^= true;
            Ok(())
        }
        GuideCommand::SpeakerView => return presentation::open_speaker_view(page),
    };
    page.throttle.restart_clock();
    if let Err(error) = result {
        page.notices
            .error(format!("The guide cannot continue: {error}."));
    }
}

pub(crate) fn open_linked_guide(page: &mut Page) {
    if guide_from_hash(page.labs(), &page.platform.url_fragment()).is_some() {
        page.guide.is_loading = true;
        page.platform
            .send(Message::Command(Command::Guide(GuideCommand::LoadLinked)));
    }
}

fn report_load_failure(page: &mut Page, message: String) {
    if std::mem::take(&mut page.guide.is_loading) {
        page.report_failed_link(message);
    } else {
        page.notices.error(message);
    }
}

fn load_linked_guide(page: &Page) {
    if let Some((source, step)) = guide_from_hash(page.labs(), &page.platform.url_fragment()) {
        // Keep the URL's run if it has one; otherwise the guide opens its own.
        let restored = !page.platform.url_fragment().starts_with("guide=");
        load_guide(page, source, step, restored);
    }
}

/// The views that the current step names, or else those that it links to.
fn step_views(page: &Page) -> Vec<ViewId> {
    let views = with_player(page, |player, s| {
        if !player.lab_panels.is_empty() {
            return player.named_views(s);
        }
        let linked = all_views(s).filter(|view| links_to_view(s, player.step(), view));
        linked.collect()
    });
    views.unwrap_or_default()
}

pub(crate) fn with_player<T>(
    page: &Page,
    f: impl FnOnce(&mut GuidePlayer, &Session) -> T,
) -> Option<T> {
    let player = page.guide.player.as_ref()?;
    Some(f(&mut player.0.borrow_mut(), &page.store.read()))
}

fn change_player(page: &Page, change: impl FnOnce(&mut GuidePlayer)) {
    with_player(page, |player, _| change(player));
}

pub(crate) fn with_player_and_session_mut<T>(
    page: &Page,
    f: impl FnOnce(&mut GuidePlayer, &mut Session) -> T,
) -> Option<T> {
    let player = page.guide.player.as_ref()?;
    Some(page.store.change(|s| f(&mut player.0.borrow_mut(), s)))
}

/// Opens a scenario as part of the guide's undo step.
fn open_for_guide(page: &mut Page, scenario: lightcone_scenario::Scenario) {
    // The flag carries over to the new session.
    page.store.change(|s| s.document.set_guide_acting(true));
    page.replace_session(Session::new(page.labs(), scenario), String::new());
    page.store.change(|s| s.document.set_guide_acting(false));
}

/// Opens the step's lab unless it is open already.
fn ensure_lab_open(page: &mut Page, lab: Option<&'static dyn Lab>) -> Result<(), String> {
    let other = lab
        .map(|lab| lab.spec())
        .filter(|spec| page.store.read().lab().spec().id != spec.id);
    if let Some(first) = other.and_then(|spec| spec.scenarios.first()) {
        let scenario = page
            .labs()
            .parse(&first.json())
            .map_err(|e| e.to_string())?;
        open_for_guide(page, scenario);
    }
    Ok(())
}

pub(crate) fn enter_step(page: &mut Page, step: usize) -> Result<(), String> {
    page.notices.dismiss();
    page.uncover_diagram();
    // The user may have switched labs meanwhile.
    let lab = with_player(page, |player, _| player.lab_at_step(step)).flatten();
    close_other_test_results(page, lab);
    ensure_lab_open(page, lab)?;
    let goal = with_player_and_session_mut(page, |player, s| {
        player.go_to_step(s, step, presentation::may_animate(page))
    });
    page.guide.animation_goal = goal.transpose()?.flatten();
    show_step_panels(page);
    open_task_program(page);
    Ok(())
}

fn show_step_panels(page: &mut Page) {
    let parts = with_player(page, |player, _| player.highlighted_parts.clone()).unwrap_or_default();
    page.screen = ScreenState::for_guide(step_views(page));
    // The text is about the diagram.
    page.layout.main_area = MainArea::Diagram;
    // A phone ends up showing the first one.
    parts
        .iter()
        .rev()
        .for_each(|part| show_page_part(page, part));
    scroll_to_pointed_section(page, parts.first().copied());
}

/// The sections below a guide scroll on their own, and the previous step may have left them
/// anywhere.
fn scroll_to_pointed_section(page: &mut Page, part: Option<&str>) {
    if page.mode == PageMode::Normal && !page.is_phone() {
        page.platform.scroll_to_top(Region::FirstSection);
        page.platform.scroll_to_top(if part == Some("switches") {
            Region::Switches
        } else {
            Region::PointedSection
        });
    }
}

pub(crate) fn leave(page: &mut Page) {
    save_results(page);
    page.guide.player = None;
    page.guide.own_run = None;
    page.guide.is_loading = false;
    page.guide.animation_goal = None;
    page.store.view(|s| s.leave_guide_step());
}

pub(crate) fn show_solution(page: &mut Page) -> Result<(), String> {
    let goal = with_player_and_session_mut(page, |player, s| {
        player.show_solution(s, user_allows_animation(page))
    });
    page.guide.animation_goal = goal.transpose()?.flatten();
    // An audience cannot scroll to it.
    page.platform.scroll_into_view(Region::GuideAnswer);
    Ok(())
}

/// Selects an event that the text mentions, if it has happened.
fn select_mentioned_event(page: &mut Page, event_ref: &str) -> Result<(), String> {
    let id = EventRef::parse(event_ref)?.require(&simulate_to_end(page.store.read().run()))?;
    if id < page.store.read().run().trace().len() {
        page.store
            .view(|s| s.view_mut().selection.set_selected([Some(id), None]));
    }
    Ok(())
}

fn highlight_page_part(page: &mut Page, part: &str) {
    let known = PANELS.into_iter().find(|p| *p == part);
    with_player(page, |player, _| {
        player.highlighted_parts = known.into_iter().collect()
    });
    page.screen.forget_views();
    page.screen.guide_views = step_views(page);
    show_page_part(page, part);
    scroll_to_pointed_section(page, Some(part));
}

/// The parts of the page that the guide highlights.
pub fn highlighted_parts(page: &Page) -> Option<String> {
    let parts = |player: &mut GuidePlayer, s: &Session| {
        (!player.is_other_scenario_open(s)).then(|| player.highlighted_parts.join(" "))
    };
    with_player(page, parts)
        .flatten()
        .filter(|parts| !parts.is_empty())
}

/// Opens a part of the page that a guide names.
fn show_page_part(page: &mut Page, part: &str) {
    match (part, Section::of_part(part)) {
        (_, Some(section)) => page.expand_section(section),
        ("lab", _) => page.open_tool(None),
        ("events", _) => page.open_tool(Some(Tool::Events)),
        _ => {}
    }
}
