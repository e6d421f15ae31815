//! Tests against real etcd binaries.

mod client;
mod client_cluster;
mod client_security;
mod containers;
mod debug_trace;
mod differential;
mod doctors;
mod ekd_cluster;
mod faults;
mod import_process;
mod interchange;
mod killed_restores;
mod listing;
mod offline_status;
mod offline_tools;
mod old_release;
mod printed_restores;
mod request_stats;
mod restart;
mod restored_kubernetes;
mod side_effects;
mod survey;
mod written_files;
