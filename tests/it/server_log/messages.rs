//! One case for each known message that the recorded incidents lack, in the words of etcd's source.

use std::collections::BTreeMap;

use super::harness::{explain, report, rows, zap};

/// Each line has the kind of problem or event, a level, and a message. A lowercase level means zap,
/// a capital letter means etcd 3.4, and `-` means a line without a header in the journal.
const CASES: &str = r#"
invalid-settings - flag provided but not defined: -enable-v2
invalid-settings - invalid value "canary" for flag -snapshot-count: parse error
invalid-settings - panic: unrecognized level: "warning"
invalid-settings - panic: unknown level "INFO"
invalid-settings warn failed to verify flags|"error":"'canary' is not a valid flag"
invalid-settings E error verifying flags, 'canary' is not a valid flag. See 'etcd --help'.
invalid-settings fatal conflicting environment variable is shadowed|"environment-variable":"ETCD_NAME=canary"
wrong-initial-cluster warn failed to start|"error":"--initial-cluster must include a=http://a:1"
wrong-initial-cluster I --initial-cluster must include a=http://a:1
wrong-initial-cluster - --initial-cluster has a=http://a:1 but missing from --initial-advertise-peer-urls
wrong-initial-cluster - error validating peerURLs {ClusterID:1}: member count is unequal
wrong-initial-cluster - error setting up initial cluster: URL scheme must be http
wrong-initial-cluster - couldn't find local name "a" in the initial cluster configuration
unresolved-host - error validating peerURLs {ClusterID:1}: failed to resolve "http://a:1" (lookup a: no such host)
too-many-learners fatal discovery failed|"error":"membership: too many learner members in cluster"
v2-data panic illegal v2store content|"error":"detected disallowed custom content in v2store"
not-joined - cannot fetch cluster info from peer urls: could not retrieve cluster information
not-joined E publish error: etcdserver: request timed out
already-bootstrapped - member 8e9e05c52164694d has already been bootstrapped
removed-member warn server error|"error":"the member has been permanently removed from the cluster"
removed-member E the member has been permanently removed from the cluster
cannot-listen - listen tcp 127.0.0.1:2380: bind: address already in use
permission-denied - cannot access data directory: open /d/.touch: permission denied
unusable-certificate - open a.crt: no such file or directory
unusable-certificate fatal discovery failed|"error":"tls: private key does not match public key"
damaged-wal - walpb: crc mismatch
damaged-wal - read wal error (unexpected EOF) and cannot be repaired
damaged-database - panic: freepages: failed to get all reachable pages (page 2: multiple references)
missing-database C recovering backend from snapshot error: failed to find database snapshot file
wrong-version - cluster cannot be downgraded (current version: 3.4.23 is lower)
wrong-version panic invalid downgrade; server version is lower than determined cluster version
disk-full - failed to save state and entries error: no space left on device
damaged-database panic execute job failed|"panic":"page 3 already freed"
unknown-fatal - SIGABRT: abort
harmless error failed to update storage version|"error":"missing term information"
harmless warn Failed to detect schema version|"error":"missing term information"
unknown-error error failed to update storage version|"error":"cannot downgrade storage"
storage-error - cannot commit tx (input/output error)
out-of-memory - fatal error: runtime: out of memory
locked-data info db file is flocked by another process, or taking too long
locked-data W another etcd process is using "db" and holds the file lock
unknown-fatal - error listing data dir: /d
unknown-fatal fatal something new|"error":"Get https://root:canary@a/b?c=canary with --password=canary"
unknown-fatal warn failed to bootstrap; discovery token was already used|"error":"https://discovery.etcd.io/canary"
unknown-error error something new|"error":"simple_token:canary"
expired-certificate warn rejected connection on peer endpoint|"error":"x509: certificate has expired or is not yet valid"
expired-certificate W health check for peer 8e9e05c52164694d could not connect: x509: certificate has expired
rejected-certificate warn rejected connection|"error":"tls: \"10.0.0.1\" does not match any of DNSNames"
own-certificate-rejected I rejected connection from "10.0.0.1:1" (error "remote error: tls: bad certificate", ServerName "")
failed-handshake warn rejected connection|"error":"tls: first record does not look like a TLS handshake"
harmless I rejected connection from "10.0.0.1:1" (error "EOF", ServerName "")
harmless warn rejected connection on peer endpoint|"error":"tls: client didn't provide a certificate"
rejected-certificate warn rejected connection on client endpoint|"error":"tls: client didn't provide a certificate"
harmless warn found invalid file under data directory
unreachable-peer E failed to write 8e9e05c52164694d on pipeline (i/o timeout)
cluster-id-mismatch E request cluster ID mismatch (got 1 want 2)
cluster-id-mismatch E request sent was ignored (cluster ID mismatch: peer[3]=1, local=2)
clock-drift warn prober found high clock drift|"clock-drift":"2s"
clock-drift W the clock difference against peer 8e9e05c52164694d is too high [2s > 1s]
dropped-messages warn dropped internal Raft message since sending buffer is full
dropped-messages W dropped internal raft message to 1 since sending buffer is full
quota-exceeded warn alarm raised|"alarm":"NOSPACE"
quota-exceeded warn serving /health false due to an alarm|"alarm":"memberID:1 alarm:NOSPACE"
quota-exceeded warn failed to apply request|"error":"etcdserver: no space"
quota-exceeded warn message exceeded backend quota; raising alarm
quota-exceeded warn the database exceeds its quota, so writes will fail
quota-exceeded W failed to apply request "" with response "" took (1ms) to execute, err is etcdserver: no space
quota-exceeded W /health error due to memberID:1 alarm:NOSPACE
quota-exceeded E applying raft message exceeded backend quota
divergence W alarm CORRUPT raised by peer 8e9e05c52164694d
divergence warn found different hash values from remote peer
divergence warn same compact revision then hashes must match
divergence error failed compaction hash check
divergence error Detected compaction hash mismatch
divergence error Health check error|"reason":"[+]a ok\n[-]data_corruption failed: alarm activated: CORRUPT\n"
unknown-error error Health check error|"reason":"[-]linearizable_read failed: timeout\n"
unknown-user error cannot find a user for permission check|"user-name":"app"
unknown-user E invalid user name app for permission checking
denied-write warn failed to apply request|"request":"header:<ID:1 username:\"app\" > put:<key:\"canary\" >","error":"auth: permission denied"
denied-write W failed to apply request "header:<ID:1 username:\"app\" > put:<key:\"canary\" >" with response "" took (1ms) to execute, err is auth: permission denied
stalled warn dropped internal Raft message since receiving buffer is full (overloaded network)
slow-sync W sync duration of 1.5s, expected less than 1s
stalled W failed to send out heartbeat on time (exceeded the 100ms timeout for 5ms, to 1)
stalled W failed to send out heartbeat on time (exceeded the 100ms timeout for 5ms)
forced-new-cluster info forcing restart member
forced-new-cluster I forcing restart of member 1 in cluster 2 at commit index 3
added I added member 1 [http://a:1] to cluster 2
added-learner info added member|"added-peer-id":"1","added-peer-is-learner":true
promoted info promote member|"promoted-member-id":"1"
promoted N promote member 1 in cluster 2
updated info updated member|"updated-remote-peer-id":"1"
updated N updated member 1 [http://a:1] in cluster 2
removed info removed member|"removed-remote-peer-id":"1"
removed I removed member 1 from cluster 2
received-snapshot info applied snapshot
received-snapshot I finished applying incoming snapshot at index 1
defragmented info finished defragmentation
"#;

/// `repo::causes` reads the snapshot.
#[test]
fn each_message_has_its_meaning_and_keeps_its_secrets() {
    let mut causes = BTreeMap::new();
    for case in CASES.trim().lines() {
        let (expected, rest) = case.split_once(' ').unwrap();
        let report = report(match rest.split_once(' ').unwrap() {
            ("-", text) => format!("Jan 02 03:04:05 node etcd[1]: {text}"),
            (level, text) if level.len() == 1 => {
                format!("2026-01-02 03:04:05.000000 {level} | etcdmain: {text}")
            }
            (level, text) => zap(0, level, text),
        });
        let mut kinds =
            [rows(&report["problems"], "kind"), rows(&report["events"], "kind")].concat();
        kinds.extend(report["harmless"].as_object().unwrap().keys().map(|_| "harmless".to_owned()));
        assert_eq!(kinds.first().expect(case), expected, "{case}");
        assert!(!report.to_string().contains("canary"), "{report}");
        let steps = rows(&report["problems"], "nextStep").concat();
        assert!(
            !["member remove", "replace", "empty"].iter().any(|it| steps.contains(it)),
            "{steps}"
        );
        for cause in rows(&report["problems"], "kind") {
            causes.entry(cause.clone()).or_insert(format!("{cause}: {rest}\n"));
        }
    }
    insta::assert_snapshot!("causes", String::from_iter(causes.into_values()));
}

#[test]
fn go_durations_are_read() {
    for (text, seconds) in
        [("1m2.5s", 62.5), ("281.25µs", 0.000_281_25), ("1.000000001s", 1.000_000_001)]
    {
        let report = report(zap(0, "warn", &format!(r#"slow fdatasync|"took":"{text}""#)));
        assert_eq!(report["problems"][0]["longestSeconds"], seconds);
    }
}

#[test]
fn control_characters_are_escaped() {
    let log = zap(0, "info", r#"starting an etcd server|"name":"a\u001b[2J\nb""#)
        + &zap(1, "fatal", r#"failed|"error":"\u001b]0;title\u0007""#);
    let text = explain(&[("a\x1b.log", log)], &[]).ok();
    assert!(text.contains(r"a\u{1b}[2J\nb failed to start"), "{text}");
    assert!(!text.contains(['\x1b', '\x07']));
}
