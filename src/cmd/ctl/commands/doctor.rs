//! `ekctl doctor`.
