//! Plants secrets, and searches the output and the files of every command in every format.
//!
//! Only the outputs that SECURITY.md lists may show one.

use std::collections::BTreeSet;

use base64::prelude::{BASE64_STANDARD, Engine as _};

use super::harness::Home;
use super::walk::{Case, FUNCTIONS, Walk, find_script, walk};
use crate::support::process::start_command;
use crate::support::sandbox;

const SECRET: &str = "planted-secret";
const PASSWORD: &str = "planted-password";
const TOKEN: &str = "planted-token";
const URL_LOGIN: &str = "planted-login";
// `ekd` writes neither to its WAL, so these come from a WAL of etcd 3.4.
const WAL_PASSWORD: &str = "alicepw";
const WAL_TOKEN: &str = "AGYQsHYydguqfLpT";

const PRELUDE: &str = r#"
export ETCDCTL_USER=root:planted-password ETCDCTL_DIAL_TIMEOUT=60s ETCDCTL_DEBUG=true
export ETCDCTL_ENDPOINTS=http://u:planted-login@$ETCDCTL_ENDPOINTS
KEY=/registry/secrets/a/s PEER=http://u:planted-login@127.0.0.1:2
secret() {
    printf '{"apiVersion":"v1","kind":"Secret","metadata":{"name":"s","namespace":"a","uid":"1"},'
    printf '"data":{"k":"%s"}}' $(printf "planted-secret-$1" | base64)
}
"#;

const SETUP: &str = r#"
for key in /app/port $KEY ${KEY}gone; do secret 1 | ekctl put $key; done
ekctl snapshot save old.db
for key in /app/port $KEY; do secret 2 | ekctl put $key; done
ekctl del ${KEY}gone
ekctl member update m0 --peer-urls $PEER
ekctl user add $ETCDCTL_USER; ekctl auth enable
ekctl context add p --store-password --endpoints $ETCDCTL_ENDPOINTS --user $ETCDCTL_USER
ekctl context add t --store-password --endpoints $ETCDCTL_ENDPOINTS --auth-jwt-token planted-token
ekctl backup run backup --once
ekctl snapshot save - | ekutl snapshot restore - --data-dir fragmented
mkdir -p etcd/member/{wal,snap}
cp "$FIXTURES/wal/3.4.23-auth.wal" etcd/member/wal/0000000000000000-0000000000000000.wal
"#;

/// Scripts that get closer to a secret than the usual ones.
const SCRIPTS: &[(&str, &str)] = &[
    ("ekctl get", "@ $KEY --prefix"),
    ("ekutl get", "@ $KEY --prefix a.db"),
    ("ekctl put", "secret 2 | @ $KEY --prev-kv"),
    ("ekctl del", "secret 1 | quiet put ${KEY}gone; @ ${KEY}gone --prev-kv"),
    ("ekctl watch", "@ $KEY --rev 1 --count 1"),
    ("ekctl history", "@ $KEY $(test $F = table || echo --diff)"),
    ("ekutl history", "@ $KEY $(test $F = table || echo --diff) a.db"),
    ("ekctl grep", "@ ."),
    ("ekutl grep", "@ . a.db"),
    ("ekctl diff", "@ old.db --values"),
    ("ekutl diff", "@ old.db a.db --values"),
    ("ekctl revert --dry-run", "@ $KEY --from old.db --values"),
    ("ekctl import --dry-run", "ekutl export old.db | @ --overwrite --values"),
    ("ekctl cp --dry-run", "@ $KEY dry --values --force"),
    ("ekctl mv --dry-run", "@ $KEY dry --values --force"),
    ("ekctl cp", "@ $KEY copy-$F --force"),
    ("ekctl status", "@ --settings"),
    ("ekctl member update", "@ m0 --peer-urls $PEER"),
    ("ekctl user add", "@ added-$F:planted-password"),
    ("ekctl user passwd", "echo planted-password | @ x --interactive=false"),
    ("ekctl auth apply", r#"echo "users: {applied-$F: {password: planted-password}}" | @ -"#),
    ("ekctl context show", "@ p; @ t"),
    ("ekctl backup run", "@ backup-$F --once"),
    ("ekctl k8s decode", "secret 1 | @"),
    ("ekutl k8s decode", "secret 1 | @"),
    ("ekctl k8s encode", "secret 1 | @"),
    ("ekutl k8s encode", "secret 1 | @"),
    ("ekctl k8s", "@ --namespace a"),
    ("ekutl k8s", "@ --namespace a a.db"),
    ("ekutl backup restore", "@ backup --out $F.restored"),
    ("ekutl backup prune", "@ backup --keep-for 7d"),
    ("ekutl backup", "@ backup"),
    ("ekutl auth reset-root", "echo planted-password | @ a.db --out $F.reset"),
    ("ekutl churn", "@ live; @ etcd"),
    ("ekutl doctor", "@ live"),
    ("ekutl status", "@ live"),
    ("ekutl snapshot list", "mkdir -p all; ln -sf ../a.db all; @ all"),
    ("ekutl snapshot restore", "@ a.db --data-dir restored"),
    ("ekutl defrag", "@ --data-dir fragmented"),
    ("ekctl context add", "@ n --endpoints $ETCDCTL_ENDPOINTS"),
    ("ekctl context use", "@ p"),
    ("ekctl auth enable", "@"),
    ("ek-dump-db get", "@ a.db members $(ek-dump-db keys a.db members)"),
    ("ek-dump-logs", "@ live; @ etcd"),
];

/// Prints a script's stdout and stderr, and then the files that it created.
fn with_new_files(script: &str) -> String {
    let list = "find . -path './live*' -prune -o -type f -print";
    format!(
        "set +e; old=$({list}); (set -e; {script}) 2>&1; code=$?
         {list} | grep -vxF \"$old\" | while read -r file; do head -c 300000 \"$file\"; done; exit $code"
    )
}

/// Returns `text`, its hexadecimal form, and its base64 at each of the three alignments.
fn encodings(text: &str) -> Vec<String> {
    let base64 = (0..3).map(|skip| {
        BASE64_STANDARD.encode(text.as_bytes()[skip..].as_chunks::<3>().0.as_flattened())
    });
    let hex = Vec::from_iter(text.bytes().map(|byte| format!("{byte:02x}"))).concat();
    base64.chain([hex, text.to_owned()]).collect()
}

/// A Secret holds its data as base64, so an output can encode it twice.
fn shows(output: &str, secret: &str) -> bool {
    let forms = encodings(secret).into_iter().flat_map(|it| encodings(&it));
    // A shorter text could appear by chance.
    forms.filter(|it| it.len() > 6).any(|it| output.contains(&it))
}

/// Published outputs, which prove that the search finds a secret.
const CONTROLS: [&str; 4] = [
    "ekctl get|json|Secrets",
    "ekctl export|simple|Secrets",
    "ekctl member list|simple|URL logins",
    "ek-dump-logs|json|Secrets",
];

fn script_of(case: &Case) -> Option<String> {
    find_script(SCRIPTS, &case.name).or(case.script.clone())
}

fn formats_to_try(case: &Case) -> Vec<&str> {
    if script_of(case).is_none() {
        return Vec::new();
    }
    if case.formats.is_empty() {
        return vec!["simple"];
    }
    case.formats.iter().map(String::as_str).collect()
}

/// Each control is a kind of its own, so that a sample has it.
fn kind(case: &Case, format: &str) -> String {
    let cell = format!("{}|{format}|", case.name);
    if CONTROLS.iter().any(|it| it.starts_with(&cell)) { cell } else { format.to_owned() }
}

/// Returns a line with the command, the format and the kind for each secret that is shown.
fn find_secrets(home: &Home, case: &Case, format: &str) -> Vec<String> {
    let planted = [
        ("Secrets", SECRET),
        ("passwords", PASSWORD),
        ("tokens", TOKEN),
        ("passwords", WAL_PASSWORD),
        ("tokens", WAL_TOKEN),
        ("URL logins", URL_LOGIN),
    ];
    let mut found = Vec::new();
    let line = case.line(&script_of(case).unwrap(), format);
    let got = home.run(&format!("{FUNCTIONS}{PRELUDE}{}", with_new_files(&line)));
    // A single member rejects the first two, and the third refuses to print a Secret.
    let may_fail =
        ["downgrade", "member promote", "k8s manifests"].iter().any(|it| case.name.contains(it));
    // Exit code 1 without an error is a finding or a difference.
    if !may_fail && got.code != 0 && (got.code != 1 || got.stdout.contains("Error: ")) {
        found.push(format!("{}|{format}|{got:?}", case.name));
    }
    let shown = planted.iter().filter(|(_, secret)| shows(&got.stdout, secret));
    found.extend(shown.map(|(kind, _)| format!("{}|{format}|{kind}", case.name)));
    found
}

fn is_published(finding: &str) -> bool {
    let [name, format, kind] = Vec::from_iter(finding.splitn(3, '|'))[..] else { return false };
    include_str!("../../../../SECURITY.md").lines().any(|row| {
        let ["", commands, formats, kinds, ""] = Vec::from_iter(row.split('|').map(str::trim))[..]
        else {
            return false;
        };
        let is_named = formats.contains(&format!("`{format}`"));
        commands.contains(&format!("`{name}`"))
            && (formats == "All" || is_named != formats.starts_with("Not "))
            && kinds.contains(kind)
    })
}

#[test]
fn only_the_published_outputs_show_a_secret() {
    let setup = &format!("{PRELUDE}{SETUP}");
    let found = walk(Walk { setup, formats: formats_to_try, kind, check: find_secrets });
    let found = BTreeSet::from_iter(found);
    let leaks: Vec<_> = found.iter().filter(|finding| !is_published(finding)).collect();
    assert!(leaks.is_empty(), "{leaks:#?}");
    for control in CONTROLS {
        assert!(found.contains(control), "the search missed {control}");
    }
}

#[test]
fn history_pipes_a_secret_only_on_request() {
    let home = Home::with_server(&[]);
    home.ok(&format!("{PRELUDE}for n in 1 2; do secret $n | ekctl put $KEY; done"));
    let history = "ekctl history /registry/secrets/a/s";
    let warning = "warning: this prints Secrets as stored, without masking\n\
                   hint: pass --decode to mask them\n";
    for flag in ["--hex", "--decode=false"] {
        let stored = home.run(&format!("{history} {flag}"));
        assert!(stored.stderr == warning && shows(&stored.stdout, SECRET), "{stored:?}");
    }
    for flags in ["", "--diff", "--last 5", "--hex --decode"] {
        let masked = home.run(&format!("{history} {flags}")).exits(0);
        assert!(masked.stderr.is_empty() && !shows(&masked.stdout, SECRET), "{masked:?}");
        assert!(masked.stdout.contains("<masked>"), "{masked:?}");
    }
}

#[test]
fn server_log_shows_no_secret() {
    let log = Home::new().ok(&format!(
        "{PRELUDE}echo 'users: {{root: {{password: {PASSWORD}}}}}' >seed
         ETCD_ROOT_PWD={PASSWORD} ETCD_PEER=$PEER ekd run --seed seed --bcrypt-cost 4 --log-level debug \
             --log-requests --advertise-client-urls $PEER --initial-advertise-peer-urls $PEER \
             -- ekctl put $KEY $(secret 1) 2>&1"
    ));
    assert!(log.contains("ETCD_ROOT_PWD=<hidden>"), "{log}");
    assert!(![SECRET, PASSWORD, URL_LOGIN].iter().any(|it| shows(&log, it)), "{log}");
}

#[test]
fn etcd_logs_the_value_of_a_harmless_variable() {
    let directory = tempfile::tempdir().unwrap();
    let mut etcd = sandbox::tool(directory.path(), "etcd");
    etcd.env("ETCD_FOO", "bar").env("ETCD_ROOT_PWD", PASSWORD);
    let log = start_command(etcd, directory.path(), &[]).read_log();
    assert!(log.contains("ETCD_FOO=bar") && !log.contains(PASSWORD), "{log}");
}
