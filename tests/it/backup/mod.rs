//! Continuous backup. Expected data always comes from the server that was backed up.

mod commands;
mod damage;
mod harness;
mod live_cluster;
mod recording;
mod s3;
