//! What the recorder has to survive. The scenarios run on `ekd` and on real etcd.

use rustix::process::Signal;

use super::harness::{Setup, delete, now, put};
use crate::support::etcd::{newest, sampled_servers};
use crate::support::process::eventually;

macro_rules! scenarios {
    ($($name:ident),*) => {$(
        mod $name {
            #[test]
            fn on_ekd() {
                super::$name(&mut super::Setup::new());
            }

            #[test]
            #[ignore = "needs real etcd"]
            fn on_etcd() {
                super::on_each_etcd(super::$name);
            }
        }
    )*};
}

scenarios!(
    large_revisions,
    oversized_responses,
    compactions,
    replaced_history,
    auth_changes,
    leases
);

fn on_each_etcd(scenario: fn(&mut Setup)) {
    std::thread::scope(|threads| {
        for (version, binary) in sampled_servers() {
            let thread = std::thread::Builder::new().name(format!("etcd {version}"));
            thread.spawn_scoped(threads, move || scenario(&mut Setup::on(binary))).unwrap();
        }
    });
}

/// The deletion is larger than a change file.
fn large_revisions(setup: &mut Setup) {
    setup.run("once");
    let long = "k".repeat(10_000);
    for batch in 0..5 {
        setup
            .write((0..100).rev().map(|key| put(&format!("{key}/{batch}{long}"), "", 0)).collect());
    }
    setup.write(vec![put("z", "1", 0), delete("0", "a"), put("b", "2", 0)]);
    setup.run("once");
    assert_eq!(setup.restore("--compact=false")["changes"], 1002);
    assert_same_hash(setup);
    setup.run("ekutl verify out.db");
}

fn assert_same_hash(setup: &Setup) {
    let expected = setup.json("ekctl endpoint hashkv")[0]["HashKV"]["hash"].as_u64().unwrap();
    assert_eq!(setup.json("ekutl hashkv out.db")["hash"], expected);
}

/// A backlog of puts, and then one deletion, each exceed the recorder's limit for a response.
fn oversized_responses(setup: &mut Setup) {
    setup.run("once");
    let long = "k".repeat(3300);
    for batch in 0..104 {
        setup.write((0..100).map(|key| put(&format!("{batch}/{key}{long}"), "", 0)).collect());
    }
    setup.run("once");
    let files = setup.run("ls b/*/*.changes").lines().count();
    assert!(files >= 8, "the backlog is stored in only {files} files");
    // On a slow machine, the server's own timeout can end this request. It still applies the
    // deletion, so a retry only waits for that.
    setup.run("for _ in $(seq 20); do ekctl del 0 a --range && exit; done; false");
    // The later runs begin by receiving the deletion again.
    setup.run("once; once; ekctl put a 107; once");
    assert_eq!(setup.restore("--compact=false")["changes"], 20_801);
    assert_same_hash(setup);
}

/// etcd would need minutes to split either response into fragments.
#[test]
#[ignore = "needs real etcd"]
fn many_small_events_do_not_stall_the_watch() {
    let setup = Setup::on(newest());
    setup.run("once");
    for batch in 0..1000 {
        setup.write((0..128).map(|key| put(&format!("{batch}/{key}"), "", 0)).collect());
    }
    setup.run("once; ekctl del 0 a --range; once");
    assert_eq!(setup.restore("--compact=false")["changes"], 256_000);
    assert_same_hash(&setup);
}

fn compactions(setup: &mut Setup) {
    // A compaction at or before the last stored revision loses nothing.
    setup.run(
        "ekctl put a 2; once; ekctl put a 3; ekctl put b 4; once; ekctl compact 3 --physical
         ekctl del a; once; ekctl compact 5 --physical; ekctl put c 6; once",
    );
    assert_eq!(setup.reasons(), ["first"]);
    setup.expect(0, "ekutl backup verify b", "4 matched, up to revision 6");
    assert_eq!(setup.run("ekutl get a b@2"), "a\n2\n");

    // Old servers would deliver this revision without its deletion.
    assert_eq!(setup.write(vec![delete("b", ""), put("d", "7", 0)]), 7);
    setup.run("ekctl compact 7 --physical; ekctl put e 8");
    setup.run("once");
    assert_eq!(setup.reasons(), ["first", "compacted"]);
    // The new snapshot has that revision, so nothing is lost.
    setup.run("ekutl backup list b --strict");
    setup.assert_equals_server("b@7", 7);
    setup.assert_equals_server("b", 8);

    // Without keys, the revision is only in the compaction mark.
    setup.run("ekctl del '' --from-key; ekctl compact 9 --physical; once; ekctl put f 10; once");
    assert_eq!(setup.reasons(), ["first", "compacted", "unverified"]);
    setup.assert_equals_server("b@10", 10);
}

/// The new history has the same cluster ID, the same revision 4, and more revisions.
fn replaced_history(setup: &mut Setup) {
    setup.run("ekctl put a 2");
    setup.restart("cp -a data earlier");
    let recorder = setup.record("");
    setup.run("ekctl put b old; ekctl put c 4");
    setup.wait();
    recorder.signal(Signal::STOP);
    setup.restart("rm -r data; cp -a earlier data");
    setup.run("ekctl put b new; ekctl put c 4; ekctl put d 5");
    recorder.signal(Signal::CONT);
    setup.wait();
    recorder.stop();
    assert_eq!(setup.reasons(), ["first", "history-changed"]);
    setup.assert_equals_server("b", 5);
    setup.expect(0, "ekutl get b b@3", "from before the cluster was restored");

    setup.restart("rm -r data; cp -a earlier data");
    setup.run("once; ekctl put b third; once");
    for command in ["ekutl backup restore b --out x", "ekd run --from b -- true"] {
        setup.expect(1, command, "its revision fell from 5 to 3");
    }
    let error = setup.expect(1, "ekutl get b b", "the latest state is ambiguous");
    let chains = Vec::from_iter(error.split_whitespace().filter(|word| word.starts_with("/chain")));
    assert_eq!(setup.run(&format!("ekutl get b b{}", chains[0])), "b\nnew\n");
    setup.assert_equals_server(&format!("b{}", chains[1]), 3);
    setup.expect(1, "ekutl backup restore b --to-rev 3 --out x", "revision 3 is ambiguous");
    setup.restore("--to-rev 3 --chain 1");
    assert_eq!(
        setup.run("ekutl get b out.db; ekutl get b $(echo b/chain-00000003-*)@3"),
        "b\nold\nb\nthird\n"
    );
}

fn auth_changes(setup: &mut Setup) {
    setup.run("once; ekctl put a 2; ekctl user add root:pw; ekctl role add root; ekctl user grant-role root root; once; once");
    assert_eq!(setup.reasons(), ["first", "auth-changed"]);
    let recorder = setup.record("--user root:pw --debug --auth-interval 10ms");
    assert!(setup.log().contains("USER=root:***\n") && !setup.log().contains(":pw"));
    let shows =
        |text: &str| eventually(text, || setup.run("ekutl auth show b -w json").contains(text));
    setup.run("ekctl auth enable");
    shows("\"enabled\":true");
    setup.run("export ETCDCTL_USER=root:pw; ekctl role add reader; ekctl put a 3");
    shows("reader");
    setup.expect(1, "ekctl backup run other", "user name is empty");
    setup.run("ekctl --user root:pw auth disable");
    shows("\"enabled\":false");
    setup.wait();
    recorder.stop();
    setup.assert_equals_server("b@3", 3);
}

fn leases(setup: &mut Setup) {
    setup.run(
        "grant() { ekctl lease grant $1 | cut -d' ' -f2; }
         old=$(grant 1000); ekctl put a 2 --lease $old; once
         keyless=$(grant 2000); ekctl put b 3 --lease $(grant 3000); once
         unseen=$(grant 4000); ekctl put c 4 --lease $unseen
         ekctl lease revoke $unseen; ekctl lease revoke $old; once
         ekctl lease revoke $keyless; once",
    );
    for (flags, ttls, estimated) in [
        ("--to-rev 2", "1000", 0),
        ("--to-rev 4", "60 1000 2000 3000", 1),
        ("--to-rev 5 --min-lease-ttl 25m", "1500 2000 3000", 0),
        ("", "3000", 0),
    ] {
        assert_eq!(setup.restore(flags)["estimated_leases"].as_array().unwrap().len(), estimated);
        let list = "ek-dump-db iterate-bucket out.db lease --decode | grep -o ', TTL=[0-9]*' | cut -d= -f2";
        assert_eq!(setup.run(&format!("{list} | sort -n | xargs")).trim(), ttls, "{flags}");
    }
}

#[test]
fn times_select_revisions_and_idle_time_adds_no_files() {
    let setup = Setup::new();
    let recorder = setup.record("");
    let times = [2, 3, 4].map(|revision| {
        setup.write(vec![put("a", "", 0)]);
        setup.wait();
        let time = now();
        setup.wait();
        (revision, time)
    });
    let files = setup.run("ls b/*/*.changes");
    setup.wait();
    assert_eq!(setup.run("ls b/*/*.changes"), files);
    drop(recorder);
    setup.write(vec![put("a", "", 0)]);
    let unobserved = now();
    setup.write(vec![put("a", "", 0)]);
    setup.run("once");
    for (revision, time) in times {
        let restored = setup.restore(&format!("--to-time {time}"));
        assert_eq!(
            (&restored["revision"], &restored["imprecise"]),
            (&revision.into(), &false.into())
        );
    }
    let output =
        setup.expect(0, &format!("ekutl get a b@{unobserved}"), "which of revisions 5 to 6");
    assert!(output.contains("reading revision 4"));
    setup.expect(0, "ekutl backup list b --max-age 1h", "5 to 6)");
    setup.expect(1, "ekutl backup list b --max-age 1us", "the backup is older than 1us");
}

#[test]
fn a_second_writer_stands_by_and_takes_over() {
    let setup = Setup::new();
    let first = setup.record("");
    for (round, writes) in [(1, 0), (2, 3)] {
        first.signal(Signal::STOP);
        let second = setup.record("");
        (0..writes).for_each(|_| _ = setup.write(vec![put("a", &now(), 0)]));
        setup.wait();
        first.signal(Signal::CONT);
        eventually("the first yields", || setup.log().matches("standing by").count() == round);
        drop(second);
        setup.wait();
    }
    setup.write(vec![put("b", "", 0)]);
    setup.wait();
    assert_eq!(setup.reasons(), ["first"]);
    setup.assert_equals_server("b", 0);
}

#[test]
fn another_cluster_cannot_take_over_from_a_running_recorder() {
    let setup = Setup::new();
    setup.run("ekctl put a mine");
    let recorder = setup.record("");
    let other = "ekd run --initial-cluster-token other -- ekctl backup run b --once";
    setup.expect(1, other, "give each cluster its own location");
    setup.wait();
    recorder.stop();
    assert_eq!(setup.reasons(), ["first"]);
    setup.assert_equals_server("b", 0);
}

#[test]
fn scheduled_snapshots_leave_no_gap_while_prune_runs() {
    let setup = Setup::new();
    let recorder = setup.record("--full-size 100");
    eventually("a chain is pruned", || {
        (0..5).for_each(|_| _ = setup.write(vec![put("a", &now(), 0)]));
        setup.json("ekutl backup prune b --keep 3")["removed"][0].is_string()
    });
    recorder.stop();
    let listing = setup.json("ekutl backup verify b");
    let chains = listing["chains"].as_array().unwrap();
    assert!(chains.len() >= 3);
    for pair in chains.windows(2) {
        let first = pair[1]["restorable"]["first_revision"].as_i64().unwrap();
        assert!(first <= pair[0]["restorable"]["last_revision"].as_i64().unwrap());
        setup.assert_equals_server(&format!("b@{first}"), first);
    }
    setup.assert_equals_server("b", 0);
}

#[test]
fn a_killed_recorder_resumes_without_a_replay() {
    let setup = Setup::new();
    let recorder = setup.record("--hash-interval 10ms");
    eventually("hashes are recorded", || {
        (0..20).for_each(|_| _ = setup.write(vec![put("a", &now(), 0)]));
        setup.json("ekutl backup verify b")["chains"][0]["hashes"]["matched"].as_u64() > Some(2)
    });
    (0..50).for_each(|_| _ = setup.write(vec![put("a", &now(), 0)]));
    drop(recorder);
    assert!(!setup.expect(0, "once", "in chain-00000001").contains("replaying"));
    setup.assert_equals_server("b", 0);
}

#[test]
fn the_latest_revision_can_be_in_the_previous_chain() {
    let setup = Setup::new();
    // This is the state after a kill just after a new chain began.
    setup.run("once; cp -a b c; ekctl backup run c --once --full; ekctl put a 2; once; cp -a c/chain-00000002-* c/etcdkit-latest b");
    setup.expect(0, "ekutl backup prune b --keep 1", "Removed 0 chains");
    setup.assert_equals_server("b", 2);
}

#[test]
fn a_clock_step_starts_a_chain_and_makes_times_ambiguous() {
    let setup = Setup::new();
    setup.run("once; ekctl put a 2");
    // Appending a `state` with only a `time` moves the head into the future.
    super::damage::rewrite(&setup, "b/*/head", |content| {
        content.extend(b"\x2a\x09\x10\xff\xff\xff\xff\xff\xff\xff\x0f");
        let length = content.len() as u32 - 16;
        content[12..16].copy_from_slice(&length.to_be_bytes());
    });
    setup.run("once; ekctl put a 3; once");
    assert_eq!(setup.reasons(), ["first", "clock-stepped"]);
    setup.expect(1, "ekutl get a b@now", "is ambiguous");
    setup.expect(1, "ekutl backup restore b --to-time now --chain 2 --out x", "revision is 3");
}
