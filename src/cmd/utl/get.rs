//! `ekutl get`: reads keys from a file, with the arguments and errors of `etcdctl get`.

mod print;

use std::ffi::OsString;
use std::io::Write;
use std::path::{Path, PathBuf};

use super::UtlContext;
use super::analysis::explain_order;
use crate::cmd::analysis::{ChecksumArgs, KubernetesArgs, get_hints};
use crate::cmd::offline::{CheckArgs, KeyInput};
use crate::cmd::parser;
use crate::cmd::selection::{KeyArgs, RangeArgs, reject_file_as_range_end, sort_before_limit};
use crate::cmd::utl::cli::reader_timeout;
use crate::cmd::{Error, formats};
use crate::format::input::is_backup;
use crate::inspect::restored::member_around;
use crate::inspect::{self, GetRequest, Keys};
use crate::keys::analysis::KeySelector;
use crate::keys::key_file::seed::Verify;
use crate::pb::errors;
use crate::pb::etcdserverpb::ResponseHeader;
use crate::recovery::WalUse;
use print::{Origin, Printer};

/// Read keys from a snapshot, a data directory or an export
///
/// The arguments are those of `ekctl get`, followed by the input.
#[derive(Debug, clap::Args)]
#[command(
    override_usage = "get [options] <key> [range_end] <file|data-dir>",
    after_long_help = "  ekutl get /app/ --prefix --keys-only backup.db\n  \
        ekutl get /app/logo -w raw backup.db > logo.png\n  \
        ekutl get --namespace shop --resource pods -w k8s-yaml backup.db",
    arg = reader_timeout(),
    arg = formats::keys()
)]
pub(super) struct GetArgs {
    #[command(flatten)]
    range: RangeArgs,
    /// Show keys and values in hexadecimal
    #[arg(long)]
    hex: bool,
    /// WAL directory, if it is outside the data directory
    #[arg(long, value_name = "string", help_heading = parser::NATIVE_ONLY)]
    wal_dir: Option<PathBuf>,
    /// Show deleted keys with their last value
    #[arg(long, help_heading = parser::NATIVE_ONLY)]
    deleted: bool,
    /// With --deleted, also search the WAL for values that were compacted
    #[arg(long, help_heading = parser::NATIVE_ONLY)]
    from_wal: bool,
    /// Exit with 7 if no key matches, or if an --exact-key is missing
    #[arg(long, help_heading = parser::NATIVE_ONLY)]
    strict: bool,
    #[command(flatten)]
    checks: CheckArgs,
    #[command(flatten)]
    keys: KeyArgs,
    #[command(flatten)]
    checksum: ChecksumArgs,
    #[command(flatten)]
    kubernetes: KubernetesArgs,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &GetArgs, context: &mut UtlContext) -> Result<(), Error> {
    expect_one_input(args)?;
    if let [start, end, _] = &args.args[..] {
        reject_file_as_range_end(start, end, std::path::Path::is_file)
            .map_err(|error| error.hint("get reads only one file; `ekutl diff` compares two"))?;
    }
    if !read(args, context)? && args.strict {
        return Err(args.keys.strict_error());
    }
    Ok(get_hints::suggest_decoding(&mut context.out)?)
}

/// Rejects a backup before the last argument, which would be taken for a key.
fn expect_one_input(args: &GetArgs) -> Result<(), Error> {
    // Without a selection flag, the first argument is certainly meant as a key.
    let first = if args.keys.is_set() { 0 } else { 1 };
    let others = args.args.get(first..args.args.len().saturating_sub(1)).unwrap_or_default();
    let Some(other) = others.iter().map(Path::new).find(|other| is_backup(other)) else {
        return Ok(());
    };
    let text = format!("get reads only one input, and {} is another one", other.display());
    Err(Error::usage(text).hint(
        "run it once for each, as in `for f in *.db; do echo \"$f\"; ekutl get KEY \"$f\"; done`",
    ))
}

fn selector(args: &GetArgs) -> Result<Option<KeySelector>, Error> {
    let keys = args.args.split_last().map_or(&[][..], |(_, keys)| keys);
    args.keys.selector(keys, args.range.prefix, args.range.from_key)
}

/// Prints the keys, and returns whether any was found.
fn read(args: &GetArgs, context: &mut UtlContext) -> Result<bool, Error> {
    let printer = Printer::new(args, selector(args)?, context)?;
    let (request, file) = request(args)?;
    let verify = args.checksum.verify(Verify::IfHeader);
    let wal_dir = args.wal_dir.as_deref();
    let input = if args.from_wal {
        context.reader.source(file, wal_dir).map(KeyInput::Database)
    } else {
        KeyInput::open(file, wal_dir, verify, &context.reader)
    };
    let input = input.map_err(|failure| explain_order(failure, &args.args, "get KEY"))?;
    let input = match input {
        KeyInput::Database(input) => input,
        file => {
            return file.read(args.checks, args.range.rev.max(0), context, |keys, context| {
                let header =
                    ResponseHeader { revision: keys.source().revision(), ..Default::default() };
                printer.print_source(keys.source(), &request, header, &mut context.out)
            });
        }
    };
    if args.from_wal {
        super::analysis::check_from_wal(args.deleted, args.range.rev)?;
        return input.open_wal_history(
            args.checks,
            WalUse::Changes,
            context,
            |history, context| printer.print_from_wal(history, &request, &mut context.out),
        );
    }
    let source = input.open_source(args.checks.checks(), &context.reader)?;
    let origin = match source.replayed() {
        Some(it) => {
            Origin { cluster_id: it.cluster_id, member_id: it.member_id, term: Some(it.term) }
        }
        None => {
            let member = member_around(input.path());
            let ids =
                inspect::logged_ids(member.as_deref().unwrap_or(input.path()), input.wal_dir());
            Origin { cluster_id: ids.cluster_id, member_id: ids.node_id, term: None }
        }
    };
    let opening = &context.reader.opening;
    let is_small = request.count_only || matches!(request.keys, Keys::One(_));
    if !is_small || args.keys.is_set() || source.replayed().is_some() {
        let out = &mut context.out;
        return source.with_database(opening, |db| printer.print(db, &request, origin, out));
    }
    // A small result is buffered, which avoids copying a database that is in use.
    let mut buffer = Vec::new();
    let found = inspect::with_database(input.path(), opening, |database| {
        buffer.clear();
        printer.print(database, &request, origin, &mut buffer)
    })?;
    context.out.write_all(&buffer)?;
    Ok(found)
}

/// Builds the request and returns the file argument.
fn request(args: &GetArgs) -> Result<(GetRequest, &OsString), Error> {
    let bad = |text: &str| Err(Error::usage(text));
    let Some((file, keys)) =
        args.args.split_last().filter(|(_, keys)| !keys.is_empty() || args.keys.is_set())
    else {
        let text = "get command needs a key, an optional range_end, and a file or data directory";
        return Err(get_hints::missing_key(Error::usage(text), &args.range));
    };
    // A selector includes the arguments, so its request covers all keys.
    let request = args.range.request(if args.keys.is_set() { &[] } else { keys })?;
    if keys.len() > 2 {
        return bad("get command takes at most a key, a range_end and a file");
    }
    if request.key.is_empty() {
        // Use the error and exit code that a server would cause.
        return Err(get_hints::empty_key(Error::new(errors::EMPTY_KEY)));
    }
    Ok((GetRequest::of(&sort_before_limit(request)), file))
}
