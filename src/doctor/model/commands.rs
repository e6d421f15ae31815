//! What the commands of a plan do. A command that is not listed here fails the test.

use super::cluster::Failure::{self, *};
use super::cluster::{M1, require};
use super::doctors::LISTENER;
use super::operator::{Operator, Surprise};
use super::sentences::{Fact, Host};
use super::situation::{Doctor, Fault, IN_USE, Situation, Supervisor};
use crate::ops::membership::{Forecast, MembershipRisk, ProposedChange};

const UNKNOWN: Failure = Impossible("unknown command");
const MANIFEST: &str = "/model/manifests/etcd.yaml";

/// The command with which a plan ends.
#[derive(Clone, Copy, PartialEq, Eq)]
enum HealthCheck {
    /// `ekctl doctor`, which asks every member, and accepts a learner.
    Doctor,
    /// `endpoint health --cluster`, which reads from every member.
    AllEndpoints,
    /// `endpoint health` without `--cluster`.
    GivenEndpoints,
}

/// Returns the position of the member with this name or ID.
fn position(word: &str) -> usize {
    word.trim_start_matches('m').parse::<usize>().expect(word) - 1
}

fn id(at: usize) -> u64 {
    at as u64 + 1
}

impl Operator<'_> {
    pub(super) fn run(&mut self, command: &str, text: &str) -> Result<(), Failure> {
        let words: Vec<_> = command.split(' ').collect();
        match words[0] {
            "ekctl" => {
                // Require the doctor's machine, because the command uses its addresses and
                // certificates.
                let is_on_doctors_machine = self.host == Host::Doctor
                    || (self.host == Host::Node(M1) && self.situation.doctor != Doctor::Cluster);
                require(is_on_doctors_machine, Harm("a command runs on the wrong host"))?;
                self.ekctl(&words[1..], text)
            }
            "docker" | "kubectl" | "(kubectl" => self.remote_control(&words),
            _ => self.shell(self.node()?, &words),
        }
    }

    /// Runs a command on the node of the member `at`.
    fn shell(&mut self, at: usize, words: &[&str]) -> Result<(), Failure> {
        let member = &mut self.cluster.members[at];
        match words {
            ["systemctl", "stop", _] => self.stop(at),
            ["mv", MANIFEST, _] => {
                let was_parked = std::mem::replace(&mut member.settings.is_parked, true);
                require(!was_parked, Impossible("there is no manifest"))?;
                self.stop(at)
            }
            ["systemctl", "start", "k3s"] if !member.is_listed => self.join(at),
            ["systemctl", "start", _] => self.start(at),
            ["mv", _, MANIFEST] => {
                require(member.settings.is_parked, Impossible("there is no manifest"))?;
                self.start(at)
            }
            ["systemctl", "restart", _] => self.restart(at),
            ["mv", path, _] if path.ends_with("server/db") => self.cluster.set_data_aside(at),
            ["test", .., "mv", _, _] => self.cluster.set_data_aside(at),
            ["sed", ..] => {
                member.settings.joins_existing = true;
                Ok(())
            }
            ["grep", ..] => require(member.settings.joins_existing, Impossible("no such setting")),
            ["k3s", "certificate", "rotate", ..] => {
                require(!member.runs, Impossible("k3s must be stopped"))?;
                if at == M1 {
                    self.cluster.fault = None;
                }
                Ok(())
            }
            ["ekutl" | "k3s", ..] if at != M1 => Err(Harm("a command runs on the wrong host")),
            ["ekutl", "salvage", ..] => self.write_copy(),
            ["ekutl", "snapshot", "restore", ..] | ["k3s", "server", "--cluster-reset", ..] => {
                self.subject = M1;
                self.write_copy().and_then(|()| self.cluster.restore())
            }
            ["mv", path, _] if path.ends_with("kube-apiserver.yaml") => Ok(()),
            ["systemctl", "daemon-reload"]
            | ["sleep" | "flock", ..]
            | ["test", "!", "-e", _, "||", "(echo", ..] => Ok(()),
            _ => Err(UNKNOWN),
        }
    }

    /// Runs a command that reaches the container or the Pod of m1 from any machine.
    fn remote_control(&mut self, words: &[&str]) -> Result<(), Failure> {
        let own = &mut self.cluster.members[M1];
        match words {
            ["docker", "stop", _] => self.stop(M1),
            ["docker", "start", _] | ["kubectl", .., "--replicas=3"] => self.start(M1),
            ["docker", "restart", _]
            | ["docker", "compose", .., "--force-recreate", _]
            | ["kubectl", .., "delete", "pod", _] => self.restart(M1),
            ["kubectl", .., "--replicas=0"] => {
                (0..self.cluster.members.len()).try_for_each(|at| self.stop(at))
            }
            ["kubectl", "delete", "node", name, flags @ ..] => {
                require(self.host == Host::AnotherServer, Impossible("its API server is down"))?;
                match self.cluster.remove(position(name)) {
                    Err(NoSuchMember) if flags == ["--ignore-not-found"] => Ok(()),
                    result => result,
                }
            }
            ["docker", "run", .., "mv", _, _] | ["(kubectl", ..] => self.cluster.set_data_aside(M1),
            ["kubectl", _, _, "set", "env", .., change] => {
                own.settings.joins_existing = change.ends_with("=existing");
                Ok(())
            }
            ["docker", "compose", .., "false)"] | ["kubectl", _, _, "patch" | "rollout", ..] => {
                Ok(())
            }
            _ => Err(UNKNOWN),
        }
    }

    fn ekctl(&mut self, words: &[&str], text: &str) -> Result<(), Failure> {
        let (targets, reaches_stranger) = self.resolve(words);
        match words {
            ["doctor", ..] => {
                return self.check_health(HealthCheck::Doctor).and(self.check_repaired());
            }
            ["endpoint", "health", flag, ..] => {
                let check = if *flag == "--cluster" {
                    HealthCheck::AllEndpoints
                } else {
                    HealthCheck::GivenEndpoints
                };
                return self.check_health(check);
            }
            ["endpoint", "status", "--member=1", ..] if self.surprise == Surprise::AddressTaken => {
                return Err(Stranger);
            }
            ["endpoint", "status", "-w", ..] => {
                let all_answer = targets.iter().all(|at| self.cluster.members[*at].answers());
                return require(all_answer || text.contains("Go on if"), Impossible("one is down"));
            }
            ["diff", ..] if !self.saved.contains(&self.subject) => {
                return require(text.contains("Skip this"), Impossible("there is no backup"));
            }
            ["snapshot" | "export" | "defrag" | "alarm", ..] | ["member", "add", ..] => {
                require(!reaches_stranger, Harm("the command reaches another etcd"))?;
            }
            _ => {}
        }
        let user_flag_is_correct = self.situation.has_password == words.contains(&"--user");
        require(user_flag_is_correct || self.knows(Fact::MayNeedUser), Impossible("no user"))?;
        let first = self.log_in(&targets)?;
        match words {
            ["snapshot", "save", file, ..] => return self.save(first, file),
            ["endpoint", "status", ..] | ["member", "list", ..] => return Ok(()),
            _ => require(self.cluster.has_quorum(), NoQuorum)?,
        }
        let members = &self.cluster.members;
        match words {
            ["export", _, file, ..] => self.save(first, file),
            ["diff", ..] => {
                // The sets of keys are bit masks.
                let missing_keys = members[self.subject].served_keys & !members[first].served_keys;
                require(missing_keys == 0, MissingKey)
            }
            ["status", "--can-stop", member, ..] => {
                let Some(at) = self.select(member)? else { return Ok(()) };
                self.spare = Some(at);
                require(self.cluster.observe().can_stop(id(at)), Needed(at))
            }
            ["member", "add", name, ..] => {
                let at = position(name);
                self.cluster.add_learner(at)?;
                if at == M1 { self.write_copy() } else { Ok(()) }
            }
            ["member", "promote", member, ..] => self.cluster.promote(position(member)),
            ["member", verb @ ("remove" | "update"), member, ..] => {
                let Some(at) = self.select(member)? else { return Ok(()) };
                self.change_member(verb, at, words.contains(&"--if-safe"))
            }
            ["defrag", ..] => {
                require(targets.iter().all(|at| members[*at].answers()), NoAnswer)?;
                self.defragment(words, text)
            }
            ["alarm", "disarm", ..] => {
                let has_room = members.iter().all(|it| it.has_quota || !it.runs);
                require(has_room, Impossible("a member raises the alarm again"))?;
                self.cluster.fault = None;
                Ok(())
            }
            ["move-leader" | "top", ..] => Ok(()),
            _ => Err(UNKNOWN),
        }
    }

    fn defragment(&mut self, words: &[&str], text: &str) -> Result<(), Failure> {
        if words.contains(&"--compact") {
            self.cluster.compact();
        }
        // If the doctor cannot see the disk, the plan tells the user to check the free space. The
        // user then stops here if there is too little.
        let user_checks_space = !self.sees_disk() && text.contains("free on its disk");
        if user_checks_space && self.situation.room < IN_USE {
            return Err(NoRoom);
        }
        if words.contains(&"--disarm") {
            self.cluster.fault = None;
        }
        self.cluster.write(IN_USE)?;
        // The copy replaces the old file.
        self.cluster.room += IN_USE;
        Ok(())
    }

    /// Returns the member with this name or ID, or `None` if the plan says to skip the command.
    fn select(&self, word: &str) -> Result<Option<usize>, Failure> {
        let at = position(word);
        let member = &self.cluster.members[at];
        let is_id = word.starts_with(|c: char| c.is_ascii_digit());
        // An ID from the files is outdated after the member was added again. `ekctl doctor` reads
        // the IDs from the cluster, so they are current.
        let id_is_current = !member.has_new_id || self.situation.doctor == Doctor::Cluster;
        let is_found = if is_id { id_is_current } else { member.has_name };
        let user_retries_with_id = !member.has_name && self.knows(Fact::RepeatIfUnstarted);
        if member.is_listed && (is_found || user_retries_with_id) {
            Ok(Some(at))
        } else if !member.is_listed && self.knows(Fact::SkipIfRemoved) {
            Ok(None)
        } else {
            Err(NoSuchMember)
        }
    }

    /// Runs the last check of a plan. It can also report a member that the plan does not repair.
    fn check_health(&self, check: HealthCheck) -> Result<(), Failure> {
        let members = &self.cluster.members;
        let reads_learner = check == HealthCheck::AllEndpoints
            && members.iter().any(|it| it.is_listed && it.is_learner);
        require(!reads_learner, Impossible("a learner fails the health check"))?;
        let shows_all = check != HealthCheck::GivenEndpoints || !self.cluster.has_quorum();
        let unhealthy = members.iter().position(|it| shows_all && it.is_listed && !it.answers());
        unhealthy.map_or(Ok(()), |at| Err(Unhealthy(at)))
    }

    fn check_repaired(&self) -> Result<(), Failure> {
        let m1_is_removed =
            self.cluster.fault != Some(Fault::Full) && !self.cluster.members[M1].is_listed;
        require(self.cluster.fault.is_none() || m1_is_removed, Impossible("the fault remains"))
    }

    fn change_member(&mut self, verb: &str, at: usize, if_safe: bool) -> Result<(), Failure> {
        let urls = ["http://10.0.1.1:2380".to_owned()];
        let is_update = verb == "update";
        if if_safe {
            let can_tell = !self.situation.hides_metrics || self.knows(Fact::MayLackMetrics);
            require(can_tell, Impossible("no metrics"))?;
            let proposal = if is_update {
                ProposedChange::Update(id(at), &urls)
            } else {
                ProposedChange::Remove(id(at))
            };
            match Forecast::new(&self.cluster.observe(), proposal).unwrap().risks.first() {
                None => {}
                Some(MembershipRisk::StillConnected { .. }) => return Err(Connected),
                Some(_) => return Err(Needed(at)),
            }
        }
        if !is_update {
            return self.stop(at).and_then(|()| self.cluster.remove(at));
        }
        self.cluster.knows_new_url = true;
        require(!self.cluster.members[at].is_learner, Harm("an update breaks a learner"))
    }

    /// Returns the members that a command's flags select, and whether they lead to another etcd.
    fn resolve(&self, words: &[&str]) -> (Vec<usize>, bool) {
        let value = |flag| words.iter().position(|it| *it == flag).map(|at| words[at + 1]);
        let members = &self.cluster.members;
        let voters = (0..members.len()).filter(|at| members[*at].is_voter());
        let Some(given) = value("--endpoints") else {
            let targets = match (value("--member"), words[0]) {
                (Some(list), _) => list.split(',').map(position).collect(),
                (None, "snapshot" | "export") => vec![M1],
                (None, _) => voters.collect(),
            };
            return (targets, false);
        };
        // In place of a placeholder, the user puts the addresses that really reach those members.
        let suggested = self.placeholders.rsplit_once(&format!("Replace {given} with "));
        let urls = suggested.map_or(given, |(_, rest)| rest.split(' ').next().unwrap());
        if !urls.starts_with("http") {
            return (voters.collect(), false);
        }
        // The last number of an address is the member's: 10.0.0.2 is m2.
        let member_at = |url: &str| position(url.rsplit(['.', ':']).nth(1).expect(url));
        let is_taken = self.surprise == Surprise::AddressTaken;
        let reaches_stranger = (is_taken && given.contains(LISTENER))
            || ((is_taken || self.situation.is_clone) && given.contains("//10.0.0.1:"));
        (urls.split(',').map(member_at).collect(), reaches_stranger)
    }

    /// Returns the first of `targets` that accepts a request.
    pub(super) fn log_in(&self, targets: &[usize]) -> Result<usize, Failure> {
        let members = &self.cluster.members;
        let first = *targets.iter().find(|at| members[**at].answers()).ok_or(NoAnswer)?;
        if self.situation.has_password {
            require(!members[first].is_learner, Impossible("a learner rejects logins"))?;
            require(self.cluster.has_quorum(), NoLogin)?;
        }
        Ok(first)
    }

    /// Returns whether the doctor can measure the free space of m1. It must know that the directory
    /// is the member's own, either from its lock or from the settings.
    fn sees_disk(&self) -> bool {
        use Supervisor::{Compose, Docker, StatefulSet};
        let Situation { doctor, supervisor, members, .. } = self.situation;
        let settings_name_directory =
            *doctor != Doctor::Files && !matches!(supervisor, Docker | Compose | StatefulSet);
        *doctor != Doctor::Cluster && (settings_name_directory || members[M1].is_up())
    }

    /// Writes a copy of the database. A full disk fails the test only if the doctor could see that
    /// disk, because no etcd serves from it during this write.
    fn write_copy(&mut self) -> Result<(), Failure> {
        if self.sees_disk() { self.cluster.write(IN_USE) } else { Ok(()) }
    }
}
