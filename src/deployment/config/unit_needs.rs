//! Lists what must exist before systemd can start a unit.

use std::path::Path;

use crate::base::text::shell::split;
use crate::deployment::UNKNOWN;

/// Each key makes systemd create directories below this one.
const CREATED: [(&str, &str); 5] = [
    ("StateDirectory", "/var/lib"),
    ("LogsDirectory", "/var/log"),
    ("RuntimeDirectory", "/run"),
    ("CacheDirectory", "/var/cache"),
    ("ConfigurationDirectory", "/etc"),
];

/// A value in a unit that names something on the host.
pub(crate) struct UnitNeed {
    pub(crate) key: &'static str,
    pub(crate) name: String,
    pub(crate) kind: Requirement,
    /// The start of the unit can create or mount it.
    pub(crate) may_appear: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Requirement {
    Program,
    Path,
    User,
    Group,
}

/// `values` returns the lines of a key, and `command` is `ExecStart`.
pub(super) fn list(
    values: &dyn Fn(&str) -> Vec<String>,
    command: &[String],
    has_own_mounts: bool,
    has_dynamic_user: bool,
) -> Vec<UnitNeed> {
    let words = |key: &str| Vec::from_iter(values(key).iter().flat_map(|line| split(line)));
    let runs_setup = !values("ExecStartPre").is_empty();
    let mut created = Vec::new();
    for (key, parent) in CREATED {
        let names = words(key);
        created
            .extend(names.iter().flat_map(|it| it.split(':')).map(|it| Path::new(parent).join(it)));
    }
    let mut needs = Vec::new();
    let mut add = |key, name: &str, kind, may_appear: bool| {
        // Skip the paths with a prefix. A `-` makes a path optional, and `~` depends on the user.
        if !name.contains(UNKNOWN) && !name.starts_with(['-', '+', '~']) {
            let may_appear = may_appear || created.iter().any(|it| it.starts_with(name));
            needs.push(UnitNeed { key, name: name.to_owned(), kind, may_appear });
        }
    };

    let is_elsewhere = has_own_mounts || !values("ExecSearchPath").is_empty();
    for program in programs(command) {
        add("ExecStart", &program, Requirement::Program, runs_setup || is_elsewhere);
    }
    // systemd enters this directory for `ExecStartPre` too.
    if let Some(directory) = values("WorkingDirectory").pop() {
        add("WorkingDirectory", &directory, Requirement::Path, has_own_mounts);
    }
    for key in ["ReadWritePaths", "ReadOnlyPaths", "InaccessiblePaths"] {
        for path in words(key) {
            add(key, &path, Requirement::Path, runs_setup || has_own_mounts);
        }
    }
    let has_fallback = !values("SetCredential").is_empty();
    for line in values("LoadCredential") {
        if let Some((_, path)) = line.split_once(':').filter(|(_, path)| path.starts_with('/')) {
            add("LoadCredential", path, Requirement::Path, has_fallback);
        }
    }
    for (key, kind) in [("User", Requirement::User), ("Group", Requirement::Group)] {
        let name = values(key).pop().filter(|name| name.parse::<u32>().is_err());
        if !has_dynamic_user && let Some(name) = name {
            add(key, &name, kind, has_own_mounts);
        }
    }
    needs
}

/// Returns the program of a command, and the etcd that a shell in it runs.
fn programs(command: &[String]) -> Vec<String> {
    let mut programs = Vec::from_iter(command.first().cloned());
    if let [_, option, script] = command
        && option == "-c"
    {
        let mut words = split(script).into_iter();
        let first = words.find(|word| !word.contains('=') && word != "exec");
        programs.extend(first.filter(|word| word.starts_with('/') && word.ends_with("/etcd")));
    }
    programs
}
