//! `ekutl snapshot restore --in-place` and `--config`: replaces the data of a stopped member.

use std::path::{Path, PathBuf};
use std::time::SystemTime;

use super::job::RestoreJob;
use super::member::TargetMember;
use super::owner::NewFiles;
use super::report::{self, RestoreReport};
use super::{
    RestoreArgs, UtlContext, by_hand, command_line, forced_cluster, is_given, parse_cluster,
    remedy, target, undo,
};
use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::{quote, quote_path};
use crate::cmd::{Error, Exit, Progress};
use crate::deployment;
use crate::doctor::repair::MemberIdentity;
use crate::format::data_dir::layout;
use crate::inspect::restored::{only_member, stored_members};
use crate::inspect::{MemberFacts, MembersReport, Opening};
use crate::maintain::{
    InPlaceError, InitialCluster, OnDisk, RestoreError, Restored, Storage as _, unused_old_name,
    unused_path,
};
use crate::recovery::preflight::{
    DataContent, InPlaceTarget, MemberPaths, OldCluster, OldMember, RestoreDecision, RestoreHarm,
    RestoreRequest, TargetError, new_token,
};

/// One restore in place, before its source is open.
struct InPlace<'a> {
    args: &'a RestoreArgs,
    input: &'a Path,
    /// The separate WAL directory of the input.
    source_wal: Option<PathBuf>,
    member: &'a TargetMember,
    paths: MemberPaths<'a>,
    /// A dry run has none, so it cannot write.
    target: Option<InPlaceTarget<'a>>,
    /// How the old data is read. It never waits, because the member may run during a dry run.
    opening: Opening,
    /// The members of the data that etcd would start with.
    stored: Option<MembersReport>,
    used: Option<OldMember>,
    context: &'a UtlContext,
}

pub(super) fn run(
    args: &RestoreArgs,
    input: &Path,
    context: &UtlContext,
) -> Result<RestoreReport, Error> {
    let member = &TargetMember::of(args, context)?;
    let explain = if member.is_configured() { target::explain_configured } else { target::explain };
    let paths = MemberPaths::check(member.directories()).map_err(explain)?;
    let mut target = None;
    if !args.dry_run {
        let locked = InPlaceTarget::lock(&paths, context.reader.opening.timeout);
        target = Some(locked.map_err(target::explain)?);
    }
    let opening = Opening { timeout: None, ..context.reader.opening.clone() };
    let data_dir = paths.data_dir;
    let wal_dir = paths.separate_wal();
    let stored = OldMember::current(data_dir, wal_dir).and_then(|it| it.members(&opening));
    let used = OldMember::last_used(data_dir, wal_dir, &opening);
    let source_wal = args.source_wal_dir.clone().or_else(|| own_wal(input, &paths));
    InPlace { args, input, source_wal, member, paths, target, opening, stored, used, context }.run()
}

/// Returns the name of the `member` directory, or of an old one, that `input` reads.
fn own_input(input: &Path, data_dir: &Path) -> Option<PathBuf> {
    let disk = OnDisk::default();
    let input = disk.resolve(input);
    let inside = input.strip_prefix(disk.resolve(data_dir)).ok()?;
    let mut parts = inside.iter();
    let name = parts.next().map_or(Some(layout::MEMBER), |name| name.to_str())?;
    let is_whole = ["", layout::DATABASE_IN_MEMBER].map(Path::new).contains(&parts.as_path());
    let is_member =
        name == layout::MEMBER || layout::is_old_member(name) || layout::is_undone_member(name);
    (is_whole && is_member).then(|| name.into())
}

/// Returns the separate WAL directory of an input that is this member's data.
fn own_wal(input: &Path, paths: &MemberPaths<'_>) -> Option<PathBuf> {
    let wal = paths.separate_wal()?;
    let name = own_input(input, paths.data_dir)?;
    if name == Path::new(layout::MEMBER) {
        return Some(wal.to_owned());
    }
    Some(wal.join(name)).filter(|it| it.exists())
}

impl InPlace<'_> {
    fn run(&self) -> Result<RestoreReport, Error> {
        let (name, cluster) = self.choose_cluster()?;
        if cluster.names().nth(1).is_some() {
            self.check_as_one_of_several()?;
        }
        let job = self.open(&cluster, &name);
        let mut job = job.map_err(|error| self.add_harms(error, &cluster, &name))?;
        let old = self.used.as_ref().map(|used| used.cluster(&job.request, &self.opening));
        let decision = job.decide(old.as_ref())?;
        if let Some(old) = &old {
            self.check(&mut job, old)?;
        }
        let mut report = RestoreReport::new(&job, &decision);
        if !job.request.has_peers() && self.has_stored_peers() {
            // The restore does not take its cluster from old data with other members.
            report.command = command_line::without(&["initial-cluster"], self.args, self.context);
            report.command +=
                &format!(" --initial-cluster {}", quote(&command_line::entries(&cluster)));
        }
        let kept = self.kept_data();
        report.way_back = kept.as_ref().map(|(path, lacks_wal)| {
            (path.clone(), undo::command(path, self.paths.separate_wal(), *lacks_wal))
        });
        let data_dir = self.paths.data_dir;
        let wal_dir = self.paths.separate_wal();
        let old_name = unused_old_name(&OnDisk::default(), data_dir, wal_dir);
        let new_files = NewFiles::of(data_dir, wal_dir, self.context.mode);

        let restored = self.restore(&job, &decision)?;
        let cluster_id = restored.cluster_id;
        report.add(&name, data_dir, restored, &job);
        if self.target.is_some() {
            self.show_way_back(&report, &old_name);
            // Otherwise the files have the owner with which etcd has run.
            if self.used.is_none() || self.member.user.is_some() {
                new_files.warn_about_owner(self.member.user, self.context);
            }
        }
        // With old data there, the settings can have the path inside a container.
        if self.used.is_none() {
            self.member.warn_about_other_directory(self.context);
        }
        self.advise_on_other_hosts(&job.request, old.as_ref(), cluster_id);
        report::explain(&job, &decision, old.as_ref());
        Ok(report)
    }

    fn open<'j>(
        &'j self,
        cluster: &'j InitialCluster,
        name: &'j str,
    ) -> Result<RestoreJob<'j>, Error> {
        RestoreJob::open(
            self.input,
            self.source_wal.as_deref(),
            cluster,
            name,
            self.args,
            self.context,
        )
    }

    /// Replaces the data. A dry run only computes the result.
    fn restore(&self, job: &RestoreJob<'_>, decision: &RestoreDecision) -> Result<Restored, Error> {
        let owner = self.member.owner();
        let explain = |error: TargetError| match error {
            TargetError::Link { .. } | TargetError::InPlace(InPlaceError::NoExchange(_)) => {
                Error::new(error).hint(by_hand::hint(job, decision, &self.paths, owner))
            }
            error => target::explain(error),
        };
        let Some(target) = &self.target else {
            self.paths.expect_no_link().map_err(explain)?;
            return Ok(job.request.predict(decision)?);
        };
        let RestoreRequest { cluster, name, .. } = job.request;
        let plan = super::plan(self.args, self.input, cluster, name, self.paths.data_dir, None);
        let progress = Progress::start(self.context.mode, "restoring");
        let outcome = job.source.checked.restore_in_place(target, &plan, decision, owner);
        drop(progress);
        let restored = outcome.map_err(explain)?;
        self.member.hand_over_directories().map_err(RestoreError::from)?;
        Ok(restored)
    }

    /// Returns where the old data is after the restore, and whether it has no WAL.
    fn kept_data(&self) -> Option<(PathBuf, bool)> {
        let data_dir = self.paths.data_dir;
        let wal_dir = self.paths.separate_wal();
        // After a restore that never ran, the old data is what that restore has set aside.
        if let Some(earlier) = self.used.as_ref().filter(|it| !it.path.ends_with(layout::MEMBER)) {
            return Some((earlier.path.clone(), earlier.lacks_wal()));
        }
        let current = OldMember::current(data_dir, wal_dir)?;
        let name = unused_old_name(&OnDisk::default(), data_dir, wal_dir);
        Some((data_dir.join(name), current.lacks_wal()))
    }

    fn show_way_back(&self, report: &RestoreReport, old_name: &str) {
        let context = self.context;
        let old_wal = |name: &Path| {
            let path = self.paths.separate_wal()?.join(name);
            path.exists().then(|| quote_path(&path))
        };
        let Some((old, command)) = &report.way_back else {
            if let Some(wal) = old_wal(Path::new(old_name)) {
                context.note(format_args!("the old WAL is in {wal}"));
            }
            return;
        };
        let wal = old.file_name().and_then(|name| old_wal(Path::new(name)));
        let also = wal.map(|wal| format!(" and {wal}")).unwrap_or_default();
        let old = quote_path(old);
        context
            .note(format_args!("the old data is in {old}{also}; to go back, stop etcd and run:"));
        context.note(format_args!("  {command}"));
    }

    fn has_stored_peers(&self) -> bool {
        self.stored.as_ref().is_some_and(|stored| stored_members(stored).len() > 1)
    }

    fn check_as_one_of_several(&self) -> Result<(), Error> {
        let Self { args, context, .. } = self;
        if !args.force {
            self.expect_shared_source()?;
        }
        if let Some(settings) = &self.member.settings {
            forced_cluster::check(settings, args, context)?;
        } else if let Some(settings) = deployment::settings_of(self.paths.data_dir) {
            forced_cluster::check(&settings, args, context)?;
        }
        Ok(())
    }

    /// The same path is other data on each host, and members that differ form a healthy cluster.
    fn expect_shared_source(&self) -> Result<(), Error> {
        let Some(name) = own_input(self.input, self.paths.data_dir) else { return Ok(()) };
        let input = quote_path(&self.paths.data_dir.join(name));
        let wal = self.source_wal.as_ref().map(|wal| format!(" --wal-dir {}", quote_path(wal)));
        let out = quote_path(&unused_path(Path::new("recovered"), ".db", Path::exists));
        Err(Error::usage(
            "every member needs the same backup, but the input is this host's own data",
        )
        .hint(format!(
            "run `ekutl salvage {input}{} --out {out}` on the host with the best data, copy that \
                 file to every host, and restore it there",
            wal.unwrap_or_default()
        )))
    }

    /// Adds to the error of a source what its `--force` would override too.
    fn add_harms(&self, error: Error, cluster: &InitialCluster, name: &str) -> Error {
        let Self { args, context, .. } = self;
        let is_refusal = self.input.exists() && error.exit(context.mode) == Exit::Error;
        if !is_refusal || args.force {
            return error;
        }
        let Some(used) = &self.used else { return error };
        // The revision of the source is unknown, so this assumes the lowest.
        let request = RestoreRequest {
            cluster,
            name,
            token: &args.initial_cluster_token,
            bump: is_given("bump-revision", context).then_some(args.bump_revision),
            content: DataContent::default(),
            sha256: None,
            now: SystemTime::now(),
        };
        let old = used.cluster(&request, &self.opening);
        let harms = request.harms(&old).unwrap_or_default();
        let describe = |harm: &RestoreHarm| match harm {
            RestoreHarm::RevisionFalls { old, .. } => {
                format!("\nthe revision may fall below {old}")
            }
            harm => format!("\n{harm}"),
        };
        let Ok(remedy) = request.remedy(&old) else { return error };
        let hints = remedy::hints(&harms, &request, &remedy, &old, args, context);
        let findings = String::from_iter(harms.iter().map(describe));
        error.map_text(|text| format!("{text}{findings}")).hints(hints)
    }

    /// Refuses a restore that would do harm, unless the user has passed `--force`.
    fn check(&self, job: &mut RestoreJob<'_>, old: &OldCluster) -> Result<(), Error> {
        let Self { args, context, .. } = self;
        let request = job.request;
        let harms = request.harms(old)?;
        if !harms.is_empty() && !args.force {
            let remedy = job.remedy(old)?;
            return Err(Error::new(
                Vec::from_iter(harms.iter().map(RestoreHarm::to_string)).join("\n"),
            )
            .hints(remedy::hints(&harms, &request, &remedy, old, args, context))
            .hint("to restore anyway, add --force"));
        }
        harms.iter().for_each(|harm| context.warn(harm));
        if old.revision.is_none() && request.bump.is_some_and(|bump| bump > 0) {
            context.warn(format_args!(
                "cannot read the revision of the old data; if clients have seen one above {}, as \
                 after an earlier bump, restore again with a larger --bump-revision",
                request.lowest_revision()
            ));
        }
        Ok(())
    }

    /// Returns the record of the member that wrote the old data.
    fn stored_self(&self) -> Option<MemberFacts> {
        let stored = self.stored.as_ref()?;
        let id = only_member(stored).or(stored.writer.map(|writer| writer.node_id))?;
        stored_members(stored).remove(&id)
    }

    /// Returns the member's name and its new cluster.
    fn choose_cluster(&self) -> Result<(String, InitialCluster), Error> {
        let Self { args, member, context, .. } = self;
        let own = self.stored_self().unwrap_or_default();
        let list = is_given("initial-cluster", context).then_some(&args.initial_cluster);
        let is_partial = member.name.is_some() || member.peer_urls.is_some();
        let mut name = member.name.clone();
        let mut urls = member.peer_urls.clone();
        // Fill in the name and the URLs from the stored data. An environment file can leave them to
        // the unit, or to etcd's defaults.
        if member.is_configured() || !is_partial {
            name = name.or(own.name.filter(|name| !name.is_empty()));
            urls =
                urls.or(own.peer_urls.filter(|urls| !urls.is_empty()).map(|urls| urls.join(",")));
        }
        let is_alone = self.stored.as_ref().and_then(only_member).is_some();
        let (name, urls, list) = match (name, urls, list) {
            (Some(name), Some(urls), Some(list)) => (name, urls, list.clone()),
            (Some(name), Some(urls), None)
                if is_alone && (member.is_configured() || !is_partial) =>
            {
                let list = Vec::from_iter(urls.split(',').map(|url| format!("{name}={url}")));
                (name, urls, list.join(","))
            }
            (Some(name), Some(urls), None) if args.dry_run && self.has_stored_peers() => {
                (name, urls, self.stored_voters())
            }
            (name, urls, _) => return Err(self.ask_for_flags(name.is_some() && urls.is_some())?),
        };
        let cluster = parse_cluster(&name, &urls, &list, context)?;
        Ok((name, cluster))
    }

    /// Returns the old cluster as a value of `--initial-cluster`.
    fn stored_voters(&self) -> String {
        let members = self.stored.as_ref().map(stored_members).unwrap_or_default();
        // Leave out the learners, because a restore would make them voters.
        let voters = members.values().map(MemberIdentity::stored).filter(|it| !it.is_learner);
        Vec::from_iter(voters.map(|it| it.cluster_entries())).join(",")
    }

    /// Returns the error for a cluster that the flags do not describe. It suggests the old one.
    fn ask_for_flags(&self, knows_member: bool) -> Result<Error, Error> {
        let Self { args, member, context, .. } = self;
        let members = self.stored.as_ref().map(stored_members).unwrap_or_default();
        let own = MemberIdentity::stored(&self.stored_self().unwrap_or_default());
        let is_alone = self.stored.as_ref().and_then(only_member).is_some();
        let lacks_only_list = member.is_configured() && knows_member;
        let reason = if members.len() > 1 {
            "the old data has several members"
        } else if lacks_only_list {
            "no old data shows that this is the only member"
        } else if is_alone && own.is_known() {
            "these flags must be given together or not at all"
        } else {
            "the old data does not show which member this is"
        };
        let error = Error::usage(if lacks_only_list {
            format!("--config needs --initial-cluster, because {reason}")
        } else {
            format!(
                "--in-place needs --name, --initial-cluster and --initial-advertise-peer-urls, \
                 because {reason}"
            )
        });
        let list = self.stored_voters();
        if members.len() < 2 {
            return Ok(error.hint(if list.is_empty() {
                "list every member of the new cluster as NAME=PEER_URL".to_owned()
            } else {
                format!("the old data has {}", own.restore_flags(&list))
            }));
        }
        let Ok(cluster) = InitialCluster::parse(&list) else { return Ok(error) };
        self.expect_shared_source()?;
        let mut job = self.open(&cluster, &own.name)?;
        // The current data stands in for a restore that only other hosts have run.
        let current = OldMember::current(self.paths.data_dir, self.paths.separate_wal());
        let old = self.used.as_ref().or(current.as_ref());
        let old = old.map(|old| old.cluster(&job.request, &self.opening)).unwrap_or_default();
        let remedy = job.remedy(&old)?;
        if lacks_only_list {
            return Ok(error.hint(remedy::for_every_host(&cluster, &remedy, args, context)));
        }
        let hint = format!(
            "the old data has {} {}",
            own.restore_flags(&list),
            command_line::flags(&remedy)
        );
        Ok(error
            .hint(hint)
            .hint("every member needs the same restore, with its own name and peer URLs"))
    }

    fn advise_on_other_hosts(
        &self,
        request: &RestoreRequest<'_>,
        old: Option<&OldCluster>,
        id: u64,
    ) {
        let context = self.context;
        let stored_peers = self.stored.as_ref().filter(|it| stored_members(it).len() > 1);
        let stored_id = stored_peers.and_then(|stored| Some(stored.writer?.cluster_id));
        // Warn if an earlier restore had this cluster ID and never ran here, because other hosts
        // may have run it.
        if stored_id == Some(id) && old.and_then(|old| old.id) != Some(id) {
            context.note(format!(
                "if any member has started since the earlier restore with this token, it can rejoin \
                 and undo the restore; in that case, restore every member with \
                 --initial-cluster-token {}",
                new_token(id)
            ));
        }
        if !request.has_peers() && old.map_or(stored_peers.is_some(), |old| old.has_peers) {
            context.note(
                Diagnostic::warning(
                    "the old data has other members, but the new cluster has only one",
                )
                .hint("keep the others stopped until you add them again, without their old data"),
            );
        }
    }
}
