//! `ekctl doctor` against real clusters and scripted servers.

use std::time::Duration;

use etcdkit::pb::etcdserverpb::*;
use serde_json::Value;

use super::run::{shell, stderr};
use crate::support::advice;
use crate::support::certificates::{Authority, acceptor};
use crate::support::cluster::Cluster;
use crate::support::etcd::sampled_servers;
use crate::support::fake_server::{Exchange, FakeServer};
use crate::support::files::write_file;

/// Returns the exit code and the JSON report.
async fn doctor(flags: &str) -> (i32, Value) {
    let directory = tempfile::tempdir().unwrap();
    let output = shell(directory.path(), &format!("ekctl doctor --sample 0 -w json {flags}")).await;
    let report = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| stderr(&output).into());
    (output.status.code().unwrap(), report)
}

/// Waits until the given members all report a status that satisfies `condition`.
async fn wait_for(cluster: &Cluster, members: &[usize], condition: fn(&StatusResponse) -> bool) {
    let wait = async {
        for at in members {
            let client = cluster.client().at(&cluster.endpoint(*at));
            while !client.status().await.is_ok_and(|status| condition(&status)) {
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        }
    };
    tokio::time::timeout(Duration::from_secs(60), wait).await.unwrap();
}

/// Starts three members, and waits until each knows the others' client URLs.
async fn start(binary: &std::path::Path, flags: &[&str]) -> Cluster {
    let cluster = Cluster::start(binary, 3, flags).await;
    wait_for(&cluster, &[0, 1, 2], |status| status.leader != 0).await;
    catch_up(&cluster).await;
    cluster
}

/// Waits until every member has applied all committed entries.
async fn catch_up(cluster: &Cluster) {
    for endpoint in cluster.endpoints() {
        let read = RangeRequest { key: "ready".into(), ..Default::default() };
        cluster.client().at(&endpoint).range(read).await.unwrap();
    }
}

/// Asserts that the report has such a finding, and returns it.
#[track_caller]
fn expect<'a>(report: &'a Value, check: &str, status: &str, text: &str) -> &'a Value {
    let found = report["findings"].as_array().into_iter().flatten().find(|finding| {
        finding["check"] == check
            && finding["status"] == status
            && finding["message"].as_str().unwrap().contains(text)
    });
    found.unwrap_or_else(|| panic!("no {status} for {check} with {text:?} in {report:#}"))
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn dead_members_do_not_hide_the_rest() {
    for (_, binary) in sampled_servers() {
        let cluster = start(&binary, &[]).await;
        let (code, report) = doctor(&format!("--endpoints={}", cluster.endpoint(0))).await;
        assert_eq!(code, 0, "{report:#}");
        expect(&report, "reachability", "ok", "3 of 3");
        expect(&report, "hashes", "ok", "3 members agree");
        expect(&report, "quota", "ok", "0%");
        expect(&report, "gateway", "ok", "answers on m0, m1, m2");
        let members = report["cluster"]["members"].as_array().unwrap();
        let leader = members.iter().position(|member| member["role"] == "leader").unwrap();
        let (victim, survivor) = ((leader + 1) % 3, (leader + 2) % 3);

        let all = format!("--endpoints={} --command-timeout=3s", cluster.endpoints().join(","));
        cluster.inject("pause", victim);
        let frozen = doctor(&all).await;
        cluster.kill(victim);
        for ((code, report), reason) in
            [(frozen, "accepted the connection"), (doctor(&all).await, "connection refused")]
        {
            assert_eq!(code, 1, "{report:#}");
            expect(
                &report,
                "reachability",
                "error",
                &format!("m{victim} is unreachable: {reason}"),
            );
            expect(&report, "leader", "ok", "leads");
            expect(&report, "hashes", "ok", "2 members agree");
        }

        cluster.kill(leader);
        wait_for(&cluster, &[survivor], |status| status.leader == 0).await;
        let (code, report) = doctor(&all).await;
        expect(&report, "leader", "error", "no reachable member has a leader");
        assert_eq!((code, report["cluster"]["members"].as_array().unwrap().len()), (1, 3));

        cluster.kill(survivor);
        let (code, error) = doctor(&all).await;
        assert_eq!((code, error.to_string().matches("connection refused").count()), (2, 3));
    }
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn suggested_commands_clear_nospace() {
    for (version, binary) in sampled_servers() {
        let cluster = start(&binary, &["--quota-backend-bytes=2000000"]).await;
        let client = cluster.client().within(Duration::from_secs(30));
        let put =
            PutRequest { key: "k".into(), value: vec![0; 100_000].into(), ..Default::default() };
        while client.put(put.clone()).await.is_ok() {}
        wait_for(&cluster, &[0, 1, 2], |status| status.errors.concat().contains("NOSPACE")).await;

        let flags = format!("--endpoints={}", cluster.endpoint(0));
        let (code, report) = doctor(&flags).await;
        let mut commands = advice::commands(expect(&report, "alarms", "error", "NOSPACE"));
        // The test makes its own checks in place of the last two commands.
        commands.truncate(commands.len() - 2);
        assert_eq!(code, 1, "{report:#}");
        let directory = tempfile::tempdir().unwrap();
        for command in commands {
            let output = shell(directory.path(), &command).await;
            assert!(output.status.success(), "etcd {version}: {command}: {}", stderr(&output));
            catch_up(&cluster).await;
        }
        wait_for(&cluster, &[0, 1, 2], |status| status.errors.is_empty()).await;
        let (code, report) = doctor(&flags).await;
        assert_eq!(code, 0, "{report:#}");
        expect(&report, "hashes", "ok", "3 members agree");
        client.put(put).await.unwrap();
    }
}

/// Member 1 of a full cluster, whose member 2 has not started. Any write fails the test.
async fn full_member(cluster_id: u64, exchange: Exchange) {
    match exchange.path.rsplit('/').next().unwrap() {
        "Status" => {
            let header =
                Some(ResponseHeader { cluster_id, member_id: 1, revision: 42, raft_term: 2 });
            let errors = vec!["memberID:1 alarm:NOSPACE ".to_owned()];
            let status =
                StatusResponse { header, errors, leader: 1, db_size: 990, ..Default::default() };
            exchange.answer(&status).await;
        }
        "MemberList" => {
            let member =
                |id, name: &str| Member { id, name: name.to_owned(), ..Default::default() };
            let members = vec![member(1, "a\x1b[2J"), member(2, "")];
            exchange.answer(&MemberListResponse { header: None, members }).await;
        }
        "Range" => exchange.answer(&RangeResponse::default()).await,
        "Alarm" => {
            let header = Some(ResponseHeader { cluster_id, member_id: 1, ..Default::default() });
            exchange.answer(&AlarmResponse { header, alarms: Vec::new() }).await;
        }
        "LeaseLeases" => exchange.answer(&LeaseLeasesResponse::default()).await,
        "Authenticate" => exchange.reject(9, "etcdserver: authentication is not enabled").await,
        "status" | "vars" => exchange.plain(404, "").await,
        "metrics" => {
            let page = "etcd_server_id{server_id=\"1\"} 1\netcd_server_quota_backend_bytes 1e+03\n";
            exchange.plain(200, page).await;
        }
        other => panic!("unexpected request {other}"),
    }
}

#[tokio::test]
async fn report_over_tls_has_usable_commands_and_no_secrets() {
    let (authority, directory) = (Authority::new(), tempfile::tempdir().unwrap());
    write_file(directory.path(), "my ca.crt", &authority.pem());
    let tls = || Some(acceptor(&authority.issue(&["127.0.0.1"]), None));
    let own = FakeServer::start_with(tls(), |exchange| full_member(7, exchange)).await;
    let other = FakeServer::start_with(tls(), |exchange| full_member(8, exchange)).await;
    let (own, other) = (own.address, other.address);
    let line = format!(
        "ekctl doctor --sample 0 --endpoints={own},{other} --cacert 'my ca.crt' --user root:secret"
    );
    let output = shell(directory.path(), &line).await;
    let text = String::from_utf8_lossy(&output.stdout);
    assert_eq!((output.status.code(), stderr(&output)), (Some(1), ""), "{text}");
    let flags = format!("--endpoints={own} '--cacert=my ca.crt' --user=root\n");
    for expected in [
        "error    reachability   2 is unreachable: it was added but has not started\n",
        &format!("{other} belongs to another cluster\n"),
        "uses 99% of its quota\n",
        &format!("ekctl defrag --compact --disarm --if 'size>500' --command-timeout=10m {flags}"),
        "ok       certificates   the ",
    ] {
        assert!(text.contains(expected), "{expected:?} is missing from\n{text}");
    }
    assert!(!text.contains("secret") && !text.contains('\x1b'), "{text}");

    let json = shell(directory.path(), &format!("{line} -w json")).await;
    let report: Value = serde_json::from_slice(&json.stdout).unwrap();
    // rcgen's certificates expire on 4096-01-01 by default.
    assert_eq!(report["cluster"]["members"][1]["certificate_expiry"], 67_090_118_400_i64);
}

#[tokio::test]
async fn metrics_urls_replace_a_client_port_without_metrics() {
    let (authority, directory) = (Authority::new(), tempfile::tempdir().unwrap());
    write_file(directory.path(), "ca.crt", &authority.pem());
    let tls = || Some(acceptor(&authority.issue(&["127.0.0.1"]), None));
    let member = FakeServer::start_with(tls(), |exchange: Exchange| async move {
        match exchange.path.as_str() {
            "/metrics" => exchange.plain(404, "").await,
            _ => full_member(7, exchange).await,
        }
    })
    .await;
    let listener = |page: &'static str| {
        FakeServer::start_with(tls(), move |exchange: Exchange| exchange.plain(200, page))
    };
    let other = listener("etcd_server_id{server_id=\"9\"} 1\n").await;
    let own = listener(
        "etcd_server_id{server_id=\"1\"} 1\netcd_server_quota_backend_bytes 9900\n\
         etcd_disk_wal_fsync_duration_seconds_bucket{le=\"0.1\"} 100\n\
         etcd_disk_wal_fsync_duration_seconds_count 100\n",
    )
    .await;
    let flags =
        format!("--endpoints={} --cacert='{}/ca.crt'", member.address, directory.path().display());
    let (_, report) = doctor(&flags).await;
    assert!(
        expect(&report, "fsync", "skipped", "404")["hint"].to_string().contains("--metrics-urls")
    );
    let (_, report) =
        doctor(&format!("{flags} --metrics-urls={},{}", other.address, own.address)).await;
    expect(&report, "fsync", "warning", "99.0 ms");
    expect(&report, "quota", "ok", "10%");
    expect(&report, "reachability", "warning", "belong to no member");
}

#[tokio::test]
async fn member_flag_does_not_leave_tls() {
    let (authority, directory) = (Authority::new(), tempfile::tempdir().unwrap());
    write_file(directory.path(), "ca.crt", &authority.pem());
    let plaintext = FakeServer::start(|exchange| full_member(7, exchange)).await;
    let (address, tls) = (plaintext.address, acceptor(&authority.issue(&["127.0.0.1"]), None));
    let seed = FakeServer::start_with(Some(tls), move |exchange: Exchange| async move {
        if !exchange.path.ends_with("MemberList") {
            return full_member(7, exchange).await;
        }
        let client_ur_ls = vec![format!("http://{address}")];
        let members = vec![Member { id: 2, name: "m2".into(), client_ur_ls, ..Default::default() }];
        exchange.answer(&MemberListResponse { header: None, members }).await;
    })
    .await;
    let line = format!("ekctl get k --member m2 --cacert ca.crt --endpoints {}", seed.address);
    let output = shell(directory.path(), &line).await;
    assert_eq!(
        stderr(&output),
        "Error: member m2 is unreachable: none of its client URLs uses TLS\n"
    );
}
