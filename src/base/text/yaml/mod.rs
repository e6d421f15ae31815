//! The strict reader of etcdkit's own YAML formats: seeds, maps, access files, transactions and
//! contexts.
//!
//! It rejects the text that YAML would read as something else, such as the `!=` in `op: !=`.
//! The files of etcd, Kubernetes and Compose follow the rules of those programs instead.

mod document;
mod error;
mod head;
mod spelling;

pub(crate) use document::{DocumentPurpose, YamlEntries, YamlEntry, YamlNode, parse, quoted};
pub(crate) use error::Error;
pub(crate) use head::{HEAD_BYTES, check_head};
