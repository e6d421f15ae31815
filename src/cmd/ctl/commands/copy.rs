//! `cp` and `mv`: copy or rename a key or a prefix.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;

use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::quote;
use crate::cmd::analysis::{escape, get_hints};
use crate::cmd::ctl::bulk::{Ask, BulkArgs, BulkRun, UndoCommand, name_permission, needs_force};
use crate::cmd::ctl::findings::Findings;
use crate::cmd::ctl::session::{CtlContext, CtlSession};
use crate::cmd::output::warn;
use crate::cmd::parser::{NATIVE_ONLY, PREFIX_SOURCE};
use crate::cmd::selection::{CandidateKeys, ObjectArgs, PatternArgs};
use crate::cmd::{Error, Progress, formats};
use crate::keys::analysis::{Fetch, KeySelector, KeySource, NO_PROGRESS, Patterns};
use crate::ops::edit::{CopyOptions, Goal, plan_copy};

#[derive(Debug, clap::Args)]
#[command(
    after_help = "Keys keep their leases. No concurrent change is overwritten or deleted.\n\n\
                        The exit code is 7 if keys were skipped because the destination exists, \
                        another client changed them, or the change is unsafe.",
    arg = formats::summary()
)]
pub(crate) struct CopyArgs {
    /// Treat the source and the destination as prefixes
    #[arg(long)]
    prefix: bool,
    /// The values of --prefix=P, which come before the other arguments
    #[arg(long = PREFIX_SOURCE, value_name = "string", hide = true, help_heading = NATIVE_ONLY)]
    leading_prefixes: Vec<OsString>,
    #[command(flatten)]
    patterns: PatternArgs,
    /// Replace destinations that exist with another value or lease
    #[arg(long)]
    overwrite: bool,
    /// Write the destinations without leases, so that they never expire
    #[arg(long)]
    ignore_leases: bool,
    #[command(flatten)]
    bulk: BulkArgs,
    /// Accept Kubernetes objects, an empty destination, or a final slash on only one name
    #[arg(long)]
    force: bool,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Operation {
    Copy,
    Move,
}

impl CopyArgs {
    fn options<'a>(
        &'a self,
        operation: Operation,
        patterns: &'a Patterns,
    ) -> Result<CopyOptions<'a>, Error> {
        let names = Vec::from_iter(self.leading_prefixes.iter().chain(&self.args));
        let [from, to] = names[..] else {
            return Err(Error::usage("give one source and one destination"));
        };
        if from == to {
            return Err(Error::usage("the source and the destination are the same"));
        }
        // Reject an empty prefix, so that an unset variable cannot select every key.
        if self.leading_prefixes.iter().any(|prefix| prefix.is_empty()) {
            return Err(Error::usage("--prefix= must not be empty"));
        }
        let prefix = self.prefix || !self.leading_prefixes.is_empty();
        if !prefix && (from.is_empty() || to.is_empty()) {
            return Err(Error::usage("a key must not be empty"));
        }
        Ok(CopyOptions {
            from: from.as_bytes(),
            to: to.as_bytes(),
            prefix,
            patterns,
            delete_sources: operation == Operation::Move,
            overwrite: self.overwrite,
            allow_kubernetes: self.force,
            ignore_leases: self.ignore_leases,
        })
    }
}

pub(crate) fn run(
    args: &CopyArgs,
    operation: Operation,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let patterns = args.patterns.parse().map_err(Error::usage)?;
    let options = args.options(operation, &patterns)?;
    args.bulk.check()?;
    let [from, to] = options.selectors();
    let needed = match operation {
        Operation::Copy => {
            format!("cp needs read permission for {from}, and read and write permission for {to}")
        }
        Operation::Move => format!("mv needs read and write permission for both {from} and {to}"),
    };
    copy(args, operation, options, context).map_err(|failure| name_permission(failure, &needed))
}

/// Describes new names that the user probably does not expect. A slash has no special meaning in a key.
fn describe_odd_names(options: CopyOptions<'_>) -> Option<Diagnostic> {
    let CopyOptions { from, to, prefix, .. } = options;
    if to.is_empty() {
        let from = escape(from);
        let text = format!("the destination is empty, so the key {from}NAME becomes the key NAME");
        return Some(needs_force(text));
    }
    if from.ends_with(b"/") == to.ends_with(b"/") {
        return None;
    }
    let from = escape(from);
    let to = escape(to);
    let with_slash = |name: &str| quote(&format!("{}/", name.strip_suffix('/').unwrap_or(name)));
    let arguments = if prefix || from.ends_with('/') {
        format!("--prefix {} {}", with_slash(&from), with_slash(&to))
    } else {
        let name = from.rsplit('/').next().unwrap_or_default();
        format!("{} {}", quote(&from), quote(&format!("{to}{name}")))
    };
    // In `user:`, the colon already separates the levels.
    let lacks_separator = from.ends_with(char::is_alphanumeric);
    let rest = match (prefix, lacks_separator) {
        (false, _) => "",
        (true, false) => "NAME",
        (true, true) => "/NAME",
    };
    let mut finding = needs_force(format_args!(
        "only one of the names ends with a slash, so the key {from}{rest} becomes the key {to}{rest}"
    ));
    if !prefix || lacks_separator || from.ends_with('/') {
        // Suggest only the arguments, because a whole command would lack the user's other flags,
        // such as `--dry-run`.
        finding.hints.insert(0, format!("you may have meant the arguments `{arguments}`"));
    }
    Some(finding)
}

fn copy(
    args: &CopyArgs,
    operation: Operation,
    options: CopyOptions<'_>,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let session = context.connect()?;
    let [from, to] = options.selectors();
    let cluster = session.source(&from, 0)?;
    let written = options.written_keys();
    let undo = UndoCommand::new(&written, &ObjectArgs::default(), context);
    let bulk = BulkRun::new(&args.bulk, &session, &written, cluster.revision(), undo)?;
    let progress = Progress::start(context.mode, "reading");
    let plan =
        plan_copy(&cluster, options, bulk.review(), &|done, total| progress.update(done, total));
    drop(progress);
    let plan = plan.map_err(|error| bulk.explain(error))?;
    // An exclusion also applies to the destinations.
    let rename = |key: &[u8]| options.destination_of(key);
    let keys = [CandidateKeys::Live(&cluster), CandidateKeys::Renamed(&cluster, &from, &rename)];
    let mistakes = args.patterns.without_followers().check(&from, &keys)?;
    let mut findings = Findings::of_selection(mistakes);
    match describe_odd_names(options) {
        Some(finding) if args.force => findings.warn(finding.text.into()),
        Some(finding) => findings.refuse(finding),
        None => {}
    }
    if plan.summary.is_empty() {
        let is_moved = operation == Operation::Move && !cluster.is_empty_in(&to)?;
        let hint = match (is_moved, options.prefix) {
            (_, true) if args.patterns.is_set() => {
                "a glob must match the whole source key, and --exclude also applies to destinations"
            }
            (true, _) => "the destination exists, so an earlier move may have finished",
            (false, true) => "`ekctl tree` lists the prefixes",
            (false, false) => "pass --prefix to select every key that starts with it",
        };
        // An interrupted move may have written its last transaction.
        if !is_moved || args.bulk.keep_after.is_none() {
            return Err(Error::new(format!("nothing matches {from}"))
                .hint(hint)
                .hints(get_hints::glob_hint(options.from)));
        }
    }
    let (verb, title) =
        if operation == Operation::Move { ("Move", "Moved") } else { ("Copy", "Copied") };
    let ask = if options.prefix { Ask::Always } else { Ask::IfRisky };
    let destination =
        if options.to.is_empty() { "the empty prefix".into() } else { to.to_string() };
    let approved = bulk.decide(&format!("{verb} {from} to {destination}"), &plan, ask, findings)?;
    bulk.run(title, &plan, Goal::Copies(options), cluster.revision(), approved, &mut context.out)?;
    // Look for leftovers only if no key was skipped, because the source of a skipped key remains
    // anyway.
    if operation == Operation::Move && !args.bulk.dry_run && plan.summary.skipped() == 0 {
        warn_if_not_empty(options, &from, &session);
    }
    Ok(())
}

/// Reports the sources that were created during a move, so that nobody deletes them as leftovers.
fn warn_if_not_empty(options: CopyOptions<'_>, from: &KeySelector, session: &CtlSession) {
    let has_keys = session.source(from, 0).and_then(|cluster| {
        for pair in cluster.scan(from, Fetch::Keys, NO_PROGRESS)? {
            if !options.patterns.excludes(&options.destination_of(&pair?.key)) {
                return Ok(true);
            }
        }
        Ok(false)
    });
    match has_keys {
        Ok(false) => {}
        Ok(true) => warn(format_args!(
            "another client wrote to {from} during the move; those keys were not moved"
        )),
        Err(_) => warn(format_args!("cannot check whether {from} got new keys")),
    }
}
