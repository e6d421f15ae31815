//! Membership changes that a server rejects when it applies them. They stay in the WAL, but do not
//! change the membership.
//!
//! etcd 3.4.23, 3.5.1, 3.6.14 and 3.7.1 each log one `ConfChange` for a `member add` of an existing
//! URL, for a second learner, and for a `member update` or `member promote` of an unknown ID. They
//! report the same members as before, also after a restart.

use ConfChangeType::{AddLearnerNode, AddNode, RemoveNode, UpdateNode};
use etcdkit::testing::pb::write::Release;
use etcdkit::testing::server::{MemberRequest, ServerOptions};
use etcdkit::testing::store::{ReplayOptions, replay};
use etcdkit::wal::{ConfChange, ConfChangeType, EntryKind};
use serde_json::Value;

use crate::support::data_dir::{append, new_directory, segment, serve_puts, small_options};
use crate::support::node::serve;
use crate::support::runtime::block_on;
use crate::support::sandbox;

/// The member ID in a directory created with `small`.
const OWN_ID: u64 = 0x8e9e_05c5_2164_694d;

const RELEASES: [Release; 4] = [Release::V3_4, Release::V3_5, Release::V3_6, Release::V3_7];

/// Appends committed membership changes to the WAL.
fn append_changes(
    options: &ServerOptions,
    release: Release,
    changes: &[(ConfChangeType, u64, &str)],
) {
    let encode = |&(kind, node_id, context): &(ConfChangeType, u64, &str)| {
        ConfChange { id: 1, kind, node_id, context: context.as_bytes() }.encode(release)
    };
    let data: Vec<Vec<u8>> = changes.iter().map(encode).collect();
    let data: Vec<&[u8]> = data.iter().map(Vec::as_slice).collect();
    append(options, release, EntryKind::ConfChange, &data);
}

/// Appends changes that a server rejects, except three: it adds learner 2, and it adds and then
/// removes member 5.
fn append_rejected_changes(options: &ServerOptions, release: Release) {
    let own = r#"{"id":10276657743932975437,"peerURLs":["http://other:1"]}"#;
    append_changes(
        options,
        release,
        &[
            (AddNode, OWN_ID, own),
            (AddNode, 1, r#"{"id":1,"peerURLs":["http://localhost:2380"]}"#),
            (AddLearnerNode, 2, r#"{"id":2,"peerURLs":["http://b:1"],"isLearner":true}"#),
            (AddLearnerNode, 3, r#"{"id":3,"peerURLs":["http://c:1"],"isLearner":true}"#),
            (AddNode, 4, r#"{"id":4,"peerURLs":null,"isPromote":true}"#),
            (AddNode, OWN_ID, r#"{"id":10276657743932975437,"peerURLs":null,"isPromote":true}"#),
            (UpdateNode, 7, r#"{"id":7,"peerURLs":["http://d:1"]}"#),
            (UpdateNode, 2, r#"{"id":2,"peerURLs":["http://localhost:2380"]}"#),
            (RemoveNode, 8, ""),
            (AddNode, 5, r#"{"id":5,"peerURLs":["http://e:1"]}"#),
            (RemoveNode, 5, ""),
            (AddNode, 5, r#"{"id":5,"peerURLs":["http://f:1"]}"#),
        ],
    );
}

fn ekutl_json(command: &str, options: &ServerOptions) -> Value {
    sandbox::run(&options.data_dir, "ekutl", &[command, "-w", "json", "."]).json()
}

/// Returns the members (ID, learner flag and peer URL) and the removed IDs of one source in a
/// `members` report.
fn source(report: &Value, name: &str) -> (Vec<(u64, bool, String)>, Vec<u64>) {
    let list = |field: &str| report[name][field].as_array().unwrap_or_else(|| panic!("{report}"));
    let one = |member: &Value| {
        let learner = member["isLearner"].as_bool().unwrap_or(false);
        let url = member["peerURLs"][0].as_str().unwrap_or("none");
        (member["ID"].as_u64().unwrap_or_else(|| panic!("{report}")), learner, url.to_owned())
    };
    let removed = list("removed").iter().map(|id| id.as_u64().unwrap()).collect();
    (list("members").iter().map(one).collect(), removed)
}

/// Asserts that `verify` and `members` find no membership problem, and returns the `members`
/// report.
fn consistent_report(options: &ServerOptions, release: Release) -> Value {
    let verdict = ekutl_json("verify", options);
    for finding in verdict["findings"].as_array().unwrap() {
        let what = finding["what"].as_str().unwrap();
        assert!(!what.contains("member") && !what.contains("voter"), "{release:?}: {verdict}");
    }
    let report = ekutl_json("members", options);
    assert_eq!(report["disagreements"].as_array().map(Vec::len), Some(0), "{release:?}: {report}");
    report
}

#[test]
fn rejected_changes_add_no_member() {
    for release in RELEASES {
        let (_folder, options) = new_directory(release);
        append_rejected_changes(&options, release);
        let (members, removed) = source(&ekutl_json("members", &options), "log");
        let want = [
            (2, true, "http://b:1".to_owned()),
            (OWN_ID, false, "http://localhost:2380".to_owned()),
        ];
        assert_eq!((&members[..], &removed[..]), (&want[..], &[5][..]), "{release:?}");
        // Let a server apply the changes to the database.
        serve_puts(&options, 1);
        let report = consistent_report(&options, release);
        assert_eq!(source(&report, "log").0, want, "{release:?}");
        assert_eq!(source(&report, "database").0, want, "{release:?}");
    }
}

/// The v2 store of the `.snap` file supplies the peer URLs and the removed members.
#[test]
fn rejected_changes_after_a_snapshot_leave_the_membership_consistent() {
    for release in RELEASES {
        let dir = tempfile::tempdir().unwrap();
        let mut options = small_options(dir.path(), release);
        options.snapshot_count = Some(3);
        serve_puts(&options, 8);
        options.snapshot_count = None;
        append_rejected_changes(&options, release);
        serve_puts(&options, 1);
        consistent_report(&options, release);
    }
}

/// A purged WAL starts from a ConfState, which has no peer URLs.
#[test]
fn duplicate_url_is_rejected_after_the_wal_is_purged() {
    for release in RELEASES {
        let dir = tempfile::tempdir().unwrap();
        let mut options = small_options(dir.path(), release);
        (options.segment_bytes, options.snapshot_count, options.max_wals) = (1 << 13, Some(4), 2);
        serve_puts(&options, 40);
        assert!(!segment(&options).exists(), "{release:?}: the first segment is still there");
        options.snapshot_count = None;
        let (node, running) = serve(&options);
        let peer_urls = vec!["http://localhost:2380".to_owned()];
        let add = MemberRequest::Add { peer_urls, learner: true, now: 0 };
        let error = block_on(node.change_members(add)).unwrap_err().to_string();
        assert_eq!(error, "etcdserver: Peer URLs already exists");
        drop(node);
        running.stop().unwrap();
        let report = consistent_report(&options, release);
        let (members, removed) = source(&report, "log");
        let ids: Vec<u64> = members.into_iter().map(|(id, ..)| id).collect();
        assert_eq!((&ids[..], &removed[..]), (&[OWN_ID][..], &[][..]), "{release:?}: {report}");
    }
}

/// `--max-learners` is not stored, so only the database shows that a second learner was allowed.
#[test]
fn second_learner_counts_if_the_database_has_it() {
    for release in RELEASES {
        let dir = tempfile::tempdir().unwrap();
        let mut options = small_options(dir.path(), release);
        options.rules.max_learners = 2;
        serve_puts(&options, 1);
        append_changes(
            &options,
            release,
            &[
                (AddLearnerNode, 2, r#"{"id":2,"peerURLs":["http://b:1"],"isLearner":true}"#),
                (AddLearnerNode, 3, r#"{"id":3,"peerURLs":["http://c:1"],"isLearner":true}"#),
                (AddLearnerNode, 4, r#"{"id":4,"peerURLs":["http://d:1"],"isLearner":true}"#),
            ],
        );
        serve_puts(&options, 1);
        let report = consistent_report(&options, release);
        let ids: Vec<u64> = source(&report, "log").0.into_iter().map(|(id, ..)| id).collect();
        assert_eq!(ids, [2, 3, OWN_ID], "{release:?}: {report}");
    }
}

/// A single voter commits every entry that it writes, including the last one.
#[test]
fn rejected_changes_do_not_stop_a_replay_before_the_last_entry() {
    for release in RELEASES {
        let (_folder, options) = new_directory(release);
        append_rejected_changes(&options, release);
        let data = crate::support::node::put("tail", "v").encode(7, release);
        let last =
            crate::support::data_dir::write(&options, release, EntryKind::Normal, &[&data], false);
        let replayed = replay(&options.data_dir, None, ReplayOptions::default()).unwrap();
        assert_eq!(replayed.voters, [OWN_ID].into(), "{release:?}");
        assert_eq!((replayed.to, replayed.count().unwrap()), (last, 2), "{release:?}");
    }
}
