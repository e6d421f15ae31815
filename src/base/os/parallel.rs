//! Runs independent pieces of work on a few threads.
//!
//! The calling thread does the work of any thread that cannot be spawned.

use std::collections::VecDeque;
use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::mpsc::{Receiver, SyncSender, channel, sync_channel};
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

/// Runs `first` on another thread while `second` runs, or afterwards if no thread can be started.
pub(crate) fn join<A: Send, B>(first: impl Fn() -> A + Sync, second: impl FnOnce() -> B) -> (A, B) {
    std::thread::scope(|scope| {
        let thread = std::thread::Builder::new().spawn_scoped(scope, &first);
        let second = second();
        let first = match thread {
            Ok(thread) => thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)),
            Err(_) => first(),
        };
        (first, second)
    })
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
    map_beside(threads, items, work, || ())
}

/// Like [`map_on`], but the calling thread runs `first` before it joins the other threads.
fn map_beside<I, T: Send>(
    threads: usize,
    items: I,
    work: impl Fn(I::Item) -> T + Sync,
    first: impl FnOnce(),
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
        first();
        let mut results = run();
        for other in others {
            results.extend(other.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
        }
        results
    });
    results.sort_unstable_by_key(|(at, _)| *at);
    results.into_iter().map(|(_, result)| result).collect()
}

/// [`map_stream`] gives a thread about this many bytes of items at a time.
const JOB_BYTES: usize = 16 << 10;
/// [`map_stream`] holds at most about two rounds of this many bytes of items.
const MAX_ROUND_BYTES: usize = 4 << 20;
/// A round starts no further job once its output has this size.
const MAX_OUTPUT_BYTES: usize = 16 << 20;
/// The cost of an item in addition to its size, which bounds the number of empty items in a round.
const ITEM_BYTES: usize = 128;

/// Calls `work` on each item, on all cores, and yields its result and its output in order.
///
/// The calling thread reads the items in rounds of bounded `size`. The first round is one job, so a
/// small input starts no thread, and a reader that stops early wastes little. While a later round
/// runs, the next one is read, because that can wait for a server. An error of `items` follows the
/// results of all earlier items, and ends the stream.
pub(crate) fn map_stream<T: Send, R: Send, E>(
    items: impl Iterator<Item = Result<T, E>>,
    size: impl Fn(&T) -> usize,
    work: impl Fn(T, &mut Vec<u8>) -> R + Sync,
) -> impl Iterator<Item = Result<(R, Vec<u8>), E>> {
    let mut input = Jobs { items: items.fuse(), queue: VecDeque::new(), error: None };
    let mut round_bytes = JOB_BYTES;
    let rounds = std::iter::from_fn(move || {
        input.fill(round_bytes, &size);
        round_bytes = MAX_ROUND_BYTES.min(round_bytes * 16);
        if input.queue.is_empty() {
            round_bytes = 0;
            return input.error.take().map(|error| vec![Err(error)]);
        }
        let mut round = std::mem::take(&mut input.queue);
        let room = (2 * MAX_ROUND_BYTES).saturating_sub(total_size(&round));
        let ahead = if round.len() > 1 { room.min(round_bytes) } else { 0 };
        let results = run_round(&mut round, &work, || input.fill(ahead, &size));
        round.append(&mut input.queue);
        input.queue = round;
        Some(results.into_iter().flatten().map(Ok).collect())
    });
    rounds.flatten()
}

fn total_size<T>(jobs: &VecDeque<(Vec<T>, usize)>) -> usize {
    jobs.iter().map(|(_, size)| size).sum()
}

/// The items that [`map_stream`] has read, in jobs with their sizes.
struct Jobs<I, T, E> {
    items: I,
    queue: VecDeque<(Vec<T>, usize)>,
    error: Option<E>,
}

impl<I: Iterator<Item = Result<T, E>>, T, E> Jobs<I, T, E> {
    /// Reads until the queue holds `bytes`, or the items end or fail.
    fn fill(&mut self, bytes: usize, size: impl Fn(&T) -> usize) {
        let mut queued = total_size(&self.queue);
        while queued < bytes && self.error.is_none() {
            let item = match self.items.next() {
                Some(Ok(item)) => item,
                Some(Err(error)) => {
                    self.error = Some(error);
                    return;
                }
                None => return,
            };
            let size = size(&item) + ITEM_BYTES;
            queued += size;
            match self.queue.back_mut() {
                Some((job, total)) if *total < JOB_BYTES => {
                    job.push(item);
                    *total += size;
                }
                _ => self.queue.push_back((vec![item], size)),
            }
        }
    }
}

/// Removes and runs the first jobs: all of them, or as many as fill [`MAX_OUTPUT_BYTES`].
fn run_round<T: Send, R: Send>(
    queue: &mut VecDeque<(Vec<T>, usize)>,
    work: &(impl Fn(T, &mut Vec<u8>) -> R + Sync),
    read_ahead: impl FnOnce(),
) -> Vec<Vec<(R, Vec<u8>)>> {
    let written = AtomicUsize::new(0);
    let threads = if queue.len() > 1 { cores(usize::MAX) } else { 1 };
    let jobs = (0..queue.len()).map(|_| {
        if written.load(Relaxed) >= MAX_OUTPUT_BYTES {
            return Vec::new();
        }
        queue.pop_front().unwrap_or_default().0
    });
    let run = |item| {
        let mut output = Vec::new();
        let result = work(item, &mut output);
        if !output.is_empty() {
            written.fetch_add(output.len(), Relaxed);
        }
        (result, output)
    };
    map_beside(threads, jobs, |job| job.into_iter().map(run).collect(), read_ahead)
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
    let threads = threads.min(jobs).max(1);
    let run = &run;
    thread::scope(|scope| {
        let spawn = |first: usize| {
            let (output, receiver) = sync_channel(2);
            let (recycle, spare) = channel();
            let work = move || run_worker((first..jobs).step_by(threads), run, &output, &spare);
            let is_spawned =
                threads > 1 && thread::Builder::new().spawn_scoped(scope, work).is_ok();
            is_spawned.then_some((receiver, recycle))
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

/// Runs one thread's jobs of [`ordered_output`]. `spare` hands back the buffers that were written.
fn run_worker<R>(
    jobs: impl Iterator<Item = usize>,
    run: &impl Fn(usize, &mut Vec<u8>, &mut Flush<'_>) -> R,
    output: &SyncSender<(Vec<u8>, Option<R>)>,
    spare: &Receiver<Vec<u8>>,
) {
    let swap =
        |buffer: &mut Vec<u8>| std::mem::replace(buffer, spare.try_recv().unwrap_or_default());
    let mut flush = |full: &mut Vec<u8>| drop(output.send((swap(full), None)));
    let mut buffer = Vec::new();
    for job in jobs {
        let result = run(job, &mut buffer, &mut flush);
        if output.send((swap(&mut buffer), Some(result))).is_err() {
            return;
        }
    }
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
    fn stream_is_ordered_and_ends_at_the_first_error() {
        for (length, size) in [(0, 0), (1, 0), (5000, 0), (5000, 3000), (40, 1 << 20)] {
            let items = (0..length).map(Ok).chain([Err("first"), Ok(0), Err("second")]);
            let work = |item: u32, output: &mut Vec<u8>| {
                output.extend(item.to_be_bytes());
                item
            };
            let expected = (0..length).map(|item: u32| Ok((item, item.to_be_bytes().to_vec())));
            assert!(map_stream(items, |_| size, work).eq(expected.chain([Err("first")])));
        }
    }

    #[test]
    fn stream_bounds_its_input_and_its_output() {
        const OUTPUT: usize = 1 << 20;
        let read = AtomicUsize::new(0);
        let done = AtomicUsize::new(0);
        let items = std::iter::repeat_with(|| Ok::<_, ()>(read.fetch_add(1, Relaxed)));
        let work = |item, output: &mut Vec<u8>| {
            *output = vec![0; OUTPUT];
            done.fetch_add(1, Relaxed);
            item
        };
        for (taken, result) in map_stream(items, |_| JOB_BYTES, work).take(600).enumerate() {
            assert_eq!(result.unwrap().0, taken);
            assert!(read.load(Relaxed) - taken <= 2 * MAX_ROUND_BYTES / JOB_BYTES);
            assert!(done.load(Relaxed) - taken <= MAX_OUTPUT_BYTES / OUTPUT + cores(usize::MAX));
        }
    }

    #[test]
    fn small_stream_stays_on_the_calling_thread() {
        let work = |_, _: &mut Vec<u8>| thread::current().id();
        let mut threads = map_stream((0..10).map(Ok::<_, ()>), |_| 1000, work);
        assert!(threads.all(|it| it.unwrap().0 == thread::current().id()));
    }

    #[test]
    fn results_keep_their_order() {
        assert_eq!(map(0..100, |number| number * 2), (0..200).step_by(2).collect::<Vec<_>>());
        assert!(map(0..0, |number| number).is_empty());
    }
}
