//! Tests from the text of a config file to flag values.

use super::*;
use crate::deployment::server_config::Flag;
use crate::format::input::decode_text;

fn read(text: &str) -> Result<FlagValues, String> {
    parse("f", text, FlagDialect::Ekd)
}

#[test]
fn keys_set_flags() {
    let values = read(
        "name: a\ndata-dir: /tmp/x\nmax-wals: 7\npre-vote: false\nquota-backend-bytes: -1\n\
         grpc-keepalive-interval: 10000000000\nlog-outputs: [stderr, /tmp/log]\nnobody: knows\n\
         listen-client-urls: http://127.0.0.1:1,http://127.0.0.1:2\n\
         client-transport-security:\n  cert-file: c\n  auto-tls: true\n",
    )
    .unwrap();
    assert_eq!((values.text(Flag::Name), values.uint(Flag::MaxWals)), ("a", 7));
    assert_eq!((values.int(Flag::QuotaBackendBytes), values.boolean(Flag::PreVote)), (-1, false));
    assert_eq!(values.duration(Flag::GrpcKeepaliveInterval).as_secs(), 10);
    assert_eq!(values.list(Flag::LogOutputs), ["stderr", "/tmp/log"]);
    assert_eq!(values.list(Flag::ListenClientUrls).len(), 2);
    assert_eq!((values.text(Flag::CertFile), values.boolean(Flag::AutoTls)), ("c", true));
}

#[test]
fn misplaced_security_keys_name_their_section() {
    let values = read("client-cert-auth: true").unwrap();
    assert!(values.boolean(Flag::ClientCertAuth));
    assert!(values.warnings[0].ends_with("as client-transport-security.client-cert-auth"));
    let error = read("client-transport-security: {client-cert-allowed-cn: web}").unwrap_err();
    assert!(error.ends_with("mean client-transport-security.allowed-cn?"));
}

#[test]
fn obsolete_keys_of_the_sample_file_are_skipped() {
    let old = "discovery-fallback: 'proxy'\ndiscovery-proxy:\nproxy: 'off'\nproxy-read-timeout: 0\n\
               enable-pprof: true\nraft-read-timeout: 5s\nsnapshot: 5\nv2-deprecation: foo\n";
    let values = read(old).unwrap();
    assert_eq!(values.iter().map(|(flag, _)| flag.name()).collect::<Vec<_>>(), ["enable-pprof"]);
    assert_eq!(values.warnings, [""; 0]);
}

#[test]
fn keys_ignore_case_and_the_last_wins() {
    for (text, name) in [
        ("NAME: a", "a"),
        ("name: a\nname: b", "b"),
        ("name: b\nName: a", "b"),
        ("{\"name\": \"a\", \"name\": \"b\"}", "b"),
        ("null", "default"),
        ("---", "default"),
        ("# nothing", "default"),
        ("client-transport-security:", "default"),
    ] {
        assert_eq!(read(text).unwrap().text(Flag::Name), name, "{text}");
    }
    let values = read("Client-Transport-Security:\n  Cert-File: c\n  AUTO-TLS: true").unwrap();
    assert_eq!((values.text(Flag::CertFile), values.boolean(Flag::AutoTls)), ("c", true));
    let values = read("Discovery-Config: {Token: t, Client: {Endpoints: [a, b]}}").unwrap();
    assert_eq!(values.text(Flag::DiscoveryToken), "t");
    assert_eq!(values.list(Flag::DiscoveryEndpoints), ["a", "b"]);
}

#[test]
fn numbers_are_read_as_etcd_reads_them() {
    for (number, wanted) in [
        ("010", 8),
        ("08", 8),
        ("1e2", 100),
        ("1.0", 1),
        ("0x10", 16),
        ("0o10", 8),
        ("1_000", 1000),
        ("+1", 1),
        ("1e19", 10_000_000_000_000_000_000),
    ] {
        let values = read(&format!("max-txn-ops: {number}")).unwrap();
        assert_eq!(values.uint(Flag::MaxTxnOps), wanted, "{number}");
    }
    assert_eq!(read("quota-backend-bytes: -1e3").unwrap().int(Flag::QuotaBackendBytes), -1000);
    let values = read("grpc-keepalive-interval: 1e9").unwrap();
    assert_eq!(values.duration(Flag::GrpcKeepaliveInterval).as_secs(), 1);
}

#[test]
fn advertised_urls_are_optional() {
    let values = read("listen-client-urls: HTTP://127.0.0.1:5").unwrap();
    assert!(values.is_set(Flag::AdvertiseClientUrls));
    assert_eq!(values.text(Flag::AdvertiseClientUrls), "http://localhost:2379");
    assert_eq!(values.text(Flag::ListenClientUrls), "http://127.0.0.1:5");
}

#[test]
fn json_is_yaml_too() {
    assert_eq!(read(r#"{"name": "b", "max-wals": 0}"#).unwrap().text(Flag::Name), "b");
    assert_eq!(read("").unwrap(), FlagValues::default());
    assert!(!read("name: a").unwrap().is_set(Flag::ListenClientUrls));
}

#[test]
fn natural_value_forms_are_accepted() {
    for (flag, value, expected) in [
        (Flag::SnapshotCount, "'5000'", "5000"),
        (Flag::PreVote, "\"false\"", "false"),
        (Flag::WatchProgressNotifyInterval, "10m", "10m"),
        (Flag::AutoCompactionRetention, "1", "1"),
        (Flag::LogOutputs, "stderr", "stderr"),
        (Flag::ListenMetricsUrls, "['http://a:1', 'http://b:1']", "http://a:1,http://b:1"),
    ] {
        assert_eq!(read(&format!("{flag}: {value}")).unwrap().text(flag), expected);
    }
    for bytes in [&b"\xef\xbb\xbfa"[..], b"\xff\xfea\0", b"\xfe\xff\0a"] {
        assert_eq!(decode_text(bytes).as_deref(), Some("a"));
    }
}

#[test]
fn ignored_settings_cause_warnings() {
    for (text, warning) in [
        (
            "name: a\nmax_wals: 1",
            "f:2: max_wals is not a known setting and is ignored; did you mean max-wals?",
        ),
        ("socket-options: {x: 1}", "f: socket-options.x is not a known setting and is ignored"),
        ("max-wals: 1\nmax-wals: 2", "f: max-wals is repeated; only its last value applies"),
        ("enable-v2: true", "f:1: enable-v2 is ignored: ekd serves only the v3 API"),
        (
            "grpc-keepalive-timeout: 20",
            "f:1: grpc-keepalive-timeout is 20 nanoseconds; for 20s, write 20000000000",
        ),
    ] {
        assert_eq!(read(text).unwrap().warnings, [warning]);
    }
}

#[test]
fn misspelled_data_or_protection_shows_a_line_that_works() {
    for (text, flag, value) in [
        ("data_dir: d", Flag::DataDir, "d"),
        ("dataDirectory: d", Flag::DataDir, "d"),
        ("etcd: {wal-dir: w}", Flag::WalDir, "w"),
        ("data-dir: d\ndata-dir: e", Flag::DataDir, "d"),
        ("client_transport_security: {cert-file: c}", Flag::CertFile, "c"),
        ("client-transport-security: {ca-file: c}", Flag::TrustedCaFile, "c"),
        ("client-transport-security: {client-cert-auht: true}", Flag::ClientCertAuth, "true"),
    ] {
        let ignored = read(text).unwrap().ignored;
        assert_eq!(ignored.len(), 1, "{text}");
        let line = ignored[0].text.split('`').nth(1).unwrap();
        assert_eq!(read(line).unwrap().text(flag), value, "{text}");
    }
    for text in [
        "peer_transport_security: {cert-file: c}",
        "data_dir: ''",
        "tls: &tls {cert-file: c}\nclient-transport-security: *tls",
    ] {
        assert_eq!(read(text).unwrap().ignored, [], "{text}");
    }
}

#[test]
fn values_that_etcd_cannot_decode_cause_warnings() {
    for (text, warning) in [
        (
            "name: a\nenable-pprof: 'true'",
            "f:2: enable-pprof must be true or false without quotes, or etcd rejects the file",
        ),
        (
            "watch-progress-notify-interval: 5s",
            "f:1: watch-progress-notify-interval must be a number of nanoseconds, such as \
             5000000000 for 5s, or etcd rejects the file (since 3.6)",
        ),
        ("proxy: off", "f:1: proxy must be in quotes, or etcd rejects the file (before 3.6)"),
        (
            "client-transport-security: {auto-tls: 'true'}",
            "f: client-transport-security.auto-tls must be true or false without quotes, or etcd \
             rejects the file",
        ),
    ] {
        assert_eq!(read(text).unwrap().warnings, [warning]);
    }
    assert_eq!(read("watch-progress-notify-interval: 5000000000").unwrap().warnings, [""; 0]);
}

#[test]
fn suggestions_respect_sections() {
    for (key, expected) in [
        ("ca-file", "trusted-ca-file"),
        ("crl-file", "client-crl-file at the top level"),
        ("cert_file", "cert-file"),
    ] {
        assert_eq!(suggest(&format!("client-transport-security.{key}")).unwrap(), expected);
    }
}

#[test]
fn invalid_values_name_the_line_and_the_expected_form() {
    for (key, value, form) in [
        ("max-wals", "\"5k\"", "a non-negative integer"),
        ("max-wals", "1.5", "a non-negative integer"),
        ("max-wals", "-1", "a non-negative integer"),
        ("max-concurrent-streams", "4294967296", "an integer from 0 to 4294967295"),
        ("name", "123", "a quoted string"),
        ("name", "[\"a\"]", "a quoted string"),
        ("log-outputs", "[1]", "a string or a list of strings"),
        ("client-transport-security", "\"foo\"", "a section with keys"),
    ] {
        let error = read(&format!("# comment\n{key}: {value}")).unwrap_err();
        assert_eq!(error, format!("f:2: {key} must be {form}, found {value}"));
    }
    for (text, error) in [
        (
            "discovery-config: {client: a}",
            "f: discovery-config.client must be a section with keys, found \"a\"",
        ),
        ("name: a\n---\nname: b", "f: found several YAML documents; remove the `---` between them"),
        ("true", "f: expected `key: value` lines in YAML, or a JSON object"),
    ] {
        assert_eq!(read(text).unwrap_err(), error);
    }
    assert!(read("- a").is_err());
    assert!(read("a: [").is_err());
}
