//! Opens, steps through and closes guides.

mod present;

use super::mode::Mode;
use super::{App, Msg};
use crate::model::command::{Command, Tab};
use crate::model::guide::{Goal, GuideCommand, Player, PlayerRef, TOUR};
use crate::model::session::Session;
use crate::model::{Model, Store};
use crate::platform;
use crate::ui::guide::{GuidePanel, Presented};
use crate::ui::sight;
use lightcone_core::labs;
use lightcone_core::protocol::Lab;
use lightcone_core::tables::LabSpec;
use lightcone_core::views::guide::{EventRef, Guide, PANELS, whole};
use std::cell::RefCell;
use std::rc::Rc;
use yew::prelude::*;

/// Whether the user allows animations.
pub(super) fn may_move() -> bool {
    !platform::prefers("(prefers-reduced-motion: reduce)")
}

/// The guide and 0-based step in a fragment such as `guide=LAB` or `guide=LAB.3`.
pub(super) fn linked(hash: &str) -> Option<(&'static str, usize)> {
    let value = hash.split('&').find_map(|part| part.strip_prefix("guide="))?;
    let (name, step) = value.split_once('.').unwrap_or((value, "1"));
    let name = crate::model::guide::named(name)?;
    Some((name, step.parse::<usize>().unwrap_or(1).saturating_sub(1)))
}

/// The lab to open while a guide is loading.
pub(super) fn lab_of(name: &str) -> &'static LabSpec {
    labs::find(name).unwrap_or(labs::LABS[0]).spec()
}

/// The open guide or presentation.
#[derive(Default)]
pub(super) struct Guidance {
    pub player: Option<PlayerRef>,
    /// Where the current animation stops.
    pub goal: Option<Goal>,
    presentation: present::Presentation,
}

impl Guidance {
    /// The value of `guide` in the URL.
    pub(super) fn link_value(&self) -> Option<String> {
        let player = self.player.as_ref()?.0.borrow();
        Some(format!("{}.{}", player.name, player.at + 1))
    }

    pub(super) fn forget_run(&mut self) {
        self.goal = None;
    }

    /// Jumps to the goal. Returns whether there was one.
    fn skip_animation(&mut self, store: &Store) -> bool {
        self.goal.take().inspect(|goal| store.change(|s| goal.reach(s))).is_some()
    }

    /// Stops playback at the goal and checks the user's progress. Called after every frame.
    pub(super) fn watch(&mut self, store: &Store) {
        if self.goal.is_some_and(|goal| store.read().view_us() >= goal.at_us as f64) {
            self.skip_animation(store);
        } else if !store.read().is_playing() {
            self.goal = None;
        }
        if let Some(player) = &self.player {
            player.0.borrow_mut().watch(&store.read());
        }
    }
}

impl App {
    pub(super) fn open_linked_guide(&mut self, ctx: &Context<Self>) {
        if let Some((name, step)) = linked(&platform::hash()) {
            // Keep the URL's run if it has one; otherwise the guide opens its own.
            let restored = !platform::hash().starts_with("guide=");
            self.fetch_guide(ctx, name, step, restored);
        }
    }

    fn fetch_guide(&self, ctx: &Context<Self>, name: &'static str, step: usize, restored: bool) {
        let link = ctx.link().clone();
        platform::fetch_text(&format!("guides/{name}.json"), move |text| {
            link.send_message(match text {
                Some(text) => Msg::Do(Command::Guide(GuideCommand::Fetched { name, text, step, restored })),
                None => Msg::Notice {
                    text: "The guide could not be loaded. Some of the site's files may be missing.".into(),
                    is_error: true,
                },
            });
        });
    }

    /// The lab views that the current step names.
    pub(super) fn guided_views(&self) -> Rc<[String]> {
        self.with_player(|player, _| Rc::clone(&player.views)).unwrap_or_default()
    }

    pub(super) fn guide(&mut self, ctx: &Context<Self>, command: GuideCommand) {
        let done = match command {
            GuideCommand::Open => {
                crate::platform::guide_taken();
                let lab = self.store.read().lab().spec().id;
                self.fetch_guide(ctx, lab, 0, false);
                Ok(())
            }
            GuideCommand::Tour => {
                crate::platform::guide_taken();
                self.fetch_guide(ctx, TOUR, 0, false);
                Ok(())
            }
            GuideCommand::Fetched { name, text, step, restored } => self.begin(name, &text, step, restored),
            GuideCommand::To(step) => self.enter(step),
            GuideCommand::Restore => self.with_player(|player, _| player.at).map_or(Ok(()), |at| self.enter(at)),
            GuideCommand::Leave => {
                self.leave_guide();
                Ok(())
            }
            GuideCommand::Answer(given) => {
                let goal = self.move_by_player(|player, s| player.submit(s, given, may_move()));
                self.guidance.goal = goal.flatten();
                // Keep the navigation visible after a long answer.
                sight::bring_near(".guide-foot");
                Ok(())
            }
            GuideCommand::ShowMe => self.show_me(),
            GuideCommand::Event(words) => self.show_event(&words),
            GuideCommand::Panel(panel) => {
                self.point_at(&panel);
                self.bring_part(&panel);
                Ok(())
            }
            GuideCommand::Present { enabled: true } => {
                self.start_presentation();
                self.show_tab(Tab::Lab);
                Ok(())
            }
            GuideCommand::Present { enabled: false } => {
                self.mode = Mode::Usual;
                self.store.change(Session::restore_stops);
                platform::forget_query();
                Ok(())
            }
            GuideCommand::Slide(slide) => self.go_to_slide(slide),
            GuideCommand::SpeakerView => return self.open_speaker_view(),
        };
        self.pacing.restart_clock();
        if let Err(what) = done {
            self.notices.error(format!("The guide cannot continue: {what}."));
        }
    }

    pub(super) fn with_player<T>(&self, then: impl FnOnce(&mut Player, &Session) -> T) -> Option<T> {
        let player = self.guidance.player.as_ref()?;
        Some(then(&mut player.0.borrow_mut(), &self.store.read()))
    }

    pub(super) fn move_by_player<T>(&self, then: impl FnOnce(&mut Player, &mut Session) -> T) -> Option<T> {
        let player = self.guidance.player.as_ref()?;
        Some(self.store.change(|s| then(&mut player.0.borrow_mut(), s)))
    }

    /// Opens a scenario as part of the guide's undo step.
    fn open_for_guide(&mut self, scenario: lightcone_core::scenario::Scenario) {
        // The flag carries over to the new session.
        self.store.change(|s| s.set_guided(true));
        self.open(Session::new(scenario), String::new());
        self.store.change(|s| s.set_guided(false));
    }

    /// Opens the step's lab unless it is open already.
    fn go_to_lab(&mut self, lab: Option<&'static dyn Lab>) -> Result<(), String> {
        let other = lab.map(|lab| lab.spec()).filter(|spec| self.store.read().lab().spec().id != spec.id);
        if let Some(first) = other.and_then(|spec| spec.scenarios.first()) {
            let scenario = labs::parse(&first.json()).map_err(|e| e.to_string())?;
            self.open_for_guide(scenario);
        }
        Ok(())
    }

    fn begin(&mut self, name: &'static str, text: &str, step: usize, restored: bool) -> Result<(), String> {
        let guide = Guide::parse(text).map_err(|e| e.to_string())?;
        let mut player = Player::new(name, guide);
        self.go_to_lab(player.lab_of(step))?;
        if restored {
            self.store.change(|s| player.attach(s, step))?;
            self.guidance.player = Some(PlayerRef(Rc::new(RefCell::new(player))));
            return Ok(());
        }
        self.guidance.player = Some(PlayerRef(Rc::new(RefCell::new(player))));
        self.enter(step)
    }

    pub(super) fn enter(&mut self, step: usize) -> Result<(), String> {
        self.notices.dismiss();
        self.uncover_diagram();
        // The user may have switched labs meanwhile.
        let lab = self.with_player(|player, _| player.lab_of(step)).flatten();
        self.go_to_lab(lab)?;
        let goal = self.move_by_player(|player, s| player.enter(s, step, self.may_animate()));
        self.guidance.goal = goal.transpose()?.flatten();
        let first = self.with_player(|player, _| player.points.first().copied()).flatten();
        if let Some(tab) = first.and_then(Self::tab_of) {
            self.show_tab(tab);
        }
        // On a small screen, scrolling would hide the text. A presentation shows only these views anyway.
        if let Some(place) = self.guided_panel().filter(|_| self.mode == Mode::Usual && !platform::is_small()) {
            sight::turn_to_panel(place);
        }
        Ok(())
    }

    /// Index of the first lab view that the step names.
    fn guided_panel(&self) -> Option<usize> {
        let views = self.guided_views();
        self.store.read().panels().iter().position(|panel| views.first().is_some_and(|first| panel.title() == first))
    }

    pub(super) fn leave_guide(&mut self) {
        self.guidance.player = None;
        self.guidance.goal = None;
        self.store.change(|s| s.point_at(Vec::new(), None));
    }

    pub(super) fn show_me(&mut self) -> Result<(), String> {
        let goal = self.move_by_player(|player, s| player.show(s, may_move()));
        self.guidance.goal = goal.transpose()?.flatten();
        // An audience cannot scroll to it.
        sight::bring_near(".guide .ask [role=status]");
        Ok(())
    }

    /// Selects an event that the text mentions, if it has happened.
    fn show_event(&mut self, words: &str) -> Result<(), String> {
        let id = EventRef::parse(words)?.need(&whole(self.store.read().run()))?;
        if id < self.store.read().run().trace().len() {
            self.store.change(|s| s.choose_both([Some(id), None]));
        }
        Ok(())
    }

    fn point_at(&mut self, part: &str) {
        let known = PANELS.into_iter().find(|p| *p == part);
        self.with_player(|player, _| player.points = known.into_iter().collect());
        if let Some(tab) = Self::tab_of(part) {
            self.show_tab(tab);
        }
    }

    /// Scrolls a part of the page into view.
    fn bring_part(&self, part: &str) {
        match (part, self.guided_panel()) {
            ("lab", Some(place)) => sight::show_panel(place),
            ("act", _) => sight::bring(".card.act"),
            ("setup", _) => sight::bring("[data-slot=setup]"),
            ("faults", _) => sight::bring("[data-slot=faults]"),
            _ => sight::raise_tabs(),
        }
    }

    /// The parts of the page that the guide highlights.
    pub(super) fn pointed(&self) -> Option<String> {
        let points = |player: &mut Player, s: &Session| (!player.is_elsewhere(s)).then(|| player.points.join(" "));
        self.with_player(points).flatten().filter(|points| !points.is_empty())
    }

    pub(super) fn guide_view(&self, model: &Model, on: &Callback<Command>) -> Html {
        let present = self.mode == Mode::Present;
        match &self.guidance.player {
            Some(player) => {
                html! { <GuidePanel model={model.clone()} player={player.clone()} {present} on={on.clone()} /> }
            }
            None if present => html! { <Presented model={model.clone()} talk={self.talk()} /> },
            None => html! {},
        }
    }
}
