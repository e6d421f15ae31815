//! Tests of `ekctl doctor` and `ekctl snapshot save`.

mod doctor;
mod run;
mod snapshot;
