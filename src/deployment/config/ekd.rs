//! Reads the settings of one of etcdkit's images, with the code that `ekd` itself runs.

use std::cell::Cell;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use super::launch::{Launch, Purpose};
use super::load::{MAX_FILE_BYTES, read_named};
use crate::base::container::Workload;
use crate::deployment::command_line::Argument;
use crate::deployment::server_config::image::OwnImage;
use crate::deployment::server_config::{
    Flag, FlagDialect, FlagKind, FlagSupport, FlagValues, ParsedFlags, ServerFiles, merge, parse,
    rules,
};
use crate::deployment::{EtcdCommandLine, MemberSettings, UNKNOWN};
use crate::format::data_dir::layout;

/// Returns `None` and changes nothing if a setting is unknown, or if `ekd` rejects it.
pub(super) fn read(
    launch: &Launch,
    image: &OwnImage,
    purpose: Purpose,
    settings: &mut MemberSettings,
) -> Option<()> {
    if !launch.has_all_variables {
        return None;
    }
    let arguments = launch.arguments.as_ref()?;
    let arguments: Vec<_> = arguments.iter().map(OsString::from).collect();
    let ParsedFlags::Values(flags) = parse(&arguments, dialect_of(&launch.command)) else {
        return None;
    };
    let variables = launch.environment.iter().map(|(name, value)| (name.into(), value.into()));
    let files = WorkloadFiles { settings, purpose, config_file: Cell::default() };
    let values = merge(flags, variables.collect(), image, &files).ok()?;
    let listeners = rules::client_urls(&values).ok()?;

    let config_file = files.config_file.into_inner();
    settings.files.extend(config_file);
    copy_etcd_flags(&values, settings);
    settings.values.insert(Flag::ListenClientUrls, listeners.join(","));
    if values.boolean(Flag::AutoMtls) {
        // Record this as etcd's `--auto-tls`, which also serves TLS without a configured
        // certificate.
        settings.values.insert(Flag::AutoTls, true.to_string());
    }
    settings.has_temporary_data = values.is_temporary();
    settings.is_complete = true;
    Some(())
}

/// `ekd` follows etcd's rules if it runs under that name.
pub(super) fn dialect_of(command: &[String]) -> FlagDialect {
    let is_etcd = command.first().is_some_and(|program| Path::new(program).ends_with("etcd"));
    if is_etcd { FlagDialect::Etcd } else { FlagDialect::Ekd }
}

/// Returns the flags that both `ekd` and etcd reject. `ekd` exits on those before it has a log.
pub(super) fn rejected_flags(
    line: &EtcdCommandLine,
    dialect: FlagDialect,
) -> impl Iterator<Item = (&str, &str)> {
    // Reject nothing after a subcommand, because `ekd run` and `ekd cluster` have other flags.
    let has_subcommand = matches!(line.0.first(), Some(Argument::Stray(_)));
    line.flags().filter(move |(name, value)| {
        let is_own = Flag::from_name(name).is_some_and(|flag| flag.support() == FlagSupport::Own);
        let is_rejected =
            matches!(parse(&[format!("--{name}={value}").into()], dialect), ParsedFlags::Usage(_));
        is_rejected && !is_own && !has_subcommand && !value.contains(UNKNOWN)
    })
}

/// Copies each flag that `ekd` accepts by itself, for a line that [`read`] could not use.
pub(super) fn copy_valid_flags(line: &EtcdCommandLine, settings: &mut MemberSettings) {
    for (name, value) in line.flags() {
        if let ParsedFlags::Values(values) =
            parse(&[format!("--{name}={value}").into()], FlagDialect::Ekd)
        {
            copy_etcd_flags(&values, settings);
        }
    }
}

fn copy_etcd_flags(values: &FlagValues, settings: &mut MemberSettings) {
    for (flag, text) in values.iter() {
        if flag.support() == FlagSupport::Own || text.is_empty() {
            continue;
        }
        let value = match flag.kind() {
            FlagKind::Bool => values.boolean(flag).to_string(),
            _ => text.to_owned(),
        };
        settings.values.insert(flag, value);
    }
}

/// The files of a container or a Pod, as far as this machine can see them.
struct WorkloadFiles<'a> {
    settings: &'a MemberSettings,
    purpose: Purpose,
    /// The config file that was read, if it is on this machine.
    config_file: Cell<Option<PathBuf>>,
}

impl WorkloadFiles<'_> {
    fn absolute(&self, path: &Path) -> PathBuf {
        self.settings.working_directory.as_deref().unwrap_or(Path::new("/")).join(path)
    }

    fn local(&self, path: &Path) -> Option<PathBuf> {
        self.settings.locate(path.to_str()?).ok()
    }

    fn mount_points(&self) -> impl Iterator<Item = &Path> {
        self.settings.mounts.iter().map(|mount| &*mount.container)
    }
}

impl ServerFiles for WorkloadFiles<'_> {
    fn read(&self, path: &Path) -> Result<String, String> {
        self.config_file.set(self.local(path));
        let mut text = self.local(path).and_then(|file| read_named(&file).ok());
        if let (None, Some(Workload::Container(container))) = (&text, &self.settings.workload) {
            text = container.read_text(&self.absolute(path), MAX_FILE_BYTES);
        }
        text.ok_or_else(|| format!("cannot read {}", path.display()))
    }

    fn is_file(&self, path: &Path) -> bool {
        if let Some(Ok(exists)) = self.local(path).map(|file| file.try_exists()) {
            return exists;
        }
        let path = self.absolute(path);
        if self.mount_points().any(|point| point == path) {
            return true;
        }
        match &self.settings.workload {
            Some(Workload::Container(container)) => container.has_path(&path),
            // A Pod's files cannot be listed, and a ConfigMap at this directory can supply the file.
            _ => self.mount_points().any(|point| Some(point) == path.parent()),
        }
    }

    fn has_store(&self, data_dir: &Path) -> bool {
        // Looking for a database can copy it, and a connection does not depend on the answer.
        self.purpose == Purpose::Diagnosis && self.is_file(&data_dir.join(layout::DATABASE))
    }

    fn is_on_volume(&self, data_dir: &Path) -> bool {
        let member = self.absolute(data_dir).join(layout::MEMBER);
        self.mount_points().any(|point| member.starts_with(point))
    }
}
