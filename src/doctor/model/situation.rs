//! Lists the situations in which a doctor prints a repair.

use std::fmt;

use crate::doctor::repair::FreeBytes;

/// The size of each database, and the part that is in use.
pub(in crate::doctor) const SIZE: u64 = 100_000_000;
pub(in crate::doctor) const IN_USE: u64 = 60_000_000;

/// The free space of the examined node's only disk: plenty, enough for one copy, or almost none.
pub(super) const ROOMS: [u64; 3] = [10 * SIZE, SIZE + IN_USE / 2, IN_USE / 2];

/// What a member does.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(in crate::doctor) enum Run {
    Answers,
    /// It votes, but answers no client.
    Silent,
    Down,
    Learns,
    /// A learner that does not run. Only an interrupted repair leaves this state and the next.
    Unstarted,
    Removed,
}

impl Run {
    pub(in crate::doctor) fn is_up(self) -> bool {
        matches!(self, Self::Answers | Self::Silent | Self::Learns)
    }

    pub(in crate::doctor) fn is_learner(self) -> bool {
        matches!(self, Self::Learns | Self::Unstarted)
    }
}

/// The members that a rolling upgrade has reached.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(in crate::doctor) enum Upgraded {
    All,
    AllButM1,
    OnlyM1,
}

/// What is wrong with m1, the examined member.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(in crate::doctor) enum Fault {
    /// The only fault is that members are down. `ekutl doctor` runs with `--quorum-lost`.
    Outage,
    /// Its WAL is damaged, so it cannot start again.
    Damaged,
    /// Its database file is gone, so only its process has the keys.
    LostFile,
    Full,
    /// It has a new peer URL.
    Moved,
    Diverged,
    /// It has diverged, and it has a key that the others have lost.
    Ahead,
    /// Its server certificate has expired.
    Expired,
    /// An interrupted repair has set its data aside.
    Emptied,
}

/// What the doctor sees.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(in crate::doctor) enum Doctor {
    /// `ekutl doctor DIR` sees only the data.
    Files,
    /// `ekutl doctor --config FILE` also sees the settings.
    Config,
    /// `ekutl doctor` also asks the member.
    Node,
    /// `ekctl doctor` asks all members.
    Cluster,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(in crate::doctor) enum Supervisor {
    Unknown,
    Systemd,
    Kubeadm,
    Docker,
    Compose,
    StatefulSet,
    K3s,
}

impl Supervisor {
    pub(super) const ALL: [Self; 7] = {
        use Supervisor::*;
        [Unknown, Systemd, Kubeadm, Docker, Compose, StatefulSet, K3s]
    };
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(in crate::doctor) struct Situation {
    pub(in crate::doctor) doctor: Doctor,
    pub(in crate::doctor) fault: Fault,
    /// The state of m1, m2 and so on.
    pub(in crate::doctor) members: Vec<Run>,
    pub(in crate::doctor) supervisor: Supervisor,
    pub(in crate::doctor) has_password: bool,
    pub(in crate::doctor) room: u64,
    /// The advertised client URL of m1 leads to another etcd with the same IDs.
    pub(in crate::doctor) is_clone: bool,
    /// The client ports serve only gRPC.
    pub(in crate::doctor) hides_metrics: bool,
    pub(in crate::doctor) upgraded: Upgraded,
}

impl Situation {
    /// `members` has the first letter of each member's [`Run`].
    pub(super) fn new(doctor: Doctor, fault: Fault, members: &str) -> Self {
        let run = |letter| match letter {
            'a' => Run::Answers,
            's' => Run::Silent,
            'd' => Run::Down,
            _ => Run::Learns,
        };
        let supervisor = if fault == Fault::Expired {
            // Use k3s, because any other etcd loads a new certificate without a stop.
            Supervisor::K3s
        } else {
            match doctor {
                Doctor::Files | Doctor::Cluster => Supervisor::Unknown,
                Doctor::Config | Doctor::Node => Supervisor::Systemd,
            }
        };
        Self {
            doctor,
            fault,
            members: members.chars().map(run).collect(),
            supervisor,
            has_password: false,
            room: ROOMS[0],
            is_clone: false,
            hides_metrics: false,
            upgraded: Upgraded::All,
        }
    }

    /// Returns the minor version of etcd 3 that the member at this position has.
    pub(in crate::doctor) fn minor(&self, at: usize) -> i64 {
        match (self.upgraded, at) {
            (Upgraded::AllButM1, 0) | (Upgraded::OnlyM1, 1..) => 6,
            _ => 7,
        }
    }

    fn count(&self, run: Run) -> usize {
        self.members.iter().filter(|it| **it == run).count()
    }

    pub(in crate::doctor) fn has_quorum(&self) -> bool {
        self.count(Run::Answers) + self.count(Run::Silent) > self.count(Run::Down)
    }

    pub(in crate::doctor) fn free_bytes(&self) -> FreeBytes {
        let room = Some(self.room);
        FreeBytes { data: room, current: room, spare: room }
    }

    pub(super) fn is_possible(&self) -> bool {
        let own = self.members[0];
        let is_cluster = self.doctor == Doctor::Cluster;
        let is_pod = self.supervisor == Supervisor::StatefulSet;
        let shows_fault = match self.fault {
            Fault::Outage => is_cluster || (self.doctor != Doctor::Node && own != Run::Learns),
            Fault::Damaged => !is_cluster,
            Fault::LostFile => !is_cluster && own == Run::Answers,
            Fault::Full => true,
            Fault::Moved => !is_cluster && self.doctor != Doctor::Files && self.members.len() > 1,
            Fault::Diverged | Fault::Ahead => is_cluster && own == Run::Answers,
            Fault::Expired => {
                matches!(self.doctor, Doctor::Config | Doctor::Node)
                    && self.supervisor == Supervisor::K3s
                    && self.members.len() <= 3
            }
            Fault::Emptied => false,
        };
        let suits_doctor = match self.doctor {
            Doctor::Files => self.supervisor == Supervisor::Unknown && !self.hides_metrics,
            // A Pod can only be damaged here, because the doctor sees its log but not its files.
            Doctor::Config | Doctor::Node => !is_pod || self.fault == Fault::Damaged,
            // `ekctl doctor` is not misled by a clone, because it checks who answers at each URL.
            // It needs one voter for the member list.
            Doctor::Cluster => !self.is_clone && self.count(Run::Answers) > 0,
        };
        // Allow at most one learner, as etcd does by default, and require at least one voter.
        shows_fault && suits_doctor && self.count(Run::Learns) < self.members.len().min(2)
    }
}

impl fmt::Display for Situation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { doctor, fault, members, supervisor, room, .. } = self;
        write!(f, "{doctor:?} doctor, {fault:?}, {members:?}, {supervisor:?}")?;
        write!(f, ", {} MB free", room / 1_000_000)?;
        let traits = [
            (self.has_password, ", password"),
            (self.is_clone, ", clone"),
            (self.hides_metrics, ", only gRPC"),
            (self.upgraded == Upgraded::AllButM1, ", m1 is older"),
            (self.upgraded == Upgraded::OnlyM1, ", m1 is newer"),
        ];
        for (applies, text) in traits {
            if applies {
                f.write_str(text)?;
            }
        }
        Ok(())
    }
}

/// Returns the states of one to five members. The order of those after m1 does not matter.
fn all_members() -> Vec<String> {
    let mut all = Vec::from_iter("adls".chars().map(String::from));
    let mut next = 0;
    while let Some(shorter) = all.get(next).filter(|it| it.len() < 5).cloned() {
        let letters = "adls".chars().filter(|letter| shorter[1..].chars().all(|it| it <= *letter));
        all.extend(letters.map(|letter| format!("{shorter}{letter}")));
        next += 1;
    }
    all
}

/// Returns the situations to check. The members decide the quorum, and the node's setup decides the
/// commands. So this combines every state of the members with one setup, and a few typical states
/// with every setup.
pub(super) fn all() -> Vec<Situation> {
    use Fault::*;
    const TYPICAL: [&str; 5] = ["a", "d", "aaa", "daa", "aad"];
    let mut all = Vec::new();
    for members in all_members() {
        for doctor in [Doctor::Files, Doctor::Config, Doctor::Node, Doctor::Cluster] {
            for fault in [Outage, Damaged, LostFile, Full, Moved, Diverged, Ahead, Expired] {
                let usual = Situation::new(doctor, fault, &members);
                if TYPICAL.contains(&&*members) {
                    all.extend(Supervisor::ALL.into_iter().flat_map(|it| vary_node(&usual, it)));
                    let mixed = [Upgraded::AllButM1, Upgraded::OnlyM1];
                    all.extend(mixed.map(|upgraded| Situation { upgraded, ..usual.clone() }));
                } else if doctor != Doctor::Files {
                    all.extend([Situation { has_password: true, ..usual.clone() }, usual]);
                }
            }
        }
    }
    all.retain(Situation::is_possible);
    all
}

fn vary_node(usual: &Situation, supervisor: Supervisor) -> [Situation; 6] {
    let usual = || Situation { supervisor, ..usual.clone() };
    [
        usual(),
        Situation { has_password: true, ..usual() },
        Situation { room: ROOMS[1], ..usual() },
        Situation { room: ROOMS[2], ..usual() },
        Situation { is_clone: true, ..usual() },
        Situation { hides_metrics: true, ..usual() },
    ]
}
