//! Checks the cluster before `member add`, `remove`, `promote` and `update`.

use std::io::{self, Write};
use std::ops::ControlFlow;
use std::time::Instant;

use serde_json::{Value, json};

use crate::base::diagnostic::Diagnostic;
use crate::base::excerpt::Url;
use crate::base::text::count;
use crate::client;
use crate::client::members::{display_name, reason};
use crate::cmd::ctl::catch_up;
use crate::cmd::ctl::findings::Findings;
use crate::cmd::ctl::session::{CtlContext, CtlSession};
use crate::cmd::output::{OutputOptions, Show, single_line, warn};
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::{Error, Exit};
use crate::ops::membership::{
    ClusterObservation, Forecast, MembershipRisk, ProposedChange, RaftPresence, Upgrade, observe,
};
use crate::ops::survey::{RaftRoles, Readiness};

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
    pub(super) force: bool,
    /// Read metrics from these URLs, for members whose client port does not serve them
    #[arg(long, value_name = "strings", help_heading = NATIVE_ONLY)]
    metrics_urls: Vec<String>,
}

/// Why the checks did not run. A change that then fails has its own explanation.
#[derive(Default)]
#[must_use]
pub(super) struct Skipped(Option<String>);

impl Skipped {
    /// Call this when the change has succeeded.
    pub(super) fn report(self) {
        if let Some(reason) = self.0 {
            warn(format!(
                "not checked: whether the change was safe ({}); --if-safe refuses if it cannot \
                 tell",
                single_line(&reason)
            ));
        }
    }
}

impl CheckArgs {
    /// Returns `Break` after a dry run. The check waits for a leader and for the voters that the
    /// quorum needs `until` that time.
    pub(super) fn run(
        &self,
        proposal: ProposedChange<'_>,
        until: Option<Instant>,
        session: &CtlSession,
        context: &mut CtlContext,
    ) -> Result<ControlFlow<(), Skipped>, Error> {
        if self.force && self.if_safe {
            return Err(Error::usage("--force and --if-safe cannot be used together"));
        }
        let metrics_urls = &Url::list(&self.metrics_urls.join(","));
        if self.dry_run {
            let report = Report::on_request(proposal, metrics_urls, until, session)?;
            context.show(&session.output, &report)?;
            if self.if_safe && !report.is_safe() {
                return Err(Error::reported(Exit::Error));
            }
            return Ok(ControlFlow::Break(()));
        }
        // Also skip the checks for a read-only client, which rejects the change itself.
        if self.force || !session.behavior.warns || session.client.check_writable("").is_err() {
            return Ok(ControlFlow::Continue(Skipped::default()));
        }
        let started = Instant::now();
        let report = if self.if_safe {
            Ok(Report::on_request(proposal, metrics_urls, until, session)?)
        } else {
            Report::by_default(proposal, examine(proposal, metrics_urls, until, false, session))
        };
        let skipped = match report {
            Ok(report) => report.decide(self.if_safe).map(|()| Skipped::default())?,
            Err(skipped) => skipped,
        };
        context.extend_deadline(started.elapsed());
        Ok(ControlFlow::Continue(skipped))
    }
}

fn examine(
    proposal: ProposedChange<'_>,
    metrics_urls: &[Url],
    until: Option<Instant>,
    is_requested: bool,
    session: &CtlSession,
) -> Result<ClusterObservation, client::Error> {
    let client = session.client.within(session.timeout()).wait_for_ready(false);
    let check = async || observe(&client, metrics_urls).await;
    // `--wait` also gives a member time to start, as it does when etcd rejects the change.
    let awaits_start = match proposal {
        ProposedChange::Promote(_) => true,
        ProposedChange::Remove(_) => !is_requested,
        _ => false,
    };
    let may_improve = |forecast: Forecast| {
        let lacks_member = |risk: &MembershipRisk| {
            matches!(risk, MembershipRisk::LosesQuorum | MembershipRisk::FailedLearner(_))
        };
        forecast.needs_catch_up() || (awaits_start && forecast.risks.iter().any(lacks_member))
    };
    session.block_on(catch_up::repeat(until, check, |cluster| match cluster {
        Ok(it) => !it.has_leader || Forecast::new(it, proposal).is_ok_and(may_improve),
        Err(error) => error.is_transient(),
    }))
}

struct Report<'a> {
    proposal: ProposedChange<'a>,
    forecast: Forecast,
}

impl<'a> Report<'a> {
    /// Returns the report for `--dry-run` or `--if-safe`, which fail if the check does.
    fn on_request(
        proposal: ProposedChange<'a>,
        metrics_urls: &[Url],
        until: Option<Instant>,
        session: &CtlSession,
    ) -> Result<Self, Error> {
        session.block_on(session.wait_until_ready())?;
        let cluster = examine(proposal, metrics_urls, until, true, session).map_err(|error| {
            session.explain_request(error).map_text(|text| format!("{CANNOT_TELL}: {text}"))
        })?;
        let forecast = Forecast::new(&cluster, proposal).map_err(Error::new)?;
        Ok(Self { proposal, forecast })
    }

    /// Returns the report of a check that the user did not ask for, whose failure stops nothing.
    fn by_default(
        proposal: ProposedChange<'a>,
        cluster: Result<ClusterObservation, client::Error>,
    ) -> Result<Self, Skipped> {
        let cluster = cluster.map_err(|error| Skipped(Some(reason(&error))))?;
        let forecast =
            Forecast::new(&cluster, proposal).map_err(|it| Skipped(Some(it.to_string())))?;
        match forecast.risks.first() {
            // An election may end in time. Otherwise the change fails with its own explanation.
            Some(MembershipRisk::NoLeader) => {
                Err(Skipped(Some("no endpoint served a read in time".into())))
            }
            // etcd rejects this itself.
            Some(MembershipRisk::DuplicateUrl { .. }) => Err(Skipped::default()),
            _ => Ok(Self { proposal, forecast }),
        }
    }

    fn is_safe(&self) -> bool {
        self.forecast.risks.is_empty() && self.forecast.doubt.is_none()
    }

    /// Returns whether a risk stops the change without `--if-safe`.
    fn is_harm(&self, risk: &MembershipRisk) -> bool {
        match risk {
            MembershipRisk::Zombie(_)
            | MembershipRisk::BreaksLearner(_)
            | MembershipRisk::FailedLearner(_)
            | MembershipRisk::Corrupt(_) => true,
            // Allow these risks for a new voter, because scripts grow a cluster by adding one and
            // then starting it.
            MembershipRisk::LosesQuorum | MembershipRisk::BrokenLinks(_) => {
                self.forecast.changes_voters
                    && !matches!(self.proposal, ProposedChange::AddVoter(_))
            }
            _ => false,
        }
    }

    /// Refuses the change, or prints its warnings.
    fn decide(&self, if_safe: bool) -> Result<(), Error> {
        let mut findings = Findings::default();
        for risk in &self.forecast.risks {
            let finding = self.explain(risk);
            if if_safe || self.is_harm(risk) {
                findings.refuse(finding);
            } else if matches!(risk, MembershipRisk::StillConnected { .. }) {
                findings.warn(finding.text.into());
            } else {
                findings.warn(finding);
            }
        }
        self.warning().into_iter().for_each(|warning| findings.warn(warning));
        if let Some(unchecked) = self.forecast.unchecked.describe() {
            findings.warn(format!("not checked: {}", single_line(&unchecked)).into());
        }
        if let Some(doubt) = &self.forecast.doubt {
            let text = format!("{CANNOT_TELL}: {}", single_line(doubt));
            let remedy = "list every member in --endpoints, or add the leader's metrics URL to --metrics-urls";
            if if_safe {
                findings.refuse(Diagnostic::new(text).hints([
                    remedy,
                    "if that is impossible, check which members run, and then omit --if-safe",
                ]));
            } else {
                findings.warn(format!("{text}; {remedy}").into());
            }
        }
        findings.refuse_or_warn().map(drop).map_err(|refusal| {
            refusal
                .map_text(|text| format!("nothing was changed: {text}"))
                .hints((!if_safe).then_some("to go on anyway, pass --force"))
        })
    }

    /// Returns every open question, with its reason.
    fn not_checked(&self) -> Vec<String> {
        self.forecast.doubt.clone().into_iter().chain(self.forecast.unchecked.describe()).collect()
    }

    fn warning(&self) -> Option<Diagnostic> {
        let Upgrade { from, to } = self.forecast.upgrade?;
        let text = format!(
            "this removal finishes the upgrade from etcd 3.{from} to 3.{to}, because all other \
             members run 3.{to}"
        );
        Some(Diagnostic::new(text).hint(format!(
            "a new member must run 3.{to}, and a return to 3.{from} needs etcd's downgrade procedure"
        )))
    }

    fn explain(&self, risk: &MembershipRisk) -> Diagnostic {
        let forecast = &self.forecast;
        let running = forecast.most_ready() + forecast.lagging().len();
        match risk {
            MembershipRisk::NoLeader => {
                Diagnostic::new("no endpoint has a working leader, and the change needs a quorum")
                    .hint("run `ekctl doctor`")
            }
            MembershipRisk::LosesQuorum if forecast.voters.is_empty() => {
                Diagnostic::new("the change leaves no voter")
            }
            MembershipRisk::LosesQuorum if running >= forecast.quorum() => {
                Diagnostic::new(format!(
                    "{}, so the change leaves {} of {} up to date, but a quorum needs {}",
                    catch_up::describe(&forecast.lagging()),
                    forecast.most_ready(),
                    count(forecast.voters.len() as u64, "voter"),
                    forecast.quorum()
                ))
                .hint(match self.proposal {
                    ProposedChange::Update(..) => "try again when the voters have caught up",
                    _ => catch_up::advise(&forecast.lagging()),
                })
            }
            MembershipRisk::LosesQuorum => Diagnostic::new(format!(
                "the change leaves {running} of {} running, but a quorum needs {}",
                count(forecast.voters.len() as u64, "voter"),
                forecast.quorum()
            ))
            .hint(match self.proposal {
                ProposedChange::AddVoter(_) if running + 1 < forecast.voters.len() => {
                    "first repair the voters that are down, and then use --learner"
                }
                ProposedChange::AddVoter(_) => {
                    "add the member with --learner, start it, and then promote it"
                }
                ProposedChange::Promote(_) => {
                    "first start the members that are down; `ekctl doctor` names them"
                }
                _ => "first repair the voters that are down; `ekctl doctor` prints the steps",
            }),
            MembershipRisk::BrokenLinks(links) => Diagnostic::new(format!(
                "the change leaves voters that cannot elect a leader, because {}",
                single_line(links)
            ))
            .hint("first check the firewalls, routes and certificates between their peer URLs"),
            MembershipRisk::StillConnected { name, can_stop } => Diagnostic::new(format!(
                "{} is still connected to the other members",
                single_line(name)
            ))
            .hint(self.hint_for_connected(*can_stop)),
            MembershipRisk::BreaksLearner(name) => Diagnostic::new(format!(
                "{} is a learner, and this etcd release would list it as a voter that never votes",
                single_line(name)
            ))
            .hint("remove it, and add it again with --learner and the new URLs"),
            MembershipRisk::DuplicateUrl { owner, has_started } => {
                let hint = if *has_started {
                    "`ekctl member list` shows the peer URLs"
                } else {
                    "that member was added, and has not started; start it, or remove it by \
                     that ID and repeat this command"
                };
                Diagnostic::new(format!("{} already has that peer URL", single_line(owner)))
                    .hint(hint)
            }
            MembershipRisk::FailedLearner(name) => Diagnostic::new(format!(
                "the learner {} is down or behind, so as a voter it would count as a failure",
                single_line(name)
            ))
            .hint(
                "start it, and pass --wait 10m while it catches up; `ekctl doctor` shows its state",
            ),
            MembershipRisk::Corrupt(names) => Diagnostic::new(format!(
                "the change relies on the vote of {}, which a CORRUPT alarm puts in doubt",
                single_line(names)
            ))
            .hint(catch_up::CORRUPT_HINT),
            MembershipRisk::Downgrading => {
                Diagnostic::new("a downgrade is in progress, so a new member cannot start")
                    .hint("finish the downgrade first; `ekctl doctor` shows how to cancel it")
            }
            MembershipRisk::Zombie(name) => Diagnostic::new(format!(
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
        } else if forecast.risks.iter().any(|risk| matches!(risk, MembershipRisk::BrokenLinks(_))) {
            "keep it running until the other voters can reach each other"
        } else if forecast.risks.iter().any(|risk| matches!(risk, MembershipRisk::Corrupt(_))) {
            "keep it running until the corrupt member is replaced"
        } else if !forecast.lagging().is_empty() {
            "keep it running until the other voters have caught up"
        } else if forecast.voters.iter().all(|it| it.presence == RaftPresence::Connected) {
            "keep it running, because the quorum needs it; if it is the right member, make the \
             change without --if-safe"
        } else {
            "keep it running, because the quorum needs it; first repair the voters that are down"
        }
    }
}

impl Show for Report<'_> {
    fn simple(&self, _: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let Forecast { voters, risks, mislisted, .. } = &self.forecast;
        let names = voters.iter().map(|voter| {
            let Some(member) = &voter.member else {
                return "the new member (not started)".to_owned();
            };
            let name = single_line(&display_name(member));
            match voter.readiness {
                Readiness::Ready => name,
                Readiness::Lagging(lag) => format!("{name} ({lag})"),
                Readiness::Unknown => format!("{name} (unknown)"),
                Readiness::Disconnected => format!("{name} (not connected)"),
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
            writeln!(out, "{} {}.", single_line(name), RaftRoles::MISLISTED)?;
        }
        if let Some(warning) = self.warning() {
            writeln!(out, "Warning: {warning}")?;
        }
        for risk in risks {
            writeln!(out, "Risk: {}", self.explain(risk))?;
        }
        if self.is_safe() {
            writeln!(out, "Risks: none")?;
        }
        self.not_checked()
            .iter()
            .try_for_each(|it| writeln!(out, "Not checked: {}", single_line(it)))
    }

    fn json(&self, _: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let voters = self.forecast.voters.iter().map(|voter| {
            json!({
                "id": voter.member.as_ref().map(|member| format!("{:x}", member.id)),
                "name": voter.member.as_ref().map(|member| &member.name),
                "is_connected": (voter.presence != RaftPresence::Unknown).then_some(voter.presence == RaftPresence::Connected),
                "is_up_to_date": (voter.readiness != Readiness::Unknown).then_some(voter.readiness == Readiness::Ready),
            })
        });
        let risks = self.forecast.risks.iter().map(|risk| {
            let kind = match risk {
                MembershipRisk::NoLeader => "no-leader",
                MembershipRisk::LosesQuorum | MembershipRisk::BrokenLinks(_) => "loses-quorum",
                MembershipRisk::StillConnected { .. } => "still-connected",
                MembershipRisk::Zombie(_) => "zombie",
                MembershipRisk::Downgrading => "downgrading",
                MembershipRisk::FailedLearner(_) => "failed-learner",
                MembershipRisk::Corrupt(_) => "corrupt-voter",
                MembershipRisk::BreaksLearner(_) => "breaks-learner",
                MembershipRisk::DuplicateUrl { .. } => "duplicate-peer-url",
            };
            json!({ "kind": kind, "message": self.explain(risk).text })
        });
        let warning =
            self.warning().map(|it| json!({ "kind": "finishes-upgrade", "message": it.text }));
        let report = json!({
            "is_safe": self.is_safe(),
            "voters": voters.collect::<Value>(),
            "quorum": self.forecast.quorum(),
            "risks": risks.collect::<Value>(),
            "mislisted_learners": self.forecast.mislisted,
            "not_checked": self.not_checked().into_iter().reduce(|a, b| format!("{a}; {b}")),
            "warnings": Vec::from_iter(warning),
        });
        write!(out, "{report}")
    }
}
