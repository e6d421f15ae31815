//! Tests of the review of locks, elections and other keys on live leases.

use crate::editing::harness::EmbeddedServer;

#[test]
fn held_lock_is_skipped_by_every_command() {
    let cluster = EmbeddedServer::with("/job/config=good");
    for command in [
        "ekctl revert --prefix /job/ --rev 2 --force",
        "ekctl import --prune --prefix /job/ seed --force",
        "ekctl cp /job/ /copy/ --prefix --ignore-leases",
        "ekctl mv /job/ /moved/ --prefix",
    ] {
        let script = format!(
            "{command} || echo exit $?; ekctl get $ETCD_LOCK_KEY --count-only -w json
             ekctl get '' --prefix --keys-only | grep -c mutex"
        );
        std::fs::write(cluster.path("job"), script).unwrap();
        let output =
            cluster.exits("ekctl lock /job/mutex sh job", 0, "belongs to a lock or an election");
        assert!(output.contains("exit 7\n") && output.ends_with("\"count\":1}\n1\n"), "{output}");
    }
    assert_eq!(cluster.state(), "/copy/config=good /moved/config=good");
}

#[test]
fn election_is_neither_ended_nor_restored() {
    let cluster = EmbeddedServer::with("/e/config=x");
    cluster.ok("id=$(ekctl lease grant 3600 | cut -d' ' -f2); ekctl put /e/vote/$id me --lease $id
        ekctl export > elected");
    let end = "ekctl revert --prefix /e/ --rev 2";
    cluster.exits(end, 0, "kept 1 key with a live lease");
    cluster.exits(&format!("{end} --force"), 7, "an election");
    assert_eq!(cluster.json(&format!("{end} --skip-leased -w json"))["leased"], 1);
    cluster.exits(&format!("{end} --allow-unsafe"), 0, "warning: 1 key: the key belongs to a lock");
    for command in
        ["revert --prefix /e/ --rev 3", "import elected", "import elected --ignore-leases"]
    {
        cluster.exits(&format!("ekctl {command}"), 7, "an election");
    }
    assert_eq!(cluster.state(), "/e/config=x");
}

#[test]
fn lock_of_an_export_is_restored_only_if_nobody_holds_it() {
    let cluster = EmbeddedServer::with("");
    cluster.ok("ekd run -- ekctl lock /mutex -- sh -c 'ekctl put /plain x --ttl 1h >&2; ekctl export' > old");
    let held = "ekd run -- ekctl lock /mutex -- sh -c 'ekctl import old; echo exit $?'";
    assert!(cluster.exits(held, 0, "as unsafe").ends_with("exit 7\n"));
    // Without its lease, the key would block the lock forever.
    cluster.exits("ekctl import old --ignore-leases --dry-run", 7, "as unsafe");
    let summary = cluster.exits("ekctl import old", 0, "warning: 1 key: the key belongs to a lock");
    assert_eq!(summary, "Imported: 2 new, 0 overwritten, 0 unchanged, 0 skipped\n");
    assert_eq!(cluster.state().matches('*').count(), 2);
}

#[test]
fn leader_key_is_named_and_can_be_left_alone() {
    let cluster = EmbeddedServer::with("/pg/config=good");
    cluster.ok("ekctl put /pg/leader one --ttl 1h; ekctl export > old
        ekctl put /pg/leader two --ttl 1h; ekctl put /pg/config bad");
    let warning = "on a live lease, so a running client may depend on it\n  ~ /pg/leader\nhint: --skip-leased";
    for command in ["revert --prefix /pg/ --rev 3", "import old --overwrite"] {
        cluster.exits(&format!("ekctl {command} --dry-run"), 0, warning);
        cluster.ok(&format!("ekctl {command} --skip-leased"));
        assert_eq!(cluster.state(), "/pg/config=good /pg/leader=two*");
    }
    let moved = cluster.ok("ekctl mv /pg/ /db/ --prefix --skip-leased 2>&1");
    assert_eq!(
        moved,
        "Moved: 1 new, 0 overwritten, 1 deleted, 0 unchanged, 1 skipped (read at revision 6)\n"
    );
    cluster.exits("ekctl revert /pg/leader --rev 3", 0, warning);
    assert_eq!(cluster.state(), "/db/config=good /pg/leader=one*");
}

#[test]
fn skip_leased_leaves_out_the_leased_keys_of_the_source() {
    let cluster = EmbeddedServer::with("/app/timeout=1s");
    cluster.ok("ekctl put /app/production up --ttl 1h; ekd run -- sh -ec '{
        ekctl put /app/timeout 5s; ekctl put /app/staging up --ttl 1h; ekctl snapshot save staging.db
        } >&2; ekctl export' > staging; ekctl snapshot save production.db");
    for diff in [
        "ekctl diff staging",
        "ekutl diff staging.db production.db",
        "ekutl diff staging production.db",
    ] {
        assert!(cluster.exits(diff, 1, "").contains("1 added, 1 removed, 1 changed"));
        let listed = cluster.exits(&format!("{diff} --skip-leased"), 1, "");
        assert!(listed.starts_with("~ /app/timeout\n0 added, 0 removed, 1 changed"), "{listed}");
        let removed =
            cluster.exits(&format!("{diff} --removed"), 1, "ignores 1 added and 1 changed");
        assert!(removed.starts_with("- /app/staging\n1 removed ("), "{removed}");
        cluster.ok(&format!("{diff} --removed --skip-leased --summary"));
        let totals = cluster.exits(&format!("{diff} --skip-leased --summary"), 1, "");
        assert!(totals.starts_with("0 added, 0 removed, 1 changed"), "{totals}");
    }
    for flags in ["--prune --prefix /app/", "", "--ignore-leases"] {
        let warnings =
            cluster.ok(&format!("ekctl import staging --skip-leased {flags} 2>&1 >/dev/null"));
        assert_eq!(
            (warnings.as_str(), cluster.state().as_str()),
            ("", "/app/production=up* /app/timeout=5s")
        );
    }
    cluster.ok("ekctl diff staging --skip-leased");
}

#[test]
fn copy_mentions_the_shared_lease() {
    let cluster = EmbeddedServer::with("");
    cluster.exits(
        "ekctl put a x --ttl 1h; ekctl cp a b",
        0,
        "expires with it\n  + b\nhint: --ignore-leases",
    );
    assert_eq!(cluster.ok("ekctl cp a c --ignore-leases 2>&1 >/dev/null"), "");
    assert_eq!(cluster.state(), "a=x* b=x* c=x");
}
