//! Everything that is known about the member, for all checks.

use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use super::directories::Directories;
use super::findings::Findings;
use super::log::Log;
use super::procfs::Process;
use super::{MemberReply, NodeEvidence, presence, process, runtime};
use crate::base::causes::CauseId;
use crate::base::excerpt::Url;
use crate::deployment::MemberSettings;
use crate::deployment::server_config::Flag;
use crate::deployment::server_log::Time;
use crate::doctor::data::connection::DataConnection;
use crate::doctor::data::evidence::DataEvidence;
use crate::doctor::data::process::observe;
use crate::doctor::data::subject::ExaminedInput;
use crate::doctor::repair::{self, MemberIdentity, MemberPresence, find_site};
use crate::format::data_dir::layout;

pub(super) struct ExaminedMember<'a> {
    pub(super) name: &'a str,
    pub(super) settings: &'a MemberSettings,
    pub(super) data_dir: Option<&'a Path>,
    pub(super) wal_dir: Option<PathBuf>,
    /// `None` if the data directory is unknown or missing.
    pub(super) subject: Option<&'a ExaminedInput<'a>>,
    /// The data directory is known to be missing or empty.
    pub(super) is_empty: bool,
    pub(super) log: Option<Log<'a>>,
    pub(super) now: Time,
    /// A server answered at the client URL, and the data cannot show whether it is this member.
    pub(super) is_known_by_answer: bool,
    /// Its process still has the database open, although that file is gone.
    pub(super) runs_without_file: bool,
    /// The process on this machine that has locked the database.
    pub(super) lock_holder: Option<Process>,
    pub(super) state: repair::MemberState,
}

impl<'a> ExaminedMember<'a> {
    /// Combines the data with the log, the answer and the process. Records in `found` what is unknown.
    ///
    /// `data` is `Ok(None)` if etcd has created no files, and otherwise has the files or the reason
    /// why they cannot be read.
    pub(super) fn new<'s: 'a>(
        node: &NodeEvidence<'a>,
        directories: Option<&'a Directories>,
        data: &'a mut Result<Option<ExaminedInput<'s>>, String>,
        found: &mut Findings,
    ) -> Self {
        let settings = node.settings;
        let data_dir = directories.map(|directories| directories.data.as_path());
        let seen = match data {
            Ok(Some(subject)) => subject.state.clone(),
            _ => observe(data_dir, None),
        };
        let state = presence::refine(seen.clone(), node);
        // `/proc` can hide the process. Its answer under the ID in the WAL then shows that it runs.
        let answers_as_owner = seen.id != 0 && state.presence == MemberPresence::Answers;
        let runs_without_file = seen.has_lost_file && (seen.runs() || answers_as_owner);

        let (subject, is_empty) = match data {
            Ok(Some(subject)) => {
                subject.state = state.clone();
                subject.snapshot_senders = presence::snapshot_senders(node);
                let subject: &'a ExaminedInput<'a> = subject;
                (Some(subject), subject.evidence.is_empty())
            }
            Ok(None) => (None, true),
            Err(reason) => {
                found.skipped.push(format!("the data: {reason}"));
                (None, false)
            }
        };
        let evidence = subject.map(|subject| &subject.evidence);
        let name = settings.text(Flag::Name).or_else(|| evidence?.own_facts.name.as_deref());
        let name = name.filter(|name| !name.is_empty()).unwrap_or("this member");

        let reply = node.answer.map(|answer| &answer.reply);
        let is_known_by_answer =
            subject.is_none() && !is_empty && matches!(reply, Some(MemberReply::Status { .. }));
        let is_up = is_known_by_answer
            || runs_without_file
            || evidence.is_some_and(|evidence| evidence.report.live)
            || runtime::is_up(settings, node.now);
        let log = node.log.and_then(|log| Log::of(log, name, evidence, is_up, reply, node.now));
        let lock_holder = process::find(settings, subject, found);
        if node.log.is_some() && log.is_none() {
            found.skipped.push(format!("the log: its records are not from {name}"));
        }
        Self {
            name,
            settings,
            data_dir,
            wal_dir: directories.map(Directories::wal_dir),
            subject,
            is_empty,
            log,
            now: node.now,
            is_known_by_answer,
            runs_without_file,
            lock_holder,
            state,
        }
    }

    /// Returns the evidence of a directory that holds data.
    pub(super) fn data(&self) -> Option<&DataEvidence> {
        if self.is_empty {
            return None;
        }
        self.subject.map(|subject| &subject.evidence)
    }

    pub(super) fn connection(&self) -> DataConnection<'_> {
        DataConnection::new(self.settings, self.subject, &self.state)
    }

    /// Describes the member for a plan. Its settings come first, because its data may be another's.
    pub(super) fn for_repair(&self) -> repair::RepairMember {
        let mut facts = self.settings.member_facts();
        let Some(subject) = self.subject else {
            let wal = self.wal_dir.as_deref().filter(|it| !it.ends_with(layout::WAL));
            let site = find_site(self.settings, self.data_dir, wal);
            return repair::RepairMember {
                identity: MemberIdentity::stored(&facts),
                site,
                state: self.state.clone(),
            };
        };
        let mut member = subject.member();
        if facts.name.is_some() {
            facts.fill_in(&subject.evidence.own_facts);
            member.identity = MemberIdentity::stored(&facts);
        }
        member
    }

    pub(super) fn is_running(&self) -> bool {
        let is_etcd =
            self.settings.command_line.is_some() || self.log.is_some() || self.data().is_some();
        let container_runs = self.settings.state.as_ref().is_some_and(|state| state.is_running);
        self.is_known_by_answer
            || self.runs_without_file
            || self.subject.is_some_and(|subject| subject.evidence.report.live)
            || (container_runs && is_etcd && !self.has_failed())
    }

    /// Returns whether the last start succeeded, and no file of the configuration has changed since.
    pub(super) fn has_served_as_configured(&self) -> bool {
        let start = self.log.as_ref().and_then(|log| log.member.last_start.as_ref());
        start.is_some_and(|start| {
            start.ready.is_some()
                && !self.settings.files.iter().any(|file| self.has_changed(file, start.time))
        })
    }

    /// Returns whether the log ends with an exit.
    pub(super) fn has_failed(&self) -> bool {
        self.log.as_ref().and_then(Log::failure).is_some()
    }

    /// Returns whether the settings or a lock show that the data directory is the one that etcd uses.
    pub(super) fn is_in_place(&self) -> bool {
        self.data_dir.is_some_and(|path| self.settings.has_data_dir(path))
            || self.subject.is_some_and(|subject| subject.evidence.report.live)
    }

    /// Returns whether the files may be copies, with new owners and times.
    pub(super) fn may_be_copy(&self) -> bool {
        let has_other_place = self.settings.is_remote || self.settings.data_dir().is_ok();
        self.settings.root.directory().is_some()
            || self.subject.is_some_and(|subject| subject.archive.is_some())
            || (has_other_place && !self.is_in_place())
    }

    pub(super) fn failed_with(&self, kind: CauseId) -> bool {
        self.log.as_ref().and_then(Log::failure).is_some_and(|failure| failure.kind == kind)
    }

    pub(super) fn lacks_quorum(&self) -> bool {
        self.log.as_ref().is_some_and(Log::lacks_quorum)
    }

    pub(super) fn has_peers(&self) -> bool {
        if let Some(data) = self.data() {
            return data.members.len() > 1;
        }
        self.settings.has_peers() && !self.has_nobody_to_join()
    }

    /// Returns whether the member is set to join a cluster, but knows no other member.
    pub(super) fn has_nobody_to_join(&self) -> bool {
        self.is_empty
            && !self.is_running()
            && !self.settings.is_ekd
            && self.settings.text(Flag::InitialClusterState) == Some("existing")
            && self.settings.lists_only_itself()
    }

    /// Returns the URLs at which the peers dial this member.
    pub(super) fn peer_urls(&self) -> Vec<Url> {
        let stored =
            self.data().map(|data| data.own_facts.peer_url_list()).filter(|urls| !urls.is_empty());
        stored.unwrap_or_else(|| self.settings.urls(Flag::InitialAdvertisePeerUrls))
    }

    /// Returns whether the content, owner or mode of a file is known to have changed after `time`.
    pub(super) fn has_changed(&self, file: &Path, time: Time) -> bool {
        let changed = || {
            let metadata = file.metadata().ok()?;
            Time::from_seconds(metadata.ctime() as f64 + metadata.ctime_nsec() as f64 / 1e9)
        };
        !self.may_be_copy() && changed() > Some(time.end_of_whole_second())
    }

    /// Returns the local path of each absolute path that a logged error names.
    pub(super) fn paths_in(&self, error: &str) -> Vec<PathBuf> {
        let named = error.split([' ', ':', '"']).filter(|word| word.starts_with('/'));
        named.flat_map(|path| self.settings.locate(path)).collect()
    }

    /// Returns the certificates and keys that the settings name.
    pub(super) fn tls_files(&self) -> Vec<PathBuf> {
        let is_tls = |flag: &Flag| {
            ["cert-file", "key-file", "ca-file"].iter().any(|end| flag.name().ends_with(end))
        };
        let flags = self.settings.flags().filter(is_tls);
        flags.filter_map(|flag| self.settings.path(flag).ok()?).collect()
    }

    pub(super) fn wal_files(&self) -> Vec<PathBuf> {
        let files = self.wal_dir.iter().flat_map(|wal| self.settings.root.list(wal));
        files.filter(|(name, _)| name.ends_with(".wal")).map(|(_, file)| file).collect()
    }
}
