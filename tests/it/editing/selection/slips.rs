//! Selections that are typed by the habits of other tools.

use crate::editing::harness::EmbeddedServer;
use crate::support::assertions::assert_has;

const KEYS: &str = "/app/a=1 /app/b=2 /app/keep/1=3";

/// Each of these writes or exports the keys under `/app/` that pass the patterns after it.
const WRITES: [&str; 9] = [
    "ekctl del --prefix=/app/",
    "ekctl revert --prefix=/app/ --rev 2",
    "ekctl revert --prefix=/app/ --undelete 5",
    "ekctl import --prefix=/app/ seed",
    "ekctl import --prune --prefix=/app/ seed",
    "ekctl cp --prefix /app/ /new/",
    "ekctl mv --prefix /app/ /new/",
    "ekctl export --prefix=/app/",
    "ekutl export --prefix=/app/ a.db",
];

const READS: [&str; 8] = [
    "ekctl get",
    "ekctl tree",
    "ekctl top",
    "ekctl grep 1",
    "ekctl history",
    "ekctl diff a.db",
    "ekctl watch --initial --count 1",
    "ekutl get a.db",
];

/// Revision 5 deletes the keys, and revision 6 recreates them.
fn with_history() -> EmbeddedServer {
    let etcd = EmbeddedServer::with(KEYS);
    etcd.ok("ekctl del /app/ --prefix; ekctl import seed; ekctl snapshot save a.db");
    etcd
}

#[test]
fn write_refuses_a_negated_glob_that_was_meant_to_protect_a_key() {
    let etcd = with_history();
    for command in WRITES {
        let line = format!("{command} --glob '/app/*' --glob '!/app/keep/*'");
        etcd.exits(&line, 128, "does not leave out /app/keep/1");
    }
    etcd.exits("ekctl del --glob '/app/*' --glob '!*/1' --dry-run", 128, "--exclude '*/1'");
    etcd.exits(
        "ekctl mv --prefix /app/ /new/ --glob '*' --glob '!/new/a'",
        128,
        "leave out /new/a",
    );
    assert_eq!(etcd.revision(), 6);
}

#[test]
fn other_negated_globs_get_a_warning() {
    let etcd = with_history();
    for command in READS {
        let line = format!("{command} --glob '/app/*' --glob '!/app/keep/*'");
        etcd.exits(&line, 0, "hint: to leave keys out, write --exclude '/app/keep/*'");
    }
    let line = "ekctl del --glob '/app/*' --glob '!/app/k*' --exclude /app/keep/";
    assert_eq!(etcd.exits(line, 0, "does not exclude"), "2\n");
    assert_eq!(etcd.ok(r"ekctl put '!x' v >&2; ekctl del --glob '\!*' 2>&1"), "1\n");
    assert_eq!(etcd.state(), "/app/keep/1=3");
}

#[test]
fn every_export_warns_about_an_unused_exclusion() {
    let etcd = with_history();
    etcd.ok("ekctl put /app/gone v; ekctl del /app/gone; ekctl snapshot save b.db");
    for command in [
        "ekctl export --format yaml",
        "ekctl export --deleted --force",
        "ekutl export b.db",
        "ekutl export --deleted --strict=false b.db",
        "ekutl export seed",
    ] {
        let used = if command.contains("--deleted") { "/app/g" } else { "/app/keep/" };
        let text = etcd.ok(&format!("{command} --exclude none/ --exclude {used} 2>&1"));
        assert_has(&text, "--exclude \"none/\" matches no selected key");
        assert_eq!(text.matches("matches no").count(), 1, "{text}");
    }
    let manifests = "ekctl k8s manifests --namespace shop-gudido --resource configmaps";
    EmbeddedServer::with_kubernetes().exits(
        &format!("{manifests} --exclude nothing"),
        0,
        "--exclude \"nothing\" matches no",
    );
}

#[test]
fn unused_alternative_of_an_exclusion_is_named() {
    let etcd = EmbeddedServer::with(KEYS);
    for (exclusion, unused) in [
        ("/app/{none/,b}", r#""/app/none/""#),
        ("/{app,web}/{keep/*}", r#""/web/keep/*""#),
        ("/app/{[a,],b}", ""),
        (r"/app/{a,b}\{*", r#""/app/{a,b}\\{*""#),
    ] {
        for command in ["export", "del --prefix=/ --dry-run"] {
            let text = etcd.ok(&format!("ekctl {command} --exclude '{exclusion}' 2>&1"));
            assert_eq!(
                text.matches("matches no").count(),
                usize::from(!unused.is_empty()),
                "{text}"
            );
            assert!(unused.is_empty() || text.contains(&format!("{unused} matches no")), "{text}");
        }
    }
}

#[test]
fn argument_after_an_exclusion_is_named_if_it_selects_too() {
    let etcd = with_history();
    let warnings = |line: &str| {
        let text = etcd.ok(&format!("{line} 2>&1"));
        let named = text
            .lines()
            .filter_map(|it| it.strip_suffix(" follows --exclude, but is not excluded"));
        Vec::from_iter(named.map(|it| it.replace("warning: ", ""))).join(" ")
    };
    for line in [
        "ekctl export /app/ --exclude /app/{a,b}",
        "ekutl export /app/ --exclude /app/{a,b} a.db",
        "ekctl revert --prefix /app/ --rev 4 --dry-run --exclude /app/{a,b}",
        "ekctl del --glob '/app/*' --dry-run --exclude=/app/a /app/b",
    ] {
        etcd.exits(line, 128, r#""/app/b" after --exclude does not leave out /app/b"#);
    }
    assert_eq!(warnings("ekctl get /app/ --exclude /app/{a,b}"), r#""/app/b""#);
    assert_eq!(warnings("ekctl tree /app/ --exclude /app/{a,b,c}"), r#""/app/b" "/app/c""#);
    for line in [
        "ekctl export --exclude /app/a /app/",
        "ekctl get --exclude /app/b /app/a /app/z",
        "ekctl export --exclude /app/a --strict /app/k /app/b",
        "ekutl export /app/ --exclude /app/a a.db",
        "ekctl grep --prefix /app/ --exclude /app/a 2",
        "ekctl import --prefix /app/ --exclude /app/a seed",
        "ekctl cp --prefix --dry-run --exclude /app/a /app/ /new/",
    ] {
        assert_eq!(warnings(line), "", "{line}");
    }
}

#[test]
fn set_with_a_non_ascii_character_gets_a_warning() {
    let etcd = EmbeddedServer::with(KEYS);
    for (pattern, warns) in [
        ("[А-Б]*", true),
        ("*[!é]", true),
        ("[a]*[]é]", true),
        ("é[a-c]é", false),
        (r"\[é]*", false),
        ("{é,è}*", false),
    ] {
        for flag in ["--glob", "--exclude"] {
            let text = etcd.ok(&format!("ekctl tree {flag} '{pattern}' 2>&1"));
            assert_eq!(text.contains("matches one byte"), warns, "{text}");
        }
    }
}

#[test]
fn strict_get_needs_every_exact_key() {
    let etcd = EmbeddedServer::with("a=1 b=2 c=3 d=4");
    etcd.ok("ekctl del c e --range; ekctl snapshot save a.db");
    for command in ["ekctl get --strict", "ekutl get --strict a.db"] {
        etcd.ok(&format!("{command} --exact-key a --exact-key b --limit 1"));
        etcd.ok(&format!("{command} --deleted --exact-key c --exact-key d"));
        let partial = etcd.exits(&format!("{command} --exact-key a --exact-key c"), 7, "key \"c\"");
        assert_eq!(partial, "a\n1\n");
        etcd.exits(&format!("{command} --prefix=a --exact-key c"), 7, "key \"c\"");
        etcd.exits(&format!("{command} --deleted --exact-key a --exact-key c"), 7, "not found: a");
    }
    etcd.ok("ekctl get --exact-key a --exact-key c");
}

#[test]
fn prefix_slips_work_or_get_the_right_hint() {
    let etcd = EmbeddedServer::with("/a/1=x");
    etcd.ok("ekctl cp --prefix=/a/ /b/; ekctl mv --prefix=/b/ --prefix=/c/");
    etcd.exits("ekctl mv /a/ --prefix=/c/", 1, "hint: --prefix is a switch here");
    etcd.exits("ekctl mv --prefix= /d/", 128, "must not be empty");
    assert_eq!(etcd.state(), "/a/1=x /c/1=x");
    for line in ["history /a/", "history /a/ --last 3", "history /a/ --last 3 -w table"] {
        etcd.exits(&format!("ekctl {line}"), 0, "hint: pass --prefix");
    }
    assert!(!etcd.ok("ekctl history /a/1 --since-rev 3 2>&1").contains("hint"));
    let watch = "timeout 60 ekctl watch --rev 1 --count 1";
    assert_has(&etcd.ok(&format!("{watch} /b/1 --only DELETE")), "DELETE");
    let line = format!("{watch} --prefix /a/ --prefix /b/ --prefix /c/");
    etcd.exits(&line, 0, "hint: to select several prefixes, write --prefix=P for each");
}

#[test]
fn exclusion_that_misses_its_keys_is_refused_with_a_correction() {
    let etcd = with_history();
    for command in WRITES {
        etcd.exits(&format!("{command} --exclude keep/"), 128, "does not leave out /app/keep/1");
    }
    for slip in ["keep", "/keep/", "'*/keep'", "/app//keep/", "'/app/{x, keep/}'", "'^/app/k.*'"] {
        let error = etcd.ok(&format!("! ekctl del /app/ --prefix --exclude {slip} 2>&1"));
        let (_, correction) = error.trim().split_once("as in ").expect(&error);
        let listed = etcd.ok(&format!("ekctl del /app/ --prefix --dry-run {correction}"));
        assert_eq!(listed, "/app/a\n/app/b\n", "{slip}");
    }
    etcd.exits("ekctl del /app/ --prefix --exclude /app/a,/app/b", 128, "repeat --exclude");
    for command in ["export", "del --prefix"] {
        let line = format!("ekctl {command} --exclude /app/{{none,keep}}/");
        etcd.exits(&line, 128, "does not leave out /app/keep/1");
    }
    assert_eq!(etcd.revision(), 6);
}

#[test]
fn shared_exclusions_and_names_with_commas_are_accepted() {
    let etcd = EmbeddedServer::with("/app/db/1=x /db/1=x");
    etcd.ok("ekctl put /dn/cn=a,dc=y x");
    assert_eq!(etcd.ok("ekctl del /app/ --prefix --exclude /db/ --exclude /app/locks/"), "1\n");
    assert_eq!(etcd.ok("ekctl del /dn/ --prefix --exclude /dn/cn=a,dc=z"), "1\n");
}

#[test]
fn wrong_case_or_a_slash_after_a_key_is_refused() {
    let etcd = EmbeddedServer::with("/app/license=x /app/secrets/db=x /app/tmp=x");
    for (exclusion, key, hint) in [
        ("/app/Secrets/", "/app/secrets/db", "an exclusion is case-sensitive"),
        ("'/APP/*/db'", "/app/secrets/db", "an exclusion is case-sensitive"),
        (
            "/app/license/",
            "/app/license",
            "an exclusion is one prefix, or one glob for the whole key, as in --exclude /app/license\n",
        ),
    ] {
        for command in ["del", "export"] {
            let script = format!("ekctl {command} /app/ --prefix --exclude {exclusion}");
            etcd.exits(&script, 128, &format!("does not leave out {key}\nhint: {hint}"));
        }
    }
    etcd.exits("ekctl export /app/ --exclude /app/Locks/", 0, "matches no selected key");
    etcd.ok("ekctl del /app/ --prefix --exclude /app/license --exclude /app/secrets/");
    assert_eq!(etcd.state(), "/app/license=x /app/secrets/db=x");
}

#[test]
fn subtree_that_may_be_empty_has_a_spelling() {
    let etcd = EmbeddedServer::with("/app/jobs=x /app/locks/1=x /app/shard2/a=x");
    for exclusion in ["/app/jobs/", "/app/lock/", "/app/lokcs", "'/app/{x,clocks}/'", "/ap/locks/"]
    {
        let error = etcd.ok(&format!("! ekctl export /app/ --exclude {exclusion} 2>&1"));
        let (_, flag) = error.trim().split_once("may match nothing, write ").expect(&error);
        assert_eq!(etcd.ok(&format!("ekctl export /app/ {flag}")).matches("\"key\":").count(), 3);
    }
    assert_eq!(etcd.ok("ekctl del /app/ --prefix --exclude '/app/{shard1,lock,locks}/'"), "2\n");
}
