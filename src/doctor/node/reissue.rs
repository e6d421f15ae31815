//! Plans the repair of a certificate, with the installer's own commands if it has any.

use std::path::Path;

use crate::base::text::shell::quote_path;
use crate::base::tls::Chain;
use crate::deployment::server_config::Flag;
use crate::deployment::{Installer, Settings};
use crate::doctor::certificate::Defect;
use crate::doctor::repair::{Deployment, Kubeadm, Member, Plan, as_one, set_aside};

pub(in crate::doctor) fn plan(
    member: &Member,
    settings: &Settings,
    role: &str,
    defect: &Defect,
    file: &Path,
    chain: &Chain,
) -> Plan {
    let is_kubeadms = kubeadm_can_sign(settings, role, file);
    let pki = file.ancestors().nth(2).unwrap_or(file);
    let cert_dir = match pki.ends_with("etc/kubernetes/pki") {
        true => String::new(),
        false => format!(" --cert-dir {}", quote_path(pki)),
    };
    let client_has_expired = |now| {
        Chain::read(&pki.join("apiserver-etcd-client.crt")).is_ok_and(|it| it.leaf.not_after < now)
    };
    match (defect, &member.site.deployment) {
        (Defect::AuthorityExpiry(_), _) => Plan::manual(
            "Sign the CA certificate again with its existing key, copy it to every member and \
             client, and restart the members. \"Renew the CA\" in docs/guides/certificates.md has \
             the commands.",
        ),
        (Defect::NotYetValid(_), _) => Plan::manual(
            "Correct this node's clock. If the clock is right, reissue the certificate.",
        ),
        (Defect::NotAllowed { flag, names }, _) => Plan::manual(format!(
            "Reissue {} from the cluster's CA with {} as {}, and with its present hosts and \
                 usages. A running etcd loads it without a restart.",
            file.display(),
            names.join(" or "),
            if *flag == Flag::PeerCertAllowedCn {
                "its common name"
            } else {
                "an alternative name"
            }
        )),
        // kubeadm issues its certificates together, so they usually expire together.
        (Defect::Expiry(expiry), _) if is_kubeadms && client_has_expired(expiry.now) => {
            Plan::shell(
                "The API server's certificate for etcd has expired too, so renew all certificates.",
                [format!("kubeadm certs renew all{cert_dir}")],
            )
            .then(Kubeadm::of(settings).map_or(Plan::manual("Restart the control plane."), |it| {
                it.restart_control_plane()
            }))
            .then(Plan::manual("Replace any copies of admin.conf."))
        }
        (Defect::Expiry(_), _) if is_kubeadms => Plan::shell(
            format!(
                "Renew the {role} certificate. `kubeadm certs check-expiration` lists any others \
                 that are due."
            ),
            [format!("kubeadm certs renew etcd-{role}{cert_dir}")],
        ),
        // A renewal would copy the names and usages of the old certificate.
        _ if is_kubeadms => {
            let old = [file.to_owned(), file.with_extension("key")].map(|it| set_aside(&it));
            let text = format!(
                "Create a new {role} certificate. Add --config if you have a kubeadm configuration."
            );
            Plan::manual("Check that ca.crt is the same as on the other nodes.")
                .then(Plan::shell("Set the old certificate and its key aside.", [as_one(&old)]))
                .then(Plan::shell(
                    text,
                    [format!("kubeadm init phase certs etcd-{role}{cert_dir}")],
                ))
        }
        (_, Deployment::Rancher(rancher)) => rancher.rotate_certificates(member),
        _ => {
            let mut names = chain.leaf.names();
            if let Defect::WrongName { wanted, .. } = defect {
                names.extend_from_slice(wanted);
            }
            let names =
                if names.is_empty() { String::new() } else { format!(" for {}", names.join(", ")) };
            let check = match defect {
                Defect::UnknownAuthority => {
                    "If the CA file differs from that of the other members, copy theirs. \
                     Otherwise, reissue"
                }
                _ => "Reissue",
            };
            // The JSON gateway presents the server certificate as a client.
            let text = format!(
                "{check} {} from the cluster's CA{names}, with the same subject, and the \
                 usages serverAuth and clientAuth. A running etcd loads it without a restart.",
                file.display()
            );
            Plan::manual(text)
        }
    }
}

/// With an external CA, kubeadm has no key to sign with.
pub(super) fn kubeadm_can_sign(settings: &Settings, role: &str, file: &Path) -> bool {
    settings.installer == Some(Installer::Kubeadm)
        && file.ends_with(format!("etcd/{role}.crt"))
        && file.with_file_name("ca.key").symlink_metadata().is_ok()
}
