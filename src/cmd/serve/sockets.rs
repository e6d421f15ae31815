//! Binds the listening sockets and hands them to the server.

use std::io::ErrorKind;
use std::net::{Ipv4Addr, Ipv6Addr};

use super::background::port_owner;
use super::error::Error;
use super::settings::ListenerSettings;
use crate::cmd::Mode;
use crate::server::{BoundSocket, ListenAddress, ListenerKind, Security, TlsListener};

/// Binds a listener, and replaces its port 0 with the port that the system chose.
pub(super) fn bind(
    listener: &mut ListenerSettings,
    reuse_port: bool,
    mode: Mode,
) -> Result<BoundSocket, Error> {
    let socket = BoundSocket::bind(&listener.address, reuse_port).map_err(|source| {
        let owner_hint = match (&listener.address, source.kind(), mode) {
            (ListenAddress::Tcp(it), ErrorKind::AddrInUse, Mode::Native) => port_owner::hint(*it),
            _ => None,
        };
        Error::Bind { address: listener.address.clone(), source, owner_hint }
    })?;
    if let Ok(ListenAddress::Tcp(bound)) = socket.address() {
        listener.set_port(bound.port());
    }
    Ok(socket)
}

/// Returns a socket as the server takes it. `tls` must be set if the listener uses TLS.
pub(super) fn attach(
    listener: &ListenerSettings,
    socket: BoundSocket,
    tls: Option<&TlsListener>,
) -> (ListenerKind, BoundSocket, Security) {
    let tls = || tls.expect("the settings require a certificate for a TLS listener").clone();
    let security = match (listener.tls, listener.plaintext) {
        (false, _) => Security::Plaintext,
        (true, false) => Security::Tls(tls()),
        (true, true) => Security::Mixed(tls()),
    };
    (listener.kind, socket, security)
}

/// Returns the URL at which a client on this machine reaches a listener.
pub(super) fn local_url(listener: &ListenerSettings) -> String {
    let scheme = listener.scheme();
    match listener.address.clone() {
        ListenAddress::Unix(path) => {
            format!("{scheme}://{}", std::path::absolute(&path).unwrap_or(path).display())
        }
        ListenAddress::Tcp(mut address) => {
            if address.ip().is_unspecified() {
                let v6 = address.is_ipv6();
                address.set_ip(if v6 {
                    Ipv6Addr::LOCALHOST.into()
                } else {
                    Ipv4Addr::LOCALHOST.into()
                });
            }
            format!("{scheme}://{address}")
        }
    }
}

/// Logs etcd's lines for a listener that is bound to `address`. Test harnesses wait for them.
pub(super) fn announce(listener: &ListenerSettings, address: &ListenAddress) {
    let traffic = match listener.kind {
        ListenerKind::Client => "grpc+http",
        ListenerKind::Grpc => "grpc",
        ListenerKind::Http => "http",
        ListenerKind::Metrics => {
            let address = format!("{}://{address}", listener.scheme());
            return tracing::info!(address, "serving metrics");
        }
    };
    if listener.plaintext {
        let message = "serving client traffic insecurely; this is strongly discouraged!";
        tracing::info!(traffic, %address, "{message}");
    }
    if listener.tls {
        tracing::info!(traffic, %address, "serving client traffic securely");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn listener(address: ListenAddress, tls: bool) -> ListenerSettings {
        ListenerSettings { kind: ListenerKind::Client, address, plaintext: !tls, tls }
    }

    #[test]
    fn wildcard_address_is_reached_on_loopback() {
        let url =
            |text: &str, tls| local_url(&listener(ListenAddress::Tcp(text.parse().unwrap()), tls));
        assert_eq!(url("0.0.0.0:1", false), "http://127.0.0.1:1");
        assert_eq!(url("[::]:1", false), "http://[::1]:1");
        assert_eq!(url("10.0.0.1:1", true), "https://10.0.0.1:1");
        let here = std::env::current_dir().unwrap();
        let url = local_url(&listener(ListenAddress::Unix("a/b".into()), false));
        assert_eq!(url, format!("unix://{}/a/b", here.display()));
    }

    #[test]
    fn port_in_use_has_the_go_message() {
        let taken = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let address = taken.local_addr().unwrap();
        let error = bind(&mut listener(ListenAddress::Tcp(address), false), false, Mode::Native)
            .unwrap_err();
        assert_eq!(
            error.to_string(),
            format!("listen tcp {address}: bind: address already in use")
        );
    }
}
