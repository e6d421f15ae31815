//! `ekd logs` prints the end of a background server's log, and can follow it.

use std::fs::File;
use std::io::Write as _;
use std::io::{self, BufRead as _, BufReader, ErrorKind, IsTerminal as _, Seek as _, SeekFrom};
use std::os::unix::fs::{FileExt as _, MetadataExt as _};
use std::path::{Path, PathBuf};

use rustix::event::{PollFd, PollFlags, Timespec, poll};

use super::error::{Error, at};
use super::find::Server;
use super::instance::Instance;
use super::log_text::readable;
use super::paths::Relocation;
use super::record::Record;
use crate::base::diagnostic::Diagnostic;
use crate::cmd::serve::log::{Log, escape_log_line, write_stderr};
use crate::cmd::{Exit, Output};
use crate::format::data_dir::LOG_FILE;

const FOLLOW_INTERVAL: Timespec = Timespec { tv_sec: 0, tv_nsec: 100_000_000 };

pub(super) fn logs(directory: &Path, lines: u64, follows: bool) -> Result<Exit, Error> {
    let path = recorded_log(directory).unwrap_or_else(|| remembered_log(directory));
    let mut log = match OpenLog::open(&path).map_err(at(&path))? {
        Some(log) => log,
        None => return Err(Error::NoLog(path)),
    };
    log.seek_to_last(lines).map_err(at(&path))?;
    if matches!(Server::in_directory(directory), Ok(None)) {
        let path = escape_log_line(&path.to_string_lossy());
        let note = format!("no server is running, so {path} is from an earlier run");
        write_stderr(&format!("{}\n", Diagnostic::lone_note(note)));
    }
    let mut out = Output::stdout();
    let printed = if follows {
        follow(directory, path.clone(), log, &mut out)
    } else {
        log.print_rest(&mut out)
    };
    match printed {
        Err(error) if error.kind() != ErrorKind::BrokenPipe => Err(at(&path)(error)),
        _ => Ok(Exit::Success),
    }
}

/// Adds an invalid configuration to the log of a stopped instance. It creates no file.
pub(in crate::cmd::serve) fn append_failed_start(directory: &Path, error: &str) {
    let path = remembered_log(directory);
    if matches!(Server::in_directory(directory), Ok(None))
        && path.symlink_metadata().is_ok_and(|it| it.is_file())
        && let Ok(file) = File::options().append(true).open(path)
    {
        Log::in_file(file).write_failed_start(error);
    }
}

/// Returns the log of the last start that succeeded, or else the default one.
fn remembered_log(directory: &Path) -> PathBuf {
    let Some(Instance { log: Some(log), directory: recorded, .. }) =
        Instance::read_trusted(directory)
    else {
        return directory.join(LOG_FILE);
    };
    Relocation::new(&recorded, directory).map(|it| it.apply(&log)).unwrap_or(log).into()
}

/// Returns the log that the lock file names. A killed server leaves that file behind.
fn recorded_log(directory: &Path) -> Option<PathBuf> {
    Some(Record::last(directory)?.log.into())
}

/// Returns when nobody reads stdout. A restart can replace the file, or choose another.
fn follow(
    directory: &Path,
    mut path: PathBuf,
    mut log: OpenLog,
    out: &mut Output,
) -> io::Result<()> {
    loop {
        path = recorded_log(directory).unwrap_or(path);
        let current = OpenLog::open(&path)?;
        match current.filter(|current| current.identity != log.identity) {
            Some(new) => std::mem::replace(&mut log, new).print_rest(out)?,
            None => log.rewind_if_truncated()?,
        }
        log.print_lines(out)?;
        let stdout = io::stdout();
        // Without a requested event, this reports only a closed pipe or terminal.
        let mut watched = [PollFd::new(&stdout, PollFlags::empty())];
        let _ = poll(&mut watched, Some(&FOLLOW_INTERVAL));
        if watched[0].revents().intersects(PollFlags::ERR | PollFlags::HUP) {
            return Ok(());
        }
    }
}

struct OpenLog {
    reader: BufReader<File>,
    /// The device and the inode.
    identity: (u64, u64),
    /// The start of a line that the server has not finished.
    line: Vec<u8>,
    is_for_terminal: bool,
}

impl OpenLog {
    /// Returns `None` unless `path` is a regular file. Reading a pipe would take lines from its reader.
    fn open(path: &Path) -> io::Result<Option<Self>> {
        let opened = match path.metadata() {
            Ok(metadata) if !metadata.is_file() => return Ok(None),
            Ok(_) => File::open(path),
            Err(error) => Err(error),
        };
        let file = match opened {
            Ok(file) => file,
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(error),
        };
        let metadata = file.metadata()?;
        Ok(Some(Self {
            reader: BufReader::new(file),
            identity: (metadata.dev(), metadata.ino()),
            line: Vec::new(),
            is_for_terminal: io::stdout().is_terminal(),
        }))
    }

    /// Moves to the start of the last `lines` lines. It reads no more of the file than those.
    fn seek_to_last(&mut self, lines: u64) -> io::Result<()> {
        let start = start_of_last(self.reader.get_ref(), lines)?;
        self.reader.seek(SeekFrom::Start(start)).map(drop)
    }

    fn rewind_if_truncated(&mut self) -> io::Result<()> {
        if self.reader.get_ref().metadata()?.len() < self.reader.stream_position()? {
            self.line.clear();
            self.reader.rewind()?;
        }
        Ok(())
    }

    /// Prints the complete lines.
    fn print_lines(&mut self, out: &mut Output) -> io::Result<()> {
        while self.reader.read_until(b'\n', &mut self.line)? > 0 && self.line.ends_with(b"\n") {
            self.print_line(out)?;
        }
        out.flush()
    }

    /// Also prints a last line that a crash has cut off.
    fn print_rest(mut self, out: &mut Output) -> io::Result<()> {
        self.print_lines(out)?;
        if !self.line.is_empty() {
            self.print_line(out)?;
        }
        out.flush()
    }

    fn print_line(&mut self, out: &mut Output) -> io::Result<()> {
        let line = self.line.strip_suffix(b"\n").unwrap_or(&self.line);
        if self.is_for_terminal {
            writeln!(out, "{}", readable(&String::from_utf8_lossy(line)))?;
        } else {
            out.write_all(line)?;
            out.write_all(b"\n")?;
        }
        self.line.clear();
        Ok(())
    }
}

fn start_of_last(file: &File, lines: u64) -> io::Result<u64> {
    const CHUNK: u64 = 1 << 16;
    let length = file.metadata()?.len();
    if lines == 0 {
        return Ok(length);
    }
    // The last byte ends the last line, whether or not it is a newline.
    let mut end = length.saturating_sub(1);
    let mut remaining = lines;
    while end > 0 {
        let start = end.saturating_sub(CHUNK);
        let mut chunk = vec![0; usize::try_from(end - start).map_err(io::Error::other)?];
        file.read_exact_at(&mut chunk, start)?;
        for (offset, byte) in (start..end).rev().zip(chunk.iter().rev()) {
            if *byte == b'\n' {
                remaining -= 1;
            }
            if remaining == 0 {
                return Ok(offset + 1);
            }
        }
        end = start;
    }
    Ok(0)
}
