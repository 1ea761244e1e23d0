//! Connects the window's events and `window.lightcone` to the page.

use super::App;
use crate::platform;
use crate::ui::controls::client_point;
use crate::ui::open_files::install_paste_listener;
use crate::ui::screen::hide_cut_lines_after_scrolling;
use gloo_timers::callback::Interval;
use lightcone_model::features::export::printable_figure_html;
use lightcone_model::features::program::ProgramCommand;
use lightcone_model::page::command::Command;
use lightcone_model::page::{KeyPress, Message, Page};
use lightcone_trace::RecordId;
use std::pin::pin;
use std::rc::Rc;
use std::task::{Context, Waker};
use web_sys::{Element, Event, KeyboardEvent};
use yew::html::Scope;

/// A hidden tab gets no frames, so a timer drives its playback.
const HIDDEN_TAB_INTERVAL_MS: u32 = 250;
const CANNOT_PRINT_HTML: &str =
    "<p>A part of Lightcone could not be downloaded. Check your connection, and print again.</p>";

/// The listeners that need no app. Call this first, so that a group of controls gets its keys
/// before the page's shortcuts do.
pub(super) fn install_for_document() {
    hide_cut_lines_after_scrolling();
    platform::install_focus_groups();
    platform::install_focus_recovery();
}

pub(super) fn install(app: &App, link: &Scope<App>) {
    let sender = |message: fn() -> Message| {
        let link = link.clone();
        move || link.send_message(message())
    };
    let on_resize = sender(|| Message::Resized);
    platform::add_window_listener("resize", move |_: Event| on_resize());

    // These listeners come first, so that the code editor reports its text before the run is saved.
    for name in ["popstate", "pagehide", "visibilitychange"] {
        platform::add_window_listener(name, |_: Event| {
            platform::dispatch_window_event("lightcone-leaving")
        });
    }
    let on_navigation = sender(|| Message::Navigated);
    platform::add_window_listener("popstate", move |_: Event| on_navigation());
    install_leave_listeners(link);
    // Hiding the tab counts as leaving, because a phone may discard it without another event.
    let on_visibility = sender(|| {
        if platform::is_tab_hidden() {
            Message::Leaving
        } else {
            Message::Focused
        }
    });
    platform::add_window_listener("visibilitychange", move |_: Event| on_visibility());

    let on_storage = sender(|| Message::WorkChanged);
    platform::add_window_listener("storage", move |_: Event| on_storage());

    if app.page.mode.is_embedded() {
        platform::watch_scrolling_away(sender(|| Message::Resized));
    }

    let retry = sender(|| Message::Command(Command::RetryDownload));
    platform::add_window_listener("lightcone-site-complete", move |_: Event| retry());
    platform::on_system_theme_change(sender(|| Message::SystemThemeChanged));
    platform::when_fonts_are_ready(sender(|| Message::Resized));
    platform::on_python_resume(sender(|| {
        Message::Command(Command::Program(ProgramCommand::Resume))
    }));
    Interval::new(HIDDEN_TAB_INTERVAL_MS, sender(|| Message::HiddenTabTick)).forget();

    install_key_listener(link.clone());
    install_paste_listener(link.callback(|message: Message| message));
    install_print_listeners(&app.page, link.clone());
    platform::install_api(
        &app.page.store,
        sender(|| Message::ChangedByScript),
        event_locator(app),
    );
}

/// Saves all work at once when the page is left, and asks first if storage has refused some.
fn install_leave_listeners(link: &Scope<App>) {
    let asking = link.clone();
    platform::add_window_listener("beforeunload", move |e: Event| {
        leave_now(&asking);
        let app = asking.get_component();
        if app.is_some_and(|app| app.page.work.has_unsaved_work()) {
            e.prevent_default();
        }
    });
    let link = link.clone();
    platform::add_window_listener("pagehide", move |_: Event| leave_now(&link));
}

/// A busy Yew leaves further messages to a timer, which a closing tab never fires. The last
/// keystrokes may be among them.
fn leave_now(link: &Scope<App>) {
    // The first poll does all the work. The future would then only wait for that timer.
    let flush = || _ = pin!(yew::scheduler::flush()).poll(&mut Context::from_waker(Waker::noop()));
    flush();
    link.send_message(Message::Leaving);
    flush();
}

/// Listens for keys that no element has handled.
fn install_key_listener(link: Scope<App>) {
    platform::add_window_listener("keydown", move |e: KeyboardEvent| {
        if e.default_prevented() {
            return;
        }
        let press = key_press(&e);
        // Prevent the default now, because Yew may handle the message too late. Skip Escape: it has
        // no default, and looking it up would cancel a drag.
        let app = if press.key != "Escape" {
            link.get_component()
        } else {
            None
        };
        let command = app.and_then(|app| app.page.command_for_key(&press));
        if command.is_some() {
            e.prevent_default();
        }
        match command {
            // Send the command itself: the key would mean something else once the focus has moved.
            Some(command) if press.key == " " => {
                platform::blur_button();
                link.send_message(Message::Command(command));
            }
            _ => link.send_message(Message::Key(press)),
        }
    });
}

fn key_press(e: &KeyboardEvent) -> KeyPress {
    KeyPress {
        key: e.key(),
        shift: e.shift_key(),
        control: e.ctrl_key() || e.meta_key(),
        alt: e.alt_key(),
        is_repeat: e.repeat(),
        target: platform::key_target(e),
    }
}

/// Prints the sheet that a dialog has prepared, or else the imported file or the run.
fn install_print_listeners(page: &Page, link: Scope<App>) {
    let store = Rc::clone(&page.store);
    let prepared_html = Rc::clone(&page.documents.html_to_print);
    // The browser does not wait after this event, so a component would render too late.
    platform::add_window_listener("beforeprint", move |_: Event| {
        let figure = || {
            let file = link
                .get_component()
                .and_then(|app| app.page.imported_file());
            if !platform::load_all_parts_now() {
                return CANNOT_PRINT_HTML.into();
            }
            match file {
                Some(file) => file.printable_html(),
                None => printable_figure_html(&store.read(), &platform::base_url()),
            }
        };
        platform::set_print_html(&prepared_html.take().unwrap_or_else(figure));
    });
    platform::add_window_listener("afterprint", |_: Event| platform::set_print_html(""));
}

/// A function that finds a visible event's position in the browser window.
fn event_locator(app: &App) -> impl Fn(RecordId) -> Option<(f64, f64)> + use<> {
    let scene = app.page.canvases.scene.clone();
    let canvas = app.browser.diagram.clone();
    move |id| Some(client_point(&canvas.cast::<Element>()?, scene.locate(id)?))
}
