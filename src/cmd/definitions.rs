//! The command-line definitions from which man pages and completions are generated.

use clap::{Command, CommandFactory};

use super::{cobra, ctl, dump_db, dump_logs, serve, utl};

/// Returns the definition of every binary, under its etcdkit name.
pub fn definitions() -> Vec<Command> {
    let version = env!("CARGO_PKG_VERSION");
    let tool = |command: Command, style: &cobra::Style| {
        let command = command.name(style.our_name).version(version);
        cobra::with_example_sections(cobra::with_full_usage(command, style))
    };
    vec![
        cobra::with_example_sections(
            dump_db::DumpDb::command().name("ek-dump-db").version(version),
        ),
        dump_logs::Cli::command().name("ek-dump-logs"),
        tool(ctl::Ctl::command(), &ctl::STYLE),
        tool(utl::Utl::command(), &utl::STYLE),
        serve::command(),
    ]
}
