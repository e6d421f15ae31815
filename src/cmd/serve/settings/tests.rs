//! Tests from a command line to the settings.

use std::path::PathBuf;
use std::time::Duration;

use super::listeners::address;
use super::{ListenerSettings, ServeSettings};
use crate::deployment::server_config::FlagValues;
use crate::server::{CompactionRetention, ListenAddress, ListenerKind, NewMember, QUOTA};
use crate::store::BatchLimits;

fn build(line: &str) -> Result<ServeSettings, String> {
    ServeSettings::new(&mut FlagValues::from_line(line), crate::cmd::Mode::Native)
}

#[test]
fn peer_hosts_are_compared_after_resolving_them() {
    // The system resolver expands 127.1 without a DNS query.
    let line =
        "--initial-cluster=default=http://127.1:1 --initial-advertise-peer-urls=http://127.0.0.1:1";
    let member = build(line).unwrap().options.new;
    assert_eq!((member.refused, member.peer_urls), (None, vec!["http://127.1:1".to_owned()]));
}

#[test]
fn defaults_match_etcd() {
    let settings = build("").unwrap();
    let port = ListenAddress::Tcp("127.0.0.1:2379".parse().unwrap());
    assert_eq!(
        settings.listeners,
        [ListenerSettings {
            kind: ListenerKind::Client,
            address: port,
            plaintext: true,
            tls: false
        }]
    );
    assert_eq!(settings.options.data_dir, PathBuf::from("default.etcd"));
    assert_eq!(settings.options.new, NewMember::default());
    assert_eq!((settings.options.quota, settings.options.least_ttl), (Some(QUOTA), 2));
    assert_eq!((settings.limits.receive, settings.limits.streams), (2_097_152, None));
    assert!(settings.fsync);
}

#[test]
fn invalid_configurations_are_rejected() {
    for (line, want) in [
        (
            "--listen-client-urls=http://127.0.0.1:1",
            "--advertise-client-urls is required when --listen-client-urls is set explicitly",
        ),
        (
            "--election-timeout=300",
            "--election-timeout[300ms] should be at least as 5 times as --heartbeat-interval[100ms]",
        ),
        (
            "--election-timeout=60000",
            "--election-timeout[60000ms] is too long, and should be set less than 50000ms",
        ),
        ("--heartbeat-interval=0", "--heartbeat-interval must be >0 (set to 0ms)"),
        ("--election-timeout=0", "--election-timeout must be >0 (set to 0ms)"),
        (
            "--heartbeat-interval=18446744073709551615",
            "--election-timeout[1000ms] should be at least as 5 times as --heartbeat-interval[18446744073709551615ms]",
        ),
        (
            "--initial-cluster=default=http://localhost:2380,b=http://x:1",
            "--initial-cluster lists other members, but ekd runs a single node; list only this member, or run real etcd members with `ekd cluster` or etcdkit's packaging/compose-cluster.yaml",
        ),
        (
            "--initial-cluster=b=x:1",
            "error setting up initial cluster: URL scheme must be http, https, unix, or unixs: x:1",
        ),
        (
            "--name=a,b",
            "error setting up initial cluster: URL scheme must be http, https, unix, or unixs: ",
        ),
        (
            "--name=a=b",
            "error setting up initial cluster: parse \"b=http://localhost:2380\": first path segment in URL cannot contain colon",
        ),
        ("--auto-compaction-mode=", "undefined auto-compaction-mode"),
        (
            "--auto-compaction-retention=-1",
            "error parsing CompactionRetention: time: missing unit in duration \"-1\"",
        ),
        (
            "--auto-compaction-retention=-5 --auto-compaction-mode=revision",
            "error parsing CompactionRetention: time: missing unit in duration \"-5\"",
        ),
        (
            "--feature-gates=LeaseCheckpointPersist=true",
            "enabling feature gate LeaseCheckpointPersist requires enabling feature gate LeaseCheckpoint",
        ),
        (
            "--feature-gates=AllAlpha=true,LeaseCheckpoint=false",
            "enabling feature gate LeaseCheckpointPersist requires enabling feature gate LeaseCheckpoint",
        ),
        ("--compact-hash-check-time=0s", "--compact-hash-check-time must be >0 (set to 0s)"),
        ("--compact-hash-check-time=-1s", "--compact-hash-check-time must be >0 (set to -1s)"),
        (
            "--tls-min-version=foo",
            "unexpected TLS version \"foo\" (must be one of: TLS1.2, TLS1.3)",
        ),
        (
            "--tls-max-version=TLS1.1",
            "unexpected TLS version \"TLS1.1\" (must be one of: TLS1.2, TLS1.3)",
        ),
        (
            "--tls-min-version=TLS1.3 --tls-max-version=TLS1.2",
            "min version (TLS1.3) is greater than max version (TLS1.2)",
        ),
        (
            "--tls-min-version=TLS1.3 --cipher-suites=TLS_RSA_WITH_AES_128_CBC_SHA",
            "cipher suites cannot be configured when only TLS1.3 is enabled",
        ),
        ("--cipher-suites=", "unexpected TLS cipher suite \"\""),
        ("--cipher-suites=TLS_AES_128_GCM_SHA256,foo", "unexpected TLS cipher suite \"foo\""),
        ("--auth-token=foo", "auth: invalid auth options"),
        ("--auth-token=Simple", "auth: invalid auth options"),
        ("--auth-token=simple,foo", "auth: invalid auth options"),
        ("--auth-token=jwt", "auth: invalid auth options"),
        (
            "--enable-log-rotation",
            "--log-outputs requires a single file path when --log-rotate-config-json is defined",
        ),
        (
            "--enable-log-rotation --log-outputs=a,b",
            "--log-outputs requires a single file path when --log-rotate-config-json is defined",
        ),
        (
            "--enable-log-rotation --log-outputs=a --log-rotation-config-json=",
            "improperly formatted log rotation config: EOF while parsing a value at line 1 column 0",
        ),
        (
            "--enable-log-rotation --log-outputs=a --log-rotation-config-json={\"maxsize\":\"a\"}",
            "invalid log rotation config: invalid type: string \"a\", expected i64 at line 1 column 14",
        ),
        (
            "--enable-distributed-tracing --distributed-tracing-sampling-rate=-1",
            "distributed tracing configurition is not valid: (tracing sampling rate must be positive)",
        ),
        ("--max-request-bytes=0", "--max-request-bytes must be greater than 0"),
        (
            "--advertise-client-urls=http://:1",
            "--advertise-client-urls \"http://:1\" must be in the format \"host:port\", \"unix:/path/to/socket\" or \"unixs:/path/to/socket\" (unexpected empty host (http://:1))",
        ),
        (
            "--initial-advertise-peer-urls=http://:1",
            "--initial-advertise-peer-urls \"http://:1\" must be \"host:port\" (unexpected empty host (http://:1))",
        ),
        (
            "--listen-peer-urls=http://example.test:1",
            "expected IP in URL for binding (http://example.test:1)",
        ),
        ("--auto-compaction-mode=x", "unknown auto-compaction-mode \"x\""),
        (
            "--auto-compaction-retention=x",
            "error parsing CompactionRetention: time: invalid duration \"x\"",
        ),
        ("--logger=foo", "unknown logger option \"foo\""),
        ("--logger=capnslog", "--logger=capnslog is removed in v3.5"),
        ("--max-learners=-1", "membership: too many learner members in cluster"),
        (
            "--listen-client-urls=http://127.0.0.1:1 --advertise-client-urls=http://127.0.0.1:1 --listen-client-http-urls=http://127.0.0.1:1",
            "cannot bind both --listen-client-urls and --listen-client-http-urls on the same url http://127.0.0.1:1",
        ),
        (
            "--initial-cluster=default=http://localhost:2380 --discovery-srv=x",
            "--discovery-srv is not supported: ekd runs a single node",
        ),
        (
            "--port=1 --client-cert-auth",
            "TLS key/cert (--cert-file, --key-file) must be provided for client url https://127.0.0.1:1 with HTTPS scheme",
        ),
        (
            "--ephemeral --data-dir=x",
            "--ephemeral uses a temporary directory; remove --data-dir or ETCD_DATA_DIR",
        ),
    ] {
        assert_eq!(build(line).unwrap_err(), want);
    }
}

#[test]
fn unusual_valid_configurations_are_accepted() {
    for line in [
        "--auth-token= --tls-min-version= --v2-deprecation=gone --distributed-tracing-sampling-rate=-1",
        "--auth-token=simple,a=b --tls-min-version=TLS1.3 --tls-max-version=TLS1.3",
        "--auth-token=jwt,sign-method=RS256,pub-key=x --log-rotation-config-json=x",
        "--enable-log-rotation --log-outputs=a,stderr --compact-hash-check-time=1s",
        "--feature-gates=LeaseCheckpointPersist=true,LeaseCheckpoint=true",
        "--auto-compaction-retention= --name=x --initial-cluster=x=HTTP://localhost:2380",
        "--cipher-suites=TLS_AES_128_GCM_SHA256,TLS_RSA_WITH_RC4_128_SHA",
    ] {
        assert!(build(line).is_ok(), "{line}: {:?}", build(line));
    }
}

#[test]
fn cluster_mismatch_prevents_only_a_new_member() {
    let refused = |line| build(line).unwrap().options.new.refused;
    for (line, message) in [
        (
            "--name=a --initial-cluster=b=http://x:1",
            "couldn't find local name \"a\" in the initial cluster configuration",
        ),
        ("--name=", "couldn't find local name \"\" in the initial cluster configuration"),
        (
            "--initial-cluster=",
            "couldn't find local name \"default\" in the initial cluster configuration",
        ),
        (
            "--initial-cluster=default=http://127.0.0.9:1",
            "--initial-cluster has default=http://127.0.0.9:1 but missing from --initial-advertise-peer-urls=http://localhost:2380",
        ),
        (
            "--initial-cluster-state=existing",
            "cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs: ekd cannot join a cluster; use --initial-cluster-state=new",
        ),
    ] {
        assert_eq!(refused(line).as_deref(), Some(message), "{line}");
    }
    assert_eq!(refused("--name= --initial-cluster==http://localhost:2380"), None);
}

#[test]
fn retention_is_a_duration_or_a_revision_count() {
    let build = |line: &str| build(line).unwrap().retention;
    let hour = Duration::from_secs(3600);
    assert_eq!(build(""), None);
    assert_eq!(build("--auto-compaction-retention=2"), Some(CompactionRetention::Time(2 * hour)));
    let minutes = Some(CompactionRetention::Time(Duration::from_secs(300)));
    assert_eq!(build("--auto-compaction-retention=5m"), minutes);
    let revisions = "--auto-compaction-mode=revision --auto-compaction-retention=1000";
    assert_eq!(build(revisions), Some(CompactionRetention::Revisions(1000)));
    let most = Some(CompactionRetention::Time(Duration::from_nanos(i64::MAX.unsigned_abs())));
    assert_eq!(build("--auto-compaction-retention=2562048"), most);
    assert_eq!(build("--auto-compaction-retention=9223372036854775807"), most);
    assert_eq!(build("--auto-compaction-retention=-5h"), None);
}

#[test]
fn each_url_flag_has_its_listener_kind() {
    let settings = build(
        "--port=0 --listen-client-http-urls=http://127.0.0.1:2 --listen-metrics-urls=http://127.0.0.1:3",
    );
    let kinds: Vec<_> = settings.unwrap().listeners.iter().map(|it| it.kind).collect();
    assert_eq!(kinds, [ListenerKind::Grpc, ListenerKind::Http, ListenerKind::Metrics]);
    let own = build("--auto-tls=false --cert-file=").unwrap();
    assert_eq!(own.listeners[0].kind, ListenerKind::Client);
}

#[test]
fn listen_urls_need_an_ip() {
    assert_eq!(address("http://[::1]:80").unwrap().to_string(), "[::1]:80");
    assert_eq!(address("http://0.0.0.0:80/").unwrap().to_string(), "0.0.0.0:80");
    assert_eq!(address("http://u:p@127.0.0.1:01?a=b").unwrap().to_string(), "127.0.0.1:1");
    assert_eq!(address("http://127.0.0.1:").unwrap().to_string(), "127.0.0.1:0");
    for host in ["example.test:80", ":80", "LOCALHOST:80", "127.1:80", "[127.0.0.1]:80"] {
        let url = format!("http://{host}");
        let message = format!("expected IP in URL for binding ({url})");
        assert_eq!(address(&url), Err(message));
    }
    let message = "listen tcp: address 65536: invalid port";
    assert_eq!(address("http://127.0.0.1:65536").unwrap_err(), message);
    assert_eq!(address("https://127.0.0.1:1").unwrap().to_string(), "127.0.0.1:1");
}

#[test]
fn unix_urls_are_paths() {
    for (url, path) in [
        ("unix:///run/a.sock", "/run/a.sock"),
        ("unixs:///run/a.sock", "/run/a.sock"),
        ("unix:/run/a.sock", "/run/a.sock"),
        ("unix://localhost:20005", "localhost:20005"),
        ("unix:localhost:20005", "localhost:20005"),
        ("unix://a/b%20c?d=e", "a/b c"),
    ] {
        assert_eq!(address(url), Ok(ListenAddress::Unix(path.into())), "{url}");
    }
    assert_eq!(address("unix://").unwrap_err(), "the path of the socket is missing: unix://");
}

#[test]
fn special_numbers_match_etcd() {
    assert_eq!(build("--quota-backend-bytes=-1").unwrap().options.quota, None);
    assert_eq!(build("--election-timeout=3000").unwrap().options.least_ttl, 5);
    assert_eq!(build("--grpc-keepalive-timeout=0s").unwrap().limits.ping_after, None);
    assert_eq!(build("--max-concurrent-streams=5").unwrap().limits.streams, Some(5));
    assert_eq!(build("--max-concurrent-streams=0").unwrap().limits.streams, None);
    assert_eq!(build("").unwrap().rules.hosts, ["*"]);
    assert_eq!(build("--host-whitelist=").unwrap().rules.hosts, [""], "nobody, not everybody");
    assert_eq!(build("").unwrap().options.pace, BatchLimits::default());
    let pace = build(
        "--backend-batch-limit=5 --backend-batch-interval=1s --compaction-batch-limit=7 --compaction-sleep-interval=1ms",
    );
    let wanted = BatchLimits {
        rows: 5,
        time: Duration::from_secs(1),
        compact_rows: 7,
        compact_pause: Duration::from_millis(1),
    };
    assert_eq!(pace.unwrap().options.pace, wanted);
    let checkpoints = |gates: &str| build(gates).unwrap().options.lease_checkpoint;
    assert!(!checkpoints(""));
    assert!(checkpoints("--feature-gates=LeaseCheckpoint=true,CompactHashCheck=true"));
    assert!(checkpoints("--feature-gates=AllAlpha=true"));
    assert!(!checkpoints("--feature-gates=LeaseCheckpoint=true,LeaseCheckpoint=false"));
    assert!(!checkpoints("--feature-gates=LeaseCheckpointPersist=false"));
}
