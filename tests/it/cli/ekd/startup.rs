//! Startup: log lines, the ready file, sockets and resource limits.

use std::fs;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpListener;
use std::os::unix::net::UnixStream;
use std::path::Path;

use rustix::process::Signal;

use crate::support::ekd::{ekd, rejected, start_ekd, text, within};
use crate::support::etcd;
use crate::support::process::{free_ports, send_signal};
use crate::support::sandbox::EKD;
use crate::support::shell::bash;
use crate::support::terminal::terminal;

#[test]
fn log_lines_follow_the_order_of_etcd() {
    let dir = tempfile::tempdir().unwrap();
    let server = start_ekd(dir.path(), &["--data-dir", "d"]);
    assert_eq!(server.stdout(&["put", "a", "1"]), "OK\n");
    let log = server.stop_with(Signal::TERM);
    let mut rest = log.as_str();
    for line in [
        "\"msg\":\"starting an etcd server\"",
        "\"advertise-client-urls\":\"http://",
        "\"msg\":\"published local member to cluster through raft\"",
        "\"msg\":\"ready to serve client requests\"",
        "\"msg\":\"grpc service status changed\",\"service\":\"\",\"status\":\"SERVING\"",
        "\"msg\":\"serving client traffic insecurely; this is strongly discouraged!\",\"traffic\":\"grpc+http\",\"address\":\"127.0.0.1:",
        "\"msg\":\"received signal; shutting down\",\"signal\":\"terminated\"",
        "\"msg\":\"closing etcd server\"",
        "\"msg\":\"closed etcd server\"",
    ] {
        let at =
            rest.find(line).unwrap_or_else(|| panic!("{line} is missing or out of order: {log}"));
        rest = &rest[at..];
    }
    for line in log.lines() {
        let line: serde_json::Value = serde_json::from_str(line).unwrap();
        assert!(line["ts"].as_str().unwrap().ends_with('Z') && line["level"].is_string());
    }
    assert!(dir.path().join("d/member/snap/db").exists());
}

#[test]
fn ready_file_belongs_to_the_running_server() {
    let dir = tempfile::tempdir().unwrap();
    let ready = dir.path().join("ready");
    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = format!("--port={}", taken.local_addr().unwrap().port());
    fs::write(&ready, "http://127.0.0.1:1\n").unwrap();
    rejected(dir.path(), &["--ephemeral", &port, "--ready-file=ready"], 1);
    assert!(!ready.exists(), "the stale ready file is removed");
    let args = ["run", "--ephemeral", "--port=0", "--ready-file=ready", "--", "cat", "ready"];
    let output = ekd(dir.path()).args(args).output().unwrap();
    assert!(text(&output.stdout).starts_with("http://127.0.0.1:"), "{}", text(&output.stderr));
    assert!(!ready.exists());
    // A symbolic link is rejected. For example, /dev/stdout may point to the user's file.
    fs::write(dir.path().join("file"), "mine").unwrap();
    std::os::unix::fs::symlink("file", &ready).unwrap();
    let log = rejected(dir.path(), &["--ephemeral", "--port=0", "--ready-file=ready"], 1);
    assert!(log.contains("is not a ready file"), "{log}");
    assert_eq!(fs::read_to_string(&ready).unwrap(), "mine");
    assert!(ready.is_symlink());
    // A file with other contents is rejected. An empty file, as from mktemp, is accepted.
    let log = rejected(dir.path(), &["--ephemeral", "--port=0", "--ready-file=file"], 1);
    assert!(log.contains("is not a ready file"), "{log}");
    assert_eq!(fs::read_to_string(dir.path().join("file")).unwrap(), "mine");
    fs::remove_file(&ready).unwrap();
    fs::write(&ready, "").unwrap();
    // A second server cannot take the ready file of a running one.
    let script = "cat ready && ! \"$0\" --ephemeral --port=0 --ready-file=ready && cat ready";
    let args = ["run", "--ready-file=ready", "--", "sh", "-c", script, EKD];
    let output = ekd(dir.path()).args(args).output().unwrap();
    let (stdout, log) = (text(&output.stdout), text(&output.stderr));
    let (first, second) = stdout.split_once('\n').unwrap();
    assert_eq!(second, format!("{first}\n"));
    assert!(log.contains("a running server uses it"), "{log}");
    // If the file cannot be written, the server shuts down cleanly.
    let log = rejected(dir.path(), &["--ephemeral", "--port=0", "--ready-file=no/ready"], 1);
    assert!(log.contains("\"msg\":\"closing etcd server\""), "{log}");
    assert!(log.contains("no/ready: No such file or directory"), "{log}");
    assert_eq!(fs::read_dir(dir.path().join("tmp")).unwrap().count(), 0);
}

#[test]
fn port_in_use_stops_the_start() {
    let dir = tempfile::tempdir().unwrap();
    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = taken.local_addr().unwrap().port();
    let log = rejected(dir.path(), &[&format!("--port={port}")], 1);
    let error = format!("listen tcp 127.0.0.1:{port}: bind: address already in use");
    assert!(log.contains("\"level\":\"fatal\"") && log.contains(&error), "{log}");
    assert!(
        !dir.path().join("default.etcd").exists(),
        "the port is bound before the directory is created"
    );
}

/// Returns the log of a start that fails under a ulimit.
fn start_under_ulimit(dir: &Path, limit: &str) -> String {
    let mut shell = within(dir, Path::new("sh"));
    let script = format!("ulimit {limit}; exec \"$0\" --port=0");
    let output = shell.args(["-c", &script, EKD]).output().unwrap();
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    text(&output.stderr)
}

#[test]
fn resource_limits_are_reported() {
    let dir = tempfile::tempdir().unwrap();
    let log = start_under_ulimit(dir.path(), "-n 150");
    let line = "\"msg\":\"file descriptor limit of etcd process is too low; please set higher\",\"limit\":150,\"recommended-limit\":150";
    assert!(log.contains("\"level\":\"fatal\"") && log.contains(line), "{log}");
    assert!(!dir.path().join("default.etcd").exists());
    // A WAL segment exceeds this file size limit.
    let log = start_under_ulimit(dir.path(), "-f 100");
    assert!(log.contains("\"level\":\"fatal\"") && log.contains("File too large"), "{log}");
}

#[test]
fn unix_sockets_serve_clients() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    let flags = ["--listen-client-urls=unix:s,unix://t:5,http://127.0.0.1:0"]
        .into_iter()
        .chain(["--advertise-client-urls=unix:s,unix://t:5", "--data-dir=d"])
        .collect::<Vec<_>>();
    let start = || start_ekd(dir, &flags);
    let mut server = start();
    assert_eq!(server.endpoint, format!("unix://{}/s", dir.display()));
    assert_eq!(server.stdout(&["put", "a", "1"]), "OK\n");
    let list = server.stdout(&["member", "list"]);
    assert!(list.contains(", unix://t:5,unix:s, false"), "{list}");
    let health = || {
        let mut stream = UnixStream::connect(dir.join("t:5")).unwrap();
        write!(stream, "GET /health HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n").unwrap();
        let mut answer = String::new();
        stream.read_to_string(&mut answer).unwrap();
        answer
    };
    assert!(health().contains("{\"health\":\"true\",\"reason\":\"\"}"));
    // A second server does not remove the first one's sockets.
    let start_second = |urls: &str| rejected(dir, &["run", urls, flags[1], "--", "true"], 1);
    let log = start_second(flags[0]);
    assert!(log.contains("listen unix s: bind: address already in use"), "{log}");
    assert_eq!(server.stdout(&["get", "a"]), "a\n1\n");
    server.child.kill().unwrap();
    drop(server);
    assert!(dir.join("s").exists(), "a killed server leaves its socket");
    let server = start();
    assert_eq!(server.stdout(&["get", "a"]), "a\n1\n");
    let log = server.stop_with(Signal::TERM);
    assert!(log.contains("\"traffic\":\"grpc+http\",\"address\":\"t:5\""), "{log}");
    assert!(!dir.join("s").exists() && !dir.join("t:5").exists());
    let log = start_second("--listen-client-urls=unix:///nowhere/s");
    assert!(log.contains("listen unix /nowhere/s: bind: no such file or directory"), "{log}");
}

#[test]
fn version_depends_on_the_program_name() {
    let dir = tempfile::tempdir().unwrap();
    let output = ekd(dir.path()).arg("--version").output().unwrap();
    let own = format!("ekd {} ", env!("CARGO_PKG_VERSION"));
    assert!(text(&output.stdout).starts_with(&own));
    let link = dir.path().join("etcd");
    std::os::unix::fs::symlink(EKD, &link).unwrap();
    let output = within(dir.path(), &link).arg("--version").output().unwrap();
    assert!(text(&output.stdout).starts_with("etcd Version: 3.7.1\nGit SHA: "));
}

/// Some test harnesses start etcd on a terminal and wait for its log lines.
#[test]
fn etcd_name_logs_json_on_a_terminal() {
    let dir = tempfile::tempdir().unwrap();
    let link = dir.path().join("etcd");
    std::os::unix::fs::symlink(EKD, &link).unwrap();
    let lines_until_ready = |program: &Path| {
        let (reader, device) = terminal();
        let mut command = within(dir.path(), program);
        command
            .args(["--ephemeral", "--port=0"])
            .stdout(device.try_clone().unwrap())
            .stderr(device);
        let mut child = command.spawn().unwrap();
        drop(command);
        let mut lines = Vec::new();
        for line in BufReader::new(reader).lines() {
            lines.push(line.unwrap().trim_end().to_owned());
            if lines.last().unwrap().contains("ready") {
                break;
            }
        }
        send_signal(&child, Signal::KILL);
        child.wait().unwrap();
        lines
    };
    let lines = lines_until_ready(&link);
    assert!(lines.iter().all(|line| line.starts_with("{\"level\":\"")), "{lines:?}");
    assert!(lines.last().unwrap().contains("\"msg\":\"ready to serve client requests\""));
    let own = lines_until_ready(Path::new(EKD));
    assert!(own[0].starts_with("ekd: http://127.0.0.1:") && own.len() == 1, "{own:?}");
}

/// Old clients send a URL or a socket path as `:authority`.
#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn old_etcdctl_connects() {
    for (version, _) in etcd::servers_where(|version| version < "3.6") {
        let ctl = etcd::binary(version, "etcdctl");
        let dir = tempfile::tempdir().unwrap();
        let tcp = format!("http://127.0.0.1:{}", free_ports(1)[0]);
        let socket = format!("unix://{}/s", dir.path().display());
        let listen = format!("--listen-client-urls={tcp},{socket}");
        let advertise = format!("--advertise-client-urls={tcp}");
        let _server = start_ekd(dir.path(), &[&listen, &advertise]);
        let stdout = |endpoint: &str, args: &[&str]| {
            let mut command = within(dir.path(), &ctl);
            command.env("ETCDCTL_API", "3").args(["--endpoints", endpoint]).args(args);
            let output = command.output().unwrap();
            assert!(output.status.success(), "{version} {args:?}: {}", text(&output.stderr));
            text(&output.stdout)
        };
        for command in ["status", "hashkv"] {
            let answer = stdout(&tcp, &["endpoint", command, "--cluster"]);
            assert!(answer.starts_with(&tcp), "{answer}");
        }
        stdout(&tcp, &["defrag", "--cluster"]);
        assert_eq!(stdout(&socket, &["put", "k", "v"]), "OK\n");
        assert_eq!(stdout(&socket, &["get", "k"]), "k\nv\n");
    }
}

#[test]
#[cfg(target_os = "linux")]
fn memory_mlock_locks_the_database_or_names_the_limit_also_as_root() {
    let dir = tempfile::tempdir().unwrap();
    drop(start_ekd(dir.path(), &["--data-dir=d"]));

    // The server inherits this process's limit and capabilities.
    let length = fs::metadata(dir.path().join("d/member/snap/db")).unwrap().len();
    let probe = memmap2::MmapMut::map_anon(length.try_into().unwrap()).unwrap();
    let args = ["--memory-mlock", "--data-dir=new", "--port=0"];
    if probe.lock().is_err() {
        let log = rejected(dir.path(), &[&["run"], &args[..], &["--", "true"]].concat(), 1);
        return assert!(log.contains("mlock (ulimit -l)"), "{log}");
    }
    let server = start_ekd(dir.path(), &args);
    let status = fs::read_to_string(format!("/proc/{}/status", server.child.id())).unwrap();
    let locked = status.lines().find_map(|line| line.strip_prefix("VmLck:")).unwrap();
    let locked: u64 = locked.trim().trim_end_matches(" kB").parse().unwrap();
    assert!(locked > 0 && locked <= length / 1024, "{locked} KiB of {length} bytes");
}

#[test]
fn proxy_commands_are_named_as_unsupported() {
    let dir = tempfile::tempdir().unwrap();
    for name in ["grpc-proxy", "gateway"] {
        let log = rejected(dir.path(), &[name, "start"], 1);
        assert!(log.starts_with(&format!("ekd: the {name} command is not supported")), "{log}");
    }
}

#[test]
fn temporary_server_takes_under_16_mib() {
    let dir = tempfile::tempdir().unwrap();
    let server = start_ekd(dir.path(), &["--ephemeral"]);
    server.stdout(&["put", "a", "b"]);
    let usage = within(dir.path(), "du".as_ref()).args(["-sk", "tmp"]).output().unwrap();
    let kib: u64 = text(&usage.stdout).split_whitespace().next().unwrap().parse().unwrap();
    assert!(kib < 16 << 10, "{kib} KiB");
}

#[test]
fn help_names_every_test_control() {
    let dir = tempfile::tempdir().unwrap();
    let script = "ekd run --test-controls -- sh -c 'curl -s -X POST $EKD_ENDPOINT/ekd/test/'";
    let reply = bash(dir.path(), script);
    let names = reply.split_once("the controls are ").unwrap().1.trim_end_matches(['"', '}', '\n']);
    let help = bash(dir.path(), "ekd help flags");
    let help = help.split_once("/ekd/test/").unwrap().1.split(';').next().unwrap();
    for name in names.split([',', ' ']).filter(|name| !["", "and"].contains(name)) {
        assert!(help.contains(name), "{name} is not in {help}");
    }
}
