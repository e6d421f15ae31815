//! Selections on a database that exceeds its quota, where old releases reject every transaction.

use crate::editing::harness::shell;
use crate::support::assertions::assert_has;
use crate::support::cluster::Cluster;
use crate::support::etcd;
use crate::support::sandbox::Outcome;

#[test]
#[ignore = "needs etcd"]
fn selections_are_read_and_deleted_under_nospace() {
    for (version, binary) in etcd::servers() {
        let flags = ["--unsafe-no-fsync", "--quota-backend-bytes=1000000"];
        let cluster = Cluster::launch(&binary, 1, &flags);
        let run = |script: &str| {
            Outcome::from(shell(cluster.directory(), &cluster.url(0), script).output().unwrap())
        };
        run("for key in /a/1 /a/2 /b/1 /c/1 /c/2 /c/keep; do ekctl put $key v; done
            while printf %0200000d 0 | ekctl put /big; do :; done")
        .ok();
        assert_has(&run("ekctl alarm list").ok(), "NOSPACE");
        for (line, expected) in [
            ("history --last 1 --prefix /c/ --exclude /c/k -w table", "/c/2"),
            ("watch --prefix=/a/ --prefix=/c/ --rev 1 --count 3", "/c/1"),
        ] {
            assert_has(&run(&format!("timeout 60 ekctl {line}")).ok(), expected);
        }
        assert_eq!(run("ekctl del --prefix=/a/ --prefix=/b/").ok(), "3\n", "{version}");
        let deleted = run("ekctl del --glob '/c/?' --prev-kv").ok();
        assert_eq!(deleted, "2\n/c/1\nv\n/c/2\nv\n", "{version}");
        assert_eq!(
            run("ekctl get / --prefix --keys-only").ok().split_whitespace().collect::<Vec<_>>(),
            ["/big", "/c/keep"],
            "{version}"
        );
        // The six puts have the revisions 2 to 7.
        for (line, expected) in [
            ("ekctl export --deleted --prefix /a/ | ekctl import", "save the input to a file"),
            ("ekctl revert --prefix /a/ --undelete 8-", "save a snapshot first"),
            ("ekctl revert --prefix /a/ --rev 7", "save a snapshot first"),
        ] {
            assert_has(&run(&format!("! {line} 2>&1")).ok(), expected);
        }
    }
}
