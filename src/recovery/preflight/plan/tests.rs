//! Tries the rules on every combination of a few backups, old revisions and clocks.

use std::collections::BTreeMap;

use super::*;

const DAY: u64 = 86_400;
const REVISIONS: [u64; 6] = [2, 50, 1_000_000_002, 1_000_000_050, 63_000_000_000, 200_000_000_000];

fn request(cluster: &InitialCluster, content: DataContent, day: u64) -> RestoreRequest<'_> {
    let now = SystemTime::UNIX_EPOCH + CLOCK_START + Duration::from_secs(day * DAY);
    RestoreRequest { cluster, name: "a", token: "mine", bump: None, content, sha256: None, now }
}

fn contents() -> impl Iterator<Item = DataContent> {
    let both =
        |revision| [false, true].map(|is_kubernetes| DataContent { revision, is_kubernetes });
    REVISIONS.into_iter().flat_map(both)
}

fn old(revision: Option<u64>) -> OldCluster {
    OldCluster { revision, id: Some(7), ..OldCluster::default() }
}

#[test]
fn one_member_passes_its_old_data_whatever_the_clock_says() {
    let cluster = InitialCluster::parse("a=http://a:1").unwrap();
    for content in contents() {
        for revision in REVISIONS {
            for day in [0, 1, 730, 5000] {
                let request = request(&cluster, content, day);
                let old = old(Some(revision));
                let RestoreDecision { bump, token, .. } = request.decide(Some(&old)).unwrap();
                assert!(bump > 0 && content.revision + bump > revision, "{request:?} {old:?}");
                assert_eq!((&*token, request.harms(&old).unwrap()), ("mine", Vec::new()));
            }
        }
    }
}

#[test]
fn later_restore_of_kubernetes_data_passes_an_earlier_one_without_seeing_it() {
    let cluster = InitialCluster::parse("a=http://a:1").unwrap();
    for content in contents().filter(|content| content.is_kubernetes) {
        let restored =
            |day, old| content.revision + request(&cluster, content, day).choose_bump(old).0;
        let previous = old(Some(content.revision + 100));
        for first in [restored(800, None), restored(800, Some(&previous))] {
            // The cluster takes 999 writes per second for a day.
            assert!(restored(801, None) > first + 999 * DAY, "{content:?}");
        }
    }
}

#[test]
fn hosts_that_get_one_token_have_one_backup_and_one_revision() {
    let cluster = InitialCluster::parse("a=http://a:1,b=http://b:1").unwrap();
    let olds =
        || [None, Some(old(None))].into_iter().chain(REVISIONS.map(|it| Some(old(Some(it)))));
    let mut states = BTreeMap::new();
    let mut restore = |request: RestoreRequest<'_>, old: Option<&OldCluster>| {
        let RestoreDecision { bump, token, .. } = request.decide(old).unwrap();
        let state = (request.sha256, request.content.revision + bump);
        assert_ne!(token, "mine");
        assert_eq!(*states.entry(token).or_insert(state), state, "{request:?}");
    };
    for content in contents() {
        for backup in [1, 2] {
            for (day, old) in (700..).zip(olds()) {
                let first = RestoreRequest {
                    sha256: Some([backup; 32]),
                    ..request(&cluster, content, day)
                };
                restore(first, old.as_ref());
                let old = old.unwrap_or_default();
                let remedy = first.remedy(&old).unwrap();
                let second =
                    RestoreRequest { bump: Some(remedy.bump), token: &remedy.token, ..first };
                assert_eq!(second.harms(&old).unwrap(), []);
                assert!(content.revision + remedy.bump > old.revision.unwrap_or(0));
                olds().for_each(|other| restore(second, other.as_ref()));
                assert!(RestoreRequest { sha256: Some([3; 32]), ..second }.decide(None).is_err());
                assert!(
                    RestoreRequest { bump: Some(remedy.bump + 1), ..second }.decide(None).is_err()
                );
            }
        }
    }
}

#[test]
fn second_restore_of_one_backup_gets_another_id_even_if_the_old_revision_is_unreadable() {
    let cluster = InitialCluster::parse("a=http://a:1,b=http://b:1").unwrap();
    let content = DataContent { revision: 2, is_kubernetes: false };
    let first = RestoreRequest {
        sha256: Some([1; 32]),
        bump: Some(REVISION_BUMP),
        ..request(&cluster, content, 0)
    };
    let id = first.predict(&first.decide(None).unwrap()).unwrap().cluster_id;
    let old = OldCluster { id: Some(id), ..OldCluster::default() };
    assert_eq!(first.harms(&old).unwrap(), [RestoreHarm::SameClusterId]);
    assert_ne!(first.predict(&first.remedy(&old).unwrap()).unwrap().cluster_id, id);
}
