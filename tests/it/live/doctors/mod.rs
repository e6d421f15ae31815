//! Breaks clusters of three real members, and runs the commands that the doctors print.

mod claims;
mod interrupted;
mod members;
mod offline;
mod online;
mod safeguards;
mod salvage;
mod settings;
