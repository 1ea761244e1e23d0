//! Where the lanes and steps of a log lie in a viewport, or in one row of a figure.

use super::{LogGeometry, LogViewport};
use crate::layout::painter::{
    CONCURRENT_ALPHA, Font, NameColumn, Painter, RIGHT_MARGIN, RULER_HEIGHT, TICK_GAP, stack_lanes,
};
use crate::scene::theme::ColourRole;
use crate::scene::{GapHitbox, Point, Rect};
use lightcone_execution::{Band, ClockKind, EventOrder, Execution};
use lightcone_trace::hints::Hue;
use std::ops::RangeInclusive;

/// Distance of a collapsed lane from the next one.
const COLLAPSED_PX: f32 = 26.0;
/// The most room that labels need beyond the outer lanes.
const LANE_MARGIN_MAX_PX: f32 = 72.0;
/// Steps between ticks. A multiple is used if the ticks would otherwise be too close.
const TICK_STEPS: u32 = 5;
/// The least distance between ticks that show step numbers, and between those that show times.
const NUMBER_TICK_PX: f32 = 60.0;
const TIME_TICK_PX: f32 = 130.0;

/// What all rows of a picture share.
pub(super) struct HostLanes<'a> {
    execution: &'a Execution,
    pub(super) names: NameColumn,
    /// The bands of each host.
    pub(super) bands: Vec<Vec<&'a Band>>,
}

impl HostLanes<'_> {
    pub(super) fn new(execution: &Execution, width: f32) -> HostLanes<'_> {
        let mut bands = vec![Vec::new(); execution.hosts.len()];
        for band in &execution.bands {
            let host = execution.events[band.event as usize].host;
            bands[host as usize].push(band);
        }
        HostLanes {
            execution,
            names: NameColumn::new(
                &Vec::from_iter(execution.hosts.iter().map(String::as_str)),
                width,
            ),
            bands,
        }
    }
}

/// The part of a log that is in a viewport, or in one row of a figure.
pub(super) struct LogRow<'a> {
    pub(super) log: &'a LogGeometry,
    pub(super) execution: &'a Execution,
    pub(super) viewport: &'a LogViewport<'a>,
    pub(super) shared: &'a HostLanes<'a>,
    /// The hosts that have a lane, ascending.
    hosts: Vec<u32>,
    /// The y coordinate of the lane of each of `hosts`.
    pub(super) lanes: Vec<f32>,
    pub(super) plot: Rect,
    /// The part that scrolls.
    pub(super) clip: Rect,
    /// The height that shows all lanes.
    pub(super) full_height: f32,
    /// Whether the axis has made room for all labels.
    pub(super) is_figure: bool,
}

impl<'a> LogRow<'a> {
    pub(super) fn new(
        log: &'a LogGeometry,
        shared: &'a HostLanes<'a>,
        viewport: &'a LogViewport<'a>,
    ) -> Self {
        let hosts = (0..shared.bands.len() as u32).collect();
        let margin_px = (viewport.lane_px / 2.0).clamp(COLLAPSED_PX, LANE_MARGIN_MAX_PX);
        LogRow {
            is_figure: false,
            ..LogRow::of_row(log, shared, viewport, hosts, margin_px)
        }
    }

    pub(super) fn of_row(
        log: &'a LogGeometry,
        shared: &'a HostLanes<'a>,
        viewport: &'a LogViewport<'a>,
        hosts: Vec<u32>,
        margin_px: f32,
    ) -> Self {
        let distance = |host| {
            if viewport.collapsed.contains(host) {
                COLLAPSED_PX
            } else {
                viewport.lane_px
            }
        };
        let top = RULER_HEIGHT + margin_px;
        let mut lanes = stack_lanes(top, hosts.iter().map(distance));
        let (width, height) = viewport.size;
        let left = shared.names.width;
        let full_height = lanes.last().unwrap_or(&top) + margin_px;
        // Centre the lanes as if all were open, so that a name stays under the pointer that
        // collapses it.
        let open_height =
            full_height + viewport.collapsed.len() as f32 * (viewport.lane_px - COLLAPSED_PX);
        let shift = ((height - open_height) / 2.0)
            .min(2.0 * viewport.lane_px)
            .max(0.0)
            - viewport.scroll.1;
        for y in &mut lanes {
            *y += shift;
        }
        let plot = Rect {
            x: left,
            y: RULER_HEIGHT,
            w: (width - left - RIGHT_MARGIN).max(0.0),
            h: (height - RULER_HEIGHT).max(0.0),
        };
        LogRow {
            log,
            execution: shared.execution,
            viewport,
            shared,
            hosts,
            lanes,
            plot,
            clip: plot.padded(4.0, 0.0),
            full_height,
            is_figure: true,
        }
    }

    pub(super) fn is_collapsed(&self, host: u32) -> bool {
        self.viewport.collapsed.contains(&host)
    }

    /// Converts step widths to an x coordinate.
    pub(super) fn x(&self, place: f32) -> f32 {
        self.plot.x + ((place - 0.5) * self.viewport.step_px - self.viewport.scroll.0)
    }

    pub(super) fn y(&self, host: u32) -> f32 {
        self.lanes[self
            .hosts
            .binary_search(&host)
            .expect("a row has the lanes of its events and arrows")]
    }

    /// The hosts whose lanes are in view, with their positions.
    pub(super) fn visible_lanes(&self) -> impl Iterator<Item = (u32, f32)> {
        self.hosts
            .iter()
            .copied()
            .zip(self.lanes.iter().copied())
            .filter(|(_, y)| self.clip.contains((self.plot.x, *y)))
    }

    pub(super) fn event_position(&self, event: u32) -> Point {
        (
            self.x(self.log.place_of(self.log.step(event))),
            self.y(self.execution.events[event as usize].host),
        )
    }

    /// The colour and opacity of an event.
    pub(super) fn event_style(&self, event: u32) -> (ColourRole, f32) {
        let own = ColourRole::Text;
        match self.viewport.chosen[0] {
            None => (own, 1.0),
            Some(selected) if selected == event => (own, 1.0),
            Some(selected) if self.execution.is_before(event, selected) => {
                (ColourRole::ink(Hue::Blue), 1.0)
            }
            Some(selected) if self.execution.is_before(selected, event) => {
                (ColourRole::ink(Hue::Green), 1.0)
            }
            Some(_) => (own, CONCURRENT_ALPHA),
        }
    }

    /// Draws each gap as a grey column with its number of events.
    fn draw_gaps(&self, painter: &mut Painter, steps: &RangeInclusive<u32>) {
        let gaps = &self.log.axis.gaps;
        let later = &gaps[gaps.partition_point(|gap| gap.to < *steps.start())..];
        for gap in later.iter().take_while(|gap| gap.from <= *steps.end()) {
            // An expanded gap keeps a mark at its start, so that it can be collapsed again.
            let (place, w) = if gap.expanded {
                (self.log.place_of(gap.from) - 0.5, 4.0)
            } else {
                let first_visible = gap.from.max(*steps.start());
                (
                    self.log.place_of(first_visible),
                    self.viewport.step_px.min(28.0),
                )
            };
            let x = self.x(place);
            if !self.plot.contains((x, self.plot.y)) {
                continue;
            }
            painter.draw_fold(Rect {
                x: x - w / 2.0,
                w,
                ..self.plot
            });
            let count = self.log.events_in(&(gap.from..=gap.to)).len();
            let label = if gap.expanded {
                format!("› {count} ‹")
            } else {
                format!("{count} events")
            };
            let half = Font::SMALL.width(&label) / 2.0 + 4.0;
            let rect = Rect {
                x: x - half,
                y: 0.0,
                w: 2.0 * half,
                h: RULER_HEIGHT + 14.0,
            };
            painter.scene.folds.push(GapHitbox {
                from_us: u64::from(gap.from),
                rect,
            });
            painter.write_in_ruler(x, label);
        }
    }

    /// A time that is true of all events in a column, which need not be simultaneous.
    fn time_label(&self, column: &[u32]) -> Option<String> {
        let mut events = column
            .iter()
            .map(|n| &self.execution.events[*n as usize])
            .filter(|event| event.time().is_some());
        let earliest = events
            .clone()
            .min_by_key(|event| event.time_us())?
            .short_time()?;
        if events.all(|event| event.short_time() == Some(earliest)) {
            Some(earliest.into())
        } else {
            Some(format!("from {earliest}"))
        }
    }

    /// Draws step numbers or times, lanes and host names.
    pub(super) fn draw_background(&self, painter: &mut Painter, steps: &RangeInclusive<u32>) {
        self.draw_gaps(painter, steps);
        // The times of a trace come from clocks that may disagree. So label the ticks with times
        // only if the order of the events was inferred from those times.
        let has_times = self.execution.order == EventOrder::Times
            && self.execution.clocks == ClockKind::Inferred;
        let distance_px = if has_times {
            TIME_TICK_PX
        } else {
            NUMBER_TICK_PX
        };
        let multiple = (distance_px / (TICK_STEPS as f32 * self.viewport.step_px)).ceil();
        let every = TICK_STEPS.saturating_mul(multiple.max(1.0) as u32);
        let first = if self.is_figure { *steps.start() } else { 1 };
        for step in steps
            .clone()
            .filter(|step| *step == first || step.is_multiple_of(every))
        {
            let events = self.log.events_in(&(step..=step));
            if events.is_empty() {
                continue;
            }
            let time = if has_times {
                self.time_label(events)
            } else {
                None
            };
            let label = match time {
                Some(time) => Font::SMALL.truncate(&time, distance_px),
                None if step == first => format!("step {step}"),
                None => step.to_string(),
            };
            if self.log.axis.collapsed_gap_at(step).is_none() {
                painter.draw_tick(self.x(self.log.place_of(step)), label, TICK_GAP);
            }
        }
        let end = self
            .x(self.log.length() + 0.5)
            .clamp(self.plot.x, self.plot.right());
        for (host, y) in self.visible_lanes() {
            painter.draw_named_lane(&self.shared.names, host as usize, y, end);
        }
        painter.finish_background();
    }
}
