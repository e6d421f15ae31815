//! Building blocks that know nothing about keys: text, files, processes, certificates and releases.

pub(crate) mod calendar;
pub(crate) mod causes;
pub(crate) mod container;
pub(crate) mod diagnostic;
pub mod disk;
pub(crate) mod excerpt;
pub(crate) mod go;
pub(crate) mod os;
pub(crate) mod password;
pub(crate) mod release;
pub(crate) mod sha256;
pub(crate) mod text;
pub(crate) mod tls;
