//! The output formats of `ekutl get`. Pairs are printed as they are read.

use std::io::Write;
use std::slice;

use super::{Error, GetArgs, UtlContext};
use crate::cmd::analysis::{Get, KubernetesPrinter, get_hints};
use crate::cmd::offline::file_source;
use crate::cmd::output::{OutputFormat, OutputOptions, RangeWriter, write_count};
use crate::cmd::utl::analysis::{show_deleted, show_deleted_in_wal};
use crate::inspect::analysis::StoredRevisions;
use crate::inspect::{self, Database, GetRequest, HistoryError, Keys};
use crate::keys::analysis::{KeySelector, KeySource};
use crate::pb::etcdserverpb::ResponseHeader;
use crate::recovery::WalHistory;

/// The parts of a response header that come from the WAL.
#[derive(Debug, Clone, Copy)]
pub(super) struct Origin {
    pub(super) cluster_id: u64,
    pub(super) member_id: u64,
    /// `None` uses the database's term.
    pub(super) term: Option<u64>,
}

pub(super) struct Printer {
    output: OutputOptions,
    kubernetes: Option<KubernetesPrinter>,
    /// Whether a person reads the output.
    terminal: bool,
    deleted: bool,
    has_range_end: bool,
    /// Set by the selection flags.
    selector: Option<KeySelector>,
}

impl Printer {
    /// Checks the output flags against each other.
    pub(super) fn new(
        args: &GetArgs,
        selector: Option<KeySelector>,
        context: &mut UtlContext,
    ) -> Result<Self, Error> {
        let format = context.output()?.format;
        let name = format.name();
        let invalid = |text: &str| Err(Error::usage(text));
        if args.range.print_value_only && format != OutputFormat::Simple {
            return invalid("print-value-only is only for `--write-out=simple`");
        }
        if args.range.keys_only && (format == OutputFormat::Raw || format.is_kubernetes()) {
            return invalid(&format!(
                "--keys-only cannot be used with -w {name}, which prints values"
            ));
        }
        if args.kubernetes.is_set() && !format.is_kubernetes() {
            return invalid("--encryption-config and --show-secrets need -w k8s-json or k8s-yaml");
        }
        if args.hex {
            match format {
                OutputFormat::Simple | OutputFormat::Fields => {}
                OutputFormat::Json | OutputFormat::Protobuf => {
                    context.warn(format_args!("--hex has no effect with -w {name}"));
                }
                _ => return invalid(&format!("--hex cannot be used with -w {name}")),
            }
        }
        let kubernetes = if format.is_kubernetes() {
            Some(args.kubernetes.printer(format).map_err(Error::usage)?)
        } else {
            None
        };
        let kubernetes = kubernetes.map(|printer| match &selector {
            Some(selector) => printer.under(selector.root()),
            None => printer,
        });
        let hex = args.hex;
        let value_only = args.range.print_value_only;
        let keys_only = args.range.keys_only;
        Ok(Self {
            output: OutputOptions { hex, value_only, keys_only, ..OutputOptions::of(format) },
            kubernetes,
            deleted: args.deleted,
            has_range_end: args.args.len() > 2,
            selector,
            terminal: context.out.is_terminal(),
        })
    }

    pub(super) fn print_from_wal(
        &self,
        history: &WalHistory<'_>,
        request: &GetRequest,
        out: &mut dyn Write,
    ) -> Result<bool, Error> {
        let selector = self.selector.as_ref();
        show_deleted_in_wal(history, request, selector, &self.output, self.kubernetes.as_ref(), out)
    }

    /// Prints the keys of any source. Returns whether any was found.
    pub(super) fn print_source(
        &self,
        source: &dyn KeySource,
        request: &GetRequest,
        header: ResponseHeader,
        out: &mut dyn Write,
    ) -> Result<bool, Error> {
        let all = KeySelector::all();
        let selector = self.selector.as_ref().unwrap_or(&all);
        let printer = self.kubernetes.as_ref();
        let get = Get { selector, request, header, output: self.output, printer };
        if self.deleted {
            return Ok(get.write_deleted(source, out)?);
        }
        Ok(get.write_live(source, out)?)
    }

    /// Prints the keys of a database. Returns whether any was found.
    pub(super) fn print(
        &self,
        database: &Database<'_>,
        request: &GetRequest,
        origin: Origin,
        out: &mut dyn Write,
    ) -> Result<bool, Error> {
        if self.selector.is_some() {
            let rows = StoredRevisions::open(database)?;
            let header = ResponseHeader {
                cluster_id: origin.cluster_id,
                member_id: origin.member_id,
                revision: rows.revision(),
                raft_term: origin.term.unwrap_or(rows.term()),
            };
            let source = file_source(&rows, request.revision.max(0))?;
            return self.print_source(&source, request, header, out);
        }
        if self.deleted {
            return show_deleted(database, request, &self.output, self.kubernetes.as_ref(), out);
        }
        let found = inspect::get(database, request).map_err(|error| match error {
            HistoryError::OutOfRange(error) => {
                let failure = Error::new(format!("etcdserver: {error}"));
                match StoredRevisions::open(database) {
                    Ok(rows) => failure.hint(format_args!(
                        "the database has revisions {} to {}",
                        rows.compact_revision().max(1),
                        rows.revision()
                    )),
                    Err(_) => failure,
                }
            }
            error => error.into(),
        })?;
        let header = ResponseHeader {
            cluster_id: origin.cluster_id,
            member_id: origin.member_id,
            revision: found.revision,
            raft_term: origin.term.unwrap_or(found.term),
        };
        if request.count_only {
            write_count(found.count, Some(&header), &self.output, out)?;
            return Ok(found.count > 0);
        }
        if self.terminal && found.count == 0 {
            match &request.keys {
                Keys::Range(start, end) if self.has_range_end => get_hints::empty_range(start, end),
                Keys::Range(key, _) | Keys::From(key) => get_hints::not_found(key, false),
                Keys::One(key) => get_hints::not_found(key, true),
            }
        }
        let mut has_keys = false;
        let mut writer = RangeWriter::begin(self.output, Some(&header), out)?;
        let pairs = found.pairs().inspect(|_| has_keys = true).map(|it| it.map_err(Error::from));
        match &self.kubernetes {
            Some(printer) => printer.write_pairs(pairs, out)?,
            None => {
                for pair in pairs {
                    writer.pairs(slice::from_ref(&pair?), out)?;
                }
            }
        }
        writer.end(found.more, found.count, out)?;
        Ok(has_keys)
    }
}
