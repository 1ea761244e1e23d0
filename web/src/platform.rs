//! Wrappers for browser APIs: frames, storage, the URL, files, the clipboard, canvases and workers.
//!
//! This layer may use the model (`window.lightcone` works on a session), but no components.

mod api;
mod archive;
mod browser_history;
mod canvas;
mod download;
mod editor;
mod files;
mod focus;
mod folders;
mod paint;
mod parts;
mod python;
mod regex_worker;
mod site;
mod storage;
mod window;
mod worker;

pub(crate) use api::{install_api, publish_api};
pub(crate) use archive::IndexedDb;
pub(crate) use browser_history::{
    ensure_history_entry_id, go_back, history_entry_id, push_history_entry, remove_query_string,
    replace_fragment, set_history_entry_id,
};
pub(crate) use canvas::{fit_canvas, offscreen_canvas, size_canvas};
pub(crate) use download::{
    copy_html, copy_png, copy_to_clipboard, download_bytes, download_pdf, download_png,
    download_slides, download_text, fetch_files, has_glyph,
};
pub(crate) use editor::Editor;
pub(crate) use files::{
    Decode, file_name_and_size, read_and_decode, read_chunk, read_texts, register_file,
    release_file,
};
pub(crate) use focus::{
    blur_button, focus_element, focus_selector, has_element, install_focus_groups,
    install_focus_recovery, is_focused_by_pointer, key_target, nothing_has_focus, select_text_area,
    use_focus,
};
pub(crate) use folders::{dropped_with_folders, file_of, list_files};
pub(crate) use paint::{install_shaper, paint, repaint};
pub(crate) use parts::{
    has_part, install_part_loader, load_all_parts_now, load_part, report_failed_start,
};
pub(crate) use python::{
    NonBlockingGuard, allow_unfinished_program, install_python, load_recording, on_python_resume,
    take_stopped_load,
};
pub(crate) use regex_worker::start_regex_worker;
pub(crate) use site::{point_link_at_full_page, post_to_parent, query_param};
pub(crate) use storage::WebStorage;
pub(crate) use window::{
    FrameScheduler, ResizeWatcher, add_window_listener, app_root, base_url, clear_loading_screen,
    confirm, current_url, date_text, dispatch_window_event, document, has_open_menu,
    install_panic_hook, is_narrow_screen, is_reload_or_history_navigation, is_scrolled_away,
    is_tab_hidden, keep_touches, magnification_of, matches_media, now_ms, on_system_theme_change,
    prefers_dark_theme, print, set_crash_report_scenario, set_print_html, set_root_attribute,
    set_title, url_fragment, watch_scrolling_away, when_fonts_are_ready, window, window_height,
    window_width,
};
pub(crate) use worker::{WorkerHandle, run_if_worker};
