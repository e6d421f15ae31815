//! Key files: YAML, JSON, an export or the output of `get`. `ekd --seed` and `ekctl import` load them.
//! `auth apply` reads their users and roles, and `auth export` writes those.
//!
//! `docs/reference/formats/key-files.md` specifies the format.

mod accounts;
mod form;
mod json;
mod key_file;
mod map_writer;
mod password;
mod reader;
mod source;
mod stored;
mod writer;

pub(crate) use crate::base::text::yaml::Error;
pub(crate) use accounts::{SeedRole, SeedUser};
pub(crate) use json::check_json;
pub(crate) use key_file::{KeyFile, Verify};
pub(crate) use map_writer::MapWriter;
pub(crate) use password::{Password, PasswordReader, VariableLookup};
pub(crate) use reader::Seed;
pub(crate) use stored::{Accounts, PermissionRange, access_by_range};
pub(crate) use writer::permissions_json;
