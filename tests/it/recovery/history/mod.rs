//! The history that only the WAL has: `--who` and `--from-wal`.

mod from_wal;
mod who;
mod who_workload;
