//! Reads etcd's container from a Pod manifest.

use std::path::{Path, PathBuf};

use super::launch::Launch;
use super::load::read_text;
use super::words::{Environment, etcd_arguments, expand};
use crate::base::container::manifest::{
    Manifest, PodContainer, PodSpec, Probe, ProbePort, Variable, VolumeMount,
};
use crate::base::excerpt::Url;
use crate::base::release::EtcdVersion;
use crate::deployment::server_config::config_file::document;
use crate::deployment::server_config::image::{OwnImage, bitnami};
use crate::deployment::{MemberSettings, Mount, NodeRoot, UNKNOWN};

pub(super) fn read(manifest: &Manifest, settings: &mut MemberSettings) -> Launch {
    let spec = &manifest.spec;
    let Some(container) = manifest.etcd_container().or(spec.containers.first()) else {
        return Launch::default();
    };
    settings.version = image_version(&container.image);
    settings.working_directory = container.working_dir.as_ref().map(PathBuf::from);
    settings.user_id = container.security_context.run_as_user.or(spec.security_context.run_as_user);
    settings.mounts = container.volume_mounts.iter().filter_map(|it| mount(it, spec)).collect();
    // Use the probes only in a Pod with one container, because a second container could serve the
    // probes.
    if spec.containers.len() + spec.init_containers.len() == 1 {
        let probes = [&container.startup_probe, &container.liveness_probe].into_iter();
        settings.probe_urls = probes.filter_map(|probe| probe_url(container, probe)).collect();
    }

    let mut environment = Environment::new();
    for variable in &container.env {
        let value = substitute(value_of(variable, manifest).unwrap_or(UNKNOWN), &environment);
        environment.insert(variable.name.clone(), value);
    }
    let mut words: Vec<_> = container.words().map(|word| substitute(word, &environment)).collect();
    // If the command has only flags, the image supplies the program.
    if words.first().is_some_and(|word| word.starts_with('-')) {
        words.insert(0, "etcd".to_owned());
    }
    add_image_defaults(container, &mut words, &mut environment);
    // The runtime sets this variable, so a shell expands it and the kubelet does not.
    environment
        .entry("HOSTNAME".to_owned())
        .or_insert(host_name(manifest).unwrap_or(UNKNOWN).to_owned());
    let arguments = etcd_arguments(&words, &mut environment);
    if arguments.is_none() {
        settings.skipped.push("the command line: the Pod does not run etcd directly".to_owned());
    }
    let has_all_variables = container.env_from.is_none();
    if !has_all_variables {
        settings.skipped.push("the variables of envFrom: they are not in the manifest".to_owned());
    }
    let uses_host_network = spec.host_network;
    Launch { command: words, arguments, environment, has_all_variables, uses_host_network }
}

/// A manifest shows neither the variables nor the command of its image, so the image's name decides.
fn add_image_defaults(
    container: &PodContainer,
    words: &mut Vec<String>,
    environment: &mut Environment,
) {
    let own = OwnImage::variables_of(&container.image);
    for &(name, value) in own {
        environment.entry(name.to_owned()).or_insert_with(|| value.to_owned());
    }
    if super::words::own_image(environment).is_some() {
        let name = OwnImage::POD_VARIABLE.to_owned();
        environment.entry(name).or_insert_with(|| UNKNOWN.to_owned());
    }
    if words.is_empty() && !own.is_empty() {
        words.push("ekd".to_owned());
    }
    let runs_script =
        bitnami::runs_script(words) || words.is_empty() && bitnami::is_named_in(&container.image);
    if runs_script && let Some(directory) = environment.get_mut("ETCD_DATA_DIR") {
        bitnami::DATA_DIR.clone_into(directory);
    }
}

/// Returns `None` unless the probe is an HTTP request to a given host, as in a static Pod.
fn probe_url(container: &PodContainer, probe: &Probe) -> Option<Url> {
    let request = probe.http_get.as_ref()?;
    let host = request.host.as_deref()?;
    let host = if host.contains(':') { format!("[{host}]") } else { host.to_owned() };
    let port = match request.port.as_ref()? {
        ProbePort::Number(port) => *port,
        ProbePort::Name(name) => {
            container.ports.iter().find(|it| it.name == *name)?.container_port?
        }
    };
    let scheme = if request.scheme == "HTTPS" { "https" } else { "http" };
    Some(Url::new(format!("{scheme}://{host}:{port}")))
}

/// Returns `None` if the value is not in the manifest, as with a Secret.
fn value_of<'a>(variable: &'a Variable, manifest: &'a Manifest) -> Option<&'a str> {
    match (&variable.value, &variable.value_from) {
        (Some(value), _) => value.as_str(),
        (None, Some(source)) => manifest.field(&source.field_ref.as_ref()?.field_path),
        (None, None) => Some(""),
    }
}

/// On the host's network, a Pod has the host name of its node, which the manifest does not give.
fn host_name(manifest: &Manifest) -> Option<&str> {
    if manifest.spec.host_network || !manifest.is_live() {
        return None;
    }
    manifest.spec.hostname.as_deref().or(manifest.metadata.name.as_deref())
}

/// Expands `$(NAME)` as the kubelet does.
fn substitute(text: &str, environment: &Environment) -> String {
    expand(text, |whole, name| {
        if !whole.starts_with("$(") {
            return None;
        }
        Some(environment.get(name).map_or(UNKNOWN, String::as_str).to_owned())
    })
}

fn mount(mount: &VolumeMount, spec: &PodSpec) -> Option<Mount> {
    Some(Mount { container: mount.mount_path.as_ref()?.into(), host: host_path(mount, spec) })
}

fn host_path(mount: &VolumeMount, spec: &PodSpec) -> Option<PathBuf> {
    let volume = spec.volume_of(mount)?.host_path.as_ref()?.path.as_ref()?;
    mount.sub_path_expr.is_none().then(|| Path::new(volume).join(&mount.sub_path))
}

/// Reads a tag such as `3.5.21-0` or `v3.5.21-k3s1`.
pub(super) fn image_version(image: &str) -> Option<EtcdVersion> {
    let (name, tag) = image.split('@').next()?.rsplit('/').next()?.split_once(':')?;
    if !name.contains("etcd") {
        return None;
    }
    EtcdVersion::parse(tag.split(['-', '_']).next()?)
}

/// Finds the other files that define this Pod. The kubelet loads every name without a leading dot.
pub(super) fn rivals(
    file: &Path,
    manifest: &Manifest,
    root: &NodeRoot,
) -> Vec<(PathBuf, Option<PathBuf>)> {
    let directory = file.parent().filter(|it| *it != Path::new("")).unwrap_or(Path::new("."));
    let others = root.list(directory).into_iter().filter(|(name, path)| {
        !name.starts_with('.')
            && path.is_file()
            && path.canonicalize().ok() != file.canonicalize().ok()
    });
    others.filter_map(|(_, path)| read_rival(path, manifest, root)).collect()
}

/// Returns `path` and the data directory that it sets, if it defines the same Pod as `manifest`.
fn read_rival(
    path: PathBuf,
    manifest: &Manifest,
    root: &NodeRoot,
) -> Option<(PathBuf, Option<PathBuf>)> {
    let text = read_text(&path).ok().filter(|text| text.contains("containers"))?;
    let other = Manifest::from_document(&document(&text).ok()?)?;
    if other.metadata.name != manifest.metadata.name
        || other.metadata.namespace != manifest.metadata.namespace
    {
        return None;
    }
    let mut settings = MemberSettings { root: root.clone(), ..MemberSettings::default() };
    let applied = read(&other, &mut settings).apply(&mut settings);
    let data_dir = if applied.is_ok() { settings.data_dir().ok() } else { None };
    Some((path, data_dir))
}
