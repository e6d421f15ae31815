//! Makes one call for each item of a list, without waiting a round trip for each.
//!
//! Over a slow link, the calls in flight are mostly in transit. Over a fast one, they all queue in
//! the server, ahead of the writes of other clients. The number in flight therefore follows the
//! fastest reply so far, which no queue has delayed. A slow disk counts like a slow link, because
//! concurrent writes share an fsync.

use std::cell::Cell;
use std::pin::pin;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::future::poll_immediate;
use futures_util::stream::FuturesOrdered;
use tokio::time::Instant;

/// The most calls that a [`Pipeline`] has in flight.
pub(crate) const MAX_IN_FLIGHT: usize = 64;
/// The part of a round trip that allows one call in flight. It is about what a small call takes on
/// loopback, so no link gets a higher rate of calls than a loop on the server's own host.
const CALL_INTERVAL: Duration = Duration::from_micros(150);

#[derive(Debug)]
pub(crate) struct Pipeline {
    min_in_flight: usize,
    fastest_reply: Cell<Option<Duration>>,
}

impl Default for Pipeline {
    fn default() -> Self {
        Self { min_in_flight: 1, fastest_reply: Cell::new(None) }
    }
}

impl Pipeline {
    /// Returns a pipeline that overlaps some calls on any link. It is for a job that consists of
    /// such calls, and would take several times as long without that.
    pub(crate) fn eager() -> Self {
        Self { min_in_flight: MAX_IN_FLIGHT / 4, ..Self::default() }
    }

    /// Returns the result of `call` for each item, in the order of the items.
    ///
    /// The first error in that order cancels the calls in flight, and no further call starts. A
    /// canceled write may still be applied.
    pub(crate) async fn call_each<I, T, E, F>(
        &self,
        items: impl IntoIterator<Item = I>,
        mut call: impl FnMut(I) -> F,
    ) -> Result<Vec<T>, E>
    where
        F: Future<Output = Result<T, E>>,
    {
        let mut items = items.into_iter().fuse();
        let mut calls = FuturesOrdered::new();
        let mut results = Vec::new();
        loop {
            let room = self.limit().saturating_sub(calls.len());
            calls.extend(items.by_ref().take(room).map(|item| self.measure(call(item))));
            let Some(result) = calls.next().await else { return Ok(results) };
            results.push(result?);
        }
    }

    fn limit(&self) -> usize {
        let in_transit =
            self.fastest_reply.get().unwrap_or_default().div_duration_f64(CALL_INTERVAL);
        (in_transit as usize).clamp(self.min_in_flight, MAX_IN_FLIGHT)
    }

    async fn measure<F: Future>(&self, call: F) -> F::Output {
        let started = Instant::now();
        let mut call = pin!(call);
        // Do not measure an item that needs no request, because it says nothing about the link.
        if let Some(result) = poll_immediate(&mut call).await {
            return result;
        }
        let result = call.await;
        let took = started.elapsed();
        self.fastest_reply.update(|fastest| Some(fastest.unwrap_or(took).min(took)));
        result
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::sleep;

    use super::*;

    /// Returns the most calls in flight, if a call takes `millis` of its item and of that number.
    async fn most_in_flight(pipeline: Pipeline, millis: fn(u64, u64) -> u64) -> u64 {
        let in_flight = &Cell::new(0);
        let most = &Cell::new(0);
        let call = |item: u64| async move {
            in_flight.update(|count| count + 1);
            most.update(|most| most.max(in_flight.get()));
            if let delay @ 1.. = millis(item, in_flight.get()) {
                sleep(Duration::from_millis(delay)).await;
            }
            in_flight.update(|count| count - 1);
            Ok::<_, ()>(item)
        };
        assert_eq!(pipeline.call_each(0..1000, call).await, Ok(Vec::from_iter(0..1000)));
        most.get()
    }

    #[tokio::test(start_paused = true)]
    async fn calls_in_flight_follow_the_link_and_not_the_queue() {
        let most = |millis| most_in_flight(Pipeline::default(), millis);
        assert_eq!(most(|item, _| 10 + item % 7).await, 64);
        assert_eq!(most(|_, _| 500).await, 64);
        assert_eq!(most(|_, _| 1).await, 6);
        assert_eq!(most(|_, in_flight| in_flight).await, 6);
        assert_eq!(most(|item, _| if item % 100 == 0 { 0 } else { 10 }).await, 64);
        assert_eq!(most_in_flight(Pipeline::eager(), |_, _| 1).await, 16);
    }

    #[tokio::test(start_paused = true)]
    async fn first_error_in_order_ends_the_calls() {
        let started = &Cell::new(0);
        let call = |item: u64| async move {
            started.update(|count| count + 1);
            sleep(Duration::from_millis(if item == 3 { 20 } else { 10 })).await;
            if item < 3 { Ok(()) } else { Err(item) }
        };
        assert_eq!(Pipeline::default().call_each(0..1000, call).await, Err(3));
        assert_eq!(started.get(), 3 + MAX_IN_FLIGHT);
    }
}
