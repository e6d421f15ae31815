//! etcd's protobuf messages, with one module per package.
//!
//! The requests and responses of the API are in [`etcdserverpb`]. The common requests have
//! constructors, which copy their keys and values. Set any other field with struct update syntax:
//!
//! ```
//! use etcdkit::pb::etcdserverpb::RangeRequest;
//!
//! let first_ten = RangeRequest { limit: 10, ..RangeRequest::prefix("app/") };
//! assert_eq!(first_ten.range_end, "app0");
//! ```
//!
//! `Debug` omits the passwords, password hashes and tokens of the authentication messages.

#![cfg_attr(
    not(test),
    warn(clippy::indexing_slicing, clippy::unwrap_used, clippy::cast_possible_truncation)
)]

pub(crate) mod base64;
pub(crate) mod errors;
pub(crate) mod fields;
pub(crate) mod framing;
pub(crate) mod json;
pub(crate) mod json_encoding;
pub(crate) mod json_escape;
pub(crate) mod mask;
pub(crate) mod nested;
pub(crate) mod quote;
pub(crate) mod redact;
pub(crate) mod requests;
pub(crate) mod status;
pub(crate) mod text;
pub(crate) mod wire;
pub(crate) mod write;

macro_rules! package {
    ($name:ident) => {
        #[allow(
            clippy::all,
            clippy::allow_attributes_without_reason,
            missing_docs,
            unreachable_pub,
            reason = "generated"
        )]
        pub mod $name {
            include!(concat!(env!("OUT_DIR"), "/", stringify!($name), ".rs"));
        }
    };
}

package!(authpb);
package!(etcdserverpb);
package!(leasepb);
package!(membershippb);
package!(mvccpb);
package!(raftpb);
package!(snappb);
package!(v3electionpb);
package!(v3lockpb);
package!(walpb);
