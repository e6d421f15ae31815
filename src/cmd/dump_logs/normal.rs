//! The default output: the starting snapshot, the WAL metadata, and one line per entry.

use std::io::Write;
use std::time::SystemTime;

use super::args::Options;
use super::damage;
use super::decoder::Decoder;
use super::errors::DumpError;
use super::open::{Notes, open};
use super::row::{self, Shape, Types};
use super::{Paths, kubernetes, select};
use crate::base::go;
use crate::cmd::compat::go_log::log_date;
use crate::cmd::{Exit, Mode};
use crate::inspect::logs::{Entry, Position, WalEntries, try_each_entry, workers};

pub(super) fn dump(
    options: &Options,
    mode: Mode,
    paths: &Paths,
    out: &mut dyn Write,
    errors: &mut dyn Write,
) -> Result<Exit, DumpError> {
    let opened = open(options, paths, &mut Notes { mode, paths, out, errors }, true)?;
    let WalEntries { log, summary, .. } = &opened;
    let metadata = summary.metadata.unwrap_or_default();
    let state = &summary.hard_state;
    writeln!(
        out,
        "WAL metadata:\nnodeID={:x} clusterID={:x} term={} commitIndex={} vote={:x}",
        metadata.node_id,
        metadata.cluster_id,
        state.term(),
        state.commit(),
        state.vote()
    )?;
    writeln!(out, "WAL entries: {}", summary.entries)?;
    if let Some(last) = summary.last_index {
        writeln!(out, "lastIndex={last}")?;
    }
    write!(out, "term\t     index\ttype\tdata")?;
    if options.stream_decoder.is_some() {
        write!(out, "\tdecoder_status\tdecoded_data")?;
    }
    writeln!(out)?;
    let types = entry_types(options, mode, errors)?;
    let wanted = select::wanted(options, &types, &opened)?;
    let escape = options.terminal;
    let shape = |entry: &Entry<'_>| {
        let shape = Shape::of(entry)?;
        (types.have(shape, entry) && wanted.has(entry)).then_some(shape)
    };
    let count = if let Some(command) = &options.stream_decoder {
        out.flush()?;
        let mut decoder = Decoder::start(command)?;
        let count = decoder.run(log, summary, shape, options, out)?;
        let Some(count) = count else { return finish(&opened, mode, paths, out, errors) };
        decoder.finish(errors)?;
        count
    } else {
        let line = |entry: &Entry<'_>, _: Position, out: &mut Vec<u8>| {
            let Some(shape) = shape(entry) else { return false };
            kubernetes::write_entry(options, entry, out, |entry, out| {
                row::write(out, shape, entry, escape);
                out.push(b'\n');
            });
            true
        };
        try_each_entry(log, summary, workers(), line, |block| {
            out.write_all(block).map_err(DumpError::Output)
        })?
    };
    out.write_all(&[b"\nEntry types (", options.types(), b") count is : "].concat())?;
    writeln!(out, "{count}")?;
    finish(&opened, mode, paths, out, errors)
}

/// Ends a listing of entries. In native mode, it reports the verdict on the log.
pub(super) fn finish(
    entries: &WalEntries,
    mode: Mode,
    paths: &Paths,
    out: &mut dyn Write,
    errors: &mut dyn Write,
) -> Result<Exit, DumpError> {
    if mode == Mode::Compat {
        return Ok(Exit::Success);
    }
    out.flush()?;
    let torn = entries.summary.torn.as_ref();
    let noted = torn.map(|torn| (entries.log.file(torn.at), torn.at.offset));
    damage::conclude(&entries.verdict(), noted, paths, errors)
}

/// Returns the requested entry types. Like etcd-dump-logs, it warns about unknown types and ignores
/// them.
pub(super) fn entry_types(
    options: &Options,
    mode: Mode,
    errors: &mut dyn Write,
) -> Result<Types, DumpError> {
    let (types, unknown) = Types::parse(options.types(), mode);
    for word in unknown {
        let message = match mode {
            Mode::Compat => {
                let message = [b"[", word, b"] is not a valid entry-type, ignored.\nPlease set entry-type to one or more of the following:\nConfigChange, Normal, Request, InternalRaftRequest,\nIRRRange, IRRPut, IRRDeleteRange, IRRTxn,\nIRRCompaction, IRRLeaseGrant, IRRLeaseRevoke, IRRLeaseCheckpoint\n"];
                [log_date(SystemTime::now()).as_bytes(), b" ", &message.concat()].concat()
            }
            Mode::Native => format!(
                "ek-dump-logs: note: {} is not an entry type and is ignored; see --help\n",
                go::flags::quoted(word)
            )
            .into_bytes(),
        };
        errors.write_all(&message)?;
    }
    Ok(types)
}
