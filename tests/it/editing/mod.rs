//! Tests of the commands that change keys safely, run through `ekctl`.

mod commands;
mod harness;
mod history;
mod kubernetes;
mod safety;
mod selection;
