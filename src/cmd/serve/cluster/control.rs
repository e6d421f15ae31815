//! The control commands: `status`, `kill`, `stop`, `start`, `pause`, `resume`, `isolate` and `heal`.

use std::ffi::{OsStr, OsString};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use clap::ArgMatches;

use super::help;
use super::run::{CLUSTER_VARIABLE, locate_etcd, open_registry, report};
use crate::cmd::output::table;
use crate::cmd::serve::background::instance::add_cluster_store;
use crate::cmd::serve::command_line::{self, ServerFlags};
use crate::cmd::serve::entry::{print, usage_error};
use crate::cmd::{Exit, config};
use crate::deployment::local_cluster::{
    Action, ControlConnection, Error, MemberStatus, Reply, Request, StartOptions, Status, flags,
};

pub(super) fn main(name: &OsStr, args: &[OsString]) -> Exit {
    let commands = help::control_commands();
    let Some(command) = commands.into_iter().find(|command| command.get_name() == name) else {
        return usage_error("unknown control command");
    };
    let name = command.get_name().to_owned();
    let path = format!("cluster {name}");
    let matches = match command_line::parse(&path, command, ServerFlags::Listed, args) {
        Ok(line) => line.matches,
        Err(exit) => return exit,
    };
    let is_json = matches.get_one::<String>("write-out").is_some_and(|format| format != "simple");
    let text = send(&name, &matches).and_then(|(request, reply)| {
        let text = render(&request, &reply, is_json);
        text.map_err(|source| Error::System { action: "format the status", source })
    });
    text.map(print).unwrap_or_else(|error| {
        report(&error);
        Exit::Error
    })
}

fn send(name: &str, matches: &ArgMatches) -> Result<(Request, Reply), Error> {
    let action = match name {
        "kill" => Action::Kill,
        "stop" => Action::Stop,
        "start" => Action::Start(start_options(matches)?),
        "pause" => Action::Pause,
        "resume" => Action::Resume,
        "isolate" => Action::Isolate,
        "heal" => Action::Heal,
        _ => Action::Status,
    };
    let request = match action {
        Action::Status => Request { action, member: None, wait: false },
        _ => {
            let member = matches.get_one::<String>("member").cloned();
            Request { action, member, wait: !matches.get_flag("no-wait") }
        }
    };
    let began = std::time::SystemTime::now();
    let reply = connect(matches.get_one::<PathBuf>("data-dir").cloned())?.send(&request)?;
    let Status { data_dir, members, .. } = &reply.status;
    for member in members.iter().filter(|it| name == "start" && reply.affected.contains(&it.name)) {
        add_cluster_store(data_dir, &member.data_dir, began)
            .map_err(|source| Error::System { action: "record the new member", source })?;
    }
    Ok((request, reply))
}

/// Connects to the cluster in `directory`, or else to the one that a control command acts on.
fn connect(directory: Option<PathBuf>) -> Result<ControlConnection, Error> {
    let inherited = config::variable(CLUSTER_VARIABLE).filter(|path| !path.is_empty());
    match directory.or(inherited.map(PathBuf::from)) {
        Some(directory) => ControlConnection::to_directory(&directory),
        None => open_registry()?.connect_to_only(),
    }
}

/// Returns the members that the control command in `words` can name, for completion.
pub(in crate::cmd::serve) fn member_names(words: &[OsString]) -> Vec<String> {
    let words: Vec<_> = words.iter().map(|word| word.to_string_lossy().into_owned()).collect();
    let directory = flags::value(&words, "data-dir").map(PathBuf::from);
    let Ok(mut names) = connect(directory).and_then(|cluster| cluster.member_names()) else {
        return Vec::new();
    };
    names.push("leader".to_owned());
    names
}

fn start_options(matches: &ArgMatches) -> Result<StartOptions, Error> {
    let etcd = matches.get_one::<String>("etcd").map(|program| locate_etcd(Path::new(program)));
    let current_dir = std::env::current_dir()
        .map_err(|source| Error::System { action: "find the current directory", source });
    Ok(StartOptions {
        etcd: etcd.transpose()?,
        flags: matches.get_many::<String>("flags").unwrap_or_default().cloned().collect(),
        current_dir: current_dir?,
    })
}

fn render(request: &Request, reply: &Reply, is_json: bool) -> io::Result<String> {
    if is_json {
        return Ok(serde_json::to_string(reply)? + "\n");
    }
    let done = match request.action {
        Action::Status => return render_status(&reply.status),
        Action::Kill => "killed",
        Action::Stop => "stopped",
        Action::Start(_) => "started",
        Action::Pause => "paused",
        Action::Resume => "resumed",
        Action::Isolate => "isolated",
        Action::Heal => "healed",
    };
    let names = if reply.affected.is_empty() { "no member" } else { &reply.affected.join(", ") };
    // Name no leader without the wait, because it may be about to change.
    if !request.wait {
        return Ok(format!("{done} {names}\n"));
    }
    Ok(match &reply.status.leader {
        Some(leader) => format!("{done} {names}; the leader is {leader}\n"),
        None => format!("{done} {names}; the cluster has no leader\n"),
    })
}

fn render_status(status: &Status) -> io::Result<String> {
    let rows: Vec<_> = status.members.iter().map(member_row).collect();
    let mut text = Vec::new();
    table::borderless(
        &mut text,
        &["NAME", "STATE", "ROLE", "REVISION", "VERSION", "ENDPOINT"],
        &rows,
    )?;
    writeln!(text, "data and logs: {}", status.data_dir.display())?;
    for error in status.members.iter().filter_map(|member| member.error.as_ref()) {
        writeln!(text, "{error}")?;
    }
    Ok(String::from_utf8_lossy(&text).into_owned())
}

fn member_row(member: &MemberStatus) -> Vec<String> {
    let isolated = if member.isolated { ", isolated" } else { "" };
    vec![
        member.name.clone(),
        format!("{}{isolated}", member.state),
        member.role.clone().unwrap_or_default(),
        member.revision.map(|revision| revision.to_string()).unwrap_or_default(),
        member.version.clone(),
        member.endpoint.clone(),
    ]
}
