//! The light or dark theme, which follows the system until somebody chooses one.

use super::Page;
use super::platform::Platform;
use crate::persistence::storage::StorageArea;
use lightcone_diagram::scene::theme::Theme;

const THEME_STORAGE_KEY: &str = "lightcone.theme";

pub(super) fn initial_theme(platform: &dyn Platform) -> Theme {
    chosen_theme(platform).unwrap_or_else(|| system_theme(platform))
}

/// The theme that an embedding page has set, or else the user's.
fn chosen_theme(platform: &dyn Platform) -> Option<Theme> {
    let stored = || {
        platform
            .storage()
            .read(StorageArea::Local, THEME_STORAGE_KEY)
    };
    match platform.query_param("theme").or_else(stored)?.as_str() {
        "dark" => Some(Theme::Dark),
        "light" => Some(Theme::Light),
        _ => None,
    }
}

fn system_theme(platform: &dyn Platform) -> Theme {
    if platform.prefers_dark_theme() {
        Theme::Dark
    } else {
        Theme::Light
    }
}

impl Page {
    pub(super) fn toggle_theme(&mut self) {
        let (theme, name) = if self.theme == Theme::Dark {
            (Theme::Light, "light")
        } else {
            (Theme::Dark, "dark")
        };
        self.platform
            .storage()
            .write(StorageArea::Local, THEME_STORAGE_KEY, name);
        self.set_theme(theme);
    }

    pub(super) fn follow_system_theme(&mut self) {
        if chosen_theme(&*self.platform).is_none() {
            self.set_theme(system_theme(&*self.platform));
        }
    }

    fn set_theme(&mut self, theme: Theme) {
        self.theme = theme;
        self.platform.set_theme(theme);
    }
}
