//! Diagnoses damaged data directories and recovers their data.
//!
//! - [`diagnose`] predicts whether etcd starts, and recommends what to do.
//! - [`salvage()`] writes everything that is recoverable to a new snapshot.
//! - [`auth`] lists users and roles, and replaces a lost root password.
//!
//! The `database` and `log` readers continue past damage and record what they skipped. Nothing
//! here modifies its input.

pub(crate) mod auth;
mod buckets;
mod database;
mod doctor;
mod error;
mod input;
mod log;
mod requests;
mod rows;
mod salvage;
mod scratch;

pub(crate) use doctor::{
    ClusterDiagnosis, Diagnosis, EtcdVersion, Start, Step, compare_members, diagnose,
};
pub(crate) use error::Error;
pub(crate) use input::Input;
pub(crate) use salvage::{KeyList, Revisions, SalvageReport, salvage};
