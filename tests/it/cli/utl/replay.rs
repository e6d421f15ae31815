//! Gives the same data directories to `ekd` and to every offline replay, and compares the results
//! with the writes that the server acknowledged.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::path::Path;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use etcdkit::pb::etcdserverpb::{
    DeleteRangeRequest, InternalRaftRequest, PutRequest, RequestHeader,
};
use etcdkit::testing::pb::write::Release;
use etcdkit::wal::{ConfChange, ConfChangeType, Entry, EntryKind};
use prost::Message;

use super::sandbox::{FIRST_SEGMENT, OfflineSandbox};
use crate::support::etcd;
use crate::support::files::open_wal;
use crate::support::process::Server;
use crate::support::sandbox::{EKD, Outcome};
use crate::support::shell::bash;

type Keys = BTreeMap<String, String>;

const DATABASE: &str = "input/member/snap/db";
const FLAGS: &[&str] =
    &["--backend-batch-interval=1h", "--heartbeat-interval=20", "--election-timeout=200"];

/// Returns the first `count` writes. Each value spans a whole sector.
pub(super) fn written(count: usize) -> Keys {
    (0..count).map(|n| (format!("key{n:02}"), format!("{n:01500}"))).collect()
}

/// Starts a server that rejects a second member and then acknowledges 20 writes.
/// Also returns its database as of the first write.
async fn running(program: &Path) -> (OfflineSandbox, Server, Vec<u8>) {
    let (sandbox, mut writes) = (OfflineSandbox::new(), written(20));
    let mut server = Server::start(program, &sandbox.path("input"), FLAGS);
    let (key, value) = writes.pop_first().unwrap();
    server.put(&key, &value).await;
    server.stop();
    let early = fs::read(sandbox.path(DATABASE)).unwrap();

    // The rejected change must reach the WAL.
    let mut flags = FLAGS.to_vec();
    if program.ends_with("ekd") {
        flags.push("--guard-membership=false");
    }
    let mut server = Server::start(program, &sandbox.path("input"), &flags);
    server.put(&key, &value).await;
    let ctl =
        format!("ekctl --command-timeout 60s --dial-timeout 60s --endpoints {}", server.endpoint);
    let url = format!("$({ctl} member list | cut -d, -f4)");
    let error = bash(&sandbox.path(""), &format!("! {ctl} member add b --peer-urls {url} 2>&1"));
    assert!(error.contains("already exists"), "{error}");
    for (key, value) in writes {
        server.put(&key, &value).await;
    }
    // Before 3.4.21 and 3.5.5, a single member replies before it writes its WAL. A read waits for that.
    server.get(&key).await;
    (sandbox, server, early)
}

/// Returns the directory of a killed server, with 19 of its 20 keys only in the WAL.
pub(super) async fn killed(program: &Path) -> OfflineSandbox {
    let (sandbox, server, early) = running(program).await;
    drop(server);
    sandbox.write(DATABASE, early);
    sandbox
}

/// Appends entries without a commit index.
fn append(sandbox: &OfflineSandbox, entries: &[(EntryKind, Vec<u8>)]) {
    let mut opened = open_wal(&sandbox.path("input"), Release::V3_5);
    let (last, term) = (opened.summary.last_index.unwrap(), opened.summary.hard_state.term());
    let entries = (last + 1..).zip(entries);
    let entries =
        entries.map(|(index, (kind, data))| Entry { kind: *kind, term, index, data: Some(data) });
    opened.writer.append(entries, None).unwrap();
}

fn unacknowledged_put() -> (EntryKind, Vec<u8>) {
    let put =
        PutRequest { key: "pending".into(), value: vec![b'x'; 1500].into(), ..Default::default() };
    let header = Some(RequestHeader { id: 1, ..Default::default() });
    let request = InternalRaftRequest { header, put: Some(put), ..Default::default() };
    (EntryKind::Normal, request.encode_to_vec())
}

/// Zeroes the WAL from `start` to the next sector boundary.
fn zero_from(sandbox: &OfflineSandbox, start: usize) {
    let file = File::options().write(true).open(sandbox.path("input").join(FIRST_SEGMENT)).unwrap();
    file.write_all_at(&[0; 512][start % 512..], start as u64).unwrap();
}

/// Returns the offset of the WAL frame that holds `key`.
fn frame_of(sandbox: &OfflineSandbox, key: &str) -> usize {
    let (mut head, mut start) = (vec![0; 1 << 16], 0);
    let file = File::open(sandbox.path("input").join(FIRST_SEGMENT)).unwrap();
    file.read_exact_at(&mut head, 0).unwrap();
    let at = head.windows(key.len()).position(|bytes| bytes == key.as_bytes()).unwrap();
    loop {
        let length = u32::from_le_bytes(*head[start..].first_chunk().unwrap()) as usize;
        match start + 8 + length.next_multiple_of(8) {
            end if end > at => return start,
            end => start = end,
        }
    }
}

/// Zeroes a sector in the WAL's value of `key`.
fn zero_sector(sandbox: &OfflineSandbox, key: &str) {
    zero_from(sandbox, (frame_of(sandbox, key) + 64).next_multiple_of(512));
}

/// The result of one program on the directory.
#[derive(Debug)]
struct Reading {
    name: &'static str,
    code: i32,
    messages: String,
    /// `None` if there is no output.
    keys: Option<Keys>,
}

impl Reading {
    #[track_caller]
    fn check(&self, code: i32, keys: Option<usize>, message: &str) {
        let Self { name, messages, .. } = self;
        let count = self.keys.as_ref().map(Keys::len);
        assert_eq!((self.code, count), (code, keys), "{name}: {messages}");
        assert!(self.keys == keys.map(written), "{name} has wrong keys or values");
        assert!(messages.contains(message), "{name}: {messages}");
    }

    #[track_caller]
    fn check_clean(&self) {
        self.check(0, Some(20), "");
        for word in ["warning", "torn", "corrupt", "voters", "committed"] {
            assert!(!self.messages.contains(word), "{}: {}", self.name, self.messages);
        }
    }
}

/// Parses the NDJSON of `get` or `export`.
pub(super) fn parse(text: &str) -> Option<Keys> {
    let rows = text.lines().map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap());
    let pairs =
        rows.filter_map(|row| Some((row["key"].as_str()?.into(), row["value"].as_str()?.into())));
    (!text.is_empty()).then(|| pairs.collect())
}

/// Runs `get`, `export`, `restore`, `salvage` and `ekd`. Only the last one changes the directory.
fn read_with_each(sandbox: &OfflineSandbox, ekd_flags: &str) -> [Reading; 5] {
    let printed = |name, Outcome { stdout, stderr, code }| Reading {
        name,
        code,
        messages: stderr,
        keys: parse(&stdout),
    };
    let created = |name, line: &str| {
        let Outcome { stdout, stderr, code } = sandbox.run(&format!("{line} {name}"));
        let keys = parse(&sandbox.run(&format!("ekutl export {name}")).stdout);
        Reading { name, code, messages: stdout + &stderr, keys }
    };
    let get = "get '' --prefix -w ndjson";
    let client = format!("ekctl --command-timeout 60s --dial-timeout 60s {get}");
    [
        printed("get", sandbox.run(&format!("ekutl {get} --replay input"))),
        printed("export", sandbox.run("ekutl export --replay input")),
        created("restore", "ekutl snapshot restore input --data-dir"),
        created("salvage", "ekutl salvage input --out"),
        printed("ekd", sandbox.run(&format!("ekd run --log-level warn {ekd_flags} -- {client}"))),
    ]
}

async fn rejected_member(program: &Path) {
    read_with_each(&killed(program).await, "--data-dir input")
        .iter()
        .for_each(Reading::check_clean);
}

async fn torn_tail(program: &Path) {
    let sandbox = killed(program).await;
    append(&sandbox, &[unacknowledged_put()]);
    zero_sector(&sandbox, "pending");
    let [get, export, restore, salvage, ekd] = read_with_each(&sandbox, "--data-dir input");
    for reading in [get, export, restore, ekd] {
        reading.check(0, Some(20), "torn write");
    }
    salvage.check(0, Some(20), "incomplete");
}

async fn corrupt_tail(program: &Path) {
    let sandbox = killed(program).await;
    zero_sector(&sandbox, "key10");
    let [get, export, restore, salvage, ekd] = read_with_each(&sandbox, "--data-dir input");
    for reading in [get, export, restore, ekd] {
        reading.check(1, None, "corruption");
        assert!(!reading.messages.contains("ignored a torn write"), "{}", reading.messages);
    }
    let forced = sandbox.fails("ekutl export input --force", 0, "stopped at corruption");
    assert!(parse(&forced.stdout) == Some(written(10)));
    // Only salvage reads past the damage.
    let mut surviving = written(20);
    surviving.remove("key10");
    assert!(salvage.code != 0 && salvage.keys == Some(surviving), "{}", salvage.messages);
    for (command, code) in [("top", 1), ("history key01", 1), ("diff input", 2)] {
        sandbox.fails(&format!("ekutl {command} input"), code, "corruption");
    }
}

async fn running_server(program: &Path) {
    let (sandbox, _server, _) = running(program).await;
    let [get, export, restore, salvage, ekd] = read_with_each(&sandbox, "--from input");
    get.check_clean();
    export.check_clean();
    restore.check(1, None, "ekctl snapshot save");
    ekd.check(1, None, "ekctl snapshot save");
    salvage.check(1, Some(20), "the member is running");
    assert!(!salvage.messages.contains("snapshot restore"), "{}", salvage.messages);
    let reset = "ekutl auth reset-root input --out unlocked.db";
    sandbox.fails(reset, 2, "is in use by a running server");
    assert!(!sandbox.path("unlocked.db").exists());
    bash(&sandbox.path(""), &format!("echo new | {reset} --force && test -s unlocked.db"));
    assert!(sandbox.succeeds("ekutl top input --replay").stdout.contains("key01"));
    let history = sandbox.succeeds("ekutl history key19 input --replay -w json").json_lines();
    assert_eq!(
        history[0]["events"][0]["kv"]["value"],
        BASE64_STANDARD.encode(&written(20)["key19"])
    );
    sandbox.succeeds("ekutl diff input input --replay");
}

#[tokio::test]
async fn rejected_member_is_not_a_voter() {
    rejected_member(EKD.as_ref()).await;
}

#[tokio::test]
async fn torn_tail_is_reported_and_loses_nothing() {
    torn_tail(EKD.as_ref()).await;
}

#[tokio::test]
async fn corrupt_tail_is_never_called_a_torn_write() {
    corrupt_tail(EKD.as_ref()).await;
}

#[tokio::test]
async fn data_after_a_zeroed_length_field_is_reported() {
    // Only a later write proves that the damaged one was synced.
    for (key, code, keys, message) in
        [("key19", 0, Some(19), "torn write"), ("key18", 1, None, "corruption")]
    {
        let sandbox = killed(EKD.as_ref()).await;
        zero_from(&sandbox, frame_of(&sandbox, key));
        let [_, export, restore, _, ekd] = read_with_each(&sandbox, "--data-dir input");
        for reading in [export, restore, ekd] {
            reading.check(code, keys, message);
        }
    }
}

#[tokio::test]
async fn running_server_is_read_but_not_restored() {
    running_server(EKD.as_ref()).await;
}

#[tokio::test]
async fn corruption_is_reported_while_the_database_is_locked() {
    let sandbox = killed(EKD.as_ref()).await;
    zero_sector(&sandbox, "key10");
    let database = File::open(sandbox.path(DATABASE)).unwrap();
    database.lock().unwrap();
    sandbox.fails("ekutl export --replay input --out keys", 1, "stopped at corruption");
    assert!(!sandbox.path("keys").exists());
}

/// Returns a killed member that has a peer, and whose WAL ends with an uncommitted `request`.
async fn with_uncommitted(request: (EntryKind, Vec<u8>)) -> OfflineSandbox {
    let sandbox = killed(EKD.as_ref()).await;
    let context = br#"{"id":7,"peerURLs":["http://127.0.0.1:1"]}"#;
    let add = ConfChange { id: 1, kind: ConfChangeType::AddNode, node_id: 7, context };
    append(&sandbox, &[(EntryKind::ConfChange, add.encode(Release::V3_7)), request]);
    sandbox
}

#[tokio::test]
async fn uncommitted_put_is_included_with_a_warning() {
    let sandbox = with_uncommitted(unacknowledged_put()).await;
    for (flags, keys, action) in
        [("", 21, "included"), ("--include-uncommitted=false", 20, "left out")]
    {
        let outcome = sandbox.fails(format!("ekutl export input {flags}").trim_end(), 0, action);
        assert_eq!(parse(&outcome.stdout).unwrap().len(), keys);
    }
    for input in ["input", "input/member/snap/db"] {
        let status = sandbox.fails(&format!("ekutl status {input} -w json"), 0, "included");
        assert_eq!(status.json()["keys"], 21, "{input}");
    }
    sandbox.run("ekutl salvage --include-uncommitted input --out all.db");
    assert!(sandbox.succeeds("ekutl get pending all.db").stdout.starts_with("pending\n"));
    let history = sandbox.succeeds("ekutl history pending input --from-wal --who");
    assert!(history.stdout.contains("xxx"), "{history:?}");
    assert!(!history.stderr.contains("may be missing"), "{history:?}");
    assert_eq!(reset_root(&sandbox, "").unwrap().len(), 21);
}

/// Returns the keys in the snapshot that `auth reset-root` writes.
fn reset_root(sandbox: &OfflineSandbox, flags: &str) -> Option<Keys> {
    let script = format!(
        "rm -f root.db; echo secret | ekutl auth reset-root input --out root.db {flags} >&2
         ekutl export root.db"
    );
    parse(&bash(&sandbox.path(""), &script))
}

#[tokio::test]
async fn uncommitted_range_delete_needs_a_choice() {
    let delete =
        DeleteRangeRequest { key: "key05".into(), range_end: "z".into(), ..Default::default() };
    let header = Some(RequestHeader { id: 1, ..Default::default() });
    let request = InternalRaftRequest { header, delete_range: Some(delete), ..Default::default() };
    let sandbox = with_uncommitted((EntryKind::Normal, request.encode_to_vec())).await;
    assert_eq!(sandbox.fails("ekutl export input", 1, "deletes a range of keys").stdout, "");
    assert_eq!(sandbox.fails("ekutl status input -w json", 0, "left out").json()["keys"], 20);
    for (flag, keys) in
        [("--include-uncommitted=true", 5), ("--include-uncommitted=false", 20), ("--force", 20)]
    {
        let outcome = sandbox.succeeds(&format!("ekutl export input {flag}"));
        assert!(parse(&outcome.stdout) == Some(written(keys)), "{flag}");
    }
    let deleted = "ekutl export input --deleted --from-wal";
    sandbox.fails(deleted, 1, "--include-uncommitted=true");
    sandbox.fails("ekutl auth reset-root input --out root.db", 2, "--include-uncommitted=true");
    for (flag, keys) in [("--include-uncommitted=true", 5), ("--include-uncommitted=false", 20)] {
        assert!(reset_root(&sandbox, flag) == Some(written(keys)), "{flag}");
        let export = sandbox.succeeds(&format!("{deleted} {flag} --force")).stdout;
        assert_eq!(export.matches("\"key\":").count(), 20 - keys, "{flag}");
    }
}

#[tokio::test]
async fn learner_leaves_no_doubt_until_it_is_promoted() {
    let change = |kind, context: &str| {
        let change = ConfChange { id: 1, kind, node_id: 7, context: context.as_bytes() };
        (EntryKind::ConfChange, change.encode(Release::V3_7))
    };
    let learner = r#"{"id":7,"peerURLs":["http://127.0.0.1:1"],"isLearner":true}"#;
    for promoted in [false, true] {
        let sandbox = killed(EKD.as_ref()).await;
        append(&sandbox, &[change(ConfChangeType::AddLearnerNode, learner)]);
        if promoted {
            append(&sandbox, &[change(ConfChangeType::AddNode, r#"{"id":7,"isPromote":true}"#)]);
        }
        append(&sandbox, &[unacknowledged_put()]);
        for reading in read_with_each(&sandbox, "--data-dir input --force-new-cluster") {
            let Reading { name, messages, keys, .. } = reading;
            assert_eq!(messages.contains("committed"), promoted, "{name}: {messages}");
            assert!(promoted || keys.unwrap().contains_key("pending"), "{name}");
        }
    }
}

#[tokio::test]
async fn stopped_member_is_replayed_by_default() {
    let sandbox = killed(EKD.as_ref()).await;
    for input in ["input", "input/member", DATABASE] {
        for (flags, keys) in [("", 20), ("--replay=false", 1)] {
            let outcome = sandbox.succeeds(format!("ekutl export {input} {flags}").trim_end());
            assert!(parse(&outcome.stdout) == Some(written(keys)), "{input} {flags}");
        }
        let last = sandbox.succeeds(&format!("ekutl get key19 -w raw {input}"));
        assert_eq!((last.stdout, last.stderr), (written(20)["key19"].clone(), String::new()));
    }
    fs::rename(sandbox.path("input/member/wal"), sandbox.path("log")).unwrap();
    assert_eq!(sandbox.fails("ekutl export input", 1, "use --wal-dir").stdout, "");
    sandbox.fails(&format!("ekutl export {DATABASE}"), 0, "is read without its WAL");
    for input in ["input", DATABASE] {
        let outcome = sandbox.succeeds(&format!("ekutl export {input} --wal-dir log"));
        assert!(parse(&outcome.stdout) == Some(written(20)), "{input}");
    }
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn readers_agree_on_directories_of_etcd() {
    for (_, etcd) in etcd::servers() {
        rejected_member(&etcd).await;
        running_server(&etcd).await;
    }
    torn_tail(&etcd::newest()).await;
    corrupt_tail(&etcd::newest()).await;
}
