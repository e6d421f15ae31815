//! Exact, escaped and Kubernetes-decoded values in the offline tools.

use std::io::Read;

use etcdkit::disk::{OnDisk, Open, Storage};
use etcdkit::mvcc::Revision;
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::{InternalRaftRequest, PutRequest, RequestOp, TxnRequest};
use etcdkit::pb::mvccpb::KeyValue;
use etcdkit::testing::bolt::BulkBuilder;
use etcdkit::wal::{Entry, EntryKind};
use prost::Message;

use super::sandbox::OfflineSandbox;
use super::single_files::create_wal;

const BINARY: &[u8] = b"caf\xc3\xa9\x1b[2J\0\xff";
const SECRET_KEY: &str = "/registry/secrets/default/db";
const SECRET: &str =
    r#"{"apiVersion":"v1","kind":"Secret","metadata":{"name":"db"},"data":{"pw":"aHVudGVy"}}"#;

fn sandbox() -> OfflineSandbox {
    let sandbox = OfflineSandbox::new();
    let file = OnDisk::default().open(&sandbox.path("db"), Open::New(0o600)).unwrap();
    let mut bulk = BulkBuilder::new(file, 4096);
    bulk.bucket(b"key", 0).unwrap();
    let pairs = [("binary", BINARY), ("text", b"green"), (SECRET_KEY, SECRET.as_bytes())];
    for (revision, (key, value)) in (2..).zip(pairs) {
        let pair = KeyValue {
            key: key.into(),
            value: value.into(),
            create_revision: revision,
            mod_revision: revision,
            version: 1,
            lease: 0,
        };
        bulk.put(&Revision::new(revision, 0).encode(), &pair.encode_to_vec()).unwrap();
    }
    bulk.bucket(b"meta", 0).unwrap();
    bulk.finish(2).unwrap();
    sandbox
}

#[test]
fn values_are_exact_in_a_pipe() {
    let sandbox = sandbox();
    assert_eq!(sandbox.command("ekutl get binary db -w raw").output().unwrap().stdout, BINARY);
    assert_eq!(sandbox.succeeds("ekutl get text db -w ndjson").json_lines()[0]["value"], "green");
    assert!(sandbox.succeeds("ekutl get text db -w yaml").stdout.contains("value: green\n"));
    sandbox.fails("ekutl get text db -w raw --keys-only", 128, "--keys-only");
    assert!(sandbox.succeeds("ekutl get text db -w json --hex").stderr.contains("no effect"));
}

#[test]
fn values_are_escaped_on_a_terminal() {
    let sandbox = sandbox();
    let (mut screen, terminal) = crate::support::terminal::terminal();
    let mut command = sandbox.command("ekutl get binary db -w raw");
    assert!(command.stdout(terminal).status().unwrap().success());
    let mut shown = [0; 100];
    let count = screen.read(&mut shown).unwrap();
    assert_eq!(String::from_utf8_lossy(&shown[..count]), r"café\x1b[2J\x00\xff");
}

#[test]
fn every_tool_decodes_kubernetes_objects_and_masks_secrets() {
    let sandbox = sandbox();
    let put = PutRequest { key: SECRET_KEY.into(), value: SECRET.into(), ..Default::default() };
    let success = vec![RequestOp { request: Some(Request::RequestPut(put)) }];
    let txn = Some(TxnRequest { success, ..Default::default() });
    let data = InternalRaftRequest { id: 1, txn, ..Default::default() }.encode_to_vec();
    let entry = Entry { kind: EntryKind::Normal, term: 1, index: 1, data: Some(&data) };
    create_wal(&sandbox).append([entry], None).unwrap();

    for (line, pointer) in [
        ("ekutl get /registry/ --prefix db -w k8s-json", Some("/kind")),
        ("ekutl get /registry/ --prefix db -w k8s-yaml", None),
        ("ek-dump-db iterate-bucket db key --k8s", None),
        ("ek-dump-db iterate-bucket db key --k8s -w json", Some("/object/kind")),
        ("ek-dump-db scan-keys db 0 --k8s -w json", Some("/object/kind")),
        ("ek-dump-logs --wal-dir log --k8s", None),
        ("ek-dump-logs --wal-dir log --k8s --all", None),
        ("ek-dump-logs --wal-dir log --k8s -w json", Some("/objects/0/kind")),
    ] {
        let masked = sandbox.succeeds(line);
        assert!(masked.stdout.contains("Secret"), "{line}: {masked:?}");
        // The second string starts the raw value in base64.
        for leak in ["aHVudGVy", "eyJhcGlWZXJzaW9u"] {
            assert!(!masked.stdout.contains(leak), "{line}: {masked:?}");
        }
        if let Some(pointer) = pointer {
            assert!(
                masked.json_lines().iter().any(|line| line.pointer(pointer).is_some()),
                "{line}"
            );
        }
        assert!(sandbox.succeeds(&format!("{line} --show-secrets")).stdout.contains("aHVudGVy"));
    }
}
