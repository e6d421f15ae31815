//! Continuous backup. Expected data always comes from the server that was backed up.

mod commands;
mod damage;
#[cfg(feature = "encryption")]
mod encryption;
mod harness;
mod identity;
mod live_cluster;
mod live_strays;
mod mock_s3;
mod outages;
mod providers;
mod recording;
mod restores;
mod retention;
mod s3;
#[cfg(feature = "encryption")]
mod safeguards;
mod service;
