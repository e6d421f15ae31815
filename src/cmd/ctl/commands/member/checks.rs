//! Checks the cluster before `member add`, `remove` and `update`.

use std::io::{self, Write};
use std::ops::ControlFlow;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::client::members::display_name;
use crate::client::reconfigure::RETRY_INTERVAL;
use crate::cmd::ctl::commands::del::GRACE;
use crate::cmd::ctl::confirm::is_interactive;
use crate::cmd::ctl::session::{Context, Session};
use crate::cmd::output::{Format, OutputOptions, Show, single_line, warn, write_stderr_line};
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::{Error, Exit};
use crate::diagnostic::Diagnostic;
use crate::excerpt::Url;
use crate::ops::membership::{Forecast, Presence, Proposal, Risk, THOROUGH_SILENCE, observe};
use crate::ops::survey::{METRICS_HINT, Roles};
use crate::text::count;

/// The longest delay from a check that the user did not ask for.
const QUICK_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a member with an open connection must be silent in that check.
const QUICK_SILENCE: Duration = Duration::from_secs(1);

const CANNOT_TELL: &str = "cannot tell whether the change is safe";

#[derive(Debug, clap::Args)]
pub(super) struct CheckArgs {
    /// Show the resulting voters, the quorum and the risks, and change nothing
    #[arg(long, help_heading = NATIVE_ONLY)]
    dry_run: bool,
    /// Refuse if the change has a risk, or if that cannot be checked
    #[arg(long, help_heading = NATIVE_ONLY)]
    if_safe: bool,
    /// Skip the checks, even those for a change that can break the cluster
    #[arg(long, help_heading = NATIVE_ONLY)]
    force: bool,
    /// Read metrics from these URLs, for members whose client port does not serve them
    #[arg(long, value_name = "strings", help_heading = NATIVE_ONLY)]
    metrics_urls: Vec<String>,
}

impl CheckArgs {
    /// Returns `Break` after a dry run. A requested check waits for a leader `until` that time.
    pub(super) fn run(
        &self,
        proposal: Proposal<'_>,
        until: Option<Instant>,
        session: &Session,
        context: &mut Context,
    ) -> Result<ControlFlow<()>, Error> {
        if self.force && self.if_safe {
            return Err(Error::usage("--force and --if-safe cannot be used together"));
        }
        let metrics_urls = &Url::list(&self.metrics_urls.join(","));
        if self.dry_run {
            let report = Report::request(proposal, metrics_urls, until, session)?;
            context.show(&session.output, &report)?;
            return match self.if_safe && report.refusal().is_some() {
                true => Err(Error::reported(Exit::Error)),
                false => Ok(ControlFlow::Break(())),
            };
        }
        // A read-only client rejects the change itself.
        if self.force || !session.behavior.warns || session.client.check_writable("").is_err() {
            return Ok(ControlFlow::Continue(()));
        }
        let started = Instant::now();
        if self.if_safe {
            Report::request(proposal, metrics_urls, until, session)?
                .refusal()
                .map_or(Ok(()), Err)?;
        } else if !matches!(proposal, Proposal::AddLearner(_)) {
            check_quickly(proposal, metrics_urls, session)?;
        }
        context.extend_deadline(started.elapsed());
        Ok(ControlFlow::Continue(()))
    }
}

/// Warns about proven risks, and fails only for damage that a retry cannot undo.
fn check_quickly(
    proposal: Proposal<'_>,
    metrics_urls: &[Url],
    session: &Session,
) -> Result<(), Error> {
    let deadline = Instant::now() + QUICK_TIMEOUT.min(session.timeout());
    let client = session.client_with_deadline(deadline).wait_for_ready(false);
    let Ok(cluster) = session.block_on(observe(&client, metrics_urls, QUICK_SILENCE)) else {
        return Ok(());
    };
    let Ok(forecast) = Forecast::new(&cluster, proposal) else { return Ok(()) };
    let report = Report { proposal, forecast };
    for risk in &report.forecast.risks {
        match risk {
            // An election may end in time. Otherwise the change fails with its own explanation.
            Risk::NoLeader => {}
            // etcd rejects this itself.
            Risk::DuplicateUrl { .. } => return Ok(()),
            Risk::Zombie(_) | Risk::BreaksLearner(_) => {
                let refusal = Error::with(Exit::Error, report.explain(risk));
                return Err(refusal.hint("nothing was changed; --force skips this check"));
            }
            Risk::StillConnected { .. } => warn(report.explain(risk).text),
            Risk::LosesQuorum => warn(report.explain(risk)),
        }
    }
    let Forecast { risks, doubt, .. } = &report.forecast;
    if let Some(doubt) = doubt {
        warn(format!("{CANNOT_TELL}: {}", single_line(doubt)));
    }
    if (risks.contains(&Risk::LosesQuorum) || doubt.is_some()) && is_interactive() {
        let seconds = GRACE.as_secs();
        write_stderr_line(format!(
            "Press Ctrl-C within {seconds} seconds to cancel. --force avoids this delay."
        ));
        std::thread::sleep(GRACE);
    }
    Ok(())
}

struct Report<'a> {
    proposal: Proposal<'a>,
    forecast: Forecast,
}

impl<'a> Report<'a> {
    fn request(
        proposal: Proposal<'a>,
        metrics_urls: &[Url],
        until: Option<Instant>,
        session: &Session,
    ) -> Result<Self, Error> {
        session.block_on(session.wait_until_ready())?;
        let client = session.client.within(session.timeout()).wait_for_ready(false);
        let cluster = session.block_on(session.call("Cluster/MemberList", async {
            loop {
                let cluster = observe(&client, metrics_urls, THOROUGH_SILENCE).await;
                let may_recover =
                    cluster.as_ref().map_or_else(|it| it.is_transient(), |it| !it.has_leader);
                if !may_recover
                    || until.is_none_or(|until| Instant::now() + RETRY_INTERVAL >= until)
                {
                    return cluster;
                }
                tokio::time::sleep(RETRY_INTERVAL).await;
            }
        }));
        let cluster =
            cluster.map_err(|error| error.map_text(|text| format!("{CANNOT_TELL}: {text}")))?;
        Ok(Self { proposal, forecast: Forecast::new(&cluster, proposal).map_err(Error::new)? })
    }

    fn explain(&self, risk: &Risk) -> Diagnostic {
        let forecast = &self.forecast;
        match risk {
            Risk::NoLeader => {
                Diagnostic::new("no endpoint has a working leader, and the change needs a quorum")
                    .hint("run `ekctl doctor`")
            }
            Risk::LosesQuorum if forecast.voters.is_empty() => {
                Diagnostic::new("the change leaves no voter")
            }
            Risk::LosesQuorum => Diagnostic::new(format!(
                "the change leaves {} of {} running, but a quorum needs {}",
                forecast.most_running(),
                count(forecast.voters.len() as u64, "voter"),
                forecast.quorum()
            ))
            .hint(match self.proposal {
                Proposal::AddVoter(_) if forecast.most_running() + 1 < forecast.voters.len() => {
                    "first repair the voters that are down, and then use --learner"
                }
                Proposal::AddVoter(_) => {
                    "add the member with --learner, start it, and then promote it"
                }
                _ => "first repair the voters that are down; `ekctl doctor` prints the steps",
            }),
            Risk::StillConnected { name, can_stop } => Diagnostic::new(format!(
                "{} is still connected to the other members",
                single_line(name)
            ))
            .hint(self.hint_for_connected(*can_stop)),
            Risk::BreaksLearner(name) => Diagnostic::new(format!(
                "{} is a learner, and this etcd release would list it as a voter that never votes",
                single_line(name)
            ))
            .hint("remove it, and add it again with --learner and the new URLs"),
            Risk::DuplicateUrl { owner } => {
                Diagnostic::new(format!("{} already has that peer URL", single_line(owner)))
                    .hint("`ekctl member list` shows the peer URLs")
            }
            Risk::Zombie(name) => Diagnostic::new(format!(
                "{} is listed, but the leader's raft status lacks it; changing this zombie \
                 member can crash every member of etcd 3.6",
                single_line(name)
            ))
            .hint("`ekctl doctor` prints a safe repair"),
        }
    }

    fn hint_for_connected(&self, can_stop: bool) -> &'static str {
        let forecast = &self.forecast;
        if can_stop {
            "stop it first; if you did, you stopped a copy of it or another member"
        } else if forecast.voters.iter().all(|it| it.presence == Presence::Connected) {
            "keep it running, because the quorum needs it; if it is the right member, make the \
             change without --if-safe"
        } else {
            "keep it running, because the quorum needs it; first repair the voters that are down"
        }
    }

    /// Returns the error of `--if-safe`.
    fn refusal(&self) -> Option<Error> {
        let reason = match self.forecast.risks.first() {
            Some(risk) => self.explain(risk),
            None => Diagnostic::new(format!(
                "{CANNOT_TELL}: {}",
                single_line(self.forecast.doubt.as_ref()?)
            ))
            .hint("the check needs the leader's metrics; add its client port to --endpoints")
            .hint(format!("that port may serve only gRPC; {METRICS_HINT}"))
            .hint("if that is impossible, check which members run, and then omit --if-safe"),
        };
        Some(Error::with(
            Exit::Error,
            reason.map_text(|text| format!("nothing was changed: {text}")),
        ))
    }
}

impl Show for Report<'_> {
    const FORMATS: &'static [Format] = &[Format::Simple, Format::Json];

    fn simple(&self, _: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let Forecast { voters, risks, mislisted, doubt } = &self.forecast;
        let names = voters.iter().map(|voter| {
            let Some(member) = &voter.member else {
                return "the new member (not started)".to_owned();
            };
            single_line(&display_name(member))
                + match voter.presence {
                    Presence::Connected => "",
                    Presence::Unknown => " (unknown)",
                    Presence::Disconnected | Presence::Zombie => " (not connected)",
                }
        });
        let names = if voters.is_empty() {
            "none".to_owned()
        } else {
            names.collect::<Vec<_>>().join(", ")
        };
        writeln!(out, "Voters after the change: {names}")?;
        writeln!(out, "Quorum: {}", self.forecast.quorum())?;
        for name in mislisted {
            writeln!(out, "{} {}.", single_line(name), Roles::MISLISTED)?;
        }
        for risk in risks {
            writeln!(out, "Risk: {}", self.explain(risk))?;
        }
        match doubt {
            Some(doubt) => writeln!(out, "Not checked: {}", single_line(doubt)),
            None if risks.is_empty() => writeln!(out, "Risks: none"),
            None => Ok(()),
        }
    }

    fn json(&self, _: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let voters = self.forecast.voters.iter().map(|voter| {
            json!({
                "id": voter.member.as_ref().map(|member| format!("{:x}", member.id)),
                "name": voter.member.as_ref().map(|member| &member.name),
                "is_connected": (voter.presence != Presence::Unknown).then_some(voter.presence == Presence::Connected),
            })
        });
        let risks = self.forecast.risks.iter().map(|risk| {
            let kind = match risk {
                Risk::NoLeader => "no-leader",
                Risk::LosesQuorum => "loses-quorum",
                Risk::StillConnected { .. } => "still-connected",
                Risk::Zombie(_) => "zombie",
                Risk::BreaksLearner(_) => "breaks-learner",
                Risk::DuplicateUrl { .. } => "duplicate-peer-url",
            };
            json!({ "kind": kind, "message": self.explain(risk).text })
        });
        let report = json!({
            "is_safe": self.refusal().is_none(),
            "voters": voters.collect::<Value>(),
            "quorum": self.forecast.quorum(),
            "risks": risks.collect::<Value>(),
            "mislisted_learners": self.forecast.mislisted,
            "not_checked": self.forecast.doubt,
        });
        write!(out, "{report}")
    }
}
