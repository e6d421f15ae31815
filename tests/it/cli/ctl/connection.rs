//! Tests of connection flags and connection errors across commands.

use std::path::Path;

use etcdkit::pb::etcdserverpb::*;

use crate::cli::ctl::harness::{call, call_in, command_as, outcome, unexpected};
use crate::support::fake_server::{Exchange, FakeServer};
use crate::support::responses::header;

#[tokio::test(flavor = "multi_thread")]
async fn unreachable_endpoint_is_reported() {
    let home = tempfile::tempdir().unwrap();
    let fake = FakeServer::start(unexpected).await;
    let hint = "hint: check that etcd is running and that --endpoints has the right port\n";
    let refused = format!("127.0.0.1:1: connection refused\n{hint}");
    let watch = format!("Error: watch failed (127.0.0.1:1: connection refused)\n{hint}");
    let late = "Error: lease 0000000000000005 may have expired: no answer for ";
    for (line, stderr, code) in [
        ("lease keep-alive 5", format!("Error: {refused}"), 2),
        ("lease keep-alive 5 --once", format!("Error: {refused}"), 2),
        ("lease keep-alive 5 --wait-for-ready --command-timeout=500ms", late.to_owned(), 2),
        ("watch x", watch, 1),
    ] {
        let mut words: Vec<&str> = line.split(' ').collect();
        words.push("--endpoints=127.0.0.1:1");
        let answer = call_in("ekctl", &fake, &words, "", Some(home.path())).await;
        assert_eq!((&*answer.stdout, answer.code), ("", code), "{line}: {answer:?}");
        assert!(answer.stderr.starts_with(&stderr), "{line}: {answer:?}");
        if let Some(rest) = answer.stderr.strip_prefix(late) {
            // The wait follows --command-timeout, not the default of 5 s.
            let millis: u32 = rest.split(' ').next().unwrap().parse().unwrap();
            assert!((400..5000).contains(&millis), "{answer:?}");
        }
        assert!(answer.stderr.contains("connection refused"), "{line}: {answer:?}");
    }
    let words = ["bench", "put", "--total=3", "--endpoints=127.0.0.1:1"];
    let bench = call_in("ekctl", &fake, &words, "", Some(home.path())).await;
    assert!(bench.stdout.contains("3  127.0.0.1:1: connection refused\n"), "{bench:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn compatibility_mode_reports_bad_files_and_log_levels() {
    let call = |level: &'static str, args: &'static [&'static str]| {
        let output = command_as("etcdctl")
            .args(args)
            .args(["--endpoints=127.0.0.1:1", "--command-timeout=50ms"])
            .env("ETCD_CLIENT_DEBUG", level)
            .output()
            .unwrap();
        String::from_utf8(output.stderr).unwrap()
    };
    let folder = call("", &["get", "k", "--cacert=/"]);
    assert_eq!(folder, "Error: read /: is a directory\n");
    for (level, warns, invalid) in
        [("", 1, 0), ("true", 1, 0), ("Warn", 1, 0), ("ERROR", 0, 0), ("fatal", 0, 0), ("x", 1, 2)]
    {
        let said = call(level, &["get", "k"]);
        assert_eq!(said.matches("{\"level\":\"warn\"").count(), warns, "{level}: {said}");
        let text = "Invalid value for environment variable 'ETCD_CLIENT_DEBUG'. Using default \
                    level: 'info'\n";
        assert_eq!(said.matches(text).count(), invalid, "{level}: {said}");
        assert!(said.ends_with("Error: context deadline exceeded\n"), "{level}: {said}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn endpoints_allow_stray_commas_and_userinfo() {
    let fake = FakeServer::start(|exchange: Exchange| async move {
        match exchange.path.rsplit('/').next().unwrap() {
            "Put" => exchange.answer(&PutResponse { header: header(3), prev_kv: None }).await,
            "Range" => {
                exchange.answer(&RangeResponse { header: header(3), ..Default::default() }).await
            }
            "Alarm" => exchange.answer(&AlarmResponse { header: header(3), alarms: vec![] }).await,
            "Status" => {
                let version = "3.7.1".to_owned();
                let answer = StatusResponse { header: header(3), version, ..Default::default() };
                exchange.answer(&answer).await;
            }
            "Defragment" => exchange.answer(&DefragmentResponse { header: header(3) }).await,
            _ => unexpected(exchange).await,
        }
    })
    .await;
    let nowhere = Path::new("/nonexistent");
    for name in ["etcdctl", "ekctl"] {
        let list = format!("--endpoints={}, ,", fake.address);
        for (line, shown) in [
            ("endpoint health", "is healthy"),
            ("endpoint status", "3.7.1"),
            ("defrag", "Finished"),
        ] {
            let args: Vec<_> = line.split(' ').chain([list.as_str()]).collect();
            let got = call_in(name, &fake, &args, "", Some(nowhere)).await;
            // `ekctl defrag` warns that this server has no metrics.
            let is_quiet = got.stderr.is_empty() || (name, line) == ("ekctl", "defrag");
            assert!(got.code == 0 && is_quiet, "{name} {line}: {got:?}");
            assert_eq!(
                (got.stdout.lines().count(), got.stdout.contains(shown)),
                (1, true),
                "{got:?}"
            );
        }
        // A list of only commas has no endpoints.
        let got =
            call_in(name, &fake, &["endpoint", "status", "--endpoints=,"], "", Some(nowhere)).await;
        assert_eq!((got.code, got.stdout.as_str()), (2, ""), "{name}");
        let url = format!("--endpoints=http://u:p@{}", fake.address);
        let got = call_in(name, &fake, &["put", "a", "b", &url], "", Some(nowhere)).await;
        assert_eq!(got, outcome("OK\n", "", 0), "{name}");
        // The receive limit does not apply to requests.
        let long = "v".repeat(70);
        let got = call(name, &fake, &["put", "a", &long, "--max-recv-bytes=64"], "").await;
        assert_eq!(got, outcome("OK\n", "", 0), "{name}");
    }
}

#[test]
fn proxy_is_read_from_the_environment() {
    use std::io::{BufRead, BufReader};

    for variable in ["HTTPS_PROXY", "https_proxy"] {
        let proxy = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}", proxy.local_addr().unwrap());
        let request = std::thread::spawn(move || {
            BufReader::new(proxy.accept().unwrap().0).lines().next().unwrap().unwrap()
        });
        let output = command_as("ekctl")
            .args(["get", "k", "--endpoints=etcd.invalid:1"])
            .env(variable, url)
            .output()
            .unwrap();
        assert!(String::from_utf8_lossy(&output.stderr).contains("proxy"), "{output:?}");
        assert_eq!(request.join().unwrap(), "CONNECT etcd.invalid:1 HTTP/1.1");
    }
}
