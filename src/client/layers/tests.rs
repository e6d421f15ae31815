//! Tests of each layer alone, over a scripted inner service.

use std::future::{pending, ready};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::net::TcpListener;
use tokio::time::{Instant, sleep};
use tower::{ServiceExt, service_fn};

use super::auth::{TokenAuth, TokenSource};
use super::call::{Authenticated, CallRequest, FailedAttempt, LayerError, Routed, TokenChoice};
use super::deadline::Deadline;
use super::retry::{Retry, backoff};
use super::round_robin::RoundRobin;
use crate::client::grpc::error::AttemptError;
use crate::client::grpc::method::UnaryRpc;
use crate::client::state::login::Token;
use crate::client::{Cause, Client, Code, Config, Error, Outcome, Status};
use crate::pb::etcdserverpb::{PutRequest, RangeRequest};

/// Never dialed.
const ENDPOINT: &str = "unix:member";
const TIMEOUT: Duration = Duration::from_secs(10);

fn client() -> Client {
    let config = Config { endpoints: vec![ENDPOINT.to_owned()], ..Config::default() };
    Client::new(config).unwrap().within(TIMEOUT)
}

fn request<R: UnaryRpc + Default>(client: &Client) -> CallRequest {
    let call = client.core.new_call(&client.options, R::default().method());
    CallRequest { call, token: TokenChoice::Current }
}

fn token(generation: u64) -> Token {
    Token { generation, ..Token::default() }
}

fn rejection(message: &str) -> FailedAttempt {
    let status = Status::new(Code::Unavailable, format!("etcdserver: {message}"));
    let error = AttemptError::Status(status);
    FailedAttempt { endpoint: ENDPOINT.to_owned(), peer: None, token: token(7), error }
}

/// Runs the retry layer over a server that always fails. Returns each attempt's token choice.
async fn retry_until_error(
    request: CallRequest,
    message: &'static str,
) -> (Error, Vec<TokenChoice>) {
    let attempts = Arc::new(Mutex::new(Vec::new()));
    let log = attempts.clone();
    let inner = service_fn(move |request: CallRequest| {
        log.lock().unwrap().push(request.token);
        ready(Err::<(), _>(LayerError::Attempt(Box::new(rejection(message)))))
    });
    let config = Arc::new(Config { max_attempts: 5, ..Config::default() });
    let error = Retry { inner, config, can_log_in: true }.oneshot(request).await.unwrap_err();
    (error, attempts.lock().unwrap().clone())
}

async fn time_out(request: CallRequest) -> Error {
    let inner = service_fn(|_: CallRequest| pending::<Result<(), Error>>());
    Deadline { inner }.oneshot(request).await.unwrap_err()
}

#[tokio::test(start_paused = true)]
async fn only_a_read_outlasts_its_deadline_while_data_arrives() {
    let client = client().while_receiving(TIMEOUT);
    let receive = async |request: CallRequest| {
        let began = Instant::now();
        let work = async {
            for _ in 0..5 {
                sleep(TIMEOUT / 2).await;
                request.call.received.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
            }
            pending::<()>().await;
        };
        assert_eq!(request.call.limit(work).await, None);
        began.elapsed()
    };
    assert_eq!(receive(request::<RangeRequest>(&client)).await, TIMEOUT * 5 / 2 + TIMEOUT);
    assert_eq!(receive(request::<PutRequest>(&client)).await, TIMEOUT);
}

#[tokio::test(start_paused = true)]
async fn deadline_outcome_depends_on_whether_the_write_was_sent() {
    let client = client();
    for (sent, outcome) in [(false, Outcome::NotApplied), (true, Outcome::Unknown)] {
        let request = request::<PutRequest>(&client);
        let sent_at = request.call.begin_attempt(&client.core.channel(ENDPOINT));
        if sent {
            sent_at.set(Instant::now()).unwrap();
        }
        assert_eq!(time_out(request).await.outcome(), outcome);
    }
}

#[tokio::test(start_paused = true)]
async fn deadline_during_a_retry_keeps_the_last_answer() {
    let client = client();
    for (retry_after, causes) in [(TIMEOUT - Duration::from_millis(1), 1), (TIMEOUT / 10, 2)] {
        let request = request::<RangeRequest>(&client);
        let failed = rejection("leader changed");
        request.call.end_attempt(&failed, Outcome::NotApplied);
        sleep(retry_after).await;
        request.call.begin_attempt(&client.core.channel(ENDPOINT)).set(Instant::now()).unwrap();
        let failures = time_out(request).await.failures();
        assert_eq!((failures.len(), &failures[0].cause), (causes, &failed.error.cause()));
        assert!(failures[1..].iter().all(|failure| matches!(failure.cause, Cause::Pending(_))));
    }
}

#[tokio::test(start_paused = true)]
async fn retry_repeats_reads_but_not_uncertain_writes() {
    let (error, tries) =
        retry_until_error(request::<RangeRequest>(&client()), "leader changed").await;
    assert_eq!((error.outcome(), tries.len()), (Outcome::NotApplied, 5));
    let (error, tries) =
        retry_until_error(request::<PutRequest>(&client()), "leader changed").await;
    assert_eq!((error.outcome(), tries.len()), (Outcome::Unknown, 1));
}

#[tokio::test(start_paused = true)]
async fn retry_asks_for_a_new_token_three_times() {
    let (_, tries) =
        retry_until_error(request::<PutRequest>(&client()), "invalid auth token").await;
    assert_eq!(tries.len(), 4);
    assert!(matches!(&tries[1], TokenChoice::NewerThan(old) if old.generation == 7));
}

#[tokio::test(start_paused = true)]
async fn retry_does_not_resend_a_write_just_before_the_deadline() {
    let request = request::<PutRequest>(&client().require_leader(true));
    sleep(TIMEOUT - Duration::from_millis(60)).await;
    let (error, tries) = retry_until_error(request, "no leader").await;
    assert!(matches!(error, Error::Deadline { outcome: Outcome::NotApplied, .. }), "{error}");
    assert_eq!(tries.len(), 1);
}

#[test]
fn backoff_applies_once_per_quorum_of_endpoints() {
    let config = Config::default();
    let waits = |count| (1..=6).map(|n| backoff(&config, n, count).is_some()).collect::<Vec<_>>();
    assert_eq!(waits(1), [true; 6]);
    assert_eq!(waits(3), [false, true, false, true, false, true]);
    let delay = backoff(&config, 2, 3).unwrap().as_micros();
    assert!((22_500..=27_500).contains(&delay), "{delay}");
}

#[tokio::test]
async fn auth_attaches_the_chosen_token() {
    #[derive(Clone)]
    struct Counter;

    impl TokenSource for Counter {
        async fn token(&self, rejected: Option<Token>, _: Option<Instant>) -> Result<Token, Error> {
            Ok(token(rejected.map_or(1, |old| old.generation + 1)))
        }
    }

    let inner = service_fn(|request: Authenticated| ready(Ok(request.token.generation)));
    for (token, expected) in [
        (TokenChoice::Current, 1),
        (TokenChoice::NewerThan(token(4)), 5),
        (TokenChoice::Fixed(token(4)), 4),
    ] {
        let request = CallRequest { token, ..request::<PutRequest>(&client()) };
        assert_eq!(TokenAuth { inner, tokens: Counter }.oneshot(request).await.unwrap(), expected);
    }
}

#[tokio::test]
async fn round_robin_alternates_between_endpoints() {
    let bind = || TcpListener::bind("127.0.0.1:0");
    let listeners = [bind().await.unwrap(), bind().await.unwrap()];
    let endpoints = listeners.iter().map(|socket| socket.local_addr().unwrap().to_string());
    let config = Config { endpoints: endpoints.collect(), patience: TIMEOUT, ..Config::default() };
    let client = Client::new(config).unwrap();
    let inner = service_fn(|request: Routed| ready(Ok(request.channel.endpoint.text.clone())));
    let layer = RoundRobin { inner, balancer: client.core.balancer.clone() };
    let pick = async |client: &Client| {
        let call = request::<RangeRequest>(client).call;
        layer.clone().oneshot(Authenticated { call, token: token(0) }).await.unwrap()
    };
    for endpoint in client.endpoints() {
        assert_eq!(pick(&client.at(&endpoint)).await, endpoint);
    }
    let (first, second, third) = (pick(&client).await, pick(&client).await, pick(&client).await);
    assert_ne!(first, second);
    assert_eq!(first, third);
}
