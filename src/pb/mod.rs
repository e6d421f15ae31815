//! etcd's protobuf messages, with one module per package.
//!
//! The requests and responses of the API are in [`etcdserverpb`].

#![allow(
    clippy::all,
    unreachable_pub,
    missing_docs,
    clippy::allow_attributes_without_reason,
    reason = "generated"
)]

#[doc(hidden)]
pub mod base64;
pub(crate) mod errors;
#[doc(hidden)]
pub mod fields;
#[doc(hidden)]
pub mod json;
#[doc(hidden)]
pub mod nested;
#[doc(hidden)]
pub mod quote;
#[doc(hidden)]
pub mod text;
#[doc(hidden)]
pub mod wire;
#[doc(hidden)]
pub mod write;

macro_rules! package {
    ($name:ident) => {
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
