//! S3 services that refuse requests, or differ from MinIO. Each is imitated by one rule.

use http::Method;
use http::request::Parts;

use super::harness::{Setup, put};
use super::mock_s3::{MockS3, parameter};
use crate::support::sweep;

/// Returns a backup on S3 whose chain N begins at revision N + 1, where `a` has the value N + 1.
fn with_chains(count: usize) -> (Setup, MockS3) {
    let mut setup = Setup::new();
    let s3 = MockS3::start(&mut setup);
    setup.run(&format!("for n in $(seq 2 {}); do ekctl put a $n; once --full; done", count + 1));
    (setup, s3)
}

fn reads_chain(request: &Parts, number: u8) -> bool {
    request.method == Method::GET && request.uri.path().contains(&format!("/chain-{number:08}-"))
}

fn is_deletion(request: &Parts) -> bool {
    request.method == Method::DELETE || parameter(request, "delete").is_some()
}

#[test]
fn an_unreadable_chain_affects_only_itself() {
    let (setup, s3) = with_chains(4);
    let refusals = [(403, "InvalidObjectState"), (400, "KMS.DisabledException")];
    for refusal in sweep::last_or_all(refusals) {
        s3.set_rule(move |request| reads_chain(request, 1).then_some(refusal));
        setup.run("ekctl put b 1; once");
        setup.assert_equals_server("$B", 0);
        setup.assert_equals_server("$B@3", 3);
        setup.expect(1, "ekutl backup restore $B --chain 1 --out x", refusal.1);
        // The next chain's snapshot has this revision too.
        setup.assert_equals_server("$B@2", 2);
        setup.expect(1, "ekutl backup list $B", "cannot be read");
        setup.expect(1, "ekutl backup verify $B", refusal.1);
        setup.expect(0, "ekutl backup verify $B --chain 2", "No problems found");
    }
    setup.expect(0, "ekutl backup prune $B --keep 1", "stays: chain-00000001");
    s3.set_rule(|_| None);
    assert_eq!(setup.json("ekutl backup verify $B")["chains"].as_array().unwrap().len(), 2);
    setup.assert_equals_server("$B@2", 2);
}

#[test]
fn list_reports_an_archived_snapshot() {
    let (setup, s3) = with_chains(2);
    // By default, a lifecycle rule archives only the objects of at least 128 KB.
    s3.set_rule(|request| {
        let is_archived = reads_chain(request, 1) && request.uri.path().contains("snapshot");
        is_archived.then_some((403, "InvalidObjectState"))
    });
    setup.expect(1, "ekutl backup list $B --strict", "InvalidObjectState");
    setup.expect(0, "ekutl backup list $B --strict --chain 2", "No file is missing");
}

#[test]
fn a_failure_of_the_whole_service_is_not_damage() {
    let (setup, s3) = with_chains(3);
    let before = s3.objects();
    s3.set_rule(|request| reads_chain(request, 2).then_some((409, "OperationAborted")));
    setup.expect(2, "ekutl backup verify $B", "OperationAborted");
    setup.expect(1, "ekutl backup prune $B --keep 1", "OperationAborted");
    setup.expect(0, "ekutl backup verify $B --chain 3", "No problems found");
    assert_eq!(s3.objects(), before);

    let mut is_expired = false;
    s3.set_rule(move |request| {
        is_expired |= request.uri.path().ends_with(".zst");
        is_expired.then_some((400, "ExpiredToken: The token old-session-token has expired."))
    });
    setup.expect(
        2,
        "AWS_SESSION_TOKEN=old-session-token ekutl backup verify $B",
        "400 Bad Request (ExpiredToken): The token [hidden] has expired.",
    );
}

#[test]
fn verify_of_the_newest_chain_does_not_grow_with_the_backup() {
    let (setup, s3) = with_chains(3);
    let count_requests = |newest: &str| {
        s3.take_requests();
        let listing = setup.json("ekutl backup verify $B --newest");
        assert!(listing["chains"][0]["name"].as_str().unwrap().starts_with(newest));
        s3.take_requests().len()
    };
    let few = count_requests("chain-00000003");
    setup.run("for n in 5 6 7; do ekctl put a $n; once --full; done");
    assert_eq!(count_requests("chain-00000006"), few);
    setup.expect(128, "ekutl backup verify $B --newest --chain 1", "either");
}

#[test]
fn a_denied_prune_changes_nothing() {
    let (setup, s3) = with_chains(2);
    let before = s3.objects();
    // A bulk delete reports a denial with the status 200.
    let denial = |request: &Parts| {
        let status = if request.method == Method::POST { 200 } else { 403 };
        is_deletion(request).then_some((status, "AccessDenied"))
    };
    s3.set_rule(denial);
    s3.take_requests();
    setup.expect(1, "ekutl backup prune $B --keep 1", "AccessDenied");
    assert!(!s3.take_requests().iter().any(|request| request.starts_with("PUT")));

    // A policy can protect some names and not others.
    s3.set_rule(move |request| denial(request).filter(|_| !request.uri.path().ends_with("probe")));
    setup.expect(1, "ekutl backup prune $B --keep 1", "AccessDenied");
    assert_eq!(s3.objects(), before);
}

#[test]
fn prune_works_without_bulk_deletes() {
    let (setup, s3) = with_chains(2);
    s3.set_rule(|request| parameter(request, "delete").map(|_| (400, "NotImplemented")));
    setup.expect(0, "ekutl backup prune $B --keep 1", "Removed 1 chain");
    assert!(!s3.objects().keys().any(|key| key.contains("chain-00000001")));
    setup.assert_equals_server("$B", 3);
}

#[test]
fn uploads_get_a_checksum_if_object_lock_needs_one() {
    let (setup, s3) = with_chains(0);
    s3.set_rule(|request| {
        (request.method == Method::PUT && !request.headers.contains_key("x-amz-checksum-sha256"))
            .then_some((400, "InvalidRequest: Content-MD5 OR x-amz-checksum- header is required"))
    });
    setup.run("ekctl put a 2; once");
    setup.assert_equals_server("$B", 2);
    // Object Lock protects versions. A deletion that names none succeeds, and hides the object.
    setup.expect(0, "once --full; ekutl backup prune $B --keep 1", "Removed 1 chain");
    // This snapshot needs a multipart upload.
    (0..9).for_each(|_| _ = setup.write(vec![put("large", &"x".repeat(1 << 20), 0)]));
    setup.run("ekctl snapshot save s3://bucket/large; ekutl verify s3://bucket/large");

    s3.set_rule(|request| parameter(request, "uploadId").map(|_| (403, "AccessDenied")));
    setup.expect(1, "ekctl snapshot save s3://bucket/other", "could not be aborted");

    // The request that aborts an upload has no encryption headers.
    s3.set_rule(|request| {
        let is_encrypted = request.headers.contains_key("x-amz-server-side-encryption");
        let is_refused = request.method == Method::PUT || is_deletion(request) && is_encrypted;
        is_refused.then_some((400, "InvalidArgument"))
    });
    let save = "AWS_SERVER_SIDE_ENCRYPTION=AES256 ekctl snapshot save s3://bucket/other";
    assert!(!setup.expect(1, save, "InvalidArgument").contains("aborted"));
}

#[test]
fn a_rejected_condition_falls_back_to_plain_writes() {
    let (setup, s3) = with_chains(0);
    s3.set_rule(|request| request.headers.get("if-none-match").map(|_| (501, "NotImplemented")));
    setup.expect(0, "once; ekctl put a 2; ekctl put a 3; once", "no-conditional-writes");
    setup.run("ekutl backup list $B --strict");
    setup.assert_equals_server("$B@2", 2);
}

#[test]
fn a_conflict_without_an_object_is_not_another_writer() {
    let (setup, s3) = with_chains(1);
    let mut is_refused = false;
    s3.set_rule(move |request| {
        request.headers.get("if-none-match")?;
        is_refused = !is_refused;
        is_refused.then_some((409, "ConditionalRequestConflict"))
    });
    let output = setup.expect(0, "ekctl put a 3; once", "revision 3 in chain-00000001");
    assert!(!output.contains("another process"), "{output}");
    setup.assert_equals_server("$B", 3);
}

#[test]
fn keys_that_are_limited_to_the_prefix_can_record_and_restore() {
    let (setup, s3) = with_chains(0);
    let mut written = Vec::new();
    // Such keys cannot tell a missing object from a forbidden one.
    s3.set_rule(move |request| {
        let path = request.uri.path().to_owned();
        let is_allowed = match parameter(request, "prefix") {
            Some(prefix) => prefix.starts_with("etcd/"),
            None if request.method == Method::GET => written.contains(&path),
            None => {
                written.push(path);
                true
            }
        };
        (!is_allowed).then_some((403, "AccessDenied"))
    });
    setup.run("ekctl put a 2; once; ekutl snapshot restore $B --data-dir restored");
    setup.assert_equals_server("restored", 2);
    setup.assert_equals_server("$B@2", 2);
    setup.expect(1, "ekutl get a s3://bucket/other", "AccessDenied");
}

#[test]
fn wrong_settings_are_named() {
    let (setup, s3) = with_chains(0);
    let virtual_host = "AWS_VIRTUAL_HOSTED_STYLE_REQUEST=true ekctl backup run s3://other/bucket";
    setup.expect(1, virtual_host, "the endpoint is an IP address");
    for endpoint in ["http://127.0.0.1:99999", "$AWS_ENDPOINT_URL#a"] {
        let list = format!("AWS_ENDPOINT_URL={endpoint} ekutl backup list $B");
        setup.expect(2, &list, "must have the form");
    }
    assert_eq!(s3.take_requests(), [""; 0]);
    s3.set_rule(|_| Some((301, "PermanentRedirect")));
    setup.expect(1, "ekctl snapshot save s3://bucket/s.db", "set AWS_REGION=basement-1");
    setup.expect(1, "ekctl backup run $B", "set AWS_REGION=basement-1");
    for name in ["s.db", "s.json"] {
        let serve = format!("ekd run --from s3://bucket/{name} -- true");
        setup.expect(1, &serve, "set AWS_REGION=basement-1");
    }
}

#[test]
fn a_redirect_is_not_followed() {
    let (setup, s3) = with_chains(0);
    for status in [302, 307, 308] {
        s3.set_rule(move |_| Some((status, "")));
        setup.expect(2, "ekutl backup list $B", "redirects are not followed");
        assert_eq!(s3.take_requests(), ["GET /bucket/etcd/etcdkit-latest"]);
    }
}

#[test]
fn a_404_from_a_proxy_is_not_a_missing_file() {
    let (setup, s3) = with_chains(2);
    let mut is_down = false;
    s3.set_rule(move |request| {
        is_down |= request.uri.path().ends_with(".zst");
        is_down.then_some((404, ""))
    });
    setup.expect(2, "ekutl backup verify $B --chain 2", "404 Not Found");
    s3.set_rule(|request| request.uri.path().ends_with("/head").then_some((404, "")));
    setup.expect(2, "ekutl backup list $B", "404 Not Found");
}

#[test]
fn a_service_whose_404_has_no_code_works() {
    let (setup, s3) = with_chains(2);
    let objects = s3.objects();
    s3.set_rule(move |request| {
        let key = request.uri.path().strip_prefix("/bucket/").unwrap_or_default();
        let is_missing = match request.method {
            Method::GET => !key.is_empty() && !objects.contains_key(key),
            Method::DELETE => !objects.contains_key(key),
            _ => request.method == Method::POST,
        };
        is_missing.then_some((404, ""))
    });
    setup.expect(0, "ekutl backup prune $B --keep 1", "Removed 1 chain");
    assert!(!s3.objects().keys().any(|key| key.contains("chain-00000001")));
    setup.assert_equals_server("$B", 3);
}

#[test]
fn a_file_that_appears_after_a_denial_is_read() {
    let (setup, s3) = with_chains(1);
    let mut is_denied = false;
    // Keys that are limited to the prefix get this if they ask just before the file is written.
    s3.set_rule(move |request| {
        request.uri.path().strip_suffix("/head")?;
        is_denied = !is_denied;
        is_denied.then_some((403, "AccessDenied"))
    });
    setup.expect(0, "ekutl backup verify $B", "No problems found");
}

#[test]
fn an_unreadable_prune_marker_does_not_block_the_backup() {
    let (setup, s3) = with_chains(3);
    s3.set_rule(|request| reads_chain(request, 1).then_some((400, "KMS.DisabledException")));
    setup.expect(0, "ekutl backup prune $B --keep 1", "Removed 1 chain");
    let mut is_replaced = false;
    s3.set_rule(move |request| {
        let is_marker = request.uri.path().ends_with("/etcdkit-pruned");
        is_replaced |= is_marker && request.method == Method::PUT;
        (is_marker && !is_replaced || reads_chain(request, 1))
            .then_some((400, "KMS.DisabledException"))
    });
    setup.run("ekctl put a 5; once");
    setup.assert_equals_server("$B", 5);
    setup.expect(1, "ekutl backup list $B", "is missing, or was pruned");
    setup.run("ekutl backup prune $B --keep 1");
    let listing = setup.expect(1, "ekutl backup list $B", "cannot be read");
    assert!(!listing.contains("is missing"), "{listing}");
}

#[test]
fn list_requests_one_byte_of_each_snapshot() {
    let (setup, s3) = with_chains(2);
    s3.set_rule(|request| {
        let is_whole =
            request.uri.path().ends_with(".zst") && !request.headers.contains_key("range");
        is_whole.then_some((403, "AccessDenied"))
    });
    s3.take_requests();
    setup.run("ekutl backup list $B --strict");
    assert_eq!(s3.take_requests().iter().filter(|it| it.ends_with(".zst")).count(), 2);
    s3.set_rule(|request| request.headers.contains_key("range").then_some((501, "NotImplemented")));
    setup.run("ekutl backup list $B --strict");
}

#[test]
fn empty_object_does_not_hide_a_backup_of_the_same_name() {
    let (setup, s3) = with_chains(1);
    for name in ["etcd", "other"] {
        s3.add_empty_object(name);
    }
    setup.expect(0, "ekutl snapshot restore $B --data-dir new", "restored revision 2");
    setup.expect(1, "ekutl snapshot restore s3://bucket/other --data-dir x", "found 0 bytes");
}
