//! Checks that the data, commands and flags of each release still work.

use std::fs;

use serde_json::Value;

use crate::support::fixtures::fixture;
use crate::support::shell::bash;

#[test]
fn released_commands_and_flags_still_exist() {
    let mut tools = etcdkit::cmd::definitions();
    tools.iter_mut().for_each(clap::Command::build);
    for line in fs::read_to_string(fixture("released-flags.txt")).unwrap().lines() {
        let (flags, path): (Vec<_>, Vec<_>) =
            line.split(' ').partition(|word| word.starts_with('-'));
        let tool = tools.iter().find(|tool| tool.get_name() == path[0]);
        let command = path[1..].iter().fold(tool, |parent, name| parent?.find_subcommand(name));
        let command = command.unwrap_or_else(|| panic!("{path:?} is missing"));
        for flag in flags {
            let has_flag = |arg: &clap::Arg| match flag.strip_prefix("--") {
                Some(long) => {
                    arg.get_long_and_visible_aliases().is_some_and(|all| all.contains(&long))
                }
                None => arg
                    .get_short_and_visible_aliases()
                    .is_some_and(|all| all.iter().any(|short| flag.ends_with(*short))),
            };
            assert!(command.get_arguments().any(has_flag), "{path:?} lacks {flag}");
        }
    }
}

#[test]
fn data_from_every_release_opens() {
    let releases: Vec<_> = fs::read_dir(fixture("released")).unwrap().collect();
    assert!(!releases.is_empty());
    for release in releases {
        let (release, home) = (release.unwrap().path(), tempfile::tempdir().unwrap());
        let packed = fs::File::open(release.join("stored.tar.zst")).unwrap();
        tar::Archive::new(zstd::Decoder::new(packed).unwrap()).unpack(home.path()).unwrap();

        for source in ["--data-dir data", "--from snapshot.db"] {
            for (revision, file) in [(0, "kvs.json"), (100, "kvs-at-100.json")] {
                let get =
                    format!("ekd run {source} -- ekctl get '' --from-key -w json --rev {revision}");
                let found: Value = serde_json::from_str(&bash(home.path(), &get)).unwrap();
                let expected: Value =
                    serde_json::from_slice(&fs::read(release.join(file)).unwrap()).unwrap();
                assert_eq!(found["kvs"], expected, "{}: {get}", release.display());
            }
        }
        let context = bash(home.path(), "XDG_CONFIG_HOME=$PWD/config ekctl context show");
        assert!(context.contains("local") && context.contains("127.0.0.1:34011"), "{context}");
    }
}
