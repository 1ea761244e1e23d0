//! Serde definitions for core's results, which the worker sends to the page.

use lightcone_consistency::{CheckResult, Consistency, Verdict};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::rc::Rc;

#[derive(Serialize, Deserialize)]
#[serde(remote = "Verdict")]
enum VerdictDef {
    Yes,
    No,
    Unknown,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "Consistency")]
enum ConsistencyDef {
    Linearizable,
    Sequential,
    Causal,
    TotalQueue,
    SetFull,
    Counter,
    UniqueIds,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "CheckResult")]
struct CheckResultDef {
    #[serde(with = "VerdictDef")]
    verdict: Verdict,
    #[serde(with = "ConsistencyDef")]
    consistency: Consistency,
    part: Option<Rc<str>>,
    process: Option<Rc<str>>,
    operations: Vec<usize>,
    order: Vec<usize>,
    breaks: Vec<usize>,
    instead: Vec<String>,
    against: Vec<usize>,
}

#[derive(Serialize, Deserialize)]
struct WireCheckResult(#[serde(with = "CheckResultDef")] CheckResult);

pub(super) fn serialize<S: Serializer>(
    parts: &[CheckResult],
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(parts.iter().cloned().map(WireCheckResult))
}

pub(super) fn deserialize<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Vec<CheckResult>, D::Error> {
    Ok(Vec::<WireCheckResult>::deserialize(deserializer)?
        .into_iter()
        .map(|part| part.0)
        .collect())
}
