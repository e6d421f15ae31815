//! The entry point: reads files, directories and streams into a [`Report`].

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, BufReader, Read};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use super::collect::Collector;
use super::report::{Lines, Member};
use super::{Report, Time, history, scan};
use crate::diagnostic::Diagnostic;
use crate::input::{NotText, open_text};
use crate::shell::quote_path;
use crate::text::count;

const BUFFER_BYTES: usize = 128 << 10;

#[derive(Debug, Clone, Copy)]
pub(crate) struct Options {
    pub(crate) since: Option<Time>,
    pub(crate) until: Option<Time>,
    /// Supplies the year if a log has none.
    pub(crate) now: Time,
}

impl Options {
    /// Selects the whole log.
    pub(crate) fn new(now: Time) -> Self {
        Self { since: None, until: None, now }
    }

    pub(super) fn contains(&self, time: Time) -> bool {
        self.since.is_none_or(|since| since <= time) && !self.is_late(time)
    }

    pub(super) fn is_late(&self, time: Time) -> bool {
        time != Time::UNKNOWN && self.until.is_some_and(|until| time > until)
    }
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum Error {
    #[error("{name}: {source}")]
    Read { name: String, source: io::Error },
    /// The input has no record of an etcd server.
    #[error("{}", .0.text)]
    NoRecords(Diagnostic),
}

/// Reads the logs of one cluster, in any order.
#[derive(Debug)]
pub(crate) struct LogReader {
    collector: Collector,
    /// The inputs that were not read, or not to their end.
    skipped: Vec<Diagnostic>,
    /// A data directory inside an input. It is mentioned only if there is no log.
    data_dir: Option<PathBuf>,
}

impl LogReader {
    pub(crate) fn new(options: Options) -> Self {
        Self { collector: Collector::new(options), skipped: Vec::new(), data_dir: None }
    }

    /// Reads files, and all files under directories. The path `-` means stdin.
    ///
    /// `progress` receives the bytes read so far and the size of the regular files.
    pub(crate) fn read_paths(
        &mut self,
        paths: &[PathBuf],
        progress: &dyn Fn(u64, u64),
    ) -> Result<(), Error> {
        let mut files = Vec::new();
        for path in paths {
            match path.is_dir() {
                true => self.list(path, &mut files).map_err(|it| read_error(path, it))?,
                false => files.push(path.clone()),
            }
        }
        // The kubelet links to each log from a second directory.
        let mut seen = BTreeSet::new();
        files
            .retain(|file| fs::metadata(file).map_or(true, |it| seen.insert((it.dev(), it.ino()))));
        let total = files.iter().flat_map(fs::metadata).map(|it| it.len()).sum();
        let mut done = 0;
        let mut advance = |bytes| {
            done += bytes;
            progress(done, total);
        };
        for path in &files {
            if path.as_os_str() == "-" {
                self.read("<stdin>", Metered(io::stdin(), &mut advance));
                continue;
            }
            match File::open(path) {
                Ok(file) => self.read(&path.to_string_lossy(), Metered(file, &mut advance)),
                Err(error) if paths.contains(path) => return Err(read_error(path, error)),
                Err(error) => self.skipped.push(Diagnostic::new(read_error(path, error))),
            }
        }
        Ok(())
    }

    fn list(&mut self, directory: &Path, files: &mut Vec<PathBuf>) -> io::Result<()> {
        if directory.ends_with("member")
            && ["snap", "wal"].iter().any(|it| directory.join(it).is_dir())
        {
            self.data_dir = directory
                .parent()
                .map(|it| if it == Path::new("") { ".".into() } else { it.into() });
            return Ok(());
        }
        let mut entries = fs::read_dir(directory)?.collect::<io::Result<Vec<_>>>()?;
        entries.sort_by_key(fs::DirEntry::file_name);
        for entry in entries {
            let path = entry.path();
            if path.is_file() {
                files.push(path);
            } else if entry.file_type()?.is_dir()
                && let Err(error) = self.list(&path, files)
            {
                self.skipped.push(Diagnostic::new(read_error(&path, error)));
            }
        }
        Ok(())
    }

    /// Reads one log, which may be compressed. A failure becomes a note of the report.
    pub(crate) fn read(&mut self, name: &str, input: impl Read) {
        let result = open_text(input).and_then(|mut text| {
            let mut head = Vec::new();
            let first = text.by_ref().take(BUFFER_BYTES as u64).read_to_end(&mut head);
            let input = BufReader::with_capacity(BUFFER_BYTES, head.chain(text));
            Ok(first.and(scan::scan(name, &head, input, &mut self.collector))?)
        });
        self.skipped.extend(result.err().map(|error: NotText| error.diagnostic(name)));
    }

    pub(crate) fn finish(self) -> Result<Report, Error> {
        if self.collector.lines.etcd == 0 {
            return Err(Error::NoRecords(self.explain_absence()));
        }
        let Collector {
            mut options,
            writers,
            marks,
            slow,
            harmless,
            lines,
            lacks_zone,
            lacks_year,
        } = self.collector;
        let mut roster = writers.finish();
        let unread: Vec<_> = self.skipped.iter().map(Diagnostic::to_line).collect();
        let mut notes = unread.clone();
        if let Some(time) = marks.dropped_before.filter(|time| Some(*time) > options.since) {
            options.since = Some(time);
            let time = time.utc().map_or("the last ones".to_owned(), |time| time.to_string());
            notes.push(format!(
                "there are too many events, so the problems and events before {time} are omitted; \
                 use --until to see them"
            ));
        }
        let clusters: BTreeSet<_> = roster.members.iter().filter_map(|it| it.cluster_id).collect();
        let limits = [
            (clusters.len() > 1, "these members last ran in different clusters"),
            (roster.has_overlap, "some files cover the same time, so records may count twice"),
            (slow.dropped_prefixes, "there are too many prefixes, so the smallest are omitted"),
            (lacks_zone || lacks_year, "some times have no zone, and are read as UTC"),
            (lacks_year, "some times have no year, and are read as within the last year"),
        ];
        notes.extend(limits.iter().filter(|limit| limit.0).map(|limit| limit.1.to_owned()));
        let slow_requests = slow.finish(&mut roster);
        let is_complete = marks.dropped_before.is_none();
        let (problems, events, leaders) =
            history::replay(marks.finish(), is_complete, &mut roster, options);
        let is_silent = |it: &Member| it.version.as_deref() >= Some("3.6");
        if roster.members.iter().any(is_silent) {
            notes.push("etcd 3.6 and later do not log alarms; run `ekctl alarm list`".to_owned());
        }
        Ok(Report {
            interleaved: roster.interleaved,
            members: roster.members,
            problems,
            events,
            slow_requests,
            leaders,
            harmless,
            lines,
            notes,
            unread,
        })
    }

    fn explain_absence(self) -> Diagnostic {
        if let Some(directory) = self.data_dir {
            return Diagnostic::new(format_args!(
                "{} is a data directory, not a server log",
                directory.display()
            ))
            .hint(format_args!("print its WAL with `ek-dump-logs {}`", quote_path(&directory)));
        }
        let Lines { other, too_long, .. } = self.collector.lines;
        let mut text =
            format!("found no record of an etcd server in {}", count(other + too_long, "line"));
        if too_long > 0 {
            text +=
                &format!(" ({too_long} skipped for exceeding {} MiB)", super::MAX_LINE_BYTES >> 20);
        }
        let hint = "pass etcd's stderr with one record per line, as from `journalctl -u etcd`, \
            `kubectl logs POD`, `docker logs NAME 2>&1` or `jq -c`";
        let specific = self.skipped.into_iter().min_by_key(|it| it.hints.is_empty());
        match specific {
            Some(skipped) if other == 0 => skipped,
            Some(skipped) => Diagnostic::new(text).join(skipped),
            None => Diagnostic::new(text).hint(hint),
        }
    }
}

fn read_error(path: &Path, source: io::Error) -> Error {
    Error::Read { name: path.display().to_string(), source }
}

/// Reports the size of each read.
struct Metered<R, F>(R, F);

impl<R: Read, F: FnMut(u64)> Read for Metered<R, F> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.0.read(buffer).inspect(|count| self.1(*count as u64))
    }
}

/// Returns whether `path` is a regular file that starts with mostly etcd's records.
pub(crate) fn is_server_log(path: &Path) -> bool {
    let file = path.is_file().then(|| File::open(path).ok()).flatten();
    let Some(Ok(text)) = file.map(open_text) else { return false };
    let mut reader = LogReader::new(Options::new(Time(0)));
    reader.read("", text.take(BUFFER_BYTES as u64));
    reader.collector.lines.etcd > reader.collector.lines.other
}

/// Reads any bytes as a log.
pub(crate) fn fuzz(bytes: &[u8]) {
    let mut reader = LogReader::new(Options::new(Time(1 << 51)));
    reader.read("input", bytes);
    if let Ok(report) = reader.finish() {
        assert!(report.problems.iter().all(|it| it.span.first <= it.span.last));
        serde_json::to_vec(&report).expect("a report is valid JSON");
    }
}
