//! The entry point: reads files, directories and streams into a [`ServerLogReport`].

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, BufReader, Read};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use super::absence::{Absence, Clues};
use super::attribute::members;
use super::classify::scan;
use super::collect::collector::LogCollector;
use super::collect::requests::{RequestCollector, RequestReport};
use super::history::replay;
use super::report::LoggedMember;
use super::{ServerLogReport, Time};
use crate::base::diagnostic::Diagnostic;
use crate::base::release::Version;
use crate::base::text::count;
use crate::format::data_dir::layout;
use crate::format::input::{self, Bundle, NotText, TextContent, open_text};

/// A read of this size bypasses the buffer of the input layer, which saves a copy.
const BUFFER_BYTES: usize = 256 << 10;
const NO_ZONE: &str = "some times have no zone, and are read as UTC";

#[derive(Debug, Clone, Copy)]
pub(crate) struct LogTimeRange {
    pub(crate) since: Option<Time>,
    pub(crate) until: Option<Time>,
    /// Supplies the year if a log has none.
    pub(crate) now: Time,
}

impl LogTimeRange {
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
    #[error("{}", .0.diagnostic.text)]
    NoRecords(Absence),
}

/// Reads the logs of one cluster, in any order.
#[derive(Debug)]
pub(crate) struct LogReader {
    collector: LogCollector,
    /// The inputs that were not read, or not to their end.
    skipped: Vec<Diagnostic>,
    /// A data directory inside an input. It is mentioned only if there is no log.
    data_dir: Option<PathBuf>,
    /// The limits for archives, if they are unpacked.
    archives: Option<input::InputOptions>,
    /// The inputs that the caller named, unlike those in a directory or an archive.
    named: BTreeSet<String>,
}

impl LogReader {
    pub(crate) fn new(options: LogTimeRange) -> Self {
        Self {
            collector: LogCollector::new(options),
            skipped: Vec::new(),
            data_dir: None,
            archives: None,
            named: BTreeSet::new(),
        }
    }

    /// Unpacks archives into a temporary directory, which the caller must remove on a signal.
    pub(crate) fn unpack_archives(&mut self, options: input::InputOptions) {
        self.archives = Some(options);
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
            if path.is_dir() {
                self.list(path, &mut files).map_err(|error| read_error(path, error))?;
            } else {
                files.push(path.clone());
            }
        }
        // Read each file once, because the kubelet links to each log from a second directory.
        let mut seen = BTreeSet::new();
        files.retain(|file| {
            fs::metadata(file)
                .map_or(true, |metadata| seen.insert((metadata.dev(), metadata.ino())))
        });
        // Sort, so that the report cites the same copy of a record for any order of the arguments.
        files.sort();
        let total = files.iter().flat_map(fs::metadata).map(|metadata| metadata.len()).sum();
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
                Ok(file) => {
                    let name = path.to_string_lossy();
                    let mut input = Metered(file, &mut advance);
                    if paths.contains(path) {
                        self.named.insert(name.to_string());
                    }
                    self.read_nested(&name, &mut input, 0, &mut self.archives.clone());
                }
                Err(error) if paths.contains(path) => return Err(read_error(path, error)),
                Err(error) => self.skipped.push(Diagnostic::new(read_error(path, error))),
            }
        }
        Ok(())
    }

    fn list(&mut self, directory: &Path, files: &mut Vec<PathBuf>) -> io::Result<()> {
        if directory.ends_with(layout::MEMBER)
            && [layout::SNAP_NAME, layout::WAL_NAME]
                .iter()
                .any(|name| directory.join(name).is_dir())
        {
            self.data_dir = directory
                .parent()
                .map(|parent| if parent == Path::new("") { ".".into() } else { parent.into() });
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
    pub(crate) fn read(&mut self, name: &str, mut input: impl Read) {
        self.named.insert(name.to_owned());
        self.read_nested(name, &mut input, 0, &mut self.archives.clone());
    }

    /// Reads an input that is inside `depth` archives. `limits` is what those have left.
    fn read_nested(
        &mut self,
        name: &str,
        input: &mut dyn Read,
        depth: usize,
        limits: &mut Option<input::InputOptions>,
    ) {
        let result = open_text(input).and_then(|content| match (content, &mut *limits) {
            (TextContent::Text(mut text), _) => {
                let mut head = Vec::new();
                let first = text.by_ref().take(BUFFER_BYTES as u64).read_to_end(&mut head);
                let input = BufReader::with_capacity(BUFFER_BYTES, head.chain(text));
                Ok(first.and(scan::scan(name, &head, input, &mut self.collector))?)
            }
            (TextContent::Archive(archive), Some(options)) => {
                let bundle = Bundle::unpack(name, archive, depth, options);
                let result = bundle
                    .root
                    .iter()
                    .try_for_each(|root| self.read_unpacked(name, root, depth + 1, limits));
                self.skipped.extend(bundle.failure);
                Ok(result?)
            }
            (TextContent::Archive(_), None) => Err(NotText::Other {
                description: "an archive",
                hint: Some("unpack it, and name the directory"),
            }),
        });
        self.skipped.extend(result.err().map(|error: NotText| error.diagnostic(name)));
    }

    fn read_unpacked(
        &mut self,
        archive: &str,
        root: &Path,
        depth: usize,
        limits: &mut Option<input::InputOptions>,
    ) -> io::Result<()> {
        let mut files = Vec::new();
        self.list(root, &mut files)?;
        if let Some(directory) =
            self.data_dir.as_mut().filter(|directory| directory.starts_with(root))
        {
            *directory = archive.into();
        }
        for path in files {
            let name = format!("{archive}/{}", path.strip_prefix(root).unwrap_or(&path).display());
            self.read_nested(&name, &mut File::open(path)?, depth, limits);
        }
        Ok(())
    }

    /// Prepares for [`Self::finish_requests`]. Call this before reading.
    pub(crate) fn count_requests(&mut self) {
        self.collector.requests = Some(RequestCollector::default());
    }

    pub(crate) fn finish_requests(mut self) -> Result<RequestReport, Error> {
        let requests = self.collector.requests.take().unwrap_or_default();
        let mut notes = Vec::from_iter(self.skipped.iter().map(Diagnostic::to_line));
        if self.collector.lacks_zone {
            notes.push(NO_ZONE.to_owned());
        }
        if let lines @ 1.. = self.collector.lines.too_long {
            notes.push(format!("skipped {} of over 1 MiB", count(lines, "line")));
        }
        if self.collector.lines.etcd == 0 {
            // Call `finish` for its error, which says what the input is instead.
            self.finish()?;
        }
        Ok(requests.finish(notes))
    }

    pub(crate) fn finish(self) -> Result<ServerLogReport, Error> {
        let LogCollector {
            mut options,
            writers,
            marks,
            slow,
            requests: _,
            copies,
            warnings,
            mut starters,
            harmless: harmless_by_writer,
            mut lines,
            lacks_zone,
            lacks_year,
        } = self.collector;
        let mut roster = members::resolve(&writers, &copies.pairs(&writers));
        let may_count_twice = copies.is_full() && roster.has_copies;
        drop((writers, copies));
        let has_proxy = roster.proxy_records.is_some();
        lines.etcd -= roster.proxy_records.unwrap_or(0);
        lines.other += roster.proxy_records.unwrap_or(0);
        let client_errors = starters.client_errors.take();
        let starter_errors = starters.finish(options, |file| self.named.contains(file));
        if lines.etcd == 0 || roster.members.is_empty() {
            let skipped = self.skipped;
            let data_dir = self.data_dir;
            let clues = Clues { lines, skipped, data_dir, has_proxy, client_errors };
            return Err(Error::NoRecords(Absence::new(clues, starter_errors)));
        }
        let mut harmless = BTreeMap::new();
        for ((writer, name), count) in &harmless_by_writer {
            if roster.author(*writer).is_some() {
                *harmless.entry(*name).or_default() += count;
            }
        }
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
        notes.extend(client_errors.map(|span| {
            format!(
                "etcd's clients logged {}, the first at {}:{}",
                count(span.count, "error"),
                span.file,
                span.line
            )
        }));
        if warnings.dropped > 0 {
            let dropped = warnings.dropped;
            notes.push(format!("there are too many different warnings, so {dropped} are omitted"));
        }
        let clusters: BTreeSet<_> =
            roster.members.iter().filter_map(|member| member.cluster_id).collect();
        let limits = [
            (clusters.len() > 1, "these members last ran in different clusters"),
            (
                clusters.len() < 2 && roster.has_several_clusters,
                "the logs cover different clusters, as after a restore",
            ),
            (has_proxy, "the logs of proxies are skipped"),
            (roster.has_copies && !may_count_twice, "some records appear twice, and count once"),
            (may_count_twice, "there are too many records to find all copies, so some count twice"),
            (slow.dropped_prefixes, "there are too many prefixes, so the smallest are omitted"),
            (lacks_zone || lacks_year, NO_ZONE),
            (lacks_year, "some times have no year, and are read as within the last year"),
        ];
        for (applies, note) in limits {
            if applies {
                notes.push(note.to_owned());
            }
        }
        let slow_requests = slow.finish(&mut roster);
        let is_complete = marks.dropped_before.is_none();
        let warnings = warnings.finish(&roster);
        let (problems, events, leaders, settings) =
            replay::replay(marks.finish(), is_complete, &mut roster, options);
        let is_silent = |member: &LoggedMember| {
            let version = member.version.as_deref().and_then(Version::parse_release);
            version.is_some_and(|version| (version.major, version.minor) >= (3, 6))
        };
        if roster.members.iter().any(is_silent) {
            notes.push("etcd 3.6 and later do not log alarms; run `ekctl alarm list`".to_owned());
        }
        Ok(ServerLogReport {
            interleaved: roster.interleaved,
            unattributed: roster.members.split_off(roster.known),
            members: roster.members,
            problems,
            events,
            slow_requests,
            leaders,
            harmless,
            lines,
            notes,
            warnings,
            starter_errors,
            settings,
            unread,
        })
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
    if !path.is_file() {
        return false;
    }
    let Ok(file) = File::open(path) else { return false };
    let Ok(TextContent::Text(text)) = open_text(file) else { return false };
    let mut reader = LogReader::new(LogTimeRange::new(Time(0)));
    reader.read("", text.take(BUFFER_BYTES as u64));
    reader.collector.lines.etcd > reader.collector.lines.other
}

/// Reads any bytes as a log.
pub(crate) fn fuzz(bytes: &[u8]) {
    let mut reader = LogReader::new(LogTimeRange::new(Time(1 << 51)));
    reader.read("input", bytes);
    if let Ok(report) = reader.finish() {
        assert!(report.problems.iter().all(|problem| problem.span.first <= problem.span.last));
        serde_json::to_vec(&report).expect("a report is valid JSON");
    }
}
