//! The search of the history for a user who cannot watch all keys.

use crate::editing::harness::on_each_etcd;

/// etcd sends 1,000 revisions at a time. These ranges have no batch, a short one, and full ones.
#[test]
#[ignore = "needs etcd"]
fn search_ends_only_after_the_last_event() {
    on_each_etcd(|run| {
        run("seq -f '/app/%04g: v' 2000 | ekctl import --max-request-bytes 80
            ekctl put /other v; ekctl user add root:pw; ekctl user add u:pw; ekctl role add r
            ekctl user grant-role u r; ekctl role grant-permission r read /app/ --prefix
            ekctl auth enable")
        .ok();
        for compaction in ["true", "ekctl --user root:pw compaction 1 --physical"] {
            run(compaction).ok();
            for (prefix, changes) in [("/app/none", 0), ("/app/001", 10), ("/app/", 2000)] {
                let history = run(&format!("ekctl --user u:pw history --prefix {prefix} -w table"));
                assert_eq!(history.ok().matches("/app/").count(), changes, "{prefix}");
            }
        }
    });
}
