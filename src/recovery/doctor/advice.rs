//! Writes the commands that `doctor` recommends. None of them deletes or overwrites a damaged file.

use std::path::{Path, PathBuf};

use serde::Serialize;

use super::evidence::Evidence;
use crate::disk::{beside, parent_of};
use crate::inspect::MemberFacts;
use crate::recovery::Input;
use crate::shell::{quote, quote_path};

/// One recommendation, with shell commands that carry it out.
#[derive(Debug, Serialize)]
pub(crate) struct Step {
    pub(crate) description: String,
    pub(crate) commands: Vec<String>,
}

pub(super) struct Advisor<'a> {
    evidence: &'a Evidence,
    input: Input<'a>,
    /// The archive that the input was unpacked from. Its files cannot be changed in place.
    archive: Option<&'a Path>,
    pub(super) steps: Vec<Step>,
}

impl<'a> Advisor<'a> {
    pub(super) fn new(evidence: &'a Evidence, input: Input<'a>, archive: Option<&'a Path>) -> Self {
        Self { evidence, input, archive, steps: Vec::new() }
    }

    pub(super) fn add(&mut self, description: &str, commands: impl IntoIterator<Item = String>) {
        self.steps.push(Step {
            description: description.to_owned(),
            commands: commands.into_iter().collect(),
        });
    }

    /// Recommends ways to get rid of damage. They are alternatives, safest first.
    pub(super) fn recover(&mut self) {
        let evidence = self.evidence;
        if evidence.only_snap_files_damaged() && self.archive.is_none() {
            let mut files: Vec<_> = evidence.damage().map(|(finding, _)| &finding.file).collect();
            files.dedup();
            let commands = files.into_iter().map(|file| rename(file, &unused(file, ".broken")));
            return self
                .add("Set the damaged .snap files aside. etcd can start without them.", commands);
        }
        let others = evidence.other_voters();
        if evidence.directory.is_none() {
            self.add("Copy the file again from its source, or use another backup.", []);
            self.salvage("Otherwise, salvage this file and restore the result.");
        } else if others.is_empty() {
            self.salvage("Stop etcd, salvage the data and restore it to a new directory.");
            self.add(
                "If salvage reports lost data, consider restoring your latest backup instead.",
                [],
            );
        } else {
            self.replace_member(&others);
            self.salvage(
                "Only if the cluster has lost its quorum for good: stop all members, and build a \
                 new one-member cluster from the member with the best data.",
            );
        }
    }

    fn replace_member(&mut self, others: &[&MemberFacts]) {
        let own = self.evidence.own_member();
        let id = own.map_or("MEMBER_ID".to_owned(), |(id, _)| format!("{id:x}"));
        let (name, peer_urls) = self.identity().unwrap_or(("NAME", "PEER_URLS".to_owned()));
        let ekctl = self.ekctl(others);
        let mut commands = vec![format!("{ekctl} member remove {id}")];
        if let (Some(directory), None) = (&self.evidence.directory, self.archive) {
            commands.push(rename(parent_of(&directory.snap()), &self.sibling(".damaged")));
            commands.extend(self.input.wal_dir.map(|wal| rename(wal, &unused(wal, ".damaged"))));
        }
        let learner =
            if own.is_some_and(|(_, member)| member.is_learner) { " --learner" } else { "" };
        commands.push(format!(
            "{ekctl} member add {} --peer-urls {}{learner}",
            quote(name),
            quote(&peer_urls)
        ));
        self.add(
            "If the other members have a quorum, replace this member, which loses no data. Stop \
             it, run these commands with your TLS flags, and start it with the settings that the \
             last one prints.",
            commands,
        );
    }

    fn salvage(&mut self, description: &str) {
        let [snapshot, restored] =
            [".salvaged.db", ".restored"].map(|suffix| quote_path(&self.sibling(suffix)));
        let source = quote_path(self.archive.unwrap_or(self.input.path));
        let wal = self
            .input
            .wal_dir
            .map(|wal| format!(" --wal-dir {}", quote_path(wal)))
            .unwrap_or_default();
        let cluster = self.identity().map(|(name, urls)| {
            let members: Vec<_> = urls.split(',').map(|url| format!("{name}={url}")).collect();
            let [name, members, urls] = [name, &members.join(","), &urls].map(quote);
            format!(
                " --name {name} --initial-cluster {members} --initial-advertise-peer-urls {urls}"
            )
        });
        let without_wal = if wal.is_empty() { "" } else { " and without --wal-dir" };
        self.add(
            &format!("{description} Then start etcd with --data-dir {restored}{without_wal}."),
            [
                format!("ekutl salvage {source}{wal} --out {snapshot}"),
                format!(
                    "ekutl snapshot restore {snapshot} --data-dir {restored}{}",
                    cluster.unwrap_or_default()
                ),
            ],
        );
    }

    /// Recommends how to clear a NOSPACE alarm.
    pub(super) fn free_space(&mut self) {
        let Some(facts) = &self.evidence.report.database else { return };
        let ekctl = self.ekctl(self.evidence.own_member().map(|(_, member)| member).as_slice());
        let revision = facts.last_revision.filter(|last| Some(*last) > facts.compacted);
        let compact = revision.map(|revision| format!("{ekctl} compaction --physical {revision}"));
        self.add(
            "Start etcd, discard the old revisions and clear the alarm. If the alarm returns, \
             delete keys or raise --quota-backend-bytes.",
            compact
                .into_iter()
                .chain([format!("{ekctl} defrag --cluster"), format!("{ekctl} alarm disarm")]),
        );
    }

    pub(super) fn defragment(&mut self) {
        if self.evidence.directory.is_some() && self.archive.is_none() {
            let command = format!("ekutl defrag --data-dir {}", quote_path(self.input.path));
            self.add("Optional: reclaim the free space while etcd is stopped.", [command]);
        }
    }

    /// Returns the name and the comma-separated peer URLs of this member.
    fn identity(&self) -> Option<(&'a str, String)> {
        let (_, member) = self.evidence.own_member()?;
        let name = member.name.as_deref().filter(|name| !name.is_empty())?;
        Some((name, member.peer_urls.as_ref().filter(|urls| !urls.is_empty())?.join(",")))
    }

    /// Returns the start of an `ekctl` command that connects to `members`.
    fn ekctl(&self, members: &[&MemberFacts]) -> String {
        let urls: Vec<_> =
            members.iter().filter_map(|member| member.client_urls.clone()).flatten().collect();
        let endpoints =
            if urls.is_empty() { "CLIENT_URLS".to_owned() } else { quote(&urls.join(",")) };
        let user = if self.evidence.buckets.auth_enabled() { " --user root" } else { "" };
        format!("ekctl --endpoints {endpoints}{user}")
    }

    /// Returns an unused path next to the input, but outside any `member` directory.
    fn sibling(&self, suffix: &str) -> PathBuf {
        let path = self.archive.unwrap_or(self.input.path);
        if !path.is_file() && !path.is_dir() || path.ends_with("snap/db") {
            return unused(Path::new("etcd"), suffix);
        }
        match (path.file_name(), path.canonicalize()) {
            (None, Ok(absolute)) => unused(&absolute, suffix),
            _ => unused(path, suffix),
        }
    }
}

/// Appends `suffix` to the file name, and also a number if that path exists.
fn unused(path: &Path, suffix: &str) -> PathBuf {
    let (mut candidate, mut number) = (beside(path, suffix), 1);
    while candidate.symlink_metadata().is_ok() {
        number += 1;
        candidate = beside(path, &format!(".{number}{suffix}"));
    }
    candidate
}

fn rename(from: &Path, to: &Path) -> String {
    format!("mv {} {}", quote_path(from), quote_path(to))
}
