//! Tracks: the rows of a lane that each follow one subject, such as an address, a lock or a queue.

use crate::index::hints::{BandStart, band_with_status, push_band};
use lightcone_base::sort::sort_by_key;
use lightcone_protocol::{TrackHint, TrackOwner};
use lightcone_trace::RecordId;
use lightcone_trace::frame::Status;
use lightcone_trace::hints::BandHint;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

/// The most subjects that are told apart. All later ones share one id, whose band is not drawn.
const SUBJECTS_MAX: usize = 64;
/// The number of rows that are divided among the lanes with tracks.
const ROWS_MAX: usize = 12;
/// The bounds on one lane's share of `ROWS_MAX`.
const LANE_ROWS_MIN: usize = 2;
const LANE_ROWS_MAX: usize = 4;
/// Tracks with this many changes all matter equally, so that they keep their rows while a long run
/// plays.
const BUSY_CHANGES: usize = 8;

/// A subject's number, in order of first appearance.
pub(crate) type SubjectId = u8;

/// A track that is drawn.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct TrackRow {
    pub(crate) owner: TrackOwner,
    /// `None` for the row of all subjects that have none of their own.
    pub(crate) subject: Option<SubjectId>,
    /// Empty if the run has only one subject.
    pub(crate) label: Arc<str>,
    /// The band until the track is declared, which a run that is playing may not have reached.
    pub(crate) initial: BandStart,
}

#[derive(Clone, Debug)]
struct Track {
    /// The band to draw while the owner is neither crashed nor paused.
    running_band: Option<BandHint>,
    starts: Vec<BandStart>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct TrackTable {
    /// The name of each subject, by its id.
    subjects: Vec<Rc<str>>,
    tracks: BTreeMap<TrackOwner, BTreeMap<SubjectId, Track>>,
    /// The subject of each record, by record id. It ends at the last record that has one.
    record_subjects: Vec<Option<SubjectId>>,
    /// Each owner's crashes, pauses and recoveries, so that a track declared later can show them.
    status_changes: BTreeMap<TrackOwner, Vec<(RecordId, Status)>>,
}

impl TrackTable {
    fn intern(&mut self, subject: Rc<str>) -> SubjectId {
        let position = self
            .subjects
            .iter()
            .position(|known| *known == subject)
            .unwrap_or(self.subjects.len());
        if position == self.subjects.len() && position < SUBJECTS_MAX {
            self.subjects.push(subject);
        }
        position as SubjectId
    }

    pub(super) fn apply(&mut self, id: RecordId, hint: TrackHint) {
        match hint {
            TrackHint::Declare(owner, subject, band) => {
                let subject = self.intern(subject);
                self.tracks
                    .entry(owner)
                    .or_default()
                    .entry(subject)
                    .or_insert_with(|| {
                        let mut starts = vec![BandStart {
                            record: 0,
                            band: band.clone().map(Arc::new),
                        }];
                        for &(record, status) in
                            self.status_changes.get(&owner).into_iter().flatten()
                        {
                            push_band(&mut starts, record, band_with_status(band.as_ref(), status));
                        }
                        Track {
                            running_band: band,
                            starts,
                        }
                    });
            }
            TrackHint::Band(owner, subject, band) => {
                let subject = self.intern(subject);
                let last_change = self
                    .status_changes
                    .get(&owner)
                    .and_then(|changes| changes.last());
                let status = last_change.map_or(Status::Up, |(_, status)| *status);
                if let Some(track) = self
                    .tracks
                    .get_mut(&owner)
                    .and_then(|tracks| tracks.get_mut(&subject))
                {
                    push_band(
                        &mut track.starts,
                        id,
                        band_with_status(band.as_ref(), status),
                    );
                    track.running_band = band;
                }
            }
            TrackHint::Subject(subject) => {
                self.record_subjects.resize(id as usize + 1, None);
                self.record_subjects[id as usize] = Some(self.intern(subject));
            }
            TrackHint::Withdraw => self.tracks.clear(),
            _ => {}
        }
    }

    pub(super) fn set_status(&mut self, id: RecordId, owner: TrackOwner, status: Status) {
        self.status_changes
            .entry(owner)
            .or_default()
            .push((id, status));
        for track in self
            .tracks
            .get_mut(&owner)
            .into_iter()
            .flat_map(BTreeMap::values_mut)
        {
            push_band(
                &mut track.starts,
                id,
                band_with_status(track.running_band.as_ref(), status),
            );
        }
    }

    pub(crate) fn subject_of(&self, id: RecordId) -> Option<SubjectId> {
        *self.record_subjects.get(id as usize)?
    }

    pub(super) fn band_starts<'a>(&'a self, row: &'a TrackRow) -> &'a [BandStart] {
        let track = row
            .subject
            .and_then(|subject| self.tracks.get(&row.owner)?.get(&subject));
        track.map_or(std::slice::from_ref(&row.initial), |track| &track.starts)
    }

    /// The tracks that change most often, for each lane in the order of their names.
    pub(crate) fn rows(&self) -> Arc<[TrackRow]> {
        let rows_max = (ROWS_MAX / self.tracks.len().max(1)).clamp(LANE_ROWS_MIN, LANE_ROWS_MAX);
        let mut rows = Vec::new();
        for (&owner, tracks) in &self.tracks {
            let mut chosen: Vec<SubjectId> = tracks
                .keys()
                .copied()
                .filter(|&id| usize::from(id) < SUBJECTS_MAX)
                .collect();
            // If the tracks do not all fit, keep the busiest, and leave one row for the others.
            if tracks.len() > rows_max {
                sort_by_key(&mut chosen, |id| {
                    (Reverse(tracks[id].starts.len().min(BUSY_CHANGES)), *id)
                });
                chosen.truncate(rows_max - 1);
            }
            sort_by_key(&mut chosen, |&id| &self.subjects[usize::from(id)]);
            rows.extend(chosen.iter().map(|id| TrackRow {
                owner,
                subject: Some(*id),
                label: if self.subjects.len() > 1 {
                    Arc::from(&*self.subjects[usize::from(*id)])
                } else {
                    "".into()
                },
                initial: tracks[id].starts[0].clone(),
            }));
            if chosen.len() < tracks.len() {
                rows.push(TrackRow {
                    owner,
                    subject: None,
                    label: "others".into(),
                    initial: BandStart {
                        record: 0,
                        band: None,
                    },
                });
            }
        }
        rows.into()
    }
}
