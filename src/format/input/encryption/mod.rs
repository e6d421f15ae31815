//! Encryption in the [age](https://age-encryption.org/v1) format.
//!
//! `cipher` is the only code that calls the `age` crate. Without the feature `encryption`, it is
//! replaced by a module in which no key can exist.

#[cfg_attr(not(feature = "encryption"), path = "disabled.rs")]
mod cipher;
mod keys;

pub(crate) use cipher::Passphrase;
pub(crate) use keys::{DecryptError, Encrypting, Identities, Recipients};
