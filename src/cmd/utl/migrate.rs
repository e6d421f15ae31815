//! `ekutl migrate`: changes the storage version of a data directory.
//!
//! Like etcdutl, it checks the target version before the directory.

use std::ffi::OsString;
use std::io::Write;
use std::os::unix::ffi::OsStrExt;
use std::path::PathBuf;
use std::sync::Arc;

use serde_json::{Value, json};

use super::etcd_log::log;
use super::{Mode, UtlContext};
use crate::base::go::flags::{int, quoted};
use crate::cmd::input::{Opened, WalChoice};
use crate::cmd::parser;
use crate::cmd::{Error, formats};
use crate::maintain::{self, MigrateError, OLDEST_TARGET_VERSION, OnDisk, Plan, Storage, Version};

/// Change the storage version of a stopped member
#[derive(Debug, clap::Args)]
#[command(
    override_usage = "migrate",
    after_long_help = "  ekutl migrate --data-dir /var/lib/etcd --target-version 3.6 --dry-run",
    arg = formats::no_effect()
)]
pub(super) struct MigrateArgs {
    /// Data directory of a stopped member
    #[arg(
        long,
        value_name = "string",
        required = true,
        value_hint = clap::ValueHint::DirPath
    )]
    data_dir: OsString,
    /// Storage version to convert to, such as 3.6; the oldest is 3.5
    #[arg(long, value_name = "string", required = true)]
    target_version: OsString,
    /// Set the version even if the data is not compatible with it
    #[arg(long)]
    force: bool,
    /// Show the steps and what blocks them, without changing anything
    #[arg(long, help_heading = parser::NATIVE_ONLY)]
    dry_run: bool,
    /// WAL directory, if it is outside the data directory
    #[arg(long, value_name = "string", value_hint = clap::ValueHint::DirPath, help_heading = parser::NATIVE_ONLY)]
    wal_dir: Option<PathBuf>,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &MigrateArgs, context: &mut UtlContext) -> Result<(), Error> {
    let target = target(args.target_version.as_bytes())?;
    let storage: Arc<dyn Storage> =
        Arc::new(OnDisk { no_mmap: context.reader.opening.no_mmap, ..OnDisk::default() });
    let directory = &PathBuf::from(&args.data_dir);
    let input = Opened::plain(directory, WalChoice::of(args.wal_dir.as_deref()), context.mode);
    let place = context.data_dir(directory)?.with_wal_in(input.wal_dir());
    input.note_configured_wal();
    // Check for obstacles only in native mode, because etcdutl ignores them.
    let needs_check = context.mode == Mode::Native && !args.force;
    if args.dry_run || needs_check {
        let plan = maintain::plan(&storage, &place, &target, context.wait)?;
        if args.dry_run {
            show(&plan, args, context)?;
        }
        if !args.force {
            expect_possible(&plan)?;
        }
    }
    if args.dry_run {
        return Ok(());
    }
    let done = maintain::migrate(&storage, &place, &target, args.force, context.wait)?;
    if context.mode == Mode::Native {
        for obstacle in blockers(&done.plan) {
            context.warn(format_args!("ignored because of --force: {obstacle}"));
        }
        let Plan { current, target, .. } = &done.plan;
        let text = if done.changed {
            format!("storage version changed from {current} to {target}")
        } else {
            format!("storage version is already {current}")
        };
        context.note(format_args!("{}: {text}", directory.display()));
    } else {
        log_as_etcdutl(&done.plan);
    }
    Ok(())
}

/// Describes what blocks the migration, and what would stop a server after it.
fn blockers(plan: &Plan) -> impl Iterator<Item = String> {
    plan.obstacles.iter().map(ToString::to_string).chain(plan.warnings.iter().cloned())
}

fn expect_possible(plan: &Plan) -> Result<(), Error> {
    match (plan.obstacles.first(), &plan.warnings[..]) {
        (Some(obstacle), _) => Err(MigrateError::Obstacle(Box::new(obstacle.clone())).into()),
        (None, []) => Ok(()),
        // No hint names --force, which also skips the check of the WAL.
        (None, warnings) => Err(Error::new(warnings.join("\n"))),
    }
}

fn log_as_etcdutl(Plan { target, steps, obstacles, .. }: &Plan) {
    let version = json!({ "storage-version": format!("{}.{}", target.major, target.minor) });
    if let Some(obstacle) = obstacles.first() {
        let error = json!({ "error": obstacle.to_string() });
        log("info", "normal migrate failed, trying with force", &error);
        if (target.major, target.minor) == OLDEST_TARGET_VERSION {
            log("warn", "forcefully cleared storage version", &Value::Null);
        } else {
            log("warn", "forcefully set storage version", &version);
        }
    } else if steps.is_empty() {
        log("info", "storage version up-to-date", &version);
    } else {
        for step in steps {
            let version = json!({ "new-storage-version": step.to_string() });
            log("info", "updated storage version", &version);
        }
    }
}

fn show(plan: &Plan, args: &MigrateArgs, context: &mut UtlContext) -> Result<(), Error> {
    let out = &mut context.out;
    writeln!(out, "storage version {}", plan.current)?;
    if plan.steps.is_empty() && plan.obstacles.is_empty() {
        writeln!(out, "up to date")?;
    }
    for step in &plan.steps {
        writeln!(out, "would become {step}")?;
    }
    for obstacle in blockers(plan) {
        let forced = if args.force { " (ignored because of --force)" } else { "" };
        writeln!(out, "blocked: {obstacle}{forced}")?;
    }
    Ok(())
}

/// Parses `--target-version` with the error messages of etcdutl.
fn target(text: &[u8]) -> Result<Version, Error> {
    let wrong =
        |problem: String| Err(Error::usage(format!("failed to parse target version: {problem}")));
    if text.iter().filter(|byte| **byte == b'.').count() != 1 {
        return Err(Error::usage(format!(
            "wrong target version format, expected \"X.Y\", got {}",
            quoted(text)
        )));
    }
    // In semver, `+` or `-` starts a suffix, which swallows the appended patch number.
    if let Some(at) = text.iter().position(|byte| matches!(byte, b'+' | b'-')) {
        let left = String::from_utf8_lossy(&text[..at]);
        return wrong(format!("{left} is not in dotted-tri format"));
    }
    let mut numbers = [0; 2];
    for (number, part) in numbers.iter_mut().zip(text.split(|byte| *byte == b'.')) {
        *number = match int(part, 10) {
            Ok(number) => number,
            Err(problem) => return wrong(problem),
        };
    }
    let version = Version::new(numbers[0], numbers[1], 0);
    if (version.major, version.minor) < OLDEST_TARGET_VERSION {
        let (major, minor) = OLDEST_TARGET_VERSION;
        return Err(Error::usage(format!(
            "target version \"{}.{}\" not supported. Minimal \"{major}.{minor}\"",
            version.major, version.minor
        )));
    }
    Ok(version)
}

#[cfg(test)]
mod tests {
    use super::target;

    #[test]
    fn version_errors_match_go_semver() {
        for (text, message) in [
            ("3", r#"wrong target version format, expected "X.Y", got "3""#),
            ("3.6.0", r#"wrong target version format, expected "X.Y", got "3.6.0""#),
            (
                "99999999999999999999.6",
                "failed to parse target version: strconv.ParseInt: parsing \
                 \"99999999999999999999\": value out of range",
            ),
            (
                "3.x",
                "failed to parse target version: strconv.ParseInt: parsing \"x\": invalid syntax",
            ),
            (
                ".6",
                "failed to parse target version: strconv.ParseInt: parsing \"\": invalid syntax",
            ),
            ("+3.6", "failed to parse target version:  is not in dotted-tri format"),
            ("-3.6", "failed to parse target version:  is not in dotted-tri format"),
            ("3.-6", "failed to parse target version: 3. is not in dotted-tri format"),
            ("3.6-rc", "failed to parse target version: 3.6 is not in dotted-tri format"),
            ("03.4", r#"target version "3.4" not supported. Minimal "3.5""#),
        ] {
            match target(text.as_bytes()) {
                Err(error) if error.exit(super::Mode::Compat) == crate::cmd::Exit::BadArgs => {
                    assert_eq!(error.render(super::Mode::Compat), message);
                }
                other => panic!("{text}: {other:?}"),
            }
        }
        let version = target(b"3.06").unwrap();
        assert_eq!((version.major, version.minor), (3, 6));
    }
}
