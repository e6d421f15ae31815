//! The flags that both `get` commands take from etcdctl, and the request that they describe.

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStringExt;
use std::path::Path;

use crate::cmd::analysis::escape;
use crate::cmd::output::permission::prefix_end;
use crate::cmd::{Error, Exit};
use crate::format::input::is_backup;
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::etcdserverpb::range_request::{SortOrder, SortTarget};

#[derive(Debug, clap::Args)]
pub(crate) struct RangeArgs {
    /// Sort direction: ASCEND (default) or DESCEND
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    order: String,
    /// Field to sort on: KEY, VALUE, VERSION, CREATE or MODIFY
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    sort_by: String,
    /// Return at most this many keys
    #[arg(long, value_name = "int", default_value = "0", hide_default_value = true)]
    limit: i64,
    /// Read every key that starts with the given key
    #[arg(long)]
    pub(crate) prefix: bool,
    /// Read from the given key to the end of the key space
    #[arg(long)]
    pub(crate) from_key: bool,
    /// Read at this revision instead of the latest
    #[arg(long, value_name = "int", default_value = "0", hide_default_value = true)]
    pub(crate) rev: i64,
    /// Omit the values
    #[arg(long)]
    pub(crate) keys_only: bool,
    /// Print the number of matching keys
    #[arg(long)]
    pub(crate) count_only: bool,
    /// Print each value and a newline; -w raw prints the exact bytes
    #[arg(long)]
    pub(crate) print_value_only: bool,
    /// Skip keys created before this revision
    #[arg(long, value_name = "int", default_value = "0", hide_default_value = true)]
    #[arg(hide_short_help = true)]
    min_create_rev: i64,
    /// Skip keys created after this revision
    #[arg(long, value_name = "int", default_value = "0", hide_default_value = true)]
    #[arg(hide_short_help = true)]
    max_create_rev: i64,
    /// Skip keys last modified before this revision
    #[arg(long, value_name = "int", default_value = "0", hide_default_value = true)]
    #[arg(hide_short_help = true)]
    min_mod_rev: i64,
    /// Skip keys last modified after this revision
    #[arg(long, value_name = "int", default_value = "0", hide_default_value = true)]
    #[arg(hide_short_help = true)]
    max_mod_rev: i64,
}

impl RangeArgs {
    /// Builds the request for a key and an optional range end. No key selects all keys.
    ///
    /// These flags are validated in the same order as in etcdctl.
    pub(crate) fn request(&self, keys: &[OsString]) -> Result<RangeRequest, Error> {
        exclude(self.prefix, self.from_key)?;
        if self.keys_only && self.count_only {
            return Err(Error::usage(
                "`--keys-only` and `--count-only` cannot be set at the same time, choose one",
            ));
        }
        let (key, range_end) = if keys.is_empty() {
            (vec![0], vec![0])
        } else {
            range_of(keys, self.prefix, self.from_key)?
        };
        let bad = |what: &str, text: &str| {
            Error::with(Exit::Unsupported, format!("bad sort {what} {text}"))
        };
        let order = match self.order.to_uppercase().as_str() {
            "ASCEND" => SortOrder::Ascend,
            "DESCEND" => SortOrder::Descend,
            "" => SortOrder::None,
            _ => return Err(bad("order", &self.order)),
        };
        let target = match self.sort_by.to_uppercase().as_str() {
            "CREATE" => SortTarget::Create,
            "KEY" | "" => SortTarget::Key,
            "MODIFY" => SortTarget::Mod,
            "VALUE" => SortTarget::Value,
            "VERSION" => SortTarget::Version,
            _ => return Err(bad("target", &self.sort_by)),
        };
        // Keys are already in ascending order. An explicit sort makes the server read the whole
        // range first.
        let order = match (target, order) {
            (SortTarget::Key, SortOrder::Ascend) => SortOrder::None,
            (_, order) => order,
        };
        let (min_create_revision, max_create_revision) =
            revision_bounds("Create", self.min_create_rev, self.max_create_rev)?;
        let (min_mod_revision, max_mod_revision) =
            revision_bounds("Mod", self.min_mod_rev, self.max_mod_rev)?;
        Ok(RangeRequest {
            key: key.into(),
            range_end: range_end.into(),
            limit: self.limit,
            revision: self.rev.max(0),
            sort_order: order as i32,
            sort_target: target as i32,
            serializable: false,
            keys_only: self.keys_only,
            count_only: self.count_only,
            min_mod_revision,
            max_mod_revision,
            min_create_revision,
            max_create_revision,
        })
    }
}

/// Checks a pair of revision filters, and replaces a negative one with 0.
fn revision_bounds(name: &str, min: i64, max: i64) -> Result<(i64, i64), Error> {
    if max > 0 && min > max {
        let text = format!("getMin{name}Rev(={min}) > getMax{name}Rev(={max})");
        return Err(Error::with(Exit::Unsupported, text));
    }
    Ok((min.max(0), max.max(0)))
}

/// Gives a sort a direction. Without one, etcd applies the limit first, and sorts only those keys.
pub(crate) fn sort_before_limit(mut request: RangeRequest) -> RangeRequest {
    let is_sorted = request.sort_target() != SortTarget::Key;
    if is_sorted && request.limit > 0 && request.sort_order() == SortOrder::None {
        request.set_sort_order(SortOrder::Ascend);
    }
    request
}

/// Fails if the end of a range names a backup, or another path that `is_suspect` accepts.
pub(crate) fn reject_file_as_range_end(
    start: &OsStr,
    end: &OsStr,
    is_suspect: fn(&Path) -> bool,
) -> Result<(), Error> {
    let path = Path::new(end);
    // Two keys of one directory, such as /etc/a and /etc/hosts, can be paths by coincidence.
    let are_siblings = path.is_absolute() && path.parent() == Path::new(start).parent();
    if is_backup(path) || (is_suspect(path) && !are_siblings) {
        let kind = if path.is_dir() { "directory" } else { "file" };
        let end = escape(end.as_encoded_bytes());
        return Err(Error::usage(format!(
            "{end} is a {kind}, but would be the end of a key range"
        )));
    }
    Ok(())
}

/// Returns the hint for `--prefix A --prefix B`, where the flag is a switch and has no value.
pub(crate) fn prefixes_hint(args: &[OsString], prefix: bool) -> Option<&'static str> {
    (prefix && args.len() > 1).then_some("to select several prefixes, write --prefix=P for each")
}

/// Returns the key and range end that the arguments, `--prefix` and `--from-key` select.
pub(crate) fn range_of(
    args: &[OsString],
    prefix: bool,
    from_key: bool,
) -> Result<(Vec<u8>, Vec<u8>), Error> {
    let key = args[0].clone().into_vec();
    if args.len() > 1 {
        if prefix || from_key {
            return Err(Error::usage(
                "too many arguments, only accept one argument when `--prefix` or `--from-key` \
                 is set",
            )
            .hints(prefixes_hint(args, prefix)));
        }
        return Ok((key, args[1].clone().into_vec()));
    }
    if !prefix && !from_key {
        return Ok((key, Vec::new()));
    }
    if key.is_empty() {
        return Ok((vec![0], vec![0]));
    }
    let end = if prefix { prefix_end(&key) } else { vec![0] };
    Ok((key, end))
}

/// `--prefix` and `--from-key` cannot be used together.
pub(crate) fn exclude(prefix: bool, from_key: bool) -> Result<(), Error> {
    if prefix && from_key {
        return Err(Error::usage(
            "`--prefix` and `--from-key` cannot be set at the same time, choose one",
        ));
    }
    Ok(())
}
