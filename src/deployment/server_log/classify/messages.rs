//! The table of known messages. To add one, add a row here and a case to
//! `tests/it/server_log/messages.rs`.
//!
//! A pattern matches the start of a message, or all of it if the pattern ends in `$`. The first
//! match wins. `{name}` captures text under the name of zap's field, so that one [`MessageMeaning`]
//! serves both zap and the sentences of etcd 3.4. A fatal record is reported even without a row.

use super::pattern::MessageMatch;
use crate::base::causes::CauseId;
use crate::deployment::server_log::collect::fact::{ExitSource, Proof, StartStep};
use crate::deployment::server_log::report::EventKind;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum MessageMeaning {
    Start(StartStep),
    /// The member's own name, during a start.
    Name,
    /// The names of the members, in a variable or a setting.
    InitialCluster,
    /// The fields with the ID and the URLs of a peer.
    PeerUrls(&'static str, &'static str),
    /// A setting of etcd 3.4, which logs one in each line.
    Setting,
    ForceNewCluster,
    Ready,
    /// Routine work that shows that the member has data.
    Routine,
    Signal,
    Closing,
    Exit(ExitSource),
    /// An exit of etcd 3.4 under systemd, where a line has no level.
    BareExit(ExitSource),

    Won,
    Follows,
    Campaign,
    PreVote,
    Transfer,
    /// A change of the member whose ID is in this field.
    Membership(EventKind, &'static str),
    Event(EventKind),
    ReceivingSnapshot,
    DefragStart,
    DefragEnd,

    Symptom(CauseId, Proof),
    /// A problem with the duration in this field.
    Delay(CauseId, &'static str),
    /// A failure to reach the peer whose ID is in this field.
    PeerError(&'static str, Proof),
    /// A member that was removed still connects.
    RemovedPeer,
    PeerActive,
    Mismatch,
    Rejected,
    /// This field may name an active alarm. If it does not, the message is unknown.
    Alarm(&'static str),
    Disarmed,
    /// A request of a user who does not exist.
    MissingUser,

    SlowApply,
    SlowCall,
    Trace,
    ReadRetry,

    Harmless(&'static str),
    /// Harmless if its error contains the first text, and otherwise unknown.
    HarmlessIf(&'static str, &'static str),
    /// Harmless while the member starts or stops, and otherwise unknown.
    HarmlessInRestart(&'static str),
    /// It shows only who wrote the line, or repeats another record.
    Nothing,
}

impl MessageMeaning {
    /// An alarm lasts without further records.
    pub(crate) fn is_alarm(self) -> bool {
        matches!(
            self,
            Self::Alarm(_) | Self::Symptom(CauseId::QuotaExceeded | CauseId::Divergence, _)
        )
    }

    /// Returns whether other programs could log such a message too.
    pub(crate) fn is_generic(self) -> bool {
        use MessageMeaning::*;
        matches!(
            self,
            Start(_)
                | Name
                | Setting
                | Routine
                | Signal
                | Exit(_)
                | Membership(..)
                | Event(_)
                | SlowCall
                | Trace
                | Nothing
        )
    }
}

/// The error of a handshake in which the other side sent no certificate.
pub(crate) const NO_CERTIFICATE: &str = "provide a certificate";
const CLOSED_LISTENER: &str = "closed network connection";

/// Returns the name under which a harmless record is counted.
///
/// With the `Harmless` rows of the table, this is the only list of what is harmless.
pub(crate) fn harmless_name(known: &MessageMatch<'_>, is_restarting: bool) -> Option<&'static str> {
    let ends_with = |field, ends: &[&str]| {
        let [value] = known.get([field]);
        ends.iter().any(|end| value.0.ends_with(end))
    };
    match known.meaning {
        MessageMeaning::Harmless(name) => Some(name),
        MessageMeaning::HarmlessInRestart(name) => is_restarting.then_some(name),
        MessageMeaning::Rejected => {
            ends_with("error", &["EOF", "reset by peer", CLOSED_LISTENER, "broken pipe"])
                .then_some("connections closed before TLS")
        }
        MessageMeaning::Start(StartStep::Server) => {
            ends_with("data-dir", &["/db/etcd-tmp"]).then_some("the throwaway start of k3s or RKE2")
        }
        _ => None,
    }
}

#[rustfmt::skip]
pub(crate) static MESSAGES: &[(&str, MessageMeaning)] = {
    use {EventKind::*, ExitSource::*, MessageMeaning::*, CauseId::*, Proof::*, StartStep::*};
    &[
    // Starts and stops
    ("Running: $", Start(Process)),
    ("Running:$", Start(Process)),
    ("etcd Version: {etcd-version}", Start(Process)),
    ("starting an etcd server", Start(Server)),
    ("starting local member", Start(NewWal)),
    ("starting member {local-member-id} in cluster {cluster-id}", Start(NewWal)),
    ("restarting local member", Start(ExistingWal)),
    ("restarting member {local-member-id} in cluster {cluster-id} ", Start(ExistingWal)),
    ("forcing restart member", ForceNewCluster),
    ("forcing restart of member {local-member-id} ", ForceNewCluster),
    ("name = {name}", Name),
    ("data dir = {data-dir}", Setting),
    ("dedicated WAL dir = {wal-dir}", Setting),
    ("heartbeat = {heartbeat-interval}", Setting),
    ("election = {election-timeout}", Setting),
    ("snapshot count = {snapshot-count}", Setting),
    ("advertise client URLs = {advertise-client-urls}", Setting),
    ("initial advertise peer URLs = {initial-advertise-peer-urls}", Setting),
    ("initial cluster = {initial-cluster}", InitialCluster),
    ("recognized and used environment variable {variable-name}={variable-value}", InitialCluster),
    ("recognized and used environment variable", InitialCluster),
    ("published local member to cluster", Ready),
    ("published {local-member-attributes} to cluster {cluster-id}", Ready),
    ("ready to serve client requests", Ready),
    ("received signal; shutting down", Signal),
    ("received {signal} signal, shutting down", Signal),
    ("closing etcd server", Closing),
    ("closed etcd server", Closing),

    // Exits
    ("discovery failed$", Exit(Startup)),
    ("start failed$", Exit(Startup)),
    ("failed to start$", Exit(Startup)),
    ("failed to bootstrap; discovery token", Exit(Startup)),
    ("failed to verify flags", Exit(Startup)),
    ("error verifying flags, ", Exit(Startup)),
    ("conflicting environment variable", Exit(Startup)),
    ("--initial-cluster must include", Exit(Startup)),
    ("server error$", Exit(Record)),
    ("the member has been permanently removed", Exit(Record)),
    ("member {} has already been bootstrapped", BareExit(Startup)),
    ("error validating peerURLs", BareExit(Startup)),
    ("error setting up initial cluster", BareExit(Startup)),
    ("couldn't find local name", BareExit(Startup)),
    ("--initial-cluster has ", BareExit(Startup)),
    ("cannot fetch cluster info", BareExit(Startup)),
    ("cannot access data directory", BareExit(Startup)),
    ("error listing data dir", BareExit(Startup)),
    ("listen tcp {}: bind: ", BareExit(Startup)),
    ("open {}: ", BareExit(Startup)),
    ("walpb: crc mismatch", BareExit(Startup)),
    ("read wal error", BareExit(Startup)),
    ("cluster cannot be downgraded", BareExit(Record)),
    ("cannot commit tx", BareExit(Record)),
    ("failed to save state and entries", BareExit(Record)),
    ("failed to start etcd$", Nothing),
    ("data-dir used by this member must be removed", Nothing),
    ("the data-dir used by this member must be removed", Nothing),
    ("db file is flocked", Symptom(LockedData, Direct)),
    ("another etcd process is using", Symptom(LockedData, Direct)),
    ("failed to publish local member", Symptom(NotJoined, Direct)),
    ("publish error: ", Symptom(NotJoined, Direct)),

    // Leaders
    ("{self} became leader at term {term}", Won),
    ("{self} elected leader {leader} at term {term}", Follows),
    ("{self} changed leader from {} to {leader} at term {term}", Follows),
    ("{self} is starting a new election at term {term}", Campaign),
    ("{self} [logterm: {}] cast MsgPreVote for {leader} [{}] at term {term}", PreVote),
    ("{self} [term {term}] received MsgTimeoutNow", Transfer),
    ("{self} [term {term}] starts to transfer leadership to {leader}", Transfer),
    ("{self} stepped down to follower since quorum", Symptom(NoLeader, Direct)),
    ("{self} lost leader", Symptom(NoLeader, IfLasting)),
    ("{self} no leader at term", Symptom(NoLeader, IfLasting)),
    ("serving /health false; no leader", Symptom(NoLeader, IfLasting)),
    ("/health error; no leader", Symptom(NoLeader, IfLasting)),
    ("{self} became ", Nothing),

    // Membership and maintenance
    ("added remote peer", PeerUrls("remote-peer-id", "remote-peer-urls")),
    ("recovered/added member", PeerUrls("recovered-remote-peer-id", "recovered-remote-peer-urls")),
    ("added member {id} {urls} to cluster {} from store", PeerUrls("id", "urls")),
    ("added member {id} {added-peer-peer-urls} to cluster", Membership(Added, "id")),
    ("added member$", Membership(Added, "added-peer-id")),
    ("removed member {id} from cluster", Membership(Removed, "id")),
    ("removed member$", Membership(Removed, "removed-remote-peer-id")),
    ("promote member {id} in cluster", Membership(Promoted, "id")),
    ("promote member$", Membership(Promoted, "promoted-member-id")),
    ("updated member {id} {} in cluster", Membership(Updated, "id")),
    ("updated member$", Membership(Updated, "updated-remote-peer-id")),
    ("starting defragment$", DefragStart),
    ("starting to defragment", DefragStart),
    ("defragmenting$", DefragStart),
    ("failed to defragment", DefragEnd),
    ("finished defragment$", DefragEnd),
    ("finished defragmenting", Event(Defragmented)),
    ("finished defragmentation", Event(Defragmented)),
    ("finished scheduled compaction", Routine),
    ("saved snapshot", Routine),
    ("receiving database snapshot", ReceivingSnapshot),
    ("applied snapshot$", Event(ReceivedSnapshot)),
    ("finished applying incoming snapshot", Event(ReceivedSnapshot)),

    // Peers and TLS
    ("peer became active", PeerActive),
    ("peer {peer-id} became active", PeerActive),
    ("peer became inactive", PeerError("peer-id", Direct)),
    ("failed to dial {id} on {} ({error}", PeerError("id", Direct)),
    ("failed to read {id} on {} ({error}", PeerError("id", Direct)),
    ("failed to write {id} on {} ({error}", PeerError("id", Direct)),
    ("prober detected unhealthy status", PeerError("remote-peer-id", Periodic)),
    ("health check for peer {id} could not connect: {error}", PeerError("id", Periodic)),
    ("failed to reach the peer URL", PeerError("remote-member-id", Periodic)),
    ("failed to reach the peerURL({address}) of member {id} ({error}", PeerError("id", Periodic)),
    ("failed to find member {} in cluster", Nothing),
    ("rejected stream from remote peer because it was removed", RemovedPeer),
    ("rejected the stream from peer {remote-peer-id-from} since it was removed", RemovedPeer),
    ("lost TCP streaming connection", Nothing),
    ("lost the TCP streaming connection", Nothing),
    ("failed to get version$", Nothing),
    ("cannot get the version of member", Nothing),
    ("request cluster ID mismatch (got {remote-peer-cluster-id} want {local-member-cluster-id})", Mismatch),
    ("request cluster ID mismatch", Mismatch),
    ("request sent was ignored (cluster ID mismatch: {}[{remote-peer-id}]={remote-peer-cluster-id}, local={local-member-cluster-id})", Mismatch),
    ("request sent was ignored {}due to cluster ID mismatch", Mismatch),
    ("rejected connection on peer endpoint", HarmlessIf(NO_CERTIFICATE, "probes of the peer port, as by `ekctl doctor`")),
    ("rejected connection from \"{remote-addr}\" (error \"{error}\", ServerName", Rejected),
    ("rejected connection$", Rejected),
    ("rejected connection on ", Rejected),
    ("prober found high clock drift", Delay(ClockDrift, "clock-drift")),
    ("the clock difference against peer {remote-peer-id} is too high [{by} ", Delay(ClockDrift, "by")),
    ("dropped internal Raft message since receiving buffer", Symptom(Stalled, Direct)),
    ("dropped internal raft message from {} since receiving buffer", Symptom(Stalled, Direct)),
    ("dropped internal Raft message", Symptom(DroppedMessages, Direct)),
    ("dropped internal raft message", Symptom(DroppedMessages, Direct)),

    // Alarms. Since 3.6, etcd logs only their effects.
    ("alarm raised", Alarm("alarm")),
    ("alarm {alarm} raised by peer", Alarm("alarm")),
    ("serving /health false due to an alarm", Alarm("alarm")),
    ("Health check error", Alarm("reason")),
    ("/health error due to {alarm}", Alarm("alarm")),
    ("failed to apply request {request}, err is {error}", Alarm("error")),
    ("failed to apply request", Alarm("error")),
    ("alarm disarmed {alarm}", Disarmed),
    ("alarm disarmed", Disarmed),
    ("message exceeded backend quota", Symptom(QuotaExceeded, Direct)),
    ("applying raft message exceeded backend quota", Symptom(QuotaExceeded, Direct)),
    ("the database exceeds its quota", Symptom(QuotaExceeded, Direct)),
    ("found different hash values", Symptom(Divergence, Direct)),
    ("same compact revision then hashes must match", Symptom(Divergence, Direct)),
    ("failed compaction hash check", Symptom(Divergence, Direct)),
    ("Detected compaction hash mismatch", Symptom(Divergence, Direct)),

    // Authentication
    ("cannot find a user for permission check", MissingUser),
    ("invalid user name {user-name} for permission checking", MissingUser),

    // Slowness
    ("slow fdatasync", Delay(SlowSync, "took")),
    ("sync duration of {took}, expected", Delay(SlowSync, "took")),
    ("leader failed to send out heartbeat on time", Delay(Stalled, "exceeded-duration")),
    ("failed to send out heartbeat on time (exceeded the {heartbeat-interval} timeout for {by}, to", Delay(Stalled, "by")),
    ("failed to send out heartbeat on time (exceeded the {heartbeat-interval} timeout for {by})", Delay(Stalled, "by")),
    ("timed out sending read state", Delay(Stalled, "timeout")),
    ("timed out waiting for read index response", Symptom(ReadTimeout, Direct)),
    ("apply request took too long", SlowApply),
    ("read-only {} \"{request}\" with result \"{response}\" took too long ({took})", SlowApply),
    ("request \"{request}\" with result \"{response}\" took too long ({took})", SlowApply),
    ("waiting for ReadIndex response took too long", ReadRetry),
    ("request stats", SlowCall),
    ("trace[{}] {operation}", Trace),
    ("trace$", Trace),

    // Noise
    ("established TCP streaming connection", Harmless("new peer connections")),
    ("closed TCP streaming connection", Harmless("closed peer connections")),
    ("closed an existing TCP streaming connection", Harmless("closed peer connections")),
    ("stopping {} grpc server due to error", HarmlessIf(CLOSED_LISTENER, "listeners closed by a stop")),
    ("stopped {} grpc server due to error", HarmlessIf(CLOSED_LISTENER, "listeners closed by a stop")),
    ("failed to find remote peer in cluster", HarmlessInRestart("peer connections during a restart")),
    ("found invalid file", Harmless("other files in the data directory")),
    ("simple token is not cryptographically signed", Harmless("unsigned simple tokens")),
    ("Running http and grpc server on single port", Harmless("HTTP and gRPC on one port")),
    ("setting up serving from embedded etcd failed", Harmless("listeners closed by a stop")),
    ("failed to update storage version", HarmlessIf("missing term information", "no storage version on a new member")),
    ("Failed to detect schema version", HarmlessIf("missing term information", "no storage version on a new member")),
    ("[WARNING] Deprecated '--logger=capnslog'", Harmless("the deprecated log format")),
    ]
};

/// The causes of an exit, by a part of its error. The first match wins.
#[rustfmt::skip]
pub(crate) static EXIT_CAUSES: &[(CauseId, &[&str])] = {
    use CauseId::*;
    &[
    // etcd opens its configuration file and its log while it verifies the flags.
    (PermissionDenied, &[": permission denied"]),
    (InvalidSettings, &["verify flags", "verifying flags", "conflicting environment variable"]),
    (InvalidSettings, &["panic: unrecognized level", "panic: unknown level"]),
    (DiskFull, &["no space left on device", "disk quota exceeded"]),
    (StorageError, &["input/output error", "read-only file system"]),
    (PermissionDenied, &["permission denied", "operation not permitted"]),
    (OutOfMemory, &["out of memory", "cannot allocate memory"]),
    (CannotListen, &["address already in use", "cannot assign requested address"]),
    (LockedData, &["file already locked"]),
    (AlreadyBootstrapped, &["has already been bootstrapped"]),
    (LostEntries, &["is out of range [lastindex("]),
    (RemovedMember, &["permanently removed"]),
    (UnresolvedHost, &["no such host", "failed to resolve \"", ": lookup ", "(lookup "]),
    (TooManyLearners, &["too many learner members"]),
    (V2Data, &["custom content in v2store"]),
    (WrongInitialCluster, &["member count is unequal", "error validating peerurls", "--initial-cluster ", "couldn't find local name", "setting up initial cluster"]),
    (NotJoined, &["cannot fetch cluster info"]),
    (MissingDatabase, &["failed to find database snapshot file", "snapshot file doesn't exist", "of the backend is missing", "recover v3 backend from snapshot"]),
    (WrongVersion, &["invalid downgrade", "cannot be downgraded", "incompatible with current running cluster"]),
    (Divergence, &["found data inconsistency with peers"]),
    (DamagedWal, &["walpb: ", "wal: crc mismatch", "wal: file not found", "wal: snapshot", "wal: max entry size", "cannot be repaired", "failed to repair wal", "state.commit "]),
    (DamagedDatabase, &["freepages: ", "page expected to be", "invalid page type", "invalid freelist page", "already freed", "invalid database", "checksum error"]),
    (UnusableCertificate, &["tls: ", "x509: ", ".crt: ", ".pem: ", ".key: "]),
    ]
};
