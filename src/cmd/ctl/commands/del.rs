//! `del`: deletes a key, range or prefix.
//!
//! Under etcdctl's name, the command sends one request and never asks. Otherwise it parses its
//! arguments once, into a [`Deletion`]. [`single`] deletes its key or range, and [`selected`] deletes
//! what a scan finds if a filter narrows it.
//!
//! A new flag must take effect in both native paths and in their dry runs, or be rejected. If it
//! leaves keys out, it belongs in `Scan::is_filtered` as well as in `Scan::read`, because `del`
//! otherwise deletes whole ranges. If it selects further keys, the undo must cover them. A flag
//! that etcdctl has too belongs in `DelArgs::request_without_delay`, which `txn` also uses.
//!
//! [`selected`] finds the keys with `scan`, and asks. It then deletes whole ranges with `ranges`,
//! or single keys with `matching` if there is a pattern or `--keep-after`. With `--dry-run`, both
//! native paths stop before they ask, and `dry_run` prints the keys.

mod dry_run;
mod matching;
mod pattern;
mod ranges;
mod scan;
mod selected;
mod single;

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;
use std::time::Duration;

use crate::base::go::flags::quoted;
use crate::cmd::ctl::conditional::Condition;
use crate::cmd::ctl::confirm::is_interactive;
use crate::cmd::ctl::findings::{Approved, Consent, Findings};
use crate::cmd::ctl::session::{CtlContext, CtlSession, RpcName};
use crate::cmd::output::write_stderr;
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::selection::{KeyArgs, exclude, range_of, reject_file_as_range_end};
use crate::cmd::{Error, Exit, Mode, formats};
use crate::keys::analysis::KeySelector;
use crate::ops::analysis;
use crate::pb::errors;
use crate::pb::etcdserverpb::DeleteRangeRequest;
use pattern::Pattern;

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "del [options] <key> [range_end]",
    after_long_help = concat!(
        "  ekctl del /app/port\n",
        "  ekctl del /app/ --prefix --dry-run\n",
        "  ekctl del /app/ --prefix --match '[.]tmp$'\n",
        "  ekctl del --glob 'session:*:tmp' --exclude session:admin:\n",
        "  ekctl del --namespace shop --resource events\n",
        "  # With range_end, delete from the key up to range_end, which is kept:\n",
        "  ekctl del /logs/2024 /logs/2026 --range",
    ),
    arg = formats::deletion()
)]
pub(crate) struct DelArgs {
    /// Delete every key that starts with the given key
    #[arg(long)]
    pub prefix: bool,
    /// Also print the deleted keys and values
    #[arg(long)]
    pub prev_kv: bool,
    /// Delete from the given key to the end of the key space
    #[arg(long)]
    pub from_key: bool,
    /// Confirm that two arguments mean a range, which excludes range_end
    #[arg(long)]
    pub range: bool,
    /// With --prefix, delete only the keys that match this regular expression
    #[arg(long = "match", value_name = "regex", help_heading = NATIVE_ONLY)]
    pattern: Vec<String>,
    /// List the matching keys without deleting them
    #[arg(long, help_heading = NATIVE_ONLY)]
    pub dry_run: bool,
    /// Skip the confirmation prompt
    #[arg(long, short = 'y', help_heading = NATIVE_ONLY)]
    pub yes: bool,
    /// Delete only if the key has this mod revision; else exit 7
    #[arg(long, value_name = "int", help_heading = NATIVE_ONLY)]
    pub if_rev: Option<i64>,
    /// Do not delete a key that was written after this revision
    #[arg(long, value_name = "int", help_heading = NATIVE_ONLY)]
    keep_after: Option<i64>,
    #[command(flatten)]
    keys: KeyArgs,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

/// The time to interrupt a range deletion that lacks `--range`.
pub(super) const GRACE: Duration = Duration::from_secs(2);

const NOT_A_KEY: &str = "--if-rev applies to a single key, not a range";

const SEVERAL_KEYS: &str =
    "to delete several keys, write --exact-key before each, or select them with --glob";

/// What the arguments delete.
struct Deletion {
    /// The key or range, narrowed by the filters.
    selector: KeySelector,
    pattern: Option<Pattern>,
    condition: Option<Condition>,
    /// The request that deletes exactly those keys, if there is no filter.
    request: Option<DeleteRangeRequest>,
}

impl DelArgs {
    /// Builds the request. Like etcdctl, it warns and waits if it gets two keys without `--range`.
    pub(crate) fn request(&self) -> Result<DeleteRangeRequest, Error> {
        let request = self.request_without_delay()?;
        self.warn_and_wait();
        Ok(request)
    }

    /// Describes the range of two keys without `--range`, which the user may have meant as a list.
    fn unconfirmed_range(&self) -> Option<String> {
        if self.range {
            return None;
        }
        let [key, end] = &self.args[..] else { return None };
        let (key, end) = (quoted(key.as_bytes()), quoted(end.as_bytes()));
        Some(format!("Keys between {key} and {end} will be deleted."))
    }

    /// Warns about an unconfirmed range. Without `--yes`, it gives the user time to interrupt.
    fn warn_and_wait(&self) {
        let Some(range) = self.unconfirmed_range() else { return };
        if self.yes {
            return write_stderr(&format!(
                "Warning: {range} Pass `--range` to confirm that the two keys mean a range.\n"
            ));
        }
        write_stderr(&format!(
            "Warning: {range} Please interrupt the command within next 2 seconds to cancel. You can \
             provide `--range` flag to avoid the delay.\n"
        ));
        std::thread::sleep(GRACE);
    }

    pub(crate) fn request_without_delay(&self) -> Result<DeleteRangeRequest, Error> {
        if self.args.is_empty() || self.args.len() > 2 {
            let text =
                "del command needs one argument as key and an optional argument as range_end";
            return Err(Error::usage(text).hints((self.args.len() > 2).then_some(SEVERAL_KEYS)));
        }
        exclude(self.prefix, self.from_key)?;
        let (key, range_end) = range_of(&self.args, self.prefix, self.from_key)?;
        Ok(DeleteRangeRequest {
            key: key.into(),
            range_end: range_end.into(),
            prev_kv: self.prev_kv,
        })
    }

    fn parse(&self) -> Result<Deletion, Error> {
        let pattern = Pattern::parse(&self.pattern)?;
        self.check_selection()?;
        // Without a selection flag, the arguments must be those of etcdctl.
        let mut request =
            if self.keys.is_set() { None } else { Some(self.request_without_delay()?) };
        if pattern.is_some() || self.keep_after.is_some() {
            request = None;
        }
        if !self.range
            && let [start, end] = &self.args[..]
        {
            reject_file_as_range_end(start, end, Path::exists).map_err(|error| {
                error.hint("ekctl deletes keys in the cluster; if you mean that range, add --range")
            })?;
        }
        let condition = Condition::of(self.if_rev, false, None)?;
        if condition.is_some() && request.as_ref().is_none_or(|it| !it.range_end.is_empty()) {
            let hint = "write `del KEY --if-rev N`, with no selection flag or --keep-after";
            return Err(Error::usage(NOT_A_KEY).hints(request.is_none().then_some(hint)));
        }
        if request.as_ref().is_some_and(|request| request.key.is_empty()) {
            return Err(Error::new(errors::EMPTY_KEY));
        }
        let mut selector = self.keys.combine(&self.args, self.prefix, self.from_key)?;
        if !self.keys.objects.is_set() {
            let ranges = Vec::from_iter(selector.scopes().iter().map(analysis::range_of));
            for range in ranges {
                let root = self.keys.objects.root_of([&range.key[..], &range.range_end]);
                selector = selector.under(root.map_err(Error::usage)?);
            }
        }
        Ok(Deletion { selector, pattern, condition, request })
    }

    /// Decides about the findings. Without a question, an unconfirmed range gets its delay.
    fn decide(
        &self,
        findings: Findings,
        consent: Consent,
        question: impl FnOnce() -> Result<String, Error>,
    ) -> Result<Approved, Error> {
        let asks = findings.will_ask(consent);
        let approved = findings.decide(consent, question)?;
        if !asks {
            self.warn_and_wait();
        }
        Ok(approved)
    }

    fn consent(&self) -> Consent {
        Consent {
            force: false,
            yes: self.yes,
            writes: true,
            can_ask: is_interactive(),
            refusal: Exit::Error,
            declined: "nothing was deleted",
        }
    }

    /// Rejects the selections that an unset variable or a forgotten argument would widen.
    fn check_selection(&self) -> Result<(), Error> {
        const ALL_KEYS: &str = "to select all keys, use '' --prefix";
        if self.keys.prefixes.iter().any(|prefix| prefix.is_empty()) {
            return Err(Error::usage("--prefix= must not be empty").hint(ALL_KEYS));
        }
        if self.keys.selects() {
            return Ok(());
        }
        if self.keys.is_set() && self.args.is_empty() {
            return Err(Error::usage("--exclude needs a selection, such as --prefix=P or --glob")
                .hint(ALL_KEYS));
        }
        if !self.pattern.is_empty() && (self.args.len() != 1 || !self.prefix) {
            let hint = match self.args.len() {
                0 => "name a prefix, as in --prefix /app/; --prefix '' selects all keys",
                1 => "use --prefix to match against the keys that start with this key",
                _ => "pass one prefix, and quote the pattern so that the shell does not expand it",
            };
            return Err(Error::usage("--match needs one key with --prefix").hint(hint));
        }
        Ok(())
    }
}

pub(crate) fn run(args: &DelArgs, context: &mut CtlContext) -> Result<(), Error> {
    if context.mode == Mode::Compat {
        return run_as_etcdctl(args, context);
    }
    let deletion = args.parse()?;
    let session = connect(args, context)?;
    match &deletion.request {
        Some(request) => single::run(args, &deletion, request.clone(), &session, context),
        None => selected::run(args, &deletion, &session, context),
    }
}

fn run_as_etcdctl(args: &DelArgs, context: &mut CtlContext) -> Result<(), Error> {
    let request = args.request()?;
    // The delay does not count toward the command timeout.
    let deadline = context.deadline_from_now();
    let setup = context.configure()?;
    let session = setup.connect(&setup.globals.endpoints)?;
    let client = session.client_with_deadline(deadline);
    let response = session.run_logged(RpcName::DELETE_RANGE, client.delete_range(request))?;
    context.show(&session.output, &response)
}

fn connect(args: &DelArgs, context: &mut CtlContext) -> Result<CtlSession, Error> {
    let setup = context.configure()?;
    if args.dry_run && setup.output.hex {
        return Err(Error::with(Exit::Unsupported, "--dry-run cannot be used with --hex"));
    }
    setup.connect(&setup.globals.endpoints)
}
