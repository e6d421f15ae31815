//! Tests of the commands that read past events.

mod grpc_proxy;
mod load;
mod recent_changes;
