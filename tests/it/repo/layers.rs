//! Enforces the layering rules of docs/architecture.md.

use std::fs;
use std::path::{Path, PathBuf};

type Layers = &'static [&'static [&'static str]];

/// The directories of `src`, lowest layer first. Each may use only lower layers.
const LAYERS: Layers = &[
    // `sweep` is a file of `tests/it/support`, and exists only in the unit tests.
    &["pb", "sweep"],
    &["base"],
    &["format"],
    &["keys"],
    &["client", "inspect", "maintain", "store"],
    &["ops", "recovery"],
    &["backup", "server"],
    &["deployment"],
    &["doctor"],
    &["cmd"],
];

/// The layers inside a directory. Its other files may use all of them.
const INNER_LAYERS: [(&str, Layers); 4] = [
    (
        "base",
        &[
            &["causes", "diagnostic", "excerpt", "os", "release", "sha256", "text"],
            &["calendar", "disk"],
            &["container", "go", "password", "tls"],
        ],
    ),
    (
        "format",
        &[&["bolt", "mvcc", "snap", "wal"], &["data_dir", "schema"], &["input", "request_text"]],
    ),
    ("keys", &[&["kubernetes"], &["analysis"], &["key_file"]]),
    ("deployment", &[&["local_cluster", "server_config", "server_log"]]),
];

/// The modules with byte offsets and file I/O. `cmd` reaches them only through a higher layer.
const CMD_MUST_NOT_USE: &[&str] = &[
    "base::disk",
    "format::bolt",
    "format::mvcc",
    "format::schema",
    "format::snap",
    "format::wal",
    "pb::framing",
];

/// The only public function that is defined above its module's layer.
const REEXPORT: &str = "pub use crate::recovery::verify;";

/// The first two parts of a module's path, such as `format` and `wal`. The second can be empty.
type Module = [String; 2];

fn layer(layers: Layers, name: &str) -> Option<usize> {
    layers.iter().position(|names| names.contains(&name))
}

fn is_below(layers: Layers, used: &str, user: &str) -> bool {
    layer(layers, used).zip(layer(layers, user)).is_some_and(|(used, user)| used < user)
}

fn may_use([directory, inner]: &Module, used: &Module) -> bool {
    if used[0] != *directory {
        // An import of a whole group would hide which of its modules the file uses.
        let is_vague = used[1].is_empty() && ["base", "format"].contains(&&*used[0]);
        let is_barred =
            is_vague || directory == "cmd" && CMD_MUST_NOT_USE.contains(&&*used.join("::"));
        return is_below(LAYERS, &used[0], directory) && !is_barred;
    }
    let Some((_, layers)) = INNER_LAYERS.iter().find(|(name, _)| name == directory) else {
        return true;
    };
    layer(layers, inner).is_none() || used[1] == *inner || is_below(layers, &used[1], inner)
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

fn module_of(path: &Path) -> Module {
    let stem = path.with_extension("");
    [1, 2].map(|at| stem.iter().nth(at).unwrap_or_default().to_string_lossy().into_owned())
}

/// Returns each module named after `crate::`, with its line number.
fn crate_paths(text: &str) -> Vec<(usize, Module)> {
    let name = |text: &str| -> String {
        text.chars().take_while(|c| c.is_alphanumeric() || *c == '_').collect()
    };
    let names = |text: &str| match text.strip_prefix('{') {
        Some(list) => {
            list.split('}').next().unwrap().split(',').map(|it| name(it.trim())).collect()
        }
        None => vec![name(text)],
    };
    let mut found = Vec::new();
    for (number, line) in text.lines().enumerate() {
        let code = line.split("//").next().unwrap_or_default();
        for path in code.split("crate::").skip(1) {
            let rest = path[name(path).len()..].strip_prefix("::").unwrap_or_default();
            for directory in names(path).into_iter().filter(|it| !it.is_empty()) {
                let inner = names(rest).into_iter();
                found.extend(inner.map(|inner| (number + 1, [directory.clone(), inner])));
            }
        }
    }
    found
}

#[test]
fn a_module_uses_only_the_layers_below() {
    let mut wrong = Vec::new();
    for (path, text) in sources("src") {
        let module = module_of(&path);
        if ["lib", "bin", "testing"].contains(&&*module[0]) {
            continue;
        }
        assert!(layer(LAYERS, &module[0]).is_some(), "{} is in no layer", module[0]);
        for (line, used) in crate_paths(&text.replace(REEXPORT, "")) {
            if !may_use(&module, &used) {
                wrong.push(format!("{}:{line} uses {}", path.display(), used.join("::")));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn layers_are_checked_on_both_levels() {
    for (file, used, is_allowed) in [
        ("src/format/schema/mod.rs", "format::wal", true),
        ("src/format/wal/frame.rs", "format::schema", false),
        ("src/format/wal/frame.rs", "format::bolt", false),
        ("src/format/wal/frame.rs", "keys::analysis", false),
        ("src/deployment/access.rs", "deployment::server_log", true),
        ("src/deployment/server_log/mod.rs", "deployment::Settings", false),
        ("src/cmd/mod.rs", "format::data_dir", true),
        ("src/cmd/mod.rs", "format::wal", false),
        ("src/cmd/mod.rs", "format", false),
        // The public name of a module would hide its layer.
        ("src/cmd/mod.rs", "wal", false),
    ] {
        let (_, used) = crate_paths(&format!("use crate::{used};")).remove(0);
        assert_eq!(may_use(&module_of(Path::new(file)), &used), is_allowed, "{file}: {used:?}");
    }
}

/// Connections and contexts learn how etcd runs from `deployment`.
#[test]
fn ekctl_uses_the_doctor_only_for_that_command() {
    let code = [sources("src/cmd/ctl"), sources("src/cmd/config")].concat();
    for (path, text) in code {
        let uses_doctor = crate_paths(&text).iter().any(|(_, module)| module[0] == "doctor");
        let is_command = path.with_extension("").starts_with("src/cmd/ctl/commands/doctor");
        assert!(is_command || !uses_doctor, "{} uses doctor", path.display());
    }
}

#[test]
fn crate_paths_finds_imports_and_inline_paths() {
    let lines = [
        "use crate::{cmd, pb};",
        "use crate::base::{os, text};",
        "fn f() { crate::server::run() } // crate::comment",
    ];
    let paths = crate_paths(&lines.join("\n"));
    let names: Vec<_> = paths.into_iter().map(|(_, name)| name.join("::")).collect();
    assert_eq!(names, ["cmd::", "pb::", "base::os", "base::text", "server::run"]);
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
        ("src/format/bolt", &["db", "node", "alloc", "commit", "bulk"]),
        ("src/format/wal", &["encode", "open", "prepare", "repair", "writer"]),
        ("src/format/snap", &["v2", "write"]),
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
        let [module, _] = module_of(&path);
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
        if path.ends_with("base/diagnostic.rs") || path.ends_with("os/signals.rs") {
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
