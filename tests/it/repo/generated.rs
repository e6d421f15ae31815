//! Checks that the man pages and completions match the command definitions. `UPDATE=1 cargo test`
//! regenerates them.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use clap_complete::{Generator, Shell};
use regex::{Captures, Regex};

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
        for command in etcdkit::cmd::definitions() {
            super::man::write_pages(&[&command], folder);
        }
    });
}

#[test]
fn man_pages_describe_every_option_and_have_the_standard_sections() {
    let directory = tempfile::tempdir().unwrap();
    for command in etcdkit::cmd::definitions() {
        super::man::write_pages(&[&command], directory.path());
    }
    for (name, page) in files(directory.path()) {
        let page = String::from_utf8(page).unwrap();
        for entry in page.split("\n.TP\n").skip(1) {
            let description = entry.lines().nth(1).unwrap_or_default();
            assert!(!description.is_empty() && !description.starts_with('.'), "{name:?}: {entry}");
        }
        for section in ["DESCRIPTION", "ENVIRONMENT", "\"EXIT STATUS\"", "\"SEE ALSO\""] {
            assert!(page.contains(&format!("\n.SH {section}\n")), "{name:?}: {section}");
        }
    }
    let page = fs::read_to_string(directory.path().join("ekctl.1")).unwrap();
    for text in ["File of CA certificates to trust", "ETCDCTL_ENDPOINTS", ".SH EXAMPLES\n"] {
        assert!(page.contains(text), "{text}");
    }
}

/// Merges the adjacent `case` arms that complete a file name. They are most of clap's script.
fn merge_file_cases(script: &str) -> String {
    let body = r#"\)\s+COMPREPLY=\(\$\(compgen -f "\$\{cur\}"\)\)\s+return 0\s+;;"#;
    let run = Regex::new(&format!(r"(?:\s+-[\w-]+{body})+")).unwrap();
    let separator = Regex::new(&format!(r"{body}\s+")).unwrap();
    run.replace_all(script, |arms: &Captures<'_>| separator.replace_all(&arms[0], "|").into_owned())
        .into_owned()
}

#[test]
fn completions_are_current_and_work_for_an_alias() {
    compare("completions", |folder| {
        for mut command in etcdkit::cmd::definitions() {
            let name = command.get_name().to_owned();
            // Users attach the released function `_NAME` to aliases. It does not run the tool, so
            // it also works for an alias that starts a container.
            let file =
                clap_complete::generate_to(Shell::Bash, &mut command, &name, folder).unwrap();
            fs::write(&file, merge_file_cases(&fs::read_to_string(&file).unwrap())).unwrap();
            for shell in SHELLS {
                bash(folder, &format!("{name} completion {shell} >> {}", shell.file_name(&name)));
            }
        }
    });
    let script = "source completions/ekctl.bash; PATH=; complete -p ekctl
        COMP_WORDS=(e get --keys-o) COMP_CWORD=2; _ekctl e --keys-o get; echo ${COMPREPLY[@]}";
    let output = bash(Path::new(env!("CARGO_MANIFEST_DIR")), script);
    assert_eq!(output, "complete -F _ekctl_complete ekctl\n--keys-only\n");
}

#[test]
fn every_binary_has_its_definition() {
    let mut names: Vec<_> = etcdkit::cmd::definitions()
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
