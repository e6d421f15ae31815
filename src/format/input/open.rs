//! Opens an input and removes its layers of packaging one at a time.

use std::fs::File;
use std::io::{self, IsTerminal, Read, Seek, SeekFrom};
use std::ops::ControlFlow;
use std::os::fd::AsFd;
use std::os::unix::fs::FileTypeExt;
use std::path::{Path, PathBuf};

use super::archive::{extract_tar, extract_zip};
use super::encryption::Identities;
use super::error::{Error, ErrorKind, V2_BACKUP};
use super::extract::{Extractor, relative_path};
use super::format::{Format, peek};
use super::scratch::Scratch;
use super::select::{choose, siblings, snapshot_in};
use super::v2_backup::is_v2_backup;
use super::{decompress, gardener, signature};
use crate::base::diagnostic::Diagnostic;
use crate::format::data_dir::{has_valid_hash, layout, member_of};

/// The most layers of packaging. A compressed tar archive counts as one.
pub(super) const MAX_DEPTH: usize = 4;

/// Receives the bytes read so far and the total, if it is known. `Break` cancels the work.
pub(super) type OnProgress<'a> = &'a dyn Fn(u64, Option<u64>) -> ControlFlow<()>;

/// Settings for [`open`].
#[derive(Debug, Clone)]
pub(crate) struct InputOptions {
    /// The parent of the temporary directory.
    pub(crate) temporary: PathBuf,
    /// The file or directory to use inside an archive.
    pub(crate) select: Option<PathBuf>,
    /// The most bytes that one archive may unpack to.
    pub(crate) max_bytes: u64,
    /// The most entries that one archive may have.
    pub(crate) max_entries: u64,
    /// Whether the caller also reads JSON, which is otherwise rejected as not being a backup.
    pub(crate) accepts_json: bool,
    /// Whether to store a stream that has no known signature, as a rescue must.
    pub(crate) accepts_unknown: bool,
    pub(crate) identities: Identities,
    pub(crate) history: HistoryRetention,
    pub(crate) subject: InputSubject,
}

/// What the caller reads. This decides what happens to a database that has no keys of etcd.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum InputSubject {
    /// The keys. The output of `etcdctl backup` is an error, unless a snapshot is beside it.
    Keys,
    /// The files that etcd would start on. Unlike `Keys`, this never narrows a data directory to a
    /// snapshot that was copied over its database.
    Member,
    /// Any part of a database. That output gets a warning, unless a snapshot is beside it.
    Buckets,
    /// The WAL or the `.snap` files. That output gets a warning, because no snapshot has them.
    RaftFiles,
}

/// What a snapshot that is built from a continuous backup has of the earlier revisions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum HistoryRetention {
    Keep,
    /// For a cluster that must take writes. This and `Drop` also clear a NOSPACE alarm.
    DropIfLarge,
    Drop,
}

impl Default for InputOptions {
    fn default() -> Self {
        let temporary = std::env::temp_dir();
        Self {
            temporary,
            select: None,
            max_bytes: 128 << 30,
            max_entries: 100_000,
            accepts_json: false,
            accepts_unknown: false,
            identities: Identities::default(),
            history: HistoryRetention::Keep,
            subject: InputSubject::Keys,
        }
    }
}

/// A readable file or directory. Dropping it removes anything that was unpacked.
#[derive(Debug)]
pub(crate) struct UnpackedInput {
    name: String,
    path: PathBuf,
    scratch: Option<Scratch>,
    notes: Notes,
    wal: Option<SeparateWal>,
}

/// A WAL directory outside the data directory.
#[derive(Debug)]
pub(crate) struct SeparateWal {
    pub(crate) directory: PathBuf,
    /// Names the settings that it comes from. `None` means a flag.
    pub(crate) configured_in: Option<String>,
}

/// What the unpacking has not read.
#[derive(Debug, Default)]
struct Notes {
    warnings: Vec<String>,
    omission: Option<String>,
    /// The input is a snapshot in the place of a member's database.
    rejects_wal: bool,
    /// The argument was the data directory around that snapshot.
    is_narrowed: bool,
}

impl Notes {
    /// A user who names the full snapshot has chosen to leave out the deltas.
    fn add_deltas(&mut self, deltas: Option<String>, is_chosen: bool) {
        if is_chosen {
            self.warnings.extend(deltas);
        } else if deltas.is_some() {
            self.omission = deltas;
        }
    }
}

impl UnpackedInput {
    /// Takes `path` as it is, without unpacking it.
    pub(crate) fn plain(path: &Path) -> Self {
        let name = path.display().to_string();
        Self { name, path: path.to_owned(), scratch: None, notes: Notes::default(), wal: None }
    }

    /// Sets the WAL directory, unless the input is a snapshot in the place of a member's database.
    pub(crate) fn set_wal(&mut self, wal: SeparateWal) {
        if !self.notes.rejects_wal {
            self.wal = Some(wal);
        }
    }

    /// Returns the WAL directory, if it is outside the data directory.
    pub(crate) fn wal_dir(&self) -> Option<&Path> {
        Some(&self.wal.as_ref()?.directory)
    }

    /// Says which WAL is used, if the user has not named it.
    pub(crate) fn describe_configured_wal(&self) -> Option<String> {
        let SeparateWal { directory, configured_in } = self.wal.as_ref()?;
        let place = configured_in.as_ref()?;
        Some(format!("using the WAL in {}, as configured in {place}", directory.display()))
    }

    /// Returns whether the user named a data directory, of which only a snapshot is read.
    pub(crate) fn is_narrowed_to_snapshot(&self) -> bool {
        self.notes.is_narrowed
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    /// Returns the name that the user knows the input by.
    pub(crate) fn name(&self) -> &str {
        &self.name
    }

    /// Describes the parts of the backup that are not read.
    pub(crate) fn warnings(&self) -> &[String] {
        &self.notes.warnings
    }

    /// Describes newer keys in the backup that are not read. [`UnpackedInput::warnings`] does not
    /// have it.
    pub(crate) fn omission(&self) -> Option<&str> {
        self.notes.omission.as_deref()
    }

    /// Writes the warnings to a server's log.
    pub(crate) fn log_warnings(&self) {
        for warning in self.warnings() {
            tracing::warn!(backup = self.name, "{warning}");
        }
    }

    /// Returns whether [`UnpackedInput::path`] is a temporary copy.
    pub(crate) fn is_unpacked(&self) -> bool {
        self.scratch.is_some()
    }

    /// Returns the name to show for `path`, if it is in the temporary copy.
    pub(crate) fn name_of(&self, path: &Path) -> Option<PathBuf> {
        if !self.is_unpacked() {
            return None;
        }
        let inner = path.strip_prefix(&self.path).ok()?;
        let mut name = PathBuf::from(&self.name);
        name.extend(inner);
        Some(name)
    }

    /// Replaces the temporary path in a message with the input's name.
    pub(crate) fn display(&self, text: &str) -> String {
        match self.scratch {
            Some(_) => text.replace(&*self.path.to_string_lossy(), &self.name),
            None => text.to_owned(),
        }
    }
}

/// Opens `path`, unpacking it if necessary. The path `-` means stdin.
///
/// A path that is missing or unreadable is returned unchanged, so that the reader reports it.
/// `progress` is first called before any temporary file is created.
pub(crate) fn open(
    path: &Path,
    options: &InputOptions,
    progress: OnProgress<'_>,
) -> Result<UnpackedInput, Error> {
    let is_v2 = is_v2_backup(path);
    let is_taken_as_is = is_stdin(path) || is_v2 && options.subject == InputSubject::RaftFiles;
    let inner = if is_taken_as_is { Ok(None) } else { snapshot_in(path) };
    let inner = inner.map_err(|kind| Error { name: path.display().to_string(), kind })?;
    let path = inner.as_deref().unwrap_or(path);
    let mut notes = Notes::default();
    if is_v2 && inner.is_some() {
        notes.warnings.push(format!("the `member` directory beside it {V2_BACKUP}"));
    }
    if inner.is_some() || gardener::is_full(path) {
        notes.add_deltas(gardener::omitted_deltas(path, &siblings(path)), inner.is_none());
    }
    let name = if is_stdin(path) { "<stdin>".to_owned() } else { path.display().to_string() };
    match unpack(path, options, progress, &mut notes) {
        Ok((path, None)) => Ok(UnpackedInput { notes, ..UnpackedInput::plain(&path) }),
        Ok((path, scratch)) => Ok(UnpackedInput { name, path, scratch, notes, wal: None }),
        Err(kind) => Err(Error { name, kind }),
    }
}

/// Creates a file in the given directory. Returns its path and any warnings.
type Fetch<'a> = &'a mut dyn FnMut(&Path) -> Result<(PathBuf, Vec<String>), Diagnostic>;

/// Like [`open`], for an input that `fetch` has to download or build first.
pub(crate) fn open_fetched(
    name: &Path,
    options: &InputOptions,
    progress: OnProgress<'_>,
    fetch: Fetch<'_>,
) -> Result<UnpackedInput, Error> {
    let name = name.display().to_string();
    let mut open = || {
        let fetched = new_scratch(options, progress)?;
        let (file, warnings) = fetch(fetched.path()).map_err(ErrorKind::Fetch)?;
        let mut notes = Notes { warnings, ..Notes::default() };
        let (path, unpacked) = unpack(&file, options, progress, &mut notes)?;
        let scratch = unpacked.or(Some(fetched));
        Ok(UnpackedInput { name: name.clone(), path, scratch, notes, wal: None })
    };
    open().map_err(|kind| Error { name, kind })
}

fn new_scratch(options: &InputOptions, progress: OnProgress<'_>) -> Result<Scratch, ErrorKind> {
    if progress(0, None).is_break() {
        return Err(ErrorKind::Cancelled);
    }
    Scratch::new(&options.temporary)
        .map_err(|source| ErrorKind::Write { directory: options.temporary.clone(), source })
}

/// Removes the packaging, and checks that the content has what the caller reads.
fn unpack(
    path: &Path,
    options: &InputOptions,
    progress: OnProgress<'_>,
    notes: &mut Notes,
) -> Result<(PathBuf, Option<Scratch>), ErrorKind> {
    let (path, scratch) = remove_layers(path, options, progress, notes)?;
    if is_v2_backup(&path) {
        match options.subject {
            InputSubject::Keys | InputSubject::Member => return Err(ErrorKind::V2Backup),
            InputSubject::Buckets | InputSubject::RaftFiles => {
                notes.warnings.push(format!("the input {V2_BACKUP}"))
            }
        }
    }
    Ok((separate_snapshot(path, options.subject, notes), scratch))
}

/// Keeps the WAL from a snapshot that was copied over a member's database. Returns the path to read.
fn separate_snapshot(path: PathBuf, subject: InputSubject, notes: &mut Notes) -> PathBuf {
    let Some(member) = member_of(&path) else { return path };
    let is_directory = path.is_dir();
    let file = if is_directory { member.join(layout::DATABASE_IN_MEMBER) } else { path.clone() };
    match subject {
        InputSubject::Keys if has_valid_hash(&file) => {
            let text = "the member's database is a snapshot, so no WAL is applied to it";
            notes.warnings.push(text.to_owned());
            notes.rejects_wal = true;
            notes.is_narrowed = is_directory;
            file
        }
        InputSubject::Member if is_directory && has_valid_hash(&file) => {
            let text = "the member's database is a snapshot, and etcd would apply the WAL to it; \
                to get the snapshot's keys, restore it instead";
            notes.warnings.push(text.to_owned());
            path
        }
        _ => path,
    }
}

fn remove_layers(
    path: &Path,
    options: &InputOptions,
    progress: OnProgress<'_>,
    notes: &mut Notes,
) -> Result<(PathBuf, Option<Scratch>), ErrorKind> {
    let Some(mut source) = Source::open(path, options)? else { return Ok((path.to_owned(), None)) };
    let scratch = new_scratch(options, progress)?;
    let normalize = |path: &Path| relative_path(path).ok_or(ErrorKind::NoSuchEntry(path.into()));
    let mut selection = options.select.as_deref().map(normalize).transpose()?;
    // The path of the current archive inside the outer ones.
    let mut nested = PathBuf::new();
    for depth in 0..MAX_DEPTH {
        let wanted = selection.clone().unwrap_or_default();
        let mut extractor = Extractor::new(&scratch, depth, &wanted, options, progress);
        let entry = match source.extract(&mut extractor, options)? {
            Some(file) => file,
            None => {
                let entry = choose(&extractor, selection.as_deref(), &nested, options.subject)?;
                if extractor.files.contains(&entry)
                    && is_v2_backup(&extractor.root.join(entry.with_file_name(layout::MEMBER)))
                {
                    let file = entry.display();
                    notes.warnings.push(format!(
                        "reading {file}; the `member` directory beside it {V2_BACKUP}"
                    ));
                }
                let deltas = gardener::omitted_deltas(&entry, &extractor.deltas);
                notes.add_deltas(deltas, wanted.starts_with(&entry));
                let rest = wanted.strip_prefix(&entry).ok();
                selection = rest.filter(|rest| !rest.as_os_str().is_empty()).map(PathBuf::from);
                nested.push(&entry);
                entry
            }
        };
        // Collecting the components drops the trailing slash that an empty entry leaves.
        let path: PathBuf = extractor.root.join(entry).components().collect();
        match Source::open(&path, options)? {
            Some(inner) => source = inner,
            None => return Ok((path, Some(scratch))),
        }
    }
    Err(ErrorKind::TooDeep(MAX_DEPTH))
}

/// Something that has to be unpacked or copied before it can be read.
enum Source {
    Zip(File),
    /// `name` is the file name for the content, unless that is a tar archive.
    Stream {
        file: File,
        name: PathBuf,
    },
}

impl Source {
    /// Returns `None` if the readers can use `path` as it is.
    fn open(path: &Path, options: &InputOptions) -> Result<Option<Self>, ErrorKind> {
        if is_stdin(path) {
            if io::stdin().is_terminal() {
                return Err(ErrorKind::Terminal);
            }
            let file = io::stdin().as_fd().try_clone_to_owned()?.into();
            return Ok(Some(Self::Stream { file, name: "stdin".into() }));
        }
        if is_inherited_pipe(path) {
            return Ok(Some(Self::Stream { file: File::open(path)?, name: "pipe".into() }));
        }
        if !path.is_file() {
            return Ok(None);
        }
        let Ok((format, _)) = File::open(path).and_then(peek) else { return Ok(None) };
        if options.accepts_json && format.is_json() {
            return Ok(None);
        }
        match format {
            Format::Database | Format::Other => Ok(None),
            Format::Foreign(foreign) => Err(ErrorKind::Foreign(foreign)),
            Format::Zip => Ok(Some(Self::Zip(File::open(path)?))),
            Format::Age | Format::Gzip | Format::Zstd | Format::Xz | Format::Tar => {
                Ok(Some(Self::Stream { file: File::open(path)?, name: unpacked_name(path) }))
            }
        }
    }

    /// Removes one layer. Returns the name of the result if it is one file and not an archive's tree.
    fn extract(
        self,
        extractor: &mut Extractor<'_>,
        options: &InputOptions,
    ) -> Result<Option<PathBuf>, ErrorKind> {
        let (file, name) = match self {
            Self::Zip(file) => return extract_zip(file, extractor).map(|()| None),
            Self::Stream { file, name } => (file, name),
        };
        let stream = match peek(ProgressReader::new(file, extractor.progress))? {
            (Format::Age, stream) => decompress(options.identities.decrypt(stream)?)?,
            (_, stream) => decompress(stream)?,
        };
        let (format, mut stream) = peek(stream)?;
        match format {
            Format::Foreign(foreign) if !(options.accepts_json && format.is_json()) => {
                Err(ErrorKind::Foreign(foreign))
            }
            Format::Tar => extract_tar(&mut stream, extractor).map(|()| None),
            _ => {
                let mut stream = signature::check(stream, name.clone(), options)?;
                match extractor.write_file(&name, &mut stream)? {
                    0 => Err(ErrorKind::Empty),
                    _ => Ok(Some(name)),
                }
            }
        }
    }
}

fn is_stdin(path: &Path) -> bool {
    path.as_os_str() == "-"
}

/// Matches `<(command)` and `/dev/stdin`. Opening any other named pipe could block forever.
fn is_inherited_pipe(path: &Path) -> bool {
    ["/dev/fd", "/dev/stdin", "/proc/self/fd"].iter().any(|prefix| path.starts_with(prefix))
        && path.metadata().is_ok_and(|metadata| metadata.file_type().is_fifo())
}

/// Drops the packaging suffixes. The rest matters, because `db` and segment names carry meaning.
fn unpacked_name(path: &Path) -> PathBuf {
    let is_encrypted = path.extension().is_some_and(|suffix| suffix == "age");
    let path = match path.file_stem() {
        Some(stem) if is_encrypted => Path::new(stem),
        _ => path,
    };
    let name = match path.extension().and_then(|suffix| suffix.to_str()) {
        Some("gz" | "gzip" | "zst" | "zstd" | "xz") => path.file_stem(),
        _ => path.file_name(),
    };
    name.and_then(|name| Path::new(name).file_name()).map_or("input".into(), PathBuf::from)
}

/// Reports how much of a file has been read.
pub(super) struct ProgressReader<'a> {
    file: File,
    done: u64,
    total: Option<u64>,
    progress: OnProgress<'a>,
}

impl<'a> ProgressReader<'a> {
    pub(super) fn new(file: File, progress: OnProgress<'a>) -> Self {
        let total = file.metadata().ok().filter(|found| found.is_file()).map(|found| found.len());
        Self { file, done: 0, total, progress }
    }
}

impl Read for ProgressReader<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.file.read(buffer)?;
        self.done += count as u64;
        match (self.progress)(self.done, self.total) {
            ControlFlow::Continue(()) => Ok(count),
            ControlFlow::Break(()) => Err(io::Error::other(ErrorKind::Cancelled)),
        }
    }
}

impl Seek for ProgressReader<'_> {
    fn seek(&mut self, position: SeekFrom) -> io::Result<u64> {
        self.file.seek(position)
    }
}
