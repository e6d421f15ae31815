//! `ekctl` against real clusters in which one member is faulty.

mod commands;
mod defrag;
mod doctor;
mod scene;
