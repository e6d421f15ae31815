//! Tests from an observation to a verdict.

use super::*;
use crate::base::release::Version;
use crate::ops::survey::{Liveness, Readiness, Replication};
use crate::pb::etcdserverpb::Member;

/// Each character is a voter: `+` is current, `-` is down, `s` receives a snapshot, `b` is behind,
/// `?` is connected with an unknown log, and `x` fails its probe. `L` is a running learner, `l` is a stopped one, and a
/// space is no member. The IDs start at 1.
pub(crate) fn cluster(states: &str) -> ClusterObservation {
    let mut cluster = ClusterObservation { has_leader: true, ..ClusterObservation::default() };
    for (id, state) in (1..).zip(states.chars()).filter(|(_, state)| *state != ' ') {
        let is_connected = !matches!(state, '-' | 'l');
        let is_learner = matches!(state, 'L' | 'l');
        let presence =
            if is_connected { RaftPresence::Connected } else { RaftPresence::Disconnected };
        let missing_entries = match state {
            '+' | '-' | 'x' | 'L' => Some(0),
            'b' => Some(7),
            _ => None,
        };
        cluster.members.push((Member { id, is_learner, ..Member::default() }, presence));
        if !is_learner {
            cluster.roles.voters.push(id);
        }
        let receives_snapshot = state == 's';
        let seen = Replication { is_connected, receives_snapshot, missing_entries };
        let probe = (state == 'x').then(|| Liveness::Fails("timeout".to_owned()));
        cluster.readiness.insert(id, Readiness::decide(probe.as_ref(), Some(seen)));
    }
    cluster
}

#[test]
fn only_current_voters_let_another_one_stop() {
    for states in ["+++", "s++", "++++s", "b+++-"] {
        assert!(cluster(states).can_stop(1), "{states}");
    }
    for states in ["++s", "++b", "++-", "++?", "++x", "+++sb"] {
        assert!(!cluster(states).can_stop(1), "{states}");
        assert_eq!(cluster(states).doubt_about_others(1).is_some(), states.contains('?'));
    }
}

#[test]
fn removal_waits_only_if_catching_up_gives_a_quorum() {
    for (states, loses_quorum, has_doubt, waits) in [
        ("-++", false, false, false),
        ("-+s", true, false, true),
        ("-+b", true, false, true),
        ("-+?", false, true, true),
        ("-+++s", false, false, false),
        ("++s--", true, false, false),
    ] {
        let forecast = Forecast::new(&cluster(states), ProposedChange::Remove(1)).unwrap();
        assert_eq!(forecast.risks.contains(&MembershipRisk::LosesQuorum), loses_quorum, "{states}");
        assert_eq!(forecast.doubt.is_some(), has_doubt, "{states}");
        assert_eq!(forecast.needs_catch_up(), waits, "{states}");
    }
}

#[test]
fn commit_without_the_removed_member_excuses_a_stalled_voter() {
    for (states, has_committed, loses_quorum) in
        [("-+x", true, false), ("-+x", false, true), ("++x", true, true), ("-+-", true, true)]
    {
        let cluster = ClusterObservation { has_committed, ..cluster(states) };
        let forecast = Forecast::new(&cluster, ProposedChange::Remove(1)).unwrap();
        assert_eq!(forecast.risks.contains(&MembershipRisk::LosesQuorum), loses_quorum, "{states}");
    }
}

#[test]
fn promotion_loses_the_quorum_only_if_it_needs_a_stopped_learner() {
    for (states, loses_quorum) in
        [("L+", false), ("l+", true), ("l++", false), ("l++-", true), ("L++-", false)]
    {
        let forecast = Forecast::new(&cluster(states), ProposedChange::Promote(1)).unwrap();
        assert_eq!(forecast.risks == [MembershipRisk::LosesQuorum], loses_quorum, "{states}");
    }
}

#[test]
fn only_the_last_old_member_finishes_an_upgrade() {
    for (cluster_minor, minors, finishes) in [
        (5, "566", true),
        (5, "?66", true),
        (5, "556", false),
        (5, "656", false),
        (5, "56?", false),
        (5, "666", false),
        (6, "?66", false),
        (0, "?66", false),
    ] {
        let mut cluster = cluster("-++");
        cluster.cluster_version = Some(Version::new(3, cluster_minor, 0));
        for (id, minor) in (1..).zip(minors.chars()) {
            cluster
                .versions
                .extend(minor.to_digit(10).map(|it| (id, Version::new(3, it.into(), 1))));
        }
        let forecast = Forecast::new(&cluster, ProposedChange::Remove(1)).unwrap();
        assert_eq!(forecast.upgrade, finishes.then_some(Upgrade { from: 5, to: 6 }), "{minors}");
        assert_eq!(forecast.risks, []);
    }
}
