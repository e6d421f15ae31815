//! `ekutl doctor`, on a data directory and on a node.

#[cfg(target_os = "linux")]
mod access;
mod causes;
mod data;
mod evidence;
mod members;
mod misplaced;
mod next_release;
mod node;
mod plans;
mod process;
#[cfg(target_os = "linux")]
mod reports;
mod resume;
mod secrets;
mod upgrade;
