//! Runs the stages of a salvage in order.

use std::path::Path;

use super::assemble::Assembly;
use super::hidden_keys::{self, ShortTree};
use super::report::Weight;
use super::{
    RevisionRange, SalvageReport, history, output, problems, repair, uncommitted, verdict,
};
use crate::base::disk::parent_of;
use crate::base::release::READABLE;
use crate::base::text::count;
use crate::format::data_dir::layout;
use crate::format::schema::{Bucket, Version};
use crate::inspect::restored::member_around;
use crate::inspect::{Unapplied, UnappliedCount, UnappliedError, unapplied};
use crate::recovery::buckets::Buckets;
use crate::recovery::database::DatabaseDistrust;
use crate::recovery::rows::gaps;
use crate::recovery::sources::CombinedSources;
use crate::recovery::span::{Span, UNBOUNDED, union};
use crate::recovery::timeline::{Journal, Timeline, TimelineReplay, solve};
use crate::recovery::{Error, RecoveryInput, SalvageBase, v2_keys};

#[derive(Debug, Default)]
pub(crate) struct SalvageOptions {
    pub(crate) bases: Vec<SalvageBase>,
    /// Recovers the keys as of this revision. Users and roles are always the newest ones, so that
    /// going back in time never restores a revoked permission.
    pub(crate) to_revision: Option<i64>,
    /// `None` leaves out the writes that are not known to be committed, and counts them as a loss.
    pub(crate) include_uncommitted: Option<bool>,
    /// The patch release that wrote the WAL. A few permission checks depend on it.
    pub(crate) etcd_version: Option<Version>,
}

impl SalvageOptions {
    /// Parses a patch release such as `3.6.14` or `v3.6.14`.
    pub(crate) fn parse_release(text: &str) -> Option<Version> {
        let version = Version::parse(text.strip_prefix('v').unwrap_or(text))?;
        READABLE.contains(&version).then_some(version)
    }
}

/// Decides whether a reading of the sources is good enough to be written.
#[derive(Clone, Copy)]
enum Accept<'a> {
    If(&'a dyn Fn(&Timeline<'_>) -> bool),
    /// The reading must find the keys that the input's tree hides.
    Over(&'a ShortTree, DatabaseDistrust),
}

/// Writes everything that is recoverable from `input` to a new snapshot at `out`.
pub(crate) fn salvage(
    input: RecoveryInput<'_>,
    out: &Path,
    options: &SalvageOptions,
) -> Result<SalvageReport, Error> {
    salvage_with(input, out, options, |_, _| Ok(()))
}

/// Like [`salvage`], but `edit` can change or reject the result before it is written.
///
/// A reading of the sources distrusts some part of the databases, and then replays the WAL. This
/// function tries these readings in order, and writes the first one that is accepted:
///
/// | Step | Distrusts | Accepted if |
/// |---|---|---|
/// | 1 | Nothing | [`is_whole`] |
/// | 2 | Each of [`hidden_keys::READINGS`] | It has the keys that an outdated root page hides |
/// | 3 | Nothing | [`is_settled`] |
/// | 4 | The damaged trees | [`is_undisputed`] |
/// | 5 | All trees | [`is_exact`] |
/// | 6 | Nothing | Always, and the report names its problems |
pub(in crate::recovery) fn salvage_with(
    input: RecoveryInput<'_>,
    out: &Path,
    options: &SalvageOptions,
    edit: impl Fn(&mut Buckets, &SalvageReport) -> Result<(), Error>,
) -> Result<SalvageReport, Error> {
    let bases = options.bases.iter().map(|base| base.input(input.opening));
    for source in [input].into_iter().chain(bases) {
        output::check_destination(out, source.directory()?.as_ref())?;
    }
    let is_running = input.is_running()?;
    let attempt = |distrust, accept: Accept<'_>| {
        CombinedSources::open(input, &options.bases, distrust, options.to_revision, |sources| {
            let mut report = salvage_sources(input, sources, out, options, accept, &edit)?;
            if is_running && let Some(report) = &mut report {
                report.mark_running(options.to_revision);
            }
            Ok(report)
        })
    };
    if let Some(report) = attempt(DatabaseDistrust::None, Accept::If(&|it| is_whole(it, options)))?
    {
        return Ok(report);
    }
    if let Some(tree) = ShortTree::find(input, parent_of(out))? {
        for reading in hidden_keys::READINGS {
            if let Some(report) = unless_unusable(attempt(reading, Accept::Over(&tree, reading)))? {
                return Ok(report);
            }
        }
    }
    if let Some(report) =
        attempt(DatabaseDistrust::None, Accept::If(&|it| is_settled(it, options)))?
    {
        return Ok(report);
    }
    // Try again without the damaged trees, and then without any tree, because a tree can mix pages
    // from several commits. If the rows still contradict the WAL, the tree was not the reason.
    for (distrust, accept) in [
        (DatabaseDistrust::Damaged, Accept::If(&is_undisputed)),
        (DatabaseDistrust::All, Accept::If(&is_exact)),
    ] {
        if let Some(report) = unless_unusable(attempt(distrust, accept))? {
            return Ok(report);
        }
    }
    Ok(attempt(DatabaseDistrust::None, Accept::If(&|_| true))?.expect("every timeline is accepted"))
}

/// Returns whether the timeline is settled, and shows no sign that the tree lacks rows.
fn is_whole(found: &Timeline<'_>, options: &SalvageOptions) -> bool {
    // A base that has replaced rows can hide that the tree contradicts the WAL.
    let has_conflicts = !found.replay.journal.sources.conflicts.is_empty();
    #[cfg(test)]
    if has_conflicts {
        cov_mark::hit!(rows_contradict_the_base);
    }
    is_settled(found, options) && !found.finds_lost_rows() && !has_conflicts
}

/// Returns whether nothing suggests that a reading without some tree would be better.
fn is_settled(found: &Timeline<'_>, options: &SalvageOptions) -> bool {
    // Keep a damaged tree for `--to-rev`, because it can be the only source of an earlier revision.
    let can_drop_tree = found.has_reused_pages() && options.to_revision.is_none();
    !found.doubts_damaged_trees && !found.may_waste_a_backup() && !can_drop_tree
}

/// Returns whether the WAL agrees with the rows, and no tree has kept a backup from being used.
fn is_undisputed(found: &Timeline<'_>) -> bool {
    found.disputed_entries.is_none() && !found.may_waste_a_backup()
}

/// Only an undisputed replay of checksummed input replaces a tree that shows no damage.
fn is_exact(found: &Timeline<'_>) -> bool {
    is_undisputed(found) && found.replay.checksummed
}

/// Treats a reading that finds no keys, or that rejects a base, as one that was not accepted.
fn unless_unusable<T>(attempt: Result<Option<T>, Error>) -> Result<Option<T>, Error> {
    match attempt {
        Err(Error::OtherHistory { .. } | Error::NothingRecovered(_)) => Ok(None),
        other => other,
    }
}

/// Writes the snapshot, or returns `None` if `accept` rejects the timeline.
fn salvage_sources(
    input: RecoveryInput<'_>,
    mut sources: CombinedSources<'_>,
    out: &Path,
    options: &SalvageOptions,
    accept: Accept<'_>,
    edit: &impl Fn(&mut Buckets, &SalvageReport) -> Result<(), Error>,
) -> Result<Option<SalvageReport>, Error> {
    let mut report = start_report(input, &mut sources, options)?;
    let scratch = parent_of(out);
    let journal = Journal::read(&sources, scratch, options.etcd_version.clone())?;
    let timeline = solve(&journal)?;
    match accept {
        Accept::If(accepts) if accepts(&timeline) => {}
        Accept::Over(tree, reading) if tree.yields_to(reading, &timeline)? => {
            report.add_problem(Weight::Loss, hidden_keys::describe(reading));
            tree.name_differences(&timeline, &mut report)?;
            report.needs_bump = true;
        }
        _ => return Ok(None),
    }
    report.lacks_rows = sources.omits_database || timeline.finds_lost_rows();
    let mut buckets = timeline.replay.buckets();
    let checksummed = timeline.replay.checksummed;
    let assembly = recover(timeline, options, scratch, &mut report)?;
    drop(journal);
    let inexact_through = assembly.inexact_through;
    assembly.apply(&mut sources.table);
    let leases =
        history::settle(&mut sources.table, &sources.losses, inexact_through, &mut report)?;
    if sources.table.rows.is_empty() && !report.unverified_revisions.is_empty() && sources.damaged {
        return Err(Error::NothingRecovered(input.path.to_owned()));
    }
    buckets.set_compacted(report.compacted);
    problems::of_key_lists(&mut report);
    problems::of_bases(&sources, options.to_revision, &mut report);
    if buckets.damaged.contains(&Bucket::Lease) {
        report.add_problem(
            Weight::Metadata,
            "the lease data is incomplete, so leases may be missing or have another TTL",
        );
    }
    if !checksummed {
        problems::of_unconfirmed(input, &sources, &mut report)?;
    }
    let logs = &sources.logs.all;
    if options.to_revision.is_some() || !report.is_complete() {
        repair::restore_leases(&mut buckets, leases, logs, &mut report)?;
    }
    if sources.buckets.auth_enabled() && buckets.auth_is_damaged() {
        buckets.set_auth_enabled(true);
    }
    repair::repair_auth(&mut buckets, logs, &mut report)?;
    repair::repair_metadata(&mut buckets, sources.last_index, &mut report);
    edit(&mut buckets, &report)?;
    [report.leases, report.users, report.roles] =
        [Bucket::Lease, Bucket::AuthUsers, Bucket::AuthRoles]
            .map(|bucket| buckets.get(bucket).len());
    report.auth_enabled = buckets.auth_enabled();
    // Ask for a revision bump if the keys may differ. Otherwise, a client that resumes its watch
    // would never learn that its cached keys differ.
    report.needs_bump |= report.may_differ();
    output::write_snapshot(&sources.table, &buckets, out)?;
    Ok(Some(report))
}

/// Reports what is known before the replay, and decides about the uncommitted entries.
fn start_report(
    input: RecoveryInput<'_>,
    sources: &mut CombinedSources<'_>,
    options: &SalvageOptions,
) -> Result<SalvageReport, Error> {
    let mut report = SalvageReport::default();
    report.notes.clone_from(&sources.notes);
    for text in &sources.problems {
        report.add_problem(Weight::Conflict, text);
    }
    if let Some(log) = sources.logs.all.first() {
        report.omitted_v2_keys = v2_keys::count(log)?;
    }
    if report.omitted_v2_keys > 0 {
        report.notes.push(v2_keys::describe("salvage", report.omitted_v2_keys));
    }
    if options.to_revision.is_none() {
        check_wal_beside(input.path, sources.last_index, &mut report);
    }
    // Uncommitted writes come after every revision that can be recovered without them.
    let is_included = options.include_uncommitted == Some(true);
    if is_included || options.to_revision.is_none() {
        report.uncommitted_writes = uncommitted::list(sources)?;
    }
    if is_included {
        report.uncommitted_writes.included = true;
        sources.include_uncommitted();
    } else if let count @ 1.. = report.uncommitted_writes.count
        && options.include_uncommitted.is_none()
    {
        report.add_problem(
            Weight::Loss,
            format!(
                "writes left out because the cluster is not known to have committed them: {count}; \
             they may have been acknowledged, so pass --include-uncommitted if no other member has \
             newer data"
            ),
        );
    }
    Ok(report)
}

/// Reports the writes that are left out if `file` is the database of a member.
///
/// `last_index` is the last entry that the sources reflect.
fn check_wal_beside(file: &Path, last_index: u64, report: &mut SalvageReport) {
    let Some(member) = member_around(file) else { return };
    // The StatefulSet of etcd's manual keeps the WAL beside `member`.
    let places = [member.join(layout::WAL_NAME), member.with_file_name(layout::WAL_NAME)];
    for wal in places {
        let Some(Unapplied { ahead, .. }) = unapplied(&member, Some(&wal), last_index) else {
            return;
        };
        let found = match ahead {
            Err(UnappliedError::NoLog { .. }) => continue,
            Ok(UnappliedCount { entries: 0, .. }) | Err(UnappliedError::Ends { .. }) => return,
            Ok(UnappliedCount { entries, .. }) => {
                format!("has {} beyond it", count(entries, "entry"))
            }
            Err(error) => format!("may go beyond it ({error})"),
        };
        report.has_unread_wal = true;
        let text = format!("the WAL next to the database was not used, and {found}");
        return report.add_problem(Weight::Loss, text);
    }
    // A member that has applied entries has a WAL somewhere, or has lost it.
    if last_index > 0 {
        report.has_unread_wal = true;
        let text = "no WAL is next to the database, so the last writes may be missing; if etcd \
            has a --wal-dir, salvage needs that flag too";
        report.add_problem(Weight::Loss, text);
    }
}

/// Decides the state of every key.
fn recover(
    mut timeline: Timeline<'_>,
    options: &SalvageOptions,
    scratch: &Path,
    report: &mut SalvageReport,
) -> Result<Assembly, Error> {
    let sources = timeline.replay.journal.sources;
    let left_out = report.uncommitted_writes.count > 0 && !report.uncommitted_writes.included;
    if options.to_revision.is_some()
        || left_out
        || sources.end_problem.is_some()
        || timeline.replay.now.high > timeline.replay.revision()
    {
        report.needs_bump = true;
        report.notes.push(
            "clients may have seen a higher revision; if they cache or watch keys, as Kubernetes \
             does, restore with --bump-revision and --mark-compacted"
                .into(),
        );
    }
    report.compacted = timeline.replay.compacted.min(timeline.replay.revision());
    match options.to_revision {
        Some(revision) => {
            let oldest = check_revision(&timeline.replay, revision)?;
            if revision < report.compacted {
                report.compacted = oldest;
            }
            timeline = timeline.rewind(revision)?;
        }
        None => {
            report.may_end_early =
                left_out || report.has_unread_wal || sources.end_problem.is_some();
            if let Some(text) = &sources.end_problem {
                report.add_problem(Weight::Loss, text);
            }
        }
    }
    let replay = &timeline.replay;
    report.revision = replay.revision();
    report.missing_revisions = missing_revisions(replay, report.compacted);
    problems::of_timeline(&timeline, report);
    let verdicts = verdict::decide(replay)?;
    verdict::name_keys(&timeline, &verdicts, report)?;
    report.possibly_outdated_keys = verdict::count_unproven(replay, &verdicts, report)?;
    Assembly::new(replay, &verdicts, report.compacted, scratch)
}

/// Fails unless the sources hold `revision`. Returns how far back their history goes from there.
fn check_revision(replay: &TimelineReplay<'_>, revision: i64) -> Result<i64, Error> {
    let coverage = &replay.journal.coverage;
    let oldest_before = |limit: i64| {
        let spans = replay.unlogged_revisions().map(|span| span.intersect(Span::at_most(limit)));
        let horizons = spans.flat_map(|span| coverage.pieces(span)).map(|piece| piece.1);
        horizons.filter(|horizon| *horizon < UNBOUNDED).max().unwrap_or(0)
    };
    let (oldest, newest) = (oldest_before(revision), replay.revision());
    if (oldest..=newest).contains(&revision) {
        return Ok(oldest);
    }
    Err(Error::RevisionUnavailable {
        wanted: revision,
        oldest: oldest_before(newest).max(1),
        newest,
    })
}

/// Returns the revisions above `compacted` that existed, and that no database and no WAL has.
fn missing_revisions(replay: &TimelineReplay<'_>, compacted: i64) -> Vec<RevisionRange> {
    let rows = &replay.journal.sources.table.rows;
    let after_last = Span::at_least(rows.last().map_or(1, |row| row.main).max(compacted) + 1);
    let unlogged = union(replay.proven_unlogged_revisions());
    // A gap starts just after a row, whose revision need not have had more rows.
    let lacking = gaps(rows, compacted).into_iter().map(|gap| {
        let first = if gap.start.sub > 0 { gap.start.main + 1 } else { gap.start.main };
        Span { low: first.min(gap.end.main), ..Span::overlapping(&gap) }
    });
    let missing = lacking.chain([after_last]).flat_map(|span| span.parts_of(&unlogged));
    missing.map(|span| RevisionRange { from: span.low, to: Some(span.high) }).collect()
}
