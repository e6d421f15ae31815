//! The defaults of the drop-in image, which replaces etcd's image or Bitnami's.

use std::cmp::Reverse;
use std::path::{Path, PathBuf};

use super::bitnami;
use crate::server_config::{Files, Support, Values};

/// Only that image sets this variable. Without it, `ekd` obeys none of Bitnami's variables or paths.
pub(super) const VARIABLE: &str = "EKD_DROP_IN";

/// Selects Bitnami's config file, unless `values` has one of etcd's flags or names another file.
pub(crate) fn add_config_file(values: &mut Values, files: &dyn Files) {
    let has_flags = values.iter().any(|(flag, _)| flag.support != Support::Own);
    if !has_flags && files.is_file(bitnami::CONFIG_FILE.as_ref()) {
        values.put("config-file", bitnami::CONFIG_FILE);
    }
}

/// Adds the defaults to the complete settings. `is_fixed` says that a flag or the config file sets
/// the data directory, which both replaced images obey.
pub(crate) fn apply(values: &mut Values, is_fixed: bool, files: &dyn Files) {
    if values.is_set("listen-client-urls") && !values.is_set("advertise-client-urls") {
        values.put("advertise-client-urls", bitnami::ADVERTISED_URL);
    }
    if !values.is_temporary() {
        choose_data_dir(values, is_fixed, files);
    }
}

/// etcd's image obeys `ETCD_DATA_DIR`, and Bitnami's overwrites it. The service's files show which
/// image it was written for: a directory with data wins, and then a directory on a volume.
fn choose_data_dir(values: &mut Values, is_fixed: bool, files: &dyn Files) {
    let own = values.data_dir();
    let bitnami: &[&str] = if is_fixed { &[] } else { &[bitnami::DATA_DIR, bitnami::OLD_DATA_DIR] };
    let mut candidates = vec![own.clone()];
    candidates.extend(bitnami.iter().map(PathBuf::from));
    // etcd's older images resolve a relative path in the root directory.
    candidates.extend(own.is_relative().then(|| Path::new("/").join(&own)));
    // The first of several equal candidates wins.
    let best =
        candidates.iter().min_by_key(|it| Reverse((files.has_store(it), files.is_on_volume(it))));
    let Some(best) = best.filter(|best| **best != own).and_then(|best| best.to_str()) else {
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
