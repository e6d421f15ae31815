//! The input of `ekd --seed` and `ekctl import`: YAML, JSON, an export or the output of `get`.
//!
//! `docs/formats/seed.md` specifies the format.

mod accounts;
mod document;
mod error;
mod form;
mod key_file;
mod reader;

pub(crate) use accounts::{Role, User};
pub(crate) use error::Error;
pub(crate) use key_file::{KeyFile, Verify};
pub(crate) use reader::Seed;
