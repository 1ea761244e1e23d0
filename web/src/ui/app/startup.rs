//! Downloads what the address needs, and then starts the app.

use super::browser::Browser;
use super::{App, listeners};
use crate::platform;
use lightcone_labs::BUILT_IN;
use lightcone_model::page::parts::{self, Part};
use lightcone_model::persistence::share_link::Link;
use std::cell::Cell;
use std::rc::Rc;
use web_sys::Event;
use yew::Callback;

pub(crate) async fn start() {
    loop {
        let fragment = platform::url_fragment();
        if !download_parts(&Link::parse(BUILT_IN, &fragment)).await {
            return platform::report_failed_start("a part could not be downloaded");
        }
        // The cards of the start screen work while the app is loading.
        if fragment == platform::url_fragment() {
            break;
        }
    }
    platform::clear_loading_screen();
    listeners::install_for_document();
    mount();
}

/// The browser tests unmount the app and mount a new one, which is many times faster than loading
/// the page again.
fn mount() {
    let render = || yew::Renderer::<App>::with_root(platform::app_root()).render();
    let mounted = Rc::new(Cell::new(Some(render())));
    let to_unmount = Rc::clone(&mounted);
    platform::add_window_listener("lightcone-unmount", move |_: Event| {
        if let Some(app) = to_unmount.take() {
            app.destroy();
        }
    });
    platform::add_window_listener("lightcone-mount", move |_: Event| {
        mounted.set(Some(mounted.take().unwrap_or_else(render)));
    });
}

/// Returns whether the app can start.
async fn download_parts(link: &Link) -> bool {
    let browser = Browser::new(Callback::noop());
    let may_be_recorded = cfg!(feature = "split")
        && link.has_program(BUILT_IN)
        && parts::starts_with_plain_run(&browser);
    if may_be_recorded && platform::load_recording(&link.target).await {
        return platform::load_part(Part::PROGRAM).await;
    }
    let downloads = Vec::from_iter(
        parts::for_startup(&browser)
            .into_iter()
            .map(|part| (part, platform::load_part(part))),
    );
    for (part, download) in downloads {
        // Without the interpreter, the app starts and says why the link does not open.
        if !download.await && part != Part::Interpreter {
            return false;
        }
    }
    true
}
