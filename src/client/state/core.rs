//! The state that all clones of a client share, and the stack of layers that runs their calls.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::future::BoxFuture;
use tokio::time::{Instant, sleep};
use tower::{ServiceBuilder, ServiceExt};

use super::balancer::EndpointBalancer;
use super::login::{Login, Token};
use super::tasks::Tasks;
use crate::client::Client;
use crate::client::builder::ClientBuilder;
use crate::client::choice::ClusterPin;
use crate::client::concurrency::keepalive::Keeper;
use crate::client::config::Config;
use crate::client::error::{ConfigError, Error, Failure};
use crate::client::grpc::duplex::{Duplex, PendingDuplex};
use crate::client::grpc::method::{self, DuplexRpc, RpcMethod, RpcShape, UnaryRpc};
use crate::client::grpc::stub::Stub;
use crate::client::layers::auth::TokenAuth;
use crate::client::layers::call::{CallRequest, ClientCall, TokenChoice};
use crate::client::layers::deadline::Deadline;
use crate::client::layers::invoke::{AnyReply, Invoke};
use crate::client::layers::member_check::{ClusterVote, MemberCheck};
use crate::client::layers::read_only::ReadOnly;
use crate::client::layers::retry::Retry;
use crate::client::layers::round_robin::RoundRobin;
use crate::client::layers::version_check::VersionCheck;
use crate::client::transport::channel::{Channel, Dialing};
use crate::client::transport::conn::ConnectionTimes;
use crate::client::transport::endpoint::Endpoint;
use crate::client::transport::tls::TlsCache;
use crate::client::watch::Hubs;
use crate::pb::redact::debug_only;

/// The timeout of the client's background calls: member syncs and learner checks.
const BACKGROUND_TIMEOUT: Duration = Duration::from_secs(5);

/// The state that a `Client` shares with its clones, which are called handles.
pub(in crate::client) struct Core {
    pub(in crate::client) config: Arc<Config>,
    pub(in crate::client) balancer: Arc<EndpointBalancer>,
    pub(in crate::client) login: Login,
    pub(in crate::client) pin: Arc<ClusterPin>,
    pub(in crate::client) detects_restores: bool,
    pub(in crate::client) read_only: Option<Arc<str>>,
    /// The ID of the member that must answer at an endpoint.
    pub(in crate::client) expected_members: BTreeMap<String, u64>,
    /// The channels created after startup, by [`Client::at`] or a change of the endpoint list.
    named: Mutex<Vec<Arc<Channel>>>,
    pub(in crate::client) hubs: Hubs,
    pub(in crate::client) keeper: Keeper,
    /// Whether the member sync task is running.
    sync_started: AtomicBool,
}

// A program logs this with each `Client`, so it omits the state of the connections.
debug_only!(Core: config);

/// The settings of one handle.
#[derive(Debug, Clone, Default)]
pub(in crate::client) struct HandleOptions {
    /// The deadline for all calls made through this handle.
    pub(in crate::client) deadline: Option<Instant>,
    /// The timeout of each call.
    pub(in crate::client) timeout: Option<Duration>,
    /// A read of keys may pass its deadline until its reply has been silent for this long.
    pub(in crate::client) max_silence: Option<Duration>,
    /// The only endpoint to call. `None` balances calls over all endpoints.
    pub(in crate::client) endpoint: Option<Arc<Channel>>,
    /// Selects the stream that this handle's watches use.
    pub(in crate::client) watch_stream: u32,
    pub(in crate::client) require_leader: Option<bool>,
    pub(in crate::client) wait_for_ready: Option<bool>,
    pub(in crate::client) is_part_of_vote: bool,
}

impl Core {
    pub(in crate::client) fn new(builder: ClientBuilder) -> Result<Arc<Self>, ConfigError> {
        let ClientBuilder {
            mut config,
            proxy,
            pem,
            checks_members,
            detects_restores,
            pin,
            read_only,
            routes,
            expected_members,
        } = builder;
        let pin =
            if checks_members { pin.unwrap_or_else(ClusterPin::logging) } else { Arc::default() };
        let texts = config.endpoints.iter().map(|text| text.trim()).filter(|text| !text.is_empty());
        let mut endpoints: Vec<Endpoint> = Vec::new();
        for text in texts {
            if !endpoints.iter().any(|endpoint| endpoint.text == text) {
                endpoints.push(Endpoint::parse(text, config.tls.is_set()));
                // If the first endpoint uses TLS, endpoints without a scheme use it too, so that a
                // failover does not downgrade to plaintext.
                config.tls.required |= endpoints[0].tls;
            }
        }
        if endpoints.is_empty() {
            return Err(ConfigError::NoEndpoints);
        }
        let login = Login::new(&config.identity, config.login_timeout)?;
        let trust = TlsCache::with_pem(config.tls.clone(), pem);
        if endpoints.iter().any(|endpoint| endpoint.tls) {
            // Report a bad file once, instead of as the failure of every endpoint.
            trust.settings()?;
        }
        let shared = Arc::new(Dialing {
            trust,
            routes,
            credentials: config.identity.clone(),
            proxy,
            times: ConnectionTimes {
                connect: config.connect_timeout,
                patience: config.patience,
                keepalive: config.keepalive,
            },
            changed: tokio::sync::Notify::new(),
            tasks: Tasks::default(),
            last_loss: Mutex::default(),
        });
        let channels = endpoints.into_iter().map(|e| Channel::new(e, shared.clone())).collect();
        let balancer = Arc::new(EndpointBalancer::new(channels, shared));
        Ok(Arc::new(Self {
            config: Arc::new(config),
            balancer,
            login,
            pin,
            detects_restores,
            read_only,
            expected_members,
            named: Mutex::new(Vec::new()),
            hubs: Hubs::default(),
            keeper: Keeper::default(),
            sync_started: AtomicBool::new(false),
        }))
    }

    /// Returns the channel of an endpoint, creating it if necessary.
    pub(in crate::client) fn channel(&self, text: &str) -> Arc<Channel> {
        let text = text.trim();
        let find = |list: &[Arc<Channel>]| list.iter().find(|c| c.endpoint.text == text).cloned();
        if let Some(channel) = find(&self.balancer.channels()) {
            return channel;
        }
        let mut named = self.named.lock().expect("no panic while it is held");
        if let Some(channel) = find(&named) {
            return channel;
        }
        let endpoint = Endpoint::parse(text, self.config.tls.is_set());
        let channel = Channel::new(endpoint, self.balancer.shared.clone());
        named.push(channel.clone());
        channel
    }

    /// Replaces the endpoint list. Endpoints in both lists keep their connections.
    pub(in crate::client) fn set_endpoints(&self, texts: &[String]) {
        let mut channels: Vec<Arc<Channel>> = Vec::new();
        for text in texts {
            let channel = self.channel(text);
            if !channels.iter().any(|known| Arc::ptr_eq(known, &channel)) {
                channels.push(channel);
            }
        }
        if !channels.is_empty() {
            self.balancer.replace(channels);
        }
    }

    /// Makes a unary call. Returns the reply and the endpoint that sent it.
    pub(in crate::client) async fn unary<R: UnaryRpc>(
        self: &Arc<Self>,
        options: &HandleOptions,
        message: R,
        token: TokenChoice,
    ) -> Result<(R::Reply, Arc<Channel>), Error> {
        let size = message.encoded_len();
        let limit = self.config.max_request;
        if size > limit {
            return Err(Error::RequestTooLarge { size, limit });
        }
        let call = self.new_call(options, message.method());
        let attempt = move |stub: Stub| {
            let response = R::invoke(&stub, message.clone());
            async move { Ok((response.await?.into_inner(), stub.channel)) }
        };
        self.execute(CallRequest { call, token }, attempt).await
    }

    /// Opens a bidirectional stream that has failed `breaks` times in a row, after a backoff of at
    /// most `max_delay`. If `rejected` holds a token that the server rejected, the
    /// stream uses a newer token.
    pub(in crate::client) fn open_duplex<R: DuplexRpc>(
        self: Arc<Self>,
        breaks: u32,
        max_delay: Duration,
        rejected: Option<Token>,
        options: HandleOptions,
    ) -> PendingDuplex<R> {
        let delay = reopen_delay(breaks, max_delay);
        if !delay.is_zero() {
            let delay_seconds = delay.as_secs_f64();
            tracing::debug!(method = R::METHOD.path, delay_seconds, "reopening stream");
        }
        Box::pin(async move {
            sleep(delay).await;
            let call = self.new_call(&options, R::METHOD);
            let token = rejected.map_or(TokenChoice::Current, TokenChoice::NewerThan);
            let attempt = |stub| std::future::ready(Ok(Duplex::new(stub)));
            self.execute(CallRequest { call, token }, attempt).await
        })
    }

    /// Builds a call from a handle's options and the configuration. The timeout starts now.
    pub(in crate::client) fn new_call(
        &self,
        options: &HandleOptions,
        method: RpcMethod,
    ) -> Arc<ClientCall> {
        let started = Instant::now();
        let timeout = match (options.timeout, options.deadline, method.shape) {
            (None, None, RpcShape::Unary) => self.config.call_timeout,
            (timeout, ..) => timeout,
        };
        let deadline =
            [timeout.map(|time| started + time), options.deadline].into_iter().flatten().min();
        let require_leader = match options.require_leader {
            // `method.leader` is false for a serializable read, which works without a leader. The
            // handle's option still applies to such a read, but `Config::require_leader` does not.
            Some(required) => {
                required
                    && (method.leader
                        || matches!(method.path, method::RANGE | method::RANGE_STREAM))
            }
            None => method.leader && self.requires_leader(),
        };
        let wait = options.wait_for_ready.unwrap_or(self.config.wait_for_ready);
        let route = self.balancer.route(options.endpoint.as_ref(), method.learner, wait);
        let mut call = ClientCall::new(method, route, require_leader, started, deadline);
        call.is_part_of_vote = options.is_part_of_vote;
        if method.reads_keys() {
            call.max_silence = options.max_silence;
        }
        Arc::new(call)
    }

    fn requires_leader(&self) -> bool {
        // By default, require a leader only if the call can move to another endpoint. A single
        // member may still find a leader in time.
        self.config.require_leader || self.pin.is_enabled() && self.balancer.channels().len() > 1
    }

    /// Passes a request through the layers, which run `attempt` once per attempt.
    pub(in crate::client) async fn execute<T, F>(
        self: &Arc<Self>,
        request: CallRequest,
        attempt: impl Fn(Stub) -> F + Send + Sync + 'static,
    ) -> Result<T, Error>
    where
        T: Send + 'static,
        F: Future<Output = Result<T, tonic::Status>> + Send + 'static,
    {
        self.open_for_calls()?;
        let reply = self.run_layers(request, Invoke::new(self.config.max_reply, attempt)).await?;
        Ok(*reply.downcast().expect("the layers return the reply of `attempt`"))
    }

    fn run_layers(
        self: &Arc<Self>,
        request: CallRequest,
        invoke: Invoke,
    ) -> BoxFuture<'static, Result<AnyReply, Error>> {
        self.recheck_learners();
        self.start_member_sync();
        let can_log_in = self.login.can_log_in();
        let stack = ServiceBuilder::new()
            .layer_fn(|inner| ReadOnly { inner, source: self.read_only.clone() })
            .layer_fn(|inner| Deadline { inner })
            .layer_fn(|inner| Retry { inner, config: self.config.clone(), can_log_in })
            .layer_fn(|inner| ClusterVote { inner, core: self.clone() })
            .layer_fn(|inner| TokenAuth { inner, tokens: self.clone() })
            .layer_fn(|inner| RoundRobin { inner, balancer: self.balancer.clone() })
            .layer_fn(|inner| MemberCheck { inner, core: self.clone() })
            .layer_fn(|inner| VersionCheck { inner, core: self.clone() })
            .service(invoke);
        Box::pin(stack.oneshot(request))
    }

    /// Asks known learners in the background whether they have been promoted.
    fn recheck_learners(self: &Arc<Self>) {
        for channel in self.balancer.channels().iter().filter(|channel| channel.learner_check_due())
        {
            let core = Arc::downgrade(self);
            let channel = channel.clone();
            self.balancer.shared.tasks.spawn(async move {
                let Some(core) = core.upgrade() else { return };
                let options =
                    HandleOptions { endpoint: Some(channel.clone()), ..HandleOptions::default() };
                let client = Client { core, options }.within(BACKGROUND_TIMEOUT);
                if let Ok(status) = client.status().await {
                    channel.set_learner(status.is_learner);
                }
            });
        }
    }

    /// Starts the [`Config::auto_sync`] task, unless it is already running.
    fn start_member_sync(self: &Arc<Self>) {
        let Some(interval) = self.config.auto_sync else { return };
        if self.sync_started.swap(true, Ordering::Relaxed) {
            return;
        }
        let core = Arc::downgrade(self);
        self.balancer.shared.tasks.spawn(async move {
            loop {
                sleep(interval).await;
                let Some(core) = core.upgrade() else { return };
                let client = Client { core, options: HandleOptions::default() };
                // Like clientv3, keep the old list if the lookup fails.
                let _ = client.within(BACKGROUND_TIMEOUT).sync_members().await;
            }
        });
    }

    pub(in crate::client) fn open_for_calls(&self) -> Result<(), Error> {
        if self.balancer.shared.tasks.is_stopped() { Err(Error::Closed) } else { Ok(()) }
    }

    /// Records that a learner rejected a stream. Returns whether `options` allow no other member.
    pub(in crate::client) fn note_learner(
        &self,
        channel: &Channel,
        options: &HandleOptions,
    ) -> bool {
        channel.set_learner(true);
        self.balancer.route(options.endpoint.as_ref(), false, false).has_only_learners()
    }

    /// Returns the current failure of each endpoint that `options` allow.
    pub(in crate::client) fn channel_failures(&self, options: &HandleOptions) -> Vec<Failure> {
        self.balancer.route(options.endpoint.as_ref(), true, true).failures()
    }
}

impl Drop for Core {
    /// Aborts the background tasks. The tasks and the task set refer to each other, so neither
    /// would be dropped otherwise.
    fn drop(&mut self) {
        self.balancer.shared.tasks.stop();
    }
}

/// Returns zero after the first failure, and then a growing delay with jitter.
fn reopen_delay(breaks: u32, max_delay: Duration) -> Duration {
    if breaks < 2 {
        return Duration::ZERO;
    }
    let grown = Duration::from_secs_f64(0.01 * 1.5f64.powi(breaks.min(40).cast_signed() - 2));
    grown.min(max_delay).mul_f64(0.5 + 0.5 * fastrand::f64())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_without_an_endpoint_is_refused() {
        let config = Config { endpoints: vec![" ".to_owned()], ..Config::default() };
        assert_eq!(Core::new(Client::builder(config)).unwrap_err(), ConfigError::NoEndpoints);
    }
}
