//! The commands of the matrix.

use std::path::Path;
use std::sync::LazyLock;

use clap::Command;

use crate::support::sandbox::{self, Outcome};
use Reads::{Database, Everything, Segments, SnapFiles, Wal};
use Role::{Judge, Listing, Reader};

/// The files on which a command's answer depends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Reads {
    Wal,
    /// Each segment by itself.
    Segments,
    SnapFiles,
    Database,
    /// The database, and the WAL at least to see whether it is ahead.
    Everything,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    /// Exit code 0 means that what the command reads is sound.
    Judge,
    /// Exit code 0 means that no line is missing.
    Listing,
    Reader,
}

/// A command line. `@` is the input, `@wal` its WAL directory, and `@segments` the files in that.
pub(super) struct Column {
    pub(super) role: Role,
    pub(super) reads: Reads,
    pub(super) line: &'static str,
}

const fn column(role: Role, reads: Reads, line: &'static str) -> Column {
    Column { role, reads, line }
}

pub(super) const COLUMNS: &[Column] = &[
    column(Judge, Wal, "ek-dump-logs @ --frames"),
    column(Judge, Wal, "ek-dump-logs @ --all --no-mmap"),
    column(Judge, Wal, "ek-dump-logs @ --all --write-out table --last 3"),
    column(Listing, Wal, "ek-dump-logs @"),
    column(Listing, Wal, "ek-dump-logs @ --write-out json"),
    column(Listing, Wal, "ek-dump-logs @ --write-out table --last 2"),
    column(Listing, Wal, "ek-dump-logs @ --from 1 --to 9999 --end-index 9999"),
    column(Listing, Wal, "ek-dump-logs @ --key after"),
    column(Listing, Wal, "ek-dump-logs @ --prefix s/ --entry-type IRRPut"),
    column(Listing, Wal, "ek-dump-logs @ --start-index 1"),
    column(Listing, Wal, "ek-dump-logs @ --raw"),
    column(Listing, Wal, "ek-dump-logs @ --wal-dir @wal --from 1"),
    column(Judge, Everything, "ekutl verify @"),
    column(Judge, Segments, "ekutl verify @segments"),
    column(Judge, Everything, "ekutl doctor @"),
    column(Reader, Everything, "ekutl status @"),
    column(Reader, Everything, "ekutl report @ --out out"),
    column(Reader, Everything, "ekutl salvage @ --out out"),
    column(Reader, Everything, "ekutl snapshot restore @ --data-dir out"),
    column(Reader, Everything, "ekutl members @"),
    column(Reader, Everything, "ekutl auth show @"),
    column(Reader, Everything, "ekutl get / --from-key --deleted --from-wal @"),
    column(Reader, Everything, "ekutl history after --who @"),
    column(Reader, Wal, "ekutl churn @"),
    column(Reader, SnapFiles, "ekutl snap @"),
    column(Reader, SnapFiles, "ekutl check v2store --data-dir @"),
    column(Reader, Everything, "ekutl auth export @"),
    column(Reader, Everything, "ekutl get / --from-key @"),
    column(Reader, Everything, "ekutl get after @"),
    column(Reader, Everything, "ekutl export @"),
    column(Reader, Everything, "ekutl grep a @"),
    column(Reader, Everything, "ekutl ls @"),
    column(Reader, Everything, "ekutl tree @"),
    column(Reader, Everything, "ekutl top @"),
    column(Reader, Everything, "ekutl history --last 3 @"),
    column(Reader, Everything, "ekutl diff @ @"),
    column(Reader, Database, "ekutl export @ --replay=false"),
    column(Reader, Database, "ekutl hashkv @"),
    column(Reader, Database, "ekutl snapshot status @"),
    column(Reader, Everything, "ekutl lease list @ --keys"),
    column(Reader, Everything, "ekutl k8s audit @"),
    column(Reader, Everything, "ekutl k8s manifests @"),
    column(Reader, Database, "ek-dump-db check @"),
    column(Listing, Database, "ek-dump-db iterate-bucket @ key"),
    column(Listing, Database, "ek-dump-db keys @ key"),
    column(Reader, Database, "ek-dump-db scan-keys @ 0"),
    column(Reader, Database, "ek-dump-db tree @"),
    column(Reader, Database, "ek-dump-db locate @ after"),
    column(Reader, Database, "ek-dump-db list-bucket @"),
    column(Reader, Database, "ek-dump-db buckets @"),
    column(Reader, Database, "ek-dump-db get @ meta consistent_index"),
    column(Reader, Database, "ek-dump-db hash @"),
    column(Reader, Database, "ek-dump-db info @"),
    column(Reader, Database, "ek-dump-db inspect @"),
    column(Reader, Database, "ek-dump-db stats @"),
    column(Listing, Database, "ek-dump-db pages @"),
    column(Reader, Database, "ek-dump-db page @ --all"),
    column(Reader, Database, "ek-dump-db page-item @ 2 0"),
    column(Reader, Database, "ek-dump-db dump @ 2"),
];

/// The commands and the flags of `ek-dump-logs` that have no column, by reason.
const LEFT_OUT: &[(&str, &[&str])] = &[
    (
        "reads no file of a member",
        &[
            "ekutl backup",
            "ekutl completion",
            "ekutl k8s decode",
            "ekutl k8s encode",
            "ekutl logs",
            "ekutl version",
            "ek-dump-db completion",
            "ek-dump-db version",
        ],
    ),
    ("checks each file as `verify` does", &["ekutl snapshot list", "ekutl snapshot verify"]),
    ("changes its input", &["ekutl defrag", "ekutl migrate"]),
    (
        "opens its input as `get`, `salvage` or `ek-dump-db` does",
        &["ekutl browse", "ekutl auth reset-root", "ekutl bbolt"],
    ),
    (
        "reads the log as the plain listing does",
        &[
            "--start-snap",
            "--stream-decoder",
            "--k8s",
            "--show-secrets",
            "--encryption-config",
            "--color",
            "--version",
            "--archive-path",
            "--max-unpacked-size",
            "--max-archive-entries",
            "--identity",
        ],
    ),
];

impl Column {
    pub(super) fn reads_wal(&self) -> bool {
        self.reads != Database
    }

    pub(super) fn tool(&self) -> &'static str {
        self.line.split(' ').next().unwrap()
    }

    /// Returns `false` if the command needs a WAL, and the input is a file or has its WAL where the
    /// command cannot look.
    pub(super) fn applies_to(&self, input: &Path) -> bool {
        if input.is_file() {
            return matches!(self.reads, Database | Everything);
        }
        !self.reads_wal() || !self.needs_wal_flag(input) || self.wal_flag().is_some()
    }

    fn needs_wal_flag(&self, input: &Path) -> bool {
        let is_separate = super::rows::separate_wal(input).is_some();
        is_separate && !self.line.contains("@wal") && self.reads != Segments
    }

    /// Runs the command on `input`, under one name for every input.
    pub(super) fn run(&self, input: &Path) -> Outcome {
        let dir = tempfile::tempdir().unwrap();
        std::os::unix::fs::symlink(input, dir.path().join("input")).unwrap();
        let mut command = sandbox::tool(dir.path(), self.tool());
        let is_separate = super::rows::separate_wal(input).is_some();
        for word in self.line.split(' ').skip(1) {
            match word {
                "@wal" if is_separate => command.arg("input/log"),
                "@" => command.arg("input"),
                "@wal" => command.arg("input/member/wal"),
                "@segments" => command.args(super::rows::segment_files(input)),
                word => command.arg(word),
            };
        }
        if self.needs_wal_flag(input)
            && let Some(flag) = self.wal_flag()
        {
            command.args([flag, "input/log"]);
        }
        command.output().unwrap().into()
    }

    /// Returns the flag with which the command reads a separate WAL.
    fn wal_flag(&self) -> Option<&'static str> {
        // The flag names the WAL of one directory, and this line has two.
        if self.line.ends_with("@ @") {
            return None;
        }
        static TOOLS: LazyLock<Vec<Command>> = LazyLock::new(etcdkit::testing::cmd::definitions);
        let mut words = self.line.split(' ');
        let name = words.next()?;
        let mut command = TOOLS.iter().find(|tool| tool.get_name() == name)?;
        while let Some(child) = words.next().and_then(|word| command.find_subcommand(word)) {
            command = child;
        }
        let has = |flag: &&str| command.get_arguments().any(|it| it.get_long() == Some(&flag[2..]));
        ["--source-wal-dir", "--wal-dir"].into_iter().find(has)
    }

    /// Returns whether the output has the keys with their values, and nothing about the files.
    pub(super) fn prints_values(&self) -> bool {
        ["ekutl get ", "ekutl export ", "ekutl grep "].iter().any(|it| self.line.starts_with(it))
    }
}

fn leaves(name: String, command: &Command) -> Vec<String> {
    if !command.has_subcommands() {
        return vec![name];
    }
    let of_child = |child: &Command| leaves(format!("{name} {}", child.get_name()), child);
    command.get_subcommands().flat_map(of_child).collect()
}

#[test]
fn every_command_has_a_column() {
    let has = |line: &str, name: &str| format!("{line} ").starts_with(&format!("{name} "));
    let is_left_out =
        |name: &str| LEFT_OUT.iter().flat_map(|(_, all)| *all).any(|left| has(name, left));
    let mut missing = Vec::new();
    for tool in etcdkit::testing::cmd::definitions() {
        let name = tool.get_name();
        if name == "ek-dump-logs" {
            let lines = COLUMNS.iter().filter(|column| has(column.line, name));
            let used: Vec<_> = lines.flat_map(|column| column.line.split(' ')).collect();
            let flags =
                tool.get_arguments().filter_map(|arg| Some(format!("--{}", arg.get_long()?)));
            missing.extend(flags.filter(|flag| !used.contains(&flag.as_str())));
        } else if !["ekctl", "ekd"].contains(&name) {
            let has_column = |leaf: &str| COLUMNS.iter().any(|column| has(column.line, leaf));
            missing.extend(leaves(name.to_owned(), &tool).into_iter().filter(|it| !has_column(it)));
        }
    }
    missing.retain(|name| !is_left_out(name));
    assert!(missing.is_empty(), "add these to COLUMNS or to LEFT_OUT: {missing:?}");
}
