//! The internal items that the integration tests, benchmarks and fuzz targets use.
//!
//! Nothing here is stable. Each module has the public items of the module with its name, and the
//! internal ones that a test needs.

pub mod fuzzing;

pub mod bolt {
    pub use crate::format::bolt::bulk::BulkBuilder;
    pub use crate::format::bolt::db::{CommitSnapshot, Db, Options, WriteError, WriteTx};
    pub use crate::format::bolt::*;
}

pub mod cmd {
    pub use crate::cmd::definitions::{NATIVE_ONLY, check_ekctl_line, command_groups, definitions};
}

pub mod disk {
    pub use crate::base::disk::image::MemoryImage;
    pub use crate::base::disk::mapped::Mapped;
    pub use crate::base::disk::memory::InMemory;
    pub use crate::base::disk::positioned::Positioned;
    pub use crate::base::disk::simulator::Simulator;
    pub use crate::base::disk::unsynced::Unsynced;
    pub use crate::base::disk::*;

    pub mod simulator {
        pub use crate::base::disk::simulator::{DiskFault, Random, Simulator, each_seed};
    }
}

pub mod framing {
    pub use crate::pb::framing::Frames;
}

pub mod inspect {
    use crate::inspect::verify::{Report, examine};

    /// Runs `verify` without the checks of `recovery`, which a hand-edited file does not pass.
    pub fn verify_files(path: &std::path::Path) -> Report {
        let opening = Default::default();
        examine(path, None, None, &opening, None, &mut |_, _, _| {})
            .expect("a readable input")
            .report
    }
}

pub mod mvcc {
    pub use crate::format::mvcc::hash::HashKv;
    pub use crate::format::mvcc::index::KeyIndex;
    pub use crate::format::mvcc::key_range::{End, KeyRange};
    pub use crate::format::mvcc::*;
}

pub mod pb {
    pub use crate::pb::*;

    pub mod base64 {
        pub use crate::pb::base64::decode;
    }
    pub mod fields {
        pub use crate::pb::fields::ETCDSERVERPB_INTERNALRAFTREQUEST;
    }
    pub mod json {
        pub use crate::pb::json::write;
        pub use crate::pb::json_encoding::Encoding;
    }
    pub mod text {
        pub use crate::pb::text::write_without_password;
    }
    pub mod wire {
        pub use crate::pb::wire::check;
    }
    pub mod write {
        pub use crate::pb::write::{Release, varint};
    }
}

pub mod recovery {
    use std::path::Path;

    use crate::inspect::verify::Finding;
    use crate::recovery::{Depth, RecoveryInput, assess, compare_with_wal};

    /// Returns whether `verify` accepts a data directory without the solver. `limit` is the most
    /// rows, and the most applied entries, to match.
    pub fn matches_wal(path: &Path, limit: Option<u64>) -> bool {
        let input = RecoveryInput { path, wal_dir: None, opening: &Default::default() };
        assess(input, None, Depth::MatchOnly { limit }).expect("a readable input").matches_wal
    }

    /// Returns the differences that the solver finds in a data directory.
    pub fn solver_findings(path: &Path) -> Vec<Finding> {
        let input = RecoveryInput { path, wal_dir: None, opening: &Default::default() };
        let mut report =
            assess(input, None, Depth::WithoutReplay).expect("a readable input").report;
        report.findings.clear();
        compare_with_wal(input, &mut report);
        report.findings
    }
}

pub mod server {
    pub use crate::server::bootstrap::error::Error;
    pub use crate::server::bootstrap::refused::DirectoryRefused;
    pub use crate::server::bootstrap::start::{ServerParts, start};
    pub use crate::server::cluster::downgrade::{DowngradeChange, DowngradeRefused};
    pub use crate::server::cluster::members::MemberRequest;
    pub use crate::server::error::{Refused, texts};
    pub use crate::server::net::listener::{ServerBuilder, Serving};
    pub use crate::server::net::listener_kind::ListenerKind;
    pub use crate::server::net::socket::{BoundSocket, ListenAddress};
    pub use crate::server::net::tls::Security;
    pub use crate::server::node::ServerNode;
    pub use crate::server::options::ServerOptions;
    pub use crate::server::state::RunState;
    pub use crate::server::write::propose::{
        ClusterChange, Unanswered, WriteProposal, WriteRequest,
    };
    pub use crate::server::write::threads::WriteThreads;
    pub use crate::server::*;

    pub mod grpc {
        pub use crate::server::grpc::{
            Admit, Encoded, Incoming, MethodTable, Outgoing, PingAcks, ResponseBody, Served,
            ServerCall, TransportLimits, TransportStop, connection,
        };
    }
    pub mod read {
        pub use crate::server::read::range;
    }
}

pub mod snap {
    pub use crate::format::snap::v2::{V2Membership, generate, update_membership};
    pub use crate::format::snap::write::{
        choose, encode, purge, release_databases, remove_leftovers, save,
    };
    pub use crate::format::snap::*;
}

pub mod store {
    pub use crate::format::mvcc::key_range::{End, KeyRange};
    pub use crate::store::{
        Applied, Background, BatchLimits, CommitJob, Counting, Defrag, Error, LoadedStore,
        RangeItem, ReplayError, ReplayOptions, StoreChange, StoreView, StoreWriter, WalkOutcome,
        each_row, load, replay,
    };
}

pub mod wal {
    pub use crate::format::wal::encode::EncodeError;
    pub use crate::format::wal::open::{OpenedWal, open};
    pub use crate::format::wal::prepare::Preallocation;
    pub use crate::format::wal::writer::{Options, WriteError, Writer, create};
    pub use crate::format::wal::*;
}
