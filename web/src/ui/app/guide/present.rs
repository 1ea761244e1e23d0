//! Stepping through a presentation with keys and clicks.

use super::may_move;
use super::{App, Msg};
use crate::model::command::Command;
use crate::model::guide::{Goal, GuideCommand, Progress, Slide};
use crate::platform;
use crate::ui::app::mode::Mode;
use wasm_bindgen::JsCast;
use web_sys::KeyboardEvent;
use yew::prelude::*;

impl App {
    /// In a presentation, a click outside the controls advances.
    pub(in crate::ui::app) fn on_present(&self, ctx: &Context<Self>) -> Option<Callback<MouseEvent>> {
        let link = ctx.link().clone();
        (self.mode == Mode::Present).then(|| {
            Callback::from(move |e: MouseEvent| {
                let element = e.target().and_then(|t| t.dyn_into::<web_sys::Element>().ok());
                let used = element.is_some_and(|e| e.closest("button, input, a").ok().flatten().is_some());
                if !used {
                    link.send_message(Msg::Do(Command::Guide(GuideCommand::Slide(Slide::Next))));
                }
            })
        })
    }

    pub(in crate::ui::app) fn present_key(&self, e: &KeyboardEvent) -> Option<GuideCommand> {
        let key = e.key();
        if self.mode != Mode::Present || e.ctrl_key() || e.meta_key() || e.alt_key() {
            return None;
        }
        if key == "Escape" {
            return Some(GuideCommand::Present { enabled: false });
        }
        let writes = platform::is_typing(e.target());
        match key.as_str() {
            "PageDown" => Some(GuideCommand::Slide(Slide::Next)),
            "PageUp" => Some(GuideCommand::Slide(Slide::Previous)),
            _ if writes => None,
            " " | "Enter" if platform::is_button(e.target()) => None,
            " " | "ArrowRight" | "Enter" => Some(GuideCommand::Slide(Slide::Next)),
            "ArrowLeft" => Some(GuideCommand::Slide(Slide::Previous)),
            "Home" => Some(GuideCommand::Slide(Slide::First)),
            "End" => Some(GuideCommand::Slide(Slide::Last)),
            _ => None,
        }
    }

    /// A presentation disables all other shortcuts except the theme.
    pub(in crate::ui::app) fn is_key_shut(&self, e: &KeyboardEvent) -> bool {
        self.mode == Mode::Present && e.key() != "t"
    }

    /// Moves through the guide if one is open, else through the events of the run.
    pub(in crate::ui::app) fn go_to_slide(&mut self, slide: Slide) -> Result<(), String> {
        let was_moving = self.guidance.skip_animation(&self.store);
        if self.guidance.player.is_none() {
            self.move_in_run(slide);
        } else if !was_moving || slide != Slide::Next {
            // A key that cuts an animation short must not reveal the answer as well.
            return self.move_in_guide(slide);
        }
        Ok(())
    }

    fn move_in_guide(&mut self, slide: Slide) -> Result<(), String> {
        let state = self.with_player(|p, _| (p.at, p.guide.steps.len() - 1, p.waits(), p.is_solved()));
        let Some((at, last, waits, is_solved)) = state else { return Ok(()) };
        let forget_from = |step: usize| self.with_player(|p, _| p.progress[step..].fill(Progress::default()));
        match slide {
            Slide::Next if waits => self.show_me(),
            Slide::Next if at < last => self.enter(at + 1),
            Slide::Previous if is_solved => {
                forget_from(at);
                self.return_to_step(at)
            }
            Slide::Previous if at > 0 => self.return_to_step(at - 1),
            Slide::First => {
                forget_from(0);
                self.return_to_step(0)
            }
            Slide::Last => self.enter(last),
            Slide::Next | Slide::Previous => Ok(()),
        }
    }

    /// Shows a step as it was left, without playing it again.
    fn return_to_step(&mut self, step: usize) -> Result<(), String> {
        self.enter(step)?;
        self.guidance.skip_animation(&self.store);
        self.move_by_player(|p, s| if p.is_solved() { p.show(s, false) } else { Ok(None) }).transpose()?;
        Ok(())
    }

    fn move_in_run(&mut self, slide: Slide) {
        self.store.change(|s| {
            s.pause();
            s.choose_both([None, None]);
            match slide {
                Slide::Next => {
                    let Some((id, at_us)) = s.next_highlight() else { return };
                    self.guidance.presented.push(Goal::cursor(s));
                    self.guidance.goal =
                        Goal { at_us, position: Some(id + 1), choose: [None, None] }.start(s, may_move());
                }
                Slide::Previous => match self.guidance.presented.pop() {
                    Some(before) => before.reach(s),
                    None => s.seek_previous_highlight(),
                },
                Slide::First | Slide::Last => {
                    self.guidance.presented.clear();
                    s.carry_out(Command::Edge { end: slide == Slide::Last });
                }
            }
        });
    }
}
