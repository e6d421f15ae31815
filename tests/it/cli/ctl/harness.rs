//! Runs `ekctl` against a scripted server.

use std::io::Write;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, Output, Stdio};

use etcdkit::pb::etcdserverpb::*;
use etcdkit::pb::mvccpb::KeyValue;

use crate::support::fake_server::{Exchange, Fake};

/// What a call gave, as text.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Said {
    pub(crate) stdout: String,
    pub(crate) stderr: String,
    pub(crate) code: i32,
}

/// Calls the tool under a name; its stderr without the client's log lines.
pub(crate) async fn call(name: &str, fake: &Fake, args: &[&str], stdin: &str) -> Said {
    call_in(name, fake, args, stdin, None).await
}

pub(crate) async fn call_in(
    name: &str,
    fake: &Fake,
    args: &[&str],
    stdin: &str,
    home: Option<&Path>,
) -> Said {
    let mut words: Vec<String> = args.iter().map(ToString::to_string).collect();
    if home.is_none() {
        words.push(format!("--endpoints={}", fake.address));
        // Flags stand before what is a command's own.
        let dashes = words.iter().position(|word| word == "--");
        if let Some(at) = dashes {
            let endpoints = words.pop().unwrap();
            words.insert(at, endpoints);
        }
    }
    let (name, stdin) = (name.to_owned(), stdin.to_owned());
    let home = home.map(Path::to_owned);
    let output = tokio::task::spawn_blocking(move || run(&name, &words, &stdin, home.as_deref()));
    let Output { status, stdout, stderr } = output.await.unwrap();
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).unwrap();
    let stderr = text(stderr);
    let stderr = stderr.lines().filter(|line| !line.starts_with("{\"level\":"));
    let stderr = stderr.map(|line| format!("{line}\n")).collect();
    Said { stdout: text(stdout), stderr, code: status.code().unwrap_or(-1) }
}

pub(crate) fn run(name: &str, words: &[String], stdin: &str, home: Option<&Path>) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_ekctl"));
    command.arg0(name).args(words).env_clear().stdin(Stdio::piped());
    command.env("PATH", std::env::var_os("PATH").unwrap_or_default());
    command.env("XDG_CONFIG_HOME", home.unwrap_or(Path::new("/nonexistent")));
    let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    // A command that does not read its stdin closes it.
    let _ = child.stdin.take().unwrap().write_all(stdin.as_bytes());
    child.wait_with_output().unwrap()
}

pub(crate) fn said(stdout: &str, stderr: &str, code: i32) -> Said {
    Said { stdout: stdout.to_owned(), stderr: stderr.to_owned(), code }
}

pub(crate) fn header(revision: i64) -> Option<ResponseHeader> {
    Some(ResponseHeader { cluster_id: 1, member_id: 2, revision, raft_term: 3 })
}

pub(crate) fn pair(key: &str, value: &str, revision: i64) -> KeyValue {
    KeyValue {
        key: key.to_owned().into(),
        value: value.to_owned().into(),
        create_revision: revision,
        mod_revision: revision,
        version: 1,
        lease: 0,
    }
}

pub(crate) async fn unexpected(exchange: Exchange) {
    let path = exchange.path.clone();
    exchange.refuse(12, &format!("no answer for {path}")).await;
}

/// A key space of `k000` on, which answers ranges as etcd does.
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
pub(crate) fn ekctl(line: &str, home: &Path) -> Said {
    let words: Vec<_> = line.split_whitespace().map(str::to_owned).collect();
    let output = run("ekctl", &words, "", Some(home));
    said(
        str::from_utf8(&output.stdout).unwrap(),
        str::from_utf8(&output.stderr).unwrap(),
        output.status.code().unwrap(),
    )
}
