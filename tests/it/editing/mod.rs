//! Tests of the commands that change keys safely, run through `ekctl`.

mod commands;
pub(crate) mod harness;
mod history;
mod kubernetes;
mod safety;
mod selection;
