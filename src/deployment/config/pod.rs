//! Reads etcd's container from a Pod manifest.

use std::path::{Path, PathBuf};

use serde_json::Value;

use super::launch::Launch;
use super::load::read_text;
use super::words::{Environment, etcd_arguments, expand};
use crate::container::{etcd_container, items};
use crate::deployment::{Mount, Root, Settings, UNKNOWN};
use crate::excerpt::Url;
use crate::release::EtcdVersion;
use crate::server_config::config_file::document;

/// Returns etcd's container, if `manifest` is a Pod.
pub(super) fn container(manifest: &Value) -> Option<&Value> {
    etcd_container(manifest).or(manifest["spec"]["containers"].get(0))
}

fn command(container: &Value) -> impl Iterator<Item = &str> {
    items(&container["command"]).chain(items(&container["args"])).filter_map(Value::as_str)
}

pub(super) fn read(manifest: &Value, container: &Value, settings: &mut Settings) -> Launch {
    let spec = &manifest["spec"];
    settings.version = container["image"].as_str().and_then(image_version);
    settings.working_directory = container["workingDir"].as_str().map(PathBuf::from);
    let user = [container, spec].iter().find_map(|it| it["securityContext"]["runAsUser"].as_u64());
    settings.user_id = user.and_then(|id| id.try_into().ok());
    settings.mounts = items(&container["volumeMounts"]).filter_map(|it| mount(it, spec)).collect();
    // A second container could serve the probes.
    if items(&spec["containers"]).chain(items(&spec["initContainers"])).count() == 1 {
        let probes = ["startupProbe", "livenessProbe"].into_iter();
        settings.probe_urls = probes.filter_map(|name| probe_url(container, name)).collect();
    }

    let mut environment = Environment::new();
    for variable in items(&container["env"]) {
        let unset = if variable["valueFrom"].is_null() && variable["value"].is_null() {
            ""
        } else {
            variable["valueFrom"]["fieldRef"]["fieldPath"]
                .as_str()
                .and_then(|path| field(manifest, path))
                .unwrap_or(UNKNOWN)
        };
        let value = substitute(variable["value"].as_str().unwrap_or(unset), &environment);
        environment.extend(variable["name"].as_str().map(|name| (name.to_owned(), value)));
    }
    let mut words: Vec<_> = command(container).map(|word| substitute(word, &environment)).collect();
    // The image then supplies the program.
    if words.first().is_some_and(|word| word.starts_with('-')) {
        words.insert(0, "etcd".to_owned());
    }
    // The runtime sets this variable, so a shell expands it and the kubelet does not.
    let host = match spec["hostNetwork"] == true {
        true => None,
        false => field(manifest, "spec.hostname").or(field(manifest, "metadata.name")),
    };
    environment.entry("HOSTNAME".to_owned()).or_insert(host.unwrap_or(UNKNOWN).to_owned());
    let arguments = etcd_arguments(&words, &mut environment);
    if arguments.is_none() {
        settings.skipped.push("the command line: the Pod does not run etcd directly".to_owned());
    }
    let has_all_variables = container["envFrom"].is_null();
    if !has_all_variables {
        settings.skipped.push("the variables of envFrom: they are not in the manifest".to_owned());
    }
    Launch { command: words, arguments, environment, has_all_variables }
}

/// Returns `None` unless the probe is an HTTP request to a given host, as in a static Pod.
fn probe_url(container: &Value, probe: &str) -> Option<Url> {
    let request = &container[probe]["httpGet"];
    let host = request["host"].as_str()?;
    let host = if host.contains(':') { format!("[{host}]") } else { host.to_owned() };
    let named = items(&container["ports"]).find(|port| port["name"] == request["port"]);
    let port = named.map_or(&request["port"], |port| &port["containerPort"]).as_u64()?;
    let scheme = if request["scheme"] == "HTTPS" { "https" } else { "http" };
    Some(Url::new(format!("{scheme}://{host}:{port}")))
}

/// Returns a field such as `status.podIP`. Only a Pod that has a status has its final values.
fn field<'a>(manifest: &'a Value, path: &str) -> Option<&'a str> {
    manifest["status"].get("phase")?;
    let (path, key) = path
        .trim_end_matches("']")
        .split_once("['")
        .map_or((path, None), |(path, key)| (path, Some(key)));
    path.split('.').chain(key).fold(manifest, |value, key| &value[key]).as_str()
}

/// Expands `$(NAME)` as the kubelet does.
fn substitute(text: &str, environment: &Environment) -> String {
    expand(text, |whole, name| {
        whole
            .starts_with("$(")
            .then(|| environment.get(name).map_or(UNKNOWN, String::as_str).to_owned())
    })
}

fn mount(mount: &Value, spec: &Value) -> Option<Mount> {
    let volume = items(&spec["volumes"]).find(|volume| volume["name"] == mount["name"]);
    let host = volume
        .and_then(|it| it["hostPath"]["path"].as_str())
        .filter(|_| mount["subPathExpr"].is_null());
    Some(Mount {
        container: mount["mountPath"].as_str()?.into(),
        host: host.map(|path| Path::new(path).join(mount["subPath"].as_str().unwrap_or_default())),
    })
}

/// Reads a tag such as `3.5.21-0` or `v3.5.21-k3s1`.
pub(super) fn image_version(image: &str) -> Option<EtcdVersion> {
    let (name, tag) = image.split('@').next()?.rsplit('/').next()?.split_once(':')?;
    EtcdVersion::parse(tag.split(['-', '_']).next()?).filter(|_| name.contains("etcd"))
}

/// Finds the other files that define this Pod. The kubelet loads every name without a leading dot.
pub(super) fn rivals(
    file: &Path,
    manifest: &Value,
    root: &Root,
) -> Vec<(PathBuf, Option<PathBuf>)> {
    let directory = file.parent().filter(|it| *it != Path::new("")).unwrap_or(Path::new("."));
    let others = root.list(directory).into_iter().filter(|(name, path)| {
        !name.starts_with('.')
            && path.is_file()
            && path.canonicalize().ok() != file.canonicalize().ok()
    });
    let rival = |(_, path): (String, PathBuf)| {
        let other =
            document(&read_text(&path).ok().filter(|it| it.contains("containers"))?).ok()?;
        if ["name", "namespace"]
            .iter()
            .any(|key| other["metadata"][key] != manifest["metadata"][key])
        {
            return None;
        }
        let mut settings = Settings { root: root.clone(), ..Settings::default() };
        let applied = read(&other, container(&other)?, &mut settings).apply(&mut settings);
        Some((path, applied.ok().and(settings.data_dir().ok())))
    };
    others.filter_map(rival).collect()
}
