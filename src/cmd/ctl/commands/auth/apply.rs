//! `auth apply`: makes users and roles match a file.

use std::ffi::{OsStr, OsString};
use std::fs::File;
use std::io::{self, IsTerminal};
use std::path::Path;
use std::time::Duration;

use super::admin_login::{self, NO_PASSWORD, WRONG_PASSWORD, WRONG_PASSWORD_HINT};
use super::read_cluster;
use super::report::{AuthPlanReport, describe};
use crate::base::diagnostic::Diagnostic;
use crate::cmd::analysis::count;
use crate::cmd::ctl::args::Stop;
use crate::cmd::ctl::confirm::{can_ask, cluster_name, confirm};
use crate::cmd::ctl::session::{CtlContext, CtlSession};
use crate::cmd::output::{warn, write_note, write_stderr_line};
use crate::cmd::{Error, Exit, Progress, config};
use crate::format::input::decompress;
use crate::keys::key_file::export::ReadError;
use crate::keys::key_file::seed::{self, Accounts, KeyFile, PasswordReader, Seed};
use crate::ops::auth::{
    AdminLogin, AuthPlanOptions, AuthStep, PasswordError, UserPasswords, find_admin_login,
    find_rejected_passwords, find_unwanted_passwords, plan,
};
use crate::store::auth::ROOT;

/// A large database needs longer than `--command-timeout`.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(600);

#[derive(Debug, clap::Args)]
pub(crate) struct ApplyArgs {
    /// List the changes, and apply none
    #[arg(long)]
    dry_run: bool,
    /// Exit with 1 if there are changes (needs --dry-run)
    #[arg(long)]
    exit_code: bool,
    /// Delete the users and roles that the file omits, except root
    #[arg(long)]
    prune: bool,
    /// Also set the passwords of users that exist
    ///
    /// Without this flag, a password that the cluster rejects is reported as a difference, and
    /// causes exit code 7. --update-passwords=false skips that test.
    #[arg(long, value_name = "bool", num_args = 0..=1, default_missing_value = "true")]
    update_passwords: Option<bool>,
    /// Skip the confirmation prompt
    #[arg(long, short = 'y')]
    yes: bool,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &ApplyArgs, context: &mut CtlContext) -> Result<(), Error> {
    let [path] = &args.args[..] else {
        return Err(Error::usage("auth apply takes one file, or - for stdin"));
    };
    if args.exit_code && !args.dry_run {
        return Err(Error::usage("--exit-code needs --dry-run"));
    }
    match apply(args, (path != "-").then_some(path), context) {
        Ok(1..) if args.exit_code => Err(Error::reported(Exit::Error)),
        // As in `diff`, a failure must not look like a difference.
        Err(error) if args.exit_code => Err(error.with_exit(Exit::CannotTell)),
        result => result.map(drop),
    }
}

/// Returns the number of differences. `path` is `None` for stdin.
fn apply(args: &ApplyArgs, path: Option<&OsStr>, context: &mut CtlContext) -> Result<usize, Error> {
    let session = context.connect()?;
    let format = session.output.format;
    let name = path.map_or(Path::new("stdin"), Path::new);
    let file = read_file(path).map_err(|error| rejected(name, &error))?;
    let cluster = read_cluster(&session)?;
    let passwords = read_passwords(args, name, &file, &cluster, &session)?;
    let caller = session.client.user_name();
    let options =
        AuthPlanOptions { prune: args.prune, caller: caller.as_deref(), passwords: &passwords };
    let changes = plan(&file, &cluster, &options).map_err(|error| rejected(name, &error))?;
    let unwanted_passwords = check_no_password(args, name, &file, &cluster, &session)?;
    let rejected_passwords = check_passwords(args, name, &file, &cluster, &session)?;
    let needs_login = changes.contains(&AuthStep::EnableAuth) && !args.exit_code;
    let login =
        if needs_login { Some(check_login(name, &file, &changes, &session)?) } else { None };
    note_ignored_input(&file);
    note_auth_state(&file, &cluster, &changes, &context.program());

    let mut report = AuthPlanReport {
        changes: &changes,
        unwanted_passwords,
        rejected_passwords,
        dry_run: args.dry_run,
        complete: true,
        is_listed: false,
    };
    let mut result = Ok(());
    if !args.dry_run
        && let Some(first) = changes.first()
    {
        session.client.check_writable(first.method()).map_err(|error| session.advise(&error))?;
        if !args.yes && can_ask(path.is_none()) {
            ask(name, &changes, &session)?;
            report.is_listed = io::stdout().is_terminal();
        }
        let mut applied = 0;
        result = send(&changes, &passwords, &session, &mut applied)
            .map_err(|error| unfinished(error, &changes, applied));
        report.changes = &changes[..applied];
        report.complete = result.is_ok();
        if report.complete
            && let Some(login) = login
        {
            result = admin_login::confirm(login, &session).map_err(Error::from);
        }
    }
    // The report follows the last call, so that a closed pipe cannot stop a plan halfway.
    let written = report.write(format, &mut context.out);
    result.and(written)?;
    let wrong_passwords = unwanted_passwords + rejected_passwords;
    if wrong_passwords > 0 && !args.dry_run {
        return Err(Error::reported(Exit::Conflict));
    }
    Ok(changes.len() + wrong_passwords)
}

fn read_file(path: Option<&OsStr>) -> Result<Seed, seed::Error> {
    let input = match path {
        Some(path) => File::open(path).and_then(decompress),
        None => decompress(io::stdin()),
    };
    let file = input.map_err(ReadError::from).and_then(KeyFile::read_access);
    let file = file.map_err(|error| match error {
        ReadError::Empty => seed::Error::new(None, "the file is empty"),
        ReadError::Invalid { line, reason } => seed::Error::new(usize::try_from(line).ok(), reason),
        error => seed::Error::new(None, error),
    })?;
    let has_only_keys = file.key_count() > 0 && !file.has_accounts();
    match file {
        KeyFile::Document(seed) if !has_only_keys => Ok(seed),
        _ => {
            let reason = "the file has no users or roles; to load keys, use `ekctl import`";
            Err(seed::Error::new(None, reason))
        }
    }
}

fn read_passwords<'a>(
    args: &ApplyArgs,
    name: &Path,
    file: &'a Seed,
    cluster: &Accounts,
    session: &CtlSession,
) -> Result<UserPasswords<'a>, Error> {
    let reader = PasswordReader::new(name, Some(config::variable));
    let mut passwords = UserPasswords::default();
    // A missing user is drift whatever its password is, so that check needs no secrets.
    if !args.exit_code {
        passwords.add_new(file, cluster, &reader).map_err(|error| rejected(name, &error))?;
    }
    if args.update_passwords == Some(true) {
        let _progress = Progress::start(session.mode, "checking passwords");
        let client = session.client_with_timeout();
        let checked = session.block_on(passwords.add_changed(file, cluster, &reader, &client));
        checked.map_err(|error| match error {
            PasswordError::File(error) => rejected(name, &error),
            PasswordError::Rpc(error) => session.advise(&error),
        })?;
    }
    passwords.warnings(file).iter().for_each(|warning| warn(warning.in_file(name)));
    Ok(passwords)
}

fn rejected(name: &Path, error: &seed::Error) -> Error {
    Error::with(
        Exit::InvalidInput,
        Diagnostic::new(error.in_file(name)).note("nothing was changed"),
    )
}

fn note_ignored_input(file: &Seed) {
    if !file.keys.is_empty() {
        write_note("ignored the keys section; `ekctl import` loads keys from a file of their own");
    }
    if file.roles.iter().any(|role| role.name == ROOT && !role.permissions.is_empty()) {
        write_note("ignored the permissions of role root, which permits everything");
    }
}

fn note_auth_state(file: &Seed, cluster: &Accounts, changes: &[AuthStep<'_>], program: &str) {
    if cluster.auth_enabled {
        if file.explicit_auth() == Some(false) {
            write_stderr_line(
                Diagnostic::warning("authentication stays on, although the file has `auth: false`")
                    .hint(format!("to turn it off, run `{program} auth disable`")),
            );
        }
        return;
    }
    if changes.iter().any(|change| matches!(change, AuthStep::SetPassword { .. })) {
        write_note(
            "passwords cannot be checked while authentication is off, and etcd ignores a \
             password for a user who was created without one",
        );
    }
    if !changes.contains(&AuthStep::EnableAuth) {
        write_note("authentication stays off; to turn it on, set `auth: true`");
    }
}

/// Reports the users who cannot log in with their password in the file, and returns their number.
fn check_passwords(
    args: &ApplyArgs,
    name: &Path,
    file: &Seed,
    cluster: &Accounts,
    session: &CtlSession,
) -> Result<usize, Error> {
    // Skip the check if authentication is off, because etcd then rejects every login.
    if args.update_passwords.is_some() || !cluster.auth_enabled {
        return Ok(0);
    }
    let progress = Progress::start(session.mode, "checking passwords");
    let reader = PasswordReader::new(name, Some(config::variable));
    let client = session.client_with_timeout();
    let users = session.block_on(find_rejected_passwords(file, cluster, &reader, &client));
    drop(progress);
    let users = users.map_err(|error| session.advise(&error))?;
    users.iter().for_each(|user| warn(user.in_file(name)));
    Ok(users.len())
}

/// Reports the users who have a password despite `no-password: true`, and returns their number.
fn check_no_password(
    args: &ApplyArgs,
    name: &Path,
    file: &Seed,
    cluster: &Accounts,
    session: &CtlSession,
) -> Result<usize, Error> {
    let client = session.client_with_timeout();
    let must_match = args.update_passwords == Some(true) && cluster.auth_enabled;
    let found = session.block_on(find_unwanted_passwords(file, cluster, &client, SNAPSHOT_TIMEOUT));
    match found.map_err(|error| format!("cannot check `no-password: true`: {error}")) {
        Ok(users) if must_match && !users.is_empty() => Err(rejected(name, &users[0])),
        Ok(users) => {
            users.iter().for_each(|user| warn(user.in_file(name)));
            Ok(users.len())
        }
        Err(text) if must_match => Err(Error::new(text)),
        Err(text) => {
            warn(text);
            Ok(0)
        }
    }
}

/// Refuses a plan that locks everyone out, and warns if the login is not proven.
fn check_login(
    name: &Path,
    file: &Seed,
    changes: &[AuthStep<'_>],
    session: &CtlSession,
) -> Result<AdminLogin, Error> {
    let progress = Progress::start(session.mode, "checking passwords");
    let reader = PasswordReader::new(name, Some(config::variable));
    let client = session.client.within(SNAPSHOT_TIMEOUT);
    let login = session.block_on(find_admin_login(file, changes, &reader, &client));
    let login = login.map_err(|error| rejected(name, &error))?;
    drop(progress);
    match login {
        AdminLogin::KnownPassword
        | AdminLogin::StoredPassword
        | AdminLogin::Certificate { has_stored_password: true } => {}
        AdminLogin::Certificate { has_stored_password: false } => {
            warn(
                "root has no password, so it can log in only if etcd runs with --client-cert-auth",
            );
        }
        AdminLogin::WrongPassword => {
            let error = rejected(name, &seed::Error::new(file.auth_line, WRONG_PASSWORD));
            return Err(error.hint(WRONG_PASSWORD_HINT));
        }
        AdminLogin::Impossible => {
            let error = rejected(name, &seed::Error::new(file.auth_line, NO_PASSWORD));
            return Err(
                error.hint("add such a user, or connect over TLS with the certificate of one")
            );
        }
    }
    Ok(login)
}

fn ask(name: &Path, changes: &[AuthStep<'_>], session: &CtlSession) -> Result<(), Error> {
    let list = changes.iter().map(describe).collect::<Vec<_>>().join("\n  ");
    let total = count(changes.len() as u64, "change");
    let cluster = cluster_name(session);
    if confirm(&format!("Apply {} on {cluster}:\n  {list}\n{total}. Continue?", name.display()))? {
        return Ok(());
    }
    Err(Error::with(Exit::Interrupted, "nothing was changed"))
}

/// Makes the calls in order, until one fails or a signal arrives. `applied` counts the successes.
fn send(
    changes: &[AuthStep<'_>],
    passwords: &UserPasswords<'_>,
    session: &CtlSession,
    applied: &mut usize,
) -> Result<(), Error> {
    let client = session.client_with_timeout();
    let progress = Progress::start(session.mode, "applying");
    session.block_on(async {
        let mut stop = Stop::listen()?;
        for change in changes {
            tokio::select! {
                biased;
                () = stop.wanted() => return Err(Error::with(Exit::Status(130), "interrupted")),
                sent = session.run_async(change.send(&client, passwords)) => sent?,
            }
            *applied += 1;
            progress.update(*applied as u64, changes.len() as u64);
        }
        Ok(())
    })
}

/// Adds to an error how far the plan got, and how to finish it.
fn unfinished(error: Error, changes: &[AuthStep<'_>], applied: usize) -> Error {
    let total = count(changes.len() as u64, "change");
    let next = describe(&changes[applied]);
    let note = format!("applied {applied} of {total}; the next one is not confirmed: {next}");
    let risk = "some users may have extra access until the command runs again";
    // If the unconfirmed change was applied, the caller's login may no longer work.
    let login = match changes[applied] {
        AuthStep::EnableAuth => {
            "; if authentication is now on, log in as a user with the root role"
        }
        AuthStep::SetPassword { .. } => {
            "; if your own password has changed, log in with the new one"
        }
        _ => "",
    };
    let hint = format!("to finish, run the command again{login}");
    error.map_diagnostic(|it| it.note(note).note(risk)).hint(hint)
}
