//! The server's HTTP/2 pings, on a paused clock.

use std::rc::Rc;
use std::time::Duration;

use etcdkit::client::Code;
use etcdkit::testing::server::Refused;
use etcdkit::testing::server::grpc::{
    Admit, MethodTable, PingAcks, ResponseBody, Served, ServerCall, TransportLimits, TransportStop,
    connection,
};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, DuplexStream};
use tokio::task::LocalSet;
use tokio::time::{Instant, sleep};

use crate::support::frames::{ACK, PING, PREFACE, SETTINGS, WINDOW_UPDATE, frame};

struct NoMethods;

impl Admit for NoMethods {
    fn admit(&self, _: &ServerCall) -> Result<(), Refused> {
        Ok(())
    }

    fn answered(&self, _: &'static str, _: Code) {}
}

/// Connects to a server that pings after 5 seconds, and waits 20 seconds for the answer.
async fn connect() -> DuplexStream {
    let served = Served {
        table: MethodTable::new(|_, _| async { http::Response::new(ResponseBody::plain("")) }),
        state: Rc::new(NoMethods),
        limits: TransportLimits {
            ping_after: Some(Duration::from_secs(5)),
            ..TransportLimits::default()
        },
        stop: TransportStop::default(),
        answers: PingAcks::default(),
    };
    let (mut client, server) = tokio::io::duplex(1 << 16);
    tokio::task::spawn_local(connection(Rc::new(served), server, None));
    client.write_all(&[PREFACE, &frame(SETTINGS, 0, 0, &[])].concat()).await.unwrap();
    client
}

/// Returns the payload of the next ping, or `None` if the server closes the connection first.
async fn next_ping(client: &mut DuplexStream) -> Option<Vec<u8>> {
    loop {
        let mut header = [0; 9];
        client.read_exact(&mut header).await.ok()?;
        let mut payload = vec![0; header[2].into()];
        client.read_exact(&mut payload).await.unwrap();
        if header[3..5] == [PING, 0] {
            return Some(payload);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn idle_client_is_pinged_and_a_silent_one_is_disconnected() {
    let test = async {
        let (mut client, start) = (connect().await, Instant::now());
        for second in [5, 10, 15] {
            let ping = next_ping(&mut client).await.unwrap();
            assert_eq!(start.elapsed().as_secs(), second);
            client.write_all(&frame(PING, ACK, 0, &ping)).await.unwrap();
        }
        assert!(next_ping(&mut client).await.is_some());
        assert_eq!(next_ping(&mut client).await, None);
        assert_eq!(start.elapsed().as_secs(), 40);
    };
    LocalSet::new().run_until(test).await;
}

/// A slow download returns its window long before it reads a ping that waits behind the data.
#[tokio::test(start_paused = true)]
async fn window_updates_keep_a_connection_whose_ping_is_unanswered() {
    let test = async {
        let mut client = connect().await;
        for _ in 0..10 {
            sleep(Duration::from_secs(15)).await;
            let update = frame(WINDOW_UPDATE, 0, 0, &1_u32.to_be_bytes());
            client.write_all(&update).await.expect("the connection stays open");
        }
    };
    LocalSet::new().run_until(test).await;
}
