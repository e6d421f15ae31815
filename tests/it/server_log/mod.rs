//! `ekutl logs`.

mod forms;
mod harness;
mod histories;
mod incidents;
mod inputs;
mod live;
mod messages;
