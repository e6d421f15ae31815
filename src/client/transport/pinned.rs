//! Unused; certificate verification is in the `tls` module.
