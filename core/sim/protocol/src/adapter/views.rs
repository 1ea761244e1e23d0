//! Implements [`DynViews`] for any lab.

use super::ProtocolAdapter;
use crate::Presentation;
use crate::erased::DynViews;
use crate::erased::{DynState, RecordsView};
use lightcone_base::table::TextTable;
use lightcone_trace::cards::Cards;
use lightcone_trace::debugger::{HandlerTrace, Variable};
use lightcone_trace::frame::{Badge, Band, Field, Panel};
use lightcone_trace::{NodeId, RecordId};

impl<P: Presentation> DynViews for ProtocolAdapter<P> {
    fn fields(&self, protocol_state: &dyn DynState, node: NodeId) -> Vec<Field> {
        P::fields(
            self.display_ctx(),
            node,
            &Self::process(protocol_state, node).view(),
        )
    }

    fn has_bands(&self) -> bool {
        P::BAND.is_some()
    }

    fn band(&self, protocol_state: &dyn DynState, node: NodeId) -> Option<Band> {
        let process = Self::process(protocol_state, node);
        let band = P::BAND?;
        if process.state.is_some() {
            band(&self.ctx, node, &process.view())
        } else {
            None
        }
    }

    fn cards(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        end: RecordId,
    ) -> Option<Cards> {
        let prefix = self.prefix(records, end);
        P::cards(&prefix, &Self::process_views(protocol_state))
    }

    fn badges(&self, protocol_state: &dyn DynState) -> Vec<(NodeId, Vec<Badge>)> {
        (P::EXTENSIONS.badges)(self.display_ctx(), &Self::process_views(protocol_state))
    }

    fn views(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        end: RecordId,
    ) -> Vec<Panel> {
        let prefix = self.prefix(records, end);
        P::views(&prefix, &Self::process_views(protocol_state))
    }

    fn unabridged_views(
        &self,
        protocol_state: &dyn DynState,
        records: RecordsView<'_>,
        end: RecordId,
    ) -> Vec<Panel> {
        let mut prefix = self.prefix(records, end);
        prefix.history.is_unabridged = true;
        P::views(&prefix, &Self::process_views(protocol_state))
    }

    fn sheet(&self, records: RecordsView<'_>, until: RecordId) -> Option<TextTable> {
        P::EXTENSIONS
            .table
            .map(|table| table(self.display_ctx(), &self.history(records), until))
    }

    fn variables(&self, protocol_state: &dyn DynState, node: NodeId) -> Vec<Variable> {
        let process = Self::process(protocol_state, node);
        P::EXTENSIONS.program.map_or_else(Vec::new, |program| {
            (program.variables)(&self.ctx, &process.view())
        })
    }

    fn trace_last_handler(
        &self,
        protocol_state: &dyn DynState,
        node: NodeId,
    ) -> Option<(Vec<Variable>, HandlerTrace)> {
        let process = Self::process(protocol_state, node);
        (P::EXTENSIONS.program?.trace_last_handler)(&self.ctx, &process.view())
    }

    fn handler_findings(&self, protocol_state: &dyn DynState, node: NodeId) -> Vec<String> {
        let process = Self::process(protocol_state, node);
        P::EXTENSIONS.program.map_or_else(Vec::new, |program| {
            (program.handler_findings)(&self.ctx, &process.view())
        })
    }
}
