//! Tests of `del` with two keys, and with `--match`.

use crate::editing::harness::EmbeddedServer;
use crate::editing::safety::prompts::converse;

const PAIRS: &str = "/app/a.tmp=1 /app/db=2 /app/z.tmp=3 /b.tmp=4";
const DELETE: &str = "ekctl del --prefix /app/ --match '[.]tmp$'";

#[test]
fn unconfirmed_range_is_deleted_after_a_warning() {
    let cluster = EmbeddedServer::with(PAIRS);
    let warning = r#"Warning: Keys between "/app/a.tmp" and "/app/z.tmp" will be deleted."#;
    let script = "ekctl grep -l --in keys tmp /app/ | xargs ekctl del";
    assert_eq!(cluster.exits(script, 0, warning), "2\n");
    // On a terminal, a range with one key gets no prompt.
    assert_eq!(converse(&cluster, "ekctl del /b /c", "avoid the delay.", &|| "").1, 0);
    assert_eq!(cluster.state(), "/app/z.tmp=3");
}

#[test]
fn yes_skips_the_wait_but_not_the_warning() {
    let cluster = EmbeddedServer::with(PAIRS);
    assert_eq!(
        cluster.ok("exec 2>&1; ekctl grep -l --in keys tmp /app/ | xargs ekctl del -y"),
        "Warning: Keys between \"/app/a.tmp\" and \"/app/z.tmp\" will be deleted. Pass `--range` to \
         confirm that the two keys mean a range.\n2\n"
    );
}

#[test]
fn three_keys_get_a_hint_that_deletes_only_them() {
    let cluster = EmbeddedServer::with("a=1 b=1 bb=1 c=1");
    let hint =
        "hint: to delete several keys, write --exact-key before each, or select them with --glob\n";
    cluster.exits("ekctl del a b c", 128, hint);
    cluster.ok("ekctl del --exact-key a --exact-key b --exact-key c");
    assert_eq!(cluster.state(), "bb=1");
}

#[test]
fn pipeline_of_the_manual_deletes_each_listed_key() {
    let cluster = EmbeddedServer::with(PAIRS);
    let list = "ekctl grep -l --in keys tmp";
    let advice = r"tr -s '\n' '\0' | xargs -0 -r -n 1 ekctl del";
    assert!(include_str!("../../../../docs/reference/ekctl.md").contains(advice));
    cluster.ok("ekctl put '/app/db tmp' x");
    assert_eq!(cluster.ok(&format!("{list} | {advice}")), "1\n1\n1\n1\n");
    assert_eq!(cluster.state(), "/app/db=2");
    // This list has blank lines, and is then empty.
    for deleted in ["1\n", ""] {
        assert_eq!(cluster.ok(&format!("ekctl get / --prefix --keys-only | {advice}")), deleted);
    }
}

#[test]
fn confirmed_range_gets_no_warning() {
    let cluster = EmbeddedServer::with(PAIRS);
    assert_eq!(cluster.ok("exec 2>&1; ekctl del a b --range; ekctl del a b --range -y"), "0\n0\n");
    let (screen, code) = converse(&cluster, "ekctl del /a /b", "[y/N] ", &|| "y\n");
    assert!(code == 0 && !screen.contains("Warning"), "{screen}");
}

#[test]
fn match_deletes_only_the_matching_keys_of_the_prefix() {
    let cluster = EmbeddedServer::with(PAIRS);
    let listed = cluster.exits(&format!("{DELETE} --dry-run"), 0, "2 keys would be deleted");
    assert_eq!((&*listed, &*cluster.state()), ("/app/a.tmp\n/app/z.tmp\n", PAIRS));
    assert_eq!(cluster.ok(&format!("{DELETE} --prev-kv")), "2\n/app/a.tmp\n1\n/app/z.tmp\n3\n");
    assert_eq!(cluster.ok(DELETE), "0\n");
    let response = cluster.json("ekctl del --prefix '' --match 'b{1,2}[.]' -w json");
    assert_eq!(response["header"]["revision"], cluster.revision());
    assert_eq!(cluster.state(), "/app/db=2");
}

#[test]
fn empty_match_selects_no_key() {
    let cluster = EmbeddedServer::with("/jobs/17=1 /jobs/config=2 /jobs/old=3 /jobs/owner=4");
    assert_eq!(cluster.ok("ekctl del --prefix /jobs/ --match '[0-9]*'"), "1\n");
    assert_eq!(cluster.ok("ekctl del --prefix /jobs/ --match 'old|'"), "1\n");
    assert_eq!(cluster.state(), "/jobs/config=2 /jobs/owner=4");
    assert_eq!(cluster.ok("ekctl del --prefix /jobs/ --match '.*'"), "2\n");
}

#[test]
fn match_narrows_a_kubernetes_selection() {
    let kept = "/registry/pods/a/db=1 /registry/pods/b/web=1";
    let cluster = EmbeddedServer::with(&format!("{kept} /registry/pods/a/web=1"));
    assert_eq!(cluster.ok("ekctl del --namespace a --match web"), "1\n");
    assert_eq!(cluster.state(), kept);
}

#[test]
fn match_spans_many_transactions() {
    let cluster = EmbeddedServer::with("");
    cluster.ok("seq -f 'k%g: v' 3000 | ekctl import");
    assert_eq!(cluster.ok("ekctl del k --prefix --match '[02468]$'"), "1500\n");
    assert_eq!(cluster.ok("ekctl grep -c --in keys '[13579]$'"), "1500\n");
}

#[test]
fn one_key_that_follows_an_exclusion_needs_an_answer() {
    let cluster = EmbeddedServer::with("/app/a=1 /app/b=2 /app/c=3");
    let command = "ekctl del --exclude /keep/ /app/b";
    assert_eq!(converse(&cluster, command, "Delete 1 key? [y/N] ", &|| "\n").1, 5);
    assert_eq!(cluster.state(), "/app/a=1 /app/b=2 /app/c=3");
}

#[test]
fn match_skips_keys_that_change_during_the_prompt() {
    let cluster = EmbeddedServer::with(PAIRS);
    assert_eq!(converse(&cluster, DELETE, "Delete 2 keys? [y/N] ", &|| "\n").1, 5);
    assert_eq!(cluster.state(), PAIRS);
    let (screen, code) = converse(&cluster, DELETE, "[y/N] ", &|| {
        cluster.ok("ekctl put /app/a.tmp new; ekctl put /app/n.tmp new");
        "y\n"
    });
    assert!(code == 7 && screen.contains("skipped /app/a.tmp"), "{screen}");
    assert_eq!(cluster.state(), "/app/a.tmp=new /app/db=2 /app/n.tmp=new /b.tmp=4");
}

#[test]
fn invalid_match_deletes_nothing() {
    let cluster = EmbeddedServer::with(PAIRS);
    for (arguments, message) in [
        ("/ --prefix --match ''", "must not be empty"),
        ("/ --prefix --match=", "must not be empty"),
        ("/ --prefix --match '*.tmp'", "takes a regular expression"),
        ("/ --prefix --match a --match b", "only once"),
        ("/ --prefix --match a --if-rev 2", "single key"),
        ("/ --prefix --from-key --match a", "--from-key"),
        ("/app/ --match a", "the keys that start with this key"),
        ("/app/ --prefix --match a.tmp z.tmp", "quote the pattern"),
        ("/a /z --match a", "needs one key with --prefix"),
        ("--prefix --match a", "needs one key with --prefix"),
    ] {
        cluster.exits(&format!("ekctl del {arguments}"), 128, message);
    }
    cluster.exits(r"printf '\ndel / --prefix --match x\n\n\n' | ekctl txn", 3, "--match");
    assert_eq!(cluster.state(), PAIRS);
}
