//! Runs the same selections on a server and on its snapshot, and compares both with a model.

use std::collections::BTreeMap;

use etcdkit::client::{Client, Config};
use etcdkit::pb::etcdserverpb::RangeRequest;
use serde_json::{Value, json};

use super::harness::{KubernetesSandbox, json_lines};
use crate::support::etcd;
use crate::support::sweep;

/// Each key with the letters of the selections that contain it.
const KEYS: [(&str, &str); 17] = [
    ("/app/", "ab"),
    ("/app/db/host", "ab"),
    ("/app/port", "abc"),
    ("/apple", "a"),
    ("/jobs/nightly", "a"),
    ("/kubernetes.io/pods/shop/web", "cd"),
    ("/registry/clusterroles/shop", ""),
    ("/registry/example.test/policies/shop/p", "cd"),
    ("/registry/health", ""),
    ("/registry/namespaces/shop", "c"),
    ("/registry/namespaces/shop-2", ""),
    ("/registry/other.test/policies/shop/p", "c"),
    ("/registry/pods/shop-2/shop", "d"),
    ("/registry/pods/shop/web", "cd"),
    ("/registry/services/specs/shop/web", "c"),
    ("/tenant/minions/n1", ""),
    ("/tenant/pods/shop/web", "e"),
];
const SELECTIONS: [(char, &str); 5] = [
    (
        'a',
        "--prefix /jobs/ --prefix /app/db/ --prefix /app/ --exact-key /app/port --exact-key /apple",
    ),
    ('b', "/app/ --prefix"),
    ('c', "--namespace shop --exact-key /app/port"),
    ('d', "--resource po,Policy.example.test"),
    ('e', "--k8s-root /tenant --namespace shop"),
];

fn keys_of(records: &[Value]) -> Vec<&str> {
    records.iter().filter_map(|record| record["key"].as_str()).collect()
}

fn leaves(tree: &Value, above: &str) -> Vec<String> {
    let name = format!("{above}{}", tree["name"].as_str().unwrap());
    let below =
        tree["children"].as_array().into_iter().flatten().flat_map(|child| leaves(child, &name));
    (tree["key"] == true).then(|| name.clone()).into_iter().chain(below).collect()
}

fn check_selections(sandbox: &KubernetesSandbox) {
    // These fill more than a page, so that the search for resources has to skip them.
    sandbox.fill((0..300).map(|n| (format!("/registry/events/other/{n}"), String::new())));
    let gone = ["/app/db/host", "/registry/pods/shop/web"];
    sandbox.fill(KEYS.map(|(key, _)| (key.into(), "old".into())));
    sandbox.script("snapshot save old.db");
    sandbox.fill(KEYS.map(|(key, _)| (key.into(), "new".into())));
    sandbox.script(&format!("del {}; del {}; snapshot save new.db", gone[0], gone[1]));
    for (letter, flags) in
        sweep::choose(SELECTIONS, |(_, flags)| [flags.contains("--prefix").to_string()])
    {
        let all = KEYS.iter().filter(|(_, letters)| letters.contains(letter)).map(|(key, _)| *key);
        let (deleted, live): (Vec<_>, Vec<_>) = all.clone().partition(|key| gone.contains(key));
        let both = |command: &str| {
            let line = format!("{command} {flags}");
            [sandbox.ctl(&line), sandbox.utl(&format!("{line} new.db"))]
                .map(|run| json_lines(&run.ok()))
        };
        let events =
            all.clone().flat_map(|key| vec![key; 2 + usize::from(gone.contains(&key))]).collect();
        for (command, expected) in [
            ("export --strict=false", &live),
            ("export --deleted --strict=false", &deleted),
            ("grep -w json ^new$", &live),
            ("history -w k8s-json", &events),
        ] {
            let [online, offline] = both(command);
            assert_eq!(&keys_of(&online), expected, "{command} {flags}");
            assert_eq!(online, offline, "{command} {flags}");
        }
        for tree in both("tree -w json") {
            assert_eq!(leaves(&tree[0], ""), live, "{flags}");
        }
        for top in both("top -w json") {
            assert_eq!(
                top[0]["total"]["live_bytes"],
                live.concat().len() + 3 * live.len(),
                "{flags}"
            );
        }
        let line = format!("diff -w json {flags} old.db");
        for run in [sandbox.ctl(&line), sandbox.utl(&format!("{line} new.db"))] {
            let diff = &json_lines(&run.exits(1).stdout)[0];
            assert_eq!(keys_of(diff["changes"].as_array().unwrap()), Vec::from_iter(all.clone()));
            assert_eq!(
                [&diff["added"], &diff["removed"], &diff["changed"]],
                [0, deleted.len(), live.len()]
            );
        }
    }
    sandbox.ctl("diff new.db --strict").exits(0);
    check_restricted_user(sandbox);
}

fn check_restricted_user(sandbox: &KubernetesSandbox) {
    let lines = ["export", "export --deleted", "tree", "grep new", "history", "diff new.db"]
        .map(|command| format!("{command} --prefix /registry/pods/"));
    let expected = lines.each_ref().map(|line| sandbox.ctl(line).ok());
    sandbox.script(
        "user add root:pw; user add app:pw; role add app; user grant-role app app; \
         role grant-permission app read /registry/ --prefix; auth enable",
    );
    for (line, expected) in lines.iter().zip(expected) {
        assert_eq!(sandbox.ctl(&format!("{line} --user app:pw")).ok(), expected, "{line}");
    }
    assert_eq!(
        sandbox.ctl("get --deleted /registry/p /registry0 --print-value-only --user app:pw").ok(),
        "new\n"
    );
    assert_eq!(
        sandbox.ctl("top --namespace shop --user app:pw -w json").json()["total"]["keys"],
        4
    );
    sandbox
        .ctl("grep new --prefix /registry/ --prefix /tenant/ --user app:pw")
        .exits(2)
        .warns("permission denied");
}

#[test]
fn ekd_and_its_snapshot_match_the_model() {
    check_selections(&KubernetesSandbox::with_ekd(""));
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn etcd_and_its_snapshot_match_the_model() {
    for (_, program) in etcd::servers_where(|version| version != "3.5.1") {
        check_selections(&KubernetesSandbox::with_etcd(&program));
    }
}

#[test]
fn namespace_does_not_download_other_values() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.pipe(&"x".repeat(50_000), "put /registry/pods/other/large").ok();
    sandbox.script("put /registry/pods/shop/web 1");
    sandbox.ctl("export --max-recv-bytes 10000 --max-request-bytes 5000").exits(1);
    let export =
        sandbox.ctl("export --max-recv-bytes 10000 --max-request-bytes 5000 --namespace shop").ok();
    assert_eq!(keys_of(&json_lines(&export)), ["/registry/pods/shop/web"]);
}

#[test]
fn a_tenant_prefix_is_grouped_by_resource() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.script("put /t/configmaps/shop/a 1; put /t/configmaps/shop/b 1; put /t/minions/n1 1; snapshot save s.db");
    for (flags, expected) in [
        ("--by resource --prefix /t/", json!({"configmaps": 2, "nodes": 1})),
        ("--by resource --k8s-root t", json!({"configmaps": 2, "nodes": 1})),
        ("--by namespace --prefix /t/configmaps/", json!({"shop": 2})),
        (
            "--prefix /t/configmaps/ --prefix /t/m",
            json!({"/t/configmaps/shop/": 2, "/t/minions/": 1}),
        ),
    ] {
        let line = format!("top -w json {flags}");
        for top in [sandbox.ctl(&line).json(), sandbox.utl(&format!("{line} s.db")).json()] {
            let groups = top["groups"].as_array().unwrap().iter();
            let groups: BTreeMap<_, _> =
                groups.map(|group| (group["name"].as_str().unwrap(), &group["keys"])).collect();
            assert_eq!(json!(groups), expected, "{flags}");
        }
    }
}

#[test]
fn an_incomplete_selector_never_selects_everything() {
    let sandbox = KubernetesSandbox::with_ekd("");
    for (flags, message) in [
        ("--prefix", "--prefix needs a value"),
        ("--prefix --deleted", "--prefix needs a value"),
        ("k8s.db", "unexpected argument"),
        ("new.ndjson", "pass --out FILE"),
        ("--prefix /app/ saved", "pass --out FILE"),
        ("--exact-key=", "must not be empty"),
        ("--namespace=", "takes a name"),
        ("--resource pods/web", "takes a name"),
        ("--namespace shop --prefix app/", "outside the Kubernetes root"),
    ] {
        assert_eq!(sandbox.ctl(&format!("export {flags}")).exits(128).warns(message).stdout, "");
    }
    sandbox.utl("diff --rev-a 300 k8s.db k8s.db --prefix").exits(2).warns("--prefix needs a value");
}

#[test]
fn export_names_each_flag_that_matches_nothing() {
    let sandbox = KubernetesSandbox::new();
    for (flags, term) in [
        ("--prefix /registry/pods/ --prefix /registry/pdos/", r#"prefix "/registry/pdos/""#),
        ("--namespace shop-gudido,typo", r#"namespace "typo""#),
        ("--resource po,secrtes", r#"resource "secrtes""#),
    ] {
        let run = sandbox.utl(&format!("export {flags} k8s.db")).exits(0);
        assert_eq!(run.stderr, format!("warning: no exported key matches the {term}\n"));
        sandbox.utl(&format!("export {flags} --strict k8s.db")).exits(1);
    }
    let line = "export --prefix /reg --namespace shop-gudido --resource po,cm --strict k8s.db";
    assert_eq!(sandbox.utl(line).exits(0).stderr, "");
}

#[test]
fn a_damaged_secret_stays_hidden_under_a_custom_root() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let truncated = r#"{"kind":"Secret","apiVersion":"v1","data":{"password":"aHVudGVyMg=="}"#;
    sandbox.pipe(truncated, "put /t/secrets/shop/db").ok();
    sandbox.script("snapshot save s.db");
    for command in [
        "grep password",
        "history --decode",
        "history -w k8s-json",
        "diff --rev-a 1 --values",
        "diff --rev-a 1 --values -w json",
    ] {
        let line = format!("{command} --k8s-root /t --namespace shop");
        for run in [sandbox.ctl(&line), sandbox.utl(&format!("{line} s.db"))] {
            let stdout = run.warns("the Secret is not in a known format").stdout;
            assert!(!stdout.contains("aHVudGVy"), "{line}: {stdout}");
        }
    }
}

#[test]
fn ekutl_prints_yaml() {
    let sandbox = KubernetesSandbox::new();
    for command in ["top", "tree", "diff --rev-a 300", "export --out e"] {
        let [json, yaml] = ["json", "yaml"].map(|format| {
            sandbox.utl(&format!("{command} k8s.db --resource cm -w {format}")).stdout
        });
        assert_eq!(
            [serde_saphyr::from_str::<Value>(&yaml).unwrap()],
            json_lines(&json)[..],
            "{command}"
        );
    }
}

#[tokio::test]
async fn pages_stay_full_across_prefix_boundaries() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let keys: Vec<_> = (0..5000).map(|n| format!("k/{n:04}")).collect();
    sandbox.fill(keys.iter().map(|key| (key.clone(), String::new())));
    let endpoints = vec![sandbox.endpoint().to_owned()];
    let client = Client::new(Config { endpoints, ..Config::default() }).unwrap();
    for size in [70, 100] {
        let range = RangeRequest { key: "k/".into(), range_end: "k0".into(), ..Default::default() };
        let (mut pages, mut left) = (client.pages(range, Some(size as i64)).unwrap(), keys.len());
        for expected in keys.chunks(size) {
            let page = pages.next().await.unwrap().unwrap();
            assert_eq!((page.count, page.more), (left as i64, left > size));
            assert!(page.kvs.iter().map(|pair| &pair.key).eq(expected));
            left -= expected.len();
        }
        assert_eq!(pages.next().await.unwrap(), None);
    }
}
