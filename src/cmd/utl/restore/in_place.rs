//! `ekutl snapshot restore --in-place` and `--config`: replaces the data of a stopped member.

use std::path::{Path, PathBuf};
use std::time::SystemTime;

use super::member::Member;
use super::owner::NewFiles;
use super::{
    Context, RestoreArgs, alarms, is_given, parse_cluster, remedy, source, target, way_back,
};
use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::quote_path;
use crate::cmd::{Error, Exit, Progress};
use crate::doctor::repair::Identity;
use crate::format::data_dir::layout;
use crate::inspect::restored::{only_member, stored_members};
use crate::inspect::{MemberFacts, MembersReport};
use crate::maintain::{InitialCluster, OnDisk, Storage as _, unused_path};
use crate::recovery::preflight::{
    Content, Harm, InPlaceTarget, OldCluster, OldMember, Request, new_token,
};

const SAME_RESTORE: &str = "every member needs the same backup, --initial-cluster, token and \
    bump, so check that all hosts print this revision and cluster ID before you start any";

/// One restore in place, before its source is open.
struct InPlace<'a> {
    args: &'a RestoreArgs,
    input: &'a Path,
    member: &'a Member,
    target: InPlaceTarget<'a>,
    /// The members of the data that etcd would start with.
    stored: Option<MembersReport>,
    used: Option<OldMember>,
    context: &'a Context,
}

pub(super) fn run(args: &RestoreArgs, input: &Path, context: &Context) -> Result<(), Error> {
    let (member, opening) = (&Member::of(args, context)?, &context.reader.opening);
    let target =
        InPlaceTarget::check(member.directories(), opening.timeout).map_err(target::explain)?;
    let (data_dir, wal_dir) = (target.data_dir(), target.separate_wal());
    let stored = OldMember::current(data_dir, wal_dir).and_then(|it| it.members(opening));
    let used = OldMember::last_used(data_dir, wal_dir, opening);
    InPlace { args, input, member, target, stored, used, context }.run()
}

impl InPlace<'_> {
    fn run(&self) -> Result<(), Error> {
        let Self { args, target, context, .. } = self;
        let (data_dir, wal_dir) = (target.data_dir(), target.separate_wal());
        let (name, cluster) = self.choose_cluster()?;
        if cluster.names().nth(1).is_some() && !args.force {
            self.expect_shared_source()?;
        }
        let source = self.open_source().map_err(|error| self.add_harms(error, &cluster, &name))?;
        let request = super::request(args, &source, &cluster, &name, context)?;
        let old = self.used.as_ref().map(|used| used.cluster(&request, &context.reader.opening));
        if let Some(old) = &old {
            self.check(&request, old)?;
        }
        let decision = request.decide(old.as_ref());
        let plan = super::plan(args, self.input, &cluster, &name, data_dir, None);

        let new_files = (!data_dir.exists()).then(|| NewFiles::of(data_dir, wal_dir, context.mode));
        let progress = Progress::start(context.mode, "restoring");
        let outcome = source.checked.restore_in_place(target, &plan, &decision);
        drop(progress);
        let (restored, old_name) = outcome.map_err(target::explain_in_place)?;
        super::report(&plan, &restored, context);
        // After a restore that never ran, the old data is what that restore has set aside.
        let replaced = OldMember::set_aside(data_dir, wal_dir, &old_name);
        let earlier = self.used.as_ref().filter(|it| !it.path.ends_with(layout::MEMBER));
        way_back::show(target, earlier.unwrap_or(&replaced), context);
        if let Some(new_files) = new_files {
            new_files.warn_about_owner(self.member.user, context);
        }
        self.advise_on_other_hosts(&request, old.as_ref(), restored.cluster_id);
        super::explain_token(&request, &decision, context);
        alarms::warn(data_dir, context);
        Ok(())
    }

    /// Returns the name of the `member` directory, or of an old one, that the input reads.
    fn own_input(&self) -> Option<PathBuf> {
        let disk = OnDisk::default();
        let input = disk.resolve(self.input);
        let inside = input.strip_prefix(disk.resolve(self.target.data_dir())).ok()?;
        let mut parts = inside.iter();
        let name = parts.next().map_or(Some(layout::MEMBER), |name| name.to_str())?;
        let is_whole = ["", layout::DATABASE_IN_MEMBER].map(Path::new).contains(&parts.as_path());
        (is_whole && (name == layout::MEMBER || layout::is_old_member(name))).then(|| name.into())
    }

    /// Returns the separate WAL directory of the input.
    fn source_wal(&self) -> Option<PathBuf> {
        let own = || {
            let (wal, name) = (self.target.separate_wal()?, self.own_input()?);
            let is_current = name == Path::new(layout::MEMBER);
            if is_current {
                Some(wal.to_owned())
            } else {
                Some(wal.join(name)).filter(|it| it.exists())
            }
        };
        self.args.source_wal_dir.clone().or_else(own)
    }

    fn open_source(&self) -> Result<source::Opened, Error> {
        source::open(self.input, self.source_wal().as_deref(), self.args, self.context)
    }

    /// The same path is other data on each host, and members that differ form a healthy cluster.
    fn expect_shared_source(&self) -> Result<(), Error> {
        let Some(name) = self.own_input() else { return Ok(()) };
        let input = quote_path(&self.target.data_dir().join(name));
        let wal = self.source_wal().map(|wal| format!(" --wal-dir {}", quote_path(&wal)));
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
        let Some(used) = self.used.as_ref().filter(|_| is_refusal && !args.force) else {
            return error;
        };
        // The revision of the source is unknown, so this assumes the lowest.
        let request = Request {
            cluster,
            name,
            token: &args.initial_cluster_token,
            bump: is_given("bump-revision", context).then_some(args.bump_revision),
            content: Content::default(),
            now: SystemTime::now(),
        };
        let old = used.cluster(&request, &context.reader.opening);
        let harms = request.harms(&old).unwrap_or_default();
        let describe = |harm: &Harm| match harm {
            Harm::RevisionFalls { old, .. } => format!("\nthe revision may fall below {old}"),
            harm => format!("\n{harm}"),
        };
        let hints = remedy::hints(&harms, &request, &old, args, context).unwrap_or_default();
        let findings = String::from_iter(harms.iter().map(describe));
        error.map_text(|text| format!("{text}{findings}")).hints(hints)
    }

    /// Refuses a restore that would do harm, unless the user has passed `--force`.
    fn check(&self, request: &Request<'_>, old: &OldCluster) -> Result<(), Error> {
        let Self { args, context, .. } = self;
        let harms = request.harms(old)?;
        if !harms.is_empty() && !args.force {
            return Err(Error::new(Vec::from_iter(harms.iter().map(Harm::to_string)).join("\n"))
                .hints(remedy::hints(&harms, request, old, args, context)?)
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
        let is_partial = list.is_some() || member.name.is_some() || member.peer_urls.is_some();
        let (mut name, mut urls) = (member.name.clone(), member.peer_urls.clone());
        // An environment file can leave these to the unit, or to etcd's defaults.
        if member.is_configured || !is_partial {
            name = name.or(own.name.filter(|name| !name.is_empty()));
            urls =
                urls.or(own.peer_urls.filter(|urls| !urls.is_empty()).map(|urls| urls.join(",")));
        }
        let is_alone = self.stored.as_ref().and_then(only_member).is_some();
        let (name, urls, list) = match (name, urls, list) {
            (Some(name), Some(urls), Some(list)) => (name, urls, list.clone()),
            (Some(name), Some(urls), None) if is_alone && (member.is_configured || !is_partial) => {
                let list = Vec::from_iter(urls.split(',').map(|url| format!("{name}={url}")));
                (name, urls, list.join(","))
            }
            (name, urls, _) => return Err(self.ask_for_flags(name.is_some() && urls.is_some())?),
        };
        let cluster = parse_cluster(&name, &urls, &list, context)?;
        Ok((name, cluster))
    }

    /// Returns the error for a cluster that the flags do not describe. It suggests the old one.
    fn ask_for_flags(&self, knows_member: bool) -> Result<Error, Error> {
        let Self { args, member, context, .. } = self;
        let members = self.stored.as_ref().map(stored_members).unwrap_or_default();
        let own = Identity::stored(&self.stored_self().unwrap_or_default());
        let is_alone = self.stored.as_ref().and_then(only_member).is_some();
        let lacks_only_list = member.is_configured && knows_member;
        let reason = match members.len() {
            2.. => "the old data has several members",
            _ if lacks_only_list => "no old data shows that this is the only member",
            _ if is_alone && own.is_known() => "these flags must be given together or not at all",
            _ => "the old data does not show which member this is",
        };
        let error = Error::usage(match lacks_only_list {
            true => format!("--config needs --initial-cluster, because {reason}"),
            false => format!(
                "--in-place needs --name, --initial-cluster and --initial-advertise-peer-urls, \
                 because {reason}"
            ),
        });
        // A restore would make a learner a voter.
        let voters = members.values().map(Identity::stored).filter(|it| !it.is_learner);
        let list = Vec::from_iter(voters.map(|it| it.cluster_entries())).join(",");
        if members.len() < 2 {
            return Ok(error.hint(match list.is_empty() {
                true => "list every member of the new cluster as NAME=PEER_URL".to_owned(),
                false => format!("the old data has {}", own.restore_flags(&list)),
            }));
        }
        let Ok(cluster) = InitialCluster::parse(&list) else { return Ok(error) };
        self.expect_shared_source()?;
        let source = self.open_source()?;
        let request = super::request(args, &source, &cluster, &own.name, context)?;
        // The current data stands in for a restore that only other hosts have run.
        let current = OldMember::current(self.target.data_dir(), self.target.separate_wal());
        let old = self.used.as_ref().or(current.as_ref());
        let old = old.map(|old| old.cluster(&request, &context.reader.opening)).unwrap_or_default();
        let remedy = request.remedy(&old)?;
        Ok(match lacks_only_list {
            true => error.hint(remedy::for_every_host(&cluster, &remedy, args, context)),
            false => error
                .hint(format!(
                    "the old data has {} {}",
                    own.restore_flags(&list),
                    remedy::flags(&remedy)
                ))
                .hint("every member needs the same restore, with its own name and peer URLs"),
        })
    }

    fn advise_on_other_hosts(&self, request: &Request<'_>, old: Option<&OldCluster>, id: u64) {
        let context = self.context;
        let stored_peers = self.stored.as_ref().filter(|it| stored_members(it).len() > 1);
        let stored_id = stored_peers.and_then(|stored| Some(stored.writer?.cluster_id));
        // An earlier restore had this ID and never ran here. Other hosts may have run it.
        if stored_id == Some(id) && old.and_then(|old| old.id) != Some(id) {
            context.note(format!(
                "if any member has started since the earlier restore with this token, it can rejoin \
                 and undo the restore; in that case, restore every member with \
                 --initial-cluster-token {}",
                new_token(id)
            ));
        }
        if request.has_peers() {
            context.note(SAME_RESTORE);
        } else if old.map_or(stored_peers.is_some(), |old| old.has_peers) {
            context.note(
                Diagnostic::warning(
                    "the old data has other members, but the new cluster has only one",
                )
                .hint("keep the others stopped until you add them again, without their old data"),
            );
        }
    }
}
