//! Writes a session into a link or storage, and restores it from there.
//!
//! A link's *fields* are pairs of a short key and a value. The *view settings* are the fields that
//! say how the run is shown; [`Session::view_settings`] lists them. The others are `t` (the
//! cursor's time), `e` (its position among the records), `b` (the built-in scenario that the run
//! began as), `n` (the branch's name), `moment` and `live`.

pub(super) mod migrations;

use self::migrations::moments::Moments;
use super::view::viewport::WINDOW_SPAN_MIN;
use super::{SavedSession, Session, Viewer};
use crate::persistence::share_link::{Link, join_sentences};
use crate::session::Document;
use crate::session::View;
use lightcone_diagram::{Axis, DetailLevel, KeptLanes, lane_order};
use lightcone_scenario::{Labs, Scenario};
use lightcone_spec::{ClockLabels, TIME_US_MAX};
use lightcone_trace::{NodeId, RecordId, RecordKind};

/// Records of a linked run simulated synchronously, in about 0.1 s. The rest is a long seek.
const LINK_SYNCHRONOUS_RECORDS_MAX: u32 = 200_000;
/// Largest window edge accepted, in microseconds: beyond any run.
const WINDOW_EDGE_MAX: f64 = (1u64 << 50) as f64;
pub(crate) const CLOCK_LABEL_NAMES: [(ClockLabels, &str); 5] = [
    (ClockLabels::None, "none"),
    (ClockLabels::Lamport, "lamport"),
    (ClockLabels::Vector, "vector"),
    (ClockLabels::Both, "both"),
    (ClockLabels::Own, "own"),
];
/// Levels of detail by their names in a link.
pub(crate) const DETAIL_NAMES: [(DetailLevel, &str); 6] = [
    (DetailLevel::EveryEvent, "1"),
    (DetailLevel::Summary, "0"),
    (DetailLevel::Automatic, "auto"),
    (DetailLevel::Rows, "overview"),
    (DetailLevel::Steps, "arrows"),
    (DetailLevel::Overview, "bars"),
];
/// Stands for the default window, which depends on the diagram's width.
const DEFAULT_WINDOW: &str = "usual";
/// Axes by their names in a link. New links use an axis's first name; `logical` is the command
/// line's.
pub(crate) const AXIS_NAMES: [(Axis, &str); 4] = [
    (Axis::Time, "time"),
    (Axis::Logical, "order"),
    (Axis::Logical, "logical"),
    (Axis::Story, "story"),
];
/// Whether an edited run is shown as rows, by the names in a link.
const DIRECTION_NAMES: [(bool, &str); 2] = [(false, "right"), (true, "down")];
const CLOSED_PANEL: &str = "closed";
/// The key of the selection.
pub(super) const SELECTION_KEY: &str = "i";

/// View settings as key-value pairs.
pub type ViewSettings = Vec<(String, String)>;

/// Applies one setting and returns whether its value is valid. It is also called, with `None`, for
/// a setting that is missing.
type SettingParser = fn(&mut Viewer, Option<&str>) -> bool;

/// The settings by key, in the order in which they are applied. The order matters: a change of axis
/// resets the window, for example.
const SETTING_PARSERS: [(&str, SettingParser); 18] = [
    ("l", apply_labels_setting),
    ("a", apply_axis_setting),
    ("p", migrations::apply_speed_setting),
    ("pace", apply_pace_setting),
    ("h", apply_hidden_setting),
    ("w", apply_window_setting),
    ("f", apply_follow_setting),
    ("o", apply_order_setting),
    ("c", apply_collapsed_setting),
    ("g", apply_groups_setting),
    ("dir", apply_kept_direction_setting),
    ("idle", apply_kept_hidden_setting),
    ("open", apply_kept_groups_setting),
    ("panel", apply_panel_setting),
    ("q", apply_search_setting),
    ("r", apply_detail_setting),
    ("d", migrations::apply_direction_setting),
    (SELECTION_KEY, apply_selection_setting),
];

impl Session {
    /// The state to store for a reload.
    pub(crate) fn snapshot_for_storage(&mut self, hash: String) -> SavedSession {
        self.store_detour_apart();
        let step = self.capture_undo_step(String::new());
        let at_us = step.at_us as u64;
        let position = step.position;
        let compared = self
            .document
            .comparison()
            .as_ref()
            .map(|comparison| (comparison.branch, comparison.variant.clone()));
        SavedSession {
            hash,
            tree: step.tree,
            at_us,
            position,
            view_settings: step.view_settings,
            compared,
        }
    }

    /// Restores a stored session, paused.
    pub(crate) fn from_saved(labs: Labs, saved: SavedSession) -> Session {
        let mut session = Session::new(labs, (*saved.tree.current().scenario).clone());
        session.document.set_tree(saved.tree);
        session.player.playback.pause();
        session.load_current_branch(saved.at_us as f64, Some(saved.position));
        let _ = session.viewer().apply_view_settings(&saved.view_settings);
        if let Some((other, variant)) = saved.compared {
            session.compare_with_variant(other, variant);
        }
        session
    }

    /// Opens a link's run at the link's time. Also returns a warning about invalid fields.
    pub(crate) fn from_link(
        labs: Labs,
        scenario: Scenario,
        link: &Link,
    ) -> (Session, Option<String>) {
        let mut session = Session::new(labs, scenario);
        if let Some(at_us) = link
            .value("t")
            .and_then(|t| t.parse().ok())
            .filter(|t| (1..=TIME_US_MAX).contains(t))
        {
            session.player.playback.pause();
            // The link's other fields refer to events before that time, so simulate those now.
            session
                .viewer()
                .cursor()
                .seek_time(at_us, LINK_SYNCHRONOUS_RECORDS_MAX);
            session.viewer().start_long_seek(at_us as f64);
        }
        let warning = session.apply_link_view(link);
        (session, warning)
    }

    /// Applies a link's view settings and moment. Returns a warning about invalid ones.
    pub(crate) fn apply_link_view(&mut self, link: &Link) -> Option<String> {
        let warning = self.apply_link_fields(|key| link.value(key));
        // Going to a moment may select its event. Keep the link's selection instead.
        let selected = self.view.selection.selected();
        let moment_warning = link
            .value("moment")
            .and_then(|name| self.viewer().seek_named_moment(&name).err());
        self.view.selection.set_selected(selected);
        let live_warning = apply_live_setting(self, link.value("live").as_deref());
        join_sentences([warning, moment_warning, live_warning])
    }

    /// Applies a link's built-in scenario, branch name, position and view. Returns a warning about
    /// invalid view settings.
    pub(crate) fn apply_link_fields(
        &mut self,
        value: impl Fn(&str) -> Option<String>,
    ) -> Option<String> {
        let spec = self.lab().spec();
        if let Some(builtin) = value("b").and_then(|id| spec.scenario(&id))
            && let Ok(origin) = self.labs().parse(&builtin.json())
        {
            self.document.set_origin(builtin.id, origin);
        }
        if let Some(name) = value("n") {
            self.document.name_current_branch(&name);
        }
        if let Some(position) = value("e").and_then(|e| e.parse::<u32>().ok()) {
            self.on_run_replaced(self.player.playback.view_us(), Some(position));
        }
        let view_settings: ViewSettings = SETTING_PARSERS
            .iter()
            .filter_map(|(key, _)| value(key).map(|v| (key.to_string(), v)))
            .collect();
        if view_settings.is_empty() {
            None
        } else {
            self.viewer().apply_view_settings(&view_settings)
        }
    }

    /// A link's fields other than the scenario and the time.
    pub(crate) fn link_fields(&self) -> ViewSettings {
        let mut pairs = ViewSettings::new();
        let mut put = |key: &str, value: String| pairs.push((key.to_string(), value));
        if let Some(builtin) = self.document.tree().builtin_id
            && self.run().scenario().builtin().is_none()
        {
            put("b", builtin.to_string());
        }
        // The time alone does not give the position if the cursor is between simultaneous records.
        if self
            .run()
            .trace()
            .count_until(self.player.playback.now_us())
            != self.run().position()
        {
            put("e", self.run().position().to_string());
        }
        let branch = self.document.tree().current();
        if branch.parent.is_some() || self.document.tree().branches().len() > 1 {
            put("n", branch.name.clone());
        }
        pairs.extend(self.view_settings());
        pairs
    }

    /// The view settings. Always: `l` clock labels, `a` axis, `w` window, `f` follow, `h` hidden
    /// kinds. Unless default: `pace`, `o` lane order, `c` collapsed lanes, `g`
    /// toggled groups, `r` detail, `q` search, `i` selection. For an edited run: `dir` its
    /// direction, `idle` its hidden lanes, `open` its expanded groups, `panel` whether its script is
    /// shown.
    pub fn view_settings(&self) -> ViewSettings {
        let labels = name_of(&CLOCK_LABEL_NAMES, self.view.detail.clock_labels());
        let axis = name_of(&AXIS_NAMES, self.view.viewport.axis());
        let mut pairs = vec![
            ("l", labels.to_string()),
            ("a", axis.to_string()),
            (
                "w",
                if self.shows_rows()
                    || self.view.viewport.window() == self.view.viewport.default_window(self.run())
                {
                    DEFAULT_WINDOW.into()
                } else {
                    format!(
                        "{},{}",
                        self.view.viewport.window().0,
                        self.view.viewport.window().1
                    )
                },
            ),
            (
                "f",
                u8::from(self.view.viewport.follows_cursor()).to_string(),
            ),
            ("h", self.view.detail.hidden_kinds().join(",")),
        ];

        let selected: Vec<String> = self
            .view
            .selection
            .selected()
            .iter()
            .flatten()
            .map(u32::to_string)
            .collect();
        // A run that has been live has a time axis, but it reopens as an ordinary run.
        let direction = self.view.kept_direction().map_or("", |is_rows| {
            name_of(&DIRECTION_NAMES, is_rows && !self.player.has_been_live())
        });
        let panel = if self.view.hides_script {
            CLOSED_PANEL
        } else {
            ""
        };
        let kept = self.view.lane_settings.kept.clone().unwrap_or_default();
        let optional = [
            (
                "pace",
                if self.player.playback.pace() == 1.0 {
                    String::new()
                } else {
                    self.player.playback.pace().to_string()
                },
            ),
            ("o", format_lanes(self.view.lane_settings.order())),
            ("c", format_lanes(self.view.lane_settings.collapsed())),
            ("g", format_lanes(self.view.lane_settings.toggled_groups())),
            ("dir", direction.into()),
            ("panel", panel.into()),
            ("idle", format_lanes(&kept.hidden)),
            ("open", format_lanes(&kept.expanded)),
            ("r", self.view.detail_setting().into()),
            (
                "q",
                self.view
                    .search
                    .as_ref()
                    .map_or_else(String::new, |f| f.text().into()),
            ),
            (SELECTION_KEY, selected.join(",")),
        ];
        pairs.extend(optional.into_iter().filter(|(_, value)| !value.is_empty()));
        pairs
            .into_iter()
            .map(|(key, value)| (key.to_string(), value))
            .collect()
    }
}

/// Returns a warning if the value is invalid.
fn apply_live_setting(s: &mut Session, value: Option<&str>) -> Option<String> {
    match value? {
        "0" => {}
        "1" => s.keep_running(),
        "requests" => s.set_sending_requests(true),
        _ => return Some("The link's “live” was ignored: it must be 0, 1 or requests.".into()),
    }
    // Going live is the link's wish, and no change of the user's.
    s.forget_origin();
    None
}

impl View {
    /// The value of `r`, or an empty text to leave it out. A zoomed view always gets one, because
    /// it would otherwise be read as an older link.
    fn detail_setting(&self) -> &'static str {
        let is_default =
            self.detail.chosen_level() == DetailLevel::Automatic && !self.viewport.is_zoomed();
        if is_default {
            ""
        } else {
            name_of(&DETAIL_NAMES, self.detail.chosen_level())
        }
    }
}

impl Document {
    /// Parses 1-based lane numbers. Also returns whether all are valid and distinct.
    fn parse_lanes(&self, value: Option<&str>) -> (Vec<NodeId>, bool) {
        let mut lanes = Vec::new();
        let mut is_valid = true;
        for text in value
            .unwrap_or_default()
            .split(',')
            .filter(|text| !text.is_empty())
        {
            let lane = text.parse::<NodeId>().ok().and_then(|n| n.checked_sub(1));
            match lane.filter(|&n| usize::from(n) < self.run().names().len() && !lanes.contains(&n))
            {
                Some(lane) => lanes.push(lane),
                None => is_valid = false,
            }
        }
        (lanes, is_valid)
    }

    pub(super) fn moments(&self) -> Moments<'_> {
        Moments {
            run: self.run(),
            index: self.index(),
            builtin_id: self.tree().builtin_id,
        }
    }
}

impl Viewer<'_> {
    /// Simulates ahead to find key moments, unless they are scripted.
    pub(crate) fn find_moments(&mut self) {
        if self.document.moments().scripted_chapters().is_empty() {
            self.simulate_ahead();
        }
    }

    /// Goes to a moment given by an event's id, by its 1-based number or by part of its label.
    pub(crate) fn seek_named_moment(&mut self, query: &str) -> Result<(), String> {
        if let Some(id) = self.record_with_id(query) {
            self.inspect_record(id);
            return Ok(());
        }
        self.find_moments();
        let moment = self.document.moments().find(query)?;
        match moment.record {
            Some(id) => self.inspect_record(id),
            None => self.pause_at(moment.at_us as f64),
        }
        Ok(())
    }

    /// Finds the event `KIND.PROCESS.N` or `KIND.N`. Its parts come from the trace format, so
    /// rewording cannot break it.
    fn record_with_id(&mut self, id: &str) -> Option<RecordId> {
        let (event, n) = id.trim().rsplit_once('.')?;
        let n = n.parse::<usize>().ok()?.checked_sub(1)?;
        let (kind, process) = event
            .split_once('.')
            .map_or((event, None), |(kind, process)| (kind, Some(process)));
        let kind = RecordKind::ALL
            .into_iter()
            .find(|candidate| candidate.name() == kind)?;
        self.simulate_ahead();
        let trace = self.run().trace();
        let names = self.run().names();
        let matches = |id: &RecordId| {
            let record = trace.record(*id);
            let name = names.get(usize::from(record.node)).map(String::as_str);
            record.kind == kind && (process.is_none() || name == process)
        };
        trace.ids().filter(matches).nth(n)
    }

    /// Applies view settings. Skips invalid ones and returns a warning that lists them.
    pub fn apply_view_settings(&mut self, settings: &ViewSettings) -> Option<String> {
        let value = |key: &str| {
            settings
                .iter()
                .find(|(k, _)| k == key)
                .map(|(_, v)| v.as_str())
        };
        migrations::supply_missing_axis(self, &value);
        let is_valid = SETTING_PARSERS.map(|(key, apply)| apply(self, value(key)));
        migrations::supply_missing_detail(self, &value);
        self.update_framing();
        // The default window may be narrower than on the sender's screen, and so miss the cursor.
        if value("w") == Some(DEFAULT_WINDOW) && !self.view.viewport.contains(self.cursor_units()) {
            self.keep_cursor_in_view();
        }
        let invalid = SETTING_PARSERS
            .iter()
            .zip(is_valid)
            .filter(|(_, is_valid)| !is_valid);
        let invalid: Vec<String> = invalid
            .map(|((key, _), _)| format!("“{key}={}”", value(key).unwrap_or_default()))
            .collect();
        if invalid.is_empty() {
            return None;
        }
        Some(format!(
            "Part of the link is invalid and was ignored: {}.",
            invalid.join(", ")
        ))
    }
}

fn apply_labels_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    let parsed = parse_name(&CLOCK_LABEL_NAMES, value);
    let parsed = parsed.filter(|l| *l != ClockLabels::Own || s.lab().spec().own_clock.is_some());
    if let Some(labels) = parsed {
        s.view_mut().detail.set_clock_labels(labels);
    }
    parsed.is_some() || value.is_none()
}

fn apply_axis_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    let parsed = parse_name(&AXIS_NAMES, value);
    if let Some(axis) = parsed.filter(|axis| *axis != s.view.viewport.axis()) {
        s.view_mut().viewport.set_axis(axis);
        s.reset_window();
    }
    parsed.is_some() || value.is_none()
}

fn apply_pace_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    let parsed = value
        .and_then(|pace| pace.parse::<f64>().ok())
        .filter(|pace| *pace > 0.0);
    if let Some(pace) = parsed {
        s.player_mut().playback.set_pace(pace);
    }
    parsed.is_some() || value.is_none()
}

fn apply_hidden_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    let Some(names) = value else { return true };
    s.cursor().update_index();
    let (view, document) = s.view_and_document();
    view.detail
        .set_hidden_kinds(document.run(), document.index(), names);
    names
        .split(',')
        .all(|name| name.is_empty() || s.view.detail.hidden_kinds().contains(&name))
}

fn apply_window_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    if value == Some(DEFAULT_WINDOW) {
        s.reset_window();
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
    if let Some(window) = parsed {
        s.view_mut().viewport.restore_window(window);
    }
    parsed.is_some() || value.is_none()
}

fn apply_follow_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    s.view_mut().viewport.set_follows_cursor(value != Some("0"));
    value.is_none_or(|f| f == "0" || f == "1")
}

fn apply_order_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    let (first, is_valid) = s.document.parse_lanes(value);
    s.view_mut().lane_settings.set_order(Vec::new());
    if !first.is_empty() {
        s.set_lane_order(lane_order(s.run().names().len(), &first));
    }
    is_valid
}

fn apply_collapsed_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    let (collapsed, is_valid) = s.document.parse_lanes(value);
    s.view_mut().lane_settings.set_collapsed(collapsed);
    is_valid
}

fn apply_groups_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    let (toggled, is_valid) = s.document.parse_lanes(value);
    s.view_mut().lane_settings.set_toggled_groups(toggled);
    is_valid
}

fn apply_kept_direction_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    let parsed = parse_name(&DIRECTION_NAMES, value);
    s.view_mut().lane_settings.kept = parsed.map(|_| KeptLanes::default());
    if let Some(is_rows) = parsed {
        s.view_mut().restore_direction(is_rows);
    }
    parsed.is_some() || value.is_none()
}

fn apply_kept_hidden_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    let (hidden, is_valid) = s.document.parse_lanes(value);
    if let Some(kept) = &mut s.view_mut().lane_settings.kept {
        kept.hidden = hidden;
    }
    is_valid
}

fn apply_kept_groups_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    let (expanded, is_valid) = s.document.parse_lanes(value);
    if let Some(kept) = &mut s.view_mut().lane_settings.kept {
        kept.expanded = expanded;
    }
    is_valid
}

fn apply_panel_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    s.view_mut().hides_script = value == Some(CLOSED_PANEL);
    value.is_none_or(|value| value == CLOSED_PANEL)
}

fn apply_search_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    // Every query counts as valid here, because the search field shows its own errors.
    s.start_search(value.unwrap_or_default().into());
    s.refresh_tools();
    true
}

fn apply_detail_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    let parsed = parse_name(&DETAIL_NAMES, value);
    s.view_mut().detail.choose_level(parsed.unwrap_or_default());
    parsed.is_some() || value.is_none()
}

/// Selects one or two events by id, ignoring unknown ids.
fn apply_selection_setting(s: &mut Viewer, value: Option<&str>) -> bool {
    let Some(value) = value else { return true };
    let ids: Vec<Option<RecordId>> = value.split(',').map(|id| id.parse().ok()).collect();
    let existing_id = |index: usize| {
        ids.get(index)
            .copied()
            .flatten()
            .filter(|&id| id < s.run().trace().len())
    };
    let selected = match (existing_id(0), existing_id(1)) {
        (None, second) => [second, None],
        both => both.into(),
    };
    s.view_mut().selection.set_selected(selected);
    ids.len() <= 2 && ids.iter().all(Option::is_some)
}

/// Lanes as numbers, counted from 1.
fn format_lanes(lanes: &[NodeId]) -> String {
    lanes
        .iter()
        .map(|lane| (lane + 1).to_string())
        .collect::<Vec<_>>()
        .join(",")
}

pub(crate) fn parse_name<T: Copy>(names: &[(T, &str)], text: Option<&str>) -> Option<T> {
    let (value, _) = names.iter().find(|(_, name)| text == Some(name))?;
    Some(*value)
}

pub(crate) fn name_of<T: PartialEq>(names: &[(T, &'static str)], value: T) -> &'static str {
    let entry = names.iter().find(|(other, _)| *other == value);
    entry.map_or("", |(_, name)| name)
}
