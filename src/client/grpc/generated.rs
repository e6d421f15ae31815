//! The tonic clients that `build.rs` generates. Their messages are in [`pb`](crate::pb).

#![allow(
    clippy::all,
    unreachable_pub,
    clippy::allow_attributes_without_reason,
    reason = "generated"
)]

include!(concat!(env!("OUT_DIR"), "/clients/etcdserverpb.rs"));
include!(concat!(env!("OUT_DIR"), "/clients/v3electionpb.rs"));
include!(concat!(env!("OUT_DIR"), "/clients/v3lockpb.rs"));
