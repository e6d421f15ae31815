//! Turns a [`Repair`] into steps for the way that etcd runs. Both doctors print these steps.
//!
//! Every plan follows these rules:
//!
//! - It stops etcd, repairs it, starts it and checks the result.
//! - It keeps etcd's data path, and writes its files next to the data, so they outlive a container.
//! - It deletes no data, and assumes nothing about storage that it has not seen.
//! - Its conditions are commands, so `bash -e` stops it before it does harm.
//! - Its last check fails if the revision is too low.
//! - If it needs a quorum, it says so, and names the way out without one.
//! - It says so whenever a step runs on another [`host`] than the step before it.
//! - It changes no membership that an operator or a start script manages.
//!
//! [`RepairPlan::finish`] is the only way to print a plan. It adds the [`safeguards`], and hides an
//! address that could lead to another etcd. A [`Deployment`] has commands only for a known supervisor.
//! The tests in `doctor::model` follow every kind of plan on a model of the cluster.

mod backup;
mod compose;
mod container;
mod deployment;
mod disk;
mod finish;
mod fix;
mod host;
mod kubeadm;
mod member;
mod plan;
mod procedure;
mod quorum;
mod rancher;
mod replace;
mod restore;
mod restore_command;
mod safeguards;
mod shell;
mod site;
mod space;
mod state;
mod stateful_set;
mod step;

pub(super) use backup::find_missing_keys;
pub(crate) use deployment::Deployment;
pub(super) use disk::{Disk, FreeBytes};
pub(crate) use finish::CommandRoute;
pub(crate) use fix::Fix;
pub(super) use kubeadm::Kubeadm;
pub(super) use member::{FileAccess, RepairMember, unique_name};
pub(crate) use member::{MemberIdentity, Site};
pub(super) use plan::{Repair, RepairPlan, await_answer, check};
pub(crate) use procedure::Procedure;
pub(crate) use quorum::QuorumView;
pub(super) use quorum::{ClusterFacts, rescue, without_quorum};
pub(crate) use rancher::Rancher;
pub(super) use replace::{Replace, finish_join};
pub(super) use restore::{ClusterRestore, Salvage, ZOMBIE_REPAIR};
pub(crate) use restore_command::{RestoreCommand, bump_flags};
pub(super) use safeguards::StepEffect;
pub(super) use shell::{as_one, rename, set_aside, unused};
pub(crate) use site::{find_site, linked_wal};
pub(super) use space::{FreeSpace, RaiseQuota, SpaceRemedy};
pub(super) use state::{MemberPresence, MemberState};
pub(crate) use step::{RepairCommand, Step, StepKind};

use crate::deployment::storage::DataPersistence;
