//! Runs `ekctl` against a scripted server.

use std::path::Path;
use std::process::{Command, Output};

use etcdkit::pb::etcdserverpb::*;

use crate::support::fake_server::{Exchange, FakeServer};
use crate::support::responses::{header, pair};
use crate::support::sandbox::{self, Outcome};

/// Runs `ekctl` under the program name `name`, and removes the JSON log lines from its stderr.
pub(crate) async fn call(name: &str, fake: &FakeServer, args: &[&str], stdin: &str) -> Outcome {
    call_in(name, fake, args, stdin, None).await
}

/// Like [`call`]. With a configuration directory in `home`, it does not pass `--endpoints`.
pub(crate) async fn call_in(
    name: &str,
    fake: &FakeServer,
    args: &[&str],
    stdin: &str,
    home: Option<&Path>,
) -> Outcome {
    let mut args: Vec<String> = args.iter().map(ToString::to_string).collect();
    if home.is_none() {
        // Arguments after `--` are not parsed as flags.
        let end_of_flags = args.iter().position(|arg| arg == "--").unwrap_or(args.len());
        args.insert(end_of_flags, format!("--endpoints={}", fake.address));
    }
    let (name, stdin) = (name.to_owned(), stdin.to_owned());
    let home = home.map(Path::to_owned);
    let output = tokio::task::spawn_blocking(move || run(&name, &args, &stdin, home.as_deref()));
    let outcome = Outcome::from_utf8(output.await.unwrap());
    let stderr = outcome.stderr.lines().filter(|line| !line.starts_with("{\"level\":"));
    Outcome { stderr: stderr.map(|line| format!("{line}\n")).collect(), ..outcome }
}

/// Builds an `ekctl` command with the program name `name` and no configuration file.
pub(crate) fn command_as(name: &str) -> Command {
    let mut command = sandbox::tool(Path::new("."), name);
    command.env_remove("HOME").env("XDG_CONFIG_HOME", "/nonexistent");
    command
}

/// Runs `ekctl` in the current directory, with its configuration in `home`.
pub(crate) fn run(name: &str, args: &[String], stdin: &str, home: Option<&Path>) -> Output {
    let mut command = command_as(name);
    command.args(args).envs(home.map(|home| ("XDG_CONFIG_HOME", home)));
    assert_cmd::Command::from_std(command).write_stdin(stdin).output().unwrap()
}

pub(crate) fn outcome(stdout: &str, stderr: &str, code: i32) -> Outcome {
    Outcome { stdout: stdout.to_owned(), stderr: stderr.to_owned(), code }
}

pub(crate) async fn unexpected(exchange: Exchange) {
    let path = exchange.path.clone();
    exchange.reject(12, &format!("no answer for {path}")).await;
}

/// Answers a range request as etcd would, for `total` keys that start at `k00000`.
pub(crate) fn ranged(request: &RangeRequest, total: usize) -> RangeResponse {
    let keys: Vec<String> = (0..total).map(|n| format!("k{n:05}")).collect();
    let inside: Vec<&String> = keys
        .iter()
        .filter(|key| key.as_bytes() >= &request.key[..])
        .filter(|key| request.range_end[..] == b"\0"[..] || key.as_bytes() < &request.range_end[..])
        .collect();
    let limit = if request.limit == 0 { inside.len() } else { request.limit as usize };
    RangeResponse {
        header: header(9),
        more: inside.len() > limit,
        count: inside.len() as i64,
        kvs: inside.iter().take(limit).map(|key| pair(key, "v", 3)).collect(),
    }
}

/// Runs `ekctl` with the space-separated arguments of `line`, and its configuration in `home`.
pub(crate) fn ekctl(line: &str, home: &Path) -> Outcome {
    let args: Vec<_> = line.split_whitespace().map(str::to_owned).collect();
    Outcome::from_utf8(run("ekctl", &args, "", Some(home)))
}
