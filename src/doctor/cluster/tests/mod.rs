//! Tests of the checks: one fault in a healthy cluster changes one finding.

mod causes;
mod certificates;
mod downgrade;
mod metrics;
mod reachability;
pub(in crate::doctor) mod situation;

use super::compare::shortfall;
use super::gateway::Gateway;
use super::ports::PeerPort;
use super::survey::State;
use super::{ClusterFinding, ClusterSurvey, LocalCertificates, SurveyedMember};
use crate::base::excerpt::Url;
use crate::doctor::DoctorSeverity;
use crate::doctor::agreement::Relation;
use crate::doctor::repair::{CommandRoute, Procedure};
use crate::doctor::upgrade::parse_target;
use crate::ops::survey::{Liveness, MemberMetrics};
use crate::pb::etcdserverpb::{self as pb, ResponseHeader, StatusResponse};

const DAY: i64 = 86_400;
/// 2030-01-01.
const NOW: i64 = 1_893_456_000;

type Fault = fn(&mut State);

/// Returns a cluster that m1 leads, with one member per character of `data`. Equal letters stand
/// for equal data, `-` for a dead member, `?` for a failed hash and `L` for a learner.
fn cluster(data: &str) -> ClusterSurvey {
    let running = Vec::from_iter((1..).zip(data.chars()).filter(|it| it.1 != '-').map(|it| it.0));
    cluster_with(data, || metrics::sampled(|m| m.peers.clone_from(&running), |_| {}))
}

fn cluster_with(data: &str, metrics: impl Fn() -> MemberMetrics) -> ClusterSurvey {
    let members = (1..).zip(data.chars());
    let member = |(id, kind)| {
        let state = State {
            lag: Some(0),
            status: StatusResponse {
                header: Some(ResponseHeader { revision: 9, ..Default::default() }),
                version: "3.7.1".to_owned(),
                leader: 1,
                db_size: 400_000_000,
                db_size_in_use: 300_000_000,
                ..Default::default()
            },
            quota: Some(2_000_000_000),
            gateway: Some(Gateway::Serving),
            ..State::default()
        };
        SurveyedMember {
            id,
            name: format!("m{id}"),
            endpoint: Url::default(),
            is_learner: kind == 'L',
            is_seed: true,
            site: Default::default(),
            has_started: true,
            is_cut_off: false,
            is_refusing: false,
            is_out_of_reach: false,
            workload: None,
            cause: None,
            other_cluster: None,
            server_certificate: None,
            peer_port: PeerPort::default(),
            metrics: (kind != '-').then(&metrics),
            peer_urls: vec![Url::new(format!("http://m{id}:2380"))],
            state: if kind == '-' { Err("refused".to_owned()) } else { Ok(state) },
        }
    };
    let mut survey = ClusterSurvey {
        members: members.clone().map(member).collect(),
        ..ClusterSurvey::default()
    };
    survey.comparison.obstacle = data.contains('?').then(|| "cannot hash m3: denied".to_owned());
    let hashed = members.filter(|(_, kind)| kind.is_lowercase());
    let entry = |member: &SurveyedMember| pb::Member {
        id: member.id,
        name: member.name.clone(),
        peer_ur_ls: member.peer_urls.iter().map(Url::to_string).collect(),
        is_learner: member.is_learner,
        ..pb::Member::default()
    };
    let list: Vec<_> = survey.members.iter().map(entry).collect();
    for member in &mut survey.members {
        let Ok(state) = &mut member.state else { continue };
        member.peer_port.connection = Some(Ok(()));
        state.peers.read = (!member.is_learner).then_some(Ok(()));
        state.peers.probe = member.is_learner.then_some(Liveness::Works);
        state.peers.members = (!member.is_learner).then(|| list.clone());
    }
    for (a, one) in hashed.clone() {
        for (b, other) in hashed.clone().filter(|(b, _)| *b > a) {
            let relation = if one == other {
                Relation::Same { revision: 9 }
            } else {
                Relation::Different { evidence: format!("m{a} has {one}, m{b} has {other}") }
            };
            survey.comparison.agreement.record(a, b, relation);
        }
    }
    survey
}

fn diagnose(survey: &ClusterSurvey) -> Vec<ClusterFinding> {
    super::diagnose(survey, &LocalCertificates::default(), NOW)
}

/// Returns the identifiers of the errors and warnings.
fn causes(survey: &ClusterSurvey) -> Vec<String> {
    let causes = Vec::from_iter(diagnose(survey).iter().filter_map(|found| found.cause));
    serde_json::from_value(serde_json::json!(causes)).unwrap()
}

fn lines(survey: &ClusterSurvey) -> String {
    let line =
        |it: &ClusterFinding| format!("{} {}: {}", it.severity.name(), it.check_name(), it.message);
    diagnose(survey).iter().map(line).collect::<Vec<_>>().join("\n")
}

fn problem_lines(survey: &ClusterSurvey) -> String {
    let is_problem = |line: &&str| line.starts_with("warning") || line.starts_with("error");
    lines(survey).lines().filter(is_problem).collect::<Vec<_>>().join("\n")
}

/// Returns the findings that are not `Ok` after `fault` changes the third member.
fn problems(fault: Fault) -> Vec<ClusterFinding> {
    let mut survey = cluster("aaa");
    fault(survey.members[2].state.as_mut().unwrap());
    let findings = diagnose(&survey).into_iter();
    findings
        .filter(|it| it.severity != DoctorSeverity::Ok && it.check_name() != "certificates")
        .collect()
}

/// Applies `fault` to every member, and lists each advised command as `command @member-IDs`.
fn plan(data: &str, fault: impl Fn(&mut State)) -> String {
    let mut survey = cluster(data);
    survey.members.iter_mut().flat_map(|member| &mut member.state).for_each(fault);
    let route = |_: &_, via: &[u64]| CommandRoute {
        target: format!("@{}", via.iter().map(u64::to_string).collect::<String>()),
        ..CommandRoute::default()
    };
    let repairs: Vec<_> =
        diagnose(&survey).into_iter().filter_map(|it| Some(it.repair?.finish(&route))).collect();
    let lines =
        repairs.iter().flat_map(Procedure::steps).flat_map(|step| &step.commands).map(|line| {
            let (fix, via) = line.strip_prefix("ekctl ").unwrap().rsplit_once(' ').unwrap();
            let text = match fix.split(' ').next().unwrap() {
                "snapshot" => "backup".to_owned(),
                "diff" => "diff".to_owned(),
                "defrag" => fix.replace(" --command-timeout=10m", ""),
                _ => fix.split(" --").next().unwrap().replace("member ", ""),
            };
            format!("{text} {via}")
        });
    lines.collect::<Vec<_>>().join(", ")
}

#[test]
fn each_fault_has_one_finding() {
    use DoctorSeverity::{Error, Skipped, Warning};
    assert_eq!(problems(|_| {}), []);
    let cases: [(Fault, _, _); 15] = [
        (
            |m| drop(m.peers.members.as_mut().unwrap().remove(0)),
            Error,
            "m1 (1) is a voter at http://m1:2380 on m1, m2, but missing on m3",
        ),
        (
            |m| m.peers.members.as_mut().unwrap()[1].peer_ur_ls = vec!["http://old:2380".into()],
            Error,
            "m2 (2) is a voter at http://m2:2380 on m1, m2, but a voter at http://old:2380 on m3",
        ),
        (|m| m.lag = None, Skipped, "the applied index is unknown for m3"),
        (|m| m.lag = Some(1001), Warning, "m3 is 1001 entries behind"),
        (|m| m.status.version = "3.6.0".into(), Warning, "3.6.0, 3.7.1"),
        (|m| m.quota = Some(500_000_000), Warning, "m3 uses 80%"),
        (|m| m.quota = Some(400_000_000), Error, "m3 uses 100%"),
        (|m| m.status.db_size_in_use = 150_000_000, Warning, "m3 can release 250 MB"),
        (|m| m.status.errors.push("alarm:CORRUPT".into()), Error, "CORRUPT"),
        (|m| m.quota = None, Skipped, "unknown for m3"),
        (|m| m.metrics_error = Some("404".into()), Skipped, "metrics of m3: 404"),
        (|m| m.gateway = Some(Gateway::Rejected), Warning, "fails its own TLS handshake on m3"),
        (|m| m.gateway = Some(Gateway::Absent), Warning, "no JSON gateway at the client URL of m3"),
        (|m| m.status.version = "3.5.33".into(), Error, "a minor version was skipped"),
        (|m| m.status.db_size_in_use = 0, Skipped, "unknown for m3"),
    ];
    for (fault, severity, text) in cases {
        let found = problems(fault);
        assert!(
            matches!(&found[..], [only] if only.severity == severity && only.message.contains(text)),
            "{text}: {found:?}"
        );
    }
}

#[test]
fn partitioned_member_does_not_count_toward_the_quorum() {
    let messages: Vec<_> =
        problems(|m| m.status.leader = 0).into_iter().map(|found| found.message).collect();
    assert_eq!(
        messages,
        [
            "the leader m1 is not followed by m3",
            "2 of 3 voters are active; one more failure stops the cluster"
        ]
    );
}

#[test]
fn member_that_serves_no_read_does_not_count_toward_the_quorum() {
    let found = problems(|m| m.peers.read = Some(Err("no response within 5 s".into())));
    let found: Vec<_> = found.iter().map(|found| (found.severity, &*found.message)).collect();
    assert_eq!(
        found,
        [
            (
                DoctorSeverity::Warning,
                "2 of 3 voters are active; one more failure stops the cluster"
            ),
            (
                DoctorSeverity::Error,
                "m3 has a leader, but serves no linearizable read: no response within 5 s"
            ),
        ]
    );
}

#[test]
fn member_that_serves_reads_but_fails_the_probe_does_not_count() {
    let found = problems(|m| m.peers.probe = Some(Liveness::Fails("timeout".into())));
    let found: Vec<_> = found.iter().map(|found| (found.severity, &*found.message)).collect();
    assert_eq!(
        found,
        [
            (
                DoctorSeverity::Warning,
                "2 of 3 voters are active; one more failure stops the cluster"
            ),
            (DoctorSeverity::Error, "reads work on m3, but a request through raft fails: timeout"),
        ]
    );
}

#[test]
fn voter_that_lacks_committed_entries_does_not_count_toward_the_quorum() {
    // In the second cluster, m3 answers only its peers.
    for data in ["aaa", "aa-"] {
        let mut survey = cluster_with(data, || metrics::sampled(|_| {}, |_| {}));
        survey.missing_entries = [(2, 0), (3, 0)].into();
        assert!(!survey.quorum_view(&survey.members[1]).is_needed, "{data}");

        survey.missing_entries.insert(3, 40);
        let expected = "warning quorum: 2 of 3 voters are active; one more failure stops the \
                        cluster; m3 is 40 entries behind";
        assert!(lines(&survey).contains(expected), "{}", lines(&survey));
        let view = survey.quorum_view(&survey.members[1]);
        assert!(view.is_needed && view.catching_up_suffices, "{data}");
        assert!(!survey.observation().can_stop(survey.members[1].id), "{data}");
    }
}

#[test]
fn plan_advises_waiting_only_if_that_gives_a_quorum() {
    for (data, remedy) in
        [("aaa", "Let the other voters catch up"), ("aaa--", "Start, replace or add other voters")]
    {
        let mut survey = cluster(data);
        survey.missing_entries.insert(3, 40);
        let finding = ClusterFinding::new(super::ClusterCheck::Hashes, DoctorSeverity::Error, "");
        let plan = super::membership::replace(finding, &survey, &[&survey.members[1]], "").repair;
        let text =
            format!("{:?}", plan.unwrap().finish(&|_: &_, _: &[u64]| CommandRoute::default()));
        assert!(text.contains(remedy), "{text}");
    }
}

#[test]
fn leader_with_only_a_lagging_follower_has_no_quorum_for_writes() {
    let writes_fail = "error quorum: writes fail, because fewer than 2 voters can store them";
    let reads_work = "warning quorum: a linearizable read proves a quorum; 1 of 3 voters respond \
                      to this machine";
    for (linked, is_outside, expected) in
        [(&[3][..], false, writes_fail), (&[3], true, writes_fail), (&[2, 3], true, reads_work)]
    {
        let mut survey =
            cluster_with("a--", || metrics::sampled(|m| m.peers = linked.into(), |_| {}));
        survey.members[2].is_out_of_reach = is_outside;
        survey.missing_entries.insert(3, 40);
        let expected = format!("{expected}; m3 is 40 entries behind");
        assert!(lines(&survey).contains(&expected), "{}", lines(&survey));
    }
}

#[test]
fn snapshot_counts_against_a_voter_until_it_has_every_entry() {
    let sending = "etcd_network_snapshot_send_inflights_total{To=\"3\"} 1";
    let mut survey = cluster_with("aa-", || metrics::sampled(|m| m.other_lines = sending, |_| {}));
    assert!(lines(&survey).contains("stops the cluster; m3 is receiving a snapshot"));
    assert!(survey.quorum_view(&survey.members[1]).is_needed);

    survey.missing_entries.insert(3, 0);
    assert!(!survey.quorum_view(&survey.members[1]).is_needed);
}

#[test]
fn ready_learner_is_a_warning_with_a_cause_if_a_voter_is_missing() {
    for data in ["aL", "aaL", "aaaaL"] {
        let findings = diagnose(&cluster(data));
        let found = findings.iter().find(|it| it.check_name() == "quorum").unwrap();
        assert_eq!(found.severity, DoctorSeverity::Warning, "{data}");
        assert_eq!(found.cause, Some(crate::base::causes::CauseId::FragileQuorum), "{data}");
    }
}

#[test]
fn learner_that_names_a_dead_leader_hides_no_lost_quorum() {
    let mut survey = cluster("-aL");
    survey.members[1].state.as_mut().unwrap().status.leader = 0;
    let found = problem_lines(&survey);
    assert!(found.contains("error quorum: lost: 1 of 2 voters respond"), "{found}");
}

#[test]
fn listed_voter_that_learns_is_named_and_not_counted() {
    let mut survey = cluster("aaa");
    let page = "etcd_server_is_learner 1\n".to_owned();
    survey.members[2].metrics = Some(MemberMetrics::new(page, tokio::time::Instant::now()));
    assert_eq!(
        problem_lines(&survey),
        "warning quorum: 2 of 2 voters are active; the cluster tolerates no failure\n\
         warning membership: m3 is listed as a voter, but reports that it is a learner, so it \
         does not vote"
    );
}

#[test]
fn closed_peer_urls_are_no_fault_if_the_voters_reach_each_other() {
    for (data, expected) in [("aaa", DoctorSeverity::Skipped), ("a-", DoctorSeverity::Warning)] {
        let mut survey = cluster(data);
        for member in &mut survey.members {
            member.peer_port.connection = Some(Err("refused".to_owned()));
        }
        let found = diagnose(&survey).into_iter().find(|found| found.check_name() == "peer-urls");
        assert_eq!(found.unwrap().severity, expected, "{data}");
    }
}

#[test]
fn one_closed_peer_url_is_a_warning() {
    let mut survey = cluster("aaa");
    survey.members[2].peer_port.connection = Some(Err("u: refused".into()));
    let expected = "warning peer-urls: cannot connect to the peer URL of m3 (u: refused)";
    assert_eq!(problem_lines(&survey), expected);

    survey.members[2].state.as_mut().unwrap().peers.read = Some(Err("timeout".into()));
    assert_eq!(super::most_urgent(&diagnose(&survey)).unwrap().check_name(), "peer-urls");
}

#[test]
fn later_fixes_are_a_warning_only_below_the_production_minimum() {
    for (version, severity, text) in [
        ("3.5.1", DoctorSeverity::Warning, "can drop committed writes (fixed in 3.5.3)"),
        ("3.5.21", DoctorSeverity::Ok, "can corrupt data (fixed in 3.5.23)"),
    ] {
        let mut survey = cluster("a");
        survey.members[0].state.as_mut().unwrap().status.version = version.to_owned();
        let found =
            diagnose(&survey).into_iter().find(|found| found.check_name() == "versions").unwrap();
        assert!(found.severity == severity && format!("{found:?}").contains(text), "{found:?}");
    }
}

#[test]
fn upgrade_needs_a_recent_patch_of_the_previous_minor_version() {
    for (data, version, target, expected) in [
        ("aaa", "3.5.32", "3.6", None),
        ("aaa", "3.6.0", "3.6", None),
        ("aaa", "3.4.0", "3.5", None),
        ("aaa", "3.5.31", "3.6", Some("upgrade to 3.5.32 or a later 3.5 release first")),
        ("aaa", "3.6.10", "3.7", Some("upgrade to 3.6.11 or a later 3.6 release first")),
        ("aaa", "3.4.45", "3.7", Some("upgrade to 3.5 first")),
        ("aaa", "3.7.1", "3.6", Some("this is a downgrade")),
        ("aa-", "3.5.32", "3.6", Some("cannot check m3")),
    ] {
        let mut survey = cluster(data);
        survey.upgrade = parse_target(target);
        for state in survey.members.iter_mut().flat_map(|member| &mut member.state) {
            state.status.version = version.to_owned();
        }
        let mut found = diagnose(&survey);
        found.retain(|found| {
            found.check_name() == "upgrade" && found.severity == DoctorSeverity::Error
        });
        assert_eq!(found.len(), usize::from(expected.is_some()), "{version}: {found:?}");
        assert!(expected.is_none_or(|text| format!("{found:?}").contains(text)), "{found:?}");
    }
}

#[test]
fn quorum_and_hashes_state_what_is_known() {
    use DoctorSeverity::{Error, Ok, Warning};
    for (data, check, severity, text) in [
        ("a", "quorum", Ok, "tolerates no failure"),
        ("aa", "quorum", Warning, "tolerates no failure"),
        ("aaL", "quorum", Warning, "m3 is a learner"),
        ("aaaa", "quorum", Ok, "tolerates 1 failure"),
        ("aaaaa", "quorum", Ok, "tolerates 2 failures"),
        ("-aa", "leader", Ok, "follow m1 in term 0 (not checked: m1)"),
        ("a--", "quorum", Warning, "unconfirmed"),
        ("aa-", "hashes", Ok, "2 members agree at revision 9 (not checked: m3)"),
        ("aa?", "hashes", Warning, "not compared: cannot hash m3: denied"),
        ("aab", "hashes", Error, "the data of m3 differs from the majority: m1 has a, m3 has b"),
        ("ab-", "hashes", Error, "the data differs: m1 has a, m2 has b"),
    ] {
        let found = diagnose(&cluster(data)).into_iter().find(|found| found.check_name() == check);
        let found = found.unwrap();
        assert!(found.severity == severity && found.message.contains(text), "{data}: {found:?}");
    }
}

#[test]
fn members_are_removed_only_by_a_majority_that_agrees() {
    for (data, expected) in [
        ("aa-", "remove 3 @21, add m3 @21, promote m3 @21, endpoint health @21, doctor @21"),
        ("aa-L", "remove 3 @21, promote 4 @21, endpoint health @21, doctor @21"),
        ("aaL", "promote 3 @21"),
        ("aaaL", ""),
        ("a--", ""),
        (
            "aaa--",
            "remove 4 @231, remove 5 @231, add m4 @231, promote m4 @231, add m5 @231, promote \
             m5 @231, endpoint health @231, doctor @231",
        ),
        (
            "baa",
            "backup @2, move-leader 2 @1, backup @1, diff @23, status @23, remove 1 @23, add m1 \
             @23, promote m1 @23, endpoint health @23, doctor @23",
        ),
        ("ab-", "backup @2, backup @1"),
        ("abc", "backup @2, backup @3, backup @1"),
        ("aab--", "backup @2, backup @3, backup @1"),
    ] {
        assert_eq!(plan(data, |_| {}), expected, "{data}");
    }
    assert_eq!(plan("aa-", |m| m.status.leader = 0), "");
}

#[test]
fn corrupt_alarm_is_cleared_only_when_the_remaining_voters_agree() {
    for (data, named, expected) in [
        ("aa", 3, "alarm disarm @21"),
        ("aa?", 3, ""),
        (
            "aa-",
            3,
            "remove 3 @21, alarm disarm @21, add m3 @21, promote m3 @21, endpoint health @21, \
             doctor @21",
        ),
        (
            "aab",
            2,
            "backup @2, backup @3, diff @21, status @21, remove 3 @21, alarm disarm @21, add m3 \
             @21, promote m3 @21, endpoint health @21, doctor @21",
        ),
        (
            "aaab-",
            4,
            "backup @2, backup @4, diff @231, status @231, remove 4 @231, add m4 @231, promote \
             m4 @231, endpoint health @231, doctor @231",
        ),
    ] {
        let alarm = format!("memberID:{named} alarm:CORRUPT ");
        assert_eq!(plan(data, |m| m.status.errors.push(alarm.clone())), expected, "{data}");
    }
}

#[test]
fn nospace_advice_is_the_least_that_suffices() {
    let cases: [(Fault, _); 6] = [
        (|_| {}, "alarm disarm @231"),
        (|m| m.quota = Some(400_000_000), "defrag --disarm @231"),
        (
            |m| m.quota = Some(350_000_000),
            "top @231, backup @2, defrag --if 'used<280000000' @231, defrag --compact --disarm \
             --if 'size>280000000' @231",
        ),
        (
            |m| (m.quota, m.compact_revision) = (Some(350_000_000), -1),
            "top @231, backup @2, defrag --compact --disarm @231",
        ),
        (
            |m| (m.quota, m.compact_revision) = (Some(350_000_000), 9),
            "top @231, defrag --disarm --if 'free>5%' @231",
        ),
        (|m| m.status.errors.push("alarm:CORRUPT".into()), ""),
    ];
    for (fault, expected) in cases {
        let full = |m: &mut State| {
            m.status.errors.push("alarm:NOSPACE".into());
            fault(m);
        };
        let check = if expected.is_empty() { "" } else { ", endpoint health @231, doctor @231" };
        assert_eq!(plan("aa?", full), format!("{expected}{check}"));
    }
}

#[test]
fn writes_during_a_status_request_are_not_a_shortfall() {
    let reply = |(revision, raft_applied_index, raft_index)| StatusResponse {
        header: Some(ResponseHeader { revision, ..Default::default() }),
        raft_applied_index,
        raft_index,
        ..Default::default()
    };
    let is_short = |low: [_; 2], high| shortfall(&low.map(reply), &[reply(high)]).is_some();
    // In a healthy member, entry N creates revision N - 10.
    assert!(!is_short([(5, 20, 20), (10, 30, 30)], (20, 30, 30)), "revision read before the index");
    assert!(!is_short([(10, 20, 20); 2], (90, 20, 100)), "snapshot installed before the index");
    assert!(is_short([(9, 20, 20); 2], (10, 20, 20)));
    assert!(is_short([(9, 20, 20); 2], (15, 25, 25)));
}

#[test]
fn smaller_quota_is_raised_instead_of_compacting() {
    let mut survey = cluster("aaa");
    survey.members[2].state.as_mut().unwrap().quota = Some(300_000_000);
    let found = format!("{:?}", diagnose(&survey));
    assert!(found.contains("its quota, which is smaller than that of m1, m2"), "{found}");
    assert!(found.contains("--quota-backend-bytes=2000000000 on m3"), "{found}");
    assert!(!found.contains("Reclaim"), "{found}");
}
