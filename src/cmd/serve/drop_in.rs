//! The settings of the drop-in image, which replaces etcd's image or Bitnami's.
//!
//! Only that image sets [`VARIABLE`]. Without it, `ekd` obeys none of Bitnami's variables or paths.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use super::data_dir::{configured, has_store};
use super::volumes::{BITNAMI_DATA_DIR, OLD_BITNAMI_DATA_DIR, Volumes};
use crate::cmd::compat::go_error;
use crate::cmd::config;
use crate::server_config::{Support, Values, environment};

const VARIABLE: &str = "EKD_DROP_IN";
pub(super) const ROOT_PASSWORD: &str = "ETCD_ROOT_PASSWORD";
const ALLOW_NONE: &str = "ALLOW_NONE_AUTHENTICATION";
/// Bitnami's image passes this file to `--config-file`, unless the container has its own command.
const CONFIG_FILE: &str = "/opt/bitnami/etcd/conf/etcd.yaml";

type Variables = Vec<(OsString, OsString)>;

pub(super) fn is_enabled() -> bool {
    config::variable(VARIABLE).is_some_and(|value| value != "0" && value != "false")
}

/// What the image adds to etcd's settings.
pub(super) struct DropIn {
    root_password: Option<String>,
    has_data_dir_flag: bool,
    /// The variables that have no effect, even without a config file.
    unsupported: Vec<String>,
}

impl DropIn {
    /// Takes Bitnami's variables out of `variables`. `values` must hold only the command line.
    ///
    /// # Errors
    /// The variables ask for a password, but do not provide one.
    pub(super) fn take(values: &mut Values, variables: &mut Variables) -> Result<Self, String> {
        let root_password = root_password(variables)?;
        let has_flags = values.iter().any(|(flag, _)| flag.support != Support::Own);
        let has_file = config::variable("ETCD_CONFIG_FILE").is_some();
        if !has_flags && !has_file && Path::new(CONFIG_FILE).is_file() {
            values.put("config-file", CONFIG_FILE);
        }
        let names = variables.iter().filter_map(|(name, _)| name.to_str());
        let unsupported = names.filter(|name| {
            name.starts_with("BITNAMI_")
                || name.starts_with("ETCD_") && !environment::is_setting(name)
        });
        Ok(Self {
            root_password,
            has_data_dir_flag: values.is_set("data-dir"),
            unsupported: unsupported.map(str::to_owned).collect(),
        })
    }

    /// Adds the image's defaults to the complete settings. Returns the password that root must have.
    pub(super) fn apply(
        self,
        values: &mut Values,
        has_config_file: bool,
    ) -> Result<Option<String>, String> {
        if self.root_password.is_some() && values.boolean("test-controls") {
            return Err(format!(
                "a reset by --test-controls would disable authentication; replace {ROOT_PASSWORD} with --seed or --auto-auth"
            ));
        }
        values.unknown_variables.clear();
        for name in self.unsupported {
            values.warn(format!("ignoring {name}: this image does not support it"));
        }
        if values.is_set("listen-client-urls") && !values.is_set("advertise-client-urls") {
            values.put("advertise-client-urls", "http://127.0.0.1:2379");
        }
        let is_fixed =
            if has_config_file { values.is_set("data-dir") } else { self.has_data_dir_flag };
        if !values.boolean("ephemeral") && values.path("from").is_none() {
            choose_data_dir(values, is_fixed, &Volumes::read(is_enabled()));
        }
        Ok(self.root_password)
    }
}

/// etcd's image obeys `ETCD_DATA_DIR`, and Bitnami's overwrites it. The service's files show which
/// image it was written for: a directory with data wins, and then a directory on a volume.
fn choose_data_dir(values: &mut Values, is_fixed: bool, volumes: &Volumes) {
    let own = configured(values);
    let bitnami: &[&str] = if is_fixed { &[] } else { &[BITNAMI_DATA_DIR, OLD_BITNAMI_DATA_DIR] };
    // etcd's older images resolve a relative path in the root directory.
    let others: Vec<_> =
        bitnami.iter().map(PathBuf::from).chain([Path::new("/").join(&own)]).collect();
    let rank = |path: &Path| (has_store(path), volumes.hold(path));
    let best = others.iter().rev().max_by_key(|path| rank(path));
    let Some(best) = best.filter(|best| rank(best) > rank(&own)).and_then(|it| it.to_str()) else {
        return;
    };
    if !bitnami.contains(&best) {
        if let Some(wal) = values.path("wal-dir").filter(|it| it.is_relative()) {
            values.put("wal-dir", &format!("/{}", wal.display()));
        }
    } else if values.is_set("data-dir") {
        values
            .warn(format!("ignoring ETCD_DATA_DIR: as in Bitnami's image, the data is in {best}"));
    }
    values.put("data-dir", best);
}

/// Applies Bitnami's rule if any of its variables is present: no password needs explicit consent.
fn root_password(variables: &mut Variables) -> Result<Option<String>, String> {
    let (password, allow_none) = (take(variables, ROOT_PASSWORD)?, take(variables, ALLOW_NONE)?);
    let is_yes = |text: &str| ["yes", "true", "1"].iter().any(|yes| text.eq_ignore_ascii_case(yes));
    match (password, allow_none) {
        (Some(password), _) if !password.is_empty() => Ok(Some(password)),
        (None, None) => Ok(None),
        (_, Some(allow_none)) if is_yes(&allow_none) => Ok(None),
        _ => Err(format!(
            "{ROOT_PASSWORD} is empty or not set; set it, or set {ALLOW_NONE}=yes to start without authentication"
        )),
    }
}

/// Removes a variable and returns its value. The file in `NAME_FILE` overrides `NAME`.
fn take(variables: &mut Variables, name: &str) -> Result<Option<String>, String> {
    let mut remove = |name: &str| variables.extract_if(.., |(own, _)| own == name).last();
    let (direct, file) = (remove(name), remove(&format!("{name}_FILE")));
    let Some((_, path)) = file.as_ref().filter(|(_, path)| !path.is_empty()) else {
        let text = direct.or(file).map(|(_, value)| value.into_string()).transpose();
        return text.map_err(|_| format!("{name} is not valid UTF-8"));
    };
    let failed = |reason| format!("{name}_FILE: {}: {reason}", path.display());
    let bytes =
        config::file(path.as_ref()).map_err(|error| failed(go_error(&error).to_string()))?;
    let text = String::from_utf8(bytes).map_err(|_| failed("not valid UTF-8".to_owned()))?;
    match text.trim_end_matches(['\r', '\n']) {
        "" => Err(failed("the file is empty".to_owned())),
        text => Ok(Some(text.to_owned())),
    }
}
