//! What the page and reports show of a state.

use super::{DynState, RecordsView};
use lightcone_base::table::TextTable;
use lightcone_trace::cards::Cards;
use lightcone_trace::debugger::{HandlerTrace, Variable};
use lightcone_trace::frame::{Badge, Band, Field, Panel};
use lightcone_trace::{NodeId, RecordId};

/// A part of [`DynProtocol`](super::DynProtocol).
pub trait DynViews {
    /// The values displayed for a process.
    fn fields(&self, protocol_state: &dyn DynState, node: NodeId) -> Vec<Field>;
    /// Whether the lab draws bands along its lanes.
    fn has_bands(&self) -> bool;
    /// A process's band; `None` if it has none or is down.
    fn band(&self, protocol_state: &dyn DynState, node: NodeId) -> Option<Band>;
    /// See [`Presentation::cards`](crate::Presentation::cards).
    fn cards(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        end: RecordId,
    ) -> Option<Cards>;
    /// The badges of processes in a frame.
    fn badges(&self, protocol_state: &dyn DynState) -> Vec<(NodeId, Vec<Badge>)>;
    /// The lab's views, which may also show the records before `until`.
    fn views(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        until: RecordId,
    ) -> Vec<Panel>;
    /// Like [`DynViews::views`], with all rows of the lab's table.
    fn unabridged_views(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        end: RecordId,
    ) -> Vec<Panel>;
    /// The lab's summary table of the records before `until`.
    fn sheet(&self, records: RecordsView<'_>, until: RecordId) -> Option<TextTable>;
    /// See [`ProgramHooks::variables`](crate::ProgramHooks::variables).
    fn variables(&self, protocol_state: &dyn DynState, node: NodeId) -> Vec<Variable>;
    /// See [`ProgramHooks::trace_last_handler`](crate::ProgramHooks::trace_last_handler).
    fn trace_last_handler(
        &self,
        protocol_state: &dyn DynState,
        node: NodeId,
    ) -> Option<(Vec<Variable>, HandlerTrace)>;
    /// See [`ProgramHooks::handler_findings`](crate::ProgramHooks::handler_findings).
    fn handler_findings(&self, protocol_state: &dyn DynState, node: NodeId) -> Vec<String>;
}
