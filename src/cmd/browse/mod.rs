//! The read-only terminal browser of `ekctl browse` and `ekutl browse`.
//!
//! The UI thread owns the state (`app`, `keys`) and draws it (`draw`). It never reads the store.
//! Each kind of read has a thread (`work`) with at most one request, and all results come back
//! through one bounded queue (`run`).

mod app;
mod detail;
mod document;
mod draw;
mod keys;
mod run;
mod screen;
#[cfg(test)]
mod tests;
mod work;

pub(crate) use run::Browser;
