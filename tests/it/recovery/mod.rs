//! Tests of `ekutl doctor`, `ekutl salvage` and `ekutl auth`.

mod auth;
mod doctor;
mod random_damage;
mod salvage;
mod workspace;
