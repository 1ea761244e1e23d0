//! Reads and writes view settings, for links and storage.

use super::playback::SPEEDS;
use super::{Session, WINDOW_SPAN_MIN};
use crate::view_state;
use lightcone_diagram::{Axis, DetailLevel, DiagramIndex, LINK_LAYER, Orientation, lane_order};
use lightcone_spec::ClockLabels;
use lightcone_trace::{NodeId, RecordId};

/// Largest window edge accepted, in microseconds: beyond any run.
const WINDOW_EDGE_MAX: f64 = (1u64 << 50) as f64;

const CLOCK_LABEL_NAMES: [(ClockLabels, &str); 5] = [
    (ClockLabels::None, "none"),
    (ClockLabels::Lamport, "lamport"),
    (ClockLabels::Vector, "vector"),
    (ClockLabels::Both, "both"),
    (ClockLabels::Own, "own"),
];

const DETAIL_NAMES: [(Option<DetailLevel>, &str); 4] = [
    (None, "1"),
    (Some(DetailLevel::Summary), "0"),
    (Some(DetailLevel::Overview), "overview"),
    (Some(DetailLevel::Automatic), "auto"),
];

/// Stands for the default window, which depends on the diagram's width.
const DEFAULT_WINDOW: &str = "usual";

/// The key of the selection.
pub(super) const SELECTION_KEY: &str = "i";

/// View settings as key-value pairs.
pub type ViewSettings = Vec<(String, String)>;

/// Applies one setting and returns whether its value is valid.
type SettingParser = fn(&mut Session, Option<&str>) -> bool;

const SETTING_PARSERS: [(&str, SettingParser); 14] = [
    ("l", Session::apply_labels_setting),
    ("a", Session::apply_axis_setting),
    ("p", Session::apply_speed_setting),
    ("pace", Session::apply_pace_setting),
    ("h", Session::apply_hidden_setting),
    ("w", Session::apply_window_setting),
    ("f", Session::apply_follow_setting),
    ("d", Session::apply_direction_setting),
    ("o", Session::apply_order_setting),
    ("c", Session::apply_collapsed_setting),
    ("g", Session::apply_groups_setting),
    ("q", Session::apply_search_setting),
    ("r", Session::apply_detail_setting),
    (SELECTION_KEY, Session::apply_selection_setting),
];

/// Axes by their names in a link. New links use an axis's first name; `logical` is the command
/// line's.
const AXIS_NAMES: [(Axis, &str); 4] = [
    (Axis::Time, "time"),
    (Axis::Logical, "order"),
    (Axis::Logical, "logical"),
    (Axis::Story, "story"),
];

pub(super) fn keys() -> impl Iterator<Item = &'static str> {
    SETTING_PARSERS.iter().map(|(key, _)| *key)
}

/// Lanes as numbers, counted from 1.
fn format_lanes(lanes: &[NodeId]) -> String {
    lanes
        .iter()
        .map(|lane| (lane + 1).to_string())
        .collect::<Vec<_>>()
        .join(",")
}

impl Session {
    /// The view settings. Always: `l` clock labels, `a` axis, `w` window, `f` follow, `h` hidden
    /// kinds. Unless default: `pace`, `d` direction, `o` lane order, `c` collapsed lanes, `g`
    /// toggled groups, `r` detail, `q` search, `i` selection.
    pub fn view_settings(&self) -> ViewSettings {
        let labels = CLOCK_LABEL_NAMES
            .iter()
            .find(|(l, _)| *l == self.detail_level.clock_labels)
            .map_or("none", |(_, name)| name);
        let axis = AXIS_NAMES
            .iter()
            .find(|(axis, _)| *axis == self.viewport.axis)
            .map_or("time", |(_, name)| name);
        let mut pairs = vec![
            ("l", labels.to_string()),
            ("a", axis.to_string()),
            (
                "w",
                if self.viewport.window == self.default_window() {
                    DEFAULT_WINDOW.into()
                } else {
                    format!("{},{}", self.viewport.window.0, self.viewport.window.1)
                },
            ),
            ("f", u8::from(self.viewport.follows_cursor).to_string()),
            ("h", self.detail_level.hidden_kinds.join(",")),
        ];
        let view_state = &self.view_state;
        let selected: Vec<String> = self
            .selection
            .selected
            .iter()
            .flatten()
            .map(u32::to_string)
            .collect();
        let optional = [
            (
                "pace",
                if self.playback.pace == 1.0 {
                    String::new()
                } else {
                    self.playback.pace.to_string()
                },
            ),
            (
                "d",
                if view_state.orientation == Orientation::Down {
                    "down".into()
                } else {
                    String::new()
                },
            ),
            ("o", format_lanes(&view_state.lane_order)),
            ("c", format_lanes(&view_state.collapsed)),
            ("g", format_lanes(&view_state.toggled_groups)),
            ("r", self.detail_setting().into()),
            (
                "q",
                view_state
                    .search_state
                    .as_ref()
                    .map_or_else(String::new, |f| f.text.clone()),
            ),
            (SELECTION_KEY, selected.join(",")),
        ];
        pairs.extend(optional.into_iter().filter(|(_, value)| !value.is_empty()));
        pairs
            .into_iter()
            .map(|(key, value)| (key.to_string(), value))
            .collect()
    }

    /// Applies view settings. Skips invalid ones and returns a warning that lists them.
    pub fn apply_view_settings(&mut self, settings: &ViewSettings) -> Option<String> {
        let value = |key: &str| {
            settings
                .iter()
                .find(|(k, _)| k == key)
                .map(|(_, v)| v.as_str())
        };
        if value("a").is_none() && value("w").is_some_and(|window| window != DEFAULT_WINDOW) {
            // In released versions, such a window was in the units of this axis.
            self.viewport.axis = self.viewport.default_view.axis;
        }
        let is_valid = SETTING_PARSERS.map(|(key, apply)| apply(self, value(key)));
        if value("r").is_none()
            && value("f") == Some("0")
            && value("w").is_some_and(|window| window != DEFAULT_WINDOW)
        {
            // A released link that is zoomed in is about messages that an overview might close.
            self.detail_level.level = DetailLevel::Summary;
        }
        self.update_framing();
        // The default window may be narrower here and miss the cursor.
        if value("w") == Some(DEFAULT_WINDOW) && !self.viewport.contains(self.cursor_units()) {
            self.keep_cursor_in_view();
        }
        let invalid = SETTING_PARSERS
            .iter()
            .zip(is_valid)
            .filter(|(_, is_valid)| !is_valid);
        let invalid: Vec<String> = invalid
            .map(|((key, _), _)| format!("“{key}={}”", value(key).unwrap_or_default()))
            .collect();
        (!invalid.is_empty()).then(|| {
            format!(
                "Part of the link is invalid and was ignored: {}.",
                invalid.join(", ")
            )
        })
    }

    fn apply_labels_setting(&mut self, value: Option<&str>) -> bool {
        let parsed = CLOCK_LABEL_NAMES
            .iter()
            .find(|(_, name)| value == Some(name))
            .map(|(labels, _)| *labels);
        let parsed =
            parsed.filter(|l| *l != ClockLabels::Own || self.lab().spec().own_clock.is_some());
        self.detail_level.clock_labels = parsed.unwrap_or(self.detail_level.clock_labels);
        parsed.is_some() || value.is_none()
    }

    fn apply_axis_setting(&mut self, value: Option<&str>) -> bool {
        let parsed = AXIS_NAMES
            .iter()
            .find(|(_, name)| value == Some(name))
            .map(|(axis, _)| *axis);
        if let Some(axis) = parsed.filter(|axis| *axis != self.viewport.axis) {
            self.viewport.axis = axis;
            self.viewport.window = self.default_window();
        }
        parsed.is_some() || value.is_none()
    }

    /// Older links give simulated seconds per real second.
    fn apply_speed_setting(&mut self, value: Option<&str>) -> bool {
        let parsed = value.and_then(|p| SPEEDS.get(p.parse::<usize>().ok()?));
        self.playback.pace = parsed.map_or(self.playback.pace, |speed| {
            speed / self.playback.normal_speed
        });
        parsed.is_some() || value.is_none()
    }

    fn apply_pace_setting(&mut self, value: Option<&str>) -> bool {
        let parsed = value
            .and_then(|pace| pace.parse::<f64>().ok())
            .filter(|pace| *pace > 0.0);
        self.playback.pace = parsed.unwrap_or(self.playback.pace);
        parsed.is_some() || value.is_none()
    }

    fn apply_window_setting(&mut self, value: Option<&str>) -> bool {
        if value == Some(DEFAULT_WINDOW) {
            self.viewport.window = self.default_window();
            return true;
        }
        let edge = |text: &str| {
            text.parse::<f64>()
                .ok()
                .filter(|e| e.abs() <= WINDOW_EDGE_MAX)
        };
        let edges = value
            .and_then(|w| w.split_once(','))
            .and_then(|(a, b)| Some((edge(a)?, edge(b)?)));
        let parsed = edges.filter(|(from, to)| to - from >= WINDOW_SPAN_MIN);
        self.viewport.window = parsed.unwrap_or(self.viewport.window);
        self.viewport.is_window_restored |= parsed.is_some();
        parsed.is_some() || value.is_none()
    }

    fn apply_follow_setting(&mut self, value: Option<&str>) -> bool {
        self.viewport.follows_cursor = value != Some("0");
        value.is_none_or(|f| f == "0" || f == "1")
    }

    fn apply_direction_setting(&mut self, value: Option<&str>) -> bool {
        self.view_state.orientation = if value == Some("down") {
            Orientation::Down
        } else {
            Orientation::Right
        };
        value.is_none_or(|d| d == "down" || d == "right")
    }

    fn apply_order_setting(&mut self, value: Option<&str>) -> bool {
        let (first, is_valid) = self.parse_lanes(value);
        self.view_state.lane_order.clear();
        if !first.is_empty() {
            self.set_lane_order(lane_order(self.run.names().len(), &first));
        }
        is_valid
    }

    fn apply_collapsed_setting(&mut self, value: Option<&str>) -> bool {
        let (collapsed, is_valid) = self.parse_lanes(value);
        self.view_state.collapsed = collapsed;
        is_valid
    }

    fn apply_groups_setting(&mut self, value: Option<&str>) -> bool {
        let (toggled, is_valid) = self.parse_lanes(value);
        self.view_state.toggled_groups = toggled;
        is_valid
    }

    fn apply_search_setting(&mut self, value: Option<&str>) -> bool {
        // The search field shows its own errors.
        view_state::handle(
            self,
            view_state::ViewCommand::Search(value.unwrap_or_default().into()),
        );
        true
    }

    fn apply_detail_setting(&mut self, value: Option<&str>) -> bool {
        let parsed = DETAIL_NAMES
            .iter()
            .find(|(_, name)| value == Some(name))
            .map(|(level, _)| *level);
        self.detail_level.shows_routine = parsed == Some(None);
        self.detail_level.level = parsed.flatten().unwrap_or_default();
        parsed.is_some() || value.is_none()
    }

    fn detail_setting(&self) -> &'static str {
        let is_default = self.chosen_detail() == Some(DetailLevel::Automatic) && !self.is_zoomed();
        DETAIL_NAMES
            .iter()
            .find(|(level, _)| *level == self.chosen_detail() && !is_default)
            .map_or("", |(_, name)| name)
    }

    /// Selects one or two events by id, ignoring unknown ids.
    fn apply_selection_setting(&mut self, value: Option<&str>) -> bool {
        let Some(value) = value else { return true };
        let ids: Vec<Option<RecordId>> = value.split(',').map(|id| id.parse().ok()).collect();
        let existing_id = |index: usize| {
            ids.get(index)
                .copied()
                .flatten()
                .filter(|&id| id < self.run.trace().len())
        };
        self.selection.selected = match (existing_id(0), existing_id(1)) {
            (None, second) => [second, None],
            both => both.into(),
        };
        ids.len() <= 2 && ids.iter().all(Option::is_some)
    }

    /// Parses 1-based lane numbers. Also returns whether all are valid and distinct.
    fn parse_lanes(&self, value: Option<&str>) -> (Vec<NodeId>, bool) {
        let (mut lanes, mut is_valid) = (Vec::new(), true);
        for text in value
            .unwrap_or_default()
            .split(',')
            .filter(|text| !text.is_empty())
        {
            let lane = text.parse::<NodeId>().ok().and_then(|n| n.checked_sub(1));
            match lane.filter(|&n| usize::from(n) < self.run.names().len() && !lanes.contains(&n)) {
                Some(lane) => lanes.push(lane),
                None => is_valid = false,
            }
        }
        (lanes, is_valid)
    }

    fn apply_hidden_setting(&mut self, value: Option<&str>) -> bool {
        let Some(names) = value else { return true };
        self.set_hidden_kinds(names);
        names
            .split(',')
            .all(|name| name.is_empty() || self.detail_level.hidden_kinds.contains(&name))
    }

    fn set_hidden_kinds(&mut self, names: &str) {
        let wanted: Vec<&str> = names.split(',').filter(|n| !n.is_empty()).collect();
        self.index.update(&self.run);
        let mut kinds = self.index.kinds().to_vec();
        kinds.push(LINK_LAYER);
        if wanted.iter().any(|w| !kinds.contains(w)) {
            // A kind is known only once it was sent, so simulate the whole run.
            let mut completed = self.run.fork();
            completed.seek_time(completed.scenario().until_us, u32::MAX);
            let index = DiagramIndex::of(&completed);
            kinds.extend(index.kinds());
        }
        self.detail_level.hidden_kinds = Vec::new();
        for kind in kinds {
            if wanted.contains(&kind) && !self.detail_level.hidden_kinds.contains(&kind) {
                self.detail_level.hidden_kinds.push(kind);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::default_session;
    use super::*;
    use lightcone_labs as labs;
    use lightcone_labs::BUILT_IN;

    #[test]
    fn the_logical_axis_is_read_by_both_names_and_written_as_order() {
        for name in ["order", "logical"] {
            let mut session = default_session();
            session.set_axis(Axis::Time);
            assert_eq!(
                session.apply_view_settings(&to_settings(&[("a", name)])),
                None
            );
            assert_eq!(session.axis(), Axis::Logical);
            assert!(
                session
                    .view_settings()
                    .contains(&to_settings(&[("a", "order")])[0])
            );
        }
    }

    #[test]
    fn view_settings_round_trip_and_invalid_ones_change_nothing() {
        let mut session = default_session();
        session.set_axis(Axis::Logical);
        session.detail_level.clock_labels = ClockLabels::Both;
        session.zoom(0.5, 0.0);
        session.detail_level.toggle_hidden(LINK_LAYER);
        session.playback.change_pace(true);
        for command in [
            view_state::ViewCommand::SetOrientation(Orientation::Down),
            view_state::ViewCommand::MoveLane(2, 0),
            view_state::ViewCommand::ToggleLane(1),
            view_state::ViewCommand::Search("kind:send \"a & b\"".into()),
        ] {
            view_state::handle(&mut session, command);
        }
        // Only past events can be selected.
        session.seek_event(2);
        session.selection.selected = [Some(1), Some(2)];
        let settings = session.view_settings();
        let mut other = default_session();
        other.seek_event(2);
        assert_ne!(other.view_settings(), settings);
        assert_eq!(other.apply_view_settings(&settings), None);
        assert_eq!(other.view_settings(), settings);
        assert_eq!(other.diagram_view(100.0, 100.0).order, [2, 0, 1]);
        let nonsense = [
            ("l", "x"),
            ("a", "y"),
            ("w", "5,1"),
            ("p", "99"),
            ("h", ""),
            ("f", "0"),
        ];
        let rest = settings[6..].to_vec();
        let warning = other
            .apply_view_settings(&[to_settings(&nonsense), rest].concat())
            .expect("a sentence");
        assert_eq!(
            warning,
            "Part of the link is invalid and was ignored: “l=x”, “a=y”, “p=99”, “w=5,1”."
        );
        assert_eq!(other.view_settings(), settings);
        for window in [
            "9223372036854775807,1",
            "-9223372036854775808,9223372036854775807",
            "1",
            "a,b",
        ] {
            other.apply_view_settings(&to_settings(&[("w", window)]));
            assert_eq!(other.view_settings()[2], settings[2]);
        }
    }

    fn to_settings(list: &[(&str, &str)]) -> ViewSettings {
        list.iter()
            .map(|(k, v)| (k.to_string(), v.to_string()))
            .collect()
    }

    #[test]
    fn invalid_lanes_are_reported_and_valid_ones_are_applied() {
        let mut session = default_session();
        let warning = session.apply_view_settings(&to_settings(&[
            ("o", "3,9,x,3"),
            ("c", "0,2,70000"),
            ("d", "up"),
            ("q", "node:P9"),
        ]));
        let warning = warning.expect("a sentence");
        for bad in ["“d=up”", "“o=3,9,x,3”", "“c=0,2,70000”"] {
            assert!(warning.contains(bad), "{warning}");
        }
        assert!(
            !warning.contains("q="),
            "a search says itself what is wrong with it"
        );
        assert!(
            session
                .view_state
                .search_state
                .as_ref()
                .is_some_and(|f| f.error.is_some())
        );
        assert_eq!(
            (session.lanes(), session.view_state.collapsed.clone()),
            (vec![2, 0, 1], vec![1])
        );
        // Links omit the default order.
        assert_eq!(
            session.apply_view_settings(&to_settings(&[("o", "1,2,3")])),
            None
        );
        assert!(
            session.view_state.lane_order.is_empty() && session.view_state.search_state.is_none()
        );
    }

    #[test]
    fn a_message_kind_can_be_hidden_before_it_is_first_sent() {
        let kinds = |session: &mut Session| {
            session.seek_time(1e9);
            session.index.kinds().to_vec()
        };
        let lab = lightcone_labs::LABS.iter().find(|lab| {
            let mut session = first_session_of_lab(lab.spec());
            kinds(&mut session).len() > 2
        });
        let spec = lab.expect("some lab has several sorts of messages").spec();
        let kind = kinds(&mut first_session_of_lab(spec))[1];
        let mut session = first_session_of_lab(spec);
        session.apply_view_settings(&vec![("h".into(), format!("{kind},nonsense"))]);
        assert_eq!(session.detail_level.hidden_kinds, [kind]);
    }

    fn first_session_of_lab(spec: &'static lightcone_spec::LabSpec) -> Session {
        let json = spec.scenarios[0].json();
        Session::new(BUILT_IN, labs::parse(&json).expect("a scenario"))
    }
}
