//! Runs `mv`, `revert` and `edit` against a concurrent writer, failed calls and SIGKILL.
//!
//! The server's complete history is then replayed on a map, which shows what each of the command's
//! writes replaced. The writer's values are unique, so its puts are known even without a reply.

use std::collections::{BTreeMap, HashSet};
use std::io::{BufRead, BufReader};
use std::process::{Child, Stdio};
use std::time::Duration;

use etcdkit::client::{Client, Config};
use etcdkit::pb::etcdserverpb::{DeleteRangeRequest, PutRequest, WatchCreateRequest};
use etcdkit::server::embedded::{Fault, Server};
use fastrand::Rng;
use tokio::runtime::Runtime;

use crate::editing::harness::shell;
use crate::support::sweep::seeds;
use crate::support::tracked_cluster::each_version;

const KEYS: usize = 150;

type State = BTreeMap<String, String>;

#[derive(Debug)]
struct Event {
    revision: i64,
    key: String,
    old: Option<String>,
    new: Option<String>,
    by_command: bool,
}

struct Trial<'a> {
    runtime: Runtime,
    client: Client,
    endpoints: String,
    directory: tempfile::TempDir,
    random: Rng,
    /// Called after each concurrent write.
    disturb: &'a mut dyn FnMut(&mut Rng),
    /// Enables SIGKILL and concurrent deletions. Each deletion must get its reply.
    reliable_writer: bool,
    values: HashSet<String>,
    deletions: HashSet<i64>,
}

impl<'a> Trial<'a> {
    fn new(endpoints: Vec<String>, seed: u64, disturb: &'a mut dyn FnMut(&mut Rng)) -> Self {
        Self {
            runtime: tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap(),
            endpoints: endpoints.join(","),
            reliable_writer: endpoints.len() == 1,
            client: Client::new(Config { endpoints, ..Config::default() }).unwrap(),
            directory: tempfile::tempdir().unwrap(),
            random: Rng::with_seed(seed),
            disturb,
            values: HashSet::new(),
            deletions: HashSet::new(),
        }
    }

    /// Returns the revision, or `None` if the outcome is unknown.
    fn put(&mut self, key: &str) -> Option<i64> {
        let value = format!("{key}:{}", self.values.len());
        self.values.insert(value.clone());
        let put =
            PutRequest { key: key.to_owned().into(), value: value.into(), ..Default::default() };
        let client = self.client.within(Duration::from_secs(2));
        Some(self.runtime.block_on(client.put(put)).ok()?.header?.revision)
    }

    fn put_until_acknowledged(&mut self, key: &str) -> i64 {
        (0..60).find_map(|_| self.put(key)).expect("the cluster accepts writes")
    }

    fn change_any(&mut self, prefixes: &[&str]) {
        let key =
            format!("{}{}", self.random.choice(prefixes).unwrap(), self.random.usize(..KEYS + 20));
        if self.reliable_writer && self.random.u8(..3) == 0 {
            let delete = DeleteRangeRequest { key: key.into(), ..Default::default() };
            let reply = self.runtime.block_on(self.client.delete_range(delete)).unwrap();
            self.deletions.extend((reply.deleted > 0).then(|| reply.header.unwrap().revision));
        } else {
            self.put(&key);
        }
    }

    fn fill(&mut self, prefix: &str) -> i64 {
        (0..KEYS).map(|key| self.put_until_acknowledged(&format!("{prefix}{key}"))).max().unwrap()
    }

    fn spawn(&self, arguments: &str) -> Child {
        // The small limit divides the work into many transactions.
        let script = format!("exec ekctl --max-request-bytes 300 {arguments}");
        let mut command = shell(self.directory.path(), &self.endpoints, &script);
        command.env("EDITOR", "echo editing >&2; printf + >>");
        command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap()
    }

    /// Repeats a command as its first run advises, until it ends. Returns the first run's revision.
    fn finish(&mut self, command: &str, prefixes: &[&str]) -> i64 {
        let mut start = None;
        for run in 0..20 {
            let flag = start.map(|start| format!("--keep-after {start}")).unwrap_or_default();
            let mut child = self.spawn(&format!("{command} {flag}"));
            let note = first_line(&mut child);
            let start = *start
                .get_or_insert_with(|| note.rsplit(' ').next().unwrap().parse().expect(&note));
            let kill_at = self.random.usize(..if run == 0 { 10 } else { 40 });
            for step in 0..if run < 4 { 20 } else { 0 } {
                self.change_any(prefixes);
                (self.disturb)(&mut self.random);
                if step == kill_at && self.reliable_writer {
                    child.kill().unwrap();
                }
            }
            match child.wait_with_output().unwrap() {
                output if matches!(output.status.code(), Some(0 | 7)) => return start,
                output => assert!(matches!(output.status.code(), None | Some(1)), "{output:?}"),
            }
        }
        panic!("{command} did not finish");
    }

    fn history(&mut self, prefix: &str) -> Vec<Event> {
        let last = self.put_until_acknowledged("end");
        let all = WatchCreateRequest {
            key: "\0".into(),
            range_end: "\0".into(),
            start_revision: 1,
            ..Default::default()
        };
        let (mut state, mut events) = (State::new(), Vec::<Event>::new());
        self.runtime.block_on(async {
            let (mut watcher, mut unseen) =
                (self.client.watch(all).await.unwrap(), self.values.clone());
            while events.last().is_none_or(|event| event.revision < last) {
                for pair in
                    watcher.next().await.unwrap().unwrap().events.into_iter().flat_map(|it| it.kv)
                {
                    let [key, value] =
                        [pair.key, pair.value].map(|it| String::from_utf8_lossy(&it).into_owned());
                    let revision = pair.mod_revision;
                    let by_command = !unseen.remove(&value) && !self.deletions.contains(&revision);
                    let (old, new) = (state.remove(&key), (pair.version > 0).then_some(value));
                    state.extend(new.clone().map(|value| (key.clone(), value)));
                    events.push(Event { revision, key, old, new, by_command });
                }
            }
        });
        events.retain(|event| event.key.starts_with(prefix));
        assert!(events.iter().any(|event| event.by_command), "the command wrote nothing");
        events
    }

    fn check_move(&mut self) {
        self.fill("m/a");
        (0..20).for_each(|_| self.change_any(&["m/b"]));
        let start = self.finish("mv m/a m/b --prefix --overwrite", &["m/a", "m/b"]);
        let events = self.history("m/");
        for step in events.chunk_by(|a, b| a.revision == b.revision).filter(|it| it[0].by_command) {
            for pair in step.chunks(2) {
                let [put, delete] = pair else { panic!("not a move: {pair:?}") };
                assert_eq!(put.key, delete.key.replace("m/a", "m/b"));
                assert_eq!(
                    (&put.new, &delete.new),
                    (&delete.old, &None),
                    "lost a source: {pair:?}"
                );
                assert_replaces_nothing_newer(&events, put, start);
                assert_replaces_nothing_newer(&events, delete, start);
            }
        }
        for [from, to] in (0..KEYS).map(|key| [format!("m/a{key}"), format!("m/b{key}")]) {
            if is_undisturbed(&events, &from, start) && is_undisturbed(&events, &to, start) {
                assert_eq!(value_at(&events, &from, i64::MAX), None);
                assert_eq!(value_at(&events, &to, i64::MAX), value_at(&events, &from, start));
            }
        }
    }

    fn check_revert(&mut self) {
        let target = self.fill("r/");
        (0..2 * KEYS).for_each(|_| self.change_any(&["r/"]));
        let start = self.finish(&format!("revert --prefix r/ --rev {target}"), &["r/"]);
        let events = self.history("r/");
        for event in &events {
            let wanted = value_at(&events, &event.key, target);
            if event.by_command {
                assert_eq!(event.new, wanted);
                assert_replaces_nothing_newer(&events, event, start);
            }
            if is_undisturbed(&events, &event.key, start) {
                assert_eq!(value_at(&events, &event.key, i64::MAX), wanted, "{}", event.key);
            }
        }
    }

    fn check_edit(&mut self) {
        let (mut saved, mut kept) = (0, 0);
        self.put_until_acknowledged("e/key");
        while saved + kept < 8 || saved == 0 && kept < 50 {
            let mut child = self.spawn("edit e/key");
            assert_eq!(first_line(&mut child), "editing");
            (self.disturb)(&mut self.random);
            for _ in 0..self.random.u8(..3) {
                self.put("e/key");
            }
            *if child.wait().unwrap().success() { &mut saved } else { &mut kept } += 1;
        }
        let mut edits = self.history("e/");
        edits.retain(|event| event.by_command);
        assert!((saved..=saved + kept).contains(&edits.len()), "{saved} saved: {edits:?}");
        for Event { old, new, .. } in edits {
            assert_eq!(new, old.map(|old| old + "+"));
        }
        assert_eq!(self.directory.path().read_dir().unwrap().count(), kept);
    }
}

fn first_line(child: &mut Child) -> String {
    let line = BufReader::new(child.stderr.as_mut().unwrap()).lines().next();
    line.transpose().unwrap().unwrap_or_default()
}

fn value_at(events: &[Event], key: &str, revision: i64) -> Option<String> {
    events.iter().rfind(|event| event.revision <= revision && event.key == key)?.new.clone()
}

fn is_undisturbed(events: &[Event], key: &str, start: i64) -> bool {
    events.iter().all(|event| event.revision <= start || event.by_command || event.key != key)
}

fn assert_replaces_nothing_newer(events: &[Event], write: &Event, start: i64) {
    // No comparison can detect that an absent key was created and deleted again.
    let is_still_absent = write.old.is_none() && value_at(events, &write.key, start).is_none();
    for event in events.iter().filter(|it| (start + 1..write.revision).contains(&it.revision)) {
        let is_harmless = event.key != write.key || is_still_absent && !event.by_command;
        assert!(is_harmless, "{write:?} undid {event:?}");
    }
}

#[test]
fn no_write_is_lost() {
    for seed in 0..seeds(1) {
        let test = move || {
            let server = Server::builder().test_controls(true).start().unwrap();
            let mut disturb = |random: &mut Rng| {
                // The commands retry after the first two errors, and stop at the third.
                let error = random.choice(["timeout", "leader-changed", "no-space"]).unwrap();
                let fault = Fault::new(error).method("Txn");
                if random.u8(..6) == 0 {
                    server.clear_faults().unwrap();
                    server
                        .fail_next(if random.bool() { fault.after_apply() } else { fault })
                        .unwrap();
                }
            };
            let mut trial = Trial::new(vec![server.endpoint().to_owned()], seed, &mut disturb);
            trial.check_move();
            trial.check_revert();
            trial.check_edit();
        };
        std::thread::Builder::new()
            .name(format!("seed {seed}"))
            .spawn(test)
            .unwrap()
            .join()
            .unwrap();
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, and waits for three elections"]
fn manual_no_write_is_lost_when_the_leader_is_killed() {
    each_version(|cluster| {
        cluster.launch(&[]);
        let checks: [fn(&mut Trial<'_>); 3] =
            [|it| it.check_move(), |it| it.check_revert(), |it| it.check_edit()];
        for check in checks {
            cluster.lead(0);
            let endpoints = (0..3).map(|at| cluster.url(at)).collect();
            check(&mut Trial::new(endpoints, 0, &mut |_| cluster.kill(0)));
            cluster.start(0);
            cluster.settle();
        }
    });
}
