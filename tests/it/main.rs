//! The one integration-test binary; a module a subject.

mod analysis;
mod auth_file;
mod backup;
mod cli;
mod client;
mod crash;
mod editing;
mod inspect;
mod live;
mod maintain;
mod recovery;
mod repo;
mod server;
mod server_log;
mod storage;
mod support;
mod tls;
