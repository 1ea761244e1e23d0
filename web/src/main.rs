//! The Lightcone page. Its state and logic are in [`lightcone_model`]. [`platform`] wraps browser APIs, and [`ui`] has the
//! components.

mod platform;
mod ui;

fn main() {
    platform::install_panic_hook();
    platform::install_python();
    if platform::run_if_worker() {
        return;
    }
    let render = || {
        yew::Renderer::<ui::App>::with_root(platform::app_root()).render();
    };
    if lightcone_model::share_link::Link::parse(&platform::url_fragment()).has_program() {
        platform::load_python(move |_| render());
    } else {
        render();
    }
}
