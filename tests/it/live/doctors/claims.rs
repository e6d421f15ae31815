//! What both doctors say about healthy clusters, and during a downgrade.

use crate::live::survey::run_in;
use crate::support::etcd;
use crate::support::layout::Layout;

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn healthy_production_cluster_raises_no_alarm() {
    run_in(Layout::Production, etcd::newest_version(), &[], "doctors.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn downgrade_is_named_until_it_is_cancelled() {
    let version = etcd::newest_version().max("3.5.1");
    run_in(Layout::Production, version, &["--size=1"], "downgrade.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, and takes minutes"]
fn manual_every_version_gives_the_same_results() {
    for (version, _) in etcd::servers() {
        run_in(Layout::Production, version, &[], "doctors.sh");
        if version >= "3.5" {
            run_in(Layout::Simple, version, &[], "downgrade.sh");
        }
    }
}
