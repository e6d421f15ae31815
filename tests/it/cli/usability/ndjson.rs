//! `ndjson` has keys as text and IDs as strings, also where `json` has other encodings.

use serde_json::{Value, json};

use super::harness::Home;

fn lines(home: &Home, command: &str) -> Vec<Value> {
    home.run(&format!("F=$REPO/tests/fixtures; {command} -w ndjson")).exits(0).json_lines()
}

/// The IDs are those that etcd-dump-logs prints for the fixtures.
#[test]
fn offline_reports_have_hex_ids_and_snake_case_names() {
    let home = Home::new();
    let first = |command| lines(&home, command).remove(0);
    let members = first("ekutl members $F/data-3.5");
    assert_eq!(members["member_id"], "706535fb64ef728f");
    assert_eq!(members["log"]["members"][0]["id"], "58542a63fb52f6a");
    assert_eq!(members["log"]["removed"], json!(["19dd48db4ca2649f"]));
    let snap = first("ekutl snap $F/snap/3.6.14-*");
    assert_eq!(snap["conf_state"]["voters"], json!(["9174365267f7af9"]));
    assert_eq!(snap, first("ek-dump-logs $F/snap/3.6.14-*"));
    assert_eq!(first("ekutl snapshot status $F/bolt/compacted-*")["total_key"], 26);
    assert_eq!(first("ekutl verify $F/data-3.6")["log"]["last_index"], 718);
    assert_eq!(first("ek-dump-db pages $F/data-3.6")["id"], 0, "a page number is not an ID");
}

#[test]
fn keys_and_names_are_text() {
    let home = Home::with_server(&[]);
    let lease = home.ok("ekctl lease grant 600 | cut -d' ' -f2");
    let lease = lease.trim().trim_start_matches('0');
    home.ok(&format!(
        r#"echo '{{"apiVersion":"v1","kind":"ConfigMap","data":{{"key":"YWJj"}}}}' | ekctl put /registry/configmaps/a/b
        ekctl put $'\xff' YWJj --lease {lease}
        ekctl role add viewer; ekctl role grant-permission viewer read /app/ --prefix
        ekctl user add web:pw; ekctl user grant-role web viewer; ekctl snapshot save a.db"#
    ));
    let first = |command| lines(&home, command).remove(0);
    let logged = &lines(&home, r"ek-dump-logs live --key $'\xff'")[1]["request"]["put"];
    for pair in [logged, &first("ek-dump-db iterate-bucket a.db key --decode")] {
        assert_eq!([&pair["key_b64"], &pair["value"], &pair["lease"]], ["/w==", "YWJj", lease]);
    }
    let logged = &lines(&home, "ek-dump-logs live --prefix /registry --k8s")[1]["objects"][0];
    for object in [logged, &lines(&home, "ek-dump-db iterate-bucket a.db key --k8s")[1]["object"]] {
        assert_eq!([&object["apiVersion"], &object["data"]["key"]], ["v1", "YWJj"]);
    }
    assert_eq!(first("ek-dump-db iterate-bucket a.db authUsers --decode")["name"], "web");

    let permission = json!({ "type": "READ", "key": "/app/", "range_end": "/app0" });
    let roles = json!([{ "name": "viewer", "permissions": [permission] }]);
    assert_eq!(
        lines(&home, "ekctl user get web --detail"),
        [json!({ "name": "web", "roles": roles })]
    );
    assert_eq!(first("ekutl auth show a.db")["roles"], roles);

    let seed = json!({
        "auth": false,
        "roles": { "viewer": [{ "access": "read", "prefix": "/app/" }] },
        "users": { "web": { "roles": ["viewer"] } },
    });
    assert_eq!(first("ekutl auth export a.db"), seed);
    home.ok("ekctl auth export -w ndjson >seed; ekctl role delete viewer; ekctl auth apply seed");
    assert_eq!(first("ekctl auth export"), seed);
}

#[test]
fn user_can_hold_a_root_role_that_was_never_added() {
    let home = Home::with_server(&[]);
    home.ok("ekctl user add admin --no-password; ekctl user grant-role admin root");
    assert_eq!(lines(&home, "ekctl user get admin --detail")[0]["roles"][0]["name"], "root");
}
