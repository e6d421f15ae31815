//! Follows a finished plan on the model.
//!
//! Like a user, the operator knows only the printed text. A command that it does not know panics.

use super::cluster::Failure::{self, *};
use super::cluster::{Cluster, RARE_KEY, require};
use super::doctors::LISTENER;
use super::situation::{Doctor, Fault, IN_USE, ROOMS, Run, SIZE, Situation, Supervisor};
use crate::doctor::repair::Procedure;

/// What happens between the diagnosis and the repair.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Surprise {
    None,
    /// Another voter dies.
    VoterFails,
    /// m1 was down, and is healthy before its removal. A second run of a plan meets this state.
    MemberReturns,
    /// m1 was down with a full database, and another etcd has taken its address.
    AddressTaken,
}

impl Surprise {
    pub(super) const ALL: [Self; 4] =
        [Self::None, Self::VoterFails, Self::MemberReturns, Self::AddressTaken];

    /// Returns whether this can happen.
    fn apply(self, situation: &Situation, plan: &Procedure, cluster: &mut Cluster) -> bool {
        let is_down = situation.members[0] == Run::Down;
        match self {
            Self::None => true,
            Self::VoterFails => {
                let voter = cluster.members[1..].iter_mut().find(|it| it.votes());
                voter.map(|it| it.runs = false).is_some()
            }
            Self::MemberReturns => {
                (cluster.members[0].runs, cluster.members[0].can_start) = (true, true);
                let mut commands = plan.steps().flat_map(|it| &it.commands);
                is_down && commands.any(|it| it.starts_with("ekctl member remove 1"))
            }
            Self::AddressTaken => is_down && situation.fault == Fault::Full,
        }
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

struct Operator<'a> {
    situation: &'a Situation,
    surprise: Surprise,
    cluster: Cluster,
    /// The sentences so far.
    read: String,
    /// The member that the plan is about at this step.
    subject: usize,
    /// The member that the latest live check allows to stop.
    spare: Option<usize>,
    /// The members that have a backup.
    saved: Vec<usize>,
}

pub(super) fn follow(situation: &Situation, plan: &Procedure, surprise: Surprise) -> Outcome {
    let mut cluster = Cluster::new(situation);
    if !plan.has_commands() || !surprise.apply(situation, plan, &mut cluster) {
        return Outcome::Finished;
    }
    let keys = cluster.all_keys();
    let (read, saved) = (String::new(), Vec::new());
    let mut user = Operator { situation, surprise, cluster, read, subject: 0, spare: None, saved };
    let mut steps = plan.steps().peekable();
    while let Some(step) = steps.next() {
        let (text, command) = (&step.description, step.commands.first());
        let next = steps.peek().map_or("", |it| &it.description);
        let result = user.take(text, command, next);
        let result = result.and(require(user.cluster.all_keys() == keys, Harm("a key is lost")));
        if let Err(failure) = result {
            let step = command.unwrap_or(text).clone();
            return match user.is_allowed(failure) {
                true => Outcome::Stopped(step),
                false => Outcome::Broke(format!("{failure:?}"), step),
            };
        }
    }
    match keys & RARE_KEY == user.cluster.served_keys() & RARE_KEY {
        true => Outcome::Finished,
        false => Outcome::Broke("the repaired cluster lacks a key".into(), "the end".into()),
    }
}

/// Returns the position of the member with this name or ID.
fn position(word: &str) -> usize {
    word.trim_start_matches('m').parse::<usize>().expect(word) - 1
}

/// Returns the members that a sentence names.
fn named(text: &str) -> impl Iterator<Item = usize> {
    let bytes = text.as_bytes();
    let digits = text.match_indices('m').filter_map(|(at, _)| bytes.get(at + 1));
    digits.filter(|it| it.is_ascii_digit()).map(|digit| usize::from(digit - b'1'))
}

impl Operator<'_> {
    fn is_allowed(&self, failure: Failure) -> bool {
        let Situation { doctor, members, .. } = self.situation;
        let asks = matches!(doctor, Doctor::Node | Doctor::Cluster);
        let sees_all = *doctor == Doctor::Cluster || asks && members[0] == Run::Answers;
        let needs_all = !sees_all && self.read.contains("needs every voter");
        match failure {
            Harm(_) => false,
            _ if self.surprise != Surprise::None => true,
            Refused => true,
            Needed => !sees_all,
            NoQuorum | NoLogin => needs_all || self.read.contains("needs a quorum"),
            // Without a request, the doctor cannot know that a running member is silent.
            NoAnswer if !asks && members[0] == Run::Silent => true,
            NoAnswer => needs_all || self.read.contains("needs a quorum of the other members"),
            VoterDown => self.read.contains("while another voter is down"),
            Impossible(_) => false,
        }
    }

    fn take(&mut self, text: &str, command: Option<&String>, next: &str) -> Result<(), Failure> {
        self.read += text;
        self.subject = named(text).next().unwrap_or(self.subject);
        let Some(command) = command else { return self.by_hand(text) };
        let words: Vec<_> = command.split(' ').collect();
        let result = match words[0] {
            "ekctl" => self.ekctl(&words[1..], text),
            _ => self.shell(&words),
        };
        match result {
            Err(NoAnswer) if text.contains("Skip this only if it answers no client") => Ok(()),
            Err(NoLogin | NoQuorum) if next.starts_with("Run `cp ") => self.save(0, next),
            result => result,
        }
    }

    fn by_hand(&mut self, text: &str) -> Result<(), Failure> {
        let (at, all) = (self.subject, 0..self.cluster.members.len());
        let words: Vec<_> = text.splitn(6, ' ').collect();
        match words[..] {
            ["Stop", "the", "clients", ..] => Ok(()),
            ["Stop", "every", "other", ..] => all.skip(1).try_for_each(|at| self.stop(at)),
            ["Stop", ..] => self.stop(at),
            ["Start", "any", "other", ..] => self.bring_back(all),
            ["Start", ..] => self.cluster.start(at),
            ["Restart", ..] | ["Create", "the", "container", ..] => self.restart(at),
            ["The", "kubelet", "then", "starts", ..] => self.cluster.start(at),
            // The kubelet restarts a static Pod as soon as its manifest changes.
            ["In", _, "give", "every", ..] if self.situation.supervisor == Supervisor::Kubeadm => {
                all.clone().try_for_each(|at| self.stop(at))?;
                self.bring_back(all)
            }
            ["Bring", "back", ..] => self.bring_back(named(text)),
            ["Set", "the", "data", ..] => self.cluster.set_data_aside(at),
            ["Mount", ..] => self.cluster.restore(),
            ["Make", "room", ..] => {
                self.cluster.room = ROOMS[0];
                Ok(())
            }
            ["etcd", "allows", "one", "learner", ..] => self.cluster.remove(at),
            ["If", "the", "other", "voter", ..] => all.into_iter().try_for_each(|at| self.stop(at)),
            ["If", _, "still", ..] if self.log_in(&[at]).is_ok() => self.save(at, text),
            _ => Ok(()),
        }
    }

    fn shell(&mut self, words: &[&str]) -> Result<(), Failure> {
        let at = self.subject;
        match words {
            ["systemctl" | "docker", "stop", ..] | ["mv", "/model/manifests/etcd.yaml", _] => {
                self.stop(at)
            }
            ["systemctl", "start", "k3s"] if !self.cluster.members[at].is_listed => {
                self.cluster.add_learner(at)?;
                self.cluster.start(at)?;
                self.cluster.promote(at)
            }
            ["systemctl" | "docker", "start", ..] | ["mv", _, "/model/manifests/etcd.yaml"] => {
                self.cluster.start(at)
            }
            ["systemctl" | "docker", "restart", ..]
            | ["docker", "compose", .., "--force-recreate", _]
            | ["kubectl", .., "delete", "pod", _] => self.restart(at),
            ["kubectl", .., "--replicas=0"] => {
                (0..self.cluster.members.len()).try_for_each(|at| self.stop(at))
            }
            ["kubectl", .., "--replicas=3"] => self.cluster.start(0),
            ["kubectl", "delete", "node", name] => self.cluster.remove(position(name)),
            // The steps for a k3s server do not name it.
            ["mv", path, _] if path.ends_with("server/db") => {
                self.subject = self.cluster.members.iter().position(|it| !it.is_listed).unwrap();
                self.cluster.set_data_aside(self.subject)
            }
            ["test", .., "mv", _, _] | ["docker", "run", .., "mv", _, _] | ["(kubectl", ..] => {
                self.cluster.set_data_aside(at)
            }
            ["ekutl", "salvage", ..] => self.write_copy(),
            ["ekutl", "snapshot", "restore", ..] | ["k3s", "server", "--cluster-reset", ..] => {
                self.subject = 0;
                self.write_copy().and_then(|()| self.cluster.restore())
            }
            ["mv", path, _] if path.ends_with("kube-apiserver.yaml") => Ok(()),
            ["systemctl", "daemon-reload"]
            | ["sleep" | "flock" | "sed" | "grep", ..]
            | ["docker", "compose", .., "false)"]
            | ["kubectl", _, _, "patch" | "set" | "rollout", ..] => Ok(()),
            _ => panic!("unknown command: {words:?}"),
        }
    }

    fn ekctl(&mut self, words: &[&str], text: &str) -> Result<(), Failure> {
        let (targets, reaches_stranger) = self.resolve(words);
        match words {
            ["doctor", ..] => return self.check_health(true, false),
            ["endpoint", "health", flag, ..] => {
                return self.check_health(*flag == "--cluster", *flag == "--cluster");
            }
            ["endpoint", "status", "--member=1", ..] if self.surprise == Surprise::AddressTaken => {
                return Err(Refused);
            }
            ["endpoint", "status", "-w", ..] => {
                let all_answer = targets.iter().all(|at| self.cluster.members[*at].answers());
                require(all_answer || text.contains("Go on if"), Impossible("one is down"))?;
                return require(self.cluster.has_quorum(), Refused);
            }
            ["diff", ..] if !self.saved.contains(&self.subject) => {
                return require(text.contains("Skip this"), Impossible("there is no backup"));
            }
            ["snapshot" | "export" | "defrag" | "alarm", ..] | ["member", "add", ..] => {
                require(!reaches_stranger, Harm("the command reaches another etcd"))?;
            }
            _ => {}
        }
        require(self.situation.has_password == words.contains(&"--user"), Impossible("no user"))?;
        let first = self.log_in(&targets)?;
        match words {
            ["snapshot", "save", file, ..] => return self.save(first, file),
            ["endpoint", "status", ..] | ["member", "list", ..] => return Ok(()),
            _ => require(self.cluster.has_quorum(), NoQuorum)?,
        }
        let members = &self.cluster.members;
        match words {
            ["export", _, file, ..] => self.save(first, file),
            ["diff", ..] => require(
                members[self.subject].served_keys & !members[first].served_keys == 0,
                Refused,
            ),
            ["status", "--can-stop", member, ..] => {
                self.spare = Some(position(member));
                require(self.cluster.has_quorum_without(position(member)), Needed)
            }
            ["member", verb, member, ..] => {
                self.change_member(verb, position(member), words.contains(&"--if-safe"))
            }
            ["defrag", ..] => {
                require(targets.iter().all(|at| members[*at].answers()), NoAnswer)?;
                if words.contains(&"--compact") {
                    self.cluster.compact();
                }
                // Only the user can see a disk that the doctor cannot.
                let is_warned = !self.sees_disk() && text.contains("free on its disk");
                require(self.situation.room >= IN_USE || !is_warned, Refused)?;
                self.cluster.write(IN_USE)
            }
            ["alarm" | "move-leader", ..] => Ok(()),
            _ => panic!("unknown command: {words:?}"),
        }
    }

    /// The last checks also report the members that the plan does not repair.
    fn check_health(&self, asks_all: bool, reads_all: bool) -> Result<(), Failure> {
        let mut listed = self.cluster.members.iter().filter(|it| it.is_listed);
        let reads_learner = reads_all && listed.clone().any(|it| it.is_learner);
        require(self.cluster.has_quorum(), NoQuorum)?;
        require(!reads_learner, Impossible("a learner fails the health check"))?;
        require(!asks_all || listed.all(|it| it.answers()), Refused)
    }

    fn change_member(&mut self, verb: &str, at: usize, if_safe: bool) -> Result<(), Failure> {
        let member = &self.cluster.members[at];
        if if_safe && verb != "add" {
            require(!member.runs, Impossible("it is still connected"))?;
            let explains = self.read.contains("cannot tell");
            require(!self.situation.hides_metrics || explains, Impossible("no metrics"))?;
        }
        match verb {
            "add" if at == 0 => self.cluster.add_learner(at).and_then(|()| self.write_copy()),
            "add" => self.cluster.add_learner(at),
            "promote" => self.cluster.promote(at),
            "update" => require(!member.is_learner, Harm("an update breaks a learner")),
            _ => self.stop(at).and_then(|()| self.cluster.remove(at)),
        }
    }

    /// Returns the members that a command's flags select, and whether they lead to another etcd.
    fn resolve(&self, words: &[&str]) -> (Vec<usize>, bool) {
        let value = |flag| words.iter().position(|it| *it == flag).map(|at| words[at + 1]);
        let members = &self.cluster.members;
        let voters = (0..members.len()).filter(|at| members[*at].is_voter());
        let Some(given) = value("--endpoints") else {
            let targets = match (value("--member"), words[0]) {
                (Some(list), _) => list.split(',').map(position).collect(),
                (None, "snapshot" | "export") => vec![0],
                (None, _) => voters.collect(),
            };
            return (targets, false);
        };
        // In place of a placeholder, the user puts the addresses that really reach those members.
        let suggested = self.read.rsplit_once(&format!("Replace {given} with "));
        let urls = suggested.map_or(given, |(_, rest)| rest.split(' ').next().unwrap());
        if !urls.starts_with("http") {
            return (voters.collect(), false);
        }
        let member = |url: &str| position(url.rsplit(['.', ':']).nth(1).expect(url));
        let is_taken = self.surprise == Surprise::AddressTaken;
        let reaches_stranger = is_taken && given.contains(LISTENER)
            || (is_taken || self.situation.is_clone) && given.contains("//10.0.0.1:");
        (urls.split(',').map(member).collect(), reaches_stranger)
    }

    /// Returns the first of `targets` that accepts a request.
    fn log_in(&self, targets: &[usize]) -> Result<usize, Failure> {
        let members = &self.cluster.members;
        let first = *targets.iter().find(|at| members[**at].answers()).ok_or(NoAnswer)?;
        if self.situation.has_password {
            require(!members[first].is_learner, Impossible("a learner rejects logins"))?;
            require(self.cluster.has_quorum(), NoLogin)?;
        }
        Ok(first)
    }

    fn save(&mut self, at: usize, file: &str) -> Result<(), Failure> {
        self.cluster.saved_keys |= self.cluster.members[at].served_keys;
        self.saved.push(at);
        // The operator saves a member of another node there, unless the plan has a command for it.
        match file.contains("OTHER_DISK/") || at > 0 && file.contains('`') {
            true => Ok(()),
            false => self.cluster.write(SIZE),
        }
    }

    /// A directory is known to be the member's own if it is locked, or if the settings name it.
    fn sees_disk(&self) -> bool {
        use Supervisor::{Compose, Docker, StatefulSet};
        let Situation { doctor, supervisor, members, .. } = self.situation;
        let is_named =
            *doctor != Doctor::Files && !matches!(supervisor, Docker | Compose | StatefulSet);
        *doctor != Doctor::Cluster && (is_named || members[0] != Run::Down)
    }

    /// No etcd serves from the disk during this write, so the rule covers only a disk that was seen.
    fn write_copy(&mut self) -> Result<(), Failure> {
        if self.sees_disk() { self.cluster.write(IN_USE) } else { Ok(()) }
    }

    fn stop(&mut self, at: usize) -> Result<(), Failure> {
        let cluster = &mut self.cluster;
        if cluster.members[at].votes()
            && cluster.has_quorum()
            && !self.read.contains("stops the whole cluster")
        {
            require(cluster.has_quorum_without(at), Harm("the quorum is lost"))?;
            require(self.spare.take() == Some(at), Harm("a voter stops without a live check"))?;
        }
        cluster.members[at].runs = false;
        Ok(())
    }

    fn restart(&mut self, at: usize) -> Result<(), Failure> {
        self.stop(at).and_then(|()| self.cluster.start(at))
    }

    fn bring_back(&mut self, mut members: impl Iterator<Item = usize>) -> Result<(), Failure> {
        members.try_for_each(|at| self.cluster.start(at))
    }
}
