//! Follows the guides to certificates, upgrades and restores on three members of real etcd.
//!
//! Each test runs a script in `tests/docs/members`, which plays the reader. It runs the commands of a
//! section on the hosts that the text names, and checks the result. The script gets these inputs:
//!
//! - `sections/PAGE#ANCHOR` has the commands of a section, and saves its blocks marked `file=PATH`.
//! - `OLD_ETCD` and `NEW_ETCD` are the programs before and after an upgrade.
//! - `CLIENT_PORT` and `PEER_PORT` replace 2379 and 2380.
//! - `CA_TOOLS` lists the programs that create a CA.
//! - `LAYOUT` names the [`Layout`]. Its further listeners use `HTTP_PORT` and `METRICS_PORT`.

use std::fs;
use std::path::{Path, PathBuf};

use super::guides::{anchor, checked, console_commands, root};
use crate::support::etcd;
use crate::support::layout::Layout;
use crate::support::process::free_ports;
use crate::support::shell::bash_command;

const PAGES: [&str; 3] = ["certificates", "upgrade", "backup-restore"];

/// The upgrades that etcd supports between the versions of `ETCDKIT_LIVE`, newest first.
const UPGRADES: [(&str, &str); 4] =
    [("3.6", "3.7"), ("3.5", "3.6"), ("3.4", "3.5"), ("3.4", "3.5.1")];

/// Returns the anchor and the script of each section.
fn sections(name: &str, page: &str) -> Vec<(String, String)> {
    let mut sections: Vec<(String, String)> = Vec::new();
    for (at, part) in page.split("```").enumerate() {
        let is_prose = at % 2 == 0;
        if is_prose {
            let headings = part.lines().filter(|line| line.starts_with('#'));
            sections.extend(headings.map(|heading| (anchor(heading), String::new())));
            continue;
        }
        let script = &mut sections.last_mut().unwrap().1;
        let (label, body) = part.split_once('\n').unwrap();
        if let Some((_, path)) = label.split_once(" file=") {
            *script += &format!("cat >{path} <<'EOF'\n{body}EOF\n");
        } else if label.starts_with("console") {
            script.extend(console_commands(body).iter().map(|command| checked(name, command)));
        }
    }
    sections
}

fn write_sections(directory: &Path) {
    fs::create_dir(directory).unwrap();
    for name in PAGES {
        let page = fs::read_to_string(root().join(format!("docs/guides/{name}.md"))).unwrap();
        for (anchor, script) in sections(name, &page) {
            fs::write(directory.join(format!("{name}#{anchor}")), script).unwrap();
        }
    }
}

fn follow(name: &str, old: &Path, new: &Path) {
    follow_in(Layout::Simple, name, old, new);
}

fn follow_in(layout: Layout, name: &str, old: &Path, new: &Path) {
    run_script(layout, name, [old, new], "openssl");
}

fn run_script(layout: Layout, name: &str, [old, new]: [&Path; 2], ca_tools: &str) {
    let scratch = tempfile::tempdir().unwrap();
    write_sections(&scratch.path().join("sections"));
    let ports = free_ports(4);
    let status = bash_command(scratch.path(), r#"timeout 600 bash "$SCRIPT" >log 2>&1"#)
        .env("SCRIPT", root().join(format!("tests/docs/members/{name}.sh")))
        .env("OLD_ETCD", old)
        .env("NEW_ETCD", new)
        .env("CLIENT_PORT", ports[0].to_string())
        .env("PEER_PORT", ports[1].to_string())
        .env("CA_TOOLS", ca_tools)
        .env("LAYOUT", layout.name())
        .env("HTTP_PORT", ports[2].to_string())
        .env("METRICS_PORT", ports[3].to_string())
        .status()
        .unwrap();
    assert!(status.success(), "{}", fs::read_to_string(scratch.path().join("log")).unwrap());
}

/// Returns the programs of the upgrade to the newest version, or else of the newest possible one.
fn newest_upgrade() -> (PathBuf, PathBuf) {
    let newest = etcd::newest_version();
    let start = UPGRADES.iter().position(|(_, new)| *new == newest).unwrap_or(UPGRADES.len() - 1);
    let programs = |(old, new): &(&str, &str)| {
        Some((etcd::optional(old, "etcd")?, etcd::optional(new, "etcd")?))
    };
    UPGRADES[start..].iter().find_map(programs).unwrap()
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn certificates_are_renewed_without_losing_a_write() {
    let etcd = etcd::newest();
    follow("certificates", &etcd, &etcd);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn ca_with_another_encoding_is_renewed() {
    let etcd = etcd::newest();
    follow("foreign-ca", &etcd, &etcd);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, and kubeadm, cfssl and cfssljson in PATH"]
fn manual_cas_of_kubeadm_and_cfssl_are_renewed() {
    let etcd = etcd::newest();
    run_script(Layout::Simple, "foreign-ca", [&etcd, &etcd], "kubeadm cfssl");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn manual_ca_is_replaced_without_losing_a_write() {
    let etcd = etcd::newest();
    follow("replace-ca", &etcd, &etcd);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn cluster_is_upgraded_and_taken_back() {
    let (old, new) = newest_upgrade();
    follow("upgrade", &old, &new);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn cluster_is_restored_with_a_new_id() {
    let etcd = etcd::newest();
    follow("backup-restore", &etcd, &etcd);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, and takes minutes"]
fn manual_guides_work_in_the_production_layout() {
    let (old, new) = newest_upgrade();
    follow_in(Layout::Production, "certificates", &new, &new);
    follow_in(Layout::Production, "replace-ca", &new, &new);
    follow_in(Layout::Production, "upgrade", &old, &new);
}
