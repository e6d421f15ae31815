//! Tests of `ekctl doctor`, `defrag`, `snapshot save`, their guards and read-only contexts.

mod bench;
mod defaults;
mod defrag;
mod doctor;
mod doctor_ports;
mod missing_evidence;
mod read_only;
mod run;
mod scripted_cluster;
mod side_effects;
mod snapshot;
mod snapshot_job;
