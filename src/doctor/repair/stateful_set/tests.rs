//! The templates that the tests on a real node do not cover.

use super::*;
use crate::base::container::manifest::Manifest;
use crate::base::container::recorded;
use crate::doctor::repair::{
    ClusterRestore, CommandRoute, MemberIdentity, MemberPresence, MemberState, Repair,
    RepairMember, Replace,
};

fn pod(owner: &str, container: &Value) -> Pod {
    let metadata = json!({"ownerReferences": [{"kind": owner, "name": "etcd"}]});
    let document = json!({"metadata": metadata, "spec": {"containers": [container]}});
    Pod { manifest: Manifest::from_document(&document).unwrap().into(), ..Pod::default() }
}

#[test]
fn managed_member_gets_no_membership_commands() {
    for (owner, container, is_managed) in [
        ("EtcdCluster", json!({"command": ["etcd"]}), true),
        ("ReplicaSet", json!({"image": "bitnamilegacy/etcd:3.5"}), true),
        ("ReplicaSet", json!({"command": ["/scripts/setup.sh"]}), true),
        ("ReplicaSet", json!({"command": ["sh", "-c", "etcdctl member add a\nexec etcd"]}), true),
        ("ReplicaSet", json!({"command": ["sh", "-c", "exec etcd --name $HOSTNAME"]}), false),
        ("ReplicaSet", json!({"command": ["/usr/local/bin/etcd"]}), false),
    ] {
        let member = RepairMember {
            identity: MemberIdentity::new(None, &[], false),
            site: site(&pod(owner, &container), None),
            state: Default::default(),
        };
        let plan = Repair::Replace(Replace { add: vec![member], ..Replace::default() }).plan();
        assert_eq!(format!("{plan:?}").contains("AddLearner"), !is_managed, "{container}");
    }
}

#[test]
fn cluster_state_changes_where_the_template_sets_it() {
    for (container, expected) in [
        (json!({"args": ["--name=a"]}), "ETCD_INITIAL_CLUSTER_STATE=existing"),
        (
            json!({"args": ["--initial-cluster-state=new"]}),
            r#"/args/0","value":"--initial-cluster-state=existing""#,
        ),
        (
            json!({"command": ["etcd", "--initial-cluster-state", "new"]}),
            r#"/command/2","value":"existing""#,
        ),
        (json!({"env": [{"name": "A"}, {"name": STATE_VARIABLE, "value": "new"}]}), "/env/1"),
        (json!({"args": ["--initial-cluster-state=existing"]}), "unnecessary"),
        (json!({"args": ["--config-file=/etcd.yaml"]}), "by hand"),
        (json!({"args": ["sh", "-c", "etcd --initial-cluster-state new"]}), "by hand"),
    ] {
        let pod = pod("StatefulSet", &container);
        let spec =
            StatefulSetSpec { template: Manifest::clone(&pod.manifest), ..Default::default() };
        let set = StatefulSet { spec, pod, name: "etcd".into() };
        let found = match set.state_change() {
            StateChange::Commands { apply, .. } => apply,
            StateChange::Unnecessary => "unnecessary".to_owned(),
            StateChange::ByHand => "by hand".to_owned(),
        };
        assert!(found.contains(expected), "{container}: {found}");
    }
}

#[test]
fn recorded_stateful_set_gives_the_claim_the_replicas_and_the_strategy() {
    let pod = recorded::pod("etcd-1");
    assert_eq!(DataPersistence::of_pod(&pod, Some("/data".as_ref())), DataPersistence::Lasting);
    assert_ne!(DataPersistence::of_pod(&pod, Some("/tmp".as_ref())), DataPersistence::Lasting);
    assert_ne!(
        DataPersistence::of_pod(&recorded::pod("no-secret"), None),
        DataPersistence::Lasting
    );
    let set = StatefulSet { pod, name: "etcd".into(), spec: recorded::stateful_set().spec };
    assert_eq!(set.claims(), ["data-etcd-1"]);
    assert!(format!("{:?}", set.stop()).contains("--replicas=0"));
    assert!(format!("{:?}", set.start()).contains("--replicas=3"));
    // A patch must restore these two values exactly.
    assert_eq!(
        json!(set.spec.update_strategy),
        json!({"rollingUpdate": {"partition": 0}, "type": "RollingUpdate"})
    );
    let source = json!({"fieldRef": {"apiVersion": "v1", "fieldPath": "metadata.name"}});
    assert_eq!(
        json!(set.spec.template.spec.containers[0].env),
        json!([{"name": "POD", "valueFrom": source}])
    );
}

fn printed(presence: MemberPresence, repair: impl Fn(RepairMember) -> Repair<'static>) -> String {
    let set = StatefulSet {
        pod: recorded::pod("etcd-1"),
        name: "etcd".into(),
        spec: recorded::stateful_set().spec,
    };
    let member = RepairMember {
        identity: MemberIdentity::new(Some("etcd-1"), &[], false),
        site: Site { deployment: Deployment::StatefulSet(Box::new(set)), ..Site::default() },
        state: MemberState { presence, ..MemberState::default() },
    };
    let plan = repair(member).plan().finish(&|_, _| CommandRoute::default());
    Vec::from_iter(plan.steps().flat_map(|it| it.commands.clone())).join("\n")
}

#[test]
fn running_pod_is_saved_and_compared_instead_of_stopped() {
    let remove = |member| {
        Repair::Replace(Replace { remove: vec![(member, "1".into())], ..Replace::default() })
    };
    assert!(
        printed(MemberPresence::Down, remove)
            .starts_with("ekctl member remove 1 --wait=1m --if-safe")
    );
    let plan = printed(MemberPresence::Answers, remove);
    let expected = [
        "ekctl snapshot save backup-etcd-1.db --force",
        "ekctl diff backup-etcd-1.db --removed --force",
        "ekctl status --can-stop 1 --wait=20s",
        "ekctl member remove 1 --wait=1m",
    ];
    assert!(plan.lines().map(str::trim).take(4).eq(expected), "{plan}");
}

#[test]
fn restore_leaves_the_revision_to_the_doctor_of_the_volume() {
    let plan = printed(MemberPresence::Down, |member| {
        Repair::Restore(Box::new(ClusterRestore {
            member,
            salvage: None,
            token: None,
            bump: 1000,
            revision: 1,
            lacks_wal: false,
            others: Vec::new(),
        }))
    });
    assert!(plan.trim().ends_with("ekctl doctor --compare-hashes"), "{plan}");
}
