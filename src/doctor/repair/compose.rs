//! The commands for a Compose service, and the checks that a new container gets the same data.

use std::fs;
use std::sync::LazyLock;

use regex::Regex;
use serde_json::Value;

use super::RepairPlan;
use super::container::Container;
use super::shell::or_fail;
use crate::base::container::ComposeFile;
use crate::base::container::inspect::{Inspect, Mount, MountKind};
use crate::base::text::shell::quote;
use crate::deployment::storage::is_anonymous;

/// Match the settings that decide the data directory. The first one that matches counts.
static DIRECTORY_SETTINGS: LazyLock<[Regex; 2]> = LazyLock::new(|| {
    [r"(\B--?data-dir[= ]|ETCD_DATA_DIR=)\S+", r"(\B--?name[= ]|ETCD_NAME=)\S+"]
        .map(|pattern| Regex::new(pattern).expect("a valid pattern"))
});
const ADVICE: &str = "set HOME and the other variables as for its first start";

/// The Compose service that created a container.
#[derive(Debug, Clone)]
pub(super) struct Compose {
    /// The program with the flags that select the project.
    command: String,
    service: String,
    /// For each writable mount, the field and the value with which `compose config` names it.
    mounts: Vec<(&'static str, String)>,
    /// The settings that decide the data directory, if a variable could change them.
    directory: Vec<String>,
}

impl Compose {
    /// Reads the labels of a container, and the Compose files that are on this machine.
    pub(super) fn of(program: &str, inspect: &Inspect) -> Option<Self> {
        let label = |name: &str| inspect.compose_label(name);
        let values = |name| label(name).into_iter().flat_map(|list| list.split(','));
        let service = label("service")?;
        let files = label("project.config_files")?.split(',');
        let files: Vec<_> = files.flat_map(fs::read_to_string).collect();
        let mut command = format!("{program} compose -p {}", quote(label("project")?));
        for (name, flag) in [
            ("project.config_files", "-f"),
            ("project.working_dir", "--project-directory"),
            ("project.environment_file", "--env-file"),
        ] {
            command.extend(values(name).map(|value| format!(" {flag} {}", quote(value))));
        }
        // Turn on the service's profile. Compose rejects a file in which a service depends on one
        // whose profile is off.
        command.extend(files.iter().rev().find_map(|text| {
            let file = ComposeFile::parse(text)?;
            let profile = file.profile_of(service)?;
            Some(format!(" --profile {}", quote(profile)))
        }));
        let has_variables =
            files.iter().any(|text| text.contains('$') || text.contains("env_file"));
        Some(Self {
            command,
            service: quote(service),
            mounts: inspect.mounts.iter().filter_map(|it| mount(it, inspect)).collect(),
            directory: if has_variables { directory_settings(inspect) } else { Vec::new() },
        })
    }

    /// Returns a command that fails with `message` unless the service's definition has `text`.
    pub(super) fn expect(&self, text: &str, message: &str) -> String {
        let Self { command, service, .. } = self;
        or_fail(
            format!("{command} config --format json {service} | grep -qwF {}", quote(text)),
            message,
        )
    }

    /// Creates `container` again. A path can depend on a variable or on `~`, which may differ in
    /// the user's shell, so checks come before the start.
    pub(super) fn recreate(&self, container: &Container, text: String) -> RepairPlan {
        let checks = self.mounts.iter().map(|(field, value)| {
            let message = format!("Compose would not mount {value}; {ADVICE}");
            let check = self.expect(&format!("\"{field}\": {}", Value::from(&**value)), &message);
            RepairPlan::shell(format!("Check that Compose would still mount {value}."), [check])
        });
        let mode = if self.directory.is_empty() { "-d" } else { "--no-start" };
        let up = format!("{} up {mode} --no-deps --force-recreate {}", self.command, self.service);
        let plan =
            checks.fold(RepairPlan::empty(), RepairPlan::then).then(RepairPlan::shell(text, [up]));
        if self.directory.is_empty() {
            return plan;
        }
        // Check the new container before its start, because only the container shows the settings
        // of the image together with those of the service.
        let inspect = container
            .command("inspect -f '{{.Config.Entrypoint}} {{.Config.Cmd}} {{.Config.Env}}'");
        let checks = self.directory.iter().map(|setting| {
            let whole = quote(&format!("{setting} "));
            let message = format!(
                "the new container lacks {setting}; unless you changed that, {ADVICE}, and \
                 create it again"
            );
            let check =
                or_fail(format!("{inspect} | tr ']\\n' '  ' | grep -qF -e {whole}"), &message);
            RepairPlan::shell(
                format!("Check that it still has {setting}, which gives its data directory."),
                [check],
            )
        });
        checks
            .fold(plan, RepairPlan::then)
            .then(RepairPlan::shell("Start it.", [container.command("start")]))
    }
}

/// Returns how `compose config` names a mount. A new container keeps the anonymous volumes.
fn mount(mount: &Mount, inspect: &Inspect) -> Option<(&'static str, String)> {
    if mount.is_writable == Some(false) {
        return None;
    }
    match mount.kind {
        MountKind::Bind => {
            // Prefer the path as it was requested. Compose keeps a trailing slash, which Docker has
            // only there.
            let source = mount.source.as_deref()?;
            let request = &inspect.host_config;
            let binds = request.binds.iter().filter_map(|it| it.split(':').next());
            let mounts = request.mounts.iter().map(|it| it.source.as_str());
            let written = binds.chain(mounts).find(|it| it.trim_end_matches('/') == source);
            Some(("source", written.unwrap_or(source).to_owned()))
        }
        MountKind::Volume => {
            Some(("name", mount.name.as_deref().filter(|it| !is_anonymous(it))?.to_owned()))
        }
        _ => None,
    }
}

/// Returns the setting as `inspect` prints it, and the variables that a shell would put into it.
fn directory_settings(inspect: &Inspect) -> Vec<String> {
    let config = &inspect.config;
    let text = [&config.entrypoint[..], &config.cmd, &config.env].concat().join(" ");
    let Some(setting) = DIRECTORY_SETTINGS.iter().find_map(|pattern| pattern.find(&text)) else {
        return Vec::new();
    };
    let setting = setting.as_str();
    let references = setting.replace("${", "$");
    let variables = config.env.iter().map(String::as_str).filter(|entry| {
        entry.split_once('=').is_some_and(|(name, _)| references.contains(&format!("${name}")))
    });
    [setting].into_iter().chain(variables).map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn compose(definition: &str, command: &[&str], variables: &[&str]) -> Compose {
        let file = tempfile::NamedTempFile::new().unwrap();
        fs::write(&file, definition).unwrap();
        let labels = json!({
            "com.docker.compose.project": "app",
            "com.docker.compose.service": "etcd",
            "com.docker.compose.project.config_files": file.path(),
        });
        let inspect = json!({
            "Config": {"Labels": labels, "Cmd": command, "Env": variables},
            "HostConfig": {"Binds": ["/srv/etcd/:/data:rw"]},
            "Mounts": [{"Type": "bind", "Source": "/srv/etcd", "RW": true}],
        });
        Compose::of("docker", &serde_json::from_value(inspect).unwrap()).unwrap()
    }

    #[test]
    fn the_directory_is_checked_if_a_variable_could_change_it() {
        let check = |file, command, variables| compose(file, command, variables).directory;
        assert!(check("image: etcd", &["--data-dir", "/x"], &[]).is_empty());
        assert_eq!(check("$N", &["--name=a", "--data-dir", "/x"], &[]), ["--data-dir /x"]);
        assert_eq!(check("$N", &["--name=a"], &["PATH=/bin"]), ["--name=a"]);
        assert_eq!(check("env_file: e", &[], &["ETCD_DATA_DIR=/x"]), ["ETCD_DATA_DIR=/x"]);
        assert_eq!(check("$N", &["etcd", "-data-dir", "/x"], &[]), ["-data-dir /x"]);
        assert_eq!(check("$N", &["--discovery-srv-name=b", "-name=a"], &[]), ["-name=a"]);
        let script = &["sh", "-c", "etcd --data-dir /${N}.etcd"];
        assert_eq!(check("$N", script, &["N=a", "M=b"]), ["--data-dir /${N}.etcd", "N=a"]);
    }

    #[test]
    fn a_bind_keeps_its_trailing_slash() {
        assert_eq!(compose("", &[], &[]).mounts, [("source", "/srv/etcd/".to_owned())]);
    }

    #[test]
    fn only_the_profile_of_the_service_is_enabled() {
        let command = |file| compose(file, &[], &[]).command;
        assert!(command("services: {etcd: {profiles: [db]}}").ends_with(" --profile db"));
        assert!(!command("services: {web: {profiles: [db]}}").contains("--profile"));
    }
}
