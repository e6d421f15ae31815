//! Opens a pseudoterminal for programs that prompt or draw.

use std::fs::{File, OpenOptions};
use std::io::{Read as _, Write as _};
use std::process::Command;

use rustix::pty::{OpenptFlags, grantpt, openpt, ptsname, unlockpt};
use rustix::termios::{Winsize, tcsetwinsize};

/// Opens a pseudoterminal, and returns the user's end and the program's end.
pub(crate) fn terminal() -> (File, File) {
    let user = openpt(OpenptFlags::RDWR | OpenptFlags::NOCTTY).unwrap();
    grantpt(&user).unwrap();
    unlockpt(&user).unwrap();
    let name = ptsname(&user, Vec::new()).unwrap().into_string().unwrap();
    let program = OpenOptions::new().read(true).write(true).open(name).unwrap();
    (user.into(), program)
}

/// Types `keys` into a command on a terminal, and returns what the terminal received.
pub(crate) fn run_on_terminal(mut command: Command, columns: u16, keys: &str) -> String {
    let (mut user, program) = terminal();
    let size = Winsize { ws_row: 50, ws_col: columns, ws_xpixel: 0, ws_ypixel: 0 };
    tcsetwinsize(&program, size).unwrap();
    let end = || program.try_clone().unwrap();
    let mut child = command.stdin(end()).stdout(end()).stderr(end()).spawn().unwrap();
    drop((program, command));
    user.write_all(keys.as_bytes()).unwrap();
    let mut screen = Vec::new();
    // Linux reports the end of the output as EIO.
    let _ = user.read_to_end(&mut screen);
    child.wait().unwrap();
    String::from_utf8_lossy(&screen).replace("\r\n", "\n")
}
