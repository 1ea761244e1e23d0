//! The root component. It passes the browser's events to the [`Page`], and renders it.

mod browser;
mod imported;
mod listeners;
mod startup;
mod workspace;

pub(crate) use startup::start;

use crate::ui::controls::{PlaybackBar, send};
use crate::ui::glossary::GlossaryContext;
use crate::ui::panels::ScreenReaderStatus;
use crate::ui::screen::Header;
use crate::ui::script::ScriptPanel;
use crate::ui::start::StartScreen;
use crate::ui::status::{notice_view, progress_view};
use crate::ui::{experiment, open_files, presentation, program, steps};
use browser::Browser;
use lightcone_model::Model;
use lightcone_model::features::guide::highlighted_parts;
use lightcone_model::features::program::shows_editor;
use lightcone_model::features::script::{self, ScriptView};
use lightcone_model::page::command::Command;
use lightcone_model::page::screen::{ScreenCommand, Section};
use lightcone_model::page::{Message, Page, RunIdentity};
use lightcone_split::split_point;
use std::cell::RefCell;
use std::mem::ManuallyDrop;
use std::rc::Rc;
use web_sys::DragEvent;
use yew::prelude::*;

pub(crate) struct App {
    /// It lives as long as the tab. Its destructor would put every tool's into the first download.
    page: ManuallyDrop<Page>,
    browser: Rc<Browser>,
    /// The controls' callback, with the run that it is for.
    on_command: RefCell<Option<(RunIdentity, Callback<Command>)>>,
}

impl Component for App {
    type Message = Message;
    type Properties = ();

    fn create(ctx: &Context<Self>) -> Self {
        let browser = Rc::new(Browser::new(
            ctx.link().callback(|message: Message| message),
        ));
        let app = App {
            page: ManuallyDrop::new(Page::open(browser.clone())),
            browser,
            on_command: RefCell::default(),
        };
        listeners::install(&app, ctx.link());
        app
    }

    fn update(&mut self, _ctx: &Context<Self>, message: Message) -> bool {
        self.page.update(message)
    }

    fn rendered(&mut self, _ctx: &Context<Self>, is_first: bool) {
        self.browser.fit_text(self.page.is_presenting());
        self.page.after_render();
        self.browser.after_render();
        if is_first {
            self.page.download_remaining_parts();
        }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let page = &self.page;
        let on_command = self.on_command(ctx);

        if page.experiment.is_open {
            return self.experiment_view(&on_command);
        }
        if let Some(file) = page.imported_file() {
            return self.imported_view(&file, &on_command);
        }
        let model = page.store.model();
        if page.on_start_screen {
            return self.start_view(&on_command);
        }

        let lanes = page.store.read().run().names().len();
        let style = format!(
            "--diagram:{:.0}px;{}",
            page.diagram_height_min_px(),
            page.layout.css_style(lanes)
        );
        let glossary_context = GlossaryContext {
            glossary: page.glossary.clone(),
            lab: page.store.read().lab().spec().id,
        };
        html! {
            <ContextProvider<GlossaryContext> context={glossary_context}>
                <div
                    class={self.page_class()}
                    data-panes={page.pane_height().to_string()}
                    data-point={highlighted_parts(page)}
                    {style}
                    ondragover={|e: DragEvent| e.prevent_default()}
                    ondrop={open_files::drop_handler(page)}
                >
                    { workspace::skip_link("the diagram", "#diagram") }
                    if page.shows_section(Section::Network) || page.is_phone() {
                        { workspace::skip_button(
                            "the faults",
                            send(&on_command, ScreenCommand::SkipToFaults),
                        ) }
                    }
                    <ScreenReaderStatus
                        model={model.clone()}
                        on_command={&on_command}
                    />
                    <steps::LiveLog model={model.clone()} on_command={&on_command} />
                    if page.is_presenting() {
                        { presentation::header(page, &on_command) }
                    } else {
                        <Header
                            model={page.store.model_without_playback()}
                            theme={page.theme}
                            guide_open={page.guide.player.is_some()}
                            code_open={shows_editor(page)}
                            on_command={&on_command}
                        />
                    }
                    if shows_editor(page) {
                        { program::view(page, &model, &on_command) }
                    }
                    { self.main_view(&model, &on_command) }
                    { self.column_view(&model, &on_command) }
                    if let Some(view) = script::view(page) {
                        { script_panel(&model, view, &on_command) }
                    }
                    { self.phone_bar_view(&on_command) }
                    <PlaybackBar
                        model={model.clone()}
                        shows_steps={page.guide.player.is_none()}
                        actions={page
                            .is_presenting()
                            .then(|| presentation::actions(page, &on_command))}
                        on_command={&on_command}
                    />
                    { self.exit_control_view(&on_command) }
                    { self.dialogs_view(&on_command) }
                    { progress_view(page, &on_command) }
                    { notice_view(page, &on_command) }
                </div>
            </ContextProvider<GlossaryContext>>
        }
    }
}

#[split_point("script")]
fn script_panel(model: &Model, view: ScriptView, on_command: &Callback<Command>) -> Html {
    html! {
        <ScriptPanel model={model.clone()} view={Rc::new(view)} {on_command} />
    }
}

impl App {
    /// Yew skips a component only if its properties are equal, so the callback lasts as long as
    /// its run.
    fn on_command(&self, ctx: &Context<Self>) -> Callback<Command> {
        let shown = self.page.run_identity();
        let mut kept = self.on_command.borrow_mut();
        kept.take_if(|(identity, _)| *identity != shown);
        let (_, callback) = kept.get_or_insert_with(|| {
            let identity = shown.clone();
            let to_message = move |command| Message::FromControl(command, shown.clone());
            (identity, ctx.link().callback(to_message))
        });
        callback.clone()
    }

    fn experiment_view(&self, on_command: &Callback<Command>) -> Html {
        let page = &self.page;
        html! {
            <div
                key="experiment"
                class="experiment"
                ondragover={|e: DragEvent| e.prevent_default()}
                ondrop={open_files::drop_handler(page)}
            >
                { experiment::view(page, on_command) }
                { self.dialogs_view(on_command) }
                { notice_view(page, on_command) }
            </div>
        }
    }

    #[split_point("start", App)]
    fn start_view(&self, on_command: &Callback<Command>) -> Html {
        let page = &self.page;
        html! {
            <div
                class="page start"
                ondragover={|e: DragEvent| e.prevent_default()}
                ondrop={open_files::drop_handler(page)}
            >
                <StartScreen
                    work={page.work.clone()}
                    items={page.work.items(None)}
                    earlier={Rc::clone(&page.earlier_versions)}
                    theme={page.theme}
                    {on_command}
                />
                { self.dialogs_view(on_command) }
                { notice_view(page, on_command) }
            </div>
        }
    }
}
