//! The result of a restore or of its dry run. Both have the same JSON.

use std::io::{self, Write};
use std::path::{Path, PathBuf};

use serde_json::json;

use super::job::RestoreJob;
use super::{Mode, alarms, command_line};
use crate::cmd::output::{OutputOptions, Show, ShowError, json};
use crate::cmd::utl::etcd_log::log;
use crate::maintain::{InitialCluster, Restored};
use crate::recovery::preflight::{BumpReason, OldCluster, RestoreDecision, RestoreRequest};

pub(super) struct RestoreReport {
    /// The line that introduces `command` after a dry run. A restore has none.
    instruction: Option<String>,
    /// The command that stops a static Pod after a dry run.
    stop_command: Option<String>,
    decision: RestoreDecision,
    initial_cluster: String,
    members: Vec<RestoredMember>,
    /// The command that restores this result.
    pub(super) command: String,
    /// The directory that keeps the old data, and the command that brings it back.
    pub(super) way_back: Option<(PathBuf, String)>,
}

struct RestoredMember {
    name: String,
    data_dir: PathBuf,
    restored: Restored,
}

impl RestoredMember {
    fn describe(&self) -> String {
        let Restored { member_id, cluster_id, members, revision } = &self.restored;
        format!(
            "revision {revision} to {} as member {} ({member_id:x}) of the {}-member cluster \
             {cluster_id:x}",
            self.data_dir.display(),
            self.name,
            members.len()
        )
    }
}

impl RestoreReport {
    pub(super) fn new(job: &RestoreJob<'_>, decision: &RestoreDecision) -> Self {
        let RestoreJob { args, context, request, .. } = job;
        // The bump of one member can follow the clock, so its command leaves the choice open.
        let command = if request.has_peers() {
            command_line::complete(request.cluster, decision, args, context)
        } else {
            command_line::without(&[], args, context)
        };
        Self {
            instruction: args.dry_run.then(|| instruction(job).to_owned()),
            stop_command: command_line::pod_to_stop(args).map(|pod| pod.stop_command()),
            decision: decision.clone(),
            initial_cluster: command_line::entries(request.cluster),
            members: Vec::new(),
            command,
            way_back: None,
        }
    }

    /// Adds a member, and announces it if it was written.
    pub(super) fn add(
        &mut self,
        name: &str,
        data_dir: &Path,
        restored: Restored,
        job: &RestoreJob<'_>,
    ) {
        if job.context.mode == Mode::Compat {
            log_members(job.request.cluster, &restored);
        }
        let member =
            RestoredMember { name: name.to_owned(), data_dir: data_dir.to_owned(), restored };
        if !job.args.dry_run {
            job.context.note(format_args!("restored {}", member.describe()));
        }
        self.members.push(member);
    }
}

fn instruction(job: &RestoreJob<'_>) -> &'static str {
    if !job.reading.has_other_hosts {
        return if job.args.is_in_place() { "stop etcd, and run:" } else { "to restore it, run:" };
    }
    if command_line::names_a_member(job.context) {
        return "stop every member, and run this on every host, with its own name and peer URLs:";
    }
    "stop every member, and run this on every host:"
}

/// Prints what the restore has chosen by itself, and what it has inherited from the backup.
pub(super) fn explain(job: &RestoreJob<'_>, decision: &RestoreDecision, old: Option<&OldCluster>) {
    let RestoreJob { args, context, request, source, .. } = job;
    if let Some(reason) = decision.reason {
        let reason = match reason {
            BumpReason::OldData => "to pass that of the old data",
            BumpReason::Kubernetes => "because this is Kubernetes data",
        };
        let unbumped = RestoreRequest { bump: Some(0), ..*request };
        let is_harmful = |old| !unbumped.harms(old).is_ok_and(|harms| harms.is_empty());
        let force = if old.is_some_and(is_harmful) { " --force" } else { "" };
        context.note(format_args!(
            "the revision rises by {} {reason}; to keep earlier revisions readable, restore with \
             --bump-revision 0{force}",
            decision.bump
        ));
    }
    if request.has_peers() && !args.dry_run {
        let flags = command_line::flags(decision);
        if let Some(file) = source.file() {
            let unpacked = if context.reader.name_of(file) == file { "" } else { ", unpacked," };
            let skip = if args.skip_hash_check || args.force { " --skip-hash-check" } else { "" };
            context.note(format_args!(
                "a host that has only etcdutl needs this backup{unpacked} and {flags}{skip}"
            ));
        } else {
            context.note(format_args!("etcdutl cannot restore this input; ekutl has used {flags}"));
        }
    }
    alarms::warn(&source.checked, context);
}

fn log_members(cluster: &InitialCluster, restored: &Restored) {
    for (id, name) in &restored.members {
        let urls = cluster.urls(name).unwrap_or_default().iter().map(ToString::to_string);
        let fields = json!({
            "cluster-id": format!("{:x}", restored.cluster_id),
            "local-member-id": "0",
            "added-peer-id": format!("{id:x}"),
            "added-peer-peer-urls": urls.collect::<Vec<_>>(),
            "added-peer-is-learner": false,
        });
        log("info", "added member", &fields);
    }
}

impl Show for RestoreReport {
    /// As in etcdutl, a restore prints its text on stderr, and nothing here.
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let Some(instruction) = &self.instruction else { return Ok(()) };
        for member in &self.members {
            writeln!(out, "would restore {}", member.describe())?;
        }
        if let Some(stop) = &self.stop_command {
            writeln!(
                out,
                "to stop etcd, move these files until after the restore, and wait until it has exited:\n  {stop}"
            )?;
        }
        writeln!(out, "{instruction}\n  {}", self.command)
    }

    fn table(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        Ok(self.simple(output, out)?)
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let first = self.members.first().map(|member| &member.restored);
        let members = self.members.iter().map(|member| {
            json!({
                "name": member.name,
                "id": format!("{:x}", member.restored.member_id),
                "data_dir": member.data_dir.to_string_lossy(),
            })
        });
        json::object(out, |object| {
            object.value("revision", first.map(|it| it.revision))?;
            object.value("bump_revision", self.decision.bump)?;
            object.value("cluster_id", first.map(|it| format!("{:x}", it.cluster_id)))?;
            object.value("initial_cluster", &self.initial_cluster)?;
            object.value("initial_cluster_token", &self.decision.token)?;
            object.value("members", Vec::from_iter(members))?;
            object.value("command", &self.command)?;
            object.value("old_data", self.way_back.as_ref().map(|it| it.0.to_string_lossy()))?;
            object.value("undo_command", self.way_back.as_ref().map(|it| &it.1))
        })
    }
}
