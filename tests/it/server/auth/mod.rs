//! Authentication and permissions, tested against `ekd` as a process.

mod advisories;
mod every_rpc;
mod harness;
mod limits;
mod storage;
mod tokens;
