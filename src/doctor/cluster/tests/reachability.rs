//! Each reason why a member does not answer has its own finding and advice.

use std::time::Duration;

use tokio::time::Instant;

use super::metrics::{Counters, sampled};
use super::{SurveyedMember, cluster, diagnose, problem_lines};
use crate::base::excerpt::Url;
use crate::client::Cause;
use crate::ops::survey::MemberMetrics;

#[test]
fn only_a_member_that_may_be_lost_is_replaced() {
    type Evidence = fn(&mut SurveyedMember);
    let nothing: Evidence = |_| {};
    let peer_port_answers: Evidence = |m| m.peer_port.cluster_id = Some(0);
    let time = Duration::from_secs(5);
    for (cause, evidence, text, is_replaced) in [
        (Cause::Refused, nothing, "start it", true),
        (Cause::ConnectTimedOut(time), nothing, "check that its host is up", true),
        (Cause::Silent(time), nothing, "frozen, busy or waiting for a quorum", false),
        (Cause::SpeaksPlaintext, nothing, "or another process has its port", false),
        (Cause::Expired(None), peer_port_answers, "m3 runs, but the TLS handshake fails", false),
        (Cause::Silent(time), peer_port_answers, "m3 runs, but has not joined a quorum", false),
        (Cause::Refused, peer_port_answers, "add a working address", false),
        (Cause::Refused, |m| m.peer_port.cluster_id = Some(0xab), "another cluster (ab)", true),
    ] {
        let mut survey = cluster("aa-");
        survey.members[2].cause = Some(cause);
        evidence(&mut survey.members[2]);
        let found = diagnose(&survey).remove(0);
        assert!(format!("{found:?}").contains(text), "{text}: {found:?}");
        assert_eq!(found.removes == [3], is_replaced, "{text}");
    }
}

#[test]
fn only_a_member_that_never_joined_is_restored_again() {
    let mut survey = cluster("aa-");
    survey.members[2].peer_port.cluster_id = Some(0xab);
    survey.members[2].endpoint = Url::new("http://m3:2379");
    let advice = |survey: &_| format!("{:?}", diagnose(survey).remove(0));
    assert!(!advice(&survey).contains("the same backup"));
    survey.members[2].endpoint = Url::new("");
    assert!(advice(&survey).contains("restore it again from the same backup"));
}

#[test]
fn member_that_its_peers_reach_is_not_replaced() {
    let mut survey = cluster("aa-");
    for member in &mut survey.members[..2] {
        member.metrics = Some(sampled(|_| {}, |_| {}));
    }
    survey.members[2].other_cluster = Some(0xab);
    assert!(diagnose(&survey).iter().all(|found| found.removes.is_empty()));
    assert!(problem_lines(&survey).ends_with("are active, and they are connected to m3"));

    for member in &mut survey.members[..2] {
        member.metrics = Some(sampled(|_| {}, |m| m.received_bytes = 0));
    }
    assert_eq!(diagnose(&survey)[0].removes, [3], "a silent connection proves nothing");
}

#[test]
fn silent_member_that_its_peers_hear_is_not_called_frozen() {
    let mut survey = cluster("aa-");
    for member in &mut survey.members[..2] {
        member.metrics = Some(sampled(|_| {}, |_| {}));
    }
    survey.members[2].cause = Some(Cause::Silent(Duration::from_secs(5)));
    let found = diagnose(&survey).remove(0);
    assert!(found.message.starts_with("m3 still votes") && found.removes.is_empty(), "{found:?}");
}

#[test]
fn metrics_do_not_prove_that_a_member_runs() {
    let mut survey = cluster("aa-");
    let member = &mut survey.members[2];
    member.endpoint = Url::new("http://m3:2379");
    member.cause = Some(Cause::Refused);
    member.metrics = Some(sampled(|_| {}, |_| {}));
    let found = diagnose(&survey).remove(0);
    assert!(found.message.starts_with("m3 appears to run, but is unreachable"), "{found:?}");
}

#[test]
fn zombie_is_named_and_never_removed() {
    let mut survey = cluster("aaa-");
    survey.zombies = vec![4];
    assert_eq!(
        problem_lines(&survey),
        "error membership: the cluster lists zombie members, which raft does not know: m4"
    );
    assert!(diagnose(&survey).iter().all(|found| found.removes.is_empty()));
}

#[test]
fn defragmenting_member_is_named() {
    let mut survey = cluster("aa-");
    let page = "etcd_disk_defrag_inflight 1\n".to_owned();
    survey.members[2].metrics = Some(MemberMetrics::new(page, Instant::now()));
    survey.members[2].cause = Some(Cause::Pending(Duration::from_secs(5)));
    let found = diagnose(&survey).remove(0);
    assert!(found.message.starts_with("m3 defragments") && found.removes.is_empty(), "{found:?}");
}

#[test]
fn closed_peer_port_is_told_from_a_frozen_member() {
    const FAILED: &str = "etcd_network_snapshot_send_failures{To=\"3\"} 2";
    const HEARD: &str = "etcd_network_peer_received_bytes_total{From=\"3\"} 9";
    let finding = |present, past_lines: &'static str, port| {
        let mut survey = cluster("aa-");
        for member in &mut survey.members[..2] {
            let past = |m: &mut Counters| (m.peers, m.other_lines) = (vec![1, 2], past_lines);
            member.metrics = Some(sampled(past, present));
        }
        survey.members[2].cause = Some(Cause::Silent(Duration::from_secs(5)));
        survey.members[2].peer_port.connection = Some(port);
        diagnose(&survey).remove(0).message
    };
    let blocked = finding(|_| {}, FAILED, Err("timed out".to_owned()));
    assert!(blocked.contains("cannot connect to its peer URL"), "{blocked}");
    assert!(blocked.ends_with("2 snapshot transfers to it failed"), "{blocked}");
    assert!(finding(|m| m.other_lines = HEARD, "", Ok(())).contains("its peer URL"));
    assert!(finding(|_| {}, FAILED, Ok(())).starts_with("m3 is unreachable"));
}
