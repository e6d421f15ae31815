//! The kinds of problems, with the meaning and the next step of each.

use serde::Serialize;

use super::messages::EXIT_CAUSES;

/// What went wrong. Causes come before their symptoms, and a report keeps this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum ProblemKind {
    /// A start with `--force-new-cluster` removed members that were still running.
    Eviction,
    DamagedDatabase,
    MissingDatabase,
    DamagedWal,
    AlreadyBootstrapped,
    LostEntries,
    RemovedMember,
    DiskFull,
    StorageError,
    PermissionDenied,
    OutOfMemory,
    CannotListen,
    LockedData,
    InvalidSettings,
    WrongInitialCluster,
    UnresolvedHost,
    TooManyLearners,
    V2Data,
    WrongVersion,
    UnusableCertificate,
    UnknownFatal,
    Killed,
    UnloggedStop,
    RestartLoop,
    Divergence,
    QuotaExceeded,
    ClusterIdMismatch,
    /// The other side's certificate is outside its dates.
    ExpiredCertificate,
    /// The member rejected the other side's certificate for another reason.
    RejectedCertificate,
    /// The other side rejected the member's certificate.
    OwnCertificateRejected,
    FailedHandshake,
    SlowSync,
    UnreachablePeer,
    NotJoined,
    NoLeader,
    Stalled,
    ReadTimeout,
    DroppedMessages,
    ClockDrift,
    UnknownError,
}

const RUN_DOCTOR: &str = "Run `ekutl doctor DATA_DIR` on that node.";
/// A log does not show which data is worth keeping, so no next step may discard any.
const ASK_DOCTORS: &str = "Keep its files. Run `sudo ekutl doctor` on that node, and `ekctl doctor` \
    against the other members.";

impl ProblemKind {
    /// Classifies the error with which a process exited.
    pub(super) fn of_exit(error: &str) -> Self {
        let error = error.to_ascii_lowercase();
        let cause = EXIT_CAUSES.iter().find(|(_, parts)| parts.iter().any(|it| error.contains(it)));
        cause.map_or(Self::UnknownFatal, |(kind, _)| *kind)
    }

    /// Classifies the error of a connection. Returns `None` if it does not concern TLS.
    pub(super) fn of_tls(error: &str) -> Option<Self> {
        let has = |part| error.contains(part);
        Some(if has("certificate") || has("x509: ") || has("does not match any of DNSNames") {
            if has("remote error") {
                Self::OwnCertificateRejected
            } else if has("expired") {
                Self::ExpiredCertificate
            } else {
                Self::RejectedCertificate
            }
        } else if has("tls: ") || has("HTTP response to HTTPS client") {
            Self::FailedHandshake
        } else {
            return None;
        })
    }

    /// Classifies the name of an alarm, or the error of a request that an alarm rejected.
    pub(super) fn of_alarm(text: &str) -> Option<Self> {
        let has = |parts: &[&str]| parts.iter().any(|part| text.contains(part));
        if has(&["NOSPACE", "etcdserver: no space", "database space exceeded"]) {
            return Some(Self::QuotaExceeded);
        }
        has(&["CORRUPT", "etcdserver: corrupt cluster"]).then_some(Self::Divergence)
    }

    /// Returns whether the member cannot use its data directory as it is.
    pub(crate) fn concerns_data(self) -> bool {
        (Self::DamagedDatabase..=Self::RemovedMember).contains(&self)
    }

    /// Returns whether the member has trouble reaching its peers.
    pub(crate) fn concerns_peers(self) -> bool {
        self.is_tls()
            || matches!(
                self,
                Self::ClusterIdMismatch | Self::UnreachablePeer | Self::NotJoined | Self::NoLeader
            )
    }

    pub(crate) fn is_tls(self) -> bool {
        (Self::ExpiredCertificate..=Self::FailedHandshake).contains(&self)
    }

    /// Returns whether each record is an incident that was over when etcd logged it.
    pub(crate) fn is_momentary(self) -> bool {
        matches!(self, Self::SlowSync | Self::Stalled | Self::ReadTimeout | Self::DroppedMessages)
    }

    /// Returns the meaning, as a clause, and the next step.
    pub(crate) fn explanation(self) -> (&'static str, &'static str) {
        match self {
            Self::Eviction => (
                "a start with --force-new-cluster evicted members that were running",
                "Take that flag out of the settings. The evicted members can have newer writes, so \
                 compare all data directories with `ekutl doctor DIR...`.",
            ),
            Self::DamagedDatabase => ("the database file is probably damaged", RUN_DOCTOR),
            Self::MissingDatabase => {
                ("the database file is missing, or older than the raft snapshot", RUN_DOCTOR)
            }
            Self::DamagedWal => ("the WAL is damaged or incomplete", RUN_DOCTOR),
            Self::AlreadyBootstrapped => {
                ("the member has no data, but it has already been bootstrapped", ASK_DOCTORS)
            }
            Self::LostEntries => ("the member's data was wiped or rolled back", ASK_DOCTORS),
            Self::RemovedMember => ("the member was removed from the cluster", ASK_DOCTORS),
            Self::DiskFull => (
                "the disk is full",
                "Free some space on that file system. Do not delete WAL files.",
            ),
            Self::StorageError => (
                "the file system failed or is read-only",
                "Check `dmesg` and the mount, and then run `ekutl doctor DATA_DIR`.",
            ),
            Self::PermissionDenied => (
                "etcd's user lacks a permission",
                "Check the owner and the mode of the path in the error.",
            ),
            Self::OutOfMemory => (
                "the process ran out of memory",
                "Raise its memory limit, and look for expensive requests.",
            ),
            Self::CannotListen => (
                "a listen address is in use, or is not this host's",
                "Compare the listen URLs with `ss -ltnp` and `ip address`.",
            ),
            Self::LockedData => (
                "the data directory is locked, or slow to open",
                "Look for a second etcd process on the same data directory.",
            ),
            Self::InvalidSettings => (
                "etcd rejected a flag or a variable",
                "Correct the setting in the error. An upgrade can remove a flag.",
            ),
            Self::WrongInitialCluster => (
                "--initial-cluster does not match the member or its cluster",
                "Compare it with --name, --initial-advertise-peer-urls and `ekctl member list`.",
            ),
            Self::UnresolvedHost => (
                "a host name could not be resolved",
                "Check the name in the error with `getent hosts NAME` on that node.",
            ),
            Self::TooManyLearners => (
                "the member counts more learners than it allows",
                "Compare --max-learners with `ekctl member list`. After an upgrade, the database \
                 can list voters as learners, so also run `ekutl doctor DATA_DIR`.",
            ),
            Self::V2Data => (
                "the member has keys of the v2 API, which this etcd does not accept",
                "Start the version that ran before, and migrate those keys before you upgrade.",
            ),
            Self::WrongVersion => (
                "this etcd version does not fit the cluster's version",
                "Start the version that ran before. Change only one minor version at a time.",
            ),
            Self::UnusableCertificate => (
                "a certificate or a key could not be loaded",
                "Check that the files exist, and that the key belongs to the certificate.",
            ),
            Self::UnknownFatal => (
                "etcd hit a fatal error",
                "Read the log at that line. `ekutl doctor DATA_DIR` checks the member's files.",
            ),
            Self::Killed => (
                "a signal killed the process",
                "Look for an OOM kill in `journalctl -k`, and for a timeout of the unit.",
            ),
            Self::UnloggedStop => (
                "the member restarted without a logged stop, as after a kill",
                "Unless lines are missing, look for an OOM kill, a failed liveness probe or a \
                 reboot.",
            ),
            Self::RestartLoop => (
                "something keeps stopping the member soon after it starts",
                "Read the log of the kubelet or of systemd. Look for a failed liveness probe, a \
                 start timeout, or a cgroup driver that differs from the container runtime's.",
            ),
            Self::Divergence => (
                "the members' data differs (CORRUPT)",
                "Keep the data of every member. `ekctl doctor` finds the one that differs.",
            ),
            Self::QuotaExceeded => (
                "the database reached its quota (NOSPACE alarm), so writes fail",
                "Run `ekctl doctor`, which prints the steps that free space and disarm the alarm.",
            ),
            Self::ClusterIdMismatch => (
                "peers belong to different clusters (cluster ID mismatch)",
                "Keep the data of both sides. Run `ekctl doctor` with the endpoints of all members \
                 to compare them.",
            ),
            Self::ExpiredCertificate => (
                "the other side's certificate has expired, or is not valid yet",
                "Renew the certificate of that peer or client, unless a clock is wrong.",
            ),
            Self::RejectedCertificate => (
                "the member rejected the other side's certificate",
                "Check the CA, the names and the key usage in the certificate of that peer or \
                 client.",
            ),
            Self::OwnCertificateRejected => (
                "the other side rejected the member's certificate",
                "Check its dates, names and CA. The other side's log has the reason.",
            ),
            Self::FailedHandshake => (
                "a TLS handshake failed",
                "Check that both sides use https, and share a TLS version and a cipher suite.",
            ),
            Self::SlowSync => (
                "the disk was slow: a WAL sync took over a second",
                "Look for other I/O on that disk, and measure it with `ekctl check disk`.",
            ),
            Self::UnreachablePeer => (
                "a peer was unreachable",
                "Read that peer's log. If it was running, check the network to its peer URL.",
            ),
            Self::NotJoined => (
                "the member could not join a quorum after its start",
                "Check that the other members run, and that they accept its connections.",
            ),
            Self::NoLeader => (
                "the member had no leader",
                "Check that a majority of the members run and can reach each other.",
            ),
            Self::Stalled => (
                "the member stalled, and the message does not prove why",
                "Look for slow I/O, a lack of CPU or a paused VM. `ekctl doctor` times the syncs.",
            ),
            Self::ReadTimeout => (
                "reads failed, because no leader confirmed them in time",
                "Look for an election, a stalled leader or an unreachable peer at that time.",
            ),
            Self::DroppedMessages => (
                "raft messages were dropped, because a peer was down or slow",
                "Look for an unreachable or stalled member at that time.",
            ),
            Self::ClockDrift => (
                "a peer's clock seems to differ by over a second",
                "Check the time synchronization. A clock difference does not cause elections.",
            ),
            Self::UnknownError => ("etcd logged another error", "Read the log at that line."),
        }
    }
}
