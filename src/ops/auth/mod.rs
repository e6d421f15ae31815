//! Makes the users and roles of a cluster match a seed file.
//!
//! [`read_accounts`] reads the cluster, [`plan()`] compares it with the file, and
//! [`AuthStep::send`] makes one call. etcd has no transaction for these calls. Every prefix of a
//! plan therefore keeps the access that both states allow, and leaves a state from which a new plan
//! can finish.

mod admin_login;
mod caller;
mod change;
mod cluster;
mod passwords;
mod permissions;
mod plan;

pub(crate) use admin_login::{AdminLogin, find_admin_login};
pub(crate) use caller::CallerRights;
pub(crate) use change::AuthStep;
pub(crate) use cluster::{is_auth_enabled, read_accounts};
pub(crate) use passwords::{
    PasswordError, UserPasswords, find_rejected_passwords, find_unwanted_passwords,
};
pub(crate) use plan::{AuthPlanOptions, plan};
