//! `ekctl top`.
