//! Tests of `ekutl doctor`, `ekutl salvage` and `ekutl auth`.

mod auth;
mod bases;
mod doctor;
mod history;
mod large_ranges;
mod matching;
mod salvage;
mod workspace;
