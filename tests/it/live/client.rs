//! Tests of the client against real etcd.

use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use etcdkit::client::{
    Commit, Election, Error, Identity, Isolation, KeepAliveError, LockGuard, Mutex, Observer,
    Outcome, RecipeError, Session, Stm, Syncer, WatchError, Watcher, leader, transact,
};
use etcdkit::pb::etcdserverpb::*;
use rustix::process::Signal;

use crate::support::cluster::Cluster;
use crate::support::etcd;
use crate::support::process::{Server, free_ports, send_signal, until};
use crate::support::requests::{get, put, txn, watch};
use crate::support::sandbox;

/// A 9-second lease is renewed every 3 seconds. If the leader dies this long after a renewal, the
/// next renewal meets the election.
pub(crate) const JUST_BEFORE_RENEWAL: Duration = Duration::from_millis(2500);

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn basic_calls_work_on_every_version() {
    for (version, binary) in etcd::servers() {
        let cluster = Cluster::start(&binary, 1, &[]).await;
        let client = cluster.client().within(Duration::from_secs(5));
        client.put(put("a", "b")).await.unwrap();
        let reply = client.range(get("a")).await.unwrap();
        assert_eq!(reply.kvs[0].value, "b");
        assert_eq!(reply.kvs[0].version, 1);
        let status = client.at(&cluster.endpoint(0)).status().await.unwrap();
        assert!(status.version.starts_with(etcd::minor(version)), "{}", status.version);
        let members = client.member_list(MemberListRequest::default()).await.unwrap();
        assert_eq!(members.members.len(), 1);
        let lease = client.lease_grant(LeaseGrantRequest { ttl: 60, id: 0 }).await.unwrap();
        assert_eq!(lease.ttl, 60);
        let error = client.lease_revoke(LeaseRevokeRequest { id: 1 }).await.unwrap_err();
        assert_eq!(error.upstream_text(), "etcdserver: requested lease not found");
        let mut snapshot = client.at(&cluster.endpoint(0)).snapshot();
        let mut bytes = 0;
        while let Some(piece) = snapshot.next().await.unwrap() {
            bytes += piece.blob.len();
        }
        assert_eq!(bytes % 512, 32, "pages and a SHA-256");
        let mut stream = client.range_stream(&get("a"));
        match stream.next().await {
            Ok(Some(chunk)) => assert_eq!(chunk.range_response.unwrap().kvs[0].value, "b"),
            Ok(None) => panic!("an empty stream"),
            Err(Error::Status { status, .. }) => {
                assert_eq!(status.code, etcdkit::client::Code::Unimplemented);
                assert_ne!(version, "3.7");
            }
            Err(other) => panic!("{other}"),
        }
    }
}

/// Collects event values up to and including `last`.
async fn values_until(watcher: &mut Watcher, last: &str) -> Vec<String> {
    let mut values = Vec::new();
    while values.last().is_none_or(|value| value != last) {
        let reply = watcher.next().await.unwrap().expect("the watch ended early");
        for event in reply.events {
            values.push(String::from_utf8_lossy(&event.kv.unwrap().value).into_owned());
        }
    }
    values
}

fn numbers(range: std::ops::RangeInclusive<u32>) -> Vec<String> {
    range.map(|n| n.to_string()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn watch_sees_every_put_once_while_members_restart() {
    for (version, binary) in etcd::servers_where(|version| version >= "3.5") {
        let cluster = Cluster::start(&binary, 3, &[]).await;
        let client = cluster.client().within(Duration::from_secs(20)).require_leader(true);
        let mut watcher = client.watch(watch("w", 0)).await.unwrap();
        let writer = client.clone();
        let writing = tokio::spawn(async move {
            for n in 1..=200u32 {
                // The condition makes a retry safe, even if the first attempt is still in flight.
                let previous = Compare {
                    key: "w".into(),
                    target: compare::CompareTarget::Version.into(),
                    target_union: Some(compare::TargetUnion::Version(i64::from(n) - 1)),
                    ..Default::default()
                };
                let write = txn([request_op::Request::RequestPut(put("w", &n.to_string()))]);
                let write = TxnRequest { compare: vec![previous], ..write };
                let started = std::time::Instant::now();
                while let Err(error) = writer.txn(write.clone()).await {
                    assert!(started.elapsed().as_secs() < 120, "cannot write {n}: {error}");
                }
                tokio::time::sleep(Duration::from_millis(15)).await;
            }
        });
        for at in 0..3 {
            tokio::time::sleep(Duration::from_millis(300)).await;
            cluster.kill(at);
            tokio::time::sleep(Duration::from_millis(300)).await;
            cluster.run(at);
            cluster.ready().await;
        }
        let seen = values_until(&mut watcher, "200").await;
        writing.await.unwrap();
        assert_eq!(seen, numbers(1..=200), "etcd {version}");
    }
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn compacted_watch_reports_the_missing_revisions() {
    let binary = etcd::newest();
    let cluster = Cluster::start(&binary, 1, &[]).await;
    let client = cluster.client().within(Duration::from_secs(20));
    let first = client.put(put("c", "1")).await.unwrap().header.unwrap().revision;
    for n in 2..=5 {
        client.put(put("c", &n.to_string())).await.unwrap();
    }
    let request = CompactionRequest { revision: first + 4, physical: true };
    client.compact(request).await.unwrap();
    let mut watcher = client.watch(watch("c", first)).await.unwrap();
    match watcher.next().await {
        Err(WatchError::Compacted { wanted, compacted, .. }) => {
            assert_eq!((wanted, compacted), (first, first + 4));
        }
        other => panic!("{other:?}"),
    }
    assert!(watcher.next().await.unwrap().is_none());
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn each_watch_through_a_grpc_proxy_gets_its_own_events() {
    const MANY: u32 = 300;
    let binary = etcd::newest();
    let cluster = Cluster::start(&binary, 1, &[]).await;
    let address = format!("127.0.0.1:{}", free_ports(1)[0]);
    let mut command = sandbox::command(cluster.directory(), &binary);
    command.args(["grpc-proxy", "start", "--endpoints", &cluster.endpoint(0)]);
    // The proxy of a recent 3.5 exits if it cannot connect to its advertised URL.
    command.args(["--listen-addr", &address, "--advertise-client-url", &address]);
    let proxy = Server::spawn(&mut command, address, cluster.directory().join("proxy.log"));
    let client = cluster.client_with(|config| {
        config.endpoints = vec![proxy.endpoint.clone()];
        config.wait_for_ready = true;
    });
    client.within(Duration::from_secs(20)).range(get("k")).await.unwrap();
    let mut tasks = tokio::task::JoinSet::new();
    for n in 0..MANY {
        let client = client.clone();
        tasks.spawn(async move {
            let watcher = client.watch(watch(&format!("k{n}"), 0)).await.unwrap();
            (n, watcher)
        });
    }
    let mut watchers = Vec::new();
    while let Some(made) = tasks.join_next().await {
        watchers.push(made.unwrap());
    }
    for n in 0..MANY {
        cluster.client().put(put(&format!("k{n}"), &n.to_string())).await.unwrap();
    }
    for (n, watcher) in &mut watchers {
        let reply = tokio::time::timeout(Duration::from_secs(30), watcher.next()).await;
        let reply = reply.unwrap_or_else(|_| panic!("k{n}: no event arrived")).unwrap().unwrap();
        assert_eq!(reply.events[0].kv.as_ref().unwrap().key, format!("k{n}"));
    }
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn keep_alive_survives_a_lost_member_and_reports_the_revocation() {
    let binary = etcd::newest();
    let cluster = Cluster::start(&binary, 3, &[]).await;
    let client = cluster.client().within(Duration::from_secs(10));
    // The TTL must outlast an election with a split vote.
    let lease = client.lease_grant(LeaseGrantRequest { ttl: 9, id: 0 }).await.unwrap().id;
    let mut kept = client.keep_alive(lease);
    assert_eq!(kept.next().await.unwrap().ttl, 9);
    tokio::time::sleep(JUST_BEFORE_RENEWAL).await;
    cluster.kill(1);
    for _ in 0..5 {
        assert_eq!(kept.next().await.unwrap().ttl, 9);
    }
    client.lease_revoke(LeaseRevokeRequest { id: lease }).await.unwrap();
    loop {
        match kept.next().await {
            Ok(_) => {}
            Err(KeepAliveError::Expired(id)) => break assert_eq!(id, lease),
            Err(other) => panic!("{other}"),
        }
    }
}

/// Puts unique keys and reads continuously while `disruption` runs.
///
/// Asserts that no key is written twice, no acknowledged key is lost and no read fails. Returns the
/// numbers of puts that were acknowledged, were not applied, and have an unknown outcome.
async fn puts_and_reads_through(
    cluster: &Cluster,
    prefix: &'static str,
    disruption: impl AsyncFnOnce(&Cluster),
) -> (u64, u64, u64) {
    let client =
        cluster.client_with(|config| config.require_leader = true).within(Duration::from_secs(30));
    let stop = Arc::new(AtomicBool::new(false));
    let (writer, ending) = (client.clone(), stop.clone());
    let writing = tokio::spawn(async move {
        let (mut acknowledged, mut refused, mut unknown) = (Vec::new(), 0u64, 0u64);
        let mut n = 0u64;
        while !ending.load(Ordering::SeqCst) {
            n += 1;
            let key = format!("{prefix}/{n}");
            match writer.put(put(&key, "x")).await {
                Ok(_) => acknowledged.push(key),
                Err(error) => match error.outcome() {
                    Outcome::NotApplied => refused += 1,
                    Outcome::Unknown => unknown += 1,
                    Outcome::Applied => panic!("{error}"),
                },
            }
        }
        (acknowledged, refused, unknown)
    });
    let (reader, ending) = (client.clone(), stop.clone());
    let reading = tokio::spawn(async move {
        while !ending.load(Ordering::SeqCst) {
            reader.range(get("ready")).await.expect("a read does not fail");
        }
    });
    tokio::time::sleep(Duration::from_millis(300)).await;
    disruption(cluster).await;
    stop.store(true, Ordering::SeqCst);
    reading.await.unwrap();
    let (acknowledged, refused, unknown) = writing.await.unwrap();
    let all = RangeRequest {
        key: format!("{prefix}/").into(),
        range_end: format!("{prefix}0").into(),
        ..Default::default()
    };
    let all = client.range(all).await.unwrap();
    for kv in &all.kvs {
        assert_eq!(kv.version, 1, "{:?} was written twice", kv.key);
    }
    let stored: std::collections::HashSet<_> =
        all.kvs.iter().map(|kv| String::from_utf8_lossy(&kv.key).into_owned()).collect();
    for key in &acknowledged {
        assert!(stored.contains(key), "{key} was acknowledged and is lost");
    }
    let known = u64::try_from(acknowledged.len()).unwrap();
    let found = u64::try_from(stored.len()).unwrap();
    assert!(found <= known + unknown, "a put reported as not applied is stored");
    (known, refused, unknown)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs etcd 3.5, 3.6 or 3.7 in ETCDKIT_LIVE"]
async fn manual_calls_survive_a_killed_or_frozen_member() {
    for (_, binary) in etcd::servers_where(|version| !matches!(version, "3.4" | "3.5.1")) {
        let cluster = Cluster::start(&binary, 3, &[]).await;
        let counts = puts_and_reads_through(&cluster, "killed", async |cluster| {
            // Each outage must outlast etcd's election timeout, which runs on the real clock.
            cluster.kill(0);
            tokio::time::sleep(Duration::from_secs(3)).await;
            cluster.run(0);
            tokio::time::sleep(Duration::from_secs(1)).await;
        })
        .await;
        assert!(counts.0 > 0 && counts.2 <= 2, "killed: {counts:?}");
        let counts = puts_and_reads_through(&cluster, "frozen", async |cluster| {
            cluster.inject("pause", 1);
            tokio::time::sleep(Duration::from_secs(4)).await;
            cluster.inject("resume", 1);
            tokio::time::sleep(Duration::from_secs(1)).await;
        })
        .await;
        assert!(counts.0 > 0, "frozen: {counts:?}");
    }
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn with_two_of_three_killed_only_serializable_reads_are_answered() {
    let binary = etcd::newest();
    let cluster = Cluster::start(&binary, 3, &[]).await;
    cluster.kill_all([0, 1]);
    let client =
        cluster.client_with(|config| config.require_leader = true).within(Duration::from_secs(4));
    let stale = RangeRequest { serializable: true, ..get("ready") };
    assert_eq!(client.range(stale).await.unwrap().kvs.len(), 1);
    let error = client.put(put("k", "v")).await.unwrap_err();
    let text = error.to_string();
    assert!(matches!(error, Error::Deadline { .. } | Error::Status { .. }), "{text}");
    assert!(text.contains(&cluster.endpoint(2)), "{text}");
    let error = client.range(get("ready")).await.unwrap_err();
    assert!(error.to_string().contains("refused"), "{error}");
}

/// Builds a command for the etcdctl next to `binary`.
fn etcdctl(binary: &Path, cluster: &Cluster, arguments: &[&str]) -> Command {
    let mut command = sandbox::command(cluster.directory(), binary.with_file_name("etcdctl"));
    command.arg("--endpoints").arg(cluster.endpoints().join(",")).args(arguments);
    command.stdout(Stdio::piped());
    command
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn mutex_and_etcdctl_lock_exclude_each_other() {
    use std::io::Read;
    let binary = etcd::newest();
    let cluster = Cluster::start(&binary, 1, &[]).await;
    let client = cluster.client().within(Duration::from_secs(20));
    let session = Session::new(&client, 10).await.unwrap();
    let mut ours = Mutex::new(&session, b"lock");
    ours.lock().await.unwrap();
    let expected = format!("lock/{:x}", session.lease());
    assert_eq!(ours.key(), &expected);
    // etcdctl waits for our lock, and acquires it when we unlock.
    let mut theirs = etcdctl(&binary, &cluster, &["lock", "lock"]).spawn().unwrap();
    let waiting = || RangeRequest { range_end: "lock0".into(), ..get("lock/") };
    until("both queue", async || client.range(waiting()).await.unwrap().kvs.len() >= 2).await;
    let mut another = Mutex::new(&Session::new(&client, 10).await.unwrap(), b"lock");
    assert!(matches!(another.try_lock().await, Err(RecipeError::Locked)));
    ours.unlock().await.unwrap();
    assert!(matches!(ours.unlock().await, Err(RecipeError::Released)));
    let mut line = [0; 5];
    theirs.stdout.as_mut().unwrap().read_exact(&mut line).unwrap();
    assert_eq!(&line, b"lock/");
    // We wait for etcdctl's lock, and acquire it when etcdctl exits.
    let wait = tokio::spawn(async move {
        another.lock().await.unwrap();
        another
    });
    until("both queue", async || client.range(waiting()).await.unwrap().kvs.len() >= 2).await;
    assert!(!wait.is_finished());
    send_signal(&theirs, Signal::INT);
    theirs.wait().unwrap();
    let mut another = wait.await.unwrap();
    assert!(another.revision() > ours.revision());
    another.unlock().await.unwrap();
    session.close().await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn lock_guard_and_etcdctl_lock_exclude_each_other() {
    for (version, binary) in etcd::sampled_servers() {
        let cluster = Cluster::start(&binary, 1, &[]).await;
        let client = cluster.client().within(Duration::from_secs(20));
        let session = Session::new(&client, 3600).await.unwrap();
        let first = LockGuard::acquire(&session, b"lock").await.unwrap();
        let log = cluster.directory().join("holders");
        let job = ["lock", "lock", "--", "sh", "-c", "echo etcdctl >>\"$0\""];
        let mut theirs = etcdctl(&binary, &cluster, &job).arg(&log).spawn().unwrap();
        let queue = || RangeRequest::prefix("lock/");
        until("both queue", async || client.range(queue()).await.unwrap().count == 2).await;
        let second = tokio::spawn(async move { LockGuard::acquire(&session, b"lock").await });
        until("all queue", async || client.range(queue()).await.unwrap().count == 3).await;
        std::fs::write(&log, "guard\n").unwrap();
        drop(first);
        let second = second.await.unwrap().unwrap();
        assert_eq!(std::fs::read_to_string(&log).unwrap(), "guard\netcdctl\n", "etcd {version}");
        assert!(theirs.wait().unwrap().success());
        second.unlock().await.unwrap();
    }
}

/// A follower forwards the first attempt to a paused leader, which passes it on when it resumes.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs etcd in ETCDKIT_LIVE, and must win a race"]
async fn manual_late_request_of_a_lock_guard_does_not_block_the_lock() {
    let cluster = Cluster::start(&etcd::newest(), 3, &[]).await;
    // The old leader drops the request if it reads it before it learns of its successor.
    for _ in 0..10 {
        let leader = cluster.leader().unwrap();
        let follower = cluster.endpoint((leader + 1) % 3);
        let client = cluster.client_with(|config| config.endpoints = vec![follower]);
        let session = Session::new(&client, 3600).await.unwrap();
        cluster.inject("pause", leader);
        let lock = LockGuard::acquire(&session, b"job").await.unwrap();
        let key = lock.key().clone();
        lock.unlock().await.unwrap();
        let request = WatchCreateRequest { key, ..Default::default() };
        let mut late_copies = client.watch(request).await.unwrap();
        cluster.control(&["resume", &format!("m{leader}")]);
        if tokio::time::timeout(Duration::from_secs(5), late_copies.next()).await.is_ok() {
            let queue = || RangeRequest::prefix("job/");
            until("the lock is free", async || client.range(queue()).await.unwrap().count == 0)
                .await;
            return;
        }
    }
    panic!("etcd never applied a request late");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn observer_sees_leadership_pass_to_etcdctl_and_back() {
    let binary = etcd::newest();
    let cluster = Cluster::start(&binary, 1, &[]).await;
    let client = cluster.client().within(Duration::from_secs(20));
    let session = Session::new(&client, 10).await.unwrap();
    let mut ours = Election::new(&session, b"e");
    ours.campaign(b"us").await.unwrap();
    let mut observer = Observer::new(&client, b"e");
    assert_eq!(observer.next().await.unwrap().kvs[0].value, "us");
    ours.proclaim(b"still us").await.unwrap();
    assert_eq!(observer.next().await.unwrap().kvs[0].value, "still us");
    let mut theirs = etcdctl(&binary, &cluster, &["elect", "e", "them"]).spawn().unwrap();
    let waiting = || RangeRequest { range_end: "e0".into(), ..get("e/") };
    until("both queue", async || client.range(waiting()).await.unwrap().kvs.len() >= 2).await;
    ours.resign().await.unwrap();
    assert_eq!(observer.next().await.unwrap().kvs[0].value, "them");
    assert_eq!(leader(&client, b"e").await.unwrap().value, "them");
    send_signal(&theirs, Signal::INT);
    theirs.wait().unwrap();
    ours.campaign(b"back").await.unwrap();
    assert_eq!(observer.next().await.unwrap().kvs[0].value, "back");
    session.close().await.unwrap();
    assert!(matches!(leader(&client, b"e").await, Err(RecipeError::NoLeader)));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn stm_loses_no_update() {
    let binary = etcd::newest();
    let cluster = Cluster::start(&binary, 1, &[]).await;
    let client = cluster.client().within(Duration::from_secs(20));
    for isolation in
        [Isolation::SerializableSnapshot, Isolation::Serializable, Isolation::RepeatableReads]
    {
        client.put(put("sum/a", "0")).await.unwrap();
        client.put(put("sum/b", "0")).await.unwrap();
        let mut tasks = tokio::task::JoinSet::new();
        for _ in 0..8 {
            let client = client.clone();
            tasks.spawn(async move {
                for _ in 0..10 {
                    let mut stm = Stm::new(&client, isolation);
                    loop {
                        for key in ["sum/a", "sum/b"] {
                            let value = stm.get(key.as_bytes()).await.unwrap().unwrap();
                            let value: u32 = std::str::from_utf8(&value).unwrap().parse().unwrap();
                            stm.put(key, (value + 1).to_string());
                        }
                        match stm.commit().await.unwrap() {
                            Commit::Done(_) => break,
                            Commit::Conflict(again) => stm = again,
                        }
                    }
                }
            });
        }
        while let Some(result) = tasks.join_next().await {
            result.unwrap();
        }
        for key in ["sum/a", "sum/b"] {
            assert_eq!(client.range(get(key)).await.unwrap().kvs[0].value, "80", "{isolation:?}");
        }
    }
    let (seen, _) = transact(&client, Isolation::Serializable, async |stm: &mut Stm| {
        let seen = stm.get(b"sum/a").await?;
        stm.delete("sum/a");
        assert_eq!(stm.get(b"sum/a").await?, None);
        Ok::<_, Error>(seen)
    })
    .await
    .unwrap();
    assert_eq!(seen.unwrap(), "80");
    assert!(client.range(get("sum/a")).await.unwrap().kvs.is_empty());
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn syncer_copies_every_key_once_during_concurrent_writes() {
    let binary = etcd::newest();
    let cluster = Cluster::start(&binary, 1, &[]).await;
    let client = cluster.client().within(Duration::from_secs(20));
    for n in 0..2500 {
        client.put(put(&format!("m/{n:05}"), "old")).await.unwrap();
    }
    let syncer = Syncer::new(&client, b"m/", 0).await.unwrap();
    let mut base = syncer.base();
    let mut copy = std::collections::BTreeMap::new();
    let mut pages = 0;
    while let Some(page) = base.next().await.unwrap() {
        pages += 1;
        // This write must appear in the updates, not in the base.
        client.put(put(&format!("m/{:05}", 2499 - pages), "new")).await.unwrap();
        for kv in page.kvs {
            assert_eq!(kv.value, "old");
            assert!(copy.insert(kv.key, kv.value).is_none(), "duplicate key");
        }
    }
    assert_eq!((copy.len(), pages), (2500, 3));
    let mut updates = syncer.updates().await.unwrap();
    let mut changed = Vec::new();
    while changed.len() < pages {
        let reply = updates.next().await.unwrap().unwrap();
        changed.extend(reply.events.into_iter().map(|event| event.kv.unwrap().key));
    }
    assert_eq!(changed, ["m/02498", "m/02497", "m/02496"]);
    let all = RangeRequest { range_end: "m0".into(), ..get("m/") };
    let mut pages = client.pages(RangeRequest { limit: 2100, ..all }, None).unwrap();
    let mut count = 0;
    while let Some(page) = pages.next().await.unwrap() {
        count += page.kvs.len();
    }
    assert_eq!(count, 2100);
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn expired_token_is_renewed_for_calls_and_watches() {
    let binary = etcd::newest();
    let cluster = Cluster::start(&binary, 1, &["--auth-token-ttl", "1"]).await;
    let admin = cluster.client().within(Duration::from_secs(10));
    let add =
        AuthUserAddRequest { name: "root".into(), password: "pw".into(), ..Default::default() };
    admin.user_add(add).await.unwrap();
    let grant = AuthUserGrantRoleRequest { user: "root".into(), role: "root".into() };
    admin.user_grant_role(grant).await.unwrap();
    admin.auth_enable().await.unwrap();
    let error = admin.range(get("k")).await.unwrap_err();
    assert_eq!(error.upstream_text(), "etcdserver: user name is empty");
    let with = |password: &str| {
        let (user, password) = ("root".to_owned(), password.to_owned());
        cluster.client_with(|config| config.identity = Identity::Password { user, password })
    };
    let error = with("wrong").put(put("k", "v")).await.unwrap_err();
    assert_eq!(
        error.upstream_text(),
        "etcdserver: authentication failed, invalid user ID or password"
    );
    let client = with("pw").wait_for_ready(true).within(Duration::from_secs(20));
    let mut watcher = client.watch(watch("k", 0)).await.unwrap();
    client.put(put("k", "1")).await.unwrap();
    assert_eq!(values_until(&mut watcher, "1").await, ["1"]);
    // etcd expires the token on its own clock. Polling would renew the token.
    tokio::time::sleep(Duration::from_millis(2500)).await;
    client.put(put("k", "2")).await.unwrap();
    assert_eq!(values_until(&mut watcher, "2").await, ["2"]);
    // A restart breaks the watch stream and invalidates its token.
    cluster.kill(0);
    cluster.run(0);
    // The first put may use the dead connection, and then has an unknown outcome.
    while client.put(put("k", "3")).await.is_err() {}
    assert_eq!(values_until(&mut watcher, "3").await, ["3"]);
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn calls_that_a_learner_rejects_go_to_a_voter() {
    let binary = etcd::newest();
    let mut cluster = Cluster::start(&binary, 1, &[]).await;
    let learner = cluster.add_member(true);
    let learner = cluster.endpoint(learner);
    let both = cluster.client();
    let both = both.within(Duration::from_secs(20));
    for n in 0..6 {
        both.put(put("l", &n.to_string())).await.unwrap();
        both.range(get("l")).await.unwrap();
    }
    let status = both.at(&learner).status().await.unwrap();
    assert!(status.is_learner);
    let stale = RangeRequest { serializable: true, ..get("l") };
    both.at(&learner).range(stale).await.unwrap();
    let error = both.at(&learner).range(get("l")).await.unwrap_err();
    assert_eq!(error.upstream_text(), "etcdserver: rpc not supported for learner");
    let urls = both.sync_members().await.unwrap();
    assert_eq!(urls, [format!("http://{}", cluster.endpoint(0))]);
}
