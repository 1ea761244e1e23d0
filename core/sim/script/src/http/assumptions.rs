//! Says where a lab's default differs from what a demo's own service may do.

use super::demo::Demo;
use crate::Suggestion;
use crate::header::Header;
use std::collections::{BTreeMap, BTreeSet};

/// A demo with fewer addresses rarely has as few nodes.
const CLUSTER_SIZE_MIN: usize = 3;
const NO_REPAIR_SWITCH: &str = "no-anti-entropy";

impl Demo {
    /// `named` has the ids that any line mentions.
    pub(crate) fn assumptions(
        &self,
        header: &Header,
        addresses: &BTreeMap<String, String>,
        named: &BTreeSet<String>,
    ) -> Vec<Suggestion> {
        let calls = |operation: &str| {
            let routes = self
                .requests
                .iter()
                .map(|request| request.route(header.scenario.lab));
            routes.flatten().any(|route| route.operation == operation)
        };
        let mut found = Vec::from_iter(unnamed_nodes(header, addresses, named));
        if calls("consume") && !calls("ack") && header.setting("auto_ack").is_none() {
            found.push(Suggestion::line(
                "no line calls /ack, so consumers acknowledge each message by themselves".into(),
                "set auto_ack=false".into(),
            ));
        }
        if calls("replicate") && !header.scenario.setup.broken.contains(&NO_REPAIR_SWITCH) {
            found.push(Suggestion::line(
                "the nodes also fetch missing writes by themselves, without /replicate".into(),
                format!("break {NO_REPAIR_SWITCH}"),
            ));
        }
        found
    }
}

/// The nodes beyond the last one that the script mentions.
fn unnamed_nodes(
    header: &Header,
    addresses: &BTreeMap<String, String>,
    named: &BTreeSet<String>,
) -> Option<Suggestion> {
    let lab = header.scenario.lab;
    if header.has_size() || addresses.is_empty() {
        return None;
    }
    let setting = lab.spec().main_size()?.name;
    let roles = lab.spec().http.first()?.at;
    let machine = lab.machine(&header.scenario.setup).ok()?;
    let processes = machine.names().iter().zip(machine.roles());
    let nodes = Vec::from_iter(processes.filter(|(_, role)| roles.contains(role)));
    // One node alone says nothing about the size of its cluster.
    if nodes.iter().filter(|(id, _)| named.contains(*id)).count() < 2 {
        return None;
    }
    let last = nodes.iter().rposition(|(id, _)| named.contains(*id))?;
    let count = CLUSTER_SIZE_MIN.max(last + 1);
    (count < nodes.len()).then(|| {
        Suggestion::line(
            format!(
                "the run has {} {setting}, more than the script addresses",
                nodes.len()
            ),
            format!("set {setting}={count}"),
        )
    })
}
