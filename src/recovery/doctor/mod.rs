//! Turns the findings of `verify` into a prediction, a risk assessment and commands to run.

mod advice;
mod diagnosis;
mod evidence;
mod start;

pub(crate) use diagnosis::{Diagnosis, diagnose};
pub(crate) use start::{EtcdVersion, Start};
