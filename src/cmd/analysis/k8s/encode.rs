//! `k8s encode`: converts one object to its stored form.

use std::ffi::{OsStr, OsString};
use std::io::{self, IsTerminal, Write};

use super::TaskError;
use super::decode::read;
use crate::cmd::analysis::note;
use crate::cmd::{Error, Exit};
use crate::diagnostic::Diagnostic;
use crate::kubernetes::{EncodeError, StoredAs, encode, parse_object};

#[derive(Debug, clap::Args)]
pub(crate) struct EncodeArgs {
    #[arg(hide = true)]
    args: Vec<OsString>,
}

impl EncodeArgs {
    pub(crate) const HELP: &str = "The input is one object in YAML or JSON. The output is protobuf, \
        or JSON for a custom resource, a CRD or an APIService. It is not encrypted.\n\n\
        Exit code: 3 if the input has an unknown field or kind, a value of the wrong type or a \
        masked Secret value.";

    pub(crate) fn run(&self, out: &mut dyn Write) -> Result<Exit, TaskError> {
        let input = match &self.args[..] {
            [] => read(OsStr::new("-"))?,
            [file] => read(file)?,
            _ => return Err(Error::usage("k8s encode takes at most one file").into()),
        };
        let invalid = |problem: Diagnostic| Error::with(Exit::InvalidInput, problem);
        let object = parse_object(&input).map_err(|problem| invalid(problem.into()))?;
        let (value, form) = encode(&object).map_err(|error| invalid(explain_encoding(&error)))?;
        if form == StoredAs::Protobuf && io::stdout().is_terminal() {
            return Err(Error::usage("the output is binary, and stdout is a terminal")
                .hint("redirect it to a file, or pipe it to `ekctl put KEY`")
                .into());
        }
        let unchecked = "the object is a custom resource, so only its metadata was checked";
        note(match form {
            StoredAs::CustomResource => bypass_warning().note(unchecked),
            StoredAs::Protobuf | StoredAs::Json => bypass_warning(),
        });
        if object["apiVersion"] == "v1" && object["kind"] == "Secret" {
            note(Diagnostic::warning("the Secret is not encrypted").hint(
                "an API server that encrypts Secrets needs the identity provider to read it",
            ));
        }
        out.write_all(&value)?;
        Ok(Exit::Success)
    }
}

pub(crate) fn bypass_warning() -> Diagnostic {
    Diagnostic::warning("writing an object to etcd bypasses Kubernetes' validation and admission")
}

/// Adds the next step to an error.
pub(crate) fn explain_encoding(error: &EncodeError) -> Diagnostic {
    Diagnostic::new(error).hints(match error {
        EncodeError::Masked(_) => Some("decode the Secret again with --show-secrets"),
        EncodeError::UnknownField(_) | EncodeError::UnknownKind(_) => {
            Some("check the spelling; a newer Kubernetes release may need a newer etcdkit")
        }
        EncodeError::WrongType { expected: "a string", .. } => Some("put the value in quotes"),
        EncodeError::WrongType { .. } | EncodeError::NoKind => None,
    })
}
