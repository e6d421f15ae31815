//! Reads the settings of the etcd in a container or a Pod, and derives how to connect to it.

use super::launch::Launch;
use super::words::etcd_arguments;
use super::{checks, docker, pod};
use crate::base::container::{EtcdService, Workload, WorkloadIdentity};
use crate::base::excerpt::Url;
use crate::base::text::host::{is_loopback, is_wildcard};
use crate::client::Endpoint;
use crate::deployment::server_config::Flag;
use crate::deployment::server_log::{LogReader, LogTimeRange, LoggedMember, Time};
use crate::deployment::{Error, Installer, MemberSettings, Mount, UNKNOWN, peers};

const DEFAULT_PORT: u16 = 2379;

/// Reads the settings for a diagnosis.
pub(crate) fn load_workload(workload: &Workload) -> Result<MemberSettings, Error> {
    let (mut settings, launch) = read(workload);
    match workload {
        Workload::Container(container) => {
            settings.is_remote = !container.shares_files();
            settings.mounts = container.volumes().into_iter().map(Mount::from).collect();
            if container.maps_users() {
                settings.user_id = None;
            }
        }
        Workload::Pod(pod) => match pod.state_with_events() {
            Ok(state) => settings.state = Some(state),
            Err(error) => settings.skipped.push(format!("the Pod's events: {error}")),
        },
    }
    launch.apply(&mut settings)?;
    // Ignore a failure to list the peers. The printed commands then have a placeholder.
    let peers = peers(&service(workload.clone())).unwrap_or_default();
    settings.peers = peers.into_iter().map(|peer| peer.workload).collect();
    Ok(settings)
}

fn read(workload: &Workload) -> (MemberSettings, Launch) {
    let mut settings = MemberSettings {
        workload: Some(workload.clone()),
        state: Some(workload.state()),
        is_remote: true,
        ..MemberSettings::default()
    };
    let launch = match workload {
        Workload::Container(container) => docker::read(&container.inspect, &mut settings),
        Workload::Pod(it) => {
            settings.installer = it.manifest.is_from_kubeadm().then_some(Installer::Kubeadm);
            pod::read(&it.manifest, &mut settings)
        }
    };
    (settings, launch)
}

/// Derives how to connect to the etcd in `workload`.
pub(crate) fn service(workload: Workload) -> EtcdService {
    describe(&running_settings(&workload), workload)
}

/// Like [`service`], for the workload that the user named.
///
/// On the host's network, a guessed port can be that of another etcd, so the log supplies it.
pub(crate) fn target_service(workload: Workload) -> EtcdService {
    const FLAGS: [Flag; 3] =
        [Flag::ListenClientUrls, Flag::AdvertiseClientUrls, Flag::InitialAdvertisePeerUrls];
    let mut settings = running_settings(&workload);
    if workload.uses_host_network()
        && !settings.is_complete
        && !settings.is_known(FLAGS[0])
        && let Some(LoggedMember { name, last_start: Some(start), .. }) = logged_member(&workload)
    {
        let logged =
            FLAGS.into_iter().filter_map(|flag| Some((flag, start.flag_value(flag.name())?)));
        settings.values.extend(logged.chain([(Flag::Name, name)]));
        // Derive a missing listen URL from the advertised one, which is all that etcd 3.4 and ekd
        // log.
        let advertised = settings.urls(FLAGS[1]).first().map(Endpoint::of);
        if let Some((url, port)) = advertised.and_then(|url| url.port().map(|port| (url, port))) {
            let scheme = if url.tls { "https" } else { "http" };
            settings.values.entry(FLAGS[0]).or_insert(format!("{scheme}://0.0.0.0:{port}"));
        }
    }
    describe(&settings, workload)
}

fn running_settings(workload: &Workload) -> MemberSettings {
    let (mut settings, mut launch) = read(workload);
    if let (Workload::Container(container), None) = (workload, &launch.arguments)
        && let Some(command) = container.running_command()
    {
        launch.arguments = etcd_arguments(&command, &mut launch.environment);
        launch.has_all_variables = false;
    }
    launch.guess(&mut settings);
    checks::finish(&mut settings);
    settings
}

/// Chooses the address, the port and the TLS name for a client. Where the settings are unknown, it
/// uses what the workload declares, and then the usual values.
fn describe(settings: &MemberSettings, workload: Workload) -> EtcdService {
    let listener = best_listener(settings, &workload);
    let advertised = best_advertised_url(settings);
    let host = match &listener {
        Some(url) if !url.name.contains(UNKNOWN) => url.name.clone(),
        _ => "0.0.0.0".to_owned(),
    };
    let port = match &listener {
        Some(url) => url.port(),
        None => declared_port(&workload),
    };
    // Use the advertised name, because the certificate is issued for it.
    let server_name = match &advertised {
        Some(url) => url.name.clone(),
        None => cluster_name(&workload).unwrap_or("localhost".to_owned()),
    };
    let peer_urls = settings.urls(Flag::InitialAdvertisePeerUrls);
    let initial_urls = settings.initial_cluster().into_iter().map(|(_, url)| url);
    // Do not assume a single member if the initial cluster is set but cannot be read.
    let is_list_unknown =
        settings.is_set(Flag::InitialCluster) && !settings.is_known(Flag::InitialCluster);
    EtcdService {
        identity: identity(settings),
        listener: host,
        port: port.unwrap_or(DEFAULT_PORT),
        uses_tls: listener.or(advertised).map(|url| url.tls),
        server_name,
        // With a CA, etcd asks for a certificate even without `--client-cert-auth`.
        requires_client_certificate: settings.is_set(Flag::TrustedCaFile),
        initial_peers: initial_urls.filter(|url| !url.is_among(&peer_urls)).collect(),
        starts_alone: settings.is_complete && !is_list_unknown && !settings.has_peers(),
        peer_urls,
        workload,
        read_settings: target_service,
        read_log: logged_identity,
    }
}

/// Prefers a client listener that can be reached from outside, and then one with TLS.
fn best_listener(settings: &MemberSettings, workload: &Workload) -> Option<Endpoint> {
    // A forward arrives on the loopback interface, and a connection to a container does not.
    let is_pod = matches!(workload, Workload::Pod(_));
    let is_reachable = |host: &str| is_wildcard(host) || is_loopback(host) == is_pod;
    tcp_urls(settings, Flag::ListenClientUrls)
        .min_by_key(|url| (!is_reachable(&url.name), !url.tls))
}

/// Returns an advertised URL that names a host, and prefers one with TLS.
fn best_advertised_url(settings: &MemberSettings) -> Option<Endpoint> {
    let names_host = |url: &Endpoint| !url.name.contains(UNKNOWN) && !is_wildcard(&url.name);
    tcp_urls(settings, Flag::AdvertiseClientUrls).filter(names_host).min_by_key(|url| !url.tls)
}

/// Returns the URLs of a flag whose port is known, even if their host is not.
fn tcp_urls(settings: &MemberSettings, flag: Flag) -> impl Iterator<Item = Endpoint> {
    let list = settings.values.get(&flag).into_iter().flat_map(|list| list.split(','));
    list.map(|url| Endpoint::parse(url, false)).filter(|url| url.port().is_some())
}

/// Returns the name and the client URLs that a member with these settings publishes.
pub(crate) fn identity(settings: &MemberSettings) -> WorkloadIdentity {
    let mut client_urls = settings.urls(Flag::AdvertiseClientUrls);
    // With these two settings, etcd publishes the address of its default route, if it has one.
    if client_urls == [Url::new("http://localhost:2379")]
        && settings.raw(Flag::ListenClientUrls).is_none_or(|urls| urls.contains("//0.0.0.0:"))
    {
        client_urls.clear();
    }
    WorkloadIdentity {
        name: settings.member_facts().name,
        client_urls,
        ..WorkloadIdentity::default()
    }
}

/// Returns the only member whose start the log of the running process records.
fn logged_member(workload: &Workload) -> Option<LoggedMember> {
    let mut reader = LogReader::new(LogTimeRange::new(Time::now()));
    reader.read(workload.name(), &workload.log_start()[..]);
    let members = reader.finish().ok()?.members.into_iter();
    let mut started = members.filter(|member| {
        let start = member.last_start.as_ref();
        start.is_some_and(|start| start.settings.contains_key(Flag::DataDir.name()))
    });
    let first = started.next()?;
    started.next().is_none().then_some(first)
}

fn logged_identity(workload: &Workload) -> Option<WorkloadIdentity> {
    let LoggedMember { name, id, cluster_id, last_start, .. } = logged_member(workload)?;
    let urls = last_start?.urls.remove(Flag::AdvertiseClientUrls.name()).unwrap_or_default();
    Some(WorkloadIdentity {
        name: Some(name),
        // Skip a value without a scheme, which is the log reader's placeholder for an overlong URL.
        client_urls: urls.into_iter().filter(|url| url.scheme().is_some()).collect(),
        member_id: id.map(|id| id.0),
        cluster_id: cluster_id.map(|id| id.0),
    })
}

/// Reads the settings for a connection. Unlike [`load_workload`], this also guesses from a script.
pub(crate) fn connection_settings(workload: &Workload) -> MemberSettings {
    let (mut settings, launch) = read(workload);
    launch.guess(&mut settings);
    checks::finish(&mut settings);
    settings
}

/// Returns the port that a Pod declares for clients.
fn declared_port(workload: &Workload) -> Option<u16> {
    let Workload::Pod(pod) = workload else { return None };
    pod.etcd_container()?.ports.iter().find(|port| port.name.contains("client"))?.container_port
}

/// Returns the DNS name of a Pod behind a headless Service.
fn cluster_name(workload: &Workload) -> Option<String> {
    let Workload::Pod(pod) = workload else { return None };
    let spec = &pod.manifest.spec;
    let (host, service) = spec.hostname.as_ref().zip(spec.subdomain.as_ref())?;
    Some(format!("{host}.{service}.{}.svc.cluster.local", pod.namespace))
}
