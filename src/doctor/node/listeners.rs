//! Checks that a member serves the remote clients to which it advertises itself.
//!
//! A failure proves a fault only at an address of this machine. NAT, a load balancer or a Kubernetes
//! Service can work for every client, and still fail from the member's own node.

use std::net::{SocketAddr, ToSocketAddrs as _, UdpSocket};

use super::findings::Findings;
use super::member::ExaminedMember;
use super::membership::may_serve;
use super::{MemberAnswer, MemberReply, open_files};
use crate::base::causes::CauseId;
use crate::base::excerpt::Url;
use crate::base::text::host::is_loopback;
use crate::client::{Cause, Endpoint};
use crate::deployment::server_config::Flag;
use crate::doctor::StartForecast;
use crate::doctor::repair::Procedure;

pub(super) fn check(
    member: &ExaminedMember<'_>,
    answer: Option<&MemberAnswer>,
    found: &mut Findings,
) {
    let faults_before = found.faults.len();
    if let Some(answer) = answer
        && member.is_running()
    {
        for (url, cause) in &answer.failed_urls {
            check_failed_url(member, url, cause, found);
        }
    }
    // Do not warn if the advertised URL answers, because a proxy then serves it.
    let is_served = answer.is_some_and(|it| {
        matches!(it.reply, MemberReply::Status { .. })
            && it.checks.iter().all(|check| check.cause != Some(CauseId::WrongClientUrl))
    });
    if found.faults.len() == faults_before && !is_served && listens_only_on_loopback(member) {
        let advertised = member.settings.urls(Flag::AdvertiseClientUrls);
        if let Some(url) = advertised.iter().find(|url| !Endpoint::of(url).is_local()) {
            let text = describe_loopback(member, url);
            found.warnings.push(format!("{text}, so remote clients reach it only through a proxy"));
        }
    }
}

fn listens_only_on_loopback(member: &ExaminedMember<'_>) -> bool {
    let settings = member.settings;
    let flag = Flag::ListenClientUrls;
    // An unset flag counts as loopback, because its default is localhost.
    let is_known = settings.is_known(flag) || (settings.is_complete && !settings.is_set(flag));
    is_known && settings.urls(flag).iter().all(|url| is_loopback(&Endpoint::of(url).name))
}

fn describe_loopback(member: &ExaminedMember<'_>, url: &Url) -> String {
    format!(
        "{} advertises {url}, but --listen-client-urls has only loopback addresses",
        member.name
    )
}

fn check_failed_url(member: &ExaminedMember<'_>, url: &Url, cause: &Cause, found: &mut Findings) {
    if is_on_this_host(url) {
        if matches!(
            cause,
            Cause::Silent(_) | Cause::Pending(_) | Cause::Unanswered(_) | Cause::ConnectTimedOut(_)
        ) {
            return report_silence(member, url, cause, found);
        }
        if matches!(cause, Cause::Refused) && lacks_listener(member, url) {
            return report_refusal(member, url, found);
        }
    }
    found.skipped.push(format!("the advertised URL {url}, which fails from this node: {cause}"));
}

/// Returns whether the settings explain a refusal. Otherwise, they can be newer than the process.
fn lacks_listener(member: &ExaminedMember<'_>, url: &Url) -> bool {
    // Do not judge a loopback URL. In a container, it can mean a port that the host forwards.
    if Endpoint::of(url).is_local() {
        return false;
    }
    if listens_only_on_loopback(member) {
        return true;
    }
    let settings = member.settings;
    let flag = Flag::ListenClientUrls;
    settings.is_known(flag) && !settings.urls(flag).iter().any(|listener| may_serve(listener, url))
}

fn report_refusal(member: &ExaminedMember<'_>, url: &Url, found: &mut Findings) {
    let text = if listens_only_on_loopback(member) {
        describe_loopback(member, url)
    } else {
        format!("{} advertises {url}, but --listen-client-urls lacks that address", member.name)
    };
    let repair = format!(
        "In {}, add the advertised IP address and port to --listen-client-urls, and restart etcd. \
         That opens it to the network. If it has only local clients, advertise a loopback \
         address instead.",
        member.settings.place()
    );
    let text = format!("{text}, so every remote client is refused");
    found.fault(CauseId::WrongClientUrl, StartForecast::Starts, text, Procedure::new(repair, []));
}

fn report_silence(member: &ExaminedMember<'_>, url: &Url, cause: &Cause, found: &mut Findings) {
    let mut text = format!("{} does not answer at its advertised URL {url}: {cause}", member.name);
    let repair = match open_files::near_limit(member) {
        Some(files) => {
            text += &format!("; {files}");
            "Restart the client that holds those connections, and make it reuse them. If your \
             clients need that many, raise etcd's limit, which is LimitNOFILE in a systemd unit."
        }
        None => {
            "Look for a firewall rule on that address and port, and for another program that \
             listens there."
        }
    };
    let repair = Procedure::new(format!("{repair} Then run the doctor again."), []).complete();
    found.fault(CauseId::NoAnswer, StartForecast::Starts, text, repair);
}

/// Returns whether all addresses of the URL belong to this machine.
fn is_on_this_host(url: &Url) -> bool {
    let endpoint = Endpoint::of(url);
    let resolved = endpoint.port().and_then(|port| (&*endpoint.name, port).to_socket_addrs().ok());
    // With `ip_nonlocal_bind`, any address can be bound, but only an own one has a route. Connecting
    // a UDP socket sends nothing.
    let is_own = |address: SocketAddr| {
        UdpSocket::bind((address.ip(), 0)).and_then(|socket| socket.connect(address)).is_ok()
    };
    resolved.is_some_and(|mut addresses| addresses.all(is_own))
}
