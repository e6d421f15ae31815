//! Chooses the endpoint for each attempt of a call, by round robin over the usable endpoints.
//!
//! Each attempt takes a ticket, which is the next value of a counter. The ticket modulo the number
//! of usable endpoints selects the endpoint. Failed endpoints are not counted, so their share of
//! the load is spread evenly over the others. They reconnect in the background. If the selected
//! endpoint is connecting for the first time, the attempt waits briefly for it.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, RwLock};
use std::time::Duration;

use tokio::time::{Instant, sleep_until};

use crate::client::error::Failure;
use crate::client::transport::channel::{Channel, ChannelView, Dialing};
use crate::client::transport::conn::Conn;

/// How long an attempt waits for its selected endpoint to connect before it tries another.
const STAGGER: Duration = Duration::from_millis(200);

/// A call without `wait_for_ready` dials each endpoint once before it gives up. A dial that failed
/// less than this long before the call began counts as the call's dial of that endpoint.
const RECENT: Duration = Duration::from_millis(50);

#[derive(Debug)]
pub(crate) struct EndpointBalancer {
    channels: RwLock<Arc<[Arc<Channel>]>>,
    next: AtomicUsize,
    pub(crate) shared: Arc<Dialing>,
}

/// The endpoints that one call may use, and what its attempts learned about them.
#[derive(Debug)]
pub(crate) struct CallRoute {
    channels: Arc<[Arc<Channel>]>,
    /// Each channel's count of failed dials when the call began.
    dials: Vec<u64>,
    began: Instant,
    /// For each channel, whether it is demoted or this call has failed on it. Such a channel is
    /// skipped while another one is usable.
    avoid: Vec<AtomicBool>,
    /// The call may go to a learner.
    pub(crate) learner: bool,
    /// The caller chose the endpoint, so it is used even if it is a learner.
    named: bool,
    pub(crate) wait: bool,
}

impl CallRoute {
    pub(crate) fn len(&self) -> usize {
        self.channels.len()
    }

    /// Makes later attempts of this call prefer endpoints other than `channel`.
    pub(crate) fn avoid(&self, channel: &Arc<Channel>) {
        for (other, avoid) in self.channels.iter().zip(&self.avoid) {
            avoid.fetch_or(Arc::ptr_eq(other, channel), Ordering::Relaxed);
        }
    }

    /// Makes later attempts of this call prefer the endpoints that are not demoted now.
    pub(crate) fn avoid_demoted(&self) {
        for (channel, avoid) in self.channels.iter().zip(&self.avoid) {
            avoid.store(channel.is_demoted(), Ordering::Relaxed);
        }
    }

    /// Returns whether every endpoint is known to be a learner.
    pub(crate) fn has_only_learners(&self) -> bool {
        self.channels.iter().all(|channel| channel.is_learner())
    }

    pub(crate) fn failures(&self) -> Vec<Failure> {
        self.channels.iter().filter_map(|channel| channel.failure()).collect()
    }

    /// Returns the indexes of the endpoints to try. If none is left, this first admits the avoided
    /// endpoints, and then the learners.
    fn allowed(&self) -> Vec<usize> {
        let can_serve = |at: usize| {
            self.named || self.learner || self.channels.get(at).is_some_and(|c| !c.is_learner())
        };
        let is_avoided =
            |at: usize| self.avoid.get(at).is_some_and(|avoid| avoid.load(Ordering::Relaxed));
        let indexes = 0..self.channels.len();
        let preferred: Vec<_> =
            indexes.clone().filter(|at| can_serve(*at) && !is_avoided(*at)).collect();
        if !preferred.is_empty() {
            return preferred;
        }
        let serving: Vec<_> = indexes.clone().filter(|at| can_serve(*at)).collect();
        if serving.is_empty() { indexes.collect() } else { serving }
    }
}

impl EndpointBalancer {
    pub(crate) fn new(channels: Vec<Arc<Channel>>, shared: Arc<Dialing>) -> Self {
        // Start at a random endpoint, to spread the load of many short-lived clients.
        let next = AtomicUsize::new(fastrand::usize(..1 << 16));
        Self { channels: RwLock::new(channels.into()), next, shared }
    }

    pub(crate) fn channels(&self) -> Arc<[Arc<Channel>]> {
        self.channels.read().expect("no panic while it is held").clone()
    }

    pub(crate) fn replace(&self, channels: Vec<Arc<Channel>>) {
        let before = {
            let mut now = self.channels.write().expect("no panic while it is held");
            std::mem::replace(&mut *now, channels.into())
        };
        for gone in before.iter() {
            if !self.channels().iter().any(|kept| Arc::ptr_eq(kept, gone)) {
                gone.release();
            }
        }
    }

    /// Creates the route of a call: all endpoints, or only `named`.
    pub(crate) fn route(
        &self,
        named: Option<&Arc<Channel>>,
        learner: bool,
        wait: bool,
    ) -> CallRoute {
        let channels = match named {
            Some(channel) => Arc::from([channel.clone()]),
            None => self.channels(),
        };
        CallRoute {
            dials: channels.iter().map(|channel| channel.failed_dials()).collect(),
            avoid: channels.iter().map(|channel| AtomicBool::new(channel.is_demoted())).collect(),
            began: Instant::now(),
            channels,
            learner,
            named: named.is_some(),
            wait,
        }
    }

    /// Returns a connection for the next attempt, or every endpoint's failure.
    pub(crate) async fn pick(
        &self,
        route: &CallRoute,
    ) -> Result<(Arc<Channel>, Arc<Conn>), Vec<Failure>> {
        // With one connected endpoint, there is nothing to choose or to wait for.
        if let [channel] = &*route.channels
            && let ChannelView::Ready(conn) = channel.view()
        {
            return Ok((channel.clone(), conn));
        }
        let ticket = self.next.fetch_add(1, Ordering::Relaxed);
        let mut turn_ends = Instant::now() + STAGGER;
        loop {
            if self.shared.tasks.is_stopped() {
                return Err(Vec::new());
            }
            let changed = self.shared.changed.notified();
            let mut changed = std::pin::pin!(changed);
            changed.as_mut().enable();
            let wake = match self.try_pick(route, ticket, &mut turn_ends) {
                Step::Take(channel, conn) => return Ok((channel, conn)),
                Step::Fail => return Err(route.failures()),
                Step::Wait(until) => until,
            };
            match wake {
                Some(until) => tokio::select! {
                    () = changed => {}
                    () = sleep_until(until) => {}
                },
                None => changed.await,
            }
        }
    }

    fn try_pick(&self, route: &CallRoute, ticket: usize, turn_ends: &mut Instant) -> Step {
        let allowed = route.allowed();
        let now = Instant::now();
        let channels = route.channels.clone();
        let views: Vec<_> = allowed
            .iter()
            .filter_map(|at| channels.get(*at).map(|channel| (*at, channel, channel.view())))
            .collect();
        let mut candidates = Vec::with_capacity(views.len());
        for view in &views {
            match &view.2 {
                ChannelView::Failed { again, .. } if *again <= now => view.1.start(),
                ChannelView::Failed { .. }
                | ChannelView::Suspect(_)
                | ChannelView::Connecting { first: false } => {}
                ChannelView::New
                | ChannelView::Connecting { first: true }
                | ChannelView::Ready(_) => candidates.push(view),
            }
        }
        if let Some((_, channel, view)) = turn(&candidates, ticket).copied() {
            match view {
                ChannelView::Ready(conn) => return Step::Take((*channel).clone(), conn.clone()),
                ChannelView::New => channel.start(),
                _ => {}
            }
            if now < *turn_ends {
                return Step::Wait(Some(*turn_ends));
            }
            // The chosen endpoint is slow. Use a connected one, or dial the next.
            let ready: Vec<_> =
                candidates.iter().filter(|view| matches!(view.2, ChannelView::Ready(_))).collect();
            if let Some((_, channel, ChannelView::Ready(conn))) = turn(&ready, ticket) {
                return Step::Take((*channel).clone(), conn.clone());
            }
            if let Some((_, channel, _)) =
                candidates.iter().find(|view| matches!(view.2, ChannelView::New))
            {
                channel.start();
                *turn_ends = now + STAGGER;
                return Step::Wait(Some(*turn_ends));
            }
            // Poll, because no notification is sent when a first dial has taken so long that its
            // endpoint is no longer a candidate.
            return Step::Wait(Some(now + STAGGER));
        }
        self.pick_fallback(route, &views, now)
    }

    /// Chooses the next step when no endpoint is usable. Without `wait_for_ready` (`route.wait`),
    /// the call dials each endpoint once and then fails.
    fn pick_fallback(
        &self,
        route: &CallRoute,
        views: &[(usize, &Arc<Channel>, ChannelView)],
        now: Instant,
    ) -> Step {
        // No other endpoint is usable, so retry the endpoints on which this call has failed.
        if route.avoid.iter().any(|avoid| avoid.load(Ordering::Relaxed)) {
            route.avoid.iter().for_each(|avoid| avoid.store(false, Ordering::Relaxed));
            return Step::Wait(Some(now));
        }
        let mut soonest = None::<Instant>;
        let mut connecting = false;
        for (at, channel, view) in views {
            match view {
                // `try_pick` has just started this dial.
                ChannelView::Failed { again, .. } if *again <= now => connecting = true,
                ChannelView::Failed { again, at: failed } => {
                    let failed_during_call =
                        route.dials.get(*at).is_some_and(|d| channel.failed_dials() > *d)
                            || failed.is_some_and(|at| at + RECENT > route.began);
                    if !route.wait && !failed_during_call {
                        // The endpoint last failed before this call began, so dial it once more.
                        channel.start();
                        connecting = true;
                    }
                    soonest = Some(soonest.map_or(*again, |soonest| soonest.min(*again)));
                }
                ChannelView::Connecting { .. } => connecting = true,
                ChannelView::New | ChannelView::Ready(_) | ChannelView::Suspect(_) => {}
            }
        }
        if connecting {
            return Step::Wait(soonest);
        }
        // A connection that has stopped responding may recover, so try it instead of failing.
        for (_, channel, view) in views {
            if let ChannelView::Suspect(conn) = view {
                return Step::Take((*channel).clone(), conn.clone());
            }
        }
        if route.wait { Step::Wait(soonest) } else { Step::Fail }
    }
}

enum Step {
    Take(Arc<Channel>, Arc<Conn>),
    Fail,
    /// Wait until a channel changes state, or until the given time.
    Wait(Option<Instant>),
}

fn turn<T>(list: &[T], ticket: usize) -> Option<&T> {
    list.get(ticket.checked_rem(list.len())?)
}
