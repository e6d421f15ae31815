//! Finds out whether a member serves the v2 API, and requests `/health` only if it does not.
//!
//! With that API on, etcd 3.5 answers `/health` by sending a v2 request through raft. A member that
//! runs 3.6 panics when it applies that entry, and again at each start.

use http::{Method, StatusCode};

use crate::base::release::Version;
use crate::client::Client;

/// Whether a member serves the v2 API, whichever flag, variable or file sets that.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum V2Api {
    On,
    Off,
    Unknown,
}

impl V2Api {
    /// Asks a running member. The page needs no login, and appends nothing to the raft log.
    pub(crate) async fn ask(member: &Client) -> Self {
        match member.http_request(Method::GET, "/v2/stats/self").await.map(|page| page.status()) {
            Ok(StatusCode::OK) => Self::On,
            Ok(StatusCode::NOT_FOUND) => Self::Off,
            // The port may serve only gRPC.
            _ => Self::Unknown,
        }
    }

    /// Uses `other` if this is unknown.
    pub(crate) fn or(self, other: Self) -> Self {
        if self == Self::Unknown { other } else { self }
    }
}

/// Returns the alarm that `/health` names. That page needs no login, and `port` serves it.
///
/// `configured` counts only if the member does not answer, because its settings can have changed
/// since it started.
pub(crate) async fn read_health_alarm(
    member: &Client,
    port: &Client,
    configured: V2Api,
) -> Option<&'static str> {
    if V2Api::ask(member).await.or(configured) != V2Api::Off || is_before_3_5(member).await {
        return None;
    }
    let page = port.http_request(Method::GET, "/health?serializable=true").await.ok()?;
    ["CORRUPT", "NOSPACE"].into_iter().find(|it| page.body().contains(&format!("ALARM {it}")))
}

/// The `/health` of such a member names no alarm, and always sends a v2 request through raft.
async fn is_before_3_5(member: &Client) -> bool {
    let page = member.http_page("/version").await.unwrap_or_default();
    let page: serde_json::Value = serde_json::from_str(&page).unwrap_or_default();
    page["etcdserver"].as_str().and_then(Version::parse).is_some_and(|it| it.minor < 5)
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
    use tokio::net::TcpListener;

    use super::*;
    use crate::client::Config;

    /// Serves the pages of a member with a NOSPACE alarm, and notes the requested paths.
    async fn serve(listener: TcpListener, version: &str, v2_status: u16, paths: &mut Vec<String>) {
        loop {
            let mut stream = BufReader::new(listener.accept().await.unwrap().0);
            let mut request = String::new();
            while !request.ends_with("\r\n\r\n") {
                assert_ne!(stream.read_line(&mut request).await.unwrap(), 0);
            }
            let path = request.split([' ', '?']).nth(1).unwrap();
            paths.push(path.to_owned());
            let (status, body) = match path {
                "/v2/stats/self" => (v2_status, String::new()),
                "/version" => (200, format!(r#"{{"etcdserver":"{version}"}}"#)),
                _ => (503, r#"{"health":"false","reason":"ALARM NOSPACE"}"#.to_owned()),
            };
            let length = body.len();
            let reply = format!("HTTP/1.1 {status} \r\nContent-Length: {length}\r\n\r\n{body}");
            stream.write_all(reply.as_bytes()).await.unwrap();
        }
    }

    #[tokio::test]
    async fn health_is_requested_only_if_it_sends_no_v2_request() {
        for (version, v2_status, configured, is_requested) in [
            ("3.5.33", 200, V2Api::Off, false),
            ("3.5.33", 404, V2Api::Unknown, true),
            ("3.6.14", 404, V2Api::On, true),
            ("3.5.33", 415, V2Api::On, false),
            ("3.5.33", 415, V2Api::Unknown, false),
            ("3.5.33", 415, V2Api::Off, true),
            ("3.4.23", 404, V2Api::Off, false),
        ] {
            let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
            let endpoints = vec![format!("http://{}", listener.local_addr().unwrap())];
            let member = Client::new(Config { endpoints, ..Config::default() }).unwrap();
            let mut paths = Vec::new();
            let alarm = tokio::select! {
                alarm = read_health_alarm(&member, &member, configured) => alarm,
                () = serve(listener, version, v2_status, &mut paths) => unreachable!(),
            };
            let outcome = (paths.iter().any(|it| it == "/health"), alarm == Some("NOSPACE"));
            assert_eq!(
                outcome,
                (is_requested, is_requested),
                "{version} {v2_status} {configured:?}"
            );
        }
    }
}
