//! Checks a static Pod for paths outside its volumes, probes that miss etcd, and a second manifest.

use std::fs;
use std::path::Path;

use super::findings::Findings;
use super::member::ExaminedMember;
use super::membership::may_serve;
use crate::base::causes::CauseId;
use crate::base::container::Workload;
use crate::base::disk::parent_of;
use crate::base::excerpt::Url;
use crate::deployment::Installer;
use crate::deployment::server_config::Flag;
use crate::doctor::StartForecast;
use crate::doctor::repair::{Kubeadm, Procedure, rename, unused};

pub(super) fn check(member: &ExaminedMember<'_>, found: &mut Findings) {
    check_mounts(member, found);
    check_probes(member, found);
    check_manifests(member, found);
    found.warnings.extend(Kubeadm::of(member.settings).and_then(|it| it.parked_api_server()));
}

/// Reports a probe of a URL on which etcd does not listen. etcd answers between the restarts that
/// such a probe causes, and logs each one as a normal stop.
fn check_probes(member: &ExaminedMember<'_>, found: &mut Findings) {
    let settings = member.settings;
    let flags = [Flag::ListenMetricsUrls, Flag::ListenClientUrls, Flag::ListenClientHttpUrls];
    let is_unknown = |flag| settings.is_set(flag) && !settings.is_known(flag);
    if !settings.is_complete
        || !settings.is_set(Flag::ListenClientUrls)
        || flags.into_iter().any(is_unknown)
    {
        return;
    }
    let listeners = flags.map(|flag| settings.urls(flag)).concat();
    for url in
        settings.probe_urls.iter().filter(|url| !listeners.iter().any(|it| may_serve(it, url)))
    {
        let text = format!(
            "the kubelet probes {url}, and stops etcd when that fails, but etcd listens only on {}",
            Url::join(&listeners, ", ")
        );
        let repair = format!(
            "In {}, add {url} to --listen-metrics-urls, or correct the probes.",
            settings.all_places()
        );
        found.fault(CauseId::FailedProbe, StartForecast::Starts, text, Procedure::new(repair, []));
    }
}

fn check_mounts(member: &ExaminedMember<'_>, found: &mut Findings) {
    let settings = member.settings;
    // Do not count the mount of the service account, which Kubernetes adds by itself.
    let has_volumes =
        settings.mounts.iter().any(|it| !it.container.starts_with("/var/run/secrets"));
    let is_outside = |path: &&str| {
        path.starts_with('/')
            && (has_volumes || settings.workload.is_some())
            && !settings.mounts.iter().any(|mount| Path::new(path).starts_with(&mount.container))
    };
    for flag in settings
        .flags()
        .filter(|flag| flag.name().ends_with("-dir") || flag.name().ends_with("-file"))
    {
        let Some(path) = settings.text(flag).filter(is_outside) else { continue };
        let text = format!("--{flag} is {path}, which is outside the Pod's volumes");
        let repair = format!(
            "In {}, make --{flag} and a volume's mountPath agree, and check its hostPath.",
            settings.all_places()
        );
        // Only warn here. Docker keeps a container's files at a restart, and a Pod without volumes
        // is disposable.
        if !has_volumes || matches!(settings.workload, Some(Workload::Container(_))) {
            if flag.name().ends_with("-dir") {
                found.warnings.push(format!(
                    "--{flag} is {path}, which is on no volume, so a new container starts \
                     without it"
                ));
            }
        } else if flag.name().ends_with("-dir") {
            let text = format!("{text}, so etcd loses that directory at every restart");
            let repair =
                format!("If etcd runs, first save its data with `ekctl snapshot save`. {repair}");
            found.fault(
                CauseId::NoVolume,
                StartForecast::Unknown,
                text,
                Procedure::new(repair, []),
            );
        } else if settings.installer == Some(Installer::Kubeadm) {
            // Report a file only for kubeadm, because another installer's image could contain it.
            found.fault(
                CauseId::UnusableCertificate,
                StartForecast::Fails,
                text,
                Procedure::new(repair, []),
            );
        }
    }
}

fn check_manifests(member: &ExaminedMember<'_>, found: &mut Findings) {
    let Some(manifest) = member.settings.files.first() else { return };
    for (rival, its_data) in &member.settings.rival_manifests {
        let text = format!(
            "{} defines the same Pod as {}, and a kubelet that reads this directory may run either",
            rival.display(),
            manifest.display()
        );
        let directory = parent_of(rival);
        let is_loaded = directory.to_string_lossy().ends_with("manifests");
        if !is_loaded || fs::read(rival).ok() == fs::read(manifest).ok() {
            found.warnings.push(text);
            continue;
        }
        let own_data = member.settings.data_dir().ok();
        let repair = if *its_data == own_data {
            let outside = directory.with_file_name(rival.file_name().unwrap_or_default());
            let command = rename(rival, &unused(&outside, ".unused"));
            Procedure::new("Move the second manifest out of the directory.", [command])
        } else {
            let [its, own] = [its_data, &own_data]
                .map(|it| it.as_deref().unwrap_or(Path::new("an unknown one")).display());
            let text = format!(
                "The manifests use different data directories, {its} and {own}. Compare them with \
                 `ekutl diff`. Keep the manifest whose data you want, and move the other one out \
                 of the directory."
            );
            Procedure::new(text, [])
        };
        found.fault(CauseId::SecondManifest, StartForecast::Unknown, text, repair);
    }
}
