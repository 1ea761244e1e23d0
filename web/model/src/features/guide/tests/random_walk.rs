//! A random walk through labs, scenarios and guides. Checks that no state leaks between runs and
//! that playback works.

use crate::features::guide::{
    GuideCommand, GuidePlayer, GuideResults, GuideSource, PlaybackTarget,
};
use crate::page::command::Command;
use crate::session::{LiveCommand, PlayerCommand, Session, ViewCommand};
use lightcone_base::random::{Purpose, in_range, random_u64};
use lightcone_diagram::Axis;
use lightcone_guides::Guide;
use lightcone_labs::{self as labs, BUILT_IN, LABS};
use lightcone_spec::ClockLabels;
use lightcone_trace::Action;

const STEPS: u64 = 1_000;

/// A minimal model of the page.
struct RandomWalker {
    session: Session,
    guides: Vec<(&'static str, Guide)>,
    player: Option<GuidePlayer>,
    target: Option<PlaybackTarget>,
    random_counter: u64,
}

impl RandomWalker {
    fn new() -> RandomWalker {
        let guide = |(id, text): (String, String)| {
            let name = crate::features::guide::find_name(&id).expect("a guide");
            (
                name,
                lightcone_guides::check_guide(BUILT_IN, &text).expect(&id),
            )
        };
        let guides = lightcone_test_support::guide_texts()
            .into_iter()
            .map(guide)
            .collect();
        let session = crate::session::default_session();
        RandomWalker {
            session,
            guides,
            player: None,
            target: None,
            random_counter: 0,
        }
    }

    /// A random index below `count`.
    fn random_index(&mut self, count: usize) -> usize {
        self.random_counter += 1;
        in_range(
            random_u64(18, Purpose::Explore, 0, 0, self.random_counter),
            0,
            count as u64 - 1,
        ) as usize
    }

    /// Opens a random scenario.
    fn open_random_scenario(&mut self) {
        let lab = self.random_index(LABS.len());
        let spec = LABS[lab].spec();
        let builtin = &spec.scenarios[self.random_index(spec.scenarios.len())];
        let scenario = labs::parse(&builtin.json()).expect("a scenario");
        self.target = None;
        self.session
            .replace(Session::new(BUILT_IN, scenario), "open".into());
        self.assert_fresh_session(&format!("{} {}", spec.id, builtin.id));
    }

    /// Asserts that the session has no leftover state and plays.
    fn assert_fresh_session(&mut self, context: &str) {
        let s = &mut self.session;
        assert!(
            s.view.selection.highlighted().is_empty()
                && s.view.question.clocks_hidden_from().is_none(),
            "{context}: a guide's signs live on"
        );
        assert!(
            s.view.selection.selected() == [None, None] && s.view.selection.hover().is_none(),
            "{context}: something is chosen"
        );
        assert!(
            s.document.comparison().is_none() && s.player.playback.long_seek_target_us().is_none(),
            "{context}: work goes on"
        );
        assert!(
            s.view.search.is_none() && s.view.cut.is_none(),
            "{context}: a search or a cut is there"
        );
        assert!(s.player.playback.is_playing(), "{context}: it stands still");
        let before = s.player.playback.view_us();
        for _ in 0..4 {
            s.tick(0.016);
        }
        assert!(
            s.player.playback.view_us() > before,
            "{context}: the clock does not run"
        );
        if let Some(player) = &self.player {
            let is_same_lab = s.lab().spec().id
                == player
                    .lab_at_step(player.current_step)
                    .expect("a lab")
                    .spec()
                    .id;
            assert!(
                is_same_lab || player.is_other_scenario_open(s),
                "{context}: a guide speaks of another lab"
            );
        }
    }

    /// Opens a random guide at a random step.
    fn open_random_guide(&mut self) {
        let index = self.random_index(self.guides.len());
        let (name, guide) = self.guides[index].clone();
        let results = GuideResults::parse(&guide, "");
        let player = GuidePlayer::new(GuideSource::Builtin(name), guide, results);
        let step = self.random_index(player.guide.steps.len());
        self.player = Some(player);
        self.handle(GuideCommand::GoToStep(step));
    }

    /// Handles a command as the page does.
    fn handle(&mut self, command: GuideCommand) {
        let Some(player) = &mut self.player else {
            return;
        };
        let s = &mut self.session;
        let step = match command {
            GuideCommand::GoToStep(step) => step.min(player.guide.steps.len() - 1),
            GuideCommand::ShowSolution if !player.is_other_scenario_open(s) => {
                self.target = player
                    .show_solution(s, true)
                    .expect("the step has a solution");
                return;
            }
            GuideCommand::Leave => {
                self.player = None;
                self.target = None;
                s.viewer().leave_guide_step();
                return;
            }
            _ => player.current_step,
        };
        let lab = player.lab_at_step(step).expect("a lab");
        if lab.spec().id != s.lab().spec().id {
            let first = labs::parse(&lab.spec().scenarios[0].json()).expect("a scenario");
            s.replace(Session::new(BUILT_IN, first), String::new());
        }
        self.target = player
            .go_to_step(s, step, true)
            .expect("the guide has this step");
        assert!(!player.is_other_scenario_open(s) && player.current_step == step);
    }

    /// Applies a random command to the run.
    fn apply_random_command(&mut self) {
        let node = self.random_index(self.session.run().names().len()) as u16;
        let event = self.random_index(self.session.run().trace().len().max(1) as usize) as u32;
        let commands: [Command; 12] = [
            PlayerCommand::TogglePlay.into(),
            PlayerCommand::Step { forward: true }.into(),
            PlayerCommand::Step { forward: false }.into(),
            PlayerCommand::SeekEdge { end: false }.into(),
            ViewCommand::Select(Some(event)).into(),
            ViewCommand::Hover(Some(event)).into(),
            ViewCommand::SetAxis(Axis::Logical).into(),
            ViewCommand::SetAxis(Axis::Story).into(),
            ViewCommand::SetClockLabels(ClockLabels::Vector).into(),
            PlayerCommand::Speed { faster: true }.into(),
            ViewCommand::Zoom {
                factor: 0.5,
                centre: 0.3,
            }
            .into(),
            LiveCommand::Settle.into(),
        ];
        match self.random_index(commands.len() + 3) {
            0 => self.session.apply_action(Action::Crash(node)),
            1 => self.session.apply_action(Action::Restart(node)),
            2 => drop(self.session.undo()),
            i => match commands[i - 3].clone() {
                Command::Player(command) => self.session.viewer().handle_player_command(command),
                Command::View(command) => self.session.viewer().handle_view_command(command),
                Command::Live(command) => self.session.handle_live_command(command),
                other => unreachable!("{other:?} is not for the session"),
            },
        }
    }

    fn play_frames(&mut self, count: usize) {
        for _ in 0..count {
            self.session.tick(0.016);
            if let Some(target) = self.target {
                let has_arrived = self.session.player.playback.view_us() >= target.at_us as f64;
                if has_arrived {
                    target.jump(&mut self.session);
                }
                if has_arrived || !self.session.player.playback.is_playing() {
                    self.target = None;
                }
            }
            if let Some(player) = &mut self.player {
                player.check_progress(&self.session);
            }
        }
    }
}

#[test]
#[ignore = "long: cargo xtask test runs it"]
fn no_state_leaks_when_switching_scenarios_and_guides() {
    let mut walker = RandomWalker::new();
    for _ in 0..STEPS {
        match walker.random_index(10) {
            0..=3 => walker.open_random_scenario(),
            4 => walker.open_random_guide(),
            5 => {
                let step = walker.random_index(8);
                walker.handle(GuideCommand::GoToStep(step));
            }
            6 => walker.handle(GuideCommand::ShowSolution),
            7 => walker.handle(if walker.random_counter.is_multiple_of(2) {
                GuideCommand::RestoreStep
            } else {
                GuideCommand::Leave
            }),
            _ => walker.apply_random_command(),
        }
        walker.play_frames(3);
    }
}
