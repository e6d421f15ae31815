//! Finds out how a real etcd is run, and how a client reaches it.
//!
//! [`server_config`] has etcd's flags, [`server_log`] reads its log, and [`local_cluster`] runs real
//! etcd processes for `ekd cluster`.
//!
//! The client and both doctors use the other modules. Those read files and ask the container
//! runtime, but judge no fault. Their only request to etcd is for the member list, in `peers`.
//!
//! ```text
//!  discover, installer  find the configuration on a node, below a `NodeRoot`
//!  config               read a unit, a manifest, a container or a YAML file into `MemberSettings`
//!  process              find a running etcd, and translate its paths
//!  command_line         split etcd's arguments, once
//!  obsolete             say what a later release does with a setting that it lacks
//!  logged_settings      fill the gaps from the log's record of the last start
//!  access               choose the endpoint and the certificates for a client
//!  peers                find the containers or Pods of the other members
//!  storage              say whether a container's or a Pod's data survives a restart
//! ```

mod access;
mod command_line;
mod config;
mod discover;
mod error;
mod installer;
pub(crate) mod local_cluster;
mod logged_settings;
mod obsolete;
mod peers;
mod process;
mod root;
pub(crate) mod server_config;
pub(crate) mod server_log;
mod settings;
pub(crate) mod storage;

pub(crate) use access::{
    AccessTarget, MemberAccess, accepts, credentials, local_endpoint, tls_flags,
};
pub(crate) use command_line::EtcdCommandLine;
pub(crate) use config::{
    Requirement, UnitNeed, connection_settings, identity, is_pod_manifest, load, load_for_client,
    load_process, load_workload, read_named, service, target_service,
};
pub(crate) use discover::{configured_wal, discover, settings_of};
pub(crate) use error::Error;
pub(crate) use installer::Installer;
pub(crate) use logged_settings::{add_logged_settings, is_of_another_etcd, logged_wal_dir};
pub(crate) use obsolete::{Fate, Obsolete, SettingForm, SuccessorSetting};
pub(crate) use peers::{PATIENCE, PeerSearch, peers};
pub(crate) use process::EtcdProcess;
pub(crate) use root::NodeRoot;
use settings::Mount;
pub(crate) use settings::{MemberSettings, NEXT_VERSION_FLAG, RejectedSetting, UNKNOWN};
