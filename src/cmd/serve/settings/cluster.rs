//! The flags that describe the member and its cluster.

use std::net::ToSocketAddrs as _;
use std::time::Duration;

use crate::base::go::flags::quoted;
use crate::deployment::server_config::{Flag, FlagSupport, FlagValues};
use crate::maintain::{ClusterError, InitialCluster, PeerUrl, Resolver};
use crate::server::NewMember;

/// Describes the member for a new data directory. As in etcd, an existing directory keeps its own
/// member, so a mismatch is recorded in `refused` instead of being an error.
pub(super) fn new_member(values: &FlagValues) -> Result<NewMember, String> {
    check_no_discovery(values)?;
    let name = values.text(Flag::Name);
    let invalid = |error: ClusterError| format!("error setting up initial cluster: {error}");
    let advertised = values.text(Flag::InitialAdvertisePeerUrls).split(',');
    let advertised = PeerUrl::parse_all(advertised).map_err(invalid)?;
    let cluster = if values.is_set(Flag::InitialCluster) {
        values.text(Flag::InitialCluster).to_owned()
    } else {
        let name = if name.is_empty() { "default" } else { name };
        advertised.iter().map(|url| format!("{name}={url}")).collect::<Vec<_>>().join(",")
    };
    let cluster = InitialCluster::parse(&cluster).map_err(invalid)?;
    let own = cluster.urls(name);
    if own.is_some() && cluster.names().count() > 1 {
        return Err(
            "--initial-cluster lists other members, but ekd runs a single node; list only \
             this member, or run real etcd members with `ekd cluster` or etcdkit's \
             packaging/compose-cluster.yaml"
                .to_owned(),
        );
    }
    // etcd stores the URLs of --initial-cluster, and derives the member ID from them.
    let peer_urls = texts(own.unwrap_or(&advertised));
    let refused = if values.text(Flag::InitialClusterState) == "existing" {
        Some(
            "cannot fetch cluster info from peer urls: could not retrieve cluster information \
             from the given URLs: ekd cannot join a cluster; use --initial-cluster-state=new"
                .to_owned(),
        )
    } else if own.is_none() {
        let name = quoted(name.as_bytes());
        Some(format!("couldn't find local name {name} in the initial cluster configuration"))
    } else if !resolves_equal(&cluster, name, &advertised) {
        Some(format!(
            "--initial-cluster has {name}={} but missing from --initial-advertise-peer-urls={}",
            peer_urls.join(","),
            texts(&advertised).join(",")
        ))
    } else {
        None
    };
    let name = name.to_owned();
    let token = values.text(Flag::InitialClusterToken).to_owned();
    Ok(NewMember { name, peer_urls, token, refused, ..NewMember::default() })
}

fn texts(urls: &[PeerUrl]) -> Vec<String> {
    urls.iter().map(PeerUrl::to_string).collect()
}

/// Host names are looked up only if the URLs differ as text.
fn resolves_equal(cluster: &InitialCluster, name: &str, advertised: &[PeerUrl]) -> bool {
    let lookup = |host: &str| {
        let addresses = host.to_socket_addrs().map_err(|error| error.to_string())?;
        // Go prefers IPv4.
        addresses.min_by_key(|address| address.is_ipv6()).ok_or_else(|| "no address".to_owned())
    };
    cluster
        .verify(name, advertised, &Resolver { lookup: &lookup, patience: Duration::ZERO })
        .is_ok()
}

fn check_no_discovery(values: &FlagValues) -> Result<(), String> {
    for (flag, value) in values.iter() {
        if flag.support() == FlagSupport::Rejected && !value.is_empty() {
            return Err(format!("--{flag} is not supported: ekd runs a single node"));
        }
    }
    let bootstraps = [Flag::InitialCluster, Flag::DiscoverySrv, Flag::DiscoveryEndpoints];
    if bootstraps.iter().filter(|flag| values.is_set(**flag)).count() > 1 {
        return Err("multiple discovery or bootstrap flags are set. Choose one of \
                    \"initial-cluster\", \"discovery-endpoints\" or \"discovery-srv\""
            .to_owned());
    }
    if values.text(Flag::DiscoveryFallback) == "proxy" {
        return Err(
            "v2 proxy is deprecated, and --discovery-fallback can't be configured as \"proxy\""
                .to_owned(),
        );
    }
    Ok(())
}
