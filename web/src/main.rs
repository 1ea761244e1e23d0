//! The Lightcone page. Its state and logic are in [`lightcone_model`]. [`platform`] wraps browser
//! APIs, and [`ui`] has the components.

mod platform;
mod ui;

fn main() {
    platform::install_panic_hook();
    platform::install_python();
    platform::install_part_loader();
    if !platform::run_if_worker() {
        platform::install_shaper();
        wasm_bindgen_futures::spawn_local(ui::start());
    }
}
