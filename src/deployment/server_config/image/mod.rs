//! What each container image adds to etcd's settings.
//!
//! | Image | Default listen address | Default data directory |
//! |---|---|---|
//! | etcd's | localhost | `NAME.etcd` in the working directory |
//! | Bitnami's | All interfaces | [`bitnami::DATA_DIR`], even with `ETCD_DATA_DIR` |
//! | etcdkit's default image | See [`default_host`] | As in etcd's |
//! | etcdkit's drop-in image | See [`default_host`] and [`drop_in`] | See [`drop_in`] |

pub(crate) mod bitnami;
pub(crate) mod cfg_variables;
pub(super) mod default_host;
pub(super) mod drop_in;

/// Returns the data directory of a member without `--data-dir`.
pub(crate) fn default_data_dir(name: &str) -> String {
    format!("{name}.etcd")
}

/// What one of etcdkit's images tells `ekd`. The default value changes no setting.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct OwnImage {
    pub(super) default_host: Option<String>,
    pub(crate) is_drop_in: bool,
    /// Whether the container sets one of Bitnami's login variables.
    has_bitnami_login: bool,
    is_in_pod: bool,
    pub(super) uses_host_network: bool,
}

impl OwnImage {
    pub(crate) const WORKING_DIR: &str = "/var/lib/etcd";
    /// The kubelet sets this variable in every container.
    pub(crate) const POD_VARIABLE: &str = "KUBERNETES_SERVICE_HOST";

    /// Reads the variables that the Containerfile sets. Returns `None` for any other image.
    pub(crate) fn from_variables(variable: impl Fn(&str) -> Option<String>) -> Option<Self> {
        let [host, drop_in] = [default_host::VARIABLE, drop_in::VARIABLE].map(&variable);
        if host.is_none() && drop_in.is_none() {
            return None;
        }
        let has = |name: &str| variable(name).is_some_and(|value| !value.is_empty());
        let logins = [bitnami::ROOT_PASSWORD, bitnami::ALLOW_NONE];
        Some(Self {
            default_host: host.filter(|host| !host.is_empty()),
            is_drop_in: drop_in.is_some_and(|value| !["", "0", "false"].contains(&&*value)),
            has_bitnami_login: logins.iter().any(|name| has(name) || has(&format!("{name}_FILE"))),
            is_in_pod: variable(Self::POD_VARIABLE).is_some(),
            uses_host_network: false,
        })
    }

    /// Returns whether the Containerfile sets this variable.
    pub(crate) fn is_own_variable(name: &str) -> bool {
        [default_host::VARIABLE, drop_in::VARIABLE].contains(&name)
    }

    pub(crate) fn with_host_network(self, uses_host_network: bool) -> Self {
        Self { uses_host_network, ..self }
    }

    /// Returns those variables for a name such as `etcdkit:drop-in`. A Pod does not list them.
    pub(crate) fn variables_of(image: &str) -> &'static [(&'static str, &'static str)] {
        const HOST: (&str, &str) = (default_host::VARIABLE, "0.0.0.0");
        let base = image.rsplit('/').next().unwrap_or(image);
        match base.split_once([':', '@']).unwrap_or((base, "")) {
            ("etcdkit", tag) if tag.contains("drop-in") => &[HOST, (drop_in::VARIABLE, "1")],
            ("etcdkit", _) => &[HOST],
            _ => &[],
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn defaults_match_the_containerfile() {
        let file = include_str!("../../../../Containerfile");
        let set: Vec<_> = file
            .split_whitespace()
            .filter(|word| word.starts_with("EKD_"))
            .filter_map(|word| word.split_once('='))
            .collect();
        assert_eq!(OwnImage::variables_of("localhost:5000/etcdkit:drop-in"), set);
        assert_eq!(OwnImage::variables_of("etcdkit"), &set[..1]);
        assert!(OwnImage::variables_of("etcdkit/etcd:3.6").is_empty());
        assert!(file.contains(&format!("WORKDIR {}\n", OwnImage::WORKING_DIR)));
    }
}
