//! What menus, scripts and searches ask before they act.

use super::DynState;
use crate::{DynamicRole, LaneRequest, Situation, TimingAdvice, TrafficRequest};
use lightcone_spec::{LinkSettings, Value};
use lightcone_trace::{NodeId, TimerId};

/// A part of [`DynProtocol`](super::DynProtocol).
pub trait DynControls {
    /// The one-click situations offered in this state.
    fn situations(&self, protocol_state: &dyn DynState) -> Vec<Situation>;
    /// The [`Presentation::lane_requests`](crate::Presentation::lane_requests) of a process.
    fn lane_requests(&self, protocol_state: &dyn DynState, node: NodeId) -> Vec<LaneRequest>;
    /// See [`Presentation::traffic_pattern`](crate::Presentation::traffic_pattern).
    fn traffic_pattern(
        &self,
        protocol_state: &dyn DynState,
        running: &[NodeId],
        turn: usize,
    ) -> Option<Vec<TrafficRequest>>;
    /// See [`Presentation::random_argument`](crate::Presentation::random_argument).
    fn random_argument(
        &self,
        operation: &'static str,
        param: &'static str,
        bits: u64,
    ) -> Option<Value>;
    /// See [`Extensions::has_role`](crate::Extensions::has_role).
    fn processes_in_role(&self, protocol_state: &dyn DynState, role: DynamicRole) -> Vec<NodeId>;
    /// Whether [`DynControls::routine_period_us`] can return anything.
    fn reports_routine(&self) -> bool;
    /// See [`Extensions::routine_period_us`](crate::Extensions::routine_period_us).
    fn routine_period_us(
        &self,
        protocol_state: &dyn DynState,
        timers: &[TimerId],
        now_us: u64,
        delay_us_max: u64,
    ) -> Option<u64>;
    /// See [`Extensions::setup_warnings`](crate::Extensions::setup_warnings).
    fn setup_warnings(&self) -> Vec<String>;
    /// Predicts how the settings behave on links with this rule.
    fn outlook(&self, link: LinkSettings) -> Option<TimingAdvice>;
}
