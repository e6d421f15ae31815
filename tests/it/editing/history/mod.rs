//! Tests of the commands that read past events.

mod grpc_proxy;
mod helpers;
mod limited_user;
mod load;
mod recent_changes;
