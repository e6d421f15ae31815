//! Checks that the man pages and completions match the command definitions. `UPDATE=1 cargo test`
//! regenerates them.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use clap_complete::{Generator, Shell};

use crate::support::shell::bash;

const SHELLS: [Shell; 4] = [Shell::Bash, Shell::Zsh, Shell::Fish, Shell::PowerShell];

fn files(folder: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut found = BTreeMap::new();
    for entry in fs::read_dir(folder).into_iter().flatten() {
        let path = entry.unwrap().path();
        found.insert(path.file_name().unwrap().into(), fs::read(&path).unwrap());
    }
    found
}

/// Compares a directory of the repository with the output of `write`. With `UPDATE`, replaces it.
fn compare(folder: &str, write: impl Fn(&Path)) {
    let kept = Path::new(env!("CARGO_MANIFEST_DIR")).join(folder);
    let fresh = tempfile::tempdir().unwrap();
    write(fresh.path());
    if std::env::var_os("UPDATE").is_some() {
        let _ = fs::remove_dir_all(&kept);
        fs::create_dir(&kept).unwrap();
        for (name, content) in files(fresh.path()) {
            fs::write(kept.join(name), content).unwrap();
        }
        return;
    }
    let (kept, fresh) = (files(&kept), files(fresh.path()));
    let names = |files: &BTreeMap<PathBuf, Vec<u8>>| files.keys().cloned().collect::<Vec<_>>();
    assert_eq!(names(&kept), names(&fresh), "{folder}: run UPDATE=1 cargo test");
    for (name, content) in &fresh {
        let name_text = name.display();
        assert!(kept[name] == *content, "{folder}/{name_text}: run UPDATE=1 cargo test");
    }
}

#[test]
fn man_pages_are_current() {
    compare("man", |folder| {
        for command in etcdkit::testing::cmd::definitions() {
            super::man::write_pages(&[&command], folder);
        }
    });
}

#[test]
fn man_pages_describe_every_option_and_have_the_standard_sections() {
    let directory = tempfile::tempdir().unwrap();
    for command in etcdkit::testing::cmd::definitions() {
        super::man::write_pages(&[&command], directory.path());
    }
    for (name, page) in files(directory.path()) {
        let page = String::from_utf8(page).unwrap();
        for entry in page.split("\n.TP\n").skip(1) {
            let description = entry.lines().nth(1).unwrap_or_default();
            assert!(!description.is_empty() && !description.starts_with('.'), "{name:?}: {entry}");
        }
        for section in ["SYNOPSIS", "ENVIRONMENT", "\"EXIT STATUS\"", "\"SEE ALSO\""] {
            assert!(page.contains(&format!("\n.SH {section}\n")), "{name:?}: {section}");
        }
        let summary = page.split_once(" \\- ").unwrap().1.lines().next().unwrap();
        assert!(!page.contains(&format!(".SH DESCRIPTION\n{summary}\n.SH")), "{name:?}");
    }
    let page = fs::read_to_string(directory.path().join("ekctl.1")).unwrap();
    for text in [
        "File of CA certificates to trust",
        "ETCDCTL_ENDPOINTS",
        ".SH COMMANDS\n.SS Keys\n",
        ".SH EXAMPLES\n",
    ] {
        assert!(page.contains(text), "{text}");
    }
}

#[test]
fn completions_are_current_and_work_for_an_alias() {
    compare("completions", |folder| {
        for command in etcdkit::testing::cmd::definitions() {
            let name = command.get_name();
            for shell in SHELLS {
                bash(folder, &format!("{name} completion {shell} > {}", shell.file_name(name)));
            }
            // Users attach this released function to aliases, which a function cannot run.
            let released = name.replace('-', "__");
            let current = name.replace('-', "_");
            let file = folder.join(Shell::Bash.file_name(name));
            let script = fs::read_to_string(&file).unwrap();
            let wrapper = format!(
                "\n# For an alias: complete -F _{released} ALIAS\n\
                 _{released}() {{ _etcdkit_program={name} _{current}_complete; }}\n"
            );
            fs::write(&file, script + &wrapper).unwrap();
        }
    });
    let script = "source completions/ekctl.bash; complete -p ekctl
        COMP_LINE='e get --keys-o' COMP_POINT=14; _ekctl e --keys-o get; echo ${COMPREPLY[@]}";
    let output = bash(Path::new(env!("CARGO_MANIFEST_DIR")), script);
    assert_eq!(output, "complete -F _ekctl_complete ekctl\n--keys-only\n");
}

#[test]
fn every_binary_has_its_definition() {
    let mut names: Vec<_> = etcdkit::testing::cmd::definitions()
        .into_iter()
        .map(|command| command.get_name().to_owned())
        .collect();
    names.sort();
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/bin");
    let binaries: Vec<_> = files(&folder)
        .into_keys()
        .map(|file| file.file_stem().unwrap().to_string_lossy().into_owned())
        .collect();
    assert_eq!(names, binaries);
}
