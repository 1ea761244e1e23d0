//! The brokers' roles and tracks.

use super::scenarios::scenario;
use lightcone_protocol::erased::HintedRecord;
use lightcone_protocol::{TrackHint, TrackOwner};
use lightcone_trace::NodeId;
use lightcone_trace::hints::Hint;

fn hints_of(scenario_id: &str) -> (Vec<Hint>, Vec<TrackHint>) {
    let run = lightcone_engine::run(scenario(scenario_id));
    let (_, mut source) = run.start_hints().expect("the lab has hints");
    let mut hints = Vec::new();
    let mut tracks = Vec::new();
    for id in run.trace().ids() {
        let mut changes = run.trace().bands.iter_from(0);
        let last = changes
            .rfind(|change| change.record <= id && change.node == run.trace().record(id).node);
        let changes_band = last.is_some_and(|change| change.record == id);
        let record = HintedRecord {
            id,
            band: last.and_then(|change| change.band),
            changes_band,
        };
        run.collect_hints(&mut source, record, &mut hints);
        run.collect_track_hints(&mut source, record, &mut tracks);
    }
    (hints, tracks)
}

fn bands(scenario_id: &str, broker: NodeId, queue: &str) -> String {
    let wording = |hint| match hint {
        TrackHint::Band(owner, subject, band)
            if owner == TrackOwner::Process(broker) && *subject == *queue =>
        {
            Some(band.map_or("-".into(), |band| band.wordings[0].clone()))
        }
        _ => None,
    };
    let mut bands: Vec<String> = hints_of(scenario_id)
        .1
        .into_iter()
        .filter_map(wording)
        .collect();
    bands.dedup();
    bands.join(" | ")
}

#[test]
fn only_the_lasting_owner_of_a_single_queue_has_that_role() {
    let role_of_b2 = |id| {
        hints_of(id).0.into_iter().rev().find_map(|hint| {
            if let Hint::Role(1, role) = hint {
                Some(role)
            } else {
                None
            }
        })
    };
    assert_eq!(
        ["intro", "comeback", "join"].map(role_of_b2),
        ["owner", "broker", "broker"].map(Some)
    );
}

#[test]
fn a_queue_and_a_role_each_have_a_track() {
    assert_eq!(
        bands("owner-crash-before", 1, "orders"),
        "- | tea: ready | -"
    );
    // A status ends at the input, one record before the broker notes that it serves the queue.
    assert_eq!(
        bands("ring-join", 2, ""),
        "Not in the ring | Joining | Replica | Owns mail"
    );
    assert_eq!(bands("take-over", 1, ""), "Owns orders");
}

#[test]
fn many_queues_share_one_band() {
    let withdraws_tracks = |id| {
        hints_of(id)
            .1
            .iter()
            .any(|hint| matches!(hint, TrackHint::Withdraw))
    };
    assert_eq!(["intro", "join"].map(withdraws_tracks), [false, true]);
}
