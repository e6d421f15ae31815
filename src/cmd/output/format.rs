//! The output formats, and the trait that prints a response in them.

use std::io::{self, Write};

use super::{Encoding, StructuredReport, plain, report};
use crate::cmd::Mode;

/// The values of `--write-out`. etcd's tools have the first five.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum OutputFormat {
    Simple,
    Json,
    Fields,
    Table,
    Protobuf,
    /// One JSON object per item, with keys and values as text.
    Ndjson,
    /// The same fields as a YAML document.
    Yaml,
    /// Values with no separators.
    Raw,
    /// Decoded Kubernetes objects.
    K8sJson,
    K8sYaml,
}

impl OutputFormat {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Simple => "simple",
            Self::Json => "json",
            Self::Fields => "fields",
            Self::Table => "table",
            Self::Protobuf => "protobuf",
            Self::Ndjson => "ndjson",
            Self::Yaml => "yaml",
            Self::Raw => "raw",
            Self::K8sJson => "k8s-json",
            Self::K8sYaml => "k8s-yaml",
        }
    }

    pub(crate) fn is_in_etcd(self) -> bool {
        matches!(self, Self::Simple | Self::Json | Self::Fields | Self::Table | Self::Protobuf)
    }

    pub(crate) fn is_kubernetes(self) -> bool {
        matches!(self, Self::K8sJson | Self::K8sYaml)
    }
}

/// Output options.
#[derive(Debug, Clone, Copy)]
pub(crate) struct OutputOptions {
    pub format: OutputFormat,
    pub mode: Mode,
    /// `--hex`. Depending on the format, it applies to keys and values or to IDs.
    pub hex: bool,
    /// `--print-value-only`.
    pub value_only: bool,
    /// `--keys-only`. Values are omitted rather than shown as empty.
    pub keys_only: bool,
}

/// An error from printing a response.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ShowError {
    #[error("{} not supported as output format", .0.name())]
    Unsupported(OutputFormat),
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// A response that can be printed. It has the formats whose methods it implements.
///
/// JSON implies NDJSON and YAML. In native mode, [`crate::cmd::formats`] has already rejected the
/// other formats. Under etcd's names they fail here, after the request, as in etcd's tools.
pub(crate) trait Show {
    /// Whether the response is a list. An empty list prints no NDJSON lines.
    const IS_LIST: bool = false;

    /// Writes text. A response that holds a Kubernetes printer also writes its formats here.
    fn simple(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()>;

    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()>;

    fn fields(&self, _output: &OutputOptions, _out: &mut dyn Write) -> Result<(), ShowError> {
        Err(ShowError::Unsupported(OutputFormat::Fields))
    }

    fn table(&self, _output: &OutputOptions, _out: &mut dyn Write) -> Result<(), ShowError> {
        Err(ShowError::Unsupported(OutputFormat::Table))
    }

    fn raw(&self, _out: &mut dyn Write) -> Result<(), ShowError> {
        Err(ShowError::Unsupported(OutputFormat::Raw))
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        Err(ShowError::Unsupported(OutputFormat::Protobuf))
    }

    /// Writes the protobuf encoding. Large responses override this to stream it.
    fn write_protobuf(&self, out: &mut dyn Write) -> Result<(), ShowError> {
        Ok(out.write_all(&self.protobuf()?)?)
    }
}

impl OutputOptions {
    /// Returns the default options for `format` in native mode.
    pub(crate) fn of(format: OutputFormat) -> Self {
        Self { format, mode: Mode::Native, hex: false, value_only: false, keys_only: false }
    }

    /// Writes `answer` in the selected format. JSON ends with a newline, and protobuf does not.
    pub(crate) fn show<T: Show>(&self, answer: &T, out: &mut dyn Write) -> Result<(), ShowError> {
        match self.format {
            OutputFormat::Simple | OutputFormat::K8sJson | OutputFormat::K8sYaml => {
                answer.simple(self, out)?
            }
            OutputFormat::Json => {
                answer.json(self, out)?;
                out.write_all(b"\n")?;
            }
            OutputFormat::Fields => answer.fields(self, out)?,
            OutputFormat::Table => answer.table(self, out)?,
            OutputFormat::Protobuf => answer.write_protobuf(out)?,
            OutputFormat::Ndjson | OutputFormat::Yaml => {
                let mut json = Vec::new();
                answer.json(self, &mut json)?;
                let value = plain::plain(&json, self)?;
                match self.format {
                    OutputFormat::Ndjson => plain::write_lines(value, T::IS_LIST, out)?,
                    _ => plain::write_yaml(&value, out)?,
                }
            }
            OutputFormat::Raw => answer.raw(out)?,
        }
        Ok(())
    }

    /// Returns the encoding that the `json` method of an offline report uses.
    pub(crate) fn encoding(&self) -> Encoding {
        match self.format {
            OutputFormat::Ndjson | OutputFormat::Yaml => Encoding::Plain,
            _ => Encoding::Etcd,
        }
    }

    /// Writes `report` in [`Self::encoding`].
    pub(crate) fn serialize<R: StructuredReport>(
        &self,
        report: &R,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        match self.encoding() {
            Encoding::Etcd => Ok(serde_json::to_writer(out, report)?),
            Encoding::Plain => write!(out, "{}", report::plain::<R>(serde_json::to_value(report)?)),
        }
    }

    /// Prints the JSON that `write` produces in [`Self::encoding`], as YAML or else as one line.
    pub(crate) fn write_document(
        &self,
        out: &mut dyn Write,
        write: impl FnOnce(&mut dyn Write) -> io::Result<()>,
    ) -> io::Result<()> {
        if self.format != OutputFormat::Yaml {
            return write(out).and_then(|()| writeln!(out));
        }
        let mut json = Vec::new();
        write(&mut json)?;
        plain::write_yaml(&serde_json::from_slice(&json)?, out)
    }

    /// Returns whether the format is a table in native mode, which has more tables than etcdctl.
    pub(crate) fn is_native_table(&self) -> bool {
        self.format == OutputFormat::Table && self.mode == Mode::Native
    }

    /// Rejects the format under etcd's names, for a response that has it only in native mode.
    pub(super) fn expect_native(&self) -> Result<(), ShowError> {
        if self.mode == Mode::Native { Ok(()) } else { Err(ShowError::Unsupported(self.format)) }
    }
}
