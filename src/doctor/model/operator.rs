//! Follows a finished plan on the model, and judges a step that fails.
//!
//! Like a user, the operator knows only the printed text.

use super::cluster::Failure::{self, *};
use super::cluster::{Cluster, Files, RARE_KEY, require};
use super::sentences::{Fact, Host, Line, Meaning, Script, named};
use super::situation::{Doctor, Fault, ROOMS, Run, SIZE, Situation, Supervisor};
use crate::doctor::repair::Procedure;

/// What happens between the diagnosis and the repair.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Surprise {
    None,
    /// Another voter dies.
    VoterFails,
    /// Another voter falls behind, and does not catch up.
    VoterLags,
    /// m1 was down, and is healthy before its removal.
    MemberReturns,
    /// m1 was down with a full database, and another etcd has taken its address.
    AddressTaken,
}

impl Surprise {
    pub(super) const ALL: [Self; 5] =
        [Self::None, Self::VoterFails, Self::VoterLags, Self::MemberReturns, Self::AddressTaken];

    /// Returns the cluster after this surprise, if it can happen.
    pub(super) fn prepare(self, situation: &Situation, plan: &Procedure) -> Option<Cluster> {
        let mut cluster = Cluster::new(situation);
        let (own, others) = cluster.members.split_first_mut()?;
        let is_down = !own.runs;
        let voter = others.iter_mut().find(|it| it.votes());
        let removes = || plan.commands().any(|it| it.starts_with("ekctl member remove 1"));
        match self {
            Self::None => {}
            Self::VoterFails => voter?.runs = false,
            Self::VoterLags => voter?.lags = true,
            Self::MemberReturns if is_down && removes() => {
                own.runs = true;
                own.files = Files::Sound;
            }
            Self::AddressTaken if is_down && situation.fault == Fault::Full => {}
            Self::MemberReturns | Self::AddressTaken => return None,
        }
        Some(cluster)
    }
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    Finished,
    /// This step failed, as the rules allow.
    Stopped(String),
    /// A rule, and the step that breaks it.
    Broke(String, String),
}

pub(super) struct Operator<'a> {
    /// What the doctor saw.
    pub(super) situation: &'a Situation,
    pub(super) surprise: Surprise,
    /// The cluster before the first step.
    before: Cluster,
    pub(super) cluster: Cluster,
    /// The states after which an interruption leads to another run of the doctor, with their steps.
    pub(super) trail: Vec<(Cluster, String)>,
    pub(super) host: Host,
    facts: Vec<Fact>,
    /// The notes that explain a placeholder.
    pub(super) placeholders: String,
    /// The member that the plan is about at this step.
    pub(super) subject: usize,
    /// The member that the latest live check allows to stop.
    pub(super) spare: Option<usize>,
    /// The members that have a backup.
    pub(super) saved: Vec<usize>,
    /// The oldest minor version that the operator gives a new member.
    minor: i64,
}

impl<'a> Operator<'a> {
    pub(super) fn new(situation: &'a Situation, surprise: Surprise, cluster: Cluster) -> Self {
        Self {
            situation,
            surprise,
            before: cluster.clone(),
            cluster,
            trail: Vec::new(),
            host: Host::Doctor,
            facts: Vec::new(),
            placeholders: String::new(),
            subject: 0,
            spare: None,
            saved: Vec::new(),
            minor: 0,
        }
    }

    pub(super) fn follow(&mut self, script: &Script) -> Outcome {
        let keys = self.cluster.all_keys();
        for (at, line) in script.lines.iter().enumerate() {
            if matches!(line.sentences[..], [(Meaning::OnlyIfDown, _)]) && self.all_run() {
                break;
            }
            let next = script.lines.get(at + 1).map_or("", |it| &it.text);
            let result = self.take(line, next);
            let result =
                result.and(require(self.cluster.all_keys() == keys, Harm("a key is lost")));
            let step = line.command.as_ref().unwrap_or(&line.text);
            match result {
                Ok(()) => self.record(line, step),
                Err(failure) if self.is_justified(failure) => {
                    return Outcome::Stopped(step.clone());
                }
                Err(failure) => return Outcome::Broke(format!("{failure:?}"), step.clone()),
            }
        }
        if keys & RARE_KEY != self.cluster.served_keys() & RARE_KEY {
            return Outcome::Broke("the repaired cluster lacks a key".into(), "the end".into());
        }
        Outcome::Finished
    }

    fn all_run(&self) -> bool {
        self.cluster.members.iter().all(|it| it.runs || !it.is_listed)
    }

    fn record(&mut self, line: &Line, step: &str) {
        let previous = self.trail.last().map_or(&self.before, |(state, _)| state);
        let changes_cluster = self.surprise == Surprise::None && *previous != self.cluster;
        let continues = self.knows(Fact::ContinuesItself)
            || line.text.ends_with("after an interruption, continue with the next step.");
        if changes_cluster && !continues {
            self.trail.push((self.cluster.clone(), step.to_owned()));
        }
    }

    pub(super) fn knows(&self, fact: Fact) -> bool {
        self.facts.contains(&fact)
    }

    /// Returns whether the rules allow this failure. Its reason must have existed before the first
    /// step, and a warning in the plan is not enough.
    fn is_justified(&self, failure: Failure) -> bool {
        let Situation { doctor, fault, members, .. } = self.situation;
        let before = &self.before;
        let others = &before.members[1..];
        let is_surprise = matches!(self.surprise, Surprise::VoterFails | Surprise::VoterLags);
        let asks = matches!(doctor, Doctor::Node | Doctor::Cluster);
        let sees_all = *doctor == Doctor::Cluster || (asks && members[0] == Run::Answers);
        let doctor_missed_it = is_surprise || !sees_all;
        let is_stated = |fact| is_surprise || self.knows(fact);

        let had_absent_member = before.members.iter().any(|it| it.is_listed && !it.answers());
        let lacks_voter = had_absent_member && doctor_missed_it && is_stated(Fact::NeedsEveryVoter);
        let others_were_unusable = match failure {
            NoAnswer => !others.iter().any(|it| it.is_voter() && it.answers()),
            _ => !before.has_quorum_without(0),
        };
        let others_fail = others_were_unusable && is_stated(Fact::NeedsQuorum);
        match failure {
            Needed(at) => doctor_missed_it && !before.has_quorum_without(at),
            NoQuorum | NoLogin => lacks_voter || others_fail,
            // Allow this for a silent m1 if the doctor sent no request, because it could not know.
            NoAnswer => lacks_voter || others_fail || (!asks && members[0] == Run::Silent),
            VoterDown => {
                is_stated(Fact::MayRefuseAddition)
                    && others.iter().any(|it| it.is_voter() && !it.runs)
            }
            // Allow only a member that was already unhealthy. That can be m1 only if the plan is
            // about the whole cluster.
            Unhealthy(at) => {
                let is_bystander = at > 0 || *doctor == Doctor::Cluster || *fault == Fault::Full;
                is_bystander && !before.members[at].answers()
            }
            MissingKey => *fault == Fault::Ahead,
            NoRoom => self.situation.room < ROOMS[1],
            Connected => self.surprise == Surprise::MemberReturns,
            Stranger => self.surprise == Surprise::AddressTaken,
            // Allow this for the hint about an unstarted member. The plan that added the member has
            // already stated the version.
            TooOld => *doctor == Doctor::Cluster && members.contains(&Run::Unstarted),
            NoSuchMember | Impossible(_) | Harm(_) => false,
        }
    }

    fn take(&mut self, line: &Line, next: &str) -> Result<(), Failure> {
        self.host = line.host.unwrap_or(self.host);
        self.subject = line.subject.unwrap_or(self.subject);
        let Some(command) = &line.command else {
            if line.text.contains("_URL") {
                self.placeholders += &line.text;
            }
            return line.sentences.iter().try_for_each(|(meaning, text)| self.obey(*meaning, text));
        };
        match self.run(command, &line.text) {
            Err(NoAnswer) if line.text.contains("Skip this only if it answers no client") => Ok(()),
            Err(NoLogin | NoQuorum) if next.starts_with("Run `cp ") => self.save(0, next),
            result => result,
        }
    }

    fn obey(&mut self, meaning: Meaning, text: &str) -> Result<(), Failure> {
        let at = self.subject;
        let mut all = 0..self.cluster.members.len();
        match meaning {
            Meaning::Stop if text.starts_with("Stop etcd") => self.stop(0)?,
            Meaning::Stop => self.stop(at)?,
            Meaning::StopOthers => all.skip(1).try_for_each(|at| self.stop(at))?,
            Meaning::StopAll => all.try_for_each(|at| self.stop(at))?,
            Meaning::Start => self.start(at)?,
            Meaning::StartAll => all.try_for_each(|at| self.start(at))?,
            Meaning::Restart => self.restart(at)?,
            Meaning::StartJoining => self.start_joining(at)?,
            Meaning::StartEmpty => {
                let at = self.find(Run::Unstarted)?;
                self.cluster.set_data_aside(at)?;
                self.start_joining(at)?;
            }
            Meaning::BringBack => named(text).try_for_each(|at| self.cluster.bring_back(at))?,
            Meaning::ConfigureJoin => {
                let at = if text.contains("/etc/rancher/") { self.node()? } else { at };
                self.cluster.members[at].settings.joins_existing = true;
            }
            Meaning::RaiseQuota => self.cluster.members[at].settings.has_quota = true,
            Meaning::RaiseEveryQuota => {
                self.cluster.members.iter_mut().for_each(|it| it.settings.has_quota = true);
                // The kubelet restarts a static Pod as soon as its manifest changes.
                if self.situation.supervisor == Supervisor::Kubeadm {
                    all.clone().try_for_each(|at| self.stop(at))?;
                    all.try_for_each(|at| self.start(at))?;
                }
            }
            Meaning::SetDataAside => self.cluster.set_data_aside(at)?,
            Meaning::Restore => self.cluster.restore()?,
            Meaning::MakeRoom => self.cluster.room = ROOMS[0],
            Meaning::RemoveLearner if self.cluster.members[at].is_listed => {
                self.cluster.remove(at)?;
            }
            Meaning::WakeSilent => self.cluster.bring_back(self.find(Run::Silent)?)?,
            Meaning::AddByGuide => {
                if let Ok(learner) = self.find(Run::Learns) {
                    return self.cluster.promote(learner);
                }
                let at = self.find(Run::Removed)?;
                self.minor = self.cluster.version;
                self.cluster.members[at].settings.joins_existing = true;
                self.cluster.set_data_aside(at)?;
                self.join(at)?;
            }
            Meaning::SaveIfPossible if self.log_in(&[at]).is_ok() => self.save(at, text)?,
            Meaning::MatchVersion => self.minor = self.cluster.version,
            Meaning::Learn(fact) => self.learn(fact, text),
            Meaning::SaveIfPossible
            | Meaning::RemoveLearner
            | Meaning::OnlyIfDown
            | Meaning::Nothing => {}
        }
        Ok(())
    }

    fn learn(&mut self, fact: Fact, text: &str) {
        self.facts.push(fact);
        self.minor = match fact {
            Fact::ExactVersion => text.rsplit('.').next().unwrap().parse().unwrap(),
            Fact::VersionOfOthers => self.cluster.oldest_minor(1),
            Fact::VersionOfRestored => self.cluster.members[0].minor,
            _ => self.minor,
        };
    }

    fn find(&self, run: Run) -> Result<usize, Failure> {
        self.cluster.members.iter().position(|it| it.run() == run).ok_or(NoSuchMember)
    }

    /// Returns the member on whose node the operator is.
    pub(super) fn node(&self) -> Result<usize, Failure> {
        match self.host {
            Host::Node(at) => Ok(at),
            Host::Doctor if self.situation.doctor != Doctor::Cluster => Ok(0),
            Host::Doctor | Host::AnotherServer => Err(Harm("a command runs on the wrong host")),
        }
    }

    pub(super) fn save(&mut self, at: usize, file: &str) -> Result<(), Failure> {
        self.cluster.saved_keys |= self.cluster.members[at].served_keys;
        self.saved.push(at);
        // This copy takes no room on the disk of m1. It goes to another disk, or the operator saves
        // another member by hand, on that member's node.
        if file.contains("OTHER_DISK/") || (at > 0 && file.contains('`')) {
            return Ok(());
        }
        self.cluster.write(SIZE)
    }

    pub(super) fn stop(&mut self, at: usize) -> Result<(), Failure> {
        let is_announced = self.knows(Fact::StopsCluster);
        let cluster = &mut self.cluster;
        if cluster.members[at].votes() && cluster.has_quorum() && !is_announced {
            require(cluster.has_quorum_without(at), Harm("the quorum is lost"))?;
            require(self.spare.take() == Some(at), Harm("a voter stops without a live check"))?;
        }
        cluster.members[at].runs = false;
        Ok(())
    }

    pub(super) fn start(&mut self, at: usize) -> Result<(), Failure> {
        let member = &mut self.cluster.members[at];
        if member.files == Files::Empty {
            member.minor = member.minor.max(self.minor);
        }
        self.cluster.start(at)
    }

    fn start_joining(&mut self, at: usize) -> Result<(), Failure> {
        self.cluster.members[at].settings.joins_existing = true;
        self.start(at)
    }

    pub(super) fn restart(&mut self, at: usize) -> Result<(), Failure> {
        self.stop(at).and_then(|()| self.start(at))
    }

    pub(super) fn join(&mut self, at: usize) -> Result<(), Failure> {
        self.cluster.add_learner(at)?;
        self.start(at)?;
        self.cluster.promote(at)
    }
}
