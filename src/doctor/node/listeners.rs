//! Checks that a member listens for the remote clients to which it advertises itself.

use std::io::ErrorKind;
use std::net::{SocketAddr, TcpStream, ToSocketAddrs as _, UdpSocket};
use std::time::Duration;

use super::findings::Findings;
use super::member::Member;
use super::{Answer, Reply};
use crate::base::causes::CauseId;
use crate::base::excerpt::Url;
use crate::base::text::host::is_loopback;
use crate::client::Endpoint;
use crate::deployment::server_config::Flag;
use crate::doctor::Start;
use crate::doctor::repair::Procedure;

const PROBE_TIMEOUT: Duration = Duration::from_secs(1);

pub(super) fn check(member: &Member<'_>, answer: Option<&Answer>, found: &mut Findings) {
    let Member { name, settings, .. } = member;
    let flag = Flag::ListenClientUrls;
    // The default is localhost.
    let is_known = settings.is_known(flag) || settings.is_complete && !settings.is_set(flag);
    if !is_known || !settings.urls(flag).iter().all(|url| is_loopback(&Endpoint::of(url).name)) {
        return;
    }
    let advertised = settings.urls(Flag::AdvertiseClientUrls);
    let Some(url) = advertised.iter().find(|url| !Endpoint::of(url).is_local()) else { return };
    let text = format!("{name} advertises {url}, but --{flag} has only loopback addresses");

    if let Some(Answer { reply: Reply::Status { .. }, checks, .. }) = answer {
        // A proxy can serve the advertised URL.
        if checks.iter().all(|check| check.cause != Some(CauseId::WrongClientUrl)) {
            return;
        }
        if settings.workload.is_none() && is_refused_by_this_node(url) {
            let repair = format!(
                "In {}, add the advertised IP address and port to --{flag}, and restart etcd. \
                 That opens it to the network. If it has only local clients, advertise a loopback \
                 address instead.",
                settings.place()
            );
            let text = format!("{text}, so every remote client is refused");
            let repair = Procedure::new(repair, []);
            return found.fault(CauseId::WrongClientUrl, Start::Starts, text, repair);
        }
    }
    found.warnings.push(format!("{text}, so remote clients reach it only through a proxy"));
}

/// Returns whether the URL's addresses belong to this machine, and nothing listens on them.
fn is_refused_by_this_node(url: &Url) -> bool {
    let endpoint = Endpoint::of(url);
    let resolved = endpoint.port().and_then(|port| (&*endpoint.name, port).to_socket_addrs().ok());
    let is_refused = |address: SocketAddr| {
        UdpSocket::bind((address.ip(), 0)).is_ok()
            && TcpStream::connect_timeout(&address, PROBE_TIMEOUT)
                .is_err_and(|error| error.kind() == ErrorKind::ConnectionRefused)
    };
    resolved.is_some_and(|mut addresses| addresses.all(is_refused))
}
