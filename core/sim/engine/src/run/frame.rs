//! The state at a run's cursor, as plain data.

use super::Run;
use crate::sim::World;
use lightcone_base::sort::sort_by_key;
use lightcone_base::table::TextTable;
use lightcone_protocol::{DynamicRole, LaneRequest, Reading, Situation, TimingAdvice};
use lightcone_spec::{Delay, LinkChange, ProgramError};
use lightcone_trace::cards::Cards;
use lightcone_trace::frame::{
    Cell, Frame, InFlightFrame, LinkFrame, NetworkFrame, Panel, ProcessFrame, RuleFrame, TimerFrame,
};
use lightcone_trace::{NONE, NodeId, RecordKind};

/// Maximum number of rows shown of the lab's table. Exports contain all rows.
const ROWS_MAX: usize = 40;

/// The end of a table as a panel.
fn last_rows_panel(table: TextTable) -> Panel {
    let mut says = table.says;
    let count = table.rows.len();
    if count > ROWS_MAX {
        says += &format!(" Showing the last {ROWS_MAX} of {count} rows.");
    }
    let row = |cells: Vec<String>| {
        let mut cells = cells.into_iter();
        (
            cells.next().unwrap_or_default(),
            cells.map(Cell::plain).collect(),
        )
    };
    let shown = table.rows.into_iter().skip(count.saturating_sub(ROWS_MAX));
    Panel::Table {
        title: table.title,
        says,
        columns: table.columns.into_iter().skip(1).collect(),
        rows: shown.map(row).collect(),
    }
}

impl Run {
    /// The state at the cursor, without the lab's [`panels`](Run::panels). A process's `name` is
    /// its id; other texts have display names.
    pub fn frame(&self) -> Frame {
        let world = self.cursor();
        let machine = &self.store.machine;
        let violated = |rule: &str| {
            world
                .violations
                .iter()
                .find(|v| v.rule == rule)
                .map(|v| v.record)
        };
        let rules = machine.spec().rules.iter();
        let rules = rules.map(|r| RuleFrame {
            rule: r.name.into(),
            violated: violated(r.name),
        });
        let mut processes: Vec<ProcessFrame> = (0..world.processes.len())
            .map(|i| self.process_frame(world, i))
            .collect();
        for (node, badges) in machine.badges(&*world.protocol_state) {
            processes[usize::from(node)].badges = badges;
        }
        Frame {
            position: world.record_count,
            event: world.record_count.checked_sub(1),
            at_us: world.now_us,
            mid_step: world.is_mid_step(),
            processes,
            in_flight: self.flight_frames(world),
            network: self.network_frame(world),
            rules: rules.collect(),
        }
    }

    /// The [`views`](Run::views) for programs, with ids in place of the user's names.
    pub fn panels(&self) -> Vec<Panel> {
        self.with_ids().views()
    }

    /// What the page and reports show of the lab at the cursor. The form may change between
    /// releases. Not cached: call it only for display.
    pub fn views(&self) -> Vec<Panel> {
        let machine = &self.store.machine;
        let mut views = machine.views(
            &*self.cursor().protocol_state,
            self.store.records(),
            self.position(),
        );
        let view_ids = self.scenario().lab.script_profile().view_ids;
        let has_summary = view_ids.iter().any(|(id, _)| *id == machine.spec().sheet);
        if !has_summary {
            views.extend(self.summary_table().map(last_rows_panel));
        }
        views
    }

    /// What each process holds at the cursor, if the lab has cards. Like [`views`](Run::views), they
    /// may change between releases.
    pub fn cards(&self) -> Option<Cards> {
        self.store.machine.cards(
            &*self.cursor().protocol_state,
            self.store.records(),
            self.position(),
        )
    }

    /// The view that the lab's assignments ask for, with all its rows up to the cursor.
    pub fn unabridged_table(&self) -> Option<Panel> {
        let machine = &self.store.machine;
        let id = Some(machine.spec().screen.table).filter(|id| !id.is_empty())?;
        let title = self.scenario.lab.script_profile().view_title(id);
        let views = machine.unabridged_views(
            &*self.cursor().protocol_state,
            self.store.records(),
            self.position(),
        );
        views.into_iter().find(|view| view.title() == title)
    }

    /// The lab's summary table up to the cursor, if it has one.
    pub fn summary_table(&self) -> Option<TextTable> {
        self.store
            .machine
            .sheet(self.store.records(), self.position())
    }

    /// The processes that have a role at the cursor.
    pub fn processes_in_role(&self, role: DynamicRole) -> Vec<NodeId> {
        self.store
            .machine
            .processes_in_role(&*self.cursor().protocol_state, role)
    }

    /// The one-click situations offered at the cursor.
    pub fn situations(&self) -> Vec<Situation> {
        self.store
            .machine
            .situations(&*self.cursor().protocol_state)
    }

    /// The mean delay of the network at the cursor.
    pub fn mean_delay_us(&self) -> u64 {
        self.cursor().network.default_settings().delay.mean_us()
    }

    /// The requests that make sense for a process at the cursor.
    pub fn lane_requests(&self, node: NodeId) -> Vec<LaneRequest> {
        let machine = &self.store.machine;
        let mut requests = machine.lane_requests(&*self.cursor().protocol_state, node);
        requests.retain(|request| {
            let operation = machine.spec().operation(request.operation);
            operation.is_some_and(|operation| operation.is_taken_by(self.role(node)))
        });
        requests
    }

    /// Predicts how the settings behave on the network at the cursor.
    pub fn timing_advice(&self) -> Option<TimingAdvice> {
        self.store
            .machine
            .outlook(self.cursor().network.default_settings())
    }

    /// The lab's metrics at the cursor.
    pub fn metrics(&self) -> Vec<(&'static str, u64)> {
        self.store.machine.metrics_after_idling(
            &*self.cursor().protocol_state,
            self.now_us(),
            self.idle_until_us(),
        )
    }

    pub(crate) fn readings(&self) -> Vec<Reading> {
        let state = &*self.cursor().protocol_state;
        self.store.machine.readings(state, self.idle_until_us())
    }

    /// The time at the cursor, or the later time that the last seek asked for, within the scenario.
    /// A cluster that is down has no events to move the time, but its outage continues.
    fn idle_until_us(&self) -> u64 {
        let sought_us = self
            .last_time_seek
            .filter(|seek| seek.position == self.position())
            .map_or(0, |seek| seek.at_us);
        sought_us.min(self.scenario.until_us).max(self.now_us())
    }

    fn process_frame(&self, world: &World, index: usize) -> ProcessFrame {
        let process = &world.processes[index];
        let machine = &self.store.machine;
        let fields = machine.fields(&*world.protocol_state, index as NodeId);
        let timers = process.armed_timers().map(|t| TimerFrame {
            name: machine.timer_name(t.timer).into(),
            armed_us: t.armed_us,
            due_us: t.due_us,
        });
        ProcessFrame {
            name: machine.names()[index].clone(),
            role: machine.roles()[index].into(),
            status: process.status,
            lamport: process.lamport,
            vector: world.clock(index).to_vec(),
            fields,
            band: process.band,
            timers: timers.collect(),
            waiting: process.waiting_input_count(),
            badges: Vec::new(),
        }
    }

    fn flight_frames(&self, world: &World) -> Vec<InFlightFrame> {
        let mut flights: Vec<InFlightFrame> = world
            .in_flight()
            .map(|f| {
                let is_ack = f.message == NONE;
                InFlightFrame {
                    message: (!is_ack).then_some(f.message),
                    copy: f.copy,
                    from: f.from,
                    to: f.to,
                    n: if is_ack {
                        0
                    } else {
                        self.store.trace.message(f.message).n
                    },
                    sent_us: f.sent_us,
                    arrive_us: f.arrive_us,
                    label: if is_ack {
                        "ack".into()
                    } else {
                        self.display_message_label(f.message)
                    },
                    link: is_ack || self.store.trace.record(f.origin).kind == RecordKind::Link,
                    origin: f.origin,
                }
            })
            .collect();
        sort_by_key(&mut flights, |f| {
            (f.message.is_none(), f.message, f.copy, f.origin)
        });
        flights
    }

    fn network_frame(&self, world: &World) -> NetworkFrame {
        let settings = world.network.default_settings();
        let n = world.processes.len();
        let mut blocked = Vec::new();
        let mut links = Vec::new();
        for (from, to) in (0..n).flat_map(|from| (0..n).map(move |to| (from, to))) {
            let overrides = world.network.link_overrides(from, to);
            let from = from as u16;
            let to = to as u16;
            if overrides.blocked == Some(true) {
                blocked.push((from, to));
            }
            let other_overrides = LinkChange {
                blocked: None,
                ..overrides
            };
            if other_overrides != LinkChange::default() {
                let LinkChange {
                    delay,
                    loss_ppm,
                    duplicate_ppm,
                    fifo,
                    ..
                } = overrides;
                links.push(LinkFrame {
                    from,
                    to,
                    delay: delay.map(Delay::json),
                    loss_ppm,
                    duplicate_ppm,
                    fifo,
                });
            }
        }
        NetworkFrame {
            delay: settings.delay.json(),
            loss_ppm: settings.loss_ppm,
            duplicate_ppm: settings.duplicate_ppm,
            fifo: settings.fifo,
            groups: world.network.groups().map(<[u16]>::to_vec),
            blocked,
            links,
        }
    }
}

/// The first exception in the user's program before the cursor.
pub fn raised_error(run: &Run) -> Option<&ProgramError> {
    run.store
        .machine
        .raised_error(&*run.cursor().protocol_state)
}
