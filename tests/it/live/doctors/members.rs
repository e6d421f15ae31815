//! Member names in `member`, `move-leader` and `--member`.

use crate::support::assertions::assert_has;
use crate::support::tracked_cluster::each_version;

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn names_select_members_through_one_follower() {
    each_version(|cluster| {
        cluster.launch(&[]);
        cluster.shell(&format!("ekctl context add local --endpoints {}", cluster.url(1)));
        let [first, second, third] = [0, 1, 2].map(|at| cluster.id(at));
        let moved = cluster.expect(0, "ekctl move-leader m1");
        assert_has(&moved, &format!("Leadership transferred from {first:x} to {second:x}"));
        cluster.settle();
        assert_eq!(cluster.status(2).leader, second);

        let status = cluster.expect(0, "ekctl endpoint status --member m2");
        assert!(status.starts_with(&format!("{}, {third:x},", cluster.url(2))), "{status}");
        let update = format!("ekctl member update m2 --peer-urls {}", cluster.peer_url(2));
        assert_has(&cluster.expect(0, &update), &format!("{third:x} updated"));
        assert_has(&cluster.expect(128, "ekctl member remove m9"), &format!("m2 ({third:x})"));

        cluster.kill(2);
        assert_has(&cluster.expect(1, "ekctl get k --member m2"), "m2 is unreachable");
        let add = format!("ekctl member add m3 --peer-urls {}", cluster.url(2));
        assert_has(&cluster.expect(1, &add), "names any missing member");
        assert_has(
            &cluster.expect(0, "ekctl member remove m2 --wait 1m"),
            &format!("{third:x} removed"),
        );
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn replacement_does_not_reuse_a_shared_name() {
    each_version(|cluster| {
        cluster.launch(&[]);
        let name = format!("m1-{:x}", cluster.id(2));
        cluster.stop(&[2]);
        cluster.start_with(2, "ETCD_NAME=m1");
        cluster.settle();
        cluster.write();
        cluster.stop(&[2]);
        let add = format!("member add {name} --peer-urls {}", cluster.peer_url(2));
        assert_has(&cluster.expect(0, "ekutl doctor --quorum-lost m0"), &add);
        let report = cluster.doctor(1, 0);
        assert_has(&report, &add);
        // `follow` knows a member by its data directory.
        let report = report.replace(&format!("data of {name}"), "data of m2");
        cluster.follow(&report.replace(&format!("Start {name}"), "Start m2"));
        cluster.assert_recovered();
    });
}
