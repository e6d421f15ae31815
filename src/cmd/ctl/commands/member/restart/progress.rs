//! Prints the steps of a rolling restart. Steps go to stdout, and everything else to stderr.

use std::collections::BTreeSet;
use std::io::{self, Write};

use serde_json::{Value, json};

use super::failure::explain_obstacle;
use crate::client::members::display_name;
use crate::cmd::ctl::commands::status::can_stop::decide;
use crate::cmd::ctl::session::CtlSession;
use crate::cmd::output::{OutputFormat, single_line, warn, write_note};
use crate::cmd::progress::Progress;
use crate::ops::leadership::LeaderMove;
use crate::ops::restart::{RestartEvent, RestartObstacle, RestartProof};
use crate::ops::survey::{METRICS_HINT, Unchecked};
use crate::pb::etcdserverpb::Member;

pub(super) struct RestartPrinter<'s> {
    session: &'s CtlSession,
    dry_run: bool,
    total: usize,
    started: usize,
    /// The text of the current wait, and its spinner.
    spinner: Option<(String, Progress)>,
    /// The checks repeat, and each warning is printed once.
    warnings: BTreeSet<String>,
    /// A note has explained why the next member has to wait.
    has_explained_wait: bool,
}

impl<'s> RestartPrinter<'s> {
    pub(super) fn new(dry_run: bool, total: usize, session: &'s CtlSession) -> Self {
        let warnings = BTreeSet::new();
        Self {
            session,
            dry_run,
            total,
            started: 0,
            spinner: None,
            warnings,
            has_explained_wait: false,
        }
    }

    pub(super) fn print(&mut self, event: RestartEvent<'_>, out: &mut dyn Write) -> io::Result<()> {
        match event {
            RestartEvent::Unlocked(reason) => {
                self.warn(format!("nothing keeps a second run out, because {reason}"));
            }
            RestartEvent::Waiting(obstacle) => self.wait_for(obstacle),
            RestartEvent::LeaderMove { from, step } => self.print_move(from, &step, out)?,
            RestartEvent::CanStop { member, cluster } => {
                self.warn_unchecked(&cluster.unchecked_for_stop(member.id));
                if let Ok(line) = decide(cluster, member) {
                    self.print_step(&line, "check", member, json!({}), out)?;
                }
            }
            RestartEvent::Outage(member) => {
                self.warn(format!("the cluster stops serving until {} is back", name(member)));
            }
            RestartEvent::Restarting { member, version, proof } => {
                self.started += 1;
                self.has_explained_wait = false;
                self.warn_of_weak_proof(proof);
                let verb = if self.dry_run { "Would restart" } else { "Restarting" };
                let line = format!("{verb} {} ({} of {})", name(member), self.started, self.total);
                let fields = json!({ "version": version, "proof": proof_name(proof) });
                self.print_step(&line, "restart", member, fields, out)?;
            }
            RestartEvent::AwaitsStop(member) => {
                self.spin(format!("Waiting for {} to stop", name(member)));
            }
            RestartEvent::AwaitsReturn(member) => {
                self.spin(format!("Waiting for {} to come back", name(member)));
            }
            RestartEvent::AwaitsLateStop(member) => {
                self.spin(format!("Checking that {} stays up", name(member)));
            }
            RestartEvent::AwaitsLockExpiry => {
                self.spin("Waiting for the lock to expire".to_owned())
            }
            RestartEvent::Back { member, old_version, new_version, proof, took } => {
                self.warn_of_weak_proof(proof);
                let versions = match old_version {
                    Some(old) if old != new_version => format!("{old} -> {new_version}"),
                    Some(_) => format!("{new_version}, as before"),
                    None => new_version.to_owned(),
                };
                let seconds = took.as_secs_f64();
                let line =
                    format!("{} is back after {seconds:.1} s: etcd {versions}", name(member));
                let fields = json!({
                    "old_version": old_version,
                    "version": new_version,
                    "proof": proof_name(proof),
                    "took_seconds": seconds,
                });
                self.print_step(&line, "rejoin", member, fields, out)?;
            }
        }
        Ok(())
    }

    fn print_move(
        &mut self,
        from: &Member,
        step: &LeaderMove<'_>,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        match step {
            LeaderMove::NotChecked(unchecked) => self.warn_unchecked(unchecked),
            LeaderMove::Stays { reason } => {
                self.warn(format!("{} stays the leader: {reason}", name(from)));
            }
            LeaderMove::Moved { to } => {
                let verb = if self.dry_run { "Would move" } else { "Moved" };
                let line = format!("{verb} the leadership from {} to {to}", name(from));
                self.print_step(&line, "move_leader", from, json!({ "to": to }), out)?;
            }
        }
        Ok(())
    }

    fn print_step(
        &mut self,
        line: &str,
        action: &str,
        member: &Member,
        mut object: Value,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        self.spinner = None;
        if self.session.output.format == OutputFormat::Simple {
            writeln!(out, "{}", single_line(line))?;
        } else {
            object["action"] = action.into();
            object["name"] = display_name(member).into();
            object["id"] = format!("{:x}", member.id).into();
            object["status"] = match action {
                "restart" | "move_leader" if self.dry_run => "planned",
                "restart" => "started",
                _ => "done",
            }
            .into();
            writeln!(out, "{object}")?;
        }
        out.flush()
    }

    fn wait_for(&mut self, obstacle: &RestartObstacle) {
        if !std::mem::replace(&mut self.has_explained_wait, true) {
            self.spinner = None;
            let verb = if self.dry_run { "would wait" } else { "waiting" };
            let reason = explain_obstacle(obstacle, self.session).diagnostic().reason();
            write_note(format_args!("{verb}: {reason}"));
        }
        self.spin("Waiting for the cluster".to_owned());
    }

    fn spin(&mut self, text: String) {
        if self.spinner.as_ref().is_none_or(|(shown, _)| *shown != text) {
            self.spinner = None;
            let progress = Progress::start(self.session.mode, &text);
            self.spinner = Some((text, progress));
        }
    }

    fn warn_of_weak_proof(&mut self, proof: RestartProof) {
        if proof == RestartProof::Connection {
            self.warn(format!(
                "without a start time in the metrics, a broken connection is the only proof of a \
                 restart; {METRICS_HINT}"
            ));
        }
    }

    fn warn_unchecked(&mut self, unchecked: &Unchecked) {
        if let Some(text) = unchecked.describe() {
            self.warn(format!("not checked: {text}"));
        }
    }

    fn warn(&mut self, text: String) {
        if !self.warnings.contains(&text) {
            self.spinner = None;
            warn(single_line(&text));
            self.warnings.insert(text);
        }
    }
}

fn name(member: &Member) -> String {
    single_line(&display_name(member))
}

fn proof_name(proof: RestartProof) -> &'static str {
    match proof {
        RestartProof::StartTime => "start_time",
        RestartProof::Connection => "connection",
        RestartProof::Answer => "answer",
    }
}
