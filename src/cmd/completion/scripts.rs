//! The `completion` command, which prints the script for a shell.

use std::ffi::OsString;
use std::io::{self, Write};

use crate::cmd::Mode;
use crate::cmd::parser::Style;

pub(in crate::cmd) const SHELLS: &[&str] = &["bash", "zsh", "fish", "powershell"];

/// Writes the script for the shell in `args`, which must be one of [`SHELLS`].
pub(in crate::cmd) fn script(
    args: &[OsString],
    style: &Style,
    mode: Mode,
    out: &mut dyn Write,
) -> io::Result<()> {
    let script = match args.first().and_then(|shell| shell.to_str()) {
        Some("bash") => include_str!("script.bash"),
        Some("zsh") => include_str!("script.zsh"),
        Some("fish") => include_str!("script.fish"),
        _ => include_str!("script.ps1"),
    };
    let name = match mode {
        Mode::Compat => style.name,
        Mode::Native => style.our_name,
    };
    let script = script.replace("%NAME%", name).replace("%FUNCTION%", &name.replace('-', "_"));
    out.write_all(script.as_bytes())
}
