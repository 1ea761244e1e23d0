//! The interpreter's calls.

use lightcone_python_rpc::*;

#[test]
fn the_header_and_the_cache_key_follow_the_encoding() {
    let request = |call: &Call, is_tests, can_wait| {
        encode(&Request {
            program: 7,
            call,
            is_tests,
            can_wait,
        })
    };
    let load = |can_wait| {
        request(
            &Call::Load {
                source: "x".into(),
                role: Role::Standalone { processes: None },
            },
            false,
            can_wait,
        )
    };
    let environment = Environment {
        settings: "{}".into(),
        broken: vec![],
        now_us: 0,
        clocks: vec![],
    };
    let step = Step {
        environment,
        node: 0,
        random: 0,
        input: Input::Start,
        memory: Memory::default(),
        revision: 0,
    };
    let plain = RequestHeader {
        program: 7,
        is_load: false,
        is_trace: false,
        is_tests: false,
        can_wait: false,
    };
    assert_eq!(
        Request::header(&load(true)),
        Some(RequestHeader {
            is_load: true,
            can_wait: true,
            ..plain
        })
    );
    let trace = request(&Call::Trace(step.clone()), true, false);
    assert_eq!(
        Request::header(&trace),
        Some(RequestHeader {
            is_trace: true,
            is_tests: true,
            ..plain
        })
    );
    assert_eq!(
        Request::header(&request(&Call::Step(step), false, false)),
        Some(plain)
    );
    assert_eq!(
        Request::cache_key(&load(true)),
        Request::cache_key(&load(false))
    );
}
