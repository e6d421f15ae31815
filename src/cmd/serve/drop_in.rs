//! Bitnami's login variables, which `ekd` obeys only in the drop-in image.
//!
//! That image's addresses and paths are in `server_config::image`.

use std::ffi::OsString;
use std::fs::File;

use crate::base::password::{self, PasswordOrigin};
use crate::cmd::compat::go_error;
use crate::deployment::server_config::image::bitnami::{ALLOW_NONE, ROOT_PASSWORD};
use crate::deployment::server_config::image::cfg_variables;
use crate::deployment::server_config::{Flag, FlagValues, environment};

type Variables = Vec<(OsString, OsString)>;

/// What the image adds to etcd's settings.
pub(super) struct DropIn {
    root_password: Option<String>,
    /// The variables that have no effect, even without a config file.
    unsupported: Vec<String>,
}

impl DropIn {
    /// Takes Bitnami's variables out of `variables`.
    ///
    /// # Errors
    /// The variables ask for a password, but do not provide one.
    pub(super) fn take(variables: &mut Variables) -> Result<Self, String> {
        let root_password = root_password(variables)?;
        let names = variables.iter().filter_map(|(name, _)| name.to_str());
        let names = names.filter(|name| !name.starts_with(cfg_variables::PREFIX));
        let unsupported = names.filter(|name| {
            name.starts_with("BITNAMI_")
                || name.starts_with("ETCD_") && !environment::is_setting(name)
        });
        Ok(Self { root_password, unsupported: unsupported.map(str::to_owned).collect() })
    }

    /// Checks the complete settings. Returns the password that root must have.
    pub(super) fn apply(self, values: &mut FlagValues) -> Result<Option<String>, String> {
        if self.root_password.is_some() && values.boolean(Flag::TestControls) {
            return Err(format!(
                "a reset by --test-controls would disable authentication; replace {ROOT_PASSWORD} with --seed or --auto-auth"
            ));
        }
        if let Some(text) = &self.root_password
            && let Err(flaw) = password::check(text.as_bytes(), PasswordOrigin::Inline)
        {
            values.warn(format!("{ROOT_PASSWORD} has {flaw}"));
        }
        values.unknown_variables.clear();
        for name in self.unsupported {
            values.warn(format!("ignoring {name}: this image does not support it"));
        }
        Ok(self.root_password)
    }
}

/// Applies Bitnami's rule if any of its variables is present: no password needs explicit consent.
fn root_password(variables: &mut Variables) -> Result<Option<String>, String> {
    let password = take(variables, ROOT_PASSWORD)?;
    let allow_none = take(variables, ALLOW_NONE)?;
    let is_yes = |text: &str| ["yes", "true", "1"].iter().any(|yes| text.eq_ignore_ascii_case(yes));
    match (password, allow_none) {
        (Some(password), _) if !password.is_empty() => Ok(Some(password)),
        (None, None) => Ok(None),
        (_, Some(allow_none)) if is_yes(&allow_none) => Ok(None),
        _ => Err(format!(
            "{ROOT_PASSWORD} is empty or not set; set it, or set {ALLOW_NONE}=yes to start without authentication"
        )),
    }
}

/// Removes a variable and returns its value. The file in `NAME_FILE` overrides `NAME`.
fn take(variables: &mut Variables, name: &str) -> Result<Option<String>, String> {
    let mut remove = |name: &str| variables.extract_if(.., |(own, _)| own == name).last();
    let direct = remove(name);
    let file = remove(&format!("{name}_FILE"));
    let Some((_, path)) = file.as_ref().filter(|(_, path)| !path.is_empty()) else {
        let text = direct.or(file).map(|(_, value)| value.into_string()).transpose();
        return text.map_err(|_| format!("{name} is not valid UTF-8"));
    };
    let failed = |reason| format!("{name}_FILE: {}: {reason}", path.display());
    let bytes = File::open(path).and_then(password::read_input);
    let bytes = bytes.map_err(|error| failed(go_error(&error).to_string()))?;
    let text = String::from_utf8(bytes).map_err(|_| failed("not valid UTF-8".to_owned()))?;
    // As in Bitnami's image, the value is the whole file.
    match text.trim_end_matches(['\r', '\n']) {
        "" => Err(failed("the file is empty".to_owned())),
        text => Ok(Some(text.to_owned())),
    }
}
