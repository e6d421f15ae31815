//! The command lines. They run in this order on one cluster.
//!
//! To add a command, add a line to the list of its class. A long command also needs a row that is
//! interrupted.

use super::classes::Class::{AccountRead, Admin, Check, Read, Scratch, Search, Write};
use super::classes::OLD_WATCH;
use super::row::Interrupt::{AtRpc, When};
use super::row::{Need, Row};

/// Creates the keys, accounts and input files of the rows.
pub(super) const SEED: &str = r#"
    for n in 1 2 3 4; do ekctl put /app/k$((n % 3)) v$n; done; ekctl del /app/k0
    echo '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"c","namespace":"d","uid":"1"}}' >cm.json
    ekctl put /registry/configmaps/d/c <cm.json
    for name in leased conflict; do
        lease=$(real lease grant 900 | cut -d' ' -f2); real put /t/$name x --lease $lease
        ekctl export /t/$name --out $name.ndjson; real lease revoke $lease
    done
    real put /t/conflict other; ekctl export /by/idle --out idle.ndjson
    # etcd 3.4 loses a password that it receives from a newer member.
    for user in root app; do ETCDCTL_ENDPOINTS=${ALL##*,} real user add $user:pw; real role add $user; done
    real user grant-role root root
    [ -z "$HAS_PASSWORD" ] || real auth enable
    ekctl snapshot save seed.db; mkdir snapshots; cp seed.db snapshots
    ekctl backup run nightly --once --full"#;

const TWO_KEYS: &str = "ekctl put /t/a 1; ekctl put /t/b 2";
const HAS_OUTPUT: &str = "test -s \"$OUT\"";
const NEW_LEASE: &[&str] = &["appends lease_grant", "leaves a lease"];

pub(super) fn all() -> Vec<Row> {
    let groups = [
        readers(),
        searches(),
        long_readers(),
        local_commands(),
        checks(),
        account_readers(),
        writers(),
        scratch_writers(),
        offline_readers(),
        offline_writers(),
        account_changes(),
        cluster_changes(),
    ];
    groups.into_iter().flatten().collect()
}

fn readers() -> Vec<Row> {
    let mut rows = Read.rows(
        "ekctl",
        "get /app/ --prefix
         ls /app
         tree
         grep v1
         history --last 5
         history /app/k1 --last 2
         diff seed.db --prefix /app/
         top
         wait /app/k1
         k8s manifests
         k8s audit
         lease list --details
         lease timetolive a2 --keys
         ttl /by/idle
         lease keep-alive --once a1
         lock ls
         endpoint status --cluster
         member list
         del /app/ --prefix --dry-run
         cp /app/ /t/ --prefix --dry-run
         mv /app/ /t/ --prefix --dry-run
         revert --prefix /app/ --rev 5 --dry-run
         revert --prefix /app/ --from seed.db --dry-run
         import leased.ndjson --dry-run
         import idle.ndjson
         compaction --keep 5 --dry-run
         bench range /app/k1 --total 5
         __complete get /app/
         __complete member remove ''",
    );
    rows.extend([
        Read.row("ekctl endpoint hashkv --cluster").does(&["hashes a member"]),
        Read.row("ekctl export --out live.ndjson").does(&["creates live.ndjson"]),
        Read.row("ekctl downgrade validate $OLDER").exits(&[0, 1]),
        Read.row("ekctl snapshot save live.db").does(&["creates live.db"]),
    ]);
    rows
}

fn searches() -> Vec<Row> {
    let rows = Search.rows(
        "ekctl",
        "get /app/ --prefix --deleted
         export /app/ --deleted
         history /app/k1
         watch /app/k1 --rev 2 --count 1",
    );
    rows.into_iter().map(|row| row.does(&[OLD_WATCH])).collect()
}

fn long_readers() -> Vec<Row> {
    vec![
        Read.row("ekctl watch /by/ --prefix").interrupted(When(HAS_OUTPUT)),
        Read.row("ekctl wait /never").interrupted(AtRpc("Watch")),
        Read.row("ekctl top --watch 60s").interrupted(AtRpc("Watch")),
        Read.row("ekctl elect --listen /by/lock").interrupted(When(HAS_OUTPUT)),
        Read.row("ekctl lease keep-alive a1").interrupted(When(HAS_OUTPUT)),
        Read.row("ekctl make-mirror --prefix /app/ $MIRROR").interrupted(AtRpc("Watch")),
        Read.row("ekctl browse").needs(Need::Terminal).interrupted(AtRpc("Watch")),
        Read.row("ekctl export --out cut.ndjson").interrupted(AtRpc("Range")),
        // The download can complete before the signal takes effect.
        Read.row("ekctl snapshot save cut.db")
            .interrupted(AtRpc("Snapshot"))
            .may(&["creates cut.db"]),
        Read.row("ekctl check disk --dir $DATA/member/wal --count 100000000 --time 1h")
            .interrupted(When("test -e $DATA/member/wal/etcd-disk-check.tmp")),
    ]
}

fn local_commands() -> Vec<Row> {
    let mut rows =
        vec![Read.row("ekctl context add c --endpoints $ALL").does(&["creates .config*"])];
    rows.extend(Read.rows(
        "ekctl",
        "context list
         context show c
         context use c
         context deselect
         context remove c
         context import --pid $PID0 --name imported
         k8s encode cm.json
         k8s decode cm.json
         completion bash
         options
         version",
    ));
    // These only refer to `ekutl`.
    rows.push(Read.row("ekctl snapshot status seed.db").exits(&[128]));
    rows.push(Read.row("ekctl snapshot restore seed.db").exits(&[128]));
    rows
}

fn checks() -> Vec<Row> {
    let mut rows = Check.rows(
        "ekctl",
        "status
         status --settings
         status --can-stop m1
         endpoint health --cluster
         alarm list
         defrag --cluster --dry-run
         defrag --dry-run --cluster --if 'free>99%'
         member add m3 --learner --peer-urls $PEER3 --dry-run
         member restart --dry-run
         member update m2 --peer-urls $PEER3 --dry-run",
    );
    rows.extend([
        Check.row("ekctl member remove m2 --dry-run").exits(&[0, 3]),
        Check.row("ekctl member promote m2 --dry-run").exits(&[0, 1, 3]),
        Check.row("ekctl status --watch").interrupted(When(HAS_OUTPUT)),
        Check.row("ekctl doctor --sample 0").exits(&[0, 1]).does(&["hashes a member"]),
        Check.row("ekctl doctor --sample 0 --compare-hashes --etcd-version 3.8").exits(&[0, 1]),
        Check.row("ekctl doctor --sample 0").interrupted(AtRpc("HashKV")),
        Check.row("ekutl doctor").needs(Need::Node).exits(&[0, 1, 2]).does(&["calls *"]),
        Check.row("ekctl defrag --cluster").does(&["defragments a member"]),
        Check.row("ekctl defrag --if 'free>99%' --cluster"),
        Check
            .row("ekctl defrag --cluster")
            .interrupted(AtRpc("Defragment"))
            .does(&["defragments a member"]),
    ]);
    rows
}

fn account_readers() -> Vec<Row> {
    let mut rows = AccountRead.rows(
        "ekctl",
        "user list
         user get app --detail
         role list
         role get app
         auth whoami
         auth export
         __complete user get ''",
    );
    rows.extend([
        AccountRead.row("ekctl auth status").since("3.5"),
        AccountRead
            .row("ekctl auth apply auth.yaml --dry-run")
            .after("ekctl auth export >auth.yaml"),
        AccountRead.row("ekctl auth apply auth.yaml"),
        AccountRead.row("ekctl backup run nightly --once --full").does(&["creates nightly*"]),
        AccountRead.row("ekctl backup run backup --once").does(&["creates backup*"]),
        AccountRead.row("ekctl backup run backup --once").may(&["creates backup*"]),
        AccountRead
            .row("ekctl backup run cut-backup")
            .interrupted(AtRpc("Snapshot"))
            .may(&["creates cut-backup*"]),
        AccountRead
            .row("ekctl backup run long-backup")
            .interrupted(When("ekutl backup verify long-backup >&2"))
            .does(&["creates long-backup*"]),
    ]);
    rows
}

fn writers() -> Vec<Row> {
    const CHANGE: &[&str] = &["changes the key /t/*"];
    vec![
        Write.row("ekctl put /t/a 3").does(CHANGE),
        Write.row("ekctl txn <<<$'\\nput /t/a 4\\n\\n'").does(CHANGE),
        Write.row("ekctl edit /t/a").does(CHANGE),
        Write.row("ekctl cp /t/a /t/copy").does(CHANGE),
        Write.row("ekctl cp /by/idle /t/idle").does(CHANGE),
        Write.row("ekctl mv /t/a /t/moved").does(CHANGE),
        Write
            .row("ekctl revert /t/conflict --from seed.db")
            .after("ekctl put /t/conflict new")
            .does(CHANGE),
        Write.row("ekctl del /t/a").after(TWO_KEYS).does(CHANGE),
        Write.row("ekctl del /t/m --prefix").does(CHANGE),
        Write.row("ekctl cp /app/ /t/cut/ --prefix").interrupted(AtRpc("Txn")),
        Write.row("ekctl put /t/ttl v --ttl 1h").does(NEW_LEASE),
        Write.row("ekctl import leased.ndjson").does(NEW_LEASE),
        Write.row("ekctl lease grant 3600").does(NEW_LEASE),
        Write
            .row("ekctl lease revoke $(<lease)")
            .after("real lease grant 3600 | cut -d' ' -f2 >lease")
            .does(&["appends lease_revoke", "ends a lease"]),
    ]
}

fn scratch_writers() -> Vec<Row> {
    const PUTS: &[&str] = &["appends put"];
    let mut rows = vec![
        Scratch.row("ekctl put /app/k1 v --ttl 1h --if-absent").exits(&[7]),
        Scratch.row("ekctl import conflict.ndjson").exits(&[3, 7]),
        Scratch.row("ekctl lock /l true").does(&["appends lease_grant"]),
        Scratch.row("ekctl lock /by/lock --wait 0s true").exits(&[7]),
        Scratch.row("ekctl lock /l").interrupted(When(HAS_OUTPUT)),
        Scratch.row("ekctl lock /l").interrupted(AtRpc("LeaseGrant")),
        Scratch.row("ekctl lock /l -- sh -c 'echo runs; sleep 600'").interrupted(When(HAS_OUTPUT)),
        Scratch.row("ekctl lock /by/lock").interrupted(AtRpc("Watch")),
        Scratch.row("ekctl elect /e me").interrupted(When(HAS_OUTPUT)),
        Scratch.row("ekctl elect /e me").interrupted(AtRpc("LeaseGrant")),
        Scratch.row("ekctl elect /by/lock me").interrupted(AtRpc("Watch")),
        Scratch
            .row("ekctl check perf --auto-compact --auto-defrag")
            .interrupted(AtRpc("Put"))
            .does(PUTS),
        Scratch
            .row("ekctl check datascale --auto-compact --auto-defrag")
            .interrupted(AtRpc("Put"))
            .does(PUTS),
    ];
    let benchmarks = [
        ("put --total", "Put"),
        ("txn-put --total", "Txn"),
        ("txn-mixed --total", "Txn"),
        ("stm --stm-locker lock-client --total", "Txn"),
        ("lease-keepalive --total", "LeaseKeepAlive"),
        ("watch --streams 1 --watch-per-stream 2 --put-total", "Put"),
        ("watch-latency --streams 1 --watchers-per-stream 2 --put-total", "Put"),
    ];
    for (words, rpc) in benchmarks {
        rows.push(Scratch.row(format!("ekctl bench {words} 3")));
        rows.push(Scratch.row(format!("ekctl bench {words} 1000000")).interrupted(AtRpc(rpc)));
    }
    rows
}

/// These read the directory of a running member.
fn offline_readers() -> Vec<Row> {
    let mut rows = Read.rows(
        "ekutl",
        "status $DATA
         get /app/k1 $DATA
         ls $DATA
         tree $DATA
         grep v1 $DATA
         history /app/k1 $DATA
         diff $DATA seed.db --prefix /app/
         top $DATA
         churn $DATA
         members $DATA
         lease list $DATA
         auth show $DATA
         auth export $DATA
         k8s manifests $DATA
         k8s audit $DATA
         k8s encode cm.json
         k8s decode cm.json
         check v2store $DATA
         hashkv $DATA/member/snap/db
         snapshot status $DATA/member/snap/db
         snapshot verify seed.db
         snapshot list snapshots
         snapshot restore seed.db --data-dir dry --dry-run
         bbolt check $DATA/member/snap/db
         backup list backup
         backup verify backup
         backup prune backup --keep-for 7d
         backup prune backup --keep-for 7d --dry-run
         completion bash
         version",
    );
    let verdicts = "verify $DATA
         doctor $DATA
         doctor --config m2.env
         logs ../m0.log
         snap $DATA";
    rows.extend(Read.rows("ekutl", verdicts).into_iter().map(|row| row.exits(&[0, 1, 2])));
    rows.extend(Read.rows(
        "ek-dump-db",
        "buckets $DATA
         check $DATA
         dump $DATA 0
         get $DATA meta consistent_index
         hash $DATA
         info $DATA
         inspect $DATA
         iterate-bucket $DATA key --limit 3
         keys $DATA members
         list-bucket $DATA
         locate $DATA /app/k1
         page $DATA 0
         page-item seed.db $(ek-dump-db pages seed.db | awk '/leaf/ && !n++ {print $1}') 0
         pages $DATA
         scan-keys $DATA 5
         stats $DATA
         tree $DATA
         completion bash
         version",
    ));
    rows.extend([
        Read.row("ek-dump-logs $DATA --last 3"),
        Read.row("ekutl browse $DATA").needs(Need::Terminal).interrupted(When(HAS_OUTPUT)),
    ]);
    rows
}

/// These write files of their own, or must refuse a running member.
fn offline_writers() -> Vec<Row> {
    const REFUSED: &[i32] = &[1, 2, 3];
    vec![
        Read.row("ekutl export $DATA --out file.ndjson").does(&["creates file.ndjson"]),
        Read.row("ekutl report $DATA --out report.html").does(&["creates report.html"]),
        Read.row("ekutl salvage $DATA --out salvaged.db")
            .exits(&[0, 1])
            .does(&["creates salvaged.db"]),
        Read.row("ekutl auth reset-root seed.db --out reset.db <<<pw").does(&["creates reset.db"]),
        Read.row("ekutl backup restore backup --out restored.db").does(&["creates restored.db"]),
        Read.row("ekutl snapshot restore $DATA --data-dir new").exits(REFUSED),
        Read.row("ekutl snapshot restore seed.db --data-dir $DATA --in-place --timeout 10ms")
            .exits(REFUSED),
        Read.row("ekutl defrag $DATA --timeout 10ms").exits(REFUSED),
        Read.row("ekutl migrate $DATA --target-version 3.5 --timeout 10ms").exits(REFUSED),
        Read.row("ekutl migrate $DATA --target-version 3.5 --timeout 10ms --dry-run")
            .exits(REFUSED),
    ]
}

/// Each change of an account may read the accounts first.
fn account_changes() -> Vec<Row> {
    const CHANGE: &[&str] = &["changes the auth revision", "appends auth_*"];
    let mut rows = vec![
        Admin.row("ekctl user add u:pw").since("3.5"),
        Admin.row("ekctl user passwd app --interactive=false <<<other").since("3.5"),
    ];
    rows.extend(Admin.rows(
        "ekctl",
        "role add r
         role grant-permission r read /x
         user grant-role app r
         user revoke-role app r
         role revoke-permission r /x
         role delete r
         user delete app
         auth apply - <<<'roles: {applied: []}'",
    ));
    let mut rows = Vec::from_iter(rows.into_iter().map(|row| row.does(CHANGE)));
    rows.extend([
        Admin
            .row("ekctl auth disable $([ -n \"$HAS_PASSWORD\" ] || echo --user root:pw)")
            .after("[ -n \"$HAS_PASSWORD\" ] || real auth enable")
            .does(CHANGE),
        Admin.row("ekctl auth enable").does(&["appends auth_*"]),
        Admin
            .row("ekctl alarm disarm")
            .after("[ -n \"$HAS_PASSWORD\" ] || real --user root:pw auth disable"),
    ]);
    rows
}

fn cluster_changes() -> Vec<Row> {
    const LED_BY_M0: &str = "ekctl move-leader m0";
    const LOCK: &[&str] = &["appends lease_grant", "appends lease_revoke"];
    vec![
        Admin
            .row("ekctl compaction --keep 5")
            .does(&["appends compaction", "changes the compact revision"]),
        Check.row("ekctl defrag --cluster --move-leader").does(&["defragments a member"]),
        Admin.row("ekctl move-leader m1").after(LED_BY_M0).does(&["changes the term"]),
        Admin
            .row("ekctl member update m0 --peer-urls $PEER0")
            .after(LED_BY_M0)
            .does(&["appends UpdateNode"]),
        // These take every step up to the hook. `live::restart` restarts members.
        Admin.row("ekctl member restart m1 -- ./absent").exits(&[1]).does(LOCK),
        Admin.row("ekctl member restart m1 -- ./absent").interrupted(AtRpc("Alarm")).does(LOCK),
        Admin
            .row("ekctl member add m3 --learner --peer-urls $PEER3 --wait 2m")
            .does(&["appends AddLearnerNode"]),
        Admin
            .row("ekctl member promote m3 --wait 2m")
            .needs(Need::Learner)
            .after("started() { real member list | grep ', started, m3'; }; retry started")
            // Recent releases publish the member's attributes again.
            .may(&["appends cluster_member_attr_set"])
            .does(&["appends AddNode"]),
        Admin.row("ekctl member remove m3 --wait 2m").does(&["appends RemoveNode"]),
        Admin.row("ekctl downgrade cancel").exits(&[0, 1]),
        Admin
            .row("ekctl downgrade enable $OLDER")
            .since("3.6")
            .does(&["appends downgrade_info_set"]),
    ]
}
