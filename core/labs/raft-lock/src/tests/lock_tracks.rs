//! The diagram's track for each lock, and the clients' bands.

use super::play;
use crate::spec::SPEC;
use lightcone_protocol::TrackHint;
use lightcone_protocol::erased::HintedRecord;
use lightcone_trace::hints::{Hint, Hue};

#[test]
fn tracks_follow_the_committed_state() {
    let run = play(
        &SPEC
            .scenario("deadlock-two")
            .expect("the lab has this scenario")
            .json(),
    );
    let (_, mut source) = run.start_hints().expect("the lab has hints");
    let mut hints = Vec::new();
    let mut tracks = Vec::new();
    for id in run.trace().ids() {
        let record = HintedRecord {
            id,
            band: None,
            changes_band: false,
        };
        run.collect_hints(&mut source, record, &mut hints);
        run.collect_track_hints(&mut source, record, &mut tracks);
    }
    let bands = tracks.iter().filter_map(|hint| match hint {
        TrackHint::Band(_, lock, Some(band)) if &**lock == "b" => Some(&band.wordings[0]),
        _ => None,
    });
    assert_eq!(
        bands.collect::<Vec<_>>(),
        ["B holds", "B holds, A waits", "A holds", "free"]
    );
    let beliefs = hints.iter().filter_map(|hint| match hint {
        Hint::Band(client, Some(band)) if band.hue == Hue::Red => {
            Some([&run.names()[usize::from(*client)], &band.wordings[0]])
        }
        _ => None,
    });
    assert_eq!(
        beliefs.collect::<Vec<_>>(),
        [["client_B", "Believes it holds b"]]
    );
    let bands = hints.iter().filter_map(|hint| match hint {
        Hint::Band(client, band) if run.names()[usize::from(*client)] == "client_A" => {
            Some(band.as_ref().map_or("", |band| &band.wordings[0]))
        }
        _ => None,
    });
    assert_eq!(
        bands.take(4).collect::<Vec<_>>(),
        [
            "Waits for a",
            "Holds a",
            "Holds a, waits for b",
            "Holds a and b"
        ]
    );
}
