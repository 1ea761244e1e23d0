use super::*;
use crate::page::jobs::{JobRunner, WorkerMessage};
use lightcone_engine::run;
use lightcone_labs as labs;
use lightcone_labs::BUILT_IN;

/// A read returns a value that was overwritten before the read began.
const STALE: &str = "{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write, :value 1}\n\
    {:process 0, :type :invoke, :f :write, :value 2}\n{:process 0, :type :ok, :f :write, :value 2}\n\
    {:process 1, :type :invoke, :f :read, :value nil}\n{:process 1, :type :ok, :f :read, :value 1}\n";

fn verdicts(checker: &HistoryCheckState) -> Vec<Option<Verdict>> {
    let worst = |result: &ConsistencyResult| match result {
        ConsistencyResult::Parts(parts) => Some(parts[0].verdict),
        ConsistencyResult::Inapplicable(_) => None,
    };
    checker.results.iter().map(worst).collect()
}

#[test]
fn a_history_gets_the_same_result_on_the_page_and_in_a_worker() {
    let mut checker = HistoryCheckState::default();
    checker.open("stale.edn".into(), STALE.into());
    assert_eq!(checker.check_or_delegate(|| false), None);
    assert_eq!(
        verdicts(&checker),
        [Some(Verdict::No), Some(Verdict::Yes), Some(Verdict::Yes)]
    );
    assert_eq!(checker.first_violating_operation(), Some(2));
    assert!(
        checker
            .describe_verdict()
            .contains("“write 2” by 0 finished before it began"),
        "{}",
        checker.describe_verdict()
    );
    let results = checker.results.clone();
    checker.open("stale.edn".into(), STALE.into());
    let job = checker
        .check_or_delegate(|| true)
        .expect("there was no time for it here");
    assert!(checker.worker_progress.is_some() && checker.results.is_empty());
    let mut runner = JobRunner::from_json(BUILT_IN, &job.to_json());
    let answer = std::iter::from_fn(|| runner.step()).find(WorkerMessage::is_final);
    let Some(WorkerMessage::Text(text)) = answer else {
        panic!("no answer: {answer:?}")
    };
    checker.handle_worker_result(&text);
    assert_eq!((checker.results, checker.worker_progress), (results, None));
}

#[test]
fn an_operation_of_a_run_leads_to_its_records() {
    let lab = labs::LABS
        .iter()
        .find(|lab| lab.capabilities().history)
        .expect("one has histories");
    let run = run(labs::parse(&lab.spec().scenarios[0].json()).expect("a scenario"));
    let mut checker = HistoryCheckState::default();
    checker.load_run_operations(ClientHistory::of(&run, run.trace().len()));
    checker.check_or_delegate(|| false);
    assert!(!checker.history.operations.is_empty());
    for n in 0..checker.history.operations.len() {
        let (call, reply) = checker.select(Some(n)).expect("the operation has records");
        assert!(reply.is_none_or(|reply| reply > call && run.trace().record(reply).cause == call));
    }
}

#[test]
fn a_parse_error_is_reported_and_a_wrong_model_keeps_the_history() {
    let mut checker = HistoryCheckState::default();
    checker.open("stale.edn".into(), STALE.into());
    checker.check_or_delegate(|| false);
    checker.set_model(Model::Lock);
    assert!(
        checker
            .error
            .as_deref()
            .is_some_and(|message| message.contains("line 1")),
        "{:?}",
        checker.error
    );
    assert_eq!(checker.history.operations.len(), 3);
    checker.open("no.edn".into(), "{:process 0, :type".into());
    assert!(checker.error.is_some() && checker.history.operations.is_empty());
}

#[test]
fn textbook_rows_open_at_sequential_consistency() {
    let mut checker = HistoryCheckState::default();
    checker.open("rows".into(), "P1: W(x)1 R(y)0\nP2: W(y)1 R(x)0".into());
    checker.check_or_delegate(|| false);
    assert_eq!(checker.shown_consistency, Consistency::Sequential);
    assert_eq!(
        verdicts(&checker),
        [None, Some(Verdict::No), Some(Verdict::Yes)]
    );
    assert!(checker.describe_verdict().contains("have no times"));
}
