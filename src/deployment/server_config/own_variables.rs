//! The `EKD_*` variables that set flags, for a user who does not control the command line.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt as _;

use super::{Flag, FlagValues};
use crate::base::go::flags::quoted;

pub(crate) const SEED: &str = "EKD_SEED";

/// Each variable, its flag, and the flag that it cannot be combined with.
const VARIABLES: [(&str, Flag, Option<Flag>); 3] = [
    ("EKD_EXIT_WITH_PARENT", Flag::ExitWithParent, Some(Flag::Detach)),
    ("EKD_LOG_REQUESTS", Flag::LogRequests, None),
    (SEED, Flag::Seed, Some(Flag::From)),
];

pub(crate) fn is_setting(name: &str) -> bool {
    VARIABLES.iter().any(|(variable, ..)| *variable == name)
}

/// Sets the flags that are still unset. Unlike etcd's variables, these yield to a flag, because one
/// environment serves every server of a test run.
pub(crate) fn read(
    values: &mut FlagValues,
    variables: &[(OsString, OsString)],
) -> Result<(), String> {
    for (variable, flag, rival) in VARIABLES {
        if values.is_set(flag) {
            continue;
        }
        let Some((_, raw)) = variables.iter().find(|(own, _)| own == variable) else { continue };
        let raw = raw.as_bytes();
        let invalid = |error| format!("invalid value {} for {variable}: {error}", quoted(raw));
        let value = values.unquote(variable, Some(flag), raw).map_err(invalid)?;
        if value.is_empty() {
            continue;
        }
        match rival.filter(|&rival| values.is_set(rival)) {
            Some(rival) => values.warn(format!("ignoring {variable}: --{rival} is set")),
            None => values.set(flag, value).map_err(invalid)?,
        }
        values.is_seed_from_variable |= variable == SEED && values.is_set(flag);
    }
    Ok(())
}
