//! Tests of `revert --undelete`, and of the undo that `del` prints.

use std::collections::BTreeMap;

use etcdkit::pb::etcdserverpb::{DeleteRangeRequest, PutRequest};
use etcdkit::server::embedded::Fault;

use crate::editing::harness::EmbeddedServer;
use crate::support::assertions::assert_has;
use crate::support::client::client_of;
use crate::support::holding_proxy::Proxy;
use crate::support::sweep::seeds;
use crate::support::terminal::run_on_terminal;

const DELETE: &str = "ekctl del --yes --prefix /q/ --match '[.]tmp$'";

fn printed_undo(screen: &str) -> &str {
    screen.lines().find(|line| line.starts_with("  ekctl revert ")).expect(screen)
}

fn describe(pairs: &BTreeMap<String, String>) -> String {
    Vec::from_iter(pairs.iter().map(|(key, value)| format!("{key}={value}"))).join(" ")
}

/// The proxy holds the reply to each transaction of `del` until the other client has written.
#[tokio::test]
async fn undo_keeps_every_write_of_another_client() {
    for seed in 0..seeds(3) {
        let mut random = fastrand::Rng::with_seed(seed);
        let key =
            |number: u32| format!("/q/{number:03}.{}", if number % 4 == 1 { "job" } else { "tmp" });
        let mut model: BTreeMap<_, _> = (0..500).map(|it| (key(it), format!("v{it}"))).collect();
        let cluster = EmbeddedServer::with(&describe(&model));
        let endpoint = cluster.server.endpoint().to_owned();
        let writer = client_of(std::slice::from_ref(&endpoint), |_| {});
        let mut proxy = Proxy::start(endpoint.replace("http://", ""), None).await;
        let command = cluster
            .command(&format!("ETCDCTL_ENDPOINTS={} {DELETE} || [ $? = 7 ]", proxy.endpoint));
        let mut deletion = tokio::task::spawn_blocking(|| run_on_terminal(command, 80, ""));
        let mut rounds = 0;
        let screen = loop {
            let release = tokio::select! {
                screen = &mut deletion => break screen.unwrap(),
                release = proxy.changes.recv() => release.unwrap(),
            };
            rounds += 1;
            for _ in 0..if rounds < 20 { 4 } else { 0 } {
                let (key, value) = (key(random.u32(..600)), format!("w{rounds}"));
                if random.bool() {
                    writer.put(PutRequest::new(&key, &value)).await.unwrap();
                    model.insert(key, value);
                } else if writer.delete_range(DeleteRangeRequest::new(&key)).await.unwrap().deleted
                    > 0
                {
                    model.remove(&key);
                }
            }
            release.send(()).unwrap();
        };
        let undo = printed_undo(&screen).replace(&proxy.endpoint, &endpoint);
        assert!(undo.contains(','), "seed {seed}: no write came between the transactions");
        cluster.ok(&format!("{undo} || [ $? = 7 ]"));
        assert_eq!(cluster.state(), describe(&model), "seed {seed}: {undo}");
    }
}

#[test]
fn undo_covers_a_transaction_whose_reply_was_lost() {
    let cluster = EmbeddedServer::with("/q/a.tmp=1 /q/b=2");
    cluster.lose_reply("timeout");
    cluster.ok(printed_undo(&run_on_terminal(cluster.command(DELETE), 80, "")));
    assert_eq!(cluster.state(), "/q/a.tmp=1 /q/b=2");
}

#[test]
fn undo_covers_a_failed_transaction_that_was_applied() {
    for selection in ["--prefix=/q/", "--glob '/q/*'"] {
        let cluster = EmbeddedServer::with("/q/a=1 /q/b=2 /r=3");
        // The reads that would reveal the outcome fail too.
        let outage = Fault::new("timeout").method("Txn").count(u32::MAX).after_apply();
        cluster.server.fail_next(outage).unwrap();
        let line = format!("ekctl del --yes {selection}");
        let screen = run_on_terminal(cluster.command(&line), 80, "");
        assert_has(&screen, "the last request may have been applied");
        cluster.server.clear_faults().unwrap();
        assert_eq!(cluster.state(), "/r=3");
        assert_has(printed_undo(&screen), "--undelete=5- ");
        cluster.ok(printed_undo(&screen));
        assert_eq!(cluster.state(), "/q/a=1 /q/b=2 /r=3");
    }
}

#[test]
fn undelete_skips_keys_that_were_written_again() {
    let cluster = EmbeddedServer::with("a=1 b=2 c=3");
    cluster.ok("ekctl del --prefix ''; ekctl put a new; ekctl put b new; ekctl del b");
    let undelete = |flags| format!("ekctl revert --prefix '' --undelete {flags}");
    cluster.exits(&undelete("5"), 7, "`ekctl history KEY`");
    assert_eq!(cluster.state(), "a=new b=2 c=3");
    cluster.ok(&format!("ekctl del b; {}", undelete("8,6-7")));
    assert_eq!(cluster.state(), "a=new b=new c=3");
    cluster.ok("ekctl compaction 5");
    for (flags, code, message) in [
        ("5", 1, "were compacted"),
        ("6", 1, "revision 6 deleted nothing"),
        ("8-99", 1, "revision 99 is in the future"),
        ("99-", 1, "revision 99 is in the future"),
        ("8 --rev 7", 128, "cannot be used with"),
        ("8-7", 128, "expected revisions"),
        ("0", 128, "expected revisions"),
        ("''", 128, "expected revisions"),
    ] {
        cluster.exits(&undelete(flags), code, message);
    }
}
