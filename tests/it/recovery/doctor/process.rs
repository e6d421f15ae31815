//! The node doctor looks at the process that has locked the database.

#![cfg(target_os = "linux")]

use serde_json::{Value, json};

use super::node::{POD_LOG, READY, START, write, write_log};
use crate::recovery::workspace::{DB, WAL, Workspace};
use crate::support::assertions::assert_has;
use crate::support::certificates::Authority;
use crate::support::etcd;

const DOCTOR: &str = "ekutl doctor data --config etcd.env -w json";

/// Runs `script` and the doctor while `flock` holds the database's lock, with `prefix` before it.
fn diagnose(work: &Workspace, code: i32, prefix: &str, script: &str) -> Value {
    let line = format!("{prefix} flock {DB} sh -c '{script} {DOCTOR}'");
    serde_json::from_str(&work.expect(code, &line).stdout).unwrap()
}

fn workspace(settings: &str) -> Workspace {
    let work = Workspace::fixture("data-3.5");
    write(&work, "etcd.env", settings);
    work
}

#[test]
fn foreign_lock_names_its_holder() {
    let work = workspace("");
    let report = diagnose(&work, 1, "", "");
    assert_eq!(report["causeIds"], json!(["locked-data"]));
    let holder = &report["node"]["lockHolder"];
    assert_eq!(holder["name"], "flock");
    assert_has(&report["causes"].to_string(), &format!("process {} (flock)", holder["pid"]));
    let reader =
        work.json(1, &format!("flock --shared {DB} {}", DOCTOR.trim_end_matches(" -w json")));
    assert_has(&reader["causes"].to_string(), "database for reading");
    // The lock outlives `flock`, in the shell that has the descriptor.
    let inherited = work.expect(1, &format!("(flock 9; {DOCTOR} || exit) 9<{DB}"));
    assert_has(&inherited.stdout, "locked-data");
    // A program that embeds etcd has any name.
    assert_eq!(diagnose(&work, 0, &format!("9<{WAL}"), "")["warnings"], json!([]));
}

#[test]
fn advice_for_a_running_voter_names_the_quorum_check() {
    let work = workspace("ETCD_SNAPSHOT_COUNT=x");
    let check = "ekctl status --can-stop m0";
    assert!(!work.run(DOCTOR).stdout.contains(check));
    let _running = work.lock_as_etcd();
    assert_has(&work.run(DOCTOR).stdout, check);
}

#[test]
fn proxy_is_named_only_if_it_catches_a_peer() {
    let work = workspace("");
    // The fixture's peers are on loopback, which Go never sends to a proxy.
    let prefix = format!("9<{WAL} http_proxy=http://user:canary@proxy.invalid:3128");
    assert_eq!(diagnose(&work, 0, &prefix, "")["warnings"], json!([]));
    work.expect(0, "rm -r data; ekd run -- ekctl snapshot save empty.db");
    work.expect(
        0,
        "ekutl snapshot restore empty.db --data-dir data --name a --initial-advertise-peer-urls \
         http://a.invalid:1 --initial-cluster a=http://a.invalid:1,b=http://b.invalid:1",
    );
    let report = diagnose(&work, 0, &prefix, "").to_string();
    assert_has(&report, "has http_proxy set");
    assert_has(&report, "add b.invalid to its NO_PROXY");
    assert!(!report.contains("canary") && !report.contains("3128"), "{report}");
    let exempt = diagnose(&work, 0, &format!("{prefix} NO_PROXY=.invalid"), "");
    assert_eq!(exempt["warnings"], json!([]));
}

#[test]
fn unusable_revocation_list_is_a_cause() {
    let (work, authority) = (workspace(""), Authority::new());
    let (pair, top) = (authority.issue(&["127.0.0.1"]), work.path("").display().to_string());
    for (name, text) in [("ca", authority.pem()), ("cert", pair.cert), ("key", pair.key)] {
        write(&work, name, &text);
    }
    let settings = format!(
        "ETCD_CERT_FILE={top}/cert\nETCD_KEY_FILE={top}/key\nETCD_TRUSTED_CA_FILE={top}/ca\n\
         ETCD_CLIENT_CRL_FILE={top}/crl\n"
    );
    write(&work, "etcd.env", &settings);
    let report = diagnose(&work, 1, &format!("9<{WAL}"), "");
    assert_has(&report["causes"].to_string(), "cannot load its --client-crl-file");
    assert_eq!(report["start"], "starts");
    write(&work, "crl", "");
    let report = diagnose(&work, 1, &format!("9<{WAL}"), "");
    assert_has(&report["causes"].to_string(), "not a certificate revocation list");
    write(&work, "crl", "-----BEGIN X509 CRL-----\nAA==\n-----END X509 CRL-----\n");
    let report = work.expect(1, &format!("{DOCTOR} --etcd-version 3.6"));
    assert_has(&report.stdout, "only in DER form");
}

#[test]
fn stopped_process_is_not_reported_as_sound() {
    let work = workspace("");
    let script = format!(
        "9<{WAL} flock {DB} sh -c 'kill -STOP $PPID; until grep -q \"^State:.T\" /proc/$PPID/status; \
         do :; done; {DOCTOR}; code=$?; kill -CONT $PPID; exit $code'"
    );
    assert_has(&work.expect(2, &script).stdout, "a signal has stopped process");
}

/// The doctor asks only the member that it discovers, so this test needs its own `/etc`.
#[test]
#[ignore = "needs the right to mount a file system, and etcd in ETCDKIT_LIVE"]
fn manual_member_that_rejects_its_own_certificates_is_a_cause() {
    let work = workspace("");
    for directory in ["old", "new"] {
        let authority = Authority::new();
        let pair = authority.issue(&["127.0.0.1"]);
        for (name, text) in [("ca", authority.pem()), ("cert", pair.cert), ("key", pair.key)] {
            write(&work, &format!("{directory}/{name}.pem"), &text);
        }
    }
    let (top, url) = (work.path("").display().to_string(), "https://127.0.0.1:2379");
    let settings = format!(
        "ETCD_DATA_DIR={top}/fresh\nETCD_LISTEN_CLIENT_URLS={url}\nETCD_ADVERTISE_CLIENT_URLS={url}\n\
         ETCD_CERT_FILE={top}/cert.pem\nETCD_KEY_FILE={top}/key.pem\nETCD_TRUSTED_CA_FILE={top}/ca.pem\n"
    );
    write(&work, "etc/etcd.env", &settings);
    let script = format!(
        "ip link set lo up; mount -t overlay -o lowerdir=etc:/etc none /etc
        cp old/* .; sleep 0.1; env $(cat etc/etcd.env) {} 2>log & trap 'kill $!' EXIT
        ekctl --endpoints {url} --cacert ca.pem --cert cert.pem --key key.pem --wait-for-ready \
            --command-timeout 20s put a 1 >&2
        ekctl --endpoints {url} get a || true
        ekutl doctor >&2; cp new/ca.pem .; ekutl doctor >&2 || echo \"without a certificate: $?\" >&2
        cp new/* .; ekutl doctor -w json",
        etcd::newest().display()
    );
    write(&work, "script", &script);
    let outcome = work.expect(1, "unshare -mn sh -e script").warns("without a certificate: 2");
    assert_has(&outcome.stderr, "`sudo ekctl context import --use`");
    let report: Value = serde_json::from_str(&outcome.stdout).unwrap();
    assert_eq!(report["causeIds"], json!(["rejected-certificate"]));
    assert_has(&report["warnings"].to_string(), "ca.pem has changed since process");
}

#[test]
fn running_defragmentation_is_named() {
    let work = workspace("");
    write_log(&work, &[START, READY, r#""level":"info","msg":"defragmenting""#]);
    let doctor = format!("{DOCTOR} --log {POD_LOG}");
    assert!(!work.run(&doctor).stdout.contains("defragmentation"), "a stopped member has none");
    let running = work.run(&format!("9<{WAL} flock {DB} {doctor}")).stdout;
    assert_has(&running, "m0 began a defragmentation on 2024-01-02 03:04");
}

#[test]
fn database_that_was_replaced_under_its_process_is_saved_first() {
    let work = workspace("");
    let report = diagnose(&work, 1, "", &format!("cp {DB} copy; mv copy {DB};"));
    assert_has(&report["causes"].to_string(), "deleted or replaced after its start");
    let plan = report["steps"][0].to_string();
    assert_has(&plan, "ekctl export");
    assert_has(&plan, "cp /proc/");
}
