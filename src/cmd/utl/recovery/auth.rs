//! `ekutl auth`: lists and exports users and roles, and resets the root password, without a server.

use std::io::{self, IsTerminal, Write};
use std::path::{Path, PathBuf};

use super::common::{self, SourceArgs};
use super::next_restore::Task;
use super::salvage::Written;
use super::{Error, Exit, UtlContext};
use crate::cmd::offline::explain_uncommitted;
use crate::cmd::output::permission::describe_keys;
use crate::cmd::output::{OutputFormat, OutputOptions, Show, json, stderr, table};
use crate::cmd::parser;
use crate::cmd::utl::cli::reader_timeout;
use crate::cmd::{Progress, formats, password};
use crate::keys::key_file::seed::Accounts;
use crate::recovery::auth::{self, AuthListing};
use crate::recovery::source::decide_uncommitted;
use crate::store::auth::ROOT;

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct AuthArgs {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// List users, roles and permissions
    ///
    /// Includes changes that are only in the WAL. Never prints password hashes.
    #[command(
        override_usage = "show [options] <data-dir|file>",
        next_help_heading = parser::NATIVE_ONLY,
        after_help = "Exit codes: 0 on success, 1 if damage makes the list incomplete, 2 if the \
             input cannot be read.",
        after_long_help = "  ekutl auth show backup.db",
        arg = reader_timeout(),
        arg = formats::report()
    )]
    Show(SourceArgs),
    /// Print all users, roles and permissions as YAML, without passwords
    ///
    /// "ekctl auth apply" reads the result. Includes changes that are only in the WAL.
    #[command(
        override_usage = "export [options] <data-dir|file>",
        next_help_heading = parser::NATIVE_ONLY,
        after_help = "Exit codes: 0 on success, 1 if damage makes the list incomplete, 2 if the \
             input cannot be read.",
        after_long_help = "  ekutl auth export backup.db > access.yaml",
        arg = reader_timeout(),
        arg = formats::report()
    )]
    Export(SourceArgs),
    /// Write a snapshot in which root has a new password
    ///
    /// Asks for the password, or reads it from the first line of stdin. The member must be stopped.
    /// The input is not changed: the password takes effect when you restore the snapshot.
    #[command(
        override_usage = "reset-root [options] <data-dir|file> --out <file>",
        next_help_heading = parser::NATIVE_ONLY,
        after_help = "Exit codes: 0 if the snapshot was written, 2 if not.",
        after_long_help = "  ekutl auth reset-root /var/lib/etcd --out unlocked.db",
        arg = reader_timeout(),
        arg = formats::report()
    )]
    ResetRoot(ResetRootArgs),
}

#[derive(Debug, clap::Args)]
#[command(next_help_heading = parser::NATIVE_ONLY)]
struct ResetRootArgs {
    /// Snapshot file to create (required)
    #[arg(long, value_name = "string")]
    out: Option<PathBuf>,
    /// Copy a running member, although the snapshot lacks its later writes
    #[arg(long)]
    force: bool,
    /// Apply WAL entries that are not known to be committed, even a range delete; =false omits all
    #[arg(long, value_name = "bool", num_args = 0..=1, default_missing_value = "true", hide_short_help = true)]
    include_uncommitted: Option<bool>,
    #[command(flatten)]
    source: SourceArgs,
}

pub(super) fn run(args: &AuthArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    match &args.command {
        Command::Show(source) => show(source, context),
        Command::Export(source) => export(source, context),
        Command::ResetRoot(args) => reset_root(args, context),
    }
}

fn show(source: &SourceArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let output = context.output()?;
    list(source, context, |listing, context| context.show(&output, &listing))
}

fn export(source: &SourceArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let write = match context.output()?.format {
        OutputFormat::Json | OutputFormat::Ndjson => Accounts::write_json,
        _ => Accounts::write_seed,
    };
    list(source, context, |listing, context| Ok(write(&Accounts::from(listing), &mut context.out)?))
}

/// Reads and prints the users and roles, and warns if they may be incomplete.
fn list(
    source: &SourceArgs,
    context: &mut UtlContext,
    print: impl FnOnce(AuthListing, &mut UtlContext) -> Result<(), Error>,
) -> Result<Exit, Error> {
    let input = source.open(context)?;
    let progress = Progress::start(context.mode, "reading");
    let listing = auth::list(input.files(&context.reader.opening)).map_err(common::failure)?;
    drop(progress);
    let is_partial = listing.partial;
    print(listing, context)?;
    if is_partial {
        context.warn("the input is damaged, so this list may be incomplete; run `ekutl doctor`");
        return Ok(Exit::Error);
    }
    Ok(Exit::Success)
}

fn reset_root(args: &ResetRootArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let out = common::required_out(args.out.as_deref())?;
    let output = context.output()?;
    if args.source.argument()? == Path::new("-") {
        return Err(Error::usage(
            "the password is read from stdin, so the input must be a file or directory",
        ));
    }
    let input = args.source.open(context)?;
    let files = input.files(&context.reader.opening);
    let is_running = files.is_running().map_err(common::failure)?;
    if is_running && !args.force {
        let text = "is in use by a running server, whose later writes a restore would lose";
        return Err(Error::with(Exit::CannotTell, format!("{} {text}", input.name()))
            .hint("stop every member first")
            .hint("if a stop would erase the data, as in a Pod without a volume, add --force"));
    }
    let include_uncommitted = match args.include_uncommitted {
        None => decide_uncommitted(files, is_running)
            .map_err(|error| explain_uncommitted(error).with_exit(Exit::CannotTell))?,
        given => given,
    };
    let password = new_password().map_err(|error| {
        Error::new(format!("cannot read the new password: {error}")).with_exit(Exit::CannotTell)
    })?;
    let progress = Progress::start(context.mode, "copying");
    let mut report =
        auth::reset_root(files, out, &password, include_uncommitted).map_err(common::failure)?;
    drop(progress);
    report.notes.push(
        "root has the new password in this snapshot; apply it with `ekutl snapshot restore`".into(),
    );
    let mut written = Written::new(out, report, context);
    written.add_restore(Task::NewPassword, &input, context);
    context.show(&output, &written)?;
    Ok(Exit::Success)
}

fn new_password() -> io::Result<Vec<u8>> {
    if !io::stdin().is_terminal() {
        return password::ask("", &mut io::sink(), true);
    }
    let first = password::ask("New password for root: ", &mut stderr(), true)?;
    if first != password::ask("Repeat the password: ", &mut stderr(), false)? {
        return Err(io::Error::other("the two passwords differ"));
    }
    Ok(first)
}

impl Show for AuthListing {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        let state = if self.enabled { "enabled" } else { "disabled" };
        writeln!(out, "Auth is {state} (auth revision {}).", self.revision)?;
        if self.users.is_empty() && self.roles.is_empty() {
            return writeln!(out, "There are no users or roles.");
        }
        let users = self.users.iter().map(|user| {
            let password = if user.has_password { "set" } else { "none" };
            vec![user.name.clone(), password.to_owned(), user.roles.join(", ")]
        });
        let gap = if io::stdout().is_terminal() { "\n" } else { "" };
        write!(out, "{gap}")?;
        table::borderless(out, &["user", "password", "roles"], &users.collect::<Vec<_>>())?;
        let escape = |key: &[u8]| key.escape_ascii().to_string();
        let mut rows = Vec::new();
        for role in &self.roles {
            let name = String::from_utf8_lossy(&role.name);
            let row = |access: &str, keys: &str| {
                vec![name.to_string(), access.to_lowercase(), keys.to_owned()]
            };
            if name == ROOT {
                rows.push(row("admin", "all keys"));
            } else if role.key_permission.is_empty() {
                rows.push(row("none", ""));
            }
            rows.extend(
                role.key_permission.iter().map(|grant| {
                    row(grant.perm_type().as_str_name(), &describe_keys(grant, escape))
                }),
            );
        }
        write!(out, "{gap}")?;
        table::borderless(out, &["role", "access", "keys"], &rows)
    }

    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object_as(output.encoding(), out, |object| {
            object.value("enabled", self.enabled)?;
            object.value("authRevision", self.revision)?;
            object.value("complete", !self.partial)?;
            object.objects("users", &self.users, |object, user| {
                object.value("name", &user.name)?;
                object.value("roles", &user.roles)?;
                object.value("hasPassword", user.has_password)
            })?;
            object.objects("roles", &self.roles, |object, role| {
                object.value("name", String::from_utf8_lossy(&role.name))?;
                object.objects("permissions", &role.key_permission, |object, grant| {
                    object.value("type", grant.perm_type().as_str_name())?;
                    object.always_bytes("key", &grant.key)?;
                    object.always_bytes("rangeEnd", &grant.range_end)
                })
            })
        })
    }
}
