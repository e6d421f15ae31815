//! `ekctl` against real clusters that are faulty, upgraded, restored or behind a proxy.

mod commands;
mod defrag;
mod doctor;
mod lock;
mod long_running;
mod members;
mod scene;
mod upgrade;
mod vote;
