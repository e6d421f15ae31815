//! `context`: manages saved connection settings.

mod flags;
mod import;
mod overrides;
mod show;
mod trial;

use std::ffi::OsString;
use std::io::Write;
use std::path::{Path, PathBuf};

use crate::cmd::config::contexts::{ClusterContext, ContextError, Contexts, config_path};
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::output::warn;
use crate::cmd::workload::CONTAINER_HINT;
use crate::cmd::{Error, Exit, config, formats};
use show::{Details, List, show};

#[derive(Debug, clap::Args)]
#[command(arg = formats::text_only())]
pub(crate) struct ClusterContexts {
    #[command(subcommand)]
    pub command: ContextCommand,
}

#[derive(Debug, clap::Subcommand)]
pub(crate) enum ContextCommand {
    /// Save the given connection flags under a name
    #[command(override_usage = "add [options] <name>")]
    #[command(
        after_long_help = "  ekctl context add prod --endpoints https://etcd-1:2379 --cacert ca.crt --read-only\n  ekctl context add lab --endpoints lab:2379 --user root --password-file password.txt"
    )]
    Add(AddArgs),
    /// Select the context that commands use by default
    #[command(override_usage = "use <name>")]
    #[command(after_long_help = "  ekctl context use prod")]
    Use(NameArgs),
    /// Stop using the current context, and keep it saved
    #[command(override_usage = "deselect")]
    #[command(after_long_help = "  ekctl context deselect")]
    Deselect(NameArgs),
    /// List the saved contexts
    #[command(
        override_usage = "list",
        arg = formats::summary()
    )]
    #[command(after_long_help = "  ekctl context list")]
    List(NameArgs),
    /// Show the settings of a context, by default the current one
    #[command(override_usage = "show [name]", arg = formats::report())]
    #[command(after_long_help = "  ekctl context show prod")]
    Show(NameArgs),
    /// Delete a saved context
    #[command(override_usage = "remove <name>")]
    #[command(after_long_help = "  ekctl context remove lab")]
    Remove(NameArgs),
    /// Create a context from the configuration of the etcd on this node
    ///
    /// The endpoint and the certificates come from the Pod manifest, systemd unit or file that
    /// `ekutl doctor` finds, or from --config, --pid or --container. Connection flags override
    /// them. The command tries the connection. It stores paths, and copies no key.
    #[command(override_usage = "import [kubeadm|k3s|rke2]")]
    #[command(
        after_long_help = "  sudo ekctl context import --use\n  sudo ekctl context import --container etcd --name store"
    )]
    Import(ImportArgs),
}

#[derive(Debug, clap::Args)]
pub(crate) struct AddArgs {
    /// Read the password from the first line of this file
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    pub password_file: String,
    /// Read the password from the first line of this shell command's output
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    pub password_command: String,
    /// Allow saving a password or token in plain text (file mode 0600)
    #[arg(long)]
    pub store_password: bool,
    /// Reject every change to the cluster that is made through this context
    #[arg(long)]
    pub(crate) read_only: bool,
    /// Also make it the current context
    #[arg(long = "use")]
    pub make_current: bool,
    /// Replace an existing context with the same name
    #[arg(long)]
    pub force: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct NameArgs {
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct ImportArgs {
    /// Context name; defaults to that of the installer or the container
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    pub name: String,
    /// etcd's Pod manifest, systemd unit, environment file or YAML file
    #[arg(long, value_name = "file")]
    pub(crate) config: Option<PathBuf>,
    /// Read the configuration of the running etcd with this process ID
    #[arg(long, value_name = "uint")]
    pub(crate) pid: Option<u64>,
    /// Directory where the node's file system is mounted
    #[arg(long, value_name = "string", default_value = "/")]
    pub root: PathBuf,
    /// Reject every change to the cluster that is made through this context
    #[arg(long)]
    pub(crate) read_only: bool,
    /// Also make it the current context
    #[arg(long = "use")]
    pub make_current: bool,
    /// Replace an existing context with the same name
    #[arg(long)]
    pub force: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

impl From<ContextError> for Error {
    fn from(error: ContextError) -> Self {
        let exit = match error {
            ContextError::File { .. } | ContextError::Locked { .. } => Exit::Io,
            _ => Exit::BadArgs,
        };
        Self::with(exit, error)
    }
}

pub(crate) fn run(command: &ContextCommand, context: &mut CtlContext) -> Result<(), Error> {
    let file = config_path()?;
    match command {
        ContextCommand::Add(args) => {
            let name = name(&args.args)?;
            let cluster = flags::collect(Some(args), args.read_only, context)?;
            if !cluster.selects_cluster() {
                return Err(Error::usage("context add requires --endpoints or --discovery-srv")
                    .hint(CONTAINER_HINT));
            }
            save(&file, &name, cluster, args.force, args.make_current, context)
        }
        ContextCommand::Use(args) => {
            let name = name(&args.args)?;
            let all = Contexts::change(&file, |all| {
                all.chosen(Some(&name), &file)?;
                all.current = Some(name.clone());
                Ok::<_, Error>(())
            })?;
            confirm(&all, &file, &name, context)
        }
        ContextCommand::Deselect(args) => {
            if !args.args.is_empty() {
                return Err(Error::usage("context deselect takes no arguments"));
            }
            Contexts::change(&file, |all| {
                all.current = None;
                Ok::<_, Error>(())
            })?;
            if config::variable("ETCDCTL_CONTEXT").is_some() {
                warn("ETCDCTL_CONTEXT still selects a context");
            }
            Ok(writeln!(context.out, "no context is current")?)
        }
        ContextCommand::Remove(args) => {
            let name = name(&args.args)?;
            Contexts::change(&file, |all| {
                all.chosen(Some(&name), &file)?;
                all.contexts.remove(&name);
                all.current = all.current.take().filter(|current| *current != name);
                Ok::<_, Error>(())
            })?;
            Ok(writeln!(context.out, "context {name} removed")?)
        }
        ContextCommand::List(args) => {
            if !args.args.is_empty() {
                return Err(Error::usage("context list takes no arguments"));
            }
            let all = Contexts::read(&file)?;
            show(&List(&all), context)?;
            warn_about_variables(&all, &file, all.current.as_deref(), context)
        }
        ContextCommand::Show(args) => {
            let selected = Some(context.globals.context.clone()).filter(|name| !name.is_empty());
            let wanted = if args.args.is_empty() { selected } else { Some(name(&args.args)?) };
            let all = Contexts::read(&file)?;
            match all.chosen(wanted.as_deref(), &file)? {
                Some((name, chosen)) => {
                    show(&Details { name, chosen }, context)?;
                    warn_about_variables(&all, &file, Some(name), context)
                }
                None if all.contexts.is_empty() => {
                    Err(Error::new("no contexts are saved")
                        .hint("create one with `ekctl context add`"))
                }
                None => Err(Error::new("no context is selected")
                    .hint("select one with `ekctl context use`")),
            }
        }
        ContextCommand::Import(args) => {
            let (default, cluster) = import::import(args, context)?;
            let name = if args.name.is_empty() { &default } else { &args.name };
            save(&file, name, cluster, args.force, args.make_current, context)
        }
    }
}

fn name(args: &[OsString]) -> Result<String, Error> {
    match args {
        [name] if !name.is_empty() => crate::cmd::ctl::args::text(name),
        _ => Err(Error::usage("expected exactly one context name")),
    }
}

/// Saves a context. The first context becomes the current one.
fn save(
    file: &Path,
    name: &str,
    cluster: ClusterContext,
    force: bool,
    make_current: bool,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let all = Contexts::change(file, |all| {
        if all.contexts.contains_key(name) && !force {
            return Err(Error::usage(format!("context {name} already exists"))
                .hint("pass --force to replace it"));
        }
        if make_current || (all.current.is_none() && all.contexts.is_empty()) {
            all.current = Some(name.to_owned());
        }
        all.contexts.insert(name.to_owned(), cluster);
        Ok(())
    })?;
    confirm(&all, file, name, context)
}

fn confirm(all: &Contexts, file: &Path, name: &str, context: &mut CtlContext) -> Result<(), Error> {
    let is = if all.current.as_deref() == Some(name) { "the current context" } else { "saved" };
    writeln!(context.out, "context {name} is {is}, in {}", file.display())?;
    warn_about_variables(all, file, Some(name), context)
}

/// Prints the warnings below the command's output, where they are read last.
fn warn_about_variables(
    all: &Contexts,
    file: &Path,
    subject: Option<&str>,
    context: &mut CtlContext,
) -> Result<(), Error> {
    context.out.flush()?;
    overrides::warn(all, file, subject, context);
    Ok(())
}
