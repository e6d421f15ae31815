//! Completes the command line from the environment and the files of this process.

use std::cell::RefCell;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use super::data_dir::has_store;
use super::drop_in::DropIn;
use super::network::is_host_network;
use super::volumes::Volumes;
use crate::base::text::bounded;
use crate::cmd::compat::go_error;
use crate::cmd::config;
use crate::cmd::config::local_server::ENDPOINT_VARIABLES;
use crate::deployment::server_config::image::OwnImage;
use crate::deployment::server_config::{
    Flag, FlagSupport, FlagValues, Property, ServerFiles, environment, merge,
};
use crate::format::input::decode_text;

/// Bounds the read of a config file that was named by mistake.
const MAX_CONFIG_BYTES: u64 = 16 << 20;

/// The flags of earlier releases that would have [`Property::Member`].
const OLD_MEMBER_FLAGS: [&str; 3] = ["proxy", "discovery", "log-output"];

/// Reads the config file only once, because it can be a pipe.
pub(super) struct Loader {
    for_command: bool,
    image: OwnImage,
    config_file: RefCell<Option<(PathBuf, String)>>,
}

pub(super) struct Loaded {
    pub(super) values: FlagValues,
    /// The root password of the drop-in image.
    pub(super) root_password: Option<String>,
}

impl Loader {
    /// `for_command` is set for `ekd run`.
    pub(super) fn new(for_command: bool) -> Self {
        let image = if for_command { OwnImage::default() } else { own_image() };
        Self { for_command, image, config_file: RefCell::default() }
    }

    /// Completes the values from the command line.
    pub(super) fn load(&self, mut values: FlagValues) -> Result<Loaded, String> {
        let mut variables: Vec<_> = config::whole_environment().collect();
        variables.retain(|(name, _)| !ENDPOINT_VARIABLES.iter().any(|own| name == own));
        if self.for_command {
            remove_server_variables(&mut variables, &mut values);
        }
        let drop_in =
            if self.image.is_drop_in { Some(DropIn::take(&mut variables)?) } else { None };
        let mut values = merge(values, variables, &self.image, self)?;
        if self.for_command {
            apply_run_defaults(&mut values);
        }
        let root_password = match drop_in {
            Some(drop_in) => drop_in.apply(&mut values)?,
            None => None,
        };
        Ok(Loaded { values, root_password })
    }
}

fn remove_server_variables(variables: &mut Vec<(OsString, OsString)>, values: &mut FlagValues) {
    remove_variables(variables, Flag::with(Property::Location).map(Flag::name));
    let member_flags = Flag::with(Property::Member).map(Flag::name).chain(OLD_MEMBER_FLAGS);
    let mut ignored = remove_variables(variables, member_flags);
    // Unless the command line decides on TLS, these would turn it on and lock the command out. The
    // command gets the certificate of `--auto-tls`.
    if !values.is_set(Flag::ListenClientUrls) && !values.is_set(Flag::CertFile) {
        let locks_out = |flag: &Flag| flag.support() == FlagSupport::Etcd && *flag != Flag::AutoTls;
        let flags = Flag::with(Property::Tls).filter(locks_out).map(Flag::name);
        ignored.extend(remove_variables(variables, flags));
    }
    if !ignored.is_empty() {
        let ignored = ignored.join(", ");
        values.warn(format!("ekd run ignores {ignored}; use flags to change these settings"));
    }
}

/// Removes the variables of `flags`, and returns the names of those that had a value.
fn remove_variables(
    variables: &mut Vec<(OsString, OsString)>,
    flags: impl Iterator<Item = &'static str>,
) -> Vec<String> {
    let mut names = Vec::new();
    for name in flags.map(environment::variable) {
        let had_value =
            variables.iter().any(|(own, value)| own == name.as_str() && !value.is_empty());
        variables.retain(|(own, _)| own != name.as_str());
        if had_value {
            names.push(name);
        }
    }
    names
}

pub(super) fn own_image() -> OwnImage {
    let variable = |name: &str| Some(config::variable(name)?.to_string_lossy().into_owned());
    let image = OwnImage::from_variables(variable);
    image.map(|image| image.with_host_network(is_host_network())).unwrap_or_default()
}

impl ServerFiles for Loader {
    fn read(&self, path: &Path) -> Result<String, String> {
        if let Some((_, text)) = self.config_file.borrow().as_ref().filter(|it| it.0 == path) {
            return Ok(text.clone());
        }
        let name = path.display();
        let bytes = bounded::read_file(path, MAX_CONFIG_BYTES)
            .map_err(|error| format!("open {name}: {}", go_error(&error)))?;
        let text =
            decode_text(&bytes).ok_or_else(|| format!("{name}: invalid text; save it as UTF-8"))?;
        self.config_file.replace(Some((path.to_owned(), text.clone())));
        Ok(text)
    }

    fn is_file(&self, path: &Path) -> bool {
        path.is_file()
    }

    fn has_store(&self, data_dir: &Path) -> bool {
        has_store(data_dir)
    }

    fn is_on_volume(&self, data_dir: &Path) -> bool {
        Volumes::read(self.image.is_drop_in).hold(data_dir)
    }
}

/// By default `ekd run` takes a free port, keeps no data and logs only warnings.
fn apply_run_defaults(values: &mut FlagValues) {
    values.advertises_listeners = true;
    for (flag, default, alternatives) in [
        (Flag::Port, "0", &[Flag::ListenClientUrls][..]),
        (Flag::Ephemeral, "true", &[Flag::DataDir, Flag::From]),
        (Flag::LogLevel, "warn", &[Flag::LogOutputs]),
    ] {
        if !values.is_set(flag) && !alternatives.iter().any(|&other| values.is_set(other)) {
            values.put(flag, default);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn run_defaults_yield_to_flags() {
        for (line, expected) in [("", (0, true)), ("--data-dir=x --port=7", (7, false))] {
            let mut values = FlagValues::from_line(line);
            apply_run_defaults(&mut values);
            assert_eq!((values.uint(Flag::Port), values.boolean(Flag::Ephemeral)), expected);
        }
    }
}
