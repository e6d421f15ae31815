//! Stops `del`, `cp`, `mv`, `import` and `revert` after each transaction, and follows their advice.
//!
//! A proxy holds each reply, so the stop and the writes of another client happen at a known point.

use std::collections::BTreeMap;
use std::os::unix::process::ExitStatusExt;
use std::process::{ExitStatus, Stdio};

use etcdkit::client::Client;
use etcdkit::pb::etcdserverpb::alarm_request::AlarmAction;
use etcdkit::pb::etcdserverpb::{
    AlarmRequest, AlarmType, CompactionRequest, DeleteRangeRequest, PutRequest, RangeRequest,
};
use etcdkit::server::embedded::Fault;
use rustix::process::{Pid, Signal, kill_process};

use crate::editing::harness::EmbeddedServer;
use crate::support::assertions::assert_has;
use crate::support::client::client_of;
use crate::support::holding_proxy::Proxy;
use crate::support::sweep;
use crate::support::terminal::run_on_terminal;

/// The writes of the revisions 2 to 12. A word without a value deletes its key.
const HISTORY: &str = "a/1=v1 a/5=v1 a/6=v1 a/7=v1 a/5 a/6 a/7 a/1=v2 a/2=v2 a/3=v2 b/1=v3";
const BEFORE: &str = "a/1=v2 a/2=v2 a/3=v2 b/1=v3";
const AT_REVISION_5: &str = "a/1=v1 a/5=v1 a/6=v1 a/7=v1 b/1=v3";
const FILE: &str = "{a/1: v4, a/2: v2, a/5: v4, c/1: v4}";

type Keys = BTreeMap<String, String>;

fn keys(pairs: &str) -> Keys {
    let pairs = pairs.split_whitespace().map(|pair| pair.split_once('=').unwrap());
    pairs.map(|(key, value)| (key.to_owned(), value.to_owned())).collect()
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Stop {
    Signal,
    /// The command gives up waiting for the reply to its transaction.
    SignalWithoutReply,
    Error,
    FullDatabase,
    /// etcd applies the transaction that exceeds the quota, and reports an error.
    FullAfterApply,
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Next {
    Undo,
    FinishAndUndo,
    /// The history is compacted while the command still runs.
    CompactDuring,
    /// The history is compacted to free space, as the doctor advises.
    CompactAfter,
}

struct Trial {
    etcd: EmbeddedServer,
    client: Client,
    /// The command, with a limit that leaves room for one or two keys per transaction.
    line: String,
    /// What the other client has written.
    others: Keys,
}

impl Trial {
    async fn start(arguments: &str) -> Self {
        let etcd = EmbeddedServer::with("");
        let client = client_of(&[etcd.server.endpoint().to_owned()], |_| {});
        for write in HISTORY.split(' ') {
            match write.split_once('=') {
                Some((key, value)) => drop(client.put(PutRequest::new(key, value)).await.unwrap()),
                None => drop(client.delete_range(DeleteRangeRequest::new(write)).await.unwrap()),
            }
        }
        std::fs::write(etcd.path("new.yaml"), FILE).unwrap();
        let line = format!("ekctl --max-request-bytes 56 {arguments}");
        Self { etcd, client, line, others: Keys::new() }
    }

    async fn revision(&self) -> i64 {
        self.client.range(RangeRequest::new("any")).await.unwrap().header.unwrap().revision
    }

    async fn compact(&self) {
        let request = CompactionRequest { revision: self.revision().await, physical: true };
        self.client.compact(request).await.unwrap();
    }

    async fn write_as_other(&mut self, prefix: &str) {
        let key = format!("{prefix}other{}", self.others.len());
        self.client.put(PutRequest::new(&key, "kept")).await.unwrap();
        self.others.insert(key, "kept".into());
        let temporary = format!("{prefix}t");
        self.client.put(PutRequest::new(&temporary, "gone")).await.unwrap();
        self.client.delete_range(DeleteRangeRequest::new(&temporary)).await.unwrap();
    }

    async fn read(&self) -> Keys {
        let pairs = self.client.range(RangeRequest::prefix("")).await.unwrap().kvs;
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        pairs.iter().map(|pair| (text(&pair.key), text(&pair.value))).collect()
    }

    fn with_others(&self, pairs: &str) -> Keys {
        keys(pairs).into_iter().chain(self.others.clone()).collect()
    }

    /// Runs the command, and stops it after `limit` transactions. Returns its status and stderr.
    async fn run_until(&mut self, limit: u32, stop: Stop, next: Next) -> (ExitStatus, String) {
        let endpoint = self.etcd.server.endpoint().to_owned();
        let mut proxy = Proxy::start(endpoint.replace("http://", ""), None).await;
        let script = format!("ETCDCTL_ENDPOINTS={} exec {}", proxy.endpoint, self.line);
        let mut command = self.etcd.command(&script);
        let child = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
        let pid = Pid::from_child(&child);
        let mut ended = tokio::task::spawn_blocking(|| child.wait_with_output().unwrap());
        let (mut transactions, mut revision) = (0, self.revision().await);
        let mut withheld = Vec::new();
        let output = loop {
            let release = tokio::select! {
                output = &mut ended => break output.unwrap(),
                release = proxy.changes.recv() => release.unwrap(),
            };
            // The proxy also holds the transactions that only read.
            if self.revision().await > revision && transactions < limit {
                transactions += 1;
                // A run without `--keep-after` would change the other client's keys.
                let is_protected = matches!(next, Next::Undo | Next::FinishAndUndo);
                // A resumed `cp` copies new sources.
                let sources = if self.line.contains(" cp ") { "z/" } else { "a/" };
                // The open range of an unconfirmed `del` covers the deletions of others.
                let is_open = stop == Stop::SignalWithoutReply && next == Next::Undo;
                for prefix in if is_protected && !is_open { [sources, "b/"] } else { ["z/"; 2] } {
                    self.write_as_other(prefix).await;
                }
                revision = self.revision().await;
                if transactions == limit {
                    if next == Next::CompactDuring {
                        self.compact().await;
                    }
                    self.cause(stop, pid);
                    if stop == Stop::SignalWithoutReply {
                        withheld.push(release);
                        continue;
                    }
                }
            }
            let _ = release.send(());
        };
        self.etcd.server.clear_faults().unwrap();
        let stderr = String::from_utf8(output.stderr).unwrap();
        (output.status, stderr.replace(&proxy.endpoint, &endpoint))
    }

    fn cause(&self, stop: Stop, pid: Pid) {
        let fault = match stop {
            Stop::Signal | Stop::SignalWithoutReply => {
                return kill_process(pid, Signal::INT).unwrap();
            }
            Stop::Error => Fault::new("corrupt"),
            Stop::FullDatabase => Fault::new("no-space"),
            Stop::FullAfterApply => Fault::new("no-space").after_apply(),
        };
        self.etcd.server.fail_next(fault.method("Txn")).unwrap();
    }

    /// Runs the command again as `hint` says, and returns its stderr.
    fn finish(&self, hint: &str) -> String {
        let flag = hint.split_once("again with ").map_or("", |(_, flag)| flag);
        self.etcd.ok(&format!("{} {flag} 2>&1 >/dev/null || [ $? = 7 ]", self.line))
    }

    /// Runs the command again after a compaction, and follows the hints of its error.
    fn revert_to_snapshot(&self) {
        let Some((start, revisions)) = self.line.split_once(" --und") else {
            self.etcd.exits(&self.line, 1, "revert to a backup with --from FILE");
            self.etcd.exits(&self.line, 1, "keep --rev 5");
            return drop(self.etcd.ok(&format!("{} --from FILE", self.line)));
        };
        let flag = revisions.split(' ').next().unwrap();
        self.etcd.exits(&self.line, 1, &format!("replace --und{flag} with --from FILE"));
        self.etcd.exits(&self.line, 1, "that also undoes all later changes");
        self.etcd.exits(&self.line, 1, "add --rev 5");
        self.etcd.ok(&format!("{start} --from FILE --rev 5"));
    }

    async fn follow_advice(&mut self, advice: &str, next: Next, after: &str) {
        let mut ways = advice.lines().filter(|line| line.contains("to finish"));
        let way = if next == Next::CompactAfter { ways.next_back() } else { ways.next() };
        let is_restore = self.line.contains("revert");
        let is_unfinished = self.read().await != self.with_others(after);
        let mut last_advice = advice.to_owned();
        match next {
            Next::CompactDuring => {
                assert_has(advice, "was compacted, so only a backup has the old values");
                assert_eq!(printed_undo(advice), None, "{advice}");
            }
            Next::CompactAfter => {
                if self.line.contains("revert") {
                    self.etcd.ok("ekctl snapshot save FILE");
                }
                self.compact().await;
            }
            Next::Undo | Next::FinishAndUndo => {}
        }
        let is_compacted = matches!(next, Next::CompactDuring | Next::CompactAfter);
        if is_compacted && is_restore && is_unfinished {
            if next == Next::CompactDuring {
                assert_eq!(way, None, "{advice}");
                return assert_has(advice, "only a backup has the remaining values");
            }
            assert_has(advice, "save a snapshot first");
            self.revert_to_snapshot();
            return assert_eq!(self.read().await, self.with_others(AT_REVISION_5), "{advice}");
        }
        if next != Next::Undo {
            if let Some(way) = way {
                last_advice = self.finish(way);
            }
            assert_eq!(self.read().await, self.with_others(after), "{advice}{last_advice}");
        }
        if !is_compacted {
            self.write_as_other(if advice.contains("last request") { "z/" } else { "a/" }).await;
            self.etcd.ok(printed_undo(&last_advice).expect(&last_advice));
            assert_eq!(self.read().await, self.with_others(BEFORE), "{advice}{last_advice}");
        }
    }
}

fn printed_undo(advice: &str) -> Option<&str> {
    advice.lines().find(|line| line.starts_with("  ekctl revert "))
}

/// Checks every ending of a command that turns [`BEFORE`] into `after`.
async fn check(arguments: &str, after: &str) {
    let is_deletion = arguments.starts_with("del");
    let endings = [
        (Stop::Signal, Next::Undo),
        (Stop::Signal, Next::FinishAndUndo),
        (Stop::SignalWithoutReply, Next::FinishAndUndo),
        (Stop::Error, Next::Undo),
        (Stop::Error, Next::FinishAndUndo),
        (Stop::Error, Next::CompactDuring),
        (Stop::FullDatabase, Next::CompactAfter),
        (Stop::FullAfterApply, Next::Undo),
        (Stop::FullAfterApply, Next::FinishAndUndo),
    ];
    let is_full = |stop| matches!(stop, Stop::FullDatabase | Stop::FullAfterApply);
    // A full database accepts deletions.
    let endings = endings.into_iter().filter(|(stop, _)| !is_full(*stop) || !is_deletion);
    let endings = sweep::choose(endings, |(stop, next)| [format!("{stop:?}"), format!("{next:?}")]);
    // The sample stops at the first transaction, because a command can end before a later one.
    let mut cells = sweep::cells(endings, sweep::last_or_all([2..=u32::MAX, 1..=1]));
    // Each of these trials waits for two seconds.
    cells.retain(|((stop, _), limits)| *stop != Stop::SignalWithoutReply || limits.contains(&1));
    for ((stop, next), limits) in cells {
        for limit in limits {
            let mut trial = Trial::start(arguments).await;
            let (status, advice) = trial.run_until(limit, stop, next).await;
            let place = format!("{stop:?} after {limit}, {next:?}: {advice}");
            if status.success() {
                assert!(limit > 1 || is_full(stop), "the command did not stop: {place}");
                assert_eq!(trial.read().await, trial.with_others(after), "{place}");
                break;
            }
            let expected = match stop {
                Stop::Signal | Stop::SignalWithoutReply if is_deletion => (None, Some(2)),
                Stop::Signal | Stop::SignalWithoutReply => (Some(130), None),
                _ => (Some(1), None),
            };
            assert_eq!((status.code(), status.signal()), expected, "{place}");
            if stop == Stop::SignalWithoutReply {
                let has_open_range = printed_undo(&advice).is_some_and(|it| it.contains("- --"));
                assert_eq!(has_open_range, is_deletion, "{place}");
            } else {
                let (before, now) = (trial.with_others(BEFORE), trial.read().await);
                let total = differences(&keys(BEFORE), &keys(after));
                assert_has(&place, &format!(" {} of {total} ", differences(&before, &now)));
            }
            trial.follow_advice(&advice, next, after).await;
        }
    }
}

fn differences(a: &Keys, b: &Keys) -> usize {
    let added = b.keys().filter(|key| !a.contains_key(*key)).count();
    added + a.iter().filter(|(key, value)| b.get(*key) != Some(value)).count()
}

#[tokio::test]
async fn del_can_be_finished_and_undone() {
    check("del --glob '?/?'", "").await;
}

#[tokio::test]
async fn cp_can_be_finished_and_undone() {
    check("cp a/ b/ --prefix --overwrite", "a/1=v2 a/2=v2 a/3=v2 b/1=v2 b/2=v2 b/3=v2").await;
}

#[tokio::test]
async fn mv_can_be_finished_and_undone() {
    check("mv a/ b/ --prefix --overwrite", "b/1=v2 b/2=v2 b/3=v2").await;
}

#[tokio::test]
async fn import_can_be_finished_and_undone() {
    check("import new.yaml --overwrite", "a/1=v4 a/2=v2 a/3=v2 a/5=v4 b/1=v3 c/1=v4").await;
}

#[tokio::test]
async fn prune_can_be_finished_and_undone() {
    check("import new.yaml --prune --prefix a/", "a/1=v4 a/2=v2 a/5=v4 b/1=v3").await;
}

#[tokio::test]
async fn revert_can_be_finished_and_undone() {
    check("revert --prefix a/ --rev 5", AT_REVISION_5).await;
}

#[tokio::test]
async fn undo_can_be_finished_and_undone() {
    check("revert --prefix a/ --undo 6-11", AT_REVISION_5).await;
}

#[tokio::test]
async fn undelete_can_be_finished_and_undone() {
    let after = format!("{BEFORE} a/5=v1 a/6=v1 a/7=v1");
    check("revert --prefix a/ --undelete 6-8", &after).await;
}

#[tokio::test]
async fn interrupted_deletion_of_a_range_can_be_undone() {
    for stop in [Stop::Signal, Stop::SignalWithoutReply] {
        let mut trial = Trial::start("del a/ --prefix").await;
        let (status, advice) = trial.run_until(1, stop, Next::Undo).await;
        assert_eq!(status.signal(), Some(2), "{advice}");
        trial.follow_advice(&advice, Next::Undo, "b/1=v3").await;
    }
}

#[test]
fn success_prints_the_undo_only_on_a_terminal() {
    let pairs = "/a/1=x /a/2=x /b/1=y";
    let etcd = EmbeddedServer::with(pairs);
    etcd.ok("seq -f '/a/%g: z' 9 > new.yaml; echo 'c: z' >> new.yaml");
    for (command, selection) in [
        ("cp /a/1 /c", "--exact-key=/c"),
        ("cp /a/ /b/ --prefix --overwrite --exclude /a/2", "--prefix=/b/"),
        ("mv /a/ /c/ --prefix --glob '*1'", "--prefix=/a/ --prefix=/c/"),
        ("import new.yaml --overwrite", "--prefix=/a/ --exact-key=c"),
        ("revert --prefix /a/ --rev 2", "--prefix=/a/"),
    ] {
        let screen = run_on_terminal(etcd.command(&format!("ekctl {command} --yes")), 80, "");
        let undo = printed_undo(&screen).expect(&screen);
        assert_has(undo, &format!("revert {selection} --undo={} ", etcd.revision()));
        assert_ne!(etcd.state(), pairs);
        assert_eq!(etcd.ok(&format!("unset ETCDCTL_ENDPOINTS; {undo} 2>&1 >/dev/null")), "");
        assert_eq!(etcd.state(), pairs, "{undo}");
    }
}

#[test]
fn undo_skips_keys_that_were_written_again() {
    let etcd = EmbeddedServer::with("a=1 b=1");
    etcd.ok("echo '{a: 2, b: 2, c: 2, d: 2}' | ekctl import --overwrite");
    etcd.ok("ekctl put a 3; ekctl put c 3; ekctl del b");
    etcd.exits("ekctl revert --prefix '' --undo 4", 7, "skipped 3 keys");
    assert_eq!(etcd.state(), "a=3 c=3");
    etcd.exits("ekctl revert a --undo 3", 1, "revision 3 changed nothing");
    etcd.exits("ekctl revert a --undo 4 --undelete 4", 128, "cannot be used with");
}

#[tokio::test]
async fn rename_on_a_full_database_deletes_nothing() {
    // The keys to delete sort first, and each transaction has room for one change.
    for (setup, command) in [
        ("ekctl mv z a --prefix", "revert --prefix '' --undo 4"),
        ("ekctl mv z a --prefix", "revert --prefix '' --force --rev 3"),
        (
            "ekctl mv z a --prefix; echo '{z1: x, z2: x}' > f",
            "import --prune --prefix '' --force f",
        ),
        ("ekctl mv z a --prefix; echo '{z1: x, z2: x}' > f", "import < f"),
    ] {
        let etcd = EmbeddedServer::with("z1=x z2=x");
        etcd.ok(setup);
        let alarm = AlarmRequest {
            action: AlarmAction::Activate.into(),
            member_id: 1,
            alarm: AlarmType::Nospace.into(),
        };
        client_of(&[etcd.server.endpoint().to_owned()], |_| {}).alarm(alarm).await.unwrap();
        let advice =
            if command.starts_with("revert") { "save a snapshot" } else { "save the input" };
        etcd.exits(&format!("ekctl --max-request-bytes 40 {command}"), 1, advice);
        assert_eq!(etcd.state(), "a1=x a2=x", "{command}");
    }
}

#[tokio::test]
async fn advice_on_a_full_database_keeps_the_values_and_prints_no_wider_revert() {
    for (arguments, expected) in [
        ("import --overwrite < new.yaml", "save the input to a file first"),
        ("revert --prefix a/ --undelete 6-8", "save a snapshot first"),
    ] {
        let mut trial = Trial::start(arguments).await;
        let (_, advice) = trial.run_until(1, Stop::FullDatabase, Next::CompactAfter).await;
        assert_has(&advice, expected);
        assert!(!advice.contains("--from"), "{advice}");
    }
}

#[test]
fn undo_names_an_argument_that_selects_nothing() {
    let etcd = EmbeddedServer::with("a=1 b=1");
    etcd.ok("ekctl put a 2; ekctl del b");
    etcd.exits("ekctl revert --prefix a --undo 4 5", 0, "revision 4 changed no key named 5\n");
    etcd.exits("ekctl revert b c --undelete 5", 0, "revision 5 deleted no key named c\n");
    assert_eq!(etcd.state(), "a=1 b=1");
    assert_eq!(
        etcd.ok("ekctl put b1 1 >/dev/null; ekctl revert b --prefix --undo 8 2>&1 >/dev/null"),
        ""
    );
}

#[test]
fn resumed_commands_keep_later_writes() {
    let etcd = EmbeddedServer::with("a=1 b=1");
    etcd.exits("echo '{a: 2, b: 2}' | ekctl import --overwrite --keep-after 2", 7, "! b");
    assert_eq!(etcd.state(), "a=2 b=1");
    etcd.exits("ekctl del '' --prefix --keep-after 3", 7, "skipped a");
    assert_eq!(etcd.state(), "a=2");
}

#[test]
fn undo_of_a_resumed_change_keeps_the_writes_of_others() {
    const START: &str = "a1=x a2=x a3=x";
    // The first command of each script stands for the earlier run, if there is one.
    for (between, command, expected) in [
        ("put a2 y; put a4 y", "revert --prefix a --rev 2", "a1=x a2=y a3=x a4=y"),
        ("del a2; del a1", "revert --prefix a --rev 2", "a2=x a3=x"),
        ("mv a1 b1; del a2; put b9 y", "mv a b --prefix", "a1=x a3=x b9=y"),
        ("cp a1 b1; put a1 y; put b2 y", "cp a b --prefix", "a1=y a2=x a3=x b2=y"),
        ("del a1; del a2", "del a --prefix --match '[13]'", "a1=x a3=x"),
    ] {
        let etcd = EmbeddedServer::with(START);
        etcd.ok(&format!("ekctl {}", between.replace("; ", "; ekctl ")));
        let resume = etcd.command(&format!("ekctl {command} --keep-after 4 --yes"));
        let screen = run_on_terminal(resume, 80, "");
        etcd.ok(printed_undo(&screen).expect(&screen));
        assert_eq!(etcd.state(), expected, "{screen}");
    }
}

#[test]
fn restricted_user_can_resume_and_undo_an_import() {
    let etcd = EmbeddedServer::with("");
    etcd.ok(
        "ekctl user add root:pw; ekctl user add u:pw; ekctl role add r; ekctl user grant-role u r
        for prefix in /svc/web- /{a..g}/; do
            ekctl role grant-permission r readwrite $prefix --prefix
            seq -f \"$prefix%g: v\" 12 >> new.yaml
        done
        head -1 new.yaml | ekctl import; ekctl auth enable",
    );
    let advice = etcd.ok("ekctl --user u:pw import new.yaml --keep-after 1 2>&1");
    let undo = printed_undo(&advice).expect(&advice);
    etcd.ok(&format!("{undo} --password pw; ekctl --user root:pw auth disable"));
    assert_eq!(etcd.state(), "");
}

#[test]
fn undo_repeats_allow_unsafe() {
    let etcd = EmbeddedServer::with("");
    etcd.ok("id=$(ekctl lease grant 600 | cut -d' ' -f2); ekctl put /a/$(printf %x 0x$id) '' --lease $id");
    let before = etcd.state();
    etcd.exits("ekctl mv /a/ /b/ --prefix", 7, "as unsafe");
    let command = etcd.command("ekctl mv /a/ /b/ --prefix --allow-unsafe --yes");
    let screen = run_on_terminal(command, 80, "");
    etcd.ok(printed_undo(&screen).expect(&screen));
    assert_eq!(etcd.state(), before);
}

#[test]
fn compaction_is_not_blamed_on_another_client() {
    let etcd = EmbeddedServer::with("a1=x a2=x");
    etcd.ok("ekctl mv a1 b1; ekctl compaction 4");
    let errors = etcd.exits("ekctl mv a b --prefix --keep-after 3 2>&1", 7, "");
    assert_has(&errors, "a2 -> b2 (a compaction hides whether it was deleted)");
    assert_has(&errors, "run the command again without --keep-after");
    for wrong in ["another client", "later writes", "ekctl revert"] {
        assert!(!errors.contains(wrong), "{errors}");
    }
    // The writes after the compaction can still be undone.
    let advice = etcd.ok("ekctl del a --prefix --keep-after 3 2>&1");
    assert_has(&advice, "only a backup can undo an earlier run");
    etcd.ok(printed_undo(&advice).expect(&advice));
    assert_eq!(etcd.state(), "a2=x b1=x");
}

/// A second run would skip the key of a lock whose lease exists.
#[tokio::test(flavor = "multi_thread")]
async fn signal_during_a_grant_leaves_no_lease_without_its_key() {
    let etcd = EmbeddedServer::with("");
    let lease = r#"{"type":"lease","id":"0000000000001000","ttl":1000}"#;
    let key = r#"{"type":"key","key":"lock/1000","value":"v","lease":"0000000000001000"}"#;
    std::fs::write(etcd.path("file"), format!("{lease}\n{key}\n")).unwrap();
    let mut proxy = Proxy::start(etcd.server.endpoint().replace("http://", ""), None).await;
    let mut command = etcd.command("exec ekctl import --skip-checksum file");
    command.env("ETCDCTL_ENDPOINTS", &proxy.endpoint).stdout(Stdio::null()).stderr(Stdio::null());
    let mut child = tokio::process::Command::from(command).spawn().unwrap();
    // The first transaction only reads.
    proxy.changes.recv().await.unwrap().send(()).unwrap();
    let grant = proxy.changes.recv().await.unwrap();
    let pid = Pid::from_raw(child.id().unwrap().cast_signed()).unwrap();
    kill_process(pid, Signal::INT).unwrap();
    grant.send(()).unwrap();
    loop {
        tokio::select! {
            Some(reply) = proxy.changes.recv() => reply.send(()).unwrap_or_default(),
            _ = child.wait() => break,
        }
    }
    assert_eq!(etcd.state(), "lock/1000=v*");
}
