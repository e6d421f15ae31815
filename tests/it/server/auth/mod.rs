//! Authentication and permissions, tested against `ekd` as a process.

mod advisories;
mod grant;
mod harness;
mod limits;
mod permission_check;
mod replay;
mod storage;
mod tokens;
