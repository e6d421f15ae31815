//! Derives from the settings how a member runs, and which certificates its clients can use.

use std::path::{Path, PathBuf};

use super::{Installer, Settings};
use crate::client::Endpoint;
use crate::container::Workload;
use crate::disk::{OnDisk, Storage as _, parent_of};
use crate::doctor::repair::{Deployment, Files, Kubeadm, Rancher, Site};
use crate::host::{is_loopback, is_wildcard};
use crate::inspect::MemberFacts;
use crate::server_log::Time;
use crate::tls::{Chain, PemFile, Roots, Usage};

/// `data` and `wal` are the examined directories, if a command can change them.
pub(in crate::doctor::offline) fn find_site(
    settings: &Settings,
    data: Option<&Path>,
    wal: Option<&Path>,
) -> Site {
    let is_configured = data.is_some_and(|data| settings.has_data_dir(data));
    // The commands must not stop a member to repair some other directory.
    let is_other = data.is_some() && !is_configured && settings.data_dir().is_ok();
    let mut site = match &settings.workload {
        _ if is_other => Site::default(),
        Some(workload) => settings.workload_site.get_or_init(|| Site::of(workload)).clone(),
        None => Site {
            deployment: deployment(settings, data),
            config: (!settings.files.is_empty()).then(|| settings.place()),
            ..Site::default()
        },
    };
    site.files = match (data, &settings.workload) {
        (Some(data), _) => Files::Local {
            data: data.to_owned(),
            wal: wal.map(Path::to_owned),
            may_be_copy: !is_configured,
        },
        (None, Some(Workload::Container(_))) => container_files(settings),
        (None, _) => Files::Elsewhere,
    };
    site
}

fn deployment(settings: &Settings, data: Option<&Path>) -> Deployment {
    let mut paths = data.into_iter().chain(settings.files.iter().map(PathBuf::as_path));
    (paths.find_map(Rancher::of).map(Deployment::Rancher))
        .or_else(|| settings.kubeadm().map(Deployment::Kubeadm))
        .or_else(|| Some(Deployment::Systemd { unit: settings.unit.clone()? }))
        .unwrap_or_default()
}

fn container_files(settings: &Settings) -> Files {
    let wal = settings.text("wal-dir").map(PathBuf::from);
    settings.own_data_dir().map_or(Files::Elsewhere, |data| Files::Container { data, wal })
}

impl Settings {
    /// Returns how the member runs, for a doctor that has not read its files.
    pub(crate) fn site(&self) -> Site {
        find_site(self, None, None)
    }

    /// Returns whether `path` is the configured data directory.
    pub(crate) fn has_data_dir(&self, path: &Path) -> bool {
        let disk = OnDisk::default();
        self.data_dir().is_ok_and(|own| disk.resolve(&own) == disk.resolve(path))
    }

    /// Returns the configured name and peer URLs, or etcd's defaults if they apply.
    pub(in crate::doctor::offline) fn member_facts(&self) -> MemberFacts {
        let value = |flag, default| {
            self.text(flag).or((self.is_complete && !self.is_set(flag)).then_some(default))
        };
        let urls = value("initial-advertise-peer-urls", "http://localhost:2380");
        MemberFacts {
            name: value("name", "default").map(str::to_owned),
            peer_urls: urls.map(|urls| urls.split(',').map(|it| it.trim().to_owned()).collect()),
            ..MemberFacts::default()
        }
    }

    pub(super) fn kubeadm(&self) -> Option<Kubeadm> {
        let manifest = self.files.first().filter(|_| self.installer == Some(Installer::Kubeadm))?;
        let manifest = std::path::absolute(manifest).ok()?;
        Some(Kubeadm { manifests: parent_of(&manifest).to_owned() })
    }
}

/// Returns the flags with which `ekctl` passes the member's handshake.
pub(in crate::doctor::offline) fn tls_flags(settings: &Settings) -> Option<Vec<String>> {
    let now = Time::now().utc()?.timestamp();
    let path = |flag: &str| settings.path(flag).ok()?.filter(|it| it.is_file());
    let is_trusted = |file: &Path, ca: &Path, usage| {
        let roots = PemFile::read(ca).and_then(|pem| Roots::from_pem(&pem));
        let (Ok(chain), Ok(roots)) = (Chain::read(file), roots) else { return false };
        chain.allows(usage) && chain.verify(&roots, usage, now).is_ok()
    };
    let server = path("cert-file")?;
    let authorities =
        Vec::from_iter(["trusted-ca-file", "peer-trusted-ca-file"].into_iter().filter_map(path));
    // An installer's certificates are valid again after the repair that these flags will check.
    let is_installed = settings.installer.is_some_and(|it| !it.client_certificates().is_empty());
    let issuer =
        authorities.iter().find(|ca| is_installed || is_trusted(&server, ca, Usage::Server));
    let mut flags = vec!["--cacert".to_owned(), issuer.unwrap_or(&server).display().to_string()];
    if !settings.is_set("trusted-ca-file") && !settings.is_on("client-cert-auth") {
        return Some(flags);
    }
    let ca = path("trusted-ca-file")?;
    let stems = settings.installer.map(Installer::client_certificates).unwrap_or_default();
    let installed = stems
        .iter()
        .map(|stem| ["crt", "key"].map(|end| ca.with_file_name(format!("{stem}.{end}"))));
    let installed: Vec<_> = installed.filter(|pair| pair.iter().all(|it| it.is_file())).collect();
    let own = ["", "peer-"].into_iter().filter_map(|role| {
        Some([path(&format!("{role}cert-file"))?, path(&format!("{role}key-file"))?])
    });
    let valid =
        installed.iter().cloned().chain(own).find(|[cert, _]| is_trusted(cert, &ca, Usage::Client));
    let [cert, key] = valid.or(installed.first().cloned())?.map(|it| it.display().to_string());
    flags.extend(["--cert".to_owned(), cert, "--key".to_owned(), key]);
    Some(flags)
}

/// Returns the flags with which `ekctl doctor` asks this member, unless it cannot be asked.
pub(crate) fn request_flags(settings: &Settings) -> Option<Vec<String>> {
    let uses_tls = |url: &String| url.starts_with("https://");
    let listeners = settings.list("listen-client-urls");
    let (mut flags, is_secure) = match &settings.workload {
        Some(workload) if !workload.state().is_running => return None,
        Some(workload) => (workload.flags(), listeners.iter().any(uses_tls)),
        None => {
            let endpoint = own_endpoint(settings, &listeners)?;
            let metrics = settings.list("listen-metrics-urls").into_iter().find(|it| !uses_tls(it));
            let mut flags = vec![format!("--endpoints={endpoint}")];
            flags.extend(metrics.map(|url| format!("--metrics-urls={}", on_this_host(&url))));
            (flags, uses_tls(&endpoint))
        }
    };
    flags.extend(is_secure.then(|| tls_flags(settings)).flatten().unwrap_or_default());
    Some(flags)
}

/// Prefers a listener that the certificate names. An advertised URL can lead to a load balancer.
fn own_endpoint(settings: &Settings, listeners: &[String]) -> Option<String> {
    let certificate = settings
        .path("cert-file")
        .ok()
        .flatten()
        .filter(|it| it.is_file())
        .and_then(|it| Chain::read(&it).ok());
    let mut urls: Vec<_> = listeners.iter().map(|url| on_this_host(url)).collect();
    urls.sort_by_key(|url| !is_loopback(&Endpoint::parse(url, false).name));
    urls.extend(settings.list("advertise-client-urls"));
    urls.into_iter().filter(|url| url.starts_with("http")).min_by_key(|url| {
        let url = Endpoint::parse(url, false);
        url.tls && certificate.as_ref().is_some_and(|it| !it.leaf.is_valid_for(&url.name))
    })
}

fn on_this_host(listener: &str) -> String {
    let url = Endpoint::parse(listener, false);
    match (listener.split_once("://"), url.port()) {
        (Some((scheme, _)), Some(port)) if is_wildcard(&url.name) => {
            format!("{scheme}://127.0.0.1:{port}")
        }
        _ => listener.to_owned(),
    }
}
