//! The files of keys that etcdkit writes and loads: exports, and the seeds of `ekd` and `import`.

pub(crate) mod export;
pub(crate) mod seed;
