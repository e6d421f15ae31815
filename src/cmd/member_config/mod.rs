//! Gives the commands the configuration and the log of a real etcd.

mod discover;
mod kubelet;

pub(super) use discover::{NoLog, discover, read_log};
pub(super) use kubelet::kubelet_error;

use super::{Error, Exit};
use crate::doctor::member_config::{self, unit};
pub(super) use crate::doctor::member_config::{load, load_workload, peers, repair_site, service};

impl From<member_config::Error> for Error {
    fn from(error: member_config::Error) -> Self {
        Self::with(Exit::CannotTell, error.to_string()).hints(error.hint())
    }
}
