//! `history --who` against the log that three users keep of their own writes.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use etcdkit::client::{Client, Identity};
use etcdkit::pb::etcdserverpb::compare::{CompareTarget, TargetUnion};
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::*;
use fastrand::Rng;
use serde_json::Value;

use crate::recovery::workspace::Workspace;
use crate::support::client::client_of;
use crate::support::cluster::Cluster;
use crate::support::etcd;
use crate::support::process::{Server, until};
use crate::support::requests::{delete, get, put, txn};
use crate::support::runtime::block_on;
use crate::support::sandbox::EKD;
use crate::support::shell::bash;

const USERS: [&str; 3] = ["alice", "bob", "carol"];
const REQUESTS: usize = 600;
/// alice may write every key, bob those under /a and /b, and carol those under /a.
const ACCOUNTS: &str = "
    for user in root alice bob carol; do
        ekctl user add $user:secret; ekctl role add $user; ekctl user grant-role $user $user
    done
    ekctl role grant-permission alice readwrite / --prefix
    ekctl role grant-permission bob readwrite /a /c
    ekctl role grant-permission carol readwrite /a /b
    ekctl auth enable";

/// What a writer knows about a revision that it caused. An expiry has no user and no member.
#[derive(Debug)]
struct Record {
    user: Option<&'static str>,
    member: Option<u64>,
    request: &'static str,
}

fn login(endpoint: &str, user: &str) -> Client {
    let identity = Identity::Password { user: user.into(), password: "secret".into() };
    let client = client_of(&[endpoint.to_owned()], |config| config.identity = identity);
    client.wait_for_ready(true).within(Duration::from_secs(30))
}

/// Sends a random request. Few keys and values exist, so failed requests repeat successful ones.
async fn send(client: &Client, random: &mut Rng) -> Option<(ResponseHeader, &'static str)> {
    let directory = random.choice(["/a", "/a", "/b", "/c"]).unwrap();
    let [key, other] = [0..6, 6..12].map(|names| format!("{directory}/{}", random.u8(names)));
    let write = put(&key, random.choice(["on", "off"]).unwrap());
    let range = delete(&format!("{directory}/3"), &format!("{directory}/8"));
    let lease = random.i64(1..4);
    let (header, request) = match random.u8(..20) {
        0..6 => (client.put(write).await.ok()?.header, "put"),
        6..9 => {
            // The lease can exist already.
            let _ = client.lease_grant(LeaseGrantRequest { id: lease, ttl: 9000 }).await;
            (client.put(PutRequest { lease, ..write }).await.ok()?.header, "put")
        }
        9 => (client.lease_revoke(LeaseRevokeRequest { id: lease }).await.ok()?.header, "leaseEnd"),
        10 => (client.delete_range(delete(&key, "")).await.ok()?.header, "delete"),
        11 => (client.delete_range(range).await.ok()?.header, "rangeDelete"),
        kind => {
            let stored = client.range(get(&key)).await.ok().and_then(|mut reply| reply.kvs.pop());
            let expected = stored.map_or(0, |kv| kv.mod_revision) - i64::from(random.u8(..4) == 0);
            let compare = Compare {
                key: key.into(),
                target: CompareTarget::Mod.into(),
                target_union: Some(TargetUnion::ModRevision(expected)),
                ..Compare::default()
            };
            let second = Request::RequestPut(put(&other, "on"));
            let (success, failure) = match kind {
                12 => (vec![Request::RequestDeleteRange(range)], vec![]),
                13 => (vec![Request::RequestPut(write), second], vec![]),
                14 => (vec![Request::RequestPut(write)], vec![second]),
                _ => (vec![Request::RequestPut(write)], vec![]),
            };
            let failure = txn(failure).success;
            let request = TxnRequest { compare: vec![compare], failure, ..txn(success) };
            (client.txn(request).await.ok()?.header, "transaction")
        }
    };
    Some((header?, request))
}

async fn move_leader(roots: &[Client]) {
    let mut members = Vec::new();
    for root in roots {
        let status = root.status().await.unwrap();
        members.push((status.header.unwrap().member_id, status.leader));
    }
    let leader = members.iter().position(|(id, leader)| id == leader).unwrap();
    let target_id = members[(leader + 1) % members.len()].0;
    roots[leader].move_leader(MoveLeaderRequest { target_id }).await.unwrap();
    for root in roots {
        until("the leader has changed", async || root.range(get("/a")).await.is_ok()).await;
    }
}

/// Runs the users, and returns their log by revision.
async fn run_users(endpoints: &[String]) -> BTreeMap<i64, Record> {
    let at_each = |user| endpoints.iter().map(|at| login(at, user)).collect::<Vec<_>>();
    let clients = USERS.map(at_each);
    let roots = at_each("root");
    let current = async || roots[0].range(get("/a")).await.unwrap().header.unwrap().revision;
    let mut random = Rng::with_seed(54);
    let mut log = BTreeMap::new();
    let mut last = current().await;
    let mut failed = 0;
    for number in 1..=REQUESTS {
        let user = random.usize(..USERS.len());
        let client = &clients[user][random.usize(..endpoints.len())];
        match send(client, &mut random).await {
            Some((header, request)) if header.revision > last => {
                assert_eq!(header.revision, last + 1, "a write is missing from the log");
                last = header.revision;
                let (user, member) = (Some(USERS[user]), Some(header.member_id));
                log.insert(last, Record { user, member, request });
            }
            _ => failed += 1,
        }
        if number % (REQUESTS / 3) == REQUESTS / 4 {
            let compaction = CompactionRequest { revision: last - 20, physical: true };
            roots[0].compact(compaction).await.unwrap();
        }
        if number == REQUESTS / 2 && roots.len() > 1 {
            move_leader(&roots).await;
        }
    }
    assert!(failed > REQUESTS / 10, "only {failed} requests changed nothing");
    let alice = &clients[0][0];
    alice.lease_grant(LeaseGrantRequest { id: 99, ttl: 2 }).await.unwrap();
    let header = alice.put(PutRequest { lease: 99, ..put("/short", "x") }).await.unwrap().header;
    let member = header.map(|header| header.member_id);
    log.insert(last + 1, Record { user: Some("alice"), member, request: "put" });
    until("the lease has expired", async || current().await == last + 2).await;
    log.insert(last + 2, Record { user: None, member: None, request: "leaseEnd" });
    // This entry makes the member record the earlier ones as committed.
    alice.lease_grant(LeaseGrantRequest { id: 100, ttl: 9000 }).await.unwrap();
    log
}

/// Checks every attribution, and returns the raft index of each revision that has one.
fn check(work: &Workspace, flag: &str, log: &BTreeMap<i64, Record>) -> BTreeMap<i64, u64> {
    let history = work.json(0, &format!("ekutl history --prefix / --who {flag} data"));
    let mut attributed = BTreeMap::new();
    for event in history["events"].as_array().unwrap() {
        let who = &event["who"];
        let Some(index) = who["raftIndex"].as_u64() else {
            assert_eq!([&who["user"], &who["member"]], [&Value::Null; 2], "{event}");
            continue;
        };
        assert_ne!(event["outcomeUnknown"], true, "{event}");
        let revision = event["revision"].as_i64().unwrap();
        let Some(record) = log.get(&revision) else {
            assert_eq!(revision, 0, "{event}");
            continue;
        };
        assert_eq!(who["user"].as_str(), record.user, "{event}");
        assert_eq!(who["request"]["type"], record.request, "{event}");
        if let Some(member) = record.member {
            assert_eq!(who["member"]["id"], format!("{member:x}"), "{event}");
        }
        assert_eq!(*attributed.entry(revision).or_insert(index), index, "{event}");
    }
    attributed
}

/// Returns the user of each request that is shown, with or without its outcome, by raft index.
fn senders(work: &Workspace, flag: &str) -> BTreeMap<u64, Value> {
    let history = work.json(0, &format!("ekutl history --prefix / --who {flag} data"));
    let lists = ["events", "unprovenRequests"].map(|name| history[name].as_array());
    let all = lists.into_iter().flatten().flatten().map(|item| &item["who"]);
    all.filter_map(|who| Some((who["raftIndex"].as_u64()?, who["user"].clone()))).collect()
}

#[expect(clippy::print_stdout, reason = "prints its results")]
fn assert_attributions(server: &str, data_dir: &Path, log: &BTreeMap<i64, Record>) {
    let work = Workspace::copy_of(data_dir);
    let indexes = check(&work, "--from-wal", log);
    println!("{server}, complete WAL: {} of {} revisions", indexes.len(), log.len());
    assert!(indexes.len() * 100 >= log.len() * 99);
    let stored = check(&work, "", log);
    assert!(stored.len() > 20 && stored.iter().all(|(at, index)| indexes[at] == *index));
    // The last cut leaves only uncompacted revisions in the WAL.
    for percent in [25, 50, 75, 95] {
        let cut = *indexes.values().nth(indexes.len() * percent / 100).unwrap();
        let purged = work.purged(cut);
        // The copy lacks the `.snap` file that etcd before 3.6 writes with a snapshot record.
        for (flag, all) in [("--force", &stored), ("--force --from-wal", &indexes)] {
            let found = check(&purged, flag, log);
            assert!(found.iter().all(|(at, index)| all[at] == *index));
            let senders = senders(&purged, flag);
            for (revision, index) in indexes.iter().filter(|(_, index)| **index > cut) {
                match senders.get(index) {
                    Some(user) => assert_eq!(user.as_str(), log[revision].user),
                    // Only the purged entries may show which keys a lease had.
                    None => assert_eq!(log[revision].request, "leaseEnd", "{index} is missing"),
                }
            }
            let logged = all.values().filter(|index| **index > cut).count();
            println!("{server}, {percent}% purged {flag}: {} of {logged} in the WAL", found.len());
        }
    }
}

#[test]
fn no_attribution_is_wrong_on_ekd() {
    let directory = tempfile::tempdir().unwrap();
    let data_dir = directory.path().join("data");
    let server = Server::start(EKD.as_ref(), &data_dir, &["--unsafe-no-fsync"]);
    block_on(server.get("ready"));
    bash(directory.path(), &format!("export ETCDCTL_ENDPOINTS={}{ACCOUNTS}", server.endpoint));
    let log = block_on(run_users(std::slice::from_ref(&server.endpoint)));
    server.stop();
    assert_attributions("ekd", &data_dir, &log);
}

#[test]
#[ignore = "needs etcd"]
fn no_attribution_is_wrong_on_three_etcd_members() {
    for (version, binary) in etcd::sampled_servers() {
        let cluster = block_on(Cluster::start(&binary, 3, &["--bcrypt-cost=4"]));
        let endpoints = cluster.endpoints();
        bash(cluster.directory(), &format!("export ETCDCTL_ENDPOINTS={}{ACCOUNTS}", endpoints[0]));
        let log = block_on(run_users(&endpoints));
        let data_dir = cluster.data_dir(0);
        cluster.kill_all(0..3);
        assert_attributions(version, &data_dir, &log);
    }
}
