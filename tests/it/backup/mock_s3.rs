//! A small S3 service on loopback, which imitates one provider's rule at a time.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use http::request::Parts;
use http::{Method, Response};
use http_body_util::{BodyExt, Full};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use tokio::net::TcpListener;

use super::harness::Setup;

/// A status, and `CODE` or `CODE: MESSAGE`. An empty code imitates a proxy.
pub(super) type Refusal = Option<(u16, &'static str)>;
type Rule = Box<dyn FnMut(&Parts) -> Refusal + Send>;

#[derive(Default)]
struct State {
    objects: BTreeMap<String, Bytes>,
    /// The parts of each upload in progress. They arrive in order.
    uploads: BTreeMap<String, Vec<u8>>,
    rule: Option<Rule>,
    requests: Vec<String>,
}

/// Serves the bucket `bucket`. In the scripts of the `Setup`, `$B` and `once` use a location in it.
pub(super) struct MockS3(Arc<Mutex<State>>);

impl MockS3 {
    pub(super) fn start(setup: &mut Setup) -> Self {
        let listener = setup.runtime.block_on(TcpListener::bind("127.0.0.1:0")).unwrap();
        setup.exports += &format!(
            "export AWS_ACCESS_KEY_ID=test-key-id AWS_SECRET_ACCESS_KEY=test-key-secret
             export AWS_ENDPOINT_URL=http://{} B=s3://bucket/etcd
             once() {{ ekctl backup run $B --once \"$@\"; }}\n",
            listener.local_addr().unwrap()
        );
        let state = Arc::<Mutex<State>>::default();
        setup.runtime.spawn(serve(listener, state.clone()));
        Self(state)
    }

    /// Lets `rule` refuse each later request.
    pub(super) fn set_rule(&self, rule: impl FnMut(&Parts) -> Refusal + Send + 'static) {
        self.0.lock().unwrap().rule = Some(Box::new(rule));
    }

    /// Imitates a service that answers for a folder as if it were an empty object.
    pub(super) fn add_empty_object(&self, key: &str) {
        self.add_object(key, Vec::new());
    }

    pub(super) fn add_object(&self, key: &str, content: Vec<u8>) {
        self.0.lock().unwrap().objects.insert(key.to_owned(), content.into());
    }

    pub(super) fn objects(&self) -> BTreeMap<String, Bytes> {
        self.0.lock().unwrap().objects.clone()
    }

    /// Returns the requests since the last call.
    pub(super) fn take_requests(&self) -> Vec<String> {
        std::mem::take(&mut self.0.lock().unwrap().requests)
    }
}

async fn serve(listener: TcpListener, state: Arc<Mutex<State>>) {
    while let Ok((stream, _)) = listener.accept().await {
        let state = state.clone();
        let service = service_fn(move |request: http::Request<hyper::body::Incoming>| {
            let state = state.clone();
            async move {
                let (head, body) = request.into_parts();
                let body = body.collect().await.unwrap().to_bytes();
                let (status, mut body) = state.lock().unwrap().answer(&head, body);
                let mut response = Response::builder()
                    .status(status)
                    .header("etag", "\"1\"")
                    .header("location", "/redirected")
                    .header("x-amz-bucket-region", "basement-1")
                    .header("last-modified", "Wed, 01 Jan 2025 00:00:00 GMT");
                if status == 200 && head.headers.get("range").is_some_and(|it| it == "bytes=0-0") {
                    let range = format!("bytes 0-0/{}", body.len());
                    response = response.status(206).header("content-range", range);
                    body.truncate(1);
                }
                Ok::<_, Infallible>(response.body(Full::new(body)).unwrap())
            }
        });
        tokio::spawn(http1::Builder::new().serve_connection(TokioIo::new(stream), service));
    }
}

/// The tests use no other escaped characters than these.
fn unescape(text: &str) -> String {
    text.replace("%2F", "/").replace("%C3%A9", "é").replace("%7E", "~")
}

/// Returns a query parameter.
pub(super) fn parameter(request: &Parts, name: &str) -> Option<String> {
    let pairs = request.uri.query()?.split('&');
    let mut pairs = pairs.map(|pair| pair.split_once('=').unwrap_or((pair, "")));
    pairs.find(|(key, _)| *key == name).map(|(_, value)| unescape(value))
}

fn xml(text: String) -> (u16, Bytes) {
    (200, text.into())
}

fn refuse(status: u16, text: &str) -> (u16, Bytes) {
    let (code, message) = text.split_once(": ").unwrap_or((text, ""));
    (status, format!("<Error><Code>{code}</Code><Message>{message}</Message></Error>").into())
}

impl State {
    fn answer(&mut self, request: &Parts, body: Bytes) -> (u16, Bytes) {
        self.requests.push(format!("{} {}", request.method, request.uri));
        if let Some((status, text)) = self.rule.as_mut().and_then(|rule| rule(request)) {
            return refuse(status, text);
        }
        let key = unescape(request.uri.path().strip_prefix("/bucket/").unwrap_or_default());
        let has = |name| parameter(request, name).is_some();
        match request.method {
            Method::GET if has("list-type") => self.list(request),
            Method::GET => match self.objects.get(&key) {
                Some(content) => (200, content.clone()),
                None => refuse(404, "NoSuchKey"),
            },
            _ if has("uploads") || has("uploadId") => self.upload(request, key, &body),
            Method::PUT => {
                if request.headers.contains_key("if-none-match") && self.objects.contains_key(&key)
                {
                    return refuse(412, "PreconditionFailed");
                }
                self.objects.insert(key, body);
                (200, Bytes::new())
            }
            Method::DELETE => match self.objects.remove(&key) {
                Some(_) => (204, Bytes::new()),
                None => refuse(404, "NoSuchKey"),
            },
            _ => {
                let mut reply = String::new();
                for rest in str::from_utf8(&body).unwrap().split("<Key>").skip(1) {
                    let (key, _) = rest.split_once('<').unwrap();
                    self.objects.remove(key);
                    reply += &format!("<Deleted><Key>{key}</Key></Deleted>");
                }
                xml(format!("<DeleteResult>{reply}</DeleteResult>"))
            }
        }
    }

    fn upload(&mut self, request: &Parts, key: String, body: &[u8]) -> (u16, Bytes) {
        if request.method == Method::PUT {
            self.uploads.entry(key).or_default().extend_from_slice(body);
        } else if let Some(content) = self.uploads.remove(&key)
            && request.method == Method::POST
        {
            self.objects.insert(key, content.into());
        }
        xml("<Result><UploadId>1</UploadId><ETag>1</ETag></Result>".to_owned())
    }

    fn list(&self, request: &Parts) -> (u16, Bytes) {
        let prefix = parameter(request, "prefix").unwrap_or_default();
        let mut entries = BTreeSet::new();
        for (key, content) in &self.objects {
            let Some(rest) = key.strip_prefix(&prefix) else { continue };
            entries.insert(match rest.split_once('/') {
                Some((name, _)) if parameter(request, "delimiter").is_some() => {
                    format!("<CommonPrefixes><Prefix>{prefix}{name}/</Prefix></CommonPrefixes>")
                }
                _ => format!(
                    "<Contents><Key>{key}</Key><Size>{}</Size>\
                     <LastModified>2025-01-01T00:00:00Z</LastModified></Contents>",
                    content.len()
                ),
            });
        }
        xml(format!("<ListBucketResult>{}</ListBucketResult>", String::from_iter(entries)))
    }
}
