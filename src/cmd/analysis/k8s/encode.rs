//! `k8s encode`: converts one object to its stored form.

use std::ffi::{OsStr, OsString};
use std::io::{self, IsTerminal, Write};

use serde_json::Value;

use super::TaskError;
use super::decode::read;
use crate::base::diagnostic::Diagnostic;
use crate::cmd::analysis::note;
use crate::cmd::{Error, Exit};
use crate::keys::kubernetes::{
    ObjectDefect, ObjectEncodeError, StoredAs, encode, parse_object, validate,
};

#[derive(Debug, clap::Args)]
pub(crate) struct EncodeArgs {
    #[arg(hide = true)]
    args: Vec<OsString>,
}

impl EncodeArgs {
    pub(crate) const HELP: &str = "The input is one object in YAML or JSON. The output is protobuf, \
        or JSON for a custom resource, a CRD or an APIService. It is not encrypted. A missing name, \
        namespace or UID causes a warning.\n\n\
        Exit code: 3 if the input has an unknown field or kind, a value of the wrong type or a \
        masked Secret value.";

    pub(crate) fn run(&self, out: &mut dyn Write) -> Result<Exit, TaskError> {
        let input = match &self.args[..] {
            [] => read(OsStr::new("-"))?,
            [file] => read(file)?,
            _ => return Err(Error::usage("k8s encode takes at most one file").into()),
        };
        let invalid = |problem: Diagnostic| Error::with(Exit::InvalidInput, problem);
        let object =
            parse_object(&input).and_then(only_item).map_err(|problem| invalid(problem.into()))?;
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
        warn_of_defects(&validate(None, &object));
        let version = object["apiVersion"].as_str().unwrap_or_default();
        if form == StoredAs::Protobuf && (version.contains("alpha") || version.contains("beta")) {
            let text =
                format!("an API server that has dropped {version} cannot list this resource");
            note(Diagnostic::warning(text).hint("use the apiVersion of the stored objects"));
        }
        if object["apiVersion"] == "v1" && object["kind"] == "Secret" {
            note(Diagnostic::warning("the Secret is not encrypted").hint(
                "an API server that encrypts Secrets needs the identity provider to read it",
            ));
        }
        out.write_all(&value)?;
        Ok(Exit::Success)
    }
}

/// Unwraps the List that `kubectl get` prints without a name.
fn only_item(mut document: Value) -> Result<Value, String> {
    if document["kind"] != "List" || document["apiVersion"] != "v1" {
        return Ok(document);
    }
    match document["items"].as_array_mut().map(Vec::as_mut_slice) {
        Some([item]) => Ok(item.take()),
        _ => Err("expected one object, found a List; pass each of its items separately".into()),
    }
}

pub(crate) fn warn_of_defects(defects: &[ObjectDefect]) {
    explain_defects(defects)
        .for_each(|it| note(it.map_text(|text| Diagnostic::warning(text).to_string())));
}

/// Adds the consequence and the next step to each defect.
pub(crate) fn explain_defects(defects: &[ObjectDefect]) -> impl Iterator<Item = Diagnostic> {
    defects.iter().map(|defect| {
        Diagnostic::new(format_args!("{defect}: {}", defect.consequence())).hints(match defect {
            ObjectDefect::Yaml => {
                Some("use kubectl, or convert the object with `ekctl k8s encode`")
            }
            ObjectDefect::NoUid => {
                Some("set the object's earlier UID, or a new one from `uuidgen`")
            }
            _ => None,
        })
    })
}

pub(crate) fn bypass_warning() -> Diagnostic {
    Diagnostic::warning("writing an object to etcd bypasses Kubernetes' validation and admission")
}

/// Adds the next step to an error.
pub(crate) fn explain_encoding(error: &ObjectEncodeError) -> Diagnostic {
    Diagnostic::new(error).hints(match error {
        ObjectEncodeError::Masked(_) => Some("decode the Secret again with --show-secrets"),
        ObjectEncodeError::UnknownField(_) | ObjectEncodeError::UnknownKind(_) => {
            Some("check the spelling; a newer Kubernetes release may need a newer etcdkit")
        }
        ObjectEncodeError::WrongType { expected: "a string", .. } => {
            Some("put the value in quotes")
        }
        ObjectEncodeError::WrongType { .. } | ObjectEncodeError::NoKind => None,
    })
}
