//! The one way in which outside text gets into a report.
//!
//! An [`Excerpt`] holds the text of another program, and a [`Url`] holds an address from a setting,
//! a flag or a member list. Both print redacted, escaped and cut. Only a [`Url`] keeps its exact
//! value, so a decision must not depend on an [`Excerpt`] of a setting.

mod text;
mod url;

pub(crate) use text::{Excerpt, TextOrigin, clip, is_key_data, truncate};
pub(crate) use url::Url;
