//! Writes the commands that `doctor` recommends. None of them deletes or overwrites a file.

use std::path::{Path, PathBuf};

use serde::Serialize;

use super::evidence::Evidence;
use crate::disk::{parent_of, with_suffix};
use crate::doctor::fix::{Fix, unique_name};
use crate::inspect::MemberFacts;
use crate::recovery::{Depth, Error, Input};
use crate::shell::{quote, quote_path};

/// More revisions than a cluster that takes 1,000 writes per second uses in a week.
pub(crate) const REVISION_BUMP: u64 = 1_000_000_000;

/// An instruction, with the shell commands that follow it.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub(crate) struct Step {
    pub(crate) description: String,
    pub(crate) commands: Vec<String>,
    /// The rest of the same procedure, in order.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) then: Vec<Step>,
}

impl Step {
    pub(super) fn new(
        description: impl Into<String>,
        commands: impl IntoIterator<Item = String>,
    ) -> Self {
        let commands = commands.into_iter().collect();
        Self { description: description.into(), commands, then: Vec::new() }
    }

    pub(super) fn then(mut self, mut next: Self) -> Self {
        let rest = std::mem::take(&mut next.then);
        self.then.extend([next].into_iter().chain(rest));
        self
    }
}

/// The name and peer URLs of a member. Placeholders stand for what the files do not record.
pub(super) struct Identity {
    pub(super) name: String,
    peer_urls: String,
    is_learner: bool,
    is_known: bool,
}

impl Identity {
    pub(super) fn of(id: u64, member: &MemberFacts, evidence: &Evidence) -> Self {
        let is_shared = evidence.members.iter().any(|(other_id, other)| {
            *other_id != id && other.name == member.name && other.peer_urls != member.peer_urls
        });
        let name = member.name.clone().filter(|name| !name.is_empty());
        let name = name.map(|name| if is_shared { unique_name(&name, id) } else { name });
        let urls = member.peer_urls.as_ref().filter(|urls| !urls.is_empty());
        Self {
            is_known: name.is_some() && urls.is_some(),
            name: name.unwrap_or("NAME".to_owned()),
            peer_urls: urls.map_or("PEER_URLS".to_owned(), |urls| urls.join(",")),
            is_learner: member.is_learner,
        }
    }

    /// Returns the identity of a voter according to its settings.
    pub(super) fn configured(name: Option<&str>, peer_urls: &[String]) -> Self {
        Self {
            is_known: name.is_some() && !peer_urls.is_empty(),
            name: name.unwrap_or("NAME").to_owned(),
            peer_urls: if peer_urls.is_empty() {
                "PEER_URLS".to_owned()
            } else {
                peer_urls.join(",")
            },
            is_learner: false,
        }
    }

    /// Continues `step` by adding this member as a learner, starting it and promoting it.
    pub(super) fn join(&self, mut step: Step, ekctl: &str) -> Step {
        let name = &self.name;
        if !self.is_known {
            step.description += " Fill in the capitalized words from the member's configuration.";
        }
        let add = Fix::AddLearner { name: name.clone(), peer_urls: self.peer_urls.clone() };
        step.commands.push(format!("{ekctl} {add}"));
        let start = format!("Start {name} with the settings that `member add` printed");
        let promote = format!("{ekctl} {}", Fix::Promote { member: name.clone() });
        step.then(match self.is_learner {
            true => Step::new(start + ".", []),
            false => Step::new(start + ", and promote it.", [promote]),
        })
    }
}

/// An input and what is known about it.
pub(super) struct Subject<'a> {
    pub(super) evidence: Evidence,
    pub(super) input: Input<'a>,
    /// The archive that the input was unpacked from. Its files cannot be changed in place.
    pub(super) archive: Option<&'a Path>,
}

impl<'a> Subject<'a> {
    pub(super) fn read(input: Input<'a>, archive: Option<&'a Path>) -> Result<Self, Error> {
        Ok(Self { evidence: Evidence::gather(input, Depth::Full)?, input, archive })
    }

    /// Returns the path that the user gave.
    pub(super) fn path(&self) -> &'a Path {
        self.archive.unwrap_or(self.input.path)
    }

    pub(super) fn identity(&self) -> Identity {
        let evidence = &self.evidence;
        Identity::of(evidence.own_id.unwrap_or_default(), &evidence.own_facts, evidence)
    }

    /// Returns the start of an `ekctl` command that connects to `members`.
    pub(super) fn ekctl(&self, members: &[&MemberFacts]) -> String {
        let all = self.evidence.members.values().flat_map(|member| &member.client_urls).flatten();
        // A URL that several members advertise belongs to a load balancer.
        let uses = |url: &&String| all.clone().filter(|other| other == url).count();
        let urls = members
            .iter()
            .filter_map(|member| member.client_urls.as_ref()?.iter().min_by_key(uses));
        let urls = urls.map(String::as_str).collect::<Vec<_>>().join(",");
        let endpoints = if urls.is_empty() { "CLIENT_URLS".to_owned() } else { quote(&urls) };
        let user = if self.evidence.buckets.auth_enabled() { " --user root" } else { "" };
        format!("ekctl --endpoints {endpoints}{user}")
    }

    /// Returns a sentence about another learner that would keep this member from joining, or nothing.
    pub(super) fn learner_note(&self) -> String {
        let evidence = &self.evidence;
        let mut others = evidence.members.iter().filter(|(id, _)| Some(**id) != evidence.own_id);
        others.find(|(_, member)| member.is_learner).map_or_else(String::new, |(id, _)| {
            format!(
                " etcd allows one learner by default, so promote or remove the learner {} before \
                 you add another.",
                evidence.name_of(*id)
            )
        })
    }

    pub(super) fn remove(&self, ekctl: &str) -> String {
        let member = self.evidence.own_id.map_or("NAME".to_owned(), |id| format!("{id:x}"));
        format!("{ekctl} {}", Fix::Remove { member })
    }

    /// Continues `step` by moving the member's files aside and adding it again.
    pub(super) fn rejoin(&self, mut step: Step, suffix: &str, ekctl: &str) -> Step {
        self.move_aside(&mut step, suffix);
        self.identity().join(step, ekctl)
    }

    pub(super) fn move_aside(&self, step: &mut Step, suffix: &str) {
        if let (Some(directory), None) = (&self.evidence.directory, self.archive) {
            step.description += &self.access_note();
            step.commands.push(rename(parent_of(&directory.snap()), &self.sibling(suffix)));
            step.commands.extend(self.input.wal_dir.map(|wal| rename(wal, &unused(wal, suffix))));
        } else {
            step.description += " Move its data directory aside before you start it again.";
        }
    }

    /// Returns the step that salvages `source`, and restores the result as this member.
    pub(super) fn rebuild(&self, description: &str, source: &Self, bases: &[&Self]) -> Step {
        let [snapshot, restored] =
            [".salvaged.db", ".restored"].map(|suffix| quote_path(&self.sibling(suffix)));
        let evidence = &source.evidence;
        let wal = &source.evidence.wal;
        let has_peers = !evidence.other_voters().is_empty();

        let mut salvage = format!("ekutl salvage {}", quote_path(source.path()));
        salvage.extend(source.input.wal_dir.map(|wal| format!(" --wal-dir {}", quote_path(wal))));
        salvage.extend(bases.iter().map(|base| format!(" --base {}", quote_path(base.path()))));
        // The leader acknowledges a write before the followers record that it is committed.
        if has_peers && wal.last_index > wal.committed {
            salvage += " --include-uncommitted";
        }
        salvage += &format!(" --out {snapshot}");

        let mut restore = format!("ekutl snapshot restore {snapshot} --data-dir {restored}");
        let Identity { name, peer_urls, is_known, .. } = self.identity();
        let mut description = description.to_owned() + &self.access_note();
        if is_known || has_peers {
            let members: Vec<_> = peer_urls.split(',').map(|url| format!("{name}={url}")).collect();
            let [name, members, urls] =
                [&name, &members.join(","), &peer_urls].map(|word| quote(word));
            restore += &format!(
                " --name {name} --initial-cluster {members} --initial-advertise-peer-urls {urls}"
            );
        }
        if !is_known && has_peers {
            description += " Fill in the capitalized words from the member's configuration.";
        }
        // A cluster that began with this member would get its old ID again, and accept old members.
        if has_peers {
            let old = wal.writer.map_or(wal.last_index, |writer| writer.cluster_id);
            restore += &format!(" --initial-cluster-token after-{old:x}");
        }
        // Clients that have seen a later revision would keep stale caches and miss events.
        if has_peers || !wal.is_full_history || wal.end_problem.is_some() {
            restore += &format!(" --bump-revision {REVISION_BUMP} --mark-compacted");
        }
        let without_wal = if self.input.wal_dir.is_some() { " and without --wal-dir" } else { "" };
        let server = if is_known && has_peers { &name } else { "etcd" };
        Step::new(description, [salvage, restore])
            .then(Step::new(format!("Start {server} with --data-dir {restored}{without_wal}."), []))
    }

    /// Returns an unused path for a new file or directory, outside any `member` directory.
    fn sibling(&self, suffix: &str) -> PathBuf {
        unused(&self.stem(), suffix)
    }

    /// Returns the path that new names are derived from. They are next to the input if possible.
    fn stem(&self) -> PathBuf {
        let path = self.path();
        if !path.is_file() && !path.is_dir() || path.ends_with("snap/db") {
            return PathBuf::from("etcd");
        }
        let path = match (path.file_name(), path.canonicalize()) {
            (None, Ok(absolute)) => absolute,
            _ => path.to_owned(),
        };
        // etcd's user often owns /var/lib/etcd, but not /var/lib.
        if !is_writable(parent_of(&path)) && path.join("member").is_dir() && is_writable(&path) {
            return path.join("etcd");
        }
        path
    }

    /// Returns a sentence about the rights that the commands need, or nothing.
    fn access_note(&self) -> String {
        let stem = self.stem();
        match parent_of(&stem) {
            directory if is_writable(directory) => String::new(),
            directory => format!(
                " The commands need write access to {}, so run them as root or change their paths.",
                directory.display()
            ),
        }
    }
}

fn is_writable(directory: &Path) -> bool {
    rustix::fs::access(directory, rustix::fs::Access::WRITE_OK).is_ok()
}

/// Appends `suffix` to the file name, and also a number if that path exists.
pub(super) fn unused(path: &Path, suffix: &str) -> PathBuf {
    let mut candidate = with_suffix(path, suffix);
    let mut number = 1;
    while candidate.symlink_metadata().is_ok() {
        number += 1;
        candidate = with_suffix(path, &format!(".{number}{suffix}"));
    }
    candidate
}

pub(super) fn rename(from: &Path, to: &Path) -> String {
    format!("mv {} {}", quote_path(from), quote_path(to))
}
