//! `check datascale`: measures how much memory a member needs for a number of keys.

use std::cell::RefCell;
use std::io::Write;
use std::os::unix::ffi::OsStrExt;
use std::rc::Rc;

use bytes::Bytes;

use super::signals::DelayedSignals;
use super::{
    CLEANUP_TIMEOUT, DatascaleArgs, clients, compact, defragment, delete_all, is_used, model,
    no_errors, random_key,
};
use crate::base::go::flags::quoted;
use crate::client::Client;
use crate::cmd::ctl::load::{Bar, RequestSchedule, Samples, drive, locally};
use crate::cmd::ctl::session::{CtlContext, CtlSession, RpcName};
use crate::cmd::{Error, Exit};
use crate::pb::etcdserverpb::PutRequest;

/// The number of keys and of clients for each workload size.
const MODELS: [(u64, usize); 4] =
    [(10_000, 50), (100_000, 200), (1_000_000, 500), (3_000_000, 1000)];
const KEY_SIZE: usize = 512;
const VALUE: &[u8] = &[0; 512];
const METRIC: &str = "process_resident_memory_bytes";

pub(super) fn run(args: &DatascaleArgs, context: &mut CtlContext) -> Result<(), Error> {
    let (limit, count) = MODELS[model(&args.load)?];
    let prefix = args.prefix.as_bytes().to_vec();
    let (session, clients) = clients(count, context)?;
    if is_used(&prefix, &session)? {
        return Err(Error::with(Exit::InvalidInput, used(&prefix, &context.program())));
    }
    let before = memory(&session, "before", context)?;
    writeln!(
        context.out,
        "Start data scale check for work load [{limit} key-value pairs, {} bytes per key-value, \
         {count} concurrent clients].",
        KEY_SIZE + VALUE.len()
    )?;
    context.out.flush()?;
    let turns = Rc::new(RequestSchedule::new(limit, 0));
    let samples = Rc::new(RefCell::new(Samples::begin_in(session.mode)));
    let bar = Rc::new(Bar::new(limit));
    let under = prefix.clone();
    let counted = bar.clone();
    let put = async move |client: &Client, _turn: u64| {
        let key = random_key(&under, KEY_SIZE);
        let value = Bytes::from_static(VALUE);
        let put = client.put(PutRequest { key, value, ..Default::default() }).await;
        counted.add(1);
        put.map(|_| ())
    };
    let load = DelayedSignals::run(drive(&clients, &turns, &samples, put), &turns);
    let signals = session.block_on(locally(bar.during(load)))?;
    bar.finish();

    let interrupted = || Error::with(Exit::Status(130), "interrupted");
    let after =
        if signals.has_arrived { Err(interrupted()) } else { memory(&session, "after", context) };
    let client = session.client.within(CLEANUP_TIMEOUT);
    let deleted = client.delete_range(delete_all(&prefix));
    let deleted = session.run_logged(RpcName::DELETE_RANGE, deleted)?;
    let after = after?;
    if session.block_on(signals.restore()) {
        return Err(interrupted());
    }
    if args.auto_compact {
        compact(deleted.header.unwrap_or_default().revision, &session, context)?;
    }
    if args.auto_defrag {
        defragment(&session, context)?;
    }
    if !no_errors(&samples.borrow(), &mut context.out)? {
        return Err(Error::reported(Exit::Error));
    }
    let megabytes = (after - before) / f64::from(1 << 20);
    writeln!(context.out, "PASS: Approximate system memory used : {megabytes:.2} MB.")?;
    Ok(())
}

fn used(prefix: &[u8], tool: &str) -> String {
    let quoted = quoted(prefix);
    let prefix = String::from_utf8_lossy(prefix);
    // etcdctl quotes the command in `check perf`, but not here.
    format!("prefix {quoted} has keys. Delete with {tool} del --prefix {prefix} first")
}

/// Returns the resident memory of the first endpoint's process, in bytes.
fn memory(session: &CtlSession, when: &str, context: &mut CtlContext) -> Result<f64, Error> {
    let endpoint = session.client.endpoints().swap_remove(0);
    let client = session.client.at(&endpoint).within(CLEANUP_TIMEOUT);
    let message = match session.block_on(client.metrics()) {
        Err(error) => Err(format!("fetch error: {}", Error::from(&error).diagnostic())),
        Ok(page) => resident(&page),
    };
    match message {
        Ok(bytes) if bytes != 0.0 => return Ok(bytes),
        Ok(_) => {}
        Err(text) => writeln!(context.out, "{text}")?,
    }
    writeln!(context.out, "FAIL: Could not read {METRIC} {when} the put operations.")?;
    Err(Error::reported(Exit::Error))
}

/// Extracts [`METRIC`] from a metrics page.
fn resident(page: &str) -> Result<f64, String> {
    let value = page.lines().find_map(|line| line.strip_prefix(METRIC)).map(str::trim);
    match value {
        None | Some("") => Err(format!("could not find: {METRIC}")),
        Some(value) => value.parse().map_err(|_| {
            format!("parse error: strconv.ParseFloat: parsing {value:?}: invalid syntax")
        }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_metric_is_found() {
        let page =
            "# HELP process_resident_memory_bytes x\nprocess_resident_memory_bytes 2.5e+07\nz 1\n";
        assert_eq!(resident(page), Ok(2.5e7));
        assert_eq!(resident("a 1\n"), Err("could not find: process_resident_memory_bytes".into()));
        assert!(resident("process_resident_memory_bytes x\n").unwrap_err().starts_with("parse"));
    }
}
