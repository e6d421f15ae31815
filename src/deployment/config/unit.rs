//! Reads a systemd unit, with its drop-ins and environment files.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use super::launch::Launch;
use super::load::read_named;
use super::words::{Environment, etcd_arguments, expand};
use super::{env_file, unit_needs};
use crate::base::text::shell::split;
use crate::deployment::error::unreadable;
use crate::deployment::{Error, MemberSettings, NodeRoot, RejectedSetting, UNKNOWN};

/// An earlier directory overrides a later one.
const DIRECTORIES: [&str; 5] = [
    "/etc/systemd/system",
    "/run/systemd/system",
    "/usr/local/lib/systemd/system",
    "/usr/lib/systemd/system",
    "/lib/systemd/system",
];

/// These keys give a service other paths than the host has.
const MOUNT_KEYS: [&str; 5] =
    ["RootDirectory", "RootImage", "BindPaths", "BindReadOnlyPaths", "TemporaryFileSystem"];

/// These keys can create a path before the service starts.
const SETUP_KEYS: [&str; 5] =
    ["ExecStartPre", "StateDirectory", "LogsDirectory", "RuntimeDirectory", "CacheDirectory"];

/// The values of each key in the `[Service]` sections.
type Service = BTreeMap<String, Vec<String>>;

pub(super) fn is_unit(text: &str) -> bool {
    text.lines().any(|line| line.trim() == "[Service]")
}

/// Returns the file of an installed unit.
pub(crate) fn find(name: &str, root: &NodeRoot) -> Option<PathBuf> {
    DIRECTORIES
        .iter()
        .map(|directory| root.locate(Path::new(directory).join(name)))
        .find(|path| path.is_file())
}

pub(super) fn read(
    file: &Path,
    text: &str,
    settings: &mut MemberSettings,
) -> Result<Launch, Error> {
    let root = settings.root.clone();
    let name = file.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let mut service = Service::new();
    add_section(text, &mut service);
    settings.warnings.extend(broken_continuation(file, text));
    for path in drop_ins(file, &name, &root)? {
        let text = read_named(&path).map_err(|error| unreadable(&path, error))?;
        add_section(&text, &mut service);
        settings.warnings.extend(broken_continuation(&path, &text));
        settings.files.push(path);
    }
    let host = host_name(&root);
    let values = |key: &str| -> Vec<_> {
        let lines = service.get(key).into_iter().flatten();
        lines.map(|value| specifiers(value, &name, &host)).collect()
    };
    let line = values("ExecStart").pop().unwrap_or_default();
    let user = values("User").pop();
    let is_off = |value: &String| ["no", "false", "off", "0"].contains(&value.as_str());
    let has_dynamic_user = values("DynamicUser").pop().is_some_and(|value| !is_off(&value));
    // Such a capability overrides the modes of files.
    let overrides_modes =
        values("AmbientCapabilities").iter().any(|list| list.contains("CAP_DAC_"));
    settings.user_id = if has_dynamic_user || user.is_some() && overrides_modes {
        None
    } else if prefixes(&line).contains(['+', '!']) {
        // The service runs as root, because systemd does not apply `User` with these prefixes.
        Some(0)
    } else {
        user.as_ref().map_or(Some(0), |user| user_id(user, &root))
    };
    let group = values("Group").pop();
    let more = values("SupplementaryGroups").join(" ");
    settings.groups = user.and_then(|user| groups(&user, group, &more, &root)).unwrap_or_default();
    settings.prepares_paths = SETUP_KEYS.iter().any(|key| !values(key).is_empty());
    let directory = values("WorkingDirectory").pop().unwrap_or("/".to_owned());
    settings.working_directory =
        (!directory.contains(UNKNOWN)).then(|| directory.trim_start_matches('-').into());

    let mut environment = Environment::new();
    for word in values("Environment").iter().flat_map(|line| split(line)) {
        environment
            .extend(word.split_once('=').map(|(name, value)| (name.to_owned(), value.to_owned())));
    }
    let mut has_all_variables = true;
    for value in values("EnvironmentFile") {
        has_all_variables &= read_variables(&value, &mut environment, settings)?;
    }
    let command = command(&line, &environment, if has_all_variables { "" } else { UNKNOWN });
    let arguments = etcd_arguments(&command, &mut environment);
    if arguments.is_none() {
        settings.skipped.push("the command line: the unit does not run etcd directly".to_owned());
        settings.user_id = None;
        settings.is_wrapped = true;
    }
    let has_own_mounts = MOUNT_KEYS.iter().any(|key| !values(key).is_empty());
    settings.has_host_paths = arguments.is_some() && !has_own_mounts;
    settings.unit_needs = unit_needs::list(&values, &command, has_own_mounts, has_dynamic_user);
    settings.unit = Some(name);
    Ok(Launch { command, arguments, environment, has_all_variables, uses_host_network: true })
}

/// Returns the drop-ins in the order in which they apply.
fn drop_ins(file: &Path, name: &str, root: &NodeRoot) -> Result<Vec<PathBuf>, Error> {
    let name_d = format!("{name}.d");
    let mut directories = vec![file.with_file_name(&name_d)];
    // Read this machine's drop-ins only for an installed unit, and not for a copy from elsewhere.
    if find(name, root)
        .is_some_and(|installed| installed.canonicalize().ok() == file.canonicalize().ok())
    {
        directories.extend(
            DIRECTORIES
                .iter()
                .rev()
                .map(|directory| root.locate(Path::new(directory).join(&name_d))),
        );
    }
    let mut files = BTreeMap::new();
    for directory in &directories {
        files.extend(root.try_list(directory).map_err(|error| unreadable(directory, error))?);
    }
    files.retain(|name, path| name.ends_with(".conf") && path.is_file());
    Ok(files.into_values().collect())
}

/// Describes the first line that has a space after its final backslash.
fn broken_continuation(file: &Path, text: &str) -> Option<String> {
    let mut lines = text.lines().map(str::trim_start);
    let at = lines.position(|line| {
        !line.starts_with(['#', ';']) && !line.ends_with('\\') && line.trim_end().ends_with('\\')
    })?;
    Some(format!(
        "{}:{}: a space follows the backslash, so systemd does not join the next line; remove it",
        file.display(),
        at + 1
    ))
}

fn add_section(text: &str, service: &mut Service) {
    let lines: Vec<_> =
        text.lines().map(str::trim_start).filter(|line| !line.starts_with(['#', ';'])).collect();
    let mut is_in_service_section = false;
    for line in (lines.join("\n") + "\n").replace("\\\n", " ").lines() {
        if line.starts_with('[') {
            is_in_service_section = line.trim_end() == "[Service]";
        } else if is_in_service_section && let Some((key, value)) = line.split_once('=') {
            let values = service.entry(key.trim().to_owned()).or_default();
            match value.trim() {
                "" => values.clear(),
                value => values.push(value.to_owned()),
            }
        }
    }
}

/// Reads the file of an `EnvironmentFile` line. Returns whether its variables are known.
fn read_variables(
    value: &str,
    environment: &mut Environment,
    settings: &mut MemberSettings,
) -> Result<bool, Error> {
    if value.contains(UNKNOWN) || value.contains('*') {
        settings
            .skipped
            .push("an EnvironmentFile: its name has a wildcard or an unknown specifier".to_owned());
        return Ok(false);
    }
    let path = settings.root.locate(value.trim_start_matches('-'));
    match read_named(&path) {
        Ok(text) => {
            let differences = env_file::read_as_systemd(&text, environment);
            settings
                .warnings
                .extend(differences.iter().map(|it| format!("{}: {it}", path.display())));
            settings.files.push(path);
        }
        Err(error) if error.kind() != ErrorKind::NotFound => return Err(unreadable(&path, error)),
        Err(_) if value.trim_start_matches('-').starts_with("/run/") => {
            settings.skipped.push(format!("{}: it is created at run time", path.display()));
            return Ok(false);
        }
        Err(_) if value.starts_with('-') => {}
        Err(_) => {
            settings.rejections.push(RejectedSetting::MissingFile(path));
            return Ok(false);
        }
    }
    Ok(true)
}

/// Splits `ExecStart`. systemd expands `${NAME}` anywhere, and `$NAME` only as a whole word.
fn command(line: &str, environment: &Environment, unset: &str) -> Vec<String> {
    let value = |name: &str| variable_value(name, environment, unset);
    let prefixes = prefixes(line);
    let mut words = split(&line[prefixes.len()..]);
    // With the prefix `@`, the second word is the name of the process and not an argument.
    if prefixes.contains('@') && words.len() > 1 {
        words.remove(1);
    }
    // systemd passes a final backslash on as an argument.
    if line.ends_with(" \\") {
        words.push("\\".to_owned());
    }
    let mut expanded = Vec::new();
    for word in words {
        if let Some(name) = word.strip_prefix('$')
            && is_variable_name(name)
        {
            expanded.extend(split(&value(name)));
        } else {
            let word = expand(&word, |whole, name| whole.starts_with("${").then(|| value(name)));
            expanded.push(word);
        }
    }
    expanded
}

/// Returns `unset` for a variable that neither the unit nor systemd sets.
fn variable_value(name: &str, environment: &Environment, unset: &str) -> String {
    if let Some(value) = environment.get(name) {
        return value.clone();
    }
    let is_set_by_systemd = name.ends_with("_DIRECTORY") || ["HOME", "USER"].contains(&name);
    if is_set_by_systemd || !is_variable_name(name) { UNKNOWN.to_owned() } else { unset.to_owned() }
}

fn is_variable_name(name: &str) -> bool {
    name.chars().all(|character| character.is_ascii_alphanumeric() || character == '_')
}

/// Returns the characters before the program of `ExecStart` that change how systemd runs it.
fn prefixes(line: &str) -> &str {
    &line[..line.len() - line.trim_start_matches(['-', '+', '!', '@', ':']).len()]
}

fn specifiers(text: &str, unit: &str, host: &str) -> String {
    let stem = unit.strip_suffix(".service").unwrap_or(unit);
    let (prefix, instance) = stem.split_once('@').unwrap_or((stem, ""));
    let mut result = String::new();
    let mut chars = text.chars();
    while let Some(next) = chars.next() {
        if next != '%' {
            result.push(next);
            continue;
        }
        result += match chars.next() {
            Some('%') | None => "%",
            Some('H') => host,
            Some('n') => unit,
            Some('N') => stem,
            Some('p') => prefix,
            Some('i') if !instance.is_empty() => instance,
            Some('S') => "/var/lib",
            Some('E') => "/etc",
            Some(_) => UNKNOWN,
        };
    }
    result
}

pub(super) fn host_name(root: &NodeRoot) -> String {
    let file =
        if root.directory().is_some() { "/etc/hostname" } else { "/proc/sys/kernel/hostname" };
    let text = read_named(&root.locate(file)).unwrap_or_default();
    text.lines()
        .map(str::trim)
        .find(|line| !line.is_empty() && !line.starts_with('#'))
        .unwrap_or(UNKNOWN)
        .to_owned()
}

fn user_id(user: &str, root: &NodeRoot) -> Option<u32> {
    user.parse().ok().or_else(|| {
        let users = read_named(&root.locate("/etc/passwd")).ok()?;
        let line = users.lines().find(|line| line.split(':').next() == Some(user))?;
        line.split(':').nth(2)?.parse().ok()
    })
}

/// Returns for each local group whether a local user is in it. `own` replaces the user's primary
/// group, and `more` lists further ones.
fn groups(
    user: &str,
    own: Option<String>,
    more: &str,
    root: &NodeRoot,
) -> Option<BTreeMap<u32, bool>> {
    let named = format!("{} {more}", own.as_deref().unwrap_or_default());
    // Do not look the user up in a copy of a node, whose IDs may be those of another machine.
    if root.directory().is_some() || named.contains(UNKNOWN) {
        return None;
    }
    let users = read_named(Path::new("/etc/passwd")).ok()?;
    let (name, primary) = users.lines().find_map(|line| {
        let [name, _, id, group, ..] = Vec::from_iter(line.split(':'))[..] else { return None };
        (name == user || id == user).then_some((name, group))
    })?;
    let named = split(&named);
    let mut groups = BTreeMap::new();
    for line in read_named(Path::new("/etc/group")).ok()?.lines() {
        let [group, _, id, members] = Vec::from_iter(line.split(':'))[..] else { continue };
        let Ok(number) = id.parse() else { continue };
        *groups.entry(number).or_default() |= own.is_none() && id == primary
            || members.split(',').any(|member| member.trim() == name)
            || named.iter().any(|wanted| wanted == group || wanted == id);
    }
    Some(groups)
}
