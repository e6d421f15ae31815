//! Tests that every command takes the same selection, and reports one that matches nothing.

use std::collections::BTreeMap;

use serde_json::json;

use super::harness::{KubernetesSandbox, json_lines};
use crate::support::etcd;
use crate::support::sweep;

/// The keys of one API server, relative to its root. Each has its resource and its namespace.
const OBJECTS: [(&str, &str, &str); 12] = [
    (
        "apiextensions.k8s.io/customresourcedefinitions/widgets.a.test",
        "customresourcedefinitions.apiextensions.k8s.io",
        "",
    ),
    ("b.test/services/shop/web", "services.b.test", "shop"),
    ("b.test/widgets/global", "widgets.b.test", ""),
    ("configmaps/shop/a", "configmaps", "shop"),
    ("csinodes/n1.a.test", "csinodes", ""),
    ("minions/n1.a.test", "nodes", ""),
    ("namespaces/shop", "namespaces", ""),
    ("pods/jobs/web", "pods", "jobs"),
    ("pods/shop-2/web", "pods", "shop-2"),
    ("pods/shop/web", "pods", "shop"),
    ("services/endpoints/shop/web", "endpoints", "shop"),
    ("services/specs/shop/web", "services", "shop"),
];

fn fill(sandbox: &KubernetesSandbox, root: &str) {
    sandbox.fill(OBJECTS.map(|(key, resource, _)| (format!("{root}{key}"), resource.into())));
}

/// Returns the keys that `--namespace shop` selects.
fn shop(root: &str) -> Vec<String> {
    let objects =
        OBJECTS.iter().filter(|(key, _, name)| *name == "shop" || *key == "namespaces/shop");
    objects.map(|(key, ..)| format!("{root}{key}")).collect()
}

fn keys(ndjson: &str) -> Vec<String> {
    json_lines(ndjson).iter().filter_map(|line| Some(line["key"].as_str()?.to_owned())).collect()
}

#[test]
fn roots_of_several_segments_are_grouped_correctly() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let roots = [
        "/sites/us.test/",
        "/sites/eu/",
        "/a.test/b.test/",
        "/x/y.test/k8s/",
        "/k/events/",
        "/registry/t1/",
    ];
    roots.iter().for_each(|root| fill(&sandbox, root));
    sandbox.script("snapshot save s.db");
    let mut by_resource = BTreeMap::new();
    let mut by_namespace = BTreeMap::new();
    for (_, resource, namespace) in OBJECTS {
        *by_resource.entry(resource).or_insert(0) += 1;
        let namespace = if namespace.is_empty() { "(cluster-scoped)" } else { namespace };
        *by_namespace.entry(namespace).or_insert(0) += 1;
    }
    let groups = |flags: &str| {
        let line = format!("top -w json --limit 0 {flags}");
        let [online, offline] =
            [sandbox.ctl(&line), sandbox.utl(&format!("{line} s.db"))].map(|run| {
                let top = run.json();
                let groups = top["groups"].as_array().unwrap().iter();
                json!(BTreeMap::from_iter(
                    groups.map(|it| (it["name"].as_str().unwrap(), &it["keys"]))
                ))
            });
        assert_eq!(online, offline, "{flags}");
        online
    };
    for root in sweep::choose(roots, |root| [root.matches('/').count().to_string()]) {
        for prefix in [root, root.trim_end_matches('/')] {
            assert_eq!(
                groups(&format!("--prefix {prefix} --by namespace")),
                json!(by_namespace),
                "{prefix}"
            );
        }
        assert_eq!(groups(&format!("{root} --by resource")), json!(by_resource), "{root}");
        assert_eq!(
            groups(&format!("{root}services/ --by namespace")),
            json!({"shop": 2}),
            "{root}"
        );
        assert_eq!(keys(&sandbox.ctl(&format!("export {root} --namespace shop")).ok()), shop(root));
    }
    assert_eq!(
        groups("/sites/eu/b.test/ --by resource"),
        json!({"services.b.test": 1, "widgets.b.test": 1})
    );
    let doubled: BTreeMap<_, _> =
        by_namespace.iter().map(|(name, keys)| (name, 2 * keys)).collect();
    assert_eq!(groups("/sites/ --by namespace"), json!(doubled));
}

fn check_get_watch_and_del(sandbox: &KubernetesSandbox) {
    fill(sandbox, "/registry/");
    fill(sandbox, "/sites/us.test/");
    sandbox.script("put /other 1; put /registry/pods/shop/web again; snapshot save s.db");
    let selected = shop("/registry/");
    // The server answers the same question for a range that has only these keys.
    for flags in [
        "",
        "--limit 2",
        "--keys-only --order DESCEND --limit 2",
        "--sort-by VERSION --order DESCEND --limit 1",
        "--sort-by VALUE --order ASCEND --keys-only",
        "--count-only",
        "--max-mod-rev 1",
        "--consistency s",
    ] {
        let expected = sandbox.ctl(&format!("get /registry/pods/ --prefix {flags} -w json")).json();
        let line = format!("get --resource po {flags} -w json");
        assert_eq!(sandbox.ctl(&line).json(), expected, "{flags}");
        if flags != "--consistency s" {
            let mut offline = sandbox.utl(&format!("{line} s.db")).json();
            offline["header"] = expected["header"].clone();
            assert_eq!(offline, expected, "{flags}");
        }
    }
    assert_eq!(keys(&sandbox.ctl("get --namespace shop -w ndjson").ok()), selected);
    assert_eq!(keys(&sandbox.utl("get --namespace shop -w ndjson s.db").ok()), selected);
    let narrowed = "get /registry/pods/ --prefix --namespace shop --print-value-only";
    assert_eq!(sandbox.ctl(narrowed).ok(), "again\n");

    let events = sandbox.ctl("watch --namespace shop --resource pods --rev 1 --count 2").ok();
    assert_eq!(events, "PUT\n/registry/pods/shop/web\npods\nPUT\n/registry/pods/shop/web\nagain\n");
    let current = sandbox.ctl("watch --namespace shop --initial --count 6 -w k8s-json").ok();
    assert_eq!(keys(&current), selected);

    let all = || keys(&sandbox.ctl("export").ok());
    let mut expected = all();
    assert_eq!(
        Vec::from_iter(sandbox.ctl("del --namespace shop --dry-run").ok().lines()),
        selected
    );
    assert_eq!(all(), expected);
    let before = sandbox.ctl("get x -w json").json()["header"]["revision"].as_i64().unwrap();
    let deleted = sandbox.ctl("del --namespace shop --prev-kv -w json").json();
    assert_eq!(deleted["header"]["revision"], before + 1);
    assert_eq!(deleted["prev_kvs"].as_array().unwrap().len(), selected.len());
    assert_eq!(sandbox.ctl("del /sites/us.test/ --prefix --namespace shop").ok(), "6\n");
    expected.retain(|key| !selected.contains(key) && !shop("/sites/us.test/").contains(key));
    assert_eq!(all(), expected);
    sandbox.script("snapshot save later.db");
    assert_eq!(keys(&sandbox.ctl("get --namespace shop --deleted -w ndjson").ok()), selected);
    assert_eq!(
        keys(&sandbox.utl("get --namespace shop --deleted -w ndjson later.db").ok()),
        selected
    );
}

#[test]
fn get_watch_and_del_select_objects() {
    check_get_watch_and_del(&KubernetesSandbox::with_ekd(""));
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn get_watch_and_del_select_objects_in_etcd() {
    for (_, program) in etcd::servers_where(|version| version != "3.5.1") {
        check_get_watch_and_del(&KubernetesSandbox::with_etcd(&program));
    }
}

#[test]
fn del_covers_more_resources_than_one_transaction_holds() {
    let sandbox = KubernetesSandbox::with_ekd("");
    for namespace in ["shop", "other"] {
        sandbox
            .fill((0..200).map(|n| (format!("/registry/a.test/r{n}/{namespace}/x"), "v".into())));
    }
    assert_eq!(sandbox.ctl("del --namespace shop").ok(), "200\n");
    assert_eq!(sandbox.ctl("get /registry/ --prefix --count-only").ok(), "200\n");
}

#[test]
fn an_ambiguous_selection_deletes_nothing() {
    let sandbox = KubernetesSandbox::with_ekd("");
    fill(&sandbox, "/registry/");
    for flags in [
        "--namespace shop --prefix",
        "--namespace shop /registry/pods/",
        "--namespace shop /registry/a /registry/z",
        "--namespace shop /registry/ --from-key",
        "--namespace shop --if-rev 2",
        "--namespace=",
        "--k8s-root /t /registry/ --prefix",
        "--k8s-root /t /registry/pods/shop/web",
        "--k8s-root /registry / --prefix",
        "--k8s-root /registry /registry/ --from-key",
        "--k8s-root /registry /registry/ /t",
    ] {
        sandbox.ctl(&format!("del {flags}")).exits(128);
    }
    let without_slash = sandbox.ctl("del /registry --prefix --k8s-root /registry");
    without_slash.exits(128).warns("must start with /registry/");
    sandbox.pipe("\ndel /registry/ --prefix --namespace shop\n\n\n", "txn").exits(3);
    assert_eq!(keys(&sandbox.ctl("export").ok()).len(), OBJECTS.len());
}

#[test]
fn del_keeps_a_root_that_has_the_name_of_a_resource() {
    let sandbox = KubernetesSandbox::with_ekd("");
    // The last key also has the shape of an Event under the root `/k/`.
    sandbox.script(
        "put /k/events/events/shop/e v; put /k/events/pods/shop/web v; \
         put /k/events/ranges/serviceips v; snapshot save s.db",
    );
    let get = "get /k/ --prefix --resource events -w ndjson";
    assert_eq!(keys(&sandbox.ctl(get).ok()), keys(&sandbox.utl(&format!("{get} s.db")).ok()));
    sandbox.ctl("del /k/ --prefix --resource events").exits(1).warns("is ambiguous");
    assert_eq!(keys(&sandbox.ctl("export").ok()).len(), 3);
    assert_eq!(sandbox.ctl("del --k8s-root /k/events --resource events").ok(), "1\n");
}

#[test]
fn del_tells_resources_of_the_same_name_apart() {
    let sandbox = KubernetesSandbox::with_ekd("");
    fill(&sandbox, "/registry/");
    assert_eq!(sandbox.ctl("del --resource pods.metrics.k8s.io").ok(), "0\n");
    sandbox.script("put /registry/deployments/shop/other x");
    for group in ["batch", "metrics.k8s.io"] {
        assert_eq!(sandbox.ctl(&format!("del --resource deployments.{group}")).ok(), "0\n");
    }
    assert_ne!(sandbox.ctl("del --resource deployments.apps").ok(), "0\n");
    sandbox
        .ctl("del --resource svc --dry-run")
        .exits(0)
        .warns("several API groups: services, services.b.test");
    sandbox.ctl("del --resource svc").exits(5).warns("several API groups");
    let built_in = sandbox.ctl("del /registry/services/ --prefix --resource svc");
    assert_eq!(built_in.stderr, "");
    assert_eq!(built_in.ok(), "1\n");
}

#[test]
fn read_only_commands_take_a_bare_prefix_and_any_input() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.script("put /app/color green; put /jobs/a green; backup run backups --once");
    std::fs::create_dir(sandbox.path("snapshots")).unwrap();
    sandbox.script("snapshot save snapshots/s.db");
    for command in ["export", "grep green", "tree", "top"] {
        let expected = sandbox.ctl(&format!("{command} --prefix /app/")).ok();
        assert!(expected.contains("color") && !expected.contains("jobs"), "{expected}");
        if command != "top" {
            assert_eq!(sandbox.ctl(&format!("{command} /app/")).ok(), expected);
        }
        let inputs = ["snapshots/s.db", "snapshots", "backups", "backups@latest"];
        for (input, selection) in sweep::pairs(inputs, ["/app/", "/app/ --prefix"]) {
            let output = sandbox.utl(&format!("{command} {selection} {input}")).ok();
            assert!(output.contains("color") && !output.contains("jobs"), "{output}");
        }
    }
    assert_eq!(sandbox.ctl("top /app/ -w json").json()["total"]["keys"], 1);
    sandbox.ctl("diff /app/ --prefix backups").exits(0);
    sandbox.ctl("diff /app/ backups").exits(0);
    for run in
        [sandbox.ctl("diff /app/ --rev-a 1"), sandbox.utl("diff /app/ --rev-a 1 snapshots/s.db")]
    {
        assert!(run.exits(1).stdout.starts_with("+ /app/color\n1 added"));
    }
    sandbox.utl("k8s audit /registry/pods/ k8s.db").exits(0);
    sandbox.utl("top k8s.db k8s.db").exits(128).warns("unexpected argument");
    for file in ["missing.snap", "snapshots", "typo"] {
        sandbox.ctl(&format!("diff {file} snapshots/s.db")).exits(2).warns("unexpected argument");
    }
}

#[test]
fn a_selection_without_keys_is_reported() {
    let sandbox = KubernetesSandbox::with_ekd("");
    fill(&sandbox, "/registry/");
    sandbox.script("snapshot save s.db");
    for command in ["get", "tree", "top", "grep pods", "grep -c pods --in keys"] {
        for (flags, message) in [
            ("--namespace shpo", r#"no keys match the namespace "shpo""#),
            ("--resource all", "--resource does not know `all`"),
        ] {
            sandbox.ctl(&format!("{command} {flags}")).warns(message);
            sandbox.utl(&format!("{command} {flags} s.db")).warns(message);
        }
        assert_eq!(sandbox.ctl(&format!("{command} --namespace shop")).exits(0).stderr, "");
    }
    for command in ["get", "tree", "grep pods", "del --dry-run"] {
        let run = sandbox.ctl(&format!("{command} --namespace shop,shpo")).exits(0);
        run.warns(r#"no selected key matches the namespace "shpo""#);
    }
    assert_eq!(sandbox.ctl("del --namespace shpo").warns("no keys match").ok(), "0\n");
    sandbox.ctl("grep pods /registy/").exits(1).warns(r#"the prefix "/registy/""#);
    sandbox.utl("churn /registy/ data").exits(0).warns("no keys match");
    sandbox.on_terminal("ekctl get /app/*").exits(0).warns("--glob '/app/*'");
    sandbox.on_terminal("ekctl get /registy/ --prefix").exits(0).warns("no keys match");
    assert_eq!(sandbox.ctl("get /registy/ --prefix").stderr, "");
}

#[test]
fn a_denied_read_names_the_range_and_the_readable_keys() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.script(
        "user add root:pw; user add app:pw; role add app; user grant-role app app; \
         role grant-permission app read /app/db --prefix; auth enable",
    );
    for command in ["tree", "grep x", "export", "top"] {
        for (flags, range) in [("", "all keys"), ("/app/", r#"the prefix "/app/""#)] {
            sandbox
                .ctl(&format!("{command} {flags} --user app:pw"))
                .warns(&format!("this needs read permission for {range}"))
                .warns(r#"the user can read the prefix "/app/db"; select keys with --prefix"#);
        }
    }
}

#[test]
fn read_only_commands_take_a_key_file() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let object =
        r#"{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","namespace":"shop"}}"#;
    let map =
        format!("/registry/configmaps/shop/a: '{object}'\n/app/port: '80'\n/app/color: green\n");
    std::fs::write(sandbox.path("map.yaml"), map).unwrap();
    sandbox.script("import map.yaml; export --out e.ndjson; export --out e.gz --compress auto");
    std::fs::write(sandbox.path("get.json"), sandbox.ctl("get / --prefix -w json").ok()).unwrap();
    let files = ["map.yaml", "e.ndjson", "e.gz", "get.json"];
    for file in files {
        for command in [
            "get /app/port",
            "get /app/ --prefix --order DESCEND",
            "get --namespace shop --keys-only",
            "grep green /app/",
            "tree",
            "k8s manifests --namespace shop",
        ] {
            let expected = sandbox.ctl(command).ok();
            assert_eq!(
                sandbox.utl(&format!("{command} {file}")).ok(),
                expected,
                "{command} {file}"
            );
        }
        let groups = sandbox.ctl("top -w json").json()["groups"].clone();
        assert_eq!(sandbox.utl(&format!("top -w json {file}")).json()["groups"], groups);
        let export = sandbox.utl(&format!("export /app/ {file}")).ok();
        assert_eq!(keys(&export), ["/app/color", "/app/port"]);
        sandbox.pipe(&export, "import --overwrite --dry-run").ok();
        sandbox.utl(&format!("get /absent --strict {file}")).exits(7);
        for command in ["history /app/port", "get /app/port --deleted", "tree --rev 99"] {
            sandbox.utl(&format!("{command} {file}")).exits(1).warns("has no history");
        }
    }
    std::fs::write(sandbox.path("edited"), sandbox.read("e.ndjson").replace("green", "red"))
        .unwrap();
    sandbox.utl("grep red edited").exits(2).warns("--skip-checksum");
    assert_eq!(sandbox.utl("grep red edited --skip-checksum").ok(), "/app/color:red\n");
}
