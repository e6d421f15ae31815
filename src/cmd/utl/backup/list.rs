//! `backup list` and `backup verify`, which print the same report.

use std::io::{self, Write};
use std::time::Duration;

use super::command::{SourceArgs, VerifyArgs, keyring, with_progress};
use crate::backup::{BackupListing, BackupTime};
use crate::base::text::duration::parse_age;
use crate::cmd::analysis::{SummaryFormat, count};
use crate::cmd::output::{escape_controls, humanize};
use crate::cmd::utl::UtlContext;
use crate::cmd::{Error, Exit};

#[derive(Debug, clap::Args)]
pub(super) struct ListArgs {
    /// Check only the newest chain, and exit with code 1 unless it was up to date this recently
    #[arg(long, value_name = "period", value_parser = parse_age)]
    max_age: Option<Duration>,
    /// Exit with code 1 after a gap, a change of history, a damaged chain or an overdue snapshot
    #[arg(long)]
    strict: bool,
    /// Apply --strict only to this last period, such as 24h
    #[arg(long, value_name = "period", value_parser = parse_age)]
    since: Option<Duration>,
    #[command(flatten)]
    source: SourceArgs,
}

pub(super) fn list(
    args: &ListArgs,
    format: SummaryFormat,
    context: &mut UtlContext,
) -> Result<Exit, Error> {
    if args.since.is_some() && !args.strict {
        return Err(Error::usage("--since needs --strict"));
    }
    let is_brief = args.max_age.is_some();
    let backup = if is_brief { args.source.open_newest()? } else { args.source.open()? };
    let now = BackupTime::now();
    let list = |_: &dyn Fn(u64, u64)| if is_brief { backup.list_briefly() } else { backup.list() };
    let mut listing = with_progress(context, "listing", list)?;
    if args.strict {
        listing.check_incidents(args.since.map(|period| now.minus(period)));
    }
    if let Some(max_age) = args.max_age {
        listing.check_age(max_age, now);
    }
    report(&listing, format, context)
}

pub(super) fn verify(
    args: &VerifyArgs,
    format: SummaryFormat,
    context: &mut UtlContext,
) -> Result<Exit, Error> {
    let backup = args.open()?;
    let temporary = &context.reader.opening.temporary;
    let listing = with_progress(context, "verifying", |progress| {
        backup.verify(&keyring(context), temporary, progress)
    })?;
    report(&listing, format, context)
}

fn report(
    listing: &BackupListing,
    format: SummaryFormat,
    context: &mut UtlContext,
) -> Result<Exit, Error> {
    format.write(listing, &mut context.out, write_text)?;
    Ok(if listing.problems.is_empty() { Exit::Success } else { Exit::Error })
}

fn write_text(listing: &BackupListing, out: &mut dyn Write) -> io::Result<()> {
    for chain in &listing.chains {
        if let Some([first, last]) = chain.gap_before {
            writeln!(out, "gap: revisions {first} to {last} cannot be restored\n")?;
        }
        let Some(range) = &chain.restorable else {
            writeln!(out, "{} cannot be restored\n", chain.name)?;
            continue;
        };
        writeln!(
            out,
            "{} ({}, {})",
            chain.name,
            escape_controls(&chain.reason),
            humanize(chain.size_bytes)
        )?;
        writeln!(out, "  revisions  {} to {}", range.first_revision, range.last_revision)?;
        writeln!(out, "  times      {} to {}", range.first_time, range.last_time)?;
        if let Some(oldest) = chain.oldest_revision.filter(|it| *it < range.first_revision) {
            let last = range.first_revision - 1;
            writeln!(out, "  earlier    revisions {oldest} to {last}, without times")?;
        }
        writeln!(out, "  data       {}", describe_data(Some(chain.encrypted)))?;
        if let Some(digest) = &chain.recipients_digest {
            writeln!(out, "  recipients {digest:.16}")?;
        }
        if chain.checksums_only {
            writeln!(out, "  hashes     not checked: no identity decrypts this chain")?;
        }
        for period in &chain.imprecise {
            let first = period.first_revision;
            let last = period.last_revision;
            writeln!(
                out,
                "  imprecise  {} to {} (revisions {first} to {last})",
                period.first_time, period.last_time
            )?;
        }
        if let Some(hashes) = &chain.hashes {
            write!(out, "  hashes     {} matched", hashes.matched)?;
            if let Some(revision) = hashes.last_revision {
                write!(out, ", up to revision {revision}")?;
            }
            if hashes.skipped > 0 {
                write!(out, "; {} not comparable", hashes.skipped)?;
            }
            writeln!(out)?;
        }
        writeln!(out)?;
    }
    for chain in &listing.unfinished {
        writeln!(out, "unfinished: {} ({})", chain.name, humanize(chain.size_bytes))?;
        writeln!(out, "  data       {}", describe_data(chain.encrypted))?;
        let state =
            if chain.abandoned { "abandoned" } else { "a recorder may still be writing it" };
        writeln!(out, "  state      {state}\n")?;
    }
    let incidents = listing.incidents.iter().map(ToString::to_string);
    for text in incidents.chain(listing.displaced.clone()) {
        if !listing.problems.contains(&text) {
            writeln!(out, "incident: {}", escape_controls(&text))?;
        }
    }
    match listing.current_at {
        Some(time) if listing.problems.is_empty() => {
            let verdict = verdict(listing);
            writeln!(out, "{verdict}. The backup was up to date at {time}.")
        }
        _ => listing.problems.iter().try_for_each(|problem| writeln!(out, "problem: {problem}")),
    }
}

fn describe_data(is_encrypted: Option<bool>) -> &'static str {
    match is_encrypted {
        Some(true) => "encrypted",
        Some(false) => "not encrypted",
        None => "unknown",
    }
}

/// Says what was checked, for a listing without problems.
fn verdict(listing: &BackupListing) -> String {
    let verified = Vec::from_iter(listing.chains.iter().flat_map(|chain| &chain.hashes));
    let locked = listing.chains.iter().filter(|chain| chain.checksums_only).count();
    if locked > 0 {
        return format!(
            "The checksums are correct, but {} could not be decrypted, replayed or compared with \
             the server's hashes; that needs --identity",
            count(locked as u64, "chain")
        );
    }
    if verified.is_empty() {
        return "No file is missing".to_owned();
    }
    match verified.iter().filter(|hashes| hashes.matched == 0).count() {
        0 => "No problems found".to_owned(),
        unproven => format!(
            "The checksums are correct, but {} could not be compared with a hash from the server",
            count(unproven as u64, "chain")
        ),
    }
}
