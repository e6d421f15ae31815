//! The gRPC layer, tested with a raw HTTP/2 client. Invalid requests must get the same responses as
//! from grpc-go.

use std::collections::VecDeque;
use std::io::{Read as _, Write as _};
use std::net::SocketAddr;
use std::rc::Rc;
use std::time::Duration;

use bytes::Bytes;
use etcdkit::client::Code;
use etcdkit::pb::etcdserverpb::{PutRequest, PutResponse, RangeRequest, ResponseHeader};
use etcdkit::testing::server::grpc::{
    Admit, Encoded, Incoming, MethodTable, Outgoing, PingAcks, ResponseBody, Served, ServerCall,
    TransportLimits, TransportStop, connection,
};
use etcdkit::testing::server::{Refused, texts};
use http::Response;
use prost::Message;
use tokio::sync::Semaphore;

use crate::server::gateway::http_client::bounded;
use crate::support::in_memory::InMemoryServer;
use crate::support::runtime::block_on;
use crate::support::wire::{GRPC, call, connect, finish, framed, raw, request, send};

/// State of the handlers below.
struct Echo;

impl Admit for Echo {
    fn admit(&self, call: &ServerCall) -> Result<(), Refused> {
        match call.metadata(&http::HeaderName::from_static("hasleader")) {
            Some(b"true") => Err(texts::NO_LEADER),
            _ => Ok(()),
        }
    }

    fn answered(&self, _: &'static str, _: Code) {}
}

fn response(revision: i64) -> PutResponse {
    let header = Some(ResponseHeader { revision, ..ResponseHeader::default() });
    PutResponse { header, prev_kv: None }
}

/// Returns the value's length as the revision. Some keys make it fail or hang.
async fn put(_: Rc<Echo>, _: ServerCall, request: PutRequest) -> Result<PutResponse, Refused> {
    if request.key.is_empty() {
        return Err(texts::EMPTY_KEY);
    }
    if request.key == "odd" {
        return Err(Refused::unknown("100% é"));
    }
    if request.key == "never" {
        std::future::pending::<()>().await;
    }
    Ok(response(request.value.len() as i64))
}

/// Returns the lease ID as the revision, in a pre-encoded reply.
async fn pre_encoded(_: Rc<Echo>, _: ServerCall, request: PutRequest) -> Result<Encoded, Refused> {
    let mut reply = Encoded::default();
    response(request.lease).encode_raw(reply.fields());
    Ok(reply)
}

/// Streams `limit` replies. It then fails if the request has a revision.
async fn count(
    _: Rc<Echo>,
    _: ServerCall,
    request: RangeRequest,
    out: Outgoing<PutResponse>,
) -> Result<(), Refused> {
    for at in 0..request.limit {
        if out.send(response(at)).await.is_err() {
            return Ok(());
        }
    }
    if request.revision == 0 { Ok(()) } else { Err(texts::COMPACTED) }
}

/// Replies to each request, and sends a final reply after the client closes its side.
async fn echo(
    _: Rc<Echo>,
    _: ServerCall,
    mut requests: Incoming<PutRequest>,
    out: Outgoing<PutResponse>,
) -> Result<(), Refused> {
    while let Some(request) = requests.next().await? {
        if out.send(response(request.lease)).await.is_err() {
            return Ok(());
        }
    }
    let _ = out.push(&response(-1));
    Ok(())
}

/// Gets a permit for each handler below that has ended.
static ENDED: [Semaphore; 2] = [const { Semaphore::const_new(0) }; 2];

/// Streams replies until one waits too long for the client, as a snapshot download does.
async fn impatient(
    _: Rc<Echo>,
    _: ServerCall,
    _: (),
    out: Outgoing<PutRequest>,
) -> Result<(), Refused> {
    let send = || out.send(put_request("k", 10_000));
    while let Ok(Ok(())) = tokio::time::timeout(Duration::from_millis(200), send()).await {}
    ENDED[0].add_permits(1);
    Ok(())
}

/// Streams replies until it is dropped.
async fn endless(
    _: Rc<Echo>,
    _: ServerCall,
    _: Incoming<()>,
    out: Outgoing<PutRequest>,
) -> Result<(), Refused> {
    struct OnDrop;
    impl Drop for OnDrop {
        fn drop(&mut self) {
            ENDED[1].add_permits(1);
        }
    }
    let _on_drop = OnDrop;
    while out.send(put_request("k", 10_000)).await.is_ok() {}
    Ok(())
}

async fn plain(
    _: Rc<Echo>,
    request: hyper::Request<hyper::body::Incoming>,
) -> Response<ResponseBody> {
    Response::new(ResponseBody::plain(format!("plain {}", request.uri().path())))
}

fn table() -> MethodTable<Echo> {
    MethodTable::new(plain)
        .unary("/test.Echo/Put", put)
        .unary("/test.Echo/PreEncoded", pre_encoded)
        .server_stream("/test.Echo/Count", count)
        .server_stream("/test.Echo/Impatient", impatient)
        .bidi("/test.Echo/Echo", echo)
        .bidi("/test.Echo/Endless", endless)
}

/// Serves [`table`] on its own thread, until it is dropped.
struct EchoServer {
    address: SocketAddr,
    stop: tokio::sync::mpsc::UnboundedSender<()>,
}

fn start(limits: TransportLimits) -> EchoServer {
    let socket = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    socket.set_nonblocking(true).unwrap();
    let address = socket.local_addr().unwrap();
    let (stop, mut stops) = tokio::sync::mpsc::unbounded_channel();
    std::thread::spawn(move || {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        tokio::task::LocalSet::new().block_on(&runtime, async move {
            let listener = tokio::net::TcpListener::from_std(socket).unwrap();
            let stop = TransportStop::default();
            let (table, state, answers) = (table(), Rc::new(Echo), PingAcks::default());
            let served = Rc::new(Served { table, state, limits, stop: stop.clone(), answers });
            loop {
                tokio::select! {
                    accepted = listener.accept() => {
                        let (stream, peer) = accepted.unwrap();
                        tokio::task::spawn_local(connection(Rc::clone(&served), stream, Some(peer)));
                    }
                    message = stops.recv() => match message {
                        Some(()) => stop.begin(texts::STOPPED),
                        // The test is over.
                        None => return,
                    },
                }
            }
        });
    });
    EchoServer { address, stop }
}

fn put_request(key: &str, value: usize) -> PutRequest {
    PutRequest {
        key: Bytes::copy_from_slice(key.as_bytes()),
        value: vec![b'v'; value].into(),
        ..PutRequest::default()
    }
}

#[tokio::test]
async fn unary_call_gets_one_message_and_trailers() {
    let server = start(TransportLimits::default());
    let sender = connect(server.address).await;
    let answer = call(&sender, "/test.Echo/Put", framed(&put_request("k", 1000))).await;
    assert_eq!((answer.http, answer.revisions()), (200, vec![1000]));
    assert_eq!(answer.status(), ("0".into(), String::new(), false));
    let names: Vec<_> = answer.headers.keys().chain(answer.trailers.keys()).collect();
    assert_eq!(names, ["content-type", "grpc-status"], "the server adds no other headers");
    let with_lease = PutRequest { lease: 300, ..put_request("k", 0) };
    let answer = call(&sender, "/test.Echo/PreEncoded", framed(&with_lease)).await;
    assert_eq!((answer.revisions(), answer.status().0.as_str()), (vec![300], "0"));
    // An empty request message is valid.
    let answer = call(&sender, "/test.Echo/PreEncoded", framed(&PutRequest::default())).await;
    assert_eq!(answer.revisions(), [0]);
}

#[tokio::test]
async fn rejections_are_sent_in_the_headers() {
    let server = start(TransportLimits { receive: 100, ..TransportLimits::default() });
    let sender = connect(server.address).await;
    let put = |body| call(&sender, "/test.Echo/Put", body);
    put(framed(&put_request("", 0)))
        .await
        .assert_rejected(Code::InvalidArgument, &texts::EMPTY_KEY.text);
    put(framed(&put_request("odd", 0))).await.assert_rejected(Code::Unknown, "100%25 %C3%A9");
    let too_large = "grpc: received message larger than max (205 vs. 100)";
    put(framed(&put_request("k", 199))).await.assert_rejected(Code::ResourceExhausted, too_large);
    put(raw(0, b"\x0a\x05ab")).await.assert_rejected(
        Code::Internal,
        "grpc: error unmarshalling request: proto: cannot parse invalid wire-format data",
    );
    put(raw(1, b"")).await.assert_rejected(
        Code::Internal,
        "grpc: compressed flag set with identity or empty encoding",
    );
    put(raw(7, b""))
        .await
        .assert_rejected(Code::Internal, "grpc: received unexpected payload format 7");
    put(vec![0, 0, 0]).await.assert_rejected(Code::Unknown, "EOF");
    put(Vec::new()).await.assert_rejected(Code::Unknown, "EOF");
    put(vec![0, 0, 0, 0, 9, 1]).await.assert_rejected(Code::Unknown, "unexpected EOF");
    for (path, text) in [
        ("/foo.Bar/Baz", "unknown service foo.Bar"),
        ("/test.Echo/Nope", "unknown method Nope for service test.Echo"),
        ("/test.Echo/Put?x", "unknown method Put?x for service test.Echo"),
        ("/test.echo/Put", "unknown service test.echo"),
        ("/foo", "malformed method name: \"/foo\""),
    ] {
        call(&sender, path, Vec::new()).await.assert_rejected(Code::Unimplemented, text);
    }
}

#[tokio::test]
async fn non_grpc_requests_are_rejected() {
    let server = start(TransportLimits::default());
    let sender = connect(server.address).await;
    let path = "/test.Echo/Put";
    let body = || framed(&put_request("k", 3));
    let answer = send(&sender, path, "POST", &[("content-type", "text/html")], body()).await;
    answer
        .assert_rejected(Code::InvalidArgument, "invalid gRPC request content-type \"text/html\"");
    assert_eq!(
        (answer.http, &answer.headers["content-type"]),
        (415, &"application/grpc".parse().unwrap())
    );
    let answer = send(&sender, path, "GET", &[GRPC], body()).await;
    answer.assert_rejected(
        Code::Internal,
        "Received a HEADERS frame with :method \"GET\" which should be POST",
    );
    assert_eq!(answer.http, 405);
    let answer = send(&sender, path, "POST", &[GRPC, ("grpc-timeout", "5x")], body()).await;
    answer.assert_rejected(
        Code::Internal,
        "malformed grpc-timeout: transport: timeout unit is not recognized: \"5x\"",
    );
    assert_eq!(answer.http, 400);
    let any = ("content-type", "application/grpc+anything");
    let answer = send(&sender, path, "POST", &[any], body()).await;
    assert_eq!(
        (answer.revisions(), &answer.headers["content-type"]),
        (vec![3], &any.1.parse().unwrap())
    );
}

#[tokio::test]
async fn metadata_timeouts_and_encodings_are_honored() {
    let server = start(TransportLimits { receive: 1000, ..TransportLimits::default() });
    let sender = connect(server.address).await;
    let put = |extra: (&'static str, &'static str), body: Vec<u8>| {
        let sender = sender.clone();
        async move { send(&sender, "/test.Echo/Put", "POST", &[GRPC, extra], body).await }
    };
    let plain = || framed(&put_request("k", 3));
    let answer = put(("hasleader", "true"), plain()).await;
    answer.assert_rejected(Code::Unavailable, "etcdserver: no leader");
    assert_eq!(put(("hasleader", "TRUE"), plain()).await.revisions(), [3]);
    let late = "context deadline exceeded";
    put(("grpc-timeout", "0S"), plain()).await.assert_rejected(Code::DeadlineExceeded, late);
    put(("grpc-timeout", "1n"), plain()).await.assert_rejected(Code::DeadlineExceeded, late);
    assert_eq!(put(("any-bin", "YQ=="), plain()).await.revisions(), [3]);
    let answer = put(("any-bin", "Y!=="), plain()).await;
    answer.assert_rejected(
        Code::Internal,
        "malformed binary metadata \"Y!==\" in header \"any-bin\": illegal base64 data at input byte 1",
    );
    assert_eq!(answer.http, 400);
    let never = framed(&put_request("never", 0));
    put(("grpc-timeout", "10m"), never).await.assert_rejected(Code::DeadlineExceeded, late);
    assert_eq!(put(("grpc-timeout", "1H"), plain()).await.revisions(), [3]);
    put(("grpc-encoding", "snappy"), plain()).await.assert_rejected(
        Code::Unimplemented,
        "grpc: Decompressor is not installed for grpc-encoding \"snappy\"",
    );
    let zipped = |message: &PutRequest| {
        let mut writer = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        writer.write_all(&message.encode_to_vec()).unwrap();
        raw(1, &writer.finish().unwrap())
    };
    let answer = put(("grpc-encoding", "gzip"), zipped(&put_request("k", 700))).await;
    assert_eq!((answer.revisions(), answer.data[0]), (vec![700], 1));
    assert_eq!(answer.headers["grpc-encoding"], "gzip");
    assert_eq!(put(("grpc-encoding", "gzip"), plain()).await.revisions(), [3]);
    let whole = zipped(&put_request("k", 700));
    let cut = raw(1, &whole[5..whole.len() - 3]);
    put(("grpc-encoding", "gzip"), cut)
        .await
        .assert_rejected(Code::Internal, "grpc: failed to read decompressed data: unexpected EOF");
    put(("grpc-encoding", "gzip"), zipped(&put_request("k", 100_000))).await.assert_rejected(
        Code::ResourceExhausted,
        "grpc: received message after decompression larger than max 1000",
    );
}

#[tokio::test]
async fn second_message_of_a_unary_call_is_ignored() {
    let server = start(TransportLimits::default());
    let sender = connect(server.address).await;
    let twice = [framed(&put_request("k", 1)), framed(&put_request("", 2))].concat();
    assert_eq!(call(&sender, "/test.Echo/Put", twice).await.revisions(), [1]);
    // A message may arrive one byte at a time.
    let mut own = sender.clone().ready().await.unwrap();
    let (answer, mut body) =
        own.send_request(request("/test.Echo/Put", "POST", &[GRPC]), false).unwrap();
    for byte in framed(&put_request("k", 20)) {
        body.send_data(vec![byte].into(), false).unwrap();
        tokio::task::yield_now().await;
    }
    let answer = finish(answer).await;
    assert_eq!(answer.revisions(), [20], "the reply does not wait for the end of the stream");
}

#[tokio::test]
async fn reply_stream_ends_with_its_status() {
    let server = start(TransportLimits::default());
    let sender = connect(server.address).await;
    let count = |limit, revision| {
        let request = framed(&RangeRequest { limit, revision, ..RangeRequest::default() });
        call(&sender, "/test.Echo/Count", request)
    };
    let answer = count(100_000, 0).await;
    assert_eq!(answer.revisions(), (0..100_000).collect::<Vec<_>>());
    assert_eq!(answer.status(), ("0".into(), String::new(), false));
    let answer = count(3, 5).await;
    assert_eq!(answer.revisions(), [0, 1, 2]);
    assert_eq!(answer.status(), ("11".into(), texts::COMPACTED.text.into_owned(), false));
    count(0, 5).await.assert_rejected(Code::OutOfRange, &texts::COMPACTED.text);
    let answer = count(0, 0).await;
    assert_eq!((answer.status(), answer.data.len()), (("0".into(), String::new(), true), 0));
    let one = framed(&RangeRequest::default());
    for (body, what) in [
        (Vec::new(), "no request message from"),
        ([&one[..], &one[..]].concat(), "multiple request messages for"),
    ] {
        let text = format!("cardinality violation: received {what} non-client-streaming RPC");
        call(&sender, "/test.Echo/Count", body).await.assert_rejected(Code::Internal, &text);
    }
    let broken = call(&sender, "/test.Echo/Count", raw(0, b"\x0a\x05ab")).await;
    broken.assert_rejected(
        Code::Internal,
        "grpc: failed to unmarshal the received message: proto: cannot parse invalid wire-format data",
    );
}

#[tokio::test]
async fn bidirectional_stream_runs_until_the_server_stops() {
    let server = start(TransportLimits::default());
    let mut sender = connect(server.address).await;
    let (answer, mut body) =
        sender.send_request(request("/test.Echo/Echo", "POST", &[GRPC]), false).unwrap();
    let of = |lease| Bytes::from(framed(&PutRequest { lease, ..PutRequest::default() }));
    body.send_data(of(1), false).unwrap();
    let mut replies = answer.await.unwrap().into_body();
    let first = replies.data().await.unwrap().unwrap();
    assert_eq!(first[..], framed(&response(1))[..]);
    body.send_data(of(2), false).unwrap();
    assert_eq!(replies.data().await.unwrap().unwrap()[..], framed(&response(2))[..]);
    server.stop.send(()).unwrap();
    assert!(replies.data().await.is_none());
    let end = replies.trailers().await.unwrap().unwrap();
    assert_eq!(
        (&end["grpc-status"], &end["grpc-message"]),
        (&"14".parse().unwrap(), &"etcdserver: server stopped".parse().unwrap())
    );
    // The server closes the connection once it is idle.
    let closed = async {
        while sender.clone().ready().await.is_ok() {
            tokio::time::sleep(Duration::from_millis(1)).await
        }
    };
    tokio::time::timeout(Duration::from_secs(20), closed).await.unwrap();
}

#[tokio::test]
async fn handler_sees_the_end_of_the_request_stream() {
    let server = start(TransportLimits::default());
    let sender = connect(server.address).await;
    let body: Vec<u8> =
        (1..=3).flat_map(|lease| framed(&PutRequest { lease, ..PutRequest::default() })).collect();
    assert_eq!(call(&sender, "/test.Echo/Echo", body).await.revisions(), [1, 2, 3, -1]);
}

#[tokio::test]
async fn client_that_does_not_read_blocks_only_its_own_handler() {
    let server = start(TransportLimits::default());
    let mut sender = connect(server.address).await;
    let endless = framed(&RangeRequest { limit: i64::MAX, ..RangeRequest::default() });
    let (answer, mut body) =
        sender.send_request(request("/test.Echo/Count", "POST", &[GRPC]), false).unwrap();
    body.send_data(endless.into(), true).unwrap();
    let unread = answer.await.unwrap();
    for _ in 0..100 {
        let answer =
            call(&connect(server.address).await, "/test.Echo/Put", framed(&put_request("k", 1)))
                .await;
        assert_eq!(answer.revisions(), [1]);
    }
    drop(unread);
}

#[tokio::test]
async fn timers_fire_while_the_client_does_not_read() {
    let server = start(TransportLimits::default());
    let sender = connect(server.address).await;
    let calls = [("Impatient", "1H", "0"), ("Endless", "1S", "4")];
    for ((method, timeout, status), ended) in calls.into_iter().zip(&ENDED) {
        let headers = [GRPC, ("grpc-timeout", timeout)];
        let head = request(&format!("/test.Echo/{method}"), "POST", &headers);
        let mut sender = sender.clone().ready().await.unwrap();
        let (answer, mut body) = sender.send_request(head, false).unwrap();
        body.send_data(raw(0, &[]).into(), true).unwrap();
        bounded(ended.acquire()).await.unwrap().forget();
        assert_eq!(finish(answer).await.status().0, status, "{method}");
    }
}

#[tokio::test]
async fn memory_for_incomplete_messages_is_limited() {
    let server = start(TransportLimits { unfinished: 1 << 20, ..TransportLimits::default() });
    let sender = connect(server.address).await;
    let (mut answers, mut bodies) = (Vec::new(), Vec::new());
    for _ in 0..40 {
        let mut sender = sender.clone().ready().await.unwrap();
        let (answer, mut body) =
            sender.send_request(request("/test.Echo/Put", "POST", &[GRPC]), false).unwrap();
        // Announce a message of 1 MiB, but send only two pieces of 32 KiB.
        let mut first = vec![0, 0, 16, 0, 0];
        first.resize(32 << 10, b'x');
        body.send_data(first.into(), false).unwrap();
        // The server may have rejected the call after the first piece.
        let _ = body.send_data(vec![b'x'; 32 << 10].into(), false);
        answers.push(Box::pin(finish(answer)));
        bodies.push(body);
    }
    // Which calls exceed the limit depends on timing. Only those calls get a response.
    let (rejected, _, pending) = bounded(futures_util::future::select_all(answers)).await;
    rejected.assert_rejected(
        Code::ResourceExhausted,
        "grpc: too many partly received requests; retry with fewer large requests at once",
    );
    // Canceling the incomplete calls frees their memory.
    drop((pending, bodies));
    let whole = framed(&put_request("k", 200_000));
    let answer = async {
        loop {
            let answer = call(&sender, "/test.Echo/Put", whole.clone()).await;
            if answer.status().0 == "0" {
                break answer;
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    let answer = bounded(answer).await;
    assert_eq!(answer.revisions(), [200_000]);
}

#[test]
fn http_1_is_answered_on_the_same_port() {
    let server = start(TransportLimits::default());
    let mut stream = std::net::TcpStream::connect(server.address).unwrap();
    stream.write_all(b"GET /health HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n").unwrap();
    let mut answer = String::new();
    stream.read_to_string(&mut answer).unwrap();
    assert!(answer.starts_with("HTTP/1.1 200 OK\r\n"), "{answer}");
    assert!(answer.ends_with("\r\n\r\nplain /health"), "{answer}");
}

#[test]
fn invalid_bytes_close_only_their_own_connection() {
    let server = start(TransportLimits::default());
    let mut noise = Vec::from(&b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"[..]);
    noise.extend((0..5000u32).map(|at| (at.wrapping_mul(2_654_435_761) >> 13) as u8));
    for head in [0, 3, 24] {
        let mut stream = std::net::TcpStream::connect(server.address).unwrap();
        let _ = stream.write_all(&noise[24 - head..]);
        let mut answer = Vec::new();
        stream.set_read_timeout(Some(Duration::from_secs(20))).unwrap();
        if let Err(error) = stream.read_to_end(&mut answer) {
            assert_eq!(error.kind(), std::io::ErrorKind::ConnectionReset, "{error}");
        }
    }
    block_on(async {
        let answer =
            call(&connect(server.address).await, "/test.Echo/Put", framed(&put_request("k", 1)))
                .await;
        assert_eq!(answer.revisions(), [1]);
    });
}

/// Imitates an old Go client that sends a socket's absolute path as its `:authority`. Like Go's
/// HPACK encoder, it sends a new field as a literal and adds it to the dynamic table.
struct OldClient {
    stream: std::net::TcpStream,
    /// The dynamic table: each field's literal encoding and its HPACK size, newest first.
    table: VecDeque<(Vec<u8>, usize)>,
    next: u32,
}

impl OldClient {
    /// `/tmp/x/etcd.sock` in HPACK's Huffman code: a length byte, then 16 characters in 12 bytes.
    const PATH: &[u8] = b"\x8c\x61\x34\xd6\xc7\x96\x0a\x92\x48\xba\x0e\x4e\xbf";

    fn connect(address: SocketAddr) -> Self {
        let mut stream = std::net::TcpStream::connect(address).unwrap();
        stream.set_read_timeout(Some(Duration::from_secs(20))).unwrap();
        stream.set_nodelay(true).unwrap();
        stream.write_all(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n").unwrap();
        let mut client = Self { stream, table: VecDeque::new(), next: 1 };
        client.send(4, 0, 0, &[]);
        client
    }

    fn send(&mut self, kind: u8, flags: u8, stream: u32, payload: &[u8]) {
        let length = u32::try_from(payload.len()).unwrap().to_be_bytes();
        let head = [&length[1..], &[kind, flags], &stream.to_be_bytes()].concat();
        self.stream.write_all(&[&head, payload].concat()).unwrap();
    }

    /// Encodes a field as a table index or a literal. Returns true for a literal.
    fn field(&mut self, block: &mut Vec<u8>, first: &[u8], value: &[u8], size: usize) -> bool {
        let field = [first, value].concat();
        if let Some(at) = self.table.iter().position(|(own, _)| *own == field) {
            let index = u8::try_from(62 + at).unwrap();
            block.push(0x80 | index.min(0x7f));
            block.extend(index.checked_sub(0x7f));
            return false;
        }
        block.extend_from_slice(&field);
        self.table.push_front((field, size + 32));
        while self.table.iter().map(|(_, size)| size).sum::<usize>() > 4096 {
            self.table.pop_back();
        }
        true
    }

    /// Puts a value of length `bytes`. Returns the length that the server reports, and whether the
    /// authority was sent as a literal.
    fn put(&mut self, bytes: usize) -> (i64, bool) {
        let text = |text: &str| [&[u8::try_from(text.len()).unwrap()], text.as_bytes()].concat();
        let mut block = vec![0x83, 0x86];
        let (path, timeout) = ("/test.Echo/Put", format!("{}u", 4_999_999 - bytes));
        self.field(&mut block, &[0x44], &text(path), ":path".len() + path.len());
        let literal = self.field(&mut block, &[0x41], Self::PATH, ":authority".len() + 16);
        self.field(&mut block, &[0x5f], &text(GRPC.1), GRPC.0.len() + GRPC.1.len());
        let name = "grpc-timeout";
        let first = [vec![0x40], text(name)].concat();
        self.field(&mut block, &first, &text(&timeout), name.len() + timeout.len());
        let stream = self.next;
        self.next += 2;
        self.send(1, 4, stream, &block);
        self.send(0, 1, stream, &framed(&put_request("k", bytes)));
        (self.reply(stream), literal)
    }

    /// Returns the revision in the reply on stream `stream_id`.
    fn reply(&mut self, stream_id: u32) -> i64 {
        let mut reply = None;
        loop {
            let mut head = [0; 9];
            self.stream.read_exact(&mut head).unwrap();
            let [a, b, c, kind, flags, stream @ ..] = head;
            let mut payload = vec![0; u32::from_be_bytes([0, a, b, c]) as usize];
            self.stream.read_exact(&mut payload).unwrap();
            let stream = u32::from_be_bytes(stream);
            assert!(![3, 7].contains(&kind), "RST_STREAM or GOAWAY: {head:?} {payload:?}");
            if stream == stream_id && kind == 0 {
                reply = Some(PutResponse::decode(&payload[5..]).unwrap());
            }
            if stream == stream_id && kind == 1 && flags & 1 != 0 {
                return reply.unwrap().header.unwrap().revision;
            }
        }
    }
}

/// The changing timeouts evict the authority from the client's table, so the client sends it again.
#[test]
fn path_as_authority_is_accepted_every_time_it_is_sent() {
    let server = start(TransportLimits::default());
    let mut client = OldClient::connect(server.address);
    let literal: Vec<_> = (1..=300)
        .filter(|bytes| {
            let (put, literal) = client.put(*bytes);
            assert_eq!(put, *bytes as i64);
            literal
        })
        .collect();
    assert!(literal.len() >= 3, "{literal:?}");
}

/// The bytes that etcdctl 3.5.1 sends for `put a b` on `unix:///tmp/x/etcd.sock`.
#[test]
fn recorded_put_of_old_etcdctl_succeeds() {
    let recorded = "000000040100000000 00006a010400000001\
        8386458f60a924882d9dcb6571af9b8b1aed4f418c6134d6c7960a9248ba0e4ebf5f8b1d75d0620d263d4c4d65647a8a9a\
        cac8b4c7602bb2f2e040027465864d833505b11f40899acac8b24d494f6a7f8669f7c2e34d5b408d25062d495875996ee5\
        b1063d5f03332e35 00000b000100000001 00000000060a0161120162";
    let recorded = hex::decode(recorded.replace(' ', "")).unwrap();
    let server = InMemoryServer::start();
    let mut client = OldClient::connect(server.address);
    // Send each piece in its own packet.
    client.stream.set_nodelay(true).unwrap();
    for piece in recorded.chunks(7) {
        client.stream.write_all(piece).unwrap();
    }
    assert_eq!(client.reply(1), 2);
}
