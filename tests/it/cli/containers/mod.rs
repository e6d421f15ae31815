//! `--container` and `--pod`, with scripts in place of `docker` and `kubectl`.

mod connect;
mod diagnose;
mod scene;
