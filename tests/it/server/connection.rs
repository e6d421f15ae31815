//! One call's mistake must not close the connection that carries a client's watches and leases.
//!
//! The frame sequences come from real gRPC libraries. etcd 3.7 tolerates them on a plaintext port.

use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::os::unix::net::UnixStream;
use std::time::Duration;

use etcdkit::pb::etcdserverpb::WatchRequest;
use etcdkit::pb::etcdserverpb::watch_request::RequestUnion;
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::process::Signal;
use tempfile::TempDir;
use tokio_rustls::rustls;
use tokio_rustls::rustls::pki_types::CertificateDer;
use tokio_rustls::rustls::pki_types::pem::PemObject as _;

use crate::support::certificates::ring_provider;
use crate::support::ekd::start_ekd;
use crate::support::fixtures::fixture;
use crate::support::frames::{
    ACK, DATA, END_HEADERS, END_STREAM, Frame, GOAWAY, HEADERS, PING, PREFACE, RST_STREAM,
    SETTINGS, WINDOW_UPDATE, call_headers, fields, frame, read_frame,
};
use crate::support::process::{Server, eventually, free_ports, send_signal};
use crate::support::requests;
use crate::support::wire::{framed, raw};

const TIMEOUT: Duration = Duration::from_secs(120);

/// A HEADERS payload of three bytes: `POST`, `http` and `/`.
const SHORT_HEADERS: &[u8] = &[0x83, 0x86, 0x84];

trait Socket: Read + Write {}

impl<T: Read + Write> Socket for T {}

/// An `ekd` that listens on TCP, TLS and a Unix socket.
struct Listeners {
    server: Server,
    tls_port: u16,
    dir: TempDir,
}

impl Listeners {
    fn start(flags: &[&str]) -> Self {
        // The path of a socket must be short.
        let dir = tempfile::tempdir_in("/tmp").unwrap();
        let ports = free_ports(2);
        let plain = format!("http://127.0.0.1:{}", ports[0]);
        let socket = dir.path().join("socket");
        let urls = format!("{plain},https://127.0.0.1:{},unix://{}", ports[1], socket.display());
        let own = [
            "--ephemeral".to_owned(),
            format!("--listen-client-urls={urls}"),
            format!("--advertise-client-urls={plain}"),
            format!("--cert-file={}", fixture("tls/leaf.crt").display()),
            format!("--key-file={}", fixture("tls/leaf.key").display()),
        ];
        let args: Vec<_> = own.iter().map(String::as_str).chain(flags.iter().copied()).collect();
        let mut server = start_ekd(dir.path(), &args);
        server.endpoint = plain;
        Self { server, tls_port: ports[1], dir }
    }

    fn tcp(port: u16) -> TcpStream {
        let socket = TcpStream::connect(("127.0.0.1", port)).unwrap();
        socket.set_nodelay(true).unwrap();
        socket.set_read_timeout(Some(TIMEOUT)).unwrap();
        socket
    }

    fn tls(&self) -> impl Socket + use<> {
        let mut roots = rustls::RootCertStore::empty();
        let certificates = CertificateDer::pem_file_iter(fixture("tls/roots.crt")).unwrap();
        roots.add_parsable_certificates(certificates.flatten());
        let provider = ring_provider();
        let mut config = rustls::ClientConfig::builder_with_provider(provider.into())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_root_certificates(roots)
            .with_no_client_auth();
        config.alpn_protocols = vec![b"h2".to_vec()];
        let session = rustls::ClientConnection::new(config.into(), "127.0.0.1".try_into().unwrap());
        rustls::StreamOwned::new(session.unwrap(), Self::tcp(self.tls_port))
    }

    fn unix(&self) -> UnixStream {
        let socket = UnixStream::connect(self.dir.path().join("socket")).unwrap();
        socket.set_read_timeout(Some(TIMEOUT)).unwrap();
        socket
    }
}

/// An HTTP/2 client that has a watch on stream 1. It panics if the connection ends.
struct Client {
    socket: Box<dyn Socket>,
    next_stream: u32,
}

fn headers(stream: u32, method: &str) -> Vec<u8> {
    frame(HEADERS, END_HEADERS, stream, &call_headers(&format!("/etcdserverpb.{method}")))
}

fn range_request(stream: u32, flags: u8) -> Vec<u8> {
    frame(DATA, flags, stream, &framed(&requests::get("a")))
}

fn cancel(stream: u32) -> Vec<u8> {
    frame(RST_STREAM, 0, stream, &8_u32.to_be_bytes())
}

impl Client {
    fn new(socket: impl Socket + 'static) -> Self {
        let mut client = Self { socket: Box::new(socket), next_stream: 3 };
        let create = RequestUnion::CreateRequest(requests::watch("watched", 0));
        client.send(&[
            PREFACE.to_vec(),
            frame(SETTINGS, 0, 0, &[]),
            frame(WINDOW_UPDATE, 0, 0, &(1_u32 << 30).to_be_bytes()),
            headers(1, "Watch/Watch"),
            frame(DATA, 0, 1, &framed(&WatchRequest { request_union: Some(create) })),
        ]);
        client.wait_for(DATA, 1);
        client
    }

    fn new_stream(&mut self) -> u32 {
        self.next_stream += 2;
        self.next_stream - 2
    }

    fn send(&mut self, frames: &[Vec<u8>]) {
        self.socket.write_all(&frames.concat()).unwrap();
        self.socket.flush().unwrap();
    }

    fn read(&mut self) -> Frame {
        let received = read_frame(&mut self.socket).expect("the connection stays open");
        match &received {
            (GOAWAY, _, _, payload) => panic!("GOAWAY: {}", payload.escape_ascii()),
            (SETTINGS, 0, ..) => self.send(&[frame(SETTINGS, ACK, 0, &[])]),
            _ => {}
        }
        received
    }

    /// Returns the payload of the next frame of type `kind` on `stream`.
    fn wait_for(&mut self, kind: u8, stream: u32) -> Vec<u8> {
        loop {
            let received = self.read();
            if (received.0, received.2) == (kind, stream) {
                return received.3;
            }
            assert_ne!((received.0, received.2), (RST_STREAM, stream), "{received:?}");
        }
    }

    fn range(&mut self) {
        let stream = self.new_stream();
        self.send(&[headers(stream, "KV/Range"), range_request(stream, END_STREAM)]);
        self.wait_for(DATA, stream);
    }

    fn assert_watch_is_alive(&mut self) {
        let stream = self.new_stream();
        let put = framed(&requests::put("watched", "still here"));
        self.send(&[headers(stream, "KV/Put"), frame(DATA, END_STREAM, stream, &put)]);
        assert!(self.wait_for(DATA, 1).ends_with(b"still here"));
    }
}

/// Runs `test` on each kind of socket, and checks that the client's watch survives.
fn on_every_transport(test: impl Fn(&mut Client, &Server)) {
    let listeners = Listeners::start(&[]);
    let check = |mut client: Client| {
        test(&mut client, &listeners.server);
        client.assert_watch_is_alive();
    };
    check(Client::new(Listeners::tcp(listeners.server.address().port())));
    check(Client::new(listeners.tls()));
    check(Client::new(listeners.unix()));
}

/// grpc-js 1.13 sends END_STREAM in its own frame.
#[test]
fn request_may_end_after_its_response() {
    on_every_transport(|client, _| {
        for method in ["KV/Range", "KV/Unknown"].repeat(10) {
            let streams: Vec<_> = (0..200).map(|_| client.new_stream()).collect();
            let begin = |&stream: &u32| [headers(stream, method), range_request(stream, 0)];
            client.send(&streams.iter().flat_map(begin).collect::<Vec<_>>());
            let mut answered = 0;
            while answered < streams.len() {
                let (kind, flags, ..) = client.read();
                answered += usize::from(kind == HEADERS && flags & END_STREAM != 0);
            }
            let end = |&stream: &u32| frame(DATA, END_STREAM, stream, &[]);
            client.send(&streams.iter().map(end).collect::<Vec<_>>());
        }
    });
}

/// gRPC's C core resets a call that was canceled before its headers were written.
#[test]
fn frames_on_a_stream_that_was_never_opened_are_ignored() {
    on_every_transport(|client, _| {
        for _ in 0..20 {
            let skipped = client.new_stream();
            for stream in [skipped, skipped + 1, u32::MAX >> 1] {
                let update = frame(WINDOW_UPDATE, 0, stream, &1_u32.to_be_bytes());
                client.send(&[cancel(stream), update, range_request(stream, END_STREAM)]);
            }
            client.range();
        }
    });
}

/// grpc-java sends a queued request after it has reset the call.
#[test]
fn data_after_a_reset_or_the_end_of_a_request_is_ignored() {
    on_every_transport(|client, _| {
        for _ in 0..15 {
            let mut frames = Vec::new();
            for _ in 0..100 {
                let stream = client.new_stream();
                let request = range_request(stream, END_STREAM);
                frames.extend([headers(stream, "KV/Range"), cancel(stream), request]);
            }
            let stream = client.new_stream();
            let request = range_request(stream, END_STREAM);
            frames.extend([headers(stream, "KV/Range"), request.clone(), request]);
            client.send(&frames);
            client.range();
        }
    });
}

#[test]
fn ignored_data_is_returned_to_the_connection_window() {
    on_every_transport(|client, _| {
        // The server has sent its initial window once it answers a second call.
        client.range();
        let stream = client.new_stream();
        client.send(&[headers(stream, "KV/Put"), cancel(stream)]);
        for _ in 0..8 {
            client.send(&[frame(DATA, 0, stream, &[0; 1 << 14])]);
            assert_eq!(client.wait_for(WINDOW_UPDATE, 0), (1_u32 << 14).to_be_bytes());
        }
    });
}

#[test]
fn empty_frames_are_ignored() {
    on_every_transport(|client, _| {
        client.send(&[frame(DATA, 0, 1, &[]).repeat(1000), frame(WINDOW_UPDATE, 0, 1, &[0; 4])]);
    });
}

/// The server delays the acknowledgement of grpc-go's bandwidth probe, and of no other ping.
#[test]
fn every_ping_is_acknowledged() {
    on_every_transport(|client, _| {
        let probe: &[u8] = &[2, 4, 16, 16, 9, 14, 7, 7];
        for pings in [vec![probe], vec![probe, b"ordinary", probe]] {
            client.send(&pings.iter().map(|ping| frame(PING, 0, 0, ping)).collect::<Vec<_>>());
            let mut acks: Vec<_> = pings.iter().map(|_| client.wait_for(PING, 0)).collect();
            let mut wanted = pings;
            wanted.sort_unstable();
            acks.sort_unstable();
            assert_eq!(acks, wanted);
        }
    });
}

#[test]
fn calls_that_time_out_during_a_pause_keep_the_connection() {
    on_every_transport(|client, server| {
        let mut frames = Vec::new();
        // The frames fit in the socket's buffer.
        for _ in 0..4000 {
            let stream = client.new_stream();
            frames.extend([frame(HEADERS, END_HEADERS, stream, SHORT_HEADERS), cancel(stream)]);
        }
        send_signal(&server.child, Signal::STOP);
        client.send(&frames);
        send_signal(&server.child, Signal::CONT);
    });
}

/// gRPC's C core sends the path of a socket as the authority, and spells out the field's name.
#[test]
fn percent_encoded_authority_is_accepted() {
    on_every_transport(|client, _| {
        let literal = |field| [&[0x40], &fields(&[field])[1..]].concat();
        let first = [
            literal((":path", "/etcdserverpb.KV/Range")),
            literal((":authority", "run%2Fetcd%2Fetcd.sock")),
            vec![0x83, 0x86],
            literal(("content-type", "application/grpc")),
        ];
        // The second request takes the fields from the HPACK dynamic table.
        for block in [first.concat(), vec![0xc0, 0xbf, 0x83, 0x86, 0xbe]] {
            let stream = client.new_stream();
            let request = range_request(stream, END_STREAM);
            client.send(&[frame(HEADERS, END_HEADERS, stream, &block), request]);
            client.wait_for(DATA, stream);
        }
    });
}

/// Each malformed request makes the server queue a reset.
#[test]
fn flood_from_a_client_that_does_not_read_is_paused() {
    let listeners = Listeners::start(&[]);
    let mut socket = listeners.unix();
    let mut client = Client::new(socket.try_clone().unwrap());
    let malformed = |_| frame(HEADERS, END_HEADERS | END_STREAM, client.new_stream(), &[0x83]);
    let flood: Vec<u8> = (0..200_000).flat_map(malformed).collect();
    let frame_bytes = flood.len() / 200_000;
    socket.set_write_timeout(Some(Duration::from_secs(2))).unwrap();
    let mut sent = 0;
    while let Ok(count) = socket.write(&flood[sent..]) {
        sent += count;
        assert!(sent < flood.len(), "the server read the whole flood");
    }
    // The server resumes once the client reads.
    socket.set_write_timeout(Some(TIMEOUT)).unwrap();
    let frames = sent / frame_bytes + 1;
    std::thread::scope(|scope| {
        scope.spawn(|| socket.write_all(&flood[sent..frames * frame_bytes]).unwrap());
        client.wait_for(RST_STREAM, 2 * u32::try_from(frames).unwrap() + 1);
    });
    client.assert_watch_is_alive();
}

/// Starts a download and waits for its response headers.
fn begin_snapshot(client: &mut Client, metadata: &[(&str, &str)]) -> u32 {
    let stream = client.new_stream();
    let block = [call_headers("/etcdserverpb.Maintenance/Snapshot"), fields(metadata)].concat();
    let request = frame(DATA, END_STREAM, stream, &raw(0, &[]));
    client.send(&[frame(HEADERS, END_HEADERS, stream, &block), request]);
    client.wait_for(HEADERS, stream);
    stream
}

fn fill(server: &Server) {
    for key in 0..20 {
        server.stdout(&["put", &key.to_string(), &"x".repeat(100_000)]);
    }
}

#[test]
fn stalled_snapshot_releases_its_pages_at_its_deadline() {
    let listeners = Listeners::start(&[]);
    let server = &listeners.server;
    let old_commit_is_pinned = || {
        let metrics = server.http("/metrics");
        let name = "etcd_mvcc_db_open_read_transactions ";
        metrics.lines().find_map(|line| line.strip_prefix(name)).unwrap() != "1"
    };
    fill(server);
    // The client never opens the window of its streams.
    let mut client = Client::new(listeners.unix());
    let unlimited = begin_snapshot(&mut client, &[]);
    server.stdout(&["put", "a", "1"]);
    eventually("a download pins its commit", old_commit_is_pinned);
    client.send(&[cancel(unlimited)]);

    begin_snapshot(&mut client, &[("grpc-timeout", "2S")]);
    server.stdout(&["put", "a", "2"]);
    // A physical compaction waits for a new commit.
    server.stdout(&["compaction", "--physical", "23"]);
    eventually("the pages are released", || !old_commit_is_pinned());
    client.assert_watch_is_alive();
}

#[test]
fn keepalive_timeout_closes_a_full_socket() -> io::Result<()> {
    let flags = ["--grpc-keepalive-interval=3s", "--grpc-keepalive-timeout=1s"];
    let listeners = Listeners::start(&flags);
    fill(&listeners.server);
    let socket = listeners.unix();
    let mut client = Client::new(socket.try_clone()?);
    // Open the stream windows fully, so that the socket fills up.
    client.send(&[frame(SETTINGS, 0, 0, &[0, 4, 0x40, 0, 0, 0])]);
    begin_snapshot(&mut client, &[]);
    let mut events = [PollFd::new(&socket, PollFlags::HUP)];
    poll(&mut events, Some(&Timespec { tv_sec: 120, tv_nsec: 0 }))?;
    assert!(events[0].revents().contains(PollFlags::HUP));
    Ok(())
}
