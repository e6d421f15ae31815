//! The identifier that each fault of a cluster gets. `repo::causes` reads the snapshot.

use std::fmt::Write as _;
use std::time::Duration;

use serde_json::json;

use super::certificates::expire_server_certificate;
use super::metrics::sampled;
use super::{ClusterSurvey, Gateway, State, causes, cluster, diagnose, lines, parse_target};
use crate::base::excerpt::Url;
use crate::client::Cause;
use crate::keys::analysis::LeaseSpace;

type Change = fn(&mut ClusterSurvey);

fn first(survey: &mut ClusterSurvey) -> &mut State {
    survey.members[0].state.as_mut().unwrap()
}

#[test]
fn each_fault_has_its_identifier() {
    let cases: [(_, Change, _); 28] = [
        ("member-down", |it| it.members[2].cause = Some(Cause::Refused), "aa-"),
        (
            "not-joined",
            |it| {
                let new = &mut it.members[3];
                (new.is_learner, new.has_started, new.peer_port.cluster_id) =
                    (true, false, Some(0));
            },
            "aaa-",
        ),
        ("invalid-certificate", |it| expire_server_certificate(it, -1), "aaa"),
        ("expiring-certificate", |it| expire_server_certificate(it, 29), "aaa"),
        ("skipped-version", |it| first(it).status.version = "3.5.33".into(), "aaa"),
        ("unsafe-version", |it| first(it).status.version = "3.5.1".into(), "a"),
        ("upgrade-blocked", |it| it.upgrade = parse_target("3.6"), "aaa"),
        ("member-lists-differ", |it| _ = first(it).peers.members.as_mut().unwrap().pop(), "aaa"),
        ("divergence", |_| {}, "aab"),
        ("incomplete-check", |_| {}, "aa?"),
        ("corrupt-alarm", |it| first(it).status.errors.push("alarm:CORRUPT".into()), "aaa"),
        ("quota-exceeded", |it| first(it).status.errors.push("alarm:NOSPACE".into()), "aaa"),
        ("near-quota", |it| first(it).quota = Some(500_000_000), "aaa"),
        ("fragmentation", |it| first(it).status.db_size_in_use = 150_000_000, "aaa"),
        ("many-leases", |it| it.leases = Some(Ok(LeaseSpace::of(1_000_000))), "aaa"),
        ("lost-quorum", |it| first(it).status.leader = 0, "a--"),
        ("fragile-quorum", |_| {}, "aa"),
        ("split-cluster", |it| it.unlisted_endpoints.push(Url::new("m4:2379")), "aaa"),
        (
            "no-answer",
            |it| it.members[2].cause = Some(Cause::Silent(Duration::from_secs(5))),
            "aa-",
        ),
        ("read-timeout", |it| first(it).peers.read = Some(Err("timeout".into())), "aaa"),
        ("wrong-client-url", |it| it.client_urls.problems.push("a URL is shared".into()), "aaa"),
        ("lagging-member", |it| first(it).lag = Some(1001), "aaa"),
        ("broken-gateway", |it| first(it).gateway = Some(Gateway::Rejected), "aaa"),
        (
            "wrong-peer-url",
            |it| it.members[2].peer_port.connection = Some(Err("refused".into())),
            "aaa",
        ),
        (
            "bad-peer-link",
            |it| it.members[0].metrics = Some(sampled(|m| m.peers = vec![2], |_| {})),
            "aaa",
        ),
        (
            "frequent-elections",
            |it| {
                first(it).status.raft_term = 50;
                let metrics = sampled(|m| (m.uptime, m.leaders_seen) = (60, 6), |_| {});
                it.members[0].metrics = Some(metrics);
            },
            "aaa",
        ),
        (
            "heavy-load",
            |it| {
                let metrics = sampled(
                    |_| {},
                    |m| m.other_lines = "etcd_network_client_grpc_sent_bytes_total 8e7",
                );
                it.members[0].metrics = Some(metrics);
            },
            "aaa",
        ),
        (
            "late-heartbeats",
            |it| {
                let metrics = sampled(
                    |_| {},
                    |m| m.other_lines = "etcd_server_heartbeat_send_failures_total 8",
                );
                it.members[0].metrics = Some(metrics);
            },
            "aaa",
        ),
    ];
    let mut text = String::new();
    for (expected, change, members) in cases {
        let mut survey = cluster(members);
        change(&mut survey);
        let found = diagnose(&survey).into_iter().find(|it| json!(it.cause) == expected);
        let found = found.unwrap_or_else(|| panic!("{expected}: {:?}", causes(&survey)));
        writeln!(text, "{expected}: {}", found.message).unwrap();
    }
    insta::assert_snapshot!("causes", text);
    assert_eq!(causes(&cluster("aaa")), [""; 0]);
}

#[test]
fn quorum_is_lost_only_if_the_silent_voters_cannot_have_one() {
    for (endpoint, cause, expected) in [
        ("127.0.0.1:1", Cause::Refused, "error quorum: lost: 1 of 3"),
        ("a.invalid:1", Cause::Refused, "error quorum: not seen from this machine"),
        (
            "127.0.0.1:1",
            Cause::ConnectTimedOut(Duration::from_secs(2)),
            "error quorum: not seen from this machine",
        ),
    ] {
        let mut survey = cluster("a--");
        first(&mut survey).status.leader = 0;
        for member in &mut survey.members[1..] {
            (member.endpoint, member.cause) = (Url::new(endpoint), Some(cause.clone()));
        }
        assert!(lines(&survey).contains(expected), "{}", lines(&survey));
    }
}

#[test]
fn member_that_receives_a_snapshot_is_only_behind() {
    let mut survey = cluster("aaa-");
    let learner = &mut survey.members[3];
    (learner.is_learner, learner.has_started, learner.peer_port.cluster_id) =
        (true, false, Some(0));
    assert_eq!(causes(&survey), ["not-joined"]);
    let sending = "etcd_network_snapshot_send_inflights_total{To=\"4\"} 1";
    survey.members[0].metrics = Some(sampled(|m| m.other_lines = sending, |_| {}));
    assert_eq!(causes(&survey), ["lagging-member"]);
    let failing = "etcd_network_snapshot_send_inflights_total{To=\"4\"} 1\n\
                   etcd_network_snapshot_send_failures{To=\"4\"} 9";
    survey.members[0].metrics = Some(sampled(|m| m.other_lines = failing, |_| {}));
    assert_eq!(causes(&survey), ["not-joined"]);
    assert!(lines(&survey).contains("9 earlier transfers to it failed"), "{}", lines(&survey));
}

#[test]
fn voter_that_receives_a_snapshot_is_only_behind() {
    let sending = "etcd_network_snapshot_send_inflights_total{To=\"3\"} 1";
    let mut restarted = cluster("aa-");
    restarted.members[2].cause = Some(Cause::Silent(Duration::from_secs(5)));
    restarted.members[1].metrics = None;
    let mut resumed = cluster("aaa");
    resumed.members[2].state.as_mut().unwrap().peers.read = Some(Err("timeout".into()));
    for (mut survey, check) in [(restarted, "reachability"), (resumed, "reads")] {
        survey.members[0].metrics =
            Some(sampled(|m| m.other_lines = sending, |m| m.received_bytes += 1000));
        let expected = format!("warning {check}: m3 receives a snapshot");
        assert!(lines(&survey).contains(&expected), "{}", lines(&survey));
    }
}
