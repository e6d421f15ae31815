//! Runs the program that `--stream-decoder` names.
//!
//! One child process serves the whole run. It receives each entry as a line of hexadecimal and
//! replies with `status|text`. As upstream, a reply without `|` is printed whole, and extra `|`
//! characters are dropped.

use std::ffi::OsStr;
use std::io::{BufRead, BufReader, Read, Write};
use std::os::unix::ffi::OsStrExt;
use std::process::{Child, ChildStderr, ChildStdin, ChildStdout, Command, ExitStatus, Stdio};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread::{Builder, JoinHandle};

use crate::base::go;
use crate::cmd::number::hex;

use crate::inspect::logs::{Entry, Log, Summary, try_each_entry};

use super::args::Options;
use super::errors::DumpError;
use super::row::{self, Shape};
use crate::cmd::compat::go_error;

pub(super) struct Decoder {
    child: Child,
    /// Input lines for the child. Another thread writes them, because a child that replies before
    /// it has read a whole line could otherwise deadlock on a full pipe.
    lines: SyncSender<Vec<u8>>,
    stdout: BufReader<ChildStdout>,
    /// Collects the child's stderr continuously, so that a full pipe cannot block the child.
    stderr: JoinHandle<Vec<u8>>,
    name: String,
}

impl Decoder {
    /// Starts `command`: a program and its arguments, split at single spaces and nothing else.
    pub(super) fn start(command: &OsStr) -> Result<Self, DumpError> {
        let mut words = command.as_bytes().split(|&byte| byte == b' ').map(OsStr::from_bytes);
        let program = words.next().unwrap_or_default();
        let child = Command::new(program)
            .args(words)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn();
        let failed = |error: &std::io::Error| start_error(program, error);
        let mut child = child.map_err(|error| failed(&error))?;
        let stdin = child.stdin.take();
        let stdout = child.stdout.take();
        let stderr = child.stderr.take();
        let (Some(stdin), Some(stdout), Some(stderr)) = (stdin, stdout, stderr) else {
            return Err(failed(&std::io::ErrorKind::BrokenPipe.into()));
        };
        let (lines, queue) = sync_channel(1);
        let collecting = Builder::new().spawn(move || collect(stderr));
        let feeding = Builder::new().spawn(move || feed(stdin, &queue));
        let stderr = match collecting.and_then(|stderr| feeding.map(|_| stderr)) {
            Ok(stderr) => stderr,
            Err(error) => {
                // The child has had no input, so its exit status does not matter.
                let _ = child.kill();
                let _ = child.wait();
                return Err(failed(&error));
            }
        };
        let stdout = BufReader::new(stdout);
        Ok(Self { child, lines, stdout, stderr, name: program.display().to_string() })
    }

    /// Prints each entry that `shape` selects, and returns their number. Returns `None` if the
    /// child stops replying. The output is then complete, as in etcd-dump-logs.
    pub(super) fn run(
        &mut self,
        log: &Log,
        summary: &Summary,
        shape: impl Fn(&Entry<'_>) -> Option<Shape> + Sync,
        options: &Options,
        out: &mut dyn Write,
    ) -> Result<Option<u64>, DumpError> {
        // For each entry, the block holds the row's length, the row, and the line for the decoder.
        let rows = |entry: &Entry<'_>, _, block: &mut Vec<u8>| {
            let Some(shape) = shape(entry) else { return false };
            let start = block.len();
            block.extend_from_slice(&[0; 8]);
            options.with_masked(entry, |entry| row::write(block, shape, entry, options.terminal));
            let length = (block.len() - start - 8) as u64;
            block[start..start + 8].copy_from_slice(&length.to_le_bytes());
            options.with_masked(entry, |entry| hex(block, entry.data()));
            block.push(b'\n');
            true
        };
        let mut ended = false;
        let count = try_each_entry(log, summary, 1, rows, |mut block| {
            while let Some((length, rest)) = block.split_first_chunk() {
                let length = usize::try_from(u64::from_le_bytes(*length)).unwrap_or(0);
                let (row, rest) = rest.split_at_checked(length).unwrap_or((rest, &[]));
                let line = rest.iter().position(|&byte| byte == b'\n').unwrap_or(0);
                let (line, rest) = rest.split_at_checked(line + 1).unwrap_or((rest, &[]));
                block = rest;
                out.write_all(row)?;
                // Flush, so that the row is visible if the decoder hangs on it.
                out.flush()?;
                if !self.ask(line, out)? {
                    ended = true;
                    return Err(DumpError::Output(std::io::ErrorKind::UnexpectedEof.into()));
                }
            }
            Ok(())
        });
        match count {
            Err(_) if ended => Ok(None),
            other => other.map(Some),
        }
    }

    /// Sends a line and prints the reply. Returns `false` if there is no reply.
    fn ask(&mut self, line: &[u8], out: &mut dyn Write) -> Result<bool, DumpError> {
        // Ignore a send error. Reading the reply shows whether the child is still running.
        drop(self.lines.send(line.to_vec()));
        let mut reply = Vec::new();
        let read = self.stdout.by_ref().read_until(b'\n', &mut reply);
        if read.is_err() || reply.last() != Some(&b'\n') {
            out.write_all(b"EOF\n")?;
            return Ok(false);
        }
        let mut parts = reply.split(|&byte| byte == b'|');
        let first = parts.next().unwrap_or_default();
        let rest: Vec<&[u8]> = parts.collect();
        let (status, data) = match rest[..] {
            [] => (&b"decoder output format is not right, print output anyway"[..], reply.clone()),
            [data] => (first, data.to_vec()),
            [..] => (first, rest.concat()),
        };
        let warning: &[u8] = if rest.len() > 1 {
            b"(*WARNING: data might contain deliminator used by etcd-dump-logs)"
        } else {
            b""
        };
        out.write_all(&[b"\t", status, warning, b"\t", &data[..]].concat())?;
        Ok(true)
    }

    /// Waits for the child to exit, and forwards its stderr.
    pub(super) fn finish(mut self, errors: &mut dyn Write) -> Result<(), DumpError> {
        // Dropping the sender closes the child's stdin after the last line.
        drop(self.lines);
        // Drain stdout, so that the child cannot block on it.
        drop(std::io::copy(&mut self.stdout, &mut std::io::sink()));
        let status = self.child.wait();
        let message = self.stderr.join().unwrap_or_default();
        match status {
            Ok(status) if status.success() => {}
            Ok(status) => {
                let compat = go_status(status);
                return Err(DumpError::Decoder {
                    native: format!("stream decoder {}: {compat}", self.name),
                    compat,
                });
            }
            Err(error) => {
                let compat = go_error(&error);
                let native = format!("stream decoder {}: {error}", self.name);
                return Err(DumpError::Decoder { compat, native });
            }
        }
        if !message.is_empty() {
            errors.write_all(b"decoder stderr: ")?;
            errors.write_all(&message)?;
        }
        Ok(())
    }
}

fn start_error(program: &OsStr, error: &std::io::Error) -> DumpError {
    let shown = program.display().to_string();
    let compat = if program.is_empty() {
        "exec: no command".to_owned()
    } else if error.kind() == std::io::ErrorKind::NotFound && !shown.contains('/') {
        let program = go::flags::quoted(program.as_bytes());
        format!("exec: {program}: executable file not found in $PATH")
    } else {
        format!("fork/exec {shown}: {}", go_error(error))
    };
    DumpError::Decoder { compat, native: format!("stream decoder {shown}: {error}") }
}

/// Writes lines to the child until the channel or the pipe closes.
fn feed(mut stdin: ChildStdin, lines: &Receiver<Vec<u8>>) {
    while let Ok(line) = lines.recv() {
        if stdin.write_all(&line).is_err() {
            break;
        }
    }
}

fn collect(mut stderr: ChildStderr) -> Vec<u8> {
    let mut message = Vec::new();
    // After an error, keep what was read.
    drop(stderr.read_to_end(&mut message));
    message
}

fn go_status(status: ExitStatus) -> String {
    use std::os::unix::process::ExitStatusExt;
    match (status.code(), status.signal()) {
        (Some(code), _) => format!("exit status {code}"),
        (None, Some(9)) => "signal: killed".to_owned(),
        (None, Some(15)) => "signal: terminated".to_owned(),
        (None, signal) => format!("signal: {}", signal.unwrap_or(0)),
    }
}
