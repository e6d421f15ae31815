//! The analysis commands of `ekutl`.

use super::{Context, Exit, Failure};

#[derive(Debug, clap::Subcommand)]
pub(super) enum Command {}

pub(super) fn run(command: &Command, _context: &mut Context) -> Result<Exit, Failure> {
    match *command {}
}
