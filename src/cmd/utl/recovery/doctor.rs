//! `ekutl doctor`: explains whether etcd starts on a node or its data, and what to do if not.

use std::io::{self, Write};
use std::path::Path;

use super::common::{self, SourceArgs, abridge, colored_section, paragraph, section};
use super::doctor_node::NodeArgs;
use super::node_report::{verdict_color, write_checks, write_heading, write_slow_requests};
use super::{Error, Exit, UtlContext};
use crate::base::release::{EtcdVersion, READABLE};
use crate::cmd::ErrorKind;
use crate::cmd::Progress;
use crate::cmd::offline::{input_flags, salvage_hint};
use crate::cmd::output::{
    Color, OutputFormat, OutputOptions, Show, StructuredReport, escape_controls, humanize, table,
};
use crate::cmd::parser;
use crate::deployment::{MemberSettings, configured_wal, settings_of};
use crate::doctor::data::subject::adjacent_wal;
use crate::doctor::data::{ClusterDiagnosis, compare_members, diagnose};
use crate::doctor::repair::{Procedure, StepKind};
use crate::doctor::{Diagnosis, StartForecast};
use crate::format::data_dir::layout;
use crate::inspect::verify::VerifyError;
use crate::recovery;

/// Keeps the report to one screen.
const MAX_ITEMS: usize = 3;

#[derive(Debug, clap::Args)]
#[command(next_help_heading = parser::NATIVE_ONLY)]
pub(in crate::cmd::utl) struct DoctorArgs {
    #[arg(long, value_name = "string", help = format!(
        "etcd version to check for, {READABLE} (default: that of the image, the log or the data)"
    ))]
    etcd_version: Option<String>,
    /// Print the steps that rebuild the cluster from these data directories alone
    #[arg(long)]
    quorum_lost: bool,
    #[command(flatten)]
    node: NodeArgs,
    #[command(flatten)]
    source: SourceArgs,
}

pub(super) fn run(args: &DoctorArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let version = args.etcd_version.as_deref().map(parse_version).transpose()?;
    let is_discovery = args.source.is_empty();
    if args.quorum_lost && args.source.is_empty() {
        return Err(Error::usage("--quorum-lost needs the data directories that are left")
            .hint(
                "for containers, pass the directories of their volumes on the host, with \
                 --container NAME for one of them",
            )
            .hint(
                "copy data that is on no volume with `docker cp`, and pass the copy without \
                 --container",
            ));
    }
    let arguments = if is_discovery { Vec::new() } else { args.source.arguments()? };
    if arguments.len() > 1 || args.quorum_lost {
        return compare(args, &arguments, version, context);
    }
    let output = output(context)?;
    let mut diagnosis = if is_discovery || args.node.is_given() {
        args.node.diagnose(&args.source, version, context)?
    } else {
        diagnose_files(&args.source, version, context)
            .map_err(|error| explain_set_aside(error, &arguments))?
    };
    let causes = diagnosis.causes.iter_mut().map(|cause| &mut cause.message);
    context.reader.name_inputs(causes.chain(&mut diagnosis.warnings));
    context.show(&output, &diagnosis)?;
    Ok(match (diagnosis.damaged || diagnosis.has_fault, diagnosis.start) {
        (false, StartForecast::Starts) if !diagnosis.is_inconclusive => Exit::Success,
        (false, StartForecast::Starts | StartForecast::Unknown) => Exit::CannotTell,
        _ => Exit::Error,
    })
}

fn parse_version(text: &str) -> Result<EtcdVersion, Error> {
    EtcdVersion::parse(text).ok_or_else(|| {
        let versions = READABLE.alternatives();
        Error::usage(format!("--etcd-version must be {versions}, found {text:?}"))
    })
}

fn diagnose_files(
    source: &SourceArgs,
    version: Option<EtcdVersion>,
    context: &UtlContext,
) -> Result<Diagnosis, Error> {
    // A truncated archive is a finding, as in `verify`.
    let argument = source.argument()?;
    let opened =
        source.open_member(argument, false, context).map_err(|error| match error.kind() {
            ErrorKind::Damage => error.with_exit(Exit::Error),
            _ => error,
        })?;
    let archive = opened.is_unpacked().then_some(argument);
    let _progress = Progress::start(context.mode, "diagnosing");
    let wal = adjacent_wal(opened.path());
    let mut input = opened.files(&context.reader.opening);
    input.wal_dir = input.wal_dir.or(wal.as_deref());
    let settings = settings_of(opened.path()).unwrap_or_default();
    let mut diagnosis = diagnose(input, version, archive, &settings).map_err(|error| {
        // Suggest salvage for an unknown file. A backup is not recognized after its start was lost,
        // or after text was put before it.
        let is_foreign = matches!(error, recovery::Error::Verify(VerifyError::Foreign { .. }));
        let salvage = salvage_hint(argument, None, &input_flags(&context.given));
        let hint = format!("if it is a damaged backup and you have no other copy, {salvage}");
        common::failure(error).hints(is_foreign.then_some(hint))
    })?;
    diagnosis.path = opened.shown_path().display().to_string();
    Ok(diagnosis)
}

/// A replacement renames `member`, and so does the way back from a restore. Either can stop there.
fn explain_set_aside(error: Error, arguments: &[&Path]) -> Error {
    let is_renamed =
        |data: &Path| data.join(layout::OLD_MEMBER).is_dir() && !data.join(layout::MEMBER).exists();
    match arguments {
        [data] if is_renamed(data) => error.hints([
            "member.old exists; if you were replacing this member, see \"Resume a replacement\" in \
             docs/guides/replace-member.md",
            "if you were undoing a restore, see \"Restore in place\" in docs/reference/backup.md",
        ]),
        _ => error,
    }
}

fn compare(
    args: &DoctorArgs,
    arguments: &[&Path],
    version: Option<EtcdVersion>,
    context: &mut UtlContext,
) -> Result<Exit, Error> {
    let output = output(context)?;
    let mut containers = args.node.cluster_settings()?;
    let has_settings = !containers.is_empty();
    let members = arguments.iter().map(|it| args.source.open_member(it, has_settings, context));
    let members = members.collect::<Result<Vec<_>, _>>()?;
    let is_given =
        |settings: &MemberSettings| members.iter().any(|it| settings.has_data_dir(it.path()));
    if !containers.is_empty() && !containers.iter().any(is_given) {
        return Err(Error::usage("no directory is on a volume of that container or its peers")
            .hint(
                "as root on the engine's host, pass the directories that `ekutl doctor \
                 --container NAME` shows, or leave out --container",
            ));
    }
    let mut inputs = Vec::new();
    let find_wal = |path: &Path| {
        let of_container =
            |data: &Path| containers.iter().find(|settings| settings.has_data_dir(data));
        configured_wal(path, of_container).map(|wal| wal.directory).or_else(|| adjacent_wal(path))
    };
    let wals: Vec<_> = members.iter().map(|member| find_wal(member.path())).collect();
    for ((member, argument), wal) in members.iter().zip(arguments).zip(&wals) {
        let path = member.path();
        if path.is_file() {
            return Err(Error::usage(format!(
                "{} is not a data directory; check it alone, or compare files with `ekutl diff`",
                argument.display()
            )));
        }
        let owner = containers.iter().position(|settings| settings.has_data_dir(path));
        let mut input = member.files(&context.reader.opening);
        input.wal_dir = input.wal_dir.or(wal.as_deref());
        inputs.push((
            input,
            member.is_unpacked().then_some(*argument),
            owner.map_or_else(|| settings_of(path).unwrap_or_default(), |at| containers.remove(at)),
        ));
    }
    let progress = Progress::start(context.mode, "comparing");
    let mut diagnosis =
        compare_members(&inputs, version, args.quorum_lost).map_err(common::failure)?;
    drop(progress);
    let causes = diagnosis.members.iter_mut().flat_map(|member| &mut member.causes);
    context.reader.name_inputs(causes.chain(&mut diagnosis.warnings));
    context.show(&output, &diagnosis)?;
    Ok(match (diagnosis.has_problem(), diagnosis.is_incomplete) {
        (true, _) => Exit::Error,
        (false, true) => Exit::CannotTell,
        (false, false) => Exit::Success,
    })
}

/// Accepts the formats of `ekctl doctor`.
fn output(context: &UtlContext) -> Result<OutputOptions, Error> {
    let output = context.output()?;
    Ok(if output.format == OutputFormat::Table {
        OutputOptions::of(OutputFormat::Simple)
    } else {
        output
    })
}

impl StructuredReport for Diagnosis {}

impl Show for Diagnosis {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let outcome = match self.start {
            StartForecast::Starts if self.damaged => "would start, despite the damage",
            StartForecast::Starts if self.has_fault => "would start, but needs a repair",
            StartForecast::Starts => "would start",
            StartForecast::Unknown => "may or may not start",
            StartForecast::Hangs => "would not start: it would hang without serving clients",
            StartForecast::Fails => "would not start",
        };
        match &self.node {
            Some(node) => write_heading(out, self, node, outcome)?,
            None => write_file_heading(out, self, outcome)?,
        }
        let first = |items: &[String]| abridge(items.iter().cloned(), items.len(), MAX_ITEMS);
        if !self.causes.is_empty() {
            let causes: Vec<_> = self.causes.iter().map(|cause| cause.message.clone()).collect();
            colored_section(out, Color::Failure, "Cause", &first(&causes))?;
            if self.node.is_none() || self.damaged {
                section(out, "Data at risk", std::slice::from_ref(&self.risk))?;
            }
        }
        colored_section(out, Color::Warning, "Warnings", &self.warnings)?;
        self.node.iter().try_for_each(|node| write_slow_requests(out, node))?;
        section(out, "Not checked", self.node.as_ref().map_or(&[], |node| &node.skipped))?;
        // Leave out the upgrade notes if a node has a problem, because they would distract from the
        // incident.
        if self.node.is_none() || self.causes.is_empty() {
            section(out, "Before an upgrade", &first(&self.upgrade_blockers))?;
        }
        write_steps(out, &self.steps)?;
        self.node.iter().try_for_each(|node| write_checks(out, self, node))
    }

    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        output.serialize(self, out)
    }
}

fn write_file_heading(out: &mut dyn Write, diagnosis: &Diagnosis, outcome: &str) -> io::Result<()> {
    writeln!(out, "{}: {}", escape_controls(&diagnosis.path), diagnosis.verdict)?;
    let outcome = verdict_color(diagnosis).paint(outcome);
    let condition = if diagnosis.is_directory { "" } else { "Restored from this file, " };
    match diagnosis.verdict {
        // Name no version, because an empty directory records none.
        "empty" => writeln!(out, "etcd {outcome}.")?,
        _ => writeln!(out, "{condition}etcd {} {outcome}.", diagnosis.etcd_version)?,
    }
    if diagnosis.size_bytes > 0 && !diagnosis.damaged {
        let size = humanize(diagnosis.size_bytes);
        let free = humanize(diagnosis.free_bytes);
        writeln!(out, "The database takes {size}, of which {free} is free space.")?;
    }
    if diagnosis.is_directory {
        paragraph(
            out,
            "",
            "Only the files were judged. Add --config and --log to check the rest of the node.",
        )?;
    }
    Ok(())
}

impl StructuredReport for ClusterDiagnosis {}

impl Show for ClusterDiagnosis {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let headings =
            ["directory", "member", "state", "term", "last index", "applied", "revision"];
        let rows = self.members.iter().map(|member| {
            vec![
                member.path.clone(),
                member.name.clone().unwrap_or_default(),
                <&str>::from(member.state).to_owned(),
                member.last_term.to_string(),
                member.last_index.to_string(),
                member.applied_index.map(|index| index.to_string()).unwrap_or_default(),
                member.revision.map(|revision| revision.to_string()).unwrap_or_default(),
            ]
        });
        table::borderless(out, &headings, &rows.collect::<Vec<_>>())?;
        paragraph(out, "", &self.summary)?;
        let members = self.members.iter();
        let causes = members
            .filter_map(|member| Some(format!("{}: {}", member.path, member.causes.first()?)));
        colored_section(out, Color::Failure, "Cause", &causes.collect::<Vec<_>>())?;
        section(out, "Differences", &self.differences)?;
        colored_section(out, Color::Warning, "Warnings", &self.warnings)?;
        write_steps(out, &self.steps)
    }

    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        output.serialize(self, out)
    }
}

fn write_steps(out: &mut dyn Write, options: &[Procedure]) -> io::Result<()> {
    let rule =
        if options.iter().any(Procedure::has_commands) { " (stop if a command fails)" } else { "" };
    match options {
        [] => Ok(()),
        [only] => {
            writeln!(out, "\n{}{rule}:", Color::Heading.paint("What to do"))?;
            write_procedure(out, only)
        }
        _ => {
            writeln!(out, "\n{}{rule}:", Color::Heading.paint("What to do, safest option first"))?;
            (1..).zip(options).try_for_each(|(number, option)| {
                writeln!(out, "\nOption {number} of {}:", options.len())?;
                write_procedure(out, option)
            })
        }
    }
}

/// Numbers the actions. A note has no number.
fn write_procedure(out: &mut dyn Write, procedure: &Procedure) -> io::Result<()> {
    let mut number = 0;
    for part in procedure.steps() {
        if matches!(part.kind, StepKind::Note | StepKind::Option) {
            paragraph(out, if number == 0 { "  " } else { "     " }, &part.description)?;
            continue;
        }
        number += 1;
        let label = if part.is_manual() && procedure.has_commands() { "By hand: " } else { "" };
        paragraph(out, &format!("{number:>3}. "), &format!("{label}{}", part.description))?;
        for command in &part.commands {
            let (action, flags) = part.split(command);
            let flags = Color::Faint.paint(escape_controls(flags));
            writeln!(out, "       {}{flags}", escape_controls(action))?;
        }
    }
    Ok(())
}
