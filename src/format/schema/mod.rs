//! Typed keys and values for the buckets of etcd 3.4 to 3.8.
//!
//! ```text
//!  bucket           key                       value                     Row
//!  alarm            AlarmMember, protobuf     empty                     Alarm
//!  auth             authEnabled               1 byte, 0 or 1            AuthEnabled
//!                   authRevision              u64 big-endian            AuthRevision
//!  authRoles        role's name               authpb.Role               Role
//!  authUsers        user's name               authpb.User               User
//!  cluster          clusterVersion            text, "3.5.0"             ClusterVersion
//!                   downgrade                 JSON                      Downgrade
//!  key              revision, 17 or 18 bytes  mvccpb.KeyValue           KeyValue
//!  lease            id, i64 big-endian        leasepb.Lease             Lease
//!  members          id, lower-case hex        JSON                      Member
//!  members_removed  id, lower-case hex        "removed"                 RemovedMember
//!  meta             see `meta`                                          ConsistentIndex, Term, ...
//! ```
//! [`decode()`] turns a key and value into a [`Row`]. A key that no etcd release writes becomes
//! [`Row::Unknown`]. docs/reference/formats/etcd.md lists which release writes each key.

mod bucket;
mod decode;
pub(crate) mod keys;
mod membership;
mod meta;
mod roster;

pub use bucket::Bucket;
pub use decode::{Row, Undecodable, decode};
pub use membership::{ConfState, Downgrade, Member, MemberChange};
pub use meta::{Meta, StorageVersion};
pub(crate) use roster::quorum;
pub(crate) use roster::replay::{LoggedChange, is_replayed};
pub use roster::{ChangeRequest, MAX_LEARNERS, Membership, Refusal, Roster, validate_change};

pub use crate::base::release::Version;
