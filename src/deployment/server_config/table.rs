//! The table of all flags. One row drives parsing, the environment, the config file and the help.

use std::fmt;

use super::property::Property;

/// The syntax of a flag's value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FlagKind {
    Text,
    /// Comma-separated strings.
    List,
    Bool,
    Int,
    Uint,
    Uint32,
    Duration,
    /// Comma-separated URLs without a path.
    Urls,
    /// The origins of web pages, or `*`.
    Origins,
    /// Feature gates: `Name=true,...`.
    Gates,
    /// `new` or `existing`.
    State,
    /// `exit` or `proxy`.
    Fallback,
    /// A deprecation stage of the v2 store.
    Stages,
}

/// How `ekd` treats a flag.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FlagSupport {
    /// Works as in etcd.
    Etcd,
    /// Does not exist in etcd, and has no `ETCD_` variable.
    Own,
    /// Accepted and logged, so that etcd's command lines work.
    NoEffect,
    /// Rejected unless empty, because it asks for other members.
    Rejected,
    /// Accepted silently, as in etcd.
    Obsolete,
}

struct Row {
    name: &'static str,
    kind: FlagKind,
    default: &'static str,
    support: FlagSupport,
    properties: &'static [Property],
    heading: &'static str,
    help: &'static str,
}

impl Flag {
    pub(crate) fn from_name(name: &str) -> Option<Self> {
        Self::all().find(|flag| flag.name() == name)
    }

    pub(crate) fn all() -> impl Iterator<Item = Self> + Clone {
        TABLE.iter().map(|(flag, _)| *flag)
    }

    const fn row(self) -> &'static Row {
        &TABLE[self as usize].1
    }

    /// Returns the name without dashes in front.
    pub(crate) const fn name(self) -> &'static str {
        self.row().name
    }

    pub(crate) fn kind(self) -> FlagKind {
        self.row().kind
    }

    pub(crate) fn default_value(self) -> &'static str {
        self.row().default
    }

    pub(crate) fn support(self) -> FlagSupport {
        self.row().support
    }

    pub(crate) fn has(self, property: Property) -> bool {
        self.row().properties.contains(&property)
    }

    /// Returns the flags that have `property`, in the order of the table.
    pub(crate) fn with(property: Property) -> impl Iterator<Item = Self> + Clone {
        Self::all().filter(move |flag| flag.has(property))
    }

    /// Returns whether the whole value is a path.
    pub(crate) fn is_path(self) -> bool {
        self.has(Property::File) || self.has(Property::Directory) || self.has(Property::Backup)
    }

    pub(crate) fn heading(self) -> &'static str {
        self.row().heading
    }

    pub(crate) fn help(self) -> &'static str {
        self.row().help
    }
}

impl fmt::Display for Flag {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// Returns whether a report may show the value of a current or old flag, without the logins in URLs.
pub(crate) fn may_show_value(name: &str) -> bool {
    let old_kind = || super::legacy::find(name).map(super::legacy::Legacy::kind);
    let flag = Flag::from_name(name);
    match flag.map(Flag::kind).or_else(old_kind) {
        Some(FlagKind::Text | FlagKind::List) => {
            flag.is_some_and(|flag| flag.has(Property::Public))
        }
        Some(_) => true,
        None => false,
    }
}

/// Returns the candidate that `name` is most likely a misspelling of.
pub(crate) fn closest<'a>(
    name: &str,
    candidates: impl Iterator<Item = &'a str>,
) -> Option<&'a str> {
    let name = name.trim_start_matches('-').to_lowercase().replace('_', "-");
    let name = name.strip_prefix("etcd-").unwrap_or(&name);
    let distances = candidates.map(|each| (strsim::damerau_levenshtein(name, each), each));
    distances.filter(|(distance, _)| *distance <= name.len() / 4).min().map(|(_, each)| each)
}

macro_rules! flags {
    ($($heading:literal { $($support:ident $kind:ident $flag:ident $([$($property:ident)*])? $name:literal $default:literal $help:literal)* })*) => {
        /// A flag of `ekd` or of etcd 3.7. It is displayed as its name, and ordered as in the help.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub(crate) enum Flag {
            $($($flag,)*)*
        }

        const TABLE: &[(Flag, Row)] = &[$($((Flag::$flag, Row {
            name: $name,
            kind: FlagKind::$kind,
            default: $default,
            support: FlagSupport::$support,
            properties: &[$($(Property::$property),*)?],
            heading: $heading,
            help: $help,
        }),)*)*];
    };
}

flags! {
    "Data" {
        Etcd Text DataDir [Directory Public Selector Target Location Common] "data-dir" "" "Data directory [default: <name>.etcd]"
        Etcd Text WalDir [Directory Public Location] "wal-dir" "" "Store the WAL here instead of in the data directory"
        Own Bool Ephemeral [OneRun Target Common] "ephemeral" "false" "Use a temporary directory and skip fsync"
        Own Text Seed [File Development] "seed" "" "Load a YAML, JSON or export file into a new store"
        Own Text From [Backup Target Input Development] "from" "" "Serve a backup without modifying it"
        Own Text ArchivePath [Unpacking] "archive-path" "" "With --from: the entry to serve if an archive holds several backups"
        Own Text MaxUnpackedSize [Unpacking] "max-unpacked-size" "" "With --from: stop unpacking beyond this size, such as 200GiB"
        Own Text MaxArchiveEntries [Unpacking] "max-archive-entries" "" "With --from: reject an archive with more entries than this"
        Own Text Identity [File Unpacking Input] "identity" "" "With --from: age key file for an encrypted backup [default: $ETCDKIT_IDENTITY_FILE]"
        Etcd Bool UnsafeNoFsync [OneRun] "unsafe-no-fsync" "false" "Skip fsync; a power failure can lose acknowledged writes"
        Etcd Bool MemoryMlock "memory-mlock" "false" "Lock the database in RAM; fail if locking fails"
    }
    "Network" {
        Own Uint Port [Address Development] "port" "2379" "Port on 127.0.0.1; 0 picks a free one"
        Etcd Urls ListenClientUrls [Sockets Address Location Common] "listen-client-urls" "http://localhost:2379" "Where to listen"
        Etcd Urls AdvertiseClientUrls [Location Common] "advertise-client-urls" "http://localhost:2379" "URLs at which clients reach this server"
        Etcd Urls ListenClientHttpUrls [Sockets Location] "listen-client-http-urls" "" "Serve HTTP here, and only gRPC on the client URLs"
        Etcd Urls ListenMetricsUrls [Sockets Location] "listen-metrics-urls" "" "Extra listeners for /metrics and the health checks"
        Etcd Bool EnableGrpcGateway "enable-grpc-gateway" "true" "Serve the JSON API under /v3/"
        Etcd Origins Cors [Protection] "cors" "" "Other origins from which browsers may call the HTTP API, or * [default: none, and * under the name etcd]"
        Etcd List HostWhitelist [Public Protection] "host-whitelist" "*" "Host headers accepted in plaintext HTTP requests"
        Etcd Bool SocketReusePort "socket-reuse-port" "false" "Let other processes bind the same port (SO_REUSEPORT)"
        Etcd Duration GrpcKeepaliveInterval "grpc-keepalive-interval" "2h0m0s" "Ping a connection that is idle this long; 0 disables pings"
        Etcd Duration GrpcKeepaliveTimeout "grpc-keepalive-timeout" "20s" "Close a connection if a ping is unanswered this long; 0 disables pings"
    }
    "TLS" {
        Etcd Text CertFile [File Tls ExpectsTls Input] "cert-file" "" "Server certificate chain (PEM)"
        Etcd Text KeyFile [File Tls ExpectsTls Input] "key-file" "" "Private key for --cert-file (PEM)"
        Etcd Text TrustedCaFile [File Tls ExpectsTls Input] "trusted-ca-file" "" "Require client certificates from these CAs"
        Etcd Bool AutoTls [Tls] "auto-tls" "false" "Generate a self-signed certificate"
        Etcd Bool ClientCertAuth [Tls] "client-cert-auth" "false" "Require a client certificate from --trusted-ca-file, and use its common name as the user"
        Etcd Text ClientCrlFile [File Tls ExpectsTls Input] "client-crl-file" "" "Reject a client if this revocation list (DER or PEM) has the serial number of any certificate that it sends"
        Etcd List ClientCertAllowedHostname [Public Tls ExpectsTls] "client-cert-allowed-hostname" "" "Accept only client certificates with a subject alternative name that matches one of these hosts"
        Own List ClientCertAllowedCn [Tls ExpectsTls] "client-cert-allowed-cn" "" "Accept only client certificates with one of these common names"
        Etcd Uint SelfSignedCertValidity "self-signed-cert-validity" "1" "Lifetime of generated certificates in years"
        Etcd List CipherSuites [Public ExpectsTls Protection] "cipher-suites" "" "Restrict TLS 1.2 to these cipher suites (IANA names)"
        Etcd Text TlsMinVersion [Public ExpectsTls Protection] "tls-min-version" "TLS1.2" "Oldest protocol to accept: TLS1.2 or TLS1.3"
        Etcd Text TlsMaxVersion [Public ExpectsTls] "tls-max-version" "" "Newest protocol to accept: TLS1.2 or TLS1.3"
    }
    "Authentication" {
        Etcd Text AuthToken [KeyOptions Protection Member] "auth-token" "simple" "Token type: simple, or jwt,sign-method=ALG,priv-key=FILE[,pub-key=FILE][,ttl=5m]; an empty value disables logins"
        Etcd Uint AuthTokenTtl "auth-token-ttl" "300" "Seconds until an unused simple token expires"
        Etcd Int BcryptCost "bcrypt-cost" "10" "Work factor for new password hashes, from 4 to 31"
    }
    "Development and testing" {
        Own Bool AutoMtls [Protection Development] "auto-mtls" "false" "Generate a CA, server and client certificates"
        Own Bool AutoAuth [Protection Development] "auto-auth" "false" "Enable authentication in a new store, with a generated root password"
        Own Bool TestControls [Development] "test-controls" "false" "Serve POST /ekd/test/NAME, where NAME is advance-leases, drop-streams, fail-next, delay-next, clear-faults, restart or reset; requires a temporary server on loopback"
        Own Bool LogRequests [Development] "log-requests" "false" "Log one line for each call, with its keys but no values, at any log level"
        Own Bool ExitWithParent [OneRun] "exit-with-parent" "false" "Shut down when the process that started ekd exits"
    }
    "Limits" {
        Etcd Int QuotaBackendBytes [Bytes] "quota-backend-bytes" "0" "Reject writes once the database exceeds this size; 0 means 2 GiB, negative means no limit"
        Etcd Uint MaxTxnOps "max-txn-ops" "128" "Maximum operations per transaction"
        Etcd Uint MaxRequestBytes [Bytes] "max-request-bytes" "1572864" "Maximum request size in bytes"
        Etcd Uint32 MaxConcurrentStreams "max-concurrent-streams" "4294967295" "Maximum open calls per connection"
    }
    "Compaction and storage" {
        Etcd Text AutoCompactionMode [Public] "auto-compaction-mode" "periodic" "Measure the retention in time (periodic) or in revisions (revision)"
        Etcd Text AutoCompactionRetention [Public] "auto-compaction-retention" "0" "History to keep: hours, a duration or a revision count; 0 keeps everything"
        Etcd Int CompactionBatchLimit "compaction-batch-limit" "0" "Revisions deleted per compaction batch; 0 means 1000"
        Etcd Duration CompactionSleepInterval "compaction-sleep-interval" "0s" "Delay between compaction batches; 0 means 10ms"
        Etcd Duration BackendBatchInterval "backend-batch-interval" "0s" "Commit the database at least this often; 0 means 100ms"
        Etcd Int BackendBatchLimit "backend-batch-limit" "0" "Commit the database after this many writes; 0 means 10000"
        Etcd Uint BootstrapDefragThresholdMegabytes [Megabytes] "bootstrap-defrag-threshold-megabytes" "0" "Defragment at startup if this many MiB are free; 0 never does"
        Etcd Uint SnapshotCount "snapshot-count" "10000" "WAL entries between Raft snapshots"
        Etcd Uint MaxSnapshots "max-snapshots" "5" "Raft snapshot files to keep; 0 keeps all"
        Etcd Uint MaxWals "max-wals" "5" "WAL segments to keep; 0 keeps all"
    }
    "Membership" {
        Etcd Text Name [Public Selector Bootstrap Target] "name" "default" "Member name"
        Etcd Urls InitialAdvertisePeerUrls [Member] "initial-advertise-peer-urls" "http://localhost:2380" "Peer URLs recorded for a new member; they determine its ID"
        Etcd List InitialCluster [Public Member] "initial-cluster" "" "NAME=URL of the only member of a new cluster"
        Etcd Text InitialClusterToken "initial-cluster-token" "etcd-cluster" "Seed for the IDs of a new cluster"
        Etcd State InitialClusterState [Member] "initial-cluster-state" "new" "new creates a missing data directory; existing requires one"
        Etcd Bool ForceNewCluster [OneRun Bootstrap] "force-new-cluster" "false" "Remove all other members from the data directory"
        Own Bool GuardMembership "guard-membership" "true" "Reject a second voting member, which would block all writes; off by default under the name etcd"
        Etcd Bool StrictReconfigCheck "strict-reconfig-check" "true" "Check that a membership change keeps a quorum"
        Etcd Int MaxLearners "max-learners" "1" "Maximum non-voting members"
        Etcd Uint ElectionTimeout "election-timeout" "1000" "In milliseconds; the minimum lease TTL is 1.5 times this"
        Etcd Uint HeartbeatInterval "heartbeat-interval" "100" "In milliseconds; at most a fifth of --election-timeout"
    }
    "Process" {
        Etcd Text ConfigFile [File Public Location Common] "config-file" "" "Read etcd's settings from YAML or JSON"
        Own Text ReadyFile [File] "ready-file" "" "Write the endpoint here when ready"
        Own Bool Detach [OneRun Target] "detach" "false" "Print the endpoint when ready, and keep serving in the background"
        Own Bool Forget [OneRun] "forget" "false" "With start or restart: drop the remembered settings"
        Own Text PidFile [File] "pid-file" "" "Write the process ID here when ready"
        Etcd Text LogLevel [Public] "log-level" "info" "debug, info, warn or error; debug logs each unary request, as in etcd"
        Etcd Text LogFormat [Public] "log-format" "json" "json or console; without any log flag, a terminal shows warnings as text"
        Etcd List LogOutputs [LogTargets Public Member] "log-outputs" "default" "Log destinations: default, stderr, stdout or file paths"
        Etcd Text Logger [Public] "logger" "zap" "Must be zap"
        Etcd Text Metrics [Public] "metrics" "basic" "basic, or extensive to add gRPC latency histograms"
        Etcd Duration WarningApplyDuration "warning-apply-duration" "100ms" "Warn if applying a batch of writes is slower than this"
        Etcd Duration WarningUnaryRequestDuration "warning-unary-request-duration" "300ms" "Warn about unary requests slower than this"
        Etcd Duration WatchProgressNotifyInterval "watch-progress-notify-interval" "0s" "Interval of progress notifications on idle watches; 0 means 10m"
        Etcd Gates FeatureGates "feature-gates" "" "NAME=true|false pairs; only LeaseCheckpoint changes behavior"
    }
    "Rejected, because ekd cannot join a cluster" {
        Rejected Text DiscoveryToken [OneRun Bootstrap Member] "discovery-token" "" "Cluster token for a discovery service"
        Rejected List DiscoveryEndpoints [OneRun Bootstrap Member] "discovery-endpoints" "" "Addresses of a discovery service"
        Rejected Text DiscoverySrv [OneRun Bootstrap Member] "discovery-srv" "" "Domain for DNS discovery"
    }
    "Accepted without effect, because ekd has no peers" {
        NoEffect Urls ListenPeerUrls [Sockets Member] "listen-peer-urls" "http://localhost:2380" "Peer listeners"
        NoEffect Text PeerCertFile [File] "peer-cert-file" "" "Certificate for incoming peer connections"
        NoEffect Text PeerKeyFile [File] "peer-key-file" "" "Key for incoming peer connections"
        NoEffect Text PeerClientCertFile [File] "peer-client-cert-file" "" "Certificate for outgoing peer connections"
        NoEffect Text PeerClientKeyFile [File] "peer-client-key-file" "" "Key for outgoing peer connections"
        NoEffect Bool PeerClientCertAuth "peer-client-cert-auth" "false" "Mutual TLS between peers"
        NoEffect Text PeerTrustedCaFile [File] "peer-trusted-ca-file" "" "CAs of peers"
        NoEffect Bool PeerAutoTls "peer-auto-tls" "false" "Self-signed peer certificates"
        NoEffect Text PeerCrlFile [File] "peer-crl-file" "" "Revoked peer certificates"
        NoEffect List PeerCertAllowedCn [Public] "peer-cert-allowed-cn" "" "Common names of peers"
        NoEffect List PeerCertAllowedHostname [Public] "peer-cert-allowed-hostname" "" "Host names of peers"
        NoEffect Bool PeerSkipClientSanVerification "peer-skip-client-san-verification" "false" "Address check of peer certificates"
        NoEffect Duration RaftReadTimeout "raft-read-timeout" "5s" "Peer read timeout"
        NoEffect Duration RaftWriteTimeout "raft-write-timeout" "5s" "Peer write timeout"
        NoEffect Uint SnapshotCatchupEntries "snapshot-catchup-entries" "5000" "Entries kept for slow followers"
        NoEffect Duration CorruptCheckTime "corrupt-check-time" "0s" "Interval of hash comparisons"
        NoEffect Duration CompactHashCheckTime "compact-hash-check-time" "1m0s" "Interval of compaction hash comparisons"
        NoEffect Duration DowngradeCheckTime "downgrade-check-time" "5s" "Interval of peer version checks"
        NoEffect Bool InitialElectionTickAdvance "initial-election-tick-advance" "true" "Early first election"
        NoEffect Bool PreVote "pre-vote" "true" "Raft pre-vote"
        NoEffect Duration DiscoveryDialTimeout [OneRun Bootstrap] "discovery-dial-timeout" "2s" "Discovery connect timeout"
        NoEffect Duration DiscoveryRequestTimeout [OneRun Bootstrap] "discovery-request-timeout" "5s" "Discovery request timeout"
        NoEffect Duration DiscoveryKeepaliveTime [OneRun Bootstrap] "discovery-keepalive-time" "2s" "Discovery ping interval"
        NoEffect Duration DiscoveryKeepaliveTimeout [OneRun Bootstrap] "discovery-keepalive-timeout" "6s" "Discovery ping timeout"
        NoEffect Bool DiscoveryInsecureTransport [OneRun Bootstrap] "discovery-insecure-transport" "true" "Discovery without TLS"
        NoEffect Bool DiscoveryInsecureSkipTlsVerify [OneRun Bootstrap] "discovery-insecure-skip-tls-verify" "false" "Discovery without certificate checks"
        NoEffect Text DiscoveryCert [File OneRun Bootstrap] "discovery-cert" "" "Discovery client certificate"
        NoEffect Text DiscoveryKey [File OneRun Bootstrap] "discovery-key" "" "Discovery client key"
        NoEffect Text DiscoveryCacert [File OneRun Bootstrap] "discovery-cacert" "" "Discovery CA bundle"
        NoEffect Text DiscoveryUser [OneRun Bootstrap] "discovery-user" "" "Discovery user"
        NoEffect Text DiscoveryPassword [OneRun Bootstrap] "discovery-password" "" "Discovery password"
        NoEffect Text DiscoverySrvName [OneRun Bootstrap] "discovery-srv-name" "" "Discovery SRV suffix"
        NoEffect Fallback DiscoveryFallback [OneRun Bootstrap Member] "discovery-fallback" "exit" "Must be exit"
    }
    "Accepted without effect" {
        NoEffect Text ClientCertFile [File ExpectsTls] "client-cert-file" "" "Certificate for outgoing connections; ekd makes none"
        NoEffect Text ClientKeyFile [File ExpectsTls] "client-key-file" "" "Key for outgoing connections; ekd makes none"
        NoEffect Duration GrpcKeepaliveMinTime "grpc-keepalive-min-time" "5s" "ekd does not limit how often clients ping"
        NoEffect Bool SocketReuseAddress "socket-reuse-address" "false" "SO_REUSEADDR is always set"
        NoEffect Text BackendBboltFreelistType [Public] "backend-bbolt-freelist-type" "" "ekd has one freelist implementation"
        NoEffect Bool EnablePprof "enable-pprof" "false" "ekd has no Go profiler"
        NoEffect Bool EnableLogRotation [Member] "enable-log-rotation" "false" "Use logrotate with copytruncate instead"
        NoEffect Text LogRotationConfigJson "log-rotation-config-json" "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false, \"compress\": false}" "Log rotation settings"
        NoEffect Bool EnableDistributedTracing "enable-distributed-tracing" "false" "ekd exports no traces"
        NoEffect Text DistributedTracingAddress "distributed-tracing-address" "localhost:4317" "Trace collector"
        NoEffect Text DistributedTracingServiceName "distributed-tracing-service-name" "etcd" "Service name in traces"
        NoEffect Text DistributedTracingInstanceId "distributed-tracing-instance-id" "" "Instance ID in traces"
        NoEffect Int DistributedTracingSamplingRate "distributed-tracing-sampling-rate" "0" "Traces sampled per million"
        NoEffect Stages V2Deprecation "v2-deprecation" "write-only" "ekd does not serve the v2 API"
        Obsolete Text ClusterActiveSize "cluster-active-size" "" "Ignored"
        Obsolete Text ClusterRemoveDelay "cluster-remove-delay" "" "Ignored"
        Obsolete Text ClusterSyncInterval "cluster-sync-interval" "" "Ignored"
        Obsolete Text Config "config" "" "Ignored"
        Obsolete Text Force "force" "" "Ignored"
        Obsolete Text MaxResultBuffer "max-result-buffer" "" "Ignored"
        Obsolete Text MaxRetryAttempts "max-retry-attempts" "" "Ignored"
        Obsolete Text PeerHeartbeatInterval "peer-heartbeat-interval" "" "Ignored"
        Obsolete Text PeerElectionTimeout "peer-election-timeout" "" "Ignored"
        Obsolete Text RetryInterval "retry-interval" "" "Ignored"
        Obsolete Text Snapshot "snapshot" "" "Ignored"
        Obsolete Text V "v" "" "Ignored"
        Obsolete Text Vv "vv" "" "Ignored"
    }
}

/// Flags that etcd deprecates, with etcd's warnings.
pub(crate) const DEPRECATED: [(Flag, &str); 2] = [
    (Flag::MaxSnapshots, "--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8."),
    (
        Flag::V2Deprecation,
        "--v2-deprecation is deprecated and scheduled for removal in v3.8. The default value is enforced, ignoring user input.",
    ),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_harmless_values_are_shown() {
        let typed = ["max-txn-ops", "client-cert-auth", "experimental-warning-apply-duration"];
        for name in Flag::with(Property::Public).map(Flag::name).chain(typed) {
            assert!(may_show_value(name), "{name}");
        }
        for name in
            ["auth-token", "discovery", "discovery-password", "initial-cluster-token", "new"]
        {
            assert!(!may_show_value(name), "{name}");
        }
    }
}
