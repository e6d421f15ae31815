//! Checks the invariants of salvage on random histories with random damage.
//!
//! The model is the server's own store, which the live tests compare with etcd.

mod case;
mod invariants;
mod model;
mod passes;
mod workload;
