//! One snapshot for each command that etcd's tools lack, so that a diff shows what a user reads.
//!
//! A snapshot has the command's ordinary output on a terminal of 80 columns, without color. If the
//! command has JSON, the output of `-w json` in a pipe follows, indented for reading.
//! `tests/fixtures/example/record.sh` lists the data that most commands see.
//!
//! Each command of the README and the tutorials also has a snapshot of its most common error. If
//! etcd's tools have that command, it has a snapshot of its ordinary output too, without JSON.
//!
//! After a change of output, run `INSTA_UPDATE=always cargo test --test it native_output`, and read
//! the diff.

mod coverage;
mod dump_tools;
mod ekctl;
mod ekd;
mod ekutl;
mod errors;
mod etcd_commands;
mod example;
mod json;
mod scene;
