//! `lease revoke` with several IDs, and the output of `lock ls`.

use super::harness::Home;

fn with_leases() -> Home {
    let home = Home::with_server(&[]);
    home.ok(
        "for id in a b c; do ekctl lease grant 600 --id $id; ekctl put /$id v --lease $id; done",
    );
    home
}

#[test]
fn revoke_continues_after_a_lease_that_is_gone() {
    let home = with_leases();
    let got = home.run("ekctl lease revoke a ff b");
    let revoked = "lease 000000000000000a revoked\nlease 000000000000000b revoked\n";
    assert_eq!((got.code, &*got.stdout), (1, revoked));
    assert!(got.stderr.starts_with("Error: failed to revoke lease 00000000000000ff ("), "{got:?}");
    assert_eq!(got.stderr.lines().count(), 1, "{got:?}");
    assert_eq!(home.ok("ekctl lease list"), "found 1 leases\n000000000000000c\n");
}

#[test]
fn revoke_continues_after_a_lease_that_is_denied() {
    let home = with_leases();
    home.ok(
        "ekctl user add root:pw; ekctl user add u:pw; ekctl role add r; ekctl user grant-role u r
        ekctl role grant-permission r write /b; ekctl auth enable",
    );
    let got = home.run("ekctl --user u:pw lease revoke a b");
    assert_eq!((got.code, &*got.stdout), (1, "lease 000000000000000b revoked\n"), "{got:?}");
    assert!(got.stderr.contains("permission denied"), "{got:?}");
}

#[test]
fn revoke_checks_every_id_first_and_prints_one_document_for_each() {
    let home = with_leases();
    for line in ["ekctl lease revoke a zz b", "exec -a etcdctl ekctl lease revoke a b"] {
        let got = home.run(line);
        assert_eq!((got.code, &*got.stdout), (128, ""), "{got:?}");
    }
    let got = home.run("ekctl lease revoke a b c -w json");
    assert_eq!((got.code, &*got.stderr), (0, ""));
    let revision = |line| {
        serde_json::from_str::<serde_json::Value>(line).unwrap()["header"]["revision"].clone()
    };
    // Four puts made revision 5, and each revocation deletes one key.
    assert_eq!(got.stdout.lines().map(revision).collect::<Vec<_>>(), [6, 7, 8]);
}

#[test]
fn revoke_finishes_if_stdout_is_closed() {
    let home = with_leases();
    let (reader, writer) = std::io::pipe().unwrap();
    drop(reader);
    home.command("ekctl lease revoke a b c").stdout(writer).status().unwrap();
    assert_eq!(home.ok("ekctl lease list"), "found 0 leases\n");
}

#[test]
fn revoke_stops_if_the_cluster_is_unreachable() {
    let got = Home::new().run("ekctl lease revoke a b c");
    assert_eq!((got.code, got.stderr.matches("Error:").count()), (1, 1), "{got:?}");
    assert!(got.stderr.contains("\nnote: the 2 leases after it were not revoked\n"), "{got:?}");
}

#[test]
fn lock_list_has_no_headings_in_a_pipe() {
    let home = Home::with_server(&[]);
    let job = r#"ekctl put "$ETCD_LOCK_KEY" web-1 --ignore-lease >/dev/null; ekctl lock ls"#;
    let script = format!("ekctl lock cron --on-loss stop -- sh -c '{job}'");
    let piped = home.ok(&script);
    assert!(piped.starts_with("cron, held, ") && piped.ends_with("s, 3, web-1\n"), "{piped}");
}

#[test]
fn lock_list_keeps_the_place_of_a_single_key() {
    let home = Home::with_server(&[]);
    home.ok("for id in c b1 b2; do ekctl lease grant 600 --id $id; done
         for id in c b1 b2; do ekctl put job/$id '' --lease $id; done
         ekctl put job/backup/c '' --lease c; ekctl put job/other/c '' --lease c");
    let list = |prefix| home.ok(&format!("ekctl lock ls {prefix} | cut -d, -f1-3"));
    assert_eq!(list("job/c"), "job, held, c\n");
    assert_eq!(list("job/b2"), "job, waiting 2, b2\n");
    assert_eq!(list("job/b"), "job, waiting 1, b1\njob, waiting 2, b2\njob/backup, held, c\n");
}

#[test]
fn lock_list_counts_every_older_key_under_the_name() {
    let home = Home::with_server(&[]);
    home.ok("for id in a b c; do ekctl lease grant 600 --id $id; done; ekctl put app/config v
         for key in job/db/c job/b job/db/a app/a; do ekctl put $key '' --lease ${key##*/}; done");
    assert_eq!(
        home.ok("ekctl lock ls | cut -d, -f1-3"),
        "app, waiting 1, a\njob, waiting 1, b\njob/db, held, c\njob/db, waiting 1, a\n"
    );
}
