//! Tests of `auth apply` and `auth export`.

mod commands;
mod convergence;
mod harness;
mod lock_out;
mod model;
