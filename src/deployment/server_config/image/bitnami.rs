//! The paths and variables of Bitnami's image.

/// The start script assigns this to `ETCD_DATA_DIR`, whatever that variable was before.
pub(crate) const DATA_DIR: &str = "/bitnami/etcd/data";
/// Where older releases of the image keep their data.
pub(crate) const OLD_DATA_DIR: &str = "/opt/bitnami/etcd/data";
/// The image passes this file to `--config-file`, unless the container has its own command.
pub(crate) const CONFIG_FILE: &str = "/opt/bitnami/etcd/conf/etcd.yaml";
pub(super) const ADVERTISED_URL: &str = "http://127.0.0.1:2379";
/// Every image of Bitnami sets this variable.
pub(crate) const APP_NAME: &str = "BITNAMI_APP_NAME";
pub(crate) const ROOT_PASSWORD: &str = "ETCD_ROOT_PASSWORD";
/// The start script requires this variable or a password.
pub(crate) const ALLOW_NONE: &str = "ALLOW_NONE_AUTHENTICATION";
pub(crate) const START_FROM_SNAPSHOT: &str = "ETCD_START_FROM_SNAPSHOT";
/// With one of these, the start script restores a snapshot instead of creating an empty store.
pub(crate) const SNAPSHOT_SWITCHES: [&str; 2] = [START_FROM_SNAPSHOT, "ETCD_DISASTER_RECOVERY"];
pub(crate) const SNAPSHOT_FILE: &str = "ETCD_INIT_SNAPSHOT_FILENAME";

/// Returns whether the value of a variable turns its switch off.
pub(crate) fn is_no(value: &std::ffi::OsStr) -> bool {
    ["no", "false", "0"].iter().any(|no| value.eq_ignore_ascii_case(no))
}

/// Returns whether the name of an image, a program or a variable belongs to Bitnami.
pub(crate) fn is_named_in(name: &str) -> bool {
    name.to_lowercase().contains("bitnami")
}

/// Returns whether `command` runs one of the image's start scripts.
pub(crate) fn runs_script(command: &[String]) -> bool {
    command.iter().any(|word| word.contains("/opt/bitnami/scripts/etcd/"))
}
