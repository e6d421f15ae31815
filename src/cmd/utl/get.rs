//! `ekutl get`: reads keys from a file, with the arguments and errors of `etcdctl get`.

mod print;

use std::ffi::OsString;
use std::io::Write;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

use super::Context;
use super::analysis::SourceArgs;
use crate::analysis::Selector;
use crate::analysis::seed::Verify;
use crate::cmd::analysis::{ChecksumArgs, KubernetesArgs, NO_KEY, ObjectArgs, get_hints};
use crate::cmd::compat::cobra;
use crate::cmd::{Error, ErrorKind, Exit, formats};
use crate::inspect::{self, Between, Database, GetRequest, Keys, Order, SortBy};
use crate::pb::etcdserverpb::ResponseHeader;
use crate::store;
use print::{Origin, Printer};

use crate::cmd::offline::{KeyInput, Purpose, Source};
use crate::cmd::utl::cli::reader_timeout;
use crate::pb::errors;

/// Read keys from a snapshot, a data directory or an export
///
/// The arguments are those of `ekctl get`, followed by the input. A data directory can have
/// newer writes in its WAL than in its database. --replay includes them.
#[derive(Debug, clap::Args)]
#[command(
    override_usage = "get [options] <key> [range_end] <file|data-dir>",
    after_long_help = "  ekutl get /app/ --prefix --keys-only backup.db\n  \
        ekutl get /app/logo -w raw backup.db > logo.png\n  \
        ekutl get --namespace shop --resource pods -w k8s-yaml backup.db",
    arg = reader_timeout(),
    arg = formats::of(&[
        "fields", "json", "k8s-json", "k8s-yaml", "ndjson", "protobuf", "raw", "simple", "table",
        "yaml",
    ])
)]
pub(super) struct GetArgs {
    /// Sort direction: ASCEND or DESCEND
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    order: String,
    /// Field to sort by: CREATE, KEY, MODIFY, VALUE or VERSION
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    sort_by: String,
    /// Print at most this many keys
    #[arg(long, value_name = "int", default_value = "0", hide_default_value = true)]
    limit: i64,
    /// Match every key that starts with the given key
    #[arg(long)]
    prefix: bool,
    /// Match the given key and every key after it
    #[arg(long)]
    from_key: bool,
    /// Read at this revision instead of the latest
    #[arg(long, value_name = "int", default_value = "0", hide_default_value = true)]
    rev: i64,
    /// Omit the values
    #[arg(long)]
    keys_only: bool,
    /// Print the number of matching keys
    #[arg(long)]
    count_only: bool,
    /// Print each value and a newline; -w raw prints the exact bytes
    #[arg(long)]
    print_value_only: bool,
    /// Skip keys created before this revision
    #[arg(long, value_name = "int", default_value = "0", hide_default_value = true)]
    min_create_rev: i64,
    /// Skip keys created after this revision
    #[arg(long, value_name = "int", default_value = "0", hide_default_value = true)]
    max_create_rev: i64,
    /// Skip keys last changed before this revision
    #[arg(long, value_name = "int", default_value = "0", hide_default_value = true)]
    min_mod_rev: i64,
    /// Skip keys last changed after this revision
    #[arg(long, value_name = "int", default_value = "0", hide_default_value = true)]
    max_mod_rev: i64,
    /// Show keys and values in hexadecimal
    #[arg(long)]
    hex: bool,
    /// Apply the data directory's WAL in memory first
    #[arg(long, help_heading = cobra::NATIVE_ONLY)]
    replay: bool,
    /// WAL directory, if it is outside the data directory
    #[arg(long, value_name = "string", help_heading = cobra::NATIVE_ONLY)]
    wal_dir: Option<PathBuf>,
    /// Show deleted keys with their last value
    #[arg(long, help_heading = cobra::NATIVE_ONLY)]
    deleted: bool,
    /// With --deleted, also search the WAL for values that were compacted
    #[arg(long, help_heading = cobra::NATIVE_ONLY)]
    from_wal: bool,
    /// Exit with 7 if no key matches
    #[arg(long, help_heading = cobra::NATIVE_ONLY)]
    strict: bool,
    #[command(flatten)]
    objects: ObjectArgs,
    #[command(flatten)]
    checksum: ChecksumArgs,
    #[command(flatten)]
    kubernetes: KubernetesArgs,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &GetArgs, context: &mut Context) -> Result<(), Error> {
    if let [_, end, _] = &args.args[..] {
        get_hints::file_as_range_end(end, "get reads one file; `ekutl diff` compares two");
    }
    if !read(args, context)? && args.strict {
        return Err(Error::new(NO_KEY).with_exit(Exit::Conflict));
    }
    Ok(get_hints::suggest_decoding(&mut context.out)?)
}

fn selector(args: &GetArgs) -> Result<Option<Selector>, Error> {
    let keys = args.args.split_last().map_or(&[][..], |(_, keys)| keys);
    args.objects.selector(keys, args.prefix, args.from_key).map_err(Error::usage)
}

/// Prints the keys, and returns whether any was found.
fn read(args: &GetArgs, context: &mut Context) -> Result<bool, Error> {
    let printer = Printer::new(args, selector(args)?, context)?;
    let (request, file) = request(args)?;
    let verify = args.checksum.verify(Verify::IfHeader);
    let input = match args.replay || args.from_wal {
        true => context.reader.database(file).map(KeyInput::Database),
        false => KeyInput::open(file, verify, &context.reader),
    };
    let input = input.map_err(|failure| match failure {
        _ if *failure.kind() == ErrorKind::NoInput && Path::new(&args.args[0]).exists() => {
            failure.hint("the file is the last argument: `ekutl get KEY FILE`")
        }
        failure => failure,
    })?;
    let path = match input {
        KeyInput::Database(path) => path,
        file => {
            let source = SourceArgs::new(false);
            return source.read(
                &file,
                args.rev.max(0),
                Purpose::Inspect,
                context,
                |keys, context| {
                    let header =
                        ResponseHeader { revision: keys.source().revision(), ..Default::default() };
                    printer.print_source(keys.source(), &request, header, &mut context.out)
                },
            );
        }
    };
    let source = Source { path: &path, wal_dir: args.wal_dir.as_deref() };
    if args.from_wal {
        super::analysis::check_from_wal(args.deleted, args.rev)?;
        return source.read_wal_history(context, |history, context| {
            printer.print_from_wal(history, &request, &mut context.out)
        });
    }
    if args.replay {
        let replayed = source.replay(Purpose::Inspect, &context.reader)?;
        let store::Replayed { cluster_id, member_id, term, .. } = replayed;
        let origin = Origin { cluster_id, member_id, term: Some(term) };
        return printer.print(&Database::of(&*replayed.image)?, &request, origin, &mut context.out);
    }
    let print = |database: &Database<'_>, out: &mut dyn Write| {
        let beyond = source.unapplied(database);
        let ids = beyond.as_ref().and_then(|beyond| beyond.metadata).unwrap_or_default();
        let origin = Origin { cluster_id: ids.cluster_id, member_id: ids.node_id, term: None };
        printer.print(database, &request, origin, out).map(|found| (found, beyond))
    };
    let is_small = request.count_only || matches!(request.keys, Keys::One(_));
    let (found, beyond) = if is_small && !args.objects.is_set() {
        // A small result is buffered, which avoids copying a database that is in use.
        let mut buffer = Vec::new();
        let result = inspect::with_database(&path, &context.reader.opening, |database| {
            buffer.clear();
            print(database, &mut buffer)
        })?;
        context.out.write_all(&buffer)?;
        result
    } else {
        inspect::with_steady_database(&path, &context.reader.opening, |db| {
            print(db, &mut context.out)
        })?
    };
    context.out.flush()?;
    source.suggest_replay(beyond, &context.reader);
    Ok(found)
}

/// Builds the request and returns the file argument. The checks follow etcdctl's order.
fn request(args: &GetArgs) -> Result<(GetRequest, &OsString), Error> {
    let bad = |text: &str| Err(Error::usage(text));
    let Some((file, keys)) =
        args.args.split_last().filter(|(_, keys)| !keys.is_empty() || args.objects.is_set())
    else {
        return bad("get command needs a key, an optional range_end, and a file or data directory");
    };
    if args.prefix && args.from_key {
        return bad("`--prefix` and `--from-key` cannot be set at the same time, choose one");
    }
    if args.keys_only && args.count_only {
        return bad("`--keys-only` and `--count-only` cannot be set at the same time, choose one");
    }
    let key = keys.first().map_or(&[][..], |key| key.as_bytes());
    let no_key =
        key.is_empty() && !keys.is_empty() && !args.prefix && !args.from_key && keys.len() <= 2;
    let keys = match keys.get(1..).unwrap_or_default() {
        [] => keys_of(args, key),
        [_, ..] if args.prefix || args.from_key => {
            return bad(
                "too many arguments, only accept one argument when `--prefix` or `--from-key` is set",
            );
        }
        [end] => Keys::of_request(key, end.as_bytes()),
        [_, ..] => return bad("get command takes at most a key, a range_end and a file"),
    };
    let unknown =
        |what: &str, text: &str| Error::with(Exit::Unsupported, format!("bad sort {what} {text}"));
    let order = match &args.order.to_uppercase()[..] {
        "" => Order::Unsaid,
        "ASCEND" => Order::Ascending,
        "DESCEND" => Order::Descending,
        _ => return Err(unknown("order", &args.order)),
    };
    let sort_by = match &args.sort_by.to_uppercase()[..] {
        "" | "KEY" => SortBy::Key,
        "CREATE" => SortBy::Create,
        "MODIFY" => SortBy::Modified,
        "VALUE" => SortBy::Value,
        "VERSION" => SortBy::Version,
        _ => return Err(unknown("target", &args.sort_by)),
    };
    let created = between("CreateRev", args.min_create_rev, args.max_create_rev)?;
    let modified = between("ModRev", args.min_mod_rev, args.max_mod_rev)?;
    if no_key {
        // Use the error and exit code that a server would cause.
        return Err(Error::new(errors::EMPTY_KEY));
    }
    let request = GetRequest {
        keys,
        revision: args.rev,
        limit: args.limit,
        sort_by,
        order,
        keys_only: args.keys_only,
        count_only: args.count_only,
        created,
        modified,
    };
    Ok((request, file))
}

fn keys_of(args: &GetArgs, key: &[u8]) -> Keys {
    // As in etcdctl, an empty key starts at `\0`. This also hides the row with an empty key that a
    // restore with `--bump-revision` leaves.
    if key.is_empty() {
        Keys::From(vec![0])
    } else if args.prefix {
        Keys::prefix(key)
    } else if args.from_key {
        Keys::From(key.to_vec())
    } else {
        Keys::One(key.to_vec())
    }
}

/// Builds a revision filter. As in etcdctl, a bound applies only if it is positive.
fn between(name: &str, least: i64, most: i64) -> Result<Between, Error> {
    if most > 0 && least > most {
        let text = format!("getMin{name}(={least}) > getMax{name}(={most})");
        return Err(Error::with(Exit::Unsupported, text));
    }
    Ok(Between { least: least.max(0), most: most.max(0) })
}
