//! `ekutl logs`.

mod causes;
mod evidence;
mod exports;
mod forms;
mod harness;
mod histories;
mod incidents;
mod inputs;
mod live;
mod members;
mod messages;
mod requests;
