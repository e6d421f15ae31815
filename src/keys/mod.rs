//! What online and offline commands do with keys: analyses, key files and Kubernetes objects.

pub(crate) mod analysis;
pub(crate) mod key_file;
pub(crate) mod kubernetes;
