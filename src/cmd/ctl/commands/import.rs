//! `ekctl import`.
