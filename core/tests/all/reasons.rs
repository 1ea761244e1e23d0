//! A step names the rule that decided it, in the words of its lab.

use crate::common::assert_told_in_order;

#[test]
fn a_message_that_outlasts_a_partition_is_still_in_transit() {
    assert_told_in_order(
        "lab vector-clocks\nat 0: partition P3\nat 5: P1 send P3 m\nat 10: heal",
        &["heals", "m from P1 to P3, which is still in transit"],
    );
}

#[test]
fn a_lost_retry_is_not_a_lost_request() {
    assert_told_in_order(
        "lab zk-lock\nc1 lock\nc2 lock\nc1 unlock\nwait 15\ncrash leader",
        &[
            "A retry of the delete request",
            "the original has arrived",
            "commits a request that it logged in epoch 1",
        ],
    );
}

#[test]
fn a_message_from_before_a_partition_may_outlast_it_too() {
    assert_told_in_order(
        "lab vector-clocks\nat 0: P1 send P3 m\nat 2: partition P3\nat 5: heal",
        &["heals", "m from P1 to P3, which is still in transit"],
    );
}

#[test]
fn a_restarted_client_does_not_get_the_lock_of_its_old_session() {
    assert_told_in_order(
        "lab raft-lock\nset servers=3\ntimeout S1\nclient_A acquire a\nclient_B acquire a\n\
         client_A release a\nwait 5\ncrash client_B\nwait 3\nrestart client_B",
        &["grants lock a to client_B", "for the old session"],
    );
}

#[test]
fn a_multicast_names_all_that_are_concurrent() {
    assert_told_in_order(
        "lab causal-multicast\ndelay P1 P3 60\nat 0: P1 multicast m1\n\
         at 15: P2 multicast m2\nat 18: P3 multicast m3",
        &["multicasts m3 with (0,0,1), concurrently with m1 and m2"],
    );
}

#[test]
fn equal_timestamps_are_decided_by_the_sender() {
    assert_told_in_order(
        "lab total-order\nat 0: P2 multicast a\nat 6: P1 multicast b",
        &["ties with a, so the lower sender wins: b comes first"],
    );
}

#[test]
fn an_acknowledgement_may_arrive_before_its_message() {
    assert_told_in_order(
        "lab total-order\nP1 multicasts tea\nP2 receives tea\nP3 receives ack from P2\n\
         P3 receives tea\ncontinue",
        &["P3 receives the acknowledgement", "until “tea” arrives"],
    );
}

#[test]
fn violations_and_waiting_requests_use_the_names_of_the_other_steps() {
    assert_told_in_order(
        "lab total-order\nbreak no-acks\nP2 multicast x & P3 multicast y",
        &["P3 delivered y first, but P2 delivered x first"],
    );
    assert_told_in_order(
        "lab causal-kv\npause client1\nclient1 put node3 x 2\nresume client1",
        &["client1's request to write x = 2 has to wait"],
    );
}

#[test]
fn a_leader_backs_up_until_the_logs_match() {
    assert_told_in_order(
        "lab raft-lock\n\
         set servers=3 logs={\"S1\":[1,3,3,3],\"S2\":[1,3,3,3],\"S3\":[1,2,2]}\ntimeout S1",
        &[
            "because its entry 3 is from term 2",
            "S1 backs up to entry 1",
            "S3 overwrites two entries",
        ],
    );
}

#[test]
fn sharing_is_true_or_false() {
    assert_told_in_order(
        "lab mesi\nset caches=2 size=1024\nC1 reads 0x40\nC2 reads 0x48\nC1 writes 0x40\n\
         C2 reads 0x40",
        &[
            "false sharing: C2 used only other words",
            "true sharing: C1 wrote 0x40",
        ],
    );
}
