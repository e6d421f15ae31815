//! Reads etcd's command line, environment and volumes from the output of `docker inspect`.

use super::launch::Launch;
use super::pod::image_version;
use super::words::{Environment, etcd_arguments};
use crate::base::container::ContainerVolume;
use crate::base::container::inspect::Inspect;
use crate::deployment::server_config::image::bitnami;
use crate::deployment::{MemberSettings, Mount};

pub(super) fn read(inspect: &Inspect, settings: &mut MemberSettings) -> Launch {
    let config = &inspect.config;
    settings.version = config.image.as_deref().and_then(image_version);
    settings.working_directory = Some(config.working_dir.as_deref().unwrap_or("/").into());
    settings.mounts = ContainerVolume::list(inspect, &[]).into_iter().map(Mount::from).collect();

    // Add `HOSTNAME`, which the engine sets but does not list.
    let host_name = config.hostname.as_deref().map(|name| ("HOSTNAME", name));
    let variables = host_name.into_iter().chain(inspect.variables());
    let mut environment: Environment =
        variables.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
    let command = inspect.command();
    let arguments = etcd_arguments(&command, &mut environment);
    if arguments.is_none() {
        settings.skipped.push("the command line: the container does not run etcd directly".into());
    }
    if bitnami::runs_script(&command) {
        environment.insert("ETCD_DATA_DIR".into(), bitnami::DATA_DIR.into());
    } else if arguments.is_none() && environment.contains_key(bitnami::APP_NAME) {
        // Use Bitnami's directory only as a default, because another script in that image may run
        // either Bitnami's script or etcd itself.
        environment.entry("ETCD_DATA_DIR".into()).or_insert(bitnami::DATA_DIR.into());
    }
    settings.user_id = match config.user.as_ref().and_then(|user| user.split(':').next()) {
        // A script that starts as root may switch to another user.
        None | Some("root") => arguments.as_ref().map(|_| 0),
        Some(user) => user.parse().ok(),
    };
    let uses_host_network = inspect.uses_host_network();
    Launch { command, arguments, environment, has_all_variables: true, uses_host_network }
}

impl From<ContainerVolume> for Mount {
    fn from(volume: ContainerVolume) -> Self {
        Self { container: volume.destination, host: volume.source }
    }
}
