//! Parses and validates `--initial-cluster`, and derives member and cluster IDs as etcd does.
//!
//! ```text
//!  member ID   SHA-1 of the sorted peer URLs and then the cluster token, without separators
//!  cluster ID  SHA-1 of the member IDs in ascending order, each as a big-endian u64
//! ```
//! An ID is the first 8 bytes of its hash, read as a big-endian u64.
//!
//! The checks, their order and their messages match etcd's.

use std::collections::BTreeMap;
use std::fmt;
use std::net::SocketAddr;
use std::time::Duration;

use sha1::{Digest, Sha1};

use super::peer_url::PeerUrl;
use crate::base::go::flags::quoted;
use crate::base::text::host::split_host_port;
use crate::base::text::initial_cluster;

/// The cluster flags are invalid. The messages are etcd's.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ClusterError {
    #[error("parse {}: {problem}", quoted(url.as_bytes()))]
    Unparsable { url: String, problem: String },
    #[error("URL address does not have the form \"host:port\": {url}")]
    NoPort { url: String },
    #[error("URL must not contain a path: {url}")]
    Path { url: String },
    #[error("URL scheme must be http, https, unix, or unixs: {url}")]
    Scheme { url: String },
    #[error("couldn't find local name {name:?} in the initial cluster configuration")]
    NoLocalName { name: String },
    #[error(
        "--initial-cluster has {missing} but missing from --initial-advertise-peer-urls={advertised} ({reason})"
    )]
    NotAdvertised { missing: String, advertised: String, reason: String },
    #[error(
        "--initial-advertise-peer-urls has {missing} but missing from --initial-cluster={cluster}"
    )]
    NotInCluster { missing: String, cluster: String },
    #[error("failed to resolve {advertised} to match --initial-cluster={cluster} ({reason})")]
    Unresolved { advertised: String, cluster: String, reason: String },
    #[error("initial cluster {cluster} has duplicate url")]
    Duplicate { cluster: String },
    #[error("member exists with identical ID {id:x}")]
    SameId { id: u64 },
    #[error("cannot use 0 as member id")]
    NoId,
}

/// Resolves the host names in peer URLs.
pub struct Resolver<'a> {
    /// Returns the first address of `host:port`, or an error message.
    pub lookup: &'a dyn Fn(&str) -> Result<SocketAddr, String>,
    /// How long to retry a failed lookup, at one attempt per second. etcd retries for 30 seconds.
    pub patience: Duration,
}

impl Resolver<'_> {
    /// Replaces the URL's host with its address. Unix sockets and `localhost` are unchanged.
    fn resolve(&self, url: &PeerUrl) -> Result<PeerUrl, String> {
        const RETRY_INTERVAL: Duration = Duration::from_secs(1);
        let host = split_host_port(&url.host).map_or("", |(host, _)| host);
        if url.scheme.starts_with("unix") || host == "localhost" {
            return Ok(url.clone());
        }
        let mut remaining = self.patience;
        loop {
            // An IP address needs no lookup.
            let address = url.host.parse::<SocketAddr>();
            match address.or_else(|_| (self.lookup)(&url.host)) {
                Ok(address) => {
                    let host = address.to_string();
                    let text = url.text.replacen(&url.host, &host, 1);
                    return Ok(PeerUrl { text, host, ..url.clone() });
                }
                Err(reason) if remaining < RETRY_INTERVAL => {
                    return Err(format!("failed to resolve {:?} ({reason})", url.text));
                }
                Err(_) => {
                    std::thread::sleep(RETRY_INTERVAL);
                    remaining -= RETRY_INTERVAL;
                }
            }
        }
    }
}

/// The members of a new cluster by name, each with its sorted peer URLs.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct InitialCluster {
    members: BTreeMap<String, Vec<PeerUrl>>,
}

impl fmt::Display for InitialCluster {
    /// Formats the members as sorted, comma-separated `name=url` pairs.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let pair = |(name, urls): (&String, &Vec<PeerUrl>)| -> Vec<String> {
            urls.iter().map(|url| format!("{name}={url}")).collect()
        };
        let mut pairs: Vec<String> = self.members.iter().flat_map(pair).collect();
        pairs.sort();
        f.write_str(&pairs.join(","))
    }
}

fn joined(urls: &[PeerUrl]) -> String {
    urls.iter().map(ToString::to_string).collect::<Vec<_>>().join(",")
}

fn go_list(urls: &[PeerUrl]) -> String {
    let quoted: Vec<String> = urls.iter().map(|url| format!("{:?}", url.text)).collect();
    format!("[{}]", quoted.join(" "))
}

impl InitialCluster {
    /// Parses `name=url,name=url`. A repeated name adds a URL, and empty items are ignored.
    pub fn parse(text: &str) -> Result<Self, ClusterError> {
        let mut named: BTreeMap<String, Vec<&str>> = BTreeMap::new();
        for (name, url) in initial_cluster::entries(text) {
            named.entry(name.to_owned()).or_default().push(url.unwrap_or_default());
        }
        let parse = |(name, urls)| Ok((name, PeerUrl::parse_all::<'_>(urls)?));
        let members = named
            .into_iter()
            .map(|(name, urls): (String, Vec<&str>)| (name, urls))
            .map(parse)
            .collect::<Result<_, ClusterError>>()?;
        Ok(Self { members })
    }

    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.members.keys().map(String::as_str)
    }

    /// Returns a member's sorted peer URLs, or `None` if no member has this name.
    pub fn urls(&self, name: &str) -> Option<&[PeerUrl]> {
        self.members.get(name).map(Vec::as_slice)
    }

    /// Runs etcd's bootstrap checks for the member `name`.
    ///
    /// The member must be in the cluster, and no URL may appear twice. The member's URLs must equal
    /// the `advertised` ones, either literally or after name resolution.
    pub fn verify(
        &self,
        name: &str,
        advertised: &[PeerUrl],
        resolver: &Resolver<'_>,
    ) -> Result<(), ClusterError> {
        let own =
            self.urls(name).ok_or_else(|| ClusterError::NoLocalName { name: name.to_owned() })?;
        if let Err(reason) = check_same_endpoints(advertised, own, resolver) {
            return Err(Self::explain_mismatch(name, own, advertised, reason));
        }
        let mut all: Vec<&PeerUrl> = self.members.values().flatten().collect();
        let count = all.len();
        all.sort();
        all.dedup();
        if all.len() < count {
            return Err(ClusterError::Duplicate { cluster: self.to_string() });
        }
        Ok(())
    }

    /// Returns the error for a member whose `own` URLs differ from the `advertised` ones.
    fn explain_mismatch(
        name: &str,
        own: &[PeerUrl],
        advertised: &[PeerUrl],
        reason: String,
    ) -> ClusterError {
        let not_advertised = own.iter().filter(|url| !advertised.contains(url));
        let missing: Vec<String> = not_advertised.map(|url| format!("{name}={url}")).collect();
        if !missing.is_empty() {
            let missing = missing.join(",");
            return ClusterError::NotAdvertised { missing, advertised: joined(advertised), reason };
        }
        let members = BTreeMap::from([(name.to_owned(), advertised.to_vec())]);
        let cluster = Self { members }.to_string();
        let not_in_cluster = advertised.iter().filter(|url| !own.contains(url));
        let missing: Vec<String> = not_in_cluster.map(ToString::to_string).collect();
        if !missing.is_empty() {
            return ClusterError::NotInCluster { missing: missing.join(","), cluster };
        }
        ClusterError::Unresolved { advertised: joined(advertised), cluster, reason }
    }

    /// Returns each member's ID and name, sorted by ID.
    pub fn ids(&self, token: &str) -> Result<Vec<(u64, &str)>, ClusterError> {
        let mut ids = Vec::new();
        for (name, urls) in &self.members {
            let urls: Vec<String> = urls.iter().map(|url| url.text.clone()).collect();
            ids.push((member_id(&urls, token, None), name.as_str()));
        }
        ids.sort_unstable();
        for pair in ids.windows(2) {
            if let [(one, _), (other, _)] = pair
                && one == other
            {
                return Err(ClusterError::SameId { id: *one });
            }
        }
        if ids.first().is_some_and(|(id, _)| *id == 0) {
            return Err(ClusterError::NoId);
        }
        Ok(ids)
    }
}

/// Derives a member ID from its sorted peer URLs.
///
/// For a member that joins a running cluster, `token` is empty and `now` is the Unix time in
/// seconds.
pub fn member_id(urls: &[String], token: &str, now: Option<u64>) -> u64 {
    let mut hash = Sha1::new();
    for url in urls {
        hash.update(url);
    }
    hash.update(token);
    if let Some(now) = now {
        hash.update(now.to_string());
    }
    id_from_digest(hash)
}

/// Derives the cluster ID from the member IDs, which must be in ascending order.
pub fn cluster_id(members: impl IntoIterator<Item = u64>) -> u64 {
    let mut hash = Sha1::new();
    for id in members {
        hash.update(id.to_be_bytes());
    }
    id_from_digest(hash)
}

fn id_from_digest(hash: Sha1) -> u64 {
    let [a, b, c, d, e, f, g, h, ..]: [u8; 20] = hash.finalize().into();
    u64::from_be_bytes([a, b, c, d, e, f, g, h])
}

/// Checks that two sorted lists refer to the same endpoints. The error describes the difference.
fn check_same_endpoints(
    one: &[PeerUrl],
    other: &[PeerUrl],
    resolver: &Resolver<'_>,
) -> Result<(), String> {
    if one.len() != other.len() {
        return Err(format!("len({}) != len({})", go_list(one), go_list(other)));
    }
    if first_mismatch(one, other).is_none() {
        return Ok(());
    }
    let one = resolve_sorted(one, resolver)?;
    let other = resolve_sorted(other, resolver)?;
    match first_mismatch(&one, &other) {
        None => Ok(()),
        Some((a, b)) => Err(format!("resolved urls: {:?} != {:?}", a.text, b.text)),
    }
}

fn first_mismatch<'a>(
    one: &'a [PeerUrl],
    other: &'a [PeerUrl],
) -> Option<(&'a PeerUrl, &'a PeerUrl)> {
    one.iter().zip(other).find(|(a, b)| !a.same_endpoint(b))
}

fn resolve_sorted(urls: &[PeerUrl], resolver: &Resolver<'_>) -> Result<Vec<PeerUrl>, String> {
    let mut found = urls.iter().map(|url| resolver.resolve(url)).collect::<Result<Vec<_>, _>>()?;
    found.sort();
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_match_etcd() {
        let cluster = InitialCluster::parse("m=http://127.0.0.1:21203").unwrap();
        for (token, member, id) in [
            ("etcd-cluster", 0xee40_c128_4406_2182, 0xd288_d18f_9512_f9bc),
            ("tok2", 0x5b90_e54b_d8fc_990b, 0x132c_337c_51cc_3d27),
        ] {
            assert_eq!(cluster.ids(token).unwrap(), [(member, "m")]);
            assert_eq!(cluster_id([member]), id);
        }
        let text = "a=http://127.0.0.1:21121,b=http://127.0.0.1:21122,,c=http://127.0.0.1:21123";
        let ids = InitialCluster::parse(text).unwrap();
        let ids = ids.ids("tok1").unwrap();
        let want = [
            (0x0fb7_5eeb_c832_8607, "a"),
            (0x26cb_182f_5496_a935, "c"),
            (0x9e25_c9c3_3787_ba31, "b"),
        ];
        assert_eq!(ids, want);
        assert_eq!(cluster_id(ids.iter().map(|(id, _)| *id)), 0x830f_086b_047f_b910);
    }

    fn verify(cluster: &str, name: &str, advertised: &str) -> Result<(), String> {
        let lookup = |address: &str| match address {
            "one:1" => Ok(SocketAddr::from(([10, 0, 0, 1], 1))),
            "two:1" => Ok(SocketAddr::from(([10, 0, 0, 2], 1))),
            other => Err(format!("lookup {other}: no such host")),
        };
        let resolver = Resolver { lookup: &lookup, patience: Duration::ZERO };
        let cluster = InitialCluster::parse(cluster).map_err(|error| error.to_string())?;
        let advertised = PeerUrl::parse_all(advertised.split(',')).unwrap();
        cluster.verify(name, &advertised, &resolver).map_err(|error| error.to_string())
    }

    #[test]
    fn invalid_clusters_are_rejected_with_etcd_messages() {
        let valid = "m=http://one:1,m=http://localhost:2,n=http://two:1";
        assert_eq!(verify(valid, "m", "http://localhost:2,http://10.0.0.1:1"), Ok(()));
        assert_eq!(verify("m=http://[::0:1]:1", "m", "http://[::1]:1"), Ok(()));
        for (cluster, name, advertised, text) in [
            (
                valid,
                "x",
                "http://a:1",
                "couldn't find local name \"x\" in the initial cluster configuration",
            ),
            (
                valid,
                "m",
                "http://one:1",
                "--initial-cluster has m=http://localhost:2 but missing from \
                 --initial-advertise-peer-urls=http://one:1 (len([\"http://one:1\"]) != \
                 len([\"http://localhost:2\" \"http://one:1\"]))",
            ),
            (
                "m=http://one:1",
                "m",
                "http://one:1,http://two:1",
                "--initial-advertise-peer-urls has http://two:1 but missing from \
                 --initial-cluster=m=http://one:1,m=http://two:1",
            ),
            (
                "m=http://one:1",
                "m",
                "http://two:1",
                "--initial-cluster has m=http://one:1 but missing from \
                 --initial-advertise-peer-urls=http://two:1 (resolved urls: \
                 \"http://10.0.0.2:1\" != \"http://10.0.0.1:1\")",
            ),
            (
                "m=http://nowhere:1",
                "m",
                "http://one:1",
                "--initial-cluster has m=http://nowhere:1 but missing from \
                 --initial-advertise-peer-urls=http://one:1 (failed to resolve \
                 \"http://nowhere:1\" (lookup nowhere:1: no such host))",
            ),
            (
                "m=http://one:1,n=http://one:1",
                "m",
                "http://one:1",
                "initial cluster m=http://one:1,n=http://one:1 has duplicate url",
            ),
            ("m", "m", "http://one:1", "URL scheme must be http, https, unix, or unixs: "),
        ] {
            assert_eq!(verify(cluster, name, advertised).unwrap_err(), text);
        }
    }
}
