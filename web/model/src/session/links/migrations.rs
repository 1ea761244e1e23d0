//! Reads what older links say differently: keys that the page no longer writes, settings that they
//! leave out, and the names of moments.

mod key_moments;
pub(in crate::session) mod moments;

use super::DEFAULT_WINDOW;
use crate::session::Viewer;
use crate::session::player::playback::SPEEDS;
use lightcone_diagram::DetailLevel;

/// Gives a link's value for a key.
type Lookup<'a> = dyn Fn(&str) -> Option<&'a str> + 'a;

fn has_own_window(value: &Lookup<'_>) -> bool {
    value("w").is_some_and(|window| window != DEFAULT_WINDOW)
}

/// Older links may give a window without an axis. Such a window is in the units of the default
/// view's axis, so switch to that before it is applied.
pub(super) fn supply_missing_axis(s: &mut Viewer, value: &Lookup<'_>) {
    if value("a").is_none() && has_own_window(value) {
        let viewport = &mut s.view_mut().viewport;
        viewport.set_axis(viewport.default_view().axis);
    }
}

/// Older links may be zoomed in without giving a level of detail. Show the summary then, because
/// the rows might hide the messages that the link is about.
pub(super) fn supply_missing_detail(s: &mut Viewer, value: &Lookup<'_>) {
    let is_zoomed = value("f") == Some("0") && has_own_window(value);
    if value("r").is_none() && value("d") != Some("down") && is_zoomed {
        s.view_mut().detail.choose_level(DetailLevel::Summary);
    }
}

/// Older links give simulated seconds per real second.
pub(super) fn apply_speed_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    let parsed = value.and_then(|p| SPEEDS.get(p.parse::<usize>().ok()?));
    if let Some(speed) = parsed {
        s.player_mut().playback.set_speed(*speed);
    }
    parsed.is_some() || value.is_none()
}

/// Older links could turn the time axis. They get the rows.
pub(super) fn apply_direction_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    if value == Some("down") && s.view.detail.is_summary() {
        s.view_mut().detail.choose_level(DetailLevel::Rows);
    }
    value.is_none_or(|d| d == "down" || d == "right")
}
