//! Where this machine reaches the port of a container, and how sure that is.

use super::process::ContainerProcess;
use crate::base::container::{Container, Error};
use crate::base::text::host::{is_loopback, is_wildcard};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ContainerAddress {
    pub(crate) host: String,
    pub(crate) port: u16,
    pub(in crate::base::container) basis: Basis,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::base::container) enum Basis {
    /// A port that the engine publishes on this machine, or a forward into a Pod's own network.
    Vouched,
    /// The container's own IP address, which another engine can also have assigned.
    Private,
    /// The host's network, or a port of an engine that may be elsewhere.
    Guessed,
}

/// Where an engine runs, as seen from this machine.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(in crate::base::container) enum Placement {
    /// The engine uses this machine's network.
    Local,
    /// The engine's URL names this other host.
    Remote(String),
    /// The engine's socket is local, but it may lead into a virtual machine or a tunnel.
    Unknown,
}

impl Container {
    /// Returns whether the engine is known to use this machine's network.
    pub(in crate::base::container) fn has_local_engine(&self) -> bool {
        ContainerProcess::of(&self.inspect).is_some_and(|it| it.has_engine_in_our_network())
    }

    /// Returns where this machine reaches a port that etcd has bound on the address `listener`.
    pub(in crate::base::container) fn address(
        &self,
        listener: &str,
        port: u16,
    ) -> Result<ContainerAddress, Error> {
        if let Some(owner) = self.inspect.network_owner() {
            return Self::inspect_one(&self.engine, owner)?.address(listener, port);
        }
        let placement = match self.remote_host()? {
            Some(host) => Placement::Remote(host),
            None if self.has_local_engine() => Placement::Local,
            None => Placement::Unknown,
        };
        self.choose_address(listener, port, &placement)
    }

    /// Prefers a port of the engine's host, because only that host can reach a private address.
    pub(in crate::base::container) fn choose_address(
        &self,
        listener: &str,
        port: u16,
        placement: &Placement,
    ) -> Result<ContainerAddress, Error> {
        if !self.inspect.uses_host_network() && is_loopback(listener) {
            return Err(self.unreachable(
                format!("etcd listens only on {listener}, the container's own loopback address"),
                "start etcd with 0.0.0.0 in --listen-client-urls",
            ));
        }
        if let Some(address) = self.host_address(listener, port, placement) {
            return Ok(address);
        }
        // Fail here, because the private address of a remote container could belong to another
        // container here.
        if let Placement::Remote(engine) = placement {
            return Err(self.unreachable(
                format!("it runs on {engine}, and port {port} is not published to other machines"),
                "run the command on that machine, or use an SSH tunnel with --endpoints",
            ));
        }
        self.private_address(listener, port).ok_or_else(|| {
            self.unreachable(
                format!("it has no IP address, and port {port} is not published"),
                &format!("publish the port, as with `--publish 127.0.0.1::{port}`"),
            )
        })
    }

    /// Returns the first port of the engine's host that leads to etcd from this machine.
    fn host_address(
        &self,
        listener: &str,
        port: u16,
        placement: &Placement,
    ) -> Option<ContainerAddress> {
        let shares_network = self.inspect.uses_host_network();
        // On the host's network, any process can hold the port.
        let is_vouched = !shares_network && *placement == Placement::Local;
        let basis = if is_vouched { Basis::Vouched } else { Basis::Guessed };
        let mut candidates = Vec::from_iter(self.published(port));
        if shares_network {
            candidates.push((listener, port));
        }
        for (host, port) in candidates {
            let host = match placement {
                Placement::Remote(_) if is_loopback(host) => continue,
                Placement::Remote(engine) if is_wildcard(host) => engine.as_str(),
                _ => wildcard_to_loopback(host),
            };
            return Some(ContainerAddress { host: host.to_owned(), port, basis });
        }
        None
    }

    fn published(&self, port: u16) -> impl Iterator<Item = (&str, u16)> {
        let bindings = self.inspect.network_settings.ports.get(&format!("{port}/tcp"));
        bindings.into_iter().flatten().filter_map(|binding| {
            Some((binding.host_ip.as_deref().unwrap_or("0.0.0.0"), binding.host_port.parse().ok()?))
        })
    }

    fn private_address(&self, listener: &str, port: u16) -> Option<ContainerAddress> {
        let mut networks = self.inspect.network_settings.networks.values();
        let own = networks.find_map(|it| it.ipv4.as_deref().or(it.ipv6.as_deref()))?;
        let host = if is_wildcard(listener) { own } else { listener };
        Some(ContainerAddress { host: host.to_owned(), port, basis: Basis::Private })
    }

    fn unreachable(&self, reason: String, hint: &str) -> Error {
        Error::Unreachable {
            workload: format!("container {}", self.name),
            reason,
            hint: hint.to_owned(),
        }
    }
}

/// Replaces a wildcard address with the loopback address. Any other host stays.
fn wildcard_to_loopback(host: &str) -> &str {
    if host == "::" {
        "::1"
    } else if is_wildcard(host) {
        "127.0.0.1"
    } else {
        host
    }
}
