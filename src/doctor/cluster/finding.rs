//! Builds the findings of the cluster checks, with commands that name their members.

use super::checks::ClusterCheck;
use super::survey::SurveyedMember;
use crate::base::causes::CauseId;
use crate::doctor::repair::{Fix, RepairCommand, RepairPlan};
use crate::doctor::{self, DoctorSeverity, StartForecast};

/// A finding whose `ekctl` commands have no connection flags yet.
pub(crate) type ClusterFinding = doctor::DoctorFinding<RepairCommand>;

impl ClusterFinding {
    pub(super) fn new(
        check: ClusterCheck,
        severity: DoctorSeverity,
        message: impl Into<String>,
    ) -> Self {
        Self {
            check: Some(check),
            severity,
            cause: check.usual_cause(severity),
            message: message.into(),
            effect: StartForecast::Starts,
            repair: None,
            removes: Vec::new(),
            snapshot_receiver: None,
        }
    }

    /// Replaces the usual cause of the check.
    pub(super) fn caused_by(self, cause: CauseId) -> Self {
        Self { cause: Some(cause), ..self }
    }

    /// Adds an instruction without commands to the repair.
    pub(super) fn hint(self, text: impl Into<String>) -> Self {
        self.step(text, [])
    }

    /// Adds an instruction and its commands to the repair.
    pub(super) fn step(
        self,
        text: impl Into<String>,
        commands: impl IntoIterator<Item = RepairCommand>,
    ) -> Self {
        self.then(RepairPlan::each(text, commands))
    }

    pub(super) fn then(self, plan: RepairPlan) -> Self {
        Self { repair: self.repair.into_iter().chain([plan]).reduce(RepairPlan::then), ..self }
    }
}

impl RepairCommand {
    /// Sends `fix` to the members in `via`.
    pub(super) fn new(fix: Fix, via: &[&SurveyedMember]) -> Self {
        Self::Ekctl { fix, via: via.iter().map(|member| member.id).collect() }
    }

    pub(super) fn backup(member: &SurveyedMember) -> Self {
        Self::new(member.for_repair().backup(), &[member])
    }
}
