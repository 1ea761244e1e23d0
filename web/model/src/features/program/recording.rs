//! The interpreter's answers for one program of the gallery, recorded in `static/generated`. With
//! them, a link plays while the interpreter is still being downloaded.

use crate::persistence::share_link::LinkTarget;
use lightcone_python_rpc::{Request, Response, decode, encode};
use std::collections::BTreeMap;
use xxhash_rust::xxh64::xxh64;

/// A JSON object that has the name of a recording's file for each [`link_key`].
pub const INDEX_FILE: &str = "index.json";

/// Identifies the run that a link opens.
pub fn link_key(target: &LinkTarget) -> Option<String> {
    match target {
        LinkTarget::Builtin(lab, scenario) => {
            Some(format!("{lab}/{}", scenario.as_deref().unwrap_or_default()))
        }
        LinkTarget::Run(json) => Some(format!("{:x}", xxh64(json.as_bytes(), 0))),
        _ => None,
    }
}

#[derive(Default)]
pub struct Recording {
    /// In the order of the calls, which keeps similar answers close enough for gzip.
    answers: Vec<(u64, Vec<u8>)>,
    /// The key of the call that loaded each program. The numbers themselves differ between visits.
    programs: BTreeMap<u32, u64>,
}

impl Recording {
    pub fn from_bytes(bytes: &[u8]) -> Option<Recording> {
        Some(Recording {
            answers: decode(bytes)?,
            programs: BTreeMap::new(),
        })
    }

    pub fn to_bytes(&self) -> Vec<u8> {
        encode(&self.answers)
    }

    /// Keeps a result. Other answers depend on the interpreter's state or on the machine.
    pub fn record(&mut self, request: &[u8], answer: &[u8]) {
        let is_result = answer.starts_with(&encode(&Response::Done(())));
        if let Some(key) = self
            .key(request)
            .filter(|key| is_result && self.find(*key).is_none())
        {
            self.answers.push((key, answer.into()));
        }
    }

    pub fn replay(&mut self, request: &[u8]) -> Option<Vec<u8>> {
        let key = self.key(request)?;
        self.find(key).cloned()
    }

    fn find(&self, key: u64) -> Option<&Vec<u8>> {
        self.answers
            .iter()
            .find(|(other, _)| *other == key)
            .map(|(_, answer)| answer)
    }

    fn key(&mut self, request: &[u8]) -> Option<u64> {
        let Request {
            program, mut call, ..
        }: Request = decode(request)?;
        // Fingerprints stand for pickles and earlier events, which are only sent on demand.
        call.memories_mut()
            .into_iter()
            .for_each(|memory| memory.pickle = None);
        if let Some(history) = call.history_mut() {
            history.earlier = None;
        }
        let call = encode(&call);
        if Request::header(request)?.is_load {
            self.programs.insert(program, xxh64(&call, 0));
        }
        Some(xxh64(&call, *self.programs.get(&program)?))
    }
}
