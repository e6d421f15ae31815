//! The commands that read past events, through `etcd grpc-proxy`.

use std::path::Path;

use etcdkit::pb::etcdserverpb::{PutRequest, WatchCreateRequest};

use crate::editing::harness::shell;
use crate::support::assertions::assert_has;
use crate::support::client::client_of;
use crate::support::cluster::Cluster;
use crate::support::etcd;
use crate::support::process::{Server, eventually, free_ports};
use crate::support::sandbox::{self, Outcome};
use crate::support::terminal::run_on_terminal;

fn start_proxy(etcd: &Path, cluster: &Cluster) -> Server {
    let address = format!("127.0.0.1:{}", free_ports(1)[0]);
    let mut command = sandbox::command(cluster.directory(), etcd);
    command.args(["grpc-proxy", "start", "--endpoints", &cluster.endpoint(0)]);
    command.args(["--listen-addr", &address, "--advertise-client-url", &address]);
    let proxy = Server::spawn(&mut command, address, cluster.directory().join("proxy.log"));
    eventually("the proxy serves", || run(cluster, &proxy, "ekctl get k").code == 0);
    proxy
}

fn run(cluster: &Cluster, proxy: &Server, script: &str) -> Outcome {
    shell(cluster.directory(), &proxy.endpoint, script).output().unwrap().into()
}

fn keys(text: &str) -> String {
    Vec::from_iter(text.split_whitespace().filter(|word| word.starts_with('/'))).join(" ")
}

#[test]
#[ignore = "needs etcd"]
fn history_and_undo_work_through_a_proxy() {
    for (version, binary) in etcd::sampled_servers() {
        let cluster = Cluster::launch(&binary, 1, &["--unsafe-no-fsync"]);
        let proxy = start_proxy(&binary, &cluster);
        let run = |script: &str| run(&cluster, &proxy, script);
        run("for key in /z/1 /a/1 /z/2; do ekctl put $key v; done").ok();
        let delete = shell(cluster.directory(), &proxy.endpoint, "ekctl del /z/ --prefix --yes");
        let screen = run_on_terminal(delete, 80, "");
        run("ekctl put /other v").ok();
        for (command, expected) in [
            ("history --prefix /z/", "/z/1, /z/1 /z/2, /z/2"),
            ("history --last 3 --prefix /a/ --prefix /z/ -w table", "/z/2 /z/1 /z/2"),
            ("history /z/1 --last 1 -w table", "/z/1"),
            ("get /z/ --prefix --deleted", "/z/1 /z/2"),
        ] {
            assert_eq!(keys(&run(&format!("ekctl {command}")).ok()), expected, "{version}");
        }
        run(screen.lines().find(|line| line.starts_with("  ekctl revert")).expect(&screen)).ok();
        assert_eq!(keys(&run("ekctl get /z/ --prefix").ok()), "/z/1 /z/2", "{version}");
        let compacted = run("ekctl compaction 6 --physical; ekctl history --last 9 --prefix /z/");
        assert_has(&compacted.ok(), "compacted at revision 6");
    }
}

#[test]
#[ignore = "needs etcd"]
fn limited_user_gets_every_event_or_an_error_that_names_the_proxy() {
    let cluster = Cluster::launch(&etcd::newest(), 1, &["--unsafe-no-fsync"]);
    let proxy = start_proxy(&etcd::newest(), &cluster);
    let setup = "for key in /z/1 /a/1 /z/2 /other; do ekctl put $key v; done
        ekctl user add root:pw; ekctl user add u:pw; ekctl role add r; ekctl user grant-role u r
        for prefix in /a/ /z/; do ekctl role grant-permission r read $prefix --prefix; done
        ekctl auth enable";
    Outcome::from(shell(cluster.directory(), &cluster.url(0), setup).output().unwrap()).ok();
    let as_user = |line| run(&cluster, &proxy, &format!("timeout 60 ekctl --user u:pw {line}"));
    let watched = as_user("watch --prefix=/a/ --prefix=/z/ --rev 1 --count 3").warns("gRPC proxy");
    let mut watched = Vec::from_iter(keys(&watched.ok()).split(' ').map(str::to_owned));
    watched.sort();
    assert_eq!(watched, ["/a/1", "/z/1", "/z/2"]);
    assert_has(&as_user("history /a/1").ok(), "revision 3: PUT");
    as_user("history --prefix /a/").exits(1).warns("the endpoint is a gRPC proxy");
    as_user("revert --prefix /a/ --undelete 4").exits(1).warns("hint: `--rev 3` works");
}

/// The proxy merges the watches of one range, even if one of them has not caught up.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs etcd"]
async fn history_is_complete_beside_another_watch_of_the_proxy() {
    let cluster = Cluster::start(&etcd::newest(), 1, &["--unsafe-no-fsync"]).await;
    let proxy = start_proxy(&etcd::newest(), &cluster);
    let client = cluster.client();
    for _ in 0..1100 {
        client.put(PutRequest::new("k", "v")).await.unwrap();
    }
    let other = client_of(std::slice::from_ref(&proxy.endpoint), |_| {});
    let _watcher = other.watch(WatchCreateRequest::new("k")).await.unwrap();
    let history = run(&cluster, &proxy, "ekctl history k -w json").json();
    assert_eq!(history["events"].as_array().unwrap().len(), 1100);
}
