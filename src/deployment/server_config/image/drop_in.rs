//! The defaults of the drop-in image, which replaces etcd's image or Bitnami's.

use std::cmp::Reverse;
use std::path::{Path, PathBuf};

use super::cfg_variables::{CfgVariables, PREFIX};
use super::{OwnImage, bitnami};
use crate::deployment::server_config::rules::is_tls_requested;
use crate::deployment::server_config::{Flag, FlagSupport, FlagValues, ServerFiles};

/// Only that image sets this variable. Without it, `ekd` obeys none of Bitnami's variables or paths.
pub(super) const VARIABLE: &str = "EKD_DROP_IN";

/// Bitnami's config file and `ETCD_CFG_*` apply, unless `values` has one of etcd's flags or names
/// another file.
pub(crate) fn choose_sources(
    values: &mut FlagValues,
    cfg_variables: &mut CfgVariables,
    files: &dyn ServerFiles,
) -> Result<(), String> {
    let flag = values.iter().map(|(flag, _)| flag).find(|flag| flag.support() != FlagSupport::Own);
    if let Some(flag) = flag {
        return cfg_variables.discard(values, &format!("the server is started with --{flag}"));
    }
    if files.is_file(bitnami::CONFIG_FILE.as_ref()) {
        values.put(Flag::ConfigFile, bitnami::CONFIG_FILE);
    }
    Ok(())
}

/// Listens on all interfaces only if the service was written for Bitnami's image, which does.
pub(crate) fn limit_default_host(
    values: &mut FlagValues,
    image: &OwnImage,
    cfg_variables: &CfgVariables,
) {
    // Keep all interfaces for a service of Bitnami's image, unless it is reachable from outside and
    // sets `ETCD_CFG_*`. Those variables give Bitnami's server a config file, which replaces that
    // image's listen URL.
    let is_reachable_from_outside = image.is_in_pod || image.uses_host_network;
    let stays_open =
        image.has_bitnami_login && (cfg_variables.is_empty() || !is_reachable_from_outside);
    let listens_everywhere = values.default_host.is_some_and(|host| host.is_unspecified());
    if stays_open || !listens_everywhere {
        return;
    }
    values.default_host = None;
    let prefix = if cfg_variables.is_empty() { "ETCD_" } else { PREFIX };
    let scheme = if is_tls_requested(values) { "https" } else { "http" };
    values.warn(format!(
        "listening on 127.0.0.1 only, as etcd does; to serve other containers and published ports, \
         set {prefix}LISTEN_CLIENT_URLS={scheme}://0.0.0.0:2379"
    ));
}

/// Adds the defaults to the complete settings. `is_fixed` says that a flag or the config file sets
/// the data directory, which both replaced images obey. `plain` is the data directory without
/// `ETCD_CFG_*`.
pub(crate) fn apply(
    values: &mut FlagValues,
    is_fixed: bool,
    plain: &Path,
    cfg_variables: &CfgVariables,
    files: &dyn ServerFiles,
) {
    if values.is_set(Flag::ListenClientUrls) && !values.is_set(Flag::AdvertiseClientUrls) {
        values.put(Flag::AdvertiseClientUrls, bitnami::ADVERTISED_URL);
    }
    if !values.is_temporary() {
        let variable = cfg_variables.name_for(Flag::DataDir).unwrap_or("ETCD_DATA_DIR");
        choose_data_dir(values, is_fixed, plain, variable, files);
    }
}

/// etcd's image obeys `ETCD_DATA_DIR`, and Bitnami's overwrites it. The service's files show which
/// image it was written for: a directory with data wins, and then a directory on a volume.
fn choose_data_dir(
    values: &mut FlagValues,
    is_fixed: bool,
    plain: &Path,
    variable: &str,
    files: &dyn ServerFiles,
) {
    let own = values.data_dir();
    let bitnami: &[&str] = if is_fixed { &[] } else { &[bitnami::DATA_DIR, bitnami::OLD_DATA_DIR] };
    let mut candidates = vec![own.clone()];
    candidates.extend(bitnami.iter().map(PathBuf::from));
    // Also try the path below `/`, where etcd's older images resolve a relative path.
    if own.is_relative() {
        candidates.push(Path::new("/").join(&own));
    }
    let earlier = [plain.to_owned(), Path::new("/").join(plain)];
    candidates.extend(earlier.into_iter().filter(|it| files.has_store(it)));
    // Prefer a directory with a store, then one on a volume, and then the first.
    let best =
        candidates.iter().min_by_key(|it| Reverse((files.has_store(it), files.is_on_volume(it))));
    let Some(best) = best.filter(|best| **best != own).and_then(|best| best.to_str()) else {
        return;
    };
    if !bitnami.contains(&best) {
        if !Path::new(best).ends_with(&own) {
            values.warn(format!(
                "using {best} instead of {}, because it has the data",
                own.display()
            ));
        }
        if let Some(wal) = values.path(Flag::WalDir).filter(|it| it.is_relative())
            && Path::new(best) != plain
        {
            values.put(Flag::WalDir, &format!("/{}", wal.display()));
        }
    } else if values.is_set(Flag::DataDir) {
        values.warn(format!("ignoring {variable}: the data is in Bitnami's directory, {best}"));
    }
    values.put(Flag::DataDir, best);
}
