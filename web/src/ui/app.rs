//! The one stateful component: session, view clock, what is open.
//!
//! A large component: it is the one place that knows all parts of the page; what it does stands in the files of `app/`.

mod address;
mod branches;
mod commands;
mod export;
mod guide;
mod hints;
mod keys;
mod load;
mod memory;
mod menu;
mod mode;
mod opening;
mod present;
mod room;
mod working;

use crate::model::command::export::Choice;
use crate::model::command::{Command, Form, Menu, Tab};
use crate::model::console::LogRef;
use crate::model::guide::{Goal, PlayerRef};
use crate::model::layout::{Edge, Layout};
use crate::model::log;
use crate::model::memory::{Desk, DeskRef};
use crate::model::session::Session;
use crate::model::work::challenge::ChallengeRef;
use crate::model::work::explore::{Explorer, ExplorerRef};
use crate::model::work::judge::{Bench, BenchRef};
use crate::model::work::{Told, Word};
use crate::model::{Store, look};
use crate::platform::{self, Frames, Helper, Matcher, Sizes, paint};
use crate::ui::app::menu::ContextMenu;
use crate::ui::cluster::Tokens;
use crate::ui::console::Console;
use crate::ui::controls::{Header, Help, Leaving, Transport, close_when_left};
use crate::ui::diagram::{CutBar, Diagram, Overview, SceneRef, Tip, Toolbar, paint_overview};
use crate::ui::history::paint_history;
use crate::ui::panels::{CompareBar, Spoken};
use crate::ui::words::Glossed;
use address::opened;
use commands::{first_theme, hidden_clock};
use gloo_timers::callback::{Interval, Timeout};
use lightcone_core::views::diagram::lay_out;
use lightcone_core::views::diagram::theme::Theme;
use lightcone_core::views::glossary::Glossary;
use mode::Mode;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use web_sys::{DragEvent, HtmlCanvasElement, KeyboardEvent};
use yew::prelude::*;

/// Milliseconds between two drawings of the panels while the diagram moves: the eye reads no faster.
const PANELS_EVERY_MS: f64 = 90.0;
/// Milliseconds of a frame that a search may take.
const SEARCH_MS: f64 = 4.0;
/// Offered where a run is too long for a link, or too long to go on.
const SAVE_FILE: (&str, Command) = ("Save the file", Command::Export(Form::Scenario));
/// Milliseconds that a notice stays.
const NOTICE_MS: u32 = 6_000;

/// The page.
pub(crate) struct App {
    store: Rc<Store>,
    frames: Frames,
    sizes: Sizes,
    canvas: NodeRef,
    overview: NodeRef,
    /// The canvas of the branch that is compared.
    other: NodeRef,
    other_scene: SceneRef,
    scene: SceneRef,
    tokens: Tokens,
    last_ms: Option<f64>,
    panels_ms: f64,
    /// While the panels still show how the diagram was looked at before.
    panels_timer: Option<Timeout>,
    address: address::Known,
    theme: Theme,
    layout: Layout,
    /// The panel that a small screen shows.
    tab: Tab,
    /// The panel in the column at the left, and the one in the middle, of a wide screen.
    beside: Tab,
    middle: Tab,
    menu: Option<Menu>,
    working: Option<working::Working>,
    explorer: ExplorerRef,
    /// The helper that searches.
    searcher: Option<Helper>,
    cards: ChallengeRef,
    /// The helper that makes the machine's run of a card small.
    rival: Option<Helper>,
    help: bool,
    /// A history of operations, the canvas of its chart, and the helper that judges it.
    bench: BenchRef,
    chart: NodeRef,
    judge: Option<Helper>,
    /// What may leave the page, while that is being chosen; and what left it last.
    leaving: Option<Choice>,
    left: Option<Choice>,
    exercise: export::Asked,
    /// Whether there is nothing but the diagram, for a screenshot.
    alone: bool,
    console: bool,
    lines: LogRef,
    desk: DeskRef,
    log: log::DeskRef,
    /// An expression that goes through the log.
    matcher: Option<Matcher>,
    guide: Option<PlayerRef>,
    goal: Option<Goal>,
    /// Where the cursor was before each step of a presentation.
    presented: Vec<Goal>,
    mode: Mode,
    /// Who is told where the run is, by its origin, and what it was told last.
    telling: Option<(String, RefCell<Told>)>,
    hints: hints::Hints,
    notice: Option<(String, bool)>,
    notice_timer: Option<Timeout>,
    /// What the notice offers to do: the words of a button, and the wish behind it.
    offer: Option<(&'static str, Command)>,
    /// Whether two diagrams, only one and nothing else, or a log stood there when the page was drawn last.
    drawn: (bool, bool, bool, i32),
    /// Whether the diagram has got another size: what lies over it finds its places in the picture, once that is painted.
    resized: bool,
    /// What the words of the field mean, once that has been fetched.
    glossary: Option<Rc<Glossary>>,
    /// Frames until everything has its size: what is still being measured is not shown before.
    fresh: u8,
    _hidden: Interval,
}

/// What happens to the page.
pub(crate) enum Msg {
    /// A frame, at a time in milliseconds.
    Frame(f64),
    /// The play clock of a hidden tab.
    Hidden,
    /// The session was changed from outside, or the window was.
    Changed,
    /// A wish.
    Do(Command),
    /// A key.
    Key(KeyboardEvent),
    /// Something to read.
    Notice { text: String, is_error: bool },
    /// It was read.
    NoticeOver,
    /// A helper in the background has said something.
    Word(working::From, Word),
    /// Time to write the address.
    Address,
    /// The user has gone back or forward, or changed the address.
    Navigated,
    /// The panels may be drawn again.
    Panels,
    /// What the words of the field mean.
    Glossary(Glossary),
}

impl Component for App {
    type Message = Msg;
    type Properties = ();

    fn create(ctx: &Context<Self>) -> Self {
        let (session, trouble) = opened();
        let link = ctx.link().clone();
        let frames = Frames::new({
            let link = link.clone();
            move |ms| link.send_message(Msg::Frame(ms))
        });
        let changed = listen(&link);
        let layout = room::kept(session.lab().spec().id);
        let scenes = [SceneRef::default(), SceneRef::default()];
        let store = Store::new(session, watching(scenes.clone()));
        let [scene, other_scene] = scenes;
        let mut app = App {
            frames,
            sizes: Sizes::new(move || changed.emit(())),
            canvas: NodeRef::default(),
            overview: NodeRef::default(),
            other: NodeRef::default(),
            other_scene,
            scene,
            tokens: Tokens::default(),
            last_ms: None,
            panels_ms: 0.0,
            panels_timer: None,
            address: address::Known::new(),
            theme: first_theme(),
            layout,
            tab: Tab::Lab,
            beside: Tab::Act,
            middle: Tab::Lab,
            menu: None,
            working: None,
            explorer: Store::new(Explorer::default(), |_| {}),
            searcher: None,
            cards: working::kept_cards(),
            rival: None,
            bench: Store::new(Bench::default(), |_| {}),
            chart: NodeRef::default(),
            judge: None,
            help: false,
            leaving: None,
            left: None,
            exercise: export::Asked::default(),
            alone: false,
            console: false,
            lines: opening::kept_lines(),
            desk: Store::new(Desk::default(), |_| {}),
            log: Store::new(log::Desk::default(), |_| {}),
            matcher: None,
            guide: None,
            goal: None,
            presented: Vec::new(),
            mode: Mode::Usual,
            telling: None,
            hints: hints::Hints::new(),
            notice: None,
            notice_timer: None,
            offer: None,
            drawn: (false, false, false, 0),
            resized: false,
            glossary: None,
            fresh: 2,
            _hidden: hidden_clock(&link),
            store,
        };
        app.settle_in(ctx);
        if let Some(trouble) = trouble {
            link.send_message(Msg::Notice { text: trouble, is_error: true });
        }
        app
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Frame(ms) => return self.frame(ctx, ms) | std::mem::take(&mut self.resized),
            Msg::Hidden => {
                let session = self.store.read();
                let moves = session.is_playing() || session.is_loading();
                drop(session);
                if platform::is_hidden() && moves {
                    return self.frame(ctx, platform::now_ms());
                }
                return false;
            }
            Msg::Changed => {
                let wide = self.wide();
                if self.store.read().is_narrower_or_wider(wide) {
                    self.store.change(|s| s.fit_to(wide));
                }
            }
            Msg::Do(command) if command.only_looks() => {
                // The diagram follows at once; what stands around it only so many times a second.
                self.carry_out(ctx, command);
                self.watch_guide();
                self.frames.ask();
                self.plan_address(ctx);
                return self.panels_are_due(ctx);
            }
            Msg::Do(command) => self.carry_out(ctx, command),
            Msg::Key(e) => match self.key(&e) {
                Some(command) => self.carry_out(ctx, command),
                None => return false,
            },
            Msg::Notice { text, is_error: bad } => self.say(ctx, text, bad),
            Msg::NoticeOver => self.notice = None,
            Msg::Glossary(glossary) => self.glossary = Some(Rc::new(glossary)),
            Msg::Word(from, word) => return self.hear_from(ctx, from, word),
            Msg::Address => {
                return self.keep_run(ctx);
            }
            Msg::Panels => {
                self.panels_timer = None;
                return self.panels_are_due(ctx);
            }
            Msg::Navigated => self.follow_address(ctx),
        }
        self.watch_guide();
        self.frames.ask();
        self.plan_address(ctx);
        true
    }

    fn rendered(&mut self, _ctx: &Context<Self>, _first: bool) {
        self.sizes.watch(self.canvas.cast());
        let drawn = (self.store.read().compare().is_some(), self.alone, self.log.read().open, self.presented_px());
        if std::mem::replace(&mut self.drawn, drawn) != drawn {
            // The diagrams have another size now.
            let wide = self.wide();
            self.store.change(|s| s.fit_to(wide));
            self.frames.ask();
            self.resized = true;
        }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        if let Some(log) = self.log_view(ctx) {
            return log;
        }
        let model = self.store.model();
        let on = ctx.link().callback(Msg::Do);
        let lanes = self.store.read().run().names().len();
        let glossed = Glossed { glossary: self.glossary.clone(), lab: self.store.read().lab().spec().id };
        html! {
            <ContextProvider<Glossed> context={glossed}>
            <div class={self.page_class()} data-tab={self.tab.id()} data-beside={self.beside.id()} data-middle={(!self.alone).then(|| self.middle.id())} data-point={self.pointed()} style={self.layout.style(lanes)} onclick={self.on_present(ctx)} ondragover={|e: DragEvent| e.prevent_default()} ondrop={self.on_drop(ctx)}>
                <button class="skip sr" onclick={|_: MouseEvent| platform::focus("#diagram")}>{ "To the diagram" }</button>
                <Spoken model={model.clone()} on={on.clone()} />
                <Header model={model.clone()} dark={self.theme == Theme::Dark} layout={self.layout.clone()} guide={self.guide.is_some()} on={on.clone()} />
                { self.left_view(&model, &on) }
                <main class="middle">
                    { self.splitter(Edge::Left, &on) }
                    { self.splitter(Edge::Right, &on) }
                    <section class="card diagram" aria-label="Space-time diagram">
                        <Toolbar model={model.clone()} on={on.clone()} />
                        <CutBar model={model.clone()} on={on.clone()} />
                        <Diagram model={model.clone()} canvas={self.canvas.clone()} scene={self.scene.clone()} on={on.clone()} />
                        { self.hint_view(&on) }
                        <Overview model={model.clone()} canvas={self.overview.clone()} on={on.clone()} />
                        <Tip model={model.clone()} canvas={self.canvas.clone()} scene={self.scene.clone()} below={false} />
                        <CompareBar model={model.clone()} canvas={self.other.clone()} scene={self.other_scene.clone()} on={on.clone()} />
                    </section>
                    { self.splitter(Edge::Below, &on) }
                    { self.middle_view(&model, &on) }
                    if let Some(menu) = self.menu { <ContextMenu model={model.clone()} {menu} on={on.clone()} /> }
                </main>
                { self.right_view(&model, &on) }
                <Console model={model.clone()} log={self.lines.clone()} open={self.console} on={on.clone()} />
                { self.load_view(&model, &on) }
                <Transport {model} on={on.clone()} />
                { self.way_out(&on) }
                if self.help { <Help on={on.clone()} /> }
                if let Some(first) = self.leaving { <Leaving model={self.store.model()} {first} seen={self.seen()} on={on.clone()} /> }
                { self.exercise_view(&on) }{ self.working_view(&on) }{ self.notice_view(&on) }
            </div>
            </ContextProvider<Glossed>>
        }
    }
}

/// Fetches what the words mean, now that the page is there; without it they just stand there.
fn fetch_glossary(ctx: &Context<App>) {
    let link = ctx.link().clone();
    platform::fetch_text("guides/glossary.json", move |text| {
        if let Some(Ok(glossary)) = text.map(|text| Glossary::parse(&text)) {
            link.send_message(Msg::Glossary(glossary));
        }
    });
}

/// After every change: keeps the scenario for the panel that a failure shows, whenever it is another one; and where the records are
/// others, what was painted of those before says no longer where anything is.
fn watching(scenes: [SceneRef; 2]) -> impl Fn(&Session) {
    let (scenario, records) = (Cell::new(None), Cell::new(None));
    move |session| {
        let now = Some(session.scenario_mark());
        if scenario.replace(now) != now {
            platform::remember_scenario(session.scenario().to_json());
        }
        let now = Some(session.records_mark());
        if records.replace(now) != now {
            scenes.iter().for_each(SceneRef::forget);
        }
    }
}

/// What comes from the window itself. What is to be told when something has another size.
fn listen(link: &html::Scope<App>) -> Callback<()> {
    let changed = link.callback(|()| Msg::Changed);
    let c = changed.clone();
    platform::on_window("resize", move |_: web_sys::Event| c.emit(()));
    let l = link.clone();
    platform::on_window("popstate", move |_: web_sys::Event| l.send_message(Msg::Navigated));
    keys::listen(link.clone());
    close_when_left();
    opening::files::listen_to_pastes(link.clone());
    let c = changed.clone();
    platform::when_fonts_are_ready(move || c.emit(()));
    changed
}

impl App {
    /// What is done once, when everything is in its place: the page looks and answers as its address says.
    fn settle_in(&mut self, ctx: &Context<Self>) {
        self.show_theme();
        platform::keep_focus();
        self.install_api(ctx);
        export::print_figures(&self.store, &self.exercise.paper);
        self.enter_mode(ctx);
        let wide = self.wide();
        self.store.change(|s| s.fit_to(wide));
        self.reopen_beside(ctx);
        self.open_linked_guide(ctx);
        self.open_linked_exercise();
        self.reopen_log(ctx);
        self.frames.ask();
    }

    /// Whether the panels may be drawn now; if they were drawn a moment ago, they will be in a moment.
    fn panels_are_due(&mut self, ctx: &Context<Self>) -> bool {
        let left_ms = PANELS_EVERY_MS - (platform::now_ms() - self.panels_ms);
        if left_ms <= 0.0 {
            self.panels_ms = platform::now_ms();
            self.panels_timer = None;
            return true;
        }
        let link = ctx.link().clone();
        self.panels_timer
            .get_or_insert_with(|| Timeout::new(left_ms as u32 + 1, move || link.send_message(Msg::Panels)));
        false
    }

    /// Puts `window.lightcone` in place.
    fn install_api(&self, ctx: &Context<Self>) {
        let link = ctx.link().clone();
        let (scene, canvas) = (self.scene.clone(), self.canvas.clone());
        let place = move |id| {
            let scene = scene.0.borrow();
            let at = scene.events.iter().find(|e| e.id == id)?.at;
            let rect = canvas.cast::<HtmlCanvasElement>()?.get_bounding_client_rect();
            let inside = scene.clip.is_some_and(|clip| clip.holds(at));
            inside.then(|| (rect.left() + f64::from(at.0), rect.top() + f64::from(at.1)))
        };
        platform::install_api(&self.store, move || link.send_message(Msg::Changed), place);
    }

    /// Moves the view clock and paints. True when the panels are to be drawn too.
    fn frame(&mut self, ctx: &Context<Self>, ms: f64) -> bool {
        if let Some(drawn_again) = self.paint_log() {
            return drawn_again;
        }
        if self.store.read().is_loading() {
            return self.load_frame(ctx, ms);
        }
        if self.store.read().ahead().is_some() {
            return self.ahead_frame(ctx, ms);
        }
        let seconds = self.last_ms.map_or(0.0, |last| ((ms - last) / 1000.0).clamp(0.0, 1.0));
        let playing = self.store.read().is_playing();
        self.last_ms = playing.then_some(ms);
        if playing {
            self.store.change(|s| s.tick(seconds));
        }
        self.watch_guide();
        if self.watch_card(ctx) {
            self.paint();
            self.plan_address(ctx);
            self.frames.ask();
            return true;
        }
        let searching = self.search_on() | self.remake_on();
        let moved = self.paint();
        let still = self.store.read().is_playing();
        if still || searching || self.fresh > 0 {
            self.frames.ask();
        }
        if self.fresh > 0 {
            self.fresh -= 1;
            if self.fresh == 0 {
                fetch_glossary(ctx);
            }
            return self.fresh == 0;
        }
        let due = ms - self.panels_ms >= PANELS_EVERY_MS;
        if playing && (due || !still) {
            self.panels_ms = ms;
            if !still {
                self.after_stop(ctx);
            }
            return true;
        }
        let follows = moved && !playing && self.panels_are_due(ctx);
        follows || (searching && !playing)
    }

    /// Goes on with a search, for a few milliseconds. True when there is something new to be said about it.
    fn search_on(&self) -> bool {
        let until = platform::now_ms() + SEARCH_MS;
        let works = self.store.read().look().finder.as_ref().is_some_and(|f| f.is_working());
        if works {
            self.store.change(|s| look::search_on(s, || platform::now_ms() >= until));
        }
        works
    }

    /// The run has stopped by itself: at its end, or because a rule was broken.
    fn after_stop(&mut self, ctx: &Context<Self>) {
        self.last_ms = None;
        self.plan_address(ctx);
        let newest = {
            let session = self.store.read();
            let last = session.frame().event;
            session.run().violations().into_iter().find(|v| Some(v.id) == last)
        };
        let came = self.store.change(Session::take_consequence);
        if let Some(v) = newest {
            self.say(ctx, format!("Stopped: {} is broken. {}", v.rule, v.explain), true);
        } else if let Some(came) = came {
            self.say(ctx, came, false);
            self.offer_old_future();
        }
    }

    /// How wide the diagram is, or will be, in pixels.
    fn wide(&self) -> f64 {
        let canvas = self.canvas.cast::<HtmlCanvasElement>().map(|canvas| f64::from(canvas.client_width()));
        canvas.filter(|&wide| wide > 2.0).unwrap_or_else(platform::window_width) / self.mode.zoom()
    }

    /// Paints everything. True where the lanes stand elsewhere than before: what lies over them has to follow.
    fn paint(&self) -> bool {
        let Some(canvas) = self.canvas.cast::<HtmlCanvasElement>() else { return false };
        let Some((ctx, w, h, scale)) = platform::fit_canvas(&canvas) else { return false };
        if w < 2.0 || h < 2.0 {
            return false;
        }
        if self.store.read().compare().is_some() {
            self.store.change(Session::compare_follow);
        }
        let session = &*self.store.read();
        let zoom = self.mode.zoom();
        let view = session.view((w / zoom) as f32, (h / zoom) as f32);
        let mut scene = lay_out(session.run(), session.index(), &view, session.frame());
        self.paint_other(session, &mut scene, &view);
        paint(&ctx, &scene, self.theme, scale * zoom);
        self.place_hint(&scene, zoom);
        let moved = (&self.scene.0.borrow().lanes, self.scene.0.borrow().plot) != (&scene.lanes, scene.plot);
        *self.scene.0.borrow_mut() = scene;
        if let Some(canvas) = self.overview.cast::<HtmlCanvasElement>() {
            paint_overview(&canvas, session, self.theme);
        }
        if let Some(canvas) = self.chart.cast::<HtmlCanvasElement>() {
            paint_history(&canvas, &self.bench.read(), self.theme);
        }
        self.tokens.frame(session);
        self.tell(session);
        moved
    }

    /// Shows another session; `what` says in words what that took, for the way back.
    fn open(&mut self, mut session: Session, what: String) {
        session.turn(self.store.read().look().orientation);
        session.fit_to(self.wide());
        // Whatever a guide was on the way to belongs to the run that is left.
        self.goal = None;
        self.presented.clear();
        if self.mode == Mode::Present {
            session.wait_at_start();
        }
        let (before, lab) = (self.store.read().lab().spec().id, session.lab().spec().id);
        if before != lab && self.mode == Mode::Usual {
            self.layout = room::kept(lab);
        }
        self.store.change(|s| s.replace(session, what));
        self.uncover_diagram();
        self.last_ms = None;
    }

    fn say(&mut self, ctx: &Context<Self>, text: String, bad: bool) {
        self.notice = Some((text, bad));
        self.offer = None;
        let link = ctx.link().clone();
        let stays_ms = if bad { 2 * NOTICE_MS } else { NOTICE_MS };
        self.notice_timer = Some(Timeout::new(stays_ms, move || link.send_message(Msg::NoticeOver)));
    }

    fn show_theme(&self) {
        platform::set_root("data-theme", if self.theme == Theme::Dark { "dark" } else { "light" });
    }

    fn notice_view(&self, on: &Callback<Command>) -> Html {
        let Some((text, bad)) = &self.notice else { return html! { <div role="status" class="sr"></div> } };
        html! {
            <div class={classes!("notice", bad.then_some("bad"))} role={if *bad { "alert" } else { "status" }}>
                <span>{ text }</span>
                if let Some((words, wish)) = self.offer.clone() {
                    <button onclick={on.reform(move |_| wish.clone())}>{ words }</button>
                }
                <button class="plain" onclick={on.reform(|_| Command::Dismiss)} aria-label="Dismiss">{ "×" }</button>
            </div>
        }
    }
}
