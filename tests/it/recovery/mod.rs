//! Tests of `ekutl doctor`, `ekutl salvage` and `ekutl auth`.

mod aged;
mod assessment;
mod auth;
mod bases;
mod doctor;
mod doctor_evidence;
mod doctor_members;
mod doctor_node;
mod doctor_plans;
mod doctor_process;
mod doctor_secrets;
mod foreign_bases;
mod forked_bases;
mod from_wal;
mod hidden_keys;
mod next_release;
mod random_bases;
mod random_damage;
mod recorded_bases;
mod report;
mod salvage;
mod upgrade;
mod who;
mod who_workload;
mod workspace;
