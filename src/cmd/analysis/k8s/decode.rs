//! `k8s decode`: decodes one stored value.

use std::ffi::{OsStr, OsString};
use std::io::{self, IsTerminal, Write};

use base64::prelude::{BASE64_STANDARD, Engine as _};

use super::TaskError;
use crate::base::text::bounded;
use crate::cmd::analysis::KubernetesArgs;
use crate::cmd::output::OutputFormat;
use crate::cmd::output::{warn, write_note};
use crate::cmd::{Error, Exit};
use crate::keys::analysis::audit::NOT_AN_OBJECT;
use crate::keys::kubernetes::{DecodeWarning, mask_secret};

/// More than any server accepts in one request.
const MAX_INPUT_BYTES: u64 = 64 << 20;

#[derive(Debug, clap::Args)]
pub(crate) struct DecodeArgs {
    /// The key that held the value, which aesgcm needs to decrypt it
    #[arg(long, value_name = "string")]
    etcd_key: Option<OsString>,
    #[command(flatten)]
    kubernetes: KubernetesArgs,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

impl DecodeArgs {
    pub(crate) const HELP: &str = "The input is one value: as stored, in base64 or hexadecimal, or \
        as `etcdctl get KEY` prints it.";

    pub(crate) fn run(&self, format: OutputFormat, out: &mut dyn Write) -> Result<Exit, TaskError> {
        let printer = self.kubernetes.printer(format)?;
        let input = match &self.args[..] {
            [] => read(OsStr::new("-"))?,
            [file] => read(file)?,
            _ => return Err(Error::usage("k8s decode takes at most one file").into()),
        };
        let (key, value) = match memchr::memchr(b'\n', &input) {
            Some(end) if input.starts_with(b"/") => (&input[..end], &input[end + 1..]),
            _ => (&[][..], &input[..]),
        };
        let key = self.etcd_key.as_deref().map_or(key, OsStr::as_encoded_bytes);
        let text: Vec<_> =
            value.iter().copied().filter(|byte| !byte.is_ascii_whitespace()).collect();
        let binary = hex::decode(&text).ok().or_else(|| BASE64_STANDARD.decode(&text).ok());
        let value = binary.as_deref().unwrap_or(value);
        let decode = |value| printer.decoder().decode(key, value, 0);
        // Retry without a final newline, which etcdctl appends. Try the whole value first, because
        // it can also end with that byte.
        let decoded = match (decode(value), value.strip_suffix(b"\n")) {
            (Err(_) | Ok(None), Some(shorter)) => decode(shorter),
            (decoded, _) => decoded,
        };
        let mut decoded = match decoded {
            Ok(Some(decoded)) => decoded,
            Ok(None) if value.is_empty() => return Err(Error::new("the input is empty").into()),
            Ok(None) => return Err(Error::new(NOT_AN_OBJECT).into()),
            Err(error) if key.is_empty() && value.starts_with(b"k8s:enc:aesgcm:") => {
                return Err(Error::new(error).hint("aesgcm also needs --etcd-key").into());
            }
            Err(error) => return Err(Error::new(error).into()),
        };
        if !self.kubernetes.show_secrets {
            mask_secret(&mut decoded.object, None);
        }
        decoded.warnings.iter().for_each(warn);
        printer.write(&decoded.object, out)?;
        Ok(if decoded.warnings.iter().any(DecodeWarning::is_damage) {
            Exit::Error
        } else {
            Exit::Success
        })
    }
}

pub(super) fn read(file: &OsStr) -> Result<Vec<u8>, TaskError> {
    let read = if file == "-" {
        if io::stdin().is_terminal() {
            write_note("reading the value from stdin; end it with Ctrl-D");
        }
        bounded::read(io::stdin(), MAX_INPUT_BYTES)
    } else {
        bounded::read_file(file, MAX_INPUT_BYTES)
    };
    read.map_err(|error| Error::new(format!("cannot read {}: {error}", file.display())).into())
}
