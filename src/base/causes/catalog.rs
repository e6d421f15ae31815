//! The causes, by rank. A cause comes before its symptoms, and reports keep this order.

use super::entry::catalog;

const RUN_DOCTOR: &str = "Run `ekutl doctor DATA_DIR` on that node.";
const ASK_DOCTORS: &str = "Keep its files. Run `sudo ekutl doctor` on that node, and `ekctl doctor` \
    against the other members.";

catalog! {
    Eviction {
        meaning: "a start with --force-new-cluster evicted members that were running",
        repair: "Take that flag out of the settings. Members that were still running can have newer \
            writes, so compare all data directories with `ekutl doctor DIR...`.",
        page: "guides/lost-quorum.md",
    }
    LeftoverForceFlag {
        meaning: "--force-new-cluster is still set, so the next start removes all other members",
        repair: "Remove that setting before etcd starts again.",
        page: "guides/lost-quorum.md",
    }
    InterruptedRestore {
        meaning: "a restore has not finished",
        repair: "Finish it before etcd starts. `ekutl doctor` on the node prints the step.",
        page: "guides/backup-restore.md#restore-a-cluster",
    }
    WrongWalDir {
        meaning: "--wal-dir does not lead to the WAL",
        repair: "Mount that volume, or correct --wal-dir.",
        page: "reference/doctor.md",
        logged_as: AlreadyBootstrapped,
    }
    NoVolume {
        meaning: "the data is outside the Pod's volumes, so every restart loses it",
        repair: "Save a snapshot outside the Pod. Make --data-dir and the volume's mountPath agree. \
            The Pod then restarts without data, so restore the snapshot or replace the member.",
        page: "troubleshooting.md#in-a-container-or-a-pod",
        logged_as: AlreadyBootstrapped,
    }
    EmptyCluster {
        meaning: "the member started without its earlier data, and formed a new, empty cluster",
        repair: "Unless you intended that or have put the data back, stop the clients, and save \
            their new writes with `ekctl snapshot save`. Then stop all members, and check the \
            volume of each data directory. Restore a backup only if the earlier data is gone.",
        page: "guides/backup-restore.md#restore-a-cluster",
    }
    SecondManifest {
        meaning: "a second file in the kubelet's manifest directory defines the same Pod",
        repair: "Move copies such as etcd.yaml.bak out of that directory.",
        page: "reference/doctor.md",
    }
    ForeignData {
        meaning: "the member is configured with another member's data",
        repair: ASK_DOCTORS,
        page: "guides/replace-member.md",
        logged_as: LostEntries,
    }
    DamagedDatabase {
        meaning: "the database file is probably damaged",
        repair: RUN_DOCTOR,
        page: "troubleshooting.md#etcd-does-not-start",
        groups: [Data, Damage],
        exits: [
            "panic: freepages: failed to get all reachable pages",
            "panic: assertion failed: Page expected to be: ..., but self identifies as ...",
            "panic: invalid freelist page: ..., page type is ...",
            "panic: page ... already freed",
            "failed to open database: invalid database"
        ],
    }
    MissingDatabase {
        meaning: "the database file is missing, or older than the raft snapshot",
        repair: RUN_DOCTOR,
        page: "troubleshooting.md#etcd-does-not-start",
        groups: [Data, Damage],
        exits: [
            "failed to recover v3 backend from snapshot",
            "failed to find database snapshot file (snap: snapshot file doesn't exist)",
            "database file (...) of the backend is missing"
        ],
    }
    DamagedWal {
        meaning: "the WAL is damaged or incomplete",
        repair: RUN_DOCTOR,
        page: "troubleshooting.md#etcd-does-not-start",
        groups: [Data, Damage],
        exits: [
            "walpb: crc mismatch",
            "wal: crc mismatch",
            "wal: file not found",
            "wal: max entry size limit exceeded",
            "failed to read WAL, cannot be repaired"
        ],
    }
    DamagedSnapFile {
        meaning: "a .snap file is damaged",
        repair: RUN_DOCTOR,
        page: "troubleshooting.md#etcd-does-not-start",
        groups: [Data],
    }
    InconsistentData {
        meaning: "the member's database, WAL and .snap files contradict each other",
        repair: RUN_DOCTOR,
        page: "troubleshooting.md#etcd-does-not-start",
        groups: [Data],
    }
    AlreadyBootstrapped {
        meaning: "the member has no data, but it has already been bootstrapped",
        repair: ASK_DOCTORS,
        page: "guides/replace-member.md",
        groups: [Data],
        exits: ["member ... has already been bootstrapped"],
    }
    LostEntries {
        meaning: "the member's data was wiped or rolled back",
        repair: ASK_DOCTORS,
        page: "guides/replace-member.md",
        groups: [Data],
        exits: [
            "tocommit(...) is out of range [lastIndex(...)]. Was the raft log corrupted, truncated, or lost?"
        ],
    }
    RemovedMember {
        meaning: "the member was removed from the cluster",
        repair: ASK_DOCTORS,
        page: "guides/replace-member.md",
        groups: [Data],
        exits: ["the member has been permanently removed from the cluster"],
    }
    DiskFull {
        meaning: "the disk is full",
        repair: "Free some space on that file system. Do not delete WAL files.",
        page: "troubleshooting.md#etcd-does-not-start",
        groups: [KeepsSettings],
        exits: ["no space left on device", "disk quota exceeded"],
    }
    StorageError {
        meaning: "the file system failed or is read-only",
        repair: "Check `dmesg` and the mount, and then run `ekutl doctor DATA_DIR`.",
        page: "troubleshooting.md#etcd-does-not-start",
        groups: [KeepsSettings],
        exits: ["input/output error", "read-only file system"],
    }
    PermissionDenied {
        meaning: "etcd's user lacks a permission",
        repair: "Check the owner and the mode of the path in the error, and of its directory. If \
            they are right, look for SELinux, AppArmor, or a sandbox such as ProtectHome in the unit.",
        page: "troubleshooting.md#etcd-does-not-start",
        groups: [KeepsSettings],
        exits: ["cannot access data directory: ...: permission denied"],
    }
    OutOfMemory {
        meaning: "the process ran out of memory",
        repair: "Raise its memory limit, and look for expensive requests.",
        page: "troubleshooting.md#etcd-is-slow-or-keeps-electing",
        exits: ["fatal error: runtime: out of memory", "cannot allocate memory"],
    }
    CannotListen {
        meaning: "a listen address is in use, or is not this host's",
        repair: "Compare the listen URLs with `ss -ltnp` and `ip address`.",
        page: "troubleshooting.md#etcd-does-not-start",
        exits: [
            "listen tcp ...: bind: address already in use",
            "listen tcp ...: bind: cannot assign requested address"
        ],
    }
    LockedData {
        meaning: "the data directory is locked, or slow to open",
        repair: "Look for a second etcd process on the same data directory. If only one runs, \
            give it more time to start.",
        page: "troubleshooting.md#etcd-does-not-start",
        exits: ["fileutil: file already locked"],
    }
    InvalidSettings {
        meaning: "etcd rejected a flag or a variable",
        repair: "Correct the setting in the error. An upgrade can remove a flag.",
        page: "reference/doctor.md",
        exits: [
            "failed to verify flags",
            "conflicting environment variable is shadowed by corresponding command-line flag"
        ],
    }
    WrongInitialCluster {
        meaning: "--initial-cluster does not match the member or its cluster",
        repair: "Compare it with --name, --initial-advertise-peer-urls and `ekctl member list`.",
        page: "guides/replace-member.md",
        exits: [
            "error validating peerURLs ...: member count is unequal",
            "couldn't find local name ... in the initial cluster configuration",
            "--initial-cluster has ... but missing from --initial-advertise-peer-urls"
        ],
    }
    UnresolvedHost {
        meaning: "a host name could not be resolved",
        repair: "Check the name in the error with `getent hosts NAME`, on the node or in the \
            container that logged it.",
        page: "troubleshooting.md#etcd-does-not-start",
        exits: ["lookup ...: no such host"],
    }
    TooManyLearners {
        meaning: "the member counts more learners than it allows",
        repair: "etcd allows one learner, unless --max-learners raises the limit. After an upgrade, \
            the database can list voters as learners, so run `ekutl doctor DATA_DIR`.",
        page: "guides/replace-member.md",
        groups: [Version],
        exits: ["too many learner members in cluster"],
    }
    V2Data {
        meaning: "the member has keys of the v2 API, which this etcd does not accept",
        repair: "Start the version that ran before. Copy the v2 keys that you need, and delete all \
            of them before you upgrade.",
        page: "reference/ekutl.md",
        groups: [Version],
        exits: ["detected disallowed custom content in v2store"],
    }
    WrongVersion {
        meaning: "this etcd version does not fit the cluster's version",
        repair: "Use the minor version that the other members run, which `ekctl status` shows. If \
            none runs, use the last version that worked. Change only one minor version at a time.",
        page: "guides/upgrade.md",
        groups: [Version],
        exits: [
            "invalid downgrade; server version is lower than determined cluster version",
            "cluster cannot be downgraded",
            "incompatible with current running cluster"
        ],
    }
    UnusableCertificate {
        meaning: "a certificate or a key could not be loaded",
        repair: "Check that the files exist, and that the key belongs to the certificate.",
        page: "guides/certificates.md",
        exits: [
            "tls: private key does not match public key",
            "tls: failed to find any PEM data in certificate input",
            "open ...peer.crt: no such file or directory"
        ],
    }
    UnknownFatal {
        meaning: "etcd hit a fatal error",
        repair: "Read the log at that line. `ekutl doctor DATA_DIR` checks the member's files.",
        page: "troubleshooting.md#etcd-does-not-start",
        groups: [Version],
    }
    StarterFailed {
        meaning: "the program that starts etcd failed",
        repair: "Correct what its error names. Keep etcd's data.",
        page: "troubleshooting.md#etcd-does-not-start",
    }
    FailedProbe {
        meaning: "the kubelet stopped etcd, because a probe failed",
        repair: "Read the probe's error in `kubectl describe pod`. Correct the probe's port, \
            scheme and credentials, or allow it more time if etcd is only slow.",
        page: "troubleshooting.md#in-a-container-or-a-pod",
    }
    Killed {
        meaning: "a signal killed the process",
        repair: "Look for an OOM kill in `journalctl -k`, and for a timeout of the unit.",
        page: "troubleshooting.md#etcd-does-not-start",
    }
    UnloggedStop {
        meaning: "the member restarted without a logged stop, as after a kill",
        repair: "Unless lines are missing, look for an OOM kill, a failed liveness probe or a \
            reboot.",
        page: "troubleshooting.md#etcd-does-not-start",
    }
    RestartLoop {
        meaning: "something keeps stopping the member soon after it starts",
        repair: "Read the log of the kubelet or of systemd. Look for a failed liveness probe, a \
            start timeout, or a cgroup driver that differs from the container runtime's.",
        page: "troubleshooting.md#in-a-container-or-a-pod",
    }
    InvalidCertificate {
        meaning: "a certificate has wrong dates, names or usages, or the wrong CA",
        repair: "Run `sudo ekutl doctor` on the node with that certificate. The doctor prints how \
            to reissue it.",
        page: "guides/certificates.md",
        logged_as: OwnCertificateRejected,
    }
    SkippedVersion {
        meaning: "the members are more than one minor version apart",
        repair: "Run the minor version between them on every member first.",
        page: "guides/upgrade.md",
    }
    MemberListsDiffer {
        meaning: "the members disagree about who the members are",
        repair: "Do not add, remove or upgrade members. `ekutl doctor DATA_DIR` shows what \
            each has stored.",
        page: "reference/doctor.md",
    }
    Divergence {
        meaning: "the members' data differs (CORRUPT)",
        repair: "Keep the data of every member. `ekctl doctor --compare-hashes` finds the one that \
                 differs.",
        page: "guides/replace-member.md",
        exits: ["found data inconsistency with peers"],
    }
    LostQuorum {
        meaning: "too few voters are connected to elect a leader",
        repair: "Start or reconnect the other voters. Rebuild the cluster only if they are lost \
            for good.",
        page: "guides/lost-quorum.md",
        logged_as: NoLeader,
    }
    CorruptAlarm {
        meaning: "the CORRUPT alarm is active, so writes fail",
        repair: "Run `ekctl doctor` before you clear it. The alarm can name a healthy member.",
        page: "guides/replace-member.md",
    }
    QuotaExceeded {
        meaning: "the database reached its quota (NOSPACE alarm), so writes fail",
        repair: "Run `ekctl doctor`, which prints the steps that free space and disarm the alarm.",
        page: "guides/database-full.md",
    }
    ClusterIdMismatch {
        meaning: "peers belong to different clusters (cluster ID mismatch)",
        repair: "Keep the data of both sides. Run `ekctl doctor` with the endpoints of all \
            members to compare them. If all hosts were just restored, restore those that differ \
            again, from the same backup.",
        page: "guides/replace-member.md",
        groups: [Peers],
    }
    SplitCluster {
        meaning: "separate clusters have the same ID, as after separate restores",
        repair: "Back up each side, and compare them with `ekutl diff` before you stop one.",
        page: "guides/lost-quorum.md",
    }
    MemberDown {
        meaning: "a member is down or unreachable, and the reason is unknown",
        repair: "`ekctl doctor` shows which member is down. Run `sudo ekutl doctor` on its node, \
            and read its log with `journalctl`, `docker logs` or `kubectl logs --previous`.",
        page: "troubleshooting.md#etcd-does-not-start",
        groups: [KeepsSettings],
    }
    NoAnswer {
        meaning: "the process exists, but does not answer clients",
        repair: "Run `sudo ekutl doctor` on its node. If the member answers there, check the TLS \
            flags of the client, and the network.",
        page: "troubleshooting.md#etcd-is-slow-or-keeps-electing",
    }
    ExpiredCertificate {
        meaning: "the other side's certificate has expired, or is not valid yet",
        repair: "Renew the certificate of that peer or client, unless a clock is wrong.",
        page: "guides/certificates.md",
        groups: [Peers, Tls],
    }
    RejectedCertificate {
        meaning: "the member rejected the other side's certificate",
        repair: "Check the CA, the names and the key usage in the certificate of that peer or \
            client. If a client prints the error, check its --cacert.",
        page: "guides/certificates.md",
        groups: [Peers, Tls],
    }
    OwnCertificateRejected {
        meaning: "the other side rejected the member's certificate",
        repair: "Check its dates, names, key usages and CA. The other side's log has the reason.",
        page: "guides/certificates.md",
        groups: [Peers, Tls, KeepsSettings],
    }
    FailedHandshake {
        meaning: "a TLS handshake failed",
        repair: "Check that both sides use https, and share a TLS version and a cipher suite.",
        page: "reference/doctor.md",
        groups: [Peers, Tls],
    }
    StalledHandshake {
        meaning: "a connection was accepted, but a network error ended its TLS handshake",
        repair: "If the other side is a peer or a client, check the network path for a wrong MTU, \
            packet loss or a firewall. A port scanner also causes this.",
        page: "reference/doctor.md",
        groups: [Peers, Tls],
    }
    WrongPeerUrl {
        meaning: "the member does not listen at the peer URL that the cluster has stored",
        repair: "If the member has moved, run `ekctl member update`. On k3s and RKE2, restore the \
            old address. Use --cluster-reset only on a single server or without a quorum, because \
            it removes all other members.",
        page: "reference/doctor.md",
        logged_as: UnreachablePeer,
    }
    BadPeerLink {
        meaning: "a link between two members is slow or broken",
        repair: "Check the network between their peer URLs in both directions.",
        page: "troubleshooting.md#etcd-is-slow-or-keeps-electing",
    }
    UnknownUser {
        meaning: "a client was denied, because its user does not exist",
        repair: "etcd takes the user from the common name of the client's certificate. If that \
            client needs access, run `ekctl user add NAME --no-password` and `ekctl user \
            grant-role NAME ROLE` as root.",
        page: "reference/errors.md",
    }
    DeniedWrite {
        meaning: "a user lacked the permission for a change",
        repair: "If that user needs it, compare the change with `ekctl user get NAME --detail`.",
        page: "reference/errors.md",
    }
    FragileQuorum {
        meaning: "one more failure would stop the cluster, or a learner is not promoted",
        repair: "Bring back the missing voter, or run `ekctl member promote NAME --wait 10m`.",
        page: "guides/replace-member.md",
    }
    NearQuota {
        meaning: "the database is close to its quota",
        repair: "Run `ekctl doctor`, which prints the steps that free space.",
        page: "guides/database-full.md",
    }
    LateHeartbeats {
        meaning: "the leader's metrics count late heartbeats",
        repair: "Check its CPU and its disk.",
        page: "troubleshooting.md#etcd-is-slow-or-keeps-electing",
    }
    HeavyLoad {
        meaning: "requests are slow, because they are expensive or wait behind others",
        repair: "Run `ekutl logs`, which tells large reads from a slow disk, and names their \
            clients.",
        page: "troubleshooting.md#etcd-is-slow-or-keeps-electing",
    }
    SlowSync {
        meaning: "the disk was slow: a WAL sync took over a second",
        repair: "Look for other I/O on that disk, and measure it with `ekctl check disk`.",
        page: "troubleshooting.md#etcd-is-slow-or-keeps-electing",
        groups: [Momentary],
    }
    UnreachablePeer {
        meaning: "a peer was unreachable",
        repair: "Read that peer's log. If it was running, check the network, and that its peer \
            URL is current.",
        page: "troubleshooting.md#etcd-is-slow-or-keeps-electing",
        groups: [Peers],
    }
    NotJoined {
        meaning: "the member could not join a quorum after its start",
        repair: "Check that the other members run, and that they accept its connections. If it \
            has run before, check that its data is still mounted.",
        page: "troubleshooting.md#etcd-does-not-start",
        groups: [Peers],
        exits: ["cannot fetch cluster info from peer urls"],
    }
    NoLeader {
        meaning: "the member had no leader",
        repair: "Check that a majority of the members run and can reach each other.",
        page: "guides/lost-quorum.md",
        groups: [Peers, KeepsSettings],
    }
    Stalled {
        meaning: "the member stalled, and the cause is unknown",
        repair: "Look for slow I/O, a lack of CPU or a paused VM. `ekctl doctor` times the syncs.",
        page: "troubleshooting.md#etcd-is-slow-or-keeps-electing",
        groups: [Momentary],
    }
    ReadTimeout {
        meaning: "reads failed, because no leader confirmed them in time",
        repair: "Look for an election, a stalled leader or an unreachable peer at that time.",
        page: "troubleshooting.md#etcd-is-slow-or-keeps-electing",
        groups: [Momentary],
    }
    FrequentElections {
        meaning: "the leader changes often",
        repair: "Run `ekutl logs` on all members' logs, which shows what preceded the elections.",
        page: "troubleshooting.md#etcd-is-slow-or-keeps-electing",
    }
    DroppedMessages {
        meaning: "raft messages were dropped, because a peer was down or slow",
        repair: "Look for an unreachable or stalled member at that time.",
        page: "troubleshooting.md#etcd-is-slow-or-keeps-electing",
        groups: [Momentary],
    }
    ClockDrift {
        meaning: "a peer's clock seems to differ by over a second",
        repair: "Check the time synchronization. A clock difference does not cause elections.",
        page: "troubleshooting.md#etcd-is-slow-or-keeps-electing",
    }
    ExpiringCertificate {
        meaning: "a certificate expires soon, or has a defect that does not matter yet",
        repair: "Renew the certificate. etcd loads it without a restart, but a new CA needs one.",
        page: "guides/certificates.md",
    }
    LaggingMember {
        meaning: "a member is far behind the leader",
        repair: "Check its disk, CPU and network.",
        page: "troubleshooting.md#etcd-is-slow-or-keeps-electing",
    }
    WrongClientUrl {
        meaning: "a client URL is unreachable, is shared, or leads to another member",
        repair: "Correct --advertise-client-urls, or the endpoints of the client.",
        page: "reference/doctor.md",
    }
    BrokenGateway {
        meaning: "a member's JSON gateway fails",
        repair: "Follow the hint of `ekctl doctor`. Only clients that use HTTP and JSON are \
            affected.",
        page: "reference/doctor.md",
    }
    UnsafeVersion {
        meaning: "the members run different releases, or one with a known fault",
        repair: "Upgrade them to the same recent patch release, one at a time.",
        page: "guides/upgrade.md",
    }
    Fragmentation {
        meaning: "much of the database file is free space",
        repair: "Run `ekctl defrag --cluster --endpoints CLIENT_URLS`. A member serves no requests \
            while it defragments.",
        page: "guides/database-full.md",
    }
    ManyLeases {
        meaning: "leases take a notable share of the database",
        repair: "Make the clients reuse or revoke their leases.",
        page: "guides/database-full.md",
    }
    UpgradeBlocked {
        meaning: "this etcd version cannot use the data as it is",
        repair: "Run `ekutl doctor DATA_DIR --etcd-version VERSION`, which names the obstacle.",
        page: "guides/upgrade.md",
    }
    IncompleteCheck {
        meaning: "a check could not finish, so a fault is not ruled out",
        repair: "Correct what the message names, and run the check again.",
        page: "reference/doctor.md",
    }
    UnknownError {
        meaning: "etcd logged another error",
        repair: "Read the log at that line.",
        page: "reference/doctor.md",
    }
}
