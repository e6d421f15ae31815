//! Tests of the server.

mod auth;
mod concurrency;
mod connection;
mod controls;
mod downgrade;
mod embedded;
mod fairness;
mod gateway;
mod keepalive;
mod kv;
mod large_replies;
mod lease;
mod lease_stalls;
mod maintenance;
mod node;
mod overload;
mod recover;
mod restart;
mod watch;
mod wire;
