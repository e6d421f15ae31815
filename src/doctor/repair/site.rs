//! Derives from a member's settings how the commands of a repair reach it.

use std::path::{Path, PathBuf};

use super::{Deployment, FileAccess, Kubeadm, Rancher, Site};
use crate::base::container::Workload;
use crate::deployment::MemberSettings;
use crate::deployment::server_config::Flag;
use crate::format::data_dir::layout;

/// Returns where and how the member runs. `data` and `wal` are the examined directories, if a
/// command can change them.
pub(crate) fn find_site(
    settings: &MemberSettings,
    data: Option<&Path>,
    wal: Option<&Path>,
) -> Site {
    let is_configured = data.is_some_and(|data| settings.has_data_dir(data));
    // Ignore the settings if they name another directory, so that no command stops a member to
    // repair files that it does not use.
    let is_other_directory = data.is_some() && !is_configured && settings.data_dir().is_ok();
    let mut site = if is_other_directory {
        Site::default()
    } else if let Some(workload) = &settings.workload {
        Site::of(workload, settings.own_data_dir().as_deref())
    } else {
        let deployment = match deployment(settings, data) {
            Deployment::Rancher(copy) if data.is_some() && !is_configured => {
                Deployment::Rancher(copy.original())
            }
            found => found,
        };
        Site { deployment, ..Site::default() }
    };
    if !is_other_directory && !settings.files.is_empty() {
        site.config = Some(settings.place());
        site.config_files.clone_from(&settings.files);
    }
    site.files = match (data, &settings.workload) {
        (Some(data), _) => FileAccess::Local {
            data: data.to_owned(),
            wal: wal.map(Path::to_owned).or_else(|| linked_wal(data)),
            may_be_copy: !is_configured,
        },
        (None, Some(Workload::Container(_))) => container_files(settings),
        (None, _) => FileAccess::Elsewhere,
    };
    site
}

fn deployment(settings: &MemberSettings, data: Option<&Path>) -> Deployment {
    let mut paths = data.into_iter().chain(settings.files.iter().map(PathBuf::as_path));
    if let Some(rancher) = paths.find_map(Rancher::of) {
        return Deployment::Rancher(rancher);
    }
    if let Some(kubeadm) = Kubeadm::of(settings) {
        return Deployment::Kubeadm(kubeadm);
    }
    match &settings.unit {
        Some(unit) if !settings.is_wrapped => Deployment::Systemd { unit: unit.clone() },
        _ => Deployment::Unknown,
    }
}

fn container_files(settings: &MemberSettings) -> FileAccess {
    let wal = settings.text(Flag::WalDir).map(PathBuf::from);
    settings
        .own_data_dir()
        .map_or(FileAccess::Elsewhere, |data| FileAccess::Container { data, wal })
}

/// Returns the target of `member/wal`, if that is a link. A plan that moved only the link would leave
/// the old WAL where etcd's `--wal-dir` finds it.
pub(crate) fn linked_wal(data: &Path) -> Option<PathBuf> {
    let wal = data.join(layout::WAL);
    if wal.is_symlink() { wal.canonicalize().ok() } else { None }
}
