//! What the check of the exclusions costs the server.

use etcdkit::pb::etcdserverpb::RangeRequest;
use prost::Message;

use crate::editing::harness::EmbeddedServer;
use crate::support::slow_link::{Filter, SlowLink};

/// Returns how many calls of `command` pass `filter`, and what it prints.
fn count(etcd: &EmbeddedServer, command: &str, filter: Filter) -> (usize, String) {
    let link = SlowLink::start(etcd.server.endpoint(), filter);
    let text = etcd.ok(&format!("ETCDCTL_ENDPOINTS={} ekctl {command} 2>&1", link.endpoint));
    (link.calls(), text)
}

#[test]
fn unmatched_exclusions_share_one_scan() {
    // All keys fit in the first page of a scan.
    let scan: Filter = |method, body| {
        let request = RangeRequest::decode(body).unwrap_or_default();
        method == "Range" && request.key == "/app/" && request.limit > 1
    };
    let etcd = EmbeddedServer::with("/app/a=1 /app/b=2 /app/gone=3");
    etcd.ok("ekctl del /app/gone");
    let globs = (0..4).map(|it| format!("--exclude '*.tmp{it}' --exclude name{it} "));
    let flags = String::from_iter(globs) + "--exclude /app/x/ --exclude /other/";
    for (command, scans) in [
        ("export /app/", 2),
        ("del --prefix /app/ --dry-run", 1),
        ("revert --prefix /app/ --rev 3 --dry-run", 4),
        ("export --deleted /app/", 1),
    ] {
        let (calls, text) = count(&etcd, &format!("{command} {flags}"), scan);
        assert_eq!(text.matches("matches no selected key").count(), 10, "{text}");
        assert_eq!(calls, scans, "{command}");
    }
    let (_, text) = count(&etcd, &format!("del --prefix /app/ {flags} --exclude '*b'"), scan);
    assert_eq!((text.lines().last(), etcd.state().as_str()), (Some("1"), "/app/b=2"));
}
