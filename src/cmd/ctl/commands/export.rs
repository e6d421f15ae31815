//! `ekctl export`.
