//! Runs independent pieces of work on a few threads.
//!
//! The calling thread does the work of any thread that cannot be spawned.

use std::ops::Range;
use std::sync::mpsc::{channel, sync_channel};
use std::sync::{Mutex, PoisonError};
use std::thread;

const MAX_THREADS: usize = 4;

/// Returns the number of cores that this process may use, but at most `limit`.
pub(crate) fn cores(limit: usize) -> usize {
    thread::available_parallelism().map_or(1, usize::from).min(limit)
}

/// Splits `0..length` into enough ranges that no thread waits long for another.
pub(crate) fn ranges(length: usize) -> Vec<Range<usize>> {
    const PIECES: usize = 64;
    let step = length.div_ceil(PIECES).max(1);
    (0..length).step_by(step).map(|start| start..length.min(start + step)).collect()
}

/// Calls `work` on the [`ranges`] of `0..length`. Returns the results in order, or the first error.
pub(crate) fn in_ranges<T: Send, E: Send>(
    length: usize,
    work: impl Fn(Range<usize>) -> Result<T, E> + Sync,
) -> Result<Vec<T>, E> {
    map(ranges(length), work).into_iter().collect()
}

/// Calls `work` on each item and returns the results in order. Earlier items start first.
pub(crate) fn map<I, T: Send>(items: I, work: impl Fn(I::Item) -> T + Sync) -> Vec<T>
where
    I: IntoIterator<IntoIter: ExactSizeIterator + Send>,
{
    map_on(cores(MAX_THREADS), items, work)
}

/// Like [`map`], but uses up to `threads` threads.
pub(crate) fn map_on<I, T: Send>(
    threads: usize,
    items: I,
    work: impl Fn(I::Item) -> T + Sync,
) -> Vec<T>
where
    I: IntoIterator<IntoIter: ExactSizeIterator + Send>,
{
    let items = items.into_iter().enumerate();
    let threads = threads.min(items.len());
    let items = Mutex::new(items);
    let next = || items.lock().unwrap_or_else(PoisonError::into_inner).next();
    let run = || std::iter::from_fn(next).map(|(at, item)| (at, work(item))).collect::<Vec<_>>();
    let mut results = thread::scope(|scope| {
        let spawn = |_| thread::Builder::new().spawn_scoped(scope, run).ok();
        let others: Vec<_> = (1..threads).map_while(spawn).collect();
        let mut results = run();
        for other in others {
            results.extend(other.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
        }
        results
    });
    results.sort_unstable_by_key(|(at, _)| *at);
    results.into_iter().map(|(_, result)| result).collect()
}

/// Passes a job's buffered output on, and leaves the buffer empty.
pub(crate) type Flush<'a> = dyn FnMut(&mut Vec<u8>) + 'a;

/// Runs the jobs `0..jobs` on up to `threads` threads, and passes their output to `sink` in order.
///
/// A job appends to a buffer, and may flush it early. Its result goes to `finish` after the last of
/// its output. A worker queues at most two buffers, so a slow `sink` does not increase memory use.
/// The first error from `sink` or `finish` ends the run.
pub(crate) fn ordered_output<R: Send, E>(
    jobs: usize,
    threads: usize,
    run: impl Fn(usize, &mut Vec<u8>, &mut Flush<'_>) -> R + Sync,
    mut sink: impl FnMut(&[u8]) -> Result<(), E>,
    mut finish: impl FnMut(R) -> Result<(), E>,
) -> Result<(), E> {
    let (threads, run) = (threads.min(jobs).max(1), &run);
    thread::scope(|scope| {
        let spawn = |first: usize| {
            let (output, receiver) = sync_channel(2);
            let (recycle, spare) = channel();
            let work = move || {
                let swap = |buffer: &mut Vec<u8>| {
                    std::mem::replace(buffer, spare.try_recv().unwrap_or_default())
                };
                let mut buffer = Vec::new();
                for job in (first..jobs).step_by(threads) {
                    let result =
                        run(job, &mut buffer, &mut |full| drop(output.send((swap(full), None))));
                    if output.send((swap(&mut buffer), Some(result))).is_err() {
                        return;
                    }
                }
            };
            (threads > 1 && thread::Builder::new().spawn_scoped(scope, work).is_ok())
                .then_some((receiver, recycle))
        };
        // Returning drops the receivers, which stops the workers before the scope joins them.
        let workers: Vec<_> = (0..threads).map(spawn).collect();
        let mut buffer = Vec::new();
        for (job, worker) in (0..jobs).zip(workers.iter().cycle()) {
            let result = match worker {
                Some((receiver, recycle)) => loop {
                    // A closed channel means that the worker panicked. The scope resumes the panic.
                    let Ok((mut bytes, result)) = receiver.recv() else { return Ok(()) };
                    sink(&bytes)?;
                    bytes.clear();
                    let _ = recycle.send(bytes);
                    if let Some(result) = result {
                        break result;
                    }
                },
                None => {
                    let mut written = Ok(());
                    let mut flush = |full: &mut Vec<u8>| {
                        if written.is_ok() {
                            written = sink(full);
                        }
                        full.clear();
                    };
                    let result = run(job, &mut buffer, &mut flush);
                    flush(&mut buffer);
                    written.map(|()| result)?
                }
            };
            finish(result)?;
        }
        Ok(())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_cover_every_index_once() {
        for length in [0, 1, 2, 63, 64, 65, 1000] {
            let all: Vec<usize> = ranges(length).into_iter().flatten().collect();
            assert_eq!(all, (0..length).collect::<Vec<_>>());
        }
    }

    #[test]
    fn output_is_ordered_and_ends_at_the_first_error() {
        let run = |job: usize, buffer: &mut Vec<u8>, flush: &mut Flush<'_>| {
            for _ in 0..job % 5 {
                buffer.push(job as u8);
                flush(buffer);
            }
            buffer.push(0xff);
            job
        };
        for (threads, last) in [(1, 99), (3, 99), (1, 41), (3, 41)] {
            let mut output = Vec::new();
            let sink = |bytes: &[u8]| {
                output.extend_from_slice(bytes);
                Ok(())
            };
            let finish = |job| if job == last { Err(job) } else { Ok(()) };
            assert_eq!(ordered_output(100, threads, run, sink, finish), Err(last));
            let expected =
                (0..=last).flat_map(|job| [vec![job as u8; job % 5], vec![0xff]].concat());
            assert!(output.into_iter().eq(expected), "{threads} threads");
            assert_eq!(ordered_output(100, threads, run, |_| Err(7), |_| Ok(())), Err(7));
        }
    }

    #[test]
    fn results_keep_their_order() {
        assert_eq!(map(0..100, |number| number * 2), (0..200).step_by(2).collect::<Vec<_>>());
        assert!(map(0..0, |number| number).is_empty());
    }
}
