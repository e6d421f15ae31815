//! Tests of `ekctl doctor`, `defrag`, `snapshot save` and read-only contexts.

mod defrag;
mod doctor;
mod doctor_ports;
mod read_only;
mod run;
mod snapshot;
