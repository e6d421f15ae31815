//! Tests of `ekutl doctor`, `ekutl salvage` and `ekutl auth`.

mod aged;
mod auth;
mod doctor;
mod doctor_members;
mod random_damage;
mod salvage;
mod workspace;
