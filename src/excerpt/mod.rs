//! The one way in which outside text gets into a report.
//!
//! An [`Excerpt`] holds the text of another program, and a [`Url`] holds an address from a setting,
//! a flag or a member list. Each has one constructor, which redacts, escapes and cuts.

mod text;
mod url;

pub(crate) use text::{Excerpt, Origin, clip, is_key_data, truncate};
pub(crate) use url::Url;
