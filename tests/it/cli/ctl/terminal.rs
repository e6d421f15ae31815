//! Tests of the password prompt on a terminal.

use std::fs::File;
use std::io::Write;
use std::process::{Child, Stdio};
use std::time::Duration;

use rustix::process::Signal;
use rustix::termios::{LocalModes, tcgetattr};

use crate::cli::ctl::harness::command_as;
use crate::support::process::send_signal;
use crate::support::terminal::terminal;

fn echoes(terminal: &File) -> bool {
    tcgetattr(terminal).unwrap().local_modes.contains(LocalModes::ECHO)
}

/// Starts a command, and waits until it prompts for a password.
fn start_at_prompt(terminal: &File) -> Child {
    assert!(echoes(terminal));
    let mut command = command_as("ekctl");
    command.args(["get", "k", "--user=root", "--endpoints=127.0.0.1:1"]);
    command.stdin(terminal.try_clone().unwrap()).stdout(Stdio::null()).stderr(Stdio::null());
    let child = command.spawn().unwrap();
    while echoes(terminal) {
        std::thread::sleep(Duration::from_millis(2));
    }
    child
}

/// Waits up to 20 seconds. Returns the exit code, if there is one, and whether the process ended.
fn code(mut child: Child) -> (Option<i32>, bool) {
    for _ in 0..2000 {
        if let Some(status) = child.try_wait().unwrap() {
            return (status.code(), true);
        }
        std::thread::sleep(Duration::from_millis(10));
    }
    child.kill().unwrap();
    child.wait().unwrap();
    (None, false)
}

#[test]
fn interrupt_at_the_password_prompt_exits_immediately() {
    let (mut user, program) = terminal();
    for key in [b"pw\x03", b"pw\x1c"] {
        let child = start_at_prompt(&program);
        user.write_all(key).unwrap();
        assert_eq!(code(child), (Some(255), true));
        assert!(echoes(&program));
    }
    // A complete line is accepted as the password.
    let child = start_at_prompt(&program);
    user.write_all(b"pw\n").unwrap();
    assert_eq!(code(child), (Some(2), true));
    assert!(echoes(&program));
}

#[test]
fn signal_at_the_password_prompt_restores_the_terminal() {
    let (_user, program) = terminal();
    for signal in [Signal::TERM, Signal::HUP] {
        let child = start_at_prompt(&program);
        send_signal(&child, signal);
        assert_eq!(code(child), (None, true));
        assert!(echoes(&program));
    }
}
