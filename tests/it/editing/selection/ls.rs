//! What `ekctl ls` and `ekutl ls` list.

use crate::editing::harness::{EmbeddedServer, on_ekd};

#[test]
fn both_tools_list_full_names() {
    let etcd = EmbeddedServer::with("/app=1 /app/db/host=1 /app/port=1 /apps/a=1 /mark/=1 top=1");
    etcd.ok("ekctl snapshot save a.db");
    for (arguments, names) in [
        ("", "/app /app/ /apps/ /mark/ top"),
        ("/", "/app /app/ /apps/ /mark/"),
        ("/app", "/app/db/ /app/port"),
        ("/app/ --prefix", "/app/db/ /app/port"),
        ("/app/port", "/app/port"),
        ("/mark", "/mark/"),
        ("/apps /app/db", "/apps/a /app/db/host"),
        ("-r /app", "/app/db/ /app/db/host /app/port"),
        ("/app --exclude /app/db/", "/app/port"),
        ("--exact-key top --exact-key /app/db/host", "/app/db/host top"),
        ("t --delimiter o", "top"),
        ("/ap", ""),
    ] {
        for script in [format!("ekctl ls {arguments}"), format!("ekutl ls {arguments} a.db")] {
            assert_eq!(Vec::from_iter(etcd.ok(&script).lines()).join(" "), names, "{script}");
        }
    }
    etcd.exits("ekctl ls /ap", 0, "warning: no keys match the prefix \"/ap/\"");
}

#[test]
fn long_listing_has_sizes_revisions_and_ttls() {
    let etcd = EmbeddedServer::with("/a/d/x=12 /a/d/y=345 /a/k=6");
    etcd.ok("ekctl put /a/d/z 7 --ttl 1h; ekctl put /a/s 89 --ttl 2h; ekctl snapshot save a.db");
    let table = "NAME   SIZE  REVISION    TTL\n/a/d/   6 B         5      -\n\
                 /a/k    1 B         4      -\n/a/s    2 B         6  7200s\n";
    assert_eq!(etcd.ok("ekutl ls -l /a a.db"), table);
    let entries = etcd.json("ekctl ls -l /a -w json")["entries"].take();
    assert_eq!(entries[0]["value_bytes"], 6);
    assert!(entries[0]["ttl_seconds"].is_null(), "{entries}");
    assert!((3600..=7200).contains(&entries[2]["ttl_seconds"].as_i64().unwrap()), "{entries}");
}

#[test]
fn recursive_listing_has_a_key_of_any_depth() {
    let key = "/a".repeat(400);
    let etcd = EmbeddedServer::with(&format!("{key}=x"));
    assert_eq!(etcd.ok("ekctl ls -r").lines().last(), Some(&*key));
}

/// The pages end inside and between the subdirectories. `-l` reads every key.
#[test]
fn skipped_subdirectories_hide_no_name() {
    let mut keys = Vec::new();
    for (number, size) in [40, 1, 0, 150, 3, 0, 0, 90, 31, 300, 2].into_iter().enumerate() {
        keys.extend(["", "/", ".", "x"].map(|end| format!("/d/{number}{end}=v")));
        keys.extend((0..size).map(|inner| format!("/d/{number}/{}/{inner}=v", inner % 3)));
    }
    let etcd = EmbeddedServer::with(&keys.join(" "));
    etcd.ok("ekctl del /d/3/ --prefix --yes; ekctl del /d/7/; ekctl snapshot save a.db");
    let names = |script: String| {
        let entries = etcd.json(&format!("{script} -w json"))["entries"].take();
        let entries = entries.as_array().unwrap().iter();
        Vec::from_iter(entries.map(|it| (it["name"].clone(), it["directory"].clone())))
    };
    for arguments in ["", "/d", "/d --rev 600", "/d --glob '**/2/8?'", "/d/ --delimiter /1"] {
        let expected = names(format!("ekctl ls -l {arguments}"));
        assert_eq!(names(format!("ekctl ls {arguments}")), expected, "{arguments}");
        assert_eq!(names(format!("ekutl ls {arguments} a.db")), expected, "{arguments}");
    }
}

#[test]
fn user_needs_permission_for_either_the_directory_or_the_key() {
    on_ekd(|run| {
        run("ekctl put /empty v; ekctl put /key v; ekctl put /key/hidden v; ekctl put /key-dir/a v
            ekctl user add root:pw; ekctl user add u:pw; ekctl role add r; ekctl user grant-role u r
            for it in /key /absent '/empty/ --prefix' '/key-dir/ --prefix'; do
                ekctl role grant-permission r read $it
            done
            ekctl auth enable")
        .ok();
        let ls = |arguments: &str| run(&format!("ekctl --user u:pw ls {arguments}"));
        assert_eq!(ls("/empty").warns("no keys match").ok(), "");
        assert_eq!(ls("/key").ok(), "/key\n");
        assert_eq!(ls("/key /key-dir").ok(), "/key\n/key-dir/a\n");
        for denied in ["/absent", "/other", "/key/"] {
            let prefix = denied.trim_end_matches('/');
            ls(denied).exits(1).warns(&format!("read permission for the prefix \"{prefix}/\""));
        }
        ls("--exact-key /empty").exits(1).warns("permission denied");
    });
}
