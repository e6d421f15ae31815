//! Plans the repair of a certificate, with the installer's own commands if it has any.

use std::path::Path;

use crate::base::text::shell::quote_path;
use crate::base::tls::CertificateChain;
use crate::deployment::server_config::Flag;
use crate::deployment::{Installer, MemberSettings};
use crate::doctor::certificate::Defect;
use crate::doctor::repair::{Deployment, Kubeadm, RepairMember, RepairPlan, as_one, set_aside};

pub(in crate::doctor) fn plan(
    member: &RepairMember,
    settings: &MemberSettings,
    role: &str,
    defect: &Defect,
    file: &Path,
    chain: &CertificateChain,
) -> RepairPlan {
    if let Some(plan) = plan_for_any_installer(defect, file) {
        return plan;
    }
    if kubeadm_can_sign(settings, role, file) {
        return plan_for_kubeadm(settings, role, defect, file);
    }
    if let Deployment::Rancher(rancher) = &member.site.deployment {
        return rancher.rotate_certificates(member);
    }
    let mut names = chain.leaf.names();
    if let Defect::WrongName { wanted, .. } = defect {
        names.extend_from_slice(wanted);
    }
    let names = if names.is_empty() { String::new() } else { format!(" for {}", names.join(", ")) };
    let check = match defect {
        Defect::UnknownAuthority => {
            "If the CA file differs from that of the other members, copy theirs. Otherwise, reissue"
        }
        _ => "Reissue",
    };
    // Ask for clientAuth too, because the JSON gateway presents the server certificate as a client.
    RepairPlan::manual(format!(
        "{check} {} from the cluster's CA{names}, with the same subject, and the usages serverAuth \
         and clientAuth. A running etcd loads it without a restart.",
        file.display()
    ))
}

/// Returns `None` unless the defect has the same repair under every installer.
fn plan_for_any_installer(defect: &Defect, file: &Path) -> Option<RepairPlan> {
    Some(match defect {
        Defect::AuthorityExpiry(_) => RepairPlan::manual(
            "Sign the CA certificate again with its existing key, copy it to every member and \
             client, and restart the members. \"Renew the CA\" in docs/guides/certificates.md has \
             the commands.",
        ),
        Defect::NotYetValid(_) => RepairPlan::manual(
            "Correct this node's clock. If the clock is right, reissue the certificate.",
        ),
        Defect::NotAllowed { flag, names } => {
            let place = if *flag == Flag::PeerCertAllowedCn {
                "its common name"
            } else {
                "an alternative name"
            };
            RepairPlan::manual(format!(
                "Reissue {} from the cluster's CA with {} as {place}, and with its present hosts \
                 and usages. A running etcd loads it without a restart.",
                file.display(),
                names.join(" or ")
            ))
        }
        _ => return None,
    })
}

fn plan_for_kubeadm(
    settings: &MemberSettings,
    role: &str,
    defect: &Defect,
    file: &Path,
) -> RepairPlan {
    let pki = file.ancestors().nth(2).unwrap_or(file);
    let cert_dir = if pki.ends_with("etc/kubernetes/pki") {
        String::new()
    } else {
        format!(" --cert-dir {}", quote_path(pki))
    };
    let Defect::Expiry(expiry) = defect else {
        // Create a new certificate, because a renewal would copy the names and usages of the old
        // one.
        let old = [file.to_owned(), file.with_extension("key")].map(|path| set_aside(&path));
        let text = format!(
            "Create a new {role} certificate. Add --config if you have a kubeadm configuration."
        );
        return RepairPlan::manual("Check that ca.crt is the same as on the other nodes.")
            .then(RepairPlan::shell("Set the old certificate and its key aside.", [as_one(&old)]))
            .then(RepairPlan::shell(
                text,
                [format!("kubeadm init phase certs etcd-{role}{cert_dir}")],
            ));
    };
    // Check the API server's certificate too. kubeadm issues them together, so they usually expire
    // together.
    let client = CertificateChain::read(&pki.join("apiserver-etcd-client.crt"));
    if client.is_ok_and(|chain| chain.leaf.not_after < expiry.now) {
        let restart = match Kubeadm::of(settings) {
            Some(kubeadm) => kubeadm.restart_control_plane(),
            None => RepairPlan::manual("Restart the control plane."),
        };
        let text =
            "The API server's certificate for etcd has expired too, so renew all certificates.";
        return RepairPlan::shell(text, [format!("kubeadm certs renew all{cert_dir}")])
            .then(restart)
            .then(RepairPlan::manual("Replace any copies of admin.conf."));
    }
    let text = format!(
        "Renew the {role} certificate. `kubeadm certs check-expiration` lists any others that are \
         due."
    );
    RepairPlan::shell(text, [format!("kubeadm certs renew etcd-{role}{cert_dir}")])
}

/// Returns whether `file` is kubeadm's own, and kubeadm has the key of its CA. With an external CA,
/// it has none.
pub(super) fn kubeadm_can_sign(settings: &MemberSettings, role: &str, file: &Path) -> bool {
    settings.installer == Some(Installer::Kubeadm)
        && file.ends_with(format!("etcd/{role}.crt"))
        && file.with_file_name("ca.key").symlink_metadata().is_ok()
}
