//! `ekutl members`: compares the membership in the database, the `.snap` file and the WAL.

use std::ffi::OsString;
use std::io::{self, Write};
use std::path::PathBuf;

use super::super::output::{OutputOptions, Show, ShowError, escape_controls, json, table};
use super::{Exit, UtlContext};
use crate::cmd::input::warn_about_lost_meta;
use crate::cmd::output::write_note;
use crate::cmd::utl::cli::reader_timeout;
use crate::cmd::{Error, formats};
use crate::format::input::InputSubject;
use crate::inspect::logs::Metadata;
use crate::inspect::{self, MemberFacts, MembersReport, Membership};

/// Compare the membership in the database, the .snap file and the WAL
///
/// etcd 3.4 and 3.5 load members from the newest .snap file and the WAL. Later versions load
/// them from the database. A difference that a WAL entry explains is not reported.
///
/// For a snapshot or database file, lists the members that the file records.
#[derive(Debug, clap::Args)]
#[command(
    override_usage = "members <file|data-dir>",
    after_long_help = "  ekutl members /var/lib/etcd\n  ekutl members backup.db",
    arg = reader_timeout(),
    arg = formats::summary()
)]
pub(super) struct MembersArgs {
    /// WAL directory, if it is outside the data directory
    #[arg(long, value_name = "string")]
    wal_dir: Option<PathBuf>,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &MembersArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let [input] = &args.args[..] else {
        return Err(Error::usage("members takes one data directory or snapshot"));
    };
    let output = context.output()?;
    let input = context.reader.input(input, args.wal_dir.as_deref(), InputSubject::Buckets)?;
    warn_about_lost_meta(&input);
    let path = input.path();
    let report = if path.is_file() {
        inspect::expect_database(path)?;
        if input.wal_dir().is_some() {
            return Err(Error::new("--wal-dir is for a data directory, and the input is a file"));
        }
        let report = with_names(MembersReport::of_file(path, &context.reader.opening)?, context);
        context.show(&output, &FileMembers(&report))?;
        if report.database.iter().flat_map(|it| it.members.values()).any(|it| it.is_learner) {
            write_note(
                "some etcd releases do not record a promotion in the database, so a \
                 learner may be a voter",
            );
        }
        report
    } else {
        let report =
            with_names(inspect::members(path, input.wal_dir(), &context.reader.opening)?, context);
        context.show(&output, &report)?;
        report
    };
    Ok(if report.damaged { Exit::Error } else { Exit::Success })
}

/// Replaces the temporary paths of an unpacked input with its name.
fn with_names(mut report: MembersReport, context: &UtlContext) -> MembersReport {
    for source in [&mut report.database, &mut report.snap, &mut report.log] {
        match source {
            Ok(membership) => membership.file = context.reader.name_of(&membership.file),
            Err(error) => *error = context.reader.display(error),
        }
    }
    context.reader.name_inputs(&mut report.left_out);
    report
}

fn role(source: &Membership, id: u64) -> &'static str {
    match source.members.get(&id) {
        Some(facts) if facts.is_learner => "learner",
        Some(_) => "voter",
        None if source.removed.contains(&id) => "removed",
        None if source.unread.contains(&id) => "?",
        None => "-",
    }
}

impl MembersReport {
    fn rows(&self) -> Vec<Vec<String>> {
        self.ids().into_iter().map(|id| self.row(id)).collect()
    }

    fn row(&self, id: u64) -> Vec<String> {
        let mut row = vec![format!("{id:x}")];
        for (_, source) in self.sources() {
            row.push(source.as_ref().map_or("?", |source| role(source, id)).to_owned());
        }
        row.push(self.first_known(id, |facts| facts.name.clone()));
        row.push(self.first_known(id, |facts| Some(facts.peer_urls.as_ref()?.join(","))));
        row.push(self.first_known(id, |facts| Some(facts.client_urls.as_ref()?.join(","))));
        row
    }

    /// Takes a name or a URL list of member `id` from the first source that has one.
    fn first_known(&self, id: u64, field: impl Fn(&MemberFacts) -> Option<String>) -> String {
        for (_, source) in self.sources() {
            if let Ok(membership) = source
                && let Some(text) = membership.members.get(&id).and_then(&field)
                && !text.is_empty()
            {
                // Members choose their own names and URLs, so escape them.
                return escape_controls(&text).into_owned();
            }
        }
        String::new()
    }

    fn write_table(&self, out: &mut dyn Write) -> io::Result<()> {
        let headings = ["id", "database", ".snap", "log", "name", "peer addrs", "client addrs"];
        table::borderless(out, &headings, &self.rows())?;
        for (name, source) in self.sources() {
            if let Err(error) = source {
                writeln!(out, "{name} not read: {}", escape_controls(error))?;
            }
        }
        for (kind, texts) in [("damaged", &self.left_out), ("disagreement", &self.disagreements)] {
            texts.iter().try_for_each(|text| writeln!(out, "{kind}: {}", escape_controls(text)))?;
        }
        Ok(())
    }
}

impl Show for MembersReport {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        match self.writer {
            Some(Metadata { cluster_id, node_id }) => {
                writeln!(out, "cluster {cluster_id:x}, written by member {node_id:x}")?;
            }
            None => writeln!(
                out,
                "cluster and member unknown: no metadata record of the log can be read"
            )?,
        }
        for (name, source) in self.sources() {
            if let Ok(Membership { file, index, .. }) = source {
                let file = file.display().to_string();
                writeln!(out, "{name} as of entry {index}: {}", escape_controls(&file))?;
            }
        }
        self.write_table(out)
    }

    fn table(&self, _output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        Ok(self.write_table(out)?)
    }

    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object_as(output.encoding(), out, |object| {
            // Omit unknown IDs, because 0 would look like a real ID.
            if let Some(Metadata { cluster_id, node_id }) = self.writer {
                object.id("cluster_id", cluster_id)?;
                object.id("member_id", node_id)?;
            }
            for (name, source) in self.sources() {
                object.object(name.trim_start_matches('.'), |object| match source {
                    Ok(source) => membership(source, object),
                    Err(error) => object.always_text("error", error),
                })?;
            }
            object.texts("damaged", &self.left_out)?;
            json::list(object.member("disagreements")?, &self.disagreements, |out, text| {
                json::text(out, text.as_bytes())
            })
        })
    }
}

/// The report on a file, without the columns that only a data directory fills.
struct FileMembers<'a>(&'a MembersReport);

impl Show for FileMembers<'_> {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let rows = self.0.rows();
        let rows: Vec<_> = rows.iter().map(|row| [&row[..2], &row[4..]].concat()).collect();
        table::borderless(out, &["id", "role", "name", "peer addrs", "client addrs"], &rows)?;
        self.0
            .left_out
            .iter()
            .try_for_each(|text| writeln!(out, "damaged: {}", escape_controls(text)))
    }

    fn table(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        Ok(self.simple(output, out)?)
    }

    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        self.0.json(output, out)
    }
}

fn membership(source: &Membership, object: &mut json::JsonObject<'_>) -> io::Result<()> {
    object.always_text("file", &source.file.display().to_string())?;
    object.value("index", source.index)?;
    object.objects("members", &source.members, |object, (id, facts)| {
        object.id("ID", *id)?;
        object.text("name", facts.name.as_deref().unwrap_or_default())?;
        object.texts("peerURLs", facts.peer_urls.as_deref().unwrap_or_default())?;
        object.texts("clientURLs", facts.client_urls.as_deref().unwrap_or_default())?;
        object.flag("isLearner", facts.is_learner)
    })?;
    object.value("removed", object.encoding().ids(&source.removed))
}
