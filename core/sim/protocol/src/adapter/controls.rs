//! Implements [`DynControls`] for any lab.

use super::ProtocolAdapter;
use crate::erased::DynControls;
use crate::erased::DynState;
use crate::{DynamicRole, LaneRequest, Presentation, Situation, TimingAdvice, TrafficRequest};
use lightcone_spec::{LinkSettings, Value};
use lightcone_trace::{NodeId, TimerId};

impl<P: Presentation> DynControls for ProtocolAdapter<P> {
    fn situations(&self, protocol_state: &dyn DynState) -> Vec<Situation> {
        P::situations(&self.ctx, &Self::process_views(protocol_state))
    }

    fn lane_requests(&self, protocol_state: &dyn DynState, node: NodeId) -> Vec<LaneRequest> {
        P::lane_requests(&Self::process_views(protocol_state)[usize::from(node)])
    }

    fn traffic_pattern(
        &self,
        protocol_state: &dyn DynState,
        running: &[NodeId],
        turn: usize,
    ) -> Option<Vec<TrafficRequest>> {
        let processes = Self::process_views(protocol_state);
        P::traffic_pattern(&self.ctx, &processes, running, turn)
    }

    fn random_argument(
        &self,
        operation: &'static str,
        param: &'static str,
        bits: u64,
    ) -> Option<Value> {
        P::random_argument(&self.ctx, operation, param, bits)
    }

    fn processes_in_role(&self, protocol_state: &dyn DynState, role: DynamicRole) -> Vec<NodeId> {
        let processes = (0..).zip(Self::process_views(protocol_state));
        processes
            .filter(|(_, process)| (P::EXTENSIONS.has_role)(process, role))
            .map(|(node, _)| node)
            .collect()
    }

    fn reports_routine(&self) -> bool {
        P::EXTENSIONS.routine_period_us.is_some()
    }

    fn routine_period_us(
        &self,
        protocol_state: &dyn DynState,
        timers: &[TimerId],
        now_us: u64,
        delay_us_max: u64,
    ) -> Option<u64> {
        let timers = Vec::from_iter(timers.iter().map(|&timer| self.timer(timer)));
        let processes = Self::process_views(protocol_state);
        P::EXTENSIONS.routine_period_us?(&self.ctx, &processes, &timers, now_us, delay_us_max)
    }

    fn setup_warnings(&self) -> Vec<String> {
        (P::EXTENSIONS.setup_warnings)(&self.ctx)
    }

    fn outlook(&self, link: LinkSettings) -> Option<TimingAdvice> {
        (P::EXTENSIONS.timing_advice)(self.display_ctx(), link)
    }
}
