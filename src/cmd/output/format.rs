//! The output formats, and the trait that prints a response in them.

use std::io::{self, Write};

use serde::Serialize;

use super::{Encoding, plain};

/// The formats of `--write-out`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Format {
    Simple,
    Json,
    Fields,
    Table,
    Protobuf,
    /// One JSON object per item, with keys and values as text. Native mode only.
    Ndjson,
    /// The same fields as a YAML document. Native mode only.
    Yaml,
    /// Values with no separators. Native mode only.
    Raw,
    /// `table` in native mode, which supports more responses than etcdctl's.
    Grid,
}

impl Format {
    /// Parses a format name in native mode.
    pub(crate) fn named_in_native_mode(name: &str) -> Option<Self> {
        Some(match name {
            "ndjson" => Self::Ndjson,
            "yaml" => Self::Yaml,
            "raw" => Self::Raw,
            "table" => Self::Grid,
            _ => return Self::named(name),
        })
    }

    /// Parses a format name in compatibility mode.
    pub(crate) fn named(name: &str) -> Option<Self> {
        Some(match name {
            "simple" => Self::Simple,
            "json" => Self::Json,
            "fields" => Self::Fields,
            "table" => Self::Table,
            "protobuf" => Self::Protobuf,
            _ => return None,
        })
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Simple => "simple",
            Self::Json => "json",
            Self::Fields => "fields",
            Self::Table | Self::Grid => "table",
            Self::Protobuf => "protobuf",
            Self::Ndjson => "ndjson",
            Self::Yaml => "yaml",
            Self::Raw => "raw",
        }
    }
}

/// Output options.
#[derive(Debug, Clone, Copy)]
pub(crate) struct OutputOptions {
    pub format: Format,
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
    Unsupported(Format),
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// The formats that nearly every response supports.
pub(crate) const COMMON: &[Format] = &[Format::Simple, Format::Json, Format::Protobuf];
/// [`COMMON`] plus the `fields` format.
pub(crate) const WITH_FIELDS: &[Format] =
    &[Format::Simple, Format::Json, Format::Fields, Format::Protobuf];

/// A response that can be printed.
pub(crate) trait Show {
    /// The supported formats. JSON implies NDJSON and YAML.
    const FORMATS: &'static [Format];
    /// Additional formats in native mode.
    const OURS: &'static [Format] = &[];
    /// Whether the response is a list. An empty list prints no NDJSON lines.
    const IS_LIST: bool = false;

    fn simple(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()>;

    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()>;

    /// Writes the `fields` format. Called only if `FORMATS` lists it.
    fn fields(&self, _output: &OutputOptions, _out: &mut dyn Write) -> io::Result<()> {
        unreachable!("fields are not among the formats")
    }

    /// Writes the `table` format. Called only if `FORMATS` lists it.
    fn table(&self, _out: &mut dyn Write) -> io::Result<()> {
        unreachable!("a table is not among the formats")
    }

    /// Writes the table in native mode.
    fn grid(&self, out: &mut dyn Write) -> io::Result<()> {
        self.table(out)
    }

    /// Writes the `raw` format. Called only if `OURS` lists it.
    fn raw(&self, _out: &mut dyn Write) -> io::Result<()> {
        unreachable!("raw is not among the formats")
    }

    /// Returns the protobuf encoding. Called only if `FORMATS` lists it.
    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        Err(ShowError::Unsupported(Format::Protobuf))
    }

    /// Writes the protobuf encoding. Large responses override this to stream it.
    fn write_protobuf(&self, out: &mut dyn Write) -> Result<(), ShowError> {
        Ok(out.write_all(&self.protobuf()?)?)
    }
}

impl OutputOptions {
    /// Returns the default options for `format`.
    pub(crate) fn of(format: Format) -> Self {
        Self { format, hex: false, value_only: false, keys_only: false }
    }

    /// Writes `answer` in the selected format. JSON ends with a newline, and protobuf does not.
    pub(crate) fn show<T: Show>(&self, answer: &T, out: &mut dyn Write) -> Result<(), ShowError> {
        self.allows::<T>()?;
        match self.format {
            Format::Simple => answer.simple(self, out)?,
            Format::Json => {
                answer.json(self, out)?;
                out.write_all(b"\n")?;
            }
            Format::Fields => answer.fields(self, out)?,
            Format::Table => answer.table(out)?,
            Format::Protobuf => answer.write_protobuf(out)?,
            Format::Ndjson | Format::Yaml => {
                let mut json = Vec::new();
                answer.json(self, &mut json)?;
                let value = plain::plain(&json, self)?;
                match self.format {
                    Format::Ndjson => plain::write_lines(value, T::IS_LIST, out)?,
                    _ => plain::write_yaml(&value, out)?,
                }
            }
            Format::Grid => answer.grid(out)?,
            Format::Raw => answer.raw(out)?,
        }
        Ok(())
    }

    /// Writes a JSON report as YAML, or else as one NDJSON line, with snake_case field names.
    pub(crate) fn convert_report(&self, json: &[u8], out: &mut dyn Write) -> io::Result<()> {
        let value = plain::plain(json, self)?;
        match self.format {
            Format::Yaml => plain::write_yaml(&value, out),
            _ => writeln!(out, "{value}"),
        }
    }

    /// Returns the encoding that the `json` method of an offline report uses.
    pub(crate) fn encoding(&self) -> Encoding {
        match self.format {
            Format::Ndjson | Format::Yaml => Encoding::Plain,
            _ => Encoding::Etcd,
        }
    }

    /// Writes `report` in [`Self::encoding`]. See [`plain::of_report`] for `verbatim`.
    pub(crate) fn serialize(
        &self,
        report: &impl Serialize,
        verbatim: &[&str],
        out: &mut dyn Write,
    ) -> io::Result<()> {
        match self.encoding() {
            Encoding::Etcd => Ok(serde_json::to_writer(out, report)?),
            Encoding::Plain => {
                write!(out, "{}", plain::of_report(serde_json::to_value(report)?, verbatim))
            }
        }
    }

    /// Prints the JSON that `write` produces in [`Self::encoding`], as YAML or else as one line.
    pub(crate) fn write_document(
        &self,
        out: &mut dyn Write,
        write: impl FnOnce(&mut dyn Write) -> io::Result<()>,
    ) -> io::Result<()> {
        if self.format != Format::Yaml {
            return write(out).and_then(|()| writeln!(out));
        }
        let mut json = Vec::new();
        write(&mut json)?;
        plain::write_yaml(&serde_json::from_slice(&json)?, out)
    }

    /// Checks that `T` supports the format. Call this before a request with side effects.
    pub(crate) fn allows<T: Show>(&self) -> Result<(), ShowError> {
        let has = |format| T::FORMATS.contains(&format) || T::OURS.contains(&format);
        let allowed = match self.format {
            Format::Ndjson | Format::Yaml => has(Format::Json),
            Format::Grid => has(Format::Table) || has(Format::Grid),
            format => has(format),
        };
        if allowed { Ok(()) } else { Err(ShowError::Unsupported(self.format)) }
    }
}
