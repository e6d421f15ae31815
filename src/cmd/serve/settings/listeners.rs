//! The flags that say where to listen.

use std::net::SocketAddr;

use crate::deployment::server_config::rules::{
    bind_ip, check_advertised_hosts, client_urls, host_and_port, is_tcp,
};
use crate::deployment::server_config::{Flag, FlagValues};
use crate::server::{ListenAddress, ListenerKind};

/// One socket. It accepts both plaintext and TLS if its address was given with both schemes.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct ListenerSettings {
    pub(crate) kind: ListenerKind,
    pub(crate) address: ListenAddress,
    pub(crate) plaintext: bool,
    pub(crate) tls: bool,
}

impl ListenerSettings {
    /// Returns `None` for a Unix socket.
    pub(crate) fn port(&self) -> Option<u16> {
        if let ListenAddress::Tcp(address) = self.address { Some(address.port()) } else { None }
    }

    pub(crate) fn set_port(&mut self, port: u16) {
        if let ListenAddress::Tcp(address) = &mut self.address {
            address.set_port(port);
        }
    }

    pub(crate) fn scheme(&self) -> &'static str {
        match (&self.address, self.tls) {
            (ListenAddress::Tcp(_), false) => "http",
            (ListenAddress::Tcp(_), true) => "https",
            (ListenAddress::Unix(_), false) => "unix",
            (ListenAddress::Unix(_), true) => "unixs",
        }
    }
}

pub(super) fn listeners(values: &FlagValues) -> Result<Vec<ListenerSettings>, String> {
    let http_urls = values.list(Flag::ListenClientHttpUrls);
    let client_kind = if http_urls.is_empty() { ListenerKind::Client } else { ListenerKind::Grpc };
    let mut listeners: Vec<ListenerSettings> = Vec::new();
    for (kind, urls) in [
        (client_kind, client_urls(values)?),
        (ListenerKind::Http, http_urls),
        (ListenerKind::Metrics, values.list(Flag::ListenMetricsUrls)),
    ] {
        for url in urls {
            let address = address(&url)?;
            let tls = url.starts_with("https:") || url.starts_with("unixs:");
            let find =
                |kind| listeners.iter().position(|it| it.kind == kind && it.address == address);
            if kind == ListenerKind::Http && find(client_kind).is_some() {
                return Err(format!(
                    "cannot bind both --listen-client-urls and --listen-client-http-urls on the same url {url}"
                ));
            }
            match find(kind) {
                Some(index) if tls => listeners[index].tls = true,
                Some(index) => listeners[index].plaintext = true,
                None => listeners.push(ListenerSettings { kind, address, plaintext: !tls, tls }),
            }
        }
    }
    for url in values.list(Flag::ListenPeerUrls).iter().filter(|url| is_tcp(url)) {
        bind_ip(url)?;
    }
    check_advertised_hosts(values)?;
    Ok(listeners)
}

/// Returns the address to bind for a validated URL.
pub(super) fn address(url: &str) -> Result<ListenAddress, String> {
    if let Some(("unix" | "unixs", rest)) = url.split_once(':') {
        // `unix:path` is that path, as clients read it. etcd would bind an abstract address.
        let path = rest.strip_prefix("//").unwrap_or(rest);
        return match path.split(['?', '#']).next().unwrap_or_default() {
            "" => Err(format!("the path of the socket is missing: {url}")),
            path => Ok(ListenAddress::file(path)),
        };
    }
    let ip = bind_ip(url)?;
    let port = match host_and_port(url).1 {
        "" => 0,
        port => port.parse().map_err(|_| format!("listen tcp: address {port}: invalid port"))?,
    };
    Ok(ListenAddress::Tcp(SocketAddr::new(ip, port)))
}
