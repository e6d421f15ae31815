//! Parses the flags of `ek-dump-logs`. Compatibility mode follows Go's `flag` package, which stops
//! at the first positional argument. Native mode accepts flags anywhere.

use std::ffi::{OsStr, OsString};
use std::fmt::Write as _;
use std::ops::ControlFlow;
use std::os::unix::ffi::OsStrExt;
use std::path::PathBuf;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{ArgAction, CommandFactory, Parser, ValueEnum};

use crate::base::go;
use crate::base::go::args::GoArgs;
use crate::base::go::flags::NumError;
use crate::cmd::analysis::KubernetesPrinter;
use crate::cmd::dump_db::kubernetes::DecodeArgs;
use crate::cmd::input::InputArgs;
use crate::cmd::output::Encoding;
use crate::cmd::output::{help, warn};
use crate::cmd::parser::{EMPTY_PREFIX, with_switches};
use crate::cmd::{Exit, Mode};
use crate::inspect::logs::{Entry, KeyFilter, Wanted};
use crate::pb::mask::mask_request;

/// The default of `--entry-type`.
pub(super) const DEFAULT_TYPES: &str = "Normal,ConfigChange";

const SHOW_SECRETS: &str = "Show passwords, their hashes and tokens, and with --k8s Secret data";

/// Print the entries of an etcd write-ahead log
///
/// The input is never modified, and its server may be running. The output starts after the newest
/// .snap file unless a flag selects other entries.
#[derive(Debug, Parser)]
#[command(name = "ek-dump-logs", version, disable_version_flag = true)]
#[command(override_usage = NATIVE_USAGE, after_help = EXAMPLES)]
#[command(mut_arg("show_secrets", |arg| arg.help(SHOW_SECRETS)))]
// Remove the heading of the shared flags, which only the cobra-style tools interpret.
#[command(mut_args = |arg| arg.help_heading(None::<&str>))]
pub(crate) struct Cli {
    /// Data directory, .wal or .snap file, an archive of one, or - for stdin
    #[arg(value_name = "DATA_DIR|FILE", required_unless_present = "wal_dir")]
    data_dir: Option<PathBuf>,
    /// Read the WAL from this directory
    ///
    /// Without a data directory, the output starts at the first entry.
    #[arg(long, value_name = "DIR")]
    wal_dir: Option<PathBuf>,
    /// Start after this .snap file instead of the newest
    #[arg(long, value_name = "NAME", requires = "data_dir")]
    start_snap: Option<OsString>,
    /// Start after this index, or at it with --raw
    #[arg(long, value_name = "INDEX", value_parser = uint)]
    start_index: Option<u64>,
    /// Stop before this index
    #[arg(long, value_name = "INDEX", value_parser = uint)]
    end_index: Option<u64>,
    /// Show only these comma-separated entry types
    ///
    /// The types are ConfigChange, Normal, Request, InternalRaftRequest, IRRRange, IRRPut,
    /// IRRDeleteRange, IRRTxn, IRRCompaction, IRRLeaseGrant, IRRLeaseRevoke and IRRLeaseCheckpoint.
    /// An operation that `-w table` prints, such as Put or MemberAdd, is also a type. The default
    /// is Normal,ConfigChange.
    #[arg(long, value_name = "TYPES")]
    entry_type: Option<OsString>,
    /// Decode each entry with this program
    ///
    /// The program reads one line of hexadecimal per entry, and replies with `status|text`.
    #[arg(long, value_name = "COMMAND", hide_short_help = true)]
    stream_decoder: Option<OsString>,
    /// Show records as written, including overwritten ones
    #[arg(long, value_parser = boolean, num_args = 0..=1, require_equals = true,
        default_missing_value = "true", default_value = "false", action = ArgAction::Set,
        hide_possible_values = true, hide_default_value = true)]
    raw: bool,
    /// Show every record with its offset and state, and any damage
    ///
    /// An entry is committed, uncommitted, overridden by a later entry, or unread because etcd
    /// stops before it. The commit index is written after the entry, so the last write of a running
    /// or killed server appears as uncommitted.
    #[arg(long, conflicts_with_all = ["raw", "start_snap", "stream_decoder"])]
    all: bool,
    /// Show every frame with its length, padding and CRC
    #[arg(long, conflicts_with_all = ["raw", "all", "start_snap", "start_index", "end_index",
        "entry_type", "stream_decoder", "from", "to", "last", "key", "prefix"])]
    frames: bool,
    /// Show only the last N of the selected entries
    #[arg(long, value_name = "N", value_parser = uint, conflicts_with = "raw")]
    last: Option<u64>,
    /// Show entries from this index on
    #[arg(long, value_name = "INDEX", value_parser = uint, conflicts_with = "raw")]
    from: Option<u64>,
    /// Show entries up to this index
    #[arg(long, value_name = "INDEX", value_parser = uint, conflicts_with = "raw")]
    to: Option<u64>,
    /// Show entries that read or write this key
    #[arg(long, value_name = "KEY", conflicts_with_all = ["raw", "prefix"])]
    key: Option<OsString>,
    /// Show entries that read or write keys with this prefix
    #[arg(long, value_name = "KEY", conflicts_with = "raw")]
    prefix: Option<OsString>,
    /// Output format
    ///
    /// `table` has one readable line per entry, and shows each value only by its size. `json` and
    /// `ndjson` have one object per line. Keys and values are base64 in `json`, and text in `ndjson`.
    #[arg(short = 'w', short_alias = 'o', long, value_name = "FORMAT", default_value = "simple",
        conflicts_with_all = ["raw", "stream_decoder"])]
    write_out: Format,
    /// Read files with pread instead of mapping them
    #[arg(long, hide_short_help = true)]
    no_mmap: bool,
    /// When to use color (default: auto, which colors only a terminal)
    #[arg(long, value_name = "auto|always|never", overrides_with = "color")]
    #[arg(hide_possible_values = true, hide_short_help = true)]
    color: Option<clap::ColorChoice>,
    #[command(flatten)]
    kubernetes: DecodeArgs,
    #[command(flatten)]
    input: InputArgs,
    /// Print version
    #[arg(short = 'V', short_alias = 'v', long, action = ArgAction::Version)]
    version: Option<bool>,
}

const EXAMPLES: &str = "\
Examples:
  ek-dump-logs /var/lib/etcd -w table
  ek-dump-logs --key /app/config member.tar.gz
  ek-dump-logs --all -w json 0000000000000003-0000000000001a2b.wal
  source <(ek-dump-logs completion bash)";

const NATIVE_USAGE: &str =
    "ek-dump-logs [OPTIONS] <DATA_DIR|FILE>\n       ek-dump-logs [OPTIONS] --wal-dir <DIR>";

fn uint(text: &str) -> Result<u64, String> {
    go::flags::uint(text.as_bytes(), 0)
}

fn boolean(text: &str) -> Result<bool, String> {
    go::flags::boolean(text.as_bytes())
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub(super) enum Format {
    #[default]
    #[value(alias = "text")]
    Simple,
    Json,
    Ndjson,
    Table,
}

impl Format {
    pub(super) fn encoding(self) -> Encoding {
        if self == Self::Ndjson { Encoding::Plain } else { Encoding::Etcd }
    }

    pub(super) fn is_json(self) -> bool {
        matches!(self, Self::Json | Self::Ndjson)
    }
}

/// The parsed options, in either mode.
#[derive(Debug, Default)]
pub(super) struct Options {
    /// If this is `None`, `wal_dir` is set.
    pub(super) data_dir: Option<PathBuf>,
    pub(super) wal_dir: Option<PathBuf>,
    pub(super) start_snap: Option<OsString>,
    pub(super) start_index: Option<u64>,
    pub(super) end_index: Option<u64>,
    pub(super) entry_type: Option<OsString>,
    pub(super) stream_decoder: Option<OsString>,
    pub(super) raw: bool,
    pub(super) all: bool,
    pub(super) frames: bool,
    pub(super) last: Option<u64>,
    pub(super) from: Option<u64>,
    pub(super) to: Option<u64>,
    pub(super) key: Option<OsString>,
    pub(super) prefix: Option<OsString>,
    pub(super) format: Format,
    pub(super) no_mmap: bool,
    pub(super) input: InputArgs,
    pub(super) kubernetes: Option<KubernetesPrinter>,
    /// Whether passwords, password hashes and tokens are replaced. etcd-dump-logs prints them.
    pub(super) masks_secrets: bool,
    /// Whether stdout is a terminal.
    pub(super) terminal: bool,
}

impl Options {
    pub(super) fn types(&self) -> &[u8] {
        self.entry_type.as_deref().map_or(DEFAULT_TYPES.as_bytes(), OsStr::as_bytes)
    }

    /// Calls `write` with the entry, in which any secrets are masked.
    pub(super) fn with_masked(&self, entry: &Entry<'_>, write: impl FnOnce(&Entry<'_>)) {
        if self.masks_secrets
            && let Some(masked) = mask_request(entry.data())
        {
            write(&Entry { data: Some(&masked), ..*entry });
        } else {
            write(entry);
        }
    }

    /// Returns whether to search the whole log, because a filter is set and no start is given.
    pub(super) fn anywhere(&self) -> bool {
        let filtered = self.from.is_some()
            || self.to.is_some()
            || self.last.is_some()
            || self.end_index.is_some()
            || self.key.is_some()
            || self.prefix.is_some();
        let start = self.start_index.is_some() || self.start_snap.is_some();
        (filtered || self.data_dir.is_none()) && !start
    }

    /// Returns the filter on indexes and keys.
    pub(super) fn wanted(&self) -> Wanted {
        let last = self.end_index.map(|end| end.saturating_sub(1));
        let to = [self.to, last].into_iter().flatten().min();
        // An end of 0 selects nothing, because indexes start at 1.
        let indexes = if self.from.is_some() || to.is_some() {
            Some(self.from.unwrap_or(1)..=to.unwrap_or(u64::MAX))
        } else {
            None
        };
        let keys = match (&self.key, &self.prefix) {
            (Some(key), _) => Some(KeyFilter::key(key.as_bytes())),
            (None, Some(prefix)) => Some(KeyFilter::prefix(prefix.as_bytes())),
            (None, None) => None,
        };
        Wanted { indexes, keys }
    }
}

pub(super) enum Parsed {
    Options(Box<Options>),
    /// A help page or a usage error to print.
    Message {
        stdout: String,
        stderr: String,
        exit: Exit,
    },
}

pub(super) fn parse(mode: Mode, name: &OsStr, args: &[OsString]) -> Parsed {
    match mode {
        Mode::Native => parse_native(args),
        Mode::Compat => parse_go(&name.to_string_lossy(), args),
    }
}

fn parse_native(args: &[OsString]) -> Parsed {
    let name = OsString::from("ek-dump-logs");
    let mut args: Vec<OsString> = args.iter().map(with_two_dashes).collect();
    // Accept `help` and `version` as the other tools do, unless a file has that name.
    if let [word] = &mut args[..]
        && (word == "help" || word == "version")
        && !std::path::Path::new(word).exists()
    {
        let flag = OsString::from("--");
        *word = [flag.as_os_str(), word.as_os_str()].into_iter().collect();
    }
    let is_short_help =
        args.iter().any(|word| word == "-h") && !args.iter().any(|word| word == "--help");
    let with_two_dashes = Vec::from_iter(std::iter::once(name).chain(args));
    let cli = match Cli::try_parse_from(&with_two_dashes) {
        Ok(cli) => cli,
        Err(message) => {
            if message.use_stderr() {
                return usage_error(&describe_problem(&message));
            }
            // The page shows `--raw` as a switch, although the parser also accepts `--raw=false`.
            let shown = with_switches(Cli::command()).try_get_matches_from(with_two_dashes);
            let page = shown.err().filter(|shown| !shown.use_stderr()).unwrap_or(message);
            let page = page.render().to_string();
            let stdout = if is_short_help { help::short(&page) } else { page };
            return Parsed::Message { stdout, stderr: String::new(), exit: Exit::Success };
        }
    };
    Mode::Native.choose_color(cli.color);
    let kubernetes = match cli.kubernetes.printer_for_log() {
        Ok(Some(_)) if cli.raw || cli.stream_decoder.is_some() => {
            return usage_error("--k8s cannot be used with --raw or --stream-decoder");
        }
        Ok(printer) => printer,
        Err(error) => return usage_error(&error),
    };
    let options = Options {
        kubernetes,
        masks_secrets: !cli.kubernetes.shows_secrets(),
        input: cli.input,
        data_dir: cli.data_dir,
        wal_dir: cli.wal_dir,
        start_snap: cli.start_snap,
        start_index: cli.start_index,
        end_index: cli.end_index,
        entry_type: cli.entry_type,
        stream_decoder: cli.stream_decoder,
        raw: cli.raw,
        all: cli.all,
        frames: cli.frames,
        last: cli.last,
        from: cli.from,
        to: cli.to,
        key: cli.key,
        prefix: cli.prefix,
        format: cli.write_out,
        no_mmap: cli.no_mmap,
        terminal: false,
    };
    if let (Some(from), Some(to)) = (options.from, options.to)
        && from > to
    {
        return usage_error(&format!("--from {from} is greater than --to {to}"));
    }
    if options.start_snap.is_some() && options.start_index.is_some() {
        return usage_error("--start-snap and --start-index cannot be used together");
    }
    if options.last == Some(0) {
        return usage_error("--last must be at least 1");
    }
    if options.kubernetes.is_some() && (options.format == Format::Table || options.frames) {
        return usage_error("--k8s cannot be used with -w table or --frames, which show no values");
    }
    if options.raw && conflicts_with_raw(&options) {
        return usage_error(
            "--raw cannot be used with --start-snap, --entry-type or --stream-decoder",
        );
    }
    warn_about_empty_filters(&options);
    Parsed::Options(Box::new(options))
}

fn warn_about_empty_filters(options: &Options) {
    for (value, warning) in [
        (&options.prefix, EMPTY_PREFIX),
        (&options.key, "--key has an empty value"),
        (&options.entry_type, "--entry-type has an empty value"),
    ] {
        if value.as_ref().is_some_and(|value| value.is_empty()) {
            warn(warning);
        }
    }
}

/// Formats a usage error as the other tools do.
fn usage_error(what: &str) -> Parsed {
    let stderr =
        format!("Error: {what}\n\nUsage: {NATIVE_USAGE}\n\nFor more, try 'ek-dump-logs --help'.\n");
    Parsed::Message { stdout: String::new(), stderr, exit: Exit::Error }
}

/// Rewords a clap error in pflag's style.
fn describe_problem(message: &clap::Error) -> String {
    let text = |kind| match message.get(kind) {
        Some(ContextValue::String(text)) => text.clone(),
        Some(ContextValue::Strings(texts)) => texts.join(", "),
        _ => String::new(),
    };
    let flags = |kind| flag_names(&text(kind));
    let given = text(ContextKind::InvalidArg);
    let value = text(ContextKind::InvalidValue);
    match message.kind() {
        ErrorKind::UnknownArgument if given.starts_with("--") => format!("unknown flag: {given}"),
        ErrorKind::UnknownArgument if given.starts_with('-') => {
            format!("unknown shorthand flag: {given}")
        }
        ErrorKind::UnknownArgument => format!("accepts 1 arg(s), received another: {given:?}"),
        ErrorKind::MissingRequiredArgument => "accepts 1 arg(s), received 0".to_owned(),
        ErrorKind::InvalidValue if value.is_empty() => match flags(ContextKind::InvalidArg) {
            flag if flag.is_empty() => "accepts 1 arg(s), received an empty one".to_owned(),
            flag => format!("flag needs an argument: {flag}"),
        },
        ErrorKind::InvalidValue | ErrorKind::ValueValidation => {
            let known = text(ContextKind::ValidValue);
            let why = std::error::Error::source(message)
                .map_or_else(|| format!("expected one of {known}"), ToString::to_string);
            let flag = flags(ContextKind::InvalidArg);
            format!("invalid argument {value:?} for \"{flag}\" flag: {why}")
        }
        ErrorKind::ArgumentConflict => {
            let one = flags(ContextKind::InvalidArg);
            let other = flags(ContextKind::PriorArg);
            if one == other {
                format!("{one} is given more than once")
            } else {
                format!("{one} cannot be used with {other}")
            }
        }
        _ => {
            let text = message.render().to_string();
            let line = text.lines().next().unwrap_or_default();
            line.strip_prefix("error: ").unwrap_or(line).to_owned()
        }
    }
}

/// Reduces `--start-index <INDEX>` to the flag name, for each flag in `usage`.
fn flag_names(usage: &str) -> String {
    let flags = usage.split(' ').filter(|word| word.starts_with('-'));
    let names = flags.map(|flag| flag.split(['=', '[', ',']).next().unwrap_or_default());
    names.collect::<Vec<_>>().join(", ")
}

/// Returns whether a flag is set that does not apply to a raw dump.
fn conflicts_with_raw(options: &Options) -> bool {
    options.start_snap.is_some()
        || options.types() != DEFAULT_TYPES.as_bytes()
        || options.stream_decoder.is_some()
}

/// Converts `-wal-dir=x` to `--wal-dir=x`. Anything but a known long flag is unchanged.
fn with_two_dashes(arg: &OsString) -> OsString {
    let bytes = arg.as_bytes();
    let name = bytes.split(|&byte| byte == b'=').next().unwrap_or_default();
    match name {
        [b'-', rest @ ..] if rest.len() > 1 && FLAGS.iter().any(|f| f.0.as_bytes() == rest) => {
            let mut dashed = OsString::from("-");
            dashed.push(arg);
            dashed
        }
        _ => arg.clone(),
    }
}

/// The value type of a flag in compatibility mode.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Text,
    Uint,
    Bool,
}

/// The flags of compatibility mode. `-end-index` comes from etcd 3.7, and the flags after it are
/// etcdkit's. [`USAGE`] omits both.
const FLAGS: [(&str, Kind); 15] = [
    ("entry-type", Kind::Text),
    ("raw", Kind::Bool),
    ("start-index", Kind::Uint),
    ("start-snap", Kind::Text),
    ("stream-decoder", Kind::Text),
    ("wal-dir", Kind::Text),
    ("end-index", Kind::Uint),
    ("all", Kind::Bool),
    ("from", Kind::Uint),
    ("to", Kind::Uint),
    ("key", Kind::Text),
    ("prefix", Kind::Text),
    ("write-out", Kind::Text),
    ("w", Kind::Text),
    ("no-mmap", Kind::Bool),
];

/// The flag list that follows `Usage of <name>:` in compatibility mode.
const USAGE: &str = r#"  -entry-type string
    	Show only these comma-separated entry types:
    	ConfigChange, Normal, Request, InternalRaftRequest,
    	IRRRange, IRRPut, IRRDeleteRange, IRRTxn,
    	IRRCompaction, IRRLeaseGrant, IRRLeaseRevoke, IRRLeaseCheckpoint (default "Normal,ConfigChange")
  -raw
    	Show records as written, including overwritten ones
  -start-index uint
    	Start after this index, or at it with -raw
  -start-snap string
    	Start after this .snap file instead of the newest
  -stream-decoder string
    	Decode each entry with this program. It reads one line of
    	hexadecimal per entry, and replies with "status|text"
  -wal-dir string
    	Read the WAL from this directory
"#;

/// Parses as Go's `flag` package does.
fn parse_go(name: &str, args: &[OsString]) -> Parsed {
    let usage = |complaint: String, exit| Parsed::Message {
        stdout: String::new(),
        stderr: format!("{complaint}Usage of {name}:\n{USAGE}"),
        exit,
    };
    let mut options = Options::default();
    let mut args = GoArgs(args);
    match read_go_flags(&mut args, &mut options) {
        Ok(ControlFlow::Continue(())) => {}
        Ok(ControlFlow::Break(())) => return usage(String::new(), Exit::Success),
        Err(message) => return usage(message + "\n", Exit::CannotTell),
    }
    match check_go_args(&mut options, args.0) {
        Ok(()) => Parsed::Options(Box::new(options)),
        Err(message) => {
            let stderr = super::errors::fatal(&message);
            Parsed::Message { stdout: String::new(), stderr, exit: Exit::Error }
        }
    }
}

/// Reads the flags into `options`. Returns `Break` if one of them requests help.
fn read_go_flags(args: &mut GoArgs<'_>, options: &mut Options) -> Result<ControlFlow<()>, String> {
    while let Some(flag) = args.next_flag()? {
        let (name, is_bool) = match FLAGS.iter().find(|(name, _)| *name == flag.name) {
            Some(&(name, kind)) => (name, kind == Kind::Bool),
            None if matches!(&*flag.name, "h" | "help") => return Ok(ControlFlow::Break(())),
            None => return Err(go::args::undefined(&flag.name)),
        };
        let value = args.value(&flag, is_bool)?;
        set(options, name, OsStr::from_bytes(value))
            .map_err(|error| go::args::invalid(name, is_bool, value, error))?;
    }
    Ok(ControlFlow::Continue(()))
}

/// Applies etcd-dump-logs' checks on the combination of arguments.
fn check_go_args(options: &mut Options, rest: &[OsString]) -> Result<(), String> {
    let [data_dir] = rest else {
        let mut list = String::new();
        for (place, arg) in rest.iter().enumerate() {
            let space = if place == 0 { "" } else { " " };
            write!(list, "{space}{}", arg.to_string_lossy()).expect("writing to a string");
        }
        return Err(format!("Must provide data-dir argument (got [{list}])"));
    };
    options.data_dir = Some(data_dir.into());
    // etcd-dump-logs treats an empty value as unset.
    options.start_snap.take_if(|name| name.is_empty());
    options.stream_decoder.take_if(|command| command.is_empty());
    options.wal_dir.take_if(|folder| folder.as_os_str().is_empty());
    if options.start_snap.is_some() && options.start_index.is_some_and(|index| index != 0) {
        return Err("start-snap and start-index flags cannot be used together.".to_owned());
    }
    if options.raw && conflicts_with_raw(options) {
        let what =
            "Flags --entry-type, --stream-decoder, --entrytype not supported in the RAW mode.";
        return Err(what.to_owned());
    }
    Ok(())
}

/// Sets a flag that takes a value. The error uses Go's text.
fn set(options: &mut Options, flag: &str, value: &OsStr) -> Result<(), &'static str> {
    let number = || {
        go::flags::magnitude(value.as_bytes(), 0).map_err(|error| match error {
            NumError::Range => "value out of range",
            NumError::Syntax => "parse error",
        })
    };
    let boolean = || go::flags::boolean(value.as_bytes()).map_err(|_| "parse error");
    match flag {
        "raw" => options.raw = boolean()?,
        "all" => options.all = boolean()?,
        "no-mmap" => options.no_mmap = boolean()?,
        "entry-type" => options.entry_type = Some(value.to_owned()),
        "start-snap" => options.start_snap = Some(value.to_owned()),
        "stream-decoder" => options.stream_decoder = Some(value.to_owned()),
        "wal-dir" => options.wal_dir = Some(value.into()),
        "start-index" => options.start_index = Some(number()?),
        "end-index" => options.end_index = Some(number()?),
        "from" => options.from = Some(number()?),
        "to" => options.to = Some(number()?),
        "key" => options.key = Some(value.to_owned()),
        "prefix" => options.prefix = Some(value.to_owned()),
        _ => {
            options.format = match value.as_bytes() {
                b"simple" => Format::Simple,
                b"json" => Format::Json,
                _ => return Err("parse error"),
            };
        }
    }
    Ok(())
}
