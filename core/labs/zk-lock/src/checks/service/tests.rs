//! Dialogues that no switch produces, and the model's verdicts on them.

use super::*;
use crate::protocol::tree::{CreateFlags, Txn};
use crate::protocol::{Origin, setup};
use crate::spec::SPEC;
use lightcone_spec::{Fields, Values};

const C1: NodeId = 3;
const C2: NodeId = 4;

/// The model after c1 and c2 have opened sessions, whose numbers are their node ids.
struct Judge {
    ctx: Ctx,
    service: Service,
}

fn zxid(counter: u32) -> Zxid {
    Zxid { epoch: 1, counter }
}

fn set(data: &str) -> (Op, TreeChange) {
    let (path, data): (Path, Rc<str>) = ("/".into(), data.into());
    let op = Op::Set {
        path: Rc::clone(&path),
        data: Rc::clone(&data),
        version: None,
    };
    (op, TreeChange::Set { path, data })
}

impl Judge {
    fn new() -> Judge {
        let setup = setup::parse(Values::new(SPEC.setup, &Fields::default()), &[])
            .expect("the defaults are valid");
        let ctx = Ctx::new(setup);
        let service = Service::new(&ctx);
        let mut judge = Judge { ctx, service };
        for client in [C1, C2] {
            let session = client.into();
            let open = TreeChange::Open {
                session,
                client,
                conn: 1,
            };
            assert!(judge.commit(client, open));
            assert!(judge.step(client, Step::Connected(session, zxid(1))));
        }
        judge
    }

    /// Returns whether the model accepts the transaction.
    fn commit(&mut self, client: NodeId, change: TreeChange) -> bool {
        let index = self.service.history.len() as u32 + 1;
        let origin = Some(Origin {
            client,
            session: client.into(),
            conn: 1,
            cxid: 0,
        });
        let entry = Entry {
            zxid: zxid(index),
            index,
            at_us: 0,
            txn: Rc::new(Txn { origin, change }),
        };
        self.service.on_applied(&self.ctx, 0, &entry).is_none()
    }

    /// Returns whether the model accepts the step.
    fn step(&mut self, client: NodeId, step: Step) -> bool {
        let violation = self.service.on_step(&self.ctx, 0, client, step);
        violation.or(self.service.watch_violation.take()).is_none()
    }

    fn write(&mut self, (op, change): (Op, TreeChange)) {
        assert!(self.step(C2, Step::Request(op)) && self.commit(C2, change));
    }

    fn call(&mut self, op: Op, at: u32, result: OpResult) -> bool {
        self.step(C1, Step::Request(op)) && self.step(C1, Step::Reply(zxid(at), result))
    }

    fn get(&mut self, at: u32, data: &str, version: u32) -> bool {
        let op = Op::Get { path: "/".into() };
        self.call(op, at, OpResult::Data(data.into(), version))
    }
}

#[test]
fn a_write_commits_only_if_issued_and_not_twice_or_after_a_later_one() {
    for (commits, expected) in [
        (["a", "b"], [true, true]),
        (["a", "a"], [true, false]),
        (["b", "a"], [true, false]),
        (["c", "b"], [false, true]),
    ] {
        let mut judge = Judge::new();
        for data in ["a", "b"] {
            judge.step(C1, Step::Request(set(data).0));
        }
        assert_eq!(commits.map(|data| judge.commit(C1, set(data).1)), expected);
    }
}

#[test]
fn a_write_is_confirmed_only_by_its_own_transaction() {
    let mut judge = Judge::new();
    judge.step(C1, Step::Request(set("a").0));
    judge.write(set("a"));
    assert!(!judge.step(C1, Step::Reply(zxid(3), OpResult::Done)));
}

#[test]
fn a_read_may_be_stale_but_not_wrong_or_older_than_the_last() {
    let mut judge = Judge::new();
    judge.write(set("a"));
    judge.write(set("b"));
    assert!(judge.get(3, "a", 1));
    assert!(!judge.get(4, "a", 2) && !judge.get(4, "b", 1));
    assert!(judge.get(4, "b", 2));
    assert!(!judge.get(3, "a", 1) && !judge.get(5, "b", 2));
}

#[test]
fn a_watch_fires_once_and_before_the_new_data() {
    let watching = || {
        let mut judge = Judge::new();
        let watch = Op::GetAndWatch { path: "/".into() };
        assert!(judge.call(watch, 2, OpResult::Data("".into(), 0)));
        judge.write(set("a"));
        judge
    };
    assert!(!watching().get(3, "a", 1));

    let mut judge = watching();
    let event = Step::Event(zxid(3), "/".into(), WatchEvent::Changed);
    assert!(judge.service.find_owed_event(&judge.ctx).is_some());
    assert!(judge.step(C1, event.clone()) && judge.get(3, "a", 1));
    assert_eq!(judge.service.find_owed_event(&judge.ctx), None);
    assert!(!judge.step(C1, event));
}

#[test]
fn only_a_disconnected_client_may_miss_a_node_that_is_created_and_deleted() {
    let path = || Path::from("/n");
    for (connected_at, is_owed) in [(3, true), (4, false)] {
        let mut judge = Judge::new();
        let exists = Op::Exists {
            path: path(),
            watch: true,
        };
        assert!(judge.call(exists, 2, OpResult::Stat(None)));
        let create = Op::Create {
            path: path(),
            data: "".into(),
            kind: CreateFlags::default(),
        };
        let created = TreeChange::Create {
            path: path(),
            data: "".into(),
            owner: 0,
        };
        judge.write((create, created));
        let delete = Op::Delete {
            path: path(),
            version: None,
        };
        judge.write((delete, TreeChange::Delete { path: path() }));
        judge.step(C1, Step::Connected(C1.into(), zxid(connected_at)));
        assert_eq!(judge.service.find_owed_event(&judge.ctx).is_some(), is_owed);
    }
}
