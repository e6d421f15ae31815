//! Prints a range as it arrives.

use crate::base::go::flags::quoted;
use crate::client::{Client, RangeReader};
use crate::cmd::Error;
use crate::cmd::ctl::session::{CtlContext, CtlSession};
use crate::cmd::output::{OutputOptions, RangeWriter};
use crate::pb::errors;
use crate::pb::etcdserverpb::RangeRequest;

/// Prints the range. Returns whether it has a key.
pub(crate) async fn show(
    request: RangeRequest,
    page_size: u64,
    output: OutputOptions,
    client: &Client,
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<bool, Error> {
    let page_size = i64::try_from(page_size).ok().filter(|size| *size > 0);
    let open = RangeReader::open(client, request, page_size);
    let mut reader = session.run_async(open).await?;
    let mut chunk = session.run_async(reader.next()).await?;
    let out = &mut context.out;
    let header = chunk.as_ref().and_then(|chunk| chunk.header.as_ref());
    let mut writer = RangeWriter::begin(output, header, out)?;
    let mut has_keys = false;
    while let Some(pairs) = chunk.map(|chunk| chunk.kvs) {
        has_keys |= !pairs.is_empty();
        match &context.kubernetes {
            Some(printer) => printer.write_pairs::<Error>(pairs.iter().cloned().map(Ok), out)?,
            None => writer.pairs(&pairs, out)?,
        }
        drop(pairs);
        let next = session.run_async(reader.next()).await;
        chunk = next.map_err(|failure| with_resume_hint(failure, &reader))?;
    }
    writer.end(reader.more(), reader.count(), out)?;
    Ok(has_keys)
}

/// Adds to an error that interrupted the output how to read the rest.
fn with_resume_hint(failure: Error, reader: &RangeReader) -> Error {
    let Some((key, revision)) = reader.position() else { return failure };
    if failure.is(errors::COMPACTED) {
        // The usual hint about the current revision does not help here.
        return failure.without_hints().hint(format_args!(
            "the output is incomplete; revision {revision} was compacted during the read, so retry \
             with --no-paging"
        ));
    }
    let key = quoted(key);
    failure.hint(format_args!(
        "the output is incomplete; to continue, read from key {key} with --rev {revision}"
    ))
}
