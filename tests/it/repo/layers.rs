//! Enforces the layering rules of docs/architecture.md.

use std::fs;
use std::path::{Path, PathBuf};

/// The layers, lowest first. A module may use only lower layers.
const LAYERS: [&[&str]; 12] = [
    &["causes", "diagnostic", "excerpt", "os", "release", "sha256", "text"],
    &["disk", "pb", "calendar", "framing"],
    &["bolt", "wal", "snap", "mvcc", "kubernetes", "tls", "container", "go", "password"],
    &["schema", "data_dir"],
    &["input", "analysis"],
    &["store", "inspect", "maintain", "client", "server_log", "key_file", "request_text"],
    &["ops", "recovery"],
    &["server", "backup", "local_cluster"],
    &["server_config"],
    &["deployment"],
    &["doctor"],
    &["cmd"],
];

/// The modules with byte offsets and file I/O. `cmd` reaches them only through a higher layer.
const CMD_MUST_NOT_USE: &[&str] = &["bolt", "disk", "framing", "mvcc", "schema", "snap", "wal"];

/// The only public function that is defined above its module's layer.
const REEXPORT: &str = "pub use crate::recovery::verify;";

fn layer(module: &str) -> Option<usize> {
    LAYERS.iter().position(|names| names.contains(&module))
}

fn sources(directory: &str) -> Vec<(PathBuf, String)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut files = Vec::new();
    let mut directories = vec![root.join(directory)];
    while let Some(directory) = directories.pop() {
        for entry in fs::read_dir(directory).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                directories.push(path);
            } else if path.extension().is_some_and(|end| end == "rs") {
                let text = fs::read_to_string(&path).unwrap();
                files.push((path.strip_prefix(root).unwrap().to_owned(), text));
            }
        }
    }
    files.sort();
    files
}

/// Returns the top-level module of a file: `wal` for `src/wal/frame.rs`, `disk` for `src/disk.rs`.
fn module_of(path: &Path) -> String {
    let part = path.components().nth(1).unwrap().as_os_str().to_string_lossy().into_owned();
    part.trim_end_matches(".rs").to_owned()
}

/// Returns each module named after `crate::`, with its line number.
fn crate_paths(text: &str) -> Vec<(usize, String)> {
    let mut found = Vec::new();
    for (number, line) in text.lines().enumerate() {
        let code = line.split("//").next().unwrap_or_default();
        for part in code.split("crate::").skip(1) {
            let name = |text: &str| -> String {
                text.chars().take_while(|c| c.is_alphanumeric() || *c == '_').collect()
            };
            if let Some(list) = part.strip_prefix('{') {
                let list = list.split('}').next().unwrap_or_default();
                found.extend(list.split(',').map(|each| (number + 1, name(each.trim()))));
            } else {
                found.push((number + 1, name(part)));
            }
        }
    }
    found.retain(|(_, name)| !name.is_empty());
    found
}

#[test]
fn a_module_uses_only_the_layers_below() {
    let mut wrong = Vec::new();
    for (path, text) in sources("src") {
        let module = module_of(&path);
        let Some(here) = layer(&module) else {
            assert!(
                matches!(module.as_str(), "lib" | "bin" | "testing"),
                "{module} is in no layer"
            );
            continue;
        };
        for (line, used) in crate_paths(&text.replace(REEXPORT, "")) {
            let allowed = used == module
                || layer(&used).is_some_and(|there| there < here)
                    && (module != "cmd" || !CMD_MUST_NOT_USE.contains(&used.as_str()));
            if !allowed {
                wrong.push(format!("{}:{line}: {module} uses {used}", path.display()));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// Connections and contexts learn how etcd runs from `deployment`.
#[test]
fn ekctl_uses_the_doctor_only_for_that_command() {
    let code = [sources("src/cmd/ctl"), sources("src/cmd/config")].concat();
    for (path, text) in code {
        let uses_doctor = crate_paths(&text).iter().any(|(_, module)| module == "doctor");
        let is_command = path.with_extension("").starts_with("src/cmd/ctl/commands/doctor");
        assert!(is_command || !uses_doctor, "{} uses doctor", path.display());
    }
}

#[test]
fn crate_paths_finds_imports_and_inline_paths() {
    let text = "use crate::{cmd, disk};\nfn f() { crate::server::run() } // crate::comment";
    let names: Vec<_> = crate_paths(text).into_iter().map(|(_, name)| name).collect();
    assert_eq!(names, ["cmd", "disk", "server"]);
}

#[test]
fn every_file_has_a_module_comment() {
    for directory in ["src", "tests", "benches"] {
        if !Path::new(env!("CARGO_MANIFEST_DIR")).join(directory).exists() {
            continue;
        }
        for (path, text) in sources(directory) {
            assert!(text.starts_with("//! "), "{}: no module documentation", path.display());
        }
    }
}

/// Reader modules never import writer modules, so an inspector cannot modify its input.
#[test]
fn readers_do_not_import_writers() {
    const WRITING: [(&str, &[&str]); 3] = [
        ("src/bolt", &["db", "node", "alloc", "commit", "bulk"]),
        ("src/wal", &["encode", "open", "prepare", "repair", "writer"]),
        ("src/snap", &["v2", "write"]),
    ];
    for (directory, writing) in WRITING {
        for (path, text) in sources(directory) {
            let file = path.file_stem().unwrap().to_string_lossy().into_owned();
            if file == "mod" || writing.contains(&file.as_str()) {
                continue;
            }
            for word in writing {
                let path = path.display();
                assert!(!text.contains(&format!("super::{word}")), "{path} names {word}");
            }
        }
    }
}

/// Code below `cmd` does not print or use clap. Only `cmd/config.rs` reads the environment.
#[test]
fn only_cmd_uses_clap_and_only_config_reads_the_environment() {
    for (path, text) in sources("src") {
        let module = module_of(&path);
        if module == "bin" || path.ends_with("cmd/config.rs") {
            continue;
        }
        for word in ["env::var", "env::args", "env::home_dir"] {
            assert!(!text.contains(word), "{} uses {word}", path.display());
        }
        if module != "cmd" {
            assert!(!text.contains("clap::"), "{} uses clap", path.display());
        }
    }
}

/// A hint that is part of a message cannot be replaced, moved or left out without parsing it.
#[test]
fn warnings_hints_and_notes_are_not_typed_into_messages() {
    for (path, text) in sources("src") {
        // A signal handler cannot format, and tests spell out what they expect.
        if module_of(&path) == "diagnostic" || path.ends_with("os/signals.rs") {
            continue;
        }
        let code = text.split("#[cfg(test)]\nmod tests").next().unwrap_or_default();
        let is_typed = |line: &str| {
            ["\\nhint: ", "\"hint: ", "\\nnote: ", "\"note: ", "\"warning: "]
                .iter()
                .any(|label| line.contains(label))
        };
        assert!(!code.lines().any(is_typed), "{}: use `Diagnostic`", path.display());
    }
}
