//! Seed files: keys, users and roles as YAML, JSON or an export.
//!
//! `docs/formats/seed.md` specifies the format.

mod accounts;
mod document;
mod error;
mod reader;

pub(crate) use accounts::{Role, User};
pub(crate) use error::Error;
pub(crate) use reader::Seed;
